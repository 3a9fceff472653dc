//! Parses and formats actions. `table` lists the verbs, and `sim/script/` executes them.

mod arguments;
mod description;
mod table;

pub(crate) use arguments::Target;
pub(crate) use description::{Effect, Needs, Tool};
pub(in crate::scenario) use table::USAGES;
pub use table::Verb;

use std::fmt;

use super::group_name::GroupName;
use crate::error::InputError;
use crate::scenario::problem::{Problem, excerpt_for_error};
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// The syntax of a verb, for error messages.
pub(in crate::scenario) struct Usage {
    /// The verb's name, such as `crash`. A name that ends in a hyphen is followed by a condition.
    pub(in crate::scenario) name: &'static str,
    pub(in crate::scenario) examples: &'static [&'static str],
    /// A description of the arguments.
    arguments: &'static str,
    #[cfg(test)]
    pub(in crate::scenario) doc: &'static str,
}

/// Supplies verb arguments of one type to the action fuzzer.
pub(crate) trait ArgumentSource<T> {
    fn argument(&mut self) -> Option<T>;
}

/// `(alias, verb)` pairs. Output uses the canonical verb name, which is part of the run hash.
pub(in crate::scenario) const ALIASES: [(&str, &str); 10] = [
    ("reseed", "luck"),
    ("quiesce", "settle"),
    ("partition", "cut"),
    ("one-way", "mute"),
    ("reconnect", "join"),
    ("duplicate", "dup"),
    ("erase", "punch"),
    ("ignore-fsync", "lie"),
    ("fail-fsync", "fail-sync"),
    ("disable-rule", "mutate"),
];

/// The maximum timeout, clog duration or delay in an action.
pub(crate) const ACTION_TICKS_MAX: u32 = 10_000_000;

/// The maximum disk latency multiplier.
const SLOW_FACTOR_MAX: u32 = 1_000;

impl Verb {
    /// Returns the examples of every verb except assertions, under each of its aliases too.
    pub fn examples() -> Vec<String> {
        let mut examples = Vec::new();
        for usage in USAGES.iter().filter(|usage| !usage.name.ends_with('-')) {
            let aliases = ALIASES.iter().filter(|(_, verb)| *verb == usage.name);
            for name in aliases.map(|(alias, _)| *alias).chain([usage.name]) {
                examples.extend(
                    usage
                        .examples
                        .iter()
                        .map(|it| it.replacen(usage.name, name, 1)),
                );
            }
        }
        examples
    }

    fn parse(words: &[&str]) -> Result<Self, Problem> {
        let Some((&name, words)) = words.split_first() else {
            let names = names().collect::<Vec<_>>().join(", ");
            return Err(Problem::new("nothing", format!("a verb: {names}")));
        };
        for before in ["expect-", "never-"] {
            if let Some(condition) = name.strip_prefix(before) {
                return Self::read(before, &[&[condition][..], words].concat());
            }
        }
        let alias = ALIASES.iter().find(|(alias, _)| *alias == name);
        Self::read(alias.map_or(name, |(_, verb)| verb), words)
    }
}

fn names() -> impl Iterator<Item = &'static str> {
    USAGES.iter().map(|usage| match usage.name {
        "expect-" => "expect-CONDITION",
        "never-" => "never-CONDITION",
        name => name,
    })
}

fn usage_error(name: &str, words: &[&str]) -> Problem {
    let usages = USAGES.iter().filter(|usage| usage.name == name);
    let usages =
        usages.map(|usage| format!("{}: {}", usage.arguments, usage.examples.join(" or ")));
    let usages: Vec<String> = usages.collect();
    if usages.is_empty() {
        let some = "a verb, such as crash.2, cut.01-2, heal or write.c0";
        let known = names().chain(ALIASES.map(|(alias, _)| alias));
        return Problem::invalid(name, suggest::closest_or(name, known, some));
    }
    let found = match words {
        [] => format!("{name} without arguments"),
        _ if name.ends_with('-') => excerpt_for_error(&format!("{name}{}", words.join("."))),
        _ => excerpt_for_error(&format!("{name}.{}", words.join("."))),
    };
    Problem::new(found, usages.join("; "))
}

/// A [`Verb`], optionally aimed at one consensus group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    pub verb: Verb,
    /// The target group. `None` means the first topic partition, or every group for a network fault.
    pub group: Option<GroupName>,
}

impl Action {
    /// Creates an action with no target group.
    #[must_use]
    pub(crate) fn of(verb: Verb) -> Self {
        Self { verb, group: None }
    }

    /// Parses an action in script syntax, such as `crash.0`.
    ///
    /// # Errors
    /// If the verb is unknown or its arguments are invalid.
    pub fn from_text(text: &str) -> Result<Self, InputError> {
        Self::parse(text)
            .map_err(|problem| problem.at(format!("action {}", excerpt_for_error(text))))
    }

    /// Checks that the replicas and clients in the action exist in the cluster.
    ///
    /// # Errors
    /// If one does not exist. Groups are not checked, since they are created and deleted during a
    /// run.
    pub(crate) fn validate(&self, cluster: Cluster) -> Result<(), InputError> {
        self.check(cluster)
            .map_err(|problem| problem.at(format!("action {self}")))
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let mut words: Vec<&str> = text.split('.').collect();
        let group = match words[..] {
            // The text of a `send` may look like a group name, such as `g0`.
            ["send", _, _] => None,
            _ => words.last().and_then(|word| GroupName::parse(word)),
        };
        if group.is_some() {
            words.pop();
        }
        let verb = Verb::parse(&words).or_else(|problem| match words[..] {
            // The dot of a last argument such as `1.5s` is no separator.
            [ref before @ .., whole, decimals]
                if decimals.starts_with(char::is_numeric)
                    && decimals.ends_with(['s', 'n'])
                    && whole.parse::<u32>().is_ok() =>
            {
                let time = format!("{whole}.{decimals}");
                Verb::parse(&[before, &[&time]].concat()).map_err(|_| problem)
            }
            _ => Err(problem),
        })?;
        match group {
            Some(group) if !verb.takes_group() => Err(Problem::new(
                format!("group {group}"),
                format!("{verb} without a group"),
            )),
            _ => Ok(Self { verb, group }),
        }
    }

    pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        self.verb.check(cluster)
    }
}

impl From<Verb> for Action {
    fn from(verb: Verb) -> Self {
        Self::of(verb)
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.verb.fmt(f)?;
        match self.group {
            Some(group) => write!(f, ".{group}"),
            None => Ok(()),
        }
    }
}
