//! Test helpers that run the binary, parse its output and manage temporary files.

use std::path::PathBuf;
use std::process::{Child, Command, Output};
use std::sync::atomic::{AtomicU32, Ordering};

use serde_json::Value;

/// Builds a command for the binary, splitting `arguments` on whitespace.
pub(crate) fn command(arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_workload-fuzz"));
    command.args(arguments.split_whitespace());
    command
}

pub(crate) fn run_cli(arguments: &str) -> Output {
    command(arguments).output().unwrap()
}

pub(crate) fn stdout(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).unwrap()
}

/// Returns the rest of the first line that starts with the label `name`.
pub(crate) fn report_value(text: &str, name: &str) -> String {
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let line = line.unwrap_or_else(|| panic!("no {name} in:\n{text}"));
    line.trim().to_owned()
}

pub(crate) fn json_lines(text: &str) -> Vec<Value> {
    let lines = text.lines();
    lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

/// Parses the totals, the last line of `sweep --json`.
pub(crate) fn totals(output: &Output) -> Value {
    let text = stdout(output);
    let last = text.lines().last();
    let last = last.unwrap_or_else(|| panic!("{}", stderr(output)));
    serde_json::from_str(last).unwrap()
}

/// Asserts exit code 2, empty stdout, and one error line that contains `named`.
#[track_caller]
pub(crate) fn assert_refused(output: &Output, named: &str) {
    let message = stderr(output);
    assert_eq!(output.status.code(), Some(2), "{message}");
    assert_eq!(message.lines().count(), 1, "{message}");
    assert!(message.contains(named), "{message}");
    assert!(output.stdout.is_empty(), "{}", stdout(output));
}

/// Sends `-INT` or `-TERM`. Windows has no signals, so there it ends the process.
pub(crate) fn kill(child: &mut Child, signal: &str) {
    assert!(["-INT", "-TERM"].contains(&signal));
    #[cfg(unix)]
    {
        use rustix::process::{Pid, Signal, kill_process};
        let signal = if signal == "-INT" {
            Signal::INT
        } else {
            Signal::TERM
        };
        kill_process(Pid::from_child(child), signal).unwrap();
    }
    #[cfg(not(unix))]
    child.kill().unwrap();
}

/// The shell for documented commands: `sh`, unless `VSR_SHELL` names another.
#[cfg(unix)]
pub(crate) fn shell() -> Command {
    Command::new(std::env::var_os("VSR_SHELL").unwrap_or("sh".into()))
}

/// A temporary file with a unique name, removed on drop.
pub(crate) struct TempFile(PathBuf);

impl TempFile {
    /// Reserves a path without creating the file.
    pub(crate) fn named(name: &str) -> Self {
        static FILES: AtomicU32 = AtomicU32::new(0);
        let number = FILES.fetch_add(1, Ordering::Relaxed);
        let name = format!("workload-fuzz-{}-{number}-{name}", std::process::id());
        Self(std::env::temp_dir().join(name))
    }

    pub(crate) fn with_content(name: &str, content: impl AsRef<[u8]>) -> Self {
        let file = Self::named(name);
        file.write(content);
        file
    }

    pub(crate) fn write(&self, content: impl AsRef<[u8]>) {
        std::fs::write(&self.0, content).unwrap();
    }

    pub(crate) fn path(&self) -> std::path::Display<'_> {
        self.0.display()
    }

    pub(crate) fn text(&self) -> String {
        std::fs::read_to_string(&self.0).unwrap()
    }
}

impl Drop for TempFile {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0).or_else(|_| std::fs::remove_dir_all(&self.0));
    }
}
