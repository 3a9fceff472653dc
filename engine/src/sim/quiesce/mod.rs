//! The quiesce phase. Fault injection stops and a random core of replicas is healed, while the rest
//! stay broken. The core must converge. If it provably cannot, everything is healed, and then the
//! whole cluster must converge, unless a fault outside the fault atlas destroyed data that it needs.
//! A change of members that is in progress must finish first, under the run's load.
//!
//! A change of members excuses no stall. The proof `primary-unreachable` applies to any wiped
//! machine that a group needs, because it gets its incarnation from the metadata group's primary,
//! whether or not it is a member there. While a topic partition is provably stalled, the next
//! request may wait. The metadata group must still serve, and the request must complete once every
//! fault is healed.

pub(super) mod final_checks;
mod stall_proof;
pub(super) mod timeouts;

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::digest::checksum_words;
use vsr::ids::{Checksum, GROUP_METADATA, GroupId, ReplicaId, Tick};
use vsr::io::Status;

use crate::oracle::{ClusterView, Unconverged, check_converged};
use crate::prng::{Purpose, Rng};
use crate::scenario::{Effect, Setting, Verb};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::{Cluster, oracle_config};
use crate::sim::faults::healing;
use crate::sim::faults::injection::FaultInjector;
use crate::sim::settings;
use crate::sim::stall_cause::{ExpectedStall, StallCause};
use timeouts::{convergence_ticks, leftover_ticks, livelock_reason, unusable_timeouts};

/// The time until the deadline is split into this many intervals. A provable stall ends the wait
/// early, once no log has advanced for a whole interval.
const PROGRESS_INTERVALS: u64 = 4;
/// The longest progress interval while some replicas are unhealed, when a stall is not yet final.
const FIRST_INTERVAL_TICKS_MAX: u64 = 2_000;

/// The result of the quiesce phase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Converged,
    /// The core did not converge, and the injected faults do not explain why.
    Stuck(String),
    /// An expected stall, with the proof that the core could not converge.
    Excused(String),
}

/// The state of the quiesce phase, in which a healed core of replicas must converge.
#[derive(Clone, Debug)]
pub(crate) struct Quiesce {
    /// The replicas that were healed.
    pub(crate) core: Vec<ReplicaId>,
    /// The tick by which the core must converge.
    pub(crate) deadline: Tick,
    /// `None` until the phase has ended.
    pub(crate) outcome: Option<Outcome>,
    /// How long the core has to converge.
    allowed_ticks: u64,
    /// The last tick at which each group provably needed a replica outside the core.
    last_blocked: VecMap<GroupId, Tick>,
    interval_ticks: u64,
    interval_end: Tick,
    /// A hash of the core's log positions at the end of the previous interval.
    last_progress: Option<Checksum>,
    /// The expected stall after which the whole cluster was healed.
    stall: Option<ExpectedStall>,
    /// Whether that stall was due to a timeout that is too short for the network.
    is_livelocked: bool,
    /// While the load goes on for a change of members, the tick at which it stops unless the change advances.
    load_until: Option<Tick>,
    /// [`change_steps`] when that tick was set.
    change_steps: u64,
    /// Whether the change was still waiting then, although all its machines were healed.
    has_change_outlasted_load: bool,
    /// Whether the whole cluster must be healed in the next tick.
    pub(super) is_heal_due: bool,
}

impl Quiesce {
    /// Stops fault injection and background load, and heals a random core. After a `stalled`
    /// attempt, the core is the whole cluster.
    pub(super) fn begin(
        stalled: Option<Self>,
        cluster: &mut Cluster,
        clients: &mut ClientPool,
        faults: &mut FaultInjector,
    ) -> Self {
        let core = if stalled.is_some() || healing::is_healed(cluster) {
            cluster.replica_ids().collect()
        } else {
            draw_core(cluster)
        };
        faults.stop(cluster);
        let load = Setting::Load.read(&cluster.run);
        let keeps_load = stalled.is_none() && cluster.is_changing_members() && load > 0;
        // This also takes the fault rates, which have just been reset, to the network and the disks.
        let load = if keeps_load { load } else { 0 };
        settings::set(cluster, clients, Setting::Load, load);
        healing::heal_core(cluster, &core);
        let ticks = convergence_ticks(cluster, clients);
        let load_ticks = ticks.min(leftover_ticks(cluster) + ticks / PROGRESS_INTERVALS);
        let mut interval_ticks = ticks / PROGRESS_INTERVALS;
        if can_heal_more(cluster, &core) {
            interval_ticks = interval_ticks.min(FIRST_INTERVAL_TICKS_MAX);
        }
        Self {
            core,
            deadline: Tick(cluster.tick.0 + ticks),
            outcome: None,
            allowed_ticks: ticks,
            last_blocked: VecMap::new(),
            interval_ticks,
            interval_end: Tick(cluster.tick.0 + interval_ticks),
            last_progress: None,
            is_livelocked: stalled.as_ref().is_some_and(|it| it.is_livelocked),
            stall: stalled.and_then(|it| it.stall),
            load_until: keeps_load.then_some(Tick(cluster.tick.0 + load_ticks)),
            change_steps: change_steps(cluster),
            has_change_outlasted_load: false,
            is_heal_due: false,
        }
    }

    /// Stops the load once the members have changed, or should have. The time to converge starts then. Returns whether it did.
    pub(super) fn stop_load_if_due(
        &mut self,
        cluster: &mut Cluster,
        clients: &mut ClientPool,
    ) -> bool {
        if self.load_until.is_some_and(|until| cluster.tick >= until) {
            self.prolong_load_if_advancing(cluster);
        }
        let is_due = |until: &mut Tick| cluster.tick >= *until || !cluster.is_changing_members();
        if self.load_until.take_if(is_due).is_none() {
            return false;
        }
        settings::set(cluster, clients, Setting::Load, 0);
        self.has_change_outlasted_load = cluster.is_changing_members()
            && unusable_timeouts(cluster).is_none()
            && cluster
                .needed_machines()
                .iter()
                .all(|it| self.core.contains(&it));
        self.allowed_ticks = convergence_ticks(cluster, clients);
        self.deadline = Tick(cluster.tick.0 + self.allowed_ticks);
        self.interval_end = Tick(cluster.tick.0 + self.interval_ticks);
        true
    }

    /// A change waits for rebuilds and for earlier handovers, so it gets another interval after each, up to the deadline.
    /// I13 checks that a rebuild makes progress.
    fn prolong_load_if_advancing(&mut self, cluster: &Cluster) {
        let before = std::mem::replace(&mut self.change_steps, change_steps(cluster));
        let is_rebuilding = cluster.members.iter().any(|member| {
            member.status == Status::Rebuilding && self.core.contains(&member.replica)
        });
        if is_rebuilding || self.change_steps != before {
            let until = Tick(cluster.tick.0 + self.allowed_ticks / PROGRESS_INTERVALS);
            self.load_until = Some(until.min(self.deadline));
        }
    }

    /// Describes the stall that the cluster recovered from, if there was one.
    pub(crate) fn stall_report(&self) -> Option<String> {
        let ExpectedStall { cause, proof, .. } = self.stall.as_ref()?;
        let remedy = match cause {
            StallCause::Timeouts => "the timeouts were reset",
            _ => "every fault was healed",
        };
        (self.outcome == Some(Outcome::Converged))
            .then(|| format!("Stalled until {remedy}: {proof}"))
    }

    /// Whether an action cancels the quiesce phase, because only an undisturbed core must converge.
    /// Disk, clock and process faults on replicas outside the core do not.
    pub(super) fn is_disturbed_by(&self, verb: Verb) -> bool {
        let is_idle = matches!(verb.effect(), Effect::Directs | Effect::Asserts)
            || matches!(verb, Verb::ReadLocal(..));
        !is_idle && verb.victim().is_none_or(|it| self.core.contains(&it))
    }

    /// Checks whether the healed replicas (the core) have converged, stalled or missed the deadline.
    pub(super) fn check(&mut self, cluster: &Cluster, clients: &ClientPool) {
        if self.outcome.is_some() || self.load_until.is_some() {
            return;
        }
        let is_overdue = cluster.tick >= self.deadline;
        if !is_overdue && cluster.tick >= self.interval_end {
            self.record_blocked_groups(cluster, clients);
        }
        let has_changed = !cluster.dirty.is_empty() || cluster.record().step() > 0;
        let outcome = if has_changed && self.unconverged(cluster, clients).next().is_none() {
            Some(Outcome::Converged)
        } else if is_overdue || self.has_stalled(cluster) {
            let stalls: Vec<_> = self.unconverged(cluster, clients).collect();
            match stall_proof::prove_stalls(cluster, &self.core, &stalls) {
                Ok(None) => Some(Outcome::Converged),
                // Data is provably gone although the faults were survivable, so this is a bug.
                Ok(Some(stall)) if self.must_recover(cluster) => {
                    is_overdue.then(|| self.on_permanent_stall(cluster, stalls[0].0, stall))
                }
                Ok(Some(stall)) => self.on_expected_stall(cluster, stall),
                Err((group, text)) if is_overdue => self.on_deadline(cluster, group, text),
                Err(_) => None,
            }
        } else {
            None
        };
        match outcome {
            Some(Outcome::Converged)
                if self.has_change_outlasted_load && self.last_blocked.is_empty() =>
            {
                let text = "the members changed only once the load had stopped".into();
                let outcome = self.report_stuck(cluster, GROUP_METADATA, text);
                self.finish(cluster, clients, outcome);
            }
            Some(outcome) => self.finish(cluster, clients, outcome),
            None => {}
        }
    }

    /// Records the groups that the core cannot recover by itself. An unhealed replica may still help one, however
    /// late, and its deadline must not count the time before that.
    fn record_blocked_groups(&mut self, cluster: &Cluster, clients: &ClientPool) {
        if self.core.len() == cluster.nodes.len() {
            return;
        }
        let stalls: Vec<_> = self.unconverged(cluster, clients).collect();
        for (group, reason) in &stalls {
            if stall_proof::prove_group(cluster, &self.core, *group, reason, &stalls).is_ok() {
                self.last_blocked.insert(*group, cluster.tick);
            }
        }
    }

    /// Whether everything is healed, and the cluster is designed to survive every injected fault.
    fn must_recover(&self, cluster: &Cluster) -> bool {
        !can_heal_more(cluster, &self.core) && cluster.record().oracles.is_within_atlas()
    }

    fn on_permanent_stall(
        &self,
        cluster: &Cluster,
        group: GroupId,
        stall: ExpectedStall,
    ) -> Outcome {
        cluster
            .record_mut()
            .counters
            .stalls_permanent
            .count(stall.cause);
        let text = format!(
            "{}, although every fault was within the fault atlas",
            stall.proof
        );
        self.report_stuck(cluster, group, text)
    }

    /// Schedules healing the whole cluster, or returns the outcome if it is already healed.
    fn on_expected_stall(&mut self, cluster: &Cluster, stall: ExpectedStall) -> Option<Outcome> {
        if can_heal_more(cluster, &self.core) {
            self.stall = Some(stall);
            self.is_heal_due = true;
            return None;
        }
        let mut record = cluster.record_mut();
        record.counters.stalls_permanent.count(stall.cause);
        let proof = record.oracles.with_broken_assumptions(stall.proof);
        Some(Outcome::Excused(proof))
    }

    /// Handles a group that missed the deadline although no data that it needs is lost.
    fn on_deadline(&mut self, cluster: &Cluster, group: GroupId, text: String) -> Option<Outcome> {
        if let Some(blocked) = self.last_blocked.remove(&group) {
            self.deadline = Tick(blocked.0 + self.allowed_ticks);
            return None;
        }
        if let Some(reason) = unusable_timeouts(cluster) {
            self.is_livelocked = livelock_reason(cluster).is_some();
            let (cause, proof) = (StallCause::Timeouts, format!("{text}, and {reason}"));
            return self.on_expected_stall(cluster, ExpectedStall::new(cause, proof));
        }
        Some(self.report_stuck(cluster, group, text))
    }

    fn report_stuck(&self, cluster: &Cluster, group: GroupId, text: String) -> Outcome {
        let core: ReplicaSet = self.core.iter().copied().collect();
        let reason = Unconverged { text };
        let oracles = &mut cluster.record_mut().oracles;
        oracles.report_stuck(cluster.tick, group, core, &reason);
        Outcome::Stuck(oracles.with_broken_assumptions(reason.text))
    }

    /// Whether an interval just ended in which no log in the core advanced. Views are ignored,
    /// because replicas that cannot agree on a log keep changing views.
    fn has_stalled(&mut self, cluster: &Cluster) -> bool {
        if cluster.tick < self.interval_end {
            return false;
        }
        let members = cluster.members.iter();
        let positions: Vec<u64> = members
            .filter(|member| self.core.contains(&member.replica))
            .flat_map(|member| [member.head.0, member.commit_min.0])
            .collect();
        let progress = checksum_words(&positions);
        self.interval_end.0 += self.interval_ticks;
        self.last_progress.replace(progress) == Some(progress)
    }

    /// Runs the final checks and sets the outcome.
    fn finish(&mut self, cluster: &Cluster, clients: &ClientPool, outcome: Outcome) {
        if let (Outcome::Converged, Some(stall)) = (&outcome, &self.stall) {
            let counted = &mut cluster.record_mut().counters;
            counted.stalls_recovered.count(stall.cause);
        }
        for members in cluster.members.chunks(cluster.nodes.len()) {
            let group = members[0].group;
            if self.unconverged_in(cluster, clients, group).is_none() {
                let oracles = &mut cluster.record_mut().oracles;
                oracles.record_convergence(cluster.tick, group);
                oracles.check_after_convergence(&ClusterView {
                    members,
                    ..cluster.view()
                });
            }
        }
        final_checks::audit_durability(cluster);
        final_checks::audit_state_machines(cluster);
        cluster.record_mut().record_violations();
        // Convergence under other timeouts shows that no data was lost, not that this run converges.
        self.outcome = Some(match (outcome, &self.stall) {
            (Outcome::Converged, Some(stall)) if self.is_livelocked => Outcome::Excused(format!(
                "{}. The cluster converged only after the timeouts were reset",
                stall.proof
            )),
            (outcome, _) => outcome,
        });
    }

    /// The groups in which the healed replicas have not converged, each with the first reason.
    fn unconverged(
        &self,
        cluster: &Cluster,
        clients: &ClientPool,
    ) -> impl Iterator<Item = (GroupId, Unconverged)> {
        let groups = cluster.groups.iter();
        groups.filter_map(|&group| Some((group, self.unconverged_in(cluster, clients, group)?)))
    }

    /// Returns why a group has not converged: its healed replicas differ, or a client is waiting.
    fn unconverged_in(
        &self,
        cluster: &Cluster,
        clients: &ClientPool,
        group: GroupId,
    ) -> Option<Unconverged> {
        let config = oracle_config(&cluster.run);
        let voters = cluster.voters(group);
        let core = Vec::from_iter(
            self.core
                .iter()
                .copied()
                .filter(|&it| voters.members.contains(it)),
        );
        if let Err(reason) = check_converged(&cluster.view(), group, &core, &config) {
            return Some(reason);
        }
        let has_followed = |&group: &GroupId| {
            let entered = cluster.entered(group, voters);
            core.iter().any(|&it| entered.contains(it))
        };
        // The metadata group must reach the operator's configuration, and the others the one that it has converged in.
        let wanted = match group {
            _ if !cluster.has_membership() => voters.view,
            // It waits for a topic partition that is behind, whose stall then needs a proof.
            GROUP_METADATA if !cluster.groups.iter().all(has_followed) => voters.view,
            GROUP_METADATA => cluster.wanted_view().unwrap_or(voters.view),
            _ if self
                .unconverged_in(cluster, clients, GROUP_METADATA)
                .is_some() =>
            {
                voters.view
            }
            _ => cluster.voters(GROUP_METADATA).view,
        };
        let has_entered = |&it: &ReplicaId| {
            cluster
                .view()
                .member(it, group)
                .is_some_and(|it| it.view.base() == wanted)
        };
        if cluster.has_membership() && !core.iter().all(has_entered) {
            let members = cluster.voters_in(wanted).members;
            return Some(Unconverged {
                text: format!("the members have not changed to {members}"),
            });
        }
        let waiting = clients.all.iter().find(|client| !client.is_ready(group))?;
        let text = format!("C{} is still waiting for a reply", waiting.id());
        Some(Unconverged { text })
    }
}

/// The rebuilds and handovers that have finished.
fn change_steps(cluster: &Cluster) -> u64 {
    let handovers = |&group: &GroupId| {
        u64::from(cluster.configuration(group).view.configuration()).saturating_sub(1)
    };
    cluster.groups.iter().map(handovers).sum::<u64>() + cluster.record().totals().rebuilds
}

fn can_heal_more(cluster: &Cluster, core: &[ReplicaId]) -> bool {
    core.len() < cluster.nodes.len() || unusable_timeouts(cluster).is_some()
}

/// Draws a random set of replicas that is large enough to make progress, in every configuration that is needed. It
/// includes the machines that a requested change would add to any of them.
fn draw_core(cluster: &Cluster) -> Vec<ReplicaId> {
    let mut rng = Rng::keyed(cluster.seeds.faults, Purpose::Pick, [cluster.tick.0, 0]);
    let wanted = cluster.wanted_members.unwrap_or_default();
    let mut core = ReplicaSet::NONE;
    for voters in cluster.needed_configurations() {
        core = core.union(wanted.without(voters.members));
        let size = rng.between(voters.core_size().into(), voters.members.len().into());
        let mut drawn = Vec::from_iter(voters.members.iter());
        while u32::try_from(drawn.len()).unwrap_or(u32::MAX) > size {
            let index = rng.below(u32::try_from(drawn.len()).unwrap_or(u32::MAX));
            drawn.remove(usize::try_from(index).unwrap_or(0));
        }
        core = core.union(drawn.into_iter().collect());
    }
    core.iter().collect()
}

#[cfg(test)]
mod tests;
