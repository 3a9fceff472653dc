//! Backoff of probes, votes and DoViewChanges while no peer is heard (protocol section 6).
//!
//! A replica that lags in the metadata log may host dozens of groups that its peers have deleted. At the full rate,
//! their retries saturate its links and starve the metadata repair that would delete them.

use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::replica::{Context, Replica};
use crate::protocol::timeout::Timer;

/// Probes without any message from a peer, after which retries slow down.
const SILENT_PROBES_MAX: u32 = 100;
const SLOWDOWN: u32 = 8;

impl Replica {
    /// Counts a probe that is being sent, and schedules the next. Returns the number of earlier ones.
    pub(super) fn count_probe(&mut self, ctx: &mut Context<'_>) -> u32 {
        let (view, attempts) = (self.view, self.phase.probe_attempts);
        ctx.emit(ProtocolEvent::Probed { view, attempts });
        self.phase.probe_attempts = attempts.saturating_add(1);
        self.phase.silent_probes = self.phase.silent_probes.saturating_add(1);
        let ticks = self.retry_interval(self.knobs.probe_ticks);
        self.timers.start(Timer::Probe, ticks);
        attempts
    }

    /// Schedules the next DoViewChange. A new primary sends no probes, so these count instead.
    pub(in crate::protocol) fn schedule_next_do_view_change(&mut self) {
        let count = u32::from(self.is_primary());
        self.phase.silent_probes = self.phase.silent_probes.saturating_add(count);
        let ticks = self.retry_interval(self.knobs.vote_resend_ticks);
        self.timers.start(Timer::DoViewChangeResend, ticks);
    }

    /// Returns `ticks` with backoff, which delays recovery by at most one view-change timeout.
    pub(in crate::protocol) fn retry_interval(&self, ticks: u32) -> u32 {
        if self.phase.silent_probes <= SILENT_PROBES_MAX {
            return ticks;
        }
        self.marks.hit(Mark::ProbeBackoff);
        let slowed = ticks.saturating_mul(SLOWDOWN);
        slowed.min(self.knobs.view_change_wait_ticks).max(ticks)
    }

    /// Ends the backoff after a message from a peer, and resends our vote, which may have expired, and our log.
    pub(in crate::protocol) fn end_backoff(&mut self, ctx: &mut Context<'_>) {
        if std::mem::take(&mut self.phase.silent_probes) > SILENT_PROBES_MAX {
            self.send_start_view_change(ctx);
            if self.timers.is_running(Timer::DoViewChangeResend) {
                self.timers.start(Timer::DoViewChangeResend, 1);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::protocol::kind::MessageKind;
    use crate::protocol::message::Message;
    use crate::protocol::testing::Cluster;

    #[test]
    fn a_view_change_without_peers_slows_down_and_resumes_when_one_returns() {
        // R1 is the primary of view 1, and R2 a backup.
        for r in [1, 2] {
            let mut cluster = Cluster::new(3);
            cluster.isolate(r);
            cluster.inject(0, r, 1, Message::StartViewChange);
            cluster.run(12_000);
            cluster.clear_history();
            let resend = u64::from(cluster.knobs().vote_resend_ticks);
            cluster.run(40 * resend);
            let sent = cluster.count_sent(r, MessageKind::DoViewChange);
            assert_eq!(sent, 2 * 40 / 8, "R{r}");

            cluster.inject(
                0,
                r,
                0,
                Message::Commit {
                    commit_max: crate::ids::Op(0),
                },
            );
            cluster.run(1);
            assert_eq!(cluster.count_sent(r, MessageKind::DoViewChange), sent + 2);
        }
    }
}
