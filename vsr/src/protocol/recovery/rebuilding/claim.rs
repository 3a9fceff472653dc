//! How a wiped replica learns its incarnation from its peers (protocol section 6). It must exceed every
//! incarnation that has voted, and neither the disk nor a clock can tell what those were.
//!
//! Incarnations are numbered in generations, and each disk has its own. A wiped replica claims the first
//! number of a generation, starting with generation 1, and tags the claim with a random nonce. Peers record a
//! claim like any RequestRebuild. The primary grants it if it had no record that high. Otherwise the replica
//! claims a later generation.
//!
//! # Why this is safe
//!
//! A grant counts only with the responses that a rebuild needs, and the nonce shows that they were sent after
//! the wipe. That primary therefore knows of every earlier rebuild that finished, so no replica has voted in
//! a generation that it grants. A backup may have missed such a rebuild, so only a claim that arrived in the
//! primary's own view is granted.
//!
//! A delayed claim from an abandoned rebuild must not void the votes of a later one. So generation g + 1 is
//! claimed only once those same responses show g to be recorded. No later primary grants g or less.
//!
//! A primary knows only the rebuilds of its own configuration, so each configuration has its own range of generations.

use std::ops::Range;

use crate::ids::{Incarnation, Op, ReplicaId, View};
use crate::prng::Rng;
use crate::protocol::config::ReplicaConfig;
use crate::protocol::mutation::{Mutation, Rules};
use crate::protocol::replica::{Context, Replica};
use crate::protocol::superblock::Durability;

/// The incarnations in a generation, which limits how often a replica can restart from one disk.
const GENERATION: u32 = 1_000_000;
/// The incarnations of the first configuration. It has more than the others, because it may be the only one.
const FIRST_RANGE: u32 = 1_200 * GENERATION;
const LATER_RANGE: u32 = 100 * GENERATION;
/// The second half of a later range has generations of this length, so that it allows as many rebuilds as the first.
const SHORT_GENERATION: u32 = 40_000;

/// The incarnations that are granted in a view's configuration.
fn incarnations(view: View) -> Range<u32> {
    let Some(index) = u32::from(view.configuration()).checked_sub(2) else {
        return GENERATION..FIRST_RANGE;
    };
    let start = FIRST_RANGE + index * LATER_RANGE;
    start..start + LATER_RANGE
}

/// The generation that includes an incarnation.
fn generation(Incarnation(number): Incarnation) -> Range<u32> {
    let is_short = number >= FIRST_RANGE && number % LATER_RANGE >= LATER_RANGE / 2;
    let length = if is_short {
        SHORT_GENERATION
    } else {
        GENERATION
    };
    let start = number - number % length;
    start..start.saturating_add(length)
}

impl Replica {
    /// Boots a wiped replica of a `persisted` group, which learns its incarnation from its peers. The nonce is
    /// drawn from `jitter`, so that must be seeded differently at every boot.
    pub fn boot_blank(
        config: ReplicaConfig,
        rules: impl Into<Rules>,
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let first = (Incarnation(GENERATION), Durability::Persisted);
        let mut replica = Self::new_wiped(config, rules.into(), first, jitter);
        replica.draw_nonce();
        replica.begin_rebuild(ctx);
        replica
    }

    /// Whether a wiped replica's claim is still to be granted. From then on it records its own incarnation.
    pub(crate) fn is_claiming_incarnation(&self) -> bool {
        self.is_rebuilding() && !self.knows_own_incarnation()
    }

    pub(in crate::protocol) fn knows_own_incarnation(&self) -> bool {
        self.min_incarnations[usize::from(self.config.replica.0)].0 > 0
    }

    fn draw_nonce(&mut self) {
        self.rebuild.nonce = self.jitter.next_u64();
    }

    /// Moves to the next incarnation after a restart, or repeats a claim that was not granted yet.
    pub(in crate::protocol) fn renew_incarnation(&mut self, ctx: &mut Context<'_>) {
        if self.durable.rebuilding && !self.knows_own_incarnation() {
            return self.draw_nonce();
        }
        match self.incarnation.0.checked_add(1) {
            Some(next) if next < generation(self.incarnation).end => {
                self.incarnation = Incarnation(next)
            }
            _ => {
                let rule = "a disk must be replaced before restarts use up its incarnations";
                self.fail_assertion(rule, Op(0), ctx);
            }
        }
    }

    /// Whether a claim exceeds every incarnation of the earlier configurations.
    pub(super) fn may_grant(&self, claim: Incarnation, ctx: &mut Context<'_>) -> bool {
        claim.0 >= incarnations(self.view).start
            || self.mutation_applies(Mutation::HandoverWithoutIncarnations, ctx)
    }

    /// Claims a later generation once enough peers have recorded this one, and their primary has refused it.
    pub(super) fn claim_again_if_refused(&mut self, ctx: &mut Context<'_>) {
        let peers = (0..self.config.replica_count).map(ReplicaId);
        let (mut refused_in, mut after_lowest, mut highest) = (None, u32::MAX, 0);
        for answer in peers.filter_map(|peer| self.answer_of(peer)) {
            let (have, need) = self.count_answers(answer.view);
            if answer.is_refusal && have >= need {
                refused_in = refused_in.max(Some(answer.view));
            }
            let recorded = generation(answer.recorded);
            after_lowest = after_lowest.min(recorded.end);
            highest = highest.max(recorded.start);
        }
        let Some(view) = refused_in.filter(|_| self.is_claiming_incarnation()) else {
            return;
        };
        // Some replica has already claimed the highest, so claiming that again is as safe as it was then.
        let next = highest.max(after_lowest).max(incarnations(view).start);
        if next > highest && next >= incarnations(view).end {
            let rule = "a replica must not run out of incarnations";
            return self.fail_assertion(rule, Op(0), ctx);
        }
        self.incarnation = Incarnation(next);
        self.rebuild.answers = Default::default();
        self.phase.probe_attempts = 0;
        self.write_superblock(ctx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generations_fill_each_range_without_overlap() {
        for (start, end, expected) in [
            (1, 1_200, 1_199),
            (1_200, 1_300, 1_300),
            (4_100, 4_200, 1_300),
        ] {
            let (mut next, mut count) = (start * GENERATION, 0);
            while next < end * GENERATION {
                let range = generation(Incarnation(next));
                assert_eq!(generation(Incarnation(range.end - 1)), next..range.end);
                (next, count) = (range.end, count + 1);
            }
            assert_eq!((next, count), (end * GENERATION, expected));
        }
    }
}
