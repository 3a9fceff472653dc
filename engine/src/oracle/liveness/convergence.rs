//! I12, convergence: once a core is healed and faults stop, its replicas become normal in one view with the
//! same, fully executed log (TigerBeetle, *Simulation Testing For Liveness*). The quiesce phase calls this
//! checker and sets the deadline.
//!
//! Exception: a core that lacks voters or a required prepare is expected to stall, which I17 proves.
//!
//! The deadline starts again for as long as the core provably needs a replica outside it. If a timeout is
//! too short for the latency, the stall is expected, and the healed cluster is checked again with the
//! timeouts reset.

use vsr::ids::{GROUP_METADATA, GroupId, ReplicaId};
use vsr::io::Status;

use crate::oracle::view::{ClusterConfig, ClusterView, MemberView};

/// The reason why the healed replicas have not converged yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unconverged {
    /// A one-sentence description.
    pub(crate) text: String,
}

/// Checks whether the replicas in `core` have converged on one view and one fully executed log.
///
/// # Errors
/// Describes the first replica that has not converged.
pub(crate) fn check_converged(
    view: &ClusterView,
    group: GroupId,
    core: &[ReplicaId],
    config: &ClusterConfig,
) -> Result<(), Unconverged> {
    let members: Vec<&MemberView> = core
        .iter()
        .filter_map(|&replica| view.member(replica, group))
        .collect();
    let problem = members
        .iter()
        .find_map(|member| find_unready(member, view))
        .or_else(|| find_disagreement(&members))
        .or_else(|| find_missing_primary(view, group, &members, config));
    match problem {
        Some(text) => Err(Unconverged { text }),
        None => Ok(()),
    }
}

/// Summarizes a failure to converge, naming a replica that is in an older view or not normal.
/// If there is none, it repeats `reason`.
pub(in crate::oracle) fn describe_divergence(
    members: &[&MemberView],
    reason: &Unconverged,
) -> String {
    let newest = members.iter().map(|member| member.view).max();
    let behind = members.iter().find(|member| Some(member.view) < newest);
    let idle = members
        .iter()
        .find(|member| member.status != Status::Normal);
    let reason = match (behind, idle) {
        (Some(behind), _) => format!("R{} is stuck in view {}", behind.replica, behind.view),
        (None, Some(idle)) => {
            let waits = match idle.status {
                Status::Normal | Status::ViewChange => "waiting for a primary",
                Status::Recovering | Status::RecoveringHead => "recovering",
                Status::Rebuilding => "waiting to be rebuilt",
            };
            format!("R{} is still {waits}", idle.replica)
        }
        (None, None) => reason.text.clone(),
    };
    format!("the replicas did not converge after faults stopped: {reason}")
}

/// Describes why a replica, considered alone, has not converged.
fn find_unready(member: &MemberView, view: &ClusterView) -> Option<String> {
    let replica = member.replica;
    if !member.up {
        return Some(
            match view.member(replica, GROUP_METADATA).is_some_and(|it| it.up) {
                true => format!("R{replica} is running, but has not opened this topic partition"),
                false => format!("R{replica} is down"),
            },
        );
    }
    if member.paused {
        return Some(format!("R{replica} is paused"));
    }
    match member.status {
        Status::Normal => {}
        Status::ViewChange => {
            return Some(format!(
                "R{replica} is still changing to view {}",
                member.view
            ));
        }
        Status::Recovering | Status::RecoveringHead => {
            return Some(format!("R{replica} is still recovering"));
        }
        Status::Rebuilding => {
            return Some(format!("R{replica} is still rebuilding its wiped disk"));
        }
    }
    if member.holes {
        return Some(format!(
            "R{replica} is missing entries up to its head, op {}",
            member.head
        ));
    }
    (member.commit_min != member.head).then(|| {
        format!(
            "R{replica} has executed up to op {}, but its log ends at op {}",
            member.commit_min, member.head
        )
    })
}

/// Describes the first difference between two replicas in view, head or state.
fn find_disagreement(members: &[&MemberView]) -> Option<String> {
    let first = members.first()?;
    for member in members {
        let (one, other) = (first.replica, member.replica);
        if member.view != first.view {
            return Some(format!(
                "R{one} is in view {}, R{other} in view {}",
                first.view, member.view
            ));
        }
        if member.head != first.head {
            return Some(format!(
                "R{one}'s log ends at op {}, R{other}'s at op {}",
                first.head, member.head
            ));
        }
        if member.digest != first.digest {
            return Some(format!(
                "R{one} and R{other} have different states after op {}",
                first.head
            ));
        }
    }
    None
}

/// Returns a description if the replicas' common view has no active primary. The primary need not
/// be in `members`, as long as it is running and in normal status in that view.
fn find_missing_primary(
    view: &ClusterView,
    group: GroupId,
    members: &[&MemberView],
    config: &ClusterConfig,
) -> Option<String> {
    let first = members.first()?;
    let primary = first.view.primary(config.replica_count);
    let is_active = view.member(primary, group).is_some_and(|member| {
        member.up && !member.paused && member.status == Status::Normal && member.view == first.view
    });
    (!is_active).then(|| {
        format!(
            "the primary of view {} is R{primary}, which has not started it",
            first.view
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, GROUP};
    use vsr::ids::{Op, View};

    fn check(world: &FakeCluster, core: &[u8]) -> Result<(), String> {
        let core: Vec<ReplicaId> = core.iter().copied().map(ReplicaId).collect();
        check_converged(&world.view(), GROUP, &core, &world.config).map_err(|fault| fault.text)
    }

    #[test]
    fn quorum_can_converge_while_another_replica_is_down() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.members[2].up = false;
        assert_eq!(check(&world, &[0, 1]), Ok(()));
    }

    #[test]
    fn a_running_replica_without_the_group_is_not_called_down() {
        let mut world = FakeCluster::new(3);
        let (group, running) = (GROUP_METADATA, world.members[1]);
        world.members.push(MemberView { group, ..running });
        world.members[1].up = false;
        assert!(
            check(&world, &[0, 1])
                .unwrap_err()
                .starts_with("R1 is running, but")
        );
    }

    #[test]
    fn each_reason_for_not_converging_is_described() {
        type Change = fn(&mut FakeCluster);
        let cases: [(Change, &str); 8] = [
            (|w| w.members[1].up = false, "R1 is down"),
            (|w| w.members[1].paused = true, "R1 is paused"),
            (
                |w| w.members[1].status = Status::ViewChange,
                "R1 is still changing to view 0",
            ),
            (
                |w| w.members[0].holes = true,
                "R0 is missing entries up to its head, op 3",
            ),
            (
                |w| w.members[1].commit_min = Op(2),
                "R1 has executed up to op 2, but its log ends at op 3",
            ),
            (
                |w| w.members[1].view = View(1),
                "R0 is in view 0, R1 in view 1",
            ),
            (
                |w| w.members[1].digest = vsr::ids::Checksum(9),
                "R0 and R1 have different states after op 3",
            ),
            (
                |w| {
                    w.members[0].view = View(2);
                    w.members[1].view = View(2);
                },
                "the primary of view 2 is R2, which has not started it",
            ),
        ];
        for (change, text) in cases {
            let mut world = FakeCluster::new(3);
            world.execute_everywhere(3);
            change(&mut world);
            assert_eq!(check(&world, &[0, 1]), Err(text.to_string()));
        }
    }
}
