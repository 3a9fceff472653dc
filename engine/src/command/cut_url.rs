//! Recognises a URL argument that a shell has cut at its first `&`. Shared by the CLI and `vsr-node`.

use crate::error::InputError;
use crate::scenario::excerpt_for_error;

/// The warning for a bare `v=1`. That is also how the default run is written, so it is no error.
pub const ONLY_VERSION: &str =
    "got only v=1; put the URL in quotes, because the shell ends a command at &";

/// Checks a command-line argument that does not name a file.
///
/// # Errors
/// If it has no `&`, and either opens a quote that it does not close, as cmd.exe leaves a single-quoted URL, or is an
/// address that ends with its first key.
pub fn check(argument: &str) -> Result<(), InputError> {
    const QUOTES: [char; 6] = ['\'', '"', '‘', '’', '“', '”'];
    let text = argument.trim();
    let is_unclosed = text
        .strip_prefix(QUOTES)
        .is_some_and(|rest| rest.contains('=') && !rest.contains(QUOTES));
    if text.contains('&') || !(is_unclosed || text.ends_with("#v=1")) {
        return Ok(());
    }
    Err(InputError::new(
        "URL",
        format!("cut off after {}", excerpt_for_error(text)),
        "the whole URL in double quotes, because a shell ends a command at & and cmd.exe ignores single quotes",
    ))
}
