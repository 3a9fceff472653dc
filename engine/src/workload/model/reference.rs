//! A common interface to the metadata and partition models: executes an entry and returns the expected reply.

use super::metadata::MetadataModel;
use super::partition::{self, PartitionModel};
use crate::machine::metadata::Answer;
use crate::vsr::message::Prepare;

/// A reference.
#[derive(Debug)]
pub(in crate::workload) enum Reference {
    Metadata(MetadataModel),
    Partition(PartitionModel),
}

/// The right answer to an entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::workload) enum Expected {
    Metadata(Answer),
    Partition(partition::Expected),
}

impl Reference {
    /// Executes an entry.
    pub(in crate::workload) fn apply(&mut self, prepare: &Prepare) -> Expected {
        match self {
            Self::Metadata(model) => {
                Expected::Metadata(model.apply(&prepare.header, &prepare.body))
            }
            Self::Partition(model) => Expected::Partition(model.apply(&prepare.body)),
        }
    }

    pub(in crate::workload) fn metadata(&self) -> Option<&MetadataModel> {
        match self {
            Self::Metadata(model) => Some(model),
            Self::Partition(_) => None,
        }
    }

    pub(in crate::workload) fn partition(&self) -> Option<&PartitionModel> {
        match self {
            Self::Metadata(_) => None,
            Self::Partition(model) => Some(model),
        }
    }
}

impl Expected {
    /// What is wrong with an answer, in words, or nothing.
    pub(in crate::workload) fn difference(&self, result: &[u8]) -> Option<String> {
        match self {
            Self::Partition(expected) => expected.difference(result),
            Self::Metadata(expected) => match Answer::decode(result) {
                Ok(given) if given == *expected => None,
                Ok(given) => {
                    let (given_words, words) = (given.words(), expected.words());
                    if given_words == words {
                        // The few words leave out where they differ.
                        Some(format!("{given:?}; expected {expected:?}"))
                    } else {
                        Some(format!("{given_words}; expected {words}"))
                    }
                }
                Err(_) => Some(format!("malformed {}-byte reply", result.len())),
            },
        }
    }

    /// The offset behind the messages that a client is told were sent.
    pub(in crate::workload) fn messages_sent_up_to(&self) -> Option<u64> {
        match self {
            Self::Partition(partition::Expected::Sent { first, count }) => {
                Some(first + u64::from(*count))
            }
            Self::Partition(_) | Self::Metadata(_) => None,
        }
    }
}
