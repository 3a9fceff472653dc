//! Proves that a stalled core could not have converged, because the data that it needs is lost or
//! unreachable. A stall caused by the protocol must never get a proof.

use crate::ids::{GROUP_METADATA, GroupId, Process, ReplicaId};
use crate::oracle::{DiskFacts, Replicas, Stall, Unconverged, Weather, lost_body, undecidable};
use crate::scenario::GroupName;
use crate::sim::quiesce::stall_cause::{ExpectedStall, StallCause};
use crate::sim::simulator::Simulator;
use crate::vsr::io::Status;
use crate::vsr::message::MessageKind;
use crate::vsr::quorum::Quorums;

impl Simulator {
    /// Proves every group's stall, or returns the first group without a proof. The cause is the first group's.
    pub(in crate::sim) fn excuses(
        &self,
        stalls: &[(GroupId, Unconverged)],
    ) -> Result<Option<ExpectedStall>, (GroupId, String)> {
        let judged = stalls
            .iter()
            .map(|(group, why)| self.judge_stall(*group, why).map_err(|text| (*group, text)));
        let stalls = judged.collect::<Result<Vec<_>, _>>()?;
        Ok(stalls.into_iter().reduce(|all, next| ExpectedStall {
            proof: format!("{}; {}", all.proof, next.proof),
            ..all
        }))
    }

    /// The proof that a group cannot move, or what keeps it from converging.
    fn judge_stall(&self, group: GroupId, why: &Unconverged) -> Result<ExpectedStall, String> {
        let core = self.core();
        let voters: Vec<ReplicaId> = core
            .iter()
            .copied()
            .filter(|&replica| !self.is_unrebuilt(replica, group))
            .collect();
        let disks: Vec<DiskFacts> = voters
            .iter()
            .filter_map(|&replica| self.disk_facts(replica, group))
            .collect();
        let count = self.run.cluster.replicas;
        // The first partition is what is meant where nothing is said.
        let place = match self.name_of(group) {
            None | Some(GroupName::Partition(0)) => String::new(),
            Some(name) => format!("in {name} "),
        };
        let why = format!("{place}{}", why.text);
        let expected = |cause, proof: &str| ExpectedStall {
            cause,
            proof: format!("{why}, and {proof}"),
        };
        if let Some(proof) = core
            .iter()
            .find_map(|&replica| self.wrong_cluster_size(replica))
        {
            return Ok(expected(StallCause::WrongClusterSize, &proof));
        }
        let is_unheard_of = core
            .iter()
            .any(|&replica| self.superblock_of(replica, group).is_none());
        if is_unheard_of && group != GROUP_METADATA {
            return match self.metadata_stall() {
                Some(stall) => Ok(ExpectedStall {
                    proof: format!("{why}, because {}", stall.proof),
                    ..stall
                }),
                None => Err(why),
            };
        }
        let is_led = voters.len() < core.len() && self.could_be_rebuilt(&voters, group);
        let stall = if is_led {
            lost_body(&disks)
        } else {
            match undecidable(&disks, count, Quorums::of(count)) {
                // Wiped replicas report their logs too, so a complete cluster can always merge.
                Some(Stall::TooFewTrusted { .. }) if core.len() == usize::from(count) => {
                    lost_body(&disks)
                }
                stall => stall,
            }
        };
        if let Some(stall) = stall.filter(|stall| self.is_of_the_world(stall, &disks, group)) {
            let wiped: Replicas = core
                .iter()
                .copied()
                .filter(|it| !voters.contains(it))
                .collect();
            let proof = match wiped.is_empty() {
                true => stall.to_string(),
                false => format!("{stall} ({wiped} lost all data in a disk wipe)"),
            };
            return Ok(expected(StallCause::from(&stall), &proof));
        }
        match self.parted_from_its_past(&core, group) {
            Some(proof) => Ok(expected(StallCause::PrimaryUnreachable, &proof)),
            None => Err(why),
        }
    }

    /// A replica refuses to start from a disk that was formatted for another cluster size.
    fn wrong_cluster_size(&self, replica: ReplicaId) -> Option<String> {
        let size = self
            .superblock_of(replica, GROUP_METADATA)?
            .roster()
            .replica_count;
        (size != self.run.cluster.replicas)
            .then(|| format!("R{replica}'s disk was wiped and formatted for a cluster of {size}"))
    }

    /// A replica whose disk was wiped must hear from its view's primary what it had acknowledged: nobody else
    /// knows all of that. A living one outside the core that does not hear it keeps it waiting, as long as
    /// too few of the others have a reason to leave that primary.
    fn parted_from_its_past(&self, core: &[ReplicaId], group: GroupId) -> Option<String> {
        let count = self.run.cluster.replicas;
        let (wiped, voters): (Vec<ReplicaId>, Vec<ReplicaId>) =
            core.iter().partition(|&&it| self.is_unrebuilt(it, group));
        let cluster = self.cluster_view();
        let members = voters.iter().filter_map(|&it| cluster.member(it, group));
        let primary = members.map(|it| it.view).max()?.primary(count);
        let hears = |replica: ReplicaId, other: ReplicaId| {
            self.is_free(Process::Replica(other), Process::Replica(replica))
        };
        let hears_heartbeats = |&&it: &&ReplicaId| {
            let link = (Process::Replica(primary), Process::Replica(it));
            let kind = MessageKind::Commit;
            self.network.passes(self.tick.0, link, kind, group)
        };
        let deaf = voters.len() - voters.iter().filter(hears_heartbeats).count();
        let is_outside = !core.contains(&primary) && self.places[usize::from(primary.0)].up;
        let is_loyal = deaf < usize::from(Quorums::of(count).view_change);
        let parted = |&it: &ReplicaId| !hears(it, primary) || !hears(primary, it);
        let wiped = wiped.into_iter().find(parted);
        wiped.filter(|_| is_outside && is_loyal).map(|wiped| {
            format!(
                "only the primary R{primary}, which is outside the core, knows what R{wiped} acked before \
                 its disk was wiped, and they have no two-way connection"
            )
        })
    }

    /// Whether the world did what stalls a core. A body that nobody has is gone with those who cannot be asked,
    /// or with a disk that lost it. Where there is neither, a log was chosen that names what nobody ever held.
    fn is_of_the_world(&self, stall: &Stall, core: &[DiskFacts], group: GroupId) -> bool {
        let Stall::BodyLost { op } = *stall else {
            return true;
        };
        let record = self.world.record.borrow();
        let mut replicas = self.replica_ids();
        core.len() < usize::from(self.run.cluster.replicas)
            || record.oracles.was_wiped(group, op)
            || replicas.any(|replica| record.oracles.is_excused(replica, group, op))
    }

    /// The proof that the metadata cannot move. Whoever never heard of a group waits for that.
    fn metadata_stall(&self) -> Option<ExpectedStall> {
        let cause = self.unconverged_in(GROUP_METADATA)?;
        self.judge_stall(GROUP_METADATA, &cause).ok()
    }

    /// Whether those who vote are enough to rebuild the others: n − vc + 1, and the primary of the
    /// highest view among them leads it. However few they are, a stall is then no honest one.
    fn could_be_rebuilt(&self, voters: &[ReplicaId], group: GroupId) -> bool {
        let count = self.run.cluster.replicas;
        let need = count - Quorums::of(count).view_change + 1;
        let cluster = self.cluster_view();
        let members = voters
            .iter()
            .filter_map(|&replica| cluster.member(replica, group));
        let newest = members.max_by_key(|member| (member.view, member.status == Status::Normal));
        let leads = newest.is_some_and(|newest| {
            let primary = newest.view.primary(count);
            let leader = cluster.member(primary, group);
            let leader = leader.filter(|_| voters.contains(&primary));
            leader.is_some_and(|it| it.view == newest.view && it.status == Status::Normal)
        });
        leads && voters.len() >= usize::from(need)
    }
}

#[cfg(test)]
mod tests;
