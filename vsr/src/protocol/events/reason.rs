//! The typed reasons that protocol events carry, such as why a message was ignored.

use serde::Serialize;

use crate::ids::{ClientId, Incarnation, Op, ReplicaId, View};
use crate::protocol::kind::MessageKind;
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::status::Status;

/// How durable an op was on a replica when that replica acked it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum AckDurability {
    /// The entry is fsynced, and every earlier op is recorded on disk.
    Disk,
    /// The durable checkpoint covers the op.
    Checkpoint,
    /// The entry is in memory, which is enough for a `replicated` group.
    Memory,
    /// The write has started but is not fsynced. Only a mutation acks in this state.
    Writing,
    /// The entry is fsynced, but an earlier one is not. Only a mutation acks in this state.
    Gap,
    /// The entry is fsynced, but the current `log_view` is not. Only a mutation acks in this state.
    OtherLog,
}

/// Why a replica ignored a message or a part of one. `ours` is always the receiver's own value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "because", rename_all = "kebab-case")]
pub enum Ignored {
    /// The sender's view is older than the receiver's.
    OlderView { view: View, ours: View },
    /// The sender's view is newer. The receiver ignores the contents and requests a StartView.
    NewerView { view: View, ours: View },
    /// Only the view's primary may send this message.
    NotFromPrimary,
    /// Only the view's primary handles this message.
    NotPrimary { primary: ReplicaId },
    /// The receiver does not handle this message in its current status.
    WrongStatus { status: Status },
    /// The message's group, sender or receiver does not match this replica's cluster.
    Foreign,
    /// The sender has a different cluster size, so its quorums may not intersect the receiver's.
    OtherRoster {
        /// The sender's cluster size.
        theirs: u8,
        ours: u8,
    },
    /// The prepare's op is beyond the op that follows the receiver's head, or below it where the log has no header.
    Gap { op: Op, head: Op },
    /// The prepare's parent checksum does not match the receiver's head.
    BrokenChain { op: Op },
    /// The prepare's checksum differs from the one that the receiver expects at this op.
    OtherIdentity { op: Op },
    /// The receiver already holds this op.
    Duplicate { op: Op },
    /// The ack's op and checksum match no prepare that is waiting for a quorum.
    StaleAck { op: Op },
    /// The StartView's log ends at an op that the receiver already has.
    NothingNew { head: Op, ours: Op },
    /// The StartView is for another incarnation, and is not newer than the receiver's durable view.
    OtherIncarnation {
        /// The incarnation to which the StartView is addressed.
        answers: Incarnation,
        ours: Incarnation,
    },
    /// A recovering replica does not join a view change until its probes go unanswered.
    RecoveringNotPulled,
    /// The state needed for the response is not durable yet. The response is sent once it is.
    NotDurableYet,
    /// The DoViewChange arrived after the view's log was chosen.
    AlreadyChosen,
    /// The receiver holds none of the requested data.
    NothingToServe,
    /// The WAL is full until the next checkpoint frees its slots.
    JournalFull { slots: u32 },
    /// The receiver's checkpoint already covers the op.
    Contained { op: Op, checkpoint: Op },
    /// The receiver did not request this snapshot, or already has it.
    StateUnasked,
    /// The chunk does not match the offered snapshot.
    OtherPart { index: u32 },
    /// The requested snapshot is no longer available.
    TargetGone,
    /// The receiver cannot help a wiped peer rebuild yet, as when its own disk was wiped.
    NoWitness,
    /// The receiver is not rebuilding, or the response is addressed to another incarnation.
    RebuildUnasked,
    /// The rebuild has too few responses, or none from the primary of the newest view.
    RebuildUnsure { have: u8, need: u8 },
    /// The sender is in another configuration.
    OtherConfiguration { theirs: u8, ours: u8 },
    /// The sender or the receiver is a spare.
    NotMember { spare: ReplicaId },
}

/// Why a replica dropped a client request, which the client may retry, or queued it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "because", rename_all = "kebab-case")]
pub enum RequestDropped {
    /// The replica is not a primary in normal status.
    NotPrimary {
        /// The primary of the replica's current view.
        primary: ReplicaId,
        status: Status,
    },
    /// Too many prepares are waiting for a quorum.
    PipelineFull { waiting: u32 },
    /// The WAL is full until the next checkpoint frees its slots.
    JournalFull { slots: u32 },
    /// The same request is already prepared at `op` and is waiting for a quorum.
    InFlight { op: Op },
    /// The request number skips ahead. Such a request is dropped only with a rule disabled.
    NumberMissing,
    /// The log ends with a handover, so the next configuration must serve the request.
    Sealed { op: Op },
}

/// The result of merging DoViewChange logs: the chosen log, or why none can be chosen yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum MergeOutcome {
    /// Fewer than a view-change quorum of DoViewChanges have arrived.
    AwaitingVotes { have: u8, need: u8 },
    /// `op` has neither a copy nor a nack quorum, and some replicas have not reported yet.
    AwaitingCopy {
        op: Op,
        nacks: u8,
        /// The nack quorum.
        need: u8,
    },
    /// The merge would keep `op`, but the new primary lacks its body and earlier view changes have
    /// failed. It waits for the remaining logs, which may nack the op.
    AwaitingRest {
        op: Op,
        nacks: u8,
        /// The nack quorum.
        need: u8,
    },
    /// Every replica has reported, and `op` has neither a copy nor a nack quorum. The group stalls
    /// rather than risk losing a committed op.
    Undecidable { op: Op },
    /// The new view's log ends at `head`.
    Chosen { head: Op, commit_max: Op },
    /// In a `replicated` group, too many senders have restarted and may have lost acked ops, and
    /// some replicas have not reported yet (`docs/replicated.md`).
    AwaitingTrust {
        /// The number of senders that remember all their acks.
        trusted: u8,
        /// The view-change quorum.
        need: u8,
    },
    /// Every replica has reported, but too few remember all their acks. The surviving ops were
    /// chosen, and any acknowledged op above `head` is lost.
    ChosenAtRisk { head: Op, commit_max: Op },
}

/// What a primary has been waiting for when it abdicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AbdicationCause {
    /// Its oldest uncommitted op has these acks.
    MissingAcks { op: Op, have: ReplicaSet, need: u8 },
    /// Its WAL is full until it writes a checkpoint.
    FullWal,
    /// It cannot answer a wiped replica until its superblock is written.
    DelayedRebuild,
    /// Only these members respond, which is too few to commit a handover.
    TooFewForHandover { have: ReplicaSet, need: u8 },
}

/// Why a replica votes to leave its view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum LeaveCause {
    /// No message has arrived from the primary for `ticks` ticks.
    PrimarySilent { ticks: u32 },
    /// The view change has not finished after `ticks` ticks.
    ViewChangeTooLong { ticks: u32 },
    /// The view's primary sent RequestStartView, which shows that it has restarted.
    PrimaryRestarted,
    /// The primary, which may be this replica, has abdicated, and nothing committed for `ticks` ticks.
    NothingCommits { ticks: u32 },
    /// No peer responded to the recovering replica's probes.
    ProbesUnanswered { attempts: u32 },
    /// The primary has lost ops that it committed in this view.
    PrimaryBehind {
        /// An op that a backup has executed and the primary does not report as committed.
        committed: Op,
    },
    /// A client has retried one request for `ticks` ticks, in which the primary had no op.
    ClientUnserved { client: ClientId, ticks: u32 },
}

/// Why a replica began a view change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum EnterCause {
    /// A view-change quorum voted to leave the previous view.
    Votes { have: u8, need: u8 },
    /// Replica `by` sent a StartViewChange or DoViewChange from a higher view.
    Pulled { by: ReplicaId, kind: MessageKind },
    /// The replica was the next primary, but its log does not reach a peer's checkpoint.
    Forfeit,
    /// The operator asked the primary to give up its view, or for a change of members that only a backup can make.
    StepDown,
}

/// Why a replica needs a state transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "is", rename_all = "kebab-case")]
pub enum TransferCause {
    /// Peer `by` has overwritten the missing `op` in its WAL.
    Evicted { by: ReplicaId, op: Op },
    /// The head of the view's log is too far ahead of the local checkpoint to fit in the WAL.
    LogAhead {
        head: Op,
        /// The checkpoint on which the view's log builds.
        checkpoint: Op,
    },
    /// The replica's own snapshot is unreadable.
    Unreadable,
}

/// Why a replica abandoned a state transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransferEnd {
    /// No peer has the snapshot any more.
    TargetGone,
    /// The received chunks do not match the offered snapshot.
    OtherContent,
    /// The replica caught up without the snapshot.
    Unneeded,
}
