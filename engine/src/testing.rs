//! Whole runs for tests: from a link to what came of it, and what was said on the way. Must never do
//! anything to a run that a person could not.

use crate::ids::{GroupId, ReplicaId, Tick};
use crate::run::{Session, VerdictKind};
use crate::scenario::{Run, decode};
use crate::sim::{Simulator, StopAt};
use crate::trace::{Event, EventKind, Recorder, Recording};
use crate::vsr::Replica;
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::Note;

fn recorder() -> Recorder {
    Recorder::new(Recording::Everything, 1 << 20)
}

/// The run of a link at tick 0.
pub(crate) fn session(link: &str) -> Session {
    session_of(decode(link).unwrap())
}

pub(crate) fn session_of(run: Run) -> Session {
    Session::new(run, recorder()).unwrap()
}

/// The simulator alone, for tests that reach further in than a session lets them.
pub(crate) fn simulator(link: &str) -> Simulator {
    Simulator::new(decode(link).unwrap(), recorder())
}

pub(crate) fn go(simulator: &mut Simulator, ticks: u32) {
    for _ in 0..ticks {
        simulator.advance(StopAt::Tick).unwrap();
    }
}

/// The run of a link after so many ticks.
pub(crate) fn played(link: &str, ticks: u32) -> Session {
    let mut session = session(link);
    session.advance_ticks(ticks);
    session
}

/// The run of a link after so many ticks and its end phase; no property was violated.
#[track_caller]
pub(crate) fn ended(link: &str, ticks: u32) -> Session {
    let mut session = played(link, ticks);
    session.settle();
    assert_eq!(session.violations(), [], "{link}");
    session
}

/// The same, and the end phase converged.
#[track_caller]
pub(crate) fn converged(link: &str, ticks: u32) -> Session {
    let session = ended(link, ticks);
    assert_verdict(&session, VerdictKind::Converged);
    session
}

/// Plays the end phase, which must converge after a run that violated no property.
#[track_caller]
pub(crate) fn assert_converges(session: &mut Session) {
    session.settle();
    assert_eq!(session.violations(), [], "{}", session.link());
    assert_verdict(session, VerdictKind::Converged);
}

#[track_caller]
pub(crate) fn assert_verdict(session: &Session, expected: VerdictKind) {
    let verdict = session.verdict();
    let link = session.link();
    assert_eq!(verdict.kind, expected, "{link}: {}", verdict.text);
}

/// Run hash and schedule hash: equal where everything happened alike.
pub(crate) fn hashes(session: &Session) -> (u64, u64) {
    (session.hash(), session.schedule_hash())
}

/// What a replica, which must be up, answers of its part in a group.
#[track_caller]
pub(crate) fn ask<T>(
    session: &Session,
    replica: ReplicaId,
    group: GroupId,
    question: impl FnOnce(&Replica) -> T,
) -> T {
    let group = session.simulator().group(replica, group).unwrap();
    let group = group.borrow();
    question(&group.replica)
}

/// What is picked from the events so far, in their order.
pub(crate) fn picked<T>(session: &Session, pick: impl FnMut(&Event) -> Option<T>) -> Vec<T> {
    let record = session.simulator().world().record.borrow();
    record.recorder().events().iter().filter_map(pick).collect()
}

/// Something that a replica told of itself.
pub(crate) struct Noted {
    pub(crate) tick: Tick,
    pub(crate) replica: ReplicaId,
    pub(crate) note: Note,
}

pub(crate) fn notes(session: &Session) -> Vec<Noted> {
    picked(session, |event| match &event.kind {
        EventKind::Noted { replica, note, .. } => Some(Noted {
            tick: event.tick,
            replica: *replica,
            note: note.clone(),
        }),
        _ => None,
    })
}

pub(crate) fn count_notes(
    session: &Session,
    mut is_it: impl FnMut(ReplicaId, &Note) -> bool,
) -> usize {
    let notes = notes(session).into_iter();
    notes.filter(|it| is_it(it.replica, &it.note)).count()
}

/// What was told of hosting, by whom and of which group.
pub(crate) fn hosting(session: &Session) -> Vec<(ReplicaId, GroupId, HostNote)> {
    picked(session, |event| match &event.kind {
        EventKind::Noted {
            replica,
            group,
            note: Note::Hosting(note),
        } => Some((*replica, *group, *note)),
        _ => None,
    })
}

/// Why acts were not done.
pub(crate) fn refusals(session: &Session) -> Vec<String> {
    picked(session, |event| match &event.kind {
        EventKind::Skipped(skipped) => Some(skipped.because.to_string()),
        _ => None,
    })
}
