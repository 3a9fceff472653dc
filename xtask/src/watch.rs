//! Notices that a source file of the page changed. It must never know what is done about it.

use crate::project::Project;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, SystemTime};

const POLL: Duration = Duration::from_millis(500);
const WATCHED: [&str; 5] = ["docs", "engine", "sim-wasm", "story-wasm", "web"];
/// What the page is not made of, wherever it lies.
const UNWATCHED: [&str; 5] = ["build", "e2e", "node_modules", "test", "tests"];

/// How many files there are, and when the last of them changed.
type State = (u32, Option<SystemTime>);

/// The sources as they were when last looked at.
#[derive(Debug)]
pub(crate) struct Watch {
    folders: Vec<PathBuf>,
    seen: State,
}

impl Watch {
    pub(crate) fn start(project: &Project) -> Self {
        Self::over(WATCHED.map(|name| project.root().join(name)).to_vec())
    }

    fn over(folders: Vec<PathBuf>) -> Self {
        let seen = state(&folders);
        Self { folders, seen }
    }

    /// Returns after a change, also one that came before this call.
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
        look(folder, &mut state);
    }
    state
}

/// A file that is gone while this looks is as good as one that was never there.
fn look(folder: &Path, state: &mut State) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let Ok(metadata) = entry.metadata() else {
            continue;
        };
        if !metadata.is_dir() {
            state.0 += 1;
            state.1 = state.1.max(metadata.modified().ok());
        } else if !UNWATCHED.iter().any(|name| entry.file_name() == *name) {
            look(&entry.path(), state);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_seen_once_and_only_in_sources() {
        let base = std::env::temp_dir().join(format!("vsr-watch-{}", std::process::id()));
        fs::create_dir_all(base.join("src/build")).expect("writable");
        let mut watch = Watch::over(vec![base.clone()]);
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
