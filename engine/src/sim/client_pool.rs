//! All clients of a run, and the requests that they submit: background load, random logins, and the
//! reads, writes and warm-up of scripts.

use std::rc::Rc;

use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    ClientId, GROUP_METADATA, GROUP_PARTITION_0, GroupId, Incarnation, Process, ReplicaId,
    RequestNumber, View,
};
use vsr::io::StateMachine;
use vsr::login::Credentials;
use vsr::machine::codec;
use vsr::machine::metadata::{Command, TopicPath};
use vsr::message::Frame;

use crate::scenario::{Run, Verb};
use crate::sim::client::Client;
use crate::sim::client::connection::ConnectionEffect;
use crate::sim::cluster::{Cluster, ROOT_PASSWORD, secrets_of};
use crate::sim::world::Outgoing;
use crate::trace::EventKind;
use crate::workload::{GeneratedLogin, GeneratedRequest, Generator, Load};

type ConnectionId = (ClientId, GroupId);

/// A script's initial writes. They end once all running replicas have executed them.
#[derive(Clone, Debug)]
pub(crate) struct WarmUp {
    group: GroupId,
    /// The remaining writes of each client.
    left: Vec<u32>,
    /// Whether each client's request in flight is one of these writes.
    is_writing: Vec<bool>,
}

impl WarmUp {
    /// A write whose session is lost is never acknowledged, so another takes its place.
    fn observe(&mut self, client: ClientId, event: &EventKind) {
        let index = usize::from(client.0);
        match event {
            _ if event.group() != Some(self.group) => {}
            EventKind::Replied { reply, .. } if reply.request.0 > 0 => {
                self.is_writing[index] = false
            }
            EventKind::SessionLost { .. } => {
                self.left[index] += u32::from(std::mem::take(&mut self.is_writing[index]));
            }
            _ => {}
        }
    }
}

pub(crate) struct ClientPool {
    pub(crate) all: Vec<Client>,
    pub(crate) generator: Generator,
    pub(crate) warm_up: Option<WarmUp>,
    /// Frames to send at the end of the tick.
    pub(crate) outbox: Vec<Outgoing>,
    /// The effects of the last call to a client. Empty between calls.
    effects: Vec<ConnectionEffect>,
}

impl ClientPool {
    pub(crate) fn new(run: &Run, seed: u64) -> Self {
        let new_client = |id| {
            let mut client =
                Client::new(ClientId(id), run.cluster.replicas, run.workload.retry_ticks);
            client.set_retries_to_all(run.workload.retries_to_all);
            client.open(GROUP_PARTITION_0);
            if !run.workload.shell {
                return client;
            }
            let (name, password) = (Rc::from("root"), Rc::from(ROOT_PASSWORD));
            client.with_account(Credentials::Password { name, password })
        };
        Self {
            all: (0..run.cluster.clients).map(new_client).collect(),
            generator: Generator::new(seed, load_of(run))
                .with_exempt_client(run.workload.own_client()),
            warm_up: None,
            outbox: Vec::new(),
            effects: Vec::new(),
        }
    }

    pub(crate) fn apply_settings(&mut self, run: &Run) {
        self.generator.set_load(load_of(run));
        for client in &mut self.all {
            client.set_request_timeout_ticks(run.workload.retry_ticks);
            client.set_retries_to_all(run.workload.retries_to_all);
        }
    }

    /// Runs each client's timers, and submits this tick's warm-up writes, random load and logins.
    pub(crate) fn tick(&mut self, cluster: &Cluster, is_quiescing: bool) {
        self.continue_warm_up(cluster, is_quiescing);
        let now = cluster.tick;
        for id in (0..cluster.run.cluster.clients).map(ClientId) {
            let index = usize::from(id.0);
            self.all[index].tick(now, &mut self.effects);
            if !is_blocked(&cluster.run, &self.all[index])
                && self.generator.should_send(now, id)
                && let Some(GeneratedRequest { group, body, .. }) =
                    self.generate_request(cluster, id)
            {
                // This cannot fail, because the request was generated for a ready connection.
                let _ = self.all[index].submit(now, group, body, None, &mut self.effects);
            }
            let generator = &mut self.generator;
            let login = generator.next_login(now, id, &cluster.record().auditors);
            let (client, effects) = (&mut self.all[index], &mut self.effects);
            match login {
                None => {}
                Some(GeneratedLogin::Switch(account)) => {
                    client.switch_account(now, account, effects)
                }
                Some(GeneratedLogin::TryOut(proof)) => {
                    client.try_invalid_login(now, proof, effects)
                }
            }
            if !self.effects.is_empty() {
                self.apply_effects(cluster, id);
            }
        }
    }

    /// Generates a random request for a group in which the client has no request in flight.
    fn generate_request(
        &mut self,
        cluster: &Cluster,
        client: ClientId,
    ) -> Option<GeneratedRequest> {
        let state = &self.all[usize::from(client.0)];
        if !self.can_take_load(cluster, state) {
            self.generator.skip_requests(client, 1);
            return None;
        }
        // The list of groups is updated at the end of each tick.
        let groups = cluster.groups.iter().copied();
        let ready: Vec<GroupId> = groups.filter(|group| state.is_ready(*group)).collect();
        let record = cluster.record();
        self.generator.next(client, &ready, &record.auditors)
    }

    /// Whether the client is ready for a request in any group that the background load targets.
    pub(crate) fn can_take_load(&self, cluster: &Cluster, client: &Client) -> bool {
        let mut groups = cluster.groups.iter().copied();
        !self.generator.is_exempt(client.id())
            && groups.any(|group| self.generator.may_send_to(group) && client.is_ready(group))
    }

    pub(crate) fn receive(&mut self, cluster: &Cluster, client: ClientId, frame: &Frame) {
        if let Some(state) = self.all.get_mut(usize::from(client.0)) {
            state.on_frame(cluster.tick, frame, &mut self.effects);
        }
        self.apply_effects(cluster, client);
    }

    /// Records a client's pending events and moves its messages to the outbox.
    fn apply_effects(&mut self, cluster: &Cluster, client: ClientId) {
        for effect in self.effects.drain(..) {
            match effect {
                ConnectionEffect::Event(kind) => {
                    if let Some(warm_up) = &mut self.warm_up {
                        warm_up.observe(client, &kind);
                    }
                    let state = &self.all[usize::from(client.0)];
                    let event = with_hashed_secrets(cluster, state, kind);
                    cluster.world.push(event);
                }
                ConnectionEffect::Send { to, group, message } => {
                    let frame = Rc::new(Frame {
                        group,
                        from: Process::Client(client),
                        to: Process::Replica(to),
                        replica_count: cluster.run.cluster.replicas,
                        view: View(0),
                        incarnation: Incarnation(0),
                        message,
                    });
                    let cause = cluster.record().last_number();
                    self.outbox.push(Outgoing { frame, cause });
                }
            }
        }
    }

    /// Executes a script action, already validated, that makes a client send requests.
    pub(crate) fn apply(&mut self, cluster: &Cluster, verb: Verb, group: GroupId) {
        match verb {
            Verb::Write(client, target) => {
                let body = self.next_write(cluster, client, group);
                track_request(cluster, (client, group), &body);
                self.submit(cluster, (client, group), body, target);
            }
            Verb::Read(client, target) => {
                let body = self.next_read(cluster, client, group);
                self.submit(cluster, (client, group), body, target);
            }
            Verb::Enqueue(client) => {
                let body = self.next_write(cluster, client, group);
                self.enqueue(cluster, (client, group), body);
            }
            Verb::Send(client, text) => {
                self.enqueue(cluster, (client, group), codec::send_pinned(text.as_str()));
            }
            Verb::ReadBack(client) => {
                let body = codec::Command::PollPinned.encode();
                self.enqueue(cluster, (client, group), body);
            }
            Verb::ReadLocal(client, replica) => {
                let body = codec::Command::PollPinned.encode();
                let running = cluster.group(replica, group);
                let result = running
                    .as_ref()
                    .and_then(|it| it.borrow().machine.read(&body));
                if let Some((running, result)) = running.zip(result.clone()) {
                    let executed = running.borrow().replica.commit_min();
                    let note = ProtocolEvent::ReadLocally {
                        client,
                        executed,
                        result,
                    };
                    cluster.world.push(EventKind::Noted {
                        replica,
                        group,
                        note,
                    });
                }
                let tracker = &mut cluster.world.record.borrow_mut().tracker;
                tracker.track(cluster.tick, client, group, body);
                tracker.answer_latest_locally(replica, result);
            }
            Verb::Create(client) | Verb::Delete(client) => {
                let (of, count) = (TopicPath::FIRST, 1);
                let command = match verb {
                    Verb::Create(_) => Command::CreatePartitions { of, count },
                    _ => Command::DeletePartitions { of, count },
                };
                self.submit(cluster, (client, GROUP_METADATA), command.encode(), None);
            }
            Verb::Respawn(client) => {
                self.all[usize::from(client.0)].respawn(cluster.run.mutations, &mut self.effects);
                self.apply_effects(cluster, client);
            }
            Verb::Warm(writes) => {
                let left = vec![writes; self.all.len()];
                let is_writing = vec![false; self.all.len()];
                self.warm_up = Some(WarmUp {
                    group,
                    left,
                    is_writing,
                });
            }
            _ => {}
        }
    }

    fn next_read(&mut self, cluster: &Cluster, client: ClientId, group: GroupId) -> Rc<[u8]> {
        if group == GROUP_METADATA {
            return Command::GetCatalogue.encode();
        }
        let known = cluster.record().auditors.partition_summary(group);
        self.generator.next_poll(client, known)
    }

    /// The body of a scripted write. A topic partition gets messages. The metadata group gets a new
    /// topic without partitions, so that no consensus group is created.
    fn next_write(&mut self, cluster: &Cluster, client: ClientId, group: GroupId) -> Rc<[u8]> {
        let durability = cluster.run.workload.durability;
        match group {
            GROUP_METADATA => self.generator.next_create_topic(client, durability, 0),
            _ => self.generator.next_send(client),
        }
    }

    /// Queues a request, which the client sends after its earlier requests to the group.
    fn enqueue(&mut self, cluster: &Cluster, (id, group): ConnectionId, body: Rc<[u8]>) {
        track_request(cluster, (id, group), &body);
        if let Some(client) = self.all.get_mut(usize::from(id.0)) {
            client.enqueue(cluster.tick, group, body, &mut self.effects);
        }
        self.apply_effects(cluster, id);
    }

    fn submit(
        &mut self,
        cluster: &Cluster,
        (id, group): ConnectionId,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
    ) {
        if let Some(client) = self.all.get_mut(usize::from(id.0)) {
            // The caller has checked that the client is ready and that the target exists.
            let _ = client.submit(cluster.tick, group, body, target, &mut self.effects);
        }
        self.apply_effects(cluster, id);
    }

    fn continue_warm_up(&mut self, cluster: &Cluster, is_quiescing: bool) {
        let Some(mut warm_up) = self.warm_up.take() else {
            return;
        };
        let group = warm_up.group;
        if !cluster.groups.contains(&group) {
            return;
        }
        if is_quiescing {
            warm_up.left.fill(0);
        }
        let mut is_done = true;
        for (index, left) in (0_u8..).zip(&mut warm_up.left) {
            let client = ClientId(index);
            let is_ready = self.all[usize::from(index)].is_ready(group);
            if *left > 0 && is_ready {
                *left -= 1;
                warm_up.is_writing[usize::from(index)] = true;
                let body = self.next_write(cluster, client, group);
                self.submit(cluster, (client, group), body, None);
            }
            is_done &= *left == 0 && self.all[usize::from(index)].is_ready(group);
        }
        if !is_done || !have_all_executed(cluster, group) {
            self.warm_up = Some(warm_up);
        }
    }

    /// Explains why the client cannot submit a request to the group now, or returns `None`.
    pub(crate) fn refusal_reason(&self, client: ClientId, group: GroupId) -> Option<String> {
        let connection = self.all.get(usize::from(client.0))?.connection(group)?;
        if connection.is_ready() {
            return None;
        }
        Some(if connection.session().0 == 0 {
            format!("C{client} has no session yet")
        } else {
            let request = connection.request();
            format!("C{client} is still waiting for the reply to request #{request}")
        })
    }
}

/// Whether a serial workload must wait for the client's reply before its next request.
pub(crate) fn is_blocked(run: &Run, client: &Client) -> bool {
    run.workload.serial && !client.is_idle()
}

fn track_request(cluster: &Cluster, (client, group): ConnectionId, body: &Rc<[u8]>) {
    let tracker = &mut cluster.record_mut().tracker;
    tracker.track(cluster.tick, client, group, Rc::clone(body));
}

/// Whether all running, unpaused members have executed the same ops of the group.
fn have_all_executed(cluster: &Cluster, group: GroupId) -> bool {
    let members = cluster.members.iter();
    let voters = cluster.voters(group).members;
    let running = members
        .filter(|it| it.group == group && voters.contains(it.replica) && it.up && !it.paused);
    let mut heads = running.map(|member| member.commit_min);
    let first = heads.next();
    heads.all(|head| Some(head) == first)
}

pub(super) fn load_of(run: &Run) -> Load {
    Load {
        per_million: run.workload.load_per_million,
        plane: run.workload.plane,
        ack_quorum_ratio_per_million: run.workload.ack_quorum_ratio_per_million,
        offset_quorum_ratio_per_million: run.workload.offset_quorum_ratio_per_million,
        batch: Some(run.workload.batch).filter(|&count| count > 0),
    }
}

/// Rewrites a request event for the auditors. Replicas hash the secrets in a request before they
/// log it, so the event must carry the checksum of the hashed body.
fn with_hashed_secrets(cluster: &Cluster, client: &Client, mut event: EventKind) -> EventKind {
    let EventKind::Requested {
        group: GROUP_METADATA,
        request: RequestNumber(1..),
        body_checksum,
        ..
    } = &mut event
    else {
        return event;
    };
    let Some(secrets) = secrets_of(&cluster.run) else {
        return event;
    };
    let connection = client.connection(GROUP_METADATA);
    let Some(body) = connection.and_then(|connection| connection.pending_body()) else {
        return event;
    };
    let redacted = secrets.hash_secrets(body);
    if let Some(redacted) = &redacted {
        *body_checksum = checksum_bytes(&redacted.body);
    }
    let hashed = redacted.map_or_else(Vec::new, |redacted| redacted.hashed);
    let auditors = &mut cluster.record_mut().auditors;
    auditors.on_metadata_request(cluster.tick, body, &hashed);
    event
}
