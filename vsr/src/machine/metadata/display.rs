//! Short descriptions of metadata requests and replies, for display only.

use super::answer::{Answer, Refusal};
use super::command::{Command, ConsumerGroupPath, TopicPath};
use crate::protocol::io::{Durability, Malformed};

/// Returns a short description of a request body.
#[must_use]
pub(crate) fn describe(body: &[u8]) -> String {
    let Ok(command) = Command::decode(body) else {
        return format!("malformed {}-byte command", body.len());
    };
    match command {
        Command::CreateStream { name } => format!("create stream {name}"),
        Command::UpdateStream { stream, name } => format!("rename stream {stream} to {name}"),
        Command::DeleteStream { stream } => format!("delete stream {stream}"),
        Command::CreateTopic {
            stream,
            name,
            durability,
            partitions,
        } => {
            let durability = match durability {
                Durability::Persisted => "persisted",
                Durability::Replicated => "replicated",
            };
            let partitions = pluralize(partitions, "partition");
            format!("create {durability} topic {name} with {partitions} in stream {stream}")
        }
        Command::UpdateTopic { of, name } => format!("rename {} to {name}", describe_topic(of)),
        Command::DeleteTopic { of } => format!("delete {}", describe_topic(of)),
        Command::CreatePartitions { of, count } => {
            let partitions = pluralize(count, "partition");
            format!("add {partitions} to {}", describe_topic(of))
        }
        Command::DeletePartitions { of, count } => {
            let partitions = pluralize(count, "partition");
            format!("delete {partitions} of {}", describe_topic(of))
        }
        Command::CreateUser { name, .. } => format!("create user {name}"),
        Command::UpdateUser {
            user,
            name,
            permissions,
        } => format!("update user {user} to name {name} and permissions {permissions:#04x}"),
        Command::ChangePassword { user, .. } => format!("change the password of user {user}"),
        Command::DeleteUser { user } => format!("delete user {user}"),
        Command::CreateToken { user, name, .. } => format!("create token {name} of user {user}"),
        Command::DeleteToken { user, name } => format!("delete token {name} of user {user}"),
        Command::CreateConsumerGroup { of, name } => {
            format!("create consumer group {name} of {}", describe_topic(of))
        }
        Command::DeleteConsumerGroup { path } => {
            format!("delete {}", describe_consumer_group(path))
        }
        Command::JoinConsumerGroup { path } => format!("join {}", describe_consumer_group(path)),
        Command::LeaveConsumerGroup { path } => format!("leave {}", describe_consumer_group(path)),
        Command::GetStream { stream } => format!("get stream {stream}"),
        Command::GetTopic { of } => format!("get {}", describe_topic(of)),
        Command::GetUser { user } => format!("get user {user}"),
        Command::GetCatalogue => "get all metadata".to_owned(),
    }
}

/// Returns a short description of a reply body.
#[must_use]
pub(crate) fn describe_answer(result: &[u8]) -> String {
    match Answer::decode(result) {
        Ok(answer) => answer.describe(),
        Err(Malformed) => format!("malformed {}-byte reply", result.len()),
    }
}

impl Answer {
    #[must_use]
    pub fn describe(&self) -> String {
        match self {
            Self::Refused(refusal) => format!("rejected: {}", refusal.describe()),
            Self::Done => "done".to_owned(),
            Self::StreamCreated(stream) => format!("stream {stream}"),
            Self::TopicCreated { topic, partitions } => {
                format!(
                    "topic {topic} with {}",
                    pluralize(partitions.len(), "partition")
                )
            }
            Self::PartitionsCreated(partitions) => {
                format!("added {}", pluralize(partitions.len(), "partition"))
            }
            Self::UserCreated(user) => format!("user {user}"),
            Self::ConsumerGroupCreated(id) => format!("consumer group {id}"),
            Self::Joined {
                generation,
                partitions,
            } => format!("joined in generation {generation} with assignment {partitions:#010b}"),
            Self::Left { generation } => format!("left, generation {generation}"),
            Self::Stream(stream) => {
                let topics = pluralize(stream.topics.len(), "topic");
                format!(
                    "stream {} named {} with {topics}",
                    stream.stream, stream.name
                )
            }
            Self::Topic(topic) => {
                let partitions = pluralize(topic.partitions.len(), "partition");
                format!(
                    "topic {} named {} with {partitions}",
                    topic.topic, topic.name
                )
            }
            Self::User(user) => {
                let tokens = pluralize(user.tokens.len(), "token");
                format!("user {} named {} with {tokens}", user.user, user.name)
            }
            Self::Catalogue(all) => {
                let streams = pluralize(all.streams.len(), "stream");
                format!("{streams}, {}", pluralize(all.users.len(), "user"))
            }
        }
    }
}

impl Refusal {
    #[must_use]
    pub(crate) fn describe(self) -> &'static str {
        match self {
            Self::Undecodable => "malformed command",
            Self::StreamNotFound => "stream not found",
            Self::TopicNotFound => "topic not found",
            Self::UserNotFound => "user not found",
            Self::TokenNotFound => "token not found",
            Self::ConsumerGroupNotFound => "consumer group not found",
            Self::NameTaken => "name already in use",
            Self::TokenTaken => "token already exists",
            Self::StreamsFull => "stream limit reached",
            Self::TopicsFull => "the stream's topic limit is reached",
            Self::TopicFull => "too many partitions for one topic",
            Self::PartitionsFull => "too many topic partitions in the cluster",
            Self::UsersFull => "user limit reached",
            Self::TokensFull => "token limit reached",
            Self::ConsumerGroupsFull => "the topic's consumer group limit is reached",
            Self::MembersFull => "the consumer group is full",
            Self::TooFewPartitions => "the topic does not have that many partitions",
            Self::WrongPassword => "wrong password",
            Self::RootProtected => "the root user is protected",
            Self::Expired => "token expired",
            Self::AlreadyMember => "the client is already a member",
            Self::NotAMember => "the client is not a member",
        }
    }
}

fn describe_topic(of: TopicPath) -> String {
    format!("topic {} of stream {}", of.topic, of.stream)
}

fn describe_consumer_group(path: ConsumerGroupPath) -> String {
    format!(
        "consumer group {} of {}",
        path.consumer_group,
        describe_topic(path.of)
    )
}

fn pluralize(count: impl Into<usize>, noun: &str) -> String {
    let count = count.into();
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
