//! What the diagnosis reads of a group: each member's state, which messages get through, and which
//! clients are waiting. Machines outside the group's current configuration are left out.

use crate::frame::membership::inspect_running;
use crate::ids::{GROUP_METADATA, GroupId, Op, Process, ReplicaId, Tick, View};
use crate::journal::{self, Zone};
use crate::process_set::ProcessSet;
use crate::scenario::fault::Ability;
use crate::sim::Simulator;
use crate::sim::client::connection::Connection;
use crate::sim::network::packet::Payload;
use crate::sim::record::progress::Progress;
use crate::vsr::ReplicaSet;
use crate::vsr::io::{Status, Timer};
use crate::vsr::kind::MessageKind;
use crate::vsr::mutation::Mutation;
use crate::vsr::quorum::Quorums;

/// With one of these, a replica goes through a view change without an fsync.
const SKIP_PERSISTING: [Mutation; 3] = [
    Mutation::SendDoViewChangeBeforeSync,
    Mutation::SkipLogViewPersist,
    Mutation::AckBeforeSync,
];

/// One replica's state in the group.
#[derive(Clone, Copy, Default)]
pub(super) struct Member {
    pub(super) id: ReplicaId,
    /// Neither down nor paused.
    pub(super) is_running: bool,
    /// `None` unless the replica is running, has booted the group and is not behind.
    pub(super) status: Option<Status>,
    /// It is running in an earlier configuration.
    pub(super) is_behind: bool,
    pub(super) view: View,
    /// It has chosen its view's log as that view's primary.
    pub(super) leads: bool,
    pub(super) has_abdicated: bool,
    pub(super) has_voted: bool,
    /// The ticks until it stops waiting for a heartbeat.
    pub(super) timeout_ticks: u64,
    pub(super) is_trusted: bool,
    pub(super) head: Op,
    /// The oldest op that waits for a quorum at this primary, and the replicas that have acked it.
    pub(super) uncommitted: Option<(Op, ReplicaSet)>,
    pub(super) do_view_changes: ReplicaSet,
    pub(super) is_wal_full: bool,
    /// Its disk prevents it from acking another op.
    pub(super) is_disk_blocked: bool,
    /// The first op that neither it nor its primary knows to be committed.
    pub(super) next_op: Op,
    /// The first op that it does not itself know to be committed.
    pub(super) own_next_op: Op,
    /// It can no longer ack any op from `next_op` on.
    pub(super) has_acked_all_it_can: bool,
    /// It can persist a new view, as it must before it sends its log, leads, or acks in that view.
    pub(super) can_change_view: bool,
    /// One bit for the checksum of each uncommitted op that it may hold. Ops can share a bit.
    pub(super) held_ops: u64,
    /// Its superblock has its current view.
    pub(super) is_durable: bool,
    /// Its log lacks an op that it has not executed, so it must repair before it acks.
    pub(super) has_gap: bool,
    /// It has a log to rebuild from, so it no longer needs a primary.
    pub(super) has_rebuild_log: bool,
}

pub(super) struct Members<'a> {
    pub(super) simulator: &'a Simulator,
    pub(super) group: GroupId,
    pub(super) all: Vec<Member>,
    /// The quorums that the members use.
    pub(super) quorums: Quorums,
    /// The replication quorum with every rule enabled.
    pub(super) configured: u8,
    pub(super) progress: Progress,
}

impl<'a> Members<'a> {
    pub(super) fn new(simulator: &'a Simulator, group: GroupId) -> Self {
        let voters = simulator.voters(group);
        let ids = voters.members.iter();
        Self {
            simulator,
            group,
            all: ids
                .map(|id| member(simulator, id, group, voters.view))
                .collect(),
            quorums: simulator.effective_quorums(group),
            configured: voters.quorums.replication,
            progress: simulator.world().record.borrow().progress(group),
        }
    }

    #[inline(never)]
    pub(super) fn select(&self, is_selected: &dyn Fn(&Member) -> bool) -> ReplicaSet {
        let selected = self.all.iter().filter(|it| is_selected(it));
        selected.map(|it| it.id).collect()
    }

    /// What to call one of them, so that a statement about all of them leaves out the spares.
    pub(super) fn noun(&self) -> &'static str {
        match self.all.len() < self.simulator.nodes().len() {
            true => "member",
            false => "replica",
        }
    }

    pub(super) fn primary_of(&self, view: View) -> &Member {
        let count = self.simulator.current_settings().cluster.replicas;
        let primary = self.all.iter().find(|it| it.id == view.primary(count));
        // A view of another configuration can have a primary that is not a member.
        primary.unwrap_or(&self.all[0])
    }

    /// The machines that act as primary in an earlier configuration.
    pub(super) fn former_primaries(&self) -> ReplicaSet {
        let (simulator, mut found) = (self.simulator, ReplicaSet::NONE);
        let machines = ReplicaSet::first(simulator.current_settings().cluster.replicas);
        let current = simulator.voters(self.group).view;
        inspect_running(simulator, self.group, machines, &mut |id, replica| {
            if replica.view() < current && replica.is_normal_primary() {
                found.insert(id);
            }
        });
        found
    }

    /// Whether the replica is rebuilding after a wipe, or will have to once it runs.
    pub(super) fn is_wiped(&self, member: &Member) -> bool {
        if let Some(status) = member.status {
            return status == Status::Rebuilding;
        }
        // A replica that has yet to create a group has no superblock for it.
        let superblock = |group| self.simulator.superblock_of(member.id, group);
        let superblock = superblock(self.group).or_else(|| superblock(GROUP_METADATA));
        superblock.is_none_or(|it| it.rebuilding)
    }

    /// Whether the group was created at run time, and no replica has opened it or may do so yet.
    pub(super) fn awaits_stable_creation(&self) -> bool {
        self.all.iter().all(|it| {
            let host = self.simulator.nodes()[usize::from(it.id.0)].host();
            !host.is_creation_stable(self.group)
                && self.simulator.superblock_of(it.id, self.group).is_none()
        })
    }

    pub(super) fn can(&self, replica: ReplicaId, ability: Ability) -> bool {
        self.simulator.faults_of(replica).allows(ability)
    }

    /// Whether this type of message gets from one replica to another.
    pub(super) fn reaches(&self, from: ReplicaId, to: ReplicaId, kind: MessageKind) -> bool {
        from == to || self.is_open(Process::Replica(from), Process::Replica(to), kind)
    }

    /// Whether a clog, however brief, keeps the primary's heartbeats from a backup until it times out.
    pub(super) fn times_out_in_clog(&self, backup: &Member, primary: ReplicaId) -> bool {
        let link = (Process::Replica(primary), Process::Replica(backup.id));
        let due = self.simulator.tick().0 + backup.timeout_ticks;
        backup.id != primary && self.simulator.network().is_clogged(due, link)
    }

    pub(super) fn is_open(&self, from: Process, to: Process, kind: MessageKind) -> bool {
        let (network, now) = (self.simulator.network(), self.simulator.tick().0);
        !network.blocks(now, (from, to), kind, self.group)
    }

    /// Whether the network is carrying such a message that it will deliver.
    pub(super) fn is_in_flight(&self, from: Process, to: Process, kind: MessageKind) -> bool {
        let mut packets = self.simulator.network().packets_on(from, to);
        self.is_open(from, to, kind)
            && packets.any(|it| it.payload.kind() == kind && it.payload.group() == self.group)
    }

    /// The waiting clients that are cut off from a primary, if some other client is not.
    pub(super) fn stranded_clients(&self, primary: ReplicaId) -> ProcessSet {
        let clients = || connections(self.simulator, self.group);
        let is_any_served = clients().any(|it| self.is_connected(it, primary));
        let waiting = clients().filter(|it| is_any_served && it.first_sent_at().is_some());
        let stranded = waiting.filter(|it| !self.is_connected(it, primary));
        stranded.map(|it| Process::Client(it.client())).collect()
    }

    /// Whether the client's requests reach the replica, and its replies come back.
    pub(super) fn is_connected(&self, client: &Connection, replica: ReplicaId) -> bool {
        let (client, replica) = (Process::Client(client.client()), Process::Replica(replica));
        self.is_open(client, replica, MessageKind::Request)
            && self.is_open(replica, client, MessageKind::Reply)
    }
}

/// `base` is view 0 of the group's configuration.
fn member(simulator: &Simulator, id: ReplicaId, group: GroupId, base: View) -> Member {
    let (faults, run) = (simulator.faults_of(id), simulator.current_settings());
    let (is_running, can_fsync) = (faults.allows(Ability::Run), faults.allows(Ability::Fsync));
    let can_change_view = can_fsync || SKIP_PERSISTING.iter().any(|&it| run.mutations.contains(it));
    let unknown = Member {
        id,
        is_running,
        view: base,
        can_change_view,
        held_ops: u64::MAX,
        ..Member::default()
    };
    let Some(state) = simulator.group(id, group).filter(|_| is_running) else {
        return unknown;
    };
    let (core, disk) = (&state.borrow().replica, simulator.world().disk(id));
    let (status, head) = (core.status(), core.log().head());
    if core.view() < base && status != Status::Rebuilding {
        let first = core.log().header(head).and_then(|it| it.hands_over_to());
        return Member {
            is_behind: true,
            view: first.filter(|it| it.base() == base).unwrap_or(base),
            ..unknown
        };
    }
    let is_in_view = matches!(status, Status::Normal | Status::ViewChange);
    // A backup learns of a commit late, so the next op to ack follows its primary's commit.
    let primary = simulator.group(core.view().primary(run.cluster.replicas), group);
    let committed = primary
        .as_ref()
        .map_or(Op(0), |it| it.borrow().replica.commit_max());
    let next = committed.max(core.commit_max()).next();
    let needs_checkpoint = next > core.ack_limit();
    let mutations = run.mutations;
    let acks_early = mutations.contains(Mutation::AckBeforeSync);
    // Even a `replicated` group acks a handover from disk.
    let is_handover_next = primary.is_some_and(|it| {
        let primary = &it.borrow().replica;
        primary.is_sealed() && primary.log().head() == next
    }) && !mutations.contains(Mutation::AckHandoverFromMemory);
    let skips_fsync = mutations.contains(Mutation::AckFromPageCache)
        || core.acks_from_memory() && !is_handover_next;
    let needs_fsync = !acks_early && !skips_fsync;
    let can_checkpoint = can_fsync && faults.allows(Ability::Allocate);
    let is_disk_blocked =
        !can_fsync && needs_fsync || !can_checkpoint && needs_checkpoint && !acks_early;
    // An op that reached the disk before the fault can be acked again, and a checkpoint that got its space completes.
    let has_stored_op = (next.0..=head.0).any(|op| core.log().is_synced(Op(op)));
    let is_final = match can_fsync {
        true => disk.has_refused(&journal::zone(group, Zone::Snapshots)),
        false => needs_checkpoint || !has_stored_op,
    };
    Member {
        id,
        is_running,
        status: Some(status),
        is_behind: false,
        view: core.view().max(base),
        leads: is_in_view && core.is_primary() && core.log_view() == core.view(),
        has_abdicated: core.has_abdicated(),
        has_voted: core.leave_votes(simulator.world().ticks()).contains(id),
        timeout_ticks: (core.timers().iter(simulator.world().ticks()))
            .find(|it| it.0 == Timer::HeartbeatWait)
            .map_or(0, |it| it.1),
        is_trusted: core.is_trusted(),
        head,
        uncommitted: core.acks().next(),
        do_view_changes: core.do_view_change_senders(),
        is_wal_full: head >= core.journal_limit(),
        is_disk_blocked,
        next_op: next,
        own_next_op: core.commit_max().next(),
        has_acked_all_it_can: is_disk_blocked && is_final,
        can_change_view,
        is_durable: core.is_durable(),
        // The WAL of a `replicated` group can supply ops that the log has dropped.
        held_ops: (next.0..=head.0)
            .filter_map(|op| core.log().prepare(Op(op)))
            .fold(u64::MAX * u64::from(core.acks_from_memory()), |bits, it| {
                bits | 1 << (it.header.checksum.0 % 64)
            }),
        has_gap: (core.commit_min().0 + 1..=head.0).any(|op| core.log().prepare(Op(op)).is_none()),
        has_rebuild_log: core.has_rebuild_log(),
    }
}

pub(in crate::frame) fn connections(
    simulator: &Simulator,
    group: GroupId,
) -> impl Iterator<Item = &Connection> {
    let clients = simulator.clients().iter();
    clients.filter_map(move |client| client.connection(group))
}

/// The connection with the oldest request in flight, and the tick since which it has waited while
/// nothing committed.
pub(in crate::frame) fn longest_wait(
    simulator: &Simulator,
    group: GroupId,
) -> Option<(&Connection, Tick)> {
    let waiting = connections(simulator, group).filter_map(|it| Some((it, it.first_sent_at()?)));
    let (connection, sent) = waiting.min_by_key(|&(_, sent)| sent)?;
    let committed = simulator
        .world()
        .record
        .borrow()
        .progress(group)
        .committed_at;
    Some((connection, sent.max(committed)))
}
