//! Printed by `workload-fuzz test`: a regression test for a run that violated an invariant.

use engine::scenario::decode;
use engine::trace::Recorder;
use engine::{Invariant, Recording, Simulation};

/// I4, Durability: An op that was acknowledged to a client is in the log of every later view.
#[test]
fn i4_holds_with_seed_211() {
    let link = "v=1&seed=211&replicas=5&clients=2&faults=heavy&crash=0.01&restart=0.05&load=0.1&\
        act=100.crash.0_700.cut.1-2_800.restart.0_1400.heal&epoch=10";
    let run = decode(link).expect("the URL is valid for this build");
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut sim = Simulation::new(run, recorder).expect("the run is valid for its cluster");
    sim.keep_histories();
    sim.advance_ticks(3000);
    sim.search_histories();
    // A livelock stops the simulation early, so the check below would prove nothing.
    assert!(!sim.has_failed(), "{}", sim.verdict().text);
    let mut violations = sim.violations();
    violations.retain(|violation| violation.property == Invariant::I4);
    assert!(
        violations.is_empty(),
        "{}\n{violations:#?}",
        sim.what_happened()
    );
}
