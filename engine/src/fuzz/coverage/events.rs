//! Maps each protocol event to a named coverage point. The table expands to one `match` without a
//! wildcard, so a new event or reason does not compile until it has a row.

use vsr::events::host::{Allocation, HostEvent as H};
use vsr::events::protocol::ProtocolEvent as E;
use vsr::events::reason::{
    AbdicationCause, AckDurability, EnterCause, Ignored, LeaveCause, MergeOutcome, RequestDropped,
    TransferCause, TransferEnd,
};
use vsr::events::snapshot::SnapshotEvent as S;
use vsr::kind::MessageKind::DoViewChange;
use vsr::message::{Rejection, Vote};
use vsr::timeout::Timer;

macro_rules! decisions {
    ($($name:literal => $event:pat $(if $guard:expr)?,)+ else $($excluded:pat,)+) => {
        pub(super) const NAMES: &[&str] = &[$($name),+];

        /// Returns the index in [`NAMES`] of the first row that matches an event.
        pub(super) fn classify(event: &E) -> Option<usize> {
            match event {
                $($event $(if $guard)? => Some(const { position($name) }),)+
                $($excluded => None,)+
            }
        }
    };
}

const fn position(name: &str) -> usize {
    let mut index = 0;
    while !NAMES[index].eq_ignore_ascii_case(name) {
        index += 1;
    }
    index
}

decisions! {
    "request.prepared" => E::Prepared { .. },
    "request.reply-repeated" => E::ReplyRepeated { .. },
    "request-dropped.not-primary" => E::RequestDropped { reason: RequestDropped::NotPrimary { .. }, .. },
    "request-queued.pipeline-full" => E::RequestQueued { reason: RequestDropped::PipelineFull { .. }, .. },
    "request-queued.sealed" => E::RequestQueued { reason: RequestDropped::Sealed { .. }, .. },
    "request-queued.wal-full" => E::RequestQueued { .. },
    "request-dropped.pipeline-full" => E::RequestDropped { reason: RequestDropped::PipelineFull { .. }, .. },
    "request-dropped.wal-full" => E::RequestDropped { reason: RequestDropped::JournalFull { .. }, .. },
    "request-dropped.sealed" => E::RequestDropped { reason: RequestDropped::Sealed { .. }, .. },
    "request-dropped.in-flight" => E::RequestDropped { reason: RequestDropped::InFlight { .. }, .. },
    "request-rejected.no-session" => E::RequestRejected { rejection: Rejection::NoSession, .. },
    "request-rejected.session-too-old" => E::RequestRejected { rejection: Rejection::SessionTooOld, .. },
    "request-rejected.request-too-old" => E::RequestRejected { rejection: Rejection::RequestTooOld, .. },
    "request-rejected.number-reused" => E::RequestRejected { rejection: Rejection::NumberReused, .. },
    "request-rejected.not-logged-in" => E::RequestRejected { rejection: Rejection::NotLoggedIn, .. },
    "request-rejected.session-of-another-user" => E::RequestRejected { rejection: Rejection::SessionOfAnother, .. },
    "session.opened" => E::SessionOpened { .. },
    "session.evicted" => E::SessionEvicted { .. },
    "login.accepted" => E::LoginJudged(login) if login.answer.is_ok(),
    "login.refused" => E::LoginJudged(_),

    "prepare.appended" => E::Appended { .. },
    "prepare.filled-gap" => E::Filled { repair: false, .. },
    "prepare.resent" => E::TimerFired { timer: Timer::PrepareResend, .. },
    "wal.synced" => E::Journaled { .. },
    "wal.slot-rewritten" => E::WrittenAgain { .. },
    "superblock.synced" => E::SuperblockDurable { .. },
    "ack.from-disk" => E::Acked { backing: AckDurability::Disk, .. },
    "ack.from-checkpoint" => E::Acked { backing: AckDurability::Checkpoint, .. },
    "ack.from-memory" => E::Acked { backing: AckDurability::Memory, .. },
    "ack.withheld" => E::State(S::AckWithheld { .. }),
    "ack.counted" => E::AckCounted { .. },
    "commit.advanced" => E::CommitAdvanced { .. },
    "commit.executed" => E::Executed { effect: true, .. },
    "commit.executed-as-no-op" => E::Executed { effect: false, .. },
    "primary.heartbeat" => E::TimerFired { timer: Timer::Heartbeat, .. },
    "primary.abdicated" => E::Abdicated { .. },
    "primary.forfeited" => E::Forfeited { .. },

    "vote.primary-silent" => E::LeaveVoted { cause: LeaveCause::PrimarySilent { .. }, .. },
    "vote.view-change-too-long" => E::LeaveVoted { cause: LeaveCause::ViewChangeTooLong { .. }, .. },
    "vote.primary-restarted" => E::LeaveVoted { cause: LeaveCause::PrimaryRestarted, .. },
    "vote.nothing-commits" => E::LeaveVoted { cause: LeaveCause::NothingCommits { .. }, .. },
    "vote.probes-unanswered" => E::LeaveVoted { cause: LeaveCause::ProbesUnanswered { .. }, .. },
    "vote.primary-behind" => E::LeaveVoted { cause: LeaveCause::PrimaryBehind { .. }, .. },
    "vote.client-unserved" => E::LeaveVoted { cause: LeaveCause::ClientUnserved { .. }, .. },
    "vote.withdrawn" => E::VoteWithdrawn { .. },
    "vote.counted" => E::LeaveCounted { .. },
    "vote.void-after-wipe" => E::VoteVoid { .. },
    "view-change.on-quorum" => E::ViewEntered { cause: EnterCause::Votes { .. }, .. },
    "view-change.on-newer-do-view-change" => E::ViewEntered { cause: EnterCause::Pulled { kind: DoViewChange, .. }, .. },
    "view-change.on-newer-vote" => E::ViewEntered { cause: EnterCause::Pulled { .. }, .. },
    "view-change.on-forfeit" => E::ViewEntered { cause: EnterCause::Forfeit, .. },
    "merge.awaiting-votes" => E::Merged { outcome: MergeOutcome::AwaitingVotes { .. }, .. },
    "merge.awaiting-copy" => E::Merged { outcome: MergeOutcome::AwaitingCopy { .. }, .. },
    "merge.awaiting-rest" => E::Merged { outcome: MergeOutcome::AwaitingRest { .. }, .. },
    "merge.awaiting-trust" => E::Merged { outcome: MergeOutcome::AwaitingTrust { .. }, .. },
    "merge.undecidable" => E::Merged { outcome: MergeOutcome::Undecidable { .. }, .. },
    "merge.chosen" => E::Merged { outcome: MergeOutcome::Chosen { .. }, .. },
    "merge.chosen-at-risk" => E::Merged { outcome: MergeOutcome::ChosenAtRisk { .. }, .. },
    "merge.op-kept-held-by-primary" => E::OpDecided { kept: true, own: Vote::Present, .. },
    "merge.op-kept-nacked-by-primary" => E::OpDecided { kept: true, own: Vote::Nack, .. },
    "merge.op-kept-corrupt-on-primary" => E::OpDecided { kept: true, own: Vote::Abstain, .. },
    "merge.op-truncated-held-by-primary" => E::OpDecided { kept: false, own: Vote::Present, .. },
    "merge.op-truncated" => E::OpDecided { kept: false, .. },
    "view.started" => E::ViewStarted { .. },
    "view.normal-as-primary" => E::BecameNormal { primary: true, .. },
    "view.normal-as-backup" => E::BecameNormal { primary: false, .. },
    "start-view.adopted" => E::LogAdopted { .. },
    "log.entry-dropped" => E::EntryDropped { .. },
    "log.chain-verified" => E::Proven { .. },

    "boot.log-verified" => E::Booted { unproven: 0, .. },
    "boot.log-unverified" => E::Booted { .. },
    "boot.snapshot-corrupt" => E::State(S::StateUnreadable { .. }),
    "boot.wrong-cluster-size" => E::Hosting(H::OtherRoster { .. }),
    "probe.sent" => E::Probed { .. },
    "probe.answered" => E::ProbeAnswered { .. },
    "recovery.nacks-count-again" => E::TrustRegained { .. },
    "rebuild.began" => E::RebuildBegan { .. },
    "rebuild.incarnation-recorded" => E::LifeRecorded { .. },
    "rebuild.target-chosen" => E::RebuildAimed { .. },
    "rebuild.finished" => E::Rebuilt { .. },

    "repair.requested" => E::RepairRequested { .. },
    "repair.served" => E::RepairServed { .. },
    "repair.filled-gap" => E::Filled { repair: true, .. },
    "checkpoint.snapshot-taken" => E::State(S::SnapshotTaken { .. }),
    "checkpoint.snapshot-written" => E::State(S::SnapshotWritten { .. }),
    "checkpoint.durable" => E::State(S::Checkpointed { .. }),
    "transfer.for-overwritten-op" => E::State(S::TransferStarted { cause: TransferCause::Evicted { .. }, .. }),
    "transfer.for-log-beyond-wal" => E::State(S::TransferStarted { cause: TransferCause::LogAhead { .. }, .. }),
    "transfer.for-corrupt-snapshot" => E::State(S::TransferStarted { cause: TransferCause::Unreadable, .. }),
    "transfer.pinned" => E::State(S::TransferPinned { kept: 0, .. }),
    "transfer.chunks-reused" => E::State(S::TransferPinned { .. }),
    "transfer.offered" => E::State(S::TransferServed { count: 0, .. }),
    "transfer.chunks-served" => E::State(S::TransferServed { .. }),
    "transfer.chunk-received" => E::State(S::TransferChunk { .. }),
    "transfer.retried" => E::TimerFired { timer: Timer::StateRetry, .. },
    "transfer.snapshot-gone" => E::State(S::TransferAbandoned { because: TransferEnd::TargetGone, .. }),
    "transfer.snapshot-invalid" => E::State(S::TransferAbandoned { because: TransferEnd::OtherContent, .. }),
    "transfer.unneeded" => E::State(S::TransferAbandoned { because: TransferEnd::Unneeded, .. }),
    "transfer.finished" => E::State(S::TransferFinished { .. }),

    "ignored.older-view" => E::MessageIgnored { reason: Ignored::OlderView { .. }, .. },
    "ignored.newer-view" => E::MessageIgnored { reason: Ignored::NewerView { .. }, .. },
    "ignored.not-from-primary" => E::MessageIgnored { reason: Ignored::NotFromPrimary, .. },
    "ignored.not-primary" => E::MessageIgnored { reason: Ignored::NotPrimary { .. }, .. },
    "ignored.wrong-status" => E::MessageIgnored { reason: Ignored::WrongStatus { .. }, .. },
    "ignored.misaddressed" => E::MessageIgnored { reason: Ignored::Foreign, .. },
    "ignored.other-cluster-size" => E::MessageIgnored { reason: Ignored::OtherRoster { .. }, .. },
    "ignored.gap" => E::MessageIgnored { reason: Ignored::Gap { .. }, .. },
    "ignored.broken-chain" => E::MessageIgnored { reason: Ignored::BrokenChain { .. }, .. },
    "ignored.other-checksum" => E::MessageIgnored { reason: Ignored::OtherIdentity { .. }, .. },
    "ignored.duplicate" => E::MessageIgnored { reason: Ignored::Duplicate { .. }, .. },
    "ignored.stale-ack" => E::MessageIgnored { reason: Ignored::StaleAck { .. }, .. },
    "ignored.nothing-new" => E::MessageIgnored { reason: Ignored::NothingNew { .. }, .. },
    "ignored.other-incarnation" => E::MessageIgnored { reason: Ignored::OtherIncarnation { .. }, .. },
    "ignored.still-recovering" => E::MessageIgnored { reason: Ignored::RecoveringNotPulled, .. },
    "ignored.not-durable-yet" => E::MessageIgnored { reason: Ignored::NotDurableYet, .. },
    "ignored.log-already-chosen" => E::MessageIgnored { reason: Ignored::AlreadyChosen, .. },
    "ignored.nothing-to-serve" => E::MessageIgnored { reason: Ignored::NothingToServe, .. },
    "ignored.wal-full" => E::MessageIgnored { reason: Ignored::JournalFull { .. }, .. },
    "ignored.checkpointed" => E::MessageIgnored { reason: Ignored::Contained { .. }, .. },
    "ignored.snapshot-not-requested" => E::MessageIgnored { reason: Ignored::StateUnasked, .. },
    "ignored.chunk-mismatch" => E::MessageIgnored { reason: Ignored::OtherPart { .. }, .. },
    "ignored.snapshot-gone" => E::MessageIgnored { reason: Ignored::TargetGone, .. },
    "ignored.cannot-vouch" => E::MessageIgnored { reason: Ignored::NoWitness, .. },
    "ignored.rebuild-not-requested" => E::MessageIgnored { reason: Ignored::RebuildUnasked, .. },
    "ignored.rebuild-lacks-quorum" => E::MessageIgnored { reason: Ignored::RebuildUnsure { .. }, .. },

    "group.created" => E::Hosting(H::Created),
    "group.removed" => E::Hosting(H::Removed),
    "group.freed" => E::Hosting(H::Freed),
    "routing.queued" => E::Hosting(H::Parked { .. }),
    "routing.queue-full" => E::Hosting(H::ParkingFull { .. }),
    "routing.channel-full" => E::Hosting(H::Overflow { .. }),
    "routing.group-deleted" => E::Hosting(H::Gone { .. }),
    "disk.fsync-failed" => E::Hosting(H::SyncFailed),
    "disk.read-failed" => E::Hosting(H::ReadFailed),
    "disk.full-for-snapshot" => E::Hosting(H::NoRoom { newcomer: Allocation::Snapshot { .. } }),
    "disk.full-for-group" => E::Hosting(H::NoRoom { newcomer: Allocation::Group }),

    "handover.prepared" => E::HandoverPrepared { .. },
    "handover.entered" => E::ConfigurationEntered { .. },
    "primary.stalled-on-acks" => E::PrimaryStalled { cause: AbdicationCause::MissingAcks { .. }, .. },
    "primary.stalled-on-full-wal" => E::PrimaryStalled { cause: AbdicationCause::FullWal, .. },
    "primary.stalled-on-rebuild" => E::PrimaryStalled { cause: AbdicationCause::DelayedRebuild, .. },
    "primary.stalled-on-handover" => E::PrimaryStalled { cause: AbdicationCause::TooFewForHandover { .. }, .. },
    "primary.step-down-refused" => E::StepDownRefused { .. },
    "view-change.on-step-down" => E::ViewEntered { cause: EnterCause::StepDown, .. },
    "ignored.other-configuration" => E::MessageIgnored { reason: Ignored::OtherConfiguration { .. }, .. },
    "ignored.not-member" => E::MessageIgnored { reason: Ignored::NotMember { .. }, .. },

    else
    // Only a script causes it.
    E::ReadLocally { .. },
    // These events occur only with a disabled rule or a bug.
    E::Mutated { .. },
    E::RuleBroken { .. },
    E::RequestDropped { reason: RequestDropped::NumberMissing, .. },
    E::Acked { backing: AckDurability::Writing | AckDurability::Gap | AckDurability::OtherLog, .. },
    // These timers emit the event of their effect instead.
    E::TimerFired {
        timer: Timer::HeartbeatWait | Timer::ViewChangeWait | Timer::StartViewChangeResend
            | Timer::DoViewChangeResend | Timer::Abdicate | Timer::Probe | Timer::RepairRetry | Timer::Ping, .. },
}
