//! The quiesce phase. Fault injection stops and a random core of replicas is healed, while the rest stay broken. The
//! core must converge. If it provably cannot, everything is healed, and then the whole cluster must converge.

pub(super) mod final_checks;
pub(super) mod stall_cause;
pub(super) mod stall_proof;
pub(super) mod timeouts;

use crate::digest::checksum_words;
use crate::ids::{Checksum, GroupId, ReplicaId, Tick};
use crate::oracle::{ClusterView, Replicas, Unconverged, converged};
use crate::scenario::network::NetworkOptions;
use crate::scenario::{Action, Setting, Verb};
use crate::sim::observe::oracle_roster;
use crate::sim::quiesce::stall_cause::{ExpectedStall, StallCause};
use crate::sim::simulator::Simulator;
use crate::trace::Actor;
use crate::vsr::quorum::Quorums;

/// A proven stall ends the wait early once no log has moved for such a part of the time allowed.
const PARTS: u64 = 4;
/// The longest part while healing everything is still to come, since that stall is not the final verdict.
const FIRST_PART_TICKS_MAX: u64 = 2_000;

/// How the end phase ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The core converged.
    Converged,
    /// It did not, and nothing excuses it.
    Stuck(String),
    /// It did not, and could not: the proof.
    Excused(String),
}

/// The end phase.
#[derive(Clone, Debug)]
pub struct Settle {
    /// The core.
    pub core: Vec<ReplicaId>,
    /// When it must have converged.
    pub deadline: Tick,
    /// A part of its time.
    part_ticks: u64,
    /// When a part is over next, and what the core had done at the end of the last one.
    looked: (Tick, Option<Checksum>),
    /// How it ended.
    pub outcome: Option<Outcome>,
    /// The expected stall that made it heal everything.
    stall: Option<ExpectedStall>,
    /// Whether everything is healed in the next tick.
    is_heal_due: bool,
}

impl Settle {
    /// Describes the stall that the cluster recovered from, if there was one.
    pub(crate) fn stall_report(&self) -> Option<String> {
        let ExpectedStall { cause, proof } = self.stall.as_ref()?;
        let remedy = match cause {
            StallCause::Timeouts => "the timeouts were reset",
            _ => "every fault was healed",
        };
        (self.outcome == Some(Outcome::Converged))
            .then(|| format!("Stalled until {remedy}: {proof}"))
    }
}

impl Simulator {
    /// The end phase, where it has begun.
    #[must_use]
    pub fn settling(&self) -> Option<&Settle> {
        self.settle.as_ref()
    }

    pub(super) fn begin_settling(&mut self) {
        let core = if self.is_healed() {
            self.replica_ids().collect()
        } else {
            self.draw_core()
        };
        self.quiesce(core, None);
    }

    /// Heals the whole cluster in the tick after an expected stall. Returns whether it did.
    pub(super) fn heal_after_stall(&mut self) -> bool {
        let Some(settle) = self.settle.take_if(|settle| settle.is_heal_due) else {
            return false;
        };
        if self.unusable_timeouts().is_some() {
            self.reset_timeouts();
        }
        self.act(Action::of(Verb::Heal), Actor::Settle);
        self.quiesce(self.replica_ids().collect(), settle.stall);
        true
    }

    fn quiesce(&mut self, core: Vec<ReplicaId>, stall: Option<ExpectedStall>) {
        self.calm_disks(&core);
        self.freeze_faults();
        self.heal_core(&core);
        let ticks = self.convergence_ticks();
        let mut part_ticks = ticks / PARTS;
        if self.can_heal_more(&core) {
            part_ticks = part_ticks.min(FIRST_PART_TICKS_MAX);
        }
        self.settle = Some(Settle {
            core,
            deadline: Tick(self.tick.0 + ticks),
            part_ticks,
            looked: (Tick(self.tick.0 + part_ticks), None),
            outcome: None,
            stall,
            is_heal_due: false,
        });
    }

    fn can_heal_more(&self, core: &[ReplicaId]) -> bool {
        core.len() < self.places.len() || self.unusable_timeouts().is_some()
    }

    /// Whether an action ends the end phase: a core that is left alone must converge, and nobody else. What
    /// is done to the disk, the clock or the power of a replica outside is no business of the core.
    pub(super) fn disturbs_core(&self, verb: Verb) -> bool {
        match (&self.settle, verb) {
            (None, _)
            | (
                _,
                Verb::Settle
                | Verb::EndStory
                | Verb::Luck(_)
                | Verb::Reseed(..)
                | Verb::Pick(..)
                | Verb::Expect(..)
                | Verb::Never(..),
            ) => false,
            (
                Some(settle),
                Verb::Crash(replica)
                | Verb::Restart(replica)
                | Verb::Pause(replica)
                | Verb::Resume(replica)
                | Verb::Corrupt(replica, ..)
                | Verb::CorruptSnapshot(replica)
                | Verb::CorruptSuperblock(replica, _)
                | Verb::Punch(replica, ..)
                | Verb::Misdirect(replica, ..)
                | Verb::Tear(replica)
                | Verb::Lie(replica, ..)
                | Verb::Slow(replica, ..)
                | Verb::Skew(replica, ..)
                | Verb::Wipe(replica)
                | Verb::FailSync(replica)
                | Verb::FailRead(replica)
                | Verb::Fill(replica, _)
                | Verb::Boot(replica, _),
            ) => settle.core.contains(&replica),
            (Some(_), _) => true,
        }
    }

    /// A random set of at least a view-change quorum.
    fn draw_core(&self) -> Vec<ReplicaId> {
        let count = self.run.cluster.replicas;
        let quorum = Quorums::of(count).view_change;
        let mut rng = self.pick_rng(0);
        let size = rng.between(u32::from(quorum), u32::from(count));
        let mut left: Vec<ReplicaId> = self.replica_ids().collect();
        while u32::try_from(left.len()).unwrap_or(u32::MAX) > size {
            let place = rng.below(u32::try_from(left.len()).unwrap_or(u32::MAX));
            left.remove(usize::try_from(place).unwrap_or(0));
        }
        left
    }

    fn freeze_faults(&mut self) {
        let network = &mut self.run.faults.network;
        *network = NetworkOptions {
            link_capacity: network.link_capacity,
            ordered: network.ordered,
            ..NetworkOptions::none()
        };
        self.run.faults.crash_per_million = 0;
        self.run.faults.restart_per_million = 0;
        self.run.faults.cluster_crash_per_million = 0;
        self.run.faults.cluster_restart_per_million = 0;
        self.run.faults.view_change_crash_per_million = 0;
        self.set(Setting::Load, 0);
    }

    pub(super) fn watch_settling(&mut self) {
        let Some(settle) = &self.settle else {
            return;
        };
        if settle.outcome.is_some() {
            return;
        }
        let is_over = self.tick >= settle.deadline;
        let has_changed = !self.moved.is_empty() || self.step() > 0;
        let mut groups = self.groups.iter();
        if has_changed && groups.all(|&group| self.unconverged_in(group).is_none()) {
            self.end_settling(Outcome::Converged);
        } else if is_over || self.stands_still() {
            match self.excuses(&self.unconverged()) {
                Ok(None) => self.end_settling(Outcome::Converged),
                Ok(Some(stall)) => self.on_expected_stall(stall),
                Err((group, text)) if is_over => self.on_deadline(group, text),
                Err(_) => {}
            }
        }
    }

    fn on_expected_stall(&mut self, stall: ExpectedStall) {
        if self.can_heal_more(&self.core())
            && let Some(settle) = &mut self.settle
        {
            settle.stall = Some(stall);
            settle.is_heal_due = true;
            self.wake_hands();
            return;
        }
        self.world
            .record
            .borrow_mut()
            .counted
            .stalls_permanent
            .count(stall.cause);
        let proof = self
            .world
            .record
            .borrow()
            .oracles
            .with_broken_assumptions(stall.proof);
        self.end_settling(Outcome::Excused(proof));
    }

    /// The time is over and the disks do not explain why a group has not converged.
    fn on_deadline(&mut self, group: GroupId, text: String) {
        if let Some(reason) = self.unusable_timeouts() {
            return self.on_expected_stall(ExpectedStall {
                cause: StallCause::Timeouts,
                proof: format!("{text}, and {reason}"),
            });
        }
        let (core, why) = (Replicas::from_iter(self.core()), Unconverged { text });
        let mut record = self.world.record.borrow_mut();
        record.oracles.stuck(self.tick, group, core, &why);
        let text = record.oracles.with_broken_assumptions(why.text);
        drop(record);
        self.end_settling(Outcome::Stuck(text));
    }

    /// Whether a part of the time is over and the log of no replica of the core moved in it. Views do: those
    /// who cannot decide on a log leave one after the other.
    fn stands_still(&mut self) -> bool {
        let Some(settle) = self.settle.as_ref() else {
            return false;
        };
        let (due, before) = settle.looked;
        if self.tick < due {
            return false;
        }
        let members = self.cluster_view().members;
        let inside = members
            .iter()
            .filter(|member| settle.core.contains(&member.replica));
        let words: Vec<u64> = inside
            .flat_map(|member| [member.head.0, member.commit_min.0])
            .collect();
        let now = checksum_words(&words);
        if let Some(settle) = &mut self.settle {
            settle.looked = (Tick(due.0 + settle.part_ticks), Some(now));
        }
        before == Some(now)
    }

    pub(super) fn core(&self) -> Vec<ReplicaId> {
        let settle = self.settle.as_ref();
        settle.map_or(Vec::new(), |settle| settle.core.clone())
    }

    fn end_settling(&mut self, outcome: Outcome) {
        let stall = self.settle.as_ref().and_then(|it| it.stall.as_ref());
        if let (Outcome::Converged, Some(stall)) = (&outcome, stall) {
            self.world
                .record
                .borrow_mut()
                .counted
                .stalls_recovered
                .count(stall.cause);
        }
        for members in self.members.chunks(self.places.len()) {
            let group = members[0].group;
            if self.unconverged_in(group).is_none() {
                let oracles = &mut self.world.record.borrow_mut().oracles;
                oracles.converged(self.tick, group);
                oracles.at_rest(&ClusterView {
                    members,
                    ..self.cluster_view()
                });
            }
        }
        self.audit_durability();
        self.check_contents();
        self.world.record.borrow_mut().tell_violations();
        if let Some(settle) = &mut self.settle {
            settle.outcome = Some(outcome);
        }
    }

    /// Every replica's messages against the auditors'.
    fn check_contents(&self) {
        let record = &mut *self.world.record.borrow_mut();
        for &id in &self.groups {
            for replica in self.replica_ids() {
                let Some(group) = self.group(replica, id) else {
                    continue;
                };
                let group = group.borrow();
                record.counted.replicas_compared += 1;
                let executed = group.replica.commit_min();
                let auditors = &mut record.auditors;
                auditors.check_machine(id, replica, executed, &group.machine);
            }
        }
        record.counted.messages_compared = record.auditors.messages_compared();
    }

    /// The groups in which the core has not converged, each with the first thing that keeps it from
    /// it.
    fn unconverged(&self) -> Vec<(GroupId, Unconverged)> {
        let groups = self.groups.iter();
        let apart = groups.filter_map(|&group| Some((group, self.unconverged_in(group)?)));
        apart.collect()
    }

    /// Replicas first, then clients, who must all have their answers.
    pub(super) fn unconverged_in(&self, group: GroupId) -> Option<Unconverged> {
        let settle = self.settle.as_ref()?;
        let view = self.cluster_view();
        let roster = oracle_roster(&self.run);
        if let Err(why) = converged(&view, group, &settle.core, &roster) {
            return Some(why);
        }
        let waiting = self.clients.iter().find(|client| !client.is_ready(group))?;
        Some(Unconverged {
            text: format!("C{} is still waiting for a reply", waiting.id()),
        })
    }
}

#[cfg(test)]
mod tests;
