//! How a story is presented: when each card appears, what the page shows with it, and the cards
//! that narrate the run with the story's rules disabled.

use std::fmt::Write as _;

use serde::Serialize;
use vsr::ids::ReplicaId;

use super::ParsedStory;
use super::alternative::{self, Alternative};
use super::card::{Card, Formatted};
use super::control;
use super::cue::Cue;
use super::language::Language;
use super::lesson;
use super::marks::{MarkedCard, StoryTerm, check_node};
use super::playback::{PlaybackLine, PlaybackSetting};
use super::problems::{Problems, StoryProblem};
use super::question::Question;
use super::reader::sent_text;

/// The heading that starts the narration of the broken run.
const BREAK_HEADING: &str = "break it";

/// The presentation of a sequence of cards. Card numbers are 1-based, and 0 is the cover.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Staging {
    /// When each card appears, for `Simulation::card_stops`: per card, the number of completed
    /// actions and the triggers of its `Wait:` lines, such as `3 5_when-r1-primary_a5`. With `_b2`,
    /// a card appears 2 ticks earlier.
    pub stops: String,
    pub(crate) cues: Vec<Cue>,
    pub(crate) playback: Vec<PlaybackCue>,
    /// The cards below a "Break it" heading.
    pub broken: Option<Box<BrokenRun>>,
    /// The cards that wait for the reader, in order.
    pub questions: Vec<Question>,
    /// The answers that have their own actions and cards.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub alternatives: Vec<Alternative>,
    /// The cards that have a `Subject:`, `Marks:`, `Decider:` or `Write:` line, in order.
    pub(crate) marked: Vec<MarkedCard>,
    /// The story's `Terms:`. Without them, the page takes them from the cards that name no marks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(crate) terms: Option<Vec<StoryTerm>>,
    /// Absent if the story states none, and may be in English.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    pub(crate) language: Option<Language>,
    /// The texts that the story's actions and buttons send, which tell a quoted write from other quotations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) writes: Vec<String>,
    /// Warnings that the reader of the file found.
    #[serde(skip)]
    pub(super) advice: Vec<StoryProblem>,
}

/// A `Speed:`, `Pause:`, `Group:` or `Subject:` line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct PlaybackCue {
    pub(crate) card: usize,
    pub(crate) setting: PlaybackSetting,
}

/// The narration of a story's run with its rules disabled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct BrokenRun {
    /// The text below the "Break it" heading, which is shown on the cover.
    pub hook: String,
    pub cards: Vec<Card>,
    pub formatted: Vec<Formatted>,
    pub staging: Staging,
}

/// A playback line, with its card number and source line.
pub(super) struct CardLine {
    pub(super) card: usize,
    pub(super) line: u32,
    pub(super) content: PlaybackLine,
}

impl Staging {
    /// Returns style advice on outcomes and the cards of other runs, like [`ParsedStory::warnings`].
    #[must_use]
    pub fn warnings(&self) -> Vec<StoryProblem> {
        let cards = self.broken.iter().flat_map(|broken| &broken.cards);
        let outcomes = self.questions.iter().flat_map(|it| &it.outcomes);
        let cards = outcomes.map(|outcome| &outcome.card).chain(cards);
        let cards = cards.chain(self.alternatives.iter().flat_map(|it| &it.cards));
        let too_long = cards.filter_map(Card::length_warning);
        too_long.chain(self.advice.iter().cloned()).collect()
    }

    /// Warns of each of the story's own cards that marks an op above `highest`, which only a run can tell.
    #[doc(hidden)]
    #[must_use]
    pub fn unwritten_ops(&self, story: &ParsedStory, highest: u64) -> Vec<StoryProblem> {
        let warning = |marked: &MarkedCard| {
            let op = marked
                .marks
                .as_ref()?
                .ops
                .iter()
                .find(|&&op| u64::from(op) > highest)?;
            Some(StoryProblem {
                line: marked
                    .card
                    .checked_sub(1)
                    .map_or(1, |index| story.cards[index].line),
                found: format!("the marked op {op} is in no log at any card"),
                expected: format!("at most op {highest}"),
            })
        };
        self.marked.iter().filter_map(warning).collect()
    }

    /// Warns of each marked write that nothing sends. In a lesson, `Show me:` sends too.
    pub(super) fn check_marked_writes(&mut self, story: &ParsedStory, lines: &[CardLine]) {
        let shown = lesson::shown_attack(story).into_iter().flatten();
        let shown = Vec::from_iter(shown.filter_map(|timed| sent_text(timed.action)));
        let sent = Vec::from_iter(self.writes.iter().chain(&shown).map(String::as_str));
        let mut advice = Problems::default();
        for line in lines {
            if let PlaybackLine::Marks(marks) = &line.content {
                advice.check(line.line, marks.check_writes(&sent));
            }
        }
        self.advice.extend(advice.0);
    }

    /// Guesses the language if the story states none, and warns if its pictures would depend on
    /// English words that it does not have.
    pub(super) fn check_language(&mut self, story: &ParsedStory) {
        let cards = self.all_cards(&story.cards);
        let texts = cards.iter().flat_map(|(card, _)| [&card.title, &card.text]);
        let texts = [&story.title, &story.hook].into_iter().chain(texts);
        let text = texts.map(String::as_str).collect::<Vec<_>>().join("\n");
        let unmarked = cards.iter().filter(|(_, has_marks)| !has_marks);
        let first_unmarked = unmarked.map(|(card, _)| card.line).min();
        self.language = self.language.take().or_else(|| Language::guess(&text));
        let is_english = self.language.as_ref().is_none_or(Language::is_english);
        if let Some(line) = first_unmarked.filter(|_| !is_english) {
            self.advice.push(StoryProblem {
                line,
                found: "a card names no marks, and the story is not in English".to_owned(),
                expected: "a line such as \"Marks: R0, acks, quorum\" or \"Marks: none\" in each \
                    card, since otherwise English words choose what is drawn"
                    .to_owned(),
            });
        }
    }

    /// `own`, the outcomes and the cards of other runs, each with whether it has a `Marks:` line.
    fn all_cards<'a>(&'a self, own: &'a [Card]) -> Vec<(&'a Card, bool)> {
        let has_marks = |number| {
            let found = self.marked.binary_search_by_key(&number, |it| it.card);
            found.is_ok_and(|index| self.marked[index].marks.is_some())
        };
        let mut cards: Vec<_> = own.iter().zip((1..).map(has_marks)).collect();
        let outcomes = self.questions.iter().flat_map(|it| &it.outcomes);
        cards.extend(outcomes.map(|it| (&it.card, it.marked.marks.is_some())));
        if let Some(broken) = &self.broken {
            cards.extend(broken.staging.all_cards(&broken.cards));
        }
        for alternative in &self.alternatives {
            cards.extend(alternative.staging.all_cards(&alternative.cards));
        }
        cards
    }

    /// Moves the cards of answers and the broken run out of `story`, and adds the errors of `lines`.
    pub(super) fn extract(
        story: &mut ParsedStory,
        mut cues: Vec<Cue>,
        lines: &[CardLine],
        mut questions: Vec<Question>,
    ) -> Self {
        let mut problems = Problems(std::mem::take(&mut story.problems));
        let mut advice = Problems::default();
        let cluster = story.run.cluster;
        for CardLine {
            card,
            line,
            content,
        } in lines
        {
            match content {
                PlaybackLine::Subject(_, subject) => problems.check(*line, subject.check(cluster)),
                PlaybackLine::Marks(marks) => advice.check(*line, marks.check(cluster)),
                &PlaybackLine::Decider(id) => {
                    advice.check(*line, check_node(ReplicaId(id).into(), cluster))
                }
                PlaybackLine::Input(input) => problems.check(*line, input.check(&story.run)),
                _ => None,
            };
            let PlaybackLine::Wait(triggers, _) = content else {
                continue;
            };
            if *card == 0 {
                problems.add(*line, "Wait: outside a card", "a \"## Heading\" above it");
            }
            for trigger in triggers {
                problems.check(*line, trigger.check(story.run.cluster));
            }
        }
        let mut alternatives = alternative::extract(story, &mut cues, lines, &mut problems);
        let cover = broken_cover(&story.cards, lines).unwrap_or(story.cards.len() + 1);
        if let Some(last) = alternatives.iter().find(|it| it.card + 1 >= cover) {
            let found = "a decision with no card after it in the story's own run";
            let expected = "the right answer's cards, above \"If chosen:\" and \"Break it\"";
            problems.add(story.cards[last.card - 1].line, found, expected);
        }
        alternatives.retain(|it| it.card + 1 < cover);
        for question in &mut questions {
            question.compile(story.run.cluster, &mut problems);
            let Some(card) = story.cards.get(question.card - 1) else {
                let line = question.outcomes.first().map_or(1, |it| it.card.line);
                problems.add(
                    line,
                    "an outcome below \"If chosen:\"",
                    "it above that heading",
                );
                continue;
            };
            if question.card >= cover {
                let found = "\"Wait: reader\" below \"Break it\"";
                problems.add(card.line, found, "it in a card above that heading");
            } else if !card.answers.is_empty() {
                let found = "a quiz in a card that waits for the reader";
                problems.add(card.line, found, "the quiz in a card of its own");
            }
        }
        questions.retain(|question| question.card < cover);
        let (cues, broken_cues) = split(cues, cover, |cue| &mut cue.card);
        let (formatted, broken_formatted) =
            split(std::mem::take(&mut story.formatted), cover, |it| {
                &mut it.card
            });
        story.formatted = formatted;
        let mut broken = None;
        if cover <= story.cards.len() {
            let mut cards = story.cards.split_off(cover - 1);
            check_broken_cards(story, &cards, &mut problems);
            let hook = cards.remove(0).text;
            for card in &mut cards {
                card.after_actions = 0;
            }
            broken = Some(Box::new(BrokenRun {
                hook,
                formatted: broken_formatted,
                staging: Self::new(&cards, cover, broken_cues, lines),
                cards,
            }));
        }
        let inputs = lines
            .iter()
            .filter(|it| matches!(it.content, PlaybackLine::Input(_)));
        for input in inputs.filter(|it| it.card == 0 || it.card >= cover) {
            let expected = "it in a card above \"If chosen:\" and \"Break it\"";
            problems.add(input.line, "Input: outside the story's own cards", expected);
        }
        let mut own = Self::new(&story.cards, 0, cues, lines);
        for card in &mut own.marked {
            control::complete(card, story);
        }
        story.problems = problems.0;
        story.problems.sort_by_key(|problem| problem.line);
        Self {
            broken,
            questions,
            alternatives,
            advice: advice.0,
            ..own
        }
    }

    /// `cover` is the number, within the file, of the card before `cards`.
    pub(super) fn new(cards: &[Card], cover: usize, cues: Vec<Cue>, lines: &[CardLine]) -> Self {
        let mut stops: Vec<String> = cards
            .iter()
            .map(|card| card.after_actions.to_string())
            .collect();
        let mut playback = Vec::new();
        let unmarked = |card| MarkedCard {
            card,
            ..MarkedCard::default()
        };
        let mut marked: Vec<_> = (0..=cards.len()).map(unmarked).collect();
        let own = cover..=cover + cards.len();
        for line in lines.iter().filter(|line| own.contains(&line.card)) {
            let card = line.card - cover;
            match (&line.content, card.checked_sub(1)) {
                (PlaybackLine::Setting(setting), _) => playback.push(PlaybackCue {
                    card,
                    setting: setting.clone(),
                }),
                (PlaybackLine::Subject(text, _), _) => playback.push(PlaybackCue {
                    card,
                    setting: PlaybackSetting::Subject(text.clone()),
                }),
                (PlaybackLine::Wait(triggers, lead), Some(index)) => {
                    for trigger in triggers {
                        write!(stops[index], "_{trigger}").ok();
                    }
                    if *lead > 0 {
                        write!(stops[index], "_b{lead}").ok();
                    }
                }
                _ => {}
            }
            line.content.mark(&mut marked[card]);
        }
        marked.retain(|it| *it != unmarked(it.card));
        Self {
            stops: stops.join(" "),
            marked,
            cues,
            playback,
            ..Self::default()
        }
    }
}

pub(super) fn is_break_heading(card: &Card) -> bool {
    let title = card.title.trim_end_matches(['!', '.', ':']);
    title.eq_ignore_ascii_case(BREAK_HEADING)
}

/// Returns the number of the "Break it" card. Without a `Wait:` below it, it is an ordinary card.
fn broken_cover(cards: &[Card], lines: &[CardLine]) -> Option<usize> {
    let cover = 2 + cards.iter().skip(1).position(is_break_heading)?;
    let waits = |line: &CardLine| {
        (cover + 1..=cards.len()).contains(&line.card)
            && matches!(line.content, PlaybackLine::Wait(..))
    };
    lines.iter().any(waits).then_some(cover)
}

fn check_broken_cards(story: &ParsedStory, cards: &[Card], problems: &mut Problems) {
    if story.rules.is_empty() {
        let expected = "a line such as \"Rules: M08\" above the first card";
        problems.add(cards[0].line, "\"Break it\" without rules", expected);
    }
    let actions = story.cards.last().map_or(0, |card| card.after_actions);
    if let Some(&line) = story.action_lines.get(actions) {
        let expected = "a Wait: line, since the broken run has the script of the cards above";
        problems.add(line, "an action below \"Break it\"", expected);
    }
}

/// Splits `items` at card `cover`, and renumbers the second part so that this card is 0.
pub(super) fn split<T>(
    items: Vec<T>,
    cover: usize,
    card: fn(&mut T) -> &mut usize,
) -> (Vec<T>, Vec<T>) {
    let (mut before, mut after) = (Vec::new(), Vec::new());
    for mut item in items {
        if let Some(number) = card(&mut item).checked_sub(cover) {
            *card(&mut item) = number;
            after.push(item);
        } else {
            before.push(item);
        }
    }
    (before, after)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "# T\n\nRules: M08\n\n## One\n\n    1.warm.1\n\nText.\n";

    fn read(tail: &str) -> (ParsedStory, Staging) {
        ParsedStory::read_staged(&format!("{HEAD}{tail}\n")).unwrap()
    }

    #[test]
    fn a_wait_line_delays_the_card_and_leaves_the_script_alone() {
        for (line, stops) in [
            ("Wait: r1-primary", "1_when-r1-primary"),
            ("**Wait:** until `R1–primary`.", "1_when-r1-primary"),
            ("- wait: for 5 more ticks", "1_a5"),
            ("Wait: 3 seconds", "1_a300"),
            ("Wait: before commit", "1_when-commit_b1"),
            (
                "Wait: 2 ticks, then 50 ms before reply",
                "1_a2_when-reply_b5",
            ),
            ("Wait: tick 600", "1_600"),
            ("Wait: reply.meta, then 1 tick", "1_when-reply.meta_a1"),
            ("Wait: when-violation-I4 a5", "1_when-violation-I4_a5"),
            ("Wait: commit\nWait: 2 ticks", "1_when-commit_a2"),
        ] {
            let (story, staging) = read(line);
            assert_eq!(staging.stops, stops, "{line}");
            assert_eq!(story, read("").0, "{line}");
        }
    }

    #[test]
    fn playback_settings_belong_to_their_card() {
        let (story, staging) = read("Speed: 0,5×\nPause: No\n\n## Two\n\nGroup: metadata");
        let cues = staging.playback.into_iter();
        assert_eq!(
            cues.map(|cue| (cue.card, cue.setting)).collect::<Vec<_>>(),
            [
                (1, PlaybackSetting::Speed("0.5".to_owned())),
                (1, PlaybackSetting::Pause(false)),
                (2, PlaybackSetting::Group("meta".to_owned())),
            ]
        );
        assert_eq!((&*story.cards[0].text, story.problems.len()), ("Text.", 0));
    }

    #[test]
    fn a_subject_gets_its_standard_spelling() {
        for (line, subject) in [
            ("**Subject:** r2, Ops 7–9.", "R2, ops 7 to 9"),
            ("Subject: ops 7 and 9", "op 7, op 9"),
            ("Subject: `prepares` to R1; C0", "Prepare, R1, C0"),
        ] {
            let setting = PlaybackSetting::Subject(subject.to_owned());
            assert_eq!(read(line).1.playback[0].setting, setting);
        }
    }

    #[test]
    fn prose_stays_prose_and_a_mistake_names_its_line() {
        for line in [
            "Wait: is op 3 safe?",
            "Wait: 5 minutes before you answer",
            "Speed: 100 writes per second",
            "Wait: think before commit",
            "Subject: R1 and its log",
            "Pause: and think it over",
            "Group: discuss in pairs",
        ] {
            let (story, staging) = read(line);
            assert_eq!(story.cards[0].text, format!("Text. {line}"));
            assert_eq!((story.problems.len(), staging), (0, read("").1), "{line}");
        }
        for line in [
            "Wait: r1-primry",
            "Wait: r7-up",
            "Wait: 5",
            "Wait: 99999999999 ticks",
            "Wait: before r1-primry",
            "Wait: 5000 ticks before commit",
            "Subject: R7",
            "Subject: ops 5 to 3",
            "Speed: 0",
            "Speed: -1x",
            "Speed: 1.2.3",
        ] {
            assert_eq!(read(line).0.problems[0].line, 10, "{line}");
        }
    }

    #[test]
    fn cards_below_break_it_narrate_the_broken_run() {
        let tail = "\n## Break it\n\nA *bug*.\n\n## Lost\n\nWait: violation\nShow: disk";
        let (story, staging) = read(tail);
        assert_eq!(story, read("").0);
        assert_eq!((&*staging.stops, staging.cues.len()), ("1", 0));
        let broken = staging.broken.unwrap();
        assert_eq!((&*broken.hook, broken.formatted[0].card), ("A bug.", 0));
        assert_eq!(broken.cards[0].title, "Lost");
        assert_eq!(broken.staging.stops, "0_when-violation");
        assert_eq!(broken.staging.cues[0].card, 1);

        let with_action = read(&format!("{tail}\n\n    crash.0")).0;
        assert_eq!(with_action.problems[0].line, 20);
    }

    #[test]
    fn break_it_without_a_wait_is_an_ordinary_card() {
        let (story, staging) = read("\n## Break it\n\n    crash.0\n\n## Done\n\nText.");
        assert_eq!((story.cards.len(), story.problems.len()), (3, 0));
        assert_eq!(staging.broken, None);
    }
}
