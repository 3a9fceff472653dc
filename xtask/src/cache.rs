//! The per-user cache of build products, shared between checkouts.

use crate::files;
use anyhow::{Context, Result};
use fs_err::{self as fs, File};
use std::env;
use std::path::{Path, PathBuf};

/// Returns the cache folder `kind/name`, first building it with `make` unless `is_valid` accepts
/// it.
///
/// `make` gets a temporary folder, which is removed afterwards, and returns the path inside it to
/// keep.
pub(crate) fn folder(
    kind: &str,
    name: &str,
    is_valid: impl Fn(&Path) -> bool,
    make: impl FnOnce(&Path) -> Result<PathBuf>,
) -> Result<PathBuf> {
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
    fs::create_dir_all(&temporary)?;
    let outcome = make(&temporary).and_then(|made| Ok(files::replace(&path, &made)?));
    let removed = files::remove(&temporary);
    outcome?;
    removed?;
    Ok(path)
}

/// Waits until no other command holds the lock `kind/name`, unless the file system lacks locks.
pub(crate) fn lock(kind: &str, name: &str) -> Result<File> {
    let cache = root()?.join(kind);
    fs::create_dir_all(&cache)?;
    let lock = File::create(cache.join(format!("{name}.lock")))?;
    let _ = lock.lock();
    Ok(lock)
}

pub(crate) fn root() -> Result<PathBuf> {
    let set = |name: &str| {
        env::var_os(name)
            .filter(|value| !value.is_empty())
            .map(PathBuf::from)
    };
    let base = set("XDG_CACHE_HOME")
        .filter(|path| path.is_absolute())
        .or_else(|| set("HOME").map(|home| home.join(".cache")))
        .or_else(|| set("LOCALAPPDATA"))
        .context("no cache folder: set HOME or XDG_CACHE_HOME")?;
    Ok(base.join("vsr-playground"))
}
