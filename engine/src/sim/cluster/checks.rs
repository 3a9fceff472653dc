//! Runs the invariant checkers on a copy of the replicas' state at the end of each tick.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::entry::Header;
use vsr::ids::{Checksum, GROUP_METADATA, GroupId, Op, ReplicaId};
use vsr::io::Superblock;
use vsr::journal;
use vsr::shard::{Group, GroupHandle};

use super::Cluster;
use super::node::INBOX_FRAMES_MAX;
use crate::oracle::{ClusterView, FullestLink, Logs, MemberView, SyncedDisks, Timers};
use crate::sim::disk::page_cache::Layer;
use crate::sim::world::SimBus;

impl Cluster {
    /// Updates `groups` and `members` at the end of a tick. Returns whether a metadata op was
    /// executed, which may have created or deleted groups.
    pub(crate) fn refresh(&mut self) -> bool {
        self.dirty = self.dirty.union(self.world.take_dirty());
        if self.dirty.is_empty() {
            self.mark_unchanged();
            return false;
        }
        let has_metadata_changed = self.refresh_groups();
        if has_metadata_changed {
            self.report_replicated_groups();
            self.repeat_wish();
        }
        self.refresh_members();
        if self.wanted_members.is_some() {
            self.note_settled();
        }
        has_metadata_changed
    }

    pub(crate) fn mark_unchanged(&mut self) {
        self.dirty = ReplicaSet::NONE;
        self.changed.fill(ReplicaSet::NONE);
    }

    /// Updates the list of groups as soon as any replica executes a creation or deletion. A lagging
    /// replica may host a deleted group for longer.
    fn refresh_groups(&mut self) -> bool {
        let auditors = &self.world.record.borrow().auditors;
        let executed = auditors.executed(GROUP_METADATA);
        if executed == self.groups_op {
            return false;
        }
        self.groups_op = executed;
        self.groups = vec![GROUP_METADATA];
        self.groups.extend(auditors.live_groups());
        self.members.clear();
        true
    }

    /// Copies the state of the replicas that ran in this tick into `members`.
    pub(crate) fn refresh_members(&mut self) {
        let replicas = (0..self.run.cluster.replicas).map(ReplicaId);
        let mut members = std::mem::take(&mut self.members);
        if members.is_empty() {
            let groups = self.groups.iter();
            members = groups
                .flat_map(|&group| replicas.clone().map(move |r| MemberView::down(r, group)))
                .collect();
            self.dirty = ReplicaSet::ALL;
        }
        let dirty = self.dirty.intersection(replicas.collect());
        let mut changed = std::mem::take(&mut self.changed);
        changed.clear();
        let groups = members.chunks_mut(usize::from(self.run.cluster.replicas));
        for members in groups {
            let mut changed_here = ReplicaSet::NONE;
            for replica in dirty.iter() {
                if self.refresh_member(&mut members[usize::from(replica.0)]) {
                    changed_here.insert(replica);
                }
            }
            changed.push(changed_here);
        }
        (self.members, self.changed) = (members, changed);
    }

    /// Updates the checkers' copy of one replica's state in one group, and returns whether it
    /// changed. Queue depths are per replica, so they are reported with the metadata group.
    #[inline]
    fn refresh_member(&self, member: &mut MemberView) -> bool {
        let node = self.node(member.replica);
        let id = member.group;
        // `MemberView` is a large struct, so write it only if it differs.
        let update = |group: &GroupHandle<SimBus>| {
            let mut group = group.group().borrow_mut();
            if !group.take_changed() && member.up {
                return set_if_changed(&mut member.up, &node.up)
                    | set_if_changed(&mut member.paused, &node.paused);
            }
            let mut now = running_member(member.replica, &group);
            (now.up, now.paused) = (node.up, node.paused);
            if now.up {
                (now.inbox, now.inbox_high) = (member.inbox, member.inbox_high);
                (now.between, now.between_high) = (member.between, member.between_high);
            }
            set_if_changed(member, &now)
        };
        let Some(mut has_changed) = node.host.with_group(id, update) else {
            let durable = node.durable.get(&id).copied().unwrap_or_default();
            let now = MemberView {
                incarnation: durable.incarnation,
                durable_view: durable.view,
                durable_log_view: durable.log_view,
                checkpoint: durable.checkpoint,
                ..MemberView::down(member.replica, id)
            };
            return set_if_changed(member, &now);
        };
        if member.up && id == GROUP_METADATA {
            let depths = node.mesh.take_queue_depths();
            let channel_max = self.run.shards.channel_frames_max as usize;
            if depths.between_high >= channel_max {
                let oracles = &mut self.record_mut().oracles;
                oracles.record_full_channel(member.replica, self.tick);
            }
            // A high-water mark is reported only if it exceeds the limit.
            let if_over = |high, max| if high > max { saturating_u32(high) } else { 0 };
            let inbox_high = if_over(depths.inbox_high, INBOX_FRAMES_MAX);
            let between_high = if_over(depths.between_high, channel_max);
            has_changed |= set_if_changed(&mut member.inbox, &saturating_u32(depths.inbox))
                | set_if_changed(&mut member.between, &saturating_u32(depths.between))
                | set_if_changed(&mut member.inbox_high, &inbox_high)
                | set_if_changed(&mut member.between_high, &between_high);
        }
        has_changed
    }

    /// Runs the end-of-tick checkers if a replica's state changed or a periodic check is due.
    pub(crate) fn check_invariants(&mut self) {
        if self.record().oracles.has_wrong_steps() {
            let record = &mut *self.record_mut();
            record.oracles.report_wrong_steps(self.tick);
            record.record_violations();
        }
        let has_changed = self.changed.iter().any(|changed| !changed.is_empty());
        if !has_changed && !self.record().oracles.is_check_due(self.tick) {
            return;
        }
        if self.wanted_members.is_some() && self.record().oracles.is_check_due(self.tick) {
            let needed = self.needed_machines();
            self.record_mut().oracles.declare_needed(self.tick, needed);
        }
        let fullest = self.network.take_fullest();
        let fullest_link = fullest.map(|(from, to, in_flight)| FullestLink {
            from,
            to,
            in_flight,
        });
        let view = ClusterView {
            fullest_link,
            ..self.view()
        };
        let record = &mut *self.record_mut();
        record.oracles.end_of_tick(&view);
        if record.oracles.link_limit() > self.run.faults.network.link_capacity {
            record.oracles.set_link_limit(self.link_limit());
        }
        record.record_violations();
    }

    /// The most packets allowed on a link. Packets in flight survive a lowering of the capacity.
    fn link_limit(&self) -> u32 {
        let in_flight = self.network.links(self.tick.0).map(|link| link.travelling);
        in_flight.fold(self.run.faults.network.link_capacity, u32::max)
    }

    /// Raises the checkers' limit after an action that allows more packets on a link.
    pub(crate) fn raise_link_limit(&self) {
        let oracles = &mut self.record_mut().oracles;
        oracles.set_link_limit(oracles.link_limit().max(self.link_limit()));
    }

    pub(crate) fn view(&self) -> ClusterView<'_> {
        ClusterView {
            tick: self.tick,
            members: &self.members,
            moved: &self.changed,
            fullest_link: None,
            logs: self,
            weather: self,
        }
    }
}

/// Copies the state of a running replica in one group, for checkers, conditions and the page.
#[inline]
pub(crate) fn running_member(replica: ReplicaId, group: &Group) -> MemberView {
    let state = &group.replica;
    MemberView {
        up: true,
        incarnation: state.incarnation(),
        status: state.status(),
        view: state.view(),
        log_view: state.log_view(),
        durable_view: state.durable().view,
        durable_log_view: state.durable().log_view,
        head: state.log().head(),
        held: state.log().held_through(),
        view_change_wait: state.view_change_timeout(),
        commit_min: state.commit_min(),
        commit_max: state.commit_max(),
        checkpoint: state.checkpoint(),
        restored: state.restored_checkpoint(),
        digest: state.digest(&group.machine),
        timers: Timers(state.timers().running_bits()),
        abdicated: state.has_abdicated(),
        trusted: state.is_trusted(),
        holes: state.log().held_through() < state.log().head(),
        fetchable: state.lacks_bodies(),
        needs_state: state.needs_snapshot(),
        writes_pending: saturating_u32(group.writes_pending()),
        pipeline: saturating_u32(state.acks().count()),
        sessions: saturating_u32(state.sessions().len()),
        ..MemberView::down(replica, state.config().group)
    }
}

#[inline]
fn set_if_changed<T: Copy + PartialEq>(target: &mut T, value: &T) -> bool {
    let differs = target != value;
    if differs {
        *target = *value;
    }
    differs
}

fn saturating_u32(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

impl Logs for Cluster {
    fn checksum_at(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        let host = &self.node(replica).host;
        let held = host.with_group(group, |group| {
            let state = &group.group().borrow().replica;
            state
                .log()
                .held_checksum(op)
                .filter(|_| op > state.checkpoint())
        });
        held.flatten()
    }

    fn durable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.storage(replica, group).durable_checksum(op)
    }

    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.storage(replica, group).stored_checksum(op)
    }

    fn readable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        let storage = self.storage(replica, group);
        storage.through(Layer::Cached).durable_checksum(op)
    }

    fn was_snapshot_written(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool {
        self.storage(replica, group)
            .through(Layer::Cached)
            .was_snapshot_written(op)
    }

    fn synced_disks(&self) -> Option<&dyn SyncedDisks> {
        Some(self)
    }

    fn is_disk_idle(&self, replica: ReplicaId) -> bool {
        self.disk(replica).pending() == 0
    }
}

impl SyncedDisks for Cluster {
    fn superblock(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<Superblock>> {
        self.storage(replica, group)
            .through(Layer::Synced)
            .superblock()
    }

    fn synced_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        let storage = self.storage(replica, group).through(Layer::Synced);
        storage.durable_checksum(op)
    }

    fn has_snapshot(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool {
        self.storage(replica, group)
            .through(Layer::Synced)
            .was_snapshot_written(op)
    }

    fn snapshot_header(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Rc<Header>> {
        let storage = self.storage(replica, group).through(Layer::Cached);
        storage.written_snapshots().find(|last| last.op == op)
    }

    fn has_blocks(&self, replica: ReplicaId, group: GroupId) -> bool {
        let range = journal::group_range(group);
        !self
            .disk(replica)
            .addresses_in(Layer::Cached, range)
            .is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{simulator, step_ticks};

    #[test]
    fn cached_member_views_match_fresh_copies() {
        let link = "v=1&seed=3&partitions=2&clients=2&faults=heavy&load=0.2&crash=0.01&restart=0.02\
                    &crash-primary=yes&heartbeat=20&heartbeat-wait=80&abdicate=100";
        let mut simulator = simulator(link);
        let mut compared = 0;
        for _ in 0..3_000 {
            step_ticks(&mut simulator, 1);
            for member in &simulator.cluster.members {
                let Some(group) = simulator.group(member.replica, member.group) else {
                    assert!(!member.up);
                    continue;
                };
                let fresh = MemberView {
                    paused: member.paused,
                    inbox: member.inbox,
                    inbox_high: member.inbox_high,
                    between: member.between,
                    between_high: member.between_high,
                    ..running_member(member.replica, &group.borrow())
                };
                assert_eq!(*member, fresh);
                compared += 1;
            }
        }
        assert!(compared > 15_000, "{compared}");
    }
}
