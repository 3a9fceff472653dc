//! Lists the files in a folder or a zip archive of submissions.

use std::collections::BTreeSet;
use std::fs::File;

use engine::error::InputError;

use super::students::{self, read_file, read_path};
use super::{Options, Submission, authors, skip, too_large, unreadable};
use crate::files::{self, FOLDER_ENTRIES_MAX};

pub(super) fn read_folder(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    let excluded: Vec<_> = options
        .excluded
        .iter()
        .filter_map(files::identity)
        .collect();
    let mut entries = files::list_folder(given).map_err(|error| unreadable(given, error))?;
    entries.retain(|(_, path)| files::identity(path).is_none_or(|file| !excluded.contains(&file)));
    read_entries(given, entries, options, |path| read_path(path))
}

pub(super) fn read_zip(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    let file = File::open(given).map_err(|error| unreadable(given, error))?;
    let mut zip = zip::ZipArchive::new(file).map_err(|error| unreadable(given, error))?;
    if zip.len() > FOLDER_ENTRIES_MAX {
        return Err(too_large(
            given,
            format!("more than {FOLDER_ENTRIES_MAX} files"),
        ));
    }
    let mut entries = Vec::new();
    for (index, name) in zip.file_names().enumerate() {
        let name = name
            .map_err(|error| unreadable(given, error))?
            .replace('\\', "/");
        entries.push((
            name.trim_start_matches("./")
                .trim_start_matches('/')
                .to_owned(),
            index,
        ));
    }
    entries.sort();
    read_entries(given, entries, options, |&index| {
        read_file(zip.by_index(index).map_err(|error| error.to_string())?)
    })
}

/// Reads a folder or an archive. Each entry has a relative path, and what `read` needs to find it.
fn read_entries<T>(
    given: &str,
    mut found: Vec<(String, T)>,
    options: &Options,
    mut read: impl FnMut(&T) -> Result<Vec<u8>, String>,
) -> Result<Vec<Submission>, InputError> {
    found.retain(|(path, _)| !path.is_empty() && !is_system_file(path));
    let hidden: BTreeSet<&str> = found
        .iter()
        .filter_map(|(path, _)| hidden_part(path))
        .collect();
    for path in hidden {
        skip(given, path, "a hidden file or folder");
    }
    found.retain(|(path, _)| hidden_part(path).is_none());
    // A folder counts only if it is empty. The entries are sorted, so its contents would follow it.
    let is_full = |index: usize| {
        let (path, next) = (&found[index].0, found.get(index + 1));
        path.ends_with('/') && next.is_some_and(|(next, _)| next.starts_with(path))
    };
    let kept = (0..found.len()).filter(|&index| !is_full(index));
    let (paths, keys): (Vec<&str>, Vec<&T>) = kept
        .map(|index| (found[index].0.as_str(), &found[index].1))
        .unzip();
    if paths.is_empty() {
        return Err(unreadable(given, "no files"));
    }
    let labels = paths.iter().map(|path| format!("{given}/{path}"));
    let entries = labels.zip(authors::in_folder(&paths));
    students::read(Some(given), entries.collect(), options, |index| {
        read(keys[index])
    })
}

/// Whether an operating system or an office program made the file.
fn is_system_file(path: &str) -> bool {
    path.split('/').any(|part| {
        ["._", "~$", ".~lock."]
            .iter()
            .any(|prefix| part.starts_with(prefix))
            || [".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini"].contains(&part)
    })
}

/// Returns the path up to its first hidden file or folder, if it has one.
fn hidden_part(path: &str) -> Option<&str> {
    let start = if path.starts_with('.') {
        0
    } else {
        path.find("/.")? + 1
    };
    let end = path[start..]
        .find('/')
        .map_or(path.len(), |length| start + length);
    Some(&path[..end])
}
