//! Validates an action against the cluster's current state, without side effects.

use vsr::ids::{GROUP_METADATA, GroupId};

use super::links;
use super::story::StoryRunner;
use crate::regions::Region;
use crate::scenario::{Action, GroupCondition, GroupName, Run, Setting, Verb};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::cluster::node::Node;
use crate::sim::faults::damage;
use crate::sim::observe::Observer;

/// Returns the action's group, or why it cannot run now. Network actions are checked separately.
pub(crate) fn validate(
    action: Action,
    cluster: &Cluster,
    clients: &ClientPool,
    story: &StoryRunner,
    is_quiescing: bool,
) -> Result<GroupId, String> {
    let Some(group) = cluster.target_group(action) else {
        let name = action.group.unwrap_or(GroupName::Partition(0));
        return Err(format!("group {name} does not exist at this tick"));
    };
    let awaited = |condition| GroupCondition {
        condition,
        group: action.group,
    };
    let observer = Observer { cluster, clients };
    let refusal = match action.verb {
        Verb::Crash(r) if cluster.node(r).is_killed() => None,
        Verb::Crash(r) | Verb::Kill(r) if !cluster.node(r).up => {
            Some(format!("R{r} is already down"))
        }
        Verb::Restart(r) | Verb::Boot(r, _) if cluster.node(r).up => {
            Some(format!("R{r} is already running"))
        }
        Verb::FailRegion(region, on) => region_refusal(cluster, region, on),
        Verb::Pause(r) if !cluster.node(r).up => Some(format!("R{r} is down")),
        Verb::Pause(r) if cluster.node(r).paused => Some(format!("R{r} is already paused")),
        Verb::Members(members) => cluster.refusal_to_change(members),
        Verb::StepDown(r) if cluster.node(r).paused => Some(format!("R{r} is paused")),
        Verb::StepDown(r) if !cluster.is_primary_anywhere(r) => {
            Some(format!("R{r} is not a primary"))
        }
        Verb::Resume(r) if !cluster.node(r).paused => Some(format!("R{r} is not paused")),
        Verb::Write(client, _) | Verb::Read(client, _) => clients.refusal_reason(client, group),
        Verb::Send(..) | Verb::ReadBack(_) | Verb::ReadLocal(..) if group == GROUP_METADATA => {
            Some("the metadata group stores no messages; choose a topic partition".into())
        }
        Verb::ReadLocal(_, r) if cluster.group(r, group).is_none() || cluster.node(r).paused => {
            Some(format!("R{r} is not running"))
        }
        Verb::Create(client) | Verb::Delete(client) => {
            clients.refusal_reason(client, GROUP_METADATA)
        }
        Verb::Mutate(mutation, on) if cluster.run.mutations.contains(mutation) == on => {
            let state = if on { "on" } else { "off" };
            Some(format!("mutation {} is already {state}", mutation.name()))
        }
        Verb::Set(setting, value) => invalid_setting(&cluster.run, setting, value),
        Verb::Settle if is_quiescing => Some("the quiesce phase has already started".into()),
        Verb::Expect(condition, _) => {
            let awaited = awaited(condition);
            let holds = awaited.holds(&observer, &story.baseline);
            (!holds).then(|| format!("{awaited} is not true"))
        }
        Verb::Never(condition, on) => story.refusal_to_forbid(&observer, awaited(condition), on),
        _ => damage::reason_to_skip(cluster, action.verb, group),
    };
    refusal.map_or(Ok(group), Err)
}

fn region_refusal(cluster: &Cluster, region: Region, fails: bool) -> Option<String> {
    let replicas = cluster.run.replicas_in(region);
    let mut nodes = replicas.iter().map(|it| cluster.node(it));
    let state = match fails {
        _ if replicas.is_empty() => "has no replicas",
        true if !nodes.any(Node::has_power) => "is already down",
        false if nodes.all(|it| it.up) => "is already running",
        _ => return None,
    };
    Some(format!("region {} {state}", region.name()))
}

/// Explains why the network would reject an action that follows the `earlier` ones of its tick, by
/// trying and undoing it.
pub(crate) fn network_refusal(
    action: Action,
    group: GroupId,
    cluster: &mut Cluster,
    earlier: &[Verb],
    is_mid_tick: bool,
) -> Option<String> {
    let network = cluster.network.clone();
    if is_mid_tick {
        // The packets that are due in this tick arrive before the action.
        while cluster.network.next_due(cluster.tick.0).is_some() {}
    }
    // Changing a partition is a join and a cut in one tick, and the cut needs the join first.
    for &verb in earlier {
        if matches!(verb, Verb::Cut(_) | Verb::Mute(_) | Verb::Join(_)) {
            // A refused action changes nothing.
            let _ = links::apply(cluster, verb, None);
        }
    }
    let tried = match action.verb {
        Verb::Drop(name) | Verb::Dup(name) => {
            let taken = cluster.network.drop_packet(name.from, name.to, name.number);
            taken.map(|_| ())
        }
        verb => links::apply(cluster, verb, action.group.map(|_| group)),
    };
    cluster.network = network;
    tried.err().map(|refusal| refusal.to_string())
}

/// Validates a changed setting against the other settings, by the same rules as for a new run.
fn invalid_setting(run: &Run, setting: Setting, value: u32) -> Option<String> {
    let mut run = run.clone();
    setting.write(value, &mut run);
    let error = run.validate_values().err()?;
    Some(format!("{} must be {}", error.what, error.expected))
}
