//! Replicas as a page sees them: what each says of itself, or its disk where it is down. Must never change
//! anything.

use serde::Serialize;

use super::checkpointed::checkpointed_entries;
use super::data::{EntryLabel, entry_label, pinned_ops};
use super::disk::{self, Damage, Troubles};
use crate::collections::sort_by_key;
use crate::ids::{Checksum, GroupId, Incarnation, Op, ReplicaId, RequestNumber, View};
use crate::shard::Group;
use crate::sim::{Place as ReplicaPlace, Simulator, running_member};
use crate::vsr::io::{Status, Timer};
use crate::vsr::log::SlotState;

/// Ops of each log that a frame shows, up to the head.
const OPS_SHOWN: u64 = 64;

/// One replica.
#[derive(Debug, Serialize)]
pub struct ReplicaFrame {
    pub id: ReplicaId,
    pub up: bool,
    pub paused: bool,
    pub status: ReplicaStatus,
    pub primary: bool,
    pub view: View,
    pub log_view: View,
    pub durable_view: View,
    pub durable_log_view: View,
    pub head: Op,
    pub held: Op,
    pub proven_from: Op,
    pub commit_min: Op,
    pub commit_max: Op,
    pub checkpoint: Op,
    pub journal_limit: Op,
    pub transfer: Option<TransferFrame>,
    pub asked: Option<AskedFrame>,
    pub incarnation: Incarnation,
    pub writes_pending: u32,
    pub inbox: usize,
    pub abdicated: bool,
    pub timers: Vec<TimerFrame>,
    pub leave_votes: Vec<ReplicaId>,
    pub log_votes: Vec<ReplicaId>,
    pub acks: Vec<AckFrame>,
    pub log: Vec<OpFrame>,
    /// Entries older than `log` that stay on screen: the latest messages, and recently checkpointed ops.
    pub pinned: Vec<OpFrame>,
    pub sessions: Vec<SessionFrame>,
    pub digest: Checksum,
    pub clock: ClockFrame,
    pub disk: Troubles,
}

/// How wrong a replica's clock is.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ClockFrame {
    pub offset_micros: i64,
    pub drift_ppm: i32,
}

/// A state on its way to a replica: parts so far, and parts it takes.
#[derive(Debug, Serialize)]
pub struct TransferFrame {
    pub checkpoint: Op,
    pub have: u32,
    pub of: u32,
}

/// Ops that a replica has asked another for; `times` counts such requests in a row that began with the same op.
#[derive(Debug, Serialize)]
pub struct AskedFrame {
    pub to: ReplicaId,
    pub from: Op,
    pub through: Op,
    pub times: u32,
}

/// A replica's status, powered off and booting included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaStatus {
    Normal,
    ViewChange,
    Recovering,
    RecoveringHead,
    Rebuilding,
    Booting,
    Crashed,
}

/// A running timer.
#[derive(Debug, Serialize)]
pub struct TimerFrame {
    pub timer: Timer,
    pub left: u64,
    pub of: u32,
}

/// Holders of one op that waits for a quorum.
#[derive(Debug, Serialize)]
pub struct AckFrame {
    pub op: Op,
    pub from: Vec<ReplicaId>,
}

/// One cell of the log matrix.
#[derive(Debug, Serialize)]
pub struct OpFrame {
    pub op: Op,
    pub view: Option<View>,
    pub checksum: Option<Checksum>,
    pub state: OpState,
    /// `None` without the body.
    pub label: Option<EntryLabel>,
    /// The disk could not give it back.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub damaged: bool,
}

/// What a replica has at an op.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum OpState {
    /// Executed here.
    Committed,
    /// Held and synced.
    Prepared,
    /// Held, its write under way.
    Writing,
    /// The header is known, the body is not held.
    Header,
    /// Nothing is known.
    Missing,
    /// Held, and nothing vouches for it yet.
    Unproven,
}

/// One session.
#[derive(Debug, Serialize)]
pub struct SessionFrame {
    pub client: u8,
    pub session: Op,
    pub request: RequestNumber,
}

pub(super) fn replica_frame(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
) -> ReplicaFrame {
    match simulator.group(replica, group) {
        Some(group) => running(simulator, replica, &group.borrow()),
        None => powered_off(simulator, replica, group),
    }
}

fn running(simulator: &Simulator, id: ReplicaId, group: &Group) -> ReplicaFrame {
    let place = &simulator.places()[usize::from(id.0)];
    let core = &group.replica;
    let now = simulator.world().ticks();
    let seen = running_member(id, group);
    let log = core.log();
    let lowest = log.floor().next();
    let first = Op(log.head().0.saturating_sub(OPS_SHOWN - 1)).max(lowest);
    let older = pinned_ops(simulator, core.roster().group).into_iter();
    let older = older.filter(|op| (lowest..first).contains(op));
    let mut pinned = op_frames(simulator, id, group, older);
    pinned.extend(checkpointed_entries(simulator, id, group));
    ReplicaFrame {
        id,
        up: place.up,
        paused: place.paused,
        status: match seen.status {
            Status::Normal => ReplicaStatus::Normal,
            Status::ViewChange => ReplicaStatus::ViewChange,
            Status::Recovering => ReplicaStatus::Recovering,
            Status::RecoveringHead => ReplicaStatus::RecoveringHead,
            Status::Rebuilding => ReplicaStatus::Rebuilding,
        },
        primary: core.is_primary() && seen.status == Status::Normal,
        view: seen.view,
        log_view: seen.log_view,
        durable_view: seen.durable_view,
        durable_log_view: seen.durable_log_view,
        head: seen.head,
        held: seen.held,
        proven_from: core.log().proven_from(),
        commit_min: seen.commit_min,
        commit_max: seen.commit_max,
        checkpoint: seen.checkpoint,
        journal_limit: core.journal_limit(),
        transfer: core
            .transfer_progress()
            .map(|(checkpoint, have, of)| TransferFrame {
                checkpoint,
                have,
                of,
            }),
        asked: core.repair_asked().map(|asked| AskedFrame {
            to: asked.to,
            from: asked.from,
            through: asked.through,
            times: asked.times,
        }),
        incarnation: seen.incarnation,
        writes_pending: seen.writes_pending,
        inbox: place.inbox(),
        abdicated: seen.abdicated,
        timers: core
            .timers()
            .iter(now)
            .map(|(timer, left, of)| TimerFrame { timer, left, of })
            .collect(),
        leave_votes: core.leave_votes(now).iter().collect(),
        log_votes: core.log_votes().iter().collect(),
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
        digest: seen.digest,
        clock: clock_frame(place),
        disk: disk::troubles(simulator, id),
    }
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
            SlotState::Missing | SlotState::Contained => OpState::Missing,
            SlotState::Known => OpState::Header,
            SlotState::Held { .. } if op <= core.commit_min() => OpState::Committed,
            SlotState::Held { .. } if op < log.proven_from() => OpState::Unproven,
            SlotState::Held { synced: true } => OpState::Prepared,
            SlotState::Held { synced: false } => OpState::Writing,
        },
        damaged: {
            let is_synced = log.state(op) == SlotState::Held { synced: true };
            disk::is_damaged(simulator, id, core.roster().group, op, is_synced)
        },
    })
    .collect()
}

/// A replica that is down or boots shows what its disk vouches for.
fn powered_off(simulator: &Simulator, id: ReplicaId, group: GroupId) -> ReplicaFrame {
    let place = &simulator.places()[usize::from(id.0)];
    let superblock = simulator.superblock_of(id, group);
    let superblock = superblock.as_deref();
    let (log, pinned) = disk_frames(simulator, id, group);
    let head = superblock.map_or(Op(0), crate::vsr::io::Superblock::head);
    let head = log.last().map_or(head, |entry| entry.op.max(head));
    let commit_max = superblock.map_or(Op(0), |superblock| superblock.commit_max);
    let views = superblock.map_or((View(0), View(0)), |superblock| {
        (superblock.view, superblock.log_view)
    });
    ReplicaFrame {
        id,
        up: place.up,
        paused: place.paused,
        status: if place.up {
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
        checkpoint: superblock.map_or(Op(0), |superblock| superblock.checkpoint.op()),
        journal_limit: Op(0),
        transfer: None,
        asked: None,
        incarnation: place.incarnation,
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
        clock: clock_frame(place),
        disk: disk::troubles(simulator, id),
    }
}

fn clock_frame(place: &ReplicaPlace) -> ClockFrame {
    ClockFrame {
        offset_micros: place.clock().offset_micros(),
        drift_ppm: place.clock().drift_ppm(),
    }
}

/// What stands in the journal of a replica that is down, and what does not any more: the newest entries, and
/// older pinned ones.
fn disk_frames(
    simulator: &Simulator,
    replica: ReplicaId,
    group: GroupId,
) -> (Vec<OpFrame>, Vec<OpFrame>) {
    let damages = disk::damages(simulator, replica, group);
    let is_lost = |op| damages.iter().any(|damage| damage.op == op);
    let prepares = simulator.journaled(replica, group);
    let whole = prepares
        .iter()
        .filter(|prepare| !is_lost(prepare.header.op));
    let whole = whole.map(|prepare| OpFrame {
        op: prepare.header.op,
        view: Some(prepare.header.view),
        checksum: Some(prepare.header.checksum),
        state: OpState::Prepared,
        label: Some(entry_label(prepare)),
        damaged: false,
    });
    let mut frames: Vec<OpFrame> = whole.chain(damages.iter().map(damaged_frame)).collect();
    sort_by_key(&mut frames, |frame| frame.op);
    let head = frames.last().map_or(0, |frame| frame.op.0);
    let newest = frames.split_off(frames.partition_point(|frame| frame.op.0 + OPS_SHOWN <= head));
    let pinned = pinned_ops(simulator, group);
    frames.retain(|frame| pinned.contains(&frame.op));
    (newest, frames)
}

fn damaged_frame(damage: &Damage) -> OpFrame {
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
