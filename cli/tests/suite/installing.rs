//! Installs the fuzzer and depends on the library by git URL, and follows the tutorial in a fresh clone. Only
//! the soak goes as far as compiling the engine again.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Mutex;

use crate::harness::{report_value, stderr, stdout};

/// Held while a test builds in [`shared_target`], from which another may remove files.
static COMPILING: Mutex<()> = Mutex::new(());

/// Runs a command that must succeed, and returns its stdout without trailing whitespace.
fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", stderr(&output));
    stdout(&output).trim_end().to_owned()
}

/// Commits the working tree, including uncommitted changes, to a separate repository. The commit
/// hash depends only on the files, so cargo's git cache does not grow with every test run.
fn snapshot(workspace: &Path, repository: &Path) {
    let git = |arguments: &[&str]| {
        let mut command = Command::new("git");
        command.args(arguments).current_dir(workspace);
        command.env("GIT_DIR", repository);
        command.env("GIT_WORK_TREE", workspace);
        for role in ["AUTHOR", "COMMITTER"] {
            command.env(format!("GIT_{role}_NAME"), "nobody");
            command.env(format!("GIT_{role}_EMAIL"), "nobody@localhost");
            command.env(format!("GIT_{role}_DATE"), "2000-01-01T00:00:00Z");
        }
        run(&mut command)
    };
    git(&["init", "--quiet"]);
    git(&["add", "--all"]);
    let tree = git(&["write-tree"]);
    let commit = git(&["commit-tree", &tree, "-m", "Snapshot"]);
    git(&["update-ref", "HEAD", &commit]);
}

/// The install and the tutorial share their compiled dependencies.
fn shared_target() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("target")
}

/// Removes the workspace's compiled crates. Cargo assumes that git sources never change, and would
/// otherwise install the previous snapshot's build.
fn forget_last_build(target: &Path) {
    for package in ["vsr", "engine", "cli"] {
        let built = target.join("debug/build").join(package);
        if built.exists() {
            std::fs::remove_dir_all(built).unwrap();
        }
    }
}

/// Builds a `cargo install` command. The build is unoptimized, since the binary runs only briefly.
fn install(from: &[&str], folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO"));
    command.arg("install").args(from);
    command
        .args(["--locked", "--debug", "--force", "--root"])
        .arg(folder);
    for profile in ["dev", "dev.package.'*'"] {
        command.args(["--config", &format!("profile.{profile}.opt-level=0")]);
        command.args(["--config", &format!("profile.{profile}.debug=false")]);
    }
    command
        .env("CARGO_TARGET_DIR", shared_target())
        .current_dir(folder);
    command
}

/// Returns the git URL of a snapshot in `folder`, which cargo has fetched and found the CLI in. The
/// real install can then run offline, instead of waiting minutes for a network timeout.
fn fetch_snapshot(folder: &Path) -> String {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let repository = folder.join("repository");
    std::fs::create_dir_all(folder).unwrap();
    snapshot(workspace, &repository);
    let address = format!("file://{}", repository.display());
    let refusal = |what: &[&str]| {
        let mut command = install(&["--git", &address], folder);
        stderr(&command.args(what).output().unwrap())
    };
    // Asking for something missing makes cargo stop before it compiles.
    assert!(refusal(&["no-such-package"]).contains("could not find `no-such-package`"));
    let listed = refusal(&["cli", "--offline", "--bin=none"]);
    assert!(listed.contains("workload-fuzz"), "{listed}");
    address
}

#[test]
fn cargo_finds_the_binary_at_a_git_url() {
    fetch_snapshot(&Path::new(env!("CARGO_TARGET_TMPDIR")).join("fetched"));
}

#[test]
#[ignore = "soak"]
fn soak_binary_installed_from_git_works_outside_a_checkout() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("installed");
    let empty = folder.join("empty");
    std::fs::create_dir_all(&empty).unwrap();
    let fuzz = |arguments: &str| -> Output {
        let mut command = Command::new(folder.join("bin/workload-fuzz"));
        command
            .args(arguments.split_whitespace())
            .current_dir(&empty);
        command.output().unwrap()
    };

    let address = fetch_snapshot(&folder);
    let compiling = COMPILING.lock();
    forget_last_build(&shared_target());
    run(install(&["--git", &address, "cli"], &folder).arg("--offline"));
    drop(compiling);
    let first = stdout(&fuzz("--seed 3 --ticks 300"));
    assert_eq!(report_value(&first, "verdict"), "converged", "{first}");
    let again = stdout(&fuzz(&format!(
        "replay --link {}",
        report_value(&first, "link")
    )));
    assert_eq!(report_value(&again, "hash"), "verified", "{again}");
    let sweep = stdout(&fuzz("sweep --seeds 1..=4 --ticks 300"));
    assert!(sweep.contains("4 seeds in"), "{sweep}");

    assert!(
        std::fs::read_dir(&empty).unwrap().next().is_none(),
        "the binary must not create files"
    );
}

/// The newest release. The Rust programs in its user docs must keep working.
const RELEASE: &str = "c6c1e780";

/// Runs git in the checkout.
fn git(arguments: &[&str]) -> Command {
    let mut command = Command::new("git");
    command
        .args(arguments)
        .current_dir(env!("CARGO_MANIFEST_DIR"));
    command
}

fn released_file(path: &str) -> String {
    run(&mut git(&["show", &format!("{RELEASE}:{path}")]))
}

/// Returns the doc comments of a Rust file as Markdown.
fn doc_comments(source: &str) -> String {
    let comments = source.lines().filter_map(|line| {
        let line = line.trim_start();
        line.strip_prefix("//!").or(line.strip_prefix("///"))
    });
    Vec::from_iter(comments.map(str::trim_start)).join("\n")
}

#[test]
#[ignore = "soak"]
fn soak_the_programs_in_the_released_docs_pass_outside_a_checkout() {
    // A copy from a template or a ZIP has no release to keep working. The soak warns about it.
    if !git(&["cat-file", "-e", RELEASE])
        .status()
        .unwrap()
        .success()
    {
        return;
    }
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("library");
    let address = fetch_snapshot(&folder);
    let project = folder.join("project");
    let _ = std::fs::remove_dir_all(&project);
    let write = |path: &str, text: &str| {
        let path = project.join(path);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    };
    write(
        "Cargo.toml",
        &format!(
            "package = {{ name = 'programs', edition = '2024' }}\n\
             dependencies.engine = {{ git = '{address}', features = ['encoding'] }}\n\
             profile.dev = {{ opt-level = 0, debug = false }}\n\
             [workspace]\n"
        ),
    );
    write("Cargo.lock", include_str!("../../../Cargo.lock"));
    for (path, source) in [
        ("tests/crash_primary.rs", "examples/crash_primary.rs"),
        ("tests/counter.rs", "examples/replica_without_simulator.rs"),
        (
            "tests/generated.rs",
            "tests/library/printed_by_workload_fuzz.rs",
        ),
    ] {
        write(path, &released_file(&format!("engine/{source}")));
    }
    let mut docs = released_file("docs/library.md");
    for module in ["lib.rs", "fuzz/compare/mod.rs", "shard/encoding/mod.rs"] {
        docs += "\n\n";
        docs += &doc_comments(&released_file(&format!("engine/src/{module}")));
    }
    write("src/docs.md", &docs);
    write("src/lib.rs", "#![doc = include_str!(\"docs.md\")]");

    let _compiling = COMPILING.lock();
    forget_last_build(&shared_target());
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--offline"]).current_dir(&project);
    let report = run(cargo.env("CARGO_TARGET_DIR", shared_target()));
    // Two examples, the generated test, two programs of the guide and six of the crate's docs.
    assert_eq!(report.matches(" ... ok").count(), 11, "{report}");
}

#[cfg(unix)]
const TUTORIAL: &str = include_str!("../../../docs/tutorial.md");

#[cfg(unix)]
#[test]
fn tutorial_commands_print_what_it_shows_until_one_compiles() {
    let (before, _) = TUTORIAL.split_once("```sh\nworkload-fuzz test").unwrap();
    assert!(follow("tutorial-start", before) >= 4);
}

#[cfg(unix)]
#[test]
#[ignore = "soak"]
fn soak_tutorial_commands_print_what_it_shows() {
    let _compiling = COMPILING.lock();
    assert!(follow("tutorial", TUTORIAL) >= 6);
}

/// Runs each `sh` block of `tutorial` in a fresh clone, and looks for the lines of each `text` block
/// in its output or output file. Returns the number of lines compared.
#[cfg(unix)]
fn follow(folder: &str, tutorial: &str) -> usize {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(folder);
    let [repository, checkout] = ["repository", "checkout"].map(|name| folder.join(name));
    let _ = std::fs::remove_dir_all(&checkout);
    std::fs::create_dir_all(&folder).unwrap();
    snapshot(workspace, &repository);
    run(Command::new("git")
        .args(["clone", "--quiet"])
        .args([&repository, &checkout]));
    let installed = Path::new(env!("CARGO_BIN_EXE_workload-fuzz"))
        .parent()
        .unwrap();
    let path = format!("{}:{}", installed.display(), std::env::var("PATH").unwrap());

    let (mut printed, mut compared) = (String::new(), 0);
    let parts = Vec::from_iter(tutorial.split("```"));
    for [prose, block] in parts.as_chunks().0 {
        // The reader does this step in an editor: delete `TEXT` from `FILE`.
        if let Some((_, edit)) = prose.split_once("delete `") {
            let words = Vec::from_iter(edit.split('`'));
            let file = checkout.join(words[2]);
            let source = std::fs::read_to_string(&file).unwrap();
            std::fs::write(file, source.replacen(words[0], "", 1)).unwrap();
        }
        let (language, text) = block.split_once('\n').unwrap();
        if language == "text" {
            for line in text.lines() {
                assert!(printed.contains(line), "no {line:?} in:\n{printed}");
                compared += 1;
            }
            continue;
        }
        // The `release-cli` step of the soak runs this command, which takes minutes.
        let script = text.replace("cargo install --path cli\n", "");
        let mut shell = crate::harness::shell();
        shell.args(["-c", &script]).current_dir(&checkout);
        shell
            .env("PATH", &path)
            .env("CARGO_TARGET_DIR", shared_target());
        shell.envs([
            ("CARGO_PROFILE_DEV_OPT_LEVEL", "0"),
            ("CARGO_PROFILE_DEV_DEBUG", "false"),
        ]);
        let output = shell.output().unwrap();
        printed = stdout(&output) + &stderr(&output);
        if let Some((_, rest)) = script.rsplit_once("--output ") {
            let file = checkout.join(rest.lines().next().unwrap());
            printed += &std::fs::read_to_string(file).unwrap();
        }
    }
    compared
}
