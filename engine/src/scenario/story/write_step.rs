//! Parses a card's `Write:` line, which asks the reader to write a rule.

use serde::Serialize;

use crate::scenario::written::parse;
use crate::vsr::written::RuleName;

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
    pub(super) fn parse(value: &str) -> Option<Self> {
        let value = value.trim().trim_end_matches('.');
        if let Ok(rule) = RuleName::from_text(value) {
            return Some(Self {
                rule,
                start: rule.buggy_text().to_owned(),
            });
        }
        let (name, rest) = value.split_once([',', ' '])?;
        let rule = RuleName::from_text(name).ok()?;
        let start = parse(rule, rest.trim_start().strip_prefix("from ")?)
            .ok()?
            .text();
        Some(Self { rule, start })
    }
}
