//! The due packets that a clog or hold keeps on a link. There can be a thousand, so they are sorted once when they are
//! released, and are not examined again while the holds stay the same.

use std::cmp::Reverse;

use vsr::collections::sort_by_key;
use vsr::kind::KindSet;

use crate::sim::network::packet::{Packet, Payload};
use crate::sim::network::sets::ScopedKinds;

/// The message types that a link holds.
#[derive(Clone, Copy)]
pub(super) struct Holds<'a> {
    pub(super) scripted: &'a ScopedKinds,
    pub(super) random: KindSet,
}

impl Holds<'_> {
    pub(super) fn cover<P: Payload>(self, packet: &Packet<P>) -> bool {
        self.scripted.matches(packet) || self.random.contains(packet.payload.kind())
    }
}

#[derive(Clone, Debug)]
pub(super) struct BlockedPackets<P> {
    packets: Vec<Packet<P>>,
    /// The first `held` packets are covered by `scripted` and `random`, which were the holds at the last release.
    held: usize,
    scripted: ScopedKinds,
    random: KindSet,
    /// Whether all the other packets are free, and in reverse order of delivery.
    is_sorted: bool,
}

impl<P> Default for BlockedPackets<P> {
    fn default() -> Self {
        Self {
            packets: Vec::new(),
            held: 0,
            scripted: ScopedKinds::default(),
            random: KindSet::default(),
            is_sorted: true,
        }
    }
}

impl<P: Payload> BlockedPackets<P> {
    pub(super) fn len(&self) -> usize {
        self.packets.len()
    }

    /// In the order in which they were blocked, but those that are being released come first, in order of delivery.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Packet<P>> {
        let waiting = if self.is_sorted {
            self.held
        } else {
            self.len()
        };
        let (waiting, released) = self.packets.split_at(waiting);
        released.iter().rev().chain(waiting)
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Packet<P>> {
        self.packets.iter_mut()
    }

    pub(super) fn push(&mut self, packet: Packet<P>) {
        self.packets.push(packet);
        self.is_sorted = false;
    }

    pub(super) fn take(&mut self, number: u64) -> Option<Packet<P>> {
        let index = self.packets.iter().rposition(|it| it.number == number)?;
        self.held -= usize::from(index < self.held);
        Some(self.packets.remove(index))
    }

    /// Whether the end of a clog is known to release nothing.
    #[inline]
    pub(super) fn are_all_held(&self, holds: Holds) -> bool {
        self.packets.is_empty() || self.held == self.packets.len() && self.has_same(holds)
    }

    fn has_same(&self, holds: Holds) -> bool {
        self.random == holds.random && self.scripted == *holds.scripted
    }

    /// The packet that is delivered first among those that `holds` do not cover.
    pub(super) fn first_free(&mut self, holds: Holds) -> Option<&Packet<P>> {
        if !self.has_same(holds) {
            (self.scripted, self.random) = (holds.scripted.clone(), holds.random);
            (self.held, self.is_sorted) = (0, false);
        }
        if !self.is_sorted {
            let mut free = Vec::new();
            for packet in self.packets.split_off(self.held) {
                match holds.cover(&packet) {
                    true => self.packets.push(packet),
                    false => free.push(packet),
                }
            }
            (self.held, self.is_sorted) = (self.packets.len(), true);
            sort_by_key(&mut free, |it| Reverse(it.delivery_rank()));
            self.packets.append(&mut free);
        }
        self.packets[self.held..].last()
    }
}
