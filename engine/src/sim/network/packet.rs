//! Packets in flight, and their outcomes.

use vsr::ids::{GroupId, Op, Process};
use vsr::message::MessageKind;

use crate::trace::PacketOutcome;

/// The parts of a message that the network inspects. Cloning must be cheap.
pub trait Payload: Clone {
    /// The message type, for filters and holds.
    fn kind(&self) -> MessageKind;
    /// The checksum, for the run hash.
    fn checksum(&self) -> u64;
    /// The consensus group, for per-group filters and holds.
    fn group(&self) -> GroupId;
    /// The op that the message refers to, for per-op filters and holds.
    fn op(&self) -> Option<Op>;
}

/// A packet, identified by its link and number: `0to1.57`.
#[derive(Clone, Debug)]
pub struct Packet<P> {
    /// Sequence number on the link, starting at 1. Duplicates get their own.
    pub(crate) number: u64,
    /// The PRNG key for this packet's delay and faults: the link's count of originals, mixed with
    /// the copy number for a duplicate. Unlike `number`, it is not shifted by a manual duplicate.
    pub(crate) draw_key: u64,
    pub(crate) send_tick: u64,
    pub(crate) due_tick: u64,
    /// The number of the event that triggered the send.
    pub(crate) cause: u64,
    pub payload: P,
    /// A random rank that orders the packets due in the same tick.
    pub(crate) order: u64,
    /// The number of duplicates made of this packet.
    pub(crate) copies: u64,
    /// Duplicates are never randomly duplicated again, so a link always drains.
    pub(crate) is_copy: bool,
    /// Set by the `deliver` action: the packet bypasses clogs, holds and random faults.
    pub(crate) express: bool,
    /// For a duplicate, how many ticks before it the original was sent.
    pub(super) age_ticks: u32,
}

impl<P> Packet<P> {
    /// Of the packets that leave a link in one tick, the one with the lowest rank goes first.
    pub(super) fn delivery_rank(&self) -> (u64, u64) {
        (self.order, self.number)
    }

    /// When the sender sent this packet, or the original of a duplicate.
    pub(crate) fn first_send_tick(&self) -> u64 {
        self.send_tick - u64::from(self.age_ticks)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PacketState {
    /// Not due yet.
    InTransit,
    /// Due, but blocked by a clog or hold.
    Blocked,
}

#[derive(Clone, Debug)]
pub struct SubmitReport<P> {
    /// The packet's sequence number on its link.
    pub(crate) number: u64,
    pub(crate) due_tick: u64,
    /// The packet that was evicted to make room, if the link was full.
    pub(crate) evicted: Option<Packet<P>>,
}

/// A packet that left its link, delivered or dropped.
#[derive(Clone, Debug)]
pub struct Arrival<P> {
    pub(crate) from: Process,
    pub(crate) to: Process,
    pub packet: Packet<P>,
    /// `Delivered` if the network passed the packet on, or else the reason it was dropped.
    pub fate: PacketOutcome,
    /// The random duplicate of this packet, if one was sent.
    pub(crate) copy: Option<SubmitReport<P>>,
}

/// A borrowed packet with its link, for inspection.
#[derive(Debug)]
pub(crate) struct PacketView<'a, P> {
    pub(crate) from: Process,
    pub(crate) to: Process,
    pub(crate) place: PacketState,
    pub(crate) packet: &'a Packet<P>,
}
