//! Scripted data loss in a `replicated` group. `model.rs` and `deep_model.rs` check every short history.

use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::protocol::entry::Header;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{DoViewChange, DvcEntry, Inventory, Vote};
use crate::protocol::superblock::Durability;
use crate::protocol::testing::{Cluster, SMALL_WAL, chain_after};
use crate::protocol::view_change::dvc_merge::merge;

#[test]
fn ops_that_a_replica_skipped_for_a_state_transfer_survive() {
    for is_rebooted in [false, true] {
        let mut cluster = Cluster::with_durability(3, SMALL_WAL, Durability::Replicated);
        cluster.warm_up(0);
        cluster.slow_disk(2);
        for op in 2..=8 {
            if op == 5 {
                cluster.run(u64::from(SMALL_WAL.heartbeat_ticks));
                cluster.slow_disk(0);
                cluster.slow_disk(1);
            }
            cluster.write(0, 0);
            cluster.run_until_idle();
        }
        // Only R2 has ops 5 and 6 on disk, and it cannot execute them without the checkpoint of op 4.
        cluster.finish_op(2, 5);
        cluster.finish_op(2, 6);
        cluster.crash(2);
        cluster.block(0, 2, MessageKind::StateTransferTarget);
        cluster.block(1, 2, MessageKind::StateTransferTarget);
        cluster.restart(2);
        cluster.fast_disk(2);
        assert_eq!(cluster.replica(2).log().floor(), Op(7));
        for r in 0..2 + u8::from(is_rebooted) {
            cluster.crash(r);
            cluster.fast_disk(r);
            cluster.restart(r);
        }
        cluster.heal();
        let has_recovered = |it: &Cluster| (0..3).all(|r| it.replica(r).commit_min() == Op(6));
        assert!(cluster.run_until(5_000, has_recovered));
        cluster.assert_replicas_agree();
    }
}

/// The log of a restarted replica that lists `log`, holds `bodies` and has executed nothing.
fn restarted(log_view: u32, log: &[Rc<Header>], bodies: &[Rc<Header>]) -> DoViewChange {
    let entry = |header: &Rc<Header>| DvcEntry {
        op: header.op,
        header: Some(Rc::clone(header)),
        vote: if bodies.contains(header) {
            Vote::Present
        } else {
            Vote::Nack
        },
    };
    DoViewChange {
        log_view: View(log_view),
        commit_max: log[0].op,
        head: log[log.len() - 1].op,
        entries: log.iter().chain(bodies).map(entry).collect(),
        uncertain: false,
        trusted: false,
        rebuilding: false,
        checkpoint: Op(0),
        lives: Default::default(),
        inventory: Some(Inventory {
            executed: Op(0),
            header: Some(Rc::new(Header::root(GROUP_PARTITION_0))),
            bodies: bodies.iter().map(|header| header.op).collect(),
        }),
    }
}

#[test]
fn a_body_from_a_replaced_log_is_not_a_copy() {
    let headers = |parent: &Header, view, length| -> Vec<_> {
        let chain = chain_after(parent, view, length);
        chain.iter().map(|it| Rc::clone(&it.header)).collect()
    };
    // View 1 replaced ops 2 to 4 of view 0.
    let old = headers(&Header::root(GROUP_PARTITION_0), 0, 4);
    let new = [&old[..1], &headers(&old[0], 1, 3)].concat();
    let stale = restarted(0, &old, &old);
    let chosen = |a: DoViewChange, b: DoViewChange| merge(&[&stale, &a, &b], 3).unwrap().suffix;
    let restarted = |log_view, log: &[Rc<Header>], bodies: &[Rc<Header>]| {
        let mut dvc = restarted(log_view, log, bodies);
        let (op, header, vote) = (Op(1), Some(Rc::clone(&old[0])), Vote::Abstain);
        dvc.entries.insert(0, DvcEntry { op, header, vote });
        dvc
    };
    // The lineage says that view 0 ends at op 1.
    let without_bodies = || restarted(1, &new[2..], &[]);
    assert_eq!(chosen(without_bodies(), without_bodies()), old[..1]);
    // No header links op 2 of view 1 to op 4, but the lineage names its view.
    let holder = restarted(1, &new[3..], &new[1..2]);
    assert_eq!(chosen(holder, restarted(1, &new[3..], &[])), new[..2]);
}
