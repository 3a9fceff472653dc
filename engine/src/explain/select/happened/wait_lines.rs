//! The lines between the steps, which say what the time was spent on.

use std::cmp::Reverse;
use std::ops::Range;

use vsr::collections::sort_by_key;
use vsr::ids::Tick;

use super::candidate::Findings;
use super::types::{WaitPart, WaitPartKind};
use crate::explain::index::waits::{Part, Reason, length, overlap};
use crate::explain::index::{LONG_TICKS, MOMENT_TICKS};
use crate::explain::words;
use crate::scenario::duration::{duration_text, time_text};
use crate::trace::timeouts::TimeoutKind;

/// Outside a wait that is told, parts lead up to a step if they are at most this far from it, and from each other.
const GAP_TICKS_MAX: u64 = 60;

const LINES_MAX: usize = 4;

fn kind_of(part: &Part) -> WaitPartKind {
    match &part.reason {
        Reason::NoQuorum(_) => WaitPartKind::NoQuorum,
        Reason::Timeout(timed) => match timed.kind {
            TimeoutKind::Heartbeat(_) => WaitPartKind::HeartbeatTimeout,
            TimeoutKind::ViewChange(_) => WaitPartKind::ViewChangeTimeout,
            TimeoutKind::Commit(_) => WaitPartKind::AbdicationTimeout,
            TimeoutKind::Probes | TimeoutKind::Snapshot => WaitPartKind::ProbeTimeout,
            TimeoutKind::Prepare => WaitPartKind::PrepareTimeout,
            TimeoutKind::Unserved(..) | TimeoutKind::Retry(_) => WaitPartKind::RetryTimeout,
        },
        Reason::Uncommitted => WaitPartKind::Acks,
        Reason::Hindered(..) => WaitPartKind::Fault,
        Reason::Retry { .. } => WaitPartKind::RetryTimeout,
        Reason::NoRoom { .. } => WaitPartKind::NoRoom,
        Reason::SessionLost { .. } => WaitPartKind::Session,
        Reason::ViewChange(..) => WaitPartKind::ViewChange,
        Reason::Attempts { .. } => WaitPartKind::Attempts,
    }
}

/// A line, and the tick at which its longest part ended.
pub(super) struct WaitLine {
    pub(super) text: String,
    pub(super) end: Tick,
}

impl Findings<'_> {
    /// The subject's wait. It is empty if the subject is no request.
    pub(super) fn wait(&self) -> Range<Tick> {
        self.subject.wait(self.survey).unwrap_or_default().0
    }

    /// Every part in words. Neighbours with the same words are one, unless the subject's wait ends between them.
    pub(super) fn worded_parts(&self) -> Vec<WaitPart> {
        let (mut worded, end) = (Vec::<WaitPart>::new(), self.wait().end);
        for part in &self.parts {
            let text =
                words::waits::reason(&part.reason, self.follow.index.client.unwrap_or_default());
            match worded
                .last_mut()
                .filter(|it| it.until == part.ticks.start && it.until != end && it.text == text)
            {
                Some(last) => last.until = part.ticks.end,
                None => worded.push(WaitPart {
                    from: part.ticks.start,
                    until: part.ticks.end,
                    kind: kind_of(part),
                    text,
                }),
            }
        }
        worded
    }

    /// A line for each thing that took over a second, and ended between two steps.
    pub(super) fn wait_lines(
        &self,
        parts: &[WaitPart],
        previous: Option<Tick>,
        tick: Tick,
    ) -> Vec<WaitLine> {
        let ended = parts
            .iter()
            .filter(|it| Some(it.until) > previous && it.until <= tick);
        let (mut alike, mut reaches) = (Vec::<Vec<&WaitPart>>::new(), previous.and(Some(tick)));
        let waits = Vec::from_iter(
            self.other_wait()
                .map(|it| it.from..it.until())
                .into_iter()
                .chain([self.wait()]),
        );
        for part in ended.rev() {
            reaches = reaches
                .filter(|it| part.until.0 + GAP_TICKS_MAX >= it.0)
                .and(Some(part.from));
            if reaches.is_some()
                || waits
                    .iter()
                    .any(|it| !overlap(&(part.from..part.until), it).is_empty())
            {
                match alike.iter_mut().find(|it| it[0].text == part.text) {
                    Some(known) => known.insert(0, part),
                    None => alike.push(vec![part]),
                }
            }
        }
        let ticks_of = |part: &&WaitPart| length(&(part.from..part.until));
        let total = |parts: &[&WaitPart]| parts.iter().map(ticks_of).sum::<u64>();
        alike.retain(|it| total(it) > LONG_TICKS);
        sort_by_key(&mut alike, |it| Reverse(total(it)));
        alike.truncate(LINES_MAX);
        sort_by_key(&mut alike, |it| it[0].from);
        let line = |parts: &Vec<&WaitPart>| {
            let first = parts[0];
            let in_all = if parts.len() > 1 { " in all" } else { "" };
            let since = match previous.is_none_or(|it| first.from.0.abs_diff(it.0) > MOMENT_TICKS) {
                true => format!(", from {} on", time_text(first.from)),
                false => String::new(),
            };
            WaitLine {
                text: format!(
                    "For {}{in_all}{since}, {}.",
                    duration_text(total(parts)),
                    first.text
                ),
                end: parts
                    .iter()
                    .copied()
                    .max_by_key(ticks_of)
                    .unwrap_or(first)
                    .until,
            }
        };
        alike.iter().map(line).collect()
    }
}
