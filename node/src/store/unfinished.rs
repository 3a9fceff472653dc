//! Recognises and removes what an interrupted `format` or `recover` left.
//!
//! A name alone proves nothing, since the directory may be anyone's. The file `formatting` must hold a valid identity,
//! and everything else must be a file or directory that formatting with that identity creates.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use engine::ids::formatted_groups;

use super::{FORMATTING, IDENTITY_BYTES_MAX, Identity, Layout, Origin, UNSTARTED};

/// The identity that an interrupted attempt was about to give a directory.
pub(super) fn identity(root: &Path) -> Option<Identity> {
    let (path, mut bytes) = (root.join(FORMATTING), Vec::new());
    // Opening a named pipe would block.
    if !fs::symlink_metadata(&path).ok()?.is_file() {
        return None;
    }
    let file = File::open(path).ok()?;
    file.take(IDENTITY_BYTES_MAX).read_to_end(&mut bytes).ok()?;
    Some(Identity::decode(root, &bytes).ok()?.0)
}

/// Empties a directory that has only the remains of an attempt with this identity. If it has anything else, this
/// removes nothing, and returns false.
pub(super) fn clear(root: &Path, attempt: Option<&Identity>) -> io::Result<bool> {
    let own = attempt.map(|it| Created::by(root, it)).unwrap_or_default();
    let mut found = Vec::new();
    if !own.list(root, root, &mut found)? {
        return Ok(false);
    }
    // The proof goes last, so that an interrupted removal can be repeated too.
    found.sort_by_key(|it| it.ends_with(FORMATTING));
    for path in found {
        match own.directories.contains(&path) {
            true => fs::remove_dir(path)?,
            false => fs::remove_file(path)?,
        }
    }
    Ok(true)
}

/// The paths that an attempt creates before it is complete.
#[derive(Default)]
struct Created {
    files: BTreeSet<PathBuf>,
    directories: BTreeSet<PathBuf>,
}

impl Created {
    fn by(root: &Path, identity: &Identity) -> Self {
        let mut created = Self::default();
        created.files.insert(root.join(FORMATTING));
        if identity.origin == Origin::Replacement {
            return created;
        }
        created.files.insert(root.join(UNSTARTED));
        let layout = Layout::new(root, identity.cluster, &identity.run);
        for group in formatted_groups(identity.run.cluster.partitions) {
            for directory in [layout.directory(group), layout.temporary_directory(group)] {
                created.files.extend(layout.files_in(&directory, group));
                created.directories.insert(directory);
            }
        }
        created
    }

    /// Adds all that is below `directory` to `found`, each directory after its contents. Returns false at the first
    /// entry that is not the attempt's own, as a symbolic link never is.
    fn list(&self, root: &Path, directory: &Path, found: &mut Vec<PathBuf>) -> io::Result<bool> {
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            let (path, kind) = (entry.path(), entry.file_type()?);
            if path == root.join("lost+found") {
                continue;
            }
            let is_own = match kind.is_dir() {
                true => self.directories.contains(&path) && self.list(root, &path, found)?,
                false => kind.is_file() && self.files.contains(&path),
            };
            if !is_own {
                return Ok(false);
            }
            found.push(path);
        }
        Ok(true)
    }
}
