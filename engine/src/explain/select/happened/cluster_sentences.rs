//! What happened around the subject: changes of view, replicas that caught up, and violations.

use vsr::ReplicaSet;
use vsr::ids::{Op, Tick, View};

use super::candidate::{Candidate, Findings, Rank, count_repeats, merged};
use super::types::SentenceKind;
use crate::explain::index::LONG_TICKS;
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::harms::{Fate, Harm};
use crate::explain::index::requests::Stamp;
use crate::explain::index::survey::ViewStart;
use crate::explain::index::waits::{Reason, length};
use crate::explain::words::Words;
use crate::explain::words::events;
use crate::oracle::{Invariant, Violation};
use crate::scenario::words::join_with_and;
use crate::sim::roles::Role;
use crate::trace::facts::{is_vote, started_view, view_sought};
use crate::trace::timeouts::TimeoutKind;

/// The text of a search for a linearization lists a whole history.
const OBSERVATION_BYTES_MAX: usize = 160;

impl Findings<'_> {
    pub(super) fn cluster_sentences(&self) -> Vec<Candidate> {
        let mut candidates = self.catch_ups();
        self.tell_views(&mut candidates);
        candidates.extend(self.last_votes());
        candidates.extend(self.halted_log_choice());
        candidates.extend(self.subject.harm.as_ref().map(|it| self.harm_sentence(it)));
        candidates
    }

    /// Whether a view starts with an entry of the subject. `None` if there is none yet, or that cannot be told.
    pub(super) fn keeps_subject(&self, start: &ViewStart) -> Option<bool> {
        let entries = &self.follow.followed.entries;
        let held = self.follow.histories[usize::from(start.primary.0)]
            .at(start.tick)
            .held;
        // Once an entry is acknowledged, another attempt's is no substitute for it.
        let answer = self.answer().filter(|it| it.at.event < start.event);
        let earlier = self.own_entries().filter(|it| {
            it.entry.at.event < start.event
                && answer.is_none_or(|answer| answer.checksum == it.entry.checksum)
        });
        let verdicts = earlier.map(|it| start.contains(it.entry.op, it.entry.checksum));
        // A view does not list its older entries. Without a violation, it has all that were committed.
        let mut commits = self.follow.commits();
        let is_committed = self.survey.harms.violations.is_empty()
            && self.survey.harms.loss.is_none()
            && commits.any(|it| !entries[it.entry].is_rival && it.at.event < start.event);
        let unlisted = held
            .map(|it| !entries[it.0].is_rival)
            .or(is_committed.then_some(true));
        verdicts.filter_map(|it| it.or(unlisted)).max()
    }

    fn tell_views(&self, candidates: &mut Vec<Candidate>) {
        let outcome = self.outcome_at();
        let began = self.subject.began_at(self.survey);
        let has_subject = self.subject.target.is_some() || self.subject.harm.is_some();
        let has_random_faults = self.survey.has_random_faults();
        let mut was_kept = None;
        for start in self.views() {
            let (is_kept, view) = (self.keeps_subject(start), start.view);
            let is_news = is_kept.is_some() && is_kept != was_kept;
            let is_during = began <= start.tick && start.tick <= outcome;
            let rank = match (is_during, is_news) {
                (true, true) => Rank::Decisive,
                (true, false) if has_subject => Rank::Relevant,
                (false, true) if self.follows_write() => Rank::Relevant,
                _ if has_random_faults && has_subject => continue,
                _ => Rank::Useful,
            };
            let is_dropped = was_kept != Some(false) && is_kept == Some(false);
            let was_committed = self.follow.commits().any(|it| it.at.tick < start.tick);
            was_kept = is_kept.or(was_kept);
            let log = match is_kept {
                Some(true) => format!(", with {} in its log", self.name()),
                Some(false) => format!(", without {}", self.name()),
                None => String::new(),
            };
            let at = Stamp {
                tick: start.tick,
                event: start.event,
            };
            let is_choice_told = match self.subject.harm {
                Some(ref harm) => {
                    was_committed && (is_during && is_dropped || start.tick == harm.tick)
                }
                None => self.subject.is_compared && is_news,
            };
            candidates.extend(self.log_choice(view).filter(|_| is_choice_told));
            let serving = self.serving_since(start);
            let verb = events::view_start(view, serving.is_some());
            let text = format!("R{} {verb}{}{log}", start.primary, self.new_members(view));
            candidates.push(Candidate {
                last_tick: serving.unwrap_or(start.tick),
                remark: self.vote_reason(start) + &self.stale_primaries(start.tick),
                ..Candidate::of_event(SentenceKind::ViewStart, rank, at, text)
                    .weighing(start.tick.0)
            });
        }
    }

    /// The votes for a view change that had not ended by a violation, if the latest was just before it.
    fn last_votes(&self) -> Vec<Candidate> {
        let Some(violation) = self
            .subject
            .harm
            .as_ref()
            .and_then(|it| it.violation.as_ref())
        else {
            return Vec::new();
        };
        let recent = self
            .follow
            .index
            .between(&(Tick(0)..violation.tick))
            .iter()
            .rev();
        let votes = recent
            .take_while(|it| started_view(it).is_none())
            .filter(|it| is_vote(it));
        let Some(latest) = votes
            .clone()
            .next()
            .filter(|it| it.tick.0 + LONG_TICKS >= violation.tick.0)
        else {
            return Vec::new();
        };
        let last_of = |id| {
            votes.clone().find(|it| {
                it.decision().is_some_and(|it| it.0 == id) && view_sought(it) == view_sought(latest)
            })
        };
        let told = match violation.property {
            Invariant::StablePrimary => {
                Vec::from_iter(self.survey.sim.replica_ids().filter_map(last_of))
            }
            _ => vec![latest],
        };
        let candidate = |vote| {
            let text = events::event(&self.follow.sim, vote).text(None);
            Candidate::of_event(SentenceKind::Vote, Rank::Relevant, Stamp::of(vote), text)
                .weighing(u64::MAX)
        };
        told.into_iter().map(candidate).collect()
    }

    /// A new primary may have to fetch ops before it acts as one. `None` if it did not within a moment, or by the harm.
    fn serving_since(&self, start: &ViewStart) -> Option<Tick> {
        let harmed = self
            .subject
            .harm
            .as_ref()
            .map(|it| it.tick)
            .filter(|&it| it >= start.tick);
        let last = Tick(start.tick.0 + MOMENT_TICKS)
            .min(harmed.unwrap_or(self.horizon))
            .min(self.horizon);
        let history = &self.follow.histories[usize::from(start.primary.0)];
        (start.tick.0..=last.0)
            .map(Tick)
            .find(|&it| history.at(it).role == Role::Primary)
    }

    fn new_members(&self, view: View) -> String {
        let previous = self.views().rfind(|it| it.view < view);
        let previous = previous.map_or(self.survey.sim.run().first_view(), |it| it.view);
        match view.configuration() > previous.configuration() {
            true => format!(", whose members are {}", view.members(self.replica_count())),
            false => String::new(),
        }
    }

    /// The reason of the last vote for a view, unless a line between the steps names its timeout.
    fn vote_reason(&self, start: &ViewStart) -> String {
        let ended = self
            .spans
            .turns
            .0
            .iter()
            .find(|it| it.is_voted_out && it.view.next() == start.view);
        let Some(vote) = ended.and_then(|it| it.votes.last()) else {
            return String::new();
        };
        let has_line = self.parts.iter().any(|part| {
            let is_timeout =
                matches!(&part.reason, Reason::Timeout(it) if it.kind != TimeoutKind::Probes);
            is_timeout
                && length(&part.ticks) > LONG_TICKS
                && part.ticks.end.0.abs_diff(vote.at.tick.0) <= LONG_TICKS
        });
        let reason = events::vote_reason(vote.view, vote.cause, self.replica_count());
        match has_line {
            true => String::new(),
            false => format!(" R{} had voted for a view change: {reason}.", vote.by),
        }
    }

    /// Those that do not learn of a view within a moment of its start.
    fn stale_primaries(&self, started: Tick) -> String {
        let later = Tick(started.0 + MOMENT_TICKS).min(self.horizon);
        let histories = self.histories().filter(|it| {
            it.1.between(started, later)
                .all(|it| it.role == Role::StalePrimary && !it.is_paused)
        });
        let stale: ReplicaSet = histories.map(|it| it.0).collect();
        if stale.is_empty() {
            String::new()
        } else {
            format!(" {stale} still acted as primary.")
        }
    }

    /// When a replica that was down, stale or behind for a while became a backup with the whole log.
    fn catch_ups(&self) -> Vec<Candidate> {
        if self.subject.target.is_some() && self.survey.has_random_faults() {
            return Vec::new();
        }
        let mut candidates = Vec::new();
        for (id, history) in self.histories() {
            let mut lagging_since = None;
            for (tick, _, state) in history.changes() {
                let mut states = self.histories().map(|it| it.1.at(tick));
                let primary = states.find(|it| (it.role, it.view) == (Role::Primary, state.view));
                let differs =
                    primary.is_some_and(|it| it.held.map(|it| it.0) != state.held.map(|it| it.0));
                if state.is_behind
                    || differs && lagging_since.is_some()
                    || matches!(
                        state.role,
                        Role::Down | Role::Recovering | Role::StalePrimary
                    )
                {
                    lagging_since = lagging_since.or(Some(tick));
                } else if state.role != Role::ViewChange
                    && lagging_since
                        .take()
                        .is_some_and(|it| it.0 + LONG_TICKS < tick.0)
                    && state.role == Role::Backup
                    && primary.is_some()
                    && !self.is_in_loop(id, tick)
                    && self
                        .views()
                        .all(|it| it.tick.0.abs_diff(tick.0) > MOMENT_TICKS)
                    && (self.subject.target.is_none()
                        || tick.0 > self.outcome_at().0 + MOMENT_TICKS)
                {
                    candidates.push(Candidate::new(
                        SentenceKind::CatchUp,
                        if self.survey.has_random_faults() {
                            Rank::Background
                        } else {
                            self.rank(Rank::Background, Rank::Useful)
                        },
                        tick,
                        Words::about(ReplicaSet::one(id), "caught up with the primary"),
                    ));
                }
            }
        }
        merged(count_repeats(candidates))
    }

    /// The ids of the faults that are only the subject's failed assertion.
    pub(super) fn halts(&self) -> Vec<u32> {
        let failed = self
            .subject
            .harm
            .as_ref()
            .filter(|it| it.invariant() == Some(Invariant::Assertions));
        let incidents = self.survey.faults.incidents.iter();
        let halts =
            incidents.filter(|it| it.by().is_none() && Some(it.from) == failed.map(|it| it.tick));
        halts.map(|it| it.id).collect()
    }

    /// How the subject's entries differ, if several have this op.
    fn versions_at(&self, op: Option<Op>) -> String {
        let versions = self
            .own_entries()
            .map(|it| it.entry)
            .filter(|it| Some(it.op) == op);
        let stored =
            Vec::from_iter(versions.map(|it| format!("by R{} in view {}", it.primary, it.view)));
        match stored.len() {
            0 | 1 => String::new(),
            _ => format!(
                " The versions have the same request, and were stored {}.",
                join_with_and(&stored)
            ),
        }
    }

    fn harm_sentence(&self, harm: &Harm) -> Candidate {
        let mut remark = String::new();
        let text = match (harm.invariant(), self.subject.name(self.survey)) {
            (Some(invariant), name) => {
                let answer = self.answer();
                let lost = answer.zip(name).filter(|_| harm.fate == Some(Fate::Lost));
                let named = harm.violation.as_ref().and_then(|it| it.op);
                let is_view_told = self
                    .views()
                    .any(|it| it.tick == harm.tick && self.keeps_subject(it) == Some(false));
                let clause = match lost {
                    Some((_, name)) if is_view_told => {
                        format!("{name} was acknowledged, and is lost")
                    }
                    Some((answer, name)) if named != Some(answer.op) => {
                        remark = format!(" Op {}, {name}, was lost too.", answer.op);
                        harm.clause.clone()
                    }
                    _ => {
                        remark = self.versions_at(named);
                        observation(harm).to_owned()
                    }
                };
                format!(
                    "violation of {} ({}): {clause}",
                    invariant.name(),
                    invariant.id()
                )
            }
            (None, name) => {
                let record = self.survey.sim.record();
                if record
                    .oracles
                    .broken_assumptions()
                    .iter()
                    .any(|it| it.0 <= harm.tick)
                {
                    remark = " Such faults are beyond what the protocol tolerates.".into();
                } else if record.auditors.is_replicated(harm.group) {
                    remark =
                        " A “replicated” topic acks from memory, so it can lose writes.".into();
                }
                name.map_or(
                    format!("acknowledged data was lost: {}", harm.clause),
                    |it| format!("{it} was lost"),
                )
            }
        };
        Candidate {
            events: Vec::from_iter(harm.event),
            faults: self.halts(),
            remark,
            ..Candidate::new(
                SentenceKind::Harm,
                Rank::Essential,
                harm.tick,
                Words::Plain(text),
            )
        }
    }
}

/// For two invariants, the checker's own text says what it saw, where its clause only says what that means.
fn observation(harm: &Harm) -> &str {
    let is_concrete = |it: &&Violation| {
        matches!(
            it.property,
            Invariant::Linearizability | Invariant::MonotonicViews
        ) && it.text.len() <= OBSERVATION_BYTES_MAX
    };
    harm.violation
        .as_ref()
        .filter(is_concrete)
        .map_or(&harm.clause, |it| &it.text)
}
