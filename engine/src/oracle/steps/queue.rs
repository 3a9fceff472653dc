//! The primary's request queue (protocol section 3): one request per client, prepared in order of arrival, and none lost.

use vsr::events::protocol::ProtocolEvent as E;
use vsr::io::Status;
use vsr::message::{Operation, Request};

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::{Availability, BoundedQueues};

/// Orders the requests of one client.
pub(super) fn order(request: &Request) -> impl Ord + use<> {
    let is_registration = request.operation == Operation::Register;
    (request.session, is_registration, request.request)
}

#[inline]
pub(super) fn check(step: &Step) -> Checked {
    let (before, after) = (&step.before.queue, &step.after.queue);
    let is_serving = step.after.status == Status::Normal && step.leads(step.after.view);
    require(
        after.is_empty() || is_serving,
        BoundedQueues,
        "kept requests queued although it is not the primary",
    )?;
    if before.is_empty() || !step.is_steady() {
        return Ok(());
    }
    let mut waiting = before.iter();
    for event in step.events() {
        if let E::Prepared { client, .. } = event {
            let is_next = waiting.next().is_none_or(|it| it.client == *client);
            require(
                is_next,
                Availability,
                "prepared a request ahead of one that had arrived earlier",
            )?;
        } else if let E::ReplyRepeated { client, .. }
        | E::RequestRejected { client, .. }
        | E::RequestDropped { client, .. } = event
            && after.iter().all(|it| it.client != *client)
            && waiting
                .as_slice()
                .first()
                .is_some_and(|it| it.client == *client)
        {
            waiting.next();
        }
    }
    let mut queued = after.iter();
    for old in waiting {
        let is_kept = queued
            .next()
            .is_some_and(|new| new.client == old.client && order(new) >= order(old));
        require(
            is_kept,
            Availability,
            "took a queued request out of its place",
        )?;
    }
    let is_unique =
        queued.all(|new| after.iter().filter(|it| it.client == new.client).count() == 1);
    require(
        is_unique,
        BoundedQueues,
        "queued two requests of one client",
    )
}
