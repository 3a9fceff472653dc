//! The user's cache folder: what is built once for a user, whatever the checkout. It must never know what that is.

use crate::failure::Failure;
use crate::files::{self, unusable};
use std::env;
use std::fs::File;
use std::path::{Path, PathBuf};

/// Returns the folder `kind/name` of the cache, after `make` has made it where there is none that `is_good`.
///
/// `make` works in a folder of its own, which is removed afterwards, and returns the part of it to keep.
pub(crate) fn folder<E: From<Failure>>(
    kind: &str,
    name: &str,
    is_good: impl Fn(&Path) -> bool,
    make: impl FnOnce(&Path) -> Result<PathBuf, E>,
) -> Result<PathBuf, E> {
    let cache = root()?.join(kind);
    let place = cache.join(name);
    if is_good(&place) {
        return Ok(place);
    }
    files::make(&cache)?;
    // Whoever comes second waits, and finds what the first made. Some network disks know no locks: then both make it.
    let lock_path = cache.join(format!("{name}.lock"));
    let lock = File::create(&lock_path).map_err(|error| unusable("write", &lock_path, &error))?;
    let _ = lock.lock();
    if is_good(&place) {
        return Ok(place);
    }
    let workshop = cache.join(format!("{name}.new"));
    files::remove(&workshop)?;
    files::make(&workshop)?;
    let outcome = make(&workshop).and_then(|made| Ok(files::replace(&place, &made)?));
    let removed = files::remove(&workshop);
    outcome?;
    removed?;
    Ok(place)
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
