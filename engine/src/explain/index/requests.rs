//! Lists every request of a run, across its retries, and the log entries that primaries made of them.

use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, ClientId, GroupId, Op, ReplicaId, RequestNumber, Tick, View};
use vsr::machine::Command;
use vsr::machine::codec::{self, Refusal, pinned_text, quoted};

use crate::diagnosis::connections;
use crate::run::Simulation;
use crate::trace::labels::messages_read;
use crate::trace::{Event, EventKind};
use crate::workload::Action;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    Write,
    Read,
    Other,
    Registration,
}

impl Purpose {
    pub(crate) const ALL: [Self; 4] = [Self::Write, Self::Read, Self::Other, Self::Registration];

    /// Its name in a question.
    pub(crate) fn key(self) -> &'static str {
        match self {
            Self::Registration => "registration",
            _ => self.noun(),
        }
    }

    fn of(body: &[u8], group: GroupId) -> Self {
        match Command::decode(body) {
            _ if group == vsr::ids::GROUP_METADATA => Self::Other,
            Ok(Command::SendMessages { .. }) => Self::Write,
            Ok(
                Command::Poll { .. }
                | Command::PollPinned
                | Command::GetOffset { .. }
                | Command::GetNotedOffset { .. },
            ) => Self::Read,
            _ => Self::Other,
        }
    }

    pub(crate) fn noun(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Read => "read",
            Self::Other => "request",
            Self::Registration => "session registration",
        }
    }
}

fn classify(body: &[u8], group: GroupId) -> (Purpose, Option<Action>) {
    let operation = (group == vsr::ids::GROUP_METADATA).then(|| Action::from_body(body));
    (Purpose::of(body, group), operation.flatten())
}

/// When an event happened, and its number.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Stamp {
    pub(crate) tick: Tick,
    pub(crate) event: u64,
}

impl Stamp {
    pub(crate) fn of(event: &Event) -> Self {
        Self {
            tick: event.tick,
            event: event.number,
        }
    }
}

/// The first attempt of a request.
#[derive(Clone, Copy)]
pub(crate) struct Sending {
    pub(crate) at: Stamp,
    pub(crate) to: ReplicaId,
    pub(crate) session: Op,
    number: RequestNumber,
}

#[derive(Clone, Copy)]
pub(crate) struct Answer {
    pub(crate) at: Stamp,
    pub(crate) op: Op,
    pub(crate) checksum: Checksum,
    pub(crate) view: View,
}

/// What a request has if an action submitted it.
pub(crate) struct Scripted {
    pub(crate) id: u32,
    body_checksum: Checksum,
    /// The message of a typed write.
    pub(crate) text: Option<String>,
    /// What a read returned.
    pub(crate) result: Option<String>,
}

pub(crate) struct Request {
    pub(crate) client: ClientId,
    pub(crate) group: GroupId,
    pub(crate) purpose: Purpose,
    /// What it asks of the metadata group.
    pub(crate) operation: Option<Action>,
    /// The action that submitted it, or else its first attempt.
    pub(crate) began: Stamp,
    pub(crate) scripted: Option<Box<Scripted>>,
    pub(crate) sent: Option<Sending>,
    pub(crate) attempts: u32,
    pub(crate) answer: Option<Answer>,
    /// When its client gave it up, and the event in which it lost its session, if that is why.
    pub(crate) abandoned: Option<(Tick, Option<u64>)>,
}

impl Request {
    pub(crate) fn text(&self) -> Option<&str> {
        self.scripted.as_ref()?.text.as_deref()
    }

    /// Such as `“milk”` or `C1’s write`.
    pub(crate) fn name(&self) -> String {
        let described = || format!("C{}’s {}", self.client, self.purpose.noun());
        self.text().map_or_else(described, quoted)
    }

    /// Zero for a registration, and before it is sent.
    pub(crate) fn number(&self) -> RequestNumber {
        self.sent.map_or(RequestNumber(0), |it| it.number)
    }

    pub(crate) fn ended(&self) -> Option<Tick> {
        self.answer
            .map(|it| it.at.tick)
            .or(self.abandoned.map(|it| it.0))
    }
}

/// A log entry, when it was prepared.
#[derive(Clone, Copy)]
pub(crate) struct Entry {
    pub(crate) group: GroupId,
    pub(crate) op: Op,
    pub(crate) checksum: Checksum,
    pub(crate) view: View,
    pub(crate) primary: ReplicaId,
    pub(crate) at: Stamp,
    /// Its index among the requests. A handover has none.
    pub(crate) request: Option<usize>,
}

/// A read that one replica answered from its own state.
pub(crate) struct LocalRead {
    pub(crate) at: Stamp,
    pub(crate) group: GroupId,
    pub(crate) client: ClientId,
    pub(crate) replica: ReplicaId,
    pub(crate) executed: Op,
    pub(crate) result: Option<String>,
}

#[derive(Default)]
pub(crate) struct Requests {
    pub(crate) all: Vec<Request>,
    /// The indices of the typed writes.
    pub(crate) typed: Vec<usize>,
    pub(crate) entries: Vec<Entry>,
    pub(crate) local_reads: Vec<LocalRead>,
    /// The indices of those that have not ended.
    open: Vec<usize>,
    next_scripted: u32,
}

impl Requests {
    /// Call it at the end of the event's tick.
    pub(crate) fn observe(&mut self, sim: &Simulation, event: &Event) {
        let at = Stamp::of(event);
        match event.kind {
            EventKind::Acted(ref act) if !act.action.verb.is_fault() => self.add_scripted(sim, at),
            EventKind::Requested {
                client,
                group,
                to,
                session,
                request: number,
                attempts,
                body_checksum,
                ..
            } => {
                let sending = Sending {
                    at,
                    to,
                    session,
                    number,
                };
                let index = self.on_sent(sim, (client, group), sending, body_checksum);
                self.all[index].attempts = attempts + 1;
            }
            EventKind::Replied {
                client,
                group,
                ref reply,
                view,
                ..
            } => {
                if let Some(request) = self.end(client, group) {
                    let (op, checksum) = (reply.op, reply.checksum);
                    request.answer = Some(Answer {
                        at,
                        op,
                        checksum,
                        view,
                    });
                    // The reply to a write is told as its acknowledgement, but this one stored nothing.
                    let result = codec::Answer::decode(&reply.result);
                    if let Ok(codec::Answer::Refused(Refusal::Full { .. })) = result {
                        request.purpose = Purpose::Other;
                    }
                    if let (Some(scripted), Purpose::Read) =
                        (&mut request.scripted, request.purpose)
                    {
                        scripted.result = messages_read(&reply.result);
                    }
                }
            }
            EventKind::SessionLost { client, group } => {
                if let Some(request) = self.end(client, group) {
                    request.abandoned = Some((at.tick, Some(at.event)));
                }
            }
            EventKind::Noted {
                replica,
                group,
                ref note,
            } => self.on_decision(sim, at, (replica, group), note),
            _ => {}
        }
    }

    /// Clients give up their requests to a deleted group. `last` is its last tick.
    pub(crate) fn end_group(&mut self, group: GroupId, last: Tick) {
        for index in self
            .open
            .extract_if(.., |&mut it| self.all[it].group == group)
            .collect::<Vec<_>>()
        {
            let request = &mut self.all[index];
            request.abandoned = Some((last.max(request.began.tick), None));
        }
    }

    pub(crate) fn is_scripted_pending(&self) -> bool {
        self.open.iter().any(|&it| self.all[it].scripted.is_some())
    }

    /// The request that a client has sent and still waits for.
    pub(crate) fn in_flight(&self, client: ClientId, group: GroupId) -> Option<usize> {
        self.open.iter().copied().find(|&index| {
            let it = &self.all[index];
            (it.client, it.group) == (client, group) && it.sent.is_some()
        })
    }

    fn end(&mut self, client: ClientId, group: GroupId) -> Option<&mut Request> {
        let index = self.in_flight(client, group)?;
        self.open.retain(|&it| it != index);
        Some(&mut self.all[index])
    }

    fn begin(
        &mut self,
        (client, group): (ClientId, GroupId),
        (purpose, operation): (Purpose, Option<Action>),
        began: Stamp,
    ) -> usize {
        self.open.push(self.all.len());
        self.all.push(Request {
            client,
            group,
            purpose,
            operation,
            began,
            scripted: None,
            sent: None,
            attempts: 0,
            answer: None,
            abandoned: None,
        });
        self.all.len() - 1
    }

    fn add_scripted(&mut self, sim: &Simulation, at: Stamp) {
        let (record, first) = (sim.record(), self.next_scripted);
        for tracked in record.tracker.requests().iter().filter(|it| it.id >= first) {
            self.next_scripted = tracked.id + 1;
            if tracked.local_replica.is_none() {
                let purpose = classify(&tracked.body, tracked.group);
                let index = self.begin((tracked.client, tracked.group), purpose, at);
                self.all[index].scripted = Some(Box::new(Scripted {
                    id: tracked.id,
                    body_checksum: checksum_bytes(&tracked.body),
                    text: pinned_text(&tracked.body).map(str::to_owned),
                    result: None,
                }));
                self.typed.extend(self.all[index].text().map(|_| index));
            }
        }
    }

    /// Returns the request's index.
    fn on_sent(
        &mut self,
        sim: &Simulation,
        (client, group): (ClientId, GroupId),
        sending: Sending,
        body: Checksum,
    ) -> usize {
        let identity = |it: Sending| (it.session, it.number);
        if let Some(index) = self.in_flight(client, group) {
            if self.all[index].sent.map(identity) == Some(identity(sending)) {
                return index;
            }
            // A client that restarts, or has to log in again, forgets its request without an event.
            self.end(client, group);
            self.all[index].abandoned = Some((sending.at.tick, None));
        }
        let queued = self.open.iter().copied().find(|&index| {
            let it = &self.all[index];
            (it.client, it.group) == (client, group)
                && it
                    .scripted
                    .as_ref()
                    .is_some_and(|it| it.body_checksum == body)
        });
        let index = queued.unwrap_or_else(|| {
            let connection = connections(sim.simulator(), group).find(|it| it.client() == client);
            let purpose = match connection.and_then(|it| it.pending_body()) {
                _ if sending.number.0 == 0 => (Purpose::Registration, None),
                Some(body) => classify(body, group),
                None => (Purpose::Other, None),
            };
            self.begin((client, group), purpose, sending.at)
        });
        self.all[index].sent = Some(sending);
        index
    }

    fn on_decision(
        &mut self,
        sim: &Simulation,
        at: Stamp,
        (replica, group): (ReplicaId, GroupId),
        note: &ProtocolEvent,
    ) {
        match *note {
            ProtocolEvent::Prepared { op, checksum, .. }
            | ProtocolEvent::HandoverPrepared { op, checksum, .. } => {
                let state = sim.simulator().group(replica, group);
                let header = state.and_then(|it| it.borrow().replica.log().header(op).cloned());
                // A primary that halted in the same tick has no log left to read.
                let Some(header) = header.filter(|it| it.checksum == checksum) else {
                    return;
                };
                let number = header.request_number();
                let is_its_request = |it: &Request| {
                    let is_same = |sent: Sending| {
                        sent.number == number && (number.0 == 0 || sent.session == header.session)
                    };
                    (it.client, it.group) == (header.client, group) && it.sent.is_some_and(is_same)
                };
                let request = match header.hands_over_to() {
                    Some(_) => None,
                    None => self.all.iter().rposition(is_its_request),
                };
                self.entries.push(Entry {
                    group,
                    op,
                    checksum,
                    view: header.view,
                    primary: replica,
                    at,
                    request,
                });
            }
            ProtocolEvent::ReadLocally {
                client,
                executed,
                ref result,
            } => self.local_reads.push(LocalRead {
                at,
                group,
                client,
                replica,
                executed,
                result: messages_read(result),
            }),
            _ => {}
        }
    }
}
