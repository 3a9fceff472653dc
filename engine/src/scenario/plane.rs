//! The presets for the workload's mix of request types.

use serde::Serialize;

/// A preset mix of client requests, aimed at topic partitions, the metadata group or both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "WorkloadPlane"))]
#[serde(rename_all = "kebab-case")]
pub enum Plane {
    /// Only requests for messages and consumer offsets.
    #[default]
    Partition,
    /// Only requests for streams, users and consumer groups.
    Metadata,
    /// Mostly message requests, with some of every other type.
    Mixed,
    /// All request types with equal probability.
    Uniform,
    /// Message and offset requests, while topics, consumer groups and their members come and go.
    Lifecycle,
    /// Mostly reads, while clients join and leave consumer groups.
    Consumer,
    /// Only message writes, with no reads.
    Producer,
}

impl Plane {
    pub(crate) const ALL: [Self; 7] = [
        Self::Partition,
        Self::Metadata,
        Self::Mixed,
        Self::Uniform,
        Self::Lifecycle,
        Self::Consumer,
        Self::Producer,
    ];
}
