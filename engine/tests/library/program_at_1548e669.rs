//! A program written against `1548e669`, using what its library guide added. It asserts values, so
//! it also catches an item that keeps its signature but changes its meaning. Never edit it.

use engine::vsr::ReplicaSet;
use engine::{ReplicaId, Setting, Simulation, Verb, VerdictKind};

fn set(ids: [u8; 3]) -> ReplicaSet {
    ids.map(ReplicaId).into_iter().collect()
}

#[test]
fn a_spare_replaces_a_member() {
    let builder = Simulation::builder().replicas(4);
    let mut sim = builder.set(Setting::Members, 0b0111).build().unwrap();
    sim.advance_ticks(100);
    assert_eq!(sim.members(), set([0, 1, 2]));
    assert_eq!(sim.needed_replicas(), set([0, 1, 2]));

    let wanted = set([1, 2, 3]);
    sim.apply(Verb::Members(wanted)).unwrap();
    assert!(sim.run_until(2_000, |sim| sim.needed_replicas() == wanted));
    assert!(sim.groups().iter().all(|&it| sim.members_in(it) == wanted));
    sim.apply(Verb::Crash(ReplicaId(0))).unwrap();
    sim.advance_ticks(100);

    let primary = sim.primary().unwrap();
    let view = sim.replica(primary).unwrap().view;
    assert_eq!((view.configuration(), view.members(4)), (2, wanted));
    assert_eq!(view.primary(4), primary);
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
}

#[test]
fn a_primary_steps_down_without_a_timeout() {
    let builder = Simulation::builder().replicas(4);
    let mut sim = builder.members([0, 2, 3].map(ReplicaId)).build().unwrap();
    sim.advance_ticks(100);
    sim.apply(Verb::StepDown(ReplicaId(0))).unwrap();
    let has_successor = |sim: &Simulation| sim.primary().is_some_and(|it| it != ReplicaId(0));
    assert!(sim.run_until(400, has_successor));
    let view = sim.replica(sim.primary().unwrap()).unwrap().view;
    assert_eq!(view.configuration(), 1);
    assert!((1..=2).contains(&view.count()));
}

#[cfg(feature = "encoding")]
#[test]
fn a_record_of_another_version_is_told_from_a_damaged_one() {
    let codec = engine::shard::encoding::Codec::new(42).with_version(7);
    let record = codec.encode_custom(&5_u32);
    assert_eq!(codec.decode_custom(&record), Ok(5_u32));
    let other = codec.with_version(8).decode_custom::<u32>(&record);
    assert_eq!(other.unwrap_err().version(), Some(7));
    let damaged = codec.decode_custom::<u32>(&record[..10]);
    assert_eq!(damaged.unwrap_err().version(), None);
}
