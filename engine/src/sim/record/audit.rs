//! Runs the auditors and the linearizability checker, and reports their findings as violations.

use super::Record;
use crate::ids::Op;
use crate::oracle::{Property, Replicas, Searched, Violation};
use crate::trace::EventKind;
use crate::workload::{AuditProperty, Auditors, Histories};

impl Record {
    pub(super) fn show_auditors(&mut self, kind: &EventKind) {
        let Some(group) = kind.group().filter(|_| Auditors::are_told_by(kind)) else {
            return;
        };
        let before = self.auditors.answers_compared();
        self.auditors.observe(group, kind);
        let answers = self.auditors.answers_compared() - before;
        self.oracles.compared(Property::Linearizability, answers);
    }

    pub(super) fn take_findings(&mut self) {
        if !self.auditors.have_findings() {
            return;
        }
        for (group, finding) in self.auditors.take_findings() {
            self.oracles.report(Violation {
                property: property_of(finding.property),
                tick: self.tick,
                group,
                op: (finding.op > Op(0)).then_some(finding.op),
                replicas: Replicas::NONE,
                text: finding.text,
            });
        }
    }

    /// Runs the linearizability checker on the client histories, if any were kept, and stops
    /// keeping them.
    pub fn search_histories(&mut self) {
        if let Some(histories) = self.histories.take() {
            self.search(histories);
        }
    }

    pub(super) fn search(&mut self, mut histories: Histories) {
        for group in histories.groups() {
            if self.oracles.may_have_lost(group) && histories.excuse(group) {
                self.counted.histories_excused += 1;
            }
        }
        for finding in histories.search() {
            let operations = finding.operations as u64;
            self.counted.histories += 1;
            self.counted.history_ops += operations;
            self.counted.history_longest = self.counted.history_longest.max(operations);
            match finding.searched {
                Searched::GaveUp { .. } => self.counted.histories_given_up += 1,
                Searched::Fits | Searched::FitsNot { .. } => {
                    self.oracles.compared(Property::Linearizability, 1);
                }
            }
            if let Some(text) = finding.text {
                self.oracles.report(Violation {
                    property: Property::Linearizability,
                    tick: self.tick,
                    group: finding.group,
                    op: None,
                    replicas: Replicas::NONE,
                    text,
                });
            }
        }
        self.tell_violations();
    }
}

fn property_of(property: AuditProperty) -> Property {
    match property {
        AuditProperty::I4 => Property::Durability,
        AuditProperty::I5 => Property::ExactlyOnce,
        AuditProperty::I6 => Property::Linearizability,
        AuditProperty::I9 => Property::EqualState,
        AuditProperty::I10 => Property::NoGaps,
    }
}
