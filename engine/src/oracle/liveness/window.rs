//! The window in which progress is demanded: since the faults last changed, and since a packet was last lost at
//! random. Within one, the protocol has nothing left to outlast, so a single bound holds (TigerBeetle, *Simulation
//! Testing For Liveness*). Lasting faults, such as a crashed replica or a partition, may stay.

use vsr::ids::{Process, REPLICAS_MAX, Tick};

use super::deadlines::Transit;
use super::suspension::Reason;
use crate::scenario::{Effect, Verb};
use crate::trace::PacketOutcome;

#[derive(Clone, Copy, Debug, Default)]
pub(in crate::oracle) struct Window {
    pub(in crate::oracle) began: Tick,
    /// Like `began`, but an operator's request is no fault.
    pub(in crate::oracle) faults_changed: Tick,
    /// What ended the previous window.
    pub(in crate::oracle) cause: Option<Reason>,
    /// By replica, the longest time that a packet delivered between it and a peer has spent in flight in this window.
    pub(in crate::oracle) peer_flights: [u32; REPLICAS_MAX as usize],
    /// Likewise, for the packets of all clients.
    pub(in crate::oracle) client_flight: u32,
}

impl Window {
    pub(in crate::oracle) fn restart(&mut self, now: Tick, cause: Reason) {
        *self = Self {
            began: now,
            faults_changed: now,
            cause: Some(cause),
            ..Self::default()
        };
    }

    pub(in crate::oracle) fn on_action(&mut self, verb: Verb, now: Tick) {
        match verb.effect() {
            Effect::Request | Effect::Directs | Effect::Asserts => {}
            Effect::Operates => (self.began, self.cause) = (now, Some(Reason::FaultsChanging)),
            _ => self.restart(now, Reason::FaultsChanging),
        }
    }

    pub(in crate::oracle) fn on_packet(&mut self, packet: &Transit, now: Tick) {
        use PacketOutcome as P;
        match packet.fate {
            P::Delivered => {
                let flight = packet.ticks.min(now.0.saturating_sub(self.began.0));
                let flight = u32::try_from(flight).unwrap_or(u32::MAX);
                if let (Process::Replica(from), Process::Replica(to)) = (packet.from, packet.to) {
                    for end in [from, to] {
                        let longest = &mut self.peer_flights[usize::from(end.0)];
                        *longest = flight.max(*longest);
                    }
                } else {
                    self.client_flight = self.client_flight.max(flight);
                }
            }
            P::Lost | P::Evicted | P::Dropped | P::InboxFull => {
                self.restart(now, Reason::PacketLoss)
            }
            P::Cut | P::Partitioned | P::Filtered | P::TargetDown => {}
        }
    }
}
