//! The lifecycle of a replica's process: formatting at tick 0, crashes and kills, restarts from
//! disk, and the supervisor that restarts a process after it exits. Each changes only what the real
//! event could.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_METADATA, GroupId, Incarnation, Op, ReplicaId, Tick};
use vsr::io::{Durability, Superblock};
use vsr::journal::{self, Block, COPIES, Zone};
use vsr::mutation::Mutation;
use vsr::shard::auth::Authenticator;
use vsr::shard::boot::{Boot, start_group};
use vsr::shard::bus::MessageBus;
use vsr::shard::start::{boot_and_run, start_pumps};
use vsr::shard::{METADATA_SHARD, TaskKind};
use vsr::{Replica, ReplicaConfig};

use super::node::new_mesh;
use super::{Cluster, secrets_of};
use crate::regions::Region;
use crate::sim::disk::Disk;
use crate::sim::disk::faults::CrashLoss;
use crate::sim::disk::page_cache::Layer;
use crate::sim::world::SimBus;
use crate::trace::EventKind;

/// The supervisor's delay before it restarts a process that exited. One second is long enough to
/// see, and shorter than the backups' default timeout for the primary.
const SUPERVISOR_WAIT_TICKS: u64 = 100;

impl Cluster {
    fn replica_config(&self, replica: ReplicaId, group: GroupId) -> ReplicaConfig {
        ReplicaConfig {
            replica,
            replica_count: self.run.cluster.replicas,
            group,
        }
    }

    pub(crate) fn bus(&self, replica: ReplicaId) -> SimBus {
        let clock = self.node(replica).clock.clone();
        SimBus::new(Rc::clone(&self.world), replica, clock)
    }

    /// Formats a replica's disk for every group and starts the replica.
    pub(crate) fn format_and_start(&mut self, replica: ReplicaId) {
        let bus = self.bus(replica);
        let incarnation = Replica::format(self.replica_config(replica, GROUP_METADATA)).incarnation;
        let boot = self.new_process(self.replica_config(replica, GROUP_METADATA), incarnation);
        for group in self.groups.clone() {
            self.format_group(self.replica_config(replica, group), &bus, &boot);
        }
        let node = self.node_mut(replica);
        node.up = true;
        node.incarnation = incarnation;
        start_pumps(&bus, &boot);
    }

    fn format_group(&mut self, config: ReplicaConfig, bus: &SimBus, boot: &Boot<SimBus>) {
        let superblock = Superblock {
            durability: match config.group {
                GROUP_METADATA => Durability::Persisted,
                _ => self.run.workload.durability,
            },
            view: self.run.first_view(),
            log_view: self.run.first_view(),
            ..Replica::format(config)
        };
        let shared = Rc::new(superblock.clone());
        for copy in 0..COPIES {
            let address = journal::address(config.group, Zone::Superblock, copy);
            let disk = self.disk(config.replica);
            disk.format(address, Block::Superblock(Rc::clone(&shared)));
        }
        let node = self.node_mut(config.replica);
        node.durable.entry(config.group).or_default().incarnation = superblock.incarnation;
        start_group(bus, boot, config, superblock);
    }

    /// Creates the context that all tasks of one incarnation share.
    fn new_process(&mut self, config: ReplicaConfig, incarnation: Incarnation) -> Rc<Boot<SimBus>> {
        let replica = config.replica;
        let node = self.node(replica);
        let boot = Rc::new(Boot {
            roster: config,
            rules: RefCell::new(self.run.replica_rules()),
            jitter_seed: Cell::new(self.seeds.jitter),
            life: incarnation,
            genesis: self.genesis.clone(),
            retention: self.run.retention(),
            mesh: Rc::clone(&node.mesh),
            host: Rc::clone(&node.host),
            front: secrets_of(&self.run).map(|secrets| Rc::new(Authenticator::new(secrets))),
        });
        self.node_mut(replica).boot = Some(Rc::clone(&boot));
        self.repeat_wish();
        boot
    }

    /// Cuts a replica's power, losing its unsynced writes. Its process may already be dead.
    pub(crate) fn crash(&mut self, replica: ReplicaId) {
        let (writes_lost, writes_torn) = self.end_process(replica, Disk::crash);
        self.world.push(EventKind::Crashed {
            replica,
            writes_lost,
            writes_torn,
        });
    }

    /// Cuts the power of every replica in a region. No supervisor restarts them.
    pub(crate) fn fail_region(&mut self, region: Region) {
        for replica in self.run.replicas_in(region).iter() {
            if self.node(replica).has_power() {
                self.crash(replica);
            }
            let node = self.node_mut(replica);
            node.starts_again = None;
            node.failed_region = Some(region);
        }
    }

    /// Restarts the replicas of a region that are down.
    pub(crate) fn restore_region(&mut self, region: Region) {
        for replica in self.run.replicas_in(region).iter() {
            if !self.node(replica).up {
                self.restart(replica);
            }
        }
    }

    /// Kills a replica's process. Its page cache survives, and no supervisor restarts it.
    pub(crate) fn kill(&mut self, replica: ReplicaId) {
        let (writes_lost, _) = self.end_process(replica, |disk| CrashLoss {
            writes_lost: disk.kill(),
            torn: Vec::new(),
            unkept: Vec::new(),
        });
        self.node_mut(replica).was_killed = true;
        self.world.push(EventKind::Stopped {
            replica,
            writes_lost,
            wait_ticks: 0,
        });
    }

    /// Ends a replica's process without a power loss, and schedules its restart.
    fn stop(&mut self, replica: ReplicaId) {
        let (writes_lost, _) = self.end_process(replica, Disk::end_process);
        let starts_again = Tick(self.tick.0 + SUPERVISOR_WAIT_TICKS);
        self.node_mut(replica).starts_again = Some(starts_again);
        self.world.push(EventKind::Stopped {
            replica,
            writes_lost,
            wait_ticks: SUPERVISOR_WAIT_TICKS,
        });
    }

    pub(crate) fn set_paused(&mut self, replica: ReplicaId, paused: bool) {
        self.world.executor.pause(u16::from(replica.0), paused);
        self.node_mut(replica).paused = paused;
    }

    /// Crashes the replicas that failed an assertion or found another replica's disk, and stops
    /// those that exit after a disk error. Call this after a poll, before another of their tasks
    /// runs. Returns whether a restart was scheduled.
    #[cold]
    pub(crate) fn stop_failed_replicas(&mut self) -> bool {
        let (halted, exited) = self.record_mut().take_pending_stops();
        for replica in halted {
            if self.node(replica).up {
                self.crash(replica);
            }
        }
        let mut will_restart = false;
        for replica in exited {
            if self.node(replica).up {
                self.stop(replica);
                will_restart = true;
            }
        }
        will_restart
    }

    /// Called when tasks exhaust the poll budget. Halts a still busy replica with a failed
    /// assertion, so that the run can continue. Returns false if the busy-wait mutation did not
    /// cause the livelock, which is then a simulator bug.
    #[cold]
    pub(crate) fn halt_spinning_replica(&mut self) -> bool {
        if self.record().hits[Mutation::BusyWait.index()] == 0 {
            return false;
        }
        let owner = self.world.executor.first_ready_owner();
        let Some(replica) = self.replica_ids().find(|it| Some(u16::from(it.0)) == owner) else {
            return false;
        };
        let rule = "tasks must go idle within the poll budget";
        self.bus(replica).note(
            GROUP_METADATA,
            ProtocolEvent::RuleBroken { rule, op: Op(0) },
        );
        self.stop_failed_replicas();
        self.world.count_step();
        true
    }

    /// Restarts one exited replica whose supervisor delay is over. Returns whether there was one.
    pub(crate) fn restart_exited_replica(&mut self) -> bool {
        let is_due = |&it: &ReplicaId| self.node(it).starts_again.is_some_and(|at| at <= self.tick);
        let Some(replica) = self.replica_ids().find(is_due) else {
            return false;
        };
        self.dirty = self.dirty.with(replica);
        self.restart(replica);
        self.world.count_step();
        true
    }

    /// Drops a replica's tasks, memory and queued messages. `end` decides what happens to its disk.
    /// Returns the numbers of lost and torn writes.
    fn end_process(
        &mut self,
        replica: ReplicaId,
        end: fn(&Disk<Block>) -> CrashLoss<Block>,
    ) -> (u32, u32) {
        self.world.probe.record(|| self.crash_effect(replica));
        self.world.executor.abort_owner(u16::from(replica.0));
        self.world.executor.pause(u16::from(replica.0), false);
        let copies = self.copies_on(replica);
        self.report_lost_memory(replica);
        let loss = end(self.disk(replica));
        let writes = self.report_lost_writes(replica, &loss);
        drop(self.world.take_outgoing(replica));
        for group in self.groups.clone() {
            self.cache_superblock(replica, group);
        }
        let node = &mut self.nodes[usize::from(replica.0)];
        node.up = false;
        node.paused = false;
        node.was_killed = false;
        node.since = self.tick;
        node.mesh = new_mesh(&self.run);
        node.host = Rc::default();
        node.boot = None;
        self.report_destroyed_copies(replica, copies);
        writes
    }

    /// Caches the superblock's fields, which describe the replica until it boots the group again.
    fn cache_superblock(&mut self, replica: ReplicaId, group: GroupId) {
        let storage = self.storage(replica, group).through(Layer::Synced);
        let Some(superblock) = storage.superblock() else {
            return;
        };
        let node = self.node_mut(replica);
        let durable = node.durable.entry(group).or_default();
        durable.incarnation = superblock.incarnation;
        durable.view = superblock.view;
        durable.log_view = superblock.log_view;
        durable.checkpoint = superblock.checkpoint.op();
    }

    pub(crate) fn restart(&mut self, replica: ReplicaId) {
        self.restart_with_cluster_size(replica, self.run.cluster.replicas);
    }

    /// Boots a replica from its disk with a configured replica count, which may be wrong.
    pub(crate) fn restart_with_cluster_size(&mut self, replica: ReplicaId, replica_count: u8) {
        let incarnation = Incarnation(self.node(replica).incarnation.0 + 1);
        let bus = self.bus(replica);
        let node = &mut self.nodes[usize::from(replica.0)];
        node.up = true;
        node.wipes_since_start = 0;
        node.since = self.tick;
        node.starts_again = None;
        node.failed_region = None;
        node.incarnation = incarnation;
        let config = ReplicaConfig {
            replica_count,
            ..self.replica_config(replica, GROUP_METADATA)
        };
        let boot = self.new_process(config, incarnation);
        self.world.push(EventKind::Restarted {
            replica,
            incarnation,
        });
        let task = Box::pin(boot_and_run(bus.clone(), boot));
        bus.spawn_as(TaskKind::Boot(METADATA_SHARD), task);
    }
}
