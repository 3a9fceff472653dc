//! Parses and formats clock skew, such as `500.d20` or `m2s`. `m` is minus, as `-` is a separator.

use std::fmt;

use crate::scenario::duration::to_milliseconds;
use crate::scenario::problem::{Problem, parse_u64};

/// The maximum clock offset: one day.
pub(crate) const OFFSET_MS_MAX: u32 = 86_400_000;
/// The maximum clock drift: 10%.
pub(crate) const DRIFT_PPM_MAX: u32 = 100_000;

/// A clock's initial offset from true time, and its drift from then on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Skew {
    /// Positive if the clock is ahead.
    pub offset_ms: i32,
    /// Positive if the clock runs fast.
    pub drift_ppm: i32,
}

impl Skew {
    /// The offset is two words if it has decimals, as in `1.5s`.
    pub(in crate::scenario) fn parse(words: &[&str]) -> Result<Self, Problem> {
        let (offset, drift_ppm) = match words {
            [offset @ .., drift] if !offset.is_empty() && drift.starts_with('d') => {
                // A drift of zero must be omitted, so that each skew has one spelling.
                let ppm = parse_signed(&drift[1..], DRIFT_PPM_MAX, |it| {
                    parse_u64(it, 0, u64::MAX).ok()
                });
                let expected = format!("a drift of 1 to {DRIFT_PPM_MAX} ppm, such as d20 or dm20");
                let ppm = ppm.filter(|&ppm| ppm != 0);
                (
                    offset.join("."),
                    ppm.ok_or_else(|| Problem::invalid(drift, expected))?,
                )
            }
            _ => (words.join("."), 0),
        };
        let offset_ms = parse_signed(&offset, OFFSET_MS_MAX, to_milliseconds).ok_or_else(|| {
            let expected = format!(
                "an offset of up to {OFFSET_MS_MAX} ms, such as 500 or 2s, prefixed with m if negative"
            );
            Problem::invalid(&offset, expected)
        })?;
        Ok(Self {
            offset_ms,
            drift_ppm,
        })
    }
}

/// Parses an amount of up to `high`, with the prefix `m` if it is negative.
fn parse_signed(text: &str, high: u32, parse: fn(&str) -> Option<u64>) -> Option<i32> {
    let (sign, low, amount) = match text.strip_prefix('m') {
        Some(amount) => (-1, 1, amount),
        None => (1, 0, text),
    };
    let amount = parse(amount).filter(|it| (low..=u64::from(high)).contains(it))?;
    Some(sign * i32::try_from(amount).ok()?)
}

fn write_signed(f: &mut fmt::Formatter<'_>, value: i32) -> fmt::Result {
    let minus = if value < 0 { "m" } else { "" };
    write!(f, "{minus}{}", value.unsigned_abs())
}

impl fmt::Display for Skew {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_signed(f, self.offset_ms)?;
        if self.drift_ppm != 0 {
            f.write_str(".d")?;
            write_signed(f, self.drift_ppm)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Skew, Problem> {
        Skew::parse(&text.split('.').collect::<Vec<_>>())
    }

    #[test]
    fn skew_round_trips_through_text() {
        for (text, offset_ms, drift_ppm) in [
            ("0", 0, 0),
            ("500", 500, 0),
            ("m10000", -10_000, 0),
            ("86400000.d20", 86_400_000, 20),
            ("m1.dm100000", -1, -100_000),
            ("0.d1", 0, 1),
        ] {
            let skew = Skew {
                offset_ms,
                drift_ppm,
            };
            assert_eq!(read(text), Ok(skew), "{text}");
            assert_eq!(skew.to_string(), text);
        }
    }

    #[test]
    fn a_skew_takes_a_duration() {
        for (text, standard) in [
            ("5ms", "5"),
            ("2s", "2000"),
            ("m1.5s", "m1500"),
            ("1.005s.dm20", "1005.dm20"),
            ("m2min", "m120000"),
            ("3ticks", "30"),
        ] {
            let action =
                |skew| crate::scenario::Action::from_text(&format!("skew.1.{skew}")).unwrap();
            assert_eq!(action(text), action(standard), "{text}");
        }
    }

    #[test]
    fn invalid_skew_is_rejected() {
        for text in [
            "",
            "m",
            "m0",
            "-5",
            "+5",
            "5h",
            "0.5ms",
            "1441min",
            "86400001",
            "5.20",
            "5.d",
            "5.d0",
            "5.dm0",
            "5.d100001",
            "5.d20.1",
            "05x",
            "d20",
        ] {
            assert!(read(text).is_err(), "{text}");
        }
    }
}
