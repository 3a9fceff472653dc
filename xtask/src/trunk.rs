//! Trunk support: the build hook that `Trunk.toml` calls, and a Trunk binary for the test of it.

use crate::arguments::{expect_end, usage_error};
use crate::epochs;
use crate::project::Project;
use crate::setup::conda;
use crate::setup::tool::Tool;
use crate::setup::{self, Needs};
use crate::site::{self, Profile};
use anyhow::Result;
use lexopt::Parser;
use std::env;
use std::path::PathBuf;

pub(crate) const HELP: &str = "\
cargo xtask trunk-hook

Builds the site into Trunk's staging folder. Trunk.toml calls this; run `trunk serve` or
`trunk build --release` instead. A release build includes the builds of earlier epochs.";

/// The environment variable that tells the browser tests where Trunk is.
pub(crate) const VARIABLE: &str = "VSR_TRUNK";

const TRUNK: Tool<'static> = Tool {
    package: "trunk",
    program: "trunk",
    version: "0.22.1",
    // Trunk does not compile without a TLS library.
    features: "rustls",
};

pub(crate) fn hook(project: &Project, parser: Parser) -> Result<()> {
    let Some(stage) = env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from) else {
        return Err(usage_error("only Trunk can run this command"));
    };
    expect_end(parser)?;
    let tools = setup::prepare(project, Needs::PAGE)?;
    if env::var("TRUNK_PROFILE").as_deref() != Ok("release") {
        return site::build_into(project, &tools, Profile::Debug, &stage);
    }
    site::build_into(project, &tools, Profile::Release, &stage)?;
    // The tests of this hook have no time for release builds of the earlier epochs.
    let kind = match env::var("VSR_TEST_EPOCHS").as_deref() {
        Ok("none") => return Ok(()),
        Ok("quick") => epochs::Build::Quick,
        _ => epochs::Build::Release,
    };
    epochs::publish_all(project, &stage, kind).map(drop)
}

/// Finds Trunk on PATH, or installs it into the cache folder.
pub(crate) fn find_or_install(project: &Project) -> Result<PathBuf> {
    TRUNK
        .on_path()
        .or_else(|| {
            Some(conda::install(project, TRUNK.package, TRUNK.version)?.join(TRUNK.program))
        })
        .map_or_else(|| TRUNK.install(project), Ok)
}
