//! What the editor of written rules needs: their descriptions, and the result of parsing one.

use serde::Serialize;
use vsr::mutation::Mutation;
use vsr::written::RuleName;

use crate::error::InputError;
use crate::fuzz::rule_check::{case_names, default_seeds};
pub use crate::scenario::written::WrittenRule;
use crate::scenario::written::parse;
use crate::scenario::written::rule_named;
use crate::trace::labels::capitalised;

/// A rule that can be written.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct RuleInfo {
    name: RuleName,
    /// Its URL key.
    key: &'static str,
    question: &'static str,
    /// The start of a sentence that the expression completes.
    lead: &'static str,
    note: &'static str,
    names: Vec<RuleInput>,
    /// The operators and digits that deserve a button.
    symbols: Vec<&'static str>,
    /// The wrong expression to start from.
    start: &'static str,
    /// The planted bugs that the rule fixes.
    mutations: &'static [Mutation],
    hints: &'static [&'static str],
    /// One right expression. No check reads it.
    answer: &'static str,
    /// The names of its scripted cases.
    cases: Vec<&'static str>,
    seeds: u32,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct RuleInput {
    name: &'static str,
    meaning: &'static str,
}

struct Exercise {
    question: &'static str,
    note: &'static str,
    /// One for each of [`RuleName::inputs`].
    meanings: &'static [&'static str],
    symbols: &'static str,
    mutations: &'static [Mutation],
    hints: &'static [&'static str],
    answer: &'static str,
}

const COMMIT: Exercise = Exercise {
    question: "When does the primary commit an op?",
    note: "Division rounds down: 5 / 2 is 2.",
    meanings: &[
        "how many replicas have stored the op, the primary included",
        "how many replicas the cluster has, up or down",
    ],
    symbols: "> >= == + - * / ( ) 1 2 3",
    mutations: &[Mutation::CommitWithoutQuorum, Mutation::ReplyBeforeCommit],
    hints: &[
        "A view change hears from a majority. One of them must have the op.",
        "The cluster must also commit while a minority is down, whatever its size.",
        "Any two majorities share a replica. How many acks are more than half?",
    ],
    answer: "acks > replicas / 2",
};

const NEW_REQUEST: Exercise = Exercise {
    question: "When is a request new?",
    note: "A client’s numbers rise, and may skip. A retry keeps its number.",
    meanings: &[
        "the number that the client gave this request",
        "the highest number executed in this session, or 0",
    ],
    symbols: "> >= == != < + - && || 0 1",
    mutations: &[Mutation::ExecuteDuplicates],
    hints: &[
        "A client that gets no reply sends the same number again.",
        "The network can deliver an old copy after newer requests.",
        "Every number up to the last one is used up. Any other is new.",
    ],
    answer: "request > last",
};

const LOG: Exercise = Exercise {
    question: "Which log does a new primary take?",
    note: "In (a, b), a decides, and b breaks ties.",
    meanings: &[
        "how many ops it has",
        "the last view in which it was primary or backup",
        "its last op’s view: Raft’s lastLogTerm",
        "its commit number; a restart can lower it",
    ],
    symbols: "( , ) + - *",
    mutations: &[
        Mutation::LongestLogWins,
        Mutation::LastEntryWins,
        Mutation::SkipLogMerge,
    ],
    hints: &[
        "A primary that is cut off keeps adding ops that never commit.",
        "A view starts with everything that earlier views committed, and those ops keep their old view.",
        "Prefer the latest view. Within one view, a longer log contains a shorter one.",
    ],
    answer: "(log.view, log.length)",
};

#[must_use]
pub fn rule_catalog() -> Vec<RuleInfo> {
    let describe = |(name, exercise): (RuleName, &Exercise)| {
        let names = name.inputs().iter().zip(exercise.meanings);
        RuleInfo {
            name,
            key: name.key(),
            question: exercise.question,
            lead: name.lead(),
            note: exercise.note,
            names: names
                .map(|(name, meaning)| RuleInput { name, meaning })
                .collect(),
            symbols: exercise.symbols.split(' ').collect(),
            start: name.buggy_text(),
            mutations: exercise.mutations,
            hints: exercise.hints,
            answer: exercise.answer,
            cases: case_names(name),
            seeds: default_seeds(name),
        }
    };
    RuleName::ALL
        .into_iter()
        .zip([&COMMIT, &NEW_REQUEST, &LOG])
        .map(describe)
        .collect()
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum ParsedRule {
    Rule {
        /// The standard spelling.
        text: String,
        /// The value of the rule's URL key.
        value: String,
    },
    Error {
        message: String,
        /// In UTF-16 code units. The range is empty where something is missing.
        start: usize,
        end: usize,
        /// A replacement for the range.
        suggestion: Option<String>,
    },
}

/// Parses typed text, or the value of a URL key.
///
/// # Errors
/// If no rule has this name.
pub fn parse_rule(name: &str, text: &str) -> Result<ParsedRule, InputError> {
    let error = match parse(rule_named(name)?, text) {
        Ok(rule) => {
            return Ok(ParsedRule::Rule {
                text: rule.text(),
                value: rule.url_value(),
            });
        }
        Err(error) => error,
    };
    let (found, expected) = (capitalised(error.problem.found), error.problem.expected);
    let offset = |bytes: usize| text[..bytes].chars().map(char::len_utf16).sum();
    Ok(ParsedRule::Error {
        message: match error.suggestion.as_ref() == Some(&expected) {
            true => format!("{found}. Did you mean {expected}?"),
            false => format!("{found}. Expected {expected}."),
        },
        start: offset(error.range.start),
        end: offset(error.range.end),
        suggestion: error.suggestion,
    })
}
