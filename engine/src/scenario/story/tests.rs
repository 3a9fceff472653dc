//! Tests of the story parser: fields, cards, actions and errors.

use vsr::mutation::Mutation;

use super::card::CARD_WORDS_MAX;
use super::{ActionButton, Answer, ParsedStory, STORY_BYTES_MAX};
use crate::scenario::{decode, write_story};

const STORY: &str = "\
# The longest log is lying

An isolated primary hoards writes that nobody else saw.

Settings: `clients=2&load=0`

Rules: M06, M08

Source: Liskov and Cowling, *Viewstamped Replication Revisited*

## All agree

    0.warm.1

Each client has had one reply.

## Replica 0 is cut off

```
cut.0-12
write.c0.to0
```

It still thinks that it leads.
Who leads next?

- [ ] Replica 0, with the longest log
- [x] Replica 1, which is next in the ring

## The longest log lost

    when-r1-primary-v1.join.0-12 expect-same-log
";

fn read(text: &str) -> ParsedStory {
    ParsedStory::read(text).unwrap()
}

/// Returns the line number and offending text of each error.
fn problems(text: &str) -> Vec<(u32, String)> {
    let problems = read(text).problems.into_iter();
    problems
        .map(|problem| (problem.line, problem.found))
        .collect()
}

#[test]
fn markdown_parses_into_a_run_and_cards() {
    let story = read(STORY);
    assert_eq!(story.problems, []);
    assert_eq!(story.title, "The longest log is lying");
    assert_eq!(
        story.hook,
        "An isolated primary hoards writes that nobody else saw."
    );
    assert_eq!(
        story.rules,
        [Mutation::LongestLogWins, Mutation::SkipLogMerge]
    );
    assert_eq!(story.sources.len(), 1);
    let script =
        "0.warm.1_a1.cut.0-12_a0.write.c0.to0_when-r1-primary-v1.join.0-12_a0.expect-same-log";
    let link = format!("v=1&clients=2&load=0&do={script}");
    assert_eq!(story.run, decode(&link).unwrap());
    assert_eq!(write_story(story.run.story.actions()), script);
    let cards: Vec<_> = story.cards.iter().map(|card| card.after_actions).collect();
    assert_eq!(cards, [1, 3, 5], "each card is shown after its own actions");
    let quiz = &story.cards[1];
    assert_eq!(quiz.text, "It still thinks that it leads. Who leads next?");
    assert_eq!(
        quiz.answers[1],
        Answer {
            text: "Replica 1, which is next in the ring".to_owned(),
            is_right: true
        }
    );
}

#[test]
fn editor_formatting_does_not_change_the_story() {
    let saved = [
        format!("\u{feff}{STORY}"),
        STORY.replace('\n', "\r\n"),
        STORY.replace("    ", "\t"),
        STORY.trim_end().to_owned(),
        STORY.replace("0-12", "0\u{2013}12"),
        STORY.replace("cut.0-12", "Cut.0\u{2013}12"),
        STORY.replace("when-r1-primary-v1.join", "When-R1-primary-v1.Join"),
        STORY.replace("Settings:", "**Settings:**"),
        STORY.replace("clients=2", "v=1&clients=2"),
        STORY.replace(
            "`clients=2&load=0`",
            "[run it](https://example.org/#v=1&clients=2&load=0)",
        ),
    ];
    for text in saved {
        let story = read(&text);
        assert_eq!(story, read(STORY), "{text}");
    }
}

#[test]
fn invalid_line_is_reported_and_the_rest_still_parses() {
    let text = STORY.replace("cut.0-12", "cutt.0-12").replace("M06", "M99");
    let found = problems(&text);
    assert_eq!(found, [(7, "M99".to_owned()), (20, "cutt".to_owned())]);
    assert_eq!(read(&text).cards.len(), 3);
    let unknown_client = STORY.replace("write.c0", "write.c7");
    assert_eq!(
        problems(&unknown_client)[0].0,
        21,
        "the cluster has two clients"
    );
    let same_tick = STORY.replace("cut.0-12", "a0.cut.0-12");
    assert_eq!(problems(&same_tick)[0].0, 20);
    let scripted = STORY.replace("load=0", "load=0&do=0.crash.1");
    assert_eq!(problems(&scripted)[0].0, 5);
}

#[test]
fn story_card_over_word_limit_gives_a_warning() {
    let citation = format!("Source: {}", "word ".repeat(CARD_WORDS_MAX));
    for (text, words) in [
        ("word ".repeat(CARD_WORDS_MAX), None),
        ("word ".repeat(CARD_WORDS_MAX + 1), Some("31 words")),
        ("副本".repeat(100), Some("100 words")),
        (citation, None),
    ] {
        let story = read(&format!("{STORY}\n{text}\n"));
        assert_eq!(story.problems, []);
        let found = story.warnings().pop().map(|warning| warning.found);
        assert_eq!(found, words.map(|words| format!("a card of {words}")));
    }
}

#[test]
fn action_link_becomes_a_button_and_web_link_stays_text() {
    let invites = |line: &str| {
        let story = read(&format!("{STORY}\n{line}\n"));
        let card = story.cards.last().unwrap().clone();
        (card.invites, card.text, story.problems.len())
    };
    let write = ActionButton {
        text: "Write something".to_owned(),
        act: "write.c0.queued".to_owned(),
    };
    assert_eq!(
        invites("[Write something](write.c0.queued)"),
        (vec![write], String::new(), 0)
    );
    assert_eq!(invites("[Write](write.c7)").2, 1, "there are two clients");
    assert_eq!(invites("[Write](wriite.c0)").2, 1);
    let page = "[the paper](https://example.org/a.pdf)";
    assert_eq!(invites(page), (Vec::new(), "the paper".to_owned(), 0));
}

#[test]
fn empty_incomplete_or_oversized_story_is_rejected() {
    for text in ["", "\0\0\0", "# A title alone", "## A card alone"] {
        assert!(ParsedStory::read(text).is_err(), "{text:?}");
    }
    let long = STORY.repeat(STORY_BYTES_MAX / STORY.len() + 1);
    let error = ParsedStory::read(&long).unwrap_err().to_string();
    assert!(error.contains("more than 64 KiB"), "{error}");
}

fn with_header(fields: &str) -> ParsedStory {
    read(&STORY.replace("Rules:", &format!("{fields}\n\nRules:")))
}

#[test]
fn the_header_sets_topic_level_and_tags() {
    let story = with_header("Topic: Disks\n\n**Level:** Beginner.\n\ntags: `fsync`, torn write,");
    assert_eq!(story.shelf, "Disks");
    assert_eq!(story.level, Some("beginner"));
    assert_eq!(story.tags, ["fsync", "torn write"]);
    assert_eq!(story.hook, read(STORY).hook);
    assert_eq!(with_header("Shelf: Who leads?").shelf, "Who leads?");
}

#[test]
fn prose_is_not_mistaken_for_level_topic_or_tags() {
    let story = with_header("Level: second-year students");
    assert!(story.hook.ends_with("Level: second-year students"));
    assert_eq!((story.level, story.problems), (None, Vec::new()));
    for text in ["Topic: orders", "Tags: none", "Level: advanced"] {
        let story = read(&format!("{STORY}\n{text}\n"));
        assert_eq!(story.cards[2].text, text);
    }
}

#[test]
fn a_button_may_have_several_actions_and_a_wait_any_duration() {
    let story = read(&format!(
        "{STORY}\nWait: 1.5 s, then 200ms\n\n[Crash two](crash.0_Crash.1)\n"
    ));
    assert_eq!(story.problems, []);
    let card = story.cards.last().unwrap();
    assert_eq!(card.invites[0].act, "crash.0_crash.1");
    assert!(!card.text.contains("Wait"), "{}", card.text);
}
