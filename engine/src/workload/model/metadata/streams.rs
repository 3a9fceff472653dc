//! Streams, topics and topic partitions in the reference model.

use vsr::ids::{GroupId, Op, StreamId, TopicId};
use vsr::io::Durability;
use vsr::machine::metadata::{
    Answer, PARTITIONS_ALIVE_MAX, PARTITIONS_OF_TOPIC_MAX, Refusal, STREAMS_MAX,
    TOPICS_OF_STREAM_MAX, TopicPath,
};

use super::{MetadataModel, PartitionRow, StreamRow, TopicRow, require};

impl MetadataModel {
    pub(super) fn create_stream(&mut self, name: &str) -> Result<Answer, Refusal> {
        let is_taken = self.streams.iter().any(|row| row.name == name);
        require(!is_taken, Refusal::NameTaken)?;
        require(self.streams.len() < STREAMS_MAX, Refusal::StreamsFull)?;
        self.last_ids.streams += 1;
        let id = StreamId(self.last_ids.streams);
        let name = name.to_owned();
        self.streams.push(StreamRow { id, name });
        Ok(Answer::StreamCreated(id))
    }

    pub(super) fn update_stream(&mut self, id: StreamId, name: &str) -> Result<Answer, Refusal> {
        self.require_stream(id)?;
        let mut others = self.streams.iter().filter(|row| row.id != id);
        require(others.all(|row| row.name != name), Refusal::NameTaken)?;
        for row in self.streams.iter_mut().filter(|row| row.id == id) {
            row.name = name.to_owned();
        }
        Ok(Answer::Done)
    }

    pub(super) fn delete_stream(&mut self, id: StreamId) -> Result<Answer, Refusal> {
        self.require_stream(id)?;
        self.streams.retain(|row| row.id != id);
        self.drop_topics(|path| path.stream == id);
        Ok(Answer::Done)
    }

    pub(super) fn create_topic(
        &mut self,
        stream: StreamId,
        name: String,
        durability: Durability,
        partitions: u8,
        op: Op,
    ) -> Result<Answer, Refusal> {
        self.require_stream(stream)?;
        let rows = self.topics.iter().filter(|row| row.path.stream == stream);
        let names: Vec<&String> = rows.map(|row| &row.name).collect();
        require(!names.contains(&&name), Refusal::NameTaken)?;
        require(names.len() < TOPICS_OF_STREAM_MAX, Refusal::TopicsFull)?;
        self.require_partition_capacity(partitions)?;
        self.last_ids.topics += 1;
        let topic = TopicId(self.last_ids.topics);
        let path = TopicPath { stream, topic };
        self.topics.push(TopicRow {
            path,
            name,
            durability,
        });
        let partitions = self.add_partitions(path, partitions, op);
        Ok(Answer::TopicCreated { topic, partitions })
    }

    pub(super) fn update_topic(&mut self, of: TopicPath, name: &str) -> Result<Answer, Refusal> {
        self.require_topic(of)?;
        let rows = self.topics.iter();
        let mut others = rows.filter(|row| row.path.stream == of.stream && row.path != of);
        require(others.all(|row| row.name != name), Refusal::NameTaken)?;
        for row in self.topics.iter_mut().filter(|row| row.path == of) {
            row.name = name.to_owned();
        }
        Ok(Answer::Done)
    }

    pub(super) fn delete_topic(&mut self, of: TopicPath) -> Result<Answer, Refusal> {
        self.require_topic(of)?;
        self.drop_topics(|path| path == of);
        Ok(Answer::Done)
    }

    pub(super) fn create_partitions(
        &mut self,
        of: TopicPath,
        count: u8,
        op: Op,
    ) -> Result<Answer, Refusal> {
        self.require_topic(of)?;
        let wanted = self.partitions_of(of).len() + usize::from(count);
        require(wanted <= PARTITIONS_OF_TOPIC_MAX, Refusal::TopicFull)?;
        self.require_partition_capacity(count)?;
        let created = self.add_partitions(of, count, op);
        self.rebalance(of);
        Ok(Answer::PartitionsCreated(created))
    }

    pub(super) fn delete_partitions(
        &mut self,
        of: TopicPath,
        count: u8,
    ) -> Result<Answer, Refusal> {
        self.require_topic(of)?;
        let is_enough = self.partitions_of(of).len() >= usize::from(count);
        require(is_enough, Refusal::TooFewPartitions)?;
        for _ in 0..count {
            let last = self.partitions.iter().rposition(|row| row.topic == of);
            last.map(|index| self.partitions.remove(index));
        }
        self.rebalance(of);
        Ok(Answer::Done)
    }

    fn require_partition_capacity(&self, partitions: u8) -> Result<(), Refusal> {
        let wanted = self.partitions.len() + usize::from(partitions);
        require(wanted <= PARTITIONS_ALIVE_MAX, Refusal::PartitionsFull)
    }

    fn add_partitions(&mut self, of: TopicPath, count: u8, op: Op) -> Vec<GroupId> {
        let mut created = Vec::new();
        for index in 1..=count {
            let group = GroupId(op.0 * 256 + u64::from(index));
            self.partitions.push(PartitionRow { topic: of, group });
            created.push(group);
        }
        created
    }

    fn drop_topics(&mut self, is_gone: impl Fn(TopicPath) -> bool) {
        self.topics.retain(|row| !is_gone(row.path));
        self.partitions.retain(|row| !is_gone(row.topic));
        let gone = self
            .consumer_groups
            .iter()
            .filter(|row| is_gone(row.path.of));
        let gone: Vec<_> = gone.map(|row| row.path).collect();
        for path in gone {
            self.drop_consumer_group(path);
        }
    }
}
