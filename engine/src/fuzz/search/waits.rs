//! When to act next. Most bugs need an action within a few ticks of some step of the protocol, which
//! a random delay would miss, so most waits end at such a step.

use vsr::ids::{GROUP_METADATA, GroupId};

use super::archive::{Archive, Summary};
use super::trial::Trial;
use crate::fuzz::actions::Sampler;
use crate::scenario::{GroupName, ObservedCluster};

/// A cluster whose state has not changed for this long is waiting for a timeout.
const QUIET_TICKS: u64 = 60;

#[derive(Clone, Copy)]
pub(super) enum Wait {
    /// The next action comes in the next tick.
    Nothing,
    /// About as long as a request takes.
    Short,
    /// Any time up to a few timeouts.
    Long,
    /// Until the cluster's state has changed a few times.
    Changes,
    /// Until the cluster's state stops changing.
    Quiet,
    NewView,
    Reply,
}

impl Wait {
    pub(super) const ALL: [Self; 7] = [
        Self::Nothing,
        Self::Short,
        Self::Long,
        Self::Changes,
        Self::Quiet,
        Self::NewView,
        Self::Reply,
    ];
}

/// Advances a trial, and records each state that it passes in the archive.
pub(super) struct Watcher<'a, 'b> {
    pub(super) trial: Trial<'a>,
    archive: &'b mut Archive,
    attempt: u64,
    summary: Summary,
    changes: u64,
    changed_at: u64,
}

impl<'a, 'b> Watcher<'a, 'b> {
    pub(super) fn new(trial: Trial<'a>, archive: &'b mut Archive, attempt: u64) -> Self {
        Self {
            summary: Summary::of(&trial, watched_group(&trial)),
            changed_at: trial.now(),
            trial,
            archive,
            attempt,
            changes: 0,
        }
    }

    pub(super) fn wait(&mut self, wait: Wait, sampler: &mut Sampler) {
        let round = self.trial.search.round_ticks;
        let count = |it: &Self| {
            let (simulator, group) = (it.trial.sim.simulator(), watched_group(&it.trial));
            match wait {
                Wait::NewView => simulator.views_started(group),
                _ => simulator.replies(group),
            }
        };
        match wait {
            Wait::Nothing => {}
            Wait::Short => self.run_for(sampler.uniform(1..=12).into()),
            Wait::Long => self.run_for(sampler.log_uniform(0..=round).max(round / 50).into()),
            Wait::Changes => {
                let target = self.changes + u64::from(sampler.log_uniform(1..=8));
                self.run_while_changing(&|it| it.changes >= target);
            }
            Wait::Quiet => {
                let began = self.trial.now();
                self.run_until(4 * QUIET_TICKS, &|it| it.quiet_ticks(began) >= QUIET_TICKS);
            }
            Wait::NewView | Wait::Reply => {
                let before = count(self);
                let mut clients = self.trial.sim.simulator().clients().iter();
                if matches!(wait, Wait::NewView) || clients.any(|it| !it.is_idle()) {
                    self.run_while_changing(&|it| count(it) != before);
                }
                self.run_for(sampler.one_of([0, 0, 2, 6, QUIET_TICKS]));
            }
        }
    }

    /// Runs for a round at most. Ends early once the state has outlasted a timeout, since then
    /// little is likely to follow.
    pub(super) fn run_while_changing(&mut self, is_done: &dyn Fn(&Self) -> bool) {
        let (began, search) = (self.trial.now(), self.trial.search);
        let timeout = u64::from(search.timeout_ticks) + QUIET_TICKS;
        let is_done = |it: &Self| is_done(it) || it.quiet_ticks(began) > timeout;
        self.run_until(search.round_ticks.into(), &is_done);
    }

    /// The ticks since the state last changed, or since `began` if that is later.
    fn quiet_ticks(&self, began: u64) -> u64 {
        self.trial.now() - self.changed_at.max(began)
    }

    pub(super) fn run_for(&mut self, ticks: u64) {
        self.run_until(ticks, &|_| false);
    }

    fn run_until(&mut self, ticks_max: u64, is_done: &dyn Fn(&Self) -> bool) {
        let end = self.trial.now() + ticks_max;
        while self.trial.is_running() && self.trial.now() < end && !is_done(self) {
            let steps = self.trial.sim.simulator().world().steps();
            self.trial.tick();
            if self.trial.sim.simulator().world().steps() == steps {
                continue;
            }
            let summary = Summary::of(&self.trial, watched_group(&self.trial));
            if summary != std::mem::replace(&mut self.summary, summary) {
                self.changes += 1;
                self.changed_at = self.trial.now();
                self.archive.record(summary, &self.trial, self.attempt);
            }
        }
    }
}

/// The group that the goal is about, or the metadata group while that one does not exist.
pub(super) fn watched_group(trial: &Trial<'_>) -> GroupId {
    let name = trial.search.group.unwrap_or(GroupName::Partition(0));
    let group = trial.sim.simulator().group_by_name(name);
    group.unwrap_or(GROUP_METADATA)
}
