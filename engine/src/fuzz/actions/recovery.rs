//! The `recovery` strategy: disk faults, power loss and state transfer on the smallest WAL.
//!
//! Recovery bugs need a write that is still queued or in flight when its slot is reused or the
//! power fails, or a replica that is about one WAL behind. At default sizes, both are rare.

use vsr::io::Durability;

use super::fault_mix::{Fault, FaultMix, Step};
use super::general::draw_faults;
use super::sampler::Sampler;
use super::view_change;
use crate::scenario::Run;

/// The failure scenario that a run's settings and faults are chosen to provoke.
#[derive(Clone, Copy)]
enum Aim {
    /// No particular scenario: a random subset of all faults.
    Any,
    /// Power fails while replicas overwrite truncated entries.
    TornOverwrite,
    /// Competing entries queue up for one slot of a slow disk.
    SlotContention,
    /// A restarted backup with gaps in its log gets an old StartView.
    StaleStartView,
    /// A replica boots from the page cache of a killed process, and then loses power.
    DirtyBoot,
}

impl Aim {
    fn for_seed(seed: u64) -> Self {
        let mut sampler = Sampler::for_aim(seed);
        let aim = sampler.one_of([
            Self::Any,
            Self::TornOverwrite,
            Self::SlotContention,
            Self::Any,
            Self::StaleStartView,
        ]);
        if sampler.percent(20) {
            Self::DirtyBoot
        } else {
            aim
        }
    }
}

pub(super) fn configure(run: &mut Run, sampler: &mut Sampler) {
    view_change::configure(run, sampler);
    run.workload.retention = sampler.one_of([32, 128]);
    run.knobs.journal_slots = 16;
    run.knobs.pipeline_max = sampler.one_of([1, 2, 2, 4, 5]);
    run.knobs.repair_chunk_max = sampler.one_of([1, 2, 8]);
    run.knobs.state_chunk_bytes = sampler.one_of([256, 4_096]);
    run.faults.disk.tear_per_million = sampler.one_of([500_000, 1_000_000]);
    if sampler.percent(15) {
        run.workload.durability = Durability::Replicated;
    }
    let (replicas, clients, retry_ticks) = match Aim::for_seed(run.seed) {
        Aim::Any | Aim::DirtyBoot => (run.cluster.replicas, 4, 15),
        // An early client retry would commit the op before two views can compete for it.
        Aim::TornOverwrite => (3, 8, 150),
        // Fewer replicas cannot change views without both the primary and the target.
        Aim::SlotContention => (5, 8, 150),
        Aim::StaleStartView => (3, 4, 15),
    };
    (run.cluster.replicas, run.cluster.clients) = (replicas, clients);
    run.workload.retry_ticks = retry_ticks;
}

pub(super) fn draw_mix(seed: u64, sampler: &mut Sampler) -> FaultMix {
    use Fault::*;
    use Step::{LongDelay, Reply, ShortDelay, ViewStarted};
    let (faults, steps): (_, &[Step]) = match Aim::for_seed(seed) {
        Aim::Any => {
            let mut faults = vec![(Load, sampler.one_of([30, 90])), (Outage, 20)];
            faults.extend(draw_faults(6, sampler).into_iter().map(|it| (it, 25)));
            (faults, &[ViewStarted, Reply, ShortDelay, LongDelay])
        }
        Aim::DirtyBoot => (
            vec![
                (Load, 70),
                (Kill, 60),
                (IsolatePrimary, 15),
                (sampler.one_of([Blackout, Outage, DamageTarget, Wipe]), 10),
            ],
            &[ViewStarted, Reply, LongDelay],
        ),
        Aim::TornOverwrite => (vec![(PowerLoss, 30), (IsolatePrimary, 100)], &[ViewStarted]),
        Aim::SlotContention => (
            vec![(IsolateWithTarget, 80), (SlowDisk, 50), (Reboot, 5)],
            &[ViewStarted],
        ),
        // Little load, so that repair fills the gaps and not state transfer.
        Aim::StaleStartView => (
            vec![
                (Load, 10),
                (SlowLinks, 30),
                (NoRepair, 75),
                (SlowRejoin, 25),
                (IsolatePrimary, 20),
            ],
            &[LongDelay],
        ),
    };
    FaultMix {
        faults,
        steps: steps.to_vec(),
        write_percent: 90,
    }
}
