//! Deferred acks, and the inputs that release them.

use std::rc::Rc;

use crate::ids::{Incarnation, Op, ReplicaId};
use crate::protocol::message::{Message, StartView};
use crate::protocol::testing::{Cluster, SMALL_WAL};

fn has_counted_itself(cluster: &Cluster, op: u64) -> bool {
    let mut acks = cluster.replica(0).acks();
    acks.any(|(at, holders)| at == Op(op) && holders.contains(ReplicaId(0)))
}

/// Returns a cluster with R2 partitioned, in which replica `r` has synced op 4 but not op 3. A
/// pending superblock write holds the headers of both ops.
fn cluster_with_unsynced_gap(r: u8) -> Cluster {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(0);
    cluster.isolate(2);
    cluster.slow_disk(r);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.finish_op(r, 2);
    cluster.run(u64::from(SMALL_WAL.heartbeat_ticks));
    cluster.write(0, 0);
    cluster.write(0, 0);
    cluster.run_until_idle();
    cluster.finish_snapshot(r);
    cluster.finish_op(r, 4);
    cluster
}

#[test]
fn backup_acks_past_an_unsynced_op_once_its_header_is_in_the_superblock() {
    let mut cluster = cluster_with_unsynced_gap(1);
    assert_eq!(cluster.acks_sent(1), [1, 2]);
    cluster.finish_superblock(1);
    assert_eq!(cluster.acks_sent(1), [1, 2, 4]);
    cluster.finish_op(1, 3);
    assert_eq!(cluster.acks_sent(1), [1, 2, 4, 3], "each op is acked once");
}

#[test]
fn primary_acks_past_an_unsynced_op_once_its_header_is_in_the_superblock() {
    let mut cluster = cluster_with_unsynced_gap(0);
    assert!(!has_counted_itself(&cluster, 4));
    cluster.finish_superblock(0);
    assert!(has_counted_itself(&cluster, 4));
    assert!(!has_counted_itself(&cluster, 3));
    cluster.finish_op(0, 3);
    assert_eq!(
        cluster.replica(0).commit_max(),
        Op(4),
        "R0 and R1 are a quorum"
    );
}

#[test]
fn checkpointed_ops_are_acked_once_the_lost_snapshot_is_fetched() {
    let mut cluster = Cluster::with_knobs(3, SMALL_WAL);
    cluster.warm_up(3);
    cluster.crash(2);
    cluster.lose_snapshots(2);
    for r in [0, 1] {
        cluster.hold(r, 2);
    }
    cluster.restart(2);
    cluster.run_until_idle();
    assert_eq!(cluster.replica(2).checkpoint(), Op(4));
    assert!(!cluster.replica(2).has_checkpoint_state());
    // The new primary's `commit_max` (op 3) is below R2's checkpoint (op 4).
    let header = |op| Rc::clone(cluster.replica(1).log().header(Op(op)).unwrap());
    let start = StartView {
        commit_max: Op(3),
        suffix: vec![header(4)],
        answers: Incarnation(0),
        checkpoint: Op(2),
    };
    cluster.clear_history();
    cluster.inject(1, 2, 1, Message::StartView(Rc::new(start)));
    cluster.run_until_idle();
    assert!(cluster.acks_sent(2).is_empty());
    cluster.heal();
    assert!(cluster.run_until(200, |cluster| cluster.replica(2).has_checkpoint_state()));
    assert_eq!(cluster.acks_sent(2), [4]);
}
