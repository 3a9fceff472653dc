//! A replica's state in one consensus group, the dispatch of its inputs, and superblock writes
//! (protocol section 2). The handlers of each protocol phase are in the sibling modules.

pub(super) mod assertions;
mod transitions;

use std::rc::Rc;

use crate::collections::VecMap;
use crate::digest::mix;
use crate::ids::{Checksum, Incarnation, Op, Process, REPLICAS_MAX, ReplicaId, View};
use crate::prng::Rng;
use crate::protocol::config::ReplicaConfig;
use crate::protocol::deployment::Deployment;
use crate::protocol::events::mark::Marks;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::Ignored;
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::io::{Effect, Input, StateMachine};
use crate::protocol::kind::MessageKind;
use crate::protocol::knobs::Knobs;
use crate::protocol::log::{DroppedEntry, Log};
use crate::protocol::membership::Membership;
use crate::protocol::message::{Frame, Message, Prepare};
use crate::protocol::mutation::{Mutation, Mutations, Rules};
use crate::protocol::normal::stable_commit::StableCommit;
use crate::protocol::normal::unserved::Retries;
use crate::protocol::observed::Fact;
use crate::protocol::phase::Phase;
use crate::protocol::planted::Planted;
use crate::protocol::quorum::Quorums;
use crate::protocol::recovery::earlier_acks::EarlierAcks;
use crate::protocol::recovery::rebuilding::Rebuild;
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::replicated::lineage::Lineage;
use crate::protocol::sessions::Sessions;
use crate::protocol::status::Status;
use crate::protocol::superblock::{Checkpoint, Superblock};
use crate::protocol::sync::checkpoint::Snapshots;
use crate::protocol::sync::repair::Repair;
use crate::protocol::sync::state_server::StateServer;
use crate::protocol::sync::state_transfer::Transfer;
use crate::protocol::timeout::{Timer, Timers};
use crate::protocol::written::WrittenRules;

/// The environment in which a replica handles an input: clocks, state machine and effect buffer.
pub struct Context<'a> {
    /// Monotonic time in ticks, which drives timeouts. It keeps advancing while a replica is paused.
    pub now_ticks: u64,
    /// This replica's wall clock, in microseconds. It is used only to timestamp entries.
    pub now_micros: u64,
    pub machine: &'a mut dyn StateMachine,
    pub effects: &'a mut Vec<Effect>,
}

impl Context<'_> {
    pub(super) fn emit(&mut self, event: ProtocolEvent) {
        self.effects.push(Effect::Note(event));
    }

    pub(super) fn ignore(&mut self, kind: MessageKind, from: Option<ReplicaId>, reason: Ignored) {
        self.emit(ProtocolEvent::MessageIgnored { kind, from, reason });
    }

    pub(super) fn emit_snapshot_event(&mut self, note: SnapshotEvent) {
        self.emit(ProtocolEvent::State(note));
    }
}

pub struct Replica {
    pub(super) config: ReplicaConfig,
    pub(super) quorums: Quorums,
    pub(super) knobs: Knobs,
    pub(super) deployment: Deployment,
    pub(super) mutations: Mutations,
    pub(super) written: WrittenRules,
    pub planted: Planted,
    pub(super) incarnation: Incarnation,
    /// Changed only in `transitions`.
    status: Status,
    pub(super) view: View,
    pub(super) log_view: View,
    pub(super) commit_min: Op,
    pub(super) commit_max: Op,
    pub(super) stable: StableCommit,
    /// The newest checkpoint on disk. The durable superblock may still reference an older one.
    pub(super) checkpoint: Checkpoint,
    /// The op of the last snapshot that this incarnation loaded.
    pub(super) restored_checkpoint: Op,
    pub(super) log: Log,
    /// Complete only in a `replicated` group. Otherwise it starts at the suffix that was last installed or recovered.
    pub(super) lineage: Lineage,
    /// In a `replicated` group, the last entry written to the WAL at each op above the checkpoint. The
    /// log may have skipped or dropped it, and it may be the only copy left.
    pub(super) wal_bodies: VecMap<Op, Rc<Prepare>>,
    pub(super) sessions: Sessions,
    pub(super) timers: Timers,
    pub(super) jitter: Rng,

    /// The last superblock whose write completed.
    pub(super) durable: Rc<Superblock>,
    pub(super) superblock_in_flight: Option<Rc<Superblock>>,
    /// The tick at which that write began.
    superblock_began_at: u64,
    /// Whether another superblock write must follow the one in flight.
    superblock_dirty: bool,

    /// Consecutive view changes that failed to start a view. It drives the timeout's backoff.
    pub(super) failed_views: u32,
    pub(super) phase: Phase,
    pub(super) retries: Retries,
    pub(super) earlier_acks: EarlierAcks,
    /// The tick of the last RequestStartView that a message from a newer view triggered.
    pub(super) newer_view_requested_at: Option<u64>,
    /// A peer that sent a heartbeat or vote from an older view since our primary's last heartbeat.
    pub(super) peer_in_older_view: Option<ReplicaId>,
    /// When a heartbeat was last forwarded to a backup whose view is unknown, and to which one.
    pub(super) last_reminder: (u64, ReplicaId),

    /// Every op from the head of the durable suffix up to this one is stored, so it can be acked.
    pub(super) stored_through: Op,
    /// The tick at which the replica last entered normal status.
    pub(super) normal_since: u64,

    pub(super) repair: Repair,
    pub(super) snapshots: Snapshots,
    pub(super) transfer: Transfer,
    pub(super) state_server: StateServer,
    /// For each replica, the oldest incarnation whose votes count. Zero if it was never wiped.
    pub(super) min_incarnations: [Incarnation; REPLICAS_MAX as usize],
    pub(super) rebuild: Rebuild,
    pub(super) membership: Membership,
    /// The rare branches that this incarnation has taken.
    pub marks: Marks,
    /// The facts that the shard has yet to collect, or `None` if nobody observes this replica.
    pub(super) facts: Option<Vec<Fact>>,
    is_halted: bool,
    /// Whether any mutation has been active in this incarnation.
    was_mutated: bool,
}

impl Replica {
    /// Creates a replica from its superblock alone, before the WAL and snapshot are loaded.
    pub(super) fn new(
        config: ReplicaConfig,
        rules: Rules,
        superblock: Superblock,
        jitter: Rng,
    ) -> Self {
        let Rules {
            knobs,
            deployment,
            mutations,
            written,
            planted,
        } = rules;
        let quorums = deployment.replica_quorums(superblock.view, config.replica_count, mutations);
        Self {
            config,
            quorums,
            incarnation: superblock.incarnation,
            status: Status::Recovering,
            view: superblock.view,
            log_view: superblock.log_view,
            commit_min: superblock.checkpoint.op(),
            commit_max: superblock.commit_max,
            stable: StableCommit::default(),
            checkpoint: superblock.checkpoint.clone(),
            restored_checkpoint: superblock.checkpoint.op(),
            log: Log::from_checkpoint(Rc::clone(&superblock.checkpoint.header)),
            lineage: Lineage::of(superblock.log_view, &superblock.suffix),
            wal_bodies: VecMap::new(),
            sessions: Sessions::new(knobs.sessions_max),
            timers: Timers::default(),
            jitter,
            superblock_in_flight: None,
            superblock_began_at: 0,
            superblock_dirty: false,
            failed_views: 0,
            phase: Phase::new(config.replica_count),
            retries: Retries::default(),
            earlier_acks: EarlierAcks::Covered,
            newer_view_requested_at: None,
            peer_in_older_view: None,
            last_reminder: (0, ReplicaId(0)),
            stored_through: superblock.head(),

            normal_since: 0,
            repair: Repair::default(),
            snapshots: Snapshots::default(),
            transfer: Transfer::default(),
            state_server: StateServer::default(),
            min_incarnations: superblock.lives,
            rebuild: Rebuild::from_superblock(&superblock),
            membership: Membership::default(),
            marks: Marks::default(),
            facts: None,
            is_halted: false,
            was_mutated: !mutations.is_empty() || !written.is_empty(),
            durable: Rc::new(superblock),
            knobs,
            deployment,
            mutations,
            written,
            planted,
        }
    }

    /// Handles one input, and appends its effects to `ctx` in the order they must be performed.
    pub fn handle(&mut self, input: Input, ctx: &mut Context<'_>) {
        if self.is_halted {
            return;
        }
        self.timers.set_now(ctx.now_ticks);
        match input {
            Input::Tick => {
                while let Some((timer, ticks)) = self.timers.take_due() {
                    self.on_timer(timer, ticks, ctx);
                }
            }
            Input::Frame(frame) => self.on_frame(frame, ctx),
            Input::PrepareSynced { op, checksum } => self.on_prepare_synced(op, checksum, ctx),
            Input::PrepareLost { op, checksum } => self.on_prepare_lost(op, checksum, ctx),
            Input::SuperblockSynced { sequence } => self.on_superblock_synced(sequence, ctx),
            Input::SnapshotSynced { op, checksum } => self.on_snapshot_synced(op, checksum, ctx),
            Input::StepDown => self.on_step_down(),
            Input::Wish { wish } => self.set_wish(wish, ctx),
        }
        loop {
            self.send_ready_acks(ctx);
            // An ack may make room in the pipeline, which a handover takes ahead of the queue.
            self.follow_orders(ctx);
            if !self.dequeue_request(ctx) {
                break;
            }
        }
        self.trust_nacks_if_caught_up(ctx);
        self.stabilize_commit(ctx);
        self.assert_invariants(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ticks: u32, ctx: &mut Context<'_>) {
        match timer {
            Timer::Heartbeat => self.on_heartbeat_due(ticks, ctx),
            Timer::HeartbeatWait => self.on_heartbeat_timeout(ticks, ctx),
            Timer::ViewChangeWait => self.on_view_change_timeout(ticks, ctx),
            Timer::StartViewChangeResend => self.send_start_view_change(ctx),
            Timer::DoViewChangeResend => self.on_do_view_change_resend_due(ctx),
            Timer::PrepareResend => self.on_prepare_resend_due(ticks, ctx),
            Timer::Abdicate => self.on_abdicate_due(ticks, ctx),
            Timer::Probe => self.on_probe_due(ctx),
            Timer::RepairRetry => self.on_repair_retry_due(ctx),
            Timer::StateRetry => self.on_state_retry_due(ticks, ctx),
            Timer::Ping => self.send_pings(ctx),
        }
    }

    /// Dispatches a message, unless it is stale, or for another group or cluster configuration.
    fn on_frame(&mut self, frame: Frame, ctx: &mut Context<'_>) {
        let kind = frame.message.kind();
        let from = match self.validate_sender(&frame, ctx) {
            None => return,
            Some(Process::Client(_)) => {
                if let Message::Request(request) = &frame.message {
                    self.on_request(request, ctx);
                } else {
                    ctx.ignore(kind, None, Ignored::Foreign);
                }
                return;
            }
            Some(Process::Replica(from)) => from,
        };
        self.end_backoff(ctx);
        let sender = Sender {
            kind,
            replica: from,
            view: frame.view,
            incarnation: frame.incarnation,
        };
        self.rebuild.observe(sender, &frame.message);
        if !self.passes_gate(sender, &frame.message, ctx) {
            return;
        }
        match frame.message {
            Message::Prepare {
                prepare,
                commit_max,
            } => self.on_prepare(sender, &prepare, commit_max, ctx),
            Message::PrepareOk { op, checksum } => self.on_prepare_ok(sender, op, checksum, ctx),
            Message::Commit { commit_max } => self.on_heartbeat(sender, commit_max, ctx),
            Message::CommitSynced { synced, stable } => {
                self.on_commit_synced(sender, (synced, stable), ctx);
            }
            Message::StartViewChange => self.on_start_view_change(sender, ctx),
            Message::DoViewChange(dvc) => self.on_do_view_change(sender, dvc, ctx),
            Message::StartView(start) => self.on_start_view(sender, &start, ctx),
            Message::RequestStartView { recovering, anyone } => {
                self.on_request_start_view(sender, (recovering, anyone), ctx);
            }
            Message::RequestPrepares { from: first, to } => {
                self.on_request_prepares(sender, first, to, ctx);
            }
            Message::RepairPrepare { prepare } => self.on_repair_prepare(sender, &prepare, ctx),
            Message::RepairDone {
                from: first,
                through,
                evicted,
            } => self.on_repair_done(sender, (first, through), evicted, ctx),
            Message::RequestStateTransfer { wanted, pinned } => {
                self.on_request_state_transfer(sender, wanted, pinned, ctx);
            }
            Message::StateTransferTarget(target) => self.on_state_target(sender, target, ctx),
            Message::RequestStateChunk {
                snapshot,
                chunk_bytes,
                first,
                count,
            } => self.on_request_state_chunk(sender, snapshot, (chunk_bytes, first, count), ctx),
            Message::StateChunk {
                snapshot,
                index,
                bytes,
            } => self.on_state_chunk(sender, snapshot, index, bytes, ctx),
            Message::RequestRebuild => self.on_request_rebuild(sender, None, ctx),
            Message::ClaimIncarnation { nonce } => {
                self.on_request_rebuild(sender, Some(nonce), ctx)
            }
            Message::RebuildAnswer { leads, lives, .. }
            | Message::ClaimAnswer { leads, lives, .. } => {
                self.on_rebuild_answer(sender, (leads, None), &lives, ctx);
            }
            Message::RebuildOffer { lives, log, .. } => {
                self.on_rebuild_answer(sender, (true, Some(log)), &lives, ctx);
            }
            Message::Ping {
                wanted,
                is_decided,
                nonce,
                round,
            } => self.on_ping(sender, (wanted, is_decided), (nonce, round), ctx),
            Message::Pong {
                nonce,
                ready,
                health,
                handover,
            } => self.on_pong(sender, (nonce, ready, health), handover, ctx),
            // The gate admits none of these from a replica.
            Message::Request(_)
            | Message::Reply(_)
            | Message::Eviction { .. }
            | Message::Login(_)
            | Message::LoginReply { .. } => {}
        }
    }

    // Superblock writes.

    /// Persists the current `view`, `log_view`, `commit_max` and suffix atomically. If a write is
    /// already in flight, the new write starts when that one completes.
    pub(super) fn write_superblock(&mut self, ctx: &mut Context<'_>) {
        if self.superblock_in_flight.is_some() {
            self.superblock_dirty = true;
            return;
        }
        let superblock = Rc::new(Superblock {
            sequence: self.durable.sequence + 1,
            replica: self.config.replica,
            replica_count: self.config.replica_count,
            group: self.config.group,
            durability: self.durable.durability,
            incarnation: self.incarnation,
            view: self.view,
            log_view: self.log_view,
            commit_max: self.commit_max,
            checkpoint: self.checkpoint.clone(),
            lives: self.min_incarnations,
            rebuilding: self.status == Status::Rebuilding,
            rebuilt: self.rebuild.completed_head(),
            suffix: self.lineage_and_suffix().into(),
        });
        self.superblock_in_flight = Some(Rc::clone(&superblock));
        self.superblock_began_at = self.timers.now();
        self.superblock_dirty = false;
        ctx.effects.push(Effect::WriteSuperblock(superblock));
    }

    pub(super) fn is_writing_superblock(&self) -> bool {
        self.superblock_in_flight.is_some()
    }

    /// Persists a newly installed log. Messages that depend on the log wait for this write.
    pub(super) fn persist_log_view(&mut self, ctx: &mut Context<'_>) {
        let only_log_view_changed = self.durable.view == self.view
            && self.durable.log_view != self.log_view
            && self.durable.incarnation == self.incarnation
            && self.superblock_in_flight.is_none();
        if only_log_view_changed && self.mutation_applies(Mutation::SkipLogViewPersist, ctx) {
            self.reset_stored_through();
            return self.resume_after_superblock_write(ctx);
        }
        self.write_superblock(ctx);
    }

    /// Returns the headers `commit_max ..= head`, up to the first gap. Recovery recognizes the
    /// entries beyond a gap by their view, which equals `log_view` (protocol section 5).
    pub(super) fn suffix(&self) -> Rc<[Rc<crate::protocol::message::Header>]> {
        let from = self.commit_max.min(self.log.head());
        self.log.headers_from(from).into()
    }

    fn on_superblock_synced(&mut self, sequence: u64, ctx: &mut Context<'_>) {
        let Some(written) = self.superblock_in_flight.take() else {
            return self.fail_assertion(
                "a completed superblock write must have been in flight",
                Op(0),
                ctx,
            );
        };
        if written.sequence != sequence {
            return self.fail_assertion("superblock writes must complete in order", Op(0), ctx);
        }
        let before = std::mem::replace(&mut self.durable, written);
        self.reset_stored_through();
        ctx.emit(ProtocolEvent::SuperblockDurable {
            view: self.durable.view,
            log_view: self.durable.log_view,
            commit_max: self.durable.commit_max,
            head: self.durable.head(),
        });
        if self.is_testing_disk() {
            self.on_disk_tested(self.timers.now() - self.superblock_began_at, ctx);
        }
        if before.checkpoint != self.durable.checkpoint {
            self.on_checkpoint_durable(ctx);
        }
        if self.superblock_dirty {
            self.write_superblock(ctx);
        }
        self.resume_after_superblock_write(ctx);
        self.debug_assert_log(ctx);
    }

    /// Whether the current `view`, `log_view` and incarnation are all in the durable superblock.
    pub fn is_durable(&self) -> bool {
        self.durable.view == self.view
            && (self.durable.log_view == self.log_view
                || self.mutations.contains(Mutation::SkipLogViewPersist))
            && self.durable.incarnation == self.incarnation
    }

    /// Sends the messages that were waiting for a superblock write.
    fn resume_after_superblock_write(&mut self, ctx: &mut Context<'_>) {
        self.answer_rebuild_requests(ctx);
        if !self.is_durable() {
            return;
        }
        match self.status {
            Status::Normal => {}
            Status::Recovering | Status::RecoveringHead if self.is_spare() => {
                self.transition_to_spare();
                if self.is_spare_without_state() {
                    self.send_pings(ctx);
                    self.repair_step(ctx);
                }
            }
            Status::ViewChange if self.phase.stage.has_chosen_log() => self.announce_view(ctx),
            Status::ViewChange => self.send_do_view_change(ctx),
            Status::Recovering | Status::RecoveringHead => self.begin_probing(ctx),
            Status::Rebuilding => {
                self.send_do_view_change(ctx);
                self.rebuild_step(ctx);
            }
        }
    }

    /// Sends a message to every other member. The caller checks that the view is durable, if required.
    pub(super) fn broadcast(&self, message: &Message, ctx: &mut Context<'_>) {
        self.send_to_each(self.members(), message, ctx);
    }

    pub(super) fn send_to_each(
        &self,
        replicas: ReplicaSet,
        message: &Message,
        ctx: &mut Context<'_>,
    ) {
        for to in replicas.iter().filter(|&to| to != self.config.replica) {
            self.send(to, message.clone(), ctx);
        }
    }

    pub(super) fn send(&self, to: ReplicaId, message: Message, ctx: &mut Context<'_>) {
        ctx.effects.push(Effect::SendReplica {
            to,
            view: self.view,
            message,
        });
    }

    pub(super) fn wrong_status(&self) -> Ignored {
        let status = self.status;
        Ignored::WrongStatus { status }
    }

    pub(super) fn emit_dropped_entries(
        &mut self,
        dropped: Vec<DroppedEntry>,
        ctx: &mut Context<'_>,
    ) {
        for entry in dropped {
            ctx.emit(ProtocolEvent::EntryDropped {
                op: entry.header.op,
                checksum: entry.header.checksum,
                view: entry.header.view,
            });
            self.report(|_| Fact::Dropped(entry.header));
        }
    }

    #[must_use]
    pub fn primary(&self) -> ReplicaId {
        self.view.primary(self.config.replica_count)
    }

    /// Whether this replica is the primary of its current view, even if that view has not started.
    #[must_use]
    pub fn is_primary(&self) -> bool {
        self.primary() == self.config.replica
    }

    pub fn is_normal_primary(&self) -> bool {
        self.status == Status::Normal && self.is_primary()
    }

    pub(super) fn is_normal_backup(&self) -> bool {
        self.status == Status::Normal && !self.is_primary()
    }

    /// Whether a failed assertion has stopped this replica.
    #[must_use]
    pub fn is_halted(&self) -> bool {
        self.is_halted
    }

    /// Whether this replica takes part in view changes. A recovering replica does so only after its
    /// probes go unanswered, and a wiped replica only after it is rebuilt. A spare never does.
    #[must_use]
    pub fn can_vote(&self) -> bool {
        if self.status == Status::Rebuilding || self.is_spare() {
            return false;
        }
        let probes_exhausted = self.phase.probe_attempts > self.knobs.probe_attempts_max;
        let may_give_up = !self.mutations.contains(Mutation::RecoveringNeverVotes);
        !self.is_recovering() || (probes_exhausted && may_give_up)
    }

    /// Draws a random extension for a timeout, so that replicas do not time out in lockstep.
    pub(super) fn draw_jitter(&mut self, wait: u32) -> u32 {
        if self.knobs.jitter {
            self.jitter.between(0, wait)
        } else {
            0
        }
    }

    /// Whether this replica has restarted and not yet rejoined a view.
    #[must_use]
    pub fn is_recovering(&self) -> bool {
        matches!(self.status, Status::Recovering | Status::RecoveringHead)
    }

    #[must_use]
    pub fn config(&self) -> ReplicaConfig {
        self.config
    }

    #[must_use]
    pub fn status(&self) -> Status {
        self.status
    }

    #[must_use]
    pub fn view(&self) -> View {
        self.view
    }

    /// The last view whose log this replica installed.
    #[must_use]
    pub fn log_view(&self) -> View {
        self.log_view
    }

    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// The highest op that this replica has executed.
    #[must_use]
    pub fn commit_min(&self) -> Op {
        self.commit_min
    }

    /// The highest op that this replica knows to be committed.
    #[must_use]
    pub fn commit_max(&self) -> Op {
        self.commit_max
    }

    /// The op of the checkpoint in the durable superblock.
    #[must_use]
    pub fn checkpoint(&self) -> Op {
        self.durable.checkpoint.op()
    }

    /// The op of the last snapshot that this incarnation loaded. Execution resumed at the next op.
    #[must_use]
    pub fn restored_checkpoint(&self) -> Op {
        self.restored_checkpoint
    }

    #[must_use]
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// The last superblock whose write completed.
    #[must_use]
    pub fn durable(&self) -> &Superblock {
        &self.durable
    }

    #[must_use]
    pub fn sessions(&self) -> &Sessions {
        &self.sessions
    }

    /// A digest of all replicated state: sessions, cached replies and the state machine.
    #[must_use]
    pub fn digest(&self, machine: &dyn StateMachine) -> Checksum {
        Checksum(mix(self.sessions.digest().0, machine.digest().0))
    }

    /// Whether this replica's nacks count in a view change. They do not after a restart that may
    /// have lost ops acked from memory (`docs/replicated.md`).
    #[must_use]
    pub fn is_trusted(&self) -> bool {
        self.earlier_acks.nacks_count()
    }

    #[must_use]
    pub fn timers(&self) -> &Timers {
        &self.timers
    }

    #[must_use]
    pub fn knobs(&self) -> &Knobs {
        &self.knobs
    }

    pub fn set_knobs(&mut self, knobs: Knobs) {
        self.knobs = knobs;
    }

    pub fn set_jitter(&mut self, jitter: Rng) {
        self.jitter = jitter;
    }

    /// The disabled protocol rules.
    #[must_use]
    pub fn mutations(&self) -> Mutations {
        self.mutations
    }

    /// Replaces the set of disabled protocol rules, starting with the next input.
    pub fn set_mutations(&mut self, mutations: Mutations) {
        self.mutations = mutations;
        self.was_mutated |= !mutations.is_empty();
    }

    /// The replicas whose StartViewChange vote for the current view has not expired at `now_ticks`.
    #[must_use]
    pub fn leave_votes(&self, now_ticks: u64) -> ReplicaSet {
        let expiry_ticks = if self.mutations.contains(Mutation::VotesNeverExpire) {
            u32::MAX
        } else {
            self.knobs.vote_expiry_ticks
        };
        self.phase.leave_votes.unexpired(now_ticks, expiry_ticks)
    }

    /// The replicas whose DoViewChange this replica has received for the current view.
    #[must_use]
    pub fn do_view_change_senders(&self) -> ReplicaSet {
        let slots = (0_u8..).map(ReplicaId).zip(&self.phase.do_view_changes);
        slots
            .filter_map(|(replica, dvc)| dvc.as_ref().map(|_| replica))
            .collect()
    }
}

/// The sender of a message, with its type and the view and incarnation in which it was sent.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sender {
    pub(super) kind: MessageKind,
    pub(super) replica: ReplicaId,
    pub(super) view: View,
    pub(super) incarnation: Incarnation,
}

impl Sender {
    /// Emits an event that says why the message was ignored.
    pub(super) fn ignore(self, reason: Ignored, ctx: &mut Context<'_>) {
        ctx.ignore(self.kind, Some(self.replica), reason);
    }
}
