//! Runs the commands of `docs/node.md` verbatim, in one shell: `sh`, unless `VSR_SHELL` names another.

use std::fs::{self, File};
use std::io::Write;
use std::net::TcpListener;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tempfile::TempDir;

use crate::harness::{agree, wait_for};

const MANUAL: &str = include_str!("../../../docs/node.md");

/// The code blocks whose first command does or does not run the benchmark.
fn blocks(is_bench: bool) -> Vec<&'static str> {
    let blocks = MANUAL.split("```sh\n").skip(1);
    let blocks = blocks.map(|it| it.split_once("```").unwrap().0);
    blocks
        .filter(|it| it.starts_with("vsr-node bench") == is_bench)
        .collect()
}

/// Is killed with all that it has started when it is dropped.
struct Shell {
    child: Child,
    directory: TempDir,
}

impl Shell {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let binaries = Path::new(env!("CARGO_BIN_EXE_vsr-node")).parent().unwrap();
        let path = format!("{}:{}", binaries.display(), std::env::var("PATH").unwrap());
        let child = Command::new(std::env::var_os("VSR_SHELL").unwrap_or("sh".into()))
            .current_dir(&directory)
            .env("PATH", path)
            .env("TMPDIR", directory.path())
            .stdin(Stdio::piped())
            .process_group(0)
            .spawn();
        Self {
            child: child.unwrap(),
            directory,
        }
    }

    /// Returns the output of commands that must all succeed.
    fn run(&mut self, block: &str) -> String {
        let path = |name| self.directory.path().join(name);
        let script =
            format!("(set -e\n{block}) > output 2>&1; echo $? > code.new; mv code.new code\n");
        self.child
            .stdin
            .as_ref()
            .unwrap()
            .write_all(script.as_bytes())
            .unwrap();
        // Every command in the manual has its own timeout.
        while !path("code").exists() {
            std::thread::sleep(Duration::from_millis(50));
        }
        let [code, output] = ["code", "output"].map(|it| fs::read_to_string(path(it)).unwrap());
        fs::remove_file(path("code")).unwrap();
        assert_eq!(code, "0\n", "{block}{output}");
        output
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        // The id is still this shell's, because nothing has waited for it.
        let _ = kill_process_group(Pid::from_child(&self.child), Signal::KILL);
        let _ = self.child.wait();
    }
}

#[test]
fn the_url_of_the_manual_passes() {
    assert!(Shell::new().run(blocks(false)[0]).contains("\nPassed: "));
}

#[test]
fn the_cluster_of_the_manual_works() {
    let [_, create, replace, stop, spare, change, end] = blocks(false)[..] else {
        panic!("the manual has a code block that no test runs");
    };
    // The manual's ports are fixed, so test runs take turns.
    let lock = File::create(std::env::temp_dir().join("vsr-node-manual.lock")).unwrap();
    lock.lock().unwrap();
    let are_free = || (7100..=7103).all(|port| TcpListener::bind(("127.0.0.1", port)).is_ok());
    wait_for("ports 7100 to 7103", || are_free().then_some(()));
    let mut shell = Shell::new();
    let output = shell.run(create);
    assert!(
        output.ends_with("\n0\thello\n") && !output.contains("warning"),
        "{output}"
    );
    let wait_for_agreement = || {
        wait_for("agreement", || {
            agree("--addresses 7100,7101,7102").then_some(())
        })
    };
    wait_for_agreement();
    assert!(shell.run(replace).contains("at offset 1."));
    wait_for_agreement();
    shell.run(stop);
    wait_for("the replicas' end", || are_free().then_some(()));

    shell.run(spare);
    let output = shell.run(change);
    for expected in [
        "R0 can be switched off.",
        "\n0\thello\n",
        "is the primary of g0",
    ] {
        assert!(output.contains(expected), "{output}");
    }
    shell.run(end);
    wait_for("the replicas' end", || are_free().then_some(()));
}

#[test]
#[ignore = "soak"]
fn soak_the_recommended_settings_write_at_most_ten_times_as_much() {
    let [block] = blocks(true)[..] else {
        panic!("the manual has a code block that no test runs");
    };
    let output = Shell::new().run(block);
    let sizes = output.split("per write and replica: ").skip(1);
    let sizes =
        Vec::from_iter(sizes.map(|it| it.split_once(' ').unwrap().0.parse::<f64>().unwrap()));
    let [default, _, one_client, eight_clients] = sizes[..] else {
        panic!("{output}");
    };
    assert!(one_client.max(eight_clients) <= 10.0 * default, "{output}");
}
