//! Splits a frame into the text that never changes, which the page fetches once, and the rest.

use serde::Serialize;
use vsr::mutation::Mutation;

use crate::frame::Frame;
use crate::oracle::{CheckState, Invariant};
use crate::scenario::Tool;

/// The static parts of `Frame::mutations` and `Frame::checks`, in the same order, and the page's tools.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct FrameTables {
    mutations: Vec<MutationText>,
    checks: Vec<CheckText>,
    tools: &'static [Tool],
    /// Each other name of a verb, with the verb.
    aliases: &'static [(&'static str, &'static str)],
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct MutationText {
    id: Mutation,
    rule: &'static str,
    instead: &'static str,
    oracles: &'static [&'static str],
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct CheckText {
    id: Invariant,
    name: &'static str,
    /// The invariant's definition.
    text: &'static str,
}

#[must_use]
pub fn frame_tables() -> FrameTables {
    let mutations = Mutation::ALL.iter().map(|&id| MutationText {
        id,
        rule: id.rule(),
        instead: id.behaviour_when_disabled(),
        oracles: id.invariants_at_risk(),
    });
    let checks = Invariant::CHECKED.iter().map(|&id| CheckText {
        id,
        name: id.name(),
        text: id.meaning(),
    });
    FrameTables {
        mutations: mutations.collect(),
        checks: checks.collect(),
        tools: Tool::ALL,
        aliases: Tool::ALIASES,
    }
}

/// A frame without the contents of `FrameTables`.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct CompactFrame {
    /// Its `checks` are empty, and its `mutations` are only those that are on or have been hit.
    frame: Frame,
    checks: Vec<CheckCounts>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct CheckCounts {
    state: CheckState,
    compared: u64,
    found: u64,
    /// The first violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    text: Option<String>,
}

impl From<Frame> for CompactFrame {
    fn from(mut frame: Frame) -> Self {
        frame.mutations.retain(|it| it.on || it.hits > 0);
        let checks = frame.checks.drain(..).map(|check| CheckCounts {
            text: (check.state == CheckState::Violated).then_some(check.text),
            state: check.state,
            compared: check.compared,
            found: check.found,
        });
        let checks = checks.collect();
        Self { frame, checks }
    }
}
