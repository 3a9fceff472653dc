//! The `chaos` profile: one fault that lasts long enough to matter, then time to recover, then the next.

use vsr::ReplicaSet;
use vsr::ids::{ClientId, Process, ReplicaId, Tick};

use super::atlas::has_voters_without;
use crate::prng::{Purpose, Rng};
use crate::process_set::ProcessSet;
use crate::scenario::{Links, Profile, Verb};
use crate::sim::cluster::Cluster;

#[derive(Clone, Copy)]
enum Kind {
    Crash,
    Partition,
    Clog,
}

/// Each fault, and whether it is aimed at the primary. A run begins with one half of this list, so that its first two faults
/// show a failover, a network partition and a recovery.
const FAULTS: [(Kind, bool); 6] = [
    (Kind::Crash, true),
    (Kind::Partition, false),
    (Kind::Clog, true),
    (Kind::Partition, true),
    (Kind::Crash, false),
    (Kind::Clog, false),
];
const HALF: u32 = 3;

const FIRST_FAULT_TICK: u64 = 60;
/// The range of a fault's length, not counting the time to detect a failed primary. A pause between faults has the same range.
const SHORTEST_TICKS: u32 = 120;
const LONGEST_TICKS: u32 = 220;
/// The share of later crashes and partitions that come with a clog.
const OVERLAP_PER_MILLION: u32 = 200_000;

#[derive(Default)]
pub(super) struct Chaos {
    next: Tick,
    undo: Option<(Tick, Verb)>,
    count: u32,
    /// The last fault's index in [`FAULTS`].
    last: u32,
}

impl Chaos {
    /// A fault that has begun still ends after a change of profile.
    #[inline]
    pub(super) fn is_idle(&self, cluster: &Cluster) -> bool {
        cluster.run.faults.profile != Profile::Chaos && self.undo.is_none()
    }

    #[inline(never)]
    pub(super) fn draw(&mut self, cluster: &Cluster, verbs: &mut Vec<Verb>) {
        let now = cluster.tick;
        match self.undo.take_if(|it| it.0 <= now) {
            Some((_, Verb::Restart(it))) if cluster.node(it).up => {}
            Some((_, verb)) => verbs.push(verb),
            None if now >= self.next && now.0 >= FIRST_FAULT_TICK => self.begin(cluster, verbs),
            None => {}
        }
    }

    /// Waits until the first topic partition has a primary.
    fn begin(&mut self, cluster: &Cluster, verbs: &mut Vec<Verb>) {
        let group = cluster.groups[usize::from(cluster.groups.len() > 1)];
        let members = cluster.voters(group).members;
        let views = members.iter().filter_map(|id| {
            let state = cluster.group(id, group)?;
            let replica = &state.borrow().replica;
            replica.leads().then_some((replica.view(), id))
        });
        let Some((_, primary)) = views.max() else {
            return;
        };
        let rng = &mut Rng::keyed(cluster.seeds.faults, Purpose::Chaos, [cluster.tick.0, 0]);
        self.last = match self.count {
            0 => HALF * rng.below(2),
            1..HALF => self.last + 1,
            _ => (self.last + rng.between(1, 2 * HALF - 1)) % (2 * HALF),
        };
        self.count += 1;
        let (kind, is_at_primary) = FAULTS[self.last as usize];
        let backups = members.without(ReplicaSet::one(primary));
        let victim = pick(backups, rng)
            .filter(|_| !is_at_primary)
            .unwrap_or(primary);
        let mut ticks = rng.between(SHORTEST_TICKS, LONGEST_TICKS);
        let clog = |to: ReplicaSet| {
            let client = ProcessSet::from_iter([Process::Client(ClientId(0))]);
            let to = if to.is_empty() { client } else { processes(to) };
            Verb::Clog(
                Links {
                    to,
                    ..Links::of_replica(primary)
                },
                ticks,
            )
        };
        let (fault, undo) = match kind {
            Kind::Crash if cluster.node(victim).up && has_voters_without(cluster, victim) => {
                (Verb::Crash(victim), Some(Verb::Restart(victim)))
            }
            Kind::Partition if !backups.is_empty() => {
                let mut side = ReplicaSet::one(victim);
                let tolerated = members
                    .len()
                    .saturating_sub(cluster.voters(group).quorums.for_progress());
                for _ in 0..rng.below(tolerated.max(1).into()) {
                    side = side.union(ReplicaSet::one(pick(backups, rng).unwrap_or(victim)));
                }
                let rest = ReplicaSet::first(cluster.run.cluster.replicas).without(side);
                let sides = Links {
                    from: processes(side),
                    to: processes(rest),
                };
                (Verb::Cut(sides), Some(Verb::Join(sides)))
            }
            _ if victim == primary => (clog(backups), None),
            _ => (clog(ReplicaSet::one(victim)), None),
        };
        verbs.push(fault);
        if undo.is_some() && victim == primary {
            ticks += cluster.run.knobs.heartbeat_wait_ticks;
        } else if undo.is_some() && self.count > HALF && rng.chance(OVERLAP_PER_MILLION) {
            verbs.push(clog(backups.without(ReplicaSet::one(victim))));
        }
        let end = Tick(cluster.tick.0 + u64::from(ticks));
        self.undo = undo.map(|verb| (end, verb));
        self.next = Tick(end.0 + u64::from(rng.between(SHORTEST_TICKS, LONGEST_TICKS)));
    }
}

fn pick(replicas: ReplicaSet, rng: &mut Rng) -> Option<ReplicaId> {
    replicas
        .iter()
        .nth(rng.below(replicas.len().max(1).into()) as usize)
}

fn processes(replicas: ReplicaSet) -> ProcessSet {
    replicas.iter().map(Process::Replica).collect()
}
