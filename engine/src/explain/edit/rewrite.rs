//! Finds how far a fault can go, and rewrites the actions so that it has another span.

use vsr::ids::{Process, ReplicaId, Tick};

use super::script::{ScriptedFault, heals_others, places, scripted_faults};
use crate::process_set::ProcessSet;
use crate::run::ActionError;
use crate::scenario::duration::time_text;
use crate::scenario::{ACTION_TICKS_MAX, Action, Effect, Run, TICK_MAX, Target, TimedAction, Verb};
use crate::trace::action_summary;

/// A tick that a fault cannot cross, and the action because of which.
type Limit = (Tick, TimedAction);

/// The ticks between a fault's neighbours.
pub(super) struct Room {
    before: Option<Limit>,
    after: Option<Limit>,
}

impl Room {
    fn first(&self) -> Tick {
        self.before.map_or(Tick(1), |it| it.0)
    }

    fn last(&self) -> Tick {
        self.after.map_or(Tick(TICK_MAX), |it| it.0)
    }

    /// The nearest start of a fault of this length.
    pub(super) fn fit(&self, start: Tick, length: u64) -> Tick {
        let last = Tick(self.last().0.saturating_sub(length));
        start.min(last).max(self.first())
    }

    pub(super) fn fit_end(&self, end: Option<Tick>) -> Option<Tick> {
        let next = self.after.map(|it| it.0);
        end.map(|it| it.min(self.last())).or(next)
    }

    pub(super) fn has(&self, from: Tick, until: Option<Tick>) -> bool {
        (self.first()..=self.last()).contains(&from) && self.fit_end(until) == until
    }

    /// `None` at the start of the run.
    pub(super) fn stop_text(&self, is_early: bool) -> Option<String> {
        let (tick, act) = if is_early { self.before } else { self.after }?;
        let reason = match act.action.verb {
            Verb::Heal => "a heal that may also end random or scripted faults",
            Verb::Settle => "the start of the quiesce phase",
            _ => &format!("“{}”", action_summary(act.action)),
        };
        Some(format!(
            "It stops at {}, because of {reason}.",
            time_text(tick)
        ))
    }

    pub(super) fn refusal(&self) -> ActionError {
        match self.after {
            Some((_, act)) => collision(act),
            None => ActionError::Refused("it would begin after the last possible tick".into()),
        }
    }
}

fn collision(act: TimedAction) -> ActionError {
    let (words, at) = (action_summary(act.action), time_text(act.tick));
    ActionError::Refused(format!("it would overlap “{words}” at {at}"))
}

/// `clog.LINKS.1` ends a clog, so the shortest is two ticks.
pub(super) fn least_length(opener: Action) -> u64 {
    1 + u64::from(matches!(opener.verb, Verb::Clog(..)))
}

/// The same action, with each replica replaced by the one `shift` after it.
pub(super) fn rotated(mut action: Action, shift: u32, replicas: u8) -> Action {
    let next = |id: ReplicaId| ReplicaId(((u32::from(id.0) + shift) % u32::from(replicas)) as u8);
    let rotate = |set: ProcessSet| {
        let moved = |it: Process| it.replica().map_or(it, |id| Process::Replica(next(id)));
        set.iter().map(moved).collect()
    };
    action.verb.visit_targets(&mut |target| match target {
        Target::Replica(id) => *id = next(*id),
        Target::Links(links) => (links.from, links.to) = (rotate(links.from), rotate(links.to)),
    });
    action
}

fn endings(run: &Run, openers: &[Action], tick: Tick) -> Vec<TimedAction> {
    let (mut ended, mut verbs) = (Vec::new(), Vec::new());
    for opener in openers {
        let own = places(run, opener.verb);
        // An ending verb with nothing left to end would be refused.
        if own.iter().any(|it| !ended.contains(it)) {
            ended.extend(own);
            verbs.extend(opener.verb.undo());
        }
    }
    let actions = verbs.into_iter().map(Action::of);
    actions.map(|action| TimedAction { tick, action }).collect()
}

pub(super) struct Script<'a> {
    pub(super) run: &'a Run,
    faults: Vec<ScriptedFault>,
}

impl<'a> Script<'a> {
    pub(super) fn of(run: &'a Run) -> Self {
        let faults = scripted_faults(run);
        Self { run, faults }
    }

    pub(super) fn faults(&self) -> &[ScriptedFault] {
        &self.faults
    }

    /// A `boot` names the crash that it ends. Of equal actions in one tick, only the last can have a length.
    pub(super) fn named(&self, name: &str) -> Option<&ScriptedFault> {
        let acts = &self.run.acts;
        let index = acts.iter().rposition(|it| it.to_string() == name)?;
        let is_boot = matches!(acts[index].action.verb, Verb::Boot(..));
        let mut faults = self.faults.iter();
        faults.find(|it| it.opens.contains(&index) || is_boot && it.ends.contains(&index))
    }

    pub(super) fn openers(&self, fault: &ScriptedFault) -> Vec<Action> {
        let acts = fault.opens.iter().map(|&it| self.run.acts[it]);
        acts.map(|it| it.action).collect()
    }

    fn others(&self, fault: &ScriptedFault) -> impl Iterator<Item = &ScriptedFault> {
        self.faults.iter().filter(|it| it.opens != fault.opens)
    }

    /// Whether it is a `heal` that the ending verbs of the user's faults can replace.
    fn is_plain_heal(&self, act: TimedAction) -> bool {
        act.action.verb == Verb::Heal && !heals_others(self.run, act.tick)
    }

    /// Whether this action ends the fault, and need not stay where it is.
    fn owns_end(&self, fault: &ScriptedFault, index: usize) -> bool {
        let act = self.run.acts[index];
        fault.ends.contains(&index)
            && match act.action.verb {
                Verb::Heal => self.is_plain_heal(act),
                Verb::Boot(..) => true,
                verb => !verb.is_fault(),
            }
    }

    /// A fault that is yet to be added at this tick, and its room.
    pub(super) fn slot(
        &self,
        openers: &[Action],
        tick: Tick,
    ) -> Result<(ScriptedFault, Room), ActionError> {
        let part = |&action| ScriptedFault::new(self.run, Vec::new(), TimedAction { tick, action });
        let mut fault = part(&openers[0]);
        fault.places = openers.iter().flat_map(|it| part(it).places).collect();
        fault.until = fault.has_length().then_some(tick);
        let lasts = |it: &&ScriptedFault| it.from <= tick && it.until.is_none_or(|end| end > tick);
        let mut lasting = self.faults.iter().filter(lasts);
        if let Some(other) = lasting.find(|it| it.shares_place_with(&fault)) {
            return Err(collision(self.run.acts[other.opens[0]]));
        }
        let room = self.room(&fault);
        Ok((fault, room))
    }

    pub(super) fn room(&self, fault: &ScriptedFault) -> Room {
        let acts = &self.run.acts;
        let position = (fault.opens.first().copied())
            .unwrap_or_else(|| acts.partition_point(|it| it.tick <= fault.from));
        let (mut before, mut after) = (None, None);
        for (index, &act) in acts.iter().enumerate() {
            let is_own = fault.opens.contains(&index) || self.owns_end(fault, index);
            if is_own || !fault.is_touched_by(self.run, act) || self.is_plain_heal(act) {
                continue;
            }
            if index < position {
                before = Some((act.tick, act));
            } else if fault.until.is_some_and(|end| act.tick >= end) {
                after = after.or(Some((act.tick, act)));
            }
        }
        // A clog expires, and a plain `heal` is no limit, so an earlier fault can end without any of those actions.
        for other in self.others(fault).filter(|it| it.opens[0] < position) {
            let end = other.until.filter(|_| other.shares_place_with(fault));
            if let Some(end) = end.filter(|&end| before.is_none_or(|it| it.0 < end)) {
                before = Some((end.min(fault.from), acts[other.opens[0]]));
            }
        }
        Room { before, after }
    }

    /// The actions, in which each that `is_dropped` selects gives way to the ending verbs of the other faults that it ended.
    fn retained(
        &self,
        fault: &ScriptedFault,
        is_dropped: impl Fn(usize) -> bool,
    ) -> Vec<TimedAction> {
        let mut acts: Vec<TimedAction> = Vec::new();
        for (index, &act) in self.run.acts.iter().enumerate() {
            if !is_dropped(index) {
                acts.push(act);
                continue;
            }
            let ended = self.others(fault).filter(|it| it.ends.contains(&index));
            for ending in ended.flat_map(|it| endings(self.run, &self.openers(it), act.tick)) {
                // Overlapping faults can have the same ending, and a second would be refused.
                let mut latest = acts
                    .iter()
                    .rev()
                    .take_while(|it| !it.action.verb.is_fault());
                if !latest.any(|it| *it == ending) {
                    acts.push(ending);
                }
            }
        }
        acts
    }

    pub(super) fn without(&self, fault: &ScriptedFault) -> Vec<TimedAction> {
        // An action that also ended other faults can stay as it is.
        let is_shared = |index| self.others(fault).any(|it| it.ends.contains(&index));
        self.retained(fault, |index| {
            fault.opens.contains(&index) || self.owns_end(fault, index) && !is_shared(index)
        })
    }

    /// The actions with the fault in this span, which must be within its room, and the first of those that begin it.
    pub(super) fn with_span(
        &self,
        fault: &ScriptedFault,
        openers: &[Action],
        from: Tick,
        until: Option<Tick>,
    ) -> (Vec<TimedAction>, Action) {
        let (old, is_new) = (&self.run.acts, fault.opens.is_empty());
        if !is_new && (from, until) == (fault.from, fault.until) {
            return (old.clone(), openers[0]);
        }
        let length = until.map_or(Some(0), |it| u32::try_from(it.0 - from.0).ok());
        let clog_ticks = length.filter(|&it| it <= ACTION_TICKS_MAX);
        let is_clog = matches!(openers[0].verb, Verb::Clog(..));
        let resized = |action: Action| match action.verb {
            Verb::Clog(links, _) => Action::of(Verb::Clog(links, clog_ticks.unwrap_or(0))),
            _ => action,
        };
        let moves_start = is_new || from != fault.from;
        let moves_end = is_new || is_clog || until != fault.until;
        let is_crossed = |act: TimedAction| {
            let is_within = from < act.tick && until.is_none_or(|end| act.tick < end);
            is_within && fault.is_touched_by(self.run, act) && self.is_plain_heal(act)
        };
        let mut acts = self.retained(fault, |index| {
            moves_start && fault.opens.contains(&index)
                || moves_end && self.owns_end(fault, index)
                || is_crossed(old[index])
        });
        if moves_start {
            let index = acts.partition_point(|it| it.tick <= from);
            let begin = |&it| TimedAction {
                tick: from,
                action: resized(it),
            };
            acts.splice(index..index, openers.iter().map(begin));
        } else {
            for act in acts.iter_mut().filter(|it| it.tick == from) {
                if openers.contains(&act.action) {
                    act.action = resized(act.action);
                }
            }
        }
        let needs_ending = moves_end && !(is_clog && clog_ticks.is_some());
        if let Some(tick) = until.filter(|_| needs_ending) {
            let boot = (fault.ends.iter().map(|&it| old[it].action))
                .find(|it| matches!(it.verb, Verb::Boot(..)));
            let ending = boot.map(|action| vec![TimedAction { tick, action }]);
            // It goes before another's start, but after a wipe of its own disk.
            let is_later = |it: &TimedAction| {
                it.tick > tick || it.tick == tick && it.action.verb.effect() != Effect::Damages
            };
            let index = acts.iter().position(is_later).unwrap_or(acts.len());
            acts.splice(
                index..index,
                ending.unwrap_or_else(|| endings(self.run, openers, tick)),
            );
        }
        (acts, resized(openers[0]))
    }
}
