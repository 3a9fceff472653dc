//! Printed by `workload-fuzz test`: a regression test for a run that violated an invariant.

use engine::oracle::Property;
use engine::run::Session;
use engine::scenario::decode;
use engine::trace::{Recorder, Recording};

/// I4, Durability: An op that was acknowledged to a client is in the log of every later view.
#[test]
fn i4_holds_with_seed_211() {
    let link = "v=1&seed=211&replicas=5&clients=2&faults=heavy&crash=0.01&restart=0.05&load=0.1&\
        act=100.crash.0_700.cut.1-2_800.restart.0_1400.heal&epoch=9";
    let run = decode(link).expect("the URL is valid for this build");
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut session = Session::new(run, recorder).expect("the run is valid for its cluster");
    session.keep_histories();
    session.advance_ticks(3000);
    session.search_histories();
    // A livelock stops the simulation early, so the check below would prove nothing.
    assert!(!session.has_failed(), "{}", session.verdict().text);
    let mut violations = session.violations();
    violations.retain(|violation| violation.property == Property::I4);
    assert!(violations.is_empty(), "{violations:#?}");
}
