//! Each replica's role and copy of the subject, over time.

use vsr::ids::{Checksum, GroupId, Process, ReplicaId, Tick, View};
use vsr::{Replica, ReplicaSet};

use super::subject::FollowedEntry;
use super::types::{CellEntry, Holding, ReplicaCell};
use crate::run::Simulation;
use crate::sim::roles::{Role, role_of};

/// An index among the followed entries, and whether the replica has executed that entry.
pub(super) type Held = (usize, bool);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct ReplicaState {
    pub(super) role: Role,
    pub(super) view: View,
    pub(super) is_paused: bool,
    pub(super) is_cut_off: bool,
    /// Whether it lacks ops that were committed a while ago. It then stays so until it has every op that it knows to be committed.
    pub(super) is_behind: bool,
    pub(super) held: Option<Held>,
}

/// The entries to look for.
pub(super) struct Followed {
    pub(super) group: GroupId,
    pub(super) entries: Vec<FollowedEntry>,
    /// The indices of those that have been executed, in the order of their first execution, and by whom.
    pub(super) executed: Vec<(usize, ReplicaSet)>,
}

impl Followed {
    pub(super) fn position(&self, checksum: Checksum) -> Option<usize> {
        self.entries
            .iter()
            .position(|it| it.entry.checksum == checksum)
    }

    /// `before` is the replica's state in the previous tick, if that is known.
    pub(super) fn read(
        &self,
        sim: &Simulation,
        id: ReplicaId,
        before: Option<ReplicaState>,
    ) -> ReplicaState {
        let simulator = sim.simulator();
        let node = &simulator.nodes()[usize::from(id.0)];
        let is_cut_off = node.up && is_cut_off(sim, id);
        let Some(state) = simulator.group(id, self.group) else {
            return ReplicaState {
                role: if node.up {
                    Role::Recovering
                } else {
                    Role::Down
                },
                view: View(0),
                is_paused: node.paused,
                is_cut_off,
                is_behind: false,
                held: self.on_machine(sim, id, before),
            };
        };
        let (replica, progress) = (&state.borrow().replica, sim.record().progress(self.group));
        let (role, view) = role_of(replica, progress.started.map(|it| it.view));
        ReplicaState {
            role,
            view,
            is_paused: node.paused,
            is_cut_off,
            is_behind: role != Role::Spare
                && (progress.lag(replica.complete_through(), sim.now()) > 0
                    || before.is_some_and(|it| it.is_behind)
                        && replica.complete_through() < replica.commit_max()),
            held: self.find(sim, &|index| {
                // A log that has jumped ahead for a state transfer has no header of a copy that is still on disk.
                let (entry, log) = (self.entries[index].entry, replica.log());
                let is_skipped = || {
                    before.is_none_or(|it| it.held.is_some_and(|it| it.0 == index))
                        && (replica.commit_min().next()..=log.head()).contains(&entry.op)
                        && log.header(entry.op).is_none()
                        && simulator
                            .storage(id, self.group)
                            .has_entry((entry.op, entry.checksum))
                };
                self.in_replica(replica, index)
                    .or_else(|| is_skipped().then_some(false))
            }),
        }
    }

    /// The subject comes before a rival, then an executed entry before a stored one, then the later entry.
    fn find(&self, sim: &Simulation, is_executed: &dyn Fn(usize) -> Option<bool>) -> Option<Held> {
        let prepared =
            (0..self.entries.len()).filter(|&it| self.entries[it].entry.at.tick <= sim.now());
        let held = prepared.filter_map(|index| Some((index, is_executed(index)?)));
        held.max_by_key(|&(index, is_executed)| (!self.entries[index].is_rival, is_executed))
    }

    /// Whether a running replica has executed an entry, or `None` if it lacks it.
    fn in_replica(&self, replica: &Replica, index: usize) -> Option<bool> {
        let (entry, log) = (self.entries[index].entry, replica.log());
        let is_executed = replica.commit_min() >= entry.op;
        let is_held = match log.header(entry.op) {
            Some(header) => {
                header.checksum == entry.checksum
                    && (is_executed || log.prepare(entry.op).is_some())
            }
            None => is_executed && self.is_in_state(replica.config().replica, index),
        };
        is_held.then_some(is_executed)
    }

    /// A state names no entries. It has the last one that its replica executed at that op, or else that any did.
    fn is_in_state(&self, id: ReplicaId, index: usize) -> bool {
        let op = self.entries[index].entry.op;
        let at_op = || {
            self.executed
                .iter()
                .filter(|it| self.entries[it.0].entry.op == op)
        };
        let own = at_op().rfind(|it| it.1.contains(id));
        own.or_else(|| at_op().next_back())
            .is_some_and(|it| it.0 == index)
    }

    /// What a replica that is down or booting has kept. A truncated entry can remain in its WAL, and does not count.
    fn on_machine(
        &self,
        sim: &Simulation,
        id: ReplicaId,
        before: Option<ReplicaState>,
    ) -> Option<Held> {
        let storage = sim.simulator().storage(id, self.group);
        self.find(sim, &|index| {
            let entry = self.entries[index].entry;
            let has_executed = match before {
                Some(before) => before.held.filter(|it| it.0 == index)?.1,
                None => self
                    .executed
                    .iter()
                    .any(|it| it.0 == index && it.1.contains(id)),
            };
            let is_in_snapshot = || storage.state_op() >= entry.op && self.is_in_state(id, index);
            match storage.has_entry((entry.op, entry.checksum)) {
                true => Some(has_executed),
                false => is_in_snapshot().then_some(true),
            }
        })
    }

    /// `lost` is an entry of the subject that the replica had earlier.
    pub(super) fn cell(&self, state: ReplicaState, lost: Option<usize>) -> ReplicaCell {
        let holding = |(index, is_executed)| {
            (
                index,
                if is_executed {
                    Holding::Committed
                } else {
                    Holding::Stored
                },
            )
        };
        let own = state.held.filter(|it| !self.entries[it.0].is_rival);
        let shown = (own.map(holding))
            .or(lost.map(|it| (it, Holding::Lost)))
            .or(state.held.map(holding));
        let mut text = role_text(state);
        let entry = shown.map(|(index, holding)| {
            let FollowedEntry {
                entry,
                is_rival,
                is_typed,
                name,
                label,
                ..
            } = &self.entries[index];
            let op = self.entries[index].op_name();
            text += &match holding {
                Holding::Stored => format!(", stores {name} as {op}"),
                Holding::Committed => format!(", has committed {name} as {op}"),
                Holding::Lost => format!(", no longer has {name}"),
            };
            CellEntry {
                holding,
                is_rival: *is_rival,
                is_typed: *is_typed,
                op: entry.op,
                view: entry.view,
                label: label.clone(),
            }
        });
        ReplicaCell {
            role: state.role,
            view: state.view,
            is_paused: state.is_paused,
            is_cut_off: state.is_cut_off,
            entry,
            text,
        }
    }
}

fn is_cut_off(sim: &Simulation, id: ReplicaId) -> bool {
    let (network, now) = (sim.simulator().network(), sim.now().0);
    let is_cut = |from, to| {
        let ends = [from, to].map(Process::Replica);
        !network.blocks_nothing(now, ends[0], ends[1])
            && network
                .link(now, ends[0], ends[1])
                .is_some_and(|it| it.cut || it.partitioned)
    };
    let separated = sim
        .replica_ids()
        .filter(|&it| it != id && (is_cut(id, it) || is_cut(it, id)));
    2 * separated.count() >= usize::from(sim.run().cluster.replicas)
}

fn role_text(
    ReplicaState {
        role,
        view,
        is_paused,
        is_cut_off,
        ..
    }: ReplicaState,
) -> String {
    let role = match role {
        Role::Primary => format!("primary of view {view}"),
        Role::StalePrimary => format!("stale primary of view {view}"),
        Role::Abdicated => format!("abdicated primary of view {view}"),
        Role::Backup => format!("backup in view {view}"),
        Role::ViewChange => format!("changing to view {view}"),
        Role::Recovering => "recovering".into(),
        Role::Spare => "spare".into(),
        Role::Down => "down".into(),
    };
    role + if is_paused { ", paused" } else { "" } + if is_cut_off { ", cut off" } else { "" }
}

/// One replica's states, each from the end of its tick on.
#[derive(Default)]
pub(super) struct ReplicaHistory(pub(super) Vec<(Tick, ReplicaState)>);

impl ReplicaHistory {
    /// Changes what the replica holds in the middle of a tick, if that is this entry.
    pub(super) fn replace_held(&mut self, tick: Tick, entry: usize, held: Option<Held>) {
        if let Some(&(_, state)) = self
            .0
            .last()
            .filter(|it| it.1.held != held && it.1.held.is_some_and(|it| it.0 == entry))
        {
            self.0.push((tick, ReplicaState { held, ..state }));
        }
    }

    /// Before the first state, this is the first.
    pub(super) fn at(&self, tick: Tick) -> ReplicaState {
        self.0[self.0.partition_point(|it| it.0 <= tick).saturating_sub(1)].1
    }

    /// The states from the end of tick `from` to the end of tick `until`.
    pub(super) fn between(
        &self,
        from: Tick,
        until: Tick,
    ) -> impl DoubleEndedIterator<Item = ReplicaState> {
        let first = self.0.partition_point(|it| it.0 <= from).saturating_sub(1);
        let end = self.0.partition_point(|it| it.0 <= until).max(first);
        self.0[first..end].iter().map(|it| it.1)
    }

    /// Each change, with the state before it.
    pub(super) fn changes(&self) -> impl Iterator<Item = (Tick, ReplicaState, ReplicaState)> {
        self.0.windows(2).map(|it| (it[1].0, it[0].1, it[1].1))
    }
}
