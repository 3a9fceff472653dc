//! The end phase: faults freeze, a drawn core of replicas heals and must converge in time, what lies
//! outside stays broken. Must never help a core beyond healing it.

use crate::digest::checksum_words;
use crate::ids::{Checksum, ClientId, GroupId, Process, ReplicaId, Tick};
use crate::oracle::{Replicas, Unconverged, converged};
use crate::process_set::ProcessSet;
use crate::scenario::network::NetworkOptions;
use crate::scenario::{Setting, Verb};
use crate::sim::observe::oracle_roster;
use crate::sim::simulator::Simulator;
use crate::vsr::quorum::Quorums;

/// Waits that a core has, in view-change waits, before its size adds to them. The wait doubles up to
/// 16×, and every replica may have to take its turn at that length.
const WAITS_BASE: u64 = 40;
const WAITS_PER_REPLICA: u64 = 20;
/// How often the slowest of the other timers may have to run out, for each replica and once more: a
/// client asks one replica after the other, twice.
const TURNS_PER_REPLICA: u64 = 2;
/// A stall is judged at such parts of the time, too: where nothing moved for a part, which is longer
/// than the longest wait, and a proof says that nothing can, the rest would show nothing new.
const PARTS: u64 = 4;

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
}

impl Simulator {
    /// The end phase, where it has begun.
    #[must_use]
    pub fn settling(&self) -> Option<&Settle> {
        self.settle.as_ref()
    }

    pub(super) fn begin_settling(&mut self) {
        let core = self.draw_core();
        let ticks = self.settle_ticks_max();
        self.calm_disks(&core);
        self.freeze_faults();
        let members = core.iter().map(|&replica| Process::Replica(replica));
        self.network
            .heal_among(self.tick.0, members.collect::<ProcessSet>());
        self.heal_clients();
        for &replica in &core {
            // An operator's mistake is put right like any other fault.
            if self.is_miscounted(replica) {
                self.crash(replica);
            }
            let place = &self.places[usize::from(replica.0)];
            if !place.up {
                self.restart(replica);
            } else if place.paused {
                self.set_paused(replica, false);
            }
        }
        self.settle = Some(Settle {
            core,
            deadline: Tick(self.tick.0 + ticks),
            part_ticks: ticks / PARTS,
            looked: (Tick(self.tick.0 + ticks / PARTS), None),
            outcome: None,
        });
    }

    /// How long a core may take to converge, whatever its timers are set to.
    fn settle_ticks_max(&self) -> u64 {
        let (knobs, replicas) = (&self.run.knobs, u64::from(self.run.cluster.replicas));
        let waits = WAITS_BASE + WAITS_PER_REPLICA * replicas;
        let views = waits * u64::from(knobs.view_change_wait_ticks);
        let slowest = knobs
            .timer_ticks_max()
            .max(u64::from(self.run.workload.retry_ticks));
        views.max(slowest * TURNS_PER_REPLICA * (replicas + 1))
    }

    /// Whether an action ends the end phase: a core that is left alone must converge, and nobody else. What
    /// is done to the disk, the clock or the power of a replica outside is no business of the core.
    pub(super) fn disturbs_core(&self, verb: Verb) -> bool {
        match (&self.settle, verb) {
            (None, _)
            | (
                _,
                Verb::Settle | Verb::EndStory | Verb::Luck(_) | Verb::Expect(..) | Verb::Never(..),
            ) => false,
            (
                Some(settle),
                Verb::Crash(replica)
                | Verb::Restart(replica)
                | Verb::Pause(replica)
                | Verb::Resume(replica)
                | Verb::Corrupt(replica, ..)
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

    /// Clients reach everybody again: the primary may lie outside the core.
    fn heal_clients(&mut self) {
        for replica in self.replica_ids() {
            let clients = (0..self.run.cluster.clients).map(ClientId);
            let ends = clients
                .map(Process::Client)
                .chain([Process::Replica(replica)]);
            self.network
                .heal_among(self.tick.0, ends.collect::<ProcessSet>());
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
        let capacity = self.run.faults.network.link_capacity;
        self.run.faults.network = NetworkOptions::none();
        self.run.faults.network.link_capacity = capacity;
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
        let (is_over, deadline) = (self.tick >= settle.deadline, settle.deadline);
        let has_changed = !self.moved.is_empty() || self.step() > 0;
        let mut groups = self.groups.iter();
        let outcome = if has_changed && groups.all(|&group| self.unconverged_in(group).is_none()) {
            Some(Outcome::Converged)
        } else if is_over {
            Some(self.judge_stalls(&self.unconverged()))
        } else if self.stands_still() {
            self.excuses(&self.unconverged()).ok().map(Outcome::Excused)
        } else {
            None
        };
        if let Some(outcome) = outcome {
            debug_assert!(self.tick <= deadline, "judged once");
            self.end_settling(outcome);
        }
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
        if matches!(outcome, Outcome::Converged) {
            let view = self.cluster_view();
            let oracles = &mut self.world.record.borrow_mut().oracles;
            for &group in &self.groups {
                oracles.converged(self.tick, group);
            }
            oracles.at_rest(&view);
        }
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

    /// The time is over. A stall without an excuse is told to the oracles.
    fn judge_stalls(&self, stalls: &[(GroupId, Unconverged)]) -> Outcome {
        match self.excuses(stalls) {
            Ok(proofs) => Outcome::Excused(proofs),
            Err((group, text)) => {
                let why = Unconverged { text: text.clone() };
                let core = self.core().into_iter().collect::<Replicas>();
                let oracles = &mut self.world.record.borrow_mut().oracles;
                oracles.stuck(self.tick, group, core, &why);
                Outcome::Stuck(text)
            }
        }
    }
}
