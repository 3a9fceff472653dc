//! Words the time that a replica spent waiting for its disk or its peers, and a client for its reply.

use serde::Serialize;
use vsr::awaited::PeerWait;
use vsr::ids::{Op, Process, Tick, View};
use vsr::shard::observed::DiskWork;

use super::{Ticks, Topic, overlaps, word_of};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::record::waits::{WaitSpan, Waited};
use crate::trace::labels::{self, ops, process};
use crate::trace::{Event, EventKind};

/// A span of time in which a process waited for one thing.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct LaneWait {
    /// Such as `0` or `c1`.
    pub(super) lane: String,
    pub(super) kind: WaitKind,
    pub(super) topic: Topic,
    pub(super) from: Tick,
    /// Null if it lasts.
    pub(super) until: Option<Tick>,
    pub(super) view: Option<View>,
    pub(super) op: Option<Op>,
    /// Longest first.
    pub(super) labels: Vec<String>,
    /// What completes "waiting for", longest first. Empty for a disk.
    awaited: Vec<String>,
    /// The headline, and then the reason.
    pub(super) text: String,
    /// How long it waited for what.
    headline: String,
    /// Why it must, or empty.
    reason: String,
    /// The vote, retry or reply that ended it.
    pub(super) event: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(super) enum WaitKind {
    /// Several can overlap on one lane.
    Disk,
    Timeout,
    Peers,
    Reply,
}

pub(super) struct Wording {
    pub(super) topic: Topic,
    /// What completes "waiting for", or for a disk, "disk:".
    pub(super) object: String,
    /// A word or two for it.
    pub(super) brief: String,
    pub(super) reason: &'static str,
}

impl LaneWait {
    pub(super) fn new(
        sim: &Simulation,
        (owner, kind): (Process, WaitKind),
        (from, until): (Tick, Option<Tick>),
        Wording {
            topic,
            object,
            brief,
            reason,
        }: Wording,
    ) -> Self {
        let length = duration_text(until.unwrap_or(sim.now()).0.saturating_sub(from.0));
        let verb = if until.is_some() {
            "waited"
        } else {
            "has waited"
        };
        let (mut labels, mut awaited) = (Vec::new(), Vec::new());
        let object = if kind == WaitKind::Disk {
            labels.extend([
                format!("disk: {object}"),
                format!("disk: {brief}"),
                "disk".into(),
            ]);
            format!("its disk: {object}")
        } else {
            if kind == WaitKind::Timeout && until.is_some() {
                labels.push(format!("waiting {length} for {object}"));
            }
            labels.push(format!("waiting for {object}"));
            labels.push(brief);
            awaited.push(object.clone());
            object
        };
        let headline = format!("{} {verb} {length} for {object}.", process(owner));
        Self {
            lane: owner.to_string(),
            kind,
            topic,
            from,
            until,
            view: None,
            op: None,
            labels,
            awaited,
            text: format!("{headline} {reason}"),
            headline,
            reason: reason.into(),
            event: None,
        }
    }
}

pub(super) fn of_replicas(sim: &Simulation, ticks: &Ticks) -> Vec<LaneWait> {
    let (record, mut waits) = (sim.record(), Vec::new());
    for span in record.waits() {
        // A replica boots its groups in turn, so each delays the others.
        let is_ours =
            span.group == sim.selected_group() || span.what == Waited::Disk(DiskWork::Boot);
        if is_ours && overlaps(ticks, span.from, span.until) {
            waits.push(of_replica(sim, span));
        }
    }
    waits
}

/// The selected group's loops of state transfers.
pub(crate) fn transfer_loops(sim: &Simulation, ticks: &Ticks) -> Vec<LaneWait> {
    let (record, mut waits) = (sim.record(), Vec::new());
    for series in record.transfer_loops(sim.selected_group()) {
        let until = (series.is_over || !sim.is_up(series.replica)).then_some(series.until);
        if !overlaps(ticks, series.from, until) {
            continue;
        }
        let wording = Wording {
            topic: Topic::Repair,
            object: "a state transfer that lets it catch up".into(),
            brief: "transfer loop".into(),
            reason: "",
        };
        let mut wait = LaneWait::new(
            sim,
            (series.replica.into(), WaitKind::Peers),
            (series.from, until),
            wording,
        );
        wait.labels[0] = format!("{} state transfers without catching up", series.finished);
        wait.headline = series.describe();
        wait.text = series.describe();
        waits.push(wait);
    }
    waits
}

fn of_replica(sim: &Simulation, span: &WaitSpan) -> LaneWait {
    let view = span.view.unwrap_or_default();
    let (kind, wording) = match span.what {
        Waited::Disk(work) => (WaitKind::Disk, disk_wording(work, view)),
        Waited::Peers(wait) => (
            WaitKind::Peers,
            peer_wording(wait, view, sim.run().cluster.replicas),
        ),
    };
    let mut wait = LaneWait::new(
        sim,
        (span.replica.into(), kind),
        (span.from, span.until),
        wording,
    );
    wait.view = span.view;
    if let Waited::Disk(DiskWork::Entry(op) | DiskWork::LateEntry(op))
    | Waited::Peers(PeerWait::Acks(op) | PeerWait::Verdict(op)) = span.what
    {
        wait.op = Some(op);
    }
    if span.is_interrupted {
        for words in [&mut wait.text, &mut wait.reason] {
            *words += " Its process ended first.";
        }
    }
    wait
}

fn disk_wording(work: DiskWork, view: View) -> Wording {
    let (topic, object, brief, reason) = match work {
        DiskWork::Entry(op) => (
            Topic::Commit,
            format!("saving op {op}"),
            format!("op {op}"),
            "An entry takes two writes to the WAL: its body, and then a copy of its header.",
        ),
        DiskWork::LateEntry(op) => {
            return Wording {
                topic: Topic::Repair,
                ..disk_wording(DiskWork::Entry(op), view)
            };
        }
        DiskWork::View => (
            Topic::ViewChange,
            format!("saving view {view}"),
            format!("view {view}"),
            "It reports its log only once the view is in its superblock, so that no restart takes it back to the old view.",
        ),
        DiskWork::Log => (
            Topic::ViewChange,
            "saving the chosen log".into(),
            "new log".into(),
            "Its superblock records which view’s log it has, because the next view change compares that.",
        ),
        DiskWork::Restart => (
            Topic::Repair,
            "saving its restart".into(),
            "restart".into(),
            "Its superblock counts its restarts, so that it can tell a fresh response from an old one.",
        ),
        DiskWork::Superblock => (
            Topic::Other,
            "saving its superblock".into(),
            "superblock".into(),
            "The superblock records its view, commit number and checkpoint.",
        ),
        DiskWork::Snapshot => (
            Topic::Other,
            "saving a snapshot".into(),
            "snapshot".into(),
            "A WAL slot can be reused only once a saved snapshot covers its op.",
        ),
        DiskWork::Read(from, through) => (
            Topic::Repair,
            format!("reading {}", ops(from, through)),
            "read".into(),
            "It serves a peer’s repair from its WAL.",
        ),
        DiskWork::Boot => (
            Topic::Repair,
            "opening its logs".into(),
            "boot".into(),
            "A replica reads or formats each group’s superblock and WAL before it takes part.",
        ),
    };
    Wording {
        topic,
        object,
        brief,
        reason,
    }
}

fn peer_wording(wait: PeerWait, view: View, replica_count: u8) -> Wording {
    let (topic, object, brief, reason) = match wait {
        PeerWait::Acks(op) => (
            Topic::Commit,
            format!("acks of op {op}"),
            "needs acks",
            "An op commits once a quorum has acked it. The primary’s own ack is one of them.",
        ),
        PeerWait::Votes => (
            Topic::ViewChange,
            "more votes".into(),
            "needs votes",
            "It has voted, but a view change begins only with a quorum of votes.",
        ),
        PeerWait::Logs => (
            Topic::ViewChange,
            "more logs".into(),
            "needs logs",
            "The next primary chooses from a quorum of logs, so that one of them has every committed op.",
        ),
        PeerWait::Verdict(op) => (
            Topic::ViewChange,
            format!("a copy or nacks of op {op}"),
            "needs logs",
            "The logs so far do not show whether that op may have committed.",
        ),
        PeerWait::StartView => (
            Topic::ViewChange,
            format!("R{}’s StartView", view.primary(replica_count)),
            "needs StartView",
            "The next primary chooses the log, saves it, and only then announces it.",
        ),
        PeerWait::CurrentView => (
            Topic::Repair,
            "the current view".into(),
            "needs the view",
            "After a restart, it rejoins only when a peer answers its probe.",
        ),
        PeerWait::Rebuild => (
            Topic::Repair,
            "a log to rebuild from".into(),
            "needs a log",
            "Its disk was wiped, so it may not vote or ack yet.",
        ),
        PeerWait::Snapshot => (
            Topic::Repair,
            "a snapshot".into(),
            "needs a snapshot",
            "The log alone cannot bring it up to date.",
        ),
        PeerWait::Entries => (
            Topic::Repair,
            "missing ops".into(),
            "needs ops",
            "It knows of ops that it does not hold, and cannot execute past the first of them.",
        ),
    };
    Wording {
        topic,
        object,
        brief: brief.into(),
        reason,
    }
}

pub(super) fn of_clients(sim: &Simulation, ticks: &Ticks) -> Vec<LaneWait> {
    let (record, group) = (sim.record(), sim.selected_group());
    let (mut pending, mut waits) = (Vec::<(_, &Event)>::new(), Vec::new());
    for event in record
        .recorder()
        .events()
        .iter()
        .filter(|event| event.concerns(group))
    {
        let (EventKind::Requested {
            client,
            attempts: 0,
            ..
        }
        | EventKind::Replied { client, .. }
        | EventKind::SessionLost { client, .. }) = event.kind
        else {
            continue;
        };
        let index = pending.iter().position(|&(waiting, _)| waiting == client);
        let request = index.map(|index| pending.remove(index).1);
        match event.kind {
            // A reply tells when its request was sent, even if that event is no longer retained.
            EventKind::Replied { .. } => waits.extend(of_client(sim, ticks, event, Some(event))),
            _ => waits
                .extend(request.and_then(|request| of_client(sim, ticks, request, Some(event)))),
        }
        if let EventKind::Requested { .. } = event.kind {
            pending.push((client, event));
        }
    }
    for (_, request) in pending {
        waits.extend(of_client(sim, ticks, request, None));
    }
    waits
}

/// `subject` is the request's first send, or its reply.
fn of_client(
    sim: &Simulation,
    ticks: &Ticks,
    subject: &Event,
    end: Option<&Event>,
) -> Option<LaneWait> {
    let (client, number, from, op) = match subject.kind {
        EventKind::Requested {
            client, request, ..
        } => (client, request, subject.tick, None),
        EventKind::Replied {
            client,
            ref reply,
            latency_ticks,
            ..
        } => (
            client,
            reply.request,
            Tick(subject.tick.0 - latency_ticks),
            Some(reply.op),
        ),
        _ => return None,
    };
    let until = end.map(|end| end.tick);
    if !overlaps(ticks, from, until) || until == Some(from) {
        return None;
    }
    let word = word_of(sim, &|request| request.is_subject_of(subject));
    let wording = Wording {
        topic: Topic::Commit,
        object: word.map_or_else(|| labels::request(number), |word| format!("“{word}”")),
        brief: "waiting".into(),
        reason: "A client resends its request until a primary replies.",
    };
    let mut wait = LaneWait::new(
        sim,
        (client.into(), WaitKind::Reply),
        (from, until),
        wording,
    );
    if from < *ticks.start() {
        for forms in [&mut wait.labels, &mut wait.awaited] {
            forms.insert(0, format!("{} since {}", forms[0], duration_text(from.0)));
        }
    }
    (wait.op, wait.event) = (op, end.map(|end| end.number));
    Some(wait)
}
