//! `shrink`: reduces a failing run to a short script with the same failure.

use std::time::{Duration, Instant};

use engine::error::InputError;
use engine::frame::ViolationFrame;
use engine::fuzz::{
    EngineFails, FirstFailure, Goal, MonitoredGoal, Progress, Reaches, Reproduction, ShrinkError,
    ShrinkInput, Shrunk, shrink_and_describe,
};
use engine::ids::Tick;
use engine::scenario::{Cluster, GroupCondition, Run, encode};
use serde_json::{Value, json};

use crate::args::analysis::ShrinkArgs;
use crate::args::values;
use crate::output::explanation;
use crate::output::out;
use crate::output::summary::counted;
use crate::output::what_happened::{self, Ending};
use crate::stop::Stop;
use crate::target::{Target, goal_not_reached};
use crate::watchdog::MONITOR;

/// A longer action pushes its own description to the right, but not the others.
const ACTION_COLUMNS_MAX: usize = 32;

pub(crate) fn run(arguments: &ShrinkArgs) -> Result<u8, InputError> {
    let limit = values::seconds(&arguments.seconds)?;
    let target = Target::read(&arguments.link)?;
    let stop = Stop::on_signals().with_time_limit(Some(limit));
    let began = Instant::now();
    let Some(goal) = goal(arguments, &target, &stop)? else {
        return Ok(stopped_early(&stop, arguments.json));
    };
    let mut printer = ProgressPrinter::new(began);
    let input = ShrinkInput {
        run: &target.run,
        goal: &MonitoredGoal(&*goal, MONITOR),
        limit: target.limit,
        is_over: &|| stop.should_stop(),
    };
    let result = shrink_and_describe(&input, &mut |progress| printer.update(progress));
    let (shrunk, reproduction) = match result {
        Ok(result) => result,
        Err(ShrinkError::Stopped) => return Ok(stopped_early(&stop, arguments.json)),
        Err(ShrinkError::Refused(error)) => return Err(error),
        Err(ShrinkError::Never | ShrinkError::NotAsScript) => {
            return Err(goal_not_reached(&goal.name()));
        }
    };
    let took = began.elapsed();
    print(
        &target.run,
        &shrunk,
        &reproduction,
        &goal.name(),
        took,
        arguments.json,
    );
    Ok(stop.exit_code(true))
}

fn stopped_early(stop: &Stop, as_json: bool) -> u8 {
    let reason = stop.reason();
    out::note!("{reason} before the run reached anything to shrink; --seconds sets the limit");
    if as_json {
        out::line(json!({ "minimal": false, "link": null }));
    }
    stop.exit_code(false)
}

/// Returns the failure that shrinking must preserve, or `None` if stopped before the run failed.
fn goal(
    arguments: &ShrinkArgs,
    target: &Target,
    stop: &Stop,
) -> Result<Option<Box<dyn Goal>>, InputError> {
    if let Some(text) = &arguments.until {
        return Ok(Some(Box::new(Reaches(condition(
            text,
            target.run.cluster,
        )?))));
    }
    match target.invariant(arguments.goal.property.as_deref(), &|| stop.should_stop())? {
        Some(FirstFailure::Broken(property)) => Ok(Some(Box::new(Reaches::violation_of(property)))),
        Some(FirstFailure::EngineFault) => Ok(Some(Box::new(EngineFails))),
        Some(FirstFailure::Nothing) => Err(goal_not_reached("a violation")),
        None => Ok(None),
    }
}

fn condition(text: &str, cluster: Cluster) -> Result<GroupCondition, InputError> {
    check_replica(text, cluster)?;
    let named = |error: InputError| InputError::new("--until", error.found, error.expected);
    GroupCondition::for_cluster(text, cluster).map_err(named)
}

/// Rejects an otherwise valid condition that names a replica outside the cluster.
fn check_replica(text: &str, cluster: Cluster) -> Result<(), InputError> {
    let Some((replica, rest)) = text.strip_prefix('r').and_then(|text| text.split_once('-')) else {
        return Ok(());
    };
    let is_number = !replica.is_empty() && replica.bytes().all(|byte| byte.is_ascii_digit());
    let exists = replica
        .parse()
        .is_ok_and(|replica: u8| replica < cluster.replicas);
    if !is_number || exists || GroupCondition::from_text(&format!("r0-{rest}")).is_err() {
        return Ok(());
    }
    let expected = format!("a replica of this run, r0 to r{}", cluster.replicas - 1);
    Err(InputError::new("--until", text, expected))
}

fn print(
    original: &Run,
    shrunk: &Shrunk,
    reproduction: &Reproduction,
    goal: &str,
    took: Duration,
    as_json: bool,
) {
    let link = encode(&shrunk.run);
    let tick = shrunk.run.at.map_or(0, |at| at.tick.0);
    let seconds = took.as_secs_f64();
    let actions: Vec<String> = shrunk.run.acts.iter().map(ToString::to_string).collect();
    let history = explanation::history(&shrunk.run, reproduction.failure.as_slice());
    let ending = (reproduction.failure.as_ref()).map_or(Ending::Finished, |_| Ending::Failed);
    let told = what_happened::tell(&shrunk.run, ending);
    if as_json {
        out::line(json!({
            "what_happened": what_happened::json(told.as_ref()),
            "goal": goal,
            "faults": shrunk.faults,
            "acts": actions,
            "steps": reproduction.steps,
            "failure": reproduction.failure.as_ref().map(failure_json),
            "original_failure": reproduction.original_failure.as_ref().map(failure_json),
            "history": history,
            "notes": reproduction.notes,
            "tick": tick,
            "runs": shrunk.runs,
            "exact": shrunk.is_exact,
            "minimal": shrunk.is_minimal,
            "seconds": seconds,
            "link": link,
        }));
    } else {
        out::text(&what_happened::text(told.as_ref(), 15, Tick(tick)));
        out::line(format_args!("goal           {goal}, met at tick {tick}"));
        let actions_before = original.story.actions().len() + original.acts.len();
        let before = (actions_before as u64, shrunk.faults as u64);
        let after = (reproduction.steps.len() as u64, reproduction.random_faults);
        out::line(format_args!(
            "shrunk         {}, {} in {seconds:.1} s",
            reduction_text(before, after),
            counted(shrunk.runs, "run", "runs")
        ));
        let story = shrunk.run.story.actions().iter().map(ToString::to_string);
        let script: Vec<String> = story.chain(actions).collect();
        let width = script.iter().map(String::len).max().unwrap_or(0);
        let width = width.min(ACTION_COLUMNS_MAX);
        for (action, step) in script.iter().zip(&reproduction.steps) {
            out::line(format_args!("  {action:width$}  {step}"));
        }
        if let Some(failure) = &reproduction.failure {
            out::line(format_args!("failure        {}", failure.violation));
        }
        let repeated = told.as_ref().filter(|_| out::is_terminal());
        out::text(&explanation::brief_text(history.as_ref(), repeated, 15));
        for note in &reproduction.notes {
            out::line(format_args!("note           {note}"));
        }
        out::line(format_args!("link           {link}"));
    }
    if !shrunk.is_minimal {
        out::note!("stopped early: the script may not be minimal yet");
    }
}

/// Compares two numbers of actions and of random faults. Lost packets count as neither until they become actions, so a
/// shrunk run can have more, and is then described alone.
fn reduction_text(before: (u64, u64), after: (u64, u64)) -> String {
    let size = |(actions, faults)| {
        let actions_text = counted(actions, "action", "actions");
        let faults_text = counted(faults, "random fault", "random faults");
        match (actions, faults) {
            (_, 0) => actions_text,
            (0, _) => faults_text,
            _ => format!("{actions_text} and {faults_text}"),
        }
    };
    match before.0 + before.1 > after.0 + after.1 {
        true => format!("{} to {}", size(before), size(after)),
        false => format!("to {}", size(after)),
    }
}

pub(crate) fn failure_json(failure: &ViolationFrame) -> Value {
    json!({
        "property": failure.violation.property.id(),
        "tick": failure.violation.tick,
        "text": failure.violation.text,
        "words": failure.words,
    })
}

/// Prints shrink progress at each new stage and once per second.
struct ProgressPrinter {
    began: Instant,
    stage: &'static str,
    last_printed: Instant,
}

impl ProgressPrinter {
    fn new(began: Instant) -> Self {
        Self {
            began,
            stage: "",
            last_printed: began,
        }
    }

    fn update(&mut self, progress: Progress) {
        let is_due = self.last_printed.elapsed() >= Duration::from_secs(1);
        if progress.stage == self.stage && !is_due {
            return;
        }
        self.stage = progress.stage;
        self.last_printed = Instant::now();
        out::note!(
            "{:>6.1} s  {}: {} left, goal met at tick {}, {}",
            self.began.elapsed().as_secs_f64(),
            progress.stage,
            progress.left,
            progress.tick,
            counted(progress.runs, "run", "runs")
        );
    }
}

#[cfg(test)]
mod tests {
    use super::reduction_text;

    #[test]
    fn a_reduction_never_reads_as_growth() {
        for (before, after, text) in [
            ((140, 0), (7, 0), "140 actions to 7 actions"),
            ((0, 416), (1, 0), "416 random faults to 1 action"),
            (
                (3, 4),
                (5, 1),
                "3 actions and 4 random faults to 5 actions and 1 random fault",
            ),
            ((0, 0), (7, 0), "to 7 actions"),
        ] {
            assert_eq!(reduction_text(before, after), text);
        }
    }
}
