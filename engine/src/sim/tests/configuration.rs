//! A replica with the wrong cluster size refuses to start, or after a wipe is ignored by peers.

use crate::ids::{GROUP_METADATA, ReplicaId};
use crate::run::Simulation;
use crate::testing::{
    assert_converges, count_protocol_events, inspect_replica, rejection_reasons, simulate,
    simulate_to_convergence,
};
use crate::vsr::Replica;
use crate::vsr::events::host::HostEvent;
use crate::vsr::events::protocol::{Ignored, ProtocolEvent};
use crate::vsr::io::Status;

fn is_up(session: &Simulation, replica: usize) -> bool {
    session.simulator().nodes()[replica].up
}

#[test]
fn wrong_cluster_size_keeps_a_replica_down_until_a_normal_restart() {
    for count in [4, 5, 9] {
        let link = format!("v=1&partitions=2&load=0.5&do=a300.crash.2_a20.boot.2.{count}");
        let mut session = simulate(&link, 800);
        assert!(!is_up(&session, 2), "{count}");
        let refused = |replica: ReplicaId, note: &ProtocolEvent| {
            let ProtocolEvent::Hosting(HostEvent::OtherRoster { disk, started }) = note else {
                return false;
            };
            assert_eq!((disk.replica, started.replica), (replica, replica));
            assert_eq!(disk.group, GROUP_METADATA);
            (disk.replica_count, started.replica_count) == (3, count)
        };
        assert_eq!(count_protocol_events(&session, refused), 1, "{count}");
        assert!(session.violations().is_empty(), "no invariant is violated");
        session.act("restart.2").unwrap();
        session.advance_ticks(300);
        assert!(is_up(&session, 2), "{count}");
        assert_converges(&mut session);
    }
}

#[test]
fn peers_ignore_a_wiped_replica_started_with_the_wrong_cluster_size() {
    for count in [4, 9] {
        let script = format!("a300.crash.2_a1.wipe.2_a1.boot.2.{count}");
        let mut session = simulate(&format!("v=1&partitions=2&load=0.5&do={script}"), 2_000);
        let status = inspect_replica(&session, ReplicaId(2), GROUP_METADATA, Replica::status);
        assert_eq!(status, Status::Rebuilding, "{count}");
        let refused = |replica: ReplicaId, note: &ProtocolEvent| {
            let ProtocolEvent::MessageIgnored { from, reason, .. } = note else {
                return false;
            };
            let (theirs, ours) = (count, 3);
            replica != ReplicaId(2)
                && *from == Some(ReplicaId(2))
                && *reason == Ignored::OtherRoster { theirs, ours }
        };
        assert!(count_protocol_events(&session, refused) > 10, "{count}");
        let recorded = |_, note: &ProtocolEvent| matches!(note, ProtocolEvent::LifeRecorded { .. });
        assert_eq!(count_protocol_events(&session, recorded), 0, "{count}");
        session.act("crash.2").unwrap();
        session.act("restart.2").unwrap();
        session.advance_ticks(500);
        assert_eq!(session.totals().rebuilds, 3, "{count}");
        assert_converges(&mut session);
    }
}

/// Starting with the wrong size is an operator error, which quiesce heals like any other fault.
#[test]
fn quiesce_phase_corrects_a_wrong_cluster_size() {
    let script = "a300.crash.2_a1.wipe.2_a1.boot.2.4";
    simulate_to_convergence(&format!("v=1&load=0.5&do={script}"), 1_000);
}

#[test]
fn boot_requires_a_crashed_replica_and_with_the_right_size_equals_restart() {
    let link = "v=1&load=0.5&act=100.boot.1.5_200.crash.1_201.boot.1.3";
    let mut session = simulate(link, 600);
    assert_eq!(rejection_reasons(&session), ["R1 is already running"]);
    assert!(is_up(&session, 1));
    assert_converges(&mut session);
}
