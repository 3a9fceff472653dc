//! One directed link: its packets in flight, and three independent layers of faults.

use crate::sim::network::packet::{Packet, Payload};
use crate::sim::network::sets::GroupKinds;
use crate::trace::Fate;
use crate::vsr::kind::KindSet;

/// The end tick of a clog that lasts until it is healed.
pub const FOR_EVER: u64 = u64::MAX;

/// Maximum number of packets blocked by a clog or hold on one link. They do not count towards the
/// link's capacity, so they need their own limit to bound memory.
pub const WAITING_MAX: usize = 1_024;

#[derive(Clone, Debug)]
pub(crate) struct Link<P> {
    pub(crate) user: UserLayer,
    pub(crate) profile: ProfileLayer,
    pub(crate) types: TypeLayer,
    /// The number of packets sent so far, including duplicates.
    pub(crate) numbered: u64,
    /// The number of packets sent so far, excluding duplicates.
    pub(crate) originals: u64,
    /// On an ordered link, the latest arrival tick drawn so far. Later packets queue behind it.
    pub(crate) ordered_until: u64,
    /// Packets in transit, sorted by number.
    travelling: Vec<Packet<P>>,
    /// Due packets blocked by a clog or hold, in the order they were blocked.
    waiting: Vec<Packet<P>>,
    /// The earliest due tick of the packets in transit, cached so that an idle link costs one
    /// comparison.
    due_tick: u64,
    /// The message types of the blocked packets, cached so that an idle link needs no scan.
    waiting_kinds: KindSet,
}

/// Link faults set by actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct UserLayer {
    pub(crate) cut: bool,
    /// The tick at which delivery resumes.
    pub(crate) clogged_until: u64,
    pub(crate) extra_delay_ticks: u32,
    /// Replaces the random delay.
    pub(crate) exact_delay_ticks: Option<u32>,
    pub(crate) loss_per_million: Option<u32>,
}

/// Link faults injected at random.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ProfileLayer {
    pub(crate) partitioned: bool,
    /// The tick at which delivery resumes.
    pub(crate) clogged_until: u64,
    /// Message types that are held.
    pub(crate) held: KindSet,
}

/// Filters and holds that actions set on message types.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TypeLayer {
    pub(crate) filtered: GroupKinds,
    pub(crate) held: GroupKinds,
}

/// A packet removed from a link.
pub(crate) struct Taken<P> {
    pub(crate) packet: Packet<P>,
    /// `Some(Evicted)` if the packet was dropped because too many are blocked.
    pub(crate) overflow: Option<Fate>,
}

impl<P> Default for Link<P> {
    fn default() -> Self {
        Self {
            user: UserLayer::default(),
            profile: ProfileLayer::default(),
            types: TypeLayer::default(),
            numbered: 0,
            originals: 0,
            ordered_until: 0,
            travelling: Vec::new(),
            waiting: Vec::new(),
            due_tick: u64::MAX,
            waiting_kinds: KindSet::default(),
        }
    }
}

impl<P: Payload> Link<P> {
    /// Adds a packet. If the link is full, evicts and returns the packet at the index that `victim`
    /// picks.
    pub(crate) fn push(
        &mut self,
        packet: Packet<P>,
        capacity: u32,
        victim: impl FnOnce(u32) -> u32,
    ) -> Option<Packet<P>> {
        let in_transit = u32::try_from(self.travelling.len()).unwrap_or(u32::MAX);
        let evicted = if in_transit > 0 && in_transit >= capacity {
            Some(self.travelling.remove(victim(in_transit) as usize))
        } else {
            None
        };
        self.due_tick = self.due_tick.min(packet.due_tick);
        self.travelling.push(packet);
        if evicted.is_some() {
            self.note_due();
        }
        evicted
    }

    /// Whether the link has nothing to deliver at `now`.
    pub(crate) fn is_quiet(&self, now: u64) -> bool {
        self.due_tick > now && (self.holds_all_that_wait() || self.is_clogged(now))
    }

    /// Whether every blocked packet has a held type. This avoids scanning held packets, which can
    /// be numerous and long-lived.
    fn holds_all_that_wait(&self) -> bool {
        let held = self.types.held.everywhere().union(self.profile.held);
        self.waiting_kinds.without(held).is_empty()
    }

    /// Returns the earliest tick at which the link may deliver again, after it has been drained at
    /// `now`.
    pub(crate) fn next_ready(&self, now: u64) -> u64 {
        let blocked = match self.holds_all_that_wait() {
            true => u64::MAX,
            false => self.clogged_until(),
        };
        self.due_tick.min(blocked).max(now + 1)
    }

    /// Removes the next packet that is deliverable at `now`.
    pub(crate) fn take_ready(&mut self, now: u64) -> Option<Taken<P>> {
        if self.is_quiet(now) {
            return None;
        }
        let clogged = self.is_clogged(now);
        if (clogged || self.holds_any())
            && let Some(packet) = self.keep_back(now, clogged)
        {
            return Some(Taken {
                packet,
                overflow: Some(Fate::Evicted),
            });
        }
        let due = |packet: &Packet<P>| packet.due_tick <= now;
        let in_transit = first(&self.travelling, due);
        let blocked = if clogged || self.holds_all_that_wait() {
            None
        } else {
            first(&self.waiting, |packet| !self.holds(packet))
        };
        let packet = match (in_transit, blocked) {
            (Some((order, index)), other) if other.is_none_or(|(later, _)| order < later) => {
                let packet = self.travelling.remove(index);
                self.note_due();
                packet
            }
            (_, Some((_, index))) => self.take_waiting(index),
            (_, None) => return None,
        };
        Some(Taken {
            packet,
            overflow: None,
        })
    }

    /// Moves due packets that a clog or hold stops to the blocked list. Returns a packet that
    /// exceeds the list's limit.
    fn keep_back(&mut self, now: u64, clogged: bool) -> Option<Packet<P>> {
        if self.due_tick > now {
            return None;
        }
        let mut index = 0;
        let mut overflow = None;
        while let Some(packet) = self.travelling.get(index) {
            let passes = packet.express || !(clogged || self.holds(packet));
            if packet.due_tick > now || passes {
                index += 1;
                continue;
            }
            let packet = self.travelling.remove(index);
            if self.waiting.len() >= WAITING_MAX {
                overflow = Some(packet);
                break;
            }
            self.waiting_kinds.insert(packet.payload.kind());
            self.waiting.push(packet);
        }
        self.note_due();
        overflow
    }

    /// Returns the fault that would drop `packet` if it were delivered now.
    pub(crate) fn stops(&self, packet: &Packet<P>) -> Option<Fate> {
        if self.user.cut {
            Some(Fate::Cut)
        } else if self.profile.partitioned {
            Some(Fate::Partitioned)
        } else if is_in(&self.types.filtered, packet) {
            Some(Fate::Filtered)
        } else {
            None
        }
    }

    fn holds(&self, packet: &Packet<P>) -> bool {
        is_in(&self.types.held, packet) || self.profile.held.contains(packet.payload.kind())
    }

    /// Whether any message type is held, by an action or at random.
    pub(crate) fn holds_any(&self) -> bool {
        !self.types.held.is_empty() || !self.profile.held.is_empty()
    }

    /// Whether the link is neither cut, partitioned nor clogged.
    pub(crate) fn is_open(&self, now: u64) -> bool {
        !self.user.cut && !self.profile.partitioned && !self.is_clogged(now)
    }

    pub(crate) fn is_clogged(&self, now: u64) -> bool {
        self.clogged_until() > now
    }

    /// Returns the tick at which both manual and random clogs have ended.
    pub(crate) fn clogged_until(&self) -> u64 {
        self.user.clogged_until.max(self.profile.clogged_until)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.travelling.is_empty() && self.waiting.is_empty()
    }

    pub(crate) fn travelling(&self) -> &[Packet<P>] {
        &self.travelling
    }

    pub(crate) fn waiting(&self) -> &[Packet<P>] {
        &self.waiting
    }

    pub(crate) fn find(&mut self, number: u64) -> Option<&mut Packet<P>> {
        let in_transit = self.travelling.iter_mut();
        let mut all = in_transit.chain(&mut self.waiting);
        all.find(|packet| packet.number == number)
    }

    /// Removes a packet by number, whether in transit or blocked.
    pub(crate) fn take(&mut self, number: u64) -> Option<Packet<P>> {
        let named = |packet: &Packet<P>| packet.number == number;
        if let Some(index) = self.travelling.iter().position(named) {
            let packet = self.travelling.remove(index);
            self.note_due();
            return Some(packet);
        }
        let index = self.waiting.iter().position(named)?;
        Some(self.take_waiting(index))
    }

    /// Reinserts a removed packet for delivery at `now`, bypassing clogs, holds and random faults.
    pub(crate) fn hand_on(&mut self, now: u64, mut packet: Packet<P>) {
        packet.due_tick = now;
        packet.express = true;
        let number = packet.number;
        let index = self
            .travelling
            .partition_point(|other| other.number < number);
        self.travelling.insert(index, packet);
        self.note_due();
    }

    fn take_waiting(&mut self, index: usize) -> Packet<P> {
        let packet = self.waiting.remove(index);
        let kinds = self.waiting.iter().map(|packet| packet.payload.kind());
        self.waiting_kinds = kinds.collect();
        packet
    }

    fn note_due(&mut self) {
        let due = self.travelling.iter().map(|packet| packet.due_tick);
        self.due_tick = due.min().unwrap_or(u64::MAX);
    }
}

#[inline]
fn is_in<P: Payload>(kinds: &GroupKinds, packet: &Packet<P>) -> bool {
    let payload = &packet.payload;
    !kinds.is_empty() && kinds.contains(payload.kind(), payload.group(), payload.op())
}

/// Returns the sort key and index of the eligible packet that comes first in the random delivery
/// order.
#[inline]
fn first<P>(
    packets: &[Packet<P>],
    may_go: impl Fn(&Packet<P>) -> bool,
) -> Option<((u64, u64), usize)> {
    let indexed = packets.iter().enumerate();
    let ready = indexed.filter(|(_, packet)| may_go(packet));
    ready
        .map(|(index, packet)| ((packet.order, packet.number), index))
        .min()
}
