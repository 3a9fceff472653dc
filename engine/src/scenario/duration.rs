//! Durations, as ticks (`150`) or with a unit (`1.5s`, `150 ms`). Every flag, URL, script and form parses them here.

use vsr::ids::Tick;

use super::problem::Problem;
use crate::error::InputError;

/// The length of a unit in ticks, as a fraction.
pub(crate) fn ticks_per_unit(unit: &str) -> Option<(u64, u64)> {
    match unit.to_ascii_lowercase().as_str() {
        "tick" | "ticks" => Some((1, 1)),
        "ms" => Some((1, 10)),
        "s" | "sec" | "second" | "seconds" => Some((100, 1)),
        "min" | "minute" | "minutes" => Some((6_000, 1)),
        _ => None,
    }
}

/// Rounds down to whole ticks, as Apache Iggy does, but never to zero.
pub(crate) fn to_ticks(text: &str) -> Option<u64> {
    to_steps(text, 1)
}

/// Like [`to_ticks`], for milliseconds. They are also the unit of a bare number.
pub(super) fn to_milliseconds(text: &str) -> Option<u64> {
    to_steps(text, 10)
}

fn to_steps(text: &str, steps_per_tick: u64) -> Option<u64> {
    let digits = text.find(|it: char| !it.is_ascii_digit() && it != '.');
    let (number, unit) = text.split_at(digits.unwrap_or(text.len()));
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    let (times, mut per) = match unit {
        "" if whole == number => (1, 1),
        unit => ticks_per_unit(unit.trim()).map(|(times, per)| (times * steps_per_tick, per))?,
    };
    for _ in decimals.bytes() {
        per = per.checked_mul(10)?;
    }
    let scaled = format!("{whole}{decimals}").parse::<u64>().ok()?;
    let scaled = scaled.checked_mul(times)?;
    (scaled == 0 || scaled >= per).then_some(scaled / per)
}

/// Parses a duration of `low..=high` ticks. The error gives the bounds in the form that the user chose.
pub(crate) fn parse_duration<T>(text: &str, low: T, high: T) -> Result<T, Problem>
where
    T: Copy + Into<u64> + TryFrom<u64>,
{
    let (low, high) = (low.into(), high.into());
    let ticks = to_ticks(text).filter(|it| (low..=high).contains(it));
    ticks.and_then(|it| it.try_into().ok()).ok_or_else(|| {
        let unit = text.trim_start_matches(|it: char| !it.is_alphabetic());
        let expected = match ticks_per_unit(unit) {
            Some(length) if length != (1, 1) => {
                let (low, high) = (duration_text(low), duration_text(high));
                format!("a duration from {low} to {high}, in steps of 10 ms")
            }
            _ => format!("a whole number from {low} to {high} (ticks), or a duration such as 2s"),
        };
        Problem::invalid(text, expected)
    })
}

/// Parses a duration as a number of ticks. `what` names the input in errors.
///
/// # Errors
/// If it is no duration from `low` to `high`.
#[doc(hidden)]
pub fn ticks_from_text<T>(what: &str, text: &str, low: T, high: T) -> Result<T, InputError>
where
    T: Copy + Into<u64> + TryFrom<u64>,
{
    parse_duration(text, low, high).map_err(|problem| problem.at(what))
}

/// Formats a position in a run, as the page does: `7.30 s`.
pub(crate) fn time_text(tick: Tick) -> String {
    format!("{}.{:02} s", tick.0 / 100, tick.0 % 100)
}

/// Formats ticks as simulated time, such as `500 ms` or `5.1 s`.
#[must_use]
pub fn duration_text(ticks: u64) -> String {
    match (ticks / 100, ticks % 100) {
        (0, _) => format!("{} ms", ticks * 10),
        (seconds, 0) => format!("{seconds} s"),
        (seconds, rest) if rest.is_multiple_of(10) => format!("{seconds}.{} s", rest / 10),
        (seconds, rest) => format!("{seconds}.{rest:02} s"),
    }
}
