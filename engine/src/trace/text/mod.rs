//! Formats each event as a row of the event log. The row names its process separately, so the text
//! starts with a verb. The page displays it unchanged.

pub(super) mod checkpoint;
pub(super) mod host;
pub(crate) mod labels;
pub(super) mod login;
mod mutated;
pub(super) mod reasons;
pub(super) mod rules;
pub(super) mod script;

use std::collections::VecDeque;
use std::fmt;

use serde::Serialize;
use vsr::collections::sort_by;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GROUP_METADATA, GroupId, Op, Process, ReplicaId, Tick, View};
use vsr::kind::MessageType;
use vsr::message::{Frame, Message, MessageKind, Reply};
use vsr::quorum::Quorums;

use super::class::{EventClass, class_of, is_major};
use super::event::{Actor, Event, EventKind, PacketOutcome, RejectedAction, SourcedAction};

use labels::numeral;

/// One row of the event log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Row {
    /// The event's sequence number in the run.
    pub number: u64,
    pub tick: Tick,
    /// The step within the tick, or zero for the end of the tick.
    pub step: u32,
    pub class: EventClass,
    /// Whether this is a major event, which the timeline shows and screen readers announce.
    pub big: bool,
    /// The replica at which the event occurred.
    pub replica: Option<ReplicaId>,
    /// The client at which the event occurred, or which it concerns.
    pub client: Option<ClientId>,
    /// The event's description, without its subject.
    pub text: String,
    /// The packet's name in scripts, such as `0to1.57`.
    pub packet: Option<String>,
    /// Whether the packet was delivered, or why it was dropped.
    pub fate: Option<PacketOutcome>,
    pub from: Option<String>,
    pub to: Option<String>,
    pub kind: Option<MessageKind>,
    /// The number of the event that caused this one.
    pub cause: Option<u64>,
    pub view: Option<View>,
    pub op: Option<Op>,
    /// The event's consensus group, or `None` if it affects all groups.
    pub group: Option<GroupId>,
    /// The source of the action, for an action event.
    pub by: Option<Actor>,
    /// The applied action, in script syntax.
    pub act: Option<String>,
    /// The reason that an action was rejected.
    pub refused: Option<String>,
    /// Whether the replica is now running. Set only when that changes.
    pub up: Option<bool>,
    /// The highest op that the replica now knows to be committed. Set only when that changes.
    pub commit: Option<Op>,
    /// How long the client waited for this reply.
    pub waited_ticks: Option<u64>,
}

impl Row {
    /// Returns the description with its subject (`R1 ...`), for use outside the event log.
    #[must_use]
    pub fn sentence(&self) -> String {
        match (self.replica, self.client) {
            (Some(replica), _) => format!("R{replica} {}", self.text),
            (None, Some(client)) => format!("C{client} {}", self.text),
            (None, None) => self.text.clone(),
        }
    }
}

/// Formats the row as one line: event number, time, process, group, packet and description.
impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let who = match (self.replica, self.client) {
            (Some(replica), _) => format!("r{replica}"),
            (None, Some(client)) => format!("c{client}"),
            (None, None) => "-".into(),
        };
        let time = format!("{}.{}", self.tick, self.step);
        let group = self.group.map_or("-".into(), labels::group);
        write!(f, "#{:<7} {time:<9} {who:<3} {group:<4}", self.number)?;
        if let Some(packet) = &self.packet {
            write!(f, " [{packet}]")?;
        }
        write!(f, " {}", self.text)
    }
}

/// The surrounding events and cluster size needed to describe an event.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Context<'a> {
    /// The cluster size that the event's replica is configured with.
    pub(crate) replica_count: u8,
    /// All retained events.
    pub(crate) events: &'a VecDeque<Event>,
    /// The index in `events` of the event being described.
    pub(crate) place: usize,
}

/// Describes a `Merged` event whose log is the primary's own, because M08 skipped the merge.
fn describe_skipped_merge(note: &ProtocolEvent, context: &Context<'_>) -> Option<String> {
    let ProtocolEvent::Merged { view, outcome } = note else {
        return None;
    };
    let head = outcome.head()?;
    let previous = context.events.get(context.place.checked_sub(1)?)?;
    let EventKind::Noted {
        note: ProtocolEvent::Mutated { mutation },
        ..
    } = previous.kind
    else {
        return None;
    };
    (mutation == vsr::mutation::Mutation::SkipLogMerge)
        .then(|| format!("skipped the merge for view {view} and kept its own log: head op {head}"))
}

/// How many earlier events to search for related ones. It covers a round trip, and is bounded
/// because rows are formatted while the user scrolls.
const LOOK_BACK: usize = 2_000;

impl<'a> Context<'a> {
    /// Iterates over up to `LOOK_BACK` preceding events, newest first.
    fn earlier(&self) -> impl Iterator<Item = &'a Event> + use<'a> {
        let first = self.place.saturating_sub(LOOK_BACK);
        let last = self.place.min(self.events.len());
        self.events.range(first..last).rev()
    }

    /// Finds a packet's send event, and returns its message and the number of the causing event.
    fn find_sent(&self, link: (Process, Process), number: u64) -> Option<(&'a Frame, u64)> {
        self.earlier().find_map(|event| {
            let EventKind::Sent {
                frame,
                packet,
                cause,
                ..
            } = &event.kind
            else {
                return None;
            };
            let same = *packet == number && (frame.from, frame.to) == link;
            same.then_some((&**frame, *cause))
        })
    }

    /// The type of the message that an event is about. Only a send has the message, so the others look back for that.
    pub(super) fn message_type(&self, event: &Event) -> Option<MessageType> {
        let (kind, delivery) = match event.kind {
            EventKind::Sent { ref frame, .. } => return Some(frame.message.own_type()),
            EventKind::Ended { kind, .. } => (kind, Some(event)),
            EventKind::Noted {
                replica,
                group,
                note: ProtocolEvent::MessageIgnored { kind, from, .. },
            } => {
                let wanted = (from, Some(replica), group, kind);
                let is_input = |it: &&Event| matches!(it.kind, EventKind::Ended { from, to, group, kind, .. } if (from.replica(), to.replica(), group, kind) == wanted);
                (kind, self.earlier().find(is_input))
            }
            _ => return None,
        };
        let sent = delivery.and_then(|it| match it.kind {
            EventKind::Ended {
                from, to, packet, ..
            } => self.find_sent((from, to), packet),
            _ => None,
        });
        Some(sent.map_or(MessageType::TABLE[kind as usize].0, |it| {
            it.0.message.own_type()
        }))
    }

    /// Returns the replicas whose acks for `op` the primary has counted since it last counted from one.
    /// It is empty if the first of them is no longer retained.
    pub(super) fn acked_by(&self, primary: ReplicaId, group: GroupId, op: Op) -> Vec<ReplicaId> {
        let mut acks = self.earlier().filter_map(|event| match event.kind {
            EventKind::Noted {
                replica,
                group: within,
                note:
                    ProtocolEvent::AckCounted {
                        op: acked,
                        from,
                        have,
                        ..
                    },
            } if (replica, within, acked) == (primary, group, op) => Some((from, have)),
            _ => None,
        });
        let mut ackers = Vec::new();
        let is_complete = acks.any(|(from, have)| {
            ackers.push(from);
            have == 1
        });
        ackers.retain(|_| is_complete);
        sort_by(&mut ackers, Ord::cmp);
        ackers.dedup();
        ackers
    }
}

/// Describes an event as a row of the event log.
pub(crate) fn describe(event: &Event, context: &Context, quorums: Quorums) -> Row {
    let mut row = Row {
        number: event.number,
        tick: event.tick,
        step: event.step,
        class: class_of(&event.kind),
        big: is_major(&event.kind),
        replica: None,
        client: None,
        text: String::new(),
        packet: None,
        fate: None,
        from: None,
        to: None,
        kind: None,
        cause: None,
        view: None,
        op: None,
        group: event.kind.group(),
        by: None,
        act: None,
        refused: None,
        up: None,
        commit: None,
        waited_ticks: None,
    };
    match &event.kind {
        EventKind::Sent {
            frame,
            packet,
            due,
            cause,
            copy,
        } => {
            set_packet_fields(&mut row, (frame.from, frame.to), *packet);
            set_frame_fields(&mut row, frame, *cause);
            set_subject(&mut row, frame.from);
            let wait = due.0.saturating_sub(event.tick.0);
            let (what, to) = (labels::message(frame), labels::process(frame.to));
            let verb = if *copy {
                "sent a network duplicate to"
            } else {
                "sent to"
            };
            row.text = format!("{verb} {to}: {what} (due in {})", labels::ticks(wait));
        }
        EventKind::Ended {
            from,
            to,
            packet,
            kind,
            fate,
            ..
        } => {
            set_packet_fields(&mut row, (*from, *to), *packet);
            row.kind = Some(*kind);
            row.fate = Some(*fate);
            let sent = context.find_sent((*from, *to), *packet);
            if let Some((frame, cause)) = sent {
                set_frame_fields(&mut row, frame, cause);
            }
            let what = sent.map_or(kind.name().to_string(), |(frame, _)| labels::message(frame));
            let is_delivered = *fate == PacketOutcome::Delivered;
            set_subject(&mut row, if is_delivered { *to } else { *from });
            row.text = describe_packet_outcome(&what, *from, *to, *fate);
        }
        EventKind::Noted {
            replica,
            group,
            note,
        } => {
            row.replica = Some(*replica);
            set_protocol_event_fields(&mut row, note);
            row.text = if let ProtocolEvent::CommitAdvanced { commit_max } = note {
                row.commit = Some(*commit_max);
                describe_commit((*replica, *group), *commit_max, quorums, context)
            } else if let ProtocolEvent::MessageIgnored { from, reason, .. } = note
                && let Some(message) = context.message_type(event)
            {
                reasons::ignored(message.name(), *from, reason)
            } else if let Some(text) = describe_skipped_merge(note, context) {
                text
            } else {
                reasons::describe(*replica, note, context.replica_count, quorums)
            };
            if let Some(text) = mutated::describe((*replica, *group), note, context) {
                row.text = text;
            }
        }
        EventKind::Acted(act) => {
            row.by = Some(act.by);
            row.act = Some(act.action.to_string());
            row.text = describe_sourced_action(act);
        }
        EventKind::Skipped(skipped) => {
            let RejectedAction { act, because } = &**skipped;
            row.by = Some(act.by);
            row.refused = Some(because.to_string());
            row.text = format!("{}; rejected: {because}", describe_sourced_action(act));
        }
        EventKind::Crashed {
            replica,
            writes_lost,
            writes_torn,
        } => {
            row.replica = Some(*replica);
            row.up = Some(false);
            row.text = match writes_lost {
                0 => "crashed with no disk writes in flight".to_string(),
                1 => "crashed and lost 1 disk write that was not fsynced".to_string(),
                lost => format!("crashed and lost {lost} disk writes that were not fsynced"),
            };
            match writes_torn {
                0 => {}
                1 => row.text += "; 1 write was torn",
                torn => row.text += &format!("; {torn} writes were torn"),
            }
        }
        EventKind::Stopped {
            replica,
            writes_lost,
            wait_ticks,
        } => {
            row.replica = Some(*replica);
            row.up = Some(false);
            let lost = match writes_lost {
                0 => String::new(),
                lost => format!(
                    "; {} {} {} lost",
                    labels::count(u64::from(*lost), "write"),
                    if *wait_ticks == 0 {
                        "in flight"
                    } else {
                        "not yet on disk"
                    },
                    if *lost == 1 { "is" } else { "are" }
                ),
            };
            let wait = labels::ticks(*wait_ticks);
            row.text = match wait_ticks {
                0 => format!("was killed; its page cache survives{lost}"),
                _ => format!("exited; its supervisor restarts it in {wait}{lost}"),
            };
        }
        EventKind::Restarted {
            replica,
            incarnation,
        } => {
            row.replica = Some(*replica);
            row.up = Some(true);
            row.text = format!("restarted (boot {incarnation})");
        }
        EventKind::Requested { .. } | EventKind::Replied { .. } | EventKind::SessionLost { .. } => {
            describe_client_event(&mut row, &event.kind);
        }
        EventKind::Violated(violated) => {
            row.replica = violated.replica;
            row.op = violated.op;
            let name = violated.name.to_ascii_lowercase();
            row.text = format!("{} {name}: {}", violated.property, violated.text);
        }
    }
    if let EventKind::Noted {
        note: ProtocolEvent::Mutated { mutation },
        ..
    } = event.kind
        && mutation.is_of_clients()
    {
        row.replica = None;
        row.text.insert_str(0, "A client ");
    }
    row
}

/// Whether a disabled rule made the replica do something other than what the event usually means.
pub(super) fn is_reworded(context: &Context) -> bool {
    let EventKind::Noted {
        replica,
        group,
        note,
    } = &context.events[context.place].kind
    else {
        return false;
    };
    mutated::describe((*replica, *group), note, context).is_some()
        || describe_skipped_merge(note, context).is_some()
}

fn set_packet_fields(row: &mut Row, (from, to): (Process, Process), number: u64) {
    row.packet = Some(format!("{from}to{to}.{number}"));
    row.from = Some(from.to_string());
    row.to = Some(to.to_string());
}

fn set_frame_fields(row: &mut Row, frame: &Frame, cause: u64) {
    row.kind = Some(frame.message.kind());
    row.cause = (cause != super::event::NO_CAUSE).then_some(cause);
    row.op = frame.message.op();
    // A client has no view.
    row.view = matches!(frame.from, Process::Replica(_)).then_some(frame.view);
    if let Message::Request(request) = &frame.message {
        row.client = Some(request.client);
    }
}

fn set_subject(row: &mut Row, process: Process) {
    match process {
        Process::Replica(replica) => row.replica = Some(replica),
        Process::Client(client) => row.client = Some(client),
    }
}

fn describe_packet_outcome(what: &str, from: Process, to: Process, fate: PacketOutcome) -> String {
    match loss_reason(to, fate) {
        Some(reason) => format!(
            "could not deliver {what} to {}: {reason}",
            labels::process(to)
        ),
        None => format!("received from {}: {what}", labels::process(from)),
    }
}

/// Why a packet did not arrive, or `None` if it did.
pub(crate) fn loss_reason(to: Process, fate: PacketOutcome) -> Option<String> {
    loss_reason_in("is", to, fate)
}

/// Like [`loss_reason`], in the tense of `is`.
pub(crate) fn loss_reason_in(is: &str, to: Process, fate: PacketOutcome) -> Option<String> {
    let to = labels::process(to);
    let reason = match fate {
        PacketOutcome::Delivered => return None,
        PacketOutcome::Lost => "random packet loss".to_string(),
        PacketOutcome::Cut => format!("the link {is} cut"),
        PacketOutcome::Partitioned => "random network partition".to_string(),
        PacketOutcome::Filtered => format!("its message type {is} filtered"),
        PacketOutcome::Evicted => "the link's queue overflowed".to_string(),
        PacketOutcome::TargetDown => format!("{to} {is} down"),
        PacketOutcome::Dropped => "dropped by a drop action".to_string(),
        PacketOutcome::InboxFull => format!("{to}'s inbox {is} full"),
    };
    Some(reason)
}

fn describe_sourced_action(act: &SourcedAction) -> String {
    let what = script::describe_action(act.action);
    match act.by {
        Actor::Person => format!("action: {what}"),
        Actor::Story => format!("story: {what}"),
        Actor::Nemesis => format!("fault injection: {what}"),
        Actor::Settle => format!("quiesce phase: {what}"),
    }
}

/// Describes a client's receipt of a reply. `waited` is its latency, in words.
pub(super) fn reply_text(group: GroupId, reply: &Reply, view: View, waited: &str) -> String {
    let what = labels::request(reply.request);
    let means = match reply.op {
        Op(0) => format!("served by the primary of view {view} without replication"),
        op => format!("acknowledged as op {op} in view {view}"),
    };
    let mut text = format!("got the reply to {what} after {waited}: {means}");
    if let Some(read) = labels::messages_read(&reply.result).filter(|_| group != GROUP_METADATA) {
        text += &format!("; it read {read}");
    }
    text
}

fn describe_client_event(row: &mut Row, kind: &EventKind) {
    match kind {
        EventKind::Requested {
            client,
            to,
            session,
            request,
            attempts,
            ..
        } => {
            row.client = Some(*client);
            let again = match attempts {
                0 => String::new(),
                tries => format!(" (attempt {})", tries + 1),
            };
            let verb = if *attempts == 0 { "sent" } else { "resent" };
            row.text = if *session == Op(0) {
                format!("requested a session from R{to}{again}")
            } else {
                format!("{verb} request #{request} to R{to}{again}")
            };
        }
        EventKind::Replied {
            client,
            group,
            reply,
            view,
            latency_ticks,
        } => {
            row.client = Some(*client);
            row.view = Some(*view);
            row.waited_ticks = Some(*latency_ticks);
            // Op 0 means that the primary replied without replicating the request.
            row.op = Some(reply.op).filter(|op| *op > Op(0));
            row.text = reply_text(*group, reply, *view, &labels::ticks(*latency_ticks));
        }
        EventKind::SessionLost { client, .. } => {
            row.client = Some(*client);
            row.text = "lost its session; the outcome of any request in flight is unknown".into();
        }
        _ => {}
    }
}

/// Sets the view, op and client that a protocol event concerns, for filtering and navigation.
fn set_protocol_event_fields(row: &mut Row, note: &ProtocolEvent) {
    let (view, op, client) = match note {
        ProtocolEvent::MessageIgnored { kind, .. } => {
            row.kind = Some(*kind);
            (None, None, None)
        }
        ProtocolEvent::RequestDropped { client, .. }
        | ProtocolEvent::RequestQueued { client, .. }
        | ProtocolEvent::RequestRejected { client, .. } => (None, None, Some(*client)),
        ProtocolEvent::ReadLocally {
            client, executed, ..
        } => (None, Some(*executed), Some(*client)),
        ProtocolEvent::LoginJudged(outcome) => (None, None, Some(outcome.login.client)),
        ProtocolEvent::ReplyRepeated { op, client, .. }
        | ProtocolEvent::Prepared { op, client, .. } => (None, Some(*op), Some(*client)),
        ProtocolEvent::Appended { op, .. }
        | ProtocolEvent::Filled { op, .. }
        | ProtocolEvent::WrittenAgain { op }
        | ProtocolEvent::Journaled { op, .. }
        | ProtocolEvent::Acked { op, .. }
        | ProtocolEvent::AckCounted { op, .. }
        | ProtocolEvent::OpDecided { op, .. } => (None, Some(*op), None),
        ProtocolEvent::HandoverPrepared { op, .. } => (None, Some(*op), None),
        ProtocolEvent::ConfigurationEntered { view, op, .. } => (Some(*view), Some(*op), None),
        ProtocolEvent::CommitAdvanced { commit_max } => (None, Some(*commit_max), None),
        ProtocolEvent::Executed { prepare, .. } => {
            let header = &prepare.header;
            let client = header.hands_over_to().is_none().then_some(header.client);
            (Some(header.view), Some(header.op), client)
        }
        ProtocolEvent::LeaveVoted { view, .. }
        | ProtocolEvent::VoteWithdrawn { view }
        | ProtocolEvent::LeaveCounted { view, .. }
        | ProtocolEvent::ViewEntered { view, .. }
        | ProtocolEvent::Merged { view, .. }
        | ProtocolEvent::PrimaryStalled { view, .. }
        | ProtocolEvent::StepDownRefused { view, .. }
        | ProtocolEvent::Probed { view, .. } => (Some(*view), None, None),
        ProtocolEvent::ViewStarted { view, head, .. }
        | ProtocolEvent::BecameNormal { view, head, .. }
        | ProtocolEvent::LogAdopted { view, head, .. }
        | ProtocolEvent::SuperblockDurable { view, head, .. }
        | ProtocolEvent::Booted { view, head, .. } => (Some(*view), Some(*head), None),
        ProtocolEvent::EntryDropped { op, view, .. } | ProtocolEvent::Abdicated { view, op } => {
            (Some(*view), Some(*op), None)
        }
        ProtocolEvent::Proven { from }
        | ProtocolEvent::RepairRequested { from, .. }
        | ProtocolEvent::RepairServed { from, .. } => (None, Some(*from), None),
        ProtocolEvent::ProbeAnswered { head, .. } | ProtocolEvent::TrustRegained { head } => {
            (None, Some(*head), None)
        }
        ProtocolEvent::SessionOpened { client, session }
        | ProtocolEvent::SessionEvicted { client, session } => {
            (None, Some(*session), Some(*client))
        }
        ProtocolEvent::RebuildBegan { .. }
        | ProtocolEvent::LifeRecorded { .. }
        | ProtocolEvent::VoteVoid { .. } => (None, None, None),
        ProtocolEvent::RebuildAimed { view, head } | ProtocolEvent::Rebuilt { view, head } => {
            (Some(*view), Some(*head), None)
        }
        ProtocolEvent::State(note) => (None, Some(note.op()), None),
        ProtocolEvent::Forfeited { view, .. } => (Some(*view), None, None),
        ProtocolEvent::TimerFired { .. }
        | ProtocolEvent::Mutated { .. }
        | ProtocolEvent::Hosting(_) => (None, None, None),
        ProtocolEvent::RuleBroken { op, .. } => (None, (*op != Op(0)).then_some(*op), None),
    };
    row.view = view;
    row.op = op;
    row.client = client;
}

fn describe_commit(
    (replica, group): (ReplicaId, GroupId),
    op: Op,
    quorums: Quorums,
    context: &Context,
) -> String {
    // A nack quorum is the smallest set of members that meets every replication quorum.
    let (quorum, members) = (quorums.replication, quorums.replication + quorums.nack - 1);
    let ackers = context.acked_by(replica, group, op);
    let share = format!("{} of {} is a quorum", numeral(quorum), numeral(members));
    // The acks may have been evicted from the event log, leaving only the op number.
    if ackers.is_empty() {
        return format!("committed op {op}");
    }
    let names = labels::list(&ackers);
    match ackers.len() < usize::from(quorum) {
        true => format!("committed op {op}: acked only by {names}, although {share}"),
        false => format!("committed op {op}: acked by {names}; {share}"),
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
pub(super) mod tests;
