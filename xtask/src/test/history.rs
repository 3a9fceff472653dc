//! The tests that build earlier releases, in a copy of the sources whose history has none of them.

use crate::epochs;
use crate::process::stdout_of;
use crate::project::Project;
use crate::tally::Tally;
use std::env;
use std::process::Command;

/// Starts the reason of such a test's skip, also in `web/test/soak.mjs`.
const TAG: &str = "no-history: ";

const NOTICE: &str = "The git history has no release, as in a copy made from a template or a ZIP. \
    So nothing checks the earlier epochs, their URLs, their embeds or the released Rust programs. \
    A fork or a `git clone` has the history.";

/// Skips a test because the commit of a release is missing.
pub(crate) fn skip(name: &str, reason: &str) -> Tally {
    Tally::skip(name, &format!("{TAG}{reason}"))
}

/// Whether an entry of [`Tally::skipped`] is such a skip.
pub(super) fn is_skip(skip: &str) -> bool {
    skip.contains(&format!(" ({TAG}"))
}

/// Whether no release can be built here. A shallow clone does not count, since it can fetch them.
pub(crate) fn is_absent(project: &Project) -> bool {
    let mut git = Command::new("git");
    git.args(["rev-parse", "--is-shallow-repository"]);
    let is_shallow = stdout_of(git.current_dir(project.root())).as_deref() == Some("true");
    !is_shallow && epochs::is_first_missing(project)
}

/// Says what goes unchecked. On GitHub, it also appears on the run's summary page.
pub(super) fn warn() {
    let is_on_github = env::var_os("GITHUB_ACTIONS").is_some();
    let prefix = if is_on_github {
        "::warning::"
    } else {
        "warning: "
    };
    println!("{prefix}{NOTICE}");
}
