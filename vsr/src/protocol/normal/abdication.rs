//! Abdication (protocol section 3): a primary that cannot commit stops its heartbeats, so that the
//! backups replace it. It keeps retransmitting, and resumes its view if it commits first.

use crate::ids::{Op, REPLICAS_MAX, ReplicaId};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{AbdicationCause, LeaveCause};
use crate::protocol::mutation::Mutation;
use crate::protocol::phase::OwnVote;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::timeout::Timer;

/// What a lagging backup is fetching.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol) enum CatchUp {
    Log,
    Snapshot,
}

/// The primary's record of the backups that have been catching up since its last commit.
#[derive(Debug, Default)]
pub(in crate::protocol) struct CatchUpProgress {
    backups: ReplicaSet,
    /// For each backup, one past the highest op and the highest snapshot chunk it has asked from.
    next: [[u64; 2]; REPLICAS_MAX as usize],
}

/// A backup's record of its primary's uninterrupted vote to leave the view.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol) struct PrimaryVote {
    since_tick: u64,
    commit_max: Op,
}

impl Replica {
    /// A single replica has no such timer: it would be its own successor, with the same disk.
    pub(in crate::protocol) fn restart_abdication_timer(&mut self) {
        if self.member_count() > 1 {
            self.timers
                .start(Timer::Abdicate, self.knobs.abdicate_ticks);
        }
    }

    pub(in crate::protocol) fn ensure_abdication_timer(&mut self) {
        if !self.timers.is_running(Timer::Abdicate) {
            self.restart_abdication_timer();
        }
    }

    /// Handles a vote from our primary. Once it has kept voting for a whole heartbeat timeout without
    /// a commit, this backup votes too: any heartbeat in that time was sent before the abdication.
    /// Heartbeats carry no timestamp, so delayed ones from a crashed primary do postpone a backup's vote.
    pub(in crate::protocol) fn watch_abdication(&mut self, had_voted: bool, ctx: &mut Context<'_>) {
        let (now, commit_max) = (self.timers.now(), self.commit_max);
        let watched = &mut self.phase.primary_vote;
        watched.take_if(|vote| !had_voted || vote.commit_max != commit_max);
        let vote = watched.get_or_insert(PrimaryVote {
            since_tick: now,
            commit_max,
        });
        let ticks = self.knobs.heartbeat_wait_ticks;
        if now > vote.since_tick + u64::from(ticks) {
            self.vote_to_leave(LeaveCause::NothingCommits { ticks }, ctx);
        }
    }

    /// Abdicates if the primary is stalled, because its heartbeats would otherwise prevent a view
    /// change. If the timeout was raised while the timer ran, the primary waits for the new one.
    pub(in crate::protocol) fn on_abdicate_due(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if !self.is_normal_primary() {
            return;
        }
        let Some(cause) = self.waiting_op().or_else(|| self.idle_stall()) else {
            return;
        };
        if self.mutation_applies(Mutation::NeverAbdicates, ctx) {
            return;
        }
        if ticks < self.knobs.abdicate_ticks {
            return self.restart_abdication_timer();
        }
        let view = self.view;
        let op = self.waiting_op().map_or(Op(0), |_| self.commit_max.next());
        ctx.emit(ProtocolEvent::PrimaryStalled { view, cause });
        ctx.emit(ProtocolEvent::Abdicated { view, op });
        self.abdicate(LeaveCause::NothingCommits { ticks }, ctx);
        self.make_way_for_handover(ctx);
    }

    /// What the next op waits for, if there is one or the WAL has no room for it.
    pub(in crate::protocol) fn waiting_op(&self) -> Option<AbdicationCause> {
        match self.acks().next() {
            Some((op, have)) => {
                let written = self.written_acks_needed(have.len());
                let need = written.unwrap_or(self.quorums.replication);
                Some(AbdicationCause::MissingAcks { op, have, need })
            }
            None => (self.log.head() >= self.journal_limit()).then_some(AbdicationCause::FullWal),
        }
    }

    pub(in crate::protocol) fn idle_stall(&self) -> Option<AbdicationCause> {
        if self.delays_a_rebuild() {
            return Some(AbdicationCause::DelayedRebuild);
        }
        let (have, need) = (self.too_few_for_handover()?, self.quorums.replication);
        Some(AbdicationCause::TooFewForHandover { have, need })
    }

    /// Times the work that only a primary can do, and that is not an op: rebuilding a wiped replica, and beginning a
    /// change of members. In an idle group, nothing else would reveal a hung disk or a lost quorum.
    pub(in crate::protocol) fn watch_idle_stall(&mut self, ctx: &mut Context<'_>) {
        if !self.is_normal_primary() {
            return;
        }
        if self.idle_stall().is_some() {
            if !self.has_abdicated() {
                self.ensure_abdication_timer();
            }
        } else if self.waiting_op().is_none() {
            self.timers.stop(Timer::Abdicate);
            self.end_abdication(ctx);
        }
    }

    /// Whether this replica is a primary that has stopped its heartbeats because it cannot commit.
    #[must_use]
    pub fn has_abdicated(&self) -> bool {
        self.phase.own_vote == OwnVote::Abdicated
    }

    pub(in crate::protocol) fn end_abdication(&mut self, ctx: &mut Context<'_>) {
        if self.has_abdicated() {
            self.phase.own_vote = OwnVote::Cast;
            self.withdraw_vote(ctx);
        }
    }

    /// Restarts the abdication timeout if a backup now requests a later op or chunk than before, and
    /// the backups that are catching up will complete the quorum. The log and the snapshot are finite,
    /// so this cannot go on forever without a commit.
    pub(in crate::protocol) fn postpone_abdication(
        &mut self,
        backup: ReplicaId,
        what: CatchUp,
        position: u64,
    ) {
        let ackers = self.phase.acks.front().copied();
        let Some(ackers) = ackers.or_else(|| self.too_few_for_handover()) else {
            return;
        };
        let is_member = self.members().contains(backup);
        let progress = &mut self.phase.catch_up;
        let next = &mut progress.next[usize::from(backup.0)][what as usize];
        if position < *next || ackers.contains(backup) || !is_member {
            return;
        }
        *next = position.saturating_add(1);
        progress.backups.insert(backup);
        let expected_acks = ackers.union(progress.backups).len();
        if self.are_enough_acks(expected_acks) && self.timers.is_running(Timer::Abdicate) {
            self.restart_abdication_timer();
        }
    }
}
