//! Holds the checkers of one consensus group, and routes each event to the checkers that need it.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::events::protocol::{Ignored, ProtocolEvent};
use vsr::events::reason::EnterCause;
use vsr::events::snapshot::SnapshotEvent;
use vsr::ids::{Checksum, ClientId, GroupId, Op, Process, ReplicaId, Tick, View};
use vsr::message::{Frame, Header, Message, MessageKind, Operation, Prepare, Reply};

use super::canonical_log::CanonicalLog;
use super::claims::Claims;
use super::configurations::{Configurations, Sizes};
use super::destroyed_copies::DestroyedCopies;
use super::faults::DamagedOps;
use super::invariant::Invariant;
use super::liveness::active_faults::{CHECK_INTERVAL, LazyConnectivity};
use super::liveness::availability::Availability;
use super::liveness::convergence;
use super::liveness::deadlines::Transit;
use super::liveness::excuses::StepDownRequest;
use super::liveness::no_lost_wakeup::NoLostWakeup;
use super::liveness::operator_requests::OperatorRequests;
use super::liveness::repair_progress::RepairProgress;
use super::liveness::stable_primary::StablePrimary;
use super::liveness::stable_sessions::StableSessions;
use super::liveness::suspension::Reason;
use super::prerequisites::Prerequisites;
use super::safety::agreement::{self, Agreement};
use super::safety::assertions;
use super::safety::bounded_queues::BoundedQueues;
use super::safety::commit_monotonicity::MonotonicCommits;
use super::safety::durability::Durability;
use super::safety::durable_acks::DurableAcks;
use super::safety::equal_state;
use super::safety::exactly_once::ExactlyOnce;
use super::safety::handovers::Handovers;
use super::safety::hash_chain;
use super::safety::loaded_snapshots;
use super::safety::no_gaps::NoGaps;
use super::safety::one_log_per_view::OneLogPerView;
use super::safety::retired_machines;
use super::safety::storage_consistency::StorageConsistency;
use super::safety::undecidable_ops::SafeTruncation;
use super::safety::view_monotonicity::MonotonicViews;
use super::steps::Steps;
use super::view::{ClusterConfig, ClusterView, MemberView};
use super::violation::Report;
use crate::trace::PacketOutcome;

/// The checkers of one consensus group, and their shared state.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) id: GroupId,
    /// Whether the group has `replicated` durability, so that it acks before fsync.
    pub(super) is_replicated: bool,
    pub(super) canonical_log: CanonicalLog,
    pub(super) configurations: Configurations,
    sizes: Sizes,
    pub(super) handovers: Handovers,
    /// By replica, the request to step down that it may still follow.
    step_downs: Vec<Option<StepDownRequest>>,
    /// The view and surviving head, once executed ops are lost to faults that the group need not survive.
    pub(super) rollback: Option<(View, Op)>,
    pub(super) destroyed_copies: DestroyedCopies,
    /// Each replica's current view. Tracked here because most protocol events do not carry one.
    views: Vec<View>,
    /// Each replica's state as of its last change.
    seen: Vec<Option<MemberView>>,
    pub(super) claims: Claims,
    pub(super) prerequisites: Prerequisites,
    pub(super) steps: Steps,
    /// A retired machine that the primary wants as a member. It is reported later, if the group has not been deleted.
    pub(super) pursued: Option<ReplicaId>,
    pub(super) operator_requests: OperatorRequests,
    agreement: Agreement,
    monotonic_commits: MonotonicCommits,
    pub(super) durability: Durability,
    pub(super) damaged_ops: DamagedOps,
    exactly_once: ExactlyOnce,
    pub(super) monotonic_views: MonotonicViews,
    one_log_per_view: OneLogPerView,
    no_gaps: NoGaps,
    pub(super) durable_acks: DurableAcks,
    no_lost_wakeup: NoLostWakeup,
    bounded_queues: BoundedQueues,
    safe_truncation: SafeTruncation,
    repair_progress: RepairProgress,
    pub(super) availability: Availability,
    storage_consistency: StorageConsistency,
    pub(super) stable_primary: StablePrimary,
    pub(super) stable_sessions: StableSessions,
}

impl Group {
    pub(super) fn new(id: GroupId, config: &ClusterConfig, sizes: Sizes, first: View) -> Self {
        let replicas = usize::from(config.replica_count);
        let (members, quorums) = (sizes.members(first), sizes.quorums(first));
        Self {
            id,
            is_replicated: false,
            canonical_log: CanonicalLog::new(id),
            configurations: Configurations::new(first),
            sizes,
            handovers: Handovers::default(),
            step_downs: vec![None; replicas],
            rollback: None,
            destroyed_copies: DestroyedCopies::new(quorums.replication),
            views: vec![first; replicas],
            seen: vec![None; replicas],
            claims: Claims::default(),
            prerequisites: Prerequisites::new(sizes, first),
            steps: Steps::default(),
            pursued: None,
            operator_requests: OperatorRequests::default(),
            agreement: Agreement::default(),
            monotonic_commits: MonotonicCommits::new(!quorums.intersect(members.len())),
            durability: Durability::new(quorums.replication),
            damaged_ops: DamagedOps::default(),
            exactly_once: ExactlyOnce::default(),
            monotonic_views: MonotonicViews::default(),
            one_log_per_view: OneLogPerView::new(config.replica_count),
            no_gaps: NoGaps::default(),
            durable_acks: DurableAcks::default(),
            no_lost_wakeup: NoLostWakeup::new(config.replica_count),
            bounded_queues: BoundedQueues::new(config.bounds),
            safe_truncation: SafeTruncation::new(sizes),
            repair_progress: RepairProgress::new(sizes),
            availability: Availability::new(config, sizes),
            storage_consistency: StorageConsistency::default(),
            stable_primary: StablePrimary::new(sizes, first),
            stable_sessions: StableSessions::default(),
        }
    }

    #[inline]
    pub(super) fn on_sent(
        &mut self,
        replica: ReplicaId,
        frame: &Frame,
        due: Tick,
        report: &mut Report,
    ) {
        self.stable_primary
            .on_sent(frame, due.0.saturating_sub(report.tick.0));
        // A redirect has the message type of a heartbeat, but is a reply to a client.
        if !matches!(
            (&frame.message, frame.to),
            (Message::Pong { .. }, Process::Client(_))
        ) {
            self.monotonic_views
                .on_sent(replica, &frame.message, frame.view, report);
        }
        self.prerequisites
            .on_sent(replica, frame, &self.canonical_log);
        self.handovers
            .on_sent(replica, frame, &self.configurations, report);
        self.configurations
            .surveys
            .on_sent(replica, &frame.message, self.sizes.machines);
        match (&frame.message, frame.to) {
            (Message::DoViewChange(vote), _) => {
                self.durable_acks.on_do_view_change(frame.view);
                self.safe_truncation
                    .on_do_view_change(replica, frame.view, vote);
            }
            (Message::RepairPrepare { prepare }, Process::Replica(to)) => {
                self.repair_progress.on_body_served(to, prepare.header.op);
            }
            (
                Message::StateChunk {
                    snapshot, index, ..
                },
                Process::Replica(to),
            ) => {
                self.repair_progress
                    .on_chunk_served((replica, to), *snapshot, *index);
            }
            _ => {}
        }
    }

    /// Called when a packet is delivered or dropped.
    #[inline]
    pub(super) fn on_packet(&mut self, packet: &Transit, frame: &Frame, now: Tick) {
        if let Process::Replica(to) = packet.to {
            let receiver = self.seen.get(usize::from(to.0)).and_then(Option::as_ref);
            let executed = receiver.map_or(Op(0), |it| it.commit_min);
            self.stable_primary.on_packet(packet, frame, executed, now);
            if packet.fate == PacketOutcome::Delivered {
                self.steps.rebuilds[usize::from(to.0)].on_delivered(frame, packet.first_sent);
                match &frame.message {
                    Message::Commit { .. } => {
                        self.availability.on_heartbeat_delivered(to, packet.ticks)
                    }
                    Message::Request(request) => {
                        self.availability.on_request_delivered(request.client)
                    }
                    _ => {}
                }
            }
        }
    }

    pub(super) fn on_reply(
        &mut self,
        client: ClientId,
        reply: &Reply,
        view: View,
        report: &mut Report,
    ) {
        self.durability.on_reply(client, reply, view, report);
        self.availability.on_reply(client);
        self.stable_sessions.on_reply(client, reply);
    }

    /// Explains why the replicas in `core` have not converged, from their last observed state.
    pub(super) fn describe_divergence(
        &self,
        core: ReplicaSet,
        reason: &convergence::Unconverged,
    ) -> String {
        let seen = self.seen.iter().flatten();
        let members = seen.filter(|member| core.contains(member.replica));
        convergence::describe_divergence(&members.collect::<Vec<_>>(), reason)
    }

    /// Called when a replica crashes, stops or begins to boot.
    pub(super) fn on_down_or_booting(&mut self, replica: ReplicaId, now: Tick) {
        if self.is_replicated {
            self.claims.lost_memory = self.claims.lost_memory.with(replica);
        }
        self.durable_acks.on_down_or_booting(replica);
        self.monotonic_commits.on_down_or_booting(replica);
        self.repair_progress.on_down_or_booting(replica);
        self.stable_primary.on_down_or_booting(replica, now);
        self.step_downs[usize::from(replica.0)] = None;
        self.steps.on_down_or_booting(replica);
    }

    /// The request applies only to the groups that the replica leads.
    pub(super) fn on_asked_to_step_down(&mut self, replica: ReplicaId, tick: Tick) {
        let view = self.view_of(replica);
        if view.primary(self.sizes.machines) == replica {
            // A request can outlive a handover, and repeating it meanwhile does not end it.
            let request = &mut self.step_downs[usize::from(replica.0)];
            request.get_or_insert(StepDownRequest { view, tick }).tick = tick;
        }
    }

    fn set_view(&mut self, replica: ReplicaId, view: View) {
        if let Some(known) = self.views.get_mut(usize::from(replica.0)) {
            *known = view;
        }
    }

    fn view_of(&self, replica: ReplicaId) -> View {
        let known = self.views.get(usize::from(replica.0));
        known.copied().unwrap_or_default()
    }

    #[inline]
    pub(super) fn on_protocol_event(
        &mut self,
        replica: ReplicaId,
        note: &ProtocolEvent,
        report: &mut Report,
    ) {
        self.prerequisites.on_protocol_event(replica, note);
        self.handovers.on_protocol_event(replica, note, report);
        let step_down = &mut self.step_downs[usize::from(replica.0)];
        let was_asked = step_down.is_some();
        step_down.take_if(|request| {
            request.is_ended_by((replica, self.sizes.machines), note, report.tick)
        });
        if let ProtocolEvent::ViewEntered {
            cause: EnterCause::StepDown,
            ..
        } = note
            && (was_asked || self.stable_primary.has_just_abdicated(replica, report.tick))
        {
            self.stable_primary.on_down_or_booting(replica, report.tick);
        }
        match note {
            ProtocolEvent::RuleBroken { rule, op } => {
                assertions::report_failure(replica, rule, *op, report)
            }
            ProtocolEvent::Executed {
                prepare,
                effect,
                digest,
            } => self.on_executed(replica, prepare, *effect, *digest, report),
            ProtocolEvent::Filled { op, checksum, .. } => {
                self.durable_acks.on_entry_placed(replica, *op, *checksum);
                self.repair_progress.on_body_received(replica, *op);
            }
            ProtocolEvent::MessageIgnored {
                kind: MessageKind::RepairPrepare,
                reason: Ignored::Duplicate { op },
                ..
            } => self.repair_progress.on_body_received(replica, *op),
            ProtocolEvent::RepairRequested { from, .. } => {
                self.repair_progress
                    .on_repair_requested(replica, *from, report);
            }
            ProtocolEvent::Prepared { op, checksum, .. }
            | ProtocolEvent::Appended { op, checksum } => {
                self.durable_acks.on_entry_placed(replica, *op, *checksum);
            }
            ProtocolEvent::HandoverPrepared {
                op,
                checksum,
                first,
            } => {
                self.durable_acks.on_entry_placed(replica, *op, *checksum);
                self.configurations
                    .on_prepared(self.view_of(replica), (*op, *checksum), *first);
                self.configurations.surveys.on_handover_prepared(replica);
                self.handovers.on_prepared(replica, *first, *checksum);
            }
            ProtocolEvent::ConfigurationEntered { view, .. } => {
                self.set_view(replica, *view);
                self.durable_acks.on_do_view_change(*view);
                self.repair_progress.on_down_or_booting(replica);
            }
            ProtocolEvent::Journaled { op, checksum } => {
                self.durable_acks.on_entry_placed(replica, *op, *checksum);
                self.damaged_ops.on_journaled(replica, *op);
                self.record_copy(replica, *op, *checksum);
            }
            ProtocolEvent::Acked { op, checksum, .. } => {
                let view = self.view_of(replica);
                self.durable_acks.on_acked(replica, (*op, *checksum, view));
                self.prerequisites
                    .reported_logs
                    .on_acked(replica, (view, *op, *checksum));
                if self.is_replicated {
                    self.handovers.on_acked(replica, *op, *checksum);
                } else {
                    self.prerequisites.on_durable_ack(replica, *op, *checksum);
                }
                self.record_copy(replica, *op, *checksum);
            }
            ProtocolEvent::EntryDropped { op, checksum, .. } => {
                self.durable_acks.on_entry_dropped(replica, *op, *checksum);
                self.repair_progress.on_entry_dropped(replica, *op);
            }
            ProtocolEvent::CommitAdvanced { commit_max } => {
                let view = self.view_of(replica);
                self.monotonic_commits.on_commit(view, *commit_max);
                self.stable_primary.on_commit(replica, report.tick);
            }
            ProtocolEvent::ViewStarted {
                view,
                head,
                commit_max,
                suffix,
            } => {
                self.set_view(replica, *view);
                self.configurations
                    .on_view_started(*view, suffix.last().map(|it| it.checksum));
                self.accept_unavoidable_loss(*view, *head, suffix);
                self.prerequisites
                    .reported_logs
                    .on_view_started(*view, *head, suffix);
                self.one_log_per_view
                    .on_view_started(replica, *view, *head, suffix, report);
                self.monotonic_commits.on_view_started(
                    *view,
                    *head,
                    replica,
                    &self.durability,
                    report,
                );
                self.durability
                    .on_view_started(*view, replica, *head, *commit_max, suffix, report);
                let known = (&self.canonical_log, &self.durability);
                self.monotonic_commits
                    .check_suffix(*view, suffix, known, report);
                self.safe_truncation.on_view_started(
                    replica,
                    (*view, *head),
                    self.is_replicated,
                    report,
                );
                self.repair_progress.on_log_installed(replica);
            }
            ProtocolEvent::BecameNormal { view, primary, .. } => {
                self.set_view(replica, *view);
                if *primary {
                    self.one_log_per_view.check_primary(replica, *view, report);
                    self.stable_primary.on_primary_active(*view, report.tick);
                }
            }
            ProtocolEvent::ViewEntered { from, view, .. } => {
                self.set_view(replica, *view);
                // A single replica merges its own log, without sending it.
                if self.sizes.members(*view).len() == 1 {
                    self.durable_acks.on_do_view_change(*view);
                }
                self.stable_primary.on_view_entered(replica, *from, *view);
            }
            ProtocolEvent::LeaveVoted { view, cause } => {
                self.stable_primary
                    .record_vote_cause(replica, *view, *cause);
                if self
                    .stable_primary
                    .has_missed_heartbeats(replica, report.tick)
                {
                    self.availability.on_heartbeat_timeout(replica);
                }
            }
            ProtocolEvent::Abdicated { .. } => {
                self.stable_primary.on_abdicated(replica, report.tick);
            }
            ProtocolEvent::LogAdopted { view, .. } => {
                self.set_view(replica, *view);
                self.repair_progress.on_log_installed(replica);
            }
            ProtocolEvent::Booted { view, .. } => {
                self.set_view(replica, *view);
                self.no_gaps.on_booted(replica);
                self.durable_acks.on_booted(replica);
            }
            // A wiped replica starts from scratch, so treat this like a boot.
            ProtocolEvent::RebuildBegan { .. } => self.no_gaps.on_booted(replica),
            ProtocolEvent::State(SnapshotEvent::TransferFinished { .. }) => {
                if let Some(before) = &self.seen[usize::from(replica.0)] {
                    self.no_gaps.on_state_replaced(replica, before.restored);
                }
            }
            ProtocolEvent::Rebuilt { .. } => self.monotonic_views.on_rebuilt(replica),
            ProtocolEvent::SessionEvicted { client, session } => {
                self.exactly_once.on_session_evicted(*client, *session);
                self.stable_sessions.on_evicted(*client, *session);
            }
            ProtocolEvent::MessageIgnored { .. }
            | ProtocolEvent::RequestDropped { .. }
            | ProtocolEvent::RequestQueued { .. }
            | ProtocolEvent::ReadLocally { .. }
            | ProtocolEvent::RequestRejected { .. }
            | ProtocolEvent::ReplyRepeated { .. }
            | ProtocolEvent::AckCounted { .. }
            | ProtocolEvent::VoteWithdrawn { .. }
            | ProtocolEvent::PrimaryStalled { .. }
            | ProtocolEvent::StepDownRefused { .. }
            | ProtocolEvent::LeaveCounted { .. }
            | ProtocolEvent::Merged { .. }
            | ProtocolEvent::OpDecided { .. }
            | ProtocolEvent::Proven { .. }
            | ProtocolEvent::Probed { .. }
            | ProtocolEvent::ProbeAnswered { .. }
            | ProtocolEvent::RepairServed { .. }
            | ProtocolEvent::WrittenAgain { .. }
            | ProtocolEvent::SuperblockDurable { .. }
            | ProtocolEvent::SessionOpened { .. }
            | ProtocolEvent::TimerFired { .. }
            | ProtocolEvent::State(_)
            | ProtocolEvent::Forfeited { .. }
            | ProtocolEvent::TrustRegained { .. }
            | ProtocolEvent::Mutated { .. }
            | ProtocolEvent::LifeRecorded { .. }
            | ProtocolEvent::VoteVoid { .. }
            | ProtocolEvent::RebuildAimed { .. }
            | ProtocolEvent::Hosting(_)
            | ProtocolEvent::LoginJudged(_) => {}
        }
    }

    pub(super) fn record_copy(&mut self, replica: ReplicaId, op: Op, checksum: Checksum) {
        self.durability.record_copy(replica, op, checksum);
        if self.is_replicated {
            self.destroyed_copies.on_copy(replica, op, checksum);
            let member = self.seen[usize::from(replica.0)].as_ref();
            if member.is_some_and(|it| self.durability.is_late(it.log_view)) {
                self.destroyed_copies
                    .on_obsolete_write(replica, op, checksum);
            }
        }
    }

    /// Releases the ops that a new view's log lacks, if faults made their loss unavoidable. Otherwise I3 and I4
    /// report them. A view that starts after a later one is obsolete, and changes nothing.
    fn accept_unavoidable_loss(&mut self, view: View, head: Op, suffix: &[Rc<Header>]) {
        let executed = &self.canonical_log;
        let replaced = suffix.iter().find(|it| {
            executed
                .checksum(it.op)
                .is_some_and(|old| old != it.checksum)
        });
        let lost = replaced.map_or(head.next(), |header| header.op);
        // Ignored fsyncs can also lose an op that a running replica has executed. Nothing undoes that.
        let mut running = self.seen.iter().flatten().filter(|it| it.up);
        let keeps_handover = lost > self.configurations.current().handover;
        let is_permitted = keeps_handover
            && self.destroyed_copies.permits_loss_from(lost, executed)
            || self.durability.may_end_at(lost.previous())
                && running.all(|it| it.commit_min < lost);
        if is_permitted && !self.durability.is_late(view) {
            self.truncate_above(view, lost.previous());
        }
    }

    /// Makes every checker forget the ops above `head`, which `view` has lost.
    fn truncate_above(&mut self, view: View, head: Op) {
        self.destroyed_copies.retain(Op(0), head);
        self.durability.truncate_above(view, head);
        self.monotonic_commits.truncate_above(head);
        self.claims.truncate_above(head);
        self.prerequisites.truncate_above(head);
        if self.canonical_log.truncate_above(head) {
            self.exactly_once.truncate_above(head);
            self.rollback = Some((view, head));
        }
    }

    fn on_executed(
        &mut self,
        replica: ReplicaId,
        prepare: &Prepare,
        effect: bool,
        digest: Checksum,
        report: &mut Report,
    ) {
        let header = &prepare.header;
        self.no_gaps.on_executed(replica, header.op, report);
        self.durable_acks.on_executed(replica, header.op);
        if self.canonical_log.is_compacted(header.op) {
            return;
        }
        // A destroyed entry may be replaced below the headers that StartView lists, so check here.
        self.destroyed_copies
            .on_copy(replica, header.op, header.checksum);
        if let Some(old) = self.canonical_log.checksum(header.op)
            && self.destroyed_copies.is_gone(header.op, old)
        {
            self.truncate_above(self.view_of(replica), header.op.previous());
        }
        let Some(record) = self.canonical_log.get(header.op) else {
            hash_chain::check_first_execution(header, replica, &self.canonical_log, report);
            self.exactly_once
                .check_first_execution(header, effect, replica, report);
            self.canonical_log.append(header, digest, replica);
            Handovers::check_execution(header, replica, &self.configurations, report);
            if let Some(first) = header.hands_over_to() {
                self.begin_configuration(header.op, first);
            }
            if header.operation != Operation::Register {
                self.availability.on_served(header.op);
            }
            if effect && header.operation == Operation::Register {
                self.stable_sessions
                    .on_session_opened(header.client, header.op.max(Op(header.request.0)));
            }
            let (view, entry) = (self.view_of(replica), (header.op, header.checksum));
            self.monotonic_commits
                .check_entry(view, entry, &self.durability, report);
            return;
        };
        if agreement::check_execution(record, header, replica, report)
            && equal_state::check_execution(record, header.op, digest, replica, report)
        {
            self.canonical_log.confirm(header.op, replica);
        }
    }

    fn begin_configuration(&mut self, handover: Op, first: View) {
        if self.configurations.on_executed(handover, first) {
            let replication = self.sizes.quorums(first).replication;
            self.durability.replication.set_after(handover, replication);
            self.destroyed_copies
                .replication
                .set_after(handover, replication);
            self.stable_primary
                .begin_configuration(self.sizes, first.base());
        }
    }

    /// Runs the end-of-tick checks. The per-replica checks cover only the replicas in `changed`.
    pub(super) fn end_of_tick(
        &mut self,
        members: &[MemberView],
        changed: ReplicaSet,
        (view, connectivity): (&ClusterView, &LazyConnectivity),
        report: &mut Report,
    ) {
        self.no_gaps.check_jumps(members, report);
        self.damaged_ops.clear_repaired(members, view.logs);
        self.durable_acks
            .check_booted_replicas(members, &self.damaged_ops, view.logs, report);
        let disks = (view.logs.synced_disks(), &self.damaged_ops);
        self.prerequisites.end_of_tick(members, disks, report);
        self.configurations.forget_dropped(members, self.sizes);
        let known = (&self.configurations, self.sizes, &self.damaged_ops);
        self.handovers.end_of_tick((members, view), known, report);
        let mut checkpoint_moved = false;
        let changed = members.iter().filter(|it| changed.contains(it.replica));
        for member in changed {
            let Some(seen) = self.seen.get_mut(usize::from(member.replica.0)) else {
                continue;
            };
            self.claims
                .on_state_changed(seen.as_ref(), member, view.logs, report);
            let is_new = seen.is_none();
            // A replica that has never hosted the group has never changed in it.
            let before = seen.get_or_insert_with(|| MemberView::down(member.replica, member.group));
            self.stable_primary
                .on_state_changed(before, member, view.tick);
            if member.up && (!before.up || before.restored != member.restored) {
                let known = (&self.canonical_log, &self.durability);
                loaded_snapshots::check(member, known, view.logs, report);
            }
            checkpoint_moved |= is_new || before.checkpoint != member.checkpoint;
            let executed = is_new || before.commit_min != member.commit_min;
            *before = *member;
            self.on_state_changed(member, executed, view, report);
        }
        if view.tick.0.is_multiple_of(CHECK_INTERVAL) {
            let (cluster, repair) = ((view, connectivity.get()), &mut self.repair_progress);
            repair.check_periodically(
                members,
                (&self.canonical_log, &self.configurations),
                cluster,
                report,
            );
            self.claims.check_periodically(members, cluster, report);
            let progress = (self.canonical_log.range().1, &*repair);
            self.availability.check_periodically(
                (members, self.configurations.current()),
                cluster,
                progress,
                report,
            );
            retired_machines::report_if_needed(self.pursued.take(), report);
            let news = || {
                let delay = self
                    .availability
                    .nearest_connected_client(members, cluster)?;
                let news = members.iter().map(|it| repair.news_for(it.replica));
                Some((news.sum(), delay))
            };
            let group = (members, &self.configurations, self.sizes);
            self.operator_requests
                .check_periodically(group, cluster, news, report);
            if self.stable_sessions.is_livelocked() && self.availability.is_waiting() {
                report.suspended(Invariant::Availability, Reason::Evictions);
            }
        }
        self.stable_primary
            .check_periodically(members, (view, connectivity), report);
        if checkpoint_moved {
            self.compact(members);
        }
    }

    /// Whether a client or replica is waiting for progress that a liveness checker is timing.
    pub(super) fn is_waiting(&self) -> bool {
        self.availability.is_waiting() || self.repair_progress.is_waiting()
    }

    pub(super) fn is_timing(&self) -> bool {
        self.availability.has_core()
            || self.repair_progress.is_waiting()
            || self.operator_requests.is_judged()
    }

    /// Advances the background scans by one op of one replica, checking both its log and its disk.
    pub(super) fn scan_next(
        &mut self,
        members: &[MemberView],
        view: &ClusterView,
        report: &mut Report,
    ) {
        self.agreement
            .scan_next(members, &self.canonical_log, view.logs, report);
        self.no_gaps
            .scan_next(members, &self.damaged_ops, view.logs, report);
        self.storage_consistency
            .scan_next(members, &self.damaged_ops, view.logs, report);
    }

    fn on_state_changed(
        &mut self,
        member: &MemberView,
        executed: bool,
        view: &ClusterView,
        report: &mut Report,
    ) {
        self.monotonic_views.on_state_changed(member, report);
        self.no_lost_wakeup.on_state_changed(member, report);
        self.bounded_queues.on_state_changed(member, report);
        if member.up {
            self.monotonic_commits.on_state_changed(member, report);
            if executed {
                Agreement::check_last_executed(member, &self.canonical_log, view.logs, report);
                NoGaps::check_last_executed(member, &self.damaged_ops, view.logs, report);
            }
        }
    }

    /// Drops the ops that every member has checkpointed. The checkpoint's own record is kept,
    /// because the next op refers to it as its parent.
    fn compact(&mut self, members: &[MemberView]) {
        let voters = self.sizes.members(self.configurations.current().view);
        let voters = members.iter().filter(|it| voters.contains(it.replica));
        let lowest = voters.map(|member| member.checkpoint).min();
        let lowest = lowest.unwrap_or_default();
        self.canonical_log.compact_below(lowest);
        self.durability.compact_below(lowest);
        self.destroyed_copies.retain(lowest, Op(u64::MAX));
    }

    /// Runs the full durability and storage checks after the cluster has converged.
    pub(super) fn check_after_convergence(
        &mut self,
        members: &[MemberView],
        view: &ClusterView,
        replica_count: u8,
        report: &mut Report,
    ) {
        self.durability
            .check_after_convergence(members, view, replica_count, report);
        self.storage_consistency.check_after_convergence(
            members,
            &self.damaged_ops,
            view.logs,
            report,
        );
    }
}
