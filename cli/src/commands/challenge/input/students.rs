//! Reads submissions stored as one file or folder per student, as learning management systems export them.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use engine::error::InputError;
use engine::scenario::TEXT_BYTES_MAX;

use super::answer::{BOUNDARY, find_run, has_attempt, has_share_url, without_markup};
use super::lms::{self, Author};
use super::{
    Options, Source, Submission, archive, decode, display_name, extension, lines, missing_url,
    parse_rows, read_bounded, skip, too_large, unreadable,
};
use crate::files::{self, FOLDER_ENTRIES_MAX};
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

/// Returns the arguments that are a single student's file rather than a class list. Text files can
/// be either: they count as students' files if most of them contain at most one solution URL.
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
                text.lines().filter(|line| has_attempt(line)).count()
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

/// Reads the files that [`student_files`] chose.
pub(super) fn read_arguments(
    given: &BTreeSet<&str>,
    options: &Options,
) -> Result<Vec<Submission>, InputError> {
    fn last(path: &Path) -> &str {
        path.file_name().and_then(OsStr::to_str).unwrap_or_default()
    }
    fn parent(path: &str) -> &Path {
        Path::new(path).parent().unwrap_or(Path::new(""))
    }
    let is_repeated = |part: fn(&str) -> &str| {
        let places: BTreeSet<_> = given
            .iter()
            .map(|path| (part(path), parent(path)))
            .collect();
        places
            .iter()
            .map(|(name, _)| name)
            .collect::<BTreeSet<_>>()
            .len()
            < places.len()
    };
    // If file names repeat, as in `*/answer.txt`, the folders identify the students. In `*/hw1/answer.txt`, only
    // their whole paths do.
    let is_per_folder = is_repeated(|path| stem(last(Path::new(path))));
    let is_per_path = is_repeated(|path| last(parent(path)));
    let entry = |path: &&str| {
        let (folder, file) = (last(parent(path)), last(Path::new(path)));
        let is_exported = Author::parse(folder).is_some();
        if folder.is_empty() || !(is_per_folder || is_exported) {
            Entry::new(file)
        } else if is_per_path && !is_exported {
            Entry {
                path: (*path).to_owned(),
                folder: Some(parent(path).display().to_string()),
            }
        } else {
            Entry::new(&format!("{folder}/{file}"))
        }
    };
    let entries: Vec<Entry> = given.iter().map(entry).collect();
    let mut students = Students::new(options, &entries, false);
    for (path, entry) in given.iter().zip(&entries) {
        students.add(path, entry, || open(Path::new(path)).and_then(read_file))?;
    }
    students.finish(None)
}

pub(super) fn read_folder(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    let excluded: Vec<_> = options
        .excluded
        .iter()
        .filter_map(files::identity)
        .collect();
    let mut entries = files::list_folder(given).map_err(|error| unreadable(given, error))?;
    entries.retain(|(_, path)| files::identity(path).is_none_or(|file| !excluded.contains(&file)));
    read_entries(given, entries, options, |path| {
        open(path).and_then(read_file)
    })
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
    while let Some(root) = common_folder(found.iter().map(|(path, _)| path.as_str())) {
        found.retain(|(path, _)| *path != root);
        for (path, _) in &mut found {
            path.drain(..root.len());
        }
    }
    if found.is_empty() {
        return Err(unreadable(given, "no files"));
    }
    let entries: Vec<Entry> = found.iter().map(|(path, _)| Entry::new(path)).collect();
    let has_one_file = is_one_file(found.iter().map(|(path, _)| path.as_str()));
    let mut students = Students::new(options, &entries, has_one_file);
    for (entry, (path, key)) in entries.iter().zip(&found) {
        students.add(&format!("{given}/{path}"), entry, || read(key))?;
    }
    students.finish(Some(given))
}

fn read_file(file: impl Read) -> Result<Vec<u8>, String> {
    read_bounded(file, FILE_BYTES_MAX)
}

fn open(path: &Path) -> Result<File, String> {
    // Opening a pipe would block.
    if !path.is_file() {
        return Err("not a regular file".to_owned());
    }
    File::open(path).map_err(|error| error.to_string())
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

/// Returns the top-level folder that wraps all submissions, with its `/`.
fn common_folder<'a>(mut paths: impl Iterator<Item = &'a str> + Clone) -> Option<String> {
    let (folder, _) = paths.clone().next()?.split_once('/')?;
    let root = format!("{folder}/");
    // A folder with one file and no other student's folder in it is that student's.
    let subfolders = paths
        .clone()
        .filter_map(|path| path.strip_prefix(&root)?.split_once('/'));
    let has_several =
        !is_one_file(paths.clone()) || subfolders.map(|it| it.0).collect::<BTreeSet<_>>().len() > 1;
    let is_wrapper =
        Author::parse(folder).is_none() && has_several && paths.all(|path| path.starts_with(&root));
    is_wrapper.then_some(root)
}

fn is_one_file<'a>(paths: impl Iterator<Item = &'a str>) -> bool {
    paths.filter(|path| !path.ends_with('/')).count() < 2
}

/// Strips a known file extension, so that a name such as `ada.lee` stays whole.
fn stem(file: &str) -> &str {
    let known = [&LISTS[..], &DOCUMENTS, &TEXTS, &IMAGES].concat();
    let split = file
        .rsplit_once('.')
        .filter(|_| known.contains(&extension(file).as_str()));
    split.map_or(file, |(stem, _)| stem)
}

/// Whether a file's rows are a class list, and not a few lines around one student's URL.
fn is_class_list(rows: &[Submission], is_table: bool) -> bool {
    let students: BTreeSet<&str> = rows.iter().map(|row| row.student.as_str()).collect();
    let mut answered = rows.iter().filter(|row| row.answer.is_ok()).peekable();
    let has_urls = answered.peek().is_some();
    let is_named = answered.all(|row| !row.name.is_empty());
    let has_header = rows.iter().any(|row| row.source.has_header);
    has_urls && (is_table || is_named) && (students.len() > 1 || (has_header && is_named))
}

/// Whether solution URLs stand beside different names, as in a class list.
fn has_named_attempts(text: &str) -> bool {
    let attempts = text.lines().filter(|line| has_attempt(line));
    let names: BTreeSet<String> = attempts.map(|line| lines::split(line).0).collect();
    names.len() > 1
}

/// A file, or a folder if its path ends in `/`.
struct Entry {
    path: String,
    /// The folder that names the student, if the file does not.
    folder: Option<String>,
}

impl Entry {
    fn new(path: &str) -> Self {
        Self {
            path: path.to_owned(),
            folder: path.split_once('/').map(|(folder, _)| folder.to_owned()),
        }
    }
}

#[derive(Default)]
struct Student {
    files: Vec<String>,
    /// The path and the text of each file that has a URL.
    answers: Vec<(String, String)>,
    /// Why one of the files could not be read.
    failure: Option<InputError>,
    /// Moodle, Blackboard or Brightspace says that the files are one student's.
    is_certain: bool,
}

impl Student {
    /// Returns two files that may be the solutions of two students. One solution in two formats is not.
    fn rival_files(&self) -> Option<[&str; 2]> {
        let attempts = self.answers.iter().filter(|(_, text)| has_attempt(text));
        let attempts: Vec<_> = attempts.collect();
        let ((first, first_text), others) = attempts.split_first().filter(|_| !self.is_certain)?;
        let actions = |text| find_run(text).map(|run| run.acts).ok();
        let mut formats = BTreeSet::from([extension(first)]);
        let (rival, _) = others.iter().find(|(path, text)| {
            !formats.insert(extension(path)) || actions(text) != actions(first_text)
        })?;
        Some([first, rival])
    }
}

/// Groups submitted files by student.
struct Students<'a> {
    options: &'a Options<'a>,
    canvas_authors: BTreeMap<&'a str, Author>,
    students: BTreeMap<Author, Student>,
    /// The rows of class lists that were among the files.
    listed: Vec<Submission>,
    /// The folders of those lists, which are not students unless they have other files.
    list_folders: BTreeSet<Author>,
    has_one_file: bool,
    bytes_read: usize,
    bytes_kept: usize,
}

impl<'a> Students<'a> {
    fn new(options: &'a Options<'a>, entries: &'a [Entry], has_one_file: bool) -> Self {
        let loose = entries.iter().filter(|entry| entry.folder.is_none());
        Self {
            options,
            canvas_authors: lms::canvas_authors(loose.map(|entry| entry.path.as_str())),
            students: BTreeMap::new(),
            listed: Vec::new(),
            list_folders: BTreeSet::new(),
            has_one_file,
            bytes_read: 0,
            bytes_kept: 0,
        }
    }

    /// `label` names the entry in messages.
    fn add(
        &mut self,
        label: &str,
        entry: &Entry,
        read: impl FnOnce() -> Result<Vec<u8>, String>,
    ) -> Result<(), InputError> {
        let (path, folder) = (entry.path.as_str(), entry.folder.as_deref());
        let marked = Author::parse(folder.unwrap_or(path));
        let is_certain = marked.is_some();
        let exported = marked.or_else(|| self.canvas_authors.get(path).cloned());
        let may_be_list = exported.is_none();
        let author = exported.unwrap_or_else(|| Author::named(folder.unwrap_or(stem(path))));
        if path.ends_with('/') {
            self.students.entry(author).or_default();
            return super::check_count(label, self.students.len());
        }
        let bytes = if IMAGES.contains(&extension(path).as_str()) {
            Err(CANNOT_READ.to_owned())
        } else {
            let bytes = read();
            self.bytes_read += bytes.as_ref().map_or(FILE_BYTES_MAX, Vec::len);
            bytes
        };
        let list = match &bytes {
            Ok(bytes) if may_be_list => self.class_list(label, bytes)?,
            _ => None,
        };
        if let Some(rows) = list {
            let cells = rows.iter().flat_map(|row| &row.cells);
            self.bytes_kept += cells.map(String::len).sum::<usize>();
            self.listed.extend(rows);
            self.list_folders.extend(folder.map(|_| author));
        } else {
            let answer = bytes.and_then(|bytes| self.find_answer(bytes));
            let student = self.students.entry(author).or_default();
            student.is_certain = is_certain;
            student.files.push(path.to_owned());
            match answer {
                Ok(text) => student
                    .answers
                    .extend(text.map(|text| (path.to_owned(), text))),
                Err(found) => {
                    let expected = "text, HTML, .docx or .odt; open it to look for the URL";
                    student.failure = Some(InputError::new(path, found, expected));
                }
            }
        }
        if self.bytes_read > TOTAL_BYTES_MAX || self.bytes_kept > 4 * TEXT_BYTES_MAX {
            return Err(too_large(label, "too much text"));
        }
        super::check_count(label, self.students.len() + self.listed.len())
    }

    /// Returns the rows of a file that is a class list, and `None` for one student's file. Fails if it could be either.
    fn class_list(&self, label: &str, bytes: &[u8]) -> Result<Option<Vec<Submission>>, InputError> {
        let extension = extension(label);
        if extension == "zip" || DOCUMENTS.contains(&extension.as_str()) {
            return Ok(None);
        }
        let is_table = LISTS.contains(&extension.as_str());
        if is_table || self.has_one_file {
            let rows = parse_rows(label, bytes, self.options)?;
            return Ok(is_class_list(&rows, is_table).then_some(rows));
        }
        if has_named_attempts(&decode(bytes, self.options).0) {
            let found = "solution URLs on several lines, in a file that is graded as one student's";
            let expected = "one solution in a student's file; grade a class list by itself";
            return Err(InputError::new(label, found, expected));
        }
        Ok(None)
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

    /// Fails if files that only their names or their folder put together have solutions of their own.
    fn check_groups(&self) -> Result<(), InputError> {
        const EXAMPLES_MAX: usize = 5;
        let rivals = self.students.values().filter_map(Student::rival_files);
        let rivals: Vec<String> = rivals
            .take(EXAMPLES_MAX)
            .map(|files| files.join(" and "))
            .collect();
        if !rivals.is_empty() {
            let found = format!(
                "files that would be graded as one student each have a solution: {}",
                rivals.join("; ")
            );
            let expected = "a name or top-level folder for each student, with one solution in it";
            return Err(InputError::new("solutions", found, expected));
        }
        for (author, student) in &self.students {
            if student.files.len() > 1 && !student.is_certain {
                out::note!(
                    "{}: one verdict for {}",
                    author.name,
                    student.files.join(", ")
                );
            }
        }
        Ok(())
    }

    fn finish(mut self, label: Option<&str>) -> Result<Vec<Submission>, InputError> {
        self.students.retain(|author, student| {
            !student.files.is_empty() || !self.list_folders.contains(author)
        });
        self.check_groups()?;
        let is_index = |student: &Student| student.files == [INDEX];
        if self.students.len() > 1 && self.students.values().any(is_index) {
            out::note!("skipped {INDEX}, which is not a student's file");
            self.students.retain(|_, student| !is_index(student));
        }
        let source = Arc::new(Source {
            label: label.map(str::to_owned),
            titles: ["name", "id", "files"].map(str::to_owned).to_vec(),
            ..Source::default()
        });
        let submission = |(Author { name, id, .. }, student): (Author, Student)| {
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
                owner: String::new(),
                answer: if student.answers.is_empty() {
                    Err(student.failure.unwrap_or_else(|| missing_url(&place)))
                } else {
                    let texts = student.answers.into_iter().map(|(_, text)| text);
                    Ok(texts.collect::<Vec<_>>().join(BOUNDARY))
                },
                cells: vec![name, id, files],
            }
        };
        self.listed
            .extend(self.students.into_iter().map(submission));
        Ok(self.listed)
    }
}
