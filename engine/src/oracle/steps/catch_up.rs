//! Whom a lagging replica asks, and for what (protocol section 7). Asking in vain stalls it only while nothing else
//! brings it the data, so the deadlines of I13 rarely notice.
//!
//! - After a repair request that brought no entry, the next one starts at the lowest missing op.
//! - While repair brings nothing, every peer gets its turn. Adopting a log cancels a request before its timeout, so
//!   that one does not count.
//! - Chunks are requested only of the snapshot that their source offered last.

use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, Incarnation, Op, REPLICAS_MAX, ReplicaId, View};
use vsr::io::Effect;
use vsr::message::Message;

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::RepairProgress;

/// A peer may be asked out of turn, so one round of requests need not reach all of them.
const ROUNDS_MAX: u8 = 2;

/// One replica's requests and offers, in one view and incarnation.
#[derive(Debug, Default)]
pub(super) struct CatchUp {
    since: (View, Incarnation),
    fruitless: Option<FruitlessRequests>,
    /// The last snapshot that each peer offered.
    offers: [Option<Checksum>; REPLICAS_MAX as usize],
}

/// Consecutive repair requests, none of which has brought an entry so far.
#[derive(Debug)]
struct FruitlessRequests {
    lowest_missing: Op,
    /// The requests since every peer was last asked, and their receivers.
    count: u8,
    asked: ReplicaSet,
}

impl CatchUp {
    #[inline]
    pub(super) fn check(&mut self, step: &Step) -> Checked {
        let since = (step.after.view, step.after.incarnation);
        if since != self.since {
            *self = Self {
                since,
                ..Self::default()
            };
            return Ok(());
        }
        if let Some((from, frame)) = step.peer_frame()
            && let Message::StateTransferTarget(offer) = &frame.message
            && !step
                .events()
                .any(|it| matches!(it, ProtocolEvent::MessageIgnored { .. }))
        {
            self.offers[usize::from(from.0)] = Some(offer.checksum);
        }
        for effect in step.effects {
            match *effect {
                Effect::Note(ProtocolEvent::Filled { repair: true, .. }) => self.fruitless = None,
                Effect::Note(ProtocolEvent::LogAdopted { .. }) => {
                    if let Some(requests) = &mut self.fruitless {
                        requests.count = requests.count.saturating_sub(1);
                    }
                }
                Effect::Note(ProtocolEvent::RepairRequested { to, from, .. }) => {
                    self.check_repair(step, to, from)?
                }
                Effect::SendReplica {
                    to,
                    message:
                        Message::RequestStateChunk {
                            snapshot,
                            count: 1..,
                            ..
                        },
                    ..
                } => require(
                    self.offers[usize::from(to.0)].is_none_or(|it| it == snapshot),
                    RepairProgress,
                    "asked a peer for chunks of a snapshot, although that peer had since offered another",
                )?,
                _ => {}
            }
        }
        Ok(())
    }

    fn check_repair(&mut self, step: &Step, to: ReplicaId, from: Op) -> Checked {
        let lowest_missing = step.replica.log().held_through().next();
        let earlier = self
            .fruitless
            .take()
            .filter(|it| it.lowest_missing == lowest_missing);
        require(
            earlier.is_none() || from <= lowest_missing,
            RepairProgress,
            "skipped a missing op, although its last repair request had brought nothing",
        )?;
        let (count, asked) = earlier.map_or((0, ReplicaSet::NONE), |it| (it.count, it.asked));
        let (count, asked) = (count + 1, asked.with(to));
        let members = step.after.view.members(step.replica.config().replica_count);
        let has_asked_all = members.without(asked.with(step.id())).is_empty();
        require(
            has_asked_all || count < ROUNDS_MAX * members.len(),
            RepairProgress,
            "kept requesting repair from peers that supplied nothing, and did not try another",
        )?;
        let (count, asked) = if has_asked_all {
            (0, ReplicaSet::NONE)
        } else {
            (count, asked)
        };
        self.fruitless = Some(FruitlessRequests {
            lowest_missing,
            count,
            asked,
        });
        Ok(())
    }
}

#[cfg(test)]
mod tests;
