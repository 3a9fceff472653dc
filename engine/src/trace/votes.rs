//! Follows a group's votes, so that a view change can name its voters. Its own event has only their number.

use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::events::protocol::{LeaveCause, ProtocolEvent};
use vsr::ids::{REPLICAS_MAX, ReplicaId, Tick, View};

/// Votes within this many ticks are told as one.
const TOGETHER_TICKS: u64 = 15;

/// A replica's vote to leave a view.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Vote {
    pub(crate) by: ReplicaId,
    pub(crate) tick: Tick,
    pub(crate) view: View,
    pub(crate) cause: LeaveCause,
}

impl Vote {
    /// Whether one time and one reason are true of both.
    pub(crate) fn is_like(self, other: Self) -> bool {
        (self.view, self.cause) == (other.view, other.cause)
            && self.tick.0.abs_diff(other.tick.0) <= TOGETHER_TICKS
    }
}

/// The votes on which a replica began a view change.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Voters {
    pub(crate) all: ReplicaSet,
    pub(crate) last: Vote,
    /// Whether every vote is like the last.
    pub(crate) are_alike: bool,
}

type PerReplica<T> = [T; REPLICAS_MAX as usize];

#[derive(Debug, Default)]
pub(super) struct Votes {
    /// Each replica's latest vote.
    cast: PerReplica<Option<Vote>>,
    /// By counter and voter: the view of a counted vote, and when the vote last arrived.
    counted: PerReplica<PerReplica<Option<(View, Tick)>>>,
}

impl Votes {
    pub(super) fn observe(&mut self, at: ReplicaId, tick: Tick, note: &ProtocolEvent) {
        let own = usize::from(at.0);
        match *note {
            ProtocolEvent::LeaveVoted { view, cause } => {
                self.cast[own] = Some(Vote {
                    by: at,
                    tick,
                    view,
                    cause,
                });
                self.counted[own][own] = Some((view, tick));
            }
            ProtocolEvent::LeaveCounted { view, from, .. } => {
                self.counted[own][usize::from(from.0)] = Some((view, tick));
            }
            ProtocolEvent::VoteWithdrawn { .. } => self.counted[own][own] = None,
            _ => {}
        }
    }

    /// A vote expires unless it is sent again, and no protocol event reports either.
    pub(super) fn renew(&mut self, voter: ReplicaId, at: ReplicaId, tick: Tick) {
        if let Some((_, arrived)) = &mut self.counted[usize::from(at.0)][usize::from(voter.0)] {
            *arrived = tick;
        }
    }

    /// The `count` votes to leave `view` that a replica has. Any that arrived before those have expired.
    pub(super) fn voters(&self, at: ReplicaId, view: View, count: u8) -> Option<Voters> {
        let counted = self.cast.iter().zip(self.counted[usize::from(at.0)]);
        let mut votes = Vec::from_iter(counted.filter_map(|(cast, counted)| {
            let (_, arrived) = counted.filter(|it| it.0 == view)?;
            Some((arrived, (*cast)?))
        }));
        sort_by_key(&mut votes, |it| it.0);
        let votes = || votes.iter().rev().take(count.into()).map(|it| it.1);
        let last = votes().max_by_key(|it| it.tick)?;
        Some(Voters {
            all: votes().map(|it| it.by).collect(),
            last,
            are_alike: votes().all(|it| it.is_like(last)),
        })
    }
}
