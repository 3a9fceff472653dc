//! The receiving side of state transfer (protocol section 7). A replica fetches a snapshot in
//! chunks when peers no longer have the bodies that it needs, or the view's log starts beyond its
//! own WAL.
//!
//! If the pinned snapshot becomes unavailable, the replica switches to the newest and keeps the
//! chunks that match. It must not drop an entry until the snapshot that replaces it is durable.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::{Checksum, Op, ReplicaId};
use crate::vsr::entry::Header;
use crate::vsr::events::mark::Mark;
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::events::reason::{Ignored, TransferCause, TransferEnd};
use crate::vsr::events::snapshot::SnapshotEvent;
use crate::vsr::kind::MessageKind;
use crate::vsr::message::Message;
use crate::vsr::mutation::Mutation;
use crate::vsr::replica::{Context, Replica, Sender};
use crate::vsr::sync::snapshot::{Snapshot, SnapshotManifest};
use crate::vsr::timeout::Timer;

/// Each switch back to an abandoned snapshot multiplies the timeout for offers, up to `REVERSALS_MAX` times.
const OFFER_BACKOFF: u32 = 4;
const REVERSALS_MAX: u32 = 2;

/// The state of an incoming state transfer.
#[derive(Debug, Default)]
pub(in crate::vsr) struct Transfer {
    /// The replica needs a snapshot at this op or later, unless it has already executed this op.
    wanted: Op,
    pinned: Option<Download>,
    source: Option<ReplicaId>,
    /// A source that did not respond to its last chunk request. Other sources are preferred.
    avoided: Option<ReplicaId>,
    /// Whether the avoided source has offered the pinned snapshot again.
    avoided_has_snapshot: bool,
    /// The newest other snapshot on offer, as a fallback if the pinned one becomes unavailable.
    offer: Option<(ReplicaId, Rc<SnapshotManifest>)>,
    request: Option<ChunkRequest>,
    /// The tick of the last RequestStateTransfer broadcast.
    broadcast_at: u64,
    /// The snapshot that we last switched away from.
    abandoned: Option<Checksum>,
    /// How often we switched back to it, which shows that offers take longer than the retry timeout.
    reversals: u32,
}

/// The snapshot that is being fetched, and the chunks received so far.
#[derive(Debug)]
struct Download {
    target: Rc<SnapshotManifest>,
    chunks: Vec<Option<Rc<[u8]>>>,
    have: u32,
    /// Whether a chunk has arrived since we last considered switching to another snapshot.
    has_progressed: bool,
}

/// A chunk request that has not been fully answered.
#[derive(Clone, Copy, Debug)]
struct ChunkRequest {
    first: u32,
    count: u32,
    sent_at: u64,
    made_progress: bool,
}

impl Download {
    /// Starts fetching `target`, reusing any identical chunks of the previous snapshot.
    fn new(target: Rc<SnapshotManifest>, before: Option<Self>) -> Self {
        let kept: Vec<(Checksum, Rc<[u8]>)> = before.map(Self::into_chunks).unwrap_or_default();
        let find = |checksum: &Checksum| {
            let same = kept.iter().find(|(known, _)| known == checksum);
            same.map(|(_, bytes)| Rc::clone(bytes))
        };
        let chunks: Vec<_> = target.chunks.iter().map(find).collect();
        let have = chunks.iter().flatten().count();
        Self {
            have: u32::try_from(have).unwrap_or(u32::MAX),
            has_progressed: false,
            target,
            chunks,
        }
    }

    fn into_chunks(self) -> Vec<(Checksum, Rc<[u8]>)> {
        let checksums = self.target.chunks.iter().copied();
        let chunks = checksums.zip(self.chunks);
        chunks
            .filter_map(|(checksum, chunk)| Some((checksum, chunk?)))
            .collect()
    }

    fn is_complete(&self) -> bool {
        self.have == self.target.len()
    }

    fn has(&self, index: u32) -> bool {
        let chunk = usize::try_from(index)
            .ok()
            .and_then(|at| self.chunks.get(at));
        chunk.is_none_or(Option::is_some)
    }

    /// Returns the first index and length of the lowest run of missing chunks, limited to `limit`
    /// chunks.
    fn lowest_gap(&self, limit: u32) -> (u32, u32) {
        let missing = |index: &u32| !self.has(*index);
        let first = (0..self.target.len()).find(missing).unwrap_or_default();
        let run = (first..self.target.len()).take_while(missing).count();
        let count = u32::try_from(run).unwrap_or(u32::MAX).min(limit);
        (first, count)
    }
}

impl Transfer {
    pub(in crate::vsr) fn is_active(&self) -> bool {
        self.pinned.is_some() || self.offer.is_some()
    }

    /// Returns the op of the snapshot being fetched, the chunks received and the total number of
    /// chunks.
    pub(in crate::vsr) fn progress(&self) -> Option<(Op, u32, u32)> {
        let pinned = self.pinned.as_ref()?;
        Some((pinned.target.op(), pinned.have, pinned.target.len()))
    }
}

impl Replica {
    // Deciding whether a snapshot is needed.

    /// Whether this replica can catch up only by state transfer.
    #[must_use]
    pub fn needs_snapshot(&self) -> bool {
        self.commit_min < self.transfer.wanted || self.commit_min < self.log.floor()
    }

    /// During a state transfer, returns the snapshot's op, the chunks received and the total number
    /// of chunks.
    #[must_use]
    pub fn transfer_progress(&self) -> Option<(Op, u32, u32)> {
        self.transfer.progress()
    }

    /// The highest op that this replica could execute without fetching anything.
    pub(in crate::vsr) fn executable_through(&self) -> Op {
        if self.commit_min < self.log.floor() {
            return self.commit_min;
        }
        self.log.held_through()
    }

    /// The oldest checkpoint worth fetching. The WAL must be able to hold every op from there to
    /// the head.
    fn oldest_useful_checkpoint(&self) -> Op {
        let slots = u64::from(self.knobs.journal_slots);
        let reaches = Op(self.log.head().0.saturating_sub(slots));
        let ours = self.checkpoint();
        reaches
            .max(self.transfer.wanted)
            .max(ours)
            .max(self.commit_min.next())
    }

    pub(in crate::vsr) fn require_snapshot(
        &mut self,
        wanted: Op,
        cause: TransferCause,
        ctx: &mut Context<'_>,
    ) {
        let wanted = wanted.max(self.commit_min.next());
        if wanted > self.transfer.wanted {
            self.transfer.wanted = wanted;
            ctx.emit_snapshot_event(SnapshotEvent::TransferStarted { wanted, cause });
        }
    }

    /// Handles a peer's report that the first op we requested has left its WAL and is only in its
    /// checkpoint.
    pub(in crate::vsr) fn on_op_overwritten(
        &mut self,
        by: ReplicaId,
        op: Op,
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) {
        if self.forfeit_if_behind(by, checkpoint, ctx) {
            return;
        }
        self.require_snapshot(op, TransferCause::Evicted { by, op }, ctx);
        self.repair_step(ctx);
    }

    /// Prepares to install a view's log. If the gap below that log is larger than the WAL, requests
    /// a snapshot and moves our floor up to the start of that log.
    pub(in crate::vsr) fn skip_ahead_if_out_of_reach(
        &mut self,
        suffix: &[Rc<Header>],
        head: Op,
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) {
        let Some(first) = suffix.first().map(|header| header.op) else {
            return;
        };
        self.require_snapshot_if_out_of_reach(first, head, checkpoint, ctx);
        if self.needs_snapshot() && first > self.journal_limit().next() {
            self.marks.hit(Mark::LogSkipped);
            self.log.skip_to(first.previous());
        }
    }

    /// Requests a snapshot if repair alone cannot connect our log to one that spans `first ..=
    /// head`, because peers have overwritten the gap or our WAL cannot hold it.
    fn require_snapshot_if_out_of_reach(
        &mut self,
        first: Op,
        head: Op,
        checkpoint: Op,
        ctx: &mut Context<'_>,
    ) {
        let slots = u64::from(self.knobs.journal_slots);
        let reach = self.log.held_through();
        let has_gap = reach.next() < first;
        let is_far = head > self.journal_limit() || reach.0 + slots < head.0;
        // The replica that wrote the head had a checkpoint within one WAL length of it, even if the
        // primary has none.
        let lowest = head.0.saturating_sub(slots);
        let interval = self.knobs.checkpoint_interval();
        let checkpoint = checkpoint.max(Op(lowest.div_ceil(interval) * interval));
        if has_gap && is_far && checkpoint > self.commit_min {
            let cause = TransferCause::LogAhead { head, checkpoint };
            self.require_snapshot(Op(lowest), cause, ctx);
        }
    }

    /// Requests another snapshot if the cluster advanced too far during the last state transfer.
    pub(in crate::vsr) fn require_snapshot_if_still_behind(&mut self, ctx: &mut Context<'_>) {
        let (first, head) = (self.log.proven_from(), self.log.head());
        if head > self.journal_limit() {
            self.require_snapshot_if_out_of_reach(first, head, Op(0), ctx);
        }
    }

    // Fetching.

    /// Cancels the outstanding request, and keeps the chunks received so far.
    pub(in crate::vsr) fn pause_transfer(&mut self) {
        self.transfer.request = None;
        self.transfer.source = None;
        self.timers.stop(Timer::StateRetry);
    }

    /// Requests the next chunks, or a snapshot offer if there is no source. Does nothing while a
    /// response is pending.
    pub(in crate::vsr) fn transfer_step(&mut self, ctx: &mut Context<'_>) {
        let is_waiting = self.transfer.request.is_some()
            || self.timers.is_running(Timer::StateRetry)
            || self.snapshots.has_pending_beyond(self.commit_min);
        if is_waiting {
            return;
        }
        let lowest = self.oldest_useful_checkpoint();
        let is_too_old = |pinned: &Download| pinned.target.op() < lowest;
        // A source may be left over from an abandoned transfer.
        if self.transfer.pinned.as_ref().is_none_or(is_too_old) {
            self.transfer.source = None;
        }
        match self.transfer.source {
            Some(source) => {
                // Repeat the broadcast, so that the primary keeps its pipeline halved even if it is
                // not the source.
                let interval = u64::from(2 * self.knobs.repair_retry_ticks);
                if self.timers.now() >= self.transfer.broadcast_at + interval {
                    self.request_snapshot_offers(lowest, ctx);
                }
                self.request_chunks(source, ctx);
            }
            None => self.request_snapshot_offers(lowest, ctx),
        }
    }

    fn start_retry(&mut self, backoff: u32) {
        let wait = self.knobs.repair_retry_ticks;
        let jitter = self.draw_jitter(wait);
        // A view change restarts this timer, so it must expire well before a stalled primary steps down.
        let limit = wait.max(self.knobs.abdicate_ticks / 4);
        let ticks = limit.min(wait * backoff) + jitter;
        self.timers.start(Timer::StateRetry, ticks);
    }

    fn request_snapshot_offers(&mut self, wanted: Op, ctx: &mut Context<'_>) {
        self.start_retry(OFFER_BACKOFF.pow(self.transfer.reversals.min(REVERSALS_MAX)));
        self.transfer.broadcast_at = self.timers.now();
        let pinned = self.transfer.pinned.as_ref();
        let pinned = pinned.filter(|pinned| pinned.target.op() >= wanted);
        let pinned = pinned.map(|pinned| pinned.target.checksum);
        self.broadcast(&Message::RequestStateTransfer { wanted, pinned }, ctx);
    }

    fn request_chunks(&mut self, to: ReplicaId, ctx: &mut Context<'_>) {
        let Some(pinned) = &self.transfer.pinned else {
            return;
        };
        let (first, count) = pinned.lowest_gap(self.knobs.repair_chunk_max);
        let message = Message::RequestStateChunk {
            snapshot: pinned.target.checksum,
            chunk_bytes: pinned.target.chunk_bytes,
            first,
            count,
        };
        self.transfer.request = Some(ChunkRequest {
            first,
            count,
            sent_at: self.timers.now(),
            made_progress: false,
        });
        self.start_retry(1);
        self.send(to, message, ctx);
    }

    pub(in crate::vsr) fn on_state_retry_due(&mut self, ctx: &mut Context<'_>) {
        if !self.may_repair() || !self.needs_snapshot() {
            return;
        }
        ctx.emit(ProtocolEvent::TimerFired {
            timer: Timer::StateRetry,
        });
        match self.transfer.request.take() {
            Some(request) if request.made_progress => {}
            Some(_) => {
                self.transfer.avoided = self.transfer.source.take();
                self.transfer.avoided_has_snapshot = false;
            }
            // No other replica has offered the pinned snapshot.
            None => {
                // Switching discards chunks, so a source that is slow but still delivers keeps its turn.
                let pinned = self.transfer.pinned.as_mut();
                let is_only_slow = pinned.is_some_and(|it| std::mem::take(&mut it.has_progressed))
                    && self.transfer.avoided_has_snapshot;
                if let Some((from, target)) = self.transfer.offer.take_if(|_| !is_only_slow) {
                    return self.pin(from, target, ctx);
                }
                let avoided = self.transfer.avoided.take();
                self.transfer.source = avoided.filter(|_| self.transfer.avoided_has_snapshot);
            }
        }
        self.transfer_step(ctx);
    }

    pub(in crate::vsr) fn on_state_target(
        &mut self,
        sender: Sender,
        target: Rc<SnapshotManifest>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::StateTransferTarget;
        let from = Some(sender.replica);
        let is_awaited = self.may_repair()
            && self.needs_snapshot()
            && !self.snapshots.has_pending_beyond(self.commit_min);
        if !is_awaited {
            return self.ignore(kind, from, Ignored::StateUnasked, ctx);
        }
        let (head, ours) = (target.op(), self.oldest_useful_checkpoint());
        if head < ours {
            return self.ignore(kind, from, Ignored::NothingNew { head, ours }, ctx);
        }
        if self.forfeit_if_behind(sender.replica, head, ctx) {
            return;
        }
        let pinned = self.transfer.pinned.as_ref();
        let useful = pinned.filter(|pinned| pinned.target.op() >= ours);
        match useful.map(|pinned| pinned.target.checksum == target.checksum) {
            None => self.pin(sender.replica, target, ctx),
            Some(true) if self.transfer.source.is_none() => {
                if self.transfer.avoided == from {
                    self.transfer.avoided_has_snapshot = true;
                    return;
                }
                self.transfer.source = from;
                self.timers.stop(Timer::StateRetry);
                self.transfer_step(ctx);
            }
            Some(true) => self.ignore(kind, from, Ignored::StateUnasked, ctx),
            Some(false) => self.record_other_offer(sender.replica, target, ctx),
        }
    }

    /// Records an offer of a snapshot other than the pinned one. If it comes from our source, that
    /// source no longer has the pinned snapshot.
    fn record_other_offer(
        &mut self,
        from: ReplicaId,
        target: Rc<SnapshotManifest>,
        ctx: &mut Context<'_>,
    ) {
        let newest = self.transfer.offer.as_ref();
        if newest.is_none_or(|(_, newest)| newest.op() < target.op()) {
            self.transfer.offer = Some((from, target));
        }
        if self.transfer.source == Some(from) {
            self.pause_transfer();
            self.transfer_step(ctx);
        }
    }

    fn pin(&mut self, from: ReplicaId, target: Rc<SnapshotManifest>, ctx: &mut Context<'_>) {
        self.pause_transfer();
        let mut before = self.transfer.pinned.take();
        if let Some(before) = &before {
            let abandoned = self.transfer.abandoned.replace(before.target.checksum);
            self.transfer.reversals += u32::from(abandoned == Some(target.checksum));
            ctx.emit_snapshot_event(SnapshotEvent::TransferAbandoned {
                op: before.target.op(),
                because: TransferEnd::TargetGone,
            });
        }
        before.take_if(|it| it.have > 0 && self.mutation_applies(Mutation::UnpinnedSnapshot, ctx));
        let pinned = Download::new(target, before);
        ctx.emit_snapshot_event(SnapshotEvent::TransferPinned {
            op: pinned.target.op(),
            from,
            chunks: pinned.target.len(),
            kept: pinned.have,
        });
        self.transfer.offer = None;
        self.transfer.avoided = None;
        self.transfer.source = Some(from);
        let is_complete = pinned.is_complete();
        self.transfer.pinned = Some(pinned);
        if is_complete {
            self.assemble_snapshot(ctx);
        } else {
            self.transfer_step(ctx);
        }
    }

    pub(in crate::vsr) fn on_state_chunk(
        &mut self,
        sender: Sender,
        snapshot: Checksum,
        index: u32,
        bytes: Rc<[u8]>,
        ctx: &mut Context<'_>,
    ) {
        let kind = MessageKind::StateChunk;
        let from = Some(sender.replica);
        let is_awaited = self.may_repair() && self.needs_snapshot();
        let pinned = self.transfer.pinned.as_mut();
        let pinned = pinned.filter(|pinned| {
            is_awaited && pinned.target.checksum == snapshot && !pinned.has(index)
        });
        let Some(pinned) = pinned else {
            return self.ignore(kind, from, Ignored::StateUnasked, ctx);
        };
        let position = usize::try_from(index).unwrap_or(usize::MAX);
        if pinned.target.chunks.get(position) != Some(&checksum_bytes(&bytes)) {
            return self.ignore(kind, from, Ignored::OtherPart { index }, ctx);
        }
        pinned.chunks[position] = Some(bytes);
        pinned.have += 1;
        pinned.has_progressed = true;
        ctx.emit_snapshot_event(SnapshotEvent::TransferChunk {
            op: pinned.target.op(),
            index,
            have: pinned.have,
            of: pinned.target.len(),
        });
        if pinned.is_complete() {
            return self.assemble_snapshot(ctx);
        }
        let Some(request) = &mut self.transfer.request else {
            return;
        };
        request.made_progress = true;
        let asked_at = request.sent_at;
        let mut wanted = request.first..request.first + request.count;
        if wanted.all(|index| pinned.has(index)) {
            self.transfer.request = None;
            self.timers.stop(Timer::StateRetry);
            self.transfer_step(ctx);
        } else {
            let wait = self.trailing_ticks(asked_at);
            self.timers.start(Timer::StateRetry, wait);
        }
    }

    /// Assembles the complete snapshot and starts writing it. It is installed once it is durable.
    fn assemble_snapshot(&mut self, ctx: &mut Context<'_>) {
        self.pause_transfer();
        let Some(pinned) = &self.transfer.pinned else {
            return;
        };
        let chunks: Vec<Rc<[u8]>> = pinned.chunks.iter().flatten().cloned().collect();
        match pinned.target.assemble(&chunks) {
            Some(snapshot) => self.write_snapshot(Rc::new(snapshot), ctx),
            None => {
                self.abandon_transfer(TransferEnd::OtherContent, ctx);
                self.transfer_step(ctx);
            }
        }
    }

    /// Stops waiting for a snapshot newer than `checkpoint`, which may no longer exist.
    pub(in crate::vsr) fn cancel_transfer_beyond(&mut self, checkpoint: Op, ctx: &mut Context<'_>) {
        self.transfer.wanted = self.transfer.wanted.min(checkpoint);
        if self
            .transfer
            .progress()
            .is_some_and(|(op, ..)| op > checkpoint)
        {
            self.abandon_transfer(TransferEnd::TargetGone, ctx);
        }
    }

    /// Discards the chunks received so far.
    pub(in crate::vsr) fn abandon_transfer(&mut self, because: TransferEnd, ctx: &mut Context<'_>) {
        self.pause_transfer();
        self.transfer.offer = None;
        if let Some(pinned) = self.transfer.pinned.take() {
            let op = pinned.target.op();
            ctx.emit_snapshot_event(SnapshotEvent::TransferAbandoned { op, because });
        }
    }

    /// Installs a fetched snapshot that is now durable, and moves the log's floor to it. Returns
    /// false if it cannot be decoded.
    pub(in crate::vsr) fn install_fetched_snapshot(
        &mut self,
        snapshot: &Snapshot,
        ctx: &mut Context<'_>,
    ) -> bool {
        let (executed, known) = (self.commit_min, self.commit_max);
        if !self.load_snapshot(snapshot, ctx) {
            return false;
        }
        let op = snapshot.op();
        let header = Rc::clone(&snapshot.header);
        self.log.rebase(header, self.knobs.journal_slots);
        for _ in known.0..self.commit_max.0 {
            self.phase.acks.pop_front();
        }
        self.pause_transfer();
        self.transfer = Transfer::default();
        ctx.emit_snapshot_event(SnapshotEvent::TransferFinished { op, executed });
        self.rebuild_step(ctx);
        if self.is_normal_backup() {
            self.phase.known_view_head = self.phase.known_view_head.max(self.commit_max);
            self.on_probe_due(ctx);
        }
        true
    }
}

#[cfg(test)]
mod tests;
