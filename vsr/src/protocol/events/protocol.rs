//! Protocol events: each decision of a replica, with its inputs. `trace/text/` formats them.

use std::rc::Rc;

use crate::ids::{Checksum, ClientId, Incarnation, Op, ReplicaId, RequestNumber, View};
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::events::host::HostEvent;
pub use crate::protocol::events::reason::{
    AbdicationCause, AckDurability, EnterCause, Ignored, LeaveCause, MergeOutcome, RequestDropped,
    TransferCause, TransferEnd,
};
pub use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::kind::MessageKind;
use crate::protocol::login::LoginOutcome;
use crate::protocol::membership::Obstacle;
use crate::protocol::message::{Rejection, Vote};
use crate::protocol::mutation::Mutation;
use crate::protocol::timeout::Timer;

/// A replica's decision, with the values that it was based on. The shard adds replica and group.
#[derive(Clone, Debug, PartialEq)]
pub enum ProtocolEvent {
    MessageIgnored {
        kind: MessageKind,
        /// The sender, or `None` for a client.
        from: Option<ReplicaId>,
        reason: Ignored,
    },
    /// The replica dropped a client request without preparing it. The client may retry.
    RequestDropped {
        client: ClientId,
        request: RequestNumber,
        reason: RequestDropped,
    },
    /// The replica permanently rejected a client request.
    RequestRejected {
        client: ClientId,
        request: RequestNumber,
        rejection: Rejection,
    },
    /// The replica resent the cached reply to a duplicate request.
    ReplyRepeated {
        client: ClientId,
        request: RequestNumber,
        /// The op at which the request was executed.
        op: Op,
    },
    /// The primary assigned an op to a client request.
    Prepared {
        op: Op,
        checksum: Checksum,
        client: ClientId,
    },
    /// A backup appended a prepare to its log.
    Appended { op: Op, checksum: Checksum },
    /// The replica is rewriting a corrupt WAL slot from its in-memory copy.
    WrittenAgain { op: Op },
    /// The replica received the body of an entry that was missing from its log.
    Filled {
        op: Op,
        checksum: Checksum,
        /// True if the body came through log repair, false if it came in a resent Prepare.
        repair: bool,
    },
    /// A prepare and its redundant header are both fsynced in the WAL.
    Journaled { op: Op, checksum: Checksum },
    Acked {
        op: Op,
        checksum: Checksum,
        to: ReplicaId,
        backing: AckDurability,
    },
    AckCounted {
        op: Op,
        from: ReplicaId,
        /// The number of replicas that have acked so far.
        have: u8,
        /// The replication quorum.
        need: u8,
    },
    /// The primary advanced its commit number: a quorum has acked every op up to `commit_max`.
    CommitAdvanced { commit_max: Op },
    /// The replica executed a committed op.
    Executed {
        prepare: Rc<Prepare>,
        /// False if the op was skipped as a duplicate, or because its session had ended.
        effect: bool,
        /// The digest of the state machine and the session table after this op.
        digest: Checksum,
    },
    /// The replica voted to leave `view` (StartViewChange).
    LeaveVoted { view: View, cause: LeaveCause },
    /// The replica withdrew its vote to leave `view`, because it heard from the primary.
    VoteWithdrawn { view: View },
    /// The replica counted a vote to leave `view`.
    LeaveCounted {
        view: View,
        from: ReplicaId,
        /// The number of votes so far.
        have: u8,
        /// The view-change quorum.
        need: u8,
    },
    /// The replica left view `from` and began the view change to `view`.
    ViewEntered {
        from: View,
        view: View,
        cause: EnterCause,
    },
    /// The new primary tried to merge the DoViewChange logs that it has received.
    Merged { view: View, outcome: MergeOutcome },
    /// The log merge decided whether to keep an uncommitted op.
    OpDecided {
        op: Op,
        /// False if the log is truncated before this op.
        kept: bool,
        /// The number of senders that hold the op's body.
        copies: u8,
        nacks: u8,
        /// The new primary's own vote on the op.
        own: Vote,
    },
    /// The new primary persisted the merged log and broadcast StartView.
    ViewStarted {
        view: View,
        head: Op,
        commit_max: Op,
        /// The headers of ops `commit_max..=head`.
        suffix: Rc<[Rc<Header>]>,
    },
    /// The replica entered normal status in `view`.
    BecameNormal { view: View, head: Op, primary: bool },
    /// A backup adopted the log in a StartView.
    LogAdopted {
        view: View,
        head_before: Op,
        head: Op,
    },
    /// The replica dropped an entry that conflicts with the adopted log or lies beyond its head.
    EntryDropped {
        op: Op,
        checksum: Checksum,
        /// The view in which the entry was prepared.
        view: View,
    },
    /// The replica verified its hash chain from the head down to op `from`.
    Proven { from: Op },
    /// The replica sent RequestStartView to find the current view.
    Probed {
        /// The last view that the replica knows of.
        view: View,
        /// The number of earlier probes that got no response.
        attempts: u32,
    },
    /// The replica responded to a RequestStartView with a log that ends at `head`.
    ProbeAnswered { to: ReplicaId, head: Op },
    /// The replica requested the prepares `from..=through` from a peer.
    RepairRequested {
        to: ReplicaId,
        from: Op,
        through: Op,
    },
    /// The replica served a peer's request for the prepares `from..=through`.
    RepairServed {
        to: ReplicaId,
        from: Op,
        through: Op,
        /// How many of the requested prepares the replica holds.
        held: u32,
    },
    /// The primary stopped its heartbeats because it cannot commit.
    Abdicated {
        view: View,
        /// The next op to commit, or zero if only a wiped replica or a change of members is waiting.
        op: Op,
    },
    /// A superblock with these values became durable.
    SuperblockDurable {
        view: View,
        log_view: View,
        commit_max: Op,
        head: Op,
    },
    /// The replica booted from its disk. `view` and `log_view` come from the superblock.
    Booted {
        incarnation: Incarnation,
        view: View,
        log_view: View,
        head: Op,
        /// The number of recovered entries that the hash chain has not verified yet.
        unproven: u32,
    },
    /// A client registered, and got this session number.
    SessionOpened { client: ClientId, session: Op },
    /// A session was evicted because the session table was full.
    SessionEvicted { client: ClientId, session: Op },
    /// A timer expired and had an effect.
    TimerFired {
        timer: Timer,
        /// How long it ran. Zero for a heartbeat that is sent early.
        ticks: u32,
    },
    /// An internal assertion failed, which violates I0. The replica halts.
    RuleBroken {
        /// The text of the assertion.
        rule: &'static str,
        /// The op concerned, or zero if there is none.
        op: Op,
    },
    /// A mutation changed a decision: the disabled rule would have decided differently.
    Mutated { mutation: Mutation },
    /// A checkpoint or state transfer event.
    State(SnapshotEvent),
    /// The next primary forfeited `view`, because its log does not reach a peer's checkpoint.
    Forfeited {
        view: View,
        /// The op up to which this replica has every entry.
        ours: Op,
        /// The peer's checkpoint.
        theirs: Op,
        /// The peer that reported the checkpoint.
        by: ReplicaId,
    },
    /// The replica booted wiped or half rebuilt. It neither votes nor acks until it is rebuilt.
    RebuildBegan { incarnation: Incarnation },
    /// The replica is persisting the wiped peer's new incarnation, which voids its earlier votes.
    LifeRecorded {
        of: ReplicaId,
        incarnation: Incarnation,
    },
    /// The replica discarded a vote that its sender cast before a disk wipe.
    VoteVoid {
        /// The vote's sender.
        of: ReplicaId,
        /// The incarnation that cast the vote.
        voted: Incarnation,
        /// The oldest incarnation whose votes still count.
        counts: Incarnation,
    },
    /// A wiped replica learned from the primary of `view` that it must fetch the log up to `head`.
    RebuildAimed { view: View, head: Op },
    /// A wiped replica holds every op that its earlier incarnations may have acked, up to `head`.
    /// It resumes voting and acking.
    Rebuilt { view: View, head: Op },
    /// An event of the shard that hosts the group.
    Hosting(HostEvent),
    /// The replica accepted or refused a client's login.
    LoginJudged(Rc<LoginOutcome>),
    /// A restarted replica that lost unsynced ops has a complete log again, so its nacks count.
    TrustRegained { head: Op },
    /// The primary queued a client request, or a retry found it queued.
    RequestQueued {
        client: ClientId,
        request: RequestNumber,
        /// The number of requests before it in the queue.
        ahead: u32,
        /// What has no room for it.
        reason: RequestDropped,
    },
    /// The replica answered a read from its own state, without the log. Only a script causes this.
    ReadLocally {
        client: ClientId,
        executed: Op,
        result: Rc<[u8]>,
    },
    /// The primary prepared the last op of its configuration, which names the first view of the next.
    HandoverPrepared {
        op: Op,
        checksum: Checksum,
        first: View,
    },
    /// The replica left its configuration for a later one, as a member or as a spare.
    ConfigurationEntered {
        from: View,
        view: View,
        /// The last op of the replica's state.
        op: Op,
    },
    /// The primary's abdication timeout expired. [`Self::Abdicated`] follows.
    PrimaryStalled { view: View, cause: AbdicationCause },
    /// The primary was asked to step down, and stays because no successor could serve.
    StepDownRefused { view: View, obstacle: Obstacle },
}
