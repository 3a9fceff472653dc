//! The interface of the protocol core: its inputs, its effects and the state machine trait.

use std::rc::Rc;

use crate::ids::{Checksum, ClientId, Op, ReplicaId, View};
use crate::protocol::entry::Prepare;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::membership::Wish;
use crate::protocol::message::{Frame, Message};
pub use crate::protocol::status::Status;
pub use crate::protocol::superblock::{Checkpoint, Durability, SNAPSHOT_AREAS, Superblock};
use crate::protocol::sync::snapshot::Snapshot;
pub use crate::protocol::timeout::Timer;

/// An input to a replica. Each is handled to completion before the next.
#[derive(Debug)]
pub enum Input {
    /// Time has advanced, so a timer may be due.
    Tick,
    /// A message arrived.
    Frame(Frame),
    /// A prepare and its redundant header are both fsynced in the WAL.
    PrepareSynced { op: Op, checksum: Checksum },
    /// A read found that a previously fsynced prepare is no longer in its WAL slot.
    PrepareLost { op: Op, checksum: Checksum },
    /// The superblock with this sequence number is durable.
    SuperblockSynced { sequence: u64 },
    /// The snapshot of the state at `op` is durable.
    SnapshotSynced { op: Op, checksum: Checksum },
    /// The operator asks the replica to give up its view, if it is the primary.
    StepDown,
    /// The configuration that the group should change to, or none.
    Wish { wish: Wish },
}

/// An action that the replica asks its shard to perform. Effects are performed in order.
#[derive(Debug)]
pub enum Effect {
    SendReplica {
        to: ReplicaId,
        view: View,
        message: Message,
    },
    SendClient {
        to: ClientId,
        view: View,
        message: Message,
    },
    /// Write a prepare and its header to the WAL, fsync, then report [`Input::PrepareSynced`].
    WritePrepare(Rc<Prepare>),
    /// Write the superblock, fsync, then report [`Input::SuperblockSynced`].
    WriteSuperblock(Rc<Superblock>),
    /// Write a snapshot, fsync, then report [`Input::SnapshotSynced`].
    WriteSnapshot {
        /// The snapshot area to write: the one that the durable superblock does not reference.
        place: u32,
        snapshot: Rc<Snapshot>,
    },
    /// Read these prepares from the WAL and send each in a `RepairPrepare`, followed by the message
    /// from [`Message::repair_done`].
    ServePrepares {
        /// The replica that requested the prepares.
        to: ReplicaId,
        from: Op,
        through: Op,
        /// The op and checksum of each requested entry that this replica has.
        entries: Vec<(Op, Checksum)>,
        /// The checkpoint to offer for state transfer if op `from` has been overwritten.
        checkpoint: Op,
    },
    /// A protocol event, for the invariant checkers, the trace and the page.
    Note(ProtocolEvent),
}

/// The replicated state machine of a group. It must be deterministic: the same entries in the same
/// order give the same results and digests on every replica.
pub trait StateMachine {
    /// Executes one entry and returns the body of the reply.
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]>;
    /// Serves a read-only request from the local state, or returns `None` for any other request.
    /// Only mutation M26 uses this: reads normally go through the log.
    fn read(&self, _body: &[u8]) -> Option<Rc<[u8]>> {
        None
    }
    /// The op that created the newest group that still exists, if this state machine creates groups. The
    /// replica makes that op's commit stable.
    fn newest_group_op(&self) -> Op {
        Op(0)
    }
    /// A digest of the whole state, updated as ops execute.
    fn digest(&self) -> Checksum;
    /// Serializes the whole state. Replicas that executed the same ops produce identical bytes.
    fn snapshot(&self) -> Rc<[u8]>;
    /// Replaces the whole state, including its [`StateMachine::digest`], with a snapshot. Never
    /// panics.
    ///
    /// # Errors
    /// Returns an error and leaves the state unchanged if [`StateMachine::snapshot`] could not have
    /// produced the bytes.
    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed>;
}

/// A decoding error: the bytes are not a valid command, reply or snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Malformed;
