//! A manually stepped cluster for protocol tests. Messages and disk writes stay pending until the
//! test releases them. Every send asserts that the state which the message relies on is already
//! durable.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use crate::digest::{checksum_bytes, mix};
use crate::ids::{
    Checksum, ClientId, GROUP_PARTITION_0, Incarnation, Op, Process, ReplicaId, RequestNumber, View,
};
use crate::prng::{self, Rng};
use crate::protocol::entry::{Header, Operation, Prepare};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::{Effect, Input, Malformed, StateMachine};
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::message::{Frame, Message, Reply, Request};
use crate::protocol::mutation::{Mutations, Rules};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::superblock::{Durability, Superblock};
use crate::protocol::sync::snapshot::Snapshot;
use crate::protocol::{Context, Recovered, Replica, ReplicaConfig};

pub(crate) mod choices;
mod disk;
mod inspect;
mod links;

use disk::Write;

/// A state machine that replies with the request body and records the order of the applied ops.
#[derive(Debug, Default)]
pub(crate) struct EchoMachine {
    digest: u64,
    pub(crate) applied: Vec<Op>,
}

impl StateMachine for EchoMachine {
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]> {
        self.applied.push(prepare.header.op);
        self.digest = mix(self.digest, prepare.header.checksum.0);
        Rc::clone(&prepare.body)
    }

    fn digest(&self) -> Checksum {
        Checksum(self.digest)
    }

    fn snapshot(&self) -> Rc<[u8]> {
        let ops = self.applied.iter().map(|op| op.0);
        let words = std::iter::once(self.digest).chain(ops);
        words.flat_map(u64::to_le_bytes).collect()
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed> {
        let (words, []) = bytes.as_chunks::<8>() else {
            return Err(Malformed);
        };
        let words: Vec<u64> = words.iter().copied().map(u64::from_le_bytes).collect();
        let (digest, ops) = words.split_first().ok_or(Malformed)?;
        self.digest = *digest;
        self.applied = ops.iter().copied().map(Op).collect();
        Ok(())
    }
}

/// One replica with its disk.
struct Node {
    /// Ticks elapsed on this node, including its downtime.
    ticks: u64,
    replica: Option<Replica>,
    machine: EchoMachine,
    superblock: Superblock,
    /// The WAL's prepares, by slot index.
    slots: BTreeMap<u64, Rc<Prepare>>,
    /// Ops whose slot cannot be read.
    damaged: BTreeSet<Op>,
    snapshots: BTreeMap<u32, Rc<Snapshot>>,
    writes: VecDeque<Write>,
    /// The number of boots so far. Unlike the superblock's incarnation, it survives a disk wipe.
    boot_count: u32,
    is_wiped: bool,
}

/// The replicas of one group, with the network between them.
pub(crate) struct Cluster {
    nodes: Vec<Node>,
    knobs: Knobs,
    /// The disabled rules and the deployment with which replicas start.
    at_start: Rules,
    links: BTreeMap<(u8, u8), VecDeque<Frame>>,
    cut: BTreeSet<(u8, u8)>,
    blocked: BTreeSet<(u8, u8, MessageKind)>,
    held: BTreeSet<(u8, u8)>,
    slow_disks: BTreeSet<u8>,
    /// Every message sent to a client, in order, as (replica, client, message).
    pub(crate) client_messages: Vec<(u8, ClientId, Message)>,
    /// Every protocol event emitted, in order, with the replica that emitted it.
    pub(crate) events: Vec<(u8, ProtocolEvent)>,
    /// Every message sent between replicas, as (from, to, view, message).
    pub(crate) sent: Vec<(u8, u8, View, Message)>,
    /// Each client's session and latest request number.
    client_sessions: BTreeMap<ClientId, (Op, u64)>,
    ticks: u64,
}

pub(crate) fn replica_config(replica: u8, replica_count: u8) -> ReplicaConfig {
    ReplicaConfig {
        replica: ReplicaId(replica),
        replica_count,
        group: GROUP_PARTITION_0,
    }
}

pub(crate) fn request(client: u8, session: Op, number: u64, body: &str) -> Rc<Request> {
    let is_register = session == Op(0);
    Rc::new(Request {
        client: ClientId(client),
        session,
        request: RequestNumber(number),
        operation: if is_register {
            Operation::Register
        } else {
            Operation::Machine
        },
        body_checksum: checksum_bytes(body.as_bytes()),
        body: Rc::from(body.as_bytes()),
    })
}

/// Builds the prepare that follows `parent` in the hash chain.
pub(crate) fn entry_after(parent: &Header, view: u32, body: &str) -> Rc<Prepare> {
    let header = Header {
        op: parent.op.next(),
        parent: parent.checksum,
        view: View(view),
        timestamp_micros: parent.timestamp_micros + 1,
        operation: Operation::Machine,
        session: Op(1),
        request: RequestNumber(parent.op.0 + 1),
        body_checksum: checksum_bytes(body.as_bytes()),
        ..Header::root(GROUP_PARTITION_0)
    };
    Rc::new(Prepare {
        header: Rc::new(header.with_checksum()),
        body: Rc::from(body.as_bytes()),
    })
}

/// Builds a hash chain of `length` prepares that follows `parent`.
pub(crate) fn chain_after(parent: &Header, view: u32, length: u64) -> Vec<Rc<Prepare>> {
    let mut chain: Vec<Rc<Prepare>> = Vec::new();
    for _ in 0..length {
        let previous = chain.last().map_or(parent, |prepare| &prepare.header);
        chain.push(entry_after(previous, view, "chain"));
    }
    chain
}

/// A WAL of six slots and a pipeline of two, which gives a checkpoint every second op.
pub(crate) const SMALL_WAL: Knobs = Knobs {
    journal_slots: 6,
    pipeline_max: 2,
    repair_chunk_max: 2,
    state_chunk_bytes: 16,
    jitter: true,
    ..Knobs::DEFAULT
};

/// Returns three connected replicas, of which R2 is over one WAL behind and needs a state transfer.
pub(crate) fn cluster_with_lagging_backup(knobs: Knobs) -> Cluster {
    let writes = 3 * u64::from(knobs.journal_slots);
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm_up(0);
    cluster.isolate(2);
    for _ in 0..writes {
        cluster.write(0, 0);
        cluster.run_until_idle();
    }
    cluster.heal();
    cluster
}

impl Cluster {
    pub(crate) fn new(replica_count: u8) -> Self {
        Self::with_knobs(replica_count, Knobs::default())
    }

    pub(crate) fn with_knobs(replica_count: u8, knobs: Knobs) -> Self {
        Self::with_durability(replica_count, knobs, Durability::Persisted)
    }

    /// Creates a cluster with `replicated` durability, which acks ops before they are fsynced.
    pub(crate) fn replicated(replica_count: u8) -> Self {
        Self::with_durability(replica_count, Knobs::default(), Durability::Replicated)
    }

    pub(crate) fn with_durability(replica_count: u8, knobs: Knobs, durability: Durability) -> Self {
        Self::with_rules(replica_count, knobs.into(), durability)
    }

    pub(crate) fn with_rules(replica_count: u8, rules: Rules, durability: Durability) -> Self {
        let view = rules.deployment.first_view(replica_count);
        let nodes = (0..replica_count).map(|r| Node {
            ticks: 0,
            replica: None,
            machine: EchoMachine::default(),
            superblock: Superblock {
                durability,
                view,
                log_view: view,
                ..Replica::format(replica_config(r, replica_count))
            },
            slots: BTreeMap::new(),
            damaged: BTreeSet::new(),
            snapshots: BTreeMap::new(),
            writes: VecDeque::new(),
            boot_count: 1,
            is_wiped: false,
        });
        let mut cluster = Self {
            nodes: nodes.collect(),
            knobs: rules.knobs.clone(),
            at_start: rules,
            links: BTreeMap::new(),
            cut: BTreeSet::new(),
            blocked: BTreeSet::new(),
            held: BTreeSet::new(),
            slow_disks: BTreeSet::new(),
            client_messages: Vec::new(),
            events: Vec::new(),
            sent: Vec::new(),
            client_sessions: BTreeMap::new(),
            ticks: 0,
        };
        for r in 0..replica_count {
            cluster.start_replica(r, false);
        }
        cluster
    }

    pub(crate) fn knobs(&self) -> &Knobs {
        &self.knobs
    }

    pub(crate) fn set_knobs(&mut self, knobs: Knobs) {
        for replica in self.nodes.iter_mut().filter_map(|it| it.replica.as_mut()) {
            replica.set_knobs(knobs.clone());
        }
        self.knobs = knobs;
    }

    /// Disables rules on the running replicas.
    pub(crate) fn set_mutations(&mut self, mutations: Mutations) {
        for replica in self.nodes.iter_mut().filter_map(|it| it.replica.as_mut()) {
            replica.set_mutations(mutations);
        }
    }

    pub(crate) fn replica_count(&self) -> u8 {
        u8::try_from(self.nodes.len()).unwrap()
    }

    fn node(&mut self, r: u8) -> &mut Node {
        &mut self.nodes[usize::from(r)]
    }

    /// Returns replica `r`. Panics if it is down.
    pub(crate) fn replica(&self, r: u8) -> &Replica {
        self.nodes[usize::from(r)]
            .replica
            .as_ref()
            .expect("the replica is up")
    }

    pub(crate) fn leave_votes(&self, r: u8) -> ReplicaSet {
        let now = self.nodes[usize::from(r)].ticks;
        self.replica(r).leave_votes(now)
    }

    pub(crate) fn applied(&self, r: u8) -> &[Op] {
        &self.nodes[usize::from(r)].machine.applied
    }

    pub(crate) fn disk_superblock(&self, r: u8) -> &Superblock {
        &self.nodes[usize::from(r)].superblock
    }

    pub(crate) fn is_up(&self, r: u8) -> bool {
        self.nodes[usize::from(r)].replica.is_some()
    }

    // Inputs.

    fn start_replica(&mut self, r: u8, is_boot: bool) {
        let config = replica_config(r, self.replica_count());
        let rules = Rules {
            knobs: self.knobs.clone(),
            ..self.at_start
        };
        let now_micros = self.ticks * 10_000;
        let node = self.node(r);
        let now_ticks = node.ticks;
        let mut machine = EchoMachine::default();
        let mut effects = Vec::new();
        let incarnation = match node.is_wiped || node.superblock.rebuilding {
            true => u64::from(node.boot_count) << 32,
            false => u64::from(node.superblock.incarnation.0),
        };
        let jitter = Rng::keyed(7, prng::JITTER, [u64::from(r), incarnation]);
        let mut ctx = Context {
            now_ticks,
            now_micros,
            machine: &mut machine,
            effects: &mut effects,
        };
        let superblock = node.superblock.clone();
        let is_persisted = superblock.durability == Durability::Persisted;
        let replica = if is_boot && node.is_wiped && is_persisted {
            Replica::boot_blank(config, rules, jitter, &mut ctx)
        } else if is_boot && node.is_wiped {
            let incarnation = Incarnation(node.boot_count);
            let wiped = (incarnation, superblock.durability);
            Replica::boot_wiped(config, rules, wiped, jitter, &mut ctx)
        } else if is_boot {
            let mut prepares: Vec<_> = node.slots.values().cloned().collect();
            prepares.sort_by_key(|prepare| prepare.header.op);
            let snapshot = node.snapshots.get(&superblock.checkpoint.place);
            let recovered = Recovered {
                snapshot: snapshot.cloned(),
                superblock,
                prepares,
                damaged: node.damaged_slots(),
            };
            Replica::boot(config, rules, recovered, jitter, &mut ctx)
        } else {
            Replica::start(config, rules, superblock, jitter, &mut ctx)
        };
        node.replica = Some(replica);
        node.machine = machine;
        self.perform(r, effects);
    }

    /// Passes an input to replica `r`, unless it is down, and performs its effects.
    pub(crate) fn input(&mut self, r: u8, input: Input) {
        let now_micros = self.ticks * 10_000;
        let node = self.node(r);
        node.ticks += u64::from(matches!(input, Input::Tick));
        let Some(replica) = &mut node.replica else {
            return;
        };
        let mut effects = Vec::new();
        let mut ctx = Context {
            now_ticks: node.ticks,
            now_micros,
            machine: &mut node.machine,
            effects: &mut effects,
        };
        replica.handle(input, &mut ctx);
        self.perform(r, effects);
    }

    /// Performs or queues the effects of replica `r`. Panics on a failed internal assertion.
    fn perform(&mut self, r: u8, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::SendReplica { to, view, message } => self.send(r, to, view, message),
                Effect::SendClient { to, message, .. } => {
                    self.client_messages.push((r, to, message))
                }
                Effect::WritePrepare(prepare) => {
                    self.node(r).writes.push_back(Write::Prepare(prepare));
                }
                Effect::WriteSuperblock(superblock) => {
                    self.node(r).writes.push_back(Write::Superblock(superblock));
                }
                Effect::WriteSnapshot { place, snapshot } => {
                    let write = Write::Snapshot(place, snapshot);
                    self.node(r).writes.push_back(write);
                }
                Effect::ServePrepares {
                    to,
                    from,
                    through,
                    entries,
                    checkpoint,
                } => self.serve_prepares(r, to, (from, through, checkpoint), &entries),
                Effect::Note(note) => {
                    if let ProtocolEvent::RuleBroken { rule, op } = &note {
                        panic!("replica {r} failed an assertion at op {op}: {rule}");
                    }
                    self.events.push((r, note));
                }
            }
        }
    }

    fn send(&mut self, r: u8, to: ReplicaId, view: View, message: Message) {
        self.assert_view_durable_before_send(r, view, &message);
        let frame = self.frame(r, to, view, message.clone());
        let is_blocked = self.blocked.contains(&(r, to.0, message.kind()));
        self.sent.push((r, to.0, view, message));
        if !is_blocked && !self.cut.contains(&(r, to.0)) {
            self.links.entry((r, to.0)).or_default().push_back(frame);
        }
    }

    fn frame(&self, r: u8, to: ReplicaId, view: View, message: Message) -> Frame {
        Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(r)),
            to: Process::Replica(to),
            replica_count: self.replica_count(),
            view,
            incarnation: self.incarnation_of(r),
            message,
        }
    }

    fn incarnation_of(&self, r: u8) -> Incarnation {
        let node = &self.nodes[usize::from(r)];
        node.replica
            .as_ref()
            .map_or(node.superblock.incarnation, Replica::incarnation)
    }

    /// Asserts that the `view` and `log_view` behind a message are on disk (protocol section 2).
    fn assert_view_durable_before_send(&self, r: u8, view: View, message: &Message) {
        let disk = &self.nodes[usize::from(r)].superblock;
        let log_view = match message {
            Message::DoViewChange(dvc) => dvc.log_view,
            Message::StartView(_)
            | Message::RebuildOffer { .. }
            | Message::Prepare { .. }
            | Message::PrepareOk { .. }
            | Message::Commit { .. }
            | Message::CommitSynced { .. } => view,
            Message::StartViewChange => disk.log_view,
            Message::RequestStartView { .. }
            | Message::RequestPrepares { .. }
            | Message::RepairPrepare { .. }
            | Message::RepairDone { .. }
            | Message::RequestStateTransfer { .. }
            | Message::StateTransferTarget(_)
            | Message::RequestStateChunk { .. }
            | Message::StateChunk { .. }
            | Message::Request(_)
            | Message::Reply(_)
            | Message::RequestRebuild
            | Message::RebuildAnswer { .. }
            | Message::ClaimIncarnation { .. }
            | Message::ClaimAnswer { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Login(_)
            | Message::LoginReply { .. }
            | Message::Eviction { .. } => return,
        };
        assert!(
            disk.view == view && disk.log_view == log_view,
            "replica {r} sends {:?} for view {view}, log view {log_view}, but its disk holds view {}, log view {}",
            message.kind(),
            disk.view,
            disk.log_view,
        );
    }

    // Time.

    /// Advances every replica's clock without delivering messages or completing writes.
    pub(crate) fn tick(&mut self, ticks: u64) {
        for _ in 0..ticks {
            self.ticks += 1;
            for r in 0..self.replica_count() {
                self.input(r, Input::Tick);
            }
        }
    }

    /// Advances the clock of replica `r` only.
    pub(crate) fn tick_at(&mut self, r: u8, ticks: u64) {
        for _ in 0..ticks {
            self.input(r, Input::Tick);
        }
    }

    /// Advances time, delivering all messages and completing all unheld writes after each tick.
    pub(crate) fn run(&mut self, ticks: u64) {
        self.run_until_idle();
        for _ in 0..ticks {
            self.tick(1);
            self.run_until_idle();
        }
    }

    /// Runs until `condition` holds, for at most `ticks` ticks. Returns whether it holds.
    pub(crate) fn run_until(&mut self, ticks: u64, condition: impl Fn(&Self) -> bool) -> bool {
        self.run_until_idle();
        for _ in 0..ticks {
            if condition(self) {
                return true;
            }
            self.tick(1);
            self.run_until_idle();
        }
        condition(self)
    }

    /// Delivers messages and completes writes until only held ones remain. Time does not advance.
    pub(crate) fn run_until_idle(&mut self) {
        loop {
            let before = self.sent.len() + self.events.len();
            let mut moved = false;
            for r in 0..self.replica_count() {
                while !self.slow_disks.contains(&r) && self.finish_oldest_write(r) {
                    moved = true;
                }
            }
            let links: Vec<(u8, u8)> = self.links.keys().copied().collect();
            for (from, to) in links {
                if !self.held.contains(&(from, to)) {
                    moved |= self.deliver_all(from, to) > 0;
                }
            }
            if !moved && before == self.sent.len() + self.events.len() {
                return;
            }
        }
    }

    /// Completes one write or delivers one message, taking disks and links in turn. Returns false if none is pending.
    pub(crate) fn step(&mut self, turn: usize) -> bool {
        let count = self.replica_count();
        let pairs =
            Vec::from_iter((0..count).flat_map(|from| (0..count).map(move |to| (from, to))));
        let (before, after) = pairs.split_at(turn % pairs.len());
        after.iter().chain(before).any(|&(from, to)| {
            if from == to {
                return self.finish_oldest_write(from);
            }
            let frame = self
                .links
                .get_mut(&(from, to))
                .and_then(VecDeque::pop_front);
            frame.map(|it| self.input(to, Input::Frame(it))).is_some()
        })
    }

    // Clients.

    pub(crate) fn send_request(&mut self, r: u8, request: &Rc<Request>) {
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Client(request.client),
            to: Process::Replica(ReplicaId(r)),
            replica_count: self.replica_count(),
            view: View(0),
            incarnation: Incarnation(0),
            message: Message::Request(Rc::clone(request)),
        };
        self.input(r, Input::Frame(frame));
    }

    /// Registers `client` at primary `r` and returns its session number. Panics without a reply.
    pub(crate) fn open_session(&mut self, r: u8, client: u8) -> Op {
        let previous = self.client_sessions.get(&ClientId(client));
        let registration = Request {
            session: previous.map_or(Op(0), |it| it.0),
            body: Rc::from([]),
            ..*request(client, Op(0), 0, "")
        };
        self.send_request(r, &Rc::new(registration));
        self.run_until_idle();
        let reply = self
            .last_reply(client)
            .expect("the registration gets a reply");
        assert_eq!(reply.request, RequestNumber(0));
        let session = reply.session;
        self.client_sessions.insert(ClientId(client), (session, 0));
        session
    }

    /// Tries to register `client` at primary `r`. Returns whether the client got a reply.
    pub(crate) fn try_open_session(&mut self, r: u8, client: u8) -> bool {
        self.send_request(r, &request(client, Op(0), 0, ""));
        self.run_until_idle();
        let Some(session) = self.last_reply(client).map(|reply| reply.session) else {
            return false;
        };
        self.client_sessions.insert(ClientId(client), (session, 0));
        true
    }

    pub(crate) fn slots(&self) -> usize {
        self.knobs.journal_slots as usize
    }

    /// Sends a registered client's next write to replica `r`. The resulting messages stay pending.
    pub(crate) fn write(&mut self, r: u8, client: u8) -> Rc<Request> {
        let (session, number) = self
            .client_sessions
            .get_mut(&ClientId(client))
            .expect("the client has a session");
        *number += 1;
        let next = request(client, *session, *number, &format!("write {number}"));
        self.send_request(r, &next);
        next
    }

    /// Registers client 0 (op 1), then commits and executes `writes` more ops on every replica.
    pub(crate) fn warm_up(&mut self, writes: u64) {
        self.open_session(0, 0);
        for _ in 0..writes {
            self.write(0, 0);
            self.run_until_idle();
        }
        self.run(u64::from(self.knobs.heartbeat_ticks));
        for r in 0..self.replica_count() {
            assert_eq!(
                self.replica(r).commit_min(),
                Op(writes + 1),
                "at replica {r}"
            );
        }
    }

    pub(crate) fn last_reply(&self, client: u8) -> Option<&Reply> {
        self.client_messages
            .iter()
            .rev()
            .find_map(|(_, to, message)| {
                let Message::Reply(reply) = message else {
                    return None;
                };
                (*to == ClientId(client)).then_some(reply.as_ref())
            })
    }

    pub(crate) fn reply_count(&self, request: &Request) -> usize {
        let is_reply = |message: &Message| {
            matches!(message, Message::Reply(reply)
            if reply.client == request.client && reply.request == request.request)
        };
        let messages = self.client_messages.iter();
        messages.filter(|(_, _, message)| is_reply(message)).count()
    }
}
