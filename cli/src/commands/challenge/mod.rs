//! `challenge`: lists the built-in challenges, validates a challenge file, grades solutions, or finds one.

mod fixes;
mod grade;
mod gradebook;
mod input;
mod report;
mod review;
mod solve;

use std::path::Path;

use engine::bindings::lesson::{Homework, LESSONS, lesson_warnings};
use engine::error::InputError;
use engine::judge::{Judge, Outcome, goal_text};
use engine::scenario::challenge::{CHALLENGES, Challenge, Unit};
use engine::scenario::{ParsedStory, StoryProblem, encode};
use serde_json::{Value, json};

use crate::args::challenge::ChallengeArgs;
use crate::output::out;
use crate::story_input::StagedStory;
use crate::watchdog::MONITOR;

const NOT_SOLVED: u8 = 1;

pub(crate) fn run(arguments: &ChallengeArgs) -> Result<u8, InputError> {
    if let Some(flag) = arguments.effort.first_given().filter(|_| !arguments.solve) {
        return Err(InputError::new(flag, "given alone", "--solve as well"));
    }
    if let Some(path) = &arguments.gradebook {
        gradebook::check_path(path)?;
    }
    let Some(name) = &arguments.challenge else {
        return list(arguments.json);
    };
    if let Some(review) = review::Review::named(name) {
        if arguments.solve || !has_solutions(arguments) {
            return Err(review::needs_solutions());
        }
        return verify(arguments, name, Unit::Action, true, |submissions| {
            review.grade(submissions)
        });
    }
    let name = built_in_id(name).unwrap_or(name);
    let (story, staging) = open(name)?;
    let label = crate::story_input::label(name);
    // A mistyped line may be the cause of an error, so these come first.
    print_warnings(
        label,
        story.warnings().into_iter().chain(staging.warnings()),
    );
    let challenge = validate(label, &story)?;
    if arguments.solve {
        return solve::run(arguments, name, &challenge, &story.run);
    }
    if has_solutions(arguments) {
        let homework = Homework::of(&story, &staging);
        // Suggested commands run older releases, which do not accept a challenge as a URL.
        let file = if label == "URL" { "CHALLENGE.md" } else { name };
        let unit = challenge.budget.unit;
        return verify(arguments, name, unit, homework.is_some(), |submissions| {
            grade::grade(file, &challenge, &story.run, homework.as_ref(), submissions)
        });
    }
    if arguments.gradebook.is_some() {
        let expected = "a list or folder after the challenge";
        return Err(InputError::new("--gradebook", "no solutions", expected));
    }
    if arguments.json {
        out::line(summary(label, &story, &challenge));
    } else {
        describe(&story, &challenge);
    }
    out::note!("No solutions were verified. Pass URLs, a file, or - for standard input.");
    Ok(0)
}

fn has_solutions(arguments: &ChallengeArgs) -> bool {
    !arguments.solutions.is_empty() || !arguments.link.is_empty()
}

fn verify(
    arguments: &ChallengeArgs,
    name: &str,
    unit: Unit,
    is_lesson: bool,
    grade: impl FnOnce(&[input::Submission]) -> Vec<grade::Grade>,
) -> Result<u8, InputError> {
    let given = arguments.solutions.iter().chain(&arguments.link);
    let given: Vec<&str> = given.map(String::as_str).collect();
    let gradebook = arguments.gradebook.as_deref();
    let options = input::Options {
        column: arguments.column.as_deref(),
        student: &arguments.student,
        per_student: arguments.per_student,
        encoding: arguments.encoding,
        excluded: gradebook.into_iter().chain([name]).collect(),
        is_review: review::Review::named(name).is_some(),
    };
    let submissions = input::read(&given, &options)?;
    let grades = grade(&submissions);
    if let Some(path) = gradebook {
        gradebook::write(path, unit, is_lesson, &submissions, &grades)?;
    }
    if arguments.json {
        report::print_json(&submissions, &grades);
    } else {
        report::print_text(&submissions, &grades);
    }
    Ok(if grades.iter().all(grade::Grade::is_solved) {
        0
    } else {
        NOT_SOLVED
    })
}

/// The challenges, and then the course's lessons that can be graded.
fn list(is_json: bool) -> Result<u8, InputError> {
    let print =
        |id: &str, kind: &str, title: &str| out::line(format_args!("{id:<18} {kind:<13} {title}"));
    for entry @ (id, text) in CHALLENGES.iter().chain(LESSONS) {
        let story = ParsedStory::read(text)?;
        if is_json {
            out::line(summary(id, &story, &story.challenge()?));
        } else if LESSONS.contains(entry) {
            print(id, "lesson", &story.title);
        } else {
            print(id, story.level.unwrap_or_default(), &story.title);
        }
    }
    if !is_json {
        print(review::ID, "lesson", "A code review");
    }
    Ok(0)
}

/// The built-in challenge that a URL names, as in `#challenge=failover`.
fn built_in_id(url: &str) -> Option<&'static str> {
    let mut pairs = url.trim().split(['#', '&', ';']);
    let wanted = pairs.find_map(|pair| pair.strip_prefix("challenge="))?;
    CHALLENGES
        .iter()
        .chain(LESSONS)
        .map(|&(id, _)| id)
        .find(|&id| id == wanted)
}

/// Loads a challenge. A built-in id wins over a file of that name, which may be a solution list.
fn open(name: &str) -> Result<StagedStory, InputError> {
    if let Some((_, text)) = CHALLENGES.iter().chain(LESSONS).find(|(id, _)| *id == name) {
        return ParsedStory::read_staged(text);
    }
    if crate::story_input::label(name) == "URL" {
        return crate::story_input::open(name);
    }
    if !Path::new(name).is_file() {
        let ids = CHALLENGES.iter().chain(LESSONS).map(|(id, _)| *id);
        let ids = Vec::from_iter(ids.chain([review::ID]));
        let expected = format!("a challenge file or URL, or one of {}", ids.join(", "));
        return Err(InputError::new(name, "no such file", expected));
    }
    crate::story_input::read_file(name)
}

/// Returns the story's challenge. Fails if the story has errors or an empty attempt solves it.
pub(super) fn validate(name: &str, story: &ParsedStory) -> Result<Challenge, InputError> {
    if let Some(problem) = story.problems.first() {
        let location = format!("{name}:{}", problem.line);
        return Err(InputError::new(location, &problem.found, &problem.expected));
    }
    let challenge = story
        .challenge()
        .map_err(|error| InputError::new(name, error.found, error.expected))?;
    let idle = Judge::new(challenge.clone(), &story.run, &story.run)?
        .monitored(MONITOR)
        .finish();
    if idle.outcome == Outcome::InvalidChallenge {
        let expected = "a setup that finishes, and a goal that takes an action to reach";
        return Err(InputError::new(
            name,
            idle.reason.trim_end_matches('.'),
            expected,
        ));
    }
    print_warnings(name, lesson_warnings(name, story)?);
    Ok(challenge)
}

fn print_warnings(name: &str, warnings: impl IntoIterator<Item = StoryProblem>) {
    for StoryProblem {
        line,
        found,
        expected,
    } in warnings
    {
        out::note!("{name}:{line}: warning: {found}; expected {expected}");
    }
}

fn describe(story: &ParsedStory, challenge: &Challenge) {
    out::line(format_args!("{}\n{}\n", story.title, story.hook));
    print_goal_and_limits(challenge);
    out::line(format_args!("setup          {}", encode(&story.run)));
}

pub(super) fn print_goal_and_limits(challenge: &Challenge) {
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

fn summary(name: &str, story: &ParsedStory, challenge: &Challenge) -> Value {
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
