//! The Compare job: measures every `step`th run of an experiment, starting at run `first`.

use engine::bindings::job::Report;
use engine::fuzz::compare::Experiment;
use wasm_bindgen::JsError;

use super::Job;
use super::heartbeat::MONITOR;
use super::protocol::JobRequest;

pub(super) struct Compare {
    experiment: Experiment,
    next: u32,
    step: u32,
    measured: Vec<String>,
}

impl Compare {
    pub(super) fn new(order: &JobRequest) -> Result<Self, JsError> {
        let (run, vary) = (order.text("run")?, order.text("vary")?);
        let (seeds, ticks) = (order.text("seeds")?, order.text("ticks")?);
        let mut experiment = Experiment::new_monitored(&run, &vary, &seeds, &ticks, MONITOR)?;
        experiment.set_outage_threshold(&order.text("threshold").unwrap_or_default())?;
        Ok(Self {
            experiment,
            next: order.integer("first")?,
            step: order.integer("step")?.max(1),
            measured: Vec::new(),
        })
    }
}

impl Job for Compare {
    fn step(&mut self, _emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        if self.next < self.experiment.run_count() {
            let measurement = self.experiment.measure(self.next)?;
            self.measured.push(measurement.to_text());
            self.next = self.next.saturating_add(self.step);
        }
        Ok(self.next >= self.experiment.run_count())
    }

    fn flush(&mut self, emit: &mut dyn FnMut(&Report)) {
        let runs = std::mem::take(&mut self.measured);
        emit(&Report::Measured { runs });
    }
}
