//! A sentence that could be told, and how it is ranked against the others.

use std::ops::Range;

use vsr::collections::sort_by_key;
use vsr::ids::{ReplicaId, Tick};

use super::cells::ReplicaHistory;
use super::follow::SubjectReplay;
use super::subject::{FollowedEntry, Subject};
use super::types::SentenceKind;
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::requests::{Answer, Stamp};
use crate::explain::index::survey::{Survey, ViewStart};
use crate::explain::index::waits::{Part, Spans};
use crate::explain::words::Words;
use crate::sim::roles::Role;

/// What happens this often is told once, with a count.
const REPEATS_MIN: usize = 3;

/// If it happens at most this often, its other times may have the steps that are left.
const REPEATS_LISTED_MAX: usize = 5;

/// From the least important to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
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
pub(super) struct Candidate {
    pub(super) kind: SentenceKind,
    pub(super) words: Words,
    /// A sentence that follows the words, after a space.
    pub(super) remark: String,
    pub(super) rank: Rank,
    /// Orders the candidates of one rank. The higher one wins.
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

impl Candidate {
    pub(super) fn new(kind: SentenceKind, rank: Rank, tick: Tick, words: Words) -> Self {
        Self {
            kind,
            words,
            remark: String::new(),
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

    /// `candidates` must be in time order.
    fn merge_into(self, candidates: &mut Vec<Self>) {
        let recent = candidates.iter_mut().rev();
        for known in recent.take_while(|it| it.tick.0 + MOMENT_TICKS >= self.tick.0) {
            if (known.kind, &known.remark) == (self.kind, &self.remark)
                && known.words.merge(&self.words)
            {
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
        candidates.push(self);
    }
}

/// Sorts candidates by time, and lets those of a moment share a sentence if they differ only in their replicas.
pub(super) fn merged(mut candidates: Vec<Candidate>) -> Vec<Candidate> {
    sort_by_key(&mut candidates, |it| it.tick);
    let mut merged = Vec::new();
    for candidate in candidates {
        candidate.merge_into(&mut merged);
    }
    merged
}

/// Of frequent candidates with the same words, keeps the most important one, with a count, and those that are relevant.
pub(super) fn count_repeats(candidates: Vec<Candidate>) -> Vec<Candidate> {
    let mut kept = Vec::new();
    for (index, candidate) in candidates.iter().enumerate() {
        let alike = || {
            candidates
                .iter()
                .enumerate()
                .filter(|it| it.1.words == candidate.words)
        };
        let times = alike().count();
        let best = alike().rev().max_by_key(|it| (it.1.rank, it.1.weight));
        if times >= REPEATS_MIN && best.is_some_and(|it| it.0 == index) {
            kept.push(Candidate {
                remark: format!(" This happened {times} times in the run."),
                ..candidate.clone()
            });
        } else if times < REPEATS_MIN || candidate.rank > Rank::Scripted {
            kept.push(candidate.clone());
        } else if times <= REPEATS_LISTED_MAX {
            kept.push(Candidate {
                rank: candidate.rank.min(Rank::Useful),
                ..candidate.clone()
            });
        }
    }
    kept
}

/// What both replays have found.
pub(super) struct Findings<'a> {
    pub(super) survey: &'a Survey,
    pub(super) subject: &'a Subject,
    pub(super) follow: &'a SubjectReplay,
    pub(super) spans: Spans<'a>,
    /// What the time was spent on, in order.
    pub(super) parts: Vec<Part>,
    /// The last tick that a step other than the closing one can have.
    pub(super) horizon: Tick,
    /// Whether it was to look ahead, and stopped before the last action.
    pub(super) has_untold_actions: bool,
}

impl Findings<'_> {
    pub(super) fn histories(&self) -> impl Iterator<Item = (ReplicaId, &ReplicaHistory)> {
        (0..).map(ReplicaId).zip(&self.follow.histories)
    }

    pub(super) fn told_ticks(&self) -> Range<Tick> {
        super::told_from(self.survey, self.subject)..self.horizon
    }

    pub(super) fn replica_count(&self) -> u8 {
        self.survey.sim.run().cluster.replicas
    }

    pub(super) fn outcome_at(&self) -> Tick {
        self.subject.outcome_at(self.survey)
    }

    pub(super) fn answer(&self) -> Option<Answer> {
        self.subject.request(self.survey)?.answer
    }

    pub(super) fn name(&self) -> String {
        self.subject.name(self.survey).unwrap_or_default()
    }

    /// Whether the reader cares about this very request, and not only about how long a client waited.
    pub(super) fn follows_write(&self) -> bool {
        self.subject.is_compared
            || self
                .subject
                .request(self.survey)
                .is_some_and(|it| it.text().is_some())
    }

    pub(super) fn own_entries(&self) -> impl Iterator<Item = &FollowedEntry> {
        self.follow
            .followed
            .entries
            .iter()
            .filter(|it| !it.is_rival)
    }

    /// The views of the subject's group that have started by the horizon.
    pub(super) fn views(&self) -> impl DoubleEndedIterator<Item = &ViewStart> {
        self.survey
            .views
            .iter()
            .filter(|it| it.group == self.subject.group && it.tick <= self.horizon)
    }

    /// The first rank if the subject was harmed.
    pub(super) fn rank(&self, if_harmed: Rank, otherwise: Rank) -> Rank {
        if self.subject.harm.is_some() {
            if_harmed
        } else {
            otherwise
        }
    }

    /// The primary at the end of the tick before.
    pub(super) fn primary_before(&self, tick: Tick) -> Option<ReplicaId> {
        let before = Tick(tick.0.saturating_sub(1));
        self.histories()
            .find(|it| it.1.at(before).role == Role::Primary)
            .map(|it| it.0)
    }
}
