//! Paths and names of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::ids::{Checksum, ClientId, Op};
use crate::vsr::entry::{Header, Prepare};
use crate::vsr::events::host::HostEvent;
use crate::vsr::log::{FillError, Log, SlotState};
use crate::vsr::login::LoginRefusal;
use crate::vsr::message::Request;
use crate::vsr::sessions::{Sessions, Verdict};
use crate::vsr::superblock::{Checkpoint, Superblock};
use crate::vsr::sync::repair::RepairRequest;
use crate::vsr::sync::snapshot::{Snapshot, SnapshotManifest};
use crate::vsr::timeout::{Timer, Timers};
use crate::vsr::{Replica, ReplicaConfig};
use std::rc::Rc;

pub use super::events::host as host_note;
pub use super::events::protocol as note;
pub use super::events::reason;
pub use super::events::snapshot as state_note;
pub use super::sync::snapshot;

/// Moved to [`super::view_change::dvc_merge`].
pub mod dvc_merge {
    pub use crate::vsr::view_change::dvc_merge::*;

    /// How the merge picks a log. [`merge`] now takes this from its mutations.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Canonical {
        /// The protocol's rule.
        HighestLogView,
        /// The `LongestLogWins` mutation.
        Longest,
    }
}

#[doc(hidden)]
impl super::mutation::Mutation {
    #[deprecated = "use `behaviour_when_disabled`"]
    pub fn instead(self) -> &'static str {
        self.behaviour_when_disabled()
    }
    #[deprecated = "use `invariants_at_risk`"]
    pub fn oracles(self) -> &'static [&'static str] {
        self.invariants_at_risk()
    }
    pub const M02: Self = Self::SmallViewQuorum;
    pub const M03: Self = Self::TruncateOnOneNack;
    pub const M05: Self = Self::CountStaleAcks;
    pub const M06: Self = Self::LongestLogWins;
    pub const M08: Self = Self::SkipLogMerge;
    pub const M09: Self = Self::NackCorruptSlot;
    pub const M15: Self = Self::SendDoViewChangeBeforeSync;
    pub const M16: Self = Self::SkipLogViewPersist;
    pub const M17: Self = Self::AckBeforeSync;
    pub const M22: Self = Self::ExecuteUnproven;
    pub const M23: Self = Self::ExecuteDuplicates;
    pub const M49: Self = Self::SkipClusterSizeCheck;
    pub const M52: Self = Self::AckOutOfOrder;
    pub const M56: Self = Self::TruncateAtGap;
}

#[doc(hidden)]
impl super::ReplicaSet {
    #[deprecated = "use `union`"]
    #[must_use]
    pub fn and(self, others: Self) -> Self {
        self.union(others)
    }

    #[deprecated = "use `intersection`"]
    #[must_use]
    pub fn within(self, others: Self) -> Self {
        self.intersection(others)
    }

    #[deprecated = "use `len`"]
    #[must_use]
    pub fn count(self) -> u8 {
        self.len()
    }
}

#[doc(hidden)]
impl HostEvent {
    #[deprecated = "use `Created`"]
    pub const Founded: Self = Self::Created;
}

#[doc(hidden)]
impl Sessions {
    #[deprecated = "use `classify`"]
    pub fn judge(&self, request: &Request, executed: Op) -> Verdict {
        self.classify(request, executed)
    }
    #[deprecated = "use `session_owner`"]
    pub fn opened_by(&self, client: ClientId, epoch: Op) -> Option<&[u8]> {
        self.session_owner(client, epoch)
    }
}

#[doc(hidden)]
impl LoginRefusal {
    #[deprecated = "use `index`"]
    pub const fn place(self) -> usize {
        self.index()
    }
}

#[doc(hidden)]
impl Header {
    #[deprecated = "use `with_checksum`"]
    pub fn sealed(self) -> Self {
        self.with_checksum()
    }
    #[deprecated = "use `compute_checksum`"]
    pub fn identity(&self) -> Checksum {
        self.compute_checksum()
    }
}

#[doc(hidden)]
impl Replica {
    #[deprecated = "use `config`"]
    pub fn roster(&self) -> ReplicaConfig {
        self.config()
    }
    #[deprecated = "use `restored_checkpoint`"]
    pub fn restored(&self) -> Op {
        self.restored_checkpoint()
    }
    #[deprecated = "use `do_view_change_senders`"]
    pub fn log_votes(&self) -> crate::vsr::replica_set::ReplicaSet {
        self.do_view_change_senders()
    }
    #[deprecated = "use `accepts_requests`"]
    pub fn takes_requests(&self) -> bool {
        self.accepts_requests()
    }
    #[deprecated = "use `view_change_timeout`"]
    pub fn view_change_wait(&self) -> u32 {
        self.view_change_timeout()
    }
    #[deprecated = "use `rebuilt_head`"]
    pub fn rebuilt(&self) -> Option<Op> {
        self.rebuilt_head()
    }
    #[deprecated = "use `needs_snapshot`"]
    pub fn needs_state(&self) -> bool {
        self.needs_snapshot()
    }
    #[deprecated = "use `pending_repair`"]
    pub fn repair_asked(&self) -> Option<RepairRequest> {
        self.pending_repair()
    }
    #[deprecated = "use `has_checkpoint_state`"]
    pub fn has_state(&self) -> bool {
        self.has_checkpoint_state()
    }
}

#[doc(hidden)]
impl Timers {
    #[deprecated = "use `set_now`"]
    pub fn enter(&mut self, now: u64) {
        self.set_now(now);
    }
    #[deprecated = "use `start_if_stopped`"]
    pub fn ensure(&mut self, timer: Timer, ticks: u32) {
        self.start_if_stopped(timer, ticks);
    }
}

#[doc(hidden)]
impl crate::vsr::mutation::Mutation {
    #[deprecated = "use `index`"]
    pub fn place(self) -> usize {
        self.index()
    }
    #[deprecated = "use `CommitWithoutQuorum`"]
    pub const CommitAlone: Self = Self::CommitWithoutQuorum;
    #[deprecated = "use `TruncateOnOneNack`"]
    pub const NackByOne: Self = Self::TruncateOnOneNack;
    #[deprecated = "use `CountDuplicateAcks`"]
    pub const AcksAreCounted: Self = Self::CountDuplicateAcks;
    #[deprecated = "use `CountStaleAcks`"]
    pub const StaleAckCounts: Self = Self::CountStaleAcks;
    #[deprecated = "use `SkipLogMerge`"]
    pub const OwnLogAlone: Self = Self::SkipLogMerge;
    #[deprecated = "use `NackCorruptSlot`"]
    pub const RotIsAbsence: Self = Self::NackCorruptSlot;
    #[deprecated = "use `NackAboveUncertainHead`"]
    pub const UncertainDenies: Self = Self::NackAboveUncertainHead;
    #[deprecated = "use `TruncateUndecidedOp`"]
    pub const UndecidedIsDropped: Self = Self::TruncateUndecidedOp;
    #[deprecated = "use `SkipRebuildAfterWipe`"]
    pub const WipedIsEmpty: Self = Self::SkipRebuildAfterWipe;
    #[deprecated = "use `AcceptOldViewPrepare`"]
    pub const OldPrimaryHeard: Self = Self::AcceptOldViewPrepare;
    #[deprecated = "use `SendDoViewChangeBeforeSync`"]
    pub const LogBeforeView: Self = Self::SendDoViewChangeBeforeSync;
    #[deprecated = "use `SkipLogViewPersist`"]
    pub const LogViewLate: Self = Self::SkipLogViewPersist;
    #[deprecated = "use `AcceptStaleStartView`"]
    pub const OldLetterCounts: Self = Self::AcceptStaleStartView;
    #[deprecated = "use `AdoptOlderView`"]
    pub const OlderViewInstalled: Self = Self::AdoptOlderView;
    #[deprecated = "use `VotesNeverExpire`"]
    pub const VotesStay: Self = Self::VotesNeverExpire;
    #[deprecated = "use `TruncateOnNewerView`"]
    pub const DropFirst: Self = Self::TruncateOnNewerView;
    #[deprecated = "use `ExecuteDuplicates`"]
    pub const ExecuteAgain: Self = Self::ExecuteDuplicates;
    #[deprecated = "use `SnapshotWithoutSessions`"]
    pub const StateWithoutSessions: Self = Self::SnapshotWithoutSessions;
    #[deprecated = "use `ReplyBeforeCommit`"]
    pub const ReplyAtPrepare: Self = Self::ReplyBeforeCommit;
    #[deprecated = "use `ServeLocalReads`"]
    pub const ReadAlone: Self = Self::ServeLocalReads;
    #[deprecated = "use `SkipRepairChecksum`"]
    pub const AnyBodyFills: Self = Self::SkipRepairChecksum;
    #[deprecated = "use `ExecutePastGaps`"]
    pub const SkipHoles: Self = Self::ExecutePastGaps;
    #[deprecated = "use `ReuseSlotBeforeCheckpoint`"]
    pub const SlotsFreeAtCommit: Self = Self::ReuseSlotBeforeCheckpoint;
    #[deprecated = "use `OverwriteAllSuperblockCopies`"]
    pub const SuperblockAtOnce: Self = Self::OverwriteAllSuperblockCopies;
    #[deprecated = "use `IgnoreHeaderMismatch`"]
    pub const OneRingIsEnough: Self = Self::IgnoreHeaderMismatch;
    #[deprecated = "use `TruncateUnreadableTail`"]
    pub const TornTailIsCut: Self = Self::TruncateUnreadableTail;
    #[deprecated = "use `NeverWithdrawVote`"]
    pub const VoteStands: Self = Self::NeverWithdrawVote;
    #[deprecated = "use `NoViewChangeBackoff`"]
    pub const NoBackOff: Self = Self::NoViewChangeBackoff;
    #[deprecated = "use `ViewChangeOnOneVote`"]
    pub const OneVoteLeaves: Self = Self::ViewChangeOnOneVote;
    #[deprecated = "use `DiscardEntriesBelowHead`"]
    pub const OldNewsBelowHead: Self = Self::DiscardEntriesBelowHead;
    #[deprecated = "use `UnpinnedSnapshot`"]
    pub const FinishLineMoves: Self = Self::UnpinnedSnapshot;
    #[deprecated = "use `NeverForfeitView`"]
    pub const TurnTakenBehind: Self = Self::NeverForfeitView;
    #[deprecated = "use `NoInboxWakeup`"]
    pub const NoWake: Self = Self::NoInboxWakeup;
    #[deprecated = "use `NewGroupInheritsView`"]
    pub const FreshLogIsCurrent: Self = Self::NewGroupInheritsView;
    #[deprecated = "use `IgnoreNewerDoViewChange`"]
    pub const LogDoesNotPull: Self = Self::IgnoreNewerDoViewChange;
    #[deprecated = "use `SkipClusterSizeCheck`"]
    pub const AnyRoster: Self = Self::SkipClusterSizeCheck;
    #[deprecated = "use `CountPreWipeVotes`"]
    pub const FormerLifeVotes: Self = Self::CountPreWipeVotes;
    #[deprecated = "use `IgnoreNewerStartViewChange`"]
    pub const VoteDoesNotPull: Self = Self::IgnoreNewerStartViewChange;
    #[deprecated = "use `NoCorruptSlotRewrite`"]
    pub const DamageStays: Self = Self::NoCorruptSlotRewrite;
    #[deprecated = "use `TruncateAtGap`"]
    pub const CutAtHole: Self = Self::TruncateAtGap;
    #[deprecated = "use `NoProbeOnPrimaryTimeout`"]
    pub const SilenceIsBorne: Self = Self::NoProbeOnPrimaryTimeout;
    #[deprecated = "use `NoPrepareRetransmit`"]
    pub const SentOnce: Self = Self::NoPrepareRetransmit;
    #[deprecated = "use `NackAfterLosingMemory`"]
    pub const ForgottenAcksDeny: Self = Self::NackAfterLosingMemory;
    #[deprecated = "use `SkipSessionRecheck`"]
    pub const SessionJudgedOnce: Self = Self::SkipSessionRecheck;
    #[deprecated = "use `NonMonotonicTimestamps`"]
    pub const ClockAlone: Self = Self::NonMonotonicTimestamps;
    #[deprecated = "use `ServeOnlyExecutedOps`"]
    pub const ServesExecutedAlone: Self = Self::ServeOnlyExecutedOps;
    #[deprecated = "use `IgnoreStartViewHeaders`"]
    pub const HeadAloneNamed: Self = Self::IgnoreStartViewHeaders;
    #[deprecated = "use `DropDelayedSelfAck`"]
    pub const LateWriteForgotten: Self = Self::DropDelayedSelfAck;
    #[deprecated = "use `AbstainOnMissingBody`"]
    pub const NameAloneAbstains: Self = Self::AbstainOnMissingBody;
    #[deprecated = "use `AcceptRequestsEarly`"]
    pub const TakenEarly: Self = Self::AcceptRequestsEarly;
    #[deprecated = "use `RejectRequestNumberGaps`"]
    pub const GapsRefused: Self = Self::RejectRequestNumberGaps;
    #[deprecated = "use `NoHeartbeatForwarding`"]
    pub const HeartbeatNotPassedOn: Self = Self::NoHeartbeatForwarding;
    #[deprecated = "use `ReportOnlyExecutedOps`"]
    pub const ExecutedAloneIsBrought: Self = Self::ReportOnlyExecutedOps;
}

#[doc(hidden)]
impl SlotState {
    #[deprecated = "use `Checkpointed`"]
    pub const Contained: Self = Self::Checkpointed;
}

#[doc(hidden)]
impl FillError {
    #[deprecated = "use `ChecksumMismatch`"]
    pub const OtherIdentity: Self = Self::ChecksumMismatch;
}

#[doc(hidden)]
impl Log {
    #[deprecated = "use `from_checkpoint`"]
    pub fn above(anchor: Rc<Header>) -> Self {
        Self::from_checkpoint(anchor)
    }
    #[deprecated = "use `fill_unchecked`"]
    pub fn fill_with_any(&mut self, prepare: &Rc<Prepare>) -> Result<(), FillError> {
        self.fill_unchecked(prepare)
    }
    #[deprecated = "use `take_proven_disputed`"]
    pub fn take_settled(&mut self) -> Vec<Rc<Prepare>> {
        self.take_proven_disputed()
    }
    #[deprecated = "use `insert_recovered`"]
    pub fn rejoin(&mut self, prepare: Rc<Prepare>) {
        self.insert_recovered(prepare);
    }
    #[deprecated = "use `insert_header`"]
    pub fn learn(&mut self, header: &Rc<Header>) {
        self.insert_header(header);
    }
    #[deprecated = "use `track_in_wal`"]
    pub fn remember(&mut self, header: &Header) {
        self.track_in_wal(header);
    }
    #[deprecated = "use `held_checksum`"]
    pub fn held(&self, op: Op) -> Option<Checksum> {
        self.held_checksum(op)
    }
    #[deprecated = "use `tracked_in_wal`"]
    pub fn remembered(&self) -> usize {
        self.tracked_in_wal()
    }
}

#[doc(hidden)]
impl Superblock {
    #[deprecated = "use `config`"]
    pub fn roster(&self) -> ReplicaConfig {
        self.config()
    }
    #[deprecated = "use `matches_config`"]
    pub fn is_for(&self, roster: ReplicaConfig) -> bool {
        self.matches_config(roster)
    }
}

#[doc(hidden)]
impl Snapshot {
    #[deprecated = "use `matches_checkpoint`"]
    pub fn is_that_of(&self, checkpoint: &Checkpoint) -> bool {
        self.matches_checkpoint(checkpoint)
    }
    #[deprecated = "use `manifest`"]
    pub fn target(&self, chunk_bytes: u32) -> SnapshotManifest {
        self.manifest(chunk_bytes)
    }
}
