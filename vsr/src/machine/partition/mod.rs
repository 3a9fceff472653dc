//! The topic partition state machine: a message log and consumer offsets. [`Retention`] limits the messages,
//! which share memory with the request bodies in the WAL. Replies depend only on the entries executed so far.

use std::collections::VecDeque;
use std::rc::Rc;

use super::codec::{Answer, Command, PINNED_MAX, Payloads, PayloadsBuilder, Refusal};
use crate::collections::VecMap;
use crate::digest::{Field, checksum_bytes, mix};
use crate::ids::Checksum;
use crate::protocol::io::{Malformed, StateMachine};
use crate::protocol::message::{Operation, Prepare};

mod snapshot;

/// Default number of messages that a topic partition retains.
pub const RETENTION_DEFAULT: u32 = 128;
/// Maximum retention in messages, so that partitions and snapshots fit in a browser tab's memory.
pub const RETENTION_MAX: u32 = 65_536;

/// How many messages a topic partition holds. Must be equal on all replicas, or their states would diverge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    pub messages: u32,
    /// Whether it discards nothing, and refuses a batch that does not fit. A pinned message is never refused.
    pub refuses_when_full: bool,
}

/// Keeps this many of the latest messages.
impl From<u32> for Retention {
    fn from(messages: u32) -> Self {
        Self {
            messages,
            refuses_when_full: false,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Partition {
    retention: Retention,
    batches: VecDeque<Batch>,
    /// The latest pinned messages, which retention does not remove.
    pinned: VecDeque<Rc<[u8]>>,
    next_offset: u64,
    consumers: VecMap<u8, u64>,
    digest: u64,
}

/// The messages of one send request.
#[derive(Clone, Debug)]
struct Batch {
    first: u64,
    body: Rc<[u8]>,
}

impl Batch {
    fn payloads(&self) -> impl Iterator<Item = &[u8]> {
        let payloads = match Command::decode(&self.body) {
            Ok(Command::SendMessages { payloads }) => Some(payloads),
            Ok(_) | Err(Malformed) => None,
        };
        payloads.into_iter().flat_map(Payloads::iter)
    }
}

impl StateMachine for Partition {
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]> {
        if prepare.header.operation != Operation::Machine {
            // The replica handles session registration, which does not affect the state machine.
            return Rc::from([]);
        }
        let result = self.execute(&prepare.body);
        self.update_digest(prepare.header.op.0);
        self.update_digest(checksum_bytes(&result).0);
        result
    }

    fn read(&self, body: &[u8]) -> Option<Rc<[u8]>> {
        match Command::decode(body) {
            Ok(Command::Poll { from, count }) => Some(self.poll(from, count)),
            Ok(Command::PollPinned) => Some(self.poll_pinned()),
            Ok(Command::GetOffset { consumer }) => Some(self.get_offset(consumer)),
            Ok(_) | Err(Malformed) => None,
        }
    }

    fn digest(&self) -> Checksum {
        Checksum(self.digest)
    }

    fn snapshot(&self) -> Rc<[u8]> {
        snapshot::write(self)
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed> {
        *self = snapshot::read(bytes, self.retention)?;
        Ok(())
    }
}

impl Default for Partition {
    fn default() -> Self {
        Self::new(RETENTION_DEFAULT)
    }
}

impl Partition {
    /// An empty partition.
    #[must_use]
    pub fn new(retention: impl Into<Retention>) -> Self {
        Self {
            retention: retention.into(),
            batches: VecDeque::new(),
            pinned: VecDeque::new(),
            next_offset: 0,
            consumers: VecMap::new(),
            digest: 0,
        }
    }

    fn execute(&mut self, body: &Rc<[u8]>) -> Rc<[u8]> {
        match Command::decode(body) {
            Ok(Command::SendMessages { payloads }) => self.send(body, payloads),
            Ok(Command::StoreOffset { consumer, offset }) => self.store_offset(consumer, offset),
            Ok(Command::DeleteOffset { consumer }) => self.delete_offset(consumer),
            Ok(Command::Poll { from, count }) => self.poll(from, count),
            Ok(Command::PollPinned) => self.poll_pinned(),
            Ok(Command::GetOffset { consumer }) => self.get_offset(consumer),
            // These commands bypass replication, so they are invalid in the log.
            Ok(Command::NoteOffset { .. } | Command::GetNotedOffset { .. }) | Err(Malformed) => {
                Answer::Refused(Refusal::Undecodable).encode()
            }
        }
    }

    fn send(&mut self, body: &Rc<[u8]>, payloads: Payloads<'_>) -> Rc<[u8]> {
        let (first, count) = (self.next_offset, payloads.count());
        let retention = self.retention.messages;
        let fits = first + u64::from(count) <= u64::from(retention);
        if self.retention.refuses_when_full && !fits && payloads.pinned().is_none() {
            return Answer::Refused(Refusal::Full { retention }).encode();
        }
        self.batches.push_back(Batch {
            first,
            body: Rc::clone(body),
        });
        self.next_offset += u64::from(count);
        self.drop_old_batches();
        if let Some(payload) = payloads.pinned() {
            if self.pinned.len() == PINNED_MAX {
                self.pinned.pop_front();
            }
            self.pinned.push_back(Rc::from(payload));
            self.update_digest(first);
        }
        for payload in payloads.iter() {
            self.update_digest(checksum_bytes(payload).0);
        }
        Answer::Sent { first, count }.encode()
    }

    /// Frees the batches whose messages are all past retention.
    fn drop_old_batches(&mut self) {
        let first = self.first_offset();
        while !self.batches.is_empty() && self.oldest_batch_end() <= first {
            self.batches.pop_front();
        }
    }

    fn oldest_batch_end(&self) -> u64 {
        let second = self.batches.get(1);
        second.map_or(self.next_offset, |batch| batch.first)
    }

    fn store_offset(&mut self, consumer: u8, offset: u64) -> Rc<[u8]> {
        if offset >= self.next_offset {
            let next = self.next_offset;
            return Answer::Refused(Refusal::OutOfRange { next }).encode();
        }
        self.consumers.insert(consumer, offset);
        self.update_digest(u64::from(consumer));
        self.update_digest(offset);
        Answer::Stored.encode()
    }

    fn delete_offset(&mut self, consumer: u8) -> Rc<[u8]> {
        let Some(offset) = self.consumers.remove(&consumer) else {
            return Answer::Refused(Refusal::UnknownConsumer).encode();
        };
        self.update_digest(u64::from(consumer));
        self.update_digest(offset);
        Answer::Deleted.encode()
    }

    fn get_offset(&self, consumer: u8) -> Rc<[u8]> {
        Answer::Offset(self.consumer_offset(consumer)).encode()
    }

    fn poll(&self, from: u64, count: u32) -> Rc<[u8]> {
        let first = from.max(self.first_offset());
        let mut builder = PayloadsBuilder::default();
        'batches: for batch in self.batches.range(self.batch_index(first)..) {
            for (offset, payload) in (batch.first..).zip(batch.payloads()) {
                if builder.count() == count {
                    break 'batches;
                }
                if offset >= first {
                    builder.push(payload);
                }
            }
        }
        let payloads = builder.payloads();
        Answer::Messages { first, payloads }.encode()
    }

    pub fn has_pinned(&self, payload: &[u8]) -> bool {
        self.pinned.iter().any(|pinned| **pinned == *payload)
    }

    fn poll_pinned(&self) -> Rc<[u8]> {
        let mut builder = PayloadsBuilder::default();
        for payload in &self.pinned {
            builder.push(payload);
        }
        let payloads = builder.payloads();
        Answer::Messages { first: 0, payloads }.encode()
    }

    /// Returns the index of the batch that contains `offset`, or the batch count if past the end.
    fn batch_index(&self, offset: u64) -> usize {
        if offset >= self.next_offset {
            return self.batches.len();
        }
        let after = self.batches.partition_point(|batch| batch.first <= offset);
        after.saturating_sub(1)
    }

    pub(super) fn fields(&self) -> Vec<Field> {
        let mut fields = vec![Field::number(
            format_args!("the next offset"),
            self.next_offset,
        )];
        for (offset, payload) in self.messages() {
            fields.push(Field::hash(
                format_args!("the message at offset {offset}"),
                checksum_bytes(payload),
            ));
        }
        for (consumer, &offset) in self.consumers.iter() {
            fields.push(Field::number(
                format_args!("the offset of consumer {consumer}"),
                offset,
            ));
        }
        let pinned = checksum_bytes(&self.poll_pinned());
        fields.push(Field::hash(
            format_args!("the list of pinned messages"),
            pinned,
        ));
        fields
    }

    fn update_digest(&mut self, word: u64) {
        self.digest = mix(self.digest, word);
    }

    /// The offset of the oldest retained message, or [`Self::next_offset`] if there is none.
    #[must_use]
    pub(crate) fn first_offset(&self) -> u64 {
        if self.retention.refuses_when_full {
            return 0;
        }
        self.next_offset
            .saturating_sub(u64::from(self.retention.messages))
    }

    /// The offset the next message will get.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn next_offset(&self) -> u64 {
        self.next_offset
    }

    /// Returns the payload at `offset`, if it is still retained.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn message(&self, offset: u64) -> Option<&[u8]> {
        if offset < self.first_offset() {
            return None;
        }
        let batch = self.batches.get(self.batch_index(offset))?;
        let index = usize::try_from(offset.checked_sub(batch.first)?).ok()?;
        batch.payloads().nth(index)
    }

    /// Iterates over the retained messages and their offsets, oldest first.
    pub fn messages(&self) -> impl Iterator<Item = (u64, &[u8])> {
        self.batches
            .iter()
            .flat_map(|batch| (batch.first..).zip(batch.payloads()))
            .skip_while(|(offset, _)| *offset < self.first_offset())
    }

    #[must_use]
    pub(crate) fn consumer_offset(&self, consumer: u8) -> Option<u64> {
        self.consumers.get(&consumer).copied()
    }
}

#[cfg(test)]
mod tests;
