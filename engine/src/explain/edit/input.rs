//! Reads the fields of a fault's card. They show seconds, so that is the unit of a bare number.

use crate::error::InputError;
use crate::scenario::duration::{duration_text, to_ticks};
use crate::scenario::excerpt_for_error;

/// One hour. Every edit replays the run at least up to the fault.
pub(super) const TICKS_MAX: u64 = 360_000;
const TIMES_MAX: u32 = 100;

/// Reads a time such as `4.2`, `4,2 s`, `350 ms` or `42 ticks`. `what` names the field in errors.
///
/// # Errors
/// If it is no time from one tick to one hour.
pub fn ticks_from_seconds(what: &str, text: &str) -> Result<u32, InputError> {
    let typed = text.trim();
    // `1,500 ms` could have a decimal comma, or a thousands separator.
    let decimals = typed
        .split_once(',')
        .map(|it| it.1.chars().take_while(char::is_ascii_digit).count());
    let plain = match decimals {
        Some(1 | 2) => typed.replace(',', "."),
        _ => typed.into(),
    };
    let unit = if plain.ends_with(char::is_alphabetic) {
        ""
    } else {
        "s"
    };
    let ticks = to_ticks(&format!("{plain}{unit}")).filter(|it| (1..=TICKS_MAX).contains(it));
    ticks.and_then(|it| it.try_into().ok()).ok_or_else(|| {
        let most = duration_text(TICKS_MAX);
        let expected = format!("a time from 0.01 s to {most}, such as 4.2 s or 350 ms");
        InputError::new(what, found(typed), expected)
    })
}

/// Reads how often a fault happens in all.
///
/// # Errors
/// If it is no whole number from 2 to 100.
pub fn count_from_text(what: &str, text: &str) -> Result<u32, InputError> {
    let count = text
        .trim()
        .parse()
        .ok()
        .filter(|it| (2..=TIMES_MAX).contains(it));
    let expected = format!("a whole number from 2 to {TIMES_MAX}");
    count.ok_or_else(|| InputError::new(what, found(text.trim()), expected))
}

fn found(text: &str) -> String {
    match text {
        "" => "empty".into(),
        _ => excerpt_for_error(text),
    }
}
