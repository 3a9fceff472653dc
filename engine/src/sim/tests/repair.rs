//! Log repair. A lagging replica fetches each op's body once, in as few requests as the chunk size
//! allows. A larger chunk is never slower, even on a link with little capacity.

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{GROUP_PARTITION_0, Op, ReplicaId};
use vsr::log::SlotState;
use vsr::message::MessageKind;

use crate::run::Simulation;
use crate::testing::{assert_converges, count_protocol_events, simulate, simulate_to_convergence};

fn commit_min(sim: &Simulation, replica: u8) -> Op {
    sim.replica(ReplicaId(replica)).unwrap().commit_min
}

/// Lets R1 catch up after an outage. Returns the number of ops missed, repair requests, bodies
/// received, and ticks until R1 has executed those ops.
fn catch_up(chunk: u64, capacity: u32) -> (u64, u64, u64, u64) {
    let url = format!(
        "v=1&seed=211&load=0&retry=100&delay-mean=1&slots=8192&repair-chunk={chunk}&capacity={capacity}\
         &act=100.crash.1_100.load.1000000_3100.load.0_3200.restart.1"
    );
    let mut sim = simulate(&url, 3_200);
    let head = commit_min(&sim, 0);
    let is_behind = |sim: &Simulation| {
        sim.replica(ReplicaId(1))
            .is_none_or(|it| it.commit_min < head)
    };
    let mut ticks = 0;
    while is_behind(&sim) {
        sim.advance_ticks(1);
        ticks += 1;
        assert!(ticks < 5_000, "{url}");
    }
    let record = sim.record();
    let delivered = |kind| record.delivered[kind as usize];
    let (requests, bodies) = (MessageKind::RequestPrepares, MessageKind::RepairPrepare);
    (head.0 - 1, delivered(requests), delivered(bodies), ticks)
}

#[test]
fn repair_batches_requests_and_fetches_each_op_once() {
    for capacity in [16, 64, 250] {
        let mut fastest = u64::MAX;
        for chunk in [8, 32, 128, 1_024] {
            let (gap, requests, bodies, ticks) = catch_up(chunk, capacity);
            let case =
                format!("{gap} ops, chunk {chunk}, capacity {capacity}: {requests} requests");
            assert!(gap > 200, "{case}");
            assert!(requests <= (2 * gap).div_ceil(chunk), "{case}");
            assert_eq!(bodies, gap, "{case}");
            assert!(ticks <= fastest, "{case}, {ticks} ticks after {fastest}");
            fastest = ticks;
        }
    }
}

#[test]
fn repair_serves_an_entry_from_memory_if_its_write_was_misdirected() {
    // R2 can reach only R1, whose disk has op 4 in the slot of op 3.
    let script = "0.warm.1_a0.crash.2_a1.warm.3_a0.misdirect.1.op4.op3_a0.cut.2-0_a100.restart.2";
    let url = format!("v=1&seed=211&clients=1&load=0&retry=100&delay-mean=1&do={script}");
    let sim = simulate(&url, 600);

    assert_eq!(commit_min(&sim, 1), Op(5));
    assert_eq!(commit_min(&sim, 2), Op(5));
}

/// R0 restarts with view 1's header for op 2, view 0's body in that WAL slot, and a gap at op 3.
#[test]
fn stale_body_does_not_replace_a_listed_header_below_a_gap() {
    let url = "v=1&seed=203004419&replicas=4&clients=2&delay-mean=1&load=0&retry=78&heartbeat-wait=66\
        &durability=replicated&act=1.cut.0-123_81.join.0-123_89.mute.1-23_89.slow.0.32_89.write.c0.to1\
        _92.slow.0.1_92.write.c1.to1_100.join.01-23_100.crash.1_100.crash.0_101.restart.0_102.restart.1";
    let mut sim = simulate(url, 213);
    let group = sim
        .simulator()
        .group(ReplicaId(0), GROUP_PARTITION_0)
        .unwrap();
    let states = [2, 3].map(|op| group.borrow().replica.log().state(Op(op)));
    assert_eq!(states, [SlotState::Known, SlotState::Missing]);
    sim.advance_ticks(1_000);
    assert_converges(&mut sim);
    assert_eq!((sim.totals().replies, sim.totals().acked_ops_lost), (2, 0));
}

/// R3 needs op 10 or later to reach its head, but the primary is cut off and R1 has only op 8.
#[test]
fn lagging_replica_takes_the_only_snapshot_within_reach() {
    let url = "v=1&seed=210226166&replicas=4&clients=3&delay-mean=1&retry=29&heartbeat=30&heartbeat-wait=70\
        &view-change-wait=240&vote-resend=14&vote-expiry=252&prepare-resend=4&abdicate=250&probe=13\
        &repair-retry=52&pipeline=4&slots=16&tear=1&durability=replicated&jitter=no&view-change-quorum=4\
        &act=31.load.1000000_31.write.c0.to0_61.load.0_61.cut.0-123_3148.heal";
    let mut sim = simulate(url, 200);
    assert_eq!(commit_min(&sim, 3), Op(4));
    sim.advance_ticks(2_900);
    assert_eq!(commit_min(&sim, 3), Op(8));
    sim.advance_ticks(100);
    assert_converges(&mut sim);
}

/// R2's snapshot is corrupted after op `head`. Until the next tick it reaches only R1, which stopped at op 12.
fn corrupt_snapshot_beside_a_lagging_peer(head: u64) -> Simulation {
    let url = format!(
        "v=1&replicas=5&load=0&delay-mean=1&slots=16&pipeline=4&do=0.warm.1_a0.load.1000000\
        _when-commit-12.crash.1_when-commit-{head}.load.0_a100.crash.2_a0.corrupt-snapshot.2\
        _a0.filter.034to12.StateChunk_a1.restart.1_a0.restart.2_a50.cut.034-12_6001.heal"
    );
    simulate(&url, 6_000)
}

#[test]
fn corrupt_snapshot_that_could_be_recomputed_is_reported_and_fetched_after_healing() {
    let mut sim = corrupt_snapshot_beside_a_lagging_peer(26);
    sim.advance_ticks(2_000);
    assert_eq!([1, 2].map(|it| commit_min(&sim, it)), [Op(26); 2]);
    let violations = sim.violations();
    assert_eq!(violations.len(), 1, "{violations:?}");
    assert!(violations[0].text.contains("from R1's older snapshot"));
}

#[test]
fn peer_is_no_source_for_a_corrupt_snapshot_that_neither_can_recompute() {
    let mut sim = corrupt_snapshot_beside_a_lagging_peer(50);
    for replica in [1, 2].map(ReplicaId) {
        let wal = sim.simulator().wal_prepares(replica, GROUP_PARTITION_0);
        assert!(wal.iter().all(|it| it.header.op != Op(20)));
    }
    assert_eq!([1, 2].map(|it| commit_min(&sim, it)), [Op(8), Op(0)]);
    assert_eq!(sim.violations(), []);
    sim.advance_ticks(10);
    assert_converges(&mut sim);
}

/// R1 has op 3 only in its checkpoint, and says so 60 ticks later, when R2 is already asking R0, which is down.
#[test]
fn late_report_of_an_overwritten_op_starts_a_state_transfer() {
    let url = "v=1&load=0&slots=16&pipeline=4&jitter=no&repair-retry=50&delay-mean=1\
        &do=0.warm.1_a20.crash.2_a0.warm.9_a50.corrupt.1.op3.both_a0.crash.0_a0.delay.1to2.60_a0.restart.2";
    let mut sim = simulate(url, 6_000);
    assert!(commit_min(&sim, 1) > Op(8));
    assert_eq!(commit_min(&sim, 2), commit_min(&sim, 1));
    assert_converges(&mut sim);
}

/// R0 fills op 50 from its own WAL, and the hash chain then shows that entry to be from another log.
#[test]
fn an_entry_that_the_hash_chain_drops_no_longer_counts_as_stored() {
    let url = "v=1&seed=819&replicas=4&clients=4&partitions=2&delay-mean=1&load=0.005&heartbeat=7&heartbeat-wait=20\
               &prepare-resend=4&probe=13&repair-retry=13&slots=1024&tear=0.5&ack-quorum-ratio=1&state-chunk=4096\
               &durability=replicated\
               &act=31.load.1000000_31.write.c0.to0_104.cut.0-123_121.join.0-123_194.kill.0_195.restart.0";
    assert_eq!(simulate(url, 520).violations(), []);
}

#[test]
fn backups_repair_each_other_while_they_wait_for_a_snapshot_whose_only_holder_dies() {
    let script = "load=0&do=0.warm.1_a0.filter.12to012.RequestPrepares.g0_a0.filter.0to1.Prepare.op3.g0\
        _a0.filter.0to2.Prepare.op4.g0_a0.write.c0_when-reply.write.c0_when-reply.write.c0_when-reply.write.c0\
        _when-reply.write.c0_when-reply.write.c0_when-reply.write.c0_when-reply.write.c0_when-reply.write.c0\
        _when-reply.write.c0_when-reply.write.c0_when-reply.write.c0_when-reply.write.c0_when-reply.write.c0\
        _when-r0-commit-16.filter.0to12.StateTransferTarget.g0_a20.misdirect.0.op3.op4_a0.filter.12to0.none.g0\
        _a600.crash.0_a0.heal_a0.write.c0";
    for seed in 1..=10 {
        let url = format!("v=1&seed={seed}&{script}_a0.expect-reply");
        let sim = simulate_to_convergence(&url, 4_000);
        let is_start = |_, it: &ProtocolEvent| {
            matches!(
                it,
                ProtocolEvent::State(SnapshotEvent::TransferStarted { .. })
            )
        };
        assert!(count_protocol_events(&sim, is_start) >= 2, "{url}");
    }
}
