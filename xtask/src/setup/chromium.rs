//! Finds Chromium for the browser tests, or installs Debian's with apt. No other download source is used.

use crate::failure::Failure;
use crate::process::{answer, run_logged};
use crate::project::Project;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The environment variable that names the browser, here and to the tests in `web/`.
pub(crate) const VARIABLE: &str = "VSR_CHROMIUM";

const ADVICE: &str = "install Chromium or Chrome (Debian: `sudo apt install chromium`, Ubuntu: `sudo snap install chromium`), or set VSR_CHROMIUM to its path";

/// The first is Chromium without windows, which does the same work in less time.
const PROGRAMS: [&str; 5] = [
    "chromium-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome-stable",
    "google-chrome",
];
const ELSEWHERE: [&str; 2] = [
    "/Applications/Chromium.app/Contents/MacOS/Chromium",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/// The path of a Chromium, after installing one where there is none and apt can.
pub(crate) fn bring(project: &Project) -> Result<PathBuf, Failure> {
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
        .chain(ELSEWHERE.iter().map(PathBuf::from))
        .find(|candidate| candidate.is_file() && is_browser(candidate))
}

/// Some systems have a program of that name that only says how to get the browser.
fn is_browser(program: &Path) -> bool {
    answer(Command::new(program).arg("--version")).is_some_and(|said| said.contains("Chrom"))
}

fn install(project: &Project) -> Result<(), Failure> {
    if !Path::new("/usr/bin/apt-get").exists() {
        return Err(Failure::work(format!(
            "the browser tests need a Chromium, and there is no apt here: {ADVICE}"
        )));
    }
    // Root means a container or CI. On anyone's own machine, system packages are theirs to install.
    if answer(Command::new("id").arg("-u")).as_deref() != Some("0") {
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
    // Not every release has the first.
    let is_known = answer(Command::new("apt-cache").args(["show", PROGRAMS[0]])).is_some();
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
    fn a_program_is_no_browser_for_being_there() {
        assert!(!is_browser(Path::new("cargo")));
        assert!(!is_browser(Path::new("no-such-program-anywhere")));
    }
}
