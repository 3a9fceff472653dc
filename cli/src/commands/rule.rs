//! `rule`: checks written rules against an attack, scripted cases and seeds, as the page does.

use engine::command::replay_command;
use engine::error::InputError;
use engine::explain::select::happened::WhatHappened;
use engine::fuzz::rule_check::{
    RuleCheck, RuleDecision, RuleFailure, RuleOutcome, RuleStepState, SEEDS_MAX,
};
use engine::run::VerdictKind;
use engine::scenario::{Run, decode, whole_number};
use serde_json::json;

use crate::args::rule::RuleArgs;
use crate::output::out;
use crate::output::what_happened::{self, Ending};
use crate::watchdog::MONITOR;
use crate::{links, runner};

pub(crate) fn run(arguments: &RuleArgs) -> Result<u8, InputError> {
    let rules = read_rules(arguments)?;
    let attack = arguments.attack.as_deref().map(links::read).transpose()?;
    let seeds = arguments
        .seeds
        .as_deref()
        .map(|text| whole_number("--seeds", text, 0..=SEEDS_MAX));
    let mut check = RuleCheck::new(&rules, attack, seeds.transpose()?)?.monitored(MONITOR);
    let print = |text: &str| {
        if !arguments.json {
            out::line(text);
        }
    };
    for rule in rules.written_rules() {
        print(&rule.sentence);
    }
    let mut printed = 0;
    let outcome = loop {
        if let Some(outcome) = check.step()? {
            break outcome;
        }
        for step in &check.progress().steps[printed..] {
            match step.state {
                RuleStepState::Passed => print(&format!("  ok      {}", step.name)),
                RuleStepState::Failed => print(&format!("  FAILED  {}", step.name)),
                RuleStepState::Waiting | RuleStepState::Running => break,
            }
            printed += 1;
        }
    };
    let told = match &outcome {
        RuleOutcome::Passed { .. } => None,
        RuleOutcome::Failed { failure } => {
            what_happened::tell(&decode(&failure.link)?, Ending::Failed)
        }
    };
    if arguments.json {
        out::line(json!({
            "what_happened": what_happened::json(told.as_ref()),
            "rules": rules.written_rules(),
            "progress": check.progress(),
            "tried": check.tried(),
            "outcome": outcome,
        }));
    }
    match outcome {
        RuleOutcome::Passed { summary, notes } => {
            print(&format!("\nPassed. {summary}"));
            notes.iter().for_each(|note| print(note));
            Ok(0)
        }
        RuleOutcome::Failed { failure } => {
            print(&failure_text(&failure, told.as_ref()));
            Ok(runner::exit_code(VerdictKind::Violation))
        }
    }
}

fn read_rules(arguments: &RuleArgs) -> Result<Run, InputError> {
    let (pairs, unpaired) = arguments.more.as_chunks::<2>();
    if let [word] = unpaired {
        let expected = "NAME 'EXPRESSION', with each expression in quotes";
        return Err(InputError::new(
            "rule",
            format!("an extra argument, {word}"),
            expected,
        ));
    }
    let mut run = Run::default();
    run.write_rule(&arguments.name, &arguments.expression)?;
    for [name, expression] in pairs {
        let before = run.written_rules().len();
        run.write_rule(name, expression)?;
        if run.written_rules().len() == before {
            return Err(InputError::new(
                "rule",
                format!("{name} twice"),
                "each rule once",
            ));
        }
    }
    Ok(run)
}

fn failure_text(failure: &RuleFailure, told: Option<&WhatHappened>) -> String {
    let lead = what_happened::text(told, 12, failure.tick);
    let mut text = format!("\n{lead}{}. {}\n", failure.headline, failure.harm_text);
    // A pipe also gets the script, which programs may read.
    if told.is_none() || !out::is_terminal() {
        text += &format!("\n{}:\n", failure.title);
        for step in &failure.steps {
            text += &format!("  {step}\n");
        }
    }
    if let Some(decision) = &failure.decision {
        text += &decision_text(decision);
    }
    format!("{text}\n{}", replay_command(&failure.link))
}

fn decision_text(decision: &RuleDecision) -> String {
    let mut text = format!("\nAt tick {}: {}\n", decision.tick, decision.situation);
    for row in &decision.rows {
        let reads = Vec::from_iter(
            row.reads
                .iter()
                .map(|it| format!("{} = {}", it.name, it.value)),
        );
        let chosen = if row.is_chosen { ", chosen" } else { "" };
        text += &format!(
            "  R{}: {}; gives {}{chosen}\n",
            row.replica,
            reads.join(", "),
            row.gives
        );
    }
    format!("{text}{}\n", decision.conclusion)
}
