//! Evaluates conditions against a synthetic cluster.

use vsr::ids::{GROUP_METADATA, GROUP_PARTITION_0};

use super::*;
use crate::scenario::{Baseline, GroupCondition};

const GROUPS: [GroupId; 2] = [GROUP_METADATA, GROUP_PARTITION_0];

/// Three replicas in view 1 (R1 is primary) that executed ops 1 to 5. One client has two replies.
struct FakeCluster {
    replicas: Vec<ReplicaFacts>,
    executed: u64,
    replies: u64,
    views_started: u64,
    violated: Option<u8>,
    sessions: u32,
}

impl FakeCluster {
    fn new() -> Self {
        let facts = ReplicaFacts {
            up: true,
            status: Status::Normal,
            view: View(1),
            log_view: View(1),
            head: Op(5),
            head_checksum: Checksum(0x55),
            commit_min: Op(5),
            commit_max: Op(5),
            primary: false,
            voted: View(1),
            acks: 0,
        };
        let mut replicas = vec![facts; 3];
        replicas[1].primary = true;
        Self {
            replicas,
            executed: 2,
            replies: 2,
            views_started: 1,
            violated: None,
            sessions: 2,
        }
    }

    fn holds(&self, text: &str) -> bool {
        self.holds_since(text, &Baseline::default())
    }

    fn holds_since(&self, text: &str, since: &Baseline) -> bool {
        GroupCondition::from_text(text).unwrap().holds(self, since)
    }

    fn check(&self, hold: &[&str], fail: &[&str]) {
        for text in hold {
            assert!(self.holds(text), "{text} should hold");
        }
        for text in fail {
            assert!(!self.holds(text), "{text} should not hold");
        }
    }
}

impl ObservedCluster for FakeCluster {
    fn cluster(&self) -> Cluster {
        Cluster {
            replicas: 3,
            clients: 1,
            partitions: 1,
        }
    }

    fn groups(&self) -> &[GroupId] {
        &GROUPS
    }

    fn group(&self, name: GroupName) -> Option<GroupId> {
        match name {
            GroupName::Metadata => Some(GROUP_METADATA),
            GroupName::Partition(0) => Some(GROUP_PARTITION_0),
            GroupName::Partition(_) => None,
        }
    }

    fn replica(&self, group: GroupId, replica: ReplicaId) -> ReplicaFacts {
        let facts = self.replicas[usize::from(replica.0)];
        match group {
            GROUP_METADATA => ReplicaFacts {
                primary: replica == ReplicaId(0),
                view: View(0),
                commit_max: Op(0),
                ..facts
            },
            _ => facts,
        }
    }

    fn client(&self, _: GroupId, _: ClientId) -> ClientFacts {
        ClientFacts {
            replied: RequestNumber(self.replies),
            has_session: self.sessions > 0,
            sessions: self.sessions,
        }
    }

    fn remembers(&self, _: GroupId, replica: ReplicaId, client: ClientId) -> bool {
        self.sessions > 0 && replica == ReplicaId(1) && client == ClientId(0)
    }

    fn is_on_disk(&self, _: GroupId, replica: ReplicaId, op: Op) -> bool {
        replica == ReplicaId(2) && op <= Op(4)
    }

    fn executed(&self, _: GroupId, _: ReplicaId, _: ClientId) -> RequestNumber {
        RequestNumber(self.executed)
    }

    fn replies(&self, group: GroupId) -> u64 {
        if group == GROUP_PARTITION_0 {
            self.replies
        } else {
            0
        }
    }

    fn views_started(&self, _: GroupId) -> u64 {
        self.views_started
    }

    fn violated(&self, invariant: Option<u8>) -> bool {
        self.violated
            .is_some_and(|violated| invariant.is_none_or(|wanted| wanted == violated))
    }
}

#[test]
fn conditions_evaluate_correctly_on_a_healthy_cluster() {
    FakeCluster::new().check(
        &[
            "primary",
            "view-1",
            "same-log",
            "same-log-02",
            "replies-2",
            "replied-c0-2",
            "executed-c0-2",
            "commit-5",
            "r0-up",
            "r0-normal",
            "r0-normal-v1",
            "r1-primary",
            "r1-primary-v1",
            "r2-view-1",
            "r2-view-0",
            "r2-voted-v1",
            "r2-head-5",
            "r2-commit-5",
            "r2-executed-c0-1",
        ],
        &[
            "no-primary",
            "view-0",
            "view-2",
            "replies-3",
            "replied-c0-3",
            "executed-c0-3",
            "acks-1",
            "commit-6",
            "violation",
            "r0-down",
            "r0-primary",
            "r1-primary-v4",
            "r0-normal-v2",
            "r0-view-change",
            "r0-recovering",
            "r0-voted-v2",
            "r0-view-2",
            "r0-head-6",
            "r0-commit-6",
            "r1-acks-1",
        ],
    );
}

#[test]
fn crashed_replica_satisfies_only_down() {
    let mut cluster = FakeCluster::new();
    cluster.replicas[1].up = false;
    cluster.check(
        &["no-primary", "r1-down", "view-1", "same-log", "same-log-02"],
        &["primary", "r1-up", "r1-primary", "r1-head-1", "same-log-01"],
    );
}

#[test]
fn conditions_do_not_pass_vacuously_when_all_replicas_are_down() {
    let mut cluster = FakeCluster::new();
    for replica in &mut cluster.replicas {
        replica.up = false;
    }
    cluster.check(
        &["no-primary", "r0-down"],
        &["view-1", "same-log", "executed-c0-1", "commit-1", "primary"],
    );
}

#[test]
fn same_log_requires_equal_heads_and_full_execution() {
    let mut other_entry = FakeCluster::new();
    other_entry.replicas[2].head_checksum = Checksum(0x56);
    other_entry.check(&["same-log-01"], &["same-log", "same-log-12"]);
    let mut behind = FakeCluster::new();
    for replica in &mut behind.replicas {
        replica.commit_min = Op(4);
    }
    behind.check(&[], &["same-log", "same-log-0"]);
}

#[test]
fn reply_new_view_and_commit_count_from_the_baseline() {
    let mut cluster = FakeCluster::new();
    let since = Baseline::capture(&cluster);
    for text in ["reply", "new-view", "commit"] {
        assert!(!cluster.holds_since(text, &since), "{text}");
    }
    cluster.replies += 1;
    assert!(cluster.holds_since("reply", &since));
    cluster.views_started += 1;
    assert!(cluster.holds_since("new-view", &since));
    cluster.replicas[2].commit_max = Op(6);
    assert!(cluster.holds_since("commit", &since));
}

#[test]
fn ack_and_violation_conditions_match_the_cluster_state() {
    let mut cluster = FakeCluster::new();
    cluster.replicas[1].acks = 2;
    cluster.violated = Some(4);
    cluster.check(
        &["acks-1", "acks-2", "r1-acks-2", "violation", "violation-I4"],
        &["acks-3", "r0-acks-1", "violation-I5"],
    );
}

#[test]
fn view_change_condition_checks_status_and_view() {
    let mut cluster = FakeCluster::new();
    cluster.replicas[2].status = Status::ViewChange;
    cluster.replicas[2].view = View(2);
    cluster.check(
        &["r2-view-change", "r2-view-change-v2"],
        &["r2-view-change-v1", "r2-normal", "view-1", "view-2"],
    );
}

#[test]
fn negation_inverts_a_condition_unless_its_group_is_missing() {
    FakeCluster::new().check(
        &[
            "not-r0-primary",
            "not-view-2",
            "not-commit-6",
            "not-no-primary",
        ],
        &[
            "not-r1-primary",
            "not-view-1",
            "not-same-log",
            "primary.g1",
            "not-primary.g1",
        ],
    );
}

#[test]
fn executed_condition_checks_running_or_listed_replicas() {
    let mut cluster = FakeCluster::new();
    cluster.check(
        &["executed-c0-2-02", "executed-c0-2-1"],
        &["executed-c0-3-02"],
    );
    cluster.replicas[2].up = false;
    cluster.check(
        &["executed-c0-2", "executed-c0-2-01"],
        &["executed-c0-2-02"],
    );
}

#[test]
fn session_conditions_check_the_client_or_the_replica() {
    let mut cluster = FakeCluster::new();
    cluster.check(
        &[
            "session-c0",
            "session-c0-2",
            "r1-session-c0",
            "not-r0-session-c0",
        ],
        &["session-c0-3"],
    );
    cluster.sessions = 0;
    cluster.check(&["not-session-c0"], &["session-c0", "r1-session-c0"]);
}

#[test]
fn disk_condition_holds_for_a_crashed_replica() {
    let mut cluster = FakeCluster::new();
    cluster.check(&["r2-disk-4", "r2-disk-op4"], &["r2-disk-5", "r1-disk-1"]);
    cluster.replicas[2].up = false;
    cluster.check(&["r2-disk-4"], &["r2-head-4"]);
}
