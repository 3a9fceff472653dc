//! The possible outcomes of each kind of request, and counts of which ones a run has covered.

use serde::Serialize;
use vsr::machine::codec::{
    Answer as PartitionAnswer, Command as PartitionCommand, Refusal as PartitionRefusal,
};
use vsr::machine::metadata::{Answer as MetadataAnswer, Refusal as MetadataRefusal};

use super::action::Action;

/// The actual or targeted outcome of a request. Add variants only at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub enum Outcome {
    Success = 0,
    /// An empty result: a poll past the last message, or a consumer without a stored offset.
    Nothing = 1,
    /// A poll below the retention window, which returned the oldest retained messages instead.
    Trimmed = 2,
    /// No message has this offset yet.
    OutOfRange = 3,
    UnknownConsumer = 4,
    StreamNotFound = 5,
    TopicNotFound = 6,
    UserNotFound = 7,
    TokenNotFound = 8,
    ConsumerGroupNotFound = 9,
    NameTaken = 10,
    /// A token with this hash already exists.
    TokenTaken = 11,
    StreamsFull = 12,
    /// The stream has reached its topic limit.
    TopicsFull = 13,
    /// The request would exceed the per-topic partition limit.
    TopicFull = 14,
    /// The request would exceed the cluster-wide limit on topic partitions.
    PartitionsFull = 15,
    UsersFull = 16,
    TokensFull = 17,
    /// The topic has reached its consumer group limit.
    ConsumerGroupsFull = 18,
    MembersFull = 19,
    /// The topic has fewer partitions than the request would delete.
    TooFewPartitions = 20,
    WrongPassword = 21,
    /// The root user cannot be updated or deleted.
    RootProtected = 22,
    /// The new token's expiry time has already passed.
    Expired = 23,
    AlreadyMember = 24,
    NotAMember = 25,
    Undecodable = 26,
    /// A write to a full topic partition. No request aims for this, so [`Action::outcomes`] omits it.
    RetentionFull = 27,
}

impl Outcome {
    pub(crate) const COUNT: usize = Self::RetentionFull as usize + 1;

    #[must_use]
    pub(crate) const fn index(self) -> usize {
        self as usize
    }

    /// Classifies a request body and its reply. Returns `None` if either is malformed.
    #[must_use]
    pub(crate) fn classify(body: &[u8], result: &[u8]) -> Option<(Action, Self)> {
        let action = Action::from_body(body)?;
        let outcome = if action.targets_partition() {
            Self::from_partition_reply(body, &PartitionAnswer::decode(result).ok()?)
        } else {
            Self::from_metadata_reply(&MetadataAnswer::decode(result).ok()?)
        };
        Some((action, outcome))
    }

    fn from_partition_reply(body: &[u8], answer: &PartitionAnswer<'_>) -> Self {
        match answer {
            PartitionAnswer::Refused(PartitionRefusal::Undecodable) => Self::Undecodable,
            PartitionAnswer::Refused(PartitionRefusal::OutOfRange { .. }) => Self::OutOfRange,
            PartitionAnswer::Refused(PartitionRefusal::UnknownConsumer) => Self::UnknownConsumer,
            PartitionAnswer::Refused(PartitionRefusal::Full { .. }) => Self::RetentionFull,
            PartitionAnswer::Messages { payloads, .. } if payloads.count() == 0 => Self::Nothing,
            PartitionAnswer::Messages { first, .. } => match PartitionCommand::decode(body) {
                Ok(PartitionCommand::Poll { from, .. }) if from < *first => Self::Trimmed,
                _ => Self::Success,
            },
            PartitionAnswer::Offset(None) | PartitionAnswer::Noted { offset: None, .. } => {
                Self::Nothing
            }
            PartitionAnswer::Offset(Some(_))
            | PartitionAnswer::Noted { .. }
            | PartitionAnswer::Sent { .. }
            | PartitionAnswer::Stored
            | PartitionAnswer::Deleted => Self::Success,
        }
    }

    fn from_metadata_reply(answer: &MetadataAnswer) -> Self {
        let MetadataAnswer::Refused(refusal) = answer else {
            return Self::Success;
        };
        match refusal {
            MetadataRefusal::Undecodable => Self::Undecodable,
            MetadataRefusal::StreamNotFound => Self::StreamNotFound,
            MetadataRefusal::TopicNotFound => Self::TopicNotFound,
            MetadataRefusal::UserNotFound => Self::UserNotFound,
            MetadataRefusal::TokenNotFound => Self::TokenNotFound,
            MetadataRefusal::ConsumerGroupNotFound => Self::ConsumerGroupNotFound,
            MetadataRefusal::NameTaken => Self::NameTaken,
            MetadataRefusal::TokenTaken => Self::TokenTaken,
            MetadataRefusal::StreamsFull => Self::StreamsFull,
            MetadataRefusal::TopicsFull => Self::TopicsFull,
            MetadataRefusal::TopicFull => Self::TopicFull,
            MetadataRefusal::PartitionsFull => Self::PartitionsFull,
            MetadataRefusal::UsersFull => Self::UsersFull,
            MetadataRefusal::TokensFull => Self::TokensFull,
            MetadataRefusal::ConsumerGroupsFull => Self::ConsumerGroupsFull,
            MetadataRefusal::MembersFull => Self::MembersFull,
            MetadataRefusal::TooFewPartitions => Self::TooFewPartitions,
            MetadataRefusal::WrongPassword => Self::WrongPassword,
            MetadataRefusal::RootProtected => Self::RootProtected,
            MetadataRefusal::Expired => Self::Expired,
            MetadataRefusal::AlreadyMember => Self::AlreadyMember,
            MetadataRefusal::NotAMember => Self::NotAMember,
        }
    }
}

impl Action {
    /// Returns the possible outcomes, success first. Append only: the generator picks by index.
    #[must_use]
    pub const fn outcomes(self) -> &'static [Outcome] {
        use Outcome as O;
        match self {
            Self::SendMessages | Self::GetCatalogue => &[O::Success],
            Self::Poll => &[O::Success, O::Nothing, O::Trimmed],
            Self::StoreOffset => &[O::Success, O::OutOfRange],
            Self::DeleteOffset => &[O::Success, O::UnknownConsumer],
            Self::GetOffset => &[O::Success, O::Nothing],
            Self::CreateStream => &[O::Success, O::NameTaken, O::StreamsFull],
            Self::UpdateStream => &[O::Success, O::StreamNotFound, O::NameTaken],
            Self::DeleteStream | Self::GetStream => &[O::Success, O::StreamNotFound],
            Self::CreateTopic => &[
                O::Success,
                O::StreamNotFound,
                O::NameTaken,
                O::TopicsFull,
                O::PartitionsFull,
            ],
            Self::UpdateTopic => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::NameTaken,
            ],
            Self::DeleteTopic | Self::GetTopic => {
                &[O::Success, O::StreamNotFound, O::TopicNotFound]
            }
            Self::CreatePartitions => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::TopicFull,
                O::PartitionsFull,
            ],
            Self::DeletePartitions => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::TooFewPartitions,
            ],
            Self::CreateUser => &[O::Success, O::NameTaken, O::UsersFull],
            Self::UpdateUser => &[O::Success, O::UserNotFound, O::RootProtected, O::NameTaken],
            Self::ChangePassword => &[O::Success, O::UserNotFound, O::WrongPassword],
            Self::DeleteUser => &[O::Success, O::UserNotFound, O::RootProtected],
            Self::CreateToken => &[
                O::Success,
                O::UserNotFound,
                O::NameTaken,
                O::TokenTaken,
                O::Expired,
                O::TokensFull,
            ],
            Self::DeleteToken => &[O::Success, O::UserNotFound, O::TokenNotFound],
            Self::CreateConsumerGroup => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::NameTaken,
                O::ConsumerGroupsFull,
            ],
            Self::DeleteConsumerGroup => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::ConsumerGroupNotFound,
            ],
            Self::JoinConsumerGroup => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::ConsumerGroupNotFound,
                O::AlreadyMember,
                O::MembersFull,
            ],
            Self::LeaveConsumerGroup => &[
                O::Success,
                O::StreamNotFound,
                O::TopicNotFound,
                O::ConsumerGroupNotFound,
                O::NotAMember,
            ],
            Self::GetUser => &[O::Success, O::UserNotFound],
        }
    }
}

/// Pins the outcome lists with a checksum: reordering one would change every seed's workload.
const _: () = {
    let (mut sum, mut action) = (0_u64, 0);
    while action < Action::COUNT {
        let outcomes = Action::ALL[action].outcomes();
        let mut index = 0;
        while index < outcomes.len() {
            sum = sum
                .wrapping_mul(131)
                .wrapping_add(outcomes[index].index() as u64 + 1);
            index += 1;
        }
        sum = sum.wrapping_mul(131);
        action += 1;
    }
    assert!(
        sum == 0x6aaa_baa8_a913_cc13,
        "append to a list, and then renew this sum"
    );
};

/// Counts how often each action had each outcome, to show what a run exercised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Coverage {
    counts: [[u64; Outcome::COUNT]; Action::COUNT],
}

impl Default for Coverage {
    fn default() -> Self {
        Self {
            counts: [[0; Outcome::COUNT]; Action::COUNT],
        }
    }
}

impl Coverage {
    pub(crate) fn record(&mut self, action: Action, outcome: Outcome) {
        self.counts[action.index()][outcome.index()] += 1;
    }

    #[must_use]
    pub fn get(&self, action: Action, outcome: Outcome) -> u64 {
        self.counts[action.index()][outcome.index()]
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn total(&self) -> u64 {
        self.counts.iter().flatten().sum()
    }

    pub(crate) fn add(&mut self, other: &Self) {
        for (ours, theirs) in self.counts.iter_mut().zip(&other.counts) {
            for (count, more) in ours.iter_mut().zip(theirs) {
                *count += more;
            }
        }
    }

    /// Iterates over the possible (action, outcome) pairs that never occurred.
    #[cfg(test)]
    pub(crate) fn missing(&self) -> impl Iterator<Item = (Action, Outcome)> {
        let pairs = Action::ALL.into_iter().flat_map(|action| {
            let outcomes = action.outcomes().iter();
            outcomes.map(move |outcome| (action, *outcome))
        });
        pairs.filter(|(action, outcome)| self.get(*action, *outcome) == 0)
    }
}
