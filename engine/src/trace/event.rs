//! The events of a simulation. They carry only data, and the `text` module describes them.

use std::rc::Rc;

use serde::Serialize;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    Checksum, ClientId, GroupId, Incarnation, Op, Process, ReplicaId, RequestNumber, Tick, View,
};
use vsr::message::{Frame, Header, Message, MessageKind, Reply};

use crate::scenario::Action;

#[derive(Clone, Debug)]
pub struct Event {
    /// Sequence number in the run, starting at 0.
    pub number: u64,
    pub tick: Tick,
    /// The step within the tick: the n in a share URL's `at=1234.n`. Zero for events at the end of
    /// the tick, such as sends.
    pub step: u32,
    pub kind: EventKind,
}

/// Whether a packet was delivered, or why it was dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum PacketOutcome {
    Delivered = 0,
    /// Dropped by random packet loss.
    Lost = 1,
    /// Dropped because an action cut the link.
    Cut = 2,
    /// Dropped by a random network partition.
    Partitioned = 3,
    /// Dropped by a filter on its message type.
    Filtered = 4,
    /// Evicted from a full link.
    Evicted = 5,
    /// Dropped because the receiver was down.
    TargetDown = 6,
    /// Dropped by a `drop` action.
    Dropped = 7,
    /// Dropped because the receiver's inbox was full.
    InboxFull = 8,
}

/// The `cause` of a send whose cause is unknown.
pub(crate) const NO_CAUSE: u64 = u64::MAX;

/// An action or injected fault, with its source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourcedAction {
    pub action: Action,
    pub by: Actor,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum Actor {
    /// The user, through a click or a share URL.
    Person,
    /// A story's script.
    Story,
    /// Random fault injection.
    Nemesis,
    /// The quiesce phase.
    Settle,
}

/// An action that was well-formed but did not apply when it came due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedAction {
    pub act: SourcedAction,
    /// The reason, such as "R1 is already running".
    pub because: Rc<str>,
}

impl Event {
    /// Whether it belongs to this group, or to all of them.
    pub(crate) fn concerns(&self, group: GroupId) -> bool {
        self.kind.group().is_none_or(|it| it == group)
    }

    /// The decision, and the replica that made it.
    pub(crate) fn decision(&self) -> Option<(ReplicaId, &ProtocolEvent)> {
        match &self.kind {
            EventKind::Noted { replica, note, .. } => Some((*replica, note)),
            _ => None,
        }
    }

    /// The decision, if this replica made it in this group.
    pub(crate) fn decision_of(&self, by: ReplicaId, within: GroupId) -> Option<&ProtocolEvent> {
        match &self.kind {
            EventKind::Noted {
                replica,
                group,
                note,
            } if (*replica, *group) == (by, within) => Some(note),
            _ => None,
        }
    }

    /// The header of the entry that it sends in a Prepare, or executes.
    pub(crate) fn header(&self) -> Option<&Rc<Header>> {
        match &self.kind {
            EventKind::Sent { frame, .. } => match &frame.message {
                Message::Prepare { prepare, .. } => Some(&prepare.header),
                _ => None,
            },
            EventKind::Noted {
                note: ProtocolEvent::Executed { prepare, .. },
                ..
            } => Some(&prepare.header),
            _ => None,
        }
    }
}

impl EventKind {
    /// The event's consensus group, or `None` if it affects all groups.
    #[must_use]
    pub(crate) fn group(&self) -> Option<GroupId> {
        match self {
            Self::Sent { frame, .. } => Some(frame.group),
            Self::Ended { group, .. }
            | Self::Noted { group, .. }
            | Self::Requested { group, .. }
            | Self::Replied { group, .. }
            | Self::SessionLost { group, .. } => Some(*group),
            Self::Violated(violated) => Some(violated.group),
            Self::Acted(_)
            | Self::Skipped(_)
            | Self::Crashed { .. }
            | Self::Stopped { .. }
            | Self::Restarted { .. } => None,
        }
    }
}

#[derive(Clone, Debug)]
pub enum EventKind {
    /// A packet entered a network link.
    Sent {
        frame: Rc<Frame>,
        /// The packet's number on its link, starting at 1: the 57 in `0to1.57`.
        packet: u64,
        /// The tick at which the packet is due to arrive.
        due: Tick,
        /// The number of the event that triggered the send, or `u64::MAX` if no one event is known to have.
        cause: u64,
        /// Whether it is a duplicate made by the network.
        copy: bool,
    },
    /// A packet was delivered or dropped.
    Ended {
        from: Process,
        to: Process,
        /// The packet's number on its link.
        packet: u64,
        group: GroupId,
        kind: MessageKind,
        fate: PacketOutcome,
    },
    /// A protocol event at a replica, such as executing an op or starting a view.
    Noted {
        replica: ReplicaId,
        group: GroupId,
        note: ProtocolEvent,
    },
    /// An action or a random fault was applied.
    Acted(Box<SourcedAction>),
    /// An action was impossible when it came due.
    Skipped(Box<RejectedAction>),
    /// A replica lost power, and with it everything that was not durable. Its process may have been
    /// killed before.
    Crashed {
        replica: ReplicaId,
        /// Writes lost because they were in flight or not fsynced.
        writes_lost: u32,
        /// Blocks left unreadable by torn writes.
        writes_torn: u32,
    },
    /// A replica's process exited or was killed, without power loss. Its disk or page cache keeps
    /// completed writes, except those that a failed fsync dropped.
    Stopped {
        replica: ReplicaId,
        /// Writes that were in flight or dropped.
        writes_lost: u32,
        /// The delay before the supervisor restarts the replica. Zero after a `kill`, which has no
        /// supervisor.
        wait_ticks: u64,
    },
    /// A replica began to boot.
    Restarted {
        replica: ReplicaId,
        incarnation: Incarnation,
    },
    /// A client sent or resent a request.
    Requested {
        client: ClientId,
        group: GroupId,
        to: ReplicaId,
        /// The session id, or zero for a register request.
        session: Op,
        request: RequestNumber,
        /// The number of earlier sends of this request.
        attempts: u32,
        body_checksum: Checksum,
    },
    /// A client accepted a reply. From now on, the op must never be lost.
    Replied {
        client: ClientId,
        group: GroupId,
        reply: Rc<Reply>,
        /// The view of the replica that sent the reply.
        view: View,
        /// Ticks since the request was first sent.
        latency_ticks: u64,
    },
    SessionLost {
        client: ClientId,
        group: GroupId,
    },
    /// An invariant was violated. This follows the event that revealed it, and is not part of the run hash.
    Violated(Box<ViolationSummary>),
}

/// An invariant violation, as the event log shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationSummary {
    /// The invariant's id, such as `I4`.
    pub property: &'static str,
    /// The invariant's name, such as `Durability`.
    pub name: &'static str,
    pub group: GroupId,
    /// The replica involved, if there is exactly one.
    pub replica: Option<ReplicaId>,
    pub op: Option<Op>,
    /// A one-sentence description.
    pub text: Rc<str>,
}
