//! Runs child processes with inherited, captured or logged output.

use anyhow::{Context, Result, anyhow, bail};
use fs_err::{self as fs, File};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// Interval between progress lines of a long-running command.
const PROGRESS_SECONDS: u64 = 20;
const POLL: Duration = Duration::from_millis(100);
const LOG_TAIL_LINES: usize = 40;

/// Runs `command` to completion. `what` names it in errors.
pub(crate) fn run(what: &str, command: &mut Command) -> Result<()> {
    let status = command
        .status()
        .with_context(|| cannot_start(what, command))?;
    check_status(what, command, status)
}

/// Returns the trimmed stdout of `command`, or `None` if it cannot start or fails.
pub(crate) fn stdout_of(command: &mut Command) -> Option<String> {
    let output = command
        .stdin(Stdio::null())
        .stderr(Stdio::null())
        .output()
        .ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim().to_owned())
}

/// Runs `command`, passing each line of its stdout to `each`.
pub(crate) fn run_reading(
    what: &str,
    command: &mut Command,
    mut each: impl FnMut(&str),
) -> Result<()> {
    let mut child = command
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| cannot_start(what, command))?;
    if let Some(stdout) = child.stdout.take() {
        for line in BufReader::new(stdout).lines() {
            each(&line.with_context(|| format!("{what}: unreadable output"))?);
        }
    }
    let status = child
        .wait()
        .with_context(|| format!("{what} cannot be waited for"))?;
    check_status(what, command, status)
}

/// Runs `command` with its output in the file `log`, and kills it after `limit`. Returns the output
/// and the exit result.
pub(crate) fn run_captured(
    what: &str,
    command: &mut Command,
    log: &Path,
    limit: Duration,
) -> Result<(String, Result<()>)> {
    let started = Instant::now();
    let mut child = spawn_logged(what, command, log)?;
    let status = loop {
        if let Some(status) = poll(what, &mut child)? {
            break check_status(what, command, status);
        }
        if started.elapsed() > limit {
            let _ = child.kill().and_then(|()| child.wait());
            let limit = format_duration(limit);
            break Err(anyhow!("{what} was killed after {limit}"));
        }
    };
    Ok((tail(log, usize::MAX), status))
}

fn spawn_logged(what: &str, command: &mut Command, log: &Path) -> Result<Child> {
    log.parent().map_or(Ok(()), fs::create_dir_all)?;
    let file = File::create(log)?.into_file();
    command.stderr(file.try_clone()?).stdout(file);
    let child = command.stdin(Stdio::null()).spawn();
    child.with_context(|| cannot_start(what, command))
}

/// Returns the child's exit status, or `None` after a short sleep if it is still running.
fn poll(what: &str, child: &mut Child) -> Result<Option<ExitStatus>> {
    let status = child
        .try_wait()
        .with_context(|| format!("{what} cannot be waited for"))?;
    if status.is_none() {
        thread::sleep(POLL);
    }
    Ok(status)
}

/// Runs `command` with its output in `log`. Prints progress, and the end of the log on failure.
pub(crate) fn run_logged(what: &str, command: &mut Command, log: &Path) -> Result<()> {
    let started = Instant::now();
    eprintln!("{what} ...");
    let mut child = spawn_logged(what, command, log)?;
    let mut reports = 0;
    let status = loop {
        if let Some(status) = poll(what, &mut child)? {
            break status;
        }
        if started.elapsed().as_secs() / PROGRESS_SECONDS > reports {
            reports = started.elapsed().as_secs() / PROGRESS_SECONDS;
            let last = tail(log, 1);
            eprintln!(
                "{what}: {} so far: {}",
                format_duration(started.elapsed()),
                last.trim()
            );
        }
    };
    if status.success() {
        eprintln!("{what}: done in {}", format_duration(started.elapsed()));
        return Ok(());
    }
    bail!(
        "{what} failed ({status}): {}\n{}\n(the whole log: {})",
        command_line(command),
        tail(log, LOG_TAIL_LINES),
        log.display()
    )
}

/// Formats a duration, such as `1.5 s` or `2 min 05 s`.
pub(crate) fn format_duration(span: Duration) -> String {
    let whole = span.as_secs();
    if whole >= 60 {
        format!("{} min {:02} s", whole / 60, whole % 60)
    } else {
        format!("{:.1} s", span.as_secs_f64())
    }
}

fn tail(log: &Path, lines: usize) -> String {
    let text = fs::read(log).map(String::from_utf8_lossy_owned);
    let text = text.unwrap_or_default();
    let all: Vec<&str> = text.lines().collect();
    all[all.len().saturating_sub(lines)..].join("\n")
}

fn check_status(what: &str, command: &Command, status: ExitStatus) -> Result<()> {
    if status.success() {
        return Ok(());
    }
    let line = command_line(command);
    bail!("{what} failed ({status}): {line}")
}

fn cannot_start(what: &str, command: &Command) -> String {
    format!("{what}: cannot start `{}`", command.get_program().display())
}

fn command_line(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    words
        .map(|word| word.to_string_lossy())
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duration_is_formatted_in_seconds_or_minutes() {
        assert_eq!(format_duration(Duration::from_millis(1500)), "1.5 s");
        assert_eq!(format_duration(Duration::from_secs(125)), "2 min 05 s");
    }

    #[cfg(unix)]
    #[test]
    fn a_hung_command_is_killed_and_its_output_is_kept() {
        let log = std::env::temp_dir().join(format!("vsr-hung-{}.log", std::process::id()));
        let mut command = Command::new("sh");
        command.args(["-c", "echo started; exec sleep 60"]);
        let outcome = run_captured("the test", &mut command, &log, Duration::from_secs(5));
        let (output, status) = outcome.expect("started");
        assert_eq!(output, "started");
        assert_eq!(
            status.unwrap_err().to_string(),
            "the test was killed after 5.0 s"
        );
        fs::remove_file(log).expect("removable");
    }

    #[test]
    fn missing_program_has_no_output() {
        assert_eq!(
            stdout_of(&mut Command::new("no-such-program-anywhere")),
            None
        );
    }

    #[test]
    fn a_failure_names_the_whole_command() {
        let failure = run(
            "the step",
            Command::new("cargo")
                .arg("no-such-command")
                .stderr(Stdio::null()),
        );
        let text = failure
            .expect_err("cargo knows no such command")
            .to_string();
        assert!(text.starts_with("the step failed"), "{text}");
        assert!(text.ends_with("cargo no-such-command"), "{text}");
    }
}
