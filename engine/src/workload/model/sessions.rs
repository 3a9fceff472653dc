//! The reference model of client sessions. It must share no code with the real session table.

use vsr::collections::VecMap;
use vsr::ids::{Checksum, ClientId, Op, RequestNumber};
use vsr::message::Header;

/// How many replies per session a replica must be able to resend.
const CACHED_REPLIES: usize = 5;

/// The open client sessions and the highest request executed in each (protocol section 8).
#[derive(Clone, Debug)]
pub(in crate::workload) struct Sessions {
    max: u32,
    open: Vec<Session>,
    /// The latest session of each client that was evicted.
    evicted: VecMap<ClientId, Op>,
}

#[derive(Clone, Debug)]
struct Session {
    client: ClientId,
    epoch: Op,
    /// The op and body checksum of its registration. With logins, the body is the user.
    registration: (Op, Checksum),
    highest: RequestNumber,
    last_commit: Op,
    /// The number and body checksum of the latest requests, oldest first.
    cached: Vec<(RequestNumber, Checksum)>,
}

/// Whether a committed request should be applied to the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::workload) enum RequestStatus {
    New,
    /// The client has no session, or the request belongs to an older session.
    SessionExpired,
    /// This request or a later one has already been applied.
    Duplicate,
}

/// A session's number is the op of its registration, unless its header names a higher one.
pub(in crate::workload) fn session_opened_by(registration: &Header) -> Op {
    registration.op.max(Op(registration.request.0))
}

impl Sessions {
    pub(in crate::workload) fn new(max: u32) -> Self {
        let (open, evicted) = (Vec::new(), VecMap::new());
        Self { max, open, evicted }
    }

    /// The client's open session, if it is newer than `previous`. It answers a registration that
    /// names `previous`.
    pub(in crate::workload) fn session_after(&self, client: ClientId, previous: Op) -> Option<Op> {
        let open = self.open.iter().find(|it| it.client == client)?;
        Some(open.epoch).filter(|&epoch| epoch > previous)
    }

    /// The highest number that a session has had. An evicted one was followed by a higher one.
    pub(in crate::workload) fn newest(&self) -> Op {
        self.open.iter().map(|it| it.epoch).max().unwrap_or(Op(0))
    }

    /// Opens a session. If the table is full, evicts the session with the oldest last commit.
    pub(in crate::workload) fn register(&mut self, registration: &Header) {
        let client = registration.client;
        self.open.retain(|session| session.client != client);
        let full = self.open.len() as u64 >= u64::from(self.max.max(1));
        let oldest = (0..self.open.len()).min_by_key(|&index| self.open[index].last_commit);
        if full && let Some(index) = oldest {
            let session = self.open.remove(index);
            self.evicted.insert(session.client, session.epoch);
        }
        self.open.push(Session {
            client,
            epoch: session_opened_by(registration),
            registration: (registration.op, registration.body_checksum),
            highest: RequestNumber(0),
            last_commit: registration.op,
            cached: Vec::new(),
        });
    }

    pub(in crate::workload) fn request_status(
        &self,
        client: ClientId,
        epoch: Op,
        request: RequestNumber,
    ) -> RequestStatus {
        match self.open.iter().find(|session| session.client == client) {
            Some(session) if session.epoch == epoch && request > session.highest => {
                RequestStatus::New
            }
            Some(session) if session.epoch == epoch => RequestStatus::Duplicate,
            Some(_) | None => RequestStatus::SessionExpired,
        }
    }

    /// Records that an entry's request was applied.
    pub(in crate::workload) fn record_execution(&mut self, header: &Header) {
        let is_match = |it: &&mut Session| (it.client, it.epoch) == (header.client, header.session);
        if let Some(session) = self.open.iter_mut().find(is_match) {
            session.highest = session.highest.max(header.request);
            session.last_commit = header.op;
            if session.cached.len() == CACHED_REPLIES {
                session.cached.remove(0);
            }
            session.cached.push((header.request, header.body_checksum));
        }
    }

    fn find(&self, client: ClientId, epoch: Op) -> Option<&Session> {
        self.open
            .iter()
            .find(|it| (it.client, it.epoch) == (client, epoch))
    }

    pub(in crate::workload) fn is_open(&self, client: ClientId, epoch: Op) -> bool {
        self.find(client, epoch).is_some()
    }

    /// The op and body checksum of the registration that opened a session, if that is still open.
    pub(in crate::workload) fn registration(
        &self,
        client: ClientId,
        epoch: Op,
    ) -> Option<(Op, Checksum)> {
        self.find(client, epoch).map(|it| it.registration)
    }

    /// Whether this session of the client, or a later one, was evicted.
    pub(in crate::workload) fn was_evicted_since(&self, client: ClientId, epoch: Op) -> bool {
        self.evicted.get(&client).is_some_and(|&last| last >= epoch)
    }

    /// The body checksum of an executed request whose reply is still cached.
    pub(in crate::workload) fn cached_body(
        &self,
        client: ClientId,
        epoch: Op,
        request: RequestNumber,
    ) -> Option<Checksum> {
        let mut cached = self.find(client, epoch)?.cached.iter();
        cached.find(|it| it.0 == request).map(|it| it.1)
    }

    /// Whether a request is new, or has a cached reply.
    pub(in crate::workload) fn must_answer(
        &self,
        client: ClientId,
        epoch: Op,
        request: RequestNumber,
    ) -> bool {
        self.request_status(client, epoch, request) == RequestStatus::New
            || self.cached_body(client, epoch, request).is_some()
    }
}
