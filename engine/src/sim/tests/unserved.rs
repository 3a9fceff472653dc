//! A primary that serves nobody is replaced, and no other. Each run is played on ten seeds.

use crate::ids::{GROUP_PARTITION_0, ReplicaId};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::testing::{assert_converges, inspect_replica, simulate};

fn runs(settings: &str, ticks: u32) -> impl Iterator<Item = Simulation> {
    (1..=10).map(move |seed| simulate(&format!("v=1&seed={seed}&{settings}"), ticks))
}

fn view(sim: &Simulation) -> u32 {
    inspect_replica(sim, ReplicaId(1), GROUP_PARTITION_0, |it| it.view().count())
}

fn replies(sim: &Simulation) -> u64 {
    let client = &sim.simulator().clients()[0];
    client.connection(GROUP_PARTITION_0).unwrap().replies()
}

#[test]
fn a_primary_that_gets_no_request_is_replaced() {
    // With five replicas, one round of the client's retries takes as long as an abdication.
    for (settings, ticks) in [
        ("act=200.mute.12c0-0", 1_500),
        ("act=200.cut.c0-0", 1_500),
        ("durability=replicated&act=200.mute.12c0-0", 1_500),
        ("offset-quorum=0&act=200.mute.12c0-0", 1_500),
        ("replicas=5&act=200.mute.1234c0-0", 1_700),
        ("replicas=9&retry-to=all&act=200.mute.12345678c0-0", 1_500),
        ("replicas=5&members=012&act=200.mute.1234c0-0", 1_700),
    ] {
        for mut sim in runs(&format!("load=0.2&{settings}"), 200 + ticks) {
            assert_eq!(view(&sim), 1, "{}", sim.link());
            let before = replies(&sim);
            sim.advance_ticks(1_000);
            assert!(
                replies(&sim) > before + 5 && view(&sim) == 1,
                "{}",
                sim.link()
            );
            assert_converges(&mut sim);
        }
    }
}

#[test]
fn a_client_does_not_depose_a_primary_that_serves_others_or_a_healthy_one() {
    for settings in [
        "clients=2&load=0.02&act=200.mute.c0-0",
        "clients=2&load=0.02&retry-to=all&retry=5&act=200.cut.c0-0",
        "load=0&act=200.mute.12c0-0",
        "load=0&do=0.warm.1_a20.write.c0.to1_a2000.write.c0.to1",
    ] {
        for sim in runs(settings, 6_000) {
            assert_eq!(
                (view(&sim), sim.violations()),
                (0, vec![]),
                "{}",
                sim.link()
            );
        }
    }
}

#[test]
fn a_client_that_hears_nobody_costs_each_member_one_view() {
    for sim in runs("load=0.2&act=200.mute.012-c0", 15_000) {
        assert_eq!(
            (view(&sim), sim.violations()),
            (3, vec![]),
            "{}",
            sim.link()
        );
    }
}

#[test]
fn availability_is_violated_if_such_a_primary_stays() {
    for sim in runs("load=0.2&mutations=M37&act=200.mute.12c0-0", 6_000) {
        let violated = sim.violations().into_iter().map(|it| it.property);
        assert!(violated.eq([Invariant::Availability]), "{}", sim.link());
    }
}
