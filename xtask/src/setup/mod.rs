//! Installs missing prerequisites, in parallel, on a machine with only rustup and Node.
//!
//! It writes only to the repository, the cargo and rustup folders, the user's cache folder and, for a
//! browser, the system's apt packages.

mod apt;
pub(crate) mod bindgen;
pub(crate) mod chromium;
pub(crate) mod conda;
mod generators;
pub(crate) mod npm;
mod other_browsers;
pub(crate) mod tool;

use crate::process::{self, format_duration, stdout_of};
use crate::project::{Project, WASM_TARGET};
use crate::trunk;
use anyhow::{Result, anyhow, bail};
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::{self, ScopedJoinHandle};
use std::time::{Duration, Instant};

/// The prerequisites of a command, apart from the Rust toolchain.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Needs {
    /// The wasm target: to build the page.
    pub(crate) wasm_target: bool,
    /// The npm packages: to bundle the page and to run its tests.
    pub(crate) npm: bool,
    pub(crate) browser: bool,
    /// Firefox and WebKit.
    pub(crate) other_browsers: bool,
    /// Trunk, Hugo, mdBook, nginx and jq: to test `Trunk.toml` and the manual's recipes.
    pub(crate) site_tools: bool,
}

impl Needs {
    pub(crate) const PAGE: Self = Self {
        wasm_target: true,
        npm: true,
        browser: false,
        other_browsers: false,
        site_tools: false,
    };
    pub(crate) const PAGE_AND_BROWSER: Self = Self {
        browser: true,
        ..Self::PAGE
    };

    pub(crate) fn browsers(self) -> Self {
        Self {
            browser: self.browser,
            other_browsers: self.other_browsers,
            ..Self::default()
        }
    }

    pub(crate) fn without_browsers(self) -> Self {
        Self {
            browser: false,
            other_browsers: false,
            ..self
        }
    }

    pub(crate) fn union(self, other: Self) -> Self {
        Self {
            wasm_target: self.wasm_target || other.wasm_target,
            npm: self.npm || other.npm,
            browser: self.browser || other.browser,
            other_browsers: self.other_browsers || other.other_browsers,
            site_tools: self.site_tools || other.site_tools,
        }
    }
}

/// Paths of the tools that were found or installed.
#[derive(Debug, Clone, Default)]
pub(crate) struct ToolPaths {
    chromium: Option<PathBuf>,
    trunk: Option<PathBuf>,
    /// Folders to add to PATH.
    generators: Vec<PathBuf>,
}

impl ToolPaths {
    /// Returns a `node` command whose environment has the paths of Chromium and the site tools.
    pub(crate) fn node(&self, project: &Project) -> Command {
        let mut command = Command::new("node");
        command.current_dir(project.root());
        if let Some(chromium) = &self.chromium {
            command.env(chromium::VARIABLE, chromium);
        }
        if let Some(trunk) = &self.trunk {
            command.env(trunk::VARIABLE, trunk);
        }
        let path = env::var_os("PATH").unwrap_or_default();
        if let Ok(path) = env::join_paths(env::split_paths(&path).chain(self.generators.clone())) {
            command.env("PATH", path);
        }
        command
    }
}

/// Installs the missing prerequisites in parallel, and prints the time taken if it was noticeable.
pub(crate) fn prepare(project: &Project, needs: Needs) -> Result<ToolPaths> {
    let started = Instant::now();
    if needs.npm || needs.wasm_target {
        require_node()?;
    }
    let mut tools = ToolPaths::default();
    let mut failures = Vec::new();
    thread::scope(|scope| {
        let target = needs
            .wasm_target
            .then(|| scope.spawn(|| install_target(project, WASM_TARGET)));
        let packages = needs.npm.then(|| scope.spawn(|| npm::install(project)));
        let browser = needs
            .browser
            .then(|| scope.spawn(|| chromium::find_or_install(project)));
        let trunk = needs
            .site_tools
            .then(|| scope.spawn(|| trunk::find_or_install(project)));
        tools.trunk = join_job(trunk, &mut failures);
        // After Trunk, because conda clients lock their package cache.
        if needs.site_tools {
            tools.generators = generators::install(project);
        }
        join_job(target, &mut failures);
        join_job(packages, &mut failures);
        tools.chromium = join_job(browser, &mut failures);
        // After Chromium, because apt locks its lists.
        if needs.other_browsers {
            failures.extend(other_browsers::install(project).err());
        }
    });
    if !failures.is_empty() {
        let texts: Vec<String> = failures.iter().map(|it| format!("{it:#}")).collect();
        bail!("{}", texts.join("\n"));
    }
    if started.elapsed() > Duration::from_secs(2) {
        eprintln!("set-up took {}", format_duration(started.elapsed()));
    }
    Ok(tools)
}

/// Waits for an optional job and returns its result. A failure is added to `failures`.
fn join_job<T>(
    job: Option<ScopedJoinHandle<'_, Result<T>>>,
    failures: &mut Vec<anyhow::Error>,
) -> Option<T> {
    let outcome = job?.join();
    outcome
        .unwrap_or_else(|_| Err(anyhow!("a set-up step panicked")))
        .map_err(|failure| failures.push(failure))
        .ok()
}

/// Whether the toolchain has the standard library of `target`.
fn has_target(project: &Project, target: &str) -> bool {
    let mut command = Command::new("rustc");
    command.args(["--print", "target-libdir", "--target", target]);
    stdout_of(command.current_dir(project.root())).is_some_and(|dir| Path::new(&dir).is_dir())
}

pub(crate) fn install_target(project: &Project, target: &str) -> Result<()> {
    if has_target(project, target) {
        return Ok(());
    }
    // Of two concurrent installations, rustup fails one.
    let _lock = crate::cache::lock("rustup", "install")?;
    let mut command = Command::new("rustup");
    command
        .args(["target", "add", target])
        .current_dir(project.root());
    let log = project.scratch().join("rustup.log");
    process::run_logged(&format!("adding the target {target}"), &mut command, &log)
}

/// Installs the toolchain that `rust-toolchain.toml` in `sources` pins, if it is missing.
pub(crate) fn install_toolchain(project: &Project, sources: &Path) -> Result<()> {
    let command = |program: &str| {
        let mut command = Command::new(program);
        command.current_dir(sources).env_remove("RUSTUP_TOOLCHAIN");
        command
    };
    let _lock = crate::cache::lock("rustup", "install")?;
    let mut probe = command("rustc");
    if stdout_of(probe.arg("--version").env("RUSTUP_AUTO_INSTALL", "0")).is_some() {
        return Ok(());
    }
    let mut install = command("rustup");
    install.args(["toolchain", "install", "--no-self-update"]);
    let log = project.scratch().join("rustup-toolchain.log");
    process::run_logged("installing that commit's Rust", &mut install, &log)
}

/// The oldest major version of Node that the build and the tests support.
const NODE_NEEDED: u32 = 26;

fn require_node() -> Result<()> {
    let problem = match stdout_of(Command::new("node").arg("--version")) {
        Some(output) if major_version(&output) >= Some(NODE_NEEDED) => return Ok(()),
        Some(output) => format!("this is {output}"),
        None => "and no `node` is on PATH".to_owned(),
    };
    bail!("Node {NODE_NEEDED} or later is needed, {problem}")
}

fn major_version(output: &str) -> Option<u32> {
    output.strip_prefix('v')?.split_once('.')?.0.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::major_version;

    #[test]
    fn the_major_version_of_node_is_read() {
        assert_eq!(major_version("v26.15.1"), Some(26));
        assert_eq!(major_version("v8.9.0"), Some(8));
        assert_eq!(major_version("twenty"), None);
    }
}
