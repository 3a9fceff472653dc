//! Installs pinned tools from crates.io into the cache folder, leaving the user's tools unchanged.

use crate::cache;
use crate::cargo;
use crate::process::{run_logged, stdout_of};
use crate::project::Project;
use anyhow::Result;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A tool runs for seconds, so its compile time matters more than its speed.
pub(super) const FAST_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "1"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "false"),
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_RELEASE_STRIP", "symbols"),
];

/// One binary of a crate.
pub(crate) struct Tool<'a> {
    pub(crate) package: &'a str,
    pub(crate) program: &'a str,
    pub(crate) version: &'a str,
    /// Comma-separated. The default features are off.
    pub(crate) features: &'a str,
}

impl Tool<'_> {
    /// Returns the program on PATH, if it has the pinned version.
    pub(crate) fn on_path(&self) -> Option<PathBuf> {
        Some(PathBuf::from(self.program)).filter(|program| has_version(program, self.version))
    }

    /// Returns the program in the cache folder, compiling it on first use.
    pub(crate) fn install(&self, project: &Project) -> Result<PathBuf> {
        let program = Path::new("bin")
            .join(self.program)
            .with_extension(env::consts::EXE_EXTENSION);
        let home = cache::folder(
            "tools",
            &format!("{}-{}", self.package, self.version),
            |home| has_version(&home.join(&program), self.version),
            |scratch| self.compile(project, scratch),
        )?;
        Ok(home.join(program))
    }

    fn compile(&self, project: &Project, scratch: &Path) -> Result<PathBuf> {
        let Self {
            program, version, ..
        } = self;
        eprintln!("{program} {version} not found: building it once into your cache folder");
        let home = scratch.join("home");
        // This repository's cargo configuration and profiles must not apply to the tool.
        let mut command = cargo::isolated(scratch);
        command.args(["install", self.package, "--bin", program]);
        command.args(["--no-default-features", "--version", &format!("={version}")]);
        command.args(["--features", self.features]);
        command.args(["--locked", "--root"]).arg(&home);
        command.envs(FAST_PROFILE);
        command.env("CARGO_TARGET_DIR", scratch.join("target"));
        let log = project.scratch().join(format!("{program}.log"));
        run_logged(&format!("building {program} {version}"), &mut command, &log)?;
        Ok(home)
    }
}

pub(super) fn has_version(program: &Path, version: &str) -> bool {
    stdout_of(Command::new(program).arg("--version"))
        .is_some_and(|output| output.split_whitespace().nth(1) == Some(version))
}
