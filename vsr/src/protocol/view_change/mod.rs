//! View change (protocol sections 4 and 5): StartViewChange votes, DoViewChange messages and starting the new
//! view. `dvc_merge` chooses the log.

pub mod dvc_merge;
pub(super) mod forfeit;
pub(super) mod lagging_primary;
pub(super) mod start_view;

use std::rc::Rc;

use crate::ids::{Incarnation, Op, ReplicaId};
use crate::protocol::entry::Header;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{EnterCause, Ignored, LeaveCause, MergeOutcome};
use crate::protocol::kind::MessageKind;
use crate::protocol::log::SlotState;
use crate::protocol::message::{DoViewChange, DvcEntry, Message, StartView, Vote};
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::normal::acks::PendingAcks;
use crate::protocol::observed::MergeResult;
use crate::protocol::phase::{OwnVote, ViewChangeStage};
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::replicated::lineage::Lineage;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;
use crate::protocol::view_change::dvc_merge::Merge;

/// The view-change timeout doubles at most this many times, to 16×.
const WAIT_DOUBLINGS_MAX: u32 = 4;

impl Replica {
    // Voting to leave a view.

    pub(super) fn on_heartbeat_timeout(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if !self.is_normal_backup() {
            return;
        }
        self.vote_to_leave(LeaveCause::PrimarySilent { ticks }, ctx);
        if self.mutation_applies(Mutation::NoProbeOnPrimaryTimeout, ctx) {
            return;
        }
        // The primary may still reach other replicas, which then make progress without us.
        self.timers
            .start_if_stopped(Timer::Probe, self.knobs.probe_ticks);
    }

    pub(super) fn on_view_change_timeout(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if self.status() == Status::ViewChange {
            self.vote_to_leave(LeaveCause::ViewChangeTooLong { ticks }, ctx);
        }
    }

    /// The view-change timeout in ticks, including backoff. It doubles after each member
    /// has had a turn as primary, up to 16×.
    #[must_use]
    pub fn view_change_timeout(&self) -> u32 {
        self.knobs.view_change_wait_ticks << self.timeout_doublings(self.mutations)
    }

    pub(super) fn timeout_doublings(&self, disabled: Mutations) -> u32 {
        if disabled.contains(Mutation::NoViewChangeBackoff) {
            return 0;
        }
        let rounds = self.failed_views / u32::from(self.member_count());
        rounds.min(WAIT_DOUBLINGS_MAX)
    }

    pub(super) fn vote_to_leave(&mut self, cause: LeaveCause, ctx: &mut Context<'_>) {
        if self.durable.rebuilding {
            // A crash would restart the rebuild, which needs the primary that the vote deposes. So wait again.
            let (timer, ticks) = match self.status() {
                Status::ViewChange => (Timer::ViewChangeWait, self.view_change_timeout()),
                _ => (Timer::HeartbeatWait, self.knobs.heartbeat_wait_ticks),
            };
            self.timers.start_if_stopped(timer, ticks);
        } else if !self.has_voted() {
            self.phase.own_vote = OwnVote::Cast;
            self.announce_vote(cause, ctx);
        }
    }

    /// Stops this primary's heartbeats and votes to leave its view. The view-change quorum may need
    /// that vote, as with three replicas of which one is down.
    pub(super) fn abdicate(&mut self, cause: LeaveCause, ctx: &mut Context<'_>) {
        if std::mem::replace(&mut self.phase.own_vote, OwnVote::Abdicated) == OwnVote::NotCast {
            self.announce_vote(cause, ctx);
        }
    }

    pub(super) fn has_voted(&self) -> bool {
        self.phase.own_vote != OwnVote::NotCast
    }

    fn announce_vote(&mut self, cause: LeaveCause, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.can_vote(),
            "only a voting replica may vote to leave a view"
        );
        ctx.emit(ProtocolEvent::LeaveVoted {
            view: self.view,
            cause,
        });
        self.send_start_view_change(ctx);
        self.leave_if_quorum(ctx);
    }

    pub(super) fn withdraw_vote(&mut self, ctx: &mut Context<'_>) {
        let is_held = self.timers.now() < self.phase.vote_held_until;
        if !self.has_voted() || is_held || self.mutation_applies(Mutation::NeverWithdrawVote, ctx) {
            return;
        }
        self.phase.own_vote = OwnVote::NotCast;
        self.phase.leave_votes.withdraw(self.config.replica);
        self.timers.stop(Timer::StartViewChangeResend);
        ctx.emit(ProtocolEvent::VoteWithdrawn { view: self.view });
    }

    /// Broadcasts our vote to leave the view, if we have cast one, and schedules its
    /// retransmission. The vote is sent only if the view number is durable, and it promises
    /// nothing.
    pub(super) fn send_start_view_change(&mut self, ctx: &mut Context<'_>) {
        if !self.has_voted() {
            return;
        }
        self.phase
            .leave_votes
            .record(self.config.replica, self.timers.now());
        let ticks = self.retry_interval(self.knobs.vote_resend_ticks);
        self.timers.start(Timer::StartViewChangeResend, ticks);
        if self.durable.view == self.view {
            self.broadcast(&Message::StartViewChange, ctx);
        }
    }

    pub(super) fn on_start_view_change(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        if !self.catch_up_to_sender_view(sender, ctx) {
            return;
        }
        let now = self.timers.now();
        let before = self.leave_votes(now);
        self.phase.leave_votes.record(sender.replica, now);
        let have = self.leave_votes(now);
        if have != before {
            ctx.emit(ProtocolEvent::LeaveCounted {
                view: self.view,
                from: sender.replica,
                have: have.len(),
                need: self.votes_needed_to_leave(),
            });
        }
        self.leave_if_quorum(ctx);
        if self.is_normal_backup() && sender.replica == self.primary() {
            self.watch_abdication(before.contains(sender.replica), ctx);
        }
    }

    /// Enters the next view once a quorum, with or without us, has voted to leave this one.
    fn leave_if_quorum(&mut self, ctx: &mut Context<'_>) {
        let now = self.timers.now();
        let have = self.leave_votes(now).len();
        let need = self.votes_needed_to_leave();
        let has_quorum = have >= self.quorums.view_change
            || (have >= need && self.mutation_applies(Mutation::ViewChangeOnOneVote, ctx))
            || (have >= need && self.mutation_applies(Mutation::SmallViewQuorum, ctx));
        if !has_quorum {
            return;
        }
        let expiry_ticks = self.knobs.vote_expiry_ticks;
        let unexpired = self.phase.leave_votes.unexpired(now, expiry_ticks).len();
        if unexpired >= need || self.mutation_applies(Mutation::VotesNeverExpire, ctx) {
            self.transition_to_view_change(self.view.next(), EnterCause::Votes { have, need }, ctx);
        }
    }

    /// The view-change quorum, unless a mutation lowers it.
    pub fn votes_needed_to_leave(&self) -> u8 {
        if self.mutations.contains(Mutation::ViewChangeOnOneVote) {
            return 1;
        }
        self.effective_quorums().view_change
    }

    /// Enters the sender's view if a StartViewChange or DoViewChange comes from a higher one.
    /// Returns whether the message belongs to our view afterwards and should be handled.
    fn catch_up_to_sender_view(&mut self, sender: Sender, ctx: &mut Context<'_>) -> bool {
        if !self.can_vote() {
            sender.ignore(Ignored::RecoveringNotPulled, ctx);
            return false;
        }
        if sender.view > self.view {
            let by = sender.replica;
            let mutation = if sender.kind == MessageKind::DoViewChange {
                Mutation::IgnoreNewerDoViewChange
            } else {
                Mutation::IgnoreNewerStartViewChange
            };
            if self.mutation_applies(mutation, ctx) {
                return false;
            }
            self.transition_to_view_change(
                sender.view,
                EnterCause::Pulled {
                    by,
                    kind: sender.kind,
                },
                ctx,
            );
        }
        true
    }

    // Collecting and merging DoViewChange messages.

    /// Retransmits our DoViewChange. A primary that waits for the remaining logs may now have waited long enough.
    pub(super) fn on_do_view_change_resend_due(&mut self, ctx: &mut Context<'_>) {
        self.send_do_view_change(ctx);
        self.phase.log_resends = self.phase.log_resends.saturating_add(1);
        if self.phase.stage == ViewChangeStage::AwaitingRest {
            self.merge(ctx);
        }
    }

    /// Broadcasts our DoViewChange once the view is durable, and schedules its retransmission.
    pub(super) fn send_do_view_change(&mut self, ctx: &mut Context<'_>) {
        let is_changing = self.status() == Status::ViewChange || self.has_promised_view();
        if !is_changing || self.phase.stage.has_chosen_log() {
            return;
        }
        self.schedule_next_do_view_change();
        let may_send =
            self.is_durable() || self.mutation_applies(Mutation::SendDoViewChangeBeforeSync, ctx);
        if !may_send {
            return;
        }
        let (head, executed) = (self.log.head(), self.commit_min);
        let dvc = if executed < head && self.mutation_applies(Mutation::ReportOnlyExecutedOps, ctx)
        {
            self.build_do_view_change(executed, executed)
        } else {
            self.own_do_view_change()
        };
        let dvc = Rc::new(dvc);
        self.record_vote_mutations(&dvc, ctx);
        self.report_if_misreported(&dvc, self.reported_commit());
        self.broadcast(&Message::DoViewChange(Rc::clone(&dvc)), ctx);
        if self.is_primary() {
            self.record_do_view_change(self.config.replica, self.incarnation, dvc, ctx);
        }
    }

    /// A DoViewChange reports the log up to its head. An op above our commit number may have committed on the old
    /// primary, and we may be the only replica in the view change that has it.
    fn own_do_view_change(&self) -> DoViewChange {
        self.build_do_view_change(self.log.head(), self.reported_commit())
    }

    /// Builds a DoViewChange that lists our log from the commit point up. After recovery or
    /// adoption, that range has only the durable suffix and entries prepared in `log_view`.
    /// `commit_max` may exceed the head, which makes the merge wait for a replica that has the
    /// entry.
    pub(super) fn build_do_view_change(&self, head: Op, commit_max: Op) -> DoViewChange {
        let first = commit_max.0.max(1);
        // If the head is uncertain, also list every slot up to the last corrupt one. No op follows a handover.
        let hidden = self.log.damaged_max().filter(|&damaged| damaged > head);
        let hidden = hidden.filter(|_| self.earlier_acks.is_head_uncertain() && !self.is_sealed());
        let last = hidden.unwrap_or(head);
        let entries = (first..=last.0).map(Op).map(|op| DvcEntry {
            op,
            header: self.log.header(op).map(Rc::clone),
            vote: self.sent_vote(op, self.mutations),
        });
        let lineage = self.lineage_below(commit_max).map(|header| DvcEntry {
            op: header.op,
            header: Some(Rc::clone(header)),
            vote: Vote::Abstain,
        });
        let mut entries = lineage.chain(entries).collect();
        let inventory = self
            .acks_from_memory()
            .then(|| self.take_inventory(&mut entries));
        DoViewChange {
            log_view: self.log_view,
            commit_max,
            head,
            entries,
            uncertain: hidden.is_some() || self.is_sealed_log_corrupt(),
            trusted: self.is_trusted() && !self.is_rebuilding(),
            rebuilding: self.is_rebuilding(),
            checkpoint: self.servable_checkpoint(),
            lives: self.durable.lives,
            inventory,
        }
    }

    /// Returns our vote on `op` for a DoViewChange. A nack promises that we never acked the op.
    fn vote_on(&self, op: Op) -> Vote {
        match self.log.state(op) {
            SlotState::Held { .. } | SlotState::Checkpointed => Vote::Present,
            // A corrupt slot may have held an entry that we acked.
            SlotState::Known | SlotState::Missing if self.log.is_damaged(op) => Vote::Abstain,
            // The slot is readable, and this body was never written to it, even if we know its header.
            SlotState::Known | SlotState::Missing => Vote::Nack,
        }
    }

    /// The vote that is sent, which mutations M09 and M67 change.
    fn sent_vote(&self, op: Op, disabled: Mutations) -> Vote {
        let mut vote = self.vote_on(op);
        if vote == Vote::Abstain && disabled.contains(Mutation::NackCorruptSlot) {
            vote = Vote::Nack;
        }
        if vote == Vote::Nack
            && disabled.contains(Mutation::AbstainOnMissingBody)
            && matches!(self.log.state(op), SlotState::Known)
        {
            vote = Vote::Abstain;
        }
        vote
    }

    /// Records a hit for the mutation of the votes on corrupt slots, and for that of the votes on readable ones.
    fn record_vote_mutations(&self, dvc: &DoViewChange, ctx: &mut Context<'_>) {
        for (mutation, is_corrupt) in [
            (Mutation::NackCorruptSlot, true),
            (Mutation::AbstainOnMissingBody, false),
        ] {
            self.decide([mutation], ctx, |disabled| {
                let ops = dvc.log().iter().map(|it| it.op);
                let slots = ops.filter(|&op| self.log.is_damaged(op) == is_corrupt);
                slots
                    .filter(|&op| self.sent_vote(op, disabled) == Vote::Nack)
                    .count()
            });
        }
    }

    pub(super) fn on_do_view_change(
        &mut self,
        sender: Sender,
        dvc: Rc<DoViewChange>,
        ctx: &mut Context<'_>,
    ) {
        if self.should_promise_view(sender.view, &dvc) {
            return self.promise_view(sender, ctx);
        }
        if !self.catch_up_to_sender_view(sender, ctx) {
            return;
        }
        if !self.is_primary() {
            let primary = self.primary();
            return sender.ignore(Ignored::NotPrimary { primary }, ctx);
        }
        // A member that has just entered may have missed the StartView, and the quorum may need it.
        if self.is_in_first_view() && self.accepts_requests() && !dvc.rebuilding {
            return self.answer_probe(sender.replica, Incarnation(0), ctx);
        }
        if self.status() != Status::ViewChange || self.phase.stage.has_chosen_log() {
            return sender.ignore(Ignored::AlreadyChosen, ctx);
        }
        self.record_do_view_change(sender.replica, sender.incarnation, dvc, ctx);
    }

    /// Records a sender's latest DoViewChange, and retries the merge if it is new.
    fn record_do_view_change(
        &mut self,
        from: ReplicaId,
        incarnation: Incarnation,
        dvc: Rc<DoViewChange>,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.is_primary() && !self.phase.stage.has_chosen_log(),
            "only a primary that has not chosen a log may collect logs"
        );
        let Some(slot) = self.phase.do_view_changes.get_mut(usize::from(from.0)) else {
            return;
        };
        if let Some((known_incarnation, known)) = slot
            && (*known_incarnation > incarnation
                || (*known_incarnation == incarnation && **known == *dvc))
        {
            return;
        }
        let checkpoint = dvc.checkpoint;
        *slot = Some((incarnation, dvc));
        self.report_merge(MergeResult::NotTried);
        if self.forfeit_if_behind(from, checkpoint, ctx) {
            return;
        }
        self.merge(ctx);
    }

    /// Tries to choose the view's log from the DoViewChange messages, once they include our own.
    fn merge(&mut self, ctx: &mut Context<'_>) {
        let Some((_, own)) = &self.phase.do_view_changes[usize::from(self.config.replica.0)] else {
            return;
        };
        let logs = self.valid_do_view_changes(ctx);
        let senders: Vec<&DoViewChange> = logs.iter().map(Rc::as_ref).collect();
        if let Some(error) = self.ranking_error(&senders) {
            self.halt_on(error, ctx);
            return self.report_merge(MergeResult::NotTried);
        }
        let mut merge = match self.merge_logs(&senders, own, ctx) {
            Ok(merge) => merge,
            Err(conflict) => {
                self.fail_assertion(
                    "logs from the same view must agree and form a hash chain",
                    conflict.op,
                    ctx,
                );
                return self.report_merge(MergeResult::Conflict);
            }
        };
        if let Some(outcome) = self.reason_to_await_all_logs(&merge, &senders) {
            self.phase.stage = ViewChangeStage::AwaitingRest;
            let view = self.view;
            ctx.emit(ProtocolEvent::Merged { view, outcome });
            (merge.outcome, self.phase.merge) = (outcome, Some(outcome));
            merge
                .decisions
                .retain(|it| Some(it.op) <= outcome.awaited());
            return self.report_merge(MergeResult::Merged(merge));
        }
        let is_own_log = self.substitute_own_log(&mut merge, ctx);
        self.phase.merge = Some(merge.outcome);
        for decision in &merge.decisions {
            ctx.emit(ProtocolEvent::OpDecided {
                op: decision.op,
                kept: decision.kept,
                copies: decision.copies,
                nacks: decision.nacks,
                own: self.vote_on(decision.op),
            });
        }
        ctx.emit(ProtocolEvent::Merged {
            view: self.view,
            outcome: merge.outcome,
        });
        self.install_merged_log(&merge, &senders, ctx);
        self.report_merge(if is_own_log {
            MergeResult::OwnLog(merge)
        } else {
            MergeResult::Merged(merge)
        });
    }

    /// Mutation M08: replaces a chosen log with our own, which no vote decided. Returns whether that
    /// changed anything.
    fn substitute_own_log(&self, merge: &mut Merge, ctx: &mut Context<'_>) -> bool {
        let (MergeOutcome::Chosen { head, commit_max }
        | MergeOutcome::ChosenAtRisk { head, commit_max }) = &mut merge.outcome
        else {
            return false;
        };
        let own = self.own_log();
        let is_same = (&own.0, own.1, own.2) == (&merge.suffix, *head, *commit_max);
        if is_same || !self.mutation_applies(Mutation::SkipLogMerge, ctx) {
            return false;
        }
        (merge.suffix, *head, *commit_max) = own;
        merge.decisions.clear();
        true
    }

    /// Returns a reason to wait for the remaining logs: earlier views have failed, and those logs may nack an op that we
    /// lack. Its only holder may be able to vote but not to send the body, which would make every view fail alike.
    fn reason_to_await_all_logs(
        &self,
        merge: &Merge,
        senders: &[&DoViewChange],
    ) -> Option<MergeOutcome> {
        if !matches!(merge.outcome, MergeOutcome::Chosen { .. }) {
            return None;
        }
        let log_view = senders.iter().map(|it| it.log_view).max()?;
        let remaining = self
            .member_count()
            .saturating_sub(u8::try_from(senders.len()).ok()?);
        let need = self.quorums.nack;
        merge.decisions.iter().find_map(|decision| {
            let (op, nacks) = (decision.op, decision.nacks);
            let header = merge.suffix.iter().find(|it| it.op == op)?;
            let own = self.log.prepare(op).map(|it| it.header.checksum);
            // `failed_views` misses the views that we joined as a backup, but whose primary never served.
            let views_outlasted = log_view.count().saturating_sub(header.view.count());
            let has_failed = views_outlasted > 0 || self.failed_views > 0;
            let may_be_nacked = nacks < need && need <= nacks + remaining;
            let has_time = self.phase.log_resends < self.resends_to_await(views_outlasted);
            (own != Some(header.checksum) && has_failed && may_be_nacked && has_time)
                .then_some(MergeOutcome::AwaitingRest { op, nacks, need })
        })
    }

    /// The wait doubles with each view that an op outlasts, since a replica may be slow rather than down. It leaves half
    /// of the timeout for starting the view.
    fn resends_to_await(&self, views_outlasted: u32) -> u32 {
        let doublings = views_outlasted.saturating_sub(1);
        let most = self.view_change_timeout() / 2 / self.knobs.vote_resend_ticks.max(1);
        2_u32.saturating_pow(doublings).min(most.max(1))
    }

    /// Installs the merged log, if any, and persists it with `log_view` in one superblock write.
    fn install_merged_log(
        &mut self,
        merge: &Merge,
        senders: &[&DoViewChange],
        ctx: &mut Context<'_>,
    ) {
        let (MergeOutcome::Chosen { head, commit_max }
        | MergeOutcome::ChosenAtRisk { head, commit_max }) = merge.outcome
        else {
            return;
        };
        precondition!(
            self,
            ctx,
            self.status() == Status::ViewChange && self.is_primary(),
            "only a new primary may choose a view's log"
        );
        self.phase.stage = ViewChangeStage::LogChosen;
        self.earlier_acks.confirm();
        self.min_incarnations = self.merged_min_incarnations();
        self.timers.stop(Timer::DoViewChangeResend);
        let checkpoints = senders.iter().map(|dvc| dvc.checkpoint);
        let checkpoint = checkpoints.max().unwrap_or_default();
        self.lineage = Lineage::canonical(senders).continued(self.view, &merge.suffix);
        self.install_log(&merge.suffix, (head, commit_max), checkpoint, ctx);
        let above = head.0.saturating_sub(self.commit_max.0);
        self.phase.acks = (0..above).map(|_| ReplicaSet::default()).collect();
        self.phase.pending_acks = PendingAcks::for_new_view(&merge.suffix, self.commit_max);
        self.execute(ctx);
        self.persist_log_view(ctx);
    }

    /// Installs the current view's log. `checkpoint` is the newest that a peer is known to serve.
    pub(super) fn install_log(
        &mut self,
        suffix: &[Rc<Header>],
        (head, commit_max): (Op, Op),
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) {
        // A long-delayed StartView can repeat the view whose log we already have.
        let is_new_log = self.log_view != self.view;
        if is_new_log {
            self.begin_history(checkpoint);
        }
        if is_new_log && self.mutations.contains(Mutation::ReportOnlyExecutedOps) {
            self.commit_max = self.commit_max.min(head);
        }
        if is_new_log && head < self.commit_max {
            return self.fail_assertion(
                "a view's log must contain every op known to be committed",
                head,
                ctx,
            );
        }
        self.log_view = self.view;
        self.commit_max = self.commit_max.max(commit_max);
        let contradicts = |header: &&Rc<Header>| {
            let floor_header = self.log.header(self.log.floor());
            floor_header
                .is_some_and(|ours| ours.op == header.op && ours.checksum != header.checksum)
        };
        if let Some(header) = suffix.iter().find(contradicts) {
            let op = header.op;
            return self.fail_assertion("a view's log must agree with the checkpoint", op, ctx);
        }
        self.skip_ahead_if_out_of_reach(suffix, head, checkpoint, ctx);
        let dropped = self.log.install(suffix, head);
        let lost = dropped.iter().map(|entry| entry.header.op).min();
        self.emit_dropped_entries(dropped, ctx);
        if let Some(op) = lost.filter(|&op| op <= self.commit_min) {
            return self.fail_assertion(
                "a view's log must contain every op this replica executed",
                op,
                ctx,
            );
        }
        self.verify_hash_chain(ctx);
        self.repair_from_own_wal(ctx);
    }

    // Starting the new view.

    /// Whether a peer's DoViewChange shows that it has `op`. The committed ops are not listed.
    pub(super) fn has_reported_body(&self, peer: ReplicaId, op: Op) -> bool {
        let received = self.phase.do_view_changes[usize::from(peer.0)].as_ref();
        received.is_some_and(|(_, dvc)| {
            op <= dvc.head && dvc.entry(op).is_none_or(|it| it.vote == Vote::Present)
        })
    }

    /// Broadcasts StartView once the chosen log is durable, and fetches the missing bodies.
    pub(super) fn announce_view(&mut self, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.phase.stage.has_chosen_log() && self.is_durable(),
            "a view's log must be durable before it is announced"
        );
        if self.phase.stage == ViewChangeStage::LogChosen {
            self.phase.stage = ViewChangeStage::Announced;
            ctx.emit(ProtocolEvent::ViewStarted {
                view: self.view,
                head: self.log.head(),
                commit_max: self.commit_max,
                suffix: self.suffix(),
            });
            let start = self.build_start_view(Incarnation(0));
            self.broadcast(&Message::StartView(Rc::new(start)), ctx);
        }
        self.repair_step(ctx);
        self.finish_view_start(ctx);
    }

    pub(super) fn build_start_view(&self, requester_incarnation: Incarnation) -> StartView {
        // A backup's `commit_max` can exceed its head.
        StartView {
            commit_max: self.commit_max.min(self.log.head()),
            suffix: self.lineage_and_suffix(),
            answers: requester_incarnation,
            checkpoint: self.servable_checkpoint(),
        }
    }

    /// Moves a new primary to normal status once it has all bodies and executed all committed ops.
    pub(super) fn finish_view_start(&mut self, ctx: &mut Context<'_>) {
        let is_caught_up =
            self.log.held_through() >= self.log.head() && self.commit_min == self.commit_max;
        if self.is_starting_view() && is_caught_up {
            self.transition_to_normal_from_view_change(ctx);
        }
    }

    /// Whether this is a new primary that has broadcast StartView but is not yet in normal status.
    pub(super) fn is_starting_view(&self) -> bool {
        self.status() == Status::ViewChange
            && self.phase.stage == ViewChangeStage::Announced
            && self.is_durable()
    }
}

#[cfg(test)]
mod tests;
