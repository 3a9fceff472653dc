//! The `recovery` strategy: disk faults, power loss and state transfer on the smallest WAL.
//!
//! Recovery bugs need a write that is still queued or in flight when its slot is reused or the
//! power fails, or a replica that is about one WAL behind. At default sizes, both are rare.

use super::fault_mix::{ENTRIES, Fault, FaultMix, Step};
use super::sampler::Sampler;
use super::view_change;
use crate::scenario::Run;
use crate::vsr::io::Durability;
use crate::vsr::kind::MessageKind::{
    Commit, Prepare, RepairPrepare, RequestStartView, StartView, StateChunk, StateTransferTarget,
};

pub(super) fn configure(run: &mut Run, sampler: &mut Sampler) {
    view_change::configure(run, sampler);
    run.cluster.replicas = sampler.one_of([3, 3, 3, 3, 4, 5, 5]);
    run.cluster.clients = 4;
    run.workload.retry_ticks = sampler.one_of([15, 50]);
    run.workload.retention = 32;
    run.knobs.journal_slots = 16;
    run.knobs.pipeline_max = sampler.one_of([1, 2, 4, 5]);
    run.knobs.repair_chunk_max = sampler.one_of([1, 2, 8]);
    run.knobs.state_chunk_bytes = sampler.one_of([256, 4_096]);
    run.faults.disk.tear_per_million = sampler.one_of([500_000, 1_000_000]);
    if sampler.percent(15) {
        run.workload.durability = Durability::Replicated;
    }
}

pub(super) fn draw_mix(replicas: u8, sampler: &mut Sampler) -> FaultMix {
    use Fault::{
        CrashPrimary, Damage, Drop, FullDisk, IsolateAny, IsolatePrimary, IsolateWithTarget, Lag,
        Late, Load, Outage, PowerLoss, Reboot, SlowDisk, Wipe,
    };
    use Step::{LongDelay, Reply, ShortDelay, ViewStarted};
    let any = [
        IsolatePrimary,
        IsolateAny,
        Outage,
        Lag,
        Drop(&[Commit]),
        Drop(&[RepairPrepare]),
        Drop(&[StateChunk]),
        Drop(&[StateTransferTarget]),
        Late(ENTRIES),
        Late(&[StartView]),
        Late(&[RequestStartView]),
        Late(&[StateChunk, StateTransferTarget]),
        CrashPrimary,
        Reboot,
        PowerLoss,
        Wipe,
        SlowDisk,
        FullDisk,
        Damage,
    ];
    let mut any: Vec<_> = sampler.subset(any.map(|fault| (fault, 25)), 35);
    any.push((Load, sampler.one_of([30, 90])));
    // Only five replicas can change views without both the primary and the target.
    let overwrites = if replicas < 5 {
        // Power fails while replicas overwrite truncated entries.
        vec![(IsolatePrimary, 70), (PowerLoss, 30)]
    } else {
        // Competing entries queue up for one slot of a slow disk.
        vec![(IsolateWithTarget, 80), (SlowDisk, 50), (Reboot, 5)]
    };
    let (faults, steps): (_, &[Step]) = sampler.one_of([
        (any, &[ViewStarted, Reply, ShortDelay, LongDelay][..]),
        (overwrites, &[ViewStarted]),
        // A replica falls one WAL behind, while its peers lose their copies.
        (
            vec![
                (Load, 80),
                (FullDisk, 40),
                (Lag, 30),
                (Drop(&[RepairPrepare]), 60),
                (Damage, 40),
                (Reboot, 25),
                (CrashPrimary, 20),
            ],
            &[LongDelay],
        ),
        // A state transfer is interrupted, or overtaken by late entries.
        (
            vec![
                (Load, 70),
                (Outage, 20),
                (Late(ENTRIES), 40),
                (Drop(&[StateChunk]), 60),
                (Drop(&[StateTransferTarget]), 30),
            ],
            &[LongDelay],
        ),
        // A restarted backup with gaps in its log gets an old StartView.
        (
            vec![
                (Load, 40),
                (IsolatePrimary, 40),
                (Late(&[StartView]), 40),
                (Drop(&[Prepare]), 15),
                (SlowDisk, 20),
                (Reboot, 50),
            ],
            &[ViewStarted, Reply, ShortDelay],
        ),
    ]);
    FaultMix {
        faults,
        steps,
        write_percent: 90,
    }
}
