//! Undoes injected faults, for some replicas or for the whole cluster. Damaged data stays damaged.

use crate::ids::{ClientId, Process, ReplicaId};
use crate::oracle::Weather;
use crate::scenario::Verb;
use crate::sim::simulator::Simulator;

impl Simulator {
    /// The actions that heal every link, disk and replica.
    pub(crate) fn healing_verbs(&self) -> Vec<Verb> {
        let repairs = self.replica_ids().flat_map(|replica| self.repairs(replica));
        [Verb::Heal].into_iter().chain(repairs).collect()
    }

    fn repairs(&self, replica: ReplicaId) -> impl Iterator<Item = Verb> {
        let (place, disk) = (
            &self.places[usize::from(replica.0)],
            self.world.disk(replica),
        );
        let is_miscounted = self.is_miscounted(replica);
        let repairs = [
            (disk.lies(), Verb::Lie(replica, false)),
            (disk.slow_factor() != 1, Verb::Slow(replica, 1)),
            (disk.is_full(), Verb::Fill(replica, false)),
            (place.paused, Verb::Resume(replica)),
            (is_miscounted, Verb::Crash(replica)),
            (is_miscounted || !place.up, Verb::Restart(replica)),
        ];
        repairs
            .into_iter()
            .filter_map(|(is_needed, verb)| is_needed.then_some(verb))
    }

    /// Whether no fault is active on any replica or between any two.
    pub(in crate::sim) fn is_healed(&self) -> bool {
        self.replica_ids().all(|from| {
            let is_free = |to| self.is_free(Process::Replica(from), Process::Replica(to));
            self.repairs(from).next().is_none() && self.replica_ids().all(is_free)
        })
    }

    /// Connects these replicas with each other and starts them.
    pub(in crate::sim) fn heal_core(&mut self, core: &[ReplicaId]) {
        let members = core.iter().copied().map(Process::Replica);
        self.network.heal_among(self.tick.0, members.collect());
        // Clients must reach every replica, because the primary may be outside the core.
        for replica in self.replica_ids() {
            let clients = (0..self.run.cluster.clients)
                .map(ClientId)
                .map(Process::Client);
            let ends = clients.chain([Process::Replica(replica)]);
            self.network.heal_among(self.tick.0, ends.collect());
        }
        for &replica in core {
            if self.is_miscounted(replica) {
                self.crash(replica);
            }
            let place = &self.places[usize::from(replica.0)];
            if !place.up {
                self.restart(replica);
            } else if place.paused {
                self.set_paused(replica, false);
            }
        }
    }
}
