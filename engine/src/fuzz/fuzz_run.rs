//! Executes one fuzzing run: a fault phase, then a quiesce phase in which a healed quorum must
//! converge. The run advances in slices, so that the caller can report progress.

use vsr::ids::ClientId;

use super::actions::{ActionFuzzer, Pacing, Source, Strategy};
use super::coverage::ProtocolCoverage;
use super::rotation::Plan;
use crate::error::InputError;
use crate::gates::{Gates, has_load_client};
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::{Action, Run, Setting, Verb};
use crate::trace::Recorder;

/// Ticks per slice, which take a few milliseconds of real time.
const SLICE_TICKS: u32 = 1_000;

/// Ticks per slice of a run that ends at its first violation.
const SHORT_SLICE_TICKS: u32 = 100;

/// The phases of a fuzzing run, and the minimum activity required of it.
#[derive(Clone, Copy, Debug, Default)]
pub struct FuzzOptions {
    /// The length of the fault phase.
    pub ticks: u32,
    /// Whether a quiesce phase follows, in which the cluster must converge.
    pub settle: bool,
    /// Whether all faults are healed before the quiesce phase.
    pub heal: bool,
    /// The minimum activity, below which the run proves nothing and is reported as vacuous.
    pub gates: Gates,
}

pub struct FuzzRun {
    simulation: Simulation,
    options: FuzzOptions,
    fault_ticks_left: u32,
    fuzzer: Option<ActionFuzzer>,
    stops_at_violation: bool,
    is_over: bool,
}

impl FuzzRun {
    /// Starts a run at its first tick.
    ///
    /// # Errors
    /// If the run is invalid.
    pub fn begin(run: Run, options: FuzzOptions, recorder: Recorder) -> Result<Self, InputError> {
        let mut simulation = Simulation::new(run, recorder)?;
        simulation.set_gates(options.gates);
        simulation.keep_histories();
        Ok(Self {
            simulation,
            options,
            fault_ticks_left: options.ticks,
            fuzzer: None,
            stops_at_violation: false,
            is_over: false,
        })
    }

    /// Reports every tick to a watchdog.
    #[doc(hidden)]
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        self.simulation.set_monitor(monitor);
        self
    }

    /// Adds fuzzed actions to the fault phase.
    pub fn fuzz_actions(&mut self, strategy: Strategy) {
        self.start_fuzzer(Source::Strategy(strategy), Pacing::default());
    }

    /// Drives the fault phase by the plan that the run came from.
    #[doc(hidden)]
    pub fn follow(&mut self, plan: &Plan) {
        self.start_fuzzer(plan.source(), plan.pacing);
    }

    /// Ends the fault phase, and the run, soon after a violation, which already decides the verdict.
    #[doc(hidden)]
    pub fn stop_at_violation(&mut self) {
        self.stops_at_violation = true;
    }

    fn start_fuzzer(&mut self, source: Source, pacing: Pacing) {
        let (run, ticks) = (self.simulation.run(), self.fault_ticks_left);
        self.fuzzer = Some(ActionFuzzer::new(source, pacing, run, ticks));
    }

    /// Starts recording which protocol decisions the run reaches. Call it before the first tick.
    pub fn track_coverage(&mut self) {
        ProtocolCoverage::track(&self.simulation);
    }

    /// The decisions reached so far, or `None` without [`Self::track_coverage`].
    #[must_use]
    pub fn coverage(&self) -> Option<ProtocolCoverage> {
        ProtocolCoverage::from_simulation(&self.simulation)
    }

    #[must_use]
    pub fn in_fault_phase(&self) -> bool {
        self.fault_ticks_left > 0
    }

    /// Advances by one slice of ticks. Returns true once the run has finished.
    pub fn advance(&mut self) -> bool {
        if self.fault_ticks_left > 0 {
            let slice = self.fault_ticks_left.min(match self.stops_at_violation {
                true => SHORT_SLICE_TICKS,
                false => SLICE_TICKS,
            });
            self.fault_ticks_left -= slice;
            if let Some(fuzzer) = &mut self.fuzzer {
                if !fuzzer.advance(&mut self.simulation, slice) || self.fault_ticks_left == 0 {
                    self.fault_ticks_left = 0;
                    fuzzer.finish(&mut self.simulation);
                }
            } else {
                self.simulation.advance_ticks(slice);
                if self.fault_ticks_left == 0 && self.options.settle {
                    self.write_if_starved();
                }
            }
            if self.fault_ticks_left == 0 && self.options.heal {
                self.simulation.heal();
            }
            let is_decided = self.stops_at_violation && !self.simulation.violations().is_empty();
            if is_decided || self.simulation.is_at_memory_limit() {
                (self.fault_ticks_left, self.is_over) = (0, true);
            }
        } else if !self.is_over {
            self.is_over = !self.options.settle || self.simulation.quiesce_for(SLICE_TICKS);
            if self.is_over {
                self.simulation.search_histories();
            }
        }
        self.is_over
    }

    /// Fault profiles are tuned so that the default deployment makes progress. Under a larger quorum or a
    /// longer latency, they can prevent every commit. The quiesce phase must then commit a write.
    fn write_if_starved(&mut self) {
        let run = self.simulation.run();
        let default = Run::default();
        let is_changed = |it: Setting| it.is_deployment() && it.read(run) != it.read(&default);
        if run.workload.load_per_million > 0
            && has_load_client(run)
            && self.simulation.totals().replies == 0
            && (run.regions != default.regions || Setting::all().any(is_changed))
        {
            self.simulation
                .schedule_action(Action::of(Verb::Enqueue(ClientId(0))));
        }
    }

    #[must_use]
    pub fn simulation(&self) -> &Simulation {
        &self.simulation
    }
}
