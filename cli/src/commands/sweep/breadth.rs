//! What a sweep tried and what it could not check: its seeds by strategy, by class of configuration
//! and by suspended liveness check.

use std::collections::BTreeMap;
use std::time::Duration;

use engine::fuzz::rotation::{DIMENSIONS, Dimension};
use engine::scenario::Run;
use serde_json::{Map, Value, json};

use crate::commands::sweep::resume_file::Row;
use crate::output::summary::counted;

#[derive(Default)]
struct StrategyTotals {
    seeds: u64,
    failures: u64,
    /// The time that worker threads spent on its seeds. Resumed seeds add none.
    busy: Duration,
}

/// The totals of each strategy of `--all`. Empty in other sweeps.
#[derive(Default)]
pub(crate) struct Strategies(BTreeMap<String, StrategyTotals>);

impl Strategies {
    pub(crate) fn add(&mut self, row: &Row, busy: Duration) {
        if let Some(name) = &row.strategy {
            let totals = self.0.entry(name.clone()).or_default();
            totals.seeds += 1;
            totals.failures += u64::from(row.verdict.is_failure());
            totals.busy += busy;
        }
    }

    pub(crate) fn text(&self) -> String {
        if self.0.is_empty() {
            return String::new();
        }
        let all: Duration = self.0.values().map(|it| it.busy).sum();
        let lines = self.0.iter().map(|(name, it)| {
            let share = match all {
                Duration::ZERO => String::new(),
                _ => format!(
                    ", {:.0}% of CPU time",
                    100.0 * it.busy.div_duration_f64(all)
                ),
            };
            let seeds = counted(it.seeds, "seed", "seeds");
            format!("  {name:<15} {seeds}, {} failed{share}\n", it.failures)
        });
        format!("strategies\n{}", lines.collect::<String>())
    }

    pub(crate) fn json(&self) -> Value {
        let all = self.0.iter().map(|(name, it)| {
            let seconds = it.busy.as_secs_f64();
            let totals = json!({ "seeds": it.seeds, "failures": it.failures, "seconds": seconds });
            (name.clone(), totals)
        });
        Value::Object(all.collect())
    }
}

/// When liveness checks were suspended.
#[derive(Default)]
pub(crate) struct Suspensions {
    /// The seeds and ticks, keyed like [`Row::suspensions`].
    by_reason: BTreeMap<String, (u64, u64)>,
    /// The seeds with any suspension.
    seeds: u64,
}

impl Suspensions {
    pub(crate) fn add(&mut self, row: &Row) {
        self.seeds += u64::from(!row.suspensions.is_empty());
        for (key, added) in &row.suspensions {
            let (seeds, ticks) = self.by_reason.entry(key.clone()).or_default();
            *seeds += 1;
            *ticks += added;
        }
    }

    /// Empty if there were none.
    pub(crate) fn summary(&self) -> String {
        if self.seeds == 0 {
            return String::new();
        }
        let seeds = counted(self.seeds, "seed", "seeds");
        format!("a liveness check, for part of {seeds} (--coverage lists the reasons)")
    }

    /// One text for each invariant and reason.
    pub(crate) fn lines(&self) -> impl Iterator<Item = String> {
        self.by_reason.iter().map(|(key, &(seeds, ticks))| {
            let each = counted(ticks / seeds, "tick", "ticks");
            format!(
                "{key}: in {}, for {each} on average",
                counted(seeds, "seed", "seeds")
            )
        })
    }

    pub(crate) fn json(&self) -> Value {
        let all = self.by_reason.iter().map(|(key, (seeds, ticks))| {
            let (invariant, reason) = key.split_once(' ').unwrap_or((key, ""));
            json!({ "invariant": invariant, "reason": reason, "seeds": seeds, "ticks": ticks })
        });
        all.collect()
    }
}

/// The number of seeds in each class of each of the [`DIMENSIONS`].
pub(crate) struct Configurations(Vec<Vec<u64>>);

impl Default for Configurations {
    fn default() -> Self {
        Self(
            DIMENSIONS
                .iter()
                .map(|it| vec![0; it.classes.len()])
                .collect(),
        )
    }
}

impl Configurations {
    pub(crate) fn add(&mut self, run: &Run) {
        for (dimension, seeds) in DIMENSIONS.iter().zip(&mut self.0) {
            seeds[dimension.class_of(run)] += 1;
        }
    }

    fn dimensions(&self) -> impl Iterator<Item = (&'static str, Vec<(&'static str, u64)>)> {
        let named = |(it, seeds): (&Dimension, &Vec<u64>)| {
            let classes = it.classes.iter().copied().zip(seeds.iter().copied());
            (it.name, classes.collect())
        };
        DIMENSIONS.iter().zip(&self.0).map(named)
    }

    /// The classes without a seed, such as `replicas=9`.
    fn never_drawn(&self) -> Vec<String> {
        let never = self.dimensions().flat_map(|(name, classes)| {
            let empty = classes.into_iter().filter(|&(_, seeds)| seeds == 0);
            empty.map(move |(class, _)| format!("{name}={class}"))
        });
        never.collect()
    }

    pub(crate) fn summary(&self) -> String {
        let all: usize = self.0.iter().map(Vec::len).sum();
        format!(
            "{} of {all} configurations drawn",
            all - self.never_drawn().len()
        )
    }

    pub(crate) fn text(&self) -> String {
        let mut text = "seeds by configuration\n".to_owned();
        for (name, classes) in self.dimensions() {
            let drawn = classes.iter().filter(|(_, seeds)| *seeds > 0);
            let drawn = Vec::from_iter(drawn.map(|(class, seeds)| format!("{class}: {seeds}")));
            text += &format!("  {name:<19} {}\n", drawn.join("   "));
        }
        match self.never_drawn().as_slice() {
            [] => text,
            never => text + &format!("never drawn\n  {}\n", never.join(" ")),
        }
    }

    pub(crate) fn json(&self) -> Value {
        let seeds = self.dimensions().map(|(name, classes)| {
            let classes = classes
                .into_iter()
                .map(|(class, n)| (class.to_owned(), n.into()));
            (name.to_owned(), Value::Object(classes.collect()))
        });
        json!({ "seeds": seeds.collect::<Map<_, _>>(), "never_drawn": self.never_drawn() })
    }
}
