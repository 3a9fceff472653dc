//! Export for Perfetto and Chrome tracing: a track per process and one for the simulator, a slice per event,
//! a flow arrow per delivered packet, and a long slice while a replica is down.
//!
//! A tick is 10 ms. Events within a tick are placed one microsecond apart, in order.

use std::collections::BTreeMap;

use serde::Serialize;
use vsr::collections::VecSet;
use vsr::ids::{ClientId, Process, ReplicaId, ShardId, TICK_MICROS, Tick};

use crate::trace::event::{Event, EventKind, PacketOutcome};
use crate::trace::schedule::TickSchedule;
use crate::trace::text::Row;
use crate::trace::text::labels::group;

/// The trace's only process id. Its threads are the tracks.
const CLUSTER_PID: u32 = 1;
/// The track for actions and injected faults.
const SIMULATOR_TRACK: u32 = 0;

/// One element of `traceEvents` in the Chrome trace event format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TraceEvent {
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    cat: Option<&'static str>,
    ph: &'static str,
    ts: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    dur: Option<u64>,
    pid: u32,
    tid: u32,
    /// Pairs the start and end of a flow arrow.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<u64>,
    /// Binding point. `e` attaches the end of a flow arrow to the enclosing slice.
    #[serde(skip_serializing_if = "Option::is_none")]
    bp: Option<&'static str>,
    args: BTreeMap<&'static str, Value>,
}

/// A value in a trace event's `args`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
enum Value {
    Text(String),
    Number(u64),
}

/// Converts a stream of simulation events to Perfetto trace events.
#[derive(Debug, Default)]
pub struct Perfetto {
    /// The replicas with an open "down" slice.
    down: VecSet<ReplicaId>,
    tick: u64,
    in_tick: u64,
    /// The send event's number and the message's name for each packet in flight, by (sender, receiver, packet number).
    sent: BTreeMap<(Process, Process, u64), (u64, &'static str)>,
}

impl Perfetto {
    /// Returns the metadata events that name and order the tracks.
    #[must_use]
    pub fn tracks(replicas: u8, clients: u8) -> Vec<TraceEvent> {
        let label = |key, name: &str| {
            metadata_event(key, SIMULATOR_TRACK, "name", Value::Text(name.into()))
        };
        let mut tracks = vec![
            label("process_name", "cluster"),
            label("thread_name", "world"),
        ];
        let replicas = (0..replicas).map(|replica| Process::Replica(ReplicaId(replica)));
        let clients = (0..clients).map(|client| Process::Client(ClientId(client)));
        for process in replicas.chain(clients) {
            let kind = match process {
                Process::Replica(_) => "replica",
                Process::Client(_) => "client",
            };
            let (tid, name) = (track(process), Value::Text(format!("{kind} {process}")));
            tracks.push(metadata_event("thread_name", tid, "name", name));
            let index = Value::Number(u64::from(tid));
            tracks.push(metadata_event(
                "thread_sort_index",
                tid,
                "sort_index",
                index,
            ));
        }
        tracks
    }

    /// Returns the metadata events that name the tracks used by [`Perfetto::task_slices`].
    #[must_use]
    pub fn shard_tracks(replicas: u8, shards: u8) -> Vec<TraceEvent> {
        let all = (0..replicas).flat_map(|replica| (0..shards).map(move |shard| (replica, shard)));
        let tracks = all.map(|(replica, shard)| {
            let tid = shard_track(ReplicaId(replica), ShardId(shard));
            let name = Value::Text(format!("replica {replica} shard {shard}"));
            metadata_event("thread_name", tid, "name", name)
        });
        tracks.collect()
    }

    /// One slice per poll. Polls take no virtual time, so they are spread over their tick in order.
    #[must_use]
    pub fn task_slices(schedule: &TickSchedule) -> Vec<TraceEvent> {
        let width = TICK_MICROS / schedule.moments.len().max(1) as u64;
        let slices = (0..).zip(&schedule.moments).filter_map(|(index, moment)| {
            let poll = moment.poll.as_ref()?;
            let ts = schedule.tick.0 * TICK_MICROS + index * width;
            let tid = shard_track(poll.task.replica, poll.task.shard);
            Some(TraceEvent {
                cat: Some("task"),
                dur: Some(width),
                args: BTreeMap::from([
                    ("poll", Value::Number(poll.number)),
                    ("ready", Value::Number(poll.ready.len() as u64)),
                    ("schedule_hash", Value::Text(moment.hash.to_string())),
                ]),
                ..trace_event(&poll.task.name, "X", ts, tid)
            })
        });
        slices.collect()
    }

    /// Opens a "down" slice for a replica that is already down when the trace begins at `tick`.
    #[must_use]
    pub fn down_already(replica: ReplicaId, tick: Tick) -> TraceEvent {
        let tid = track(Process::Replica(replica));
        TraceEvent {
            cat: Some("event"),
            ..trace_event("down", "B", tick.0 * TICK_MICROS, tid)
        }
    }

    /// Converts one event to trace events. `row` supplies its description.
    pub fn event(&mut self, event: &Event, row: &Row) -> Vec<TraceEvent> {
        let ts = self.next_timestamp(event);
        let tid = owner(row).map_or(SIMULATOR_TRACK, track);
        let mut slice = TraceEvent {
            cat: Some("event"),
            dur: Some(1),
            args: BTreeMap::from([
                ("text", Value::Text(row.text.clone())),
                ("number", Value::Number(event.number)),
                ("at", Value::Text(format!("{}.{}", event.tick, event.step))),
            ]),
            ..trace_event(&title(&event.kind, self), "X", ts, tid)
        };
        if let Some(packet) = &row.packet {
            slice.args.insert("packet", Value::Text(packet.clone()));
        }
        if let Some(id) = row.group {
            slice.args.insert("group", Value::Text(group(id)));
        }
        let arrow = self.arrow(event).map(|(ph, id)| TraceEvent {
            cat: Some("packet"),
            id: Some(id),
            bp: (ph == "f").then_some("e"),
            ..trace_event("packet", ph, ts, tid)
        });
        let down = self.down_slice_phase(&event.kind).map(|ph| TraceEvent {
            cat: Some("event"),
            ..trace_event("down", ph, ts, tid)
        });
        // Slices must nest, so the long "down" slice begins or ends before this event's slice.
        [down, Some(slice), arrow].into_iter().flatten().collect()
    }

    /// A power cut after a kill continues the slice that the kill began.
    fn down_slice_phase(&mut self, kind: &EventKind) -> Option<&'static str> {
        match *kind {
            EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. } => {
                self.down.insert(replica).then_some("B")
            }
            EventKind::Restarted { replica, .. } => {
                self.down.remove(&replica);
                Some("E")
            }
            _ => None,
        }
    }

    fn next_timestamp(&mut self, event: &Event) -> u64 {
        if self.tick == event.tick.0 {
            self.in_tick += 1;
        } else {
            self.tick = event.tick.0;
            self.in_tick = 0;
        }
        event.tick.0 * TICK_MICROS + self.in_tick.min(TICK_MICROS - 1)
    }

    /// Returns the flow phase (`s` start, `f` finish) and flow id of a packet's send or delivery.
    fn arrow(&mut self, event: &Event) -> Option<(&'static str, u64)> {
        match &event.kind {
            EventKind::Sent { frame, packet, .. } => {
                let name = (frame.from, frame.to, *packet);
                self.sent
                    .insert(name, (event.number, frame.message.own_type().name()));
                Some(("s", event.number))
            }
            EventKind::Ended {
                from,
                to,
                packet,
                fate,
                ..
            } => {
                let (sent, _) = self.sent.remove(&(*from, *to, *packet))?;
                (*fate == PacketOutcome::Delivered).then_some(("f", sent))
            }
            _ => None,
        }
    }
}

fn trace_event(name: &str, ph: &'static str, ts: u64, tid: u32) -> TraceEvent {
    TraceEvent {
        name: name.into(),
        cat: None,
        ph,
        ts,
        dur: None,
        pid: CLUSTER_PID,
        tid,
        id: None,
        bp: None,
        args: BTreeMap::new(),
    }
}

fn metadata_event(name: &str, tid: u32, key: &'static str, value: Value) -> TraceEvent {
    let mut event = trace_event(name, "M", 0, tid);
    event.args.insert(key, value);
    event
}

/// Returns a shard's track id, which is higher than that of any process.
fn shard_track(replica: ReplicaId, shard: ShardId) -> u32 {
    1_000 + 10 * u32::from(replica.0) + u32::from(shard.0)
}

fn track(process: Process) -> u32 {
    u32::from(process.index()) + 1
}

/// Returns the process that a row belongs to, or `None` for an event of the simulator itself.
pub(in crate::trace) fn owner(row: &Row) -> Option<Process> {
    let replica = row.replica.map(Process::Replica);
    replica.or(row.client.map(Process::Client))
}

fn title(kind: &EventKind, export: &Perfetto) -> String {
    match kind {
        EventKind::Sent { frame, .. } => format!("send {}", frame.message.own_type().name()),
        &EventKind::Ended {
            from,
            to,
            packet,
            kind,
            fate,
            ..
        } => {
            let verb = if fate == PacketOutcome::Delivered {
                "receive"
            } else {
                "lose"
            };
            let sent = export.sent.get(&(from, to, packet));
            format!("{verb} {}", sent.map_or(kind.name(), |it| it.1))
        }
        EventKind::Noted { note, .. } => protocol_event_title(note),
        EventKind::Acted(sourced) => sourced.action.to_string(),
        EventKind::Skipped(skipped) => format!("{} (rejected)", skipped.act.action),
        EventKind::Crashed { .. } => "crash".into(),
        EventKind::Stopped { wait_ticks: 0, .. } => "kill".into(),
        EventKind::Stopped { .. } => "stop".into(),
        EventKind::Restarted { .. } => "restart".into(),
        EventKind::Requested { .. } => "request".into(),
        EventKind::Replied { .. } => "reply".into(),
        EventKind::SessionLost { .. } => "session lost".into(),
        EventKind::Violated(violated) => format!("violation of {}", violated.property),
    }
}

/// Returns a protocol event's variant name.
fn protocol_event_title(note: &vsr::events::protocol::ProtocolEvent) -> String {
    let text = format!("{note:?}");
    let end = text.find(|c: char| !c.is_ascii_alphanumeric());
    text[..end.unwrap_or(text.len())].to_owned()
}
