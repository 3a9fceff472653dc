//! The simulated packet network, with a directed link between each pair of processes. The PRNG is
//! keyed by link, so traffic on one link never changes another's random delays and faults.
//!
//! Each tick, the caller applies actions (`verbs`), drains [`Network::next_due`], passes outgoing
//! packets to [`Network::submit`], and calls [`Network::tick_faults`].

mod blocked;
pub(crate) mod link;
pub mod packet;
pub mod partition;
mod regions;
pub(crate) mod sets;
pub mod verbs;

use vsr::digest::mix;
use vsr::ids::{ClientId, GroupId, Process, ReplicaId};
use vsr::kind::{KindSet, MessageKind};

use crate::prng::{Chance, Draw, Purpose, Rng};
use crate::process_set::{PROCESSES_MAX, ProcessSet};
use crate::regions::{Region, RegionDelays};
use crate::scenario::network::{NetworkOptions, PartitionMode};
use crate::scenario::{Links, Verb};
use crate::sim::network::link::Link;
use crate::sim::network::packet::{
    Arrival, Packet, PacketState, PacketView, Payload, SubmitReport,
};
use crate::sim::network::partition::Partition;
use crate::sim::network::sets::LinkSet;
use crate::trace::PacketOutcome;

/// A clog that ends within this many ticks is only latency.
pub(crate) const BRIEF_CLOG_TICKS: u64 = 100;

#[derive(Clone, Debug)]
pub struct Network<P> {
    pub(super) seed: u64,
    /// Changes the delays of packets, and no random fault. It is zero in any run that a URL describes.
    pub(crate) delay_salt: u64,
    pub(super) replica_count: u8,
    pub(crate) options: NetworkOptions,
    /// A flat matrix over all possible processes, with a row per sender and a column per receiver.
    pub(crate) links: Vec<Link<P>>,
    /// Sorted indices of the links that exist in this cluster.
    pub(crate) link_indices: Vec<usize>,
    /// Links that carry at least one packet.
    pub(crate) busy: LinkSet,
    pub(crate) cursor: Cursor,
    pub(crate) partition: Option<Partition>,
    /// The earliest tick at which a random network partition may begin or end.
    pub(crate) stable_until: u64,
    /// Indices of the links with a random clog.
    pub(crate) clogs: Vec<usize>,
    /// No packet is deliverable before this tick. Reset whenever a link's faults change.
    pub(crate) next_ready: u64,
    /// The link with the most packets in flight since the last `take_fullest`, and that count.
    fullest: Option<(usize, usize)>,
    /// The ticks that regions add to each packet, indexed like `links`. No action changes them.
    region_latency: Vec<u8>,
    region_latency_max: u8,
    /// The two regions of each link that leaves its own, indexed like `links`.
    regions_crossed: Vec<Option<[Region; 2]>>,
    region_delays: RegionDelays,
}

/// Progress through one tick's deliveries, so that the caller can pause between any two.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cursor {
    tick: u64,
    pub(crate) link: usize,
}

/// The start or end of a random network fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NetworkFault {
    PartitionBegan(Partition),
    PartitionEnded(Partition),
    /// A link starts to queue all packets.
    ClogBegan {
        from: Process,
        to: Process,
        /// The duration, starting with the next tick.
        ticks: u64,
    },
    /// A clogged link resumes delivery in the next tick.
    ClogEnded {
        from: Process,
        to: Process,
    },
    /// A link between replicas starts to hold these message types, in addition to any already held.
    HoldBegan {
        from: Process,
        to: Process,
        kinds: KindSet,
    },
    /// A link releases all randomly held message types.
    HoldEnded {
        from: Process,
        to: Process,
    },
}

/// A snapshot of one link's faults and packet counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LinkView {
    pub(crate) from: Process,
    pub(crate) to: Process,
    /// Whether an action cut the link.
    pub(crate) cut: bool,
    /// Whether a random network partition blocks the link.
    pub(crate) partitioned: bool,
    /// Message types that are dropped in at least one group.
    pub(crate) filtered: KindSet,
    /// Message types that are held in at least one group.
    pub(crate) held_kinds: KindSet,
    /// The tick at which a clog ends. [`link::FOR_EVER`] means until healed.
    pub(crate) clogged_until: Option<u64>,
    /// Delay added by an action.
    pub(crate) extra_delay_ticks: u32,
    /// A fixed delay that replaces the random one.
    pub(crate) exact_delay_ticks: Option<u32>,
    /// A loss rate that overrides the network-wide one.
    pub(crate) loss_per_million: Option<u32>,
    /// The number of packets that are not due yet.
    pub(crate) travelling: u32,
    /// The number of due packets blocked by a clog or hold.
    pub(crate) waiting: u32,
}

impl<P: Payload> Network<P> {
    #[must_use]
    pub(crate) fn new(
        seed: u64,
        replica_count: u8,
        client_count: u8,
        options: NetworkOptions,
    ) -> Self {
        let replicas = (0..replica_count).map(|replica| Process::Replica(ReplicaId(replica)));
        let clients = (0..client_count).map(|client| Process::Client(ClientId(client)));
        let processes: Vec<Process> = replicas.chain(clients).collect();
        let mut live = Vec::new();
        for &from in &processes {
            let talks = processes.iter().filter(|&&to| have_link(from, to));
            live.extend(talks.map(|&to| link_index(from, to)));
        }
        let link_count = usize::from(PROCESSES_MAX) * usize::from(PROCESSES_MAX);
        Self {
            seed,
            delay_salt: 0,
            replica_count,
            stable_until: u64::from(options.unpartition_stability_ticks),
            options,
            links: (0..link_count).map(|_| Link::default()).collect(),
            link_indices: live,
            busy: LinkSet::default(),
            cursor: Cursor { tick: 0, link: 0 },
            partition: None,
            clogs: Vec::new(),
            next_ready: 0,
            fullest: None,
            region_latency: vec![0; link_count],
            region_latency_max: 0,
            regions_crossed: vec![None; link_count],
            region_delays: RegionDelays::NONE,
        }
    }

    /// Reseeds future random delays and faults.
    pub(crate) fn set_seed(&mut self, seed: u64) {
        self.seed = seed;
    }

    #[must_use]
    pub(crate) fn options(&self) -> &NetworkOptions {
        &self.options
    }

    /// Changes delays and fault rates from now on. Active faults remain.
    pub(crate) fn set_options(&mut self, options: NetworkOptions) {
        let delays = |options: &NetworkOptions| (options.delay_min_ticks, options.delay_mean_ticks);
        if delays(&options) != delays(&self.options) {
            // A lower latency must take effect at once, not after the slowest packet in flight.
            for &index in &self.link_indices {
                self.links[index].ordered_until = 0;
            }
        }
        self.options = options;
    }

    /// Releases all random holds, so that switching them off also ends their effects.
    pub(crate) fn end_holds(&mut self) {
        self.next_ready = 0;
        for &index in &self.link_indices {
            self.links[index].random.held = KindSet::default();
        }
    }

    /// Sends a packet. `cause` is the number of the event that triggered the send.
    #[inline]
    pub fn submit(
        &mut self,
        now: u64,
        from: Process,
        to: Process,
        payload: P,
        cause: u64,
    ) -> SubmitReport<P> {
        let index = link_index(from, to);
        let link = &mut self.links[index];
        link.originals += 1;
        let draw_key = link.originals;
        self.enqueue(now, index, draw_key, payload, cause, None)
    }

    fn enqueue(
        &mut self,
        now: u64,
        index: usize,
        draw_key: u64,
        payload: P,
        cause: u64,
        original_sent: Option<u64>,
    ) -> SubmitReport<P> {
        let (seed, options) = (self.seed, &self.options);
        let key = [index as u64, draw_key];
        let mut rng = Rng::keyed(seed ^ self.delay_salt, Purpose::Delay, key);
        let min = options.delay_min_ticks.max(1);
        let mut drawn = rng
            .draw()
            .exponential_at_least(min, options.delay_mean_ticks);
        let mut order = rng.next_u64();
        if self.region_delays.ticks_max() > 0 {
            drawn += self.draw_region_delay(now, index, &mut rng);
        }
        let link = &mut self.links[index];
        link.packets_sent += 1;
        if options.ordered {
            // A packet that replaces an evicted one adds no delay. Otherwise overload would push
            // the arrival time out until every packet is evicted before it is due.
            if link.in_transit().len() >= options.link_capacity as usize {
                drawn = u64::from(min);
            }
            // Add the user's delay afterwards, so that healing it unblocks the link at once.
            link.ordered_until = link.ordered_until.max(now + drawn);
            drawn = link.ordered_until - now;
            // Ties are broken by packet number.
            order = u64::MAX;
        }
        let exact = link.manual.exact_delay_ticks.map(u64::from);
        let delay = exact.unwrap_or(drawn + u64::from(link.manual.extra_delay_ticks));
        let packet = Packet {
            number: link.packets_sent,
            draw_key,
            send_tick: now,
            due_tick: now + delay + u64::from(self.region_latency[index]),
            cause,
            payload,
            order,
            copies: 0,
            is_copy: original_sent.is_some(),
            express: false,
            age_ticks: original_sent.map_or(0, |it| u32::try_from(now - it).unwrap_or(u32::MAX)),
        };
        let (number, due_tick) = (packet.number, packet.due_tick);
        self.next_ready = self.next_ready.min(due_tick);
        let evicted = link.push(packet, options.link_capacity, |queued| {
            Draw::keyed(seed, Purpose::Evict, key).below(queued)
        });
        let count = link.in_transit().len();
        if self.fullest.is_none_or(|(_, most)| count > most) {
            self.fullest = Some((index, count));
        }
        self.busy.insert(index);
        SubmitReport {
            number,
            due_tick,
            evicted,
        }
    }

    /// Sends a duplicate of a packet, with its own number and delay.
    pub(crate) fn send_copy(
        &mut self,
        now: u64,
        index: usize,
        original: &mut Packet<P>,
        cause: u64,
    ) -> SubmitReport<P> {
        original.copies += 1;
        let draw_key = mix(original.draw_key, original.copies);
        let (payload, sent) = (original.payload.clone(), original.first_send_tick());
        self.enqueue(now, index, draw_key, payload, cause, Some(sent))
    }

    /// Returns the next packet to leave a link in tick `now`, or `None` when the tick has no more.
    /// Links are visited in a fixed order, and the packets of one link in random order.
    #[inline(always)]
    pub fn next_due(&mut self, now: u64) -> Option<Arrival<P>> {
        if now < self.next_ready {
            return None;
        }
        if self.cursor.tick != now {
            self.cursor = Cursor { tick: now, link: 0 };
        }
        while let Some(index) = self.busy.next_from(self.cursor.link) {
            self.cursor.link = index;
            if let Some(taken) = self.links[index].take_ready(now) {
                if self.links[index].is_empty() {
                    self.busy.remove(index);
                }
                return Some(match taken.overflow {
                    Some(fate) => arrival(index, taken.packet, fate, None),
                    None => self.decide_delivery(now, index, taken.packet),
                });
            }
            self.cursor.link = index + 1;
        }
        let ready = self
            .busy
            .iter()
            .map(|index| self.links[index].next_ready(now));
        self.next_ready = ready.min().unwrap_or(u64::MAX);
        None
    }

    #[inline]
    fn decide_delivery(&mut self, now: u64, index: usize, mut packet: Packet<P>) -> Arrival<P> {
        let link = &self.links[index];
        let loss = link.manual.loss_per_million;
        let loss = loss.unwrap_or(self.options.loss_per_million);
        if let Some(fate) = link.drop_reason(&packet) {
            return arrival(index, packet, fate, None);
        }
        if !packet.express && self.draw_packet_fault(Purpose::Loss, index, &packet, loss) {
            return arrival(index, packet, PacketOutcome::Lost, None);
        }
        let replay = self.options.replay_per_million;
        let copied = !packet.express
            && !packet.is_copy
            && self.draw_packet_fault(Purpose::Duplicate, index, &packet, replay);
        let cause = packet.cause;
        let copy = copied.then(|| self.send_copy(now, index, &mut packet, cause));
        arrival(index, packet, PacketOutcome::Delivered, copy)
    }

    fn draw_packet_fault(
        &self,
        purpose: Purpose,
        index: usize,
        packet: &Packet<P>,
        per_million: u32,
    ) -> bool {
        let key = [index as u64, packet.draw_key];
        Rng::keyed_if_fires(self.seed, purpose, key, per_million).is_some()
    }

    /// Injects this tick's random faults. Returns the changes, for the event log.
    pub fn tick_faults(&mut self, now: u64) -> Vec<NetworkFault> {
        let mut faults = self.end_clogs(now);
        let drawn = self.draw_faults(now);
        for fault in &drawn {
            self.apply_fault(now, fault);
        }
        faults.extend(drawn);
        faults
    }

    /// Removes and returns the random clogs that expire with this tick.
    pub(crate) fn end_clogs(&mut self, now: u64) -> Vec<NetworkFault> {
        let Self { clogs, links, .. } = self;
        let (next, mut faults) = (now + 1, Vec::new());
        clogs.retain(|&index| {
            let has_ended = links[index].random.clogged_until <= next;
            if has_ended {
                let (from, to) = endpoints(index);
                faults.push(NetworkFault::ClogEnded { from, to });
            }
            !has_ended
        });
        faults
    }

    /// Generates this tick's random faults without applying them, so the caller can filter them.
    #[must_use]
    #[inline(never)]
    pub(crate) fn draw_faults(&self, now: u64) -> Vec<NetworkFault> {
        let partition = self.draw_partition(now);
        let mut faults: Vec<NetworkFault> = partition.into_iter().collect();
        if self.options.clog_per_million > 0 {
            // All links share one PRNG stream per tick, and each draws from it whether clogged or
            // not. A stream per link would dominate the cost of an idle link.
            let mut rng = Rng::keyed(self.seed, Purpose::Clog, [now, 0]);
            let (chance, mut links) = (
                Chance::new(self.options.clog_per_million),
                self.link_indices.iter(),
            );
            while let Some(&link) = links.find(|_| chance.is_met_by(rng.draw())) {
                faults.extend(self.begin_clog(now, link));
            }
        }
        faults.extend(self.draw_hold(now));
        faults.extend(self.redraw_all_holds(now));
        faults
    }

    /// Whether no random partition, clog or hold can begin or end under the current options.
    #[must_use]
    pub(crate) fn are_random_faults_off(&self) -> bool {
        let options = &self.options;
        let may_partition = match self.partition {
            Some(_) => options.unpartition_per_million > 0,
            None => {
                options.partition_mode != PartitionMode::None && options.partition_per_million > 0
            }
        };
        let rates = [
            options.clog_per_million,
            options.hold_per_million,
            options.hold_all_per_million,
        ];
        !may_partition && rates == [0; 3] && self.clogs.is_empty()
    }

    fn draw_partition(&self, now: u64) -> Option<NetworkFault> {
        let options = &self.options;
        let per_million = match self.partition {
            Some(_) => options.unpartition_per_million,
            None if options.partition_mode == PartitionMode::None => 0,
            None => options.partition_per_million,
        };
        if now < self.stable_until {
            return None;
        }
        let mut rng = Rng::keyed_if_fires(self.seed, Purpose::Partition, [now, 0], per_million)?;
        if let Some(active) = self.partition {
            return Some(NetworkFault::PartitionEnded(active));
        }
        let (mode, symmetry) = (options.partition_mode, options.partition_symmetry);
        partition::draw(&mut rng, self.replica_count, mode, symmetry)
            .map(NetworkFault::PartitionBegan)
    }

    /// Starts a clog, unless the link is already clogged: a new clog must not shorten an earlier
    /// one.
    #[inline(never)]
    fn begin_clog(&self, now: u64, index: usize) -> Option<NetworkFault> {
        if self.links[index].random.clogged_until > now + 1 {
            return None;
        }
        // Key 0 belongs to the shared per-tick stream. It cannot collide, because index 0 would be
        // a link from a process to itself.
        let mut rng = Rng::keyed(self.seed, Purpose::Clog, [now, index as u64]);
        let (from, to) = endpoints(index);
        let ticks = rng.exponential(self.options.clog_mean_ticks).max(1);
        Some(NetworkFault::ClogBegan { from, to, ticks })
    }

    pub(crate) fn apply_fault(&mut self, now: u64, fault: &NetworkFault) {
        self.next_ready = 0;
        match *fault {
            NetworkFault::PartitionBegan(partition) => {
                for &index in &self.link_indices {
                    let (from, to) = endpoints(index);
                    self.links[index].random.partitioned = partition.blocks(from, to);
                }
                self.partition = Some(partition);
                let stable = u64::from(self.options.partition_stability_ticks);
                self.stable_until = now + 1 + stable;
            }
            NetworkFault::PartitionEnded(_) => self.end_partition(now),
            NetworkFault::ClogBegan { from, to, ticks } => {
                let index = link_index(from, to);
                self.links[index].random.clogged_until = now + 1 + ticks;
                if !self.clogs.contains(&index) {
                    self.clogs.push(index);
                }
            }
            NetworkFault::ClogEnded { from, to } => {
                let index = link_index(from, to);
                self.links[index].random.clogged_until = 0;
                self.clogs.retain(|&clogged| clogged != index);
            }
            NetworkFault::HoldBegan { from, to, kinds } => {
                let held = &mut self.links[link_index(from, to)].random.held;
                *held = held.union(kinds);
            }
            NetworkFault::HoldEnded { from, to } => {
                self.links[link_index(from, to)].random.held = KindSet::default();
            }
        }
    }

    pub(crate) fn end_partition(&mut self, now: u64) {
        for &index in &self.link_indices {
            self.links[index].random.partitioned = false;
        }
        self.partition = None;
        let stable = u64::from(self.options.unpartition_stability_ticks);
        self.stable_until = now + 1 + stable;
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn partition(&self) -> Option<&Partition> {
        self.partition.as_ref()
    }

    /// Iterates over all packets, link by link, with those in transit before blocked ones.
    pub(crate) fn packets(&self) -> impl Iterator<Item = PacketView<'_, P>> {
        self.link_indices.iter().flat_map(|&index| {
            let (from, to) = endpoints(index);
            let link = &self.links[index];
            let travelling = link
                .in_transit()
                .iter()
                .map(|p| (PacketState::InTransit, p));
            let waiting = link.blocked().map(|p| (PacketState::Blocked, p));
            travelling
                .chain(waiting)
                .map(move |(place, packet)| PacketView {
                    from,
                    to,
                    place,
                    packet,
                })
        })
    }

    /// The [packets](Self::packets) that were sent in tick `now`, which has just ended.
    pub(crate) fn packets_sent_at(&self, now: u64) -> impl Iterator<Item = PacketView<'_, P>> {
        self.busy.iter().flat_map(move |index| {
            let packets = self.links[index].in_transit();
            let older = packets.iter().rposition(|it| it.send_tick < now);
            let new = &packets[older.map_or(0, |last| last + 1)..];
            new.iter().map(move |packet| {
                let ((from, to), place) = (endpoints(index), PacketState::InTransit);
                PacketView {
                    from,
                    to,
                    place,
                    packet,
                }
            })
        })
    }

    #[must_use]
    #[cfg(test)]
    pub(crate) fn packet_count(&self) -> usize {
        let links = self.link_indices.iter().map(|&index| &self.links[index]);
        links
            .map(|link| link.in_transit().len() + link.blocked_count())
            .sum()
    }

    /// Returns the link with the highest number of packets in transit since the last call, and that
    /// number. Blocked packets do not count. Returns `None` if nothing was sent.
    pub(crate) fn take_fullest(&mut self) -> Option<(Process, Process, u32)> {
        let (index, count) = self.fullest.take()?;
        let (from, to) = endpoints(index);
        Some((from, to, u32::try_from(count).unwrap_or(u32::MAX)))
    }

    /// Iterates over the cluster's links in a fixed order, as of tick `now`.
    pub(crate) fn links(&self, now: u64) -> impl Iterator<Item = LinkView> {
        self.link_indices
            .iter()
            .map(move |&index| self.view(now, index))
    }

    /// Returns the link from `from` to `to`, or `None` if there is no such link.
    #[must_use]
    pub(crate) fn link(&self, now: u64, from: Process, to: Process) -> Option<LinkView> {
        let index = link_index(from, to);
        self.link_indices.binary_search(&index).ok()?;
        Some(self.view(now, index))
    }

    /// Whether a link is healthy: no cut, partition, clog, filter, hold, loss override or
    /// above-average delay. Network-wide random loss still applies.
    #[must_use]
    pub(crate) fn is_healthy(&self, now: u64, from: Process, to: Process) -> bool {
        let link = &self.links[link_index(from, to)];
        let (user, types) = (&link.manual, &link.types);
        let mean = self.options.delay_mean_ticks;
        link.is_open(now)
            && types.filtered.is_empty()
            && !link.holds_any()
            && user.extra_delay_ticks == 0
            && user.exact_delay_ticks.is_none_or(|ticks| ticks <= mean)
            && user.loss_per_million.is_none()
    }

    /// The mean delay of a packet sent now, with the most jitter and the largest spike, or `None` if a
    /// lasting fault stops some messages.
    #[inline]
    pub(crate) fn mean_delay(&self, now: u64, from: Process, to: Process) -> Option<u32> {
        let index = link_index(from, to);
        let (link, options) = (&self.links[index], &self.options);
        let loss = link.manual.loss_per_million;
        let loses_all = loss.unwrap_or(options.loss_per_million) >= 1_000_000;
        if link.blocks_any(now) || !link.random.held.is_empty() || loses_all {
            return None;
        }
        let drawn =
            options.delay_mean_ticks.max(options.delay_min_ticks) + self.region_delay_max(index);
        let delay = link.manual.exact_delay_ticks;
        let delay = delay.unwrap_or(drawn.saturating_add(link.manual.extra_delay_ticks));
        let clog = u32::try_from(link.clogged_until().saturating_sub(now)).ok()?;
        Some(delay.saturating_add(clog + u32::from(self.region_latency[index])))
    }

    /// Whether any link filters or holds messages by their type or group.
    pub(crate) fn has_selective_links(&self) -> bool {
        self.links
            .iter()
            .any(|it| !it.types.filtered.is_empty() || it.holds_any())
    }

    /// Whether the link delivers messages of the given type and group.
    #[must_use]
    pub(crate) fn passes(
        &self,
        now: u64,
        (from, to): (Process, Process),
        kind: MessageKind,
        group: GroupId,
    ) -> bool {
        let link = &self.links[link_index(from, to)];
        let types = &link.types;
        link.is_open(now)
            && !types.filtered.contains(kind, group, None)
            && !types.held.contains(kind, group, None)
            && !link.random.held.contains(kind)
    }

    /// Whether a lasting fault stops messages of the given type and group. Random holds and brief
    /// clogs only delay them.
    pub(crate) fn blocks(
        &self,
        now: u64,
        (from, to): (Process, Process),
        kind: MessageKind,
        group: GroupId,
    ) -> bool {
        let link = &self.links[link_index(from, to)];
        link.manual.cut
            || link.random.partitioned
            || link.is_clogged(now + BRIEF_CLOG_TICKS)
            || link.types.filtered.contains(kind, group, None)
            || link.types.held.contains(kind, group, None)
    }

    /// Whether [`blocks`](Self::blocks) is false for every type and group.
    #[inline]
    pub(crate) fn blocks_nothing(&self, now: u64, from: Process, to: Process) -> bool {
        !self.links[link_index(from, to)].blocks_any(now)
    }

    /// Whether a clog that has already begun still lasts at `tick`.
    pub(crate) fn is_clogged(&self, tick: u64, (from, to): (Process, Process)) -> bool {
        self.links[link_index(from, to)].is_clogged(tick)
    }

    /// Makes every clog that [`blocks`](Self::blocks) a link permanent, and ends the random holds.
    pub(crate) fn hold_faults(&mut self, now: u64) {
        self.end_holds();
        for link in &mut self.links {
            if link.is_clogged(now + BRIEF_CLOG_TICKS) {
                link.manual.clogged_until = link::FOR_EVER;
            }
        }
    }

    pub(crate) fn link_ends(&self) -> impl Iterator<Item = (Process, Process)> {
        self.link_indices.iter().map(|&index| endpoints(index))
    }

    pub(crate) fn packets_on(
        &self,
        from: Process,
        to: Process,
    ) -> impl Iterator<Item = &Packet<P>> {
        let link = &self.links[link_index(from, to)];
        link.in_transit().iter().chain(link.blocked())
    }

    /// Returns the number of packets in flight that `counts` selects, for flow control. Packets sent
    /// under a longer delay than the link has now do not count, or they would block repair long after
    /// the link was healed.
    pub(super) fn backlog(&self, from: Process, to: Process, counts: impl Fn(&P) -> bool) -> usize {
        /// The exponential distribution never yields more than this multiple of its mean.
        const MEANS_MAX: u64 = 23;
        let index = link_index(from, to);
        let link = &self.links[index];
        let manual = link.manual.exact_delay_ticks;
        let added = manual.unwrap_or(link.manual.extra_delay_ticks)
            + u32::from(self.region_latency[index])
            + self.region_delay_max(index);
        let longest = MEANS_MAX * u64::from(self.options.delay_mean_ticks) + u64::from(added);
        let packets = link.in_transit().iter();
        packets
            .filter(|it| it.due_tick - it.send_tick <= longest && counts(&it.payload))
            .count()
    }

    fn view(&self, now: u64, index: usize) -> LinkView {
        let (from, to) = endpoints(index);
        let link = &self.links[index];
        let count = |packets: usize| u32::try_from(packets).unwrap_or(u32::MAX);
        LinkView {
            from,
            to,
            cut: link.manual.cut,
            partitioned: link.random.partitioned,
            filtered: link.types.filtered.in_any_group(),
            held_kinds: link.types.held.in_any_group().union(link.random.held),
            clogged_until: link.is_clogged(now).then(|| link.clogged_until()),
            extra_delay_ticks: link.manual.extra_delay_ticks,
            exact_delay_ticks: link.manual.exact_delay_ticks,
            loss_per_million: link.manual.loss_per_million,
            travelling: count(link.in_transit().len()),
            waiting: count(link.blocked_count()),
        }
    }

    #[must_use]
    pub(crate) fn processes(&self) -> ProcessSet {
        let both = self.link_indices.iter().map(|&index| endpoints(index));
        both.flat_map(|(from, to)| [from, to]).collect()
    }
}

impl NetworkFault {
    /// The link that changes, if there is only one.
    pub(crate) fn link(&self) -> Option<(Process, Process)> {
        match *self {
            Self::PartitionBegan(_) | Self::PartitionEnded(_) => None,
            Self::ClogBegan { from, to, .. }
            | Self::ClogEnded { from, to }
            | Self::HoldBegan { from, to, .. }
            | Self::HoldEnded { from, to } => Some((from, to)),
        }
    }

    /// Returns the script verb that has the same effect in the next tick. The end of a clog has
    /// none, because the `clog` verb includes its duration.
    #[must_use]
    pub(crate) fn verb(&self) -> Option<Verb> {
        let sides = |partition: &Partition| Links {
            from: partition.muted,
            to: partition.others,
        };
        let link = |from, to| Links {
            from: ProcessSet::from_iter([from]),
            to: ProcessSet::from_iter([to]),
        };
        match self {
            Self::PartitionBegan(it) | Self::PartitionEnded(it) if it.muted.is_empty() => None,
            Self::PartitionBegan(partition) if partition.both_ways => {
                Some(Verb::Cut(sides(partition)))
            }
            Self::PartitionBegan(partition) => Some(Verb::Mute(sides(partition))),
            Self::PartitionEnded(partition) => Some(Verb::Join(sides(partition))),
            &Self::ClogBegan { from, to, ticks } => {
                let ticks = u32::try_from(ticks).unwrap_or(u32::MAX);
                Some(Verb::Clog(link(from, to), ticks))
            }
            &Self::HoldBegan { from, to, kinds } => Some(Verb::Hold(link(from, to), kinds, None)),
            &Self::HoldEnded { from, to } => Some(Verb::Release(link(from, to))),
            Self::ClogEnded { .. } => None,
        }
    }
}

/// Whether a link exists. There are none between two clients, or from a process to itself.
fn have_link(from: Process, to: Process) -> bool {
    let both_clients = matches!((from, to), (Process::Client(_), Process::Client(_)));
    from != to && !both_clients
}

pub(crate) fn link_index(from: Process, to: Process) -> usize {
    usize::from(from.index()) * usize::from(PROCESSES_MAX) + usize::from(to.index())
}

fn endpoints(index: usize) -> (Process, Process) {
    let columns = usize::from(PROCESSES_MAX);
    let process = |position: usize| {
        let position = u8::try_from(position).ok();
        position
            .and_then(Process::from_index)
            .expect("the table has a row and a column for each process, no more")
    };
    (process(index / columns), process(index % columns))
}

fn arrival<P>(
    index: usize,
    packet: Packet<P>,
    fate: PacketOutcome,
    copy: Option<SubmitReport<P>>,
) -> Arrival<P> {
    let (from, to) = endpoints(index);
    Arrival {
        from,
        to,
        packet,
        fate,
        copy,
    }
}

#[cfg(test)]
pub(crate) mod tests;
