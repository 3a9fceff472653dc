//! Clients as a page sees them. Must never change anything.

use serde::Serialize;

use crate::ids::{GroupId, Op, ReplicaId, RequestNumber, Tick, View};
use crate::sim::Simulator;
use crate::sim::client::Client;
use crate::sim::client::connection::{Lane, LaneState};

/// One client in the group shown.
#[derive(Debug, Serialize)]
pub struct ClientFrame {
    pub id: u8,
    pub state: LaneState,
    pub session: Op,
    pub request: RequestNumber,
    pub target: ReplicaId,
    pub since_tick: Option<Tick>,
    pub attempts: u32,
    pub replies: u64,
    pub asks: Option<String>,
    /// Whether a request would leave at once.
    pub free: bool,
    /// Requests that leave as soon as it is free.
    pub queued: usize,
}

/// All clients, each as it deals with one group.
pub(super) fn client_frames(simulator: &Simulator, group: GroupId) -> Vec<ClientFrame> {
    let clients = simulator.clients().iter();
    clients
        .map(|client| match client.lane(group) {
            Some(lane) => lane_frame(client, lane),
            None => ClientFrame {
                id: client.id().0,
                state: LaneState::Idle,
                session: Op(0),
                request: RequestNumber(0),
                target: View(0).primary(simulator.values().cluster.replicas),
                since_tick: None,
                attempts: 0,
                replies: 0,
                asks: None,
                free: true,
                queued: 0,
            },
        })
        .collect()
}

fn lane_frame(client: &Client, lane: &Lane) -> ClientFrame {
    ClientFrame {
        id: lane.client().0,
        state: lane.state(),
        session: lane.session(),
        request: lane.request(),
        target: lane.target(),
        since_tick: lane.since(),
        attempts: lane.attempts(),
        replies: lane.replies(),
        asks: lane
            .waiting_for()
            .map(|body| crate::machine::describe(body)),
        free: lane.is_ready(),
        queued: client.queued(lane.group()),
    }
}
