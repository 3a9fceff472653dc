//! The closed event enum. Events are facts with their operands; words for them are made elsewhere.

use std::rc::Rc;

use serde::Serialize;

use crate::ids::{
    Checksum, ClientId, GroupId, Incarnation, Op, Process, ReplicaId, RequestNumber, Tick, View,
};
use crate::scenario::Action;
use crate::vsr::events::note::Note;
use crate::vsr::message::{Frame, MessageKind, Reply};

/// One event of a run.
#[derive(Clone, Debug)]
pub struct Event {
    /// Its number in the run, from 0.
    pub number: u64,
    /// The tick it happened in.
    pub tick: Tick,
    /// The step within the tick, the n of `at=1234.n`. Zero for events at the end of the tick, such as sends.
    pub step: u32,
    /// What happened.
    pub kind: EventKind,
}

/// What became of a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum Fate {
    /// Handed to its target.
    Delivered = 0,
    /// Lost by the dice of the link.
    Lost = 1,
    /// Stopped by a cut the user made.
    Cut = 2,
    /// Stopped by a partition of the fault profile.
    Partitioned = 3,
    /// Stopped by a filter on its type.
    Filtered = 4,
    /// Pushed out of a full link.
    Evicted = 5,
    /// Its target was down.
    TargetDown = 6,
    /// Dropped by the user.
    Dropped = 7,
    /// The target's inbox was full.
    InboxFull = 8,
}

/// Something done to the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Act {
    /// What.
    pub action: Action,
    /// Who did it.
    pub by: Actor,
}

/// Who acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Actor {
    /// The person, by a click or a link.
    Person,
    /// A story.
    Story,
    /// The fault profile.
    Nemesis,
    /// The end phase.
    Settle,
}

/// Why an act that was possible to write could not be done when its time came.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// The act.
    pub act: Act,
    /// Why, in words: the replica was already down.
    pub because: Rc<str>,
}

impl EventKind {
    /// The event's consensus group, or `None` if it affects all groups.
    #[must_use]
    pub fn group(&self) -> Option<GroupId> {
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

/// The kinds of [`Event`], with their details.
#[derive(Clone, Debug)]
pub enum EventKind {
    /// A packet entered a network link.
    Sent {
        /// The frame.
        frame: Rc<Frame>,
        /// Its number on that link, from 1: the packet is `0to1.57`.
        packet: u64,
        /// The tick it is due.
        due: Tick,
        /// The event that caused it.
        cause: u64,
        /// Whether it is a duplicate made by the network.
        copy: bool,
    },
    /// A packet was delivered or dropped.
    Ended {
        /// Sender.
        from: Process,
        /// Receiver.
        to: Process,
        /// Its number on that link.
        packet: u64,
        /// Its group.
        group: GroupId,
        /// Its message type.
        kind: MessageKind,
        /// What became of it.
        fate: Fate,
    },
    /// A replica took a protocol step, such as executing an op or starting a view.
    Noted {
        /// The replica.
        replica: ReplicaId,
        /// In which group.
        group: GroupId,
        /// The step, with its reason.
        note: Note,
    },
    /// An action or a random fault was applied.
    Acted(Box<Act>),
    /// An action was impossible when it came due.
    Skipped(Box<Skipped>),
    /// A replica lost power, and with it everything that was not durable.
    Crashed {
        /// The replica.
        replica: ReplicaId,
        /// Writes lost because they were in flight or not fsynced.
        writes_lost: u32,
        /// Blocks left unreadable by torn writes.
        writes_torn: u32,
    },
    /// A replica's process exited without power loss. Its disk keeps completed writes, except those that a
    /// failed fsync dropped.
    Stopped {
        /// The replica.
        replica: ReplicaId,
        /// Writes that were in flight or dropped.
        writes_lost: u32,
        /// How long its supervisor waits before it starts it again.
        wait_ticks: u64,
    },
    /// A replica begins to boot.
    Restarted {
        /// The replica.
        replica: ReplicaId,
        /// Its new incarnation.
        incarnation: Incarnation,
    },
    /// A client sent a request (again).
    Requested {
        /// The client.
        client: ClientId,
        /// In which group.
        group: GroupId,
        /// To which replica.
        to: ReplicaId,
        /// Session epoch; zero for a register.
        session: Op,
        /// The request number.
        request: RequestNumber,
        /// Sends before this one.
        attempts: u32,
        /// Body checksum.
        body_checksum: Checksum,
    },
    /// A client accepted a reply: from here on the op must never be lost.
    Replied {
        /// The client.
        client: ClientId,
        /// Of which group.
        group: GroupId,
        /// The reply.
        reply: Rc<Reply>,
        /// The view of the replica that sent it.
        view: View,
        /// Ticks since the first send.
        latency_ticks: u64,
    },
    /// A client's session is gone.
    SessionLost {
        /// The client.
        client: ClientId,
        /// In which group.
        group: GroupId,
    },
    /// An invariant was violated. This follows the event that revealed it, and is not part of the run hash.
    Violated(Box<Violated>),
}

/// What an oracle or the auditor found, as far as a row tells it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violated {
    /// `I4`.
    pub property: &'static str,
    /// `Durability`.
    pub name: &'static str,
    /// In which group.
    pub group: GroupId,
    /// The replica concerned, where it is one alone.
    pub replica: Option<ReplicaId>,
    /// The op it is about, where it is about one.
    pub op: Option<Op>,
    /// One sentence in plain words.
    pub text: Rc<str>,
}
