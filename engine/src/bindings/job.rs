//! The reports of a worker job: fuzzing, shrinking, searching, comparing, estimating a failure
//! probability or crashing at every crash point.

use serde::Serialize;

use crate::fuzz::crash_points::{CaseResult, DiskOperation};
use crate::fuzz::rule_check::{RuleOutcome, RuleProgress};
use crate::fuzz::{Continuation, Hit};
use crate::run::{Simulation, VerdictKind};

/// A message from a job to the page.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Report {
    #[serde(rename_all = "camelCase")]
    /// Fuzzing progress: the number of seeds finished since the last report, and their failures.
    Played {
        seeds: u32,
        found: Vec<Finding>,
        /// The next seed to run.
        next: u32,
    },
    Shrinking {
        stage: &'static str,
        runs: u64,
        left: usize,
    },
    #[serde(rename_all = "camelCase")]
    Shrunk {
        link: String,
        acts: Vec<String>,
        test: Option<String>,
        is_minimal: bool,
        replicas: u32,
        clients: u32,
        steps: Vec<String>,
        failure: Option<String>,
        notes: Vec<String>,
    },
    /// The failure probabilities measured so far.
    Asked { moments: Vec<Sample> },
    /// The final result of a failure probability job.
    Jumped { jumps: Vec<Jump> },
    /// A search has replayed the past, and begins after tick `start`.
    SearchBegun {
        goal: String,
        start: u32,
        notes: Vec<String>,
    },
    /// The attempts and simulated ticks of a search since the last report.
    Searched {
        attempts: u32,
        ticks: u64,
        /// The number of this worker's next attempt.
        next: u64,
        hit: Option<Hit>,
    },
    /// The shrunk result of a search.
    Continued { continuation: Box<Continuation> },
    /// The runs of an experiment that were measured since the last report, each encoded as text.
    Measured { runs: Vec<String> },
    /// The writes and fsyncs of a run, and the number of cases that all workers share.
    CrashPointsListed {
        operations: Vec<DiskOperation>,
        cases: u32,
    },
    /// The crash point cases that finished since the last report.
    CrashCasesFinished { results: Vec<CaseResult> },
    /// How far a check of written rules has come.
    RuleProgress { progress: RuleProgress },
    /// Its result.
    RuleChecked {
        progress: RuleProgress,
        outcome: RuleOutcome,
    },
    /// The job failed with this error message.
    Refused { text: String },
    /// The job has finished.
    Over,
    /// Precedes `Played`, for the same seeds, if the request has `reportsSurvival`.
    Survived { survival: Survival },
}

/// A message from a web worker to the page's watchdog.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Heartbeat {
    /// A tick is about to run.
    Ticking {
        seed: String,
        tick: u32,
        /// The run without a position, if it has changed and the job reports every tick.
        link: Option<String>,
    },
    /// The linearizability search begins. It sends no heartbeats, and has its own step limit.
    Linearizing,
}

/// What the seeds that passed went through, in total.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Survival {
    crashes: u64,
    lost_packets: u64,
    disk_faults: u64,
    view_changes: u64,
    commits: u64,
    /// Without session registrations, which also commit.
    replies: u64,
    /// Seeds without any such reply, and so without an acknowledged write.
    seeds_without_replies: u64,
    /// Actions that were impossible at their tick.
    skipped_actions: u64,
    /// Seeds whose faults destroyed acknowledged ops, which is no violation.
    seeds_with_loss: u64,
    /// Seeds that ended in an expected stall.
    seeds_stalled: u64,
}

impl Survival {
    /// Adds a finished run that passed.
    pub fn add_run(&mut self, sim: &Simulation) {
        let totals = sim.totals();
        self.crashes += totals.crashes;
        self.lost_packets += totals.lost;
        self.disk_faults += totals.disk_faults;
        self.view_changes += totals.view_changes;
        self.commits += totals.commits;
        self.replies += totals.replies;
        self.seeds_without_replies += u64::from(totals.replies == 0);
        self.skipped_actions += totals.acts_refused;
        self.seeds_with_loss += u64::from(!sim.simulator().losses().is_empty());
        self.seeds_stalled += u64::from(sim.verdict().kind == VerdictKind::Excused);
    }
}

/// A seed that failed.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Finding {
    pub seed: u32,
    pub verdict: VerdictKind,
    /// Id and name of the first violated invariant, if any.
    pub property: Option<[&'static str; 2]>,
    pub words: String,
    pub tick: u32,
    /// The run up to the failure.
    pub link: String,
}

/// The outcome of the runs reseeded at one tick.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Sample {
    pub tick: u32,
    /// The number of reseeded runs.
    pub futures: u32,
    /// The reseed numbers of the runs that met the condition.
    pub came: Vec<u32>,
    /// The 95% confidence interval of the probability.
    pub interval: [f64; 2],
}

/// A range of ticks over which the probability jumps.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Jump {
    pub before: u32,
    pub after: u32,
    pub events: Vec<JumpEvent>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct JumpEvent {
    pub tick: u32,
    pub step: u32,
    pub text: String,
}
