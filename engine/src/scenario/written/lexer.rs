//! Splits a rule into tokens. It accepts the spellings of common languages, of mathematics and of URLs.

use std::ops::Range;

use super::RuleError;
use crate::scenario::problem::excerpt_for_error;
use crate::scenario::suggest;
use crate::vsr::written::RuleName;
use crate::vsr::written::expression::{Operator, Term};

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
const SPELLINGS: [(Token, &str); 17] = [
    (Token::Operand(Term::Bool(true)), "true"),
    (Token::Operand(Term::Bool(false)), "false"),
    (Token::Not, "! not ¬"),
    // Every number is whole already, so `floor` only groups.
    (Token::Open, "( [ （ open floor( math.floor( ⌊"),
    (Token::Close, ") ] ） close ⌋"),
    (Token::Comma, ", ， then"),
    (Token::Operator(Operator::Or), "| ∨"),
    (Token::Operator(Operator::And), "& ∧"),
    (Token::Operator(Operator::Equal), "= ==="),
    (Token::Operator(Operator::NotEqual), "≠ <> !== /="),
    (Token::Operator(Operator::AtMost), "≤ ⩽ =<"),
    (Token::Operator(Operator::AtLeast), "≥ ⩾ =>"),
    (Token::Operator(Operator::Subtract), "− –"),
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

/// Returns the tokens with their ranges. The last one is [`Token::End`].
pub(super) fn tokens(rule: RuleName, text: &str) -> Result<Vec<Spanned>, RuleError> {
    let is_padding = |c: char| c.is_whitespace() || "`'\"‘’“”\u{200b}\u{feff}".contains(c);
    let lowercase = text.to_ascii_lowercase();
    let whole = lowercase.trim_end_matches(|c| is_padding(c) || ";.".contains(c));
    let mut rest = whole.trim_start_matches(is_padding);
    rest = strip_token(rest, "return").unwrap_or(rest);
    let mut found = Vec::new();
    loop {
        rest = rest.trim_start_matches(is_padding);
        let start = whole.len() - rest.len();
        if rest.is_empty() {
            found.push((Token::End, start..start));
            return Ok(found);
        }
        let (token, length) = match fixed_token(rest) {
            Some(fixed) => fixed,
            None => operand(rule, rest, start)?,
        };
        found.push((token, start..start + length));
        let is_word = rest[..length].ends_with(is_word_character);
        rest = &rest[length..];
        // A URL joins its words with dots.
        rest = rest.strip_prefix('.').filter(|_| is_word).unwrap_or(rest);
    }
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
    // It would be read as a tuple.
    if rest.starts_with(",000") {
        let comma = start + length;
        return Err(RuleError::new(
            comma..comma + 1,
            "a comma within a number",
            "only digits, such as 1000",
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
