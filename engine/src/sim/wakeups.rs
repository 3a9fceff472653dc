//! Predicts when a story, supervisor or client next needs to run. Most ticks have only network and
//! disk work, and skip the fault injection phase.

use vsr::collections::set_bit_indices;
use vsr::ids::{ClientId, Tick};

use crate::sim::client::Client;
use crate::sim::client_pool::{ClientPool, is_blocked};
use crate::sim::cluster::Cluster;
use crate::sim::faults::injection::FaultInjector;
use crate::sim::script::ScriptRunner;
use crate::workload::Generator;

/// When a story, supervisor or client next needs to run. The default is the current tick.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Wakeups {
    /// Before this tick, only background load, random faults and user actions can start anything.
    pub(super) due: Tick,
    /// A bit set of the clients that may randomly send a request in any tick.
    unblocked: u8,
    /// A bit set of the clients that would send every tick at 100% load, but await a reply.
    saturated: u8,
    /// Whether no random fault can occur, so generating them can be skipped.
    pub(super) are_faults_idle: bool,
}

impl Wakeups {
    /// Computes the next wake-up, after everything that was due in this tick has run.
    pub(super) fn plan(
        cluster: &Cluster,
        clients: &ClientPool,
        faults: &FaultInjector,
        script: &ScriptRunner,
    ) -> Self {
        let are_faults_idle = faults.is_idle(cluster);
        let (run, all) = (&cluster.run, &clients.all);
        let is_load_full = run.workload.load_per_million >= 1_000_000;
        // Warm-ups, stories and random logins need to run in every tick.
        let is_busy =
            clients.warm_up.is_some() || script.story.is_active(run) || run.workload.shell;
        if is_busy || is_load_full && all.iter().any(|it| clients.can_take_load(cluster, it)) {
            return Self {
                are_faults_idle,
                ..Self::default()
            };
        }
        let generator = &clients.generator;
        let loaded = all.iter().filter(|it| !generator.is_exempt(it.id()));
        let unblocked = loaded.filter(|client| !is_blocked(run, client));
        let unblocked = unblocked.fold(0, |bits, client| bits | 1 << client.id().0);
        let restarts = cluster.nodes.iter().filter_map(|node| node.starts_again);
        let due = restarts.chain(all.iter().map(Client::next_due)).min();
        Self {
            due: due.unwrap_or(Tick(u64::MAX)),
            unblocked: if is_load_full { 0 } else { unblocked },
            saturated: if is_load_full { unblocked } else { 0 },
            are_faults_idle,
        }
    }

    /// Discards the prediction, after an event that may have made something due earlier.
    pub(super) fn reset(&mut self) {
        *self = Self::default();
    }

    /// Whether any client randomly sends a request in `tick`.
    pub(super) fn has_load_at(&self, generator: &Generator, tick: Tick) -> bool {
        clients_of(self.unblocked).any(|client| generator.should_send(tick, client))
    }

    /// Advances the request generator past the requests that busy clients skipped in idle ticks.
    pub(super) fn skip_load(&self, generator: &mut Generator, ticks: u64) {
        for client in clients_of(self.saturated) {
            generator.skip_requests(client, ticks);
        }
    }
}

fn clients_of(bits: u8) -> impl Iterator<Item = ClientId> {
    set_bit_indices(u32::from(bits)).map(ClientId)
}
