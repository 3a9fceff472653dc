//! Files that people name. A device or a pipe may never end, or swallow what is written: only regular
//! files are opened. Must never know what a file is for.

use std::io::ErrorKind;

/// The size of a regular file, nothing where there is no file yet; else what is wrong with it.
pub(crate) fn size(name: &str) -> Result<Option<u64>, String> {
    match std::fs::metadata(name) {
        Ok(found) if found.is_file() => Ok(Some(found.len())),
        Ok(_) => Err(format!("{name}: not a regular file")),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(format!("{name}: {error}")),
    }
}
