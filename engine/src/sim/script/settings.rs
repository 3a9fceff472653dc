//! Applies a changed setting to the running network, disks, clients and replicas.

use crate::scenario::Setting;
use crate::sim::simulator::{Simulator, load_of};

impl Simulator {
    pub(in crate::sim) fn set(&mut self, setting: Setting, value: u32) {
        if Setting::TIMEOUTS.contains(&setting) {
            self.timeouts_changed = Some(self.tick);
        }
        setting.write(value, &mut self.run);
        self.apply_values();
    }

    /// Ends the random faults whose injection was turned off, since nothing else would.
    pub(super) fn end_holds_without_dice(&mut self) {
        let network = &self.run.faults.network;
        if network.hold_per_million == 0 && network.hold_all_per_million == 0 {
            self.network.end_holds();
        }
    }

    /// Hands the values of the run to those who use them.
    pub(in crate::sim) fn apply_values(&mut self) {
        self.network.set_options(self.run.faults.network);
        self.set_disk_dice();
        self.generator.set_load(load_of(&self.run));
        for client in &mut self.clients {
            client.set_request_timeout_ticks(self.run.workload.retry_ticks);
        }
        for replica in self.replica_ids() {
            if let Some(boot) = &self.places[usize::from(replica.0)].boot {
                *boot.rules.borrow_mut() = self.rules();
            }
            for hosted in self.places[usize::from(replica.0)].host.all() {
                let replica = &mut hosted.group().borrow_mut().replica;
                replica.set_knobs(self.run.knobs.clone());
                replica.set_mutations(self.run.mutations);
            }
        }
    }
}
