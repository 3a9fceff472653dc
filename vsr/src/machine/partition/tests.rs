//! The reply and state change of each topic partition command.

use super::*;
use crate::digest::checksum_bytes;
use crate::ids::{ClientId, GROUP_PARTITION_0, Op, RequestNumber, View};
use crate::machine::codec::{POLL_MAX, send_messages};
use crate::prng::Rng;
use crate::protocol::message::Header;

const PURPOSE: u64 = 11;

fn log_entry(op: u64, body: Rc<[u8]>) -> Prepare {
    let header = Header {
        op: Op(op),
        view: View(0),
        client: ClientId(0),
        session: Op(1),
        request: RequestNumber(op),
        operation: Operation::Machine,
        body_checksum: checksum_bytes(&body),
        ..Header::root(GROUP_PARTITION_0)
    };
    Prepare {
        header: Rc::new(header.with_checksum()),
        body,
    }
}

/// A topic partition and the last op applied to it.
#[derive(Clone, Default)]
struct Fixture {
    partition: Partition,
    op: u64,
}

fn store_offset(consumer: u8, offset: u64) -> Command<'static> {
    Command::StoreOffset { consumer, offset }
}

fn with_retention(retention: impl Into<Retention>) -> Fixture {
    Fixture {
        partition: Partition::new(retention),
        op: 0,
    }
}

impl Fixture {
    fn run(&mut self, body: Rc<[u8]>) -> Rc<[u8]> {
        self.op += 1;
        self.partition.apply(&log_entry(self.op, body))
    }

    fn send(&mut self, texts: &[&[u8]]) {
        self.run(send_messages(texts));
    }

    fn poll(&mut self, from: u64, count: u32) -> (u64, Vec<String>) {
        let result = self.run(Command::Poll { from, count }.encode());
        match Answer::decode(&result) {
            Ok(Answer::Messages { first, payloads }) => {
                let texts = payloads.iter().map(|p| String::from_utf8_lossy(p).into());
                (first, texts.collect())
            }
            other => panic!("{other:?}"),
        }
    }

    fn assert_reply(&mut self, command: Command<'_>, expected: Answer<'_>) {
        let result = self.run(command.encode());
        assert_eq!(Answer::decode(&result), Ok(expected));
    }
}

#[test]
fn sent_messages_get_consecutive_offsets() {
    let mut fixture = Fixture::default();
    let result = fixture.run(send_messages(&[b"a", b"b", b"c"]));
    let sent = Answer::Sent { first: 0, count: 3 };
    assert_eq!(Answer::decode(&result), Ok(sent));
    let result = fixture.run(send_messages(&[b"d"]));
    let sent = Answer::Sent { first: 3, count: 1 };
    assert_eq!(Answer::decode(&result), Ok(sent));
    assert_eq!(
        fixture.poll(1, 2),
        (1, vec!["b".to_owned(), "c".to_owned()])
    );
    assert_eq!(fixture.poll(2, POLL_MAX).1, ["c", "d"]);
    assert_eq!(fixture.poll(4, 1), (4, vec![]));
    assert_eq!(fixture.poll(u64::MAX, POLL_MAX), (u64::MAX, vec![]));
    assert_eq!(fixture.partition.message(2), Some(b"c".as_slice()));
    assert_eq!(fixture.partition.message(3), Some(b"d".as_slice()));
    assert_eq!(fixture.partition.message(4), None);
    assert_eq!(fixture.partition.messages().count(), 4);
}

#[test]
fn poll_returns_at_most_the_requested_count() {
    let mut fixture = Fixture::default();
    for _ in 0..20 {
        fixture.send(&[b"a", b"b", b"c"]);
    }
    for count in 1..=POLL_MAX {
        assert_eq!(fixture.poll(5, count).1.len(), count as usize);
    }
}

#[test]
fn consumer_offset_must_refer_to_an_existing_message() {
    let mut fixture = Fixture::default();
    let store = |offset| store_offset(2, offset);
    let get = Command::GetOffset { consumer: 2 };
    let delete = Command::DeleteOffset { consumer: 2 };
    let refused = |next| Answer::Refused(Refusal::OutOfRange { next });
    fixture.assert_reply(store(0), refused(0));
    fixture.send(&[b"a", b"b"]);
    fixture.assert_reply(get, Answer::Offset(None));
    fixture.assert_reply(store(2), refused(2));
    fixture.assert_reply(store(1), Answer::Stored);
    fixture.assert_reply(get, Answer::Offset(Some(1)));
    fixture.assert_reply(delete, Answer::Deleted);
    fixture.assert_reply(delete, Answer::Refused(Refusal::UnknownConsumer));
    fixture.assert_reply(get, Answer::Offset(None));
}

#[test]
fn malformed_command_is_rejected_without_effect() {
    let mut fixture = Fixture::default();
    fixture.send(&[b"a"]);
    for n in 0..5_000 {
        let mut rng = Rng::keyed(5, PURPOSE, [1, n]);
        let bytes: Vec<u8> = (0..rng.below(20))
            .map(|_| u8::try_from(rng.below(256)).unwrap())
            .collect();
        // Commands for in-memory consumer offsets decode, but are invalid in the log.
        let decodable = Command::decode(&bytes).is_ok_and(|command| !command.is_unreplicated());
        let result = fixture.run(bytes.into());
        let refused = Ok(Answer::Refused(Refusal::Undecodable));
        assert_eq!(Answer::decode(&result) == refused, !decodable);
    }
    let (consumer, offset) = (1, 0);
    let refused = Answer::Refused(Refusal::Undecodable);
    fixture.assert_reply(Command::NoteOffset { consumer, offset }, refused);
    fixture.assert_reply(Command::GetNotedOffset { consumer }, refused);
    assert_eq!(fixture.partition.message(0), Some(b"a".as_slice()));
}

#[test]
fn digests_match_only_for_identical_entries() {
    let mut ours = Fixture::default();
    ours.send(&[b"a", b"b"]);
    let (mut same, mut other_text, mut other_split) = (ours.clone(), ours.clone(), ours.clone());
    ours.send(&[b"c"]);
    same.send(&[b"c"]);
    other_text.send(&[b"C"]);
    other_split.send(&[b"", b"c"]);
    assert_eq!(ours.partition.digest(), same.partition.digest());
    assert_ne!(ours.partition.digest(), other_text.partition.digest());
    assert_ne!(ours.partition.digest(), other_split.partition.digest());
    let before = ours.partition.digest();
    let store = store_offset(1, 0);
    let mut other_consumer = ours.clone();
    ours.run(store.encode());
    assert_ne!(ours.partition.digest(), before);
    let store = store_offset(2, 0);
    other_consumer.run(store.encode());
    assert_ne!(ours.partition.digest(), other_consumer.partition.digest());
}

#[test]
fn session_registration_does_not_change_the_partition() {
    let mut partition = Partition::default();
    let header = Header {
        operation: Operation::Register,
        ..Header::root(GROUP_PARTITION_0)
    };
    let register = Prepare {
        header: Rc::new(header.with_checksum()),
        body: Rc::from([]),
    };
    assert!(partition.apply(&register).is_empty());
    assert_eq!(partition.digest(), Partition::default().digest());
}

#[test]
fn bodies_are_shared_with_the_log_not_copied() {
    let body = send_messages(&[b"shared"]);
    let mut partition = Partition::default();
    partition.apply(&log_entry(1, Rc::clone(&body)));
    assert_eq!(Rc::strong_count(&body), 2);
}

#[test]
fn retention_drops_old_messages_without_renumbering() {
    let mut fixture = with_retention(3);
    fixture.send(&[b"a", b"b"]);
    fixture.assert_reply(store_offset(1, 0), Answer::Stored);
    fixture.send(&[b"c"]);
    assert_eq!(fixture.partition.first_offset(), 0);
    fixture.send(&[b"d"]);
    assert_eq!(fixture.partition.first_offset(), 1);
    assert_eq!(fixture.partition.message(0), None);
    assert_eq!(fixture.partition.message(1), Some(b"b".as_slice()));
    assert_eq!(fixture.poll(0, 8).0, 1);
    assert_eq!(fixture.poll(0, 2).1, ["b", "c"]);
    fixture.send(&[b"e", b"f", b"g"]);
    assert_eq!(fixture.partition.batches.len(), 1);
    let kept: Vec<_> = fixture.partition.messages().collect();
    assert_eq!(
        kept,
        [
            (4, b"e".as_slice()),
            (5, b"f".as_slice()),
            (6, b"g".as_slice())
        ]
    );
    fixture.assert_reply(Command::GetOffset { consumer: 1 }, Answer::Offset(Some(0)));
}

#[test]
fn a_full_partition_can_refuse_whole_batches_and_discard_nothing() {
    let retention = Retention {
        messages: 3,
        refuses_when_full: true,
    };
    let full = Answer::Refused(Refusal::Full { retention: 3 }).encode();
    let mut fixture = with_retention(retention);
    fixture.send(&[b"a", b"b"]);
    assert_eq!(fixture.run(send_messages(&[b"x", b"y"])), full);
    fixture.send(&[b"c"]);
    assert_eq!(fixture.run(send_messages(&[b"z"])), full);
    fixture.run(crate::machine::codec::send_pinned("d"));

    let mut restored = with_retention(retention);
    let snapshot = fixture.partition.snapshot();
    assert_eq!(restored.partition.restore(&snapshot), Ok(()));
    for mut it in [fixture, restored] {
        assert_eq!(it.run(send_messages(&[b"z"])), full);
        assert_eq!(
            it.poll(0, 8),
            (0, ["a", "b", "c", "d"].map(String::from).into())
        );
        it.assert_reply(store_offset(1, 3), Answer::Stored);
    }
}

#[test]
fn zero_retention_still_advances_offsets() {
    let mut fixture = with_retention(0);
    fixture.send(&[b"a", b"b"]);
    assert_eq!(fixture.poll(0, 8), (2, vec![]));
    assert!(fixture.partition.batches.is_empty());
    let snapshot = fixture.partition.snapshot();
    let mut restored = Partition::new(0);
    assert_eq!(restored.restore(&snapshot), Ok(()));
    assert_eq!(restored.next_offset(), 2);
}

#[test]
fn memory_is_bounded_by_retention() {
    let mut fixture = Fixture::default();
    for _ in 0..2_000 {
        fixture.send(&[b"a", b"b", b"c"]);
    }
    let kept = usize::try_from(RETENTION_DEFAULT).unwrap();
    assert_eq!(fixture.partition.messages().count(), kept);
    assert!(fixture.partition.batches.len() <= kept / 3 + 1);
    assert!(fixture.partition.snapshot().len() < 3 * kept);
}

#[cfg(not(target_arch = "wasm32"))]
mod snapshots {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn command() -> impl Strategy<Value = Rc<[u8]>> {
        let send = vec(vec(any::<u8>(), 0..5), 1..=4).prop_map(|texts| {
            let texts: Vec<&[u8]> = texts.iter().map(Vec::as_slice).collect();
            send_messages(&texts)
        });
        let offset = (0_u8..4, 0_u64..30);
        let store = offset
            .prop_map(|(consumer, offset)| Command::StoreOffset { consumer, offset }.encode());
        prop_oneof![
            3 => send,
            1 => store,
            1 => (0_u8..4).prop_map(|consumer| Command::DeleteOffset { consumer }.encode()),
            1 => (0_u64..30, 1_u32..6).prop_map(|(from, count)| Command::Poll { from, count }.encode()),
            1 => (0_u8..4).prop_map(|consumer| Command::GetOffset { consumer }.encode()),
        ]
    }

    /// Generates the snapshot of a partition that has executed random commands.
    fn valid_snapshot() -> impl Strategy<Value = Vec<u8>> {
        vec(command(), 0..20).prop_map(|commands| {
            let mut fixture = with_retention(9);
            for body in commands {
                fixture.run(body);
            }
            fixture.partition.snapshot().to_vec()
        })
    }

    proptest! {
        #[test]
        fn restored_partition_behaves_like_the_original(
            before in vec(command(), 0..40),
            after in vec(command(), 0..20),
            other in vec(command(), 0..10),
            retention in 0_u32..12,
        ) {
            let (mut ours, mut theirs) = (with_retention(retention), with_retention(retention));
            before.into_iter().for_each(|body| drop(ours.run(body)));
            other.into_iter().for_each(|body| drop(theirs.run(body)));
            let snapshot = ours.partition.snapshot();
            prop_assert_eq!(theirs.partition.restore(&snapshot), Ok(()));
            theirs.op = ours.op;
            prop_assert_eq!(ours.partition.digest(), theirs.partition.digest());
            prop_assert_eq!(theirs.partition.snapshot(), snapshot);
            for body in after {
                prop_assert_eq!(ours.run(Rc::clone(&body)), theirs.run(body));
                prop_assert_eq!(ours.partition.digest(), theirs.partition.digest());
                prop_assert_eq!(ours.partition.snapshot(), theirs.partition.snapshot());
            }
        }

        #[test]
        fn corrupt_snapshot_is_rejected_or_round_trips(
            mut bytes in valid_snapshot(),
            flips in vec((any::<prop::sample::Index>(), any::<u8>()), 0..4),
            cut in 0_usize..3,
            tail in vec(any::<u8>(), 0..3),
        ) {
            for (position, byte) in flips {
                let position = position.index(bytes.len());
                bytes[position] = byte;
            }
            bytes.truncate(bytes.len().saturating_sub(cut));
            bytes.extend(tail);
            let mut fixture = with_retention(9);
            fixture.send(&[b"there"]);
            let before = fixture.partition.snapshot();
            match fixture.partition.restore(&bytes) {
                Ok(()) => {
                    prop_assert_eq!(&*fixture.partition.snapshot(), &*bytes);
                    fixture.send(&[b"a", b"b"]);
                    fixture.poll(0, 32);
                }
                Err(Malformed) => prop_assert_eq!(fixture.partition.snapshot(), before),
            }
        }

        #[test]
        fn arbitrary_bytes_never_panic(bytes in vec(any::<u8>(), 0..40)) {
            let mut partition = Partition::new(4);
            let _ = partition.restore(&bytes);
            let marked: Vec<u8> = std::iter::once(b'P').chain(bytes).collect();
            let _ = partition.restore(&marked);
        }
    }
}
