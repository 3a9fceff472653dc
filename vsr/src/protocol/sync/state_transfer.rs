//! The receiving side of state transfer (protocol section 7). A replica fetches a snapshot in
//! chunks when peers no longer have the bodies that it needs, or the view's log starts beyond its
//! own WAL.
//!
//! One rule makes a transfer finish: a timeout never discards progress. Each peer pins one snapshot
//! for the receiver, which keeps the chunks of every snapshot on offer. A timeout only changes which
//! peer is asked next, so the transfer completes if one peer stays up and responds, however slowly.
//!
//! The receiver must not drop an entry until the snapshot that replaces it is durable.
//!
//! A snapshot becomes too old only if the receiver adopts a longer log, so it asks for none during
//! the transfer. It prefers a snapshot within one WAL of its head, but in the end takes any that
//! advances it, because the only reachable peer may be lagging too.
//!
//! A rebuilding replica still asks for logs meanwhile, but adopts only that of a newer view.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::{Checksum, Op, REPLICAS_MAX, ReplicaId, View};
use crate::protocol::entry::Header;
use crate::protocol::events::mark::Mark;
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::events::reason::{Ignored, TransferCause, TransferEnd};
use crate::protocol::events::snapshot::SnapshotEvent;
use crate::protocol::membership::is_beyond;
use crate::protocol::message::Message;
use crate::protocol::mutation::Mutation;
use crate::protocol::replica::{Context, Replica, Sender};
use crate::protocol::sync::snapshot::{Snapshot, SnapshotManifest};
use crate::protocol::timeout::Timer;

/// The state of an incoming state transfer.
#[derive(Debug, Default)]
pub(in crate::protocol) struct Transfer {
    /// The replica needs a snapshot at this op or later, unless it has already executed this op.
    wanted: Op,
    /// The snapshot that each peer has pinned for us.
    offers: [Option<Rc<SnapshotManifest>>; REPLICAS_MAX as usize],
    /// One for each snapshot from which chunks were requested.
    downloads: Vec<Download>,
    /// The peer that was last asked for chunks.
    source: u8,
    /// Whether the source has sent anything new since our last request.
    made_progress: bool,
    /// The timeouts since the last offer or chunk of a sufficient snapshot.
    timeouts: u8,
    request: Option<ChunkRequest>,
}

/// A snapshot that is being fetched, and the chunks received so far.
#[derive(Debug)]
struct Download {
    target: Rc<SnapshotManifest>,
    chunks: Vec<Option<Rc<[u8]>>>,
    have: u32,
}

/// A chunk request that has not been fully answered.
#[derive(Clone, Copy, Debug)]
struct ChunkRequest {
    snapshot: Checksum,
    first: u32,
    count: u32,
    sent_at: u64,
}

impl Download {
    /// Starts fetching `target`, reusing any identical chunks of the other downloads.
    fn new(target: Rc<SnapshotManifest>, others: &[Self]) -> Self {
        let find = |checksum: &Checksum| others.iter().find_map(|other| other.chunk(*checksum));
        let chunks: Vec<_> = target.chunks.iter().map(find).collect();
        let have = chunks.iter().flatten().count();
        Self {
            have: u32::try_from(have).unwrap_or(u32::MAX),
            target,
            chunks,
        }
    }

    fn chunk(&self, checksum: Checksum) -> Option<Rc<[u8]>> {
        let index = self.target.chunks.iter().position(|it| *it == checksum)?;
        self.chunks[index].clone()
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

    /// Returns the first index and length of the lowest run of missing chunks, up to `limit`.
    fn lowest_gap(&self, limit: u32) -> (u32, u32) {
        let missing = |index: &u32| !self.has(*index);
        let first = (0..self.target.len()).find(missing).unwrap_or_default();
        let run = (first..self.target.len()).take_while(missing).count();
        let count = u32::try_from(run).unwrap_or(u32::MAX).min(limit);
        (first, count)
    }
}

impl Transfer {
    pub(in crate::protocol) fn is_active(&self) -> bool {
        !self.downloads.is_empty()
    }

    pub(in crate::protocol) fn has_offers(&self) -> bool {
        self.offers.iter().any(Option::is_some)
    }

    /// Whether a snapshot from a later configuration than that of `view` is on offer.
    pub(in crate::protocol) fn has_offer_beyond(&self, view: View) -> bool {
        self.offers
            .iter()
            .flatten()
            .any(|it| is_beyond(&it.header, view))
    }

    pub(in crate::protocol) fn end_offers(&mut self) {
        self.offers = Default::default();
    }

    /// Stops waiting for a snapshot newer than `checkpoint`.
    pub(in crate::protocol) fn want_at_most(&mut self, checkpoint: Op) {
        self.wanted = self.wanted.min(checkpoint);
    }

    /// The download with the most chunks.
    fn furthest_download(&self) -> Option<&Download> {
        self.downloads.iter().max_by_key(|download| download.have)
    }

    fn download(&self, snapshot: Checksum) -> Option<&Download> {
        let mut downloads = self.downloads.iter();
        downloads.find(|download| download.target.checksum == snapshot)
    }

    fn is_offered(&self, snapshot: Checksum) -> bool {
        let mut offers = self.offers.iter().flatten();
        offers.any(|offer| offer.checksum == snapshot)
    }

    /// Selects the peer to fetch from and returns its offer. Moves to the next if it has stalled.
    fn select_source(&mut self) -> Option<Rc<SnapshotManifest>> {
        let first = self.source + u8::from(!self.made_progress);
        let mut peers = (first..first + REPLICAS_MAX).map(|peer| peer % REPLICAS_MAX);
        self.source = peers.find(|&peer| self.offers[usize::from(peer)].is_some())?;
        self.offers[usize::from(self.source)].clone()
    }
}

impl Replica {
    // Deciding whether a snapshot is needed.

    /// Whether this replica is waiting for a state transfer. Log repair may still make that unnecessary.
    #[must_use]
    pub fn needs_snapshot(&self) -> bool {
        self.commit_min < self.transfer.wanted || self.commit_min < self.log.floor()
    }

    /// Whether it needs a snapshot of its own configuration, and may fetch one now.
    pub(super) fn awaits_snapshot(&self) -> bool {
        self.may_repair() && self.needs_snapshot() || self.is_spare_without_state()
    }

    /// During a state transfer, returns (snapshot op, chunks received, total chunks).
    #[must_use]
    pub fn transfer_progress(&self) -> Option<(Op, u32, u32)> {
        let download = self.transfer.furthest_download()?;
        Some((download.target.op(), download.have, download.target.len()))
    }

    /// The highest op that this replica could execute without fetching anything.
    pub(in crate::protocol) fn executable_through(&self) -> Op {
        if self.commit_min < self.log.floor() {
            return self.commit_min;
        }
        self.log.held_through()
    }

    /// The oldest checkpoint from which repair can reach the head: the WAL must hold every op between.
    fn oldest_sufficient_checkpoint(&self) -> Op {
        let slots = u64::from(self.knobs.journal_slots);
        Op(self.log.head().0.saturating_sub(slots)).max(self.transfer.wanted)
    }

    /// The oldest checkpoint worth fetching. Once every peer has had its turn to supply a sufficient
    /// one, any that advances this replica will do, although another transfer must follow it.
    fn oldest_useful_checkpoint(&self) -> Op {
        let advances = self.checkpoint().max(self.commit_min.next());
        if self.transfer.timeouts >= self.member_count() {
            return advances;
        }
        advances.max(self.oldest_sufficient_checkpoint())
    }

    pub(in crate::protocol) fn require_snapshot(
        &mut self,
        wanted: Op,
        cause: TransferCause,
        ctx: &mut Context<'_>,
    ) {
        let wanted = wanted.max(self.commit_min.next());
        if wanted > self.transfer.wanted {
            self.transfer.wanted = wanted;
            self.transfer.timeouts = 0;
            ctx.emit_snapshot_event(SnapshotEvent::TransferStarted { wanted, cause });
        }
    }

    /// Handles a peer's report that the op we requested has left its WAL for its checkpoint.
    pub(in crate::protocol) fn on_op_overwritten(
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
    pub(in crate::protocol) fn skip_ahead_if_out_of_reach(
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
        // A snapshot that was just installed frees its slots as soon as the superblock is written.
        let limit = self.journal_limit().max(Op(self.checkpoint.op().0 + slots));
        let is_far = head > limit || reach.0 + slots < head.0;
        // The head's writer had a checkpoint within one WAL of it, even if the primary has none.
        let lowest = head.0.saturating_sub(slots);
        let interval = self.knobs.checkpoint_interval();
        let checkpoint = checkpoint.max(Op(lowest.div_ceil(interval) * interval));
        if has_gap && is_far && checkpoint > self.commit_min {
            let cause = TransferCause::LogAhead { head, checkpoint };
            self.require_snapshot(Op(lowest), cause, ctx);
        }
    }

    /// Requests another snapshot if the cluster advanced too far during the last state transfer.
    pub(in crate::protocol) fn require_snapshot_if_still_behind(&mut self, ctx: &mut Context<'_>) {
        let (first, head) = (self.log.proven_from(), self.log.head());
        if head > self.journal_limit() {
            self.require_snapshot_if_out_of_reach(first, head, Op(0), ctx);
        }
    }

    // Fetching.

    /// Cancels the outstanding request, and keeps the offers and the chunks received so far.
    pub(in crate::protocol) fn pause_transfer(&mut self) {
        self.transfer.request = None;
        self.timers.stop(Timer::StateRetry);
    }

    /// Requests the next chunks, and more offers if the last request brought nothing. Does nothing
    /// while a response is pending.
    pub(in crate::protocol) fn transfer_step(&mut self, ctx: &mut Context<'_>) {
        if self.timers.is_running(Timer::StateRetry)
            || self.snapshots.has_pending_beyond(self.commit_min)
        {
            return;
        }
        let wanted = self.oldest_useful_checkpoint();
        for offer in &mut self.transfer.offers {
            offer.take_if(|offer| offer.op() < wanted && !is_beyond(&offer.header, self.view));
        }
        let offer = self.transfer.select_source();
        if let Some(offer) = &offer {
            self.start_download(offer, ctx);
        }
        let mut downloads = self.transfer.downloads.iter();
        if let Some(download) =
            downloads.find(|it| it.is_complete() && self.transfer.is_offered(it.target.checksum))
        {
            let chunks: Vec<_> = download.chunks.iter().flatten().cloned().collect();
            if let Some(snapshot) = download.target.assemble(&chunks) {
                return self.write_snapshot(Rc::new(snapshot), ctx);
            }
            self.abandon_transfer(TransferEnd::OtherContent, ctx);
        }
        if !std::mem::take(&mut self.transfer.made_progress) || offer.is_none() {
            self.request_missing_offers(wanted, ctx);
        }
        if let Some(offer) = offer {
            self.request_chunks(offer.checksum, ctx);
        }
        let wait = self.knobs.repair_retry_ticks;
        let ticks = wait + self.draw_jitter(wait);
        self.timers.start(Timer::StateRetry, ticks);
    }

    /// Asks each peer without an offer for one, preferably of the snapshot that we have most of.
    fn request_missing_offers(&self, wanted: Op, ctx: &mut Context<'_>) {
        let furthest = self
            .transfer
            .furthest_download()
            .map(|download| &download.target);
        let pinned = furthest
            .filter(|it| it.op() >= wanted)
            .map(|it| it.checksum);
        for to in self.snapshot_sources().iter() {
            if to != self.config.replica && self.transfer.offers[usize::from(to.0)].is_none() {
                self.send(to, Message::RequestStateTransfer { wanted, pinned }, ctx);
            }
        }
    }

    /// Starts fetching the source's snapshot, unless that has already begun. Downloads that no peer
    /// offers any more are dropped once their identical chunks have been reused.
    fn start_download(&mut self, target: &Rc<SnapshotManifest>, ctx: &mut Context<'_>) {
        if self.transfer.download(target.checksum).is_some() {
            return;
        }
        let mut others = std::mem::take(&mut self.transfer.downloads);
        let mut download = Download::new(Rc::clone(target), &others);
        if download.have > 0 && self.mutation_applies(Mutation::UnpinnedSnapshot, ctx) {
            download = Download::new(download.target, &[]);
        }
        others.retain(|other| {
            let is_offered = self.transfer.is_offered(other.target.checksum);
            if !is_offered {
                let (op, because) = (other.target.op(), TransferEnd::TargetGone);
                ctx.emit_snapshot_event(SnapshotEvent::TransferAbandoned { op, because });
            }
            is_offered
        });
        ctx.emit_snapshot_event(SnapshotEvent::TransferPinned {
            op: target.op(),
            from: ReplicaId(self.transfer.source),
            chunks: target.len(),
            kept: download.have,
        });
        others.push(download);
        self.transfer.downloads = others;
    }

    fn request_chunks(&mut self, snapshot: Checksum, ctx: &mut Context<'_>) {
        let Some(download) = self.transfer.download(snapshot) else {
            return;
        };
        let (first, count) = download.lowest_gap(self.knobs.repair_chunk_max);
        let chunk_bytes = download.target.chunk_bytes;
        let request = |count| Message::RequestStateChunk {
            snapshot,
            chunk_bytes,
            first,
            count,
        };
        let source = ReplicaId(self.transfer.source);
        self.send(source, request(count), ctx);
        // The primary postpones abdication even if it is not the source.
        if source != self.primary() && !self.is_primary() {
            self.send(self.primary(), request(0), ctx);
        }
        self.transfer.request = Some(ChunkRequest {
            snapshot,
            first,
            count,
            sent_at: self.timers.now(),
        });
    }

    pub(in crate::protocol) fn on_state_retry_due(&mut self, ticks: u32, ctx: &mut Context<'_>) {
        self.pause_transfer();
        if self.awaits_snapshot() || self.is_joining() {
            ctx.emit(ProtocolEvent::TimerFired {
                timer: Timer::StateRetry,
                ticks,
            });
            self.transfer.timeouts = self.transfer.timeouts.saturating_add(1);
        }
        self.repair_step(ctx);
    }

    /// Records a peer's offer. If we were waiting for an offer, or for chunks of a snapshot that this
    /// peer no longer has, the transfer continues at once.
    pub(in crate::protocol) fn on_state_target(
        &mut self,
        sender: Sender,
        target: Rc<SnapshotManifest>,
        ctx: &mut Context<'_>,
    ) {
        if sender.view.configuration() > self.view.configuration() {
            return self.on_later_snapshot(sender, target, ctx);
        }
        // An op of this configuration has committed, so enough members have entered, and none need keep the handover's snapshot.
        if target.header.view >= self.view.base()
            && self.is_restoring_handover()
            && self.is_durable()
        {
            return self.finish_rebuild_as_spare(ctx);
        }
        let is_handover =
            target.header.hands_over_to().map(|it| it.base()) == Some(self.view.base());
        let is_awaited = self.awaits_snapshot() || is_handover && self.is_restoring_handover();
        if !is_awaited || self.snapshots.has_pending_beyond(self.commit_min) {
            return sender.ignore(Ignored::StateUnasked, ctx);
        }
        let (head, ours) = (target.op(), self.oldest_useful_checkpoint());
        let peer = sender.replica.0;
        if head < ours {
            self.transfer.offers[usize::from(peer)] = None;
            return sender.ignore(Ignored::NothingNew { head, ours }, ctx);
        }
        if self.forfeit_if_behind(sender.replica, head, ctx) {
            return;
        }
        if head >= self.oldest_sufficient_checkpoint() {
            self.transfer.timeouts = 0;
        }
        self.accept_offer(sender.replica, target, ctx);
    }

    pub(in crate::protocol) fn accept_offer(
        &mut self,
        ReplicaId(peer): ReplicaId,
        target: Rc<SnapshotManifest>,
        ctx: &mut Context<'_>,
    ) {
        let transfer = &mut self.transfer;
        let is_pending =
            |request: ChunkRequest| transfer.source != peer || request.snapshot == target.checksum;
        let has_pending_request = transfer.request.is_some_and(is_pending);
        transfer.offers[usize::from(peer)] = Some(target);
        if !has_pending_request {
            transfer.source = peer;
            transfer.made_progress = true;
            self.pause_transfer();
            self.transfer_step(ctx);
        }
    }

    pub(in crate::protocol) fn on_state_chunk(
        &mut self,
        sender: Sender,
        snapshot: Checksum,
        index: u32,
        bytes: Rc<[u8]>,
        ctx: &mut Context<'_>,
    ) {
        let is_awaited = self.needs_snapshot() || self.is_joining();
        let member_count = self.member_count();
        let sufficient = self.oldest_sufficient_checkpoint();
        let transfer = &mut self.transfer;
        let mut downloads = transfer.downloads.iter_mut();
        let download = downloads.find(|it| it.target.checksum == snapshot && !it.has(index));
        let Some(download) = download.filter(|_| is_awaited) else {
            return sender.ignore(Ignored::StateUnasked, ctx);
        };
        let position = usize::try_from(index).unwrap_or(usize::MAX);
        if download.target.chunks.get(position) != Some(&checksum_bytes(&bytes)) {
            return sender.ignore(Ignored::OtherPart { index }, ctx);
        }
        download.chunks[position] = Some(bytes);
        download.have += 1;
        ctx.emit_snapshot_event(SnapshotEvent::TransferChunk {
            op: download.target.op(),
            index,
            have: download.have,
            of: download.target.len(),
        });
        if download.target.op() >= sufficient {
            transfer.timeouts = 0;
        }
        self.marks
            .hit_if(transfer.timeouts >= member_count, Mark::OlderSnapshot);
        transfer.made_progress |= sender.replica.0 == transfer.source;
        let request = transfer.request.filter(|it| it.snapshot == snapshot);
        let is_answered =
            |it: ChunkRequest| (it.first..it.first + it.count).all(|index| download.has(index));
        if download.is_complete() || request.is_some_and(is_answered) {
            self.pause_transfer();
            self.repair_step(ctx);
        } else if let Some(request) = request {
            let wait = self.trailing_ticks(request.sent_at);
            self.timers.start(Timer::StateRetry, wait);
        }
    }

    /// Discards the offers and the chunks received so far.
    pub(in crate::protocol) fn abandon_transfer(
        &mut self,
        because: TransferEnd,
        ctx: &mut Context<'_>,
    ) {
        self.pause_transfer();
        self.transfer.end_offers();
        for download in std::mem::take(&mut self.transfer.downloads) {
            let op = download.target.op();
            ctx.emit_snapshot_event(SnapshotEvent::TransferAbandoned { op, because });
        }
    }

    /// Installs a durable fetched snapshot and restarts the log there. Returns false if malformed.
    pub(in crate::protocol) fn install_fetched_snapshot(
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
        true
    }

    /// Continues the rebuild or the catch-up that waited for a snapshot. That must be the checkpoint by now, so
    /// that the superblock which ends a rebuild references it.
    pub(in crate::protocol) fn resume_after_transfer(&mut self, ctx: &mut Context<'_>) {
        self.rebuild_step(ctx);
        if self.is_normal_backup() && !self.is_spare() {
            self.phase.known_view_head = self.phase.known_view_head.max(self.commit_max);
            self.on_probe_due(ctx);
        }
    }
}

#[cfg(test)]
mod tests;
