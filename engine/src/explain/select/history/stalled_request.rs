//! Says what the primary did with a request that got no reply. That is an observation, and need not be the cause.

use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    CLIENTS_MAX, ClientId, GroupId, Op, Process, REPLICAS_MAX, ReplicaId, RequestNumber, Tick, View,
};
use vsr::message::{Message, MessageKind};

use super::sentence;
use crate::run::Simulation;
use crate::scenario::duration::time_text;
use crate::trace::labels::{self, count};
use crate::trace::{Event, EventKind, PacketOutcome};

/// What one replica did with a request.
#[derive(Default)]
struct Handling {
    received: u64,
    last_received: Tick,
    /// Its latest decision for the client since it first received the request, in the words of the event log.
    decision: Option<(Tick, String)>,
    /// Its latest message to the client since then.
    answer: Option<(Tick, String)>,
}

/// A client's latest request.
struct LatestRequest {
    session: Op,
    number: RequestNumber,
    sent: u64,
    /// Its copies in flight, by receiver and packet number.
    in_flight: Vec<(Process, u64)>,
    replicas: [Handling; REPLICAS_MAX as usize],
}

/// Follows every client of a group, since only the end of the replay shows which one stalled.
#[derive(Default)]
pub(super) struct Requests([Option<LatestRequest>; CLIENTS_MAX as usize]);

impl Requests {
    pub(super) fn observe(
        &mut self,
        sim: &Simulation,
        event: &Event,
        group: GroupId,
    ) -> Option<()> {
        if event.kind.group() != Some(group) {
            return None;
        }
        match event.kind {
            EventKind::Requested {
                client,
                session,
                request: number,
                attempts,
                ..
            } => {
                let latest = &mut self.0[usize::from(client.0)];
                latest.take_if(|it| attempts == 0 || (it.session, it.number) != (session, number));
                let new = || LatestRequest {
                    session,
                    number,
                    sent: 0,
                    in_flight: Vec::new(),
                    replicas: Default::default(),
                };
                latest.get_or_insert_with(new).sent += 1;
            }
            EventKind::Sent {
                ref frame, packet, ..
            } => match (&frame.message, frame.from, frame.to) {
                (Message::Request(sent), Process::Client(client), to) => {
                    let latest = self.of(client)?;
                    if (latest.session, latest.number) == (sent.session, sent.request) {
                        latest.in_flight.push((to, packet));
                    }
                }
                (_, Process::Replica(replica), Process::Client(client)) => {
                    self.received_by(client, replica)?.answer =
                        Some((event.tick, labels::message(frame)));
                }
                _ => {}
            },
            EventKind::Ended {
                from: Process::Client(client),
                to: to @ Process::Replica(replica),
                packet,
                fate,
                ..
            } => {
                let latest = self.of(client)?;
                let index = latest.in_flight.iter().position(|&it| it == (to, packet))?;
                latest.in_flight.swap_remove(index);
                if fate == PacketOutcome::Delivered {
                    let handling = &mut latest.replicas[usize::from(replica.0)];
                    handling.received += 1;
                    handling.last_received = event.tick;
                }
            }
            EventKind::Noted {
                replica,
                note:
                    ProtocolEvent::RequestDropped { client, .. }
                    | ProtocolEvent::RequestRejected { client, .. }
                    | ProtocolEvent::RequestQueued { client, .. }
                    | ProtocolEvent::ReplyRepeated { client, .. }
                    | ProtocolEvent::ReadLocally { client, .. }
                    | ProtocolEvent::Prepared { client, .. },
                ..
            } => {
                self.received_by(client, replica)?.decision =
                    Some((event.tick, sentence(sim, event)))
            }
            EventKind::Noted {
                replica,
                note:
                    ProtocolEvent::Hosting(
                        HostEvent::Parked { kind, .. }
                        | HostEvent::ParkingFull { kind, .. }
                        | HostEvent::Overflow { kind, .. }
                        | HostEvent::Gone { kind, .. },
                    ),
                ..
            } if kind == MessageKind::Request => {
                // These name no client, so they count for each request that has just arrived.
                let requests = self.0.iter_mut().flatten();
                let handlings = requests.map(|it| &mut it.replicas[usize::from(replica.0)]);
                for handling in handlings.filter(|it| it.last_received == event.tick) {
                    handling.decision = Some((event.tick, sentence(sim, event)));
                }
            }
            _ => {}
        }
        Some(())
    }

    fn of(&mut self, client: ClientId) -> Option<&mut LatestRequest> {
        self.0.get_mut(usize::from(client.0))?.as_mut()
    }

    fn received_by(&mut self, client: ClientId, replica: ReplicaId) -> Option<&mut Handling> {
        Some(&mut self.of(client)?.replicas[usize::from(replica.0)]).filter(|it| it.received > 0)
    }

    /// Describes what the primary of a view has done with a client's latest request.
    pub(super) fn describe(
        &self,
        client: ClientId,
        (view, primary): (View, ReplicaId),
    ) -> Option<String> {
        let latest = self.0[usize::from(client.0)].as_ref()?;
        let handling = &latest.replicas[usize::from(primary.0)];
        let request = format!("C{client}'s {}", labels::request(latest.number));
        let subject = format!("R{primary}, the primary of view {view},");
        if handling.received == 0 {
            let attempts = count(latest.sent, "attempt");
            return Some(format!(
                "{subject} has not received {request} in {attempts}"
            ));
        }
        let decision = match &handling.decision {
            Some((tick, text)) => format!("At {}, {text}", time_text(*tick)),
            None => "The event log has no decision on it".to_owned(),
        };
        let answer = match &handling.answer {
            Some((tick, text)) => {
                format!(
                    "R{primary}'s last message to C{client}, at {}: {text}",
                    time_text(*tick)
                )
            }
            None => format!("R{primary} has sent C{client} nothing since the first copy arrived"),
        };
        let time = time_text(handling.last_received);
        let copies = match handling.received {
            1 => format!("{request} at {time}"),
            copies => format!("{copies} copies of {request}, the last at {time}"),
        };
        Some(format!("{subject} received {copies}. {decision}. {answer}"))
    }
}
