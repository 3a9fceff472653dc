//! Runs a story's actions in sequence, each after the previous one and its own trigger. An expected condition
//! must become true before its deadline, and a forbidden one must be false at the end of every tick.

use crate::ids::Tick;
use crate::scenario::{Action, Awaited, Baseline, StoryAction, Trigger, Verb};
use crate::sim::simulator::Simulator;
use crate::trace::Actor;

/// Limits of waits, in view-change waits.
const WAITS_MAX: u64 = 5;

/// Where a story stands.
#[derive(Debug, Default)]
pub struct StoryLane {
    next: usize,
    /// When the action before was done.
    since: Tick,
    baseline: Baseline,
    /// Since when the next one is waited for, once nothing else keeps the lane.
    wait: Option<Wait>,
    stuck: Option<String>,
    /// The first action that could not be done, and why. The story goes on, and shows nothing of what it is
    /// for.
    refused: Option<String>,
    forbidden: Vec<Forbidden>,
    is_over: bool,
    is_cancelled: bool,
}

/// A condition that must not come to hold.
#[derive(Debug)]
struct Forbidden {
    condition: Awaited,
    since: Tick,
    baseline: Baseline,
}

/// A wait for an action.
#[derive(Clone, Copy, Debug)]
struct Wait {
    began: Tick,
    /// When its trigger came to hold: what it expects has its time from there on, whatever becomes of the
    /// trigger.
    due: Option<Tick>,
}

impl StoryLane {
    /// What stood when the waiting began.
    #[must_use]
    pub fn baseline(&self) -> &Baseline {
        &self.baseline
    }

    /// How many actions are done.
    #[must_use]
    pub fn done(&self) -> usize {
        self.next
    }

    /// Does no more: somebody else began the end phase.
    pub(in crate::sim) fn end(&mut self) {
        self.is_over = true;
    }

    /// The action that could not be done, or waited too long, where one was or did.
    #[must_use]
    pub fn stuck(&self) -> Option<&str> {
        self.refused.as_deref().or(self.stuck.as_deref())
    }

    /// The action under way could not be done.
    pub(in crate::sim) fn refuse(&mut self, action: Action, because: &str) {
        let place = self.next + 1;
        self.refused
            .get_or_insert_with(|| format!("action {place} ({action}) was rejected: {because}"));
    }
}

impl Simulator {
    /// Why a condition cannot be forbidden now, or allowed again.
    pub(in crate::sim) fn refusal_to_forbid(&self, condition: Awaited, on: bool) -> Option<String> {
        let mut forbidden = self.story.forbidden.iter();
        let stands = forbidden.any(|known| known.condition == condition);
        match (on, stands) {
            (true, true) => Some(format!("{condition} is already forbidden")),
            (false, false) => Some(format!("{condition} is not forbidden")),
            (true, false) => condition
                .holds(self, &Baseline::of(self))
                .then(|| format!("{condition} is already true")),
            (false, true) => None,
        }
    }

    pub(in crate::sim) fn forbid(&mut self, condition: Awaited, on: bool) {
        let baseline = Baseline::of(self);
        let (since, forbidden) = (self.tick, &mut self.story.forbidden);
        if on {
            forbidden.push(Forbidden {
                condition,
                since,
                baseline,
            });
        } else {
            forbidden.retain(|known| known.condition != condition);
        }
    }

    /// Whether the lane has anything left to do, or to see that it does not happen.
    pub(in crate::sim) fn is_story_watching(&self) -> bool {
        let lane = &self.story;
        let is_done = lane.next >= self.run.story.actions().len() && lane.forbidden.is_empty();
        !(is_done || lane.is_over || lane.stuck.is_some())
    }

    /// Looks at the end of the last tick for what must not be.
    pub(in crate::sim) fn watch_what_is_forbidden(&mut self) {
        if self.story.is_over || self.story.stuck.is_some() {
            return;
        }
        let mut forbidden = self.story.forbidden.iter();
        let broken = forbidden.find(|known| known.condition.holds(self, &known.baseline));
        if let Some(Forbidden {
            condition, since, ..
        }) = broken
        {
            let tick = self.tick.0 - 1;
            self.story.stuck = Some(format!(
                "{condition} became true at tick {tick}, violating never-{condition} set at tick {since}"
            ));
        }
    }
}

/// What the lane has to do now.
enum Turn {
    Wait,
    Do,
    Stuck { since: Tick, limit: u64 },
}

impl Simulator {
    /// Does the story's next action if it is due; whether it was.
    pub(in crate::sim) fn story_next(&mut self) -> bool {
        let Some(&action) = self.run.story.actions().get(self.story.next) else {
            return false;
        };
        if self.warming.is_some() || self.story.stuck.is_some() || self.story.is_over {
            return false;
        }
        if self.is_cancel_due() {
            return false;
        }
        match self.story_turn(&action) {
            Turn::Wait => false,
            Turn::Do => {
                self.act(action.action, Actor::Story);
                self.story.next += 1;
                self.story.since = self.tick;
                self.story.wait = None;
                self.story.baseline = Baseline::of(self);
                true
            }
            Turn::Stuck { since, limit } => {
                self.story.stuck = Some(format!(
                    "{action} timed out after {limit} ticks, starting at tick {since}"
                ));
                false
            }
        }
    }

    /// The story acts first in a tick, so it has to look ahead for a cancellation in that tick.
    fn is_cancel_due(&self) -> bool {
        let pending = self.run.acts.iter().skip(self.acts_done);
        pending
            .take_while(|act| act.tick == self.tick)
            .any(|act| act.action.verb == Verb::EndStory)
    }

    /// Drops the remaining actions. Faults that the story already injected stay in place.
    pub(in crate::sim) fn cancel_story(&mut self) {
        self.story.end();
        self.story.is_cancelled = true;
    }

    /// Whether `end-story` cancelled the script, so that unfinished actions are not a failure.
    #[must_use]
    pub fn is_story_cancelled(&self) -> bool {
        self.story.is_cancelled
    }

    fn story_turn(&mut self, action: &StoryAction) -> Turn {
        let now = self.tick;
        let is_due = match action.trigger {
            Trigger::At(tick) => now >= tick,
            Trigger::After(ticks) => now.0 - self.story.since.0 >= u64::from(ticks),
            Trigger::When(awaited) => awaited.holds(self, &self.story.baseline),
        };
        let wait = self.story.wait.get_or_insert(Wait {
            began: now,
            due: None,
        });
        if is_due {
            wait.due.get_or_insert(now);
        }
        let wait = *wait;
        let limit = WAITS_MAX * u64::from(self.run.knobs.view_change_wait_ticks);
        let Some(due) = wait.due else {
            let since = wait.began;
            let is_over = matches!(action.trigger, Trigger::When(_)) && now.0 - since.0 > limit;
            return if is_over {
                Turn::Stuck { since, limit }
            } else {
                Turn::Wait
            };
        };
        let Verb::Expect(condition, ticks) = action.action.verb else {
            return Turn::Do;
        };
        let awaited = Awaited {
            condition,
            group: action.action.group,
        };
        if awaited.holds(self, &self.story.baseline) {
            return Turn::Do;
        }
        let limit = ticks.map_or(limit, u64::from);
        if now.0 - due.0 >= limit {
            Turn::Stuck { since: due, limit }
        } else {
            Turn::Wait
        }
    }
}

#[cfg(test)]
mod tests;
