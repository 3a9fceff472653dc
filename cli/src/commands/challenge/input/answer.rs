//! Extracts the share URL from a student's answer: prose, HTML or a word processor's XML.

use std::sync::OnceLock;

use engine::error::InputError;
use engine::scenario::{Run, find_link, has_different_runs};

/// Separator for joined texts, so that the second is not parsed as the rest of a wrapped URL.
pub(super) const BOUNDARY: &str = " \" ";
const ESCAPE_LAYERS_MAX: usize = 4;
const BLOCK_TAGS: [&str; 14] = [
    "p", "div", "li", "td", "th", "tr", "h1", "h2", "h3", "pre", "title", "a", "w:p", "text:p",
];

const REVIEW_MARKS: [&str; 3] = ["&review=", ";review=", "%26review%3d"];

/// Whether the command grades a code review. A list may have a column for each kind of URL, and only one is wanted.
pub(super) static IS_REVIEW: OnceLock<bool> = OnceLock::new();

fn is_review() -> bool {
    IS_REVIEW.get() == Some(&true)
}

/// Whether the text seems to contain a share URL, valid or not.
pub(super) fn has_share_url(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let marks = [
        "#v=",
        "v=1&",
        "v=3d1",
        "v%3d1",
        "v%253d1",
        "#challenge=",
        "&act=",
    ];
    let marks = if is_review() {
        &REVIEW_MARKS[..]
    } else {
        &marks
    };
    marks.iter().any(|mark| text.contains(mark))
}

/// Whether the text seems to contain a share URL with actions or a review's answer, unlike the challenge's own URL.
pub(super) fn has_attempt(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let marks = if is_review() {
        ["guess=", "guess%"]
    } else {
        ["act=", "act%"]
    };
    has_share_url(&text) && marks.iter().any(|mark| text.contains(mark))
}

pub(super) fn find_run(answer: &str) -> Result<Run, InputError> {
    let text = without_story(&without_markup(answer));
    let error = match find_link(&text) {
        Ok(found) => return Ok(found.run),
        Err(error) => error,
    };
    // Allow several URLs if all those with actions are the same run, apart from `at=` and `hash=`.
    let mut attempts = text.split_whitespace().filter(|word| has_attempt(word));
    let attempt = |word| find_link(word).map(|found| found.run).ok();
    let first = attempts.next().and_then(attempt);
    let is_only = |first: &Run| {
        attempts.all(|word| {
            attempt(word).is_some_and(|other| {
                let (at, expected_hash) = (first.at, first.expected_hash);
                *first
                    == Run {
                        at,
                        expected_hash,
                        ..other
                    }
            })
        })
    };
    let is_clash = has_different_runs(&text);
    first.filter(|_| is_clash).filter(is_only).ok_or(error)
}

/// Strips the `text=` parameter from URLs: it is untrusted and can exceed the URL size limit.
fn without_story(text: &str) -> String {
    let mut parts = text.split("&text=");
    let mut rest = parts.next().unwrap_or_default().to_owned();
    rest.extend(parts.map(|part| {
        part.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "-_".contains(c))
    }));
    rest
}

/// Removes tags and decodes entities. URLs in attributes, such as a link's target, are appended.
pub(super) fn without_markup(markup: &str) -> String {
    let mut pieces = markup.split('<');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    let mut targets = String::new();
    for piece in pieces {
        let tag = piece.split_once('>');
        let Some((name, (tag, after))) = tag.and_then(|(tag, _)| tag_name(tag)).zip(tag) else {
            text.extend(["<", piece]);
            continue;
        };
        if name == "br" {
            text.push('\n');
        } else if BLOCK_TAGS.contains(&name.as_str()) {
            text.push_str(BOUNDARY);
        }
        for target in tag.split(['"', '\'']).filter(|value| has_share_url(value)) {
            targets.extend([BOUNDARY, target]);
        }
        text.push_str(after);
    }
    text += &targets;
    for _ in 0..ESCAPE_LAYERS_MAX {
        text = html_escape::decode_html_entities(&text).into_owned();
    }
    text
}

/// Returns `None` for other text in angle brackets, such as a URL or an email address.
fn tag_name(tag: &str) -> Option<String> {
    let name = tag.trim_matches('/').split_whitespace().next()?;
    let is_name = name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || ":-".contains(c));
    is_name.then(|| name.to_ascii_lowercase())
}
