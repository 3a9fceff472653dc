//! The random choices of the action fuzzer, on PRNG streams that the simulator does not use.

use std::ops::RangeInclusive;

use crate::prng::{Purpose, Rng, Seeds};

pub(in crate::fuzz) struct Sampler(Rng);

impl Sampler {
    pub(in crate::fuzz) fn for_settings(seed: u64) -> Self {
        Self::stream(seed, 0)
    }

    pub(in crate::fuzz) fn for_actions(seed: u64) -> Self {
        Self::stream(seed, 1)
    }

    /// The PRNG that picks a run's failure scenario, on which its settings and actions both depend.
    pub(in crate::fuzz) fn for_aim(seed: u64) -> Self {
        Self::stream(seed, 2)
    }

    /// The PRNG that picks a seed's strategy in `sweep --all`.
    pub(in crate::fuzz) fn for_strategy(seed: u64) -> Self {
        Self::stream(seed, 4)
    }

    /// The PRNG of the settings that `sweep --all` draws for every strategy.
    pub(in crate::fuzz) fn for_plan(seed: u64) -> Self {
        Self::stream(seed, 5)
    }

    /// The PRNG of one attempt of a search.
    pub(in crate::fuzz) fn for_attempt(seed: u64, attempt: u64) -> Self {
        Self(Rng::keyed(seed, Purpose::Pick, [3, attempt]))
    }

    fn stream(seed: u64, number: u64) -> Self {
        Self(Rng::keyed(
            Seeds::derive(seed).swarm,
            Purpose::Pick,
            [number, 0],
        ))
    }

    pub(in crate::fuzz) fn percent(&mut self, percent: u32) -> bool {
        self.0.below(100) < percent
    }

    pub(in crate::fuzz) fn uniform(&mut self, range: RangeInclusive<u32>) -> u32 {
        self.0.between(*range.start(), *range.end())
    }

    /// Every order of magnitude is equally likely, and each bound gets an extra share.
    pub(in crate::fuzz) fn log_uniform(&mut self, range: RangeInclusive<u32>) -> u32 {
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
    pub(in crate::fuzz) fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let mut all = Vec::from_iter(items);
        let count = u32::try_from(all.len()).ok().filter(|&count| count > 0)?;
        Some(all.swap_remove(self.0.below(count) as usize))
    }

    pub(in crate::fuzz) fn one_of<T, const N: usize>(&mut self, items: [T; N]) -> T {
        const { assert!(N > 0) };
        let index = self.0.below(N as u32) as usize;
        items.into_iter().nth(index).expect("the index is below N")
    }

    /// Draws `count` items, which may repeat.
    pub(super) fn several<'a, T>(
        &mut self,
        of: &'a [T],
        count: u32,
    ) -> impl Iterator<Item = &'a T> {
        (0..count).filter_map(move |_| self.pick(of))
    }

    /// Returns an index, with a probability in proportion to its weight.
    pub(in crate::fuzz) fn weighted(&mut self, weights: &[u32]) -> usize {
        let (drawn, mut sum) = (self.0.below(weights.iter().sum()), 0);
        let passed = weights.iter().take_while(|&weight| {
            sum += weight;
            sum <= drawn
        });
        passed.count()
    }

    /// Keeps each item with the given probability.
    pub(in crate::fuzz) fn subset<T, C: FromIterator<T>>(
        &mut self,
        items: impl IntoIterator<Item = T>,
        percent: u32,
    ) -> C {
        let items = items.into_iter();
        items.filter(|_| self.percent(percent)).collect()
    }
}
