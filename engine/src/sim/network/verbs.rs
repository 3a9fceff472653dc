//! Network actions. Each changes a link's manual faults or one packet, or returns why it cannot.
//! Only healing and releasing affect random faults, and the only random draw is the delay of a
//! duplicate.

use thiserror::Error;

use crate::ids::{GroupId, Op, Process};
use crate::process_set::ProcessSet;
use crate::sim::network::link::{FOR_EVER, Link, ProfileLayer, TypeLayer, UserLayer};
use crate::sim::network::packet::{Packet, Payload, SubmitReport};
use crate::sim::network::sets::GroupKinds;
use crate::sim::network::{Network, link_index};
use crate::trace::Fate;
use crate::vsr::kind::KindSet;

/// Why a network action was rejected.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NetworkRefusal {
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
    #[error("packet {from}to{to}.{number} cannot be delivered: {}", stopped_by(*.fate))]
    WouldBeStopped {
        from: Process,
        to: Process,
        number: u64,
        fate: Fate,
    },
}

fn stopped_by(fate: Fate) -> &'static str {
    match fate {
        Fate::Cut => "the link is cut",
        Fate::Partitioned => "a network partition blocks the link",
        Fate::Filtered => "its message type is filtered",
        Fate::Delivered
        | Fate::Lost
        | Fate::Evicted
        | Fate::TargetDown
        | Fate::Dropped
        | Fate::InboxFull => "the receiver cannot accept it",
    }
}

impl<P: Payload> Network<P> {
    /// Cuts every link between two sides, in both directions.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or are already cut.
    pub fn cut(&mut self, a: ProcessSet, b: ProcessSet) -> Result<(), NetworkRefusal> {
        let mut links = self.between(a, b)?;
        links.extend(self.between(b, a)?);
        self.set_cut(&links, true)
    }

    /// Cuts every link from `from` to `to`, leaving the reverse direction intact.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or are already cut.
    pub fn mute(&mut self, from: ProcessSet, to: ProcessSet) -> Result<(), NetworkRefusal> {
        let links = self.between(from, to)?;
        self.set_cut(&links, true)
    }

    /// Restores the cut links between two sides, in both directions.
    ///
    /// # Errors
    /// Fails if the sides overlap, have no links between them, or no link is cut.
    pub fn join(&mut self, a: ProcessSet, b: ProcessSet) -> Result<(), NetworkRefusal> {
        let mut links = self.between(a, b)?;
        links.extend(self.between(b, a)?);
        self.set_cut(&links, false)
    }

    fn set_cut(&mut self, links: &[usize], cut: bool) -> Result<(), NetworkRefusal> {
        let mut changed = false;
        for &index in links {
            let user = &mut self.links[index].user;
            changed |= user.cut != cut;
            user.cut = cut;
        }
        match (changed, cut) {
            (true, _) => Ok(()),
            (false, true) => Err(NetworkRefusal::CutAlready),
            (false, false) => Err(NetworkRefusal::NotCut),
        }
    }

    fn between(&self, from: ProcessSet, to: ProcessSet) -> Result<Vec<usize>, NetworkRefusal> {
        let both = from.intersection(to);
        if !both.is_empty() {
            return Err(NetworkRefusal::BothSides(both));
        }
        let pairs = from.iter().flat_map(|a| to.iter().map(move |b| (a, b)));
        let links: Vec<usize> = pairs
            .map(|(a, b)| link_index(a, b))
            .filter(|index| self.live.binary_search(index).is_ok())
            .collect();
        if links.is_empty() {
            return Err(NetworkRefusal::NothingBetween { from, to });
        }
        Ok(links)
    }

    /// Clogs a link for `ticks` ticks starting at `now`, or until healed if `ticks` is zero.
    /// Replaces any earlier manual clog.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn clog(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        ticks: u64,
    ) -> Result<(), NetworkRefusal> {
        let link = self.link_mut(from, to)?;
        link.user.clogged_until = match ticks {
            0 => FOR_EVER,
            _ => now.saturating_add(ticks),
        };
        Ok(())
    }

    /// Adds a delay to future packets on a link. Zero removes it.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn delay(
        &mut self,
        from: Process,
        to: Process,
        extra_ticks: u32,
    ) -> Result<(), NetworkRefusal> {
        let user = &mut self.link_mut(from, to)?.user;
        user.extra_delay_ticks = extra_ticks;
        user.exact_delay_ticks = None;
        Ok(())
    }

    /// Gives future packets on a link a fixed delay instead of a random one.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn delay_exactly(
        &mut self,
        from: Process,
        to: Process,
        ticks: u32,
    ) -> Result<(), NetworkRefusal> {
        let user = &mut self.link_mut(from, to)?.user;
        user.extra_delay_ticks = 0;
        user.exact_delay_ticks = Some(ticks);
        Ok(())
    }

    /// Overrides a link's loss rate. `None` restores the network-wide rate.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn set_loss(
        &mut self,
        from: Process,
        to: Process,
        loss_per_million: Option<u32>,
    ) -> Result<(), NetworkRefusal> {
        self.link_mut(from, to)?.user.loss_per_million = loss_per_million;
        Ok(())
    }

    /// Sets the message types that a link drops when they are due, optionally only for one group or
    /// op. An empty set removes the filter.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn filter(
        &mut self,
        from: Process,
        to: Process,
        kinds: KindSet,
        (group, op): (Option<GroupId>, Option<Op>),
    ) -> Result<(), NetworkRefusal> {
        let filtered = &mut self.link_mut(from, to)?.types.filtered;
        match op {
            None => filtered.set(kinds, group),
            Some(op) => filtered.set_of_op(kinds, group, op),
        }
        Ok(())
    }

    /// Adds message types that a link holds until released, optionally only for one group or op.
    ///
    /// # Errors
    /// Fails if the link does not exist.
    pub fn hold(
        &mut self,
        from: Process,
        to: Process,
        kinds: KindSet,
        (group, op): (Option<GroupId>, Option<Op>),
    ) -> Result<(), NetworkRefusal> {
        let held = &mut self.link_mut(from, to)?.types.held;
        match op {
            None => held.add(kinds, group),
            Some(op) => held.set_of_op(kinds, group, op),
        }
        Ok(())
    }

    /// Releases all messages held on a link.
    ///
    /// # Errors
    /// Fails if the link does not exist or holds no message type.
    pub fn release(&mut self, from: Process, to: Process) -> Result<(), NetworkRefusal> {
        let link = self.link_mut(from, to)?;
        if !link.holds_any() {
            return Err(NetworkRefusal::NothingHeld { from, to });
        }
        link.types.held = GroupKinds::default();
        link.profile.held = KindSet::default();
        Ok(())
    }

    /// Removes a packet from its link.
    ///
    /// # Errors
    /// Fails if the packet is not on the link.
    pub fn drop_packet(
        &mut self,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<Packet<P>, NetworkRefusal> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkRefusal::NoPacket { from, to, number };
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
    pub fn duplicate_packet(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        number: u64,
        cause: u64,
    ) -> Result<SubmitReport<P>, NetworkRefusal> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkRefusal::NoPacket { from, to, number };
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
    pub fn deliver_packet(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        number: u64,
    ) -> Result<(), NetworkRefusal> {
        let link = self.link_mut(from, to)?;
        let missing = NetworkRefusal::NoPacket { from, to, number };
        let packet = link.find(number).cloned().ok_or(missing)?;
        if let Some(fate) = link.stops(&packet) {
            return Err(NetworkRefusal::WouldBeStopped {
                from,
                to,
                number,
                fate,
            });
        }
        link.take(number);
        link.hand_on(now, packet);
        self.cursor.link = self.cursor.link.min(link_index(from, to));
        Ok(())
    }

    /// Clears all active faults, manual and random. Returns the number of links that changed.
    pub fn heal(&mut self, now: u64) -> u32 {
        let all = self.processes();
        self.heal_among(now, all)
    }

    /// Like [`Self::heal`], but only for links between the given processes.
    pub fn heal_among(&mut self, now: u64, core: ProcessSet) -> u32 {
        self.next_ready = 0;
        let mut healed = 0;
        for a in core.iter() {
            for b in core.iter() {
                let index = link_index(a, b);
                healed += u32::from(self.links[index].heal(now));
            }
        }
        let Self { clogs, links, .. } = self;
        clogs.retain(|&index| links[index].profile.clogged_until > 0);
        let mut live = self.live.iter();
        let is_partitioned = live.any(|&index| self.links[index].profile.partitioned);
        if self.partition.is_some() && !is_partitioned {
            self.end_partition(now);
        }
        healed
    }

    fn link_mut(&mut self, from: Process, to: Process) -> Result<&mut Link<P>, NetworkRefusal> {
        self.next_ready = 0;
        let index = link_index(from, to);
        match self.live.binary_search(&index) {
            Ok(_) => Ok(&mut self.links[index]),
            Err(_) => Err(NetworkRefusal::NoLink { from, to }),
        }
    }
}

impl<P: Payload> Link<P> {
    /// Clears the link's faults and returns whether any was active. An expired clog does not count.
    fn heal(&mut self, now: u64) -> bool {
        let user = UserLayer {
            clogged_until: 0,
            ..self.user
        };
        let healthy = user == UserLayer::default()
            && !self.profile.partitioned
            && self.profile.held.is_empty()
            && !self.is_clogged(now)
            && self.types == TypeLayer::default();
        self.user = UserLayer::default();
        self.profile = ProfileLayer::default();
        self.types = TypeLayer::default();
        !healthy
    }
}

#[cfg(test)]
mod tests;
