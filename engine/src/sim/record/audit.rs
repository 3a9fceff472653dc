//! Runs the auditors and the linearizability checker, and reports their findings as violations.

use vsr::ids::{Op, ReplicaId};
use vsr::shard::bus::Admission;

use super::Record;
use crate::oracle::{Invariant, SearchResult, Violation};
use crate::scenario::Verb;
use crate::trace::EventKind;
use crate::workload::{AuditInvariant, Auditors, Histories};

impl Record {
    pub(super) fn audit_event(&mut self, kind: &EventKind) {
        if let Some((group, view, head)) = self.oracles.take_rollback() {
            self.auditors.on_permitted_loss(group, view, head);
            if let Some(histories) = &mut self.histories {
                histories.on_permitted_loss(group, view, head);
            }
        }
        if matches!(kind, EventKind::Acted(act) if matches!(act.action.verb, Verb::Lie(_, true))) {
            self.auditors.on_fsync_ignored();
        }
        self.auditors.track_logins(self.tick, kind);
        self.auditors.track_offsets(kind);
        let Some(group) = kind.group().filter(|_| Auditors::is_relevant(kind)) else {
            return;
        };
        let refusals = self.auditors.checks_refusal(group, kind).into();
        self.oracles.count_checks(Invariant::ExactlyOnce, refusals);
        let before = self.auditors.replies_checked();
        self.auditors.observe(group, kind);
        let answers = self.auditors.replies_checked() - before;
        self.oracles
            .count_checks(Invariant::Linearizability, answers);
    }

    pub(crate) fn audit_admission(&mut self, replica: ReplicaId, admission: &Admission) {
        let is_checked = self.auditors.check_admission(self.tick, replica, admission);
        self.oracles
            .count_checks(Invariant::Linearizability, is_checked.into());
    }

    pub(super) fn report_audit_findings(&mut self) {
        for (group, finding) in self.auditors.take_findings() {
            self.oracles.report(Violation {
                op: (finding.op > Op(0)).then_some(finding.op),
                ..Violation::new(
                    to_invariant(finding.property),
                    self.tick,
                    group,
                    finding.text,
                )
            });
        }
    }

    /// Checks the recorded client histories, if any, for linearizability, and stops recording.
    pub(crate) fn check_linearizability(&mut self) {
        if let Some(histories) = self.histories.take() {
            self.check_histories(histories);
        }
    }

    pub(super) fn check_histories(&mut self, mut histories: Histories) {
        for group in histories.groups() {
            if self.oracles.has_forked(group) && histories.discard(group) {
                self.counters.histories_excused += 1;
            }
        }
        for finding in histories.search() {
            let operations = finding.operations as u64;
            self.counters.histories += 1;
            self.counters.history_ops += operations;
            self.counters.history_longest = self.counters.history_longest.max(operations);
            match finding.searched {
                SearchResult::GaveUp { .. } => self.counters.histories_given_up += 1,
                SearchResult::Fits | SearchResult::FitsNot { .. } => {
                    self.oracles.count_checks(Invariant::Linearizability, 1);
                }
            }
            if let Some(text) = finding.text {
                self.oracles.report_failed_search(Violation::new(
                    Invariant::Linearizability,
                    self.tick,
                    finding.group,
                    text,
                ));
            }
        }
        self.record_violations();
    }
}

fn to_invariant(invariant: AuditInvariant) -> Invariant {
    match invariant {
        AuditInvariant::I4 => Invariant::Durability,
        AuditInvariant::I5 => Invariant::ExactlyOnce,
        AuditInvariant::I6 => Invariant::Linearizability,
        AuditInvariant::I9 => Invariant::EqualState,
        AuditInvariant::I10 => Invariant::NoGaps,
    }
}
