//! Checks user-supplied paths. Only regular files are opened, because a device or pipe may never
//! end or may discard writes.

use std::io::ErrorKind;

/// Returns the size of a regular file, `None` if the path does not exist, or an error message.
pub(crate) fn size(name: &str) -> Result<Option<u64>, String> {
    match std::fs::metadata(name) {
        Ok(found) if found.is_file() => Ok(Some(found.len())),
        Ok(_) => Err(format!("{name}: not a regular file")),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(format!("{name}: {error}")),
    }
}
