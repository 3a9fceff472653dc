//! Every change of a replica's [`Status`]. Each transition asserts the status that it starts from.
//!
//! | From | To | When |
//! |---|---|---|
//! | recovering | normal | The disk is freshly formatted |
//! | recovering | recovering head | Corruption may hide the end of the log |
//! | recovering, recovering head | rebuilding | The disk was wiped |
//! | any but rebuilding | view change | The replica enters a higher view |
//! | view change | normal | The new primary has the whole log |
//! | any but rebuilding | normal | A backup adopts a StartView |
//! | rebuilding | normal | The whole target log is on disk |
//! | any but rebuilding | view change, or normal as a spare | The replica enters a later configuration |
//! | recovering, recovering head | normal | A spare has restarted |

use super::assertions::precondition;
use super::{Context, Replica};
use crate::ids::{Op, View};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::EnterCause;
use crate::protocol::mutation::Mutation;
use crate::protocol::phase::{LastSeen, OwnVote, Phase};
use crate::protocol::recovery::earlier_acks::EarlierAcks;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;

impl Replica {
    pub(in crate::protocol) fn transition_to_normal_from_format(&mut self, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.status == Status::Recovering,
            "only a booting replica may start on a formatted disk"
        );
        if self.is_spare() {
            return self.transition_to_spare();
        }
        self.status = Status::Normal;
        ctx.emit(ProtocolEvent::BecameNormal {
            view: self.view.base(),
            head: Op(0),
            primary: self.is_primary(),
        });
        if self.is_primary() {
            self.timers
                .start(Timer::Heartbeat, self.knobs.heartbeat_ticks);
        } else {
            self.reset_heartbeat_timeout();
        }
    }

    pub(in crate::protocol) fn transition_to_recovering_head(&mut self, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.status == Status::Recovering,
            "only a booting replica may become unsure of its head"
        );
        self.status = Status::RecoveringHead;
    }

    pub(in crate::protocol) fn transition_to_rebuilding(&mut self, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_recovering(),
            "only a booting replica may start a rebuild"
        );
        if self.mutation_applies(Mutation::SkipRebuildAfterWipe, ctx) {
            return;
        }
        self.status = Status::Rebuilding;
        ctx.emit(ProtocolEvent::RebuildBegan {
            incarnation: self.incarnation,
        });
    }

    /// Enters a higher view and persists it. The DoViewChange is sent when that write completes.
    pub(in crate::protocol) fn transition_to_view_change(
        &mut self,
        view: View,
        cause: EnterCause,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.can_vote(),
            "only a voting replica may enter a view change"
        );
        precondition!(
            self,
            ctx,
            view > self.view,
            "a view change must increase the view"
        );
        if self.view.is_last() {
            let rule = "the members must change before a configuration's view 65,536";
            return self.fail_assertion(rule, Op(0), ctx);
        }
        ctx.emit(ProtocolEvent::ViewEntered {
            from: self.view,
            view,
            cause,
        });
        if self.status == Status::ViewChange {
            self.failed_views = self.failed_views.saturating_add(1);
            self.decide([Mutation::NoViewChangeBackoff], ctx, |it| {
                self.timeout_doublings(it)
            });
        }
        self.reset_for_view(view, ctx);
        self.begin_view_change();
        self.write_superblock(ctx);
        if self
            .mutations
            .contains(Mutation::SendDoViewChangeBeforeSync)
        {
            self.send_do_view_change(ctx);
        }
    }

    pub(in crate::protocol) fn begin_view_change(&mut self) {
        self.status = Status::ViewChange;
        self.timers
            .start(Timer::ViewChangeWait, self.view_change_timeout());
        self.timers
            .start(Timer::DoViewChangeResend, self.knobs.vote_resend_ticks);
        if !self.is_primary() {
            self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        }
    }

    /// A spare waits for nothing, and none of its acks will count again.
    pub(in crate::protocol) fn transition_to_spare(&mut self) {
        self.status = Status::Normal;
        self.earlier_acks = EarlierAcks::Covered;
        self.phase = Phase::new(self.config.replica_count);
        self.cancel_repair();
    }

    /// Starts serving as the primary of a new view.
    pub(in crate::protocol) fn transition_to_normal_from_view_change(
        &mut self,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.is_starting_view(),
            "a new primary must persist and announce its log before it serves requests"
        );
        self.status = Status::Normal;
        self.normal_since = self.timers.now();
        self.phase.own_vote = OwnVote::NotCast;
        self.phase.leave_votes = LastSeen::default();
        self.timers.stop(Timer::ViewChangeWait);
        self.timers.stop(Timer::StartViewChangeResend);
        self.emit_became_normal(ctx);
        self.on_heartbeat_due(0, ctx);
        if !self.phase.acks.is_empty() {
            self.start_prepare_resend_timer();
            self.restart_abdication_timer();
        }
    }

    /// Joins `view` as a backup. The caller installs the view's log.
    pub(in crate::protocol) fn transition_to_normal_from_start_view(
        &mut self,
        view: View,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            !self.is_rebuilding(),
            "a wiped replica must be rebuilt before it joins a view"
        );
        if self.status != Status::Normal || view != self.view {
            self.normal_since = self.timers.now();
        }
        self.status = Status::Normal;
        self.reset_for_view(view, ctx);
        self.reset_heartbeat_timeout();
    }

    /// Rejoins as a backup after a disk wipe.
    pub(in crate::protocol) fn transition_to_normal_from_rebuilding(
        &mut self,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.is_rebuilding() && self.rebuild.has_target(),
            "only a rebuild that has adopted a log may finish"
        );
        let (view, head) = (self.view, self.log.head());
        self.rebuild.finish();
        self.status = Status::Normal;
        self.normal_since = self.timers.now();
        self.timers.stop(Timer::Probe);
        ctx.emit(ProtocolEvent::Rebuilt { view, head });
        if self.is_spare() {
            self.transition_to_spare();
        } else {
            self.emit_became_normal(ctx);
            self.reset_heartbeat_timeout();
        }
        self.enter_checkpoint_configuration(ctx);
        // A crash before this write completes repeats the rebuild, so no vote is cast until then. Any view
        // entered meanwhile becomes durable in a superblock that also records the end of the rebuild.
        self.write_superblock(ctx);
    }

    /// Sets the view, stops the timers of the previous phase and clears its state.
    pub(in crate::protocol) fn reset_for_view(&mut self, view: View, ctx: &mut Context<'_>) {
        self.leave_history_for(view, ctx);
        self.view = view;
        self.quorums =
            self.deployment
                .replica_quorums(view, self.config.replica_count, self.mutations);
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
        self.phase = Phase::new(self.config.replica_count);
    }

    pub(in crate::protocol) fn emit_became_normal(&self, ctx: &mut Context<'_>) {
        ctx.emit(ProtocolEvent::BecameNormal {
            view: self.view,
            head: self.log.head(),
            primary: self.is_primary(),
        });
    }

    pub(in crate::protocol) fn reset_heartbeat_timeout(&mut self) {
        self.timers
            .start(Timer::HeartbeatWait, self.knobs.heartbeat_wait_ticks);
    }
}
