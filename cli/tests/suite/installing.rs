//! The fuzzer as somebody has it who wants nothing else of the repository: installed from git, and run far
//! from any checkout.

use std::path::Path;
use std::process::{Command, Output};

use crate::harness::{stderr, stdout, value};

/// Runs a program that must succeed; what it printed, without the last line's end.
fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", stderr(&output));
    stdout(&output).trim_end().to_owned()
}

/// The workspace's files as they are now, committed or not, as the one commit of a repository. Equal files
/// make equal commits, so that cargo's cache of repositories does not grow with every test.
fn snapshot(workspace: &Path, repository: &Path) {
    let git = |arguments: &[&str]| {
        let mut command = Command::new("git");
        command.args(arguments).current_dir(workspace);
        command.env("GIT_DIR", repository);
        command.env("GIT_WORK_TREE", workspace);
        for who in ["AUTHOR", "COMMITTER"] {
            command.env(format!("GIT_{who}_NAME"), "nobody");
            command.env(format!("GIT_{who}_EMAIL"), "nobody@localhost");
            command.env(format!("GIT_{who}_DATE"), "2000-01-01T00:00:00Z");
        }
        run(&mut command)
    };
    git(&["init", "--quiet"]);
    git(&["add", "--all"]);
    let tree = git(&["write-tree"]);
    let commit = git(&["commit-tree", &tree, "-m", "Snapshot"]);
    git(&["update-ref", "HEAD", &commit]);
}

/// Cargo takes whatever came from git for unchanged, and would install what it built for the last snapshot.
fn forget_last_build(target: &Path) {
    let Ok(built) = std::fs::read_dir(target.join("debug/.fingerprint")) else {
        return;
    };
    for unit in built.map(|entry| entry.unwrap().path()) {
        let name = unit.file_name().unwrap().to_string_lossy();
        if name.starts_with("engine-") || name.starts_with("cli-") {
            std::fs::remove_dir_all(&unit).unwrap();
        }
    }
}

/// `cargo install` of what `from` names, quickly built: it runs for a few seconds only.
fn install(from: &[&str], folder: &Path, target: &Path) -> Command {
    let mut command = Command::new(env!("CARGO"));
    command.arg("install").args(from);
    command
        .args(["--locked", "--debug", "--force", "--root"])
        .arg(folder);
    for profile in ["dev", "dev.package.'*'"] {
        command.args(["--config", &format!("profile.{profile}.opt-level=0")]);
        command.args(["--config", &format!("profile.{profile}.debug=false")]);
    }
    command.env("CARGO_TARGET_DIR", target).current_dir(folder);
    command
}

#[test]
fn installed_from_git_it_does_its_work_in_an_empty_folder() {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let workspace = package.parent().unwrap();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("installed");
    let [repository, target, empty] =
        ["repository", "target", "empty"].map(|name| folder.join(name));
    std::fs::create_dir_all(&empty).unwrap();
    let fuzz = |arguments: &str| -> Output {
        let mut command = Command::new(folder.join("bin/workload-fuzz"));
        command
            .args(arguments.split_whitespace())
            .current_dir(&empty);
        command.output().unwrap()
    };

    snapshot(workspace, &repository);
    forget_last_build(&target);
    let address = format!("file://{}", repository.display());
    let from_git = |package| install(&["--git", &address, package], &folder, &target);
    // Asked for a package that is not there, cargo fetches the repository and nothing else: so the rest needs
    // no network, whose absence cargo would take minutes to believe.
    let refused = from_git("no-such-package").output().unwrap();
    assert!(stderr(&refused).contains("could not find `no-such-package`"));
    run(from_git("cli").arg("--offline"));
    let first = stdout(&fuzz("--seed 3 --ticks 300"));
    assert_eq!(value(&first, "verdict"), "converged", "{first}");
    let again = stdout(&fuzz(&format!("replay --link {}", value(&first, "link"))));
    assert_eq!(value(&again, "hash"), "verified", "{again}");
    let sweep = stdout(&fuzz("sweep --seeds 1..=4 --ticks 300"));
    assert!(sweep.contains("4 seeds in"), "{sweep}");

    assert!(
        std::fs::read_dir(&empty).unwrap().next().is_none(),
        "it leaves nothing behind"
    );
}
