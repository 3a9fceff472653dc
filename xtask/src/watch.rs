//! Polls the site's source files for changes.

use crate::project::Project;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, SystemTime};

const POLL: Duration = Duration::from_millis(500);
const WATCHED: [&str; 6] = ["docs", "engine", "sim-wasm", "story-wasm", "vsr", "web"];
/// Names of folders to skip at any depth, since the site is not built from them.
const UNWATCHED: [&str; 5] = ["build", "e2e", "node_modules", "test", "tests"];

/// The number of files and their latest modification time.
type State = (u32, Option<SystemTime>);

/// The watched folders and their state at the last poll.
#[derive(Debug)]
pub(crate) struct Watch {
    folders: Vec<PathBuf>,
    seen: State,
}

impl Watch {
    pub(crate) fn start(project: &Project) -> Self {
        Self::with_folders(WATCHED.map(|name| project.root().join(name)).to_vec())
    }

    fn with_folders(folders: Vec<PathBuf>) -> Self {
        let seen = state(&folders);
        Self { folders, seen }
    }

    /// Blocks until a source file changes. A change since the previous call counts too.
    pub(crate) fn wait(&mut self) {
        while !self.has_changed() {
            thread::sleep(POLL);
        }
    }

    fn has_changed(&mut self) -> bool {
        let now = state(&self.folders);
        std::mem::replace(&mut self.seen, now) != now
    }
}

fn state(folders: &[PathBuf]) -> State {
    let mut state = (0, None);
    for folder in folders {
        scan(folder, &mut state);
    }
    state
}

/// Adds a folder's files to `state`, recursively. Files deleted during the scan are ignored.
fn scan(folder: &Path, state: &mut State) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let Ok(metadata) = entry.metadata() else {
            continue;
        };
        if !metadata.is_dir() {
            state.0 += 1;
            state.1 = state.1.max(metadata.modified().ok());
        } else if !UNWATCHED.iter().any(|name| entry.file_name() == *name) {
            scan(&entry.path(), state);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn watcher_reports_source_changes_once_and_ignores_build_output() {
        let base = std::env::temp_dir().join(format!("vsr-watch-{}", std::process::id()));
        fs::create_dir_all(base.join("src/build")).expect("writable");
        let mut watch = Watch::with_folders(vec![base.clone()]);
        assert!(!watch.has_changed());
        fs::write(base.join("src/build/app.js"), "made").expect("writable");
        assert!(!watch.has_changed());
        fs::write(base.join("src/lib.rs"), "new").expect("writable");
        assert!(watch.has_changed());
        assert!(!watch.has_changed());
        fs::remove_file(base.join("src/lib.rs")).expect("removable");
        assert!(watch.has_changed());
        fs::remove_dir_all(base).expect("removable");
    }
}
