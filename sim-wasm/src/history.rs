//! Exposes histories and What happened. They replay the run in a second wasm instance.

use engine::explain::select::{happened, history};
use engine::ids::{GroupId, Op, Tick};
use engine::oracle::Invariant;
use engine::scenario::decode;
use wasm_bindgen::prelude::*;

use crate::to_js;

/// Builds the history of an op or a violation.
#[wasm_bindgen]
pub struct HistoryReplay(history::HistoryReplay);

#[wasm_bindgen]
impl HistoryReplay {
    /// `subject` is an invariant's code, or the number of an op in the group with id `group`.
    ///
    /// # Errors
    /// If the link or the subject is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(link: &str, subject: &str, group: f64) -> Result<HistoryReplay, JsError> {
        let run = decode(link)?;
        let invariant = Invariant::CHECKED.into_iter().find(|it| it.id() == subject);
        Ok(Self(match (invariant, subject.parse()) {
            (Some(invariant), _) => history::HistoryReplay::of_violation(&run, invariant)?,
            (None, Ok(op)) => history::HistoryReplay::of_op(&run, GroupId(group as u64), Op(op))?,
            (None, Err(_)) => return Err(JsError::new("there is no such op or invariant")),
        }))
    }

    /// Simulates a few ticks. Returns the history up to tick `until`, or null if there is more to do.
    pub fn advance(&mut self, until: u32) -> Result<JsValue, JsError> {
        to_js(&self.0.advance(Tick(until.into())))
    }
}

/// Tells what happened in a run.
#[wasm_bindgen]
pub struct WhatHappenedReplay(happened::WhatHappenedReplay);

#[wasm_bindgen]
impl WhatHappenedReplay {
    /// `question` is `run`, `loss`, an invariant's code, `write.ID`, or `outage.TICK` in the group with id `group`.
    /// With `looks_ahead`, the answer also covers the outcome of the last action.
    ///
    /// # Errors
    /// If the link or the question is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(
        link: &str,
        question: &str,
        group: f64,
        looks_ahead: bool,
    ) -> Result<WhatHappenedReplay, JsError> {
        let replay =
            happened::WhatHappenedReplay::new(&decode(link)?, question, GroupId(group as u64))?;
        Ok(Self(if looks_ahead {
            replay.looking_ahead()
        } else {
            replay
        }))
    }

    /// Changes the question.
    ///
    /// # Errors
    /// If the question is invalid.
    pub fn ask(&mut self, question: &str, group: f64) -> Result<(), JsError> {
        Ok(self.0.ask(question, GroupId(group as u64))?)
    }

    /// Simulates a few ticks. Returns what happened up to tick `until`, or null if there is more to do.
    ///
    /// # Errors
    /// If the run turns out too large or too long.
    pub fn advance(&mut self, until: u32) -> Result<JsValue, JsError> {
        if let Some(refusal) = self.0.refusal() {
            return Err(JsError::new(&refusal));
        }
        to_js(&self.0.advance(Tick(until.into())))
    }
}
