//! Walks the tables of faults and settings, so that a new row must work in every feature.

use vsr::ids::GROUP_PARTITION_0;

use super::arguments::draw_action;
use super::{Sampler, Strategy};
use crate::diagnosis::faults::{FaultKind, active_faults};
use crate::diagnosis::{GroupPhase, diagnose};
use crate::fuzz::compare::{Experiment, Results};
use crate::fuzz::rotation::SweepStrategy;
use crate::run::Simulation;
use crate::scenario::challenge::Challenge;
use crate::scenario::fault::Impact;
use crate::scenario::{Action, Effect, Needs, Run, Setting, Tool, Values, Verb};
use crate::testing::simulate;

/// Short timeouts and a small WAL, so that every consequence of a fault shows within 600 ticks.
const RUN: &str = "v=1&delay-mean=1&load=0.2&retry=20&heartbeat=5&heartbeat-wait=30&view-change-wait=30\
    &vote-resend=10&abdicate=60&probe=10&slots=16&pipeline=2";

/// The actions with which the page's tool injects a fault on a replica, or on all of its links.
fn use_tool(tool: &Tool, replica: u8) -> Vec<String> {
    let action = tool.action.replace('@', "2").replace('%', "4");
    // The page's clog ends by itself.
    let action = action.replace("clog.#.200", "clog.#.0");
    let others = "012".replace(&replica.to_string(), "");
    let targets = match tool.needs {
        Needs::Link if tool.name == "cut" => vec![format!("{replica}-{others}")],
        Needs::Link => vec![
            format!("{replica}to{others}"),
            format!("{others}to{replica}"),
        ],
        _ => vec![replica.to_string()],
    };
    let mut actions = Vec::from_iter(targets.iter().map(|it| action.replace('#', it)));
    if tool.needs == Needs::Down {
        actions.splice(..0, [format!("crash.{replica}"), format!("wipe.{replica}")]);
    }
    actions
}

fn verb(action: &str) -> Verb {
    Action::from_text(action).unwrap().verb
}

fn tool_for(kind: FaultKind) -> Option<&'static Tool> {
    let opens =
        |tool: &&Tool| verb(use_tool(tool, 0).last().unwrap()).effect() == Effect::Opens(kind);
    Tool::ALL.iter().find(opens)
}

/// A run with the fault on these replicas from tick 50.
fn link(kind: FaultKind, replicas: &[u8]) -> String {
    let inject = |&replica: &u8| match (tool_for(kind), kind) {
        (Some(tool), _) => use_tool(tool, replica),
        (None, FaultKind::Exited) => vec![format!("fail-sync.{replica}")],
        (None, FaultKind::FixedDelay) => vec![format!("delay.{replica}to2.3.exact")],
        (None, FaultKind::RandomPartition) => vec!["set.partition.1000000".into()],
        (None, FaultKind::RandomClog) => vec!["set.clog-mean.9".into(), "set.clog.50000".into()],
        (None, FaultKind::RandomHold) => vec!["set.hold.200000".into()],
        (None, _) => panic!("{kind:?} has no tool, so the page cannot inject it"),
    };
    let actions = Vec::from_iter(replicas.iter().flat_map(inject));
    format!("{RUN}&act=50.{}", actions.join("_50."))
}

fn has(sim: &Simulation, kind: FaultKind) -> bool {
    active_faults(sim.simulator())
        .iter()
        .any(|it| it.kind == kind)
}

/// Each fault on the primary, and on a quorum.
fn cases() -> impl Iterator<Item = (FaultKind, String)> {
    let both = |&kind: &FaultKind| [(kind, link(kind, &[0])), (kind, link(kind, &[0, 1]))];
    FaultKind::ALL.iter().flat_map(both)
}

#[test]
fn every_fault_has_a_span_that_its_undo_and_heal_end() {
    for (kind, link) in cases() {
        for uses_heal in [false, true] {
            let mut sim = simulate(&link, 50);
            assert!(
                has(&sim, kind) || sim.run_until(100, |it| has(it, kind)),
                "{link}"
            );
            for setting in ["partition", "clog", "hold"] {
                sim.act(&format!("set.{setting}.0")).unwrap();
            }
            if uses_heal {
                sim.heal();
            } else {
                for span in active_faults(sim.simulator())
                    .iter()
                    .filter(|it| it.kind == kind)
                {
                    for action in &span.undo {
                        sim.act(action).unwrap();
                    }
                }
            }
            sim.advance_ticks(1);
            let mut left = active_faults(sim.simulator()).into_iter();
            assert!(
                !left.any(|it| it.kind == kind && it.from < sim.now()),
                "{kind:?} outlasts its undo: {}",
                sim.link()
            );
        }
    }
}

#[test]
fn no_quorum_is_diagnosed_exactly_when_nothing_commits_and_compare_sees_it() {
    let mut stalled = Vec::new();
    for (kind, link) in cases().filter(|it| tool_for(it.0).is_some()) {
        let mut sim = simulate(&link, 700);
        let diagnosis = diagnose(sim.simulator(), GROUP_PARTITION_0);
        let replies = sim.totals().replies;
        let is_stalled = !sim.run_until(600, |it| it.totals().replies > replies);
        let said = format!("{link}: {}{}", diagnosis.context, diagnosis.text);
        assert_eq!(
            diagnosis.phase == GroupPhase::NoQuorum,
            is_stalled,
            "{said}"
        );
        if !is_stalled {
            continue;
        }
        stalled.push(kind);
        assert!(said.contains(kind.description().state), "{said}");
        let experiment = Experiment::new(&link, "replicas=3", "1", "1300").unwrap();
        let mut results = Results::new(&experiment);
        results.add(experiment.measure(0).unwrap());
        let available = results.summaries()[0].availability_ppm;
        assert!(available < 500_000, "{link}: {available} ppm available");
    }
    // A row may claim neither more nor less than the fault does.
    for &kind in FaultKind::ALL.iter().filter(|&&it| tool_for(it).is_some()) {
        let can_stall = matches!(
            kind.impact(),
            Impact::Prevents([_, ..]) | Impact::Disconnects | Impact::Interrupts
        );
        assert_eq!(stalled.contains(&kind), can_stall, "{kind:?}");
    }
}

#[test]
fn a_challenge_can_offer_every_tool_and_undo() {
    let tools = |names: &str| {
        let mut challenge = Challenge::default();
        challenge
            .set("tools", names, Values::default().cluster)
            .unwrap();
        challenge.tools
    };
    for tool in Tool::ALL {
        let action = verb(use_tool(tool, 0).last().unwrap());
        assert!(tools(tool.name).allows(action), "{action}");
        for undo in action.undo() {
            assert!(tools("heal crash").allows(undo), "{undo}");
        }
    }
    for kind in FaultKind::ALL {
        let (name, own) = (kind.description().tool, tool_for(*kind).map(|it| it.name));
        let is_general = ["heal", "restart", "partition", "delay"].contains(&name);
        assert!(
            own == Some(name) || is_general,
            "{kind:?} names the tool {name}"
        );
    }
}

#[test]
fn a_fuzzer_draws_every_fault_and_setting() {
    let sim = simulate(RUN, 50);
    let sampler = &mut Sampler::for_aim(1);
    let mut verbs = Vec::new();
    for (row, name) in Verb::row_names().enumerate() {
        let draws = 0..if name == "set" { 2_000 } else { 20 };
        verbs.extend(draws.filter_map(|_| Some(draw_action(row, sim.simulator(), sampler)?.verb)));
    }
    // The other faults follow from a setting or from a failed fsync.
    for &kind in FaultKind::ALL.iter().filter(|&&it| tool_for(it).is_some()) {
        assert!(
            verbs.iter().any(|it| it.effect() == Effect::Opens(kind)),
            "{kind:?}"
        );
    }
    let starts = |seed| {
        [
            Strategy::Random.initial_run(seed),
            SweepStrategy::for_seed(seed).plan(seed, None).run,
        ]
    };
    let runs: Vec<Run> = (0..200).flat_map(starts).collect();
    // A full topic partition stores nothing more, which would leave a fuzzer less to check. `workload::tests` has it.
    for setting in Setting::all().filter(|&it| it != Setting::WhenFull) {
        let is_set = verbs
            .iter()
            .any(|it| matches!(it, Verb::Set(set, _) if *set == setting));
        let is_drawn = runs
            .iter()
            .any(|it| setting.read(it) != setting.read(&Values::default()));
        assert!(is_set || is_drawn, "no fuzzer draws {}", setting.name());
    }
}
