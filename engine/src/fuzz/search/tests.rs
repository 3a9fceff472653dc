//! Tests of whole searches. Each result is checked by replaying its URL.

use super::{Continuation, Explorer, Hit, Search, SearchTerms};
use crate::judge::{Judge, Outcome};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::scenario::challenge::CHALLENGES;
use crate::scenario::{Cursor, EPOCH, ParsedStory, Run, Verb, decode, parse_acts};

const QUIET: &str = "v=1&load=0&retry=100&delay-mean=1&at=50";

fn begin(link: &str, goal: &str, tools: Option<&str>, budget: Option<&str>) -> Search {
    let terms = SearchTerms::new(goal, tools, budget);
    Search::new(&decode(link).unwrap(), &terms, &|| false).unwrap()
}

/// The best hit of the first `attempts`. The workers run one after another, last one first.
fn explore(search: &Search, attempts: u64, workers: u32) -> Option<Hit> {
    let (mut hits, mut end) = (Vec::new(), attempts);
    for worker in (0..workers).rev() {
        let mut explorer = Explorer::new(0, worker, workers);
        while explorer.next_attempt() < end {
            if let Some(hit) = explorer.step(search, &|| false).unwrap().hit {
                end = end.min(hit.rank + 1);
                hits.push(hit);
            }
        }
    }
    hits.into_iter().min_by_key(|hit| (hit.rank, hit.attempt))
}

fn find(search: &Search) -> Continuation {
    let hit = explore(search, 5_000, 1).expect("the search finds its goal");
    search.shrink(&hit.script, &|| false).unwrap()
}

fn replay(run: &Run, at: Cursor) -> Simulation {
    let mut sim = super::simulate(run.clone(), super::Monitor::default()).unwrap();
    sim.advance_to(at);
    sim
}

/// Replays a result to its position, and verifies its hash.
fn replay_result(found: &Continuation) -> Simulation {
    let run = decode(&found.link).unwrap();
    let sim = replay(&run, run.at.unwrap());
    assert_eq!(run.expected_hash, Some(sim.hash()), "{}", found.link);
    assert_eq!((run.epoch, sim.now()), (EPOCH, found.tick));
    sim
}

#[test]
fn the_past_keeps_its_hash_wherever_the_search_starts() {
    for (link, note) in [
        ("v=1&faults=heavy&crash=0.002&restart=0.05&at=300", ""),
        ("v=1&act=60.pause.2_60.resume.2_60.clog.0to1.9&at=60.1", ""),
        (
            "v=1&act=20.crash.2_90.restart.2_400.cut.0-12&at=100",
            "actions after 1.00 s",
        ),
        ("v=1&story=a9&at=62", "story's script stops"),
        (
            "v=1&do=0.warm.1_a0.never-new-view&at=100",
            "story's script stops",
        ),
        (
            "v=1&epoch=2&at=100&hash=0123456789abcdef",
            "hash does not match",
        ),
    ] {
        let search = begin(link, "new-view", None, None);
        let notes = search.notes().join(" ");
        assert!(
            notes.contains(note) && notes.is_empty() == note.is_empty(),
            "{link}: {notes}"
        );
        let found = find(&search);
        let (before, after) = (decode(link).unwrap(), decode(&found.link).unwrap());
        let at = before.at.unwrap();
        for at in [at, Cursor { step: 0, ..at }] {
            assert_eq!(
                replay(&before, at).hash(),
                replay(&after, at).hash(),
                "{link}"
            );
        }
        let new = after.acts.iter().filter(|it| it.tick > at.tick);
        let new = new.filter(|it| it.action.verb != Verb::EndStory);
        assert_eq!(Vec::from_iter(new.map(ToString::to_string)), found.acts);
        let sim = replay_result(&found);
        assert!(
            sim.totals().view_changes > replay(&before, at).totals().view_changes,
            "{link}"
        );
        assert_eq!(sim.story_stuck(), None, "{link}");
    }
}

#[test]
fn without_a_position_the_search_starts_after_the_story_and_the_last_action() {
    let start = |link| begin(link, "violation", None, None).start().0;
    assert_eq!(start("v=1"), 0);
    assert_eq!(start("v=1&act=20.crash.2_90.restart.2"), 90);
    assert_eq!(start("v=1&do=70.crash.2_a30.restart.2&act=20.heal"), 100);
    assert!((10..200).contains(&start("v=1&do=0.warm.1")));
}

#[test]
fn only_the_chosen_tools_are_used_and_the_result_is_minimal() {
    let link = format!("{QUIET}&mutations=M01");
    let found = find(&begin(&link, "Lost write", Some("one-way, send"), None));
    let actions = parse_acts("acts", &found.acts.join("_")).unwrap();
    for timed in &actions {
        let verb = timed.action.verb;
        assert!(matches!(
            verb,
            Verb::Mute(_) | Verb::Send(..) | Verb::Write(..) | Verb::Enqueue(_)
        ));
    }
    assert_eq!((found.steps.len(), found.minimal), (actions.len(), true));
    let violations = replay_result(&found).violations();
    assert!(
        violations
            .iter()
            .any(|it| it.property == Invariant::Durability)
    );
    let run = decode(&found.link).unwrap();
    for index in 0..actions.len() {
        let mut fewer = run.clone();
        fewer.acts.remove(index);
        assert_eq!(
            replay(&fewer, run.at.unwrap()).violations(),
            [],
            "{}",
            found.link
        );
    }
}

#[test]
fn the_operators_tools_reach_their_goals() {
    let link = format!("{QUIET}&replicas=4&members=012");
    for (goal, tool) in [("new-view", "step-down"), ("config-2", "members")] {
        let acts = find(&begin(&link, goal, Some(tool), None)).acts;
        assert!(matches!(&acts[..], [act] if act.contains(tool)), "{acts:?}");
    }
}

#[test]
fn without_the_send_tool_a_lost_background_write_counts() {
    let found = find(&begin(
        "v=1&mutations=M01&at=100",
        "lost-write",
        Some("partition"),
        None,
    ));
    assert_eq!(
        found.failure.unwrap().violation.property,
        Invariant::Durability
    );
}

#[test]
fn quorums_that_need_not_intersect_violate_safety() {
    for quorums in [
        "replication-quorum=1&view-change-quorum=2",
        "replication-quorum=2&view-change-quorum=1",
    ] {
        let found = find(&begin(&format!("v=1&{quorums}"), "violation", None, None));
        let first = replay_result(&found).violations()[0].property;
        assert!(
            first != Invariant::Assertions && !first.is_liveness(),
            "{}",
            found.link
        );
    }
}

#[test]
fn a_roundabout_hit_is_replaced_by_a_cheaper_one() {
    let search = begin(
        "v=1&load=0&mutations=M01&at=100",
        "lost-write",
        Some("partition, send"),
        None,
    );
    let roundabout = "101.mute.0-12_532.join.0-2_577.mute.1-02_578.send.c0.w1";
    assert_eq!(search.shrink(roundabout, &|| true).unwrap().used, 4);
    assert_eq!(search.shrink(roundabout, &|| false).unwrap().used, 2);
}

#[test]
fn a_budget_that_is_too_small_finds_nothing() {
    let search = |budget| begin(QUIET, "r0-down and r1-down", Some("crash"), Some(budget));
    // The second batch exceeds the budget on purpose.
    assert_eq!(explore(&search("1"), 128, 1), None);
    assert_eq!(find(&search("2")).used, 2);
}

#[test]
fn a_goal_that_needs_no_action_gets_none() {
    let lost = "v=1&mutations=M01&act=100.cut.0-12_110.send.c0.hello";
    for goal in ["violation", "I4", "lost-write"] {
        let already = find(&begin(&format!("{lost}&at=1000"), goal, None, None));
        assert_eq!((already.tick.0, already.acts.len()), (1_000, 0), "{goal}");
        let coming = find(&begin(&format!("{lost}&at=200"), goal, None, None));
        assert!(coming.tick.0 > 200 && coming.acts.is_empty(), "{goal}");
        assert!(!replay_result(&coming).violations().is_empty());
    }
}

#[test]
fn a_goal_can_be_held_and_have_a_deadline() {
    let held = find(&begin(QUIET, "R1 down for 2 s", Some("crash"), None));
    assert_eq!(
        (held.acts.join(" ").as_str(), held.tick.0),
        ("51.crash.1", 251)
    );
    let within = |goal| explore(&begin(QUIET, goal, Some("crash"), None), 30, 1);
    assert_eq!(within("new-view within 4 s"), None);
    assert!(within("new-view within 6 s").is_some());
}

#[test]
fn the_result_does_not_depend_on_the_number_of_workers() {
    let link = format!("{QUIET}&replicas=5");
    let goal = "r0-down and r1-up and r2-down and r3-up and r4-down within 9 ticks";
    let search = begin(
        &link,
        goal,
        Some("crash, pause, clog, send, read, slow"),
        Some("3"),
    );
    let alone = explore(&search, 20_000, 1).unwrap();
    assert!(
        alone.attempt >= 128,
        "the hit must not be in the first batches: {alone:?}"
    );
    for workers in [2, 5] {
        assert_eq!(
            explore(&search, alone.attempt + 300, workers).as_ref(),
            Some(&alone)
        );
    }
}

#[test]
fn built_in_challenges_are_solved_as_the_judge_rules() {
    assert_solved(&CHALLENGES[..3]);
}

#[test]
#[ignore = "soak"]
fn soak_built_in_challenges_are_solved_as_the_judge_rules() {
    assert_solved(CHALLENGES);
}

/// The page calls these scores best.
#[test]
fn the_dares_are_not_won_in_fewer_moves() {
    assert_no_better_score(300);
}

#[test]
#[ignore = "soak"]
fn soak_the_dares_are_not_won_in_fewer_moves() {
    assert_no_better_score(10_000);
}

fn assert_no_better_score(attempts: u64) {
    for (id, best) in [("lose-hi", 4), ("dare", 6)] {
        let (_, text) = CHALLENGES.iter().find(|it| it.0 == id).unwrap();
        let budget = format!("Budget: {} actions\n\nGoal:", best - 1);
        let story = ParsedStory::read(&text.replace("Goal:", &budget)).unwrap();
        let search = Search::for_challenge(
            &story.challenge().unwrap(),
            &story.run,
            &|| false,
            Default::default(),
        );
        assert_eq!(explore(&search.unwrap(), attempts, 1), None, "{id}");
    }
}

fn assert_solved(challenges: &[(&str, &str)]) {
    for (id, text) in challenges {
        let story = ParsedStory::read(text).unwrap();
        let challenge = story.challenge().unwrap();
        let search =
            Search::for_challenge(&challenge, &story.run, &|| false, Default::default()).unwrap();
        let found = find(&search);
        let judge = Judge::new(challenge, &story.run, &decode(&found.link).unwrap());
        let ruling = judge.unwrap().finish();
        assert_eq!(ruling.outcome, Outcome::Solved, "{id}: {}", ruling.reason);
        assert_eq!(
            (ruling.tick, ruling.used()),
            (found.tick.0, found.used),
            "{id}"
        );
    }
}

#[test]
fn stopping_abandons_a_long_past_and_keeps_an_unshrunk_hit() {
    let terms = SearchTerms::new("violation", None, None);
    let far = Search::new(&decode("v=1&at=90000000").unwrap(), &terms, &|| true);
    assert!(far.err().unwrap().found.contains("time ran out"));
    let search = begin(QUIET, "r1-down", None, None);
    let found = search.shrink("60.crash.2_70.crash.1", &|| true).unwrap();
    assert_eq!((found.acts.len(), found.minimal), (2, false));
    assert!(search.shrink("40.crash.1", &|| false).is_err());
}

#[test]
fn bad_terms_are_named() {
    for (goal, tools, budget, error) in [
        (" ", None, None, "goal: no condition"),
        ("two-primarys", None, None, "two-primaries"),
        ("r7-primary", None, None, "goal: replica 7"),
        ("primary.g5", None, None, "group g5 does not exist"),
        ("no-commits for ever", None, None, "a duration"),
        ("violation", Some("crsh"), None, "crash"),
        ("violation", Some(""), None, "tools: an empty field"),
        (
            "violation",
            Some("mutate"),
            None,
            "disable rules in the run",
        ),
        ("violation", None, Some("0"), "budget: "),
    ] {
        let terms = SearchTerms::new(goal, tools, budget);
        let text = Search::new(&Run::default(), &terms, &|| false)
            .err()
            .unwrap()
            .to_string();
        assert!(text.contains(error), "{text}");
    }
}
