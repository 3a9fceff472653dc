//! Generates topic partition requests. Messages are made unique by client and request number.

use std::rc::Rc;

use vsr::ids::ClientId;
use vsr::machine::codec::{Command, send_messages};

use super::pick;
use crate::prng::Rng;
use crate::workload::action::Action;
use crate::workload::outcome::Outcome;

/// Number of distinct consumer ids that the workload uses.
pub(crate) const CONSUMERS: u8 = 4;
/// Maximum number of messages that a generated poll requests.
const POLL_COUNT_MAX: u32 = 8;
/// Maximum size of a randomly sized batch.
const RANDOM_BATCH_MAX: u32 = 4;

/// The state of a topic partition that the generator needs to target an outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PartitionSummary {
    /// The offset of the oldest retained message.
    pub first_offset: u64,
    /// The offset the next message will get.
    pub next_offset: u64,
    /// Bit n is set if consumer n has a stored offset.
    pub consumers: u8,
}

/// Builds a poll or consumer offset request with the `target` outcome, if that is possible.
pub(in crate::workload) fn build_partition_request(
    action: Action,
    target: Outcome,
    partition: PartitionSummary,
    rng: &mut Rng,
) -> Option<Rc<[u8]>> {
    match action {
        Action::Poll => poll_for_outcome(target, partition, rng),
        Action::StoreOffset => {
            let offset = match target {
                Outcome::OutOfRange => offset_past_end(partition, rng),
                _ => retained_offset(partition, rng)?,
            };
            let consumer = random_byte(CONSUMERS, rng);
            Some(Command::StoreOffset { consumer, offset }.encode())
        }
        Action::DeleteOffset => {
            let consumer = pick_consumer(target != Outcome::UnknownConsumer, partition, rng)?;
            Some(Command::DeleteOffset { consumer }.encode())
        }
        Action::GetOffset => {
            let consumer = pick_consumer(target != Outcome::Nothing, partition, rng)?;
            Some(Command::GetOffset { consumer }.encode())
        }
        _ => None,
    }
}

/// Converts a consumer offset request to the form that uses only the primary's memory. That form
/// never fails, so a store that targets an error returns `None`, as do other commands.
pub(in crate::workload) fn to_unreplicated(body: &[u8], target: Outcome) -> Option<Rc<[u8]>> {
    match Command::decode(body).ok()? {
        Command::StoreOffset { consumer, offset } if target == Outcome::Success => {
            Some(Command::NoteOffset { consumer, offset }.encode())
        }
        Command::GetOffset { consumer } => Some(Command::GetNotedOffset { consumer }.encode()),
        _ => None,
    }
}

/// Builds a poll at a retained offset, or at the end if the partition is empty.
pub(in crate::workload) fn poll(partition: PartitionSummary, rng: &mut Rng) -> Rc<[u8]> {
    let from = retained_offset(partition, rng).unwrap_or(partition.next_offset);
    let count = rng.between(1, POLL_COUNT_MAX);
    Command::Poll { from, count }.encode()
}

fn poll_for_outcome(
    target: Outcome,
    partition: PartitionSummary,
    rng: &mut Rng,
) -> Option<Rc<[u8]>> {
    let from = match target {
        Outcome::Nothing => offset_past_end(partition, rng),
        Outcome::Trimmed => random_offset(0, partition.first_offset, rng)?,
        _ => retained_offset(partition, rng)?,
    };
    let count = rng.between(1, POLL_COUNT_MAX);
    Some(Command::Poll { from, count }.encode())
}

/// Builds a send of `batch` uniquely labelled messages, or a random number if `batch` is `None`.
///
/// `c0-17.1` is the first message of client 0's 17th background request. `c0-w3.1` is the first
/// message of its third scripted request.
pub(in crate::workload) fn send(
    client: ClientId,
    (prefix, nth): (&str, u64),
    batch: Option<u32>,
    rng: &mut Rng,
) -> Rc<[u8]> {
    let count = batch.unwrap_or_else(|| rng.between(1, RANDOM_BATCH_MAX));
    let request = format!("c{client}-{prefix}{nth}.");
    let texts: Vec<String> = (1..=count)
        .map(|index| [&request, index.to_string().as_str()].concat())
        .collect();
    let payloads: Vec<&[u8]> = texts.iter().map(String::as_bytes).collect();
    send_messages(&payloads)
}

fn retained_offset(partition: PartitionSummary, rng: &mut Rng) -> Option<u64> {
    random_offset(partition.first_offset, partition.next_offset, rng)
}

fn offset_past_end(partition: PartitionSummary, rng: &mut Rng) -> u64 {
    partition
        .next_offset
        .saturating_add(u64::from(rng.below(4)))
}

/// Picks an offset in `from..to`, among the last `u32::MAX` if the range is longer.
fn random_offset(from: u64, to: u64, rng: &mut Rng) -> Option<u64> {
    let length = to.checked_sub(from).filter(|length| *length > 0)?;
    let bound = u32::try_from(length).unwrap_or(u32::MAX);
    Some(to - 1 - u64::from(rng.below(bound)))
}

fn pick_consumer(has_offset: bool, partition: PartitionSummary, rng: &mut Rng) -> Option<u8> {
    let fits = |consumer: &u8| (partition.consumers >> consumer & 1 == 1) == has_offset;
    let candidates: Vec<u8> = (0..CONSUMERS).filter(fits).collect();
    pick(&candidates, rng)
}

fn random_byte(bound: u8, rng: &mut Rng) -> u8 {
    u8::try_from(rng.below(u32::from(bound))).expect("a draw below a byte fits a byte")
}
