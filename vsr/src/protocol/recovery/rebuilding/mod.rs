//! Rebuilding after a disk wipe (protocol section 6). The replica has forgotten its acks and votes, so it
//! must not ack or vote until peers have restored its log, and must not trust a single peer's view. `replicated/promise.rs`
//! has its part in the view changes of a `replicated` group.
//!
//! # Why this is safe
//!
//! With n replicas and a view-change quorum of vc, the replica queries n − vc + 1 voting peers. Any
//! view-change quorum includes vc − 1 of its peers. That makes n out of n − 1 peers, so one is in both sets.
//! If that peer joined the view before responding, it reports the view, and the rebuild targets that view's
//! log or a newer one. Otherwise its DoViewChange carries the new incarnation, which voids the old
//! incarnation's vote. Old PrepareOks need no such rule: their ops were in the primary's log before the wipe,
//! so the target log has them, or is from a newer view whose quorum had to keep them. The replica does not
//! vote without them meanwhile. With vc = 1 there are too few peers, and the rebuild never ends: the replica
//! may have started a view that no peer has heard of yet.
//!
//! A wipe also erases the recorded incarnations of peers, so the replica must relearn them before it votes.
//! Otherwise three replicas can lose an op: R2 votes for view 1, and is wiped and rebuilt; R1, which recorded
//! that, is wiped and rebuilt; R0 and R2 commit; R1 starts view 1 with the delayed vote, without the op. For
//! n > 5 the responders of two wiped replicas need not intersect, but each set includes a primary, and every
//! primary knows all incarnations of its configuration. It either recorded them itself, or inherited them from a DoViewChange
//! quorum that includes a responder. A response stops counting if its sender is wiped too.
//!
//! All of this needs a new incarnation to be higher than every earlier one, which `claim.rs` ensures.
//!
//! # Messages
//!
//! A replica sends `ClaimIncarnation` until it has its incarnation, and `RequestRebuild` from then on. Backups respond
//! with `ClaimAnswer` and `RebuildAnswer`, and a primary with `RebuildOffer`. In a `replicated` group, a replica makes
//! no claim, but waits for the incarnation that it is granted in the metadata group.
//!
//! The grant and the log are one message. Otherwise a handover could commit between the two, and from then on the old
//! primary must not rebuild anyone.

mod claim;

use std::rc::Rc;

use crate::ids::{Incarnation, Op, REPLICAS_MAX, ReplicaId, View};
use crate::prng::Rng;
use crate::protocol::config::ReplicaConfig;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, LeaveCause, TransferEnd};
use crate::protocol::log::SlotState;
use crate::protocol::message::{DoViewChange, Message, MinIncarnations, StartView};
use crate::protocol::mutation::{Mutation, Rules};
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::status::Status;
use crate::protocol::superblock::{Durability, Superblock};
use crate::protocol::timeout::Timer;

/// A peer's response to RequestRebuild.
#[derive(Debug)]
struct Answer {
    incarnation: Incarnation,
    view: View,
    /// Whether the peer is the primary of `view`, and has refused our claim.
    is_refusal: bool,
    /// The log that it offers as the primary of `view`.
    offer: Option<Rc<StartView>>,
    /// The peer's record of our incarnation.
    recorded: Incarnation,
}

/// A wiped peer's incarnation, with its nonce if that is only claimed.
pub(in crate::protocol) type RebuildRequest = (Incarnation, Option<u64>);

/// The state of a rebuild after a disk wipe, on the wiped replica and on its peers.
#[derive(Debug, Default)]
pub(in crate::protocol) struct Rebuild {
    /// The latest response from each peer.
    answers: [Option<Answer>; REPLICAS_MAX as usize],
    /// The adopted log. The rebuild completes once all of it is on disk.
    target: Option<Rc<StartView>>,
    /// After a rebuild, the last op whose commit may have been stable before the wipe.
    completed_head: Option<Op>,
    /// Identifies the responses to this boot's claims.
    nonce: u64,
    /// The request of each wiped peer that is waiting for our superblock write, or incarnation zero.
    pending_requests: [RebuildRequest; REPLICAS_MAX as usize],
    /// The highest incarnation in which each peer has shown that it is not rebuilding.
    seen_voting: MinIncarnations,
}

impl Rebuild {
    pub(in crate::protocol) fn from_superblock(superblock: &Superblock) -> Self {
        Self {
            completed_head: superblock.rebuilt,
            ..Self::default()
        }
    }

    pub(in crate::protocol) fn completed_head(&self) -> Option<Op> {
        self.completed_head
    }

    pub(in crate::protocol) fn has_target(&self) -> bool {
        self.target.is_some()
    }

    /// The view and head of each log on offer.
    pub(in crate::protocol) fn offers(&self) -> impl Iterator<Item = (View, Op)> {
        let answers = self.answers.iter().flatten();
        answers.filter_map(|it| Some((it.view, it.offer.as_ref()?.head())))
    }

    /// Notes a message that no rebuilding replica sends. That stays true of its incarnation, however old the message is.
    pub(in crate::protocol) fn observe(&mut self, sender: Sender, message: &Message) {
        let is_voting = match message {
            Message::DoViewChange(dvc) => !dvc.rebuilding,
            Message::Prepare { .. }
            | Message::PrepareOk { .. }
            | Message::Commit { .. }
            | Message::Ping { .. }
            | Message::RebuildOffer { .. }
            | Message::StartViewChange
            | Message::StartView(_) => true,
            _ => false,
        };
        if is_voting {
            let seen = &mut self.seen_voting[usize::from(sender.replica.0)];
            *seen = sender.incarnation.max(*seen);
        }
    }

    fn has_pending_requests(&self) -> bool {
        self.pending_requests.iter().any(|(it, _)| it.0 > 0)
    }

    pub(in crate::protocol) fn abandon(&mut self) {
        self.target = None;
    }

    /// Ends the rebuild. The primary sent the target after the wipe, so it has every commit that was stable by then.
    pub(in crate::protocol) fn finish(&mut self) {
        let last = self.target.take().map(|target| target.commit_max);
        self.completed_head = self.completed_head.max(last);
        self.answers = Default::default();
    }
}

impl Replica {
    // On the wiped replica.

    /// Boots a replica whose disk has no superblock, with an incarnation that the caller knows to be higher than
    /// every earlier one. [`Self::boot_blank`] learns one from the peers instead.
    pub fn boot_wiped(
        config: ReplicaConfig,
        rules: impl Into<Rules>,
        (incarnation, durability): (Incarnation, Durability),
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let mut replica = Self::new_wiped(config, rules.into(), (incarnation, durability), jitter);
        replica.record_own_incarnation();
        replica.begin_rebuild(ctx);
        replica
    }

    fn new_wiped(
        config: ReplicaConfig,
        rules: Rules,
        (incarnation, durability): (Incarnation, Durability),
        jitter: Rng,
    ) -> Self {
        let blank = Superblock {
            sequence: 0,
            incarnation: Incarnation(0),
            durability,
            rebuilding: true,
            ..Self::format(config)
        };
        let mut replica = Self::new(config, rules, blank, jitter);
        replica.incarnation = incarnation;
        replica
    }

    fn begin_rebuild(&mut self, ctx: &mut Context<'_>) {
        self.timers.set_now(ctx.now_ticks);
        ctx.emit(ProtocolEvent::Booted {
            incarnation: self.incarnation,
            view: self.view,
            log_view: self.log_view,
            head: self.log.head(),
            unproven: 0,
        });
        self.transition_to_rebuilding(ctx);
        self.write_superblock(ctx);
    }

    fn record_own_incarnation(&mut self) {
        self.min_incarnations[usize::from(self.config.replica.0)] = self.incarnation;
    }

    /// Whether this replica's disk was wiped and has not been rebuilt yet.
    #[must_use]
    pub fn is_rebuilding(&self) -> bool {
        self.status() == Status::Rebuilding
    }

    /// Whether a rebuild has a primary's log, adopted or still waiting for the responses of other peers.
    pub fn has_rebuild_log(&self) -> bool {
        self.rebuild.has_target() || self.rebuild.offers().any(|it| it.0 >= self.view)
    }

    /// The last op whose commit may have been [stable](Self::stable_commit) before the disk was wiped, once it is
    /// rebuilt. An earlier incarnation may have served any group created up to this op.
    #[must_use]
    pub(crate) fn rebuilt_head(&self) -> Option<Op> {
        self.rebuild.completed_head
    }

    /// Broadcasts RequestRebuild. It repeats even after a target log is adopted, because views and
    /// checkpoints keep advancing. A single-replica cluster never gets a response and stalls, since
    /// starting afresh would hide the data loss.
    pub(in crate::protocol) fn send_request_rebuild(&mut self, ctx: &mut Context<'_>) {
        self.count_probe(ctx);
        let nonce = self.rebuild.nonce;
        let request = match self.is_claiming_incarnation() {
            true => Message::ClaimIncarnation { nonce },
            false => Message::RequestRebuild,
        };
        // The members may have changed.
        self.send_to_each(self.machines(), &request, ctx);
    }

    /// Refuses a response that is not addressed to this rebuild. A response to a claim has the claim's nonce.
    pub(in crate::protocol) fn for_other_rebuild(
        &self,
        answers: Incarnation,
        nonce: Option<u64>,
    ) -> Option<Ignored> {
        let is_fresh = nonce.map_or(self.knows_own_incarnation(), |it| it == self.rebuild.nonce);
        let is_awaited = self.is_rebuilding() && answers == self.incarnation && is_fresh;
        (!is_awaited).then_some(Ignored::RebuildUnasked)
    }

    /// Handles a peer's response. A primary's either offers its log or refuses our claim.
    pub(in crate::protocol) fn on_rebuild_answer(
        &mut self,
        sender: Sender,
        (leads, offer): (bool, Option<Rc<StartView>>),
        incarnations: &MinIncarnations,
        ctx: &mut Context<'_>,
    ) {
        // Our own entry stays as it is, because it says whether our claim was granted.
        let mut others = *incarnations;
        let recorded = std::mem::take(&mut others[usize::from(self.config.replica.0)]);
        self.rebuild.answers[usize::from(sender.replica.0)] = Some(Answer {
            incarnation: sender.incarnation,
            view: sender.view,
            is_refusal: leads && offer.is_none(),
            offer,
            recorded,
        });
        // These are persisted with the target log, before this replica sends anything in a view.
        merge_incarnations(&mut self.min_incarnations, &others);
        self.claim_again_if_refused(ctx);
        self.adopt_offer_if_confirmed(sender, ctx);
        if self.rebuild.has_target() && !self.may_hold_state_of(self.view) {
            self.rebuild_step(ctx);
        }
    }

    /// Whether a log replaces the rebuild's target: it is from a newer view, or its checkpoint is beyond our head and no
    /// state transfer would have to start over.
    fn is_better_target(&self, view: View, log: &StartView) -> bool {
        let is_ahead = log.checkpoint > self.log.head() && !self.needs_snapshot();
        view > self.view || view == self.view && (is_ahead || !self.rebuild.has_target())
    }

    /// Returns a peer's response, unless that peer has since been wiped too.
    fn answer_of(&self, replica: ReplicaId) -> Option<&Answer> {
        let index = usize::from(replica.0);
        let answer = self.rebuild.answers[index].as_ref();
        answer.filter(|it| it.incarnation >= self.min_incarnations[index])
    }

    /// Returns how many members have responded from `view` or an older one, and how many show that no later view had
    /// started before the wipe. A response from a newer view is treated as lost, because its sender may be alone in it.
    fn count_answers(&self, view: View) -> (u8, u8) {
        let count = self.config.replica_count;
        let members = view.members(count);
        let answers = members.iter().filter_map(|other| self.answer_of(other));
        let have = answers.map(|answer| u8::from(answer.view <= view)).sum();
        let quorums = self.deployment.replica_quorums(view, count, self.mutations);
        (have, quorums.blocking_view_change(members.len()))
    }

    /// Adopts the newest log on offer as the rebuild's target, once its view is confirmed.
    fn adopt_offer_if_confirmed(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let answers = self.machines().iter().filter_map(|it| self.answer_of(it));
        let offers = answers.filter_map(|it| Some((it.view, it.offer.clone()?)));
        let newest = offers.max_by_key(|it| it.0);
        let Some((view, start)) = newest.filter(|it| self.is_better_target(it.0, &it.1)) else {
            return;
        };
        let (have, need) = self.count_answers(view);
        if have < need {
            return sender.ignore(Ignored::RebuildUnsure { have, need }, ctx);
        }
        ctx.emit(ProtocolEvent::RebuildAimed {
            view,
            head: start.head(),
        });
        self.rebuild.target = Some(Rc::clone(&start));
        self.record_own_incarnation();
        self.earlier_acks.confirm();
        self.adopt_view(view, &start, ctx);
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.rebuild_step(ctx);
    }

    /// Advances the rebuild: queries peers, repairs the log, and finishes once it is all on disk.
    /// One superblock write ends the rebuild and references any fetched snapshot. A crash between two writes would
    /// leave an empty disk that counts as a copy.
    pub(in crate::protocol) fn rebuild_step(&mut self, ctx: &mut Context<'_>) {
        if !self.is_rebuilding() || !self.is_durable() {
            return;
        }
        self.timers
            .start_if_stopped(Timer::Probe, self.knobs.probe_ticks);
        let Some(target) = self.rebuild.target.clone() else {
            if self.phase.probe_attempts == 0 {
                self.send_request_rebuild(ctx);
            }
            return;
        };
        self.repair_step(ctx);
        // A vote needs a checkpoint at or after the handover, which the primary has.
        let has_handover = self.view.configuration() == 1 || self.checkpoint() >= target.checkpoint;
        if self.may_hold_state_of(self.view) {
            if has_handover && self.is_on_disk_through(target.head()) {
                self.transition_to_normal_from_rebuilding(ctx);
            }
        } else if has_handover || self.have_enough_members_entered() {
            self.finish_rebuild_as_spare(ctx);
        }
    }

    pub(in crate::protocol) fn finish_rebuild_as_spare(&mut self, ctx: &mut Context<'_>) {
        self.abandon_transfer(TransferEnd::Unneeded, ctx);
        self.transition_to_normal_from_rebuilding(ctx);
    }

    /// Whether the responses show that every view-change quorum has the snapshot of the handover, or a later one.
    fn have_enough_members_entered(&self) -> bool {
        let answers = self.members().iter().filter_map(|it| self.answer_of(it));
        let entered = answers.filter(|it| it.view >= self.view.base()).count();
        entered
            >= self
                .quorums
                .blocking_view_change(self.member_count())
                .into()
    }

    /// Whether this wiped spare, which [gets no log](Self::may_hold_state_of), is fetching the snapshot of the handover.
    /// It may have been an old member, and too few new ones have a copy to do without it.
    pub(in crate::protocol) fn is_restoring_handover(&self) -> bool {
        let target = self.rebuild.target.as_ref();
        target.is_some_and(|it| self.commit_min < it.checkpoint)
            && !self.may_hold_state_of(self.view)
            && self.view.configuration() > 1
            && !self.have_enough_members_entered()
    }

    fn is_on_disk_through(&self, head: Op) -> bool {
        let is_on_disk = |op| match self.log.state(op) {
            SlotState::Checkpointed => true,
            SlotState::Held { synced } => synced,
            SlotState::Known | SlotState::Missing => false,
        };
        let first = self.log.floor().next();
        !self.needs_snapshot()
            && self.has_checkpoint_state()
            && self.log.head() >= head
            && (first.0..=head.0).map(Op).all(is_on_disk)
    }

    // On the peers.

    /// Records a wiped peer's new incarnation, and responds once that is durable. The votes of its
    /// earlier incarnations must be invalid before it can ack again.
    pub(in crate::protocol) fn on_request_rebuild(
        &mut self,
        sender: Sender,
        nonce: Option<u64>,
        ctx: &mut Context<'_>,
    ) {
        if !self.can_vote() {
            return sender.ignore(Ignored::NoWitness, ctx);
        }
        let index = usize::from(sender.replica.0);
        let incarnation = sender.incarnation;
        let known = self.min_incarnations[index];
        self.rebuild.pending_requests[index] = (incarnation, nonce);
        if incarnation > known {
            if self.is_normal_primary() && (nonce.is_none() || self.may_grant(incarnation, ctx)) {
                self.phase.granted[index] = (incarnation, nonce);
            }
            self.min_incarnations[index] = incarnation;
            let of = sender.replica;
            self.phase.leave_votes.withdraw(of);
            ctx.emit(ProtocolEvent::LifeRecorded { of, incarnation });
            self.write_superblock(ctx);
        }
        self.answer_rebuild_requests(ctx);
        // The request may have been delayed until its sender was rebuilt. A view that has started shows that much of
        // any wipe that we knew of, even if we have heard of the view only through a relay.
        let may_be_rebuilding = incarnation > self.rebuild.seen_voting[index]
            && (incarnation > known || self.status() != Status::Normal);
        if sender.replica == self.primary() && may_be_rebuilding {
            self.vote_to_leave(LeaveCause::PrimaryRestarted, ctx);
        }
    }

    /// Whether a wiped peer is waiting for our superblock write.
    pub(in crate::protocol) fn delays_a_rebuild(&self) -> bool {
        let mut peers = self
            .rebuild
            .pending_requests
            .iter()
            .zip(&self.durable.lives);
        peers.any(|((requested, _), durable)| requested > durable)
    }

    /// Responds to each wiped peer whose new incarnation is now in our durable superblock.
    pub(in crate::protocol) fn answer_rebuild_requests(&mut self, ctx: &mut Context<'_>) {
        if !self.rebuild.has_pending_requests()
            || !self.can_vote()
            || self.durable.view != self.view
        {
            return;
        }
        for index in 0..self.config.replica_count {
            let to = ReplicaId(index);
            let index = usize::from(index);
            let (answers, nonce) = self.rebuild.pending_requests[index];
            if answers.0 == 0 || self.durable.lives[index] < answers {
                continue;
            }
            self.rebuild.pending_requests[index] = RebuildRequest::default();
            let leads = self.accepts_requests() && self.may_rebuild_peers(ctx);
            let granted = nonce.is_none() || self.phase.granted[index] == (answers, nonce);
            let lives = Rc::new(self.durable.lives);
            let answer = match nonce {
                _ if leads && granted => {
                    let log = self.share_log(to, answers, ctx);
                    Message::RebuildOffer { nonce, lives, log }
                }
                Some(nonce) => Message::ClaimAnswer {
                    nonce,
                    granted,
                    answers,
                    leads,
                    lives,
                },
                None => Message::RebuildAnswer {
                    answers,
                    leads,
                    lives,
                },
            };
            self.send(to, answer, ctx);
        }
        self.watch_idle_stall(ctx);
    }

    /// The oldest valid incarnation of each replica, from our record and the DoViewChanges.
    pub(in crate::protocol) fn merged_min_incarnations(&self) -> MinIncarnations {
        let mut incarnations = self.min_incarnations;
        for (_, dvc) in self.phase.do_view_changes.iter().flatten() {
            merge_incarnations(&mut incarnations, &dvc.lives);
        }
        incarnations
    }

    /// Returns the DoViewChange messages, except those sent before their sender's disk was wiped.
    pub(in crate::protocol) fn valid_do_view_changes(
        &self,
        ctx: &mut Context<'_>,
    ) -> Vec<Rc<DoViewChange>> {
        let incarnations = self.merged_min_incarnations();
        let mut valid = Vec::new();
        for (index, (received, &counts)) in
            (0_u8..).zip(self.phase.do_view_changes.iter().zip(&incarnations))
        {
            let Some((voted, dvc)) = received else {
                continue;
            };
            if *voted >= counts || self.mutation_applies(Mutation::CountPreWipeVotes, ctx) {
                valid.push(Rc::clone(dvc));
            } else {
                let (of, voted) = (ReplicaId(index), *voted);
                ctx.emit(ProtocolEvent::VoteVoid { of, voted, counts });
            }
        }
        valid
    }
}

/// Merges two records of incarnations, keeping the higher one for each replica.
pub(in crate::protocol) fn merge_incarnations(
    incarnations: &mut MinIncarnations,
    recorded: &MinIncarnations,
) {
    for (incarnation, &recorded) in incarnations.iter_mut().zip(recorded) {
        *incarnation = recorded.max(*incarnation);
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod model;

#[cfg(feature = "testing")]
impl Replica {
    pub(in crate::protocol) fn keep_stale_offer_if_planted(
        &mut self,
        sender: Sender,
        message: &Message,
    ) {
        if let Message::RebuildOffer { log, .. } = message
            && self.planted.bug == Some(crate::protocol::planted::PlantedBug::KeepsStaleOffer)
        {
            self.rebuild.answers[usize::from(sender.replica.0)] = Some(Answer {
                incarnation: sender.incarnation,
                view: sender.view,
                is_refusal: false,
                offer: Some(Rc::clone(log)),
                recorded: Incarnation(0),
            });
        }
    }
}
