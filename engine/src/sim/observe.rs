//! The simulator as oracles and conditions see it: plain facts, copied out. Must never change
//! anything.

use crate::ids::{Checksum, ClientId, GROUP_METADATA, GroupId, Op, ReplicaId, RequestNumber};
use crate::oracle::{Bounds, ClusterView, Logs, MemberView, Replicas, Roster, Timers};
use crate::scenario::{ClientFacts, Cluster, GroupName, Observed, ReplicaFacts, Run};
use crate::shard::{Group, GroupHandle};
use crate::sim::simulator::{INBOX_FRAMES_MAX, Simulator};
use crate::sim::world::SimBus;
use crate::vsr::io::Status;
use crate::vsr::quorum::Quorums;

/// What oracles know of a run's cluster from its start.
pub(super) fn oracle_roster(run: &Run) -> Roster {
    let count = run.cluster.replicas;
    Roster {
        replica_count: count,
        quorums: Quorums::of(count),
        bounds: Bounds {
            link: run.faults.network.link_capacity,
            inbox: u32::try_from(INBOX_FRAMES_MAX).unwrap_or(u32::MAX),
            channel: run.shards.channel_frames_max,
            pipeline: run.knobs.pipeline_max,
            sessions: run.knobs.sessions_max,
        },
    }
}

impl Simulator {
    /// Copies out what changed in this tick.
    pub(super) fn refresh_members(&mut self) {
        let replicas = (0..self.run.cluster.replicas).map(ReplicaId);
        let mut members = std::mem::take(&mut self.members);
        if members.is_empty() {
            let groups = self.groups.iter();
            members = groups
                .flat_map(|&group| replicas.clone().map(move |r| MemberView::down(r, group)))
                .collect();
            self.moved = Replicas::ALL;
        }
        let moved = self.moved.intersection(replicas.collect());
        let mut changed = std::mem::take(&mut self.changed);
        changed.clear();
        let groups = members.chunks_mut(usize::from(self.run.cluster.replicas));
        changed.extend(groups.map(|members| {
            let moved = moved.iter();
            moved
                .filter(|it| self.refresh(&mut members[usize::from(it.0)]))
                .collect::<Replicas>()
        }));
        (self.members, self.changed) = (members, changed);
    }

    /// Copies a replica out of a group; whether it is another than before. A replica's frames are not a
    /// group's: its inboxes and channels count with the metadata group.
    fn refresh(&self, member: &mut MemberView) -> bool {
        let place = &self.places[usize::from(member.replica.0)];
        let id = member.group;
        // Views are large, so this updates in place and copies one only if it differs.
        let update = |group: &GroupHandle<SimBus>| {
            let mut group = group.group().borrow_mut();
            if !group.take_changed() && member.up {
                return assign(&mut member.up, &place.up)
                    | assign(&mut member.paused, &place.paused);
            }
            let mut now = running_member(member.replica, &group);
            (now.up, now.paused) = (place.up, place.paused);
            if now.up {
                (now.inbox, now.inbox_high) = (member.inbox, member.inbox_high);
                (now.between, now.between_high) = (member.between, member.between_high);
            }
            assign(member, &now)
        };
        let Some(mut has_changed) = place.host.look_at(id, update) else {
            let known = place.known.get(&id).copied().unwrap_or_default();
            let now = MemberView {
                incarnation: known.incarnation,
                durable_view: known.view,
                durable_log_view: known.log_view,
                checkpoint: known.checkpoint,
                ..MemberView::down(member.replica, id)
            };
            return assign(member, &now);
        };
        if member.up && id == GROUP_METADATA {
            let fill = place.mesh.take_fill();
            let channel_max = self.run.shards.channel_frames_max as usize;
            has_changed |= assign(&mut member.inbox, &count(fill.inbox))
                | assign(&mut member.between, &count(fill.between))
                | assign(
                    &mut member.inbox_high,
                    &over(fill.inbox_high, INBOX_FRAMES_MAX),
                )
                | assign(
                    &mut member.between_high,
                    &over(fill.between_high, channel_max),
                );
        }
        has_changed
    }

    /// The most packets that a link may carry. Lowering the capacity drops none that are already in flight.
    pub(super) fn link_limit(&self) -> u32 {
        let in_flight = self.network.links(self.tick.0).map(|link| link.travelling);
        in_flight.fold(self.run.faults.network.link_capacity, u32::max)
    }

    /// Tells the checkers about an action that allows more packets on a link.
    pub(super) fn raise_link_limit(&self) {
        let oracles = &mut self.world.record.borrow_mut().oracles;
        oracles.set_link_limit(oracles.link_limit().max(self.link_limit()));
    }

    pub(super) fn cluster_view(&self) -> ClusterView<'_> {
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

/// What a running replica is in a group, copied out of it: oracles, conditions and the page read this.
pub(crate) fn running_member(replica: ReplicaId, group: &Group) -> MemberView {
    let core = &group.replica;
    MemberView {
        up: true,
        incarnation: core.incarnation(),
        status: core.status(),
        view: core.view(),
        log_view: core.log_view(),
        durable_view: core.durable().view,
        durable_log_view: core.durable().log_view,
        head: core.log().head(),
        held: core.log().held_through(),
        view_change_wait: core.view_change_wait(),
        commit_min: core.commit_min(),
        commit_max: core.commit_max(),
        checkpoint: core.checkpoint(),
        restored: core.restored(),
        digest: core.digest(&group.machine),
        timers: core
            .timers()
            .iter(core.timers().now())
            .map(|(timer, _, _)| timer)
            .collect::<Timers>(),
        abdicated: core.has_abdicated(),
        trusted: core.is_trusted(),
        holes: core.log().held_through() < core.log().head(),
        fetchable: core.lacks_bodies(),
        needs_state: core.needs_state(),
        writes_pending: count(group.writes_pending()),
        pipeline: count(core.acks().count()),
        sessions: count(core.sessions().len()),
        ..MemberView::down(replica, core.roster().group)
    }
}

/// How many there were, if that is more than fits.
fn over(high: usize, max: usize) -> u32 {
    if high > max { count(high) } else { 0 }
}

/// Returns whether the value changed.
#[inline]
fn assign<T: Copy + PartialEq>(target: &mut T, value: &T) -> bool {
    let differs = target != value;
    if differs {
        *target = *value;
    }
    differs
}

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

impl Logs for Simulator {
    fn checksum_at(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        let host = &self.places[usize::from(replica.0)].host;
        let held = host.look_at(group, |group| {
            let core = &group.group().borrow().replica;
            core.log().held(op).filter(|_| op > core.checkpoint())
        });
        held.flatten()
    }

    fn durable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.durable_identity(replica, group, op)
    }

    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.stored_identity(replica, group, op)
    }
}

impl Observed for Simulator {
    fn cluster(&self) -> Cluster {
        self.run.cluster
    }

    fn groups(&self) -> &[GroupId] {
        self.group_ids()
    }

    fn group(&self, name: GroupName) -> Option<GroupId> {
        self.group_named(name)
    }

    fn replica(&self, group: GroupId, replica: ReplicaId) -> ReplicaFacts {
        let place = &self.places[usize::from(replica.0)];
        let known = place.known.get(&group).copied().unwrap_or_default();
        let running = Simulator::group(self, replica, group);
        let running = running.as_ref().map(|group| group.borrow());
        let core = running.as_ref().map(|group| &group.replica);
        let seen = running.as_ref().map_or_else(
            || MemberView::down(replica, group),
            |group| running_member(replica, group),
        );
        let acks = core.into_iter().flat_map(|core| core.acks());
        let acks_of_others =
            acks.map(|(_, holders)| holders.len() - u8::from(holders.contains(replica)));
        ReplicaFacts {
            up: place.up && core.is_some(),
            status: seen.status,
            view: seen.view,
            log_view: seen.log_view,
            head: seen.head,
            head_checksum: core
                .and_then(|core| core.log().identity(seen.head))
                .unwrap_or_default(),
            commit_min: seen.commit_min,
            commit_max: seen.commit_max,
            primary: core.is_some_and(|core| core.is_primary() && seen.status == Status::Normal),
            voted: known.voted,
            acks: acks_of_others.max().unwrap_or(0),
        }
    }

    fn client(&self, group: GroupId, client: ClientId) -> ClientFacts {
        let client = self.clients.get(usize::from(client.0));
        let Some(lane) = client.and_then(|client| client.lane(group)) else {
            return ClientFacts::default();
        };
        let unanswered = u64::from(!lane.is_ready() && lane.session().0 > 0);
        ClientFacts {
            replied: RequestNumber(lane.request().0.saturating_sub(unanswered)),
            has_session: lane.session().0 > 0,
            sessions: self
                .world
                .record
                .borrow()
                .sessions_opened(group, lane.client()),
        }
    }

    fn remembers(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> bool {
        let group = Simulator::group(self, replica, group);
        group.is_some_and(|group| {
            let group = group.borrow();
            let mut sessions = group.replica.sessions().iter();
            sessions.any(|(known, _, _)| known == client)
        })
    }

    fn is_on_disk(&self, group: GroupId, replica: ReplicaId, op: Op) -> bool {
        self.durable_identity(replica, group, op).is_some()
    }

    fn executed(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> RequestNumber {
        let Some(group) = Simulator::group(self, replica, group) else {
            return RequestNumber(0);
        };
        let group = group.borrow();
        group
            .replica
            .sessions()
            .iter()
            .find(|&(known, _, _)| known == client)
            .map_or(RequestNumber(0), |(_, _, watermark)| watermark)
    }

    fn replies(&self, group: GroupId) -> u64 {
        self.world.record.borrow().tally(group).replies
    }

    fn views_started(&self, group: GroupId) -> u64 {
        self.world.record.borrow().tally(group).views_started
    }

    fn violated(&self, property: Option<u8>) -> bool {
        let record = self.world.record.borrow();
        record
            .oracles
            .violations()
            .iter()
            .any(|violation| property.is_none_or(|number| violation.property as u8 == number))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{go, simulator};

    #[test]
    fn what_is_not_copied_anew_has_not_changed() {
        let link = "v=1&seed=3&partitions=2&clients=2&faults=heavy&load=0.2&crash=0.01&restart=0.02\
                    &crash-primary=yes&heartbeat=20&heartbeat-wait=80&abdicate=100";
        let mut simulator = simulator(link);
        let mut compared = 0;
        for _ in 0..3_000 {
            go(&mut simulator, 1);
            for member in &simulator.members {
                let Some(group) = simulator.group(member.replica, member.group) else {
                    assert!(!member.up);
                    continue;
                };
                let anew = MemberView {
                    paused: member.paused,
                    inbox: member.inbox,
                    inbox_high: member.inbox_high,
                    between: member.between,
                    between_high: member.between_high,
                    ..running_member(member.replica, &group.borrow())
                };
                assert_eq!(*member, anew);
                compared += 1;
            }
        }
        assert!(compared > 15_000, "{compared}");
    }
}
