//! Tests one story in the Markdown variants that editors, formatters and people produce. Each
//! variant must parse like the original, or be reported with its line.

use super::problems::PROBLEMS_MAX;
use super::{ParsedStory, STORY_BYTES_MAX};

const STORY: &str = "\
# Failover

The primary crashes.

Settings: `clients=2&load=0`

Rules: M06, M08

Source: https://example.org/__notes__

## Commit

    0.warm.1
    filter.0to1.Prepare write.c0.to0

R2 has op #2, and 2 * 2 > 3.

## Crash

    crash.0

Who is next?

- [ ] R2
- [x] R1

## Recover

    when-r1-primary-v1.expect-executed-c0-2

R1 has the op.

[Write](write.c0.queued)

[Restart R0](restart.0)
";
const FIELDS: &str =
    "Settings: `clients=2&load=0`\n\nRules: M06, M08\n\nSource: https://example.org/__notes__";
const URL: &str = "https://example.org/__notes__";

fn edited(from: &str, to: &str) -> String {
    assert!(STORY.contains(from), "{from}");
    STORY.replacen(from, &to.replace("URL", URL), 1)
}

fn read(text: &str) -> ParsedStory {
    ParsedStory::read(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// Returns the parsed story as a string for comparison, without line numbers and formatting.
fn parsed_content(text: &str) -> String {
    let ParsedStory {
        title,
        hook,
        tags,
        run,
        mut cards,
        rules,
        sources,
        problems,
        ..
    } = read(text);
    for card in &mut cards {
        card.line = 0;
    }
    let link = crate::scenario::encode(&run);
    format!(
        "{:?}",
        (problems, title, hook, tags, link, rules, sources, cards)
    )
}

fn assert_same(texts: impl IntoIterator<Item = String>) {
    assert_eq!(read(STORY).problems, []);
    let expected = parsed_content(STORY);
    let wrong = texts
        .into_iter()
        .filter(|text| parsed_content(text) != expected);
    let wrong: Vec<_> = wrong
        .map(|text| format!("{text:?}\n{}", parsed_content(&text)))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

fn assert_equivalent_forms(from: &str, spellings: &[&str]) {
    assert_same(spellings.iter().map(|to| edited(from, to)));
}

#[test]
fn whitespace_and_layout_changes_parse_the_same() {
    assert_same([
        STORY.replace("\n\n", "\n"),
        STORY.replace('\n', "\n\n"),
        STORY.replace('\n', "\r"),
        STORY.replace('\n', "  \r\n"),
        STORY.replace("\n\n", "\n\u{a0}\n"),
        STORY.replace("\n\n", "\n\n&nbsp;\n\n"),
        STORY.replace("    ", ""),
        STORY.replace("    ", "").replace("\n\n", "\n"),
        STORY.replace("    ", "\u{a0} \u{a0} "),
        STORY.replace("# ", "#"),
        STORY.replace("# ", "#\u{a0}"),
        STORY.replace("# ", "## "),
        STORY.replace("\n\n## ", "\n---\n## "),
        STORY.replace("\n## ", "\n* * *\n\n## "),
        format!("> {}", STORY.replace('\n', "\n> ")),
        format!("---\n{}", edited("## Commit", "---\n## Commit")),
        format!("{}\n{FIELDS}", edited(FIELDS, "")),
        edited("# Failover", "---\ntitle: Failover\n...").replace("## ", "# "),
    ]);
}

#[test]
fn title_variants_parse_the_same() {
    assert_equivalent_forms(
        "# Failover",
        &[
            "Failover\n===",
            "# **Failover** #",
            "% Failover",
            "<h1 align=\"center\">Failover</h1>",
            "# Failover\n\n[TOC]\n\n- [Commit](#commit)\n- [Crash](#crash)",
            "---\n---\n# Failover",
            "---\n# draft\ntitle: A post: part 2\ntags:\n  - vsr\n---\n# Failover",
            "+++\n# draft\ntitle = 'Failover'\ndate = 2026-01-05\n+++",
            "{\n  \"title\": \"Failover\"\n}",
        ],
    );
}

#[test]
fn card_heading_variants_parse_the_same() {
    assert_equivalent_forms(
        "## Crash",
        &[
            "Crash\n---",
            "### Crash ###",
            "## Crash {#crash .unnumbered}",
            "<a name=\"crash\"></a>\n## Crash",
            "<div>\n## Crash\n</div>",
            "<!--\n## Draft\n\n    crash.1\n-->\n## Crash",
            "%%\n## Draft\n\n```\ncrash.1\n```\n%%\n## Crash",
        ],
    );
}

#[test]
fn fields_are_read_from_front_matter() {
    let header = format!("# Failover\n\nThe primary crashes.\n\n{FIELDS}");
    assert_equivalent_forms(
        &header,
        &[
            "---\ntitle: Failover\ndescription: >\n  The primary\n  crashes.\nsettings:\n  clients: 2\n  load: 0\nrules: [M06, M08]\nsource: URL\n---",
            "---\nSettings: `clients=2&load=0`\nRules:\n- M06\n- M08 # why\nsources: ['URL']\n---\n# Failover\nThe primary crashes.",
            "+++\ntitle = \"Failover\"\n[params]\nrules = ['M06', 'M08']\nsource = 'URL'\nsettings = { clients = 2, load = 0 }\n+++\nThe primary crashes.",
        ],
    );
    let story = read(&format!(
        "---\nsource: Iggy #3824\nlevel: beginner\ntags: [a, b]\n---\n{STORY}"
    ));
    assert_eq!(
        (story.sources[0].as_str(), story.tags.len()),
        ("Iggy #3824", 2)
    );
}

#[test]
fn field_layouts_parse_the_same() {
    assert_equivalent_forms(
        FIELDS,
        &[
            "Source: <URL>\\\nSettings: clients=2&amp;load=0<br>Rules：M06、M08",
            "Settings: `clients=2&load=0` Rules: M06,\nM08 Source:\nURL",
            "- **Settings**: clients=2\\&load=0\n- __Rules:__\n  - M06\n  - M08\n- Source: [`URL`](URL)",
            "settings:: clients=2&load=0\nrules:: [[M06]], [[M08]]\nsource:: URL",
            "| Field | Value |\n|-|-|\n| Settings | `clients=2&load=0` |\n| Rules | M06, M08 |\n| Source | URL |",
            "| Settings | Rules | Source |\n|-|-|-|\n| clients=2&load=0 | M06 M08 | URL |",
            "Settings\n: clients=2&load=0\n\nRules\n\n:   M06 and m08 (why)\n\nSource\n: URL",
            "## Settings\n\n```\nclients=2\nload=0\n```\n\n## Rules\n\n- M06: why\n- M08\n\n## Sources\n\n- URL",
            "<aside>\n💡 <b>Settings:</b> clients=2&load=0\n</aside>\n\n`Rules: M06, M08`\n\n[^1]: URL",
        ],
    );
    assert_same([
        edited("crashes.\n\nSettings: ", "crashes. Settings:\n"),
        edited("The primary crashes.", "").replace("M08", "M08\nThe primary crashes."),
    ]);
}

#[test]
fn wrapped_field_value_excludes_the_next_sentence() {
    let story = read(&edited(
        URL,
        "Liskov and\nCowling, 2012\nTopic: Disks\nIt recovers.",
    ));
    assert_eq!(story.sources, ["Liskov and Cowling, 2012"]);
    assert_eq!(story.hook, "The primary crashes.\nIt recovers.");
}

#[test]
fn settings_variants_parse_the_same() {
    assert_equivalent_forms(
        "`clients=2&load=0`",
        &[
            "`clients=2 load=0`",
            "`clients=2`, `load=0`.",
            "“Clients = 2; load = 0”",
            "clients=2 &\nload=0",
            "`#v=1&clients=2&load=0`",
            "`clients=2&load=0` (load=1 is noisy)",
            "`clients=2&load=0`, so that it is quiet",
            "\n\n- clients: 2\n- load: 0",
            "\n\n    clients=2&load=0",
            "\n\n| Key | Value |\n|-|-|\n| clients | 2 |\n| load | 0 |",
        ],
    );
}

#[test]
fn action_variants_parse_the_same() {
    assert_equivalent_forms(
        "    crash.0",
        &[
            "`crash.0`",
            "```crash.0```",
            "```crash.0\n```",
            "~~~ {.text}\n# why\ncrash.0; // R0\n~~~",
            "1. `crash.0`",
            "    <!-- crash.1 -->\n    crash.0",
            "<pre><code>crash.0</code></pre>",
            "{{< highlight text >}}\ncrash.0\n{{< /highlight >}}",
        ],
    );
    let moved = edited("    crash.0\n", "");
    assert_same([
        moved.replace("[x] R1", "[x] R1\n\n    crash.0"),
        moved.replace("next?", "next?\n    crash.0"),
    ]);
}

#[test]
fn a_message_in_an_indented_block_is_not_markup() {
    let run_of = |block: String| {
        let story = read(&edited("    crash.0", &block));
        assert_eq!(story.problems, [], "{block}");
        story.run
    };
    let fenced = |message: &str| run_of(format!("```\na5.send.c0.{message}\n```"));
    for message in [
        "<b>hi",
        "<b>hi</b>",
        "a<i>b",
        "a{-}",
        "a%%b%%",
        "{%a%}",
        "{#a}",
    ] {
        for indent in ["    ", "\t", ">     "] {
            let indented = run_of(format!("{indent}a5.send.c0.{message}"));
            assert_eq!(indented, fenced(message), "{indent}{message}");
        }
    }
    for line in [
        "    a5.send.c0.hi<!-- why -->",
        "    a5.send.c0.hi <!-- a5.send.c0.no -->",
        "    <code>a5.send.c0.hi</code>",
        "<pre>\n    a5.send.c0.hi</pre>",
    ] {
        assert_eq!(run_of(line.to_owned()), fenced("hi"), "{line}");
    }
}

#[test]
fn narration_variants_parse_the_same() {
    assert_equivalent_forms(
        "#2, and 2 * 2 > 3",
        &["\\#2, and 2 \\* 2 \\> 3", "&#35;2, and\n2 * 2 &gt; 3"],
    );
    assert_equivalent_forms(
        "Who is next?",
        &[
            "> [!NOTE]\n> Who is next?",
            "::: note\nWho is next?\n:::",
            "<!-- quiz --> Who <!-- x --> is next?",
            "Who is [[Primary|next]]? ^a1b2c3",
            "*Who* is <u>next</u>? %%easy%%",
        ],
    );
}

#[test]
fn quiz_answer_variants_parse_the_same() {
    assert_equivalent_forms(
        "- [ ] R2\n- [x] R1",
        &[
            "1. [ ] R2\n2. [X] R1",
            "* [] R2\n+ [x]R1 <!-- right -->",
            "-   ☐ R2\n-   ☒ R1",
            "- \\[ \\] R2\n- \\[x\\] R1",
            "•\t[ ] R2\n•\t[x] R1",
            "- ( ) R2\n- (x) R1",
            "a) [ ] R2\nb) [x] R1",
            "    - [ ] R2\n    - [x] R1",
            "- [ ]  R2\n- [x]  R1 ✅ 2026-01-05",
        ],
    );
}

#[test]
fn button_variants_parse_the_same() {
    assert_equivalent_forms(
        "\n\n[Restart R0](restart.0)",
        &[
            " | [Restart\nR0](restart.0)",
            "\n\n[Restart R0][r]\n\n[r]: restart.0",
            "\n- **[Restart R0](<restart.0> \"tip\")**",
            "\n[Restart R0](http://restart.0/)",
        ],
    );
}

#[test]
fn ambiguous_or_wrong_text_is_reported_with_its_line() {
    for (from, to, line, cause) in [
        ("[x]", "[ ]", 24, "no right answer"),
        ("Settings:", "Setings:", 5, "misspelled field"),
        ("`clients=2&load=0`", "\n\nlaod=0", 5, "laod"),
        ("Rules:", "Rules -", 7, "misspelled field"),
        ("&load=0", " load 0", 5, "load in the settings"),
        ("load=0", "load=0,5", 5, "5 in the settings"),
        ("&load=0", " laod=0", 5, "laod"),
        ("Rules:", "Settings: load=1\nRules:", 7, "line 5"),
        ("    crash.0", "`crush.0`", 20, "crush"),
        (
            "    crash.0",
            "```\ncrash.0\n## Next",
            22,
            "inside a code block",
        ),
        (
            "R1 has the op.",
            "`crash.1`",
            31,
            "outside the card's code block",
        ),
        ("R1 has", "<!-- R1 has", 31, "unclosed comment"),
        ("(restart.0)", "[missing]", 35, "broken link"),
        ("(restart.0)", " (restart.0)", 35, "broken link"),
        (
            "# Failover",
            "+++\ntitle = Failover\n+++\n# Failover",
            2,
            "invalid front matter",
        ),
        (
            "# Failover",
            "---\nreplicas: 5\n---\n# Failover",
            2,
            "cluster setting",
        ),
        (
            "# Failover",
            "---\na: &a [M01]\nrules: *a\n---\n# Failover",
            3,
            "alias",
        ),
    ] {
        let problems = read(&edited(from, to)).problems;
        let is_reported = problems
            .first()
            .is_some_and(|problem| problem.line == line && problem.found.contains(cause));
        assert!(is_reported, "{to}: {problems:?}");
    }
}

#[test]
fn prose_is_not_mistaken_for_fields_or_actions() {
    for text in [
        "Source: the primary's log.",
        "Rule: never ack early.",
        "Settings: unchanged.",
        "Now type\ncrash.1\nin the box.",
        "Try this:\ncrash.1",
        "example.org",
        "1. Read v1.2",
        "A Vec<Op> of {R0, R1}.",
        "<script>alert(1)</script>",
        "<img src=x onerror=alert(1)>",
    ] {
        let story = read(&edited("R1 has the op.", text));
        assert_eq!(story.cards[2].text, text.replace('\n', " "));
        assert_eq!(
            (story.run, story.problems),
            (read(STORY).run, Vec::new()),
            "{text}"
        );
    }
    let story = read(&edited(
        "crashes.",
        "breaks one of the\nrules: it acks early.\n\nGoal: see why.",
    ));
    assert_eq!(
        story.hook,
        "The primary breaks one of the rules: it acks early.\nGoal: see why."
    );
}

#[test]
fn only_web_links_keep_their_target() {
    let story = read(&edited(
        "Who is next?",
        "***a*** [b](http://example.org) [c](JavaScript:x) [d](&#106;avascript:x) [e](data:x)&#27;",
    ));
    let spans = story.spans(2, "a b c d e").unwrap();
    assert_eq!(spans[0].styles, ["em", "strong"]);
    let urls: Vec<_> = spans
        .iter()
        .filter_map(|span| span.url.as_deref())
        .collect();
    assert_eq!(urls, ["http://example.org"]);
}

#[test]
fn a_challenge_has_extra_fields_and_needs_no_cards() {
    let story =
        read("# Task\n\nGoal: `r1-primary`\nTools:\n- cut\n- clog\n\nHints:\n1. One.\n2. Two.");
    let fields: Vec<_> = story
        .challenge_fields
        .iter()
        .map(|field| (field.name.as_str(), field.value.as_str()))
        .collect();
    assert_eq!(
        fields,
        [
            ("goal", "r1-primary"),
            ("tools", "cut, clog"),
            ("hint", "One."),
            ("hint", "Two.")
        ]
    );
}

#[test]
fn deep_nesting_and_floods_of_errors_are_bounded() {
    for (before, unit, after) in [
        ("", ">", ""),
        ("", "[", ""),
        ("    ", "x ", ""),
        ("---\na: ", "[", "\n---"),
        ("+++\na = ", "[", "\n+++"),
    ] {
        let flood = unit.repeat(STORY_BYTES_MAX / 4);
        let story = read(&format!("{before}{flood}{after}\n\n{STORY}"));
        assert_eq!(story.cards.len(), 3);
        assert!(story.problems.len() <= PROBLEMS_MAX);
    }
}
