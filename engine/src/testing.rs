//! Test helpers that simulate a run from its URL and inspect the verdict and events.

use crate::ids::{GroupId, ReplicaId, Tick};
use crate::run::{Simulation, VerdictKind};
use crate::scenario::{Run, decode};
use crate::sim::{Simulator, StopAt};
use crate::trace::{Event, EventKind, Recorder, Recording};
use crate::vsr::Replica;
use crate::vsr::events::host::HostEvent;
use crate::vsr::events::protocol::ProtocolEvent;

fn recorder() -> Recorder {
    Recorder::new(Recording::Everything, 1 << 20)
}

pub(crate) fn simulation_from_url(link: &str) -> Simulation {
    simulation_from_run(decode(link).unwrap())
}

pub(crate) fn simulation_from_run(run: Run) -> Simulation {
    Simulation::new(run, recorder()).unwrap()
}

/// Creates a bare simulator, for tests that need internals that `Simulation` does not expose.
pub(crate) fn simulator(link: &str) -> Simulator {
    Simulator::new(decode(link).unwrap(), recorder())
}

pub(crate) fn step_ticks(simulator: &mut Simulator, ticks: u32) {
    for _ in 0..ticks {
        simulator.advance(StopAt::Tick).unwrap();
    }
}

pub(crate) fn simulate(link: &str, ticks: u32) -> Simulation {
    let mut session = simulation_from_url(link);
    session.advance_ticks(ticks);
    session
}

/// Simulates `ticks` ticks and the quiesce phase, and asserts that no invariant was violated.
#[track_caller]
pub(crate) fn simulate_and_quiesce(link: &str, ticks: u32) -> Simulation {
    let mut session = simulate(link, ticks);
    session.settle();
    assert_eq!(session.violations(), [], "{link}");
    session
}

/// Simulates `ticks` ticks and the quiesce phase, and asserts convergence without violations.
#[track_caller]
pub(crate) fn simulate_to_convergence(link: &str, ticks: u32) -> Simulation {
    let session = simulate_and_quiesce(link, ticks);
    assert_verdict(&session, VerdictKind::Converged);
    session
}

/// Runs the quiesce phase, and asserts convergence without violations.
#[track_caller]
pub(crate) fn assert_converges(session: &mut Simulation) {
    session.settle();
    assert_eq!(session.violations(), [], "{}", session.link());
    assert_verdict(session, VerdictKind::Converged);
}

#[track_caller]
pub(crate) fn assert_verdict(session: &Simulation, expected: VerdictKind) {
    let verdict = session.verdict();
    let link = session.link();
    assert_eq!(verdict.kind, expected, "{link}: {}", verdict.text);
}

/// Returns the run hash and the schedule hash, which are equal for identical executions.
pub(crate) fn hashes(session: &Simulation) -> (u64, u64) {
    (session.hash(), session.schedule_hash())
}

/// Calls `inspect` on a running replica's protocol state for one group.
#[track_caller]
pub(crate) fn inspect_replica<T>(
    session: &Simulation,
    replica: ReplicaId,
    group: GroupId,
    inspect: impl FnOnce(&Replica) -> T,
) -> T {
    let group = session.simulator().group(replica, group).unwrap();
    let group = group.borrow();
    inspect(&group.replica)
}

/// Applies `pick` to the events so far, and returns its `Some` results in order.
pub(crate) fn filter_map_events<T>(
    session: &Simulation,
    pick: impl FnMut(&Event) -> Option<T>,
) -> Vec<T> {
    let record = session.simulator().world().record.borrow();
    record.recorder().events().iter().filter_map(pick).collect()
}

/// A protocol event, with its tick and the replica that emitted it.
pub(crate) struct RecordedProtocolEvent {
    pub(crate) tick: Tick,
    pub(crate) replica: ReplicaId,
    pub(crate) note: ProtocolEvent,
}

pub(crate) fn recorded_protocol_events(session: &Simulation) -> Vec<RecordedProtocolEvent> {
    filter_map_events(session, |event| match &event.kind {
        EventKind::Noted { replica, note, .. } => Some(RecordedProtocolEvent {
            tick: event.tick,
            replica: *replica,
            note: note.clone(),
        }),
        _ => None,
    })
}

pub(crate) fn count_protocol_events(
    session: &Simulation,
    mut predicate: impl FnMut(ReplicaId, &ProtocolEvent) -> bool,
) -> usize {
    let notes = recorded_protocol_events(session).into_iter();
    notes.filter(|it| predicate(it.replica, &it.note)).count()
}

/// Returns the events about replicas hosting groups, each with its replica and group.
pub(crate) fn hosting_events(session: &Simulation) -> Vec<(ReplicaId, GroupId, HostEvent)> {
    filter_map_events(session, |event| match &event.kind {
        EventKind::Noted {
            replica,
            group,
            note: ProtocolEvent::Hosting(note),
        } => Some((*replica, *group, *note)),
        _ => None,
    })
}

/// Returns the reason for each rejected action.
pub(crate) fn rejection_reasons(session: &Simulation) -> Vec<String> {
    filter_map_events(session, |event| match &event.kind {
        EventKind::Skipped(skipped) => Some(skipped.because.to_string()),
        _ => None,
    })
}
