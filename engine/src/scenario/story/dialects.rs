//! Rewrites editor-specific Markdown extensions as standard Markdown, preserving line numbers.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

use super::inline::is_web_url;
use super::problems::{LineIndex, Problems};

/// Syntax that renders as nothing: HTML, Obsidian and MDX comments, Hugo shortcodes, Liquid tags.
const HIDDEN: [(&str, &str); 6] = [
    ("<!--", "-->"),
    ("%%", "%%"),
    ("{/*", "*/}"),
    ("{{<", ">}}"),
    ("{{%", "%}}"),
    ("{%", "%}"),
];

/// HTML tags that only wrap their content. Any other tag is shown as text.
const WRAPPERS: &str = "aside b blockquote center code details div em font hr i ins kbd mark p pre \
                        section small span strong sub summary sup u";
const TAG_BYTES_MAX: usize = 200;

/// Unifies line endings and removes invisible characters that would hide Markdown syntax.
pub(super) fn clean_lines(text: &str) -> String {
    let text = text
        .replace("\r\n", "\n")
        .replace(['\u{feff}', '\u{200b}'], "");
    let lines = text.split(['\n', '\r', '\u{b}', '\u{2028}', '\u{2029}']);
    lines.flat_map(|line| [line.trim_end(), "\n"]).collect()
}

pub(super) fn normalize(text: &str, problems: &mut Problems) -> String {
    let lines = LineIndex::new(text);
    // Searching from each unclosed opener would take quadratic time.
    let last_closers = HIDDEN.map(|(_, close)| text.rfind(close));
    let mut code = code_ranges(text).into_iter().peekable();
    let mut output = String::new();
    let mut is_line_start = true;
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        while code.next_if(|range| range.start < at).is_some() {}
        let hidden = || {
            HIDDEN
                .iter()
                .zip(last_closers)
                .find_map(|((open, close), last)| {
                    let inside = rest
                        .strip_prefix(open)
                        .filter(|_| last >= Some(at + open.len()))?;
                    let length = open.len() + inside.find(close)? + close.len();
                    let is_percentage = *open == "%%" && output.ends_with(char::is_numeric);
                    (!is_percentage).then(|| (length, rest[..length].matches('\n').collect()))
                })
        };
        let verbatim = |length: usize| (length, rest[..length].to_owned());
        let (length, replacement) = if let Some(range) = code.next_if(|range| range.start == at) {
            verbatim(range.len())
        } else if let Some(length) = sent_message(rest, || &text[lines.line_start(at)..]) {
            verbatim(length)
        } else if first == '\\' && rest[1..].starts_with(['<', '%', '{', '\\']) {
            verbatim(2)
        } else if let Some(found) = hidden()
            .or_else(|| rewrite_html_tag(rest, is_line_start))
            .or_else(|| strip_attributes(rest))
            .or_else(|| rewrite_bare_url(rest, &output))
        {
            found
        } else if is_line_start && let Some(found) = rewrite_line_prefix(rest, at == 0) {
            if rest.starts_with("<!--") {
                problems.add(lines.line(at), "an unclosed comment", "--> at its end");
            }
            found
        } else {
            verbatim(first.len_utf8())
        };
        at += length;
        output.push_str(&replacement);
        is_line_start =
            replacement.ends_with('\n') || (is_line_start && replacement.trim().is_empty());
        let is_removed = !first.is_whitespace() && replacement.trim().is_empty();
        if is_removed && (is_line_start || output.ends_with(' ')) {
            at = text.len() - text[at..].trim_start_matches(' ').len();
        }
    }
    output
}

/// Returns the ranges of fenced blocks and code spans. Indented blocks may still hold comments.
fn code_ranges(text: &str) -> Vec<Range<usize>> {
    let is_code = |event: &Event<'_>| {
        matches!(
            event,
            Event::Code(_) | Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_)))
        )
    };
    let events = Parser::new(text).into_offset_iter();
    events
        .filter(|(event, _)| is_code(event))
        .map(|(_, range)| range)
        .collect()
}

/// If `text` starts with a `send` verb in an indented line, returns its length with its message,
/// which is code even if it looks like markup. A comment or the closing tag of a wrapper ends it.
fn sent_message<'a>(text: &str, line: impl Fn() -> &'a str) -> Option<usize> {
    const VERB: &str = "send.";
    if !text.get(..VERB.len())?.eq_ignore_ascii_case(VERB) {
        return None;
    }
    let line = line().strip_prefix('>').unwrap_or(line());
    if !line.starts_with("    ") && !line.starts_with('\t') {
        return None;
    }
    let text = &text[..text.floor_char_boundary(TAG_BYTES_MAX)];
    let word = text.split(char::is_whitespace).next()?;
    let ends_message = |&at: &usize| {
        let tag = word[at + 1..].split('>').next().unwrap_or_default();
        match tag.strip_prefix('/') {
            Some(name) => !word[..at].contains(&format!("<{name}>")),
            None => tag.starts_with("!--"),
        }
    };
    let mut tags = word.match_indices('<').map(|(at, _)| at);
    Some(tags.find(ends_message).unwrap_or(word.len()))
}

/// The number of bytes to replace, and their replacement.
type Rewrite = Option<(usize, String)>;

/// Returns the text before the next `close` byte on this line, within [`TAG_BYTES_MAX`].
fn text_before(text: &str, close: u8) -> Option<&str> {
    let mut line = text
        .bytes()
        .take(TAG_BYTES_MAX)
        .take_while(|&byte| byte != b'\n');
    line.position(|byte| byte == close).map(|end| &text[..end])
}

fn rewrite_html_tag(text: &str, is_line_start: bool) -> Rewrite {
    let tag = text_before(text.strip_prefix('<')?, b'>')?;
    let length = tag.len() + 2;
    let name = tag.trim_matches('/').split(' ').next()?;
    match name.as_bytes() {
        b"a" if text[length..].starts_with("</a>") => Some((length + "</a>".len(), String::new())),
        b"br" => Some((length, if is_line_start { "" } else { "&#10;" }.to_owned())),
        [b'h', b'1'..=b'6'] if tag.starts_with('/') => Some((length, String::new())),
        [b'h', level @ b'1'..=b'6'] if is_line_start => {
            Some((length, "#".repeat(usize::from(level - b'0')) + " "))
        }
        _ => WRAPPERS
            .split(' ')
            .any(|known| known == name)
            .then(|| (length, String::new())),
    }
}

/// Strips Pandoc, Hugo and kramdown attributes: `{#id}`, `{.class}`, `{-}`, `{: .class}`.
fn strip_attributes(text: &str) -> Rewrite {
    let inside = text_before(text.strip_prefix('{')?, b'}')?;
    let name = inside.trim_start().strip_prefix(['#', '.']);
    let is_match = inside == "-"
        || inside.starts_with(':')
        || name.is_some_and(|name| name.starts_with(char::is_alphabetic));
    is_match.then(|| (inside.len() + 2, String::new()))
}

/// Wraps a bare URL in `<>`, so that `_` and `*` in it are not parsed as emphasis.
fn rewrite_bare_url(text: &str, before: &str) -> Rewrite {
    if !is_web_url(text) || before.ends_with(['<', '[', '"', '\'', '=']) || before.ends_with("](") {
        return None;
    }
    let ends_url =
        |c: char| !(c.is_alphanumeric() || c.is_ascii_punctuation()) || "<>[]`\"|".contains(c);
    let mut url = text
        .split(ends_url)
        .next()?
        .trim_end_matches(|c| ".,;:!?*_~'\\".contains(c));
    if url.matches(')').count() > url.matches('(').count() {
        url = url.strip_suffix(')').unwrap_or(url);
    }
    Some((
        url.len(),
        format!("<{}>", url.replace('\\', "").replace("&amp;", "&")),
    ))
}

fn rewrite_line_prefix(text: &str, is_first_line: bool) -> Rewrite {
    let line = Some(text)
        .filter(|text| !text.starts_with(char::is_whitespace))?
        .lines()
        .next()?;
    let title = line.trim_start_matches('#');
    let level = line.len() - title.len();
    // Below the first line, `#word` is an Obsidian tag. `#v=1` is a share URL.
    let lacks_space = title.starts_with(char::is_alphanumeric)
        && (level > 1 || (is_first_line && !title.contains('=')));
    if level > 0 && (lacks_space || title.starts_with(['\u{a0}', '\u{3000}'])) {
        Some((level, "#".repeat(level) + " "))
    } else if is_first_line && line.starts_with("% ") {
        // Pandoc's title block.
        Some((1, "#".to_owned()))
    } else if line.starts_with(":::") || ["[TOC]", "[toc]", "[[_TOC_]]", "\\"].contains(&line) {
        Some((line.len(), String::new()))
    } else if line.starts_with('<') && !is_web_url(&line[1..]) {
        // Escape `<`, because an HTML block would swallow the headings and actions below it.
        Some((1, "\\<".to_owned()))
    } else {
        None
    }
}
