//! Runs jobs in parallel, in an order that respects their dependencies.

use std::num::NonZero;
use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc;
use std::thread;

pub(super) fn cores() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get)
}

/// Runs up to `workers` jobs at a time, and returns their results in the order of `jobs`. A free
/// worker takes the first unblocked job. `waits_for(job, earlier)` is called only with earlier
/// jobs, so there can be no cycle.
pub(super) fn run<Job: Sync, Output: Send>(
    jobs: &[Job],
    workers: usize,
    waits_for: impl Fn(&Job, &Job) -> bool,
    work: impl Fn(&Job) -> Output + Sync,
) -> Vec<Output> {
    let mut results: Vec<Option<Output>> = jobs.iter().map(|_| None).collect();
    let mut pending: Vec<usize> = (0..jobs.len()).collect();
    let mut running = 0;
    let (sender, finished) = mpsc::channel();
    thread::scope(|scope| {
        while running > 0 || !pending.is_empty() {
            let ready = pending.iter().position(|&job| {
                (0..job)
                    .all(|other| results[other].is_some() || !waits_for(&jobs[job], &jobs[other]))
            });
            if let Some(position) = ready.filter(|_| running < workers) {
                let (job, sender, work) = (pending.remove(position), &sender, &work);
                running += 1;
                scope.spawn(move || {
                    // Catch a panic and send it, or the scheduling loop would wait forever.
                    let result = panic::catch_unwind(AssertUnwindSafe(|| work(&jobs[job])));
                    let _ = sender.send((job, result));
                });
            } else if let Ok((job, result)) = finished.recv() {
                results[job] = Some(result.unwrap_or_else(|cause| panic::resume_unwind(cause)));
                running -= 1;
            }
        }
    });
    results.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::run;
    use std::sync::{Barrier, Mutex};

    #[test]
    fn a_blocked_job_is_overtaken_and_starts_after_its_dependency() {
        let overlap = Barrier::new(2);
        let done = Mutex::new(Vec::new());
        let jobs = ["build", "test", "lint"];
        let results = run(
            &jobs,
            2,
            |job, _| *job == "test",
            |&job| {
                if job == "test" {
                    assert!(done.lock().unwrap().contains(&"build"));
                } else {
                    overlap.wait();
                }
                done.lock().unwrap().push(job);
                job
            },
        );
        assert_eq!(results, jobs);
    }

    #[test]
    #[should_panic(expected = "broken job")]
    fn a_panic_reaches_the_caller() {
        run(&[()], 1, |(), ()| false, |()| panic!("broken job"));
    }
}
