//! The tools (kinds of action, such as crash or partition) that a challenge allows.

use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::problem::Problem;
use crate::scenario::script::verb::{ALIASES, Effect, Verb};
use crate::scenario::suggest;

const DEFAULT: [&str; 7] = [
    "crash",
    "restart",
    "partition",
    "clog",
    "heal",
    "send",
    "read",
];

/// Tools that allow several script verbs. The first verb is also an alias of the tool.
const GROUPS: [(&str, &[&str]); 6] = [
    ("partition", &["cut", "mute", "join"]),
    ("one-way", &["mute", "join"]),
    ("send", &["write", "send"]),
    ("read", &["read-back", "read"]),
    ("pause", &["pause", "resume"]),
    ("hold", &["hold", "release"]),
];

/// The kinds of action that a challenge allows. Defaults to those in the web UI's toolbar.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tools(Vec<&'static str>);

impl Tools {
    /// Returns the tool names in the order that the challenge lists them.
    #[must_use]
    pub fn names(&self) -> &[&'static str] {
        if self.0.is_empty() { &DEFAULT } else { &self.0 }
    }

    #[must_use]
    pub(crate) fn allows(&self, verb: Verb) -> bool {
        let text = verb.to_string();
        let name = text.split('.').next().unwrap_or_default();
        // Only the undo of an armed fault has a verb of its own and no group.
        let disarms = matches!(verb, Verb::Disarm(_)) && self.arms();
        disarms
            || self.allows_as_heal(verb)
            || self.names().iter().any(|tool| Self::covers(tool, name))
    }

    fn arms(&self) -> bool {
        let armed = FaultKind::ALL
            .iter()
            .filter(|it| it.impact() == Impact::Armed);
        let mut verbs = armed.map(|it| it.description().tool);
        verbs.any(|verb| self.names().iter().any(|tool| Self::covers(tool, verb)))
    }

    /// Whether a tool allows every action of the script verb with this name.
    pub(crate) fn covers(tool: &str, name: &str) -> bool {
        match GROUPS.iter().find(|(group, _)| *group == tool) {
            Some((_, verbs)) => verbs.contains(&name),
            None => resolve_verb_alias(tool) == name,
        }
    }

    /// Whether the `heal` tool is allowed and `verb` removes a fault.
    pub(super) fn allows_as_heal(&self, verb: Verb) -> bool {
        matches!(verb.effect(), Effect::Ends(_)) && self.names().contains(&"heal")
    }

    pub(super) fn add(&mut self, words: &[&str]) -> Result<(), Problem> {
        let known = || {
            let verbs = Verb::row_names().filter(|name| !name.ends_with('-'));
            verbs.chain(ALIASES.map(|(alias, _)| alias))
        };
        let mut previous = "";
        for &word in words {
            // "one-way cuts" is one tool, and must not allow two-way cuts.
            if std::mem::replace(&mut previous, word) == "one-way" && matches!(word, "cut" | "cuts")
            {
                continue;
            }
            let name = known().find(|&name| name == word).ok_or_else(|| {
                let some = "a tool, such as crash, restart, partition, one-way, clog, heal or send";
                Problem::invalid(word, suggest::closest_or(word, known(), some))
            })?;
            let group = GROUPS.iter().find(|(_, verbs)| verbs[0] == name);
            let name = group.map_or(name, |(tool, _)| tool);
            if !self.0.contains(&name) {
                self.0.push(name);
            }
        }
        Ok(())
    }
}

fn resolve_verb_alias(tool: &str) -> &str {
    let alias = ALIASES.iter().find(|(alias, _)| *alias == tool);
    alias.map_or(tool, |(_, verb)| verb)
}
