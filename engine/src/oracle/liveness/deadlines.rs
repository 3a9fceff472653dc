//! Every time limit of the liveness checkers, derived from the run's timeouts, latency and loss.
//!
//! A limit has two parts. The first is the time that the protocol needs if every message arrives, and
//! the second is one retry interval for each attempt that the network wasted. [`Losses`] counts those
//! from the packets that were really dropped or late, so a loss rate that drops nothing costs nothing.

use super::active_faults::Timing;
use crate::collections::VecMap;
use crate::ids::Process;
use crate::oracle::violation::format_seconds;
use crate::scenario::Setting;
use crate::trace::PacketOutcome;

/// The disk writes and fsyncs between a request and its response.
const DISK_TICKS: u64 = 4;

/// The view change timeout backs off to this multiple of its setting.
const BACKOFF_MAX: u64 = 16;

/// The round trips of a view change: votes, logs, StartView, repair, acks, and one to spare.
const VIEW_CHANGE_ROUND_TRIPS: u64 = 6;

/// How long a replica's reported state may be outdated. Covers write retries on a full disk.
const CLAIM_GRACE_TICKS: u64 = 400;

/// The timeouts of a run, and the latency of the links that a checker relies on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Deadlines {
    timing: Timing,
}

/// A timeout that expires before the messages that it waits for can arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ShortTimeout {
    setting: Setting,
    ticks: u32,
    round_trip: u64,
}

impl std::fmt::Display for ShortTimeout {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (name, round_trip) = (self.setting.name(), format_seconds(self.round_trip));
        write!(
            f,
            "{name}={} is too short for a round trip of {round_trip}",
            self.ticks
        )
    }
}

impl Deadlines {
    /// For the slowest link of the network, not counting delays that actions added.
    pub(crate) fn new(timing: Timing) -> Self {
        Self { timing }
    }

    /// For links with this mean one-way delay.
    pub(crate) fn with_delay(mut self, ticks: u32) -> Self {
        self.timing.delay_mean_ticks = ticks;
        self
    }

    pub(crate) fn round_trip(&self) -> u64 {
        2 * u64::from(self.timing.delay_mean_ticks) + DISK_TICKS
    }

    /// The shortest silence that makes a backup vote, beyond the interval between heartbeats.
    fn silence(&self) -> u32 {
        let timing = &self.timing;
        timing
            .heartbeat_wait_ticks
            .saturating_sub(timing.heartbeat_ticks)
    }

    /// Returns a timeout that rules out progress at this latency, because it cannot tell a healthy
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
        let (setting, ticks, _) = needs.into_iter().find(|it| u64::from(it.1) < it.2)?;
        Some(ShortTimeout {
            setting,
            ticks,
            round_trip,
        })
    }

    /// The delay beyond which a packet counts as lost, because it is unusual and may fire a timeout.
    pub(in crate::oracle) fn late_after(&self) -> u64 {
        let timing = &self.timing;
        let shortest = self
            .silence()
            .min(timing.view_change_wait_ticks)
            .min(timing.abdicate_ticks);
        self.round_trip().max(u64::from(shortest / 2))
    }

    /// One repair request to every peer, each with the longest jitter and a slow response.
    fn repair_round(&self, replicas: u8) -> u64 {
        let timing = &self.timing;
        let attempt =
            2 * u64::from(timing.repair_retry_ticks) + 10 * u64::from(timing.delay_mean_ticks);
        u64::from(replicas) * attempt
    }

    /// The time in which a client tries every replica, and one round trip.
    pub(in crate::oracle) fn client_round(&self, replicas: u8) -> u64 {
        u64::from(replicas) * u64::from(self.timing.client_retry_ticks) + self.round_trip()
    }

    /// I13: the time in which a lagging replica is sent something new. One round of requests reaches
    /// the peer that has it, and an offer of a snapshot takes another. That is doubled.
    pub(in crate::oracle) fn repair(&self, replicas: u8, wasted: u64) -> u64 {
        (4 + wasted) * self.repair_round(replicas)
    }

    /// I13: what a wiped replica needs on top of [`Self::repair`], to ask its peers for their views.
    /// Its probes may have backed off to the view change timeout.
    pub(in crate::oracle) fn rebuild(&self, wasted: u64) -> u64 {
        let probe = u64::from(self.timing.probe_ticks);
        u64::from(self.timing.view_change_wait_ticks) + (4 + wasted) * (probe + self.round_trip())
    }

    /// I13, I14 and I16: the time in which a replica learns that a reason to wait is gone. It takes a
    /// probe, or else a view change. Four of each are allowed.
    pub(in crate::oracle) fn claim(&self, wasted: u64) -> u64 {
        let probe = u64::from(self.timing.probe_ticks) + self.round_trip();
        let view_change = u64::from(self.timing.view_change_wait_ticks);
        CLAIM_GRACE_TICKS + 4 * view_change + (4 + wasted) * probe
    }

    /// I16: the time in which some client gets a reply, if `outside` replicas are not in the healthy
    /// quorum and the view change timeout has backed off to `backoff`.
    ///
    /// 1. Restarted replicas probe before they vote.
    /// 2. Each unhealthy replica may be primary until it abdicates and its backups time out.
    /// 3. Every replica takes a turn in the view change. All earlier rounds of backoff together are
    ///    shorter than the last, which doubles it. Two more turns are spare.
    /// 4. A vote, a repair request and a Prepare may each have been lost before the wait began. The
    ///    turns cover their retransmission, unless those timeouts are much longer.
    /// 5. The client tries every replica.
    ///
    /// A wasted attempt repeats one of these steps, so it costs at most the slowest.
    pub(in crate::oracle) fn reply(
        &self,
        (replicas, outside): (u8, u8),
        backoff: u32,
        wasted: u64,
    ) -> u64 {
        let (timing, round_trip) = (&self.timing, self.round_trip());
        // Backoff extends the deadline only up to its limit, whatever a replica reports.
        let base = u64::from(timing.view_change_wait_ticks);
        let wait = u64::from(backoff).clamp(base, BACKOFF_MAX * base);
        let (turns, outside) = (u64::from(replicas) + 2, u64::from(outside));
        let (probe, silence) = (
            u64::from(timing.probe_ticks),
            u64::from(timing.heartbeat_wait_ticks),
        );
        let probing = probe * (u64::from(timing.probe_attempts_max) + 2);
        let deposing = outside.max(1) * (u64::from(timing.abdicate_ticks) + silence) + silence;
        // Votes are resent before they expire.
        let retries = [
            u64::from(timing.vote_expiry_ticks),
            self.repair_round(replicas),
            u64::from(timing.resend_ticks_max),
        ];
        let changing = (2 * wait * turns).max(wait * turns + retries.iter().sum::<u64>());
        let messages = turns * VIEW_CHANGE_ROUND_TRIPS * round_trip;
        let finding = turns * u64::from(timing.client_retry_ticks);
        let steps = [probe, wait * (outside + 1), self.client_round(replicas)];
        let slowest = retries.into_iter().chain(steps).fold(0, u64::max) + round_trip;
        probing + deposing + changing + messages + finding + wasted * slowest
    }

    /// I16: the time in which a healthy quorum must not pass through more than a round of views, or
    /// `None` if views may fail by themselves because latency or retries approach their timeout.
    pub(in crate::oracle) fn view_window(&self) -> Option<u64> {
        // A single replica has no links, but its disk takes time too.
        let timing = self.with_delay(self.timing.delay_mean_ticks.max(1)).timing;
        (timing.has_low_latency() && timing.lets_views_start())
            .then_some(10 * u64::from(timing.view_change_wait_ticks))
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
    /// The network made it from an earlier packet, so it was sent more than `ticks` ago.
    pub(in crate::oracle) is_duplicate: bool,
}

impl Transit {
    /// Whether the packet was dropped, or took longer than `limit`.
    pub(in crate::oracle) fn failed(&self, limit: u64) -> bool {
        self.fate != PacketOutcome::Delivered || self.ticks > limit
    }
}

/// How many packets each link carried during one wait, and how many of them were dropped or late.
#[derive(Debug, Default)]
pub(in crate::oracle) struct Losses {
    links: VecMap<u16, (u64, u64)>,
}

impl Losses {
    /// Packets assumed to have arrived on every link, so that one early loss is not a rate of 100%.
    const PRIOR_PACKETS: u64 = 8;

    pub(in crate::oracle) fn record(&mut self, packet: &Transit, late_after: u64) {
        let link = u16::from(packet.from.index()) << 8 | u16::from(packet.to.index());
        let (all, failed) = self.links.get(&link).copied().unwrap_or_default();
        let failed = failed + u64::from(packet.failed(late_after));
        self.links.insert(link, (all + 1, failed));
    }

    /// Returns how many attempts the network can have wasted: at most one per failed packet, and at
    /// most the run of failed round trips that the worst link's measured loss rate makes less likely
    /// than one in a billion. Bad luck raises the measured rate, and with it this limit.
    pub(in crate::oracle) fn wasted_attempts(&self) -> u64 {
        const ONE: u64 = 1_000_000_000;
        let (mut total, mut worst) = (0, 0);
        for &(all, failed) in self.links.values() {
            total += failed;
            worst = worst.max(failed * ONE / (all + Self::PRIOR_PACKETS));
        }
        let round_trip_fails = ONE - (ONE - worst).pow(2) / ONE;
        let (mut attempts, mut all_fail) = (0, ONE);
        while all_fail > 0 && attempts < total {
            all_fail = all_fail * round_trip_fails / ONE;
            attempts += 1;
        }
        attempts
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::ReplicaId;
    use crate::oracle::liveness::active_faults::FakeFaults;

    /// The attempts wasted on a link that carried `all` packets, of which `failed` took too long.
    fn wasted(all: u64, failed: u64) -> u64 {
        let mut losses = Losses::default();
        for index in 0..all {
            let packet = Transit {
                from: Process::Replica(ReplicaId(0)),
                to: Process::Replica(ReplicaId(1)),
                ticks: if index < failed { 11 } else { 10 },
                fate: PacketOutcome::Delivered,
                is_duplicate: false,
            };
            losses.record(&packet, 10);
        }
        losses.wasted_attempts()
    }

    #[test]
    fn wasted_attempts_follow_the_measured_loss() {
        assert_eq!(wasted(1_000, 0), 0);
        assert_eq!(wasted(1, 1), 1);
        assert_eq!(wasted(10_000, 100), 6);
        assert_eq!(wasted(10_000, 1_500), 17);
        // While nothing arrives, the deadline recedes with every attempt.
        assert_eq!(wasted(500, 500), 500);
    }

    #[test]
    fn the_first_timeout_that_rules_out_progress_is_named() {
        let deadlines = Deadlines::new(FakeFaults::default().timing);
        assert_eq!(deadlines.with_delay(223).short_timeout(), None);
        assert_eq!(
            deadlines
                .with_delay(224)
                .short_timeout()
                .unwrap()
                .to_string(),
            "heartbeat-wait=500 is too short for a round trip of 4.5 seconds"
        );
    }
}
