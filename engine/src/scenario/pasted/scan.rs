//! Locates share URLs in a text, and rejoins those that an email or terminal wrapped across lines.

use super::continuation::Continuation;
use super::keys::{is_key, run_key};
use super::unescape::NESTED_URL_END;

/// The maximum length of a rejoined URL. The decoder's own limit is lower.
pub(super) const BYTES_MAX: usize = 64 * 1024;

/// Maximum consecutive lines that are joined to a URL without clearly being part of it.
const UNCERTAIN_LINES_MAX: usize = 8;

/// A line at least this long may have been wrapped automatically.
const LONG_LINE: usize = 60;

/// A URL found in a text. Its end may be uncertain because of line wrapping.
#[derive(Debug)]
pub(super) struct UrlMatch {
    /// The URL, with all the text that may belong to it.
    text: String,
    /// The length of the URL up to the first whitespace.
    first_word_len: usize,
    /// The length of the prefix that certainly belongs to the URL.
    certain_len: usize,
    /// Longer possible lengths of the URL, one for each following line that may continue it.
    uncertain_lens: Vec<usize>,
    /// Whether the URL's line is long and the next has a single word, which suggests line wrapping.
    looks_wrapped: bool,
    /// Whether the match is in a query string, where `v=` may be another site's parameter.
    pub(super) is_query: bool,
    /// Whether an ellipsis follows the URL, as on sites that truncate URLs for display.
    pub(super) is_shortened: bool,
    /// The text after the URL's end, if more of its pairs follow there.
    pub(super) dropped_pairs: Option<String>,
}

impl UrlMatch {
    /// Returns the possible extents of the URL, most likely first.
    pub(super) fn candidates(&self) -> impl Iterator<Item = &str> {
        let longer = self.uncertain_lens.iter().copied();
        let first = longer.clone().take(usize::from(self.looks_wrapped));
        // If the wrapped part has a known URL key, it belongs to the URL even if it is invalid.
        let keys = self.text[self.first_word_len..self.certain_len].split('&');
        let is_foreign = !keys
            .filter_map(|pair| pair.split_once('='))
            .any(|(key, _)| run_key(key).is_some());
        let own =
            (is_foreign && self.first_word_len < self.certain_len).then_some(self.first_word_len);
        let lengths = first.chain([self.certain_len]).chain(longer).chain(own);
        lengths.map(|length| &self.text[..length])
    }

    /// Returns the prefix that certainly belongs to the URL.
    pub(super) fn certain_text(&self) -> &str {
        &self.text[..self.certain_len]
    }
}

/// Returns the URLs found in a text, in order.
pub(super) fn find_matches(text: &str) -> impl Iterator<Item = UrlMatch> {
    let mut from = 0;
    // Bounds the work on adversarial text in which every character starts a long URL.
    let mut bytes_left = 8 * text.len() + BYTES_MAX;
    std::iter::from_fn(move || {
        while let Some(at) = text[from..].find(['v', 'V']).map(|at| from + at) {
            from = at + 1;
            let Some(begin) = url_start(text, at) else {
                continue;
            };
            let (url, end) = join_wrapped_url(text, begin);
            bytes_left = bytes_left.checked_sub(url.text.len())?;
            if starts_with_version_key(&url.text[at - begin..]) {
                from = end.max(from);
                return Some(url);
            }
        }
        None
    })
}

/// Whether the text starts with `v=` and a number, which every share URL contains.
fn starts_with_version_key(text: &str) -> bool {
    let value = text.get(1..).and_then(|rest| rest.strip_prefix('='));
    let after = value.map(|value| value.trim_start_matches(|digit: char| digit.is_ascii_digit()));
    // Other sites also use a `v` parameter, as in `watch?v=3xY`.
    value != after && after.is_some_and(|after| !after.starts_with(char::is_alphanumeric))
}

/// If the `v` at offset `at` may be a share URL's version key, returns the offset of its first key.
fn url_start(text: &str, at: usize) -> Option<usize> {
    let rest = &text.as_bytes()[at + 1..];
    let is_key = match rest {
        [b'=', next, ..] => next.is_ascii_digit() || next.is_ascii_whitespace(),
        [next, ..] if next.is_ascii_whitespace() => text[at + 1..]
            .trim_start_matches(is_wrap_filler)
            .starts_with('='),
        _ => false,
    };
    if !is_key {
        return None;
    }
    let before = bytes_before(text, at);
    match before.iter().rev().find(|&&byte| byte != b'_') {
        Some(b'&') => {
            let is_outside = |&byte: &u8| !is_url_byte(byte) || b"?/:;".contains(&byte);
            let length = before.iter().rev().position(is_outside);
            let pairs = &before[before.len() - length.unwrap_or(before.len())..];
            let marks = pairs.iter().take_while(|&&byte| byte == b'*').count();
            let begin = at - pairs.len() + marks;
            let is_one_word = word_at(text, begin).end > at;
            Some(if is_one_word { begin } else { at })
        }
        Some(byte) if byte.is_ascii_alphanumeric() || b"-.".contains(byte) => None,
        _ => Some(at),
    }
}

/// Returns the bytes before `at`, up to the maximum length of a URL.
fn bytes_before(text: &str, at: usize) -> &[u8] {
    &text.as_bytes()[at.saturating_sub(BYTES_MAX / 4)..at]
}

/// Whether a byte can be in a pasted URL. Some invalid ones pass, so that the decoder reports them.
fn is_url_byte(byte: u8) -> bool {
    byte.is_ascii_graphic() && !b"\"'<>()[]{}|`\\#".contains(&byte)
}

/// A sequence of characters that may be part of a URL.
struct Word<'a> {
    text: &'a str,
    /// The offset after the word.
    end: usize,
    /// Whether whitespace or the end of the text follows, so that the URL may continue.
    may_continue: bool,
}

fn word_at(text: &str, from: usize) -> Word<'_> {
    let rest = &text.as_bytes()[from..];
    let letter_follows = |at: usize| {
        let next = rest.get(at + 1);
        next.is_some_and(|next| next.is_ascii_alphanumeric() || *next == b'_')
    };
    let has_pair = |at: usize| {
        let behind = &rest[at + 1..];
        let key = behind
            .iter()
            .take_while(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte));
        let key = &text[from + at + 1..][..key.count()];
        behind.get(key.len()) == Some(&b'=') && is_key(key)
    };
    let is_end = |(at, &byte): (usize, &u8)| match byte {
        // `*` is Markdown emphasis, unless it is inside a tracking parameter.
        b'*' => !letter_follows(at),
        // `:~:` starts a browser's text fragment.
        b':' => rest.get(at + 1) == Some(&b'~'),
        // `?` and `;` continue the URL only if another pair follows.
        b'?' | b';' => !has_pair(at),
        _ => !is_url_byte(byte),
    };
    let length = rest
        .iter()
        .enumerate()
        .position(is_end)
        .unwrap_or(rest.len());
    let end = from + length;
    Word {
        text: &text[from..end],
        end,
        may_continue: text[end..].chars().next().is_none_or(char::is_whitespace),
    }
}

/// Whether a character can separate a wrapped URL's lines: whitespace or an email quote marker.
fn is_wrap_filler(c: char) -> bool {
    c.is_whitespace() || ">|".contains(c)
}

/// Returns the next word after offset `end`, and whether it is alone on its line.
fn next_word(text: &str, end: usize) -> Option<(Word<'_>, bool)> {
    let rest = text[end..].trim_start();
    let mut from = text.len() - rest.len();
    let is_next_line = text[end..from].contains('\n');
    if is_next_line {
        from = text.len() - rest.trim_start_matches(is_wrap_filler).len();
    }
    let word = word_at(text, from);
    if word.text.is_empty() {
        return None;
    }
    let behind = text[word.end..].trim_start_matches(' ');
    let is_alone = is_next_line && (behind.is_empty() || behind.starts_with('\n'));
    Some((word, is_alone))
}

/// Joins the pieces of the URL that starts at `begin`. Also returns the URL's end offset.
fn join_wrapped_url(text: &str, begin: usize) -> (UrlMatch, usize) {
    let first = word_at(text, begin);
    let before = bytes_before(text, begin);
    let line = before
        .iter()
        .rev()
        .take(LONG_LINE)
        .take_while(|&&byte| byte != b'\n');
    let is_long = line.count() + first.text.len() >= LONG_LINE;
    let mut url = UrlMatch {
        text: normalize_separators(first.text),
        first_word_len: first.text.len(),
        certain_len: first.text.len(),
        uncertain_lens: Vec::new(),
        looks_wrapped: false,
        is_query: before.ends_with(b"?"),
        is_shortened: false,
        dropped_pairs: None,
    };
    // The pairs may be separated by spaces instead of `&`.
    let is_list = !first.text.contains('&');
    // `end` is the end of the URL, `whole` the end of its last complete pair, and `read` the end of
    // the scanned text.
    let (mut end, mut may_continue) = (first.end, first.may_continue);
    let (mut whole, mut read) = ((url.certain_len, end), end);
    while may_continue && url.text.len() < BYTES_MAX {
        let Some((word, is_alone)) = next_word(text, read) else {
            break;
        };
        let is_next_pair = is_list && is_run_pair(word.text) && ends_with_value(&url.text);
        if is_next_pair {
            url.text.truncate(url.text.trim_end_matches(',').len());
            url.text.push('&');
        }
        let continuation = Continuation::classify(word.text, &url.text);
        let is_first = url.uncertain_lens.is_empty();
        let may_follow = is_first || (is_alone && url.uncertain_lens.len() < UNCERTAIN_LINES_MAX);
        if continuation == Continuation::No
            || (continuation == Continuation::Possible && !may_follow)
        {
            break;
        }
        url.text += &normalize_separators(word.text);
        (read, may_continue) = (word.end, word.may_continue);
        if continuation == Continuation::Certain {
            url.certain_len = url.text.len();
            url.uncertain_lens.clear();
            end = read;
            if ends_with_value(url.certain_text()) {
                whole = (url.certain_len, end);
            }
        } else {
            url.looks_wrapped = if is_first {
                is_long && is_alone
            } else {
                url.looks_wrapped
            };
            url.uncertain_lens.push(url.text.len());
            // A word with more words after it on its line is probably prose, so stop there.
            may_continue &= is_alone;
        }
    }
    if url.certain_len > url.first_word_len && !ends_with_value(url.certain_text()) {
        // The last word was prose that only looked like a key.
        (url.certain_len, end) = whole;
        url.uncertain_lens.clear();
    }
    url.is_shortened = text[end..].starts_with('…');
    url.dropped_pairs = dropped_pairs(&text[end..]).map(str::to_owned);
    url.drop_italics(before);
    (url, end)
}

/// Returns the text after a URL up to a pair that can only belong to it, as in `v=1&load=0.1 * 2&seed=5`.
fn dropped_pairs(after: &str) -> Option<&str> {
    const LOOKAHEAD_BYTES: usize = 200;
    let after = &after[..after.floor_char_boundary(LOOKAHEAD_BYTES)];
    // A quote ends an attribute, or a URL within another.
    let end = after.find(['=', '\n', NESTED_URL_END])?;
    let (gap, key) = after[..end].rsplit_once('&')?;
    let is_attached = gap.ends_with(|c: char| c.is_ascii_alphanumeric() || c == ')');
    let is_pair = after[end..].starts_with('=') && run_key(key).is_some_and(|key| key != "v");
    (is_attached && is_pair).then(|| after[..end].trim_start())
}

impl UrlMatch {
    /// Strips a trailing `_` (Markdown italics) or `__` (added around URLs by email filters).
    fn drop_italics(&mut self, before: &[u8]) {
        const ADDRESS_MAX: usize = 500;
        let before = &before[before.len().saturating_sub(ADDRESS_MAX)..];
        let mut words = before.rsplit(|&byte| byte != b'#' && !is_url_byte(byte));
        let is_marked = words.next().is_some_and(|word| word.starts_with(b"_"));
        if is_marked || self.certain_text().ends_with("__") {
            self.certain_len = self.certain_text().trim_end_matches('_').len();
            self.first_word_len = self.first_word_len.min(self.certain_len);
        }
    }
}

/// Replaces `?` and `;` between pairs with `&`.
fn normalize_separators(word: &str) -> String {
    word.replace(['?', ';'], "&")
}

/// Whether the word is a single `key=value` pair with a known URL key other than `v`.
fn is_run_pair(word: &str) -> bool {
    let key = word.split_once('=').and_then(|(key, _)| run_key(key));
    key.is_some_and(|key| key != "v") && !word.contains('&')
}

/// Whether the last pair has a value.
fn ends_with_value(text: &str) -> bool {
    let pair = text
        .rsplit('&')
        .next()
        .and_then(|pair| pair.split_once('='));
    pair.is_some_and(|(_, value)| !value.is_empty())
}
