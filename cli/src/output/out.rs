//! Writes to stdout and stderr. A closed pipe, as with `| head`, is ignored so that the exit code still
//! reports the verdict. Any other failure to write results, such as a full disk, is an error.

use std::io::{ErrorKind, Write as _};

use engine::error::InputError;

/// The exit code of bad input, a place to write to included; clap's own errors have it too.
pub(crate) const BAD_INPUT: u8 = 2;

/// Prints a line to standard error, written as with `println!`.
macro_rules! note {
    ($($text:tt)*) => {
        $crate::output::out::error_line(format_args!($($text)*))
    };
}
pub(crate) use note;

/// Prints text as it is.
pub(crate) fn text(text: &str) {
    text_is_read(text);
}

/// Prints text as it is; whether somebody reads on.
pub(crate) fn text_is_read(text: &str) -> bool {
    match std::io::stdout().write_all(text.as_bytes()) {
        Ok(()) => true,
        Err(error) if error.kind() == ErrorKind::BrokenPipe => false,
        Err(error) => {
            let expected = "a writable destination";
            let error = InputError::new("standard output", error.to_string(), expected);
            note!("error: {error}");
            std::process::exit(BAD_INPUT.into());
        }
    }
}

/// Prints a line.
pub(crate) fn line(line: impl std::fmt::Display) {
    text(&format!("{line}\n"));
}

/// Prints a line to standard error.
pub(crate) fn error_line(line: std::fmt::Arguments<'_>) {
    let _ = std::io::stderr().write_all(format!("{line}\n").as_bytes());
}
