//! Invariant violations, and the log that collects them.

use std::rc::Rc;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{ClientId, GroupId, Op, TICK_MICROS, Tick};

use super::explain::causes::Causes;
use super::explain::request_owners::RequestOwners;
use super::invariant::{INVARIANT_COUNT, Invariant};
use super::liveness::suspension::{Reason, SuspensionLog};
use crate::trace::ViolationSummary;

/// A failed check of an invariant.
#[derive(Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Violation {
    pub property: Invariant,
    /// When the violation was detected.
    pub tick: Tick,
    pub group: GroupId,
    pub op: Option<Op>,
    /// The replicas involved.
    pub replicas: ReplicaSet,
    /// A precise description, with op and view numbers.
    pub text: String,
    /// What the checker found, in plain language, without a capital or a full stop.
    #[serde(skip)]
    pub(crate) clause: Box<str>,
    /// The clause as a sentence, with the disabled rules and broken assumptions that may have caused it.
    #[serde(skip)]
    pub(crate) summary: String,
    /// What happened until then. Only the error of [`check_invariants`](crate::Simulation::check_invariants) has it.
    #[serde(skip)]
    pub what_happened: Option<Box<str>>,
}

impl std::fmt::Display for Violation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (name, id) = (self.property.name(), self.property.id());
        write!(
            f,
            "{name} ({id}) violated at tick {}: {}",
            self.tick, self.text
        )?;
        self.write_what_happened(f)
    }
}

/// `?` and `unwrap` print this. What happened follows the fields, since inside one its line breaks would be escaped.
impl std::fmt::Debug for Violation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Violation")
            .field("property", &self.property)
            .field("tick", &self.tick)
            .field("group", &self.group)
            .field("op", &self.op)
            .field("replicas", &self.replicas)
            .field("text", &self.text)
            .finish()?;
        self.write_what_happened(f)
    }
}

impl std::error::Error for Violation {}

impl Violation {
    /// Creates a violation that names no op and no replica.
    pub(crate) fn new(property: Invariant, tick: Tick, group: GroupId, text: String) -> Self {
        Self {
            property,
            tick,
            group,
            op: None,
            replicas: ReplicaSet::NONE,
            text,
            clause: Box::default(),
            summary: String::new(),
            what_happened: None,
        }
    }

    fn write_what_happened(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.what_happened {
            Some(account) => write!(f, "\n\nWhat happened: {account}"),
            None => Ok(()),
        }
    }

    /// Converts the violation to the payload of a trace event.
    #[must_use]
    pub(crate) fn to_event(&self) -> ViolationSummary {
        let alone = self.replicas.len() == 1;
        ViolationSummary {
            property: self.property.id(),
            name: self.property.name(),
            group: self.group,
            replica: self.replicas.iter().next().filter(|_| alone),
            op: self.op,
            text: Rc::from(self.text.as_str()),
        }
    }
}

/// Violations kept per invariant. One bad op fails all later ops, so only the first few matter.
const KEPT_PER_INVARIANT: u64 = 16;

/// The first violations of each invariant, in order, with counts of all violations and checks.
#[derive(Debug, Default)]
pub(crate) struct ViolationLog {
    pub(super) kept: Vec<Violation>,
    violation_counts: [u64; INVARIANT_COUNT],
    check_counts: [u64; INVARIANT_COUNT],
    pub(super) suspensions: SuspensionLog,
    /// Whether a violation reported the loss of an op other than a session registration.
    pub(super) has_lost_request: bool,
    /// The longest wait that outlasted I16's bound without being judged: its ticks, its client and the reason.
    pub(super) unjudged_wait: Option<(u64, ClientId, Reason)>,
    /// The most sessions that one client lost to evictions in a row, if that is a livelock, and the client.
    pub(super) eviction_livelock: Option<(u32, ClientId)>,
}

impl ViolationLog {
    /// Records a violation. Only if it is kept is its clause built, and then summarised.
    pub(super) fn report(
        &mut self,
        violation: Violation,
        clause: impl FnOnce() -> String,
        summarize: &dyn Fn(&str) -> String,
    ) {
        let found = &mut self.violation_counts[violation.property as usize];
        *found += 1;
        if *found <= KEPT_PER_INVARIANT {
            let clause = clause();
            self.kept.push(Violation {
                summary: summarize(&clause),
                clause: clause.into(),
                ..violation
            });
        }
    }

    /// Returns the kept violations, in the order they were found.
    #[must_use]
    pub(crate) fn violations(&self) -> &[Violation] {
        &self.kept
    }

    /// Returns how many times an invariant was violated, including violations that were not kept.
    #[must_use]
    pub(crate) fn violation_count(&self, invariant: Invariant) -> u64 {
        self.violation_counts[invariant as usize]
    }

    /// Adds `times` to an invariant's check count.
    pub(crate) fn count_checks(&mut self, invariant: Invariant, times: u64) {
        self.check_counts[invariant as usize] += times;
    }

    /// Returns how many times an invariant was checked. Zero means that the run did not test it.
    #[must_use]
    pub(crate) fn check_count(&self, invariant: Invariant) -> u64 {
        self.check_counts[invariant as usize]
    }
}

/// Lets a checker record checks and violations for the current tick and group.
pub(super) struct Report<'a> {
    pub(super) tick: Tick,
    pub(super) group: GroupId,
    pub(super) violation_log: &'a mut ViolationLog,
    /// Names the affected requests in summaries.
    pub(super) owners: &'a RequestOwners,
    pub(super) causes: &'a Causes,
}

impl Report<'_> {
    pub(super) fn count_check(&mut self, invariant: Invariant) {
        self.violation_log.count_checks(invariant, 1);
    }

    /// Records that a periodic check could demand nothing.
    pub(super) fn suspended(&mut self, invariant: Invariant, reason: Reason) {
        let suspensions = &mut self.violation_log.suspensions;
        suspensions.record(invariant, reason, self.tick);
    }

    pub(super) fn unjudged_wait(&mut self, client: ClientId, ticks: u64, reason: Reason) {
        let longest = &mut self.violation_log.unjudged_wait;
        if longest.is_none_or(|it| it.0 < ticks) {
            *longest = Some((ticks, client, reason));
        }
    }

    pub(super) fn eviction_livelock(&mut self, client: ClientId, evictions: u32) {
        let worst = &mut self.violation_log.eviction_livelock;
        *worst = Some((evictions, client)).max(*worst);
    }

    /// Records a violation. `text` is the precise description, and `summary` builds the
    /// plain-language one, to which a full stop and the disabled rules are appended.
    pub(super) fn violated(
        &mut self,
        invariant: Invariant,
        op: Option<Op>,
        replicas: ReplicaSet,
        text: String,
        summary: impl FnOnce(&RequestOwners) -> String,
    ) {
        let mut summary = Some(summary);
        let mut summarize =
            |owners: &RequestOwners| summary.take().map_or(String::new(), |it| it(owners));
        self.record(invariant, op, replicas, text, &mut summarize);
    }

    /// Compiled once for all checkers.
    #[cold]
    fn record(
        &mut self,
        invariant: Invariant,
        op: Option<Op>,
        replicas: ReplicaSet,
        text: String,
        summary: &mut dyn FnMut(&RequestOwners) -> String,
    ) {
        let (owners, causes) = (self.owners, self.causes);
        self.violation_log.has_lost_request |=
            invariant.reports_lost_op() && !op.is_some_and(|op| owners.is_registration(op));
        let violation = Violation {
            op,
            replicas,
            ..Violation::new(
                invariant,
                self.tick,
                self.group,
                causes.with_assumptions(text),
            )
        };
        self.violation_log
            .report(violation, || summary(owners), &|it| {
                causes.format_summary(it)
            });
    }
}

/// Formats a number of ticks as seconds, with one decimal below 10 seconds and two below a tenth.
pub(super) fn format_seconds(ticks: u64) -> String {
    let tenths = ticks * TICK_MICROS / 100_000;
    match (tenths / 10, tenths % 10) {
        (0, 0) if ticks > 0 => format!("0.0{} seconds", ticks * TICK_MICROS / 10_000),
        (1, 0) => "1 second".to_string(),
        (whole, 0) => format!("{whole} seconds"),
        (whole @ 10.., _) => format!("{whole} seconds"),
        (whole, tenth) => format!("{whole}.{tenth} seconds"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsr::ids::ReplicaId;

    #[test]
    fn log_keeps_the_first_16_violations_and_counts_the_rest() {
        let mut log = ViolationLog::default();
        for op in 0..40 {
            log.report(
                Violation {
                    op: Some(Op(op)),
                    ..Violation::new(Invariant::EqualState, Tick(op), GroupId(1), String::new())
                },
                || format!("{op}"),
                &str::to_owned,
            );
        }
        assert_eq!(log.violations().len(), 16);
        assert_eq!(log.violation_count(Invariant::EqualState), 40);
        assert_eq!(log.violations()[15].op, Some(Op(15)));
        assert_eq!(log.violations()[15].summary, "15");
    }

    #[test]
    fn ticks_format_as_seconds() {
        let read = [4, 20, 100, 130, 900, 1_270, 5_123].map(format_seconds);
        let expected = [
            "0.04 seconds",
            "0.2 seconds",
            "1 second",
            "1.3 seconds",
            "9 seconds",
            "12 seconds",
            "51 seconds",
        ];
        assert_eq!(read, expected);
    }

    #[test]
    fn event_names_a_replica_only_if_exactly_one_is_involved() {
        let mut violation = Violation {
            op: Some(Op(7)),
            replicas: ReplicaSet::one(ReplicaId(2)),
            ..Violation::new(
                Invariant::Durability,
                Tick(731),
                GroupId(1),
                "op 7 is gone".to_string(),
            )
        };
        let event = violation.to_event();
        assert_eq!((event.property, event.name), ("I4", "Durability"));
        assert_eq!(event.replica, Some(ReplicaId(2)));
        violation.replicas = violation.replicas.with(ReplicaId(0));
        assert_eq!(violation.to_event().replica, None);
    }
}
