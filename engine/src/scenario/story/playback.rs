//! Parses the lines of a card that control playback: `Wait:`, `Speed:`, `Pause:`, `Group:`,
//! `Subject:`, `Marks:`, `Decider:` and `Write:`. None of them changes the run. A line with any other value is
//! narration.

use serde::Serialize;

use super::control::{CardFuzz, CardInput, parse_button};
use super::marks::{self, MarkedCard, Marks};
use super::subject;
use super::values::normalize_typography;
use super::write_step::WriteStep;
use crate::scenario::duration::{ticks_per_unit, to_ticks};
use crate::scenario::problem::Problem;
use crate::scenario::script::group_name::GroupName;
use crate::scenario::script::trigger::Trigger;

const WAIT_EXAMPLES: &str = "a condition, a delay or a tick, such as \"Wait: r1-primary, then 5 ticks\" or \"Wait: tick 600\"";

/// How many ticks before its event a card can appear.
const LEAD_TICKS_MAX: u32 = 1000;

/// A playback setting of a card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(tag = "kind", content = "value", rename_all = "snake_case")]
pub(crate) enum PlaybackSetting {
    /// From this card on: a multiple of real time, or `auto`.
    Speed(String),
    /// Whether this card pauses the run.
    Pause(bool),
    /// From this card on: the consensus group to show.
    Group(String),
    /// What the picture of this card is about, such as `R2, ops 7 to 8, DoViewChange`.
    Subject(String),
}

pub(super) enum PlaybackLine {
    /// What the card waits for after its actions, in order, and how many ticks earlier it appears.
    Wait(Vec<Trigger>, u32),
    Setting(PlaybackSetting),
    /// Its standard spelling, and what it names.
    Subject(String, Marks),
    Marks(Marks),
    Decider(u8),
    Input(CardInput),
    Button(String),
    Fuzz(CardFuzz),
    Write(WriteStep),
}

impl PlaybackLine {
    /// Adds the line to `card`, if it chooses what the picture shows.
    pub(super) fn mark(&self, card: &mut MarkedCard) {
        match self {
            Self::Subject(_, subject) => card.subject = Some(subject.clone()),
            Self::Marks(marks) => card.marks.get_or_insert_default().extend(marks),
            Self::Input(input) => card.input = Some(input.clone()),
            Self::Button(label) => card.button = Some(label.clone()),
            Self::Fuzz(fuzz) => card.fuzz = Some(fuzz.clone()),
            Self::Decider(replica) => card.decider = Some(*replica),
            Self::Write(step) => card.write = Some(step.clone()),
            Self::Wait(..) | Self::Setting(_) => {}
        }
    }
}

/// Returns `None` for prose, such as "Wait: is that safe?".
pub(super) fn parse(line: &str) -> Option<Result<PlaybackLine, Problem>> {
    let (label, written) = line.split_once([':', '：'])?;
    let value = normalize_typography(written).to_lowercase();
    let value = value.trim().trim_end_matches('.');
    let setting = match &*label.trim().to_ascii_lowercase() {
        "wait" => return parse_wait(line, value),
        "speed" => return parse_speed(line, value),
        "subject" => {
            let subject = subject::parse(line, value)?;
            return Some(subject.map(|(text, marks)| PlaybackLine::Subject(text, marks)));
        }
        "input" => return Some(Ok(PlaybackLine::Input(CardInput::parse(written)?))),
        "button" => return Some(Ok(PlaybackLine::Button(parse_button(written)?))),
        "fuzz" => return Some(Ok(PlaybackLine::Fuzz(CardFuzz::parse(value)?))),
        "marks" => return Some(Ok(PlaybackLine::Marks(Marks::parse(written)?))),
        "decider" => return Some(Ok(PlaybackLine::Decider(marks::parse_decider(value)?))),
        "write" => return Some(WriteStep::parse(written)?.map(PlaybackLine::Write)),
        "pause" => PlaybackSetting::Pause(match value {
            "yes" | "true" | "on" => true,
            "no" | "false" | "off" => false,
            _ => return None,
        }),
        "group" => {
            let name = if value == "metadata" { "meta" } else { value };
            PlaybackSetting::Group(GroupName::parse(name)?.to_string())
        }
        _ => return None,
    };
    Some(Ok(PlaybackLine::Setting(setting)))
}

fn parse_speed(line: &str, value: &str) -> Option<Result<PlaybackLine, Problem>> {
    let speed = value.trim_end_matches(['x', '×', ' ']).replace(',', ".");
    let is_number = speed.contains(|c: char| c.is_ascii_digit())
        && speed.bytes().all(|byte| b"0123456789.-".contains(&byte));
    if speed != "auto" && !is_number {
        return None;
    }
    let is_positive = speed.contains(|c| ('1'..='9').contains(&c))
        && !speed.contains('-')
        && speed.matches('.').count() <= 1;
    Some(if is_number && !is_positive {
        Err(Problem::invalid(
            line,
            "a speed above 0, such as \"Speed: 0.5x\", or auto",
        ))
    } else {
        Ok(PlaybackLine::Setting(PlaybackSetting::Speed(speed)))
    })
}

fn parse_wait(line: &str, value: &str) -> Option<Result<PlaybackLine, Problem>> {
    let Some((head, event)) = value.split_once("before ") else {
        let triggers = parse_triggers(line, value)?;
        return Some(triggers.map(|triggers| PlaybackLine::Wait(triggers, 0)));
    };
    // In "r2-up, then 5 ticks before commit", only the last clause says how early the card is.
    let clauses = head.rsplit_once("then ").or_else(|| head.rsplit_once(','));
    let (earlier, lead) = clauses.unwrap_or(("", head));
    let triggers = parse_triggers(line, &format!("{earlier} {event}"))?;
    let lead = match lead.trim() {
        "" | "just" | "until just" => Ok(vec![Trigger::After(1)]),
        lead => parse_triggers(line, lead)?,
    };
    Some(match lead.as_deref() {
        Ok(&[Trigger::After(ticks @ 1..=LEAD_TICKS_MAX)]) => {
            triggers.map(|triggers| PlaybackLine::Wait(triggers, ticks))
        }
        _ => Err(Problem::invalid(
            line,
            format!("1 to {LEAD_TICKS_MAX} ticks, such as \"Wait: 5 ticks before r1-primary\""),
        )),
    })
}

fn parse_triggers(line: &str, value: &str) -> Option<Result<Vec<Trigger>, Problem>> {
    const FILLERS: [&str; 7] = ["until", "for", "when", "then", "and", "more", ""];
    let words = value.split([' ', ',', ';', '_']);
    let words: Vec<&str> = words.filter(|word| !FILLERS.contains(word)).collect();
    let mut rest = &words[..];
    let mut triggers = Vec::new();
    while !rest.is_empty() {
        let (text, tail) = match rest {
            [number, unit, tail @ ..]
                if number.starts_with(char::is_numeric) && ticks_per_unit(unit).is_some() =>
            {
                (format!("a{number}{unit}"), tail)
            }
            [time, tail @ ..] if !is_number(time) && to_ticks(time).is_some() => {
                (format!("a{time}"), tail)
            }
            ["tick", tick, tail @ ..] if is_number(tick) => ((*tick).to_owned(), tail),
            [word, tail @ ..] if word.strip_prefix('a').is_some_and(is_number) => {
                ((*word).to_owned(), tail)
            }
            [word, tail @ ..] => {
                let condition = word.strip_prefix("when-").unwrap_or(word);
                let condition = condition.replace("violation-i", "violation-I");
                (format!("when-{condition}"), tail)
            }
            [] => break,
        };
        triggers.push(Trigger::parse(&text));
        rest = tail;
    }
    // A word such as "r1-primry" or a bare number is a mistake. Plain words are a sentence.
    let is_technical = |word: &&str| {
        word.contains(|c: char| c.is_ascii_digit() || c == '-') || ["ticks", "ms"].contains(word)
    };
    match triggers.into_iter().collect::<Result<Vec<_>, _>>() {
        Ok(triggers) => (!triggers.is_empty()).then_some(Ok(triggers)),
        Err(_) => {
            let is_mistake = words
                .iter()
                .all(|word| is_technical(word) || *word == "tick");
            is_mistake.then(|| Err(Problem::invalid(line, WAIT_EXAMPLES)))
        }
    }
}

fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}
