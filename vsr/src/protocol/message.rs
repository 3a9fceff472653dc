//! The messages that replicas and clients exchange.

use std::rc::Rc;

use serde::Serialize;

use crate::digest::{checksum_bytes, mix};
use crate::ids::{
    Checksum, ClientId, GroupId, Incarnation, Op, Process, REPLICAS_MAX, RequestNumber, UserId,
    View,
};
pub use crate::protocol::entry::{Header, Operation, Prepare};
pub use crate::protocol::kind::MessageKind;
use crate::protocol::login::{Login, LoginRefusal, login_result_word};
use crate::protocol::membership::{Health, Round};
use crate::protocol::sync::snapshot::SnapshotManifest;

/// For each replica, the oldest incarnation whose votes count. Zero if its disk was never wiped.
pub type MinIncarnations = [Incarnation; REPLICAS_MAX as usize];

#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Request {
    pub client: ClientId,
    /// The session number. A registration has the client's previous session, or zero for its first.
    pub session: Op,
    /// The request number within the session, or zero for a registration.
    pub request: RequestNumber,
    pub operation: Operation,
    pub body_checksum: Checksum,
    pub body: Rc<[u8]>,
}

/// The reply to a committed request. Every replica computes the same reply.
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Reply {
    pub client: ClientId,
    /// The session number. For a registration, this is the session to use from now on.
    pub session: Op,
    pub request: RequestNumber,
    /// The op at which the request was executed.
    pub op: Op,
    /// The header checksum of that op.
    pub checksum: Checksum,
    /// The state machine's result, which is opaque to the protocol.
    pub result: Rc<[u8]>,
}

/// Why a client request is permanently rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[serde(rename_all = "kebab-case")]
pub enum Rejection {
    /// The client has no such session, or it was evicted.
    NoSession,
    /// A newer session of the same client exists.
    SessionTooOld,
    /// The request is older than the session's cached replies.
    RequestTooOld,
    /// The request number was already used with a different body.
    NumberReused,
    /// The client must first log in at this replica.
    NotLoggedIn,
    /// The session belongs to a different user than the one who is logged in.
    SessionOfAnother,
}

/// A replica's report on one op in a [`DoViewChange`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "encoding", derive(serde::Deserialize))]
#[cfg_attr(feature = "testing", derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum Vote {
    /// The replica holds the body.
    Present,
    /// The slot is readable, and this body was never written to it.
    Nack,
    /// The replica lacks the body, but cannot rule out that it acked the op.
    Abstain,
}

/// One op in a [`DoViewChange`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct DvcEntry {
    pub op: Op,
    pub header: Option<Rc<Header>>,
    pub vote: Vote,
}

/// A replica's description of its log for a view change (protocol section 5).
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct DoViewChange {
    /// The last view whose log the sender installed.
    pub log_view: View,
    /// The highest op that the sender knows to be committed.
    pub commit_max: Op,
    pub head: Op,
    /// Ops `commit_max + 1..=head` in ascending order, preceded by `commit_max` itself if its
    /// header is known. With an inventory, the last entry of each recent view that ends below them comes
    /// first, and one more entry follows for each of the inventory's bodies.
    pub entries: Vec<DvcEntry>,
    /// Whether corruption may hide entries above `head`, or an ack of the handover at `head`.
    pub uncertain: bool,
    /// Whether the sender's nacks count. False if it may have lost acked ops (`docs/replicated.md`).
    pub trusted: bool,
    /// The sender's disk was wiped and is not rebuilt yet. It counts towards "every replica has
    /// reported", but never towards a quorum (`docs/replicated.md`).
    pub rebuilding: bool,
    /// The newest checkpoint whose snapshot the sender has.
    pub checkpoint: Op,
    /// The oldest valid incarnation of each replica, from the sender's superblock.
    pub lives: MinIncarnations,
    /// Sent in `replicated` groups, where crashes can destroy every copy of a committed op.
    pub inventory: Option<Inventory>,
}

/// The state and bodies that a replica has, even outside its log (`docs/replicated.md`).
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Inventory {
    /// The last op that the replica has executed or has in a snapshot.
    pub executed: Op,
    /// The header of `executed`.
    pub header: Option<Rc<Header>>,
    /// The ops after `executed` whose bodies the replica holds. Their headers are at the end of
    /// [`DoViewChange::entries`].
    pub bodies: Vec<Op>,
}

/// Announces the log of a view that has started.
#[derive(Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct StartView {
    /// The highest op that the sender knows to be committed.
    pub commit_max: Op,
    /// The hash-chained headers of ops `commit_max..=head`, except that op 0 may be omitted. In a
    /// `replicated` group, the last header of each recent view that ends below them comes first.
    pub suffix: Vec<Rc<Header>>,
    /// The incarnation of the replica that requested this message, or zero if it is unsolicited.
    pub answers: Incarnation,
    /// The newest checkpoint whose snapshot the sender has.
    pub checkpoint: Op,
}

impl StartView {
    /// Returns the last op of the announced log.
    #[must_use]
    pub fn head(&self) -> Op {
        self.log()
            .last()
            .map_or(self.commit_max, |header| header.op)
    }

    /// Returns the hash-chained headers that end at the head, without the lineage before them.
    pub fn log(&self) -> &[Rc<Header>] {
        &self.suffix[self.suffix.partition_point(|it| it.op < self.commit_max)..]
    }

    fn mix_into(&self, hash: u64) -> u64 {
        let head = [
            self.commit_max.0,
            u64::from(self.answers.0),
            self.checkpoint.0,
        ];
        let suffix = self.suffix.iter().map(|header| header.checksum.0);
        head.into_iter().chain(suffix).fold(hash, mix)
    }
}

/// A message between replicas, or between a replica and a client. The names follow the VSR paper.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub enum Message {
    Request(Rc<Request>),
    /// The primary replicates an op to a backup, along with its current commit number.
    Prepare {
        prepare: Rc<Prepare>,
        commit_max: Op,
    },
    /// A backup acks the op with this header checksum. It is sent only once that op and the earlier
    /// ones are durable (protocol section 2).
    PrepareOk {
        op: Op,
        checksum: Checksum,
    },
    Reply(Rc<Reply>),
    /// Tells a client that its request is permanently rejected.
    Eviction {
        session: Op,
        request: RequestNumber,
        rejection: Rejection,
    },
    /// The primary's heartbeat, which carries its commit number.
    Commit {
        commit_max: Op,
    },
    /// A vote to leave the sender's current view.
    StartViewChange,
    /// The sender's log, for the primary of the new view to merge.
    DoViewChange(Rc<DoViewChange>),
    /// The log of the sender's view.
    StartView(Rc<StartView>),
    /// Asks for the current view and its log.
    RequestStartView {
        /// Whether the requester has restarted and not yet rejoined a view.
        recovering: bool,
        /// Whether backups may respond too, because the primary has not.
        anyone: bool,
    },
    /// Requests the prepares `from..=to`, to repair the sender's log.
    RequestPrepares {
        from: Op,
        to: Op,
    },
    /// One prepare in response to `RequestPrepares`.
    RepairPrepare {
        prepare: Rc<Prepare>,
    },
    /// Ends the response to `RequestPrepares`.
    RepairDone {
        /// The first op requested.
        from: Op,
        /// The last op served or skipped. The requester continues after it.
        through: Op,
        /// The sender's checkpoint, if op `from` has left its WAL and needs a state transfer.
        evicted: Option<Op>,
    },
    /// Requests a snapshot for state transfer.
    RequestStateTransfer {
        /// The oldest acceptable checkpoint.
        wanted: Op,
        /// The checksum of the snapshot that the requester has partly fetched, if any.
        pinned: Option<Checksum>,
    },
    /// Offers a snapshot, which the sender pins for the requester.
    StateTransferTarget(Rc<SnapshotManifest>),
    /// Requests `count` chunks of a snapshot, starting at index `first`. A count of zero only tells
    /// the primary how far a transfer from another peer has come.
    RequestStateChunk {
        /// The snapshot's checksum.
        snapshot: Checksum,
        chunk_bytes: u32,
        first: u32,
        count: u32,
    },
    /// One chunk of a snapshot.
    StateChunk {
        /// The snapshot's checksum.
        snapshot: Checksum,
        index: u32,
        bytes: Rc<[u8]>,
    },
    /// Asks a peer to persist the wiped sender's new incarnation, and then report its view.
    RequestRebuild,
    /// Confirms that the incarnation in a `RequestRebuild` is persisted.
    RebuildAnswer {
        /// The requester's incarnation.
        answers: Incarnation,
        /// Whether the sender is the primary of its view, and may rebuild a replica.
        leads: bool,
        /// The oldest valid incarnation of each replica, from the sender's superblock.
        lives: Rc<MinIncarnations>,
    },
    /// A client authenticates to a replica as a user.
    Login(Rc<Login>),
    LoginReply {
        /// The [`Login::number`] of the attempt.
        login: u64,
        /// The authenticated user, or the reason for the refusal.
        answer: Result<UserId, LoginRefusal>,
    },
    /// The `RequestRebuild` of a replica that does not know yet whether its incarnation is unused.
    ClaimIncarnation {
        nonce: u64,
    },
    /// The `RebuildAnswer` to a `ClaimIncarnation`.
    ClaimAnswer {
        nonce: u64,
        /// Whether the sender is the primary, and had no record of an incarnation as high.
        granted: bool,
        answers: Incarnation,
        leads: bool,
        lives: Rc<MinIncarnations>,
    },
    /// A `Commit` from any replica, sent while a new group waits for its creation to become stable.
    CommitSynced {
        /// A commit number that is in the sender's superblock, and that its view's primary has reached.
        synced: Op,
        /// The highest commit number that the sender knows to be stable.
        stable: Op,
    },
    /// Asks a machine for its configuration, and whether it is ready to be a member (`docs/membership.md`).
    Ping {
        /// View 0 of the configuration that the sender wants to reach, the view that it steps down to, or zero.
        wanted: View,
        /// Whether the metadata group already has that configuration, so that the receiver must want it too.
        is_decided: bool,
        /// The number of the round, or zero.
        nonce: u64,
        /// The round of a survey in which the receiver should take part.
        round: Option<Round>,
    },
    /// Reports the sender's durable view: to a peer that pinged or is in a later configuration, or to a client that
    /// should turn to that view's primary.
    Pong {
        /// The nonce of the Ping, or zero.
        nonce: u64,
        /// With `health`, one bit for each machine whose Ping of that round has arrived.
        ready: u16,
        /// A report in a survey: the sender's own, or one that it relays.
        health: Option<Health>,
        /// The committed handover whose snapshot the sender has lost.
        handover: Option<Checksum>,
    },
    /// The response of a primary that accepts a `RequestRebuild` or a `ClaimIncarnation`.
    RebuildOffer {
        /// The nonce of the claim, if it was one.
        nonce: Option<u64>,
        lives: Rc<MinIncarnations>,
        /// The log to rebuild from, addressed to the requester's incarnation.
        log: Rc<StartView>,
    },
}

impl Message {
    /// Returns the op that the message refers to, if any.
    #[must_use]
    pub fn op(&self) -> Option<Op> {
        match self {
            Self::Prepare { prepare, .. } | Self::RepairPrepare { prepare } => {
                Some(prepare.header.op)
            }
            Self::PrepareOk { op, .. } => Some(*op),
            Self::Reply(reply) => Some(reply.op),
            Self::Commit { commit_max } => Some(*commit_max),
            Self::CommitSynced { synced, .. } => Some(*synced),
            Self::DoViewChange(dvc) => Some(dvc.head),
            Self::StartView(log) | Self::RebuildOffer { log, .. } => Some(log.head()),
            Self::RequestPrepares { from, .. } => Some(*from),
            Self::RepairDone { through, .. } => Some(*through),
            Self::RequestStateTransfer { wanted, .. } => Some(*wanted),
            Self::StateTransferTarget(target) => Some(target.op()),
            Self::Request(_)
            | Self::Eviction { .. }
            | Self::StartViewChange
            | Self::RequestStartView { .. }
            | Self::RequestStateChunk { .. }
            | Self::StateChunk { .. }
            | Self::RequestRebuild
            | Self::RebuildAnswer { .. }
            | Self::ClaimIncarnation { .. }
            | Self::ClaimAnswer { .. }
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Login(_)
            | Self::LoginReply { .. } => None,
        }
    }

    /// Builds the RepairDone that ends a repair response. If the first requested op was unavailable
    /// and `checkpoint` covers it, the message directs the requester to state transfer.
    #[must_use]
    pub fn repair_done(from: Op, through: Op, checkpoint: Op, has_first: bool) -> Self {
        Self::RepairDone {
            from,
            through,
            evicted: (!has_first && from <= checkpoint).then_some(checkpoint),
        }
    }

    fn mix_into(&self, hash: u64) -> u64 {
        let hash = mix(hash, self.kind() as u64);
        match self {
            Self::Request(request) => [
                u64::from(request.client.0),
                request.session.0,
                request.request.0,
                request.operation as u64,
                request.body_checksum.0,
            ]
            .iter()
            .fold(hash, |hash, &word| mix(hash, word)),
            Self::Prepare {
                prepare,
                commit_max,
            } => mix(mix(hash, prepare.header.checksum.0), commit_max.0),
            Self::PrepareOk { op, checksum } => mix(mix(hash, op.0), checksum.0),
            Self::Reply(reply) => mix(
                mix(mix(hash, reply.checksum.0), reply.session.0),
                checksum_bytes(&reply.result).0,
            ),
            Self::Eviction {
                session,
                request,
                rejection,
            } => mix(mix(mix(hash, session.0), request.0), *rejection as u64),
            Self::Commit { commit_max } => mix(hash, commit_max.0),
            Self::CommitSynced { synced, stable } => mix(mix(hash, synced.0), stable.0),
            Self::Ping {
                wanted,
                is_decided,
                nonce,
                round,
            } => {
                let words = [wanted.0.into(), u64::from(*is_decided), *nonce];
                round
                    .unwrap_or_default()
                    .mix_into(words.into_iter().fold(hash, mix))
            }
            Self::Pong {
                nonce,
                ready,
                health,
                handover,
            } => {
                let words = [*nonce, (*ready).into(), handover.unwrap_or_default().0];
                health
                    .unwrap_or_default()
                    .mix_into(words.into_iter().fold(hash, mix))
            }
            Self::StartViewChange | Self::RequestRebuild => hash,
            Self::RebuildAnswer {
                answers,
                leads,
                lives,
            } => {
                let hash = mix(mix(hash, u64::from(answers.0)), u64::from(*leads));
                mix_incarnations(lives, hash)
            }
            Self::ClaimIncarnation { nonce } => mix(hash, *nonce),
            Self::ClaimAnswer {
                nonce,
                granted,
                answers,
                leads,
                lives,
            } => {
                let flags = u64::from(*leads) | u64::from(*granted) << 1;
                mix_incarnations(
                    lives,
                    mix(mix(mix(hash, *nonce), u64::from(answers.0)), flags),
                )
            }
            Self::RebuildOffer { nonce, lives, log } => {
                log.mix_into(mix_incarnations(lives, mix(hash, nonce.unwrap_or(0))))
            }
            Self::Login(login) => login.mix_into(hash),
            Self::LoginReply { login, answer } => {
                mix(mix(hash, *login), login_result_word(*answer))
            }
            Self::DoViewChange(dvc) => dvc.mix_into(hash),
            Self::StartView(start) => start.mix_into(hash),
            Self::RequestStartView { recovering, anyone } => {
                mix(hash, u64::from(*recovering) | u64::from(*anyone) << 1)
            }
            Self::RequestPrepares { from, to } => mix(mix(hash, from.0), to.0),
            Self::RepairPrepare { prepare } => mix(hash, prepare.header.checksum.0),
            Self::RepairDone {
                from,
                through,
                evicted,
            } => mix(
                mix(mix(hash, from.0), through.0),
                evicted.map_or(0, |op| op.0),
            ),
            Self::RequestStateTransfer { wanted, pinned } => {
                mix(mix(hash, wanted.0), pinned.unwrap_or_default().0)
            }
            Self::StateTransferTarget(target) => mix(hash, target.digest().0),
            Self::RequestStateChunk {
                snapshot,
                chunk_bytes,
                first,
                count,
            } => [
                snapshot.0,
                u64::from(*chunk_bytes),
                u64::from(*first),
                u64::from(*count),
            ]
            .iter()
            .fold(hash, |hash, &word| mix(hash, word)),
            Self::StateChunk {
                snapshot,
                index,
                bytes,
            } => mix(
                mix(mix(hash, snapshot.0), u64::from(*index)),
                checksum_bytes(bytes).0,
            ),
        }
    }
}

impl DoViewChange {
    /// The lineage and the log, without the extra entries that list other bodies the sender holds.
    pub(super) fn listed(&self) -> &[DvcEntry] {
        let bodies = self.inventory.as_ref().map_or(0, |it| it.bodies.len());
        &self.entries[..self.entries.len().saturating_sub(bodies)]
    }

    /// The consecutive entries of the sender's log, from its commit point.
    pub fn log(&self) -> &[DvcEntry] {
        let listed = self.listed();
        let is_lineage = |it: &DvcEntry| self.inventory.is_some() && it.op < self.commit_max;
        &listed[listed.partition_point(is_lineage)..]
    }

    /// Returns the entry for `op` in the sender's log.
    pub fn entry(&self, op: Op) -> Option<&DvcEntry> {
        let index = op.0.checked_sub(self.log().first()?.op.0)?;
        self.log().get(usize::try_from(index).ok()?)
    }

    /// Returns the header with this checksum, if the sender holds its body.
    pub(super) fn body(&self, checksum: Checksum) -> Option<&Rc<Header>> {
        self.bodies().find(|header| header.checksum == checksum)
    }

    /// The headers of the bodies that the sender holds.
    pub(super) fn bodies(&self) -> impl Iterator<Item = &Rc<Header>> {
        let held = self.entries.iter().filter(|it| it.vote == Vote::Present);
        held.filter_map(|it| it.header.as_ref())
    }

    fn mix_into(&self, hash: u64) -> u64 {
        let head = [
            u64::from(self.log_view.0),
            self.commit_max.0,
            self.head.0,
            u64::from(self.uncertain)
                | u64::from(!self.trusted) << 1
                | u64::from(self.rebuilding) << 2,
            self.checkpoint.0,
        ];
        let hash = head.iter().fold(hash, |hash, &word| mix(hash, word));
        let hash = mix_incarnations(&self.lives, hash);
        self.entries.iter().fold(hash, |hash, entry| {
            let identity = entry.header.as_ref().map_or(0, |header| header.checksum.0);
            mix(mix(mix(hash, entry.op.0), identity), entry.vote as u64)
        })
    }
}

/// Mixes the incarnations of wiped replicas into `hash`, which is unchanged if there are none.
fn mix_incarnations(incarnations: &MinIncarnations, hash: u64) -> u64 {
    let incarnations = (1_u64..)
        .zip(incarnations)
        .filter(|(_, incarnation)| incarnation.0 > 0);
    incarnations.fold(hash, |hash, (replica, incarnation)| {
        mix(mix(hash, replica), u64::from(incarnation.0))
    })
}

/// A message with its envelope: group, sender, receiver, and the sender's view and incarnation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "encoding", derive(serde::Serialize, serde::Deserialize))]
pub struct Frame {
    /// Group ids are never reused, so a deleted group's messages cannot reach a new group.
    pub group: GroupId,
    pub from: Process,
    pub to: Process,
    /// The cluster size that the sender was started with.
    pub replica_count: u8,
    /// The sender's view, or zero for a client.
    pub view: View,
    /// The sender's incarnation, or zero for a client.
    pub incarnation: Incarnation,
    pub message: Message,
}

impl Frame {
    /// Returns the checksum that delivering this frame mixes into the run hash. It omits
    /// `replica_count`, because the run's actions already record a wrong cluster size.
    #[must_use]
    pub fn checksum(&self) -> Checksum {
        let envelope = [
            self.group.0,
            u64::from(self.from.index()),
            u64::from(self.to.index()),
            u64::from(self.view.0),
            u64::from(self.incarnation.0),
        ];
        let hash = envelope.iter().fold(0, |hash, &word| mix(hash, word));
        Checksum(self.message.mix_into(hash))
    }
}
