//! Rebuilds around a handover (`docs/membership.md`). Like the other checks of a change of members, these also apply with a
//! rule disabled.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_METADATA, Incarnation};
use vsr::message::Message as M;

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::MonotonicViews;

/// A primary whose handover may have committed rebuilds no wiped replica.
#[inline]
pub(super) fn check_offer(step: &Step) -> Checked {
    let offers = |it: &M| {
        matches!(
            it,
            M::RebuildOffer { .. } | M::ClaimAnswer { leads: true, .. }
        )
    };
    if !step.sent().any(|it| offers(it.1)) {
        return Ok(());
    }
    let (state, view) = (&step.before, step.before.view);
    let may_have_committed = step.replica.log().header(state.head).is_some_and(|last| {
        last.view_after().configuration() > view.configuration()
            && (state.commit_max >= last.op || last.view < view)
    });
    require(
        !may_have_committed,
        MonotonicViews,
        "offered to rebuild a peer although its handover may have committed",
    )
}

/// The latest configuration in which a wiped replica was granted an incarnation, and the first that was granted there.
#[derive(Debug, Default)]
pub(super) struct Grants(u8, Incarnation);

impl Grants {
    /// Each configuration grants higher incarnations than the earlier ones, whose rebuilds it need not know of.
    #[inline]
    pub(super) fn check(&mut self, step: &Step) -> Checked {
        let (configuration, incarnation) =
            (step.after.view.configuration(), step.after.incarnation);
        let is_granted = configuration > self.0
            && step.replica.config().group == GROUP_METADATA
            && step.before.min_incarnations[usize::from(step.id().0)].0 == 0
            && step
                .events()
                .any(|it| matches!(it, ProtocolEvent::RebuildAimed { .. }));
        if !is_granted {
            return Ok(());
        }
        let earlier = std::mem::replace(self, Self(configuration, incarnation));
        require(
            incarnation > earlier.1,
            MonotonicViews,
            "was granted an incarnation that does not exceed those of earlier configurations",
        )
    }
}
