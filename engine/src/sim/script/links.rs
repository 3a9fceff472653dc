//! Dispatches the actions that affect network links and packets.

use vsr::ids::GroupId;

use crate::scenario::{Effect, PacketName, Verb};
use crate::sim::cluster::Cluster;
use crate::sim::network::Network;
use crate::sim::network::packet::Payload;
use crate::sim::network::verbs::NetworkActionError;
use crate::trace::PacketOutcome;

pub(super) fn handles(verb: Verb) -> bool {
    verb.effect() == Effect::Packet || verb.fault().is_some_and(|it| it.is_on_link())
}

/// Applies a network verb. Any other verb succeeds without an effect.
pub(super) fn apply(
    cluster: &mut Cluster,
    verb: Verb,
    group: Option<GroupId>,
) -> Result<(), NetworkActionError> {
    let (network, now) = (&mut cluster.network, cluster.tick.0);
    match verb {
        Verb::Drop(PacketName { from, to, number }) => {
            let packet = network.drop_packet(from, to, number)?;
            cluster.record_ended((from, to), &packet, PacketOutcome::Dropped);
            Ok(())
        }
        Verb::Dup(PacketName { from, to, number }) => {
            let cause = cluster.world.record.borrow().last_number();
            let report = network.duplicate_packet(now, from, to, number, cause)?;
            cluster.record_duplicate((from, to), report);
            Ok(())
        }
        Verb::Deliver(name) => network.deliver_packet(now, name.from, name.to, name.number),
        Verb::DelayPacket(PacketName { from, to, number }, ticks) => {
            network.delay_packet(now, from, to, number, ticks)
        }
        _ if handles(verb) => apply_fault(network, now, verb, group),
        _ => Ok(()),
    }
}

/// Begins or ends a link fault, in the simulator or in the relay of `vsr-node`. `group` limits a filter or hold.
pub(in crate::sim) fn apply_fault<P: Payload>(
    network: &mut Network<P>,
    now: u64,
    verb: Verb,
    group: Option<GroupId>,
) -> Result<(), NetworkActionError> {
    match verb {
        Verb::Cut(links) => network.cut(links.from, links.to),
        Verb::Mute(links) => network.mute(links.from, links.to),
        Verb::Join(links) => network.join(links.from, links.to),
        Verb::Clog(links, ticks) => links
            .iter()
            .try_for_each(|(from, to)| network.clog(now, from, to, u64::from(ticks))),
        Verb::Delay(links, ticks) => links
            .iter()
            .try_for_each(|(from, to)| network.delay(from, to, ticks)),
        Verb::DelayExactly(links, ticks) => links
            .iter()
            .try_for_each(|(from, to)| network.delay_exactly(from, to, ticks)),
        Verb::Filter(links, kinds, op) => links
            .iter()
            .try_for_each(|(from, to)| network.filter(from, to, kinds, (group, op))),
        Verb::Hold(links, kinds, op) => links
            .iter()
            .try_for_each(|(from, to)| network.hold(from, to, kinds, (group, op))),
        Verb::Release(links) => {
            // Succeeds if any of the links held something.
            let released = links.iter().map(|(from, to)| network.release(from, to));
            released.reduce(Result::or).unwrap_or(Ok(()))
        }
        Verb::Heal => {
            network.heal(now);
            Ok(())
        }
        _ => unreachable!("{verb} has no implementation"),
    }
}
