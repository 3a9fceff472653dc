//! Splits a rule into tokens. It accepts the spellings of common languages, of mathematics and of URLs.

use std::ops::Range;

use vsr::written::RuleName;
use vsr::written::expression::{Operator, Term, precedence};

use super::RuleError;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::suggest;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token {
    /// A number, a name, `true` or `false`.
    Operand(Term),
    Operator(Operator),
    Not,
    Open,
    Close,
    Comma,
    End,
}

/// The spellings besides those of [`Operator::TABLE`], separated by spaces.
const SPELLINGS: [(Token, &str); 16] = [
    (Token::Operand(Term::Bool(true)), "true"),
    (Token::Operand(Term::Bool(false)), "false"),
    (Token::Not, "! not ¬"),
    // Every number is whole already, so `floor` only groups.
    (Token::Open, "( [ open floor( math.floor( ⌊"),
    (Token::Close, ") ] close ⌋"),
    (Token::Comma, ", then"),
    (Token::Operator(Operator::Or), "| ∨"),
    (Token::Operator(Operator::And), "& ∧"),
    (Token::Operator(Operator::Equal), "= ==="),
    (Token::Operator(Operator::NotEqual), "≠ <> !== /="),
    (Token::Operator(Operator::AtMost), "≤ ⩽ ≦ =<"),
    (Token::Operator(Operator::AtLeast), "≥ ⩾ ≧ =>"),
    (Token::Operator(Operator::Multiply), "× ·"),
    (Token::Operator(Operator::Divide), "÷ //"),
    (Token::Operator(Operator::Min), "math.min"),
    (Token::Operator(Operator::Max), "math.max"),
];

/// For each name, without underscores: the words that mean it, and those for which it is only suggested.
const NAMES: [(&str, &str, &str); 8] = [
    ("acks", "acks", "ack votes copies oks count ackcount"),
    (
        "replicas",
        "replicas",
        "n nodes members servers size total replicacount clustersize",
    ),
    (
        "request",
        "request",
        "req id number seq requestnumber requestid",
    ),
    ("last", "last", "latest previous prev lastrequest"),
    (
        "log.length",
        "length len",
        "log head op ops size index lastindex opnumber lastop",
    ),
    (
        "log.view",
        "view logview",
        "lastview normalview lastnormalview viewnumber",
    ),
    (
        "log.last_op_view",
        "lastopview",
        "term lastterm lastlogterm opview",
    ),
    (
        "log.commit",
        "commit",
        "committed commitmax commitindex commitnumber",
    ),
];

pub(super) type Spanned = (Token, Range<usize>);

/// Returns the tokens of a [plain](super::plain) text with their ranges. The last one is [`Token::End`].
pub(super) fn tokens(rule: RuleName, text: &str) -> Result<Vec<Spanned>, RuleError> {
    let mut found: Vec<Spanned> = Vec::new();
    let mut rest = strip_lead(rule, skip_blank(rule, text));
    loop {
        rest = skip_blank(rule, rest);
        let start = text.len() - rest.len();
        if is_ending(rule, rest) {
            let end = found.last().map_or(start, |it| it.1.end);
            found.push((Token::End, end..end));
            return Ok(found);
        }
        if may_be_comment(rule, rest, &found) {
            return Err(RuleError::new(
                start..start + 2,
                "“//” may divide or start a comment",
                "/ to divide, or # for a comment",
            ));
        }
        let (token, length) = match fixed_token(rest) {
            Some(fixed) => fixed,
            None => operand(rule, rest, start)?,
        };
        if matches!(token, Token::Operand(Term::Number(_)))
            && is_digit_group(&rest[length..], &found)
        {
            let comma = start + length;
            return Err(RuleError::new(
                comma..comma + 1,
                "a comma within a number",
                "only digits, such as 1000, or a space after the comma for two values",
            ));
        }
        found.push((token, start..start + length));
        let is_word = rest[..length].ends_with(is_word_character);
        rest = &rest[length..];
        // A URL joins its words with dots.
        rest = rest.strip_prefix('.').filter(|_| is_word).unwrap_or(rest);
    }
}

/// Skips spaces, quotes and comments.
fn skip_blank(rule: RuleName, mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || "`'\"‘’“”".contains(c));
        let after_slashes = text.strip_prefix("//");
        // `#log` is a length in Lua.
        let is_hash = text
            .strip_prefix('#')
            .is_some_and(|it| !it.starts_with(is_word_character));
        if is_hash || after_slashes.is_some_and(|it| !is_divisor(rule, it)) {
            text = text.trim_start_matches(|c| c != '\n');
        } else if let Some((_, after)) = text.strip_prefix("/*").and_then(|it| it.split_once("*/"))
        {
            text = after;
        } else {
            return text;
        }
    }
}

/// Whether the text after a `//` starts like a value, as in Python, and not like a comment.
fn is_divisor(rule: RuleName, text: &str) -> bool {
    let text = text.trim_start_matches(' ');
    if resembles_name(rule, text) {
        // As in `// acks from a majority`.
        let length = name(rule, text, 0).map_or_else(|it| it.range.end, |it| it.1);
        let next = text[length..].trim_start_matches(' ');
        return !next.starts_with(char::is_alphabetic) || fixed_token(next).is_some();
    }
    match fixed_token(text) {
        Some((Token::Operator(Operator::Min | Operator::Max), length)) => {
            matches!(
                fixed_token(text[length..].trim_start()),
                Some((Token::Open, _))
            )
        }
        Some((token, _)) => matches!(token, Token::Open | Token::Operator(Operator::Subtract)),
        None => text.starts_with(|c: char| c.is_ascii_digit()) || text.starts_with("math."),
    }
}

/// Whether `text` starts with `//` and a name, where the rule could end: `(view, length // view, then length)`.
fn may_be_comment(rule: RuleName, text: &str, before: &[Spanned]) -> bool {
    let is_comparison = |it: &Spanned| match it.0 {
        Token::Operator(operator) => operator.precedence() == precedence::COMPARISON,
        _ => false,
    };
    let after_slashes = text.strip_prefix("//");
    after_slashes.is_some_and(|it| name(rule, it.trim_start(), 0).is_ok())
        && (rule == RuleName::Log || before.iter().any(is_comparison))
}

/// Whether only a closing semicolon or full stop is left.
fn is_ending(rule: RuleName, mut text: &str) -> bool {
    while let Some(rest) = text.strip_prefix([';', '.']) {
        text = skip_blank(rule, rest);
    }
    text.is_empty()
}

/// Removes `return`, or an assignment such as `is_new =`.
fn strip_lead(rule: RuleName, text: &str) -> &str {
    if let Some(rest) = strip_token(text, "return") {
        return rest;
    }
    let mut declarations = ["let ", "const ", "var "].into_iter();
    let declared = declarations.find_map(|it| text.strip_prefix(it));
    let target = declared.unwrap_or(text).trim_start();
    let word = match strip_token(target, rule.key()) {
        Some(_) => rule.key(),
        None => word_at(target),
    };
    let after = target[word.len()..].trim_start();
    let value = after.strip_prefix(":=").or(after.strip_prefix('='));
    // `acks = 2` and `ack = 2` are comparisons.
    let is_target = word.starts_with(char::is_alphabetic)
        && fixed_token(word).is_none()
        && !resembles_name(rule, word);
    value
        .filter(|it| is_target && !it.starts_with(['=', '<', '>']))
        .unwrap_or(text)
}

/// Whether `text` starts with one of the rule's names, or with a word for which one would be suggested.
pub(in crate::scenario) fn resembles_name(rule: RuleName, text: &str) -> bool {
    name(rule, text, 0)
        .err()
        .is_none_or(|it| it.suggestion.is_some())
}

fn is_word_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

fn word_at(text: &str) -> &str {
    &text[..text.len() - text.trim_start_matches(is_word_character).len()]
}

/// Removes `spelling` from the start of `text`, unless it is only the start of a longer word.
fn strip_token<'a>(text: &'a str, spelling: &str) -> Option<&'a str> {
    let rest = text.strip_prefix(spelling)?;
    (!spelling.ends_with(is_word_character) || !rest.starts_with(is_word_character)).then_some(rest)
}

/// The longest operator, bracket or keyword that `text` starts with, and its length.
fn fixed_token(text: &str) -> Option<(Token, usize)> {
    let mut longest: Option<(Token, usize)> = None;
    let mut consider = |token, spelling: &str| {
        if strip_token(text, spelling).is_some() && longest.is_none_or(|it| it.1 < spelling.len()) {
            longest = Some((token, spelling.len()));
        }
    };
    for &(operator, symbol, word, _) in &Operator::TABLE {
        consider(Token::Operator(operator), symbol);
        consider(Token::Operator(operator), word);
    }
    for &(token, spellings) in &SPELLINGS {
        spellings.split(' ').for_each(|it| consider(token, it));
    }
    longest
}

/// Reads the number or name that `text` starts with. `start` is its offset in the rule.
fn operand(rule: RuleName, text: &str, start: usize) -> Result<(Token, usize), RuleError> {
    let first = text.chars().next().unwrap_or_default();
    let (term, length) = if first.is_ascii_digit() {
        number(text, start)?
    } else if is_word_character(first) {
        name(rule, text, start)?
    } else {
        let expected =
            "a name, a whole number, a bracket, or one of + - * / % < <= == != >= > && || ! ,";
        return Err(RuleError::new(
            start..start + first.len_utf8(),
            &format!("unexpected {first:?}"),
            expected,
        ));
    };
    Ok((Token::Operand(term), length))
}

fn number(text: &str, start: usize) -> Result<(Term, usize), RuleError> {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '_');
    let length = text.len() - rest.len();
    if let Some(decimals) = rest.strip_prefix('.')
        && decimals.starts_with(|c: char| c.is_ascii_digit())
    {
        let end = start + length + 1 + word_at(decimals).len();
        return Err(RuleError::new(
            start..end,
            "a fraction",
            "a whole number: write a half as x / 2",
        ));
    }
    let number = text[..length].replace('_', "").parse::<u64>().ok();
    match number.and_then(|it| i64::try_from(it).ok()) {
        Some(number) => Ok((Term::Number(number), length)),
        None => Err(RuleError::new(
            start..start + length,
            "a number that overflows",
            "one below 2^63",
        )),
    }
}

/// Whether the text after a number continues it, as in `1,024`. It would be read as a tuple.
fn is_digit_group(text: &str, before: &[Spanned]) -> bool {
    let Some(after_comma) = text.strip_prefix(',') else {
        return false;
    };
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    // A phone's keyboard adds a space after a comma.
    let spaced = after_comma.trim_start();
    (digits(after_comma) == 3 && !is_in_first_argument(before))
        || (digits(spaced) >= 2 && spaced.starts_with('0'))
}

/// Whether the tokens end within the first argument of `min` or `max`, so that a comma must follow.
fn is_in_first_argument(tokens: &[Spanned]) -> bool {
    let mut depth = 0;
    for (index, (token, _)) in tokens.iter().enumerate().rev() {
        match token {
            Token::Close => depth += 1,
            Token::Open if depth > 0 => depth -= 1,
            Token::Open => {
                return matches!(
                    tokens[..index],
                    [.., (Token::Operator(Operator::Min | Operator::Max), _)]
                );
            }
            Token::Comma if depth == 0 => return false,
            _ => {}
        }
    }
    false
}

/// The name that `text` spells with other separators, such as `log view` or `last-op-view`, and its length there.
fn misjoined_name(rule: RuleName, text: &str) -> Option<(&'static str, usize)> {
    const WORDS_MAX: usize = 4;
    let (mut joined, mut rest, mut longest) = (String::new(), text, None);
    for _ in 0..WORDS_MAX {
        let word = word_at(rest);
        joined += &word.replace('_', "");
        rest = &rest[word.len()..];
        let field = joined.strip_prefix("log").unwrap_or(&joined);
        let spelled = NAMES.iter().find(|(name, same, _)| {
            rule.inputs().contains(name) && same.split(' ').any(|it| it == field)
        });
        if let Some(&(name, ..)) = spelled.filter(|_| !word.is_empty()) {
            longest = Some((name, text.len() - rest.len()));
        }
        rest = rest.trim_start_matches(|c| " .,:->'’".contains(c));
    }
    longest
}

fn name(rule: RuleName, text: &str, start: usize) -> Result<(Term, usize), RuleError> {
    if let Some(rest) = strip_token(text.trim_start_matches("math."), "ceil") {
        let range = start..start + text.len() - rest.len();
        return Err(RuleError::new(
            range,
            "there is no ceil",
            "(x + 1) / 2, which is half of x rounded up",
        ));
    }
    // A phone's keyboard adds a space after a dot.
    let field = text.strip_prefix("log.").map_or(text, str::trim_start);
    let rest = &field[word_at(field).len()..];
    let rest = rest
        .strip_prefix("()")
        .or(rest.strip_prefix("(log)"))
        .or(strip_token(rest, ".number"))
        .unwrap_or(rest);
    let length = text.len() - rest.len();
    let word = word_at(field).replace('_', "");
    let has_word = |words: &str| words.split(' ').any(|it| it == word);
    let mut suggestion = None;
    for &(name, same, similar) in &NAMES {
        let Some(index) = rule.inputs().iter().position(|&it| it == name) else {
            continue;
        };
        if has_word(same) {
            return Ok((Term::Input(index as u8), length));
        }
        let unprefixed = word.trim_start_matches("log");
        let is_typo = !suggest::closest_or(unprefixed, same.split(' '), "").is_empty();
        if has_word(similar) || (is_typo && suggestion.is_none()) {
            suggestion = Some(name.to_owned());
        }
    }
    let mut length = length;
    if let Some((name, spelled_length)) = misjoined_name(rule, text) {
        (suggestion, length) = (Some(name.to_owned()), spelled_length);
    }
    let found = format!("unknown name “{}”", excerpt_for_error(&text[..length]));
    let all = format!("one of {}", rule.inputs().join(", "));
    let error = RuleError::new(
        start..start + length,
        &found,
        suggestion.as_ref().unwrap_or(&all),
    );
    Err(RuleError {
        suggestion,
        ..error
    })
}
