//! Executes a `Run` in the engine and collects its results.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::{Duration, Instant};

use engine::Totals;
use engine::digest::mix;
use engine::error::InputError;
use engine::explain::account::{AccountLine, account};
use engine::explain::outage::{Outage, describe_stall, explain_outage};
use engine::explain::select::happened::WhatHappened;
use engine::explain::select::history::History;
use engine::frame::{ViolationFrame, violations};
use engine::fuzz::{FuzzOptions, FuzzRun, ProtocolCoverage};
use engine::oracle::{Invariant, Suspension};
use engine::run::{MutationState, Simulation, VerdictKind};
use engine::scenario::{Run, decode};
use engine::trace::{Recorder, Recording};
use engine::vsr::message::MessageKind;

use crate::args::Prove;
use crate::output::coverage::Coverage;
use crate::output::explanation;
use crate::output::outage::{WorstOutage, lanes};
use crate::output::what_happened::{self, Ending};
use crate::watchdog::MONITOR;

#[derive(Debug)]
pub(crate) struct Outcome {
    pub(crate) tick: u64,
    pub(crate) hash: u64,
    pub(crate) schedule_hash: u64,
    pub(crate) totals: Totals,
    /// Messages delivered, by type.
    pub(crate) delivered: Vec<(&'static str, u64)>,
    /// How often each invariant was checked.
    pub(crate) checks: Vec<(&'static str, u64)>,
    /// For how long, and why, each liveness check was suspended.
    pub(crate) suspensions: Vec<Suspension>,
    /// The longest outage in which availability could not be judged, as a sentence.
    pub(crate) unjudged_wait: Option<String>,
    /// Why the loss of acknowledged ops, if there was one, is permitted.
    pub(crate) loss_reason: Option<&'static str>,
    /// The clients' outages, only for `--json`. Explaining each is costly.
    pub(crate) outages: Vec<Outage>,
    /// Why the selected group commits nothing, only for `--json`. The account also covers other groups, and evictions.
    pub(crate) stall: Option<String>,
    /// What the script was waiting for when the run ended.
    pub(crate) unfinished_script: Option<String>,
    /// Client requests by type and outcome.
    pub(crate) coverage: Coverage,
    /// The protocol decisions reached. Only fuzzing runs track them.
    pub(crate) decisions: Option<ProtocolCoverage>,
    /// The mutations (disabled protocol rules) that are active or whose code was reached.
    pub(crate) mutations: Vec<MutationState>,
    pub(crate) verdict: VerdictKind,
    /// The reason for the verdict, in one sentence. Empty if there is no verdict yet.
    pub(crate) explanation: String,
    pub(crate) violations: Vec<ViolationFrame>,
    /// Where the run stopped, if it reached its memory limit. A violation before that is still the verdict.
    pub(crate) memory_stop: Option<String>,
    /// Why the report lacks What happened, and perhaps all else that takes a replay.
    pub(crate) replay_refusal: Option<String>,
    /// What led to the first violation. Only a single run is explained, since that takes several replays.
    pub(crate) history: Option<History>,
    /// Only for a single run that makes a proof, or that has a violation or a loss.
    pub(crate) what_happened: Option<WhatHappened>,
    /// The share link that replays the run to its last tick.
    pub(crate) link: String,
    pub(crate) wall: Duration,
    /// Empty in a sweep.
    pub(crate) account: Vec<AccountLine>,
    /// The run strip in text. Empty in a sweep.
    pub(crate) lanes: String,
    /// Only for a single run, since its proof takes several replays.
    pub(crate) worst_outage: Option<WorstOutage>,
}

impl Outcome {
    /// Adds the history of the first violation, or else of an expected stall or a permitted loss.
    fn explained(mut self) -> Self {
        // The link has the actions that the run added, such as the start of the quiesce phase.
        if let Ok(run) = decode(&self.link) {
            let is_stalled = self.verdict == VerdictKind::Excused;
            let stall =
                || is_stalled.then(|| explanation::expected(&run, Invariant::Convergence))?;
            let has_lost = self.totals.acked_ops_lost > 0;
            let loss = || has_lost.then(|| explanation::expected(&run, Invariant::Durability))?;
            let violation = explanation::history(&run, &self.violations);
            self.history = violation.or_else(stall).or_else(loss);
        }
        self
    }

    /// `ending` is that of the run unless it has a violation.
    fn tell(&self, ending: Ending, prove: Prove) -> Option<WhatHappened> {
        let has_violation = !self.violations.is_empty();
        if prove == Prove::Off && !has_violation && self.totals.acked_ops_lost == 0 {
            return None;
        }
        let ending = if has_violation {
            Ending::Failed
        } else {
            ending
        };
        what_happened::tell(&decode(&self.link).ok()?, ending)
    }
}

pub(crate) fn exit_code(verdict: VerdictKind) -> u8 {
    match verdict {
        VerdictKind::Running | VerdictKind::Converged => 0,
        VerdictKind::Vacuous => 3,
        VerdictKind::Stuck => 4,
        VerdictKind::Excused => 5,
        VerdictKind::StoryStuck => 6,
        VerdictKind::MemoryLimit => 7,
        VerdictKind::EngineFault => 70,
        VerdictKind::Violation => 101,
    }
}

/// Runs and explains a single run: up to its `at` position if it has one, or else through `phases`.
pub(crate) fn simulate(
    run: Run,
    phases: FuzzOptions,
    prove: Prove,
    is_json: bool,
) -> Result<Outcome, InputError> {
    let began = Instant::now();
    let ending = run.at.map_or(Ending::Finished, |_| Ending::Paused);
    let finish = |sim: &Simulation| {
        let mut outcome = outcome(sim, began);
        if sim.copy_refusal().is_none() {
            outcome = outcome.explained();
        }
        outcome.replay_refusal = sim.what_happened_refusal();
        if outcome.replay_refusal.is_none() {
            outcome.what_happened = outcome.tell(ending, prove);
        }
        (outcome.lanes, outcome.worst_outage) = (lanes(sim), WorstOutage::prove(sim, prove));
        let reason = outcome.account.iter_mut().find(|it| it.topic == "reason");
        if let Some((reason, worst)) = reason.zip(outcome.worst_outage.as_ref()) {
            reason.text = worst.line();
        }
        if is_json {
            outcome
                .outages
                .extend(sim.outages().into_iter().map(|it| explain_outage(sim, it)));
            outcome.stall = describe_stall(sim);
        }
        Ok(outcome)
    };
    let Some(at) = run.at else {
        return finish(run_phases(run, phases)?.simulation());
    };
    let mut sim = Simulation::new(run, tracking_recorder())?.monitored(MONITOR);
    sim.keep_histories();
    sim.advance_to(at);
    sim.search_histories();
    finish(&sim)
}

/// Runs with fault injection and then, if `phases` says so, heals the cluster until it converges.
fn run_phases(run: Run, phases: FuzzOptions) -> Result<FuzzRun, InputError> {
    let mut run = FuzzRun::begin(run, phases, tracking_recorder())?.monitored(MONITOR);
    run.track_coverage();
    while !run.advance() {}
    Ok(run)
}

/// Runs one seed of a sweep, but abandons it if `should_stop` returns true during the fault phase. An
/// abandoned run returns `None` unless it has already violated an invariant.
///
/// If the engine panics, `script` holds the fuzzed actions that led to the panic.
pub(crate) fn simulate_cancellable(
    script: &mut Run,
    phases: FuzzOptions,
    add_fuzzer: &dyn Fn(&mut FuzzRun),
    should_stop: &dyn Fn() -> bool,
) -> Result<Option<Outcome>, InputError> {
    let began = Instant::now();
    let mut run = FuzzRun::begin(script.clone(), phases, null_recorder())?.monitored(MONITOR);
    add_fuzzer(&mut run);
    run.track_coverage();
    let finish = |run: &FuzzRun| Outcome {
        decisions: run.coverage(),
        ..outcome(run.simulation(), began)
    };
    loop {
        if run.in_fault_phase() && should_stop() {
            let is_broken = run.simulation().verdict().kind == VerdictKind::Violation;
            return Ok(is_broken.then(|| finish(&run)));
        }
        let is_done = catch_unwind(AssertUnwindSafe(|| run.advance())).unwrap_or_else(|panic| {
            script.clone_from(run.simulation().run());
            resume_unwind(panic)
        });
        if is_done {
            return Ok(Some(finish(&run)));
        }
    }
}

/// Fingerprints this build by hashing the results of a few short runs, including the start of
/// `own`. Builds with equal fingerprints are assumed to give equal results.
pub(crate) fn fingerprint(own: &Run) -> Result<u64, InputError> {
    const RUNS: [&str; 3] = [
        "v=1&seed=1&faults=heavy&cluster-crash=0.01&cluster-restart=0.05&crash-primary=yes&load=1",
        "v=1&seed=2&faults=swarm-2",
        "v=1&seed=3&faults=swarm-2&plane=mixed",
    ];
    let phases = FuzzOptions {
        ticks: 400,
        settle: true,
        ..FuzzOptions::default()
    };
    let mut runs = vec![own.clone()];
    for link in RUNS {
        runs.push(decode(link)?);
    }
    let mut value = 0;
    for run in runs {
        // Skip a run that panics. The sweep itself will hit and report the panic.
        let Ok(run) = catch_panic(|| run_phases(run, phases)) else {
            continue;
        };
        let outcome = outcome(run?.simulation(), Instant::now());
        let checks = outcome.checks.iter().map(|&(_, count)| count);
        value = [outcome.hash, outcome.schedule_hash]
            .into_iter()
            .chain(checks)
            .fold(value, mix);
    }
    Ok(value)
}

/// Returns a recorder that stores no events. The counters do not depend on stored events.
pub(crate) fn null_recorder() -> Recorder {
    Recorder::new(Recording::Nothing, 0)
}

/// Returns a recorder that stores no events either, but makes the run track its faults and outages.
fn tracking_recorder() -> Recorder {
    Recorder::new(Recording::ActionsOnly, 0)
}

/// Runs `ticks` ticks without the linearizability checker, for benchmarks and golden hashes.
pub(crate) fn simulate_ticks(run: Run, ticks: u32) -> Result<Outcome, InputError> {
    let began = Instant::now();
    let mut sim = Simulation::new(run, null_recorder())?.monitored(MONITOR);
    sim.advance_ticks(ticks);
    Ok(outcome(&sim, began))
}

fn outcome(sim: &Simulation, began: Instant) -> Outcome {
    let wall = began.elapsed();
    let verdict = sim.verdict();
    let mut mutations = sim.mutations();
    mutations.retain(|mutation| mutation.on || mutation.hits > 0);
    Outcome {
        tick: sim.cursor().tick.0,
        hash: sim.hash(),
        schedule_hash: sim.schedule_hash(),
        totals: sim.totals(),
        delivered: MessageKind::ALL
            .into_iter()
            .zip(sim.delivered())
            .map(|(kind, count)| (kind.name(), count))
            .collect(),
        checks: sim
            .checks()
            .iter()
            .map(|check| (check.id, check.compared))
            .collect(),
        suspensions: sim.suspensions(),
        unjudged_wait: sim.unjudged_wait(),
        loss_reason: sim.loss_reason(),
        outages: Vec::new(),
        stall: None,
        unfinished_script: sim.unfinished_script(),
        coverage: Coverage::from_engine(&sim.coverage()),
        decisions: None,
        mutations,
        verdict: verdict.kind,
        explanation: verdict.text,
        violations: violations(sim),
        memory_stop: sim.memory_stop(),
        replay_refusal: None,
        history: None,
        what_happened: None,
        link: sim.link(),
        wall,
        account: account(sim),
        lanes: String::new(),
        worst_outage: None,
    }
}

/// Calls `work`, and returns the panic message as an error if it panics.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        text.unwrap_or("a panic without a message").to_owned()
    })
}

/// Disables the panic hook, so that caught panics do not print over a sweep's progress.
pub(crate) fn silence_panics() {
    std::panic::set_hook(Box::new(|_| {}));
}
