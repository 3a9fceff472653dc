//! Parse errors that do not yet have a location, and helpers for parsing integers.

use std::ops::RangeInclusive;

use crate::error::InputError;

/// A parse error without a location. [`Problem::at`] adds one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Problem {
    pub(crate) found: String,
    pub(crate) expected: String,
}

impl Problem {
    pub(crate) fn new(found: impl Into<String>, expected: impl Into<String>) -> Self {
        Self {
            found: found.into(),
            expected: expected.into(),
        }
    }

    /// Creates an error that quotes the start of the invalid `text`.
    pub(crate) fn invalid(text: &str, expected: impl Into<String>) -> Self {
        Self::new(excerpt_for_error(text), expected)
    }

    /// Converts to an [`InputError`] located at `what`, such as a URL key or flag.
    pub(crate) fn at(self, what: impl Into<String>) -> InputError {
        InputError::new(what, self.found, self.expected)
    }
}

/// Shortens input for quoting in an error message. Empty input becomes "nothing".
pub(crate) fn excerpt_for_error(text: &str) -> String {
    const SHOWN_MAX: usize = 40;
    if text.is_empty() {
        return "nothing".to_owned();
    }
    let mut short: String = text.chars().take(SHOWN_MAX).collect();
    if short.len() < text.len() {
        short.push_str("...");
    }
    short
}

/// Parses a decimal integer in `low..=high`. Only digits are accepted: no sign or whitespace.
pub(crate) fn parse_u64(text: &str, low: u64, high: u64) -> Result<u64, Problem> {
    let wrong = || Problem::invalid(text, format!("a whole number from {low} to {high}"));
    if text.is_empty() || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(wrong());
    }
    let value: u64 = text.parse().map_err(|_| wrong())?;
    if value < low || value > high {
        return Err(wrong());
    }
    Ok(value)
}

/// Parses a decimal integer. `what` names the input in errors.
///
/// # Errors
/// If the text is not an integer within `range`.
pub fn whole_number<T>(what: &str, text: &str, range: RangeInclusive<T>) -> Result<T, InputError>
where
    T: Copy + Into<u64> + TryFrom<u64>,
{
    let value = parse_u64(text, (*range.start()).into(), (*range.end()).into());
    let value = value.map_err(|problem| problem.at(what))?;
    let Ok(value) = T::try_from(value) else {
        unreachable!("what lies between two numbers of a type is one, too");
    };
    Ok(value)
}

/// [`parse_u64`] for 32-bit values.
pub(crate) fn parse_u32(text: &str, low: u32, high: u32) -> Result<u32, Problem> {
    let value = parse_u64(text, u64::from(low), u64::from(high))?;
    Ok(u32::try_from(value).expect("a number not above a u32 fits one"))
}
