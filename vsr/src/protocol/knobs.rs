//! The protocol's timeouts and limits (protocol section 10). The invariants must hold for any
//! values, so a switch that weakens a rule belongs in `mutation.rs` instead.

use serde::Serialize;

/// The minimum WAL size, as a multiple of `pipeline_max`: once for ops that await a quorum, once
/// for ops that commit while a quorum writes a checkpoint, and once between two checkpoints.
pub const SLOTS_PER_PIPELINE: u32 = 3;

/// The Prepare retransmission timeout doubles at most this many times, to 16×.
pub(super) const RESEND_DOUBLINGS_MAX: u32 = 4;

/// The timeouts and limits of one group. A tick is 10 ms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
pub struct Knobs {
    pub heartbeat_ticks: u32,
    /// How long a backup waits for a message from the primary before it votes to leave the view.
    pub heartbeat_wait_ticks: u32,
    /// How long a view change may take before the replica votes for another. Backs off to 16×.
    pub view_change_wait_ticks: u32,
    /// The retransmission interval of StartViewChange and DoViewChange.
    pub vote_resend_ticks: u32,
    /// How long a StartViewChange vote stays valid.
    pub vote_expiry_ticks: u32,
    /// The initial retransmission timeout of a Prepare. Backs off to 16×, plus jitter.
    pub prepare_resend_ticks: u32,
    /// How long a primary with pending prepares waits for a commit before it stops heartbeats.
    pub abdicate_ticks: u32,
    /// The interval between RequestStartView probes.
    pub probe_ticks: u32,
    /// The number of unanswered probes after which a recovering replica votes for a view change.
    pub probe_attempts_max: u32,
    /// The timeout of a repair request, before jitter.
    pub repair_retry_ticks: u32,
    /// The maximum number of ops in one repair request.
    pub repair_chunk_max: u32,
    /// The maximum number of prepares that are waiting for a quorum.
    pub pipeline_max: u32,
    /// The WAL size, at least 3 × `pipeline_max`. A slot is reused once a checkpoint covers it.
    pub journal_slots: u32,
    /// The maximum number of client sessions per group.
    pub sessions_max: u32,
    /// The chunk size for state transfer.
    pub state_chunk_bytes: u32,
    /// Whether retries wait for up to 100% longer, at random.
    pub jitter: bool,
}

impl Knobs {
    pub const DEFAULT: Self = Self {
        heartbeat_ticks: 50,
        heartbeat_wait_ticks: 500,
        view_change_wait_ticks: 500,
        vote_resend_ticks: 50,
        vote_expiry_ticks: 500,
        prepare_resend_ticks: 25,
        abdicate_ticks: 1_000,
        probe_ticks: 100,
        probe_attempts_max: 5,
        repair_retry_ticks: 100,
        repair_chunk_max: 8,
        pipeline_max: 8,
        journal_slots: 32,
        sessions_max: 64,
        state_chunk_bytes: 256,
        jitter: true,
    };

    /// Returns the longest timeout, including backoff but excluding the view-change timeout.
    #[must_use]
    pub fn timer_ticks_max(&self) -> u64 {
        let timers = [
            self.heartbeat_ticks,
            self.heartbeat_wait_ticks,
            self.vote_resend_ticks,
            self.abdicate_ticks,
            self.repair_retry_ticks,
        ];
        let resend = u64::from(self.prepare_resend_ticks) << RESEND_DOUBLINGS_MAX;
        let probes = u64::from(self.probe_ticks) * u64::from(self.probe_attempts_max);
        let timers = timers.into_iter().map(u64::from);
        timers.fold(resend.max(probes), u64::max)
    }

    /// Returns the longest interval between two transmissions of a Prepare, including jitter.
    #[must_use]
    pub fn resend_ticks_max(&self) -> u32 {
        let intervals = 2 << RESEND_DOUBLINGS_MAX;
        self.prepare_resend_ticks.saturating_mul(intervals)
    }

    /// Returns the number of ops between checkpoints: the WAL size, minus a pipeline for the ops
    /// prepared while a quorum writes the checkpoint, and another for those that commit meanwhile.
    #[must_use]
    pub fn checkpoint_interval(&self) -> u64 {
        let interval =
            u64::from(self.journal_slots).saturating_sub(2 * u64::from(self.pipeline_max));
        interval.max(1)
    }
}

impl Default for Knobs {
    fn default() -> Self {
        Self::DEFAULT
    }
}
