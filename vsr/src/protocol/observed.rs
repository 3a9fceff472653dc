//! Facts that a replica reports only while it is observed: the inputs and result of each log merge,
//! and the entries that it drops. They are not events, so they change no event number and no hash.

use std::rc::Rc;

use crate::ids::{Op, ReplicaId, View};
use crate::protocol::entry::Header;
use crate::protocol::message::DoViewChange;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::replica::Replica;
use crate::protocol::view_change::dvc_merge::{Merge, MergeRules};
use crate::protocol::written::Asked;

pub enum Fact {
    Merge(Box<MergeAttempt>),
    Misreport(Box<Misreport>),
    Asked(Asked),
    /// The replica removed this entry from its log.
    Dropped(Rc<Header>),
}

/// What a new primary has received, and what it made of it.
pub struct MergeAttempt {
    pub view: View,
    /// The number of members.
    pub replica_count: u8,
    /// As configured, regardless of `rules`.
    pub quorums: crate::protocol::quorum::Quorums,
    pub rules: MergeRules,
    pub received: Vec<Received>,
    pub result: MergeResult,
    /// The verified headers of the primary's log, once it has installed the new one.
    pub installed: Vec<Rc<Header>>,
    pub has_halted: bool,
}

impl MergeAttempt {
    /// The senders whose logs count towards the quorum.
    pub fn counted(&self) -> crate::protocol::ReplicaSet {
        let counts_pre_wipe = self.rules.mutations.contains(Mutation::CountPreWipeVotes);
        let counted = self
            .received
            .iter()
            .filter(|it| (counts_pre_wipe || !it.predates_wipe) && !it.dvc.rebuilding);
        counted.map(|it| it.from).collect()
    }
}

pub struct Received {
    pub from: ReplicaId,
    pub dvc: Rc<DoViewChange>,
    /// The sender's disk has been wiped since it sent this.
    pub predates_wipe: bool,
}

pub enum MergeResult {
    /// The primary has not merged, because its own DoViewChange is missing or it forfeited the view.
    NotTried,
    Merged(Merge),
    /// A mutation made the primary keep its own log.
    OwnLog(Merge),
    /// The logs contradict each other, and the primary halted.
    Conflict,
}

/// A DoViewChange that mutations changed.
pub struct Misreport {
    pub view: View,
    pub sent: Rc<DoViewChange>,
    /// What the replica would have sent with every rule enabled.
    pub by_rule: DoViewChange,
    pub mutations: Mutations,
}

impl Replica {
    /// Makes the replica collect facts from now on.
    pub(crate) fn start_observing(&mut self) {
        self.facts = Some(Vec::new());
    }

    /// Returns the facts collected since the last call, or `None` if the replica is not observed.
    pub(crate) fn take_facts(&mut self) -> Option<Vec<Fact>> {
        self.facts.as_mut().map(std::mem::take)
    }

    pub(super) fn report(&mut self, fact: impl FnOnce(&Self) -> Fact) {
        if let Some(mut facts) = self.facts.take() {
            facts.push(fact(self));
            self.facts = Some(facts);
        }
    }

    pub(super) fn report_merge(&mut self, result: MergeResult) {
        self.report(|replica| Fact::Merge(Box::new(replica.merge_attempt(result))));
    }

    fn merge_attempt(&self, result: MergeResult) -> MergeAttempt {
        let incarnations = self.merged_min_incarnations();
        let mut received = Vec::new();
        for (index, slot) in (0_u8..).zip(&self.phase.do_view_changes) {
            if let Some((incarnation, dvc)) = slot {
                received.push(Received {
                    from: ReplicaId(index),
                    dvc: Rc::clone(dvc),
                    predates_wipe: *incarnation < incarnations[usize::from(index)],
                });
            }
        }
        let is_installed = self.phase.stage.has_chosen_log() && !self.is_halted();
        MergeAttempt {
            view: self.view,
            replica_count: self.member_count(),
            quorums: self.merge_quorums(),
            rules: self.merge_rules(),
            received,
            result,
            has_halted: self.is_halted(),
            installed: if is_installed {
                self.log.headers_from(self.log.proven_from())
            } else {
                Vec::new()
            },
        }
    }

    /// Reports a DoViewChange that differs from the one that the rules prescribe.
    pub(super) fn report_if_misreported(&mut self, sent: &Rc<DoViewChange>, commit_max: Op) {
        let enabled = self.mutations;
        if self.facts.is_none() || enabled.is_empty() {
            return;
        }
        let mut mutations = Mutations::default();
        if (sent.head, sent.commit_max) != (self.log.head(), commit_max) {
            mutations = mutations.with(Mutation::ReportOnlyExecutedOps, true);
        }
        self.mutations = Mutations::default();
        let mut by_rule = self.build_do_view_change(self.log.head(), commit_max);
        for mutation in enabled.iter() {
            self.mutations = Mutations::default().with(mutation, true);
            if self.build_do_view_change(self.log.head(), commit_max) != by_rule {
                mutations = mutations.with(mutation, true);
            }
        }
        self.mutations = enabled;
        // This mutation takes effect at boot, so rebuilding the message does not undo it.
        let has_lost_memory = self.acks_from_memory() && self.earlier_acks.is_unconfirmed();
        if has_lost_memory && by_rule.trusted {
            by_rule.trusted = false;
            mutations = mutations.with(Mutation::NackAfterLosingMemory, true);
        }
        if !mutations.is_empty() {
            self.report(|replica| {
                Fact::Misreport(Box::new(Misreport {
                    view: replica.view,
                    sent: Rc::clone(sent),
                    by_rule,
                    mutations,
                }))
            });
        }
    }
}
