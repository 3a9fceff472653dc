//! The flags of `sweep --crash-points`.

use std::ops::RangeInclusive;

use clap::Args;
use engine::ReplicaId;
use engine::error::InputError;
use engine::fuzz::crash_points::Scope;
use engine::scenario::{Run, whole_number};

use super::values;

/// The highest `--max-cases`. The list of cases is kept in memory.
const CASES_MAX: u32 = 10_000_000;

const HEADING: &str = "Crash points";

#[derive(Args)]
pub(crate) struct CrashPointArgs {
    /// Keep the seed of --link, and crash at each write and fsync of its run in every way: kill or power cut, with
    /// unsynced writes lost, torn or written back. Then restart, quiesce and check every invariant. --json prints
    /// every case with its URL, and --verbose every write and fsync
    #[arg(
        long,
        requires = "link",
        conflicts_with_all = [
            "seeds", "resume", "shard_index", "shard_count", "coverage", "all", "strategy", "actions", "--story", "--no-quiesce",
        ],
        help_heading = HEADING,
        hide_short_help = true
    )]
    pub(crate) crash_points: bool,
    /// Crash all replicas at each crash point, instead of only the one that writes
    #[arg(long, help_heading = HEADING, hide_short_help = true)]
    crash_together: bool,
    /// Crash only in these ticks: 100..200 (exclusive), 100..=199 (inclusive) or 100.. [default: the whole fault phase]
    #[arg(long, value_name = "A..B", allow_hyphen_values = true)]
    #[arg(help_heading = HEADING, hide_short_help = true)]
    crash_ticks: Option<String>,
    /// Crash only at the writes and fsyncs of this replica, such as 0
    #[arg(long, value_name = "REPLICA", allow_hyphen_values = true)]
    #[arg(help_heading = HEADING, hide_short_help = true)]
    crash_replica: Option<String>,
    /// Refuse a run with more cases than this [default: 50000]
    #[arg(long, value_name = "COUNT", allow_hyphen_values = true)]
    #[arg(help_heading = HEADING, hide_short_help = true)]
    max_cases: Option<String>,
}

impl CrashPointArgs {
    /// Fails if a flag needs `--crash-points` and lacks it. clap's `requires` would pass whenever a
    /// flag that conflicts with `--crash-points` is given, such as `--seeds`.
    pub(crate) fn refuse_stray_flags(&self) -> Result<(), InputError> {
        let flags = [
            ("--crash-together", self.crash_together),
            ("--crash-ticks", self.crash_ticks.is_some()),
            ("--crash-replica", self.crash_replica.is_some()),
            ("--max-cases", self.max_cases.is_some()),
        ];
        match flags.into_iter().find(|it| it.1 && !self.crash_points) {
            Some((flag, _)) => Err(InputError::new(flag, "given alone", "--crash-points too")),
            None => Ok(()),
        }
    }

    /// The crash points that the flags choose in a run whose fault phase lasts for `ticks`.
    pub(crate) fn scope(&self, run: &Run, ticks: u32) -> Result<Scope, InputError> {
        let mut scope = Scope::new(match &self.crash_ticks {
            Some(text) => tick_range(text, ticks)?,
            None => 1..=ticks,
        });
        scope.together = self.crash_together;
        if let Some(text) = &self.crash_replica {
            let replicas = 0..=run.cluster.replicas - 1;
            scope.replica = Some(ReplicaId(whole_number("--crash-replica", text, replicas)?));
        }
        if let Some(text) = &self.max_cases {
            scope.cases_max = whole_number("--max-cases", text, 1..=CASES_MAX)?;
        }
        Ok(scope)
    }
}

/// Parses `--crash-ticks`. An open range ends with the fault phase, and a closed one may extend it.
fn tick_range(text: &str, fault_ticks: u32) -> Result<RangeInclusive<u32>, InputError> {
    const FLAG: &str = "--crash-ticks";
    let tick = |text| values::tick(FLAG, text).map(|it| u32::try_from(it).unwrap_or(u32::MAX));
    let wrong = |expected: &str| InputError::new(FLAG, text, expected);
    let (first, last) = text
        .split_once("..")
        .filter(|(first, last)| !first.is_empty() && *last != "=")
        .ok_or_else(|| wrong("a range of ticks, such as 100..200, 100..=199 or 100.."))?;
    let first = tick(first)?.max(1);
    let (last, expected) = match last.strip_prefix('=') {
        None if last.is_empty() => (
            fault_ticks,
            format!("a start within the fault phase, which ends at tick {fault_ticks}"),
        ),
        None => (tick(last)?.saturating_sub(1), NOT_EMPTY.to_owned()),
        Some(last) => (tick(last)?, NOT_EMPTY.to_owned()),
    };
    match first <= last {
        true => Ok(first..=last),
        false => Err(wrong(&expected)),
    }
}

const NOT_EMPTY: &str = "a range with at least one tick after tick 0";
