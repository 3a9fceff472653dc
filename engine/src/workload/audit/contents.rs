//! Compares each replica's final state with its group's reference model, in linear time.

use vsr::ReplicaSet;
use vsr::digest::checksum_bytes;
use vsr::ids::{Op, ReplicaId};
use vsr::machine::Machine;
use vsr::machine::metadata::Catalogue;

use super::auditor::{AuditFinding, AuditInvariant, Auditor};
use crate::workload::model::difference;

impl Auditor {
    /// Compares a replica's state machine, as of op `executed`, with the model.
    pub(crate) fn check_machine(&mut self, replica: ReplicaId, executed: Op, machine: &Machine) {
        match machine {
            Machine::Metadata(metadata) => {
                self.check_catalogue(replica, executed, &metadata.catalogue());
            }
            Machine::Partition(partition) => {
                self.check_contents(replica, executed, partition.messages());
            }
        }
    }

    /// Compares a replica's streams and users with the model. A lagging replica is skipped, because
    /// the model keeps only its latest state.
    pub(crate) fn check_catalogue(
        &mut self,
        replica: ReplicaId,
        executed: Op,
        catalogue: &Catalogue,
    ) {
        let Some(model) = self.model.metadata() else {
            return;
        };
        if self.is_out_of_sync || executed != self.executed || *catalogue == model.catalogue() {
            return;
        }
        let difference = difference::of_catalogues(catalogue, &model.catalogue());
        let text = format!("R{replica}'s streams or users do not match the log: {difference}");
        self.report_state_mismatch(AuditInvariant::I9, executed, text);
    }

    /// Compares a replica's messages and their offsets with the log up to op `executed`. The cost
    /// is linear in the partition's size, so call it only at the end of a run.
    pub(crate) fn check_contents<'a>(
        &mut self,
        replica: ReplicaId,
        executed: Op,
        messages: impl Iterator<Item = (u64, &'a [u8])>,
    ) {
        let Some(model) = self.model.partition() else {
            return;
        };
        if self.is_out_of_sync || model.has_zero_retention() {
            return;
        }
        let (mut first, mut next) = (None, 0);
        for (offset, payload) in messages {
            let is_known = !model.has_discarded(offset);
            if is_known && model.message(offset) != Some(checksum_bytes(payload)) {
                let text = format!("R{replica} has the wrong message at offset {offset}");
                self.report_state_mismatch(AuditInvariant::I9, executed, text);
                return;
            }
            if is_known {
                let holders = self
                    .verified_replicas
                    .entry(offset)
                    .or_insert(ReplicaSet::NONE);
                *holders = holders.with(replica);
            }
            first.get_or_insert(offset);
            next = offset.saturating_add(1);
        }
        let oldest = model.oldest_retained_at(next);
        if let Some(first) = first.filter(|first| *first != oldest) {
            let text =
                format!("R{replica} retains messages from offset {first}; expected {oldest}");
            self.report_state_mismatch(AuditInvariant::I9, executed, text);
            return;
        }
        let expected_end = model.next_offset();
        if executed >= self.acknowledged && next < self.acknowledged_messages {
            let text = format!(
                "R{replica}'s messages end at offset {next}, but acknowledged messages end at offset {}",
                self.acknowledged_messages
            );
            self.report_state_mismatch(AuditInvariant::I4, executed, text);
        } else if executed == self.executed && next != expected_end {
            let text = format!("R{replica} has {next} of {expected_end} messages");
            self.report_state_mismatch(AuditInvariant::I9, executed, text);
        }
    }

    /// The number of messages that were verified on at least two replicas.
    #[must_use]
    pub(crate) fn messages_compared(&self) -> u64 {
        let holders = self.verified_replicas.values();
        holders.filter(|holders| holders.len() > 1).count() as u64
    }

    /// Whether there are acknowledged messages that replicas can be checked against.
    #[must_use]
    pub(crate) fn can_compare_messages(&self) -> bool {
        !self.is_out_of_sync && self.acknowledged_messages > 0
    }

    fn report_state_mismatch(&mut self, invariant: AuditInvariant, op: Op, text: String) {
        let client = None;
        self.push_finding(AuditFinding {
            property: invariant,
            op,
            client,
            text,
        });
    }
}
