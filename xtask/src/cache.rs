//! The per-user cache of build products, shared between checkouts.

use crate::failure::Failure;
use crate::files::{self, io_failure};
use std::env;
use std::fs::File;
use std::path::{Path, PathBuf};

/// Returns the cache folder `kind/name`, first building it with `make` unless `is_valid` accepts
/// it.
///
/// `make` gets a temporary folder, which is removed afterwards, and returns the path inside it to
/// keep.
pub(crate) fn folder<E: From<Failure>>(
    kind: &str,
    name: &str,
    is_valid: impl Fn(&Path) -> bool,
    make: impl FnOnce(&Path) -> Result<PathBuf, E>,
) -> Result<PathBuf, E> {
    let cache = root()?.join(kind);
    let path = cache.join(name);
    if is_valid(&path) {
        return Ok(path);
    }
    // A concurrent build waits here and reuses the result.
    let _lock = lock(kind, name)?;
    if is_valid(&path) {
        return Ok(path);
    }
    let temporary = cache.join(format!("{name}.new"));
    files::remove(&temporary)?;
    files::create_dir(&temporary)?;
    let outcome = make(&temporary).and_then(|made| Ok(files::replace(&path, &made)?));
    let removed = files::remove(&temporary);
    outcome?;
    removed?;
    Ok(path)
}

/// Waits until no other command holds the lock `kind/name`, unless the file system lacks locks.
pub(crate) fn lock(kind: &str, name: &str) -> Result<File, Failure> {
    let cache = root()?.join(kind);
    files::create_dir(&cache)?;
    let path = cache.join(format!("{name}.lock"));
    let lock = File::create(&path).map_err(|error| io_failure("write", &path, &error))?;
    let _ = lock.lock();
    Ok(lock)
}

pub(crate) fn root() -> Result<PathBuf, Failure> {
    let set = |name: &str| {
        env::var_os(name)
            .filter(|value| !value.is_empty())
            .map(PathBuf::from)
    };
    let base = set("XDG_CACHE_HOME")
        .filter(|path| path.is_absolute())
        .or_else(|| set("HOME").map(|home| home.join(".cache")))
        .or_else(|| set("LOCALAPPDATA"))
        .ok_or_else(|| Failure::work("no cache folder: set HOME or XDG_CACHE_HOME"))?;
    Ok(base.join("vsr-playground"))
}
