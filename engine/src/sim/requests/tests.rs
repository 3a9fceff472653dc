//! User messages written and read back in whole runs, as the page shows them.

use super::RequestState::{self, Acknowledged, Lost, Pending, Unknown};
use crate::frame::frame;
use crate::run::Simulation;
use crate::testing::{assert_converges, rejection_reasons, simulate, simulation_from_url};

fn states(sim: &Simulation) -> Vec<RequestState> {
    frame(sim)
        .data
        .writes
        .iter()
        .map(|write| write.state)
        .collect()
}

fn read_back(sim: &mut Simulation) -> Vec<String> {
    sim.apply_text("read-back.c0").unwrap();
    sim.advance_ticks(1_500);
    frame(sim).data.read.unwrap().texts.unwrap()
}

#[test]
fn user_message_survives_retention_state_transfer_and_failover() {
    let mut run = simulation_from_url(
        "v=1&load=0.2&retention=4&slots=16&pipeline=4&act=50.crash.1_100.send.c0.hello_100.send.c0.hello\
         _100.send.c0.hex.f09fa680_1500.restart.1_2500.crash.0",
    );
    run.keep_histories();
    run.advance_ticks(100);
    assert_eq!(states(&run), [Pending; 3]);
    run.advance_ticks(2_400);
    assert!(run.totals().transfers > 0);
    assert_eq!(read_back(&mut run), ["hello", "hello", "🦀"]);
    let primary = &frame(&run).replicas[1];
    assert!(primary.primary);
    let labels = primary
        .pinned
        .iter()
        .filter_map(|it| it.label.as_ref()?.text.as_deref());
    assert!(labels.eq(["🦀", "hello", "hello"]));
    assert_eq!(states(&run), [Acknowledged; 3]);
    run.search_histories();
    assert_converges(&mut run);
}

#[test]
fn a_write_to_an_isolated_primary_is_lost_only_without_the_quorum_rule() {
    // Before and after the other replicas start view 1.
    for tick in [110, 900] {
        let url = format!("v=1&load=0&act=100.cut.0-12_{tick}.send.c0.hello_1000.crash.0");
        let mut broken = simulate(&format!("{url}&mutations=M01"), 1_000);
        assert_eq!(states(&broken), [Lost]);
        assert!(read_back(&mut broken).is_empty());
        assert!(frame(&broken).violations[0].words.contains("“hello”"));
        let mut correct = simulate(&url, 1_000);
        assert_eq!(read_back(&mut correct), ["hello"]);
        assert_eq!(states(&correct), [Acknowledged]);
    }
}

#[test]
fn an_evicted_session_leaves_the_outcome_unknown() {
    let url =
        "v=1&clients=2&sessions=1&load=0&act=1.cut.c1-012_100.heal_900.send.c0.a_900.send.c0.b";
    assert_eq!(states(&simulate(url, 1_200)), [Unknown, Acknowledged]);
}

#[test]
fn a_read_returns_the_latest_32_messages() {
    let mut run = simulation_from_url("v=1");
    run.keep_histories();
    let texts: Vec<_> = (0..40).map(|number| number.to_string()).collect();
    for text in &texts {
        run.apply_text(&format!("send.c0.{text}")).unwrap();
    }
    assert_eq!(read_back(&mut run), texts[8..]);
    run.search_histories();
    assert_eq!(run.violations(), []);
}

#[test]
fn local_read_returns_what_one_replica_has_executed() {
    let url = "v=1&load=0&act=20.send.c0.a_200.cut.2-01_210.send.c0.b_210.crash.1_220.restart.1";
    let mut sim = simulate(url, 400);
    for (replica, texts) in [(0, &["a", "b"][..]), (2, &["a"])] {
        sim.act(&format!("read-local.c0.to{replica}")).unwrap();
        sim.advance_ticks(1);
        assert_eq!(frame(&sim).data.read.unwrap().texts.unwrap(), texts);
    }
    sim.act("crash.2").unwrap();
    sim.act("read-local.c0.to2").unwrap();
    sim.advance_ticks(1);
    assert_eq!(rejection_reasons(&sim), ["R2 is not running"]);
    assert_eq!(read_back(&mut sim), ["a", "b"]);
}

#[test]
fn metadata_group_rejects_user_messages() {
    let run = simulate("v=1&act=9.send.c0.hello.meta_9.read-back.c0.meta", 10);
    assert_eq!(rejection_reasons(&run).len(), 2);
    assert_eq!(states(&run), []);
}

#[test]
fn event_text_escapes_control_characters() {
    let action = crate::scenario::Action::from_text("send.c0.hex.c3a90a1be280a8").unwrap();
    assert_eq!(
        crate::trace::action_summary(action),
        r"C0 sends “é\n\u{1b}\u{2028}”"
    );
}

#[test]
fn a_read_misses_only_writes_that_were_acknowledged_before_it_was_sent() {
    let missed = |acts: &str| {
        let sim = simulate(&format!("v=1&load=0&clients=2&act={acts}"), 400);
        let data = serde_json::to_value(frame(&sim).data).unwrap();
        assert!(data["read"]["texts"].is_array(), "{acts}");
        data["read"]["missed"].to_string()
    };
    let behind = "50.cut.2-01_100.send.c0.a";
    assert_eq!(missed(&format!("{behind}_200.read-local.c1.to2")), "[0]");
    // The write is still in flight.
    assert_eq!(missed(&format!("{behind}_101.read-local.c1.to2")), "[]");
    assert_eq!(missed(&format!("{behind}_200.read-back.c1")), "[]");
    // The oldest write has made room for one that was submitted earlier, and committed last.
    let many = String::from_iter((0..32).map(|index| format!("_60.send.c0.w{index}")));
    let late = format!("40.cut.c1-012_50.send.c1.late{many}_900.heal_2500.read-back.c0");
    let sim = simulate(&format!("v=1&load=0&clients=2&act={late}"), 2_600);
    let data = serde_json::to_value(frame(&sim).data).unwrap();
    assert_eq!(data["read"]["texts"][0], "w1");
    assert_eq!(data["writes"][0]["text"], "w0");
    assert_eq!(data["read"]["missed"].to_string(), "[]");
}
