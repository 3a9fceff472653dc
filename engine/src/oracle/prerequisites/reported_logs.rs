//! Checks the log in each DoViewChange and StartView as it is sent. A wrong report loses an op only if its sender is
//! the op's last witness, which a fuzzer rarely achieves.
//!
//! A sender must not nack a committed op that it acked in its `log_view` (I17), nor list an entry that does not
//! belong to that log's view (I8).

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ids::{Checksum, Op, REPLICAS_MAX, ReplicaId, View};
use vsr::message::{DoViewChange, Frame, Header, Message};

use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::invariant::Invariant;
use crate::oracle::safety::undecidable_ops::counts_as_nack;

/// How many started views, and how many acks of each replica, are kept. Older ones are not compared.
const KEPT: usize = 32;

/// The log with which a view started.
#[derive(Debug)]
struct Start {
    view: View,
    head: Op,
    suffix: Rc<[Rc<Header>]>,
}

#[derive(Debug, Default)]
pub(in crate::oracle) struct ReportedLogs {
    starts: VecDeque<Start>,
    /// Each replica's latest acks. A crash or a wipe does not release them.
    acks: [VecDeque<(View, Op, Checksum)>; REPLICAS_MAX as usize],
}

fn push_bounded<T>(recent: &mut VecDeque<T>, item: T) {
    if recent.len() == KEPT {
        recent.pop_front();
    }
    recent.push_back(item);
}

impl ReportedLogs {
    pub(in crate::oracle) fn on_view_started(
        &mut self,
        view: View,
        head: Op,
        suffix: &Rc<[Rc<Header>]>,
    ) {
        let suffix = Rc::clone(suffix);
        push_bounded(&mut self.starts, Start { view, head, suffix });
    }

    pub(in crate::oracle) fn on_acked(&mut self, replica: ReplicaId, ack: (View, Op, Checksum)) {
        push_bounded(&mut self.acks[usize::from(replica.0)], ack);
    }

    /// Says what is wrong with the log in a message, if anything.
    #[inline]
    pub(super) fn check(
        &self,
        replica: ReplicaId,
        frame: &Frame,
        committed: &CanonicalLog,
    ) -> Option<(Invariant, String)> {
        let (view, foreign) = match &frame.message {
            Message::DoViewChange(vote) => {
                if let Some(op) = self.find_retracted_ack(replica, vote, committed) {
                    let view = vote.log_view;
                    let reason =
                        format!("nacked committed op {op}, which it had acked in view {view}");
                    return Some((Invariant::SafeTruncation, reason));
                }
                let headers = vote.log().iter().filter_map(|it| it.header.as_ref());
                (
                    vote.log_view,
                    self.find_foreign_entry(vote.log_view, headers)?,
                )
            }
            Message::StartView(start) | Message::RebuildOffer { log: start, .. } => (
                frame.view,
                self.find_foreign_entry(frame.view, start.log().iter())?,
            ),
            _ => return None,
        };
        let Header { op, view: from, .. } = foreign;
        let reason = format!(
            "reported an entry of view {from} at op {op}, which the log of view {view} does not have"
        );
        Some((Invariant::OneLogPerView, reason))
    }

    /// Only a later view can release an ack, and it cannot release that of a committed entry.
    fn find_retracted_ack(
        &self,
        replica: ReplicaId,
        vote: &DoViewChange,
        committed: &CanonicalLog,
    ) -> Option<Op> {
        let mut acks = self.acks[usize::from(replica.0)].iter();
        let retracted = acks.find(|&&(view, op, checksum)| {
            view == vote.log_view
                && counts_as_nack(vote, op, Some(checksum), view)
                && committed.checksum(op) == Some(checksum)
        });
        retracted.map(|&(_, op, _)| op)
    }

    /// A view's log is the one that it started with, followed by entries prepared in that view. An entry of a
    /// later view is not compared, because a snapshot can supply it.
    fn find_foreign_entry<'a>(
        &self,
        view: View,
        headers: impl Iterator<Item = &'a Rc<Header>>,
    ) -> Option<&'a Header> {
        let start = self.starts.iter().rfind(|it| it.view == view)?;
        let mut compared = headers.map(Rc::as_ref).filter(|it| it.view <= view);
        compared.find(|header| {
            let mut listed = start.suffix.iter();
            header.op > start.head && header.view < view
                || listed.any(|it| it.op == header.op && it.checksum != header.checksum)
        })
    }
}
