//! The `random` strategy: each seed enables a subset of the verb table and draws actions from it. Most faults are
//! undone after a while, because a cluster that stays broken exercises little.

use vsr::ids::{CLIENTS_MAX, PARTITIONS_MAX, REPLICAS_MAX};

use super::arguments::draw_action;
use super::sampler::Sampler;
use crate::scenario::{Action, Run, Setting, Verb};
use crate::sim::Simulator;

/// The `set` action is drawn more often, because it covers dozens of settings.
const SET_WEIGHT: usize = 8;

/// Draws the cluster size and the settings that cannot change during a run.
pub(super) fn configure(run: &mut Run, sampler: &mut Sampler) {
    let mut size = |usual: [u8; 3], most: u8| {
        let any = sampler.pick(1..=most).filter(|_| sampler.percent(20));
        any.unwrap_or_else(|| sampler.one_of(usual))
    };
    run.cluster.replicas = size([3, 3, 5], REPLICAS_MAX);
    run.cluster.clients = size([1, 2, 3], CLIENTS_MAX);
    run.cluster.partitions = size([1, 1, 1], PARTITIONS_MAX);
    run.workload.load_per_million = sampler.one_of([20_000, 20_000, 100_000]);
    shorten_timeouts(run, sampler.one_of([1, 4, 8]));
    for setting in Setting::all().filter(|it| !it.is_deployment()) {
        if !setting.changes_while_running() && sampler.percent(25) {
            let mut changed = run.clone();
            setting.write(sampler.log_uniform(setting.range()), &mut changed);
            if changed.validate().is_ok() {
                *run = changed;
            }
        }
    }
}

/// Shorter timeouts fit more view changes into a run.
pub(super) fn shorten_timeouts(run: &mut Run, divisor: u32) {
    for setting in Setting::timeouts() {
        setting.write(setting.read(run).div_ceil(divisor), run);
    }
}

pub(super) struct RandomActions {
    /// Enabled rows of the verb table, repeated by weight.
    rows: Vec<usize>,
    gap_ticks_max: u32,
    undo_percent: u32,
    next_draw: u64,
    /// Actions that undo earlier ones, each with its tick.
    undos: Vec<(u64, Action)>,
}

impl RandomActions {
    pub(super) fn new(run: &Run, ticks: u32, sampler: &mut Sampler) -> Self {
        let share = sampler.one_of([25, 50, 100]);
        let mut rows = Vec::new();
        for (row, name) in Verb::row_names().enumerate() {
            let weight = match name {
                "set" => SET_WEIGHT * sampler.one_of([0, 1, 4]),
                // Most disk faults show only after a restart.
                "crash" | "kill" => sampler.one_of([1, 4, 12]),
                "fail-region" if Setting::Regions.read(run) == 1 => 0,
                "omit" => 0,
                _ if sampler.percent(share) => sampler.one_of([1, 1, 4]),
                _ => 0,
            };
            rows.extend(std::iter::repeat_n(row, weight));
        }
        Self {
            rows,
            gap_ticks_max: (ticks / sampler.one_of([3, 8, 20])).max(1),
            undo_percent: sampler.one_of([50, 90, 100]),
            next_draw: u64::from(sampler.uniform(0..=ticks / 5)),
            undos: Vec::new(),
        }
    }

    /// Returns at most one action per tick, because the fault atlas must check each action against
    /// the state that the previous one left.
    pub(super) fn next(&mut self, simulator: &Simulator, sampler: &mut Sampler) -> Option<Action> {
        let now = simulator.tick().0;
        if let Some(due) = self.undos.iter().position(|&(tick, _)| tick <= now) {
            return Some(self.undos.remove(due).1);
        }
        if now < self.next_draw {
            return None;
        }
        self.next_draw = now + u64::from(sampler.log_uniform(1..=self.gap_ticks_max));
        let action = draw_action(*sampler.pick(&self.rows)?, simulator, sampler)?;
        let undos = undo(action, simulator.current_settings());
        if !undos.is_empty() && sampler.percent(self.undo_percent) {
            let most = sampler.one_of([20, 200, 1_000]);
            let tick = now + u64::from(sampler.uniform(1..=most));
            self.undos.extend(undos.into_iter().map(|it| (tick, it)));
        }
        Some(action)
    }

    /// The pending undos of setting changes, newest first. The quiesce phase undoes the other faults.
    pub(super) fn setting_resets(&mut self) -> impl Iterator<Item = Action> {
        let pending = self.undos.drain(..).rev().map(|(_, action)| action);
        pending.filter(|action| matches!(action.verb, Verb::Set(..)))
    }
}

/// The actions that end a lasting fault, or change a setting back to its value in `before`.
pub(in crate::fuzz) fn undo(action: Action, before: &Run) -> Vec<Action> {
    let verbs = match action.verb {
        Verb::Set(setting, _) => vec![Verb::Set(setting, setting.read(before))],
        Verb::Load(_) | Verb::Settle => vec![Verb::Load(before.workload.load_per_million)],
        Verb::Profile(_) => vec![Verb::Profile(before.faults.profile)],
        verb => verb.undo(),
    };
    let in_group = |verb: Verb| Action {
        verb,
        group: action.group.filter(|_| verb.takes_group()),
    };
    verbs.into_iter().map(in_group).collect()
}
