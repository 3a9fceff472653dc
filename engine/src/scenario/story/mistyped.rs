//! Finds lines that were meant as a card's control or a field, but are read as narration. Earlier releases
//! played such stories, so these are warnings.

use super::fields::{Scope, split_field_name};
use super::inline::Inline;
use super::{cue, playback, question};
use crate::scenario::problem::{Problem, excerpt_for_error};
use crate::scenario::setting::Setting;
use crate::scenario::suggest;

const LINE_BYTES_MAX: usize = 400;
/// From this many plain words on, a value is a sentence.
const SENTENCE_WORDS_MIN: usize = 3;
/// One typo in a label of this length rarely gives another word.
const DISTINCT_LETTERS_MIN: usize = 6;

struct Label {
    name: &'static str,
    example: &'static str,
    /// Whether a sentence of narration may well start with it.
    is_common: bool,
}

const fn label(name: &'static str, example: &'static str, is_common: bool) -> Label {
    Label {
        name,
        example,
        is_common,
    }
}

#[rustfmt::skip]
const LABELS: [Label; 17] = [
    label("button", "Button: “Crash R0”, with the quotation marks", false),
    label("input", "\"Input: heartbeat-wait, 1 s to 3 s\" or \"Input: seed\"", false),
    label("write", "\"Write: commit\", \"Write: new-request\" or \"Write: log\"", false),
    label("fuzz", "\"Fuzz: M06\", alone or with \", shrink\", \", steps\" or \", fixed\"", false),
    label("decider", "\"Decider: R2\"", false),
    label("show me", "\"Show me: 110.crash.0\", in a challenge", false),
    label("goal part", "\"Goal part: new-view A view starts\", in a challenge", false),
    label("marks", "\"Marks: R0, acks\"", true),
    label("subject", "\"Subject: R2, ops 7 to 8, DoViewChange\"", true),
    label("show", "\"Show: logs\" or \"Show: disk, ops 3 to 5\"", true),
    label("follow", "\"Follow: op 9\" or \"Follow: I4\"", true),
    label("wait", "\"Wait: r1-primary\" or \"Wait: 5 ticks\"", true),
    label("pause", "\"Pause: no\" or \"Pause: yes\"", true),
    label("speed", "\"Speed: 0.5x\" or \"Speed: auto\"", true),
    label("group", "\"Group: meta\" or \"Group: g1\"", true),
    label("terms", "\"Terms: majority, executed\", above the first card", true),
    label("language", "\"Language: de\", above the first card", true),
];

/// Describes a line whose label, colon or value is mistyped.
pub(super) fn find(line: Inline<'_>, scope: Scope) -> Option<Problem> {
    let text = line.text.trim();
    let is_field = split_field_name(line).is_some_and(|(name, value)| scope.allows(name, value));
    if text.len() > LINE_BYTES_MAX || line.style().del > 0 || is_field || is_card_line(text) {
        return None;
    }
    let expected = LABELS.iter().find_map(|label| advice(label, text))?;
    let found = format!("{} is read as narration", excerpt_for_error(text));
    Some(Problem::new(found, expected))
}

fn is_card_line(text: &str) -> bool {
    playback::parse(text).is_some() || cue::parse(text).is_some() || question::is_reader_wait(text)
}

/// What to write, if `text` was meant to have this label.
fn advice(label: &Label, text: &str) -> Option<String> {
    let is_valid = |value: &str| {
        is_card_line(&format!("{}: {value}", label.name))
            || super::fields::is_valid_lesson_field(label.name, value)
    };
    let example = || format!("a line such as {}", label.example);
    if let Some(value) = without_colon(label.name, text) {
        return is_valid(value).then(|| format!("a colon after the label, in {}", example()));
    }
    let (typed, value) = text.split_once([':', '：'])?;
    let typed = typed.trim().to_lowercase();
    let is_distinct = !label.is_common && label.name.len() >= DISTINCT_LETTERS_MIN;
    let is_meant = match strsim::osa_distance(&typed, label.name) {
        // `marks::near_miss` reports these.
        0 if label.name == "marks" => false,
        0 => !is_sentence(value, label),
        1 => is_valid(value) || (is_distinct && !is_sentence(value, label)),
        2 => !label.is_common && is_valid(value),
        _ => false,
    };
    is_meant.then(|| {
        match (
            label.name,
            value.split([',', ' ']).find(|it| it.contains('-')),
        ) {
            ("input", Some(key))
                if key.starts_with(char::is_alphabetic) && Setting::from_name(key).is_none() =>
            {
                suggest::closest_or(key, Setting::all().map(Setting::name), example())
            }
            _ => example(),
        }
    })
}

/// The value of `Write log` or `Write - log`.
fn without_colon<'a>(name: &str, text: &'a str) -> Option<&'a str> {
    let (typed, rest) = text.split_at_checked(name.len())?;
    let value = rest.trim_start_matches([' ', '=', ';', '-', '–', '—']);
    let is_label = typed.eq_ignore_ascii_case(name) && value.len() < rest.len();
    // “Write log.” and “Wait 5 seconds.” are sentences.
    (is_label && !value.contains([':', '：']) && !value.ends_with('.')).then_some(value)
}

/// After a common label, either its end or its words make a sentence. After any other, it takes both.
fn is_sentence(value: &str, label: &Label) -> bool {
    let has_end = value
        .trim_end()
        .ends_with(['.', '?', '!', '。', '？', '！']);
    let is_plain =
        |word: &&str| word.len() > 1 && !word.contains(|c: char| c.is_ascii_digit() || c == '-');
    // Some languages have no spaces to count.
    let has_words = value.split_whitespace().filter(is_plain).count() >= SENTENCE_WORDS_MIN
        || value.contains(|c: char| c.is_alphabetic() && !c.is_ascii());
    match label.is_common {
        true => has_end || has_words,
        false => has_end && has_words,
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::ParsedStory;
    use crate::scenario::challenge::LESSONS;

    /// The line and expected text of each warning.
    fn warnings(text: &str) -> Vec<(u32, String)> {
        let (story, staging) = ParsedStory::read_staged(text).unwrap();
        assert_eq!(story.problems, [], "{text}");
        let warnings = staging.warnings().into_iter();
        warnings.map(|it| (it.line, it.expected)).collect()
    }

    fn of_card(line: &str) -> Vec<(u32, String)> {
        warnings(&format!("# T\n\n## One\n\n    1.send.c0.milk\n\n{line}\n"))
    }

    #[test]
    fn a_mistyped_line_gets_one_warning() {
        for (line, advice) in [
            ("Button: Crash R0", "quotation marks"),
            ("**Buton:** “Crash R0”", "Button:"),
            ("Button “Crash R0”", "a colon"),
            ("Input: hearbeat-wait, 1 s to 3 s", "heartbeat-wait"),
            ("Input: heartbeat-wait", "1 s to 3 s"),
            ("Inptu: seed", "Input: seed"),
            ("Write: comit", "Write: commit"),
            ("- write: the commit rule, please", "Write: commit"),
            ("Write - log", "a colon"),
            ("Fuzz: M999", "Fuzz: M06"),
            ("Fuzz: M06, shirnk", "shrink"),
            ("Fuz: M06", "Fuzz: M06"),
            ("Show me: 110.crash.0", "in a challenge"),
            ("Subject: R0, R1, Prepar", "Subject: R2"),
            ("Subjet: R0", "Subject: R2"),
            ("Mark: R0", "Marks: R0"),
            ("Show: lgos", "Show: logs"),
            ("Pause: never", "Pause: no"),
            ("Terms: majority", "above the first card"),
            ("Marks: “mlik”", "milk"),
            ("Marks: “soap”", "an action or a button sends"),
        ] {
            let [(7, expected)] = &of_card(line)[..] else {
                panic!("{line}: {:?}", of_card(line));
            };
            assert!(expected.contains(advice), "{line}: {expected}");
        }
    }

    #[test]
    fn narration_and_valid_lines_get_none() {
        for line in [
            "Button: “Crash R0”",
            "Marks: “milk”",
            "Wait: is that safe?",
            "Show: what the disk holds",
            "Write log.",
            "Write the rule below",
            "Slow: R1 lags",
            "Wait: no.",
            "Show：主节点崩溃后，备份节点发起视图变更。\n\nMarks: none",
            "Decided: R2 is the new primary.",
            "Write: the client sends a value, and waits.",
            "The client makes one\nwrite: it is stored.",
        ] {
            assert_eq!(of_card(line), [], "{line}");
        }
    }

    #[test]
    fn a_lesson_warns_wherever_its_field_is_mistyped() {
        let lesson = LESSONS[0].1;
        assert_eq!(warnings(lesson), []);
        for before in ["Goal: ", "Explanation: ", "Write: "] {
            for line in ["Goal prat: new-view A view starts", "Show mee: 110.crash.0"] {
                let text = lesson.replacen(before, &format!("{line}\n\n{before}"), 1);
                assert_eq!(warnings(&text).len(), 1, "{line}, before {before}");
            }
        }
        let in_card = lesson.replacen("Write: ", "Goal part: new-veiw A view starts\n\nWrite: ", 1);
        assert_eq!(warnings(&in_card).len(), 1);
    }
}
