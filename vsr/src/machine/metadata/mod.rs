//! The metadata state machine: streams, topics, topic partitions, users, access tokens and consumer
//! groups. It reports created and deleted partitions to the replica, which runs a consensus group
//! for each. Its state depends only on the entries executed so far.

use std::rc::Rc;

pub mod answer;
pub mod command;
mod consumer_groups;
mod display;
mod snapshot;
mod streams;
mod users;

pub use answer::{Answer, Catalogue, ConsumerGroupView, Refusal, StreamView, TopicView, UserView};
pub use command::{Command, ConsumerGroupPath, PARTITIONS_AT_ONCE_MAX, Password, TopicPath};
pub use consumer_groups::MEMBERS_MAX;
pub(crate) use display::{describe, describe_answer};
pub use streams::{
    CONSUMER_GROUPS_OF_TOPIC_MAX, PARTITIONS_ALIVE_MAX, PARTITIONS_OF_TOPIC_MAX, STREAMS_MAX,
    TOPICS_OF_STREAM_MAX,
};
pub(crate) use users::Token;
pub use users::{StoredPassword, TOKENS_MAX, USERS_MAX, User};

use crate::collections::{VecMap, sort_by_key};
use crate::digest::{Field, checksum_bytes, mix};
use crate::ids::{
    Checksum, ClientId, ConsumerGroupId, GroupId, Op, PARTITIONS_MAX, StreamId, TopicId, UserId,
};
use crate::protocol::io::{Durability, Malformed, StateMachine};
use crate::protocol::message::{Operation, Prepare};
use streams::Stream;

#[derive(Clone, Debug)]
pub struct Metadata {
    streams: VecMap<StreamId, Stream>,
    users: VecMap<UserId, User>,
    last: LastIds,
    digest: u64,
}

/// The last id allocated for each kind of entity. Ids are never reused.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct LastIds {
    stream: StreamId,
    topic: TopicId,
    user: UserId,
    consumer_group: ConsumerGroupId,
}

/// Parameters of the initial metadata: one stream with one topic, and the user `root`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Genesis {
    /// Number of partitions in the initial topic, from 1 to 8.
    pub partitions: u8,
    pub durability: Durability,
    pub root_password: StoredPassword,
}

impl Default for Genesis {
    fn default() -> Self {
        Self {
            partitions: 1,
            durability: Durability::default(),
            root_password: StoredPassword::default(),
        }
    }
}

/// The consensus group of one topic partition, which every replica must run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionGroup {
    pub group: GroupId,
    /// Inherited from the topic.
    pub(crate) durability: Durability,
    pub(crate) stream: StreamId,
    pub topic: TopicId,
    /// Zero-based index within the topic.
    pub(crate) partition: u8,
}

/// The header fields of a log entry that commands depend on.
#[derive(Clone, Copy)]
struct EntryContext {
    op: Op,
    client: ClientId,
    now_micros: u64,
}

/// The entity that a command may have modified. Its new state is hashed into the digest.
#[derive(Clone, Copy)]
enum Modified {
    Nothing,
    Stream(StreamId),
    User(UserId),
}

impl Default for Metadata {
    fn default() -> Self {
        Self::new(&Genesis::default())
    }
}

impl StateMachine for Metadata {
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]> {
        let header = &prepare.header;
        if header.operation != Operation::Machine {
            // The replica handles session registration, which does not affect the state machine.
            return Rc::from([]);
        }
        let entry = EntryContext {
            op: header.op,
            client: header.client,
            now_micros: header.timestamp_micros,
        };
        let (answer, modified) = match Command::decode(&prepare.body) {
            Ok(command) => match self.execute(command, entry) {
                Ok(answer) => {
                    let modified = Modified::by_command(command, &answer);
                    (answer, modified)
                }
                Err(refusal) => (Answer::Refused(refusal), Modified::Nothing),
            },
            Err(Malformed) => (Answer::Refused(Refusal::Undecodable), Modified::Nothing),
        };
        let result = answer.encode();
        self.update_digest(header.checksum);
        self.update_digest(checksum_bytes(&result));
        self.digest_modified_entity(modified);
        result
    }

    fn newest_group_op(&self) -> Op {
        let ops = self.groups().into_iter().map(|it| it.group.created_by());
        ops.max().unwrap_or_default()
    }

    fn digest(&self) -> Checksum {
        Checksum(self.digest)
    }

    fn snapshot(&self) -> Rc<[u8]> {
        snapshot::write(self)
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed> {
        *self = snapshot::read(bytes)?;
        Ok(())
    }
}

impl Metadata {
    /// Returns the initial state, before any log entry.
    #[must_use]
    pub fn new(genesis: &Genesis) -> Self {
        let partitions = genesis.partitions.clamp(1, PARTITIONS_MAX);
        let groups = (1..=u64::from(partitions)).map(GroupId);
        let stream = Stream::genesis(genesis.durability, groups.collect());
        let root = User::root(genesis.root_password.clone());
        Self {
            streams: VecMap::from([(StreamId(1), stream)]),
            users: VecMap::from([(ROOT, root)]),
            last: LastIds {
                stream: StreamId(1),
                topic: TopicId(1),
                user: ROOT,
                consumer_group: ConsumerGroupId(0),
            },
            digest: 0,
        }
    }

    fn execute(&mut self, command: Command<'_>, entry: EntryContext) -> Result<Answer, Refusal> {
        match command {
            Command::CreateStream { name } => self.create_stream(name),
            Command::UpdateStream { stream, name } => self.update_stream(stream, name),
            Command::DeleteStream { stream } => self.delete_stream(stream),
            Command::CreateTopic {
                stream,
                name,
                durability,
                partitions,
            } => self.create_topic(stream, name, durability, partitions, entry),
            Command::UpdateTopic { of, name } => self.update_topic(of, name),
            Command::DeleteTopic { of } => self.delete_topic(of),
            Command::CreatePartitions { of, count } => self.create_partitions(of, count, entry),
            Command::DeletePartitions { of, count } => self.delete_partitions(of, count),
            Command::CreateUser {
                name,
                password,
                permissions,
            } => self.create_user(name, password, permissions),
            Command::UpdateUser {
                user,
                name,
                permissions,
            } => self.update_user(user, name, permissions),
            Command::ChangePassword {
                user,
                current_hash,
                password,
            } => self.change_password(user, current_hash, password),
            Command::DeleteUser { user } => self.delete_user(user),
            Command::CreateToken {
                user,
                name,
                hash,
                expiry_micros,
            } => {
                let token = Token::new(hash, expiry_micros);
                self.create_token(user, name, token, entry)
            }
            Command::DeleteToken { user, name } => self.delete_token(user, name),
            Command::CreateConsumerGroup { of, name } => self.create_consumer_group(of, name),
            Command::DeleteConsumerGroup { path } => self.delete_consumer_group(path),
            Command::JoinConsumerGroup { path } => self.join(path, entry.client),
            Command::LeaveConsumerGroup { path } => self.leave(path, entry.client),
            Command::GetStream { stream } => self.get_stream(stream),
            Command::GetTopic { of } => self.get_topic(of),
            Command::GetUser { user } => self.get_user(user),
            Command::GetCatalogue => Ok(Answer::Catalogue(self.catalogue())),
        }
    }

    fn update_digest(&mut self, checksum: Checksum) {
        self.digest = mix(self.digest, checksum.0);
    }

    fn digest_modified_entity(&mut self, modified: Modified) {
        match modified {
            Modified::Nothing => {}
            Modified::Stream(stream) => {
                self.update_digest(snapshot::checksum_of_stream(self, stream))
            }
            Modified::User(user) => self.update_digest(snapshot::checksum_of_user(self, user)),
        }
    }

    pub(super) fn fields(&self) -> Vec<Field> {
        let mut fields = Vec::new();
        for &id in self.streams.keys() {
            fields.push(Field::hash(
                format_args!("stream {}", id.0),
                snapshot::checksum_of_stream(self, id),
            ));
        }
        for &id in self.users.keys() {
            fields.push(Field::hash(
                format_args!("user {}", id.0),
                snapshot::checksum_of_user(self, id),
            ));
        }
        for (entity, id) in [
            ("stream", self.last.stream.0),
            ("topic", self.last.topic.0),
            ("user", self.last.user.0),
            ("consumer group", self.last.consumer_group.0),
        ] {
            fields.push(Field::number(
                format_args!("the last {entity} id"),
                id.into(),
            ));
        }
        fields
    }

    /// Returns the groups of all topic partitions, sorted by group id.
    #[must_use]
    pub fn groups(&self) -> Vec<PartitionGroup> {
        let streams = self.streams.iter();
        let mut groups: Vec<_> = streams
            .flat_map(|(&stream, state)| state.groups(stream))
            .collect();
        sort_by_key(&mut groups, |group| group.group);
        groups
    }

    /// Returns all streams and users, without password or token hashes.
    #[must_use]
    pub fn catalogue(&self) -> Catalogue {
        let streams = self.streams.iter().map(|(&id, stream)| stream.view(id));
        let users = self.users.iter().map(|(&id, user)| user.view(id));
        Catalogue {
            streams: streams.collect(),
            users: users.collect(),
        }
    }
}

impl Modified {
    fn by_command(command: Command<'_>, answer: &Answer) -> Self {
        match command {
            Command::CreateStream { .. } => match answer {
                Answer::StreamCreated(stream) => Self::Stream(*stream),
                _ => Self::Nothing,
            },
            Command::CreateUser { .. } => match answer {
                Answer::UserCreated(user) => Self::User(*user),
                _ => Self::Nothing,
            },
            Command::UpdateStream { stream, .. }
            | Command::DeleteStream { stream }
            | Command::CreateTopic { stream, .. } => Self::Stream(stream),
            Command::UpdateTopic { of, .. }
            | Command::DeleteTopic { of }
            | Command::CreatePartitions { of, .. }
            | Command::DeletePartitions { of, .. }
            | Command::CreateConsumerGroup { of, .. } => Self::Stream(of.stream),
            Command::DeleteConsumerGroup { path }
            | Command::JoinConsumerGroup { path }
            | Command::LeaveConsumerGroup { path } => Self::Stream(path.of.stream),
            Command::UpdateUser { user, .. }
            | Command::ChangePassword { user, .. }
            | Command::DeleteUser { user }
            | Command::CreateToken { user, .. }
            | Command::DeleteToken { user, .. } => Self::User(user),
            Command::GetStream { .. }
            | Command::GetTopic { .. }
            | Command::GetUser { .. }
            | Command::GetCatalogue => Self::Nothing,
        }
    }
}

/// The initial user, which cannot be deleted.
pub const ROOT: UserId = UserId(1);

#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;
