//! The displayed state of each replica: its in-memory state, or its disk contents while it is down.

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::ids::{Checksum, GroupId, Incarnation, Op, ReplicaId, RequestNumber, View};
use vsr::io::{SNAPSHOT_AREAS, Status, Timer};
use vsr::journal::{self, Block, Zone};
use vsr::log::SlotState;
use vsr::shard::Group;

use super::checkpointed::{checkpointed_entries, unlogged_entries};
use super::data::{EntryLabel, entry_label, pinned_ops};
use super::disk::{self, DamagedOp, DiskStatus};
use crate::run::Simulation;
use crate::sim::{Node as ReplicaPlace, Simulator, running_member};

/// Number of most recent ops that a frame shows from each log.
const OPS_SHOWN: u64 = 64;

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ReplicaFrame {
    pub(crate) id: ReplicaId,
    pub(crate) up: bool,
    pub(crate) paused: bool,
    pub(crate) status: ReplicaStatus,
    pub(crate) primary: bool,
    pub(crate) view: View,
    pub(crate) log_view: View,
    pub(crate) durable_view: View,
    pub(crate) durable_log_view: View,
    pub(crate) head: Op,
    /// The log has no missing bodies up to this op.
    pub(crate) held: Op,
    /// Ops from here to the head are verified against the hash chain.
    pub(crate) proven_from: Op,
    pub(crate) commit_min: Op,
    pub(crate) commit_max: Op,
    pub(crate) checkpoint: Op,
    pub(crate) journal_limit: Op,
    pub(crate) transfer: Option<TransferFrame>,
    pub(crate) asked: Option<RepairRequestFrame>,
    pub(crate) incarnation: Incarnation,
    pub(crate) writes_pending: u32,
    pub(crate) inbox: usize,
    pub(crate) abdicated: bool,
    pub(crate) timers: Vec<TimerFrame>,
    /// Senders of the StartViewChange votes that this replica holds.
    pub(crate) leave_votes: Vec<ReplicaId>,
    /// Senders of the DoViewChange messages that this replica holds.
    pub(crate) log_votes: Vec<ReplicaId>,
    pub(crate) acks: Vec<AckFrame>,
    pub(crate) log: Vec<OpFrame>,
    /// Entries outside `log` that stay on screen: the latest messages, recently checkpointed ops, and ops
    /// that are only in the WAL, which may be above the head.
    pub(crate) pinned: Vec<OpFrame>,
    pub(crate) sessions: Vec<SessionFrame>,
    pub(crate) digest: Checksum,
    pub(crate) clock: ClockFrame,
    pub(crate) disk: DiskStatus,
}

#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ClockFrame {
    pub(crate) offset_micros: i64,
    pub(crate) drift_ppm: i32,
}

/// The progress of a state transfer: `have` of `of` chunks are received.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct TransferFrame {
    pub(crate) checkpoint: Op,
    pub(crate) have: u32,
    pub(crate) of: u32,
}

/// A replica's log repair request. `times` counts consecutive requests that started at the same op.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct RepairRequestFrame {
    pub(crate) to: ReplicaId,
    pub(crate) from: Op,
    pub(crate) through: Op,
    pub(crate) times: u32,
}

/// A replica's protocol status, extended with `Booting` and `Crashed`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ReplicaStatus {
    Normal,
    ViewChange,
    Recovering,
    RecoveringHead,
    Rebuilding,
    Booting,
    Crashed,
}

/// A running timer, with `left` of `of` ticks remaining.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct TimerFrame {
    pub(crate) timer: Timer,
    pub(crate) left: u64,
    pub(crate) of: u32,
}

/// The replicas that have acked an op that is still waiting for a quorum.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct AckFrame {
    pub(crate) op: Op,
    pub(crate) from: Vec<ReplicaId>,
}

/// One op in one replica's log.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct OpFrame {
    pub(crate) op: Op,
    pub(crate) view: Option<View>,
    pub(crate) checksum: Option<Checksum>,
    pub(crate) state: OpState,
    /// `None` if the replica lacks the op's body.
    pub(crate) label: Option<EntryLabel>,
    /// Whether the op's copy on disk is corrupt or missing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) damaged: bool,
}

/// The state of one op in a replica's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum OpState {
    /// Executed by this replica.
    Committed,
    /// Written to the WAL and fsynced.
    Prepared,
    /// In memory, with its WAL write in flight. On a killed replica, in the page cache.
    Writing,
    /// The replica has the header but not the body.
    Header,
    /// The replica has neither header nor body.
    Missing,
    /// Present, but not yet verified against the hash chain.
    Unproven,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct SessionFrame {
    pub(crate) client: u8,
    pub(crate) session: Op,
    pub(crate) request: RequestNumber,
}

pub(super) fn replica_frame(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
) -> ReplicaFrame {
    match simulator.group(replica, group) {
        Some(group) => running_replica_frame(simulator, replica, &group.borrow()),
        None => offline_replica_frame(simulator, replica, group),
    }
}

fn running_replica_frame(simulator: &Simulator, id: ReplicaId, group: &Group) -> ReplicaFrame {
    let node = &simulator.nodes()[usize::from(id.0)];
    let core = &group.replica;
    let now = simulator.world().ticks();
    let member = running_member(id, group);
    let log = core.log();
    let lowest = log.floor().next();
    let first = Op(log.head().0.saturating_sub(OPS_SHOWN - 1)).max(lowest);
    let older = pinned_ops(simulator, core.config().group).into_iter();
    let older = older.filter(|op| (lowest..first).contains(op));
    let mut pinned = op_frames(simulator, id, group, older);
    pinned.extend(checkpointed_entries(simulator, id, group));
    pinned.extend(unlogged_entries(simulator, id, group));
    ReplicaFrame {
        id,
        up: node.up,
        paused: node.paused,
        status: match member.status {
            Status::Normal => ReplicaStatus::Normal,
            Status::ViewChange => ReplicaStatus::ViewChange,
            Status::Recovering => ReplicaStatus::Recovering,
            Status::RecoveringHead => ReplicaStatus::RecoveringHead,
            Status::Rebuilding => ReplicaStatus::Rebuilding,
        },
        primary: core.is_primary() && member.status == Status::Normal,
        view: member.view,
        log_view: member.log_view,
        durable_view: member.durable_view,
        durable_log_view: member.durable_log_view,
        head: member.head,
        held: member.held,
        proven_from: core.log().proven_from(),
        commit_min: member.commit_min,
        commit_max: member.commit_max,
        checkpoint: member.checkpoint,
        journal_limit: core.journal_limit(),
        transfer: core
            .transfer_progress()
            .map(|(checkpoint, have, of)| TransferFrame {
                checkpoint,
                have,
                of,
            }),
        asked: core.pending_repair().map(|asked| RepairRequestFrame {
            to: asked.to,
            from: asked.from,
            through: asked.through,
            times: asked.times,
        }),
        incarnation: member.incarnation,
        writes_pending: member.writes_pending,
        inbox: node.inbox_len(),
        abdicated: member.abdicated,
        timers: core
            .timers()
            .iter(now)
            .map(|(timer, left, of)| TimerFrame { timer, left, of })
            .collect(),
        leave_votes: core.leave_votes(now).iter().collect(),
        log_votes: core.do_view_change_senders().iter().collect(),
        acks: core
            .acks()
            .map(|(op, holders)| AckFrame {
                op,
                from: holders.iter().collect(),
            })
            .collect(),
        log: op_frames(simulator, id, group, (first.0..=log.head().0).map(Op)),
        pinned,
        sessions: core
            .sessions()
            .iter()
            .map(|(client, session, request)| SessionFrame {
                client: client.0,
                session,
                request,
            })
            .collect(),
        digest: member.digest,
        clock: clock_frame(node),
        disk: disk::disk_status(simulator, id),
    }
}

/// Returns a replica's entries at `ops`, which may be too old for a frame to list.
#[must_use]
pub fn log_entries(sim: &Simulation, id: ReplicaId, ops: &[Op]) -> Vec<OpFrame> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let Some(member) = simulator.group(id, group) else {
        return disk_frames(simulator, id, group, ops).1;
    };
    let member = member.borrow();
    let log = member.replica.log();
    let is_in_log = |op: &Op| log.floor() < *op && *op <= log.head();
    op_frames(
        simulator,
        id,
        &member,
        ops.iter().copied().filter(is_in_log),
    )
}

fn op_frames(
    simulator: &Simulator,
    id: ReplicaId,
    group: &Group,
    ops: impl Iterator<Item = Op>,
) -> Vec<OpFrame> {
    let core = &group.replica;
    let log = core.log();
    ops.map(|op| OpFrame {
        op,
        view: log.header(op).map(|header| header.view),
        checksum: log.identity(op),
        label: log.prepare(op).map(|prepare| entry_label(prepare)),
        state: match log.state(op) {
            SlotState::Missing | SlotState::Checkpointed => OpState::Missing,
            SlotState::Known => OpState::Header,
            SlotState::Held { .. } if op <= core.commit_min() => OpState::Committed,
            SlotState::Held { .. } if op < log.proven_from() => OpState::Unproven,
            SlotState::Held { synced: true } => OpState::Prepared,
            SlotState::Held { synced: false } => OpState::Writing,
        },
        damaged: {
            let is_synced = log.state(op) == SlotState::Held { synced: true };
            disk::is_damaged(simulator, id, core.config().group, op, is_synced)
        },
    })
    .collect()
}

/// Describes a crashed or booting replica from its disk contents.
fn offline_replica_frame(simulator: &Simulator, id: ReplicaId, group: GroupId) -> ReplicaFrame {
    let node = &simulator.nodes()[usize::from(id.0)];
    let superblock = simulator.superblock_of(id, group);
    let superblock = superblock.as_deref();
    let (log, mut pinned) = disk_frames(simulator, id, group, &pinned_ops(simulator, group));
    let checkpoint = superblock.map_or(Op(0), |superblock| superblock.checkpoint.op());
    for op in ops_in_damaged_snapshot(simulator, id, group, checkpoint).map(Op) {
        if log.iter().chain(&pinned).all(|entry| entry.op != op) {
            pinned.push(damaged_frame(&DamagedOp { op, header: None }));
        }
    }
    let head = superblock.map_or(Op(0), vsr::io::Superblock::head);
    let head = log.last().map_or(head, |entry| entry.op.max(head));
    let commit_max = superblock.map_or(Op(0), |superblock| superblock.commit_max);
    let first = simulator.current_settings().first_view();
    let views = superblock.map_or((first, first), |superblock| {
        (superblock.view, superblock.log_view)
    });
    ReplicaFrame {
        id,
        up: node.up,
        paused: node.paused,
        status: if node.up {
            ReplicaStatus::Booting
        } else {
            ReplicaStatus::Crashed
        },
        primary: false,
        view: views.0,
        log_view: views.1,
        durable_view: views.0,
        durable_log_view: views.1,
        head,
        held: Op(0),
        proven_from: head.next(),
        commit_min: Op(0),
        commit_max,
        checkpoint,
        journal_limit: Op(0),
        transfer: None,
        asked: None,
        incarnation: node.incarnation,
        writes_pending: 0,
        inbox: 0,
        abdicated: false,
        timers: Vec::new(),
        leave_votes: Vec::new(),
        log_votes: Vec::new(),
        acks: Vec::new(),
        log,
        pinned,
        sessions: Vec::new(),
        digest: Checksum(0),
        clock: clock_frame(node),
        disk: disk::disk_status(simulator, id),
    }
}

/// Returns the last ops up to `checkpoint` that no readable snapshot covers.
fn ops_in_damaged_snapshot(
    simulator: &Simulator,
    id: ReplicaId,
    group: GroupId,
    checkpoint: Op,
) -> std::ops::RangeInclusive<u64> {
    let disk = simulator.world().disk(id);
    let mut covered = checkpoint.0.saturating_sub(OPS_SHOWN);
    for area in 0..SNAPSHOT_AREAS {
        let sector = disk.readable(journal::address(group, Zone::Snapshots, area));
        if let Some(snapshot) = sector.block().and_then(Block::snapshot) {
            covered = covered.max(snapshot.op().0);
        }
    }
    covered + 1..=checkpoint.0
}

fn clock_frame(node: &ReplicaPlace) -> ClockFrame {
    ClockFrame {
        offset_micros: node.clock().offset_micros(),
        drift_ppm: node.clock().drift_ppm(),
    }
}

/// Returns a stopped replica's WAL entries as (newest entries, older entries kept on screen).
fn disk_frames(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
    pinned: &[Op],
) -> (Vec<OpFrame>, Vec<OpFrame>) {
    let damages = disk::damaged_ops(simulator, replica, group);
    let is_lost = |op| damages.iter().any(|damage| damage.op == op);
    let prepares = simulator.wal_prepares(replica, group);
    let intact = prepares
        .iter()
        .filter(|prepare| !is_lost(prepare.header.op));
    let intact = intact.map(|prepare| OpFrame {
        op: prepare.header.op,
        view: Some(prepare.header.view),
        checksum: Some(prepare.header.checksum),
        state: match simulator
            .storage(replica, group)
            .has_prepare(&prepare.header)
        {
            true => OpState::Prepared,
            false => OpState::Writing,
        },
        label: Some(entry_label(prepare)),
        damaged: false,
    });
    let mut frames: Vec<OpFrame> = intact.chain(damages.iter().map(damaged_frame)).collect();
    sort_by_key(&mut frames, |frame| frame.op);
    let head = frames.last().map_or(0, |frame| frame.op.0);
    let newest = frames.split_off(frames.partition_point(|frame| frame.op.0 + OPS_SHOWN <= head));
    frames.retain(|frame| pinned.contains(&frame.op));
    (newest, frames)
}

fn damaged_frame(damage: &DamagedOp) -> OpFrame {
    OpFrame {
        op: damage.op,
        view: damage.header.map(|(view, _)| view),
        checksum: damage.header.map(|(_, checksum)| checksum),
        state: match damage.header {
            Some(_) => OpState::Header,
            None => OpState::Missing,
        },
        label: None,
        damaged: true,
    }
}
