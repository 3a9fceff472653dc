//! The sequential model of a topic partition, with undo, for the linearizability checker. It is
//! separate from the auditor's model so that one bug cannot affect both.

use vsr::collections::VecMap;
use vsr::digest::{checksum_bytes, mix};
use vsr::ids::Checksum;
use vsr::machine::Retention;
use vsr::machine::codec::{Answer, Command, PINNED_MAX, Payloads, Refusal};

use crate::oracle::{Operation, Sequential};

/// Tracks the checksums of all messages, and the consumer offsets.
#[derive(Debug)]
pub(in crate::workload) struct PartitionModel {
    retention: Retention,
    messages: Vec<Checksum>,
    /// `digests[i]` is the running hash of `messages[..=i]`.
    digests: Vec<u64>,
    /// Indices of the pinned messages, which are exempt from retention.
    pinned: Vec<usize>,
    offsets: VecMap<u8, u64>,
}

/// The information needed to undo one operation when the search backtracks.
#[derive(Debug)]
pub(in crate::workload) enum Undo {
    Nothing,
    Sent { count: usize },
    Offset { consumer: u8, before: Option<u64> },
}

impl PartitionModel {
    pub(in crate::workload) fn new(retention: Retention) -> Self {
        Self {
            retention,
            messages: Vec::new(),
            digests: Vec::new(),
            pinned: Vec::new(),
            offsets: VecMap::new(),
        }
    }

    /// Whether the command can modify the partition.
    pub(in crate::workload) fn is_write(body: &[u8]) -> bool {
        match Command::decode(body) {
            Ok(
                Command::SendMessages { .. }
                | Command::StoreOffset { .. }
                | Command::DeleteOffset { .. },
            ) => true,
            // Offsets kept only in the primary's memory are not part of the linearizable state.
            Ok(
                Command::Poll { .. }
                | Command::PollPinned
                | Command::GetOffset { .. }
                | Command::NoteOffset { .. }
                | Command::GetNotedOffset { .. },
            )
            | Err(_) => false,
        }
    }

    fn next(&self) -> u64 {
        self.messages.len() as u64
    }

    fn send(&mut self, payloads: Payloads<'_>) -> Undo {
        let is_pinned = payloads.pinned().is_some();
        self.pinned.extend(is_pinned.then_some(self.messages.len()));
        for payload in payloads.iter() {
            let checksum = checksum_bytes(payload);
            let before = self.digests.last().copied().unwrap_or_default();
            self.messages.push(checksum);
            self.digests
                .push(mix(before, checksum.0 ^ u64::from(is_pinned)));
        }
        Undo::Sent {
            count: payloads.count() as usize,
        }
    }

    fn matches_pinned_poll(&self, answer: Answer<'_>) -> bool {
        let Answer::Messages { first: 0, payloads } = answer else {
            return false;
        };
        let latest = self.pinned.iter().rev().take(PINNED_MAX).rev();
        latest
            .map(|&index| self.messages[index])
            .eq(payloads.iter().map(checksum_bytes))
    }

    /// Whether `answer` is the correct reply to this poll in the current state.
    fn matches_poll(&self, (from, count): (u64, u32), answer: Answer<'_>) -> bool {
        let Answer::Messages { first, payloads } = answer else {
            return false;
        };
        let oldest = match self.retention.refuses_when_full {
            true => 0,
            false => self.next().saturating_sub(self.retention.messages.into()),
        };
        let expected_count = self.next().saturating_sub(first).min(u64::from(count));
        let index = usize::try_from(first).unwrap_or(usize::MAX);
        let stored = self.messages.iter().skip(index);
        first == from.max(oldest)
            && u64::from(payloads.count()) == expected_count
            && payloads
                .iter()
                .zip(stored)
                .all(|(given, stored)| checksum_bytes(given) == *stored)
    }
}

impl Sequential for PartitionModel {
    type Undo = Undo;

    fn apply(&mut self, operation: &Operation) -> Option<Undo> {
        let answer = match &operation.answered {
            // A malformed reply is not valid at any point in the history.
            Some((_, bytes)) => Some(Answer::decode(bytes).ok()?),
            None => None,
        };
        let fits = |expected: Answer<'_>| answer.is_none_or(|answer| answer == expected);
        let Ok(command) = Command::decode(&operation.body) else {
            return fits(Answer::Refused(Refusal::Undecodable)).then_some(Undo::Nothing);
        };
        match command {
            Command::SendMessages { payloads } => {
                let (first, count) = (self.next(), payloads.count());
                let retention = self.retention.messages;
                let may_refuse = self.retention.refuses_when_full && payloads.pinned().is_none();
                if may_refuse && u64::from(count) > u64::from(retention).saturating_sub(first) {
                    let refused = Answer::Refused(Refusal::Full { retention });
                    return fits(refused).then_some(Undo::Nothing);
                }
                fits(Answer::Sent { first, count }).then(|| self.send(payloads))
            }
            Command::StoreOffset { consumer, offset } => {
                let next = self.next();
                if offset >= next {
                    let refused = Answer::Refused(Refusal::OutOfRange { next });
                    return fits(refused).then_some(Undo::Nothing);
                }
                fits(Answer::Stored).then(|| Undo::Offset {
                    consumer,
                    before: self.offsets.insert(consumer, offset),
                })
            }
            Command::DeleteOffset { consumer } => {
                let expected = match self.offsets.get(&consumer) {
                    Some(_) => Answer::Deleted,
                    None => Answer::Refused(Refusal::UnknownConsumer),
                };
                fits(expected).then(|| Undo::Offset {
                    consumer,
                    before: self.offsets.remove(&consumer),
                })
            }
            Command::Poll { from, count } => answer
                .is_none_or(|answer| self.matches_poll((from, count), answer))
                .then_some(Undo::Nothing),
            Command::PollPinned => answer
                .is_none_or(|answer| self.matches_pinned_poll(answer))
                .then_some(Undo::Nothing),
            Command::GetOffset { consumer } => {
                let expected = Answer::Offset(self.offsets.get(&consumer).copied());
                fits(expected).then_some(Undo::Nothing)
            }
            Command::NoteOffset { .. } | Command::GetNotedOffset { .. } => answer
                .is_none_or(|answer| matches!(answer, Answer::Noted { .. }))
                .then_some(Undo::Nothing),
        }
    }

    fn take_back(&mut self, undo: Undo) {
        match undo {
            Undo::Nothing => {}
            Undo::Sent { count } => {
                let left = self.messages.len() - count;
                self.messages.truncate(left);
                self.digests.truncate(left);
                self.pinned.retain(|&index| index < left);
            }
            Undo::Offset { consumer, before } => {
                match before {
                    Some(offset) => self.offsets.insert(consumer, offset),
                    None => self.offsets.remove(&consumer),
                };
            }
        }
    }

    fn digest(&self) -> u64 {
        let messages = mix(self.next(), self.digests.last().copied().unwrap_or(0));
        let offsets = self.offsets.iter();
        offsets.fold(messages, |digest, (&consumer, &offset)| {
            mix(mix(digest, u64::from(consumer)), offset)
        })
    }
}
