//! Exports the client history as Jepsen operations, for external linearizability checkers. It reads
//! events directly and shares no bookkeeping with the engine's checker, so each can test the other.

use std::collections::BTreeMap;

use engine::ids::{ClientId, GROUP_METADATA, GroupId, Op, RequestNumber, TICK_MICROS, Tick};
use engine::machine::codec::{Answer, Command, Payloads, Refusal};
use engine::trace::{Event, EventKind};
use engine::vsr::message::{Message, Request};
use serde_json::{Value, json};

use crate::output::out;
use crate::output::summary::counted;

/// A client has at most one request in flight per group, so this pair is a Jepsen process.
type ClientGroup = (ClientId, GroupId);

/// Turns events into lines of JSON.
#[derive(Default)]
pub(crate) struct History {
    /// Requests whose first packet, which carries the body, has not been sent yet.
    unsent: BTreeMap<ClientGroup, (Op, RequestNumber)>,
    /// Invocations that await a reply.
    open: BTreeMap<ClientGroup, Value>,
    processes: BTreeMap<ClientGroup, u64>,
    next_process: u64,
    next_index: u64,
    omitted: u64,
}

impl History {
    /// Returns the JSON line for an event that starts or ends an operation. Retries do neither.
    pub(crate) fn line_for_event(&mut self, event: &Event) -> Option<String> {
        let operation = match &event.kind {
            EventKind::Requested {
                client,
                group,
                session,
                request,
                attempts: 0,
                ..
            } => {
                // Request 0 only registers a session.
                if request.0 > 0 {
                    self.unsent.insert((*client, *group), (*session, *request));
                }
                self.abandon((*client, *group), "abandoned")
            }
            EventKind::Sent { frame, .. } => match &frame.message {
                Message::Request(request) => self.invoke(frame.group, request),
                _ => None,
            },
            EventKind::Replied {
                client,
                group,
                reply,
                ..
            } => {
                let operation = self.open.remove(&(*client, *group))?;
                Some(complete(operation, &reply.result))
            }
            EventKind::SessionLost { client, group } => {
                self.abandon((*client, *group), "session-lost")
            }
            _ => None,
        }?;
        Some(self.line(operation, event.tick))
    }

    /// Prints an `info` for each request still in flight, and reports what was left out.
    pub(crate) fn finish(mut self, tick: Tick) {
        for operation in std::mem::take(&mut self.open).into_values() {
            out::text(&self.line(with_error(operation, "info", "no-reply"), tick));
        }
        if self.omitted > 0 {
            let count = counted(self.omitted, "request", "requests");
            out::note!("the history omits {count} for metadata or unreplicated consumer offsets");
        }
    }

    fn invoke(&mut self, group: GroupId, request: &Request) -> Option<Value> {
        let key = (request.client, group);
        if self.unsent.get(&key) != Some(&(request.session, request.request)) {
            return None;
        }
        self.unsent.remove(&key);
        let Some((function, value)) =
            jepsen_call(&request.body).filter(|_| group != GROUP_METADATA)
        else {
            self.omitted += 1;
            return None;
        };
        let process = *self.processes.entry(key).or_insert_with(|| {
            self.next_process += 1;
            self.next_process - 1
        });
        let operation = json!({
            "type": "invoke",
            "process": process,
            "f": function,
            "key": group.0,
            "value": value,
            "client": request.client.0,
        });
        self.open.insert(key, operation.clone());
        Some(operation)
    }

    /// Ends an operation as `info`. It may still take effect, so its process id is never reused.
    fn abandon(&mut self, key: ClientGroup, error: &str) -> Option<Value> {
        let operation = self.open.remove(&key)?;
        self.processes.remove(&key);
        Some(with_error(operation, "info", error))
    }

    fn line(&mut self, mut operation: Value, tick: Tick) -> String {
        operation["index"] = self.next_index.into();
        operation["time"] = (tick.0 * TICK_MICROS * 1_000).into();
        self.next_index += 1;
        format!("{operation}\n")
    }
}

/// Returns the Jepsen function and arguments of a request, or `None` if it need not be
/// linearizable.
fn jepsen_call(body: &[u8]) -> Option<(&'static str, Value)> {
    Some(match Command::decode(body).ok()? {
        Command::SendMessages { payloads } if payloads.pinned().is_some() => (
            "send",
            json!({ "messages": texts(payloads), "pinned": true }),
        ),
        Command::PollPinned => ("read-back", json!({})),
        Command::SendMessages { payloads } => ("send", json!({ "messages": texts(payloads) })),
        Command::Poll { from, count } => ("poll", json!({ "from": from, "count": count })),
        Command::StoreOffset { consumer, offset } => (
            "store-offset",
            json!({ "consumer": consumer, "offset": offset }),
        ),
        Command::GetOffset { consumer } => ("get-offset", json!({ "consumer": consumer })),
        Command::DeleteOffset { consumer } => ("delete-offset", json!({ "consumer": consumer })),
        Command::NoteOffset { .. } | Command::GetNotedOffset { .. } => return None,
    })
}

/// Adds the result of a reply to its invocation.
fn complete(mut operation: Value, result: &[u8]) -> Value {
    let function = operation["f"].as_str().unwrap_or_default().to_owned();
    operation["type"] = "ok".into();
    let value = &mut operation["value"];
    match (function.as_str(), Answer::decode(result)) {
        ("send", Ok(Answer::Sent { first, count })) => {
            value["first"] = first.into();
            value["count"] = count.into();
        }
        ("send", Ok(Answer::Refused(Refusal::Full { .. }))) => {
            return with_error(operation, "fail", "full");
        }
        ("poll", Ok(Answer::Messages { first, payloads })) => {
            value["first"] = first.into();
            value["messages"] = texts(payloads).into();
        }
        ("read-back", Ok(Answer::Messages { payloads, .. })) => {
            value["messages"] = texts(payloads).into();
        }
        ("get-offset", Ok(Answer::Offset(offset))) => value["offset"] = offset.into(),
        ("store-offset", Ok(Answer::Stored)) | ("delete-offset", Ok(Answer::Deleted)) => {}
        ("store-offset", Ok(Answer::Refused(Refusal::OutOfRange { next }))) => {
            value["next"] = next.into();
            return with_error(operation, "fail", "out-of-range");
        }
        ("delete-offset", Ok(Answer::Refused(Refusal::UnknownConsumer))) => {
            return with_error(operation, "fail", "unknown-consumer");
        }
        // With a rule disabled, a client can get the reply to a different request.
        _ => return with_error(operation, "ok", "invalid-reply"),
    }
    operation
}

fn with_error(mut operation: Value, kind: &str, error: &str) -> Value {
    operation["type"] = kind.into();
    operation["error"] = error.into();
    operation
}

fn texts(payloads: Payloads<'_>) -> Vec<String> {
    let text = |bytes: &[u8]| {
        str::from_utf8(bytes).map_or_else(|_| bytes.escape_ascii().to_string(), str::to_owned)
    };
    payloads.iter().map(text).collect()
}
