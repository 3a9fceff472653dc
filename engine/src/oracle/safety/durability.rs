//! I4, durability: once a client has the reply for an op committed in view v, every started view above v has
//! that op in its log (Viewstamped Replication Revisited, section 4.2). Checked for the ops above the commit
//! point when a view starts, against started views when a reply arrives, and for all ops once the cluster is
//! quiescent.
//!
//! Exceptions:
//!
//! - A view below v may start late, since it can no longer make progress.
//! - A wrong entry below the new log's commit point is reported by I1.
//! - An op is not required if ignored fsyncs leave it on fewer disks than a replication quorum, because those
//!   replicas nack what they acked. If the log may end before it, later ops are not required either.
//! - A `replicated` group may lose an op, and the ops after it, once faults have destroyed every copy of it.
//!   `destroyed_copies` decides that from the replicas' memories and disks.
//!
//! In a `persisted` group, unreadable copies and wiped disks are no exception. A replica that cannot read an op
//! abstains, and a wiped one neither votes nor acks until it is rebuilt. Both may stall the group forever, but
//! must never lose data.
//!
//! Ignored fsyncs excuse a loss even if the op's last holder sent its `DoViewChange` before it became
//! unreachable, because that message has the op's header but not its body.

use std::collections::VecDeque;
use std::fmt;
use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::ids::{Checksum, ClientId, Op, ReplicaId, View};
use vsr::io::Status;
use vsr::message::{Header, Reply};

use crate::oracle::configurations::ReplicationQuorums;
use crate::oracle::destroyed_copies::DestroyedCopies;
use crate::oracle::faults::DamagedOps;
use crate::oracle::invariant::Invariant;
use crate::oracle::loss::Loss;
use crate::oracle::view::{ClusterView, MemberView};
use crate::oracle::violation::Report;

/// How many started views are kept, to check replies that arrive after a view change.
const STARTED_KEPT: usize = 32;
/// A bigger jump in op numbers comes from a faulty replica, so no memory is reserved for it.
const GAP_MAX: u64 = 1 << 17;
/// How many compacted ops keep their checksum. Older ones count as lost if no snapshot has them.
const COMPACTED_KEPT: usize = 4_096;
/// Marks an op that no client has a reply for.
const NOT_REPLIED: View = View(u32::MAX);

/// The copies of one op's entry across the replicas, and whether a client has its reply.
#[derive(Clone, Copy, Debug)]
struct Copies {
    checksum: Checksum,
    /// The lowest view in which the op was acknowledged to a client, or `NOT_REPLIED`.
    view: View,
    /// Replicas that reported the entry as journaled or acked it, even if they were wiped since.
    holders: ReplicaSet,
    /// Holders whose disk was wiped and that have not rewritten the entry.
    wiped: ReplicaSet,
    /// Replicas that lost the entry to an ignored fsync and have not rewritten it.
    lost_by_fsync: ReplicaSet,
    /// Whether any copy was ever lost to an ignored fsync.
    had_ignored_fsync: bool,
    /// A view was permitted to start without this op, so it is no longer required.
    is_dropped: bool,
}

impl Default for Copies {
    fn default() -> Self {
        Self {
            checksum: Checksum(0),
            view: NOT_REPLIED,
            holders: ReplicaSet::NONE,
            wiped: ReplicaSet::NONE,
            lost_by_fsync: ReplicaSet::NONE,
            had_ignored_fsync: false,
            is_dropped: false,
        }
    }
}

impl Copies {
    fn is_replied(&self) -> bool {
        self.view != NOT_REPLIED
    }

    /// Whether later views must contain the op. Only ignored fsyncs can exempt it: an op that too
    /// few replicas ever held is exactly the protocol bug that I4 detects.
    fn must_survive(&self, replication: u8) -> bool {
        let real_copies = self.holders.without(self.lost_by_fsync).len();
        !self.is_dropped && (self.lost_by_fsync.is_empty() || real_copies >= replication)
    }
}

#[derive(Debug)]
struct StartedView {
    view: View,
    by: ReplicaId,
    head: Op,
    suffix: Rc<[Rc<Header>]>,
}

impl StartedView {
    /// Returns how this view's log fails to contain the given entry, if it does.
    fn mismatch(&self, op: Op, checksum: Checksum) -> Option<Mismatch> {
        if op > self.head {
            return Some(Mismatch::EndsAt(self.head));
        }
        let first = self.suffix.first()?.op;
        let index = usize::try_from(op.0.checked_sub(first.0)?).ok()?;
        let header = self.suffix.get(index)?;
        (header.checksum != checksum).then_some(Mismatch::Other {
            view: header.view,
            checksum: header.checksum,
        })
    }
}

/// How a log fails to contain an expected entry.
#[derive(Clone, Copy, Debug)]
enum Mismatch {
    /// The log ends before the expected op.
    EndsAt(Op),
    /// The log has a different entry at that op.
    Other { view: View, checksum: Checksum },
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::EndsAt(head) => write!(f, "its log ends at op {head}"),
            Self::Other { view, .. } => {
                write!(
                    f,
                    "its log has a different entry there, prepared in view {view}"
                )
            }
        }
    }
}

/// Checks that ops acknowledged to clients are never lost (I4).
#[derive(Debug)]
pub(in crate::oracle) struct Durability {
    pub(in crate::oracle) replication: ReplicationQuorums,
    base: Op,
    copies: VecDeque<Copies>,
    /// The highest op that a client has a reply for.
    replied_max: Op,
    started: VecDeque<StartedView>,
    /// Acknowledged ops that a view was allowed to drop.
    dropped: Loss,
    /// Acknowledged ops whose copies were all destroyed, as of the last audit.
    destroyed: Loss,
    /// The last acknowledged ops below `base`, which a WAL may still hold, and the number of earlier ones.
    compacted: (VecDeque<(Op, Checksum)>, u64),
    /// The view and head of each permitted data loss. Replies for lost ops may still be in flight.
    truncations: Vec<(View, Op)>,
    /// Whether a view has lost ops to ignored fsyncs that a running replica had executed, so that no history holds.
    pub(in crate::oracle) has_forked: bool,
}

impl Durability {
    pub(in crate::oracle) fn new(replication: u8) -> Self {
        Self {
            replication: ReplicationQuorums::new(replication),
            base: Op(1),
            copies: VecDeque::new(),
            replied_max: Op(0),
            started: VecDeque::new(),
            dropped: Loss::default(),
            destroyed: Loss::default(),
            compacted: Default::default(),
            truncations: Vec::new(),
            has_forked: false,
        }
    }

    /// Whether a view was permitted to drop an acknowledged op.
    #[cfg(test)]
    pub(in crate::oracle) fn has_permitted_loss(&self) -> bool {
        self.dropped.count > 0
    }

    pub(in crate::oracle) fn loss(&self) -> Loss {
        self.dropped.merge(self.destroyed)
    }

    pub(in crate::oracle) fn loss_with(&self, destroyed: Loss) -> Loss {
        self.dropped.merge(destroyed)
    }

    fn get(&self, op: Op) -> Option<&Copies> {
        let index = op.0.checked_sub(self.base.0)?;
        self.copies.get(usize::try_from(index).ok()?)
    }

    fn entry(&mut self, op: Op) -> Option<&mut Copies> {
        let index = op.0.checked_sub(self.base.0)?;
        if index > self.copies.len() as u64 + GAP_MAX {
            return None;
        }
        let index = usize::try_from(index).ok()?;
        if index >= self.copies.len() {
            self.copies.resize(index + 1, Copies::default());
        }
        self.copies.get_mut(index)
    }

    /// Records that a replica reported an entry as journaled or acked it.
    pub(in crate::oracle) fn record_copy(
        &mut self,
        replica: ReplicaId,
        op: Op,
        checksum: Checksum,
    ) {
        let Some(copies) = self.entry(op) else {
            return;
        };
        if copies.checksum != checksum {
            if copies.is_replied() && !copies.is_dropped {
                return;
            }
            *copies = Copies {
                checksum,
                ..Copies::default()
            };
        }
        copies.holders = copies.holders.with(replica);
        copies.lost_by_fsync = copies.lost_by_fsync.without(ReplicaSet::one(replica));
        copies.wiped = copies.wiped.without(ReplicaSet::one(replica));
    }

    /// Marks the replica's copies as wiped. The ops are still required to survive.
    pub(in crate::oracle) fn on_disk_wiped(&mut self, replica: ReplicaId) {
        let held = self.copies.iter_mut();
        for copies in held.filter(|copies| copies.holders.contains(replica)) {
            copies.wiped = copies.wiped.with(replica);
        }
    }

    /// Whether a disk that held `op` was wiped and has not rewritten it.
    pub(in crate::oracle) fn was_wiped(&self, op: Op) -> bool {
        self.get(op).is_some_and(|copies| !copies.wiped.is_empty())
    }

    /// Records that a replica's disk ignored fsync and lost `op`.
    pub(in crate::oracle) fn on_ignored_fsync(&mut self, replica: ReplicaId, op: Op) {
        if let Some(copies) = self.entry(op) {
            copies.lost_by_fsync = copies.lost_by_fsync.with(replica);
            copies.had_ignored_fsync = true;
        }
    }

    /// Whether a view later than `view` has already started.
    pub(in crate::oracle) fn is_late(&self, view: View) -> bool {
        self.started.iter().any(|started| started.view > view)
    }

    /// Returns a view above `view` that started without this entry and was not permitted to, with its primary.
    pub(in crate::oracle) fn later_view_without(
        &self,
        view: View,
        op: Op,
        checksum: Checksum,
    ) -> Option<(View, ReplicaId)> {
        let mut truncations = self.truncations.iter();
        if !self.must_survive(op) || truncations.any(|&(later, head)| view < later && op > head) {
            return None;
        }
        let mut later = self.started.iter().filter(|it| it.view > view);
        let found =
            later.find(|it| it.mismatch(op, checksum).is_some() && !self.may_end_at(it.head))?;
        Some((found.view, found.by))
    }

    /// Drops the ops above `head`, which `view` was permitted to lose.
    pub(in crate::oracle) fn truncate_above(&mut self, view: View, head: Op) {
        let kept = usize::try_from((head.0 + 1).saturating_sub(self.base.0)).unwrap_or(usize::MAX);
        self.drop_above(head);
        self.copies.truncate(kept);
        self.replied_max = self.replied_max.min(head);
        self.truncations.push((view, head));
    }

    /// Returns the first acknowledged op that a snapshot lacks, given that its last entry is not in the committed log.
    pub(in crate::oracle) fn first_replaced_by(&self, last: &Header) -> Option<(Op, Checksum)> {
        let mut truncations = self.truncations.iter();
        let fork = truncations.find(|&&(view, head)| last.view < view && head < last.op);
        let first = fork.map_or(last.op, |(_, head)| head.next());
        let acknowledged = |op| {
            Some((
                op,
                self.replied_checksum(op)
                    .filter(|_| self.must_survive(op))?,
            ))
        };
        let mut ops = (first.0..=last.op.0).map(Op).filter_map(acknowledged);
        ops.find(|&(_, checksum)| checksum != last.checksum)
    }

    /// Returns the checksum of the entry at `op`, if a client has its reply.
    pub(in crate::oracle) fn replied_checksum(&self, op: Op) -> Option<Checksum> {
        let copies = self.get(op).filter(|copies| copies.is_replied());
        copies.map(|copies| copies.checksum)
    }

    fn must_survive(&self, op: Op) -> bool {
        self.get(op)
            .is_none_or(|copies| copies.must_survive(self.replication.at(op)))
    }

    /// Whether a log may end at `head` although later ops were committed. True if ignored fsyncs
    /// lost the next op, because every later op depends on it.
    pub(in crate::oracle) fn may_end_at(&self, head: Op) -> bool {
        !self.must_survive(head.next())
    }

    /// Records a reply, and checks that the later views that have already started contain its op.
    pub(in crate::oracle) fn on_reply(
        &mut self,
        client: ClientId,
        reply: &Reply,
        view: View,
        report: &mut Report,
    ) {
        let (op, checksum) = (reply.op, reply.checksum);
        let mut truncations = self.truncations.iter();
        if truncations.any(|&(later, head)| view < later && op > head) {
            self.dropped.add(op);
            return;
        }
        let Some(copies) = self.entry(op) else {
            return;
        };
        if copies.checksum != checksum {
            if copies.is_replied() && !copies.is_dropped {
                let text = format!(
                    "C{client} got a reply for entry {checksum} at op {op}, where entry {} was already \
                     acknowledged",
                    copies.checksum
                );
                let before = copies.checksum;
                report.violated(
                    Invariant::Durability,
                    Some(op),
                    ReplicaSet::NONE,
                    text,
                    |owners| {
                        let other = owners.describe_entry(op, before);
                        format!(
                            "{}, but so was {other}, at the same log position",
                            owners.acknowledged_clause(op, checksum)
                        )
                    },
                );
                return;
            }
            *copies = Copies {
                checksum,
                ..Copies::default()
            };
        }
        copies.view = copies.view.min(view);
        let is_dropped = copies.is_dropped;
        self.replied_max = self.replied_max.max(op);
        if is_dropped {
            self.dropped.add(op);
            return;
        }
        for started in self.started.iter().filter(|started| started.view > view) {
            report.count_check(Invariant::Durability);
            if let Some(mismatch) = started.mismatch(op, checksum) {
                report_lost_op((op, checksum), view, started, mismatch, report);
            }
        }
    }

    /// Checks that a new view's log contains every op acknowledged in an earlier view.
    pub(in crate::oracle) fn on_view_started(
        &mut self,
        view: View,
        by: ReplicaId,
        head: Op,
        commit_max: Op,
        suffix: &Rc<[Rc<Header>]>,
        report: &mut Report,
    ) {
        let started = StartedView {
            view,
            by,
            head,
            suffix: Rc::clone(suffix),
        };
        let is_late = self.is_late(view);
        if !is_late && self.may_end_at(head) {
            self.has_forked = true;
            self.drop_above(head);
        }
        let floor = commit_max.max(self.base).max(Op(1));
        let mut lost = None;
        for op in (floor.0..=self.replied_max.0).map(Op) {
            let Some(copies) = self.get(op).copied() else {
                continue;
            };
            // A late view's votes may predate the repair of a copy lost to an ignored fsync.
            let is_exempt = is_late && copies.had_ignored_fsync || !self.must_survive(op);
            // An op of the view itself can be lost only if that view is started twice.
            if copies.view > view || is_exempt {
                continue;
            }
            report.count_check(Invariant::Durability);
            if let Some(mismatch) = started.mismatch(op, copies.checksum) {
                // All later ops are lost too, so one violation is enough. It names a client's
                // request if there is one, since that says more than a session registration.
                let is_request = !report.owners.is_registration(op);
                if is_request || lost.is_none() {
                    lost = Some((op, copies, mismatch));
                }
                if is_request {
                    break;
                }
            }
        }
        if let Some((op, copies, how)) = lost {
            report_lost_op((op, copies.checksum), copies.view, &started, how, report);
        }
        self.started.push_back(started);
        if self.started.len() > STARTED_KEPT {
            self.started.pop_front();
        }
    }

    /// Marks the ops above `head` as lost, where ignored fsyncs or acks from memory permit that.
    fn drop_above(&mut self, head: Op) {
        self.destroyed = Loss::default();
        let ops = (self.base.0..).map(Op).zip(&mut self.copies);
        for (op, copies) in ops.filter(|(op, _)| *op > head) {
            if !std::mem::replace(&mut copies.is_dropped, true) && copies.is_replied() {
                self.dropped.add(op);
            }
        }
    }

    /// The acknowledged ops after `state` that no view has dropped, and that have no copy.
    pub(in crate::oracle) fn without_copy(
        &self,
        state: Op,
        has_copy: &dyn Fn(Op, Checksum) -> bool,
    ) -> Loss {
        let (recent, older) = &self.compacted;
        let last_older = recent.front().map_or(self.base, |it| it.0).previous();
        let uncovered = last_older.0.saturating_sub(state.0).min(*older);
        let mut loss = Loss::between(state.next(), last_older, uncovered);
        let tracked = (self.base.0..).map(Op).zip(&self.copies);
        let tracked = tracked.filter(|(_, it)| it.is_replied() && !it.is_dropped);
        let recent = recent
            .range(recent.partition_point(|it| it.0 <= state)..)
            .copied();
        for (op, checksum) in recent.chain(tracked.map(|(op, it)| (op, it.checksum))) {
            if op > state && !has_copy(op, checksum) {
                loss.add(op);
            }
        }
        loss
    }

    /// Checks that every acknowledged op is in a snapshot or has a copy, unless injected faults took it
    /// from a replication quorum and from every other holder. `destroyed` is given for a `replicated` group.
    pub(in crate::oracle) fn audit(
        &mut self,
        (snapshot, checkpoint): (Op, Op),
        has_copy: &dyn Fn(Op, Checksum) -> bool,
        (faults, destroyed): (&DamagedOps, Option<&DestroyedCopies>),
        report: &mut Report,
    ) {
        self.destroyed = self.without_copy(snapshot, has_copy);
        for (op, copies) in (self.base.0..).map(Op).zip(&self.copies) {
            if op <= snapshot || !copies.is_replied() || copies.is_dropped {
                continue;
            }
            report.count_check(Invariant::Durability);
            if has_copy(op, copies.checksum) {
                continue;
            }
            let holders = copies
                .holders
                .without(copies.wiped.union(copies.lost_by_fsync))
                .iter();
            let intact: ReplicaSet = holders.filter(|&it| !faults.contains(it, op)).collect();
            let is_in_corrupt_snapshot = op <= checkpoint;
            let is_destroyed = match destroyed {
                Some(destroyed) => destroyed.is_gone(op, copies.checksum),
                None => intact.is_empty() && copies.holders.len() >= self.replication.at(op),
            };
            if is_in_corrupt_snapshot || is_destroyed {
                continue;
            }
            // The violation reports this loss.
            self.destroyed = Loss::default();
            // Report only once: later ops are lost too, and a view change may have reported it.
            if report.violation_log.violation_count(Invariant::Durability) == 0 {
                let text = format!(
                    "op {op} was acknowledged in view {}, but no replica has it",
                    copies.view
                );
                report.violated(Invariant::Durability, Some(op), intact, text, |owners| {
                    format!(
                        "{}, but no replica has it",
                        owners.acknowledged_clause(op, copies.checksum)
                    )
                });
            }
        }
    }

    /// Checks that the primary of the highest view has every acknowledged op.
    pub(in crate::oracle) fn check_after_convergence(
        &self,
        members: &[MemberView],
        view: &ClusterView,
        replica_count: u8,
        report: &mut Report,
    ) {
        let primary = members
            .iter()
            .filter(|member| member.up && member.status == Status::Normal)
            .filter(|member| member.view.primary(replica_count) == member.replica)
            .max_by_key(|member| member.view);
        let Some(primary) = primary else {
            return;
        };
        let floor = self.base.max(primary.snapshot_op().next());
        for op in (floor.0..=self.replied_max.0).map(Op) {
            let Some(copies) = self.get(op) else {
                continue;
            };
            if copies.view > primary.view || !self.must_survive(op) {
                continue;
            }
            report.count_check(Invariant::Durability);
            let held = view.logs.checksum_at(primary.replica, primary.group, op);
            if held != Some(copies.checksum) {
                let what = held.map_or("nothing".to_string(), |other| format!("{other}"));
                report.violated(
                    Invariant::Durability,
                    Some(op),
                    ReplicaSet::one(primary.replica),
                    format!(
                        "op {op} was acknowledged in view {}, but R{}, the primary of view {}, has {what} \
                         there",
                        copies.view, primary.replica, primary.view
                    ),
                    |owners| {
                        let acknowledged = owners.acknowledged_clause(op, copies.checksum);
                        let instead = match held {
                            Some(other) => format!("has {} instead", owners.describe_entry(op, other)),
                            None => "does not have it".to_string(),
                        };
                        format!("{acknowledged}, but the current primary, R{}, {instead}", primary.replica)
                    },
                );
                return;
            }
        }
    }

    /// Drops the ops below `op`, which every replica has checkpointed.
    pub(in crate::oracle) fn compact_below(&mut self, op: Op) {
        while self.base < op
            && let Some(copies) = self.copies.pop_front()
        {
            let (recent, older) = &mut self.compacted;
            recent.extend(copies.is_replied().then_some((self.base, copies.checksum)));
            if recent.len() > COMPACTED_KEPT {
                recent.pop_front();
                *older += 1;
            }
            self.base = self.base.next();
        }
    }
}

fn report_lost_op(
    (op, checksum): (Op, Checksum),
    replied_in: View,
    started: &StartedView,
    mismatch: Mismatch,
    report: &mut Report,
) {
    let StartedView { by, view, .. } = *started;
    report.violated(
        Invariant::Durability,
        Some(op),
        ReplicaSet::one(by),
        format!(
            "op {op} was acknowledged in view {replied_in}, but R{by} started view {view} without it: \
             {mismatch}"
        ),
        |owners| {
            let how = match mismatch {
                Mismatch::EndsAt(_) => "without it".to_string(),
                Mismatch::Other { checksum, .. } => {
                    format!("with {} instead", owners.describe_entry(op, checksum))
                }
            };
            let acknowledged = owners.acknowledged_clause(op, checksum);
            format!("{acknowledged} and then lost: R{by} started view {view} {how}")
        },
    );
}

#[cfg(test)]
mod tests;
