//! Checks what must be fsynced before a replica takes a step, in the tick of that step. A step that comes too
//! early does harm only if several faults hit the next few ticks, which a fuzzer rarely achieves.
//!
//! Like a replica's own assertions (I0), these checks end once a rule has been disabled, so that the run shows
//! what the rule protects. They also assume quorums that intersect, and faults within the fault atlas.
//!
//! What each step needs:
//!
//! - Promising a view or an incarnation (I7), or reporting a commit number as synced (I18): that value in the
//!   superblock.
//! - An ack in a `persisted` group (I11): the entry in both WAL rings, or a checkpoint that covers it.
//!   Injected damage is exempt.
//! - A checkpoint (I18): its snapshot.
//! - Opening a topic partition (I7): the commit that created it, on a replication quorum.
//! - Ending a rebuild (I7): enough responses to confirm the view.
//! - Marking a disk as rebuilt (I7): every op that was executed before the wipe.
//! - Marking a disk as rebuilt, or starting a view (I7): the incarnations of earlier rebuilds, which void
//!   those replicas' old votes.
//! - A `StartViewChange` after a rebuild (I7): the end of the rebuild in the superblock.
//! - Nacking again after losing acks from memory (I17): every body of the view's log.

mod reported_logs;

use std::rc::Rc;

use vsr::events::host::HostEvent;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{
    Checksum, GROUP_METADATA, GroupId, Incarnation, Op, Process, REPLICAS_MAX, ReplicaId, View,
};
use vsr::io::Superblock;
use vsr::message::{Frame, Header, Message};

use super::canonical_log::CanonicalLog;
use super::claims::report_false_claim;
use super::faults::DamagedOps;
use super::invariant::Invariant;
use super::view::MemberView;
use super::violation::Report;
use crate::oracle::configurations::Sizes;
use reported_logs::ReportedLogs;

/// The writes for which an fsync has returned, even if the disk ignored it.
pub(crate) trait SyncedDisks {
    fn superblock(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<Superblock>>;

    /// The checksum of the entry at `op`, if both WAL rings have it.
    fn synced_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum>;

    /// Whether a snapshot at `op` or later was fsynced, even if it is corrupt now.
    fn has_snapshot(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool;

    /// The last header of the snapshot at `op`, if one was written.
    fn snapshot_header(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Rc<Header>>;

    /// Whether the disk has a block of the group that it has not been told to discard.
    fn has_blocks(&self, _replica: ReplicaId, _group: GroupId) -> bool {
        false
    }
}

/// A step that relies on stored state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Acked(Op, Checksum),
    Voted,
    SentLog(View),
    ActedInView(View),
    Probed(Incarnation),
    ReportedCommit(Op),
    AnsweredRebuild(ReplicaId, Incarnation),
    UsedSnapshot(Op),
    OpenedGroup,
    EndedRebuild(View),
    StartedView(View),
    ResumedNacks(Op),
}

/// What is known of a replica since its disk was last wiped.
#[derive(Clone, Debug, Default)]
struct History {
    /// The highest view that it has acted in, so that only the first message of a view costs a disk scan.
    acted_in: View,
    /// The incarnation of its latest RequestRebuild.
    requested: Incarnation,
    /// The first view in which each peer responded to that incarnation.
    answers: [Option<View>; REPLICAS_MAX as usize],
    /// The incarnation that finished the rebuild, and its view.
    rebuilt: Option<(Incarnation, View)>,
    /// The last op that was executed before the wipe, until the superblock says that the rebuild is over.
    owed: Option<Op>,
    /// The incarnation of each peer that had been rebuilt before the wipe, and its view.
    owed_incarnations: [(Incarnation, View); REPLICAS_MAX as usize],
}

#[derive(Debug)]
pub(super) struct Prerequisites {
    sizes: Sizes,
    /// The view in which the group started.
    first: View,
    /// The metadata group's last committed handover, which makes every earlier commit stable.
    pub(super) metadata_handover: Op,
    replicas: Vec<History>,
    unchecked: Vec<(ReplicaId, Step)>,
    pub(super) reported_logs: ReportedLogs,
    /// The first wrong log that was sent in this tick.
    wrong_log: Option<(ReplicaId, (Invariant, String))>,
}

impl Prerequisites {
    pub(super) fn new(sizes: Sizes, first: View) -> Self {
        Self {
            sizes,
            first,
            metadata_handover: Op(0),
            replicas: vec![History::default(); usize::from(sizes.machines)],
            unchecked: Vec::new(),
            reported_logs: ReportedLogs::default(),
            wrong_log: None,
        }
    }

    fn record(&mut self, replica: ReplicaId, step: Step) {
        if !self.unchecked.contains(&(replica, step)) {
            self.unchecked.push((replica, step));
        }
    }

    /// Called for an ack in a `persisted` group.
    pub(super) fn on_durable_ack(&mut self, replica: ReplicaId, op: Op, checksum: Checksum) {
        self.unchecked.push((replica, Step::Acked(op, checksum)));
    }

    #[inline]
    pub(super) fn on_sent(&mut self, replica: ReplicaId, frame: &Frame, committed: &CanonicalLog) {
        let (Some(history), Process::Replica(to)) =
            (self.replicas.get_mut(usize::from(replica.0)), frame.to)
        else {
            return;
        };
        if let Some(wrong) = self.reported_logs.check(replica, frame, committed) {
            self.wrong_log.get_or_insert((replica, wrong));
        }
        let step = match frame.message {
            Message::Prepare { .. }
            | Message::PrepareOk { .. }
            | Message::Commit { .. }
            | Message::StartView(_)
                if frame.view > history.acted_in =>
            {
                history.acted_in = frame.view;
                Step::ActedInView(frame.view)
            }
            Message::StartViewChange if history.owed.is_some() => Step::Voted,
            Message::DoViewChange(_) => Step::SentLog(frame.view),
            Message::RequestStartView {
                recovering: true, ..
            } => Step::Probed(frame.incarnation),
            Message::CommitSynced { synced, .. } => Step::ReportedCommit(synced),
            Message::RebuildAnswer { answers, .. } | Message::ClaimAnswer { answers, .. } => {
                self.answer_rebuild((replica, to), answers, frame.view)
            }
            Message::RebuildOffer { ref log, .. } => {
                self.record(replica, Step::ActedInView(frame.view));
                self.answer_rebuild((replica, to), log.answers, frame.view)
            }
            Message::RequestRebuild | Message::ClaimIncarnation { .. } => {
                if std::mem::replace(&mut history.requested, frame.incarnation) != frame.incarnation
                {
                    history.answers.fill(None);
                }
                return;
            }
            _ => return,
        };
        self.record(replica, step);
    }

    fn answer_rebuild(
        &mut self,
        (from, to): (ReplicaId, ReplicaId),
        answers: Incarnation,
        view: View,
    ) -> Step {
        let wiped = &mut self.replicas[usize::from(to.0)];
        if wiped.requested == answers {
            wiped.answers[usize::from(from.0)].get_or_insert(view);
        }
        Step::AnsweredRebuild(to, answers)
    }

    #[inline]
    pub(super) fn on_protocol_event(&mut self, replica: ReplicaId, event: &ProtocolEvent) {
        let step = match *event {
            ProtocolEvent::State(SnapshotEvent::SnapshotWritten { op, .. }) => {
                Step::UsedSnapshot(op)
            }
            ProtocolEvent::Hosting(HostEvent::Created) => Step::OpenedGroup,
            ProtocolEvent::TrustRegained { head } => Step::ResumedNacks(head),
            ProtocolEvent::ViewStarted { view, .. } => Step::StartedView(view),
            ProtocolEvent::Rebuilt { view, .. } => {
                let history = &mut self.replicas[usize::from(replica.0)];
                history.rebuilt = Some((history.requested, view));
                Step::EndedRebuild(view)
            }
            // Another log replaces the one that was complete.
            ProtocolEvent::LogAdopted { .. } | ProtocolEvent::Merged { .. } => {
                let is_obsolete = |step| matches!(step, Step::ResumedNacks(_));
                return self
                    .unchecked
                    .retain(|&(of, step)| of != replica || !is_obsolete(step));
            }
            _ => return,
        };
        self.record(replica, step);
    }

    pub(super) fn on_disk_wiped(&mut self, replica: ReplicaId, executed: Op) {
        self.unchecked.retain(|&(of, _)| of != replica);
        let mut owed_incarnations = History::default().owed_incarnations;
        for (owed, peer) in owed_incarnations.iter_mut().zip(&self.replicas) {
            *owed = peer.rebuilt.unwrap_or_default();
        }
        self.replicas[usize::from(replica.0)] = History {
            owed: Some(executed),
            owed_incarnations,
            ..History::default()
        };
    }

    /// Called when faults have destroyed the ops above `head`, so that no rebuild can restore them.
    pub(super) fn truncate_above(&mut self, head: Op) {
        for history in &mut self.replicas {
            history.owed = history.owed.min(Some(head));
        }
    }

    pub(super) fn end_of_tick(
        &mut self,
        members: &[MemberView],
        (disks, damaged): (Option<&dyn SyncedDisks>, &DamagedOps),
        report: &mut Report,
    ) {
        let is_rebuilt = |it: &History| it.owed.is_none();
        if self.unchecked.is_empty()
            && self.wrong_log.is_none()
            && self.replicas.iter().all(is_rebuilt)
        {
            return;
        }
        let wrong_log = self.wrong_log.take();
        let is_checked = report.causes.are_assumptions_met() && report.causes.is_empty();
        let Some(disks) = disks.filter(|_| is_checked) else {
            return self.unchecked.clear();
        };
        if let Some((replica, (invariant, reason))) = wrong_log {
            report_false_claim(replica, (invariant, &reason), report);
        }
        for &(replica, step) in &self.unchecked {
            let member = &members[usize::from(replica.0)];
            if !self.is_allowed(step, member, (disks, damaged)) {
                report_false_claim(replica, (step.invariant(), &step.describe()), report);
            }
        }
        self.unchecked.clear();
        for member in members {
            if let Some(missing) = self.check_rebuilt_disk(member, disks, damaged) {
                let reason = format!("marked its disk as rebuilt before it had fsynced {missing}");
                report_false_claim(member.replica, (Invariant::MonotonicViews, &reason), report);
            }
        }
    }

    fn is_allowed(
        &self,
        step: Step,
        member: &MemberView,
        (disks, damaged): (&dyn SyncedDisks, &DamagedOps),
    ) -> bool {
        let (replica, group) = (member.replica, member.group);
        let own = || disks.superblock(replica, group);
        match step {
            Step::Acked(op, checksum) => {
                disks.synced_checksum(replica, group, op) == Some(checksum)
                    || damaged.contains(replica, op)
                    || own().is_some_and(|it| it.checkpoint.op() >= op)
            }
            Step::Voted => own().is_some_and(|it| !it.rebuilding),
            Step::SentLog(view) => own().is_some_and(|it| it.view >= view),
            Step::ActedInView(view) => own().is_some_and(|it| it.log_view >= view),
            Step::Probed(incarnation) => own().is_some_and(|it| it.incarnation >= incarnation),
            Step::ReportedCommit(op) => own().is_some_and(|it| it.commit_max >= op),
            Step::AnsweredRebuild(peer, incarnation) => {
                own().is_some_and(|it| it.lives[usize::from(peer.0)] >= incarnation)
            }
            Step::UsedSnapshot(op) => disks.has_snapshot(replica, group, op),
            Step::OpenedGroup => {
                // A wiped disk may have been part of the quorum.
                let informed = self.sizes.members(self.first).iter().filter(|&other| {
                    let metadata = disks.superblock(other, GROUP_METADATA);
                    metadata.is_none_or(|it| it.rebuilding || it.commit_max >= group.created_by())
                });
                informed.count() >= usize::from(self.sizes.quorums(self.first).replication)
                    || self.metadata_handover > group.created_by()
            }
            Step::EndedRebuild(view) => {
                let answers = &self.replicas[usize::from(replica.0)].answers;
                let members = self.sizes.members(view).iter();
                let rest =
                    members.filter(|it| answers[usize::from(it.0)].is_none_or(|it| it > view));
                // The rest could otherwise start a later view with a vote from before the wipe.
                rest.count() < usize::from(self.sizes.quorums(view).view_change)
            }
            Step::StartedView(view) => {
                own().is_some_and(|it| self.knows_rebuilds_before(view, &it))
            }
            Step::ResumedNacks(head) => {
                !member.up || !member.trusted || member.held >= head.min(member.head)
            }
        }
    }

    /// Returns what a disk lacks when its superblock first says that it is rebuilt. From then on, another disk
    /// may be wiped.
    fn check_rebuilt_disk(
        &mut self,
        member: &MemberView,
        disks: &dyn SyncedDisks,
        damaged: &DamagedOps,
    ) -> Option<String> {
        let (replica, group) = (member.replica, member.group);
        let history = &mut self.replicas[usize::from(replica.0)];
        let (owed, _) = history.owed.zip(history.rebuilt)?;
        let superblock = disks.superblock(replica, group)?;
        if superblock.rebuilding {
            return None;
        }
        history.owed = None;
        if !self.sizes.members(superblock.view).contains(replica) {
            return None;
        }
        let mut ops = (superblock.checkpoint.op().0 + 1..=owed.0).map(Op);
        let is_missing = |&op: &Op| {
            disks.synced_checksum(replica, group, op).is_none() && !damaged.contains(replica, op)
        };
        if let Some(op) = ops.find(is_missing) {
            return Some(format!("op {op}, which was committed before the wipe"));
        }
        let mut peers = history.owed_incarnations.iter().zip(&superblock.lives);
        let knows_peers = peers
            .all(|((owed, since), recorded)| recorded >= owed || *since < superblock.view.base());
        (!knows_peers).then(|| "the incarnation of every rebuilt peer".into())
    }

    /// Whether a superblock voids the old votes of each replica that was rebuilt in an earlier view of the same configuration.
    fn knows_rebuilds_before(&self, view: View, superblock: &Superblock) -> bool {
        let mut peers = self.replicas.iter().zip(superblock.lives);
        peers.all(|(peer, recorded)| {
            peer.rebuilt.is_none_or(|(incarnation, since)| {
                !(view.base()..view).contains(&since) || recorded >= incarnation
            })
        })
    }
}

impl Step {
    fn invariant(self) -> Invariant {
        match self {
            Self::UsedSnapshot(_) | Self::ReportedCommit(_) => Invariant::StorageConsistency,
            Self::Acked(..) => Invariant::DurableAcks,
            Self::ResumedNacks(_) => Invariant::SafeTruncation,
            Self::Voted
            | Self::SentLog(_)
            | Self::ActedInView(_)
            | Self::Probed(_)
            | Self::AnsweredRebuild(..)
            | Self::OpenedGroup
            | Self::StartedView(_)
            | Self::EndedRebuild(_) => Invariant::MonotonicViews,
        }
    }

    /// Says that the step came too early.
    fn describe(self) -> String {
        match self {
            Self::Acked(op, _) => format!("acked op {op} before it had fsynced it"),
            Self::Voted => {
                "sent a StartViewChange before it had fsynced the end of its rebuild".into()
            }
            Self::SentLog(view) => format!("sent a DoViewChange before it had fsynced view {view}"),
            Self::ActedInView(view) => {
                format!("acted in view {view} before it had fsynced that view's log")
            }
            Self::Probed(_) => "probed before it had fsynced its new incarnation".into(),
            Self::ReportedCommit(op) => {
                format!("reported the commit of op {op} before it had fsynced it")
            }
            Self::AnsweredRebuild(peer, _) => {
                format!("responded to R{peer} before it had fsynced R{peer}'s new incarnation")
            }
            Self::UsedSnapshot(op) => {
                format!("relied on the snapshot of op {op} before it had fsynced it")
            }
            Self::OpenedGroup => {
                "opened a topic partition before a quorum had fsynced the commit that created it"
                    .into()
            }
            Self::StartedView(view) => {
                format!("started view {view} without the incarnation of a rebuilt peer")
            }
            Self::EndedRebuild(view) => {
                format!("ended its rebuild before enough peers had confirmed view {view}")
            }
            Self::ResumedNacks(head) => {
                format!("resumed its nacks before it had fetched the log up to op {head}")
            }
        }
    }
}

#[cfg(test)]
mod tests;
