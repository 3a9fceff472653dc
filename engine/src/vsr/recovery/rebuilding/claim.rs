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

use crate::ids::{Incarnation, Op, ReplicaId};
use crate::prng::Rng;
use crate::vsr::config::ReplicaConfig;
use crate::vsr::mutation::Rules;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::superblock::Durability;

/// The incarnations in a generation, which limits how often a replica can restart from one disk.
const GENERATION: u32 = 1_000_000;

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

    pub(in crate::vsr) fn knows_own_incarnation(&self) -> bool {
        self.min_incarnations[usize::from(self.config.replica.0)].0 > 0
    }

    fn draw_nonce(&mut self) {
        self.rebuild.nonce = self.jitter.next_u64();
    }

    /// Moves to the next incarnation after a restart, or repeats a claim that was not granted yet.
    pub(in crate::vsr) fn renew_incarnation(&mut self, ctx: &mut Context<'_>) {
        if self.durable.rebuilding && !self.knows_own_incarnation() {
            return self.draw_nonce();
        }
        match self.incarnation.0.checked_add(1) {
            Some(next) if next % GENERATION > 0 => self.incarnation = Incarnation(next),
            _ => {
                let rule = "a disk must be replaced before its millionth restart";
                self.fail_assertion(rule, Op(0), ctx);
            }
        }
    }

    /// Claims a later generation once enough peers have recorded this one, and their primary has refused it.
    pub(super) fn claim_again_if_refused(&mut self, ctx: &mut Context<'_>) {
        let peers = (0..self.config.replica_count).map(ReplicaId);
        let (mut is_refused, mut lowest, mut highest) = (false, u32::MAX, 0);
        for answer in peers.filter_map(|peer| self.answer_of(peer)) {
            is_refused |= answer.is_primary && !answer.is_granted && self.is_confirmed(answer.view);
            let generation = answer.recorded.0 / GENERATION;
            (lowest, highest) = (lowest.min(generation), highest.max(generation));
        }
        if !is_refused || !self.is_claiming_incarnation() {
            return;
        }
        // Some replica has already claimed the highest, so claiming that again is as safe as it was then.
        let Some(next) = highest.max(lowest + 1).checked_mul(GENERATION) else {
            let rule = "a replica must not run out of incarnations";
            return self.fail_assertion(rule, Op(0), ctx);
        };
        self.incarnation = Incarnation(next);
        self.rebuild.answers = Default::default();
        self.rebuild.offer = None;
        self.phase.probe_attempts = 0;
        self.write_superblock(ctx);
    }
}
