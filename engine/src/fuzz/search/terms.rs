//! Parses the goal, tools and budget of a search, as people type them.

use crate::error::InputError;
use crate::oracle::Invariant;
use crate::run::monitor::Monitor;
use crate::run::normalize_condition;
use crate::scenario::Cluster;
use crate::scenario::challenge::{Challenge, Term};

/// Tools that a challenge may allow, but whose actions are never drawn.
const UNSUPPORTED_TOOLS: [&str; 2] = ["mutate", "disable-rule"];

/// What a search looks for and may use, in the syntax of a challenge's fields.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SearchTerms<'a> {
    /// Conditions joined by `and`, optionally followed by `for 30 s` and `within 2 min`.
    pub(crate) goal: &'a str,
    /// `None` allows the default tools of a challenge.
    pub(crate) tools: Option<&'a str>,
    /// `None` is unlimited.
    pub(crate) budget: Option<&'a str>,
    /// Gets every tick of the search.
    #[doc(hidden)]
    pub monitor: Monitor,
}

impl<'a> SearchTerms<'a> {
    #[must_use]
    pub fn new(goal: &'a str, tools: Option<&'a str>, budget: Option<&'a str>) -> Self {
        Self {
            goal,
            tools,
            budget,
            monitor: Monitor::default(),
        }
    }

    pub(super) fn parse(&self, cluster: Cluster) -> Result<Challenge, InputError> {
        let mut terms = Challenge::default();
        let goal = normalize_condition(&self.goal.replace([',', '&'], " and "));
        // Each clause begins with its keyword.
        let mut clauses = vec![("and", Vec::new())];
        for word in goal.split('-').filter(|word| !word.is_empty()) {
            match clauses.last_mut() {
                Some((_, words)) if !matches!(word, "and" | "for" | "within") => words.push(word),
                _ => clauses.push((word, Vec::new())),
            }
        }
        for (keyword, words) in clauses {
            let text = words.join("-");
            let parsed = match keyword {
                "for" => terms.set("hold", &words.join(" "), cluster),
                "within" => terms.set("time limit", &words.join(" "), cluster),
                _ if words.is_empty() => Ok(()),
                _ => Term::parse(&resolve_alias(text), cluster).map(|it| terms.goal.push(it)),
            };
            parsed.map_err(|problem| problem.at("goal"))?;
        }
        if terms.goal.is_empty() {
            let expected = "violation, lost-write, two-primaries or a condition such as r1-primary";
            return Err(InputError::new("goal", "no condition", expected));
        }
        for (field, value) in [("tools", self.tools), ("budget", self.budget)] {
            if let Some(value) = value {
                let parsed = terms.set(field, value, cluster);
                parsed.map_err(|problem| problem.at(field))?;
            }
        }
        let mut tools = terms.tools.names().iter();
        if let Some(&tool) = tools.find(|tool| UNSUPPORTED_TOOLS.contains(tool)) {
            let expected = "a fault or a request; disable rules in the run itself";
            return Err(InputError::new("tools", tool, expected));
        }
        Ok(terms)
    }
}

/// Accepts `view-change`, as "Run until" does, and a bare invariant such as `I4`.
fn resolve_alias(condition: String) -> String {
    let mut invariants = Invariant::CHECKED.into_iter();
    if invariants.any(|it| it.id().eq_ignore_ascii_case(&condition)) {
        format!("violation-{condition}")
    } else if condition == "view-change" {
        "new-view".to_owned()
    } else {
        condition
    }
}
