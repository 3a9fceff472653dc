//! Randomly holds and releases messages of selected types on links between replicas. Unlike uniform packet
//! loss, this makes one message type go missing repeatedly and then arrive late. Client links are unaffected.

use crate::ids::{Process, ReplicaId};
use crate::prng::{Purpose, Rng};
use crate::sim::network::packet::Payload;
use crate::sim::network::{Network, NetworkFault, link_index};
use crate::vsr::kind::{KindSet, MessageKind};

/// What may be held back.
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

/// Share of the replicas that hear nobody, and are heard by nobody, until all links are drawn anew.
const ALONE_PER_MILLION: u32 = 200_000;
/// Share of the other links that hold anything back.
const BAD_LINK_PER_MILLION: u32 = 300_000;
/// Share of the types that such a link holds back.
const HELD_PER_MILLION: u32 = 300_000;

impl<P: Payload> Network<P> {
    /// In half of the cases a drawn link holds another type, in the others it lets go what it holds.
    pub(in crate::sim) fn roll_hold(&self, now: u64) -> Option<NetworkFault> {
        let count = u32::from(self.replica_count);
        if count < 2 {
            return None;
        }
        let mut rng = Rng::strike(
            self.seed,
            Purpose::Hold,
            [now, 0],
            self.options.hold_per_million,
        )?;
        let from = rng.below(count);
        let to = (from + 1 + rng.below(count - 1)) % count;
        let [from, to] = [from, to].map(|place| replica(u8::try_from(place).unwrap_or_default()));
        let kinds = u32::try_from(KINDS.len()).unwrap_or_default();
        match KINDS.get(rng.below(2 * kinds) as usize) {
            Some(&kind) => {
                let kinds = KindSet::from_iter([kind]);
                Some(NetworkFault::HoldBegan { from, to, kinds })
            }
            None => {
                let held = self.links[link_index(from, to)].profile.held;
                (!held.is_empty()).then_some(NetworkFault::HoldEnded { from, to })
            }
        }
    }

    /// Draws anew what every link between replicas holds back. Some replicas are alone for a while, as a whole; of
    /// the other links some hold a few types. So each stretch of time has a network of its own, in which votes
    /// may pass and prepares may not, and what was held comes a stretch late.
    pub(in crate::sim) fn roll_hold_all(&self, now: u64) -> Vec<NetworkFault> {
        let per_million = self.options.hold_all_per_million;
        let Some(mut rng) = Rng::strike(self.seed, Purpose::Hold, [now, 1], per_million) else {
            return Vec::new();
        };
        let replicas = 0..self.replica_count;
        let alone: Vec<bool> = replicas
            .clone()
            .map(|_| rng.chance(ALONE_PER_MILLION))
            .collect();
        let is_alone = |replica: u8| alone[usize::from(replica)];
        let pairs = replicas.clone().flat_map(|from| {
            let others = replicas.clone().filter(move |&to| to != from);
            others.map(move |to| (from, to))
        });
        let mut faults = Vec::new();
        for (from, to) in pairs {
            let is_whole = is_alone(from) || is_alone(to);
            let is_bad = rng.chance(BAD_LINK_PER_MILLION);
            let held = KINDS
                .into_iter()
                .filter(|_| is_whole || is_bad && rng.chance(HELD_PER_MILLION));
            let kinds: KindSet = held.collect();
            let (from, to) = (replica(from), replica(to));
            if !self.links[link_index(from, to)].profile.held.is_empty() {
                faults.push(NetworkFault::HoldEnded { from, to });
            }
            if !kinds.is_empty() {
                faults.push(NetworkFault::HoldBegan { from, to, kinds });
            }
        }
        faults
    }
}

fn replica(place: u8) -> Process {
    Process::Replica(ReplicaId(place))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::network::NetworkOptions;
    use crate::sim::simulator::Parcel;
    use std::collections::BTreeSet;

    #[test]
    fn every_link_between_replicas_holds_every_type_now_and_then_and_lets_go() {
        let options = NetworkOptions {
            hold_per_million: 500_000,
            ..NetworkOptions::none()
        };
        let mut network: Network<Parcel> = Network::new(7, 3, 2, options);
        assert!(!network.do_dice_rest());
        let (mut held, mut ended) = (BTreeSet::new(), 0);
        for now in 0..4_000 {
            let Some(fault) = network.roll_hold(now) else {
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
    fn drawn_anew_some_links_hold_all_and_others_a_few_types_or_none() {
        let options = NetworkOptions {
            hold_all_per_million: 100_000,
            ..NetworkOptions::none()
        };
        let mut network: Network<Parcel> = Network::new(7, 5, 2, options);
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
