//! A short clause for each rule that can be disabled, for readers who do not know the protocol.

use vsr::mutation::Mutation;

/// Returns a short lowercase summary of the protocol rule that `mutation` disables.
#[must_use]
pub fn rule_summary(mutation: Mutation) -> &'static str {
    match mutation {
        Mutation::CommitWithoutQuorum => "commit only with a quorum",
        Mutation::SmallViewQuorum => "a view change needs a quorum",
        Mutation::TruncateOnOneNack => "truncate only with a nack quorum",
        Mutation::CountDuplicateAcks => "count each replica’s ack once",
        Mutation::CountStaleAcks => "match acks to their entry and view",
        Mutation::LongestLogWins => "the highest log_view wins, not the longest log",
        Mutation::LastEntryWins => "the highest log_view wins, not the newest entry",
        Mutation::SkipLogMerge => "merge all logs in a view change",
        Mutation::NackCorruptSlot => "never nack a corrupt entry",
        Mutation::NackAboveUncertainHead => "never nack blindly above an uncertain head",
        Mutation::TruncateUndecidedOp => "wait for ops that may be committed",
        Mutation::SkipRebuildAfterWipe => "rebuild a wiped replica before it votes",
        Mutation::AcceptOldViewPrepare => "accept Prepares only from the current primary",
        Mutation::SendDoViewChangeBeforeSync => "persist the view before DoViewChange",
        Mutation::SkipLogViewPersist => "persist log_view before using the log",
        Mutation::AckBeforeSync => "fsync before ack",
        Mutation::AcceptStaleStartView => "ignore a StartView for a previous incarnation",
        Mutation::AdoptOlderView => "ignore a StartView from an older view",
        Mutation::VotesNeverExpire => "view change votes expire",
        Mutation::TruncateOnNewerView => "keep the log until the new one arrives",
        Mutation::ExecuteUnproven => "verify the hash chain before executing",
        Mutation::ExecuteDuplicates => "deduplicate retried requests",
        Mutation::SnapshotWithoutSessions => "checkpoints include client sessions",
        Mutation::ReplyBeforeCommit => "reply only after commit",
        Mutation::ServeLocalReads => "reads go through the log",
        Mutation::SkipRepairChecksum => "verify the checksum of a repaired entry",
        Mutation::ExecutePastGaps => "execute ops without gaps",
        Mutation::ReuseSlotBeforeCheckpoint => "reuse WAL slots only after a checkpoint",
        Mutation::OverwriteAllSuperblockCopies => "write superblock copies in two phases",
        Mutation::IgnoreHeaderMismatch => "cross-check each prepare with its redundant header",
        Mutation::TruncateUnreadableTail => "never truncate an unreadable WAL tail",
        Mutation::NeverWithdrawVote => "withdraw a vote when the primary returns",
        Mutation::NoViewChangeBackoff => "back off the view change timeout",
        Mutation::ViewChangeOnOneVote => "one vote cannot depose a primary",
        Mutation::NeverAbdicates => "a primary that cannot serve is replaced",
        Mutation::RepairFromExecuted => "repair only missing ops",
        Mutation::DiscardEntriesBelowHead => "accept missing entries below the head",
        Mutation::NewerViewIgnored => "request a newer view on seeing it",
        Mutation::UnpinnedSnapshot => "retain a snapshot during state transfer",
        Mutation::NeverForfeitView => "a lagging primary candidate forfeits",
        Mutation::BusyWait => "sleep while waiting for the disk",
        Mutation::BorrowAcrossAwait => "never remove a borrowed partition",
        Mutation::NoInboxWakeup => "wake the shard on message delivery",
        Mutation::UnboundedPipeline => "bound the prepare pipeline",
        Mutation::NewGroupInheritsView => "a late group starts in view zero",
        Mutation::IgnoreNewerDoViewChange => "join the view of a newer DoViewChange",
        Mutation::SkipClusterSizeCheck => "check the cluster configuration",
        Mutation::ParentUnchecked => "check the parent checksum before appending",
        Mutation::CountPreWipeVotes => "discard a DoViewChange from before a wipe",
        Mutation::AckOutOfOrder => "ack in op order",
        Mutation::IgnoreNewerStartViewChange => "join the view of a newer StartViewChange",
        Mutation::CheckpointNotAcked => "ack ops covered by a checkpoint",
        Mutation::NoCorruptSlotRewrite => "rewrite corrupt blocks from memory",
        Mutation::TruncateAtGap => "recover WAL entries after a gap",
        Mutation::NoProbeOnPrimaryTimeout => "probe all replicas when the primary is silent",
        Mutation::NoPrepareRetransmit => "resend unacked Prepares",
        Mutation::RecoveringNeverVotes => "a recovering replica eventually votes",
        Mutation::NackAfterLosingMemory => "never nack after losing in-memory acks",
        Mutation::SkipSessionRecheck => "recheck the session at execution",
        Mutation::NonMonotonicTimestamps => "timestamps always increase",
        Mutation::ServeOnlyExecutedOps => "serve unexecuted entries for repair",
        Mutation::IgnoreStartViewHeaders => "use the log headers in StartView",
        Mutation::DropDelayedSelfAck => "count the primary’s own late write",
        Mutation::AbstainOnMissingBody => "nack entries known only by header",
        Mutation::AcceptRequestsEarly => "a new primary catches up before accepting requests",
        Mutation::RejectRequestNumberGaps => "allow gaps in request numbers",
        Mutation::ReportOnlyExecutedOps => "send unexecuted ops in DoViewChange",
        Mutation::AckFromPageCache => "fsync every WAL append",
        Mutation::TrustPageCacheAtBoot => "fsync at boot before trusting the disk",
        Mutation::AcceptOtherHistory => "refuse data from another history",
        Mutation::WithholdReportedBody => "serve every entry that it reported",
        Mutation::ReuseRequestNumbers => "a new client process uses new request numbers",
        Mutation::PrepareAfterHandover => "no op follows a handover",
        Mutation::EnterBeforeCommit => "the old members commit a handover first",
        Mutation::VoteWithoutSnapshot => "a new member fetches the snapshot before it votes",
        Mutation::CountNonMembers => "only members vote and ack",
        Mutation::KeepQuorumSizes => "quorums follow the number of members",
        Mutation::AckHandoverFromMemory => "a handover is acked from disk",
        Mutation::RebuildWhileSealed => "no rebuild during a handover",
        Mutation::HandoverWithoutIncarnations => "each configuration grants higher incarnations",
        Mutation::SkipReadiness => "a handover waits for the new members",
        Mutation::NoAnnouncement => "new members are offered the snapshot",
        Mutation::ExecuteNothingAtBoot => "execute committed ops at boot",
        Mutation::NoHeartbeatForwarding => "forward heartbeats to a deposed primary",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rule_summaries_are_short_and_unique() {
        let briefs: Vec<_> = Mutation::all().map(rule_summary).collect();
        for (index, &brief) in briefs.iter().enumerate() {
            assert!(brief.split(' ').count() <= 16, "{brief}");
            assert!(brief.starts_with(char::is_lowercase), "{brief}");
            assert!(brief.ends_with(char::is_alphabetic), "{brief}");
            assert!(!briefs[..index].contains(&brief), "{brief}");
        }
    }
}
