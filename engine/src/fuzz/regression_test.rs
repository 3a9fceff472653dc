//! Generates a Rust regression test from a failing run. It must use only the engine's public API.

use crate::oracle::Invariant;
use crate::scenario::{Run, encode};

/// The maximum width of a line of the URL in the generated test.
const LINK_COLUMNS: usize = 84;

/// Returns a default name for the generated test, from the invariant and the seed.
#[must_use]
pub fn test_name(run: &Run, invariant: Invariant) -> String {
    let id = invariant.id().to_lowercase();
    format!("{id}_holds_with_seed_{}", run.seed)
}

/// Returns the source of a test that runs for `ticks` ticks and fails if `invariant` is violated.
#[must_use]
pub fn test_source(run: &Run, invariant: Invariant, name: &str, ticks: u64) -> String {
    let plain = Run {
        at: None,
        expected_hash: None,
        ..run.clone()
    };
    let link = wrap_url(&encode(&plain));
    let (id, title, meaning) = (invariant.id(), invariant.name(), invariant.meaning());
    format!(
        r#"//! Printed by `workload-fuzz test`: a regression test for a run that violated an invariant.

use engine::scenario::decode;
use engine::trace::Recorder;
use engine::{{Invariant, Recording, Simulation}};

/// {id}, {title}: {meaning}
#[test]
fn {name}() {{
    let link = "{link}";
    let run = decode(link).expect("the URL is valid for this build");
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut sim = Simulation::new(run, recorder).expect("the run is valid for its cluster");
    sim.keep_histories();
    sim.advance_ticks({ticks});
    sim.search_histories();
    // A livelock stops the simulation early, so the check below would prove nothing.
    assert!(!sim.has_failed(), "{{}}", sim.verdict().text);
    let mut violations = sim.violations();
    violations.retain(|violation| violation.property == Invariant::{id});
    assert!(
        violations.is_empty(),
        "{{}}\n{{violations:#?}}",
        sim.what_happened()
    );
}}
"#
    )
}

/// Wraps the URL over several lines of a string literal, breaking before a key or an action.
fn wrap_url(link: &str) -> String {
    let mut lines = vec![String::new()];
    for part in link.split_inclusive(['&', '_']) {
        let line = lines.last_mut().expect("one at least");
        if !line.is_empty() && line.len() + part.len() > LINK_COLUMNS {
            lines.push(part.to_owned());
        } else {
            line.push_str(part);
        }
    }
    lines.join("\\\n        ")
}
