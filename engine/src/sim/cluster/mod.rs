//! The system under test: the replicas' nodes, their consensus groups and the network between them.
//! It knows nothing of clients, scripts or random faults, which all act on it from outside.

mod active_faults;
pub(super) mod checks;
mod data_loss;
mod lifecycle;
pub(crate) mod members;
pub(super) mod node;
mod outbox;
pub(super) mod storage;
pub(super) mod tasks;
mod traffic;

use std::cell::{Ref, RefCell, RefMut};
use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::ids::{GROUP_METADATA, GroupId, Op, ReplicaId, Tick, View, formatted_groups};
use vsr::journal::Block;
use vsr::machine::Genesis;
use vsr::message::{Frame, MessageKind};
use vsr::shard::Group;
use vsr::shard::secrets::SecretHasher;

use crate::oracle::{Bounds, ClusterConfig, MemberView, Oracles};
use crate::prng::Seeds;
use crate::scenario::{Action, GroupName, Profile, Run, Verb, fault_sources};
use crate::sim::disk::page_cache::Layer;
use crate::sim::disk::{Disk, DiskOptions};
use crate::sim::network::Network;
use crate::sim::network::packet::Payload;
use crate::sim::record::Record;
use crate::sim::runtime::executor::TaskPicker;
use crate::sim::world::World;
use crate::trace::Recorder;
use crate::trace::outage::OutageTracker;
use crate::workload::{AuditorOptions, Auditors};
use node::{INBOX_FRAMES_MAX, Node};
use storage::Storage;

/// The password of the user `root`. The workload never changes it.
pub(super) const ROOT_PASSWORD: &[u8] = b"root";

/// A message as the network carries it, with its checksum computed once.
#[derive(Clone)]
pub(crate) struct WireFrame {
    pub(crate) frame: Rc<Frame>,
    checksum: u64,
}

impl Payload for WireFrame {
    fn kind(&self) -> MessageKind {
        self.frame.message.kind()
    }

    fn checksum(&self) -> u64 {
        self.checksum
    }

    fn group(&self) -> GroupId {
        self.frame.group
    }

    fn op(&self) -> Option<Op> {
        self.frame.message.op()
    }
}

pub(crate) struct Cluster {
    /// The run, with the settings that are in effect now. Actions write their changes here.
    pub(crate) run: Run,
    pub(crate) seeds: Seeds,
    pub(crate) tick: Tick,
    pub(crate) world: Rc<World>,
    pub(crate) scheduler: TaskPicker,
    pub(crate) network: Network<WireFrame>,
    pub(crate) nodes: Vec<Node>,
    /// The existing groups in ascending order, so the metadata group is first.
    pub(crate) groups: Vec<GroupId>,
    /// The metadata op that `groups` reflects.
    groups_op: Op,
    /// The initial state of the metadata group, the same on every replica.
    pub(in crate::sim) genesis: Genesis,
    /// The tick at which a timeout setting last changed.
    pub(crate) timeouts_changed: Option<Tick>,
    /// Whether random faults were on when a setting or the profile changed, or when quiesce began.
    pub(crate) had_random_faults: bool,
    /// Each replica's state in each group after the last tick, ordered by group and then replica.
    pub(crate) members: Vec<MemberView>,
    /// The replicas that ran, or were affected by an action, in this tick.
    pub(crate) dirty: ReplicaSet,
    /// For each group, the replicas whose entry in `members` changed in this tick.
    changed: Vec<ReplicaSet>,
    /// The members that the operator last asked for.
    pub(crate) wanted_members: Option<ReplicaSet>,
    /// For each group, the newest configuration that a core of its members has entered.
    settled: VecMap<GroupId, View>,
    /// For each WAL slot that a fault has damaged, by disk and address, the last such fault.
    pub(super) damaged_slots: VecMap<(ReplicaId, u64), Verb>,
}

impl Cluster {
    /// Call it before a change that can turn random faults off.
    pub(crate) fn remember_random_faults(&mut self) {
        let is_chaos = self.run.faults.profile == Profile::Chaos;
        self.had_random_faults |= is_chaos || fault_sources(&self.run).next().is_some();
    }

    /// Creates a cluster with empty disks and no running replicas.
    pub(crate) fn new(run: Run, mut recorder: Recorder) -> Self {
        recorder.set_deployment(run.deployment);
        let seeds = Seeds::derive(run.seed);
        let (replicas, clients) = (run.cluster.replicas, run.cluster.clients);
        let genesis = genesis_of(&run);
        let mut auditors = Auditors::new(AuditorOptions {
            sessions_max: run.knobs.sessions_max,
            retention: run.retention(),
            genesis: genesis.clone(),
        });
        if run.workload.shell {
            auditors = auditors.with_logins(&Rc::from(ROOT_PASSWORD));
        }
        let oracles = Oracles::new(oracle_config(&run), &run.replica_rules());
        let outages = recorder.is_recording().then(|| OutageTracker::new(&run));
        let mut record = Record::new(recorder, oracles, auditors);
        record.outages = outages;
        // Runs with different seeds must have different hashes, even if their events are the same.
        record.fold(run.seed);
        let world = World::new(replicas, seeds.disk, DiskOptions::default(), record);
        let cluster = Self {
            tick: Tick(0),
            scheduler: TaskPicker::new(seeds.executor),
            network: Network::new(seeds.network, replicas, clients, run.faults.network)
                .with_regions(run.regions),
            nodes: (0..replicas).map(|_| Node::new(&world, &run)).collect(),
            groups: formatted_groups(run.cluster.partitions).collect(),
            groups_op: Op(0),
            timeouts_changed: None,
            had_random_faults: false,
            members: Vec::new(),
            dirty: ReplicaSet::ALL,
            changed: Vec::new(),
            wanted_members: None,
            settled: VecMap::new(),
            damaged_slots: VecMap::new(),
            world: Rc::new(world),
            run,
            seeds,
            genesis,
        };
        cluster.report_replicated_groups();
        cluster
    }

    pub(crate) fn replica_ids(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.run.cluster.replicas).map(ReplicaId)
    }

    pub(crate) fn node(&self, replica: ReplicaId) -> &Node {
        &self.nodes[usize::from(replica.0)]
    }

    fn node_mut(&mut self, replica: ReplicaId) -> &mut Node {
        &mut self.nodes[usize::from(replica.0)]
    }

    pub(crate) fn disk(&self, replica: ReplicaId) -> &Disk<Block> {
        self.world.disk(replica)
    }

    pub(crate) fn storage(&self, replica: ReplicaId, group: GroupId) -> Storage<'_> {
        Storage {
            replica,
            group,
            disk: self.disk(replica),
            node: self.node(replica),
            layer: Layer::Durable,
            wal_slots: self.run.knobs.journal_slots,
        }
    }

    /// Every replica's storage for one group.
    pub(crate) fn storages(&self, group: GroupId) -> impl Iterator<Item = Storage<'_>> {
        self.replica_ids().map(move |it| self.storage(it, group))
    }

    pub(crate) fn record(&self) -> Ref<'_, Record> {
        self.world.record.borrow()
    }

    pub(crate) fn record_mut(&self) -> RefMut<'_, Record> {
        self.world.record.borrow_mut()
    }

    pub(crate) fn group(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<RefCell<Group>>> {
        self.node(replica).group(group)
    }

    pub(crate) fn group_by_name(&self, name: GroupName) -> Option<GroupId> {
        match name {
            GroupName::Metadata => Some(GROUP_METADATA),
            GroupName::Partition(index) => {
                let partitions = self.groups.get(1..).unwrap_or_default();
                partitions.get(usize::from(index)).copied()
            }
        }
    }

    pub(crate) fn group_name(&self, group: GroupId) -> Option<GroupName> {
        let index = self.groups.binary_search(&group).ok()?;
        Some(match index.checked_sub(1) {
            None => GroupName::Metadata,
            Some(index) => GroupName::Partition(u16::try_from(index).ok()?),
        })
    }

    /// The group that an action applies to: by default the first topic partition. Actions that need
    /// no group still work after the last topic partition is deleted.
    pub(crate) fn target_group(&self, action: Action) -> Option<GroupId> {
        let covers_all = match action.verb {
            Verb::Filter(..) | Verb::Hold(..) => true,
            Verb::Expect(condition, _) | Verb::Never(condition, _) => !condition.needs_group(),
            _ => false,
        };
        let needs_group = action.group.is_some() || action.verb.takes_group() && !covers_all;
        self.group_by_name(action.group.unwrap_or(GroupName::Partition(0)))
            .or((!needs_group).then_some(GROUP_METADATA))
    }

    /// Whether the replica was booted with a replica count other than the cluster's.
    pub(crate) fn has_wrong_cluster_size(&self, replica: ReplicaId) -> bool {
        let boot = self.node(replica).boot.as_ref();
        boot.is_some_and(|boot| boot.roster.replica_count != self.run.cluster.replicas)
    }
}

/// The hasher for passwords and tokens, if the run has logins enabled.
pub(super) fn secrets_of(run: &Run) -> Option<SecretHasher> {
    let is_on = run.workload.shell;
    is_on.then(|| SecretHasher::new(Seeds::derive(run.seed).workload))
}

pub fn genesis_of(run: &Run) -> Genesis {
    let secrets = secrets_of(run);
    let root_password = secrets.map(|secrets| secrets.hash_password(ROOT_PASSWORD));
    Genesis {
        partitions: run.cluster.partitions,
        durability: run.workload.durability,
        root_password: root_password.unwrap_or_default(),
    }
}

/// The cluster size and queue limits that the invariant checkers enforce.
pub(super) fn oracle_config(run: &Run) -> ClusterConfig {
    ClusterConfig {
        replica_count: run.cluster.replicas,
        quorums: run.quorums(),
        bounds: Bounds {
            link: run.faults.network.link_capacity,
            inbox: u32::try_from(INBOX_FRAMES_MAX).unwrap_or(u32::MAX),
            channel: run.shards.channel_frames_max,
            pipeline: run.knobs.pipeline_max,
            sessions: run.knobs.sessions_max,
        },
    }
}
