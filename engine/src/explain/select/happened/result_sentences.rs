//! What actions and faults led to, each told from its own event.

use vsr::ReplicaSet;
use vsr::events::host::HostEvent;
use vsr::events::protocol::{EnterCause, ProtocolEvent, SnapshotEvent};
use vsr::ids::{ReplicaId, Tick};

use super::candidate::{Candidate, Findings, Rank, count_repeats, merged};
use super::types::SentenceKind;
use crate::explain::index::waits::length;
use crate::explain::index::{LONG_TICKS, MOMENT_TICKS};
use crate::explain::words::{Words, events};
use crate::scenario::Verb;
use crate::sim::record::transfers::TransferSeries;
use crate::trace::{Event, EventKind};

impl Findings<'_> {
    pub(super) fn result_sentences(&self) -> Vec<Candidate> {
        let mut candidates: Vec<Candidate> = Vec::new();
        // Each replica tells a lasting condition once.
        let mut told = Vec::new();
        for event in self.follow.index.between(&self.told_ticks()) {
            let Some(rank) = self.rank_of_result(event) else {
                continue;
            };
            if let Some((
                by,
                note @ (ProtocolEvent::Hosting(_)
                | ProtocolEvent::State(SnapshotEvent::AckWithheld { .. })),
            )) = event.decision()
            {
                let condition = (by, std::mem::discriminant(note));
                if told.contains(&condition) {
                    continue;
                }
                told.push(condition);
            }
            let words = events::event(&self.follow.sim, event);
            let mut recent = candidates
                .iter()
                .rev()
                .take_while(|it| it.tick.0 + MOMENT_TICKS >= event.tick.0);
            if event.decision().is_some() && recent.any(|it| it.words == words) {
                continue;
            }
            let candidate = Candidate::new(SentenceKind::Result, rank, event.tick, words);
            let is_abdication = matches!(
                event.decision(),
                Some((by, ProtocolEvent::PrimaryStalled { .. }))
                    if self.primary_before(event.tick) == Some(by)
            );
            let has_stayed = is_abdication
                && self.views().all(|it| it.tick < event.tick)
                && self.follow.index.between(&(event.tick..self.horizon)).iter().any(|it| {
                    matches!(it.decision(), Some((who, ProtocolEvent::VoteWithdrawn { .. })) if event.decision().is_some_and(|it| it.0 == who))
                });
            candidates.push(Candidate {
                remark: if has_stayed {
                    " No new view followed."
                } else {
                    ""
                }
                .into(),
                events: vec![event.number],
                ..candidate
            });
        }
        let record = self.follow.sim.record();
        candidates.extend(
            record
                .transfer_loops(self.subject.group)
                .filter_map(|it| self.loop_sentence(it)),
        );
        merged(count_repeats(candidates))
    }

    /// `None` for an event that is no result, or that has no bearing on the subject.
    fn rank_of_result(&self, event: &Event) -> Option<Rank> {
        use SnapshotEvent::{AckWithheld, TransferFinished, TransferStarted};
        let wait = self.wait();
        let is_in_wait = length(&wait) > LONG_TICKS && wait.contains(&event.tick);
        let aside =
            (!self.survey.has_random_faults()).then(|| self.rank(Rank::Background, Rank::Useful));
        let (by, note) = match event.kind {
            EventKind::Acted(ref act) => {
                let is_ours = self
                    .follow
                    .index
                    .client
                    .is_some_and(|it| act.action.verb == Verb::Respawn(it));
                return if is_ours { Some(Rank::Decisive) } else { aside };
            }
            EventKind::Skipped(_) => return aside.and(Some(Rank::Background)),
            _ => event.decision()?,
        };
        match note {
            ProtocolEvent::StepDownRefused { .. }
            | ProtocolEvent::ViewEntered {
                cause: EnterCause::StepDown,
                ..
            } => aside.and(Some(Rank::Scripted)),
            ProtocolEvent::Hosting(HostEvent::NoRoom { .. }) => aside,
            ProtocolEvent::State(AckWithheld { .. }) => {
                aside.filter(|_| is_in_wait).and(Some(Rank::Scripted))
            }
            ProtocolEvent::PrimaryStalled { .. }
            | ProtocolEvent::ViewEntered {
                cause: EnterCause::Forfeit,
                ..
            } => aside,
            ProtocolEvent::State(TransferStarted { .. } | TransferFinished { .. })
                if self.is_in_loop(by, event.tick) =>
            {
                None
            }
            ProtocolEvent::State(TransferStarted { .. }) => aside,
            ProtocolEvent::State(TransferFinished { .. }) => aside.and(Some(Rank::Background)),
            _ => None,
        }
    }

    pub(super) fn is_in_loop(&self, replica: ReplicaId, tick: Tick) -> bool {
        let record = self.follow.sim.record();
        let mut loops = record.transfer_loops(self.subject.group);
        loops
            .any(|it| it.replica == replica && it.from <= tick && (tick <= it.until || !it.is_over))
    }

    /// At the end of its last transfer.
    fn loop_sentence(&self, series: &TransferSeries) -> Option<Candidate> {
        let last = self.follow.index.between(&(series.until..series.until)).iter().find(|it| {
            matches!(it.decision(), Some((by, ProtocolEvent::State(SnapshotEvent::TransferFinished { .. }))) if by == series.replica)
        })?;
        let words = Words::about(ReplicaSet::one(series.replica), &series.verb());
        let candidate = Candidate::new(SentenceKind::Result, Rank::Scripted, last.tick, words);
        Some(Candidate {
            events: vec![last.number],
            ..candidate
        })
    }
}
