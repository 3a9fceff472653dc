//! What a shard tells an observer besides events: its replicas' facts and waits, and how each WAL slot was recovered.

use serde::Serialize;

use crate::ids::{Checksum, GroupId, Op, View};
use crate::journal::{Case, ClassifiedSlot, Decision};
use crate::protocol::awaited::PeerWait;
use crate::protocol::io::Superblock;
use crate::protocol::mutation::Mutation;
use crate::protocol::observed::Fact;
use crate::protocol::{DamagedSlot, Replica};
use crate::shard::bus::MessageBus;

/// A report for the page's tables and cards. It never affects a run.
pub struct Observation(pub Observed);

pub enum Observed {
    Replica(Fact),
    Recovery(Vec<RecoveredSlot>),
    /// The events from now until `Handled` respond to the frame with this checksum.
    Handling(Checksum),
    Handled,
    DiskBegan(DiskWork, Option<View>),
    DiskEnded(DiskWork),
    /// What the replica now needs from its peers, and in which view.
    Awaits(Option<(PeerWait, View)>),
}

/// What a task reads from the disk or writes to it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DiskWork {
    Entry(Op),
    /// An entry that has committed without this replica.
    LateEntry(Op),
    /// A superblock with a new view.
    View,
    /// A superblock with a new log view.
    Log,
    /// A superblock with a new incarnation.
    Restart,
    /// Any other superblock.
    Superblock,
    Snapshot,
    /// The first and last op that a peer asked for.
    Read(Op, Op),
    Boot,
}

impl DiskWork {
    pub(super) fn of_entry(op: Op, replica: &Replica) -> Self {
        match op <= replica.commit_max() && !replica.is_primary() {
            true => Self::LateEntry(op),
            false => Self::Entry(op),
        }
    }

    pub(super) fn of_superblock(next: &Superblock, replica: &Replica) -> Self {
        match replica.saved_state() {
            (_, log_view, _) if log_view != next.log_view => Self::Log,
            (view, ..) if view != next.view => Self::View,
            (.., incarnation) if incarnation != next.incarnation => Self::Restart,
            _ => Self::Superblock,
        }
    }

    /// Runs `task`, and reports when it begins and ends.
    pub(super) async fn report<T>(
        self,
        bus: &impl MessageBus,
        (group, view): (GroupId, Option<View>),
        task: impl Future<Output = T>,
    ) -> T {
        bus.observe(group, Observation(Observed::DiskBegan(self, view)));
        let result = task.await;
        bus.observe(group, Observation(Observed::DiskEnded(self)));
        result
    }
}

/// What a boot found in a WAL slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum SlotFinding {
    Intact,
    BothUnreadable,
    /// The prepare is unreadable, and its header was never written.
    AppendUnfinished,
    PrepareUnreadable,
    PrepareMissing,
    HeaderUnreadable,
    HeaderMissing,
    HeaderMismatch,
    BeyondWal,
}

/// What a boot did with a WAL slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum SlotAction {
    Keep,
    RewriteHeader,
    KeepAndAbstain,
    Fetch,
    Truncate,
    /// The entry is readable, but is not part of the log that the superblock describes.
    Discard,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
pub struct RecoveredSlot {
    pub slot: u32,
    pub op: Op,
    pub found: SlotFinding,
    /// A crash tore the unreadable block. Only the simulator knows this, and fills it in.
    pub is_torn: bool,
    pub action: SlotAction,
    /// The code of the disabled rule that changed the action.
    pub mutation: Option<&'static str>,
}

/// Compares the recovery table's decisions with the `damaged` slots that the replica was told of, and
/// with the log that it built. Slots that hold only checkpointed ops are left out.
pub(super) fn recovered_slots(
    slots: &[ClassifiedSlot],
    damaged: &[DamagedSlot],
    replica: &Replica,
) -> Vec<RecoveredSlot> {
    let log = replica.log();
    let mut recovered = Vec::new();
    for slot in slots.iter().filter(|slot| slot.op > replica.checkpoint()) {
        let op = slot.op;
        let holds = |checksum: Checksum| log.held_checksum(op) == Some(checksum);
        let is_kept = slot.prepare.as_ref().is_some_and(|it| holds(it.checksum));
        let was_reported = damaged.iter().any(|it| it.op == op);
        let is_cut_at_gap = replica.mutations().contains(Mutation::TruncateAtGap)
            && op > log.head()
            && (slot.prepare.as_ref()).is_some_and(|it| it.view == replica.log_view());
        let (action, mutation) = match slot.decision {
            Decision::Empty => continue,
            Decision::Truncate => (SlotAction::Truncate, None),
            Decision::Fetch if !was_reported => {
                (SlotAction::Truncate, Some(Mutation::TruncateUnreadableTail))
            }
            Decision::Fetch if log.is_damaged(op) => (SlotAction::Fetch, None),
            Decision::Fetch => (SlotAction::Truncate, None),
            Decision::KeepAndAbstain if log.is_damaged(op) => (SlotAction::KeepAndAbstain, None),
            _ if !is_kept && is_cut_at_gap => (SlotAction::Discard, Some(Mutation::TruncateAtGap)),
            _ if !is_kept => (SlotAction::Discard, None),
            Decision::KeepAndAbstain if !was_reported => {
                (SlotAction::Keep, Some(Mutation::IgnoreHeaderMismatch))
            }
            Decision::RewriteHeader => (SlotAction::RewriteHeader, None),
            Decision::Keep | Decision::KeepAndAbstain => (SlotAction::Keep, None),
        };
        recovered.push(RecoveredSlot {
            slot: slot.index,
            op,
            found: finding(slot),
            is_torn: false,
            action,
            mutation: mutation.map(Mutation::name),
        });
    }
    recovered
}

fn finding(slot: &ClassifiedSlot) -> SlotFinding {
    match slot.case {
        Case::A | Case::D => SlotFinding::BothUnreadable,
        Case::B | Case::C if slot.decision == Decision::Truncate => SlotFinding::AppendUnfinished,
        Case::B | Case::C => SlotFinding::PrepareUnreadable,
        Case::E | Case::F => SlotFinding::HeaderUnreadable,
        Case::G | Case::M => SlotFinding::HeaderMissing,
        Case::H | Case::I | Case::J => SlotFinding::BeyondWal,
        Case::K | Case::N => SlotFinding::PrepareMissing,
        Case::O => SlotFinding::HeaderMismatch,
        Case::L | Case::P => SlotFinding::Intact,
    }
}
