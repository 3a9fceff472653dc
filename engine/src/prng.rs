//! The PRNG, with an independent stream per purpose and key.
//!
//! All streams derive from the run's seed, and an action or a disabled feature never shifts another
//! consumer's draws. Never draw a `usize` or use `std`'s float functions: both differ between targets.

use rand_xoshiro::rand_core::{Rng as _, SeedableRng};
use rand_xoshiro::{SplitMix64, Xoshiro256PlusPlus};

use crate::digest::mix;

/// The child seeds, drawn in this order; new ones go at the end only, since the order is what makes
/// a seed mean the same run tomorrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    /// Delays, losses, duplicates, partitions and clogs.
    pub network: u64,
    /// What clients ask for, and when.
    pub workload: u64,
    /// Which ready task runs next.
    pub executor: u64,
    /// Which shard a packet lands on.
    pub entry_shard: u64,
    /// Crashes and restarts.
    pub faults: u64,
    /// The configuration that `swarm` draws.
    pub swarm: u64,
    /// Disk latencies and damage.
    pub disk: u64,
    /// Clock offsets and drift.
    pub clock: u64,
    /// Back-off jitter of replicas.
    pub jitter: u64,
}

/// A child seed that can be replaced during a run. The swarm seed cannot: it is used up before tick 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    Network,
    Workload,
    Executor,
    EntryShard,
    Faults,
    Disk,
    Clock,
    Jitter,
}

impl Stream {
    /// All streams, in the order they are derived.
    pub const ALL: [Self; 8] = [
        Self::Network,
        Self::Workload,
        Self::Executor,
        Self::EntryShard,
        Self::Faults,
        Self::Disk,
        Self::Clock,
        Self::Jitter,
    ];

    /// Its name in scripts.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Network => "network",
            Self::Workload => "workload",
            Self::Executor => "executor",
            Self::EntryShard => "entry-shard",
            Self::Faults => "faults",
            Self::Disk => "disk",
            Self::Clock => "clock",
            Self::Jitter => "jitter",
        }
    }
}

impl Seeds {
    pub(crate) fn of_mut(&mut self, stream: Stream) -> &mut u64 {
        match stream {
            Stream::Network => &mut self.network,
            Stream::Workload => &mut self.workload,
            Stream::Executor => &mut self.executor,
            Stream::EntryShard => &mut self.entry_shard,
            Stream::Faults => &mut self.faults,
            Stream::Disk => &mut self.disk,
            Stream::Clock => &mut self.clock,
            Stream::Jitter => &mut self.jitter,
        }
    }

    /// Derives the child seeds of a Run's seed.
    #[must_use]
    pub fn derive(seed: u64) -> Self {
        let mut parent = Xoshiro256PlusPlus::seed_from_u64(seed);
        Self {
            network: parent.next_u64(),
            workload: parent.next_u64(),
            executor: parent.next_u64(),
            entry_shard: parent.next_u64(),
            faults: parent.next_u64(),
            swarm: parent.next_u64(),
            disk: parent.next_u64(),
            clock: parent.next_u64(),
            jitter: parent.next_u64(),
        }
    }

    /// The same under another luck. What `swarm` drew stays: it is the run, and no luck in it.
    #[must_use]
    pub fn with_luck(self, luck: u32) -> Self {
        let other = |child_seed| mix(child_seed, u64::from(luck));
        Self {
            network: other(self.network),
            workload: other(self.workload),
            executor: other(self.executor),
            entry_shard: other(self.entry_shard),
            faults: other(self.faults),
            swarm: self.swarm,
            disk: other(self.disk),
            clock: other(self.clock),
            jitter: other(self.jitter),
        }
    }
}

/// What a keyed stream is for. Append only: the number is part of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    /// Delay of the n-th packet on a link.
    Delay = 1,
    /// Loss of the n-th packet on a link.
    Loss = 2,
    /// Duplication of the n-th packet on a link.
    Duplicate = 3,
    /// Entry shard of the n-th packet on a link.
    EntryShard = 4,
    /// Which queued packet a full link evicts for its n-th packet.
    Evict = 5,
    /// Partition rolls of a tick.
    Partition = 6,
    /// Clog rolls of a tick, and the length of a clog by tick and link.
    Clog = 7,
    /// Crash and restart rolls of a tick and replica.
    Crash = 8,
    /// The n-th operation on a replica's disk.
    Disk = 9,
    /// The n-th choice of the executor in a tick.
    Schedule = 10,
    /// The n-th request of a client.
    Workload = 11,
    /// Back-off of a replica, group and incarnation.
    Jitter = 12,
    /// Clock offset and drift of a replica.
    Clock = 13,
    /// Which replica the nemesis or a client picks in a tick.
    Pick = 14,
    /// Whether a replica's n-th crash tears its n-th write.
    Tear = 15,
    /// Whether a replica's n-th write rots.
    Rot = 16,
    /// Whether a replica's n-th write lands elsewhere, and where.
    Misdirect = 17,
    /// Whether a replica's disk begins to lie in a tick, and for how long.
    Lie = 18,
    /// Whether a replica's disk becomes slow in a tick, how slow, and for how long.
    Slow = 19,
    /// The n-th value that `swarm` draws.
    Swarm = 20,
    /// Whether a disk at rest is wiped in a tick.
    Wipe = 21,
    /// The salt of a secret.
    Salt = 22,
    /// Whether a client logs in anew in a tick, and as whom.
    Login = 23,
    /// Whether the next sync of a replica's disk is made to fail in a tick.
    SyncFail = 24,
    /// Whether the next read of a replica's disk is made to fail in a tick.
    ReadFail = 25,
    /// Whether a replica's disk becomes full in a tick, and for how long.
    DiskFull = 26,
    /// Which link holds which type of message from a tick on.
    Hold = 27,
    /// Whether a crashed replica's snapshot is corrupted in a tick, and in which group.
    SnapshotRot = 28,
    /// Whether a crashed replica's superblock is corrupted in a tick, and which copy of which group.
    SuperblockRot = 29,
}

const _: () = assert!(
    Purpose::Delay as u64 == 1 && Purpose::Schedule as u64 == 10 && Purpose::Wipe as u64 == 21,
    "append only: a stream that gets another number moves every seed"
);

/// One small stream of draws.
#[derive(Clone, Debug)]
pub struct Rng {
    generator: Xoshiro256PlusPlus,
}

/// One draw. Where a stream is asked for no second one, its first alone costs half of it.
#[derive(Clone, Copy, Debug)]
pub struct Draw(u64);

impl Draw {
    /// The first draw of the stream of `purpose` and `key` below a child seed.
    #[must_use]
    pub fn keyed(child_seed: u64, purpose: Purpose, key: [u64; 2]) -> Self {
        Self(first_draw(named(child_seed, purpose, key)))
    }

    /// As a uniform draw from `0..bound`. The reduction is ours, so that a library upgrade moves no seed.
    ///
    /// # Panics
    /// If `bound` is zero, which is a bug of the caller.
    #[must_use]
    pub fn below(self, bound: u32) -> u32 {
        assert!(bound > 0, "a draw below zero has no outcome");
        let wide = (self.0 >> 32) * u64::from(bound);
        u32::try_from(wide >> 32).expect("the high half of a 32 by 32 bit product fits 32 bits")
    }

    /// Whether an event of probability `per_million` millionths happens. Callers skip the draw where
    /// the probability is zero, so that a feature that is off draws nothing.
    #[must_use]
    pub fn chance(self, per_million: u32) -> bool {
        self.below(MILLION) < per_million
    }

    /// As an exponential draw of the given mean, rounded down. `libm` gives the same bits on every
    /// target; the standard library's logarithm does not.
    #[must_use]
    pub fn exponential(self, mean: u32) -> u64 {
        let drawn = -libm::log(self.unit()) * f64::from(mean);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "the draw is finite, not negative and below 23 times a u32"
        )]
        let floor = drawn as u64;
        floor
    }

    /// The same, or `min` where that is more. It needs no logarithm for most of what lies below, since
    /// -ln u is never more than (1 - u) / u.
    #[must_use]
    pub fn exponential_from(self, min: u32, mean: u32) -> u64 {
        let unit = self.unit();
        if (1.0 - unit) * f64::from(mean) < unit * f64::from(min) {
            return u64::from(min);
        }
        self.exponential(mean).max(u64::from(min))
    }

    /// Above 0, and 1 at most.
    fn unit(self) -> f64 {
        (f64::from(self.below(u32::MAX)) + 1.0) / f64::from(u32::MAX)
    }
}

/// All dice of one purpose in one tick, for who asks only whether any of them strikes: mostly none does. A die that
/// does is the one whose stream [`Rng::strike`] gives, under the tick and its own key.
#[derive(Clone, Copy, Debug)]
pub struct Throw(u64);

impl Throw {
    /// Those of a tick.
    #[must_use]
    pub fn of(child_seed: u64, purpose: Purpose, tick: u64) -> Self {
        Self(mix(mix(child_seed, purpose as u64), tick))
    }

    /// Whether one of them strikes, with a probability of `per_million` millionths.
    #[must_use]
    #[inline]
    pub fn strikes(self, key: u64, per_million: u32) -> bool {
        per_million > 0 && Draw(first_draw(mix(self.0, key))).chance(per_million)
    }
}

impl Rng {
    /// The stream of `purpose` and `key` below a child seed.
    #[must_use]
    pub fn keyed(child_seed: u64, purpose: Purpose, key: [u64; 2]) -> Self {
        Self {
            generator: seeded(named(child_seed, purpose, key)),
        }
    }

    /// The same stream after its first draw, where that says that an event of probability `per_million`
    /// millionths happens. Most dice strike seldom and draw once, and are asked for in every tick: here a die
    /// that does not strike costs half a stream. A chance of zero draws nothing.
    #[must_use]
    #[inline]
    pub fn strike(
        child_seed: u64,
        purpose: Purpose,
        key: [u64; 2],
        per_million: u32,
    ) -> Option<Self> {
        if per_million == 0 {
            return None;
        }
        Self::draw_strike(child_seed, purpose, key, per_million)
    }

    /// Out of line, so that a disabled fault costs its caller only a comparison.
    #[inline(never)]
    fn draw_strike(
        child_seed: u64,
        purpose: Purpose,
        key: [u64; 2],
        per_million: u32,
    ) -> Option<Self> {
        let named = named(child_seed, purpose, key);
        let strikes = Draw(first_draw(named)).chance(per_million);
        strikes.then(|| {
            let mut generator = seeded(named);
            generator.next_u64();
            Self { generator }
        })
    }

    /// A uniform 64-bit draw.
    pub fn next_u64(&mut self) -> u64 {
        self.generator.next_u64()
    }

    /// The next draw.
    pub fn draw(&mut self) -> Draw {
        Draw(self.next_u64())
    }

    /// A uniform draw from `0..bound`.
    ///
    /// # Panics
    /// If `bound` is zero, which is a bug of the caller.
    pub fn below(&mut self, bound: u32) -> u32 {
        self.draw().below(bound)
    }

    /// A uniform draw from `low..=high`.
    pub fn between(&mut self, low: u32, high: u32) -> u32 {
        low + self.below(high - low + 1)
    }

    /// Whether an event of probability `per_million` millionths happens.
    pub fn chance(&mut self, per_million: u32) -> bool {
        self.draw().chance(per_million)
    }

    /// An exponential draw of the given mean, rounded down.
    pub fn exponential(&mut self, mean: u32) -> u64 {
        self.draw().exponential(mean)
    }
}

const MILLION: u32 = 1_000_000;

#[inline]
fn named(child_seed: u64, purpose: Purpose, key: [u64; 2]) -> u64 {
    mix(mix(mix(child_seed, purpose as u64), key[0]), key[1])
}

/// The first draw of a stream: two of its four words make it.
#[inline]
fn first_draw(seed: u64) -> u64 {
    let word = |place: u64| {
        let before = seed.wrapping_add(place.wrapping_mul(SPLIT_MIX_STEP));
        SplitMix64::from_seed(before.to_le_bytes()).next_u64()
    };
    let (first, last) = (word(0), word(3));
    first.wrapping_add(last).rotate_left(23).wrapping_add(first)
}

/// By how much SplitMix64 moves on between two words.
const SPLIT_MIX_STEP: u64 = 0x9E37_79B9_7F4A_7C15;

/// What `seed_from_u64` gives, word by word: it fills a slice of bytes in pieces, and most streams
/// are asked for one draw, so that seeding is their price.
fn seeded(seed: u64) -> Xoshiro256PlusPlus {
    let mut words = SplitMix64::from_seed(seed.to_le_bytes());
    let mut bytes = [0; 32];
    let (pieces, _) = bytes.as_chunks_mut::<8>();
    for piece in pieces {
        *piece = words.next_u64().to_le_bytes();
    }
    Xoshiro256PlusPlus::from_seed(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeding_by_words_gives_the_streams_of_the_library() {
        for seed in (0..1_000).chain([u64::MAX, 1 << 63]) {
            assert_eq!(seeded(seed), Xoshiro256PlusPlus::seed_from_u64(seed));
        }
    }

    #[test]
    fn a_die_strikes_where_its_stream_says_so_and_leaves_the_same_stream() {
        let mut strikes = 0;
        for key in 0..10_000 {
            let mut stream = Rng::keyed(3, Purpose::Lie, [key, 7]);
            let expected = stream.chance(250_000).then(|| stream.next_u64());
            let struck = Rng::strike(3, Purpose::Lie, [key, 7], 250_000);
            assert_eq!(struck.map(|mut rng| rng.next_u64()), expected, "{key}");
            let throw = Throw::of(3, Purpose::Lie, key);
            assert_eq!(throw.strikes(7, 250_000), expected.is_some(), "{key}");
            strikes += u32::from(expected.is_some());
        }
        assert!((2_300..2_700).contains(&strikes), "{strikes}");
        assert!(Rng::strike(3, Purpose::Lie, [0, 7], 0).is_none());
    }

    #[test]
    fn one_draw_is_the_first_of_its_stream_and_a_floor_changes_no_draw_above_it() {
        for key in 0..10_000 {
            let mut stream = Rng::keyed(3, Purpose::Disk, [key, 7]);
            let draw = Draw::keyed(3, Purpose::Disk, [key, 7]);
            let drawn = stream.exponential(1_000);
            assert_eq!(draw.exponential(1_000), drawn);
            for min in [0, 1, 300, 1_000, 5_000] {
                let floored = draw.exponential_from(min, 1_000);
                assert_eq!(floored, drawn.max(u64::from(min)), "{key} {min}");
            }
        }
    }

    #[test]
    fn streams_with_different_keys_differ() {
        let mut a = Rng::keyed(1, Purpose::Delay, [0, 1]);
        let mut b = Rng::keyed(1, Purpose::Delay, [1, 0]);
        let mut c = Rng::keyed(1, Purpose::Loss, [0, 1]);
        let drawn = [a.next_u64(), b.next_u64(), c.next_u64()];
        assert_ne!(drawn[0], drawn[1]);
        assert_ne!(drawn[0], drawn[2]);
        assert_ne!(drawn[1], drawn[2]);
    }

    #[test]
    fn draws_below_a_bound_cover_it_and_stay_below() {
        let mut rng = Rng::keyed(7, Purpose::Schedule, [0, 0]);
        let mut seen = [0_u32; 5];
        for _ in 0..5_000 {
            seen[rng.below(5) as usize] += 1;
        }
        assert!(seen.iter().all(|&count| count > 800), "{seen:?}");
    }

    #[test]
    fn exponential_draws_have_about_their_mean() {
        let mut rng = Rng::keyed(7, Purpose::Delay, [0, 0]);
        let total: u64 = (0..20_000).map(|_| rng.exponential(50)).sum();
        let mean = total / 20_000;
        assert!((46..=53).contains(&mean), "{mean}");
    }

    #[test]
    fn a_pinned_seed_gives_pinned_draws() {
        let seeds = Seeds::derive(211);
        let mut rng = Rng::keyed(seeds.network, Purpose::Delay, [3, 4]);
        let drawn: Vec<u64> = (0..4).map(|_| rng.exponential(1_000)).collect();
        let again: Vec<u64> = {
            let mut rng = Rng::keyed(Seeds::derive(211).network, Purpose::Delay, [3, 4]);
            (0..4).map(|_| rng.exponential(1_000)).collect()
        };
        assert_eq!(drawn, again);
    }
}
