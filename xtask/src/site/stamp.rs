//! Records what `dist/` was built from, so that the tests build only what is out of date.

use super::Profile;
use crate::listing;
use crate::project::Project;
use anyhow::Result;
use fs_err as fs;
use std::env;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;

/// The beginnings of the paths from which the wasm modules are built.
const MODULE_SOURCES: [&str; 9] = [
    "vsr/",
    "engine/",
    "sim-wasm/",
    "story-wasm/",
    "Cargo.",
    ".cargo/",
    "rust-toolchain.toml",
    "xtask/bindgen/",
    "xtask/src/site.rs",
];

/// Parts of the paths of tests.
const TESTS: [&str; 6] = [
    "/tests/",
    "tests.rs",
    "src/testing.rs",
    "/testing/",
    "web/e2e/",
    "web/test/",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Modules,
    /// Everything around the modules.
    Page,
}

impl Part {
    /// Any file but a test counts for the page, because the manual copies those that it links to.
    fn is_built_from(self, path: &str) -> bool {
        let is_test = TESTS.iter().any(|part| path.contains(part));
        !is_test
            && (self == Self::Page || MODULE_SOURCES.iter().any(|start| path.starts_with(start)))
    }

    /// A file of `dist/` that shows whether another command has replaced this part.
    fn product(self) -> &'static str {
        match self {
            Self::Modules => "sim-wasm_bg.wasm",
            Self::Page => "index.html",
        }
    }
}

/// The hash of a part's sources. Take it before the build, so that an edit during it is noticed.
pub(super) struct Stamp {
    part: Part,
    sources: DefaultHasher,
}

impl Stamp {
    pub(super) fn take(project: &Project, part: Part) -> Result<Self> {
        let mut paths = listing::files(project.root())?;
        paths.retain(|path| part.is_built_from(path));
        paths.sort();
        let mut sources = DefaultHasher::new();
        for path in paths {
            if let Ok(bytes) = fs::read(project.root().join(&path)) {
                (path, bytes).hash(&mut sources);
            }
        }
        ["RUSTFLAGS", "VSR_REPOSITORY_URL"]
            .map(env::var_os)
            .hash(&mut sources);
        Ok(Self { part, sources })
    }

    /// Whether `dist/` has the part as `profile` builds it from these sources.
    pub(super) fn is_built(&self, project: &Project, profile: Profile) -> bool {
        fs::read_to_string(self.path(project)).is_ok_and(|text| text == self.text(project, profile))
    }

    pub(super) fn record(&self, project: &Project, profile: Profile) -> Result<()> {
        fs::create_dir_all(project.scratch())?;
        Ok(fs::write(self.path(project), self.text(project, profile))?)
    }

    fn text(&self, project: &Project, profile: Profile) -> String {
        let mut hasher = self.sources.clone();
        let product = project.dist().join(self.part.product());
        fs::read(product).ok().hash(&mut hasher);
        format!("{profile:?} {:016x}", hasher.finish())
    }

    fn path(&self, project: &Project) -> PathBuf {
        project
            .scratch()
            .join(format!("{}.stamp", self.part.product()))
    }
}

#[cfg(test)]
mod tests {
    use super::Part;

    #[test]
    fn an_edit_outdates_only_what_is_built_from_it() {
        for (path, expected) in [
            ("vsr/src/protocol/gate.rs", [true, true]),
            ("engine/stories/a1.md", [true, true]),
            ("Cargo.lock", [true, true]),
            ("docs/protocol.md", [false, true]),
            ("web/app.js", [false, true]),
            ("engine/src/run/tests.rs", [false, false]),
            ("web/e2e/person.mjs", [false, false]),
        ] {
            let found = [Part::Modules, Part::Page].map(|part| part.is_built_from(path));
            assert_eq!(found, expected, "{path}");
        }
    }
}
