//! What happened in a run, with which its report leads.

use engine::explain::select::happened::{WhatHappened, WhatHappenedReplay};
use engine::ids::{GROUP_PARTITION_0, Tick};
use engine::scenario::Run;
use serde_json::{Value, json};

use crate::watchdog::MONITOR;

/// How a run ends, which decides what its replay must cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    /// At its `at` position.
    Finished,
    /// With a violation, which only the checks at the end may find.
    Failed,
    /// At a URL's position. As in the page, the outcome of the last action is told even if it comes later.
    Paused,
}

/// Replays a run that ends at `run.at`. Returns `None` if it turns out too large or too long.
pub(crate) fn tell(run: &Run, ending: Ending) -> Option<WhatHappened> {
    let replay = WhatHappenedReplay::new(run, "run", GROUP_PARTITION_0).ok()?;
    let replay = match ending {
        Ending::Finished => replay,
        Ending::Failed => replay.with_final_checks(),
        Ending::Paused => replay.looking_ahead(),
    };
    let (mut replay, until) = (replay.monitored(MONITOR), run.at?.tick);
    while replay.refusal().is_none() {
        if let Some(told) = replay.advance(until) {
            return Some(told);
        }
    }
    None
}

/// Formats it as a paragraph under a label that is padded to `width` columns. Every other line is indented, so that
/// none can be taken for a labelled one. `end` is the last tick of the rest of the report.
pub(crate) fn text(told: Option<&WhatHappened>, width: usize, end: Tick) -> String {
    let Some(told) = told else {
        return String::new();
    };
    let whole = told.to_string();
    let mut text = String::new();
    for (index, line) in whole.lines().enumerate() {
        let label = if index == 0 { "happened" } else { "" };
        text += &format!("{label:width$}{line}\n");
    }
    if told.steps.iter().any(|step| step.tick > end) {
        let remark = format!("The URL opens at tick {end}, where the rest of this report ends.");
        text += &format!("{:width$}{remark}\n", "");
    }
    text + "\n"
}

pub(crate) fn json(told: Option<&WhatHappened>) -> Value {
    told.map_or(Value::Null, |told| {
        let steps = told.steps.iter();
        let steps = steps.map(|step| json!({ "tick": step.tick, "text": step.text }));
        json!({ "headline": told.headline, "steps": Vec::from_iter(steps) })
    })
}
