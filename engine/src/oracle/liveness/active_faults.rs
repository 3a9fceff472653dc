//! The faults active on replicas and links, which decide whether progress can be required.
//!
//! After a timeout is changed, a replica is not healthy until its timers with the old value have
//! expired. The same holds after a slow disk recovers, until its slow operations have completed.

use std::cell::OnceCell;

use vsr::ReplicaSet;
use vsr::ids::{CLIENTS_MAX, ClientId, GroupId, Process, REPLICAS_MAX, ReplicaId, Tick};

use super::deadlines::{Deadlines, ShortTimeout};
use super::suspension::Reason;
use super::window::Window;
use crate::oracle::view::MemberView;

/// The run's timeouts and network conditions, from which liveness deadlines are derived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Timing {
    /// The interval between a primary's heartbeats.
    pub(crate) heartbeat_ticks: u32,
    /// How long a backup waits without a heartbeat before it votes for a view change.
    pub(crate) heartbeat_wait_ticks: u32,
    /// How long a StartViewChange vote stays valid.
    pub(crate) vote_expiry_ticks: u32,
    /// The longest interval between retransmissions of a Prepare, including jitter.
    pub(crate) resend_ticks_max: u32,
    /// The view change timeout, without backoff.
    pub(crate) view_change_wait_ticks: u32,
    /// How long a primary waits for a commit before it abdicates.
    pub(crate) abdicate_ticks: u32,
    /// The interval between a recovering replica's probes for the current view.
    pub(crate) probe_ticks: u32,
    /// The number of unanswered probes after which a recovering replica votes for a view change.
    pub(crate) probe_attempts_max: u32,
    /// The retry timeout of a repair request, without jitter.
    pub(crate) repair_retry_ticks: u32,
    /// How long a client waits before it retries.
    pub(crate) client_retry_ticks: u32,
    /// Mean one-way delay between the farthest regions, with the most jitter and the largest spike.
    pub(crate) delay_mean_ticks: u32,
    /// Whether packets are dropped, at random or by links with a small capacity.
    pub(crate) lossy: bool,
}

impl Timing {
    /// Whether network latency is far below the timeouts that trigger a view change. Delays are
    /// random, but rarely exceed ten times the mean.
    #[must_use]
    pub(crate) fn has_low_latency(&self) -> bool {
        let silence = self
            .heartbeat_wait_ticks
            .saturating_sub(self.heartbeat_ticks);
        let shortest = silence
            .min(self.view_change_wait_ticks)
            .min(self.abdicate_ticks);
        self.delay_mean_ticks.saturating_mul(20) <= shortest
    }

    /// Whether the view change timeout is long enough for a view to start: repair requests are
    /// retried within one timeout, and a probing replica gives up and votes within five.
    #[must_use]
    pub(crate) fn lets_views_start(&self) -> bool {
        let probing = self.probe_ticks.saturating_mul(self.probe_attempts_max);
        self.repair_retry_ticks <= self.view_change_wait_ticks
            && probing <= self.view_change_wait_ticks.saturating_mul(5)
    }
}

/// The faults now affecting replicas and links. Methods are called at most a few times per tick.
pub(crate) trait ActiveFaults {
    /// Returns the current timeouts and network conditions.
    fn pace(&self) -> Timing;

    /// Whether a replica is running, not paused, and its disk is not slow, full or ignoring fsync.
    fn is_hale(&self, replica: ReplicaId) -> bool;

    /// Whether a directed link delivers every message, apart from random packet loss.
    fn is_free(&self, from: Process, to: Process) -> bool;

    /// The mean delay of a directed link, or `None` if a lasting fault stops some of its messages.
    /// Unlike [`Self::is_free`], this admits added delay, added loss and brief clogs.
    fn link_delay(&self, from: Process, to: Process) -> Option<u32> {
        self.is_free(from, to).then(|| self.pace().delay_mean_ticks)
    }

    /// The mean of the random delay that every link has, whatever its regions and faults.
    fn random_delay(&self) -> u32 {
        self.pace().delay_mean_ticks
    }

    /// Whether a replica rejects a client's requests until the client has logged in there.
    fn requires_login(&self) -> bool {
        false
    }

    /// Whether a link filters or holds messages by their type or group.
    fn has_selective_links(&self) -> bool {
        false
    }

    /// Returns a proof, from the contents of their disks, that the replicas in `core` cannot make
    /// progress, or `None` if they can. Expensive: call it only just before reporting a violation.
    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String>;
}

/// Which replicas are healthy and connected in one tick. The same for all consensus groups.
#[derive(Debug)]
pub(in crate::oracle) struct Connectivity {
    pub(in crate::oracle) timing: Timing,
    replica_count: u8,
    window: Window,
    pub(in crate::oracle) healthy: ReplicaSet,
    /// For each replica, those that it can exchange messages with in time, including itself.
    connected: [ReplicaSet; REPLICAS_MAX as usize],
    /// The mean delay between each two connected replicas, and zero between others.
    delays: [[u32; REPLICAS_MAX as usize]; REPLICAS_MAX as usize],
    /// By client, its [`two_way_delay`] to each replica, once a group has asked for it.
    client_delays: [OnceCell<[Option<u32>; REPLICAS_MAX as usize]>; CLIENTS_MAX as usize],
    random_delay: u32,
    /// The timeout that keeps two healthy replicas from counting as connected, if there is one.
    pub(in crate::oracle) short_timeout: Option<ShortTimeout>,
}

impl Connectivity {
    fn compute(faults: &dyn ActiveFaults, replica_count: u8, window: Window) -> Self {
        let replicas = (0..replica_count).map(ReplicaId);
        let mut this = Self {
            timing: faults.pace(),
            replica_count,
            window,
            healthy: replicas.clone().filter(|&it| faults.is_hale(it)).collect(),
            connected: [ReplicaSet::NONE; REPLICAS_MAX as usize],
            delays: Default::default(),
            client_delays: Default::default(),
            random_delay: faults.random_delay(),
            short_timeout: None,
        };
        for one in replicas {
            this.connected[usize::from(one.0)].insert(one);
            for other in (0..one.0).map(ReplicaId) {
                let ends = (Process::Replica(one), Process::Replica(other));
                let Some(delay) = two_way_delay(faults, ends) else {
                    continue;
                };
                let deadlines = Deadlines::new(this.timing).with_delay(delay);
                if let Some(timeout) = deadlines.short_timeout() {
                    if this.healthy.contains(one) && this.healthy.contains(other) {
                        this.short_timeout = Some(timeout);
                    }
                    continue;
                }
                this.connected[usize::from(one.0)].insert(other);
                this.connected[usize::from(other.0)].insert(one);
                this.delays[usize::from(one.0)][usize::from(other.0)] = delay;
                this.delays[usize::from(other.0)][usize::from(one.0)] = delay;
            }
        }
        this
    }

    /// Returns the replicas connected to `replica` in both directions, including itself.
    pub(in crate::oracle) fn connected_to(&self, replica: ReplicaId) -> ReplicaSet {
        self.connected[usize::from(replica.0)]
    }

    /// The running replicas that a client reaches in both directions, and the mean delay to the farthest.
    pub(in crate::oracle) fn reach_of(
        &self,
        client: ClientId,
        members: &[MemberView],
        faults: &dyn ActiveFaults,
    ) -> (ReplicaSet, u32) {
        let delays = self.client_delays[usize::from(client.0)].get_or_init(|| {
            let mut delays = [None; REPLICAS_MAX as usize];
            for (id, delay) in (0..self.replica_count).zip(&mut delays) {
                *delay = two_way_delay(
                    faults,
                    (Process::Client(client), Process::Replica(ReplicaId(id))),
                );
            }
            delays
        });
        let (mut reached, mut longest) = (ReplicaSet::NONE, 0);
        for member in members.iter().filter(|it| it.up) {
            if let Some(delay) = delays[usize::from(member.replica.0)] {
                (reached, longest) = (reached.with(member.replica), longest.max(delay));
            }
        }
        (reached, longest)
    }

    /// The longest mean delay between one of `replicas` and a connected one of `peers`.
    fn delay_between(&self, replicas: ReplicaSet, peers: ReplicaSet) -> u32 {
        let mut longest = 0;
        for replica in replicas.iter() {
            let delays = &self.delays[usize::from(replica.0)];
            longest = peers
                .iter()
                .map(|it| delays[usize::from(it.0)])
                .fold(longest, u32::max);
        }
        longest
    }

    /// The deadlines of `replicas`, if their progress depends on their links to `peers`. Their other links to replicas
    /// count only by the packets that those have delivered.
    pub(in crate::oracle) fn deadlines(
        &self,
        replicas: ReplicaSet,
        peers: ReplicaSet,
    ) -> Deadlines {
        let flights = replicas
            .iter()
            .map(|it| self.window.peer_flights[usize::from(it.0)]);
        Deadlines::new(self.timing)
            .with_delay(self.delay_between(replicas, peers))
            .with_flight(flights.max().unwrap_or(0))
    }

    /// Like [`Self::deadlines`], for a client that waits for them over links with this mean delay.
    pub(in crate::oracle) fn client_deadlines(
        &self,
        (replicas, peers): (ReplicaSet, ReplicaSet),
        client_delay: u32,
    ) -> Deadlines {
        // The replicas' delay allows for the long tail of the random one, but a single replica has no links.
        let delay = self
            .delay_between(replicas, peers)
            .max(self.random_delay.min(client_delay));
        self.deadlines(replicas, peers)
            .with_delay(delay)
            .with_client(client_delay)
    }

    /// The longest time that a client's delivered packet has spent in flight while the faults were frozen.
    pub(in crate::oracle) fn client_flight(&self) -> u32 {
        self.window.client_flight
    }

    /// Since when the faults have been frozen and no packet has been lost. Random loss leaves no such window.
    pub(in crate::oracle) fn frozen_since(&self, now: Tick) -> Tick {
        if self.timing.lossy {
            now
        } else {
            self.window.began
        }
    }

    /// Like [`Self::frozen_since`], whatever an operator has asked for meanwhile.
    pub(in crate::oracle) fn faults_frozen_since(&self, now: Tick) -> Tick {
        if self.timing.lossy {
            now
        } else {
            self.window.faults_changed
        }
    }

    /// What last kept the faults from counting as frozen, if that was after `tick`.
    pub(in crate::oracle) fn disturbance_after(&self, tick: Tick) -> Option<Reason> {
        let recent = self.window.cause.filter(|_| self.window.began > tick);
        self.timing.lossy.then_some(Reason::PacketLoss).or(recent)
    }

    /// The longest time without progress for `replicas`, if it depends on their healthy peers and on no client.
    pub(in crate::oracle) fn bound(&self, replicas: ReplicaSet, backoff: u32) -> u64 {
        self.deadlines(replicas, self.healthy)
            .progress(self.replica_count, backoff)
    }
}

/// The mean delay of the slower direction, if two processes can exchange messages.
pub(in crate::oracle) fn two_way_delay(
    faults: &dyn ActiveFaults,
    (one, other): (Process, Process),
) -> Option<u32> {
    Some(
        faults
            .link_delay(one, other)?
            .max(faults.link_delay(other, one)?),
    )
}

/// Computes a tick's `Connectivity` on first use, and shares it among all groups.
pub(in crate::oracle) struct LazyConnectivity<'a> {
    faults: &'a dyn ActiveFaults,
    replica_count: u8,
    window: Window,
    cached: OnceCell<Connectivity>,
}

impl<'a> LazyConnectivity<'a> {
    pub(in crate::oracle) fn new(
        faults: &'a dyn ActiveFaults,
        replica_count: u8,
        window: Window,
    ) -> Self {
        Self {
            faults,
            replica_count,
            window,
            cached: OnceCell::new(),
        }
    }

    pub(in crate::oracle) fn get(&self) -> &Connectivity {
        let compute = || Connectivity::compute(self.faults, self.replica_count, self.window);
        self.cached.get_or_init(compute)
    }
}

/// Ticks between periodic liveness checks, which are costly. Deadlines are thousands of ticks, so
/// missing a shorter fault hardly matters.
pub(in crate::oracle) const CHECK_INTERVAL: u64 = 16;

/// Ticks between liveness checks of an idle cluster. Must be a multiple of `CHECK_INTERVAL`.
pub(in crate::oracle) const IDLE_CHECK_INTERVAL: u64 = 16 * CHECK_INTERVAL;

/// Active faults that tests set by hand. The default has none.
#[cfg(test)]
#[derive(Debug)]
pub(in crate::oracle) struct FakeFaults {
    pub(in crate::oracle) timing: Timing,
    pub(in crate::oracle) unhealthy: Vec<ReplicaId>,
    pub(in crate::oracle) blocked: Vec<(Process, Process)>,
    /// Processes whose packets take this mean delay instead of the network's.
    pub(in crate::oracle) delayed: Vec<(Process, u32)>,
    pub(in crate::oracle) stall: Option<String>,
}

#[cfg(test)]
impl Default for FakeFaults {
    fn default() -> Self {
        Self {
            timing: Timing {
                heartbeat_ticks: 50,
                heartbeat_wait_ticks: 500,
                vote_expiry_ticks: 500,
                resend_ticks_max: 800,
                view_change_wait_ticks: 500,
                abdicate_ticks: 1_000,
                probe_ticks: 100,
                probe_attempts_max: 5,
                repair_retry_ticks: 100,
                client_retry_ticks: 200,
                delay_mean_ticks: 3,
                lossy: false,
            },
            unhealthy: Vec::new(),
            blocked: Vec::new(),
            delayed: Vec::new(),
            stall: None,
        }
    }
}

#[cfg(test)]
impl ActiveFaults for FakeFaults {
    fn pace(&self) -> Timing {
        self.timing
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        !self.unhealthy.contains(&replica)
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        !self.blocked.contains(&(from, to))
    }

    fn link_delay(&self, from: Process, to: Process) -> Option<u32> {
        let delayed = self.delayed.iter().find(|it| it.0 == from);
        let delay = delayed.map_or(self.timing.delay_mean_ticks, |it| it.1);
        self.is_free(from, to).then_some(delay)
    }

    fn proven_stall(&self, _: GroupId, _: &[ReplicaId]) -> Option<String> {
        self.stall.clone()
    }
}
