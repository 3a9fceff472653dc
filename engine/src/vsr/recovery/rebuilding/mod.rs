//! Rebuilding after a disk wipe (protocol section 6). The replica has forgotten its acks and votes, so it
//! must not ack or vote until peers have restored its log, and must not trust a single peer's view. In a
//! `replicated` group it does report its log to a view change, without counting towards the quorum. Protocol
//! section 9 has the safety argument for that, and `model.rs` checks it.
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
//! primary knows all incarnations. It either recorded them itself, or inherited them from a DoViewChange
//! quorum that includes a responder. A response stops counting if its sender is wiped too.
//!
//! Incarnation numbers come from a boot counter kept outside the disk. No disk's count exceeds it, so a new
//! incarnation is higher than all earlier ones.

use std::rc::Rc;

use crate::ids::{Incarnation, Op, REPLICAS_MAX, ReplicaId, View};
use crate::prng::Rng;
use crate::vsr::config::ReplicaConfig;
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::events::reason::{EnterCause, Ignored, LeaveCause};
use crate::vsr::kind::MessageKind;
use crate::vsr::log::SlotState;
use crate::vsr::message::{DoViewChange, Message, MinIncarnations, StartView};
use crate::vsr::mutation::{Mutation, Rules};
use crate::vsr::replica::assertions::precondition;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::status::Status;
use crate::vsr::superblock::{Durability, Superblock};
use crate::vsr::timeout::Timer;

/// A peer's response to RequestRebuild.
#[derive(Clone, Copy, Debug)]
struct Answer {
    incarnation: Incarnation,
    view: View,
    /// Whether the peer is the primary of `view`, in normal status.
    is_primary: bool,
}

/// The state of a rebuild after a disk wipe, on the wiped replica and on its peers.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Rebuild {
    /// The latest response from each peer.
    answers: [Option<Answer>; REPLICAS_MAX as usize],
    /// The latest StartView from a primary, held until enough peers have responded to adopt it.
    offer: Option<(View, Rc<StartView>)>,
    /// The adopted log. The rebuild completes once all of it is on disk.
    target: Option<Rc<StartView>>,
    /// The head at the end of the last rebuild.
    completed_head: Option<Op>,
    /// The incarnation of each wiped peer that is waiting for our superblock write, or zero.
    pending_requests: [Incarnation; REPLICAS_MAX as usize],
}

impl Rebuild {
    pub(in crate::vsr) fn from_superblock(superblock: &Superblock) -> Self {
        Self {
            completed_head: superblock.rebuilt,
            ..Self::default()
        }
    }

    pub(in crate::vsr) fn completed_head(&self) -> Option<Op> {
        self.completed_head
    }

    pub(in crate::vsr) fn has_target(&self) -> bool {
        self.target.is_some()
    }

    fn has_pending_requests(&self) -> bool {
        self.pending_requests.iter().any(|it| it.0 > 0)
    }

    pub(in crate::vsr) fn finish(&mut self, head: Op) {
        self.completed_head = self.completed_head.max(Some(head));
        self.answers = Default::default();
        self.target = None;
    }
}

impl Replica {
    // On the wiped replica.

    /// Boots a replica whose disk has no superblock.
    pub fn boot_wiped(
        config: ReplicaConfig,
        rules: impl Into<Rules>,
        (incarnation, durability): (Incarnation, Durability),
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let blank = Superblock {
            sequence: 0,
            incarnation: Incarnation(0),
            durability,
            rebuilding: true,
            ..Self::format(config)
        };
        let mut replica = Self::new(config, rules.into(), blank, jitter);
        replica.timers.set_now(ctx.now_ticks);
        replica.incarnation = incarnation;
        ctx.emit(ProtocolEvent::Booted {
            incarnation,
            view: replica.view,
            log_view: replica.log_view,
            head: replica.log.head(),
            unproven: 0,
        });
        replica.transition_to_rebuilding(ctx);
        replica.write_superblock(ctx);
        replica
    }

    /// Whether this replica's disk was wiped and has not been rebuilt yet.
    #[must_use]
    pub fn is_rebuilding(&self) -> bool {
        self.status() == Status::Rebuilding
    }

    /// Whether a rebuild has a primary's log, adopted or still waiting for the responses of other peers.
    pub(crate) fn has_rebuild_log(&self) -> bool {
        self.rebuild.has_target() || self.rebuild.offer.is_some()
    }

    /// The head at the end of the last rebuild, if the disk was ever wiped. An earlier incarnation
    /// may have served any group created up to this op.
    #[must_use]
    pub fn rebuilt_head(&self) -> Option<Op> {
        self.rebuild.completed_head
    }

    /// Broadcasts RequestRebuild. It repeats even after a target log is adopted, because views and
    /// checkpoints keep advancing. A single-replica cluster never gets a response and stalls, since
    /// starting afresh would hide the data loss.
    pub(in crate::vsr) fn send_request_rebuild(&mut self, ctx: &mut Context<'_>) {
        ctx.emit(ProtocolEvent::Probed {
            view: self.view,
            attempts: self.phase.probe_attempts,
        });
        self.phase.probe_attempts = self.phase.probe_attempts.saturating_add(1);
        self.schedule_next_probe();
        self.broadcast(&Message::RequestRebuild, ctx);
    }

    pub(in crate::vsr) fn on_rebuild_answer(
        &mut self,
        sender: Sender,
        (answers, leads): (Incarnation, bool),
        incarnations: &MinIncarnations,
        ctx: &mut Context<'_>,
    ) {
        if !self.is_rebuilding() || answers != self.incarnation {
            let reason = Ignored::RebuildUnasked;
            return self.ignore(
                MessageKind::RebuildAnswer,
                Some(sender.replica),
                reason,
                ctx,
            );
        }
        if let Some(answer) = self.rebuild.answers.get_mut(usize::from(sender.replica.0)) {
            *answer = Some(Answer {
                incarnation: sender.incarnation,
                view: sender.view,
                is_primary: leads,
            });
        }
        // These are persisted with the target log, before this replica sends anything in a view.
        merge_incarnations(&mut self.min_incarnations, incarnations);
        self.adopt_offer_if_confirmed(ctx);
    }

    /// Handles a StartView during a rebuild. Only the primary's reply to this incarnation counts.
    pub(in crate::vsr) fn on_start_view_rebuilding(
        &mut self,
        sender: Sender,
        start: &Rc<StartView>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::StartView;
        let from = Some(sender.replica);
        let primary = sender.view.primary(self.config.replica_count);
        if sender.replica != primary || primary == self.config.replica {
            return self.ignore(kind, from, Ignored::NotFromPrimary, ctx);
        }
        if start.answers != self.incarnation {
            let (answers, ours) = (start.answers, self.incarnation);
            return self.ignore(kind, from, Ignored::OtherIncarnation { answers, ours }, ctx);
        }
        if let Some(reason) = self.reason_to_keep_target(sender.view, start) {
            return self.ignore(kind, from, reason, ctx);
        }
        self.rebuild.offer = Some((sender.view, Rc::clone(start)));
        self.adopt_offer_if_confirmed(ctx);
    }

    /// Returns why a StartView does not replace the rebuild's target. It does if it is from a newer
    /// view, or if its checkpoint is beyond our head and no state transfer would have to start over.
    fn reason_to_keep_target(&self, view: View, start: &StartView) -> Option<Ignored> {
        let ours = self.view;
        if view < ours {
            return Some(Ignored::OlderView { view, ours });
        }
        self.rebuild.target.as_ref()?;
        let (head, ours) = (start.checkpoint, self.log.head());
        let is_new = view != self.view || head > ours && !self.needs_snapshot();
        (!is_new).then_some(Ignored::NothingNew { head, ours })
    }

    /// Returns a peer's response, unless that peer has since been wiped too.
    fn answer_of(&self, replica: ReplicaId) -> Option<Answer> {
        let index = usize::from(replica.0);
        self.rebuild.answers[index]
            .filter(|answer| answer.incarnation >= self.min_incarnations[index])
    }

    /// Adopts the offered log as the rebuild's target if its sender is an active primary, and enough
    /// peers have responded from that view or an older one. A response from a newer view is treated as
    /// lost, because its sender may be alone in a view that never starts.
    fn adopt_offer_if_confirmed(&mut self, ctx: &mut Context<'_>) {
        let Some((view, start)) = self.rebuild.offer.take() else {
            return;
        };
        let others = (0..self.config.replica_count).map(ReplicaId);
        let answers = others.filter_map(|other| self.answer_of(other));
        let have = answers.filter(|answer| answer.view <= view).count();
        let have = u8::try_from(have).unwrap_or(u8::MAX);
        let need = self.quorums.blocking_view_change(self.config.replica_count);
        let primary = view.primary(self.config.replica_count);
        let primary_answer = self.answer_of(primary);
        let leads = primary_answer.is_some_and(|answer| answer.is_primary && answer.view == view);
        let is_confirmed = have >= need && leads;
        if !is_confirmed {
            self.rebuild.offer = Some((view, start));
            let reason = Ignored::RebuildUnsure { have, need };
            return self.ignore(MessageKind::RebuildAnswer, Some(primary), reason, ctx);
        }
        ctx.emit(ProtocolEvent::RebuildAimed {
            view,
            head: start.head(),
        });
        self.rebuild.target = Some(Rc::clone(&start));
        self.earlier_acks.confirm();
        self.adopt_view(view, &start, ctx);
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.rebuild_step(ctx);
    }

    /// Advances the rebuild: queries peers, repairs the log, and finishes once it is all on disk.
    pub(in crate::vsr) fn rebuild_step(&mut self, ctx: &mut Context<'_>) {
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
        if self.is_on_disk_through(target.head()) {
            self.transition_to_normal_from_rebuilding(ctx);
        }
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

    /// Whether a view change may be waiting for this wiped replica. After a peer loses acked ops,
    /// the merge needs every replica's log, while the rebuild needs the merge to produce a primary.
    pub(in crate::vsr) fn should_promise_view(&self, view: View, dvc: &DoViewChange) -> bool {
        let would_lead = view.primary(self.config.replica_count) == self.config.replica;
        self.is_rebuilding() && !dvc.trusted && view > self.view && !would_lead
    }

    /// Abandons any rebuild in an older view, and persists the sender's view. Our log is sent once that is
    /// durable, so it cannot be outdated by anything that we fetch or ack later.
    pub(in crate::vsr) fn promise_view(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_rebuilding() && sender.view > self.view,
            "only a wiped replica may promise a view, and only a higher one"
        );
        ctx.emit(ProtocolEvent::ViewEntered {
            from: self.view,
            view: sender.view,
            cause: EnterCause::Pulled {
                by: sender.replica,
                kind: MessageKind::DoViewChange,
            },
        });

        self.rebuild.target = None;
        self.rebuild.offer = None;
        self.reset_for_view(sender.view);
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.write_superblock(ctx);
    }

    /// Whether this wiped replica has promised a view whose log it has not adopted yet.
    pub(in crate::vsr) fn has_promised_view(&self) -> bool {
        self.is_rebuilding() && self.log_view < self.view
    }

    // On the peers.

    /// Records a wiped peer's new incarnation, and responds once that is durable. The votes of its
    /// earlier incarnations must be invalid before it can ack again.
    pub(in crate::vsr) fn on_request_rebuild(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let kind = MessageKind::RequestRebuild;
        let from = Some(sender.replica);
        if !self.can_vote() {
            return self.ignore(kind, from, Ignored::NoWitness, ctx);
        }
        let index = usize::from(sender.replica.0);
        let incarnation = sender.incarnation;
        let known = self.min_incarnations[index];
        if incarnation < known {
            let (answers, ours) = (incarnation, known);
            return self.ignore(kind, from, Ignored::OtherIncarnation { answers, ours }, ctx);
        }
        self.rebuild.pending_requests[index] = incarnation;
        if incarnation > known {
            self.min_incarnations[index] = incarnation;
            let of = sender.replica;

            ctx.emit(ProtocolEvent::LifeRecorded { of, incarnation });
            self.write_superblock(ctx);
        }
        self.answer_rebuild_requests(ctx);
        // A delayed request may come from an incarnation that has since become primary.
        if sender.replica == self.primary() && incarnation > self.phase.primary_incarnation {
            self.vote_to_leave(LeaveCause::PrimaryRestarted, ctx);
        }
    }

    /// Whether a wiped peer is waiting for our superblock write.
    pub(in crate::vsr) fn delays_a_rebuild(&self) -> bool {
        let mut peers = self
            .rebuild
            .pending_requests
            .iter()
            .zip(&self.durable.lives);
        peers.any(|(requested, durable)| requested > durable)
    }

    /// Responds to each wiped peer whose new incarnation is now in our durable superblock.
    pub(in crate::vsr) fn answer_rebuild_requests(&mut self, ctx: &mut Context<'_>) {
        if !self.rebuild.has_pending_requests()
            || !self.can_vote()
            || self.durable.view != self.view
        {
            return;
        }
        for index in 0..self.config.replica_count {
            let to = ReplicaId(index);
            let incarnation = self.rebuild.pending_requests[usize::from(index)];
            if incarnation.0 == 0 || self.durable.lives[usize::from(index)] != incarnation {
                continue;
            }
            self.rebuild.pending_requests[usize::from(index)] = Incarnation(0);
            let leads = self.is_normal_primary() && self.is_durable();
            let answers = incarnation;
            let incarnations = Rc::new(self.durable.lives);
            let answer = Message::RebuildAnswer {
                answers,
                leads,
                lives: incarnations,
            };
            self.send(to, answer, ctx);
            if leads {
                self.answer_probe(to, incarnation, ctx);
            }
        }
        self.watch_rebuild_requests(ctx);
    }

    /// The oldest valid incarnation of each replica, from our record and the DoViewChanges.
    pub(in crate::vsr) fn merged_min_incarnations(&self) -> MinIncarnations {
        let mut incarnations = self.min_incarnations;
        for (_, dvc) in self.phase.do_view_changes.iter().flatten() {
            merge_incarnations(&mut incarnations, &dvc.lives);
        }
        incarnations
    }

    /// Returns the DoViewChange messages, except those sent before their sender's disk was wiped.
    pub(in crate::vsr) fn valid_do_view_changes(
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
fn merge_incarnations(incarnations: &mut MinIncarnations, recorded: &MinIncarnations) {
    for (incarnation, &recorded) in incarnations.iter_mut().zip(recorded) {
        *incarnation = recorded.max(*incarnation);
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod model;
