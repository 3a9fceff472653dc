//! A group's members, the role of each machine, and what a change of members is waiting for.

use serde::Serialize;
use vsr::ids::{GROUP_METADATA, GroupId, Op, REPLICAS_MAX, ReplicaId, View};
use vsr::quorum::Quorums;
use vsr::{Obstacle, Replica, ReplicaSet};

use super::wording::Evidence;
use crate::sim::Simulator;
use crate::trace::labels;

/// The members of one consensus group, and any change of them.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct MembershipFrame {
    /// It is 1 until the members first change.
    pub(crate) configuration: u8,
    pub(crate) members: ReplicaSet,
    /// The members that were asked for, until every group has them.
    pub(crate) wanted: Option<ReplicaSet>,
    /// By machine.
    pub(crate) roles: Vec<MachineRole>,
    /// The group's handover ops: those that committed, and those in a running replica's log.
    pub(crate) handovers: Vec<Op>,
    /// The quorums for one member, two members and so on.
    pub(crate) quorums_by_size: Vec<Quorums>,
    /// One sentence about a change that is in progress, or that has left a removed machine running, or about a refusal to step down.
    pub(crate) text: Option<String>,
}

/// A machine's part in a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum MachineRole {
    Member,
    /// It is being added, and has not entered the new configuration.
    Joining,
    /// It was removed, but is still needed.
    Leaving,
    /// It was a member, and can be switched off.
    Removed,
    Spare,
}

/// Applies `inspect` to the running replicas of a group on these machines.
pub(crate) fn inspect_running(
    simulator: &Simulator,
    group: GroupId,
    machines: ReplicaSet,
    inspect: &mut dyn FnMut(ReplicaId, &Replica),
) {
    for id in machines.iter() {
        if let Some(running) = simulator.group(id, group) {
            inspect(id, &running.borrow().replica);
        }
    }
}

/// The uncommitted handovers in the logs of a group's running members, each with the first view that it names.
fn open_handovers(simulator: &Simulator, group: GroupId) -> Vec<(Op, View)> {
    let (voters, mut found) = (simulator.voters(group), Vec::new());
    inspect_running(simulator, group, voters.members, &mut |_, replica| {
        let head = replica.log().head();
        if let Some(first) = replica.log().header(head).and_then(|it| it.hands_over_to())
            && first.configuration() > voters.view.configuration()
            && !found.contains(&(head, first))
        {
            found.push((head, first));
        }
    });
    found
}

pub(crate) fn membership_frame(simulator: &Simulator, group: GroupId) -> MembershipFrame {
    let run = simulator.current_settings();
    let (count, voters) = (run.cluster.replicas, simulator.voters(group));
    let (members, number) = (voters.members, voters.view.configuration());
    let wanted = simulator.wanted_members();

    // A topic partition may have been created after a change.
    let (mut former, mut previous) = (ReplicaSet::NONE, members);
    for earlier in simulator.configurations(GROUP_METADATA) {
        if earlier.view.configuration() < number {
            previous = earlier.view.members(count);
            former = former.union(previous);
        }
    }
    let chain = simulator.configurations(group);
    let mut handovers = Vec::from_iter(chain.iter().skip(1).map(|it| it.handover));
    let mut coming = wanted.unwrap_or_default();
    for (op, first) in open_handovers(simulator, group) {
        handovers.extend(Some(op).filter(|it| !handovers.contains(it)));
        coming = coming.union(first.members(count));
    }
    let absent = members.without(previous).without(simulator.entered(group));
    let joining = coming.without(members).union(absent);
    let removed = former.without(members).without(joining);
    let leaving = removed.intersection(simulator.needed_machines());

    let role = |id| match () {
        () if joining.contains(id) => MachineRole::Joining,
        () if members.contains(id) => MachineRole::Member,
        () if leaving.contains(id) => MachineRole::Leaving,
        () if removed.contains(id) => MachineRole::Removed,
        () => MachineRole::Spare,
    };
    let after_handover = || {
        let mut fetching = ReplicaSet::NONE;
        inspect_running(simulator, group, absent, &mut |id, replica| {
            if replica.is_joining() {
                fetching.insert(id);
            }
        });
        let is_up = |id: &ReplicaId| simulator.nodes()[usize::from(id.0)].up;
        let idle = removed.intersection(previous).iter().filter(is_up);
        let idle: ReplicaSet = idle.collect();
        let (who, state) = match () {
            () if !fetching.is_empty() => (fetching, "fetching the snapshot of"),
            () if !absent.is_empty() => (absent, "not yet in"),
            () if !leaving.is_empty() => (leaving, "needed until enough members have entered"),
            () => return (!idle.is_empty()).then(|| format!("{idle} can be switched off.")),
        };
        let is = if who.len() == 1 { "is" } else { "are" };
        Some(format!("{who} {is} {state} configuration {number}."))
    };
    MembershipFrame {
        configuration: number,
        members,
        wanted,
        roles: (0..count).map(ReplicaId).map(role).collect(),
        handovers,
        quorums_by_size: (1..=count).map(|it| run.deployment.quorums(it)).collect(),
        text: pending_change(simulator, group)
            .or_else(|| refused_step_down(simulator, group))
            .or_else(after_handover),
    }
}

fn refused_step_down(simulator: &Simulator, group: GroupId) -> Option<String> {
    let mut text = None;
    inspect_running(
        simulator,
        group,
        simulator.voters(group).members,
        &mut |id, replica| {
            if let Some(obstacle) = replica.step_down_obstacle() {
                text = Some(format!(
                    "R{id} did not step down, because a successor needed {obstacle}."
                ));
            }
        },
    );
    text
}

/// Says what a change is waiting for, until every group has committed its handover. The topic partitions follow the
/// metadata group before it changes again.
pub(crate) fn pending_change(simulator: &Simulator, selected: GroupId) -> Option<String> {
    let decided = simulator.voters(GROUP_METADATA);
    let groups = [selected]
        .into_iter()
        .chain(simulator.group_ids().iter().copied());
    let behind = groups.filter(|&it| simulator.voters(it).view < decided.view);
    let mut changes = behind
        .map(|it| (it, Some(decided.members)))
        .chain([(GROUP_METADATA, simulator.wanted_members())]);
    changes.find_map(|(group, wanted)| {
        let text = wait_in(simulator, group, wanted)?;
        Some(match group {
            _ if group == selected => format!("{text}."),
            GROUP_METADATA => format!("{text} in the metadata group."),
            _ => format!("{text} in {}.", group_name(simulator, group)),
        })
    })
}

fn wait_in(simulator: &Simulator, group: GroupId, wanted: Option<ReplicaSet>) -> Option<String> {
    let voters = simulator.voters(group);
    let wanted = wanted.filter(|&it| it != voters.members);
    let open = open_handovers(simulator, group).pop();
    let target = wanted.or(open.map(|it| it.1.members(REPLICAS_MAX)))?;
    if voters.view.successor(target).is_none() {
        return Some(format!(
            "The change to {target} cannot be made, because the members have changed 30 times"
        ));
    }
    let (mut text, mut newest) = (waiting_for(target, &PRIMARY), voters.view);
    inspect_running(simulator, group, voters.members, &mut |id, replica| {
        if !replica.is_normal_primary() || replica.view() < newest {
            return;
        }
        newest = replica.view();
        let it = Evidence::default().by(ReplicaSet::one(id));
        let head = replica.log().header(replica.log().head());
        let acks = replica.acks().last().filter(|_| replica.is_sealed());
        text = match head.and_then(|it| it.hands_over_to()).zip(acks) {
            Some((first, (_, ackers))) => {
                handover_acks(it.share(ackers.len(), voters.quorums.replication), first)
            }
            None => match replica.change_obstacle() {
                Some(obstacle) => waiting_for(target, &obstacle),
                None => waiting_for(target, &it.fill(HANDOVER)),
            },
        };
    });
    Some(text)
}

const PRIMARY: &str = "a primary";
const HANDOVER: &str = "{who} to prepare the handover";

fn waiting_for(members: ReplicaSet, what: &dyn std::fmt::Display) -> String {
    format!("The change to {members} is waiting for {what}")
}

fn handover_acks(it: Evidence, first: View) -> String {
    it.fill("{who} has {have} of the {need} ack{s} that ") + &labels::handover(first) + " needs"
}

pub(super) fn examples() -> Vec<String> {
    use Obstacle::*;
    let (one, it) = (
        ReplicaSet::first(1),
        Evidence::default().by(ReplicaSet::first(1)),
    );
    let obstacles = [
        Silent(one),
        SlowDisks(one),
        FullDisks(one),
        Behind(one),
        Links(one),
        EarlierChange,
    ];
    let mut all = Vec::from(obstacles.map(|it| waiting_for(one, &it)));
    all.extend([PRIMARY, HANDOVER].map(|what| waiting_for(one, &it.fill(what))));
    all.push(handover_acks(it, View::pack(2, 1)));
    let places = ["", " in the metadata group", " in g1"];
    all.iter()
        .flat_map(|text| places.map(|it| format!("{text}{it}")))
        .collect()
}

/// Returns the group's current name in scripts, such as `meta` or `g0`.
pub(crate) fn group_name(simulator: &Simulator, group: GroupId) -> String {
    let name = simulator.group_name(group);
    name.map(|name| name.to_string()).unwrap_or_default()
}
