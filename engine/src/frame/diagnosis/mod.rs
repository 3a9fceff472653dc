//! Diagnoses whether a group is committing and, if not, what it is waiting for. Every statement is
//! about the present, and comes from the replicas' state and decisions. `lookahead` has those about
//! the future.

mod context;
mod members;
mod outlook;
mod primary;
mod quorum;
#[cfg(test)]
mod tests;
mod view_change;

use serde::Serialize;

use super::faults::{action_texts, names};
use super::membership::pending_change;
use crate::ids::{GroupId, Process, ReplicaId, View};
use crate::process_set::ProcessSet;
use crate::scenario::Verb;
use crate::sim::Simulator;
use crate::sim::client::connection::Connection;
use crate::sim::faults::healing::undo_all;
use crate::sim::faults::spans::Span;
use crate::vsr::ReplicaSet;
pub(super) use context::share;
use members::Members;
pub(super) use members::{connections, longest_wait};
pub(super) use outlook::{Outlook, Reach};
use quorum::Missing;

/// A wait of more than two seconds without a commit is always a stall.
pub(super) const STALL_TICKS: u64 = 200;

/// A shorter wait is a stall once it exceeds this multiple of the average latency.
const STALL_LATENCY_FACTOR: u64 = 4;

/// The state of one consensus group, as a type and in words.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Diagnosis {
    pub phase: GroupPhase,
    /// What keeps the group from committing. `None` if it is healthy.
    pub cause: Option<WaitCause>,
    /// The view that the group is in or is changing to.
    pub view: View,
    /// That view's primary.
    pub primary: ReplicaId,
    /// The primary's followers, if they are a replication quorum. Otherwise empty.
    pub quorum: ReplicaSet,
    /// The replicas that act as primary without a quorum, although a later view has started.
    pub stale_primaries: ReplicaSet,
    /// Whether a disabled rule lets a primary commit with fewer replicas than a quorum.
    pub may_miscount: bool,
    /// Whether any client is connected to the primary.
    pub is_reachable: bool,
    /// How long a request has waited while nothing committed.
    pub waited_ticks: u64,
    /// Whether that wait is unusually long.
    pub is_stalled: bool,
    /// Sentences that name the faults that may be in the way. Empty, or ends in a space.
    pub context: String,
    /// Sentences that say what the group is doing or waiting for.
    pub text: String,
    /// The actions that undo the faults named in `context`.
    pub undo: Vec<String>,
    #[serde(skip)]
    pub(super) remedy: Vec<Verb>,
}

/// Where a group is in the protocol. A view change goes from `timeout` to `first-commit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum GroupPhase {
    /// Only recovering replicas are in the newest view.
    Recovery,
    Normal,
    /// Nothing can commit while the faults last.
    NoQuorum,
    /// Replicas are waiting for a primary that is silent, and none has timed out.
    Timeout,
    /// StartViewChange votes are being collected.
    Votes,
    DoViewChange,
    /// The new primary has a quorum of logs, and is choosing or persisting the new one.
    Merge,
    StartView,
    /// A new view has a quorum, and its first commit is awaited or is the latest news.
    FirstCommit,
}

/// Why a group is not committing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum WaitCause {
    NoQuorum,
    /// The replicas have restarted and know of no primary.
    Recovering,
    /// The view's primary is down, cut off or has abdicated.
    PrimarySilent,
    /// A view change is in progress.
    ViewChange,
    /// The merge needs more logs, because some replicas may have lost ops in a restart.
    UntrustedReplicas,
    /// The merge can neither keep nor truncate an op.
    UndecidedOp,
    /// Too few backups follow the primary.
    TooFewBackups,
    /// A disk fault keeps a replica from acking, or the primary from preparing.
    BlockedDisk,
    MissingAcks,
    /// The primary is waiting for a checkpoint.
    FullWal,
    ClientCutOff,
    /// The client is trying a replica other than the primary.
    ClientAtBackup,
    /// The request or its reply was lost, or is still in flight.
    NoReply,
}

/// The part of a diagnosis that depends on the phase.
struct Finding {
    phase: GroupPhase,
    cause: Option<WaitCause>,
    text: String,
}

impl Finding {
    fn waiting(phase: GroupPhase, cause: WaitCause, text: String) -> Self {
        let cause = Some(cause);
        Self { phase, cause, text }
    }
}

#[must_use]
pub fn diagnose(simulator: &Simulator, group: GroupId) -> Diagnosis {
    diagnose_with(simulator, group, simulator.active_faults())
}

/// Like [`diagnose`], for a caller that has the active faults.
pub(super) fn diagnose_with(
    simulator: &Simulator,
    group: GroupId,
    mut named: Vec<Span>,
) -> Diagnosis {
    let members = Members::new(simulator, group);
    let wait = longest_wait(simulator, group);
    let waited_ticks = wait.map_or(0, |(_, since)| simulator.tick().0.saturating_sub(since.0));
    let serving = members.serving_primary();
    // The wait of a client that is cut off says nothing about how quickly the others are served.
    let stranded = serving.map_or_else(ProcessSet::default, |it| members.stranded_clients(it.id));
    let is_stalled = match stranded.is_empty() {
        true => waited_ticks > stall_threshold_ticks(simulator, group),
        false => waited_ticks > STALL_TICKS,
    };
    // Once a stall ends, a pending change may go ahead, and need its machines at once.
    let needed = match is_stalled {
        true => simulator.needed_machines(),
        false => simulator.needed_to_commit(group),
    };
    let matters = |it| !matches!(it, Process::Replica(id) if !needed.contains(id));
    named.retain(|it| matters(it.target.0) && matters(it.target.1));
    let view = serving.map_or_else(|| members.newest_view(), |it| it.view);
    let primary = members.primary_of(view);
    let Finding {
        phase,
        cause,
        mut text,
    } = if serving.is_some() {
        let is_degraded = named.iter().any(|it| context::is_named(it, true, false));
        members.with_quorum(
            primary,
            wait.map(|(client, _)| client),
            is_stalled,
            is_degraded,
        )
    } else if let Some(missing) = members.missing_quorum() {
        no_quorum(&members, &missing)
    } else {
        members.without_quorum(view)
    };
    if cause.is_none() && !stranded.is_empty() {
        let verb = if stranded.len() == 1 { "is" } else { "are" };
        text += &format!(" Only {} {verb} stalled.", names(stranded, " and "));
    }
    if is_stalled && let Some(change) = pending_change(simulator, group) {
        text += &format!(" {change}");
    }
    named.retain(|it| context::is_named(it, cause.is_none(), is_stalled));
    let remedy = undo_all(&named);
    let mut context = context::describe(&members, &named);
    let short_timeout = simulator
        .world()
        .record
        .borrow()
        .oracles
        .short_timeout(group);
    if let Some(timeout) =
        short_timeout.filter(|_| serving.is_none() && phase != GroupPhase::NoQuorum)
    {
        let label = if is_stalled {
            "Expected stall:"
        } else {
            "The timeout"
        };
        context += &format!("{label} {timeout}. ");
    }
    Diagnosis {
        phase,
        cause,
        view,
        primary: primary.id,
        quorum: serving.map(|it| members.followers(it)).unwrap_or_default(),
        stale_primaries: members.stale_primaries(),
        may_miscount: members.may_miscount(),
        is_reachable: connections(simulator, group).any(|it| members.is_connected(it, primary.id)),
        waited_ticks,
        is_stalled,
        context,
        text,
        undo: action_texts(&remedy),
        remedy,
    }
}

/// Whether disks and links allow this view's primary a replication quorum.
pub(super) fn is_quorum_in_reach(simulator: &Simulator, group: GroupId, view: View) -> bool {
    let members = Members::new(simulator, group);
    let ackers = members.select(&|it| members.can_ack(it, members.primary_of(view)));
    ackers.len() >= members.quorums.replication
}

fn no_quorum(members: &Members, missing: &Missing) -> Finding {
    let (what, need, have) = match *missing {
        Missing::Replication { have } => ("commit", members.quorums.replication, have),
        Missing::ViewChange { have } => ("view change", members.quorums.view_change, have),
    };
    let count = members.all.len();
    let have = match have {
        0 => "none".into(),
        _ => format!("only {have}"),
    };
    let all = crate::trace::labels::count(count as u64, members.noun());
    let text = format!("No quorum: a {what} needs {need} of {all} and can get {have}.");
    Finding::waiting(GroupPhase::NoQuorum, WaitCause::NoQuorum, text)
}

fn stall_threshold_ticks(simulator: &Simulator, group: GroupId) -> u64 {
    let averages = connections(simulator, group).filter_map(Connection::average_latency_ticks);
    let usual = averages
        .max()
        .map(|ticks| STALL_LATENCY_FACTOR * ticks.max(1));
    usual.map_or(STALL_TICKS, |ticks| ticks.min(STALL_TICKS))
}
