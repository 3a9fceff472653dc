//! The simulated machine that runs one replica.

use std::cell::RefCell;
use std::rc::Rc;

use vsr::collections::VecMap;
use vsr::ids::{GroupId, Incarnation, Op, Tick, View};
use vsr::shard::boot::Boot;
use vsr::shard::{Group, Host, MailboxCapacity, Mesh};

use crate::regions::Region;
use crate::scenario::Run;
use crate::sim::runtime::timer::ReplicaClock;
use crate::sim::world::{SimBus, World};

/// Capacity of a shard's inbox. Further messages are dropped and counted.
pub(crate) const INBOX_FRAMES_MAX: usize = 8_192;

/// The simulated machine of one replica. It outlives crashes of the replica's process.
pub(crate) struct Node {
    /// Whether the process is running. A paused process counts as running.
    pub(crate) up: bool,
    pub(crate) paused: bool,
    /// The tick of the last crash or restart.
    pub(crate) since: Tick,
    /// The tick at which the supervisor restarts the process, if it exited by itself.
    pub(crate) starts_again: Option<Tick>,
    pub(crate) incarnation: Incarnation,
    /// Whether the replica last went down by a kill, so that its page cache survived.
    pub(crate) was_killed: bool,
    pub(crate) was_wiped: bool,
    /// Only the first of them erases anything.
    pub(crate) wipes_since_start: u32,
    /// The failed region that keeps the replica down, until it is restarted.
    pub(crate) failed_region: Option<Region>,
    pub(in crate::sim) durable: VecMap<GroupId, DurableState>,
    pub(in crate::sim) mesh: Rc<Mesh>,
    /// The context of the running process. `None` while the replica is down.
    pub(in crate::sim) boot: Option<Rc<Boot<SimBus>>>,
    pub(in crate::sim) host: Rc<Host<SimBus>>,
    pub(in crate::sim) clock: ReplicaClock,
}

/// Per-group state that survives a crash. The fields other than `voted` are copied from the
/// superblock, and describe the replica while it is down or booting.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DurableState {
    /// The highest view for which any incarnation of the replica sent a DoViewChange.
    pub(crate) voted: View,
    pub(crate) incarnation: Incarnation,
    pub(crate) view: View,
    pub(crate) log_view: View,
    pub(crate) checkpoint: Op,
}

impl DurableState {
    pub(super) fn after_wipe(self) -> Self {
        Self {
            voted: self.voted,
            incarnation: self.incarnation,
            ..Self::default()
        }
    }
}

impl Node {
    pub(super) fn new(world: &World, run: &Run) -> Self {
        Self {
            up: false,
            paused: false,
            since: Tick(0),
            starts_again: None,
            incarnation: Incarnation(0),
            was_killed: false,
            was_wiped: false,
            wipes_since_start: 0,
            failed_region: None,
            durable: VecMap::new(),
            mesh: new_mesh(run),
            boot: None,
            host: Rc::default(),
            clock: ReplicaClock::new(world.clock.clone()),
        }
    }

    /// Whether the process is down after a kill, on a machine that still has power.
    #[must_use]
    pub(crate) fn is_killed(&self) -> bool {
        !self.up && self.was_killed
    }

    pub(crate) fn has_power(&self) -> bool {
        self.up || self.was_killed || self.starts_again.is_some()
    }

    #[must_use]
    pub(crate) fn clock(&self) -> &ReplicaClock {
        &self.clock
    }

    /// The consensus groups that the running process hosts.
    #[must_use]
    pub(crate) fn host(&self) -> &Host<SimBus> {
        &self.host
    }

    /// The number of frames and completions queued for the replica's shards.
    #[must_use]
    pub(crate) fn inbox_len(&self) -> usize {
        self.mesh.inbox_len() + self.mesh.channel_len()
    }

    /// Returns `None` if the replica is down or has not booted the group.
    pub(in crate::sim) fn group(&self, group: GroupId) -> Option<Rc<RefCell<Group>>> {
        self.host.with_group(group, |it| Rc::clone(it.group()))
    }
}

/// Creates the empty inboxes and inter-shard channels of a new process.
pub fn new_mesh(run: &Run) -> Rc<Mesh> {
    let capacity = MailboxCapacity {
        inbox_frames: INBOX_FRAMES_MAX,
        channel_frames: run.shards.channel_frames_max as usize,
    };
    Rc::new(Mesh::new(run.shards.count, capacity))
}
