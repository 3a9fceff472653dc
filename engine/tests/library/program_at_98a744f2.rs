//! A program written against `98a744f2`. It asserts values, so it also catches an item that keeps its signature but
//! changes its meaning. Never edit it.

use engine::{ReplicaId, Simulation, Verb, VerdictKind};

#[test]
fn a_change_waits_for_a_machine_that_is_down() {
    let builder = Simulation::builder().replicas(4);
    let mut sim = builder.members([0, 1, 2].map(ReplicaId)).build().unwrap();
    sim.advance_ticks(100);
    let (old, new) = (
        sim.members(),
        [0, 1, 3].map(ReplicaId).into_iter().collect(),
    );
    sim.apply(Verb::Crash(ReplicaId(3))).unwrap();
    sim.apply(Verb::Members(new)).unwrap();
    sim.advance_ticks(2_000);
    assert_eq!((sim.members(), sim.primary()), (old, Some(ReplicaId(0))));

    sim.apply(Verb::Restart(ReplicaId(3))).unwrap();
    assert!(sim.run_until(2_000, |sim| sim.needed_replicas() == new));
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
}
