//! Tests that challenge fields are applied or reported, and that hints stay out of the task text.

use super::ParsedStory;

const HEADER: &str = "# Skip\n\nMake R4 primary.\n\nSettings: `replicas=5`\n\n";
const CARD: &str = "## Setup\n\n    0.warm.1\n\nOne write.\n\n";
const TERMS: [&str; 5] = [
    "Goal: r4-primary",
    "Tools: partition",
    "Budget: 1 action",
    "Hold: 2 s",
    "Time limit: 30 s",
];

fn read(body: &str) -> ParsedStory {
    ParsedStory::read(&format!("{HEADER}{body}")).unwrap_or_else(|error| panic!("{body}: {error}"))
}

/// Returns all challenge field lines except the one at `index`.
fn terms_without(index: usize) -> String {
    let mut terms = TERMS.to_vec();
    terms.remove(index);
    terms.join("\n\n")
}

fn values<'a>(story: &'a ParsedStory, name: &str) -> Vec<&'a str> {
    let fields = story.challenge_fields.iter();
    let named = fields.filter(|field| field.name == name);
    named.map(|field| field.value.as_str()).collect()
}

fn task_text(story: &ParsedStory) -> String {
    let cards = story.cards.iter();
    let cards = cards.map(|card| format!("|{}|{}", card.title, card.text));
    story.hook.clone() + &cards.collect::<String>()
}

#[test]
fn challenge_fields_parse_in_any_position_and_spelling() {
    let expected = read(&format!("{}\n\n{CARD}", TERMS.join("\n\n")));
    for (index, line) in TERMS.into_iter().enumerate().chain([
        (0, "Goals: r4-primary"),
        (0, "## Goal\n\n`r4-primary`"),
        (1, "Tool: partition"),
        (1, "Allowed tools: partition"),
        (1, "### Tools\n\n- partition"),
        (1, "Tools:\n\npartition"),
        (4, "Timelimit: 30 s"),
        (4, "**Time-limit:** 30 s"),
    ]) {
        let others = terms_without(index);
        for body in [
            format!("{others}\n\n{line}\n\n{CARD}"),
            format!("{others}\n\n{CARD}{line}"),
            format!("{CARD}{line}\n\n{others}"),
        ] {
            let story = read(&body);
            assert_eq!(story.problems, [], "{body}");
            assert_eq!(story.challenge(), expected.challenge(), "{body}");
            assert_eq!(
                (task_text(&story), &story.run),
                (task_text(&expected), &expected.run)
            );
        }
    }
}

#[test]
fn a_misspelled_field_is_reported_with_its_line() {
    for (index, line) in [
        (0, "Gaol: r4-primary"),
        (1, "Tols: partition"),
        (1, "Tols: partiton"),
        (1, "Tools: partiton"),
        (1, "Tools partition"),
        (1, "Tools - partition"),
        (1, "Tools = partition"),
        (1, "Tools:"),
        (1, "Allowed: partition"),
        (2, "Budjet: 1"),
        (2, "Budget: 1 acton"),
        (2, "Max actions: 1"),
        (3, "Hold for: 2 s"),
        (4, "Time limt: 30 s"),
        (4, "Deadline: 2 min"),
        (4, "Time: 30 s"),
        (4, "Budget: 2 actions"),
        (4, "Hnit: R1 is next."),
        (4, "Hint - R1 is next."),
        (4, "Explaination: R1 was next."),
    ] {
        let others = terms_without(index);
        for before in [
            format!("{others}\n\n"),
            format!("{others}\n\nHint: Look.\n"),
            format!("{others}\n\nTags: a\n"),
            format!("{others}\n\n{CARD}"),
        ] {
            let number = format!("{HEADER}{before}").matches('\n').count() + 1;
            let problems = read(&format!("{before}{line}")).problems;
            let lines: Vec<_> = problems.iter().map(|it| it.line as usize).collect();
            assert_eq!(lines, [number], "{before}{line}: {problems:?}");
        }
    }
    let front = "---\ntitle: Skip\ngoal: new-view\nbudget: 1\ntols: crash\n---\n";
    assert_eq!(ParsedStory::read(front).unwrap().problems[0].line, 5);
    let error = ParsedStory::read("# Skip\n\nGoal: new-view\n").unwrap_err();
    assert_eq!(error.what, "story, line 3");
}

#[test]
fn prose_is_not_parsed_as_challenge_field() {
    for prose in [
        "Points: 10",
        "Estimated time: 15 min",
        "Note: a crash is not allowed.",
        "Goal: make R4 the primary.",
        "Hold on to your URL.",
        "Bold: yes",
    ] {
        let story = read(&format!("Goal: r4-primary\n\nTools: cut\n\n{CARD}{prose}"));
        assert_eq!(story.problems, [], "{prose}");
        assert!(task_text(&story).ends_with(prose), "{prose}");
    }
}

#[test]
fn multi_paragraph_hints_do_not_leak_into_task_text() {
    let terms = "Goal: r4-primary\n\nTools: cut\n\n";
    let plain = read(&format!("{terms}{CARD}"));
    for (text, hints, explanation) in [
        (
            "Explanation: A.\n\nB.\n\n- C\n- D",
            &[][..],
            "A.\nB.\n• C\n• D",
        ),
        ("Hint 1: A.\n\nB.\n\nHint 2: C.", &["A.\nB.", "C."], ""),
        ("Hints:\n\n1. A.\n\n   B.\n2. C.", &["A.\nB.", "C."], ""),
        (
            "Explanation:\n\nRun:\n\n    100.cut.0-1\n\nB.",
            &[],
            "Run:\n100.cut.0-1\nB.",
        ),
        (
            "## Hint\n\nA.\n\n## Explanation\n\nB.\n\n### C\n\nD.",
            &["A."],
            "B.\nC\nD.",
        ),
        (
            "<details><summary>Hint</summary>\n\nA.\n\n</details>",
            &["A."],
            "",
        ),
        ("Hint: * is 2 * f.", &["* is 2 * f."], ""),
    ] {
        for body in [
            format!("{terms}{text}\n\n{CARD}"),
            format!("{terms}{CARD}{text}"),
        ] {
            let story = read(&body);
            assert_eq!(story.problems, [], "{body}");
            assert_eq!(values(&story, "hint"), hints, "{body}");
            assert_eq!(
                values(&story, "explanation").concat(),
                explanation,
                "{body}"
            );
            assert_eq!(
                (task_text(&story), &story.run),
                (task_text(&plain), &plain.run),
                "{body}"
            );
        }
    }
    for body in [
        "## Setup\n\nHint: A.\n\n    0.warm.1\n\nOne write.",
        "## Setup\n\n    0.warm.1\n\nHint: A.\n\n***\n\nOne write.",
    ] {
        let story = read(&format!("{terms}{body}"));
        assert_eq!(
            (task_text(&story), &story.run),
            (task_text(&plain), &plain.run)
        );
    }
}

#[test]
fn a_hint_keeps_its_links_and_emphasis() {
    let story = read("Goal: commit\n\nTools: send\n\nHint: *See* [this](https://example.org/).");
    let spans = story.spans(0, values(&story, "hint")[0]).unwrap();
    assert_eq!(spans[0].styles, ["em"]);
    assert_eq!(spans[2].url.as_deref(), Some("https://example.org/"));
}
