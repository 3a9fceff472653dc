//! What a run shows first: which property it breaks, or that the engine fails. Must never know who asks.

use std::cell::Cell;

use super::goal::{EngineFails, Goal, Reaches};
use super::probe::{Limit, play_unless};
use crate::error::InputError;
use crate::oracle::Property;
use crate::run::Session;
use crate::scenario::{Claim, Run};

/// What a run shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// A violation of this property before all others.
    Broken(Property),
    /// The engine fails.
    EngineFault,
    /// Nothing.
    Nothing,
}

impl Shown {
    /// What a run shows first up to a limit.
    ///
    /// # Errors
    /// If the run contradicts itself.
    pub fn first_of(run: &Run, limit: Limit) -> Result<Self, InputError> {
        Ok(Self::first_unless(run, limit, &|| false)?.unwrap_or(Self::Nothing))
    }

    /// Like [`Shown::first_of`], but abandons a long run and returns `None` once `stop` is true.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn first_unless(
        run: &Run,
        limit: Limit,
        stop: &dyn Fn() -> bool,
    ) -> Result<Option<Self>, InputError> {
        let goal = AnyTrouble(Cell::new(Self::Nothing));
        Ok(play_unless(run, None, &goal, limit, stop)?.map(|_| goal.0.get()))
    }
}

/// Met by any failure, and remembers which one.
struct AnyTrouble(Cell<Shown>);

impl Goal for AnyTrouble {
    fn name(&self) -> String {
        "a violation or an engine fault".into()
    }

    fn is_met(&self, session: &Session) -> bool {
        let failed =
            EngineFails.is_met(session) || Reaches(Claim::Violation(None).into()).is_met(session);
        if failed {
            let first = session.violations().first().map(|found| found.property);
            self.0.set(first.map_or(Shown::EngineFault, Shown::Broken));
        }
        failed
    }

    fn needs_histories(&self) -> bool {
        true
    }
}
