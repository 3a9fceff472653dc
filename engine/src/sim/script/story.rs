//! Runs a story's actions in sequence, each after the previous one and its own trigger. An expected
//! condition must become true before its deadline, and a forbidden one must be false at the end of
//! every tick.

use vsr::ids::Tick;

use crate::scenario::{Action, Baseline, GroupCondition, Run, StoryAction, Trigger, Verb};
use crate::sim::observe::Observer;

/// How long a story waits for a condition by default, in view change timeouts.
const TIMEOUTS_PER_WAIT: u64 = 5;

#[derive(Debug, Default)]
pub(crate) struct StoryRunner {
    /// The index of the next action.
    pub(crate) next: usize,
    /// The ticks of the previous actions.
    pub(crate) ticks: Vec<Tick>,
    /// The counters as of the previous action, which relative conditions compare with.
    pub(super) baseline: Baseline,
    /// The wait for the next action. It starts once no warm-up is in progress.
    wait: Option<Wait>,
    /// Describes the timeout or forbidden condition that stopped the story.
    stuck: Option<Failure>,
    /// Describes the first rejected action. The story continues, but counts as failed.
    refused: Option<Failure>,
    forbidden: Vec<Forbidden>,
    pub(super) is_over: bool,
    pub(crate) is_cancelled: bool,
}

#[derive(Debug)]
struct Failure {
    /// The index of the action that is at fault.
    action: usize,
    text: String,
}

/// A condition that must stay false.
#[derive(Debug)]
struct Forbidden {
    /// The index of the action that forbade it.
    action: usize,
    condition: GroupCondition,
    since: Tick,
    baseline: Baseline,
}

#[derive(Clone, Copy, Debug)]
struct Wait {
    began: Tick,
    /// When the trigger first held. An `expect` times out from here, even if the trigger lapses.
    due: Option<Tick>,
}

enum Readiness {
    Waiting,
    Ready,
    TimedOut { since: Tick, limit: u64 },
}

impl StoryRunner {
    /// Describes the story's first rejected action, timeout or violated `never` condition.
    pub(crate) fn failure(&self) -> Option<&str> {
        Some(&self.first_failure()?.text)
    }

    /// The index of the action that [`Self::failure`] is about.
    pub(crate) fn failed_action(&self) -> Option<usize> {
        Some(self.first_failure()?.action)
    }

    fn first_failure(&self) -> Option<&Failure> {
        self.refused.as_ref().or(self.stuck.as_ref())
    }

    pub(super) fn refuse(&mut self, action: Action, because: &str) {
        let number = self.next + 1;
        self.refused.get_or_insert_with(|| Failure {
            action: self.next,
            text: format!("action {number} ({action}) was rejected: {because}"),
        });
    }

    /// Drops the remaining actions. Faults that the story already injected stay in place.
    pub(super) fn cancel(&mut self) {
        self.is_over = true;
        self.is_cancelled = true;
    }

    /// Whether the story has actions left to run or forbidden conditions to check.
    pub(crate) fn is_active(&self, run: &Run) -> bool {
        let is_done = self.next >= run.story.actions().len() && self.forbidden.is_empty();
        !(is_done || self.is_over || self.stuck.is_some())
    }

    /// Explains why a `never` assertion cannot be switched on or off now, or returns `None`.
    pub(super) fn refusal_to_forbid(
        &self,
        observer: &Observer,
        condition: GroupCondition,
        on: bool,
    ) -> Option<String> {
        let mut forbidden = self.forbidden.iter();
        let is_forbidden = forbidden.any(|entry| entry.condition == condition);
        match (on, is_forbidden) {
            (true, true) => Some(format!("{condition} is already forbidden")),
            (false, false) => Some(format!("{condition} is not forbidden")),
            (true, false) => condition
                .holds(observer, &Baseline::capture(observer))
                .then(|| format!("{condition} is already true")),
            (false, true) => None,
        }
    }

    pub(super) fn forbid(&mut self, observer: &Observer, condition: GroupCondition, on: bool) {
        let baseline = Baseline::capture(observer);
        let (since, forbidden) = (observer.cluster.tick, &mut self.forbidden);
        if on {
            forbidden.push(Forbidden {
                action: self.next,
                condition,
                since,
                baseline,
            });
        } else {
            forbidden.retain(|entry| entry.condition != condition);
        }
    }

    /// Stops the story if a forbidden condition became true in the previous tick.
    pub(super) fn check_forbidden(&mut self, observer: &Observer) {
        if self.is_over || self.stuck.is_some() {
            return;
        }
        let mut forbidden = self.forbidden.iter();
        let broken = forbidden.find(|entry| entry.condition.holds(observer, &entry.baseline));
        if let Some(Forbidden {
            action,
            condition,
            since,
            ..
        }) = broken
        {
            let tick = observer.cluster.tick.0 - 1;
            let text = format!(
                "{condition} became true at tick {tick}, violating never-{condition} set at tick {since}"
            );
            self.stuck = Some(Failure {
                action: *action,
                text,
            });
        }
    }

    /// Returns the next action if it is due. Call [`Self::advance`] after executing it.
    pub(super) fn due_action(&mut self, observer: &Observer) -> Option<Action> {
        let action = observer.cluster.run.story.actions().get(self.next)?;
        if observer.clients.warm_up.is_some() || self.stuck.is_some() || self.is_over {
            return None;
        }
        match self.readiness(observer, action) {
            Readiness::Waiting => None,
            Readiness::Ready => Some(action.action),
            Readiness::TimedOut { since, limit } => {
                self.stuck = Some(Failure {
                    action: self.next,
                    text: format!(
                        "{action} timed out after {limit} ticks, starting at tick {since}"
                    ),
                });
                None
            }
        }
    }

    pub(crate) fn advance(&mut self, observer: &Observer) {
        self.next += 1;
        self.ticks.push(observer.cluster.tick);
        self.wait = None;
        self.baseline = Baseline::capture(observer);
    }

    fn readiness(&mut self, observer: &Observer, action: &StoryAction) -> Readiness {
        let now = observer.cluster.tick;
        let is_due = match action.trigger {
            Trigger::At(tick) => now >= tick,
            Trigger::After(ticks) => {
                now.0 - self.ticks.last().map_or(0, |it| it.0) >= u64::from(ticks)
            }
            Trigger::When(awaited) => awaited.holds(observer, &self.baseline),
        };
        let wait = self.wait.get_or_insert(Wait {
            began: now,
            due: None,
        });
        if is_due {
            wait.due.get_or_insert(now);
        }
        let wait = *wait;
        let limit =
            TIMEOUTS_PER_WAIT * u64::from(observer.cluster.run.knobs.view_change_wait_ticks);
        let Some(due) = wait.due else {
            let since = wait.began;
            let has_timed_out =
                matches!(action.trigger, Trigger::When(_)) && now.0 - since.0 > limit;
            return if has_timed_out {
                Readiness::TimedOut { since, limit }
            } else {
                Readiness::Waiting
            };
        };
        let Verb::Expect(condition, ticks) = action.action.verb else {
            return Readiness::Ready;
        };
        let awaited = GroupCondition {
            condition,
            group: action.action.group,
        };
        if awaited.holds(observer, &self.baseline) {
            return Readiness::Ready;
        }
        let limit = ticks.map_or(limit, u64::from);
        if now.0 - due.0 >= limit {
            Readiness::TimedOut { since: due, limit }
        } else {
            Readiness::Waiting
        }
    }
}

#[cfg(test)]
mod tests;
