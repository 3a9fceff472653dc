//! Parses and formats clock skew, such as `500.d20` or `m500`. `m` is minus, as `-` is a separator.

use std::fmt;

use crate::scenario::problem::{Problem, parse_u32};

/// The maximum clock offset: one day.
pub const OFFSET_MS_MAX: u32 = 86_400_000;
/// The maximum clock drift: 10%.
pub const DRIFT_PPM_MAX: u32 = 100_000;

/// A clock's initial offset from true time, and its drift from then on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Skew {
    /// Positive if the clock is ahead.
    pub offset_ms: i32,
    /// Positive if the clock runs fast.
    pub drift_ppm: i32,
}

impl Skew {
    pub(in crate::scenario) fn parse(words: &[&str]) -> Result<Self, Problem> {
        match words {
            [offset] => Ok(Self {
                offset_ms: parse_signed(offset, OFFSET_MS_MAX)?,
                drift_ppm: 0,
            }),
            [offset, drift] => {
                let wrong = || Problem::invalid(drift, "a drift in ppm, such as d20 or dm20");
                let drift_ppm =
                    parse_signed(drift.strip_prefix('d').ok_or_else(wrong)?, DRIFT_PPM_MAX)?;
                // A drift of zero must be omitted, so that each skew has one spelling.
                if drift_ppm == 0 {
                    return Err(wrong());
                }
                Ok(Self {
                    offset_ms: parse_signed(offset, OFFSET_MS_MAX)?,
                    drift_ppm,
                })
            }
            _ => Err(Problem::invalid(
                &words.join("."),
                "an offset in milliseconds and a drift, such as 500.d20",
            )),
        }
    }
}

/// Parses an integer, with the prefix `m` if it is negative.
fn parse_signed(text: &str, high: u32) -> Result<i32, Problem> {
    let wrong = || {
        let expected = format!("a whole number up to {high}, prefixed with m if negative");
        Problem::invalid(text, expected)
    };
    let (sign, low, digits) = match text.strip_prefix('m') {
        Some(digits) => (-1, 1, digits),
        None => (1, 0, text),
    };
    let value = parse_u32(digits, low, high).map_err(|_| wrong())?;
    i32::try_from(value)
        .map(|value| sign * value)
        .map_err(|_| wrong())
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
    fn invalid_skew_is_rejected() {
        for text in [
            "",
            "m",
            "m0",
            "-5",
            "+5",
            "5ms",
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
