//! Reads submissions stored as one file or folder per student, as Moodle and Canvas export them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use engine::error::InputError;
use engine::scenario::TEXT_BYTES_MAX;

use super::answer::{BOUNDARY, has_share_url, without_markup};
use super::{
    Options, SUBMISSIONS_MAX, Source, Submission, archive, decode, display_name, extension,
    missing_url, read_bounded, too_large, unreadable,
};

const FILE_BYTES_MAX: usize = 4 << 20;
const TOTAL_BYTES_MAX: usize = 512 << 20;
const FILES_MAX: usize = 5 * SUBMISSIONS_MAX;
const DEPTH_MAX: usize = 8;
const LISTS: [&str; 6] = ["csv", "tsv", "xlsx", "xls", "ods", "zip"];
const DOCUMENTS: [&str; 9] = [
    "html", "htm", "docx", "odt", "rtf", "pdf", "url", "webloc", "eml",
];
const TEXTS: [&str; 3] = ["txt", "md", "text"];
const IMAGES: [&str; 6] = ["png", "jpg", "jpeg", "gif", "heic", "mp4"];

/// Returns the arguments that are a single student's file rather than a class list. Text files can
/// be either: they count as students' files if most of them contain at most one URL.
pub(super) fn student_files<'a>(arguments: &[&'a str], options: &Options) -> BTreeSet<&'a str> {
    let files = arguments
        .iter()
        .copied()
        .filter(|given| Path::new(given).is_file());
    let (documents, texts): (Vec<&str>, Vec<&str>) = files
        .filter(|given| !LISTS.contains(&extension(given).as_str()))
        .partition(|given| {
            let extension = extension(given);
            DOCUMENTS.contains(&extension.as_str()) || IMAGES.contains(&extension.as_str())
        });
    let mut chosen = BTreeSet::from_iter(documents);
    if arguments.len() > 1 && chosen.len() + texts.len() > 1 {
        let urls = |given: &&str| {
            let bytes = File::open(given)
                .ok()
                .and_then(|file| read_bounded(file, FILE_BYTES_MAX).ok());
            let text = bytes.map(|bytes| decode(&bytes, options).0);
            text.map_or(usize::MAX, |text| {
                text.lines().filter(|line| has_share_url(line)).count()
            })
        };
        let counts: Vec<usize> = texts.iter().map(urls).collect();
        let single = counts.iter().filter(|&&count| count <= 1).count() + chosen.len();
        let urls_max = if 2 * single > counts.len() + chosen.len() {
            2
        } else {
            0
        };
        let own = texts
            .into_iter()
            .zip(counts)
            .filter(|&(_, count)| count <= urls_max);
        chosen.extend(own.map(|(given, _)| given));
    }
    chosen
}

pub(super) fn read_folder(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    let excluded = options
        .excluded
        .iter()
        .filter_map(|name| std::fs::canonicalize(name).ok());
    let excluded: Vec<PathBuf> = excluded.collect();
    let mut entries = Vec::new();
    let mut pending = vec![(PathBuf::from(given), String::new())];
    while let Some((folder, prefix)) = pending.pop() {
        for entry in std::fs::read_dir(&folder).map_err(|error| unreadable(given, error))? {
            let entry = entry.map_err(|error| unreadable(given, error))?;
            let (path, name) = (
                entry.path(),
                prefix.clone() + &entry.file_name().to_string_lossy(),
            );
            if is_system_file(&name)
                || path
                    .canonicalize()
                    .is_ok_and(|path| excluded.contains(&path))
            {
                continue;
            }
            if !path.is_dir() {
                entries.push((name, path));
            } else if name.split('/').count() < DEPTH_MAX {
                pending.push((path.clone(), format!("{name}/")));
                entries.push((format!("{name}/"), path));
            }
            if entries.len() > FILES_MAX {
                return Err(too_large(given, format!("more than {FILES_MAX} files")));
            }
        }
    }
    entries.sort();
    let root = common_folder(entries.iter().map(|(name, _)| name.as_str()));
    let mut students = Students::new(options);
    for (name, path) in &entries {
        let name = name.strip_prefix(&root).unwrap_or_default();
        students.add(given, name, || open(path))?;
    }
    students.finish_nonempty(given)
}

pub(super) fn read_zip(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    let file = File::open(given).map_err(|error| unreadable(given, error))?;
    let mut zip = zip::ZipArchive::new(file).map_err(|error| unreadable(given, error))?;
    if zip.len() > FILES_MAX {
        return Err(too_large(given, format!("more than {FILES_MAX} files")));
    }
    let mut entries = Vec::new();
    for (index, name) in zip.file_names().enumerate() {
        let name = name
            .map_err(|error| unreadable(given, error))?
            .replace('\\', "/");
        entries.extend((!is_system_file(&name)).then_some((name, index)));
    }
    entries.sort();
    let root = common_folder(entries.iter().map(|(name, _)| name.as_str()));
    let mut students = Students::new(options);
    for (name, index) in &entries {
        let name = name.strip_prefix(&root).unwrap_or_default();
        students.add(given, name, || {
            zip.by_index(*index).map_err(|error| error.to_string())
        })?;
    }
    students.finish_nonempty(given)
}

fn open(path: &Path) -> Result<File, String> {
    // Opening a pipe would block.
    if !path.is_file() {
        return Err("not a regular file".to_owned());
    }
    File::open(path).map_err(|error| error.to_string())
}

fn is_system_file(path: &str) -> bool {
    path.split('/').any(|part| {
        part.starts_with(['.', '~']) || ["__MACOSX", "Thumbs.db", "desktop.ini"].contains(&part)
    })
}

/// Returns the top-level folder that wraps all submissions, or an empty string if there is none.
fn common_folder<'a>(mut paths: impl Iterator<Item = &'a str> + Clone) -> String {
    let first = paths.clone().next().and_then(|path| path.split_once('/'));
    let Some((folder, _)) = first.filter(|(folder, _)| parse_student(folder).is_none()) else {
        return String::new();
    };
    let root = format!("{folder}/");
    let is_one_file = paths.clone().filter(|path| !path.ends_with('/')).count() < 2;
    if is_one_file || !paths.all(|path| path.starts_with(&root)) {
        return String::new();
    }
    root
}

/// Parses the student's name and id from `Ada Lovelace_123_assignsubmission_file_` (Moodle), or
/// `lovelaceada_LATE_123_456_answer.txt` or `lovelaceada_123_link.html` (Canvas).
fn parse_student(file: &str) -> Option<(&str, &str)> {
    if let Some((student, _)) = file.split_once("_assignsubmission_") {
        return Some(student.rsplit_once('_').unwrap_or((student, "")));
    }
    let is_id = |part: &str| part.len() >= 3 && part.bytes().all(|byte| byte.is_ascii_digit());
    let parts = file
        .split('_')
        .filter(|part| !part.eq_ignore_ascii_case("late"));
    match parts.collect::<Vec<_>>()[..] {
        [name, id, "link.html" | "text.html"] if is_id(id) => Some((name, id)),
        [name, id, attachment, _, ..] if is_id(id) && is_id(attachment) => Some((name, id)),
        _ => None,
    }
}

/// Strips a known file extension, so that a name such as `ada.lee` stays whole.
fn stem(file: &str) -> &str {
    let known = [&LISTS[..], &DOCUMENTS, &TEXTS, &IMAGES].concat();
    let split = file
        .rsplit_once('.')
        .filter(|_| known.contains(&extension(file).as_str()));
    split.map_or(file, |(stem, _)| stem)
}

#[derive(Default)]
struct Student {
    files: Vec<String>,
    answers: Vec<String>,
    /// Why one of the files could not be read.
    failure: Option<InputError>,
}

/// Groups submitted files by student.
pub(super) struct Students<'a> {
    options: &'a Options<'a>,
    /// Keyed by the student's name and id.
    students: BTreeMap<(String, String), Student>,
    bytes_read: usize,
    bytes_kept: usize,
}

impl<'a> Students<'a> {
    pub(super) fn new(options: &'a Options<'a>) -> Self {
        Self {
            options,
            students: BTreeMap::new(),
            bytes_read: 0,
            bytes_kept: 0,
        }
    }

    /// Adds a file given on the command line. The student's name is parsed from the parent folder
    /// if `is_per_folder` is set or the folder has a Moodle or Canvas name, or else from the file
    /// name.
    pub(super) fn add_argument(
        &mut self,
        path: &Path,
        is_per_folder: bool,
    ) -> Result<(), InputError> {
        let last = |path: &Path| {
            path.file_name()
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned()
        };
        let (folder, file) = (path.parent().map(last).unwrap_or_default(), last(path));
        let name = if !folder.is_empty() && (is_per_folder || parse_student(&folder).is_some()) {
            format!("{folder}/{file}")
        } else {
            file
        };
        self.add(&path.to_string_lossy(), &name, || open(path))
    }

    /// Adds a file, or a folder if `path` ends in `/`. The path starts with the student's name.
    fn add<R: Read>(
        &mut self,
        given: &str,
        path: &str,
        open: impl FnOnce() -> Result<R, String>,
    ) -> Result<(), InputError> {
        if path.is_empty() {
            return Ok(());
        }
        let folder = path.split_once('/').map(|(folder, _)| folder);
        let (name, id) =
            parse_student(folder.unwrap_or(path)).unwrap_or((folder.unwrap_or(stem(path)), ""));
        let student = self
            .students
            .entry((name.to_owned(), id.to_owned()))
            .or_default();
        if !path.ends_with('/') {
            student.files.push(path.to_owned());
        }
        if !path.ends_with('/') && !IMAGES.contains(&extension(path).as_str()) {
            let bytes = open()
                .and_then(|file| read_bounded(file, FILE_BYTES_MAX))
                .and_then(|bytes| {
                    if bytes.starts_with(archive::ZIP_MAGIC) {
                        archive::document_xml(&bytes, FILE_BYTES_MAX)
                    } else {
                        Ok(bytes)
                    }
                });
            self.bytes_read += bytes.as_ref().map_or(FILE_BYTES_MAX, Vec::len);
            match bytes.map(|bytes| without_markup(&decode(&bytes, self.options).0)) {
                Ok(text) if has_share_url(&text) => {
                    self.bytes_kept += text.len();
                    student.answers.push(text);
                }
                Ok(_) => {}
                Err(found) => {
                    student.failure =
                        Some(InputError::new(path, found, "a text file with the URL"));
                }
            }
        }
        if self.bytes_read > TOTAL_BYTES_MAX || self.bytes_kept > 4 * TEXT_BYTES_MAX {
            return Err(too_large(given, "too much text"));
        }
        super::check_count(given, self.students.len())
    }

    fn finish_nonempty(self, given: &str) -> Result<Vec<Submission>, InputError> {
        if self.students.is_empty() {
            return Err(unreadable(given, "no files"));
        }
        Ok(self.finish(Some(given)))
    }

    pub(super) fn finish(self, label: Option<&str>) -> Vec<Submission> {
        let source = Arc::new(Source {
            label: label.map(str::to_owned),
            titles: ["name", "id", "files"].map(str::to_owned).to_vec(),
            ..Source::default()
        });
        let submission = |((name, id), student): ((String, String), Student)| {
            let files = student.files.join(", ");
            let place = format!(
                "in {}",
                if files.is_empty() {
                    "this folder"
                } else {
                    &files
                }
            );
            Submission {
                source: Arc::clone(&source),
                line: None,
                name: display_name([name.as_str()]),
                student: format!("{name} {id}").trim().to_lowercase(),
                answer: if student.answers.is_empty() {
                    Err(student.failure.unwrap_or_else(|| missing_url(&place)))
                } else {
                    Ok(student.answers.join(BOUNDARY))
                },
                cells: vec![name, id, files],
            }
        };
        self.students.into_iter().map(submission).collect()
    }
}
