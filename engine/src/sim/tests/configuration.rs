//! A replica with the wrong cluster size refuses to start, or after a wipe is ignored by peers.

use vsr::Replica;
use vsr::events::host::HostEvent;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::ids::{GROUP_METADATA, ReplicaId};
use vsr::io::Status;

use crate::testing::{
    act_and_run, assert_converges, count_protocol_events, inspect_replica, rejection_reasons,
    simulate,
};

#[test]
fn wrong_cluster_size_keeps_a_replica_down_until_a_normal_restart() {
    for count in [4, 5, 9] {
        let url = format!("v=1&partitions=2&load=0.5&do=a300.crash.2_a20.boot.2.{count}");
        let mut sim = simulate(&url, 800);
        assert!(!sim.is_up(ReplicaId(2)), "{count}");
        let refused = |replica: ReplicaId, event: &ProtocolEvent| {
            let ProtocolEvent::Hosting(HostEvent::OtherRoster { disk, started }) = event else {
                return false;
            };
            assert_eq!((disk.replica, started.replica), (replica, replica));
            assert_eq!(disk.group, GROUP_METADATA);
            (disk.replica_count, started.replica_count) == (3, count)
        };
        assert_eq!(count_protocol_events(&sim, refused), 1, "{count}");
        assert!(sim.violations().is_empty(), "no invariant is violated");
        act_and_run(&mut sim, "restart.2", 300);
        assert!(sim.is_up(ReplicaId(2)), "{count}");
        assert_converges(&mut sim);
    }
}

#[test]
fn peers_ignore_a_wiped_replica_started_with_the_wrong_cluster_size() {
    for count in [4, 9] {
        let script = format!("a300.crash.2_a1.wipe.2_a1.boot.2.{count}");
        let mut sim = simulate(&format!("v=1&partitions=2&load=0.5&do={script}"), 2_000);
        let status = inspect_replica(&sim, ReplicaId(2), GROUP_METADATA, Replica::status);
        assert_eq!(status, Status::Rebuilding, "{count}");
        let refused = |replica: ReplicaId, event: &ProtocolEvent| {
            let ProtocolEvent::MessageIgnored { from, reason, .. } = event else {
                return false;
            };
            let (theirs, ours) = (count, 3);
            replica != ReplicaId(2)
                && *from == Some(ReplicaId(2))
                && *reason == Ignored::OtherRoster { theirs, ours }
        };
        assert!(count_protocol_events(&sim, refused) > 10, "{count}");
        let recorded =
            |_, event: &ProtocolEvent| matches!(event, ProtocolEvent::LifeRecorded { .. });
        assert_eq!(count_protocol_events(&sim, recorded), 0, "{count}");
        sim.act("crash.2").unwrap();
        act_and_run(&mut sim, "restart.2", 500);
        assert_eq!(sim.totals().rebuilds, 3, "{count}");
        assert_converges(&mut sim);
    }
}

/// Starting with the wrong size is an operator error, which quiesce heals like any other fault.
#[test]
fn quiesce_phase_corrects_a_wrong_cluster_size() {
    let script = "a300.crash.2_a1.wipe.2_a1.boot.2.4";
    let mut sim = simulate(&format!("v=1&load=0.5&do={script}"), 1_000);
    let status = |sim: &_| inspect_replica(sim, ReplicaId(2), GROUP_METADATA, Replica::status);
    assert_eq!(status(&sim), Status::Rebuilding);
    assert_converges(&mut sim);
    // Its peers rebuild it only once it has restarted with their cluster size.
    assert_eq!(status(&sim), Status::Normal);
}

#[test]
fn boot_requires_a_crashed_replica_and_with_the_right_size_equals_restart() {
    let url = "v=1&load=0.5&act=100.boot.1.5_200.crash.1_201.boot.1.3";
    let mut sim = simulate(url, 600);
    assert_eq!(rejection_reasons(&sim), ["R1 is already running"]);
    assert!(sim.is_up(ReplicaId(1)));
    assert_converges(&mut sim);
}
