//! Draws random disk faults from the fault profile, as script actions. `damage` applies them.

use vsr::ids::{GroupId, Op, ReplicaId, Tick};
use vsr::journal::{self, Block, COPIES, Zone};

use crate::prng::{Purpose, Rng, TickTrials};
use crate::scenario::{Action, DiskFaults, GroupName, Verb, WalPart};
use crate::sim::cluster::Cluster;
use crate::sim::disk::Disk;
use crate::sim::disk::faults::ProposedFault;

/// The shortest and longest time for which a disk ignores fsync after a random fault.
const IGNORE_FSYNC_TICKS: (u32, u32) = (20, 200);
const SLOW_TICKS: (u32, u32) = (50, 500);
const HANG_TICKS: (u32, u32) = (50, 2_000);
const SLOW_FACTORS: (u32, u32) = (5, 50);
/// The shortest and longest time for which a disk stays full: long enough for the WAL to fill up.
const FULL_TICKS: (u32, u32) = (500, 5_000);

/// The tick at which each temporary random fault of one disk ends, if it is active.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct TemporaryFaults {
    ignore_fsync: Option<Tick>,
    slow: Option<Tick>,
    /// Whether the disk hangs until `slow`, and is not merely slow.
    hangs: bool,
    full: Option<Tick>,
}

impl TemporaryFaults {
    pub(super) fn end_ticks(&self) -> impl Iterator<Item = Tick> {
        [self.ignore_fsync, self.slow, self.full]
            .into_iter()
            .flatten()
    }

    /// Ends the faults whose time is over, and draws new faults for the whole disk.
    fn draw(
        &mut self,
        cluster: &Cluster,
        replica: ReplicaId,
        hang_per_million: u32,
    ) -> [Option<Verb>; 6] {
        let now = cluster.tick;
        let draw = |purpose| draw_fault(cluster, replica, purpose);
        let expires = |end: &mut Option<Tick>| end.take_if(|end| *end <= now).is_some();
        let end_after =
            |(min, max), mut rng: Rng| Some(Tick(now.0 + u64::from(rng.between(min, max))));

        let ignore_fsync = if expires(&mut self.ignore_fsync) {
            Some(Verb::Lie(replica, false))
        } else if self.ignore_fsync.is_none()
            && !cluster.run.faults.disk.atlas
            && let Some(rng) = draw(Purpose::IgnoreFsync)
        {
            self.ignore_fsync = end_after(IGNORE_FSYNC_TICKS, rng);
            Some(Verb::Lie(replica, true))
        } else {
            None
        };
        let slow = if expires(&mut self.slow) {
            Some(match self.hangs {
                true => Verb::Hang(replica, false),
                false => Verb::Slow(replica, 1),
            })
        } else if self.slow.is_none()
            && let Some(mut rng) = draw(Purpose::Slow)
        {
            let factor = rng.between(SLOW_FACTORS.0, SLOW_FACTORS.1);
            self.hangs = hang_per_million > 0 && rng.chance(hang_per_million);
            let (ticks, verb) = match self.hangs {
                true => (HANG_TICKS, Verb::Hang(replica, true)),
                false => (SLOW_TICKS, Verb::Slow(replica, factor)),
            };
            self.slow = end_after(ticks, rng);
            Some(verb)
        } else {
            None
        };
        let full = if expires(&mut self.full) {
            Some(Verb::Fill(replica, false))
        } else if self.full.is_none()
            && let Some(rng) = draw(Purpose::DiskFull)
        {
            self.full = end_after(FULL_TICKS, rng);
            Some(Verb::Fill(replica, true))
        } else {
            None
        };
        [
            ignore_fsync,
            slow,
            draw_if_down(cluster, replica, Purpose::Wipe).map(|_| Verb::Wipe(replica)),
            full,
            draw(Purpose::SyncFail).map(|_| Verb::FailSync(replica)),
            draw(Purpose::ReadFail).map(|_| Verb::FailRead(replica)),
        ]
    }
}

/// A fast check for whether [`draw`] can return anything in this tick. In most ticks it cannot.
pub(super) fn may_draw(cluster: &Cluster, active: &[TemporaryFaults]) -> bool {
    let faults = &cluster.run.faults.disk;
    let mut end_ticks = active.iter().flat_map(TemporaryFaults::end_ticks);
    let has_io_faults = faults.rot_per_million > 0 || faults.misdirect_per_million > 0;
    let is_drawn = |(purpose, per_million): (Purpose, u32)| {
        let draw = TickTrials::new(cluster.seeds.disk, purpose, cluster.tick.0);
        // Only the disk of a replica that is down is wiped or corrupted.
        let needs_down = matches!(
            purpose,
            Purpose::Wipe | Purpose::SnapshotRot | Purpose::SuperblockRot
        );
        let mut replicas = (0..)
            .zip(&cluster.nodes)
            .filter(|it| !(needs_down && it.1.up));
        replicas.any(|(replica, _)| draw.fires(replica, per_million))
    };
    end_ticks.any(|end| end <= cluster.tick)
        || has_io_faults
            && cluster
                .replica_ids()
                .any(|it| cluster.disk(it).has_proposed_faults())
        || rates(faults).iter().any(|&it| it.1 > 0 && is_drawn(it))
}

/// Draws this tick's faults for every disk.
#[inline(never)]
pub(super) fn draw(
    cluster: &Cluster,
    active: &mut [TemporaryFaults],
    hang_per_million: u32,
) -> Vec<Action> {
    let faults = &cluster.run.faults.disk;
    let mut actions = Vec::new();
    for (replica, active) in cluster.replica_ids().zip(active) {
        if faults.rot_per_million > 0 || faults.misdirect_per_million > 0 {
            let drawn = cluster.disk(replica).take_proposed_faults().into_iter();
            actions.extend(drawn.filter_map(|fault| action_of(cluster, replica, fault)));
        }
        let verbs = active.draw(cluster, replica, hang_per_million);
        actions.extend(verbs.into_iter().flatten().map(Action::of));
        actions.extend(draw_corruption(cluster, replica, Purpose::SnapshotRot));
        actions.extend(draw_corruption(cluster, replica, Purpose::SuperblockRot));
    }
    actions
}

/// Converts a fault that a disk drew during I/O to an action. Returns `None` for a deleted group.
fn action_of(cluster: &Cluster, replica: ReplicaId, fault: ProposedFault) -> Option<Action> {
    let (ProposedFault::Rot { address } | ProposedFault::Misdirect { address, .. }) = fault;
    let verb = verb_of(replica, cluster.disk(replica), fault)?;
    action_in(cluster, journal::group(address), verb)
}

/// Builds an action on `group`. The first topic partition is the default, and is left unnamed.
fn action_in(cluster: &Cluster, group: GroupId, verb: Verb) -> Option<Action> {
    let group = Some(cluster.group_name(group)?).filter(|&it| it != GroupName::Partition(0));
    Some(Action { verb, group })
}

/// Decides whether a fault hits the replica in this tick. If so, returns the PRNG for its details.
fn draw_fault(cluster: &Cluster, replica: ReplicaId, purpose: Purpose) -> Option<Rng> {
    let mut rates = rates(&cluster.run.faults.disk).into_iter();
    let (_, per_million) = rates.find(|&(of, _)| of == purpose)?;
    let key = [cluster.tick.0, u64::from(replica.0)];
    Rng::keyed_if_fires(cluster.seeds.disk, purpose, key, per_million)
}

fn draw_if_down(cluster: &Cluster, replica: ReplicaId, purpose: Purpose) -> Option<Rng> {
    if cluster.node(replica).up {
        return None;
    }
    draw_fault(cluster, replica, purpose)
}

/// Draws snapshot or superblock corruption in a random group of a crashed replica. Both are read
/// only at boot, so a running replica would usually overwrite the corruption without noticing it.
fn draw_corruption(cluster: &Cluster, replica: ReplicaId, purpose: Purpose) -> Option<Action> {
    let mut rng = draw_if_down(cluster, replica, purpose)?;
    let index = rng.below(u32::try_from(cluster.groups.len()).ok()?);
    let verb = match purpose {
        Purpose::SnapshotRot => Verb::CorruptSnapshot(replica),
        _ => Verb::CorruptSuperblock(replica, u8::try_from(rng.below(COPIES)).ok()?),
    };
    action_in(cluster, *cluster.groups.get(index as usize)?, verb)
}

/// The faults drawn for each disk in every tick, with their rates in ppm. No others are drawn.
fn rates(faults: &DiskFaults) -> [(Purpose, u32); 8] {
    [
        (Purpose::IgnoreFsync, faults.lie_per_million),
        (Purpose::Slow, faults.slow_per_million),
        (Purpose::DiskFull, faults.full_per_million),
        (Purpose::Wipe, faults.wipe_per_million),
        (Purpose::SyncFail, faults.sync_fail_per_million),
        (Purpose::ReadFail, faults.read_fail_per_million),
        (Purpose::SnapshotRot, faults.snapshot_rot_per_million),
        (Purpose::SuperblockRot, faults.superblock_rot_per_million),
    ]
}

/// The script action for a random fault. Snapshots and superblocks have their own rates.
fn verb_of(replica: ReplicaId, disk: &Disk<Block>, fault: ProposedFault) -> Option<Verb> {
    match fault {
        ProposedFault::Rot { address } => match disk.durable(address).block()? {
            Block::Prepare(prepare) => {
                Some(Verb::Corrupt(replica, prepare.header.op, WalPart::Prepare))
            }
            Block::Header(header) => Some(Verb::Corrupt(replica, header.op, WalPart::Header)),
            Block::Superblock(_) | Block::Snapshot(_) => None,
        },
        // The prepare is the misdirected write. It becomes visible once its header is written.
        ProposedFault::Misdirect { address, mut rng } => {
            let op = disk.durable(address).block()?.header()?.op;
            let zone = journal::zone(journal::group(address), Zone::Prepares);
            let targets: Vec<Op> = disk
                .scan(zone)
                .into_iter()
                .filter_map(|(_, sector)| sector.block()?.op())
                .filter(|&other| other != op)
                .collect();
            let count = u32::try_from(targets.len()).ok().filter(|&n| n > 0)?;
            let to = *targets.get(usize::try_from(rng.below(count)).ok()?)?;
            Some(Verb::Misdirect(replica, op, to))
        }
    }
}
