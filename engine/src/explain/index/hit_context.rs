//! What a replica was handling when a disabled rule changed its decision, and what it did next.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Op, Process, ReplicaId, Tick};
use vsr::message::Frame;

use super::MOMENT_TICKS;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::trace::{Event, EventKind, PacketOutcome, labels};

/// A replica handles a message soon after its delivery, unless it is paused.
const DELIVERIES_KEPT: usize = 256;

struct Packet {
    number: u64,
    sent: Tick,
    frame: Rc<Frame>,
}

pub(crate) struct HitContext {
    /// The number of the hit's event.
    hit: u64,
    /// Such as `R2’s message (PrepareOk for op 3)`.
    pub(crate) message: Option<String>,
    /// The number of the replica's next decision or message, and its words without the replica's name.
    pub(crate) outcome: Option<(u64, String)>,
}

#[derive(Default)]
pub(crate) struct HitContexts {
    in_flight: Vec<Packet>,
    delivered: VecDeque<Packet>,
    found: Vec<HitContext>,
}

impl HitContexts {
    /// Call it after each tick, while `sim` still has that tick's events. `ops` are the subject's.
    pub(crate) fn observe(&mut self, sim: &Simulation, ops: &[Op]) {
        let record = sim.record();
        for event in record.recorder().events() {
            match event.kind {
                EventKind::Sent {
                    ref frame, packet, ..
                } => self.in_flight.push(Packet {
                    number: packet,
                    sent: event.tick,
                    frame: Rc::clone(frame),
                }),
                EventKind::Ended {
                    from,
                    to,
                    packet,
                    fate,
                    ..
                } => self.end((from, to, packet), fate),
                EventKind::Noted {
                    replica,
                    note: ProtocolEvent::Mutated { .. },
                    ..
                } => {
                    let handled = record.handled_in(event.number).and_then(|checksum| {
                        let is_it = |it: &&Packet| {
                            it.frame.to == Process::Replica(replica)
                                && it.frame.checksum() == checksum
                        };
                        self.delivered.iter().rfind(is_it)
                    });
                    self.found.push(HitContext {
                        hit: event.number,
                        message: handled.map(|it| describe(it, event.tick)),
                        outcome: outcome(sim, event, replica, ops),
                    });
                }
                _ => {}
            }
        }
    }

    fn end(&mut self, name: (Process, Process, u64), fate: PacketOutcome) {
        let mut packets = self.in_flight.iter();
        let index = packets.position(|it| (it.frame.from, it.frame.to, it.number) == name);
        let packet = index.map(|it| self.in_flight.swap_remove(it));
        self.delivered
            .extend(packet.filter(|_| fate == PacketOutcome::Delivered));
        if self.delivered.len() > DELIVERIES_KEPT {
            self.delivered.pop_front();
        }
    }

    pub(crate) fn of(&self, hit: &Event) -> Option<&HitContext> {
        self.found.iter().find(|it| it.hit == hit.number)
    }
}

/// The replica's next decision or message after a hit, apart from a merge's verdicts on other ops, and on an op
/// with several versions, which they do not tell apart.
fn outcome(sim: &Simulation, hit: &Event, id: ReplicaId, ops: &[Op]) -> Option<(u64, String)> {
    let record = sim.record();
    let later = record.recorder().events_from(hit.number + 1);
    let own = later.filter(|it| is_act_of(it, id) && it.kind.group() == hit.kind.group());
    // A shard sends a step's messages in a later step.
    let mut acts =
        own.filter(|it| it.step == hit.step || matches!(it.kind, EventKind::Sent { .. }));
    acts.find_map(|event| {
        let text = match &event.kind {
            EventKind::Sent { frame, .. } => format!(
                "sent {} a message ({})",
                labels::process(frame.to),
                labels::message(frame)
            ),
            EventKind::Noted {
                note: ProtocolEvent::OpDecided { op, .. },
                ..
            } if !ops.is_empty() && ops.iter().filter(|&it| it == op).count() != 1 => return None,
            // The subject's commit has a sentence of its own.
            EventKind::Noted {
                note: ProtocolEvent::CommitAdvanced { commit_max },
                ..
            } if ops.contains(commit_max) => return None,
            _ => sim.event_log(event.number, 1).pop()?.text,
        };
        Some((event.number, text))
    })
}

fn is_act_of(event: &Event, id: ReplicaId) -> bool {
    match &event.kind {
        EventKind::Noted { replica, note, .. } => {
            *replica == id && !matches!(note, ProtocolEvent::Mutated { .. })
        }
        EventKind::Sent { frame, .. } => frame.from == Process::Replica(id),
        _ => false,
    }
}

/// A message that took long is told with when it was sent.
fn describe(packet: &Packet, now: Tick) -> String {
    let frame = &packet.frame;
    let text = format!(
        "{}’s message ({})",
        labels::process(frame.from),
        labels::message(frame)
    );
    match frame.from {
        _ if packet.sent.0 + MOMENT_TICKS >= now.0 => text,
        Process::Replica(_) => format!(
            "{text}, sent at {} in view {}",
            time_text(packet.sent),
            frame.view
        ),
        Process::Client(_) => format!("{text}, sent at {}", time_text(packet.sent)),
    }
}
