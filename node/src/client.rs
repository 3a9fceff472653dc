//! The engine's client over TCP, for every command that talks to a running cluster.
//!
//! A reply names only a client id, a session and a request number. Ids are leased from the replicas, but two
//! processes can still have the same one, and even share a session. So each process numbers its requests from a
//! random start, and a reply to another's request never matches its own.
//!
//! Anything may have taken over a removed machine's address. So an address without a machine of the cluster counts as
//! down, and is an error only if no address has one.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::{Error, Result, anyhow, bail, ensure};
use engine::ids::{GROUP_PARTITION_0, Incarnation, RequestNumber, TICK_MICROS};
use engine::scenario::decode;
use engine::shard::encoding::{CLIENT_ID_MAX, Codec};
use engine::sim::client::connection::{Connection, ConnectionEffect};
use engine::vsr::message::{Frame, Message, Operation, Reply};
use engine::{ClientId, EventKind, GroupId, ReplicaId, Run, Tick, View};
use tokio::sync::mpsc;
use tokio::time::{timeout, timeout_at};

use crate::address::Address;
use crate::net::{CLIENT_HEARTBEAT, CONNECT_TIMEOUT, Endpoint, Link, Socket};
use crate::random;
use crate::server::micros;
use crate::status::MachineStatus;
use crate::wire::{self, Control, Hello, Record};

pub(crate) const TICK: Duration = Duration::from_micros(TICK_MICROS);

/// Short, because a new client finds the primary by trying each replica in turn.
const RETRY_TICKS: u32 = 20;
const INBOX_RECORDS_MAX: usize = 1_024;

/// Leaves room to count on, below the highest number that a replica accepts.
const FIRST_REQUEST_MAX: u64 = 1 << 61;

type Received = (ReplicaId, Result<Record>);

/// A client of the first topic partition.
pub struct RemoteClient {
    cluster: u64,
    addresses: Vec<Address>,
    codec: Codec,
    links: Vec<Link>,
    inbox: mpsc::Receiver<Received>,
    /// What is wrong with each address that has no machine of this cluster.
    pub address_errors: BTreeMap<ReplicaId, String>,
    /// The last attempt, if it was meant for a machine that is not up. Every machine gets it, now or when it greets.
    stray: Option<Frame>,
    /// What the client tells every replica when it connects, and then as its heartbeat.
    greeting: Rc<RefCell<Vec<u8>>>,
    last_greeted: Instant,
    /// `None` until the client has an id.
    connection: Option<Connection>,
    /// Whether the session is this process's own, and not one that an earlier user of the id left open.
    has_own_session: bool,
    /// Whether the current request has left this process.
    is_sent: bool,
    started: Instant,
    /// The cluster's settings, once a machine has greeted.
    pub settings: Option<Run>,
}

#[derive(Clone)]
struct ClientEndpoint {
    codec: Codec,
    greeting: Rc<RefCell<Vec<u8>>>,
    replica: ReplicaId,
    replica_count: u8,
    inbox: mpsc::Sender<Received>,
}

pub(crate) fn frame_from(
    (client, to): (ClientId, ReplicaId),
    replica_count: u8,
    group: GroupId,
    message: Message,
) -> Frame {
    Frame {
        group,
        from: client.into(),
        to: to.into(),
        replica_count,
        view: View(0),
        incarnation: Incarnation(0),
        message,
    }
}

impl RemoteClient {
    pub fn connect(cluster: u64, addresses: &[Address]) -> Result<Self> {
        let (codec, replica_count) = (wire::codec(cluster), u8::try_from(addresses.len())?);
        let ((sender, inbox), greeting) = (mpsc::channel(INBOX_RECORDS_MAX), Rc::default());
        let dial = |(replica, address)| {
            let endpoint = ClientEndpoint {
                codec,
                greeting: Rc::clone(&greeting),
                replica: ReplicaId(replica),
                replica_count,
                inbox: sender.clone(),
            };
            Link::dial(address, endpoint)
        };
        Ok(Self {
            cluster,
            addresses: addresses.to_vec(),
            codec,
            links: (0..).zip(addresses.iter().cloned()).map(dial).collect(),
            inbox,
            address_errors: BTreeMap::new(),
            stray: None,
            greeting,
            last_greeted: Instant::now(),
            connection: None,
            has_own_session: false,
            is_sent: false,
            started: Instant::now(),
            settings: None,
        })
    }

    /// Starts again with new connections, so that no reply to an earlier request can arrive.
    pub(crate) fn reconnect(&mut self) -> Result<()> {
        let settings = self.settings.take();
        *self = Self::connect(self.cluster, &self.addresses)?;
        self.settings = settings;
        Ok(())
    }

    fn now(&self) -> Tick {
        Tick(micros(self.started.elapsed()) / TICK_MICROS)
    }

    /// Sends a request, and retries until it has the reply or `limit` has passed. An error says whether the request
    /// may have taken effect.
    pub async fn request(&mut self, body: Rc<[u8]>, limit: Duration) -> Result<Rc<Reply>> {
        self.is_sent = false;
        let result = timeout(limit, self.exchange(body)).await;
        self.stray = None;
        let result = result.or_else(|elapsed| self.wrong_addresses().map(Err).ok_or(elapsed));
        let outcome = match self.is_sent {
            true => "The outcome is unknown: the request may or may not take effect",
            false => "The request was not sent",
        };
        match result {
            Ok(result) => result.map_err(|error| anyhow!("{error:#}. {outcome}")),
            Err(_) => bail!(
                "no reply within {limit:?}. {outcome}. `vsr-node status` shows whether a quorum is up"
            ),
        }
    }

    async fn exchange(&mut self, body: Rc<[u8]>) -> Result<Rc<Reply>> {
        if self.connection.is_none() {
            self.connection = Some(self.lease().await?);
        }
        let (mut unsent, mut effects, mut received) = (Some(body), Vec::new(), None);
        loop {
            let now = self.now();
            if let Some(connection) = &mut self.connection {
                if let Some((_, Record::Frame(frame))) = received {
                    connection.on_frame(now, &frame, &mut effects);
                }
                connection.tick(now, &mut effects);
                if let Some(body) = unsent.take_if(|_| connection.is_ready()) {
                    if std::mem::replace(&mut self.has_own_session, true) {
                        // Cannot fail: the connection is ready.
                        let _ = connection.submit(now, body, None, &mut effects);
                    } else {
                        // An inherited session would refuse any number below that of its last request.
                        connection.register_again_with(now, body, None, &mut effects);
                    }
                }
            }
            for effect in effects.drain(..) {
                match effect {
                    ConnectionEffect::Send { to, group, message } => self.send(to, group, message),
                    ConnectionEffect::Event(EventKind::Replied { reply, .. })
                        if reply.request.0 > 0 =>
                    {
                        return Ok(reply);
                    }
                    ConnectionEffect::Event(EventKind::SessionLost { .. }) => {
                        bail!("the session was evicted")
                    }
                    ConnectionEffect::Event(_) => {}
                }
            }
            // After a redirect, this is sooner than `RETRY_TICKS`.
            let due = self.connection.as_ref().map(Connection::next_due);
            let micros = due.and_then(|it| it.0.checked_mul(TICK_MICROS));
            let retry_at = micros.map(|it| self.started + Duration::from_micros(it));
            received = self.receive(retry_at).await?;
        }
    }

    /// Asks every replica for a client id, and takes the first.
    async fn lease(&mut self) -> Result<Connection> {
        self.greet(&Control::Client(None));
        let id = loop {
            if let Some((_, Record::Control(Control::Lease(id)))) = self.receive(None).await? {
                break id;
            }
        };
        ensure!(id.0 <= CLIENT_ID_MAX, "client id {id} is out of range");
        self.greet(&Control::Client(Some(id)));
        let count = u8::try_from(self.links.len())?;
        let mut connection = Connection::new(id, GROUP_PARTITION_0, count, RETRY_TICKS);
        connection.first_request = RequestNumber(1 + random()? % FIRST_REQUEST_MAX);
        Ok(connection)
    }

    fn greet(&mut self, greeting: &Control) {
        self.greeting.replace(self.codec.encode_custom(greeting));
        self.repeat_greeting();
    }

    fn repeat_greeting(&mut self) {
        self.last_greeted = Instant::now();
        for link in &self.links {
            link.socket.send(&self.greeting.borrow());
        }
    }

    fn send(&mut self, to: ReplicaId, group: GroupId, message: Message) {
        let count = u8::try_from(self.links.len()).unwrap_or(u8::MAX);
        let Message::Request(request) = &message else {
            return;
        };
        self.is_sent |= request.operation == Operation::Machine;
        let frame = frame_from((request.client, to), count, group, message);
        let is_stray = !self.links.get(usize::from(to.0)).is_some_and(Link::is_up);
        for id in (0..count).map(ReplicaId).filter(|&id| is_stray || id == to) {
            self.transmit(id, frame.clone());
        }
        self.stray = is_stray.then_some(frame);
    }

    fn transmit(&self, to: ReplicaId, mut frame: Frame) {
        let link = &self.links[usize::from(to.0)];
        if link.is_up() {
            frame.to = to.into();
            link.socket.send(&self.codec.encode_frame(&frame));
        }
    }

    /// Waits for a record, until `deadline` or the next heartbeat. Hundreds of clients that polled would starve a
    /// replica on the same machine.
    async fn receive(&mut self, deadline: Option<Instant>) -> Result<Option<(ReplicaId, Record)>> {
        if self.last_greeted.elapsed() >= CLIENT_HEARTBEAT {
            self.repeat_greeting();
        }
        let heartbeat = self.last_greeted + CLIENT_HEARTBEAT;
        let deadline = deadline.map_or(heartbeat, |it| it.min(heartbeat));
        let received = timeout_at(deadline.into(), self.inbox.recv()).await;
        match received.ok().flatten() {
            Some((id, Ok(Record::Control(Control::Hello(hello))))) => self.on_hello(id, &hello)?,
            Some((id, Ok(record))) => return Ok(Some((id, record))),
            Some((id, Err(error))) => drop(self.address_errors.insert(id, error.to_string())),
            None => {}
        }
        let has_tried_all = self.address_errors.len() == self.links.len()
            || self.started.elapsed() >= CONNECT_TIMEOUT;
        self.wrong_addresses()
            .filter(|_| has_tried_all)
            .map_or(Ok(None), Err)
    }

    fn on_hello(&mut self, id: ReplicaId, hello: &Hello) -> Result<()> {
        ensure!(hello.replica == id, wire::misplaced(id, hello.replica));
        self.address_errors.remove(&id);
        self.settings = Some(decode(&hello.settings)?);
        if let Some(frame) = &self.stray {
            self.transmit(id, frame.clone());
        }
        Ok(())
    }

    /// Says what is wrong with the addresses, if none has led to the cluster.
    pub(crate) fn wrong_addresses(&self) -> Option<Error> {
        let errors = Vec::from_iter(self.address_errors.values().map(String::as_str));
        (self.settings.is_none() && !errors.is_empty()).then(|| anyhow!(errors.join("; ")))
    }

    /// Sends an operator's order once. It is lost if the replica is down, because it may be superseded by the time of
    /// the next connection.
    pub(crate) fn order(&self, to: ReplicaId, order: &Control) {
        if let Some(link) = self.links.get(usize::from(to.0)).filter(|it| it.is_up()) {
            link.socket.send(&self.codec.encode_custom(order));
        }
    }

    /// Returns each replica's status, or `None` if it does not reply within `limit`.
    pub(crate) async fn status(&mut self, limit: Duration) -> Result<Vec<Option<MachineStatus>>> {
        self.greet(&Control::RequestStatus);
        let (began, mut replicas) = (Instant::now(), vec![None; self.links.len()]);
        while began.elapsed() < limit
            && replicas.iter().flatten().count() + self.address_errors.len() < replicas.len()
        {
            let received = self.receive(Some(began + limit)).await?;
            if let Some((id, Record::Control(Control::Status(status)))) = received {
                replicas[usize::from(id.0)] = Some(status);
            }
        }
        Ok(replicas)
    }
}

impl Endpoint for ClientEndpoint {
    fn codec(&self) -> Codec {
        self.codec
    }

    fn greeting(&self) -> Vec<u8> {
        self.greeting.borrow().clone()
    }

    fn on_record(&self, record: Record, _: &Socket) -> Result<()> {
        if let Record::Control(Control::Hello(hello)) = &record {
            let count = decode(&hello.settings)?.cluster.replicas;
            ensure!(
                count == self.replica_count,
                "the cluster size is {count}; give --addresses one for each replica"
            );
        }
        let _ = self.inbox.try_send((self.replica, Ok(record)));
        Ok(())
    }

    fn on_error(&self, error: Error) {
        let _ = self.inbox.try_send((self.replica, Err(error)));
    }
}
