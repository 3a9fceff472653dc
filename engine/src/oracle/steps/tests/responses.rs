//! What a replica owes for an input. Each test takes the response out of a step that had one.

use vsr::digest::checksum_bytes;
use vsr::ids::{ClientId, RequestNumber};
use vsr::message::{Operation, Request};

use super::*;

/// Checks that a step is accepted as it is, and reported without its effects.
#[track_caller]
fn assert_owes(prepare: impl Fn() -> (Subject, Input), words: &str) {
    let (subject, input) = prepare();
    assert_eq!(subject.handle(input), "");
    let (subject, input) = prepare();
    assert_says(&subject.forge(input, |_| Some(Vec::new())), words);
}

fn message_to(
    link: &str,
    replica: u8,
    (from, view): (u8, u32),
    message: &Message,
) -> (Subject, Input) {
    let subject = Subject::new(link, replica);
    let frame = subject.frame(from, view, message.clone());
    (subject, Input::Frame(frame))
}

#[test]
fn a_duplicate_prepare_is_acked_again_even_in_a_later_view() {
    for (link, primary) in [
        (WARM.to_owned(), (0, 0)),
        (format!("{WARM}_a0.step-down.0"), (1, 1)),
    ] {
        let (prepare, commit_max) = (Subject::new(&link, 2).last_entry(), Op(2));
        let duplicate = Message::Prepare {
            prepare,
            commit_max,
        };
        assert_owes(
            || message_to(&link, 2, primary, &duplicate),
            "did not repeat its ack",
        );
    }
}

#[test]
fn an_entry_is_acked_once_it_is_stored_and_not_before() {
    let link = format!("{WARM}_a0.hang.1_a0.hang.2_a0.write.c0");
    let entry = || {
        let backup = Subject::new(&link, 1);
        let prepare = backup.inspect(|it| Rc::clone(it.log().prepare(Op(3)).unwrap()));
        (backup, prepare)
    };
    let synced = || {
        let (backup, prepare) = entry();
        let (op, checksum) = (Op(3), prepare.header.checksum);
        (backup, Input::PrepareSynced { op, checksum })
    };
    assert_owes(synced, "did not ack an entry that it had stored");
    let ((backup, prepare), commit_max) = (entry(), Op(2));
    assert_eq!(
        backup.receive(
            0,
            0,
            Message::Prepare {
                prepare,
                commit_max
            }
        ),
        ""
    );
}

#[test]
fn each_request_of_a_peer_gets_its_response() {
    let ping = |nonce, round| Message::Ping {
        wanted: View(0),
        is_decided: false,
        nonce,
        round,
    };
    let probe = Message::RequestStartView {
        recovering: false,
        anyone: true,
    };
    let repair = Message::RequestPrepares {
        from: Op(9),
        to: Op(9),
    };
    for (message, words) in [
        (probe, "did not relay its view's log"),
        (repair, "did not respond to a request for entries"),
        (ping(0, None), "did not respond to a Ping"),
    ] {
        assert_owes(|| message_to(WARM, 1, (2, 0), &message), words);
    }
    let chunks = Message::RequestStateChunk {
        snapshot: Checksum(1),
        chunk_bytes: 64,
        first: 0,
        count: 1,
    };
    let busy = "v=1&slots=16&pipeline=1&load=1&act=1.heal_300.cut.c0-012";
    assert_owes(
        || message_to(busy, 1, (2, 0), &chunks),
        "sent neither the requested chunks",
    );
    let repeated_request = || {
        let (peer, request) = message_to(WARM, 1, (2, 0), &Message::RequestRebuild);
        peer.handle(request);
        peer.handle(peer.superblock_synced());
        let repeat = peer.frame(2, 0, Message::RequestRebuild);
        (peer, Input::Frame(repeat))
    };
    assert_owes(repeated_request, "did not respond to a wiped peer");
}

#[test]
fn a_machine_joins_a_survey_and_reports_after_its_disk_test() {
    let ping = Subject::new(WARM, 0).sent_ping();
    assert_owes(
        || message_to(WARM, 1, (0, 0), &ping),
        "did not join a new round",
    );
    let tested = || {
        let (backup, input) = message_to(WARM, 1, (0, 0), &ping);
        backup.handle(input);
        let synced = backup.superblock_synced();
        (backup, synced)
    };
    assert_owes(tested, "did not report to a survey");
}

impl Subject {
    /// Asks a primary to step down, and returns the Ping of its first round.
    fn sent_ping(&self) -> Message {
        let mut ping = None;
        self.alter(Input::StepDown, |step| {
            ping = Step(step).sent().next().map(|it| it.1.clone())
        });
        ping.unwrap()
    }
}

#[test]
fn votes_and_acks_are_counted() {
    let link = format!("{WARM}_a0.hang.0_a0.hang.1_a0.hang.2_a0.write.c0");
    let checksum = Subject::new(&link, 0).inspect(|it| it.log().identity(Op(3)).unwrap());
    for (message, words) in [
        (Message::StartViewChange, "did not count a peer's vote"),
        (
            Message::PrepareOk {
                op: Op(3),
                checksum,
            },
            "did not count a backup's ack",
        ),
    ] {
        assert_eq!(Subject::new(&link, 0).receive(1, 0, message.clone()), "");
        let primary = Subject::new(&link, 0);
        let frame = primary.frame(1, 0, message);
        assert_says(
            &primary.alter(Input::Tick, |step| step.frame = Some(frame)),
            words,
        );
    }
}

fn request(subject: &Subject, session: u64, number: u64, operation: Operation) -> Frame {
    let request = Request {
        client: ClientId(0),
        session: Op(session),
        request: RequestNumber(number),
        operation,
        body_checksum: checksum_bytes(&[]),
        body: Rc::from([]),
    };
    Frame {
        from: Process::Client(ClientId(0)),
        ..subject.frame(0, 0, Message::Request(Rc::new(request)))
    }
}

#[test]
fn a_primary_drops_no_request() {
    let of_old_session = || {
        let primary = Subject::new(WARM, 0);
        let frame = request(&primary, 0, 7, Operation::Machine);
        (primary, Input::Frame(frame))
    };
    assert_owes(
        of_old_session,
        "answering or rejecting it (in view 0, on C0's request #7)",
    );

    let overlook = |replica, is_in_pipeline| {
        let subject = Subject::new(WARM, replica);
        let frame = request(&subject, 1, 0, Operation::Register);
        if is_in_pipeline {
            subject.handle(Input::Frame(frame.clone()));
        }
        subject.alter(Input::Tick, |step| step.frame = Some(frame))
    };
    assert_eq!([overlook(0, true), overlook(1, false)], ["", ""]);
    assert_says(&overlook(0, false), "dropped a request");
}

#[test]
fn a_primary_replies_for_each_op_that_it_executes() {
    let execute = |replica| {
        let subject = Subject::new(WARM, replica);
        let (prepare, effect, digest) = (subject.last_entry(), true, Checksum(0));
        subject.forge(Input::Tick, |step| {
            step.before.commit_min.0 -= 1;
            Some(vec![Effect::Note(ProtocolEvent::Executed {
                prepare,
                effect,
                digest,
            })])
        })
    };
    assert_eq!(execute(1), "");
    assert_says(&execute(0), "without replying to its client");
}
