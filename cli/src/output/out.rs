//! Writes to stdout or the `--output` file, and to stderr. A closed pipe, as with `| head`, is ignored so that the exit code still
//! reports the verdict. Any other failure to write results, such as a full disk, is an error.

use std::fs::File;
use std::io::{self, ErrorKind, IsTerminal as _, Write as _};
use std::sync::{Mutex, OnceLock, PoisonError};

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

/// The file of `--output`. It is replaced at the first write, so that bad input leaves it as it was.
struct OutputFile {
    name: String,
    file: Mutex<Option<File>>,
}

static OUTPUT: OnceLock<OutputFile> = OnceLock::new();

impl OutputFile {
    fn write(&self, text: &str) -> io::Result<()> {
        let mut file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        let file = match &mut *file {
            Some(file) => file,
            none => none.insert(File::create(&self.name)?),
        };
        file.write_all(text.as_bytes())
    }
}

/// Sends all results to the file `name`.
pub(crate) fn redirect(name: &str) {
    OUTPUT.get_or_init(|| OutputFile {
        name: name.to_owned(),
        file: Mutex::default(),
    });
}

/// Whether results go to a terminal.
pub(crate) fn is_terminal() -> bool {
    OUTPUT.get().is_none() && io::stdout().is_terminal()
}

/// Prints results without adding a newline.
pub(crate) fn text(text: &str) {
    try_text(text);
}

/// Prints results. Returns `false` if the reader has closed the pipe.
pub(crate) fn try_text(text: &str) -> bool {
    let (name, written) = match OUTPUT.get() {
        Some(output) => (output.name.as_str(), output.write(text)),
        None => ("standard output", io::stdout().write_all(text.as_bytes())),
    };
    match written {
        Ok(()) => true,
        Err(error) if error.kind() == ErrorKind::BrokenPipe => false,
        Err(error) => {
            let expected = "a writable destination";
            let error = InputError::new(name, error.to_string(), expected);
            note!("error: {error}");
            std::process::exit(BAD_INPUT.into());
        }
    }
}

pub(crate) fn line(line: impl std::fmt::Display) {
    text(&format!("{line}\n"));
}

pub(crate) fn error_line(line: std::fmt::Arguments<'_>) {
    let _ = io::stderr().write_all(format!("{line}\n").as_bytes());
}
