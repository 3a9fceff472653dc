//! Abdication (protocol section 3): a primary that cannot commit stops its heartbeats, so that the
//! backups replace it. It keeps retransmitting, and resumes its view if it commits first.

use crate::ids::{Op, REPLICAS_MAX, ReplicaId};
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::events::reason::LeaveCause;
use crate::vsr::mutation::Mutation;
use crate::vsr::phase::OwnVote;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::timeout::Timer;

/// What a lagging backup is fetching.
#[derive(Clone, Copy, Debug)]
pub(in crate::vsr) enum CatchUp {
    Log,
    Snapshot,
}

/// The primary's record of the backups that have been catching up since its last commit.
#[derive(Debug, Default)]
pub(in crate::vsr) struct CatchUpProgress {
    backups: ReplicaSet,
    /// For each backup, one past the highest op and the highest snapshot chunk it has asked from.
    next: [[u64; 2]; REPLICAS_MAX as usize],
}

/// A backup's record of its primary's uninterrupted vote to leave the view.
#[derive(Clone, Copy, Debug)]
pub(in crate::vsr) struct PrimaryVote {
    since_tick: u64,
    commit_max: Op,
}

impl Replica {
    /// A single replica has no such timer: it would be its own successor, with the same disk.
    pub(in crate::vsr) fn restart_abdication_timer(&mut self) {
        if self.member_count() > 1 {
            self.timers
                .start(Timer::Abdicate, self.knobs.abdicate_ticks);
        }
    }

    pub(in crate::vsr) fn ensure_abdication_timer(&mut self) {
        if !self.timers.is_running(Timer::Abdicate) {
            self.restart_abdication_timer();
        }
    }

    /// Handles a vote from our primary. Once it has kept voting for a whole heartbeat timeout without
    /// a commit, this backup votes too: any heartbeat in that time was sent before the abdication.
    pub(in crate::vsr) fn watch_abdication(&mut self, had_voted: bool, ctx: &mut Context<'_>) {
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
    /// change. It is stalled if its ops get no quorum, if its WAL is full and the disk has no
    /// space for a checkpoint, or if it is [stalled while idle](Self::watch_idle_stall).
    /// If the timeout was raised while the timer ran, the primary waits for the new one.
    pub(in crate::vsr) fn on_abdicate_due(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if !self.is_normal_primary()
            || (self.has_no_op_waiting() && !self.is_stalled_while_idle())
            || self.mutation_applies(Mutation::NeverAbdicates, ctx)
        {
            return;
        }
        if ticks < self.knobs.abdicate_ticks {
            return self.restart_abdication_timer();
        }
        ctx.emit(ProtocolEvent::Abdicated {
            view: self.view,
            op: if self.has_no_op_waiting() && self.delays_a_rebuild() {
                Op(0)
            } else {
                self.commit_max.next()
            },
        });
        self.abdicate(LeaveCause::NothingCommits { ticks }, ctx);
    }

    fn has_no_op_waiting(&self) -> bool {
        self.phase.acks.is_empty() && self.log.head() < self.journal_limit()
    }

    fn is_stalled_while_idle(&self) -> bool {
        self.delays_a_rebuild() || self.too_few_for_handover().is_some()
    }

    /// Times the work that only a primary can do, and that is not an op: rebuilding a wiped replica, and beginning a
    /// change of members. In an idle group, nothing else would reveal a hung disk or a lost quorum.
    pub(in crate::vsr) fn watch_idle_stall(&mut self, ctx: &mut Context<'_>) {
        if !self.is_normal_primary() {
            return;
        }
        if self.is_stalled_while_idle() {
            if !self.has_abdicated() {
                self.ensure_abdication_timer();
            }
        } else if self.has_no_op_waiting() {
            self.timers.stop(Timer::Abdicate);
            self.end_abdication(ctx);
        }
    }

    /// Whether this replica is a primary that has stopped its heartbeats because it cannot commit.
    #[must_use]
    pub fn has_abdicated(&self) -> bool {
        self.phase.own_vote == OwnVote::Abdicated
    }

    pub(in crate::vsr) fn end_abdication(&mut self, ctx: &mut Context<'_>) {
        if self.has_abdicated() {
            self.phase.own_vote = OwnVote::Cast;
            self.withdraw_vote(ctx);
        }
    }

    /// Restarts the abdication timeout if a backup now requests a later op or chunk than before, and
    /// the backups that are catching up will complete the quorum. The log and the snapshot are finite,
    /// so this cannot go on forever without a commit.
    pub(in crate::vsr) fn postpone_abdication(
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
        let has_quorum = ackers.union(progress.backups).len() >= self.quorums.replication;
        if has_quorum && self.timers.is_running(Timer::Abdicate) {
            self.restart_abdication_timer();
        }
    }
}
