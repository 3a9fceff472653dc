//! Test helpers that simulate a run from its URL and inspect the verdict and events.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::events::mark::Mark;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, ReplicaId, Tick};

use crate::fuzz::FuzzRun;
use crate::fuzz::rotation::SweepStrategy;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::{Run, decode};
use crate::sim::{Simulator, StopAt};
use crate::trace::{Event, EventKind, Recorder, Recording};
pub(crate) use vsr::planted::PlantedBug;

fn recorder() -> Recorder {
    Recorder::new(Recording::Everything, 1 << 20)
}

/// Reads a page of `docs/` when the test runs, so that editing it does not rebuild the engine.
pub(crate) fn manual_page(name: &str) -> String {
    let text = expect_test::expect_file![format!("../../docs/{name}.md")].data();
    assert!(!text.is_empty(), "docs/{name}.md is missing");
    text
}

pub(crate) fn simulation_from_url(url: &str) -> Simulation {
    simulation_from_run(decode(url).unwrap())
}

pub(crate) fn simulation_from_run(run: Run) -> Simulation {
    Simulation::new(run, recorder()).unwrap()
}

/// Like [`simulate`], with a bug in every replica.
pub(crate) fn simulate_with_bug(url: &str, bug: PlantedBug, ticks: u32) -> Simulation {
    let mut run = decode(url).unwrap();
    run.planted.bug = Some(bug);
    let mut sim = simulation_from_run(run);
    sim.advance_ticks(ticks);
    sim
}

/// Creates a bare simulator, for tests that need internals that `Simulation` does not expose.
pub(crate) fn simulator(url: &str) -> Simulator {
    Simulator::new(decode(url).unwrap(), recorder())
}

pub(crate) fn step_ticks(simulator: &mut Simulator, ticks: u32) {
    for _ in 0..ticks {
        simulator.advance(StopAt::Tick).unwrap();
    }
}

pub(crate) fn simulate(url: &str, ticks: u32) -> Simulation {
    let mut sim = simulation_from_url(url);
    sim.advance_ticks(ticks);
    sim
}

/// Simulates `ticks` ticks and the quiesce phase, and asserts that no invariant was violated.
#[track_caller]
pub(crate) fn simulate_and_quiesce(url: &str, ticks: u32) -> Simulation {
    let mut sim = simulate(url, ticks);
    sim.quiesce();
    assert_eq!(sim.violations(), [], "{url}");
    sim
}

/// Simulates `ticks` ticks and the quiesce phase, and asserts convergence without violations.
#[track_caller]
pub(crate) fn simulate_to_convergence(url: &str, ticks: u32) -> Simulation {
    let sim = simulate_and_quiesce(url, ticks);
    assert_verdict(&sim, VerdictKind::Converged);
    sim
}

/// Runs the quiesce phase, and asserts convergence without violations.
#[track_caller]
pub(crate) fn assert_converges(sim: &mut Simulation) {
    sim.quiesce();
    assert_eq!(sim.violations(), [], "{}", sim.link());
    assert_verdict(sim, VerdictKind::Converged);
}

#[track_caller]
pub(crate) fn assert_verdict(sim: &Simulation, expected: VerdictKind) {
    let verdict = sim.verdict();
    let url = sim.link();
    assert_eq!(verdict.kind, expected, "{url}: {}", verdict.text);
}

/// Asserts that some replica has taken a marked branch.
#[track_caller]
pub(crate) fn assert_reached(sim: &Simulation, mark: Mark) {
    let record = sim.simulator().world().record.borrow();
    record.coverage.marks.assert_hit(mark);
}

/// Returns the run hash and the schedule hash, which are equal for identical executions.
pub(crate) fn hashes(sim: &Simulation) -> (u64, u64) {
    (sim.hash(), sim.schedule_hash())
}

/// Calls `inspect` on a running replica's protocol state for one group.
#[track_caller]
pub(crate) fn inspect_replica<T>(
    sim: &Simulation,
    replica: ReplicaId,
    group: GroupId,
    inspect: impl FnOnce(&Replica) -> T,
) -> T {
    let group = sim.simulator().group(replica, group).unwrap();
    let group = group.borrow();
    inspect(&group.replica)
}

/// Applies `pick` to the events so far, and returns its `Some` results in order.
pub(crate) fn filter_map_events<T>(
    sim: &Simulation,
    pick: impl FnMut(&Event) -> Option<T>,
) -> Vec<T> {
    let record = sim.record();
    record.recorder().events().iter().filter_map(pick).collect()
}

/// A protocol event, with its tick and the replica that emitted it.
pub(crate) struct RecordedProtocolEvent {
    pub(crate) tick: Tick,
    pub(crate) replica: ReplicaId,
    pub(crate) note: ProtocolEvent,
}

pub(crate) fn recorded_protocol_events(sim: &Simulation) -> Vec<RecordedProtocolEvent> {
    filter_map_events(sim, |event| match &event.kind {
        EventKind::Noted { replica, note, .. } => Some(RecordedProtocolEvent {
            tick: event.tick,
            replica: *replica,
            note: note.clone(),
        }),
        _ => None,
    })
}

pub(crate) fn count_protocol_events(
    sim: &Simulation,
    mut predicate: impl FnMut(ReplicaId, &ProtocolEvent) -> bool,
) -> usize {
    let events = recorded_protocol_events(sim).into_iter();
    events.filter(|it| predicate(it.replica, &it.note)).count()
}

/// Returns the events about replicas hosting groups, each with its replica and group.
pub(crate) fn hosting_events(sim: &Simulation) -> Vec<(ReplicaId, GroupId, HostEvent)> {
    filter_map_events(sim, |event| match &event.kind {
        EventKind::Noted {
            replica,
            group,
            note: ProtocolEvent::Hosting(note),
        } => Some((*replica, *group, *note)),
        _ => None,
    })
}

/// Schedules an action in script syntax, and advances by `ticks`.
#[track_caller]
pub(crate) fn act_and_run(sim: &mut Simulation, action: &str, ticks: u32) {
    sim.act(action).unwrap();
    sim.advance_ticks(ticks);
}

/// Returns the reason for each rejected action.
pub(crate) fn rejection_reasons(sim: &Simulation) -> Vec<String> {
    filter_map_events(sim, |event| match &event.kind {
        EventKind::Skipped(skipped) => Some(skipped.because.to_string()),
        _ => None,
    })
}

/// A seed's run in `sweep --all`, played to its end without recording. Its script has the fuzzer's actions.
pub(crate) fn swept(seed: u64) -> FuzzRun {
    let plan = SweepStrategy::for_seed(seed).plan(seed, None);
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut run = FuzzRun::begin(plan.run.clone(), plan.phases(), recorder).unwrap();
    run.follow(&plan);
    while !run.advance() {}
    run
}
