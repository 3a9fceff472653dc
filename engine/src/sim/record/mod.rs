//! Numbers each event and passes it to the counters, the run hash, the checkers and the recorder.

mod audit;
mod hash;
#[cfg(test)]
mod tests;
mod totals;

pub use totals::{Tally, Totals};

use super::requests::RequestTracker;
use crate::collections::VecMap;
use crate::digest::RunHash;
use crate::ids::{GroupId, ReplicaId, Tick};
use crate::oracle::Oracles;
use crate::trace::{EventKind, Recorder};
use crate::vsr::message::MessageKind;
use crate::vsr::mutation::Mutation;
use crate::workload::{Auditors, Histories};

/// The record.
pub struct Record {
    recorder: Recorder,
    /// The oracles.
    pub oracles: Oracles,
    /// The auditors of what clients were told.
    pub auditors: Auditors,
    tallies: VecMap<GroupId, Tally>,
    /// What clients sent and were told, where somebody wants it searched.
    pub histories: Option<Histories>,
    /// Counters, but for what oracles count.
    pub(super) counted: Totals,
    /// Messages delivered, by type.
    pub delivered: [u64; MessageKind::ALL.len()],
    /// Random crashes, excluding scripted ones.
    pub dice_crashes: u64,
    /// Random restarts.
    pub dice_restarts: u64,
    /// When somebody last entered, started or adopted a view.
    pub view_moved: Option<Tick>,
    /// Decisions made otherwise for each mutation, by its place in [`Mutation::ALL`].
    pub mutation_hits: [u64; Mutation::ALL.len()],
    /// Replicas whose rule broke, or whose disk is another's: they are to be halted.
    halted: Vec<ReplicaId>,
    /// Replicas that end their process.
    stopped: Vec<ReplicaId>,
    pub(crate) tracker: RequestTracker,
    hash: RunHash,
    /// Violations that are events by now.
    told: usize,
    last: u64,
    tick: Tick,
    step: u32,
}

impl Record {
    /// An empty record.
    #[must_use]
    pub fn new(recorder: Recorder, oracles: Oracles, auditors: Auditors) -> Self {
        Self {
            recorder,
            oracles,
            auditors,
            tallies: VecMap::new(),
            histories: None,
            counted: Totals::default(),
            delivered: [0; MessageKind::ALL.len()],
            dice_crashes: 0,
            dice_restarts: 0,
            view_moved: None,
            mutation_hits: [0; Mutation::ALL.len()],
            halted: Vec::new(),
            stopped: Vec::new(),
            tracker: RequestTracker::default(),
            hash: RunHash::default(),
            told: 0,
            last: 0,
            tick: Tick(0),
            step: 0,
        }
    }

    /// Enters a tick.
    pub fn enter_tick(&mut self, tick: Tick) {
        self.tick = tick;
        self.step = 0;
        self.recorder.at(tick, 1);
    }

    /// A step of the tick is done, and the next begins.
    pub fn next_step(&mut self) {
        self.step += 1;
        self.recorder.at(self.tick, self.step + 1);
    }

    /// No more steps come in this tick.
    pub fn end_steps(&mut self) {
        self.recorder.end_steps(self.tick, self.step);
    }

    /// The number of steps done in this tick.
    #[must_use]
    pub fn step(&self) -> u32 {
        self.step
    }

    /// The number of the last event that is part of what happened: what comes next is caused by it.
    #[must_use]
    pub fn last_number(&self) -> u64 {
        self.last
    }

    /// Whether any replica is to be halted, or ends its process.
    #[must_use]
    pub fn is_anybody_done_for(&self) -> bool {
        !self.halted.is_empty() || !self.stopped.is_empty()
    }

    /// Replicas that are to be halted, and those that end their process, since this was last called.
    pub fn take_done_for(&mut self) -> (Vec<ReplicaId>, Vec<ReplicaId>) {
        let (halted, stopped) = (&mut self.halted, &mut self.stopped);
        (std::mem::take(halted), std::mem::take(stopped))
    }

    /// What is kept to be read.
    #[must_use]
    pub fn recorder(&self) -> &Recorder {
        &self.recorder
    }

    /// Records an event; its number.
    pub fn push(&mut self, kind: EventKind) -> u64 {
        self.count(&kind);
        self.fold_event(&kind);
        self.tracker.observe(&kind);
        let event = self.recorder.stamp(kind);
        let number = event.number;
        self.last = number;
        self.oracles.observe(&event);
        self.show_auditors(&event.kind);
        if let Some(histories) = &mut self.histories {
            histories.observe(&event);
        }
        self.recorder.keep(event);
        self.tell_violations();
        number
    }

    /// Makes an event of each violation found since the last, outside events too.
    pub fn tell_violations(&mut self) {
        self.take_findings();
        while let Some(violation) = self.oracles.violations().get(self.told) {
            let event = self
                .recorder
                .stamp(EventKind::Violated(Box::new(violation.told())));
            self.told += 1;
            self.recorder.keep(event);
        }
    }

    /// The groups of which anything is kept that would grow with their number, some more than once.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        let histories = self.histories.iter().flat_map(Histories::groups);
        let others = self.oracles.groups().chain(self.auditors.groups());
        let tallies = self.tallies.keys().copied();
        histories.chain(others).chain(tallies)
    }

    /// Lets go of a group that nobody can say anything of any more. What was counted and found in it
    /// stays, and what clients saw of it is searched now.
    pub fn let_go(&mut self, group: GroupId) {
        let history = self.histories.as_mut().map(|kept| kept.take(group));
        if let Some(history) = history {
            self.search(history);
        }
        self.oracles.let_go(group);
        self.auditors.let_go(group);
        self.tallies.remove(&group);
    }
}
