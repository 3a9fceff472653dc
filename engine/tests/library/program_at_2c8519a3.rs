//! A program written against `2c8519a3`. It asserts values, so it also catches an item that keeps its signature but
//! changes its meaning. Never edit it.

use engine::scenario::{Action, decode};
use engine::trace::Recorder;
use engine::{Recording, ReplicaId, Simulation, VerdictKind};

#[test]
fn an_own_client_sends_only_what_an_action_gives_it() {
    let run = decode("v=1&clients=1&load=1&own-client=yes&epoch=9").unwrap();
    let mut sim = Simulation::new(run, Recorder::new(Recording::Nothing, 0)).unwrap();
    sim.advance_ticks(500);
    assert_eq!(sim.totals().replies, 0);

    sim.apply(Action::from_text("send.c0.hi").unwrap().verb)
        .unwrap();
    sim.advance_ticks(500);
    assert_eq!(sim.totals().replies, 1);
    assert_eq!(sim.primary(), Some(ReplicaId(0)));
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
}
