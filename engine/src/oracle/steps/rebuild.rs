//! A rebuild rests only on messages that were sent after the wipe (protocol section 6). The network says when each was sent.

use vsr::ReplicaSet;
use vsr::collections::VecMap;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Incarnation, Op, Process, Tick, View};
use vsr::io::Status;
use vsr::message::{Frame, Message};

use super::{Checked, Step, require};
use crate::oracle::configurations::Sizes;
use crate::oracle::invariant::Invariant::MonotonicViews;

/// What has reached a replica, of the messages sent since its disk was last wiped.
#[derive(Debug, Default)]
pub(in crate::oracle) struct SinceWipe {
    wiped_at: Option<Tick>,
    /// The shortest log that the primary of each view has offered.
    offered: VecMap<View, Op>,
    responders: ReplicaSet,
    /// The last view and incarnation in which the replica could vote: on any disk, and on those before the wipe.
    voter: (View, Incarnation),
    wiped_voter: (View, Incarnation),
}

impl SinceWipe {
    pub(in crate::oracle) fn on_disk_wiped(&mut self, now: Tick) {
        *self = Self {
            wiped_at: Some(now),
            voter: self.voter,
            wiped_voter: self.voter,
            ..Self::default()
        };
    }

    #[inline]
    pub(in crate::oracle) fn on_delivered(&mut self, frame: &Frame, sent: Tick) {
        let (true, Process::Replica(from)) =
            (self.wiped_at.is_some_and(|it| it <= sent), frame.from)
        else {
            return;
        };
        match &frame.message {
            Message::RebuildOffer { log: start, .. }
                if from == frame.view.primary(frame.replica_count) =>
            {
                self.responders.insert(from);
                let known = self.offered.get(&frame.view).copied();
                self.offered.insert(
                    frame.view,
                    known.map_or(start.head(), |it| it.min(start.head())),
                );
            }
            Message::RebuildAnswer { .. } | Message::ClaimAnswer { .. } => {
                self.responders.insert(from);
            }
            _ => {}
        }
    }

    #[inline]
    pub(super) fn check(&mut self, step: &Step, sizes: Sizes) -> Checked {
        if step.before.status != Status::Rebuilding {
            if step.is_member() && !step.replica.durable().rebuilding {
                self.voter = (step.after.view, step.replica.durable().incarnation);
            }
            return Ok(());
        }
        for event in step.events().filter(|_| self.wiped_at.is_some()) {
            let &ProtocolEvent::RebuildAimed { view, head } = event else {
                continue;
            };
            let is_fresh = self.offered.get(&view).is_some_and(|&it| it <= head);
            require(
                is_fresh,
                MonotonicViews,
                "began to rebuild from a log that no primary had offered since the wipe",
            )?;
            let silent = sizes.members(view).without(self.responders);
            let is_confirmed = silent.len() < sizes.quorums(view).view_change
                && !silent.contains(step.primary_of(view));
            require(
                is_confirmed,
                MonotonicViews,
                "began to rebuild before enough peers had responded since the wipe",
            )?;
            let (old_view, old) = self.wiped_voter;
            let is_new =
                (view.configuration(), step.after.incarnation) > (old_view.configuration(), old);
            require(
                is_new,
                MonotonicViews,
                "began to rebuild with an incarnation that does not void its votes from before the wipe",
            )?;
        }
        Ok(())
    }
}
