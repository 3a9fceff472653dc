//! The ways to crash at one point, and the script verbs of each.

use serde::Serialize;
use vsr::ids::{ReplicaId, Tick};

use super::count;
use crate::prng::{Seeds, Stream};
use crate::scenario::Verb;
use crate::scenario::duration::time_text;
use crate::scenario::fault::FaultKind;
use crate::sim::Simulator;
use crate::sim::disk::page_cache::Unsynced;

/// The most subsets of the unsynced writes that are written back at one point. Four writes have
/// this many, apart from the empty one.
const SUBSETS_MAX: usize = 15;

/// The most reseeds that are tried to find them. This many miss a subset of four writes less than
/// once in 10^12 points.
const RESEEDS_MAX: u32 = 512;

/// How replicas crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum CrashKind {
    /// The run without a crash.
    None,
    /// The process is killed, and the page cache survives.
    Kill,
    /// The unsynced writes that were not written back are lost.
    PowerCut,
    /// The unsynced writes that were not written back are torn.
    TornPowerCut,
}

/// A replica that can crash at a point.
#[derive(Debug)]
pub(super) struct Victim {
    pub(super) replica: ReplicaId,
    /// False if the run has killed it, which leaves a page cache for a power cut to lose.
    is_up: bool,
    /// Whether the run has armed a fault that would change the power cut.
    is_armed: bool,
    unsynced: Unsynced,
}

impl Victim {
    pub(super) fn of(simulator: &Simulator, replica: ReplicaId) -> Option<Self> {
        let node = &simulator.nodes()[usize::from(replica.0)];
        let disk = simulator.world().disk(replica);
        (node.up || node.is_killed()).then(|| Self {
            replica,
            is_up: node.up,
            is_armed: disk.tears_on_crash() || disk.faults().contains(FaultKind::PartialWriteback),
            unsynced: disk.unsynced_changes(),
        })
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Way {
    pub(super) kind: CrashKind,
    pub(super) unsynced: u32,
    pub(super) written_back: u32,
    /// The reseed of the disks that makes a partial writeback keep the chosen subset.
    reseed: Option<u32>,
}

/// A kill, and a power cut with each subset written back, which loses or tears the other writes.
pub(super) fn all(victims: &[Victim], seed: u64) -> Vec<Way> {
    let unsynced = count(victims.iter().map(|it| it.unsynced.count()).sum());
    let way = |kind, (reseed, written_back)| Way {
        kind,
        unsynced,
        written_back,
        reseed,
    };
    let no_writeback = (None, 0);
    let mut ways = vec![way(CrashKind::Kill, no_writeback)];
    let writebacks = writebacks(victims, unsynced, seed).into_iter();
    for writeback in std::iter::once(no_writeback).chain(writebacks) {
        ways.push(way(CrashKind::PowerCut, writeback));
        if writeback.1 < unsynced {
            ways.push(way(CrashKind::TornPowerCut, writeback));
        }
    }
    ways
}

/// Finds reseeds that write back different, non-empty subsets. Returns each with its subset's size.
fn writebacks(victims: &[Victim], unsynced: u32, seed: u64) -> Vec<(Option<u32>, u32)> {
    let wanted = (2_usize.saturating_pow(unsynced) - 1).min(SUBSETS_MAX);
    let seeds = Seeds::derive(seed);
    let mut subsets: Vec<Vec<bool>> = Vec::new();
    let distinct = (1..=RESEEDS_MAX).filter_map(|reseed| {
        let seed = seeds.reseeded(reseed).disk;
        let subset = Vec::from_iter(victims.iter().flat_map(|it| it.unsynced.kept_with(seed)));
        let size = count(subset.iter().filter(|&&is_kept| is_kept).count());
        (size > 0 && !subsets.contains(&subset)).then(|| {
            subsets.push(subset);
            (Some(reseed), size)
        })
    });
    distinct.take(wanted).collect()
}

impl Way {
    pub(super) const NO_CRASH: Self = Self {
        kind: CrashKind::None,
        unsynced: 0,
        written_back: 0,
        reseed: None,
    };

    pub(super) fn affected(self, victims: &[Victim]) -> impl Iterator<Item = &Victim> {
        let victims = victims.iter();
        victims.filter(move |it| it.is_up || self.kind != CrashKind::Kill)
    }

    pub(super) fn verbs(self, victims: &[Victim]) -> Vec<Verb> {
        let mut verbs = Vec::from_iter(self.reseed.map(|it| Verb::Reseed(it, Stream::Disk)));
        for victim in self.affected(victims) {
            let (replica, is_dirty) = (victim.replica, victim.unsynced.count() > 0);
            if self.kind == CrashKind::Kill {
                verbs.push(Verb::Kill(replica));
                continue;
            }
            if victim.is_armed {
                verbs.push(Verb::Disarm(replica));
            }
            if is_dirty && self.reseed.is_some() {
                verbs.push(Verb::PartialWriteback(replica));
            }
            if is_dirty && self.kind == CrashKind::TornPowerCut {
                verbs.push(Verb::Tear(replica));
            }
            verbs.push(Verb::Crash(replica));
        }
        verbs
    }

    pub(super) fn describe(self, victims: &[Victim], tick: u32, place: &str) -> String {
        let (crash, fate) = match self.kind {
            CrashKind::None => return "the run without a crash".to_owned(),
            CrashKind::Kill => ("kill", None),
            CrashKind::PowerCut => ("power cut", Some("lost")),
            CrashKind::TornPowerCut => ("power cut", Some("torn")),
        };
        let names = Vec::from_iter(self.affected(victims).map(|it| format!("R{}", it.replica)));
        let time = time_text(Tick(tick.into()));
        let mut text = format!("{crash} of {} at {time}, {place}", names.join(", "));
        if let Some(fate) = fate.filter(|_| self.unsynced > 0) {
            let (kept, others) = (self.written_back, self.unsynced - self.written_back);
            text += &format!("; unsynced writes: {kept} written back, {others} {fate}");
        }
        text
    }
}
