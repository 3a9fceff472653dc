//! Checks that every acknowledged send can be read back after a run, and counts repair requests.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use engine::ids::{ClientId, GROUP_METADATA, GroupId, Op, ReplicaId, RequestNumber};
use engine::machine::{Answer, Command};
use engine::run::Simulation;
use engine::trace::EventKind;
use engine::vsr::events::protocol::ProtocolEvent;
use engine::vsr::message::Message;

type RequestId = (ClientId, GroupId, Op, RequestNumber);

/// A range of ops requested for log repair, and how often it was requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RepairRange {
    pub(crate) from: Op,
    pub(crate) through: Op,
    pub(crate) times: u32,
}

#[derive(Default)]
pub(crate) struct AckTracker {
    /// Number of the first unprocessed event.
    next: u64,
    /// Bodies of the requests that await a reply.
    sent: BTreeMap<RequestId, Rc<[u8]>>,
    /// Bodies of the acknowledged sends.
    acked: BTreeMap<GroupId, Vec<Rc<[u8]>>>,
    repair_requests: BTreeMap<(ReplicaId, GroupId, Op, Op), u32>,
    /// The most unexecuted ops that any replica had when it requested log repair.
    window_max: u64,
}

/// The result of reading back all acknowledged messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReadBack {
    pub(crate) acknowledged: usize,
    pub(crate) lost: usize,
}

impl AckTracker {
    /// Processes new events. `sim` must record all events and buffer at least one tick of them.
    pub(crate) fn observe(&mut self, sim: &Simulation) {
        for event in sim.events_since(self.next) {
            self.next = event.number + 1;
            match &event.kind {
                EventKind::Sent { frame, .. } => {
                    if let Message::Request(request) = &frame.message {
                        let id = (
                            request.client,
                            frame.group,
                            request.session,
                            request.request,
                        );
                        self.sent.insert(id, Rc::clone(&request.body));
                    }
                }
                EventKind::Replied {
                    client,
                    group,
                    reply,
                    ..
                } => {
                    let body = self
                        .sent
                        .remove(&(*client, *group, reply.session, reply.request));
                    let is_send = matches!(Answer::decode(&reply.result), Ok(Answer::Sent { .. }));
                    if let Some(body) = body.filter(|_| is_send) {
                        self.acked.entry(*group).or_default().push(body);
                    }
                }
                EventKind::Noted {
                    replica,
                    group,
                    note: ProtocolEvent::RepairRequested { from, through, .. },
                } if *group != GROUP_METADATA => {
                    *self
                        .repair_requests
                        .entry((*replica, *group, *from, *through))
                        .or_default() += 1;
                    self.window_max = self.window_max.max(repair_window(sim, *replica, *group));
                }
                _ => {}
            }
        }
    }

    /// Returns the most requested op range and the total number of repair requests.
    pub(crate) fn repair_stats(&self) -> (Option<RepairRange>, u32) {
        let most = self.repair_requests.iter().max_by_key(|&(_, &times)| times);
        let most = most.map(|(&(_, _, from, through), &times)| RepairRange {
            from,
            through,
            times,
        });
        (most, self.repair_requests.values().sum())
    }

    pub(crate) fn window_max(&self) -> u64 {
        self.window_max
    }

    /// Counts acknowledged messages missing on each topic partition's most advanced replica.
    pub(crate) fn read_back(&self, sim: &Simulation) -> ReadBack {
        let mut found = ReadBack {
            acknowledged: 0,
            lost: 0,
        };
        for (&group, bodies) in &self.acked {
            let stored = stored_messages(sim, group);
            for message in bodies.iter().flat_map(|body| payloads(body)) {
                found.acknowledged += 1;
                found.lost += usize::from(!stored.contains(message));
            }
        }
        found
    }
}

/// Returns the number of ops in a replica's log that it has not executed.
fn repair_window(sim: &Simulation, replica: ReplicaId, group: GroupId) -> u64 {
    let state = sim.replica_in(group, replica);
    state.map_or(0, |state| state.head.0.saturating_sub(state.commit_min.0))
}

fn stored_messages(sim: &Simulation, group: GroupId) -> BTreeSet<Vec<u8>> {
    let replicas = sim.replicas_in(group);
    let fullest = replicas.max_by_key(|replica| replica.commit_min);
    let messages = fullest.map(|replica| sim.stored_messages(group, replica.id));
    messages.into_iter().flatten().collect()
}

fn payloads(body: &[u8]) -> impl Iterator<Item = &[u8]> {
    let payloads = match Command::decode(body) {
        Ok(Command::SendMessages { payloads }) => Some(payloads),
        _ => None,
    };
    payloads.into_iter().flat_map(|payloads| payloads.iter())
}
