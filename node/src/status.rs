//! What a replica reports about itself, to `vsr-node status` and to the harness.

use engine::ids::Checksum;
use engine::shard::Group;
use engine::vsr::ReplicaSet;
use engine::{GroupId, Op, ReplicaId, Status, View};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::members::ids_text;
use crate::wire::Ticket;

/// Each machine's status in each group. A machine that is down has none.
pub(crate) type Statuses = Vec<Vec<GroupStatus>>;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct MachineStatus {
    pub groups: Vec<GroupStatus>,
    pub counters: Counters,
    /// The highest that it has seen since it started.
    pub ticket: Ticket,
    /// While too few machines have confirmed its settings for it to serve clients, those that have not.
    pub unconfirmed: Vec<ReplicaId>,
}

/// A replica's state in one group.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct GroupStatus {
    pub group: GroupId,
    pub status: Status,
    pub view: View,
    pub is_primary: bool,
    pub head: Op,
    pub head_checksum: Checksum,
    pub commit_min: Op,
    pub checkpoint: Op,
    /// The digest of the state after op `commit_min`.
    pub digest: Checksum,
    pub is_spare: bool,
    /// Whether it is fetching the snapshot of a later configuration.
    pub is_joining: bool,
    /// Whether its configuration is durable, and it is not rebuilding.
    pub has_entered: bool,
    /// Whether it has normal status, with the log of its view durably adopted.
    pub has_joined_view: bool,
    /// Whether its log ends with a handover.
    pub is_sealed: bool,
    /// On a primary, the machines that delay a change of members.
    pub waits_for: Vec<ReplicaId>,
    /// On a primary, what a change of members waits for: "R3 to respond".
    pub change_obstacle: Option<String>,
    /// In the same words, why it has refused to step down from this view.
    pub step_down_obstacle: Option<String>,
    /// What the replica is waiting for, as a sentence of the simulator's diagnosis.
    pub blocker: Option<String>,
}

/// What a process has done since it started, for `bench`.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Counters {
    /// The size of the blocks that it has written.
    pub bytes_written: u64,
    pub state_transfers: u64,
}

impl GroupStatus {
    pub(crate) fn of(group: &Group) -> Self {
        let (replica, log) = (&group.replica, group.replica.log());
        let durable = replica.durable();
        let obstacle = replica.change_obstacle();
        Self {
            group: replica.config().group,
            status: replica.status(),
            view: replica.view(),
            is_primary: replica.is_primary() && replica.status() == Status::Normal,
            head: log.head(),
            head_checksum: log.identity(log.head()).unwrap_or_default(),
            commit_min: replica.commit_min(),
            checkpoint: replica.checkpoint(),
            digest: replica.digest(&group.machine),
            is_spare: replica.is_spare(),
            is_joining: replica.is_joining(),
            has_entered: durable.has_entered(replica.view()),
            has_joined_view: replica.status() == Status::Normal
                && durable.log_view == replica.view(),
            is_sealed: replica.is_sealed(),
            waits_for: obstacle
                .iter()
                .flat_map(|it| it.machines().iter())
                .collect(),
            change_obstacle: obstacle.map(|it| it.to_string()),
            step_down_obstacle: replica.step_down_obstacle().map(|it| it.to_string()),
            blocker: engine::diagnosis::replica_blocker(replica),
        }
    }

    /// The number and members of its configuration. A wiped replica knows neither until it adopts a view.
    fn configuration(&self, replica_count: u8) -> Option<(u8, ReplicaSet)> {
        let is_blank =
            self.status == Status::Rebuilding && (self.view, self.head) == (View(0), Op(0));
        (!is_blank).then(|| (self.view.configuration(), self.view.members(replica_count)))
    }

    /// For `vsr-node status --json`, with the view unpacked.
    pub(crate) fn to_json(&self, replica_count: u8) -> Value {
        let mut value = json!(self);
        value["view"] = json!(self.view.count());
        let (number, members) = self.configuration(replica_count).unwrap_or_default();
        value["configuration"] = json!(number);
        value["members"] = json!(members);
        value
    }

    /// What keeps this primary from handing over, to complete "waiting for".
    pub(crate) fn obstacle(&self) -> Option<String> {
        let obstacle = self.change_obstacle.as_ref()?;
        Some(format!("{obstacle} (group {})", group_name(self.group)))
    }

    /// For the table of `vsr-node status`.
    pub(crate) fn to_row(&self, replica_count: u8) -> String {
        let status = json!(self.status);
        let status = match status.as_str().unwrap_or_default() {
            _ if self.is_primary => "primary",
            "rebuilding" => "rebuilding",
            _ if self.is_joining => "joining",
            "normal" if self.is_spare => "spare",
            "normal" => "backup",
            other => other,
        };
        let (group, view) = (group_name(self.group), self.view.count());
        let (configuration, members) = match self.configuration(replica_count) {
            Some((number, members)) => (number.to_string(), ids_text(members)),
            None => ("unknown".to_owned(), "unknown".to_owned()),
        };
        let [head, commit, checkpoint] = [self.head.0, self.commit_min.0, self.checkpoint.0];
        format!(
            "{group:<6} {status:<16} {view:>5} {head:>8} {commit:>8} {checkpoint:>11} {configuration:>14}  {members}"
        )
    }
}

/// A group's name as in scripts, given that `vsr-node` creates no groups after the first ones.
pub(crate) fn group_name(group: GroupId) -> String {
    match group.0 {
        0 => "meta".to_owned(),
        id => format!("g{}", id - 1),
    }
}
