//! Adopting and relaying a StartView (protocol sections 5 and 6). A backup that has adopted a view shares its
//! log, so that replicas which the primary cannot reach still catch up. Adoption must never retract an ack.
//!
//! # Why this is safe
//!
//! A view has one primary, which assigns each op once. A backup's log is therefore an earlier state of the
//! primary's, and relaying it is equivalent to a delayed StartView from the primary. Such a message may end
//! below what its receiver has acked in the same view. A backup that never crashed rejects one that ends
//! below its head, and a restarted backup keeps its own log if that is longer.
//!
//! A restarted backup may have acked even more, in a slot that is now unreadable or from memory that it lost.
//! It still follows the view, but nacks no op of that log until the primary responds to its current
//! incarnation or a newer view starts.

use std::rc::Rc;

use crate::ids::{Incarnation, View};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::Ignored;
use crate::protocol::message::StartView;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::normal::acks::PendingAcks;
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::replicated::lineage::Lineage;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;

impl Replica {
    pub(in crate::protocol) fn on_start_view(
        &mut self,
        sender: Sender,
        start: &StartView,
        ctx: &mut Context<'_>,
    ) {
        let rejection = self.reason_to_reject_start_view(sender, start);
        if rejection.is_none() {
            let view = sender.view;
            self.decide([Mutation::AdoptOlderView], ctx, |it| {
                self.refuses_older_view(view, it)
            });
            if self.is_recovering() {
                self.decide([Mutation::AcceptStaleStartView], ctx, |it| {
                    self.covers_all_acked(view, start, it)
                });
            }
        }
        let is_current_view = self.status() == Status::Normal && self.view == sender.view;
        let is_useful = rejection.is_none() || is_current_view && !self.is_primary();
        if is_useful && self.covers_all_acked(sender.view, start, self.mutations) {
            self.earlier_acks.confirm();
        }
        let Some(reason) = rejection else {
            return self.adopt_view(sender.view, start, ctx);
        };
        sender.ignore(reason, ctx);
        if is_useful {
            self.learn_commit(start.commit_max, ctx);
        }
    }

    /// A replica adopts any view's log that has passed the gate, unless it already has a longer log of that view.
    fn reason_to_reject_start_view(&self, sender: Sender, start: &StartView) -> Option<Ignored> {
        if sender.view.primary(self.config.replica_count) == self.config.replica {
            return Some(Ignored::NotFromPrimary);
        }
        if self.is_entering_queued() {
            return Some(Ignored::NotDurableYet);
        }
        let (head, ours) = (start.head(), self.log.head());
        let has_joined = self.status() == Status::Normal && sender.view == self.view;
        (has_joined && head <= ours).then_some(Ignored::NothingNew { head, ours })
    }

    pub(in crate::protocol) fn refuses_older_view(&self, view: View, disabled: Mutations) -> bool {
        view < self.view && !disabled.contains(Mutation::AdoptOlderView)
    }

    /// Whether a StartView, together with our own log, covers every op that an earlier incarnation
    /// acked in that view. This is trivially true if our log is from an older view.
    pub(in crate::protocol) fn covers_all_acked(
        &self,
        view: View,
        start: &StartView,
        disabled: Mutations,
    ) -> bool {
        if disabled.contains(Mutation::AcceptStaleStartView) {
            return true;
        }
        let is_new = view > self.durable.view || self.log_view < view;
        let reach = start.head().max(self.log.head());
        let is_readable = self.log.damaged_max().is_none_or(|op| op <= reach);
        let is_for_this_incarnation = start.answers == self.incarnation;
        let is_on_disk = start.answers.0 == 0 && is_readable && !self.acks_from_memory();
        is_new || is_for_this_incarnation || is_on_disk
    }

    /// Joins `view` as a backup and installs its log. A wiped replica stays in rebuilding status.
    pub(in crate::protocol) fn adopt_view(
        &mut self,
        view: View,
        start: &StartView,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            view >= self.view,
            "a replica must not adopt an older view"
        );
        precondition!(
            self,
            ctx,
            view.primary(self.config.replica_count) != self.config.replica,
            "a primary must not adopt a StartView for its own view"
        );
        let head_before = self.log.head();
        let was_in_view = self.status() == Status::Normal && self.view == view;
        let own_log_is_longer = self.log_view == view && start.head() < head_before;
        if self.is_rebuilding() {
            self.reset_for_view(view, ctx);
        } else {
            self.transition_to_normal_from_start_view(view, ctx);
        }
        let head = if own_log_is_longer {
            head_before
        } else {
            start.head()
        };
        ctx.emit(ProtocolEvent::LogAdopted {
            view,
            head_before,
            head,
        });
        self.phase.pending_acks = PendingAcks::for_new_view(&start.suffix, start.commit_max);
        if own_log_is_longer {
            self.marks.hit(Mark::OwnLogLonger);
            self.keep_own_log(start, ctx);
        } else {
            let known = (start.head(), start.commit_max);
            let kept = self.suffix_with_own_headers(start, ctx);
            let suffix = kept.as_deref().unwrap_or(start.log());
            if self.log_view != view {
                self.lineage = Lineage::of(view, &start.suffix);
            }
            self.install_log(suffix, known, start.checkpoint, ctx);
        }
        if self.is_halted() {
            return;
        }
        if !was_in_view && !self.is_rebuilding() {
            self.emit_became_normal(ctx);
        }
        self.persist_log_view(ctx);
        self.execute(ctx);
        self.repair_step(ctx);
        if self.commit_max > self.log.head() {
            self.record_lag(self.commit_max);
        }
        if self.earlier_acks.is_unconfirmed() {
            self.timers
                .start_if_stopped(Timer::Probe, self.knobs.probe_ticks);
        }
    }

    /// Mutation M65: returns the StartView's headers with our own substituted, if any differ.
    fn suffix_with_own_headers(
        &self,
        start: &StartView,
        ctx: &mut Context<'_>,
    ) -> Option<Vec<Rc<Header>>> {
        if !self.mutations.contains(Mutation::IgnoreStartViewHeaders) {
            return None;
        }
        let ours = |header: &Rc<Header>| Rc::clone(self.log.header(header.op).unwrap_or(header));
        let kept: Vec<_> = start.log().iter().map(ours).collect();
        (kept != start.log() && self.mutation_applies(Mutation::IgnoreStartViewHeaders, ctx))
            .then_some(kept)
    }

    /// Keeps our own log, which is from the same view as the StartView and longer.
    fn keep_own_log(&mut self, start: &StartView, ctx: &mut Context<'_>) {
        self.commit_max = self.commit_max.max(start.commit_max);
        for header in self.log.headers_from(start.head().next()) {
            // Every op after a StartView was prepared in its view. Repair has yet to replace any other entry.
            if header.view == self.view {
                self.phase.pending_acks.add(&header);
            } else {
                self.marks.hit(Mark::LeftoverEntry);
            }
        }
        self.verify_hash_chain(ctx);
    }

    // Relaying.

    /// Whether this backup can relay the view's log: it is durable here, with a known head entry.
    fn can_relay_start_view(&self) -> bool {
        let follows = self.status() == Status::Normal && self.log_view == self.view;
        let head = self.log.head();
        follows && self.is_durable() && (head.0 == 0 || self.log.identity(head).is_some())
    }

    /// Relays the view's log to a replica that the primary may not reach. It does not echo the
    /// receiver's incarnation, which would mean "this log has every op that you acked before your
    /// restart": only the primary knows that.
    pub(in crate::protocol) fn relay_start_view(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        if self.can_relay_start_view() {
            self.marks.hit(Mark::StartViewRelayed);
            self.answer_probe(sender.replica, Incarnation(0), ctx);
        } else {
            sender.ignore(self.wrong_status(), ctx);
        }
    }
}

#[cfg(test)]
mod tests;
