//! Metadata commands and their little-endian encoding. Decoding is zero-copy, accepts only the
//! canonical encoding, and never panics.

use std::rc::Rc;

use crate::ids::{ConsumerGroupId, StreamId, TopicId, UserId};
use crate::machine::wire::{Reader, Writer, check_range};
use crate::protocol::io::{Durability, Malformed};

/// Maximum number of partitions that one command creates or deletes.
pub const PARTITIONS_AT_ONCE_MAX: u8 = 4;
/// Maximum length of a hash or salt.
pub(crate) const SECRET_BYTES_MAX: usize = 64;
/// The lowest tag byte of metadata requests and replies. All topic partition tags are lower.
pub(in crate::machine) const TAG_MIN: u8 = 128;

/// Identifies a topic within its stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TopicPath {
    pub stream: StreamId,
    pub topic: TopicId,
}

impl TopicPath {
    /// The topic that a new cluster starts with.
    pub const FIRST: Self = Self {
        stream: StreamId(1),
        topic: TopicId(1),
    };
}

/// Identifies a consumer group within its topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ConsumerGroupPath {
    /// The topic that the group consumes.
    pub of: TopicPath,
    pub consumer_group: ConsumerGroupId,
}

/// A salted password hash. The state machine treats both fields as opaque bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Password<'a> {
    pub hash: &'a [u8],
    pub salt: &'a [u8],
}

/// A metadata command. Each variant lists its errors in order of precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command<'a> {
    /// Errors: `NameTaken`, `StreamsFull`.
    CreateStream { name: &'a str },
    /// Renames a stream. Errors: `StreamNotFound`, `NameTaken`.
    UpdateStream { stream: StreamId, name: &'a str },
    /// Also deletes the stream's topics and partitions. Errors: `StreamNotFound`.
    DeleteStream { stream: StreamId },
    /// Topic names are unique within a stream. Errors: `StreamNotFound`, `NameTaken`, `TopicsFull`,
    /// `PartitionsFull`.
    CreateTopic {
        stream: StreamId,
        name: &'a str,
        /// Whether messages are fsynced before they are acknowledged.
        durability: Durability,
        /// Initial partition count, from 0 to [`PARTITIONS_AT_ONCE_MAX`].
        partitions: u8,
    },
    /// Renames a topic. Errors: `StreamNotFound`, `TopicNotFound`, `NameTaken`.
    UpdateTopic { of: TopicPath, name: &'a str },
    /// Also deletes the topic's partitions. Errors: `StreamNotFound`, `TopicNotFound`.
    DeleteTopic { of: TopicPath },
    /// Errors: `StreamNotFound`, `TopicNotFound`, `TopicFull`, `PartitionsFull`.
    CreatePartitions {
        of: TopicPath,
        /// From 1 to [`PARTITIONS_AT_ONCE_MAX`].
        count: u8,
    },
    /// Deletes the topic's last `count` partitions. Errors: `StreamNotFound`, `TopicNotFound`,
    /// `TooFewPartitions`.
    DeletePartitions {
        of: TopicPath,
        /// From 1 to [`PARTITIONS_AT_ONCE_MAX`].
        count: u8,
    },
    /// Errors: `NameTaken`, `UsersFull`.
    CreateUser {
        name: &'a str,
        password: Password<'a>,
        /// A bitmask with one bit per permission.
        permissions: u8,
    },
    /// Replaces name and permissions. Errors: `UserNotFound`, `RootProtected`, `NameTaken`.
    UpdateUser {
        user: UserId,
        name: &'a str,
        permissions: u8,
    },
    /// Errors: `UserNotFound`, `WrongPassword`.
    ChangePassword {
        user: UserId,
        /// Must match the stored hash of the current password.
        current_hash: &'a [u8],
        password: Password<'a>,
    },
    /// Also deletes the user's tokens. Errors: `UserNotFound`, `RootProtected`.
    DeleteUser { user: UserId },
    /// Token names are unique per user. Errors: `UserNotFound`, `NameTaken`, `TokenTaken`,
    /// `Expired`, `TokensFull`.
    CreateToken {
        user: UserId,
        name: &'a str,
        /// Hash of the secret that a client presents to log in.
        hash: &'a [u8],
        /// The virtual time at which the token expires. `None` means never.
        expiry_micros: Option<u64>,
    },
    /// Errors: `UserNotFound`, `TokenNotFound`.
    DeleteToken { user: UserId, name: &'a str },
    /// Group names are unique within a topic. Errors: `StreamNotFound`, `TopicNotFound`,
    /// `NameTaken`, `ConsumerGroupsFull`.
    CreateConsumerGroup {
        /// The topic that the group consumes.
        of: TopicPath,
        name: &'a str,
    },
    /// Errors: `StreamNotFound`, `TopicNotFound`, `ConsumerGroupNotFound`.
    DeleteConsumerGroup { path: ConsumerGroupPath },
    /// Adds the requesting client to the group. Errors: `StreamNotFound`, `TopicNotFound`,
    /// `ConsumerGroupNotFound`, `AlreadyMember`, `MembersFull`.
    JoinConsumerGroup { path: ConsumerGroupPath },
    /// Removes the requesting client from the group. Errors: `StreamNotFound`, `TopicNotFound`,
    /// `ConsumerGroupNotFound`, `NotAMember`.
    LeaveConsumerGroup { path: ConsumerGroupPath },
    /// Errors: `StreamNotFound`.
    GetStream { stream: StreamId },
    /// Errors: `StreamNotFound`, `TopicNotFound`.
    GetTopic { of: TopicPath },
    /// Errors: `UserNotFound`.
    GetUser { user: UserId },
    /// Lists all streams and users, without password or token hashes.
    GetCatalogue,
}

const CREATE_STREAM: u8 = TAG_MIN;
const UPDATE_STREAM: u8 = 129;
const DELETE_STREAM: u8 = 130;
const CREATE_TOPIC: u8 = 131;
const UPDATE_TOPIC: u8 = 132;
const DELETE_TOPIC: u8 = 133;
const CREATE_PARTITIONS: u8 = 134;
const DELETE_PARTITIONS: u8 = 135;
const CREATE_USER: u8 = 136;
const UPDATE_USER: u8 = 137;
const CHANGE_PASSWORD: u8 = 138;
const DELETE_USER: u8 = 139;
const CREATE_TOKEN: u8 = 140;
const DELETE_TOKEN: u8 = 141;
const CREATE_CONSUMER_GROUP: u8 = 142;
const DELETE_CONSUMER_GROUP: u8 = 143;
const JOIN_CONSUMER_GROUP: u8 = 144;
const LEAVE_CONSUMER_GROUP: u8 = 145;
const GET_STREAM: u8 = 146;
const GET_TOPIC: u8 = 147;
const GET_USER: u8 = 148;
const GET_CATALOGUE: u8 = 149;

impl<'a> Command<'a> {
    /// Decodes a request body.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`Command::encode`] writes.
    pub fn decode(body: &'a [u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(body);
        let command = Self::read(&mut reader)?;
        reader.finish()?;
        Ok(command)
    }

    fn read(reader: &mut Reader<'a>) -> Result<Self, Malformed> {
        Ok(match reader.u8()? {
            CREATE_STREAM => Self::CreateStream {
                name: reader.name()?,
            },
            UPDATE_STREAM => Self::UpdateStream {
                stream: reader.stream()?,
                name: reader.name()?,
            },
            DELETE_STREAM => Self::DeleteStream {
                stream: reader.stream()?,
            },
            CREATE_TOPIC => Self::CreateTopic {
                stream: reader.stream()?,
                name: reader.name()?,
                durability: reader.durability()?,
                partitions: check_range(reader.u8()?, 0, PARTITIONS_AT_ONCE_MAX)?,
            },
            UPDATE_TOPIC => Self::UpdateTopic {
                of: reader.topic_path()?,
                name: reader.name()?,
            },
            DELETE_TOPIC => Self::DeleteTopic {
                of: reader.topic_path()?,
            },
            CREATE_PARTITIONS => Self::CreatePartitions {
                of: reader.topic_path()?,
                count: check_range(reader.u8()?, 1, PARTITIONS_AT_ONCE_MAX)?,
            },
            DELETE_PARTITIONS => Self::DeletePartitions {
                of: reader.topic_path()?,
                count: check_range(reader.u8()?, 1, PARTITIONS_AT_ONCE_MAX)?,
            },
            CREATE_USER => Self::CreateUser {
                name: reader.name()?,
                password: reader.password()?,
                permissions: reader.u8()?,
            },
            UPDATE_USER => Self::UpdateUser {
                user: reader.user()?,
                name: reader.name()?,
                permissions: reader.u8()?,
            },
            CHANGE_PASSWORD => Self::ChangePassword {
                user: reader.user()?,
                current_hash: reader.secret()?,
                password: reader.password()?,
            },
            DELETE_USER => Self::DeleteUser {
                user: reader.user()?,
            },
            CREATE_TOKEN => Self::CreateToken {
                user: reader.user()?,
                name: reader.name()?,
                hash: reader.secret()?,
                expiry_micros: reader.optional_u64()?,
            },
            DELETE_TOKEN => Self::DeleteToken {
                user: reader.user()?,
                name: reader.name()?,
            },
            CREATE_CONSUMER_GROUP => Self::CreateConsumerGroup {
                of: reader.topic_path()?,
                name: reader.name()?,
            },
            DELETE_CONSUMER_GROUP => Self::DeleteConsumerGroup {
                path: reader.consumer_group_path()?,
            },
            JOIN_CONSUMER_GROUP => Self::JoinConsumerGroup {
                path: reader.consumer_group_path()?,
            },
            LEAVE_CONSUMER_GROUP => Self::LeaveConsumerGroup {
                path: reader.consumer_group_path()?,
            },
            GET_STREAM => Self::GetStream {
                stream: reader.stream()?,
            },
            GET_TOPIC => Self::GetTopic {
                of: reader.topic_path()?,
            },
            GET_USER => Self::GetUser {
                user: reader.user()?,
            },
            GET_CATALOGUE => Self::GetCatalogue,
            _ => return Err(Malformed),
        })
    }

    /// Encodes the command as a request body.
    ///
    /// # Panics
    /// If a name, hash or salt is longer than 255 bytes.
    #[must_use]
    pub fn encode(self) -> Rc<[u8]> {
        let tagged = Writer::tagged;
        let out = match self {
            Self::CreateStream { name } => tagged(CREATE_STREAM).name(name),
            Self::UpdateStream { stream, name } => tagged(UPDATE_STREAM).u32(stream.0).name(name),
            Self::DeleteStream { stream } => tagged(DELETE_STREAM).u32(stream.0),
            Self::CreateTopic {
                stream,
                name,
                durability,
                partitions,
            } => tagged(CREATE_TOPIC)
                .u32(stream.0)
                .name(name)
                .durability(durability)
                .u8(partitions),
            Self::UpdateTopic { of, name } => tagged(UPDATE_TOPIC).topic_path(of).name(name),
            Self::DeleteTopic { of } => tagged(DELETE_TOPIC).topic_path(of),
            Self::CreatePartitions { of, count } => {
                tagged(CREATE_PARTITIONS).topic_path(of).u8(count)
            }
            Self::DeletePartitions { of, count } => {
                tagged(DELETE_PARTITIONS).topic_path(of).u8(count)
            }
            Self::CreateUser {
                name,
                password,
                permissions,
            } => tagged(CREATE_USER)
                .name(name)
                .password(password)
                .u8(permissions),
            Self::UpdateUser {
                user,
                name,
                permissions,
            } => tagged(UPDATE_USER).u32(user.0).name(name).u8(permissions),
            Self::ChangePassword {
                user,
                current_hash,
                password,
            } => tagged(CHANGE_PASSWORD)
                .u32(user.0)
                .length_prefixed(current_hash)
                .password(password),
            Self::DeleteUser { user } => tagged(DELETE_USER).u32(user.0),
            Self::CreateToken {
                user,
                name,
                hash,
                expiry_micros,
            } => tagged(CREATE_TOKEN)
                .u32(user.0)
                .name(name)
                .length_prefixed(hash)
                .optional_u64(expiry_micros),
            Self::DeleteToken { user, name } => tagged(DELETE_TOKEN).u32(user.0).name(name),
            Self::CreateConsumerGroup { of, name } => {
                tagged(CREATE_CONSUMER_GROUP).topic_path(of).name(name)
            }
            Self::DeleteConsumerGroup { path } => {
                tagged(DELETE_CONSUMER_GROUP).consumer_group_path(path)
            }
            Self::JoinConsumerGroup { path } => {
                tagged(JOIN_CONSUMER_GROUP).consumer_group_path(path)
            }
            Self::LeaveConsumerGroup { path } => {
                tagged(LEAVE_CONSUMER_GROUP).consumer_group_path(path)
            }
            Self::GetStream { stream } => tagged(GET_STREAM).u32(stream.0),
            Self::GetTopic { of } => tagged(GET_TOPIC).topic_path(of),
            Self::GetUser { user } => tagged(GET_USER).u32(user.0),
            Self::GetCatalogue => tagged(GET_CATALOGUE),
        };
        out.finish()
    }
}

const PERSISTED: u8 = 0;
const REPLICATED: u8 = 1;

impl<'a> Reader<'a> {
    pub(super) fn stream(&mut self) -> Result<StreamId, Malformed> {
        self.u32().map(StreamId)
    }

    pub(super) fn topic(&mut self) -> Result<TopicId, Malformed> {
        self.u32().map(TopicId)
    }

    pub(super) fn user(&mut self) -> Result<UserId, Malformed> {
        self.u32().map(UserId)
    }

    pub(super) fn consumer_group(&mut self) -> Result<ConsumerGroupId, Malformed> {
        self.u32().map(ConsumerGroupId)
    }

    pub(super) fn durability(&mut self) -> Result<Durability, Malformed> {
        match self.u8()? {
            PERSISTED => Ok(Durability::Persisted),
            REPLICATED => Ok(Durability::Replicated),
            _ => Err(Malformed),
        }
    }

    pub(super) fn secret(&mut self) -> Result<&'a [u8], Malformed> {
        self.length_prefixed(SECRET_BYTES_MAX)
    }

    pub(super) fn password(&mut self) -> Result<Password<'a>, Malformed> {
        let (hash, salt) = (self.secret()?, self.secret()?);
        Ok(Password { hash, salt })
    }

    fn topic_path(&mut self) -> Result<TopicPath, Malformed> {
        let (stream, topic) = (self.stream()?, self.topic()?);
        Ok(TopicPath { stream, topic })
    }

    fn consumer_group_path(&mut self) -> Result<ConsumerGroupPath, Malformed> {
        let (of, consumer_group) = (self.topic_path()?, self.consumer_group()?);
        Ok(ConsumerGroupPath { of, consumer_group })
    }
}

impl Writer {
    pub(super) fn durability(self, durability: Durability) -> Self {
        self.u8(match durability {
            Durability::Persisted => PERSISTED,
            Durability::Replicated => REPLICATED,
        })
    }

    pub(super) fn password(self, password: Password<'_>) -> Self {
        self.length_prefixed(password.hash)
            .length_prefixed(password.salt)
    }

    fn topic_path(self, of: TopicPath) -> Self {
        self.u32(of.stream.0).u32(of.topic.0)
    }

    fn consumer_group_path(self, path: ConsumerGroupPath) -> Self {
        self.topic_path(path.of).u32(path.consumer_group.0)
    }
}

#[cfg(test)]
mod tests;
