//! Tests of `--output`, which stands in for `>`: Windows PowerShell redirects as UTF-16.

use std::fs;
use std::path::PathBuf;
use std::process::Output;

use engine::command::read_pasted;

use crate::harness::{TempFile, assert_refused, command, run_cli, stdout};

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
        let mut command = command(arguments);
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
    assert!(!fs::exists(new.path().to_string()).unwrap());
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

/// A working directory with an input of each kind.
struct Desk(TempFile);

const URL: &str = "v=1&load=0&act=10.crash.0&at=20";
const INPUTS: [(&str, &str); 6] = [
    ("run.txt", URL),
    ("a.md", "# A\n\n## Card\n\n    crash.0\n"),
    (
        "hw.md",
        "# Hw\n\nSettings: load=0\n\nGoal: r0-down\n\nTools: crash\n",
    ),
    ("class/ada.txt", URL),
    ("class/bo.txt", ""),
    (
        "class/north/list.csv",
        "name,url\ncy,v=1&load=0&act=11.crash.0\ndi,\n",
    ),
];

impl Desk {
    fn new() -> Self {
        let desk = Self(TempFile::named("desk"));
        fs::create_dir_all(desk.path("class/north")).unwrap();
        for (name, text) in INPUTS {
            fs::write(desk.path(name), text).unwrap();
        }
        desk
    }

    fn path(&self, name: &str) -> PathBuf {
        format!("{}/{name}", self.0.path()).into()
    }

    fn run(&self, arguments: &str) -> Output {
        let mut command = command(arguments);
        command.stdin(fs::File::open(self.path("run.txt")).unwrap());
        command.current_dir(self.path("")).output().unwrap()
    }

    #[track_caller]
    fn assert_refuses(&self, arguments: &str, cause: &str) {
        let output = self.run(arguments);
        for (name, text) in INPUTS {
            assert_eq!(
                fs::read_to_string(self.path(name)).unwrap(),
                text,
                "{arguments}"
            );
        }
        assert_refused(&output, cause);
    }
}

#[test]
fn no_command_writes_over_its_input() {
    let desk = Desk::new();
    for arguments in [
        "replay run.txt -o run.txt",
        "replay - -o run.txt",
        "shrink --link run.txt -o run.txt",
        "search run.txt -o run.txt",
        "odds run.txt -o run.txt",
        "compare run.txt --vary replicas=1,3 -o run.txt",
        "trace run.txt -o run.txt",
        "test run.txt -o run.txt",
        "rule commit acks>1 --attack run.txt -o run.txt",
        "sweep --seeds 1 --link run.txt -o run.txt",
        "sweep --seeds 1 --link run.txt --resume run.txt",
        "story a.md -o a.md",
        "story a3 a.md -o a.md",
        "challenge hw.md --solve -o hw.md",
        "challenge hw.md run.txt -o run.txt",
        "challenge hw.md --link run.txt --gradebook run.txt",
        "challenge hw.md class -o class/ada.txt",
        "challenge hw.md class -o class/north/list.csv",
        "challenge hw.md class --gradebook class/bo.txt",
    ] {
        desk.assert_refuses(arguments, "is also an input");
    }
    desk.assert_refuses(
        "challenge hw.md class --gradebook class/north/list.csv",
        "not a gradebook",
    );
}

#[test]
fn an_input_is_recognised_by_any_path() {
    let desk = Desk::new();
    fs::hard_link(desk.path("class/ada.txt"), desk.path("hard")).unwrap();
    let absolute = desk.path("class/ada.txt").display().to_string();
    let mut paths = vec!["./class/north/../ada.txt", "hard", &absolute];
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink("class/ada.txt", desk.path("soft")).unwrap();
        std::os::unix::fs::symlink("new.csv", desk.path("dangling")).unwrap();
        desk.assert_refuses(
            "challenge hw.md class -o dangling --gradebook new.csv",
            "another flag",
        );
    }
    paths.extend(cfg!(unix).then_some("soft"));
    for path in paths {
        for reader in ["trace class/ada.txt", "challenge hw.md class"] {
            desk.assert_refuses(&format!("{reader} -o {path}"), "is also an input");
        }
    }
    desk.assert_refuses(
        "challenge hw.md class -o new.csv --gradebook class/../new.csv",
        "another flag",
    );
    desk.assert_refuses(
        "sweep --seeds 1 --resume hard -o class/ada.txt",
        "another flag",
    );
    assert!(!desk.path("new.csv").exists());
}

#[test]
fn a_gradebook_inside_the_graded_folder_is_not_a_student() {
    let desk = Desk::new();
    let grade = || desk.run("challenge hw.md class --gradebook class/grades.csv");
    let first = grade();
    assert!(stdout(&first).ends_with("2 of 4 solved\n"), "{first:?}");
    assert_eq!(grade(), first);
}
