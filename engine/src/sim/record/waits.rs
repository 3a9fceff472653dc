//! Remembers when each replica waited for its disk or for its peers, for the timeline's lanes.

use std::collections::VecDeque;

use vsr::awaited::PeerWait;
use vsr::ids::{GroupId, ReplicaId, Tick, View};
use vsr::shard::observed::DiskWork;

const ENDED_KEPT: usize = 2_048;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Waited {
    Disk(DiskWork),
    Peers(PeerWait),
}

#[derive(Clone, Copy)]
pub(crate) struct WaitSpan {
    pub(crate) replica: ReplicaId,
    pub(crate) group: GroupId,
    /// `None` while the replica boots.
    pub(crate) view: Option<View>,
    pub(crate) what: Waited,
    pub(crate) from: Tick,
    pub(crate) until: Option<Tick>,
    /// The process ended first.
    pub(crate) is_interrupted: bool,
}

#[derive(Default)]
pub(crate) struct Waits {
    open: Vec<WaitSpan>,
    /// In the order in which they ended.
    ended: VecDeque<WaitSpan>,
    /// Every wait that reached this tick is kept.
    pub(crate) complete_from: Tick,
}

impl Waits {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &WaitSpan> {
        self.ended.iter().chain(&self.open)
    }

    pub(super) fn begin(
        &mut self,
        (replica, group): (ReplicaId, GroupId),
        view: Option<View>,
        what: Waited,
        from: Tick,
    ) {
        self.open.push(WaitSpan {
            replica,
            group,
            view,
            what,
            from,
            until: None,
            is_interrupted: false,
        });
    }

    /// Ends the oldest wait that matches. A disk completes equal operations in order.
    pub(super) fn end(
        &mut self,
        owner: (ReplicaId, GroupId),
        matches: &dyn Fn(Waited) -> bool,
        tick: Tick,
    ) {
        let is_it = |span: &WaitSpan| (span.replica, span.group) == owner && matches(span.what);
        if let Some(index) = self.open.iter().position(is_it) {
            self.close(index, tick);
        }
    }

    pub(super) fn interrupt(&mut self, replica: ReplicaId, tick: Tick) {
        while let Some(index) = self.open.iter().position(|span| span.replica == replica) {
            self.open[index].is_interrupted = true;
            self.close(index, tick);
        }
    }

    pub(super) fn drop_group(&mut self, group: GroupId) {
        self.open.retain(|span| span.group != group);
    }

    fn close(&mut self, index: usize, tick: Tick) {
        let span = self.open.remove(index);
        if span.from == tick {
            return;
        }
        if self.ended.len() == ENDED_KEPT
            && let Some(forgotten) = self.ended.pop_front().and_then(|oldest| oldest.until)
        {
            self.complete_from = Tick(forgotten.0 + 1);
        }
        self.ended.push_back(WaitSpan {
            until: Some(tick),
            ..span
        });
    }
}
