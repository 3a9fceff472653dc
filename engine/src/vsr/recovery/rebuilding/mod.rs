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
//! vote without them meanwhile.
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
use crate::vsr::events::note::Note;
use crate::vsr::events::reason::{EnterCause, Ignored, LeaveCause};
use crate::vsr::kind::MessageKind;
use crate::vsr::log::SlotState;
use crate::vsr::message::{DoViewChange, Lives, Message, StartView};
use crate::vsr::mutation::{Mutation, Rules};
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::roster::Roster;
use crate::vsr::status::Status;
use crate::vsr::superblock::{Durability, Superblock};
use crate::vsr::timeout::Timer;

/// What a replica said of where the group stands.
#[derive(Clone, Copy, Debug)]
struct Answer {
    /// In which life.
    life: Incarnation,
    /// Its view.
    view: View,
    /// Whether it leads that.
    leads: bool,
}

/// What others answered to a wiped replica, and what it has to reach.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Rebuild {
    /// What each replica answered.
    answers: [Option<Answer>; REPLICAS_MAX as usize],
    /// The newest log that a primary sent, until it may be taken.
    offer: Option<(View, Rc<StartView>)>,
    /// The log to reach.
    aim: Option<Rc<StartView>>,
    /// The head it was rebuilt to when its disk was last wiped.
    rebuilt: Option<Op>,
    /// Wiped replicas that wait until their life is on our disk.
    askers: [Incarnation; REPLICAS_MAX as usize],
}

impl Rebuild {
    pub(in crate::vsr) fn of(superblock: &Superblock) -> Self {
        Self {
            rebuilt: superblock.rebuilt,
            ..Self::default()
        }
    }

    pub(in crate::vsr) fn rebuilt(&self) -> Option<Op> {
        self.rebuilt
    }

    pub(in crate::vsr) fn is_aimed(&self) -> bool {
        self.aim.is_some()
    }
}

impl Replica {
    // At the wiped replica.

    /// Boots on a disk without any trace of a superblock.
    pub fn boot_wiped(
        roster: Roster,
        rules: impl Into<Rules>,
        (life, durability): (Incarnation, Durability),
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let blank = Superblock {
            sequence: 0,
            incarnation: Incarnation(0),
            durability,
            rebuilding: true,
            ..Self::format(roster)
        };
        let mut replica = Self::new(roster, rules.into(), blank, jitter);
        replica.timers.enter(ctx.now_ticks);
        replica.incarnation = life;
        ctx.note(Note::Booted {
            incarnation: life,
            view: replica.view,
            log_view: replica.log_view,
            head: replica.log.head(),
            unproven: 0,
        });
        replica.begin_rebuilding(ctx);
        replica.write_superblock(ctx);
        replica
    }

    /// Whether its disk was wiped and it is not rebuilt yet.
    #[must_use]
    pub fn is_rebuilding(&self) -> bool {
        self.status == Status::Rebuilding
    }

    /// The head it was rebuilt to, if its disk was ever wiped: a group made up to there may have been
    /// served by a former life.
    #[must_use]
    pub fn rebuilt(&self) -> Option<Op> {
        self.rebuild.rebuilt
    }

    pub(in crate::vsr) fn begin_rebuilding(&mut self, ctx: &mut Context<'_>) {
        if self.skips(Mutation::WipedIsEmpty, ctx) {
            return;
        }
        self.status = Status::Rebuilding;
        ctx.note(Note::RebuildBegan {
            incarnation: self.incarnation,
        });
    }

    /// Asks again and again, also once it knows its aim: views and checkpoints go on meanwhile. Alone
    /// there is nobody to ask: what the disk held is gone, and to begin anew would pretend otherwise.
    pub(in crate::vsr) fn ask_to_be_rebuilt(&mut self, ctx: &mut Context<'_>) {
        ctx.note(Note::Probed {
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
        lives: &Lives,
        ctx: &mut Context<'_>,
    ) {
        if self.status != Status::Rebuilding || answers != self.incarnation {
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
                life: sender.incarnation,
                view: sender.view,
                leads,
            });
        }
        // Durable with the log of the aim, before it says anything in a view.
        learn(&mut self.lives, lives);
        self.take_offer(ctx);
    }

    /// The log of a primary that knows our life, or of a view newer than the one we aim at.
    pub(in crate::vsr) fn on_start_view_rebuilding(
        &mut self,
        sender: Sender,
        start: &Rc<StartView>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::StartView;
        let from = Some(sender.replica);
        let primary = sender.view.primary(self.roster.replica_count);
        if sender.replica != primary || primary == self.roster.replica {
            return self.ignore(kind, from, Ignored::NotFromPrimary, ctx);
        }
        if start.answers != self.incarnation {
            let (answers, ours) = (start.answers, self.incarnation);
            return self.ignore(kind, from, Ignored::OtherIncarnation { answers, ours }, ctx);
        }
        if let Some(reason) = self.reason_to_keep_aim(sender.view, start) {
            return self.ignore(kind, from, reason, ctx);
        }
        self.rebuild.offer = Some((sender.view, Rc::clone(start)));
        self.take_offer(ctx);
    }

    /// A newer view's log replaces the aim, or one whose checkpoint lies beyond our head.
    fn reason_to_keep_aim(&self, view: View, start: &StartView) -> Option<Ignored> {
        let ours = self.view;
        if view < ours {
            return Some(Ignored::OlderView { view, ours });
        }
        self.rebuild.aim.as_ref()?;
        let (head, ours) = (start.checkpoint, self.log.head());
        (view == self.view && head <= ours).then_some(Ignored::NothingNew { head, ours })
    }

    /// What a replica answered, unless it was wiped since: then it has forgotten what it recorded.
    fn answer_of(&self, replica: ReplicaId) -> Option<Answer> {
        let place = usize::from(replica.0);
        self.rebuild.answers[place].filter(|answer| answer.life >= self.lives[place])
    }

    fn take_offer(&mut self, ctx: &mut Context<'_>) {
        let others = (0..self.roster.replica_count).map(ReplicaId);
        let answers = others.filter_map(|other| self.answer_of(other));
        let have = u8::try_from(answers.clone().count()).unwrap_or(u8::MAX);
        let need = self.roster.replica_count - self.quorums.view_change + 1;
        let newest = answers.map(|answer| answer.view).max().unwrap_or_default();
        let Some((view, start)) = self.rebuild.offer.take() else {
            return;
        };
        let primary = view.primary(self.roster.replica_count);
        let led = self.answer_of(primary);
        let leads = led.is_some_and(|answer| answer.leads && answer.view == view);
        let is_sure = have >= need && view >= newest && leads;
        if !is_sure {
            self.rebuild.offer = Some((view, start));
            let reason = Ignored::RebuildUnsure { have, need };
            return self.ignore(MessageKind::RebuildAnswer, Some(primary), reason, ctx);
        }
        ctx.note(Note::RebuildAimed {
            view,
            head: start.head(),
        });
        self.rebuild.aim = Some(Rc::clone(&start));
        self.have_word();
        self.adopt(view, &start, ctx);
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.rebuild_step(ctx);
    }

    /// Asks first, then repairs; done once all up to the aim is executed or held, and on disk.
    pub(in crate::vsr) fn rebuild_step(&mut self, ctx: &mut Context<'_>) {
        if self.status != Status::Rebuilding || !self.is_durable() {
            return;
        }
        self.timers.ensure(Timer::Probe, self.knobs.probe_ticks);
        let Some(aim) = self.rebuild.aim.clone() else {
            if self.phase.probe_attempts == 0 {
                self.ask_to_be_rebuilt(ctx);
            }
            return;
        };
        self.repair_step(ctx);
        if !self.holds_all_up_to(aim.head()) {
            return;
        }
        self.rebuild.rebuilt = self.rebuild.rebuilt.max(Some(self.log.head()));
        self.rebuild.answers = Default::default();
        self.rebuild.aim = None;
        self.status = Status::Normal;
        self.normal_since = self.timers.now();
        self.timers.stop(Timer::Probe);
        let (view, head) = (self.view, self.log.head());
        ctx.note(Note::Rebuilt { view, head });
        ctx.note(Note::BecameNormal {
            view,
            head,
            primary: false,
        });
        self.timers
            .start(Timer::HeartbeatWait, self.knobs.heartbeat_wait_ticks);
        // A crash before this is durable rebuilds it once more, and loses nothing: a view entered
        // meanwhile is durable only in a superblock that says so as well.
        self.write_superblock(ctx);
    }

    fn holds_all_up_to(&self, head: Op) -> bool {
        let is_safe = |op| match self.log.state(op) {
            SlotState::Contained => true,
            SlotState::Held { synced } => synced,
            SlotState::Known | SlotState::Missing => false,
        };
        let first = self.log.floor().next();
        !self.needs_state()
            && self.has_state()
            && self.log.head() >= head
            && (first.0..=head.0).map(Op).all(is_safe)
    }

    /// Whether a view change may be waiting for this wiped replica. An untrusted log can force the merge to
    /// wait for every replica, while the rebuild waits for that merge to produce a primary.
    pub(in crate::vsr) fn should_promise_view(&self, view: View, dvc: &DoViewChange) -> bool {
        let would_lead = view.primary(self.roster.replica_count) == self.roster.replica;
        self.is_rebuilding() && !dvc.trusted && view > self.view && !would_lead
    }

    /// Abandons any rebuild in an older view, and persists the sender's view. Our log is sent once that is
    /// durable, so it cannot be outdated by anything that we fetch or ack later.
    pub(in crate::vsr) fn promise_view(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        ctx.note(Note::ViewEntered {
            from: self.view,
            view: sender.view,
            cause: EnterCause::Pulled {
                by: sender.replica,
                kind: MessageKind::DoViewChange,
            },
        });
        self.view = sender.view;
        self.rebuild.aim = None;
        self.rebuild.offer = None;
        self.reset_phase();
        self.timers.start(Timer::Probe, self.knobs.probe_ticks);
        self.write_superblock(ctx);
    }

    /// Whether this wiped replica has promised a view whose log it has not adopted yet.
    pub(in crate::vsr) fn has_promised_view(&self) -> bool {
        self.is_rebuilding() && self.log_view < self.view
    }

    // At the others.

    /// Records the asker's life, and answers once our disk holds it: a vote of a former life must be
    /// void before its author can ack anything in this one.
    pub(in crate::vsr) fn on_request_rebuild(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let kind = MessageKind::RequestRebuild;
        let from = Some(sender.replica);
        if !self.can_vote() {
            return self.ignore(kind, from, Ignored::NoWitness, ctx);
        }
        let place = usize::from(sender.replica.0);
        let life = sender.incarnation;
        let known = self.lives[place];
        if life < known {
            let (answers, ours) = (life, known);
            return self.ignore(kind, from, Ignored::OtherIncarnation { answers, ours }, ctx);
        }
        self.rebuild.askers[place] = life;
        if life > known {
            self.lives[place] = life;
            let of = sender.replica;
            let incarnation = life;
            ctx.note(Note::LifeRecorded { of, incarnation });
            self.write_superblock(ctx);
        }
        self.answer_rebuilders(ctx);
        // A late one may be by the very life that was rebuilt and elected since.
        if sender.replica == self.primary() && life > self.phase.primary_life {
            self.vote_to_leave(LeaveCause::PrimaryRestarted, ctx);
        }
    }

    /// Answers those whose life is on our disk.
    pub(in crate::vsr) fn answer_rebuilders(&mut self, ctx: &mut Context<'_>) {
        if !self.can_vote() || self.durable.view != self.view {
            return;
        }
        for place in 0..self.roster.replica_count {
            let to = ReplicaId(place);
            let life = self.rebuild.askers[usize::from(place)];
            if life.0 == 0 || self.durable.lives[usize::from(place)] != life {
                continue;
            }
            self.rebuild.askers[usize::from(place)] = Incarnation(0);
            let leads = self.is_primary() && self.status == Status::Normal && self.is_durable();
            let answers = life;
            let lives = Rc::new(self.durable.lives);
            let answer = Message::RebuildAnswer {
                answers,
                leads,
                lives,
            };
            self.send(to, answer, ctx);
            if leads {
                self.answer_probe(to, life, ctx);
            }
        }
    }

    /// The lives that count, as far as any of those who voted, or we, have recorded them.
    pub(in crate::vsr) fn lives_brought(&self) -> Lives {
        let mut lives = self.lives;
        for (_, dvc) in self.phase.brought.iter().flatten() {
            learn(&mut lives, &dvc.lives);
        }
        lives
    }

    /// The logs that may be merged: none by a life that ended with its disk.
    pub(in crate::vsr) fn brought_by_lives_that_count(
        &self,
        ctx: &mut Context<'_>,
    ) -> Vec<Rc<DoViewChange>> {
        let lives = self.lives_brought();
        let mut counting = Vec::new();
        for (place, (brought, &counts)) in (0_u8..).zip(self.phase.brought.iter().zip(&lives)) {
            let Some((voted, dvc)) = brought else {
                continue;
            };
            if *voted < counts && !self.skips(Mutation::FormerLifeVotes, ctx) {
                let (of, voted) = (ReplicaId(place), *voted);
                ctx.note(Note::VoteVoid { of, voted, counts });
            } else {
                counting.push(Rc::clone(dvc));
            }
        }
        counting
    }
}

/// Of two records the newer life counts.
fn learn(lives: &mut Lives, recorded: &Lives) {
    for (life, &recorded) in lives.iter_mut().zip(recorded) {
        *life = recorded.max(*life);
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod model;
