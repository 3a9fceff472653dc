//! Finds Chromium for the browser tests, or installs it with apt and from no other source.

use super::apt;
use crate::process::stdout_of;
use crate::project::Project;
use anyhow::{Context, Result, anyhow, bail};
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The environment variable with the browser's path, read here and by the tests in `web/`.
pub(crate) const VARIABLE: &str = "VSR_CHROMIUM";

const ADVICE: &str = "install Chromium, Chrome or Edge (Debian: `sudo apt install chromium`, Ubuntu: `sudo snap install chromium`), or set VSR_CHROMIUM to its path";

const LOCATIONS: &str = include_str!("browsers.txt");
const HEADLESS_PACKAGE: &str = "chromium-headless-shell";

/// Returns the path of Chromium, installing it with apt if it is missing.
pub(crate) fn find_or_install(project: &Project) -> Result<PathBuf> {
    if let Some(named) = env::var_os(VARIABLE).filter(|value| !value.is_empty()) {
        let path = PathBuf::from(named);
        if !path.is_file() {
            bail!("{VARIABLE} names no file: {}", path.display());
        }
        return Ok(path);
    }
    if let Some(found) = find() {
        return Ok(found);
    }
    install(project)?;
    find().with_context(|| {
        format!("apt installed chromium, and yet no browser of that name runs: {ADVICE}")
    })
}

fn find() -> Option<PathBuf> {
    let folders = |name: &str| match env::var_os(name) {
        Some(value) => env::split_paths(&value).collect(),
        None => Vec::new(),
    };
    // On Windows, `--version` prints nothing and opens a window.
    find_on(env::consts::FAMILY, folders, |path| {
        path.is_file() && (cfg!(windows) || is_browser(path))
    })
}

/// Returns the first usable location for a family of systems. `folders` expands a variable.
fn find_on(
    family: &str,
    folders: impl Fn(&str) -> Vec<PathBuf>,
    is_usable: impl Fn(&Path) -> bool,
) -> Option<PathBuf> {
    let expand = |location: &str| match location.strip_prefix('$').and_then(|it| it.split_once('/'))
    {
        Some((name, rest)) => folders(name).iter().map(|it| it.join(rest)).collect(),
        None => vec![PathBuf::from(location)],
    };
    LOCATIONS
        .lines()
        .filter_map(|line| line.strip_prefix(family)?.strip_prefix(' '))
        .flat_map(expand)
        .find(|path| is_usable(path))
}

/// Whether `program` is a real browser, and not a stub that prints installation instructions.
fn is_browser(program: &Path) -> bool {
    stdout_of(Command::new(program).arg("--version"))
        .is_some_and(|version| version.contains("Chrom") || version.contains("Edge"))
}

fn install(project: &Project) -> Result<()> {
    if !apt::is_allowed() {
        bail!("the browser tests need Chromium: {ADVICE}");
    }
    apt::update(project)?;
    // Not every Debian release has the headless shell package.
    let package = if apt::has(HEADLESS_PACKAGE) {
        HEADLESS_PACKAGE
    } else {
        "chromium"
    };
    apt::install(project, "Chromium", &[package, "fonts-dejavu-core"])
        .map_err(|failure| anyhow!("{failure:#}\n{ADVICE}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found_among(family: &str, installed: &[&str]) -> Option<PathBuf> {
        let folders = |name: &str| {
            let value = match name {
                "PATH" => "/usr/local/bin;/usr/bin;C:/tools",
                "HOME" => "/Users/a b",
                "ProgramFiles" => "C:/Program Files",
                "ProgramFiles(x86)" => "C:/Program Files (x86)",
                "LOCALAPPDATA" => "C:/Users/a b/AppData/Local",
                _ => panic!("unknown variable {name}"),
            };
            value.split(';').map(PathBuf::from).collect()
        };
        find_on(family, folders, |path| {
            installed.iter().any(|it| Path::new(it) == path)
        })
    }

    /// Each browser must be found even if those after it are installed too.
    fn assert_found_in_order(family: &str, paths: &[&str]) {
        for first in 0..=paths.len() {
            assert_eq!(
                found_among(family, &paths[first..]),
                paths.get(first).map(PathBuf::from)
            );
        }
    }

    #[test]
    fn browsers_are_found_on_linux() {
        assert_found_in_order(
            "unix",
            &[
                "/usr/bin/chromium-headless-shell",
                "/usr/local/bin/chromium",
                "/usr/bin/chromium-browser",
                "/usr/bin/google-chrome",
                "/usr/bin/microsoft-edge",
                "/snap/bin/chromium",
                "/opt/google/chrome/chrome",
            ],
        );
    }

    #[test]
    fn browsers_are_found_on_macos() {
        assert_found_in_order(
            "unix",
            &[
                "/Applications/Chromium.app/Contents/MacOS/Chromium",
                "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
                "/Users/a b/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
                "/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
            ],
        );
    }

    #[test]
    fn browsers_are_found_on_windows() {
        assert_found_in_order(
            "windows",
            &[
                "C:/tools/chrome.exe",
                "C:/Users/a b/AppData/Local/Chromium/Application/chrome.exe",
                "C:/Program Files/Google/Chrome/Application/chrome.exe",
                "C:/Users/a b/AppData/Local/Google/Chrome/Application/chrome.exe",
                "C:/Program Files (x86)/Microsoft/Edge/Application/msedge.exe",
            ],
        );
        assert_eq!(found_among("windows", &["C:/tools/chromium"]), None);
    }

    #[test]
    fn other_programs_are_not_mistaken_for_a_browser() {
        assert!(!is_browser(Path::new("cargo")));
        assert!(!is_browser(Path::new("no-such-program-anywhere")));
    }
}
