//! Commands that create, rename, delete and read streams, topics and topic partitions.

use std::rc::Rc;

use super::answer::{Answer, Refusal, StreamView, TopicView};
use super::command::TopicPath;
use super::consumer_groups::ConsumerGroup;
use super::{EntryContext, Metadata, PartitionGroup};
use crate::collections::VecMap;
use crate::ids::{ConsumerGroupId, GroupId, Op, StreamId, TopicId};
use crate::protocol::io::Durability;

pub const STREAMS_MAX: usize = 8;
pub const TOPICS_OF_STREAM_MAX: usize = 4;
pub const PARTITIONS_OF_TOPIC_MAX: usize = 8;
/// Maximum partitions across all topics. Each is a consensus group that runs on every replica.
pub const PARTITIONS_ALIVE_MAX: usize = 12;
pub const CONSUMER_GROUPS_OF_TOPIC_MAX: usize = 4;

#[derive(Clone, Debug)]
pub(super) struct Stream {
    pub(super) name: Rc<str>,
    pub(super) topics: VecMap<TopicId, Topic>,
}

#[derive(Clone, Debug)]
pub(super) struct Topic {
    pub(super) name: Rc<str>,
    pub(super) durability: Durability,
    /// The consensus group of each partition, by partition index.
    pub(super) partitions: Vec<GroupId>,
    pub(super) consumer_groups: VecMap<ConsumerGroupId, ConsumerGroup>,
}

impl Stream {
    /// Returns the stream that a new cluster starts with.
    pub(super) fn genesis(durability: Durability, partitions: Vec<GroupId>) -> Self {
        let topic = Topic {
            name: Rc::from("topic-1"),
            durability,
            partitions,
            consumer_groups: VecMap::new(),
        };
        Self {
            name: Rc::from("stream-1"),
            topics: VecMap::from([(TopicId(1), topic)]),
        }
    }

    pub(super) fn groups(&self, stream: StreamId) -> impl Iterator<Item = PartitionGroup> {
        let topics = self.topics.iter();
        topics.flat_map(move |(&topic, state)| state.groups(TopicPath { stream, topic }))
    }

    pub(super) fn view(&self, stream: StreamId) -> StreamView {
        let topics = self.topics.iter().map(|(&id, topic)| topic.view(id));
        StreamView {
            stream,
            name: self.name.to_string(),
            topics: topics.collect(),
        }
    }
}

impl Topic {
    fn groups(&self, path: TopicPath) -> impl Iterator<Item = PartitionGroup> {
        let numbered = (0_u8..).zip(&self.partitions);
        numbered.map(move |(partition, &group)| PartitionGroup {
            group,
            durability: self.durability,
            stream: path.stream,
            topic: path.topic,
            partition,
        })
    }

    fn view(&self, topic: TopicId) -> TopicView {
        let count = self.partitions.len();
        let consumer_groups = self.consumer_groups.iter();
        TopicView {
            topic,
            name: self.name.to_string(),
            durability: self.durability,
            partitions: self.partitions.clone(),
            consumer_groups: consumer_groups
                .map(|(&id, group)| group.view(id, count))
                .collect(),
        }
    }

    /// Starts a new generation in each consumer group, since the partition assignments changed.
    fn rebalance(&mut self) {
        for group in self.consumer_groups.values_mut() {
            group.generation += 1;
        }
    }
}

impl Metadata {
    pub(super) fn stream_mut(&mut self, stream: StreamId) -> Result<&mut Stream, Refusal> {
        self.streams.get_mut(&stream).ok_or(Refusal::StreamNotFound)
    }

    pub(super) fn topic_mut(&mut self, of: TopicPath) -> Result<&mut Topic, Refusal> {
        let topics = &mut self.stream_mut(of.stream)?.topics;
        topics.get_mut(&of.topic).ok_or(Refusal::TopicNotFound)
    }

    pub(super) fn create_stream(&mut self, name: &str) -> Result<Answer, Refusal> {
        if self.streams.values().any(|stream| *stream.name == *name) {
            return Err(Refusal::NameTaken);
        }
        if self.streams.len() >= STREAMS_MAX {
            return Err(Refusal::StreamsFull);
        }
        self.last.stream.0 += 1;
        let stream = Stream {
            name: Rc::from(name),
            topics: VecMap::new(),
        };
        self.streams.insert(self.last.stream, stream);
        Ok(Answer::StreamCreated(self.last.stream))
    }

    pub(super) fn update_stream(&mut self, id: StreamId, name: &str) -> Result<Answer, Refusal> {
        let is_taken = self
            .streams
            .iter()
            .any(|(other, stream)| *other != id && *stream.name == *name);
        let stream = self.stream_mut(id)?;
        if is_taken {
            return Err(Refusal::NameTaken);
        }
        stream.name = Rc::from(name);
        Ok(Answer::Done)
    }

    pub(super) fn delete_stream(&mut self, id: StreamId) -> Result<Answer, Refusal> {
        self.streams.remove(&id).ok_or(Refusal::StreamNotFound)?;
        Ok(Answer::Done)
    }

    pub(super) fn create_topic(
        &mut self,
        stream: StreamId,
        name: &str,
        durability: Durability,
        partitions: u8,
        entry: EntryContext,
    ) -> Result<Answer, Refusal> {
        let total = self.total_partitions();
        let topics = &self.stream_mut(stream)?.topics;
        if topics.values().any(|topic| *topic.name == *name) {
            return Err(Refusal::NameTaken);
        }
        if topics.len() >= TOPICS_OF_STREAM_MAX {
            return Err(Refusal::TopicsFull);
        }
        if total + usize::from(partitions) > PARTITIONS_ALIVE_MAX {
            return Err(Refusal::PartitionsFull);
        }
        self.last.topic.0 += 1;
        let topic = self.last.topic;
        let created = new_group_ids(entry.op, partitions);
        let new = Topic {
            name: Rc::from(name),
            durability,
            partitions: created.clone(),
            consumer_groups: VecMap::new(),
        };
        self.stream_mut(stream)?.topics.insert(topic, new);
        Ok(Answer::TopicCreated {
            topic,
            partitions: created,
        })
    }

    pub(super) fn update_topic(&mut self, of: TopicPath, name: &str) -> Result<Answer, Refusal> {
        self.topic_mut(of)?;
        let topics = &mut self.stream_mut(of.stream)?.topics;
        if topics
            .iter()
            .any(|(other, topic)| *other != of.topic && *topic.name == *name)
        {
            return Err(Refusal::NameTaken);
        }
        self.topic_mut(of)?.name = Rc::from(name);
        Ok(Answer::Done)
    }

    pub(super) fn delete_topic(&mut self, of: TopicPath) -> Result<Answer, Refusal> {
        let topics = &mut self.stream_mut(of.stream)?.topics;
        topics.remove(&of.topic).ok_or(Refusal::TopicNotFound)?;
        Ok(Answer::Done)
    }

    pub(super) fn create_partitions(
        &mut self,
        of: TopicPath,
        count: u8,
        entry: EntryContext,
    ) -> Result<Answer, Refusal> {
        let total = self.total_partitions();
        let topic = self.topic_mut(of)?;
        let present = topic.partitions.len();
        if present + usize::from(count) > PARTITIONS_OF_TOPIC_MAX {
            return Err(Refusal::TopicFull);
        }
        if total + usize::from(count) > PARTITIONS_ALIVE_MAX {
            return Err(Refusal::PartitionsFull);
        }
        let created = new_group_ids(entry.op, count);
        topic.partitions.extend(&created);
        topic.rebalance();
        Ok(Answer::PartitionsCreated(created))
    }

    pub(super) fn delete_partitions(
        &mut self,
        of: TopicPath,
        count: u8,
    ) -> Result<Answer, Refusal> {
        let topic = self.topic_mut(of)?;
        let present = topic.partitions.len();
        let left = present.checked_sub(usize::from(count));
        let left = left.ok_or(Refusal::TooFewPartitions)?;
        topic.partitions.truncate(left);
        topic.rebalance();
        Ok(Answer::Done)
    }

    pub(super) fn get_stream(&self, id: StreamId) -> Result<Answer, Refusal> {
        let stream = self.streams.get(&id).ok_or(Refusal::StreamNotFound)?;
        Ok(Answer::Stream(stream.view(id)))
    }

    pub(super) fn get_topic(&self, of: TopicPath) -> Result<Answer, Refusal> {
        let stream = self.streams.get(&of.stream);
        let topics = &stream.ok_or(Refusal::StreamNotFound)?.topics;
        let topic = topics.get(&of.topic).ok_or(Refusal::TopicNotFound)?;
        Ok(Answer::Topic(topic.view(of.topic)))
    }

    fn total_partitions(&self) -> usize {
        let topics = self
            .streams
            .values()
            .flat_map(|stream| stream.topics.values());
        topics.map(|topic| topic.partitions.len()).sum()
    }
}

/// Returns group ids for the partitions that `op` creates. Id 0 is reserved for the metadata.
fn new_group_ids(op: Op, count: u8) -> Vec<GroupId> {
    let indices = 1..=u64::from(count);
    indices.map(|index| GroupId(op.0 << 8 | index)).collect()
}
