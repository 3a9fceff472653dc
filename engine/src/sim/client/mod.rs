//! A simulated client. It opens one connection per group on first use, each with its own session,
//! request numbers and one request in flight. Further requests can queue. If a replica requires a
//! login, the client logs in and resends the request.

pub mod connection;
pub(super) mod logins;
pub(crate) mod round_trip;

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::collections::VecMap;
use vsr::ids::{ClientId, GroupId, Process, ReplicaId, Tick};
use vsr::login::Credentials;
use vsr::message::{Frame, Message, Rejection};
use vsr::mutation::Mutations;

use crate::sim::client::connection::{Connection, ConnectionEffect, DeferredRequest, SubmitError};
use crate::sim::client::logins::Logins;

#[derive(Clone, Debug)]
pub struct Client {
    id: ClientId,
    replica_count: u8,
    request_timeout_ticks: u32,
    retries_to_all: bool,
    /// Sorted by group. A `Vec`, because there are few connections and every tick visits them all.
    connections: Vec<(GroupId, Connection)>,
    /// Requests waiting for their group's connection to become free. Empty queues are removed.
    queues: VecMap<GroupId, VecDeque<Rc<[u8]>>>,
    /// `None` if the cluster requires no login.
    logins: Option<Logins>,
    /// For each group, the index of the account that opened the session (see `Logins::account_at`).
    session_accounts: VecMap<GroupId, u32>,
}

impl Client {
    #[must_use]
    pub(crate) fn new(id: ClientId, replica_count: u8, request_timeout_ticks: u32) -> Self {
        Self {
            id,
            replica_count,
            request_timeout_ticks,
            retries_to_all: false,
            connections: Vec::new(),
            queues: VecMap::new(),
            logins: None,
            session_accounts: VecMap::new(),
        }
    }

    #[must_use]
    pub(crate) fn with_account(mut self, account: Credentials) -> Self {
        self.logins = Some(Logins::new(self.id, account, self.request_timeout_ticks));
        self
    }

    /// Returns the connection to `group`. A new one registers a session on its next tick.
    pub(crate) fn open(&mut self, group: GroupId) -> &mut Connection {
        let index = self
            .connections
            .partition_point(|(known, _)| *known < group);
        if self
            .connections
            .get(index)
            .is_none_or(|(known, _)| *known != group)
        {
            let (count, timeout) = (self.replica_count, self.request_timeout_ticks);
            let mut connection = Connection::new(self.id, group, count, timeout);
            connection.retries_to_all = self.retries_to_all;
            for (_, other) in &self.connections {
                connection.adopt_members_of(other);
            }
            self.connections.insert(index, (group, connection));
        }
        &mut self.connections[index].1
    }

    fn connection_mut(&mut self, group: GroupId) -> Option<&mut Connection> {
        let mut connections = self.connections.iter_mut();
        let found = connections.find(|(known, _)| *known == group);
        found.map(|(_, connection)| connection)
    }

    /// Closes the connections to all groups not in `groups`, since a deleted group never replies.
    pub(crate) fn retain_groups(&mut self, groups: &[GroupId]) {
        self.connections.retain(|(group, _)| groups.contains(group));
        self.queues.retain(|group, _| groups.contains(group));
        self.session_accounts
            .retain(|group, _| groups.contains(group));
    }

    /// Replaces the client's process. The new one takes over its login, and the requests that it has yet to send.
    pub(in crate::sim) fn respawn(
        &mut self,
        mutations: Mutations,
        out: &mut Vec<ConnectionEffect>,
    ) {
        for (_, connection) in &mut self.connections {
            connection.respawn(mutations, out);
        }
    }

    pub fn tick(&mut self, now: Tick, out: &mut Vec<ConnectionEffect>) {
        for (_, connection) in &mut self.connections {
            connection.tick(now, out);
        }
    }

    /// Returns the next tick in which [`Client::tick`] has work to do, assuming no other input.
    #[must_use]
    pub(crate) fn next_due(&self) -> Tick {
        let due = self
            .connections
            .iter()
            .map(|(_, connection)| connection.next_due())
            .min();
        due.unwrap_or(Tick(u64::MAX))
    }

    /// Sends `body` to `target`, or by default to the group's last known primary. A new connection
    /// registers a session first.
    ///
    /// # Errors
    /// Fails if the connection is registering or busy, or if `target` does not exist.
    pub fn submit(
        &mut self,
        now: Tick,
        group: GroupId,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
        out: &mut Vec<ConnectionEffect>,
    ) -> Result<(), SubmitError> {
        if !self.needs_new_session(group)
            && let Some(connection) = self.connection_mut(group)
        {
            return connection.submit(now, body, target, out);
        }
        if let Some(replica) = target.filter(|replica| replica.0 >= self.replica_count) {
            return Err(SubmitError::NoSuchReplica { replica });
        }
        if let Some(connection) = self.connection_mut(group) {
            connection.register_again_with(now, body, target, out);
            return Ok(());
        }
        let connection = self.open(group);
        connection.defer(DeferredRequest { body, target });
        connection.tick(now, out);
        Ok(())
    }

    /// Sends `body` to the group now, or queues it behind the group's earlier requests.
    pub fn enqueue(
        &mut self,
        now: Tick,
        group: GroupId,
        body: Rc<[u8]>,
        out: &mut Vec<ConnectionEffect>,
    ) {
        self.queues.entry(group).or_default().push_back(body);
        self.submit_queued(now, group, out);
    }

    fn submit_queued(&mut self, now: Tick, group: GroupId, out: &mut Vec<ConnectionEffect>) {
        if !self.is_ready(group) {
            return;
        }
        let Some(queue) = self.queues.get_mut(&group) else {
            return;
        };
        let next = queue.pop_front();
        if queue.is_empty() {
            self.queues.remove(&group);
        }
        if let Some(body) = next {
            // Cannot fail: the connection is free and no target is given.
            let _ = self.submit(now, group, body, None, out);
        }
    }

    /// Whether an idle connection needs a new session, because the client is logged in at the
    /// target replica with a different account than the one that opened the session. Records that
    /// account for the new session.
    fn needs_new_session(&mut self, group: GroupId) -> bool {
        let Some(target) = self
            .connection(group)
            .filter(|it| it.is_ready())
            .map(Connection::target)
        else {
            return false;
        };
        let Some(logins) = &mut self.logins else {
            return false;
        };
        let account = logins.account_at(target);
        self.session_accounts.insert(group, account).unwrap_or(0) != account
    }

    pub fn on_frame(&mut self, now: Tick, frame: &Frame, out: &mut Vec<ConnectionEffect>) {
        if self.logins.is_some() && self.handle_login_message(now, frame, out) {
            return;
        }
        if let Some(connection) = self.connection_mut(frame.group) {
            connection.on_frame(now, frame, out);
            self.submit_queued(now, frame.group, out);
        }
    }

    /// Handles login replies and login-related rejections. Returns `false` for other messages.
    fn handle_login_message(
        &mut self,
        now: Tick,
        frame: &Frame,
        out: &mut Vec<ConnectionEffect>,
    ) -> bool {
        let (Some(logins), Process::Replica(from)) = (&mut self.logins, frame.from) else {
            return false;
        };
        match &frame.message {
            Message::LoginReply { login, answer } => {
                let answer = (*login, answer.is_ok());
                if logins.on_login_reply(now, from, answer, out) {
                    for (_, connection) in &mut self.connections {
                        connection.on_logged_in(now, from, out);
                    }
                }
                true
            }
            Message::Eviction {
                session,
                request,
                rejection: rejection @ (Rejection::NotLoggedIn | Rejection::SessionOfAnother),
            } => {
                if logins.on_request_rejected(now, from, *rejection, out) {
                    return false;
                }
                if let Some(connection) = self.connection_mut(frame.group) {
                    connection.on_login_required(*session, *request);
                }
                true
            }
            _ => false,
        }
    }

    /// Logs in with a different account from now on. Does nothing if the cluster requires no login.
    pub(crate) fn switch_account(
        &mut self,
        now: Tick,
        account: Credentials,
        out: &mut Vec<ConnectionEffect>,
    ) {
        let to = self.login_target();
        if let Some(logins) = &mut self.logins {
            logins.switch(now, to, account, out);
        }
    }

    /// Attempts a login with credentials that should be rejected.
    pub(crate) fn try_invalid_login(
        &mut self,
        now: Tick,
        proof: Credentials,
        out: &mut Vec<ConnectionEffect>,
    ) {
        let to = self.login_target();
        if let Some(logins) = &mut self.logins {
            logins.try_invalid_login(now, to, proof, out);
        }
    }

    /// Returns the replica to log in at: the target of the first connection, or else R0.
    fn login_target(&self) -> ReplicaId {
        let first = self.connections.first();
        first.map_or(ReplicaId(0), |(_, connection)| connection.target())
    }

    /// Sets the retry timeout. For a request in flight, it is measured from the last send.
    pub(crate) fn set_request_timeout_ticks(&mut self, ticks: u32) {
        self.request_timeout_ticks = ticks;
        if let Some(logins) = &mut self.logins {
            logins.set_retry_ticks(ticks);
        }
        for (_, connection) in &mut self.connections {
            connection.set_request_timeout_ticks(ticks);
        }
    }

    pub(in crate::sim) fn set_retries_to_all(&mut self, to_all: bool) {
        self.retries_to_all = to_all;
        for (_, connection) in &mut self.connections {
            connection.retries_to_all = to_all;
        }
    }

    #[must_use]
    pub(crate) fn id(&self) -> ClientId {
        self.id
    }

    #[must_use]
    pub(crate) fn connection(&self, group: GroupId) -> Option<&Connection> {
        let mut connections = self.connections.iter();
        let found = connections.find(|(known, _)| *known == group);
        found.map(|(_, connection)| connection)
    }

    #[must_use]
    pub(crate) fn queued(&self, group: GroupId) -> usize {
        self.queues.get(&group).map_or(0, VecDeque::len)
    }

    /// Whether every connection has a session and no request in flight.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.connections
            .iter()
            .all(|(_, connection)| connection.is_ready())
    }

    /// Whether [`Client::submit`] would accept a request for `group`.
    #[must_use]
    pub fn is_ready(&self, group: GroupId) -> bool {
        self.connection(group).is_none_or(Connection::is_ready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsr::ids::{
        Checksum, GROUP_METADATA, GROUP_PARTITION_0, Incarnation, Op, Process, RequestNumber, View,
    };
    use vsr::message::{Message, Operation, Reply};

    fn reply_frame(group: GroupId, session: u64, request: u64) -> Frame {
        Frame {
            group,
            from: Process::Replica(ReplicaId(0)),
            to: Process::Client(ClientId(0)),
            replica_count: 3,
            view: View(0),
            incarnation: Incarnation(1),
            message: Message::Reply(Rc::new(Reply {
                client: ClientId(0),
                session: Op(session),
                request: RequestNumber(request),
                op: Op(session + request),
                checksum: Checksum(1),
                result: Rc::from([]),
            })),
        }
    }

    /// Drains `out` and returns the group and operation of each request sent.
    fn sent(out: &mut Vec<ConnectionEffect>) -> Vec<(GroupId, Operation)> {
        let sent = out.drain(..).filter_map(|effect| match effect {
            ConnectionEffect::Send {
                group,
                message: Message::Request(request),
                ..
            } => Some((group, request.operation)),
            _ => None,
        });
        sent.collect()
    }

    #[test]
    fn first_request_opens_a_connection_and_registers_a_session() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        client.tick(Tick(1), &mut out);
        assert!(out.is_empty(), "nothing is sent without a connection");
        let group = GROUP_METADATA;
        assert!(client.is_ready(group));
        let body: Rc<[u8]> = Rc::from([7]);
        client.submit(Tick(2), group, body, None, &mut out).unwrap();
        assert_eq!(sent(&mut out), [(group, Operation::Register)]);
        assert!(!client.is_ready(group));
        client.on_frame(Tick(3), &reply_frame(group, 5, 0), &mut out);
        assert_eq!(sent(&mut out), [(group, Operation::Machine)]);
        client.on_frame(Tick(4), &reply_frame(group, 5, 1), &mut out);
        assert!(client.is_ready(group));
    }

    #[test]
    fn each_group_has_its_own_session() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        client.open(GROUP_METADATA);
        client.open(GROUP_PARTITION_0);
        client.tick(Tick(1), &mut out);
        assert_eq!(sent(&mut out).len(), 2);
        client.on_frame(Tick(2), &reply_frame(GROUP_PARTITION_0, 5, 0), &mut out);
        assert!(client.is_ready(GROUP_PARTITION_0));
        assert!(!client.is_ready(GROUP_METADATA));
        assert_eq!(
            client.connection(GROUP_PARTITION_0).unwrap().session(),
            Op(5)
        );
        assert_eq!(client.connection(GROUP_METADATA).unwrap().session(), Op(0));
    }

    #[test]
    fn unknown_target_is_rejected_without_opening_a_connection() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let replica = ReplicaId(3);
        let refused = client.submit(
            Tick(1),
            GROUP_METADATA,
            Rc::from([]),
            Some(replica),
            &mut Vec::new(),
        );
        assert_eq!(refused, Err(SubmitError::NoSuchReplica { replica }));
        assert!(client.connection(GROUP_METADATA).is_none());
    }

    #[test]
    fn queued_requests_are_sent_in_order() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        let group = GROUP_PARTITION_0;
        client.open(group);
        client.tick(Tick(1), &mut out);
        for body in [7, 8] {
            client.enqueue(Tick(1), group, Rc::from([body]), &mut out);
        }
        assert_eq!(sent(&mut out), [(group, Operation::Register)]);
        assert_eq!(client.queued(group), 2);
        for (request, body) in (0..).zip([Some(7), Some(8), None]) {
            client.on_frame(Tick(2), &reply_frame(group, 5, request), &mut out);
            let in_flight = client.connection(group).unwrap().pending_body();
            assert_eq!(in_flight.map(|body| body[0]), body);
        }
        assert_eq!((client.queued(group), client.is_ready(group)), (0, true));
        client.enqueue(Tick(3), group, Rc::from([9]), &mut out);
        assert_eq!((client.queued(group), client.is_ready(group)), (0, false));
    }

    #[test]
    fn unauthenticated_client_logs_in_and_resends_the_request() {
        let account = Credentials::Password {
            name: Rc::from("root"),
            password: Rc::from(*b"root"),
        };
        let mut client = Client::new(ClientId(0), 3, 200).with_account(account);
        let mut out = Vec::new();
        let group = GROUP_PARTITION_0;
        client.open(group);
        client.tick(Tick(1), &mut out);
        client.on_frame(Tick(2), &reply_frame(group, 5, 0), &mut out);
        let body: Rc<[u8]> = Rc::from([7]);
        client.submit(Tick(3), group, body, None, &mut out).unwrap();
        out.clear();
        let say = |message| Frame {
            message,
            ..reply_frame(group, 5, 1)
        };
        let refusal = Message::Eviction {
            session: Op(5),
            request: RequestNumber(1),
            rejection: Rejection::NotLoggedIn,
        };
        client.on_frame(Tick(4), &say(refusal), &mut out);
        let [ConnectionEffect::Send { message, .. }] = &out[..] else {
            panic!("{out:?}");
        };
        assert!(matches!(message, Message::Login(_)), "{message:?}");
        out.clear();
        let login = 1;
        let answer = Ok(vsr::ids::UserId(1));
        let welcome = Message::LoginReply { login, answer };
        client.on_frame(Tick(5), &say(welcome), &mut out);
        let [_, ConnectionEffect::Send { message, .. }] = &out[..] else {
            panic!("{out:?}");
        };
        let Message::Request(request) = message else {
            panic!("{message:?}");
        };
        assert_eq!(
            (request.session, request.request),
            (Op(5), RequestNumber(1))
        );
    }
}
