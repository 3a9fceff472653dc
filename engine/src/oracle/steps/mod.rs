//! Checks each step of a replica against the promises of `docs/protocol.md`. A wrong step is common long before the faults
//! line up that turn it into a lost write, so this is where a fuzzer finds most bugs.
//!
//! The checks read the input, the effects and the replica's memory, and call none of its guards. The one exception is a
//! replica's health in a survey, which they take as reported, also when a primary reports to itself. Like those in
//! `prerequisites/`, they need quorums that intersect and faults within the fault atlas, and most need every rule enabled.
//!
//! The promises:
//!
//! - A stale or ignored message changes nothing, not even a timer.
//! - A timeout runs for its whole length, and only what it waits for postpones it.
//! - A vote, a view change and a step-down each have their reason.
//! - A primary hands over or steps down if, and only if, the reports of its survey show a successor that can serve.
//! - The queue holds one request per client, and they are prepared in order.
//! - A rebuild's log and responses were sent after the wipe, and its incarnation voids the earlier votes.
//! - A fetched snapshot is not from a newer view. In a `replicated` group, it was offered in the replica's view. This
//!   is checked even with a rule disabled.
//! - A write replaces neither the checkpoint's snapshot, nor a WAL slot that belongs to another op.
//! - The log grows by children of its head, from the primary. Only a new view's log lowers its head or commit number.
//! - An acked entry and those before it are stored, and the next checkpoint is not overdue. The primary counts only
//!   acks of that entry.
//! - A vote describes the log truly. An inventory covers every body, and any pending snapshot.
//! - A new view's log comes from a quorum of valid votes. Its primary holds every entry before it serves, and prepares
//!   no request twice.
//! - A message's sender has the role and status that it implies, and is not its receiver.
//! - A replica appends the next entry, acks it once it is stored, and acks it again for a duplicate Prepare.
//! - A replica follows a newer view, counts acks and votes, and responds to each request of a peer. A primary drops no
//!   client's request, and replies for each op that it executes.
//! - A timer ends with its role, and the offer of a snapshot with its history.
//! - A replica asks for a newer view whose message it refuses, and announces a configuration that it has entered.
//! - A spare executes nothing in a `replicated` group.

mod acks;
mod announcements;
mod catch_up;
mod clients;
mod gate;
mod handover;
mod histories;
mod messages;
mod newer_view;
mod pings;
mod queue;
mod reasons;
mod rebuild;
mod responses;
mod state;
mod step;
mod survey;
#[cfg(test)]
mod tests;
mod timeouts;
mod timer_roles;
mod transfer;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{REPLICAS_MAX, ReplicaId};
use vsr::message::Message;
use vsr::step::ReplicaStep;

use self::step::Step;
use super::configurations::Sizes;
use super::explain::causes::Causes;
use super::invariant::Invariant;

/// A broken promise: its invariant, and what the replica did.
type Checked = Result<(), (Invariant, &'static str)>;

fn require(holds: bool, invariant: Invariant, otherwise: &'static str) -> Checked {
    if holds {
        Ok(())
    } else {
        Err((invariant, otherwise))
    }
}

#[derive(Debug, Default)]
pub(super) struct Steps {
    pub(super) rebuilds: [rebuild::SinceWipe; REPLICAS_MAX as usize],
    catch_ups: [catch_up::CatchUp; REPLICAS_MAX as usize],
    grants: handover::Grants,
    offers: [transfer::Offers; REPLICAS_MAX as usize],
    records: [Records; REPLICAS_MAX as usize],
}

/// What the checks have seen a replica receive and send since it booted.
#[derive(Debug, Default)]
struct Records {
    acks: acks::Acks,
    heartbeats: timeouts::Heartbeats,
    offer_views: histories::OfferViews,
    reasons: reasons::Reasons,
    rounds: pings::Rounds,
    survey: survey::OpenSurvey,
    unannounced: announcements::Unannounced,
    view_requests: newer_view::ViewRequests,
}

impl Records {
    /// Every check sees every step, even a wrong one, so that one violation does not cause others.
    fn check(&mut self, step: &Step, context: StepContext, sizes: Sizes) -> Checked {
        let reasons = self.reasons.check(step, context, sizes);
        let survey = self.survey.check(step, context, sizes);
        let timeouts = self.heartbeats.check(step, context);
        let acks = self.acks.check(step, context);
        let rounds = self.rounds.check(step);
        let offers = self.offer_views.check(step, context);
        let announcements = self.unannounced.check(step);
        let view_requests = self.view_requests.check(step, context);
        let catching_up = offers.and(announcements).and(view_requests);
        reasons
            .and(survey)
            .and(timeouts)
            .and(acks)
            .and(rounds)
            .and(catching_up)
    }
}

/// The facts about a step that several checks need, computed once.
#[derive(Clone, Copy, Debug)]
struct StepContext {
    /// See [`Step::is_steady`].
    is_steady: bool,
    /// The input is a stale message from a peer.
    is_stale: bool,
    /// The replica changed its view or status, or adopted a log.
    is_new_phase: bool,
    /// An operator's request to step down was open during the step.
    is_asked_to_step_down: bool,
    /// The replica is a primary with such a request, or one for other members. It acts on those after any input.
    has_orders: bool,
}

impl StepContext {
    fn of(step: &Step, reasons: &reasons::Reasons) -> Self {
        let (before, after, wish) = (&step.before, &step.after, step.replica.wish());
        let adopts_log = matches!(step.message(), Some(Message::StartView(_)))
            && step.emits(|it| matches!(it, ProtocolEvent::LogAdopted { .. }));
        let is_asked_to_step_down = reasons.is_asked_to_step_down || step.gets_step_down_request();
        let has_wish = wish.view.max(wish.requested).configuration() > before.view.configuration();
        Self {
            is_steady: step.is_steady(),
            is_stale: (step.peer_frame()).is_some_and(|(from, it)| gate::is_stale(step, from, it)),
            is_new_phase: (before.view, before.status) != (after.view, after.status) || adopts_log,
            is_asked_to_step_down,
            has_orders: (is_asked_to_step_down || has_wish) && step.leads(before.view),
        }
    }
}

impl Steps {
    pub(super) fn on_down_or_booting(&mut self, replica: ReplicaId) {
        // Only a fault stops a replica, and the checks begin with the first one.
        self.records[usize::from(replica.0)] = Records {
            reasons: reasons::Reasons::at_boot(),
            ..Records::default()
        };
    }

    /// Returns the invariant that a step violates, and what the replica did.
    #[inline]
    pub(super) fn judge(
        &mut self,
        step: &ReplicaStep,
        sizes: Sizes,
        causes: &Causes,
    ) -> Option<(Invariant, String)> {
        let step = &Step(step);
        // A failed assertion ends a step halfway, and is reported as I0.
        let is_misconfigured = step.replica.config().replica_count != sizes.machines;
        if !causes.are_assumptions_met() || step.replica.is_halted() || is_misconfigured {
            return None;
        }
        let (invariant, what) = self.check(step, sizes, causes.is_empty()).err()?;
        let input = match (step.peer_frame(), step.message()) {
            (Some((from, it)), _) => {
                let (kind, view) = (it.message.own_type().name(), it.view);
                format!(", on R{from}'s {kind} of view {view}")
            }
            (None, Some(Message::Request(it))) => {
                format!(", on C{}'s request #{}", it.client, it.request)
            }
            (None, _) => String::new(),
        };
        Some((
            invariant,
            format!("{what} (in view {}{input})", step.before.view),
        ))
    }

    #[inline]
    fn check(&mut self, step: &Step, sizes: Sizes, has_every_rule: bool) -> Checked {
        handover::check_offer(step)?;
        self.grants.check(step)?;
        let index = usize::from(step.id().0);
        self.offers[index].check(step)?;
        if !has_every_rule {
            return Ok(());
        }
        let context = StepContext::of(step, &self.records[index].reasons);
        let recorded = self.records[index].check(step, context, sizes);
        gate::check(step, context)?;
        queue::check(step)?;
        self.catch_ups[index].check(step)?;
        self.rebuilds[index].check(step, sizes)?;
        step.effects
            .iter()
            .try_for_each(|it| transfer::check_write(step, it))?;
        state::check(step, sizes)?;
        messages::check(step)?;
        responses::check(step, context)?;
        clients::check(step, context)?;
        recorded?;
        timer_roles::check(step)
    }
}
