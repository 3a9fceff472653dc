//! A client's connection to one group. It registers a session, keeps one request in flight, retries at the
//! next replica or at all of them after a timeout, and registers again after eviction. It is a pure state
//! machine that returns messages and events to its caller.

use std::fmt;
use std::rc::Rc;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GroupId, Op, Process, ReplicaId, RequestNumber, Tick, View};
use vsr::message::{Frame, Message, Operation, Reply, Request};
use vsr::mutation::{Mutation, Mutations};

use crate::sim::client::round_trip::RoundTrip;
use crate::trace::EventKind;

/// How often a request is resent within one timeout after a redirect.
const EAGER_RESENDS: u64 = 32;

/// An output of a client connection. The caller must perform these in order.
#[derive(Clone, Debug)]
pub enum ConnectionEffect {
    Send {
        to: ReplicaId,
        group: GroupId,
        message: Message,
    },
    /// An event to record: a request about to be sent, a reply received or a session lost.
    Event(EventKind),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ConnectionState {
    /// No session. The connection registers one on its next tick.
    Idle,
    /// A register request is in flight.
    Registering,
    /// The connection has a session and no request in flight.
    Registered,
    /// A request is in flight.
    Waiting,
}

/// Why a connection cannot accept a request now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SubmitError {
    /// The connection has not finished registering.
    NoSession,
    /// The previous request is still in flight.
    Waiting {
        request: RequestNumber,
    },
    NoSuchReplica {
        replica: ReplicaId,
    },
}

impl fmt::Display for SubmitError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoSession => write!(f, "the client has no session yet"),
            Self::Waiting { request } => {
                write!(
                    f,
                    "the client is still waiting for the reply to request #{request}"
                )
            }
            Self::NoSuchReplica { replica } => write!(f, "there is no replica R{replica}"),
        }
    }
}

/// A request that awaits its reply.
#[derive(Clone, Debug)]
struct InFlight {
    request: Rc<Request>,
    first_sent: Tick,
    last_sent: Tick,
    sends: u32,
    /// Whether the last attempt went to every replica.
    is_broadcast: bool,
    /// Whether the replica rejected the request until the client logs in.
    needs_login: bool,
    /// How many attempts have timed out.
    timeouts: u32,
    redirected_at: Option<Tick>,
}

impl InFlight {
    /// For one timeout after a redirect, a request is resent quickly, because the new primary may not be ready yet.
    fn eager_until(&self, timeout_ticks: u32) -> Tick {
        Tick(
            self.redirected_at
                .map_or(0, |it| it.0 + u64::from(timeout_ticks)),
        )
    }
}

/// A request to send as soon as the session is registered.
#[derive(Clone, Debug)]
pub(in crate::sim) struct DeferredRequest {
    pub(in crate::sim) body: Rc<[u8]>,
    pub(in crate::sim) target: Option<ReplicaId>,
}

/// One client's session with one group.
#[derive(Clone, Debug)]
pub struct Connection {
    id: ClientId,
    group: GroupId,
    deferred: Option<DeferredRequest>,
    replica_count: u8,
    request_timeout_ticks: u32,
    pub(in crate::sim) retries_to_all: bool,
    session: Option<Op>,
    /// The newest session so far. A registration asks for a newer one, and a stale reply must not
    /// revive an older one.
    newest_session: Op,
    /// Whether an earlier process had this client id, so that the next session may be that one's.
    may_inherit_session: bool,
    request: RequestNumber,
    /// The number of each session's first request. A reply names only a client id, a session and a number, so
    /// processes that may have the same id must not use the same numbers.
    pub first_request: RequestNumber,
    in_flight: Option<InFlight>,
    /// The highest view seen in a reply.
    view: View,
    target: ReplicaId,
    replies: u64,
    round_trip: RoundTrip,
}

impl Connection {
    /// Creates a connection with no session, targeting the primary of view 0.
    #[must_use]
    pub fn new(
        id: ClientId,
        group: GroupId,
        replica_count: u8,
        request_timeout_ticks: u32,
    ) -> Self {
        Self {
            id,
            group,
            deferred: None,
            replica_count,
            request_timeout_ticks,
            retries_to_all: false,
            session: None,
            newest_session: Op(0),
            may_inherit_session: false,
            request: RequestNumber(0),
            first_request: RequestNumber(1),
            in_flight: None,
            view: View(0),
            target: View(0).primary(replica_count),
            replies: 0,
            round_trip: RoundTrip::default(),
        }
    }

    /// All groups have the same members, so a new connection starts with the newest that its client knows.
    pub(super) fn adopt_members_of(&mut self, other: &Self) {
        self.view = self.view.max(other.view.base());
        self.target = self.view.primary(self.replica_count);
    }

    pub(in crate::sim) fn defer(&mut self, request: DeferredRequest) {
        self.deferred = Some(request);
    }

    /// Abandons the current session, registers a new one, and then sends `body`.
    pub fn register_again_with(
        &mut self,
        now: Tick,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
        out: &mut Vec<ConnectionEffect>,
    ) {
        self.session = None;
        self.request = RequestNumber(0);
        self.defer(DeferredRequest { body, target });
        self.register(now, out);
    }

    /// Starts over as a new process with the same client id. A request in flight has an unknown outcome.
    ///
    /// The process registers twice, but late replies can still give it its predecessor's session. So it also uses other
    /// request numbers. A real client draws them at random; these are easier to read.
    pub(in crate::sim) fn respawn(
        &mut self,
        mutations: Mutations,
        out: &mut Vec<ConnectionEffect>,
    ) {
        let (client, group) = (self.id, self.group);
        if self.state() == ConnectionState::Waiting {
            out.push(ConnectionEffect::Event(EventKind::SessionLost {
                client,
                group,
            }));
        }
        let used = self.first_request.0 + self.replies;
        let mut first_request = RequestNumber(used.next_multiple_of(1_000) + 1);
        let mutation = Mutation::ReuseRequestNumbers;
        if mutations.contains(mutation) {
            first_request = RequestNumber(1);
            let (replica, note) = (self.target, ProtocolEvent::Mutated { mutation });
            out.push(ConnectionEffect::Event(EventKind::Noted {
                replica,
                group,
                note,
            }));
        }
        *self = Self {
            deferred: self.deferred.take(),
            retries_to_all: self.retries_to_all,
            may_inherit_session: true,
            first_request,
            replies: self.replies,
            ..Self::new(
                client,
                group,
                self.replica_count,
                self.request_timeout_ticks,
            )
        };
    }

    /// Registers a session if there is none, or retries a timed-out request.
    #[inline]
    pub fn tick(&mut self, now: Tick, out: &mut Vec<ConnectionEffect>) {
        if self.state() == ConnectionState::Idle {
            self.register(now, out);
        } else if now >= self.next_due() {
            let timeout = self.request_timeout_ticks;
            let Some(in_flight) = self
                .in_flight
                .as_mut()
                .filter(|it| now > it.eager_until(timeout))
            else {
                return self.send(now, false, out);
            };
            // The members may have changed, so after a round without a reply every machine gets a turn.
            let mut candidates = self.view.members(self.replica_count);
            in_flight.timeouts += 1;
            if in_flight.timeouts >= u32::from(candidates.len()) {
                candidates = ReplicaSet::first(self.replica_count);
            }
            if !self.retries_to_all {
                self.target = candidates.after(self.target).next().unwrap_or(self.target);
            }
            self.send(now, self.retries_to_all, out);
        }
    }

    /// Turns to the primary of a newer view that a replica has pointed out.
    fn on_redirect(
        &mut self,
        now: Tick,
        from: ReplicaId,
        view: View,
        out: &mut Vec<ConnectionEffect>,
    ) {
        if view <= self.view {
            return;
        }
        self.update_target(from, view);
        if let Some(in_flight) = &mut self.in_flight {
            in_flight.redirected_at = Some(now);
            self.send(now, false, out);
        }
    }

    pub(in crate::sim) fn on_login_required(&mut self, session: Op, request: RequestNumber) {
        if let Some(in_flight) = &mut self.in_flight {
            let sent = &in_flight.request;
            in_flight.needs_login |= (sent.session, sent.request) == (session, request);
        }
    }

    /// Resends any request that `replica` had rejected because the client was not logged in.
    pub(in crate::sim) fn on_logged_in(
        &mut self,
        now: Tick,
        replica: ReplicaId,
        out: &mut Vec<ConnectionEffect>,
    ) {
        let Some(in_flight) = self.in_flight.as_ref().filter(|it| it.needs_login) else {
            return;
        };
        if in_flight.is_broadcast {
            // This completes the last attempt, so it must not postpone the next.
            self.transmit(in_flight, replica, out);
        } else if self.target == replica {
            self.send(now, false, out);
        }
    }

    /// Sends `body` to `target`, or by default to the last known primary.
    ///
    /// # Errors
    /// Fails if there is no session, a request is in flight, or `target` does not exist.
    pub fn submit(
        &mut self,
        now: Tick,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
        out: &mut Vec<ConnectionEffect>,
    ) -> Result<(), SubmitError> {
        let session = self.session.ok_or(SubmitError::NoSession)?;
        if self.in_flight.is_some() {
            let request = self.request;
            return Err(SubmitError::Waiting { request });
        }
        if let Some(replica) = target {
            if replica.0 >= self.replica_count {
                return Err(SubmitError::NoSuchReplica { replica });
            }
            self.target = replica;
        }
        self.request = RequestNumber(self.request.0 + 1).max(self.first_request);
        self.start_request(now, session, Operation::Machine, body, out);
        Ok(())
    }

    /// Handles a message from a replica. Ignores stale and duplicate replies.
    pub fn on_frame(&mut self, now: Tick, frame: &Frame, out: &mut Vec<ConnectionEffect>) {
        let Process::Replica(from) = frame.from else {
            return;
        };
        if frame.to != Process::Client(self.id) || frame.group != self.group {
            return;
        }
        match &frame.message {
            Message::Reply(reply) => self.on_reply(now, from, frame.view, reply, out),
            Message::Pong { .. } => self.on_redirect(now, from, frame.view, out),
            Message::Eviction {
                session, request, ..
            } if self.is_in_flight(*session, *request) => {
                self.update_target(from, frame.view);
                self.lose_session(now, out);
            }
            _ => {}
        }
    }

    fn on_reply(
        &mut self,
        now: Tick,
        from: ReplicaId,
        view: View,
        reply: &Rc<Reply>,
        out: &mut Vec<ConnectionEffect>,
    ) {
        if reply.client != self.id {
            return;
        }
        let is_expected = match self.state() {
            ConnectionState::Registering => {
                reply.request == RequestNumber(0) && reply.session > self.newest_session
            }
            ConnectionState::Waiting => self.is_in_flight(reply.session, reply.request),
            ConnectionState::Idle | ConnectionState::Registered => false,
        };
        if !is_expected {
            return;
        }
        let Some(in_flight) = self.in_flight.take() else {
            return;
        };
        self.update_target(from, view);
        self.replies += 1;
        let latency_ticks = now.0.saturating_sub(in_flight.first_sent.0);
        if in_flight.sends == 1 {
            self.round_trip.observe(latency_ticks);
        }
        if in_flight.request.operation == Operation::Register {
            self.session = Some(reply.session);
            self.newest_session = reply.session;
        }
        out.push(ConnectionEffect::Event(EventKind::Replied {
            client: self.id,
            group: self.group,
            reply: Rc::clone(reply),
            view,
            latency_ticks,
        }));
        if std::mem::take(&mut self.may_inherit_session) {
            self.session = None;
            self.register(now, out);
        } else if let Some(DeferredRequest { body, target }) = self.deferred.take() {
            // Cannot fail: the session was just registered, and the caller validated the target.
            let _ = self.submit(now, body, target, out);
        }
    }

    /// Whether the given state machine request is in flight. Any rejection of that request ends the
    /// session, even for a stale or reused request number, because a retry could never succeed.
    fn is_in_flight(&self, session: Op, request: RequestNumber) -> bool {
        self.state() == ConnectionState::Waiting
            && self.session == Some(session)
            && self.request == request
    }

    /// Registers a new session. The request in flight has an unknown outcome, and is never retried.
    fn lose_session(&mut self, now: Tick, out: &mut Vec<ConnectionEffect>) {
        self.session = None;
        self.in_flight = None;
        self.request = RequestNumber(0);
        let (client, group) = (self.id, self.group);
        out.push(ConnectionEffect::Event(EventKind::SessionLost {
            client,
            group,
        }));
        self.register(now, out);
    }

    /// Updates the last known primary from a reply. Replies from older views are ignored.
    fn update_target(&mut self, from: ReplicaId, view: View) {
        if view > self.view {
            self.view = view;
            self.target = view.primary(self.replica_count);
        } else if view == self.view {
            self.target = from;
        }
    }

    fn register(&mut self, now: Tick, out: &mut Vec<ConnectionEffect>) {
        let previous = self.newest_session;
        self.start_request(now, previous, Operation::Register, Rc::from([]), out);
    }

    fn start_request(
        &mut self,
        now: Tick,
        session: Op,
        operation: Operation,
        body: Rc<[u8]>,
        out: &mut Vec<ConnectionEffect>,
    ) {
        let request = Rc::new(Request {
            client: self.id,
            session,
            request: self.request,
            operation,
            body_checksum: checksum_bytes(&body),
            body,
        });
        self.in_flight = Some(InFlight {
            request,
            first_sent: now,
            last_sent: now,
            sends: 0,
            is_broadcast: false,
            needs_login: false,
            timeouts: 0,
            redirected_at: None,
        });
        self.send(now, false, out);
    }

    /// Makes one attempt, at the target or at every replica.
    fn send(&mut self, now: Tick, to_all: bool, out: &mut Vec<ConnectionEffect>) {
        let Some(mut in_flight) = self.in_flight.take() else {
            return;
        };
        let replicas = (0..self.replica_count).map(ReplicaId);
        for to in replicas.filter(|&it| to_all || self.is_addressed(&in_flight, it)) {
            self.transmit(&in_flight, to, out);
        }
        in_flight.last_sent = now;
        in_flight.is_broadcast = to_all;
        in_flight.needs_login = false;
        in_flight.sends += 1;
        self.in_flight = Some(in_flight);
    }

    /// The primary that a redirect named may only be slow to start, so it gets every attempt while the others take turns.
    fn is_addressed(&self, in_flight: &InFlight, replica: ReplicaId) -> bool {
        replica == self.target
            || (in_flight.redirected_at.is_some()
                && replica == self.view.primary(self.replica_count))
    }

    fn transmit(&self, in_flight: &InFlight, to: ReplicaId, out: &mut Vec<ConnectionEffect>) {
        let request = &in_flight.request;
        out.push(ConnectionEffect::Event(EventKind::Requested {
            client: self.id,
            group: self.group,
            to,
            session: self.session(),
            request: request.request,
            attempts: in_flight.sends,
            body_checksum: request.body_checksum,
        }));
        out.push(ConnectionEffect::Send {
            to,
            group: self.group,
            message: Message::Request(Rc::clone(request)),
        });
    }

    /// Whether the request in flight was last sent to `replica`.
    pub(crate) fn has_sent_to(&self, replica: ReplicaId) -> bool {
        let in_flight = self.in_flight.as_ref();
        in_flight.is_some_and(|it| it.is_broadcast || self.is_addressed(it, replica))
    }

    /// Returns the next tick in which [`Self::tick`] has work to do, assuming no other input.
    pub fn next_due(&self) -> Tick {
        let timeout = u64::from(self.request_timeout_ticks.max(1));
        match (&self.in_flight, self.state()) {
            (Some(in_flight), _)
                if in_flight.last_sent < in_flight.eager_until(self.request_timeout_ticks) =>
            {
                Tick(in_flight.last_sent.0 + timeout.div_ceil(EAGER_RESENDS))
            }
            (Some(in_flight), _) => Tick(in_flight.last_sent.0.saturating_add(timeout)),
            (None, ConnectionState::Idle) => Tick(0),
            (None, _) => Tick(u64::MAX),
        }
    }

    /// Sets the retry timeout. For a request in flight, it is measured from the last send.
    pub(crate) fn set_request_timeout_ticks(&mut self, ticks: u32) {
        self.request_timeout_ticks = ticks;
    }

    /// Whether [`Self::submit`] would accept a request.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.state() == ConnectionState::Registered
    }

    #[must_use]
    pub(crate) fn state(&self) -> ConnectionState {
        match (self.session, &self.in_flight) {
            (None, None) => ConnectionState::Idle,
            (None, Some(_)) => ConnectionState::Registering,
            (Some(_), None) => ConnectionState::Registered,
            (Some(_), Some(_)) => ConnectionState::Waiting,
        }
    }

    #[must_use]
    pub(crate) fn client(&self) -> ClientId {
        self.id
    }

    #[must_use]
    pub(crate) fn group(&self) -> GroupId {
        self.group
    }

    /// Returns the session number, or zero without a session.
    #[must_use]
    pub(crate) fn session(&self) -> Op {
        self.session.unwrap_or_default()
    }

    /// Returns the number of the session's latest request, or zero before the first.
    #[must_use]
    pub(crate) fn request(&self) -> RequestNumber {
        self.request
    }

    /// Returns the replica that the current or next request goes to.
    #[must_use]
    pub(crate) fn target(&self) -> ReplicaId {
        self.target
    }

    /// Returns the tick at which the request in flight was first sent.
    #[must_use]
    pub(crate) fn first_sent_at(&self) -> Option<Tick> {
        self.in_flight.as_ref().map(|flight| flight.first_sent)
    }

    /// Returns the smoothed reply latency, or `None` before the first sample.
    #[must_use]
    pub(crate) fn average_latency_ticks(&self) -> Option<u64> {
        self.round_trip.average_ticks()
    }

    /// Returns how many times the request in flight has been sent.
    #[must_use]
    pub(crate) fn attempts(&self) -> u32 {
        self.in_flight.as_ref().map_or(0, |flight| flight.sends)
    }

    /// Returns the body of the state machine request that is in flight or waiting for a session.
    #[must_use]
    pub(crate) fn pending_body(&self) -> Option<&Rc<[u8]>> {
        if let Some(first) = &self.deferred {
            return Some(&first.body);
        }
        let flight = self.in_flight.as_ref()?;
        (flight.request.operation == Operation::Machine).then_some(&flight.request.body)
    }

    /// Returns the number of accepted replies, including those to register requests.
    #[must_use]
    pub(crate) fn replies(&self) -> u64 {
        self.replies
    }
}

#[cfg(test)]
mod tests;
