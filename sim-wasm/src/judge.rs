//! The challenge judge, for an instance that runs beside the one on screen.

use engine::judge::goal_text;
use engine::scenario::challenge::{Budget, Challenge};
use engine::scenario::decode;
use serde::Serialize;
use wasm_bindgen::prelude::*;

use crate::to_js;

#[derive(Serialize)]
struct Terms {
    goal: String,
    hold_ticks: u32,
    tools: Vec<&'static str>,
    budget: Budget,
}

/// Judges one attempt.
#[wasm_bindgen]
pub struct Judge {
    judge: engine::judge::Judge,
    terms: Terms,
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
        let challenge = Challenge::from_fields(fields, setup.cluster)?;
        Ok(Self {
            terms: Terms {
                goal: goal_text(&challenge),
                hold_ticks: challenge.hold_ticks,
                tools: challenge.tools.names().to_vec(),
                budget: challenge.budget,
            },
            judge: engine::judge::Judge::new(challenge, &setup, &decode(attempt)?)?,
        })
    }

    /// The goal in words, the allowed tools and the budget.
    ///
    /// # Errors
    /// Only if serialization fails.
    pub fn terms(&self) -> Result<JsValue, JsError> {
        to_js(&self.terms)
    }

    /// Replays some more ticks. Returns the ruling, or null while there is none.
    ///
    /// # Errors
    /// Only if serialization fails.
    pub fn advance(&mut self, ticks: u32) -> Result<JsValue, JsError> {
        to_js(&self.judge.advance(ticks))
    }
}
