//! A fake cluster for auditor tests. Each group is a single correct state machine that executes
//! requests immediately. Tests can delay or alter the replies that the auditors see.

use std::collections::BTreeMap;
use std::rc::Rc;

use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, ClientId, GROUP_METADATA, GroupId, Op, ReplicaId, RequestNumber, View};
use vsr::io::StateMachine;
use vsr::machine::{Genesis, Machine};
use vsr::message::{Header, Operation, Prepare, Reply};

use super::{AuditorOptions, Auditors};
use crate::trace::EventKind;

pub(super) struct FakeCluster {
    pub(super) auditors: Auditors,
    pub(super) machines: BTreeMap<GroupId, Machine>,
    options: AuditorOptions,
    heads: BTreeMap<GroupId, Op>,
    sessions: BTreeMap<(GroupId, ClientId), (Op, RequestNumber)>,
    now_micros: u64,
}

impl FakeCluster {
    pub(super) fn new(partitions: u8, retention: u32) -> Self {
        let options = AuditorOptions {
            sessions_max: 8,
            retention: retention.into(),
            genesis: Genesis {
                partitions,
                ..Genesis::default()
            },
        };
        Self {
            auditors: Auditors::new(options.clone()),
            machines: BTreeMap::new(),
            options,
            heads: BTreeMap::new(),
            sessions: BTreeMap::new(),
            now_micros: 1_000_000,
        }
    }

    /// Returns all live groups, with the metadata group first.
    pub(super) fn groups(&self) -> Vec<GroupId> {
        let partitions = self.auditors.live_groups();
        std::iter::once(GROUP_METADATA).chain(partitions).collect()
    }

    /// Sends, executes and acknowledges a request. Returns the reply body.
    pub(super) fn round_trip(
        &mut self,
        client: ClientId,
        group: GroupId,
        body: &Rc<[u8]>,
    ) -> Rc<[u8]> {
        self.request(client, group, body);
        let reply = self.execute(client, group, body);
        self.deliver_reply(group, &reply);
        Rc::clone(&reply.result)
    }

    /// Reports a request to the auditors, after registering a session if the client has none.
    pub(super) fn request(&mut self, client: ClientId, group: GroupId, body: &Rc<[u8]>) {
        if !self.sessions.contains_key(&(group, client)) {
            let register = self.append(client, group, Operation::Register, &Rc::from([]));
            let session = register.header.op;
            self.sessions
                .insert((group, client), (session, RequestNumber(0)));
            let reply = reply_to(&register, session, Rc::from([]));
            self.deliver_reply(group, &reply);
        }
        let (session, request) = self.sessions.get_mut(&(group, client)).unwrap();
        request.0 += 1;
        let event = EventKind::Requested {
            group,
            client,
            to: ReplicaId(0),
            session: *session,
            request: *request,
            attempts: 0,
            body_checksum: checksum_bytes(body),
        };
        self.auditors.observe(group, &event);
    }

    /// Executes the client's latest request. Returns the reply without delivering it.
    pub(super) fn execute(&mut self, client: ClientId, group: GroupId, body: &Rc<[u8]>) -> Reply {
        let prepare = self.append(client, group, Operation::Machine, body);
        let result = self.machine(group).apply(&prepare);
        reply_to(&prepare, prepare.header.session, result)
    }

    pub(super) fn machine(&mut self, group: GroupId) -> &mut Machine {
        let AuditorOptions {
            genesis, retention, ..
        } = &self.options;
        let new = || Machine::new(group, genesis, *retention);
        self.machines.entry(group).or_insert_with(new)
    }

    pub(super) fn deliver_reply(&mut self, group: GroupId, reply: &Reply) {
        let event = EventKind::Replied {
            group,
            client: reply.client,
            reply: Rc::new(Reply {
                result: Rc::clone(&reply.result),
                ..*reply
            }),
            view: View(0),
            latency_ticks: 1,
        };
        self.auditors.observe(group, &event);
    }

    fn append(
        &mut self,
        client: ClientId,
        group: GroupId,
        operation: Operation,
        body: &Rc<[u8]>,
    ) -> Rc<Prepare> {
        let head = self.heads.entry(group).or_default();
        *head = head.next();
        self.now_micros += 10_000;
        let open_session = self.sessions.get(&(group, client)).copied();
        let (session, request) = open_session.unwrap_or_default();
        let header = Header {
            op: *head,
            timestamp_micros: self.now_micros,
            client,
            session,
            request,
            operation,
            body_checksum: checksum_bytes(body),
            ..Header::root(group)
        };
        let prepare = Rc::new(Prepare {
            header: Rc::new(header.with_checksum()),
            body: Rc::clone(body),
        });
        self.auditors.observe(group, &executed_event(&prepare));
        prepare
    }
}

/// Builds the event for a replica executing `prepare` and applying it to its state machine.
pub(super) fn executed_event(prepare: &Rc<Prepare>) -> EventKind {
    EventKind::Noted {
        replica: ReplicaId(0),
        group: prepare.header.group,
        note: ProtocolEvent::Executed {
            prepare: Rc::clone(prepare),
            effect: true,
            digest: Checksum(0),
        },
    }
}

fn reply_to(prepare: &Prepare, session: Op, result: Rc<[u8]>) -> Reply {
    Reply {
        client: prepare.header.client,
        session,
        request: prepare.header.request,
        op: prepare.header.op,
        checksum: prepare.header.checksum,
        result,
    }
}
