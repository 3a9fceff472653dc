//! A client's attempts to get a reply, and what became of each.

use std::ops::Range;

use vsr::events::host::HostEvent;
use vsr::events::protocol::{ProtocolEvent, RequestDropped};
use vsr::ids::{ClientId, Op, Process, REPLICAS_MAX, ReplicaId, RequestNumber, Tick};
use vsr::message::{MessageKind, Rejection};

use super::Index;
use super::requests::Stamp;
use crate::trace::facts::Scope;
use crate::trace::{Event, EventKind, PacketOutcome};

/// One event in the course of a request, and the replica at its other end.
#[derive(Clone, Copy)]
pub(crate) struct Exchange<'a> {
    pub(crate) event: &'a Event,
    pub(crate) replica: ReplicaId,
    /// `None` if the event does not name it.
    pub(crate) request: Option<RequestNumber>,
    pub(crate) what: Step,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Step {
    Sent {
        earlier: u32,
    },
    RequestLost(PacketOutcome),
    Arrived,
    /// Some client's request did not get from the shard to its group.
    Unrouted,
    Dropped(RequestDropped),
    Queued(RequestDropped),
    Prepared,
    Executed,
    /// The replica answered from its sessions: with the saved reply of an op, or with a rejection.
    LookedUp(Result<Op, Rejection>),
    ReplyLost(PacketOutcome),
}

impl Exchange<'_> {
    pub(crate) fn at(&self) -> Stamp {
        Stamp::of(self.event)
    }

    pub(crate) fn is_sent(&self) -> bool {
        matches!(self.what, Step::Sent { .. })
    }
}

/// The client whose request an event is about.
pub(super) fn client_of(event: &Event) -> Option<ClientId> {
    use ProtocolEvent::{Prepared, ReplyRepeated, RequestDropped, RequestRejected};
    match event.kind {
        EventKind::Requested { client, .. }
        | EventKind::Ended {
            from: Process::Client(client),
            kind: MessageKind::Request,
            ..
        }
        | EventKind::Noted {
            note:
                Prepared { client, .. }
                | ReplyRepeated { client, .. }
                | RequestDropped { client, .. }
                | RequestRejected { client, .. },
            ..
        } => Some(client),
        EventKind::Noted {
            note: ProtocolEvent::Executed { ref prepare, .. },
            ..
        } => Some(prepare.header.client),
        _ => match Scope::of(&event.kind)? {
            Scope::Client(client) => Some(client),
            Scope::Group => None,
        },
    }
}

pub(super) fn is_unrouted_request(note: &ProtocolEvent) -> bool {
    use HostEvent::{Gone, Overflow, Parked, ParkingFull};
    matches!(
        note,
        ProtocolEvent::Hosting(Parked { kind, .. } | ParkingFull { kind, .. } | Overflow { kind, .. } | Gone { kind, .. })
            if *kind == MessageKind::Request
    )
}

fn exchange(event: &Event) -> Option<Exchange<'_>> {
    use ProtocolEvent as E;
    let (replica, request, what) = match event.kind {
        EventKind::Requested {
            to,
            request,
            attempts,
            ..
        } => (to, Some(request), Step::Sent { earlier: attempts }),
        EventKind::Ended { from, to, fate, .. } => match to.replica() {
            Some(to) if fate == PacketOutcome::Delivered => (to, None, Step::Arrived),
            Some(to) => (to, None, Step::RequestLost(fate)),
            None => (from.replica()?, None, Step::ReplyLost(fate)),
        },
        EventKind::Noted {
            replica, ref note, ..
        } => match *note {
            E::Executed { ref prepare, .. } => (
                replica,
                Some(prepare.header.request_number()),
                Step::Executed,
            ),
            E::Prepared { .. } => (replica, None, Step::Prepared),
            E::RequestDropped {
                request, reason, ..
            } => (replica, Some(request), Step::Dropped(reason)),
            E::RequestQueued {
                request, reason, ..
            } => (replica, Some(request), Step::Queued(reason)),
            E::ReplyRepeated { request, op, .. } => {
                (replica, Some(request), Step::LookedUp(Ok(op)))
            }
            E::RequestRejected {
                request, rejection, ..
            } => (replica, Some(request), Step::LookedUp(Err(rejection))),
            _ if is_unrouted_request(note) => (replica, None, Step::Unrouted),
            _ => return None,
        },
        _ => return None,
    };
    Some(Exchange {
        event,
        replica,
        request,
        what,
    })
}

/// The time in which a client's request was not with the primary, until a retry brought it there.
pub(crate) struct RetryDelay {
    pub(crate) ticks: Range<Tick>,
    pub(crate) primary: ReplicaId,
    pub(crate) taken_at: Tick,
}

/// What one replica has of a request.
#[derive(Clone, Copy, Default)]
struct Copies {
    /// Since when it has had none, nor a reply on its way.
    none_since: Option<Tick>,
    in_flight: u32,
    /// When its latest copy was sent, if that was a retry and the only one in flight.
    retried_at: Option<Tick>,
}

impl Index {
    /// In order.
    pub(crate) fn exchanges(&self) -> impl DoubleEndedIterator<Item = Exchange<'_>> + Clone {
        self.exchanges_in(&self.wait)
    }

    pub(crate) fn exchanges_in(
        &self,
        ticks: &Range<Tick>,
    ) -> impl DoubleEndedIterator<Item = Exchange<'_>> + Clone + use<'_> {
        self.between(ticks).iter().filter_map(exchange)
    }

    /// A retry counts only if a primary took it up, and every earlier attempt there is known to have failed.
    pub(crate) fn retry_delays(&self) -> Vec<RetryDelay> {
        let (mut delays, mut replicas) = (Vec::new(), [Copies::default(); REPLICAS_MAX as usize]);
        for exchange in self.exchanges() {
            let (tick, primary) = (exchange.event.tick, exchange.replica);
            if exchange.what == (Step::Sent { earlier: 0 }) {
                replicas.fill(Copies {
                    none_since: Some(tick),
                    ..Copies::default()
                });
            }
            let copies = &mut replicas[usize::from(primary.0)];
            match exchange.what {
                Step::Sent { earlier } => {
                    copies.retried_at = (earlier > 0 && copies.in_flight == 0).then_some(tick);
                    copies.in_flight += 1;
                }
                Step::Arrived | Step::Unrouted | Step::Executed => {}
                Step::ReplyLost(_) => _ = copies.none_since.get_or_insert(tick),
                Step::RequestLost(_) | Step::Dropped(_) => {
                    copies.in_flight = copies.in_flight.saturating_sub(1)
                }
                Step::Queued(_) | Step::Prepared | Step::LookedUp(_) => {
                    copies.in_flight = copies.in_flight.saturating_sub(1);
                    let ends = copies.none_since.take().zip(copies.retried_at.take());
                    delays.extend(ends.map(|(since, sent)| RetryDelay {
                        ticks: since..sent,
                        primary,
                        taken_at: tick,
                    }));
                }
            }
        }
        delays
    }

    /// The times in which a primary had taken a request up, and no replica had executed it.
    pub(crate) fn uncommitted(&self) -> Vec<Range<Tick>> {
        let (mut spans, mut request, mut since) = (Vec::new(), None, None);
        for it in self.exchanges() {
            match it.what {
                Step::Sent { earlier: 0 } => (request, since) = (it.request, None),
                Step::Prepared | Step::Queued(_) if request.is_some() => {
                    _ = since.get_or_insert(it.event.tick)
                }
                Step::Executed if request.take_if(|own| Some(*own) == it.request).is_some() => {
                    spans.extend(since.take().map(|from| from..it.event.tick));
                }
                _ => {}
            }
        }
        spans.extend(since.map(|from| from..self.wait.end));
        spans
    }

    /// The longest time between two attempts that overlaps these ticks.
    pub(crate) fn longest_retry_timeout(&self, ticks: &Range<Tick>) -> u64 {
        let sends = Vec::from_iter(
            self.exchanges()
                .filter(Exchange::is_sent)
                .map(|it| it.event.tick),
        );
        let near = sends
            .array_windows()
            .filter(|&&[from, until]| from < ticks.end && ticks.start < until);
        near.map(|[from, until]| until.0 - from.0).fold(0, u64::max)
    }
}
