//! The surveys that may lead to a handover, as their Pings and Pongs show them. No replica is asked.

use vsr::ReplicaSet;
use vsr::ids::{REPLICAS_MAX, ReplicaId, View};
use vsr::message::Message;

/// The latest round of one primary's survey. Reports of earlier rounds no longer count.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SurveyRound {
    /// The view whose primary asks.
    pub(crate) view: View,
    /// The configuration that it would hand over to, or zero once it has prepared the handover.
    pub(crate) wanted: View,
    nonce: u64,
    heard: [ReplicaSet; REPLICAS_MAX as usize],
}

impl SurveyRound {
    /// The machines that `machine` has reported hearing, including itself. Empty unless it reported a working disk.
    pub(crate) fn heard_by(&self, machine: ReplicaId) -> ReplicaSet {
        self.heard[usize::from(machine.0)]
    }
}

/// A group's rounds, by primary.
#[derive(Debug, Default)]
pub(crate) struct Surveys([SurveyRound; REPLICAS_MAX as usize]);

impl Surveys {
    pub(crate) fn round_of(&self, primary: ReplicaId) -> &SurveyRound {
        &self.0[usize::from(primary.0)]
    }

    #[inline]
    pub(super) fn on_sent(&mut self, from: ReplicaId, message: &Message, machines: u8) {
        match *message {
            Message::Ping {
                wanted,
                nonce,
                round: Some(round),
                ..
            } if round.view.primary(machines) == from => {
                self.0[usize::from(from.0)] = SurveyRound {
                    view: round.view,
                    wanted,
                    nonce,
                    ..SurveyRound::default()
                };
            }
            Message::Pong {
                nonce,
                ready,
                health: Some(health),
                ..
            } if health.of == from && health.is_quick && health.has_room => {
                let round = &mut self.0[usize::from(health.to.0)];
                if round.nonce == nonce {
                    let heard = &mut round.heard[usize::from(from.0)];
                    *heard = heard.union(ReplicaSet::from_bits(ready));
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_handover_prepared(&mut self, primary: ReplicaId) {
        self.0[usize::from(primary.0)].wanted = View(0);
    }
}
