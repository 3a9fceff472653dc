//! A session: the only door that the command line, the page and the tests go through. It plays a Run
//! forward, takes acts, and says what came of it. Must never know who is at the door.

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::error::InputError;
pub use crate::gates::Gates;
use crate::ids::{GROUP_METADATA, GROUP_PARTITION_0, GroupId, Tick};
use crate::oracle::{Check, Property, Violation};
use crate::scenario::{
    Action, Awaited, Baseline, Cursor, GroupName, Run, TimedAct, Verb, encode, parse_acts,
};
use crate::sim::record::Totals;
use crate::sim::runtime::executor::Livelock;
use crate::sim::{Outcome, Settle, Simulator, StopAt};
use crate::trace::Recorder;
use crate::trace::schedule::TickSchedule;
use crate::vsr::message::MessageKind;
use crate::vsr::mutation::Mutation;
use crate::workload::Histories;

/// What came of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Verdict {
    /// In one word.
    pub kind: VerdictKind,
    /// In one sentence.
    pub text: String,
}

/// The verdicts; each has an exit code of its own on the command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum VerdictKind {
    /// The run goes on; nothing was found so far.
    Running,
    /// The core converged and something was compared.
    Converged,
    /// A property was violated.
    Violation,
    /// The core did not converge, and nothing excuses it.
    Stuck,
    /// The core did not converge, and could not; the text holds the proof.
    Excused,
    /// Too little happened to say anything.
    Vacuous,
    /// The story waited for something that did not come.
    StoryStuck,
    /// The engine itself failed.
    EngineFault,
}

impl VerdictKind {
    /// Whether somebody should look at it at once.
    #[must_use]
    pub fn is_failure(self) -> bool {
        match self {
            Self::Running | Self::Converged | Self::Excused | Self::Vacuous => false,
            Self::Violation | Self::Stuck | Self::StoryStuck | Self::EngineFault => true,
        }
    }
}

/// A mutation in a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MutationState {
    /// `M03`.
    pub id: &'static str,
    /// Whether the rule is off now.
    pub on: bool,
    /// Decisions that were made otherwise for it.
    pub hits: u64,
    /// The rule.
    pub rule: &'static str,
    /// What replicas do instead.
    pub instead: &'static str,
    /// The properties that it may break.
    pub oracles: &'static [&'static str],
}

/// Why something that was pressed did nothing.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NotDone {
    /// It is no act of this cluster.
    #[error(transparent)]
    Input(#[from] InputError),
    /// It cannot be done now, for this reason.
    #[error("Action rejected: {0}.")]
    Refused(String),
}

/// A run being played.
pub struct Session {
    run: Run,
    simulator: Simulator,
    gates: Gates,
    fault: Option<Livelock>,
    /// The group that is looked at; nothing that happens depends on it.
    shown: GroupId,
}

impl Session {
    /// Starts a run at tick 0.
    ///
    /// # Errors
    /// If the run names something that its cluster does not have, or values that contradict each
    /// other.
    pub fn new(run: Run, recorder: Recorder) -> Result<Self, InputError> {
        run.validate()?;
        Ok(Self {
            simulator: Simulator::new(run.clone(), recorder),
            run,
            gates: Gates::default(),
            fault: None,
            shown: GROUP_PARTITION_0,
        })
    }

    // Driving.

    /// Goes on by whole ticks; a tick under way is finished first and counts as one.
    pub fn advance_ticks(&mut self, ticks: u32) {
        if ticks > 0 {
            let begun = u64::from(!self.simulator.is_between_ticks());
            let last = self.simulator.tick().0 + u64::from(ticks) - begun;
            self.advance_to_end_of(Tick(last));
        }
    }

    /// Like `advance_ticks(1)`, and returns that tick's schedule. Nothing if the engine has failed.
    pub fn trace_tick(&mut self) -> Option<TickSchedule> {
        let traced = self.simulator.trace_tick();
        traced
            .inspect_err(|&livelock| self.fault = Some(livelock))
            .ok()
    }

    /// Whether it came that far.
    fn advance_to_end_of(&mut self, last: Tick) -> bool {
        loop {
            self.simulator.pass_quiet_ticks(last);
            if self.simulator.tick() >= last && self.simulator.is_between_ticks() {
                return true;
            }
            if self.advance(StopAt::Tick).is_none() {
                return false;
            }
        }
    }

    /// Goes on by one event: a delivery, the end of a disk operation, a timer with an effect, an act.
    /// Quiet ticks are passed over, `quiet_ticks_max` at most. Whether there was an event.
    pub fn advance_event(&mut self, quiet_ticks_max: u32) -> bool {
        let mut quiet_ticks = 0;
        loop {
            match self.advance(StopAt::Event) {
                None => return false,
                Some(false) => return true,
                Some(true) => {
                    quiet_ticks += 1;
                    if quiet_ticks >= quiet_ticks_max {
                        return false;
                    }
                }
            }
        }
    }

    /// Goes on until a condition holds at the end of a tick, for `ticks_max` ticks at most. Whether
    /// it came to hold.
    pub fn advance_until(&mut self, awaited: &Awaited, ticks_max: u32) -> bool {
        let baseline = Baseline::of(&self.simulator);
        for _ in 0..ticks_max {
            if self.advance(StopAt::Tick).is_none() {
                return false;
            }
            if awaited.holds(&self.simulator, &baseline) {
                return true;
            }
        }
        false
    }

    /// Goes on to a cursor; a cursor that has passed is not gone back to.
    pub fn advance_to(&mut self, cursor: Cursor) {
        let before = Tick(cursor.tick.0.saturating_sub(1));
        let whole = if cursor.step == 0 {
            cursor.tick
        } else {
            before
        };
        if !self.advance_to_end_of(whole) {
            return;
        }
        for _ in 0..cursor.step {
            if self.advance(StopAt::Event) != Some(false) {
                return;
            }
        }
    }

    /// Begins the end phase and plays it to its outcome. Acts that come later and end it are waited for:
    /// it begins anew after them.
    pub fn settle(&mut self) {
        while !self.settle_for(u32::MAX) {}
    }

    /// Plays so many ticks of the end phase at most, and begins it where nobody has. Whether it is over.
    pub fn settle_for(&mut self, ticks: u32) -> bool {
        for _ in 0..ticks {
            if self.is_settled() {
                return true;
            }
            if self.simulator.settling().is_none() {
                self.add(Action::of(Verb::Settle));
            }
            if self.advance(StopAt::Tick).is_none() {
                return true;
            }
        }
        self.is_settled()
    }

    fn is_settled(&self) -> bool {
        let settling = self.simulator.settling();
        let next = Tick(self.simulator.tick().0 + 1);
        settling.is_some_and(|settle| settle.outcome.is_some())
            && !self.run.acts.iter().any(|act| act.tick == next)
    }

    /// Whether a tick ended, or nothing where the engine has failed.
    fn advance(&mut self, stop: StopAt) -> Option<bool> {
        match self.simulator.advance(stop) {
            Ok(ended) => Some(ended),
            Err(livelock) => {
                self.fault = Some(livelock);
                None
            }
        }
    }

    /// From here on the dice inject none but these faults: for shrinking, where some of a random
    /// run's faults are left out and all else keeps its luck.
    pub fn mask_faults(&mut self, kept: &[TimedAct]) {
        self.simulator.mask_faults(kept);
    }

    /// Says what must have happened for this run to prove anything.
    pub fn set_gates(&mut self, gates: Gates) {
        self.gates = gates;
    }

    /// From here on keeps what clients send and are told, for [`Session::search_histories`]. It changes
    /// nothing that happens.
    pub fn keep_histories(&mut self) {
        let mut record = self.simulator.world().record.borrow_mut();
        record.histories = Some(Histories::new(self.run.workload.retention));
    }

    /// Searches what clients saw, once it is over, for an order that explains every answer. What finds
    /// none is a violation of I6.
    /// Also audits the durability of acknowledged ops, unless the quiesce phase just did.
    pub fn search_histories(&mut self) {
        if !self.is_settled() {
            self.simulator.audit_durability();
        }
        let mut record = self.simulator.world().record.borrow_mut();
        record.search_histories();
    }

    /// Whether the engine itself has failed.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.fault.is_some()
    }

    // Acting.

    /// Does something in the next tick. Answers the act with its tick, as the link carries it.
    ///
    /// # Errors
    /// If the text is no act, or names what this cluster does not have.
    pub fn act(&mut self, act: &str) -> Result<TimedAct, InputError> {
        let action = self.action(act)?;
        Ok(self.add(action))
    }

    /// Does something in the next tick, as [`Session::act`] does, unless it would be refused there: then
    /// it leaves nothing in the run.
    ///
    /// # Errors
    /// If the text is no act, names what this cluster does not have, or would be refused.
    pub fn press(&mut self, act: &str) -> Result<TimedAct, NotDone> {
        let action = self.action(act)?;
        match self.simulator.refusal_next(action) {
            Some(because) => Err(NotDone::Refused(because)),
            None => Ok(self.add(action)),
        }
    }

    /// Heals every link, disk and replica in the next tick, with actions that the URL records.
    pub fn heal(&mut self) {
        for verb in self.simulator.healing_verbs() {
            self.add(Action::of(verb));
        }
    }

    /// From the next tick on nobody does anything more, and luck is another: what is left of the story and of
    /// the acts is taken out of the run.
    pub fn leave_alone(&mut self, luck: u32) {
        let now = self.simulator.tick();
        self.run.acts.retain(|act| act.tick <= now);
        self.simulator.replace_acts(&self.run.acts);
        self.run.story = self.simulator.cut_story().clone();
        self.add(Action::of(Verb::Luck(luck)));
    }

    fn action(&self, act: &str) -> Result<Action, InputError> {
        let action = Action::from_text(act)?;
        action.validate(self.run.cluster)?;
        Ok(action)
    }

    pub(crate) fn add(&mut self, action: Action) -> TimedAct {
        let tick = Tick(self.simulator.tick().0 + 1);
        let act = TimedAct { tick, action };
        self.run.add_act(act);
        self.simulator.add_act(act);
        act
    }

    /// Replaces every act after the tick that is shown: for going back in time, where the future is
    /// given back.
    ///
    /// # Errors
    /// If the text is no list of acts.
    pub fn plan(&mut self, acts: &str) -> Result<(), InputError> {
        let now = self.simulator.tick();
        let planned = if acts.is_empty() {
            Vec::new()
        } else {
            parse_acts("act", acts)?
        };
        for act in &planned {
            act.action.validate(self.run.cluster)?;
        }
        self.run.acts.retain(|act| act.tick <= now);
        for act in planned.into_iter().filter(|act| act.tick > now) {
            self.run.add_act(act);
        }
        self.simulator.replace_acts(&self.run.acts);
        Ok(())
    }

    // Looking.

    /// The run as data, with every act so far.
    #[must_use]
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// The simulator, to look at.
    #[must_use]
    pub fn simulator(&self) -> &Simulator {
        &self.simulator
    }

    /// Looks at another group from here on. That changes nothing in the run.
    ///
    /// # Errors
    /// If the text names no group, or one that is not there now.
    pub fn select_group(&mut self, name: &str) -> Result<(), InputError> {
        let group = GroupName::parse(name).and_then(|name| self.simulator.group_named(name));
        self.shown = group.ok_or_else(|| {
            let names = self.simulator.group_ids().iter();
            let names = names.filter_map(|&group| self.simulator.name_of(group));
            let names: Vec<String> = names.map(|name| name.to_string()).collect();
            let expected = format!("one of {}", names.join(", "));
            InputError::new("group", format!("{name:?}"), expected)
        })?;
        Ok(())
    }

    /// The group that is looked at; where it is gone, the first partition or what else there is.
    #[must_use]
    pub fn shown_group(&self) -> GroupId {
        let groups = self.simulator.group_ids();
        if groups.contains(&self.shown) {
            return self.shown;
        }
        groups.get(1).copied().unwrap_or(GROUP_METADATA)
    }

    /// Where it stands.
    #[must_use]
    pub fn cursor(&self) -> Cursor {
        let is_whole = self.simulator.is_between_ticks();
        Cursor {
            tick: self.simulator.tick(),
            step: if is_whole { 0 } else { self.simulator.step() },
        }
    }

    /// The run hash.
    #[must_use]
    pub fn hash(&self) -> u64 {
        self.simulator.world().record.borrow().hash()
    }

    /// The schedule hash.
    #[must_use]
    pub fn schedule_hash(&self) -> u64 {
        self.simulator.world().executor.schedule_hash()
    }

    /// The link that replays this run to where it stands, without the `#`.
    #[must_use]
    pub fn link(&self) -> String {
        let run = Run {
            at: Some(self.cursor()),
            expected_hash: Some(self.hash()),
            epoch: crate::scenario::EPOCH,
            ..self.run.clone()
        };
        encode(&run)
    }

    /// What has happened, counted.
    #[must_use]
    pub fn totals(&self) -> Totals {
        self.simulator.world().record.borrow().totals()
    }

    /// Messages delivered, by type, in the order of [`MessageKind::ALL`].
    #[must_use]
    pub fn delivered(&self) -> [u64; MessageKind::ALL.len()] {
        self.simulator.world().record.borrow().delivered
    }

    /// The violations found so far.
    #[must_use]
    pub fn violations(&self) -> Vec<Violation> {
        let record = self.simulator.world().record.borrow();
        record.oracles.violations().to_vec()
    }

    /// The lines of the checks panel.
    #[must_use]
    pub fn checks(&self) -> Vec<Check> {
        self.simulator.world().record.borrow().oracles.checks()
    }

    /// Every mutation there is, whether it is on, and how often it mattered.
    #[must_use]
    pub fn mutations(&self) -> Vec<MutationState> {
        let on = self.simulator.values().mutations;
        let hits = self.simulator.world().record.borrow().mutation_hits;
        Mutation::ALL
            .into_iter()
            .zip(hits)
            .map(|(mutation, hits)| MutationState {
                id: mutation.name(),
                on: on.contains(mutation),
                hits,
                rule: mutation.rule(),
                instead: mutation.instead(),
                oracles: mutation.oracles(),
            })
            .collect()
    }

    /// What came of it so far.
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        if let Some(livelock) = self.fault {
            return verdict(VerdictKind::EngineFault, livelock.to_string());
        }
        // That a core did not converge is a property, too, and a verdict of its own.
        let violations = self.violations();
        let of_safety = violations
            .iter()
            .find(|it| it.property != Property::Convergence);
        if let Some(violation) = of_safety {
            let text = format!("{}: {}", violation.property.id(), violation.text);
            return verdict(VerdictKind::Violation, text);
        }
        if let Some(stuck) = self.simulator.story_stuck() {
            return verdict(VerdictKind::StoryStuck, stuck.to_string());
        }
        let settle = self.simulator.settling();
        let Verdict { kind, text } = match settle.and_then(|settle| settle.outcome.as_ref()) {
            None => self.judge_unsettled(),
            Some(Outcome::Stuck(text)) => verdict(VerdictKind::Stuck, text.clone()),
            Some(Outcome::Excused(text)) => verdict(VerdictKind::Excused, text.clone()),
            Some(Outcome::Converged) => self.judge_vacuity(),
        };
        let notes = [
            Some(text),
            settle.and_then(Settle::stall_report),
            self.simulator.loss_report(),
        ];
        let notes: Vec<String> = notes
            .into_iter()
            .flatten()
            .filter(|it| !it.is_empty())
            .collect();
        verdict(kind, notes.join(". "))
    }

    /// A run that is not settled is held to nothing but what was asked for.
    fn judge_unsettled(&self) -> Verdict {
        match self.vacuity(false) {
            Some(text) => verdict(VerdictKind::Vacuous, text),
            None => verdict(VerdictKind::Running, String::new()),
        }
    }

    fn vacuity(&self, is_settled: bool) -> Option<String> {
        let record = self.simulator.world().record.borrow();
        self.gates.lacking(&self.run, &record, is_settled)
    }

    /// A story that the end phase cut short shows nothing of what it is for.
    fn judge_vacuity(&self) -> Verdict {
        let (done, actions) = (self.simulator.story_done(), self.run.story.actions());
        if let Some(next) = actions.get(done)
            && !self.simulator.is_story_cancelled()
        {
            let text = format!(
                "the quiesce phase started before action {} of {} ({next})",
                done + 1,
                actions.len()
            );
            return verdict(VerdictKind::StoryStuck, text);
        }
        if let Some(text) = self.vacuity(true) {
            return verdict(VerdictKind::Vacuous, text);
        }
        let totals = self.totals();
        let text = format!(
            "ops committed: {}, compared across replicas: {}, replies: {}",
            totals.commits, totals.ops_compared, totals.replies
        );
        verdict(VerdictKind::Converged, text)
    }
}

fn verdict(kind: VerdictKind, text: String) -> Verdict {
    Verdict { kind, text }
}

#[cfg(test)]
mod tests;
