//! Tests of `--output`, which stands in for `>`: Windows PowerShell redirects as UTF-16.

use engine::command::read_pasted;

use crate::harness::{TempFile, assert_refused, run_cli, stdout};

#[test]
fn the_file_gets_what_a_pipe_would() {
    for arguments in [
        "--seed 3 --ticks 100 --summary",
        "test v=1&story=a3&mutations=M08",
        "trace v=1&at=30 --format perfetto",
        "trace v=1&load=0&at=1 --format history",
        "compare v=1&at=50 --vary replicas=1,3 --seeds 2 --ticks 50 --csv",
        "completions powershell",
    ] {
        let file = TempFile::with_content("an output", "old\n".repeat(10_000));
        let mut command = crate::harness::command(arguments);
        let piped = command.output().unwrap();
        let written = command
            .args(["--output", &file.path().to_string()])
            .output()
            .unwrap();
        assert_eq!(file.text(), stdout(&piped), "{arguments}");
        assert_eq!(written.status, piped.status);
        assert_eq!(stdout(&written), "");
    }
    assert_eq!(run_cli("verbs -o -"), run_cli("verbs"));
}

#[test]
fn bad_input_neither_changes_nor_creates_the_file() {
    let (old, new) = (
        TempFile::with_content("old", "kept"),
        TempFile::named("new"),
    );
    for path in [old.path(), new.path()] {
        assert_refused(&run_cli(&format!("test v=1&seed=x -o {path}")), "seed");
        let twice = format!("sweep --seeds 1 --resume {path} -o {path}");
        assert_refused(&run_cli(&twice), "another flag");
        assert_refused(&run_cli(&format!("verbs -o {path}/below")), "--output");
    }
    assert_eq!(old.text(), "kept");
    assert!(!std::fs::exists(new.path().to_string()).unwrap());
}

#[test]
fn a_pasted_command_may_have_output_flags() {
    let plain = "workload-fuzz --seed 3 --ticks 20";
    for flags in ["--output a.txt", "--output=a.txt", "-o a.txt --summary"] {
        assert_eq!(
            read_pasted(&format!("{plain} {flags}")).unwrap(),
            read_pasted(plain).unwrap()
        );
    }
}
