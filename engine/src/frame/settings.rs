//! A run's current settings for display, including changes made by actions.

use serde::Serialize;
use vsr::ids::{ClientId, Process, ReplicaId};
use vsr::io::Durability;

use crate::regions::Region;
use crate::scenario::network::NetworkOptions;
use crate::scenario::{Plane, Profile, Run};

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct FaultsView {
    pub(crate) profile: Profile,
    #[serde(flatten)]
    pub(crate) network: NetworkOptions,
    pub(crate) crash_per_million: u32,
    pub(crate) restart_per_million: u32,
    pub(crate) crash_primary: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct WorkloadView {
    pub(crate) load_per_million: u32,
    pub(crate) plane: Plane,
    pub(crate) durability: Durability,
    pub(crate) shell: bool,
    pub(crate) retention: u32,
    pub(crate) running: bool,
}

/// A region, and what is in it.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct RegionFrame {
    /// `A`, `B` or `C`.
    pub(crate) name: &'static str,
    pub(crate) replicas: Vec<ReplicaId>,
    pub(crate) clients: Vec<ClientId>,
    /// The one-way latency to regions A, B and C.
    pub(crate) latency_ticks: [u8; 3],
}

pub(super) fn region_frames(run: &Run) -> Vec<RegionFrame> {
    let regions = run.regions;
    let mut frames = Vec::new();
    for region in Region::ALL {
        let clients = (0..run.cluster.clients).map(ClientId);
        let frame = RegionFrame {
            name: region.name(),
            replicas: run.replicas_in(region).iter().collect(),
            clients: clients
                .filter(|&it| regions.region_of(Process::Client(it)) == region)
                .collect(),
            latency_ticks: Region::ALL.map(|to| regions.latency.between(region, to)),
        };
        if !frame.replicas.is_empty() || !frame.clients.is_empty() {
            frames.push(frame);
        }
    }
    if frames.len() == 1 {
        frames.clear();
    }
    frames
}

impl FaultsView {
    pub(super) fn from_run(values: &Run) -> Self {
        let faults = &values.faults;
        Self {
            profile: faults.profile,
            network: faults.network,
            crash_per_million: faults.crash_per_million,
            restart_per_million: faults.restart_per_million,
            crash_primary: faults.crash_primary,
        }
    }
}

impl WorkloadView {
    pub(super) fn from_run(values: &Run) -> Self {
        let workload = &values.workload;
        Self {
            load_per_million: workload.load_per_million,
            plane: workload.plane,
            durability: workload.durability,
            shell: workload.shell,
            retention: workload.retention,
            running: workload.load_per_million > 0,
        }
    }
}
