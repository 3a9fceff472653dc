//! Runs at the size limit: nothing is added that does not fit, and every URL that is written opens.

use vsr::ids::{ReplicaId, Tick};

use super::*;
use crate::fuzz::{FuzzOptions, FuzzRun, Strategy};
use crate::run::{ActionError, Simulation};
use crate::scenario::TICK_MAX;
use crate::scenario::{Cursor, ParsedStory, Verb, decode};
use crate::testing::{simulate, simulation_from_url};
use crate::trace::{Recorder, Recording};

/// A URL without a position that is exactly `bytes` long.
fn url_of(bytes: usize) -> String {
    let start = "v=1&seed=1&load=0&act=1.heal";
    let (count, rest) = ((bytes - start.len()) / 7, (bytes - start.len()) % 7);
    let (short, long) = ("_1.heal".repeat(count - rest), "_10.heal".repeat(rest));
    format!("{start}{short}{long}")
}

/// A run at tick 20 with room for exactly `bytes` more.
fn with_room(bytes: usize) -> Simulation {
    simulate(&url_of(LINK_BYTES_MAX - POSITION_BYTES_MAX - bytes), 20)
}

#[test]
fn last_action_that_fits_leaves_room_for_the_longest_position() {
    let mut sim = with_room("_21.crash.0".len());
    sim.apply_text("crash.0").unwrap();
    let longest = Run {
        at: Some(Cursor {
            tick: Tick(TICK_MAX),
            step: u32::MAX,
        }),
        epoch: u32::MAX,
        expected_hash: Some(u64::MAX),
        ..sim.run().clone()
    };
    assert_eq!(encode(&longest).len(), LINK_BYTES_MAX);
    assert_eq!(decode(&encode(&longest)).unwrap(), longest);
}

#[test]
fn action_that_does_not_fit_is_refused_and_changes_nothing() {
    let room = "_21.crash.0".len() - 1;
    let mut sim = with_room(room);
    let is_full = |error: ActionError| error.to_string().contains("URL is full");
    assert!(is_full(sim.apply_text("crash.0").unwrap_err()));
    assert!(is_full(sim.apply_now(&["heal", "heal"]).unwrap_err()));

    let mut untouched = with_room(room);
    sim.advance_ticks(10);
    untouched.advance_ticks(10);
    assert_eq!(sim.link(), untouched.link());
}

#[test]
fn a_program_may_apply_more_actions_than_fit() {
    let mut sim = with_room(0);
    sim.apply(Verb::Crash(ReplicaId(0))).unwrap();
    assert_eq!(free_bytes(sim.run()), None);
}

#[test]
fn stored_url_without_room_replays_whole() {
    let url = url_of(LINK_BYTES_MAX);
    let mut sim = simulation_from_url(&url);
    let acts = sim.run().acts.clone();
    // The page does this whenever it rewinds.
    sim.plan(&url[url.find("act=").unwrap() + 4..]).unwrap();
    sim.advance_ticks(20);
    assert_eq!(sim.run().acts, acts);
}

#[test]
fn url_of_a_full_run_opens_after_healing_and_quiesce() {
    let faults = "_5.crash.0_5.crash.1_5.hang.2";
    let mut sim = simulate(&(url_of(LINK_BYTES_MAX - faults.len()) + faults), 20);
    sim.heal();
    sim.quiesce();
    let run = decode(&sim.link()).unwrap();
    assert_eq!(run.acts, sim.run().acts);
    assert_eq!(run.expected_hash, Some(sim.hash()));
}

#[test]
fn longest_url_that_opens_does_so_again_with_its_seed_and_position() {
    let without_seed = |bytes| url_of(bytes + "&seed=1".len()).replace("&seed=1", "");
    let longest = LINK_BYTES_MAX + CLOSING_BYTES;
    let sim = simulate(&without_seed(longest), 20);
    assert_eq!(decode(&sim.link()).unwrap().acts, sim.run().acts);
    assert_eq!(decode(&without_seed(longest + 1)).unwrap_err().what, "URL");
}

#[test]
fn fuzzer_adds_only_the_actions_that_fit() {
    let run = decode(&url_of(LINK_BYTES_MAX - CLOSING_BYTES - 200)).unwrap();
    let given = run.acts.len();
    let options = FuzzOptions {
        ticks: 20_000,
        ..FuzzOptions::default()
    };
    let mut fuzzed = FuzzRun::begin(run, options, Recorder::new(Recording::Nothing, 0)).unwrap();
    fuzzed.fuzz_actions(Strategy::Random);
    while !fuzzed.advance() {}
    let link = fuzzed.simulation().link();
    assert!(decode(&link).unwrap().acts.len() > given + 5);
}

#[test]
fn story_whose_script_does_not_fit_has_an_error() {
    let story = |count| {
        format!(
            "# Long\n\n## Card\n\n{}\nText.\n",
            "    a1.heal\n".repeat(count)
        )
    };
    let fitting = ParsedStory::read(&story(2_000)).unwrap();
    assert_eq!(fitting.problems, []);
    assert_eq!(decode(&encode(&fitting.run)).unwrap(), fitting.run);
    let problems = ParsedStory::read(&story(2_100)).unwrap().problems;
    assert_eq!(problems.len(), 1);
    assert!(problems[0].found.contains("URL"), "{problems:?}");
}
