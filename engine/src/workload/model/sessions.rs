//! The reference model of client sessions. It must share no code with the real session table.

use crate::ids::{ClientId, Op, RequestNumber};

/// The open client sessions and the highest request executed in each (protocol section 8).
#[derive(Debug)]
pub(in crate::workload) struct Sessions {
    max: u32,
    open: Vec<Session>,
}

#[derive(Debug)]
struct Session {
    client: ClientId,
    epoch: Op,
    highest: RequestNumber,
    last_commit: Op,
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

impl Sessions {
    pub(in crate::workload) fn new(max: u32) -> Self {
        let open = Vec::new();
        Self { max, open }
    }

    /// Opens a session. If the table is full, evicts the session with the oldest last commit.
    pub(in crate::workload) fn register(&mut self, client: ClientId, epoch: Op) {
        self.open.retain(|session| session.client != client);
        let full = self.open.len() as u64 >= u64::from(self.max.max(1));
        if full && let Some(oldest) = self.open.iter().map(|s| s.last_commit).min() {
            self.open.retain(|session| session.last_commit != oldest);
        }
        self.open.push(Session {
            client,
            epoch,
            highest: RequestNumber(0),
            last_commit: epoch,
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

    /// Records that a request was applied at `op`.
    pub(in crate::workload) fn record_execution(
        &mut self,
        client: ClientId,
        epoch: Op,
        request: RequestNumber,
        op: Op,
    ) {
        let is_match = |session: &&mut Session| session.client == client && session.epoch == epoch;
        if let Some(session) = self.open.iter_mut().find(is_match) {
            session.highest = session.highest.max(request);
            session.last_commit = op;
        }
    }
}
