//! What stands behind flags, read by the engine's own rules, so that a flag and a link refuse the same
//! things in the same words. Must never run anything.

use std::time::Duration;

use engine::command::TICKS_MAX;
pub(crate) use engine::command::parse_ticks as ticks;
use engine::error::InputError;
use engine::oracle::Property;
use engine::scenario::whole_number;

/// Longest time limit, so that it can be added to any time.
const SECONDS_MAX: u64 = 100_000_000;

/// Reads a tick.
pub(crate) fn tick(flag: &str, text: &str) -> Result<u64, InputError> {
    whole_number(flag, text, 0..=u64::from(TICKS_MAX))
}

/// Reads the time limit of `--seconds`.
pub(crate) fn seconds(text: &str) -> Result<Duration, InputError> {
    whole_number("--seconds", text, 0..=SECONDS_MAX).map(Duration::from_secs)
}

/// Reads a property by its id.
pub(crate) fn property(text: &str) -> Result<Property, InputError> {
    let found = Property::CHECKED
        .into_iter()
        .find(|property| property.id() == text);
    found.ok_or_else(|| {
        let ids: Vec<_> = Property::CHECKED.iter().map(|known| known.id()).collect();
        InputError::new("--property", text, format!("one of {}", ids.join(", ")))
    })
}
