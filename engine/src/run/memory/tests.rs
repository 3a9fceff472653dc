//! Tests of the memory limit, at limits that a run reaches quickly.

use vsr::ids::Tick;

use crate::run::{Simulation, VerdictKind};
use crate::scenario::decode;
use crate::trace::{Recorder, Recording};

const BUSY: &str = "v=1&seed=7&clients=8&load=1&batch=32";
const CHATTY: &str = "v=1&replicas=5&partitions=4&heartbeat=1";

fn limited(url: &str, mebibytes: u32, recording: Recording) -> Simulation {
    let mut sim = Simulation::new(decode(url).unwrap(), Recorder::new(recording, 100)).unwrap();
    sim.set_memory_limit(mebibytes);
    sim
}

#[test]
fn each_way_to_grow_stops_at_the_memory_limit() {
    for growth in [
        format!("{BUSY}&retention=65536"),
        format!("{BUSY}&slots=1048576"),
        // The checkers keep every op that a member has not checkpointed.
        format!("{BUSY}&act=10.crash.2"),
        format!("{CHATTY}&act=50.clog.0to1.0_50.clog.0to2.0_50.clog.0to3.0_50.clog.0to4.0"),
    ] {
        let mut sim = limited(&growth, 2, Recording::Nothing);
        sim.advance_ticks(50_000);
        assert!(sim.now() < Tick(50_000), "{growth}");
        let verdict = sim.finish();
        assert_eq!(verdict.kind, VerdictKind::MemoryLimit, "{growth}");
        assert!(verdict.kind.is_failure());
        assert!(verdict.text.contains("memory limit of 2 MiB"));
        let error = sim.check_invariants().unwrap_err();
        assert!(error.to_string().contains("too large to replay"), "{error}");
    }
}

#[test]
fn a_run_that_does_not_grow_stays_below_the_memory_limit() {
    for (url, ticks) in [(BUSY, 20_000), (CHATTY, 1_000)] {
        let mut sim = limited(url, 2, Recording::Nothing);
        sim.advance_ticks(ticks);
        assert_eq!(sim.finish().kind, VerdictKind::Converged, "{url}");
    }
}

#[test]
fn the_memory_limit_stops_a_run_in_one_tick_however_it_is_advanced() {
    let url = format!("{BUSY}&retention=65536");
    let mut at_once = limited(&url, 1, Recording::Nothing);
    at_once.advance_ticks(50_000);
    let mut stepped = limited(&url, 1, Recording::Everything);
    while stepped.advance_event(1_000) {}
    let mut unlimited = limited(&url, 1_024, Recording::Nothing);
    unlimited.advance_to(at_once.cursor());
    let stop = (at_once.cursor(), at_once.hash());
    assert_eq!((stepped.cursor(), stepped.hash()), stop);
    assert_eq!((unlimited.cursor(), unlimited.hash()), stop);

    at_once.advance_ticks(100);
    assert!(at_once.trace_tick().is_none());
    assert_eq!((at_once.cursor(), at_once.hash()), stop);
}

#[test]
fn replays_are_refused_before_the_memory_limit() {
    let mut large = limited(&format!("{BUSY}&retention=65536"), 8, Recording::Nothing);
    assert!(large.run_until(50_000, |it| it.copy_refusal().is_some()));
    assert!(!large.has_failed());
    assert!(large.what_happened().contains("too large"));

    let mut long = limited("v=1&clients=8&load=1", 4, Recording::Nothing);
    assert!(long.run_until(50_000, |it| it.what_happened_refusal().is_some()));
    assert_eq!(long.copy_refusal(), None);
    assert!(long.what_happened().contains("too long"));
}
