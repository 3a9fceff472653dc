//! Shared labels for processes, op ranges and messages.

use vsr::ids::{GROUP_METADATA, GroupId, Op, Process, REPLICAS_MAX, View};
use vsr::io::{Status, Timer};
use vsr::machine::codec::Answer;
use vsr::message::{Frame, Message, Operation, Rejection};

use super::login;
use crate::scenario::MessageText;
pub(crate) use crate::scenario::words::{count, list, numeral, process, request, ticks};

/// Describes a topic partition's answer to a poll: the texts that a user wrote, or else how many messages.
pub(crate) fn messages_read(result: &[u8]) -> Option<String> {
    const QUOTED_MAX: u32 = 4;
    let Ok(Answer::Messages { first, payloads }) = Answer::decode(result) else {
        return None;
    };
    let quote = |bytes| {
        let text = str::from_utf8(bytes).ok();
        text.filter(|it| MessageText::new(it).is_some())
            .map(|it| format!("“{it}”"))
    };
    let quoted: Option<Vec<String>> = payloads.iter().map(quote).collect();
    Some(match (payloads.count(), quoted) {
        (0, _) => "no messages".to_owned(),
        (..=QUOTED_MAX, Some(texts)) => texts.join(", "),
        (number, _) => format!("{} from offset {first}", count(number.into(), "message")),
    })
}

/// Formats a timestamp as its time of day in UTC. A run starts at midnight.
pub(crate) fn time_of_day(micros: u64) -> String {
    let seconds = micros / 1_000_000;
    let (hour, minute, second) = (seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
    format!(
        "{hour:02}:{minute:02}:{second:02}.{:06}",
        micros % 1_000_000
    )
}

/// Formats a group as `meta`, `g0`, `g1`, ... or, if it was created at runtime, `#` and its id.
pub(crate) fn group(id: GroupId) -> String {
    match id {
        GROUP_METADATA => "meta".to_string(),
        GroupId(number @ 1..=255) => format!("g{}", number - 1),
        later => format!("#{later}"),
    }
}

/// Formats an op range as `op 3` or `ops 3 to 9`.
pub(crate) fn ops(from: Op, through: Op) -> String {
    if from == through {
        format!("op {from}")
    } else {
        format!("ops {from} to {through}")
    }
}

pub(in crate::trace) fn status(status: Status) -> &'static str {
    match status {
        Status::Normal => "this replica is in normal status",
        Status::ViewChange => "this replica is in a view change",
        Status::Recovering => "this replica is still recovering",
        Status::RecoveringHead => "this replica is still recovering, with an unreadable log head",
        Status::Rebuilding => "this replica is still rebuilding its wiped disk",
    }
}

/// Describes a fired timer, as a phrase whose subject is the replica.
pub(in crate::trace) fn timer(timer: Timer) -> &'static str {
    match timer {
        Timer::Heartbeat => "is due to send a heartbeat",
        Timer::HeartbeatWait => "timed out waiting for the primary's heartbeat",
        Timer::ViewChangeWait => "timed out waiting for the view to start",
        Timer::StartViewChangeResend => "is due to resend StartViewChange",
        Timer::DoViewChangeResend => "is due to resend DoViewChange",
        Timer::PrepareResend => "is due to resend unacked Prepares",
        Timer::Abdicate => "timed out waiting for a commit",
        Timer::Probe => "timed out waiting for a reply to its probe",
        Timer::RepairRetry => "timed out waiting for repair",
        Timer::Ping => "pinged the machines that a change of members waits for",
        Timer::StateRetry => "timed out waiting for state transfer",
    }
}

pub(crate) fn rejection(rejection: Rejection) -> &'static str {
    match rejection {
        Rejection::NoSession => "the client has no session",
        Rejection::SessionTooOld => "the client has a newer session",
        Rejection::RequestTooOld => "the request is older than the cached replies",
        Rejection::NumberReused => "the request number was already used for a different request",
        Rejection::NotLoggedIn => "the client must log in to this replica first",
        Rejection::SessionOfAnother => "the session belongs to another user",
    }
}

/// Describes the handover that names this first view.
pub(crate) fn handover(first: View) -> String {
    format!("the handover to {}", first.members(REPLICAS_MAX))
}

/// Describes a message by its type and identifying numbers, such as op and view.
pub(crate) fn message(frame: &Frame) -> String {
    let view = frame.view;
    match &frame.message {
        Message::Request(request) => match request.operation {
            Operation::Register => "Request for a session".to_string(),
            Operation::Root | Operation::Machine | Operation::Reconfigure => {
                format!("Request #{}", request.request)
            }
        },
        Message::Prepare { prepare, .. } => format!("Prepare for op {}", prepare.header.op),
        Message::PrepareOk { op, .. } => format!("PrepareOk for op {op}"),
        Message::Reply(reply) => format!("Reply for op {}", reply.op),
        Message::Eviction {
            request, rejection, ..
        } => format!(
            "Eviction for {} ({})",
            self::request(*request),
            self::rejection(*rejection)
        ),
        Message::Commit { commit_max } => format!("Commit up to op {commit_max} (heartbeat)"),
        Message::CommitSynced { synced, stable } => {
            format!("CommitSynced up to op {synced} (stable up to op {stable})")
        }
        Message::Ping { wanted, .. } if wanted.configuration() > view.configuration() => {
            format!(
                "Ping for a change of members to {}",
                wanted.members(frame.replica_count)
            )
        }
        Message::Ping { round: Some(_), .. } => "Ping to test the disk and the links".into(),
        Message::Ping { wanted, .. } if *wanted > view => format!("Ping to begin view {wanted}"),
        Message::Ping { .. } => format!("Ping from configuration {}", view.configuration()),
        Message::Pong { .. } if matches!(frame.to, Process::Client(_)) => format!(
            "Redirect to R{}, the primary of view {view}",
            view.primary(frame.replica_count)
        ),
        Message::Pong {
            health: Some(it), ..
        } => format!("Pong with the state of R{}’s disk and links", it.of),
        Message::Pong { .. } => format!("Pong from view {view}"),
        Message::StartViewChange => format!("StartViewChange to leave view {view}"),
        Message::DoViewChange(vote) => format!(
            "DoViewChange for view {view} (log_view {}, head op {})",
            vote.log_view, vote.head
        ),
        Message::StartView(start) => {
            format!("StartView for view {view} (head op {})", start.head())
        }
        Message::RequestStartView { recovering, anyone } => {
            let who = if *recovering { ", recovering" } else { "" };
            let whom = if *anyone {
                ", any replica may reply"
            } else {
                ""
            };
            format!("RequestStartView from view {view}{who}{whom}")
        }
        Message::RequestPrepares { from, to } => {
            format!("RequestPrepares for {}", ops(*from, *to))
        }
        Message::RepairPrepare { prepare } => format!("RepairPrepare for op {}", prepare.header.op),
        Message::RepairDone {
            from,
            through,
            evicted: None,
        } => format!("RepairDone for {}", ops(*from, *through)),
        Message::RepairDone {
            from,
            evicted: Some(checkpoint),
            ..
        } => format!("RepairDone (op {from} is only in the checkpoint at op {checkpoint})"),
        Message::RequestStateTransfer { wanted, .. } => {
            format!("RequestStateTransfer for a checkpoint at op {wanted} or later")
        }
        Message::StateTransferTarget(target) => format!(
            "StateTransferTarget for the checkpoint at op {} ({})",
            target.op(),
            count(u64::from(target.len()), "chunk")
        ),
        Message::RequestRebuild => "RequestRebuild after a disk wipe".to_string(),
        Message::ClaimIncarnation { .. } => "ClaimIncarnation after a disk wipe".to_string(),
        Message::ClaimAnswer {
            answers,
            leads: true,
            granted: false,
            ..
        } => {
            format!(
                "ClaimAnswer from the primary of view {view}: incarnation {answers} may be taken"
            )
        }
        Message::RebuildAnswer { answers, leads, .. }
        | Message::ClaimAnswer { answers, leads, .. } => {
            let who = if *leads { ", as its primary" } else { "" };
            let name = frame.message.own_type().name();
            format!("{name} for incarnation {answers} from view {view}{who}")
        }
        Message::RebuildOffer { log, .. } => format!(
            "RebuildOffer for incarnation {} from the primary of view {view} (head op {})",
            log.answers,
            log.head()
        ),
        Message::Login(login) => format!(
            "Login #{} {}",
            login.number,
            login::describe_credentials(login)
        ),
        Message::LoginReply { login, answer } => {
            format!(
                "LoginReply for login #{login} ({})",
                login::describe_result(*answer)
            )
        }
        Message::RequestStateChunk {
            first, count: 0, ..
        } => format!("RequestStateChunk as a progress report: chunk {first} is next"),
        Message::RequestStateChunk {
            first, count: many, ..
        } => format!("RequestStateChunk for {}", chunks(*first, *many)),
        Message::StateChunk { index, bytes, .. } => {
            format!("StateChunk {index} ({} B)", bytes.len())
        }
    }
}

/// Formats a range of snapshot chunks as `chunk 3` or `chunks 3 to 9`.
pub(crate) fn chunks(first: u32, many: u32) -> String {
    match many {
        0 | 1 => format!("chunk {first}"),
        many => format!("chunks {first} to {}", first + many - 1),
    }
}

pub(crate) fn capitalised(mut text: String) -> String {
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}
