//! Decides where each share URL in a text ends.
//!
//! A URL by itself is read to its end, so typed rules and units keep their spaces. In other text it ends at white
//! space, a quote or a closing bracket, less final punctuation. Nothing is ever joined to it: if what follows looks
//! like more of the URL, that is an error.

use vsr::written::RuleName;

use super::keys::{is_ignored_key, run_key};
use super::units::{is_script, starts_with_unit, takes_unit};
use super::url::{Url, is_key_character, key_of, leading_key, percent_decode, split_pairs};
use crate::error::InputError;
use crate::scenario::private::is_private;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::script::parse_story;
use crate::scenario::written::resembles_name;
use crate::scenario::written::{read_rule, rule_of_key};
use crate::scenario::{EPOCH, LINK_BYTES_MAX};

/// The maximum number of URLs examined in one text.
const URLS_MAX: usize = 1_000;

/// The keys that end the run in a generated URL.
const FINAL_KEYS: [&str; 2] = ["epoch", "hash"];

const QUOTES_AND_CLOSERS: &str = "\"'`“”‘’)]}";

/// A URL found in a text.
pub(super) struct UrlMatch {
    pub(super) url: Url,
    /// Set if the text after the URL looks like more of it.
    pub(super) interruption: Option<InputError>,
    /// Whether an ellipsis cuts the run short, as on sites that truncate URLs for display.
    pub(super) is_shortened: bool,
}

/// Returns the URLs of a text, in order.
pub(super) fn find_matches(text: &str) -> Vec<UrlMatch> {
    let text = text.trim();
    by_itself(text).map_or_else(|| find_in_prose(text), |found| vec![found])
}

/// Like [`find_matches`], but never reads a URL past its first word.
pub(super) fn find_in_prose(text: &str) -> Vec<UrlMatch> {
    let (mut matches, mut start) = (Vec::new(), 0);
    while start < text.len() && matches.len() < URLS_MAX {
        let end = start + word_length(&text[start..]);
        matches.extend(match_word(text, start, end));
        start = text.ceil_char_boundary(end + 1);
    }
    matches
}

/// Reads a text that is one URL with spaces or brackets in it, and not a URL followed by prose.
fn by_itself(text: &str) -> Option<UrlMatch> {
    let whole = || {
        Some(UrlMatch {
            url: Url::parse(text)?,
            interruption: None,
            is_shortened: false,
        })
    };
    let (word, after) = text.split_at(word_length(text));
    if text.contains('\n') || after.contains("://") {
        return None;
    }
    let Some(found) = match_word(text, 0, word.len()) else {
        // The space may precede `v`, as in `?note=by hand#v=1`.
        let (_, pair) = word.rsplit_once(['?', '#', '&'])?;
        let key = leading_key(pair)?;
        return (is_private(key, true) || run_key(key).is_some()).then(whole)?;
    };
    if after
        .split_whitespace()
        .any(|word| Url::parse(word).is_some())
    {
        return None;
    }
    let (key, value) = found.url.last_pair();
    // Without an address, it comes from an argument or a field, and not from a chat.
    let is_bare = leading_key(word.trim_start_matches('#')).is_some();
    // A program would have encoded the spaces of a note, and `+` is one of them.
    let is_typed_text =
        is_private(&key, true) && !value.contains('+') && percent_decode(value) == value;
    let starts_word = |text: &str| text.starts_with(char::is_alphanumeric);
    let next = after.strip_prefix(' ').map(str::trim_start);
    let is_continued = match next {
        _ if FINAL_KEYS.contains(&key.as_str())
            || is_ignored_key(&key)
            || after.starts_with('\t') =>
        {
            false
        }
        // A note keeps its final punctuation, and a rule its signs.
        None if after.is_empty() => key == "note",
        _ if is_typed_text => true,
        Some(next) if is_bare => starts_word(next),
        Some(next) => {
            is_arithmetic(next)
                || (word.ends_with(|c: char| c.is_ascii_digit()) && may_be_unit(&key, next))
        }
        None if rule_of_key(&key).is_some() => {
            after.starts_with(|c: char| c.is_ascii_punctuation())
        }
        None => is_bare && after.strip_prefix([';', '\'']).is_some_and(starts_word),
    };
    if is_continued || found.interruption.is_some() {
        return whole();
    }
    // More of a message would be valid whatever it says, so reading on could not reveal a remark.
    let next = next.filter(|_| ends_with_typed_message(&key, value))?;
    Some(UrlMatch {
        interruption: Some(interruption_error("a space", next)),
        ..found
    })
}

/// Whether the text is the rest of a number, as in `1 500` or `400 + 20`.
fn is_arithmetic(text: &str) -> bool {
    text.ends_with(|c: char| c.is_ascii_digit())
        && text
            .chars()
            .all(|c| c.is_ascii_digit() || " .,+*/".contains(c))
}

/// One word in lower case is as likely an unknown unit as a remark. A name has a capital.
fn may_be_unit(key: &str, text: &str) -> bool {
    takes_unit(key) && !is_script(key) && text.chars().all(char::is_lowercase)
}

fn ends_with_typed_message(key: &str, script: &str) -> bool {
    let action = script.rsplit('_').next().unwrap_or_default();
    let arguments = action.split_once(".send.c").filter(|_| is_script(key));
    arguments.is_some_and(|(_, it)| it.matches('.').count() == 1)
}

/// The length of the first word, which may be a URL. A value may have balanced brackets, as in `(view,length)`.
fn word_length(text: &str) -> usize {
    let (mut is_in_value, mut depth) = (false, 0_usize);
    // These may have any character.
    let (mut is_in_text, mut is_in_message) = (false, false);
    for (at, character) in text.char_indices() {
        match character {
            '=' => {
                let before = text[..at].trim_end_matches(is_key_character);
                if !is_in_value || before.ends_with(['&', '#', '?']) {
                    let key = &text[before.len()..at];
                    is_in_text =
                        is_private(key, true) || is_ignored_key(key) || rule_of_key(key).is_some();
                }
                is_in_value = true;
            }
            '.' if text[at..].starts_with(".send.c") => is_in_message = true,
            '_' | '&' => is_in_message = false,
            '(' if is_in_value => depth += 1,
            ')' if depth > 0 => depth -= 1,
            _ if is_separator(character) => return at,
            _ if is_unspaced(character) && is_in_value && !is_in_text && !is_in_message => {
                return at;
            }
            _ => {}
        }
    }
    text.len()
}

/// Whether the character is an emoji, or of a script whose words touch a URL, such as Thai or Chinese. Other letters
/// and mathematical signs may be a mistake in a value, so they stay and are reported.
fn is_unspaced(character: char) -> bool {
    matches!(character, '\u{e00}'..='\u{17ff}' | '\u{2190}'..='\u{21ff}' | '\u{2300}'..)
}

fn is_separator(character: char) -> bool {
    // The ranges are typographic, CJK and full-width punctuation.
    let is_punctuation = matches!(
        character,
        '\u{2010}'..='\u{205e}' | '\u{3000}'..='\u{303f}' | '\u{ff01}'..='\u{ff65}'
    );
    character.is_whitespace() || is_punctuation || "\"'`«»<>()[]{}|;".contains(character)
}

fn match_word(text: &str, start: usize, end: usize) -> Option<UrlMatch> {
    let mut url = Url::parse(&text[start..end])?;
    let line = text[text.floor_char_boundary(start.saturating_sub(LINK_BYTES_MAX))..end]
        .rsplit('\n')
        .next()?;
    let length = without_final_punctuation(&url.fragment, line).len();
    let has_punctuation = length < url.fragment.len();
    url.fragment.truncate(length);
    let after = &text[end..text.floor_char_boundary(end + LINK_BYTES_MAX)];
    let opener = text[..start].trim_end_matches(' ').chars().next_back();
    let interruption = interruption(&url, opener, after, has_punctuation);
    let mut keys = split_pairs(&url.fragment).into_iter().map(key_of);
    let last_key = keys.rfind(|key| !is_private(key, true)).unwrap_or_default();
    let is_shortened = after.starts_with('…') && !FINAL_KEYS.contains(&last_key);
    Some(UrlMatch {
        url,
        interruption,
        is_shortened,
    })
}

/// `line` ends with the fragment. A `*` or `_` is only removed if it closes Markdown's emphasis.
fn without_final_punctuation<'a>(fragment: &'a str, line: &str) -> &'a str {
    let line = line.trim_end_matches(|c: char| !c.is_alphanumeric());
    let is_opened = |mark| {
        let mut marks = line.match_indices(mark);
        marks.any(|(at, _)| !line[..at].ends_with(char::is_alphanumeric))
    };
    let emphasis = Vec::from_iter(['*', '_'].into_iter().filter(|&mark| is_opened(mark)));
    // A browser's link to highlighted text appends `:~:text=`.
    let fragment = fragment.split(":~:").next().unwrap_or_default();
    fragment.trim_end_matches(|c| ".,:!?~/\\".contains(c) || emphasis.contains(&c))
}

/// `opener` is the last character before the URL, other than a space.
fn interruption(
    url: &Url,
    opener: Option<char>,
    after: &str,
    has_punctuation: bool,
) -> Option<InputError> {
    let is_closed = is_closed(opener, after);
    let (line, later_lines) = after.split_once('\n').unwrap_or((after, ""));
    let is_line_end = line.trim().is_empty();
    let next = match (is_closed, is_line_end) {
        (true, _) => text_before_url(line.split_whitespace().take(1)),
        (false, true) => text_before_url(later_lines.lines().take(1)),
        (false, false) => text_before_url([line]),
    };
    let has_keys = has_run_keys(&next)
        || (is_line_end && has_run_keys(&text_before_url(wrapped_lines(later_lines))));
    let (key, value) = url.last_pair();
    let is_value_continued = match rule_of_key(&key) {
        _ if is_closed || line.starts_with('\t') => false,
        Some(rule) if !is_line_end => continues_rule(rule, value, line, &next),
        _ if next.is_empty() || line.trim_start().starts_with(['|', '>']) => false,
        _ if !is_line_end && continues_list(&key, &next) => true,
        _ => !has_punctuation && continues_value(&key, value, &next, is_line_end),
    };
    let cause = match is_line_end {
        true => "a line break",
        false => "a space or another character",
    };
    let shown = if next.is_empty() { line } else { &next };
    (has_keys || is_value_continued).then(|| interruption_error(cause, shown))
}

fn interruption_error(cause: &str, next: &str) -> InputError {
    InputError::new(
        "URL",
        format!("{cause} interrupts it before {}", excerpt_for_error(next)),
        "the URL in one piece, or in quotes if it ends there",
    )
}

/// `>` and `|` are also operators, so they only close `<URL>`, Slack's `<URL|label>` and a table's cell.
fn is_closed(opener: Option<char>, after: &str) -> bool {
    let is_bar = |text: &str| text.starts_with('|') && !text.starts_with("||");
    match (opener, after.strip_prefix('>')) {
        (Some('<'), Some(rest)) => {
            !rest.starts_with(|c: char| c.is_ascii_alphanumeric() || "=(".contains(c))
        }
        (Some('<'), None) if is_bar(after) => true,
        (Some('|'), _) if is_bar(after.trim_start_matches(' ')) => true,
        _ => after
            .strip_prefix(|c| QUOTES_AND_CLOSERS.contains(c))
            .is_some_and(|rest| !rest.starts_with(char::is_alphanumeric)),
    }
}

/// The lines that a wrapped URL may fill, and the one in which it would end.
fn wrapped_lines(text: &str) -> impl Iterator<Item = &str> {
    let is_filled = |line: &&str| unquoted(line).split_whitespace().count() == 1;
    let filled = text.lines().take_while(is_filled).count();
    text.lines().take(filled + 1)
}

/// Removes an email's quote marks.
fn unquoted(line: &str) -> &str {
    line.trim_start_matches([' ', '\t', '>', '|']).trim_end()
}

/// Joins lines, up to the next URL.
fn text_before_url<'a>(lines: impl IntoIterator<Item = &'a str>) -> String {
    let words = lines
        .into_iter()
        .flat_map(|line| unquoted(line).split_inclusive([' ', '\t']));
    let words = words.take_while(|word| !word.contains("://") && Url::parse(word).is_none());
    String::from_iter(words).trim_end().to_owned()
}

/// Whether the text starts with a pair of a run, or has one that a `&` joins to a value.
fn has_run_keys(text: &str) -> bool {
    let is_pair = |text| leading_key(text).and_then(run_key).is_some();
    let text = percent_decode(text);
    let mut ampersands = text.match_indices('&').map(|(at, _)| at);
    is_pair(text.trim_start_matches([' ', '&', ';', ',']))
        || ampersands.any(|at| {
            text[..at].ends_with(|c: char| c.is_alphanumeric() || c == ')' || is_unspaced(c))
                && is_pair(&text[at + 1..])
        })
}

/// The start of a typed rule is often a rule too, so only the URL's own spelling may have prose after it.
fn continues_rule(rule: RuleName, value: &str, line: &str, next: &str) -> bool {
    let is_typed =
        !value.contains('.') || !value.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    let is_operand = |word: &str| {
        word.starts_with(|c: char| c.is_ascii_digit())
            || resembles_name(rule, &word.to_ascii_lowercase())
    };
    let words = next
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let is_tag = line.starts_with("</") || line.starts_with("<br");
    let touches_operator = !is_tag && line.starts_with(|c| "|<>｜＜＞＋＊／％".contains(c));
    let has_operator = ["||", "&&", "+ ", "* "]
        .iter()
        .any(|it| line.trim_start().starts_with(it));
    let has_words = line.starts_with(' ') && !next.is_empty();
    has_operator || (is_typed && (touches_operator || has_words)) || words.take(2).any(is_operand)
}

/// Whether `next` has another of the key's mutations or actions, whatever separates them.
fn continues_list(key: &str, next: &str) -> bool {
    let mut words = next
        .split(|c| !is_key_character(c) && c != '.')
        .map(|word| word.trim_matches(['.', '-', '_']))
        .filter(|word| !["", "and", "then"].contains(word));
    let first = words.next().unwrap_or_default();
    let is_number = |text: &str| text.starts_with(|c: char| c.is_ascii_digit());
    if key == "mutations" {
        return first.strip_prefix(['M', 'm']).is_some_and(is_number);
    }
    // A mistyped action counts too.
    let is_action = |word: &str| {
        let is_timed =
            is_number(word) && word.matches('.').count() > 1 && word.contains(char::is_alphabetic);
        is_timed || (word.contains('.') && parse_story(key, word).is_ok())
    };
    let has_joined_action = |word: &str| word.split('_').skip(1).any(is_action);
    is_script(key) && (is_action(first) || has_joined_action(first) || words.any(has_joined_action))
}

/// Whether `next` starts with the value's unit, more of its script or rule, or the rest of its epoch.
fn continues_value(key: &str, value: &str, next: &str, is_next_line: bool) -> bool {
    let first = next.split_whitespace().next().unwrap_or_default();
    let word = first.trim_end_matches(|c: char| !c.is_alphanumeric() && c != '%');
    let is_unit = value.ends_with(|c: char| c.is_ascii_digit())
        && starts_with_unit(key, next)
        && (!is_next_line || first == next);
    match key {
        "act" | "do" => {
            let is_valid = |joint| parse_story(key, &format!("{value}{joint}{word}")).is_ok();
            // An action's last number is a time only if it takes a unit.
            let is_time =
                is_unit && (is_valid("") || parse_story(key, &format!("{value}s")).is_ok());
            is_time || (word.contains(['.', '_']) && (is_valid("") || is_valid("_")))
        }
        _ if let Some(rule) = rule_of_key(key) => {
            word.contains('.') && read_rule(rule, &format!("{value}{word}")).is_ok()
        }
        // The first digit of an epoch is an epoch too, and would open the run in another build.
        "epoch" => {
            !word.is_empty()
                && format!("{value}{word}")
                    .parse()
                    .is_ok_and(|it: u32| it <= EPOCH)
        }
        _ => is_unit,
    }
}
