//! Parses flag values with the engine's parsers, so that flags and URLs reject the same input with
//! the same error.

use std::time::Duration;

use engine::command::TICKS_MAX;
pub(crate) use engine::command::parse_ticks as ticks;
use engine::error::InputError;
use engine::oracle::Invariant;
use engine::scenario::{ticks_from_text, whole_number};

/// Upper bound on time limits, so that adding one to an `Instant` cannot overflow.
const SECONDS_MAX: u64 = 100_000_000;

pub(crate) fn tick(flag: &str, text: &str) -> Result<u64, InputError> {
    ticks_from_text(flag, text, 0, u64::from(TICKS_MAX))
}

/// Parses the value of `--seconds`, in which a bare number counts seconds.
pub(crate) fn seconds(text: &str) -> Result<Duration, InputError> {
    if text.starts_with(char::is_numeric) && text.ends_with(char::is_alphabetic) {
        let ticks = ticks_from_text("--seconds", text, 0, 100 * SECONDS_MAX)?;
        return Ok(Duration::from_millis(10 * ticks));
    }
    whole_number("--seconds", text, 0..=SECONDS_MAX).map(Duration::from_secs)
}

/// Parses an invariant id, such as `I4`.
pub(crate) fn invariant(text: &str) -> Result<Invariant, InputError> {
    let found = Invariant::CHECKED
        .into_iter()
        .find(|property| property.id().eq_ignore_ascii_case(text));
    found.ok_or_else(|| {
        let ids: Vec<_> = Invariant::CHECKED.iter().map(|known| known.id()).collect();
        InputError::new("--property", text, format!("one of {}", ids.join(", ")))
    })
}
