//! The PRNG, with an independent stream per seed, purpose and key.
//!
//! Never draw a `usize` or use `std`'s float functions: both differ between targets.

use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng};

use crate::digest::mix;

/// The purpose of the stream for retry backoff and nonces.
pub const JITTER: u64 = 12;
/// The purpose of the stream for the salts of passwords and tokens.
pub const SALT: u64 = 22;

/// A PRNG stream for one purpose and key.
#[derive(Clone, Debug)]
pub struct Rng {
    generator: Xoshiro256PlusPlus,
}

/// A single random value. If only one is needed, this costs half as much as creating an [`Rng`].
#[derive(Clone, Copy, Debug)]
pub struct Draw(u64);

impl Draw {
    /// Returns the first value of the stream that [`Rng::keyed`] creates from the same arguments.
    #[must_use]
    pub fn keyed(child_seed: u64, purpose: impl Into<u64>, key: [u64; 2]) -> Self {
        Self(first_draw(stream_seed(child_seed, purpose.into(), key)))
    }

    /// Maps the value uniformly to `0..bound`. The range reduction is implemented here, so that a
    /// library upgrade cannot change a seed's run.
    ///
    /// # Panics
    /// If `bound` is zero.
    #[must_use]
    pub fn below(self, bound: u32) -> u32 {
        assert!(bound > 0, "a draw below zero has no outcome");
        let wide = (self.0 >> 32) * u64::from(bound);
        u32::try_from(wide >> 32).expect("the high half of a 32 by 32 bit product fits 32 bits")
    }

    /// Returns true with probability `per_million` ppm. Callers skip the draw if the probability is
    /// zero, so that a disabled feature draws nothing.
    #[must_use]
    pub fn chance(self, per_million: u32) -> bool {
        self.below(MILLION) < per_million
    }

    /// Maps the value to an exponential distribution with the given mean, rounded down. Uses
    /// `libm`, because the standard library's logarithm differs between targets.
    #[must_use]
    pub(crate) fn exponential(self, mean: u32) -> u64 {
        // The result is finite, not negative and below 23 times a `u32`.
        (-libm::log(self.unit_interval()) * f64::from(mean)) as u64
    }

    /// Like `exponential`, but returns at least `min`. Most results below `min` skip the
    /// logarithm, using the bound -ln u <= (1 - u) / u.
    #[must_use]
    pub fn exponential_at_least(self, min: u32, mean: u32) -> u64 {
        let unit = self.unit_interval();
        if (1.0 - unit) * f64::from(mean) < unit * f64::from(min) {
            return u64::from(min);
        }
        self.exponential(mean).max(u64::from(min))
    }

    /// Maps the value uniformly to (0, 1].
    fn unit_interval(self) -> f64 {
        (f64::from(self.below(u32::MAX)) + 1.0) / f64::from(u32::MAX)
    }
}

/// [`Draw::chance`] for many draws, at one comparison each.
#[derive(Clone, Copy, Debug)]
pub struct Chance {
    /// The lowest high half of a draw that fails.
    limit: u64,
}

impl Chance {
    pub fn new(per_million: u32) -> Self {
        let limit = (u64::from(per_million) << 32).div_ceil(MILLION.into());
        Self { limit }
    }

    #[inline]
    pub fn is_met_by(self, draw: Draw) -> bool {
        draw.0 >> 32 < self.limit
    }
}

/// A fast test of whether a random fault fires in one tick, which it rarely does. It agrees with
/// `Rng::keyed_if_fires` for the key `[tick, key]`.
#[derive(Clone, Copy, Debug)]
pub struct TickTrials(u64);

impl TickTrials {
    #[must_use]
    pub fn new(child_seed: u64, purpose: impl Into<u64>, tick: u64) -> Self {
        Self(mix(mix(child_seed, purpose.into()), tick))
    }

    /// Whether the trial with this key fires, given a probability of `per_million` ppm.
    #[must_use]
    #[inline]
    pub fn fires(self, key: u64, per_million: u32) -> bool {
        per_million > 0 && Draw(first_draw(mix(self.0, key))).chance(per_million)
    }
}

impl Rng {
    /// Creates the stream for `purpose` and `key` from a child seed.
    #[must_use]
    #[inline]
    pub fn keyed(child_seed: u64, purpose: impl Into<u64>, key: [u64; 2]) -> Self {
        Self {
            generator: seeded(stream_seed(child_seed, purpose.into(), key)),
        }
    }

    /// Runs a trial with probability `per_million` ppm. If it fires, returns the keyed stream,
    /// positioned after that first draw.
    ///
    /// Most faults are tried every tick and rarely fire, and a miss costs half as much as creating
    /// the stream. A probability of zero draws nothing.
    #[must_use]
    #[inline]
    pub fn keyed_if_fires(
        child_seed: u64,
        purpose: impl Into<u64>,
        key: [u64; 2],
        per_million: u32,
    ) -> Option<Self> {
        if per_million == 0 {
            return None;
        }
        Self::run_trial(child_seed, purpose.into(), key, per_million)
    }

    /// Out of line, so that a disabled fault costs its caller only a comparison.
    #[inline(never)]
    fn run_trial(child_seed: u64, purpose: u64, key: [u64; 2], per_million: u32) -> Option<Self> {
        let seed = stream_seed(child_seed, purpose, key);
        let fires = Draw(first_draw(seed)).chance(per_million);
        fires.then(|| {
            let mut generator = seeded(seed);
            generator.next_u64();
            Self { generator }
        })
    }

    #[inline]
    pub fn next_u64(&mut self) -> u64 {
        self.generator.next_u64()
    }

    #[inline]
    pub fn draw(&mut self) -> Draw {
        Draw(self.next_u64())
    }

    /// Draws uniformly from `0..bound`.
    ///
    /// # Panics
    /// If `bound` is zero.
    pub fn below(&mut self, bound: u32) -> u32 {
        self.draw().below(bound)
    }

    /// Draws uniformly from `low..=high`.
    pub fn between(&mut self, low: u32, high: u32) -> u32 {
        low + self.below(high - low + 1)
    }

    /// Returns true with probability `per_million` ppm.
    pub fn chance(&mut self, per_million: u32) -> bool {
        self.draw().chance(per_million)
    }

    /// Draws from an exponential distribution with the given mean, rounded down.
    pub fn exponential(&mut self, mean: u32) -> u64 {
        self.draw().exponential(mean)
    }
}

const MILLION: u32 = 1_000_000;

#[inline]
fn stream_seed(child_seed: u64, purpose: u64, key: [u64; 2]) -> u64 {
    mix(mix(mix(child_seed, purpose), key[0]), key[1])
}

/// Computes a stream's first output directly. It depends on only two of xoshiro's four state words.
#[inline]
fn first_draw(seed: u64) -> u64 {
    let (first, last) = (split_mix(seed, 0), split_mix(seed, 3));
    first.wrapping_add(last).rotate_left(23).wrapping_add(first)
}

/// Output number `index` of SplitMix64. The library's generator cannot skip ahead, and is not inlined into wasm.
#[inline]
fn split_mix(seed: u64, index: u64) -> u64 {
    let mut word = seed.wrapping_add((index + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15));
    word = (word ^ (word >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ (word >> 31)
}

/// A faster equivalent of `seed_from_u64` that fills the state word by word. Most streams are used
/// for a single draw, so seeding dominates their cost.
#[inline]
fn seeded(seed: u64) -> Xoshiro256PlusPlus {
    let mut bytes = [0; 32];
    let (pieces, _) = bytes.as_chunks_mut::<8>();
    for (index, piece) in (0..).zip(pieces) {
        *piece = split_mix(seed, index).to_le_bytes();
    }
    Xoshiro256PlusPlus::from_seed(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_seeding_matches_seed_from_u64() {
        for seed in (0..1_000).chain([u64::MAX, 1 << 63]) {
            assert_eq!(seeded(seed), Xoshiro256PlusPlus::seed_from_u64(seed));
        }
    }

    #[test]
    fn fast_probability_trials_match_the_full_stream() {
        let mut fired_count = 0;
        for key in 0..10_000 {
            let mut stream = Rng::keyed(3, JITTER, [key, 7]);
            let expected = stream.chance(250_000).then(|| stream.next_u64());
            let fired = Rng::keyed_if_fires(3, JITTER, [key, 7], 250_000);
            assert_eq!(fired.map(|mut rng| rng.next_u64()), expected, "{key}");
            let trials = TickTrials::new(3, JITTER, key);
            assert_eq!(trials.fires(7, 250_000), expected.is_some(), "{key}");
            fired_count += u32::from(expected.is_some());
        }
        assert!((2_300..2_700).contains(&fired_count), "{fired_count}");
        assert!(Rng::keyed_if_fires(3, JITTER, [0, 7], 0).is_none());
    }

    #[test]
    fn a_prepared_chance_agrees_with_the_draw_at_its_limit() {
        for per_million in [0, 1, 7, 15_625, 333_333, 999_999, MILLION, u32::MAX] {
            let chance = Chance::new(per_million);
            let near = chance.limit.saturating_sub(2)..chance.limit + 2;
            for high in near.chain([0, u32::MAX.into()]).filter(|&it| it < 1 << 32) {
                for draw in [Draw(high << 32), Draw(high << 32 | u64::from(u32::MAX))] {
                    assert_eq!(
                        chance.is_met_by(draw),
                        draw.chance(per_million),
                        "{per_million}"
                    );
                }
            }
        }
    }

    #[test]
    fn single_draw_and_clamped_exponential_match_the_full_stream() {
        for key in 0..10_000 {
            let mut stream = Rng::keyed(3, JITTER, [key, 7]);
            let draw = Draw::keyed(3, JITTER, [key, 7]);
            let drawn = stream.exponential(1_000);
            assert_eq!(draw.exponential(1_000), drawn);
            for min in [0, 1, 300, 1_000, 5_000] {
                let floored = draw.exponential_at_least(min, 1_000);
                assert_eq!(floored, drawn.max(u64::from(min)), "{key} {min}");
            }
        }
    }

    #[test]
    fn streams_with_different_keys_differ() {
        let mut a = Rng::keyed(1, JITTER, [0, 1]);
        let mut b = Rng::keyed(1, JITTER, [1, 0]);
        let mut c = Rng::keyed(1, SALT, [0, 1]);
        let drawn = [a.next_u64(), b.next_u64(), c.next_u64()];
        assert_ne!(drawn[0], drawn[1]);
        assert_ne!(drawn[0], drawn[2]);
        assert_ne!(drawn[1], drawn[2]);
    }

    #[test]
    fn bounded_draws_cover_the_range_evenly() {
        let mut rng = Rng::keyed(7, JITTER, [0, 0]);
        let mut seen = [0_u32; 5];
        for _ in 0..5_000 {
            seen[rng.below(5) as usize] += 1;
        }
        assert!(seen.iter().all(|&count| count > 800), "{seen:?}");
    }

    #[test]
    fn exponential_draws_have_the_requested_mean() {
        let mut rng = Rng::keyed(7, JITTER, [0, 0]);
        let total: u64 = (0..20_000).map(|_| rng.exponential(50)).sum();
        let mean = total / 20_000;
        assert!((46..=53).contains(&mean), "{mean}");
    }

    #[test]
    fn same_seed_gives_the_same_draws() {
        let draws = || {
            let mut rng = Rng::keyed(211, JITTER, [3, 4]);
            [(); 4].map(|()| rng.exponential(1_000))
        };
        assert_eq!(draws(), draws());
    }
}
