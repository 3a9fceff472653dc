//! Generates stream, topic and partition requests. The workload renames and deletes only its own.

use std::rc::Rc;

use vsr::ids::StreamId;
use vsr::io::Durability;
use vsr::machine::metadata::{
    Command, PARTITIONS_ALIVE_MAX, PARTITIONS_AT_ONCE_MAX, PARTITIONS_OF_TOPIC_MAX, STREAMS_MAX,
    TOPICS_OF_STREAM_MAX, TopicPath,
};

use super::{RequestBuilder, pick};
use crate::prng::Rng;
use crate::workload::outcome::Outcome;

/// Maximum initial partitions of a generated topic. Small, because each is a consensus group.
const INITIAL_PARTITIONS_MAX: usize = 3;

impl RequestBuilder<'_> {
    pub(super) fn create_stream(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let is_full = self.model.streams.len() >= STREAMS_MAX;
        let name = match target {
            Outcome::Success if !is_full => self.unused_name.as_str(),
            Outcome::StreamsFull if is_full => self.unused_name.as_str(),
            Outcome::NameTaken => pick(&self.stream_names(None), rng)?,
            _ => return None,
        };
        Some(Command::CreateStream { name }.encode())
    }

    pub(super) fn update_stream(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let stream = match target {
            Outcome::StreamNotFound => self.missing_stream(rng),
            _ => pick(&self.workload_streams(), rng)?,
        };
        let name = match target {
            Outcome::NameTaken => pick(&self.stream_names(Some(stream)), rng)?,
            _ => self.unused_name.as_str(),
        };
        Some(Command::UpdateStream { stream, name }.encode())
    }

    pub(super) fn delete_stream(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let stream = match target {
            Outcome::StreamNotFound => self.missing_stream(rng),
            _ => pick(&self.workload_streams(), rng)?,
        };
        Some(Command::DeleteStream { stream }.encode())
    }

    pub(super) fn create_topic(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let fits = |stream: &StreamId| {
            let count = self.topics_of(*stream).len();
            match target {
                Outcome::Success | Outcome::PartitionsFull => count < TOPICS_OF_STREAM_MAX,
                Outcome::TopicsFull => count >= TOPICS_OF_STREAM_MAX,
                Outcome::NameTaken => count > 0,
                _ => true,
            }
        };
        let candidates: Vec<StreamId> = self.streams().into_iter().filter(fits).collect();
        let stream = match target {
            Outcome::StreamNotFound => self.missing_stream(rng),
            _ => pick(&candidates, rng)?,
        };
        let name = match target {
            Outcome::NameTaken => pick(&self.topic_names(stream, None), rng)?,
            _ => self.unused_name.as_str(),
        };
        let partitions = match target {
            Outcome::PartitionsFull => self.excessive_partition_count()?,
            _ => random_count(
                self.partition_capacity().min(INITIAL_PARTITIONS_MAX),
                0,
                rng,
            ),
        };
        let durability = self.random_durability(rng);
        let command = Command::CreateTopic {
            stream,
            name,
            durability,
            partitions,
        };
        Some(command.encode())
    }

    pub(super) fn update_topic(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let has_sibling = |of: TopicPath| self.topics_of(of.stream).len() > 1;
        let (of, name) = match target {
            Outcome::NameTaken => {
                let of = self.pick_workload_topic_where(has_sibling, rng)?;
                (of, pick(&self.topic_names(of.stream, Some(of)), rng)?)
            }
            _ => (self.pick_topic_for(target, rng)?, self.unused_name.as_str()),
        };
        Some(Command::UpdateTopic { of, name }.encode())
    }

    pub(super) fn delete_topic(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let of = self.pick_topic_for(target, rng)?;
        Some(Command::DeleteTopic { of }.encode())
    }

    pub(super) fn create_partitions(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let at_once = usize::from(PARTITIONS_AT_ONCE_MAX);
        let capacity_of =
            |of: TopicPath| PARTITIONS_OF_TOPIC_MAX - self.model.partitions_of(of).len();
        let (of, count) = match target {
            Outcome::Success => {
                let of = self.pick_workload_topic_where(|of| capacity_of(of) > 0, rng)?;
                let max = at_once.min(capacity_of(of)).min(self.partition_capacity());
                (of, random_count(max, 1, rng))
            }
            Outcome::TopicFull => {
                let of = self.pick_workload_topic_where(|of| capacity_of(of) < at_once, rng)?;
                (of, PARTITIONS_AT_ONCE_MAX)
            }
            Outcome::PartitionsFull => {
                let of = self.pick_workload_topic_where(|of| capacity_of(of) >= at_once, rng)?;
                (of, self.excessive_partition_count()?)
            }
            _ => (self.missing_topic(target, rng)?, 1),
        };
        (count > 0).then(|| Command::CreatePartitions { of, count }.encode())
    }

    pub(super) fn delete_partitions(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let at_once = usize::from(PARTITIONS_AT_ONCE_MAX);
        let count_of = |of: TopicPath| self.model.partitions_of(of).len();
        let (of, count) = match target {
            Outcome::Success => {
                let of = self.pick_workload_topic_where(|of| count_of(of) > 0, rng)?;
                (of, random_count(at_once.min(count_of(of)), 1, rng))
            }
            Outcome::TooFewPartitions => {
                let of = self.pick_workload_topic_where(|of| count_of(of) < at_once, rng)?;
                (of, u8::try_from(count_of(of) + 1).ok()?)
            }
            _ => (self.missing_topic(target, rng)?, 1),
        };
        Some(Command::DeletePartitions { of, count }.encode())
    }

    /// Picks a missing topic or one that the workload created, whichever `target` requires.
    fn pick_topic_for(&self, target: Outcome, rng: &mut Rng) -> Option<TopicPath> {
        match target {
            Outcome::StreamNotFound | Outcome::TopicNotFound => self.missing_topic(target, rng),
            _ => pick(&self.workload_topics(), rng),
        }
    }

    fn pick_workload_topic_where(
        &self,
        fits: impl Fn(TopicPath) -> bool,
        rng: &mut Rng,
    ) -> Option<TopicPath> {
        let topics = self.workload_topics().into_iter();
        let candidates: Vec<TopicPath> = topics.filter(|of| fits(*of)).collect();
        pick(&candidates, rng)
    }

    fn topics_of(&self, stream: StreamId) -> Vec<TopicPath> {
        let topics = self.topics().into_iter();
        topics.filter(|of| of.stream == stream).collect()
    }

    fn stream_names(&self, except: Option<StreamId>) -> Vec<&str> {
        let rows = self.model.streams.iter();
        rows.filter(|row| Some(row.id) != except)
            .map(|row| row.name.as_str())
            .collect()
    }

    fn topic_names(&self, stream: StreamId, except: Option<TopicPath>) -> Vec<&str> {
        let rows = self.model.topics.iter();
        rows.filter(|row| row.path.stream == stream && Some(row.path) != except)
            .map(|row| row.name.as_str())
            .collect()
    }

    /// The number of partitions that can still be created before the cluster-wide limit.
    fn partition_capacity(&self) -> usize {
        PARTITIONS_ALIVE_MAX.saturating_sub(self.model.partitions.len())
    }

    /// Returns a partition count over the cluster-wide limit, if one command can request that many.
    fn excessive_partition_count(&self) -> Option<u8> {
        (self.partition_capacity() < usize::from(PARTITIONS_AT_ONCE_MAX))
            .then_some(PARTITIONS_AT_ONCE_MAX)
    }

    fn random_durability(&self, rng: &mut Rng) -> Durability {
        let is_persisted = match self.ack_quorum_ratio_per_million {
            0 => false,
            1_000_000.. => true,
            ratio => rng.chance(ratio),
        };
        if is_persisted {
            Durability::Persisted
        } else {
            Durability::Replicated
        }
    }
}

/// Picks a count in `min..=max`. Returns `max` without using the PRNG if `max <= min`.
fn random_count(max: usize, min: u32, rng: &mut Rng) -> u8 {
    let max = u32::try_from(max).unwrap_or(0);
    let drawn = if max > min {
        rng.between(min, max)
    } else {
        max
    };
    u8::try_from(drawn).unwrap_or(0)
}
