//! Consumer groups in the reference model.

use vsr::collections::sort_by;
use vsr::ids::{ClientId, ConsumerGroupId};
use vsr::machine::metadata::{
    Answer, CONSUMER_GROUPS_OF_TOPIC_MAX, ConsumerGroupPath, MEMBERS_MAX, Refusal, TopicPath,
};

use super::{ConsumerGroupRow, MetadataModel, require};

impl MetadataModel {
    pub(super) fn create_consumer_group(
        &mut self,
        of: TopicPath,
        name: &str,
    ) -> Result<Answer, Refusal> {
        self.require_topic(of)?;
        let rows = self.consumer_groups.iter().filter(|row| row.path.of == of);
        let names: Vec<&str> = rows.map(|row| row.name.as_str()).collect();
        require(!names.contains(&name), Refusal::NameTaken)?;
        let has_capacity = names.len() < CONSUMER_GROUPS_OF_TOPIC_MAX;
        require(has_capacity, Refusal::ConsumerGroupsFull)?;
        self.last_ids.consumer_groups += 1;
        let consumer_group = ConsumerGroupId(self.last_ids.consumer_groups);
        self.consumer_groups.push(ConsumerGroupRow {
            path: ConsumerGroupPath { of, consumer_group },
            name: name.to_owned(),
            generation: 0,
        });
        Ok(Answer::ConsumerGroupCreated(consumer_group))
    }

    pub(super) fn delete_consumer_group(
        &mut self,
        path: ConsumerGroupPath,
    ) -> Result<Answer, Refusal> {
        self.require_consumer_group(path)?;
        self.drop_consumer_group(path);
        Ok(Answer::Done)
    }

    pub(super) fn join(
        &mut self,
        path: ConsumerGroupPath,
        client: ClientId,
    ) -> Result<Answer, Refusal> {
        self.require_consumer_group(path)?;
        let members = self.members_of(path.consumer_group);
        require(!members.contains(&client), Refusal::AlreadyMember)?;
        require(members.len() < MEMBERS_MAX, Refusal::MembersFull)?;
        self.members.push((path.consumer_group, client));
        let generation = self.next_generation(path);
        let assignments = self.assignments(path);
        let own = assignments
            .into_iter()
            .find(|(member, _)| *member == client);
        Ok(Answer::Joined {
            generation,
            partitions: own.map_or(0, |(_, mask)| mask),
        })
    }

    pub(super) fn leave(
        &mut self,
        path: ConsumerGroupPath,
        client: ClientId,
    ) -> Result<Answer, Refusal> {
        self.require_consumer_group(path)?;
        let membership = (path.consumer_group, client);
        require(self.members.contains(&membership), Refusal::NotAMember)?;
        self.members.retain(|row| *row != membership);
        let generation = self.next_generation(path);
        Ok(Answer::Left { generation })
    }

    fn require_consumer_group(&self, path: ConsumerGroupPath) -> Result<(), Refusal> {
        self.require_topic(path.of)?;
        let exists = self.consumer_groups.iter().any(|row| row.path == path);
        require(exists, Refusal::ConsumerGroupNotFound)
    }

    /// Returns the group's members, sorted by client id.
    pub(in crate::workload) fn members_of(&self, group: ConsumerGroupId) -> Vec<ClientId> {
        let rows = self.members.iter().filter(|(of, _)| *of == group);
        let mut members: Vec<ClientId> = rows.map(|(_, client)| *client).collect();
        sort_by(&mut members, Ord::cmp);
        members
    }

    /// Returns each member with a bitmask of its partitions, which are assigned round-robin.
    pub(super) fn assignments(&self, path: ConsumerGroupPath) -> Vec<(ClientId, u8)> {
        let partitions = self.partitions_of(path.of).len();
        let members = self.members_of(path.consumer_group);
        let mut assignments = Vec::new();
        for (index, member) in members.iter().enumerate() {
            let mut mask = 0;
            for partition in 0..partitions {
                if partition % members.len() == index {
                    mask += 1_u8 << partition;
                }
            }
            assignments.push((*member, mask));
        }
        assignments
    }

    /// Starts a new generation in the topic's consumer groups after its partition count changes.
    pub(super) fn rebalance(&mut self, of: TopicPath) {
        for row in &mut self.consumer_groups {
            if row.path.of == of {
                row.generation += 1;
            }
        }
    }

    fn next_generation(&mut self, path: ConsumerGroupPath) -> u32 {
        let row = self.consumer_groups.iter_mut().find(|row| row.path == path);
        row.map_or(0, |row| {
            row.generation += 1;
            row.generation
        })
    }

    pub(super) fn drop_consumer_group(&mut self, path: ConsumerGroupPath) {
        self.consumer_groups.retain(|row| row.path != path);
        self.members.retain(|(of, _)| *of != path.consumer_group);
    }
}
