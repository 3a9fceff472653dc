//! A Rust test that asserts that a run does not break the property that it broke. What it calls must never depend
//! on how the run is simulated: only on the engine's one door.

use crate::oracle::Property;
use crate::scenario::{Run, encode};

/// Widest line of the link.
const LINK_COLUMNS: usize = 84;

/// A name that says what the test is for.
#[must_use]
pub fn test_name(run: &Run, property: Property) -> String {
    let id = property.id().to_lowercase();
    format!("{id}_holds_with_seed_{}", run.seed)
}

/// The text of a test that plays the run for so many ticks, and fails where the property breaks.
#[must_use]
pub fn test_source(run: &Run, property: Property, name: &str, ticks: u64) -> String {
    let plain = Run {
        at: None,
        expected_hash: None,
        ..run.clone()
    };
    let link = wrapped(&encode(&plain));
    let (id, title, meaning) = (property.id(), property.name(), property.meaning());
    // What clients saw is searched for this one alone.
    let (keep, search) = match property {
        Property::Linearizability => (
            "\n    session.keep_histories();",
            "\n    session.search_histories();",
        ),
        _ => ("", ""),
    };
    format!(
        r#"//! Printed by `workload-fuzz test`: a regression test for a run that violated an invariant.

use engine::oracle::Property;
use engine::run::Session;
use engine::scenario::decode;
use engine::trace::{{Recorder, Recording}};

/// {id}, {title}: {meaning}
#[test]
fn {name}() {{
    let link = "{link}";
    let run = decode(link).expect("the URL is valid for this build");
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut session = Session::new(run, recorder).expect("the run is valid for its cluster");{keep}
    session.advance_ticks({ticks});{search}
    // A livelock stops the simulation early, so the check below would prove nothing.
    assert!(!session.has_failed(), "{{}}", session.verdict().text);
    let mut violations = session.violations();
    violations.retain(|violation| violation.property == Property::{id});
    assert!(violations.is_empty(), "{{violations:#?}}");
}}
"#
    )
}

/// The link over several lines of a string, parted before a key or an act.
fn wrapped(link: &str) -> String {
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
