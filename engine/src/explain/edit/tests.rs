//! Checks edits against the faults that a replay records. For a longer run, set `PROPTEST_CASES`, and `PROPTEST_RNG_SEED` for other cases.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::outcome::{outcome, preview};
use super::*;
use crate::run::Simulation;
use crate::scenario::{decode, encode};
use crate::testing::simulate;
use crate::trace::EventKind;

const END: u32 = 130;

fn run_of(acts: &str) -> Run {
    decode(&format!("v=1&load=0&act={acts}")).unwrap()
}

fn edited(acts: &str, name: &str, change: Edit) -> String {
    edit(&run_of(acts), name, change).unwrap().acts
}

fn end(tick: u64) -> Edit {
    Edit::End(Some(Tick(tick)))
}

fn replay(run: &Run, ticks: u32) -> Simulation {
    let mut sim = preview(run.clone()).unwrap();
    sim.advance_ticks(ticks);
    sim
}

/// A fault's kind and target, and its first and last tick.
type Span = (String, u64, Option<u64>);

/// The spans that a replay records: those that one of these actions began, and the others.
fn spans(run: &Run, own: &[String]) -> (BTreeSet<Span>, BTreeSet<Span>) {
    let sim = replay(run, END);
    let mut spans = (BTreeSet::new(), BTreeSet::new());
    for incident in sim.simulator().fault_log().incidents.iter() {
        let Some(fault) = incident.fault else {
            continue;
        };
        for &target in &incident.targets {
            // The log joins the two directions of a link, even if they end apart.
            let is_on = |verb: Verb| match verb.target() {
                Some(links) if fault.kind.is_on_link() && !matches!(verb, Verb::Cut(_)) => {
                    links.iter().any(|it| it == target)
                }
                _ => true,
            };
            let mut origins = incident.origins.iter().filter(|it| is_on(it.action.verb));
            let is_own =
                origins.any(|it| own.contains(&format!("{}.{}", incident.from, it.action)));
            let name = format!("{:?} {}to{}", fault.kind, target.0, target.1);
            let end = incident.end_on(target).map(|it| it.0);
            // The log ends a clog one tick early if any action falls in its last tick.
            let is_early = fault.kind == FaultKind::Clog && end == Some(fault.amount - 1);
            let span = (
                name,
                incident.from.0,
                end.map(|it| it + u64::from(is_early)),
            );
            if span.2 != Some(span.1) {
                if is_own { &mut spans.0 } else { &mut spans.1 }.insert(span);
            }
        }
    }
    spans
}

/// Faults, each with an action that ends it.
const FAULTS: &[(&str, &str)] = &[
    ("crash.0", "restart.0"),
    ("kill.0", "restart.0"),
    ("pause.0", "resume.0"),
    ("crash.1", "restart.1"),
    ("hang.1", "hang.1.off"),
    ("fill.1", "fill.1.off"),
    ("slow.1.20", "slow.1.1"),
    ("slow.1.50", "slow.1.1"),
    ("lie.2", "lie.2.off"),
    ("skew.2.500", "skew.2.0"),
    ("cut.0-12", "join.0-12"),
    ("cut.0-12", "heal"),
    ("cut.1-02", "heal"),
    ("cut.0-1", "join.0-12"),
    ("cut.0-2", "join.0-2"),
    ("mute.2-1", "join.1-2"),
    ("clog.0to12.15", "heal"),
    ("clog.0to1.0", "clog.0to1.1"),
    ("clog.1to0.0", "heal"),
    ("delay.1to2.5", "delay.1to2.0"),
    ("delay.1to2.3.exact", "heal"),
    ("filter.2to0.Prepare", "filter.2to0.none"),
    ("filter.2to01.Commit", "heal"),
    ("hold.1to0.all", "release.1to0"),
];

/// Ticks are few, so that actions often share one.
fn script() -> impl Strategy<Value = String> {
    let fault = (
        select(FAULTS),
        1..12u64,
        prop::option::weighted(0.85, 1..6u64),
    );
    prop::collection::vec(fault, 1..6).prop_map(|faults| {
        let acts = faults.iter().flat_map(|&((begin, end), from, length)| {
            let end = length.map(|it| format!("{}.{end}", 5 * (from + it)));
            [Some(format!("{}.{begin}", 5 * from)), end]
        });
        Vec::from_iter(acts.flatten()).join("_")
    })
}

fn change() -> impl Strategy<Value = Edit> {
    let tick = || prop_oneof![1..85u64, (1..17u64).prop_map(|it| 5 * it)].prop_map(Tick);
    prop_oneof![
        3 => tick().prop_map(Edit::Move),
        2 => tick().prop_map(Edit::Start),
        3 => prop::option::weighted(0.9, tick()).prop_map(Edit::End),
        1 => Just(Edit::Remove),
    ]
}

fn config() -> ProptestConfig {
    let defaults = ProptestConfig::default();
    ProptestConfig {
        rng_seed: match defaults.rng_seed {
            RngSeed::Random => RngSeed::Fixed(1),
            given => given,
        },
        failure_persistence: None,
        max_global_rejects: u32::MAX,
        ..defaults
    }
}

fn has_span(spans: &BTreeSet<Span>, fault: &FaultHandle) -> bool {
    let span = (fault.from.0, fault.until.map(|it| it.0));
    !spans.is_empty() && spans.iter().all(|it| (it.1, it.2) == span)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn an_edit_changes_only_its_own_fault(acts in script(), pick in any::<Index>(), change in change()) {
        let run = run_of(&acts);
        let name = pick.get(&run.acts).to_string();
        let fault = fault_named(&run, &name).filter(|it| it.lock.is_none() && it.until != Some(it.from));
        prop_assume!(fault.is_some());
        let fault = fault.unwrap();
        let (own, others) = spans(&run, &fault.acts);
        prop_assert!(has_span(&own, &fault), "{fault:?} is {own:?}");

        let result = edit(&run, &name, change).unwrap();
        let names = result.fault.as_ref().map_or(Vec::new(), |it| it.acts.clone());
        let (new_own, new_others) = spans(&result.run, &names);
        prop_assert_eq!(&decode(&encode(&result.run)).unwrap(), &result.run);
        if let Some(start) = result.start {
            let before = u32::try_from(start.0 - 1).unwrap();
            prop_assert_eq!(replay(&run, before).hash(), replay(&result.run, before).hash());
        }
        // It may now have the span of a twin, and be one fault with it.
        prop_assume!(names.len() <= fault.acts.len());
        prop_assert_eq!(&new_others, &others, "{}", result.acts);
        let Some(moved) = result.fault else {
            return Ok(());
        };
        prop_assert!(moved.lock.is_none() && has_span(&new_own, &moved), "{}: {new_own:?}", result.acts);

        let length = |it: &FaultHandle| it.until.map(|end| end.0 - it.from.0);
        let is_shortest = length(&moved).is_some_and(|it| it <= 2);
        let (is_as_asked, reverse) = match change {
            Edit::Move(to) => (moved.from == to && length(&moved) == length(&fault), Edit::Move(fault.from)),
            Edit::Start(to) => ((moved.from == to || is_shortest) && moved.until == fault.until, Edit::Start(fault.from)),
            Edit::End(to) => ((moved.until == to || is_shortest) && moved.from == fault.from, Edit::End(fault.until)),
            _ => unreachable!(),
        };
        if !is_as_asked {
            // It has stopped at another action, or where another fault ends.
            let edges = [Some(moved.from), moved.until].map(|it| it.map(|tick| tick.0));
            let is_at_edge = result.run.acts.iter().filter(|it| edges.contains(&Some(it.tick.0))).count() > 1
                || others.iter().any(|it| edges.contains(&it.2) || edges.contains(&Some(it.1)));
            prop_assert!(result.stop.is_some() && is_at_edge, "{}", result.acts);
        }
        let back = edit(&result.run, &moved.acts[0], reverse).unwrap();
        prop_assert_eq!(spans(&back.run, &back.fault.unwrap().acts), (own, others), "{}", back.acts);
    }

    #[test]
    fn an_added_fault_has_its_span_and_ends_no_other(acts in script(), fault in select(FAULTS), anchor in 1..85u64, to in 1..85u64) {
        let run = run_of(&acts);
        let result = add(&run, fault.0, Tick(anchor), Tick(to));
        prop_assume!(result.as_ref().is_ok_and(|it| it.fault.as_ref().unwrap().acts.len() == 1));
        let result = result.unwrap();
        let added = result.fault.unwrap();
        let (own, others) = spans(&result.run, &added.acts);
        prop_assert!(has_span(&own, &added), "{}: {own:?}", result.acts);
        prop_assert_eq!(others, spans(&run, &[]).1, "{}", result.acts);
        if result.stop.is_none() && anchor.abs_diff(to) > 1 {
            prop_assert_eq!((added.from.0, added.until), (anchor.min(to), Some(Tick(anchor.max(to)))));
        }
    }
}

#[test]
fn every_fault_that_a_verb_begins_can_be_moved() {
    let mut kinds = Vec::new();
    for example in Verb::examples() {
        let action = Action::from_text(&example).unwrap();
        if !action.verb.is_fault() {
            continue;
        }
        // A boot moves as the end of its crash.
        let is_boot = matches!(action.verb, Verb::Boot(..));
        let before = if is_boot { "5.crash.2_" } else { "" };
        let run = decode(&format!("v=1&regions=abc&load=0&act={before}20.{action}")).unwrap();
        let change = if is_boot {
            end(40)
        } else {
            Edit::Move(Tick(40))
        };
        let moved = edit(&run, &format!("20.{action}"), change).unwrap();
        assert!(
            moved.acts.ends_with(&format!("40.{action}")),
            "{}",
            moved.acts
        );
        kinds.extend(action.verb.fault());
        let fault = moved.fault.unwrap();
        if fault.has_length && !is_boot {
            let ended = edit(&moved.run, &fault.acts[0], end(70)).unwrap();
            let fault = ended.fault.unwrap();
            assert_eq!(fault.until, Some(Tick(70)));
            assert!(
                has_span(&spans(&ended.run, &fault.acts).0, &fault),
                "{}",
                ended.acts
            );
        }
    }
    use FaultKind::*;
    let missing = FaultKind::ALL.iter().filter(|it| !kinds.contains(it));
    assert!(missing.eq(&[Exited, RandomPartition, RandomClog, RandomHold]));
}

#[test]
fn every_fault_verb_has_its_own_noun() {
    for example in Verb::examples() {
        let verb = Action::from_text(&example).unwrap().verb;
        assert_ne!(noun(verb), "fault", "{example}");
    }
}

#[test]
fn a_heal_gives_way_to_the_ending_verb_of_each_fault() {
    let acts = "100.cut.0-12_150.delay.1to2.20_200.heal";
    assert_eq!(
        edited(acts, "100.cut.0-12", end(420)),
        "100.cut.0-12_150.delay.1to2.20_200.delay.1to2.0_420.join.0-12"
    );
    assert_eq!(
        edited(acts, "100.cut.0-12", Edit::Start(Tick(50))),
        "50.cut.0-12_150.delay.1to2.20_200.heal"
    );
    let twice = "1.cut.0-1_9.join.0-1_9.cut.0-1_9.heal";
    assert_eq!(
        edited(
            &format!("1.delay.1to2.5_{twice}"),
            "1.delay.1to2.5",
            end(20)
        ),
        "1.delay.1to2.5_1.cut.0-1_9.join.0-1_9.cut.0-1_9.join.0-1_20.delay.1to2.0"
    );
}

#[test]
fn a_heal_that_may_end_random_faults_stays_and_stops_the_fault() {
    let run = decode("v=1&faults=heavy&act=100.cut.0-12_200.heal").unwrap();
    let longer = edit(&run, "100.cut.0-12", end(420)).unwrap();
    assert_eq!(longer.start, None);
    assert!(
        longer
            .stop
            .unwrap()
            .starts_with("It stops at 2.00 s, because of a heal")
    );
    let shorter = edit(&run, "100.cut.0-12", end(150)).unwrap();
    assert_eq!(shorter.acts, "100.cut.0-12_150.join.0-12_200.heal");
}

#[test]
fn a_fault_stops_at_one_of_its_kind_and_ends_before_that_begins() {
    assert_eq!(
        edited(
            "100.cut.0-12_150.join.0-12_300.cut.1-02",
            "100.cut.0-12",
            end(900)
        ),
        "100.cut.0-12_300.join.0-12_300.cut.1-02"
    );
    assert_eq!(
        edited(
            "100.kill.0_200.restart.0_300.crash.0",
            "300.crash.0",
            Edit::Move(Tick(1))
        ),
        "100.kill.0_200.restart.0_200.crash.0"
    );
}

#[test]
fn clogs_that_are_drawn_as_one_move_together() {
    let acts = "100.clog.0to1.200_100.clog.1to0.200";
    let resized = |change| edited(acts, "100.clog.1to0.200", change);
    assert_eq!(
        resized(Edit::Move(Tick(7))),
        "7.clog.0to1.200_7.clog.1to0.200"
    );
    assert_eq!(resized(end(101)), "100.clog.0to1.2_100.clog.1to0.2");
    assert_eq!(resized(Edit::End(None)), "100.clog.0to1.0_100.clog.1to0.0");
}

#[test]
fn an_action_that_becomes_impossible_stays_and_the_strip_says_why() {
    let run = run_of("100.crash.1_150.wipe.1_200.restart.1_210.send.c0.hi");
    let moved = edit(&run, "100.crash.1", Edit::Move(Tick(160))).unwrap();
    let moved = edit(&moved.run, "210.send.c0.hi", Edit::Move(Tick(20))).unwrap();
    assert_eq!(
        moved.acts,
        "20.send.c0.hi_150.wipe.1_160.crash.1_260.restart.1"
    );
    let strip = crate::explain::strip::strip(&replay(&moved.run, 300), Tick(0)..Tick(300), 100);
    let actions = &serde_json::to_value(strip).unwrap()["actions"];
    assert_eq!(
        (&actions[0]["tick"], &actions[0]["text"]),
        (&20.into(), &"hi".into())
    );
    assert_eq!(
        actions[1]["refusal"],
        "R1 is running; crash it before wiping its disk"
    );
}

#[test]
fn what_cannot_be_edited_says_why() {
    for (acts, reason) in [
        ("100.drop.0to1.5", "one packet"),
        ("100.cut.0-12_150.join.0-1", "in parts"),
        ("100.cut.0-12_150.cut.1-02_200.heal", "overlaps"),
    ] {
        let (run, name) = (run_of(acts), acts.split('_').next().unwrap());
        assert!(
            fault_named(&run, name)
                .unwrap()
                .lock
                .unwrap()
                .contains(reason)
        );
        assert!(edit(&run, name, end(500)).is_err());
    }
}

#[test]
fn a_repeated_fault_stays_or_takes_each_replica_in_turn() {
    let repeat = |acts: &str, every, in_turn| {
        let change = Edit::Repeat {
            times: 3,
            every,
            in_turn,
        };
        let result = edit(&run_of(acts), acts.split('_').next().unwrap(), change);
        result.map_or_else(|error| error.to_string(), |it| it.acts)
    };
    assert_eq!(
        repeat("10.kill.1_30.restart.1", 100, true),
        "10.kill.1_30.restart.1_110.kill.2_130.restart.2_210.kill.0_230.restart.0"
    );
    assert_eq!(
        repeat("10.cut.0-12_30.heal", 20, true),
        "10.cut.0-12_30.heal_30.cut.1-02_50.join.1-02_50.cut.2-01_70.join.2-01"
    );
    assert_eq!(
        repeat("10.clog.0to1.5", 5, false),
        "10.clog.0to1.5_15.clog.0to1.5_20.clog.0to1.5"
    );
    assert!(repeat("10.hang.1_30.hang.1.off", 19, false).contains("would overlap"));
    assert!(repeat("10.hang.1_30.hang.1.off_115.hang.1", 100, false).ends_with("at 1.15 s."));
    assert!(repeat("10.clog.0to1.5", 200_000, false).contains("over an hour"));
    assert!(repeat("10.hang.1", 100, false).contains("would overlap"));
}

#[test]
fn an_edit_that_overfills_the_url_is_refused() {
    let (mut run, mut result) = (run_of("10.cut.0-12_11.join.0-12"), Ok(()));
    for turn in 0..10 {
        let from = Tick(1_000_000 + 1_000 * turn);
        let added = add(&run, "cut.0-12", from, from).unwrap();
        let change = Edit::Repeat {
            times: 100,
            every: 5,
            in_turn: false,
        };
        result = edit(&added.run, &format!("{from}.cut.0-12"), change).map(|it| run = it.run);
        if result.is_err() {
            break;
        }
    }
    assert!(result.unwrap_err().to_string().contains("16 KiB"));
    assert!(decode(&encode(&run)).is_ok());
}

#[test]
fn a_field_takes_a_time_as_people_type_it() {
    for text in [
        "4.2",
        " 4,2 ",
        "4.20 s",
        "4.2s",
        "4200 ms",
        "420 ticks",
        "4.2\u{a0}S",
        "0.07 min",
    ] {
        assert_eq!(ticks_from_seconds("Lasts", text), Ok(420), "{text}");
    }
    for text in [
        "",
        "0",
        "-1",
        "soon",
        "1,500 ms",
        "1e3",
        "4..2",
        "3601",
        "1 ms",
        "99999999999999999999",
    ] {
        let error = ticks_from_seconds("Lasts", text).unwrap_err().to_string();
        assert!(
            error.starts_with("Lasts: ") && error.contains("such as 4.2 s"),
            "{error}"
        );
    }
    assert_eq!(count_from_text("Times", " 3"), Ok(3));
    assert!(
        ["1", "101", "2.5", ""]
            .iter()
            .all(|it| count_from_text("Times", it).is_err())
    );
}

/// Measures a URL from the events of a full recording.
fn measured(url: &str, ticks: u32) -> (u64, u64) {
    let sim = simulate(url, ticks);
    let (mut since, mut longest, mut views) = ([None; 2], 0, 0);
    for event in sim.record().recorder().events() {
        match &event.kind {
            EventKind::Requested { client, .. } => {
                since[usize::from(client.0)].get_or_insert(event.tick.0);
            }
            EventKind::Replied { client, .. } => {
                let from = since[usize::from(client.0)].take();
                longest = longest.max(from.map_or(0, |it| event.tick.0 - it));
            }
            EventKind::Noted {
                note: vsr::events::protocol::ProtocolEvent::ViewStarted { .. },
                group,
                ..
            } => views += u64::from(*group != vsr::ids::GROUP_METADATA),
            _ => {}
        }
    }
    let open = since.into_iter().flatten().map(|it| u64::from(ticks) - it);
    (open.fold(longest, u64::max), views)
}

#[test]
fn the_outcome_of_a_preview_is_what_the_events_of_a_full_replay_show() {
    let base = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
    let mut seen = BTreeSet::new();
    for (from, length) in [(300, 5), (300, 60), (300, 420), (300, 700), (1_000, 900)] {
        let url = format!("{base}&act={from}.cut.0-12_{}.join.0-12", from + length);
        let (light, full) = (replay(&decode(&url).unwrap(), 1_200), simulate(&url, 1_200));
        let it = outcome(&light);
        assert_eq!((it.wait, it.view_changes), measured(&url, 1_200), "{url}");
        assert_eq!((&it, light.hash()), (&outcome(&full), full.hash()));
        seen.insert((it.view_changes, it.is_waiting));
    }
    assert_eq!(seen, [(0, false), (0, true), (1, false)].into());
}
