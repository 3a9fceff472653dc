//! Checks what needs a shell: a small stack, and the code blocks of the whole manual, including those that take hours or need other software.

use std::fs;
use std::path::Path;

use crate::harness::{shell, stderr, stdout};

/// The language and text of each code block in the README, `CONTRIBUTING.md` and `docs/`.
fn blocks() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let files = fs::read_dir(root.join("docs"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let pages = files.filter(|path| path.extension().is_some_and(|it| it == "md"));
    let mut blocks = Vec::new();
    for page in pages.chain([root.join("README.md"), root.join("CONTRIBUTING.md")]) {
        let text = fs::read_to_string(page).unwrap();
        let fenced = text.split("\n```").skip(1).step_by(2);
        let parts = fenced.filter_map(|block| block.split_once('\n'));
        blocks.extend(parts.map(|(language, text)| (language.to_owned(), text.to_owned())));
    }
    blocks
}

#[test]
fn every_shell_block_parses() {
    let scripts = Vec::from_iter(blocks().into_iter().filter(|it| it.0 == "sh"));
    assert!(scripts.len() >= 20);
    for (_, script) in scripts {
        let output = shell().args(["-n", "-c", &script]).output().unwrap();
        assert!(output.status.success(), "{script}: {}", stderr(&output));
    }
}

#[test]
fn the_cli_gets_its_documented_arguments_unchanged() {
    let mut checked = 0;
    for line in blocks().iter().flat_map(|(_, text)| text.lines()) {
        let programs = ["workload-fuzz ", "$ workload-fuzz ", "cargo run "];
        let Some(arguments) = programs.iter().find_map(|it| line.strip_prefix(it)) else {
            continue;
        };
        assert!(!line.contains(['>', '|']), "use --output: {line}");
        let script = format!("printf '%s ' {arguments}");
        let output = shell().args(["-c", &script]).output().unwrap();
        assert_eq!(
            stdout(&output).trim_end(),
            arguments.replace(['\'', '"'], "")
        );
        checked += 1;
    }
    assert!(checked >= 20, "{checked}");
}

/// Windows gives the main thread 1 MiB, an eighth of what Linux does.
#[test]
fn the_unoptimised_cli_runs_on_a_stack_of_one_mebibyte() {
    let failure = "--link v=1&story=a32&mutations=M37&at=3600";
    for arguments in [
        "--help".to_owned(),
        "--seed 5 --faults swarm --ticks 500".to_owned(),
        "sweep --all --seeds 2".to_owned(),
        "compare v=1&act=300.crash.0 --vary replicas=3,5 --seeds 1".to_owned(),
        "story rescue".to_owned(),
        "challenge".to_owned(),
        format!("shrink {failure}"),
        format!("trace {failure}"),
    ] {
        let mut command = shell();
        command.args(["-c", r#"ulimit -s 1024 && exec "$0" "$@""#]);
        command.arg(env!("CARGO_BIN_EXE_workload-fuzz"));
        let output = command.args(arguments.split(' ')).output().unwrap();
        assert!(output.status.success(), "{arguments}: {}", stderr(&output));
    }
}
