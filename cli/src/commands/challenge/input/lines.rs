//! Reads free-form lists: a name and a URL on each line, in any order and with any separator.

use std::collections::BTreeSet;
use std::sync::Arc;

use engine::error::InputError;

use super::answer::{has_attempt, without_markup};
use super::{Source, Submission, columns, display_name, missing_url, skip};

pub(super) fn is_url(text: &str) -> bool {
    text.contains('=') || text.contains("://") || text.to_ascii_lowercase().contains("%3d")
}

pub(super) fn read(given: &str, text: &str) -> Result<Vec<Submission>, InputError> {
    let source = source(Some(given));
    let mut rows = Vec::new();
    for (number, line) in (1..)
        .zip(text.lines())
        .filter(|(_, line)| line.contains(char::is_alphanumeric))
    {
        let row = submission(&source, Some(number), line);
        let skipped = match row.answer {
            _ if columns::is_comment(line) => Some("a comment"),
            Err(_) if columns::is_summary_row(&row.cells) => Some("a summary"),
            Err(_) if rows.is_empty() && columns::is_header_line(line) => Some("the header"),
            _ => None,
        };
        match skipped {
            Some(what) => skip(format_args!("{given}:{number}"), line, what),
            None => rows.push(row),
        }
        super::check_count(given, rows.len())?;
    }
    Ok(rows)
}

pub(super) fn read_argument(text: &str) -> Submission {
    submission(&source(None), None, text)
}

/// Whether several lines have a solution, alone or beside a name.
pub(super) fn is_list(text: &str) -> bool {
    let is_entry =
        |line: &&str| has_attempt(line) && label(line).is_none_or(|it| columns::is_name(&it));
    text.lines().filter(is_entry).collect::<BTreeSet<_>>().len() > 1
}

/// Returns a name beside a solution that is not the `author`'s, if the text has enough lines to be a list.
pub(super) fn other_student(text: &str, author: &str) -> Option<String> {
    text.lines().filter(|line| !line.trim().is_empty()).nth(1)?;
    let own = words(author);
    let mut labels = text
        .lines()
        .filter(|line| has_attempt(line))
        .filter_map(label);
    labels.find(|label| {
        columns::is_name(label) && !words(label).iter().any(|word| own.contains(word))
    })
}

/// Returns the first field of a line, apart from its URLs.
pub(super) fn label(line: &str) -> Option<String> {
    let text = without_markup(line);
    let name = text
        .split([',', ';', '\t', '|'])
        .map(|field| split(field).0)
        .find(|name| !name.is_empty())?;
    name.split(':').next().map(str::to_owned)
}

/// Returns the words and numbers in a name, in lower case.
pub(super) fn words(name: &str) -> Vec<String> {
    let words = name.split(|c: char| !c.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Returns the name and the URLs on a line.
pub(super) fn split(line: &str) -> (String, String) {
    let text = without_markup(line).replace("](", " ");
    let (urls, rest): (Vec<&str>, Vec<&str>) = text
        .split(|c: char| c.is_whitespace() || c.is_control() || ",;|\"[".contains(c))
        .filter(|word| word.contains(char::is_alphanumeric))
        .partition(|word| is_url(word));
    let name = display_name(rest).trim_end_matches(':').to_owned();
    (name, urls.join(" and "))
}

fn source(label: Option<&str>) -> Arc<Source> {
    Arc::new(Source {
        label: label.map(str::to_owned),
        titles: vec!["name".to_owned(), "url".to_owned()],
        ..Source::default()
    })
}

fn submission(source: &Arc<Source>, line: Option<usize>, text: &str) -> Submission {
    let (name, url) = split(text);
    Submission {
        source: Arc::clone(source),
        line,
        student: name.to_lowercase(),
        owner: String::new(),
        cells: vec![name.clone(), url.clone()],
        name,
        answer: if url.is_empty() {
            Err(missing_url("on this line"))
        } else {
            Ok(url)
        },
    }
}
