//! The atlas against what the cluster really survives during a change of members.

use crate::run::VerdictKind;
use crate::scenario::Action;
use crate::testing::{assert_converges, simulate, simulate_and_quiesce};

const CLUSTER: &str = "v=1&replicas=5&load=0.1&heartbeat=7&heartbeat-wait=40&view-change-wait=50";

/// Injects the faults at each tick of a change, and asserts that the cluster survives them if the atlas allows them.
/// Returns at how many ticks the atlas refuses them, and at how many of those the cluster survives.
fn refusals(settings: &str, new: &str, faults: &str) -> (u32, u32) {
    let (mut refused, mut needless) = (0, 0);
    for tick in 101..200 {
        let acts = String::from_iter(faults.split(' ').map(|it| format!("_{tick}.{it}")));
        let url = format!("{CLUSTER}&{settings}&act=100.members.{new}{acts}");
        let sim = simulate_and_quiesce(&url, 250);
        let has_converged = sim.verdict().kind == VerdictKind::Converged;
        let is_allowed = sim.record().oracles.is_within_atlas();
        assert!(has_converged || !is_allowed, "{url}");
        refused += u32::from(!is_allowed);
        needless += u32::from(!is_allowed && has_converged);
    }
    (refused, needless)
}

#[test]
fn the_backup_of_two_members_may_be_wiped_once_they_serve() {
    for (old, new) in [("013", "03"), ("012", "13")] {
        let (refused, _) = refusals(&format!("members={old}"), new, "crash.3 wipe.3");
        assert!((1..95).contains(&refused), "{old} to {new}: {refused}");
    }
}

#[test]
fn ci_a_fault_that_the_new_members_cannot_survive_is_allowed_until_it_is_fatal() {
    assert_refused_once_fatal("3", "crash.3 wipe.3");
    assert_refused_once_fatal("123", "crash.3 wipe.3 crash.1 wipe.1");
}

#[test]
#[ignore = "soak"]
fn soak_a_fault_that_other_new_members_cannot_survive_is_allowed_until_it_is_fatal() {
    assert_refused_once_fatal("234", "crash.3 wipe.3 crash.4 wipe.4");
}

fn assert_refused_once_fatal(new: &str, faults: &str) {
    // While a report or a superblock write is in flight, chance decides.
    let (refused, needless) = refusals("members=012", new, faults);
    assert!(
        refused > 0 && needless <= 3,
        "{faults} for {new}: {needless} of {refused}"
    );
}

#[test]
fn a_change_that_waits_adds_no_limit() {
    for (obstacle, new, faults) in [
        ("crash.3", "13", "crash.1 wipe.1"),
        ("crash.3", "13", "wipe.3 crash.1"),
        ("crash.3", "13", "fail-sync.1"),
        ("crash.3", "234", "wipe.3 corrupt.2.op1.both"),
        ("fill.3", "3", "crash.3 wipe.3"),
    ] {
        let url = format!("{CLUSTER}&members=012&act=90.{obstacle}_100.members.{new}");
        let mut sim = simulate(&url, 300);
        let actions = Vec::from_iter(faults.split(' ').map(|it| Action::from_text(it).unwrap()));
        assert_eq!(
            sim.apply_within_atlas(&actions).len(),
            actions.len(),
            "{faults}"
        );
        sim.advance_ticks(100);
        assert_converges(&mut sim);
    }
}
