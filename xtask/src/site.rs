//! Builds the site and its wasm modules into `dist/`, and runs the static server for it.

mod stamp;

use crate::cargo;
use crate::files;
use crate::process;
use crate::project::{Project, WASM_TARGET};
use crate::setup::{ToolPaths, bindgen, npm};
use anyhow::{Context, Result, bail, ensure};
use fs_err as fs;
use stamp::{Part, Stamp};
use std::env;
use std::io::{BufRead, BufReader};
use std::panic;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;

/// The folder in `dist/` for the sites of earlier engine epochs, one subfolder per epoch.
pub(crate) const EPOCHS: &str = "v";

/// The copy for embeds only, which only the current epoch offers.
pub(crate) const EMBEDS_ZIP: &str = "vsr-embeds.zip";

/// The staging folder in `dist/`, so that a failed build leaves the previous site intact.
const STAGE: &str = ".stage";

/// The crates that become wasm modules.
const MODULES: [&str; 2] = ["sim-wasm", "story-wasm"];

const JOBS_MIN: usize = 6;

/// Code generation flags for the release wasm; docs/performance.md has the measurements. A cargo
/// profile cannot hold them, and a user's `RUSTFLAGS` would override them in `.cargo/config.toml`.
///
/// SIMD stays off. WebKit cannot interpret a function that uses it, so the first call waits in the
/// compiler's queue. While workers fill that queue with hot functions, the page would freeze.
const RELEASE_FLAGS: [&str; 8] = [
    // Copy structs with loads and stores, since `memory.copy` is slow for a few bytes.
    "-Cllvm-args=-max-store-memcpy=16",
    // The rest shorten a newcomer's first build, by skipping work that gains little speed.
    "-Cllvm-args=-inline-threshold=100",
    "-Cllvm-args=-inlinecold-threshold=0",
    "-Cllvm-args=-inline-cold-callsite-threshold=0",
    "-Cno-vectorize-loops",
    "-Cllvm-args=-unroll-runtime=false",
    "-Cllvm-args=-unroll-allow-partial=false",
    "-Cllvm-args=-unroll-allow-peeling=false",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Fully optimised, for hosting.
    Release,
    /// The same page around an engine that is quick to build again, but slower and larger.
    Incremental,
    /// That engine, with source maps and Lit's warnings.
    Debug,
}

/// Builds the current site into `dist/`, keeping the sites of earlier epochs.
pub(crate) fn build(project: &Project, tools: &ToolPaths, profile: Profile) -> Result<()> {
    build_reusing(project, tools, profile, &[])
}

/// Like `build`, but keeps each part that is up to date, and was built with `profile` or for release.
pub(crate) fn refresh(project: &Project, tools: &ToolPaths, profile: Profile) -> Result<()> {
    build_reusing(project, tools, profile, &[Profile::Release, profile])
}

fn build_reusing(
    project: &Project,
    tools: &ToolPaths,
    profile: Profile,
    reusable: &[Profile],
) -> Result<()> {
    let modules = Stamp::take(project, Part::Modules)?;
    let page = Stamp::take(project, Part::Page)?;
    let reused = reusable
        .iter()
        .find(|&&built| modules.is_built(project, built));
    let profile = reused.copied().unwrap_or(profile);
    if reused.is_some() && page.is_built(project, profile) {
        eprintln!("the page is up to date");
        return Ok(());
    }
    let dist = project.dist();
    let stage = dist.join(STAGE);
    files::remove(&stage)?;
    fs::create_dir_all(&stage)?;
    if reused.is_some() {
        copy_modules(&dist, &stage)?;
    } else {
        build_modules(project, profile, &stage)?;
    }
    bundle(project, tools, profile, &stage)?;
    promote_stage(&dist, &stage)?;
    modules.record(project, profile)?;
    page.record(project, profile)
}

/// Compiles the engine and bundles the page into the existing folder `stage`.
pub(crate) fn build_into(
    project: &Project,
    tools: &ToolPaths,
    profile: Profile,
    stage: &Path,
) -> Result<()> {
    build_modules(project, profile, stage)?;
    bundle(project, tools, profile, stage)
}

fn copy_modules(from: &Path, to: &Path) -> Result<()> {
    for module in MODULES {
        for name in [format!("{module}.js"), format!("{module}_bg.wasm")] {
            files::copy(&from.join(&name), &to.join(&name))?;
        }
    }
    Ok(())
}

fn build_modules(project: &Project, profile: Profile, stage: &Path) -> Result<()> {
    eprintln!("building the engine ...");
    // Most of the engine's build uses one core, which leaves another for installing the tools.
    let (built, program) = thread::scope(|scope| {
        let program = scope.spawn(|| {
            npm::install(project)?;
            bindgen::find_or_install(project, project.root())
        });
        (compile(project, profile), program.join())
    });
    let built = built?;
    let program = program.unwrap_or_else(|cause| panic::resume_unwind(cause))?;
    for name in MODULES {
        let module = built.join(name.replace('-', "_")).with_extension("wasm");
        let mut bindgen = Command::new(&program);
        bindgen.args(["--target=web", "--no-typescript", "--out-name", name]);
        // A debugger shows the names.
        if profile != Profile::Debug {
            bindgen.arg("--remove-name-section");
        }
        bindgen.arg("--out-dir").arg(stage).arg(module);
        process::run("making the wasm module", &mut bindgen)?;
    }
    Ok(())
}

fn bundle(project: &Project, tools: &ToolPaths, profile: Profile, stage: &Path) -> Result<()> {
    eprintln!("building the page ...");
    let mut bundle = tools.node(project);
    bundle.arg("web/tools/build.mjs").arg(stage);
    bundle.args(match profile {
        Profile::Release => None,
        Profile::Incremental => Some("--quick"),
        Profile::Debug => Some("--debug"),
    });
    process::run("bundling the page", &mut bundle)
}

/// Replaces the contents of `dist` with those of `stage`, keeping the sites of earlier epochs.
fn promote_stage(dist: &Path, stage: &Path) -> Result<()> {
    for name in files::names(dist)? {
        if name != EPOCHS && name != STAGE {
            files::remove(&dist.join(name))?;
        }
    }
    for name in files::names(stage)? {
        files::replace(&dist.join(&name), &stage.join(&name))?;
    }
    Ok(files::remove(stage)?)
}

/// Compiles the wasm modules and returns their folder.
fn compile(project: &Project, profile: Profile) -> Result<PathBuf> {
    let name = match profile {
        Profile::Release => "wasm",
        Profile::Incremental | Profile::Debug => "wasm-incremental",
    };
    let mut command = cargo::in_workspace(project);
    // One command links both modules at the same time, each on one core.
    command.args(["build", "--locked"]);
    command.args(MODULES.map(|module| format!("--package={module}")));
    // With only two jobs, cargo starts the engine last, and its single thread then runs alone.
    let jobs = thread::available_parallelism().map_or(JOBS_MIN, |cores| cores.get().max(JOBS_MIN));
    if env::var_os("CARGO_BUILD_JOBS").is_none() {
        command.arg(format!("--jobs={jobs}"));
    }
    command.args(["--target", WASM_TARGET, "--profile", name]);
    command.arg("--target-dir").arg(project.target());
    if profile == Profile::Release {
        let given = env::var("RUSTFLAGS").unwrap_or_default();
        command.env("RUSTFLAGS", format!("{} {given}", RELEASE_FLAGS.join(" ")));
    }
    process::run("compiling the engine", &mut command)?;
    Ok(project.target().join(WASM_TARGET).join(name))
}

/// A running static file server, which is killed on drop.
#[derive(Debug)]
pub(crate) struct Server {
    child: Child,
    address: String,
    notice: Option<String>,
}

impl Server {
    /// Serves `dist/` at `port`, or at the next free one.
    pub(crate) fn start(project: &Project, tools: &ToolPaths, port: u16) -> Result<Self> {
        let mut command = tools.node(project);
        command.arg("web/tools/server.mjs").arg(port.to_string());
        // The server calls xtask to build the sites of earlier epochs on demand.
        command.args(env::current_exe());
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .context("cannot start the server")?;
        let mut notice = None;
        if let Some(stdout) = child.stdout.take() {
            for line in BufReader::new(stdout).lines().map_while(Result::ok) {
                match line.strip_prefix("serving ") {
                    Some(address) => {
                        let address = address.to_owned();
                        return Ok(Self {
                            child,
                            address,
                            notice,
                        });
                    }
                    None => notice = Some(line),
                }
            }
        }
        let _ = child.wait();
        bail!("the server did not start; its message is above")
    }

    pub(crate) fn address(&self) -> &str {
        &self.address
    }

    /// Returns the server's startup warning, such as that the requested port was in use.
    pub(crate) fn notice(&self) -> Option<&str> {
        self.notice.as_deref()
    }

    pub(crate) fn wait(mut self) -> Result<()> {
        // `Child::wait` closes the server's standard input, which would end it: keep that open.
        let stdin = self.child.stdin.take();
        let status = self.child.wait().context("cannot wait for the server")?;
        drop(stdin);
        ensure!(status.success(), "the server ended ({status})");
        Ok(())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_build_replaces_site_but_keeps_earlier_epochs() {
        let dist = std::env::temp_dir().join(format!("vsr-site-{}", std::process::id()));
        for folder in ["v/1", "fonts", "gone", ".stage/fonts", ".stage/new"] {
            fs::create_dir_all(dist.join(folder)).expect("writable");
        }
        promote_stage(&dist, &dist.join(STAGE)).expect("promoted");
        assert_eq!(files::names(&dist).unwrap(), ["fonts", "new", "v"]);
        assert!(dist.join("v/1").is_dir());
        files::remove(&dist).expect("removable");
    }
}
