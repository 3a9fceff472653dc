//! Finds the replicas that make one state transfer after another, without catching up.

use vsr::events::protocol::ProtocolEvent;
use vsr::events::reason::Ignored;
use vsr::events::snapshot::SnapshotEvent;
use vsr::ids::{GroupId, Op, ReplicaId, Tick};

use super::Record;

/// A second transfer is usual after a long absence, so a loop has at least this many.
const LOOP_TRANSFERS_MIN: u32 = 3;
/// Older loops are forgotten.
const LOOPS_KEPT: usize = 100;

/// The state transfers of one replica, between which it has not caught up.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TransferSeries {
    pub(crate) group: GroupId,
    pub(crate) replica: ReplicaId,
    pub(crate) from: Tick,
    /// When the last transfer finished.
    pub(crate) until: Tick,
    pub(crate) finished: u32,
    pub(crate) is_over: bool,
    /// The first op that it has appended since it last had to ignore a Prepare. Executing it means that it has caught up.
    appended: Option<Op>,
}

impl TransferSeries {
    /// Follows the replica's name.
    pub(crate) fn verb(&self) -> String {
        format!("made {} state transfers without catching up", self.finished)
    }

    pub(crate) fn describe(&self) -> String {
        let has = if self.is_over { "" } else { " has" };
        format!("R{}{has} {}.", self.replica, self.verb())
    }
}

#[derive(Debug, Default)]
pub(super) struct Transfers {
    open: Vec<TransferSeries>,
    /// Only loops, oldest first.
    ended: Vec<TransferSeries>,
}

impl Transfers {
    fn end(&mut self, index: usize) {
        let series = self.open.remove(index);
        if series.finished >= LOOP_TRANSFERS_MIN {
            self.ended
                .drain(..self.ended.len().saturating_sub(LOOPS_KEPT));
            self.ended.push(TransferSeries {
                is_over: true,
                ..series
            });
        }
    }

    pub(super) fn forget_group(&mut self, group: GroupId) {
        self.open.retain(|it| it.group != group);
    }
}

impl Record {
    pub(crate) fn transfer_loops(&self, group: GroupId) -> impl Iterator<Item = &TransferSeries> {
        let all = self.transfers.ended.iter().chain(&self.transfers.open);
        all.filter(move |it| it.group == group && it.finished >= LOOP_TRANSFERS_MIN)
    }

    /// Describes the loop that a replica is in.
    pub(crate) fn describe_transfer_loop(
        &self,
        group: GroupId,
        replica: ReplicaId,
    ) -> Option<String> {
        let series = self
            .transfer_loops(group)
            .find(|it| it.replica == replica && !it.is_over)?;
        Some(series.describe())
    }

    #[inline]
    pub(super) fn note_transfers(
        &mut self,
        replica: ReplicaId,
        group: GroupId,
        event: &ProtocolEvent,
    ) {
        if !self.transfers.open.is_empty() || matches!(event, ProtocolEvent::State(_)) {
            self.update_transfers(replica, group, event);
        }
    }

    fn update_transfers(&mut self, replica: ReplicaId, group: GroupId, event: &ProtocolEvent) {
        let (now, mut open) = (self.tick, self.transfers.open.iter());
        let Some(index) = open.position(|it| (it.group, it.replica) == (group, replica)) else {
            if let ProtocolEvent::State(SnapshotEvent::TransferStarted { .. }) = event {
                self.transfers.open.push(TransferSeries {
                    group,
                    replica,
                    from: now,
                    until: now,
                    finished: 0,
                    is_over: false,
                    appended: None,
                });
            }
            return;
        };
        let series = &mut self.transfers.open[index];
        let executed = match *event {
            ProtocolEvent::State(SnapshotEvent::TransferFinished { op, .. }) => {
                (series.until, series.appended) = (now, None);
                series.finished += 1;
                op
            }
            ProtocolEvent::Executed { ref prepare, .. } => prepare.header.op,
            ProtocolEvent::Appended { op, .. } => {
                series.appended.get_or_insert(op);
                return;
            }
            ProtocolEvent::MessageIgnored {
                reason: Ignored::Gap { .. } | Ignored::JournalFull { .. },
                ..
            } => {
                series.appended = None;
                return;
            }
            ProtocolEvent::Booted { .. } | ProtocolEvent::RebuildBegan { .. } => {
                return self.transfers.end(index);
            }
            _ => return,
        };
        let follows_prepares = series.appended.is_some_and(|op| executed >= op);
        let newest = self.progress(group).committed.map_or(Op(0), |it| it.1);
        if follows_prepares || executed >= newest {
            self.transfers.end(index);
        }
    }
}
