//! Decides from their paths which files belong to which student.
//!
//! Files share a verdict if a learning management system marks them as one student's, or if only their extensions
//! differ. A shared subfolder or Canvas name may also be a section's, so it counts only if the rest of the paths could
//! not name two students.

use std::collections::{BTreeMap, BTreeSet};

use engine::error::InputError;

use super::lms::{self, Author};
use super::students::stem;
use super::{columns, lines};

/// A file, or an empty folder if its path ends in `/`.
pub(super) struct Entry<'a> {
    pub(super) path: &'a str,
    pub(super) author: Author,
    /// The name has the form of a download from a learning management system.
    pub(super) is_exported: bool,
    /// The words of the path that could name another student than `author`.
    other_name: String,
}

pub(super) fn in_folder<'a>(paths: &[&'a str]) -> Vec<Entry<'a>> {
    entries(&without_wrappers(paths), true)
}

/// Each file is a student, unless names repeat as in `*/answer.txt`, and each folder can only be one student's.
pub(super) fn of_arguments<'a>(paths: &[&'a str]) -> Vec<Entry<'a>> {
    let paths = without_wrappers(paths);
    let by_folder = entries(&paths, true);
    if has_repeated_names(&paths) && check(&by_folder).is_ok() {
        return by_folder;
    }
    entries(&paths, false)
}

/// Fails if files that would share a verdict may be from different students.
pub(super) fn check<'a>(
    entries: impl IntoIterator<Item = &'a Entry<'a>>,
) -> Result<(), InputError> {
    let mut firsts = BTreeMap::new();
    for entry in entries
        .into_iter()
        .filter(|entry| !entry.other_name.is_empty())
    {
        let first = firsts.entry(&entry.author).or_insert(entry);
        if first.other_name != entry.other_name {
            let found = format!(
                "{} and {} may be from one student or from two",
                first.path, entry.path
            );
            let expected = "each section's folder or files by themselves, or --per-student if they are from one";
            return Err(InputError::new("solutions", found, expected));
        }
    }
    Ok(())
}

fn entries<'a>(paths: &[&'a str], by_folder: bool) -> Vec<Entry<'a>> {
    let folder = |path: &'a str| path.split_once('/').filter(|_| by_folder);
    let loose = paths.iter().filter(|path| folder(path).is_none());
    let canvas = lms::canvas_authors(loose.map(|path| file_name(path)));
    let needs_path = !by_folder && has_repeated_names(paths);
    let entry = |&path: &&'a str| {
        let marked = path.split_inclusive('/').find_map(Author::parse);
        let (author, is_exported, rest) = match (marked, folder(path), canvas.get(file_name(path)))
        {
            (Some(author), ..) => (author, true, ""),
            (_, Some((folder, rest)), _) => (Author::named(folder), false, rest),
            (_, _, Some((author, rest))) => (author.clone(), true, *rest),
            _ if needs_path => (Author::named(stem(path)), false, ""),
            _ => (Author::named(stem(file_name(path))), false, ""),
        };
        let own = lines::words(&author.name);
        let mut words = lines::words(stem(rest));
        words.retain(|word| !columns::is_file_word(word) && !own.contains(word));
        Entry {
            path,
            author,
            is_exported,
            other_name: words.join(" "),
        }
    };
    paths.iter().map(entry).collect()
}

/// Strips the folders that wrap all submissions. A folder with a single file is that student's.
fn without_wrappers<'a>(paths: &[&'a str]) -> Vec<&'a str> {
    let mut paths = paths.to_vec();
    while let [first, _, ..] = paths[..]
        && let Some(root) = first.find('/').map(|end| &first[..=end])
        && Author::parse(root).is_none()
        && let Some(inner) = paths.iter().map(|path| path.strip_prefix(root)).collect()
    {
        paths = inner;
    }
    paths
}

/// Whether files in different folders have the same name.
fn has_repeated_names(paths: &[&str]) -> bool {
    let stems: BTreeSet<&str> = paths.iter().map(|path| stem(path)).collect();
    let names: BTreeSet<&str> = stems.iter().map(|path| file_name(path)).collect();
    names.len() < stems.len()
}

fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}
