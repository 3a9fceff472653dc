//! Polls the site's source files for changes. The `notify` crate would double the time that xtask takes to compile.

use crate::listing;
use fs_err as fs;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, SystemTime};

const POLL: Duration = Duration::from_millis(500);
const WATCHED: [&str; 6] = ["docs", "engine", "sim-wasm", "story-wasm", "vsr", "web"];
const TEST_FOLDERS: [&str; 3] = ["/e2e/", "/test/", "/tests/"];

pub(crate) struct Watch {
    root: PathBuf,
    seen: Vec<(String, SystemTime)>,
}

impl Watch {
    pub(crate) fn start(root: &Path) -> Self {
        let (root, seen) = (root.to_owned(), modification_times(root));
        Self { root, seen }
    }

    /// Blocks until a source file changes. A change since the previous call counts too.
    pub(crate) fn wait(&mut self) {
        while !self.has_changed() {
            thread::sleep(POLL);
        }
    }

    fn has_changed(&mut self) -> bool {
        let previous = std::mem::replace(&mut self.seen, modification_times(&self.root));
        previous != self.seen
    }
}

/// Leaves out a file that has been deleted, which git may still list.
fn modification_times(root: &Path) -> Vec<(String, SystemTime)> {
    let mut paths = listing::files(root).unwrap_or_default();
    paths.retain(|path| WATCHED.iter().any(|top| Path::new(path).starts_with(top)));
    paths.retain(|path| !TEST_FOLDERS.iter().any(|folder| path.contains(folder)));
    // Git lists untracked files first, so `git add` changes the order.
    paths.sort();
    let with_time = |path: String| {
        let time = fs::metadata(root.join(&path)).ok()?.modified().ok()?;
        Some((path, time))
    };
    paths.into_iter().filter_map(with_time).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Command;

    #[test]
    fn each_source_change_is_reported_once_in_a_clone_and_in_a_download() {
        for is_clone in [true, false] {
            let root = std::env::temp_dir().join(format!("vsr-watch-{}", std::process::id()));
            let write = |path: &str| {
                fs::create_dir_all(root.join(path).parent().unwrap()).unwrap();
                fs::write(root.join(path), include_str!("../../.gitignore")).unwrap();
            };
            // Without git, both rounds test a download.
            let git = |line: &str| {
                let mut git = Command::new("git");
                is_clone.then(|| git.args(line.split(' ')).current_dir(&root).output());
            };
            write(".gitignore");
            write("web/a.js");
            git("init");
            let mut watch = Watch::start(&root);
            let mut expect_change = || assert!(watch.has_changed() && !watch.has_changed());
            write("web/b.js");
            expect_change();
            fs::rename(root.join("web/b.js"), root.join("web/c.js")).unwrap();
            expect_change();
            let edited = fs::OpenOptions::new()
                .write(true)
                .open(root.join("web/a.js"));
            edited
                .unwrap()
                .file()
                .set_modified(SystemTime::UNIX_EPOCH)
                .unwrap();
            expect_change();

            for unwatched in ["web/build/a.js", "web/e2e/a.mjs", "cli/src/main.rs"] {
                write(unwatched);
            }
            git("add web/a.js");
            assert!(!watch.has_changed());
            fs::remove_file(root.join("web/a.js")).unwrap();
            assert!(watch.has_changed());
            fs::remove_dir_all(root).unwrap();
        }
    }
}
