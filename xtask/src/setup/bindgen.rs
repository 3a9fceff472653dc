//! Finds a matching `wasm-bindgen` on PATH, or builds `xtask/bindgen` into the cache folder.

use crate::cache;
use crate::cargo;
use crate::failure::Failure;
use crate::files::{self, io_failure};
use crate::process::run_logged;
use crate::project::Project;
use crate::setup::tool::{FAST_PROFILE, has_version};
use std::env::consts::EXE_EXTENSION;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

pub(crate) const PACKAGE: &str = "vsr-bindgen";
const PROGRAM: &str = "wasm-bindgen";

/// Returns a `wasm-bindgen` command whose version matches `Cargo.lock`.
pub(crate) fn find_or_install(project: &Project) -> Result<PathBuf, Failure> {
    let version = project.wasm_bindgen_version()?;
    let program = Path::new(PROGRAM).with_extension(EXE_EXTENSION);
    if has_version(&program, &version) {
        return Ok(program);
    }
    // Checkouts share the cache, and their sources may differ.
    let mut source = DefaultHasher::new();
    include_str!("../../bindgen/src/main.rs").hash(&mut source);
    let name = format!("{PACKAGE}-{version}-{:016x}", source.finish());
    let is_good = |home: &Path| has_version(&home.join(&program), &version);
    let home = cache::folder("tools", &name, is_good, |scratch| {
        let mut command = cargo::isolated(project.root());
        command.args(["build", "--locked", "--release", "--package", PACKAGE]);
        // One job leaves most of the machine to the engine, whose build takes longer.
        command.arg("--jobs=1");
        command.envs(FAST_PROFILE).env("CARGO_TARGET_DIR", scratch);
        let what = format!("building {PROGRAM} {version} into your cache folder");
        run_logged(&what, &mut command, &project.scratch().join("bindgen.log"))?;
        let built = scratch.join("release").join(PACKAGE);
        let (built, home) = (built.with_extension(EXE_EXTENSION), scratch.join("home"));
        files::create_dir(&home)?;
        fs::rename(&built, home.join(&program))
            .map_err(|error| io_failure("move", &built, &error))?;
        Ok::<_, Failure>(home)
    })?;
    Ok(home.join(program))
}
