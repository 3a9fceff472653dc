//! Checks evictions and rejected requests against the model's session table (I5).
//!
//! The model is never behind a replica, and an ended session stays ended. So whatever the model would still
//! accept, no replica may refuse, however far it lags.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, ClientId, Op, Process, RequestNumber};
use vsr::message::{Message, Rejection};

use super::{AuditFinding, AuditInvariant, Auditor};
use crate::trace::EventKind;

/// A replica's eviction of a session, or its rejection of a request.
#[derive(Clone, Copy)]
pub(crate) struct Refusal {
    client: ClientId,
    session: Op,
    /// The rejected request, or `None` for an eviction from the session table.
    request: Option<(RequestNumber, Rejection)>,
}

impl Refusal {
    /// Extracts an eviction or rejection, except for logins, which do not depend on the log.
    #[inline]
    pub(crate) fn from_event(event: &EventKind) -> Option<Self> {
        let (client, session, request) = match event {
            EventKind::Noted {
                note: ProtocolEvent::SessionEvicted { client, session },
                ..
            } => (*client, *session, None),
            EventKind::Sent {
                frame, copy: false, ..
            } => match (frame.to, &frame.message) {
                (
                    Process::Client(client),
                    &Message::Eviction {
                        session,
                        request,
                        rejection,
                    },
                ) if !matches!(
                    rejection,
                    Rejection::NotLoggedIn | Rejection::SessionOfAnother
                ) =>
                {
                    (client, session, Some((request, rejection)))
                }
                _ => return None,
            },
            _ => return None,
        };
        Some(Self {
            client,
            session,
            request,
        })
    }
}

impl Auditor {
    pub(super) fn check_refusal(&mut self, refusal: Refusal) {
        let Some(truth) = self.contradiction(refusal).filter(|_| !self.is_out_of_sync) else {
            return;
        };
        let Refusal {
            client, session, ..
        } = refusal;
        let decision = match refusal.request {
            Some((request, _)) => format!("rejected request #{request} of"),
            None => "evicted".to_string(),
        };
        self.push_finding(AuditFinding {
            property: AuditInvariant::I5,
            op: Op(0),
            client: Some(client),
            text: format!("a replica {decision} C{client}'s session {session}, although {truth}"),
        });
    }

    /// The checksum of the user who opened a session, if every replica that has executed op `executed` has that
    /// session. After a loss, replicas may have executed different histories.
    pub(in crate::workload::audit) fn session_owner(
        &self,
        client: ClientId,
        session: Op,
        executed: Op,
    ) -> Option<Checksum> {
        let (op, owner) = self.sessions.registration(client, session)?;
        (op <= executed && !self.is_out_of_sync && self.losses.is_empty()).then_some(owner)
    }

    /// Whether the request belongs to a session that the log has lost. A later session can have the same
    /// number, but a client uses that one only after its registration is acknowledged.
    fn is_of_lost_session(&self, client: ClientId, session: Op, request: RequestNumber) -> bool {
        let sent = self.in_flight.get(&(client, session, request));
        self.losses.has_session(client, session)
            && (!self.sessions.is_open(client, session)
                || sent.is_none_or(|it| it.acked_when_sent < session))
    }

    /// Returns the fact in the committed log that contradicts a refusal, if there is one.
    fn contradiction(&self, refusal: Refusal) -> Option<&'static str> {
        let (client, session, sessions) = (refusal.client, refusal.session, &self.sessions);
        let is_open = sessions.is_open(client, session);
        match refusal.request {
            Some((request, _)) if self.is_of_lost_session(client, session, request) => None,
            None | Some((_, Rejection::NoSession | Rejection::SessionTooOld)) if is_open => {
                Some("the session is open")
            }
            None | Some((_, Rejection::NoSession)) => (!sessions
                .was_evicted_since(client, session))
            .then_some("the log does not evict it"),
            Some((_, Rejection::SessionTooOld)) => {
                let newest = self
                    .registrations
                    .get(&client)
                    .and_then(|it| it.recent.last());
                let is_replaced = newest.is_some_and(|it| it.session > session);
                (!is_replaced).then_some("the client has no newer session")
            }
            Some((request, Rejection::RequestTooOld)) => sessions
                .must_answer(client, session, request)
                .then_some("the request is new or its reply is cached"),
            Some((request, Rejection::NumberReused)) => {
                let sent = self.in_flight.get(&(client, session, request))?;
                let cached = sessions.cached_body(client, session, request);
                let is_reused = cached.is_some_and(|body| body != sent.body_checksum);
                (is_open && !is_reused).then_some("no other request had that number")
            }
            Some((_, Rejection::NotLoggedIn | Rejection::SessionOfAnother)) => None,
        }
    }
}
