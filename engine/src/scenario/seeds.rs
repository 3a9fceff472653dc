//! Ranges of seeds, as a count (`200`) or with both ends (`1..201`, `1..=200`, `1-200`).

use std::ops::RangeInclusive;

use super::problem::Problem;
use crate::error::InputError;

/// Parses a range with both ends. Only `..` excludes the last.
pub(crate) fn parse_range(text: &str) -> Option<RangeInclusive<u64>> {
    let (first, last) = text.split_once("..").or(text.split_once('-'))?;
    let last = match last.strip_prefix('=') {
        Some(last) => parse_count(last)?,
        None => parse_count(last)?.checked_sub(text.contains("..").into())?,
    };
    Some(parse_count(first)?..=last).filter(|it| !it.is_empty())
}

/// Allows `10,000`, `10 000` and `10_000`, but not a list such as `1,2,3`.
fn parse_count(text: &str) -> Option<u64> {
    let mut groups = text.trim().split([',', ' ']).skip(1);
    let digits = text.replace([',', ' ', '_'], "");
    digits
        .parse()
        .ok()
        .filter(|_| groups.all(|it| it.len() == 3))
}

/// Parses a number of seeds, which start at 1, or a range.
///
/// # Errors
/// If the text is neither, or the range is empty.
#[doc(hidden)]
pub fn seeds_from_text(what: &str, text: &str) -> Result<RangeInclusive<u64>, InputError> {
    let counted = || Some(1..=parse_count(text)?).filter(|it| !it.is_empty());
    parse_range(text).or_else(counted).ok_or_else(|| {
        let expected = "a number of seeds such as 200, or a range such as 1..=200";
        Problem::invalid(text, expected).at(what)
    })
}
