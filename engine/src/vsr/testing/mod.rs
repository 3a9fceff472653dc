//! A manually stepped cluster for protocol tests. Messages and disk writes stay pending until the
//! test releases them. Every send asserts that the state which the message relies on is already
//! durable.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use crate::digest::{checksum_bytes, mix};
use crate::ids::{
    Checksum, ClientId, GROUP_PARTITION_0, Incarnation, Op, Process, ReplicaId, RequestNumber, View,
};
use crate::prng::{Purpose, Rng};
use crate::vsr::entry::{Header, Operation, Prepare};
use crate::vsr::events::note::Note;
use crate::vsr::io::{Effect, Input, Malformed, StateMachine};
use crate::vsr::kind::MessageKind;
use crate::vsr::knobs::Knobs;
use crate::vsr::message::{Frame, Message, Reply, Request};
use crate::vsr::replica_set::ReplicaSet;
use crate::vsr::superblock::{Durability, Superblock};
use crate::vsr::sync::snapshot::Snapshot;
use crate::vsr::{Context, Recovered, Replica, Roster};

mod disk;
mod inspect;
mod links;

use disk::Write;

/// A state machine that replies with the request body and records the order of the applied ops.
#[derive(Debug, Default)]
pub(crate) struct Echo {
    digest: u64,
    pub(crate) applied: Vec<Op>,
}

impl StateMachine for Echo {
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
    machine: Echo,
    superblock: Superblock,
    /// The WAL's prepares, by slot index.
    slots: BTreeMap<u64, Rc<Prepare>>,
    /// Ops whose slot cannot be read.
    damaged: BTreeSet<Op>,
    snapshots: BTreeMap<u32, Rc<Snapshot>>,
    writes: VecDeque<Write>,
    /// The number of boots so far. Unlike the superblock's incarnation, it survives a disk wipe.
    lives: u32,
    is_blank: bool,
}

/// The replicas of one group, with the network between them.
pub(crate) struct Cluster {
    nodes: Vec<Node>,
    knobs: Knobs,
    links: BTreeMap<(u8, u8), VecDeque<Frame>>,
    cut: BTreeSet<(u8, u8)>,
    blocked: BTreeSet<(u8, u8, MessageKind)>,
    held: BTreeSet<(u8, u8)>,
    slow_disks: BTreeSet<u8>,
    /// Every message sent to a client, in order, as (replica, client, message).
    pub(crate) told: Vec<(u8, ClientId, Message)>,
    /// Every protocol event emitted, in order, with the replica that emitted it.
    pub(crate) notes: Vec<(u8, Note)>,
    /// Every message sent between replicas, as (from, to, view, message).
    pub(crate) sent: Vec<(u8, u8, View, Message)>,
    /// Each client's session and latest request number.
    numbers: BTreeMap<ClientId, (Op, u64)>,
    ticks: u64,
}

pub(crate) fn roster(replica: u8, replica_count: u8) -> Roster {
    Roster {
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
        header: Rc::new(header.sealed()),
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
pub(crate) const SMALL: Knobs = Knobs {
    journal_slots: 6,
    pipeline_max: 2,
    repair_chunk_max: 2,
    state_chunk_bytes: 16,
    jitter: true,
    ..Knobs::DEFAULT
};

/// Returns three connected replicas, of which R2 needs a state transfer: it was partitioned while
/// the WALs of the others wrapped around.
pub(crate) fn laggard(knobs: Knobs) -> Cluster {
    let writes = 3 * u64::from(knobs.journal_slots);
    let mut cluster = Cluster::with_knobs(3, knobs);
    cluster.warm(0);
    cluster.isolate(2);
    for _ in 0..writes {
        cluster.write(0, 0);
        cluster.settle();
    }
    cluster.heal();
    cluster
}

impl Cluster {
    pub(crate) fn new(replica_count: u8) -> Self {
        Self::with_knobs(replica_count, Knobs::default())
    }

    pub(crate) fn with_knobs(replica_count: u8, knobs: Knobs) -> Self {
        Self::of(replica_count, knobs, Durability::Persisted)
    }

    /// Creates a cluster with `replicated` durability, which acks ops before they are fsynced.
    pub(crate) fn replicated(replica_count: u8) -> Self {
        Self::of(replica_count, Knobs::default(), Durability::Replicated)
    }

    fn of(replica_count: u8, knobs: Knobs, durability: Durability) -> Self {
        let nodes = (0..replica_count).map(|r| Node {
            ticks: 0,
            replica: None,
            machine: Echo::default(),
            superblock: Superblock {
                durability,
                ..Replica::format(roster(r, replica_count))
            },
            slots: BTreeMap::new(),
            damaged: BTreeSet::new(),
            snapshots: BTreeMap::new(),
            writes: VecDeque::new(),
            lives: 1,
            is_blank: false,
        });
        let mut cluster = Self {
            nodes: nodes.collect(),
            knobs,
            links: BTreeMap::new(),
            cut: BTreeSet::new(),
            blocked: BTreeSet::new(),
            held: BTreeSet::new(),
            slow_disks: BTreeSet::new(),
            told: Vec::new(),
            notes: Vec::new(),
            sent: Vec::new(),
            numbers: BTreeMap::new(),
            ticks: 0,
        };
        for r in 0..replica_count {
            cluster.begin(r, false);
        }
        cluster
    }

    pub(crate) fn knobs(&self) -> &Knobs {
        &self.knobs
    }

    pub(crate) fn count(&self) -> u8 {
        u8::try_from(self.nodes.len()).unwrap()
    }

    fn node(&mut self, r: u8) -> &mut Node {
        &mut self.nodes[usize::from(r)]
    }

    /// Returns replica `r`. Panics if it is down.
    pub(crate) fn at(&self, r: u8) -> &Replica {
        self.nodes[usize::from(r)]
            .replica
            .as_ref()
            .expect("the replica is up")
    }

    pub(crate) fn leave_votes(&self, r: u8) -> ReplicaSet {
        let now = self.nodes[usize::from(r)].ticks;
        self.at(r).leave_votes(now)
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

    fn begin(&mut self, r: u8, is_boot: bool) {
        let config = roster(r, self.count());
        let knobs = self.knobs.clone();
        let now_micros = self.ticks * 10_000;
        let node = self.node(r);
        let now_ticks = node.ticks;
        let mut machine = Echo::default();
        let mut effects = Vec::new();
        let incarnation = u64::from(node.superblock.incarnation.0);
        let jitter = Rng::keyed(7, Purpose::Jitter, [u64::from(r), incarnation]);
        let mut ctx = Context {
            now_ticks,
            now_micros,
            machine: &mut machine,
            effects: &mut effects,
        };
        let superblock = node.superblock.clone();
        let replica = if is_boot && node.is_blank {
            let incarnation = Incarnation(node.lives);
            let wiped = (incarnation, superblock.durability);
            Replica::boot_wiped(config, knobs, wiped, jitter, &mut ctx)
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
            Replica::boot(config, knobs, recovered, jitter, &mut ctx)
        } else {
            Replica::start(config, knobs, superblock, jitter, &mut ctx)
        };
        node.replica = Some(replica);
        node.machine = machine;
        self.perform(r, effects);
    }

    /// Passes an input to replica `r` and performs its effects. A crashed replica ignores the
    /// input.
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

    /// Performs or queues the effects of replica `r`. Panics if it reports a failed internal
    /// assertion.
    fn perform(&mut self, r: u8, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::SendReplica { to, view, message } => self.send(r, to, view, message),
                Effect::SendClient { to, message, .. } => self.told.push((r, to, message)),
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
                } => self.serve(r, to, (from, through, checkpoint), &entries),
                Effect::Note(note) => {
                    if let Note::RuleBroken { rule, op } = &note {
                        panic!("replica {r} failed an assertion at op {op}: {rule}");
                    }
                    self.notes.push((r, note));
                }
            }
        }
    }

    fn send(&mut self, r: u8, to: ReplicaId, view: View, message: Message) {
        self.watch_promise(r, view, &message);
        let incarnation = self.at_or_booting(r);
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Replica(ReplicaId(r)),
            to: Process::Replica(to),
            replica_count: self.count(),
            view,
            incarnation,
            message: message.clone(),
        };
        let is_blocked = self.blocked.contains(&(r, to.0, message.kind()));
        self.sent.push((r, to.0, view, message));
        if !is_blocked && !self.cut.contains(&(r, to.0)) {
            self.links.entry((r, to.0)).or_default().push_back(frame);
        }
    }

    fn at_or_booting(&self, r: u8) -> Incarnation {
        let node = &self.nodes[usize::from(r)];
        node.replica
            .as_ref()
            .map_or(node.superblock.incarnation, Replica::incarnation)
    }

    /// Asserts that a message which depends on `view` and `log_view` is sent only after the
    /// superblock on disk holds them (protocol section 2).
    fn watch_promise(&self, r: u8, view: View, message: &Message) {
        let disk = &self.nodes[usize::from(r)].superblock;
        let log_view = match message {
            Message::DoViewChange(dvc) => dvc.log_view,
            Message::StartView(_)
            | Message::Prepare { .. }
            | Message::PrepareOk { .. }
            | Message::Commit { .. } => view,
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
            for r in 0..self.count() {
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

    /// Advances time. After each tick, delivers all messages and completes all writes that are not
    /// held.
    pub(crate) fn run(&mut self, ticks: u64) {
        self.settle();
        for _ in 0..ticks {
            self.tick(1);
            self.settle();
        }
    }

    /// Runs until `condition` holds, for at most `ticks` ticks. Returns whether it holds.
    pub(crate) fn run_until(&mut self, ticks: u64, condition: impl Fn(&Self) -> bool) -> bool {
        self.settle();
        for _ in 0..ticks {
            if condition(self) {
                return true;
            }
            self.tick(1);
            self.settle();
        }
        condition(self)
    }

    /// Delivers messages and completes writes until only held ones remain. Time does not advance.
    pub(crate) fn settle(&mut self) {
        loop {
            let before = self.sent.len() + self.notes.len();
            let mut moved = false;
            for r in 0..self.count() {
                while !self.slow_disks.contains(&r) && self.write_next(r) {
                    moved = true;
                }
            }
            let links: Vec<(u8, u8)> = self.links.keys().copied().collect();
            for (from, to) in links {
                if !self.held.contains(&(from, to)) {
                    moved |= self.deliver_all(from, to) > 0;
                }
            }
            if !moved && before == self.sent.len() + self.notes.len() {
                return;
            }
        }
    }

    // Clients.

    /// Delivers a client request to replica `r`.
    pub(crate) fn ask(&mut self, r: u8, request: &Rc<Request>) {
        let frame = Frame {
            group: GROUP_PARTITION_0,
            from: Process::Client(request.client),
            to: Process::Replica(ReplicaId(r)),
            replica_count: self.count(),
            view: View(0),
            incarnation: Incarnation(0),
            message: Message::Request(Rc::clone(request)),
        };
        self.input(r, Input::Frame(frame));
    }

    /// Registers `client` at primary `r` and returns its session number. Panics if there is no
    /// reply.
    pub(crate) fn open(&mut self, r: u8, client: u8) -> Op {
        self.ask(r, &request(client, Op(0), 0, ""));
        self.settle();
        let reply = self
            .last_reply(client)
            .expect("the registration gets a reply");
        assert_eq!(reply.request, RequestNumber(0));
        let session = reply.session;
        self.numbers.insert(ClientId(client), (session, 0));
        session
    }

    /// Tries to register `client` at primary `r`. Returns whether the client got a reply.
    pub(crate) fn try_open(&mut self, r: u8, client: u8) -> bool {
        self.ask(r, &request(client, Op(0), 0, ""));
        self.settle();
        let Some(session) = self.last_reply(client).map(|reply| reply.session) else {
            return false;
        };
        self.numbers.insert(ClientId(client), (session, 0));
        true
    }

    pub(crate) fn slots(&self) -> usize {
        self.knobs.journal_slots as usize
    }

    /// Sends the next write request of a registered client to replica `r`. The resulting messages
    /// stay pending.
    pub(crate) fn write(&mut self, r: u8, client: u8) -> Rc<Request> {
        let (session, number) = self
            .numbers
            .get_mut(&ClientId(client))
            .expect("the client has a session");
        *number += 1;
        let next = request(client, *session, *number, &format!("write {number}"));
        self.ask(r, &next);
        next
    }

    /// Registers client 0 (op 1), then commits `writes` more ops and executes them on every
    /// replica.
    pub(crate) fn warm(&mut self, writes: u64) {
        self.open(0, 0);
        for _ in 0..writes {
            self.write(0, 0);
            self.settle();
        }
        self.run(u64::from(self.knobs.heartbeat_ticks));
        for r in 0..self.count() {
            assert_eq!(self.at(r).commit_min(), Op(writes + 1), "at replica {r}");
        }
    }

    pub(crate) fn last_reply(&self, client: u8) -> Option<&Reply> {
        self.told.iter().rev().find_map(|(_, to, message)| {
            let Message::Reply(reply) = message else {
                return None;
            };
            (*to == ClientId(client)).then_some(reply.as_ref())
        })
    }

    pub(crate) fn replies(&self, request: &Request) -> usize {
        let is_reply = |message: &Message| {
            matches!(message, Message::Reply(reply)
            if reply.client == request.client && reply.request == request.request)
        };
        let messages = self.told.iter();
        messages.filter(|(_, _, message)| is_reply(message)).count()
    }
}
