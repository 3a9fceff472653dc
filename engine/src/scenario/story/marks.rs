//! Parses the lines with which a story says what its pictures show, so that its narration can have
//! any words: a card's `Marks:` and `Decider:`, and the story's `Terms:`. Stories of earlier releases
//! may have prose with these labels, so a line that does not parse is narration, and never an error.

use serde::{Serialize, Serializer};
use vsr::ids::{ClientId, Op, Process, ReplicaId};
use vsr::kind::MessageKind;

use super::control::{CardFuzz, CardInput};
use super::cue::words_of;
use super::subject::{SubjectItem, message_kind};
use super::values::normalize_typography;
use super::write_step::WriteStep;
use crate::scenario::problem::{Problem, excerpt_for_error};
use crate::scenario::script::outcome_term::PLACEHOLDERS;
use crate::scenario::values::Cluster;

/// Each family of marks. Languages disagree on which of a family open a quotation and which close it.
#[rustfmt::skip]
const QUOTATION_MARKS: [&str; 11] =
    ["\"＂", "“”„‟", "'‘’‚＇", "«»", "‹›", "「」｢｣", "『』", "《》", "〈〉", "〝〞〟", "״"];
const DOUBLE_QUOTES: &str = "\"“”„‟";
const APOSTROPHES: [char; 2] = ['\'', '’'];
/// What stands between the words of a keyword.
const SEPARATORS: [char; 3] = [' ', '.', '_'];
const EXAMPLE: &str = "\"Marks: R0, “hi”, acks, quorum\" or \"Marks: none\"";
/// In a shorter word, one changed letter usually gives another word.
const TYPO_LETTERS_MIN: usize = 4;

/// Something that a picture shows only if its card asks for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum CardMark {
    Quorum,
    Acks,
    Votes,
    Reports,
    Replies,
    Heartbeats,
    Timer,
    Refusal,
    Truncation,
    Disk,
    #[serde(rename = "request numbers")]
    RequestNumbers,
    #[serde(rename = "commit numbers")]
    CommitNumbers,
    #[serde(rename = "saved replies")]
    SavedReplies,
    #[serde(rename = "log.view")]
    LogView,
    #[serde(rename = "log.last_op_view")]
    LogLastOpView,
    Writers,
    Question,
    Heal,
    Memory,
    #[serde(rename = "page cache")]
    PageCache,
    Repair,
}

/// A term that a story's pictures use in place of a plainer one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(crate) enum StoryTerm {
    Majority,
    Executed,
    Fsync,
    #[serde(rename = "page cache")]
    PageCache,
    Headers,
}

/// A value, its spellings with the standard one first, and what it does. A final `s` is optional.
pub(crate) type Keyword<T> = (T, &'static [&'static str], &'static str);

#[rustfmt::skip]
pub(crate) const CARD_MARKS: [Keyword<CardMark>; 21] = [
    (CardMark::Quorum, &["quorum", "majority"], "a band around the replicas that were counted"),
    (CardMark::Acks, &["acks"], "acks, and their count"),
    (CardMark::Votes, &["votes"], "votes for a view change, and their count"),
    (CardMark::Reports, &["reports", "log reports", "nacks"], "log reports, and their count"),
    (CardMark::Replies, &["replies"], "replies to clients"),
    (CardMark::Heartbeats, &["heartbeats"], "heartbeats, and the backups' timers"),
    (CardMark::Timer, &["timer", "timeout"], "the timer of every replica"),
    (CardMark::Refusal, &["refusal"], "a message that a named replica has just refused"),
    (CardMark::Truncation, &["truncation"], "the subject's ops that a replica has truncated"),
    (CardMark::Disk, &["disk"], "which entries are on disk, and disk faults"),
    (CardMark::RequestNumbers, &["request numbers"], "the request number of each write"),
    (CardMark::CommitNumbers, &["commit numbers"], "those of the replicas, and of heartbeats"),
    (CardMark::SavedReplies, &["saved replies"], "the last reply that is kept for each client"),
    (CardMark::LogView, &["log.view"], "the view in which each replica installed its log"),
    (CardMark::LogLastOpView, &["log.last_op_view"], "the view of each replica's last op"),
    (CardMark::Writers, &["writers"], "the clients that sent the named writes"),
    (CardMark::Question, &["question"], "images leave out counts that would answer it"),
    (CardMark::Heal, &["heal"], "highlights the Heal button"),
    (CardMark::Memory, &["memory"], "at a decision: memory and disk as separate rows"),
    (CardMark::PageCache, &["page cache"], "at a decision: also a row for the page cache"),
    (CardMark::Repair, &["repair"], "at a decision: the executed, stored and missing ranges"),
];

#[rustfmt::skip]
pub(crate) const STORY_TERMS: [Keyword<StoryTerm>; 5] = [
    (StoryTerm::Majority, &["majority"], "in place of quorum"),
    (StoryTerm::Executed, &["executed"], "in place of committed"),
    (StoryTerm::Fsync, &["fsync"], "an entry that is only in the page cache is not fsynced"),
    (StoryTerm::PageCache, &["page cache"], "such an entry is in the page cache"),
    (StoryTerm::Headers, &["headers"], "an entry without its body is header only, not missing"),
];

/// What a `Subject:` or `Marks:` line names. Nodes and ops come most important first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "NamedMarks"))]
pub(crate) struct Marks {
    /// By script name: `0` or `c0`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<String>>", optional))]
    #[serde(serialize_with = "script_names")]
    pub(super) nodes: Vec<Process>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) ops: Vec<u32>,
    /// The text of each write.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    writes: Vec<String>,
    /// Each client with a request number.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    requests: Vec<(u8, u32)>,
    /// The numbers of message kinds, in ascending order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    kinds: Vec<u8>,
    /// Those of them that are labelled with their protocol names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    terms: Vec<u8>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    shows: Vec<CardMark>,
    /// In an outcome: the placeholders whose values are marked too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    placeholders: Vec<&'static str>,
}

/// The lines of one card that choose what its picture shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct MarkedCard {
    /// The 1-based card number, or 0 for the cover.
    pub(super) card: usize,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) subject: Option<Marks>,
    /// Without a `Marks:` line, the page takes them from the card's words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) marks: Option<Marks>,
    /// The replica that the reader decides for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) decider: Option<u8>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) input: Option<CardInput>,
    /// The label of its Next button.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) button: Option<String>,
    /// The script's next action after a card with such a button.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) button_action: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) fuzz: Option<CardFuzz>,
    /// The rule that the reader writes in this card.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(super) write: Option<WriteStep>,
}

fn script_names<S: Serializer>(nodes: &[Process], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(nodes.iter().map(|node| match node {
        Process::Replica(ReplicaId(id)) => id.to_string(),
        Process::Client(ClientId(id)) => format!("c{id}"),
    }))
}

impl Marks {
    pub(crate) fn of_nodes(nodes: Vec<Process>) -> Self {
        Self {
            nodes,
            ..Self::default()
        }
    }

    pub(crate) fn of_op(op: Op) -> Self {
        Self {
            ops: u32::try_from(op.0).into_iter().collect(),
            ..Self::default()
        }
    }

    pub(crate) fn of_write(text: Option<String>) -> Self {
        Self {
            writes: text.into_iter().collect(),
            ..Self::default()
        }
    }

    /// Parses the value of a `Marks:` line.
    pub(super) fn parse(value: &str) -> Option<Self> {
        let mut marks = Self::default();
        let text = marks.take_delimited(value)?;
        let text = normalize_typography(&text).to_lowercase();
        let is_range = text.contains('-') || text.contains("..");
        let mut words = words_of(&text);
        words.retain(|&word| word != "and");
        if words == ["none"] {
            return (marks == Self::default()).then_some(marks);
        }
        let (mut rest, mut previous) = (&words[..], None);
        while !rest.is_empty() {
            if let Some((mark, tail)) = take_keyword(&CARD_MARKS, rest) {
                marks.add_mark(mark);
                (rest, previous) = (tail, None);
            } else if let Some((request, tail)) = take_request(rest) {
                marks.nodes.push(ClientId(request.0).into());
                marks.requests.push(request);
                (rest, previous) = (tail, None);
            } else {
                let (item, tail) = SubjectItem::take(rest, is_range, previous)?;
                item.add_to(&mut marks);
                if let SubjectItem::Message(kind) = item {
                    insert_sorted(&mut marks.terms, kind);
                }
                (rest, previous) = (tail, Some(item));
            }
        }
        (marks != Self::default()).then_some(marks)
    }

    /// Takes the quoted writes and the placeholders out of `text`, and returns the rest.
    fn take_delimited(&mut self, mut text: &str) -> Option<String> {
        let mut others = String::new();
        while let Some(first) = text.chars().next() {
            text = &text[first.len_utf8()..];
            // As in "C0's request #2".
            let is_apostrophe = APOSTROPHES.contains(&first) && others.ends_with(continues_word);
            if family_of(first).is_some() && !is_apostrophe {
                let (write, rest) = split_at_closing_mark(first, text)?;
                self.writes.push(write.to_owned());
                others.push(' ');
                text = rest;
            } else if first == '{' {
                let (name, rest) = text.split_once('}')?;
                let known = PLACEHOLDERS.into_iter().find(|&known| known == name)?;
                self.placeholders.push(known);
                others.push(' ');
                text = rest;
            } else if !is_bidi_mark(first) {
                others.push(first);
            }
        }
        Some(others)
    }

    fn add_mark(&mut self, mark: CardMark) {
        let kinds: &[MessageKind] = match mark {
            CardMark::Acks => &[MessageKind::PrepareOk],
            CardMark::Votes => &[MessageKind::StartViewChange, MessageKind::DoViewChange],
            CardMark::Reports => &[MessageKind::DoViewChange],
            CardMark::Replies => &[MessageKind::Reply],
            CardMark::Heartbeats => &[MessageKind::Commit],
            _ => &[],
        };
        kinds.iter().for_each(|&kind| self.add_kind(kind));
        if !self.shows.contains(&mark) {
            self.shows.push(mark);
        }
    }

    pub(super) fn add_kind(&mut self, kind: MessageKind) {
        insert_sorted(&mut self.kinds, kind);
    }

    /// Adds the marks of another line.
    pub(super) fn extend(&mut self, other: &Self) {
        self.nodes.extend(&other.nodes);
        self.ops.extend(&other.ops);
        self.writes.extend_from_slice(&other.writes);
        self.requests.extend(&other.requests);
        self.kinds.extend(&other.kinds);
        self.terms.extend(&other.terms);
        self.shows.extend(&other.shows);
        self.placeholders.extend(&other.placeholders);
    }

    /// Checks that the cluster has the named replicas and clients.
    pub(super) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        let mut nodes = self.nodes.iter();
        nodes.try_for_each(|&node| check_node(node, cluster))
    }

    /// Checks that the named writes are among those that the story sends.
    pub(super) fn check_writes(&self, sent: &[&str]) -> Result<(), Problem> {
        let Some(write) = self.writes.iter().find(|it| !sent.contains(&it.as_str())) else {
            return Ok(());
        };
        let close = sent.iter().find(|it| strsim::osa_distance(it, write) == 1);
        let expected = close.map_or(
            "a write that an action or a button sends".to_owned(),
            |it| format!("“{it}”"),
        );
        Err(Problem::new(
            format!(
                "the marked write {} is never sent",
                excerpt_for_error(write)
            ),
            expected,
        ))
    }
}

pub(super) fn check_node(node: Process, cluster: Cluster) -> Result<(), Problem> {
    let (letter, id, count) = match node {
        Process::Replica(ReplicaId(id)) => ('R', id, cluster.replicas),
        Process::Client(ClientId(id)) => ('C', id, cluster.clients),
    };
    if id < count {
        return Ok(());
    }
    let expected = format!("{letter}0 to {letter}{}", count.saturating_sub(1));
    Err(Problem::invalid(&format!("{letter}{id}"), expected))
}

fn insert_sorted(kinds: &mut Vec<u8>, kind: MessageKind) {
    if let Err(index) = kinds.binary_search(&(kind as u8)) {
        kinds.insert(index, kind as u8);
    }
}

fn family_of(mark: char) -> Option<&'static str> {
    QUOTATION_MARKS.into_iter().find(|it| it.contains(mark))
}

fn is_bidi_mark(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Chinese, Japanese and Korean, from U+2E80 on, have no apostrophes.
fn continues_word(c: char) -> bool {
    c.is_alphanumeric() && c < '\u{2e80}'
}

/// Returns the quotation that `text` starts with, and the text after it.
pub(super) fn split_quotation(text: &str) -> Option<(&str, &str)> {
    let mut chars = text.trim_start().chars();
    split_at_closing_mark(chars.next()?, chars.as_str())
}

/// Returns a write and the text after it. The write may contain apostrophes, and quotation marks of
/// another family than `opening`.
fn split_at_closing_mark(opening: char, text: &str) -> Option<(&str, &str)> {
    let family = family_of(opening)?;
    let (write, rest) = text.char_indices().find_map(|(at, mark)| {
        let rest = &text[at + mark.len_utf8()..];
        let closes = if family.contains(mark) {
            !(APOSTROPHES.contains(&mark) && rest.starts_with(continues_word))
        } else {
            // People mix straight and curly quotes, as in „soap".
            let ends_item =
                |c: char| c.is_whitespace() || is_bidi_mark(c) || ",;.，、；。،؛・".contains(c);
            let is_mixed = DOUBLE_QUOTES.contains(opening) && DOUBLE_QUOTES.contains(mark);
            is_mixed && rest.chars().next().is_none_or(ends_item)
        };
        closes.then(|| (&text[..at], rest))
    })?;
    let is_padded = "«‹".contains(opening);
    let write = write.trim_matches(|c: char| is_bidi_mark(c) || (is_padded && c.is_whitespace()));
    (!write.is_empty()).then_some((write, rest))
}

/// Reads `C0 request #2` or `C0's request #2`.
fn take_request<'a>(words: &'a [&'a str]) -> Option<((u8, u32), &'a [&'a str])> {
    match words {
        ["c", client, "s", "request", number, rest @ ..]
        | ["c", client, "request", number, rest @ ..] => {
            Some(((client.parse().ok()?, number.parse().ok()?), rest))
        }
        _ => None,
    }
}

fn take_keyword<'a, T: Copy>(
    table: &[Keyword<T>],
    words: &'a [&'a str],
) -> Option<(T, &'a [&'a str])> {
    let strip = |spelling: &str| {
        spelling.split(SEPARATORS).try_fold(words, |words, wanted| {
            let (word, rest) = words.split_first()?;
            (word.trim_end_matches('s') == wanted.trim_end_matches('s')).then_some(rest)
        })
    };
    table.iter().find_map(|&(value, spellings, _)| {
        let rest = spellings.iter().find_map(|spelling| strip(spelling))?;
        Some((value, rest))
    })
}

/// Parses the value of a `Decider:` line, which is in lowercase.
pub(super) fn parse_decider(value: &str) -> Option<u8> {
    match words_of(value)[..] {
        ["r" | "replica", id] => id.parse().ok(),
        _ => None,
    }
}

/// Parses the value of a `Terms:` field.
pub(super) fn parse_terms(value: &str) -> Option<Vec<StoryTerm>> {
    let text = normalize_typography(value).to_lowercase();
    let mut words = words_of(&text);
    words.retain(|&word| word != "and");
    let (mut rest, mut terms) = (&words[..], Vec::new());
    while !rest.is_empty() {
        let (term, tail) = take_keyword(&STORY_TERMS, rest)?;
        terms.push(term);
        rest = tail;
    }
    (!terms.is_empty()).then_some(terms)
}

/// Describes a line of narration that was probably meant as a `Marks:` line: at least half of its
/// words are marks, or one typo away from a mark.
pub(super) fn near_miss(line: &str) -> Option<Problem> {
    let (label, value) = line.split_once([':', '：'])?;
    if !label.trim().eq_ignore_ascii_case("marks") {
        return None;
    }
    let value = value.to_lowercase();
    let mut words = words_of(&value);
    words.retain(|word| word.contains(char::is_alphabetic));
    let keywords = || CARD_MARKS.iter().flat_map(|it| it.1[0].split(SEPARATORS));
    let is_known = |word: &str| {
        ["r", "c", "op", "ops", "to", "and"].contains(&word)
            || message_kind(word).is_some()
            || keywords().any(|known| known == word)
            || take_keyword(&CARD_MARKS, &[word]).is_some()
    };
    let meant = |word: &str| {
        let is_close = |known: &&str| strsim::osa_distance(known, word) == 1;
        keywords().find(|known| word.len() >= TYPO_LETTERS_MIN && is_close(known))
    };
    let unknown: Vec<&str> = words.iter().copied().filter(|it| !is_known(it)).collect();
    let foreign = unknown.iter().filter(|word| meant(word).is_none()).count();
    if words.is_empty() || 2 * foreign > words.len() {
        return None;
    }
    let expected = match unknown
        .first()
        .map(|word| (excerpt_for_error(word), meant(word)))
    {
        Some((word, Some(known))) => format!("{known} in place of {word}"),
        Some((word, None)) => format!("a mark in place of {word}, as in {EXAMPLE}"),
        None => format!("a line such as {EXAMPLE}"),
    };
    let found = format!("{} is read as narration", excerpt_for_error(line));
    Some(Problem::new(found, expected))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::scenario::{ParsedStory, Staging};

    fn read(lines: &str) -> (ParsedStory, Staging) {
        let text = format!("# T\n\n## One\n\n    1.warm.1\n\nText.\n\n{lines}\n");
        ParsedStory::read_staged(&text).unwrap()
    }

    fn marked(lines: &str) -> Value {
        let (story, staging) = read(lines);
        assert_eq!(story, read("").0, "{lines}");
        let warnings = staging.warnings();
        assert!(
            warnings
                .iter()
                .all(|it| it.found.ends_with("is never sent")),
            "{lines}: {warnings:?}"
        );
        serde_json::to_value(&staging.marked[0]).unwrap()
    }

    #[test]
    fn a_card_names_its_subject_marks_and_decider() {
        let lines = "Subject: R2, C0, ops 7-8, DoViewChange, Prepare\nDecider: R2\n\
            **Marks:** r1, C0's request #2, op 3, Acks and majority.";
        let found = marked(lines);
        let subject = json!({ "nodes": ["2", "c0"], "ops": [7, 8], "kinds": [1, 7] });
        let marks = json!({
            "nodes": ["1", "c0"], "ops": [3], "requests": [[0, 2]], "kinds": [2],
            "shows": ["acks", "quorum"],
        });
        let expected = json!({ "card": 1, "subject": subject, "marks": marks, "decider": 2 });
        assert_eq!(found, expected);
        assert_eq!(marked("Marks: None")["marks"], json!({}));
        let two_lines = marked("Marks: PrepareOk\n\n- marks： ops 1 to 40")["marks"].clone();
        let expected = json!({ "ops": [1, 40], "kinds": [2], "terms": [2] });
        assert_eq!(two_lines, expected);
    }

    #[test]
    fn a_write_can_have_any_quotation_marks() {
        for quoted in [
            "\"x\"", "'x'", "“x”", "„x“", "„x”", "”x”", "‘x’", "‚x‘", "«x»", "« x »", "»x«", "‹x›",
            "「x」", "『x』",
        ] {
            let write = quoted.replace('x', "It's R1, OK");
            let found = marked(&format!("Marks: {write}، timer、{write}"));
            let writes = ["It's R1, OK"; 2];
            let expected = json!({ "writes": writes, "shows": ["timer"] });
            assert_eq!(found["marks"], expected, "{quoted}");
        }
    }

    #[test]
    fn items_need_no_particular_separator() {
        let expected = json!({
            "nodes": ["0"], "writes": ["soap", "milk"], "kinds": [2], "shows": ["acks"],
        });
        let quotes = [
            "「x」",
            "『x』",
            "“x”",
            "„x“",
            "\"x\"",
            "‘x’",
            "«x»",
            "«\u{202f}x\u{202f}»",
        ];
        let gaps = [
            "",
            "、",
            "・",
            "/",
            "\u{200f}",
            "\u{61c}، ",
            "\u{2069} \u{2067}",
            "\u{202f}; ",
        ];
        for (quoted, gap) in quotes.iter().flat_map(|it| gaps.map(|gap| (it, gap))) {
            let [soap, milk] = ["soap", "\u{200e}milk\u{200f}"].map(|it| quoted.replace('x', it));
            // Directly before a letter, ’ is an apostrophe.
            let line = format!("Marks: R0{gap}{soap}{gap}{milk}{gap} acks{gap}");
            assert_eq!(marked(&line)["marks"], expected, "{line}");
        }
        for line in [
            "Marks: R0「soap」「milk」acks",
            "Marks: R0, „soap\", „milk\", acks",
        ] {
            assert_eq!(marked(line)["marks"], expected, "{line}");
        }
    }

    #[test]
    fn a_write_can_contain_other_quotation_marks() {
        for write in ["a=\"b\"c", "the dogs' bowl", "「a」 b"] {
            let found = marked(&format!("Marks: “{write}”"));
            assert_eq!(found["marks"], json!({ "writes": [write] }));
        }
    }

    #[test]
    fn every_keyword_reaches_the_page_in_its_standard_spelling() {
        for (_, spellings, _) in CARD_MARKS {
            for spelling in spellings {
                let found = marked(&format!("Marks: {spelling}"));
                assert_eq!(found["marks"]["shows"], json!([spellings[0]]));
            }
        }
        for (_, spellings, _) in STORY_TERMS {
            assert_eq!(json!(parse_terms(spellings[0])), json!(spellings));
        }
    }

    #[test]
    fn a_line_that_does_not_parse_stays_narration() {
        for (line, advice) in [
            ("Marks: 10", None),
            ("Marks:", None),
            ("Marks: ten for each right answer", None),
            ("Marks: “unclosed", None),
            ("Decider: the primary", Some("a line such as")),
            ("Marks: akcs", Some("acks in place of akcs")),
            ("Marks: R0, soap", Some("a mark in place of soap")),
            ("Marks: ops 5 to 3", Some("a line such as")),
        ] {
            let (story, staging) = read(line);
            assert_eq!(story.cards[0].text, format!("Text.\n{line}"));
            assert_eq!((story.problems.len(), staging.marked.len()), (0, 0));
            let warnings = staging.warnings();
            assert_eq!(warnings.len(), advice.iter().count(), "{line}");
            for (warning, advice) in warnings.iter().zip(advice) {
                assert!(warning.expected.starts_with(advice), "{warning:?}");
            }
        }
    }

    #[test]
    fn a_node_outside_the_cluster_gets_a_warning() {
        for line in ["Marks: R7", "Decider: R7"] {
            let (story, staging) = read(line);
            let [warning] = &staging.warnings()[..] else {
                panic!("{line}");
            };
            assert_eq!((warning.line, &*warning.expected), (9, "R0 to R2"));
            assert_eq!(story.problems, []);
        }
    }

    #[test]
    fn a_challenge_does_not_take_marks_for_misspelled_tools() {
        let text = "# T\n\nGoal: new-view\n\nBudget: 2 actions\n\n## One\n\nMarks: heal";
        assert_eq!(ParsedStory::read(text).unwrap().problems, []);
    }
}
