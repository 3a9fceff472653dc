//! Finds where a rule ends that was typed among other settings, such as `rule-log=(view, length)`, and respells it with
//! the characters of a URL. A space or a bracket would otherwise end the URL, and what precedes it may be another rule.
//!
//! A rule that does not parse becomes hex, so that the decoder reports it as typed, if its URL is the one read.

use super::URLS_MAX;
use super::keys::is_key;
use super::unescape::decode_percent;
use crate::error::InputError;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::script::message_text::to_hex;
use crate::scenario::written::{CHARACTERS_MAX, HEX_PREFIX, parse, resembles_name};
use crate::vsr::written::RuleName;
use crate::vsr::written::expression::Operator;

/// Words of both rules and prose.
const CONNECTIVES: [&str; 3] = ["and", "or", "then"];

/// What surrounds a rule.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::scenario) enum Within {
    /// Any text. Prose may follow the URL on its line.
    Text,
    /// A story's settings, in which `:` may stand for `=`.
    Settings,
}

/// Respells the typed rules of an unescaped text.
pub(in crate::scenario) fn respell_rules(text: &str, within: Within) -> String {
    replace_values(text, within, &mut |rule, before, rest| {
        let typed = typed_rule(rule, before, rest, within)?;
        let value = match parse(rule, typed) {
            Ok(expression) => expression.url_value(),
            Err(_) => format!("{HEX_PREFIX}{}", to_hex(typed.trim_start())),
        };
        Some((typed.len(), value))
    })
}

/// Keeps the remainders in typed rules, such as `length%16`, from being percent-decoded.
///
/// # Errors
/// If a rule is valid both as it is and decoded.
pub(super) fn with_wide_remainders(text: &str) -> Result<String, InputError> {
    let mut ambiguous = None;
    let text = replace_values(text, Within::Text, &mut |rule, _, rest| {
        let value = first_line(value_before_pair(rule, rest).0);
        if !value.contains('%') {
            return None;
        }
        let widened = widen_remainders(value);
        let Ok(literal) = parse(rule, value) else {
            return Some((value.len(), widened));
        };
        // An encoder leaves no space, and most leave no comma.
        let decoded = parse(rule, &decode_percent(&widened));
        if !value.trim().contains([' ', ',']) && decoded.is_ok_and(|it| it != literal) {
            ambiguous = Some(InputError::new(
                rule.key(),
                format!(
                    "the % in {} may be a remainder or percent-encoding",
                    excerpt_for_error(value)
                ),
                "mod for a remainder, as in x.mod.256, and no percent-encoding",
            ));
        }
        Some((value.len(), value.replace('%', "％")))
    });
    ambiguous.map_or(Ok(text), Err)
}

/// Gives a full-width sign, which a rule accepts, to each `%25` and to each `%` that no encoder would have written.
fn widen_remainders(value: &str) -> String {
    let mut parts = value.split('%');
    let mut widened = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let digits = part.get(..2).filter(|it| it.parse::<u8>().is_ok());
        let byte = digits.and_then(|it| u8::from_str_radix(it, 16).ok());
        widened += &match byte {
            Some(b'%') if !is_encoded_twice(&part[2..]) => format!("％{}", &part[2..]),
            Some(byte) if byte.is_ascii_control() || byte.is_ascii_alphanumeric() => {
                format!("％{part}")
            }
            _ => format!("%{part}"),
        };
    }
    widened
}

/// Whether the text after a `%25` is the code of a rule's space or sign, as in a redirect URL, and not a divisor.
fn is_encoded_twice(text: &str) -> bool {
    let byte = text.get(..2).and_then(|it| u8::from_str_radix(it, 16).ok());
    byte.is_some_and(|it| b" !&()*+,/<=>|".contains(&it))
}

/// Gets a rule, its line before the key and the text after the `=`. Returns a length to replace, and its replacement.
type Replace<'a> = dyn FnMut(RuleName, &str, &str) -> Option<(usize, String)> + 'a;

fn replace_values(text: &str, within: Within, replace: &mut Replace<'_>) -> String {
    let lowercase = text.to_ascii_lowercase();
    let (mut replaced, mut copied) = (String::new(), 0);
    for (key, _) in lowercase.match_indices("rule-").take(3 * URLS_MAX) {
        let mut rules = RuleName::ALL.into_iter();
        let Some(rule) = rules.find(|it| key >= copied && lowercase[key..].starts_with(it.key()))
        else {
            continue;
        };
        let is_sign = |c| c == '=' || (c == ':' && within == Within::Settings);
        let after_key = text[key + rule.key().len()..].trim_start();
        let Some(rest) = after_key.strip_prefix(is_sign) else {
            continue;
        };
        let before = &text[text.floor_char_boundary(key.saturating_sub(4 * CHARACTERS_MAX))..key];
        let line = before.rsplit('\n').next().unwrap_or_default();
        if let Some((length, value)) = replace(rule, line, rest) {
            let start = text.len() - rest.len();
            replaced += &text[copied..start];
            replaced += &value;
            copied = start + length;
        }
    }
    replaced + &text[copied..]
}

/// The rule that `rest` starts with. `None` if it is spelled as in a URL already, which may continue on the next line.
fn typed_rule<'a>(rule: RuleName, before: &str, rest: &'a str, within: Within) -> Option<&'a str> {
    let (value, is_joined_to_pair) = value_before_pair(rule, rest);
    let line = first_line(value);
    // In a list of pairs, spaces take the place of `&`.
    let is_listed = before.ends_with(' ') && value.len() < rest.trim_end().len();
    let two_lines = value.match_indices('\n').nth(1);
    let two_lines = two_lines.map_or(value, |(at, _)| &value[..at]);
    let typed = if is_joined_to_pair {
        value
    } else if line.trim().contains(' ') && parse(rule, two_lines).is_ok() {
        two_lines
    } else if within == Within::Settings || is_listed || parse(rule, line).is_ok() {
        line
    } else {
        without_prose(rule, before, line)
    };
    let typed = typed.trim_end();
    (!is_wrapped_url_value(rule, typed)).then_some(typed)
}

fn first_line(text: &str) -> &str {
    text.split('\n').next().unwrap_or_default()
}

fn is_url_words(text: &str) -> bool {
    let mut characters = text.trim().chars();
    characters.all(|c| c.is_ascii_alphanumeric() || c == '.')
}

/// Whether the text has only the words of a URL, which an email or a terminal may have split.
fn is_wrapped_url_value(rule: RuleName, text: &str) -> bool {
    let unquoted = |line| str::trim_start_matches(line, [' ', '>', '|']);
    let (first, others) = text.split_once('\n').unwrap_or((text, ""));
    if is_url_words(first) && others.lines().map(unquoted).all(is_url_words) {
        return true;
    }
    is_standard_value(rule, &text.replace(' ', "")) && parse(rule, text).is_err()
}

/// Whether a generated URL would spell a rule like this.
fn is_standard_value(rule: RuleName, text: &str) -> bool {
    parse(rule, text).is_ok_and(|it| it.url_value() == text)
}

/// The text up to the next pair, URL or paragraph, and whether that is a pair of the same URL.
fn value_before_pair(rule: RuleName, text: &str) -> (&str, bool) {
    // Percent-encoding triples the length, and a longer text must still be too long.
    let text = &text[..text.floor_char_boundary(4 * (CHARACTERS_MAX + 1))];
    for (at, character) in text.char_indices() {
        let (value, after) = (&text[..at], &text[at + character.len_utf8()..]);
        let is_joined = match character {
            '&' if value.ends_with('&') || starts_with_operand(rule, after) => continue,
            '&' => key_at(after).is_some() && !value.ends_with([' ', '`']),
            ';' | '?' if key_at(after).is_some_and(is_key) => true,
            // As in `acks > 1 || replicas=1`.
            ' ' if value.ends_with("&&") || value.ends_with("||") => continue,
            ' ' | ',' | '\n' if key_at(after).is_some_and(is_key) => false,
            '\n' if first_line(after).trim().is_empty() => false,
            ':' if after.starts_with("//") => false,
            _ if !character.is_alphanumeric() && after.starts_with("v=1") => false,
            _ => continue,
        };
        return (value, is_joined);
    }
    (text, false)
}

/// Whether the text after a `&` makes that an operator.
fn starts_with_operand(rule: RuleName, text: &str) -> bool {
    let operand = text.trim_start_matches(' ');
    let is_name = rule.inputs().iter().any(|it| operand.starts_with(it));
    text.starts_with('&')
        || operand.starts_with(['(', '!'])
        || (is_name && key_at(operand).is_none())
}

/// The key that the text starts with, known or not. A story's settings may have a `:` after it.
fn key_at(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_alphabetic() || "-_".contains(c));
    let key = &text[..text.len() - rest.len()];
    let has_sign = rest.starts_with(['=', ':']) && !rest.starts_with("==");
    (has_sign && !key.is_empty()).then_some(key)
}

/// Cuts the line where prose begins. What could be a mistyped rule stays, and becomes an error.
fn without_prose<'a>(rule: RuleName, before: &str, line: &'a str) -> &'a str {
    let mut depth = 0;
    for (at, character) in line.char_indices() {
        let (head, tail) = line.split_at(at);
        let last_word = head.rsplit(' ').next().unwrap_or_default();
        let may_end = head.ends_with(|c: char| c.is_ascii_alphanumeric() || ")]".contains(c))
            && !CONNECTIVES.contains(&last_word);
        let is_in_word = character.is_ascii_alphanumeric()
            || (".(_".contains(character) && tail[1..].starts_with(char::is_alphanumeric));
        if depth == 0 && may_end && !is_in_word && is_prose(rule, before, head, tail) {
            return head;
        }
        depth += i32::from("([".contains(character)) - i32::from(")]".contains(character));
    }
    line
}

/// A fragment by itself comes from an address bar or an argument, and not from a sentence.
fn is_bare(before: &str) -> bool {
    before.trim_start_matches('#').starts_with("v=")
}

/// Whether the URL certainly ends with the valid rule `head`, whatever words follow.
fn ends_url(rule: RuleName, before: &str, head: &str, tail: &str) -> bool {
    let url = before.rsplit(' ').next().unwrap_or_default();
    let enclosures = [("\"", "\""), ("'", "'"), ("`", "`"), ("<http", ">|")];
    let is_enclosed = enclosures.iter().any(|&(opener, closers)| {
        url.contains(opener) && tail.starts_with(|c| closers.contains(c)) && !tail.starts_with("||")
    });
    let is_cell = url.contains(';') && tail.starts_with(';');
    if is_enclosed || is_cell {
        return parse(rule, head).is_ok();
    }
    // Words that a program wrote end the URL, unless somebody went on typing a rule.
    let is_generated = head.contains('.') && is_url_words(head) && is_standard_value(rule, head);
    let tail = tail.trim_start();
    let after_signs = tail.strip_prefix(['+', '*', '/', '%', ',', '|', '&']);
    let after_word = tail
        .split_once(' ')
        .filter(|it| CONNECTIVES.contains(&it.0));
    let operand = after_signs.or(after_word.map(|it| it.1));
    let is_continued =
        operand.is_some_and(|it| resembles_name(rule, it.trim_start_matches([' ', '|', '&', '('])));
    let is_edited = is_bare(before) && tail.starts_with(['+', '-', '*', '%', '<', '>', '=']);
    is_generated && !is_continued && !is_edited
}

/// Whether `tail` is text after a URL that ends with the rule `head`.
fn is_prose(rule: RuleName, before: &str, head: &str, tail: &str) -> bool {
    const CLOSERS: &str = ")]}\"'`”’…";
    // These are operators too, unless they close emphasis, an autolink or a table's cell.
    let is_closer = |c| match c {
        '*' | '_' | '|' => before.contains(c),
        '>' => before.contains('<'),
        _ => CLOSERS.contains(c),
    };
    let closes = |opener, closer| tail.starts_with(closer) && before.contains(opener);
    let is_markup = ["</", "<br", "\">", ":~:"]
        .iter()
        .any(|it| tail.starts_with(it));
    if is_markup || ends_url(rule, before, head, tail) || closes('(', ')') || closes('[', ']') {
        return true;
    }
    let is_operator = |c| "+*/%<=>&|".contains(c) && !is_closer(c);
    let rest = tail.trim_start_matches(|c: char| !c.is_alphanumeric() && !is_operator(c));
    if rest.starts_with(is_operator) {
        return false;
    }
    let marks = &tail[..tail.len() - rest.len()];
    let is_closed = marks.contains(is_closer);
    if rest.is_empty() && (is_closed || !marks.ends_with(['-', '('])) {
        return true;
    }
    if is_bare(before) {
        return false;
    }
    let mut words = rest.split_whitespace().peekable();
    let has_connective = words.next_if(|it| CONNECTIVES.contains(it)).is_some();
    // What may continue this kind of rule is no prose, unless the rule was closed.
    let connectives: &[&str] = if rule == RuleName::Log {
        &["then"]
    } else {
        &["and", "or"]
    };
    let may_continue = rest.split_whitespace().enumerate().any(|(index, word)| {
        ["+", "*"].contains(&word) || (index == 0 && connectives.contains(&word))
    });
    if may_continue && !is_closed {
        return false;
    }
    let Some(first) = words.next().map(str::to_ascii_lowercase) else {
        return false;
    };
    let has_operator = |word: &str| {
        word.contains(|c| "+*%<>".contains(c) && !is_closer(c))
            || Operator::TABLE.iter().any(|it| it.2 == word)
    };
    let is_ordinary = first.starts_with(char::is_alphabetic)
        && !resembles_name(rule, &first)
        && !has_operator(&first);
    let is_in_sentence = before.trim().contains(' ');
    let is_continued = has_connective || marks.contains([',', '-']);
    match words.next() {
        _ if is_closed && marks.ends_with(' ') => is_ordinary || !is_continued,
        Some(second) => is_ordinary && !second.starts_with(is_operator),
        // One word may be an unknown name.
        None => is_ordinary && (is_closed || (is_in_sentence && !is_continued)),
    }
}
