//! What is looked for in a link's run, and how far: for the commands that take a run apart. Must never
//! print anything.

use engine::error::InputError;
use engine::hunt::{Limit, Shown};
use engine::ids::Tick;
use engine::scenario::{Action, Run, TimedAct, Verb};

use crate::args::hunt::LinkArgs;
use crate::args::values;
use crate::links;

/// A run, and how far it is played.
pub(crate) struct Target {
    pub(crate) run: Run,
    pub(crate) limit: Limit,
}

impl Target {
    /// The run of a link: to its place, or through an end phase.
    pub(crate) fn read(arguments: &LinkArgs) -> Result<Self, InputError> {
        let mut run = links::read(arguments.link.text())?;
        let ticks = values::ticks(&arguments.ticks)?;
        if let Some(at) = run.at {
            return Ok(Self {
                run,
                limit: Limit::At(at.tick),
            });
        }
        let last = run.acts.last().map_or(Tick(0), |act| act.tick);
        let begin = Tick(u64::from(ticks).max(last.0) + 1);
        let settles = |act: &TimedAct| act.action.verb == Verb::Settle;
        if !run.acts.iter().any(settles) {
            run.add_act(TimedAct {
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

    /// The property that was asked for, or the first that breaks. `None` if `stop` came first.
    pub(crate) fn property(
        &self,
        asked: Option<&str>,
        stop: &dyn Fn() -> bool,
    ) -> Result<Option<Shown>, InputError> {
        match asked {
            Some(text) => values::property(text).map(Shown::Broken).map(Some),
            None => Shown::first_unless(&self.run, self.limit, stop),
        }
    }
}

/// The refusal of a run that shows nothing.
pub(crate) fn nothing_shown(what: &str) -> InputError {
    InputError::new(
        "--link",
        format!("the run never reaches {what}"),
        "a run that does so by its `at` position or within --ticks",
    )
}
