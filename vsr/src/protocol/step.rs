//! A read-only copy of what a replica did with one input, for the simulator's checkers. It holds the contents of memory
//! and none of the replica's own conclusions, so that a wrong guard cannot hide itself.

use std::rc::Rc;

use crate::ids::{Checksum, Incarnation, Op, ReplicaId, View};
use crate::protocol::io::{Effect, Input, Status};
use crate::protocol::message::{DoViewChange, Frame, MinIncarnations, Request};
use crate::protocol::phase::OwnVote;
use crate::protocol::replica::Replica;
use crate::protocol::timeout::Timers;

/// The part of a replica's memory that checkers compare across a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    pub status: Status,
    pub view: View,
    pub log_view: View,
    pub incarnation: Incarnation,
    pub min_incarnations: MinIncarnations,
    pub head: Op,
    pub commit_min: Op,
    pub commit_max: Op,
    pub has_voted: bool,
    /// The newest snapshot that is waiting to become durable: its op, the view that its state belongs to, and its checksum.
    pub pending_snapshot: Option<(Op, View, Checksum)>,
    /// The view and head of each log that is on offer for a rebuild.
    pub rebuild_offers: Vec<(View, Op)>,
    pub queue: Vec<Rc<Request>>,
}

impl State {
    #[inline(always)]
    fn of(replica: &Replica) -> Self {
        let pending = replica.snapshots.pending().max_by_key(|it| it.op());
        Self {
            status: replica.status(),
            view: replica.view,
            log_view: replica.log_view,
            incarnation: replica.incarnation,
            min_incarnations: replica.min_incarnations,
            head: replica.log.head(),
            commit_min: replica.commit_min,
            commit_max: replica.commit_max,
            has_voted: replica.phase.own_vote != OwnVote::NotCast,
            pending_snapshot: pending.map(|it| (it.op(), it.header.view_after(), it.checksum)),
            rebuild_offers: match replica.is_rebuilding() {
                true => replica.rebuild.offers().collect(),
                false => Vec::new(),
            },
            queue: match replica.phase.queued_requests.is_empty() {
                true => Vec::new(),
                false => replica.phase.queued_requests.iter().cloned().collect(),
            },
        }
    }
}

/// The inputs other than messages that checkers tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InputKind {
    Tick,
    StepDown,
    SuperblockSynced,
    Other,
}

/// One input, and the replica's state before and after it.
pub struct ReplicaStep<'a> {
    /// The input, if it is a message.
    pub frame: Option<Frame>,
    pub input: InputKind,
    pub timers_before: Timers,
    pub before: State,
    pub after: State,
    pub effects: &'a [Effect],
    /// For its log, superblock, timers and settings after the step.
    pub replica: &'a Replica,
}

impl<'a> ReplicaStep<'a> {
    /// Passes an input to a replica, and records the step.
    #[inline]
    pub fn take(replica: &'a mut Replica, input: Input, ctx: &'a mut super::Context<'_>) -> Self {
        let (before, timers_before) = (State::of(replica), replica.timers.copy());
        let (frame, kind) = match &input {
            Input::Frame(frame) => (Some(frame.clone()), InputKind::Other),
            Input::Tick => (None, InputKind::Tick),
            Input::StepDown => (None, InputKind::StepDown),
            Input::SuperblockSynced { .. } => (None, InputKind::SuperblockSynced),
            _ => (None, InputKind::Other),
        };
        replica.handle(input, ctx);
        Self {
            frame,
            input: kind,
            timers_before,
            before,
            after: State::of(replica),
            effects: ctx.effects,
            replica,
        }
    }

    /// The DoViewChange messages that the replica has collected, each with its sender and the sender's incarnation.
    pub fn votes(&self) -> impl Iterator<Item = (ReplicaId, Incarnation, &DoViewChange)> {
        let slots = (0..)
            .map(ReplicaId)
            .zip(&self.replica.phase.do_view_changes);
        slots.filter_map(|(from, slot)| slot.as_ref().map(|it| (from, it.0, &*it.1)))
    }
}
