//! Checks every accepted reply against a reference model that executes the committed entries: exactly once
//! (I5), real-time order (I6) and durability (I4). It keeps records only for requests in flight, and never
//! reads a replica's state.

mod rejections;
mod rollback;

use std::rc::Rc;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, ClientId, Op, RequestNumber};
use vsr::machine::codec::{Answer, Command};
use vsr::machine::{Genesis, Retention};
use vsr::message::{Header, Operation, Prepare, Reply};
use vsr::mutation::Mutation;

use crate::trace::EventKind;
use crate::workload::model::metadata::MetadataModel;
use crate::workload::model::partition::PartitionModel;
use crate::workload::model::reference::{Expected, ReferenceModel};
use crate::workload::model::sessions::{RequestStatus, Sessions, session_opened_by};
use crate::workload::ops::PartitionSummary;
use crate::workload::outcome::{Coverage, Outcome};
pub(crate) use rejections::Refusal;
pub(super) use rollback::Losses;
use rollback::UndoLog;

/// The most findings buffered at once. One bug often makes every later reply wrong.
const FINDINGS_MAX: usize = 64;
/// Number of session registrations remembered per client. They all use request number 0, so a
/// client may accept a late reply to an old one.
const REGISTERS_MAX: usize = 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) enum AuditInvariant {
    /// Durability: acknowledged writes are not lost.
    I4,
    /// Each request executes exactly once.
    I5,
    /// Linearizability: replies match a sequential execution in real-time order.
    I6,
    /// A replica's state matches the log that it executed.
    I9,
    /// Ops execute in order, without gaps.
    I10,
}

/// An invariant violation found in a reply, a committed entry or a replica's final state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AuditFinding {
    pub(crate) property: AuditInvariant,
    pub(crate) op: Op,
    pub(crate) client: Option<ClientId>,
    /// A one-sentence description for the user.
    pub(crate) text: String,
}

/// Checks one consensus group against its reference model.
#[derive(Debug)]
pub(crate) struct Auditor {
    pub(in crate::workload) model: ReferenceModel,
    sessions: Sessions,
    /// The last op that the reference model executed.
    pub(in crate::workload) executed: Op,
    /// Set when an op was skipped or lost. Replies are then no longer compared with the model.
    pub(in crate::workload) is_out_of_sync: bool,
    /// Set when the group has lost more executed ops than the model can undo.
    has_ended: bool,
    /// Kept only for a group that may lose executed ops.
    undo_log: Option<UndoLog>,
    losses: Losses,
    /// Set when a mutation lets primaries serve reads locally instead of through the log.
    has_local_reads: bool,
    /// The highest op whose reply a client accepted.
    pub(in crate::workload) acknowledged: Op,
    /// The offset just past the last acknowledged message.
    pub(in crate::workload) acknowledged_messages: u64,
    /// For each offset, the replicas whose copy of the message has been verified.
    pub(in crate::workload) verified_replicas: VecMap<u64, ReplicaSet>,
    in_flight: VecMap<(ClientId, Op, RequestNumber), InFlightRequest>,
    registrations: VecMap<ClientId, Registrations>,
    findings: Vec<AuditFinding>,
    replies_checked: u64,
    coverage: Coverage,
}

/// A state machine request whose client has not accepted a reply yet.
#[derive(Debug)]
struct InFlightRequest {
    body_checksum: Checksum,
    /// The highest acknowledged op when the request was first sent. Its own op must be higher.
    acked_when_sent: Op,
    executed: Option<Executed>,
    /// Set when the outcome will stay unknown, usually because the client lost its session.
    abandoned: bool,
}

#[derive(Clone, Debug)]
struct Executed {
    op: Op,
    checksum: Checksum,
    body: Rc<[u8]>,
    expected: Expected,
}

/// A client's most recently executed session registrations.
#[derive(Debug, Default)]
struct Registrations {
    recent: Vec<Registration>,
    is_truncated: bool,
}

#[derive(Debug, PartialEq, Eq)]
struct Registration {
    op: Op,
    checksum: Checksum,
    /// The session that it returns: the one that it opens, unless it is a repeat.
    session: Op,
}

impl Auditor {
    /// Creates a topic partition's auditor, for `sessions_max` sessions.
    #[must_use]
    pub(crate) fn for_partition(sessions_max: u32, retention: impl Into<Retention>) -> Self {
        let model = PartitionModel::new(retention.into());
        Self::new(sessions_max, ReferenceModel::Partition(model))
    }

    #[must_use]
    pub(crate) fn for_metadata(sessions_max: u32, genesis: &Genesis) -> Self {
        let model = MetadataModel::new(genesis);
        Self::new(sessions_max, ReferenceModel::Metadata(model))
    }

    fn new(sessions_max: u32, reference: ReferenceModel) -> Self {
        Self {
            model: reference,
            sessions: Sessions::new(sessions_max),
            executed: Op(0),
            is_out_of_sync: false,
            has_ended: false,
            undo_log: None,
            losses: Losses::default(),
            has_local_reads: false,
            acknowledged: Op(0),
            acknowledged_messages: 0,
            verified_replicas: VecMap::new(),
            in_flight: VecMap::new(),
            registrations: VecMap::new(),
            findings: Vec::new(),
            replies_checked: 0,
            coverage: Coverage::default(),
        }
    }

    /// Whether an auditor needs this event.
    #[must_use]
    #[inline]
    pub(crate) fn is_relevant(event: &EventKind) -> bool {
        match event {
            EventKind::Requested { attempts, .. } => *attempts == 0,
            EventKind::Replied { .. } | EventKind::SessionLost { .. } => true,
            EventKind::Noted { note, .. } => match note {
                ProtocolEvent::Executed { .. } | ProtocolEvent::SessionEvicted { .. } => true,
                ProtocolEvent::Mutated { .. } => is_local_read(note),
                _ => false,
            },
            EventKind::Sent { .. } => Refusal::from_event(event).is_some(),
            EventKind::Ended { .. }
            | EventKind::Acted(_)
            | EventKind::Skipped(_)
            | EventKind::Violated(_)
            | EventKind::Crashed { .. }
            | EventKind::Stopped { .. }
            | EventKind::Restarted { .. } => false,
        }
    }

    /// Processes an event of this group or its clients. Irrelevant events are ignored.
    pub(crate) fn observe(&mut self, event: &EventKind) {
        if self.has_ended {
            return;
        }
        if let Some(refusal) = Refusal::from_event(event) {
            return self.check_refusal(refusal);
        }
        match event {
            EventKind::Requested {
                client,
                session,
                request,
                attempts: 0,
                body_checksum,
                ..
            } => self.on_requested(*client, *session, *request, *body_checksum),
            EventKind::Replied {
                client,
                reply,
                view,
                ..
            } if self.losses.has_op(*view, reply.op) => {
                self.in_flight
                    .remove(&(*client, reply.session, reply.request));
            }
            EventKind::Replied { client, reply, .. } => self.on_replied(*client, reply),
            EventKind::SessionLost { client, .. } => self.on_session_lost(*client),
            EventKind::Noted {
                note:
                    ProtocolEvent::Executed {
                        prepare, effect, ..
                    },
                ..
            } => self.on_committed(prepare, *effect),
            EventKind::Noted { note, .. } if is_local_read(note) => self.has_local_reads = true,
            EventKind::Requested { .. }
            | EventKind::Noted { .. }
            | EventKind::Sent { .. }
            | EventKind::Ended { .. }
            | EventKind::Acted(_)
            | EventKind::Skipped(_)
            | EventKind::Crashed { .. }
            | EventKind::Stopped { .. }
            | EventKind::Restarted { .. }
            | EventKind::Violated(_) => {}
        }
    }

    /// Records that a client sent a request for the first time.
    pub(crate) fn on_requested(
        &mut self,
        client: ClientId,
        session: Op,
        request: RequestNumber,
        body_checksum: Checksum,
    ) {
        if request == RequestNumber(0) {
            return;
        }
        let sent = InFlightRequest {
            body_checksum,
            acked_when_sent: self.acknowledged,
            executed: None,
            abandoned: false,
        };
        self.in_flight.insert((client, session, request), sent);
    }

    /// Records that a replica executed an entry. `effect` is false if the replica skipped it as a
    /// duplicate or for an expired session. Only the first execution of each op is checked.
    pub(crate) fn on_committed(&mut self, prepare: &Prepare, effect: bool) {
        let header = &prepare.header;
        if header.op <= self.executed {
            return;
        }
        if header.op != self.executed.next() {
            self.is_out_of_sync = true;
            let text = format!(
                "op {} was executed right after op {}",
                header.op, self.executed
            );
            self.report_entry(AuditInvariant::I10, header, text);
        }
        self.executed = header.op;
        if let Some(log) = &mut self.undo_log {
            log.push(prepare, effect);
        }
        match header.operation {
            Operation::Root | Operation::Reconfigure => {}
            Operation::Register => self.register(header, effect),
            Operation::Machine => self.execute(prepare, effect),
        }
    }

    fn register(&mut self, header: &Header, effect: bool) {
        let (client, op, checksum) = (header.client, header.op, header.checksum);
        let existing = self.sessions.session_after(client, header.session);
        let opened = session_opened_by(header);
        let used = self.sessions.newest().max(header.session);
        let wrong = match existing {
            Some(session) if effect => Some(format!("is a repeat, but replaced session {session}")),
            None if !effect => Some("opened no session".to_owned()),
            None if opened <= used => Some(format!("opened session {opened} after session {used}")),
            _ => None,
        };
        if let Some(wrong) = wrong.filter(|_| !self.is_out_of_sync) {
            let text = format!("C{client}'s registration at op {op} {wrong}");
            self.report_entry(AuditInvariant::I5, header, text);
        }
        // Mirror the replica even if it was wrong, so that one bug is reported once.
        if effect {
            self.sessions.register(header);
        }
        let session = existing.filter(|_| !effect).unwrap_or(opened);
        let registers = self.registrations.entry(client).or_default();
        if registers.recent.len() == REGISTERS_MAX {
            registers.recent.remove(0);
            registers.is_truncated = true;
        }
        registers.recent.push(Registration {
            op,
            checksum,
            session,
        });
        // Requests from the client's older sessions can no longer take effect.
        let of_client = (client, Op(0), RequestNumber(0))..(client, session, RequestNumber(0));
        let dead: Vec<_> = self
            .in_flight
            .range(of_client)
            .map(|(key, _)| *key)
            .collect();
        for key in dead {
            if self.in_flight.get(&key).is_some_and(|sent| sent.abandoned) {
                self.in_flight.remove(&key);
            }
        }
    }

    fn execute(&mut self, prepare: &Prepare, effect: bool) {
        let header = &prepare.header;
        let (client, session, request) = (header.client, header.session, header.request);
        let status = self.sessions.request_status(client, session, request);
        self.check_effect(header, status, effect);
        if !effect {
            return;
        }
        // Mirror the replica even if it was wrong to apply the entry, so that one bug is reported
        // once.
        self.sessions.record_execution(header);
        if self.model.misreads(&prepare.body) {
            let text = format!(
                "op {} was decoded as another command than its client sent",
                header.op
            );
            self.report_entry(AuditInvariant::I9, header, text);
        }
        let expected = self.model.apply(prepare);
        self.match_request(prepare, status, expected);
    }

    fn check_effect(&mut self, header: &Header, status: RequestStatus, effect: bool) {
        if self.is_out_of_sync {
            return;
        }
        let (client, request) = (header.client, header.request);
        let wrong = match (status, effect) {
            (RequestStatus::New, true)
            | (RequestStatus::SessionExpired | RequestStatus::Duplicate, false) => return,
            (RequestStatus::New, false) => "had no effect although its session was open",
            (RequestStatus::SessionExpired, true) => "took effect after its session had ended",
            (RequestStatus::Duplicate, true) => "took effect twice",
        };
        let text = format!("C{client}'s request #{request} at op {}", header.op);
        self.report_entry(AuditInvariant::I5, header, format!("{text} {wrong}"));
    }

    /// Checks that an applied entry matches a request that its client sent, including the body.
    fn match_request(&mut self, prepare: &Prepare, status: RequestStatus, expected: Expected) {
        let header = &prepare.header;
        let key = (header.client, header.session, header.request);
        // After a loss, a delayed copy of a request that was already answered may execute again.
        let may_repeat = !self.losses.is_empty();
        let Some(sent) = self.in_flight.get_mut(&key) else {
            // `check_effect` has already reported duplicates and expired sessions.
            if status == RequestStatus::New && !self.is_out_of_sync && !may_repeat {
                let text = format!("op {} is a request that its client never sent", header.op);
                self.report_entry(AuditInvariant::I6, header, text);
            }
            return;
        };
        if sent.executed.is_some() {
            return;
        }
        let altered = sent.body_checksum != checksum_bytes(&prepare.body);
        sent.executed = Some(Executed {
            op: header.op,
            checksum: header.checksum,
            body: Rc::clone(&prepare.body),
            expected,
        });
        if sent.abandoned {
            self.in_flight.remove(&key);
        }
        if altered {
            let text = format!(
                "the body of op {} differs from what its client sent",
                header.op
            );
            self.report_entry(AuditInvariant::I6, header, text);
        }
    }

    /// Checks a reply that a client accepted.
    pub(crate) fn on_replied(&mut self, client: ClientId, reply: &Reply) {
        if let Ok(Answer::Noted { consumer, offset }) = Answer::decode(&reply.result)
            && self.model.partition().is_some()
        {
            self.check_unreplicated_offset(client, reply, (consumer, offset));
        } else if reply.op > self.executed {
            self.report_premature_reply(client, reply);
        } else if reply.request == RequestNumber(0) {
            self.check_register(client, reply);
        } else {
            self.check_reply(client, reply);
            let key = (client, reply.session, reply.request);
            self.in_flight.remove(&key);
        }
        self.acknowledged = self.acknowledged.max(reply.op);
        self.replies_checked += 1;
    }

    /// Checks a reply served from the primary's memory, outside the log. It must match the request,
    /// and its offset must refer to an existing message.
    fn check_unreplicated_offset(
        &mut self,
        client: ClientId,
        reply: &Reply,
        stored: (u8, Option<u64>),
    ) {
        let key = (client, reply.session, reply.request);
        let (consumer, offset) = stored;
        let get = Command::GetNotedOffset { consumer };
        let store = offset.map(|offset| Command::NoteOffset { consumer, offset });
        let request = [Some(get), store].into_iter().flatten().find(|command| {
            let sent = self.in_flight.get(&key);
            sent.is_some_and(|sent| sent.body_checksum == checksum_bytes(&command.encode()))
        });
        let model = self.model.partition();
        let next = model.map_or(0, PartitionModel::next_offset);
        // A primary's memory can outlive the messages that it refers to.
        let has_all_messages = !self.is_out_of_sync && self.losses.is_empty();
        let wrong = match (request, offset) {
            (None, _) => Some("got an in-memory offset that it did not request".to_owned()),
            (Some(_), Some(offset)) if offset >= next && has_all_messages => Some(format!(
                "got in-memory offset {offset}, but the topic ends before offset {next}"
            )),
            (Some(_), _) => None,
        };
        if let Some(wrong) = wrong {
            let text = format!("C{client} {wrong}");
            self.report_reply(AuditInvariant::I6, client, reply, text);
        } else if let Some(request) = request
            && let Some((action, outcome)) = Outcome::classify(&request.encode(), &reply.result)
        {
            self.coverage.record(action, outcome);
        }
        self.in_flight.remove(&key);
    }

    /// Reports a reply for an op that no replica has executed, and that could still be lost.
    fn report_premature_reply(&mut self, client: ClientId, reply: &Reply) {
        let text = format!(
            "C{client} got a reply for op {}, which no replica has executed",
            reply.op
        );
        self.report_reply(AuditInvariant::I4, client, reply, text);
        let key = (client, reply.session, reply.request);
        if let Some(sent) = self.in_flight.get_mut(&key) {
            sent.abandoned = true;
        }
    }

    fn check_register(&mut self, client: ClientId, reply: &Reply) {
        let known = self.registrations.get(&client);
        let claimed = Registration {
            op: reply.op,
            checksum: reply.checksum,
            session: reply.session,
        };
        let is_known = known.is_some_and(|known| known.recent.contains(&claimed));
        let may_be_older = known.is_some_and(|known| {
            let oldest = known.recent.first().filter(|_| known.is_truncated);
            oldest.is_some_and(|it| reply.op < it.op && reply.session <= it.session)
        });
        if !is_known && !may_be_older {
            let text = format!(
                "C{client} got session {} from op {}, which did not return it",
                reply.session, reply.op
            );
            self.report_reply(AuditInvariant::I6, client, reply, text);
        }
    }

    fn check_reply(&mut self, client: ClientId, reply: &Reply) {
        let key = (client, reply.session, reply.request);
        let Some(sent) = self.in_flight.get(&key) else {
            let text = format!("C{client} got a reply to a request that it never sent");
            self.report_reply(AuditInvariant::I6, client, reply, text);
            return;
        };
        let (acked_when_sent, executed) = (sent.acked_when_sent, sent.executed.clone());
        let is_in_log = executed.as_ref().is_some_and(|it| it.op == reply.op);
        if self.has_local_reads && !is_in_log {
            return self.check_local_read(client, reply, acked_when_sent);
        }
        if reply.op <= acked_when_sent {
            let text = format!(
                "request #{} of C{client} became op {}, although op {acked_when_sent} was acknowledged before it \
                 was sent",
                reply.request, reply.op
            );
            self.report_reply(AuditInvariant::I6, client, reply, text);
        }
        if self.is_out_of_sync {
            return;
        }
        let Some(executed) = executed
            .filter(|executed| executed.op == reply.op && executed.checksum == reply.checksum)
        else {
            let text = format!(
                "request #{} of C{client} got the reply for op {}, which is a different request",
                reply.request, reply.op
            );
            self.report_reply(AuditInvariant::I6, client, reply, text);
            return;
        };
        if let Some(difference) = executed.expected.describe_mismatch(&reply.result) {
            let text = format!(
                "C{client} got a wrong reply at op {}: {difference}",
                reply.op
            );
            self.report_reply(AuditInvariant::I6, client, reply, text);
        } else if let Some((action, outcome)) = Outcome::classify(&executed.body, &reply.result) {
            self.coverage.record(action, outcome);
        }
        if let Some(end) = executed.expected.sent_end_offset() {
            self.acknowledged_messages = self.acknowledged_messages.max(end);
        }
    }

    /// Checks that a read that bypassed the log saw every op acknowledged before it was sent.
    fn check_local_read(&mut self, client: ClientId, reply: &Reply, acked_when_sent: Op) {
        if reply.op < acked_when_sent {
            let text = format!(
                "stale read: C{client} saw the state at op {}, although op {acked_when_sent} was acknowledged \
                 before the read was sent",
                reply.op
            );
            self.report_reply(AuditInvariant::I6, client, reply, text);
        }
    }

    /// Records that a client lost its session. Its in-flight requests may or may not execute.
    pub(crate) fn on_session_lost(&mut self, client: ClientId) {
        let mut settled = Vec::new();
        for (key, sent) in self.in_flight.iter_mut() {
            if key.0 == client {
                sent.abandoned = true;
                if sent.executed.is_some() {
                    settled.push(*key);
                }
            }
        }
        for key in settled {
            self.in_flight.remove(&key);
        }
    }

    fn report_entry(&mut self, invariant: AuditInvariant, header: &Header, text: String) {
        self.push_finding(AuditFinding {
            property: invariant,
            op: header.op,
            client: Some(header.client),
            text,
        });
    }

    fn report_reply(
        &mut self,
        invariant: AuditInvariant,
        client: ClientId,
        reply: &Reply,
        text: String,
    ) {
        self.push_finding(AuditFinding {
            property: invariant,
            op: reply.op,
            client: Some(client),
            text,
        });
    }

    pub(in crate::workload) fn push_finding(&mut self, finding: AuditFinding) {
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push(finding);
        }
    }

    /// Returns the findings since the last call.
    pub(crate) fn take_findings(&mut self) -> Vec<AuditFinding> {
        std::mem::take(&mut self.findings)
    }

    /// Whether the auditor's bookkeeping is bounded by the number of clients rather than requests.
    #[cfg(test)]
    pub(in crate::workload) fn is_memory_bounded(&self) -> bool {
        let clients = usize::from(vsr::ids::CLIENTS_MAX);
        self.in_flight.len() <= 2 * clients && self.registrations.len() <= clients
    }

    /// The partition state that the request generator needs. The metadata group has the default.
    #[must_use]
    pub(crate) fn partition_summary(&self) -> PartitionSummary {
        let model = self.model.partition();
        model.map(PartitionModel::summary).unwrap_or_default()
    }

    /// The last op that the reference model executed.
    #[must_use]
    pub(crate) fn executed(&self) -> Op {
        self.executed
    }

    /// The highest op whose reply a client accepted.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn acknowledged(&self) -> Op {
        self.acknowledged
    }

    /// Returns the outcome counts of the accepted replies.
    #[must_use]
    pub(crate) fn coverage(&self) -> &Coverage {
        &self.coverage
    }

    /// The number of replies checked against the model, which is used to detect a vacuous run.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn replies_checked(&self) -> u64 {
        self.replies_checked
    }
}

/// Whether the event shows a primary serving a read locally, which only a mutation allows.
fn is_local_read(note: &ProtocolEvent) -> bool {
    let mutation = Mutation::ServeLocalReads;
    *note == ProtocolEvent::Mutated { mutation }
}

#[cfg(test)]
mod tests;
