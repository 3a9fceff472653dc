//! The messages and exit codes of the xtask binary.
#![cfg(test)]

use std::process::{Command, Output};

fn xtask(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
    command.args(line.split_whitespace());
    command
}

fn error_of(output: Output, exit_code: i32) -> String {
    let text = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(exit_code), "{text}");
    text
}

#[test]
fn a_usage_error_names_the_argument_and_the_help() {
    for (line, problem) in [
        ("serve --check --chekc", "'--chekc'"),
        ("serve --port", "missing argument for option '--port'"),
        ("serve --port high", "--port takes a number from 0 to 65535"),
        ("serve --port=65536", "not `65536`"),
        ("serve --debug=yes", "'--debug'"),
        ("mutants --json --sweep -1", "--sweep takes a number"),
        ("bench --bless", "--bless requires --count"),
        ("dist --epoch 1 --epochs-from http://localhost", "either"),
        ("release --address here", "--address takes the site's URL"),
        ("test tidy brwoser", "unknown step `brwoser`"),
        ("test --only=", "--only takes a part of a test's name"),
        ("test tidy --only a", "--only takes neither steps"),
        ("golden --bless now", "\"now\""),
        ("tidy now", "\"now\""),
    ] {
        let error = error_of(xtask(line).output().unwrap(), 2);
        let (command, _) = line.split_once(' ').unwrap();
        let advice = format!("; see `cargo xtask {command} --help`\n");
        assert_eq!(error.matches(problem).count(), 1, "{error}");
        assert!(error.ends_with(&advice), "{error}");
    }
}

#[test]
fn an_unknown_command_is_a_usage_error_of_one_line() {
    assert_eq!(
        error_of(xtask("sevre").output().unwrap(), 2),
        "error: unknown command `sevre`; `cargo xtask --help` lists the commands\n"
    );
}

#[test]
fn help_wins_over_an_invalid_argument() {
    let output = xtask("serve --port high --help").output().unwrap();
    assert!(output.status.success());
    assert!(output.stdout.starts_with(b"cargo xtask serve "));
}

#[test]
fn a_file_error_names_the_path_and_the_cause() {
    let mut command = xtask("tidy");
    command.env("CARGO_MANIFEST_DIR", "no-such-checkout/xtask");
    let error = error_of(command.output().unwrap(), 1);
    assert!(error.contains("no-such-checkout"), "{error}");
    assert_eq!(error.matches("(os error").count(), 1, "{error}");
}
