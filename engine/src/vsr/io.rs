//! What goes into the protocol core and what comes out: inputs, effects,
//! and the trait of the state machine it runs. Pure data: must never know how an effect is performed.

use std::rc::Rc;

use crate::ids::{Checksum, ClientId, Op, ReplicaId, View};
use crate::vsr::entry::Prepare;
use crate::vsr::events::note::Note;
use crate::vsr::message::{Frame, Message};
pub use crate::vsr::status::Status;
pub use crate::vsr::superblock::{Checkpoint, Durability, SNAPSHOT_PLACES, Superblock};
use crate::vsr::sync::snapshot::Snapshot;
pub use crate::vsr::timeout::Timer;

/// One thing that happens to a replica's group. Handlers run to completion on it.
#[derive(Debug)]
pub enum Input {
    /// Time moved on, so that a timer may be due.
    Tick,
    /// A message arrived.
    Frame(Frame),
    /// A prepare is synced in both rings.
    PrepareSynced {
        /// Its op.
        op: Op,
        /// Its identity.
        checksum: Checksum,
    },
    /// A prepare that was synced is not in its slot any more.
    PrepareLost {
        /// Its op.
        op: Op,
        /// Its identity.
        checksum: Checksum,
    },
    /// The superblock of this sequence is durable.
    SuperblockSynced {
        /// The sequence number that was written.
        sequence: u64,
    },
    /// A snapshot is durable in its place.
    SnapshotSynced {
        /// The op it is of.
        op: Op,
        /// Its checksum.
        checksum: Checksum,
    },
}

/// What the shard must do. Effects are performed in order.
#[derive(Debug)]
pub enum Effect {
    /// Send to a replica.
    SendReplica {
        /// The receiver.
        to: ReplicaId,
        /// The frame's view.
        view: View,
        /// The message.
        message: Message,
    },
    /// Send to a client.
    SendClient {
        /// The receiver.
        to: ClientId,
        /// The frame's view.
        view: View,
        /// The message.
        message: Message,
    },
    /// Write a prepare into both rings, sync, then answer with [`Input::PrepareSynced`].
    WritePrepare(Rc<Prepare>),
    /// Write the superblock, sync, then answer with [`Input::SuperblockSynced`].
    WriteSuperblock(Rc<Superblock>),
    /// Write a snapshot into one of the two places, sync, then answer with
    /// [`Input::SnapshotSynced`].
    WriteSnapshot {
        /// The place that does not hold the durable checkpoint.
        place: u32,
        /// What to write.
        snapshot: Rc<Snapshot>,
    },
    /// Read these prepares from the journal and send them to `to` as `RepairPrepare`s, then what
    /// [`Message::repair_done`] makes of whether the first op asked for was among them.
    ServePrepares {
        /// Who asked.
        to: ReplicaId,
        /// First op asked for.
        from: Op,
        /// Last op asked for.
        through: Op,
        /// The entries held, by op and identity.
        entries: Vec<(Op, Checksum)>,
        /// The checkpoint that we could hand over in place of what is not there any more.
        checkpoint: Op,
    },
    /// Something was decided, refused or done, with its reason. For oracles, trace and page.
    Note(Note),
}

/// The replicated state machine of a group. Deterministic: equal entries in equal order give equal
/// results and digests on every replica.
pub trait StateMachine {
    /// Executes one entry and answers the client.
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]>;
    /// The answer to a request that changes nothing, from the state as it is; nothing to any other. Reads
    /// take their place in the log, unless that rule is off.
    fn read(&self, _body: &[u8]) -> Option<Rc<[u8]>> {
        None
    }
    /// A digest of all state, folded as ops execute.
    fn digest(&self) -> Checksum;
    /// The whole state, in bytes that are equal on every replica that executed the same ops.
    fn snapshot(&self) -> Rc<[u8]>;
    /// Replaces all state by that of a snapshot; [`StateMachine::digest`] is then that of the state
    /// that was written. Never panics, and changes nothing where it refuses.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`StateMachine::snapshot`] writes.
    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed>;
}

/// Bytes that are not what encoding writes: no command, no answer, no snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Malformed;
