//! Shrinks the actions of a hit without touching the past, and describes the result.

use std::mem::discriminant;

use serde::Serialize;
use vsr::ids::Tick;
use vsr::kind::KindSet;

use super::moves::message_text;
use super::trial::{Trial, TrialState};
use super::{Explorer, Search, Stop, advance_to, simulate};
use crate::error::InputError;
use crate::frame::{ViolationFrame, violations};
use crate::fuzz::candidates::{moved_earlier, shorter_gaps};
use crate::fuzz::minimise::delta_debug;
use crate::fuzz::reproduction::describe_actions;
use crate::fuzz::weaken::{milder_variants, smaller_link_sets};
use crate::scenario::challenge::{ATTEMPT_TICKS_MAX, Term, Unit};
use crate::scenario::{Action, Condition, Predicate, TimedAction, Verb, parse_acts};

/// Gaps between actions to try in place of a long one, in ticks.
const SHORT_GAPS: [u64; 6] = [3, 10, 25, 60, 110, 200];

/// A result of this many actions is simple enough to keep.
const CHEAP_COST: usize = 2;
/// The effort of a search for a cheaper result. The ticks include those of the replayed past.
const CHEAPER_ATTEMPTS_MAX: u64 = 256;
const CHEAPER_TICKS_MAX: u64 = 600_000;

/// The actions that take a run from the start of a search to its goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Continuation {
    /// The whole run, with the position and hash at which it reaches the goal.
    pub link: String,
    /// The new actions, in script syntax.
    pub acts: Vec<String>,
    /// The same in words.
    pub steps: Vec<String>,
    /// The cost of the actions, in the unit of the budget.
    pub used: usize,
    /// The tick at which the goal is reached. It is the start if the goal already holds there.
    pub tick: Tick,
    /// The violation that the goal names, or else the first one that the new actions lead to.
    pub failure: Option<ViolationFrame>,
    /// Whether shrinking ran to completion.
    pub minimal: bool,
}

impl Search {
    /// Reduces the script of a [`Hit`](super::Hit) until no action can be removed, narrowed or made
    /// earlier, or until `stop` is true. The first hit may be a roundabout way to the goal, so a short
    /// search for a cheaper one follows.
    ///
    /// # Errors
    /// If the script does not reach the goal on this search's terms.
    pub fn shrink(&self, script: &str, stop: Stop<'_>) -> Result<Continuation, InputError> {
        let mut best = self.reduce(script, stop)?;
        while !best.was_stopped
            && let Some(script) = self.find_cheaper(&best)
        {
            best = self.reduce(&script, stop)?;
        }
        self.describe(&best.actions, best.tick, !best.was_stopped)
    }

    fn reduce<'a>(&'a self, script: &str, stop: Stop<'a>) -> Result<Shrinker<'a>, InputError> {
        let actions = match script {
            "" => Vec::new(),
            _ => parse_acts("script", script)?,
        };
        let limit = Tick(self.start.0 + u64::from(ATTEMPT_TICKS_MAX));
        let first = self.reach(&actions, limit, &|| false);
        let first = first
            .filter(|it| self.accepts(it.actions()))
            .ok_or_else(|| {
                InputError::new("script", "actions that miss the goal", "those of a hit")
            })?;
        let mut shrinker = Shrinker::new(&first, stop);
        shrinker.reduce();
        Ok(shrinker)
    }

    /// Returns the script of a hit that costs less than `best`, if one is easy to find.
    fn find_cheaper(&self, best: &Shrinker<'_>) -> Option<String> {
        let cost = self.cost(&best.actions);
        if cost <= CHEAP_COST || self.terms.budget.unit != Unit::Action {
            return None;
        }
        let mut tighter = self.clone();
        tighter.terms.budget.max = Some(cost - 1);
        let (mut explorer, mut ticks) = (Explorer::new(0, 0, 1), 0);
        while ticks < CHEAPER_TICKS_MAX && explorer.next_attempt() < CHEAPER_ATTEMPTS_MAX {
            let tried = (!(best.stop)()).then(|| explorer.step(&tighter, best.stop))??;
            ticks += self.start.0 + tried.ticks;
            if let Some(hit) = tried.hit.filter(|it| best.is_weak || it.rank == it.attempt) {
                return Some(hit.script);
            }
        }
        None
    }

    /// Shrinks a trial that reached the goal, if it is over budget. Returns its actions, which may still
    /// be too many, and whether the hit is weak. Returns `None` if stopped.
    pub(super) fn fit_to_budget(
        &self,
        trial: &Trial<'_>,
        stop: Stop<'_>,
    ) -> Option<(Vec<TimedAction>, bool)> {
        let mut shrinker = Shrinker::new(trial, stop);
        if !self.is_within_budget(&shrinker.actions) {
            shrinker.remove_actions();
        }
        if !self.is_within_budget(&shrinker.actions) {
            shrinker.narrow_actions();
        }
        (!shrinker.was_stopped).then_some((shrinker.actions, shrinker.is_weak))
    }

    /// Returns the trial in which these actions reach the goal, if it is true by `limit`.
    fn reach<'a>(
        &'a self,
        actions: &[TimedAction],
        limit: Tick,
        stop: Stop<'a>,
    ) -> Option<Trial<'a>> {
        if actions.iter().any(|it| it.tick <= self.start) || !self.uses_allowed_tools(actions) {
            return None;
        }
        let mut trial = Trial::new(self, actions, stop)?;
        trial.run_to(limit);
        trial.run_while_true();
        (trial.state == TrialState::Reached).then_some(trial)
    }

    fn describe(
        &self,
        actions: &[TimedAction],
        tick: Tick,
        minimal: bool,
    ) -> Result<Continuation, InputError> {
        let is_past = tick == self.start;
        let run = match is_past {
            true => self.past.clone(),
            false => self.run_with(actions),
        };
        let mut sim = simulate(run, self.monitor)?;
        advance_to(&mut sim, self.start, &|| false);
        let steps = describe_actions(&mut sim, actions);
        advance_to(&mut sim, tick, &|| false);
        let named = self.terms.goal.iter().find_map(|term| match term {
            Term::Script(awaited) => match awaited.condition {
                Condition {
                    claim: Predicate::Violation(invariant),
                    is_denied: false,
                } => Some(invariant),
                _ => None,
            },
            _ => None,
        });
        let mut failures = violations(&sim);
        failures.retain(|ViolationFrame { violation, .. }| match named {
            Some(number) => number.is_none_or(|it| it == violation.property as u8),
            None => violation.tick > self.start,
        });
        // Among violations in the same tick, prefer one that a client would notice.
        let failures = failures.into_iter();
        Ok(Continuation {
            link: sim.link(),
            acts: actions.iter().map(ToString::to_string).collect(),
            steps,
            used: self.cost(actions),
            tick,
            failure: failures.min_by_key(|it| (it.violation.tick, !it.felt)),
            minimal,
        })
    }
}

struct Shrinker<'a> {
    search: &'a Search,
    /// The best actions so far, and the tick at which they reach the goal.
    actions: Vec<TimedAction>,
    tick: Tick,
    is_weak: bool,
    stop: Stop<'a>,
    was_stopped: bool,
}

impl<'a> Shrinker<'a> {
    fn new(trial: &Trial<'a>, stop: Stop<'a>) -> Self {
        Self {
            search: trial.search,
            actions: trial.actions().to_vec(),
            tick: trial.sim.now(),
            is_weak: trial.is_weak(),
            stop,
            was_stopped: false,
        }
    }

    fn reduce(&mut self) {
        while !self.was_stopped {
            let before = self.actions.clone();
            self.remove_actions();
            self.narrow_actions();
            self.shorten_gaps();
            if self.actions == before {
                break;
            }
        }
        self.renumber_messages();
    }

    /// Closes the gaps that removed writes leave in the numbering of messages.
    fn renumber_messages(&mut self) {
        let (mut candidate, mut count) = (self.actions.clone(), 0);
        for timed in &mut candidate {
            if let Verb::Send(_, text) = &mut timed.action.verb {
                *text = message_text(&self.search.past, count).unwrap_or(*text);
                count += 1;
            }
        }
        if candidate != self.actions {
            self.accept_later(&candidate);
        }
    }

    /// Makes a candidate the best so far if it reaches the goal by `limit`.
    fn accept(&mut self, candidate: &[TimedAction], limit: u64) -> bool {
        self.was_stopped = self.was_stopped || (self.stop)();
        if self.was_stopped {
            return false;
        }
        // The goal has to be true for a while before it counts as reached.
        let true_by = limit.saturating_sub(self.search.terms.hold_ticks.into());
        let trial = self.search.reach(candidate, Tick(true_by), self.stop);
        let is_over_budget = !self.search.is_within_budget(&self.actions);
        let Some(trial) = trial.filter(|it| {
            it.now() <= limit
                && it.is_weak() <= self.is_weak
                && (is_over_budget || self.search.accepts(it.actions()))
        }) else {
            self.was_stopped = (self.stop)();
            return false;
        };
        self.actions = trial.actions().to_vec();
        (self.tick, self.is_weak) = (trial.sim.now(), trial.is_weak());
        true
    }

    /// Fewer or milder actions are worth a later goal.
    fn accept_later(&mut self, candidate: &[TimedAction]) -> bool {
        self.accept(candidate, self.tick.0 + u64::from(self.search.round_ticks))
    }

    fn remove_actions(&mut self) {
        delta_debug(self.actions.clone(), 0, |candidate| {
            let is_accepted = self.accept_later(candidate);
            (!self.was_stopped).then_some(is_accepted)
        });
    }

    fn narrow_actions(&mut self) {
        let mut index = 0;
        while !self.was_stopped && index < self.actions.len() {
            let mut candidate = self.actions.clone();
            let mut narrower = narrower_verbs(candidate[index].action).into_iter();
            let is_narrowed = narrower.any(|verb| {
                candidate[index].action.verb = verb;
                self.accept_later(&candidate)
            });
            index += usize::from(!is_narrowed);
        }
    }

    fn shorten_gaps(&mut self) {
        let mut index = 0;
        while !self.was_stopped && index < self.actions.len() {
            let start = self.search.start;
            let mut candidates = shorter_gaps(&self.actions, index, start);
            // An action that has to meet a background request works only at some ticks.
            let before = index
                .checked_sub(1)
                .map_or(start, |it| self.actions[it].tick);
            let gap = self.actions[index].tick.0 - before.0;
            for short in SHORT_GAPS.into_iter().filter(|short| 2 * short < gap) {
                candidates.push(moved_earlier(&self.actions, index, gap - short));
            }
            let is_shortened = candidates.iter().any(|it| self.accept(it, self.tick.0));
            index += usize::from(!is_shortened);
        }
    }
}

/// Returns the action with one replica, client or message type less, or for fewer ticks. The kind of
/// fault stays, because a partition is easier to follow than the one-way cuts that would also do.
fn narrower_verbs(action: Action) -> Vec<Verb> {
    let mut verbs: Vec<Verb> = milder_variants(action).iter().map(|it| it.verb).collect();
    verbs.retain(|verb| discriminant(verb) == discriminant(&action.verb));
    match action.verb {
        Verb::Join(sides) => verbs.extend(smaller_link_sets(sides).into_iter().map(Verb::Join)),
        Verb::Filter(links, kinds, op) | Verb::Hold(links, kinds, op) => {
            let is_hold = matches!(action.verb, Verb::Hold(..));
            let verb = if is_hold { Verb::Hold } else { Verb::Filter };
            for kind in kinds.iter() {
                let fewer = kinds.without(KindSet::from_iter([kind]));
                verbs.extend((!fewer.is_empty()).then(|| verb(links, fewer, op)));
            }
            for links in smaller_link_sets(links) {
                verbs.push(verb(links, kinds, op));
            }
        }
        _ => {}
    }
    verbs
}
