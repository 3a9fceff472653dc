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

use crate::ids::{Incarnation, ReplicaId, View};
use crate::vsr::entry::Header;
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::Ignored;
use crate::vsr::kind::MessageKind;
use crate::vsr::message::StartView;
use crate::vsr::mutation::Mutation;
use crate::vsr::normal::acks::AcksOwed;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::status::Status;
use crate::vsr::timeout::Timer;

impl Replica {
    pub(in crate::vsr) fn on_start_view(
        &mut self,
        sender: Sender,
        start: &Rc<StartView>,
        ctx: &mut Context<'_>,
    ) {
        if self.status == Status::Rebuilding {
            return self.on_start_view_rebuilding(sender, start, ctx);
        }
        let refused = self.reason_to_refuse(sender, start);
        if refused.is_none() {
            if sender.view < self.view {
                self.skips(Mutation::OlderViewInstalled, ctx);
            }
            if self.is_recovering() && !self.covers_what_was_said(sender.view, start) {
                self.skips(Mutation::OldLetterCounts, ctx);
            }
        }
        let is_followed = self.status == Status::Normal && self.view == sender.view;
        let is_useful = refused.is_none() || is_followed && !self.is_primary();
        if is_useful && self.covers_all_acked(sender.view, start) {
            self.have_word();
        }
        let Some(reason) = refused else {
            return self.adopt(sender.view, start, ctx);
        };
        self.ignore(MessageKind::StartView, Some(sender.replica), reason, ctx);
        if is_useful {
            self.learn_commit(start.commit_max, ctx);
        }
    }

    fn reason_to_refuse(&self, sender: Sender, start: &StartView) -> Option<Ignored> {
        let ours = self.view;
        if sender.view < ours && !self.mutations.contains(Mutation::OlderViewInstalled) {
            let view = sender.view;
            return Some(Ignored::OlderView { view, ours });
        }
        let primary = sender.view.primary(self.roster.replica_count);
        if primary == self.roster.replica {
            return Some(Ignored::NotFromPrimary);
        }
        let nothing_new = |ours| {
            let head = start.head();
            Ignored::NothingNew { head, ours }
        };
        // Another follower may know less of a view that is new here than is known to be committed. Its primary
        // never does, but for a letter that was long under way: a state from others can hold what came after it.
        let is_new = self.log_view < sender.view;
        let is_hearsay = sender.replica != primary || self.has_executed_of(sender.view);
        if is_new && is_hearsay && start.head() < self.commit_max {
            return Some(nothing_new(self.commit_max));
        }
        match self.status {
            Status::Recovering | Status::RecoveringHead => {
                // A letter to a former life may not know what that life acked.
                let (answers, ours) = (start.answers, self.incarnation);
                let is_anothers = answers.0 > 0 && !self.covers_all_acked(sender.view, start);
                is_anothers.then_some(Ignored::OtherIncarnation { answers, ours })
            }
            Status::Normal if sender.view == ours => {
                let head = self.log.head();
                (start.head() <= head).then(|| nothing_new(head))
            }
            Status::Normal | Status::ViewChange | Status::Rebuilding => None,
        }
    }

    /// Whether the last op executed here was prepared in that view, or a later one.
    pub(in crate::vsr) fn has_executed_of(&self, view: View) -> bool {
        let last = self.log.header(self.commit_min);
        last.is_some_and(|header| header.view >= view)
    }

    /// Whether a view's log, with what is held here, has all that a former life acknowledged in it. While
    /// our log is of an older view, that is nothing.
    fn covers_all_acked(&self, view: View, start: &StartView) -> bool {
        self.covers_what_was_said(view, start) || self.mutations.contains(Mutation::OldLetterCounts)
    }

    fn covers_what_was_said(&self, view: View, start: &StartView) -> bool {
        let is_new = view > self.durable.view || self.log_view < view;
        let reach = start.head().max(self.log.head());
        let is_readable = self.log.damaged_max().is_none_or(|op| op <= reach);
        let is_letter_to_us = start.answers == self.incarnation;
        let is_on_disk = start.answers.0 == 0 && is_readable && !self.acks_from_memory();
        is_new || is_letter_to_us || is_on_disk
    }

    /// The log of a view covers all that a former life acknowledged.
    pub(in crate::vsr) fn have_word(&mut self) {
        self.awaits_word = false;
        self.is_head_uncertain = false;
    }

    pub(in crate::vsr) fn adopt(&mut self, view: View, start: &StartView, ctx: &mut Context<'_>) {
        let head_before = self.log.head();
        let was_following = self.status == Status::Normal && self.view == view;
        let is_rebuilding = self.status == Status::Rebuilding;
        let has_more = self.log_view == view && start.head() < head_before;
        self.view = view;
        self.reset_phase();
        self.status = if is_rebuilding {
            Status::Rebuilding
        } else {
            Status::Normal
        };
        let head = if has_more { head_before } else { start.head() };
        ctx.note(Note::LogAdopted {
            view,
            head_before,
            head,
        });
        self.phase.acks_owed = AcksOwed::of(&start.suffix, start.commit_max);
        if has_more {
            self.go_on_with_own_log(start, ctx);
        } else {
            let known = (start.head(), start.commit_max);
            let kept = self.kept_instead(start, ctx);
            let suffix = kept.as_ref().unwrap_or(&start.suffix);
            self.install(suffix, known, start.checkpoint, ctx);
        }
        if self.is_halted() {
            return;
        }
        if !was_following && !is_rebuilding {
            self.normal_since = self.timers.now();
            ctx.note(Note::BecameNormal {
                view,
                head: self.log.head(),
                primary: false,
            });
        }
        if !is_rebuilding {
            self.timers
                .start(Timer::HeartbeatWait, self.knobs.heartbeat_wait_ticks);
        }
        self.persist_log_view(ctx);
        self.execute(ctx);
        self.repair_step(ctx);
        if self.commit_max > self.log.head() {
            self.note_behind(self.commit_max);
        }
        if self.awaits_word {
            self.timers.ensure(Timer::Probe, self.knobs.probe_ticks);
        }
    }

    /// Our own entries in place of those that a view's log names, where a rule that is off lets us keep them.
    fn kept_instead(&self, start: &StartView, ctx: &mut Context<'_>) -> Option<Vec<Rc<Header>>> {
        if !self.mutations.contains(Mutation::HeadAloneNamed) {
            return None;
        }
        let ours = |named: &Rc<Header>| Rc::clone(self.log.header(named.op).unwrap_or(named));
        let kept: Vec<_> = start.suffix.iter().map(ours).collect();
        (kept != start.suffix && self.skips(Mutation::HeadAloneNamed, ctx)).then_some(kept)
    }

    /// Our log of this very view reaches further than the one that was sent.
    fn go_on_with_own_log(&mut self, start: &StartView, ctx: &mut Context<'_>) {
        self.commit_max = self.commit_max.max(start.commit_max);
        for header in self.log.headers_from(start.head().next()) {
            // Every op after a StartView was prepared in its view. Repair has yet to replace any other entry.
            if header.view == self.view {
                self.phase.acks_owed.add(&header);
            }
        }
        self.prove(ctx);
    }

    // Passing on.

    /// Whether it can tell others how the log of its view stands: that log is durable here, and its head
    /// is known.
    fn can_pass_on(&self) -> bool {
        let follows = self.status == Status::Normal && self.log_view == self.view;
        let head = self.log.head();
        follows && self.is_durable() && (head.0 == 0 || self.log.identity(head).is_some())
    }

    /// Tells a replica that its view's primary does not reach what it missed. It answers nobody's life:
    /// that only the primary can.
    pub(in crate::vsr) fn pass_on(&mut self, to: ReplicaId, ctx: &mut Context<'_>) {
        if self.can_pass_on() {
            self.answer_probe(to, Incarnation(0), ctx);
        } else {
            let kind = MessageKind::RequestStartView;
            let status = self.status;
            self.ignore(kind, Some(to), Ignored::WrongStatus { status }, ctx);
        }
    }
}

#[cfg(test)]
mod tests;
