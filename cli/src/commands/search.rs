//! `search`: finds actions that take a run from its position to a goal.

use engine::error::InputError;
use engine::fuzz::{Continuation, Search, SearchTerms};
use engine::scenario::challenge::Budget;
use serde_json::{Value, json};

use crate::args::search::SearchArgs;
use crate::commands::shrink::failure_json;
use crate::links;
use crate::output::out;
use crate::output::summary::counted;
use crate::searcher::{SearchResult, Searcher};
use crate::watchdog::MONITOR;

pub(crate) fn run(arguments: &SearchArgs) -> Result<u8, InputError> {
    let searcher = Searcher::new(&arguments.effort)?;
    let run = links::read(arguments.link.text())?;
    let tools = (!arguments.tools.is_empty()).then(|| arguments.tools.join(","));
    let budget = arguments.budget.as_deref();
    let mut terms = SearchTerms::new(&arguments.until, tools.as_deref(), budget);
    terms.monitor = MONITOR;
    let search = Search::new(&run, &terms, &|| searcher.should_stop()).map_err(name_flag)?;
    let result = searcher.run(&search)?;
    if arguments.json {
        out::line(json(&search, &result));
    } else {
        print(&search, &result);
    }
    Ok(result.exit_code)
}

fn name_flag(error: InputError) -> InputError {
    let flag = match error.what.as_str() {
        "goal" => "--until",
        "tools" => "--tools",
        "budget" => "--budget",
        _ => return error,
    };
    InputError::new(flag, error.found, error.expected)
}

fn print(search: &Search, result: &SearchResult) {
    let row = |label: &str, text: &str| out::line(format_args!("{label:15}{text}"));
    let (terms, start) = (search.terms(), search.start());
    row("goal", &search.goal_text());
    row("from", &format!("tick {start}"));
    row("tools", &terms.tools.names().join(", "));
    if let Some(max) = terms.budget.max {
        row("budget", &terms.budget.label(max));
    }
    for note in search.notes() {
        row("note", note);
    }
    row("tried", &result.effort_text());
    let Some(found) = &result.found else {
        let text = "nothing found. The goal may still be reachable: try more time or other tools";
        return row("result", text);
    };
    let (tick, used) = (found.tick, cost_text(found, terms.budget));
    let text = if tick == start {
        format!("the goal already holds at tick {tick}; search from an earlier position")
    } else if found.acts.is_empty() {
        format!("reached at tick {tick} without any action")
    } else {
        format!("reached at tick {tick} with {used}")
    };
    row("result", &text);
    out::text(&steps_text(found));
    if let Some(failure) = &found.failure {
        row("failure", &failure.violation.to_string());
        row("", &failure.words);
    }
    row("link", &found.link);
}

/// Counts the actions. A budget counts them differently if some heal or clog several things at once.
pub(crate) fn cost_text(found: &Continuation, budget: Budget) -> String {
    let count = found.acts.len() as u64;
    let (actions, cost) = (
        counted(count, "action", "actions"),
        budget.label(found.used),
    );
    if budget.max.is_none() || actions == cost {
        return actions;
    }
    format!("{}, at a cost of {cost}", counted(count, "step", "steps"))
}

/// One line for each action: its script, then its description.
pub(crate) fn steps_text(found: &Continuation) -> String {
    let width = found.acts.iter().map(String::len).max().unwrap_or(0);
    let mut text = String::new();
    for (action, step) in found.acts.iter().zip(&found.steps) {
        text += &format!("  {action:width$}  {step}\n");
    }
    if !found.minimal {
        text += "  Shrinking stopped early, so fewer actions may do.\n";
    }
    text
}

pub(crate) fn json(search: &Search, result: &SearchResult) -> Value {
    let (terms, found) = (search.terms(), result.found.as_ref());
    json!({
        "found": found.is_some(),
        "goal": search.goal_text(),
        "from": search.start(),
        "tools": terms.tools.names(),
        "budget": terms.budget,
        "notes": search.notes(),
        "attempts": result.attempts,
        "simulated_ticks": result.ticks,
        "seconds": result.took.as_secs_f64(),
        "tick": found.map(|it| it.tick),
        "acts": found.map(|it| &it.acts),
        "steps": found.map(|it| &it.steps),
        "used": found.map(|it| it.used),
        "failure": found.and_then(|it| it.failure.as_ref()).map(failure_json),
        "minimal": found.map(|it| it.minimal),
        "link": found.map(|it| &it.link),
    })
}
