//! Normal operation (protocol section 3): the primary orders, replicates and commits requests.

pub(super) mod abdication;
pub(super) mod acks;
pub(super) mod commit;
mod forwarding;
mod mutations;
mod queue;
pub(super) mod stable_commit;
pub(super) mod unserved;

use std::rc::Rc;

use crate::ids::{Checksum, Op, ReplicaId};
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, RequestDropped};
use crate::protocol::io::Effect;
use crate::protocol::knobs::RESEND_DOUBLINGS_MAX;
use crate::protocol::log::{FillError, SlotState};
use crate::protocol::message::{Message, Rejection, Reply, Request};
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::normal::abdication::CatchUpProgress;
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::replica_set::ReplicaSet;
use crate::protocol::sessions::Verdict;
use crate::protocol::status::Status;
use crate::protocol::timeout::Timer;
use crate::protocol::written::RuleName;

impl Replica {
    // Primary.

    pub(super) fn on_request(&mut self, request: &Rc<Request>, ctx: &mut Context<'_>) {
        if !self.accepts_requests() && !self.accepts_requests_early(ctx) {
            let reason = RequestDropped::NotPrimary {
                primary: self.primary(),
                status: self.status(),
            };
            self.redirect(request.client, ctx);
            Self::drop_request(request, reason, ctx);
            return self.watch_retries(request, ctx);
        }
        let is_new = self.is_new_by_written_rule(request, ctx);
        if is_new.is_some() && self.is_halted() {
            return;
        }
        let verdict = self.sessions.classify_as(request, self.commit_min, is_new);
        if let Some(verdict) = self.apply_request_mutations(request, verdict, ctx) {
            self.serve_request(request, verdict, ctx);
        }
    }

    /// Every new request goes through the log, even a read. A primary may have been deposed without knowing it, and
    /// only a quorum of acks proves that its state is current.
    fn serve_request(&mut self, request: &Rc<Request>, verdict: Verdict, ctx: &mut Context<'_>) {
        match verdict {
            // Only the log can tell whether an unknown session is still to be opened, or was lost with its op.
            Verdict::New | Verdict::Ahead => self.prepare_or_queue(request, ctx),
            Verdict::Duplicate(reply) => self.resend_cached_reply(reply, ctx),
            Verdict::Rejected(rejection) => self.reject(request, rejection, ctx),
        }
    }

    #[must_use]
    pub fn accepts_requests(&self) -> bool {
        self.is_normal_primary() && self.is_durable()
    }

    fn drop_request(request: &Request, reason: RequestDropped, ctx: &mut Context<'_>) {
        ctx.emit(ProtocolEvent::RequestDropped {
            client: request.client,
            request: request.request,
            reason,
        });
    }

    fn resend_cached_reply(&mut self, reply: Rc<Reply>, ctx: &mut Context<'_>) {
        ctx.emit(ProtocolEvent::ReplyRepeated {
            client: reply.client,
            request: reply.request,
            op: reply.op,
        });
        ctx.effects.push(Effect::SendClient {
            to: reply.client,
            view: self.view,
            message: Message::Reply(reply),
        });
    }

    fn reject(&mut self, request: &Request, rejection: Rejection, ctx: &mut Context<'_>) {
        ctx.emit(ProtocolEvent::RequestRejected {
            client: request.client,
            request: request.request,
            rejection,
        });
        ctx.effects.push(Effect::SendClient {
            to: request.client,
            view: self.view,
            message: Message::Eviction {
                session: request.session,
                request: request.request,
                rejection,
            },
        });
    }

    /// Assigns the next op to a request, writes it to the WAL and broadcasts it.
    pub(super) fn prepare(&mut self, request: &Request, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.accepts_requests(),
            "only the primary of a started view may prepare a request"
        );
        precondition!(
            self,
            ctx,
            self.phase.acks.len() < self.knobs.pipeline_max as usize,
            "a full pipeline must not accept a request"
        );
        let head = self.log.head();
        precondition!(
            self,
            ctx,
            head < self.journal_limit(),
            "a new op must fit in the WAL"
        );
        let Some(parent) = self.log.header(head).map(Rc::clone) else {
            return self.fail_assertion(
                "a primary in normal status must have its head entry",
                head,
                ctx,
            );
        };
        let mut timestamp_micros = ctx.now_micros.max(parent.timestamp_micros + 1);
        if timestamp_micros > ctx.now_micros
            && self.mutation_applies(Mutation::NonMonotonicTimestamps, ctx)
        {
            timestamp_micros = ctx.now_micros;
        }
        let header = Header {
            group: self.config.group,
            op: head.next(),
            parent: parent.checksum,
            view: self.view,
            commit: self.commit_max,
            timestamp_micros,
            client: request.client,
            session: request.session,
            request: self
                .sessions
                .request_field(request, head.next(), self.pending_headers()),
            operation: request.operation,
            body_checksum: request.body_checksum,
            checksum: Checksum(0),
        }
        .with_checksum();
        let prepare = Rc::new(Prepare {
            header: Rc::new(header),
            body: Rc::clone(&request.body),
        });
        let Header {
            op,
            checksum,
            client,
            ..
        } = *prepare.header;
        ctx.emit(match prepare.header.hands_over_to() {
            None => ProtocolEvent::Prepared {
                op,
                checksum,
                client,
            },
            Some(first) => ProtocolEvent::HandoverPrepared {
                op,
                checksum,
                first,
            },
        });
        self.phase.acks.push_back(ReplicaSet::default());
        if !self.append_and_write(&prepare, ctx) {
            return;
        }
        self.broadcast(
            &Message::Prepare {
                prepare,
                commit_max: self.commit_max,
            },
            ctx,
        );
        self.start_prepare_resend_timer();
        self.ensure_abdication_timer();
        if self.mutations.contains(Mutation::ReplyBeforeCommit) {
            self.advance_commit(ctx);
        }
    }

    pub(super) fn on_prepare_ok(
        &mut self,
        sender: Sender,
        op: Op,
        checksum: Checksum,
        ctx: &mut Context<'_>,
    ) {
        if !self.is_primary() || self.log_view != self.view {
            let primary = self.primary();
            return sender.ignore(Ignored::NotPrimary { primary }, ctx);
        }
        let is_uncommitted = op > self.commit_max && op <= self.log.head();
        let matches_entry = sender.view == self.view && self.log.identity(op) == Some(checksum);
        let counts = is_uncommitted
            && (matches_entry || self.mutation_applies(Mutation::CountStaleAcks, ctx));
        if !counts {
            return sender.ignore(Ignored::StaleAck { op }, ctx);
        }
        self.count_ack(op, sender.replica, ctx);
        self.advance_commit(ctx);
    }

    pub(super) fn count_ack(&mut self, op: Op, from: ReplicaId, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_primary() && op > self.commit_max,
            "only a primary may count acks, and only for uncommitted ops"
        );
        let index = usize::try_from(op.0 - self.commit_max.0 - 1).unwrap_or(usize::MAX);
        let Some(&known) = self.phase.acks.get(index) else {
            return;
        };
        let from =
            if known.contains(from) && self.mutation_applies(Mutation::CountDuplicateAcks, ctx) {
                let mut others = self.members().iter();
                others.find(|&other| !known.contains(other)).unwrap_or(from)
            } else {
                from
            };
        let ackers = &mut self.phase.acks[index];
        if ackers.insert(from) {
            let have = ackers.len();
            let need = self.written_acks_needed(have);
            ctx.emit(ProtocolEvent::AckCounted {
                op,
                from,
                have,
                need: need.unwrap_or_else(|| self.effective_quorums().replication),
            });
        }
    }

    /// An op commits, and its client gets a reply, once a replication quorum has acked it. The primary's own ack
    /// counts. Every view change hears from one of those replicas, so the op outlives its primary.
    pub(super) fn has_commit_quorum(&self, acks: u8) -> bool {
        acks >= self.quorums.replication
    }

    fn commits_next_op(&mut self, ackers: ReplicaSet, ctx: &mut Context<'_>) -> bool {
        let has_quorum = match self.written.has(RuleName::Commit) {
            false => self.has_commit_quorum(ackers.len()),
            true => self.commits_by_written_rule(ackers, ctx),
        };
        has_quorum || self.commits_without_quorum(ackers.len(), ctx)
    }

    /// Commits ops in order, for as long as the next one has a replication quorum of acks.
    pub(super) fn advance_commit(&mut self, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_primary(),
            "only a primary may commit an op"
        );
        let before = self.commit_max;
        while let Some(&ackers) = self.phase.acks.front()
            && self.commits_next_op(ackers, ctx)
        {
            self.phase.acks.pop_front();
            self.commit_max = self.commit_max.next();
        }
        if self.commit_max == before {
            return;
        }
        ctx.emit(ProtocolEvent::CommitAdvanced {
            commit_max: self.commit_max,
        });
        self.end_abdication(ctx);
        self.phase.catch_up = CatchUpProgress::default();
        self.phase.resend_attempts = 0;
        if self.phase.acks.is_empty() {
            self.timers.stop(Timer::PrepareResend);
            self.timers.stop(Timer::Abdicate);
        } else {
            self.restart_abdication_timer();
        }
        self.execute(ctx);
        self.finish_view_start(ctx);
    }

    pub(super) fn start_prepare_resend_timer(&mut self) {
        if !self.timers.is_running(Timer::PrepareResend) {
            let doublings = self.phase.resend_attempts.min(RESEND_DOUBLINGS_MAX);
            let wait = self.knobs.prepare_resend_ticks << doublings;
            let jitter = self.draw_jitter(wait);
            self.timers.start(Timer::PrepareResend, wait + jitter);
        }
    }

    pub(super) fn on_prepare_resend_due(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if !self.is_normal_primary() || self.phase.acks.is_empty() {
            return;
        }
        ctx.emit(ProtocolEvent::TimerFired {
            timer: Timer::PrepareResend,
            ticks,
        });
        self.phase.resend_attempts += 1;
        self.start_prepare_resend_timer();
        if self.mutation_applies(Mutation::NoPrepareRetransmit, ctx) {
            return;
        }
        self.resend_unacked_prepares(ctx);
    }

    /// Retransmits each Prepare that lacks a quorum to the backups that have not acked it.
    pub(super) fn resend_unacked_prepares(&mut self, ctx: &mut Context<'_>) {
        let first = self.commit_max.0 + 1;
        let unacked: Vec<(Op, ReplicaSet)> =
            (first..).map(Op).zip(self.phase.acks.clone()).collect();
        for (op, ackers) in unacked {
            if self.are_enough_acks(ackers.len()) {
                continue;
            }
            let Some(prepare) = self.log.prepare(op).map(Rc::clone) else {
                continue;
            };
            for to in self.members().iter() {
                if to != self.config.replica && !ackers.contains(to) {
                    let message = Message::Prepare {
                        prepare: Rc::clone(&prepare),
                        commit_max: self.commit_max,
                    };
                    self.send(to, message, ctx);
                }
            }
        }
    }

    pub(super) fn on_heartbeat_due(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        if !self.is_normal_primary() {
            return;
        }
        self.timers
            .start(Timer::Heartbeat, self.knobs.heartbeat_ticks);
        // Heartbeats hold off a view change, so they must not outlast a timeout that has been lowered.
        if (self.timers).is_longer(Timer::Abdicate, self.knobs.abdicate_ticks) {
            self.restart_abdication_timer();
        }
        if self.has_abdicated() || !self.is_durable() {
            return;
        }
        ctx.emit(ProtocolEvent::TimerFired {
            timer: Timer::Heartbeat,
            ticks,
        });
        self.broadcast(
            &Message::Commit {
                commit_max: self.commit_max,
            },
            ctx,
        );
    }

    /// On the primary, iterates over the uncommitted ops and the replicas that have acked each.
    pub fn acks(&self) -> impl Iterator<Item = (Op, ReplicaSet)> + '_ {
        let first = self.commit_max.0 + 1;
        (first..).map(Op).zip(self.phase.acks.iter().copied())
    }

    // Backup.

    pub(super) fn on_prepare(
        &mut self,
        sender: Sender,
        prepare: &Rc<Prepare>,
        commit_max: Op,
        ctx: &mut Context<'_>,
    ) {
        if !self.accept_from_primary(sender, ctx) {
            return;
        }
        let op = prepare.header.op;
        // A retransmission is no heartbeat, because an abdicated primary sends those too.
        if op > self.phase.newest_prepare {
            self.record_service(&prepare.header);
            self.phase.newest_prepare = op;
            if !self.count_as_heartbeat(commit_max, ctx) {
                return;
            }
        }
        let head = self.log.head();
        if op == head.next() {
            let is_child = self.log.identity(head) == Some(prepare.header.parent);
            if is_child || self.mutation_applies(Mutation::ParentUnchecked, ctx) {
                self.append(sender, prepare, ctx);
            } else {
                let reason = Ignored::BrokenChain { op };
                sender.ignore(reason, ctx);
            }
        } else if op > head {
            let reason = Ignored::Gap { op, head };
            sender.ignore(reason, ctx);
            self.record_lag(op);
        } else {
            self.fill_or_ack_again(sender, prepare, ctx);
        }
        self.learn_commit(commit_max, ctx);
    }

    fn append(&mut self, sender: Sender, prepare: &Rc<Prepare>, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_normal_backup(),
            "only a backup in normal status may append a Prepare"
        );
        if prepare.header.op > self.journal_limit() {
            let slots = self.knobs.journal_slots;
            let reason = Ignored::JournalFull { slots };
            return sender.ignore(reason, ctx);
        }
        ctx.emit(ProtocolEvent::Appended {
            op: prepare.header.op,
            checksum: prepare.header.checksum,
        });
        self.append_and_write(prepare, ctx);
    }

    /// Appends an entry and starts its WAL write. Returns false unless it follows the head.
    fn append_and_write(&mut self, prepare: &Rc<Prepare>, ctx: &mut Context<'_>) -> bool {
        let is_next = self.log.append(Rc::clone(prepare));
        if is_next {
            self.phase.pending_acks.add(&prepare.header);
            self.write_prepare(prepare, ctx);
        } else {
            self.fail_assertion("appends must be contiguous", prepare.header.op, ctx);
        }
        is_next
    }

    pub(super) fn write_prepare(&mut self, prepare: &Rc<Prepare>, ctx: &mut Context<'_>) {
        ctx.effects.push(Effect::WritePrepare(Rc::clone(prepare)));
        self.track_wal_body(prepare);
        let has_slot = prepare.header.op <= self.journal_limit_with(Mutations::NONE);
        let mutation = Mutation::ReuseSlotBeforeCheckpoint;
        self.decide([mutation], ctx, |disabled| {
            has_slot || disabled.contains(mutation)
        });
        if self.status() == Status::Normal && self.mutation_applies(Mutation::AckBeforeSync, ctx) {
            self.send_ack(prepare.header.op, prepare.header.checksum, ctx);
        }
    }

    /// Handles a Prepare at or below the head: stores a missing body, or else repeats the ack.
    fn fill_or_ack_again(&mut self, sender: Sender, prepare: &Rc<Prepare>, ctx: &mut Context<'_>) {
        let op = prepare.header.op;
        let checksum = prepare.header.checksum;
        let is_known = self.log.identity(op) == Some(checksum);
        // A Prepare may only supply the body for a known header. Other gaps are left to repair.
        let reason = match self.log.state(op) {
            SlotState::Checkpointed => Ignored::Contained {
                op,
                checkpoint: self.log.floor(),
            },
            SlotState::Missing => Ignored::Gap {
                op,
                head: self.log.head(),
            },
            _ if !is_known => Ignored::OtherIdentity { op },
            SlotState::Held { .. } => Ignored::Duplicate { op },
            SlotState::Known => match self.fill_missing_body(prepare, false, ctx) {
                Ok(()) => return,
                Err(reason) => reason,
            },
        };
        sender.ignore(reason, ctx);
        // A checkpointed op is committed, so it matches this view's log.
        if (is_known || op <= self.checkpoint()) && self.may_ack(op, self.mutations) {
            self.send_ack(op, checksum, ctx);
        }
    }

    /// Stores a missing body in the log and starts its WAL write, or returns why it was rejected.
    pub(super) fn fill_missing_body(
        &mut self,
        prepare: &Rc<Prepare>,
        repair: bool,
        ctx: &mut Context<'_>,
    ) -> Result<(), Ignored> {
        let op = prepare.header.op;
        if op > self.journal_limit() {
            let slots = self.knobs.journal_slots;
            return Err(Ignored::JournalFull { slots });
        }
        if self.log.prepare(op).is_none()
            && self.mutation_applies(Mutation::DiscardEntriesBelowHead, ctx)
        {
            return Err(Ignored::Duplicate { op });
        }
        let is_from_another_log = self.is_from_another_log(&prepare.header);
        let is_in_gap = is_from_another_log && self.log.state(op) == SlotState::Missing;
        let mut filled = match is_from_another_log {
            true => Err(FillError::ChecksumMismatch),
            false => self.log.fill(prepare),
        };
        if filled == Err(FillError::ChecksumMismatch)
            && self.log.prepare(op).is_none()
            && self.mutation_applies(Mutation::SkipRepairChecksum, ctx)
        {
            filled = self.log.fill_unchecked(prepare);
        }
        filled.map_err(|unfilled| match unfilled {
            FillError::Duplicate => Ignored::Duplicate { op },
            FillError::ChecksumMismatch if !is_in_gap => Ignored::OtherIdentity { op },
            FillError::ChecksumMismatch | FillError::AboveHead => Ignored::Gap {
                op,
                head: self.log.head(),
            },
            FillError::BelowFloor => Ignored::Contained {
                op,
                checkpoint: self.log.floor(),
            },
        })?;
        ctx.emit(ProtocolEvent::Filled {
            op,
            checksum: prepare.header.checksum,
            repair,
        });
        self.write_prepare(prepare, ctx);
        self.verify_hash_chain(ctx);
        self.execute(ctx);
        self.finish_view_start(ctx);
        Ok(())
    }

    /// Whether an entry would fill a gap from the commit point up, although it is not in our log. The suffix
    /// lists every such op that `log_view` inherited, and a DoViewChange presents them all as that view's.
    fn is_from_another_log(&self, header: &Header) -> bool {
        let head = self.log.head();
        (self.commit_max.min(head)..=head).contains(&header.op)
            && match self.log.state(header.op) {
                SlotState::Missing => header.view != self.log_view,
                // The header is that log's, even if a gap above it keeps the hash chain from proving so.
                SlotState::Known => self.log.identity(header.op) != Some(header.checksum),
                SlotState::Held { .. } | SlotState::Checkpointed => false,
            }
    }

    pub(super) fn on_heartbeat(&mut self, sender: Sender, commit_max: Op, ctx: &mut Context<'_>) {
        self.abdicate_if_behind(sender, commit_max, ctx);
        if self.accept_from_primary(sender, ctx) && self.count_as_heartbeat(commit_max, ctx) {
            self.learn_commit(commit_max, ctx);
            self.forward_heartbeat(ctx);
        }
    }

    /// Returns whether a message is from the primary of its view and we are in normal status.
    fn accept_from_primary(&mut self, sender: Sender, ctx: &mut Context<'_>) -> bool {
        if sender.replica != sender.view.primary(self.config.replica_count) {
            sender.ignore(Ignored::NotFromPrimary, ctx);
            return false;
        }
        if self.status() != Status::Normal {
            sender.ignore(self.wrong_status(), ctx);
            return false;
        }
        true
    }

    /// Resets the heartbeat timeout and withdraws our vote to leave the view. If the primary has
    /// lost its log, votes to leave instead, and returns false if that completes a quorum.
    fn count_as_heartbeat(&mut self, commit_max: Op, ctx: &mut Context<'_>) -> bool {
        self.reset_heartbeat_timeout();
        self.phase.commit_reports.record_announced(commit_max);
        self.watch_primary_commit(commit_max, ctx);
        self.status() == Status::Normal
    }

    pub(super) fn learn_commit(&mut self, commit_max: Op, ctx: &mut Context<'_>) {
        precondition!(
            self,
            ctx,
            self.is_normal_backup(),
            "only a backup in normal status may take a commit number from a peer"
        );
        self.commit_max = self.commit_max.max(commit_max);
        // Execute even if `commit_max` is unchanged, because an entry can arrive after its commit.
        self.execute(ctx);
        if commit_max > self.log.head() {
            self.record_lag(commit_max);
        }
    }
}

#[cfg(test)]
mod tests;
