//! Late duplicates of the client messages that bypass the log, and so its session table: logins, and requests for
//! unreplicated offsets. It keeps a copy of some in flight, and delivers one soon after its client's next at that
//! replica. Both are so rare that one which is merely slow never arrives after a newer one.

use vsr::machine::codec::Command;
use vsr::message::Message;

use super::late::KEPT_TICKS;
use super::sampler::Sampler;
use crate::scenario::{Action, MILLION, PacketName, Run, Verb};
use crate::sim::Simulator;

const KEPT_PER_LINK_MAX: usize = 2;
/// The most messages to keep, and the most to deliver, so that the run's URL stays short.
const IN_RUN_MAX: usize = 48;

pub(super) struct LateDuplicates {
    is_wanted: fn(&Message) -> bool,
    kept: Vec<PacketName>,
    /// Deliveries, each with its tick.
    scheduled: Vec<(u64, PacketName)>,
    deliveries: usize,
}

impl LateDuplicates {
    /// One for each kind of such message that the run's clients send.
    pub(super) fn for_run(run: &Run) -> Vec<Self> {
        let of_kind = |is_wanted| Self {
            is_wanted,
            kept: Vec::new(),
            scheduled: Vec::new(),
            deliveries: 0,
        };
        let has_offsets = run.workload.offset_quorum_ratio_per_million < MILLION;
        let logins = run.workload.shell.then(|| of_kind(is_login));
        let offsets = has_offsets.then(|| of_kind(is_unreplicated_request));
        logins.into_iter().chain(offsets).collect()
    }

    /// Returns the actions for the next tick.
    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
        let now = simulator.tick().0;
        let due = self.scheduled.extract_if(.., |(tick, _)| *tick <= now);
        let mut verbs = Vec::from_iter(due.map(|(_, name)| Verb::Dup(name)));
        for name in new_packets(simulator, self.is_wanted) {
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

fn is_login(message: &Message) -> bool {
    matches!(message, Message::Login(_))
}

fn is_unreplicated_request(message: &Message) -> bool {
    matches!(message, Message::Request(it) if Command::decode(&it.body).is_ok_and(Command::is_unreplicated))
}

/// The wanted messages that were sent in the last tick.
fn new_packets(
    simulator: &Simulator,
    is_wanted: fn(&Message) -> bool,
) -> impl Iterator<Item = PacketName> {
    let sent = simulator.network().packets_sent_at(simulator.tick().0);
    let new =
        sent.filter(move |it| !it.packet.is_copy && is_wanted(&it.packet.payload.frame.message));
    new.map(|it| PacketName {
        from: it.from,
        to: it.to,
        number: it.packet.number,
    })
}
