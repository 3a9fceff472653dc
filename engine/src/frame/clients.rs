//! The displayed state of each client.

use serde::Serialize;
use vsr::ids::{GroupId, Op, ReplicaId, RequestNumber, Tick};

use crate::sim::Simulator;
use crate::sim::client::Client;
use crate::sim::client::connection::{Connection, ConnectionState};

/// A client's state in the selected consensus group.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ClientFrame {
    pub(crate) id: u8,
    pub(crate) state: ConnectionState,
    pub(crate) session: Op,
    pub(crate) request: RequestNumber,
    pub(crate) target: ReplicaId,
    pub(crate) since_tick: Option<Tick>,
    pub(crate) attempts: u32,
    pub(crate) replies: u64,
    /// A description of the request in flight.
    pub(crate) asks: Option<String>,
    /// Whether a new request would be sent immediately.
    pub(crate) free: bool,
    /// The number of requests waiting to be sent.
    pub(crate) queued: usize,
}

pub(super) fn client_frames(simulator: &Simulator, group: GroupId) -> Vec<ClientFrame> {
    let clients = simulator.clients().iter();
    clients
        .map(|client| match client.connection(group) {
            Some(connection) => connection_frame(client, connection),
            None => ClientFrame {
                id: client.id().0,
                state: ConnectionState::Idle,
                session: Op(0),
                request: RequestNumber(0),
                target: simulator
                    .voters(group)
                    .view
                    .primary(simulator.current_settings().cluster.replicas),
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

fn connection_frame(client: &Client, connection: &Connection) -> ClientFrame {
    ClientFrame {
        id: connection.client().0,
        state: connection.state(),
        session: connection.session(),
        request: connection.request(),
        target: connection.target(),
        since_tick: connection.first_sent_at(),
        attempts: connection.attempts(),
        replies: connection.replies(),
        asks: connection
            .pending_body()
            .map(|body| vsr::machine::describe(body)),
        free: connection.is_ready(),
        queued: client.queued(connection.group()),
    }
}
