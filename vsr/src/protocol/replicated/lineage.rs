//! The lineage of a log: the view that prepared each of its ops (`docs/replicated.md`).
//!
//! A view's primary assigns each op once, so a view and an op identify an entry. Views never decrease along a log,
//! so the last header of each view is enough to say which entry the log has at any op. Unlike the hash chain, this
//! still works when the entries above that op are lost.
//!
//! In a `replicated` group, the superblock, StartView and DoViewChange list these headers before their suffix.

use std::rc::Rc;

use crate::collections::sort_by_key;
use crate::ids::{Op, View};
use crate::protocol::entry::Header;
use crate::protocol::message::DoViewChange;
use crate::protocol::replica::Replica;

#[derive(Debug, Default)]
pub(in crate::protocol) struct Lineage {
    log_view: View,
    /// The last entry of each view before `log_view`, in op order.
    ends: Vec<Rc<Header>>,
}

impl Lineage {
    /// `headers` must be entries of the log of `log_view`, in op order, that include the last one of each earlier view.
    pub(in crate::protocol) fn of(log_view: View, headers: &[Rc<Header>]) -> Self {
        let views = headers.chunk_by(|a, b| a.view == b.view);
        let ends = views.filter_map(<[_]>::last);
        let ends = ends.filter(|end| end.view < log_view).cloned().collect();
        Self { log_view, ends }
    }

    /// Returns the lineage of the logs with the highest `log_view`.
    pub(in crate::protocol) fn canonical(senders: &[&DoViewChange]) -> Self {
        let log_view = senders.iter().map(|dvc| dvc.log_view).max();
        let log_view = log_view.unwrap_or_default();
        let mut headers = Vec::new();
        for dvc in senders.iter().filter(|dvc| dvc.log_view == log_view) {
            headers.extend(dvc.listed().iter().filter_map(|it| it.header.clone()));
        }
        sort_by_key(&mut headers, |header| header.op);
        Self::of(log_view, &headers)
    }

    /// Returns the lineage of a log for `view` that follows this one up to `suffix`, and ends with it.
    pub(in crate::protocol) fn continued(&self, view: View, suffix: &[Rc<Header>]) -> Self {
        let first = suffix.first().map_or(Op(0), |header| header.op);
        let below = self.ends.iter().filter(|end| end.op < first);
        Self::of(view, &Vec::from_iter(below.chain(suffix).cloned()))
    }

    /// Whether the log has this entry, or would have it if it were long enough.
    fn contains(&self, header: &Header) -> bool {
        let end = self.ends.iter().find(|end| end.op >= header.op);
        header.view == end.map_or(self.log_view, |end| end.view)
    }

    /// Returns the header of this log's entry at `op`, if the sender holds its body.
    pub(in crate::protocol) fn body<'a>(
        &self,
        dvc: &'a DoViewChange,
        op: Op,
    ) -> Option<&'a Rc<Header>> {
        dvc.bodies().find(|it| it.op == op && self.contains(it))
    }
}

impl Replica {
    /// The part of the lineage that a suffix from `first` omits. Only a `replicated` group needs it, and only
    /// within one WAL of `first`, because a quorum has a checkpoint of every earlier op.
    pub(in crate::protocol) fn lineage_below(
        &self,
        first: Op,
    ) -> impl Iterator<Item = &Rc<Header>> {
        let oldest = first.0.saturating_sub(u64::from(self.knobs.journal_slots));
        let ends = self.lineage.ends.iter();
        ends.filter(move |end| self.acks_from_memory() && (oldest..first.0).contains(&end.op.0))
    }

    /// The headers that describe this log in the superblock and in a StartView.
    pub(in crate::protocol) fn lineage_and_suffix(&self) -> Vec<Rc<Header>> {
        let first = self.commit_max.min(self.log.head());
        let lineage = self.lineage_below(first).cloned();
        lineage.chain(self.log.headers_from(first)).collect()
    }
}
