//! Shrinks the run that failed a check, and puts its harm into words.

use std::cell::Cell;

use vsr::ids::{GROUP_PARTITION_0, Op};
use vsr::machine::codec::{pinned_text, quoted};
use vsr::written::expression::ArithmeticError;

use super::blame::{Blamed, Mistake, blame};
use super::report::{RuleFailure, RuleHarm, RuleStage, RuleStep};
use super::trial::first_harm;
use crate::error::InputError;
use crate::fuzz::reproduction::describe_actions;
use crate::fuzz::{Limit, MonitoredGoal, Reaches, Scope, ShrinkInput, shrink_within};
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::{Cursor, Effect, Run, Trigger};
use crate::sim::requests::{RequestState, TrackedRequest};
use crate::trace::labels::{capitalised, count};
use crate::trace::{Recorder, Recording, describe_action, story_step};

/// The ticks that shrinking may simulate. Unlike a time limit, this gives every machine the same result.
const SHRINK_TICKS: u64 = 200_000;

/// Decisions are remembered apart from the events, so few events need to be kept.
const EVENTS_KEPT: usize = 256;

pub(super) fn describe(failed: &Simulation, step: &RuleStep) -> Result<RuleFailure, InputError> {
    let violation = first_harm(failed);
    let end = Cursor {
        tick: violation.as_ref().map_or(failed.now(), |it| it.tick),
        step: 0,
    };
    // A scripted case has no random faults to remove.
    let to_shrink = violation.filter(|_| step.stage != RuleStage::Case);
    let shrunk = to_shrink.and_then(|it| shrink(failed, &it));
    let end = shrunk.as_ref().and_then(|it| it.at).unwrap_or(end);
    let mut run = shrunk.unwrap_or_else(|| failed.run().clone());
    run.acts.retain(|it| it.tick <= end.tick);

    let mut sim = Simulation::new(
        run.clone(),
        Recorder::new(Recording::Everything, EVENTS_KEPT),
    )?
    .monitored(failed.monitor());
    let timed_steps = describe_actions(&mut sim, &run.acts);
    sim.advance_to(end);
    if first_harm(&sim).is_none() {
        // Shrinking also accepts a loss that only the final audit finds.
        sim.search_histories();
    }
    // A warm-up counts once it has begun.
    let begun = sim.simulator().story_ticks().len();
    let played = run.story.actions().iter().take(begun);
    let mut steps: Vec<String> = played
        .filter(|it| it.action.verb.effect() != Effect::Asserts)
        .map(|it| match it.trigger {
            // A numbered list already gives the order.
            Trigger::After(0) => capitalised(describe_action(it.action)),
            _ => story_step(it),
        })
        .collect();
    steps.extend(timed_steps);

    let violation = first_harm(&sim);
    let group = violation.as_ref().map_or(GROUP_PARTITION_0, |it| it.group);
    let blamed = blame(&sim, group, violation.as_ref());
    let (harm, headline, harm_text) = harm(&sim, violation.as_ref(), blamed.as_ref());
    let seed = (step.stage == RuleStage::Seeds).then_some(run.seed);
    Ok(RuleFailure {
        stage: step.stage,
        seed,
        title: seed.map_or(step.name.clone(), |_| seed_title(&sim)),
        harm,
        headline,
        harm_text,
        invariant: violation.map(|it| it.property.id()),
        link: sim.link(),
        tick: sim.now(),
        steps,
        decision: blamed.map(|it| it.decision),
    })
}

fn shrink(failed: &Simulation, violation: &Violation) -> Option<Run> {
    let spent = Cell::new(0);
    let input = ShrinkInput {
        run: failed.run(),
        goal: &MonitoredGoal(&Reaches::violation_of(violation.property), failed.monitor()),
        limit: Limit::At(violation.tick),
        is_over: &|| spent.replace(spent.get() + violation.tick.0) > SHRINK_TICKS,
    };
    let (shrunk, _) = shrink_within(&input, Scope::Faults, &mut |_, _| {}).ok()?;
    Some(shrunk.run)
}

fn seed_title(sim: &Simulation) -> String {
    let run = sim.run();
    match run.acts.len() as u64 {
        steps if steps > 0 && sim.totals().injected == 0 => {
            format!("Seed {}, shrunk to {}", run.seed, count(steps, "action"))
        }
        _ => format!("Seed {}", run.seed),
    }
}

/// Returns the kind of harm, its headline and its sentence.
fn harm(
    sim: &Simulation,
    violation: Option<&Violation>,
    blamed: Option<&Blamed>,
) -> (RuleHarm, &'static str, String) {
    let stall = |text| (RuleHarm::StopsServing, "Your rule stops serving", text);
    let loss = |text| (RuleHarm::LostWrite, "Your rule loses a write", text);
    let mistake = blamed.map(|it| it.mistake);
    let invariant = violation.map(|it| it.property);
    match (mistake, invariant, violation.and_then(|it| it.op)) {
        (Some(Mistake::Arithmetic(error)), ..) => {
            let (headline, text) = match error {
                ArithmeticError::Overflow => (
                    "Your rule overflows",
                    "A result does not fit in a signed 64-bit integer.",
                ),
                ArithmeticError::DivisionByZero => (
                    "Your rule divides by zero",
                    "A divisor was 0, so there is no result.",
                ),
            };
            (RuleHarm::Arithmetic, headline, text.to_owned())
        }
        (_, Some(Invariant::Durability), Some(op)) => loss(format!(
            "{} was acknowledged, and is lost.",
            op_name(sim, op)
        )),
        (_, Some(Invariant::MonotonicCommits), Some(op)) => {
            loss(format!("{} was committed, and is lost.", op_name(sim, op)))
        }
        (Some(Mistake::Repeated(client, request)), Some(Invariant::ExactlyOnce), _) => {
            let text = format!("C{client}’s request #{request} was executed twice.");
            (
                RuleHarm::ExecutedTwice,
                "Your rule executes a request twice",
                text,
            )
        }
        (Some(Mistake::Refused(client, request)), ..) => (
            RuleHarm::StopsServing,
            "Your rule refuses a new request",
            format!("C{client}’s request #{request} was never executed, and is refused."),
        ),
        // A primary that knows of the commit halts before it starts the view.
        (Some(Mistake::LeftOut(op)), Some(Invariant::Assertions), _)
            if is_known_committed(blamed) =>
        {
            loss(format!(
                "{} was committed, and the chosen log lacks it.",
                op_name(sim, op)
            ))
        }
        _ => match violation.map(|it| {
            (
                it.property.is_liveness(),
                capitalised(format!("{}.", it.text)),
            )
        }) {
            Some((false, text)) => (RuleHarm::Unsafe, "Your rule is unsafe", text),
            Some((true, text)) => stall(text),
            None => stall(unanswered_text(sim)),
        },
    }
}

fn is_known_committed(blamed: Option<&Blamed>) -> bool {
    let has_tile = |row: &super::RuleRow| {
        row.tiles
            .iter()
            .flatten()
            .any(|it| it.is_lost && it.is_committed)
    };
    blamed.is_some_and(|it| it.decision.rows.iter().any(has_tile))
}

/// The quoted word whose reply named `op`, or else the op's number.
fn op_name(sim: &Simulation, op: Op) -> String {
    let record = sim.record();
    let is_at_op =
        |it: &&TrackedRequest| it.reply.as_ref().is_some_and(|(reply, _)| reply.op == op);
    let replied = record.tracker.requests().iter().filter(is_at_op);
    let request = replied.max_by_key(|it| it.state == RequestState::Lost);
    request
        .and_then(|it| pinned_text(&it.body))
        .map_or(format!("Op {op}"), quoted)
}

fn unanswered_text(sim: &Simulation) -> String {
    let record = sim.record();
    let waiting = record
        .tracker
        .requests()
        .iter()
        .find(|it| it.state == RequestState::Pending);
    let word = waiting.and_then(|it| pinned_text(&it.body));
    let up = sim.simulator().nodes().iter().filter(|it| it.up).count();
    let replicas = count(sim.run().cluster.replicas.into(), "replica");
    match waiting {
        Some(_) => format!(
            "{} gets no reply, with {up} of {replicas} up.",
            word.map_or("A client".to_owned(), quoted)
        ),
        None => capitalised(format!(
            "{}.",
            sim.story_stuck().unwrap_or("the script did not finish")
        )),
    }
}
