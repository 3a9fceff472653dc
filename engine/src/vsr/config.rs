//! A replica's cluster configuration.

use crate::ids::{GroupId, ReplicaId};

/// A replica's id, cluster size and group. They are checked against the disk at boot, and against
/// every incoming message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaConfig {
    pub replica: ReplicaId,
    pub replica_count: u8,
    pub group: GroupId,
}
