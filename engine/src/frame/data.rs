//! Application data for the web UI: log entry labels, scripted writes and the latest read.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::entry::Header;
use vsr::ids::{Checksum, ClientId, GroupId, Op, REPLICAS_MAX, ReplicaId, RequestNumber, Tick};
use vsr::machine::codec::{Answer, Command, PINNED_MAX, pinned_text};
use vsr::message::{Operation, Prepare};

use crate::scenario::MESSAGE_BYTES_MAX;
use crate::sim::Simulator;
use crate::sim::copies::OpCopies;
use crate::sim::requests::RequestState;
use crate::sim::requests::progress::{PreparedEntry, WriteStage};
use crate::trace::Actor;
use crate::workload::Action;

/// The scripted requests of the selected consensus group.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct DataFrame {
    /// The latest writes, oldest first.
    pub(crate) writes: Vec<WriteFrame>,
    /// The result of the latest `read-back` or `read-local` action.
    pub(crate) read: Option<ReadFrame>,
    /// The ops of the latest user-written messages, newest first. The UI keeps them on screen.
    pub(crate) pinned_ops: Vec<Op>,
    pub(crate) message_bytes_max: usize,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct WriteFrame {
    pub(crate) client: ClientId,
    pub(crate) by: Option<Actor>,
    /// `None` for a generated payload.
    pub(crate) text: Option<String>,
    pub(crate) state: RequestState,
    /// The op number in the reply.
    pub(crate) op: Option<Op>,
    pub(crate) checksum: Option<Checksum>,
    id: u32,
    stage: WriteStage,
    /// When it was given to its client.
    tick: Tick,
    attempts: u32,
    /// The latest entry that was made of it.
    entry: Option<PreparedEntry>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ReadFrame {
    pub(crate) client: ClientId,
    pub(crate) tick: Tick,
    pub(crate) state: RequestState,
    /// The replica that answered a `read-local`.
    pub(crate) replica: Option<ReplicaId>,
    /// Decoded from the reply that the client received.
    pub(crate) texts: Option<Vec<String>>,
    /// False while it is queued at its client.
    is_sent: bool,
    /// The ids of the writes that were acknowledged before it was sent, and that it should have returned but did not.
    missed: Vec<u32>,
}

/// The request in a log entry.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct EntryLabel {
    pub(crate) kind: &'static str,
    pub(crate) client: ClientId,
    pub(crate) request: RequestNumber,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(crate) text: Option<String>,
    /// The next members, if the entry is a handover. It then has no client or request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(crate) hands_over_to: Option<ReplicaSet>,
}

pub(super) fn data_frame(simulator: &Simulator, group: GroupId) -> DataFrame {
    let record = simulator.world().record.borrow();
    let (mut writes, mut read) = (Vec::new(), None);
    let requests = record.tracker.requests();
    for request in requests.iter().rev().filter(|it| it.group == group) {
        let reply = request.reply.as_ref().map(|(reply, _)| reply);
        if matches!(Command::decode(&request.body), Ok(Command::PollPinned)) {
            let result = reply.map(|it| &it.result).or(request.local_result.as_ref());
            read.get_or_insert((request, result));
        } else if writes.len() < PINNED_MAX {
            let state = simulator.write_state(request);
            writes.push(WriteFrame {
                id: request.id,
                stage: request.stage(state),
                tick: request.tick,
                attempts: request.progress.attempts,
                entry: request.progress.entries.last().copied(),
                client: request.client,
                by: request.by,
                text: pinned_text(&request.body).map(str::to_owned),
                state,
                op: reply.map(|reply| reply.op),
                checksum: reply.map(|reply| reply.checksum),
            });
        }
    }
    writes.reverse();
    let read = read.map(|(request, result)| {
        let texts = result.and_then(|result| decode_message_texts(result));
        let is_earlier = |write: &&WriteFrame| {
            (requests.iter()).any(|it| it.id == write.id && it.precedes(request))
        };
        let earlier = Vec::from_iter(writes.iter().filter(is_earlier));
        ReadFrame {
            client: request.client,
            tick: request.tick,
            state: request.state,
            replica: request.local_replica,
            is_sent: request.stage(request.state) != WriteStage::Queued,
            missed: (texts.as_ref()).map_or(Vec::new(), |texts| missed_writes(&earlier, texts)),
            texts,
        }
    });
    DataFrame {
        writes,
        read,
        pinned_ops: pinned_ops(simulator, group),
        message_bytes_max: MESSAGE_BYTES_MAX,
    }
}

/// The ids of the `earlier` writes that a read lacks. A read returns only the latest messages, so if it is full, it
/// owes a write only if that is lost, or if it returned an older one.
fn missed_writes(earlier: &[&WriteFrame], texts: &[String]) -> Vec<u32> {
    let mut messages = earlier.to_vec();
    messages.retain(|it| it.text.is_some());
    // Writes can have the same text. Each returned one stands for the newest of them that is not lost.
    sort_by_key(&mut messages, |it| (it.state != RequestState::Lost, it.op));
    let mut unmatched = Vec::from_iter(texts);
    let (mut read, mut unread) = (Vec::new(), Vec::new());
    for write in messages.into_iter().rev() {
        let text = write.text.as_ref();
        match unmatched.iter().position(|&it| Some(it) == text) {
            Some(index) => {
                unmatched.swap_remove(index);
                read.push(write);
            }
            None => unread.push(write),
        }
    }
    unread.retain(|write| {
        texts.len() < PINNED_MAX
            || write.state == RequestState::Lost
            || read.iter().any(|it| it.op < write.op)
    });
    unread.iter().rev().map(|it| it.id).collect()
}

/// By machine, the copies of an op of the selected group.
#[must_use]
pub fn copies(sim: &crate::run::Simulation, op: Op) -> Vec<OpCopies> {
    sim.simulator().copies(sim.selected_group(), op)
}

pub(super) fn pinned_ops(simulator: &Simulator, group: GroupId) -> Vec<Op> {
    const SHOWN: usize = 3;
    let record = simulator.world().record.borrow();
    let requests = record.tracker.requests().iter().rev();
    let messages = requests.filter(|it| it.group == group && pinned_text(&it.body).is_some());
    messages
        .filter_map(|it| Some(it.reply.as_ref()?.0.op))
        .take(SHOWN)
        .collect()
}

fn decode_message_texts(result: &[u8]) -> Option<Vec<String>> {
    let Ok(Answer::Messages { payloads, .. }) = Answer::decode(result) else {
        return None;
    };
    let texts = payloads.iter().map(|bytes| String::from_utf8_lossy(bytes));
    Some(texts.map(String::from).collect())
}

pub(super) fn entry_label(prepare: &Prepare) -> EntryLabel {
    let header = &prepare.header;
    EntryLabel {
        kind: match header.operation {
            Operation::Root | Operation::Register => "session",
            Operation::Reconfigure => "handover",
            Operation::Machine => Action::from_body(&prepare.body).map_or("invalid", kind),
        },
        client: header.client,
        request: request_of(header),
        hands_over_to: next_members(header),
        text: pinned_text(&prepare.body).map(str::to_owned),
    }
}

/// The entry's request number, or zero if it has none. A handover keeps a view in that field.
pub(super) fn request_of(header: &Header) -> RequestNumber {
    match header.hands_over_to() {
        Some(_) => RequestNumber(0),
        None => header.request_number(),
    }
}

pub(super) fn next_members(header: &Header) -> Option<ReplicaSet> {
    Some(header.hands_over_to()?.members(REPLICAS_MAX))
}

fn kind(action: Action) -> &'static str {
    match action {
        Action::SendMessages => "write",
        Action::Poll
        | Action::GetOffset
        | Action::GetStream
        | Action::GetTopic
        | Action::GetUser
        | Action::GetCatalogue => "read",
        Action::StoreOffset | Action::DeleteOffset => "offset",
        Action::CreateStream
        | Action::CreateTopic
        | Action::CreatePartitions
        | Action::CreateUser
        | Action::CreateToken
        | Action::CreateConsumerGroup => "create",
        Action::UpdateStream
        | Action::UpdateTopic
        | Action::UpdateUser
        | Action::ChangePassword => "update",
        Action::DeleteStream
        | Action::DeleteTopic
        | Action::DeletePartitions
        | Action::DeleteUser
        | Action::DeleteToken
        | Action::DeleteConsumerGroup => "delete",
        Action::JoinConsumerGroup => "join",
        Action::LeaveConsumerGroup => "leave",
    }
}
