//! The seeds of a sweep: a range, optionally split into shards.

use std::fmt;
use std::ops::RangeInclusive;
use std::time::{SystemTime, UNIX_EPOCH};

use engine::error::InputError;
use engine::scenario::{seeds_from_text, whole_number};

use crate::args::SweepArgs;

/// Size of the default seed range, which changes daily.
const SEEDS_A_DAY: u64 = 1_000_000;

/// The same for `--all`, whose short runs would use up a million seeds within a night.
const SEEDS_A_DAY_OF_ALL: u64 = 1_000_000_000;

const SECONDS_A_DAY: u64 = 24 * 60 * 60;

/// One shard of a seed range: every `shard_count`th seed, starting at offset `shard_index`.
#[derive(Clone, Debug)]
pub(crate) struct Seeds {
    range: RangeInclusive<u64>,
    shard_index: u64,
    shard_count: u64,
    /// The range is a default that only supplies seeds, until the time is up or the user interrupts.
    is_open_ended: bool,
}

impl Seeds {
    /// Parses `--seeds` and the shard flags.
    pub(crate) fn read(arguments: &SweepArgs) -> Result<Self, InputError> {
        let range = match &arguments.seeds {
            Some(text) => seeds_from_text("--seeds", text)?,
            None if arguments.all => today(SEEDS_A_DAY_OF_ALL),
            None => today(SEEDS_A_DAY),
        };
        let (shard_index, shard_count) = match (&arguments.shard_index, &arguments.shard_count) {
            (Some(index), Some(count)) => {
                let count = whole_number("--shard-count", count, 1..=u64::MAX)?;
                (whole_number("--shard-index", index, 0..=count - 1)?, count)
            }
            _ => (0, 1),
        };
        Ok(Self {
            range,
            shard_index,
            shard_count,
            is_open_ended: arguments.seeds.is_none()
                && (arguments.all || arguments.seconds.is_some()),
        })
    }

    /// Returns the first seed of the whole range, which may belong to another shard.
    pub(crate) fn first(&self) -> u64 {
        *self.range.start()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = u64> + use<> {
        let (last, step) = (*self.range.end(), self.shard_count);
        let within = move |seed: &u64| *seed <= last;
        let first = self.range.start().checked_add(self.shard_index);
        std::iter::successors(first.filter(within), move |seed| {
            seed.checked_add(step).filter(within)
        })
    }

    pub(crate) fn contains(&self, seed: u64) -> bool {
        self.range.contains(&seed)
            && (seed - self.range.start()) % self.shard_count == self.shard_index
    }

    /// The number of seeds that the sweep is meant to finish, if there is one.
    pub(crate) fn goal(&self) -> Option<u64> {
        (!self.is_open_ended).then(|| self.count())
    }

    /// Returns the number of seeds in this shard, saturating at `u64::MAX`.
    pub(crate) fn count(&self) -> u64 {
        let last = self.range.end() - self.range.start();
        match last.checked_sub(self.shard_index) {
            Some(after) => (after / self.shard_count).saturating_add(1),
            None => 0,
        }
    }
}

impl fmt::Display for Seeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seeds {} to {}", self.range.start(), self.range.end())?;
        if self.shard_count > 1 {
            write!(f, ", shard {} of {}", self.shard_index, self.shard_count)?;
        }
        Ok(())
    }
}

/// Returns today's default seed range, derived from the days since 1970.
fn today(count: u64) -> RangeInclusive<u64> {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    let day = since.map_or(0, |since| since.as_secs() / SECONDS_A_DAY);
    let first = day * count;
    first..=first + count - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seeds(range: RangeInclusive<u64>, shard_index: u64, shard_count: u64) -> Seeds {
        Seeds {
            range,
            shard_index,
            shard_count,
            is_open_ended: false,
        }
    }

    #[test]
    fn shard_yields_only_its_own_seeds() {
        for index in 0..4 {
            let shard = seeds(10..=19, index, 4);
            let expected: Vec<u64> = (10..=19).filter(|&seed| shard.contains(seed)).collect();
            assert_eq!(shard.iter().collect::<Vec<_>>(), expected);
            assert_eq!(shard.count(), expected.len() as u64);
        }
        assert_eq!(seeds(5..=6, 2, 9).iter().next(), None);
    }

    #[test]
    fn full_u64_range_shards_without_overflow() {
        let shard = seeds(0..=u64::MAX, 0, u64::MAX);
        assert_eq!(shard.iter().collect::<Vec<_>>(), [0, u64::MAX]);
        assert_eq!(shard.count(), 2);
        assert_eq!(seeds(0..=u64::MAX, 0, 1).count(), u64::MAX);
    }
}
