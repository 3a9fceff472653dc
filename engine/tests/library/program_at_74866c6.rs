//! A program written against `74866c6`, using what its library guide offers. It asserts values, so
//! it also catches an item that keeps its signature but changes its meaning. Never edit it.
//!
//! It asserts no hash or exact tick, because those may change with the epoch.

use engine::hunt::{Goal, Hunt, Limit, Reaches, shrink};
use engine::ids::GROUP_PARTITION_0;
use engine::oracle::Property;
use engine::run::Session;
use engine::scenario::{MessageText, Telling, decode};
use engine::trace::Recorder;
use engine::{
    ClientId, EventKind, Invariant, Links, Mutation, Profile, Recording, ReplicaId, Setting,
    Simulation, Status, Tick, Verb, VerdictKind, View,
};

const R0: ReplicaId = ReplicaId(0);
const R1: ReplicaId = ReplicaId(1);
const R2: ReplicaId = ReplicaId(2);

fn isolate_r0() -> Verb {
    Verb::Cut(Links::new([R0], [R1, R2]).unwrap())
}

#[test]
fn failover_shows_in_state_and_events() {
    let mut sim: Session = Simulation::builder().seed(7).replicas(3).build().unwrap();
    sim.advance_ticks(199);
    sim.tick();
    assert_eq!((sim.now(), sim.primary()), (Tick(200), Some(R0)));

    let events_before = sim.event_count();
    let action = sim.apply(isolate_r0()).unwrap();
    assert_eq!(action.to_string(), "201.cut.0-12");
    assert!(sim.run_until(2_000, |sim| sim.primary() == Some(R1)));
    let state = sim.replica(R1).unwrap();
    assert_eq!((state.status, state.view), (Status::Normal, View(1)));
    assert!(state.is_primary && state.commit_min <= state.head);
    assert!(sim.replica(R0).unwrap().is_primary, "deposed, but unaware");

    sim.heal();
    sim.advance_ticks(2_000);
    let last_reply = sim
        .events_since(events_before)
        .rev()
        .find_map(|event| match event.kind {
            EventKind::Replied { view, .. } => Some(view),
            _ => None,
        });
    assert_eq!(last_reply, Some(View(1)));
    assert_eq!(sim.event_log(0, 3).len(), 3);
    assert!(sim.check_invariants().is_ok());
    assert_eq!(sim.finish().kind, VerdictKind::Converged);
    assert_eq!(sim.replicas().filter(|it| it.view == View(1)).count(), 3);
}

#[test]
fn link_replays_a_configured_run() {
    let builder = Simulation::builder()
        .seed(4)
        .replicas(5)
        .clients(2)
        .faults(Profile::Light)
        .set(Setting::Loss, 30_000)
        .action_at(Tick(9), Verb::Crash(R1));
    let mut sim = std::thread::scope(|scope| scope.spawn(|| builder.clone()).join().unwrap())
        .build()
        .unwrap();
    sim.advance_ticks(300);
    let link = sim.link();
    for pair in ["seed=4", "replicas=5", "loss=0.03", "act=9.crash.1"] {
        assert!(link.split('&').any(|it| it == pair), "{pair} in {link}");
    }

    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut replay = Simulation::new(decode(&link).unwrap(), recorder).unwrap();
    replay.advance_ticks(300);
    assert_eq!(replay.hash(), sim.hash());
    assert_eq!(replay.totals().crashes, 1);
}

#[test]
fn sent_message_is_stored_on_every_replica() {
    let mut sim = Simulation::builder().set(Setting::Load, 0).build().unwrap();
    let text = MessageText::new("hello").unwrap();
    sim.apply(Verb::Send(ClientId(0), text)).unwrap();
    sim.advance_ticks(300);
    for replica in [R0, R1, R2] {
        assert_eq!(sim.stored_messages(GROUP_PARTITION_0, replica), [b"hello"]);
    }
}

#[test]
fn disabled_rule_violates_an_invariant_and_shrinks() {
    let mut sim = Simulation::builder()
        .disable_rule(Mutation::CommitAlone)
        .action_at(Tick(5), Verb::Slow(R2, 2))
        .action_at(Tick(50), isolate_r0())
        .build()
        .unwrap();
    let goal = Reaches::violation_of(Property::Durability);
    assert!(sim.run_until(2_000, |sim| goal.is_met(sim)));
    assert!(sim.check_invariants().is_err());

    let hunt = Hunt {
        run: sim.run(),
        goal: &goal,
        limit: Limit::At(Tick(2_000)),
        is_over: &|| false,
    };
    let shrunk = shrink(&hunt, &mut |_| {}).unwrap();
    assert!(shrunk.is_minimal);
    let link = engine::scenario::encode(&shrunk.run);
    assert!(link.contains("M01") && !link.contains("slow"), "{link}");
}

#[test]
fn variants_keep_their_codes() {
    assert_eq!(Invariant::Durability.id(), "I4");
    assert_eq!(Invariant::BrokenRule.id(), "I0");
    assert_eq!(Mutation::RotIsAbsence.name(), "M09");
    assert!(matches!(
        Mutation::from_name("M17"),
        Some(Mutation::AckBeforeSync)
    ));
    assert_eq!(Verb::Luck(3).to_string(), "luck.3");
}

#[test]
fn card_text_is_plain() {
    let story = Telling::read("# Title\n\n## Crash\n\n    0.crash.0\n\nR0 is **down**.\n").unwrap();
    assert_eq!(story.cards[0].title, "Crash");
    assert_eq!(story.cards[0].text, "R0 is down.");
}
