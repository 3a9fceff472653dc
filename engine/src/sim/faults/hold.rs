//! Randomly holds and releases messages of selected types on links between replicas. Unlike uniform packet
//! loss, this makes one message type go missing repeatedly and then arrive late. Client links are unaffected.

use vsr::ids::{Process, ReplicaId};
use vsr::kind::{KindSet, MessageKind};

use crate::prng::{Purpose, Rng};
use crate::sim::network::packet::Payload;
use crate::sim::network::{Network, NetworkFault, link_index};

/// The message types that random holds can affect.
const KINDS: [MessageKind; 8] = [
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Commit,
    MessageKind::StartViewChange,
    MessageKind::DoViewChange,
    MessageKind::StartView,
    MessageKind::RequestStartView,
    MessageKind::RepairPrepare,
];

/// Probability that a replica is isolated in both directions until the next redraw of all holds.
const ISOLATED_PER_MILLION: u32 = 200_000;
/// Probability that a link between non-isolated replicas holds some message types.
const BAD_LINK_PER_MILLION: u32 = 300_000;
/// Probability that a link with holds includes any given message type.
const HELD_PER_MILLION: u32 = 300_000;

impl<P: Payload> Network<P> {
    /// Draws this tick's change, if any: a link holds another message type or releases all (50:50).
    pub(in crate::sim) fn draw_hold(&self, now: u64) -> Option<NetworkFault> {
        let count = u32::from(self.replica_count);
        if count < 2 {
            return None;
        }
        let mut rng = Rng::keyed_if_fires(
            self.seed,
            Purpose::Hold,
            [now, 0],
            self.options.hold_per_million,
        )?;
        let from = rng.below(count);
        let to = (from + 1 + rng.below(count - 1)) % count;
        let [from, to] = [from, to].map(|index| replica(u8::try_from(index).unwrap_or_default()));
        let kinds = u32::try_from(KINDS.len()).unwrap_or_default();
        match KINDS.get(rng.below(2 * kinds) as usize) {
            Some(&kind) => {
                let kinds = KindSet::from_iter([kind]);
                Some(NetworkFault::HoldBegan { from, to, kinds })
            }
            None => {
                let held = self.links[link_index(from, to)].random.held;
                (!held.is_empty()).then_some(NetworkFault::HoldEnded { from, to })
            }
        }
    }

    /// Occasionally redraws the holds on all links between replicas. Some replicas are isolated,
    /// and some other links hold a few message types. Each period thus has its own connectivity
    /// (votes may pass while Prepares do not), and held messages arrive one period late.
    pub(in crate::sim) fn redraw_all_holds(&self, now: u64) -> Vec<NetworkFault> {
        let per_million = self.options.hold_all_per_million;
        let Some(mut rng) = Rng::keyed_if_fires(self.seed, Purpose::Hold, [now, 1], per_million)
        else {
            return Vec::new();
        };
        let replicas = 0..self.replica_count;
        let isolated: Vec<bool> = replicas
            .clone()
            .map(|_| rng.chance(ISOLATED_PER_MILLION))
            .collect();
        let is_alone = |replica: u8| isolated[usize::from(replica)];
        let pairs = replicas.clone().flat_map(|from| {
            let others = replicas.clone().filter(move |&to| to != from);
            others.map(move |to| (from, to))
        });
        let mut faults = Vec::new();
        for (from, to) in pairs {
            let holds_all = is_alone(from) || is_alone(to);
            let is_bad = rng.chance(BAD_LINK_PER_MILLION);
            let held = KINDS
                .into_iter()
                .filter(|_| holds_all || is_bad && rng.chance(HELD_PER_MILLION));
            let kinds: KindSet = held.collect();
            let (from, to) = (replica(from), replica(to));
            if !self.links[link_index(from, to)].random.held.is_empty() {
                faults.push(NetworkFault::HoldEnded { from, to });
            }
            if !kinds.is_empty() {
                faults.push(NetworkFault::HoldBegan { from, to, kinds });
            }
        }
        faults
    }
}

fn replica(index: u8) -> Process {
    Process::Replica(ReplicaId(index))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::network::NetworkOptions;
    use crate::sim::cluster::WireFrame;
    use std::collections::BTreeSet;

    #[test]
    fn random_holds_cover_every_replica_link_and_message_type() {
        let options = NetworkOptions {
            hold_per_million: 500_000,
            ..NetworkOptions::none()
        };
        let mut network: Network<WireFrame> = Network::new(7, 3, 2, options);
        assert!(!network.are_random_faults_off());
        let (mut held, mut ended) = (BTreeSet::new(), 0);
        for now in 0..4_000 {
            let Some(fault) = network.draw_hold(now) else {
                continue;
            };
            match fault {
                NetworkFault::HoldBegan { from, to, kinds } => {
                    assert_ne!(from, to);
                    held.extend(kinds.iter().map(|kind| (from.index(), to.index(), kind)));
                }
                NetworkFault::HoldEnded { .. } => ended += 1,
                other => panic!("{other:?}"),
            }
            network.apply_fault(now, &fault);
        }
        assert_eq!(held.len(), 6 * KINDS.len());
        assert!((300..1_200).contains(&ended), "{ended}");
    }

    #[test]
    fn redrawn_links_hold_all_some_or_no_message_types() {
        let options = NetworkOptions {
            hold_all_per_million: 100_000,
            ..NetworkOptions::none()
        };
        let mut network: Network<WireFrame> = Network::new(7, 5, 2, options);
        let (mut draws, mut held) = (0, [0; KINDS.len() + 1]);
        for now in 0..4_000 {
            let faults = network.tick_faults(now);
            if faults.is_empty() {
                continue;
            }
            draws += 1;
            for view in network.links(now) {
                let is_between_replicas = [view.from, view.to]
                    .iter()
                    .all(|end| matches!(end, Process::Replica(_)));
                let count = view.held_kinds.iter().count();
                assert!(is_between_replicas || count == 0);
                held[count] += usize::from(is_between_replicas);
            }
        }
        assert!((350..450).contains(&draws), "{draws}");
        let links = 20 * draws;
        let share = |count: usize| 100 * count / links;
        assert!((40..60).contains(&share(held[0])), "{held:?}");
        assert!((30..42).contains(&share(held[KINDS.len()])), "{held:?}");
    }
}
