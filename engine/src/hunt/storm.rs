//! Executes one fuzzing run: a fault phase, then a quiesce phase in which a healed quorum must
//! converge. The run advances in slices, so that the caller can report progress.

use super::actions::{ActionFuzzer, Strategy};
use crate::error::InputError;
use crate::gates::Gates;
use crate::run::Session;
use crate::scenario::Run;
use crate::trace::Recorder;

/// Ticks per slice, which take a few milliseconds of real time.
const SLICE_TICKS: u32 = 1_000;

/// The phases of a fuzzing run, and the minimum activity required of it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Storm {
    /// The length of the fault phase.
    pub ticks: u32,
    /// Whether a quiesce phase follows, in which the cluster must converge.
    pub settle: bool,
    /// Whether all faults are healed before the quiesce phase.
    pub heal: bool,
    /// The minimum activity, below which the verdict is vacuous.
    pub gates: Gates,
}

/// A fuzzing run in progress.
pub struct Storming {
    session: Session,
    storm: Storm,
    left: u32,
    fuzzer: Option<ActionFuzzer>,
    is_over: bool,
}

impl Storming {
    /// Starts a run at its first tick.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn begin(run: Run, options: Storm, recorder: Recorder) -> Result<Self, InputError> {
        let mut simulation = Session::new(run, recorder)?;
        simulation.set_gates(options.gates);
        simulation.keep_histories();
        Ok(Self {
            session: simulation,
            storm: options,
            left: options.ticks,
            fuzzer: None,
            is_over: false,
        })
    }

    /// Adds fuzzed actions to the fault phase.
    pub fn fuzz_actions(&mut self, strategy: Strategy) {
        self.fuzzer = Some(ActionFuzzer::new(strategy, self.session.run(), self.left));
    }

    /// Whether the fault phase is still running.
    #[must_use]
    pub fn rages(&self) -> bool {
        self.left > 0
    }

    /// Advances by one slice of ticks. Returns true once the run has finished.
    pub fn go_on(&mut self) -> bool {
        if self.left > 0 {
            let slice = self.left.min(SLICE_TICKS);
            self.left -= slice;
            if let Some(fuzzer) = &mut self.fuzzer {
                if !fuzzer.advance(&mut self.session, slice) || self.left == 0 {
                    self.left = 0;
                    fuzzer.finish(&mut self.session);
                }
            } else {
                self.session.advance_ticks(slice);
            }
            if self.left == 0 && self.storm.heal {
                self.session.heal();
            }
        } else if !self.is_over {
            self.is_over = !self.storm.settle || self.session.settle_for(SLICE_TICKS);
            if self.is_over {
                self.session.search_histories();
            }
        }
        self.is_over
    }

    /// Returns the simulation in its current state.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }
}
