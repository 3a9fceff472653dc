//! The settings of a run: cluster size, workload, random faults, and protocol timeouts and limits.

use serde::Serialize;
use vsr::Deployment;
use vsr::ids::{ClientId, View};
use vsr::io::Durability;
use vsr::knobs::Knobs;
use vsr::machine::{RETENTION_DEFAULT, Retention};
use vsr::mutation::{Mutations, Rules};
use vsr::planted::Planted;
use vsr::quorum::Quorums;
use vsr::written::WrittenRules;

use super::faults::Faults;
use super::plane::Plane;
use crate::regions::Regions;

/// All the settings of a run. Its seed and scripts are not included.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Values {
    pub cluster: Cluster,
    pub shards: Shards,
    pub workload: Workload,
    pub faults: Faults,
    /// Timers and limits of the protocol.
    pub knobs: Knobs,
    /// The first members and the quorum sizes.
    pub deployment: Deployment,
    pub regions: Regions,
    /// The disabled protocol rules.
    pub mutations: Mutations,
    /// The expressions that decide in place of built-in rules.
    pub(crate) written: WrittenRules,
    pub(crate) planted: Planted,
}

impl Values {
    /// Returns the settings that each replica is started with.
    #[must_use]
    pub fn replica_rules(&self) -> Rules {
        Rules {
            knobs: self.knobs.clone(),
            deployment: self.deployment,
            mutations: self.mutations,
            written: self.written,
            planted: self.planted,
        }
    }

    /// Returns how many messages a topic partition holds, and what happens to further writes.
    #[must_use]
    pub fn retention(&self) -> Retention {
        Retention {
            messages: self.workload.retention,
            refuses_when_full: self.workload.refuses_when_full,
        }
    }

    /// Replaces the disabled rules.
    pub fn set_mutations(&mut self, mutations: Mutations) {
        self.mutations = mutations;
    }

    /// Returns the view in which the cluster starts, which names its first members.
    #[must_use]
    pub fn first_view(&self) -> View {
        self.deployment.first_view(self.cluster.replicas)
    }

    /// The number of members that the cluster starts with.
    pub(crate) fn member_count(&self) -> u8 {
        self.first_view().members(self.cluster.replicas).len()
    }

    /// Returns the configured quorum sizes of the first members, regardless of disabled rules.
    #[must_use]
    pub(crate) fn quorums(&self) -> Quorums {
        self.deployment.quorums(self.member_count())
    }

    /// Returns the quorum sizes that replicas use, which disabled rules can shrink.
    pub(crate) fn effective_quorums(&self) -> Quorums {
        self.quorums()
            .effective(self.member_count(), self.mutations, &self.written)
    }

    /// Whether a view change quorum can miss a replication quorum, and so lose committed ops.
    #[must_use]
    pub(crate) fn has_unsafe_quorums(&self) -> bool {
        !self.quorums().intersect(self.member_count())
    }

    /// Explains why the quorums are unsafe, if they are.
    #[must_use]
    pub(crate) fn quorum_warning(&self) -> Option<String> {
        self.quorums()
            .warning("Unsafe quorums", self.member_count())
    }

    /// The warnings about configured quorums, one line each.
    #[doc(hidden)]
    #[must_use]
    pub fn quorum_warnings(&self) -> Vec<String> {
        let (quorums, count) = (self.quorums(), self.member_count());
        let disk_loss = quorums
            .disk_loss_warning(count)
            .filter(|_| quorums != Quorums::of(count));
        self.quorum_warning().into_iter().chain(disk_loss).collect()
    }

    /// Adds replicas until the configured quorums and members fit. It is for a cluster size that was drawn at random.
    pub(crate) fn grow_to_fit_quorums(&mut self) {
        let deployment = self.deployment;
        let largest = deployment
            .replication_quorum
            .max(deployment.view_change_quorum);
        let named = u8::try_from(u32::BITS - deployment.members.leading_zeros()).unwrap_or(0);
        self.cluster.replicas = self.cluster.replicas.max(largest).max(named);
    }
}

/// The page's default cluster: three replicas, one client with a light load, and no faults.
impl Default for Values {
    fn default() -> Self {
        Self {
            cluster: Cluster {
                replicas: 3,
                clients: 1,
                partitions: 1,
            },
            shards: Shards::default(),
            workload: Workload::default(),
            faults: Faults::none(),
            knobs: Knobs::default(),
            deployment: Deployment::default(),
            regions: Regions::default(),
            mutations: Mutations::NONE,
            written: WrittenRules::NONE,
            planted: Planted::default(),
        }
    }
}

/// The size of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Cluster {
    /// The number of replicas, 1 to 9.
    pub replicas: u8,
    /// The number of clients, 1 to 8.
    pub clients: u8,
    /// Initial number of topic partitions, 1 to 8. Each is a consensus group, as is the metadata.
    pub partitions: u8,
}

/// The settings of the clients' randomly generated requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Workload {
    /// Probability per tick that an idle client sends a request.
    pub load_per_million: u32,
    /// How long a client waits for a reply before it retries.
    pub retry_ticks: u32,
    /// The mix of request types.
    pub plane: Plane,
    /// The fraction of new topics whose writes are acknowledged once a quorum has fsynced them.
    /// Other topics acknowledge once a quorum has them in memory.
    pub ack_quorum_ratio_per_million: u32,
    /// Fraction of consumer offsets that are replicated. The rest stay in the primary's memory.
    pub offset_quorum_ratio_per_million: u32,
    /// Whether the initial topic acknowledges writes after fsync or from memory.
    pub durability: Durability,
    /// Whether clients must log in. Enables logins, session binding and access tokens.
    pub shell: bool,
    /// The number of messages that a topic partition retains.
    pub retention: u32,
    /// Whether a client has at most one request in flight across all groups.
    pub serial: bool,
    /// The number of messages per write, or 0 to pick 1 to 4 at random.
    pub batch: u32,
    /// Whether a client resends a timed-out request to every replica, instead of the next one.
    pub retries_to_all: bool,
    /// Whether C0 sends only the requests that actions give it.
    pub has_own_client: bool,
    /// Whether a full topic partition refuses writes, instead of discarding its oldest messages.
    pub refuses_when_full: bool,
}

impl Workload {
    /// The client that is exempt from background load and random logins.
    pub(crate) fn own_client(&self) -> Option<ClientId> {
        self.has_own_client.then_some(ClientId(0))
    }
}

impl Default for Workload {
    fn default() -> Self {
        Self {
            load_per_million: 20_000,
            retry_ticks: 200,
            plane: Plane::default(),
            ack_quorum_ratio_per_million: 500_000,
            offset_quorum_ratio_per_million: 1_000_000,
            durability: Durability::Persisted,
            shell: false,
            retention: RETENTION_DEFAULT,
            serial: false,
            batch: 0,
            retries_to_all: false,
            has_own_client: false,
            refuses_when_full: false,
        }
    }
}

/// The settings of a replica's shards, the event loops that divide its consensus groups among them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Shards {
    /// The number of shards per replica, 1 to 4.
    pub count: u8,
    /// The capacity of the channel on which a shard receives frames from the other shards.
    pub channel_frames_max: u32,
}

impl Default for Shards {
    fn default() -> Self {
        Self {
            count: 1,
            channel_frames_max: 1_024,
        }
    }
}
