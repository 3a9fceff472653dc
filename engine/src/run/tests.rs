//! End-to-end tests of determinism, stop conditions, actions and verdicts.

use vsr::ids::{GROUP_PARTITION_0, ReplicaId, Tick};
use vsr::message::MessageKind;

use super::*;
use crate::oracle::Invariant;
use crate::testing::{
    act_and_run, assert_converges, assert_verdict, hashes, rejection_reasons, simulate,
    simulate_and_quiesce, simulate_to_convergence, simulation_from_url,
};
use crate::trace::{EventKind, PacketOutcome};

#[test]
fn fault_free_cluster_replies_to_client() {
    let sim = simulate_to_convergence("v=1", 1_000);
    assert!(sim.totals().replies > 10, "{:?}", sim.totals());
}

#[test]
fn unexpected_stall_gives_stuck_verdict() {
    // All replicas restart together, and with M60 a recovering replica never votes.
    let url =
        "v=1&mutations=M60&view-change-wait=50&load=0&act=300.crash.0_300.crash.1_300.crash.2";
    let mut sim = simulate(url, 320);
    sim.quiesce();
    assert_verdict(&sim, VerdictKind::Stuck);
    assert_eq!(sim.violations()[0].property, Invariant::Convergence);
}

#[test]
fn quiesce_deadline_allows_for_slowest_timeout() {
    // After a power cut, the replicas use up their probe attempts before they change views.
    let power_cut = "act=2500.crash.0_2500.crash.1_2500.crash.2";
    let heavy = "faults=heavy&partitions=2&plane=mixed&tear=0.5&rot=0.002";
    for (seed, slow) in [
        (2, "retry=20000"),
        (2, &format!("view-change-wait=5&{power_cut}")),
        (1, "prepare-resend=100000"),
        (3, &format!("probe-attempts=1000&{heavy}&{power_cut}")),
    ] {
        let url = format!(
            "v=1&seed={seed}&clients=4&load=0.3&crash=0.003&restart=0.03&crash-primary=yes&{slow}"
        );
        let sim = simulate_to_convergence(&url, 2_500);
        let ticks = sim.now().0 - 2_500;
        let view_changes = 100 * u64::from(sim.run().knobs.view_change_wait_ticks);
        assert!(
            ticks > view_changes,
            "{slow}: {ticks} ticks would fit in the view changes"
        );
    }
}

#[test]
fn conflicting_setting_change_is_rejected() {
    let mut sim = simulate("v=1", 10);
    sim.act("set.vote-expiry.50").unwrap();
    act_and_run(&mut sim, "set.vote-expiry.51", 1);
    assert_eq!(
        sim.simulator().current_settings().knobs.vote_expiry_ticks,
        51
    );
    let expected = "vote-expiry must be more than vote-resend, 50 (500 ms)";
    assert_eq!(rejection_reasons(&sim), [expected]);
}

#[test]
fn story_cut_short_by_quiesce_is_stuck() {
    let sim = simulate_and_quiesce("v=1&story=a1", 100);
    assert_verdict(&sim, VerdictKind::StoryStuck);
    let text = sim.verdict().text;
    let expected = "the quiesce phase started before action ";
    assert!(text.starts_with(expected), "{text}");
    simulate_to_convergence("v=1&story=a1", 4_000);
}

#[test]
fn fault_during_quiesce_cancels_it_without_violation() {
    for action in ["crash.0", "cut.0-12", "load.500000"] {
        let mut sim = simulate("v=1&seed=1&load=0.1", 100);
        act_and_run(&mut sim, "settle", 1);
        assert!(sim.simulator().quiesce_state().is_some());
        act_and_run(&mut sim, action, 1);
        assert!(sim.simulator().quiesce_state().is_none(), "{action}");
        sim.advance_ticks(20_000);
        assert_converges(&mut sim);
    }
}

/// Asserts that stepping by tick and by event give the same hashes. Returns the number of events.
fn assert_deterministic(url: &str, ticks: u32) -> u64 {
    let [one, other] = [(); 2].map(|()| hashes(&simulate(url, ticks)));
    assert_eq!(one, other);
    let mut stepped = simulation_from_url(url);
    let mut events = 0;
    while stepped.cursor().tick.0 < u64::from(ticks) || !stepped.simulator().is_between_ticks() {
        stepped.advance_event(1);
        events += 1;
    }
    assert_eq!(hashes(&stepped), one);
    events
}

#[test]
fn stepping_by_event_does_not_change_hashes() {
    assert!(assert_deterministic("v=1", 300) > 300);
}

#[test]
fn multi_group_run_is_deterministic() {
    let url = "v=1&seed=5&clients=2&partitions=4&faults=heavy&load=0.3&crash=0.01&restart=0.05";
    assert!(assert_deterministic(url, 1_500) > 2_000);
}

/// Steps through a run by event, and asserts that each event records the step that produced it.
fn assert_events_record_their_step(url: &str) {
    let mut sim = simulation_from_url(url);
    let mut seen = 0;
    while sim.cursor().tick < Tick(200) {
        sim.advance_event(1);
        let here = sim.cursor();
        let record = sim.record();
        for event in record.recorder().events().range(seen..) {
            let is_new = event.tick == here.tick;
            let expected = if is_new { here.step } else { 0 };
            assert_eq!(event.step, expected, "{here:?}: {event:?}");
        }
        seen = record.recorder().events().len();
    }
    assert!(seen > 100, "{seen}");
}

#[test]
fn events_record_their_step_number() {
    assert_events_record_their_step("v=1");
}

#[test]
fn events_record_their_step_number_with_many_groups() {
    assert_events_record_their_step("v=1&partitions=3&clients=2&load=1");
}

/// Returns each replica's clock offset and drift.
fn clocks(sim: &Simulation) -> Vec<(i64, i32)> {
    let frame = crate::frame::frame(sim);
    let clocks = frame.replicas.iter().map(|replica| replica.clock);
    clocks
        .map(|clock| (clock.offset_micros, clock.drift_ppm))
        .collect()
}

#[test]
fn random_clock_skew_equals_scripted_skew_actions() {
    let drawn = "v=1&seed=5&load=0.5&clock-offset-max=10000&clock-drift-max=500";
    let mut random = simulate(drawn, 1);
    let skews = clocks(&random);
    assert!(
        skews
            .iter()
            .all(|&(offset, drift)| offset != 0 && drift != 0),
        "{skews:?}"
    );
    let mut scripted = simulation_from_url("v=1&seed=5&load=0.5");
    for (replica, (offset, drift)) in skews.iter().enumerate() {
        let signed = |value: i64| format!("{value}").replace('-', "m");
        // Undo the drift of the one tick that has passed since the clocks were set.
        let offset = signed((offset - i64::from(*drift).div_euclid(100)) / 1_000);
        let verb = format!("skew.{replica}.{offset}.d{}", signed(i64::from(*drift)));
        scripted.act(&verb).unwrap();
    }
    scripted.advance_ticks(1);
    assert_eq!(clocks(&scripted), skews);
    random.advance_ticks(500);
    scripted.advance_ticks(500);
    assert_eq!(random.hash(), scripted.hash());
    assert!(random.totals().replies > 10);
    assert_eq!(random.violations(), []);
}

#[test]
fn clock_skew_defaults_to_zero_and_survives_restart() {
    let mut sim = simulate("v=1", 5);
    assert_eq!(clocks(&sim), [(0, 0); 3]);
    sim.act("skew.1.m500").unwrap();
    sim.act("crash.1").unwrap();
    act_and_run(&mut sim, "restart.1", 20);
    assert_eq!(clocks(&sim)[1], (-500_000, 0));
    act_and_run(&mut sim, "skew.1.0", 1);
    assert_eq!(clocks(&sim)[1], (0, 0));
}

#[test]
fn quiesce_converges_when_backups_cannot_hear_primary() {
    // For some seeds the primary, R0, is not among the replicas that quiesce heals. In the first
    // run only R2 cannot hear R0, so R1 keeps following it. In the second, neither backup can.
    for (muted, is_deposed) in [("0-2", false), ("0-12", true)] {
        let mut unhealed_primaries = 0;
        for seed in 0..12 {
            let url = format!("v=1&seed={seed}&load=0&act=50.mute.{muted}_100.write.c0");
            let sim = simulate_to_convergence(&url, 300);
            assert_eq!(sim.totals().replies, 1, "{url}");
            let core = &sim.simulator().quiesce_state().unwrap().core;
            if !core.contains(&ReplicaId(0)) {
                unhealed_primaries += 1;
                assert_eq!(sim.totals().view_changes > 0, is_deposed, "{url}");
            }
        }
        assert!(unhealed_primaries > 0, "some run's core excludes R0");
    }
}

#[test]
fn rejected_action_leaves_run_unchanged() {
    let mut sim = simulate("v=1&seed=7&load=1", 50);
    let (url, hash) = (sim.link(), sim.hash());
    for (verb, because) in [
        ("restart.1", "R1 is already running"),
        ("write.c0", "C0 is still waiting"),
        ("write.c0.queued.g7", "group g7 does not exist at this tick"),
        ("join.0-12", "none of those links is cut"),
        ("drop.0to1.999", "packet 0to1.999 is not in flight"),
        ("dup.0to1.999", "packet 0to1.999 is not in flight"),
        ("release.0to1", "no messages are held on link 0to1"),
    ] {
        let refused = sim.apply_text(verb).unwrap_err().to_string();
        assert!(
            refused.starts_with(&format!("Action rejected: {because}")),
            "{refused}"
        );
    }
    assert_eq!((sim.link(), sim.hash()), (url, hash));
    for verb in ["cut.0-12", "crash.1", "heal"] {
        sim.apply_text(verb).unwrap();
        sim.advance_ticks(1);
    }
    assert_eq!(sim.run().acts.len(), 3);
}

#[test]
fn action_is_validated_against_state_of_next_tick() {
    let mut sim = simulate("v=1&seed=7&load=1", 50);
    let due = loop {
        sim.advance_event(1);
        let tick = sim.simulator().tick().0;
        let mut packets = sim.simulator().network().packets();
        let due = packets.find(|view| view.packet.due_tick <= tick);
        if let Some(view) = due {
            break format!("{}to{}.{}", view.from, view.to, view.packet.number);
        }
    };
    assert!(!sim.simulator().is_between_ticks());
    let refused = sim.apply_text(&format!("drop.{due}")).unwrap_err();
    let expected = format!("Action rejected: packet {due} is not in flight.");
    assert_eq!(refused.to_string(), expected);
}

#[test]
fn queued_writes_are_all_eventually_sent() {
    let mut sim = simulation_from_url("v=1&seed=7&load=1");
    for _ in 0..14 {
        sim.apply_text("write.c0.queued").unwrap();
        sim.advance_ticks(1);
    }
    let client = &sim.simulator().clients()[0];
    assert!(client.queued(GROUP_PARTITION_0) > 10);
    sim.apply_text("load.0").unwrap();
    sim.advance_ticks(1_000);
    let client = &sim.simulator().clients()[0];
    assert_eq!(client.queued(GROUP_PARTITION_0), 0);
    let auditors = &sim.record().auditors;
    assert!(auditors.replies_checked() >= 14);
}

#[test]
fn backup_crash_under_load_causes_no_view_change() {
    let url = "v=1&seed=211&clients=8&load=1&delay-mean=1&act=100.crash.2";
    let sim = simulate(url, 10_000);
    let record = sim.record();
    assert_eq!(record.group_counters(GROUP_PARTITION_0).views_started, 0);
    assert!(record.totals().replies > 1_000);
}

/// The packets of the first op's Prepares, as scripts name them, with their due ticks.
fn prepares_in_flight() -> (Simulation, Vec<(String, u64)>) {
    let mut sim = simulate("v=1&load=0&delay-min=1&delay-mean=1&act=50.write.c0", 49);
    let until = sim.until("Prepare").expect("the goal is valid");
    assert!(sim.advance_towards(&until, 100).is_some());
    let prepares = prepares_sent(&sim, sim.now());
    assert_eq!(prepares.len(), 2);
    (sim, prepares)
}

fn prepares_sent(sim: &Simulation, tick: Tick) -> Vec<(String, u64)> {
    let sent = sim.events().filter(|event| event.tick == tick);
    sent.filter_map(|event| match event.kind {
        EventKind::Sent {
            frame, packet, due, ..
        } if frame.message.kind() == MessageKind::Prepare => {
            Some((format!("{}to{}.{packet}", frame.from, frame.to), due.0))
        }
        _ => None,
    })
    .collect()
}

fn fate_of(sim: &Simulation, packet: &str) -> Option<(u64, PacketOutcome)> {
    let mut rows = sim.event_log(0, usize::MAX).into_iter();
    let ended = rows.find(|row| row.packet.as_deref() == Some(packet) && row.fate.is_some())?;
    Some((ended.tick.0, ended.fate?))
}

#[test]
fn actions_applied_one_by_one_share_a_tick_and_replay() {
    let (mut sim, prepares) = prepares_in_flight();
    let tick = sim.now().0 + 1;
    for (packet, due) in &prepares {
        assert_eq!(*due, tick, "without an open tick, it would arrive first");
        let drop = format!("drop.{packet}");
        sim.apply_now(&[&drop]).expect("the packet is in flight");
    }
    let link = sim.link();
    assert!(sim.apply_now(&["crash.1", "restart.2"]).is_err());
    assert_eq!(sim.link(), link);
    for action in ["crash.1", "wipe.1"] {
        sim.apply_now(&[action]).expect("the action is possible");
    }
    assert_eq!((sim.now().0, sim.cursor().step), (tick, 4));
    let mut replay = simulation_from_url(&sim.link());
    replay.advance_to(sim.cursor());
    assert!(replay.is_tick_open());
    for sim in [&mut sim, &mut replay] {
        sim.advance_ticks(100);
        assert!(!sim.is_tick_open());
    }
    assert_eq!(hashes(&sim), hashes(&replay));
    for (packet, _) in &prepares {
        assert_eq!(fate_of(&sim, packet), Some((tick, PacketOutcome::Dropped)));
    }
}

#[test]
fn open_ticks_replay_among_random_faults() {
    let mut sim = simulate("v=1&faults=heavy&seed=3", 50);
    let mut applied = 0;
    for round in 0..60 {
        for action in ["cut.0-1", "write.c0.queued", "end-story", "heal"] {
            applied += u32::from(sim.apply_now(&[action]).is_ok());
            if round % 3 == 0 {
                sim.advance_event(10);
            }
        }
        sim.advance_ticks(round % 4);
    }
    assert!(applied > 200, "{applied}");
    let mut replay = simulation_from_url(&sim.link());
    replay.advance_to(sim.cursor());
    assert_eq!(hashes(&sim), hashes(&replay));
}

#[test]
fn delaying_one_packet_leaves_the_other_on_time() {
    let (mut sim, prepares) = prepares_in_flight();
    let [(late, due), (other, _)] = &prepares[..] else {
        unreachable!("there are two");
    };
    act_and_run(&mut sim, &format!("delay-packet.{late}.20"), 40);
    assert_eq!(
        fate_of(&sim, late),
        Some((due + 20, PacketOutcome::Delivered))
    );
    assert_eq!(fate_of(&sim, other), Some((*due, PacketOutcome::Delivered)));
    assert!(sim.apply_text(&format!("delay-packet.{late}.20")).is_err());
}
