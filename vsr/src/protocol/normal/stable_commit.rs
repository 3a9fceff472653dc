//! Makes a commit number stable, so that a wiped replica is sure to learn it again (protocol section 6). A
//! replica opens a new group only once the commit of the op that created it is stable. After a wipe it therefore
//! rebuilds the groups up to its primary's commit number, and knows that it never served a later one.
//!
//! # Why this is safe
//!
//! A commit number is stable once a replication quorum has reported it in one view. A replica reports a number
//! only if it is in its superblock, and the primary of that view is known to have reached it. So that primary has
//! it, and every later one gets it from a DoViewChange, like a committed op. A rebuild uses one of those primaries.

use crate::ids::{Op, REPLICAS_MAX};
use crate::protocol::events::reason::Ignored;
use crate::protocol::message::Message;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;

/// Which commit number is stable, and which one must become so.
#[derive(Debug, Default)]
pub(in crate::protocol) struct StableCommit {
    known: Op,
    /// The op that created the newest group, as of executing `wanted_at`.
    wanted: Op,
    wanted_at: Op,
}

/// The commit numbers that were reported in the current view.
#[derive(Debug, Default)]
pub(in crate::protocol) struct CommitReports {
    /// The highest that the view's primary is known to have reached.
    announced: Op,
    synced: [Op; REPLICAS_MAX as usize],
}

impl CommitReports {
    pub(super) fn record_announced(&mut self, commit_max: Op) {
        self.announced = self.announced.max(commit_max);
    }
}

impl Replica {
    /// The highest commit number that this replica knows to be stable. Before it sends or stores anything in a
    /// group, a host waits for this to reach the op that created the group.
    #[must_use]
    pub(crate) fn stable_commit(&self) -> Op {
        self.stable.known
    }

    fn may_report_commit(&self) -> bool {
        self.status() == Status::Normal
            && self.is_durable()
            && !self.is_halted()
            && !self.is_spare()
    }

    fn awaits_stable_commit(&self) -> bool {
        self.stable.known < self.stable.wanted && self.may_report_commit()
    }

    /// Persists and reports our commit number, if a new group is waiting for it to become stable.
    pub(in crate::protocol) fn stabilize_commit(&mut self, ctx: &mut Context<'_>) {
        if self.stable.wanted_at != self.commit_min {
            self.stable.wanted_at = self.commit_min;
            self.stable.wanted = ctx.machine.newest_group_op();
        }
        // Only a later configuration rebuilds a replica once any machine has entered it.
        let handover = self.sessions.handovers.last_op();
        if handover > self.stable.known && handover <= self.checkpoint() {
            self.stable.known = handover;
        }
        if !self.awaits_stable_commit() {
            return;
        }
        if self.durable.commit_max < self.stable.wanted && !self.is_writing_superblock() {
            self.write_superblock(ctx);
        }
        let known_to_primary = match self.is_primary() {
            true => self.commit_max,
            false => self.phase.commit_reports.announced,
        };
        let synced = self.durable.commit_max.min(known_to_primary);
        let own = usize::from(self.config.replica.0);
        if synced > self.phase.commit_reports.synced[own] {
            self.record_synced_commit(own, synced);
            self.broadcast(&self.commit_report(), ctx);
        }
        if self.awaits_stable_commit() {
            self.timers
                .start_if_stopped(Timer::Probe, self.knobs.probe_ticks);
        }
    }

    pub(in crate::protocol) fn resend_commit_report(&self, ctx: &mut Context<'_>) {
        if self.awaits_stable_commit() {
            self.broadcast(&self.commit_report(), ctx);
        }
    }

    fn commit_report(&self) -> Message {
        Message::CommitSynced {
            synced: self.phase.commit_reports.synced[usize::from(self.config.replica.0)],
            stable: self.stable.known,
        }
    }

    /// Counts a peer's report, and responds if the peer does not know what is stable.
    pub(in crate::protocol) fn on_commit_synced(
        &mut self,
        sender: Sender,
        (synced, stable): (Op, Op),
        ctx: &mut Context<'_>,
    ) {
        let has_news = self.stable.known > stable;
        self.stable.known = self.stable.known.max(stable);
        if sender.view > self.view {
            let (view, ours) = (sender.view, self.view);
            let reason = Ignored::NewerView { view, ours };
            sender.ignore(reason, ctx);
            return self.request_newer_view(sender, ctx);
        }
        if sender.view == self.view && self.status() == Status::Normal {
            self.phase.commit_reports.record_announced(synced);
            self.record_synced_commit(usize::from(sender.replica.0), synced);
            if !self.is_primary() {
                self.learn_commit(synced, ctx);
            }
        }
        if has_news && self.may_report_commit() {
            self.send(sender.replica, self.commit_report(), ctx);
        }
    }

    fn record_synced_commit(&mut self, replica: usize, op: Op) {
        let reports = &mut self.phase.commit_reports.synced;
        reports[replica] = reports[replica].max(op);
        let quorum = usize::from(self.quorums.replication);
        let has_quorum = |op: &&Op| reports.iter().filter(|it| it >= op).count() >= quorum;
        let stable = reports.iter().filter(has_quorum);
        self.stable.known = stable.fold(self.stable.known, |known, &op| known.max(op));
    }
}
