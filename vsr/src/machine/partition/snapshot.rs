//! Snapshot encoding of a topic partition. It omits batch boundaries, because a replica that executed the log
//! and one that restored a snapshot must write identical bytes.

use std::collections::VecDeque;
use std::rc::Rc;

use super::{Batch, Partition, Retention};
use crate::collections::VecMap;
use crate::machine::codec::{BATCH_MAX, Command, PAYLOAD_BYTES_MAX, PINNED_MAX, Payloads};
use crate::machine::wire::{Reader, Writer, check_range};
use crate::protocol::io::Malformed;

/// Tags a topic partition snapshot, so that the metadata machine rejects it.
const PARTITION: u8 = b'P';
/// Tags each pinned (exempt from retention) message. These precede the rest of the snapshot.
const PINNED: u8 = b'!';
/// Upper bound on a decoded offset, so that arithmetic cannot overflow. No real log reaches it.
const OFFSET_MAX: u64 = u64::MAX / 4;

pub(super) fn write(partition: &Partition) -> Rc<[u8]> {
    let mut out = Vec::with_capacity(partition.batches.iter().map(|it| it.body.len()).sum());
    for payload in &partition.pinned {
        out.extend_from_slice(&Writer::tagged(PINNED).length_prefixed(payload).finish());
    }
    out.push(PARTITION);
    out.extend_from_slice(&partition.digest.to_le_bytes());
    out.extend_from_slice(&partition.next_offset.to_le_bytes());
    let first = partition.first_offset();
    for batch in &partition.batches {
        out.extend_from_slice(Payloads::encoded_in(
            &batch.body,
            first.saturating_sub(batch.first),
        ));
    }
    for (consumer, offset) in partition.consumers.iter() {
        out.push(*consumer);
        out.extend_from_slice(&offset.to_le_bytes());
    }
    out.into()
}

pub(super) fn read(bytes: &[u8], retention: Retention) -> Result<Partition, Malformed> {
    let mut reader = Reader::new(bytes);
    let mut pinned = VecDeque::new();
    loop {
        match reader.u8()? {
            PARTITION => break,
            PINNED if pinned.len() < PINNED_MAX => {
                pinned.push_back(Rc::from(reader.length_prefixed(PAYLOAD_BYTES_MAX)?))
            }
            _ => return Err(Malformed),
        }
    }
    let digest = reader.u64()?;
    let next_offset = check_range(reader.u64()?, 0, OFFSET_MAX)?;
    let mut partition = Partition {
        pinned,
        digest,
        next_offset,
        ..Partition::new(retention)
    };
    partition.batches = read_batches(&mut reader, partition.first_offset(), next_offset)?;
    partition.consumers = read_consumer_offsets(reader, next_offset)?;
    Ok(partition)
}

/// Reads the retained messages and regroups them into batches of the maximum size.
fn read_batches(
    reader: &mut Reader<'_>,
    first: u64,
    next: u64,
) -> Result<VecDeque<Batch>, Malformed> {
    let mut batches = VecDeque::new();
    let mut from = first;
    while from < next {
        let left = u32::try_from(next - from).unwrap_or(u32::MAX);
        let payloads = Payloads::read(reader, left.min(BATCH_MAX))?;
        batches.push_back(Batch {
            first: from,
            body: Command::SendMessages { payloads }.encode(),
        });
        from += u64::from(payloads.count());
    }
    Ok(batches)
}

fn read_consumer_offsets(
    mut reader: Reader<'_>,
    next_offset: u64,
) -> Result<VecMap<u8, u64>, Malformed> {
    let mut consumers = VecMap::new();
    while !reader.is_empty() {
        let consumer = reader.u8()?;
        let offset = reader.u64()?;
        let is_in_order = consumers
            .last_key_value()
            .is_none_or(|(last, _)| *last < consumer);
        if !is_in_order || offset >= next_offset {
            return Err(Malformed);
        }
        consumers.insert(consumer, offset);
    }
    Ok(consumers)
}
