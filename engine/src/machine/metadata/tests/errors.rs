//! Every error of every metadata command, in order of precedence.

use std::collections::BTreeSet;

use super::*;

/// Commands and the errors that they return in the populated fixture. A command that is invalid in
/// several ways returns the error with the highest precedence.
const ERROR_CASES: [(Command<'static>, Refusal); 66] = {
    use Command as C;
    use Refusal as R;
    const NO_TOPIC: TopicPath = TopicPath {
        stream: STREAM,
        topic: TopicId(1),
    };
    const T: TopicPath = TopicPath {
        stream: STREAM,
        topic: TopicId(2),
    };
    const U: TopicPath = TopicPath {
        stream: STREAM,
        topic: TopicId(3),
    };
    const fn group(of: TopicPath, id: u32) -> ConsumerGroupPath {
        ConsumerGroupPath {
            of,
            consumer_group: ConsumerGroupId(id),
        }
    }
    const fn new_topic(stream: u32, name: &'static str) -> Command<'static> {
        C::CreateTopic {
            stream: StreamId(stream),
            name,
            durability: Durability::Persisted,
            partitions: 1,
        }
    }
    const fn token(user: u32, name: &'static str, hash: &'static [u8], at: u64) -> C<'static> {
        C::CreateToken {
            user: UserId(user),
            name,
            hash,
            expiry_micros: Some(at),
        }
    }
    const fn update_user(user: u32, name: &'static str) -> C<'static> {
        C::UpdateUser {
            user: UserId(user),
            name,
            permissions: 9,
        }
    }
    const fn change_password(user: u32, current_hash: &'static [u8]) -> C<'static> {
        C::ChangePassword {
            user: UserId(user),
            current_hash,
            password: Password {
                hash: b"new",
                salt: b"",
            },
        }
    }
    const fn create_partitions(of: TopicPath, count: u8) -> C<'static> {
        C::CreatePartitions { of, count }
    }
    const fn delete_partitions(of: TopicPath, count: u8) -> C<'static> {
        C::DeletePartitions { of, count }
    }
    const LATE: u64 = u64::MAX;
    const S9: StreamId = StreamId(9);
    [
        (C::CreateStream { name: "s" }, R::NameTaken),
        (C::CreateStream { name: "stream-1" }, R::NameTaken),
        (
            C::UpdateStream {
                stream: S9,
                name: "s",
            },
            R::StreamNotFound,
        ),
        (
            C::UpdateStream {
                stream: S9,
                name: "x",
            },
            R::StreamNotFound,
        ),
        (
            C::UpdateStream {
                stream: STREAM,
                name: "r",
            },
            R::NameTaken,
        ),
        (
            C::DeleteStream {
                stream: StreamId(0),
            },
            R::StreamNotFound,
        ),
        (C::DeleteStream { stream: S9 }, R::StreamNotFound),
        (new_topic(9, "t"), R::StreamNotFound),
        (new_topic(2, "t"), R::NameTaken),
        (
            C::UpdateTopic {
                of: MISSING_STREAM,
                name: "t",
            },
            R::StreamNotFound,
        ),
        (
            C::UpdateTopic {
                of: NO_TOPIC,
                name: "t",
            },
            R::TopicNotFound,
        ),
        (C::UpdateTopic { of: T, name: "u" }, R::NameTaken),
        (C::DeleteTopic { of: MISSING_STREAM }, R::StreamNotFound),
        (C::DeleteTopic { of: NO_TOPIC }, R::TopicNotFound),
        (create_partitions(MISSING_STREAM, 4), R::StreamNotFound),
        (create_partitions(NO_TOPIC, 4), R::TopicNotFound),
        (delete_partitions(MISSING_STREAM, 4), R::StreamNotFound),
        (delete_partitions(NO_TOPIC, 4), R::TopicNotFound),
        (delete_partitions(T, 3), R::TooFewPartitions),
        (delete_partitions(U, 1), R::TooFewPartitions),
        (create_user_named("root"), R::NameTaken),
        (create_user_named("bob"), R::NameTaken),
        (update_user(9, "bob"), R::UserNotFound),
        (update_user(1, "bob"), R::RootProtected),
        (update_user(1, "root"), R::RootProtected),
        (update_user(2, "bob"), R::NameTaken),
        (update_user(2, "root"), R::NameTaken),
        (change_password(9, b"hash"), R::UserNotFound),
        (change_password(2, b"other"), R::WrongPassword),
        (change_password(2, b""), R::WrongPassword),
        (C::DeleteUser { user: UserId(9) }, R::UserNotFound),
        (C::DeleteUser { user: ROOT }, R::RootProtected),
        (token(9, "k", b"shown", 0), R::UserNotFound),
        (token(2, "k", b"shown", 0), R::NameTaken),
        (token(2, "j", b"shown", 0), R::TokenTaken),
        (token(3, "k", b"shown", LATE), R::TokenTaken),
        (token(2, "j", b"other", 0), R::Expired),
        // The fixture has applied 9 ops and the timestamp equals the op number, so the time is now
        // 10.
        (token(2, "j", b"other", 10), R::Expired),
        (
            C::DeleteToken {
                user: UserId(9),
                name: "k",
            },
            R::UserNotFound,
        ),
        (
            C::DeleteToken {
                user: USER,
                name: "j",
            },
            R::TokenNotFound,
        ),
        (
            C::DeleteToken {
                user: ROOT,
                name: "k",
            },
            R::TokenNotFound,
        ),
        (
            C::CreateConsumerGroup {
                of: MISSING_STREAM,
                name: "g",
            },
            R::StreamNotFound,
        ),
        (
            C::CreateConsumerGroup {
                of: NO_TOPIC,
                name: "g",
            },
            R::TopicNotFound,
        ),
        (C::CreateConsumerGroup { of: T, name: "g" }, R::NameTaken),
        (
            C::DeleteConsumerGroup {
                path: group(MISSING_STREAM, 1),
            },
            R::StreamNotFound,
        ),
        (
            C::DeleteConsumerGroup {
                path: group(NO_TOPIC, 1),
            },
            R::TopicNotFound,
        ),
        (
            C::DeleteConsumerGroup { path: group(T, 2) },
            R::ConsumerGroupNotFound,
        ),
        (
            C::DeleteConsumerGroup { path: group(U, 1) },
            R::ConsumerGroupNotFound,
        ),
        (
            C::JoinConsumerGroup {
                path: group(MISSING_STREAM, 1),
            },
            R::StreamNotFound,
        ),
        (
            C::JoinConsumerGroup {
                path: group(NO_TOPIC, 1),
            },
            R::TopicNotFound,
        ),
        (
            C::JoinConsumerGroup { path: group(T, 0) },
            R::ConsumerGroupNotFound,
        ),
        (
            C::JoinConsumerGroup { path: group(U, 1) },
            R::ConsumerGroupNotFound,
        ),
        (C::JoinConsumerGroup { path: group(T, 1) }, R::AlreadyMember),
        (
            C::LeaveConsumerGroup {
                path: group(MISSING_STREAM, 1),
            },
            R::StreamNotFound,
        ),
        (
            C::LeaveConsumerGroup {
                path: group(NO_TOPIC, 1),
            },
            R::TopicNotFound,
        ),
        (
            C::LeaveConsumerGroup { path: group(T, 2) },
            R::ConsumerGroupNotFound,
        ),
        (
            C::LeaveConsumerGroup { path: group(U, 1) },
            R::ConsumerGroupNotFound,
        ),
        (C::GetStream { stream: S9 }, R::StreamNotFound),
        (
            C::GetStream {
                stream: StreamId(0),
            },
            R::StreamNotFound,
        ),
        (C::GetTopic { of: MISSING_STREAM }, R::StreamNotFound),
        (C::GetTopic { of: NO_TOPIC }, R::TopicNotFound),
        (
            C::GetTopic {
                of: TopicPath {
                    stream: StreamId(3),
                    topic: TopicId(2),
                },
            },
            R::TopicNotFound,
        ),
        (C::GetUser { user: UserId(0) }, R::UserNotFound),
        (C::GetUser { user: UserId(9) }, R::UserNotFound),
        (
            C::DeleteTopic {
                of: TopicPath {
                    stream: StreamId(1),
                    topic: TopicId(2),
                },
            },
            R::TopicNotFound,
        ),
        (C::CreateStream { name: "r" }, R::NameTaken),
    ]
};

const fn create_user_named(name: &'static str) -> Command<'static> {
    Command::CreateUser {
        name,
        password: Password {
            hash: b"",
            salt: b"",
        },
        permissions: 0,
    }
}

#[test]
fn invalid_commands_return_the_right_error_without_effect() {
    for (command, refusal) in ERROR_CASES {
        assert_rejected(&mut populated_fixture(), command, refusal);
    }
}

#[test]
fn non_member_cannot_leave_a_consumer_group() {
    let mut fixture = populated_fixture();
    let path = consumer_group(topic(2, 2), 1);
    let answer = fixture.execute_as(ClientId(1), Command::LeaveConsumerGroup { path });
    assert_eq!(answer, Answer::Refused(Refusal::NotAMember));
}

#[test]
fn limits_are_enforced_after_duplicate_checks() {
    let mut fixture = Fixture::default();
    let names: Vec<String> = (0..32).map(|n| format!("n{n}")).collect();
    let mut names = names.iter().map(String::as_str);
    let mut name = || names.next().unwrap();
    for _ in 1..STREAMS_MAX {
        fixture.execute_ok(Command::CreateStream { name: name() });
    }
    let full = Command::CreateStream { name: "more" };
    assert_rejected(&mut fixture, full, Refusal::StreamsFull);
    assert_rejected(
        &mut fixture,
        Command::CreateStream { name: "n0" },
        Refusal::NameTaken,
    );

    for _ in 0..TOPICS_OF_STREAM_MAX {
        create_topic(&mut fixture, STREAM, name(), 0);
    }
    let answer = create_topic(&mut fixture, STREAM, "more", 4);
    assert_eq!(answer, Answer::Refused(Refusal::TopicsFull));
    let taken = create_topic(&mut fixture, STREAM, "n7", 4);
    assert_eq!(taken, Answer::Refused(Refusal::NameTaken));

    let of = topic(2, 2);
    for name in ["a", "b", "c", "d"] {
        fixture.execute_ok(Command::CreateConsumerGroup { of, name });
    }
    let full = Command::CreateConsumerGroup { of, name: "e" };
    assert_rejected(&mut fixture, full, Refusal::ConsumerGroupsFull);

    let path = consumer_group(of, 1);
    for client in 0..3 {
        fixture.execute_as(ClientId(client), Command::JoinConsumerGroup { path });
    }
    let join = Command::JoinConsumerGroup { path };
    let answer = fixture.execute_as(ClientId(3), join);
    assert_eq!(answer, Answer::Refused(Refusal::MembersFull));
    assert_rejected(&mut fixture, join, Refusal::AlreadyMember);
}

#[test]
fn users_and_tokens_have_limits() {
    let mut fixture = Fixture::default();
    let names: Vec<String> = (0..32).map(|n| format!("n{n}")).collect();
    for name in &names[1..USERS_MAX] {
        fixture.execute_ok(create_user(name));
    }
    assert_rejected(&mut fixture, create_user("more"), Refusal::UsersFull);
    assert_rejected(&mut fixture, create_user("n1"), Refusal::NameTaken);
    for name in &names[..TOKENS_MAX] {
        fixture.execute_ok(create_token(USER, name, name.as_bytes(), None));
    }
    let full = create_token(UserId(3), "more", b"more", None);
    assert_rejected(&mut fixture, full, Refusal::TokensFull);
    let late = create_token(UserId(3), "more", b"more", Some(1));
    assert_rejected(&mut fixture, late, Refusal::Expired);
    fixture.execute_ok(Command::DeleteUser { user: USER });
    fixture.execute_ok(full);
}

#[test]
fn partitions_are_limited_per_topic_and_per_cluster() {
    let mut fixture = Fixture::default();
    let (first, second) = (topic(1, 1), topic(1, 2));
    let more = |of, count| Command::CreatePartitions { of, count };
    fixture.execute_ok(more(first, 4));
    assert_rejected(&mut fixture, more(first, 4), Refusal::TopicFull);
    fixture.execute_ok(more(first, 3));
    assert_rejected(&mut fixture, more(first, 1), Refusal::TopicFull);
    let answer = create_topic(&mut fixture, StreamId(1), "t", 4);
    assert!(matches!(answer, Answer::TopicCreated { .. }));
    assert_rejected(&mut fixture, more(second, 1), Refusal::PartitionsFull);
    let answer = create_topic(&mut fixture, StreamId(1), "u", 1);
    assert_eq!(answer, Answer::Refused(Refusal::PartitionsFull));
    fixture.execute_ok(Command::DeletePartitions {
        of: first,
        count: 1,
    });
    fixture.execute_ok(more(second, 1));
    assert_eq!(fixture.metadata.groups().len(), PARTITIONS_ALIVE_MAX);
}

/// The errors documented for each command are exactly those that the tests trigger.
#[test]
fn every_documented_error_is_tested() {
    use Refusal as R;
    let documented: [(u8, &[Refusal]); 22] = [
        (128, &[R::NameTaken, R::StreamsFull]),
        (129, &[R::StreamNotFound, R::NameTaken]),
        (130, &[R::StreamNotFound]),
        (
            131,
            &[
                R::StreamNotFound,
                R::NameTaken,
                R::TopicsFull,
                R::PartitionsFull,
            ],
        ),
        (132, &[R::StreamNotFound, R::TopicNotFound, R::NameTaken]),
        (133, &[R::StreamNotFound, R::TopicNotFound]),
        (
            134,
            &[
                R::StreamNotFound,
                R::TopicNotFound,
                R::TopicFull,
                R::PartitionsFull,
            ],
        ),
        (
            135,
            &[R::StreamNotFound, R::TopicNotFound, R::TooFewPartitions],
        ),
        (136, &[R::NameTaken, R::UsersFull]),
        (137, &[R::UserNotFound, R::RootProtected, R::NameTaken]),
        (138, &[R::UserNotFound, R::WrongPassword]),
        (139, &[R::UserNotFound, R::RootProtected]),
        (
            140,
            &[
                R::UserNotFound,
                R::NameTaken,
                R::TokenTaken,
                R::Expired,
                R::TokensFull,
            ],
        ),
        (141, &[R::UserNotFound, R::TokenNotFound]),
        (
            142,
            &[
                R::StreamNotFound,
                R::TopicNotFound,
                R::NameTaken,
                R::ConsumerGroupsFull,
            ],
        ),
        (
            143,
            &[
                R::StreamNotFound,
                R::TopicNotFound,
                R::ConsumerGroupNotFound,
            ],
        ),
        (
            144,
            &[
                R::StreamNotFound,
                R::TopicNotFound,
                R::ConsumerGroupNotFound,
                R::AlreadyMember,
                R::MembersFull,
            ],
        ),
        (
            145,
            &[
                R::StreamNotFound,
                R::TopicNotFound,
                R::ConsumerGroupNotFound,
                R::NotAMember,
            ],
        ),
        (146, &[R::StreamNotFound]),
        (147, &[R::StreamNotFound, R::TopicNotFound]),
        (148, &[R::UserNotFound]),
        (149, &[]),
    ];
    let tested: BTreeSet<(u8, Refusal)> = ERROR_CASES
        .iter()
        .map(|(command, refusal)| (command.encode()[0], *refusal))
        .collect();
    // These errors need a reached limit or a second client, and are tested separately above.
    let tested_separately = [
        (128, R::StreamsFull),
        (131, R::TopicsFull),
        (131, R::PartitionsFull),
        (134, R::TopicFull),
        (134, R::PartitionsFull),
        (136, R::UsersFull),
        (140, R::TokensFull),
        (142, R::ConsumerGroupsFull),
        (144, R::MembersFull),
        (145, R::NotAMember),
    ];
    let tested: Vec<(u8, Refusal)> = tested.into_iter().chain(tested_separately).collect();
    let mut pairs = documented
        .iter()
        .flat_map(|(tag, refusals)| refusals.iter().map(|refusal| (*tag, *refusal)));
    assert_eq!(pairs.clone().count(), tested.len());
    assert!(pairs.all(|pair| tested.contains(&pair)));
}
