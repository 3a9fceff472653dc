//! Encoding of commands and replies: round trips and arbitrary input.

use super::*;
use crate::prng::Rng;

const PURPOSE: u64 = 11;

fn batch_of(texts: &[&[u8]]) -> PayloadsBuilder {
    let mut builder = PayloadsBuilder::default();
    for text in texts {
        builder.push(text);
    }
    builder
}

#[test]
fn commands_round_trip() {
    let batch = batch_of(&[b"one", b"", &[7; PAYLOAD_BYTES_MAX], b"four"]);
    let commands = [
        Command::SendMessages {
            payloads: batch.payloads(),
        },
        Command::StoreOffset {
            consumer: 3,
            offset: u64::MAX,
        },
        Command::DeleteOffset { consumer: 255 },
        Command::Poll {
            from: 1 << 40,
            count: POLL_MAX,
        },
        Command::GetOffset { consumer: 0 },
        Command::NoteOffset {
            consumer: 3,
            offset: 1,
        },
        Command::GetNotedOffset { consumer: 3 },
    ];
    for command in commands {
        assert_eq!(Command::decode(&command.encode()), Ok(command));
    }
}

#[test]
fn replies_round_trip() {
    let texts = [b"x".as_slice(); POLL_MAX as usize];
    let (read, nothing) = (batch_of(&texts), batch_of(&[]));
    let answers = [
        Answer::Refused(Refusal::Undecodable),
        Answer::Refused(Refusal::OutOfRange { next: 9 }),
        Answer::Refused(Refusal::UnknownConsumer),
        Answer::Refused(Refusal::Full { retention: 65_536 }),
        Answer::Sent { first: 5, count: 4 },
        Answer::Stored,
        Answer::Deleted,
        Answer::Messages {
            first: 77,
            payloads: read.payloads(),
        },
        Answer::Messages {
            first: 0,
            payloads: nothing.payloads(),
        },
        Answer::Offset(Some(1)),
        Answer::Offset(None),
        Answer::Noted {
            consumer: 1,
            offset: Some(2),
        },
        Answer::Noted {
            consumer: 1,
            offset: None,
        },
    ];
    for answer in answers {
        assert_eq!(Answer::decode(&answer.encode()), Ok(answer));
    }
}

#[test]
fn truncated_or_padded_input_is_rejected() {
    let command = send_messages(&[b"one", b"two"]);
    let texts = [b"x".as_slice(), b"yz"];
    let answer = Answer::Messages {
        first: 3,
        payloads: batch_of(&texts).payloads(),
    }
    .encode();
    for cut in 0..command.len() {
        assert_eq!(Command::decode(&command[..cut]), Err(Malformed), "{cut}");
    }
    for cut in 0..answer.len() {
        assert_eq!(Answer::decode(&answer[..cut]), Err(Malformed), "{cut}");
    }
    assert_eq!(Command::decode(&[&*command, &[0]].concat()), Err(Malformed));
    assert_eq!(Answer::decode(&[&*answer, &[0]].concat()), Err(Malformed));
}

#[test]
fn out_of_range_counts_are_rejected() {
    let empty_send = [SEND_MESSAGES, 0];
    let send_of = |count: u8| {
        let empty_payloads = std::iter::repeat_n(0, usize::from(count));
        [SEND_MESSAGES, count]
            .into_iter()
            .chain(empty_payloads)
            .collect::<Vec<u8>>()
    };
    let most = u8::try_from(BATCH_MAX).unwrap();
    let (longest_send, long_send) = (send_of(most), send_of(most + 1));
    assert_eq!(Command::decode(&empty_send), Err(Malformed));
    assert_eq!(Command::decode(&long_send), Err(Malformed));
    assert!(Command::decode(&longest_send).is_ok());
    for (count, fits) in [
        (0, false),
        (1, true),
        (POLL_MAX, true),
        (POLL_MAX + 1, false),
    ] {
        let body = Command::Poll { from: 0, count }.encode();
        assert_eq!(Command::decode(&body).is_ok(), fits, "{count}");
    }
}

/// The bytes are biased towards valid tags and lengths, to reach the decoder's deeper branches.
#[test]
fn random_bytes_are_rejected_or_round_trip() {
    let (mut commands, mut answers) = (0, 0);
    for n in 0..20_000 {
        let mut rng = Rng::keyed(11, PURPOSE, [0, n]);
        let length = rng.below(24);
        let mut bytes: Vec<u8> = (0..length)
            .map(|_| u8::try_from(rng.below(256)).unwrap())
            .collect();
        for byte in bytes.iter_mut().take(12) {
            if rng.below(3) > 0 {
                *byte %= 6;
            }
        }
        if let Ok(command) = Command::decode(&bytes) {
            commands += 1;
            assert_eq!(*command.encode(), *bytes);
        }
        if let Ok(answer) = Answer::decode(&bytes) {
            answers += 1;
            assert_eq!(*answer.encode(), *bytes);
        }
        assert!(!describe(&bytes).is_empty());
        assert!(!describe_answer(&bytes).is_empty());
    }
    assert!(commands > 50 && answers > 50, "{commands} {answers}");
}

#[test]
fn describe_formats_requests_and_replies() {
    let poll = Command::Poll { from: 7, count: 1 }.encode();
    assert_eq!(describe(&send_messages(&[b"a"])), "send 1 message");
    assert_eq!(describe(&send_messages(&[b"a", b"b"])), "send 2 messages");
    assert_eq!(describe(&poll), "poll up to 1 message from offset 7");
    assert_eq!(describe(b"zz"), "malformed 2-byte command");
    let sent = Answer::Sent { first: 4, count: 2 }.encode();
    assert_eq!(describe_answer(&sent), "2 messages from offset 4");
    assert_eq!(describe_answer(b""), "malformed 0-byte reply");
}
