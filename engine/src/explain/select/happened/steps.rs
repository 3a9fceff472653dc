//! Chooses the most important candidates that fit into a few steps, and puts the cells and the waits beside them.

use std::cmp::Reverse;

use vsr::collections::sort_by_key;
use vsr::ids::Tick;

use super::candidate::{Candidate, Findings, Rank};
use super::subject::Question;
use super::types::{
    FoldedFault, NarratedRequest, NarratedSentence, NarratedStep, ReplicaCell, SentenceKind,
    WaitPart,
};
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::faults::is_scripted;
use crate::explain::index::harms::Fate;
use crate::explain::words::with_curly_apostrophes;
use crate::trace::labels::count;

const STEPS_MAX: usize = 8;

/// Background is told only while there are at most this many steps.
const STEPS_USUAL: usize = 6;

const SENTENCES_MAX: usize = 3;

/// Cells rarely change in less time.
const SPLIT_TICKS_MIN: u64 = 3;

/// The random faults that are listed among the folded ones.
const FOLDED_RANDOM_MAX: usize = 50;

/// Returns the chosen candidates in time order. Closing sentences at the tick `closing` join a step that has that tick.
pub(super) fn choose(candidates: Vec<Candidate>, closing: Option<Tick>) -> Vec<Candidate> {
    let chosen = choose_leaving(candidates.clone(), 0);
    match closing {
        Some(tick) if chosen.iter().all(|it| it.last_tick < tick) => choose_leaving(candidates, 1),
        _ => chosen,
    }
}

/// `closing` is the number of steps to leave room for.
fn choose_leaving(mut candidates: Vec<Candidate>, closing: usize) -> Vec<Candidate> {
    // The end of a fault comes after every beginning that it could follow.
    sort_by_key(&mut candidates, |it| {
        (
            Reverse(it.rank),
            !it.ended.is_empty(),
            Reverse(it.weight),
            it.tick,
        )
    });
    let mut chosen: Vec<Candidate> = Vec::new();
    for candidate in candidates {
        let is_fault_told = |id| chosen.iter().any(|it| it.faults.contains(id));
        if !candidate.ended.is_empty() && !candidate.ended.iter().any(is_fault_told) {
            continue;
        }
        let steps = group(&chosen);
        let room = SENTENCES_MAX + usize::from(candidate.rank >= Rank::Relevant);
        let (rank, before, was_crowded) = (candidate.rank, steps.len(), crowding(&steps, room));
        let place = chosen.partition_point(|it| order(it) <= order(&candidate));
        chosen.insert(place, candidate);
        let steps = group(&chosen);
        let limit = match rank {
            Rank::Background => before.max(STEPS_USUAL - closing),
            _ => STEPS_MAX - closing,
        };
        let is_crowded = rank < Rank::Decisive && crowding(&steps, room) > was_crowded;
        if steps.len() > limit || is_crowded {
            chosen.remove(place);
        }
    }
    chosen
}

/// Faults come first in a tick, and a harm last. What has no event follows the rest of its kind.
fn order(candidate: &Candidate) -> (Tick, u8, u64) {
    let phase = match candidate.kind {
        _ if is_fault(candidate) => 0,
        SentenceKind::Harm => 2,
        _ => 1,
    };
    (
        candidate.tick,
        phase,
        candidate.events.first().copied().unwrap_or(u64::MAX),
    )
}

/// The candidates of a moment share a step, unless those of its next tick do not fit in.
fn group(candidates: &[Candidate]) -> Vec<&[Candidate]> {
    let (mut steps, mut first) = (Vec::new(), 0);
    for index in 1..=candidates.len() {
        let step = &candidates[first..index];
        let ends = candidates.get(index).is_none_or(|next| {
            let is_later = step.iter().all(|it| it.last_tick < next.tick);
            let batch = candidates[index..]
                .iter()
                .take_while(|it| it.tick == next.tick)
                .count();
            is_later
                && (next.tick.0 > step[0].tick.0 + MOMENT_TICKS
                    || step.len() + batch > SENTENCES_MAX)
        });
        if ends {
            steps.push(step);
            first = index;
        }
    }
    steps
}

/// The number of sentences beyond a step's limit.
fn crowding(steps: &[&[Candidate]], limit: usize) -> usize {
    steps.iter().map(|it| it.len().saturating_sub(limit)).sum()
}

/// Uses spare steps to show the cells before a fault, and to split long steps.
fn spread(mut steps: Vec<&[Candidate]>, limit: usize) -> Vec<&[Candidate]> {
    while steps.len() < limit {
        let splits = steps.iter().enumerate().flat_map(|(index, step)| {
            (1..step.len()).filter_map(move |at| {
                let gap = step[at]
                    .tick
                    .0
                    .checked_sub(step[..at].iter().map(|it| it.last_tick.0).max()?)?;
                let is_before_fault = is_fault(&step[at]) && !is_fault(&step[at - 1]);
                let is_worth_it = gap > 0 && is_before_fault
                    || gap >= SPLIT_TICKS_MIN && step.len() >= SENTENCES_MAX;
                (is_worth_it && step[at].kind != SentenceKind::Harm).then_some((
                    (is_before_fault, step.len(), gap),
                    index,
                    at,
                ))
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

/// The last of the steps that follow the first without a pause. A wait that ends among them is told before the first.
fn moment_end(ticks: &[Tick]) -> Tick {
    let pause = ticks
        .windows(2)
        .position(|it| it[1].0 > it[0].0 + MOMENT_TICKS);
    ticks[pause.unwrap_or(ticks.len() - 1)]
}

fn is_fault(candidate: &Candidate) -> bool {
    matches!(
        candidate.kind,
        SentenceKind::Fault | SentenceKind::FaultEnd | SentenceKind::Operation
    )
}

impl Findings<'_> {
    pub(super) fn steps(&self, chosen: &[Candidate], closing: Vec<String>) -> Vec<NarratedStep> {
        let sentence = |candidate: &Candidate| {
            let primary = self
                .primary_before(candidate.tick)
                .filter(|_| candidate.kind == SentenceKind::Fault);
            let end = match is_fault(candidate) {
                true => self.untold_ends(candidate, chosen),
                false => ".".into(),
            };
            NarratedSentence {
                text: with_curly_apostrophes(&format!(
                    "{}{end}{}",
                    candidate.words.text(primary),
                    candidate.remark
                )),
                kind: candidate.kind,
                tick: candidate.tick,
                until: candidate.last_tick,
                faults: [&candidate.faults[..], &candidate.ended].concat(),
                events: candidate.events.clone(),
            }
        };
        let mut told = Vec::from_iter(spread(group(chosen), STEPS_USUAL).into_iter().map(
            |candidates| {
                let tick = candidates
                    .iter()
                    .map(|it| it.last_tick)
                    .max()
                    .unwrap_or_default();
                (tick, Vec::from_iter(candidates.iter().map(sentence)))
            },
        ));
        let last = told.last().map_or(Tick(0), |it| it.0);
        let now = self.survey.end_of(self.subject.group).max(last);
        for text in closing {
            let sentence = NarratedSentence {
                text: with_curly_apostrophes(&text),
                kind: SentenceKind::Summary,
                tick: now,
                until: now,
                faults: Vec::new(),
                events: Vec::new(),
            };
            match told.last_mut().filter(|it| it.0 == now) {
                Some(last) => last.1.push(sentence),
                None => told.push((now, vec![sentence])),
            }
        }
        let parts = self.worded_parts();
        let ticks = Vec::from_iter(told.iter().map(|it| it.0));
        let steps = told
            .into_iter()
            .enumerate()
            .map(|(index, (tick, sentences))| {
                let previous = index.checked_sub(1);
                let lines = self.wait_lines(
                    &parts,
                    previous.map(|it| moment_end(&ticks[it..])),
                    moment_end(&ticks[index..]),
                );
                NarratedStep {
                    tick,
                    wait_ends: lines.iter().map(|it| it.end.min(tick)).collect(),
                    waits: lines.into_iter().map(|it| it.text).collect(),
                    text: Vec::from_iter(sentences.iter().map(|it| it.text.as_str())).join(" "),
                    sentences,
                    cells: self.cells(previous.map_or(tick, |it| ticks[it]), tick),
                }
            });
        steps.collect()
    }

    /// A lost copy is shown in the next step, and in all later ones if the subject ends up lost.
    fn cells(&self, previous: Tick, tick: Tick) -> Vec<ReplicaCell> {
        let followed = &self.follow.followed;
        let is_lost = self
            .subject
            .harm
            .as_ref()
            .is_some_and(|it| it.fate == Some(Fate::Lost));
        let previous = if is_lost { Tick(0) } else { previous };
        let cells = self.histories().map(|(id, history)| {
            let mut held = history.between(previous, tick).filter_map(|it| it.held);
            let lost = held.rfind(|it| !followed.entries[it.0].is_rival);
            let state = match tick > self.horizon && tick <= self.survey.end_of(self.subject.group)
            {
                true => followed.read(&self.survey.sim, id, None),
                false => history.at(tick),
            };
            followed.cell(state, lost.map(|it| it.0))
        });
        cells.collect()
    }

    /// The subject's wait, in parts.
    pub(super) fn request(&self) -> Option<NarratedRequest> {
        let (ticks, is_answered) = self.subject.wait(self.survey)?;
        let own = self.worded_parts().into_iter().map(|it| WaitPart {
            from: it.from.max(ticks.start),
            until: it.until.min(ticks.end),
            ..it
        });
        let request = self.subject.request(self.survey)?;
        Some(NarratedRequest {
            question: Question::about(request).text(),
            client: request.client,
            from: ticks.start,
            until: ticks.end,
            is_answered,
            parts: own.filter(|it| it.from < it.until).collect(),
        })
    }

    /// The faults that no step tells, and their count in words.
    pub(super) fn folded(&self, chosen: &[Candidate]) -> (Vec<FoldedFault>, Option<String>) {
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
                    text: with_curly_apostrophes(
                        &history.words(incident, self.replica_count()).text(None),
                    ) + ".",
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
