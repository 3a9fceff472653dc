//! Builds requests that target a chosen outcome, using the reference model's state. Concurrent
//! requests may change the actual outcome.
//!
//! All randomness comes from the caller's PRNG. Only entities that the workload created are deleted
//! or renamed.

pub(super) mod logins;

use std::rc::Rc;

use vsr::ids::{ClientId, StreamId, TopicId, UserId};
use vsr::machine::metadata::{Command, TopicPath};

use super::action::Action;
use super::audit::accounts::Accounts;
use super::model::metadata::MetadataModel;
use super::outcome::Outcome;
use crate::prng::Rng;

mod consumer_groups;
mod partition;
mod streams;
mod users;

pub use partition::PartitionSummary;
pub(super) use partition::{CONSUMERS, build_partition_request, poll, send, to_unreplicated};

/// Percentage of requests that target an outcome other than success.
const NON_SUCCESS_PERCENT: u32 = 25;
/// Requests for a missing entity choose among this many of the highest deleted ids.
const DELETED_IDS_MAX: usize = 16;
/// Name prefix of the entities that the workload creates.
const WORKLOAD_PREFIX: &str = "wl-";

/// Picks the outcome that a request will target.
pub(super) fn pick_target_outcome(action: Action, rng: &mut Rng) -> Outcome {
    let others = action.outcomes().get(1..).unwrap_or_default();
    if !others.is_empty() && rng.below(100) < NON_SUCCESS_PERCENT {
        pick(others, rng).unwrap_or(Outcome::Success)
    } else {
        Outcome::Success
    }
}

/// Builds a request for the outcome `wanted`, or else for the first possible one, success first.
pub(super) fn build_with_fallback(
    action: Action,
    wanted: Outcome,
    mut build: impl FnMut(Outcome) -> Option<Rc<[u8]>>,
) -> Option<(Outcome, Rc<[u8]>)> {
    let others = action.outcomes().iter().copied();
    let mut targets = std::iter::once(wanted).chain(others);
    targets.find_map(|outcome| Some((outcome, build(outcome)?)))
}

/// Builds one client's metadata request from the reference model's state.
pub(super) struct RequestBuilder<'a> {
    pub(super) model: &'a MetadataModel,
    /// Set when logins are enabled. Clients then send plaintext secrets instead of hashes.
    pub(super) accounts: Option<&'a Accounts>,
    pub(super) client: ClientId,
    /// A name that no entity has.
    pub(super) unused_name: String,
    /// Fraction of new topics that are `persisted`, in ppm.
    pub(super) ack_quorum_ratio_per_million: u32,
}

impl RequestBuilder<'_> {
    /// Builds a metadata request that targets the outcome, or returns `None` if that is impossible.
    pub(super) fn build(&self, action: Action, target: Outcome, rng: &mut Rng) -> Option<Rc<[u8]>> {
        match action {
            Action::SendMessages
            | Action::Poll
            | Action::StoreOffset
            | Action::DeleteOffset
            | Action::GetOffset => None,
            Action::CreateStream => self.create_stream(target, rng),
            Action::UpdateStream => self.update_stream(target, rng),
            Action::DeleteStream => self.delete_stream(target, rng),
            Action::CreateTopic => self.create_topic(target, rng),
            Action::UpdateTopic => self.update_topic(target, rng),
            Action::DeleteTopic => self.delete_topic(target, rng),
            Action::CreatePartitions => self.create_partitions(target, rng),
            Action::DeletePartitions => self.delete_partitions(target, rng),
            Action::CreateUser => self.create_user(target, rng),
            Action::UpdateUser => self.update_user(target, rng),
            Action::ChangePassword => self.change_password(target, rng),
            Action::DeleteUser => self.delete_user(target, rng),
            Action::CreateToken => self.create_token(target, rng),
            Action::DeleteToken => self.delete_token(target, rng),
            Action::CreateConsumerGroup => self.create_consumer_group(target, rng),
            Action::DeleteConsumerGroup => self.delete_consumer_group(target, rng),
            Action::JoinConsumerGroup => self.join(target, rng),
            Action::LeaveConsumerGroup => self.leave(target, rng),
            Action::GetStream => {
                let stream = match target {
                    Outcome::StreamNotFound => self.missing_stream(rng),
                    _ => pick(&self.streams(), rng)?,
                };
                Some(Command::GetStream { stream }.encode())
            }
            Action::GetTopic => {
                let of = match target {
                    Outcome::Success => pick(&self.topics(), rng)?,
                    _ => self.missing_topic(target, rng)?,
                };
                Some(Command::GetTopic { of }.encode())
            }
            Action::GetUser => {
                let user = match target {
                    Outcome::UserNotFound => self.missing_user(rng),
                    _ => pick(&self.users(), rng)?,
                };
                Some(Command::GetUser { user }.encode())
            }
            Action::GetCatalogue => Some(Command::GetCatalogue.encode()),
        }
    }

    fn streams(&self) -> Vec<StreamId> {
        self.model.streams.iter().map(|row| row.id).collect()
    }

    fn workload_streams(&self) -> Vec<StreamId> {
        let rows = self
            .model
            .streams
            .iter()
            .filter(|row| is_created_by_workload(&row.name));
        rows.map(|row| row.id).collect()
    }

    fn topics(&self) -> Vec<TopicPath> {
        self.model.topics.iter().map(|row| row.path).collect()
    }

    fn workload_topics(&self) -> Vec<TopicPath> {
        let rows = self
            .model
            .topics
            .iter()
            .filter(|row| is_created_by_workload(&row.name));
        rows.map(|row| row.path).collect()
    }

    fn users(&self) -> Vec<UserId> {
        self.model.users.iter().map(|row| row.id).collect()
    }

    fn workload_users(&self) -> Vec<UserId> {
        let rows = self
            .model
            .users
            .iter()
            .filter(|row| is_created_by_workload(&row.name));
        rows.map(|row| row.id).collect()
    }

    fn missing_stream(&self, rng: &mut Rng) -> StreamId {
        let existing: Vec<u32> = self.model.streams.iter().map(|row| row.id.0).collect();
        StreamId(missing_id(self.model.last_ids.streams, &existing, rng))
    }

    fn missing_user(&self, rng: &mut Rng) -> UserId {
        let existing: Vec<u32> = self.model.users.iter().map(|row| row.id.0).collect();
        UserId(missing_id(self.model.last_ids.users, &existing, rng))
    }

    /// Returns a path whose stream or topic does not exist, whichever `target` requires.
    fn missing_topic(&self, target: Outcome, rng: &mut Rng) -> Option<TopicPath> {
        match target {
            Outcome::StreamNotFound => Some(TopicPath {
                stream: self.missing_stream(rng),
                topic: TopicId(rng.between(1, self.model.last_ids.topics)),
            }),
            Outcome::TopicNotFound => {
                let stream = pick(&self.streams(), rng)?;
                let rows = self.model.topics.iter();
                let existing: Vec<u32> = rows
                    .filter(|row| row.path.stream == stream)
                    .map(|row| row.path.topic.0)
                    .collect();
                let topic = TopicId(missing_id(self.model.last_ids.topics, &existing, rng));
                Some(TopicPath { stream, topic })
            }
            _ => None,
        }
    }
}

fn is_created_by_workload(name: &str) -> bool {
    name.starts_with(WORKLOAD_PREFIX)
}

/// Returns a unique name for the entity that the client's `n`th request creates.
pub(super) fn unique_name(client: ClientId, prefix: &str, n: u64) -> String {
    format!("{WORKLOAD_PREFIX}c{client}-{prefix}{n}")
}

/// Picks the id of a deleted entity, or else an id far above any allocated so far.
fn missing_id(last_id: u32, existing: &[u32], rng: &mut Rng) -> u32 {
    let deleted = (1..=last_id).rev().filter(|id| !existing.contains(id));
    let recent: Vec<u32> = deleted.take(DELETED_IDS_MAX).collect();
    pick(&recent, rng).unwrap_or(last_id + 1_000)
}

/// Picks a random item. Returns `None` without using the PRNG if there are none.
pub(super) fn pick<T: Clone>(items: &[T], rng: &mut Rng) -> Option<T> {
    let bound = u32::try_from(items.len()).ok().filter(|bound| *bound > 0)?;
    items.get(rng.below(bound) as usize).cloned()
}
