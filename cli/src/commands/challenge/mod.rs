//! `challenge`: lists the built-in challenges, checks a challenge file, or verifies solutions against one.

mod submissions;

use std::path::Path;

use engine::error::InputError;
use engine::judge::{Judge, Outcome, Ruling, goal_text};
use engine::scenario::challenge::{CHALLENGES, Challenge};
use engine::scenario::{EPOCH, Run, Telling, encode};
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::args::challenge::ChallengeArgs;
use crate::output::out;
use crate::runner;
use submissions::Submission;

const NOT_SOLVED: u8 = 1;
const NAME_WIDTH_MAX: usize = 40;

pub(crate) fn run(arguments: &ChallengeArgs) -> Result<u8, InputError> {
    let Some(name) = &arguments.challenge else {
        return list(arguments.json);
    };
    let story = open(name)?;
    let challenge = checked(name, &story)?;
    let mut rows = Vec::new();
    for given in arguments.solutions.iter().chain(&arguments.link) {
        rows.extend(submissions::read(given)?);
    }
    if !rows.is_empty() {
        return Ok(grade(&challenge, &story.run, &rows, arguments.json));
    }
    if arguments.json {
        out::line(summary(name, &story, &challenge));
    } else {
        describe(&story, &challenge);
    }
    out::note!("No solutions were verified. Pass URLs, a file, or - for standard input.");
    Ok(0)
}

fn list(is_json: bool) -> Result<u8, InputError> {
    for (id, text) in CHALLENGES {
        let story = Telling::read(text)?;
        if is_json {
            out::line(summary(id, &story, &story.challenge()?));
        } else {
            out::line(format_args!(
                "{id:<18} {:<13} {}",
                story.level.unwrap_or_default(),
                story.title
            ));
        }
    }
    Ok(0)
}

/// Loads a challenge. A built-in id takes precedence over a file of that name, which may be a list
/// of solutions.
fn open(name: &str) -> Result<Telling, InputError> {
    if let Some((_, text)) = CHALLENGES.iter().find(|(id, _)| *id == name) {
        return Telling::read(text);
    }
    if !Path::new(name).is_file() {
        let ids: Vec<&str> = CHALLENGES.iter().map(|(id, _)| *id).collect();
        let expected = format!("a challenge file, or one of {}", ids.join(", "));
        return Err(InputError::new(name, "no such file", expected));
    }
    crate::story_input::read_file(name)
}

/// Returns the story's challenge. Fails if the story has errors or an empty attempt solves it.
pub(super) fn checked(name: &str, story: &Telling) -> Result<Challenge, InputError> {
    if let Some(problem) = story.problems.first() {
        let location = format!("{name}:{}", problem.line);
        return Err(InputError::new(location, &problem.found, &problem.expected));
    }
    let challenge = story
        .challenge()
        .map_err(|error| InputError::new(name, error.found, error.expected))?;
    let idle = Judge::new(challenge.clone(), &story.run, &story.run)?.finish();
    if idle.outcome == Outcome::InvalidChallenge {
        let expected = "a setup that finishes, and a goal that takes an action to reach";
        return Err(InputError::new(
            name,
            idle.reason.trim_end_matches('.'),
            expected,
        ));
    }
    Ok(challenge)
}

fn describe(story: &Telling, challenge: &Challenge) {
    out::line(format_args!("{}\n{}\n", story.title, story.hook));
    print_terms(challenge);
    out::line(format_args!("setup          {}", encode(&story.run)));
}

pub(super) fn print_terms(challenge: &Challenge) {
    let budget = challenge.budget.max.map(|max| challenge.budget.label(max));
    out::line(format_args!("goal           {}", goal_text(challenge)));
    out::line(format_args!(
        "tools          {}",
        challenge.tools.names().join(", ")
    ));
    out::line(format_args!(
        "budget         {}",
        budget.as_deref().unwrap_or("unlimited")
    ));
}

fn summary(name: &str, story: &Telling, challenge: &Challenge) -> Value {
    json!({
        "name": name,
        "title": story.title,
        "level": story.level,
        "goal": goal_text(challenge),
        "tools": challenge.tools.names(),
        "budget": challenge.budget,
        "link": encode(&story.run),
    })
}

fn judge(challenge: &Challenge, setup: &Run, row: &Submission) -> Result<Ruling, InputError> {
    let attempt = row.run()?;
    let mut ruling = Judge::new(challenge.clone(), setup, &attempt)?.finish();
    if attempt.epoch != EPOCH && ruling.outcome != Outcome::Solved {
        ruling.reason = format!(
            "{} The URL is from engine epoch {}, and may have run differently there.",
            ruling.reason, attempt.epoch
        );
    }
    Ok(ruling)
}

fn grade(challenge: &Challenge, setup: &Run, rows: &[Submission], is_json: bool) -> u8 {
    let results: Vec<Result<Ruling, String>> = rows
        .par_iter()
        .map(
            |row| match runner::caught(|| judge(challenge, setup, row)) {
                Ok(result) => result.map_err(|error| error.to_string()),
                Err(panic) => Err(format!("engine fault: {panic}")),
            },
        )
        .collect();
    let label = |row: &Submission| match row.line {
        Some(line) if row.name.is_empty() => format!("line {line}  "),
        None if row.name.is_empty() => String::new(),
        _ => format!("{}  ", row.name),
    };
    let width = rows
        .iter()
        .map(|row| label(row).chars().count())
        .max()
        .unwrap_or(0)
        .min(NAME_WIDTH_MAX);
    let mut solved = 0;
    for (row, result) in rows.iter().zip(&results) {
        let ruling = result.as_ref().ok();
        let is_solved = ruling.is_some_and(|ruling| ruling.outcome == Outcome::Solved);
        solved += usize::from(is_solved);
        let (verdict, reason) = match result {
            Ok(ruling) if is_solved => ("solved", &ruling.reason),
            Ok(ruling) => ("not solved", &ruling.reason),
            Err(error) => ("unreadable", error),
        };
        if is_json {
            out::line(json!({
                "line": row.line,
                "name": row.name,
                "solved": is_solved,
                "outcome": ruling.map_or(json!(verdict), |ruling| json!(ruling.outcome)),
                "reason": reason,
                "used": ruling.map(Ruling::used),
                "tick": ruling.map(|ruling| ruling.tick),
            }));
        } else {
            let reason = reason.replace(char::is_control, " ");
            out::line(format_args!(
                "{:<width$}{verdict:<10}  {reason}",
                label(row)
            ));
        }
    }
    if rows.len() > 1 && !is_json {
        out::line(format_args!("\n{solved} of {} solved", rows.len()));
    }
    if solved == rows.len() { 0 } else { NOT_SOLVED }
}
