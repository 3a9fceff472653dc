//! Finds Chromium for the browser tests, or installs it with apt and from no other source.

use crate::failure::Failure;
use crate::process::{run_logged, stdout_of};
use crate::project::Project;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The environment variable with the browser's path, read here and by the tests in `web/`.
pub(crate) const VARIABLE: &str = "VSR_CHROMIUM";

const ADVICE: &str = "install Chromium or Chrome (Debian: `sudo apt install chromium`, Ubuntu: `sudo snap install chromium`), or set VSR_CHROMIUM to its path";

/// Browser executables in order of preference. The headless shell is the fastest.
const PROGRAMS: [&str; 5] = [
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome-stable",
    "google-chrome",
];
const MACOS_PATHS: [&str; 2] = [
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/// Returns the path of Chromium, installing it with apt if it is missing.
pub(crate) fn find_or_install(project: &Project) -> Result<PathBuf, Failure> {
    if let Some(named) = env::var_os(VARIABLE).filter(|value| !value.is_empty()) {
        let path = PathBuf::from(named);
        return if path.is_file() {
            Ok(path)
        } else {
            Err(Failure::work(format!(
                "{VARIABLE} names no file: {}",
                path.display()
            )))
        };
    }
    if let Some(found) = find() {
        return Ok(found);
    }
    install(project)?;
    find().ok_or_else(|| {
        Failure::work(format!(
            "apt installed chromium, and yet no browser of that name runs: {ADVICE}"
        ))
    })
}

fn find() -> Option<PathBuf> {
    let path = env::var_os("PATH").unwrap_or_default();
    let dirs: Vec<PathBuf> = env::split_paths(&path).collect();
    let on_path = PROGRAMS
        .iter()
        .flat_map(|program| dirs.iter().map(move |dir| dir.join(program)));
    on_path
        .chain(MACOS_PATHS.iter().map(PathBuf::from))
        .find(|candidate| candidate.is_file() && is_browser(candidate))
}

/// Whether `program` is a real browser, and not a stub that prints installation instructions.
fn is_browser(program: &Path) -> bool {
    stdout_of(Command::new(program).arg("--version"))
        .is_some_and(|version| version.contains("Chrom"))
}

fn install(project: &Project) -> Result<(), Failure> {
    if !Path::new("/usr/bin/apt-get").exists() {
        return Err(Failure::work(format!(
            "the browser tests need a Chromium, and there is no apt here: {ADVICE}"
        )));
    }
    // Install only as root, which implies a container or CI and not a user's own machine.
    if stdout_of(Command::new("id").arg("-u")).as_deref() != Some("0") {
        return Err(Failure::work(format!(
            "the browser tests need Chromium: {ADVICE}"
        )));
    }
    let apt = |arguments: &[&str]| {
        let mut command = Command::new("apt-get");
        command
            .args(["-q", "-o", "DPkg::Lock::Timeout=300"])
            .args(arguments);
        command.env("DEBIAN_FRONTEND", "noninteractive");
        command
    };
    let log = |name: &str| project.scratch().join(name);
    run_logged(
        "updating apt's lists",
        &mut apt(&["update"]),
        &log("apt-update.log"),
    )?;
    // Not every Debian release has the headless shell package.
    let is_known = stdout_of(Command::new("apt-cache").args(["show", PROGRAMS[0]])).is_some();
    let mut command = apt(&[
        "install",
        "-y",
        "--no-install-recommends",
        if is_known { PROGRAMS[0] } else { PROGRAMS[1] },
        "fonts-dejavu-core",
    ]);
    run_logged(
        "installing Chromium through apt",
        &mut command,
        &log("apt-install.log"),
    )
    .map(|_| ())
    .map_err(|failure| Failure::work(format!("{failure}\n{ADVICE}")))
}

#[cfg(test)]
mod tests {
    use super::is_browser;
    use std::path::Path;

    #[test]
    fn other_programs_are_not_mistaken_for_a_browser() {
        assert!(!is_browser(Path::new("cargo")));
        assert!(!is_browser(Path::new("no-such-program-anywhere")));
    }
}
