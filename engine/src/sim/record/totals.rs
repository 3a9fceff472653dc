//! Counters derived from events, for the whole run and for each group.

use super::Record;
use crate::ids::{CLIENTS_MAX, ClientId, GROUP_METADATA, GroupId, Op, ReplicaId};
use crate::scenario::Verb;
use crate::sim::stall_cause::StallCounts;
use crate::trace::{Actor, EventKind, Fate};
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::{Note, StateNote};
use crate::vsr::login::LoginRefusal;
use crate::vsr::message::Rejection;

/// Counters for a whole run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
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
    /// Topic messages that at least two replicas held at the end, and that were compared with those
    /// sent.
    pub messages_compared: u64,
    /// Disk blocks that were corrupted, torn, erased, overwritten or never persisted.
    pub disk_faults: u64,
    /// Damaged ops that were repaired on disk.
    pub ops_mended: u64,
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
    /// Decisions changed by a disabled rule.
    pub mutated: u64,
    /// Frames that went from the shard where they landed to the one that owns their group.
    pub hops: u64,
    /// Frames dropped because the channel between two shards was full.
    pub overflows: u64,
    /// Successful logins.
    pub logins: u64,
    /// Rejected logins, indexed by the reason's position in [`LoginRefusal::ALL`].
    pub logins_refused: [u64; LoginRefusal::ALL.len()],
    /// Requests rejected because the client was not logged in.
    pub not_logged_in: u64,
    /// Requests refused because another user had opened their session.
    pub sessions_of_others: u64,
    /// Acknowledged ops lost to `replicated` durability or to faults outside the fault atlas.
    pub acked_ops_lost: u64,
    /// Expected stalls that ended once everything was healed.
    pub stalls_recovered: StallCounts,
    /// Expected stalls that remained with everything healed.
    pub stalls_permanent: StallCounts,
}

/// Counters for one group, which story conditions test.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Replies accepted by clients, excluding session registrations.
    pub replies: u64,
    pub views_started: u64,
    /// The highest op that any replica has executed.
    pub executed: Op,
    /// The number of sessions registered by each client.
    pub sessions: [u32; CLIENTS_MAX as usize],
}

impl Record {
    /// Returns the counters for the whole run.
    #[must_use]
    pub fn totals(&self) -> Totals {
        Totals {
            ops_compared: self.oracles.ops_compared(),
            metadata_ops_compared: self.oracles.ops_compared_in(GROUP_METADATA),
            ops_mended: self.oracles.ops_mended(),
            acked_ops_lost: self.oracles.losses().map(|(_, loss)| loss.count).sum(),
            ..self.counted
        }
    }

    #[must_use]
    pub fn tally(&self, group: GroupId) -> Tally {
        self.tallies.get(&group).copied().unwrap_or_default()
    }

    /// Returns the number of sessions that a client has registered in a group.
    #[must_use]
    pub fn sessions_opened(&self, group: GroupId, client: ClientId) -> u32 {
        self.tally(group).sessions[usize::from(client.0)]
    }

    pub(super) fn count(&mut self, kind: &EventKind) {
        match kind {
            EventKind::Sent { .. }
            | EventKind::Requested { .. }
            | EventKind::Stopped { .. }
            | EventKind::Violated(_) => {}
            EventKind::SessionLost { .. } => self.counted.sessions_lost += 1,
            EventKind::Ended { fate, kind, .. } => match fate {
                Fate::Delivered => {
                    self.counted.delivered += 1;
                    self.delivered[*kind as usize] += 1;
                }
                Fate::Lost => {
                    self.counted.lost += 1;
                    self.counted.dice_lost += 1;
                }
                Fate::Cut
                | Fate::Partitioned
                | Fate::Filtered
                | Fate::Evicted
                | Fate::TargetDown
                | Fate::Dropped
                | Fate::InboxFull => self.counted.lost += 1,
            },
            EventKind::Noted {
                replica,
                group,
                note,
            } => self.count_note(*replica, *group, note),
            EventKind::Acted(act) => {
                self.counted.acts += 1;
                if act.by == Actor::Nemesis {
                    self.counted.injected += 1;
                    self.dice_crashes += u64::from(matches!(act.action.verb, Verb::Crash(_)));
                    self.dice_restarts += u64::from(matches!(act.action.verb, Verb::Restart(_)));
                }
            }
            EventKind::Skipped(skipped) => {
                self.counted.acts_refused += u64::from(skipped.act.by != Actor::Nemesis);
            }
            EventKind::Crashed { .. } => self.counted.crashes += 1,
            EventKind::Restarted { .. } => self.counted.restarts += 1,
            EventKind::Replied { group, reply, .. } => {
                if reply.request.0 > 0 {
                    self.counted.replies += 1;
                    self.tallies.entry(*group).or_default().replies += 1;
                } else {
                    let tally = self.tallies.entry(*group).or_default();
                    tally.sessions[usize::from(reply.client.0)] += 1;
                }
            }
        }
    }

    fn count_note(&mut self, replica: ReplicaId, group: GroupId, note: &Note) {
        match note {
            Note::Executed { prepare, .. } => {
                let op = prepare.header.op;
                let executed = &mut self.tallies.entry(group).or_default().executed;
                self.counted.commits += op.0.saturating_sub(executed.0);
                *executed = op.max(*executed);
            }
            Note::ViewEntered { .. } | Note::LogAdopted { .. } => self.view_moved = Some(self.tick),
            Note::ViewStarted { .. } => {
                self.view_moved = Some(self.tick);
                self.counted.view_changes += 1;
                self.tallies.entry(group).or_default().views_started += 1;
            }
            Note::Filled { repair: true, .. } => self.counted.repairs += 1,
            Note::State(StateNote::Checkpointed { .. }) => self.counted.checkpoints += 1,
            Note::State(StateNote::TransferFinished { .. }) => self.counted.transfers += 1,
            Note::Rebuilt { .. } => self.counted.rebuilds += 1,
            Note::Hosting(HostNote::Overflow { .. }) => self.counted.overflows += 1,
            Note::Hosting(HostNote::SyncFailed) => {
                self.counted.failed_syncs += 1;
                self.stopped.push(replica);
            }
            Note::Hosting(HostNote::ReadFailed) => self.counted.failed_reads += 1,
            Note::Hosting(HostNote::NoRoom { .. }) => self.counted.waits_for_room += 1,
            Note::LoginJudged(judged) => match judged.answer {
                Ok(_) => self.counted.logins += 1,
                Err(refusal) => self.counted.logins_refused[refusal.place()] += 1,
            },
            Note::RequestRejected { rejection, .. } => match rejection {
                Rejection::NotLoggedIn => self.counted.not_logged_in += 1,
                Rejection::SessionOfAnother => self.counted.sessions_of_others += 1,
                Rejection::NoSession
                | Rejection::SessionTooOld
                | Rejection::RequestTooOld
                | Rejection::NumberReused => {}
            },
            Note::RuleBroken { .. } | Note::Hosting(HostNote::OtherRoster { .. }) => {
                self.halted.push(replica);
            }
            Note::Mutated { mutation } => {
                self.counted.mutated += 1;
                self.mutation_hits[mutation.place()] += 1;
            }
            _ => {}
        }
    }
}
