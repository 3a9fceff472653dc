//! A short clause for each rule that can be disabled, for readers who do not know the protocol.

use crate::vsr::mutation::Mutation;

/// Returns a short lowercase summary of the protocol rule that `mutation` disables.
#[must_use]
pub fn rule_in_brief(mutation: Mutation) -> &'static str {
    match mutation {
        Mutation::CommitAlone => "commit only with a quorum",
        Mutation::SmallViewQuorum => "a view change needs a quorum",
        Mutation::NackByOne => "truncate only with a nack quorum",
        Mutation::AcksAreCounted => "count each replica’s ack once",
        Mutation::StaleAckCounts => "match acks to their entry and view",
        Mutation::LongestLogWins => "the highest log_view wins, not the longest log",
        Mutation::LastEntryWins => "the highest log_view wins, not the newest entry",
        Mutation::OwnLogAlone => "merge all logs in a view change",
        Mutation::RotIsAbsence => "never nack a corrupt entry",
        Mutation::UncertainDenies => "never nack above an uncertain head",
        Mutation::UndecidedIsDropped => "wait for ops that may be committed",
        Mutation::WipedIsEmpty => "rebuild a wiped replica before it votes",
        Mutation::OldPrimaryHeard => "accept Prepares only from the current primary",
        Mutation::LogBeforeView => "persist the view before DoViewChange",
        Mutation::LogViewLate => "persist log_view before using the log",
        Mutation::AckBeforeSync => "fsync before ack",
        Mutation::OldLetterCounts => "ignore a StartView for a previous incarnation",
        Mutation::OlderViewInstalled => "ignore a StartView from an older view",
        Mutation::VotesStay => "view change votes expire",
        Mutation::DropFirst => "keep the log until the new one arrives",
        Mutation::ExecuteUnproven => "verify the hash chain before executing",
        Mutation::ExecuteAgain => "deduplicate retried requests",
        Mutation::StateWithoutSessions => "checkpoints include client sessions",
        Mutation::ReplyAtPrepare => "reply only after commit",
        Mutation::ReadAlone => "reads go through the log",
        Mutation::AnyBodyFills => "verify the checksum of a repaired entry",
        Mutation::SkipHoles => "execute ops without gaps",
        Mutation::SlotsFreeAtCommit => "reuse WAL slots only after a checkpoint",
        Mutation::SuperblockAtOnce => "write superblock copies in two phases",
        Mutation::OneRingIsEnough => "cross-check each prepare with its redundant header",
        Mutation::TornTailIsCut => "never truncate an unreadable WAL tail",
        Mutation::VoteStands => "withdraw a vote when the primary returns",
        Mutation::NoBackOff => "back off the view change timeout",
        Mutation::OneVoteLeaves => "one vote cannot depose a primary",
        Mutation::NeverAbdicates => "a primary that cannot commit abdicates",
        Mutation::RepairFromExecuted => "repair only missing ops",
        Mutation::OldNewsBelowHead => "accept missing entries below the head",
        Mutation::NewerViewIgnored => "request a newer view on seeing it",
        Mutation::FinishLineMoves => "retain a snapshot during state transfer",
        Mutation::TurnTakenBehind => "a lagging primary candidate forfeits",
        Mutation::BusyWait => "sleep while waiting for the disk",
        Mutation::BorrowAcrossAwait => "never remove a borrowed partition",
        Mutation::NoWake => "wake the shard on message delivery",
        Mutation::UnboundedPipeline => "bound the prepare pipeline",
        Mutation::FreshLogIsCurrent => "a late group starts in view zero",
        Mutation::LogDoesNotPull => "join the view of a newer DoViewChange",
        Mutation::AnyRoster => "check the cluster configuration",
        Mutation::ParentUnchecked => "check the parent checksum before appending",
        Mutation::FormerLifeVotes => "discard votes from before a disk wipe",
        Mutation::AckOutOfOrder => "ack in op order",
        Mutation::VoteDoesNotPull => "join the view of a newer StartViewChange",
        Mutation::CheckpointNotAcked => "ack ops covered by a checkpoint",
        Mutation::DamageStays => "rewrite corrupt blocks from memory",
        Mutation::CutAtHole => "recover WAL entries after a gap",
        Mutation::SilenceIsBorne => "probe all replicas when the primary is silent",
        Mutation::SentOnce => "resend unacked Prepares",
        Mutation::RecoveringNeverVotes => "a recovering replica eventually votes",
        Mutation::ForgottenAcksDeny => "never nack after losing in-memory acks",
        Mutation::SessionJudgedOnce => "recheck the session at execution",
        Mutation::ClockAlone => "timestamps always increase",
        Mutation::ServesExecutedAlone => "serve unexecuted entries for repair",
        Mutation::HeadAloneNamed => "send log headers in StartView",
        Mutation::LateWriteForgotten => "count the primary’s own late write",
        Mutation::NameAloneAbstains => "nack entries known only by header",
        Mutation::TakenEarly => "a new primary catches up before accepting requests",
        Mutation::GapsRefused => "allow gaps in request numbers",
        Mutation::ExecutedAloneIsBrought => "send unexecuted ops in DoViewChange",
        Mutation::HeartbeatNotPassedOn => "forward heartbeats to a deposed primary",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rule_summaries_are_short_and_unique() {
        let briefs = Mutation::ALL.map(rule_in_brief);
        for (index, brief) in briefs.into_iter().enumerate() {
            assert!(brief.split(' ').count() <= 16, "{brief}");
            assert!(brief.starts_with(char::is_lowercase), "{brief}");
            assert!(brief.ends_with(char::is_alphabetic), "{brief}");
            assert!(!briefs[..index].contains(&brief), "{brief}");
        }
    }
}
