//! Explains a failing run as the page does: the history that led to its violation or stall.

use engine::explain::select::happened::WhatHappened;
use engine::explain::select::history::{History, HistoryLine, HistoryReplay};
use engine::frame::ViolationFrame;
use engine::oracle::Invariant;
use engine::scenario::Run;

use crate::output::summary::counted;
use crate::watchdog::MONITOR;

/// Explains the first violation of a run that ends at `run.at`. Of several in one tick, it prefers
/// one that a client could observe.
pub(crate) fn history(run: &Run, violations: &[ViolationFrame]) -> Option<History> {
    let first = violations
        .iter()
        .min_by_key(|it| (it.violation.tick, !it.felt))?;
    let until = run.at.map_or(first.violation.tick, |at| at.tick);
    let replay = HistoryReplay::of_violation(run, first.violation.property).ok()?;
    Some(replay.monitored(MONITOR).finish(until)).filter(|history| !history.lines.is_empty())
}

/// Explains the expected stall (convergence) or permitted loss (durability) of a run that ends at `run.at`.
pub(crate) fn expected(run: &Run, invariant: Invariant) -> Option<History> {
    let replay = HistoryReplay::of_violation(run, invariant).ok()?;
    Some(replay.finish(run.at?.tick)).filter(|history| !history.lines.is_empty())
}

/// Formats a history under a label that is padded to `width` columns.
pub(crate) fn text(history: Option<&History>, width: usize) -> String {
    let Some(history) = history else {
        return String::new();
    };
    let mut title = match history.op {
        Some(op) => format!("history of op {op}, by tick"),
        None if history.lines.iter().any(|line| line.is_violation) => {
            "steps before the violation, by tick".to_owned()
        }
        None => "steps before the stall, by tick".to_owned(),
    };
    if history.omitted > 0 {
        title += &format!(
            " ({} omitted)",
            counted(history.omitted as u64, "step", "steps")
        );
    }
    lines_text(&title, history.lines.iter(), width)
}

/// The same for a terminal. If `told` has the steps to the harm, only the marked ones remain, with their evidence.
pub(crate) fn brief_text(
    history: Option<&History>,
    told: Option<&WhatHappened>,
    width: usize,
) -> String {
    if !told.is_some_and(|told| told.is_harm) {
        return text(history, width);
    }
    let lines = history.iter().flat_map(|history| &history.lines);
    let mut marked = lines.filter(|line| line.departure.is_some()).peekable();
    match marked.peek() {
        Some(_) => lines_text("marked steps of the history, by tick", marked, width),
        None => String::new(),
    }
}

fn lines_text<'a>(
    title: &str,
    lines: impl Iterator<Item = &'a HistoryLine>,
    width: usize,
) -> String {
    let mut text = format!("{:width$}{title}\n", "cause");
    for line in lines {
        let mark = if line.departure.is_some() { ">>" } else { "" };
        text += &format!("  {mark:2}{:>1$}  {2}\n", line.tick.0, width - 6, line.text);
        if let Some(departure) = &line.departure {
            let label = match departure.rule {
                Some(_) => "Disabled rule",
                None => "Outside the fault model",
            };
            text += &format!("{:width$}{label}: {}\n", "", departure.text);
            if let Some(evidence) = &departure.evidence {
                text += &format!("{:width$}{evidence}\n", "");
            }
        }
    }
    text
}
