//! Histories say what happened, and what replays showed of a skipped rule.

use std::cell::Cell;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GROUP_PARTITION_0, ReplicaId, View};

use super::*;
use crate::explain::index::Index;
use crate::fuzz::{FuzzOptions, FuzzRun, Limit, MUTANTS, Reaches, ShrinkInput, Strategy, shrink};
use crate::oracle::Violation;
use crate::run::VerdictKind;
use crate::scenario::duration::duration_text;
use crate::scenario::{Action, TimedAction, Verb, decode, encode};
use crate::testing::simulation_from_run;
use crate::trace::EventKind;

fn follow(link: &str, op: u64, until: u64) -> History {
    let replay = HistoryReplay::of_op(&decode(link).unwrap(), GROUP_PARTITION_0, Op(op));
    replay.unwrap().finish(Tick(until))
}

fn explain(run: &Run, invariant: Invariant) -> History {
    let replay = HistoryReplay::of_violation(run, invariant).unwrap();
    replay.finish(run.at.map_or(Tick(10_000), |at| at.tick))
}

/// One line per step, with `>>` before a departure.
fn text(history: &History) -> String {
    let line = |line: &HistoryLine| {
        let mark = line.departure.as_ref().map_or("", |_| ">> ");
        format!("{mark}{}\n", line.text)
    };
    history.lines.iter().map(line).collect()
}

fn assert_in_order(history: &History, parts: &[&str]) {
    let all = text(history);
    let mut rest = all.as_str();
    for part in parts {
        let found = rest.split_once(part);
        rest = found.unwrap_or_else(|| panic!("no {part:?} in\n{all}")).1;
    }
}

/// Returns the blamed rule, after checking that the marked event is a real hit of that rule.
fn blamed_rule(run: &Run, history: &History) -> Mutation {
    let all = text(history);
    assert!(history.lines.len() <= 22, "{all}");
    assert!(history.lines.is_sorted_by_key(|line| line.tick), "{all}");
    assert!(history.lines.last().unwrap().is_violation, "{all}");
    let mut marked = history.lines.iter().filter(|line| line.departure.is_some());
    let line = marked.next().unwrap_or_else(|| panic!("no mark in\n{all}"));
    // Only a stall has a mark for each rule.
    let is_replayed = mark(history).is_some_and(|it| it.1.starts_with("Replayed"));
    assert!(!is_replayed || marked.next().is_none(), "{all}");
    let mut sim = simulation_from_run(run.clone());
    sim.advance_ticks(line.tick.0.try_into().unwrap());
    let event = sim.events_since(line.events[0]).next().unwrap();
    let EventKind::Noted {
        note: ProtocolEvent::Mutated { mutation },
        ..
    } = event.kind
    else {
        panic!("{event:?} is marked in\n{all}");
    };
    assert_eq!(line.departure.as_ref().unwrap().rule, Some(mutation));
    mutation
}

#[test]
fn a_permitted_loss_has_the_history_of_its_op() {
    let url = "v=1&load=0&do=0.warm.1_a60.lie.1_a0.cut.2-01_a0.send.c0.paid_when-reply.crash.1_a0.lie.1.off\
        _a0.crash.0_a10.heal_a0.restart.1&at=3000";
    let history = explain(&decode(url).unwrap(), Invariant::Durability);
    assert_eq!(history.op, Some(Op(3)));
    let steps = [
        "acknowledged as op 3",
        ">> R1 crashed",
        "\nR0 crashed",
        "dropped op 3",
        "Acknowledged but lost",
    ];
    assert_in_order(&history, &steps);
    let mut departures = history.lines.iter().filter_map(|it| it.departure.as_ref());
    assert!(departures.any(|it| it.text.contains("R1's disk ignored fsync")));
    assert!(history.lines.iter().all(|it| !it.is_violation));
}

#[test]
fn a_permitted_loss_of_several_ops_names_the_lowest() {
    let url = "v=1&load=0&do=0.warm.1_a60.lie.1_a0.cut.2-01_a0.send.c0.one_when-reply.send.c0.two_when-reply.crash.1\
        _a0.lie.1.off_a0.crash.0_a10.heal_a0.restart.1&at=3000";
    let history = explain(&decode(url).unwrap(), Invariant::Durability);
    assert_eq!(history.op, Some(Op(3)));
    assert!(
        history.violation.as_ref().unwrap().contains('4'),
        "{history:?}"
    );
    assert_in_order(&history, &["dropped op 3", "Acknowledged but lost"]);
}

#[test]
fn a_handover_is_followed_into_the_next_configuration() {
    let history = follow(
        "v=1&replicas=5&members=012&load=0&act=50.members.0134",
        2,
        400,
    );
    let steps = [
        "R0 stored the handover to R0, R1, R3 and R4 as op 2 in view 0",
        "the quorum is 2",
        "entered configuration 2",
        "of configuration 2 from the handover’s checkpoint",
    ];
    assert_in_order(&history, &steps);
    assert!(!text(&history).contains("C0"), "{}", text(&history));
}

#[test]
fn a_view_change_that_is_stuck_after_restarts_blames_no_op() {
    let url = "v=1&durability=replicated&load=1&slots=1024\
        &act=100.crash.0_100.crash.1_100.crash.2_300.restart.0_300.restart.1";
    let sim = crate::testing::simulate(url, 1_500);
    assert_eq!(stuck_op::find(&sim, GROUP_PARTITION_0), None);
}

#[test]
fn a_committed_op_is_followed_through_a_view_change() {
    let history = follow("v=1&story=a3", 3, 700);
    assert_in_order(
        &history,
        &[
            "C0 sent its request #2",
            "R0 stored C0’s request #2 as op 3 in view 0",
            "R0 and R2 fsynced op 3",
            "R0 and R2 acked op 3",
            "R0 committed op 3, with acks from R0 and R2; the quorum is 2",
            "C0 got the reply to request #2",
            "R1 started view 1 from the logs of R1 and R2 (a view change needs 2), which kept op 3: 1 copy, and 1 of the 2 nacks",
            "R1 fetched op 3 by repair",
        ],
    );
    assert_in_order(&follow("v=1&story=a3", 3, 100), &["R1 missed the Prepare"]);
    assert!(history.lines.len() <= 14 && !text(&history).contains(">>"));
    let sim = crate::testing::simulate("v=1&story=a3", 700);
    let mut kinds: Vec<&str> = Vec::new();
    for &number in &history.messages {
        kinds.push(sim.event_log(number, 1)[0].kind.unwrap().name());
    }
    kinds.dedup();
    assert_eq!(kinds[..4], ["Request", "Prepare", "PrepareOk", "Reply"]);
    assert!(kinds.contains(&"DoViewChange") && !kinds.contains(&"Commit"));
}

#[test]
fn a_view_that_skips_the_merge_names_no_other_log() {
    assert_in_order(
        &follow("v=1&story=a3&mutations=M08", 3, 600),
        &["R1 started view 1 from its own log alone"],
    );
}

#[test]
fn a_replaced_op_tells_its_entries_apart() {
    assert_in_order(
        &follow("v=1&story=a1", 9, 1_700),
        &[
            "R0 stored C0’s request #2 as op 9 in view 0",
            "R1 started view 1 from the logs of R1 and R2 (a view change needs 2), which dropped op 9",
            "R1 stored C3’s request #2 as op 9 in view 1",
            "R1 committed op 9 of view 1",
            "R2 started view 2",
            "which kept op 9 of view 1",
            "R0 truncated its copy of op 9 of view 0",
        ],
    );
}

#[test]
fn a_history_grows_with_the_run_and_outlasts_the_event_log() {
    let link = "v=1&clients=8&load=1";
    let run = decode(link).unwrap();
    let mut replay = HistoryReplay::of_op(&run, GROUP_PARTITION_0, Op(20)).unwrap();
    assert_eq!(replay.advance(Tick(1)).unwrap().lines, []);
    let mut sim = simulation_from_run(run);
    assert!(sim.run_until(50_000, |sim| sim.event_count() > EVENTS_KEPT as u64 + 5_000));
    let long = replay.finish(sim.now());
    assert_eq!(long, follow(link, 20, 300));
    assert_in_order(&long, &["stored", "committed", "got the reply"]);
}

#[test]
fn ci_every_mutation_test_blames_its_rule() {
    let mut unmarked = Vec::new();
    for mutant in MUTANTS {
        let mut sim = simulation_from_run(mutant.story_run(mutant.mutations()));
        // The rest fail only in the quiesce phase.
        if !sim.run_until(10_000, |sim| !sim.record().oracles.violations().is_empty()) {
            continue;
        }
        let history = explain(sim.run(), sim.violations()[0].property);
        if mark(&history).is_none() {
            unmarked.push(mutant.mutation);
            continue;
        }
        let rule = blamed_rule(sim.run(), &history);
        assert!(mutant.mutations().contains(rule), "{mutant:?}");
    }
    // Its stuck replica skips no rule. The peer that should repair it does.
    assert_eq!(unmarked, [Mutation::NoCorruptSlotRewrite]);
}

#[test]
fn the_mark_is_on_the_hit_that_mattered() {
    for (link, invariant, steps) in [
        // Every op commits without a quorum, before and after the one that is lost.
        (
            "v=1&mutations=M01&clients=4&load=1&act=200.cut.0-12",
            Invariant::Durability,
            &[
                "stored",
                ">> R0 skipped rule M01",
                "R0 committed",
                "dropped",
            ][..],
        ),
        // R0 also acks early, but its write survives.
        (
            "v=1&story=a25&mutations=M17",
            Invariant::DurableAcks,
            &[
                ">> R1 skipped rule M17",
                "R1 crashed without having fsynced",
            ],
        ),
        // Later views skip the rule too, and so does an unrelated rule.
        (
            "v=1&story=a20&mutations=M16-M30",
            Invariant::Durability,
            &[
                ">> R2 skipped rule M16",
                "committed op 9 of view 1",
                "kept op 9 of view 0",
            ],
        ),
        // The duplicate is accepted first, and executed later.
        (
            "v=1&story=a45&mutations=M23",
            Invariant::ExactlyOnce,
            &[">> R1 skipped rule M23", "it was already executed as op 3"],
        ),
        (
            "v=1&story=a42&mutations=M26",
            Invariant::Linearizability,
            &[
                "started view 1",
                "C0 got the reply",
                ">> R0 skipped rule M26",
                "C1 got the reply",
            ],
        ),
        // The vote that deposed the primary was cast long before.
        (
            "v=1&story=m20&mutations=M20",
            Invariant::StablePrimary,
            &[
                "R1 voted for a view change",
                "heal",
                ">> R2 skipped rule M20",
            ],
        ),
        // A stall shows the last of many hits.
        (
            "v=1&story=a49&mutations=M38",
            Invariant::RepairProgress,
            &[
                "R2 crashed",
                ">> R2 skipped rule M38",
                "requested repair",
                "missing on R2",
            ],
        ),
    ] {
        assert_in_order(&explain(&decode(link).unwrap(), invariant), steps);
    }
}

#[test]
fn a_fault_outside_the_model_is_blamed_instead_of_an_unrelated_rule() {
    for rules in ["", "&mutations=M30"] {
        // R0 keeps running with the op that view 1 loses.
        let script = "1.warm.1_100.lie.1_100.cut.2-01_101.write.c0.to0_200.crash.1_200.cut.0-1_200.join.1-2_\
                      201.restart.1_1500.write.c0_1800.heal";
        let run = decode(&format!("v=1&load=0{rules}&act={script}&at=2000")).unwrap();
        let mut sim = simulation_from_run(run.clone());
        sim.advance_ticks(2_000);
        let history = explain(&run, sim.violations()[0].property);
        let marks = history.lines.iter().filter_map(|it| it.departure.as_ref());
        let marks: Vec<_> = marks.collect();
        assert!(
            marks.len() == 1 && marks[0].rule.is_none() && marks[0].text.contains("ignored fsync"),
            "{}",
            text(&history)
        );
    }
}

/// Runs a URL through the quiesce phase, and explains why it did not converge.
fn explain_stall(link: &str, verdict: VerdictKind) -> History {
    let mut sim = crate::testing::simulate(link, 1_500);
    assert_eq!(sim.finish().kind, verdict, "{link}");
    explain(&decode(&sim.link()).unwrap(), Invariant::Convergence)
}

#[test]
fn an_expected_stall_leads_to_the_faults_that_destroyed_its_data() {
    let unseen =
        "0.warm.1_a20.cut.2-01_a0.filter.0to1.Commit_a0.write.c0_when-reply.crash.0_a0.crash.1";
    let down = "a60.crash.0_a0.crash.1_a0.crash.2";
    for (script, op, steps) in [
        (
            format!("{unseen}_a0.wipe.0_a0.corrupt.1.op3.both_a10.restart.0_a0.restart.1_a0.heal"),
            Some(Op(3)),
            &[
                "R0 stored",
                "wipe R0’s disk",
                ">> story: corrupt",
                "Op 3 is now unreadable on R1; missing on R0 and R2",
            ][..],
        ),
        (
            format!(
                "0.warm.4_{down}_a0.corrupt.0.op3.both_a0.corrupt.1.op3.both_a0.corrupt.2.op3.both"
            ),
            Some(Op(3)),
            &[
                "R0 stored",
                "on R0’s disk",
                "on R1’s disk",
                "on R2’s disk",
                "unreadable on R0, R1 and R2",
            ],
        ),
        (
            format!(
                "0.warm.40_{down}_a0.corrupt-snapshot.0_a0.corrupt-snapshot.1_a0.corrupt-snapshot.2"
            ),
            None,
            &["R0 crashed", "snapshot", ">>", "snapshot"],
        ),
        (
            format!("0.warm.1_{down}_a0.wipe.1_a0.wipe.2"),
            None,
            &["wipe R1’s disk", ">> story: wipe R2’s disk"],
        ),
    ] {
        let history = explain_stall(&format!("v=1&load=0&do={script}"), VerdictKind::Excused);
        assert_eq!(history.op, op, "{}", text(&history));
        assert_in_order(&history, steps);
        assert!(text(&history).ends_with("Expected stall\n"));
        assert!(!history.violation.unwrap().contains("outside the core"));
    }
}

#[test]
fn a_stall_shows_its_stuck_op_instead_of_the_last_timeouts() {
    let mutant = MUTANTS
        .iter()
        .find(|it| it.mutation.name() == "M67")
        .unwrap();
    let mut sim = simulation_from_run(mutant.story_run(mutant.mutations()));
    sim.advance_ticks(10_000);
    sim.quiesce();
    let history = explain(&decode(&sim.link()).unwrap(), Invariant::Convergence);
    assert_in_order(&history, &["stored", "skipped rule M67", "is now"]);
    assert!(!text(&history).contains("timed out"), "{}", text(&history));
}

#[test]
fn a_view_that_started_before_the_op_was_prepared_is_shown() {
    // The deposed primary commits on its own, long after view 1 has started.
    let url = "v=1&load=0&mutations=M01&do=0.warm.1_a50.cut.0c0-12_a900.send.c0.late&at=1500";
    let history = explain(&decode(url).unwrap(), Invariant::Durability);
    assert!(
        history.violation.as_ref().unwrap().contains("R1"),
        "{history:?}"
    );
    assert_in_order(&history, &["R1 started view 1", "R0 stored", "Violation"]);
}

#[test]
fn a_stalled_request_is_followed_to_the_primary() {
    let describe = |actions: &str| {
        let run = decode(&format!("v=1&load=0&retry=50&do=0.warm.1_{actions}")).unwrap();
        let mut replay = Replay::new(&run, Recording::Everything);
        let mut index = Index::new(GROUP_PARTITION_0, Some(ClientId(0)));
        while !replay.advance(Tick(250)) {}
        replay.read(&mut |sim, event| _ = index.observe(sim, event));
        stalled_request::describe(&replay.sim, &index, View(0), ReplicaId(0)).unwrap()
    };
    for (actions, parts) in [
        (
            "a20.cut.c0-0_a1.send.c0.hi",
            &["has not received C0’s request #2 in "][..],
        ),
        (
            "a20.pause.0_a1.send.c0.hi",
            &["copies of C0’s request #2", "no decision"],
        ),
        (
            "a20.mute.0-c0_a1.send.c0.hi",
            &[
                "copies of C0’s request #2",
                ". At ",
                "R0’s reply did not reach C0",
            ],
        ),
    ] {
        let text = describe(actions);
        assert!(text.starts_with("R0, the primary of view 0, "), "{text}");
        assert!(parts.iter().all(|it| text.contains(it)), "{text}");
    }
}

#[test]
fn a_violation_of_availability_says_what_became_of_the_named_clients_request() {
    let run = decode("v=1&mutations=M37&act=200.cut.c0-0&at=10000").unwrap();
    let history = explain(&run, Invariant::Availability);
    assert!(
        history
            .violation
            .as_ref()
            .unwrap()
            .starts_with("C0 got no reply"),
        "{history:?}"
    );
    assert_in_order(
        &history,
        &[
            "R0, the primary of view 0, has not received C0’s request",
            "Violation",
        ],
    );
}

#[test]
fn diverged_state_names_the_field_and_the_last_snapshot() {
    for (rule, parts) in [
        (
            "M24",
            [
                "C0's session is missing",
                "R2 last restored the snapshot of op 32",
            ],
        ),
        ("M28", ["but the log gives", "R2 has restored no snapshot"]),
    ] {
        let mutant = MUTANTS
            .iter()
            .find(|it| it.mutation.name() == rule)
            .unwrap();
        let history = explain(&mutant.story_run(mutant.mutations()), Invariant::EqualState);
        assert_in_order(&history, &parts);
    }
}

#[test]
fn an_invariant_that_holds_has_no_history() {
    let run = decode("v=1&at=100").unwrap();
    assert_eq!(explain(&run, Invariant::Durability), History::default());
}

/// Returns the first failing seed's run and violation.
fn fuzz(rule: &str) -> (Run, Violation) {
    let options = FuzzOptions {
        ticks: 1_500,
        ..FuzzOptions::default()
    };
    let failure = |seed: u64| {
        let run = decode(&format!("v=1&seed={seed}&faults=swarm&mutations={rule}")).unwrap();
        let recorder = Recorder::new(Recording::Nothing, 0);
        let mut run = FuzzRun::begin(run, options, recorder).unwrap();
        if seed.is_multiple_of(2) {
            run.fuzz_actions(Strategy::ViewChange);
        }
        while !run.advance() {}
        let first = run.simulation().violations().into_iter().next()?;
        Some((decode(&run.simulation().link()).unwrap(), first))
    };
    (1..=500).find_map(failure).expect(rule)
}

#[test]
fn fuzzed_and_shrunk_failures_blame_the_disabled_rule() {
    assert_failures_blame(&["M01"]);
}

#[test]
#[ignore = "soak"]
fn soak_fuzzed_and_shrunk_failures_blame_the_disabled_rule() {
    assert_failures_blame(&[
        "M01", "M02", "M03", "M08", "M17", "M22", "M23", "M25", "M28", "M71",
    ]);
}

fn assert_failures_blame(rules: &[&str]) {
    for &rule in rules {
        let (run, violation) = fuzz(rule);
        let polls = Cell::new(0);
        let input = ShrinkInput {
            run: &run,
            goal: &Reaches::violation_of(violation.property),
            limit: Limit::At(run.at.unwrap().tick),
            is_over: &|| polls.replace(polls.get() + 1) >= 60,
        };
        let shrunk = shrink(&input, &mut |_| ()).unwrap().run;
        for run in [run, shrunk] {
            let history = explain(&run, violation.property);
            assert_eq!(blamed_rule(&run, &history).name(), rule);
        }
    }
}

#[test]
fn a_write_without_an_fsync_is_marked_at_its_own_step() {
    for (verb, stop) in [
        ("crash.0", "R0 crashed"),
        ("kill.0_a1.crash.0", "R0 was killed"),
    ] {
        let link = format!("v=1&load=0&mutations=M74&do=0.warm.1_a0.{verb}_a10.restart.0&at=200");
        let history = explain(&decode(&link).unwrap(), Invariant::DurableAcks);
        let steps = [
            "stored",
            ">> R0 skipped rule M74",
            "wrote op 1 without an fsync",
            stop,
        ];
        assert_in_order(&history, &steps);
        assert!(!text(&history).contains("R1 fsynced"), "{}", text(&history));
    }
}

#[test]
fn a_step_of_several_replicas_is_in_the_plural() {
    let link = "v=1&load=0&do=0.warm.1_a0.hang.1_a0.hang.2_a0.write.c0_a40.kill.1_a0.kill.2";
    let history = follow(link, 3, 300);
    assert_in_order(&history, &["R1 and R2 were killed"]);
}

#[test]
fn each_crash_is_told_at_its_own_tick() {
    let url = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=114.lie.0_480.lie.1_554.lie.2\
        _565.send.c0.hello_707.crash.0_1202.crash.1_1204.crash.2_1859.heal&at=2470";
    let history = explain(&decode(url).unwrap(), Invariant::Durability);
    let crashes = history
        .lines
        .iter()
        .filter(|it| it.text.contains("crashed"));
    assert_eq!(
        Vec::from_iter(crashes.map(|it| (it.tick.0, it.text.as_str()))),
        [
            (707, "R0 crashed"),
            (1_202, "R1 crashed"),
            (1_204, "R2 crashed")
        ]
    );
    assert_eq!(history.lines.last().unwrap().tick, Tick(1_204));
}

#[test]
fn a_step_that_another_replica_takes_much_later_has_its_own_line() {
    let url = "v=1&load=0&do=0.warm.1_a60.filter.0to2.Commit_a0.write.c0_a300.heal";
    let history = follow(url, 3, 600);
    assert_in_order(&history, &["R1 executed op 3", "\nR2 executed op 3"]);
    assert!(history.lines.last().unwrap().tick > Tick(360));
}

/// The marked line, and what it says beyond the rule.
fn mark(history: &History) -> Option<(&HistoryLine, String)> {
    let line = history.lines.iter().find(|it| it.departure.is_some())?;
    let departure = serde_json::to_value(&line.departure).unwrap();
    let evidence = departure["evidence"].as_str().unwrap_or_default();
    Some((line, evidence.to_owned()))
}

#[test]
fn a_stall_marks_a_rule_that_the_stuck_replica_skipped() {
    for seed in 1..=4 {
        let url = format!(
            "v=1&seed={seed}&clients=4&load=0.05&mutations=M38&act=1000.kill.2_1300.restart.2"
        );
        let history = explain(&decode(&url).unwrap(), Invariant::RepairProgress);
        if seed != 4 && history.lines.is_empty() {
            continue;
        }
        let (line, evidence) = mark(&history).unwrap();
        assert!(
            line.text.starts_with("R2 skipped rule M38"),
            "{}",
            text(&history)
        );
        assert!(line.tick > Tick(1_300), "{}", text(&history));
        assert!(!evidence.contains("Replayed"), "{evidence}");
    }
}

/// Whether a run violates an invariant by `until`, or at its own end, if actions enable `rules` in tick `from`.
fn violates(run: &Run, invariant: Invariant, rules: &[Mutation], from: Tick, until: Tick) -> bool {
    let mut run = run.clone();
    for &rule in rules {
        let action = Action::of(Verb::Mutate(rule, false));
        run.add_act(TimedAction { tick: from, action });
    }
    [run.at.unwrap().tick, until].into_iter().any(|end| {
        let mut sim = simulation_from_run(run.clone());
        sim.advance_ticks(end.0.try_into().unwrap());
        sim.search_histories();
        sim.violations().iter().any(|it| it.property == invariant)
    })
}

/// Repeats the replays that a mark reports, with a script's actions. Returns the rule that it says is enough.
fn check_evidence(run: &Run, invariant: Invariant) -> Option<Mutation> {
    let history = explain(run, invariant);
    let (line, evidence) = mark(&history)?;
    let rule = line.departure.as_ref()?.rule?;
    let all = Vec::from_iter(run.mutations.iter());
    let until = Tick(history.lines.last().unwrap().tick.0 + 1_000);
    let is_enough = evidence.starts_with(&format!("Replayed with {} enabled", rule.name()));
    let enabled = if is_enough { vec![rule] } else { all.clone() };
    let place = format!("{}: {line:?}", encode(run));
    assert!(
        !violates(run, invariant, &enabled, line.tick, until),
        "{place}"
    );
    if evidence.ends_with("too late.") {
        let is_stated =
            |ticks: &u64| evidence.contains(&format!("rule {} after", duration_text(*ticks)));
        let later = Tick(line.tick.0 + (1..until.0).find(is_stated).unwrap());
        assert!(violates(run, invariant, &all, later, until), "{place}");
    }
    is_enough.then_some(rule)
}

#[test]
fn a_mark_says_what_enabling_its_rule_there_does() {
    use Invariant::{Durability, DurableAcks, ExactlyOnce};
    // Only the audit at the end of the run finds this loss.
    let hung = "load=1&clients=4&mutations=M17&act=200.hang.0_200.hang.1_200.hang.2_260.crash.0_260.crash.1\
        _260.crash.2&at=500";
    for (url, invariant, rule) in [
        (
            "seed=141&faults=swarm-4&mutations=M16&at=769",
            Durability,
            "M16",
        ),
        (
            "seed=611&faults=swarm-4&mutations=M62-M68&at=594",
            ExactlyOnce,
            "M68",
        ),
        (
            "mutations=M01&clients=4&load=1&act=200.cut.0-12&at=900",
            Durability,
            "M01",
        ),
        (
            "seed=16&faults=swarm-4&mutations=M74-M38&at=102",
            DurableAcks,
            "M74",
        ),
        (
            "seed=3&faults=swarm-4&mutations=M74-M01&at=172",
            DurableAcks,
            "M74",
        ),
        (hung, Durability, "M17"),
    ] {
        let run = decode(&format!("v=1&{url}")).unwrap();
        assert_eq!(
            check_evidence(&run, invariant).map(Mutation::name),
            Some(rule),
            "{url}"
        );
    }
}

#[test]
fn ci_the_evidence_of_random_failures_can_be_repeated() {
    let mut checked = 0;
    for seed in 1..=24 {
        let rules = ["M74-M38", "M17-M30", "M01-M23", "M25-M16"][seed % 4];
        let mut run = decode(&format!("v=1&seed={seed}&faults=swarm-4&mutations={rules}")).unwrap();
        let mut sim = simulation_from_run(run.clone());
        if !sim.run_until(600, |sim| !sim.record().oracles.violations().is_empty()) {
            continue;
        }
        run.at = decode(&sim.link()).unwrap().at;
        let invariant = sim.violations()[0].property;
        if !invariant.is_liveness() && invariant != Invariant::Linearizability {
            checked += u32::from(check_evidence(&run, invariant).is_some());
        }
    }
    assert!(checked >= 6, "{checked}");
}
