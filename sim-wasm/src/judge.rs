//! Exposes the challenge judge. It runs in a second wasm instance, apart from the displayed run.

use engine::bindings::ChallengeRules;
use engine::bindings::lesson::{GoalProgress, follow_parts};
use engine::scenario::challenge::Challenge;
use engine::scenario::decode;
use wasm_bindgen::prelude::*;

use crate::to_js;

/// Judges one attempt.
#[wasm_bindgen]
pub struct Judge {
    judge: engine::judge::Judge,
    terms: ChallengeRules,
}

#[wasm_bindgen]
impl Judge {
    /// `fields` has one `name:value` per line. `setup` and `attempt` are links.
    ///
    /// # Errors
    /// If a field or link is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(fields: &str, setup: &str, attempt: &str) -> Result<Judge, JsError> {
        let setup = decode(setup)?;
        let fields = fields.split('\n').filter_map(|line| line.split_once(':'));
        let challenge = Challenge::from_fields(fields.clone(), setup.cluster)?;
        let terms = ChallengeRules::from(&challenge);
        let mut judge = engine::judge::Judge::new(challenge, &setup, &decode(attempt)?)?;
        follow_parts(&mut judge, fields, setup.cluster);
        Ok(Self { judge, terms })
    }

    /// Returns when each part of a lesson's goal has held so far.
    pub fn progress(&self) -> Result<JsValue, JsError> {
        to_js(&GoalProgress::from(&self.judge))
    }

    /// Returns the goal's description, the allowed tools and the budget.
    pub fn terms(&self) -> Result<JsValue, JsError> {
        to_js(&self.terms)
    }

    /// Replays up to `ticks` more ticks. Returns the verdict on the attempt, or null if it is still
    /// undecided.
    pub fn advance(&mut self, ticks: u32) -> Result<JsValue, JsError> {
        to_js(&self.judge.advance(ticks))
    }
}
