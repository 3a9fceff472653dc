//! Rare schedules that sweeps have found, most of them shrunk.

use vsr::events::mark::Mark;
use vsr::ids::{GROUP_METADATA, ReplicaId};

use crate::run::Simulation;
use crate::testing::{assert_reached, manual_page, simulate, simulate_to_convergence};

#[test]
fn a_replica_may_execute_and_then_install_a_snapshot_in_one_tick() {
    let url = "v=1&seed=46384464&replicas=4&clients=2&delay-mean=1&load=0.005&retry=30&heartbeat=7&heartbeat-wait=20\
        &vote-resend=7&prepare-resend=4&probe=13&state-chunk=4096&shards=3&offset-quorum=0.5&view-change-quorum=1\
        &members=012&act=38.members.023_51.members.0123_51.write.c0.to0_55.crash.0_55.crash.1_55.crash.2_55.crash.3\
        _56.restart.1_56.restart.2_56.restart.3_62.restart.0_62.load.1000000_202.crash.0_202.crash.1_202.crash.2\
        _202.crash.3_203.restart.0_203.restart.3_272.restart.2";
    simulate_to_convergence(url, 4_001);
}

#[test]
fn a_claim_is_not_given_the_log_that_was_sent_to_an_earlier_disk() {
    let url = "v=1&seed=46962653&replicas=5&clients=3&load=0&probe=78&ordered=yes&view-change-quorum=4&regions=3\
        &region-latency=25&act=1.cut.3-0124_1.crash.0_2.restart.0_2085.crash.3_2223.write.c0.to1_2224.wipe.3\
        _2225.restart.3_2273.join.3-0124_2273.write.c2.to1_2303.crash.3_2304.wipe.3_2305.restart.3";
    simulate_to_convergence(url, 4_001);
}

#[test]
fn views_back_off_while_none_commits_the_op_that_it_inherited() {
    let url = "v=1&seed=46673591&replicas=4&delay-mean=1&load=0&retry=15&heartbeat=14&heartbeat-wait=40&view-change-wait=13\
        &vote-resend=7&abdicate=125&repair-retry=26&shards=2&regions=bbbab&members=023\
        &act=31.filter.0to123.Prepare-RepairPrepare_31.write.c0.to0";
    simulate_to_convergence(url, 4_001);
}

#[test]
fn an_inherited_handover_commits_after_a_members_second_wipe() {
    let url = "v=1&seed=46818398&clients=4&loss=0.05&replay=0.1&load=0.05&retry=30&heartbeat=7&heartbeat-wait=20\
        &view-change-wait=25&vote-resend=7&vote-expiry=30&prepare-resend=4&abdicate=125&probe=13&repair-retry=13\
        &pipeline=1&sessions=2&tear=0.5&shell=1&durability=replicated&replication-quorum=3&view-change-quorum=2\
        &act=103.crash.0_104.wipe.2_105.restart.2_105.restart.0_173.crash.2_174.wipe.2_175.restart.2_241.tear.0\
        _258.write.c1.to0_330.crash.0_331.wipe.0_332.restart.0_403.crash.0_404.wipe.0_405.restart.0_471.step-down.1\
        _541.write.c0.to1_543.crash.0_544.wipe.0_545.restart.0_826.members.2_826.write.c0.to1_828.crash.2_830.restart.2\
        _894.crash.0_895.wipe.0_1001.settle";
    simulate_to_convergence(url, 1_002);
}

#[test]
fn a_spare_with_a_corrupt_snapshot_learns_of_a_topic_partition_that_needs_it() {
    let url = "v=1&seed=46761194&replicas=5&clients=2&loss=0.01&replay=0.02&delay-mean=1&load=0&retry=300&heartbeat=14\
        &heartbeat-wait=40&view-change-wait=50&vote-resend=14&vote-expiry=60&prepare-resend=8&abdicate=250&probe=26\
        &repair-retry=26&repair-chunk=2&pipeline=6&tear=0.5&retention=32&state-chunk=4096&durability=replicated\
        &regions=abaca&client-regions=3&members=012&act=31.create.c0_31.members.34_32.write.c1.to0.meta_47.load.0\
        _59.crash.0_59.crash.1_59.corrupt-snapshot.1.meta_201.restart.1_201.write.c1.to0\
        _206.filter.0134to2.Prepare-RepairPrepare_573.crash.0_573.corrupt-snapshot.0.meta_573.crash.1_1559.dup.4to3.38\
        _1559.delay-packet.4to3.38.2000000_1561.settle";
    simulate_to_convergence(url, 1_562);
}

#[test]
fn an_idle_primary_makes_way_for_a_backup_that_can_hand_over() {
    let url = "v=1&seed=46259074&replicas=4&clients=2&load=1&retry=123&heartbeat=14&heartbeat-wait=38&view-change-wait=25\
        &vote-resend=14&vote-expiry=30&prepare-resend=8&abdicate=125&probe=7&probe-attempts=4&repair-retry=7&pipeline=2\
        &slots=16&sessions=2&tear=1&ack-quorum-ratio=1&shell=1&durability=replicated&jitter=no&members=012&act=32.fill.0\
        _272.slow.1.300_542.members.02_542.filter.013to2.Commit-StartViewChange-DoViewChange-StartView_630.settle";
    simulate_to_convergence(url, 631);
}

#[test]
fn an_idle_primary_makes_way_if_every_report_comes_too_late() {
    let url = "v=1&seed=46842687&replicas=5&partitions=3&delay-mean=1&load=1&retry=30&heartbeat=7&heartbeat-wait=40\
        &view-change-wait=100&vote-resend=28&vote-expiry=56&prepare-resend=4&abdicate=500&probe=13&probe-attempts=8\
        &repair-retry=26&pipeline=4&slots=16&plane=metadata&state-chunk=4096&offset-quorum=0.5&replication-quorum=2\
        &members=014&act=31.members.23_31.cut.0-1234_32.join.0-1234_37.members.0134_37.delay.1234to0.300.exact\
        _301.write.c0.to0.g1_541.step-down.0_1021.members.14\
        _1021.filter.01234to01234.Prepare-RepairPrepare-RequestStateTransfer-Login-LoginReply.g1_1021.write.c0.to0.g1\
        _1051.settle";
    simulate_to_convergence(url, 1_052);
}

#[test]
fn a_wiped_spare_opens_its_topic_partition_once_it_reaches_the_metadata_primary() {
    let url = "v=1&seed=46557657&replicas=4&clients=3&delay-mean=1&heartbeat=7&heartbeat-wait=20&view-change-wait=25\
        &prepare-resend=4&abdicate=125&probe=13&repair-chunk=1&slots=1024&tear=0.5&plane=consumer&ack-quorum-ratio=1\
        &retention=32&state-chunk=64&durability=replicated&members=123&act=211.crash.3_211.mute.3-1_212.wipe.3\
        _351.members.012_361.filter.023to1.Commit-DoViewChange-StateTransferTarget-StateChunk_365.settle";
    simulate_to_convergence(url, 366);
}

#[test]
fn the_deadline_allows_for_the_repair_of_a_replica_that_is_still_booting() {
    let url = "v=1&seed=46056534&replicas=2&clients=4&delay-mean=1&load=0&retry=8&heartbeat=14&heartbeat-wait=40\
        &view-change-wait=50&vote-resend=14&vote-expiry=60&prepare-resend=8&abdicate=250&probe=26&repair-retry=26\
        &repair-chunk=1&pipeline=1&slots=1024&state-chunk=64&durability=replicated&replication-quorum=1\
        &view-change-quorum=2&regions=3&client-regions=3&region-latency=2-2-1&act=1043.load.1000000_1883.crash.0\
        _1883.crash.1_2023.settle";
    simulate_to_convergence(url, 2_024);
}

#[test]
fn the_deadline_allows_for_queued_requests() {
    let writes = "_200.write.c0.queued".repeat(100);
    let url = format!(
        "v=1&replicas=2&load=0&regions=2&region-latency=25&heartbeat=42&heartbeat-wait=120&view-change-wait=39\
        &vote-expiry=90&vote-resend=21&abdicate=375&act=1.warm.1{writes}"
    );
    simulate_to_convergence(&url, 201);
}

#[test]
fn a_single_member_inherits_no_corrupt_slot_whenever_it_restarts() {
    // Ops 3 to 10 share their slots with the ops just after the handover.
    let damage = String::from_iter((3..=10).map(|op| format!("_a0.corrupt.0.op{op}.both")));
    for durability in ["persisted", "replicated"] {
        for delay in (0..120).step_by(2) {
            let url = format!(
                "v=1&load=0&slots=16&pipeline=1&durability={durability}&do=0.warm.17{damage}_a50.members.0\
                _a{delay}.crash.0_a1.restart.0_a1500.warm.1_a0.crash.0_a1.restart.0"
            );
            let sim = simulate_to_convergence(&url, 2_500);
            assert!(sim.record().oracles.is_within_atlas(), "{url}");
            assert_reached(&sim, Mark::SlotCleared);
        }
    }
}

#[test]
fn a_slow_member_enters_on_disk_before_it_stores_a_views_log() {
    for (seed, factor) in (1..=20).flat_map(|seed| [10, 20, 40].map(|it| (seed, it))) {
        let url = format!(
            "v=1&seed={seed}&replicas=4&load=0&delay-mean=1&probe=13&act=90.slow.2.{factor}_100.members.012"
        );
        let superblock = |sim: &Simulation| {
            let storage = sim
                .simulator()
                .cluster
                .storage(ReplicaId(2), GROUP_METADATA);
            storage.superblock().unwrap()
        };
        let mut sim = simulate(&url, 100);
        assert!(sim.run_until(2_000, |it| superblock(it).view.configuration() == 2));
        assert!(superblock(&sim).has_just_entered(), "{url}");
    }
}

#[test]
fn a_new_primary_asks_a_peer_that_has_the_op_before_one_that_is_paused() {
    let url = "v=1&seed=420&replicas=6&members=0123&load=0.05&act=50.pause.2_3500.step-down.0";
    let waits = simulate(url, 4_500).outages();
    assert!(waits.iter().all(|it| it.ticks < 100), "{waits:?}");
}

/// A limit: R0's older log has a corrupt slot without a header, so it abstains on an entry of a view that it never joined.
#[test]
fn an_op_that_is_corrupt_in_two_different_logs_waits_for_the_last_replica() {
    let url = "v=1&replicas=4&clients=2&replication-quorum=3&view-change-quorum=3&load=0&retry=20&view-change-wait=100\
        &do=0.warm.1_a20.cut.0-123_a0.cut.c0-123_a0.cut.c1-123_a0.write.c0_a0.write.c1_a700.cut.1-23_a0.join.c0-1\
        _a100.crash.0_a0.crash.1_a0.crash.2_a0.crash.3_a0.corrupt.1.op5.both_a0.corrupt.0.op5.both_a0.heal\
        _a1.restart.0_a0.restart.1_a0.restart.2_a0.never-reply_a2000.never-reply.off_a0.restart.3_a0.expect-reply.3000";
    simulate_to_convergence(url, 4_000);
}

#[test]
fn urls_of_the_known_limits_violate_the_invariants_that_the_manual_names() {
    let page = manual_page("protocol");
    let urls = page.lines().filter(|line| line.starts_with("v=1"));
    let violated = Vec::from_iter(urls.map(|url| {
        let (_, at) = url.rsplit_once("&at=").unwrap();
        simulate(url, at.parse().unwrap()).verdict().text[..3].to_owned()
    }));
    assert_eq!(violated, ["I16", "I13"]);
}

/// The primary cannot reach R1, which votes while it fetches a snapshot, and then catches up without it.
#[test]
fn a_backup_that_abandons_a_transfer_goes_on_asking_its_peers_for_the_log() {
    let url = "v=1&seed=111010350&replicas=9&faults=swarm-4&repair-chunk=8&pipeline=2&slots=24&sessions=2\
        &ack-quorum-ratio=0.5&retention=128&state-chunk=64&durability=replicated&act=1942.write.c0.queued_1942.settle";
    let sim = simulate(url, 21_000);
    assert_eq!(sim.violations(), []);
    assert_eq!(sim.verdict().kind, crate::run::VerdictKind::Converged);
}
