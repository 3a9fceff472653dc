//! Generates consumer group requests. Only groups that the workload created are deleted.

use std::rc::Rc;

use vsr::ids::ConsumerGroupId;
use vsr::machine::metadata::{
    CONSUMER_GROUPS_OF_TOPIC_MAX, Command, ConsumerGroupPath, MEMBERS_MAX, TopicPath,
};

use super::{RequestBuilder, is_created_by_workload, pick};
use crate::prng::Rng;
use crate::workload::outcome::Outcome;

impl RequestBuilder<'_> {
    pub(super) fn create_consumer_group(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let fits = |of: &TopicPath| {
            let count = self.consumer_group_names(*of).len();
            match target {
                Outcome::Success => count < CONSUMER_GROUPS_OF_TOPIC_MAX,
                Outcome::ConsumerGroupsFull => count >= CONSUMER_GROUPS_OF_TOPIC_MAX,
                _ => count > 0,
            }
        };
        let candidates: Vec<TopicPath> = self.topics().into_iter().filter(fits).collect();
        let of = match target {
            Outcome::StreamNotFound | Outcome::TopicNotFound => self.missing_topic(target, rng)?,
            _ => pick(&candidates, rng)?,
        };
        let name = match target {
            Outcome::NameTaken => pick(&self.consumer_group_names(of), rng)?,
            _ => self.unused_name.as_str(),
        };
        Some(Command::CreateConsumerGroup { of, name }.encode())
    }

    pub(super) fn delete_consumer_group(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let own = self
            .model
            .consumer_groups
            .iter()
            .filter(|row| is_created_by_workload(&row.name));
        let own: Vec<ConsumerGroupPath> = own.map(|row| row.path).collect();
        let path = match target {
            Outcome::Success => pick(&own, rng)?,
            _ => self.missing_consumer_group(target, rng)?,
        };
        Some(Command::DeleteConsumerGroup { path }.encode())
    }

    pub(super) fn join(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let has_capacity = |members, is_member: bool| !is_member && members < MEMBERS_MAX;
        let is_full = |members, is_member: bool| !is_member && members >= MEMBERS_MAX;
        let path = match target {
            Outcome::Success => {
                self.pick_fullest_or_random(self.consumer_groups_where(has_capacity), rng)?
            }
            Outcome::AlreadyMember => {
                pick(&self.consumer_groups_where(|_, is_member| is_member), rng)?
            }
            Outcome::MembersFull => pick(&self.consumer_groups_where(is_full), rng)?,
            _ => self.missing_consumer_group(target, rng)?,
        };
        Some(Command::JoinConsumerGroup { path }.encode())
    }

    /// Picks the fullest group half of the time, so that the member limit is sometimes reached.
    fn pick_fullest_or_random(
        &self,
        groups: Vec<ConsumerGroupPath>,
        rng: &mut Rng,
    ) -> Option<ConsumerGroupPath> {
        if rng.below(2) == 0 {
            return pick(&groups, rng);
        }
        let members = |path: &ConsumerGroupPath| self.model.members_of(path.consumer_group).len();
        groups.into_iter().max_by_key(members)
    }

    pub(super) fn leave(&self, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        let path = match target {
            Outcome::Success => pick(&self.consumer_groups_where(|_, is_member| is_member), rng)?,
            Outcome::NotAMember => {
                pick(&self.consumer_groups_where(|_, is_member| !is_member), rng)?
            }
            _ => self.missing_consumer_group(target, rng)?,
        };
        Some(Command::LeaveConsumerGroup { path }.encode())
    }

    /// Returns the consumer groups that satisfy `fits(member_count, is_this_client_a_member)`.
    fn consumer_groups_where(&self, fits: impl Fn(usize, bool) -> bool) -> Vec<ConsumerGroupPath> {
        let rows = self.model.consumer_groups.iter().filter(|row| {
            let members = self.model.members_of(row.path.consumer_group);
            fits(members.len(), members.contains(&self.client))
        });
        rows.map(|row| row.path).collect()
    }

    fn missing_consumer_group(&self, target: Outcome, rng: &mut Rng) -> Option<ConsumerGroupPath> {
        let rows = &self.model.consumer_groups;
        let of = match target {
            Outcome::ConsumerGroupNotFound => pick(&self.topics(), rng)?,
            _ => self.missing_topic(target, rng)?,
        };
        let existing: Vec<u32> = rows
            .iter()
            .filter(|row| row.path.of == of)
            .map(|row| row.path.consumer_group.0)
            .collect();
        let last_id = self.model.last_ids.consumer_groups;
        let consumer_group = ConsumerGroupId(super::missing_id(last_id, &existing, rng));
        Some(ConsumerGroupPath { of, consumer_group })
    }

    fn consumer_group_names(&self, of: TopicPath) -> Vec<&str> {
        let rows = self.model.consumer_groups.iter();
        rows.filter(|row| row.path.of == of)
            .map(|row| row.name.as_str())
            .collect()
    }
}
