//! The messages between the page and a job. `web/pure/types.js` has their JavaScript types.

use engine::ids::Tick;
use engine::run::VerdictKind;
use serde::Serialize;
use wasm_bindgen::prelude::*;

/// A job request, read field by field because a derived `Deserialize` adds 40 kB of wasm.
pub(super) struct JobRequest(pub(super) JsValue);

impl JobRequest {
    pub(super) fn text(&self, name: &str) -> Result<String, JsError> {
        self.field(name, "a string", JsValue::as_string)
    }

    pub(super) fn flag(&self, name: &str) -> Result<bool, JsError> {
        self.field(name, "a boolean", JsValue::as_bool)
    }

    pub(super) fn number(&self, name: &str) -> Result<f64, JsError> {
        self.field(name, "a number", JsValue::as_f64)
    }

    pub(super) fn integer(&self, name: &str) -> Result<u32, JsError> {
        self.field(name, "an integer from 0 to 4294967295", |value| {
            let number = value.as_f64()?;
            Some(number as u32).filter(|&integer| f64::from(integer) == number)
        })
    }

    fn field<T>(
        &self,
        name: &str,
        expected: &str,
        read: fn(&JsValue) -> Option<T>,
    ) -> Result<T, JsError> {
        let value = js_sys::Reflect::get(&self.0, &name.into()).unwrap_or_default();
        read(&value).ok_or_else(|| JsError::new(&format!("`{name}` must be {expected}")))
    }
}

/// A message from a job to the page.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub(super) enum Report {
    #[serde(rename_all = "camelCase")]
    /// Fuzzing progress: the number of seeds finished since the last report, and their failures.
    Played {
        seeds: u32,
        found: Vec<Finding>,
        /// The next seed to run.
        next: u32,
    },
    Shrinking {
        stage: &'static str,
        runs: u64,
        left: usize,
    },
    #[serde(rename_all = "camelCase")]
    Shrunk {
        link: String,
        acts: Vec<String>,
        test: Option<String>,
        is_minimal: bool,
        replicas: u32,
        clients: u32,
        steps: Vec<String>,
        failure: Option<String>,
        notes: Vec<String>,
    },
    /// The failure probabilities measured so far.
    Asked { moments: Vec<Sample> },
    /// The final result of a failure probability job.
    Jumped { jumps: Vec<Jump> },
    /// The job failed with this error message.
    Refused { text: String },
    /// The job has finished.
    Over,
}

/// A seed that failed.
#[derive(Debug, Serialize)]
pub(super) struct Finding {
    pub(super) seed: u32,
    pub(super) verdict: VerdictKind,
    /// Id and name of the first violated invariant, if any.
    pub(super) property: Option<[&'static str; 2]>,
    pub(super) words: String,
    pub(super) tick: u32,
    /// The run up to the failure.
    pub(super) link: String,
}

/// The outcome of the runs reseeded at one tick.
#[derive(Debug, Serialize)]
pub(super) struct Sample {
    pub(super) tick: u32,
    /// The number of reseeded runs.
    pub(super) futures: u32,
    /// The reseed numbers of the runs that met the condition.
    pub(super) came: Vec<u32>,
    /// The 95% confidence interval of the probability.
    pub(super) interval: [f64; 2],
}

/// A range of ticks over which the probability jumps.
#[derive(Debug, Serialize)]
pub(super) struct Jump {
    pub(super) before: u32,
    pub(super) after: u32,
    pub(super) events: Vec<JumpEvent>,
}

#[derive(Debug, Serialize)]
pub(super) struct JumpEvent {
    pub(super) tick: u32,
    pub(super) step: u32,
    pub(super) text: String,
}

/// Converts a tick for JavaScript. Runs in a browser stay far below 2^32 ticks.
pub(super) fn tick_number(tick: Tick) -> u32 {
    u32::try_from(tick.0).unwrap_or(u32::MAX)
}
