//! Exposes the edits of a run's faults, and the light replay that previews them. Each edit takes the run's share link.

use engine::explain::edit::slider::Adjustment;
use engine::explain::edit::{self, Edit, offers, outcome};
use engine::fuzz::compare;
use engine::ids::Tick;
use engine::scenario::decode;
use wasm_bindgen::prelude::*;

use crate::{Playground, to_js};

/// The memory that a typical preview needs. All of it is copied for each replay.
const PREVIEW_BYTES: usize = 3 << 19;

#[wasm_bindgen]
impl Playground {
    /// Starts a run that records only what Overview and `run_outcome` need.
    ///
    /// # Errors
    /// If the link is invalid.
    pub fn preview(link: &str) -> Result<Playground, JsError> {
        Self::start(link, PREVIEW_BYTES, outcome::preview)
    }

    /// Returns the longest wait, the writes, the losses and the view changes so far. It selects the group, if that
    /// exists now.
    pub fn run_outcome(&mut self, group: &str) -> Result<JsValue, JsError> {
        _ = self.sim.select_group(group);
        to_js(&outcome::outcome(&self.sim))
    }

    /// Returns the fault that begins with this action, or null.
    pub fn fault_named(&self, name: &str) -> Result<JsValue, JsError> {
        to_js(&edit::fault_named(self.sim.run(), name))
    }
}

/// Edits of one run. They leave it as it is, and return the edited run's actions.
#[wasm_bindgen]
pub struct RunEditor(engine::scenario::Run);

/// Every edit fails if the run has no fault that begins with the action `name`, or if the engine refuses the result.
#[wasm_bindgen]
impl RunEditor {
    /// # Errors
    /// If the link is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(link: &str) -> Result<Self, JsError> {
        Ok(Self(decode(link)?))
    }

    /// Returns the fault that begins with this action, or null.
    pub fn fault(&self, name: &str) -> Result<JsValue, JsError> {
        to_js(&edit::fault_named(&self.0, name))
    }

    pub fn move_to(&self, name: &str, start: u32) -> Result<JsValue, JsError> {
        self.edit(name, Edit::Move(tick(start)))
    }

    pub fn start_at(&self, name: &str, start: u32) -> Result<JsValue, JsError> {
        self.edit(name, Edit::Start(tick(start)))
    }

    pub fn end_at(&self, name: &str, end: Option<u32>) -> Result<JsValue, JsError> {
        self.edit(name, Edit::End(end.map(tick)))
    }

    pub fn repeat(
        &self,
        name: &str,
        times: u32,
        every: u32,
        in_turn: bool,
    ) -> Result<JsValue, JsError> {
        self.edit(
            name,
            Edit::Repeat {
                times,
                every,
                in_turn,
            },
        )
    }

    pub fn remove(&self, name: &str) -> Result<JsValue, JsError> {
        self.edit(name, Edit::Remove)
    }

    pub fn add(&self, action: &str, anchor: u32, to: u32) -> Result<JsValue, JsError> {
        to_js(&edit::add(&self.0, action, tick(anchor), tick(to))?)
    }

    /// Returns the slider of a figure with these `adjust` and `to` attributes.
    pub fn slider(&self, adjust: &str, to: u32) -> Result<JsValue, JsError> {
        to_js(&Adjustment::parse(&self.0, adjust)?.slider(to.into())?)
    }

    /// Returns the run at one value of that slider.
    pub fn adjusted(&self, adjust: &str, value: u32) -> Result<JsValue, JsError> {
        to_js(&Adjustment::parse(&self.0, adjust)?.at(value.into())?)
    }

    /// Returns the sliders that a figure of the run can have.
    pub fn slider_offers(&self, played: u32, edited: &str) -> Result<JsValue, JsError> {
        to_js(&offers::offers(&self.0, played.into(), edited))
    }

    /// Returns the starts and lengths of the run's faults that an experiment can vary.
    pub fn fault_choices(&self) -> Result<JsValue, JsError> {
        to_js(&compare::fault_choices(&self.0))
    }

    /// Returns the values to compare for one of those, among them the current one.
    pub fn suggested_values(&self, key: &str) -> Result<String, JsError> {
        Ok(compare::suggested_values(&self.0, key)?)
    }

    fn edit(&self, name: &str, change: Edit) -> Result<JsValue, JsError> {
        to_js(&edit::edit(&self.0, name, change)?)
    }
}

fn tick(number: u32) -> Tick {
    Tick(number.into())
}

/// Reads a time from the field named `what`, as ticks.
///
/// # Errors
/// If it is no time.
#[wasm_bindgen]
pub fn read_seconds(what: &str, text: &str) -> Result<u32, JsError> {
    Ok(edit::ticks_from_seconds(what, text)?)
}

/// Reads a number of repetitions from the field named `what`.
///
/// # Errors
/// If it is no such number.
#[wasm_bindgen]
pub fn read_count(what: &str, text: &str) -> Result<u32, JsError> {
    Ok(edit::count_from_text(what, text)?)
}
