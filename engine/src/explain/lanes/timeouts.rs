//! Words the timeouts that have expired, and those that are running out.

use vsr::ids::{ReplicaId, Tick};
use vsr::io::Timer;

use super::Topic;
use super::waits::{LaneWait, WaitKind, Wording};
use crate::run::Simulation;
use crate::trace::timeouts::{Timeout, TimeoutKind};

/// The selected group's timeouts whose first and last tick are wanted.
pub(crate) fn timeouts(sim: &Simulation, is_wanted: &dyn Fn(Tick, Tick) -> bool) -> Vec<LaneWait> {
    let (record, mut waits) = (sim.record(), Vec::new());
    for timeout in record.activity.timeouts.expired.iter().chain(&running(sim)) {
        if timeout.group == sim.selected_group()
            && is_wanted(timeout.from, timeout.due.min(sim.now()))
        {
            waits.push(describe(sim, timeout));
        }
    }
    waits
}

/// These timers run all the time, so each counts only once it has outlasted two heartbeats.
fn running(sim: &Simulation) -> Vec<Timeout> {
    let (simulator, group, now) = (sim.simulator(), sim.selected_group(), sim.now().0);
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

fn describe(sim: &Simulation, timeout: &Timeout) -> LaneWait {
    let (view, object, brief, reason) = match timeout.kind {
        TimeoutKind::Heartbeat(view) => (
            Some(view),
            format!(
                "a heartbeat from R{}",
                view.primary(sim.run().cluster.replicas)
            ),
            "heartbeat timeout",
            "A backup cannot tell a dead primary from a slow one, so it votes only when its heartbeat timeout expires.",
        ),
        TimeoutKind::ViewChange(view) => (
            Some(view),
            format!("view {view} to start"),
            "view change timeout",
            "When the view change timeout expires, it votes to try the next primary.",
        ),
        TimeoutKind::Commit(view) => (
            Some(view),
            "a commit".into(),
            "abdication timeout",
            "A primary that cannot commit gives up its view only when this timeout expires.",
        ),
        TimeoutKind::Unserved(view, client) => (
            Some(view),
            format!("C{client} to be served"),
            "unserved client timeout",
            "A backup votes against a primary that serves nobody while a client keeps retrying.",
        ),
        TimeoutKind::Retry(replica) => (
            None,
            format!("a reply from R{replica}"),
            "retry timeout",
            "It then resent the request.",
        ),
    };
    let topic = if view.is_some() {
        Topic::ViewChange
    } else {
        Topic::Commit
    };
    let span = (timeout.from, timeout.event.map(|_| timeout.due));
    let wording = Wording {
        topic,
        object,
        brief: brief.into(),
        reason,
    };
    let mut wait = LaneWait::new(sim, (timeout.owner, WaitKind::Timeout), span, wording);
    (wait.view, wait.event) = (view, timeout.event);
    wait
}
