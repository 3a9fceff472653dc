//! Replacing a primary that has lost its log (protocol section 4).
//!
//! A disk that ignores fsync can lose a whole group. Its replica then creates the group again and leads
//! view 0 with an empty log, and its heartbeats would prevent a view change forever.

use crate::ids::Op;
use crate::protocol::events::reason::LeaveCause;
use crate::protocol::message::Message;
use crate::protocol::replica::{Context, Replica, Sender};

/// Records that the primary reported a commit number below an op that it had already committed.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol) struct PrimaryLag {
    since_tick: u64,
    /// This backup's `commit_min` at `since_tick`.
    executed: Op,
}

impl Replica {
    /// Tracks the commit number in a message from our primary, and votes to leave the view if it stays
    /// behind ours. One such message proves nothing, because it may have been delayed.
    pub(in crate::protocol) fn watch_primary_commit(
        &mut self,
        commit_max: Op,
        ctx: &mut Context<'_>,
    ) {
        let now = self.timers.now();
        self.phase
            .primary_lag
            .take_if(|lag| commit_max >= lag.executed);
        let last_executed = self.log.header(self.commit_min);
        if commit_max < self.commit_min && last_executed.is_some_and(|it| it.view >= self.view) {
            self.phase.primary_lag.get_or_insert(PrimaryLag {
                since_tick: now,
                executed: self.commit_min,
            });
        }
        let timeout = u64::from(self.knobs.heartbeat_wait_ticks);
        if self
            .phase
            .primary_lag
            .is_none_or(|lag| now < lag.since_tick + timeout)
        {
            return self.withdraw_vote(ctx);
        }
        let committed = self.commit_min;
        // The primary's own vote may be needed for a quorum.
        if self.is_durable() {
            self.send(
                self.primary(),
                Message::Commit {
                    commit_max: committed,
                },
                ctx,
            );
        }
        self.vote_to_leave(LeaveCause::PrimaryBehind { committed }, ctx);
    }

    /// Abdicates if a backup reports a committed op beyond our head. A primary's log contains every
    /// op committed in its view, so this proves that the log was lost.
    pub(in crate::protocol) fn abdicate_if_behind(
        &mut self,
        sender: Sender,
        committed: Op,
        ctx: &mut Context<'_>,
    ) {
        let is_active_primary = sender.view == self.view && self.is_normal_primary();
        if is_active_primary && committed > self.log.head() {
            self.abdicate(LeaveCause::PrimaryBehind { committed }, ctx);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::kind::MessageKind;
    use crate::protocol::testing::Cluster;

    #[test]
    fn delayed_heartbeats_among_current_ones_cause_no_vote() {
        let mut cluster = Cluster::new(3);
        cluster.warm_up(3);
        for _ in 0..20 {
            cluster.run(60);
            cluster.inject(0, 1, 0, Message::Commit { commit_max: Op(0) });
        }
        assert_eq!(cluster.count_sent(1, MessageKind::StartViewChange), 0);
    }
}
