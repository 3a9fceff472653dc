//! Every error of every metadata command, in order of precedence.

use std::collections::BTreeSet;

use super::*;

/// Commands and the errors that they return in the populated fixture. A command that is invalid in
/// several ways returns the error with the highest precedence.
const ERROR_CASES: [(Command<'static>, Refusal); 66] = {
    use Command as C;
    use Refusal as R;
    const NO_TOPIC: TopicPath = topic(2, 1);
    const T: TopicPath = topic(2, 2);
    const U: TopicPath = topic(2, 3);
    const fn delete_group(of: TopicPath, id: u32) -> C<'static> {
        let path = consumer_group(of, id);
        C::DeleteConsumerGroup { path }
    }
    const fn join(of: TopicPath, id: u32) -> C<'static> {
        let path = consumer_group(of, id);
        C::JoinConsumerGroup { path }
    }
    const fn leave(of: TopicPath, id: u32) -> C<'static> {
        let path = consumer_group(of, id);
        C::LeaveConsumerGroup { path }
    }
    const fn create_group(of: TopicPath, name: &'static str) -> C<'static> {
        C::CreateConsumerGroup { of, name }
    }
    const fn rename_stream(stream: StreamId, name: &'static str) -> C<'static> {
        C::UpdateStream { stream, name }
    }
    const fn rename_topic(of: TopicPath, name: &'static str) -> C<'static> {
        C::UpdateTopic { of, name }
    }
    const fn delete_token(user: UserId, name: &'static str) -> C<'static> {
        C::DeleteToken { user, name }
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
        create_token(UserId(user), name, hash, Some(at))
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
            password: password(b"new"),
        }
    }
    const fn create_partitions(of: TopicPath, count: u8) -> C<'static> {
        C::CreatePartitions { of, count }
    }
    const fn delete_partitions(of: TopicPath, count: u8) -> C<'static> {
        C::DeletePartitions { of, count }
    }
    const LATE: u64 = u64::MAX;
    const S0: StreamId = StreamId(0);
    const S9: StreamId = StreamId(9);
    [
        (C::CreateStream { name: "s" }, R::NameTaken),
        (C::CreateStream { name: "stream-1" }, R::NameTaken),
        (rename_stream(S9, "s"), R::StreamNotFound),
        (rename_stream(S9, "x"), R::StreamNotFound),
        (rename_stream(STREAM, "r"), R::NameTaken),
        (C::DeleteStream { stream: S0 }, R::StreamNotFound),
        (C::DeleteStream { stream: S9 }, R::StreamNotFound),
        (new_topic(9, "t"), R::StreamNotFound),
        (new_topic(2, "t"), R::NameTaken),
        (rename_topic(MISSING_STREAM, "t"), R::StreamNotFound),
        (rename_topic(NO_TOPIC, "t"), R::TopicNotFound),
        (rename_topic(T, "u"), R::NameTaken),
        (C::DeleteTopic { of: MISSING_STREAM }, R::StreamNotFound),
        (C::DeleteTopic { of: NO_TOPIC }, R::TopicNotFound),
        (create_partitions(MISSING_STREAM, 4), R::StreamNotFound),
        (create_partitions(NO_TOPIC, 4), R::TopicNotFound),
        (delete_partitions(MISSING_STREAM, 4), R::StreamNotFound),
        (delete_partitions(NO_TOPIC, 4), R::TopicNotFound),
        (delete_partitions(T, 3), R::TooFewPartitions),
        (delete_partitions(U, 1), R::TooFewPartitions),
        (create_user("root"), R::NameTaken),
        (create_user("bob"), R::NameTaken),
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
        // The fixture has applied 9 ops and timestamps equal op numbers, so the time is 10.
        (token(2, "j", b"other", 10), R::Expired),
        (delete_token(UserId(9), "k"), R::UserNotFound),
        (delete_token(USER, "j"), R::TokenNotFound),
        (delete_token(ROOT, "k"), R::TokenNotFound),
        (create_group(MISSING_STREAM, "g"), R::StreamNotFound),
        (create_group(NO_TOPIC, "g"), R::TopicNotFound),
        (create_group(T, "g"), R::NameTaken),
        (delete_group(MISSING_STREAM, 1), R::StreamNotFound),
        (delete_group(NO_TOPIC, 1), R::TopicNotFound),
        (delete_group(T, 2), R::ConsumerGroupNotFound),
        (delete_group(U, 1), R::ConsumerGroupNotFound),
        (join(MISSING_STREAM, 1), R::StreamNotFound),
        (join(NO_TOPIC, 1), R::TopicNotFound),
        (join(T, 0), R::ConsumerGroupNotFound),
        (join(U, 1), R::ConsumerGroupNotFound),
        (join(T, 1), R::AlreadyMember),
        (leave(MISSING_STREAM, 1), R::StreamNotFound),
        (leave(NO_TOPIC, 1), R::TopicNotFound),
        (leave(T, 2), R::ConsumerGroupNotFound),
        (leave(U, 1), R::ConsumerGroupNotFound),
        (C::GetStream { stream: S9 }, R::StreamNotFound),
        (C::GetStream { stream: S0 }, R::StreamNotFound),
        (C::GetTopic { of: MISSING_STREAM }, R::StreamNotFound),
        (C::GetTopic { of: NO_TOPIC }, R::TopicNotFound),
        (C::GetTopic { of: topic(3, 2) }, R::TopicNotFound),
        (C::GetUser { user: UserId(0) }, R::UserNotFound),
        (C::GetUser { user: UserId(9) }, R::UserNotFound),
        (C::DeleteTopic { of: topic(1, 2) }, R::TopicNotFound),
        (C::CreateStream { name: "r" }, R::NameTaken),
    ]
};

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
