//! The replica process lifecycle: formatting at tick 0, crashes, restarts from disk, and the supervisor that
//! restarts a process after it exits. It changes only what a real power loss or process exit could.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use crate::ids::{GROUP_METADATA, GroupId, Incarnation, Op, ReplicaId, Tick};
use crate::journal::{self, Block, COPIES, Zone};
use crate::shard::boot::{Boot, start_group};
use crate::shard::bus::MessageBus;
use crate::shard::front::Front;
use crate::shard::start::{boot_and_run, start_pumps};
use crate::shard::{METADATA_SHARD, TaskKind};
use crate::sim::client::shell::secrets_of;
use crate::sim::disk::Disk;
use crate::sim::disk::faults::Outage;
use crate::sim::simulator::{Place, Simulator, mesh_of};
use crate::sim::world::SimBus;
use crate::trace::EventKind;
use crate::vsr::events::note::Note;
use crate::vsr::io::{Durability, Superblock};
use crate::vsr::mutation::{Mutation, Rules};
use crate::vsr::{Replica, Roster};

/// How long a supervisor waits before it starts a replica again whose process ended itself: a second,
/// which is long enough to be seen, and shorter than others wait for a primary by default.
const SUPERVISOR_WAIT_TICKS: u64 = 100;

impl Simulator {
    fn roster(&self, replica: ReplicaId, group: GroupId) -> Roster {
        Roster {
            replica,
            replica_count: self.run.cluster.replicas,
            group,
        }
    }

    pub(in crate::sim) fn rules(&self) -> Rules {
        Rules {
            knobs: self.run.knobs.clone(),
            mutations: self.run.mutations,
        }
    }

    pub(crate) fn bus(&self, replica: ReplicaId) -> SimBus {
        let clock = self.places[usize::from(replica.0)].clock.clone();
        SimBus::new(Rc::clone(&self.world), replica, clock)
    }

    /// Formats a replica's disk for every group and starts the replica.
    pub(in crate::sim) fn format_and_start(&mut self, replica: ReplicaId) {
        let bus = self.bus(replica);
        let life = Replica::format(self.roster(replica, GROUP_METADATA)).incarnation;
        let boot = self.boot(self.roster(replica, GROUP_METADATA), life);
        for group in self.groups.clone() {
            self.format_group(self.roster(replica, group), &bus, &boot);
        }
        let place = &mut self.places[usize::from(replica.0)];
        place.up = true;
        place.incarnation = life;
        start_pumps(&bus, &boot);
    }

    fn format_group(&mut self, roster: Roster, bus: &SimBus, boot: &Boot<SimBus>) {
        let superblock = Superblock {
            durability: match roster.group {
                GROUP_METADATA => Durability::Persisted,
                _ => self.run.workload.durability,
            },
            ..Replica::format(roster)
        };
        let shared = Rc::new(superblock.clone());
        for copy in 0..COPIES {
            let address = journal::address(roster.group, Zone::Superblock, copy);
            let disk = self.world.disk(roster.replica);
            disk.format(address, Block::Superblock(Rc::clone(&shared)));
        }
        let place = &mut self.places[usize::from(roster.replica.0)];
        place.known.entry(roster.group).or_default().incarnation = superblock.incarnation;
        start_group(bus, boot, roster, superblock);
    }

    /// What a replica has in one life.
    fn boot(&mut self, roster: Roster, life: Incarnation) -> Rc<Boot<SimBus>> {
        let replica = roster.replica;
        let place = &self.places[usize::from(replica.0)];
        let boot = Rc::new(Boot {
            roster,
            rules: RefCell::new(self.rules()),
            jitter_seed: Cell::new(self.seeds.jitter),
            life,
            genesis: self.genesis.clone(),
            retention: self.run.workload.retention,
            mesh: Rc::clone(&place.mesh),
            host: Rc::clone(&place.host),
            front: secrets_of(&self.run).map(|secrets| Rc::new(Front::new(secrets))),
        });
        self.places[usize::from(replica.0)].boot = Some(Rc::clone(&boot));
        boot
    }

    /// Powers a replica off: its life is over, and unsynced writes are gone.
    pub(in crate::sim) fn crash(&mut self, replica: ReplicaId) {
        let (writes_lost, writes_torn) = self.end_life(replica, Disk::crash);
        self.world.push(EventKind::Crashed {
            replica,
            writes_lost,
            writes_torn,
        });
    }

    /// Ends a replica's process with the power on. Its supervisor starts it again.
    fn stop(&mut self, replica: ReplicaId) {
        let (writes_lost, _) = self.end_life(replica, Disk::end_process);
        let starts_again = Tick(self.tick.0 + SUPERVISOR_WAIT_TICKS);
        self.places[usize::from(replica.0)].starts_again = Some(starts_again);
        self.wake_hands();
        self.world.push(EventKind::Stopped {
            replica,
            writes_lost,
            wait_ticks: SUPERVISOR_WAIT_TICKS,
        });
    }

    /// Takes down whose rule broke or whose disk is another's, and ends the processes of those that
    /// distrust their disks, before anything else of them runs.
    pub(in crate::sim) fn end_those_done_for(&mut self) {
        if !self.world.record.borrow().is_anybody_done_for() {
            return;
        }
        let (halted, stopped) = self.world.record.borrow_mut().take_done_for();
        for replica in halted {
            if self.places[usize::from(replica.0)].up {
                self.crash(replica);
            }
        }
        for replica in stopped {
            if self.places[usize::from(replica.0)].up {
                self.stop(replica);
            }
        }
    }

    /// Turns a spent poll budget into a failed assertion of a replica that is still busy, so that the run can go on.
    /// Returns false if no spinning task was injected: then the livelock is a bug of the engine.
    #[cold]
    pub(in crate::sim) fn halt_spinning_replica(&mut self) -> bool {
        let is_injected = self.world.record.borrow().mutation_hits[Mutation::BusyWait.place()] > 0;
        let owner = self
            .world
            .executor
            .first_ready_owner()
            .filter(|_| is_injected);
        let Some(replica) = self.replica_ids().find(|it| Some(u16::from(it.0)) == owner) else {
            return false;
        };
        let rule = "tasks must go idle within the poll budget";
        self.bus(replica)
            .note(GROUP_METADATA, Note::RuleBroken { rule, op: Op(0) });
        self.end_those_done_for();
        self.world.count_step();
        true
    }

    /// Supervisors start whom they have waited long enough for, one a call. Whether there was one.
    pub(in crate::sim) fn supervise(&mut self) -> bool {
        let now = self.tick;
        let is_due = |place: &Place| place.starts_again.is_some_and(|due| due <= now);
        let Some(replica) = self
            .replica_ids()
            .find(|replica| is_due(&self.places[usize::from(replica.0)]))
        else {
            return false;
        };
        self.moved = self.moved.with(replica);
        self.restart(replica);
        self.world.count_step();
        true
    }

    /// The tasks of all shards, memory, what waits in inboxes, channels and outbox are gone. What of the
    /// disk, and how much of that was not durable or is torn, depends on what ended it.
    fn end_life(
        &mut self,
        replica: ReplicaId,
        end: fn(&Disk<Block>) -> Outage<Block>,
    ) -> (u32, u32) {
        self.world.probe.record(|| self.crash_effect(replica));
        self.world.executor.abort_owner(u16::from(replica.0));
        self.world.executor.pause(u16::from(replica.0), false);
        self.record_memory_lost(replica);
        let outage = end(self.world.disk(replica));
        let writes = self.record_outage(replica, &outage);
        drop(self.world.take_outgoing(replica));
        for group in self.groups.clone() {
            self.remember_disk(replica, group);
        }
        let (tick, mesh) = (self.tick, mesh_of(&self.run));
        let place = &mut self.places[usize::from(replica.0)];
        place.up = false;
        place.paused = false;
        place.since = tick;
        place.mesh = mesh;
        place.host = Rc::default();
        place.boot = None;
        writes
    }

    /// Where a group acknowledges from memory, what a crash takes of it is a fault of the world.
    fn record_memory_lost(&self, replica: ReplicaId) {
        for group in self.places[usize::from(replica.0)].host.all() {
            let lost = group.group().borrow();
            if !lost.replica.acks_from_memory() {
                continue;
            }
            let record = &mut *self.world.record.borrow_mut();
            for op in lost.unwritten() {
                record.oracles.fault(replica, group.id(), op);
            }
        }
    }

    /// Keeps what a replica's disk vouches for in a group until it has booted that.
    fn remember_disk(&mut self, replica: ReplicaId, group: GroupId) {
        let Some(superblock) = self.superblock_of(replica, group) else {
            return;
        };
        let place = &mut self.places[usize::from(replica.0)];
        let known = place.known.entry(group).or_default();
        known.incarnation = superblock.incarnation;
        known.view = superblock.view;
        known.log_view = superblock.log_view;
        known.checkpoint = superblock.checkpoint.op();
    }

    /// Boots a replica from its disk.
    pub(in crate::sim) fn restart(&mut self, replica: ReplicaId) {
        self.restart_among(replica, self.run.cluster.replicas);
    }

    /// Boots a replica from its disk as one of so many, whatever the cluster is.
    pub(in crate::sim) fn restart_among(&mut self, replica: ReplicaId, replica_count: u8) {
        let next_life = Incarnation(self.places[usize::from(replica.0)].incarnation.0 + 1);
        let bus = self.bus(replica);
        let tick = self.tick;
        let place = &mut self.places[usize::from(replica.0)];
        place.up = true;
        place.since = tick;
        place.starts_again = None;
        place.incarnation = next_life;
        let roster = Roster {
            replica_count,
            ..self.roster(replica, GROUP_METADATA)
        };
        let boot = self.boot(roster, next_life);
        self.world.push(EventKind::Restarted {
            replica,
            incarnation: next_life,
        });
        let task = Box::pin(boot_and_run(bus.clone(), boot));
        bus.spawn_as(TaskKind::Boot(METADATA_SHARD), task);
    }

    /// Whether a replica runs with another roster than the cluster's.
    pub(in crate::sim) fn is_miscounted(&self, replica: ReplicaId) -> bool {
        let boot = self.places[usize::from(replica.0)].boot.as_ref();
        boot.is_some_and(|boot| boot.roster.replica_count != self.run.cluster.replicas)
    }
}
