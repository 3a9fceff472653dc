//! Tests of metadata commands and queries, and of the reported partition changes.

use super::testing::{Fixture, consumer_group, log_entry, password, topic};
use super::*;
use crate::ids::GROUP_METADATA;
use crate::protocol::message::Header;

mod errors;
mod snapshots;

const STREAM: StreamId = StreamId(2);
const USER: UserId = UserId(2);
const MISSING_STREAM: TopicPath = topic(99, 1);

/// Returns the initial state plus:
/// - stream 2 `s`, with topic 2 `t` (two partitions) and topic 3 `u` (none)
/// - consumer group 1 `g` on topic `t`, with client 0 as its member
/// - stream 3 `r`
/// - user 2 `alice` with token `k`, and user 3 `bob`
fn populated_fixture() -> Fixture {
    let mut fixture = Fixture::default();
    fixture.execute_ok(Command::CreateStream { name: "s" });
    create_topic(&mut fixture, STREAM, "t", 2);
    create_topic(&mut fixture, STREAM, "u", 0);
    fixture.execute_ok(Command::CreateStream { name: "r" });
    for name in ["alice", "bob"] {
        fixture.execute_ok(Command::CreateUser {
            name,
            password: password(b"hash"),
            permissions: 1,
        });
    }
    fixture.execute_ok(create_token(USER, "k", b"shown", None));
    fixture.execute_ok(Command::CreateConsumerGroup {
        of: topic(2, 2),
        name: "g",
    });
    fixture.execute_ok(Command::JoinConsumerGroup {
        path: consumer_group(topic(2, 2), 1),
    });
    fixture
}

fn create_topic(fixture: &mut Fixture, stream: StreamId, name: &str, partitions: u8) -> Answer {
    fixture.execute(Command::CreateTopic {
        stream,
        name,
        durability: Durability::Replicated,
        partitions,
    })
}

const fn create_token<'a>(
    user: UserId,
    name: &'a str,
    hash: &'a [u8],
    expiry_micros: Option<u64>,
) -> Command<'a> {
    Command::CreateToken {
        user,
        name,
        hash,
        expiry_micros,
    }
}

const fn create_user(name: &str) -> Command<'_> {
    Command::CreateUser {
        name,
        password: password(b""),
        permissions: 0,
    }
}

fn assert_rejected(fixture: &mut Fixture, command: Command<'_>, refusal: Refusal) {
    let before = fixture.metadata.clone();
    let answer = fixture.execute(command);
    assert_eq!(answer, Answer::Refused(refusal), "{command:?}");
    assert_eq!(fixture.metadata.catalogue(), before.catalogue());
    assert_eq!(fixture.metadata.last, before.last);
}

#[test]
fn initial_state_has_a_stream_a_topic_and_root() {
    for partitions in [1, 3, 8] {
        let metadata = Metadata::new(&Genesis {
            partitions,
            durability: Durability::Replicated,
            ..Genesis::default()
        });
        let groups = metadata.groups();
        let ids: Vec<u64> = groups.iter().map(|group| group.group.0).collect();
        assert_eq!(ids, Vec::from_iter(1..=u64::from(partitions)));
        for (index, group) in (0..).zip(groups) {
            assert_eq!(group.durability, Durability::Replicated);
            assert_eq!(group.partition, index);
            assert_eq!((group.stream, group.topic), (StreamId(1), TopicId(1)));
        }
        assert_eq!(metadata.user_named("root").unwrap().0, ROOT);
        assert_eq!(metadata.digest(), Checksum(0));
    }
}

#[test]
fn partition_groups_have_ids_derived_from_the_op() {
    let mut fixture = populated_fixture();
    let ids =
        |fixture: &Fixture| Vec::from_iter(fixture.metadata.groups().iter().map(|it| it.group.0));
    let created = |group, partition| PartitionGroup {
        group: GroupId(group),
        durability: Durability::Replicated,
        stream: STREAM,
        topic: TopicId(2),
        partition,
    };
    assert_eq!(
        fixture.metadata.groups()[1..],
        [created(0x201, 0), created(0x202, 1)]
    );
    let of = topic(2, 2);
    let answer = fixture.execute_ok(Command::CreatePartitions { of, count: 1 });
    assert_eq!(answer, Answer::PartitionsCreated(vec![GroupId(0xa01)]));
    assert_eq!(fixture.metadata.groups()[3..], [created(0xa01, 2)]);
    fixture.execute_ok(Command::DeletePartitions { of, count: 2 });
    assert_eq!(ids(&fixture), [1, 0x201]);
    fixture.execute_ok(Command::CreatePartitions { of, count: 1 });
    assert_eq!(fixture.metadata.groups()[2..], [created(0xc01, 1)]);
    fixture.execute_ok(Command::DeleteTopic { of });
    assert_eq!(ids(&fixture), [1]);
    fixture.execute_ok(Command::DeleteStream {
        stream: StreamId(1),
    });
    assert_eq!(fixture.metadata.groups(), []);
}

#[test]
fn ids_are_never_reused() {
    let mut fixture = populated_fixture();
    fixture.execute_ok(Command::DeleteStream { stream: STREAM });
    let answer = fixture.execute_ok(Command::CreateStream { name: "s" });
    assert_eq!(answer, Answer::StreamCreated(StreamId(4)));
    let answer = create_topic(&mut fixture, StreamId(4), "t", 1);
    let expected = Answer::TopicCreated {
        topic: TopicId(4),
        partitions: vec![GroupId(0xc01)],
    };
    assert_eq!(answer, expected);
    fixture.execute_ok(Command::DeleteUser { user: UserId(3) });
    let answer = fixture.execute_ok(create_user("bob"));
    assert_eq!(answer, Answer::UserCreated(UserId(4)));
    let of = topic(4, 4);
    let answer = fixture.execute_ok(Command::CreateConsumerGroup { of, name: "g" });
    assert_eq!(answer, Answer::ConsumerGroupCreated(ConsumerGroupId(2)));
}

#[test]
fn renaming_to_the_same_name_succeeds() {
    let mut fixture = populated_fixture();
    fixture.execute_ok(Command::UpdateStream {
        stream: STREAM,
        name: "s",
    });
    fixture.execute_ok(Command::UpdateTopic {
        of: topic(2, 2),
        name: "t",
    });
    fixture.execute_ok(Command::UpdateUser {
        user: USER,
        name: "alice",
        permissions: 7,
    });
    let Answer::User(user) = fixture.execute_ok(Command::GetUser { user: USER }) else {
        panic!("no user");
    };
    assert_eq!((user.name.as_str(), user.permissions), ("alice", 7));
    let shared = create_topic(&mut fixture, StreamId(3), "t", 0);
    assert!(matches!(shared, Answer::TopicCreated { .. }));
}

#[test]
fn password_change_requires_the_current_password() {
    let mut fixture = populated_fixture();
    fixture.execute_ok(Command::ChangePassword {
        user: USER,
        current_hash: b"hash",
        password: password(b"new"),
    });
    let (_, alice) = fixture.metadata.user_named("alice").unwrap();
    assert_eq!(*alice.password().hash, *b"new");
    assert_rejected(
        &mut fixture,
        Command::ChangePassword {
            user: USER,
            current_hash: b"hash",
            password: password(b"newer"),
        },
        Refusal::WrongPassword,
    );
}

#[test]
fn tokens_are_found_by_hash_and_deleted_with_their_user() {
    let mut fixture = populated_fixture();
    fixture.execute_ok(create_token(USER, "j", b"soon", Some(20)));
    let (of, token) = fixture.metadata.token_by_hash(b"soon").unwrap();
    assert_eq!(of, USER);
    assert!(!token.is_expired(19));
    assert!(token.is_expired(20));
    fixture.execute_ok(Command::DeleteToken {
        user: USER,
        name: "j",
    });
    assert!(fixture.metadata.token_by_hash(b"soon").is_none());
    fixture.execute_ok(Command::DeleteUser { user: USER });
    assert!(fixture.metadata.token_by_hash(b"shown").is_none());
    fixture.execute_ok(create_token(UserId(3), "k", b"shown", None));
}

#[test]
fn consumer_group_rebalances_round_robin_on_every_change() {
    let mut fixture = populated_fixture();
    let of = topic(2, 2);
    let path = consumer_group(of, 1);
    fixture.execute_ok(Command::CreatePartitions { of, count: 3 });
    let join = Command::JoinConsumerGroup { path };
    let joined = |generation, partitions| Answer::Joined {
        generation,
        partitions,
    };
    assert_eq!(fixture.execute_as(ClientId(7), join), joined(3, 0b01010));
    assert_eq!(fixture.execute_as(ClientId(3), join), joined(4, 0b10010));
    let Answer::Topic(view) = fixture.execute_ok(Command::GetTopic { of }) else {
        panic!("no topic");
    };
    let members = &view.consumer_groups[0].members;
    let expected = [(0, 0b01001), (3, 0b10010), (7, 0b00100)];
    assert_eq!(
        *members,
        expected.map(|(client, share)| (ClientId(client), share))
    );
    let leave = Command::LeaveConsumerGroup { path };
    let left = fixture.execute_as(ClientId(0), leave);
    assert_eq!(left, Answer::Left { generation: 5 });
    fixture.execute_ok(Command::DeletePartitions { of, count: 4 });
    let Answer::Stream(view) = fixture.execute_ok(Command::GetStream { stream: STREAM }) else {
        panic!("no stream");
    };
    let group = &view.topics[0].consumer_groups[0];
    assert_eq!(group.generation, 6);
    assert_eq!(group.members, [(ClientId(3), 1), (ClientId(7), 0)]);
}

#[test]
fn catalogue_lists_everything_except_secrets() {
    let mut fixture = populated_fixture();
    let Answer::Catalogue(all) = fixture.execute_ok(Command::GetCatalogue) else {
        panic!("no catalogue");
    };
    assert_eq!(all, fixture.metadata.catalogue());
    let names: Vec<&str> = all.streams.iter().map(|of| of.name.as_str()).collect();
    assert_eq!(names, ["stream-1", "s", "r"]);
    let names: Vec<&str> = all.users.iter().map(|of| of.name.as_str()).collect();
    assert_eq!(names, ["root", "alice", "bob"]);
    let result = fixture.run(ClientId(0), Command::GetCatalogue.encode());
    for secret in [b"hash".as_slice(), b"shown", b"salt"] {
        let is_there = result.windows(secret.len()).any(|bytes| bytes == secret);
        assert!(!is_there, "{secret:?}");
    }
}

#[test]
fn session_registration_does_not_change_the_metadata() {
    let mut metadata = Metadata::default();
    let register = Prepare {
        header: Rc::new(
            Header {
                operation: Operation::Register,
                ..Header::root(GROUP_METADATA)
            }
            .with_checksum(),
        ),
        body: Rc::from([]),
    };
    assert!(metadata.apply(&register).is_empty());
    assert_eq!(metadata.digest(), Metadata::default().digest());
}

#[test]
fn malformed_commands_are_rejected_without_effect() {
    let mut fixture = populated_fixture();
    let before = fixture.metadata.catalogue();
    for body in [&[][..], &[1, 2, 3], &[128], &[255]] {
        let result = fixture.run(ClientId(0), Rc::from(body));
        let refused = Ok(Answer::Refused(Refusal::Undecodable));
        assert_eq!(Answer::decode(&result), refused);
    }
    assert_eq!(fixture.metadata.catalogue(), before);
}

/// The digest distinguishes diverged states even when their replies are identical.
#[test]
fn digest_covers_the_modified_entity() {
    let renamed = |fixture: &Fixture| {
        let mut fixture = fixture.clone();
        fixture.execute_ok(Command::UpdateStream {
            stream: STREAM,
            name: "new",
        });
        fixture.execute_ok(Command::ChangePassword {
            user: USER,
            current_hash: b"hash",
            password: password(b"new"),
        });
        fixture.metadata.digest()
    };
    let ours = populated_fixture();
    let (mut other_topic, mut other_password) = (ours.clone(), ours.clone());
    let topics = &mut other_topic.metadata.stream_mut(STREAM).unwrap().topics;
    topics.get_mut(&TopicId(2)).unwrap().durability = Durability::Persisted;
    let alice = other_password.metadata.users.get_mut(&USER).unwrap();
    alice.permissions = 0;
    assert_eq!(renamed(&ours), renamed(&populated_fixture()));
    assert_ne!(renamed(&ours), renamed(&other_topic));
    assert_ne!(renamed(&ours), renamed(&other_password));
}

#[test]
fn digest_depends_on_the_op_number() {
    let (mut one, mut other) = (Metadata::default(), Metadata::default());
    let body = Command::GetCatalogue.encode();
    one.apply(&log_entry(1, ClientId(0), Rc::clone(&body)));
    other.apply(&log_entry(2, ClientId(0), body));
    assert_ne!(one.digest(), other.digest());
}
