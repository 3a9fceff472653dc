//! The typed API at the crate root.

use engine::ids::GROUP_PARTITION_0;
use engine::scenario::{MessageText, decode};
use engine::trace::Recorder;
use engine::{
    ActionError, ClientId, GroupId, Links, Mutation, Profile, Recording, ReplicaId, Setting,
    Simulation, Tick, Verb, VerdictKind,
};

const R0: ReplicaId = ReplicaId(0);
const R1: ReplicaId = ReplicaId(1);
const R2: ReplicaId = ReplicaId(2);

#[test]
fn the_builder_and_a_url_give_the_same_run_under_every_profile() {
    for profile in Profile::all() {
        let builder = Simulation::builder()
            .set(Setting::Loss, 1)
            .set(Setting::Loss, 20_000)
            .replicas(5)
            .clients(2)
            .topic_partitions(3)
            .disable_rule(Mutation::CommitWithoutQuorum)
            .action_at(Tick(9), Verb::Crash(R1))
            .faults(profile)
            .seed(4);
        let url = format!(
            "v=1&seed=4&replicas=5&clients=2&partitions=3&faults={}&loss=0.02&mutations=M01&act=9.crash.1",
            profile.name()
        );
        assert_eq!(*builder.build().unwrap().run(), decode(&url).unwrap());
    }
}

#[test]
fn the_builder_names_the_invalid_option() {
    for profile in Profile::all() {
        let new = || Simulation::builder().faults(profile);
        for (builder, what) in [
            (new().replicas(0), "replicas"),
            (new().replicas(255), "replicas"),
            (new().clients(0), "clients"),
            (new().topic_partitions(9), "partitions"),
            (new().set(Setting::Shards, 257), "shards"),
            (new().action_at(Tick(0), Verb::Heal), "heal"),
            (new().action_at(Tick(1), Verb::Slow(R0, 0)), "slow.0.0"),
        ] {
            let error = builder.build().err().unwrap();
            assert!(error.what.contains(what), "{error}");
        }
    }
}

#[test]
fn a_rejected_action_leaves_the_run_unchanged() {
    let mut sim = Simulation::builder().build().unwrap();
    for verb in [
        Verb::Crash(ReplicaId(3)),
        Verb::Enqueue(ClientId(255)),
        Verb::Boot(R0, 0),
        Verb::CorruptSuperblock(R0, 4),
        Verb::Set(Setting::Heartbeat, 0),
        Verb::Set(Setting::Shards, 2),
        Verb::Cut(Links::new([R0], [R0, R1]).unwrap()),
    ] {
        assert!(
            matches!(sim.apply(verb), Err(ActionError::Input(_))),
            "{verb}"
        );
    }
    assert!(matches!(
        sim.apply(Verb::Restart(R0)),
        Err(ActionError::Refused(_))
    ));
    assert!(Links::new([R0], [ReplicaId(9)]).is_err());
    assert_eq!(sim.run().acts, []);
}

#[test]
fn a_write_survives_failover_and_the_url_replays_it() {
    let mut sim = Simulation::builder().set(Setting::Load, 0).build().unwrap();
    let text = MessageText::new("Hello, world.").unwrap();
    sim.apply(Verb::Send(ClientId(0), text)).unwrap();
    assert!(sim.run_until(500, |sim| sim.totals().replies == 1));
    sim.apply(Verb::Cut(Links::new([R0], [R1, R2]).unwrap()))
        .unwrap();
    assert!(sim.run_until(2_000, |sim| sim.primary() == Some(R1)));
    assert!(sim.replica(R0).unwrap().is_primary, "R0 is a stale primary");
    sim.heal();
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
    assert!(sim.totals().histories > 0);
    assert_eq!(
        sim.stored_messages(GROUP_PARTITION_0, R1),
        [b"Hello, world."]
    );

    let mut replay = Simulation::new(decode(&sim.link()).unwrap(), Recorder::default()).unwrap();
    replay.advance_to(sim.cursor());
    assert_eq!(replay.hash(), sim.hash());
}

#[test]
fn crashed_and_unknown_replicas_have_no_state() {
    let mut sim = Simulation::builder().build().unwrap();
    sim.apply(Verb::Crash(R0)).unwrap();
    assert!(!sim.run_until(5, |_| false));
    assert_eq!(sim.now(), Tick(5));
    assert_eq!(sim.primary(), None);
    assert_eq!(sim.replica(ReplicaId(200)), None);
    assert_eq!(sim.replica_in(GroupId(77), R1), None);
    assert!(sim.replicas().map(|state| state.id).eq([R1, R2]));
}

#[test]
fn events_keep_their_numbers_when_old_ones_are_dropped() {
    let builder = Simulation::builder().recording(Recording::Everything, 10);
    let mut sim = builder.build().unwrap();
    sim.advance_ticks(200);
    let count = sim.event_count();
    let numbers = |first| sim.events_since(first).map(|event| event.number);
    assert!(numbers(0).eq(count - 10..count));
    assert!(numbers(count - 3).eq(count - 3..count));
    assert_eq!(numbers(u64::MAX).count(), 0);
    assert_eq!(sim.event_log(count - 3, 1)[0].number, count - 3);
}

#[test]
fn a_failure_message_tells_what_happened() {
    let mut sim = Simulation::builder()
        .disable_rule(Mutation::CommitWithoutQuorum)
        .action_at(Tick(50), Verb::Cut(Links::new([R0], [R1, R2]).unwrap()))
        .build()
        .unwrap();
    assert!(sim.run_until(2_000, |sim| sim.check_invariants().is_err()));
    let (hash, told) = (sim.hash(), sim.what_happened());
    assert!(told.contains("0.50 s") && told.contains("M01"), "{told}");
    let message = format!("{}\n\nWhat happened: {told}", sim.violations()[0]);
    let error = sim.check_invariants().unwrap_err();
    assert_eq!(error.to_string(), message);
    assert!(format!("{error:?}").ends_with(&told), "`?` prints this");
    assert_eq!(sim.hash(), hash);
}
