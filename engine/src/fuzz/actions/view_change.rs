//! The `view-change` strategy: faults that are timed by the steps of a view change, with few writes.
//!
//! Log-selection bugs need several views in a row that compete for one op. Steady load settles that op at once, and
//! faults at random times rarely hit the few ticks between a vote and the start of a view.

use super::fault_mix::{Fault, FaultMix, Step, VOTES};
use super::random::shorten_timeouts;
use super::sampler::Sampler;
use crate::ids::CLIENTS_MAX;
use crate::scenario::Run;
use crate::vsr::kind::MessageKind::{Commit, PrepareOk, StartView};

pub(super) fn configure(run: &mut Run, sampler: &mut Sampler) {
    run.cluster.replicas = sampler.one_of([3, 3, 3, 4, 5, 5]);
    run.cluster.clients = CLIENTS_MAX;
    run.faults.network.delay_mean_ticks = 1;
    shorten_timeouts(run, 8);
    run.knobs.heartbeat_wait_ticks = 20;
    run.knobs.view_change_wait_ticks = 25;
    run.workload.load_per_million = 0;
    run.workload.retry_ticks = sampler.one_of([50, 150, 400]);
}

pub(super) fn draw_mix(sampler: &mut Sampler) -> FaultMix {
    use Fault::{
        CrashPrimary, DiskSpike, Drop, IsolateAny, IsolatePrimary, Lag, LateAcks, LateVotes,
        Misconfigure, Reboot, Uninformed, Wipe,
    };
    use Step::{Reply, ShortDelay, ViewEntered, ViewStarted};
    let any = [
        IsolatePrimary,
        IsolateAny,
        Drop(&[StartView]),
        Drop(&[Commit]),
        Lag,
        Drop(&[PrepareOk]),
        Drop(VOTES),
        Uninformed,
        CrashPrimary,
        Reboot,
        Wipe,
        DiskSpike,
        Misconfigure,
        LateAcks,
        LateVotes,
    ];
    let any = sampler.subset(any.map(|fault| (fault, 40)), 30);
    let (faults, steps): (_, &[Step]) = sampler.one_of([
        (any, &[ViewEntered, ViewStarted, Reply, ShortDelay][..]),
        // Successive primaries prepare competing entries.
        (vec![(IsolatePrimary, 85), (Reboot, 10)], &[ViewStarted]),
        // Acks arrive several views late.
        (vec![(IsolatePrimary, 100), (LateAcks, 50)], &[ViewStarted]),
        // A view change vote arrives after its sender's disk was wiped.
        (
            vec![
                (Drop(&[Commit]), 30),
                (Lag, 50),
                (Wipe, 30),
                (LateVotes, 25),
            ],
            &[ViewEntered, Reply],
        ),
        // Only some replicas learn that a view has started.
        (
            vec![
                (Drop(&[StartView]), 60),
                (Uninformed, 55),
                (CrashPrimary, 35),
                (Reboot, 35),
            ],
            &[ViewStarted, ViewStarted, Reply],
        ),
        // A crash hits writes that completed out of order.
        (
            vec![(DiskSpike, 50), (Lag, 50), (CrashPrimary, 25), (Reboot, 35)],
            &[Reply],
        ),
    ]);
    let awaits_replies = steps.iter().any(|step| matches!(step, Reply));
    let write_percent = sampler.one_of(if awaits_replies { [50, 80] } else { [10, 60] });
    FaultMix {
        faults,
        steps,
        write_percent,
    }
}
