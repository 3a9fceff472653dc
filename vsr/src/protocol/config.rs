//! What a replica is started with: its cluster configuration and its rules.

use crate::ids::{GroupId, ReplicaId};
use crate::protocol::deployment::Deployment;
use crate::protocol::knobs::Knobs;
use crate::protocol::mutation::Mutations;
use crate::protocol::planted::Planted;
use crate::protocol::written::WrittenRules;

/// A replica's id, cluster size and group. The disk and every incoming message must match them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaConfig {
    pub replica: ReplicaId,
    pub replica_count: u8,
    pub group: GroupId,
}

/// A replica's protocol settings. Only `knobs` and `mutations` can change while it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    pub knobs: Knobs,
    pub deployment: Deployment,
    /// The disabled rules.
    pub mutations: Mutations,
    /// The expressions that decide in place of built-in rules.
    pub written: WrittenRules,
    pub planted: Planted,
}

/// The correct protocol with these timeouts and limits.
impl From<Knobs> for Rules {
    fn from(knobs: Knobs) -> Self {
        Self {
            knobs,
            ..Self::default()
        }
    }
}
