//! Backoff of probes and votes while no peer is heard (protocol section 6).
//!
//! A replica that lags in the metadata log may host dozens of groups that its peers have deleted. At the full rate,
//! their retries saturate its links and starve the metadata repair that would delete them.

use crate::vsr::events::mark::Mark;
use crate::vsr::replica::{Context, Replica};
use crate::vsr::timeout::Timer;

/// Probes without any message from a peer, after which retries slow down.
const SILENT_PROBES_MAX: u32 = 100;
const SLOWDOWN: u32 = 8;

impl Replica {
    /// Counts a probe that is being sent, and schedules the next.
    pub(super) fn schedule_next_probe(&mut self) {
        self.phase.silent_probes = self.phase.silent_probes.saturating_add(1);
        let ticks = self.retry_interval(self.knobs.probe_ticks);
        self.timers.start(Timer::Probe, ticks);
    }

    /// Returns `ticks` with backoff, which delays recovery by at most one view-change timeout.
    pub(in crate::vsr) fn retry_interval(&self, ticks: u32) -> u32 {
        if self.phase.silent_probes <= SILENT_PROBES_MAX {
            return ticks;
        }
        self.marks.hit(Mark::ProbeBackoff);
        let slowed = ticks.saturating_mul(SLOWDOWN);
        slowed.min(self.knobs.view_change_wait_ticks).max(ticks)
    }

    /// Ends the backoff after a message from a peer, and resends our vote, which may have expired.
    pub(in crate::vsr) fn end_backoff(&mut self, ctx: &mut Context<'_>) {
        if std::mem::take(&mut self.phase.silent_probes) > SILENT_PROBES_MAX {
            self.send_start_view_change(ctx);
        }
    }
}
