//! Parses and formats probabilities in ppm, without floats, so that `0.29` is never 289,999 ppm.

use super::problem::{Problem, excerpt_for_error, parse_u32};

/// A probability of 1, in ppm.
pub(crate) const MILLION: u32 = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rate {
    /// The value, rounded to the nearest ppm.
    pub(crate) per_million: u32,
    /// Whether no rounding was needed.
    pub(crate) is_exact: bool,
}

impl Rate {
    /// Parses a probability such as `0.02`, `.02`, `1.`, `2e-2` or `2%`.
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        Self::parse_decimal(text).ok_or_else(|| {
            let expected = "a probability from 0 to 1, such as 0.02";
            Problem::invalid(text, expected)
        })
    }

    fn parse_decimal(text: &str) -> Option<Self> {
        const DECIMALS: i64 = 6;
        let (number, per_cent) = match text.strip_suffix('%') {
            Some(number) => (number, 2),
            None => (text, 0),
        };
        let (number, exponent) = match number.split_once(['e', 'E']) {
            Some((number, exponent)) => (number, read_exponent(exponent)?),
            None => (number, 0),
        };
        let number = number.strip_prefix('+').unwrap_or(number);
        let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
        let digits = format!("{whole}{decimals}");
        if digits.is_empty() || !is_digits(&digits) {
            return None;
        }
        let digits = digits.trim_start_matches('0');
        let length = |text: &str| i64::try_from(text.len()).ok();
        // The number of digits before the decimal point when the value is in ppm.
        let whole = length(digits)? - length(decimals)? + exponent - per_cent + DECIMALS;
        if digits.is_empty() || whole < 0 {
            let is_exact = digits.is_empty();
            return Some(Self {
                per_million: 0,
                is_exact,
            });
        }
        let whole = usize::try_from(whole).ok().filter(|&count| count <= 7)?;
        let (kept, finer) = digits.split_at(whole.min(digits.len()));
        let kept: u32 = format!("0{kept:0<whole$}").parse().ok()?;
        let is_exact = finer.bytes().all(|digit| digit == b'0');
        let is_within = kept < MILLION || (kept == MILLION && is_exact);
        is_within.then_some(Self {
            per_million: kept + u32::from(finer.as_bytes().first() >= Some(&b'5')),
            is_exact,
        })
    }
}

fn read_exponent(text: &str) -> Option<i64> {
    const DIGITS_MAX: usize = 9;
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
    let is_number = (1..=DIGITS_MAX).contains(&digits.len()) && is_digits(digits);
    is_number.then(|| text.parse().ok()).flatten()
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|digit| digit.is_ascii_digit())
}

/// Parses a probability in URL syntax into ppm. Rejects values finer than 1 ppm.
pub(crate) fn parse_probability_ppm(text: &str) -> Result<u32, Problem> {
    let rate = Rate::parse(text)?;
    if rate.is_exact {
        return Ok(rate.per_million);
    }
    let found = format!("{}, which is finer than 1 ppm", excerpt_for_error(text));
    let nearest = millionths_to_text(rate.per_million);
    Err(Problem::new(
        found,
        format!("at most six decimals, such as {nearest}"),
    ))
}

/// Parses a rate in script syntax, which is an integer in ppm.
pub(crate) fn parse_rate(text: &str) -> Result<u32, Problem> {
    parse_u32(text, 0, MILLION)
        .map_err(|_| Problem::invalid(text, "a rate in ppm, a whole number up to 1000000"))
}

/// Formats a value in ppm as the shortest decimal, such as `0.02`.
#[must_use]
pub(crate) fn millionths_to_text(per_million: u32) -> String {
    let whole = per_million / MILLION;
    let fraction = per_million % MILLION;
    if fraction == 0 {
        return whole.to_string();
    }
    let digits = format!("{fraction:06}");
    format!("{whole}.{}", digits.trim_end_matches('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probabilities_parse_exactly() {
        for (text, expected) in [
            ("0", 0),
            ("1", 1_000_000),
            ("1.0", 1_000_000),
            ("0.02", 20_000),
            ("0.29", 290_000),
            ("0.000001", 1),
            ("0.999999", 999_999),
            (".02", 20_000),
            ("1.", 1_000_000),
            ("0.", 0),
            ("1e-3", 1_000),
            ("1E-3", 1_000),
            ("2.5e-2", 25_000),
            ("1e0", 1_000_000),
            ("0.001e+3", 1_000_000),
            ("10e-1", 1_000_000),
            ("1e-6", 1),
            ("2%", 20_000),
            ("0.5%", 5_000),
            ("100%", 1_000_000),
            ("+0.5", 500_000),
            ("00.1", 100_000),
            ("0.020000000000", 20_000),
            ("0e999999999", 0),
            ("0.000000000000", 0),
        ] {
            assert_eq!(parse_probability_ppm(text), Ok(expected), "{text}");
        }
    }

    #[test]
    fn ppm_values_round_trip_through_text() {
        for value in (0..=MILLION).step_by(7).chain([MILLION]) {
            assert_eq!(parse_probability_ppm(&millionths_to_text(value)), Ok(value));
        }
    }

    #[test]
    fn probability_finer_than_1_ppm_suggests_the_nearest_value() {
        for (text, nearest) in [
            ("0.0000001", "0"),
            ("0.0000005", "0.000001"),
            ("1e-7", "0"),
            ("1e-999999999", "0"),
            ("0.00005%", "0.000001"),
            ("0.1234567", "0.123457"),
            ("0.9999999", "1"),
        ] {
            let error = parse_probability_ppm(text).unwrap_err();
            assert_eq!(error.found, format!("{text}, which is finer than 1 ppm"));
            assert_eq!(
                error.expected,
                format!("at most six decimals, such as {nearest}")
            );
            let rate = Rate::parse(text).unwrap();
            assert_eq!(millionths_to_text(rate.per_million), nearest);
        }
    }

    #[test]
    fn invalid_probabilities_are_rejected() {
        for text in [
            "",
            ".",
            "%",
            "e-3",
            "2",
            "1.000001",
            "1.0000001",
            "101%",
            "1e1",
            "1e999999999",
            "-0.1",
            "0,1",
            "1e",
            "1e-",
            "1e1.5",
            "0x1",
            "NaN",
            "inf",
            "0.1.2",
            "1 ",
            "2%%",
            "++1",
            "1e9999999999",
        ] {
            let error = parse_probability_ppm(text).unwrap_err();
            assert_eq!(
                error.expected, "a probability from 0 to 1, such as 0.02",
                "{text}"
            );
        }
    }
}
