//! A replica votes against a view, leaves it or steps down only for a reason (protocol section 4). The reason that it
//! states must be borne out by its input, its timers or what it has received. Unlike the rest of I19, this also holds
//! while faults would excuse a view change.

use vsr::events::protocol::{EnterCause, LeaveCause, ProtocolEvent as E};
use vsr::ids::{Op, REPLICAS_MAX, ReplicaId, View};
use vsr::io::{Status, Timer};
use vsr::message::Message as M;

use super::{Checked, Step, StepContext, require};
use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant::StablePrimary;

#[derive(Debug, Default)]
pub(super) struct Reasons {
    /// A request ends when it is refused, or the replica is in a view that it does not lead.
    pub(super) is_asked_to_step_down: bool,
    /// The view and arrival of each peer's last vote.
    votes: [Option<(View, u64)>; REPLICAS_MAX as usize],
    /// The tick of the first checked step. Any peer may have voted before it.
    checked_since: Option<u64>,
    /// Whether the checks have seen every step since it booted, and so every vote.
    is_seen_from_boot: bool,
}

impl Reasons {
    pub(super) fn at_boot() -> Self {
        Self {
            is_seen_from_boot: true,
            ..Self::default()
        }
    }

    #[inline]
    pub(super) fn check(&mut self, step: &Step, context: StepContext, sizes: Sizes) -> Checked {
        let (before, after) = (&step.before, &step.after);
        self.checked_since.get_or_insert(step.now());
        if let Some((from, frame)) = step.peer_frame()
            && matches!(frame.message, M::StartViewChange)
            && !context.is_stale
            && frame.view <= after.view
        {
            self.votes[usize::from(from.0)] = Some((frame.view, step.now()));
        }
        self.is_asked_to_step_down = context.is_asked_to_step_down
            && step.leads(after.view)
            && !step.emits(|it| matches!(it, E::StepDownRefused { .. }));
        require(
            self.is_asked_to_step_down || !step.replica.is_stepping_down(),
            StablePrimary,
            "kept a request to step down that had ended, or was never made",
        )?;
        if (before.view, before.has_voted) == (after.view, after.has_voted) {
            return Ok(());
        }
        let mut has_voted = before.has_voted;
        for event in step.events() {
            match *event {
                E::LeaveVoted { cause, .. } => {
                    has_voted = true;
                    check_vote(step, cause, sizes)?;
                }
                E::ViewEntered { from, view, cause } => {
                    let own_vote = u8::from(std::mem::take(&mut has_voted));
                    match cause {
                        EnterCause::Votes { .. } => require(
                            view == from.next()
                                && self.count_votes(step, from, sizes) + own_vote
                                    >= sizes.quorums(from).view_change,
                            StablePrimary,
                            "left its view without a quorum of unexpired votes",
                        ),
                        EnterCause::Pulled { by, .. } => check_pulled(step, by, view),
                        EnterCause::Forfeit => check_forfeit(step, from, view),
                        EnterCause::StepDown => check_step_down(step, context, from, view),
                    }?;
                }
                _ => {}
            }
        }
        require(
            has_voted || !after.has_voted,
            StablePrimary,
            "voted for a view change without a reason",
        )
    }

    /// The peers whose vote against `view` may still count.
    fn count_votes(&self, step: &Step, view: View, sizes: Sizes) -> u8 {
        let expiry = u64::from(step.replica.knobs().vote_expiry_ticks);
        let unseen_until = self.checked_since.filter(|_| !self.is_seen_from_boot);
        let unseen = unseen_until.map(|tick| (view, tick));
        let peers = sizes.members(view).iter().filter(|&it| it != step.id());
        let votes = peers.filter_map(|it| self.votes[usize::from(it.0)].or(unseen));
        votes
            .map(|(of, tick)| u8::from(of == view && step.now() < tick + expiry))
            .sum()
    }
}

fn check_vote(step: &Step, cause: LeaveCause, sizes: Sizes) -> Checked {
    let state = &step.before;
    let (is_primary, from_primary) = (step.leads(state.view), step.message_from_primary());
    let (holds, otherwise) = match cause {
        LeaveCause::PrimarySilent { .. } => (
            step.has_expired(Timer::HeartbeatWait),
            "voted for a view change before its heartbeat timeout had expired",
        ),
        LeaveCause::ViewChangeTooLong { .. } => (
            step.has_expired(Timer::ViewChangeWait),
            "voted for another view change before its view change timeout had expired",
        ),
        LeaveCause::NothingCommits { .. } if is_primary => (
            step.has_expired(Timer::Abdicate),
            "abdicated before its abdication timeout had expired",
        ),
        LeaveCause::NothingCommits { .. } => (
            matches!(from_primary, Some(M::StartViewChange)),
            "joined an abdication without a vote from its primary",
        ),
        LeaveCause::PrimaryRestarted => (
            shows_restart_of_primary(step),
            "voted for a view change without a sign that its primary had restarted",
        ),
        LeaveCause::ProbesUnanswered { attempts } => (
            matches!(state.status, Status::Recovering | Status::RecoveringHead)
                && (attempts >= step.replica.knobs().probe_attempts_max
                    || sizes.members(state.view).len() == 1),
            "voted for a view change before its probes had gone unanswered",
        ),
        LeaveCause::PrimaryBehind { .. } if is_primary => (
            matches!(step.message(), Some(&M::Commit { commit_max }) if commit_max > state.head),
            "abdicated although no backup had reported a commit beyond its log",
        ),
        LeaveCause::PrimaryBehind { .. } => (
            matches!(
                from_primary,
                Some(&(M::Commit { commit_max } | M::Prepare { commit_max, .. })) if commit_max < state.commit_min
            ),
            "voted for a view change although its primary's commit number was not behind",
        ),
        LeaveCause::ClientUnserved { client, .. } => (
            !is_primary && matches!(step.message(), Some(M::Request(it)) if it.client == client),
            "voted for a view change without a retry from the client that it named",
        ),
    };
    require(holds, StablePrimary, otherwise)
}

/// A wiped primary no longer knows its view.
fn shows_restart_of_primary(step: &Step) -> bool {
    let view = step.before.view;
    step.peer_frame().is_some_and(|(from, frame)| {
        from == step.primary_of(view)
            && match frame.message {
                M::RequestStartView { recovering, .. } => recovering && frame.view == view,
                M::RequestRebuild | M::ClaimIncarnation { .. } => true,
                _ => false,
            }
    })
}

fn check_pulled(step: &Step, by: ReplicaId, view: View) -> Checked {
    let is_pulled = step.peer_frame().is_some_and(|(from, frame)| {
        (from, frame.view) == (by, view)
            && matches!(frame.message, M::StartViewChange | M::DoViewChange(_))
    });
    require(
        is_pulled,
        StablePrimary,
        "followed a peer into a view that the peer had not entered",
    )
}

fn check_forfeit(step: &Step, from: View, view: View) -> Checked {
    let reported = match step.message() {
        Some(M::DoViewChange(vote)) => vote.checkpoint,
        Some(M::RepairDone { evicted, .. }) => evicted.unwrap_or(Op(0)),
        Some(M::StateTransferTarget(offer)) => offer.op(),
        _ => Op(0),
    };
    let (log, executed) = (step.replica.log(), step.after.commit_min);
    let reach = if executed < log.floor() {
        executed
    } else {
        log.held_through()
    };
    require(
        step.leads(from) && view == from.next() && reported.max(step.checkpoint()) > reach,
        StablePrimary,
        "gave up its turn as primary although its log reached every checkpoint that it knew of",
    )
}

fn check_step_down(step: &Step, context: StepContext, from: View, view: View) -> Checked {
    if !step.leads(from) {
        return require(
            matches!(step.message_from_primary(), Some(&M::Ping { wanted, .. }) if wanted == view),
            StablePrimary,
            "followed a step-down that its primary had not announced",
        );
    }
    // It makes way for a backup that could commit a handover.
    let abdicates = context.has_orders && step.has_expired(Timer::Abdicate);
    require(
        context.is_asked_to_step_down || abdicates,
        StablePrimary,
        "stepped down without a request",
    )
}
