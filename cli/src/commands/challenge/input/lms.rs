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

    /// Parses a name from Moodle, Blackboard or Brightspace, each of which has a mark of its own.
    pub(super) fn parse(name: &str) -> Option<Self> {
        [moodle, blackboard, brightspace]
            .iter()
            .find_map(|parse| parse(name))
    }
}

/// Returns the authors of the files that come from Canvas. Its names have no mark, and `hw_2027_123456_ada.txt` has
/// their form, so they count only if they tell students apart.
pub(super) fn canvas_authors<'a>(
    files: impl Iterator<Item = &'a str>,
) -> BTreeMap<&'a str, Author> {
    let authors: BTreeMap<_, _> = files
        .filter_map(|file| Some((file, canvas(file)?)))
        .collect();
    let count =
        |part: fn(&Author) -> &str| authors.values().map(part).collect::<BTreeSet<_>>().len();
    let has_own_ids = count(|it| &it.id) == authors.values().collect::<BTreeSet<_>>().len();
    if authors.len() > 1 && (count(|it| &it.name) == 1 || !has_own_ids) {
        return BTreeMap::new();
    }
    authors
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
    let mut parts = file.split(" - ");
    let (id, assignment) = parts.next()?.split_once('-')?;
    let (name, time) = (parts.next()?, parts.next()?);
    // Their order depends on the locale, but there is always a day, a year and a time.
    let numbers = time
        .split(|c: char| !c.is_ascii_digit())
        .filter(|it| !it.is_empty());
    let is_time = time.contains(' ') && numbers.count() >= 3;
    // Ids have no leading zeros, unlike the month of `2027-01`.
    let is_id = |part: &str| is_number(part) && !part.starts_with('0');
    (is_id(id) && is_id(assignment) && is_time).then(|| Author::with_id(name, id))
}

/// `lovelaceada_LATE_123_456_answer.txt` or `lovelaceada_123_link.html`
fn canvas(file: &str) -> Option<Author> {
    let is_id = |part: &str| part.len() >= 3 && is_number(part);
    let parts = file
        .split('_')
        .filter(|part| !part.eq_ignore_ascii_case("late"));
    let (name, id) = match parts.collect::<Vec<_>>()[..] {
        [name, id, "link.html" | "text.html"] => (name, id),
        [name, id, attachment, _, ..] if is_id(attachment) => (name, id),
        _ => return None,
    };
    // A name with a digit is a course or an assignment, such as `cs244`.
    (is_id(id) && !name.contains(|c: char| c.is_ascii_digit())).then(|| Author::with_id(name, id))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
