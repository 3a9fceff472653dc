//! Estimates the memory that a run holds, from the sizes of everything that can grow.
//!
//! The estimate counts items and never asks the allocator, so it is the same natively and in wasm, and costs the hot
//! path nothing. The sizes are those of a 64-bit build. Anything that is bounded by a small constant is left out.

use std::rc::Rc;

use vsr::ids::{GroupId, ReplicaId};
use vsr::journal::{self, Block, Zone};
use vsr::message::Message;
use vsr::sync::snapshot::Snapshot;

use super::Simulator;
use super::cluster::Cluster;

/// A page of 64 disk addresses, with the log entries and batches that a replica keeps in memory for them.
const DISK_PAGE_BYTES: u64 = 6_144;
/// A write in the page cache or in flight, without its block.
const WRITE_BYTES: u64 = 96;
/// A log entry without its body: the header, and the checkers' records. All replicas share one copy.
const ENTRY_BYTES: u64 = 256;
/// A message in the network or in an inbox, without its payload.
const MESSAGE_BYTES: u64 = 256;
const OUTAGE_BYTES: u64 = 64;

/// Vectors double, and a growing snapshot does not fit the space that its predecessor freed. So the allocator
/// needs up to this multiple of the counted bytes.
const ALLOCATOR_FACTOR: u64 = 2;

/// An estimate, and what it cost.
#[derive(Default)]
pub(crate) struct Footprint {
    pub(crate) bytes: u64,
    /// The number of packets, writes and groups that were visited.
    pub(crate) items: u64,
}

impl Simulator {
    pub(crate) fn footprint(&self) -> Footprint {
        let cluster = &self.cluster;
        let mut footprint = Footprint::default();
        for replica in cluster.replica_ids() {
            footprint.add_disk(cluster, replica);
        }
        footprint.add_messages(cluster);
        let record = cluster.record();
        // A slot also keeps its previous entry, which a misdirected write brings back.
        let entries_on_disk = 2 * u64::from(cluster.run.knobs.journal_slots);
        for entries in record.oracles.entry_counts() {
            let alive = entries.kept.max(entries.seen.min(entries_on_disk));
            footprint.bytes += alive * (ENTRY_BYTES + entries.mean_body_bytes);
        }
        let outages = record.outages.as_ref().map_or(0, |it| it.ended_count());
        footprint.bytes += outages as u64 * OUTAGE_BYTES;
        footprint.bytes *= ALLOCATOR_FACTOR;
        footprint
    }
}

impl Footprint {
    fn add_disk(&mut self, cluster: &Cluster, replica: ReplicaId) {
        let disk = cluster.disk(replica);
        self.bytes += disk.page_count() as u64 * DISK_PAGE_BYTES;
        disk.for_each_pending_write(|block| {
            self.items += 1;
            self.bytes += WRITE_BYTES;
            if let Block::Snapshot(snapshot) = block {
                self.bytes += snapshot.bytes();
            }
        });
        for &group in &cluster.groups {
            self.add_snapshots(cluster, replica, group);
        }
    }

    fn add_snapshots(&mut self, cluster: &Cluster, replica: ReplicaId, group: GroupId) {
        let mut distinct: Vec<Rc<Snapshot>> = Vec::new();
        let mut add = |snapshot: &Rc<Snapshot>| {
            if !distinct.iter().any(|it| Rc::ptr_eq(it, snapshot)) {
                distinct.push(Rc::clone(snapshot));
            }
        };
        let areas = journal::zone(group, Zone::Snapshots);
        cluster.disk(replica).for_each_version(areas, |block| {
            if let Block::Snapshot(snapshot) = block {
                add(snapshot);
            }
        });
        if let Some(running) = cluster.group(replica, group) {
            running.borrow().replica.held_snapshots().for_each(add);
        }
        let sizes = distinct.iter().map(|it| it.bytes());
        // The state machine is about as large as its snapshot.
        self.bytes += sizes.clone().sum::<u64>() + sizes.max().unwrap_or(0);
        self.items += 1;
    }

    fn add_messages(&mut self, cluster: &Cluster) {
        let network = &cluster.network;
        for link in network.link_indices.iter().map(|&it| &network.links[it]) {
            for packet in link.in_transit().iter().chain(link.blocked()) {
                self.items += 1;
                self.bytes += MESSAGE_BYTES;
                if let Message::StateChunk { bytes, .. } = &packet.payload.frame.message {
                    self.bytes += bytes.len() as u64;
                }
            }
        }
        for node in &cluster.nodes {
            self.bytes += node.inbox_len() as u64 * MESSAGE_BYTES;
        }
    }
}
