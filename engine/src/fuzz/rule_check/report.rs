//! What a check of written rules reports, to the page and to the CLI.

use serde::Serialize;
use vsr::ids::{Op, ReplicaId, Tick, View};
use vsr::written::RuleName;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum RuleStage {
    Attack,
    Case,
    Seeds,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub enum RuleStepState {
    Waiting,
    Running,
    Passed,
    Failed,
}

/// One line of the checklist.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleStep {
    pub(crate) stage: RuleStage,
    pub name: String,
    pub state: RuleStepState,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleProgress {
    pub steps: Vec<RuleStep>,
    /// Seeds run in order, from 1.
    pub(crate) seeds_passed: u32,
    pub(crate) seeds: u32,
    pub is_shrinking: bool,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum RuleOutcome {
    Passed { summary: String, notes: Vec<String> },
    Failed { failure: Box<RuleFailure> },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum RuleHarm {
    LostWrite,
    ExecutedTwice,
    /// Another safety invariant was violated.
    Unsafe,
    StopsServing,
    /// The rule overflowed or divided by zero.
    Arithmetic,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleFailure {
    pub(crate) stage: RuleStage,
    pub(crate) seed: Option<u64>,
    /// Names the run.
    pub title: String,
    pub(crate) harm: RuleHarm,
    pub headline: &'static str,
    pub harm_text: String,
    pub(crate) invariant: Option<&'static str>,
    /// The shrunk run with the rules, at the tick of the harm.
    pub link: String,
    pub tick: Tick,
    /// Its actions in words.
    pub steps: Vec<String>,
    pub decision: Option<RuleDecision>,
}

/// A decision of the failed run that the built-in rule would have made otherwise.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleDecision {
    pub(super) rule: RuleName,
    /// The expression.
    pub(crate) text: String,
    pub tick: Tick,
    pub(crate) replica: ReplicaId,
    pub situation: String,
    pub conclusion: String,
    /// The columns of the tiles.
    pub(crate) ops: Vec<Op>,
    /// One for each log, or a single one for the other rules.
    pub rows: Vec<RuleRow>,
}

/// One evaluation of a rule.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleRow {
    pub replica: ReplicaId,
    /// Every name that the rule could read.
    pub reads: Vec<RuleRead>,
    pub gives: String,
    pub is_chosen: bool,
    /// One for each column. Null beyond the log's end.
    pub(crate) tiles: Vec<Option<RuleTile>>,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleRead {
    pub name: &'static str,
    pub value: u64,
    pub(crate) is_used: bool,
}

#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct RuleTile {
    pub(crate) op: Op,
    /// Null if no DoViewChange lists the entry.
    pub(crate) view: Option<View>,
    /// The message, if a script wrote it.
    pub(crate) text: Option<String>,
    /// As far as its replica knows.
    pub(crate) is_committed: bool,
    pub(crate) is_lost: bool,
}
