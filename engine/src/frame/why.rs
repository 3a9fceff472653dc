//! Why nothing commits, in one line: the missing quorum member or the wait. It speaks once somebody has
//! waited longer than an ordinary answer takes. Must never guess: every word comes from a replica's own
//! state.

use serde::Serialize;

use crate::ids::{GroupId, ReplicaId, View};
use crate::shard::Group;
use crate::sim::Simulator;
use crate::sim::client::connection::Lane;
use crate::vsr::io::{Status, Timer};
use crate::vsr::quorum::Quorums;

/// A write may take so many times as long as they do on average, and be an ordinary one.
const ORDINARY_AVERAGES: u64 = 4;

/// The line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Why {
    /// For a machine to tell cases apart.
    pub code: &'static str,
    /// For people.
    pub text: String,
    /// The replica it is about.
    pub replica: Option<ReplicaId>,
}

/// Why nothing commits now in a group, where somebody has waited for it for long.
#[must_use]
pub fn why_nothing_commits(simulator: &Simulator, group: GroupId) -> Option<Why> {
    let ordinary_ticks = ordinary_ticks(simulator, group);
    if longest_wait(simulator, group) <= ordinary_ticks {
        return None;
    }
    let count = simulator.values().cluster.replicas;
    let quorums = simulator.values().mutations.quorums(count);
    let up: Vec<ReplicaId> = (0..count)
        .map(ReplicaId)
        .filter(|replica| simulator.places()[usize::from(replica.0)].up)
        .collect();
    let running = u8::try_from(up.len()).unwrap_or(u8::MAX);
    let leader = up
        .iter()
        .copied()
        .filter(|&replica| leads(simulator, (replica, group)));
    // Of several that think they lead, the one of the newest view does; and where a newer view was
    // entered by votes, whoever leads an older one leads nobody.
    let newest = up
        .iter()
        .filter_map(|&replica| view_of(simulator, (replica, group)))
        .max();
    let leader = leader
        .max_by_key(|&replica| view_of(simulator, (replica, group)))
        .filter(|&replica| view_of(simulator, (replica, group)) == newest);
    match leader {
        Some(leader) => why_leader_waits(
            simulator,
            (leader, group),
            quorums.replication,
            ordinary_ticks,
        ),
        None if running < quorums.view_change => Some(Why {
            code: "too-few",
            text: format!(
                "only {running} of {count} replicas up; a view change needs a quorum of {}",
                quorums.view_change
            ),
            replica: None,
        }),
        None => why_nobody_leads(simulator, (&up, group), quorums),
    }
}

fn lanes(simulator: &Simulator, group: GroupId) -> impl Iterator<Item = &Lane> {
    let clients = simulator.clients().iter();
    clients.filter_map(move |client| client.lane(group))
}

/// What takes longer is no ordinary write any more. Before the first answer nobody knows what is: then it
/// is the time after which a client asks again.
fn ordinary_ticks(simulator: &Simulator, group: GroupId) -> u64 {
    let averages = lanes(simulator, group).filter_map(Lane::average_latency_ticks);
    let retry_ticks = u64::from(simulator.values().workload.retry_ticks);
    averages
        .max()
        .map_or(retry_ticks, |ticks| ORDINARY_AVERAGES * ticks)
}

fn longest_wait(simulator: &Simulator, group: GroupId) -> u64 {
    let now = simulator.tick().0;
    let since = lanes(simulator, group).filter_map(Lane::since);
    since
        .map(|tick| now.saturating_sub(tick.0))
        .max()
        .unwrap_or(0)
}

/// A replica in a group.
type Member = (ReplicaId, GroupId);

fn with_group<T>(
    simulator: &Simulator,
    (replica, group): Member,
    look: impl FnOnce(&Group) -> T,
) -> Option<T> {
    let group = simulator.group(replica, group);
    group.map(|group| look(&group.borrow()))
}

fn leads(simulator: &Simulator, (replica, group): Member) -> bool {
    let paused = simulator.places()[usize::from(replica.0)].paused;
    let leads = with_group(simulator, (replica, group), |group| {
        group.replica.is_primary() && group.replica.status() == Status::Normal
    });
    !paused && leads == Some(true)
}

/// Whether others follow it in a view already, and it does not lead them yet.
fn is_starting(simulator: &Simulator, (replica, group): Member, view: View) -> bool {
    let is_paused = simulator.places()[usize::from(replica.0)].paused;
    let is_starting = with_group(simulator, (replica, group), |group| {
        group.replica.view() == view && group.replica.status() == Status::ViewChange
    });
    !is_paused && is_starting == Some(true)
}

fn view_of(simulator: &Simulator, member: Member) -> Option<u32> {
    with_group(simulator, member, |group| group.replica.view().0)
}

/// A request may be late though others are committed: what counts is for how long nothing was.
fn why_leader_waits(
    simulator: &Simulator,
    (leader, group): Member,
    quorum: u8,
    ordinary_ticks: u64,
) -> Option<Why> {
    let now = simulator.world().ticks();
    let (op, holders) = with_group(simulator, (leader, group), |group| {
        // This timer begins anew with each commit, and ends when the primary gives up.
        let mut timers = group.replica.timers().iter(now);
        let abdicate = timers.find(|&(timer, _, _)| timer == Timer::Abdicate);
        let stalled_ticks = abdicate.map(|(_, left, of)| u64::from(of).saturating_sub(left));
        if stalled_ticks.is_some_and(|ticks| ticks <= ordinary_ticks) {
            return None;
        }
        let (op, holders) = group.replica.acks().next()?;
        Some((op, holders.iter().collect::<Vec<_>>()))
    })??;
    Some(Why {
        code: "acks",
        text: format!(
            "op {op} has been acked by {}; it needs a quorum of {quorum}",
            alone(&holders)
        ),
        replica: Some(leader),
    })
}

fn alone(holders: &[ReplicaId]) -> String {
    match holders {
        [] => "no replica yet".to_string(),
        [one] => format!("R{one} only"),
        many => {
            let names: Vec<String> = many.iter().map(|id| format!("R{id}")).collect();
            names.join(" and ")
        }
    }
}

fn why_nobody_leads(
    simulator: &Simulator,
    (up, group): (&[ReplicaId], GroupId),
    quorums: Quorums,
) -> Option<Why> {
    let now = simulator.world().ticks();
    let newest = up
        .iter()
        .copied()
        .max_by_key(|&replica| view_of(simulator, (replica, group)))?;
    with_group(simulator, (newest, group), |newest_group| {
        let core = &newest_group.replica;
        let view = core.view();
        let text = match core.status() {
            Status::ViewChange if core.is_primary() => format!(
                "R{newest}, the next primary (view {view}), has {} of the {} DoViewChange messages it needs",
                core.log_votes().len(),
                quorums.view_change
            ),
            Status::ViewChange => format!(
                "view {view} is waiting for its primary, R{}, to start it",
                core.primary()
            ),
            Status::Normal if is_starting(simulator, (core.primary(), group), view) => format!(
                "R{} is repairing its log before it starts view {view}",
                core.primary()
            ),
            Status::Normal if core.timers().is_running(Timer::HeartbeatWait) => format!(
                "R{}, the primary of view {view}, is unavailable; R{newest}'s heartbeat timeout has not \
                 expired yet",
                core.primary()
            ),
            Status::Normal => format!(
                "R{newest} voted to leave view {view} and has {} of {} votes",
                core.leave_votes(now).len(),
                quorums.view_change
            ),
            Status::Recovering => {
                format!("R{newest} restarted and is probing for the current view")
            }
            Status::Rebuilding => {
                format!("R{newest}'s disk was wiped and is not rebuilt yet")
            }
            Status::RecoveringHead => format!(
                "R{newest} restarted with an unreadable log head and is probing for the current view"
            ),
        };
        Why {
            code: "no-primary",
            text,
            replica: Some(newest),
        }
    })
}

#[cfg(test)]
mod tests;
