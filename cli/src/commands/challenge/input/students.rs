//! Reads students' own files, and tells them from class lists.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::path::{MAIN_SEPARATOR, Path};
use std::sync::Arc;

use engine::error::InputError;
use engine::scenario::TEXT_BYTES_MAX;

use super::answer::{BOUNDARY, has_share_url, without_markup};
use super::authors::{self, Entry};
use super::lms::Author;
use super::{
    Options, Source, Submission, archive, columns, decode, display_name, extension, lines,
    missing_url, parse_rows, read_bounded, too_large,
};
use crate::output::out;

const FILE_BYTES_MAX: usize = 4 << 20;
const TOTAL_BYTES_MAX: usize = 512 << 20;
const CANNOT_READ: &str = "a format that the grader cannot read";
const LISTS: [&str; 6] = ["csv", "tsv", "xlsx", "xls", "ods", "zip"];
/// Brightspace adds this page, which lists the submissions.
const INDEX: &str = "index.html";
const DOCUMENTS: [&str; 9] = [
    "html", "htm", "docx", "odt", "rtf", "pdf", "url", "webloc", "eml",
];
const TEXTS: [&str; 3] = ["txt", "md", "text"];
const IMAGES: [&str; 6] = ["png", "jpg", "jpeg", "gif", "heic", "mp4"];

/// Returns the arguments that are students' files. Text files are lists if there is only one, or if each has the
/// solutions of several students.
pub(super) fn student_files<'a>(arguments: &[&'a str], options: &Options) -> BTreeSet<&'a str> {
    let is_file =
        |given: &&str| Path::new(given).is_file() && !LISTS.contains(&extension(given).as_str());
    let files: BTreeSet<&str> = arguments.iter().copied().filter(is_file).collect();
    let is_list = |given: &str| {
        let bytes = read_path(Path::new(given));
        files.len() == 1
            || bytes
                .ok()
                .is_none_or(|bytes| lines::is_list(&decode(&bytes, options).0))
    };
    let texts = files.iter().filter(|given| !is_document(given));
    let has_lists = !options.per_student && texts.copied().all(is_list);
    let mut own = files.clone();
    own.retain(|given| !has_lists || is_document(given));
    // With `*/*`, the tables in students' folders are read as they would be in the whole folder.
    let folders = BTreeSet::from_iter(own.iter().map(|&given| Path::new(given).parent()));
    let is_beside =
        |given: &&str| Path::new(given).is_file() && folders.contains(&Path::new(given).parent());
    own.extend(
        arguments
            .iter()
            .copied()
            .filter(|given| folders.len() > 1 && is_beside(given)),
    );
    own
}

/// Reads the files that [`student_files`] chose.
pub(super) fn read_arguments(
    given: &BTreeSet<&str>,
    options: &Options,
) -> Result<Vec<Submission>, InputError> {
    let paths = Vec::from_iter(given.iter().map(|path| path.replace(MAIN_SEPARATOR, "/")));
    let entries = authors::of_arguments(&Vec::from_iter(paths.iter().map(String::as_str)));
    let entries = paths.iter().cloned().zip(entries).collect();
    read(None, entries, options, |index| {
        read_path(Path::new(&paths[index]))
    })
}

/// Returns a submission for each student. An entry has a label for messages, and `read` takes its index.
pub(super) fn read(
    label: Option<&str>,
    entries: Vec<(String, Entry)>,
    options: &Options,
    mut read: impl FnMut(usize) -> Result<Vec<u8>, String>,
) -> Result<Vec<Submission>, InputError> {
    let mut students = Students {
        options,
        students: BTreeMap::new(),
        listed: Vec::new(),
        has_one_file: entries.len() == 1,
        bytes_read: 0,
        bytes_kept: 0,
    };
    for (index, (label, entry)) in entries.iter().enumerate() {
        students.add(label, entry, || read(index))?;
    }
    students.finish(label)
}

pub(super) fn read_file(file: impl Read) -> Result<Vec<u8>, String> {
    read_bounded(file, FILE_BYTES_MAX)
}

pub(super) fn read_path(path: &Path) -> Result<Vec<u8>, String> {
    // Opening a pipe would block.
    if !path.is_file() {
        return Err("not a regular file".to_owned());
    }
    read_file(File::open(path).map_err(|error| error.to_string())?)
}

fn is_document(file: &str) -> bool {
    [&DOCUMENTS[..], &IMAGES, &["zip"]]
        .concat()
        .contains(&extension(file).as_str())
}

/// Strips a known file extension, so that a name such as `ada.lee` stays whole.
pub(super) fn stem(file: &str) -> &str {
    let known = [&LISTS[..], &DOCUMENTS, &TEXTS, &IMAGES].concat();
    let split = file
        .rsplit_once('.')
        .filter(|_| known.contains(&extension(file).as_str()));
    split.map_or(file, |(stem, _)| stem)
}

#[derive(Default)]
struct Student<'a> {
    entries: Vec<&'a Entry<'a>>,
    /// The text of each file that has a URL.
    answers: Vec<String>,
    /// Why one of the files could not be read.
    failure: Option<InputError>,
}

struct Students<'a> {
    options: &'a Options<'a>,
    students: BTreeMap<&'a Author, Student<'a>>,
    /// The rows of class lists that were among the files.
    listed: Vec<Submission>,
    has_one_file: bool,
    bytes_read: usize,
    bytes_kept: usize,
}

impl<'a> Students<'a> {
    fn add(
        &mut self,
        label: &str,
        entry: &'a Entry<'a>,
        read: impl FnOnce() -> Result<Vec<u8>, String>,
    ) -> Result<(), InputError> {
        let bytes = if entry.path.ends_with('/') {
            Ok(Vec::new())
        } else if IMAGES.contains(&extension(label).as_str()) {
            Err(CANNOT_READ.to_owned())
        } else {
            let bytes = read();
            self.bytes_read += bytes.as_ref().map_or(FILE_BYTES_MAX, Vec::len);
            bytes
        };
        if let Ok(bytes) = &bytes
            && let Some(rows) = self.class_list(label, entry, bytes)?
        {
            let cells = rows.iter().flat_map(|row| &row.cells);
            self.bytes_kept += cells.map(String::len).sum::<usize>();
            self.listed.extend(rows);
        } else {
            let answer = bytes.and_then(|bytes| self.find_answer(bytes));
            let student = self.students.entry(&entry.author).or_default();
            student.entries.push(entry);
            match answer {
                Ok(text) => student.answers.extend(text),
                Err(found) => {
                    let expected = "text, HTML, .docx or .odt; open it to look for the URL";
                    student.failure = Some(InputError::new(entry.path, found, expected));
                }
            }
        }
        if self.bytes_read > TOTAL_BYTES_MAX || self.bytes_kept > 4 * TEXT_BYTES_MAX {
            return Err(too_large(label, "too much text"));
        }
        super::check_count(label, self.students.len() + self.listed.len())
    }

    /// Returns the rows of a file that is a class list, and `None` for one student's file. Fails if it could be either.
    fn class_list(
        &self,
        label: &str,
        entry: &Entry,
        bytes: &[u8],
    ) -> Result<Option<Vec<Submission>>, InputError> {
        if self.options.per_student || entry.is_exported || is_document(label) {
            return Ok(None);
        }
        let name = if LISTS.contains(&extension(label).as_str()) || self.has_one_file {
            let rows = parse_rows(label, bytes, self.options)?;
            let answered = rows
                .iter()
                .filter(|row| rows.len() > 1 && row.answer.is_ok());
            let mut labels = answered
                .flat_map(|row| &row.cells)
                .filter_map(|cell| lines::label(cell));
            let name = labels.find(|label| columns::is_name(label));
            let is_loose = self.has_one_file || !entry.path.contains('/');
            if rows.iter().any(|row| row.source.titles_students) || (is_loose && name.is_some()) {
                return Ok(Some(rows));
            }
            name
        } else {
            lines::other_student(&decode(bytes, self.options).0, &entry.author.name)
        };
        let Some(name) = name else {
            return Ok(None);
        };
        let found = format!(
            "may be a class list or one student's file: it has a URL for {name:?}, and other lines"
        );
        Err(InputError::new(
            label,
            found,
            "a class list by itself, or --per-student if it is not one",
        ))
    }

    /// Returns the file's text if it has a URL. Fails if it has none that this reader can see.
    fn find_answer(&mut self, mut bytes: Vec<u8>) -> Result<Option<String>, String> {
        let mut is_opaque = bytes.starts_with(b"%PDF") || bytes.starts_with(archive::OLE_MAGIC);
        if bytes.starts_with(archive::ZIP_MAGIC) {
            let xml = archive::document_xml(&bytes, FILE_BYTES_MAX);
            self.bytes_read += xml.as_ref().map_or(FILE_BYTES_MAX, Vec::len);
            bytes = xml?;
            is_opaque = bytes.is_empty();
        }
        let text = without_markup(&decode(&bytes, self.options).0);
        if has_share_url(&text) {
            self.bytes_kept += text.len();
            return Ok(Some(text));
        }
        if is_opaque || text.contains(|c| matches!(c, '\0'..='\x08')) {
            return Err(CANNOT_READ.to_owned());
        }
        Ok(None)
    }

    fn finish(mut self, label: Option<&str>) -> Result<Vec<Submission>, InputError> {
        if !self.options.per_student {
            authors::check(
                self.students
                    .values()
                    .flat_map(|student| &student.entries)
                    .copied(),
            )?;
        }
        let is_index = |student: &Student| student.entries.iter().all(|entry| entry.path == INDEX);
        if self.students.len() > 1 && self.students.values().any(is_index) {
            out::note!("skipped {INDEX}, which is not a student's file");
            self.students.retain(|_, student| !is_index(student));
        }
        let source = Arc::new(Source {
            label: label.map(str::to_owned),
            titles: ["name", "id", "files"].map(str::to_owned).to_vec(),
            ..Source::default()
        });
        let submission = |(Author { name, id, .. }, student): (&Author, Student)| {
            let files = Vec::from_iter(student.entries.iter().map(|entry| entry.path)).join(", ");
            Submission {
                source: Arc::clone(&source),
                line: None,
                name: display_name([name.as_str()]),
                student: format!("{name} {id}").trim().to_lowercase(),
                owner: String::new(),
                answer: if student.answers.is_empty() {
                    Err(student
                        .failure
                        .unwrap_or_else(|| missing_url(&format!("in {files}"))))
                } else {
                    Ok(student.answers.join(BOUNDARY))
                },
                cells: vec![name.clone(), id.clone(), files],
            }
        };
        self.listed
            .extend(self.students.into_iter().map(submission));
        Ok(self.listed)
    }
}
