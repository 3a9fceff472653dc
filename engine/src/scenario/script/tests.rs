//! Script syntax: round trips, documentation coverage and error messages.

use super::*;
use crate::scenario::link::docs_tests::examples;
use crate::scenario::script::verb::{ALIASES, USAGES};
use crate::scenario::{Action, Effect, GroupCondition};
use crate::testing::manual_page;
use std::sync::LazyLock;

static DOCS: LazyLock<String> = LazyLock::new(|| manual_page("scripts"));

/// `UPDATE_EXPECT=1` regenerates the table.
#[test]
fn docs_have_the_table_of_verbs() {
    let (before, rest) = DOCS.split_once("| Verb | Effect |\n|---|---|\n").unwrap();
    let (_, after) = rest.split_once("\n\n").unwrap();
    let mut rows = Vec::from_iter(USAGES.iter().map(|usage| {
        let effect = Action::from_text(usage.examples[0]).unwrap().verb.effect();
        let section = match effect {
            Effect::Opens(kind) | Effect::Ends(kind) if kind.is_on_link() => 1,
            Effect::Opens(kind) | Effect::Ends(kind) if kind.is_on_disk() => 3,
            Effect::Opens(_) | Effect::Ends(_) => 0,
            Effect::Packet => 2,
            Effect::Damages => 4,
            Effect::Request => 5,
            Effect::Operates | Effect::Configures | Effect::Directs => 6,
            Effect::Asserts => 7,
        };
        let examples = usage.examples.join("` `");
        (section, format!("| `{examples}` |{} |\n", usage.doc))
    }));
    rows.sort_by_key(|row| row.0);
    let rows = String::from_iter(rows.into_iter().map(|row| row.1));
    let page = format!("{before}| Verb | Effect |\n|---|---|\n{rows}\n{after}");
    expect_test::expect_file!["../../../../docs/scripts.md"].assert_eq(&page);
}

#[test]
fn verb_examples_round_trip() {
    for usage in USAGES {
        for example in usage.examples {
            let action = Action::from_text(example).unwrap();
            assert_eq!(action.to_string(), *example);
            assert!(example.starts_with(usage.name));
        }
    }
}

#[test]
fn docs_list_every_trigger_and_condition() {
    for story in examples(&DOCS, "## Triggers") {
        assert_eq!(round_trip(story), story);
    }
    let shown = examples(&DOCS, "## Conditions");
    for condition in &shown {
        GroupCondition::from_text(condition).unwrap_or_else(|error| panic!("{error}"));
    }
    // The error for an invalid condition lists all valid ones.
    let help = GroupCondition::from_text("?").unwrap_err().expected;
    let (of_cluster, of_replica) = help
        .split_once("; or, for one replica, r1- followed by ")
        .unwrap();
    let of_replica = of_replica.split(" (append").next().unwrap();
    let of_replica = of_replica.split(", ").flat_map(|part| part.split(" or "));
    let of_replica = of_replica.map(|what| format!("r1-{what}"));
    let of_cluster = of_cluster.trim_start_matches("a condition: ").split(", ");
    let known = of_cluster
        .filter(|word| !word.is_empty())
        .map(str::to_owned);
    for known in known.chain(of_replica) {
        let word = known.trim_end_matches(|c: char| c.is_ascii_digit() || c == '-');
        let is_shown = |shown: &&str| shown.starts_with(word);
        assert!(shown.iter().any(is_shown), "{known} is not in the docs");
    }
}

#[test]
fn aliases_parse_as_the_verbs_that_the_docs_pair_them_with() {
    let pairs = examples(&DOCS, "## Aliases");
    assert_eq!(pairs.len(), 2 * ALIASES.len());
    for pair in pairs.chunks(2) {
        assert_eq!(Action::from_text(pair[0]).unwrap().to_string(), pair[1]);
    }
}

/// Parses a script and formats it again.
fn round_trip(script: &str) -> String {
    write_story(&parse_story("do", script).unwrap())
}

#[test]
fn scripts_with_optional_arguments_round_trip() {
    for script in [
        "when-not-r1-primary-v1.expect-not-same-log.100",
        "when-session-c0.expect-not-session-c1",
        "when-session-c0-2.expect-r0-session-c0",
        "when-executed-c0-2-02.expect-r1-disk-5",
        "a0.never-new-view_a0.never-not-primary.meta_a9.never-new-view.off",
        "a0.delay.012to012.3.exact_a0.delay.0to1.0",
        "a0.hold.0to1.Prepare.op5_a0.filter.0to1.Prepare-Reply.op6.g1_a0.filter.0to1.none.op6",
        "a0.set.jitter.no_a0.write.c0.meta_a0.read.c0.meta",
    ] {
        assert_eq!(round_trip(script), script);
    }
}

#[test]
fn op_prefix_is_optional_and_output_is_canonical() {
    let script = "a0.corrupt.1.5.both_a0.misdirect.1.5.op6_when-r1-head-op5.expect-commit-op5";
    assert_eq!(
        round_trip(script),
        "a0.corrupt.1.op5.both_a0.misdirect.1.op5.op6_when-r1-head-5.expect-commit-5"
    );
}

#[test]
fn script_errors_name_the_found_and_expected_value() {
    for (verb, found, expected) in [
        (
            "hold.0to1.Commit.op5",
            "Commit",
            "a single op: Prepare-PrepareOk-Reply-RepairPrepare",
        ),
        ("hold.0to1.Prepare.opx", "opx", "an op number of at least 1"),
        ("hold.0to1.none.op5", "none", "message types to hold"),
        ("delay.0to1.0.exact", "0", "1 to 10000000"),
        (
            "delay.0to1.3.about",
            "delay.0to1.3.about",
            "delay.0to2.3.exact",
        ),
        ("never-new-view.9", "9", "optionally followed by off"),
        ("never-nothing", "nothing", "a condition"),
        ("expect-not-not-primary", "not-primary", "a condition"),
        (
            "expect-executed-c0-2-9",
            "executed-c0-2-9",
            "executed-c0-2-02",
        ),
        ("expect-session-c0-1", "session-c0-1", "session-c0-2"),
    ] {
        let error = Action::from_text(verb).unwrap_err().to_string();
        assert!(
            error.contains(found) && error.contains(expected),
            "{verb}: {error}"
        );
    }
    let cluster = Cluster {
        replicas: 3,
        clients: 1,
        partitions: 1,
    };
    for condition in [
        "executed-c0-2-03",
        "session-c1",
        "not-r3-up",
        "r0-session-c1",
    ] {
        let condition = GroupCondition::from_text(condition).unwrap();
        assert!(condition.check(cluster).is_err(), "{condition}");
    }
}
