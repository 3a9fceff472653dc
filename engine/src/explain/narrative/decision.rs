//! Chooses the decisions of disabled rules to tell before a violation. Each is told as an observation, and not as the cause.

use super::beat::{Beat, Findings, Rank};
use super::types::SentenceKind;
use super::words::Words;
use crate::explain::history::HistoryLine;
use crate::explain::history::departure::{Hit, Hits, is_stall};
use crate::explain::history::last_chance::LastChance;
use crate::oracle::Violation;
use crate::run::Simulation;

pub(super) struct DecisionSearch {
    violation: Violation,
    /// `None` for a stall, for which no replay is made.
    search: Option<LastChance>,
    about_subject: Vec<Hit>,
}

impl DecisionSearch {
    pub(super) fn new(hits: &mut Hits, violation: &Violation) -> Self {
        Self {
            violation: violation.clone(),
            about_subject: hits.about_op(),
            search: (!is_stall(violation))
                .then(|| LastChance::new(hits.take_candidates(violation))),
        }
    }

    /// Simulates a few ticks of another replay of `sim`'s run. Returns whether the search has finished.
    pub(super) fn advance(&mut self, sim: &Simulation) -> bool {
        self.search
            .as_mut()
            .is_none_or(|it| it.advance(sim.run(), &self.violation, sim.monitor()))
    }

    pub(super) fn beats(&self, findings: &Findings) -> Vec<Beat> {
        let sim = &findings.follow.sim;
        let lines = match &self.search {
            Some(search) => self.at_subject(sim, search.lines(sim, &self.violation)),
            None => findings.follow.hits.last_hits(sim, &self.violation),
        };
        let beats = lines
            .into_iter()
            .filter(|it| it.departure.is_some())
            .map(|line| {
                let words = Words::Plain(line.text.trim_end_matches('.').to_owned());
                Beat {
                    events: line.events,
                    ..Beat::new(SentenceKind::Decision, Rank::Decisive, line.tick, words)
                        .weighing(u64::MAX)
                }
            });
        beats.collect()
    }

    /// The search can end at an earlier op that was harmed too. The same rule's later hit at the subject then replaces it.
    fn at_subject(&self, sim: &Simulation, found: Vec<HistoryLine>) -> Vec<HistoryLine> {
        let own = found.first().and_then(|line| {
            let rule = line.departure.as_ref()?.rule?;
            let is_later =
                |it: &&Hit| it.mutation == rule && Some(&it.event.number) >= line.events.first();
            self.about_subject.iter().find(is_later)
        });
        own.map_or(found, |hit| {
            hit.lines(sim, self.violation.group, String::new())
        })
    }
}
