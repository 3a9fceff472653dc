//! Encoding of metadata commands: round trips and arbitrary input.

use std::collections::BTreeSet;

use super::*;
use crate::machine::metadata::testing::{consumer_group, password, topic};
use crate::machine::wire::NAME_BYTES_MAX;
use crate::machine::{codec, describe};

/// Returns one command of each variant, in tag order.
fn sample_commands() -> Vec<Command<'static>> {
    let (stream, user, of) = (StreamId(7), UserId(9), topic(7, 300));
    let path = consumer_group(of, 5);
    vec![
        Command::CreateStream { name: "wl-a" },
        Command::UpdateStream { stream, name: "b" },
        Command::DeleteStream { stream },
        Command::CreateTopic {
            stream,
            name: "a.b_c-D9",
            durability: Durability::Replicated,
            partitions: PARTITIONS_AT_ONCE_MAX,
        },
        Command::UpdateTopic { of, name: "n" },
        Command::DeleteTopic { of },
        Command::CreatePartitions { of, count: 1 },
        Command::DeletePartitions { of, count: 4 },
        Command::CreateUser {
            name: "u",
            password: password(&[7; SECRET_BYTES_MAX]),
            permissions: 255,
        },
        Command::UpdateUser {
            user,
            name: "v",
            permissions: 0,
        },
        Command::ChangePassword {
            user,
            current_hash: b"",
            password: password(b"h"),
        },
        Command::DeleteUser { user },
        Command::CreateToken {
            user,
            name: "t",
            hash: b"h",
            expiry_micros: Some(u64::MAX),
        },
        Command::DeleteToken { user, name: "t" },
        Command::CreateConsumerGroup { of, name: "cg" },
        Command::DeleteConsumerGroup { path },
        Command::JoinConsumerGroup { path },
        Command::LeaveConsumerGroup { path },
        Command::GetStream { stream },
        Command::GetTopic { of },
        Command::GetUser { user },
        Command::GetCatalogue,
    ]
}

#[test]
fn commands_round_trip() {
    let commands = sample_commands();
    let tags: Vec<u8> = commands.iter().map(|command| command.encode()[0]).collect();
    let all: Vec<u8> = (TAG_MIN..=GET_CATALOGUE).collect();
    assert_eq!(tags, all);
    for command in commands {
        assert_eq!(Command::decode(&command.encode()), Ok(command));
    }
}

#[test]
fn truncated_or_padded_input_is_rejected() {
    for command in sample_commands() {
        let body = command.encode();
        for cut in 0..body.len() {
            assert_eq!(Command::decode(&body[..cut]), Err(Malformed), "{command:?}");
        }
        let longer = [&*body, &[0]].concat();
        assert_eq!(Command::decode(&longer), Err(Malformed), "{command:?}");
    }
}

#[test]
fn metadata_and_partition_reject_each_others_commands() {
    for command in sample_commands() {
        assert_eq!(codec::Command::decode(&command.encode()), Err(Malformed));
    }
    for tag in 0..TAG_MIN {
        let body = [&[tag][..], &[1; 20]].concat();
        assert_eq!(Command::decode(&body), Err(Malformed));
    }
}

#[test]
fn names_are_limited_in_length_and_character_set() {
    let decodes = |name: &str| {
        let body = Command::CreateStream { name }.encode();
        Command::decode(&body).is_ok()
    };
    let longest = "n".repeat(NAME_BYTES_MAX);
    for name in ["a", "A9._-z", &longest] {
        assert!(decodes(name), "{name}");
    }
    let too_long = "n".repeat(NAME_BYTES_MAX + 1);
    for name in ["", " ", "a b", "é", "a/b", "a\n", &too_long] {
        assert!(!decodes(name), "{name:?}");
    }
}

#[test]
fn out_of_range_counts_and_flags_are_rejected() {
    let of = topic(1, 1);
    for count in [0, 1, 4, 5, 255] {
        let fits = (1..=PARTITIONS_AT_ONCE_MAX).contains(&count);
        for body in [
            Command::CreatePartitions { of, count }.encode(),
            Command::DeletePartitions { of, count }.encode(),
        ] {
            assert_eq!(Command::decode(&body).is_ok(), fits, "{count}");
        }
    }
    let body = Command::CreateToken {
        user: UserId(1),
        name: "t",
        hash: b"",
        expiry_micros: None,
    }
    .encode();
    let mut odd = body.to_vec();
    *odd.last_mut().unwrap() = 2;
    assert_eq!(Command::decode(&odd), Err(Malformed));
    let long_hash = [0; SECRET_BYTES_MAX + 1];
    let body = Command::CreateUser {
        name: "u",
        password: password(&long_hash),
        permissions: 0,
    };
    assert_eq!(Command::decode(&body.encode()), Err(Malformed));
}

#[test]
fn every_command_has_a_distinct_description() {
    let commands = sample_commands();
    let descriptions: BTreeSet<String> = commands
        .iter()
        .map(|command| describe(&command.encode()))
        .collect();
    assert_eq!(descriptions.len(), commands.len(), "{descriptions:?}");
    assert!(
        descriptions.contains("create replicated topic a.b_c-D9 with 4 partitions in stream 7")
    );
    assert!(descriptions.contains("join consumer group 5 of topic 300 of stream 7"));
    assert_eq!(describe(&[200, 1]), "malformed 2-byte command");
}

#[cfg(not(target_arch = "wasm32"))]
mod arbitrary {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;
    use crate::machine::metadata::testing::any_command;

    proptest! {
        #[test]
        fn random_bytes_are_rejected_or_round_trip(
            tag in TAG_MIN..=GET_CATALOGUE,
            bytes in vec(prop_oneof![0_u8..4, any::<u8>()], 0..30),
        ) {
            let body: Vec<u8> = std::iter::once(tag).chain(bytes).collect();
            if let Ok(command) = Command::decode(&body) {
                prop_assert_eq!(&*command.encode(), &*body);
            }
            prop_assert!(!describe(&body).is_empty());
        }

        #[test]
        fn corrupt_command_is_rejected_or_round_trips(
            body in any_command(),
            position in any::<prop::sample::Index>(),
            byte in any::<u8>(),
        ) {
            let mut altered = body.to_vec();
            let position = position.index(altered.len());
            altered[position] = byte;
            if let Ok(command) = Command::decode(&altered) {
                prop_assert_eq!(&*command.encode(), &*altered);
            }
        }
    }
}
