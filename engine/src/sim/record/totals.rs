//! Counters derived from events, for the whole run and for each group.

use vsr::events::host::HostEvent;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{CLIENTS_MAX, ClientId, GROUP_METADATA, GroupId, Op, ReplicaId};
use vsr::kind::MessageKind;
use vsr::login::LoginRefusal;
use vsr::message::Rejection;

use super::Record;
use crate::scenario::Verb;
use crate::sim::stall_cause::StallCounts;
use crate::trace::{Actor, EventKind, PacketOutcome};

/// Counters for a whole run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(default)]
pub struct Totals {
    pub commits: u64,
    pub view_changes: u64,
    pub crashes: u64,
    pub restarts: u64,
    /// Op bodies fetched by log repair.
    pub repairs: u64,
    /// Replies accepted by clients, excluding session registrations.
    pub replies: u64,
    pub delivered: u64,
    /// Packets that were not delivered, for any reason.
    pub lost: u64,
    /// Actions and random faults applied.
    pub acts: u64,
    /// Story and user actions that were rejected when they came due.
    pub acts_refused: u64,
    /// Client sessions that were lost and replaced.
    pub sessions_lost: u64,
    /// Ops compared between at least two replicas.
    pub ops_compared: u64,
    /// The part of `ops_compared` that belongs to the metadata group.
    pub metadata_ops_compared: u64,
    /// Topic messages held by two or more replicas at the end, and compared with those sent.
    pub messages_compared: u64,
    /// Disk blocks that were corrupted, torn, erased, overwritten or never persisted.
    pub disk_faults: u64,
    /// Damaged ops that were repaired on disk.
    pub ops_mended: u64,
    /// Disks that were wiped. Wiping one again before its replica has restarted does not count.
    pub wipes: u64,
    /// Groups rebuilt on a replica after a wipe.
    pub rebuilds: u64,
    /// Writes that a crash tore.
    pub torn_writes: u64,
    /// Failed fsyncs. Each makes its replica exit.
    pub failed_syncs: u64,
    /// Reads that failed and were retried.
    pub failed_reads: u64,
    /// Snapshots and new groups that had to wait because the disk was full.
    pub waits_for_room: u64,
    /// Checkpoints that became durable.
    pub checkpoints: u64,
    /// Completed state transfers.
    pub transfers: u64,
    /// Random faults, excluding packet loss.
    pub injected: u64,
    /// Packets dropped by random packet loss.
    pub dice_lost: u64,
    /// Replicas whose final state was compared with the reference model.
    pub replicas_compared: u64,
    /// Client histories checked for linearizability, one per group.
    pub histories: u64,
    /// Operations in those histories.
    pub history_ops: u64,
    /// Operations in the longest history.
    pub history_longest: u64,
    /// Linearizability checks that reached their step limit.
    pub histories_given_up: u64,
    /// Histories skipped because of expected data loss, from ignored fsyncs or acks from memory.
    pub histories_excused: u64,
    /// Protocol decisions that differed because a rule was disabled.
    pub mutated: u64,
    /// Messages forwarded from the shard that received them to the one that owns their group.
    pub hops: u64,
    /// Messages dropped because the channel between two shards was full.
    pub overflows: u64,
    /// Successful logins.
    pub logins: u64,
    /// Rejected logins, indexed by the reason's position in [`LoginRefusal::ALL`].
    pub logins_refused: [u64; LoginRefusal::ALL.len()],
    /// Requests rejected because the client was not logged in.
    pub not_logged_in: u64,
    /// Requests refused because another user had opened their session.
    pub sessions_of_others: u64,
    /// Acknowledged ops lost to `replicated` durability, or to more faults than VSR tolerates.
    pub acked_ops_lost: u64,
    /// Expected stalls that ended once all faults were healed.
    pub stalls_recovered: StallCounts,
    /// Expected stalls that persisted after all faults were healed.
    pub stalls_permanent: StallCounts,
}

/// Counters for one group, which story conditions test.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct GroupCounters {
    /// Replies accepted by clients, excluding session registrations.
    pub(crate) replies: u64,
    pub(crate) views_started: u64,
    /// The highest op that any replica has executed.
    pub(crate) executed: Op,
    /// The number of sessions registered by each client.
    pub(crate) sessions: [u32; CLIENTS_MAX as usize],
}

const REFUSALS_KEPT: usize = 1_000;

impl Record {
    #[must_use]
    pub(crate) fn totals(&self) -> Totals {
        Totals {
            ops_compared: self.oracles.ops_compared(),
            metadata_ops_compared: self.oracles.ops_compared_in(GROUP_METADATA),
            ops_mended: self.oracles.ops_repaired(),
            acked_ops_lost: self.oracles.losses().map(|(_, loss)| loss.count).sum(),
            ..self.counters
        }
    }

    #[must_use]
    pub(crate) fn group_counters(&self, group: GroupId) -> GroupCounters {
        self.group_counters.get(&group).copied().unwrap_or_default()
    }

    /// Returns the number of sessions that a client has registered in a group.
    #[must_use]
    pub(crate) fn sessions_opened(&self, group: GroupId, client: ClientId) -> u32 {
        self.group_counters(group).sessions[usize::from(client.0)]
    }

    pub(super) fn count(&mut self, kind: &EventKind) {
        match kind {
            EventKind::Stopped { wait_ticks: 0, .. } => self.counters.crashes += 1,
            EventKind::Sent { .. }
            | EventKind::Requested { .. }
            | EventKind::Stopped { .. }
            | EventKind::Violated(_) => {}
            EventKind::SessionLost { .. } => self.counters.sessions_lost += 1,
            EventKind::Ended { fate, kind, .. } => self.count_packet(*kind, *fate),
            EventKind::Noted {
                replica,
                group,
                note: event,
            } => self.count_protocol_event(*replica, *group, event),
            EventKind::Acted(sourced) => {
                self.counters.acts += 1;
                if sourced.by == Actor::Nemesis {
                    self.counters.injected += 1;
                    self.dice_crashes += u64::from(matches!(
                        sourced.action.verb,
                        Verb::Crash(_) | Verb::Kill(_)
                    ));
                    self.dice_restarts +=
                        u64::from(matches!(sourced.action.verb, Verb::Restart(_)));
                }
            }
            EventKind::Skipped(skipped) => {
                self.counters.acts_refused += u64::from(skipped.act.by != Actor::Nemesis);
                if matches!(skipped.act.by, Actor::Person | Actor::Story)
                    && self.refusals.len() < REFUSALS_KEPT
                {
                    self.refusals.push((self.tick, (**skipped).clone()));
                }
            }
            EventKind::Crashed { .. } => self.counters.crashes += 1,
            EventKind::Restarted { .. } => self.counters.restarts += 1,
            EventKind::Replied { group, reply, .. } => {
                if reply.request.0 > 0 {
                    self.counters.replies += 1;
                    self.group_counters.entry(*group).or_default().replies += 1;
                } else {
                    let counters = self.group_counters.entry(*group).or_default();
                    counters.sessions[usize::from(reply.client.0)] += 1;
                }
            }
        }
    }

    #[inline]
    pub(super) fn count_packet(&mut self, kind: MessageKind, fate: PacketOutcome) {
        match fate {
            PacketOutcome::Delivered => {
                self.counters.delivered += 1;
                self.delivered[kind as usize] += 1;
            }
            PacketOutcome::Lost => {
                self.counters.lost += 1;
                self.counters.dice_lost += 1;
            }
            PacketOutcome::Cut
            | PacketOutcome::Partitioned
            | PacketOutcome::Filtered
            | PacketOutcome::Evicted
            | PacketOutcome::TargetDown
            | PacketOutcome::Dropped
            | PacketOutcome::InboxFull => self.counters.lost += 1,
        }
    }

    fn count_protocol_event(&mut self, replica: ReplicaId, group: GroupId, event: &ProtocolEvent) {
        self.coverage.observe(event);
        self.note_progress(replica, group, event);
        self.note_transfers(replica, group, event);
        match event {
            ProtocolEvent::Executed { prepare, .. } => {
                let op = prepare.header.op;
                let executed = &mut self.group_counters.entry(group).or_default().executed;
                self.counters.commits += op.0.saturating_sub(executed.0);
                *executed = op.max(*executed);
            }
            ProtocolEvent::ViewEntered { .. } | ProtocolEvent::LogAdopted { .. } => {
                self.view_moved = Some(self.tick)
            }
            ProtocolEvent::ViewStarted { .. } => {
                self.view_moved = Some(self.tick);
                self.counters.view_changes += 1;
                self.group_counters.entry(group).or_default().views_started += 1;
            }
            ProtocolEvent::Filled { repair: true, .. } => self.counters.repairs += 1,
            ProtocolEvent::State(SnapshotEvent::Checkpointed { .. }) => {
                self.counters.checkpoints += 1
            }
            ProtocolEvent::State(SnapshotEvent::TransferFinished { op, .. }) => {
                self.counters.transfers += 1;
                self.nonempty_transfers[usize::from(group != GROUP_METADATA)] +=
                    u64::from(op.0 > 0);
            }
            ProtocolEvent::Rebuilt { .. } => self.counters.rebuilds += 1,
            ProtocolEvent::Hosting(HostEvent::Overflow { .. }) => self.counters.overflows += 1,
            ProtocolEvent::Hosting(HostEvent::SyncFailed) => {
                self.counters.failed_syncs += 1;
                self.stopped.push(replica);
            }
            ProtocolEvent::Hosting(HostEvent::ReadFailed) => self.counters.failed_reads += 1,
            ProtocolEvent::Hosting(HostEvent::NoRoom { .. }) => self.counters.waits_for_room += 1,
            ProtocolEvent::LoginJudged(outcome) => match outcome.answer {
                Ok(_) => self.counters.logins += 1,
                Err(refusal) => self.counters.logins_refused[refusal.index()] += 1,
            },
            ProtocolEvent::RequestRejected { rejection, .. } => match rejection {
                Rejection::NotLoggedIn => self.counters.not_logged_in += 1,
                Rejection::SessionOfAnother => self.counters.sessions_of_others += 1,
                Rejection::NoSession
                | Rejection::SessionTooOld
                | Rejection::RequestTooOld
                | Rejection::NumberReused => {}
            },
            ProtocolEvent::RuleBroken { .. }
            | ProtocolEvent::Hosting(HostEvent::OtherRoster { .. }) => {
                self.halted.push(replica);
            }
            ProtocolEvent::Mutated { mutation } => {
                self.counters.mutated += 1;
                self.hits[mutation.index()] += 1;
            }
            _ => {}
        }
    }
}
