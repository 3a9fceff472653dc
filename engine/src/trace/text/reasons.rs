//! Event text for a replica's decisions and their reasons.

use vsr::ReplicaSet;
use vsr::events::protocol::{
    AbdicationCause, AckDurability, EnterCause, Ignored, LeaveCause, MergeOutcome, ProtocolEvent,
    RequestDropped,
};
use vsr::ids::{Incarnation, Op, ReplicaId, View};
use vsr::io::Status;
use vsr::message::{Operation, Prepare, Vote};
use vsr::quorum::Quorums;

use super::checkpoint;
use super::host;
use super::labels::{self, count, ops};
use super::login;

/// Describes a protocol event, as a phrase whose subject is the replica.
pub(in crate::trace) fn describe(
    replica: ReplicaId,
    event: &ProtocolEvent,
    replica_count: u8,
    quorums: Quorums,
) -> String {
    match event {
        ProtocolEvent::MessageIgnored { kind, from, reason } => ignored(kind.name(), *from, reason),
        ProtocolEvent::RequestDropped {
            client,
            request,
            reason,
        } => format!(
            "dropped {} from C{client}: {}",
            labels::request(*request),
            drop_reason(reason)
        ),
        ProtocolEvent::RequestQueued {
            client,
            request,
            ahead,
            reason,
        } => format!(
            "queued {} from C{client} in place {}: {}",
            labels::request(*request),
            ahead + 1,
            drop_reason(reason)
        ),
        ProtocolEvent::RequestRejected {
            client,
            request,
            rejection,
        } => format!(
            "rejected {} from C{client}: {}",
            labels::request(*request),
            labels::rejection(*rejection)
        ),
        ProtocolEvent::ReplyRepeated {
            client,
            request,
            op,
        } => format!(
            "resent C{client} the cached reply to {}, already executed as op {op}",
            labels::request(*request)
        ),
        ProtocolEvent::Prepared { op, client, .. } => {
            format!("prepared C{client}'s request as op {op}")
        }
        ProtocolEvent::HandoverPrepared { op, first, .. } => {
            format!(
                "prepared op {op}, {}: no op follows it in this configuration",
                labels::handover(*first)
            )
        }
        ProtocolEvent::ConfigurationEntered { view, op, .. } => {
            let (number, members) = (view.configuration(), view.members(replica_count));
            match members.contains(replica) {
                true => format!(
                    "entered configuration {number} ({members}) with the state at op {op}, and began a view change to view {}",
                    view.count()
                ),
                false => {
                    format!("became a spare: the members of configuration {number} are {members}")
                }
            }
        }
        ProtocolEvent::Appended { op, .. } => format!("appended op {op} to its log"),
        ProtocolEvent::Filled { op, repair, .. } => {
            let by = if *repair { "repair" } else { "a Prepare" };
            format!("filled in op {op} through {by}")
        }
        ProtocolEvent::Journaled { op, .. } => format!("wrote op {op} to its WAL and fsynced it"),
        ProtocolEvent::Acked {
            op, to, backing, ..
        } => format!(
            "acked op {op} to R{to}: {}",
            describe_ack_durability(*backing)
        ),
        ProtocolEvent::AckCounted {
            op,
            from,
            have,
            need,
        } => {
            let whose = if *from == replica {
                "its own".to_string()
            } else {
                format!("R{from}'s")
            };
            format!("counted {whose} ack for op {op}: {have} of {need}")
        }
        ProtocolEvent::Executed {
            prepare, effect, ..
        } => describe_execution(prepare, *effect),
        ProtocolEvent::CommitAdvanced { commit_max } => format!("committed op {commit_max}"),
        ProtocolEvent::SessionOpened { client, session } => {
            format!("opened session {session} for C{client}")
        }
        ProtocolEvent::SessionEvicted { client, session } => {
            format!(
                "evicted C{client}'s session {session}: the table is full and it was the least recently used"
            )
        }
        ProtocolEvent::LeaveVoted { view, cause } => format!(
            "voted to leave view {view}: {}",
            leave_cause(*view, *cause, replica_count)
        ),
        ProtocolEvent::VoteWithdrawn { view } => format!(
            "withdrew its vote to leave view {view}: it heard from R{} again",
            view.primary(replica_count)
        ),
        ProtocolEvent::LeaveCounted {
            view,
            from,
            have,
            need,
        } => format!("counted R{from}'s vote to leave view {view}: {have} of {need}"),
        ProtocolEvent::ViewEntered { from, view, cause } => {
            let cause = enter_cause(*cause, quorums.view_change);
            format!("began a view change from view {from} to view {view}: {cause}")
        }
        ProtocolEvent::Merged { view, outcome } => {
            describe_merge(*view, *outcome, quorums.view_change)
        }
        ProtocolEvent::OpDecided {
            op,
            kept,
            copies,
            nacks,
            own,
        } => {
            let is_proof = *nacks >= quorums.nack;
            describe_op_decision(*op, (*kept, is_proof), (*copies, *nacks), *own)
        }
        ProtocolEvent::ViewStarted {
            view,
            head,
            commit_max,
            ..
        } => format!(
            "started view {view} ({}): head op {head}, committed up to op {commit_max}",
            whose_turn(*view, replica_count)
        ),
        ProtocolEvent::BecameNormal {
            view,
            head,
            primary: true,
        } => format!(
            "became primary of view {view} ({}): head op {head}",
            whose_turn(*view, replica_count)
        ),
        ProtocolEvent::BecameNormal {
            view,
            head,
            primary: false,
        } => format!(
            "became a backup of R{} in view {view}: head op {head}",
            view.primary(replica_count)
        ),
        ProtocolEvent::LogAdopted {
            view,
            head_before,
            head,
        } => format!(
            "adopted R{}'s log for view {view}: head op {head}, previously op {head_before}",
            view.primary(replica_count)
        ),
        ProtocolEvent::EntryDropped { op, view, .. } => {
            format!("truncated op {op} from view {view}: that entry is not in the new log")
        }
        ProtocolEvent::StepDownRefused { obstacle, .. } => {
            format!("did not step down, because a successor needed {obstacle}")
        }
        ProtocolEvent::PrimaryStalled { cause, .. } => abdication_cause(*cause),
        ProtocolEvent::Abdicated { view, .. } => {
            format!("abdicated in view {view} and stopped sending heartbeats")
        }
        ProtocolEvent::Proven { from } => {
            format!("verified the hash chain from its head down to op {from}")
        }
        ProtocolEvent::Probed { view, attempts } => match attempts {
            0 => format!("probed for the current view (last known: view {view})"),
            unanswered => format!(
                "probed for the current view (last known: view {view}; {} unanswered)",
                count(u64::from(*unanswered), "probe")
            ),
        },
        ProtocolEvent::ProbeAnswered { to, head } => {
            format!("sent R{to} the current view: head op {head}")
        }
        ProtocolEvent::RepairRequested { to, from, through } => {
            format!("requested repair from R{to} for {}", ops(*from, *through))
        }
        ProtocolEvent::WrittenAgain { op } => {
            format!("rewrote op {op}: its copy on disk was unreadable")
        }
        ProtocolEvent::RepairServed {
            to,
            from,
            through,
            held,
        } => format!(
            "served R{to}'s repair request for {}: {held} found",
            ops(*from, *through)
        ),
        ProtocolEvent::SuperblockDurable {
            view,
            log_view,
            commit_max,
            head,
        } => format!(
            "persisted its superblock: view {view}, log_view {log_view}, head op {head}, committed up to \
             op {commit_max}"
        ),
        ProtocolEvent::Booted {
            incarnation,
            view,
            log_view,
            head,
            unproven,
        } => {
            let found = match unproven {
                0 => String::new(),
                1 => "; 1 more entry is unverified".to_string(),
                more => format!("; {more} more entries are unverified"),
            };
            format!(
                "recovered from disk as incarnation {incarnation}: view {view}, log_view {log_view}, head \
                 op {head}{found}"
            )
        }
        ProtocolEvent::RebuildBegan { incarnation } => format!(
            "started with a wiped disk and proposes incarnation {incarnation}: it cannot vote or ack until it is \
             rebuilt"
        ),
        ProtocolEvent::LifeRecorded { of, incarnation } => format!(
            "recorded incarnation {incarnation} of R{of}, whose disk was wiped: its earlier votes are \
             invalid"
        ),
        ProtocolEvent::VoteVoid { of, voted, counts } => format!(
            "discarded the DoViewChange from R{of}'s incarnation {voted}: its disk was wiped before \
             incarnation {counts}"
        ),
        ProtocolEvent::RebuildAimed { view, head } => {
            format!("must rebuild up to op {head}, the head of view {view}")
        }
        ProtocolEvent::Rebuilt { view, head } => format!(
            "finished rebuilding view {view} up to op {head}: it acks again, and can vote once its \
             superblock is fsynced"
        ),
        ProtocolEvent::State(event) => checkpoint::describe(event),
        ProtocolEvent::Forfeited {
            view,
            ours,
            theirs,
            by,
        } => format!(
            "forfeited view {view}: R{by} has a checkpoint at op {theirs}, and its own log ends at op {ours}"
        ),
        ProtocolEvent::TrustRegained { head } => {
            format!("has the full log of a started view up to op {head} and can nack again")
        }
        ProtocolEvent::TimerFired { timer, .. } => labels::timer(*timer).to_string(),
        ProtocolEvent::RuleBroken { rule, op } => match op.0 {
            0 => format!("halted on a failed assertion: {rule}"),
            op => format!("halted on a failed assertion at op {op}: {rule}"),
        },
        ProtocolEvent::Hosting(event) => host::describe(*event),
        ProtocolEvent::ReadLocally {
            client,
            executed,
            result,
        } => {
            let read = labels::messages_read(result).unwrap_or_else(|| "nothing".into());
            format!("served C{client} a local read of its state at op {executed}: {read}")
        }
        ProtocolEvent::LoginJudged(judged) => login::describe(judged),
        ProtocolEvent::Mutated { mutation } => format!(
            "skipped disabled rule {}: {}",
            mutation.name(),
            mutation.behaviour_when_disabled().trim_end_matches('.')
        ),
    }
}

/// Describes how durable an op was when acked. A disabled rule can make that less than required.
fn describe_ack_durability(backing: AckDurability) -> &'static str {
    match backing {
        AckDurability::Disk => "it is durable, and every earlier op is recorded on disk",
        AckDurability::Checkpoint => "a durable checkpoint covers it",
        AckDurability::Memory => "it is in memory, and this group does not wait for fsync",
        AckDurability::Writing => "the write has started but is not durable yet",
        AckDurability::Gap => "it is durable, but an earlier op is not",
        AckDurability::OtherLog => "it is durable, but this view's log_view is not",
    }
}

pub(super) fn ignored(message: &str, from: Option<ReplicaId>, reason: &Ignored) -> String {
    format!(
        "ignored {} {message}: {}",
        sender(from),
        ignore_reason(reason)
    )
}

/// Such as `R1's`.
pub(in crate::trace) fn sender(from: Option<ReplicaId>) -> String {
    from.map_or("a client's".to_string(), |from| format!("R{from}'s"))
}

fn ignore_reason(reason: &Ignored) -> String {
    match reason {
        Ignored::OlderView { view, ours } => {
            format!("view {view} is older than the local view {ours}")
        }
        Ignored::NewerView { view, ours } => {
            format!(
                "view {view} is newer than the local view {ours}, so its log must be fetched first"
            )
        }
        Ignored::NotFromPrimary => "the sender is not the primary of that view".to_string(),
        Ignored::NotPrimary { primary } => {
            format!("only the primary, R{primary}, handles it")
        }
        Ignored::WrongStatus { status } => labels::status(*status).to_string(),
        Ignored::OtherConfiguration { theirs, ours } => format!(
            "the sender is in configuration {theirs}, and this replica in configuration {ours}"
        ),
        Ignored::NotMember { spare } => format!("R{spare} is a spare"),
        Ignored::Foreign => "it belongs to another cluster or group".to_string(),
        Ignored::OtherRoster { theirs, ours } => format!(
            "the sender's cluster size is {theirs}, not {ours}, so their quorums might not intersect"
        ),
        Ignored::Gap { op, head } if op <= head => {
            format!("op {op} is in a gap of the log, with no header to check it against")
        }
        Ignored::Gap { op, head } => {
            format!("op {op} does not directly follow the head, op {head}")
        }
        Ignored::BrokenChain { op } => {
            format!("op {op} has the wrong parent checksum")
        }
        Ignored::OtherIdentity { op } => format!("a different entry is expected at op {op}"),
        Ignored::Duplicate { op } => format!("op {op} is already in the log"),
        Ignored::StaleAck { op } => format!("op {op} is not waiting for that ack"),
        Ignored::NothingNew { head, ours } => {
            format!("it ends at op {head}, and the local log of that view reaches op {ours}")
        }
        Ignored::OtherIncarnation {
            answers: Incarnation(0),
            ours,
        } => format!("it is not a reply to a probe from this incarnation ({ours})"),
        Ignored::OtherIncarnation { answers, ours } => {
            format!("it belongs to incarnation {answers}, and the current one is {ours}")
        }
        Ignored::RecoveringNotPulled => {
            "a recovering replica cannot be pulled into a view change".to_string()
        }
        Ignored::NotDurableYet => "the state needed to handle it is not durable yet".to_string(),
        Ignored::AlreadyChosen => "this view's log is already chosen".to_string(),
        Ignored::NothingToServe => "none of the requested data is available".to_string(),
        Ignored::JournalFull { slots } => {
            format!("all {slots} WAL slots are in use until the next checkpoint")
        }
        Ignored::Contained { op, checkpoint } => {
            format!("op {op} is already covered by the checkpoint at op {checkpoint}")
        }
        Ignored::StateUnasked => "that snapshot was not requested or is already here".to_string(),
        Ignored::OtherPart { index } => {
            format!("chunk {index} does not match the offered snapshot")
        }
        Ignored::TargetGone => "that snapshot is no longer available".to_string(),
        Ignored::NoWitness => "this replica cannot vouch for the group's current state".to_string(),
        Ignored::RebuildUnasked => "it matches no pending rebuild request".to_string(),
        Ignored::RebuildUnsure { have, need } => format!(
            "rebuilding has {have} of {need} replies, which must include a primary and none from a later view"
        ),
    }
}

pub(crate) fn drop_reason(reason: &RequestDropped) -> String {
    match reason {
        RequestDropped::NotPrimary { primary, status } => match status {
            Status::Normal => format!("the primary is R{primary}"),
            Status::ViewChange => format!("the next primary, R{primary}, has not started its view"),
            Status::Recovering | Status::RecoveringHead | Status::Rebuilding => {
                labels::status(*status).to_string()
            }
        },
        RequestDropped::PipelineFull { waiting } => {
            format!(
                "the pipeline is full, {} for a quorum",
                ops_waiting(*waiting)
            )
        }
        RequestDropped::JournalFull { slots } => {
            format!("all {slots} WAL slots are in use until the next checkpoint")
        }
        RequestDropped::InFlight { op } => {
            format!("it is already prepared as op {op} and waiting for a quorum")
        }
        RequestDropped::Sealed { op } => {
            format!("op {op} is a handover, so only the next configuration can serve it")
        }
        RequestDropped::NumberMissing => {
            "a request with a lower number has never been executed".to_string()
        }
    }
}

fn ops_waiting(waiting: u32) -> String {
    let verb = if waiting == 1 { "is" } else { "are" };
    format!("{} {verb} waiting", count(u64::from(waiting), "op"))
}

fn describe_execution(prepare: &Prepare, effect: bool) -> String {
    let header = &prepare.header;
    let what = match header.operation {
        Operation::Root => "the root entry".to_string(),
        Operation::Reconfigure => labels::handover(header.view_after()),
        Operation::Register => format!("C{}'s session registration", header.client),
        Operation::Machine => format!("request #{} from C{}", header.request, header.client),
    };
    if effect {
        let time = labels::time_of_day(header.timestamp_micros);
        format!("executed op {}: {what}, timestamp {time}", header.op)
    } else if header.operation == Operation::Register {
        format!("executed op {} as a no-op: {what} is a repeat", header.op)
    } else {
        format!(
            "executed op {} as a no-op: {what} is a duplicate or its session has ended",
            header.op
        )
    }
}

fn whose_turn(view: View, replica_count: u8) -> String {
    if view.is_packed() {
        let members = view.members(replica_count);
        return format!("R{}'s turn among {members}", view.primary(replica_count));
    }
    let primary = view.primary(replica_count);
    format!("R{primary}'s turn of {replica_count} replicas")
}

pub(crate) fn leave_cause(view: View, cause: LeaveCause, replica_count: u8) -> String {
    leave_cause_in(labels::ticks, view, cause, replica_count)
}

/// `unit` formats a number of ticks.
pub(crate) fn leave_cause_in(
    unit: fn(u64) -> String,
    view: View,
    cause: LeaveCause,
    replica_count: u8,
) -> String {
    let primary = view.primary(replica_count);
    match cause {
        LeaveCause::PrimarySilent { ticks } => {
            format!(
                "no heartbeat from R{primary} for {}",
                unit(u64::from(ticks))
            )
        }
        LeaveCause::ViewChangeTooLong { ticks } => {
            format!("the view change timed out after {}", unit(u64::from(ticks)))
        }
        LeaveCause::PrimaryRestarted => {
            format!("the primary, R{primary}, restarted and is recovering")
        }
        LeaveCause::PrimaryBehind { committed } => {
            format!("the primary is behind op {committed}, which is already committed")
        }
        LeaveCause::NothingCommits { ticks } => {
            format!("no op reached a quorum for {}", unit(u64::from(ticks)))
        }
        LeaveCause::ClientUnserved { client, ticks } => format!(
            "C{client} has retried a request for {}, and R{primary} has served no client",
            unit(u64::from(ticks))
        ),
        LeaveCause::ProbesUnanswered { attempts: 0 } => {
            "it restarted, and has no peer to ask for the view".to_string()
        }
        LeaveCause::ProbesUnanswered { attempts } => {
            format!("no reply to {}", count(u64::from(attempts), "probe"))
        }
    }
}

fn abdication_cause(cause: AbdicationCause) -> String {
    let short = |have: ReplicaSet, need: u8| match have.len() {
        0 => format!("no replica, and the quorum is {need}"),
        _ => format!("{have}, and the quorum is {need}"),
    };
    match cause {
        AbdicationCause::MissingAcks { op, have, need } => {
            let acks = short(have, need);
            format!("timed out waiting for op {op} to commit: it was acked by {acks}")
        }
        AbdicationCause::FullWal => {
            "timed out waiting for a checkpoint: its WAL has no room for another op".to_string()
        }
        AbdicationCause::DelayedRebuild => {
            "timed out waiting for its disk: it cannot answer a wiped replica until its superblock is written".to_string()
        }
        AbdicationCause::TooFewForHandover { have, need } => {
            let members = short(have, need);
            format!("timed out waiting to change the members: it can count on {members}")
        }
    }
}

fn enter_cause(cause: EnterCause, quorum: u8) -> String {
    match cause {
        EnterCause::Votes { have, need } => {
            let votes = count(u64::from(have), "vote");
            if have >= quorum {
                format!("{votes}, and the quorum is {quorum}")
            } else {
                format!("{votes}, with the quorum lowered from {quorum} to {need}")
            }
        }
        EnterCause::Pulled { by, kind } => {
            format!("R{by} sent a {} for that view", kind.name())
        }
        EnterCause::StepDown => "the primary stepped down for an operator's request".to_string(),
        EnterCause::Forfeit => "it forfeited because it is a checkpoint behind".to_string(),
    }
}

fn describe_merge(view: View, outcome: MergeOutcome, quorum: u8) -> String {
    match outcome {
        MergeOutcome::AwaitingVotes { have, need } => {
            format!("has {have} of {need} DoViewChange messages for view {view}")
        }
        MergeOutcome::AwaitingCopy { op, nacks, need } => format!(
            "cannot choose the log for view {view} yet: op {op} has no available copy and only {nacks} of \
             {need} nacks"
        ),
        MergeOutcome::AwaitingRest { op, nacks, need } => format!(
            "is waiting for more logs for view {view} after earlier views failed: op {op} is missing \
             locally and has {nacks} of {need} nacks"
        ),
        MergeOutcome::Undecidable { op } => format!(
            "cannot choose the log for view {view}: op {op} may have been committed, but every replica \
             replied and none has a copy"
        ),
        // A configuration's first view needs only one log, and the event does not say whether this is that view.
        MergeOutcome::Chosen { head, commit_max } if view.configuration() > 1 => {
            format!("chose the log of view {view}: head op {head}, committed up to op {commit_max}")
        }
        MergeOutcome::Chosen { head, commit_max } => {
            format!(
                "merged the logs for view {view}: head op {head}, committed up to op {commit_max}; a view change needs {}",
                count(quorum.into(), "log")
            )
        }
        MergeOutcome::AwaitingTrust { trusted, need } => format!(
            "cannot choose the log for view {view} yet: it has {trusted} of {need} logs that lost nothing \
             in a restart, and not every replica has replied"
        ),
        MergeOutcome::ChosenAtRisk { head, commit_max } => format!(
            "chose the longest surviving log for view {view} because too few logs are intact: head op {head}, \
             committed up to op {commit_max}; any acknowledged op above op {head} is lost"
        ),
    }
}

/// Describes whether the view change's log merge kept an op. `is_proof` says whether the nacks
/// reach the nack quorum, which proves that the op was never committed.
fn describe_op_decision(
    op: Op,
    (kept, is_proof): (bool, bool),
    (copies, nacks): (u8, u8),
    own: Vote,
) -> String {
    let copies = match copies {
        0 => "no copies".to_string(),
        1 => "1 copy".to_string(),
        many => format!("{many} copies"),
    };
    let nack_count = match nacks {
        1 => "1 nack".to_string(),
        many => format!("{many} nacks"),
    };
    let own = match own {
        Vote::Present => "its own log has the op",
        Vote::Nack => "its own log lacks the op",
        Vote::Abstain => "it abstains",
    };
    match (kept, is_proof) {
        (true, _) if nacks == 0 => format!("kept op {op} in the new view: {copies}; {own}"),
        (true, _) => format!("kept op {op} in the new view: {copies}, {nack_count}; {own}"),
        (false, true) => {
            format!(
                "ended the new log before op {op}: with {nack_count}, it counts as uncommitted; {own}"
            )
        }
        (false, false) => format!(
            "ended the new log before op {op}, although it may have been committed: {copies}, {nack_count}; {own}"
        ),
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
