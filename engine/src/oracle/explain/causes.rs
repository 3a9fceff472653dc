//! Tracks unsafe quorums and disabled rules, so that the description of a violation can name them.

use vsr::collections::sort_by_key;
use vsr::mutation::{Mutation, Mutations};

use super::assumptions::BrokenAssumptions;
use crate::oracle::configurations::Sizes;
use crate::trace::rule_summary;

/// At most this many disabled rules are named in full. The rest appear as codes.
const SPELLED_OUT_MAX: usize = 3;

#[derive(Debug, Default)]
pub(in crate::oracle) struct Causes {
    disabled: Mutations,
    was_any_disabled: bool,
    /// Sentences that quote the written rules. No checker gets more of them than this text.
    written: String,
    /// The rules whose absence has changed a decision.
    triggered: Mutations,
    pub(in crate::oracle) assumptions: BrokenAssumptions,
    quorum_warning: Option<String>,
}

impl Causes {
    pub(in crate::oracle) fn new(sizes: Sizes) -> Self {
        let view = sizes.first_view();
        let members = sizes.members(view).len();
        Self {
            quorum_warning: sizes.quorums(view).warning("Unsafe quorums", members),
            ..Self::default()
        }
    }

    /// Records that a disabled rule changed a decision.
    pub(in crate::oracle) fn record_triggered(&mut self, mutation: Mutation) {
        self.triggered = self.triggered.with(mutation, true);
    }

    pub(in crate::oracle) fn set_disabled(&mut self, mutation: Mutation, disabled: bool) {
        self.disabled = self.disabled.with(mutation, disabled);
        self.was_any_disabled |= disabled;
    }

    /// A written rule disables the built-in one.
    pub(in crate::oracle) fn add_written_rule(&mut self, name: &str, text: &str) {
        self.written += &format!(" Written {name} rule: “{text}”.");
        self.was_any_disabled = true;
    }

    /// Whether only a bug could cause a violation.
    pub(in crate::oracle) fn is_empty(&self) -> bool {
        !self.was_any_disabled && self.are_assumptions_met()
    }

    /// Whether the quorums intersect, and every fault is within the fault atlas.
    pub(in crate::oracle) fn are_assumptions_met(&self) -> bool {
        self.quorum_warning.is_none() && self.assumptions.named.is_empty()
    }

    /// Turns a clause about a violation into a sentence, followed by the disabled rules.
    pub(in crate::oracle) fn format_summary(&self, clause: &str) -> String {
        // The first letter is always ASCII, which keeps the large Unicode case tables out.
        let mut capitalized = clause.to_owned();
        if let Some(first) = capitalized.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        if let Some(warning) = &self.quorum_warning {
            capitalized = format!("{capitalized}. {warning}");
        }
        format!(
            "{}.{}{}",
            self.with_assumptions(capitalized),
            self.describe_disabled_rules(),
            self.written
        )
    }

    /// Appends the faults that broke the protocol's assumptions, if there were any.
    pub(in crate::oracle) fn with_assumptions(&self, text: String) -> String {
        match self.assumptions.describe() {
            Some(faults) => format!("{text}. {faults}"),
            None => text,
        }
    }

    /// Lists every disabled rule, beginning with those that have had a hit.
    fn describe_disabled_rules(&self) -> String {
        let mut rules: Vec<Mutation> = self.disabled.iter().collect();
        sort_by_key(&mut rules, |&rule| !self.triggered.contains(rule));
        let names = rules.iter().enumerate().map(|(index, &rule)| {
            if index < SPELLED_OUT_MAX {
                format!("“{}”", rule_summary(rule))
            } else {
                rule.name().to_owned()
            }
        });
        match &names.collect::<Vec<_>>()[..] {
            [] => String::new(),
            [one] => format!(" Disabled rule: {one}."),
            all => format!(" Disabled rules: {}.", all.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_without_a_hit_keep_their_order() {
        let mut causes = Causes::default();
        for code in ["M01", "M23", "M37", "M38"] {
            causes.set_disabled(Mutation::from_name(code).unwrap(), true);
        }
        assert!(causes.format_summary("x").ends_with(", M38."));
    }

    #[test]
    fn names_every_disabled_rule_with_triggered_ones_first() {
        let mut causes = Causes::default();
        assert_eq!(causes.format_summary("lost"), "Lost.");
        for code in ["M01", "M03", "M17", "M25", "M26"] {
            causes.set_disabled(Mutation::from_name(code).unwrap(), true);
        }
        causes.set_disabled(Mutation::TruncateOnOneNack, false);
        causes.record_triggered(Mutation::AckBeforeSync);
        assert_eq!(
            causes.format_summary("lost"),
            "Lost. Disabled rules: “fsync before ack”, “commit only with a quorum”, \
             “reply only after commit”, M26."
        );
    }
}
