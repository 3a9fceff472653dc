//! Finds a matching `wasm-bindgen` on PATH, or builds `xtask/bindgen` into the cache folder.

use crate::cache;
use crate::cargo;
use crate::process::run_logged;
use crate::project::{Project, wasm_bindgen_version};
use crate::setup::tool::{FAST_PROFILE, has_version};
use anyhow::Result;
use fs_err as fs;
use std::env::consts::EXE_EXTENSION;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

const PACKAGE: &str = "vsr-bindgen";
const PROGRAM: &str = "wasm-bindgen";
const SOURCE: &str = include_str!("../../bindgen/src/main.rs");

/// Returns a `wasm-bindgen` command whose version matches the `Cargo.lock` in `sources`, which is
/// this checkout or an earlier epoch's.
pub(crate) fn find_or_install(project: &Project, sources: &Path) -> Result<PathBuf> {
    let version = wasm_bindgen_version(sources)?;
    let program = Path::new(PROGRAM).with_extension(EXE_EXTENSION);
    if has_version(&program, &version) {
        return Ok(program);
    }
    // Checkouts share the cache, and their sources may differ.
    let mut source = DefaultHasher::new();
    SOURCE.hash(&mut source);
    let name = format!("{PACKAGE}-{version}-{:016x}", source.finish());
    let is_good = |home: &Path| has_version(&home.join(&program), &version);
    let home = cache::folder("tools", &name, is_good, |scratch| {
        let mut command = cargo::isolated(project.root());
        command.args(["build", "--release", "--manifest-path"]);
        command.arg(write_package(project, &version, scratch)?);
        // One job leaves most of the machine to the engine, whose build takes longer.
        command.arg("--jobs=1");
        command.envs(FAST_PROFILE).env("CARGO_TARGET_DIR", scratch);
        let what = format!("building {PROGRAM} {version} into your cache folder");
        run_logged(&what, &mut command, &project.scratch().join("bindgen.log"))?;
        let built = scratch.join("release").join(PACKAGE);
        let (built, home) = (built.with_extension(EXE_EXTENSION), scratch.join("home"));
        fs::create_dir_all(&home)?;
        fs::rename(&built, home.join(&program))?;
        Ok(home)
    })?;
    Ok(home.join(program))
}

/// Writes `xtask/bindgen` into `folder`, for `version` of its library, and returns its manifest.
/// The workspace's lock file pins every crate that need not change with that version.
fn write_package(project: &Project, version: &str, folder: &Path) -> Result<PathBuf> {
    let manifest = format!(
        r#"
        package = {{ name = "{PACKAGE}", edition = "2024" }}
        bin = [{{ name = "{PACKAGE}", path = "main.rs" }}]
        [workspace]
        [dependencies]
        anyhow = "1"
        wasm-bindgen-cli-support = "={version}"
        wasm-bindgen-shared = "={version}"
        "#
    );
    let path = folder.join("Cargo.toml");
    fs::create_dir_all(folder)?;
    fs::write(&path, manifest)?;
    fs::write(folder.join("main.rs"), SOURCE)?;
    fs::copy(project.root().join("Cargo.lock"), folder.join("Cargo.lock"))?;
    Ok(path)
}
