//! A common interface to the reference models of the metadata and of a topic partition.

use vsr::machine::codec;
use vsr::machine::metadata::{self, Answer};
use vsr::message::Prepare;

use super::difference;
use super::metadata::MetadataModel;
use super::partition::{self, PartitionModel};

/// The reference model of one consensus group.
#[derive(Debug)]
pub(in crate::workload) enum ReferenceModel {
    Metadata(MetadataModel),
    Partition(PartitionModel),
}

/// The expected reply to a log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::workload) enum Expected {
    Metadata(Answer),
    Partition(partition::Expected),
}

impl ReferenceModel {
    /// Executes a log entry and returns the expected reply.
    pub(in crate::workload) fn apply(&mut self, prepare: &Prepare) -> Expected {
        match self {
            Self::Metadata(model) => {
                Expected::Metadata(model.apply(&prepare.header, &prepare.body))
            }
            Self::Partition(model) => Expected::Partition(model.apply(&prepare.body)),
        }
    }

    /// Whether a body decodes to a command that has another encoding. The models share the state machines' decoders,
    /// so both would misread it alike.
    pub(in crate::workload) fn misreads(&self, body: &[u8]) -> bool {
        let encoded = match self {
            Self::Metadata(_) => metadata::Command::decode(body).map(metadata::Command::encode),
            Self::Partition(_) => codec::Command::decode(body).map(codec::Command::encode),
        };
        encoded.is_ok_and(|it| *it != *body)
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
    /// Describes how `result` differs from the expected reply, or returns `None` if it matches.
    pub(in crate::workload) fn describe_mismatch(&self, result: &[u8]) -> Option<String> {
        match self {
            Self::Partition(expected) => expected.describe_mismatch(result),
            Self::Metadata(expected) => match Answer::decode(result) {
                Ok(actual) if actual == *expected => None,
                Ok(actual) => {
                    let (actual_text, expected_text) = (actual.describe(), expected.describe());
                    if actual_text == expected_text {
                        // The short descriptions hide the difference.
                        Some(difference::of_answers(&actual, expected))
                    } else {
                        Some(format!("{actual_text}; expected {expected_text}"))
                    }
                }
                Err(_) => Some(format!("malformed {}-byte reply", result.len())),
            },
        }
    }

    /// For a reply to a send, returns the offset just past the last appended message.
    pub(in crate::workload) fn sent_end_offset(&self) -> Option<u64> {
        match self {
            Self::Partition(partition::Expected::Sent { first, count }) => {
                Some(first + u64::from(*count))
            }
            Self::Partition(_) | Self::Metadata(_) => None,
        }
    }
}
