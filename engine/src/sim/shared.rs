//! The parts of the simulator that `vsr-node` shares, so that a URL means the same on real processes.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ids::{GroupId, RequestNumber, Tick, View};
use vsr::machine::{Genesis, codec};
use vsr::shard::Mesh;
use vsr::{Replica, ReplicaSet};

use super::client::Client;
use super::client::connection::{Connection, ConnectionEffect, DeferredRequest};
use super::client_pool::{ClientPool, load_of};
use super::cluster::{self, node};
use super::network::Network;
use super::network::packet::Payload;
use super::network::verbs::NetworkActionError;
use super::script::links;
use crate::prng::Seeds;
use crate::scenario::{Run, Verb};
use crate::trace::{Context, Event, Row};
use crate::workload::Generator;

#[must_use]
pub fn genesis(run: &Run) -> Genesis {
    cluster::genesis_of(run)
}

#[must_use]
pub fn mesh(run: &Run) -> Rc<Mesh> {
    node::new_mesh(run)
}

#[must_use]
pub fn network<P: Payload>(run: &Run) -> Network<P> {
    let (seed, size) = (Seeds::derive(run.seed).network, run.cluster);
    Network::new(seed, size.replicas, size.clients, run.faults.network).with_regions(run.regions)
}

/// Applies changed settings to a network.
pub fn configure_network<P: Payload>(network: &mut Network<P>, run: &Run) {
    let options = run.faults.network;
    network.set_options(options);
    network.set_region_delays(run.regions.delays);
    if options.hold_per_million == 0 && options.hold_all_per_million == 0 {
        network.end_holds();
    }
}

/// Begins or ends a link fault. Returns `None` for any other verb.
pub fn apply_link_fault<P: Payload>(
    network: &mut Network<P>,
    now: Tick,
    verb: Verb,
    group: Option<GroupId>,
) -> Option<Result<(), NetworkActionError>> {
    let is_link_fault = verb.fault().is_some_and(|it| it.is_on_link());
    is_link_fault.then(|| links::apply_fault(network, now.0, verb, group))
}

/// An example of every verb but the assertions.
#[must_use]
pub fn example_actions() -> Vec<String> {
    Verb::examples()
}

#[must_use]
pub fn clients(run: &Run) -> (Vec<Client>, Generator) {
    let pool = ClientPool::new(run, Seeds::derive(run.seed).workload);
    (pool.all, pool.generator)
}

/// Applies changed settings to clients and their load.
pub fn configure_clients(clients: &mut [Client], generator: &mut Generator, run: &Run) {
    generator.set_load(load_of(run));
    for client in clients {
        client.set_request_timeout_ticks(run.workload.retry_ticks);
        client.set_retries_to_all(run.workload.retries_to_all);
    }
}

/// Makes a connection number the requests of each session from `first`.
pub fn number_requests_from(connection: &mut Connection, first: RequestNumber) {
    connection.first_request = first;
}

/// Replaces a connection's session with a newer one, and then sends `body`.
pub fn submit_in_new_session(
    connection: &mut Connection,
    now: Tick,
    body: Rc<[u8]>,
    out: &mut Vec<ConnectionEffect>,
) {
    connection.register_again_with(now, DeferredRequest { body, target: None }, out);
}

/// The tick in which a connection resends its request.
#[must_use]
pub fn next_due(connection: &Connection) -> Tick {
    connection.next_due()
}

/// How many members must have entered a view's configuration before it can do without earlier members.
#[must_use]
pub fn core_size(run: &Run, view: View) -> u8 {
    let size = view.members(run.cluster.replicas).len();
    run.deployment.quorums(size).for_core(size)
}

/// The machines that keep a primary from preparing a handover.
#[must_use]
pub fn unready_machines(replica: &Replica) -> ReplicaSet {
    replica
        .change_obstacle()
        .map_or(ReplicaSet::NONE, |it| it.machines())
}

/// What a primary is waiting for before it prepares a handover, such as "R3 to respond".
#[must_use]
pub fn change_obstacle(replica: &Replica) -> Option<String> {
    replica.change_obstacle().map(|it| it.to_string())
}

/// What a successor lacked, in the same words, once a primary has refused to step down.
#[must_use]
pub fn step_down_obstacle(replica: &Replica) -> Option<String> {
    replica.step_down_obstacle().map(|it| it.to_string())
}

/// The body of the `send` action.
#[must_use]
pub fn send_pinned(text: &str) -> Rc<[u8]> {
    codec::send_pinned(text)
}

/// Describes an event as the event log does, without the events around it.
#[must_use]
pub fn describe(event: Event, run: &Run) -> Row {
    let events = VecDeque::from([event]);
    let context = Context {
        replica_count: run.cluster.replicas,
        events: &events,
        place: 0,
    };
    crate::trace::describe(&events[0], &context, run.quorums())
}

/// Whether a replica has durably entered the configuration that it is in.
#[must_use]
pub fn has_entered(replica: &Replica) -> bool {
    replica.durable().has_entered(replica.view())
}
