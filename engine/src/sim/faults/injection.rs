//! The fault injector: draws each tick's random faults, except those that the shrinker suppresses.

use std::collections::VecDeque;

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::ids::{ReplicaId, Tick};

use super::atlas::leaves_survivors;
use super::atlas::{allows_random_fault, nemesis_view};
use super::chaos::Chaos;
use super::kills;
use super::nemesis::{CrashRates, Decision, NemesisOptions, ReplicaView};
use super::random_damage::{self, TemporaryFaults};
use crate::process_set::ProcessSet;
use crate::regions::RegionDelays;
use crate::scenario::network::NetworkOptions;
use crate::scenario::{
    Action, ClockFaults, DiskFaults, PageCacheFaults, Profile, Run, Skew, TimedAction, Verb,
};
use crate::sim::cluster::Cluster;
use crate::sim::network::NetworkFault;
use crate::trace::{Actor, EventKind, SourcedAction};

/// How long a view change counts as recent: the time for a few packets and writes in sequence.
const RECENT_VIEW_CHANGE_TICKS: u64 = 20;

/// One delay in 20,000 exceeds this multiple of the mean.
const DELAY_TAIL_FACTOR: u32 = 10;

#[derive(Default)]
pub(crate) struct FaultInjector {
    /// The faults of this tick that are drawn but not yet injected.
    pending: VecDeque<Injection>,
    has_drawn: bool,
    /// How many story actions and random faults have come due in this tick, which is how `omit` names the last.
    pub(crate) number: u32,
    /// Whether each replica would be up, and since when, had its random crash not been omitted. The draws go by this, so that no
    /// other crash takes the omitted one's place.
    spared: VecMap<ReplicaId, (bool, Tick)>,
    /// If set, the only random faults that may be injected, by tick.
    mask: Option<VecMap<Tick, Vec<Action>>>,
    /// Indexed by replica.
    pub(super) disks: Vec<TemporaryFaults>,
    /// Fixed by the run's initial profile, because a `profile` action changes only the network.
    page_cache: PageCacheFaults,
    chaos: Chaos,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Injection {
    Network(NetworkFault),
    /// A disk fault, crash, restart or clock skew.
    Action(Action),
}

impl Injection {
    /// The script action with the same effect.
    fn action(&self) -> Option<Action> {
        match self {
            Self::Network(fault) => fault.verb().map(Action::of),
            Self::Action(action) => Some(*action),
        }
    }
}

impl FaultInjector {
    pub(crate) fn new(run: &Run) -> Self {
        Self {
            disks: vec![TemporaryFaults::default(); run.cluster.replicas.into()],
            page_cache: run.faults.profile.page_cache_faults(run.seed),
            ..Self::default()
        }
    }

    pub(crate) fn restrict_to(&mut self, kept: &[TimedAction]) {
        let mut mask = VecMap::<Tick, Vec<Action>>::new();
        for timed in kept {
            mask.entry(timed.tick).or_default().push(timed.action);
        }
        self.mask = Some(mask);
    }

    pub(crate) fn begin_tick(&mut self) {
        self.pending.clear();
        self.has_drawn = false;
        self.number = 0;
    }

    /// Numbers the next story action or random fault of this tick. Returns whether an `omit` leaves it out.
    pub(crate) fn is_next_omitted(&mut self, cluster: &Cluster) -> bool {
        self.number += 1;
        let acts = &cluster.run.acts;
        let rest = acts[acts.partition_point(|it| it.tick < cluster.tick)..].iter();
        rest.take_while(|it| it.tick == cluster.tick)
            .any(|it| it.action.verb == Verb::Omit(self.number))
    }

    /// Whether drawing can be skipped: all rates are zero and no temporary fault has yet to end.
    pub(crate) fn is_idle(&self, cluster: &Cluster) -> bool {
        cluster.network.are_random_faults_off()
            && self.are_disks_idle(cluster)
            && self.chaos.is_idle(cluster)
            && cluster.run.faults.has_no_crashes_or_restarts()
    }

    fn are_disks_idle(&self, cluster: &Cluster) -> bool {
        let mut end_ticks = self.disks.iter().flat_map(TemporaryFaults::end_ticks);
        cluster.run.faults.disk.is_disabled() && end_ticks.next().is_none()
    }

    /// Draws this tick's faults on the first call in the tick. Returns whether any are pending.
    pub(crate) fn draw(&mut self, cluster: &mut Cluster) -> bool {
        if !self.has_drawn {
            self.has_drawn = true;
            self.draw_all(cluster);
        }
        !self.pending.is_empty()
    }

    /// Draws network faults, disk faults, crashes and restarts, and clock skew, in that order. They
    /// are injected after the user's actions, which is where an equivalent script would put them.
    #[inline(never)]
    fn draw_all(&mut self, cluster: &mut Cluster) {
        let before = cluster.tick.0 - 1;
        cluster.network.end_clogs(before);
        let network = cluster.network.draw_faults(before);
        let disks = self.draw_disk_faults(cluster);
        let (mut crashes, clocks) = (self.draw_process_faults(cluster), draw_clock_skew(cluster));
        if !self.chaos.is_idle(cluster) {
            self.chaos.draw(cluster, &mut crashes);
        }
        if network.is_empty() && disks.is_empty() && crashes.is_empty() && clocks.is_empty() {
            return;
        }
        // A chain of iterators would copy each large item once per adapter.
        let injections = &mut self.pending;
        for fault in network {
            injections.push_back(Injection::Network(fault));
        }
        let mut push = |action| injections.push_back(Injection::Action(action));
        disks.into_iter().for_each(&mut push);
        crashes.into_iter().map(Action::of).for_each(&mut push);
        clocks.into_iter().map(Action::of).for_each(push);
        if let Some(mask) = &self.mask {
            let kept = mask.get(&cluster.tick).map_or(&[][..], Vec::as_slice);
            injections.retain(|injection| injection.action().is_some_and(|it| kept.contains(&it)));
        }
    }

    fn draw_process_faults(&self, cluster: &Cluster) -> Vec<Verb> {
        let mut verbs = Vec::new();
        if cluster.run.faults.has_no_crashes_or_restarts() {
            return verbs;
        }
        let mut decisions = draw_crashes(cluster, |replica| self.spared(cluster, replica));
        for replica in cluster.replica_ids() {
            if kills::is_stopped_again(cluster, self.page_cache, replica)
                && !decisions.contains(&Decision::Crash(replica))
            {
                decisions.insert(0, Decision::Crash(replica));
            }
        }
        for decision in decisions {
            match decision {
                Decision::Crash(it) => kills::draw_stop(cluster, self.page_cache, it, &mut verbs),
                Decision::Restart(it) => verbs.push(Verb::Restart(it)),
            }
        }
        verbs
    }

    fn spared(&self, cluster: &Cluster, replica: ReplicaId) -> Option<(bool, Tick)> {
        let spared = self.spared.get(&replica).copied();
        spared.filter(|it| it.1 > cluster.node(replica).since)
    }

    /// Returns whether it is the omitted crash of a replica, or the restart after it.
    fn spare(&mut self, cluster: &Cluster, verb: Verb, is_omitted: bool) -> bool {
        let is_down = |replica| self.spared(cluster, replica).is_some_and(|it| !it.0);
        let (replica, up) = match verb {
            Verb::Crash(it) | Verb::Kill(it) if is_omitted && cluster.node(it).up => (it, false),
            Verb::Restart(it) if is_down(it) => (it, true),
            _ => return false,
        };
        self.spared.insert(replica, (up, cluster.tick));
        true
    }

    fn draw_disk_faults(&mut self, cluster: &Cluster) -> Vec<Action> {
        if self.are_disks_idle(cluster) || !random_damage::may_draw(cluster, &self.disks) {
            return Vec::new();
        }
        random_damage::draw(cluster, &mut self.disks, self.page_cache.hang_per_million)
    }

    /// Takes the next pending fault that the cluster is expected to survive.
    pub(crate) fn take_next(&mut self, cluster: &Cluster) -> Option<Injection> {
        while let Some(mut injection) = self.pending.pop_front() {
            let is_omitted = self.is_next_omitted(cluster);
            let is_taken = match &mut injection {
                // An empty partition takes its place, so that the later ones keep their ticks.
                Injection::Network(NetworkFault::PartitionBegan(partition)) if is_omitted => {
                    partition.muted = ProcessSet::default();
                    true
                }
                Injection::Action(action) if self.spare(cluster, action.verb, is_omitted) => false,
                _ if is_omitted => false,
                Injection::Network(_) => true,
                Injection::Action(action) => allows_random_fault(cluster, *action),
            };
            if is_taken {
                return Some(injection);
            }
        }
        None
    }

    /// Sets the run's fault rates to zero. Temporary disk faults no longer end by themselves.
    pub(crate) fn stop(&mut self, cluster: &mut Cluster) {
        cluster.remember_random_faults();
        self.disks.fill(TemporaryFaults::default());
        self.chaos = Chaos::default();
        if cluster.run.faults.profile == Profile::Chaos {
            cluster.run.faults.profile = Profile::None;
        }
        // Delays are exponential, and no failure detector is stable unless their tail stays below its timeout.
        let knobs = &cluster.run.knobs;
        let silence = knobs
            .heartbeat_wait_ticks
            .saturating_sub(knobs.heartbeat_ticks);
        let healthy = NetworkOptions::none();
        let delay_mean_ticks = (silence / DELAY_TAIL_FACTOR).clamp(1, healthy.delay_mean_ticks);
        let faults = &mut cluster.run.faults;
        faults.disk = DiskFaults {
            atlas: faults.disk.atlas,
            ..DiskFaults::default()
        };
        faults.network = NetworkOptions {
            link_capacity: faults.network.link_capacity,
            ordered: faults.network.ordered,
            delay_mean_ticks,
            ..healthy
        };
        faults.crash_per_million = 0;
        faults.restart_per_million = 0;
        faults.cluster_crash_per_million = 0;
        faults.cluster_restart_per_million = 0;
        faults.view_change_crash_per_million = 0;
        cluster.run.regions.delays = RegionDelays::NONE;
    }
}

/// Draws clock skew once, in the first tick, as actions that can be scripted and shrunk.
fn draw_clock_skew(cluster: &Cluster) -> Vec<Verb> {
    let faults = cluster.run.faults.clock;
    if cluster.tick != Tick(1) || faults == ClockFaults::default() {
        return Vec::new();
    }
    let draw = |replica| (replica, faults.draw(cluster.seeds.clock, replica));
    let drawn = cluster.replica_ids().map(draw);
    drawn
        .filter(|&(_, skew)| skew != Skew::default())
        .map(|(replica, skew)| Verb::Skew(replica, skew))
        .collect()
}

fn draw_crashes(
    cluster: &Cluster,
    spared: impl Fn(ReplicaId) -> Option<(bool, Tick)>,
) -> Vec<Decision> {
    let faults = &cluster.run.faults;
    // The nemesis counts all machines alike, so with spares the survivors are counted here.
    let survivors = faults
        .min_survivors
        .unwrap_or(cluster.run.quorums().for_progress());
    let options = NemesisOptions {
        each: CrashRates {
            crash_per_million: faults.crash_per_million,
            restart_per_million: faults.restart_per_million,
        },
        cluster: CrashRates {
            crash_per_million: faults.cluster_crash_per_million,
            restart_per_million: faults.cluster_restart_per_million,
        },
        half_crash_per_million: if is_view_change_recent(cluster) {
            faults.view_change_crash_per_million
        } else {
            0
        },
        crash_primary: faults.crash_primary,
        crash_stability_ticks: faults.crash_stability_ticks,
        restart_stability_ticks: faults.restart_stability_ticks,
        ..NemesisOptions::none(if cluster.has_membership() {
            0
        } else {
            survivors
        })
    };
    let is_up = |replica| spared(replica).map_or(cluster.node(replica).up, |it| it.0);
    let up = cluster.replica_ids().map(is_up);
    if !options.may_decide(cluster.seeds.faults, cluster.tick.0, up) {
        return Vec::new();
    }
    let views = cluster.replica_ids().map(|replica| {
        let mut view = nemesis_view(cluster, replica);
        if let Some((up, since)) = spared(replica) {
            (view.up, view.since_tick) = (up, Some(since.0));
        }
        view
    });
    let views: Vec<ReplicaView> = views.collect();
    let mut decisions = options.decide(cluster.seeds.faults, cluster.tick.0, &views);
    if cluster.has_membership() {
        let voting = cluster
            .replica_ids()
            .zip(&views)
            .filter(|(_, it)| it.up && it.can_vote);
        let mut voting: ReplicaSet = voting.map(|(id, _)| id).collect();
        decisions.retain(|&decision| match decision {
            Decision::Crash(it) if !leaves_survivors(cluster, it, voting) => false,
            Decision::Crash(it) => {
                voting = voting.without(ReplicaSet::one(it));
                true
            }
            Decision::Restart(_) => true,
        });
    }
    decisions
}

/// Whether a view change is so recent that its messages or superblock writes may be in flight.
fn is_view_change_recent(cluster: &Cluster) -> bool {
    let last = cluster.record().view_moved;
    last.is_some_and(|last| cluster.tick.0 - last.0 <= RECENT_VIEW_CHANGE_TICKS)
}

/// Applies a random network fault, and records it as the equivalent action.
pub(crate) fn inject_network_fault(cluster: &mut Cluster, fault: &NetworkFault) {
    if let Some(verb) = fault.verb() {
        let (action, by) = (Action::of(verb), Actor::Nemesis);
        let timed = Box::new(SourcedAction { action, by });
        cluster.world.push(EventKind::Acted(timed));
    }
    cluster.network.apply_fault(cluster.tick.0 - 1, fault);
    cluster.world.count_step();
}
