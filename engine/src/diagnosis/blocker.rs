//! What can block a group or a replica: one row each, with its classification and its sentence.

use serde::Serialize;
use vsr::awaited::Awaited;
use vsr::events::reason::{AbdicationCause, MergeOutcome};
use vsr::io::Status;
use vsr::{Replica, ReplicaSet};

use super::silence::{AckDelay, Withheld, withheld};
use super::wording::Evidence;
use crate::trace::labels::capitalised;

/// Where a group is in the protocol. A view change goes from `timeout` to `first-commit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum GroupPhase {
    /// Only recovering replicas are in the newest view.
    Recovery,
    Normal,
    /// Nothing can commit while the faults last.
    NoQuorum,
    /// Replicas are waiting for a primary that is silent, and none has timed out.
    Timeout,
    /// StartViewChange votes are being collected.
    Votes,
    DoViewChange,
    /// The new primary has a quorum of logs, and is choosing or persisting the new one.
    Merge,
    StartView,
    /// A new view has a quorum, and its first commit is awaited or is the latest news.
    FirstCommit,
}

/// Why a group is not committing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WaitCause {
    NoQuorum,
    /// The replicas have restarted and know of no primary.
    Recovering,
    /// The view's primary is down, cut off or has abdicated.
    PrimarySilent,
    /// A view change is in progress.
    ViewChange,
    /// The merge needs more logs, because some replicas may have lost ops in a restart.
    UntrustedReplicas,
    /// The merge can neither keep nor truncate an op.
    UndecidedOp,
    /// Too few backups follow the primary.
    TooFewBackups,
    /// A disk fault keeps a replica from acking, or the primary from preparing.
    BlockedDisk,
    MissingAcks,
    /// The primary is waiting for a checkpoint.
    FullWal,
    ClientCutOff,
    /// The client is trying a replica other than the primary.
    ClientAtBackup,
    /// The request or its reply was lost, or is still in flight.
    NoReply,
    /// No replica has a snapshot or an acknowledged op that the group needs.
    DataLost,
    /// Clients keep evicting each other's sessions, although ops commit.
    Evictions,
}

pub(super) struct Row {
    pub(super) phase: GroupPhase,
    pub(super) cause: WaitCause,
    pub(super) sentence: &'static str,
    /// The length of the phase's name with which the sentence begins, if it does.
    heading_bytes: usize,
}

macro_rules! blockers {
    ($($kind:ident: $phase:ident $cause:ident $([$heading:literal])? $sentence:literal;)+) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Kind { $($kind),+ }

        pub(super) static ROWS: &[Row] = &[$(Row {
            phase: GroupPhase::$phase,
            cause: WaitCause::$cause,
            sentence: concat!($($heading,)? $sentence),
            heading_bytes: concat!($($heading)?).len(),
        }),+];
    };
}

blockers! {
    // Lost data.
    SnapshotLost: Merge DataLost "Every snapshot of op {op} is corrupt.";
    OpLost: Merge DataLost "No replica has an intact copy of op {op}, which was acknowledged.";
    // Too few members.
    TooFewToCommit: NoQuorum NoQuorum ["No quorum: "] "a commit needs {need} of {members} and can get {only}.";
    TooFewToElect: NoQuorum NoQuorum ["No quorum: "] "a view change needs {need} of {members} and can get {only}.";
    TooFewTrusted: Merge UntrustedReplicas "{who} may have lost ops in a restart, so no view can start while {others} cannot vote.";
    TooFewEntered: DoViewChange ViewChange ["Handover: "] "{who} cannot vote in configuration {configuration} before storing its snapshot.";
    // No primary.
    Unopened: Recovery Recovering "No replica has opened this topic partition: none knows yet that a quorum has fsynced the commit of op {op}, which created it in the metadata group.";
    NoPrimary: Recovery Recovering "No {member} knows of a running primary yet.";
    OlderView: Recovery Recovering "{who} {is} in a view before view {view}.";
    Heartbeat: Timeout PrimarySilent ["Timeout: "] "{who} {is} waiting for a heartbeat from {primary}.";
    Votes: Votes PrimarySilent ["Votes: "] "{who} voted to leave view {view}; a view change needs {need}.";
    Abdicated: Votes PrimarySilent "{primary} abdicated. Votes: {who} voted to leave view {view}; a view change needs {need}.";
    StartView: DoViewChange PrimarySilent ["DoViewChange: "] "{who} {is} waiting for {primary} to start view {view}.";
    // A new primary.
    Logs: DoViewChange ViewChange ["DoViewChange: "] "{primary} has {have} of the {need} log{s} it needs for view {view}.";
    PersistingView: DoViewChange ViewChange ["DoViewChange: "] "{primary} is persisting view {view} before it merges the logs.";
    TrustedLogs: Merge UntrustedReplicas ["Merge: "] "{who} may have lost ops in a restart, so {primary} is waiting for {others}.";
    UndecidedOp: Merge UndecidedOp ["Merge: "] "{primary} needs more logs to keep or truncate op {op}.";
    UndecidableOp: Merge UndecidedOp ["Merge: "] "op {op} may have been committed, but no log has a copy.";
    PersistingLog: Merge ViewChange ["Merge: "] "{primary} chose the log of view {view}, up to op {op}, and is persisting it.";
    Repairing: StartView ViewChange ["StartView: "] "{primary} announced view {view} and is repairing its log.";
    Joining: StartView ViewChange ["StartView: "] "{primary} announced view {view} and is waiting for backups to join.";
    // A primary in normal status.
    Backups: Normal TooFewBackups "{primary} is replicating to {have} of the {need} replica{s} that a commit needs.";
    Disks: Normal BlockedDisk "{who} cannot ack new ops, and {primary} is short of a quorum.";
    Acks: Normal MissingAcks "{primary} has {have} of the {need} ack{s} that op {op} needs.";
    FullWal: Normal FullWal "{primary}’s WAL is full until it writes a checkpoint.";
    Sealed: Normal MissingAcks "{primary} has {have} of the {need} ack{s} that op {op} needs. No request can follow its handover.";
    FullPipeline: Normal MissingAcks "{client}’s request is queued behind {primary}’s full pipeline.";
    // Any replica.
    Superblock: Recovery Recovering "{who} {is} waiting for an fsync of the superblock.";
    Rebuild: Recovery Recovering "{who} {is} waiting for a primary’s log to rebuild from, and for enough peers to confirm it.";
    CurrentView: Recovery Recovering "{who} {is} probing for a running primary after a restart.";
    Snapshot: StartView ViewChange "{who} {is} waiting to fetch and save a peer’s snapshot.";
    Entry: Normal MissingAcks "{who} {is} waiting for a peer to send op {op}.";
    Execution: StartView ViewChange "{who} {is} holding the committed op {op} without executing it.";
    Fsync: Normal MissingAcks "{who} {is} waiting for an fsync of op {op}.";
    Checkpoint: StartView ViewChange "{who} {is} waiting for a checkpoint before acking more ops.";
    Commit: Normal MissingAcks "{who} {is} waiting for {primary} to commit op {op}.";
    // A silent replica.
    SilentInViewChange: DoViewChange ViewChange "{who} {is} withholding a DoViewChange until view {view} is durable.";
    SilentInNewView: StartView ViewChange "{who} {is} withholding acks until the log of view {view} is durable.";
    AckAfterCheckpoint: Normal MissingAcks "{who} {is} withholding the ack of op {op} until the next checkpoint is durable.";
    AckAfterRepair: Normal MissingAcks "{who} {is} withholding the ack of op {op} until a gap in the log is repaired.";
    AckAfterFsync: Normal MissingAcks "{who} {is} withholding the ack of op {op} until an fsync completes.";
    AckWithheld: Normal MissingAcks "{who} {is} withholding the ack of op {op}.";
    // A client.
    CutOff: Normal ClientCutOff "Requests or replies between {client} and the primary, {primary}, are blocked.";
    Evicted: Normal Evictions "Clients are evicting each other: {client} keeps losing its session, in a table of {need}.";
    ReplyInFlight: Normal NoReply "A reply from {primary} to {client} is in flight.";
    Dropped: Normal NoReply "The primary, {primary}, received {client}’s request and dropped it.";
    RequestInFlight: Normal NoReply "A request from {client} to {primary} is in flight.";
    Retry: Normal NoReply "{client} got no reply from {primary} and is waiting to retry.";
    AtBackup: Normal ClientAtBackup "{client} is trying {who}, but the primary is {primary}.";
}

/// What a group, a replica or a client is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Blocker {
    pub(crate) kind: Kind,
    pub(crate) evidence: Evidence,
}

impl Blocker {
    pub(super) fn row(&self) -> &'static Row {
        &ROWS[self.kind as usize]
    }

    pub(crate) fn text(&self) -> String {
        self.evidence.fill(self.row().sentence)
    }

    /// The sentence without the name of its phase, which only the status line shows.
    pub(super) fn text_without_heading(&self) -> String {
        let row = self.row();
        capitalised(self.evidence.fill(&row.sentence[row.heading_bytes..]))
    }

    /// The first sentence, without the name of its phase, its capital and its full stop.
    pub(crate) fn clause(&self) -> String {
        let row = self.row();
        let mut template = row.sentence[row.heading_bytes..]
            .trim_end_matches('.')
            .to_owned();
        template[..1].make_ascii_lowercase();

        let first = template.split(". ").next().unwrap_or_default();
        self.evidence.fill(first)
    }

    /// Whether it is a shortage of acks or logs, which silent replicas can explain.
    pub(super) fn counts_replies(&self) -> bool {
        use Kind::*;
        matches!(
            self.kind,
            TooFewToCommit
                | TooFewToElect
                | Abdicated
                | Logs
                | Joining
                | Backups
                | Disks
                | Acks
                | Sealed
        )
    }

    /// Whether it is a step of every write.
    pub(crate) fn is_routine(&self) -> bool {
        matches!(
            self.kind,
            Kind::Acks | Kind::Fsync | Kind::AckAfterFsync | Kind::Commit
        )
    }

    /// Whether it is a wait for this replica to start its view.
    pub(super) fn awaits(&self, replica: vsr::ids::ReplicaId) -> bool {
        self.kind == Kind::StartView && self.evidence.primary == replica
    }

    /// Adds it to a list in which replicas with the same blocker share a sentence.
    pub(crate) fn add_to(self, list: &mut Vec<Self>) {
        let key = |it: &Self| (it.kind, it.evidence.op, it.evidence.view);
        match list.iter_mut().find(|it| key(it) == key(&self)) {
            Some(known) => known.evidence.who = known.evidence.who.union(self.evidence.who),
            None => list.push(self),
        }
    }

    /// What a replica is waiting for, and then why it is silent. The first is left out if the second implies it.
    pub(super) fn all_of(replica: &Replica) -> impl Iterator<Item = Self> {
        use Kind::{Checkpoint, Commit, Fsync, Superblock};
        let silence = Self::of_silence(replica);
        let awaited = Self::of_replica(replica).filter(|it| {
            silence.is_none() || !matches!(it.kind, Superblock | Checkpoint | Fsync | Commit)
        });
        awaited.into_iter().chain(silence)
    }

    /// What a replica withholds from its primary, and until when.
    pub(super) fn of_silence(replica: &Replica) -> Option<Self> {
        let it = Evidence::of(replica);
        Some(match withheld(replica)? {
            Withheld::DoViewChange => it.is(Kind::SilentInViewChange),
            Withheld::Acks => it.is(Kind::SilentInNewView),
            Withheld::Ack(op, delay) => it.at(op).is(match delay {
                AckDelay::Checkpoint => Kind::AckAfterCheckpoint,
                AckDelay::Repair => Kind::AckAfterRepair,
                AckDelay::Fsync => Kind::AckAfterFsync,
                AckDelay::Unknown => Kind::AckWithheld,
            }),
        })
    }

    /// What a replica says that it is waiting for.
    pub(crate) fn of_replica(replica: &Replica) -> Option<Self> {
        let mut it = Evidence::of(replica);
        let is_new_primary = replica.is_primary() && replica.status() == Status::ViewChange;
        Some(match replica.awaited()? {
            Awaited::Merge(MergeOutcome::AwaitingVotes { have, need }) => {
                it.share(have, need).is(Kind::Logs)
            }
            Awaited::Merge(MergeOutcome::AwaitingTrust { .. }) => {
                it.others = replica.members().without(replica.do_view_change_senders());
                it.by(replica.untrusted_senders()).is(Kind::TrustedLogs)
            }
            Awaited::Merge(MergeOutcome::Undecidable { op }) => it.at(op).is(Kind::UndecidableOp),
            Awaited::Merge(outcome) => it.at(outcome.awaited()?).is(Kind::UndecidedOp),
            Awaited::Superblock if is_new_primary && replica.leads() => {
                it.at(replica.log().head()).is(Kind::PersistingLog)
            }
            Awaited::Superblock if is_new_primary => it.is(Kind::PersistingView),
            Awaited::Superblock | Awaited::Primary(AbdicationCause::DelayedRebuild) => {
                it.is(Kind::Superblock)
            }
            Awaited::Primary(AbdicationCause::MissingAcks { op, have, need }) => it
                .at(op)
                .share(have.len(), need)
                .is(if replica.is_sealed() {
                    Kind::Sealed
                } else {
                    Kind::Acks
                }),
            Awaited::Primary(AbdicationCause::FullWal) => it.is(Kind::FullWal),
            Awaited::Primary(AbdicationCause::TooFewForHandover { have, need }) => {
                it.share(have.len(), need).is(Kind::Backups)
            }
            Awaited::Rebuild => it.is(Kind::Rebuild),
            Awaited::CurrentView => it.is(Kind::CurrentView),
            Awaited::StartView => it.is(Kind::StartView),
            Awaited::Snapshot => it.is(Kind::Snapshot),
            Awaited::Checkpoint => it.is(Kind::Checkpoint),
            Awaited::Entry(op) => it.at(op).is(Kind::Entry),
            Awaited::Execution(op) => it.at(op).is(Kind::Execution),
            Awaited::Fsync(op) => it.at(op).is(Kind::Fsync),
            Awaited::Commit(op) => it.at(op).is(Kind::Commit),
        })
    }
}

/// What a replica is waiting for and why it is silent, for `vsr-node status`. `None` if it is serving or following without
/// a gap.
#[must_use]
pub fn replica_blocker(replica: &Replica) -> Option<String> {
    Blocker::all_of(replica)
        .filter(|it| !it.is_routine() || replica.has_abdicated())
        .map(|it| it.text())
        .reduce(|text, next| text + " " + &next)
}

impl Evidence {
    fn of(replica: &Replica) -> Self {
        Self {
            primary: replica.view().primary(replica.config().replica_count),
            view: replica.view(),
            who: ReplicaSet::one(replica.config().replica),
            ..Self::default()
        }
    }

    pub(super) fn is(self, kind: Kind) -> Blocker {
        Blocker {
            kind,
            evidence: self,
        }
    }
}
