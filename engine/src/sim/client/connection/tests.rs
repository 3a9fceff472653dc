//! Tests of client sessions, retries and reply validation.

use vsr::ids::{Checksum, GROUP_PARTITION_0, Incarnation};
use vsr::message::Rejection;

use super::*;

/// A client of a three-replica cluster, with the effects of its latest input.
struct Fixture {
    client: Connection,
    out: Vec<ConnectionEffect>,
}

/// A sent request: receiver, session, request number and number of earlier attempts.
type Sent = (u8, u64, u64, u32);

impl Fixture {
    fn new() -> Self {
        Self {
            client: Connection::new(ClientId(2), GROUP_PARTITION_0, 3, 200),
            out: Vec::new(),
        }
    }

    fn registered(session: u64) -> Self {
        let mut fixture = Self::new();
        fixture.tick(0);
        fixture.reply(3, 0, 0, session, 0);
        assert_eq!(fixture.client.state(), ConnectionState::Registered);
        fixture
    }

    fn tick(&mut self, now: u64) {
        self.out.clear();
        self.client.tick(Tick(now), &mut self.out);
    }

    fn submit(&mut self, now: u64, body: &[u8], to: Option<u8>) -> Result<(), SubmitError> {
        self.out.clear();
        let to = to.map(ReplicaId);
        self.client
            .submit(Tick(now), body.into(), to, &mut self.out)
    }

    fn receive(&mut self, now: u64, from: u8, view: u32, message: Message) {
        self.out.clear();
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(from)),
            to: Process::Client(ClientId(2)),
            replica_count: 3,
            view: View(view),
            incarnation: Incarnation(1),
            message,
        };
        self.client.on_frame(Tick(now), &frame, &mut self.out);
    }

    fn reply(&mut self, now: u64, from: u8, view: u32, session: u64, request: u64) {
        let reply = Reply {
            client: ClientId(2),
            session: Op(session),
            request: RequestNumber(request),
            op: Op(session + request),
            checksum: Checksum(1),
            result: Rc::from([]),
        };
        self.receive(now, from, view, Message::Reply(Rc::new(reply)));
    }

    fn evict(&mut self, now: u64, session: u64, request: u64, rejection: Rejection) {
        let message = Message::Eviction {
            session: Op(session),
            request: RequestNumber(request),
            rejection,
        };
        self.receive(now, 0, 0, message);
    }

    /// Returns the request sent for the latest input, checking that a matching event precedes it.
    fn sent_request(&self) -> Option<Sent> {
        let index = self
            .out
            .iter()
            .position(|effect| matches!(effect, ConnectionEffect::Send { .. }))?;
        let ConnectionEffect::Send { to, message, .. } = &self.out[index] else {
            return None;
        };
        let (Message::Request(sent), ConnectionEffect::Event(event)) =
            (message, &self.out[index - 1])
        else {
            panic!("{:?}", self.out);
        };
        let EventKind::Requested {
            to: event_to,
            session,
            request,
            attempts,
            body_checksum,
            ..
        } = event
        else {
            panic!("{event:?}");
        };
        let is_register = sent.operation == Operation::Register;
        let reported = if is_register { Op(0) } else { sent.session };
        assert_eq!((event_to, *session, *request), (to, reported, sent.request));
        assert_eq!(*body_checksum, checksum_bytes(&sent.body));
        assert_eq!(sent.body_checksum, *body_checksum);
        Some((to.0, sent.session.0, request.0, *attempts))
    }

    fn accepted_reply(&self) -> bool {
        let is_reply = |effect: &ConnectionEffect| {
            matches!(effect, ConnectionEffect::Event(EventKind::Replied { .. }))
        };
        self.out.iter().any(is_reply)
    }

    fn lost_session(&self) -> bool {
        let is_loss = |effect: &ConnectionEffect| {
            matches!(
                effect,
                ConnectionEffect::Event(EventKind::SessionLost { .. })
            )
        };
        self.out.iter().any(is_loss)
    }
}

#[test]
fn idle_client_registers_and_adopts_the_session_in_the_reply() {
    let mut fixture = Fixture::new();
    assert_eq!(fixture.client.state(), ConnectionState::Idle);
    fixture.tick(1);
    assert_eq!(fixture.client.state(), ConnectionState::Registering);
    assert_eq!(fixture.sent_request(), Some((0, 0, 0, 0)));
    fixture.reply(4, 0, 0, 9, 0);
    assert_eq!(fixture.client.state(), ConnectionState::Registered);
    assert_eq!(fixture.client.session(), Op(9));
    let latency = fixture.out.iter().find_map(|effect| match effect {
        ConnectionEffect::Event(EventKind::Replied { latency_ticks, .. }) => Some(*latency_ticks),
        _ => None,
    });
    assert_eq!(latency, Some(3));
}

#[test]
fn submit_requires_a_session_and_no_request_in_flight() {
    let mut fixture = Fixture::new();
    assert_eq!(fixture.submit(0, b"a", None), Err(SubmitError::NoSession));
    fixture.tick(0);
    assert_eq!(fixture.submit(0, b"a", None), Err(SubmitError::NoSession));
    let mut fixture = Fixture::registered(5);
    let replica = ReplicaId(3);
    let no_such_replica = Err(SubmitError::NoSuchReplica { replica });
    assert_eq!(fixture.submit(10, b"a", Some(3)), no_such_replica);
    assert_eq!(fixture.submit(10, b"a", None), Ok(()));
    assert_eq!(fixture.sent_request(), Some((0, 5, 1, 0)));
    let request = RequestNumber(1);
    let busy = Err(SubmitError::Waiting { request });
    assert_eq!(fixture.submit(11, b"b", None), busy);
    assert!(fixture.out.is_empty());
}

#[test]
fn request_numbers_are_consecutive_and_restart_in_a_new_session() {
    let mut fixture = Fixture::registered(5);
    for request in 1..=3 {
        fixture.submit(10, b"a", None).unwrap();
        assert_eq!(fixture.sent_request(), Some((0, 5, request, 0)));
        fixture.reply(12, 0, 0, 5, request);
    }
    fixture.submit(20, b"a", None).unwrap();
    fixture.evict(22, 5, 4, Rejection::NoSession);
    fixture.reply(24, 0, 0, 30, 0);
    fixture.submit(25, b"a", None).unwrap();
    assert_eq!(fixture.sent_request(), Some((0, 30, 1, 0)));
}

#[test]
fn timeout_resends_the_same_request_to_the_next_replica() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"pay", None).unwrap();
    let body = Rc::clone(fixture.client.pending_body().unwrap());
    fixture.tick(209);
    assert_eq!(fixture.sent_request(), None);
    fixture.tick(210);
    assert_eq!(fixture.sent_request(), Some((1, 5, 1, 1)));
    fixture.tick(409);
    assert_eq!(fixture.sent_request(), None);
    fixture.tick(410);
    assert_eq!(fixture.sent_request(), Some((2, 5, 1, 2)));
    fixture.tick(610);
    assert_eq!(fixture.sent_request(), Some((0, 5, 1, 3)));
    assert!(Rc::ptr_eq(&body, fixture.client.pending_body().unwrap()));
    assert_eq!(fixture.client.attempts(), 4);
    assert_eq!(fixture.client.first_sent_at(), Some(Tick(10)));
}

#[test]
fn unanswered_register_request_is_retried() {
    let mut fixture = Fixture::new();
    fixture.tick(1);
    fixture.tick(201);
    assert_eq!(fixture.sent_request(), Some((1, 0, 0, 1)));
}

#[test]
fn request_is_retried_after_the_configured_timeout() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", None).unwrap();
    fixture.client.set_request_timeout_ticks(20);
    fixture.tick(29);
    assert_eq!(fixture.sent_request(), None);
    fixture.tick(30);
    assert_eq!(fixture.sent_request(), Some((1, 5, 1, 1)));
}

#[test]
fn request_goes_first_to_the_last_known_primary() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", None).unwrap();
    fixture.reply(12, 2, 5, 5, 1);
    fixture.submit(13, b"b", None).unwrap();
    assert_eq!(fixture.sent_request(), Some((2, 5, 2, 0)));
    // A cached reply from an older view must not change the known primary.
    fixture.reply(15, 1, 4, 5, 2);
    assert!(fixture.accepted_reply());
    fixture.submit(16, b"c", None).unwrap();
    assert_eq!(fixture.sent_request(), Some((2, 5, 3, 0)));
}

#[test]
fn a_request_can_be_sent_to_a_chosen_replica() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", Some(1)).unwrap();
    assert_eq!(fixture.sent_request(), Some((1, 5, 1, 0)));
    fixture.tick(210);
    assert_eq!(fixture.sent_request(), Some((2, 5, 1, 1)));
}

#[test]
fn stale_and_duplicate_replies_are_ignored() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", None).unwrap();
    fixture.reply(12, 0, 0, 5, 1);
    assert!(fixture.accepted_reply());
    fixture.reply(13, 0, 0, 5, 1);
    assert!(!fixture.accepted_reply());
    fixture.submit(14, b"b", None).unwrap();
    fixture.reply(15, 0, 0, 5, 1);
    assert!(!fixture.accepted_reply());
    fixture.reply(15, 0, 0, 4, 2);
    assert!(!fixture.accepted_reply());
    fixture.reply(15, 0, 0, 9, 0);
    assert!(!fixture.accepted_reply());
    assert_eq!(fixture.client.session(), Op(5));
    assert_eq!(fixture.client.replies(), 2);
}

#[test]
fn evicted_client_drops_its_session_and_registers_again() {
    let all = [
        Rejection::NoSession,
        Rejection::SessionTooOld,
        Rejection::RequestTooOld,
        Rejection::NumberReused,
    ];
    for rejection in all {
        let mut fixture = Fixture::registered(5);
        fixture.submit(10, b"a", None).unwrap();
        fixture.evict(12, 5, 1, rejection);
        assert!(fixture.lost_session());
        assert_eq!(fixture.sent_request(), Some((0, 5, 0, 0)));
        assert_eq!(fixture.client.state(), ConnectionState::Registering);
        assert_eq!(fixture.client.pending_body(), None);
    }
}

#[test]
fn evictions_for_other_requests_or_sessions_are_ignored() {
    let mut fixture = Fixture::registered(5);
    fixture.evict(9, 5, 0, Rejection::NoSession);
    assert!(!fixture.lost_session());
    fixture.submit(10, b"a", None).unwrap();
    fixture.evict(12, 5, 0, Rejection::RequestTooOld);
    fixture.evict(12, 4, 1, Rejection::SessionTooOld);
    assert!(!fixture.lost_session());
    assert_eq!(fixture.client.state(), ConnectionState::Waiting);
}

#[test]
fn stale_register_reply_does_not_revive_an_old_session() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", None).unwrap();
    fixture.evict(12, 5, 1, Rejection::SessionTooOld);
    fixture.reply(13, 0, 0, 5, 0);
    assert_eq!(fixture.client.state(), ConnectionState::Registering);
    fixture.reply(14, 0, 0, 8, 0);
    assert_eq!(fixture.client.session(), Op(8));
}

#[test]
fn messages_for_other_recipients_are_ignored() {
    let mut fixture = Fixture::registered(5);
    fixture.submit(10, b"a", None).unwrap();
    let reply = Reply {
        client: ClientId(1),
        session: Op(5),
        request: RequestNumber(1),
        op: Op(6),
        checksum: Checksum(1),
        result: Rc::from([]),
    };
    fixture.receive(12, 0, 0, Message::Reply(Rc::new(reply)));
    assert!(!fixture.accepted_reply());
    fixture.receive(12, 0, 0, Message::StartViewChange);
    assert!(fixture.out.is_empty());
}
