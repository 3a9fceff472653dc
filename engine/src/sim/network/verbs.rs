//! Script actions on the network. Each changes a link's manual faults or one packet, or returns why
//! it cannot. Only healing and releasing affect random faults, and only duplication uses the PRNG.

use thiserror::Error;
use vsr::ids::{GroupId, Op, Process};
use vsr::kind::KindSet;

use crate::process_set::ProcessSet;
use crate::sim::network::link::{FOR_EVER, Link, ManualFaults, MessageTypeFaults, RandomFaults};
use crate::sim::network::packet::{Packet, Payload, SubmitReport};
use crate::sim::network::sets::ScopedKinds;
use crate::sim::network::{Network, link_index};
use crate::trace::PacketOutcome;

/// Why a network action was rejected.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NetworkActionError {
    #[error("there is no link {from}to{to}")]
    NoLink { from: Process, to: Process },
    #[error("there is no link from {from} to {to}")]
    NothingBetween { from: ProcessSet, to: ProcessSet },
    #[error("{0} is on both sides")]
    BothSides(ProcessSet),
    #[error("those links are already cut")]
    CutAlready,
    #[error("none of those links is cut")]
    NotCut,
    #[error("no messages are held on link {from}to{to}")]
    NothingHeld { from: Process, to: Process },
    /// The packet has already left the link, or never existed.
    #[error("packet {from}to{to}.{number} is not in flight")]
    NoPacket {
        from: Process,
        to: Process,
        number: u64,
    },
    /// A cut, partition or filter would drop the packet.
    #[error("packet {from}to{to}.{number} cannot be delivered: {}", drop_reason_text(*.fate))]
    WouldBeStopped {
        from: Process,
        to: Process,
        number: u64,
        fate: PacketOutcome,
    },
}

fn drop_reason_text(fate: PacketOutcome) -> &'static str {
    match fate {
        PacketOutcome::Cut => "the link is cut",
        PacketOutcome::Partitioned => "a network partition blocks the link",
        PacketOutcome::Filtered => "its message type is filtered",
        PacketOutcome::Delivered
        | PacketOutcome::Lost
        | PacketOutcome::Evicted
        | PacketOutcome::TargetDown
        | PacketOutcome::Dropped
        | PacketOutcome::InboxFull => "the receiver cannot accept it",
    }
}

/// Every method that names a link fails if that link does not exist.
impl<P: Payload> Network<P> {
    /// Cuts every link between two sides, in both directions.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or are already cut.
    pub(crate) fn cut(&mut self, a: ProcessSet, b: ProcessSet) -> Result<(), NetworkActionError> {
        let mut links = self.links_between(a, b)?;
        links.extend(self.links_between(b, a)?);
        self.set_cut(&links, true)
    }

    /// Cuts every link from `from` to `to`, leaving the reverse direction intact.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or are already cut.
    pub(crate) fn mute(
        &mut self,
        from: ProcessSet,
        to: ProcessSet,
    ) -> Result<(), NetworkActionError> {
        let links = self.links_between(from, to)?;
        self.set_cut(&links, true)
    }

    /// Restores the cut links between two sides, in both directions.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or no link is cut.
    pub(crate) fn join(&mut self, a: ProcessSet, b: ProcessSet) -> Result<(), NetworkActionError> {
        let mut links = self.links_between(a, b)?;
        links.extend(self.links_between(b, a)?);
        self.set_cut(&links, false)
    }

    fn set_cut(&mut self, links: &[usize], cut: bool) -> Result<(), NetworkActionError> {
        let mut changed = false;
        for &index in links {
            let manual = &mut self.links[index].manual;
            changed |= manual.cut != cut;
            manual.cut = cut;
        }
        match (changed, cut) {
            (true, _) => Ok(()),
            (false, true) => Err(NetworkActionError::CutAlready),
            (false, false) => Err(NetworkActionError::NotCut),
        }
    }

    fn links_between(
        &self,
        from: ProcessSet,
        to: ProcessSet,
    ) -> Result<Vec<usize>, NetworkActionError> {
        let both = from.intersection(to);
        if !both.is_empty() {
            return Err(NetworkActionError::BothSides(both));
        }
        let pairs = from.iter().flat_map(|a| to.iter().map(move |b| (a, b)));
        let links: Vec<usize> = pairs
            .map(|(a, b)| link_index(a, b))
            .filter(|index| self.link_indices.binary_search(index).is_ok())
            .collect();
        if links.is_empty() {
            return Err(NetworkActionError::NothingBetween { from, to });
        }
        Ok(links)
    }

    /// Clogs a link for `ticks` ticks starting at `now`, or until healed if `ticks` is zero.
    /// Replaces any earlier manual clog.
    pub(crate) fn clog(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        ticks: u64,
    ) -> Result<(), NetworkActionError> {
        let link = self.link_mut(from, to)?;
        link.manual.clogged_until = match ticks {
            0 => FOR_EVER,
            _ => now.saturating_add(ticks),
        };
        Ok(())
    }

    /// Adds a delay to future packets on a link. Zero removes it.
    pub(crate) fn delay(
        &mut self,
        from: Process,
        to: Process,
        extra_ticks: u32,
    ) -> Result<(), NetworkActionError> {
        let manual = &mut self.link_mut(from, to)?.manual;
        manual.extra_delay_ticks = extra_ticks;
        manual.exact_delay_ticks = None;
        Ok(())
    }

    /// Gives future packets on a link a fixed delay instead of a random one.
    pub(crate) fn delay_exactly(
        &mut self,
        from: Process,
        to: Process,
        ticks: u32,
    ) -> Result<(), NetworkActionError> {
        let manual = &mut self.link_mut(from, to)?.manual;
        manual.extra_delay_ticks = 0;
        manual.exact_delay_ticks = Some(ticks);
        Ok(())
    }

    /// Overrides a link's loss rate. `None` restores the network-wide rate.
    #[cfg(test)]
    pub(crate) fn set_loss(
        &mut self,
        from: Process,
        to: Process,
        loss_per_million: Option<u32>,
    ) -> Result<(), NetworkActionError> {
        self.link_mut(from, to)?.manual.loss_per_million = loss_per_million;
        Ok(())
    }

    /// Sets the message types that a link drops when they are due, optionally only for one group or
    /// op. An empty set removes the filter.
    pub(crate) fn filter(
        &mut self,
        from: Process,
        to: Process,
        kinds: KindSet,
        (group, op): (Option<GroupId>, Option<Op>),
    ) -> Result<(), NetworkActionError> {
        let filtered = &mut self.link_mut(from, to)?.types.filtered;
        match op {
            None => filtered.set(kinds, group),
            Some(op) => filtered.set_for_op(kinds, group, op),
        }
        Ok(())
    }

    /// Adds message types that a link holds until released, optionally only for one group or op.
    pub(crate) fn hold(
        &mut self,
        from: Process,
        to: Process,
        kinds: KindSet,
        (group, op): (Option<GroupId>, Option<Op>),
    ) -> Result<(), NetworkActionError> {
        let held = &mut self.link_mut(from, to)?.types.held;
        match op {
            None => held.add(kinds, group),
            Some(op) => held.set_for_op(kinds, group, op),
        }
        Ok(())
    }

    /// Releases all messages held on a link.
    ///
    /// # Errors
    /// Fails if the link does not exist or holds no message type.
    pub(crate) fn release(&mut self, from: Process, to: Process) -> Result<(), NetworkActionError> {
        let link = self.link_mut(from, to)?;
        if !link.holds_any() {
            return Err(NetworkActionError::NothingHeld { from, to });
        }
        link.types.held = ScopedKinds::default();
        link.random.held = KindSet::default();
        Ok(())
    }

    /// Removes a packet from its link.
    ///
    /// # Errors
    /// Fails if the packet is not on the link.
    pub(crate) fn drop_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<Packet<P>, NetworkActionError> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkActionError::NoPacket { from, to, number };
        let packet = link.take(number).ok_or(missing)?;
        if link.is_empty() {
            self.busy.remove(link_index(from, to));
        }
        Ok(packet)
    }

    /// Sends a duplicate of a packet, with its own number and delay.
    ///
    /// # Errors
    /// Fails if the packet is not on the link.
    pub(crate) fn duplicate_packet(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        number: u64,
        cause: u64,
    ) -> Result<SubmitReport<P>, NetworkActionError> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkActionError::NoPacket { from, to, number };
        let packet = link.find(number).ok_or(missing)?;
        let mut original = packet.clone();
        packet.copies += 1;
        Ok(self.send_copy(now, link_index(from, to), &mut original, cause))
    }

    /// Delivers a packet in this tick, bypassing clogs, holds and random faults.
    ///
    /// # Errors
    /// Fails if the packet is not on the link, or if a cut, partition or filter would drop it. The
    /// packet then stays in flight.
    pub(crate) fn deliver_packet(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkActionError> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkActionError::NoPacket { from, to, number };
        let packet = link.find(number).cloned().ok_or(missing)?;
        if let Some(fate) = link.drop_reason(&packet) {
            return Err(NetworkActionError::WouldBeStopped {
                from,
                to,
                number,
                fate,
            });
        }
        link.take(number);
        link.expedite(now, packet);
        self.cursor.link = self.cursor.link.min(link_index(from, to));
        Ok(())
    }

    /// Makes a packet due `ticks` later than it was, or than `now` if it is overdue.
    pub(crate) fn delay_packet(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        number: u64,
        ticks: u32,
    ) -> Result<(), NetworkActionError> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkActionError::NoPacket { from, to, number };
        let mut packet = link.take(number).ok_or(missing)?;
        packet.due_tick = packet.due_tick.max(now) + u64::from(ticks);
        packet.express = false;
        link.reinsert(packet);
        Ok(())
    }

    /// Clears all active faults, manual and random. Returns the number of links that changed.
    pub(crate) fn heal(&mut self, now: u64) -> u32 {
        let all = self.processes();
        self.heal_among(now, all)
    }

    /// Like [`Self::heal`], but only for links between the given processes.
    pub(crate) fn heal_among(&mut self, now: u64, core: ProcessSet) -> u32 {
        self.next_ready = 0;
        let mut healed = 0;
        for a in core.iter() {
            for b in core.iter() {
                let index = link_index(a, b);
                healed += u32::from(self.links[index].heal(now));
            }
        }
        let Self { clogs, links, .. } = self;
        clogs.retain(|&index| links[index].random.clogged_until > 0);
        let mut live = self.link_indices.iter();
        let is_partitioned = live.any(|&index| self.links[index].random.partitioned);
        if self.partition.is_some() && !is_partitioned {
            self.end_partition(now);
        }
        healed
    }

    fn link_mut(&mut self, from: Process, to: Process) -> Result<&mut Link<P>, NetworkActionError> {
        self.next_ready = 0;
        let index = link_index(from, to);
        match self.link_indices.binary_search(&index) {
            Ok(_) => Ok(&mut self.links[index]),
            Err(_) => Err(NetworkActionError::NoLink { from, to }),
        }
    }
}

impl<P: Payload> Link<P> {
    /// Clears the link's faults and returns whether any was active. An expired clog does not count.
    fn heal(&mut self, now: u64) -> bool {
        let manual = ManualFaults {
            clogged_until: 0,
            ..self.manual
        };
        let healthy = manual == ManualFaults::default()
            && !self.random.partitioned
            && self.random.held.is_empty()
            && !self.is_clogged(now)
            && self.types == MessageTypeFaults::default();
        self.manual = ManualFaults::default();
        self.random = RandomFaults::default();
        self.types = MessageTypeFaults::default();
        !healthy
    }
}

#[cfg(test)]
mod tests;
