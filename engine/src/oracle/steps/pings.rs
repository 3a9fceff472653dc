//! What a machine owes a Ping (`docs/membership.md`): a Pong, or its part in a round of a survey. A later round usually
//! hides a missing report.

use vsr::ids::{REPLICAS_MAX, ReplicaId};
use vsr::io::Status;
use vsr::message::Message as M;
use vsr::step::InputKind;
use vsr::{Health, ReplicaSet};

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::Availability;

/// A machine's part in the surveys of other primaries.
#[derive(Debug, Default)]
pub(super) struct Rounds {
    /// By primary, the latest round that it has joined.
    nonces: [u64; REPLICAS_MAX as usize],
    /// The primaries to which it must report after its next superblock write.
    owed: ReplicaSet,
}

impl Rounds {
    #[inline]
    pub(super) fn check(&mut self, step: &Step) -> Checked {
        if step.input == InputKind::SuperblockSynced {
            let mut owed = std::mem::take(&mut self.owed).iter();
            return require(
                is_silent(step) || owed.all(|primary| reports(step, primary, step.id())),
                Availability,
                "did not report to a survey after it had tested its disk",
            );
        }
        let Some((from, frame)) = step.peer_frame() else {
            return Ok(());
        };
        let (holds, otherwise) = match frame.message {
            _ if frame.replica_count != step.replica.config().replica_count => return Ok(()),
            M::Ping {
                nonce,
                round: Some(round),
                ..
            } if round.view.configuration() >= step.before.view.configuration()
                && step.before.status != Status::Rebuilding =>
            {
                let primary = step.primary_of(round.view);
                let joined = &mut self.nonces[usize::from(primary.0)];
                if nonce <= *joined || primary == step.id() {
                    return Ok(());
                }
                *joined = nonce;
                self.owed.insert(primary);
                let is_of_round =
                    |it: &M| matches!(*it, M::Ping { nonce: sent, .. } if sent == nonce);
                (
                    step.sends_to(primary, is_of_round),
                    "did not join a new round of a survey",
                )
            }
            M::Ping { .. } => (
                step.sends_to(from, |it| matches!(it, M::Pong { .. })),
                "did not respond to a Ping",
            ),
            M::Pong {
                health: Some(health),
                ..
            } if health.to != step.id() => (
                reports(step, health.to, health.of),
                "did not relay a report to the primary that had asked for it",
            ),
            _ => return Ok(()),
        };
        require(holds || is_silent(step), Availability, otherwise)
    }
}

/// A wiped machine says nothing until the end of its rebuild is durable.
fn is_silent(step: &Step) -> bool {
    step.before.status == Status::Rebuilding || step.replica.durable().rebuilding
}

fn reports(step: &Step, primary: ReplicaId, machine: ReplicaId) -> bool {
    step.sends_to(
        primary,
        |it| matches!(it, M::Pong { health: Some(Health { of, .. }), .. } if *of == machine),
    )
}
