//! The parts of the simulator that `vsr-node` shares, so that a URL means the same on real processes.

use std::collections::VecDeque;

use vsr::ids::{GroupId, Tick};

use super::client::Client;
use super::client_pool::{ClientPool, load_of};
pub use super::cluster::genesis_of;
pub use super::cluster::node::new_mesh;
use super::network::Network;
use super::network::packet::Payload;
use super::network::verbs::NetworkActionError;
use super::script::links;
use crate::prng::Seeds;
use crate::scenario::{Run, Verb};
use crate::trace::{Context, Event, Row};
use crate::workload::Generator;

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
