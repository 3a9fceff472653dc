//! Settings for network latency and random network faults.

use serde::Serialize;

/// Network latency and fault rates. Probabilities are in ppm, and times are in ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct NetworkOptions {
    /// Minimum latency. At least 1, or a duplicate could arrive in the tick that created it.
    pub delay_min_ticks: u32,
    /// The mean of the exponential latency distribution, before the minimum is applied.
    pub delay_mean_ticks: u32,
    /// Probability that a packet is lost when it is due for delivery.
    pub loss_per_million: u32,
    /// Probability that a delivered packet is duplicated.
    pub replay_per_million: u32,
    /// Packets in flight per link before a random one is evicted. Clogged and held ones are exempt.
    pub link_capacity: u32,
    /// Probability per tick that a network partition starts.
    pub partition_per_million: u32,
    /// Probability per tick that a network partition heals.
    pub unpartition_per_million: u32,
    /// The minimum duration of a network partition.
    pub partition_stability_ticks: u32,
    /// The minimum time between network partitions, and before the first.
    pub unpartition_stability_ticks: u32,
    pub partition_mode: PartitionMode,
    pub partition_symmetry: PartitionSymmetry,
    /// Probability per tick that a link clogs, which delays all its packets.
    pub clog_per_million: u32,
    /// The mean duration of a clog. Durations are exponentially distributed.
    pub clog_mean_ticks: u32,
    /// Probability per tick that one link between replicas starts holding back another message
    /// type, or releases all held messages.
    pub hold_per_million: u32,
    /// Probability per tick that all links between replicas pick new message types to hold back.
    pub hold_all_per_million: u32,
    /// Whether each link delivers packets in the order they were sent, as a TCP connection does.
    pub ordered: bool,
}

/// How the two sides of a random network partition are chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum PartitionMode {
    #[default]
    None,
    /// Picks the size of one side uniformly, then that many random replicas.
    UniformSize,
    /// Assigns each replica to a side at random. Neither side is empty.
    UniformPartition,
    /// Isolates one replica.
    IsolateSingle,
}

/// Whether a network partition blocks both directions or only one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum PartitionSymmetry {
    /// Drops packets in both directions.
    #[default]
    Symmetric,
    /// Drops packets in one direction, chosen at random.
    Asymmetric,
}

impl NetworkOptions {
    /// A network with latency but no faults.
    #[must_use]
    pub(crate) fn none() -> Self {
        Self {
            delay_min_ticks: 1,
            delay_mean_ticks: 3,
            loss_per_million: 0,
            replay_per_million: 0,
            link_capacity: 64,
            partition_per_million: 0,
            unpartition_per_million: 0,
            partition_stability_ticks: 0,
            unpartition_stability_ticks: 0,
            partition_mode: PartitionMode::None,
            partition_symmetry: PartitionSymmetry::Symmetric,
            clog_per_million: 0,
            clog_mean_ticks: 0,
            hold_per_million: 0,
            hold_all_per_million: 0,
            ordered: false,
        }
    }

    /// A network with occasional packet loss, clogs and isolated replicas.
    #[must_use]
    pub(crate) fn light() -> Self {
        Self {
            loss_per_million: 20_000,
            replay_per_million: 10_000,
            partition_per_million: 5_000,
            unpartition_per_million: 50_000,
            partition_stability_ticks: 20,
            unpartition_stability_ticks: 40,
            partition_mode: PartitionMode::IsolateSingle,
            partition_symmetry: PartitionSymmetry::Asymmetric,
            clog_per_million: 2_000,
            clog_mean_ticks: 10,
            ..Self::none()
        }
    }

    /// A network with high latency, and frequent packet loss, clogs and partitions.
    #[must_use]
    pub(crate) fn heavy() -> Self {
        Self {
            delay_mean_ticks: 8,
            loss_per_million: 100_000,
            replay_per_million: 30_000,
            partition_per_million: 20_000,
            unpartition_per_million: 20_000,
            partition_stability_ticks: 50,
            unpartition_stability_ticks: 50,
            partition_mode: PartitionMode::UniformSize,
            partition_symmetry: PartitionSymmetry::Asymmetric,
            clog_per_million: 10_000,
            clog_mean_ticks: 25,
            ..Self::none()
        }
    }
}

impl Default for NetworkOptions {
    fn default() -> Self {
        Self::none()
    }
}
