//! Formatting, recovery from disk, and finding the current primary (protocol section 6). Recovery must never
//! execute or discard an entry whose status is unverified.
//!
//! If the two WAL rings hold different entries for one op, the replica waits until the hash chain proves the
//! one in the prepare ring, and then rewrites the slot, even if it executed that entry at boot. Until then
//! it does not serve the entry, which may be the only copy.

mod backoff;
pub(super) mod earlier_acks;
pub(super) mod identity;
pub(super) mod rebuilding;

use std::rc::Rc;

use crate::ids::{Incarnation, Op, ReplicaId, View};
use crate::prng::Rng;
use crate::protocol::config::ReplicaConfig;
use crate::protocol::entry::{Header, Prepare};
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, LeaveCause, TransferCause};
use crate::protocol::kind::MessageKind;
use crate::protocol::message::{Message, StartView};
use crate::protocol::mutation::{Mutation, Rules};
use crate::protocol::recovery::earlier_acks::EarlierAcks;
use crate::protocol::replica::assertions::precondition;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::status::Status;
use crate::protocol::superblock::{Checkpoint, Durability, Superblock};
use crate::protocol::sync::snapshot::Snapshot;
use crate::protocol::timeout::Timer;

/// The data read from a replica's disk at boot.
#[derive(Debug)]
pub struct Recovered {
    pub superblock: Superblock,
    /// Every readable prepare in the WAL, in ascending op order.
    pub prepares: Vec<Rc<Prepare>>,
    /// The corrupt WAL slots, in ascending op order.
    pub damaged: Vec<DamagedSlot>,
    /// The snapshot that the superblock references, if it is readable.
    pub snapshot: Option<Rc<Snapshot>>,
}

/// A WAL slot whose prepare is unreadable or disagrees with its redundant header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DamagedSlot {
    /// The op that maps to the slot.
    pub op: Op,
    /// The slot's redundant header, if it is readable.
    pub header: Option<Rc<Header>>,
}

impl Replica {
    /// Returns the superblock of a new disk: view 0, an empty log and `persisted` durability.
    #[must_use]
    pub fn format(config: ReplicaConfig) -> Superblock {
        Superblock {
            sequence: 1,
            replica: config.replica,
            replica_count: config.replica_count,
            group: config.group,
            durability: Durability::Persisted,
            incarnation: Incarnation(1),
            view: View(0),
            log_view: View(0),
            commit_max: Op(0),
            checkpoint: Checkpoint::root(config.group),
            lives: Default::default(),
            rebuilding: false,
            rebuilt: None,
            suffix: Rc::from([]),
        }
    }

    /// Starts a replica on a freshly formatted disk, directly in normal status.
    pub fn start(
        config: ReplicaConfig,
        rules: impl Into<Rules>,
        superblock: Superblock,
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let mut replica = Self::new(config, rules.into(), superblock, jitter);
        replica.timers.set_now(ctx.now_ticks);
        replica.transition_to_normal_from_format(ctx);
        replica
    }

    /// Restarts a replica from its disk, which must match its configuration
    /// ([`Superblock::matches_config`]). The replica executes its proven, committed ops and enters
    /// recovering status. It persists its new incarnation before it probes its peers.
    pub fn boot(
        config: ReplicaConfig,
        rules: impl Into<Rules>,
        recovered: Recovered,
        jitter: Rng,
        ctx: &mut Context<'_>,
    ) -> Self {
        let mut replica = Self::new(config, rules.into(), recovered.superblock, jitter);
        replica.timers.set_now(ctx.now_ticks);
        replica.renew_incarnation(ctx);
        // Ops acked from memory are gone, and the replica cannot tell how many there were.
        let mut lost_memory = replica.acks_from_memory();
        if lost_memory && replica.mutation_applies(Mutation::NackAfterLosingMemory, ctx) {
            lost_memory = false;
        }
        replica.recover_log(&recovered.prepares, &recovered.damaged, ctx);
        // Corruption above the head may hide entries that were acked.
        let is_head_uncertain = replica.log.damaged_max() > Some(replica.log.head());
        replica.earlier_acks = EarlierAcks::Unconfirmed {
            lost_memory,
            is_head_uncertain,
        };
        if is_head_uncertain {
            replica.marks.hit(Mark::UncertainHead);
            replica.transition_to_recovering_head(ctx);
        }
        let lowest = replica.log.floor().0 + 1;
        let unproven = replica.log.proven_from().0.saturating_sub(lowest);
        ctx.emit(ProtocolEvent::Booted {
            incarnation: replica.incarnation,
            view: replica.view,
            log_view: replica.log_view,
            head: replica.log.head(),
            unproven: u32::try_from(unproven).unwrap_or(u32::MAX),
        });
        replica.restore_checkpoint(recovered.snapshot, ctx);
        if replica.needs_snapshot() {
            let (head, checkpoint) = (replica.log.head(), replica.log.floor());
            let wanted = Op(head
                .0
                .saturating_sub(u64::from(replica.knobs.journal_slots)));
            replica.require_snapshot(wanted, TransferCause::LogAhead { head, checkpoint }, ctx);
        }
        if replica.durable.rebuilding {
            replica.transition_to_rebuilding(ctx);
        }
        let is_behind = replica.commit_min < replica.commit_max;
        if !(is_behind && replica.mutation_applies(Mutation::ExecuteNothingAtBoot, ctx)) {
            replica.execute(ctx);
        }
        replica.write_superblock(ctx);
        replica.resume_announcing();
        replica
    }

    /// Rebuilds the in-memory log from the superblock's suffix and the WAL. Above the suffix, only
    /// entries prepared in `log_view` are kept. Entries below it stay unproven until the hash chain
    /// reaches them, and checkpointed entries are only tracked for repair.
    fn recover_log(
        &mut self,
        prepares: &[Rc<Prepare>],
        damaged: &[DamagedSlot],
        ctx: &mut Context<'_>,
    ) {
        let durable = Rc::clone(&self.durable);
        let suffix = durable.log();
        let suffix_first = suffix.first().map_or(Op(1), |header| header.op);
        let suffix_head = self.durable.head();
        if suffix_first > self.journal_limit().next() {
            self.marks.hit(Mark::SuffixBeyondWal);
            self.log.skip_to(suffix_first.previous());
        }
        for header in suffix {
            self.log.insert_header(header);
        }
        let ends_at_gap = self.mutations.contains(Mutation::TruncateAtGap);
        let mut is_cut = false;
        for prepare in prepares {
            self.track_wal_body(prepare);
            let header = &prepare.header;
            if header.op <= self.log.floor() {
                self.log.track_in_wal(header);
                continue;
            }
            let belongs = if header.op > suffix_head {
                let is_ours = header.view == self.log_view;
                let is_beyond = ends_at_gap && !self.has_no_empty_slot_before(header.op, damaged);
                if is_ours && is_beyond && !is_cut {
                    is_cut = self.mutation_applies(Mutation::TruncateAtGap, ctx);
                }
                is_ours && !is_beyond
            } else if header.op >= suffix_first {
                self.log.identity(header.op) == Some(header.checksum)
            } else {
                true
            };
            if belongs {
                self.log.insert_recovered(Rc::clone(prepare));
            }
        }
        for slot in damaged.iter().filter(|_| !durable.has_just_entered()) {
            if self.held_only_a_truncated_entry(slot) {
                self.marks.hit(Mark::TornOverwrite);
                continue;
            }
            self.log.mark_damaged(slot.op);
            if let Some(header) = &slot.header
                && header.op > suffix_head
                && header.view == self.log_view
            {
                self.log.insert_header(header);
            }
        }
        self.log.set_proven_from(self.log.head());
        // Entries that contradict the hash chain become gaps. Boot emits no events for them.
        self.log.prove(self.commit_min);
    }

    /// Whether an unreadable slot has the header of an entry that the durable log excludes. An ack follows the header
    /// write, so no replacement was acked. Without this, tearing the same overwrite on a quorum stalls it forever.
    fn held_only_a_truncated_entry(&self, slot: &DamagedSlot) -> bool {
        let is_truncated = slot.header.as_ref().is_some_and(|header| {
            let mut suffix = self.durable.suffix.iter();
            header.op > self.durable.head() && header.view < self.log_view
                || suffix.any(|it| it.op == header.op && it.checksum != header.checksum)
        });
        // A readable new entry in the slot stays damaged, so its header is written before its ack.
        is_truncated && self.log.prepare(slot.op).is_none()
    }

    /// Whether every slot between the head and `op` is corrupt rather than empty.
    fn has_no_empty_slot_before(&self, op: Op, damaged: &[DamagedSlot]) -> bool {
        let is_damaged = |between| damaged.iter().any(|slot| slot.op == Op(between));
        (self.log.head().0 + 1..op.0).all(is_damaged)
    }

    // Sending probes.

    pub(super) fn begin_probing(&mut self, ctx: &mut Context<'_>) {
        if self.phase.probe_attempts > 0 {
            return;
        }
        if self.member_count() == 1 {
            // A single replica has no peers to probe.
            self.phase.probe_attempts = self.knobs.probe_attempts_max + 1;
            self.vote_to_leave(LeaveCause::ProbesUnanswered { attempts: 0 }, ctx);
            return;
        }
        self.on_probe_due(ctx);
    }

    pub(super) fn on_probe_due(&mut self, ctx: &mut Context<'_>) {
        self.resend_commit_report(ctx);
        match self.status() {
            Status::Recovering | Status::RecoveringHead => self.probe_all(ctx),
            Status::Rebuilding => self.send_request_rebuild(ctx),
            Status::ViewChange if !self.is_primary() => self.probe_view(ctx),
            // A longer log is useless while the replica is waiting for a snapshot.
            Status::Normal
                if (self.phase.known_view_head > self.log.head()
                    || self.has_voted()
                    || self.earlier_acks.is_unconfirmed())
                    && !self.is_primary()
                    && !self.needs_snapshot() =>
            {
                self.probe_view(ctx);
            }
            Status::Normal => self.phase.probe_attempts = 0,
            Status::ViewChange => {}
        }
    }

    fn probe_all(&mut self, ctx: &mut Context<'_>) {
        let attempts = self.count_probe(ctx);
        let anyone = attempts > 0;
        let recovering = true;
        let message = Message::RequestStartView { recovering, anyone };
        self.send_to_each(self.probed_machines(attempts), &message, ctx);
        let are_exhausted = self.phase.probe_attempts > self.knobs.probe_attempts_max;
        let probes_on = are_exhausted && self.mutation_applies(Mutation::RecoveringNeverVotes, ctx);
        if !probes_on && self.can_vote() {
            self.vote_to_leave(LeaveCause::ProbesUnanswered { attempts }, ctx);
        }
    }

    /// Requests the view's log from the primary, or from all replicas if it does not respond.
    fn probe_view(&mut self, ctx: &mut Context<'_>) {
        let attempts = self.count_probe(ctx);
        let is_behind = self.phase.known_view_head > self.log.head() && attempts > 0;
        let anyone = self.has_voted() || self.status() == Status::Normal && is_behind;
        let message = Message::RequestStartView {
            recovering: false,
            anyone,
        };
        if anyone {
            self.send_to_each(self.probed_machines(attempts), &message, ctx);
        } else {
            self.send(self.primary(), message, ctx);
        }
    }

    /// Asks the sender of a message from a newer view for that view, once per probe interval.
    pub(super) fn request_newer_view(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        if self.mutation_applies(Mutation::NewerViewIgnored, ctx) {
            return;
        }
        let may_drop = sender.kind == MessageKind::Prepare && self.status() == Status::Normal;
        if may_drop && self.mutation_applies(Mutation::TruncateOnNewerView, ctx) {
            let start = StartView {
                commit_max: self.commit_max,
                suffix: Vec::new(),
                answers: Incarnation(0),
                checkpoint: Op(0),
            };
            self.adopt_view(sender.view, &start, ctx);
        }
        self.ask_for_view_log(sender, ctx);
    }

    /// A replica keeps its whole log until the newer view's log arrives. It may have acked ops above its commit
    /// number, and another view change may need them first.
    fn ask_for_view_log(&mut self, sender: Sender, ctx: &mut Context<'_>) {
        let recovering = self.is_recovering();
        let may_ask = self.may_request_newer_view()
            && !self.is_rebuilding()
            && (!recovering || self.is_durable());
        if may_ask {
            self.newer_view_requested_at = Some(self.timers.now());
            let anyone = true;
            let message = Message::RequestStartView { recovering, anyone };
            self.send(sender.replica, message, ctx);
        }
    }

    fn may_request_newer_view(&self) -> bool {
        let wait = u64::from(self.knobs.probe_ticks);
        self.newer_view_requested_at
            .is_none_or(|asked| self.timers.now() >= asked + wait)
    }

    /// Records that the view's log reaches `op`, beyond our head. The replica requests the log if
    /// retransmitted Prepares do not close the gap in time.
    pub(super) fn record_lag(&mut self, op: Op) {
        self.phase.known_view_head = self.phase.known_view_head.max(op);
        self.timers
            .start_if_stopped(Timer::Probe, 2 * self.knobs.prepare_resend_ticks);
    }

    // Responding to probes.

    pub(super) fn on_request_start_view(
        &mut self,
        sender: Sender,
        (recovering, anyone): (bool, bool),
        ctx: &mut Context<'_>,
    ) {
        if sender.view > self.view {
            let reason = Ignored::NewerView {
                view: sender.view,
                ours: self.view,
            };
            return sender.ignore(reason, ctx);
        }
        let is_from_primary = sender.view == self.view && sender.replica == self.primary();
        if recovering && is_from_primary && self.can_vote() {
            return self.vote_to_leave(LeaveCause::PrimaryRestarted, ctx);
        }
        if !self.is_primary() {
            if anyone {
                return self.relay_start_view(sender, ctx);
            }
            let primary = self.primary();
            return sender.ignore(Ignored::NotPrimary { primary }, ctx);
        }
        if self.log_view != self.view || self.withholds_acks() {
            return sender.ignore(self.wrong_status(), ctx);
        }
        if !self.is_durable() {
            return sender.ignore(Ignored::NotDurableYet, ctx);
        }
        self.answer_probe(sender.replica, sender.incarnation, ctx);
    }

    pub(super) fn answer_probe(
        &mut self,
        to: ReplicaId,
        incarnation: Incarnation,
        ctx: &mut Context<'_>,
    ) {
        precondition!(
            self,
            ctx,
            self.log_view == self.view && self.is_durable(),
            "a view's log must be durable before it is shared"
        );
        let start = self.share_log(to, incarnation, ctx);
        self.send(to, Message::StartView(start), ctx);
    }

    fn share_log(
        &self,
        to: ReplicaId,
        answers: Incarnation,
        ctx: &mut Context<'_>,
    ) -> Rc<StartView> {
        let head = self.log.head();
        ctx.emit(ProtocolEvent::ProbeAnswered { to, head });
        Rc::new(self.build_start_view(answers))
    }
}

#[cfg(test)]
mod tests;
