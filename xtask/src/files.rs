//! File system helpers whose errors name the path.

use crate::failure::Failure;
use std::fs;
use std::io;
use std::path::Path;

pub(crate) fn create_dir(folder: &Path) -> Result<(), Failure> {
    fs::create_dir_all(folder).map_err(|error| io_failure("make", folder, &error))
}

/// Removes a file, or a folder recursively. A missing path is not an error.
pub(crate) fn remove(path: &Path) -> Result<(), Failure> {
    let outcome = if path.is_dir() {
        fs::remove_dir_all(path)
    } else {
        fs::remove_file(path)
    };
    match outcome {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(io_failure("remove", path, &error))
        }
        _ => Ok(()),
    }
}

/// Moves `from` to `to`, replacing anything there. Both must be on the same file system.
pub(crate) fn replace(to: &Path, from: &Path) -> Result<(), Failure> {
    remove(to)?;
    fs::rename(from, to).map_err(|error| io_failure("write", to, &error))
}

/// Copies a file, or a folder recursively.
pub(crate) fn copy(from: &Path, to: &Path) -> Result<(), Failure> {
    if !from.is_dir() {
        return fs::copy(from, to)
            .map(|_| ())
            .map_err(|error| io_failure("write", to, &error));
    }
    create_dir(to)?;
    for name in names(from)? {
        copy(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}

/// Returns the sorted names of the entries in `folder`.
pub(crate) fn names(folder: &Path) -> Result<Vec<String>, Failure> {
    let unreadable = |error| io_failure("read", folder, &error);
    let entries = fs::read_dir(folder).map_err(unreadable)?;
    let name = |entry: io::Result<fs::DirEntry>| {
        entry.map(|entry| entry.file_name().to_string_lossy().into_owned())
    };
    let mut names: Vec<String> = entries
        .map(name)
        .collect::<Result<_, _>>()
        .map_err(unreadable)?;
    names.sort();
    Ok(names)
}

pub(crate) fn io_failure(verb: &str, path: &Path, error: &io::Error) -> Failure {
    Failure::work(format!("cannot {verb} {}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replace_removes_old_contents() {
        let base = std::env::temp_dir().join(format!("vsr-files-{}", std::process::id()));
        let (from, copied, to) = (base.join("from"), base.join("copied"), base.join("place"));
        create_dir(&from.join("fonts")).expect("writable");
        create_dir(&to.join("gone")).expect("writable");
        fs::write(from.join("fonts/a"), "font").expect("writable");
        copy(&from, &copied).expect("copied");
        replace(&to, &copied).expect("replaced");
        assert_eq!(names(&to).expect("readable"), ["fonts"]);
        assert_eq!(
            fs::read_to_string(to.join("fonts/a")).expect("readable"),
            "font"
        );
        assert_eq!(names(&base).expect("readable"), ["from", "place"]);
        remove(&base).expect("removable");
        remove(&base).expect("removing a missing path succeeds");
    }
}
