//! A group's votes and view changes.

use vsr::events::protocol::{EnterCause, LeaveCause, ProtocolEvent};
use vsr::ids::{REPLICAS_MAX, ReplicaId, Tick, View};

use super::Index;
use super::requests::Stamp;
use crate::scenario::Run;
use crate::trace::EventKind;

/// A replica's vote to leave a view.
#[derive(Clone, Copy)]
pub(crate) struct Vote {
    pub(crate) by: ReplicaId,
    pub(crate) view: View,
    pub(crate) cause: LeaveCause,
    pub(crate) at: Stamp,
}

/// The time from a quorum's entry into a view until its entry into a later one.
pub(crate) struct Turn {
    pub(crate) view: View,
    pub(crate) from: Tick,
    pub(crate) is_started: bool,
    /// When its primary began to serve.
    pub(crate) serves_from: Option<Tick>,
    /// When its primary first stopped, or left for a later view. It never serves in this view again.
    pub(crate) stopped_at: Option<Tick>,
    /// The votes to leave it that were not withdrawn, oldest first.
    pub(crate) votes: Vec<Vote>,
    /// When each replica first voted to leave it or a later view, or entered one. One that did so earlier has its start.
    pub(crate) first_votes: [Option<Tick>; REPLICAS_MAX as usize],
    /// Whether those votes ended it.
    pub(crate) is_voted_out: bool,
}

impl Turn {
    /// Since when its primary had been serving at a tick, if it was.
    pub(crate) fn serving_at(&self, tick: Tick) -> Option<Tick> {
        self.serves_from
            .filter(|&it| it <= tick && self.stopped_at.is_none_or(|it| it > tick))
    }

    fn new(view: View, from: Tick) -> Self {
        Self {
            view,
            from,
            is_started: false,
            serves_from: None,
            stopped_at: None,
            votes: Vec::new(),
            first_votes: [None; _],
            is_voted_out: false,
        }
    }
}

/// In order, and never empty.
pub(crate) struct Turns(pub(crate) Vec<Turn>);

impl Turns {
    /// When the turn of a tick ended, if it has.
    pub(crate) fn end_after(&self, tick: Tick) -> Tick {
        let next = self.0.get(self.0.partition_point(|it| it.from <= tick));
        next.map_or(Tick(u64::MAX), |it| it.from)
    }

    pub(crate) fn at(&self, tick: Tick) -> &Turn {
        &self.0[self
            .0
            .partition_point(|it| it.from <= tick)
            .saturating_sub(1)]
    }
}

impl Index {
    pub(crate) fn turns(&self, run: &Run) -> Turns {
        let (mut turns, mut entered) = (Vec::new(), [View(0); REPLICAS_MAX as usize]);
        let mut sought = entered;
        let mut turn = Turn {
            is_started: true,
            serves_from: Some(Tick(0)),
            ..Turn::new(run.first_view(), Tick(0))
        };
        for event in &self.events {
            if let EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. } =
                event.kind
                && replica == turn.view.primary(run.cluster.replicas)
                && turn.serves_from.is_some()
            {
                turn.stopped_at.get_or_insert(event.tick);
            }
            let Some((by, note)) = event.decision() else {
                continue;
            };
            let next = match *note {
                ProtocolEvent::ViewEntered { view, cause, .. } if view > turn.view => {
                    entered[usize::from(by.0)] = view;
                    if by == turn.view.primary(run.cluster.replicas) && turn.serves_from.is_some() {
                        turn.stopped_at.get_or_insert(event.tick);
                    }
                    turn.is_voted_out |= matches!(cause, EnterCause::Votes { .. });
                    let quorum = run
                        .deployment
                        .quorums_in(view, run.cluster.replicas)
                        .view_change;
                    (entered.iter().filter(|&&it| it == view).count() >= quorum.into())
                        .then_some(view)
                }
                // The first view of a configuration starts without a view change.
                ProtocolEvent::ViewStarted { view, .. }
                | ProtocolEvent::ConfigurationEntered { view, .. } => Some(view),
                _ => None,
            };
            if let Some(view) = next.filter(|&it| it > turn.view) {
                turns.push(std::mem::replace(&mut turn, Turn::new(view, event.tick)));
            }
            if let ProtocolEvent::LeaveVoted { view, .. } = *note {
                let sought = &mut sought[usize::from(by.0)];
                *sought = view.next().max(*sought);
            }
            for (id, first) in turn.first_votes.iter_mut().enumerate() {
                if sought[id].max(entered[id]) > turn.view {
                    first.get_or_insert(event.tick);
                }
            }
            match *note {
                ProtocolEvent::LeaveVoted { view, cause } if view == turn.view => {
                    turn.votes.retain(|it| it.by != by);
                    turn.votes.push(Vote {
                        by,
                        view,
                        cause,
                        at: Stamp::of(event),
                    });
                }
                ProtocolEvent::VoteWithdrawn { .. } => turn.votes.retain(|it| it.by != by),
                ProtocolEvent::ViewStarted { view, .. } if view == turn.view => {
                    turn.is_started = true
                }
                ProtocolEvent::BecameNormal { view, .. } if view == turn.view => {
                    turn.serves_from.get_or_insert(event.tick);
                }
                _ => {}
            }
        }
        turns.push(Turn {
            is_voted_out: false,
            ..turn
        });
        Turns(turns)
    }
}
