//! The TCP relay between the processes. Every message passes through the simulator's model of network links,
//! which gives it the URL's latency, loss and partitions.

use std::cell::RefCell;
use std::net::{Ipv4Addr, SocketAddr};
use std::rc::Rc;

use anyhow::Result;
use engine::shard::encoding::Codec;
use engine::sim::network::Network;
use engine::sim::network::packet::Payload;
use engine::sim::shared;
use engine::trace::PacketOutcome;
use engine::vsr::message::{Frame, MessageKind};
use engine::{GroupId, Op, Run, Tick, Verb};
use tokio::net::TcpListener;
use tokio::task::{JoinHandle, spawn_local};

use crate::log;
use crate::net::{self, Endpoint, Socket};
use crate::wire::Record;

/// TCP queues messages where the simulator's links would evict one.
const LINK_CAPACITY: u32 = 1_024;

#[derive(Clone)]
struct Packet(Rc<Frame>);

impl Payload for Packet {
    fn kind(&self) -> MessageKind {
        self.0.message.kind()
    }

    fn checksum(&self) -> u64 {
        self.0.checksum().0
    }

    fn group(&self) -> GroupId {
        self.0.group
    }

    fn op(&self) -> Option<Op> {
        self.0.message.op()
    }
}

pub(super) struct Relay {
    network: Network<Packet>,
    endpoint: RelayEndpoint,
    accepting: JoinHandle<()>,
}

#[derive(Clone)]
struct RelayEndpoint {
    codec: Codec,
    received: Rc<RefCell<Vec<Frame>>>,
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.accepting.abort();
    }
}

/// Opens the relay's port. Also returns each replica's `--addresses`: any free port for itself, and the relay's
/// for every peer.
pub(super) async fn bind(replicas: u8) -> Result<(TcpListener, Vec<Vec<SocketAddr>>)> {
    let any = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
    let listener = TcpListener::bind(any).await?;
    let relay = listener.local_addr()?;
    let seen_by = |id| (0..replicas).map(move |peer| if peer == id { any } else { relay });
    let addresses = (0..replicas).map(|id| seen_by(id).collect());
    Ok((listener, addresses.collect()))
}

impl Relay {
    pub(super) fn new(listener: TcpListener, codec: Codec, run: &Run) -> Self {
        let received = Rc::default();
        let endpoint = RelayEndpoint { codec, received };
        let mut relay = Self {
            network: shared::network(run),
            accepting: spawn_local(net::accept(listener, endpoint.clone(), true)),
            endpoint,
        };
        relay.configure(run);
        relay
    }

    pub(super) fn configure(&mut self, run: &Run) {
        let mut run = run.clone();
        run.faults.network.link_capacity = LINK_CAPACITY;
        shared::configure_network(&mut self.network, &run);
    }

    /// The frames that replicas have sent to each other since the last call.
    pub(super) fn take_received(&self) -> Vec<Frame> {
        self.endpoint.received.take()
    }

    pub(super) fn submit(&mut self, now: Tick, frame: Frame) {
        let (from, to) = (frame.from, frame.to);
        self.network
            .submit(now.0, from, to, Packet(Rc::new(frame)), 0);
    }

    /// Injects a tick's random faults, and returns the frames that arrive in it.
    pub(super) fn tick(&mut self, now: Tick) -> Vec<Rc<Frame>> {
        self.network.tick_faults(now.0);
        let due = std::iter::from_fn(|| self.network.next_due(now.0));
        let delivered = due.filter(|it| it.fate == PacketOutcome::Delivered);
        delivered.map(|it| it.packet.payload.0).collect()
    }

    /// Applies a link fault. Returns `None` for any other verb. `group` limits a filter or hold.
    pub(super) fn apply(
        &mut self,
        now: Tick,
        verb: Verb,
        group: Option<GroupId>,
    ) -> Option<Result<()>> {
        let applied = shared::apply_link_fault(&mut self.network, now, verb, group)?;
        Some(applied.map_err(Into::into))
    }
}

impl Endpoint for RelayEndpoint {
    fn codec(&self) -> Codec {
        self.codec
    }

    fn greeting(&self) -> Vec<u8> {
        Vec::new()
    }

    fn on_record(&self, record: Record, _: &Socket) -> Result<()> {
        if let Record::Frame(frame) = record {
            self.received.borrow_mut().push(frame);
        }
        Ok(())
    }

    fn on_error(&self, error: anyhow::Error) {
        log(format_args!("warning: {error}"));
    }
}
