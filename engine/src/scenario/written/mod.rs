//! Reads written rules from text, and puts them into a run (`docs/writing-rules.md`).

mod lexer;
mod parser;
mod plain;
#[cfg(test)]
pub(crate) mod tests;

use std::ops::Range;

use serde::Serialize;
use vsr::written::RuleName;
use vsr::written::expression::Expression;

use super::problem::{Problem, excerpt_for_error};
use super::script::message_text::from_hex;
use super::setting::Setting;
use super::suggest;
use super::values::Values;
use crate::error::InputError;
pub(super) use lexer::resembles_name;
pub(crate) use parser::{CHARACTERS_MAX, parse};

/// In a URL, it precedes the UTF-8 bytes of a rule as it was typed.
pub(super) const HEX_PREFIX: &str = "hex.";

const QUORUM_SETTINGS: [Setting; 2] = [Setting::ReplicationQuorum, Setting::ViewChangeQuorum];

/// Why a text is not a rule.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RuleError {
    /// In bytes. It is empty where something is missing.
    pub(crate) range: Range<usize>,
    pub(crate) problem: Problem,
    /// A replacement for `range`.
    pub(crate) suggestion: Option<String>,
}

impl RuleError {
    #[inline(never)]
    fn new(range: Range<usize>, found: &str, expected: &str) -> Self {
        Self {
            range,
            problem: Problem::new(found, expected),
            suggestion: None,
        }
    }
}

/// A run's written rule, for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct WrittenRule {
    name: RuleName,
    pub key: &'static str,
    pub text: String,
    /// The decision and the expression.
    pub sentence: String,
}

impl WrittenRule {
    pub(crate) fn of(expression: &Expression) -> Self {
        let (name, text) = (expression.rule, expression.text());
        Self {
            name,
            key: name.key(),
            sentence: format!("{} {text}", name.lead()),
            text,
        }
    }
}

pub(crate) fn rule_of_key(key: &str) -> Option<RuleName> {
    RuleName::ALL
        .into_iter()
        .find(|it| suggest::is_name(it.key(), key))
}

/// Accepts the rule's name or its URL key.
pub(crate) fn rule_named(text: &str) -> Result<RuleName, InputError> {
    let named = RuleName::ALL
        .into_iter()
        .find(|it| suggest::is_name(it.name(), text));
    named.or(rule_of_key(text)).ok_or_else(|| {
        InputError::new(
            "rule",
            excerpt_for_error(text),
            "commit, new-request or log",
        )
    })
}

/// Reads the value of the rule's URL key.
pub(crate) fn read_url_rule(rule: RuleName, value: &str) -> Result<Expression, InputError> {
    let typed = value.strip_prefix(HEX_PREFIX).and_then(from_hex);
    read_rule(rule, typed.as_deref().unwrap_or(value))
}

/// Like [`parse`], with the position in the error's text.
pub(crate) fn read_rule(rule: RuleName, text: &str) -> Result<Expression, InputError> {
    parse(rule, text).map_err(|error| {
        let position = text[..error.range.start].chars().count() + 1;
        let Problem { found, expected } = error.problem;
        InputError::new(
            rule.key(),
            format!("{found} at character {position}"),
            expected,
        )
    })
}

impl Values {
    /// Makes every replica decide `commit`, `new-request` or `log` by an expression, such as `acks > replicas / 2`.
    ///
    /// # Errors
    /// If the name is unknown, or the expression is invalid for it.
    pub fn write_rule(&mut self, name: &str, expression: &str) -> Result<(), InputError> {
        self.written.set(read_rule(rule_named(name)?, expression)?);
        Ok(())
    }

    #[doc(hidden)]
    #[must_use]
    pub fn written_rules(&self) -> Vec<WrittenRule> {
        self.written.iter().map(WrittenRule::of).collect()
    }

    /// Gives randomly drawn settings the disabled and written rules of `other`.
    #[doc(hidden)]
    pub fn adopt_rules(&mut self, other: &Self) {
        self.mutations = other.mutations;
        for &expression in other.written.iter() {
            self.adopt_rule(expression);
        }
    }

    /// Puts a rule into randomly drawn settings, whose quorum sizes give way to it.
    pub(crate) fn adopt_rule(&mut self, expression: Expression) {
        self.written.set(expression);
        if expression.rule == RuleName::Commit {
            for quorum in QUORUM_SETTINGS {
                quorum.write(0, self);
            }
        }
    }

    pub(super) fn validate_written_rules(&self) -> Result<(), InputError> {
        match QUORUM_SETTINGS.into_iter().find(|it| it.read(self) != 0) {
            Some(quorum) if self.written.has(RuleName::Commit) => Err(InputError::new(
                RuleName::Commit.key(),
                format!("combined with {}", quorum.name()),
                "a written commit rule or configured quorums, not both",
            )),
            _ => Ok(()),
        }
    }
}
