//! Percentiles and a significance test, in integers.

use serde::Serialize;
use vsr::collections::VecMap;

/// The duration of a failover or a wait that did not end. It sorts after every other.
pub(super) const NEVER: u32 = u32::MAX;

/// The 1% point of the chi-squared distribution with one degree of freedom, times 100.
const CHI_SQUARED_1_PERCENT: u64 = 664;

/// With fewer pairs of runs, the sign test can show no difference.
const PAIRS_MIN: u64 = 9;

/// Nearest-rank percentiles. One is `None` if it falls on a sample that never ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Percentiles {
    /// The number of samples.
    pub count: u64,
    /// The sum of the samples, without those that never ended.
    pub sum: u64,
    pub p50: Option<u32>,
    pub p90: Option<u32>,
    pub p99: Option<u32>,
    pub max: Option<u32>,
}

/// How often each value occurred.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Histogram(VecMap<u32, u32>);

impl Histogram {
    #[inline(never)]
    pub(crate) fn add(&mut self, value: u32, count: u32) {
        if count > 0 {
            let sum = self.0.entry(value).or_default();
            *sum = sum.saturating_add(count);
        }
    }

    pub(super) fn merge(&mut self, other: &Self) {
        for (value, count) in other.counts() {
            self.add(value, count);
        }
    }

    /// The samples that are at most `most`.
    pub(super) fn up_to(&self, most: u32) -> Self {
        let mut part = Self::default();
        for (value, count) in self.counts().take_while(|&(value, _)| value <= most) {
            part.add(value, count);
        }
        part
    }

    pub(super) fn count_of(&self, value: u32) -> u32 {
        self.0.get(&value).copied().unwrap_or(0)
    }

    /// The number of samples.
    pub(super) fn len(&self) -> u64 {
        self.counts().map(|(_, count)| u64::from(count)).sum()
    }

    /// Each value with its count, smallest first.
    pub(super) fn counts(&self) -> impl Iterator<Item = (u32, u32)> {
        self.0.iter().map(|(&value, &count)| (value, count))
    }

    /// Returns `None` without samples.
    #[inline(never)]
    pub(crate) fn percentiles(&self) -> Option<Percentiles> {
        let (mut count, mut sum) = (0, 0);
        for (value, times) in self.counts() {
            count += u64::from(times);
            sum += u64::from(times) * u64::from(if value == NEVER { 0 } else { value });
        }
        let [p50, p90, p99, max] = [50, 90, 99, 100].map(|percent| {
            let (rank, mut seen) = ((count * percent).div_ceil(100), 0);
            let found = self.counts().find(|&(_, times)| {
                seen += u64::from(times);
                seen >= rank
            });
            found.map(|(value, _)| value).filter(|&it| it != NEVER)
        });
        (count > 0).then_some(Percentiles {
            count,
            sum,
            p50,
            p90,
            p99,
            max,
        })
    }
}

/// How a variant's runs compare with the first variant's runs of the same seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Difference {
    Lower,
    Higher,
    /// Chance could explain how many seeds are higher and how many lower.
    WithinNoise,
    /// Equal in every seed.
    Same,
    /// Most seeds differ one way, but the overall figure does not, or the better side recovers less often.
    Mixed,
    TooFewSeeds,
}

impl Difference {
    /// The verdict in words.
    #[must_use]
    pub(crate) fn text(self) -> &'static str {
        match self {
            Self::Lower => "usually lower",
            Self::Higher => "usually higher",
            Self::WithinNoise => "within noise",
            Self::Same => "same",
            Self::Mixed => "mixed",
            Self::TooFewSeeds => "too few seeds",
        }
    }

    /// A two-sided sign test at the 1% level, with continuity correction. `pairs` includes the ties.
    pub(super) fn from_signs(lower: u64, higher: u64, pairs: u64) -> Self {
        let lead = lower.abs_diff(higher).saturating_sub(1);
        if lower + higher == 0 {
            Self::Same
        } else if pairs < PAIRS_MIN {
            Self::TooFewSeeds
        } else if 100 * lead * lead < CHI_SQUARED_1_PERCENT * (lower + higher) {
            Self::WithinNoise
        } else if lower > higher {
            Self::Lower
        } else {
            Self::Higher
        }
    }
}

/// Converts a count or a number of ticks. An experiment's limits keep them in range.
pub(super) fn narrow(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(NEVER - 1)
}
