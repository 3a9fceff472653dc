//! The fuzzing job: runs a range of seeds and reports those that fail.

use engine::bindings::job::{Finding, Report, Survival};
use engine::frame::{ViolationFrame, violations};
use engine::fuzz::rotation::SweepStrategy;
use engine::fuzz::{FuzzOptions, FuzzRun};
use engine::run::Simulation;
use engine::scenario::{Run, decode, encode};
use engine::trace::{Recorder, Recording};
use wasm_bindgen::JsError;

use super::Job;
use super::heartbeat::{EVERY_TICK, MONITOR};
use super::protocol::{JobRequest, tick_number};

pub(super) struct Sweep {
    /// The share link of the run, without its seed.
    run: String,
    next: u32,
    last: u32,
    /// The stride between seeds. Other workers run the rest.
    step: u32,
    phases: FuzzOptions,
    /// Whether the seeds are those of `sweep --all`, which keeps only the run's disabled and written rules.
    is_all: bool,
    /// Whether to report after every seed instead of in batches, and before every tick, to locate a crash or a hang.
    reports_each_seed: bool,
    running: Option<FuzzRun>,
    /// Seeds finished since the last report.
    seeds: u32,
    found: Vec<Finding>,
    /// `None` unless the request asks for it.
    survival: Option<Survival>,
}

impl Sweep {
    pub(super) fn new(order: &JobRequest) -> Result<Self, JsError> {
        Ok(Self {
            run: order.text("run")?,
            next: order.integer("first")?,
            last: order.integer("last")?,
            step: order.integer("step")?.max(1),
            phases: FuzzOptions {
                ticks: order.integer("ticks")?.max(1),
                settle: true,
                ..FuzzOptions::default()
            },
            is_all: order.flag("isAll").unwrap_or(false),
            reports_each_seed: order.flag("isSingle")?,
            running: None,
            seeds: 0,
            found: Vec::new(),
            survival: order
                .flag("reportsSurvival")
                .unwrap_or(false)
                .then(Survival::default),
        })
    }

    fn begin(&self) -> Result<FuzzRun, JsError> {
        let run = decode(&format!("{}&seed={}", self.run, self.next))?;
        let recorder = Recorder::new(Recording::Nothing, 0);
        let monitor = if self.reports_each_seed {
            EVERY_TICK
        } else {
            MONITOR
        };
        if !self.is_all {
            let mut fuzz_run = FuzzRun::begin(run, self.phases, recorder)?.monitored(monitor);
            fuzz_run.stop_at_violation();
            return Ok(fuzz_run);
        }
        let mut plan = SweepStrategy::for_seed(run.seed).plan(run.seed, None);
        plan.run.adopt_rules(&run);
        let mut fuzz_run =
            FuzzRun::begin(plan.run.clone(), plan.phases(), recorder)?.monitored(monitor);
        fuzz_run.follow(&plan);
        Ok(fuzz_run)
    }
}

impl Job for Sweep {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        if self.next > self.last {
            return Ok(true);
        }
        if self.running.is_none() {
            self.running = Some(self.begin()?);
        }
        let Some(finished) = self.running.take_if(|run| run.advance()) else {
            return Ok(false);
        };
        if let Some(failure) = finding(self.next, finished.simulation()) {
            self.found.push(failure);
        } else if let Some(survival) = &mut self.survival {
            survival.add_run(finished.simulation());
        }
        self.seeds += 1;
        let next = self.next.checked_add(self.step);
        self.next = next.unwrap_or(u32::MAX);
        if self.reports_each_seed || !self.found.is_empty() {
            self.flush(emit);
        }
        Ok(next.is_none_or(|next| next > self.last))
    }

    fn flush(&mut self, emit: &mut dyn FnMut(&Report)) {
        if self.seeds == 0 {
            return;
        }
        if let Some(survival) = self.survival.as_mut().map(std::mem::take) {
            emit(&Report::Survived { survival });
        }
        emit(&Report::Played {
            seeds: std::mem::take(&mut self.seeds),
            found: std::mem::take(&mut self.found),
            next: self.next,
        });
    }
}

fn finding(seed: u32, sim: &Simulation) -> Option<Finding> {
    let verdict = sim.verdict();
    if !verdict.kind.is_failure() {
        return None;
    }
    let violated = violations(sim);
    // Among violations in the same tick, prefer one that a client would notice.
    let order = |found: &&ViolationFrame| (found.violation.tick, !found.felt);
    let first = violated.iter().min_by_key(order);
    let invariant = first.map(|found: &ViolationFrame| found.violation.property);
    let tick = first.map_or(sim.cursor().tick, |found| found.violation.tick);
    let run = Run {
        at: Some(engine::scenario::Cursor { tick, step: 0 }),
        ..sim.run().clone()
    };
    Some(Finding {
        seed,
        verdict: verdict.kind,
        property: invariant.map(|invariant| [invariant.id(), invariant.name()]),
        words: first.map_or(verdict.text, |found| found.words.clone()),
        tick: tick_number(tick),
        link: encode(&run),
    })
}
