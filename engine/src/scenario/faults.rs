//! Random fault settings: profiles, and the rates of crashes, restarts, disk faults and clock skew.

use serde::Serialize;
use vsr::ids::ReplicaId;

use super::network::NetworkOptions;
use super::problem::Problem;
use super::script::skew::Skew;
use super::suggest;
use crate::prng::{Purpose, Rng};

/// A preset of random faults. Only `chaos` and the swarm profiles include crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Latency only.
    None,
    /// Some packet loss, and an occasionally isolated replica.
    Light,
    /// Packet loss, high latency, network partitions of any size, and clogs.
    Heavy,
    /// Derives cluster size, faults, load and timeouts from the seed. Frozen: URLs depend on it.
    Swarm,
    /// Like `swarm`, plus disk I/O errors and small session tables.
    #[serde(rename = "swarm-2")]
    Swarm2,
    /// Like `swarm-2`, plus ordered links and corrupt snapshots and superblocks.
    #[serde(rename = "swarm-3")]
    Swarm3,
    /// Like `swarm-3`, plus process kills, partial writeback and hung disks.
    #[serde(rename = "swarm-4")]
    Swarm4,
    /// Crashes, network partitions and clogs, mostly one at a time and with time to recover. Made for watching.
    Chaos,
}

impl Profile {
    /// All profiles, oldest first.
    pub(crate) const ALL: &[Self] = &[
        Self::None,
        Self::Light,
        Self::Heavy,
        Self::Swarm,
        Self::Swarm2,
        Self::Swarm3,
        Self::Swarm4,
        Self::Chaos,
    ];

    /// Iterates over all profiles.
    pub fn all() -> impl DoubleEndedIterator<Item = Self> {
        Self::ALL.iter().copied()
    }

    /// Returns the profile's name in URLs and scripts.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Light => "light",
            Self::Heavy => "heavy",
            Self::Swarm => "swarm",
            Self::Swarm2 => "swarm-2",
            Self::Swarm3 => "swarm-3",
            Self::Swarm4 => "swarm-4",
            Self::Chaos => "chaos",
        }
    }

    /// Whether this is a swarm profile, which derives the settings of a run from its seed.
    #[must_use]
    pub fn is_swarm(self) -> bool {
        matches!(
            self,
            Self::Swarm | Self::Swarm2 | Self::Swarm3 | Self::Swarm4
        )
    }

    /// Whether it sets only the network, and leaves the replicas and the workload alone.
    pub(crate) fn is_network_only(self) -> bool {
        matches!(self, Self::None | Self::Light | Self::Heavy)
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        Self::all()
            .find(|profile| suggest::is_name(profile.name(), text))
            .ok_or_else(|| {
                let names = Self::all().map(Self::name);
                let expected = suggest::closest_or(
                    text,
                    names,
                    "none, chaos, light, heavy, swarm, swarm-2, swarm-3 or swarm-4",
                );
                Problem::invalid(text, expected)
            })
    }
}

/// The random fault settings of a run. Probabilities are in ppm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Faults {
    /// The profile that `network` started from. Individual settings may override it.
    pub profile: Profile,
    pub network: NetworkOptions,
    /// Probability per tick that each running replica crashes.
    pub crash_per_million: u32,
    /// Probability per tick that each crashed replica restarts.
    pub restart_per_million: u32,
    /// Probability per tick of one crash in the whole cluster.
    pub cluster_crash_per_million: u32,
    /// Probability per tick of one restart in the whole cluster.
    pub cluster_restart_per_million: u32,
    /// Probability per tick, soon after a view change, of crashing each replica with 50% chance.
    pub view_change_crash_per_million: u32,
    /// The minimum downtime after a random crash.
    pub crash_stability_ticks: u32,
    /// The minimum uptime between a restart and a random crash.
    pub restart_stability_ticks: u32,
    /// Whether random crashes can hit the primary.
    pub crash_primary: bool,
    /// Voting replicas that random crashes must leave running. `None` means the larger quorum.
    pub min_survivors: Option<u8>,
    pub disk: DiskFaults,
    pub clock: ClockFaults,
}

impl Faults {
    /// Whether all random crash and restart rates are zero.
    #[must_use]
    pub(crate) fn has_no_crashes_or_restarts(&self) -> bool {
        let chances = [
            self.crash_per_million,
            self.restart_per_million,
            self.cluster_crash_per_million,
            self.cluster_restart_per_million,
            self.view_change_crash_per_million,
        ];
        chances == [0; 5]
    }
}

/// Limits of each replica's random clock skew, which is chosen at startup and survives crashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ClockFaults {
    /// The maximum clock offset, in either direction.
    pub offset_max_ms: u32,
    /// The maximum clock drift, in either direction.
    pub drift_max_ppm: u32,
}

/// The rates of random disk faults, in ppm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct DiskFaults {
    /// Probability that a crash tears a write that is not durable yet.
    pub tear_per_million: u32,
    /// Probability that a written block is corrupted (bit rot).
    pub rot_per_million: u32,
    /// Probability that a prepare is written to the wrong WAL slot.
    pub misdirect_per_million: u32,
    /// Probability per tick that a disk temporarily starts ignoring fsync.
    pub lie_per_million: u32,
    /// Probability per tick that a disk becomes temporarily slow.
    pub slow_per_million: u32,
    /// Probability per tick that a crashed replica's disk is wiped.
    pub wipe_per_million: u32,
    /// Probability per tick that a disk's next fsync is set to fail.
    pub sync_fail_per_million: u32,
    /// Probability per tick that a disk's next read is set to fail.
    pub read_fail_per_million: u32,
    /// Probability per tick that a disk becomes temporarily full.
    pub full_per_million: u32,
    /// Probability per tick that a snapshot of a crashed replica is corrupted.
    pub snapshot_rot_per_million: u32,
    /// Probability per tick that a superblock copy of a crashed replica is corrupted.
    pub superblock_rot_per_million: u32,
    /// Whether the fault atlas limits random disk faults to those that the cluster must recover
    /// from: each op is damaged on fewer replicas than a replication quorum, all damage is
    /// detectable, and no disk ignores fsync. Scripted actions are not limited.
    pub atlas: bool,
}

/// How `swarm-4` varies the random crashes and slow disks of a run, in ppm. All zero otherwise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PageCacheFaults {
    /// Probability that a random crash only kills the process.
    pub(crate) kill_per_million: u32,
    /// Probability per tick that a replica is stopped again while it boots after a kill.
    pub(crate) second_stop_per_million: u32,
    /// Probability that a random power cut keeps some unsynced writes.
    pub(crate) partial_writeback_per_million: u32,
    /// Probability that a disk hangs instead of becoming slow.
    pub(crate) hang_per_million: u32,
}

impl DiskFaults {
    #[must_use]
    pub(crate) fn is_disabled(&self) -> bool {
        let none = Self {
            atlas: self.atlas,
            ..Self::default()
        };
        *self == none
    }
}

impl ClockFaults {
    /// Picks one replica's random clock skew. Offset and drift use separate PRNG streams.
    #[must_use]
    pub(crate) fn draw(self, seed: u64, replica: ReplicaId) -> Skew {
        let signed = |key: u64, max: u32| {
            if max == 0 {
                return 0;
            }
            let mut rng = Rng::keyed(seed, Purpose::Clock, [u64::from(replica.0), key]);
            let drawn = i64::from(rng.between(0, 2 * max)) - i64::from(max);
            i32::try_from(drawn).expect("twice the largest skew fits an i32")
        };
        Skew {
            offset_ms: signed(0, self.offset_max_ms),
            drift_ppm: signed(1, self.drift_max_ppm),
        }
    }
}

impl Default for DiskFaults {
    fn default() -> Self {
        Self {
            tear_per_million: 0,
            rot_per_million: 0,
            misdirect_per_million: 0,
            lie_per_million: 0,
            slow_per_million: 0,
            wipe_per_million: 0,
            sync_fail_per_million: 0,
            read_fail_per_million: 0,
            full_per_million: 0,
            snapshot_rot_per_million: 0,
            superblock_rot_per_million: 0,
            atlas: true,
        }
    }
}

impl Faults {
    /// The `none` profile: network latency, but no faults.
    #[must_use]
    pub(crate) fn none() -> Self {
        Self {
            profile: Profile::None,
            network: NetworkOptions::none(),
            crash_per_million: 0,
            restart_per_million: 0,
            cluster_crash_per_million: 0,
            cluster_restart_per_million: 0,
            view_change_crash_per_million: 0,
            crash_stability_ticks: 300,
            restart_stability_ticks: 500,
            crash_primary: false,
            min_survivors: None,
            disk: DiskFaults::default(),
            clock: ClockFaults::default(),
        }
    }

    /// Whether the user explicitly enabled random crashes.
    #[must_use]
    pub(crate) fn has_explicit_crashes(&self) -> bool {
        self.is_explicit(self.cluster_crash_per_million, self.crash_per_million)
    }

    /// Whether the user explicitly enabled random restarts.
    #[must_use]
    pub(crate) fn has_explicit_restarts(&self) -> bool {
        self.is_explicit(self.cluster_restart_per_million, self.restart_per_million)
    }

    /// Whether the user set a rate. Per-replica rates that a swarm profile picked do not count.
    fn is_explicit(&self, of_cluster_per_million: u32, of_each_per_million: u32) -> bool {
        of_cluster_per_million > 0 || (of_each_per_million > 0 && !self.profile.is_swarm())
    }
}
