//! Names the fields in which a replica's state differs from the state that its log produces, and
//! the last snapshot that it restored.

use std::rc::Rc;

use vsr::digest::Field;
use vsr::entry::Prepare;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{GroupId, Op, ReplicaId};
use vsr::sessions::Sessions;

use crate::explain::index::Index;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::trace::Event;

pub(crate) struct Divergence {
    group: GroupId,
    /// The entry last executed at each op, from op 1.
    log: Vec<Rc<Prepare>>,
}

/// What sets one replica's state apart.
pub(crate) struct Difference {
    pub(crate) text: String,
    /// The event in which the replica restored its snapshot.
    pub(crate) restore: Option<Event>,
}

impl Divergence {
    pub(crate) fn new(group: GroupId) -> Self {
        Self {
            group,
            log: Vec::new(),
        }
    }

    pub(crate) fn observe(&mut self, event: &Event) {
        if let Some((_, ProtocolEvent::Executed { prepare, .. })) =
            event.decision().filter(|_| event.concerns(self.group))
        {
            let index = usize::try_from(prepare.header.op.previous().0).unwrap_or(usize::MAX);
            if let Some(entry) = self.log.get_mut(index) {
                *entry = Rc::clone(prepare);
            } else if index == self.log.len() {
                self.log.push(Rc::clone(prepare));
            }
        }
    }

    /// Describes the first running replica whose state differs. Every replica is compared, because
    /// the one that executed an op first can be the one that is wrong.
    pub(crate) fn find(&self, sim: &Simulation, index: &Index) -> Option<Difference> {
        let mut replicas = (0..sim.run().cluster.replicas).map(ReplicaId);
        replicas.find_map(|id| self.compare(sim, index, id))
    }

    fn compare(&self, sim: &Simulation, index: &Index, id: ReplicaId) -> Option<Difference> {
        let running = sim.simulator().group(id, self.group)?;
        let running = running.borrow();
        let (replica, op) = (&running.replica, running.replica.commit_min());
        let mut sessions = Sessions::new(replica.knobs().sessions_max);
        let mut machine = sim.simulator().initial_machine(self.group);
        for prepare in self.log.get(..usize::try_from(op.0).ok()?)? {
            sessions.execute(prepare, false, &mut machine);
        }
        let differences = [
            first_difference(&replica.sessions().fields(), &sessions.fields()),
            first_difference(&running.machine.fields(), &machine.fields()),
        ];
        let differences: Vec<String> = differences.into_iter().flatten().collect();
        if differences.is_empty() {
            return None;
        }
        let snapshot = replica.restored_checkpoint();
        let restore = index.events.iter().rfind(|it| {
            let note = it.decision_of(id, self.group);
            matches!(
                note,
                Some(
                    ProtocolEvent::Booted { .. }
                        | ProtocolEvent::State(SnapshotEvent::TransferFinished { .. })
                )
            )
        });
        let restore = restore.filter(|_| snapshot > Op(0)).cloned();
        let source = match &restore {
            Some(event) => format!(
                "last restored the snapshot of op {snapshot}, at {}",
                time_text(event.tick)
            ),
            None => "has restored no snapshot".to_owned(),
        };
        let text = format!(
            "On R{id} after op {op}, {}. R{id} {source}",
            differences.join("; ")
        );
        Some(Difference { text, restore })
    }
}

/// Both lists have their fields in the same order.
fn first_difference(found: &[Field], expected: &[Field]) -> Option<String> {
    let index =
        (0..found.len().max(expected.len())).find(|&it| found.get(it) != expected.get(it))?;
    let is_in = |fields: &[Field], field: &Field| fields.iter().any(|it| it.name == field.name);
    Some(match (found.get(index), expected.get(index)) {
        (
            Some(found),
            Some(Field {
                name,
                value,
                is_hash,
            }),
        ) if found.name == *name => match is_hash {
            true => format!("{name} is not what the log gives"),
            false => format!("{name} is {}, but the log gives {value}", found.value),
        },
        (_, Some(expected)) if !is_in(found, expected) => format!("{} is missing", expected.name),
        (extra, _) => format!("{} should not exist", extra?.name),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsr::entry::{Header, Operation};
    use vsr::io::StateMachine;
    use vsr::machine::codec::{Command, send_messages};
    use vsr::machine::{Machine, Partition};

    /// The fields of a topic partition with two messages and these consumer offsets.
    fn partition(message: &[u8], offsets: &[(u8, u64)]) -> Vec<Field> {
        let stores = offsets
            .iter()
            .map(|&(consumer, offset)| Command::StoreOffset { consumer, offset }.encode());
        let mut machine = Machine::Partition(Partition::default());
        for body in std::iter::once(send_messages(&[b"first", message])).chain(stores) {
            let header = Rc::new(Header {
                operation: Operation::Machine,
                ..Header::root(GroupId(1))
            });
            machine.apply(&Prepare { header, body });
        }
        machine.fields()
    }

    #[test]
    fn wrong_missing_and_extra_fields_are_named() {
        let expected = partition(b"a", &[(2, 1)]);
        for (message, offsets, text) in [
            (
                b"b",
                &[(2, 1)][..],
                "the message at offset 1 is not what the log gives",
            ),
            (
                b"a",
                &[(2, 0)],
                "the offset of consumer 2 is 0, but the log gives 1",
            ),
            (b"a", &[], "the offset of consumer 2 is missing"),
            (
                b"a",
                &[(1, 0), (2, 1)],
                "the offset of consumer 1 should not exist",
            ),
            (
                b"a",
                &[(2, 1), (2, 1)],
                "the digest of executed commands is not what the log gives",
            ),
        ] {
            let difference = first_difference(&partition(message, offsets), &expected);
            assert_eq!(difference.as_deref(), Some(text));
        }
        assert_eq!(first_difference(&expected, &expected), None);
    }
}
