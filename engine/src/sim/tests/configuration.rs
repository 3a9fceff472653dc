//! A replica given the wrong cluster configuration refuses to start. If its disk was wiped, its peers ignore
//! it.

use crate::ids::{GROUP_METADATA, ReplicaId};
use crate::run::Session;
use crate::testing::{ask, assert_converges, converged, count_notes, played, refusals};
use crate::vsr::Replica;
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::{Ignored, Note};
use crate::vsr::io::Status;

fn is_up(session: &Session, replica: usize) -> bool {
    session.simulator().places()[replica].up
}

#[test]
fn wrong_cluster_size_keeps_a_replica_down_until_a_normal_restart() {
    for count in [4, 5, 9] {
        let link = format!("v=1&partitions=2&load=0.5&do=a300.crash.2_a20.boot.2.{count}");
        let mut session = played(&link, 800);
        assert!(!is_up(&session, 2), "{count}");
        let refused = |replica: ReplicaId, note: &Note| {
            let Note::Hosting(HostNote::OtherRoster { disk, started }) = note else {
                return false;
            };
            assert_eq!((disk.replica, started.replica), (replica, replica));
            assert_eq!(disk.group, GROUP_METADATA);
            (disk.replica_count, started.replica_count) == (3, count)
        };
        assert_eq!(count_notes(&session, refused), 1, "{count}");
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
        let mut session = played(&format!("v=1&partitions=2&load=0.5&do={script}"), 2_000);
        let status = ask(&session, ReplicaId(2), GROUP_METADATA, Replica::status);
        assert_eq!(status, Status::Rebuilding, "{count}");
        let refused = |replica: ReplicaId, note: &Note| {
            let Note::MessageIgnored { from, reason, .. } = note else {
                return false;
            };
            let (theirs, ours) = (count, 3);
            replica != ReplicaId(2)
                && *from == Some(ReplicaId(2))
                && *reason == Ignored::OtherRoster { theirs, ours }
        };
        assert!(count_notes(&session, refused) > 10, "{count}");
        let recorded = |_, note: &Note| matches!(note, Note::LifeRecorded { .. });
        assert_eq!(count_notes(&session, recorded), 0, "{count}");
        session.act("crash.2").unwrap();
        session.act("restart.2").unwrap();
        session.advance_ticks(500);
        assert_eq!(session.totals().rebuilds, 3, "{count}");
        assert_converges(&mut session);
    }
}

/// The quiesce phase heals an operator's mistake like any other fault.
#[test]
fn quiesce_phase_corrects_a_wrong_cluster_size() {
    let script = "a300.crash.2_a1.wipe.2_a1.boot.2.4";
    converged(&format!("v=1&load=0.5&do={script}"), 1_000);
}

#[test]
fn boot_requires_a_crashed_replica_and_with_the_right_size_equals_restart() {
    let link = "v=1&load=0.5&act=100.boot.1.5_200.crash.1_201.boot.1.3";
    let mut session = played(link, 600);
    assert_eq!(refusals(&session), ["R1 is already running"]);
    assert!(is_up(&session, 1));
    assert_converges(&mut session);
}
