//! Metadata snapshots are complete and canonical, and invalid ones are rejected.

use super::*;

#[test]
fn snapshot_restores_all_state_but_no_pending_changes() {
    let ours = populated_fixture();
    let mut theirs = Metadata::new(&Genesis {
        partitions: 8,
        ..Genesis::default()
    });
    let snapshot = ours.metadata.snapshot();
    assert_eq!(theirs.restore(&snapshot), Ok(()));
    assert_eq!(theirs.digest(), ours.metadata.digest());
    assert_eq!(theirs.catalogue(), ours.metadata.catalogue());
    assert_eq!(theirs.groups(), ours.metadata.groups());
    assert_eq!(theirs.snapshot(), snapshot);
    let (_, alice) = theirs.user_named("alice").unwrap();
    assert_eq!(*alice.password().hash, *b"hash");
    assert!(theirs.token_by_hash(b"shown").is_some());
}

#[test]
fn metadata_and_partition_reject_each_others_snapshots() {
    let mut metadata = Metadata::default();
    let mut partition = crate::machine::Partition::default();
    assert_eq!(metadata.restore(&partition.snapshot()), Err(Malformed));
    assert_eq!(partition.restore(&metadata.snapshot()), Err(Malformed));
}

/// Each case builds a state that no sequence of commands can reach, then snapshots it.
#[test]
fn inconsistent_snapshot_is_rejected() {
    type Break = fn(&mut Metadata);
    let breaks: [(&str, Break); 18] = [
        ("stream id never allocated", |state| {
            state.last.stream = StreamId(2)
        }),
        ("topic id never allocated", |state| {
            state.last.topic = TopicId(1)
        }),
        ("user id never allocated", |state| {
            state.last.user = UserId(2)
        }),
        ("consumer group id never allocated", |state| {
            state.last.consumer_group = ConsumerGroupId(0);
        }),
        ("counter too high", |state| {
            state.last.stream = StreamId(u32::MAX)
        }),
        ("duplicate stream name", |state| {
            state.streams.get_mut(&STREAM).unwrap().name = Rc::from("stream-1");
        }),
        ("duplicate topic name", |state| {
            state.topic_mut(topic(2, 2)).unwrap().name = Rc::from("u");
        }),
        ("duplicate user name", |state| {
            state.users.get_mut(&USER).unwrap().name = Rc::from("bob");
        }),
        ("no root", |state| drop(state.users.remove(&ROOT))),
        ("root renamed", |state| {
            state.users.get_mut(&ROOT).unwrap().name = Rc::from("toor");
        }),
        ("duplicate partition", |state| {
            state.topic_mut(topic(2, 3)).unwrap().partitions = vec![GroupId(1)];
        }),
        ("partitions out of order", |state| {
            state.topic_mut(topic(2, 2)).unwrap().partitions.reverse();
        }),
        ("the metadata group as a partition", |state| {
            state.topic_mut(topic(2, 3)).unwrap().partitions = vec![GROUP_METADATA];
        }),
        ("too many partitions in total", |state| {
            let partitions = (0..8).map(|n| GroupId(0x901 + n)).collect();
            state.topic_mut(topic(2, 3)).unwrap().partitions = partitions;
            let more = (0..2).map(|n| GroupId(0xa01 + n));
            state
                .topic_mut(topic(1, 1))
                .unwrap()
                .partitions
                .extend(more);
        }),
        ("duplicate token", |state| {
            let token = Token::new(b"shown", None);
            let bob = state.users.get_mut(&UserId(3)).unwrap();
            bob.tokens.insert(Rc::from("k"), token);
        }),
        ("too many members", |state| {
            let groups = &mut state.topic_mut(topic(2, 2)).unwrap().consumer_groups;
            let group = groups.get_mut(&ConsumerGroupId(1)).unwrap();
            group.members.extend((0..=3).map(ClientId));
        }),
        ("too many streams", |state| {
            for id in 4..=9 {
                let stream = Stream {
                    name: format!("n{id}").into(),
                    topics: crate::collections::VecMap::new(),
                };
                state.streams.insert(StreamId(id), stream);
            }
            state.last.stream = StreamId(9);
        }),
        ("generation too high", |state| {
            let groups = &mut state.topic_mut(topic(2, 2)).unwrap().consumer_groups;
            groups.get_mut(&ConsumerGroupId(1)).unwrap().generation = u32::MAX;
        }),
    ];
    for (what, break_rule) in breaks {
        let mut broken = populated_fixture().metadata;
        break_rule(&mut broken);
        let mut metadata = Metadata::default();
        assert_eq!(
            metadata.restore(&broken.snapshot()),
            Err(Malformed),
            "{what}"
        );
        assert_eq!(metadata.snapshot(), Metadata::default().snapshot());
    }
}

/// Silently sorting the list would make the next snapshot differ from the restored bytes.
#[test]
fn unsorted_or_duplicate_list_entries_are_rejected() {
    let mut fixture = populated_fixture();
    let path = consumer_group(topic(2, 2), 1);
    fixture.execute_as(ClientId(3), Command::JoinConsumerGroup { path });
    let snapshot = fixture.metadata.snapshot();
    // The encoding of consumer group `g`: generation 2, with clients 0 and 3 as members.
    let written = [1, b'g', 2, 0, 0, 0, 2, 0, 3];
    let position = snapshot.windows(written.len()).position(|of| of == written);
    let members = position.unwrap() + written.len() - 2;
    for [one, other] in [[3, 0], [3, 3], [0, 0]] {
        let mut altered = snapshot.to_vec();
        altered[members] = one;
        altered[members + 1] = other;
        let mut metadata = Metadata::default();
        assert_eq!(metadata.restore(&altered), Err(Malformed), "{one} {other}");
    }
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use crate::machine::metadata::testing::any_request;

    fn run(fixture: &mut Fixture, requests: Vec<(ClientId, Rc<[u8]>)>) {
        for (client, body) in requests {
            fixture.run(client, body);
        }
    }

    proptest! {
        #[test]
        fn restored_metadata_behaves_like_the_original(
            before in vec(any_request(), 0..80),
            after in vec(any_request(), 0..30),
            other in vec(any_request(), 0..10),
        ) {
            let (mut ours, mut theirs) = (Fixture::default(), Fixture::default());
            run(&mut ours, before);
            run(&mut theirs, other);
            let snapshot = ours.metadata.snapshot();
            prop_assert_eq!(theirs.metadata.restore(&snapshot), Ok(()));
            theirs.op = ours.op;
            prop_assert_eq!(ours.metadata.digest(), theirs.metadata.digest());
            prop_assert_eq!(theirs.metadata.snapshot(), snapshot);
            for (client, body) in after {
                let answer = ours.run(client, Rc::clone(&body));
                prop_assert_eq!(answer, theirs.run(client, body));
                prop_assert_eq!(ours.metadata.digest(), theirs.metadata.digest());
                prop_assert_eq!(ours.metadata.groups(), theirs.metadata.groups());
            }
            prop_assert_eq!(ours.metadata.snapshot(), theirs.metadata.snapshot());
        }

        #[test]
        fn corrupt_snapshot_is_rejected_or_round_trips(
            requests in vec(any_request(), 0..30),
            flips in vec((any::<prop::sample::Index>(), prop_oneof![0_u8..4, any::<u8>()]), 0..4),
            cut in 0_usize..3,
            tail in vec(any::<u8>(), 0..2),
        ) {
            let mut fixture = Fixture::default();
            run(&mut fixture, requests);
            let mut bytes = fixture.metadata.snapshot().to_vec();
            for (place, byte) in flips {
                let place = place.index(bytes.len());
                bytes[place] = byte;
            }
            bytes.truncate(bytes.len().saturating_sub(cut));
            bytes.extend(tail);
            let mut fixture = populated_fixture();
            let before = fixture.metadata.snapshot();
            match fixture.metadata.restore(&bytes) {
                Ok(()) => {
                    prop_assert_eq!(&*fixture.metadata.snapshot(), &*bytes);
                    fixture.execute(Command::CreateStream { name: "after" });
                    create_topic(&mut fixture, StreamId(1), "after", 4);
                    fixture.execute(Command::GetCatalogue);
                }
                Err(Malformed) => prop_assert_eq!(fixture.metadata.snapshot(), before),
            }
        }

        #[test]
        fn arbitrary_bytes_never_panic(bytes in vec(prop_oneof![0_u8..4, any::<u8>()], 0..80)) {
            let mut metadata = Metadata::default();
            let _ = metadata.restore(&bytes);
            let marked: Vec<u8> = std::iter::once(b'M').chain(bytes).collect();
            let _ = metadata.restore(&marked);
        }
    }
}
