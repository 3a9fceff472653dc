//! The rules in force at a replica: what a mutation switches off, at the places that more than one rule shares.
//! Must never decide what a rule says.

use std::rc::Rc;

use crate::ids::Op;
use crate::vsr::entry::Header;
use crate::vsr::events::note::Note;
use crate::vsr::message::DoViewChange;
use crate::vsr::mutation::{Mutation, Mutations};
use crate::vsr::quorum::Quorums;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::view_change::dvc_merge::{self, Conflict, Merge};

impl Replica {
    /// Whether a rule is off, at a place where that makes a difference.
    pub(super) fn skips(&self, mutation: Mutation, ctx: &mut Context<'_>) -> bool {
        let is_off = self.mutations.contains(mutation);
        if is_off {
            ctx.note(Note::Mutated { mutation });
        }
        is_off
    }

    /// The quorums, with those of rules that are off.
    pub(super) fn quorums_in_force(&self) -> Quorums {
        self.mutations.quorums(self.roster.replica_count)
    }

    /// The merge by the rules in force. One that is off is told of where it changes the outcome.
    pub(super) fn merge_logs(
        &self,
        senders: &[&DoViewChange],
        ctx: &mut Context<'_>,
    ) -> Result<Merge, Conflict> {
        let count = self.roster.replica_count;
        let by = |mutations: Mutations| dvc_merge::merge(senders, count, mutations);
        let merged = by(self.mutations);
        for mutation in self.mutations.iter() {
            if merged != by(self.mutations.with(mutation, false)) {
                self.skips(mutation, ctx);
            }
        }
        merged
    }

    /// Our own log up to its first hole, in the form of a merged one.
    pub(super) fn own_log(&self) -> (Vec<Rc<Header>>, Op, Op) {
        let suffix = self.suffix().to_vec();
        let head = suffix.last().map_or(self.commit_max, |header| header.op);
        (suffix, head, self.commit_max)
    }
}
