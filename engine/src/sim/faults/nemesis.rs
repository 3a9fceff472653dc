//! Decides random crashes and restarts: per replica, for one victim in the cluster, or for a random
//! half of it. It always leaves the configured minimum of replicas running. The caller applies its
//! decisions.

use serde::Serialize;
use vsr::ids::ReplicaId;

use crate::prng::{Purpose, Rng, TickTrials};

/// Settings for random crashes and restarts. Probabilities are in ppm per tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct NemesisOptions {
    /// Probabilities drawn separately for each replica.
    pub(crate) each: CrashRates,
    /// Probabilities drawn once per tick for the whole cluster, regardless of its size.
    pub(crate) cluster: CrashRates,
    /// Probability of a mass crash, in which each replica crashes with probability 1/2.
    pub(crate) half_crash_per_million: u32,
    /// Whether random crashes may hit a primary.
    pub(crate) crash_primary: bool,
    /// Minimum downtime after a crash.
    pub(crate) crash_stability_ticks: u32,
    /// Minimum uptime between a restart and the next random crash.
    pub(crate) restart_stability_ticks: u32,
    /// How many running voters a crash must leave. Defaults to the view change quorum.
    pub(crate) survivors_min: u8,
}

/// Crash and restart probabilities, in ppm per tick.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct CrashRates {
    pub(crate) crash_per_million: u32,
    pub(crate) restart_per_million: u32,
}

/// The state of a replica that random crashes and restarts depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReplicaView {
    pub(crate) up: bool,
    /// Whether the replica takes part in view changes. It does not while recovering.
    pub(crate) can_vote: bool,
    pub(crate) is_primary: bool,
    /// The tick of the replica's last crash or restart, if any.
    pub(crate) since_tick: Option<u64>,
}

/// A random crash or restart for the simulator to apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision {
    Crash(ReplicaId),
    Restart(ReplicaId),
}

/// A cluster-wide random draw. The discriminant is its PRNG key, chosen above every replica id.
#[derive(Clone, Copy)]
enum ClusterDraw {
    Crash = 1 << 8,
    Restart = 2 << 8,
    HalfCrash = 3 << 8,
}

impl NemesisOptions {
    /// Returns options with all rates zero, and the default minimum downtime and uptime.
    #[must_use]
    pub(crate) fn none(survivors_min: u8) -> Self {
        Self {
            each: CrashRates::default(),
            cluster: CrashRates::default(),
            half_crash_per_million: 0,
            crash_primary: false,
            crash_stability_ticks: 300,
            restart_stability_ticks: 500,
            survivors_min,
        }
    }

    /// A cheap precheck for [`Self::decide`]: `false` means that no replica crashes or restarts in
    /// tick `now`. That is the common case, and it saves gathering each replica's full state. `up`
    /// says which replicas are running, in id order.
    pub(crate) fn may_decide(&self, seed: u64, now: u64, up: impl Iterator<Item = bool>) -> bool {
        let throw = TickTrials::new(seed, Purpose::Crash, now);
        let of_cluster = [
            (ClusterDraw::Restart, self.cluster.restart_per_million),
            (ClusterDraw::Crash, self.cluster.crash_per_million),
            (ClusterDraw::HalfCrash, self.half_crash_per_million),
        ];
        let each = |up| match up {
            true => self.each.crash_per_million,
            false => self.each.restart_per_million,
        };
        let mut replicas = (0..).zip(up);
        replicas.any(|(id, up)| throw.fires(id, each(up)))
            || of_cluster
                .into_iter()
                .any(|(draw, per_million)| throw.fires(draw as u64, per_million))
    }

    /// Draws the restarts and then the crashes of tick `now`. `replicas` must be in id order.
    #[must_use]
    pub(crate) fn decide(&self, seed: u64, now: u64, replicas: &[ReplicaView]) -> Vec<Decision> {
        let mut decisions = Vec::new();
        self.decide_restarts(seed, now, replicas, &mut decisions);
        let chances = [
            self.each.crash_per_million,
            self.cluster.crash_per_million,
            self.half_crash_per_million,
        ];
        if chances != [0; 3] {
            self.decide_crashes(seed, now, replicas, &mut decisions);
        }
        decisions
    }

    fn decide_restarts(
        &self,
        seed: u64,
        now: u64,
        replicas: &[ReplicaView],
        decisions: &mut Vec<Decision>,
    ) {
        let down = with_ids(replicas).filter(|(_, view)| !view.up);
        let stable = down.filter(|(_, view)| view.is_stable(now, self.crash_stability_ticks));
        let mut candidates: Vec<ReplicaId> = stable.map(|(id, _)| id).collect();
        if self.each.restart_per_million > 0 {
            candidates.retain(|&id| {
                let is_hit = draw_for_replica(seed, now, id, self.each.restart_per_million);
                if is_hit {
                    decisions.push(Decision::Restart(id));
                }
                !is_hit
            });
        }
        let hit = draw_for_cluster(
            seed,
            now,
            ClusterDraw::Restart,
            self.cluster.restart_per_million,
        );
        decisions.extend(
            hit.and_then(|mut rng| pick(&candidates, &mut rng))
                .map(Decision::Restart),
        );
    }

    fn decide_crashes(
        &self,
        seed: u64,
        now: u64,
        replicas: &[ReplicaView],
        decisions: &mut Vec<Decision>,
    ) {
        let mut voters = replicas.iter().filter(|view| view.votes()).count();
        let may_crash = |view: &ReplicaView, voters: usize| {
            let survivors = voters - usize::from(view.votes());
            let is_spared = view.is_primary && !self.crash_primary;
            view.up
                && !is_spared
                && survivors >= usize::from(self.survivors_min)
                && view.is_stable(now, self.restart_stability_ticks)
        };
        let mut candidates = Vec::new();
        for (id, view) in with_ids(replicas) {
            if self.each.crash_per_million > 0
                && may_crash(view, voters)
                && draw_for_replica(seed, now, id, self.each.crash_per_million)
            {
                voters -= usize::from(view.votes());
                decisions.push(Decision::Crash(id));
            } else {
                candidates.push((id, view));
            }
        }
        if let Some(mut rng) = draw_for_cluster(
            seed,
            now,
            ClusterDraw::HalfCrash,
            self.half_crash_per_million,
        ) {
            candidates.retain(|(id, view)| {
                let is_hit = rng.below(2) == 0 && may_crash(view, voters);
                if is_hit {
                    voters -= usize::from(view.votes());
                    decisions.push(Decision::Crash(*id));
                }
                !is_hit
            });
        }
        let Some(mut rng) = draw_for_cluster(
            seed,
            now,
            ClusterDraw::Crash,
            self.cluster.crash_per_million,
        ) else {
            return;
        };
        // If a replica never crashed, its minimum uptime counts from the start of the run.
        let is_warm = now >= u64::from(self.restart_stability_ticks);
        candidates
            .retain(|(_, view)| may_crash(view, voters) && (is_warm || view.since_tick.is_some()));
        let candidates: Vec<ReplicaId> = candidates.into_iter().map(|(id, _)| id).collect();
        decisions.extend(pick(&candidates, &mut rng).map(Decision::Crash));
    }
}

impl ReplicaView {
    fn votes(&self) -> bool {
        self.up && self.can_vote
    }

    fn is_stable(&self, now: u64, window_ticks: u32) -> bool {
        let since = self.since_tick;
        since.is_none_or(|tick| now >= tick + u64::from(window_ticks))
    }
}

fn with_ids(replicas: &[ReplicaView]) -> impl Iterator<Item = (ReplicaId, &ReplicaView)> {
    (0..).map(ReplicaId).zip(replicas)
}

/// Draws a replica's crash or restart. They share a PRNG key, since only one is possible at a time.
fn draw_for_replica(seed: u64, now: u64, replica: ReplicaId, per_million: u32) -> bool {
    let key = [now, u64::from(replica.0)];
    Rng::keyed_if_fires(seed, Purpose::Crash, key, per_million).is_some()
}

/// Makes a cluster-wide draw. If the fault occurs, returns the PRNG for picking its victims.
fn draw_for_cluster(seed: u64, now: u64, draw: ClusterDraw, per_million: u32) -> Option<Rng> {
    Rng::keyed_if_fires(seed, Purpose::Crash, [now, draw as u64], per_million)
}

fn pick(replicas: &[ReplicaId], rng: &mut Rng) -> Option<ReplicaId> {
    let count = u32::try_from(replicas.len()).unwrap_or(u32::MAX);
    (count > 0).then(|| replicas[rng.below(count) as usize])
}

#[cfg(test)]
mod tests {
    use super::*;

    const CERTAIN: CrashRates = CrashRates {
        crash_per_million: 1_000_000,
        restart_per_million: 1_000_000,
    };

    fn always_per_replica() -> NemesisOptions {
        NemesisOptions {
            each: CERTAIN,
            ..NemesisOptions::none(2)
        }
    }

    fn always_per_cluster() -> NemesisOptions {
        NemesisOptions {
            cluster: CERTAIN,
            ..NemesisOptions::none(2)
        }
    }

    fn up() -> ReplicaView {
        ReplicaView {
            up: true,
            can_vote: true,
            is_primary: false,
            since_tick: None,
        }
    }

    fn down(since: u64) -> ReplicaView {
        ReplicaView {
            up: false,
            can_vote: false,
            is_primary: false,
            since_tick: Some(since),
        }
    }

    #[test]
    fn survivors_able_to_vote_never_fall_below_the_minimum() {
        let recovering = ReplicaView {
            can_vote: false,
            ..up()
        };
        let decide = |replicas: &[ReplicaView]| always_per_replica().decide(1, 9, replicas);
        let first = vec![Decision::Crash(ReplicaId(0))];
        assert_eq!(decide(&[up(), up(), up()]), first);
        assert_eq!(
            decide(&[up(), up(), recovering]),
            [Decision::Crash(ReplicaId(2))]
        );
        assert_eq!(decide(&[up(), up(), down(0)]), []);
        assert_eq!(decide(&[up(); 5]).len(), 3);
    }

    #[test]
    fn primary_crashes_only_if_enabled() {
        let primary = ReplicaView {
            is_primary: true,
            ..up()
        };
        let replicas = [primary, up(), up()];
        let decided = always_per_replica().decide(1, 9, &replicas);
        assert_eq!(decided, [Decision::Crash(ReplicaId(1))]);
        let enabled = NemesisOptions {
            crash_primary: true,
            ..always_per_replica()
        };
        let decided = enabled.decide(1, 9, &replicas);
        assert_eq!(decided, [Decision::Crash(ReplicaId(0))]);
    }

    #[test]
    fn minimum_uptime_and_downtime_apply_and_restarts_precede_crashes() {
        let restarted = ReplicaView {
            since_tick: Some(100),
            ..up()
        };
        let replicas = [restarted, up(), up(), down(300)];
        let decide = |now| always_per_replica().decide(1, now, &replicas);
        assert_eq!(decide(599), [Decision::Crash(ReplicaId(1))]);
        assert_eq!(
            decide(600),
            [
                Decision::Restart(ReplicaId(3)),
                Decision::Crash(ReplicaId(0))
            ]
        );
    }

    #[test]
    fn crashes_match_their_rate_and_are_independent_per_replica() {
        let options = NemesisOptions {
            each: CrashRates {
                crash_per_million: 100_000,
                restart_per_million: 0,
            },
            ..NemesisOptions::none(0)
        };
        let mut crashes = [0; 3];
        for now in 0..5_000 {
            for decision in options.decide(1, now, &[up(); 3]) {
                match decision {
                    Decision::Crash(replica) => crashes[usize::from(replica.0)] += 1,
                    Decision::Restart(_) => panic!("none is down"),
                }
            }
            let alone = options.decide(1, now, &[up()]);
            let both = options.decide(1, now, &[up(); 2]);
            assert!(both.starts_with(&alone), "R0's draws do not depend on R1");
        }
        assert!(
            crashes.iter().all(|count| (420..580).contains(count)),
            "{crashes:?}"
        );
    }

    #[test]
    fn zero_rates_cause_no_crash_or_restart() {
        let replicas = [up(), up(), up(), down(0)];
        let decided = (0..1_000).map(|now| NemesisOptions::none(0).decide(1, now, &replicas));
        assert_eq!(decided.map(|decisions| decisions.len()).sum::<usize>(), 0);
    }

    #[test]
    fn cluster_wide_crash_picks_one_victim_uniformly() {
        let mut victims = [0; 5];
        for now in 500..1_500 {
            let decided = always_per_cluster().decide(1, now, &[up(); 5]);
            let [Decision::Crash(victim)] = decided[..] else {
                panic!("{decided:?}");
            };
            victims[usize::from(victim.0)] += 1;
        }
        assert!(
            victims.iter().all(|count| (150..250).contains(count)),
            "{victims:?}"
        );
    }

    #[test]
    fn cluster_wide_crash_rate_is_independent_of_cluster_size() {
        let options = NemesisOptions {
            cluster: CrashRates {
                crash_per_million: 10_000,
                restart_per_million: 0,
            },
            ..NemesisOptions::none(0)
        };
        let crashes = |count: usize| -> usize {
            let ticks = 500..100_500;
            let decided = ticks.map(|now| options.decide(1, now, &vec![up(); count]).len());
            decided.sum()
        };
        assert!((900..1_100).contains(&crashes(3)), "{}", crashes(3));
        assert_eq!(crashes(3), crashes(9));
    }

    #[test]
    fn cluster_wide_crash_respects_uptime_survivors_and_the_primary() {
        let primary = ReplicaView {
            is_primary: true,
            ..up()
        };
        let decide = |now, replicas: &[ReplicaView]| always_per_cluster().decide(1, now, replicas);
        assert_eq!(
            decide(499, &[up(); 3]),
            [],
            "uptime counts from the start of the run"
        );
        assert_eq!(
            decide(500, &[primary, primary, up()]),
            [Decision::Crash(ReplicaId(2))]
        );
        assert_eq!(decide(500, &[up(), up(), down(300)]), []);
        let restart = Decision::Restart(ReplicaId(2));
        assert_eq!(decide(600, &[up(), up(), down(300)]), [restart]);
        let young = ReplicaView {
            since_tick: Some(600),
            ..up()
        };
        assert_eq!(decide(1_099, &[primary, primary, young]), []);
        assert_eq!(decide(1_100, &[primary, primary, young]).len(), 1);
    }

    #[test]
    fn mass_crash_picks_a_uniform_subset_and_leaves_enough_survivors() {
        let options = |survivors| NemesisOptions {
            half_crash_per_million: 1_000_000,
            ..NemesisOptions::none(survivors)
        };
        let mut subsets = std::collections::BTreeMap::new();
        for now in 0..800 {
            let decided = options(0).decide(1, now, &[up(); 3]);
            let names = decided.iter().map(|decision| match decision {
                Decision::Crash(replica) => replica.0,
                Decision::Restart(_) => panic!("none is down"),
            });
            let names: Vec<u8> = names.collect();
            *subsets.entry(names).or_insert(0) += 1;
            assert!(options(2).decide(1, now, &[up(); 3]).len() <= 1);
        }
        assert_eq!(subsets.len(), 8, "{subsets:?}");
        assert!(
            subsets.values().all(|count| (60..140).contains(count)),
            "{subsets:?}"
        );
    }

    #[test]
    fn precheck_never_misses_a_crash_or_restart() {
        let chances = CrashRates {
            crash_per_million: 20_000,
            restart_per_million: 30_000,
        };
        let replicas = [up(), up(), up(), down(0)];
        for (each, cluster) in [
            (chances, CrashRates::default()),
            (CrashRates::default(), chances),
            (chances, chances),
        ] {
            let options = NemesisOptions {
                each,
                cluster,
                ..NemesisOptions::none(2)
            };
            let mut decided = 0;
            for now in 500..5_000 {
                let decisions = options.decide(7, now, &replicas).len();
                let up = replicas.iter().map(|replica| replica.up);
                assert!(decisions == 0 || options.may_decide(7, now, up), "{now}");
                decided += decisions;
            }
            assert!(decided > 100, "{decided}");
        }
    }
}
