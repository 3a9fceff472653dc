//! A fake cluster for testing the checkers with synthetic headers, events and replica states.

use std::rc::Rc;

use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    Checksum, ClientId, GROUP_PARTITION_0, GroupId, Incarnation, Op, Process, ReplicaId,
    RequestNumber, Tick, View,
};
use vsr::io::{Status, Superblock, Timer};
use vsr::message::{
    DoViewChange, DvcEntry, Frame, Header, Message, Operation, Prepare, Reply, Request, Vote,
};
use vsr::quorum::Quorums;
use vsr::{Replica, ReplicaConfig, ReplicaSet};

use super::invariant::Invariant;
use super::liveness::active_faults::FakeFaults;
use super::view::{Bounds, ClusterConfig, ClusterView, FullestLink, Logs, MemberView, Timers};
use super::violation::Violation;
use super::{Oracles, SyncedDisks};
use crate::trace::{Event, EventKind, PacketOutcome};

pub(super) const GROUP: GroupId = GROUP_PARTITION_0;

/// A cluster whose disks the checkers can read.
pub(super) fn formatted(replica_count: u8) -> FakeCluster {
    let mut world = FakeCluster::new(replica_count);
    let config = |replica| ReplicaConfig {
        replica: ReplicaId(replica),
        replica_count,
        group: GROUP,
    };
    world.logs.superblocks = (0..replica_count)
        .map(config)
        .map(Replica::format)
        .collect();
    world
}

/// Returns the next header: a registration if `session` is zero, otherwise a state machine op.
pub(super) fn next_header(before: Option<&Header>, session: u64, request: u64) -> Header {
    let root = Header::root(GROUP);
    let before = before.unwrap_or(&root);
    Header {
        op: before.op.next(),
        parent: before.checksum,
        timestamp_micros: before.timestamp_micros + 1,
        session: Op(session),
        request: RequestNumber(request),
        operation: if session == 0 {
            Operation::Register
        } else {
            Operation::Machine
        },
        body_checksum: checksum_bytes(&request.to_le_bytes()),
        ..root.clone()
    }
    .with_checksum()
}

/// Returns ops 1 to `length`: a session registration followed by that client's requests.
pub(super) fn chain(length: u64) -> Vec<Header> {
    let mut headers: Vec<Header> = Vec::new();
    for request in 0..length {
        let session = u64::from(request > 0);
        headers.push(next_header(headers.last(), session, request));
    }
    headers
}

/// Returns a conflicting entry at the same op.
pub(super) fn fork(header: &Header) -> Header {
    Header {
        view: header.view.next(),
        ..header.clone()
    }
    .with_checksum()
}

/// Builds a DoViewChange with one vote per op, from op 1. `forked` selects conflicting headers.
pub(super) fn do_view_change(log_view: u32, votes: &[Vote], forked: bool) -> Rc<DoViewChange> {
    let headers = chain(votes.len() as u64);
    let entries: Vec<DvcEntry> = headers
        .into_iter()
        .zip(votes)
        .map(|(header, &vote)| DvcEntry {
            op: header.op,
            header: Some(if forked {
                fork(&header).into()
            } else {
                header.into()
            }),
            vote,
        })
        .collect();
    Rc::new(DoViewChange {
        log_view: View(log_view),
        commit_max: Op(0),
        head: Op(entries.len() as u64),
        entries,
        uncertain: false,
        trusted: true,
        rebuilding: false,
        inventory: None,
        checkpoint: Op(0),
        lives: Default::default(),
    })
}

/// Entry checksums by replica and op. Memory and disk agree unless a test overrides one of them.
#[derive(Default)]
pub(super) struct FakeLogs {
    /// Whether the disks have no snapshot and no operation in flight.
    pub(super) is_disk_unused: bool,
    /// One per replica, or none if the test does not model fsync.
    pub(super) superblocks: Vec<Superblock>,
    /// A WAL slot whose header is that of another entry.
    pub(super) stale_header: Option<(ReplicaId, Op)>,
    entries: Vec<Vec<Option<Checksum>>>,
    /// Overrides for what a disk read returns.
    stored: Vec<(u8, Op, Option<Checksum>)>,
    /// Entries that are on disk but no longer in the in-memory log.
    forgotten: Vec<(u8, Op)>,
}

impl FakeLogs {
    fn set(&mut self, replica: u8, op: Op, checksum: Option<Checksum>) {
        let (replica, op) = (usize::from(replica), usize::try_from(op.0).unwrap());
        if self.entries.len() <= replica {
            self.entries.resize(replica + 1, Vec::new());
        }
        let log = &mut self.entries[replica];
        if log.len() <= op {
            log.resize(op + 1, None);
        }
        log[op] = checksum;
    }

    pub(super) fn put(&mut self, replica: u8, header: &Header) {
        self.set(replica, header.op, Some(header.checksum));
    }

    pub(super) fn override_disk_read(&mut self, replica: u8, op: Op, checksum: Option<Checksum>) {
        self.stored.push((replica, op, checksum));
    }

    pub(super) fn remove(&mut self, replica: u8, op: u64) {
        self.set(replica, Op(op), None);
    }

    pub(super) fn drop_from_memory(&mut self, replica: u8, op: u64) {
        self.forgotten.push((replica, Op(op)));
    }

    fn entry(&self, replica: ReplicaId, op: Op) -> Option<Checksum> {
        let log = self.entries.get(usize::from(replica.0))?;
        log.get(usize::try_from(op.0).ok()?).copied().flatten()
    }
}

impl SyncedDisks for FakeLogs {
    fn superblock(&self, replica: ReplicaId, _: GroupId) -> Option<Rc<Superblock>> {
        Some(Rc::new(self.superblocks[usize::from(replica.0)].clone()))
    }

    fn synced_checksum(&self, replica: ReplicaId, _: GroupId, op: Op) -> Option<Checksum> {
        self.entry(replica, op)
    }

    fn has_snapshot(&self, _: ReplicaId, _: GroupId, _: Op) -> bool {
        !self.is_disk_unused
    }

    fn snapshot_header(&self, _: ReplicaId, _: GroupId, _: Op) -> Option<Rc<Header>> {
        None
    }
}

impl Logs for FakeLogs {
    fn synced_disks(&self) -> Option<&dyn SyncedDisks> {
        (!self.superblocks.is_empty()).then_some(self)
    }

    fn was_snapshot_written(&self, _: ReplicaId, _: GroupId, _: Op) -> bool {
        !self.is_disk_unused
    }

    fn is_disk_idle(&self, _: ReplicaId) -> bool {
        self.is_disk_unused
    }

    fn checksum_at(&self, replica: ReplicaId, _: GroupId, op: Op) -> Option<Checksum> {
        let is_in_memory = !self.forgotten.contains(&(replica.0, op));
        self.entry(replica, op).filter(|_| is_in_memory)
    }

    fn durable_checksum(&self, replica: ReplicaId, _: GroupId, op: Op) -> Option<Checksum> {
        self.entry(replica, op)
    }

    fn readable_checksum(&self, replica: ReplicaId, _: GroupId, op: Op) -> Option<Checksum> {
        self.entry(replica, op)
            .filter(|_| self.stale_header != Some((replica, op)))
    }

    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        let of = |&&(of, at, _): &&(u8, Op, Option<Checksum>)| of == replica.0 && at == op;
        match self.stored.iter().find(of) {
            Some((_, _, stored)) => *stored,
            None => self.durable_checksum(replica, group, op),
        }
    }
}

pub(super) struct FakeCluster {
    pub(super) oracles: Oracles,
    pub(super) config: ClusterConfig,
    pub(super) members: Vec<MemberView>,
    pub(super) logs: FakeLogs,
    pub(super) active_faults: FakeFaults,
    pub(super) fullest_link: Option<FullestLink>,
    pub(super) last: Option<Header>,
    tick: Tick,
    events: u64,
}

impl FakeCluster {
    pub(super) fn new(replica_count: u8) -> Self {
        let config = ClusterConfig {
            replica_count,
            quorums: Quorums::of(replica_count),
            bounds: Bounds {
                link: 64,
                inbox: 128,
                channel: 32,
                pipeline: 8,
                sessions: 4,
            },
        };
        Self {
            oracles: Oracles::new(config, &Default::default()),
            config,
            members: (0..replica_count).map(healthy_member).collect(),
            logs: FakeLogs::default(),
            active_faults: FakeFaults::default(),
            fullest_link: None,
            last: None,
            tick: Tick(0),
            events: 0,
        }
    }

    pub(super) fn event(&mut self, kind: EventKind) {
        let event = Event {
            number: self.events,
            tick: self.tick,
            step: 0,
            kind,
        };
        self.events += 1;
        self.oracles.observe(&event);
    }

    pub(super) fn protocol_event(&mut self, replica: u8, note: ProtocolEvent) {
        self.event(EventKind::Noted {
            replica: ReplicaId(replica),
            group: GROUP,
            note,
        });
    }

    pub(super) fn send(&mut self, replica: u8, view: u32, message: Message) {
        self.send_packet(replica, view, message, false);
    }

    /// A message of view 0 that was sent `age` ticks ago leaves the network.
    pub(super) fn end_packet(
        &mut self,
        (from, to): (u8, u8),
        message: Message,
        age: u64,
        fate: PacketOutcome,
    ) {
        let link = (ReplicaId(from).into(), ReplicaId(to).into());
        self.end_packet_on(link, message, age, fate);
    }

    /// Delivers a client's first request, `age` ticks after it was sent.
    pub(super) fn deliver_request(&mut self, client: u8, to: u8, age: u64) {
        let request = Request {
            client: ClientId(client),
            session: Op(1),
            request: RequestNumber(1),
            operation: Operation::Machine,
            body_checksum: Checksum(0),
            body: Rc::from([]),
        };
        let link = (Process::Client(request.client), ReplicaId(to).into());
        let message = Message::Request(Rc::new(request));
        self.end_packet_on(link, message, age, PacketOutcome::Delivered);
    }

    fn end_packet_on(
        &mut self,
        (from, to): (Process, Process),
        message: Message,
        age: u64,
        fate: PacketOutcome,
    ) {
        let frame = Frame {
            group: GROUP,
            from,
            to,
            replica_count: self.config.replica_count,
            view: View(0),
            incarnation: Incarnation(1),
            message,
        };
        let sent = Tick(self.tick.0 - age);
        self.oracles
            .observe_packet(&frame, (sent, self.tick), fate, sent);
    }

    /// Passes `ticks` ticks, in which the links between all replicas lose every tenth packet.
    pub(super) fn wait_with_loss(&mut self, ticks: u64) {
        let count = self.config.replica_count;
        for _ in 0..ticks {
            let is_lost = self.tick.0.is_multiple_of(10);
            let fate = if is_lost {
                PacketOutcome::Lost
            } else {
                PacketOutcome::Delivered
            };
            for from in 0..count {
                self.end_packet((from, (from + 1) % count), Message::RequestRebuild, 0, fate);
            }
            self.tick();
        }
    }

    pub(super) fn now(&self) -> Tick {
        self.tick
    }

    /// R0 sends R1 a chunk of a snapshot.
    pub(super) fn serve_chunk(&mut self, snapshot: u64, index: u32) {
        let (snapshot, bytes) = (Checksum(snapshot), Rc::from([]));
        self.send(
            0,
            0,
            Message::StateChunk {
                snapshot,
                index,
                bytes,
            },
        );
    }

    /// Emits a `Sent` event. `copy` marks a duplicate made by the network.
    pub(super) fn send_packet(&mut self, replica: u8, view: u32, message: Message, copy: bool) {
        self.event(EventKind::Sent {
            frame: Rc::new(Frame {
                group: GROUP,
                from: Process::Replica(ReplicaId(replica)),
                to: Process::Replica(ReplicaId((replica + 1) % self.config.replica_count)),
                replica_count: self.config.replica_count,
                view: View(view),
                incarnation: Incarnation(1),
                message,
            }),
            packet: 1,
            due: self.tick,
            cause: 0,
            copy,
        });
    }

    pub(super) fn execute_with(&mut self, replica: u8, header: &Header, digest: u64, effect: bool) {
        self.protocol_event(
            replica,
            ProtocolEvent::Executed {
                prepare: Rc::new(Prepare {
                    header: header.clone().into(),
                    body: Rc::from([]),
                }),
                effect,
                digest: Checksum(digest),
            },
        );
        self.logs.put(replica, header);
        let member = &mut self.members[usize::from(replica)];
        member.commit_min = header.op;
        member.commit_max = member.commit_max.max(header.op);
        member.head = member.head.max(header.op);
        member.held = member.held.max(header.op);
        member.digest = Checksum(digest);
    }

    pub(super) fn execute(&mut self, replica: u8, header: &Header, digest: u64) {
        self.execute_with(replica, header, digest, true);
    }

    pub(super) fn execute_everywhere(&mut self, length: u64) {
        for header in &chain(length) {
            for replica in 0..self.config.replica_count {
                self.execute(replica, header, header.op.0);
            }
        }
    }

    pub(super) fn reply(&mut self, header: &Header, view: u32) {
        self.event(EventKind::Replied {
            client: ClientId(0),
            group: GROUP,
            reply: Rc::new(Reply {
                client: ClientId(0),
                session: header.session,
                request: header.request,
                op: header.op,
                checksum: header.checksum,
                result: Rc::from([]),
            }),
            view: View(view),
            latency_ticks: 1,
        });
    }

    /// Starts a view on its primary with the log `headers`. The suffix begins at `commit_max`.
    pub(super) fn start_view(&mut self, view: u32, headers: &[Header], commit_max: u64) {
        let primary = View(view).primary(self.config.replica_count);
        let suffix: Rc<[Rc<Header>]> = headers
            .iter()
            .filter(|header| header.op.0 >= commit_max)
            .map(|header| Rc::new(header.clone()))
            .collect();
        self.protocol_event(
            primary.0,
            ProtocolEvent::ViewStarted {
                view: View(view),
                head: headers.last().map_or(Op(0), |header| header.op),
                commit_max: Op(commit_max),
                suffix,
            },
        );
    }

    pub(super) fn crash(&mut self, replica: u8) {
        self.members[usize::from(replica)].up = false;
        self.event(EventKind::Crashed {
            replica: ReplicaId(replica),
            writes_lost: 0,
            writes_torn: 0,
        });
    }

    pub(super) fn boot(&mut self, replica: u8) {
        let member = &mut self.members[usize::from(replica)];
        member.up = true;
        member.incarnation.0 += 1;
        member.commit_min = Op(0);
        member.commit_max = Op(0);
        let (incarnation, view) = (member.incarnation, member.durable_view);
        let (log_view, head) = (member.durable_log_view, member.head);
        self.event(EventKind::Restarted {
            replica: ReplicaId(replica),
            incarnation,
        });
        self.protocol_event(
            replica,
            ProtocolEvent::Booted {
                incarnation,
                view,
                log_view,
                head,
                unproven: 0,
            },
        );
    }

    pub(super) fn restart(&mut self, replica: u8) {
        self.crash(replica);
        self.boot(replica);
    }

    pub(super) fn view(&self) -> ClusterView<'_> {
        ClusterView {
            moved: &[ReplicaSet::ALL],
            tick: self.tick,
            members: &self.members,
            fullest_link: self.fullest_link,
            logs: &self.logs,
            weather: &self.active_faults,
        }
    }

    pub(super) fn tick(&mut self) {
        self.oracles.end_of_tick(&ClusterView {
            moved: &[ReplicaSet::ALL],
            tick: self.tick,
            members: &self.members,
            fullest_link: self.fullest_link,
            logs: &self.logs,
            weather: &self.active_faults,
        });
        self.tick.0 += 1;
    }

    pub(super) fn check_after_convergence(&mut self) {
        self.oracles.check_after_convergence(&ClusterView {
            moved: &[ReplicaSet::ALL],
            tick: self.tick,
            members: &self.members,
            fullest_link: None,
            logs: &self.logs,
            weather: &self.active_faults,
        });
    }

    pub(super) fn violations(&self) -> &[Violation] {
        self.oracles.violations()
    }

    pub(super) fn violation_count(&self, invariant: Invariant) -> u64 {
        self.oracles.violation_log().violation_count(invariant)
    }

    pub(super) fn check_count(&self, invariant: Invariant) -> u64 {
        self.oracles.violation_log().check_count(invariant)
    }
}

fn healthy_member(replica: u8) -> MemberView {
    let is_primary = replica == 0;
    MemberView {
        trusted: true,
        replica: ReplicaId(replica),
        group: GROUP,
        up: true,
        paused: false,
        incarnation: Incarnation(1),
        status: Status::Normal,
        view: View(0),
        log_view: View(0),
        durable_view: View(0),
        durable_log_view: View(0),
        head: Op(0),
        held: Op(0),
        view_change_wait: 500,
        commit_min: Op(0),
        commit_max: Op(0),
        checkpoint: Op(0),
        restored: Op(0),
        digest: Checksum(0),
        timers: if is_primary {
            Timers::default().with(Timer::Heartbeat)
        } else {
            Timers::default().with(Timer::HeartbeatWait)
        },
        abdicated: false,
        holes: false,
        fetchable: false,
        needs_state: false,
        writes_pending: 0,
        pipeline: 0,
        sessions: 0,
        inbox: 0,
        inbox_high: 0,
        between: 0,
        between_high: 0,
    }
}
