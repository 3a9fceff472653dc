//! Checkpoints and state transfer (protocol section 7): which snapshots a replica may take from a peer, and what its writes may replace.

use std::collections::VecDeque;

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, View};
use vsr::io::Effect;
use vsr::message::Message;

use super::{Checked, Step, require};
use crate::oracle::invariant::Invariant::{MonotonicViews, StorageConsistency};

const OFFERS_KEPT: usize = 32;

/// The snapshots that were last offered to a replica, each with the view of the offer. That of a handover is valid in any view.
#[derive(Debug, Default)]
pub(super) struct Offers(VecDeque<(Checksum, View)>);

impl Offers {
    #[inline]
    pub(super) fn check(&mut self, step: &Step) -> Checked {
        if let Some(frame) = &step.frame
            && let Message::StateTransferTarget(offer) = &frame.message
            && offer.header.hands_over_to().is_none()
            && !self.0.contains(&(offer.checksum, frame.view))
            && !step
                .events()
                .any(|it| matches!(it, ProtocolEvent::MessageIgnored { .. }))
        {
            self.0.truncate(OFFERS_KEPT - 1);
            self.0.push_front((offer.checksum, frame.view));
        }
        self.check_fetched(step)
    }

    fn check_fetched(&self, step: &Step) -> Checked {
        let (ours, pending) = (step.after.view, step.after.pending_snapshot);
        let is_new = pending != step.before.pending_snapshot;
        let Some((_, view, checksum)) = pending.filter(|it| is_new && it.0 > step.after.commit_min)
        else {
            return Ok(());
        };
        let is_later = |it: View| it.configuration() > ours.configuration();
        require(
            view <= ours || is_later(view),
            MonotonicViews,
            "took a snapshot from a view above its own",
        )?;
        let mut offers = self.0.iter().filter(|it| it.0 == checksum).peekable();
        // The offer may have arrived before the checks began.
        let is_current = offers.peek().is_none() || offers.any(|it| it.1 == ours || is_later(it.1));
        require(
            is_current || !step.is_replicated(),
            MonotonicViews,
            "took a snapshot that was not offered in its view",
        )
    }
}

#[inline]
pub(super) fn check_write(step: &Step, effect: &Effect) -> Checked {
    let checkpoint = &step.replica.durable().checkpoint;
    let (holds, otherwise) = match effect {
        Effect::WritePrepare(prepare) => (
            (checkpoint.op().next()..=step.wal_end()).contains(&prepare.header.op),
            "wrote an entry to a WAL slot that belongs to another op",
        ),
        Effect::WriteSnapshot { place, snapshot } => (
            *place != checkpoint.place && snapshot.op() >= checkpoint.op(),
            "wrote a snapshot over that of its checkpoint, or an older one",
        ),
        _ => return Ok(()),
    };
    require(holds, StorageConsistency, otherwise)
}
