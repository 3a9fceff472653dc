//! Draws random disk faults from the fault profile, expressed as script actions. `damage` applies them.

use crate::ids::{GroupId, Op, ReplicaId, Tick};
use crate::journal::{self, Block, COPIES, Zone};
use crate::prng::{Purpose, Rng, Throw};
use crate::scenario::{Action, DiskFaults, GroupName, Part, Verb};
use crate::sim::disk::Disk;
use crate::sim::disk::faults::{DiskDice, Whim};
use crate::sim::simulator::Simulator;

/// How long a disk lies, is slow or full when nobody asked for it, and how slow it is.
const LIE_TICKS: (u32, u32) = (20, 200);
const SLOW_TICKS: (u32, u32) = (50, 500);
const SLOW_FACTORS: (u32, u32) = (5, 50);
/// Long enough for rings to fill up.
const FULL_TICKS: (u32, u32) = (500, 5_000);

/// Troubles of a disk that the dice began, and will end.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::sim) struct DiskTroubles {
    lie: Spell,
    slowness: Spell,
    fullness: Spell,
}

/// Until when a trouble lasts, where it does.
#[derive(Clone, Copy, Debug, Default)]
struct Spell(Option<Tick>);

impl Spell {
    fn drawn(now: Tick, (low, high): (u32, u32), rng: &mut Rng) -> Self {
        Self(Some(Tick(now.0 + u64::from(rng.between(low, high)))))
    }

    /// Whether it is over now, for the first time.
    fn ends(&mut self, now: Tick) -> bool {
        self.0.take_if(|until| *until <= now).is_some()
    }

    fn lasts(self) -> bool {
        self.0.is_some()
    }
}

impl DiskTroubles {
    /// Whether one of them is over now.
    fn end(&self, now: Tick) -> bool {
        let mut spells = [self.lie, self.slowness, self.fullness].into_iter();
        spells.any(|spell| spell.0.is_some_and(|until| until <= now))
    }

    fn last(&self) -> bool {
        self.lie.lasts() || self.slowness.lasts() || self.fullness.lasts()
    }
}

impl Simulator {
    /// Hands the dice of the run to the disks.
    pub(in crate::sim) fn set_disk_dice(&self) {
        let faults = &self.run.faults.disk;
        let dice = DiskDice {
            tear_per_million: faults.tear_per_million,
            rot_per_million: faults.rot_per_million,
            misdirect_per_million: faults.misdirect_per_million,
        };
        for replica in self.replica_ids() {
            self.world.disk(replica).set_dice(dice);
        }
    }

    /// Whether disks do nothing on their own, nor end what they began.
    pub(in crate::sim) fn do_disks_rest(&self) -> bool {
        let mut places = self.places.iter();
        self.run.faults.disk.are_none() && !places.any(|place| place.troubles.last())
    }

    /// Whether any disk may do anything in this tick: mostly none does, and to ask them one by one costs more.
    pub(in crate::sim) fn may_disks_act(&self, faults: &DiskFaults) -> bool {
        let may_have_whims = faults.rot_per_million > 0 || faults.misdirect_per_million > 0;
        let strikes = |(purpose, per_million): (Purpose, u32)| {
            let throw = Throw::of(self.seeds.disk, purpose, self.tick.0);
            let mut replicas = 0..u64::from(self.run.cluster.replicas);
            per_million > 0 && replicas.any(|replica| throw.strikes(replica, per_million))
        };
        self.places.iter().any(|it| it.troubles.end(self.tick))
            || may_have_whims && self.replica_ids().any(|it| self.world.disk(it).has_whims())
            || dice(faults).into_iter().any(strikes)
    }

    /// What disks do in this tick on their own.
    pub(in crate::sim) fn roll_disks(&mut self) -> Vec<Action> {
        let faults = self.run.faults.disk;
        if self.do_disks_rest() || !self.may_disks_act(&faults) {
            return Vec::new();
        }
        self.ask_disks(&faults)
    }

    /// The same, from every disk.
    #[inline(never)]
    pub(in crate::sim) fn ask_disks(&mut self, faults: &DiskFaults) -> Vec<Action> {
        let mut actions = Vec::new();
        for replica in self.replica_ids() {
            if faults.rot_per_million > 0 || faults.misdirect_per_million > 0 {
                let whims = self.world.disk(replica).take_whims().into_iter();
                actions.extend(whims.filter_map(|whim| self.action_of(replica, whim)));
            }
            let verbs = [
                self.roll_lie(replica, faults),
                self.roll_slow(replica, faults),
                self.roll_wipe(replica, faults),
                self.roll_full(replica, faults),
                self.roll_failed_sync(replica, faults),
                self.roll_failed_read(replica, faults),
            ];
            actions.extend(verbs.into_iter().flatten().map(Action::of));
            actions.extend(self.roll_snapshot_rot(replica, faults));
            actions.extend(self.roll_superblock_rot(replica, faults));
        }
        actions
    }

    /// What dice want, as the action that does it; nothing where the group is gone. The first
    /// partition needs no name.
    fn action_of(&self, replica: ReplicaId, whim: Whim) -> Option<Action> {
        let group = match whim {
            Whim::Rot { address } | Whim::Misdirect { address, .. } => journal::group(address),
        };
        self.action_in(group, verb_of(replica, self.world.disk(replica), whim)?)
    }

    fn action_in(&self, group: GroupId, verb: Verb) -> Option<Action> {
        let name = self.name_of(group)?;
        let is_first = name == GroupName::Partition(0);
        Some(Action {
            verb,
            group: (!is_first).then_some(name),
        })
    }

    /// The dice of one kind in this tick, for one replica: the stream they fell from, where they struck.
    fn strike(&self, replica: ReplicaId, purpose: Purpose, faults: &DiskFaults) -> Option<Rng> {
        let mut dice = dice(faults).into_iter();
        let (_, per_million) = dice.find(|&(of, _)| of == purpose)?;
        let key = [self.tick.0, u64::from(replica.0)];
        Rng::strike(self.seeds.disk, purpose, key, per_million)
    }

    fn troubles(&mut self, replica: ReplicaId) -> &mut DiskTroubles {
        &mut self.places[usize::from(replica.0)].troubles
    }

    fn roll_lie(&mut self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        let now = self.tick;
        let lie = &mut self.troubles(replica).lie;
        if lie.ends(now) {
            return Some(Verb::Lie(replica, false));
        }
        if lie.lasts() || faults.atlas {
            return None;
        }
        let mut rng = self.strike(replica, Purpose::Lie, faults)?;
        self.troubles(replica).lie = Spell::drawn(now, LIE_TICKS, &mut rng);
        Some(Verb::Lie(replica, true))
    }

    fn roll_slow(&mut self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        let now = self.tick;
        let slowness = &mut self.troubles(replica).slowness;
        if slowness.ends(now) {
            return Some(Verb::Slow(replica, 1));
        }
        if slowness.lasts() {
            return None;
        }
        let mut rng = self.strike(replica, Purpose::Slow, faults)?;
        let factor = rng.between(SLOW_FACTORS.0, SLOW_FACTORS.1);
        self.troubles(replica).slowness = Spell::drawn(now, SLOW_TICKS, &mut rng);
        Some(Verb::Slow(replica, factor))
    }

    fn roll_full(&mut self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        let now = self.tick;
        let fullness = &mut self.troubles(replica).fullness;
        if fullness.ends(now) {
            return Some(Verb::Fill(replica, false));
        }
        if fullness.lasts() {
            return None;
        }
        let mut rng = self.strike(replica, Purpose::DiskFull, faults)?;
        self.troubles(replica).fullness = Spell::drawn(now, FULL_TICKS, &mut rng);
        Some(Verb::Fill(replica, true))
    }

    fn roll_wipe(&self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        if self.places[usize::from(replica.0)].up {
            return None;
        }
        self.strike(replica, Purpose::Wipe, faults)?;
        Some(Verb::Wipe(replica))
    }

    fn roll_snapshot_rot(&self, replica: ReplicaId, faults: &DiskFaults) -> Option<Action> {
        let (group, _) = self.strike_while_down(replica, Purpose::SnapshotRot, faults)?;
        self.action_in(group, Verb::CorruptSnapshot(replica))
    }

    fn roll_superblock_rot(&self, replica: ReplicaId, faults: &DiskFaults) -> Option<Action> {
        let (group, mut rng) = self.strike_while_down(replica, Purpose::SuperblockRot, faults)?;
        let copy = u8::try_from(rng.below(COPIES)).ok()?;
        self.action_in(group, Verb::CorruptSuperblock(replica, copy))
    }

    /// Draws a fault in a random group of a crashed replica. Snapshots and superblocks are read only at boot, so
    /// a running replica would usually overwrite the corruption without noticing it.
    fn strike_while_down(
        &self,
        replica: ReplicaId,
        purpose: Purpose,
        faults: &DiskFaults,
    ) -> Option<(GroupId, Rng)> {
        if self.places[usize::from(replica.0)].up {
            return None;
        }
        let mut rng = self.strike(replica, purpose, faults)?;
        let index = rng.below(u32::try_from(self.groups.len()).ok()?);
        Some((*self.groups.get(index as usize)?, rng))
    }

    fn roll_failed_sync(&self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        self.strike(replica, Purpose::SyncFail, faults)?;
        Some(Verb::FailSync(replica))
    }

    fn roll_failed_read(&self, replica: ReplicaId, faults: &DiskFaults) -> Option<Verb> {
        self.strike(replica, Purpose::ReadFail, faults)?;
        Some(Verb::FailRead(replica))
    }

    /// The end phase: dice rest, and the disks of the core are honest, quick and roomy again, and fail
    /// nothing. What is damaged stays damaged.
    pub(in crate::sim) fn calm_disks(&mut self, core: &[ReplicaId]) {
        let atlas = self.run.faults.disk.atlas;
        self.run.faults.disk = DiskFaults {
            atlas,
            ..DiskFaults::default()
        };
        for place in &mut self.places {
            place.troubles = DiskTroubles::default();
        }
        for &replica in core {
            let disk = self.world.disk(replica);
            disk.set_lying(false);
            disk.set_slow_factor(1);
            disk.set_full(false);
            disk.set_sync_failing(false);
            disk.set_read_failing(false);
        }
    }
}

/// The dice that fall for each disk in every tick, and how often each strikes. One that is not here never does.
fn dice(faults: &DiskFaults) -> [(Purpose, u32); 8] {
    [
        (Purpose::Lie, faults.lie_per_million),
        (Purpose::Slow, faults.slow_per_million),
        (Purpose::DiskFull, faults.full_per_million),
        (Purpose::Wipe, faults.wipe_per_million),
        (Purpose::SyncFail, faults.sync_fail_per_million),
        (Purpose::ReadFail, faults.read_fail_per_million),
        (Purpose::SnapshotRot, faults.snapshot_rot_per_million),
        (Purpose::SuperblockRot, faults.superblock_rot_per_million),
    ]
}

/// The verb that applies a randomly drawn fault. Snapshots and superblocks have their own rates.
fn verb_of(replica: ReplicaId, disk: &Disk<Block>, whim: Whim) -> Option<Verb> {
    match whim {
        Whim::Rot { address } => match disk.durable(address).block()? {
            Block::Prepare(prepare) => {
                Some(Verb::Corrupt(replica, prepare.header.op, Part::Prepare))
            }
            Block::Header(header) => Some(Verb::Corrupt(replica, header.op, Part::Header)),
            Block::Superblock(_) | Block::Snapshot(_) => None,
        },
        // It is the prepare that went astray, and shows once the header is written, too.
        Whim::Misdirect { address, mut rng } => {
            let op = disk.durable(address).block()?.header()?.op;
            let ring = journal::zone(journal::group(address), Zone::Prepares);
            let targets: Vec<Op> = disk
                .scan(ring)
                .into_iter()
                .filter_map(|(_, sector)| sector.block()?.op())
                .filter(|&other| other != op)
                .collect();
            let count = u32::try_from(targets.len())
                .ok()
                .filter(|&count| count > 0)?;
            let to = *targets.get(usize::try_from(rng.below(count)).ok()?)?;
            Some(Verb::Misdirect(replica, op, to))
        }
    }
}
