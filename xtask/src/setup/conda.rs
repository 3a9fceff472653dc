//! Installs prebuilt tools from conda-forge into the cache folder.

use crate::cache;
use crate::files;
use crate::process::{run_logged, stdout_of};
use crate::project::Project;
use anyhow::{Result, bail};
use fs_err::File;
use std::path::{Path, PathBuf};
use std::process::Command;

const INSTALLERS: [&str; 3] = ["micromamba", "mamba", "conda"];

/// Installs a package and returns its `bin` folder, or `None` if conda is missing or fails.
pub(crate) fn install(project: &Project, package: &str, version: &str) -> Option<PathBuf> {
    let is_good = |home: &Path| runs(&home.join("bin").join(package));
    let home = create(project, package, version, is_good);
    Some(home.ok()?.join("bin"))
}

/// Returns the program on PATH, or else installs the package of that name.
pub(crate) fn find_or_install(project: &Project, program: &str, version: &str) -> Result<PathBuf> {
    if runs(Path::new(program)) {
        return Ok(program.into());
    }
    let path = Path::new("bin").join(program);
    let home = create(project, program, version, |it| runs(&it.join(&path)))?;
    Ok(home.join(path))
}

fn runs(program: &Path) -> bool {
    stdout_of(Command::new(program).arg("--help")).is_some()
}

/// Returns a cached environment with the package.
pub(crate) fn create(
    project: &Project,
    package: &str,
    version: &str,
    is_good: impl Fn(&Path) -> bool,
) -> Result<PathBuf> {
    let name = format!("{package}-{version}-conda");
    cache::folder("tools", &name, is_good, |temporary| {
        let Some(installer) = INSTALLERS.into_iter().find(|name| runs(Path::new(name))) else {
            bail!("{package} is missing: install it, or put micromamba, mamba or conda on PATH");
        };
        // Steps run in parallel, and conda clients share a package cache.
        let _turn = File::create(temporary.with_file_name("conda.lock"))
            .and_then(|file| file.lock().map(|()| file));
        // conda writes the prefix into binaries, so it must be the folder's final path.
        let prefix = temporary.with_file_name(&name);
        files::remove(&prefix)?;
        let mut command = Command::new(installer);
        command.args(["create", "--yes", "--prefix"]).arg(&prefix);
        command.args(["--override-channels", "--channel", "conda-forge"]);
        command.arg(format!("{package}={version}"));
        let log = project.scratch().join(format!("{package}.log"));
        let what = format!("installing {package} {version} by {installer}");
        run_logged(&what, &mut command, &log)?;
        let home = temporary.join("home");
        files::replace(&home, &prefix)?;
        Ok(home)
    })
}
