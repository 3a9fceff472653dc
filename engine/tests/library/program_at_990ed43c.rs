//! A program written against `990ed43c`, using what its library guide added. It asserts values, so
//! it also catches an item that keeps its signature but changes its meaning. Never edit it.
//!
//! It asserts no hash or exact tick, because those may change with the epoch.

use engine::fuzz::{Limit, Reaches, ShrinkInput, shrink_and_describe};
use engine::ids::GROUP_PARTITION_0;
use engine::scenario::{MessageText, decode, encode};
use engine::{
    ClientId, Invariant, Links, Mutation, Profile, ReplicaId, Setting, Simulation, Tick, Verb,
    VerdictKind,
};

const REPLICAS: [ReplicaId; 3] = [ReplicaId(0), ReplicaId(1), ReplicaId(2)];

fn send(sim: &mut Simulation, text: &str) {
    let text = MessageText::new(text).unwrap();
    sim.apply(Verb::Send(ClientId(0), text)).unwrap();
}

#[test]
fn replication_quorum_of_three_waits_for_every_replica() {
    let builder = Simulation::builder()
        .set(Setting::Load, 0)
        .set(Setting::ReplicationQuorum, 3);
    let mut sim = builder.build().unwrap();
    sim.advance_ticks(100);
    sim.apply(Verb::Crash(REPLICAS[2])).unwrap();
    send(&mut sim, "hello");
    sim.advance_ticks(300);
    assert_eq!(sim.totals().replies, 0);

    sim.apply(Verb::Restart(REPLICAS[2])).unwrap();
    assert!(sim.run_until(3_000, |sim| sim.totals().replies == 1));
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
}

#[test]
fn set_mutations_keeps_the_deployment() {
    let placement = Setting::Regions
        .value_from_text("regions", "aabbc")
        .unwrap();
    let builder = Simulation::builder()
        .replicas(5)
        .set(Setting::Regions, placement)
        .set(Setting::ReplicationQuorum, 4);
    let mut run = builder.build().unwrap().run().clone();
    run.set_mutations(decode("v=1&mutations=M03").unwrap().mutations);
    let link = encode(&run);
    for pair in ["regions=aabbc", "replication-quorum=4", "mutations=M03"] {
        assert!(link.split('&').any(|it| it == pair), "{pair} in {link}");
    }
}

#[test]
fn unsynced_write_survives_a_kill_but_not_a_power_cut() {
    let stored_after = |stop: fn(ReplicaId) -> Verb| {
        let builder = Simulation::builder()
            .set(Setting::Load, 0)
            .disable_rule(Mutation::AckFromPageCache);
        let mut sim = builder.build().unwrap();
        send(&mut sim, "hello");
        assert!(sim.run_until(500, |sim| sim.totals().replies == 1));
        for verb in [stop, Verb::Restart] {
            for replica in REPLICAS {
                sim.apply(verb(replica)).unwrap();
            }
            sim.advance_ticks(5);
        }
        sim.advance_ticks(2_000);
        sim.stored_messages(GROUP_PARTITION_0, REPLICAS[1]).len()
    };
    assert_eq!(stored_after(Verb::Kill), 1);
    assert_eq!(stored_after(Verb::Crash), 0);
}

#[test]
fn shrinking_describes_the_failure() {
    let [r0, r1, r2] = REPLICAS;
    let sim = Simulation::builder()
        .disable_rule(Mutation::CommitWithoutQuorum)
        .action_at(Tick(5), Verb::Slow(r2, 2))
        .action_at(Tick(50), Verb::Cut(Links::new([r0], [r1, r2]).unwrap()))
        .build()
        .unwrap();
    let job = ShrinkInput {
        run: sim.run(),
        goal: &Reaches::violation_of(Invariant::Durability),
        limit: Limit::At(Tick(2_000)),
        is_over: &|| false,
    };
    let (shrunk, reproduction) = shrink_and_describe(&job, &mut |_| {}).unwrap();
    assert!(!encode(&shrunk.run).contains("slow"));
    assert_eq!(reproduction.steps.len(), 1);
    assert!(reproduction.failure.is_some());
}

#[test]
fn variants_keep_their_codes() {
    assert_eq!(Mutation::CommitWithoutQuorum.name(), "M01");
    assert_eq!(Mutation::TrustPageCacheAtBoot.name(), "M75");
    assert_eq!(Profile::Swarm4.name(), "swarm-4");
    assert_eq!(Verb::Hang(REPLICAS[1], false).to_string(), "hang.1.off");
}
