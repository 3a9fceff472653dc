//! Late logins: keeps a copy of some logins in flight, and delivers one soon after its client's next login at that
//! replica. Clients change accounts so rarely that a login which is merely slow never arrives after a newer one.

use super::late::KEPT_TICKS;
use super::sampler::Sampler;
use crate::scenario::{Action, PacketName, Verb};
use crate::sim::Simulator;
use crate::vsr::message::Message;

const KEPT_PER_LINK_MAX: usize = 2;
/// The most logins to keep, and the most to deliver, so that the run's URL stays short.
const IN_RUN_MAX: usize = 48;

#[derive(Default)]
pub(super) struct LateLogins {
    kept: Vec<PacketName>,
    /// Deliveries, each with its tick.
    scheduled: Vec<(u64, PacketName)>,
    deliveries: usize,
}

impl LateLogins {
    /// Returns the actions for the next tick.
    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
        let now = simulator.tick().0;
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        let mut verbs = Vec::from_iter(due.map(|(_, name)| Verb::Dup(name)));
        for name in new_logins(simulator) {
            let is_of_link = |it: &PacketName| (it.from, it.to) == (name.from, name.to);
            let earlier = Vec::from_iter(self.kept.iter().copied().filter(is_of_link));
            if earlier.len() < KEPT_PER_LINK_MAX && self.kept.len() < IN_RUN_MAX {
                self.kept.push(name);
                verbs.extend([Verb::Dup(name), Verb::DelayPacket(name, KEPT_TICKS)]);
            }
            if let Some(late) = sampler
                .pick(earlier)
                .filter(|_| self.deliveries < IN_RUN_MAX)
            {
                self.deliveries += 1;
                self.scheduled
                    .push((now + u64::from(sampler.log_uniform(1..=100)), late));
            }
        }
        verbs.into_iter().map(Action::of).collect()
    }
}

/// The logins that were sent in the last tick.
fn new_logins(simulator: &Simulator) -> impl Iterator<Item = PacketName> {
    let new = simulator
        .network()
        .packets_sent_at(simulator.tick().0)
        .filter(|it| {
            !it.packet.is_copy && matches!(it.packet.payload.frame.message, Message::Login(_))
        });
    new.map(|it| PacketName {
        from: it.from,
        to: it.to,
        number: it.packet.number,
    })
}
