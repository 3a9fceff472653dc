//! Helpers that apply a replica's mutations (disabled rules) to logic that several rules share.

use std::rc::Rc;

use crate::ids::Op;
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::message::DoViewChange;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::quorum::Quorums;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::view_change::dvc_merge::{self, Conflict, Merge, MergeRules};
use crate::protocol::written::RuleName;

impl Replica {
    /// Makes a decision that the `relevant` mutations can change. `rule` is a pure function of the disabled rules. For
    /// each of them without which it gives another result, a `Mutated` event records a *hit*.
    ///
    /// Code that only reads state calls the same function with `self.mutations`, and records nothing.
    #[inline]
    pub(super) fn decide<T: PartialEq>(
        &self,
        relevant: impl IntoIterator<Item = Mutation>,
        ctx: &mut Context<'_>,
        rule: impl Fn(Mutations) -> T,
    ) -> T {
        let decision = rule(self.mutations);
        for mutation in relevant {
            if self.mutations.contains(mutation)
                && decision != rule(self.mutations.with(mutation, false))
            {
                ctx.emit(ProtocolEvent::Mutated { mutation });
            }
        }
        decision
    }

    /// [`Self::decide`] for a rule that is simply skipped: `rule_holds || self.mutation_applies(...)`. Call it only where
    /// it changes the outcome.
    #[must_use]
    pub(super) fn mutation_applies(&self, mutation: Mutation, ctx: &mut Context<'_>) -> bool {
        self.decide([mutation], ctx, |disabled| disabled.contains(mutation))
    }

    /// Returns the quorum sizes, as changed by any mutations and a written `commit` rule.
    pub(super) fn effective_quorums(&self) -> Quorums {
        self.quorums
            .effective(self.member_count(), self.mutations, &self.written)
    }

    /// The count to show for an op that has `have` acks, if a written rule decides it.
    pub(super) fn written_acks_needed(&self, have: u8) -> Option<u8> {
        self.written.acks_needed(have, self.member_count())
    }

    /// Whether this many acks commit an op, by the written rule or else the built-in one.
    pub(super) fn are_enough_acks(&self, acks: u8) -> bool {
        match self.written_acks_needed(acks) {
            Some(needed) => needed == acks,
            None => self.has_commit_quorum(acks),
        }
    }

    pub(super) fn merge_rules(&self) -> MergeRules {
        MergeRules {
            mutations: self.mutations,
            log_rule: self.written.get(RuleName::Log).copied(),
            planted: self.planted,
        }
    }

    /// Merges DoViewChange logs, and emits an event for each mutation that changes the result.
    pub(super) fn merge_logs(
        &self,
        senders: &[&DoViewChange],
        own: &DoViewChange,
        ctx: &mut Context<'_>,
    ) -> Result<Merge, Conflict> {
        let (count, rules) = (self.member_count(), self.merge_rules());
        self.decide(self.mutations.iter(), ctx, |disabled| {
            let rules = rules.with_mutations(disabled);
            dvc_merge::merge_for(Some(own), senders, count, self.merge_quorums(), &rules)
        })
    }

    /// Returns this replica's log up to its first gap, as (headers, head, `commit_max`).
    pub(super) fn own_log(&self) -> (Vec<Rc<Header>>, Op, Op) {
        let suffix = self.suffix().to_vec();
        let head = suffix.last().map_or(self.commit_max, |header| header.op);
        (suffix, head, self.commit_max)
    }
}
