//! Random faults aimed at view changes: crashes early in a view, and long-delayed messages.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Process, ReplicaId, Tick};

use crate::scenario::Verb;
use crate::sim::simulator::Simulator;
use crate::testing::{
    filter_map_events, recorded_protocol_events, simulate_to_convergence, simulator, step_ticks,
};
use crate::trace::{Actor, EventKind};

#[test]
fn view_change_crashes_occur_only_early_in_a_view() {
    let link = "v=1&seed=5&load=0.2&min-survivors=0&crash-primary=yes&restart=0.02&crash-stability=0\
                &restart-stability=0&view-change-crash=0.1&act=400.crash.0_600.restart.0";
    let sim = simulate_to_convergence(link, 20_000);
    let views = recorded_protocol_events(&sim).into_iter().filter_map(|it| {
        use ProtocolEvent::{LogAdopted, ViewEntered, ViewStarted};
        let is_new = matches!(
            it.note,
            ViewEntered { .. } | ViewStarted { .. } | LogAdopted { .. }
        );
        is_new.then_some(it.tick)
    });
    let views: Vec<Tick> = views.collect();
    let crashes = filter_map_events(&sim, |event| match &event.kind {
        EventKind::Acted(act) if act.by == Actor::Nemesis => match act.action.verb {
            Verb::Crash(_) => Some(event.tick),
            _ => None,
        },
        _ => None,
    });
    assert!(crashes.len() > 10, "{crashes:?}");
    for crash in crashes {
        let is_fresh = |view: &Tick| *view <= crash && crash.0 - view.0 <= 20;
        assert!(views.iter().any(is_fresh), "{crash}");
    }
}

#[test]
fn cluster_tolerates_randomly_delayed_message_types() {
    let sim = simulate_to_convergence("v=1&seed=5&load=0.2&hold=0.02", 20_000);
    let (mut held, mut released) = (0, 0);
    filter_map_events(&sim, |event| match &event.kind {
        EventKind::Acted(act) if act.by == Actor::Nemesis => {
            held += u32::from(matches!(act.action.verb, Verb::Hold(..)));
            released += u32::from(matches!(act.action.verb, Verb::Release(_)));
            None::<()>
        }
        _ => None,
    });
    assert!(held > 100 && released > 50, "{held} {released}");
    let totals = sim.totals();
    assert!(
        totals.view_changes > 1 && totals.replies > 100,
        "{totals:?}"
    );
}

#[test]
fn zero_hold_rate_releases_random_holds_but_not_manual_ones() {
    let link = "v=1&seed=5&load=0.2&hold=0.1&act=900.hold.0to1.Commit_1000.set.hold.0";
    let mut simulator = simulator(link);
    let holding = |simulator: &Simulator| {
        let links = simulator.network().links(simulator.tick().0);
        let holding = links.filter(|link| !link.held_kinds.is_empty());
        holding.map(|link| (link.from, link.to)).collect::<Vec<_>>()
    };
    step_ticks(&mut simulator, 999);
    assert!(holding(&simulator).len() > 1);
    step_ticks(&mut simulator, 1);
    let [zero, one] = [0, 1].map(|replica| Process::Replica(ReplicaId(replica)));
    assert_eq!(holding(&simulator), [(zero, one)]);
}

#[test]
fn a_script_can_wait_for_an_abdication() {
    let script = "0.warm.1_a0.filter.12to0.PrepareOk_a0.write.c0_a0.expect-not-r0-abdicated.0_a0.expect-r0-abdicated";
    let sim = crate::testing::simulate(&format!("v=1&load=0&abdicate=100&do={script}"), 300);
    assert_eq!(sim.story_done(), 5);
}
