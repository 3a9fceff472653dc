//! Exposes the results of an experiment. Workers measure the runs, and the page passes them in here.

use engine::fuzz::compare::{Experiment, Measurement, Metric, Results};
use wasm_bindgen::prelude::*;

use crate::to_js;

/// Summarises the runs of one experiment.
#[wasm_bindgen]
pub struct ExperimentResults {
    experiment: Experiment,
    results: Results,
}

#[wasm_bindgen]
impl ExperimentResults {
    /// Takes the same text as `workload-fuzz compare`. `ticks` may be empty.
    ///
    /// # Errors
    /// If an argument is invalid, or the run's actions do not fit a variant.
    #[wasm_bindgen(constructor)]
    pub fn new(link: &str, vary: &str, seeds: &str, ticks: &str) -> Result<Self, JsError> {
        let experiment = Experiment::new(link, vary, seeds, ticks)?;
        Ok(Self {
            results: Results::new(&experiment),
            experiment,
        })
    }

    /// Sets the outage threshold, before any run is added. Empty text keeps the default.
    ///
    /// # Errors
    /// If it is no duration.
    pub fn set_threshold(&mut self, text: &str) -> Result<(), JsError> {
        self.experiment.set_outage_threshold(text)?;
        self.results = Results::new(&self.experiment);
        Ok(())
    }

    pub fn plan(&self) -> Result<JsValue, JsError> {
        to_js(&self.experiment.plan())
    }

    /// Adds a run from a `measured` report.
    ///
    /// # Errors
    /// If the text is not from such a report.
    pub fn add(&mut self, run: &str) -> Result<(), JsError> {
        let measurement = Measurement::from_text(run);
        let measurement = measurement.ok_or_else(|| JsError::new("not a measured run"))?;
        self.results.add(measurement);
        Ok(())
    }

    /// Returns the figures of each variant.
    pub fn summaries(&self) -> Result<JsValue, JsError> {
        to_js(&self.results.summaries())
    }

    /// Returns the main figures in words, most telling first.
    pub fn table(&self) -> Result<JsValue, JsError> {
        to_js(&self.results.table())
    }

    /// Returns each variant's runs, sorted by a metric, or null if there is no such metric.
    pub fn points(&self, metric: &str) -> Result<JsValue, JsError> {
        to_js(&Metric::from_name(metric).map(|metric| self.results.points(metric)))
    }

    /// The share link of a measured run.
    #[must_use]
    pub fn link(&self, variant: usize, seed_offset: usize) -> Option<String> {
        self.results.link(variant, seed_offset).map(str::to_owned)
    }

    /// The share link of a measured run, positioned just before its fault.
    #[must_use]
    pub fn link_before_fault(&self, variant: usize, seed_offset: usize) -> Option<String> {
        self.results.link_before_fault(variant, seed_offset)
    }

    #[must_use]
    pub fn csv(&self) -> String {
        self.results.to_csv()
    }
}
