//! A replica's side of its connections: whom it accepts as a peer, and where each record goes.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use anyhow::{Result, anyhow, bail, ensure};
use engine::ids::{GROUP_METADATA, Process};
use engine::scenario::decode;
use engine::shard::boot::Boot;
use engine::shard::encoding::Codec;
use engine::vsr::StateMachine;
use engine::vsr::message::{Frame, Message};
use engine::{ClientId, ReplicaId, View};

use super::bus::Bus;
use super::leases::Leases;
use crate::address::Address;
use crate::net::{Endpoint, Link, Socket};
use crate::settings;
use crate::status::{GroupStatus, MachineStatus};
use crate::store::{BODY_BYTES_MAX, Identity};
use crate::wire::{self, Control, Hello, Record, Ticket};

#[derive(Clone)]
pub(super) struct Server {
    bus: Bus,
    boot: Rc<Boot<Bus>>,
    state: Rc<RefCell<State>>,
    /// The replica at the other end, if this side dialled.
    peer: Option<ReplicaId>,
}

struct State {
    hello: Hello,
    /// The machines that are known to have the same settings, including this one. Those with a token count even if
    /// they are down, since spares may have been switched off.
    confirmed_by: BTreeSet<ReplicaId>,
    /// How many of those it takes before clients are served.
    confirmations_needed: usize,
    /// The newest connection from each peer.
    incoming: BTreeMap<ReplicaId, Socket>,
    leases: Leases,
    /// The connection that asked for a change of members.
    operator: Option<Socket>,
    /// It outlasts that connection, so that an earlier command stays superseded.
    ticket: Ticket,
}

impl State {
    fn serves_clients(&self) -> bool {
        self.confirmed_by.len() >= self.confirmations_needed
    }
}

/// A small replication quorum is safe only if the other machines use it too. Two majorities cannot disagree.
pub(crate) fn confirmations_needed(replica_count: u8) -> usize {
    usize::from(replica_count / 2 + 1)
}

impl Server {
    /// The harness formats every replica alike, and its relay passes no greetings on.
    pub(super) fn new(bus: Bus, boot: Rc<Boot<Bus>>, is_supervised: bool) -> Self {
        let identity = &bus.0.store.identity;
        let state = State {
            hello: Hello {
                replica: identity.replica,
                settings: settings::for_replica(&identity.run),
                members: identity.members.clone(),
            },
            confirmed_by: identity.members.ids().chain([identity.replica]).collect(),
            confirmations_needed: match is_supervised {
                true => 0,
                false => confirmations_needed(identity.run.cluster.replicas),
            },
            incoming: BTreeMap::new(),
            leases: Leases::new(identity.replica, &identity.run),
            operator: None,
            ticket: Ticket::default(),
        };
        if !state.serves_clients() {
            let needed = state.confirmations_needed;
            bus.log(format_args!(
                "R{} serves clients once {needed} machines, members or spares, have compared their settings",
                identity.replica
            ));
        }
        Self {
            bus,
            boot,
            state: Rc::new(RefCell::new(state)),
            peer: None,
        }
    }

    fn identity(&self) -> &Identity {
        &self.bus.0.store.identity
    }

    pub(super) fn dial_peers(&self, addresses: &[Address]) -> Vec<Link> {
        let peers = (0..).map(ReplicaId).zip(addresses.iter().cloned());
        let peers = peers.filter(|(id, _)| *id != self.identity().replica);
        let dial = |(id, address): (ReplicaId, _)| {
            let endpoint = Self {
                peer: Some(id),
                ..self.clone()
            };
            let link = Link::dial(address, endpoint);
            self.route(id.into(), &link.socket);
            link
        };
        peers.map(dial).collect()
    }

    fn route(&self, to: Process, socket: &Socket) {
        self.bus.0.routes.borrow_mut().insert(to, socket.clone());
    }

    fn on_frame(&self, frame: Frame, socket: &Socket) -> Result<()> {
        let bytes = match &frame.message {
            Message::Request(request) => request.body.len(),
            Message::Prepare { prepare, .. } | Message::RepairPrepare { prepare } => {
                prepare.body.len()
            }
            _ => 0,
        };
        ensure!(
            bytes <= BODY_BYTES_MAX,
            "a request of {bytes} bytes, but the limit is {BODY_BYTES_MAX}"
        );
        if let Process::Replica(id) = frame.from {
            ensure!(socket.is_trusted(), "a message of R{id} before its hello");
        } else {
            self.route(frame.from, socket);
            if !self.state.borrow().serves_clients() {
                return Ok(());
            }
        }
        // As in the simulator, a booting replica and a full inbox drop the message.
        if self.boot.host.hosts(GROUP_METADATA) {
            self.boot.mesh.mailbox_of(frame.group).push_frame(frame);
        }
        Ok(())
    }

    fn on_hello(&self, theirs: &Hello, socket: &Socket) -> Result<()> {
        let (id, identity) = (theirs.replica, self.identity());
        let state = &mut *self.state.borrow_mut();
        if let Some(peer) = self.peer.filter(|&peer| peer != id) {
            bail!(wire::misplaced(peer, id));
        }
        if theirs.settings != state.hello.settings {
            let flags = decode(&theirs.settings).map(|it| settings::as_flags(&it));
            bail!(
                "R{id} was formatted with {}, and this replica with {}. Move the wrong one's directory away, and \
                 run `vsr-node recover` for it",
                flags.unwrap_or_else(|error| format!("an unknown setting ({error})")),
                settings::as_flags(&identity.run)
            );
        }
        ensure!(
            id != identity.replica && id.0 < identity.run.cluster.replicas,
            "R{id} is not a peer of this replica; check its --addresses"
        );
        let members = &mut state.hello.members;
        let is_news = members.merge(&theirs.members).map_err(|disputed| {
            anyhow!(
                "R{id} and this replica belong to different clusters: they know R{disputed} from different `format` \
                 commands. Check the directories and --addresses. To make one join the other's cluster, move its \
                 directory away and run `vsr-node recover`"
            )
        })?;
        if is_news {
            self.bus.0.disk.replace_identity(&Identity {
                members: members.clone(),
                ..identity.clone()
            });
        }
        state.confirmed_by.extend(members.ids().chain([id]));
        if self.peer.is_none() {
            socket.trust();
            let older = state.incoming.insert(id, socket.clone());
            older
                .iter()
                .filter(|it| *it != socket)
                .for_each(Socket::close);
        }
        Ok(())
    }

    fn on_client(&self, id: Option<ClientId>, socket: &Socket) {
        let leases = &mut self.state.borrow_mut().leases;
        match id {
            Some(id) => {
                // A new primary replies to clients that have only sent their request to the old one.
                self.route(id.into(), socket);
                leases.release(socket, Some(id));
            }
            None => leases.request(socket),
        }
        self.grant(leases);
    }

    fn grant(&self, leases: &mut Leases) {
        while let Some((id, socket)) = leases.grant() {
            socket.send(&self.codec().encode_custom(&Control::Lease(id)));
        }
    }

    /// A configuration that cannot follow this replica's counts as a withdrawal. The operator repeats its request, and the
    /// primary is never behind.
    fn on_want_configuration(&self, wanted: View, ticket: Ticket, socket: &Socket) {
        let state = &mut *self.state.borrow_mut();
        if ticket < state.ticket {
            return;
        }
        (state.operator, state.ticket) = (Some(socket.clone()), ticket);
        let (run, host) = (&self.identity().run, &self.boot.host);
        let count = run.cluster.replicas;
        let view = host.with_group(GROUP_METADATA, |it| it.group().borrow().replica.view());
        let next = |view| {
            let members = wanted.members(count);
            run.deployment.next_configuration(view, members, count).ok()
        };
        let next = view.and_then(next).filter(|&it| it == wanted);
        self.boot.want_configuration(next.unwrap_or(View(0)));
    }

    fn status(&self) -> MachineStatus {
        let (state, groups) = (self.state.borrow(), self.boot.host.all().into_iter());
        let machines = (0..self.identity().run.cluster.replicas).map(ReplicaId);
        let is_awaited = |id: &_| !state.serves_clients() && !state.confirmed_by.contains(id);
        MachineStatus {
            groups: groups
                .map(|it| GroupStatus::of(&it.group().borrow()))
                .collect(),
            counters: self.bus.counters(),
            ticket: state.ticket,
            unconfirmed: machines.filter(is_awaited).collect(),
        }
    }

    fn on_control(&self, control: Control, socket: &Socket) -> Result<()> {
        let host = &self.boot.host;
        let reply = |control| socket.send(&self.codec().encode_custom(&control));
        match control {
            Control::Hello(hello) => self.on_hello(&hello, socket)?,
            Control::Client(id) => self.on_client(id, socket),
            Control::RequestStatus => reply(Control::Status(self.status())),
            Control::RequestLocalRead(group, body) => {
                let result = host.with_group(group, |it| it.group().borrow().machine.read(&body));
                let result = result.flatten().unwrap_or_default();
                reply(Control::LocalRead(result.to_vec()));
            }
            Control::WantConfiguration(view, ticket) => {
                self.on_want_configuration(view, ticket, socket)
            }
            Control::StepDown => self.boot.step_down(),
            Control::Lease(_) | Control::Status(..) | Control::LocalRead(_) => {
                bail!("a reply to no request")
            }
        }
        Ok(())
    }
}

impl Endpoint for Server {
    fn codec(&self) -> Codec {
        wire::codec(self.identity().cluster)
    }

    fn greeting(&self) -> Vec<u8> {
        let hello = self.state.borrow().hello.clone();
        self.codec().encode_custom(&Control::Hello(hello))
    }

    fn on_record(&self, record: Record, socket: &Socket) -> Result<()> {
        match record {
            Record::Frame(frame) => self.on_frame(frame, socket),
            Record::Control(control) => self.on_control(control, socket),
        }
    }

    fn on_error(&self, error: anyhow::Error) {
        self.bus.log(error);
    }

    fn on_close(&self, socket: &Socket) {
        self.bus.0.routes.borrow_mut().retain(|_, it| it != socket);
        let state = &mut *self.state.borrow_mut();
        state.leases.release(socket, None);
        self.grant(&mut state.leases);
        // Otherwise the members could change long after the command has failed.
        if state.operator.take_if(|it| it == socket).is_some() {
            self.boot.want_configuration(View(0));
        }
    }
}
