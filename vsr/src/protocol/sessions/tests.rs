//! Tests of the session table (protocol section 8).

use std::rc::Rc;

use super::{Executed, REPLIES_KEPT, Sessions, Verdict};
use crate::digest::checksum_bytes;
use crate::ids::{Checksum, ClientId, GROUP_PARTITION_0, Op, RequestNumber};
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::message::Rejection;
use crate::protocol::testing::{EchoMachine, request};

/// A session table with its state machine and the last executed op.
struct Table {
    sessions: Sessions,
    machine: EchoMachine,
    op: u64,
}

impl Table {
    fn new(sessions_max: u32) -> Self {
        Self {
            sessions: Sessions::new(sessions_max),
            machine: EchoMachine::default(),
            op: 0,
        }
    }

    /// Executes a request as the next op. Request number 0 makes it a registration.
    fn execute(&mut self, client: u8, session: Op, number: u64, body: &str) -> Executed {
        self.op += 1;
        let sent = request(
            client,
            if number == 0 { Op(0) } else { session },
            number,
            body,
        );
        let header = Header {
            op: Op(self.op),
            client: sent.client,
            session,
            request: sent.request,
            operation: sent.operation,
            body_checksum: sent.body_checksum,
            ..Header::root(GROUP_PARTITION_0)
        };
        let prepare = Prepare {
            header: Rc::new(header.with_checksum()),
            body: Rc::clone(&sent.body),
        };
        self.sessions.execute(&prepare, false, &mut self.machine)
    }

    fn register(&mut self, client: u8) -> Op {
        self.register_after(client, Op(0))
    }

    fn register_after(&mut self, client: u8, previous: Op) -> Op {
        let executed = self.execute(client, previous, 0, "");
        executed
            .answer
            .expect("a registration gets a reply")
            .session
    }

    fn classify(&self, client: u8, session: Op, number: u64, body: &str) -> Verdict {
        let sent = request(client, session, number, body);
        self.sessions.classify(&sent, Op(self.op))
    }

    fn clients(&self) -> Vec<u8> {
        self.sessions.iter().map(|(client, ..)| client.0).collect()
    }
}

#[test]
fn session_number_is_the_op_of_the_registration() {
    let mut table = Table::new(8);
    table.register(3);
    let session = table.register(5);
    assert_eq!(session, Op(2));
    let open: Vec<_> = table.sessions.iter().collect();
    assert_eq!(open[1], (ClientId(5), Op(2), RequestNumber(0)));
}

#[test]
fn a_duplicate_gets_its_cached_reply_and_is_not_executed_again() {
    let mut table = Table::new(8);
    let session = table.register(0);
    let first = table.execute(0, session, 1, "pay").answer.unwrap();
    assert_eq!(
        table.classify(0, session, 1, "pay"),
        Verdict::Duplicate(first)
    );
    let again = table.execute(0, session, 1, "pay");
    assert_eq!(again.answer, Err(Rejection::RequestTooOld));
    assert!(!again.effect);
    assert_eq!(table.machine.applied, [Op(2)], "executed once");
}

#[test]
fn request_numbers_may_leave_gaps() {
    // Requiring consecutive numbers would block a client whose request was lost in a crash.
    let mut table = Table::new(8);
    let session = table.register(0);
    assert_eq!(table.classify(0, session, 7, "b"), Verdict::New);
    assert!(table.execute(0, session, 7, "b").effect);
    assert_eq!(table.classify(0, session, 9, "c"), Verdict::New);
    let skipped = table.classify(0, session, 5, "a");
    assert_eq!(skipped, Verdict::Rejected(Rejection::RequestTooOld));
}

#[test]
fn request_number_reused_with_another_body_is_rejected() {
    let mut table = Table::new(8);
    let session = table.register(0);
    table.execute(0, session, 1, "pay ten");
    let reused = table.classify(0, session, 1, "pay twenty");
    assert_eq!(reused, Verdict::Rejected(Rejection::NumberReused));
}

#[test]
fn request_older_than_the_cached_replies_is_rejected() {
    let mut table = Table::new(8);
    let session = table.register(0);
    let last = REPLIES_KEPT as u64 + 1;
    for number in 1..=last {
        table.execute(0, session, number, "x");
    }
    let oldest = table.classify(0, session, 1, "x");
    assert_eq!(oldest, Verdict::Rejected(Rejection::RequestTooOld));
    for number in 2..=last {
        let Verdict::Duplicate(reply) = table.classify(0, session, number, "x") else {
            panic!("the reply to request {number} should be cached");
        };
        assert_eq!(reply.request, RequestNumber(number));
    }
}

#[test]
fn full_table_evicts_the_least_recently_used_session() {
    let mut table = Table::new(3);
    let sessions = [0, 1, 2].map(|client| table.register(client));
    table.execute(0, sessions[0], 1, "x");
    let executed = table.execute(9, Op(0), 0, "");
    assert_eq!(executed.evicted, Some((ClientId(1), sessions[1])));
    assert_eq!(table.clients(), [0, 2, 9]);
    let executed = table.execute(8, Op(0), 0, "");
    assert_eq!(executed.evicted, Some((ClientId(2), sessions[2])));
    let executed = table.execute(7, Op(0), 0, "");
    assert_eq!(executed.evicted, Some((ClientId(0), sessions[0])));
    let rejected = table.classify(1, sessions[1], 1, "x");
    assert_eq!(rejected, Verdict::Rejected(Rejection::NoSession));
}

#[test]
fn registering_again_replaces_the_session_without_evicting_others() {
    let mut table = Table::new(2);
    let old = table.register(0);
    table.register(1);
    let executed = table.execute(0, old, 0, "");
    assert_eq!(executed.evicted, None);
    let new = executed.answer.unwrap().session;
    let rejected = table.classify(0, old, 1, "x");
    assert_eq!(rejected, Verdict::Rejected(Rejection::SessionTooOld));
    assert_eq!(table.classify(0, new, 1, "x"), Verdict::New);
}

#[test]
fn repeated_registration_returns_the_open_session_and_keeps_its_replies() {
    let mut table = Table::new(8);
    let first = table.register(0);
    assert_eq!(table.register(0), first);
    let second = table.register_after(0, first);
    assert_eq!(second, Op(3));
    let paid = table.execute(0, second, 1, "pay").answer.unwrap();
    table.sessions = table.sessions.decode(&table.sessions.encode()).unwrap();
    for previous in [first, Op(0)] {
        let repeat = table.execute(0, previous, 0, "");
        assert_eq!(
            (repeat.answer.unwrap().session, repeat.effect),
            (second, false)
        );
    }
    assert_eq!(
        table.classify(0, second, 1, "pay"),
        Verdict::Duplicate(paid)
    );
}

#[test]
fn restarted_client_gets_an_unused_session_by_registering_twice() {
    let mut table = Table::new(8);
    let old = table.register(0);
    table.execute(0, old, 1, "pay");
    let learned = table.register(0);
    let new = table.register_after(0, learned);
    assert_eq!(table.classify(0, new, 1, "pay"), Verdict::New);
}

#[test]
fn evicted_client_gets_a_new_session() {
    let mut table = Table::new(1);
    let evicted = table.register(0);
    table.register(1);
    assert_eq!(table.register_after(0, evicted), Op(3));
}

#[test]
fn duplicate_request_does_not_delay_eviction_of_its_session() {
    let mut table = Table::new(2);
    let sessions = [0, 1].map(|client| table.register(client));
    table.execute(0, sessions[0], 1, "x");
    table.execute(1, sessions[1], 1, "x");
    table.execute(0, sessions[0], 1, "x");
    let executed = table.execute(2, Op(0), 0, "");
    assert_eq!(executed.evicted, Some((ClientId(0), sessions[0])));
}

#[test]
fn the_session_is_checked_again_at_execution() {
    let mut table = Table::new(1);
    let gone = table.register(0);
    assert_eq!(table.classify(0, gone, 1, "x"), Verdict::New);
    let replaced = table.register(1);
    let executed = table.execute(0, gone, 1, "x");
    assert_eq!(executed.answer, Err(Rejection::NoSession));
    assert!(!executed.effect);
    table.register_after(1, replaced);
    let executed = table.execute(1, replaced, 1, "x");
    assert_eq!(executed.answer, Err(Rejection::SessionTooOld));
    assert!(!executed.effect);
    assert_eq!(table.machine.applied, []);
}

#[test]
fn request_is_not_rejected_while_its_registration_awaits_execution() {
    let mut table = Table::new(8);
    table.register(0);
    assert_eq!(table.classify(1, Op(2), 1, "x"), Verdict::Ahead);
    let session = table.register(1);
    assert_eq!(table.classify(1, session, 1, "x"), Verdict::New);
}

#[test]
fn session_number_that_the_client_never_registered_is_rejected() {
    let mut table = Table::new(8);
    let session = table.register(0);
    table.execute(0, session, 1, "x");
    let made_up = table.classify(0, Op(2), 1, "x");
    assert_eq!(made_up, Verdict::Rejected(Rejection::NoSession));
    let other_client = table.classify(1, Op(1), 1, "x");
    assert_eq!(other_client, Verdict::Rejected(Rejection::NoSession));
}

#[test]
fn digest_is_equal_only_for_equal_histories() {
    let run = |body: &str, again: bool| -> Checksum {
        let mut table = Table::new(1);
        let session = table.register(0);
        table.execute(0, session, 1, body);
        if again {
            table.execute(0, session, 1, body);
        }
        table.sessions.digest()
    };
    assert_eq!(run("x", false), run("x", false));
    assert_ne!(run("x", false), run("y", false));
    assert_ne!(run("x", false), run("x", true), "rejections count too");
}

#[test]
fn reply_carries_the_op_session_request_number_and_result() {
    let mut table = Table::new(8);
    let session = table.register(0);
    let reply = table.execute(0, session, 4, "echo").answer.unwrap();
    assert_eq!(reply.op, Op(2));
    assert_eq!(reply.session, session);
    assert_eq!(reply.request, RequestNumber(4));
    assert_eq!(checksum_bytes(&reply.result), checksum_bytes(b"echo"));
}

/// Epoch 5 wrote no session number into a registration, and its logs must replay as they did.
#[test]
fn a_registration_without_a_session_number_opens_the_session_of_its_op() {
    let mut table = Table::new(4);
    assert_eq!(table.register_after(0, Op(21)), Op(1));
    assert!(table.execute(0, Op(1), 1, "write").effect);
}
