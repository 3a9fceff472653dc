//! On entering a view, a replica of a `replicated` group forgets which snapshots its peers offered
//! (`docs/replicated.md`). An old offer does harm only if that view lost ops and the download completes, but it shows
//! at once in a request for chunks.

use vsr::ids::{REPLICAS_MAX, View};
use vsr::io::Effect;
use vsr::message::Message as M;

use super::{Checked, Step, StepContext, require};
use crate::oracle::invariant::Invariant::MonotonicViews;

/// By peer, the replica's view when it got that peer's last offer. At the first step, any peer may have made one.
#[derive(Debug, Default)]
pub(super) struct OfferViews(Option<[View; REPLICAS_MAX as usize]>);

impl OfferViews {
    pub(super) fn check(&mut self, step: &Step, context: StepContext) -> Checked {
        if !step.is_replicated() {
            return Ok(());
        }
        let ours = step.before.view;
        let offered_in = self.0.get_or_insert([ours; REPLICAS_MAX as usize]);
        if let Some((from, frame)) = step.peer_frame()
            && matches!(frame.message, M::StateTransferTarget(_))
            && !context.is_stale
        {
            offered_in[usize::from(from.0)] = ours;
        }
        let uses_old_offer = |effect: &Effect| match *effect {
            Effect::SendReplica {
                to,
                view,
                message: M::RequestStateChunk { count: 1.., .. },
            } => offered_in[usize::from(to.0)] != view,
            _ => false,
        };
        require(
            !step.effects.iter().any(uses_old_offer),
            MonotonicViews,
            "asked a peer for chunks of a snapshot that it had not offered in this view",
        )
    }
}
