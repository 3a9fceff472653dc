//! The timeouts that are running out. `trace/timeouts.rs` records those that have expired.

use vsr::ids::{GroupId, ReplicaId, Tick};
use vsr::io::Timer;

use crate::run::Simulation;
use crate::trace::timeouts::{Timeout, TimeoutKind};

/// These timers run all the time, so each counts only once it has outlasted two heartbeats.
pub(crate) fn running_timeouts(sim: &Simulation, group: GroupId) -> Vec<Timeout> {
    let (simulator, now) = (sim.simulator(), sim.now().0);
    let mut timeouts = Vec::new();
    for id in (0..sim.run().cluster.replicas).map(ReplicaId) {
        let is_paused = simulator.nodes()[usize::from(id.0)].paused;
        let Some(state) = simulator.group(id, group).filter(|_| !is_paused) else {
            continue;
        };
        let replica = &state.borrow().replica;
        for (timer, left, length) in replica.timers().iter(now) {
            let kind = match timer {
                Timer::HeartbeatWait => TimeoutKind::Heartbeat(replica.view()),
                Timer::ViewChangeWait => TimeoutKind::ViewChange(replica.view()),
                Timer::Abdicate => TimeoutKind::Commit(replica.view()),
                Timer::PrepareResend => TimeoutKind::Prepare,
                _ => continue,
            };
            let elapsed = u64::from(length).saturating_sub(left);
            if elapsed > 2 * u64::from(replica.knobs().heartbeat_ticks) {
                let (from, due) = (Tick(now.saturating_sub(elapsed)), Tick(now + left));
                timeouts.push(Timeout {
                    owner: id.into(),
                    group,
                    kind,
                    from,
                    due,
                    event: None,
                });
            }
        }
    }
    timeouts
}
