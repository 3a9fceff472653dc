//! View change (protocol sections 4 and 5): StartViewChange votes, DoViewChange messages and starting the new
//! view. `dvc_merge` chooses the log.

pub mod dvc_merge;
pub(super) mod forfeit;
pub(super) mod lagging_primary;
mod lost_commits;
pub(super) mod start_view;

use std::rc::Rc;

use crate::ids::{Incarnation, Op, ReplicaId, View};
use crate::vsr::entry::Header;
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::{EnterCause, Ignored, LeaveCause, MergeOutcome};
use crate::vsr::kind::MessageKind;
use crate::vsr::log::SlotState;
use crate::vsr::message::{DoViewChange, DvcEntry, Message, StartView, Vote};
use crate::vsr::mutation::Mutation;
use crate::vsr::normal::acks::AcksOwed;
use crate::vsr::phase::{LeaveVotes, Phase};
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::status::Status;
use crate::vsr::timeout::Timer;
use crate::vsr::view_change::dvc_merge::Merge;

/// The view-change wait doubles at most this often: 16×.
const WAIT_DOUBLINGS_MAX: u32 = 4;

impl Replica {
    // Leaving.

    pub(super) fn on_primary_silent(&mut self, ctx: &mut Context<'_>) {
        if self.status == Status::Normal && !self.is_primary() {
            let ticks = self.knobs.heartbeat_wait_ticks;
            self.vote_to_leave(LeaveCause::PrimarySilent { ticks }, ctx);
            // Others may hear it, and go on without us.
            if !self.skips(Mutation::SilenceIsBorne, ctx) {
                self.timers.ensure(Timer::Probe, self.knobs.probe_ticks);
            }
        }
    }

    pub(super) fn on_view_change_too_long(&mut self, ctx: &mut Context<'_>) {
        if self.status == Status::ViewChange {
            let ticks = self.view_change_wait();
            self.vote_to_leave(LeaveCause::ViewChangeTooLong { ticks }, ctx);
        }
    }

    /// 500 ticks × 2^⌊failed views / n⌋, at most 16×: every replica gets its turn before it doubles.
    /// How long a view change may take here, back-off included.
    #[must_use]
    pub fn view_change_wait(&self) -> u32 {
        if self.mutations.contains(Mutation::NoBackOff) {
            return self.knobs.view_change_wait_ticks;
        }
        let rounds = self.failed_views / u32::from(self.roster.replica_count);
        self.knobs.view_change_wait_ticks << rounds.min(WAIT_DOUBLINGS_MAX)
    }

    pub(super) fn vote_to_leave(&mut self, cause: LeaveCause, ctx: &mut Context<'_>) {
        if self.phase.has_voted {
            return;
        }
        self.phase.has_voted = true;
        ctx.note(Note::LeaveVoted {
            view: self.view,
            cause,
        });
        self.send_leave_vote(ctx);
        self.leave_if_quorum(ctx);
    }

    pub(super) fn withdraw_vote(&mut self, ctx: &mut Context<'_>) {
        if self.phase.has_voted && !self.skips(Mutation::VoteStands, ctx) {
            self.phase.has_voted = false;
            self.phase.leave.withdraw(self.roster.replica);
            self.timers.stop(Timer::StartViewChangeResend);
            ctx.note(Note::VoteWithdrawn { view: self.view });
        }
    }

    /// Sends the vote, now and again every 50 ticks while it holds. It speaks for a durable view
    /// only, and promises nothing.
    pub(super) fn send_leave_vote(&mut self, ctx: &mut Context<'_>) {
        if !self.phase.has_voted {
            return;
        }
        self.phase
            .leave
            .record(self.roster.replica, self.timers.now());
        let ticks = self.retry_interval(self.knobs.vote_resend_ticks);
        self.timers.start(Timer::StartViewChangeResend, ticks);
        if self.durable.view == self.view {
            self.broadcast(&Message::StartViewChange, ctx);
        }
    }

    pub(super) fn on_start_view_change(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        if !self.follows_into_view(MessageKind::StartViewChange, sender, ctx) {
            return;
        }
        let now = self.timers.now();
        let before = self.leave_votes(now);
        self.phase.leave.record(sender.replica, now);
        let have = self.leave_votes(now);
        if have != before {
            ctx.note(Note::LeaveCounted {
                view: self.view,
                from: sender.replica,
                have: have.len(),
                need: self.quorums_in_force().view_change,
            });
        }
        self.leave_if_quorum(ctx);
    }

    /// Nobody raises a number alone: it takes votes of vc distinct senders, its own not required.
    fn leave_if_quorum(&mut self, ctx: &mut Context<'_>) {
        let now = self.timers.now();
        let have = self.leave_votes(now).len();
        let need = if self.mutations.contains(Mutation::OneVoteLeaves) {
            1
        } else {
            self.quorums_in_force().view_change
        };
        if have < need {
            return;
        }
        let is_enough = have >= self.quorums.view_change
            || self.skips(Mutation::OneVoteLeaves, ctx)
            || self.skips(Mutation::SmallViewQuorum, ctx);
        let expiry = self.knobs.vote_expiry_ticks;
        let is_fresh = self.phase.leave.counting(now, expiry).len() >= need
            || self.skips(Mutation::VotesStay, ctx);
        if is_enough && is_fresh {
            let next = self.view.next();
            self.enter_view(next, EnterCause::Votes { have, need }, ctx);
        }
    }

    /// A StartViewChange or DoViewChange of a higher view pulls its receiver into that view, never
    /// beyond it; whether the message now speaks of our view.
    fn follows_into_view(
        &mut self,
        kind: MessageKind,
        sender: Sender,
        ctx: &mut Context<'_>,
    ) -> bool {
        if !self.can_vote() {
            self.ignore(
                kind,
                Some(sender.replica),
                Ignored::RecoveringNotPulled,
                ctx,
            );
            return false;
        }
        if sender.view < self.view {
            let reason = Ignored::OlderView {
                view: sender.view,
                ours: self.view,
            };
            self.ignore(kind, Some(sender.replica), reason, ctx);
            self.left_behind = Some(sender.replica);
            return false;
        }
        if sender.view > self.view {
            let by = sender.replica;
            let rule = if kind == MessageKind::DoViewChange {
                Mutation::LogDoesNotPull
            } else {
                Mutation::VoteDoesNotPull
            };
            if self.skips(rule, ctx) {
                return false;
            }
            self.enter_view(sender.view, EnterCause::Pulled { by, kind }, ctx);
        }
        true
    }

    pub(super) fn enter_view(&mut self, view: View, cause: EnterCause, ctx: &mut Context<'_>) {
        ctx.note(Note::ViewEntered {
            from: self.view,
            view,
            cause,
        });
        if self.status == Status::ViewChange {
            self.failed_views = self.failed_views.saturating_add(1);
            if self.failed_views >= u32::from(self.roster.replica_count) {
                self.skips(Mutation::NoBackOff, ctx);
            }
        }
        self.status = Status::ViewChange;
        self.view = view;
        self.reset_phase();
        self.timers
            .start(Timer::ViewChangeWait, self.view_change_wait());
        self.timers
            .start(Timer::DoViewChangeResend, self.knobs.vote_resend_ticks);
        if !self.is_primary() {
            self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        }
        self.write_superblock(ctx);
        if self.mutations.contains(Mutation::LogBeforeView) {
            self.send_do_view_change(ctx);
        }
    }

    /// Forgets everything that belongs to one view or status alone.
    pub(super) fn reset_phase(&mut self) {
        for timer in [
            Timer::Heartbeat,
            Timer::HeartbeatWait,
            Timer::ViewChangeWait,
            Timer::StartViewChangeResend,
            Timer::DoViewChangeResend,
            Timer::PrepareResend,
            Timer::Abdicate,
            Timer::Probe,
        ] {
            self.timers.stop(timer);
        }
        self.cancel_repair();
        self.pause_transfer();
        self.phase = Phase::new(self.roster.replica_count);
    }

    // Bringing the log.

    /// Sends our log again, and merges without those who had their time to bring theirs.
    pub(super) fn on_do_view_change_resend_due(&mut self, ctx: &mut Context<'_>) {
        self.send_do_view_change(ctx);
        let is_first = !std::mem::replace(&mut self.phase.has_waited, true);
        let own = usize::from(self.roster.replica.0);
        let may_have_waited = self.failed_views > 0 && !self.phase.is_chosen;
        if is_first && may_have_waited && self.is_primary() && self.phase.brought[own].is_some() {
            self.merge(ctx);
        }
    }

    /// Sends our log to all, once the view is durable, and again every 50 ticks until it starts.
    pub(super) fn send_do_view_change(&mut self, ctx: &mut Context<'_>) {
        let is_changing = self.status == Status::ViewChange || self.has_promised_view();
        if !is_changing || self.phase.is_chosen {
            return;
        }
        self.timers
            .start(Timer::DoViewChangeResend, self.knobs.vote_resend_ticks);
        if !self.is_durable() && !self.skips(Mutation::LogBeforeView, ctx) {
            return;
        }
        let (head, executed) = (self.log.head(), self.commit_min);
        let dvc = if executed < head && self.skips(Mutation::ExecutedAloneIsBrought, ctx) {
            self.do_view_change(executed, executed)
        } else {
            self.do_view_change(head, self.vouched_commit())
        };
        let dvc = Rc::new(dvc);
        let denies_damage =
            |entry: &DvcEntry| entry.vote == Vote::Nack && self.log.is_damaged(entry.op);
        if dvc.entries.iter().any(denies_damage) {
            self.skips(Mutation::RotIsAbsence, ctx);
        }
        let hides_denial =
            |entry: &DvcEntry| entry.vote == Vote::Abstain && !self.log.is_damaged(entry.op);
        if dvc.entries.iter().any(hides_denial) {
            self.skips(Mutation::NameAloneAbstains, ctx);
        }
        self.broadcast(&Message::DoViewChange(Rc::clone(&dvc)), ctx);
        if self.is_primary() {
            self.collect(self.roster.replica, self.incarnation, dvc, ctx);
        }
    }

    /// Our log above the commit point: what the durable suffix vouches for and what this log view
    /// prepared itself, which is all that boot and adoption let stand there. The commit point may lie above
    /// the head: whoever has heard of it makes the merge wait for those who have the entry.
    fn do_view_change(&self, head: Op, commit_max: Op) -> DoViewChange {
        let first = commit_max.0.max(1);
        // Above an uncertain head every slot up to the last damaged one is spoken for.
        let hidden = self.log.damaged_max().filter(|&damaged| damaged > head);
        let hidden = hidden.filter(|_| self.is_head_uncertain);
        let last = hidden.unwrap_or(head);
        let entries = (first..=last.0).map(Op).map(|op| DvcEntry {
            op,
            header: self.log.header(op).map(Rc::clone),
            vote: self.vote_on(op),
        });
        DoViewChange {
            log_view: self.log_view,
            commit_max,
            head,
            entries: entries.collect(),
            uncertain: hidden.is_some(),
            trusted: self.is_trusted && !self.is_rebuilding(),
            rebuilding: self.is_rebuilding(),
            checkpoint: self.servable_checkpoint(),
            lives: self.durable.lives,
            inventory: self.acks_from_memory().then(|| self.inventory()),
        }
    }

    /// What we say of our own slot: who cannot read it abstains, since rot is not absence (story a21).
    fn vote_on(&self, op: Op) -> Vote {
        match self.log.state(op) {
            SlotState::Held { .. } | SlotState::Contained => Vote::Present,
            SlotState::Known | SlotState::Missing
                if self.log.is_damaged(op) && !self.mutations.contains(Mutation::RotIsAbsence) =>
            {
                Vote::Abstain
            }
            SlotState::Known if self.mutations.contains(Mutation::NameAloneAbstains) => {
                Vote::Abstain
            }
            // The slot is readable and this body was never journaled.
            SlotState::Known | SlotState::Missing => Vote::Nack,
        }
    }

    pub(super) fn on_do_view_change(
        &mut self,
        sender: Sender,
        dvc: Rc<DoViewChange>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::DoViewChange;
        if self.should_promise_view(sender.view, &dvc) {
            return self.promise_view(sender, ctx);
        }
        if !self.follows_into_view(kind, sender, ctx) {
            return;
        }
        let from = Some(sender.replica);
        if !self.is_primary() {
            let primary = self.primary();
            return self.ignore(kind, from, Ignored::NotPrimary { primary }, ctx);
        }
        if self.status != Status::ViewChange || self.phase.is_chosen {
            return self.ignore(kind, from, Ignored::AlreadyChosen, ctx);
        }
        self.collect(sender.replica, sender.incarnation, dvc, ctx);
    }

    /// Keeps a log; a later one of the same sender replaces it. Merges again if it says anything new.
    fn collect(
        &mut self,
        from: ReplicaId,
        incarnation: Incarnation,
        dvc: Rc<DoViewChange>,
        ctx: &mut Context<'_>,
    ) {
        let Some(place) = self.phase.brought.get_mut(usize::from(from.0)) else {
            return;
        };
        if let Some((life, known)) = place
            && (*life > incarnation || (*life == incarnation && **known == *dvc))
        {
            return;
        }
        let checkpoint = dvc.checkpoint;
        *place = Some((incarnation, dvc));
        if self.forfeits_to(from, checkpoint, ctx) {
            return;
        }
        let own = usize::from(self.roster.replica.0);
        if self.phase.brought[own].is_some() {
            self.merge(ctx);
        }
    }

    fn merge(&mut self, ctx: &mut Context<'_>) {
        let brought = self.brought_by_lives_that_count(ctx);
        let senders: Vec<&DoViewChange> = brought.iter().map(Rc::as_ref).collect();
        let merge = match self.merge_logs(&senders, ctx) {
            Ok(merge) => merge,
            Err(conflict) => {
                return self.break_rule(
                    "logs from the same view must agree and form a hash chain",
                    conflict.op,
                    ctx,
                );
            }
        };
        if let Some(outcome) = self.reason_to_wait_for_all(&merge, brought.len()) {
            let view = self.view;
            return ctx.note(Note::Merged { view, outcome });
        }
        for decision in &merge.decisions {
            ctx.note(Note::OpDecided {
                op: decision.op,
                kept: decision.kept,
                copies: decision.copies,
                nacks: decision.nacks,
                own: self.vote_on(decision.op),
            });
        }
        ctx.note(Note::Merged {
            view: self.view,
            outcome: merge.outcome,
        });
        self.choose(&merge, ctx);
    }

    /// A log that names an uncommitted op whose body is not here depends on those who have it. Where they can say
    /// so, and cannot hand it over, each view fails like the one before. So a primary that has seen views fail
    /// gives the others time to deny such an op.
    fn reason_to_wait_for_all(&self, merge: &Merge, brought: usize) -> Option<MergeOutcome> {
        let is_whole = brought == usize::from(self.roster.replica_count);
        let is_chosen = matches!(merge.outcome, MergeOutcome::Chosen { .. });
        if !is_chosen || self.failed_views == 0 || self.phase.has_waited || is_whole {
            return None;
        }
        let mut kept = merge.decisions.iter().filter(|decision| decision.kept);
        let lacking = kept.find(|decision| self.log.prepare(decision.op).is_none())?;
        Some(MergeOutcome::AwaitingRest {
            op: lacking.op,
            nacks: lacking.nacks,
            need: self.quorums.nack,
        })
    }

    /// Makes the merged log our own: `log_view` rises with it in one superblock write.
    fn choose(&mut self, merge: &Merge, ctx: &mut Context<'_>) {
        let (MergeOutcome::Chosen { head, commit_max }
        | MergeOutcome::ChosenAtRisk { head, commit_max }) = merge.outcome
        else {
            return;
        };
        let merged = (merge.suffix.clone(), head, commit_max);
        let own = self.own_log();
        let (suffix, head, commit_max) = if own != merged && self.skips(Mutation::OwnLogAlone, ctx)
        {
            own
        } else {
            merged
        };
        self.phase.is_chosen = true;
        self.have_word();
        self.lives = self.lives_brought();
        self.timers.stop(Timer::DoViewChangeResend);
        let checkpoints = self
            .phase
            .brought
            .iter()
            .flatten()
            .map(|(_, dvc)| dvc.checkpoint);
        let checkpoint = checkpoints.max().unwrap_or_default();
        self.install(&suffix, (head, commit_max), checkpoint, ctx);
        let above = head.0.saturating_sub(self.commit_max.0);
        self.phase.acks = (0..above).map(|_| ReplicaSet::default()).collect();
        self.phase.acks_owed = AcksOwed::of(&suffix, self.commit_max);
        self.execute(ctx);
        self.persist_log_view(ctx);
    }

    /// The common part of choosing and adopting a log that begins above `checkpoint`.
    pub(super) fn install(
        &mut self,
        suffix: &[Rc<Header>],
        (head, commit_max): (Op, Op),
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) {
        // A StartView of the view we follow may have been under way for long.
        let is_new_log = self.log_view != self.view;
        let may_forget =
            self.acks_from_memory() || self.mutations.contains(Mutation::ExecutedAloneIsBrought);
        if is_new_log && may_forget {
            // Where a quorum's memory was lost, what was known committed may be gone with it.
            self.commit_max = self.commit_max.min(head);
        }
        if is_new_log && self.acks_from_memory() {
            self.forget_lost_commits(suffix, head);
        }
        if is_new_log && head < self.commit_max {
            return self.break_rule(
                "a view's log must contain every op known to be committed",
                head,
                ctx,
            );
        }
        self.log_view = self.view;
        self.commit_max = self.commit_max.max(commit_max);
        let contradicts = |header: &&Rc<Header>| {
            let contained = self.log.header(self.log.floor());
            contained.is_some_and(|ours| ours.op == header.op && ours.checksum != header.checksum)
        };
        if let Some(header) = suffix.iter().find(contradicts) {
            let op = header.op;
            return self.break_rule("a view's log must agree with the checkpoint", op, ctx);
        }
        self.make_room(suffix, head, checkpoint, ctx);
        let dropped = self.log.install(suffix, head);
        let lost = dropped.iter().map(|entry| entry.header.op).min();
        Self::note_dropped(dropped, ctx);
        if let Some(op) = lost.filter(|&op| op <= self.commit_min) {
            return self.break_rule(
                "a view's log must contain every op this replica executed",
                op,
                ctx,
            );
        }
        self.prove(ctx);
    }

    // Starting.

    /// The chosen log is durable: announce it, fetch what is missing.
    pub(super) fn announce_view(&mut self, ctx: &mut Context<'_>) {
        if !self.phase.is_announced {
            self.phase.is_announced = true;
            ctx.note(Note::ViewStarted {
                view: self.view,
                head: self.log.head(),
                commit_max: self.commit_max,
                suffix: self.suffix(),
            });
            let start = self.start_view(Incarnation(0));
            self.broadcast(&Message::StartView(Rc::new(start)), ctx);
        }
        self.repair_step(ctx);
        self.finish_view_start(ctx);
    }

    pub(super) fn start_view(&self, answers: Incarnation) -> StartView {
        // A follower may know more committed than it has.
        StartView {
            commit_max: self.commit_max.min(self.log.head()),
            suffix: self.suffix().to_vec(),
            answers,
            checkpoint: self.servable_checkpoint(),
        }
    }

    /// Normal once every op to the head is held and the commit point is executed.
    pub(super) fn finish_view_start(&mut self, ctx: &mut Context<'_>) {
        let is_starting =
            self.status == Status::ViewChange && self.phase.is_announced && self.is_durable();
        let has_all =
            self.log.held_through() >= self.log.head() && self.commit_min == self.commit_max;
        if !is_starting || !has_all {
            return;
        }
        self.status = Status::Normal;
        self.normal_since = self.timers.now();
        self.phase.has_voted = false;
        self.phase.leave = LeaveVotes::default();
        self.timers.stop(Timer::ViewChangeWait);
        self.timers.stop(Timer::StartViewChangeResend);
        ctx.note(Note::BecameNormal {
            view: self.view,
            head: self.log.head(),
            primary: true,
        });
        self.on_heartbeat_due(ctx);
        if !self.phase.acks.is_empty() {
            self.arm_resend();
            self.timers
                .start(Timer::Abdicate, self.knobs.abdicate_ticks);
        }
    }
}

#[cfg(test)]
mod tests;
