//! Where each machine has an op, and whether it knows of damage to its copy.

use serde::Serialize;
use vsr::ids::{GroupId, Op};
use vsr::journal::Zone;

use super::Simulator;
use super::cluster::storage::{BlockState, Storage};
use crate::scenario::{Verb, WalPart};

/// One machine's copies of an op.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct OpCopies {
    /// In its log or its state machine.
    in_memory: bool,
    in_wal: bool,
    in_snapshot: bool,
    /// Completes a sentence that begins with the machine's name.
    pub(crate) text: &'static str,
}

impl Simulator {
    pub(crate) fn copies(&self, group: GroupId, op: Op) -> Vec<OpCopies> {
        self.cluster
            .storages(group)
            .map(|it| self.copies_in(it, op))
            .collect()
    }

    fn copies_in(&self, storage: Storage, op: Op) -> OpCopies {
        let running = self.group(storage.replica, storage.group);
        let (in_memory, trusts_disk) = running.as_ref().map_or((false, false), |it| {
            let replica = &it.borrow().replica;
            (
                replica.commit_min() >= op || replica.log().prepare(op).is_some(),
                replica.log().is_synced(op),
            )
        });
        let state = storage.block_state(op, Zone::Prepares);
        let (in_wal, is_corrupt) = (state == BlockState::Intact, state == BlockState::Corrupt);
        let in_snapshot = storage
            .snapshot()
            .is_some_and(|it| it.is_intact && it.op >= op);
        let damage = self
            .cluster
            .damaged_slots
            .get(&(storage.replica, storage.address(op, Zone::Headers)));
        let was_corrupt = damage.is_some_and(
            |it| matches!(*it, Verb::Corrupt(_, at, part) if at == op && part != WalPart::Header),
        );
        let text = match (running.is_some(), in_memory, in_wal || in_snapshot) {
            (false, ..) if storage.node.up => "is reading its disk.",
            (false, _, true) => "is down. Its disk still has it.",
            (false, _, false) => "is down, and has no copy.",
            (_, true, _) if was_corrupt && in_wal => "has repaired its corrupt copy.",
            (_, true, true) => "has it in memory and on disk.",
            (_, true, false) if is_corrupt && trusts_disk => {
                "has not noticed the damage, and serves it from memory."
            }
            (_, true, false) => "has it in memory only.",
            (_, false, true) => "has it on disk only.",
            (_, false, false) if is_corrupt => "found the damage, and needs a peer’s copy.",
            (_, false, false) => "has no copy.",
        };
        OpCopies {
            in_memory,
            in_wal,
            in_snapshot,
            text,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::simulate;
    use vsr::ids::{GROUP_PARTITION_0, Op};

    #[test]
    fn a_corrupt_copy_goes_unnoticed_until_a_restart_and_is_then_repaired() {
        let mut sim = simulate(
            "v=1&load=0&act=20.send.c0.hi_200.corrupt.1.op2.prepare_300.crash.1_400.restart.1",
            150,
        );
        let mut seen = Vec::new();
        for _ in 0..500 {
            sim.advance_ticks(1);
            let it = sim.simulator().copies(GROUP_PARTITION_0, Op(2)).remove(1);
            seen.push((u8::from(it.in_memory) + u8::from(it.in_wal), &it.text[..12]));
        }
        seen.dedup();
        let expected = [
            (2, "has it in me"),
            (1, "has not noti"),
            (0, "is down, and"),
            (0, "is reading i"),
            (0, "found the da"),
            (1, "has it in me"),
            (2, "has repaired"),
        ];
        assert_eq!(seen, expected);
    }

    #[test]
    fn an_op_whose_slot_was_reused_is_in_the_snapshot() {
        let copies = simulate("v=1&load=1", 2_000)
            .simulator()
            .copies(GROUP_PARTITION_0, Op(2));
        assert!(
            copies
                .iter()
                .all(|it| it.in_memory && it.in_snapshot && !it.in_wal)
        );
    }
}
