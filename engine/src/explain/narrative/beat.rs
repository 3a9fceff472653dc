//! A sentence that could be told, and how it is ranked against the others.

use super::cells::Lane;
use super::faults::Words;
use super::follow::Follow;
use super::requests::Stamp;
use super::subject::Subject;
use super::survey::Survey;
use super::types::SentenceKind;
use crate::ids::{ReplicaId, Tick};
use crate::sim::roles::Role;

/// Events that come within this many ticks share a step.
pub(super) const MOMENT_TICKS: u64 = 15;

/// From the least important to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// Told only if it adds no step.
    Detail,
    /// Told only if the steps are still few.
    Background,
    Useful,
    /// A fault that a person or a story made.
    Scripted,
    /// It bears on the subject.
    Relevant,
    /// It changed the subject's fate.
    Decisive,
    /// The subject's beginning and its outcome.
    Essential,
}

#[derive(Clone)]
pub(super) struct Beat {
    pub(super) kind: SentenceKind,
    pub(super) words: Words,
    /// A clause that follows the words.
    pub(super) suffix: String,
    pub(super) rank: Rank,
    /// Orders the beats of one rank. The higher one wins.
    pub(super) weight: u64,
    /// The ticks of its first and last event.
    pub(super) tick: Tick,
    pub(super) last_tick: Tick,
    pub(super) events: Vec<u64>,
    /// The ids of the faults whose beginning it tells.
    pub(super) faults: Vec<u32>,
    /// For the end of faults, their ids. It is told only if one of them is.
    pub(super) ended: Vec<u32>,
}

impl Beat {
    pub(super) fn new(kind: SentenceKind, rank: Rank, tick: Tick, words: Words) -> Self {
        Self {
            kind,
            words,
            suffix: String::new(),
            rank,
            weight: 0,
            tick,
            last_tick: tick,
            events: Vec::new(),
            faults: Vec::new(),
            ended: Vec::new(),
        }
    }

    pub(super) fn of_event(kind: SentenceKind, rank: Rank, at: Stamp, text: String) -> Self {
        Self {
            events: vec![at.event],
            ..Self::new(kind, rank, at.tick, Words::Plain(text))
        }
    }

    pub(super) fn weighing(self, weight: u64) -> Self {
        Self { weight, ..self }
    }

    /// Adds it to a list in time order, in which beats of a moment that differ only in their replicas share a sentence.
    pub(super) fn merge_into(self, beats: &mut Vec<Self>) {
        let recent = beats.iter_mut().rev();
        for known in recent.take_while(|it| it.tick.0 + MOMENT_TICKS >= self.tick.0) {
            if known.kind == self.kind && known.words.merge(&self.words) {
                (known.rank, known.weight) =
                    (known.rank, known.weight).max((self.rank, self.weight));
                known.last_tick = self.last_tick;
                known.events.extend(self.events);
                known.events.sort_unstable();
                known.events.dedup();
                known.faults.extend(self.faults);
                known.ended.extend(self.ended);
                return;
            }
        }
        beats.push(self);
    }
}

/// What both replays have found.
pub(super) struct Findings<'a> {
    pub(super) survey: &'a Survey,
    pub(super) subject: &'a Subject,
    pub(super) follow: &'a Follow,
    /// The last tick that a step other than the closing one can have.
    pub(super) horizon: Tick,
}

impl Findings<'_> {
    pub(super) fn lanes(&self) -> impl Iterator<Item = (ReplicaId, &Lane)> {
        (0..).map(ReplicaId).zip(&self.follow.lanes)
    }

    /// The primary at the end of the tick before.
    pub(super) fn primary_before(&self, tick: Tick) -> Option<ReplicaId> {
        let before = Tick(tick.0.saturating_sub(1));
        self.lanes()
            .find(|it| it.1.at(before).role == Role::Primary)
            .map(|it| it.0)
    }
}
