//! `release`: builds what people download. `web/tools/release.mjs` does the packaging.

use crate::dist;
use crate::files;
use crate::process;
use crate::program;
use crate::project::Project;
use crate::setup::{self, Needs};
use crate::test::soak;
use anyhow::{Result, bail};
use lexopt::{Arg::Long, Parser};

pub(crate) const HELP: &str = "\
cargo xtask release [--address URL] [--cli-only]

Builds the site and the CLI, and writes four files to target/downloads/: the site as a zip with
its earlier epochs, a smaller zip for embeds only, the npm tarball, and this machine's CLI with
shell completions. It needs the whole git history, and uploads nothing. It first runs
`cargo xtask soak`, unless that has passed on this commit.

  --address URL  the URL where the site will be hosted; link previews need it for their image
  --cli-only     add another machine's CLI to a release: no site, npm tarball or soak";

pub(crate) fn run(project: &Project, mut parser: Parser) -> Result<()> {
    let (mut address, mut has_site) = (None, true);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("address") => address = Some(dist::site_url(&mut parser, "--address")?),
            Long("cli-only") => has_site = false,
            _ => bail!(argument.unexpected()),
        }
    }
    if has_site {
        soak::require(project)?;
    }
    let tools = setup::prepare(project, Needs::PAGE)?;
    if has_site {
        dist::build(project, &tools, address.as_deref())?;
    }
    eprintln!("building the CLI ...");
    let cli = program::build_fastest(project)?;
    let output = project.target().join("downloads");
    files::remove(&output)?;
    let mut package = tools.node(project);
    package.arg("web/tools/release.mjs").arg(output).arg(cli);
    package.args(has_site.then(|| project.dist()));
    process::run("packaging the release", &mut package)
}
