//! A group's client sessions (protocol section 8). Only committed ops change them, so replicas
//! agree.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::collections::VecMap;
use crate::digest::{checksum_bytes, mix};
use crate::ids::{Checksum, ClientId, Op, RequestNumber};
use crate::protocol::entry::{Header, Operation, Prepare};
use crate::protocol::io::StateMachine;
use crate::protocol::membership::Handovers;
use crate::protocol::message::{Rejection, Reply, Request};

mod codec;

/// The number of replies cached per session.
pub(crate) const REPLIES_KEPT: usize = 5;

#[derive(Debug)]
struct Session {
    /// The session number. It is at least the op of the registration, and above any earlier one.
    epoch: Op,
    /// The opaque body of the registration. With logins enabled, it holds the user's id.
    owner: Rc<[u8]>,
    /// The highest request number executed so far.
    latest_request: RequestNumber,
    /// The last op that took effect in this session. The session with the lowest is evicted first.
    last_op: Op,
    /// The cached replies, oldest first, each with the checksum of its request's body.
    replies: VecDeque<(Checksum, Rc<Reply>)>,
}

/// The session table's classification of an incoming request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The request is new and should be prepared.
    New,
    /// The request was already executed, with this cached reply.
    Duplicate(Rc<Reply>),
    /// The request is permanently rejected.
    Rejected(Rejection),
    /// This replica has not executed the registration of the request's session, which may also be lost.
    Ahead,
}

/// The result of executing a log entry through the session table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Executed {
    /// The reply or the rejection, which is the same on every replica.
    pub(crate) answer: Result<Rc<Reply>, Rejection>,
    /// Whether the entry changed the session table or the state machine.
    pub(crate) effect: bool,
    /// The client and session that were evicted to make space for a new session.
    pub(crate) evicted: Option<(ClientId, Op)>,
}

/// The session table, which ensures that a retried request executes only once.
#[derive(Debug)]
pub struct Sessions {
    sessions: VecMap<ClientId, Session>,
    sessions_max: u32,
    digest: u64,
    /// Like the sessions, these are replicated state outside the state machine.
    pub(super) handovers: Handovers,
}

/// The number of the session that a registration opens.
fn opened_by(registration: &Header) -> Op {
    registration.op.max(Op(registration.request.0))
}

/// A request is new if its number is above the `last` that its session has executed. Any other is a retry, which
/// gets the cached reply and must not take effect again.
fn is_new_request(request: RequestNumber, last: RequestNumber) -> bool {
    request > last
}

impl Sessions {
    #[must_use]
    pub fn new(sessions_max: u32) -> Self {
        Self {
            sessions: VecMap::new(),
            sessions_max,
            digest: 0,
            handovers: Handovers::default(),
        }
    }

    /// Classifies a request before it is prepared. `executed` is the last executed op.
    #[must_use]
    pub(crate) fn classify(&self, request: &Request, executed: Op) -> Verdict {
        self.classify_as(request, executed, None)
    }

    /// Like [`Self::classify`]. `is_new` overrides the comparison of request numbers.
    pub(super) fn classify_as(
        &self,
        request: &Request,
        executed: Op,
        is_new: Option<bool>,
    ) -> Verdict {
        // Even a repeat goes through the log, since a deposed primary could return an ended session.
        if request.operation == Operation::Register {
            return Verdict::New;
        }
        let session = match self.sessions.get(&request.client) {
            Some(open) if open.epoch == request.session => open,
            Some(open) if open.epoch > request.session => {
                return Verdict::Rejected(Rejection::SessionTooOld);
            }
            _ if request.session > executed => return Verdict::Ahead,
            _ => return Verdict::Rejected(Rejection::NoSession),
        };
        if is_new.unwrap_or(is_new_request(request.request, session.latest_request)) {
            return Verdict::New;
        }
        let cached = session
            .replies
            .iter()
            .find(|(_, reply)| reply.request == request.request);
        match cached {
            None => Verdict::Rejected(Rejection::RequestTooOld),
            Some((body, _)) if *body != request.body_checksum => {
                Verdict::Rejected(Rejection::NumberReused)
            }
            Some((_, reply)) => Verdict::Duplicate(Rc::clone(reply)),
        }
    }

    /// Returns [`Header::request`] for a request that is prepared as `op`, after the `pending` entries.
    ///
    /// A new session's number exceeds all others in the log, so that none is opened twice, and the client's previous one,
    /// so that a repeat can be told from a new registration. Its op does both, unless data loss has shortened the log. The
    /// header then carries the next number, so that an entry which an earlier release prepared still opens the session
    /// that it did then.
    pub(super) fn request_field<'a>(
        &self,
        request: &Request,
        op: Op,
        pending: impl Iterator<Item = &'a Rc<Header>>,
    ) -> RequestNumber {
        if request.operation != Operation::Register {
            return request.request;
        }
        // Only a newer session ends another, so the newest so far is still in the table.
        let open = self.sessions.iter().map(|(_, session)| session.epoch);
        let registrations = pending.filter(|it| it.operation == Operation::Register);
        let numbers = open.chain(registrations.map(|it| opened_by(it)));
        let newest = numbers.fold(request.session, Op::max);
        RequestNumber(if op > newest { 0 } else { newest.0 + 1 })
    }

    /// Whether the client skipped request numbers since its last executed request.
    #[must_use]
    pub(crate) fn has_gap_before(&self, request: &Request) -> bool {
        let session = self.sessions.get(&request.client);
        session.is_some_and(|session| request.request.0 > session.latest_request.0 + 1)
    }

    /// Whether the entry's request, or a later one of the same session, has been executed.
    #[must_use]
    pub(crate) fn has_executed(&self, header: &Header) -> bool {
        header.operation == Operation::Machine
            && self.sessions.get(&header.client).is_some_and(|session| {
                session.epoch == header.session
                    && !is_new_request(header.request, session.latest_request)
            })
    }

    /// Executes a committed entry. The session is validated again, because it may have been evicted
    /// or replaced since the entry was prepared. `execute_duplicates` turns deduplication off, for
    /// a mutation.
    pub fn execute(
        &mut self,
        prepare: &Prepare,
        execute_duplicates: bool,
        machine: &mut dyn StateMachine,
    ) -> Executed {
        self.execute_as(prepare, execute_duplicates.then_some(true), machine)
    }

    /// Like [`Self::execute`]. `is_new` overrides the comparison of request numbers.
    pub(super) fn execute_as(
        &mut self,
        prepare: &Prepare,
        is_new: Option<bool>,
        machine: &mut dyn StateMachine,
    ) -> Executed {
        let executed = match prepare.header.operation {
            Operation::Root | Operation::Reconfigure => Executed {
                answer: Err(Rejection::NoSession),
                effect: self.handovers.execute(prepare),
                evicted: None,
            },
            Operation::Register => self.register(prepare),
            Operation::Machine => self.execute_request(prepare, is_new, machine),
        };
        let answer = match &executed.answer {
            Ok(reply) => checksum_bytes(&reply.result).0,
            Err(rejection) => *rejection as u64,
        };
        self.digest = mix(mix(self.digest, prepare.header.checksum.0), answer);
        if let Some((_, epoch)) = executed.evicted {
            self.digest = mix(self.digest, epoch.0);
        }
        executed
    }

    /// Returns a session that is newer than the client's previous one, and opens it if there is
    /// none. So a repeat, or a late copy of an older registration, changes nothing.
    fn register(&mut self, prepare: &Prepare) -> Executed {
        let header = &prepare.header;
        let open = self.sessions.get(&header.client).map(|it| it.epoch);
        let newer = open.filter(|&epoch| epoch > header.session);
        let evicted = newer.is_none().then(|| self.open(prepare)).flatten();
        Executed {
            answer: Ok(Rc::new(Reply {
                client: header.client,
                session: newer.unwrap_or(opened_by(header)),
                request: RequestNumber(0),
                op: header.op,
                checksum: header.checksum,
                result: Rc::from([]),
            })),
            effect: newer.is_none(),
            evicted,
        }
    }

    /// Opens a session, and returns the one that was evicted to make space.
    fn open(&mut self, prepare: &Prepare) -> Option<(ClientId, Op)> {
        let client = prepare.header.client;
        let is_known = self.sessions.contains_key(&client);
        let is_full = self.sessions.len() as u64 >= u64::from(self.sessions_max);
        let evicted = (is_full && !is_known)
            .then(|| self.evict_oldest())
            .flatten();
        let epoch = opened_by(&prepare.header);
        let session = Session {
            epoch,
            owner: Rc::clone(&prepare.body),
            latest_request: RequestNumber(0),
            last_op: prepare.header.op,
            replies: VecDeque::new(),
        };
        self.sessions.insert(client, session);
        evicted
    }

    /// Evicts the session whose last op is oldest. There are no ties, since an op has one client.
    fn evict_oldest(&mut self) -> Option<(ClientId, Op)> {
        let (&client, session) = self
            .sessions
            .iter()
            .min_by_key(|(_, session)| session.last_op)?;
        let epoch = session.epoch;
        self.sessions.remove(&client);
        Some((client, epoch))
    }

    fn execute_request(
        &mut self,
        prepare: &Prepare,
        is_new: Option<bool>,
        machine: &mut dyn StateMachine,
    ) -> Executed {
        let header = &prepare.header;
        let no_effect = |rejection| Executed {
            answer: Err(rejection),
            effect: false,
            evicted: None,
        };
        let Some(session) = self.sessions.get_mut(&header.client) else {
            return no_effect(Rejection::NoSession);
        };
        if session.epoch != header.session {
            return no_effect(Rejection::SessionTooOld);
        }
        if !is_new.unwrap_or(is_new_request(header.request, session.latest_request)) {
            return no_effect(Rejection::RequestTooOld);
        }
        let reply = Rc::new(Reply {
            client: header.client,
            session: header.session,
            request: header.request,
            op: header.op,
            checksum: header.checksum,
            result: machine.apply(prepare),
        });
        session.latest_request = session.latest_request.max(header.request);
        session.last_op = header.op;
        if session.replies.len() == REPLIES_KEPT {
            session.replies.pop_front();
        }
        session
            .replies
            .push_back((header.body_checksum, Rc::clone(&reply)));
        Executed {
            answer: Ok(reply),
            effect: true,
            evicted: None,
        }
    }

    /// Returns a digest of every entry executed through the table, and of its result.
    #[must_use]
    pub(crate) fn digest(&self) -> Checksum {
        Checksum(self.digest)
    }

    /// Iterates over (client, session number, highest executed request number), ordered by client.
    pub fn iter(&self) -> impl Iterator<Item = (ClientId, Op, RequestNumber)> + '_ {
        self.sessions
            .iter()
            .map(|(&client, session)| (client, session.epoch, session.latest_request))
    }

    /// Returns the body of a session's registration, which identifies its user.
    #[must_use]
    pub(crate) fn session_owner(&self, client: ClientId, epoch: Op) -> Option<&[u8]> {
        let session = self.sessions.get(&client)?;
        (session.epoch == epoch).then_some(&session.owner)
    }

    #[must_use]
    pub fn len(&self) -> usize {
        self.sessions.len()
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn is_empty(&self) -> bool {
        self.sessions.is_empty()
    }
}

#[cfg(test)]
mod tests;
