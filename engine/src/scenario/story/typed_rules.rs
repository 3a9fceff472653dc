//! Respells a rule that was typed among a story's settings, such as `rule-log=(view, length)`, with the characters of
//! a URL. Its spaces and commas would otherwise separate settings.

use vsr::written::RuleName;

use crate::scenario::pasted::keys::is_key;
use crate::scenario::pasted::url::percent_decode;
use crate::scenario::script::message_text::to_hex;
use crate::scenario::written::{CHARACTERS_MAX, HEX_PREFIX, parse, read_rule, read_url_rule};

/// Bounds the search for where each rule ends.
const RULES_MAX: usize = 32;

/// A rule that does not parse becomes hex, so that the decoder reports it as typed.
pub(super) fn respell_rules(text: &str) -> String {
    replace_rules(text, |rule, typed| {
        let parsed = read_url_rule(rule, typed.trim_start());
        let value = match parsed.or_else(|_| read_rule(rule, &percent_decode(typed))) {
            Ok(expression) => expression.url_value(),
            Err(_) => format!("{HEX_PREFIX}{}", to_hex(typed.trim_start())),
        };
        Some((typed.len(), value))
    })
}

/// In a URL, markup or a remark may follow a rule. So this respells the longest valid rule, and leaves the rest for
/// the URL's reader to judge.
pub(super) fn respell_url_rules(text: &str) -> String {
    replace_rules(text, |rule, typed| {
        let first = typed.split_whitespace().next()?;
        if percent_decode(first) != first {
            return None;
        }
        let ends = typed.rmatch_indices(|c: char| c.is_whitespace() || ")]>|\"'`".contains(c));
        let ends = std::iter::once(typed.len()).chain(ends.map(|(at, _)| at));
        let heads = ends.map(|end| typed[..end].trim_end_matches([' ', '.', ',', '*', '_']));
        // The parser allows a final `then`, as it does a final comma.
        let mut heads = heads.filter(|head| !head.ends_with(" then"));
        let (length, valid) = heads.find_map(|head| Some((head.len(), parse(rule, head).ok()?)))?;
        // An operator after it means that the rest is a mistyped rule.
        let next = typed[length..]
            .strip_prefix(' ')
            .and_then(|it| it.split(' ').next());
        let is_operator = |word: &str| match word {
            "then" => rule == RuleName::Log,
            "and" | "or" => rule != RuleName::Log,
            _ => word.starts_with(['+', '*', '/', '%', '<', '>', '=', '!']),
        };
        (!next.is_some_and(is_operator)).then(|| (length, valid.url_value()))
    })
}

/// `replace` gets a rule's text, and returns the length to replace and its replacement.
fn replace_rules(
    text: &str,
    replace: impl Fn(RuleName, &str) -> Option<(usize, String)>,
) -> String {
    let lowercase = text.to_ascii_lowercase();
    let (mut respelled, mut copied) = (String::new(), 0);
    for (key, _) in lowercase.match_indices("rule-").take(RULES_MAX) {
        let mut rules = RuleName::ALL.into_iter();
        let Some(rule) = rules.find(|it| key >= copied && lowercase[key..].starts_with(it.key()))
        else {
            continue;
        };
        let Some(rest) = text[key + rule.key().len()..]
            .trim_start()
            .strip_prefix(['=', ':'])
        else {
            continue;
        };
        if let Some((length, value)) = replace(rule, typed_rule(rule, rest).trim_end()) {
            let start = text.len() - rest.len();
            respelled += &text[copied..start];
            respelled += &value;
            copied = start + length;
        }
    }
    respelled + &text[copied..]
}

/// The rule that the text starts with. It ends at the next setting, or with its line unless it wraps.
fn typed_rule(rule: RuleName, text: &str) -> &str {
    // Percent-encoding triples the length, and a longer text must still be too long.
    let text = &text[..text.floor_char_boundary(4 * (CHARACTERS_MAX + 1))];
    let mut value = text;
    for (at, separator) in text.match_indices(['&', ';', '?', ' ', ',', '\n']) {
        let (before, key) = (&text[..at], leading_key(&text[at + 1..]));
        // As in `acks > 1 || replicas=1`.
        let is_operand = before.ends_with("&&") || before.ends_with("||");
        match separator {
            "&" if key.is_some() && !before.ends_with('&') => return before,
            "&" => {}
            _ if key.is_some_and(is_key) && !is_operand => {
                value = before;
                break;
            }
            _ => {}
        }
    }
    let mut line_ends = value.match_indices('\n').map(|(at, _)| &value[..at]);
    let (line, two_lines) = (
        line_ends.next().unwrap_or(value),
        line_ends.next().unwrap_or(value),
    );
    let is_wrapped = line.trim().contains(' ') && parse(rule, two_lines).is_ok();
    if is_wrapped { two_lines } else { line }
}

/// The key that the text starts with, known or not.
fn leading_key(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_alphabetic() || "-_".contains(c));
    let key = &text[..text.len() - rest.len()];
    let has_sign = rest.starts_with(['=', ':']) && !rest.starts_with("==");
    (has_sign && !key.is_empty()).then_some(key)
}
