//! The time limits of the liveness checkers, derived from the run's timeouts and latency.
//!
//! A deadline counts only the latency of the links that it depends on:
//!
//! - I13: those between the lagging replica and its healthy peers. For a wiped replica, those between all healthy ones.
//! - I16: those within the healthy quorum, and between the client and the primary. For a client that cannot reach the
//!   primary, its links to the backups count instead, and with logins also the links back.
//! - I19: those between the backup and the primary. For retries, also those of the clients that retry.

use vsr::ids::{Process, Tick};

use super::active_faults::Timing;
use crate::oracle::violation::format_seconds;
use crate::scenario::Setting;
use crate::trace::PacketOutcome;

/// The disk writes and fsyncs between a request and its response.
const DISK_TICKS: u64 = 4;

/// The view change timeout backs off to this multiple of its setting.
const BACKOFF_MAX: u64 = 16;

/// The round trips of a view change: votes, logs, StartView, repair, acks, and one to spare.
const VIEW_CHANGE_ROUND_TRIPS: u64 = 6;

/// The timeouts of a run, and the latency of the links that a checker relies on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Deadlines {
    /// Its delay is that between replicas.
    timing: Timing,
    /// The mean one-way delay of the client that waits, if one does.
    client_delay: Option<u32>,
    /// The longest time that a packet on those links has spent in flight.
    longest_flight: u32,
}

/// A timeout below the least that the liveness checkers accept at some latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ShortTimeout {
    setting: Setting,
    ticks: u32,
    minimum: u64,
    round_trip: u64,
}

impl std::fmt::Display for ShortTimeout {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (name, round_trip) = (self.setting.name(), format_seconds(self.round_trip));
        write!(
            f,
            "{name}={} is below the checks' minimum of {} for a round trip of {round_trip}",
            self.ticks, self.minimum
        )
    }
}

impl Deadlines {
    /// For the slowest link of the network, not counting delays that actions added.
    pub(crate) fn new(timing: Timing) -> Self {
        Self {
            timing,
            client_delay: None,
            longest_flight: 0,
        }
    }

    /// For a wait that also depends on a client's retries, over links with this mean one-way delay.
    pub(crate) fn with_client(mut self, delay: u32) -> Self {
        self.client_delay = Some(delay);
        self
    }

    /// A late packet, such as the heartbeat of a primary that has abdicated, can put off the end of a wait for as long
    /// as it is in flight.
    pub(super) fn with_flight(mut self, ticks: u32) -> Self {
        self.longest_flight = self.longest_flight.max(ticks);
        self
    }

    /// For links between replicas with this mean one-way delay.
    pub(crate) fn with_delay(mut self, ticks: u32) -> Self {
        self.timing.delay_mean_ticks = ticks;
        self
    }

    pub(crate) fn round_trip(&self) -> u64 {
        2 * u64::from(self.timing.delay_mean_ticks) + DISK_TICKS
    }

    /// The shortest silence that makes a backup vote, beyond the interval between heartbeats.
    pub(super) fn silence(&self) -> u32 {
        let timing = &self.timing;
        timing
            .heartbeat_wait_ticks
            .saturating_sub(timing.heartbeat_ticks)
    }

    /// Returns a timeout with which progress is not demanded at this latency, because it may not tell a healthy
    /// peer from a dead one: a view change never fits in the longest backoff, a new primary's first
    /// heartbeat or commit comes too late, or a vote expires before the next can arrive.
    pub(crate) fn short_timeout(&self) -> Option<ShortTimeout> {
        let (timing, round_trip) = (&self.timing, self.round_trip());
        let view_change = (VIEW_CHANGE_ROUND_TRIPS * round_trip).div_ceil(BACKOFF_MAX);
        let heartbeat = u64::from(timing.heartbeat_ticks) + round_trip;
        let needs = [
            (
                Setting::ViewChangeWait,
                timing.view_change_wait_ticks,
                view_change,
            ),
            (
                Setting::HeartbeatWait,
                timing.heartbeat_wait_ticks,
                heartbeat,
            ),
            (Setting::Abdicate, timing.abdicate_ticks, 2 * round_trip),
            (Setting::VoteExpiry, timing.vote_expiry_ticks, round_trip),
        ];
        let (setting, ticks, minimum) = needs.into_iter().find(|it| u64::from(it.1) < it.2)?;
        Some(ShortTimeout {
            setting,
            ticks,
            minimum,
            round_trip,
        })
    }

    /// One repair request to every peer, each with the longest jitter and a slow response.
    fn repair_round(&self, replicas: u8) -> u64 {
        let timing = &self.timing;
        let attempt =
            2 * u64::from(timing.repair_retry_ticks) + 10 * u64::from(timing.delay_mean_ticks);
        u64::from(replicas) * attempt
    }

    /// The time in which the waiting client tries every replica, and one round trip.
    pub(in crate::oracle) fn client_round(&self, replicas: u8) -> u64 {
        let retries = u64::from(replicas) * u64::from(self.timing.client_retry_ticks);
        self.client_delay
            .map_or(0, |delay| retries + self.with_delay(delay).round_trip())
    }

    /// I13, I14 and I16: the longest time without visible progress while the faults are frozen. Each of the protocol's
    /// waits ends in such progress or starts one other wait, so the bound is twice the longest, and the messages of
    /// each. `backoff` is the current view change timeout.
    pub(crate) fn progress(&self, replicas: u8, backoff: u32) -> u64 {
        let timing = &self.timing;
        let view_change = u64::from(timing.view_change_wait_ticks);
        let waits = [
            u64::from(timing.abdicate_ticks) + u64::from(timing.heartbeat_wait_ticks),
            u64::from(timing.probe_ticks) * (u64::from(timing.probe_attempts_max) + 2),
            // Whatever a replica reports, the backoff has a limit.
            u64::from(backoff).clamp(view_change, BACKOFF_MAX * view_change),
            // Votes are resent before they expire.
            u64::from(timing.vote_expiry_ticks),
            u64::from(timing.resend_ticks_max),
            // A snapshot must be offered before it is fetched, and a client may have to log in first.
            2 * self.repair_round(replicas),
            2 * self.client_round(replicas),
        ];
        let messages = VIEW_CHANGE_ROUND_TRIPS * self.round_trip() + u64::from(self.longest_flight);
        2 * (waits.into_iter().fold(0, u64::max) + messages)
    }

    /// I16 and I19: retries that are closer than this count as one against a primary.
    pub(super) fn retry_period(&self) -> u64 {
        u64::from((self.timing.abdicate_ticks / 2).max(self.timing.heartbeat_wait_ticks))
    }

    /// I16: how much longer a client may wait if only its retries can depose the primary. They must reach each backup
    /// four times, a period apart, and the usual bound covers the first.
    pub(super) fn unserved(&self, replicas: u8) -> u64 {
        3 * (self.retry_period() + self.client_round(replicas))
    }

    /// I16: how many views may pass without a log advancing. Each replica gets two turns, since it may forfeit its
    /// first. If the timeout is close to the latency or to a retry, its backoff takes four rounds more.
    pub(in crate::oracle) fn views_max(&self, replicas: u8) -> u32 {
        // A single replica has no links, but its disk takes time too.
        let timing = self.with_delay(self.timing.delay_mean_ticks.max(1)).timing;
        let rounds = if timing.has_low_latency() && timing.lets_views_start() {
            2
        } else {
            6
        };
        rounds * u32::from(replicas) + 1
    }

    /// I19: the longest delay with which no timeout of a started view can fire. Heartbeats then
    /// arrive in time, and so does a commit, even if reordered Prepares are resent with backoff.
    pub(in crate::oracle) fn harmless_delay(&self) -> u64 {
        let first_resend = self.timing.resend_ticks_max / 16;
        let commit = self.timing.abdicate_ticks.saturating_sub(first_resend);
        u64::from(self.silence().saturating_sub(1).min(commit / 12))
    }

    /// I19: how long links must deliver every packet in time until no replica has a reason to vote.
    /// A lagging backup fetches the log, the primary resends its Prepares and commits, and its next
    /// heartbeat withdraws the votes.
    pub(in crate::oracle) fn settling(&self, replicas: u8) -> u64 {
        let timing = &self.timing;
        let catching_up = u64::from(timing.probe_ticks) + self.repair_round(replicas);
        catching_up.max(u64::from(timing.heartbeat_wait_ticks))
            + u64::from(timing.resend_ticks_max)
            + 2 * u64::from(timing.heartbeat_ticks)
    }
}

/// A packet that has left the network.
#[derive(Clone, Copy, Debug)]
pub(in crate::oracle) struct Transit {
    pub(in crate::oracle) from: Process,
    pub(in crate::oracle) to: Process,
    pub(in crate::oracle) ticks: u64,
    pub(in crate::oracle) fate: PacketOutcome,
    /// When its sender sent it, or the original if the network duplicated it.
    pub(in crate::oracle) first_sent: Tick,
}

impl Transit {
    /// Whether the packet was dropped, or took longer than `limit`.
    pub(in crate::oracle) fn failed(&self, limit: u64) -> bool {
        self.fate != PacketOutcome::Delivered || self.ticks > limit
    }
}
