//! The reference model of a topic partition. It shares only wire formats with the real one.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::digest::checksum_bytes;
use vsr::ids::Checksum;
use vsr::machine::Retention;
use vsr::machine::codec::{Answer, Command, PINNED_MAX, Payloads, Refusal};

use crate::scenario::excerpt_for_error;
use crate::workload::ops::{CONSUMERS, PartitionSummary};

/// Tracks the checksums of a topic partition's latest messages, and its consumer offsets.
#[derive(Clone, Debug)]
pub(in crate::workload) struct PartitionModel {
    /// Number of messages that clients can still read.
    retention: u64,
    /// The number of messages beyond which writes are refused, if they ever are.
    limit: Option<u32>,
    /// The last `2 * retention` messages, since a lagging replica may still hold older ones.
    messages: VecDeque<(u64, Checksum)>,
    next_offset: u64,
    offsets: Vec<(u8, u64)>,
    pinned: Vec<Checksum>,
}

/// The expected reply to a topic partition command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::workload) enum Expected {
    Refused(Refusal),
    Sent {
        first: u64,
        count: u32,
    },
    Stored,
    Deleted,
    /// Stores the checksums, because retention may drop the messages before the reply arrives.
    Messages {
        first: u64,
        checksums: Rc<[Checksum]>,
    },
    Offset(Option<u64>),
}

impl PartitionModel {
    pub(in crate::workload) fn new(retention: Retention) -> Self {
        let limit = retention.refuses_when_full.then_some(retention.messages);
        Self {
            retention: u64::from(limit.map_or(retention.messages, |_| u32::MAX)),
            limit,
            messages: VecDeque::new(),
            next_offset: 0,
            offsets: Vec::new(),
            pinned: Vec::new(),
        }
    }

    /// Executes a request body and returns the expected reply.
    pub(in crate::workload) fn apply(&mut self, body: &[u8]) -> Expected {
        let Ok(command) = Command::decode(body) else {
            return Expected::Refused(Refusal::Undecodable);
        };
        match command {
            Command::SendMessages { payloads } => {
                let first = self.next_offset;
                if let (Some(retention), None) = (self.limit, payloads.pinned())
                    && first + u64::from(payloads.count()) > u64::from(retention)
                {
                    return Expected::Refused(Refusal::Full { retention });
                }
                payloads.iter().for_each(|payload| self.add(payload));
                self.pinned.extend(payloads.pinned().map(checksum_bytes));
                Expected::Sent {
                    first,
                    count: payloads.count(),
                }
            }
            Command::StoreOffset { consumer, offset } => {
                let next = self.next_offset;
                if offset >= next {
                    return Expected::Refused(Refusal::OutOfRange { next });
                }
                self.offsets.retain(|(of, _)| *of != consumer);
                self.offsets.push((consumer, offset));
                Expected::Stored
            }
            Command::DeleteOffset { consumer } => {
                let Some(index) = self.offsets.iter().position(|(of, _)| *of == consumer) else {
                    return Expected::Refused(Refusal::UnknownConsumer);
                };
                self.offsets.remove(index);
                Expected::Deleted
            }
            Command::Poll { from, count } => {
                let first = from.max(self.oldest_retained());
                let read = (0..u64::from(count)).map_while(|n| self.message(first.checked_add(n)?));
                Expected::Messages {
                    first,
                    checksums: read.collect(),
                }
            }
            Command::PollPinned => Expected::Messages {
                first: 0,
                checksums: self.pinned[self.pinned.len().saturating_sub(PINNED_MAX)..].into(),
            },
            Command::GetOffset { consumer } => Expected::Offset(self.offset(consumer)),
            Command::NoteOffset { .. } | Command::GetNotedOffset { .. } => {
                Expected::Refused(Refusal::Undecodable)
            }
        }
    }

    fn add(&mut self, payload: &[u8]) {
        let message = (self.next_offset, checksum_bytes(payload));
        self.messages.push_back(message);
        self.next_offset += 1;
        if self.messages.len() as u64 > 2 * self.retention {
            self.messages.pop_front();
        }
    }

    pub(in crate::workload) fn next_offset(&self) -> u64 {
        self.next_offset
    }

    /// Returns the oldest retained offset of a partition whose messages end at `next_offset`.
    pub(in crate::workload) fn oldest_retained_at(&self, next_offset: u64) -> u64 {
        next_offset - next_offset.min(self.retention)
    }

    fn oldest_retained(&self) -> u64 {
        self.oldest_retained_at(self.next_offset)
    }

    pub(in crate::workload) fn has_zero_retention(&self) -> bool {
        self.retention == 0
    }

    /// Whether the model has already discarded the message at `offset`.
    pub(in crate::workload) fn has_discarded(&self, offset: u64) -> bool {
        let oldest = self
            .messages
            .front()
            .map_or(self.next_offset, |(at, _)| *at);
        offset < oldest
    }

    /// Returns the checksum of the message at `offset`.
    pub(in crate::workload) fn message(&self, offset: u64) -> Option<Checksum> {
        let (oldest, _) = self.messages.front()?;
        let index = usize::try_from(offset.checked_sub(*oldest)?).ok()?;
        self.messages.get(index).map(|(_, checksum)| *checksum)
    }

    /// Returns the offset range and consumers that the request generator picks from.
    pub(in crate::workload) fn summary(&self) -> PartitionSummary {
        let with_offset = (0..CONSUMERS).filter(|&consumer| self.offset(consumer).is_some());
        PartitionSummary {
            first_offset: self.oldest_retained(),
            next_offset: self.next_offset,
            consumers: with_offset.fold(0, |bits, consumer| bits | 1 << consumer),
        }
    }

    pub(in crate::workload) fn offset(&self, consumer: u8) -> Option<u64> {
        let stored = self.offsets.iter().find(|(of, _)| *of == consumer);
        stored.map(|(_, offset)| *offset)
    }
}

impl Expected {
    /// Describes how `result` differs from the expected reply, or returns `None` if it matches.
    pub(in crate::workload) fn describe_mismatch(&self, result: &[u8]) -> Option<String> {
        let Ok(answer) = Answer::decode(result) else {
            return Some(format!("malformed {}-byte reply", result.len()));
        };
        let actual = match answer {
            Answer::Refused(refusal) => Self::Refused(refusal),
            Answer::Sent { first, count } => Self::Sent { first, count },
            Answer::Stored => Self::Stored,
            Answer::Deleted => Self::Deleted,
            Answer::Messages { first, payloads } => {
                if let Some(wrong) = self.find_wrong_message(first, payloads) {
                    return Some(wrong);
                }
                Self::Messages {
                    first,
                    checksums: payloads.iter().map(checksum_bytes).collect(),
                }
            }
            Answer::Offset(offset) => Self::Offset(offset),
            Answer::Noted { .. } => {
                return Some("an in-memory offset, which is not in the log".to_owned());
            }
        };
        (actual != *self).then(|| format!("{}; expected {}", actual.describe(), self.describe()))
    }

    fn find_wrong_message(&self, given_first: u64, payloads: Payloads<'_>) -> Option<String> {
        let Self::Messages { first, checksums } = self else {
            return None;
        };
        if given_first != *first {
            return None;
        }
        let actual = payloads.iter().zip(checksums.iter());
        for ((payload, checksum), offset) in actual.zip(*first..) {
            if *checksum != checksum_bytes(payload) {
                let text = excerpt_for_error(&String::from_utf8_lossy(payload));
                return Some(format!(
                    "a message that was not written at offset {offset}: {text:?}"
                ));
            }
        }
        None
    }

    fn describe(&self) -> String {
        match self {
            Self::Refused(Refusal::Undecodable) => "a malformed-command error".to_owned(),
            Self::Refused(Refusal::OutOfRange { next }) => {
                format!("an out-of-range error (next offset {next})")
            }
            Self::Refused(Refusal::UnknownConsumer) => "an unknown-consumer error".to_owned(),
            Self::Refused(Refusal::Full { retention }) => {
                format!("a full-partition error (limit {retention})")
            }
            Self::Sent { first, count } => format!("{count} sent at offset {first}"),
            Self::Stored => "stored".to_owned(),
            Self::Deleted => "deleted".to_owned(),
            Self::Messages { first, checksums } => {
                format!("{} read at offset {first}", checksums.len())
            }
            Self::Offset(Some(offset)) => format!("offset {offset}"),
            Self::Offset(None) => "no offset".to_owned(),
        }
    }
}
