//! What happened: any run, told as the life of one request in a headline and at most eight steps.
//!
//! A first replay surveys the run, and a subject is chosen from it. A second replay follows that subject. Each sentence
//! that could be told is then a candidate with a rank, and the highest-ranked ones that fit become the steps.

mod candidate;
mod cells;
mod closing;
mod cluster_sentences;
mod decision;
mod entry_sentences;
mod fault_sentences;
mod follow;
mod headline;
#[cfg(test)]
mod incident_tests;
mod log_choice;
mod request_sentences;
mod result_sentences;
mod steps;
mod subject;
#[cfg(test)]
mod tests;
mod text;
mod types;
mod wait_lines;

use vsr::ids::{GroupId, Tick};

use crate::error::InputError;
use crate::explain::index::survey::Survey;
use crate::explain::index::waits::Spans;
use crate::run::monitor::Monitor;
use crate::scenario::Run;
use candidate::Findings;
use decision::DecisionSearch;
use follow::SubjectReplay;
use subject::{Question, Subject};
pub use types::{NarratedRequest, NarratedStep, WhatHappened};
pub(crate) use types::{OfferedSubject, SentenceKind};

/// The ticks that one call simulates.
const SLICE_TICKS: u32 = 32;

/// With random faults, the second replay ends this long after the outcome or the last scripted fault.
const AFTERMATH_TICKS: u64 = 1_200;

const PRELUDE_TICKS: u64 = 3_000;

/// Replays a run in slices to tell [`WhatHappened`]. The run that it describes is never touched.
pub struct WhatHappenedReplay {
    survey: Survey,
    question: Question,
    /// What `Question::Run` has been answered with. It stays while the run goes on.
    chosen: Option<Question>,
    looks_ahead: bool,
    makes_final_checks: bool,
    /// The survey's subject, until the survey goes on.
    subject: Option<Subject>,
    follow: Option<SubjectReplay>,
    decision: Option<DecisionSearch>,
}

impl WhatHappenedReplay {
    /// `question` is `run`, `loss`, an invariant's code, `write.ID`, `outage.TICK` for an outage of `group`, or
    /// the question of another run's request.
    /// If the run has no such subject, the answer is that to `run`.
    ///
    /// # Errors
    /// If the run or the question is invalid.
    pub fn new(run: &Run, question: &str, group: GroupId) -> Result<Self, InputError> {
        run.validate()?;
        Ok(Self::asking(run, Question::parse(question, group)?))
    }

    fn asking(run: &Run, question: Question) -> Self {
        let this = Self {
            survey: Survey::new(run),
            question,
            chosen: None,
            looks_ahead: false,
            makes_final_checks: false,
            subject: None,
            follow: None,
            decision: None,
        };
        if question.needs_final_checks() {
            this.with_final_checks()
        } else {
            this
        }
    }

    /// Also covers the actions after the end that is asked for, and the outcome of the last one.
    #[must_use]
    pub fn looking_ahead(self) -> Self {
        Self {
            looks_ahead: true,
            ..self
        }
    }

    /// Makes the linearizability search and the audit of durability at the end, if no violation has shown by then.
    #[must_use]
    pub fn with_final_checks(mut self) -> Self {
        self.survey.sim.keep_histories();
        self.makes_final_checks = true;
        self
    }

    /// Reports the replays' ticks to a watchdog.
    #[must_use]
    pub fn monitored(mut self, monitor: Monitor) -> Self {
        self.survey.sim.set_monitor(monitor);
        self
    }

    /// Changes the question. The survey is kept, unless only the final checks can answer it.
    ///
    /// # Errors
    /// If the question is invalid.
    pub fn ask(&mut self, question: &str, group: GroupId) -> Result<(), InputError> {
        let (question, sim) = (Question::parse(question, group)?, &self.survey.sim);
        if question.needs_final_checks() && !self.survey.harms.has_violation(question.invariant()) {
            *self = Self {
                looks_ahead: self.looks_ahead,
                ..Self::asking(sim.run(), question).monitored(sim.monitor())
            };
        }
        (self.question, self.chosen, self.subject) = (question, None, None);
        Ok(())
    }

    /// Simulates a few ticks. Returns the answer once it covers the run up to `until`. A later `until` then extends it,
    /// but an earlier one does not shorten it.
    pub fn advance(&mut self, until: Tick) -> Option<WhatHappened> {
        if !self.advance_survey(until) {
            self.subject = None;
            return None;
        }
        if self.subject.is_none() {
            self.choose_subject();
        }
        let (survey, subject, follow) =
            (&self.survey, self.subject.as_ref()?, self.follow.as_mut()?);
        let horizon = horizon(survey, subject);
        for _ in 0..SLICE_TICKS {
            if follow.sim.now() >= horizon || follow.sim.has_failed() {
                return self.advance_search().then(|| self.tell(horizon))?;
            }
            follow.tick();
        }
        None
    }

    /// Why the replay should be abandoned, once the run has turned out too large or too long.
    #[must_use]
    pub fn refusal(&self) -> Option<String> {
        self.survey.sim.what_happened_refusal()
    }

    /// Returns what happened up to `until`.
    #[must_use]
    pub fn finish(mut self, until: Tick) -> WhatHappened {
        loop {
            if let Some(told) = self.advance(until) {
                return told;
            }
        }
    }

    /// Returns whether it had nothing left to do.
    fn advance_survey(&mut self, until: Tick) -> bool {
        let survey = &mut self.survey;
        let started = survey.now();
        while survey.now().0 < started.0 + u64::from(SLICE_TICKS)
            && (survey.now() < until || self.looks_ahead && survey.awaits_outcome(until))
            && !survey.sim.has_failed()
        {
            survey.tick();
        }
        if survey.now() > started {
            return false;
        }
        if std::mem::take(&mut self.makes_final_checks)
            && !survey.harms.has_violation(self.question.invariant())
        {
            survey.make_final_checks();
        }
        true
    }

    fn choose_subject(&mut self) {
        let subject = Subject::answering(&self.survey, self.chosen.unwrap_or(self.question));
        if self.question == Question::Run {
            self.chosen = Some(subject.question);
        }
        if !self
            .follow
            .as_mut()
            .is_some_and(|it| it.extend(&self.survey, &subject))
        {
            (self.follow, self.decision) = (Some(SubjectReplay::new(&self.survey, &subject)), None);
        }
        self.subject = Some(subject);
    }

    /// Returns whether the search has finished, or is not needed.
    fn advance_search(&mut self) -> bool {
        let violation = self
            .subject
            .as_ref()
            .and_then(|it| it.harm.as_ref()?.violation.as_ref());
        let (Some(violation), Some(follow)) = (violation, &mut self.follow) else {
            return true;
        };
        let search = self
            .decision
            .get_or_insert_with(|| DecisionSearch::new(&mut follow.hits, violation));
        (0..SLICE_TICKS / 4).any(|_| search.advance(&self.survey.sim))
    }

    fn tell(&self, horizon: Tick) -> Option<WhatHappened> {
        let (survey, subject, follow) =
            (&self.survey, self.subject.as_ref()?, self.follow.as_ref()?);
        let spans = Spans::new(
            &follow.index,
            &follow.sim,
            survey,
            told_from(survey, subject)..horizon.min(follow.sim.now()),
        );
        let mut findings = Findings {
            parts: Vec::new(),
            spans,
            survey,
            subject,
            follow,
            horizon,
            has_untold_actions: self.looks_ahead
                && survey
                    .sim
                    .run()
                    .acts
                    .iter()
                    .any(|it| it.tick > survey.now()),
        };
        findings.parts = findings.spans.parts(findings.wait(), findings.other_wait());
        let mut candidates = [
            findings.request_sentences(),
            findings.entry_sentences(),
            findings.cluster_sentences(),
            findings.result_sentences(),
            fault_sentences::fault_sentences(&findings),
        ]
        .concat();
        if let Some(decision) = &self.decision {
            candidates.extend(decision.candidates(&findings, &candidates));
        }
        // A violation can come in the tick that deletes its group.
        candidates.retain(|it| it.last_tick <= horizon || it.kind == SentenceKind::Harm);
        let closing = findings.closing();
        let end = survey.end_of(subject.group);
        let chosen = steps::choose(candidates, (!closing.is_empty()).then_some(end));
        let (folded, folded_label) = findings.folded(&chosen);
        let best = (self.question == Question::Run).then(|| Subject::most_important(survey));
        Some(WhatHappened {
            subject: subject.question.text(),
            group: subject.group,
            headline: findings.headline(),
            is_harm: subject.harm.is_some(),
            outcome_at: findings
                .survived_view()
                .unwrap_or(subject.outcome_at(survey)),
            until: survey.now(),
            setup: findings.setup(),
            caption: findings.caption(),
            steps: findings.steps(&chosen, closing),
            folded_label,
            folded,
            request: findings.request(),
            offer: best
                .filter(|it| it.question != subject.question)
                .map(|it| OfferedSubject {
                    subject: it.question.text(),
                    label: it.label(survey),
                }),
        })
    }
}

/// With random faults, what came long before the subject is only counted.
fn told_from(survey: &Survey, subject: &Subject) -> Tick {
    match survey.has_random_faults() {
        true => Tick(subject.began_at(survey).0.saturating_sub(PRELUDE_TICKS)),
        false => Tick(0),
    }
}

/// How far the second replay goes. Random faults long after the outcome are only counted.
fn horizon(survey: &Survey, subject: &Subject) -> Tick {
    let end = survey.end_of(subject.group);
    if !survey.has_random_faults() {
        return end;
    }
    let scripted = survey
        .faults
        .incidents
        .iter()
        .rfind(|it| crate::explain::index::faults::is_scripted(it));
    let last = subject
        .outcome_at(survey)
        .max(scripted.map_or(Tick(0), |it| it.from));
    let waited = subject.wait(survey).map_or(last, |it| it.0.end);
    end.min(Tick(last.max(waited).0 + AFTERMATH_TICKS))
}
