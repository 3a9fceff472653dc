//! Diagnoses whether a group is committing and, if not, what blocks it. `decide` finds the blocker, `blocker` has its
//! sentence, and everything that reports a stall quotes that. Every statement is about the present.

mod blocker;
mod context;
mod decide;
pub mod faults;
mod members;
pub(crate) mod membership;
mod obstacle;
mod quorum;
pub(crate) mod quorum_log;
pub(crate) mod silence;
pub(crate) mod waiting;
mod wording;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{GroupId, Op, Process, ReplicaId, Tick, View};
use vsr::io::Status;
use vsr::written::RuleName;

use crate::oracle::{Invariant, Violation};
use crate::process_set::ProcessSet;
use crate::scenario::Verb;
use crate::scenario::duration::duration_text;
use crate::scenario::fault::Ability;
use crate::sim::Simulator;
use crate::sim::client::connection::Connection;
use crate::sim::faults::healing::undo_all;
use crate::sim::faults::spans::Span;
pub use blocker::replica_blocker;
pub(crate) use blocker::{Blocker, GroupPhase, Kind, WaitCause};
pub(crate) use context::describe_faults;
use faults::{action_texts, names};
pub(crate) use members::{Members, connections, longest_wait, select};
pub(crate) use obstacle::{has_settled, obstacle};
use wording::Evidence;

// What is said of a primary with a quorum.
const SERVING: &str = "{primary} is the primary of view {view} and has a quorum.";
const DEGRADED: &str = "{primary} still has a quorum in view {view}.";
const READY: &str = "{primary} started view {view} and has a quorum.";
const STARTED: &str = "{primary} started view {view}. ";
const FIRST_COMMIT: &str = "First commit in view {view}: {primary} committed op {op}";
const RESUMED: &str = "; requests resumed after ";
const ALONE: &str = "{primary} needs no quorum to commit.";

/// A wait of more than two seconds without a commit is always a stall.
pub(crate) const STALL_TICKS: u64 = 200;

/// A shorter wait is a stall once it exceeds this multiple of the average latency.
const STALL_LATENCY_FACTOR: u64 = 4;

/// A client that has waited longer, or since an earlier view, is not being served yet.
const OVERDUE_TICKS: u64 = 100;

/// The most sentences about silent replicas in a diagnosis, and about anything in a violation.
const SILENCES_MAX: usize = 2;
const QUOTED_MAX: usize = 4;

/// The state of one consensus group, as a type and in words.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Diagnosis {
    pub(crate) phase: GroupPhase,
    /// What keeps the group from committing. `None` if it is healthy.
    pub(crate) cause: Option<WaitCause>,
    /// The view that the group is in or is changing to.
    pub(crate) view: View,
    /// That view's primary.
    pub(crate) primary: ReplicaId,
    /// The primary's followers, if they are a replication quorum. Otherwise empty.
    pub(crate) quorum: ReplicaSet,
    /// The replicas that act as primary without a quorum, although a later view has started.
    pub(crate) stale_primaries: ReplicaSet,
    /// Whether a disabled rule lets a primary commit with fewer replicas than a quorum.
    pub(crate) may_miscount: bool,
    /// Whether any client is connected to the primary.
    pub(crate) is_reachable: bool,
    /// How long a request has waited while nothing committed.
    pub(crate) waited_ticks: u64,
    /// Whether that wait is unusually long.
    pub(crate) is_stalled: bool,
    /// Sentences that name active faults, which need not be the cause. Empty, or ends in a space.
    pub(crate) context: String,
    /// Sentences that say what the group is doing or waiting for.
    pub(crate) text: String,
    /// The actions that undo the faults named in `context`.
    pub(crate) undo: Vec<String>,
    /// The ops that hold the group up, or else the first commit of a new view.
    ops: Vec<Op>,
    /// The replicas that wait, or that are waited for.
    involved: ReplicaSet,
    /// Whether `text` says what a change of members is waiting for.
    pub(crate) names_change: bool,
    /// Whether the group is blocked, and availability (I16) demands nothing of it meanwhile.
    pub(crate) is_expected: bool,
    /// Whether the group is blocked by more than a view change or a recovery in progress.
    pub(crate) is_stuck: bool,
    /// Whether the group is healthy with only a minority, and its quorum sizes make that safe.
    pub(crate) is_safe_minority: bool,
    #[serde(skip)]
    pub(crate) blocker: Option<Blocker>,
    #[serde(skip)]
    pub(crate) remedy: Vec<Verb>,
}

#[must_use]
pub(crate) fn diagnose(simulator: &Simulator, group: GroupId) -> Diagnosis {
    diagnose_with(simulator, group, simulator.active_faults())
}

/// Like [`diagnose`], for a caller that has the active faults.
pub(crate) fn diagnose_with(
    simulator: &Simulator,
    group: GroupId,
    mut named: Vec<Span>,
) -> Diagnosis {
    let (members, record) = (Members::new(simulator, group), simulator.record());
    let clients = || connections(simulator, group);
    let wait = longest_wait(simulator, group);
    let waited_ticks = wait.map_or(0, |(_, since)| simulator.tick().0.saturating_sub(since.0));
    let serving = members.serving_primary();
    let it = members.evidence(serving.as_ref().map_or(members.newest_view, |it| it.view()));
    let quorum = serving
        .as_ref()
        .map_or(ReplicaSet::NONE, |it| members.followers(it));
    let is_reachable = clients().any(|client| members.is_connected(client, it.primary));
    // The wait of a client that is cut off says nothing about how quickly the others are served.
    let mut stranded = ProcessSet::default();
    for client in clients().filter(|_| serving.is_some() && is_reachable) {
        if client.first_sent_at().is_some() && !members.is_connected(client, it.primary) {
            stranded.insert(Process::Client(client.client()));
        }
    }
    let usual = clients()
        .filter_map(Connection::average_latency_ticks)
        .max();
    let usual = usual.filter(|_| stranded.is_empty());
    let is_stalled = waited_ticks > STALL_TICKS
        || usual.is_some_and(|it| waited_ticks > STALL_LATENCY_FACTOR * it.max(1));
    let (blocker, mut phase) = match &serving {
        None => {
            let (blocker, phase) = members.group_blocker();
            (Some(blocker), phase)
        }
        Some(primary) if members.is_wal_stuck(primary) => {
            (Some(it.is(Kind::FullWal)), GroupPhase::Normal)
        }
        Some(primary) => {
            let client = wait.filter(|_| is_stalled).map(|it| it.0);
            let client = client.or_else(|| clients().find(|it| members.is_being_evicted(it)));
            (
                client.map(|it| members.client_blocker(primary, it, is_stalled)),
                GroupPhase::Normal,
            )
        }
    };
    // Once a stall ends, a pending change may go ahead, and need its machines at once.
    let needed = match is_stalled {
        true => simulator.needed_machines(),
        false => simulator.needed_to_commit(group),
    };
    named.retain(|it| {
        context::is_among(it, needed) && context::is_named(it, blocker.is_none(), is_stalled)
    });

    // A failover is news until the next fault begins or ends.
    let news = record.progress(group).started.filter(|started| {
        serving.is_some()
            && started.view == it.view
            && started.tick >= simulator.fault_log().changed_at
    });
    let first_commit = news.and_then(|it| it.first_commit);
    let is_first_awaited = wait.is_some() && news.is_some() && first_commit.is_none();
    if is_first_awaited || blocker.is_none() && first_commit.is_some() {
        phase = GroupPhase::FirstCommit;
    }
    let mut text = match (blocker, first_commit) {
        (Some(blocker), _) if is_first_awaited => it.fill(STARTED) + &blocker.text(),
        (Some(blocker), _) => blocker.text(),
        (None, Some(op)) => {
            let outages = record.outages().into_iter();
            let ended = outages.filter(|wait| {
                wait.is_answered && (wait.group, wait.view) == (group, Some(it.view))
            });
            let time = ended.map(|it| it.ticks).max().map(duration_text);
            let resumed = time.map(|it| RESUMED.to_owned() + &it.replace(' ', "\u{a0}"));
            it.at(op).fill(FIRST_COMMIT) + &resumed.unwrap_or_default() + "."
        }
        _ if quorum.len() < members.configured => it.fill(ALONE),
        _ if is_first_awaited => it.fill(READY),
        _ => it.fill(if named.is_empty() { SERVING } else { DEGRADED }),
    };
    if blocker.is_none() && !stranded.is_empty() {
        let started = record.progress(group).started.map(|it| it.tick);
        let is_overdue =
            |sent: Tick| Some(sent) < started || simulator.tick().0 > sent.0 + OVERDUE_TICKS;
        let overdue = clients().filter(|it| it.first_sent_at().is_some_and(is_overdue));
        let others = overdue
            .map(|it| Process::Client(it.client()))
            .filter(|&it| !stranded.contains(it));
        text += &stalled_clients(stranded, others.collect());
    }
    let mut ops = Vec::from_iter(blocker.map(|it| it.evidence.op).or(first_commit));
    if is_stalled && blocker.is_some_and(|it| it.counts_replies()) {
        let silences = members.silences(it.view);
        text += &sentences(&silences, SILENCES_MAX);
        ops.extend(silences.iter().take(SILENCES_MAX).map(|it| it.evidence.op));
    }
    let change = is_stalled
        .then(|| membership::pending_change(simulator, group))
        .flatten();
    if let Some(change) = &change {
        text += &format!(" {change}");
    }
    let mut context = context::describe(&members, &named);
    let timeout = record.oracles.short_timeout(group);
    if let Some(timeout) = timeout.filter(|_| serving.is_none() && phase != GroupPhase::NoQuorum) {
        context += &context::short_timeout(&timeout);
    }
    // The causes also say whether there is a quorum.
    let cause = blocker.map(|it| match (it.row().cause, &serving) {
        _ if phase == GroupPhase::NoQuorum => WaitCause::NoQuorum,
        (WaitCause::MissingAcks, None) => WaitCause::TooFewBackups,
        (_, Some(primary)) if members.is_wal_stuck(primary) => WaitCause::BlockedDisk,
        (cause, _) => cause,
    });
    let is_hopeless = matches!(
        cause,
        Some(WaitCause::NoQuorum | WaitCause::DataLost | WaitCause::Evictions)
    );
    // The checker records a suspension only while a client waits, and only once it is about to report.
    let is_suspended = cause.is_some()
        && (record.oracles.suspensions().iter())
            .any(|it| it.invariant == Invariant::Availability && it.is_current);
    let (sizes, count) = (simulator.voters(group).quorums, members.all.len());
    let is_stricter = simulator.current_settings().written.has(RuleName::Commit)
        && members.quorums.replication > sizes.replication;
    let is_safe = sizes.intersect(count)
        && sizes.view_change == members.quorums.view_change
        && (sizes.replication == members.quorums.replication || is_stricter);
    let remedy = undo_all(&named);
    Diagnosis {
        phase,
        cause,
        view: it.view,
        primary: it.primary,
        quorum,
        stale_primaries: stale_primaries(&members),
        may_miscount: members.may_miscount(),
        is_reachable,
        waited_ticks,
        is_stalled,
        context,
        text,
        undo: action_texts(&remedy),
        ops: ops.into_iter().filter(|&op| op > Op(0)).collect(),
        involved: blocker.map_or(ReplicaSet::NONE, |it| {
            it.evidence.who.union(it.evidence.others)
        }),
        names_change: change.is_some(),
        is_expected: is_hopeless || is_suspended,
        is_stuck: is_hopeless || phase == GroupPhase::Normal && is_stalled,
        is_safe_minority: is_safe && cause.is_none() && 2 * quorum.len() <= count,
        blocker,
        remedy,
    }
}

/// What a client's request is waiting for, and the active faults on its links or among the members.
pub(crate) fn client_wait(simulator: &Simulator, client: &Connection) -> (String, Vec<Span>) {
    let (members, own) = (
        Members::new(simulator, client.group()),
        Process::Client(client.client()),
    );
    let blocker = match members.serving_primary() {
        Some(primary) => members.client_blocker(&primary, client, false),
        None => members.group_blocker().0,
    };
    let is_on_its_links = matches!(
        blocker.row().cause,
        WaitCause::ClientCutOff | WaitCause::ClientAtBackup | WaitCause::NoReply
    );
    let mut faults = simulator.active_faults();
    faults.retain(|span| {
        let ends = [span.target.0, span.target.1];
        let is_in_cluster = ends.iter().all(|it| it.replica().is_some());
        context::is_named(span, false, true)
            && context::is_among(span, members.all)
            && (ends.contains(&own) || is_in_cluster && !is_on_its_links)
    });
    (describe_faults(&faults) + &blocker.text(), faults)
}

/// `stranded` are cut off from the primary. `overdue` are not, but have yet to get a reply from it.
fn stalled_clients(stranded: ProcessSet, overdue: ProcessSet) -> String {
    let are = |clients: ProcessSet| {
        let verb = if clients.len() == 1 { "is" } else { "are" };
        format!("{} {verb}", names(clients, " and "))
    };
    match overdue.is_empty() {
        true => format!(" Only {} stalled.", are(stranded)),
        false => format!(
            " {} stalled. {} still waiting for a reply.",
            are(stranded),
            are(overdue)
        ),
    }
}

fn stale_primaries(members: &Members) -> ReplicaSet {
    let (simulator, mut stale) = (members.simulator, ReplicaSet::NONE);
    let machines = ReplicaSet::first(simulator.current_settings().cluster.replicas);
    membership::inspect_running(simulator, members.group, machines, &mut |id, replica| {
        if replica.is_normal_primary()
            && members.can(id, Ability::Run)
            && !members
                .those(&|it| it.status() == Status::Normal && it.view() > replica.view())
                .is_empty()
            && !members.has_quorum(replica)
        {
            stale.insert(id);
        }
    });
    stale
}

/// Says what blocks a group and what the members in a violation are waiting for or withholding. Each sentence begins with a space.
pub(crate) fn quote(simulator: &Simulator, violation: &Violation) -> String {
    let (group, replicas) = (violation.group, violation.replicas);
    let Diagnosis { blocker, view, .. } = diagnose(simulator, group);
    let mut blockers = Vec::from_iter(blocker);
    let replicas = replicas.intersection(simulator.voters(group).members);
    membership::inspect_running(simulator, group, replicas, &mut |id, replica| {
        let behind = Evidence {
            view,
            ..Evidence::default()
        }
        .by(ReplicaSet::one(id));
        let behind = (replica.view() < view).then(|| behind.is(Kind::OlderView));
        let mut all = Blocker::all_of(replica);
        for own in all.next().or(behind).into_iter().chain(all) {
            let is_implied = match own.kind {
                Kind::Commit => blocker.is_some_and(|it| it.evidence.op == own.evidence.op),
                Kind::Entry | Kind::Snapshot => violation.property == Invariant::RepairProgress,
                _ => false,
            };
            if !is_implied {
                own.add_to(&mut blockers);
            }
        }
    });
    sentences(&blockers, QUOTED_MAX)
}

/// The sentences of the first `count` blockers, each after a space.
fn sentences(blockers: &[Blocker], count: usize) -> String {
    let first = blockers.iter().take(count);
    first.fold(String::new(), |text, it| text + " " + &it.text())
}

/// An example of each sentence of a diagnosis, from which the story editor recognises generated captions.
pub(crate) fn example_sentences() -> Vec<String> {
    let one = ReplicaSet::first(1);
    let templates = blocker::ROWS.iter().map(|it| it.sentence);
    let resumed = format!("{FIRST_COMMIT}{RESUMED}1 s");
    let client = ProcessSet::from_iter([Process::Replica(ReplicaId(0))]);
    let mut all = vec![
        stalled_clients(client, ProcessSet::default()),
        stalled_clients(client, client),
    ];
    for template in templates.chain([
        SERVING,
        DEGRADED,
        READY,
        STARTED,
        FIRST_COMMIT,
        ALONE,
        &resumed,
    ]) {
        for (have, has_spares) in [(0, false), (0, true), (1, false), (1, true)] {
            all.push(
                Evidence {
                    others: one,
                    has_spares,
                    ..Evidence::default()
                }
                .by(one)
                .share(have, 1)
                .fill(template),
            );
        }
    }
    all.dedup();
    [all, context::examples(), membership::examples()].concat()
}
