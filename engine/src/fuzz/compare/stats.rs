//! Percentiles and a significance test, in integers.

use serde::Serialize;

use crate::collections::VecMap;

/// The duration of a failover that did not end. It sorts after every other.
pub(super) const NEVER: u32 = u32::MAX;

/// The 1% point of the chi-squared distribution with one degree of freedom, times 100.
const CHI_SQUARED_1_PERCENT: u64 = 664;

/// Nearest-rank percentiles. One is `None` if it falls on a run that never recovered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Percentiles {
    /// The number of samples.
    pub count: u64,
    /// The sum of the samples, without the runs that never recovered.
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
    pub(crate) fn add(&mut self, value: u32, count: u32) {
        let sum = self.0.entry(value).or_default();
        *sum = sum.saturating_add(count);
    }

    /// Each value with its count, smallest first.
    pub(super) fn counts(&self) -> impl Iterator<Item = (u32, u32)> {
        self.0.iter().map(|(&value, &count)| (value, count))
    }

    /// Returns `None` without samples.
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
}

impl Difference {
    /// A two-sided sign test at the 1% level, with continuity correction.
    pub(super) fn from_signs(lower: u64, higher: u64) -> Self {
        let lead = lower.abs_diff(higher).saturating_sub(1);
        if lower + higher == 0 {
            Self::Same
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
