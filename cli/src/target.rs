//! The run that `shrink`, `odds` and `test` analyze, and the violation that they look for.

use engine::error::InputError;
use engine::fuzz::{FirstFailure, Limit};
use engine::ids::Tick;
use engine::scenario::{Action, Run, TimedAction, Verb};

use crate::args::analysis::LinkArgs;
use crate::args::values;
use crate::links;
use crate::watchdog::MONITOR;

/// A run to analyze, and the point at which it ends.
pub(crate) struct Target {
    pub(crate) run: Run,
    pub(crate) limit: Limit,
}

impl Target {
    /// Reads the share URL. The run ends at the URL's `at` position, or else after quiescing.
    pub(crate) fn read(arguments: &LinkArgs) -> Result<Self, InputError> {
        let mut run = links::read(arguments.link.text())?;
        let ticks = values::ticks(&arguments.ticks)?;
        if let Some(at) = run.at {
            return Ok(Self {
                run,
                limit: Limit::At(at.tick),
            });
        }
        let last = run.acts.last().map_or(Tick(0), |timed| timed.tick);
        let begin = Tick(u64::from(ticks).max(last.0) + 1);
        let settles = |timed: &TimedAction| timed.action.verb == Verb::Settle;
        if !run.acts.iter().any(settles) {
            run.add_act(TimedAction {
                tick: begin,
                action: Action {
                    verb: Verb::Settle,
                    group: None,
                },
            });
        }
        Ok(Self {
            run,
            limit: Limit::Settled(begin),
        })
    }

    /// Returns the requested invariant, or else the first one violated. `None` if stopped early.
    pub(crate) fn invariant(
        &self,
        requested: Option<&str>,
        stop: &dyn Fn() -> bool,
    ) -> Result<Option<FirstFailure>, InputError> {
        match requested {
            Some(text) => values::invariant(text).map(FirstFailure::Broken).map(Some),
            None => FirstFailure::find(&self.run, self.limit, stop, MONITOR),
        }
    }
}

/// Returns the error for a run that never reaches the goal.
pub(crate) fn goal_not_reached(what: &str) -> InputError {
    InputError::new(
        "--link",
        format!("the run never reaches {what}"),
        "a run that does so by its `at` position or within --ticks",
    )
}
