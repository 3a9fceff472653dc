//! The `chaos` fault profile.

use crate::command::{Flag, RunFlags};
use crate::fuzz::faults_to_script;
use crate::run::Simulation;
use crate::scenario::{TimedAction, Verb, decode};
use crate::testing::{simulate, simulate_to_convergence, simulation_from_run};
use crate::trace::{Actor, EventKind};

fn injected(sim: &Simulation) -> Vec<TimedAction> {
    Vec::from_iter(sim.events_since(0).filter_map(|event| match &event.kind {
        EventKind::Acted(it) if it.by == Actor::Nemesis => Some(TimedAction {
            tick: event.tick,
            action: it.action,
        }),
        _ => None,
    }))
}

#[test]
fn a_run_begins_with_a_failover_a_partition_and_a_recovery() {
    for seed in 0..20 {
        let sim = simulate(&format!("v=1&seed={seed}&faults=chaos"), 1_250);
        assert!(
            injected(&sim)
                .iter()
                .any(|it| matches!(it.action.verb, Verb::Cut(_)))
        );
        assert!(
            sim.totals().view_changes > 0 && sim.totals().restarts > 0,
            "{seed}"
        );
    }
}

#[test]
fn every_cluster_gets_faults_and_converges() {
    for cluster in [
        "replicas=1",
        "replicas=2",
        "replicas=9",
        "replicas=5&members=134",
        "durability=replicated",
        "plane=lifecycle",
    ] {
        let sim = simulate_to_convergence(&format!("v=1&faults=chaos&{cluster}"), 4_000);
        assert!(
            sim.totals().injected >= 5 && sim.totals().acked_ops_lost == 0,
            "{cluster}"
        );
    }
}

#[test]
fn its_script_is_the_same_run() {
    for url in ["v=1&faults=chaos", "v=1&act=200.profile.chaos"] {
        let sim = simulate(url, 3_000);
        let mut scripted = simulation_from_run(faults_to_script(sim.run(), &injected(&sim)));
        scripted.advance_ticks(3_000);
        assert!(injected(&sim).len() > 4 && injected(&scripted).is_empty());
        assert_eq!(scripted.delivered(), sim.delivered(), "{url}");
        // The hash includes the actions that switch a later profile off.
        assert!(scripted.hash() == sim.hash() || !sim.run().acts.is_empty());
    }
}

#[test]
fn another_profile_lets_the_last_fault_end() {
    let sim = simulate("v=1&faults=chaos&act=100.profile.none", 3_000);
    assert_eq!(injected(&sim).len(), 2);
    assert!(sim.simulator().active_faults().is_empty());
}

#[test]
fn the_flag_and_the_url_give_the_same_run() {
    let mut flags = RunFlags::default();
    flags.add(Flag::Faults, "chaos");
    assert_eq!(flags.to_run(3), decode("v=1&seed=3&faults=chaos"));
}
