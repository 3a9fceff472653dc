//! File operations that `std::fs` lacks.

use fs_err as fs;
use std::io;
use std::path::Path;

/// Removes a file, or a folder recursively. A missing path is not an error.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    let outcome = if path.is_dir() {
        fs::remove_dir_all(path)
    } else {
        fs::remove_file(path)
    };
    match outcome {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        outcome => outcome,
    }
}

/// Moves `from` to `to`, replacing anything there. Both must be on the same file system.
pub(crate) fn replace(to: &Path, from: &Path) -> io::Result<()> {
    remove(to)?;
    fs::rename(from, to)
}

/// Copies a file, or a folder recursively.
pub(crate) fn copy(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        return fs::copy(from, to).map(drop);
    }
    fs::create_dir_all(to)?;
    for name in names(from)? {
        copy(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}

/// Returns the sorted names of the entries in `folder`.
pub(crate) fn names(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replace_removes_old_contents() {
        let base = std::env::temp_dir().join(format!("vsr-files-{}", std::process::id()));
        let (from, copied, to) = (base.join("from"), base.join("copied"), base.join("place"));
        fs::create_dir_all(from.join("fonts")).expect("writable");
        fs::create_dir_all(to.join("gone")).expect("writable");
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
