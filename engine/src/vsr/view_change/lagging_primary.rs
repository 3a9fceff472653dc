//! Replacing a primary that has lost its log (protocol section 4).
//!
//! A disk that ignores fsync can lose a whole group. Its replica then creates the group again and leads
//! view 0 with an empty log, and its heartbeats would prevent a view change forever.

use crate::ids::Op;
use crate::vsr::events::reason::LeaveCause;
use crate::vsr::message::Message;
use crate::vsr::replica::{Context, Replica, Sender};

/// Records that the primary reported a commit number below an op that it had already committed.
#[derive(Clone, Copy, Debug)]
pub(in crate::vsr) struct PrimaryLag {
    since_tick: u64,
    /// This backup's `commit_min` at `since_tick`.
    executed: Op,
}

impl Replica {
    /// Tracks the commit number in a message from our primary, and votes to leave the view if it stays
    /// behind ours. One such message proves nothing, because it may have been delayed.
    pub(in crate::vsr) fn watch_primary_commit(&mut self, commit_max: Op, ctx: &mut Context<'_>) {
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
    pub(in crate::vsr) fn abdicate_if_behind(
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
    use crate::testing::{count_protocol_events, simulate_to_convergence};
    use crate::vsr::events::protocol::ProtocolEvent;
    use crate::vsr::kind::MessageKind;
    use crate::vsr::testing::Cluster;

    #[test]
    fn a_primary_that_lost_its_whole_group_is_replaced() {
        let link = "v=1&act=100.lie.0_200.create.c0_1000.crash.0_1100.restart.0";
        // With R2 down, the view change needs the vote of R0 itself.
        for link in [link.to_owned(), format!("{link}_1400.crash.2")] {
            let sim = simulate_to_convergence(&link, 3_000);
            let votes = count_protocol_events(&sim, |_, note| {
                matches!(
                    note,
                    ProtocolEvent::LeaveVoted {
                        cause: LeaveCause::PrimaryBehind { .. },
                        ..
                    }
                )
            });
            assert!(votes >= 2, "{link}");
        }
    }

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
