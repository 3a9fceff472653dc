//! Chooses the most important beats that fit into a few steps, and puts the cells and the waits beside them.

use std::cmp::Reverse;

use super::beat::{Beat, Findings, MOMENT_TICKS, Rank};
use super::faults::{beginning_words, is_scripted};
use super::types::{
    FoldedFault, NarratedRequest, NarratedSentence, NarratedStep, ReplicaCell, SentenceKind,
};
use super::waits::{self, Spell, Stretch};
use crate::collections::sort_by_key;
use crate::ids::Tick;
use crate::trace::labels::count;

const STEPS_MAX: usize = 8;

/// Background is told only while there are at most this many steps.
const STEPS_USUAL: usize = 6;

const SENTENCES_MAX: usize = 3;

/// The random faults that are listed among the folded ones.
const FOLDED_RANDOM_MAX: usize = 50;

/// Stretches without a primary are one wait if they are at most this far apart, or from the step that ends them.
const GAP_TICKS_MAX: u64 = 60;

/// Returns the chosen beats in time order. `closing` is the number of steps to leave room for.
pub(super) fn choose(mut beats: Vec<Beat>, closing: usize) -> Vec<Beat> {
    // The end of a fault comes after every beginning that it could follow.
    sort_by_key(&mut beats, |it| {
        (
            Reverse(it.rank),
            !it.ended.is_empty(),
            Reverse(it.weight),
            it.tick,
        )
    });
    let mut chosen: Vec<Beat> = Vec::new();
    for beat in beats {
        let is_fault_told = |id| chosen.iter().any(|it| it.faults.contains(id));
        if !beat.ended.is_empty() && !beat.ended.iter().any(is_fault_told) {
            continue;
        }
        let steps = group(&chosen);
        let (rank, before, was_crowded) = (beat.rank, steps.len(), crowding(&steps));
        let place = chosen.partition_point(|it| order(it) <= order(&beat));
        chosen.insert(place, beat);
        let steps = group(&chosen);
        let limit = match rank {
            Rank::Detail => before,
            Rank::Background => before.max(STEPS_USUAL - closing),
            _ => STEPS_MAX - closing,
        };
        let is_crowded = rank < Rank::Decisive && crowding(&steps) > was_crowded;
        if steps.len() > limit || is_crowded {
            chosen.remove(place);
        }
    }
    chosen
}

/// The number of sentences beyond a step's limit.
fn crowding(steps: &[&[Beat]]) -> usize {
    steps
        .iter()
        .map(|it| it.len().saturating_sub(SENTENCES_MAX))
        .sum()
}

/// Uses spare steps to show the cells before a fault, and to split long steps.
fn spread(mut steps: Vec<&[Beat]>, limit: usize) -> Vec<&[Beat]> {
    while steps.len() < limit {
        let splits = steps.iter().enumerate().flat_map(|(index, step)| {
            (1..step.len()).filter_map(move |at| {
                let gap = step[at]
                    .tick
                    .0
                    .checked_sub(step[..at].iter().map(|it| it.last_tick.0).max()?)?;
                let is_before_fault = is_fault(&step[at]) && !is_fault(&step[at - 1]);
                let is_worth_it = gap > 0 && (is_before_fault || step.len() >= SENTENCES_MAX);
                is_worth_it.then_some(((is_before_fault, step.len(), gap), index, at))
            })
        });
        let Some((_, index, at)) = splits.max() else {
            break;
        };
        let (first, second) = steps[index].split_at(at);
        steps.splice(index..=index, [first, second]);
    }
    steps
}

fn is_fault(beat: &Beat) -> bool {
    matches!(
        beat.kind,
        SentenceKind::Fault | SentenceKind::FaultEnd | SentenceKind::Operation
    )
}

/// The spells that ended since the previous step: those of the subject's wait, and those that led up to this step.
fn spells_before<'a>(
    spells: &'a [Spell<'a>],
    previous: Option<Tick>,
    tick: Tick,
) -> Vec<&'a Spell<'a>> {
    let ended = spells
        .iter()
        .filter(|it| Some(it.ticks.end) > previous && it.ticks.end <= tick);
    let (mut found, mut reaches) = (Vec::new(), previous.and(Some(tick)));
    for spell in ended.rev() {
        reaches = reaches
            .filter(|it| spell.ticks.end.0 + GAP_TICKS_MAX >= it.0)
            .and(Some(spell.ticks.start));
        if spell.has_client || reaches.is_some() {
            found.insert(0, spell);
        }
    }
    found
}

/// Faults come first in a tick, and a harm last. What has no event follows the rest of its kind.
fn order(beat: &Beat) -> (Tick, u8, u64) {
    let phase = match beat.kind {
        _ if is_fault(beat) => 0,
        SentenceKind::Harm => 2,
        _ => 1,
    };
    (
        beat.tick,
        phase,
        beat.events.first().copied().unwrap_or(u64::MAX),
    )
}

/// The beats of a moment share a step, unless it is full and the next comes in a later tick.
fn group(beats: &[Beat]) -> Vec<&[Beat]> {
    let (mut steps, mut first) = (Vec::new(), 0);
    for index in 1..=beats.len() {
        let step = &beats[first..index];
        let ends = beats.get(index).is_none_or(|next| {
            let is_later = step.iter().all(|it| it.last_tick < next.tick);
            is_later && (next.tick.0 > step[0].tick.0 + MOMENT_TICKS || step.len() >= SENTENCES_MAX)
        });
        if ends {
            steps.push(step);
            first = index;
        }
    }
    steps
}

impl Findings<'_> {
    pub(super) fn steps(&self, chosen: &[Beat], closing: Vec<String>) -> Vec<NarratedStep> {
        let mut steps: Vec<NarratedStep> = Vec::new();
        let spells = waits::spells(&self.follow.waits.stretches);
        let mut add = |tick: Tick, sentences: Vec<NarratedSentence>| {
            let previous = steps.last().map(|it| it.tick);
            steps.push(NarratedStep {
                tick,
                waits: waits::lines(&spells_before(&spells, previous, tick)),
                text: Vec::from_iter(sentences.iter().map(|it| it.text.as_str())).join(" "),
                sentences,
                cells: self.cells(previous.unwrap_or(tick), tick),
            });
        };
        for beats in spread(group(chosen), STEPS_USUAL) {
            let tick = beats
                .iter()
                .map(|it| it.last_tick)
                .max()
                .unwrap_or_default();
            let sentences = beats.iter().map(|beat| {
                let primary = self
                    .primary_before(beat.tick)
                    .filter(|_| beat.kind == SentenceKind::Fault);
                NarratedSentence {
                    text: format!("{}{}.", beat.words.text(primary), beat.suffix),
                    kind: beat.kind,
                    tick: beat.tick,
                    events: beat.events.clone(),
                }
            });
            add(tick, sentences.collect());
        }
        if !closing.is_empty() {
            let tick = self.survey.now();
            let sentences = closing.into_iter().map(|text| NarratedSentence {
                text,
                kind: SentenceKind::Summary,
                tick,
                events: Vec::new(),
            });
            add(tick, sentences.collect());
        }
        steps
    }

    fn cells(&self, previous: Tick, tick: Tick) -> Vec<ReplicaCell> {
        let followed = &self.follow.followed;
        let cells = self.lanes().map(|(id, lane)| {
            if tick > self.horizon {
                return followed.cell(followed.read(&self.survey.sim, id, None), None);
            }
            let mut held = lane.between(previous, tick).filter_map(|it| it.held);
            let lost = held.rfind(|it| !followed.entries[it.0].is_rival);
            followed.cell(lane.at(tick), lost.map(|it| it.0))
        });
        cells.collect()
    }

    /// The subject's wait, in parts.
    pub(super) fn request(&self) -> Option<NarratedRequest> {
        let (ticks, is_answered) = self.subject.wait(self.survey)?;
        let own = self
            .follow
            .waits
            .stretches
            .iter()
            .filter(|it| it.client.is_some() && it.length() > 0);
        Some(NarratedRequest {
            client: self.subject.request(self.survey)?.client,
            from: ticks.start,
            until: ticks.end,
            is_answered,
            parts: own.map(Stretch::part).collect(),
        })
    }

    /// The faults that no step tells, and their count in words.
    pub(super) fn folded(&self, chosen: &[Beat]) -> (Vec<FoldedFault>, Option<String>) {
        let history = &self.survey.faults;
        let (mut folded, mut total, mut random) = (Vec::new(), 0, 0);
        for incident in &history.incidents {
            if chosen.iter().any(|it| it.faults.contains(&incident.id)) {
                continue;
            }
            total += 1;
            random += usize::from(!is_scripted(incident));
            if is_scripted(incident) || random <= FOLDED_RANDOM_MAX {
                folded.push(FoldedFault {
                    tick: incident.from,
                    text: beginning_words(incident).text(None) + ".",
                    events: history.beginning(incident),
                });
            }
        }
        let noun = if total < history.incidents.len() as u64 {
            "more fault"
        } else {
            "fault"
        };
        let listed = match folded.len() as u64 {
            listed if listed < total => format!(", of which {listed} are listed"),
            _ => String::new(),
        };
        (folded, (total > 0).then(|| count(total, noun) + &listed))
    }
}
