//! What a sweep keeps of a hang.

use clap::Parser as _;
use engine::ids::Tick;

use super::*;
use crate::args::{Arguments, Command};

#[test]
fn a_resumed_sweep_skips_a_hung_seed_and_still_fails() {
    let path = std::env::temp_dir().join(format!("workload-fuzz-{}-hang", std::process::id()));
    let name = path.to_str().unwrap();
    let parsed = Arguments::parse_from(["workload-fuzz", "sweep", "--seeds", "1..=9"]);
    let Some(Command::Sweep(arguments)) = parsed.command else {
        panic!("not a sweep");
    };
    let (jobs, seeds) = (
        Jobs::read(&arguments).unwrap(),
        Seeds::read(&arguments).unwrap(),
    );
    let run = jobs.for_seed(7).unwrap().run;
    let sweep = Sweep {
        jobs: &jobs,
        stop: Stop::on_signals(),
        progress: ProgressMeter::new(None, "seeds", None),
        results: Mutex::new(Results {
            tally: Tally::default(),
            resume_file: load_resume_file(name, &jobs, &seeds, &run, &mut Tally::default())
                .unwrap()
                .writer,
            unfinished: Vec::new(),
        }),
        prints_rows: false,
    };
    let hang = Hang {
        run: run.clone(),
        strategy: None,
        other_seeds: vec![8],
        tick: Tick(40),
        is_replayable: true,
        cpu_limit: Duration::from_secs(5),
    };
    assert_eq!(sweep.record_hang(&hang).unfinished, [8]);
    drop(sweep);
    let mut tally = Tally::default();
    let done = load_resume_file(name, &jobs, &seeds, &run, &mut tally)
        .unwrap()
        .done;
    std::fs::remove_file(path).unwrap();
    assert_eq!(
        (Vec::from_iter(done), tally.exit_code(End::Early)),
        (vec![7], 70)
    );
}
