//! Checks each situation against the run that it describes.

use vsr::ids::GROUP_PARTITION_0;
use vsr::written::log_values;

use super::super::tests::{RIGHT, rules, table};
use super::*;
use crate::run::Simulation;
use crate::scenario::{LINK_BYTES_MAX, decode};
use crate::trace::{Recorder, Recording};

/// Plays a run with right rules, and says what is wrong with it, if anything.
fn mismatch(link: &str, question: &Question) -> Option<String> {
    let run = decode(&format!("{link}&{RIGHT}")).unwrap();
    let mut sim = Simulation::new(run, Recorder::new(Recording::Everything, 16)).unwrap();
    let actions = sim.run().story.actions().len();
    let ticks = super::super::ATTACK_TICKS_MAX as u32;
    let _ = sim.run_until(ticks, |it| {
        it.story_done() == actions || it.story_stuck().is_some()
    });
    if sim.story_done() < actions || sim.story_stuck().is_some() || !sim.violations().is_empty() {
        return Some(format!(
            "{:?} {:?}",
            sim.story_stuck(),
            sim.violations().first()
        ));
    }
    assert!(sim.link().len() < LINK_BYTES_MAX / 2);
    let record = sim.record();
    let known = record.mechanisms(GROUP_PARTITION_0).unwrap();
    match question {
        Question::Request(values) => {
            let asked = Vec::from_iter(known.asked.iter().rev().map(|it| it.2.values()));
            (!asked.contains(values)).then(|| format!("{:?}", &asked[..asked.len().min(12)]))
        }
        Question::Logs { needed, rival } => {
            let attempt = known
                .view_changes
                .iter()
                .rev()
                .find_map(|it| it.attempt.as_ref());
            let logs = Vec::from_iter(attempt.unwrap().received.iter().map(|it| Log {
                replica: it.from.0,
                values: log_values(&it.dvc),
            }));
            let is_same = logs.len() == 2 && logs.contains(needed) && logs.contains(rival);
            (!is_same).then(|| format!("{logs:?}"))
        }
    }
}

/// Each entry of `growths` is added to the smallest size.
fn assert_runs_match(rule: RuleName, growths: &[Size]) {
    let (mut compared, mut mismatches) = (0, Vec::new());
    for (index, situation) in situations(rule).iter().enumerate() {
        for growth in growths {
            let mut size = Size::default();
            for (axis, range) in situation.ranges().iter().enumerate() {
                size[axis] = (range.start() + growth[axis]).min(*range.end());
            }
            let link = situation.link(size).filter(|_| situation.is_possible(size));
            let Some(link) = link else { continue };
            compared += 1;
            let question = situation.question(size);
            if let Some(found) = mismatch(&link, &question) {
                mismatches.push(format!("#{index} {size:?} {question:?}: {found}\n  {link}"));
            }
        }
    }
    assert!(compared > growths.len());
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

#[test]
fn every_situation_asks_the_rule_what_it_says() {
    let growths = [
        [0, 0, 0, 0],
        [1, 1, 1, 1],
        [40, 2, 0, 3],
        [0, 3, 12, 0],
        [21, 20, 6, 19],
        [5, 22, 40, 2],
    ];
    assert_runs_match(RuleName::Log, &growths);
    assert_runs_match(RuleName::NewRequest, &growths);
}

#[test]
#[ignore = "soak"]
fn soak_the_largest_situations_ask_the_rule_what_they_say() {
    let large = RUN_SIZE_MAX - 50;
    let growths = [
        [large, large, 0, 0],
        [0, 0, large, large],
        [0, 0, large / 3, 0],
    ];
    assert_runs_match(RuleName::Log, &growths);
    let growths = [
        [REQUEST_MAX - 2, 0, 0, 0],
        [999, large, 0, 0],
        [999, 50, 48, 0],
        [101, 0, 0, 0],
    ];
    assert_runs_match(RuleName::NewRequest, &growths);
}

#[test]
fn a_right_rule_needs_no_further_run() {
    for cells in table().iter().filter(|it| it[1] == "pass") {
        let found = runs(&rules(cells[0], cells[2]).written);
        assert_eq!(
            (found.links, found.refusal),
            (Vec::new(), None),
            "{cells:?}"
        );
    }
}

#[test]
fn the_stated_constants_get_a_run_and_larger_ones_do_not() {
    for (name, pattern, largest) in [
        ("log", "view, min(length, #)", 5_000),
        ("log", "view % #, length", 5_000),
        ("log", "view, length - commit < #, length", 5_000),
        ("new-request", "request > last && last != #", 100_000),
        (
            "new-request",
            "request > last || last - request == #",
            5_000,
        ),
    ] {
        let with = |constant: u64| {
            let expression = pattern.replace('#', &constant.to_string());
            runs(&rules(name, &expression).written)
        };
        assert!(!with(largest).links.is_empty(), "{pattern}");
        let beyond = with(largest * 11 / 10);
        assert!(
            beyond.links.is_empty() && beyond.refusal.is_some(),
            "{pattern}"
        );
    }
}
