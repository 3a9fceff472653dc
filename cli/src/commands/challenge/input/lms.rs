//! Parses the file names in downloads from Moodle, Canvas, Blackboard and Brightspace.

use std::collections::{BTreeMap, BTreeSet};

/// Whose submission a file or folder belongs to.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Author {
    pub(super) name: String,
    pub(super) id: String,
    /// Tells one student's submissions apart, if the download keeps several. It sorts by time.
    attempt: String,
}

impl Author {
    pub(super) fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }

    fn with_id(name: &str, id: &str) -> Self {
        Self {
            id: id.to_owned(),
            ..Self::named(name)
        }
    }

    /// Parses a name from Moodle, Blackboard or Brightspace, each of which has a mark of its own. A folder's name ends
    /// in `/`.
    pub(super) fn parse(name: &str) -> Option<Self> {
        [moodle, blackboard, brightspace]
            .iter()
            .find_map(|parse| parse(name))
    }
}

/// Returns the author and the own name of each file that comes from Canvas. Its names have no mark, and
/// `hw_101_123456_ada.txt` has their form, so they count only if they tell students apart.
pub(super) fn canvas_authors<'a>(
    files: impl Iterator<Item = &'a str>,
) -> BTreeMap<&'a str, (Author, &'a str)> {
    let found: BTreeMap<_, _> = files
        .filter_map(|file| Some((file, canvas(file)?)))
        .collect();
    let authors: BTreeSet<&Author> = found.values().map(|(author, _)| author).collect();
    let count = |part: fn(&Author) -> &str| {
        authors
            .iter()
            .map(|it| part(it))
            .collect::<BTreeSet<_>>()
            .len()
    };
    if found.len() > 1 && (count(|it| &it.name) == 1 || count(|it| &it.id) < authors.len()) {
        return BTreeMap::new();
    }
    found
}

/// `Ada Lovelace_123_assignsubmission_file_`
fn moodle(file: &str) -> Option<Author> {
    let (student, _) = file.split_once("_assignsubmission_")?;
    let (name, id) = student.rsplit_once('_')?;
    is_number(id).then(|| Author::with_id(name, id))
}

/// `Homework_alovelace_attempt_2026-12-01-09-15-02_answer.txt`. The receipt has the same name
/// without `_answer`, and holds any text that the student typed.
fn blackboard(file: &str) -> Option<Author> {
    let (start, rest) = file.split_once("_attempt_")?;
    let time = rest.get(.."2026-12-01-09-15-02".len())?;
    // Either part may have underscores. Keeping too much never merges two students.
    let (assignment, username) = start.split_once('_')?;
    time.split('-').all(is_number).then(|| Author {
        attempt: format!("{time} {assignment}"),
        ..Author::named(username)
    })
}

/// `123-456 - Ada Lovelace - Dec 1, 2026 915 AM`, as a folder or before a file's own name.
fn brightspace(file: &str) -> Option<Author> {
    let (start, _) = file.rsplit_once('/').or_else(|| file.rsplit_once(" - "))?;
    let mut parts = start.split(" - ");
    let (id, assignment) = parts.next()?.split_once('-')?;
    let (name, time) = (parts.next()?, parts.next()?);
    // The date's order depends on the locale, but it has a day and a year, and the time follows.
    let numbers = Vec::from_iter(
        time.split(|c: char| !c.is_ascii_digit())
            .filter(|it| !it.is_empty()),
    );
    let (clock, date) = numbers.split_last()?;
    let is_time = clock.len() > 2 && date.len() > 1 && date.iter().any(|it| is_year(it));
    // Ids have no leading zeros, unlike the month of `2027-01`.
    let is_id = |part: &str| is_number(part) && !part.starts_with('0');
    (is_id(id) && is_id(assignment) && is_time).then(|| Author::with_id(name, id))
}

/// `lovelaceada_LATE_123_456_answer.txt` or `lovelaceada_123_link.html`
fn canvas(file: &str) -> Option<(Author, &str)> {
    let is_id = |part: &str| part.len() >= 3 && is_number(part);
    let (name, rest) = file.split_once('_')?;
    let on_time = rest.strip_prefix("LATE_").or(rest.strip_prefix("late_"));
    let (id, rest) = on_time.unwrap_or(rest).split_once('_')?;
    let own_name = match rest.split_once('_') {
        Some((attachment, own_name)) if is_id(attachment) => own_name,
        None if ["link.html", "text.html"].contains(&rest) => rest,
        _ => return None,
    };
    // `cs244` and `hw_2027` are a course or an assignment.
    let is_student = is_id(id) && !is_year(id) && !name.contains(|c: char| c.is_ascii_digit());
    is_student.then(|| (Author::with_id(name, id), own_name))
}

fn is_year(number: &str) -> bool {
    number.len() == 4 && number.starts_with("20")
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
