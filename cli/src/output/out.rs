//! Writes to stdout and stderr. A closed pipe, as with `| head`, is ignored so that the exit code still
//! reports the verdict. Any other failure to write results, such as a full disk, is an error.

use std::io::{ErrorKind, Write as _};

use engine::error::InputError;

/// Exit code for bad input or unwritable output. clap uses the same code for usage errors.
pub(crate) const BAD_INPUT: u8 = 2;

/// Prints a line to standard error, written as with `println!`.
macro_rules! note {
    ($($text:tt)*) => {
        $crate::output::out::error_line(format_args!($($text)*))
    };
}
pub(crate) use note;

/// Prints to stdout without adding a newline.
pub(crate) fn text(text: &str) {
    try_text(text);
}

/// Prints to stdout. Returns `false` if the reader has closed the pipe.
pub(crate) fn try_text(text: &str) -> bool {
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

pub(crate) fn line(line: impl std::fmt::Display) {
    text(&format!("{line}\n"));
}

pub(crate) fn error_line(line: std::fmt::Arguments<'_>) {
    let _ = std::io::stderr().write_all(format!("{line}\n").as_bytes());
}
