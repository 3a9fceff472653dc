//! The replicated state machines. The metadata group tracks topic partitions, and each partition stores
//! messages and consumer offsets.
//!
//! The same entries in the same order must give the same replies and digests on every replica, so nothing
//! here depends on views, quorums, sessions or the replica's id.

use std::rc::Rc;

pub mod codec;
pub mod metadata;
mod partition;
mod wire;

pub use codec::{Answer, Command, Refusal};
pub use metadata::{Genesis, Metadata, PartitionGroup};
pub use partition::{Partition, RETENTION_DEFAULT, RETENTION_MAX, Retention};

use crate::digest::Field;
use crate::ids::{Checksum, GROUP_METADATA, GroupId, Op};
use crate::protocol::io::{Malformed, StateMachine};
use crate::protocol::message::Prepare;

/// The state machine of one consensus group.
#[derive(Clone, Debug)]
pub enum Machine {
    Metadata(Metadata),
    Partition(Partition),
}

impl Machine {
    /// Returns a group's initial state. `retention` must be equal on all replicas.
    #[must_use]
    pub fn new(group: GroupId, genesis: &Genesis, retention: impl Into<Retention>) -> Self {
        if group == GROUP_METADATA {
            Self::Metadata(Metadata::new(genesis))
        } else {
            Self::Partition(Partition::new(retention))
        }
    }

    #[must_use]
    pub fn metadata(&self) -> Option<&Metadata> {
        match self {
            Self::Metadata(metadata) => Some(metadata),
            Self::Partition(_) => None,
        }
    }

    #[must_use]
    pub fn partition(&self) -> Option<&Partition> {
        match self {
            Self::Metadata(_) => None,
            Self::Partition(partition) => Some(partition),
        }
    }

    /// Lists the replicated state in a fixed order.
    pub fn fields(&self) -> Vec<Field> {
        let mut fields = match self {
            Self::Metadata(metadata) => metadata.fields(),
            Self::Partition(partition) => partition.fields(),
        };
        fields.push(Field::hash(
            format_args!("the digest of executed commands"),
            self.digest(),
        ));
        fields
    }
}

impl StateMachine for Machine {
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]> {
        match self {
            Self::Metadata(metadata) => metadata.apply(prepare),
            Self::Partition(partition) => partition.apply(prepare),
        }
    }

    fn read(&self, body: &[u8]) -> Option<Rc<[u8]>> {
        self.partition()?.read(body)
    }

    fn newest_group_op(&self) -> Op {
        self.metadata().map_or(Op(0), Metadata::newest_group_op)
    }

    fn digest(&self) -> Checksum {
        match self {
            Self::Metadata(metadata) => metadata.digest(),
            Self::Partition(partition) => partition.digest(),
        }
    }

    fn snapshot(&self) -> Rc<[u8]> {
        match self {
            Self::Metadata(metadata) => metadata.snapshot(),
            Self::Partition(partition) => partition.snapshot(),
        }
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed> {
        match self {
            Self::Metadata(metadata) => metadata.restore(bytes),
            Self::Partition(partition) => partition.restore(bytes),
        }
    }
}

/// Returns a short description of a request body for either state machine.
#[must_use]
pub fn describe(body: &[u8]) -> String {
    if is_for_metadata(body) {
        metadata::describe(body)
    } else {
        codec::describe(body)
    }
}

/// Returns a short description of a reply body from either state machine.
#[must_use]
pub fn describe_answer(result: &[u8]) -> String {
    if is_for_metadata(result) {
        metadata::describe_answer(result)
    } else {
        codec::describe_answer(result)
    }
}

fn is_for_metadata(bytes: &[u8]) -> bool {
    let tag = bytes.first();
    tag.is_some_and(|tag| *tag >= metadata::command::TAG_MIN)
}

#[cfg(test)]
mod tests;
