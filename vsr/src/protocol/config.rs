//! A replica's cluster configuration.

use crate::ids::{GroupId, ReplicaId};

/// A replica's id, cluster size and group. The disk and every incoming message must match them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaConfig {
    pub replica: ReplicaId,
    pub replica_count: u8,
    pub group: GroupId,
}
