//! Replicates a counter with three `vsr::Replica`s and no simulator.
//!
//! A replica performs no I/O. The caller gives it inputs and carries out the effects that it emits. Here the
//! network is a queue and the disk is memory.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use engine::digest::checksum_bytes;
use engine::ids::{Checksum, Incarnation, Process, RequestNumber, TICK_MICROS};
use engine::prng::{Purpose, Rng};
use engine::vsr::entry::{Operation, Prepare};
use engine::vsr::io::Malformed;
use engine::vsr::knobs::Knobs;
use engine::vsr::message::{Frame, Message, Reply, Request};
use engine::vsr::{Context, Effect, Input, Replica, ReplicaConfig, StateMachine};
use engine::{ClientId, GroupId, Op, ReplicaId, View};

const REPLICAS: u8 = 3;
const GROUP: GroupId = GroupId(1);
const CLIENT: ClientId = ClientId(0);

fn main() {
    let mut cluster = Cluster::start();

    // A client first registers a session, which lets replicas detect its retries.
    let session = cluster.request(Operation::Register, Op(0), 0, &[]).session;
    for (number, amount, expected) in [(1, 40, 40_u64), (2, 2, 42), (2, 2, 42)] {
        let reply = cluster.request(Operation::Machine, session, number, &[amount]);
        // Request #2 is sent twice and executed once.
        assert_eq!(*reply.result, expected.to_le_bytes());
        println!(
            "request #{number}: add {amount}, committed as op {}",
            reply.op
        );
    }

    // Backups learn of the last commit from the primary's heartbeat.
    for _ in 0..Knobs::default().heartbeat_ticks {
        cluster.tick();
    }
    for (id, node) in cluster.nodes.iter().enumerate() {
        assert_eq!(node.counter.0, 42);
        println!("R{id}: counter = {}", node.counter.0);
    }
}

/// The replicated state machine. It adds each byte of a request, and replies with the total.
struct Counter(u64);

impl StateMachine for Counter {
    fn apply(&mut self, prepare: &Prepare) -> Rc<[u8]> {
        self.0 += prepare.body.iter().copied().map(u64::from).sum::<u64>();
        Rc::from(self.0.to_le_bytes())
    }

    fn digest(&self) -> Checksum {
        Checksum(self.0)
    }

    fn snapshot(&self) -> Rc<[u8]> {
        Rc::from(self.0.to_le_bytes())
    }

    fn restore(&mut self, bytes: &[u8]) -> Result<(), Malformed> {
        self.0 = u64::from_le_bytes(bytes.try_into().map_err(|_| Malformed)?);
        Ok(())
    }
}

struct Node {
    replica: Replica,
    counter: Counter,
    wal: BTreeMap<(Op, Checksum), Rc<Prepare>>,
}

#[derive(Default)]
struct Cluster {
    nodes: Vec<Node>,
    /// Effects that have not been carried out yet, each with the replica that emitted it.
    pending: VecDeque<(ReplicaId, Effect)>,
    client_inbox: Vec<Message>,
    now_ticks: u64,
}

impl Cluster {
    fn start() -> Self {
        let mut cluster = Self::default();
        for id in (0..REPLICAS).map(ReplicaId) {
            let config = ReplicaConfig {
                replica: id,
                replica_count: REPLICAS,
                group: GROUP,
            };
            let superblock = Replica::format(config);
            let jitter = Rng::keyed(7, Purpose::Jitter, [u64::from(id.0), 0]);
            let (mut counter, mut effects) = (Counter(0), Vec::new());
            let mut context = Context {
                now_ticks: 0,
                now_micros: 0,
                machine: &mut counter,
                effects: &mut effects,
            };
            let replica =
                Replica::start(config, Knobs::default(), superblock, jitter, &mut context);
            cluster.nodes.push(Node {
                replica,
                counter,
                wal: BTreeMap::new(),
            });
            cluster
                .pending
                .extend(effects.into_iter().map(|effect| (id, effect)));
        }
        cluster.drain();
        cluster
    }

    /// Sends a request to the primary and returns its reply.
    fn request(
        &mut self,
        operation: Operation,
        session: Op,
        number: u64,
        body: &[u8],
    ) -> Rc<Reply> {
        let request = Request {
            client: CLIENT,
            session,
            request: RequestNumber(number),
            operation,
            body_checksum: checksum_bytes(body),
            body: Rc::from(body),
        };
        let primary = self.nodes[0].replica.primary();
        let message = Message::Request(Rc::new(request));
        self.deliver(CLIENT.into(), primary, View(0), message);
        self.drain();
        match self.client_inbox.pop() {
            Some(Message::Reply(reply)) => reply,
            other => panic!("expected a reply, got {other:?}"),
        }
    }

    fn tick(&mut self) {
        self.now_ticks += 1;
        for id in (0..REPLICAS).map(ReplicaId) {
            self.handle(id, Input::Tick);
        }
        self.drain();
    }

    fn drain(&mut self) {
        while let Some((id, effect)) = self.pending.pop_front() {
            self.perform(id, effect);
        }
    }

    fn perform(&mut self, id: ReplicaId, effect: Effect) {
        let node = &mut self.nodes[usize::from(id.0)];
        match effect {
            Effect::SendReplica { to, view, message } => self.deliver(id.into(), to, view, message),
            Effect::SendClient { message, .. } => self.client_inbox.push(message),
            // With a real disk, report each of these three writes only after fsync. These replicas never
            // restart, so superblocks and snapshots need not be stored.
            Effect::WritePrepare(prepare) => {
                let (op, checksum) = (prepare.header.op, prepare.header.checksum);
                node.wal.insert((op, checksum), prepare);
                self.handle(id, Input::PrepareSynced { op, checksum });
            }
            Effect::WriteSuperblock(superblock) => {
                let sequence = superblock.sequence;
                self.handle(id, Input::SuperblockSynced { sequence });
            }
            Effect::WriteSnapshot { snapshot, .. } => {
                let (op, checksum) = (snapshot.op(), snapshot.checksum);
                self.handle(id, Input::SnapshotSynced { op, checksum });
            }
            // A peer is repairing its log.
            Effect::ServePrepares {
                to,
                from,
                through,
                entries,
                checkpoint,
            } => {
                let view = node.replica.view();
                let found = entries.iter().filter_map(|entry| node.wal.get(entry));
                let found: Vec<_> = found.cloned().collect();
                let has_first = found.iter().any(|prepare| prepare.header.op == from);
                for prepare in found {
                    self.deliver(id.into(), to, view, Message::RepairPrepare { prepare });
                }
                let done = Message::repair_done(from, through, checkpoint, has_first);
                self.deliver(id.into(), to, view, done);
            }
            // Protocol events explain the replica's decisions, for logging.
            Effect::Note(_) => {}
        }
    }

    fn deliver(&mut self, from: Process, to: ReplicaId, view: View, message: Message) {
        let incarnation = match from {
            Process::Replica(id) => self.nodes[usize::from(id.0)].replica.incarnation(),
            Process::Client(_) => Incarnation(0),
        };
        let frame = Frame {
            group: GROUP,
            from,
            to: to.into(),
            replica_count: REPLICAS,
            view,
            incarnation,
            message,
        };
        self.handle(to, Input::Frame(frame));
    }

    fn handle(&mut self, id: ReplicaId, input: Input) {
        let node = &mut self.nodes[usize::from(id.0)];
        let mut effects = Vec::new();
        let mut context = Context {
            now_ticks: self.now_ticks,
            now_micros: self.now_ticks * TICK_MICROS,
            machine: &mut node.counter,
            effects: &mut effects,
        };
        node.replica.handle(input, &mut context);
        self.pending
            .extend(effects.into_iter().map(|effect| (id, effect)));
    }
}

#[test]
fn the_counter_is_replicated() {
    main();
}
