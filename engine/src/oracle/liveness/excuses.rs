//! Two reasons for which I19 lets a healthy primary go, and when each ends: a client's retries, and an operator's request.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{CLIENTS_MAX, ClientId, Op, ReplicaId, RequestNumber, Tick, View};
use vsr::message::Request;

/// The first and last delivery of one request.
#[derive(Clone, Copy, Debug)]
struct Deliveries {
    request: (Op, RequestNumber),
    first: Tick,
    last: Tick,
}

/// The requests that the network has delivered to one replica.
#[derive(Clone, Debug, Default)]
pub(super) struct DeliveredRetries {
    clients: [Option<Deliveries>; CLIENTS_MAX as usize],
    /// By client, when its retries stop being a reason.
    until: [Tick; CLIENTS_MAX as usize],
}

impl DeliveredRetries {
    /// A request that has kept arriving for two periods is a reason until it is overdue by another two. A pause
    /// counts for no longer than the retries before it.
    pub(super) fn on_delivered(&mut self, request: &Request, period: u64, now: Tick) {
        let client = usize::from(request.client.0);
        let Some(known) = self.clients.get_mut(client) else {
            return;
        };
        let request = (request.session, request.request);
        known.take_if(|known| known.request != request);
        let Deliveries { first, last, .. } = known.get_or_insert(Deliveries {
            request,
            first: now,
            last: now,
        });
        if now.0 >= first.0 + 2 * period {
            let interval = (now.0 - last.0).min(last.0 - first.0);
            let until = &mut self.until[client];
            *until = Tick(now.0 + interval + 2 * period).max(*until);
        }
        *last = now;
    }

    /// A paused replica's timers do not run.
    pub(super) fn on_resumed(&mut self, paused_ticks: u64) {
        for until in &mut self.until {
            until.0 += paused_ticks;
        }
    }

    /// The clients whose retries are a reason now.
    pub(super) fn retrying(&self, now: Tick) -> impl Iterator<Item = ClientId> {
        let clients = (0..).map(ClientId).zip(self.until);
        clients.filter(move |it| now < it.1).map(|it| it.0)
    }
}

/// An operator's request that the primary of `view` step down.
#[derive(Clone, Copy, Debug)]
pub(in crate::oracle) struct StepDownRequest {
    pub(in crate::oracle) view: View,
    pub(in crate::oracle) tick: Tick,
}

impl StepDownRequest {
    /// Whether the replica has refused, is no longer the primary, or had yet to start its view when it was asked.
    /// An event in the tick of the request may have come before the replica saw it.
    pub(in crate::oracle) fn is_ended_by(
        self,
        (replica, machines): (ReplicaId, u8),
        event: &ProtocolEvent,
        now: Tick,
    ) -> bool {
        match *event {
            ProtocolEvent::StepDownRefused { .. } => now > self.tick,
            ProtocolEvent::BecameNormal { view, .. } if view == self.view => now > self.tick,
            ProtocolEvent::BecameNormal { view, .. }
            | ProtocolEvent::ViewEntered { view, .. }
            | ProtocolEvent::ConfigurationEntered { view, .. } => view.primary(machines) != replica,
            _ => false,
        }
    }
}
