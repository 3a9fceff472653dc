//! The sentences that open a diagnosis: the active faults, and recovering replicas.

use std::fmt::Display;

use vsr::ReplicaSet;
use vsr::ids::{Process, ReplicaId};

use super::faults::{Extent, FaultKind, extents, names};
use super::members::{Members, select};
use super::wording::list;
use crate::scenario::fault::Impact;
use crate::sim::faults::spans::Span;

/// Beyond this many bytes, link faults are summarised so that the line stays readable.
const LINK_TEXT_MAX: usize = 64;

/// Whether the diagnosis names this fault. It names every one that can delay a commit, unless the
/// group is healthy: then only those that take a replica or link out.
pub(super) fn is_named(span: &Span, is_healthy: bool, is_stalled: bool) -> bool {
    match span.fault.kind.impact() {
        Impact::Harmless | Impact::Armed | Impact::Undermines => false,
        Impact::Slows => is_stalled,
        Impact::Interrupts => !is_healthy,
        Impact::Disconnects | Impact::Prevents(_) => true,
    }
}

pub(super) fn is_among(span: &Span, machines: ReplicaSet) -> bool {
    let is_in = |it: Process| it.replica().is_none_or(|id| machines.contains(id));
    is_in(span.target.0) && is_in(span.target.1)
}

const RECOVERY_STATES: [&str; 3] = ["starting", "recovering", "wiped and cannot vote"];

/// The words for the faults in some place, each once.
fn states(is_here: fn(FaultKind) -> bool) -> impl Iterator<Item = &'static str> {
    let all = || {
        FaultKind::ALL
            .iter()
            .map(|it| (*it, it.description().state))
    };
    let is_first = move |kind, state| all().find(|it| it.1 == state) == Some((kind, state));
    all().filter_map(move |(kind, state)| (is_here(kind) && is_first(kind, state)).then_some(state))
}

pub(super) fn describe(members: &Members, named: &[Span]) -> String {
    let starting = members.arriving().without(members.behind);
    let wiped = select(members.all, &|id| members.is_wiped(id));
    let sets = [starting, members.those(&|it| it.is_recovering()), wiped];
    let recovering = sets
        .into_iter()
        .zip(RECOVERY_STATES)
        .map(|(replicas, state)| are(replicas, state));
    describe_with(named, &String::from_iter(recovering))
}

/// Sentences that name these faults, each followed by a space.
pub(crate) fn describe_faults(named: &[Span]) -> String {
    describe_with(named, "")
}

fn describe_with(named: &[Span], recovering: &str) -> String {
    let with = |state: &str| {
        let mut replicas = ReplicaSet::NONE;
        for span in named {
            if let (Process::Replica(id), to) = span.target
                && to == Process::Replica(id)
                && span.fault.kind.description().state == state
            {
                replicas.insert(id);
            }
        }
        replicas
    };
    let mut text = String::new();
    for state in states(|it| !it.is_on_disk() && !it.is_on_link()) {
        text += &are(with(state), state);
    }
    text += recovering;
    for state in states(FaultKind::is_on_disk) {
        text += &disks_are(with(state), state);
    }
    let (mut links, mut found) = (String::new(), Vec::new());
    for state in states(FaultKind::is_on_link) {
        for extent in extents(named, &|it| it.fault.kind.description().state == state) {
            links += &links_are(extent, state);
            found.push(state);
        }
    }
    found.dedup();
    text + &if links.len() <= LINK_TEXT_MAX {
        links
    } else {
        some_links_are(&found)
    }
}

/// A sentence such as `R0 and R1 are down. `, or nothing for no replicas.
fn are(replicas: ReplicaSet, state: &str) -> String {
    match replicas.len() {
        0 => String::new(),
        1 => format!("{replicas} is {state}. "),
        _ => format!("{} are {state}. ", list(replicas)),
    }
}

fn disks_are(replicas: ReplicaSet, state: &str) -> String {
    match replicas.len() {
        0 => String::new(),
        1 => format!("{replicas}’s disk is {state}. "),
        _ => format!("The disks of {} are {state}. ", list(replicas)),
    }
}

fn links_are(extent: Extent, state: &str) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let is_one = extent.senders.len() == 1;
    let (link, is) = match is_one && extent.receivers.len() == 1 {
        true => ("link", "is"),
        false => ("links", "are"),
    };
    match (
        state == FaultKind::Cut.description().state,
        extent.is_two_way,
    ) {
        (true, true) if is_one => format!("{from} is cut off from {to}. "),
        (true, true) => format!("{from} are cut off from {to}. "),
        (true, false) => format!("{from} cannot send to {to}. "),
        (false, true) => format!("The {link} from {from} to {to} {is} {state} both ways. "),
        (false, false) => format!("The {link} from {from} to {to} {is} {state}. "),
    }
}

fn some_links_are(states: &[&str]) -> String {
    format!("Some links are {}. ", states.join(" or "))
}

pub(super) fn short_timeout(timeout: &dyn Display) -> String {
    format!("The timeout {timeout}. ")
}

pub(super) fn examples() -> Vec<String> {
    let timeout = "heartbeat=1 is below the checks' minimum of 2 for a round trip of 1 second";
    let mut all = vec![short_timeout(&timeout)];
    let [one, two] = [1, 2].map(ReplicaSet::first);
    let of_process = states(|it| !it.is_on_disk() && !it.is_on_link());
    all.extend(of_process.chain(RECOVERY_STATES).map(|it| are(one, it)));
    all.extend(
        states(FaultKind::is_on_disk).flat_map(|it| [disks_are(one, it), disks_are(two, it)]),
    );
    let senders = [Process::Replica(ReplicaId(0))].into_iter().collect();
    for state in states(FaultKind::is_on_link) {
        all.extend([true, false].map(|is_two_way| {
            links_are(
                Extent {
                    senders,
                    receivers: senders,
                    is_two_way,
                },
                state,
            )
        }));
        all.push(some_links_are(&[state]));
    }
    all
}
