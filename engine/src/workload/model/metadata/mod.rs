//! The reference model of the metadata group: flat tables and linear searches. The request
//! generator picks its targets from the same tables. It must share nothing with the real state
//! machine except wire formats and limits.

mod consumer_groups;
mod streams;
mod users;

use vsr::collections::sort_by;
use vsr::ids::{ClientId, ConsumerGroupId, GroupId, StreamId, TopicId, UserId};
use vsr::io::Durability;
use vsr::machine::Genesis;
use vsr::machine::metadata::{
    Answer, Catalogue, Command, ConsumerGroupPath, ConsumerGroupView, Refusal, StreamView,
    TopicPath, TopicView, UserView,
};
use vsr::message::Header;

/// The metadata state as flat tables. Rows are in creation order.
#[derive(Debug)]
pub(in crate::workload) struct MetadataModel {
    pub(in crate::workload) streams: Vec<StreamRow>,
    pub(in crate::workload) topics: Vec<TopicRow>,
    pub(in crate::workload) partitions: Vec<PartitionRow>,
    pub(in crate::workload) users: Vec<UserRow>,
    pub(in crate::workload) tokens: Vec<TokenRow>,
    pub(in crate::workload) consumer_groups: Vec<ConsumerGroupRow>,
    pub(in crate::workload) members: Vec<(ConsumerGroupId, ClientId)>,
    /// The last id allocated for each kind of entity.
    pub(in crate::workload) last_ids: LastIds,
    /// The timestamp of the last executed entry.
    pub(in crate::workload) now_micros: u64,
}

#[derive(Clone, Copy, Debug)]
pub(in crate::workload) struct LastIds {
    pub(in crate::workload) streams: u32,
    pub(in crate::workload) topics: u32,
    pub(in crate::workload) users: u32,
    pub(in crate::workload) consumer_groups: u32,
}

#[derive(Debug)]
pub(in crate::workload) struct StreamRow {
    pub(in crate::workload) id: StreamId,
    pub(in crate::workload) name: String,
}

#[derive(Debug)]
pub(in crate::workload) struct TopicRow {
    pub(in crate::workload) path: TopicPath,
    pub(in crate::workload) name: String,
    pub(in crate::workload) durability: Durability,
}

#[derive(Debug)]
pub(in crate::workload) struct PartitionRow {
    pub(in crate::workload) topic: TopicPath,
    pub(in crate::workload) group: GroupId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::workload) struct UserRow {
    pub(in crate::workload) id: UserId,
    pub(in crate::workload) name: String,
    pub(in crate::workload) hash: Vec<u8>,
    pub(in crate::workload) permissions: u8,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::workload) struct TokenRow {
    pub(in crate::workload) user: UserId,
    pub(in crate::workload) name: String,
    pub(in crate::workload) hash: Vec<u8>,
    pub(in crate::workload) expiry_micros: Option<u64>,
}

#[derive(Debug)]
pub(in crate::workload) struct ConsumerGroupRow {
    pub(in crate::workload) path: ConsumerGroupPath,
    pub(in crate::workload) name: String,
    pub(in crate::workload) generation: u32,
}

const ROOT: UserId = UserId(1);

impl MetadataModel {
    pub(in crate::workload) fn new(genesis: &Genesis) -> Self {
        let path = TopicPath {
            stream: StreamId(1),
            topic: TopicId(1),
        };
        let partition = |n: u8| PartitionRow {
            topic: path,
            group: GroupId(u64::from(n)),
        };
        Self {
            streams: vec![StreamRow {
                id: path.stream,
                name: "stream-1".to_owned(),
            }],
            topics: vec![TopicRow {
                path,
                name: "topic-1".to_owned(),
                durability: genesis.durability,
            }],
            partitions: (1..=genesis.partitions).map(partition).collect(),
            users: vec![UserRow {
                id: ROOT,
                name: "root".to_owned(),
                hash: genesis.root_password.hash.to_vec(),
                permissions: 255,
            }],
            tokens: Vec::new(),
            consumer_groups: Vec::new(),
            members: Vec::new(),
            last_ids: LastIds {
                streams: 1,
                topics: 1,
                users: 1,
                consumer_groups: 0,
            },
            now_micros: 0,
        }
    }

    /// Executes a log entry and returns the expected reply.
    pub(in crate::workload) fn apply(&mut self, header: &Header, body: &[u8]) -> Answer {
        self.now_micros = header.timestamp_micros;
        let Ok(command) = Command::decode(body) else {
            return Answer::Refused(Refusal::Undecodable);
        };
        let result = match command {
            Command::CreateStream { name } => self.create_stream(name),
            Command::UpdateStream { stream, name } => self.update_stream(stream, name),
            Command::DeleteStream { stream } => self.delete_stream(stream),
            Command::CreateTopic {
                stream,
                name,
                durability,
                partitions,
            } => {
                let name = name.to_owned();
                self.create_topic(stream, name, durability, partitions, header.op)
            }
            Command::UpdateTopic { of, name } => self.update_topic(of, name),
            Command::DeleteTopic { of } => self.delete_topic(of),
            Command::CreatePartitions { of, count } => self.create_partitions(of, count, header.op),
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
            } => self.create_token(TokenRow {
                user,
                name: name.to_owned(),
                hash: hash.to_vec(),
                expiry_micros,
            }),
            Command::DeleteToken { user, name } => self.delete_token(user, name),
            Command::CreateConsumerGroup { of, name } => self.create_consumer_group(of, name),
            Command::DeleteConsumerGroup { path } => self.delete_consumer_group(path),
            Command::JoinConsumerGroup { path } => self.join(path, header.client),
            Command::LeaveConsumerGroup { path } => self.leave(path, header.client),
            Command::GetStream { stream } => self
                .require_stream(stream)
                .map(|()| Answer::Stream(self.stream_view(stream))),
            Command::GetTopic { of } => self
                .require_topic(of)
                .map(|()| Answer::Topic(self.topic_view(of))),
            Command::GetUser { user } => self
                .require_user(user)
                .map(|()| Answer::User(self.user_view(user))),
            Command::GetCatalogue => Ok(Answer::Catalogue(self.catalogue())),
        };
        result.unwrap_or_else(Answer::Refused)
    }

    fn require_stream(&self, id: StreamId) -> Result<(), Refusal> {
        require(self.has_stream(id), Refusal::StreamNotFound)
    }

    fn require_topic(&self, of: TopicPath) -> Result<(), Refusal> {
        self.require_stream(of.stream)?;
        let exists = self.topics.iter().any(|row| row.path == of);
        require(exists, Refusal::TopicNotFound)
    }

    fn require_user(&self, id: UserId) -> Result<(), Refusal> {
        require(self.has_user(id), Refusal::UserNotFound)
    }

    fn has_stream(&self, id: StreamId) -> bool {
        self.streams.iter().any(|row| row.id == id)
    }

    fn has_user(&self, id: UserId) -> bool {
        self.users.iter().any(|row| row.id == id)
    }

    /// Returns the consensus groups of a topic's partitions, by partition index.
    pub(in crate::workload) fn partitions_of(&self, of: TopicPath) -> Vec<GroupId> {
        let rows = self.partitions.iter().filter(|row| row.topic == of);
        rows.map(|row| row.group).collect()
    }

    pub(in crate::workload) fn has_partition(&self, group: GroupId) -> bool {
        self.partitions.iter().any(|row| row.group == group)
    }

    /// Returns all streams and users, without password or token hashes.
    pub(in crate::workload) fn catalogue(&self) -> Catalogue {
        let streams = self.streams.iter().map(|row| self.stream_view(row.id));
        let users = self.users.iter().map(|row| self.user_view(row.id));
        Catalogue {
            streams: streams.collect(),
            users: users.collect(),
        }
    }

    fn stream_view(&self, stream: StreamId) -> StreamView {
        let row = self.streams.iter().find(|row| row.id == stream);
        let topics = self.topics.iter().filter(|row| row.path.stream == stream);
        StreamView {
            stream,
            name: row.map(|row| row.name.clone()).unwrap_or_default(),
            topics: topics.map(|row| self.topic_view(row.path)).collect(),
        }
    }

    pub(in crate::workload) fn durability_of(&self, group: GroupId) -> Option<Durability> {
        let path = self.partitions.iter().find(|row| row.group == group)?.topic;
        Some(self.topics.iter().find(|row| row.path == path)?.durability)
    }

    fn topic_view(&self, of: TopicPath) -> TopicView {
        let row = self.topics.iter().find(|row| row.path == of);
        let groups = self.consumer_groups.iter();
        TopicView {
            topic: of.topic,
            name: row.map(|row| row.name.clone()).unwrap_or_default(),
            durability: row.map(|row| row.durability).unwrap_or_default(),
            partitions: self.partitions_of(of),
            consumer_groups: groups
                .filter(|row| row.path.of == of)
                .map(|row| self.consumer_group_view(row))
                .collect(),
        }
    }

    fn consumer_group_view(&self, row: &ConsumerGroupRow) -> ConsumerGroupView {
        ConsumerGroupView {
            consumer_group: row.path.consumer_group,
            name: row.name.clone(),
            generation: row.generation,
            members: self.assignments(row.path),
        }
    }

    fn user_view(&self, user: UserId) -> UserView {
        let row = self.users.iter().find(|row| row.id == user);
        let rows = self.tokens.iter().filter(|row| row.user == user);
        let mut tokens: Vec<_> = rows
            .map(|row| (row.name.clone(), row.expiry_micros))
            .collect();
        sort_by(&mut tokens, Ord::cmp);
        UserView {
            user,
            name: row.map(|row| row.name.clone()).unwrap_or_default(),
            permissions: row.map(|row| row.permissions).unwrap_or_default(),
            tokens,
        }
    }
}

fn require(condition: bool, error: Refusal) -> Result<(), Refusal> {
    if condition { Ok(()) } else { Err(error) }
}

#[cfg(test)]
mod tests;
