//! Reads challenge submissions from URLs, lists, spreadsheets and folders.

mod answer;
mod archive;
mod authors;
mod columns;
mod delimited;
mod folder;
mod lines;
mod lms;
mod students;
mod table;
mod workbook;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use encoding_rs::{Encoding, WINDOWS_1252};
use engine::error::InputError;
use engine::scenario::{Run, TEXT_BYTES_MAX};

use crate::encoding;
use crate::files;
use crate::output::out;

const SUBMISSIONS_MAX: usize = 10_000;
const NAME_CHARS_MAX: usize = 200;
const MISSING: &str = "missing";

pub(super) struct Submission {
    pub(super) source: Arc<Source>,
    /// The first line of the record, or its row in a workbook, starting at 1.
    pub(super) line: Option<usize>,
    pub(super) name: String,
    /// Identifies the student across submissions. Empty if the student is unknown.
    pub(super) student: String,
    /// The normalised name beside an email address that identifies the student.
    owner: String,
    /// The input row's original cells, which are copied to the gradebook.
    pub(super) cells: Vec<String>,
    /// The text to search for a URL, or why there is none.
    answer: Result<String, InputError>,
}

/// The list, sheet or folder that a submission came from.
#[derive(Default)]
pub(super) struct Source {
    pub(super) label: Option<String>,
    /// The column titles. A record may have more cells than there are titles.
    pub(super) titles: Vec<String>,
    /// The header has a column for students.
    titles_students: bool,
    /// Of a CSV or TSV file. Excel writes semicolons in locales with a decimal comma.
    pub(super) separator: Option<u8>,
}

impl Submission {
    pub(super) fn run(&self) -> Result<Run, InputError> {
        answer::find_run(self.answer.as_ref().map_err(Clone::clone)?)
    }

    /// The answer without its markup.
    pub(super) fn text(&self) -> Result<String, InputError> {
        self.answer.clone().map(|it| answer::without_markup(&it))
    }
}

pub(super) struct Options<'a> {
    /// The title, number or letter of the column to grade.
    pub(super) column: Option<&'a str>,
    /// The columns that identify a student. If there are none, they are detected.
    pub(super) student: &'a [String],
    /// Each file, subfolder or Canvas name is one student's, even if it looks like a list or a section.
    pub(super) per_student: bool,
    /// The encoding to assume for text files that are not Unicode.
    pub(super) encoding: Option<&'static Encoding>,
    /// Paths to skip when reading a folder of submissions.
    pub(super) excluded: Vec<&'a str>,
    /// The solutions are those of a code review, and have no run.
    pub(super) is_review: bool,
}

/// Reads every argument: a URL, a file, a folder, or `-` for standard input.
pub(super) fn read(arguments: &[&str], options: &Options) -> Result<Vec<Submission>, InputError> {
    answer::IS_REVIEW.get_or_init(|| options.is_review);
    let student_files = students::student_files(arguments, options);
    let mut submissions = Vec::new();
    for &given in arguments
        .iter()
        .filter(|given| !student_files.contains(*given))
    {
        if Path::new(given).is_dir() {
            submissions.extend(folder::read_folder(given, options)?);
        } else {
            submissions.extend(read_list(given, options)?);
        }
        check_count(given, submissions.len())?;
    }
    submissions.extend(students::read_arguments(&student_files, options)?);
    separate_shared_emails(&mut submissions);
    Ok(submissions)
}

/// Keeps apart the students who gave one email address but different names.
fn separate_shared_emails(submissions: &mut [Submission]) {
    let mut owners: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for row in submissions.iter().filter(|row| !row.owner.is_empty()) {
        let names = owners.entry(row.student.clone()).or_default();
        names.insert(row.owner.clone());
    }
    owners.retain(|_, names| names.len() > 1);
    for (email, names) in &owners {
        let count = names.len();
        out::note!(
            "{email} has {count} different names, which count as {count} students (change with --student)"
        );
    }
    for row in submissions {
        if owners.contains_key(&row.student) {
            row.student = format!("{} {}", row.student, row.owner);
        }
    }
}

fn read_list(given: &str, options: &Options) -> Result<Vec<Submission>, InputError> {
    crate::links::refuse_if_cut(given)?;
    let source: Box<dyn Read> = match files::size(given) {
        _ if given == "-" => Box::new(std::io::stdin()),
        Ok(Some(_)) if extension(given) == "zip" => return folder::read_zip(given, options),
        Ok(Some(_)) => Box::new(File::open(given).map_err(|error| unreadable(given, error))?),
        _ if given.ends_with("v=1") => {
            let expected = "the URL in quotes, because the shell ends a command at &";
            return Err(InputError::new("URL", "ends after v=1", expected));
        }
        _ if lines::is_url(given) => return Ok(vec![lines::read_argument(given)]),
        Ok(None) => return Err(unreadable(given, "no such file")),
        Err(found) => return Err(InputError::new("solutions", found, EXPECTED)),
    };
    let bytes = read_bounded(source, TEXT_BYTES_MAX).map_err(|found| unreadable(given, found))?;
    parse_list(given, &bytes, options)
}

fn parse_rows(given: &str, bytes: &[u8], options: &Options) -> Result<Vec<Submission>, InputError> {
    Ok(if workbook::is_workbook(bytes) {
        let mut submissions = Vec::new();
        for sheet in workbook::read(given, bytes)? {
            submissions.extend(sheet.submissions(options)?);
        }
        submissions
    } else {
        let (text, is_guess) = decode(bytes, options);
        if is_guess {
            out::note!("{given} is not UTF-8; reading it as Windows-1252 (change with --encoding)");
        }
        let flag = options.column.map(|_| "--column");
        let flag = flag.or(options.student.first().map(|_| "--student"));
        match (delimited::read(given, &text)?, flag) {
            (Some(table), _) => table.submissions(options)?,
            (None, Some(flag)) if answer::has_share_url(&text) => {
                let found = format!("{given} has no columns");
                return Err(InputError::new(
                    flag,
                    found,
                    "a CSV or TSV file, or a workbook",
                ));
            }
            (None, _) => lines::read(given, &text)?,
        }
    })
}

fn parse_list(given: &str, bytes: &[u8], options: &Options) -> Result<Vec<Submission>, InputError> {
    let submissions = parse_rows(given, bytes, options)?;
    let has_url = |row: &Submission| row.answer.as_deref().is_ok_and(lines::is_url);
    if !submissions.iter().any(has_url) {
        let errors = submissions
            .iter()
            .filter_map(|row| row.answer.as_ref().err());
        let unread = errors.map(|it| it.found.as_str()).find(|&it| it != MISSING);
        let detail = unread.map(|it| format!(": {it}")).unwrap_or_default();
        return Err(unreadable(given, format!("no URLs{detail}")));
    }
    Ok(submissions)
}

/// Returns the text with `\n` line ends, and whether its encoding is a guess.
fn decode(bytes: &[u8], options: &Options) -> (String, bool) {
    let (text, is_legacy) = encoding::decode(bytes, options.encoding.unwrap_or(WINDOWS_1252));
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    (
        text.replace('\r', "\n"),
        is_legacy && options.encoding.is_none(),
    )
}

fn read_bounded(source: impl Read, bytes_max: usize) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let read = source.take(bytes_max as u64 + 1).read_to_end(&mut bytes);
    read.map_err(|error| error.to_string())?;
    if bytes.len() > bytes_max {
        return Err(format!("larger than {} MiB", bytes_max >> 20));
    }
    Ok(bytes)
}

const EXPECTED: &str = "a URL, a list or spreadsheet of names and URLs, or a folder of submissions";

fn unreadable(given: &str, found: impl std::fmt::Display) -> InputError {
    InputError::new("solutions", format!("{given}: {found}"), EXPECTED)
}

fn too_large(given: &str, found: impl std::fmt::Display) -> InputError {
    let expected = "a smaller list (grade it in parts)";
    InputError::new("solutions", format!("{given}: {found}"), expected)
}

fn too_many_submissions(given: &str) -> InputError {
    too_large(given, format!("more than {SUBMISSIONS_MAX} submissions"))
}

fn check_count(given: &str, count: usize) -> Result<(), InputError> {
    if count > SUBMISSIONS_MAX {
        return Err(too_many_submissions(given));
    }
    Ok(())
}

/// Reports input that gets no verdict. `what` says what it was taken for.
fn skip(place: impl std::fmt::Display, text: &str, what: &str) {
    out::note!("{place}: skipped {what}: {}", display_name([text]));
}

fn missing_url(place: &str) -> InputError {
    InputError::new("URL", MISSING, format!("a solution URL {place}"))
}

/// The lowercase extension of a file name, or an empty string.
pub(super) fn extension(name: &str) -> String {
    let extension = Path::new(name).extension().unwrap_or_default();
    extension.to_string_lossy().to_lowercase()
}

/// Joins the parts of a student's name into one line, dropping control characters.
fn display_name<'a>(parts: impl IntoIterator<Item = &'a str>) -> String {
    let words = parts
        .into_iter()
        .flat_map(|part| part.split(|c: char| c.is_ascii_whitespace() || c.is_control()))
        .filter(|word| !word.is_empty());
    let name = words.take(NAME_CHARS_MAX).collect::<Vec<_>>().join(" ");
    name.trim().chars().take(NAME_CHARS_MAX).collect()
}
