//! Story timing and failure conditions.

use crate::run::{Simulation, Verdict, VerdictKind};
use crate::scenario::BUILT_IN;
use crate::testing::{
    assert_converges, assert_verdict, filter_map_events, simulate, simulation_from_run,
};
use crate::trace::EventKind;
use crate::workload::{Action, Outcome};

/// Runs a script through the quiesce phase. Further URL parameters may be appended to `script`.
fn run_script(script: &str) -> Simulation {
    let url = format!("v=1&load=0&retry=100&delay-mean=1&do={script}");
    let mut sim = simulate(&url, 8_000);
    sim.quiesce();
    sim
}

fn verdict_of(script: &str) -> Verdict {
    run_script(script).verdict()
}

/// Returns the tick at which a stuck story began to wait, parsed from the verdict.
fn stuck_since_tick(verdict: &Verdict) -> u64 {
    assert_eq!(verdict.kind, VerdictKind::StoryStuck, "{}", verdict.text);
    let since = verdict.text.split("tick ").nth(1).unwrap();
    since.split(' ').next().unwrap().parse().unwrap()
}

/// This story destroys every copy of an acknowledged op, so the cluster must stall forever.
const STALLING_STORY: &str = "a22";

#[test]
fn every_tenth_story_finishes_and_converges() {
    check_stories(10);
}

#[test]
fn ci_every_built_in_story_finishes_and_converges() {
    check_stories(1);
}

fn check_stories(stride: usize) {
    for story in BUILT_IN.iter().step_by(stride) {
        let mut sim = simulation_from_run(story.run());
        sim.advance_ticks(20_000);
        if story.name == STALLING_STORY {
            sim.quiesce();
            assert_verdict(&sim, VerdictKind::Excused);
        } else if !sim.violations().is_empty() {
            assert!(sim.has_only_expected_violations(), "{:?}", sim.violations());
        } else {
            assert_converges(&mut sim);
        }
        let actions = sim.run().story.actions();
        assert_eq!(sim.story_done(), actions.len(), "{}", story.name);
    }
}

#[test]
fn violation_is_expected_only_if_the_finished_script_names_it() {
    let url = "v=1&load=0&mutations=M74&do=0.warm.1_a0.filter.0to1.Commit_a0.write.c0_a40.crash.1_a0.restart.1";
    for (ending, is_expected) in [
        ("a0.expect-violation-I11", true),
        ("when-violation-I11.heal", true),
        ("a0.expect-violation", false),
        ("a50.expect-not-violation-I4", false),
        ("a0.expect-violation-I11_a0.restart.0", false),
        ("a0.expect-violation-I11_a900.heal", false),
    ] {
        let sim = simulate(&format!("{url}_{ending}"), 500);
        assert_verdict(&sim, VerdictKind::Violation);
        assert_eq!(sim.has_only_expected_violations(), is_expected, "{ending}");
    }
}

#[test]
fn expectation_timeout_starts_when_its_trigger_fires() {
    // The view change takes about a thousand ticks, and R2 joins the new view a few ticks later.
    let script =
        |limit| format!("0.warm.1_a0.crash.0_when-r1-primary-v1.expect-r2-normal-v1.{limit}");
    assert_verdict(&run_script(&script(100)), VerdictKind::Converged);
    let late = "0.warm.1_a0.crash.0_when-r1-primary-v1.expect-r2-primary.100";
    let verdict = verdict_of(late);
    assert!(stuck_since_tick(&verdict) > 500, "{}", verdict.text);
}

#[test]
fn trigger_need_not_stay_true_until_its_expectation_is_met() {
    let script = "0.warm.1_a0.crash.0_when-r1-view-change.expect-r1-primary-v1.200";
    assert_verdict(&run_script(script), VerdictKind::Converged);
}

#[test]
fn warm_up_time_does_not_count_towards_the_next_timeout() {
    for next in [
        "a0.expect-r0-head-500.30",
        "when-r0-head-500.expect-same-log",
    ] {
        let verdict = verdict_of(&format!("0.warm.400_{next}"));
        assert!(stuck_since_tick(&verdict) > 2_500, "{}", verdict.text);
    }
}

#[test]
fn rejected_story_action_fails_the_story() {
    let script = "0.warm.1_a0.corrupt.1.op99.both_a0.wipe.1_a0.punch.1.op99_a0.expect-r0-up";
    let sim = run_script(script);
    assert_verdict(&sim, VerdictKind::StoryStuck);
    assert_eq!(
        sim.verdict().text,
        "action 2 (corrupt.1.op99.both) was rejected: R1's disk has no such block for op 99"
    );
    assert_eq!(sim.totals().acts_refused, 3);
    assert_eq!(sim.story_done(), 5, "the remaining actions still run");
}

#[test]
fn rejected_user_action_does_not_fail_the_story() {
    let sim = run_script("0.warm.1_a0.expect-r0-up&act=50.restart.1_60.wipe.2");
    assert_eq!(sim.totals().acts_refused, 2);
    assert_verdict(&sim, VerdictKind::Converged);
}

#[test]
fn release_succeeds_if_any_of_its_links_holds_messages() {
    let script = "0.warm.1_a0.hold.2to1.Commit_a90.release.2to01_a0.release.2to1_a0.expect-r0-up";
    assert_eq!(
        verdict_of(script).text,
        "action 4 (release.2to1) was rejected: no messages are held on link 2to1"
    );
}

#[test]
fn forbidden_condition_fails_the_story_until_switched_off() {
    let script = "0.warm.1_a0.never-new-view_a9.crash.0_when-r1-primary-v1.expect-r2-normal-v1";
    let verdict = verdict_of(script);
    assert_eq!(verdict.kind, VerdictKind::StoryStuck);
    assert!(
        verdict.text.starts_with("new-view became true at tick "),
        "{}",
        verdict.text
    );
    let allowed = "0.warm.1_a0.never-new-view_a9.never-new-view.off_a0.crash.0\
                   _when-r1-primary-v1.expect-r2-normal-v1";
    assert_verdict(&run_script(allowed), VerdictKind::Converged);
    for (script, expected) in [
        ("0.warm.1_a0.never-primary", "primary is already true"),
        (
            "0.warm.1_a0.never-view-3_a0.never-view-3",
            "view-3 is already forbidden",
        ),
        ("0.warm.1_a0.never-view-3.off", "view-3 is not forbidden"),
    ] {
        let verdict = verdict_of(script);
        assert!(verdict.text.ends_with(expected), "{}", verdict.text);
    }
}

#[test]
fn exact_delay_applies_to_every_packet() {
    let script = "0.delay.012c0c1c2c3to012c0c1c2c3.7.exact_a300.delay.012c0c1c2c3to012c0c1c2c3.0";
    let sim = simulate(&format!("v=1&clients=4&load=1&do={script}"), 600);
    let sent = filter_map_events(&sim, |event| match event.kind {
        EventKind::Sent { due, .. } => Some((event.tick.0, due.0 - event.tick.0)),
        _ => None,
    });
    let sent = sent.into_iter();
    let (during, after): (Vec<_>, Vec<_>) = sent.partition(|&(tick, _)| tick <= 300);
    let others: Vec<_> = during.iter().filter(|&&(_, took)| took != 7).collect();
    assert!(others.is_empty() && during.len() > 100, "{others:?}");
    assert!(after.iter().any(|&(_, took)| took != 7));
}

/// R1 misses only the first Prepare of op 4. It notices the gap when op 5 arrives, and fetches the
/// body from a peer long before the primary retransmits.
#[test]
fn log_gap_from_a_delayed_prepare_is_repaired_without_a_view_change() {
    let script = "0.warm.1_a0.never-new-view_a0.set.jitter.no_a0.hold.0to1.Prepare.op4\
        _a0.write.c0.to0_when-replied-c0-2.write.c0.to0_when-replied-c0-3.write.c0.to0\
        _when-r0-disk-4.expect-r2-disk-4_a0.expect-r1-disk-4.200_a0.expect-executed-c0-3-01\
        _a0.release.0to1_a0.expect-same-log";
    let sim = run_script(script);
    assert_verdict(&sim, VerdictKind::Converged);
    assert!(sim.totals().repairs > 0);
}

/// Three clients share two sessions. The client with the oldest write is evicted, and finds out on
/// its next request.
#[test]
fn least_recently_active_client_is_evicted_and_registers_again() {
    let script = "0.cut.c2-012_when-session-c0.write.c0_when-replied-c0-1.expect-session-c1_a0.write.c1\
        _when-replied-c1-1.join.c2-012_when-session-c2.expect-not-r0-session-c0\
        _a0.expect-session-c0_a0.write.c0_when-not-session-c0.expect-session-c0-2\
        _a0.expect-not-r0-session-c1_a0.write.c0_when-replied-c0-1.expect-executed-c0-1-012";
    let sim = run_script(&format!("{script}&clients=3&sessions=2"));
    assert_verdict(&sim, VerdictKind::Converged);
    assert_eq!(sim.totals().sessions_lost, 1);
}

#[test]
fn one_request_to_the_metadata_group_changes_the_catalogue() {
    let script = "0.write.c0.meta_when-replied-c0-1.meta.read.c0.meta_when-replied-c0-2.meta.expect-same-log.meta";
    let sim = run_script(script);
    assert_verdict(&sim, VerdictKind::Converged);
    let record = sim.record();
    let coverage = record.auditors.coverage();
    assert_eq!(coverage.get(Action::CreateTopic, Outcome::Success), 1);
    assert_eq!(coverage.get(Action::GetCatalogue, Outcome::Success), 1);
}

#[test]
fn end_story_cancels_actions_from_its_own_tick_on() {
    for (tick, done) in [(99, 1), (100, 1), (101, 2)] {
        let sim = run_script(&format!(
            "0.warm.1_100.crash.0_200.crash.1&act={tick}.end-story"
        ));
        assert_eq!(sim.story_done(), done, "tick {tick}");
        assert_verdict(&sim, VerdictKind::Converged);
    }
}

#[test]
fn warm_up_replaces_the_writes_of_evicted_sessions() {
    let mut sim =
        crate::testing::simulation_from_url("v=1&load=0&clients=3&sessions=2&do=0.warm.3");
    sim.advance_ticks(3_000);
    assert!(!sim.simulator().is_story_active());
    assert!(sim.totals().sessions_lost > 0);
    assert_eq!(sim.totals().replies, 9);
}
