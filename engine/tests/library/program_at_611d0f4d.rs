//! A program written against `611d0f4d`. It asserts values, so it also catches an item that keeps its signature but
//! changes its meaning. Never edit it.

use engine::scenario::Action;
use engine::{ReplicaId, Simulation, VerdictKind};

#[test]
fn a_primary_that_hears_nobody_is_replaced() {
    let mut sim = Simulation::builder().replicas(3).build().unwrap();
    sim.advance_ticks(200);
    assert_eq!(sim.primary(), Some(ReplicaId(0)));
    sim.apply(Action::from_text("mute.12c0-0").unwrap().verb)
        .unwrap();
    assert!(sim.run_until(6_000, |sim| sim.primary() == Some(ReplicaId(1))));

    let replies = sim.totals().replies;
    assert!(sim.run_until(2_000, |sim| sim.totals().replies > replies));
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
}
