//! How a sweep plays a run: for a time its faults rage, then a core of it has to converge. In slices, so that
//! whoever waits for many runs can say how far they are. Must never know how the run was chosen.

use super::actions::{ActionFuzzer, Strategy};
use crate::error::InputError;
use crate::gates::Gates;
use crate::run::Session;
use crate::scenario::Run;
use crate::trace::Recorder;

/// Ticks of a slice: some milliseconds.
const SLICE_TICKS: u32 = 1_000;

/// How long the faults last, what comes after them, and what all of it must show.
#[derive(Clone, Copy, Debug, Default)]
pub struct Storm {
    /// How long they last.
    pub ticks: u32,
    /// Whether convergence is demanded afterwards.
    pub settle: bool,
    /// Whether everything is healed before.
    pub heal: bool,
    /// What must have happened.
    pub gates: Gates,
}

/// A run on its way through its storm.
pub struct Storming {
    session: Session,
    storm: Storm,
    left: u32,
    fuzzer: Option<ActionFuzzer>,
    is_over: bool,
}

impl Storming {
    /// At its first tick.
    ///
    /// # Errors
    /// If the run contradicts itself.
    pub fn begin(run: Run, storm: Storm, recorder: Recorder) -> Result<Self, InputError> {
        let mut session = Session::new(run, recorder)?;
        session.set_gates(storm.gates);
        session.keep_histories();
        Ok(Self {
            session,
            storm,
            left: storm.ticks,
            fuzzer: None,
            is_over: false,
        })
    }

    /// Adds fuzzed actions to the fault phase.
    pub fn fuzz_actions(&mut self, strategy: Strategy) {
        self.fuzzer = Some(ActionFuzzer::new(strategy, self.session.run(), self.left));
    }

    /// Whether its faults last on.
    #[must_use]
    pub fn rages(&self) -> bool {
        self.left > 0
    }

    /// Plays a slice. Whether all is over, and the run can be judged.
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

    /// The run, where it stands.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }
}
