//! End-to-end tests of determinism, stop conditions, actions and verdicts.

use super::*;
use crate::ids::{GROUP_PARTITION_0, Tick};
use crate::oracle::Property;
use crate::testing::{
    assert_converges, assert_verdict, converged, ended, hashes, played, refusals, session,
};

#[test]
fn a_quiet_cluster_answers_its_client() {
    let session = converged("v=1", 1_000);
    assert!(session.totals().replies > 10, "{:?}", session.totals());
}

#[test]
fn a_stall_without_excuse_is_a_verdict_of_its_own() {
    // All replicas restart together, and with M60 a recovering replica never votes.
    let link = "v=1&mutations=M60&view-change-wait=50&act=300.crash.0_300.crash.1_300.crash.2";
    let mut session = played(link, 320);
    session.settle();
    assert_verdict(&session, VerdictKind::Stuck);
    assert_eq!(session.violations()[0].property, Property::Convergence);
}

#[test]
fn a_core_has_as_much_time_as_its_slowest_timer_needs() {
    for (seed, slow) in [
        (2, "retry=20000"),
        (2, "view-change-wait=5"),
        (1, "prepare-resend=100000"),
        (
            3,
            "probe-attempts=1000&faults=heavy&partitions=2&plane=mixed&tear=0.5&rot=0.002",
        ),
    ] {
        let link = format!(
            "v=1&seed={seed}&clients=4&load=0.3&crash=0.003&restart=0.03&crash-primary=yes&{slow}"
        );
        converged(&link, 2_500);
    }
}

#[test]
fn a_setting_that_contradicts_another_is_not_changed() {
    let mut session = played("v=1", 10);
    session.act("set.vote-expiry.50").unwrap();
    session.act("set.vote-expiry.51").unwrap();
    session.advance_ticks(1);
    assert_eq!(session.simulator().values().knobs.vote_expiry_ticks, 51);
    let expected = "vote-expiry must be more than vote-resend, 50";
    assert_eq!(refusals(&session), [expected]);
}

#[test]
fn a_story_that_was_cut_short_shows_nothing() {
    let session = ended("v=1&story=a1", 100);
    assert_verdict(&session, VerdictKind::StoryStuck);
    let text = session.verdict().text;
    let expected = "the quiesce phase started before action ";
    assert!(text.starts_with(expected), "{text}");
    converged("v=1&story=a1", 4_000);
}

#[test]
fn who_disturbs_the_core_ends_the_end_phase_and_raises_no_alarm() {
    for act in ["crash.0", "cut.0-12", "load.500000"] {
        let mut session = played("v=1&seed=1&load=0.1", 100);
        session.act("settle").unwrap();
        session.advance_ticks(1);
        assert!(session.simulator().settling().is_some());
        session.act(act).unwrap();
        session.advance_ticks(1);
        assert!(session.simulator().settling().is_none(), "{act}");
        session.advance_ticks(20_000);
        assert_converges(&mut session);
    }
}

/// Plays a run whole twice, and once from event to event: how many there were.
fn assert_repeats(link: &str, ticks: u32) -> u64 {
    let [one, other] = [(); 2].map(|()| hashes(&played(link, ticks)));
    assert_eq!(one, other);
    let mut stepped = session(link);
    let mut events = 0;
    while stepped.cursor().tick.0 < u64::from(ticks) || !stepped.simulator().is_between_ticks() {
        stepped.advance_event(1);
        events += 1;
    }
    assert_eq!(hashes(&stepped), one);
    events
}

#[test]
fn equal_runs_have_equal_hashes_though_one_stops_at_every_event() {
    assert!(assert_repeats("v=1", 300) > 300);
}

#[test]
fn equal_runs_of_many_groups_have_equal_hashes() {
    let link = "v=1&seed=5&clients=2&partitions=4&faults=heavy&load=0.3&crash=0.01&restart=0.05";
    assert!(assert_repeats(link, 1_500) > 2_000);
}

/// Plays a run from event to event: each that it records belongs to the step that showed it.
fn assert_steps_are_named(link: &str) {
    let mut session = session(link);
    let mut seen = 0;
    while session.cursor().tick < Tick(200) {
        session.advance_event(1);
        let here = session.cursor();
        let record = session.simulator().world().record.borrow();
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
fn an_event_names_the_step_at_which_it_is_first_seen() {
    assert_steps_are_named("v=1");
}

#[test]
fn a_step_shows_one_thing_alone_with_many_groups_too() {
    assert_steps_are_named("v=1&partitions=3&clients=2&load=1");
}

/// Offset and drift of every clock, in the frame.
fn clocks(session: &Session) -> Vec<(i64, i32)> {
    let frame = crate::frame::frame(session);
    let clocks = frame.replicas.iter().map(|replica| replica.clock);
    clocks
        .map(|clock| (clock.offset_micros, clock.drift_ppm))
        .collect()
}

#[test]
fn clocks_are_drawn_in_the_first_tick_as_acts_that_a_script_can_name() {
    let drawn = "v=1&seed=5&load=0.5&clock-offset-max=10000&clock-drift-max=500";
    let mut random = played(drawn, 1);
    let wrong = clocks(&random);
    assert!(
        wrong
            .iter()
            .all(|&(offset, drift)| offset != 0 && drift != 0),
        "{wrong:?}"
    );
    let mut scripted = session("v=1&seed=5&load=0.5");
    for (replica, (offset, drift)) in wrong.iter().enumerate() {
        let signed = |value: i64| format!("{value}").replace('-', "m");
        // A tick has passed since they were set.
        let offset = signed((offset - i64::from(*drift).div_euclid(100)) / 1_000);
        let verb = format!("skew.{replica}.{offset}.d{}", signed(i64::from(*drift)));
        scripted.act(&verb).unwrap();
    }
    scripted.advance_ticks(1);
    assert_eq!(clocks(&scripted), wrong);
    random.advance_ticks(500);
    scripted.advance_ticks(500);
    assert_eq!(random.hash(), scripted.hash());
    assert!(random.totals().replies > 10);
    assert_eq!(random.violations(), []);
}

#[test]
fn a_clock_that_may_be_wrong_by_nothing_is_right_and_survives_a_crash_as_it_is() {
    let mut session = played("v=1", 5);
    assert_eq!(clocks(&session), [(0, 0); 3]);
    session.act("skew.1.m500").unwrap();
    session.act("crash.1").unwrap();
    session.act("restart.1").unwrap();
    session.advance_ticks(20);
    assert_eq!(clocks(&session)[1], (-500_000, 0));
    session.act("skew.1.0").unwrap();
    session.advance_ticks(1);
    assert_eq!(clocks(&session)[1], (0, 0));
}

#[test]
fn a_core_that_hears_its_primary_only_in_part_converges_and_a_deaf_one_leaves_it() {
    // 2 does not hear 0, which leads and lies outside of some cores; 1 does, and stays loyal.
    for seed in 0..12 {
        let link = |muted| format!("v=1&seed={seed}&load=0&act=50.mute.{muted}_100.write.c0");
        converged(&link("0-2"), 300);
        converged(&link("0-12"), 300);
    }
}

#[test]
fn what_is_refused_leaves_nothing_in_the_run() {
    let mut session = played("v=1&seed=7&load=1", 50);
    let (link, hash) = (session.link(), session.hash());
    for (verb, because) in [
        ("restart.1", "R1 is already running"),
        ("write.c0", "C0 is still waiting"),
        ("write.c0.queued.g7", "group g7 does not exist at this tick"),
        ("join.0-12", "none of those links is cut"),
        ("drop.0to1.999", "packet 0to1.999 is not in flight"),
        ("dup.0to1.999", "packet 0to1.999 is not in flight"),
        ("release.0to1", "no messages are held on link 0to1"),
    ] {
        let refused = session.press(verb).unwrap_err().to_string();
        assert!(
            refused.starts_with(&format!("Action rejected: {because}")),
            "{refused}"
        );
    }
    assert_eq!((session.link(), session.hash()), (link, hash));
    for verb in ["cut.0-12", "crash.1", "heal"] {
        session.press(verb).unwrap();
        session.advance_ticks(1);
    }
    assert_eq!(session.run().acts.len(), 3);
}

#[test]
fn a_press_is_judged_by_what_stands_when_it_is_done() {
    let mut session = played("v=1&seed=7&load=1", 50);
    let due = loop {
        session.advance_event(1);
        let tick = session.simulator().tick().0;
        let mut packets = session.simulator().network().packets();
        let due = packets.find(|view| view.packet.due_tick <= tick);
        if let Some(view) = due {
            break format!("{}to{}.{}", view.from, view.to, view.packet.number);
        }
    };
    assert!(!session.simulator().is_between_ticks());
    let refused = session.press(&format!("drop.{due}")).unwrap_err();
    let expected = format!("Action rejected: packet {due} is not in flight.");
    assert_eq!(refused.to_string(), expected);
}

#[test]
fn a_write_that_may_wait_is_always_done() {
    let mut session = session("v=1&seed=7&load=1");
    for _ in 0..14 {
        session.press("write.c0.queued").unwrap();
        session.advance_ticks(1);
    }
    let client = &session.simulator().clients()[0];
    assert!(client.queued(GROUP_PARTITION_0) > 10);
    session.press("load.0").unwrap();
    session.advance_ticks(1_000);
    let client = &session.simulator().clients()[0];
    assert_eq!(client.queued(GROUP_PARTITION_0), 0);
    let auditors = &session.simulator().world().record.borrow().auditors;
    assert!(auditors.answers_compared() >= 14);
}

#[test]
fn a_cluster_under_full_load_keeps_its_primary_where_only_a_backup_crashes() {
    let link = "v=1&seed=211&clients=8&load=1&delay-mean=1&act=100.crash.2";
    let session = played(link, 10_000);
    let record = session.simulator().world().record.borrow();
    assert_eq!(record.tally(GROUP_PARTITION_0).views_started, 0);
    assert!(record.totals().replies > 1_000);
}
