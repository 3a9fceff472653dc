//! Scripted data loss in a `replicated` group. `model.rs` and `deep_model.rs` check every short history.

use std::rc::Rc;

use crate::ids::{GROUP_PARTITION_0, Op, View};
use crate::testing::simulate_to_convergence;
use crate::vsr::entry::Header;
use crate::vsr::kind::MessageKind;
use crate::vsr::message::{DoViewChange, DvcEntry, Inventory, Vote};
use crate::vsr::superblock::Durability;
use crate::vsr::testing::{Cluster, SMALL_WAL, chain_after};
use crate::vsr::view_change::dvc_merge::merge;

/// R2 learns that ops are committed. Then R0 and R1 crash before either has written them.
const LOSS: &str = "v=1&durability=replicated&load=0&delay-mean=1&heartbeat=10&heartbeat-wait=50\
    &view-change-wait=100&probe=10&vote-resend=10&retry=20&do=0.warm.2_a20.slow.0.1000_a0.slow.1.1000\
    _a0.filter.01to2.Prepare-RepairPrepare_a0.write.c0_a20.write.c0_a60.crash.0_a0.crash.1\
    _a0.slow.0.1_a0.slow.1.1_a0.heal_a1.restart.0_a0.restart.1";

fn acked_ops_lost(link: &str) -> u64 {
    simulate_to_convergence(link, 3_000).totals().acked_ops_lost
}

#[test]
fn group_recovers_from_lost_commits_and_reports_them() {
    assert_eq!(acked_ops_lost(LOSS), 2);
}

#[test]
fn a_replica_that_missed_the_loss_does_not_revive_lost_ops() {
    for writes in 0..3 {
        let writes = "_a100.write.c0".repeat(writes);
        let link = format!(
            "{LOSS}_a0.filter.01to2.StartView_when-r1-primary.cut.01-2{writes}_a100.pause.1_a0.join.01-2"
        );
        assert_eq!(acked_ops_lost(&link), 2);
    }
}

#[test]
fn fsynced_ops_below_a_lost_op_survive_although_no_replica_has_executed_them() {
    // R2 has ops 1 to 7 on disk and knows the header of op 9. Ops 8 and 9 (requests #7 and #8) reach no disk.
    let link = "v=1&load=0&delay-mean=1&durability=replicated&do=0.warm.1_a20.slow.0.999_a0.slow.1.999\
        _a0.warm.5_a20.crash.2_a0.warm.2_a0.restart.2_a40.crash.0_a0.crash.1_a0.slow.0.1_a0.slow.1.1\
        _a1.restart.0_a0.restart.1_a0.expect-executed-c0-6-012_a0.expect-not-r0-head-8";
    assert_eq!(acked_ops_lost(link), 2);
}

#[test]
fn an_entry_that_a_later_view_restored_survives_the_loss_of_the_entries_above_it() {
    // View 1 replaces op 7, and a later view restores and commits it. A power cut then takes ops 8 and 9.
    let link = "v=1&clients=3&delay-mean=1&load=0&heartbeat=5&heartbeat-wait=30&view-change-wait=60\
        &durability=replicated&do=0.warm.1_a20.cut.0-12_a0.write.c0_a0.filter.1to2.Prepare-Commit-StartView\
        _when-r1-primary.write.c1.to1_when-r1-disk-7.cut.1c1-02_a0.join.0-2_when-r2-disk-7.expect-replied-c0-2\
        _a0.slow.0.1000_a0.slow.2.1000_a0.write.c2_when-reply.write.c2_when-reply.slow.0.1_a0.slow.2.1\
        _a10.join.1-02_a0.filter.02to012.Prepare-Commit-RepairPrepare_when-new-view.crash.1_a15.crash.0\
        _a0.crash.2_a0.heal_a1.restart.0_a0.restart.1_a0.restart.2";
    assert_eq!(acked_ops_lost(link), 2);
}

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
