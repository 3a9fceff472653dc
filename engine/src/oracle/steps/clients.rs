//! What a primary owes its clients (protocol sections 3 and 8). A client's retry usually hides a request that was
//! dropped, or a reply that was never sent.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, Op};
use vsr::io::Effect;
use vsr::message::{Message as M, Operation, Request};

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::Availability;

#[inline]
pub(super) fn check(step: &Step, context: StepContext) -> Checked {
    let request = step.frame.as_ref().and_then(|frame| match &frame.message {
        M::Request(it) if frame.replica_count == step.replica.config().replica_count => Some(it),
        _ => None,
    });
    let has_executed = step.after.commit_min > step.before.commit_min;
    if !(context.is_steady && (request.is_some() || has_executed) && step.leads(step.after.view)) {
        return Ok(());
    }
    require(
        request.is_none_or(|it| is_taken(step, it) || replies_to(step, it.client)),
        Availability,
        "dropped a request without preparing, queueing, answering or rejecting it",
    )?;
    let lacks_reply = |event: &ProtocolEvent| {
        matches!(event, ProtocolEvent::Executed { prepare, .. }
            if prepare.header.operation != Operation::Reconfigure && !replies_to(step, prepare.header.client))
    };
    require(
        !has_executed || !step.emits(lacks_reply),
        Availability,
        "executed an op as primary without replying to its client",
    )
}

/// Whether a request is in the pipeline, or it or a later one of its client is queued.
fn is_taken(step: &Step, request: &Request) -> bool {
    let (state, id) = (
        &step.after,
        (request.client, request.session, request.request),
    );
    let pipeline = (state.commit_min.0 + 1..=state.head.0).rev();
    let mut headers = pipeline.filter_map(|op| step.replica.log().header(Op(op)));
    let order = super::queue::order;
    headers.any(|it| (it.client, it.session, it.request_number()) == id)
        || (state.queue.iter()).any(|it| it.client == request.client && order(it) >= order(request))
}

fn replies_to(step: &Step, client: ClientId) -> bool {
    step.effects.iter().any(
        |it| matches!(it, Effect::SendClient { to, message: M::Reply(_) | M::Eviction { .. }, .. } if *to == client),
    )
}
