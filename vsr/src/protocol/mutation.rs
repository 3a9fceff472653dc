//! Mutations: protocol rules that can be disabled one at a time, to test that the invariant
//! checkers catch the resulting bugs and to show why each rule exists. `docs/protocol.md` gives
//! each mutation's code beside its rule. None is active by default.

use serde::Serialize;

use crate::protocol::deployment::Deployment;
use crate::protocol::knobs::Knobs;
use crate::protocol::planted::Planted;
use crate::protocol::quorum::Quorums;
use crate::protocol::written::WrittenRules;

/// Defines [`Mutation`]. Each row has the variant, its number, its permanent code in share URLs,
/// the rule, the behaviour when the rule is disabled, and the invariants that may fail first.
macro_rules! mutations {
    ($($mutation:ident $number:literal $code:literal $rule:literal $instead:literal [$($breaks:literal),+];)+) => {
        /// A deliberate bug that disables one protocol rule.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
        #[cfg_attr(feature = "testing", derive(ts_rs::TS), ts(rename = "MutationId"))]
        #[repr(u8)]
        pub enum Mutation {
            $(#[doc = $instead] #[serde(rename = $code)] $mutation = $number,)+
        }

        impl Mutation {
            /// All mutations, in ascending order of code.
            pub const ALL: &[Self] = &[$(Self::$mutation),+];

            /// The mutation's code in share URLs and scripts, such as `M03`.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$mutation => $code,)+ }
            }

            /// The rule that the mutation disables, in one sentence.
            #[must_use]
            pub fn rule(self) -> &'static str {
                match self { $(Self::$mutation => $rule,)+ }
            }

            /// What a replica does while the rule is disabled.
            #[must_use]
            pub fn behaviour_when_disabled(self) -> &'static str {
                match self { $(Self::$mutation => $instead,)+ }
            }

            /// The codes of the invariants that the mutation may violate first. `I0` is always
            /// possible too, because the mutation may lead to a state that an assertion rejects.
            #[must_use]
            pub fn invariants_at_risk(self) -> &'static [&'static str] {
                match self { $(Self::$mutation => &[$($breaks),+],)+ }
            }
        }
    };
}

mutations! {
    CommitWithoutQuorum 1 "M01"
        "An op commits only when a replication quorum has it."
        "One copy is enough to commit."
        ["I4", "I1"];
    SmallViewQuorum 2 "M02"
        "A view change needs a quorum of votes to leave the old view and a quorum of logs to start the \
         new one."
        "Half of the other replicas are enough, so the quorums need not intersect."
        ["I4", "I8", "I1"];
    TruncateOnOneNack 3 "M03"
        "Truncating an op takes a nack quorum, unless in-memory acks were lost."
        "One nack is enough to truncate."
        ["I4", "I1"];
    CountDuplicateAcks 4 "M04"
        "Each replica's ack of an op counts once."
        "Duplicate acks count toward the quorum."
        ["I4", "I1"];
    CountStaleAcks 5 "M05"
        "An ack counts only for the entry and view it names."
        "A stale ack counts for whichever entry is now at that op."
        ["I4", "I1"];
    LongestLogWins 6 "M06"
        "A view change selects the logs with the highest log_view."
        "The longest log wins."
        ["I4", "I1", "I3"];
    LastEntryWins 7 "M07"
        "A view change selects the logs with the highest log_view."
        "The log whose last entry has the highest view wins, as in Raft."
        ["I1", "I4", "I3"];
    SkipLogMerge 8 "M08"
        "A new primary merges the logs of all DoViewChange messages."
        "The new primary uses only its own log."
        ["I4", "I1", "I3"];
    NackCorruptSlot 9 "M09"
        "A replica must not nack an op whose WAL slot is corrupt."
        "The replica nacks the op as if it had never written it."
        ["I4", "I1", "I17"];
    NackAboveUncertainHead 10 "M10"
        "Above an uncertain head, a replica nacks only slots that it can read."
        "The replica nacks every op above its last readable entry."
        ["I4", "I1", "I17"];
    TruncateUndecidedOp 11 "M11"
        "A view change waits if an op has neither an available body nor a nack quorum."
        "The log is truncated before that op."
        ["I4", "I17", "I1"];
    SkipRebuildAfterWipe 13 "M13"
        "A replica with a wiped disk neither votes nor acks until it is rebuilt."
        "The replica rejoins at once with an empty log."
        ["I4", "I7"];
    AcceptOldViewPrepare 14 "M14"
        "A backup accepts Prepares only from the primary of its current view."
        "The backup also accepts Prepares from older views."
        ["I1", "I4"];
    SendDoViewChangeBeforeSync 15 "M15"
        "A replica persists the new view number before it sends DoViewChange."
        "The replica sends first, so a crash can make it forget the view."
        ["I7", "I4"];
    SkipLogViewPersist 16 "M16"
        "A replica persists log_view before it acts on a new view's log."
        "The log_view is not persisted until the next view change."
        ["I4", "I1"];
    AckBeforeSync 17 "M17"
        "A replica acks an entry only after fsync."
        "The replica acks as soon as the write starts."
        ["I4", "I11"];
    AcceptStaleStartView 18 "M18"
        "A restarted replica ignores a StartView sent to a previous incarnation."
        "The replica trusts the stale StartView to cover everything it acked."
        ["I4", "I11"];
    AdoptOlderView 19 "M19"
        "A replica ignores a StartView from an older view."
        "The replica adopts the older view and its log."
        ["I7", "I4"];
    VotesNeverExpire 20 "M20"
        "A vote for a view change expires."
        "Votes accumulate for as long as the view lasts."
        ["I19"];
    TruncateOnNewerView 21 "M21"
        "A replica that learns of a newer view keeps its log until it has that view's log."
        "The replica truncates to its commit number and enters the view."
        ["I4"];
    ExecuteUnproven 22 "M22"
        "A committed op is executed only after its entry is verified against the hash chain."
        "The replica executes whichever entry it has at that op."
        ["I1", "I2", "I9"];
    ExecuteDuplicates 23 "M23"
        "A duplicate request gets the cached reply and is not executed again."
        "Every retry is executed."
        ["I5"];
    SnapshotWithoutSessions 24 "M24"
        "A checkpoint includes the client sessions."
        "Checkpoints omit the session table."
        ["I9", "I5"];
    ReplyBeforeCommit 25 "M25"
        "The primary replies only after the op commits."
        "The primary replies as soon as the op is prepared."
        ["I4", "I1"];
    ServeLocalReads 26 "M26"
        "Reads go through the log, like writes."
        "The primary serves reads from its local state."
        ["I6"];
    SkipRepairChecksum 27 "M27"
        "Repair accepts an entry only if it has the expected checksum."
        "Repair accepts any entry with the right op number."
        ["I1", "I2"];
    ExecutePastGaps 28 "M28"
        "Ops are executed in order, without gaps."
        "Missing ops are skipped."
        ["I10", "I9"];
    ReuseSlotBeforeCheckpoint 29 "M29"
        "A WAL slot is reused only after a durable checkpoint covers its entry."
        "A slot is reused as soon as its entry is executed."
        ["I11", "I4", "I18"];
    OverwriteAllSuperblockCopies 30 "M30"
        "Half of the superblock copies are fsynced before the other half is overwritten."
        "All four copies are written at once."
        ["I0"];
    IgnoreHeaderMismatch 31 "M31"
        "A replica must not nack based on a WAL slot whose prepare and redundant header disagree."
        "The prepare is trusted as the slot's latest write."
        ["I4", "I11"];
    TruncateUnreadableTail 32 "M32"
        "An unreadable WAL tail may have been acked, unless its header was never written."
        "The entry is treated as a torn write and truncated."
        ["I4"];
    NeverWithdrawVote 34 "M34"
        "A backup withdraws its view change vote when it hears from the primary again."
        "The backup keeps voting."
        ["I19"];
    NoViewChangeBackoff 35 "M35"
        "The view change timeout doubles after each full round of failed views."
        "The timeout never backs off."
        ["I12", "I16"];
    ViewChangeOnOneVote 36 "M36"
        "A single replica's vote cannot start a view change."
        "Any one vote starts a view change."
        ["I19", "I16"];
    NeverAbdicates 37 "M37"
        "A primary that cannot commit abdicates: it stops its heartbeats and votes for a view change. Backups vote against one that serves nobody."
        "The primary keeps sending heartbeats, and backups ignore clients' retries."
        ["I16"];
    RepairFromExecuted 38 "M38"
        "Repair requests the lowest missing ops, regardless of what has been executed."
        "Repair always starts after the last executed op."
        ["I13"];
    DiscardEntriesBelowHead 40 "M40"
        "A replica accepts a missing entry at any position in its log."
        "Entries at or below the head are discarded as duplicates."
        ["I13", "I12"];
    NewerViewIgnored 41 "M41"
        "A replica that gets a message from a newer view requests that view from the sender."
        "A message from a newer view is ignored."
        ["I12"];
    UnpinnedSnapshot 42 "M42"
        "A snapshot is retained until its state transfer completes."
        "Each new snapshot replaces it and restarts the transfer."
        ["I13"];
    NeverForfeitView 44 "M44"
        "A primary candidate that is a checkpoint behind forfeits its view."
        "The lagging candidate tries to start the view anyway."
        ["I4", "I3", "I16"];
    NoInboxWakeup 45 "M45"
        "Putting a frame in an inbox wakes its shard."
        "The shard is not woken."
        ["I14"];
    UnboundedPipeline 46 "M46"
        "The pipeline limits how many ops can wait for a quorum."
        "The primary prepares every request, with no backpressure."
        ["I15"];
    NewGroupInheritsView 47 "M47"
        "A group that a replica creates late starts in view 0, so its empty log outranks no other."
        "The group starts in the metadata group's current view."
        ["I4", "I12"];
    IgnoreNewerDoViewChange 48 "M48"
        "A DoViewChange for a higher view moves its receiver to that view."
        "A DoViewChange for a higher view is ignored."
        ["I16", "I12"];
    SkipClusterSizeCheck 49 "M49"
        "A replica accepts only disks and messages with its own cluster configuration."
        "The replica count is not checked."
        ["I1", "I8", "I4"];
    ParentUnchecked 50 "M50"
        "A backup appends an entry only if its parent checksum matches the head."
        "The backup appends any entry with the next op number."
        ["I1", "I2"];
    CountPreWipeVotes 51 "M51"
        "A DoViewChange from before its sender's disk wipe is discarded."
        "The stale DoViewChange still counts."
        ["I4"];
    AckOutOfOrder 52 "M52"
        "Acks are sent in op order."
        "Each op is acked as soon as it is durable, even if earlier ops are not."
        ["I4"];
    IgnoreNewerStartViewChange 53 "M53"
        "A StartViewChange for a higher view moves its receiver to that view."
        "A StartViewChange for a higher view is ignored."
        ["I16", "I12"];
    CheckpointNotAcked 54 "M54"
        "A replica also acks ops that its checkpoint covers."
        "The replica acks only ops that are still in its WAL."
        ["I19", "I12", "I16"];
    NoCorruptSlotRewrite 55 "M55"
        "A replica that finds a corrupt block rewrites it from memory if it can."
        "The corruption stays until the next restart."
        ["I12", "I13", "I16"];
    TruncateAtGap 56 "M56"
        "WAL recovery keeps the entries after a gap."
        "Recovery truncates the log at the first gap."
        ["I4"];
    NoProbeOnPrimaryTimeout 57 "M57"
        "A backup that stops hearing from its primary asks all replicas for the current view."
        "The backup only waits."
        ["I12"];
    NoPrepareRetransmit 58 "M58"
        "A Prepare is resent until it has a quorum of acks."
        "Each Prepare is sent once."
        ["I19", "I16"];
    RecoveringNeverVotes 60 "M60"
        "A recovering replica whose probes get no reply votes for a view change."
        "The replica probes forever."
        ["I12", "I16"];
    NackAfterLosingMemory 61 "M61"
        "With acks from memory, a restarted replica must not nack until it has the full log of a started \
         view."
        "The replica nacks every op that is not on its disk."
        ["I4"];
    SkipSessionRecheck 62 "M62"
        "A request's session is checked again at execution."
        "Every prepared request takes effect, even after eviction."
        ["I5"];
    NonMonotonicTimestamps 63 "M63"
        "Op timestamps increase, even if the primary's clock is behind."
        "Timestamps come straight from the primary's clock."
        ["I2"];
    ServeOnlyExecutedOps 64 "M64"
        "A replica serves any entry it has for repair, executed or not; the requester verifies it."
        "The replica serves only executed entries."
        ["I13", "I16", "I12"];
    IgnoreStartViewHeaders 65 "M65"
        "A replica adopts the log headers in a StartView."
        "The replica ignores a StartView's headers, and keeps its own entries."
        ["I1", "I2", "I9", "I13"];
    DropDelayedSelfAck 66 "M66"
        "A primary counts its own ack once that op and all earlier ops are durable."
        "The primary checks only when that op's own write completes."
        ["I19", "I16"];
    AbstainOnMissingBody 67 "M67"
        "A replica that only ever had an entry's header nacks it."
        "The replica abstains."
        ["I16", "I12"];
    AcceptRequestsEarly 68 "M68"
        "A new primary accepts requests only after executing all committed ops."
        "The primary accepts requests as soon as the view's log is chosen."
        ["I5"];
    RejectRequestNumberGaps 69 "M69"
        "A client's request numbers must increase but may have gaps."
        "Request numbers must be consecutive."
        ["I16", "I12"];
    NoHeartbeatForwarding 70 "M70"
        "A backup that hears from a deposed primary forwards the new primary's heartbeats to it."
        "Heartbeats are not forwarded."
        ["I12"];
    ReportOnlyExecutedOps 71 "M71"
        "A DoViewChange reports ops up to the head, executed or not."
        "DoViewChange carries only executed ops."
        ["I4", "I3"];
    BusyWait 72 "M72"
        "A task that waits for the disk sleeps until it is woken."
        "A WAL append busy-waits, and exhausts the executor's poll budget."
        ["I0"];
    BorrowAcrossAwait 73 "M73"
        "A deleted topic partition is removed only when no task borrows it."
        "A WAL append holds a borrow across its awaits, and removal does not wait for it."
        ["I0"];
    AckFromPageCache 74 "M74"
        "A WAL append is complete only after its fsync."
        "The WAL is not fsynced, so the replica acks entries that are only in the page cache."
        ["I4", "I11"];
    TrustPageCacheAtBoot 75 "M75"
        "A replica fsyncs at boot, before it trusts what it reads."
        "Recovery treats a killed process's unsynced writes as durable."
        ["I0", "I11", "I4", "I7", "I12"];
    ExecuteNothingAtBoot 76 "M76"
        "A restarted replica executes the ops that its disk shows to be committed."
        "It boots with only its checkpoint's state, and executes nothing until it has verified a view's whole log."
        ["I13"];
    AcceptOtherHistory 77 "M77"
        "In a replicated group, replicas exchange entries and snapshots only within one view."
        "A replica accepts them from older views, whose ops may since have been lost."
        ["I1", "I4", "I7", "I13", "I12", "I16"];
    WithholdReportedBody 78 "M78"
        "A replica serves every entry that its DoViewChange lists, even one that its log has dropped."
        "The replica serves only the entries of its log."
        ["I12", "I16"];
    ReuseRequestNumbers 79 "M79"
        "Processes with the same client id use different request numbers."
        "Every process numbers its requests from 1."
        ["I6", "I5"];
    PrepareAfterHandover 80 "M80"
        "No op follows a handover in its configuration."
        "The old primary keeps preparing requests."
        ["I3", "I4", "I1"];
    EnterBeforeCommit 81 "M81"
        "A handover takes effect only once the old members have committed it."
        "The primary switches to the new members at once."
        ["I3", "I1", "I4"];
    VoteWithoutSnapshot 82 "M82"
        "A new member votes only once it has fsynced the snapshot of the handover."
        "It votes as soon as it hears of the configuration."
        ["I11", "I3", "I4"];
    CountNonMembers 83 "M83"
        "Only members vote and ack."
        "A removed replica keeps voting, and its votes count."
        ["I8", "I3", "I4"];
    KeepQuorumSizes 84 "M84"
        "Quorum sizes follow the number of members."
        "A replica keeps the quorum sizes of the first configuration."
        ["I3", "I4", "I1", "I12", "I16"];
    AckHandoverFromMemory 85 "M85"
        "A handover is acked only once it and every earlier op are fsynced."
        "A replicated group acks it from memory."
        ["I11", "I3"];
    RebuildWhileSealed 86 "M86"
        "A primary whose handover may have committed rebuilds no wiped replica."
        "It rebuilds the replica, which may have voted in the next configuration."
        ["I7", "I4"];
    HandoverWithoutIncarnations 87 "M87"
        "A wiped replica gets an incarnation above those of every earlier configuration."
        "The new members may count a DoViewChange from before a wipe."
        ["I7", "I4"];
    SkipReadiness 88 "M88"
        "A handover waits until the new members can serve."
        "The primary hands over to machines that may be down."
        ["I16"];
    NoAnnouncement 89 "M89"
        "A replica offers its snapshot to machines in an earlier configuration."
        "An added member never learns of its configuration."
        ["I12", "I16"];
}

impl Mutation {
    /// Whether clients follow the rule. Its events still name a replica, as every protocol event does.
    pub fn is_of_clients(self) -> bool {
        self == Self::ReuseRequestNumbers
    }

    /// Iterates over [`Self::ALL`].
    pub fn all() -> impl Iterator<Item = Self> + Clone {
        Self::ALL.iter().copied()
    }

    /// Returns the mutation with this code, such as `M03`.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::all().find(|mutation| mutation.name() == name)
    }

    /// The mutation's index in [`Self::ALL`].
    #[must_use]
    pub fn index(self) -> usize {
        Self::all().take_while(|&other| other < self).count()
    }
}

/// Checks at compile time that the mutation numbers ascend and fit in the bitmask of [`Mutations`].
const _: () = {
    let mut index = 0;
    while index < Mutation::ALL.len() {
        let number = Mutation::ALL[index] as u8;
        assert!(number < 128, "a set has 128 bits");
        assert!(index == 0 || (Mutation::ALL[index - 1] as u8) < number);
        index += 1;
    }
};

/// A set of mutations, that is, of disabled protocol rules.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mutations {
    bits: u128,
}

impl Mutations {
    /// The empty set: the correct protocol.
    pub const NONE: Self = Self { bits: 0 };

    /// Whether the mutation is active, so that its rule is disabled.
    #[must_use]
    #[inline(always)]
    pub fn contains(self, mutation: Mutation) -> bool {
        self.bits & (1 << mutation as u8) != 0
    }

    #[must_use]
    #[inline]
    pub fn is_empty(self) -> bool {
        self.bits == 0
    }

    /// Returns the set with `mutation` added if `on` is true, and removed otherwise.
    #[must_use]
    pub fn with(self, mutation: Mutation, on: bool) -> Self {
        let bit = 1 << mutation as u8;
        let bits = if on {
            self.bits | bit
        } else {
            self.bits & !bit
        };
        Self { bits }
    }

    /// Applies the mutations that shrink a quorum.
    pub fn weaken(self, quorums: Quorums, replica_count: u8) -> Quorums {
        let half_of_the_others = (replica_count - 1) / 2;
        Quorums {
            replication: if self.contains(Mutation::CommitWithoutQuorum) {
                1
            } else {
                quorums.replication
            },
            view_change: if self.contains(Mutation::SmallViewQuorum) {
                half_of_the_others.max(1).min(quorums.view_change)
            } else {
                quorums.view_change
            },
            nack: if self.contains(Mutation::TruncateOnOneNack) {
                1
            } else {
                quorums.nack
            },
        }
    }

    /// Iterates over the mutations in ascending order of code.
    pub fn iter(self) -> impl Iterator<Item = Mutation> {
        let bits = self.bits;
        Mutation::all().filter(move |&mutation| bits & (1 << mutation as u8) != 0)
    }
}

impl FromIterator<Mutation> for Mutations {
    fn from_iter<I: IntoIterator<Item = Mutation>>(mutations: I) -> Self {
        mutations
            .into_iter()
            .fold(Self::NONE, |set, mutation| set.with(mutation, true))
    }
}

/// A replica's protocol settings. Only `knobs` and `mutations` can change while it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    pub knobs: Knobs,
    pub deployment: Deployment,
    /// The disabled rules.
    pub mutations: Mutations,
    /// The expressions that decide in place of built-in rules.
    pub written: WrittenRules,
    pub planted: Planted,
}

/// The correct protocol with these timeouts and limits.
impl From<Knobs> for Rules {
    fn from(knobs: Knobs) -> Self {
        Self {
            knobs,
            ..Self::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mutation_has_a_matching_code_and_descriptions() {
        for (index, mutation) in Mutation::all().enumerate() {
            assert_eq!(mutation.name(), format!("M{:02}", mutation as u8));
            assert_eq!(Mutation::from_name(mutation.name()), Some(mutation));
            assert_eq!(mutation.index(), index);
            assert!(mutation.rule().ends_with('.'), "{}", mutation.rule());
            assert!(
                mutation.behaviour_when_disabled().ends_with('.'),
                "{}",
                mutation.behaviour_when_disabled()
            );
            assert!(!mutation.invariants_at_risk().is_empty());
        }
        assert_eq!(Mutation::from_name("M00"), None);
        assert_eq!(Mutation::from_name("m03"), None);
    }

    #[test]
    fn mutation_set_adds_and_removes_members() {
        let set: Mutations = [Mutation::NackCorruptSlot, Mutation::SmallViewQuorum]
            .into_iter()
            .collect();
        assert!(
            set.iter()
                .eq([Mutation::SmallViewQuorum, Mutation::NackCorruptSlot])
        );
        assert!(!set.contains(Mutation::TruncateOnOneNack));
        let one = set.with(Mutation::NackCorruptSlot, false);
        assert!(one.iter().eq([Mutation::SmallViewQuorum]));
        assert!(one.with(Mutation::SmallViewQuorum, false).is_empty());
    }
}
