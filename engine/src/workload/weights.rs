//! The workload presets: the relative frequency of each kind of request.

use super::action::Action;
use crate::prng::Rng;
use crate::scenario::Plane;

impl Plane {
    /// Returns the relative weight of each action, in [`Action::ALL`] order.
    #[must_use]
    pub(crate) fn weights(self) -> &'static [u32; Action::COUNT] {
        match self {
            Self::Partition => &PARTITION,
            Self::Metadata => &METADATA,
            Self::Mixed => &MIXED,
            Self::Uniform => &UNIFORM,
            Self::Lifecycle => &LIFECYCLE,
            Self::Consumer => &CONSUMER,
            Self::Producer => &PRODUCER,
        }
    }

    /// Whether this preset ever generates `action`.
    #[must_use]
    pub(crate) fn includes(self, action: Action) -> bool {
        self.weights()[action.index()] > 0
    }

    /// Whether this preset sends any requests to the metadata group.
    #[must_use]
    pub fn uses_metadata(self) -> bool {
        let mut actions = Action::ALL.into_iter();
        actions.any(|action| !action.targets_partition() && self.includes(action))
    }

    pub(super) fn random_action(self, rng: &mut Rng) -> Action {
        pick_weighted(self.weights().iter().copied().zip(Action::ALL), rng)
            .expect("every preset gives some action a weight")
    }
}

/// Picks an item with probability proportional to its weight, or `None` if all are zero.
pub(super) fn pick_weighted<T>(
    weighted: impl Iterator<Item = (u32, T)> + Clone,
    rng: &mut Rng,
) -> Option<T> {
    let sum = weighted.clone().map(|(weight, _)| weight).sum();
    if sum == 0 {
        return None;
    }
    let mut left = rng.below(sum);
    for (weight, item) in weighted {
        if left < weight {
            return Some(item);
        }
        left -= weight;
    }
    None
}

const PARTITION: [u32; Action::COUNT] = [
    60, 15, 12, 5, 8, // messages and offsets
    0, 0, 0, 0, 0, 0, 0, 0, // streams, topics, partitions
    0, 0, 0, 0, 0, 0, // users and tokens
    0, 0, 0, 0, // consumer groups
    0, 0, 0, 0, // reads
];
/// Creates slightly outnumber deletes, so that entity limits are reached occasionally.
const METADATA: [u32; Action::COUNT] = [
    0, 0, 0, 0, 0, // messages and offsets
    8, 4, 5, 10, 4, 7, 6, 5, // streams, topics, partitions
    6, 3, 4, 3, 6, 4, // users and tokens
    6, 3, 8, 6, // consumer groups
    2, 3, 2, 2, // reads
];
/// Out of 1,000: 800 for messages and offsets, and 200 in about the proportions of `METADATA`.
const MIXED: [u32; Action::COUNT] = [
    520, 110, 80, 40, 50, // messages and offsets
    15, 7, 9, 20, 7, 13, 11, 9, // streams, topics, partitions
    11, 6, 7, 6, 11, 7, // users and tokens
    11, 6, 15, 11, // consumer groups
    4, 6, 4, 4, // reads
];
const UNIFORM: [u32; Action::COUNT] = [1; Action::COUNT];
/// Deletes topics almost as often as it creates them, so that partitions disappear while in use.
const LIFECYCLE: [u32; Action::COUNT] = [
    42, 4, 14, 4, 4, // messages and offsets
    0, 0, 0, 6, 0, 5, 0, 0, // streams, topics, partitions
    0, 0, 0, 0, 0, 0, // users and tokens
    5, 1, 10, 5, // consumer groups
    0, 0, 0, 0, // reads
];
const CONSUMER: [u32; Action::COUNT] = [
    25, 28, 10, 2, 10, // messages and offsets
    0, 0, 0, 0, 0, 0, 0, 0, // streams, topics, partitions
    0, 0, 0, 0, 0, 0, // users and tokens
    5, 1, 12, 7, // consumer groups
    0, 0, 0, 0, // reads
];
const PRODUCER: [u32; Action::COUNT] = [
    1, 0, 0, 0, 0, // messages and offsets
    0, 0, 0, 0, 0, 0, 0, 0, // streams, topics, partitions
    0, 0, 0, 0, 0, 0, // users and tokens
    0, 0, 0, 0, // consumer groups
    0, 0, 0, 0, // reads
];
