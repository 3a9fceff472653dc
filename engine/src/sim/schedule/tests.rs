//! Schedule traces, `pick`, reseeding one stream, and the executor mutations.

use std::collections::BTreeSet;

use super::*;
use crate::run::VerdictKind;
use crate::testing::{assert_verdict, hashes, simulate, simulation_from_url};
use crate::trace::schedule::ScheduleEffect;

const BUSY: &str = "v=1&seed=7&clients=3&partitions=2&shards=4&load=0.5&faults=light";

fn trace_ticks(url: &str, ticks: u32) -> Vec<TickSchedule> {
    let mut sim = simulation_from_url(url);
    (0..ticks).map(|_| sim.trace_tick().unwrap()).collect()
}

fn moments(ticks: &[TickSchedule]) -> impl Iterator<Item = &ScheduleEntry> {
    ticks.iter().flat_map(|tick| &tick.moments)
}

fn polls(ticks: &[TickSchedule]) -> Vec<&TaskPoll> {
    moments(ticks).filter_map(|it| it.poll.as_ref()).collect()
}

#[test]
fn tracing_changes_no_hash_even_from_the_middle_of_a_tick() {
    let url = format!("{BUSY}&act=30.crash.1_40.restart.1_60.pause.2_70.resume.2");
    let (mut plain, mut observed) = (simulation_from_url(&url), simulation_from_url(&url));
    for tick in 0..150 {
        plain.advance_ticks(1);
        if tick % 3 > 0 || observed.advance_event(1) {
            observed.trace_tick().unwrap();
        }
        assert_eq!(hashes(&observed), hashes(&plain), "tick {tick}");
    }
}

#[test]
fn every_blocked_task_reports_its_wait_reason() {
    let ticks = trace_ticks(
        &format!("{BUSY}&act=30.crash.1_40.restart.1_60.pause.2"),
        70,
    );
    let tasks = moments(&ticks).flat_map(|it| &it.changed);
    let waits: BTreeSet<&str> = tasks
        .filter_map(|task| task.waits_for.as_deref()?.split(" (").next())
        .collect();
    let expected = [
        "R2 to resume",
        "a disk read",
        "a disk write",
        "fsync",
        "its inbox",
        "its inbox or a timer",
    ];
    assert_eq!(waits, BTreeSet::from(expected));
}

#[test]
fn every_cross_shard_hop_is_traced() {
    let ticks = trace_ticks(BUSY, 50);
    let effects = moments(&ticks).flat_map(|it| &it.effects);
    let hops = effects
        .filter(|it| matches!(it, ScheduleEffect::Hop { .. }))
        .count();
    assert!(hops > 0);
    assert_eq!(hops as u64, simulate(BUSY, 50).totals().hops);
}

#[test]
fn pick_action_overrides_one_poll_and_the_last_pick_wins() {
    let plain = trace_ticks(BUSY, 1);
    let plain = polls(&plain);
    for (index, &task) in plain[2].ready.iter().enumerate() {
        let ticks = trace_ticks(&format!("{BUSY}&act=1.pick.3.1_1.pick.3.{}", index + 1), 10);
        let mut picked = polls(&ticks);
        let third = picked.remove(2);
        assert_eq!((third.task.id, third.drawn), (task, plain[2].drawn));
        assert!(picked.iter().all(|poll| poll.task.id == poll.drawn));
    }
}

#[test]
fn out_of_range_pick_does_not_change_the_schedule() {
    let picked = simulate(&format!("{BUSY}&act=1.pick.1.999_1.pick.20.1"), 40);
    assert_eq!(picked.schedule_hash(), simulate(BUSY, 40).schedule_hash());
}

#[test]
fn reseeding_a_stream_changes_only_its_seed() {
    let plain = trace_ticks(BUSY, 1).remove(0).seeds;
    let schedule = simulate(BUSY, 40).schedule_hash();
    for stream in Stream::ALL {
        let url = format!("{BUSY}&act=1.reseed.5.{}", stream.name());
        let mut seeds = trace_ticks(&url, 1).remove(0).seeds;
        seeds.retain(|seed| !plain.contains(seed));
        assert_eq!((seeds.len(), seeds[0].0), (1, stream.name()));
        let is_same = simulate(&url, 40).schedule_hash() == schedule;
        match stream {
            Stream::Network
            | Stream::Workload
            | Stream::Executor
            | Stream::EntryShard
            | Stream::Disk => {
                assert!(!is_same, "{url}");
            }
            Stream::Clock | Stream::Faults => {
                assert!(is_same, "{url} never draws from this stream")
            }
            Stream::Jitter => {}
        }
    }
}

#[test]
fn a_crash_lists_dropped_tasks_and_unsynced_writes() {
    let ticks = trace_ticks("v=1&story=await", 80);
    let mut effects = moments(&ticks).flat_map(|it| &it.effects);
    let crash = effects.find(|it| matches!(it, ScheduleEffect::Crash { .. }));
    let Some(ScheduleEffect::Crash {
        dropped, unsynced, ..
    }) = crash
    else {
        panic!("the story crashes a replica");
    };
    let names: Vec<&str> = dropped.iter().map(|task| task.name.as_str()).collect();
    assert_eq!(names, ["pump", "append g0 op 3"]);
    assert_eq!(dropped[1].waits_for.as_deref(), Some("fsync"));
    assert_eq!(unsynced, &["g0 op 3 prepare"]);
}

#[test]
fn spinning_task_fails_the_run_without_hanging_the_simulator() {
    let url = "v=1&story=spin&mutations=M72";
    let plain = simulate(url, 20);
    assert_verdict(&plain, VerdictKind::Violation);
    assert!(plain.verdict().text.contains("poll budget"));
    assert_eq!(plain.cursor().tick.0, 20);
    let ticks = trace_ticks(url, 20);
    assert!(moments(&ticks).any(|it| it.omitted_polls > 0));
    assert_eq!(
        moments(&ticks).last().unwrap().hash.0,
        plain.schedule_hash()
    );
}

#[test]
fn borrow_held_across_await_fails_only_under_some_schedules() {
    let outcomes = |mutations: &str| -> BTreeSet<bool> {
        let url = |seed| format!("v=1&story=borrow{mutations}&act=1.reseed.{seed}.executor");
        (1..=16)
            .map(|seed| simulate(&url(seed), 150).violations().is_empty())
            .collect()
    };
    assert_eq!(outcomes(""), BTreeSet::from([true]));
    assert_eq!(outcomes("&mutations=M73"), BTreeSet::from([false, true]));
}
