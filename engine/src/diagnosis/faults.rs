//! Lasting faults as spans of time, each with a label and the actions that undo it.

use serde::Serialize;
use vsr::ids::{Process, Tick};
use vsr::kind::{KindSet, MessageKind};

use crate::process_set::{PROCESSES_MAX, ProcessSet};
use crate::scenario::duration::duration_text;
use crate::scenario::fault::Impact;
use crate::scenario::{Links, Verb};
use crate::sim::Simulator;
pub(crate) use crate::sim::faults::spans::FaultKind;
use crate::sim::faults::spans::{Fault, Span, Target};
use crate::trace::{Actor, group_label};

/// A fault on some replicas or links, from when it was injected until it ended.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct FaultSpan {
    #[cfg_attr(test, ts(as = "String"))]
    pub(crate) kind: FaultKind,
    /// Such as `R1 disk full` or `R0 → R1 clogged`.
    pub(crate) label: String,
    /// `None` if a replica stopped by itself.
    pub(crate) by: Option<Actor>,
    pub(crate) from: Tick,
    /// When the fault ended, or when a clog will. `None` while it lasts until it is undone.
    pub(crate) until: Option<Tick>,
    /// The affected links, such as `0to1`. Empty for a fault of a replica, and for random clogs and holds.
    pub(crate) links: Vec<String>,
    /// The ticks of a delay, or zero.
    pub(crate) delay_ticks: u64,
    /// The actions that undo the fault. Only `heal` undoes a random network fault.
    pub(crate) undo: Vec<String>,
    /// The label of the button for `undo`.
    pub(crate) button: &'static str,
    /// The tool that an embed or a challenge must allow to get that button.
    pub(crate) tool: &'static str,
    /// Its id on the run strip, while it is active. Null for random clogs and holds.
    incident: Option<u32>,
}

/// A fault on every link from a sender to a receiver. For a fault of replicas, both sets are those replicas.
#[derive(Clone, Copy)]
pub(crate) struct Extent {
    pub(crate) senders: ProcessSet,
    pub(crate) receivers: ProcessSet,
    pub(crate) is_two_way: bool,
}

impl Extent {
    fn covers(self, (from, to): Target) -> bool {
        let leads = |from, to| self.senders.contains(from) && self.receivers.contains(to);
        leads(from, to) || self.is_two_way && leads(to, from)
    }

    /// Adds the reverse direction. The smaller side comes first, and so does a client.
    fn both_ways(mut self) -> Self {
        let are_clients = |side: ProcessSet| side.iter().all(|it| it.replica().is_none());
        let is_smaller = self.receivers.len() < self.senders.len();
        if are_clients(self.receivers) || is_smaller && !are_clients(self.senders) {
            (self.senders, self.receivers) = (self.receivers, self.senders);
        }
        self.is_two_way = true;
        self
    }
}

/// The faults that are active now, oldest first.
#[must_use]
pub(crate) fn active_faults(simulator: &Simulator) -> Vec<FaultSpan> {
    let mut reported = Vec::new();
    report(&simulator.active_faults(), &mut reported);
    reported
}

pub(crate) fn action_texts(verbs: &[Verb]) -> Vec<String> {
    verbs.iter().map(Verb::to_string).collect()
}

/// Merges the spans that began and ended together.
pub(crate) fn report(spans: &[Span], reported: &mut Vec<FaultSpan>) {
    let are_alike = |a: &Span, b: &Span| {
        let is_simultaneous = (a.by, a.from, a.until) == (b.by, b.from, b.until);
        a.fault == b.fault && (is_simultaneous || a.fault.kind.is_frequent())
    };
    for (index, first) in spans.iter().enumerate() {
        if spans[..index].iter().any(|it| are_alike(it, first)) {
            continue;
        }
        let alike = Vec::from_iter(
            spans[index..]
                .iter()
                .filter(|it| are_alike(it, first))
                .copied(),
        );
        let extents = match first.fault.kind {
            kind if kind.is_frequent() => {
                Vec::from_iter(extents(&alike, &|_| true).into_iter().take(1))
            }
            kind if kind.is_on_link() => link_extents(with_earlier_cuts(&alike, spans)),
            _ => extents(&alike, &|_| true),
        };
        for extent in extents {
            if let Some(&Span { incident, .. }) = alike.iter().find(|it| extent.covers(it.target)) {
                reported.push(fault_span(&Span { incident, ..*first }, extent));
            }
        }
    }
}

/// Adds the links of a network partition that were cut before it, and for as long, so that it is reported whole.
fn with_earlier_cuts(alike: &[Span], all: &[Span]) -> Vec<Span> {
    let mut spans = alike.to_vec();
    for other in all {
        let includes_it = |span: &Span| {
            span.partition.is_some_and(|it| it.contains(other.target))
                && (span.fault, span.until) == (other.fault, other.until)
                && span.from >= other.from
        };
        if alike.iter().any(includes_it) && spans.iter().all(|it| it.target != other.target) {
            spans.push(*other);
        }
    }
    spans
}

/// Like [`extents`], but a link with the fault in both directions is never split between two one-way extents.
pub(crate) fn link_extents(mut spans: Vec<Span>) -> Vec<Extent> {
    let mut found = Vec::new();
    loop {
        let has_reverse = |span: &Span| {
            let (from, to) = span.target;
            spans.iter().any(|it| it.target == (to, from))
        };
        let two_way = extents(&spans, &has_reverse).into_iter().rev();
        let Some(widest) = two_way.max_by_key(|it| it.senders.len() * it.receivers.len()) else {
            found.extend(extents(&spans, &|_| true));
            return found;
        };
        let widest = widest.both_ways();
        spans.retain(|it| !widest.covers(it.target));
        found.push(widest);
    }
}

/// Covers the selected spans with few extents. Replicas are kept apart, except for clock skew and
/// the failure of a region.
pub(super) fn extents(spans: &[Span], is_selected: &dyn Fn(&Span) -> bool) -> Vec<Extent> {
    let mut receivers_of = [ProcessSet::default(); PROCESSES_MAX as usize];
    let mut together = ProcessSet::default();
    for span in spans.iter().filter(|it| is_selected(it)) {
        if span.fault.kind == FaultKind::ClockSkew || span.fault.region().is_some() {
            together.insert(span.target.0);
        } else {
            receivers_of[usize::from(span.target.0.index())].insert(span.target.1);
        }
    }
    // Clients have no links to each other, so a client goes with the replicas that lost the same replicas.
    let with_clients = |theirs: ProcessSet, receivers: ProcessSet| {
        ProcessSet::from_iter(receivers.iter().filter(|it| it.replica().is_some())) == theirs
    };
    let mut extents: Vec<Extent> = Vec::new();
    let mut add = |senders, receivers| {
        let mut known = extents.iter_mut();
        match known.find(|it| (it.receivers, it.senders) == (senders, receivers)) {
            Some(back) => *back = back.both_ways(),
            None => extents.push(Extent {
                senders,
                receivers,
                is_two_way: false,
            }),
        }
    };
    if !together.is_empty() {
        add(together, together);
    }
    for index in 0..receivers_of.len() {
        let (receivers, mut senders) = (receivers_of[index], ProcessSet::default());
        if receivers.is_empty() {
            continue;
        }
        for (sender, theirs) in (0..).zip(&mut receivers_of) {
            if let Some(sender) = Process::from_index(sender)
                && (*theirs == receivers
                    || sender.replica().is_none()
                        && !theirs.is_empty()
                        && !receivers.contains(sender)
                        && with_clients(*theirs, receivers))
            {
                senders.insert(sender);
                *theirs = ProcessSet::default();
            }
        }
        add(senders, receivers);
    }
    extents
}

fn fault_span(span: &Span, extent: Extent) -> FaultSpan {
    let kind = span.fault.kind;
    let (from, to) = (extent.senders, extent.receivers);
    let directions = [Links { from, to }, Links { from: to, to: from }];
    let (mut links, mut undo) = (Vec::new(), Vec::new());
    if let Some(region) = span.fault.region() {
        undo.push(Verb::FailRegion(region, false));
    } else if from == to {
        undo = kind.undo(directions[0]);
    } else {
        for &direction in &directions[..=usize::from(extent.is_two_way)] {
            for (from, to) in direction.iter().filter(|_| !kind.is_frequent()) {
                links.push(format!("{from}to{to}"));
            }
            // A `join` acts on both directions.
            if kind != FaultKind::Cut || undo.is_empty() {
                undo.extend(kind.undo(direction));
            }
        }
        undo.dedup();
    }
    let is_delay = matches!(kind, FaultKind::Delay | FaultKind::FixedDelay);
    FaultSpan {
        kind,
        label: label(span, extent),
        by: span.by,
        from: span.from,
        until: span.until,
        links,
        delay_ticks: if is_delay { span.fault.amount } else { 0 },
        undo: action_texts(&undo),
        button: kind.description().button,
        tool: kind.description().tool,
        incident: span.incident,
    }
}

fn label(span: &Span, extent: Extent) -> String {
    let Fault {
        kind,
        amount,
        messages,
        group,
    } = span.fault;
    let what = match kind.description().label {
        label if kind.is_frequent() => return label.into(),
        _ if kind == FaultKind::Crashed && span.by.is_none() => "halted",
        label => label,
    };
    let detail = match kind.impact() {
        _ if !messages.is_empty() => format!(" {}", message_names(messages)),
        Impact::Slows => format!(" {}", duration_text(amount)),
        _ => String::new(),
    };
    let place = group
        .map(|it| format!(" in {}", group_label(it)))
        .unwrap_or_default();
    let senders = names(extent.senders, ", ");
    if let Some(region) = span.fault.region() {
        return format!("Region {} down ({senders})", region.name());
    }
    if extent.senders == extent.receivers {
        return format!("{senders} {what}{place}");
    }
    let receivers = names(extent.receivers, ", ");
    let arrow = match kind {
        _ if !extent.is_two_way => " → ",
        _ if extent.senders.len() + extent.receivers.len() == 2 => "–",
        FaultKind::Cut | FaultKind::RandomPartition => {
            return format!("{senders} {what} from {receivers}");
        }
        _ => " ↔ ",
    };
    format!("{senders}{arrow}{receivers} {what}{detail}{place}")
}

pub(crate) fn message_names(messages: KindSet) -> String {
    let names: Vec<&str> = messages.iter().map(MessageKind::name).collect();
    if names.len() == MessageKind::ALL.len() {
        return "everything".into();
    }
    names.join(", ")
}

/// Formats as `R0, R1 and C0`, with `last` before the last name.
pub(crate) fn names(processes: ProcessSet, last: &str) -> String {
    let mut text = String::new();
    for (process, count) in processes.iter().zip(1..) {
        if count > 1 {
            text += if count == processes.len() { last } else { ", " };
        }
        text += &match process {
            Process::Replica(replica) => format!("R{replica}"),
            Process::Client(client) => format!("C{client}"),
        };
    }
    text
}
