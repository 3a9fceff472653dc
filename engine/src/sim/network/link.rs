//! One directed link: its packets in flight, and three independent layers of faults.

use vsr::kind::KindSet;

use crate::sim::network::BRIEF_CLOG_TICKS;
use crate::sim::network::blocked::{BlockedPackets, Holds};
use crate::sim::network::packet::{Packet, Payload};
use crate::sim::network::sets::ScopedKinds;
use crate::trace::PacketOutcome;

/// The end tick of a clog that lasts until it is healed.
pub(crate) const FOR_EVER: u64 = u64::MAX;

/// Maximum number of packets blocked by a clog or hold on one link. They do not count towards the
/// link's capacity, so they need their own limit to bound memory.
pub(crate) const BLOCKED_MAX: usize = 1_024;

/// How many of the newest packets a full link searches for a repeated message.
const REPEAT_WINDOW: usize = 32;
/// A queued message that is due this much later, as after a long delay, cannot stand in for its repeat.
const REPEAT_LAG_TICKS_MAX: u64 = 200;

#[derive(Clone, Debug)]
pub(crate) struct Link<P> {
    pub(crate) manual: ManualFaults,
    pub(crate) random: RandomFaults,
    pub(crate) types: MessageTypeFaults,
    /// The number of packets sent so far, including duplicates.
    pub(crate) packets_sent: u64,
    /// The number of packets sent so far, excluding duplicates.
    pub(crate) originals: u64,
    /// On a FIFO link, the latest arrival tick assigned so far. Later packets queue behind it.
    pub(crate) ordered_until: u64,
    /// Packets in transit, sorted by number.
    in_transit: Vec<Packet<P>>,
    blocked: BlockedPackets<P>,
    /// The earliest due tick in `in_transit`, cached so that an idle link costs one comparison.
    due_tick: u64,
}

/// Link faults set by actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ManualFaults {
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
pub(crate) struct RandomFaults {
    pub(crate) partitioned: bool,
    /// The tick at which delivery resumes.
    pub(crate) clogged_until: u64,
    /// Message types that are held.
    pub(crate) held: KindSet,
}

/// Filters and holds that actions set on message types.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MessageTypeFaults {
    pub(crate) filtered: ScopedKinds,
    pub(crate) held: ScopedKinds,
}

/// A packet removed from a link.
pub(crate) struct Taken<P> {
    pub(crate) packet: Packet<P>,
    /// `Some(Evicted)` if the packet was dropped because too many are blocked.
    pub(crate) overflow: Option<PacketOutcome>,
}

impl<P> Default for Link<P> {
    fn default() -> Self {
        Self {
            manual: ManualFaults::default(),
            random: RandomFaults::default(),
            types: MessageTypeFaults::default(),
            packets_sent: 0,
            originals: 0,
            ordered_until: 0,
            in_transit: Vec::new(),
            blocked: BlockedPackets::default(),
            due_tick: u64::MAX,
        }
    }
}

impl<P: Payload> Link<P> {
    /// Adds a packet. A full link drops and returns one: the newest that repeats a queued message, or
    /// else the one at the index `victim` picks. Otherwise heartbeats and retransmissions would
    /// displace the messages that end them, and the link would stay congested.
    #[inline]
    pub(crate) fn push(
        &mut self,
        packet: Packet<P>,
        capacity: u32,
        victim: impl FnOnce(u32) -> u32,
    ) -> Option<Packet<P>> {
        let queued = u32::try_from(self.in_transit.len()).unwrap_or(u32::MAX);
        self.due_tick = self.due_tick.min(packet.due_tick);
        self.in_transit.push(packet);
        if queued == 0 || queued < capacity {
            return None;
        }
        let index = self
            .newest_repeat()
            .unwrap_or_else(|| victim(queued) as usize);
        let evicted = self.in_transit.remove(index);
        self.update_due_tick();
        Some(evicted)
    }

    /// The index of the newest packet whose sender had already queued the same message.
    fn newest_repeat(&self) -> Option<usize> {
        let oldest = self.in_transit.len().saturating_sub(REPEAT_WINDOW);
        (oldest..self.in_transit.len()).rfind(|&index| {
            let packet = &self.in_transit[index];
            let mut earlier = self.in_transit[oldest..index].iter();
            let stands_in = |it: &Packet<P>| {
                it.payload.checksum() == packet.payload.checksum()
                    && it.due_tick <= packet.due_tick + REPEAT_LAG_TICKS_MAX
            };
            !packet.is_copy && earlier.any(stands_in)
        })
    }

    /// Whether the link has nothing to deliver at `now`.
    #[inline]
    pub(crate) fn is_quiet(&self, now: u64) -> bool {
        self.due_tick > now && (self.are_all_blocked_held() || self.is_clogged(now))
    }

    #[inline]
    fn are_all_blocked_held(&self) -> bool {
        self.blocked.are_all_held(self.holds())
    }

    /// Returns the earliest tick at which the link may deliver again, once drained at `now`.
    #[inline]
    pub(crate) fn next_ready(&self, now: u64) -> u64 {
        let blocked = match self.are_all_blocked_held() {
            true => u64::MAX,
            false => self.clogged_until(),
        };
        self.due_tick.min(blocked).max(now + 1)
    }

    /// Removes the next packet that is deliverable at `now`.
    #[inline(always)]
    pub(crate) fn take_ready(&mut self, now: u64) -> Option<Taken<P>> {
        if self.is_quiet(now) {
            return None;
        }
        let clogged = self.is_clogged(now);
        if (clogged || self.holds_any())
            && let Some(packet) = self.block_due_packets(now, clogged)
        {
            return Some(Taken {
                packet,
                overflow: Some(PacketOutcome::Evicted),
            });
        }
        let in_transit = self.first_due(now);
        let released = match clogged || self.are_all_blocked_held() {
            true => None,
            false => self.blocked.first_free(Holds {
                scripted: &self.types.held,
                random: self.random.held,
            }),
        };
        let released = released.map(|it| (it.delivery_rank(), it.number));
        let packet = match in_transit {
            Some((rank, index)) if released.is_none_or(|(later, _)| rank < later) => {
                let packet = self.in_transit.remove(index);
                self.update_due_tick();
                packet
            }
            _ => self.blocked.take(released?.1)?,
        };
        Some(Taken {
            packet,
            overflow: None,
        })
    }

    /// The rank and index of the packet in transit that is delivered first at `now`.
    #[inline]
    fn first_due(&self, now: u64) -> Option<((u64, u64), usize)> {
        let mut first = None;
        for (index, packet) in self.in_transit.iter().enumerate() {
            let rank = packet.delivery_rank();
            if packet.due_tick <= now && first.is_none_or(|(least, _)| rank < least) {
                first = Some((rank, index));
            }
        }
        first
    }

    /// Moves due packets that are clogged or held to the blocked list. Returns one that overflows
    /// it.
    fn block_due_packets(&mut self, now: u64, clogged: bool) -> Option<Packet<P>> {
        if self.due_tick > now {
            return None;
        }
        let mut index = 0;
        let mut overflow = None;
        while let Some(packet) = self.in_transit.get(index) {
            let passes = packet.express || !(clogged || self.holds().cover(packet));
            if packet.due_tick > now || passes {
                index += 1;
                continue;
            }
            let packet = self.in_transit.remove(index);
            if self.blocked.len() >= BLOCKED_MAX {
                overflow = Some(packet);
                break;
            }
            self.blocked.push(packet);
        }
        self.update_due_tick();
        overflow
    }

    /// Returns the fault that would drop `packet` if it were delivered now.
    pub(crate) fn drop_reason(&self, packet: &Packet<P>) -> Option<PacketOutcome> {
        if self.manual.cut {
            Some(PacketOutcome::Cut)
        } else if self.random.partitioned {
            Some(PacketOutcome::Partitioned)
        } else if self.types.filtered.matches(packet) {
            Some(PacketOutcome::Filtered)
        } else {
            None
        }
    }

    fn holds(&self) -> Holds<'_> {
        Holds {
            scripted: &self.types.held,
            random: self.random.held,
        }
    }

    /// Whether any message type is held, by an action or at random.
    pub(crate) fn holds_any(&self) -> bool {
        !self.types.held.is_empty() || !self.random.held.is_empty()
    }

    /// Whether a lasting fault stops at least one type of message: a cut, partition, filter, scripted hold or long clog.
    #[inline(always)]
    pub(super) fn blocks_any(&self, now: u64) -> bool {
        let types = &self.types;
        !self.is_open(now + BRIEF_CLOG_TICKS)
            || !types.filtered.is_empty()
            || !types.held.is_empty()
    }

    /// Whether the link is neither cut, partitioned nor clogged.
    pub(crate) fn is_open(&self, now: u64) -> bool {
        !self.manual.cut && !self.random.partitioned && !self.is_clogged(now)
    }

    pub(crate) fn is_clogged(&self, now: u64) -> bool {
        self.clogged_until() > now
    }

    /// Returns the tick at which both manual and random clogs have ended.
    pub(crate) fn clogged_until(&self) -> u64 {
        self.manual.clogged_until.max(self.random.clogged_until)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.in_transit.is_empty() && self.blocked.len() == 0
    }

    pub(crate) fn in_transit(&self) -> &[Packet<P>] {
        &self.in_transit
    }

    pub(crate) fn blocked(&self) -> impl Iterator<Item = &Packet<P>> {
        self.blocked.iter()
    }

    pub(super) fn blocked_count(&self) -> usize {
        self.blocked.len()
    }

    pub(crate) fn find(&mut self, number: u64) -> Option<&mut Packet<P>> {
        let in_transit = self.in_transit.iter_mut();
        let mut all = in_transit.chain(self.blocked.iter_mut());
        all.find(|packet| packet.number == number)
    }

    /// Removes a packet by number, whether in transit or blocked.
    pub(crate) fn take(&mut self, number: u64) -> Option<Packet<P>> {
        let named = |packet: &Packet<P>| packet.number == number;
        if let Some(index) = self.in_transit.iter().position(named) {
            let packet = self.in_transit.remove(index);
            self.update_due_tick();
            return Some(packet);
        }
        self.blocked.take(number)
    }

    /// Reinserts a removed packet for delivery at `now`, bypassing clogs, holds and random faults.
    pub(crate) fn expedite(&mut self, now: u64, mut packet: Packet<P>) {
        packet.due_tick = now;
        packet.express = true;
        self.reinsert(packet);
    }

    /// Puts a removed packet back in transit.
    pub(crate) fn reinsert(&mut self, packet: Packet<P>) {
        let number = packet.number;
        let index = self
            .in_transit
            .partition_point(|other| other.number < number);
        self.in_transit.insert(index, packet);
        self.update_due_tick();
    }

    fn update_due_tick(&mut self) {
        let due = self.in_transit.iter().map(|packet| packet.due_tick);
        self.due_tick = due.min().unwrap_or(u64::MAX);
    }
}
