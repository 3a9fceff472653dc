//! A replica that refuses a message from a newer view asks its sender for that view (protocol section 9), at most once
//! per probe interval. A later heartbeat usually hides a missing request, unless the new primary cannot reach it.

use vsr::io::Status;
use vsr::message::Message as M;

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::RepairProgress;

#[derive(Debug, Default)]
pub(super) struct ViewRequests {
    /// The tick of the last such request. The first step counts as one, since a request may have preceded the checks.
    last: Option<u64>,
}

impl ViewRequests {
    pub(super) fn check(&mut self, step: &Step, context: StepContext) -> Checked {
        let (state, now) = (&step.before, step.now());
        let last = *self.last.get_or_insert(now);
        let Some((from, frame)) = step.peer_frame().filter(|it| it.1.view > state.view) else {
            return Ok(());
        };
        if step.sends_to(from, |it| matches!(it, M::RequestStartView { .. })) {
            self.last = Some(now);
            return Ok(());
        }
        let machines = step.replica.config().replica_count;
        let members = state.view.members(machines);
        let is_from_peer = frame.replica_count == machines
            && frame.view.base() == state.view.base()
            && members.contains(from)
            && members.contains(step.id());
        // These are refused for their incarnation, whatever their view.
        let is_of_rebuild = matches!(
            frame.message,
            M::RequestRebuild
                | M::RebuildAnswer { .. }
                | M::ClaimAnswer { .. }
                | M::RebuildOffer { .. }
        );
        // A wiped replica gets its view from a rebuild, and a restarted one first persists its incarnation.
        let may_probe = state.status != Status::Rebuilding
            && step.replica.durable().incarnation == state.incarnation;
        let is_due = now >= last + u64::from(step.replica.knobs().probe_ticks);
        require(
            !(context.is_stale && is_from_peer && !is_of_rebuild && may_probe && is_due),
            RepairProgress,
            "refused a message from a newer view without asking its sender for that view",
        )
    }
}
