//! A replica's card: what it is waiting for, what it stores where, and its sessions.

use vsr::ReplicaSet;
use vsr::ids::{ReplicaId, RequestNumber};
use vsr::io::Timer;

use super::{Countdown, Details, Fields, latest_moments, reported, storage};
use crate::diagnosis::waiting::Waiting;
use crate::frame::decisions::decisions;
use crate::frame::replicas::{ReplicaFrame, ReplicaStatus, replica_frame};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::trace::{EventKind, MomentKind};

/// For how long a card mentions that its replica skipped a disabled rule.
const MUTATION_TICKS: u64 = 200;

pub(super) fn describe(sim: &Simulation, id: ReplicaId) -> Details {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let frame = replica_frame(simulator, id, group);
    let mut waiting = Waiting::of(simulator, group, id);
    let moments = latest_moments(sim, &|event| match event.kind {
        EventKind::Noted { replica, .. }
        | EventKind::Crashed { replica, .. }
        | EventKind::Stopped { replica, .. }
        | EventKind::Restarted { replica, .. } => replica == id,
        EventKind::Violated(ref violation) => violation.replica == Some(id),
        _ => false,
    });
    let departure = moments.iter().rfind(|it| match it.kind {
        MomentKind::Mutation => it.tick.0 + MUTATION_TICKS > sim.now().0,
        kind => kind == MomentKind::Violation && !frame.up,
    });
    if let Some(moment) = departure {
        waiting.say(&moment.text);
    }
    if simulator.storage(id, group).is_snapshot_corrupt() {
        waiting.say("The snapshot on its disk is corrupt.");
    }
    let mut sessions = Fields::default();
    for session in &frame.sessions {
        let last = match session.request {
            RequestNumber(0) => "no request yet".into(),
            request => format!("executed up to request #{request}"),
        };
        sessions.add(
            &format!("C{}", session.client),
            &format_args!("session {}, {last}", session.session),
        );
    }
    let decision = decisions(sim).into_iter().find(|it| it.replica == id);
    Details {
        title: format!("R{id}"),
        subtitle: role(&frame, sim.run().cluster.replicas),
        timer: countdown(&frame, waiting.timers),
        faults: reported(&waiting.faults),
        headline: waiting.headline,
        text: waiting.text,
        all_fields: all_fields(&frame),
        layers: storage::layers(sim, id),
        sessions,
        event: decision
            .and_then(|it| it.event)
            .or(moments.last().map(|it| it.number)),
        moments,
        ..Details::default()
    }
}

fn role(frame: &ReplicaFrame, replica_count: u8) -> String {
    let role = match (frame.status, frame.view.primary(replica_count) == frame.id) {
        (ReplicaStatus::Crashed, _) => return "down".into(),
        (ReplicaStatus::Booting, _) => return "starting".into(),
        (ReplicaStatus::Rebuilding, _) => return "rebuilding after a wipe".into(),
        _ if !frame.view.members(replica_count).contains(frame.id) => return "spare".into(),
        (ReplicaStatus::Recovering | ReplicaStatus::RecoveringHead, _) => "recovering, last in",
        (ReplicaStatus::ViewChange, true) => "next primary, changing to",
        (ReplicaStatus::ViewChange, false) => "changing to",
        (ReplicaStatus::Normal, true) if frame.abdicated => "abdicated as primary of",
        (ReplicaStatus::Normal, true) => "primary of",
        (ReplicaStatus::Normal, false) => "backup in",
    };
    format!("{role} view {}", frame.view)
}

fn countdown(frame: &ReplicaFrame, timers: &[Timer]) -> Option<Countdown> {
    let running = timers
        .iter()
        .find_map(|&timer| frame.timers.iter().find(|it| it.timer == timer))?;
    let verb = match running.timer {
        Timer::Abdicate if frame.abdicated => return None,
        Timer::Abdicate => "abdicates",
        Timer::HeartbeatWait => "times out",
        Timer::ViewChangeWait => "gives up",
        _ => "retries",
    };
    Some(Countdown::new(verb, running.left, running.of.into()))
}

/// With their names in the protocol's manual.
fn all_fields(frame: &ReplicaFrame) -> Fields {
    let mut fields = Fields::default();
    fields
        .add("view", &frame.view)
        .add("log_view", &frame.log_view)
        .add("durable view", &frame.durable_view)
        .add("durable log_view", &frame.durable_log_view)
        .labelled("head", "op ", &frame.head)
        .labelled("commit_max", "op ", &frame.commit_max)
        .labelled("checkpoint", "op ", &frame.checkpoint)
        .add("incarnation", &frame.incarnation);
    if matches!(
        frame.status,
        ReplicaStatus::Crashed | ReplicaStatus::Booting
    ) {
        return fields;
    }
    fields
        .labelled("commit_min", "op ", &frame.commit_min)
        .labelled("complete", "up to op ", &frame.held)
        .labelled("WAL has room", "up to op ", &frame.journal_limit)
        .add("writes in flight", &frame.writes_pending)
        .add("inbox", &frame.inbox)
        .add("state digest", &frame.digest);
    let clock = frame.clock;
    if (clock.offset_micros, clock.drift_ppm) != (0, 0) {
        fields.add(
            "clock",
            &format_args!(
                "{:+} ms, {:+} ppm",
                clock.offset_micros / 1_000,
                clock.drift_ppm
            ),
        );
    }
    let mut add_senders = |name: &str, ids: &[ReplicaId]| {
        if !ids.is_empty() {
            fields.add(name, &ReplicaSet::from_iter(ids.iter().copied()));
        }
    };
    add_senders("votes", &frame.leave_votes);
    add_senders("logs", &frame.log_votes);
    for acks in &frame.acks {
        add_senders(&format!("acks for op {}", acks.op), &acks.from);
    }
    for timer in &frame.timers {
        fields.labelled(
            &format!("{:?} timer", timer.timer),
            "in ",
            &duration_text(timer.left),
        );
    }
    fields
}
