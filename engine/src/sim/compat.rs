//! Paths and methods of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::scenario::Run;

use crate::ids::Tick;
use crate::scenario::{Action, GroupName, Story, TimedAction};
use crate::sim::client::Client;
use crate::sim::client::connection::{Connection, ConnectionEffect};
use crate::sim::disk::Disk;
use crate::sim::disk::faults::{CrashLoss, DiskFaultRates, ProposedFault};
use crate::sim::network::partition::Partition;
use crate::sim::record::GroupCounters;
use crate::sim::runtime::executor::Executor;
use crate::sim::world::{Outgoing, World};
use crate::sim::{Node, Quiesce};
use crate::vsr::ReplicaSet;
use crate::vsr::entry::Prepare;
use crate::vsr::login::Credentials;
use std::rc::Rc;

pub use super::client::connection as lane;
pub use super::client::round_trip;
pub use super::disk::faults as disk_faults;
pub use super::faults::nemesis;
pub use super::network::link;
pub use super::network::packet;
pub use super::network::partition;
pub use super::network::verbs as network_verbs;
pub use super::runtime::executor;
pub use super::runtime::oneshot as promise;
pub use super::runtime::timer;
pub use crate::scenario::network as network_options;

use super::network::{Network, NetworkFault};
use super::record::Record;
use super::simulator::Simulator;
use crate::ids::{Checksum, GroupId, Op, Process, ReplicaId};
use crate::oracle::{ActiveFaults, Logs, Timing};

/// Moved to `process_set` and `vsr::kind`.
pub mod sets {
    pub use crate::process_set::{PROCESSES_MAX, ProcessSet};
    pub use crate::vsr::kind::KindSet;
}

#[doc(hidden)]
impl<P: packet::Payload> Network<P> {
    /// The first link with the most packets in flight, and their count.
    pub fn fullest(&self) -> Option<(Process, Process, u32)> {
        let busy = self.links(0).filter(|link| link.travelling > 0);
        let link = busy.min_by_key(|link| std::cmp::Reverse(link.travelling))?;
        Some((link.from, link.to, link.travelling))
    }
}

#[doc(hidden)]
impl NetworkFault {
    pub fn act_text(&self) -> Option<String> {
        self.verb().map(|verb| verb.to_string())
    }
}

#[doc(hidden)]
impl Record {
    pub fn collect_violations(&mut self) {
        self.record_violations();
    }
}

#[doc(hidden)]
impl Logs for Simulator {
    fn checksum_at(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.checksum_at(replica, group, op)
    }

    fn durable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.durable_checksum(replica, group, op)
    }

    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.stored_checksum(replica, group, op)
    }
}

#[doc(hidden)]
impl ActiveFaults for Simulator {
    fn pace(&self) -> Timing {
        self.cluster.pace()
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        self.cluster.is_hale(replica)
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        self.cluster.is_free(from, to)
    }

    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String> {
        self.cluster.proven_stall(group, core)
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated = "use `inbox_len`"]
    pub fn inbox(&self) -> usize {
        self.inbox_len()
    }
}

#[doc(hidden)]
impl Simulator {
    #[deprecated = "use `skip_idle_ticks`"]
    pub fn pass_quiet_ticks(&mut self, last: Tick) {
        self.skip_idle_ticks(last);
    }
    #[deprecated = "use `nodes`"]
    pub fn places(&self) -> &[Node] {
        self.nodes()
    }
    #[deprecated = "use `quiesce_state`"]
    pub fn settling(&self) -> Option<&Quiesce> {
        self.quiesce_state()
    }
    #[deprecated = "use `refusal_reason`"]
    pub fn refusal_next(&mut self, action: Action) -> Option<String> {
        self.refusal_reason(action)
    }
    #[deprecated = "use `wal_prepares`"]
    pub fn journaled(&self, replica: ReplicaId, group: GroupId) -> Vec<Rc<Prepare>> {
        self.wal_prepares(replica, group)
    }
    #[deprecated = "use `truncate_story`"]
    pub fn cut_story(&mut self) -> &Story {
        self.truncate_story()
    }
    #[deprecated = "use `add_action`"]
    pub fn add_act(&mut self, act: TimedAction) {
        self.add_action(act);
    }
    #[deprecated = "use `replace_actions`"]
    pub fn replace_acts(&mut self, acts: &[TimedAction]) {
        self.replace_actions(acts);
    }
    #[deprecated = "use `group_name`"]
    pub fn name_of(&self, group: GroupId) -> Option<GroupName> {
        self.group_name(group)
    }
    #[deprecated = "use `group_by_name`"]
    pub fn group_named(&self, name: GroupName) -> Option<GroupId> {
        self.group_by_name(name)
    }
    #[deprecated = "use `story_failure`"]
    pub fn story_stuck(&self) -> Option<&str> {
        self.story_failure()
    }
    #[deprecated = "use `story_actions_done`"]
    pub fn story_done(&self) -> usize {
        self.story_actions_done()
    }
}

#[doc(hidden)]
impl World {
    #[deprecated = "use `take_dirty`"]
    pub fn take_moved(&self) -> ReplicaSet {
        self.take_dirty()
    }
    #[deprecated = "use `restore_outgoing`"]
    pub fn keep_outgoing(&self, replica: ReplicaId, waiting: Vec<Outgoing>) {
        self.restore_outgoing(replica, waiting);
    }
}

#[doc(hidden)]
impl Client {
    #[deprecated = "use `retain_groups`"]
    pub fn keep(&mut self, groups: &[GroupId]) {
        self.retain_groups(groups);
    }
    #[deprecated = "use `try_invalid_login`"]
    pub fn try_out(&mut self, now: Tick, proof: Credentials, out: &mut Vec<ConnectionEffect>) {
        self.try_invalid_login(now, proof, out);
    }
    #[deprecated = "use `connection`"]
    pub fn lane(&self, group: GroupId) -> Option<&Connection> {
        self.connection(group)
    }
}

#[doc(hidden)]
impl Connection {
    #[deprecated = "use `first_sent_at`"]
    pub fn since(&self) -> Option<Tick> {
        self.first_sent_at()
    }
    #[deprecated = "use `pending_body`"]
    pub fn waiting_for(&self) -> Option<&Rc<[u8]>> {
        self.pending_body()
    }
}

#[doc(hidden)]
impl<B: Clone> Disk<B> {
    #[deprecated = "use `set_fault_rates`"]
    pub fn set_dice(&self, dice: DiskFaultRates) {
        self.set_fault_rates(dice);
    }
    #[deprecated = "use `take_proposed_faults`"]
    pub fn take_whims(&self) -> Vec<ProposedFault> {
        self.take_proposed_faults()
    }
    #[deprecated = "use `has_proposed_faults`"]
    pub fn has_whims(&self) -> bool {
        self.has_proposed_faults()
    }
    #[deprecated = "use `original_content`"]
    pub fn pristine(&self, address: u64) -> Option<B> {
        self.original_content(address)
    }
    #[deprecated = "use `set_tears_on_crash`"]
    pub fn set_tearing(&self, tears: bool) {
        self.set_tears_on_crash(tears);
    }
    #[deprecated = "use `tears_on_crash`"]
    pub fn tears(&self) -> bool {
        self.tears_on_crash()
    }
    #[deprecated = "use `set_ignores_fsync`"]
    pub fn set_lying(&self, lies: bool) {
        self.set_ignores_fsync(lies);
    }
    #[deprecated = "use `ignores_fsync`"]
    pub fn lies(&self) -> bool {
        self.ignores_fsync()
    }
}

#[doc(hidden)]
impl<B> CrashLoss<B> {
    #[deprecated = "use `lost_synced_writes`"]
    pub fn broke_promises(&self) -> bool {
        self.lost_synced_writes()
    }
}

#[doc(hidden)]
impl<P: crate::sim::network::packet::Payload> Network<P> {
    #[deprecated = "use `draw_faults`"]
    pub fn roll_faults(&self, now: u64) -> Vec<NetworkFault> {
        self.draw_faults(now)
    }
    #[deprecated = "use `are_random_faults_off`"]
    pub fn do_dice_rest(&self) -> bool {
        self.are_random_faults_off()
    }
    #[deprecated = "use `is_healthy`"]
    pub fn is_free(&self, now: u64, from: Process, to: Process) -> bool {
        self.is_healthy(now, from, to)
    }
}

#[doc(hidden)]
impl crate::sim::network::packet::PacketState {
    #[deprecated = "use `InTransit`"]
    pub const Travelling: Self = Self::InTransit;
    #[deprecated = "use `Blocked`"]
    pub const Waiting: Self = Self::Blocked;
}

#[doc(hidden)]
impl Partition {
    #[deprecated = "use `blocks`"]
    pub fn parts(&self, from: Process, to: Process) -> bool {
        self.blocks(from, to)
    }
}

#[doc(hidden)]
impl Record {
    #[deprecated = "use `has_pending_stops`"]
    pub fn is_anybody_done_for(&self) -> bool {
        self.has_pending_stops()
    }
    #[deprecated = "use `take_pending_stops`"]
    pub fn take_done_for(&mut self) -> (Vec<ReplicaId>, Vec<ReplicaId>) {
        self.take_pending_stops()
    }
    #[deprecated = "use `record_violations`"]
    pub fn tell_violations(&mut self) {
        self.record_violations();
    }
    #[deprecated = "use `drop_group`"]
    pub fn let_go(&mut self, group: GroupId) {
        self.drop_group(group);
    }
    #[deprecated = "use `check_linearizability`"]
    pub fn search_histories(&mut self) {
        self.check_linearizability();
    }
    #[deprecated = "use `group_counters`"]
    pub fn tally(&self, group: GroupId) -> GroupCounters {
        self.group_counters(group)
    }
}

#[doc(hidden)]
impl Executor {
    #[deprecated = "use `record_timer`"]
    pub fn note_timer(&self, sequence: u64) {
        self.record_timer(sequence);
    }
}

#[doc(hidden)]
impl Simulator {
    #[deprecated = "use `current_settings`"]
    pub fn values(&self) -> &Run {
        self.current_settings()
    }
}
