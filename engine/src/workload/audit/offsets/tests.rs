//! Each test gives the auditor a replica's right reply to a read, and the wrong ones beside it.

use std::rc::Rc;

use vsr::digest::checksum_bytes;
use vsr::ids::{GROUP_PARTITION_0, Incarnation, View};
use vsr::message::{Operation, Request};

use super::*;

#[derive(Clone, Copy)]
enum Step {
    /// A client, its request number, and the offset.
    Store(u8, u64, u64),
    Read(u8, u64, Option<u64>),
    Restart,
}
use Step::*;

/// Returns the first finding after R0 has served these requests, or nothing.
fn judge(steps: &[Step]) -> String {
    let (replica, consumer, session) = (ReplicaId(0), 2, Op(1));
    let mut offsets = Offsets::default();
    let finding = steps.iter().find_map(|&step| {
        let (client, number, command, offset) = match step {
            Store(client, number, offset) => (
                client,
                number,
                Command::NoteOffset { consumer, offset },
                Some(offset),
            ),
            Read(client, number, offset) => {
                (client, number, Command::GetNotedOffset { consumer }, offset)
            }
            Restart => {
                offsets.on_restarted(replica);
                return None;
            }
        };
        let (client, request) = (ClientId(client), RequestNumber(number));
        let (body, result) = (
            command.encode(),
            Answer::Noted { consumer, offset }.encode(),
        );
        let mut send = |from, to, message| {
            assert!(Offsets::is_relevant(&message));
            offsets.on_sent(&Frame {
                from,
                to,
                group: GROUP_PARTITION_0,
                view: View(0),
                incarnation: Incarnation(1),
                replica_count: 3,
                message,
            })
        };
        let sent = Request {
            client,
            session,
            request,
            operation: Operation::Machine,
            body_checksum: checksum_bytes(&body),
            body,
        };
        let reply = Reply {
            client,
            session,
            request,
            op: Op(0),
            checksum: checksum_bytes(&result),
            result,
        };
        let (client, replica) = (Process::Client(client), Process::Replica(replica));
        send(client, replica, Message::Request(Rc::new(sent)));
        send(replica, client, Message::Reply(Rc::new(reply)))
    });
    finding.map_or(String::new(), |it| it.text)
}

#[test]
fn a_read_returns_the_last_offset_that_was_stored_since_the_restart() {
    let read = |offset| judge(&[Store(0, 1, 9), Store(1, 1, 7), Read(0, 2, offset)]);
    assert_eq!(read(Some(7)), "");
    assert_ne!(read(Some(9)), "");
    assert_ne!(read(None), "");
    let read = |offset| judge(&[Store(0, 1, 9), Restart, Read(0, 2, offset)]);
    assert_eq!(read(None), "");
    assert_ne!(read(Some(9)), "");
}

#[test]
fn an_offset_does_not_go_back_to_a_delayed_store() {
    let old = Store(0, 1, 7);
    let read = |offset| judge(&[old, Store(0, 2, 9), old, old, Read(1, 1, Some(offset))]);
    assert_eq!(read(9), "");
    assert_eq!(
        read(7),
        "R0 told C1 that consumer 2 has offset 7 in memory, but it last stored offset 9"
    );
}

#[test]
fn a_retry_may_store_again_but_reads_must_then_agree() {
    let retried = Store(0, 1, 7);
    let read = |first, second| {
        let (first, second) = (Read(1, 2, Some(first)), Read(1, 3, Some(second)));
        judge(&[retried, Store(1, 1, 9), retried, first, second])
    };
    assert_eq!(read(7, 7), "");
    assert_eq!(read(9, 9), "");
    assert_ne!(read(9, 7), "");
}
