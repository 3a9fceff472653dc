//! Moves messages through the network to the replicas' inboxes, and records each packet's events.

use std::rc::Rc;

use vsr::ids::{ClientId, GROUP_METADATA, Process, ReplicaId, ShardId, Tick};
use vsr::message::Frame;

use super::{Cluster, WireFrame};
use crate::prng::{Purpose, Rng};
use crate::sim::network::packet::{Arrival, Packet, Payload, SubmitReport};
use crate::sim::world::Outgoing;
use crate::trace::schedule::ScheduleEffect;
use crate::trace::{EventKind, PacketOutcome};

/// A sender and a receiver.
type Link = (Process, Process);

impl Cluster {
    /// Sends a message. A replica booted with too large a cluster size also addresses nonexistent
    /// peers, and those messages are dropped.
    pub(crate) fn send(&mut self, outgoing: Outgoing) {
        let frame = outgoing.frame;
        if matches!(frame.to, Process::Replica(to) if to.0 >= self.run.cluster.replicas) {
            return;
        }
        let payload = WireFrame {
            checksum: frame.checksum().0,
            frame: Rc::clone(&frame),
        };
        let (now, cause) = (self.tick.0, outgoing.cause);
        let link = (frame.from, frame.to);
        let report = self.network.submit(now, link.0, link.1, payload, cause);
        self.record_sent(frame, &report, cause, false);
        self.record_eviction(link, &report);
    }

    /// Delivers a packet to a replica's inbox, or returns it if it is for a client.
    #[inline]
    pub(crate) fn deliver(&mut self, arrival: Arrival<WireFrame>) -> Option<(ClientId, Rc<Frame>)> {
        let Arrival {
            from,
            to,
            packet,
            fate,
            copy,
        } = arrival;
        let fate = match (fate, to) {
            (PacketOutcome::Delivered, Process::Replica(replica)) => {
                self.dirty = self.dirty.with(replica);
                self.push_to_inbox(replica, from, &packet)
            }
            (fate, _) => fate,
        };
        self.record_ended((from, to), &packet, fate);
        if let Some(copy) = copy {
            self.record_sent(Rc::clone(&packet.payload.frame), &copy, packet.cause, true);
            self.record_eviction((from, to), &copy);
        }
        if fate != PacketOutcome::Delivered {
            return None;
        }
        self.record_mut().fold(packet.payload.checksum);
        match to {
            Process::Client(client) => Some((client, packet.payload.frame)),
            Process::Replica(_) => None,
        }
    }

    #[inline]
    fn push_to_inbox(
        &self,
        replica: ReplicaId,
        from: Process,
        packet: &Packet<WireFrame>,
    ) -> PacketOutcome {
        let node = self.node(replica);
        if !node.up || !node.host.hosts(GROUP_METADATA) {
            return PacketOutcome::TargetDown;
        }
        let entry = self.entry_shard(replica, from, packet.draw_key);
        let frame = packet.payload.frame.as_ref().clone();
        if node.mesh.mailbox(entry).push_frame(frame) {
            self.world.probe.record(|| ScheduleEffect::Arrival {
                replica,
                message: packet.payload.frame.message.own_type().name(),
                entry,
                owner: node.mesh.owner(packet.payload.group()),
            });
            PacketOutcome::Delivered
        } else {
            PacketOutcome::InboxFull
        }
    }

    /// Randomly picks the shard that receives a packet. The PRNG is keyed by link and packet, so
    /// duplicating one packet does not change where the others land.
    fn entry_shard(&self, to: ReplicaId, from: Process, draw_key: u64) -> ShardId {
        let count = self.run.shards.count;
        if count <= 1 {
            return ShardId(0);
        }
        let link = u64::from(from.index()) << 8 | u64::from(to.0);
        let seed = self.seeds.entry_shard;
        let mut rng = Rng::keyed(seed, Purpose::EntryShard, [link, draw_key]);
        ShardId(u8::try_from(rng.below(u32::from(count))).unwrap_or(0))
    }

    pub(crate) fn record_duplicate(&self, link: Link, report: SubmitReport<WireFrame>) {
        // The report has only the duplicate's packet number, so look up its frame.
        let mut packets = self.network.packets();
        let copy = packets.find(|it| (it.from, it.to) == link && it.packet.number == report.number);
        if let Some(packet) = copy.map(|it| it.packet) {
            let frame = Rc::clone(&packet.payload.frame);
            self.record_sent(frame, &report, packet.cause, true);
        }
        self.record_eviction(link, &report);
    }

    #[inline]
    fn record_eviction(&self, link: Link, report: &SubmitReport<WireFrame>) {
        if let Some(evicted) = &report.evicted {
            self.record_ended(link, evicted, PacketOutcome::Evicted);
        }
    }

    /// Records that a packet left the network, delivered or not.
    pub(crate) fn record_ended(&self, link: Link, packet: &Packet<WireFrame>, fate: PacketOutcome) {
        let (frame, sent) = (&packet.payload.frame, Tick(packet.send_tick));
        let first_sent = Tick(packet.first_send_tick());
        let record = &mut *self.record_mut();
        record
            .oracles
            .observe_packet(frame, (sent, self.tick), fate, first_sent);
        if record.skips_packet_events() {
            return record.count_ended(packet.payload.kind(), fate);
        }
        record.push(EventKind::Ended {
            from: link.0,
            to: link.1,
            packet: packet.number,
            group: packet.payload.group(),
            kind: packet.payload.kind(),
            fate,
        });
    }

    #[inline]
    fn record_sent(
        &self,
        frame: Rc<Frame>,
        sent: &SubmitReport<WireFrame>,
        cause: u64,
        copy: bool,
    ) {
        let record = &mut *self.record_mut();
        let is_between_replicas = frame.from.replica().and(frame.to.replica()).is_some();
        if is_between_replicas && record.skips_packet_events() {
            return record.check_sent(&frame, Tick(sent.due_tick), copy);
        }
        record.push(EventKind::Sent {
            frame,
            packet: sent.number,
            due: Tick(sent.due_tick),
            cause,
            copy,
        });
    }
}
