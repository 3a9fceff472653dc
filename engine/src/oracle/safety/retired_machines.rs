//! I4 for a change of members: a machine that was declared safe to switch off is not needed again, until an operator names it
//! in a request. The operator may have wiped it meanwhile. There are no exceptions.

use vsr::ReplicaSet;
use vsr::ids::{ReplicaId, View};
use vsr::io::{Effect, Status};
use vsr::message::Message;
use vsr::step::ReplicaStep;

use crate::oracle::claims::report_false_claim;
use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

#[derive(Clone, Copy, Debug, Default)]
pub(in crate::oracle) struct RetiredMachines(ReplicaSet);

impl RetiredMachines {
    pub(in crate::oracle) fn on_request(&mut self, members: ReplicaSet) {
        self.0 = self.0.without(members);
    }

    /// Returns a retired machine to which a topic partition's primary would hand over, as soon as enough machines respond.
    #[inline]
    pub(in crate::oracle) fn pursued_by(
        self,
        step: &ReplicaStep,
        configuration: View,
    ) -> Option<ReplicaId> {
        let (state, config) = (&step.after, step.replica.config());
        if self.0.is_empty()
            || state.status != Status::Normal
            || state.view.base() != configuration
            || state.view.primary(config.replica_count) != config.replica
        {
            return None;
        }
        step.effects.iter().find_map(|effect| match effect {
            Effect::SendReplica {
                to,
                message:
                    Message::Ping {
                        wanted,
                        is_decided: true,
                        ..
                    },
                ..
            } if wanted.base() > configuration => self
                .0
                .intersection(wanted.members(config.replica_count))
                .contains(*to)
                .then_some(*to),
            _ => None,
        })
    }

    /// Compares the machines that the operator is now told to keep with what the operator was told before.
    pub(in crate::oracle) fn declare(self, needed: ReplicaSet, report: &mut Report) -> Self {
        report_if_needed(self.0.intersection(needed).iter().next(), report);
        Self(ReplicaSet::ALL.without(needed))
    }
}

pub(in crate::oracle) fn report_if_needed(retired: Option<ReplicaId>, report: &mut Report) {
    if let Some(machine) = retired.filter(|_| report.causes.is_empty()) {
        let reason = "was declared safe to switch off, and is needed again although no request has named it since";
        report_false_claim(machine, (Invariant::Durability, reason), report);
    }
}
