//! Exposes moments, lanes and the content of cards. They are read from the run as it stands, without a replay.

use engine::explain::lanes::main_decision;
use engine::explain::lanes::sequence;
use engine::explain::select::history::recent_history;
use engine::frame;
use engine::ids::{Op, Tick};
use engine::run::MomentFilter;
use wasm_bindgen::prelude::*;

use crate::{Playground, to_js};

#[wasm_bindgen]
impl Playground {
    /// Returns up to `max` moments from event number `from` on. `kinds` are joined by commas, and may include
    /// `milestone`. None selects all.
    ///
    /// # Errors
    /// If a kind is unknown.
    pub fn moments(
        &self,
        from: f64,
        max: u32,
        kinds: &str,
        all_groups: bool,
    ) -> Result<JsValue, JsError> {
        let filter = MomentFilter::parse(kinds, all_groups)
            .ok_or_else(|| JsError::new("unknown kind of moment"))?;
        to_js(&self.sim.moments(from as u64, max as usize, &filter))
    }

    /// Returns the selected group's messages, waits and decisions between two ticks.
    pub fn sequence(&self, from: u32, until: u32, heartbeats: bool) -> Result<JsValue, JsError> {
        to_js(&sequence(
            &self.sim,
            Tick(from.into())..=Tick(until.into()),
            heartbeats,
        ))
    }

    /// Returns the most important decision among the events from `first` up to `end`, or null.
    pub fn main_decision(&self, first: f64, end: f64) -> Result<JsValue, JsError> {
        to_js(&main_decision(&self.sim, first as u64..end as u64))
    }

    /// The number of the next event.
    #[must_use]
    pub fn event_count(&self) -> f64 {
        self.sim.event_count() as f64
    }

    /// Returns the card of a `replica`, `client`, `link`, `message`, `entry` or `write`, or null if there is none.
    pub fn details(&self, kind: &str, name: &str) -> Result<JsValue, JsError> {
        to_js(&frame::details(&self.sim, kind, name))
    }

    /// Returns a message's card once it has arrived. This changes the run, so call it on a copy of the instance's memory.
    pub fn arrival(&mut self, packet: &str) -> Result<JsValue, JsError> {
        to_js(&frame::arrival(&mut self.sim, packet))
    }

    /// Returns an event's cause, rule, manual section and source line, or null if it is not retained.
    pub fn event_detail(&self, number: f64) -> Result<JsValue, JsError> {
        to_js(&frame::event_detail(&self.sim, number as u64))
    }

    /// Returns the history of an op of the selected group, or null if that takes a replay.
    pub fn op_history(&self, op: u32) -> Result<JsValue, JsError> {
        to_js(&recent_history(&self.sim, Op(op.into())))
    }
}

/// Returns every source line that an event's details can name.
#[wasm_bindgen]
pub fn source_lines() -> Result<JsValue, JsError> {
    to_js(&frame::source_lines())
}
