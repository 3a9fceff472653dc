//! Holds the checkers of one consensus group, and routes each event to the checkers that need it.

use super::canon::Canon;
use super::faults::Faults;
use super::liveness::active_faults::Lookout;
use super::liveness::availability::Availability;
use super::liveness::convergence;
use super::liveness::no_lost_wakeup::NoLostWakeup;
use super::liveness::no_needless_view::NoNeedlessView;
use super::liveness::repair_progress::RepairProgress;
use super::property::Property;
use super::safety::agreement::{self, Agreement};
use super::safety::assertions;
use super::safety::bounded_queues::BoundedQueues;
use super::safety::commit_monotonicity::CommitsRise;
use super::safety::durability::Durability;
use super::safety::durable_acks::HonestAcks;
use super::safety::equal_state;
use super::safety::exactly_once::ExactlyOnce;
use super::safety::hash_chain;
use super::safety::no_gaps::NoGaps;
use super::safety::one_log_per_view::OneLogPerView;
use super::safety::storage_consistency::SaneStorage;
use super::safety::undecidable_ops::HonestStall;
use super::safety::view_monotonicity::ViewsRise;
use super::view::{ClusterView, MemberView, Roster};
use super::violation::Report;
use crate::ids::{Checksum, ClientId, GroupId, Op, ReplicaId, View};
use crate::vsr::ReplicaSet;
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::{Ignored, MergeOutcome, Note, StateNote};
use crate::vsr::message::{Frame, Message, MessageKind, Prepare, Reply};

/// How many logs chosen despite possible data loss are remembered until their views start.
const AT_RISK_KEPT: usize = 8;

/// The checkers of one consensus group, and their shared state.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) id: GroupId,
    pub(super) canon: Canon,
    /// Each replica's current view. Tracked here because most protocol events do not carry one.
    views: Vec<View>,
    /// Each replica's state as of its last change.
    seen: Vec<Option<MemberView>>,
    agreement: Agreement,
    commits_rise: CommitsRise,
    pub(super) durability: Durability,
    pub(super) faults: Faults,
    exactly_once: ExactlyOnce,
    pub(super) views_rise: ViewsRise,
    one_log_per_view: OneLogPerView,
    no_gaps: NoGaps,
    pub(super) honest_acks: HonestAcks,
    no_lost_wakeup: NoLostWakeup,
    bounded_queues: BoundedQueues,
    honest_stall: HonestStall,
    /// The view and head of each log that was chosen although it may lack acknowledged ops.
    at_risk: Vec<(View, Op)>,
    repair_progress: RepairProgress,
    pub(super) availability: Availability,
    sane_storage: SaneStorage,
    no_needless_view: NoNeedlessView,
}

impl Group {
    pub(super) fn new(id: GroupId, config: &Roster) -> Self {
        let replicas = usize::from(config.replica_count);
        Self {
            id,
            canon: Canon::new(id),
            views: vec![View(0); replicas],
            seen: vec![None; replicas],
            agreement: Agreement::default(),
            commits_rise: CommitsRise::default(),
            durability: Durability::new(config.quorums.replication),
            faults: Faults::default(),
            exactly_once: ExactlyOnce::default(),
            views_rise: ViewsRise::default(),
            one_log_per_view: OneLogPerView::new(config.replica_count),
            no_gaps: NoGaps::default(),
            honest_acks: HonestAcks::default(),
            no_lost_wakeup: NoLostWakeup::new(config.replica_count),
            bounded_queues: BoundedQueues::new(config.bounds),
            honest_stall: HonestStall::new(config.replica_count, config.quorums),
            at_risk: Vec::new(),
            repair_progress: RepairProgress::new(config.replica_count),
            availability: Availability::new(config),
            sane_storage: SaneStorage::default(),
            no_needless_view: NoNeedlessView::new(config),
        }
    }

    pub(super) fn sent(&mut self, replica: ReplicaId, frame: &Frame, report: &mut Report) {
        self.views_rise
            .sent(replica, &frame.message, frame.view, report);
        if frame.message.kind() == MessageKind::StartViewChange {
            self.no_needless_view.vote_sent(replica, report.tick);
        }
        if let Message::DoViewChange(vote) = &frame.message {
            self.honest_stall.voted(replica, frame.view, vote);
        }
    }

    /// Called when a client accepts a reply.
    pub(super) fn replied(
        &mut self,
        client: ClientId,
        reply: &Reply,
        view: View,
        report: &mut Report,
    ) {
        self.durability.replied(client, reply, view, report);
        self.availability.replied(client, report.tick);
    }

    /// Explains why the replicas in `core` have not converged, from their last observed state.
    pub(super) fn apart(&self, core: ReplicaSet) -> String {
        let seen = self.seen.iter().flatten();
        let members = seen.filter(|member| core.contains(member.replica));
        convergence::apart(&members.collect::<Vec<_>>())
    }

    /// Called when a replica crashes, stops or begins to boot.
    pub(super) fn booting(&mut self, replica: ReplicaId) {
        self.honest_acks.booting(replica);
        self.commits_rise.booting(replica);
        self.repair_progress.renewed(replica);
        self.repair_progress.disturbed();
        self.no_needless_view.disturbed(replica);
    }

    fn in_view(&mut self, replica: ReplicaId, view: View) {
        if let Some(known) = self.views.get_mut(usize::from(replica.0)) {
            *known = view;
        }
    }

    fn view_of(&self, replica: ReplicaId) -> View {
        let known = self.views.get(usize::from(replica.0));
        known.copied().unwrap_or_default()
    }

    pub(super) fn noted(&mut self, replica: ReplicaId, note: &Note, report: &mut Report) {
        match note {
            Note::RuleBroken { rule, op } => assertions::broken(replica, rule, *op, report),
            Note::Executed {
                prepare,
                effect,
                digest,
            } => self.executed(replica, prepare, *effect, *digest, report),
            Note::Filled { op, checksum, .. } => {
                self.honest_acks.placed(replica, *op, *checksum);
                self.repair_progress.came(replica, *op, true);
            }
            Note::MessageIgnored {
                kind: MessageKind::RepairPrepare,
                reason: Ignored::Duplicate { op },
                ..
            } => self.repair_progress.came(replica, *op, false),
            Note::RepairRequested { from, .. } => {
                self.repair_progress.requested(replica, *from, report);
            }
            Note::Prepared { op, checksum, .. } | Note::Appended { op, checksum } => {
                self.honest_acks.placed(replica, *op, *checksum);
            }
            Note::Journaled { op, checksum } => {
                self.honest_acks.placed(replica, *op, *checksum);
                self.faults.journaled(replica, *op);
                self.durability.held(replica, *op, *checksum);
            }
            Note::Acked { op, checksum, .. } => {
                self.honest_acks.acked(replica, *op, *checksum);
                self.durability.held(replica, *op, *checksum);
            }
            Note::State(StateNote::TransferChunk { have, .. }) => {
                self.availability.transferred(replica, *have, report.tick);
                self.repair_progress.transferred(replica);
            }
            Note::State(StateNote::TransferPinned { .. }) => self.repair_progress.began(replica),
            Note::State(StateNote::TransferFinished { .. }) => {
                self.repair_progress.finished(replica);
            }
            Note::EntryDropped { op, checksum, .. } => {
                self.honest_acks.dropped(replica, *op, *checksum);
                self.repair_progress.dropped(replica, *op);
            }
            Note::CommitAdvanced { commit_max } => {
                let view = self.view_of(replica);
                self.commits_rise.committed(view, *commit_max);
            }
            Note::Merged {
                view,
                outcome: MergeOutcome::ChosenAtRisk { head, .. },
            } => {
                self.at_risk.truncate(AT_RISK_KEPT);
                self.at_risk.insert(0, (*view, *head));
            }
            Note::ViewStarted {
                view,
                head,
                commit_max,
                suffix,
            } => {
                self.in_view(replica, *view);
                let is_at_risk = self.at_risk.contains(&(*view, *head));
                if is_at_risk {
                    self.lost_above(replica, *view, *head, report);
                }
                self.one_log_per_view
                    .started(replica, *view, *head, suffix, report);
                self.commits_rise
                    .started(*view, *head, replica, &self.durability, report);
                self.durability
                    .started(*view, replica, *head, *commit_max, suffix, report);
                if !is_at_risk {
                    self.honest_stall.started(replica, *view, *head, report);
                }
                self.repair_progress.renewed(replica);
            }
            Note::BecameNormal { view, primary, .. } => {
                self.in_view(replica, *view);
                if *primary {
                    self.one_log_per_view.leads(replica, *view, report);
                    self.no_needless_view.leads(*view);
                }
            }
            Note::ViewEntered { from, view, cause } => {
                self.in_view(replica, *view);
                self.availability.entered(*view, report.tick);
                self.no_needless_view.entered(replica, *from, *view, *cause);
            }
            Note::LeaveVoted { view, cause } => {
                self.no_needless_view.voted(replica, *view, *cause);
            }
            Note::LeaveCounted { from, .. } if *from != replica => {
                self.no_needless_view.vote_received(*from, report.tick);
            }
            Note::Hosting(HostNote::Overflow { .. }) => self.no_needless_view.disturbed(replica),
            Note::LogAdopted { view, .. } => {
                self.in_view(replica, *view);
                self.repair_progress.renewed(replica);
            }
            Note::Booted { view, .. } => {
                self.in_view(replica, *view);
                self.no_gaps.booted(replica);
                self.honest_acks.booted(replica);
            }
            // A wiped replica starts from scratch, so treat this like a boot.
            Note::RebuildBegan { .. } => self.no_gaps.booted(replica),
            Note::Rebuilt { .. } => self.views_rise.rebuilt(replica),
            Note::SessionEvicted { client, session } => {
                self.exactly_once.evicted(*client, *session);
            }
            Note::MessageIgnored { .. }
            | Note::RequestDropped { .. }
            | Note::RequestRejected { .. }
            | Note::ReplyRepeated { .. }
            | Note::AckCounted { .. }
            | Note::VoteWithdrawn { .. }
            | Note::LeaveCounted { .. }
            | Note::Merged { .. }
            | Note::OpDecided { .. }
            | Note::Proven { .. }
            | Note::Probed { .. }
            | Note::ProbeAnswered { .. }
            | Note::RepairServed { .. }
            | Note::WrittenAgain { .. }
            | Note::Abdicated { .. }
            | Note::SuperblockDurable { .. }
            | Note::SessionOpened { .. }
            | Note::TimerFired { .. }
            | Note::State(_)
            | Note::Forfeited { .. }
            | Note::TrustRegained { .. }
            | Note::Mutated { .. }
            | Note::LifeRecorded { .. }
            | Note::VoteVoid { .. }
            | Note::RebuildAimed { .. }
            | Note::Hosting(_)
            | Note::LoginJudged(_) => {}
        }
    }

    /// Handles a view that starts with a log that may lack ops acked from memory. This is allowed
    /// only if too few voters kept all their acks to form a view change quorum.
    fn lost_above(&mut self, by: ReplicaId, view: View, head: Op, report: &mut Report) {
        report.compared(Property::Durability);
        if let Some(trusted) = self.honest_stall.quorum_that_forgot_nothing(view) {
            let text = format!(
                "R{by} started view {view} accepting possible data loss, although {trusted} voted with \
                 intact logs"
            );
            let by = ReplicaSet::one(by);
            report.violated(Property::Durability, Some(head), by, text, |_| {
                format!(
                    "{by} started view {view} accepting possible data loss, although {trusted} had intact logs"
                )
            });
            return;
        }
        if !self.durability.cut_above(view, head) {
            return;
        }
        self.commits_rise.cut_above(head);
        if self.canon.cut_above(head) {
            self.exactly_once.lost_above(head);
        }
    }

    fn executed(
        &mut self,
        replica: ReplicaId,
        prepare: &Prepare,
        effect: bool,
        digest: Checksum,
        report: &mut Report,
    ) {
        let header = &prepare.header;
        self.no_gaps.executed(replica, header.op, report);
        self.honest_acks.executed(replica, header.op);
        if self.canon.is_folded(header.op) {
            return;
        }
        let Some(record) = self.canon.get(header.op) else {
            hash_chain::appended(header, replica, &self.canon, report);
            self.exactly_once.appended(header, effect, replica, report);
            self.canon.append(header, digest, replica);
            return;
        };
        if agreement::executed(record, header, replica, report)
            && equal_state::executed(record, header.op, digest, replica, report)
        {
            self.canon.confirm(header.op, replica);
        }
    }

    /// Runs the end-of-tick checks. The per-replica checks cover only the replicas in `changed`.
    pub(super) fn end_of_tick(
        &mut self,
        members: &[MemberView],
        changed: ReplicaSet,
        (view, connectivity): (&ClusterView, &Lookout),
        report: &mut Report,
    ) {
        self.no_gaps.settle(members, report);
        self.faults.settle(members, view.logs);
        self.honest_acks
            .settle(members, &self.faults, view.logs, report);
        let mut checkpoint_moved = false;
        let changed = members.iter().filter(|it| changed.contains(it.replica));
        for member in changed {
            let Some(seen) = self.seen.get_mut(usize::from(member.replica.0)) else {
                continue;
            };
            if seen.as_ref() == Some(member) {
                continue;
            }
            let before = seen.as_ref().map(|seen| (seen.checkpoint, seen.commit_min));
            *seen = Some(*member);
            checkpoint_moved |= before.map(|(checkpoint, _)| checkpoint) != Some(member.checkpoint);
            let executed = before.map(|(_, commit_min)| commit_min) != Some(member.commit_min);
            self.moved(member, executed, view, report);
        }
        self.repair_progress
            .look(members, &self.canon, view, report);
        let cluster = (view, connectivity);
        self.availability.look(members, cluster, report);
        self.no_needless_view.look(members, cluster, report);
        if checkpoint_moved {
            self.fold(members);
        }
    }

    /// Whether a client or replica is waiting for progress that a liveness checker is timing.
    pub(super) fn is_waiting(&self) -> bool {
        self.availability.is_waiting() || self.repair_progress.is_waiting()
    }

    /// Advances the background scans by one op of one replica, checking both its log and its disk.
    pub(super) fn walk(&mut self, members: &[MemberView], view: &ClusterView, report: &mut Report) {
        self.agreement.walk(members, &self.canon, view.logs, report);
        self.no_gaps.walk(members, &self.faults, view.logs, report);
        self.sane_storage
            .walk(members, &self.faults, view.logs, report);
    }

    fn moved(
        &mut self,
        member: &MemberView,
        executed: bool,
        view: &ClusterView,
        report: &mut Report,
    ) {
        self.views_rise.moved(member, report);
        self.no_lost_wakeup.moved(member, report);
        self.bounded_queues.moved(member, report);
        if member.up {
            self.commits_rise.moved(member, report);
            if executed {
                Agreement::moved(member, &self.canon, view.logs, report);
                NoGaps::moved(member, &self.faults, view.logs, report);
            }
        }
    }

    /// Drops the ops that every replica has checkpointed. The checkpoint's own record is kept,
    /// because the next op refers to it as its parent.
    fn fold(&mut self, members: &[MemberView]) {
        let lowest = members.iter().map(|member| member.checkpoint).min();
        let lowest = lowest.unwrap_or_default();
        self.canon.fold_below(lowest);
        self.durability.fold_below(lowest);
    }

    /// Runs the full durability and storage checks after the cluster has converged.
    pub(super) fn at_rest(
        &mut self,
        members: &[MemberView],
        view: &ClusterView,
        replica_count: u8,
        report: &mut Report,
    ) {
        self.durability
            .at_rest(members, view, replica_count, report);
        self.sane_storage
            .at_rest(members, &self.faults, view.logs, report);
    }
}
