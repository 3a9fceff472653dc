//! Words the timeouts that have expired, and those that are running out.

use vsr::ids::Tick;

use super::Topic;
use super::waits::{LaneWait, WaitKind, Wording};
use crate::explain::index::timeouts::running_timeouts;
use crate::run::Simulation;
use crate::trace::timeouts::{Timeout, TimeoutKind};

/// The selected group's timeouts whose first and last tick are wanted.
pub(crate) fn timeouts(sim: &Simulation, is_wanted: &dyn Fn(Tick, Tick) -> bool) -> Vec<LaneWait> {
    let (record, mut waits) = (sim.record(), Vec::new());
    for timeout in record
        .activity
        .timeouts
        .expired
        .iter()
        .chain(&running_timeouts(sim, sim.selected_group()))
    {
        if timeout.group == sim.selected_group()
            && is_wanted(timeout.from, timeout.due.min(sim.now()))
        {
            waits.push(describe(sim, timeout));
        }
    }
    waits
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
        TimeoutKind::Probes => (
            None,
            "an answer to its probes".into(),
            "probe timeout",
            "A restarted replica votes for a view change only after several probes have gone unanswered.",
        ),
        TimeoutKind::Prepare => (
            None,
            "its next resend".into(),
            "Prepare backoff",
            "A primary that lacks acks resends its Prepares, and waits longer each time.",
        ),
        TimeoutKind::Snapshot => (
            None,
            "a part of a snapshot".into(),
            "snapshot timeout",
            "It then asked again.",
        ),
        TimeoutKind::Retry(replica) => (
            None,
            format!("a reply from R{replica}"),
            "retry timeout",
            "It then resent the request.",
        ),
    };
    let topic = match timeout.kind {
        TimeoutKind::Prepare | TimeoutKind::Retry(_) => Topic::Commit,
        TimeoutKind::Probes | TimeoutKind::Snapshot => Topic::Repair,
        _ => Topic::ViewChange,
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
