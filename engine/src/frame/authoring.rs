//! Autocomplete terms for the story editor, and the `Settings:` field that reproduces a run.

use serde::Serialize;
use vsr::ids::REPLICAS_MAX;
use vsr::kind::MessageKind;
use vsr::kind::MessageType;
use vsr::mutation::Mutation;

use crate::scenario::{
    Action, CARD_MARKS, Condition, Profile, Run, STORY_TERMS, Setting, Story, Verb, encode, words,
};
use crate::trace::action_summary;

/// One example of each form of condition.
const CONDITIONS: &str = "primary no-primary view-1 new-view reply replies-5 replied-c0-2 executed-c0-2 \
    executed-c0-2-02 session-c0 session-c0-2 acks-1 commit commit-5 same-log same-log-02 violation violation-I4 \
    config-2 sealed reconfigured r1-member \
    r1-up r1-down r1-primary r1-primary-v1 r1-normal r1-view-change r1-recovering r1-abdicated r1-voted-v1 r1-view-1 r1-head-5 \
    r1-disk-5 r1-commit-5 r1-acks-1 r1-executed-c0-2 r1-session-c0";

const GOALS: [(&str, &str); 3] = [
    ("two-primaries", "two replicas are primary at once"),
    ("lost-write", "an acknowledged write is lost"),
    ("no-commits", "no op commits"),
];

const OUTCOMES: [(&str, &str); 16] = [
    (
        "surviving-write",
        "the write is acknowledged, and a later view's primary has it",
    ),
    (
        "adopted-write",
        "the new primary lacked the write, and found it in another replica's log",
    ),
    ("lost-write", "an acknowledged write is lost"),
    ("acked-write", "the write is acknowledged and not lost"),
    ("pending-write", "the write has no reply yet"),
    ("sent-write", "the write exists; sent-write.plum names one"),
    (
        "truncated-write",
        "a primary prepared the write, and later truncated it",
    ),
    ("r1-has-write", "R1's log has the write"),
    (
        "r1-refused-Prepare",
        "R1 just refused such a message from an older view",
    ),
    ("cut-0-12", "these two sides are partitioned"),
    (
        "clogged-0-1",
        "this link is clogged both ways; 0to1 is one way",
    ),
    (
        "no-other-faults",
        "no fault is active but the cuts and clogs on this line",
    ),
    ("serving", "a primary has a quorum"),
    ("no-quorum", "nothing can commit while the faults last"),
    ("idle-1s", "the reader has not acted for this long"),
    ("otherwise", "always true"),
];

const PLACEHOLDERS: [(&str, &str); 7] = [
    ("write", "the write's text"),
    ("op", "the write's op, once it is acknowledged"),
    ("copies", "the replicas that have the acknowledged write"),
    ("primary", "the primary that has a quorum"),
    ("view", "that primary's view"),
    (
        "winner",
        "the replica that had the write, and whose log won the view change",
    ),
    (
        "damage",
        "the run's disk wipes, disk faults and disabled rules",
    ),
];

const FIELDS: [(&str, &str); 17] = [
    ("Settings", "the cluster, as URL keys"),
    ("Rules", "the rules that Break it disables"),
    ("Source", "a reference or URL"),
    ("Topic", "the library section"),
    ("Level", "the difficulty"),
    ("Tags", "search terms"),
    ("Language", "a language tag, such as de, zh or ar"),
    ("Terms", "the terms that its pictures use, such as majority"),
    ("Goal", "challenge: the conditions to reach"),
    (
        "Hold",
        "challenge: how long the goal must hold, such as 5 s",
    ),
    ("Tools", "challenge: the allowed tools"),
    ("Budget", "challenge: 2 actions, or 3 links"),
    ("Time limit", "challenge: 30 s, or 3000 ticks"),
    ("Hint", "challenge: a hint; repeat for more"),
    ("Explanation", "challenge: shown once it is solved"),
    (
        "Goal part",
        "lesson: a condition on the way to the goal, and its label",
    ),
    (
        "Show me",
        "lesson: an attack that reaches the goal, such as 110.crash.0",
    ),
];

/// All terms that the story editor can autocomplete.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Vocabulary {
    verbs: Vec<Term>,
    conditions: Vec<Term>,
    /// The conditions again for each replica id, with that replica in place of R1.
    conditions_by_replica: Vec<Vec<Term>>,
    goals: Vec<Term>,
    /// The conditions that only an `Outcome:` line can use.
    outcomes: Vec<Term>,
    placeholders: Vec<Term>,
    tools: Vec<Term>,
    rules: Vec<Term>,
    messages: Vec<Term>,
    /// The keywords of a `Marks:` line.
    marks: Vec<Term>,
    /// The values of `Terms:`.
    story_terms: Vec<Term>,
    fields: Vec<Term>,
    levels: Vec<Term>,
    settings: Vec<SettingTerm>,
    /// An example of each sentence that the diagnosis generates.
    sentences: Vec<String>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Term {
    label: String,
    detail: String,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct SettingTerm {
    label: &'static str,
    detail: &'static str,
    /// The allowed values, or the default for a numeric setting.
    values: Vec<String>,
    /// Whether the `set` action can change this setting during a run.
    live: bool,
}

fn term(label: &str, detail: &str) -> Term {
    Term {
        label: label.to_owned(),
        detail: detail.to_owned(),
    }
}

fn message_term(kind: MessageKind) -> Term {
    let sharing = MessageType::TABLE[MessageKind::ALL.len()..].iter();
    let names = Vec::from_iter(sharing.filter(|it| it.2 == kind).map(|it| it.1));
    let lead = if names.is_empty() {
        ""
    } else {
        "also matches "
    };
    term(kind.name(), &format!("{lead}{}", names.join(", ")))
}

fn describe(action: &str) -> String {
    Action::from_text(action)
        .map(action_summary)
        .unwrap_or_default()
}

/// The terms of the story format and the script language, with descriptions.
#[must_use]
pub fn vocabulary() -> Vocabulary {
    let condition = |label: &str| {
        let clause = Condition::parse(label).map(words::describe_condition);
        term(label, &clause.unwrap_or_default())
    };
    let examples = Verb::examples();
    let mut tools: Vec<&str> = examples
        .iter()
        .filter_map(|it| it.split('.').next())
        .collect();
    tools.dedup();
    let mut verbs = vec![
        term("expect-", "assert that a condition becomes true"),
        term("never-", "assert that a condition stays false"),
    ];
    verbs.extend(examples.iter().map(|it| term(it, &describe(it))));
    Vocabulary {
        verbs,
        conditions: CONDITIONS.split(' ').map(condition).collect(),
        conditions_by_replica: (0..REPLICAS_MAX)
            .map(|id| {
                let labels = CONDITIONS.replace("r1-", &format!("r{id}-"));
                labels.split(' ').map(condition).collect()
            })
            .collect(),
        goals: GOALS.map(|(label, detail)| term(label, detail)).into(),
        outcomes: OUTCOMES.map(|(label, detail)| term(label, detail)).into(),
        placeholders: PLACEHOLDERS
            .map(|(label, detail)| term(label, detail))
            .into(),
        tools: tools.iter().map(|name| term(name, "")).collect(),
        rules: Mutation::all()
            .map(|rule| term(rule.name(), rule.rule()))
            .collect(),
        messages: MessageKind::ALL.map(message_term).into(),
        marks: CARD_MARKS.map(|it| term(it.1[0], it.2)).into(),
        story_terms: STORY_TERMS.map(|it| term(it.1[0], it.2)).into(),
        fields: FIELDS.map(|(label, detail)| term(label, detail)).into(),
        levels: ["beginner", "intermediate", "advanced"]
            .map(|level| term(level, ""))
            .into(),
        settings: settings(),
        sentences: crate::diagnosis::example_sentences(),
    }
}

fn settings() -> Vec<SettingTerm> {
    let run = Run::default();
    let key = |label, detail, values| SettingTerm {
        label,
        detail,
        values,
        live: false,
    };
    let mut settings = vec![
        key("seed", "the source of all randomness", vec![]),
        key("replicas", "number of replicas", vec![]),
        key("clients", "number of clients", vec![]),
        key("partitions", "number of topic partitions", vec![]),
        key(
            "faults",
            "random fault profile",
            Profile::all().map(|it| it.name().to_owned()).collect(),
        ),
        key("mutations", "disabled rules", vec![]),
    ];
    for setting in Setting::all() {
        let default = setting.text_for_link(setting.read(&run));
        let values = if default.starts_with(|first: char| first.is_ascii_digit()) {
            vec![default]
        } else {
            setting
                .range()
                .map(|value| setting.text_for_link(value))
                .collect()
        };
        settings.push(SettingTerm {
            live: setting.changes_while_running(),
            ..key(setting.name(), setting.meaning(), values)
        });
    }
    settings
}

/// Returns a story's `Settings:` field for this run, including settings made by a built-in story.
#[must_use]
pub fn story_settings(run: Run) -> String {
    let link = encode(&Run {
        story: Story::custom(Vec::new()),
        acts: Vec::new(),
        at: None,
        expected_hash: None,
        ..run
    });
    let pairs = link
        .split('&')
        .filter(|pair| !pair.starts_with("v=") && !pair.starts_with("epoch="));
    pairs.collect::<Vec<_>>().join("&")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{ParsedStory, decode};

    #[test]
    fn every_story_field_is_offered() {
        for field in ["Topic", "Level", "Tags", "Settings", "Rules", "Source"] {
            assert!(FIELDS.iter().any(|(name, _)| *name == field), "{field}");
        }
    }

    #[test]
    fn every_outcome_term_parses_and_every_placeholder_is_offered() {
        for (label, _) in OUTCOMES {
            let term = crate::scenario::OutcomeTerm::parse(label, Run::default().cluster);
            assert!(term.is_ok(), "{label}");
        }
        assert_eq!(PLACEHOLDERS.map(|it| it.0), crate::scenario::PLACEHOLDERS);
    }

    #[test]
    fn every_verb_and_condition_parses() {
        let Vocabulary {
            verbs, conditions, ..
        } = vocabulary();
        for Term { label, detail } in verbs.iter().chain(&conditions) {
            assert!(!detail.is_empty(), "{label}");
        }
    }

    #[test]
    fn every_condition_that_the_parser_lists_is_offered() {
        let expected = Action::from_text("expect-zzzzzz").unwrap_err().expected;
        let listed: Vec<&str> = expected
            .split([',', ';'])
            .map(str::trim)
            .filter(|it| !it.contains(' ') && *it != "or")
            .collect();
        assert!(listed.len() > 25, "{expected}");
        for name in listed {
            assert!(
                CONDITIONS
                    .split(' ')
                    .any(|it| it.trim_start_matches("r1-") == name),
                "{name}"
            );
        }
    }

    #[test]
    fn settings_reproduce_the_cluster() {
        for seed in 0..8 {
            for keys in [
                "faults=swarm",
                "faults=swarm-3&do=5.heal",
                "story=a3&faults=heavy&mutations=M01",
            ] {
                let run = decode(&format!("v=1&seed={seed}&{keys}")).unwrap();
                let text = format!(
                    "# T\n\nSettings: `{}`\n\n## C\n\n    heal\n",
                    story_settings(run.clone())
                );
                let copy = decode(&encode(&ParsedStory::read(&text).unwrap().run)).unwrap();
                assert_eq!(
                    Run {
                        story: run.story.clone(),
                        ..copy
                    },
                    run
                );
            }
        }
    }
}
