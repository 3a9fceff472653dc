//! The `view-change` strategy: faults that are timed by the steps of a view change, with few writes.
//!
//! Log-selection bugs need several views in a row that compete for one op. Steady load settles that op at once, and
//! faults at random times rarely hit the few ticks between a vote and the start of a view.

use vsr::ids::CLIENTS_MAX;

use super::fault_mix::{Fault, FaultMix, Step};
use super::general::draw_faults;
use super::random::shorten_timeouts;
use super::sampler::Sampler;
use crate::scenario::Run;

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
    use Fault::{IsolatePrimary, Reboot};
    use Step::{Reply, ShortDelay, ViewEntered, ViewStarted};
    let mut any = vec![(IsolatePrimary, 40)];
    any.extend(draw_faults(4, sampler).into_iter().map(|it| (it, 40)));
    let (faults, steps): (_, &[Step]) = sampler.one_of([
        (any, &[ViewEntered, ViewStarted, Reply, ShortDelay][..]),
        // Successive primaries prepare competing entries.
        (vec![(IsolatePrimary, 85), (Reboot, 10)], &[ViewStarted]),
    ]);
    let awaits_replies = steps.iter().any(|step| matches!(step, Reply));
    let write_percent = sampler.one_of(if awaits_replies { [50, 80] } else { [10, 60] });
    FaultMix {
        faults,
        steps: steps.to_vec(),
        write_percent,
    }
}
