//! Results of metadata commands and their little-endian encoding. Decoding accepts only the
//! canonical encoding, and never panics. Results must not contain password or token hashes.

use std::rc::Rc;

use super::command::TAG_MIN;
use crate::ids::{ClientId, ConsumerGroupId, GroupId, StreamId, TopicId, UserId};
use crate::machine::wire::{Reader, Writer};
use crate::protocol::io::{Durability, Malformed};

/// The result of a metadata command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The command was rejected and had no effect.
    Refused(Refusal),
    /// The command succeeded and returns no data.
    Done,
    StreamCreated(StreamId),
    TopicCreated {
        topic: TopicId,
        /// The consensus groups of the new topic's partitions.
        partitions: Vec<GroupId>,
    },
    /// The consensus groups of the added partitions.
    PartitionsCreated(Vec<GroupId>),
    UserCreated(UserId),
    ConsumerGroupCreated(ConsumerGroupId),
    Joined {
        /// The number of times that the consumer group has rebalanced.
        generation: u32,
        /// The partitions assigned to the client: bit n is the topic's partition n.
        partitions: u8,
    },
    Left {
        /// The number of times that the consumer group has rebalanced.
        generation: u32,
    },
    Stream(StreamView),
    Topic(TopicView),
    User(UserView),
    Catalogue(Catalogue),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Refusal {
    Undecodable = 0,
    StreamNotFound = 1,
    TopicNotFound = 2,
    UserNotFound = 3,
    TokenNotFound = 4,
    ConsumerGroupNotFound = 5,
    /// Another entity of the same kind already has this name.
    NameTaken = 6,
    /// A token with this hash already exists.
    TokenTaken = 7,
    StreamsFull = 8,
    /// The stream has reached its topic limit.
    TopicsFull = 9,
    /// The command would exceed the per-topic partition limit.
    TopicFull = 10,
    /// The command would exceed the cluster-wide limit on topic partitions.
    PartitionsFull = 11,
    UsersFull = 12,
    TokensFull = 13,
    /// The topic has reached its consumer group limit.
    ConsumerGroupsFull = 14,
    MembersFull = 15,
    /// The topic has fewer partitions than the command would delete.
    TooFewPartitions = 16,
    /// The given hash does not match the current password.
    WrongPassword = 17,
    /// The root user cannot be updated or deleted.
    RootProtected = 18,
    /// The new token's expiry time has already passed.
    Expired = 19,
    AlreadyMember = 20,
    NotAMember = 21,
}

impl Refusal {
    /// Every variant, indexed by its wire code.
    pub(crate) const ALL: [Self; 22] = [
        Self::Undecodable,
        Self::StreamNotFound,
        Self::TopicNotFound,
        Self::UserNotFound,
        Self::TokenNotFound,
        Self::ConsumerGroupNotFound,
        Self::NameTaken,
        Self::TokenTaken,
        Self::StreamsFull,
        Self::TopicsFull,
        Self::TopicFull,
        Self::PartitionsFull,
        Self::UsersFull,
        Self::TokensFull,
        Self::ConsumerGroupsFull,
        Self::MembersFull,
        Self::TooFewPartitions,
        Self::WrongPassword,
        Self::RootProtected,
        Self::Expired,
        Self::AlreadyMember,
        Self::NotAMember,
    ];
}

/// All streams and users, without password or token hashes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Catalogue {
    /// Sorted by id.
    pub streams: Vec<StreamView>,
    /// Sorted by id.
    pub users: Vec<UserView>,
}

/// A stream as returned to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StreamView {
    pub stream: StreamId,
    pub name: String,
    /// Sorted by id.
    pub topics: Vec<TopicView>,
}

/// A topic as returned to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicView {
    pub topic: TopicId,
    pub name: String,
    /// Whether messages are fsynced before they are acknowledged.
    pub durability: Durability,
    /// The consensus group of each partition, by partition index.
    pub partitions: Vec<GroupId>,
    /// Sorted by id.
    pub consumer_groups: Vec<ConsumerGroupView>,
}

/// A consumer group as returned to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsumerGroupView {
    pub consumer_group: ConsumerGroupId,
    pub name: String,
    /// The number of times that the consumer group has rebalanced.
    pub generation: u32,
    /// Members sorted by client id, each with a bitmask of its assigned partitions.
    pub members: Vec<(ClientId, u8)>,
}

/// A user as returned to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserView {
    pub user: UserId,
    pub name: String,
    /// A bitmask with one bit per permission.
    pub permissions: u8,
    /// Each token's name and expiry time in microseconds, sorted by name.
    pub tokens: Vec<(String, Option<u64>)>,
}

const REFUSED: u8 = TAG_MIN;
const DONE: u8 = 129;
const STREAM_CREATED: u8 = 130;
const TOPIC_CREATED: u8 = 131;
const PARTITIONS_CREATED: u8 = 132;
const USER_CREATED: u8 = 133;
const CONSUMER_GROUP_CREATED: u8 = 134;
const JOINED: u8 = 135;
const LEFT: u8 = 136;
const STREAM: u8 = 137;
const TOPIC: u8 = 138;
const USER: u8 = 139;
const CATALOGUE: u8 = 140;

impl Answer {
    /// Decodes a reply body.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`Answer::encode`] writes.
    pub fn decode(result: &[u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(result);
        let answer = match reader.u8()? {
            REFUSED => Self::Refused(decode_refusal(reader.u8()?)?),
            DONE => Self::Done,
            STREAM_CREATED => Self::StreamCreated(reader.stream()?),
            TOPIC_CREATED => Self::TopicCreated {
                topic: reader.topic()?,
                partitions: reader.groups()?,
            },
            PARTITIONS_CREATED => Self::PartitionsCreated(reader.groups()?),
            USER_CREATED => Self::UserCreated(reader.user()?),
            CONSUMER_GROUP_CREATED => Self::ConsumerGroupCreated(reader.consumer_group()?),
            JOINED => Self::Joined {
                generation: reader.u32()?,
                partitions: reader.u8()?,
            },
            LEFT => Self::Left {
                generation: reader.u32()?,
            },
            STREAM => Self::Stream(reader.stream_view()?),
            TOPIC => Self::Topic(reader.topic_view()?),
            USER => Self::User(reader.user_view()?),
            CATALOGUE => Self::Catalogue(Catalogue {
                streams: reader.list(Reader::stream_view)?,
                users: reader.list(Reader::user_view)?,
            }),
            _ => return Err(Malformed),
        };
        reader.finish()?;
        Ok(answer)
    }

    #[must_use]
    pub fn encode(&self) -> Rc<[u8]> {
        let tagged = Writer::tagged;
        let out = match self {
            Self::Refused(refusal) => tagged(REFUSED).u8(*refusal as u8),
            Self::Done => tagged(DONE),
            Self::StreamCreated(stream) => tagged(STREAM_CREATED).u32(stream.0),
            Self::TopicCreated { topic, partitions } => {
                tagged(TOPIC_CREATED).u32(topic.0).groups(partitions)
            }
            Self::PartitionsCreated(partitions) => tagged(PARTITIONS_CREATED).groups(partitions),
            Self::UserCreated(user) => tagged(USER_CREATED).u32(user.0),
            Self::ConsumerGroupCreated(id) => tagged(CONSUMER_GROUP_CREATED).u32(id.0),
            Self::Joined {
                generation,
                partitions,
            } => tagged(JOINED).u32(*generation).u8(*partitions),
            Self::Left { generation } => tagged(LEFT).u32(*generation),
            Self::Stream(stream) => tagged(STREAM).stream_view(stream),
            Self::Topic(topic) => tagged(TOPIC).topic_view(topic),
            Self::User(user) => tagged(USER).user_view(user),
            Self::Catalogue(catalogue) => tagged(CATALOGUE)
                .list(catalogue.streams.iter(), Writer::stream_view)
                .list(catalogue.users.iter(), Writer::user_view),
        };
        out.finish()
    }
}

fn decode_refusal(number: u8) -> Result<Refusal, Malformed> {
    let known = Refusal::ALL.get(usize::from(number));
    known.copied().ok_or(Malformed)
}

impl Reader<'_> {
    pub(super) fn groups(&mut self) -> Result<Vec<GroupId>, Malformed> {
        self.list(|reader| reader.u64().map(GroupId))
    }

    fn owned_name(&mut self) -> Result<String, Malformed> {
        self.name().map(str::to_owned)
    }

    fn stream_view(&mut self) -> Result<StreamView, Malformed> {
        Ok(StreamView {
            stream: self.stream()?,
            name: self.owned_name()?,
            topics: self.list(Reader::topic_view)?,
        })
    }

    fn topic_view(&mut self) -> Result<TopicView, Malformed> {
        Ok(TopicView {
            topic: self.topic()?,
            name: self.owned_name()?,
            durability: self.durability()?,
            partitions: self.groups()?,
            consumer_groups: self.list(Reader::consumer_group_view)?,
        })
    }

    fn consumer_group_view(&mut self) -> Result<ConsumerGroupView, Malformed> {
        Ok(ConsumerGroupView {
            consumer_group: self.consumer_group()?,
            name: self.owned_name()?,
            generation: self.u32()?,
            members: self.list(|reader| Ok((ClientId(reader.u8()?), reader.u8()?)))?,
        })
    }

    fn user_view(&mut self) -> Result<UserView, Malformed> {
        Ok(UserView {
            user: self.user()?,
            name: self.owned_name()?,
            permissions: self.u8()?,
            tokens: self.list(|reader| Ok((reader.owned_name()?, reader.optional_u64()?)))?,
        })
    }
}

impl Writer {
    pub(super) fn groups(self, groups: &[GroupId]) -> Self {
        self.list(groups.iter(), |out, group| out.u64(group.0))
    }

    fn stream_view(self, stream: &StreamView) -> Self {
        self.u32(stream.stream.0)
            .name(&stream.name)
            .list(stream.topics.iter(), Writer::topic_view)
    }

    fn topic_view(self, topic: &TopicView) -> Self {
        self.u32(topic.topic.0)
            .name(&topic.name)
            .durability(topic.durability)
            .groups(&topic.partitions)
            .list(topic.consumer_groups.iter(), Writer::consumer_group_view)
    }

    fn consumer_group_view(self, group: &ConsumerGroupView) -> Self {
        self.u32(group.consumer_group.0)
            .name(&group.name)
            .u32(group.generation)
            .list(group.members.iter(), |out, (client, assignment)| {
                out.u8(client.0).u8(*assignment)
            })
    }

    fn user_view(self, user: &UserView) -> Self {
        self.u32(user.user.0)
            .name(&user.name)
            .u8(user.permissions)
            .list(user.tokens.iter(), |out, (name, expiry_micros)| {
                out.name(name).optional_u64(*expiry_micros)
            })
    }
}

#[cfg(test)]
mod tests;
