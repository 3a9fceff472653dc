//! For each kind of event: the rule that applies, the manual's section and the code. Tests check
//! that every section and every piece of code exists.

use vsr::events::host::HostEvent as Host;
use vsr::events::protocol::{
    AckDurability, EnterCause, Ignored, MergeOutcome, ProtocolEvent as E, SnapshotEvent as Snapshot,
};
use vsr::kind::MessageType;
use vsr::mutation::Mutation;

use super::source::{self, SourceLine};
use crate::oracle::Invariant;
use crate::trace::EventKind;

/// A page of the manual, and a heading on it.
type Section = (&'static str, &'static str);

const DURABLE: Section = ("protocol", "2. Durable state");
const NORMAL: Section = ("protocol", "3. Normal operation");
const VOTING: Section = ("protocol", "4. Starting a view change");
const MERGING: Section = ("protocol", "5. Choosing the new view's log");
const RECOVERY: Section = ("protocol", "6. Crash recovery");
const REPAIR: Section = ("protocol", "7. Repair, checkpoints and state transfer");
const SESSIONS: Section = ("protocol", "8. Client sessions");
const DURABILITY: Section = ("replicated", "Acks from memory");
const CHANGING: Section = ("membership", "How a change works");
const LATE: Section = ("protocol", "9. Late messages");
const TIMEOUTS: Section = ("protocol", "10. Timeouts and limits");
const VERBS: Section = ("scripts", "Verbs");
const SIMULATED: Section = ("faults", "Simulated");
const FAILED_FSYNC: Section = ("faults", "Failed fsync");
const FAILED_READ: Section = ("faults", "Failed read");
const FULL_DISK: Section = ("faults", "Full disk");

#[derive(Clone, Copy)]
pub(super) struct Reference {
    pub(super) section: Section,
    pub(super) source: SourceLine,
    pub(super) rule: Option<&'static str>,
    pub(super) mutation: Option<Mutation>,
}

/// Defines a lookup from rows of pattern, section, source file, code to find there, and rule. A
/// rule is a sentence, or the mutation that disables it. The first matching row applies.
macro_rules! references {
    ($name:ident, $all:ident, $subject:ty {
        $($pattern:pat $(if $guard:expr)? => $section:ident $file:ident $code:literal $($rule:literal)? $([$mutation:ident])?;)+
    }) => {
        static $all: &[Reference] = &[$(Reference {
            section: $section,
            source: source::$file.find($code),
            rule: references!(@option $($rule)?),
            mutation: references!(@option $(Mutation::$mutation)?),
        }),+];

        fn $name(subject: $subject) -> Option<Reference> {
            let rows = [$(matches!(subject, $pattern $(if $guard)?)),+];
            Some($all[rows.iter().position(|&is_match| is_match)?])
        }
    };
    (@option) => { None };
    (@option $value:expr) => { Some($value) };
}

references! { of_decision, DECISIONS, &E {
    E::RequestDropped { .. } => NORMAL NORMAL "fn on_request("
        "Only the primary of a started view prepares a request, and only once. The client retries.";
    E::RequestQueued { .. } => NORMAL QUEUE "Event::RequestQueued"
        "A request waits its turn while the primary's pipeline or WAL is full.";
    E::RequestRejected { .. } => SESSIONS NORMAL "Event::RequestRejected"
        "A request needs an open session and a new request number.";
    E::ReplyRepeated { .. } => SESSIONS NORMAL "Event::ReplyRepeated" [ExecuteDuplicates];
    E::Prepared { .. } => NORMAL NORMAL "Event::Prepared"
        "The primary gives a request the next op, then writes and broadcasts it in parallel.";
    E::HandoverPrepared { .. } => CHANGING NORMAL "Event::HandoverPrepared" [PrepareAfterHandover];
    E::ConfigurationEntered { .. } => CHANGING ENTERING "Event::ConfigurationEntered" [VoteWithoutSnapshot];
    E::ViewEntered { cause: EnterCause::StepDown, .. } => VOTING STEP_DOWN "EnterCause::StepDown"
        "A primary that steps down begins its successor's view change by itself.";
    E::StepDownRefused { .. } => VOTING STEP_DOWN "Event::StepDownRefused"
        "A primary steps down only if a successor can serve.";
    E::Appended { .. } => NORMAL NORMAL "Event::Appended" [ParentUnchecked];
    E::Filled { .. } => REPAIR NORMAL "Event::Filled" [SkipRepairChecksum];
    E::WrittenAgain { .. } => REPAIR REPAIR "Event::WrittenAgain" [NoCorruptSlotRewrite];
    E::Journaled { .. } => DURABLE ACKS "Event::Journaled"
        "The prepare is written and fsynced first, then its redundant header.";
    E::Acked { backing: AckDurability::Memory, .. } => DURABILITY ACKS "Event::Acked"
        "In a replicated group, a replica acks an entry once it is in memory.";
    E::Acked { .. } => DURABLE ACKS "Event::Acked" [AckBeforeSync];
    E::AckCounted { .. } => NORMAL NORMAL "Event::AckCounted" [CountDuplicateAcks];
    E::CommitAdvanced { .. } => NORMAL NORMAL "acks >= self.quorums.replication" [CommitWithoutQuorum];
    E::Executed { effect: false, .. } => SESSIONS COMMIT "Event::Executed" [SkipSessionRecheck];
    E::Executed { .. } => NORMAL COMMIT "Event::Executed" [ExecutePastGaps];
    E::Proven { .. } => MERGING COMMIT "Event::Proven" [ExecuteUnproven];
    E::SessionOpened { .. } => SESSIONS COMMIT "Event::SessionOpened"
        "A client's session numbers rise. Each is normally the op of its registration.";
    E::SessionEvicted { .. } => SESSIONS COMMIT "Event::SessionEvicted"
        "A full session table evicts the session with the oldest last op.";
    E::PrimaryStalled { .. } => NORMAL ABDICATION "Event::PrimaryStalled" [NeverAbdicates];
    E::Abdicated { .. } => NORMAL ABDICATION "Event::Abdicated" [NeverAbdicates];
    E::LeaveVoted { .. } => VOTING VIEW_CHANGE "Event::LeaveVoted" [ViewChangeOnOneVote];
    E::VoteWithdrawn { .. } => VOTING VIEW_CHANGE "Event::VoteWithdrawn" [NeverWithdrawVote];
    E::LeaveCounted { .. } => VOTING VIEW_CHANGE "Event::LeaveCounted" [SmallViewQuorum];
    E::ViewEntered { cause: EnterCause::Pulled { .. }, .. } => VOTING TRANSITIONS "Event::ViewEntered"
        "A StartViewChange or DoViewChange for a higher view moves its receiver to that view.";
    E::ViewEntered { .. } => VOTING TRANSITIONS "Event::ViewEntered" [SmallViewQuorum];
    E::Forfeited { .. } => VOTING FORFEIT "Event::Forfeited" [NeverForfeitView];
    E::Merged { outcome: MergeOutcome::AwaitingVotes { .. }, .. } => MERGING MERGE "if have < quorums.view_change" [SmallViewQuorum];
    E::Merged { outcome: MergeOutcome::Chosen { .. }, .. } => MERGING MERGE "(log.log_view, log.head)" [LongestLogWins];
    E::Merged { outcome: MergeOutcome::AwaitingTrust { .. } | MergeOutcome::ChosenAtRisk { .. }, .. }
        => DURABILITY MERGE "if trusted >= quorums.view_change" [NackAfterLosingMemory];
    E::Merged { .. } => MERGING MERGE "if !has_copy {" [TruncateUndecidedOp];
    E::OpDecided { .. } => MERGING MERGE ">= nack_quorum" [TruncateOnOneNack];
    E::ViewStarted { .. } => MERGING VIEW_CHANGE "Event::ViewStarted" [SkipLogViewPersist];
    E::BecameNormal { primary: true, .. } => MERGING TRANSITIONS "Event::BecameNormal" [AcceptRequestsEarly];
    E::BecameNormal { .. } => MERGING TRANSITIONS "Event::BecameNormal" [SkipLogViewPersist];
    E::LogAdopted { .. } => MERGING START_VIEW "Event::LogAdopted" [IgnoreStartViewHeaders];
    E::EntryDropped { .. } => MERGING VIEW_CHANGE "self.log.install(suffix, head)"
        "A replica discards the entries that conflict with a view's log.";
    E::SuperblockDurable { .. } => DURABLE REPLICA "Event::SuperblockDurable"
        "A replica persists a view before it acts in it.";
    E::Booted { .. } => RECOVERY RECOVERY "Event::Booted" [TruncateUnreadableTail];
    E::Probed { .. } => RECOVERY RECOVERY "fn on_probe_due("
        "A replica that has restarted, or does not hear from its primary, asks for the current view.";
    E::ProbeAnswered { .. } => RECOVERY RECOVERY "Event::ProbeAnswered" [IgnoreStartViewHeaders];
    E::TrustRegained { .. } => DURABILITY REPLICATED "Event::TrustRegained" [NackAfterLosingMemory];
    E::RebuildBegan { .. } => RECOVERY TRANSITIONS "Event::RebuildBegan" [SkipRebuildAfterWipe];
    E::RebuildAimed { .. } => RECOVERY REBUILDING "Event::RebuildAimed" [SkipRebuildAfterWipe];
    E::Rebuilt { .. } => RECOVERY TRANSITIONS "Event::Rebuilt" [SkipRebuildAfterWipe];
    E::LifeRecorded { .. } => RECOVERY REBUILDING "Event::LifeRecorded" [CountPreWipeVotes];
    E::VoteVoid { .. } => RECOVERY REBUILDING "Event::VoteVoid" [CountPreWipeVotes];
    E::RepairRequested { .. } => REPAIR REPAIR "Event::RepairRequested" [RepairFromExecuted];
    E::RepairServed { .. } => REPAIR REPAIR "Event::RepairServed" [ServeOnlyExecutedOps];
    E::State(Snapshot::SnapshotTaken { .. }) => REPAIR CHECKPOINT "Event::SnapshotTaken" [SnapshotWithoutSessions];
    E::State(Snapshot::SnapshotWritten { .. }) => REPAIR CHECKPOINT "Event::SnapshotWritten" [ReuseSlotBeforeCheckpoint];
    E::State(Snapshot::Checkpointed { .. }) => REPAIR CHECKPOINT "Event::Checkpointed" [ReuseSlotBeforeCheckpoint];
    E::State(Snapshot::StateUnreadable { .. }) => REPAIR CHECKPOINT "Event::StateUnreadable";
    E::State(Snapshot::AckWithheld { .. }) => REPAIR ACKS "Event::AckWithheld"
        "An op far beyond the next checkpoint is acked only once that checkpoint is durable.";
    E::State(Snapshot::TransferStarted { .. }) => REPAIR TRANSFER "Event::TransferStarted"
        "A replica fetches a snapshot if its peers have overwritten the ops that it lacks.";
    E::State(Snapshot::TransferPinned { .. }) => REPAIR TRANSFER "Event::TransferPinned" [UnpinnedSnapshot];
    E::State(Snapshot::TransferChunk { .. }) => REPAIR TRANSFER "Event::TransferChunk" [UnpinnedSnapshot];
    E::State(Snapshot::TransferServed { .. }) => REPAIR STATE_SERVER "Event::TransferServed" [UnpinnedSnapshot];
    E::State(Snapshot::TransferAbandoned { .. }) => REPAIR TRANSFER "Event::TransferAbandoned";
    E::State(Snapshot::TransferFinished { .. }) => REPAIR TRANSFER "Event::TransferFinished"
        "The first snapshot to be complete is installed.";
    E::TimerFired { .. } => TIMEOUTS REPLICA "fn on_timer(";
    E::ReadLocally { .. } => VERBS CLIENT_POOL "Event::ReadLocally";
    E::LoginJudged(_) => SIMULATED LOGIN "Event::LoginJudged";
    E::Hosting(Host::Created) => RECOVERY BOOT "Event::Created" [NewGroupInheritsView];
    E::Hosting(Host::OtherRoster { .. }) => RECOVERY BOOT "Event::OtherRoster" [SkipClusterSizeCheck];
    E::Hosting(Host::Removed) => SIMULATED PUMP "Event::Removed" [BorrowAcrossAwait];
    E::Hosting(Host::Freed) => SIMULATED PUMP "Event::Freed";
    E::Hosting(Host::SyncFailed) => FAILED_FSYNC STORAGE "Event::SyncFailed" "A replica never retries a failed fsync.";
    E::Hosting(Host::ReadFailed) => FAILED_READ STORAGE "Event::ReadFailed";
    E::Hosting(Host::NoRoom { .. }) => FULL_DISK STORAGE "Event::NoRoom";
    E::Hosting(_) => SIMULATED PUMP "fn on_frame(";
}}

// Any other refusal is made by the message's handler.
references! { of_refusal, REFUSALS, (MessageType, Ignored) {
    (MessageType::Prepare, Ignored::OlderView { .. }) => LATE GATE "(view < ours)" [AcceptOldViewPrepare];
    (MessageType::PrepareOk, Ignored::OlderView { .. }) => LATE GATE "(view < ours)" [CountStaleAcks];
    (MessageType::StartView, Ignored::OlderView { .. }) => LATE GATE "(view < ours)" [AdoptOlderView];
    (_, Ignored::OlderView { .. }) => LATE GATE "(view < ours)" "A message from an earlier view is stale.";
    (_, Ignored::NewerView { .. }) => LATE GATE "(Ignored::NewerView { .. }, _)" "A replica fetches a newer view's log before it acts in that view.";
    (MessageType::StartView, Ignored::OtherIncarnation { .. }) => LATE GATE "fn for_other_incarnation(" [AcceptStaleStartView];
    (MessageType::Prepare, Ignored::Gap { op, head }) if op <= head => NORMAL NORMAL "Missing => Ignored::Gap"
        "A Prepare cannot fill a gap below the head, because the log has no header to check it against.";
    (MessageType::Prepare, Ignored::Gap { .. }) => NORMAL NORMAL "Ignored::Gap" "A backup appends only the op that follows its head.";
    (MessageType::Prepare, Ignored::BrokenChain { .. }) => NORMAL NORMAL "Ignored::BrokenChain" [ParentUnchecked];
    (_, Ignored::OtherRoster { .. }) => RECOVERY IDENTITY "Ignored::OtherRoster" [SkipClusterSizeCheck];
}}

// A message refers to its handler.
references! { of_message, MESSAGES, MessageType {
    MessageType::Request => NORMAL NORMAL "fn on_request(";
    MessageType::Prepare => NORMAL NORMAL "fn on_prepare(" [AcceptOldViewPrepare];
    MessageType::PrepareOk => NORMAL NORMAL "fn on_prepare_ok(" [CountStaleAcks];
    MessageType::Commit => NORMAL NORMAL "fn on_heartbeat(" "A Commit carries a commit number. The primary broadcasts one as its heartbeat.";
    MessageType::Reply => NORMAL CLIENT "EventKind::Replied" [ReplyBeforeCommit];
    MessageType::Eviction => SESSIONS CLIENT "EventKind::SessionLost";
    MessageType::StartViewChange => VOTING VIEW_CHANGE "fn on_start_view_change(" [SmallViewQuorum];
    MessageType::DoViewChange => MERGING VIEW_CHANGE "fn on_do_view_change(" [SkipLogMerge];
    MessageType::StartView => MERGING START_VIEW "fn on_start_view(" [IgnoreStartViewHeaders];
    MessageType::RequestStartView => RECOVERY RECOVERY "fn on_request_start_view(";
    MessageType::RequestPrepares => REPAIR REPAIR "fn on_request_prepares(" [ServeOnlyExecutedOps];
    MessageType::RepairPrepare => REPAIR REPAIR "fn on_repair_prepare(" [SkipRepairChecksum];
    MessageType::RepairDone => REPAIR REPAIR "fn on_repair_done(";
    MessageType::RequestStateTransfer => REPAIR STATE_SERVER "fn on_request_state_transfer(" [UnpinnedSnapshot];
    MessageType::RequestStateChunk => REPAIR STATE_SERVER "fn on_request_state_chunk(";
    MessageType::StateTransferTarget => REPAIR TRANSFER "fn on_state_target(";
    MessageType::StateChunk => REPAIR TRANSFER "fn on_state_chunk(";
    MessageType::RequestRebuild => RECOVERY REBUILDING "fn on_request_rebuild(" [CountPreWipeVotes];
    MessageType::RebuildAnswer => RECOVERY REBUILDING "fn on_rebuild_answer(" [SkipRebuildAfterWipe];
    MessageType::RebuildOffer => RECOVERY REBUILDING "fn adopt_offer_if_confirmed(" [RebuildWhileSealed];
    MessageType::ClaimIncarnation => RECOVERY CLAIM "fn may_grant(" "A wiped replica claims an incarnation, since it has forgotten which ones it has used.";
    MessageType::ClaimAnswer => RECOVERY CLAIM "fn claim_again_if_refused(" "The primary grants only an incarnation above all that it has recorded.";
    MessageType::CommitSynced => RECOVERY STABLE_COMMIT "fn on_commit_synced(" "A new group opens once a quorum has fsynced the commit that created it.";
    MessageType::Ping => CHANGING PINGS "fn on_ping(" [SkipReadiness];
    MessageType::Pong => CHANGING PINGS "fn on_pong(" "A Pong reports its sender's view, and in a survey its disk and links.";
    MessageType::Login | MessageType::LoginReply => SIMULATED LOGIN "fn on_client";
}}

references! { of_other, OTHERS, &EventKind {
    EventKind::Requested { .. } => SESSIONS CLIENT "EventKind::Requested" "A client resends its request until it gets a reply.";
    EventKind::Replied { .. } => NORMAL CLIENT "EventKind::Replied" [ReplyBeforeCommit];
    EventKind::SessionLost { .. } => SESSIONS CLIENT "EventKind::SessionLost" "An evicted client registers again.";
    EventKind::Crashed { .. } => DURABLE LIFECYCLE "EventKind::Crashed" "Only fsynced writes are certain to survive a crash.";
    EventKind::Stopped { .. } => RECOVERY LIFECYCLE "EventKind::Stopped";
    EventKind::Restarted { .. } => RECOVERY LIFECYCLE "EventKind::Restarted" [AcceptStaleStartView];
}}

static ACTION: Reference = Reference {
    section: VERBS,
    source: source::ACTIONS.find("EventKind::Acted"),
    rule: None,
    mutation: None,
};

/// Defines where each disabled rule takes effect: by default, where a file first names it.
macro_rules! mutation_sites {
    ($($file:ident: $($mutation:ident $($code:literal)?),+;)+) => {
        static MUTATION_SITES: &[(Mutation, SourceLine)] = &[$($((
            Mutation::$mutation,
            source::$file.find([$($code,)? concat!("Mutation::", stringify!($mutation))][0]),
        ),)+)+];
    };
}

mutation_sites! {
    ABDICATION: NeverAbdicates;
    ACKS: AckOutOfOrder, CheckpointNotAcked, DropDelayedSelfAck;
    BOOT: IgnoreHeaderMismatch, TruncateUnreadableTail, NewGroupInheritsView;
    CHECKPOINT: SnapshotWithoutSessions, ReuseSlotBeforeCheckpoint;
    CLIENT: ReuseRequestNumbers;
    DEPLOYMENT: KeepQuorumSizes;
    ENTERING: VoteWithoutSnapshot, NoAnnouncement;
    HANDOVER: EnterBeforeCommit, SkipReadiness;
    CLAIM: HandoverWithoutIncarnations;
    MEMBERS_GATE: CountNonMembers;
    QUEUE: PrepareAfterHandover;
    ACKS: AckHandoverFromMemory;
    SEAL: RebuildWhileSealed;
    COMMIT: ExecuteUnproven, ExecutePastGaps, SkipSessionRecheck;
    FORFEIT: NeverForfeitView;
    START: TrustPageCacheAtBoot;
    GROUP: AckFromPageCache, OverwriteAllSuperblockCopies, BusyWait;
    IDENTITY: SkipClusterSizeCheck;
    MERGE: TruncateOnOneNack ">= nack_quorum", LongestLogWins, LastEntryWins, NackAboveUncertainHead,
        TruncateUndecidedOp;
    NORMAL: CountDuplicateAcks, CountStaleAcks, AckBeforeSync, SkipRepairChecksum, DiscardEntriesBelowHead,
        ParentUnchecked, NoPrepareRetransmit, NonMonotonicTimestamps;
    NORMAL_MUTATIONS: CommitWithoutQuorum, ExecuteDuplicates, ReplyBeforeCommit, ServeLocalReads,
        AcceptRequestsEarly, RejectRequestNumberGaps;
    FORWARDING: NoHeartbeatForwarding;
    GATE: AcceptOldViewPrepare;
    INVENTORY: WithholdReportedBody;
    QUEUE: UnboundedPipeline;
    REPLICATED: AcceptOtherHistory;
    PUMP: NoInboxWakeup, BorrowAcrossAwait;
    REBUILDING: CountPreWipeVotes;
    RECOVERY: ExecuteNothingAtBoot,
        TruncateOnNewerView, NewerViewIgnored, TruncateAtGap, NackAfterLosingMemory;
    REPAIR: RepairFromExecuted, NoCorruptSlotRewrite, ServeOnlyExecutedOps;
    REPLICA: SkipLogViewPersist, VotesNeverExpire, RecoveringNeverVotes;
    START_VIEW: AdoptOlderView, AcceptStaleStartView, IgnoreStartViewHeaders;
    STATE_SERVER: UnpinnedSnapshot;
    TRANSITIONS: SkipRebuildAfterWipe;
    VIEW_CHANGE: SmallViewQuorum, SkipLogMerge, NackCorruptSlot, SendDoViewChangeBeforeSync, NeverWithdrawVote,
        NoViewChangeBackoff, ViewChangeOnOneVote, IgnoreNewerDoViewChange, IgnoreNewerStartViewChange,
        NoProbeOnPrimaryTimeout, AbstainOnMissingBody, ReportOnlyExecutedOps;
}

/// Defines where a rule itself is written, in a function that has no mutation in it.
macro_rules! rule_sites {
    ($($($mutation:ident)|+ => $file:ident $code:literal;)+) => {
        static RULE_SITES: &[(&[Mutation], SourceLine)] =
            &[$((&[$(Mutation::$mutation),+], source::$file.find($code))),+];
    };
}

rule_sites! {
    CommitWithoutQuorum | ReplyBeforeCommit => NORMAL "acks >= self.quorums.replication";
    ServeLocalReads => NORMAL "=> self.prepare_or_queue(";
    ExecuteDuplicates => SESSION_TABLE "request > last";
    AckBeforeSync => ACKS "self.log.is_synced(op) ||";
    AcceptOldViewPrepare => GATE "(view < ours)";
    ReportOnlyExecutedOps => VIEW_CHANGE "self.build_do_view_change(self.log.head(),";
    NackCorruptSlot => VIEW_CHANGE "if self.log.is_damaged(op) => Vote::Abstain";
    AbstainOnMissingBody => VIEW_CHANGE "SlotState::Missing => Vote::Nack";
    LongestLogWins | LastEntryWins => MERGE "(log.log_view, log.head)";
    IgnoreStartViewHeaders => LOG "Self::Held { prepare, .. } => prepare.header.checksum == header.checksum";
    TruncateOnNewerView => RECOVERY "if may_ask {";
    RepairFromExecuted => REPAIR ".find(is_missing)";
    NoInboxWakeup => MAILBOX "fn push_forwarded(";
    BorrowAcrossAwait => HOST "if groups[index].is_held()";
    AckFromPageCache => STORAGE "bus.sync().await";
}

/// Where the rule that `mutation` disables is written, or else a decision that the rule governs.
pub(super) fn rule_source(mutation: Mutation) -> Option<SourceLine> {
    let own = RULE_SITES.iter().find(|site| site.0.contains(&mutation));
    let mut governed = [DECISIONS, REFUSALS, MESSAGES].into_iter().flatten();
    own.map(|site| site.1)
        .or_else(|| Some(governed.find(|it| it.mutation == Some(mutation))?.source))
}

/// A checker's file starts by stating its invariant.
macro_rules! checkers {
    ($($file:literal)+) => {
        /// In order of code.
        static CHECKERS: [SourceLine; Invariant::CHECKED.len()] =
            [$(SourceLine { path: concat!("engine/src/oracle/", $file, ".rs"), line: 1 }),+];

        #[cfg(all(test, not(target_arch = "wasm32")))]
        pub(super) const CHECKER_TEXTS: &[&str] = &[$(include_str!(concat!("../../oracle/", $file, ".rs"))),+];
    };
}

checkers! {
    "safety/assertions" "safety/agreement" "safety/hash_chain" "safety/commit_monotonicity" "safety/durability"
    "safety/exactly_once" "safety/linearizability" "safety/view_monotonicity" "safety/one_log_per_view"
    "safety/equal_state" "safety/no_gaps" "safety/durable_acks" "liveness/convergence" "liveness/repair_progress"
    "liveness/no_lost_wakeup" "safety/bounded_queues" "liveness/availability" "safety/undecidable_ops"
    "safety/storage_consistency" "liveness/stable_primary"
}

pub(super) fn of(event: &EventKind, message: Option<MessageType>) -> Reference {
    let found = match event {
        EventKind::Noted {
            note: E::MessageIgnored { reason, .. },
            ..
        } => message.and_then(|it| of_refusal((it, *reason)).or(of_message(it))),
        _ if message.is_some() => message.and_then(of_message),
        EventKind::Violated(violated) => {
            let mut all = Invariant::CHECKED.into_iter();
            all.find(|it| it.id() == violated.property)
                .map(of_invariant)
        }
        EventKind::Noted { note, .. } => match *note {
            E::Mutated { mutation } => of_mutation(mutation),
            E::RuleBroken { .. } => Some(of_invariant(Invariant::Assertions)),
            _ => of_decision(note),
        },
        other => of_other(other),
    };
    let mut reference = found.unwrap_or(ACTION);
    reference.rule = reference.mutation.map(Mutation::rule).or(reference.rule);
    reference
}

fn of_mutation(mutation: Mutation) -> Option<Reference> {
    let &(_, source) = MUTATION_SITES.iter().find(|site| site.0 == mutation)?;
    Some(Reference {
        section: ("rules", mutation.name()),
        source,
        rule: None,
        mutation: Some(mutation),
    })
}

fn of_invariant(invariant: Invariant) -> Reference {
    Reference {
        section: ("invariants", invariant.id()),
        source: CHECKERS[invariant as usize],
        rule: Some(invariant.meaning()),
        mutation: None,
    }
}

pub(super) fn all() -> Vec<Reference> {
    let rules = Mutation::all().map(|it| of_mutation(it).expect("every rule has a reference"));
    let rules: Vec<Reference> = rules.collect();
    let messages = Vec::from_iter(
        MessageType::TABLE
            .iter()
            .map(|it| of_message(it.0).expect("every message has a reference")),
    );
    let invariants = Invariant::CHECKED.map(of_invariant);
    [
        DECISIONS,
        REFUSALS,
        OTHERS,
        &[ACTION],
        &rules,
        &messages,
        &invariants,
    ]
    .concat()
}
