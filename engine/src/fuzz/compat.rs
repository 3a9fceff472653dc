//! Names of earlier releases.

use crate::error::InputError;
use crate::fuzz::{
    FirstFailure, FuzzRun, JumpSearch, Limit, Mutant, OutcomeQuery, TickSample, Trial,
};
use crate::ids::Tick;
use crate::run::Simulation;
use crate::scenario::Run;
use crate::vsr::mutation::Mutations;

#[doc(hidden)]
impl FuzzRun {
    #[deprecated = "use `in_fault_phase`"]
    pub fn rages(&self) -> bool {
        self.in_fault_phase()
    }
    #[deprecated = "use `advance`"]
    pub fn go_on(&mut self) -> bool {
        self.advance()
    }
    #[deprecated = "use `simulation`"]
    pub fn session(&self) -> &Simulation {
        self.simulation()
    }
}

#[doc(hidden)]
impl FirstFailure {
    #[deprecated = "use `find`"]
    pub fn first_of(run: &Run, limit: Limit) -> Result<Self, InputError> {
        Self::find(run, limit)
    }
    #[deprecated = "use `find_unless`"]
    pub fn first_unless(
        run: &Run,
        limit: Limit,
        stop: &dyn Fn() -> bool,
    ) -> Result<Option<Self>, InputError> {
        Self::find_unless(run, limit, stop)
    }
}

#[doc(hidden)]
impl Mutant {
    #[deprecated = "use `story_run`"]
    pub fn schedule(&self, mutations: Mutations) -> Run {
        self.story_run(mutations)
    }
    #[deprecated = "use `try_story`"]
    pub fn try_schedule(&self) -> Trial {
        self.try_story()
    }
}

#[doc(hidden)]
impl OutcomeQuery {
    #[deprecated = "use `parse`"]
    pub fn read(text: &str, run: &Run, within_ticks: Option<u32>) -> Result<Self, InputError> {
        Self::parse(text, run, within_ticks)
    }
}

#[doc(hidden)]
impl TickSample {
    #[deprecated = "use `probability`"]
    pub fn share(&self) -> f64 {
        self.probability()
    }
}

#[doc(hidden)]
impl JumpSearch {
    #[deprecated = "use `next_tick`"]
    pub fn next_moment(&mut self) -> Option<Tick> {
        self.next_tick()
    }
    #[deprecated = "use `record`"]
    pub fn learn(&mut self, moment: TickSample) {
        self.record(moment);
    }
    #[deprecated = "use `samples`"]
    pub fn known(&self) -> &[TickSample] {
        self.samples()
    }
}
