//! Parses a card's `Write:` line, which asks the reader to write a rule.

use serde::Serialize;
use vsr::written::RuleName;

use crate::scenario::problem::Problem;
use crate::scenario::written::resembles_name;
use crate::scenario::written::{read_rule, rule_named};

/// The rule that a card asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct WriteStep {
    pub(super) rule: RuleName,
    /// The expression that the editor starts with.
    pub(super) start: String,
}

impl WriteStep {
    /// Reads `log` or `log, from log.view`. Anything else is prose, such as "Write: log entries go to disk".
    pub(super) fn parse(value: &str) -> Option<Result<Self, Problem>> {
        let value = value.trim().trim_end_matches('.');
        if let Ok(rule) = rule_named(value) {
            return Some(Ok(Self {
                rule,
                start: rule.buggy_text().to_owned(),
            }));
        }
        let (name, rest) = value.split_once([',', ' '])?;
        let rule = rule_named(name).ok()?;
        let typed = rest.trim_start().strip_prefix("from ")?;
        match read_rule(rule, typed) {
            Ok(start) => Some(Ok(Self {
                rule,
                start: start.text(),
            })),
            Err(error) => is_meant_as_rule(rule, typed).then(|| {
                let found = format!("{}: {}", error.what, error.found);
                Err(Problem::new(found, error.expected))
            }),
        }
    }
}

/// Whether the text has a name or a mistyped one, and is no phrase, unlike that of "Write: log, from op 3 onwards".
fn is_meant_as_rule(rule: RuleName, text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let mut operands = text.split(|c| "+*%<>=,()[]".contains(c)).map(str::trim);
    operands.any(|it| !it.contains(' ') && resembles_name(rule, it))
}
