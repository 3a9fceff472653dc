//! Audits unreplicated consumer offsets (I6). They bypass the log, so the order in which a replica replies is the only
//! order that they have. Until it restarts, a read there returns the last offset that was stored there.
//!
//! - A store that arrives after a later request of its client changes nothing, so an offset never goes back to it.
//! - A copy of a client's latest request may be a retry, and may store its offset again.

use std::collections::VecDeque;

use vsr::collections::VecMap;
use vsr::ids::{ClientId, Op, Process, REPLICAS_MAX, ReplicaId, RequestNumber};
use vsr::machine::codec::{Answer, Command};
use vsr::message::{Frame, Message, Reply};

use super::auditor::{AuditFinding, AuditInvariant};

/// A reply does not say whether it answers a store or a read, so this many requests are remembered.
const REQUESTS_MAX: usize = 1_024;

/// A session and a request number, which order a client's requests.
type RequestId = (Op, RequestNumber);

/// The unreplicated offsets of one topic partition.
#[derive(Debug, Default)]
pub(super) struct Offsets {
    /// The latest requests, and whether each is a store.
    requests: VecDeque<(ClientId, RequestId, bool)>,
    replicas: [Served; REPLICAS_MAX as usize],
}

/// What a replica has served since it last started.
#[derive(Debug, Default)]
struct Served {
    latest: VecMap<ClientId, RequestId>,
    /// By consumer, what a read may return. A consumer that is not listed has no offset.
    readable: VecMap<u8, Vec<Option<u64>>>,
}

impl Offsets {
    /// Whether a message is a request for an unreplicated offset, or may be the reply to one.
    #[inline]
    pub(super) fn is_relevant(message: &Message) -> bool {
        match message {
            Message::Request(it) => Command::decode(&it.body).is_ok_and(Command::is_unreplicated),
            Message::Reply(it) => it.op == Op(0),
            _ => false,
        }
    }

    pub(super) fn on_restarted(&mut self, replica: ReplicaId) {
        self.replicas[usize::from(replica.0)] = Served::default();
    }

    pub(super) fn on_sent(&mut self, frame: &Frame) -> Option<AuditFinding> {
        match (frame.from, &frame.message) {
            (_, Message::Request(it)) => {
                let is_store = matches!(Command::decode(&it.body), Ok(Command::NoteOffset { .. }));
                self.requests.truncate(REQUESTS_MAX - 1);
                self.requests
                    .push_front((it.client, (it.session, it.request), is_store));
                None
            }
            (Process::Replica(replica), Message::Reply(reply)) => self.on_reply(replica, reply),
            _ => None,
        }
    }

    fn on_reply(&mut self, replica: ReplicaId, reply: &Reply) -> Option<AuditFinding> {
        let Ok(Answer::Noted { consumer, offset }) = Answer::decode(&reply.result) else {
            return None;
        };
        let (client, id) = (reply.client, (reply.session, reply.request));
        let request = self.requests.iter().find(|it| (it.0, it.1) == (client, id));
        let served = &mut self.replicas[usize::from(replica.0)];
        let latest = served.latest.get(&client).copied();
        served.latest.insert(client, id.max(latest.unwrap_or(id)));
        let readable = served.readable.entry(consumer).or_insert(vec![None]);
        match request.map(|it| it.2) {
            Some(false) => {
                let expected = std::mem::replace(readable, vec![offset]);
                return (!expected.contains(&offset)).then(|| AuditFinding {
                    property: AuditInvariant::I6,
                    op: Op(0),
                    client: Some(client),
                    text: format!(
                        "R{replica} told C{client} that consumer {consumer} has {} in memory, but it last stored {}",
                        describe(offset),
                        describe(expected[0])
                    ),
                });
            }
            _ if Some(id) < latest => {}
            Some(true) if Some(id) > latest => *readable = vec![offset],
            // A retry, or a request that is too old to be remembered.
            _ if !readable.contains(&offset) => readable.push(offset),
            _ => {}
        }
        None
    }
}

fn describe(offset: Option<u64>) -> String {
    offset.map_or("no offset".into(), |it| format!("offset {it}"))
}

#[cfg(test)]
mod tests;
