//! What goes wrong without being asked: the profile, its network values, crash and restart rates,
//! what disks do, how wrong clocks are.
//! Must never know how a fault is injected.

use serde::Serialize;

use super::network::NetworkOptions;
use super::problem::{Problem, shown};
use super::script::skew::Skew;
use super::suggest;
use crate::ids::ReplicaId;
use crate::prng::{Purpose, Rng};

/// A preset of random faults. Only the swarm profiles include crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Profile {
    /// Delays only.
    None,
    /// Some loss, a replica cut off now and then.
    Light,
    /// Loss, long delays, partitions of any size, clogs.
    Heavy,
    /// Draws the cluster size, faults, load and timeouts from the seed. The draws are frozen, because URLs
    /// depend on them.
    Swarm,
    /// Like `swarm`, and also draws disk I/O errors and small session tables.
    #[serde(rename = "swarm-2")]
    Swarm2,
    /// Like `swarm-2`, and also draws ordered links and corrupt snapshots and superblocks.
    #[serde(rename = "swarm-3")]
    Swarm3,
}

impl Profile {
    /// All profiles, mildest first.
    pub const ALL: [Self; 6] = [
        Self::None,
        Self::Light,
        Self::Heavy,
        Self::Swarm,
        Self::Swarm2,
        Self::Swarm3,
    ];

    /// The name, as links and scripts spell it.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Light => "light",
            Self::Heavy => "heavy",
            Self::Swarm => "swarm",
            Self::Swarm2 => "swarm-2",
            Self::Swarm3 => "swarm-3",
        }
    }

    /// Whether it draws all values of a run from the seed.
    #[must_use]
    pub fn is_drawn(self) -> bool {
        matches!(self, Self::Swarm | Self::Swarm2 | Self::Swarm3)
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        Self::ALL
            .into_iter()
            .find(|profile| profile.name() == text)
            .ok_or_else(|| {
                let names = Self::ALL.into_iter().map(Self::name);
                let expected =
                    suggest::expected(text, names, "none, light, heavy, swarm, swarm-2 or swarm-3");
                Problem::new(shown(text), expected)
            })
    }
}

/// All faults of a Run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Faults {
    /// The profile that `network` started from; single values may have been changed since.
    pub profile: Profile,
    /// What the network does on its own.
    pub network: NetworkOptions,
    /// Chance per tick that a replica is crashed.
    pub crash_per_million: u32,
    /// Chance per tick that a crashed replica is restarted.
    pub restart_per_million: u32,
    /// Chance per tick that one replica of the cluster is crashed.
    pub cluster_crash_per_million: u32,
    /// Chance per tick that one crashed replica of the cluster is restarted.
    pub cluster_restart_per_million: u32,
    /// Chance per tick, while a view is new, that replicas are crashed: each with one half.
    pub view_change_crash_per_million: u32,
    /// How long dice leave a crashed replica down at least.
    pub crash_stability_ticks: u32,
    /// How long dice spare a replica that was restarted.
    pub restart_stability_ticks: u32,
    /// Whether the primary may be crashed.
    pub crash_primary: bool,
    /// Replicas able to vote that crashes leave alive; the view-change quorum where not given.
    pub min_survivors: Option<u8>,
    /// What disks do on their own.
    pub disk: DiskFaults,
    /// How wrong clocks are.
    pub clock: ClockFaults,
}

impl Faults {
    /// Whether no dice crash or restart anybody.
    #[must_use]
    pub fn power_rests(&self) -> bool {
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

/// How wrong clocks may be, drawn for each replica when the run starts: they stay so, whatever
/// crashes. Zero draws nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClockFaults {
    /// A clock is ahead or behind by at most so many milliseconds.
    pub offset_max_ms: u32,
    /// A clock gains or loses at most so many millionths.
    pub drift_max_ppm: u32,
}

/// What disks do on their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct DiskFaults {
    /// Chance that a crash tears a write that is not durable yet.
    pub tear_per_million: u32,
    /// Chance that a written block rots.
    pub rot_per_million: u32,
    /// Chance that a written prepare lands in another slot.
    pub misdirect_per_million: u32,
    /// Chance per tick that a replica's disk begins to lie about syncs for a while.
    pub lie_per_million: u32,
    /// Chance per tick that a replica's disk is slow for a while.
    pub slow_per_million: u32,
    /// Chance per tick that the disk of a replica that is down is wiped.
    pub wipe_per_million: u32,
    /// Chance per tick that the next sync of a replica's disk is made to fail.
    pub sync_fail_per_million: u32,
    /// Chance per tick that the next read of a replica's disk is made to fail.
    pub read_fail_per_million: u32,
    /// Chance per tick that a replica's disk is full for a while.
    pub full_per_million: u32,
    /// Probability per tick that a snapshot of a crashed replica is corrupted.
    pub snapshot_rot_per_million: u32,
    /// Probability per tick that a superblock copy of a crashed replica is corrupted.
    pub superblock_rot_per_million: u32,
    /// Whether damage stays within what a cluster must recover from: at most r - 1 replicas for one
    /// op, each in a way that it can tell, and no lies. What people do is not held by it.
    pub atlas: bool,
}

impl DiskFaults {
    /// Whether disks do nothing on their own.
    #[must_use]
    pub fn are_none(&self) -> bool {
        let none = Self {
            atlas: self.atlas,
            ..Self::default()
        };
        *self == none
    }
}

impl ClockFaults {
    /// How wrong one replica's clock is. Offset and drift each have a stream of their own.
    #[must_use]
    pub fn draw(self, seed: u64, replica: ReplicaId) -> Skew {
        let signed = |place: u64, max: u32| {
            if max == 0 {
                return 0;
            }
            let mut rng = Rng::keyed(seed, Purpose::Clock, [u64::from(replica.0), place]);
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
    /// Delays alone: the profile `none`, without crashes.
    #[must_use]
    pub fn none() -> Self {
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

    /// Whether somebody asked dice to crash replicas.
    #[must_use]
    pub fn asks_for_crashes(&self) -> bool {
        self.is_asked(self.cluster_crash_per_million, self.crash_per_million)
    }

    /// Whether somebody asked dice to restart replicas.
    #[must_use]
    pub fn asks_for_restarts(&self) -> bool {
        self.is_asked(self.cluster_restart_per_million, self.restart_per_million)
    }

    /// `swarm` draws dice for each replica, and those nobody asked for.
    fn is_asked(&self, of_cluster_per_million: u32, of_each_per_million: u32) -> bool {
        of_cluster_per_million > 0 || (of_each_per_million > 0 && !self.profile.is_drawn())
    }
}
