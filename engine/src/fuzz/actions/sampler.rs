//! The random choices of the action fuzzer, on PRNG streams that the simulator does not use.

use std::ops::RangeInclusive;

use crate::prng::{Purpose, Rng, Seeds};

pub(super) struct Sampler(Rng);

impl Sampler {
    pub(super) fn for_settings(seed: u64) -> Self {
        Self::stream(seed, 0)
    }

    pub(super) fn for_actions(seed: u64) -> Self {
        Self::stream(seed, 1)
    }

    /// The PRNG that picks a run's failure scenario, on which its settings and actions both depend.
    pub(super) fn for_aim(seed: u64) -> Self {
        Self::stream(seed, 2)
    }

    fn stream(seed: u64, number: u64) -> Self {
        Self(Rng::keyed(
            Seeds::derive(seed).swarm,
            Purpose::Pick,
            [number, 0],
        ))
    }

    pub(super) fn percent(&mut self, percent: u32) -> bool {
        self.0.below(100) < percent
    }

    pub(super) fn uniform(&mut self, range: RangeInclusive<u32>) -> u32 {
        self.0.between(*range.start(), *range.end())
    }

    /// Every order of magnitude is equally likely, and each bound gets an extra share.
    pub(super) fn log_uniform(&mut self, range: RangeInclusive<u32>) -> u32 {
        let (low, high) = range.into_inner();
        match self.0.below(12) {
            0 => low,
            1 => high,
            _ => {
                let bits = self.uniform(0..=(high - low).max(1).ilog2());
                let most = u32::MAX >> (31 - bits);
                low + self.uniform(most / 2..=most.min(high - low))
            }
        }
    }

    /// Returns a random item, or `None` if there are none.
    pub(super) fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let mut items = Vec::from_iter(items);
        let count = u32::try_from(items.len()).ok().filter(|&count| count > 0)?;
        Some(items.swap_remove(self.0.below(count) as usize))
    }

    pub(super) fn one_of<T, const N: usize>(&mut self, items: [T; N]) -> T {
        const { assert!(N > 0) };
        self.pick(items).expect("the array is not empty")
    }

    /// Keeps each item with the given probability.
    pub(super) fn subset<T, C: FromIterator<T>>(
        &mut self,
        items: impl IntoIterator<Item = T>,
        percent: u32,
    ) -> C {
        let items = items.into_iter();
        items.filter(|_| self.percent(percent)).collect()
    }
}
