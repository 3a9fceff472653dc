//! The lines between the steps, which say what the time was spent on.

use std::ops::Range;

use vsr::ids::Tick;

use super::candidate::MOMENT_TICKS;
use super::types::WaitPartKind;
use super::waits::{Interval, LONG_TICKS};
use crate::explain::words::with_curly_apostrophes;
use crate::scenario::duration::duration_text;
use crate::scenario::duration::time_text;

/// Waits without a primary are one wait if they are at most this far apart, or from the step that ends them.
const GAP_TICKS_MAX: u64 = 60;

/// Brief waits of one kind get a line if together they take a fifth of the waiting between two steps.
const SHARE_DIVISOR: u64 = 5;

/// Adjacent intervals of one kind and view, whether or not the subject's client waited in them.
pub(super) struct MergedWait<'a> {
    ticks: Range<Tick>,
    has_client: bool,
    client_drops: u64,
    kind: WaitPartKind,
    longest: &'a Interval,
}

impl MergedWait<'_> {
    fn length(&self) -> u64 {
        self.ticks.end.0 - self.ticks.start.0
    }
}

pub(super) fn merge(intervals: &[Interval]) -> Vec<MergedWait<'_>> {
    let mut waits: Vec<MergedWait> = Vec::new();
    for interval in intervals {
        let (kind, has_client) = (interval.kind(), interval.client.is_some());
        // Another client's request can briefly look like the obstacle.
        if let [.., before, brief] = &mut waits[..]
            && brief.kind == WaitPartKind::Work
            && brief.length() <= 2 * MOMENT_TICKS
            && (before.ticks.end, brief.ticks.end) == (brief.ticks.start, interval.ticks.start)
            && (before.kind, before.longest.obstacle.view) == (kind, interval.obstacle.view)
        {
            before.ticks.end = brief.ticks.end;
            before.client_drops += brief.client_drops;
            waits.pop();
        }
        let continues = |it: &&mut MergedWait| {
            (it.ticks.end, it.kind, it.longest.obstacle.view)
                == (interval.ticks.start, kind, interval.obstacle.view)
        };
        match waits.last_mut().filter(continues) {
            Some(wait) => {
                wait.ticks.end = interval.ticks.end;
                wait.has_client |= has_client;
                wait.client_drops += interval.client_drops;
                if interval.length() > wait.longest.length() {
                    wait.longest = interval;
                }
            }
            None => waits.push(MergedWait {
                ticks: interval.ticks.clone(),
                has_client,
                client_drops: interval.client_drops,
                kind,
                longest: interval,
            }),
        }
    }
    waits
}

/// The waits that ended since the previous step: those of the subject's wait, and those that led up to this step.
fn waits_before<'a>(
    waits: &'a [MergedWait<'a>],
    previous: Option<Tick>,
    tick: Tick,
) -> Vec<&'a MergedWait<'a>> {
    let ended = waits
        .iter()
        .filter(|it| Some(it.ticks.end) > previous && it.ticks.end <= tick);
    let (mut found, mut reaches) = (Vec::new(), previous.and(Some(tick)));
    for wait in ended.rev() {
        reaches = reaches
            .filter(|it| wait.ticks.end.0 + GAP_TICKS_MAX >= it.0)
            .and(Some(wait.ticks.start));
        if wait.has_client || reaches.is_some() {
            found.push(wait);
        }
    }
    found.reverse();
    found
}

/// One line for each kind of wait that took over a second between two steps, in the words of its longest,
/// and the tick at which that one ended.
pub(super) fn between(
    waits: &[MergedWait],
    previous: Option<Tick>,
    tick: Tick,
) -> Vec<(String, Tick)> {
    let waits = waits_before(waits, previous, tick);
    let total: u64 = waits.iter().map(|it| it.length()).sum();
    let (mut lines, mut kinds) = (Vec::new(), Vec::new());
    for first in &waits {
        if kinds.contains(&first.kind) {
            continue;
        }
        kinds.push(first.kind);
        let alike = || waits.iter().filter(|it| it.kind == first.kind);
        let ticks: u64 = alike().map(|it| it.length()).sum();
        let longest = alike().rev().max_by_key(|it| it.length()).unwrap_or(first);
        let adds_up =
            first.kind != WaitPartKind::Work && ticks > LONG_TICKS.max(total / SHARE_DIVISOR);
        if longest.length() <= LONG_TICKS && !adds_up {
            continue;
        }
        let since =
            match previous.is_some_and(|it| first.ticks.start.0.abs_diff(it.0) > MOMENT_TICKS) {
                true => format!(", from {} on", time_text(first.ticks.start)),
                false => String::new(),
            };
        let is_elsewhere = |it: &&&MergedWait| {
            it.longest.obstacle.view != longest.longest.obstacle.view
                && it.length() > LONG_TICKS / 2
        };
        let others = if alike().any(|it| is_elsewhere(&it)) {
            ", and likewise in other views"
        } else {
            ""
        };
        let mut line = format!(
            "For {}{}{since}, {}{others}.",
            duration_text(ticks),
            if alike().count() > 1 { " in all" } else { "" },
            longest.longest.text(ticks)
        );
        let drops: u64 = waits.iter().map(|it| it.client_drops).sum();
        if first.kind == WaitPartKind::RetryTimeout && drops > 0 {
            line += &format!(" The network dropped {drops} of its requests or replies.");
        }
        lines.push((with_curly_apostrophes(&line), longest.ticks.end));
    }
    lines
}
