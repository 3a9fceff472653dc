//! What the commands need beyond `lexopt`. Any `lexopt::Error` is a usage error, with exit code 2.

use anyhow::{Error, Result};
use lexopt::{Parser, ValueExt};

pub(crate) fn usage_error(problem: impl Into<String>) -> Error {
    lexopt::Error::from(problem.into()).into()
}

/// Parses the value of `flag`. lexopt's own error would name neither the flag nor the range.
pub(crate) fn number(parser: &mut Parser, flag: &str) -> Result<u16> {
    let text = parser.value()?.string()?;
    let problem = format!("{flag} takes a number from 0 to {}, not `{text}`", u16::MAX);
    text.parse().map_err(|_| usage_error(problem))
}

/// Fails if any argument is left.
pub(crate) fn expect_end(mut parser: Parser) -> Result<()> {
    match parser.next()? {
        Some(argument) => Err(argument.unexpected().into()),
        None => Ok(()),
    }
}
