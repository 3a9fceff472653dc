//! Judges submissions, and marks resubmissions and identical solutions.

use std::collections::{BTreeMap, BTreeSet};

use engine::bindings::lesson::Homework;
use engine::error::InputError;
use engine::judge::{Judge, Outcome, Ruling, first_idle_success};
use engine::scenario::challenge::Challenge;
use engine::scenario::{EPOCH, Run, commit_of_epoch, encode};
use rayon::prelude::*;
use serde_json::json;

use super::fixes::{self, Attempt, GradedFix};
use super::input::Submission;
use crate::runner;
use crate::watchdog::MONITOR;

/// Builds of earlier epochs have no `challenge` command.
const FIRST_EPOCH_WITH_CHALLENGES: u32 = 3;

pub(super) const PUZZLE_ADVICE: &str =
    "Share gives only the puzzle: ask for the URL from Copy solution URL.";

#[derive(Default)]
pub(super) struct Grade {
    /// `None` if the submission is unreadable.
    pub(super) judged: Option<Outcome>,
    /// `None` also for a code review, which has no run.
    pub(super) ruling: Option<Ruling>,
    /// The attempt failed, but it was made with another engine version, where it may succeed.
    pub(super) is_other_epoch: bool,
    pub(super) reason: String,
    /// `(n, total)` if this is the nth of several submissions by one student, counting from 1.
    pub(super) resubmission: Option<(usize, usize)>,
    /// Submissions by different students share this number if their actions are identical.
    pub(super) identical_group: Option<usize>,
    pub(super) is_lesson: bool,
    /// In a lesson: the fix that came with the attack.
    pub(super) fix: Option<GradedFix>,
    /// In a lesson: the attack reaches the goal, with the actions of `Show me:`.
    pub(super) is_show_me: bool,
}

impl Grade {
    pub(super) fn is_solved(&self) -> bool {
        self.reaches_goal() && !self.lacks_fix()
    }

    /// Whether this is a successful attack on a lesson, without a fix that finishes the lesson.
    pub(super) fn lacks_fix(&self) -> bool {
        let is_fixed = self.fix.as_ref().is_some_and(|fix| fix.finishes_lesson);
        self.is_lesson && self.reaches_goal() && !is_fixed
    }

    pub(super) fn reaches_goal(&self) -> bool {
        self.judged == Some(Outcome::Solved)
    }

    pub(super) fn outcome(&self) -> String {
        match self.judged {
            None => "unreadable".to_owned(),
            Some(_) if self.is_other_epoch => "other-epoch".to_owned(),
            Some(_) if self.lacks_fix() => "not-fixed".to_owned(),
            Some(outcome) => json!(outcome).as_str().unwrap_or_default().to_owned(),
        }
    }
}

/// Grades each submission. `name` is the challenge's id or file, quoted in suggested commands.
pub(super) fn grade(
    name: &str,
    challenge: &Challenge,
    setup: &Run,
    homework: Option<&Homework>,
    submissions: &[Submission],
) -> Vec<Grade> {
    let read = |submission: &Submission| match catch_errors(|| submission.run()) {
        Ok(run) => {
            let (attack, fix) = homework.map_or_else(|| (run.clone(), None), |it| it.split(&run));
            (Ok((dedup_key(&attack), attack)), fix.map(|fix| (fix, run)))
        }
        Err(error) => (Err(error), None),
    };
    let (attempts, fixes): (Vec<_>, Vec<_>) = submissions.par_iter().map(read).unzip();
    let distinct = attempts
        .iter()
        .flatten()
        .map(|(key, run)| (key.as_str(), run));
    let rulings = judge_all(challenge, setup, &distinct.collect());
    let mut grades: Vec<Grade> = attempts
        .iter()
        .map(|attempt| {
            let judged = attempt
                .as_ref()
                .and_then(|(key, run)| Ok((run, rulings[key.as_str()].as_ref()?)));
            let is_other_epoch =
                judged.is_ok_and(|(run, ruling)| run.epoch != EPOCH && depends_on_engine(ruling));
            Grade {
                judged: judged.ok().map(|(_, ruling)| ruling.outcome),
                ruling: judged.ok().map(|(_, ruling)| ruling.clone()),
                is_other_epoch,
                reason: match judged {
                    Ok((run, ruling)) if is_other_epoch => {
                        format!("{} {}", ruling.reason, epoch_advice(name, run))
                    }
                    Ok((_, ruling))
                        if homework.is_some() && ruling.outcome == Outcome::NoActions =>
                    {
                        format!("{} {PUZZLE_ADVICE}", ruling.reason)
                    }
                    Ok((_, ruling)) => ruling.reason.clone(),
                    Err(error) => error.clone(),
                },
                resubmission: None,
                identical_group: None,
                is_lesson: homework.is_some(),
                fix: None,
                is_show_me: judged.is_ok_and(|(run, ruling)| {
                    ruling.outcome == Outcome::Solved
                        && homework.is_some_and(|it| it.is_show_me(run, ruling.tick))
                }),
            }
        })
        .collect();
    // A fix says nothing about an attack that never worked.
    let fixes = fixes.iter().zip(&grades).map(|(fix, grade)| {
        let (fix, run) = fix.as_ref().filter(|_| grade.reaches_goal())?;
        let goal_tick = grade.ruling.as_ref()?.tick;
        let mut replay = Run {
            values: run.values.clone(),
            acts: run.acts.clone(),
            ..setup.clone()
        };
        replay.acts.retain(|it| it.tick.0 <= goal_tick);
        Some(Attempt { fix, replay })
    });
    let fixes = fixes::grade(challenge, &fixes.collect::<Vec<_>>());
    for (grade, fix) in grades.iter_mut().zip(fixes) {
        if fix
            .as_ref()
            .is_some_and(|it| it.is_right && !it.finishes_lesson)
        {
            grade.reason += " The attack also works with the fix.";
        }
        grade.fix = fix;
    }
    let solutions = attempts.iter().map(|attempt| {
        let (key, run) = attempt.as_ref().ok()?;
        (!run.acts.is_empty()).then_some(key.as_str())
    });
    mark_repeats(&mut grades, submissions, solutions);
    grades
}

/// Marks resubmissions, and the students whose `solutions` are equal.
pub(super) fn mark_repeats<'a>(
    grades: &mut [Grade],
    submissions: &[Submission],
    solutions: impl Iterator<Item = Option<&'a str>>,
) {
    let students = submissions
        .iter()
        .map(|submission| submission.student.as_str());
    for group in duplicates(students.map(|student| (!student.is_empty()).then_some(student))) {
        for (position, &index) in group.iter().enumerate() {
            grades[index].resubmission = Some((position + 1, group.len()));
        }
    }
    let has_several_students = |group: &Vec<usize>| {
        let students = group
            .iter()
            .map(|&index| submissions[index].student.as_str());
        let students: BTreeSet<&str> = students.collect();
        students.len() > 1 || students.contains("")
    };
    for (number, group) in (1..).zip(
        duplicates(solutions)
            .into_iter()
            .filter(has_several_students),
    ) {
        for index in group {
            grades[index].identical_group = Some(number);
        }
    }
}

/// Returns a deduplication key: attempts with equal keys get the same verdict.
fn dedup_key(run: &Run) -> String {
    encode(&Run {
        at: None,
        expected_hash: None,
        epoch: EPOCH,
        ..run.clone()
    })
}

/// Returns the indexes of each repeated key, grouped in order of first occurrence.
fn duplicates<'a>(keys: impl Iterator<Item = Option<&'a str>>) -> Vec<Vec<usize>> {
    let mut indexes: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, key) in keys.enumerate() {
        if let Some(key) = key {
            indexes.entry(key).or_default().push(index);
        }
    }
    let mut groups: Vec<_> = indexes
        .into_values()
        .filter(|group| group.len() > 1)
        .collect();
    groups.sort();
    groups
}

/// Judges attempts in parallel. They share one control run (the challenge with no actions).
fn judge_all<'a>(
    challenge: &Challenge,
    setup: &Run,
    attempts: &BTreeMap<&'a str, &Run>,
) -> BTreeMap<&'a str, Result<Ruling, String>> {
    let judge = |run| Judge::new(challenge.clone(), setup, run).map(|it| it.monitored(MONITOR));
    let mut rulings: BTreeMap<_, _> = attempts
        .par_iter()
        .map(|(&key, &run)| {
            (
                key,
                catch_errors(|| Ok(judge(run)?.without_control().finish())),
            )
        })
        .collect();
    let last_tick = rulings.values().flatten().map(|ruling| ruling.tick).max();
    let idle_success =
        catch_errors(|| first_idle_success(challenge, setup, last_tick.unwrap_or(0), MONITOR));
    if let Some(tick) = idle_success.unwrap_or(Some(0)) {
        rulings.par_iter_mut().for_each(|(key, ruling)| {
            if ruling.as_ref().is_ok_and(|ruling| ruling.tick >= tick) {
                *ruling = catch_errors(|| Ok(judge(attempts[key])?.finish()));
            }
        });
    }
    rulings
}

pub(super) fn catch_errors<T>(work: impl FnOnce() -> Result<T, InputError>) -> Result<T, String> {
    match runner::catch_panic(work) {
        Ok(result) => result.map_err(|error| error.to_string()),
        Err(panic) => Err(format!("engine fault: {panic}")),
    }
}

/// Whether this failure could be a success on an engine version with different timing.
fn depends_on_engine(ruling: &Ruling) -> bool {
    match ruling.outcome {
        Outcome::Solved | Outcome::NoActions => false,
        // The setup script may have ended earlier on the other engine version.
        Outcome::ChangedSetup => ruling.tick > 0,
        // Unless the first action was the illegal one, the goal may have been reached before it.
        Outcome::OverBudget | Outcome::ForbiddenTool => ruling.spent.len() > 1,
        Outcome::NotReached | Outcome::OutOfTime | Outcome::InvalidChallenge => true,
    }
}

fn epoch_advice(name: &str, run: &Run) -> String {
    let epoch = run.epoch;
    let origin = format!("The URL is from engine epoch {epoch}, and this build is epoch {EPOCH}.");
    let Some(commit) = commit_of_epoch(epoch) else {
        return format!("{origin} For an exact verdict, update workload-fuzz.");
    };
    let (result, command) = if epoch < FIRST_EPOCH_WITH_CHALLENGES {
        ("replay", "replay --link".to_owned())
    } else {
        (
            "verdict",
            format!("challenge '{}'", name.replace('\'', "'\\''")),
        )
    };
    format!(
        "{origin} For an exact {result}, in a checkout: git worktree add ../epoch-{epoch} {commit}; \
         cargo run --release --manifest-path ../epoch-{epoch}/Cargo.toml -p cli -- {command} '{}'",
        encode(run)
    )
}
