//! The failure message of a library user's test, which tells what happened.

use vsr::ids::{GROUP_PARTITION_0, Tick};

use crate::explain::select::happened::WhatHappenedReplay;
use crate::oracle::Violation;
use crate::run::Simulation;

/// # Failure messages
impl Simulation {
    /// Succeeds if no invariant has been violated so far.
    ///
    /// The checkers run continuously. Convergence and the linearizability search also need
    /// [`finish`](Self::finish).
    ///
    /// # Errors
    /// The first violation. A livelock in the simulator, or a stop at the memory limit, counts as a failed assertion
    /// (I0). When printed, it ends with [what happened](Self::what_happened) until then, for which the first
    /// failing call replays the run.
    pub fn check_invariants(&self) -> Result<(), Violation> {
        let Some(mut violation) = self.first_violation() else {
            return Ok(());
        };
        let told = (self.failure_account).get_or_init(|| self.what_happened_until(violation.tick));
        violation.what_happened = Some(told.as_str().into());
        Err(violation)
    }

    /// Tells what has happened so far in a headline and at most eight steps, for the message of an assertion.
    ///
    /// It replays a copy of the run. The words may change in any release.
    #[must_use]
    pub fn what_happened(&self) -> String {
        self.what_happened_until(self.now())
    }

    fn what_happened_until(&self, until: Tick) -> String {
        if let Some(refusal) = self.what_happened_refusal() {
            return format!("It cannot be told: {refusal}.");
        }
        let has_failed = self.first_violation().is_some();
        let replay = WhatHappenedReplay::new(self.run(), "run", GROUP_PARTITION_0);
        match replay.map(|it| it.monitored(self.monitor())) {
            Ok(replay) if has_failed => replay.with_final_checks().finish(until).to_string(),
            Ok(replay) => replay.finish(until).to_string(),
            Err(error) => format!("The run cannot be replayed: {error}."),
        }
    }
}
