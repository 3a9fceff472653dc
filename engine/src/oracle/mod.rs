//! Invariant checkers, one per file. [`Invariant::CHECKED`] lists the invariants.
//!
//! Checkers see every event in order, and a read-only view of the cluster once per tick. They run in
//! amortised constant time, keep their state across crashes and continue after a violation. They must not
//! depend on the simulator, shard or journal.
//!
//! `group` holds the checkers of one consensus group, and `canonical_log` the executed log that
//! they share. Each violation has a precise description and a plain-language summary, for which
//! `explain` supplies the context.

mod canonical_log;
mod claims;
mod configurations;
mod destroyed_copies;
mod explain;
mod faults;
mod group;
mod invariant;
mod liveness;
mod log_scanner;
mod loss;
mod prerequisites;
mod safety;
mod steps;
mod surveys;
#[cfg(test)]
mod testing;
mod view;
mod violation;

pub(crate) use configurations::Configuration;
use configurations::{Configurations, Sizes};
pub(crate) use explain::assumptions::BrokenAssumption;
pub use invariant::Invariant;
pub(crate) use liveness::active_faults::{ActiveFaults, Timing};
pub(crate) use liveness::convergence::{Unconverged, check_converged};
pub(crate) use liveness::deadlines::{Deadlines, ShortTimeout};
pub(crate) use liveness::stall::{
    DurableSlot, DurableState, Slot, Stall, prove_missing_body, prove_view_change_stall,
};
#[doc(hidden)]
pub use liveness::suspension::Suspension;
pub(crate) use loss::Loss;
pub(crate) use prerequisites::SyncedDisks;
pub use safety::linearizability::SearchResult;
pub(crate) use safety::linearizability::{Operation, Sequential, search};
pub(crate) use surveys::SurveyRound;
pub(crate) use view::{Bounds, ClusterConfig, ClusterView, FullestLink, Logs, MemberView, Timers};
pub use violation::Violation;
pub(crate) use violation::ViolationLog;

use serde::Serialize;
use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    Checksum, ClientId, GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, Process, ReplicaId, Tick,
    View,
};
use vsr::message::{Frame, Message};
use vsr::mutation::Rules;
use vsr::step::ReplicaStep;
use vsr::timeout::Timer;
use vsr::{ReplicaConfig, ReplicaSet};

use crate::scenario::{Effect, Verb};
use crate::trace::{Event, EventKind, PacketOutcome};

use explain::audit_findings::AuditedEvent;
use explain::causes::Causes;
use explain::request_owners::{EntryCounts, RequestOwners};
use group::Group;
use liveness::active_faults::{self, LazyConnectivity};
use liveness::deadlines::Transit;
use liveness::freed_partitions::FreedPartitions;
use liveness::suspension::Reason;
use liveness::window::Window;
use safety::retired_machines::RetiredMachines;
use violation::{Report, format_seconds};

/// The status of one invariant, as shown in the page's list of invariants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Check {
    /// The invariant's code, such as `I4`.
    pub id: &'static str,
    pub(crate) name: &'static str,
    pub(crate) state: CheckState,
    /// How many times the invariant was checked.
    pub compared: u64,
    pub(crate) found: u64,
    /// The invariant's definition or, once violated, the description of the first violation.
    pub(crate) text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum CheckState {
    Holds,
    Violated,
}

/// The invariant checkers of a run.
#[derive(Debug)]
pub(crate) struct Oracles {
    config: ClusterConfig,
    sizes: Sizes,
    groups: Vec<Group>,
    /// Indexed like `groups`.
    owners: Vec<RequestOwners>,
    causes: Causes,
    /// The latest event, if it is of a kind that the auditor checks.
    audited_event: Option<AuditedEvent>,
    /// Number of calls to `end_of_tick`.
    ticks_checked: usize,
    /// Whether only heartbeats have happened since a periodic check found nothing waiting.
    is_idle: bool,
    /// Ops compared in groups that have been removed.
    past_ops_compared: u64,
    /// Damaged ops repaired in groups that have been removed.
    past_ops_repaired: u64,
    /// Acknowledged ops lost by groups that have been removed.
    past_losses: Vec<(GroupId, Loss)>,
    /// The replicas that a fault has left without a superblock in any group.
    lost_disks: ReplicaSet,
    /// The group, view and surviving head, if the latest event was a permitted loss of executed ops.
    rolled_back: Option<(GroupId, View, Op)>,
    /// The receiver and group of each message that a full channel between shards is said to have dropped in this tick.
    claimed_overflows: Vec<(ReplicaId, GroupId)>,
    window: Window,
    retired: RetiredMachines,
    freed: FreedPartitions,
    wrong_steps: Vec<(ReplicaConfig, Invariant, String)>,
    violation_log: ViolationLog,
}

impl Oracles {
    /// `rules` gives the deployment, and the disabled and written rules that violations name.
    pub(crate) fn new(config: ClusterConfig, rules: &Rules) -> Self {
        let sizes = Sizes::new(&config, rules.deployment);
        let mut causes = Causes::new(sizes);
        for mutation in rules.mutations.iter() {
            causes.set_disabled(mutation, true);
        }
        for rule in rules.written.iter() {
            causes.add_written_rule(rule.rule.name(), &rule.text());
        }
        Self {
            config,
            sizes,
            groups: vec![Group::new(
                GROUP_PARTITION_0,
                &config,
                sizes,
                sizes.first_view(),
            )],
            owners: vec![RequestOwners::default()],
            causes,
            audited_event: None,
            ticks_checked: 0,
            is_idle: false,
            past_ops_compared: 0,
            past_ops_repaired: 0,
            past_losses: Vec::new(),
            lost_disks: ReplicaSet::NONE,
            rolled_back: None,
            claimed_overflows: Vec::new(),
            window: Window::default(),
            retired: RetiredMachines::default(),
            freed: FreedPartitions::default(),
            wrong_steps: Vec::new(),
            violation_log: ViolationLog::default(),
        }
    }

    /// Checks one event. Must be called for every event of the run in order, except for the end of a packet.
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) {
        self.is_idle &= is_idle_event(&event.kind);
        self.record_context(&event.kind);
        match &event.kind {
            EventKind::Sent {
                frame, due, copy, ..
            } => self.observe_sent(event.tick, frame, *due, *copy),
            EventKind::SessionLost { client, group } => {
                let (group, mut report) = self.group_and_report(event.tick, *group);
                group.stable_sessions.on_session_lost(*client, &mut report);
            }
            EventKind::Noted {
                replica,
                group,
                note: ProtocolEvent::Hosting(HostEvent::Overflow { .. }),
            } => self.claimed_overflows.push((*replica, *group)),
            EventKind::Noted {
                replica,
                group,
                note,
            } => {
                let (group, mut report) = self.group_and_report(event.tick, *group);
                group.on_protocol_event(*replica, note, &mut report);
                if let Some((view, head)) = group.rollback.take() {
                    self.rolled_back = Some((group.id, view, head));
                }
            }
            EventKind::Replied {
                client,
                group,
                reply,
                view,
                ..
            } => {
                let (group, mut report) = self.group_and_report(event.tick, *group);
                group.on_reply(*client, reply, *view, &mut report);
            }
            EventKind::Requested { client, group, .. } => {
                let (group, _) = self.group_and_report(event.tick, *group);
                group.availability.on_request(*client, event.tick);
            }
            EventKind::Crashed { replica, .. }
            | EventKind::Stopped { replica, .. }
            | EventKind::Restarted { replica, .. } => {
                self.window.restart(event.tick, Reason::FaultsChanging);
                for group in &mut self.groups {
                    group.on_down_or_booting(*replica, event.tick);
                }
            }
            EventKind::Acted(act) => {
                self.window.on_action(act.action.verb, event.tick);
                if let Verb::Members(members) = act.action.verb {
                    self.retired.on_request(members);
                }
                for group in &mut self.groups {
                    if act.action.verb.effect() == Effect::Operates {
                        group
                            .operator_requests
                            .on_request(act.action.verb, event.tick);
                    }
                    match act.action.verb {
                        Verb::Wipe(replica) => {
                            group.steps.rebuilds[usize::from(replica.0)].on_disk_wiped(event.tick);
                        }
                        Verb::StepDown(replica) => group.on_asked_to_step_down(replica, event.tick),
                        Verb::Respawn(client) => group.stable_sessions.on_respawn(client),
                        _ => {}
                    }
                }
            }
            EventKind::Ended { .. } | EventKind::Skipped(_) | EventKind::Violated(_) => {}
        }
    }

    /// One item for each group.
    pub(crate) fn entry_counts(&self) -> impl Iterator<Item = EntryCounts> {
        self.owners.iter().map(RequestOwners::counts)
    }

    /// Stands in for [`Self::observe`] of an [`EventKind::Sent`].
    pub(crate) fn observe_sent(&mut self, now: Tick, frame: &Frame, due: Tick, is_copy: bool) {
        if let Message::Prepare { prepare, .. } = &frame.message {
            self.owners_of(frame.group).record(prepare);
        }
        if let (Process::Replica(replica), false) = (frame.from, is_copy) {
            let (group, mut report) = self.group_and_report(now, frame.group);
            group.on_sent(replica, frame, due, &mut report);
        }
    }

    #[inline]
    pub(crate) fn check_step(&mut self, step: &ReplicaStep) {
        let config = step.replica.config();
        let index = self.group_index(config.group);
        let group = &mut self.groups[index];
        if let Some((invariant, reason)) = group.steps.judge(step, self.sizes, &self.causes) {
            self.wrong_steps.push((config, invariant, reason));
        }
        let configuration = group.configurations.current().view;
        group.pursued = group
            .pursued
            .or(self.retired.pursued_by(step, configuration));
    }

    /// Reports this tick's wrong steps, after their own events, so that a violation's history includes those.
    #[cold]
    pub(crate) fn report_wrong_steps(&mut self, tick: Tick) {
        for (config, invariant, reason) in std::mem::take(&mut self.wrong_steps) {
            let (_, mut report) = self.group_and_report(tick, config.group);
            claims::report_false_claim(config.replica, (invariant, &reason), &mut report);
        }
    }

    pub(crate) fn has_wrong_steps(&self) -> bool {
        !self.wrong_steps.is_empty()
    }

    /// Records the machines that the operator is told not to switch off.
    pub(crate) fn declare_needed(&mut self, tick: Tick, needed: ReplicaSet) {
        let retired = self.retired;
        self.retired = retired.declare(needed, &mut self.group_and_report(tick, GROUP_METADATA).1);
    }

    /// Tells the liveness checkers what became of a packet, and when it was sent and left the network.
    #[inline]
    pub(crate) fn observe_packet(
        &mut self,
        frame: &Frame,
        (sent, now): (Tick, Tick),
        fate: PacketOutcome,
        first_sent: Tick,
    ) {
        if let Ok(index) = self.find_group(frame.group) {
            let packet = Transit {
                from: frame.from,
                to: frame.to,
                ticks: now.0 - sent.0,
                fate,
                first_sent,
            };
            self.window.on_packet(&packet, now);
            self.groups[index].on_packet(&packet, frame, now);
        }
    }

    /// Records the requests and disabled rules that violation summaries refer to.
    #[inline]
    fn record_context(&mut self, event: &EventKind) {
        self.audited_event = AuditedEvent::from_event(event);
        match event {
            EventKind::Noted { group, note, .. } => match note {
                ProtocolEvent::Executed { prepare, .. } => self.owners_of(*group).record(prepare),
                ProtocolEvent::Mutated { mutation } => self.causes.record_triggered(*mutation),
                _ => {}
            },
            EventKind::Acted(act) => {
                if let Verb::Mutate(mutation, disabled) = act.action.verb {
                    self.causes.set_disabled(mutation, disabled);
                }
            }
            _ => {}
        }
    }

    pub(crate) fn timeouts_changed(&mut self, tick: Tick) {
        self.window.restart(tick, Reason::FaultsChanging);
        for group in &mut self.groups {
            group.stable_primary.on_timing_changed(tick);
        }
    }

    /// Whether a periodic check is due at the end of `tick`, even if no replica changed. Periodic
    /// checks detect liveness timeouts, and are less frequent while the cluster is idle.
    #[must_use]
    pub(crate) fn is_check_due(&self, tick: Tick) -> bool {
        tick.0.is_multiple_of(self.check_interval())
    }

    #[must_use]
    pub(crate) fn next_check_tick(&self, after: Tick) -> Tick {
        Tick((after.0 + 1).next_multiple_of(self.check_interval()))
    }

    fn check_interval(&self) -> u64 {
        if self.is_idle {
            active_faults::IDLE_CHECK_INTERVAL
        } else {
            active_faults::CHECK_INTERVAL
        }
    }

    /// Runs the end-of-tick checks. Changed replicas are checked in every group. The background log
    /// scan advances in only one group per call, round-robin, because few bugs alter existing
    /// entries.
    pub(crate) fn end_of_tick(&mut self, view: &ClusterView) {
        self.ticks_checked += 1;
        self.claimed_overflows.clear();
        let scanned = self.ticks_checked % view.moved.len().max(1);
        let is_periodic_check = view.tick.0.is_multiple_of(active_faults::CHECK_INTERVAL);
        let connectivity =
            LazyConnectivity::new(view.weather, self.config.replica_count, self.window);
        let lost_disks = self.lost_disks;
        let handover = self
            .configurations(GROUP_METADATA)
            .map_or(Op(0), |it| it.current().handover);
        if is_periodic_check {
            self.violation_log
                .suspensions
                .begin_periodic_check(view.tick);
        }
        for (index, (members, changed)) in view.groups().enumerate() {
            let needs_check = !changed.is_empty() || is_periodic_check;
            if !needs_check && index != scanned {
                continue;
            }
            let (group, mut report) = self.group_and_report(view.tick, members[0].group);
            if needs_check {
                group.claims.lost_disk = lost_disks;
                group.prerequisites.metadata_handover = handover;
                group.end_of_tick(members, changed, (view, &connectivity), &mut report);
            }
            if index == scanned {
                group.scan_next(members, view, &mut report);
                let (first_kept, _) = group.canonical_log.range();
                self.owners_of(members[0].group).compact_below(first_kept);
            }
        }
        if is_periodic_check && self.causes.are_assumptions_met() {
            self.check_freed_partitions(view, &connectivity);
        }
        self.is_idle = is_periodic_check && !self.groups.iter().any(Group::is_waiting);
        if let Some(fullest) = &view.fullest_link {
            let bounds = self.config.bounds;
            let (_, mut report) = self.group_and_report(view.tick, GROUP_PARTITION_0);
            safety::bounded_queues::check_link_capacity(fullest, &bounds, &mut report);
        }
    }

    /// A group that has checkers, and is missing from `view`, has been deleted.
    fn check_freed_partitions(&mut self, view: &ClusterView, connectivity: &LazyConnectivity) {
        let Some((metadata, _)) = view.groups().find(|it| it.0[0].group == GROUP_METADATA) else {
            return;
        };
        let executed = self.executed_max(GROUP_METADATA);
        for group in &self.groups {
            if view.groups().all(|it| it.0[0].group != group.id) {
                self.freed.on_deleted(group.id, executed);
            }
        }
        if self.freed.is_empty() {
            return;
        }
        let mut freed = std::mem::take(&mut self.freed);
        let (_, mut report) = self.group_and_report(view.tick, GROUP_METADATA);
        freed.check_periodically(metadata, (view.logs, connectivity.get()), &mut report);
        self.freed = freed;
    }

    /// Runs the full durability and storage checks, once, after the cluster has converged.
    pub(crate) fn check_after_convergence(&mut self, view: &ClusterView) {
        let replica_count = self.config.replica_count;
        for members in view.members.chunk_by(|one, other| one.group == other.group) {
            let (group, mut report) = self.group_and_report(view.tick, members[0].group);
            group.check_after_convergence(members, view, replica_count, &mut report);
        }
    }

    /// Checks that every acknowledged op above the newest snapshot has a copy, unless faults
    /// destroyed all copies. `checkpoints` holds the newest checkpoint with an intact snapshot,
    /// then the newest overall.
    pub(crate) fn audit_durability(
        &mut self,
        tick: Tick,
        group: GroupId,
        checkpoints: (Op, Op),
        has_copy: &dyn Fn(Op, Checksum) -> bool,
    ) {
        let (group, mut report) = self.group_and_report(tick, group);
        let destroyed = group.is_replicated.then_some(&group.destroyed_copies);
        let faults = (&group.damaged_ops, destroyed);
        group
            .durability
            .audit(checkpoints, has_copy, faults, &mut report);
    }

    /// Records that a group has `replicated` durability, so that it acks before fsync.
    pub(crate) fn set_replicated(&mut self, group: GroupId) {
        self.group_and_report(Tick(0), group).0.is_replicated = true;
    }

    /// The groups that ack before fsync, including deleted ones that a replica may still host.
    pub(crate) fn replicated_groups(&self) -> Vec<GroupId> {
        let replicated = self.groups.iter().filter(|group| group.is_replicated);
        replicated.map(|group| group.id).collect()
    }

    /// The checksum of the entry executed at `op`, unless every replica has checkpointed it.
    pub(crate) fn executed_checksum(&self, group: GroupId, op: Op) -> Option<Checksum> {
        self.groups[self.find_group(group).ok()?]
            .canonical_log
            .checksum(op)
    }

    pub(crate) fn configurations(&self, group: GroupId) -> Option<&Configurations> {
        Some(&self.groups[self.find_group(group).ok()?].configurations)
    }

    /// A group's current configuration. A new one has that of the metadata group at its creation.
    pub(crate) fn configuration(&self, group: GroupId) -> Configuration {
        if let Some(known) = self.configurations(group) {
            return known.current();
        }
        let metadata = self.configurations(GROUP_METADATA);
        let view = metadata.map_or(self.sizes.first_view(), |it| {
            it.after(group.created_by()).view
        });
        Configuration {
            view,
            handover: Op(0),
        }
    }

    /// The highest op that any replica has executed.
    pub(crate) fn last_executed(&self, group: GroupId) -> Op {
        let index = self.find_group(group);
        index.map_or(Op(0), |index| self.groups[index].canonical_log.range().1)
    }

    /// Records that a replica's disk holds an entry.
    pub(crate) fn record_copy(
        &mut self,
        replica: ReplicaId,
        group: GroupId,
        entry: (Op, Checksum),
    ) {
        let (group, _) = self.group_and_report(Tick(0), group);
        group.record_copy(replica, entry.0, entry.1);
    }

    /// Records that a fault destroyed a replica's copy of an entry in a `replicated` group, and who still has one.
    pub(crate) fn record_destroyed_copy(
        &mut self,
        (replica, group): (ReplicaId, GroupId),
        entry: (Op, Checksum),
        left: ReplicaSet,
    ) {
        let (group, _) = self.group_and_report(Tick(0), group);
        group.destroyed_copies.record(replica, entry, left);
    }

    /// Returns the group that has just lost executed ops to faults that it need not survive, with
    /// the view that lost them and the last op that is left.
    pub(crate) fn take_rollback(&mut self) -> Option<(GroupId, View, Op)> {
        self.rolled_back.take()
    }

    /// Records that a channel between a replica's shards was full in this tick. Only then may a
    /// message that the replica dropped count as lost.
    pub(crate) fn record_full_channel(&mut self, replica: ReplicaId, now: Tick) {
        for &(to, group) in &self.claimed_overflows {
            if let Some(index) = self.find_group(group).ok().filter(|_| to == replica) {
                self.groups[index].stable_primary.disrupt(to, now);
                self.window.restart(now, Reason::PacketLoss);
            }
        }
    }

    /// Whether a group lost acknowledged ops in a permitted way: disks ignored fsync, or faults
    /// destroyed every copy of an op in a `replicated` group.
    #[cfg(test)]
    pub(crate) fn has_permitted_loss(&self, group: GroupId) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.durability.has_permitted_loss())
    }

    /// Returns the groups that lost acknowledged ops in a way that is not a violation.
    pub(crate) fn losses(&self) -> impl Iterator<Item = (GroupId, Loss)> {
        let live = self
            .groups
            .iter()
            .map(|group| (group.id, group.durability.loss()));
        live.filter(|(_, loss)| loss.count > 0)
            .chain(self.past_losses.iter().copied())
    }

    /// The ops that a group's views have dropped, and the `destroyed` ones.
    pub(crate) fn loss_with(&self, group: GroupId, destroyed: Loss) -> Loss {
        let known = self.find_group(group).map(|index| &self.groups[index]);
        known.map_or(destroyed, |it| it.durability.loss_with(destroyed))
    }

    /// A group's acknowledged ops after `state` that have no copy. This judges nothing.
    pub(crate) fn ops_without_copy(
        &self,
        group: GroupId,
        state: Op,
        has_copy: &dyn Fn(Op, Checksum) -> bool,
    ) -> Loss {
        let known = self.find_group(group).map(|index| &self.groups[index]);
        known.map_or(Loss::default(), |it| {
            it.durability.without_copy(state, has_copy)
        })
    }

    /// Appends to the summary of a violation.
    pub(crate) fn extend_summary(&mut self, index: usize, text: &str) {
        self.violation_log.kept[index].summary += text;
    }

    /// Records a fault that the protocol is not designed to survive. Later violations name it.
    pub(crate) fn assumption_broken(&mut self, tick: Tick, fault: BrokenAssumption) {
        self.causes.assumptions.record(tick, fault);
    }

    /// The faults outside the fault model that violations name, oldest first.
    pub(crate) fn broken_assumptions(&self) -> &[(Tick, BrokenAssumption)] {
        &self.causes.assumptions.named
    }

    pub(crate) fn describe_broken_assumptions(&self) -> Option<String> {
        self.causes.assumptions.describe()
    }

    /// Whether the protocol is designed to survive every fault injected so far.
    pub(crate) fn is_within_atlas(&self) -> bool {
        self.causes.assumptions.describe().is_none()
    }

    /// Appends the faults that the protocol need not survive to a failure's description.
    pub(crate) fn with_broken_assumptions(&self, text: String) -> String {
        self.causes.with_assumptions(text)
    }

    /// The most packets that a link may carry.
    pub(crate) fn link_limit(&self) -> u32 {
        self.config.bounds.link
    }

    pub(crate) fn set_link_limit(&mut self, packets: u32) {
        self.config.bounds.link = packets;
    }

    /// Reports that the healed replicas missed their deadline to converge, with no excuse (I12).
    pub(crate) fn report_stuck(
        &mut self,
        tick: Tick,
        group: GroupId,
        core: ReplicaSet,
        reason: &Unconverged,
    ) {
        let (known, mut report) = self.group_and_report(tick, group);
        let text = format!("the core ({core}) did not converge: {}", reason.text);
        let summary = known.describe_divergence(core, reason);
        report.violated(Invariant::Convergence, None, core, text, |_| summary);
    }

    /// Counts a successful convergence check (I12).
    pub(crate) fn record_convergence(&mut self, tick: Tick, group: GroupId) {
        let (_, mut report) = self.group_and_report(tick, group);
        report.count_check(Invariant::Convergence);
    }

    /// Records that an injected fault (corruption, a torn or misdirected write, a punched hole)
    /// damaged `op` on a replica's disk. Such damage may stall the cluster but must not lose
    /// committed ops, so only this replica is exempt from having the op.
    pub(crate) fn record_disk_damage(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        self.group_and_report(Tick(0), group)
            .0
            .damaged_ops
            .insert(replica, op);
    }

    /// Whether injected damage explains why `op` is missing from the replica's disk.
    #[must_use]
    pub(crate) fn is_damaged(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.damaged_ops.contains(replica, op))
    }

    /// Whether a disk that held an op was wiped.
    #[must_use]
    pub(crate) fn was_wiped(&self, group: GroupId, op: Op) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.durability.was_wiped(op))
    }

    /// Records that a disk ignored fsync and lost `op`, so it no longer counts as a copy.
    pub(crate) fn record_ignored_fsync(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        let (group, _) = self.group_and_report(Tick(0), group);
        group.damaged_ops.insert(replica, op);
        group.durability.on_ignored_fsync(replica, op);
    }

    /// Records that an ignored fsync lost a superblock write, so the replica's view may regress.
    pub(crate) fn superblock_lost(&mut self, replica: ReplicaId, group: GroupId) {
        self.lost_disks = self.lost_disks.with(replica);
        self.group_and_report(Tick(0), group)
            .0
            .monotonic_views
            .reset(replica);
    }

    /// Records a disk wipe, which voids the replica's acks. Acknowledged ops must still survive.
    pub(crate) fn disk_wiped(&mut self, replica: ReplicaId) {
        self.lost_disks = self.lost_disks.with(replica);
        for group in &mut self.groups {
            let (_, executed) = group.canonical_log.range();
            group.claims.on_disk_wiped(replica, executed);
            group.prerequisites.on_disk_wiped(replica, executed);
            group.durability.on_disk_wiped(replica);
            group.handovers.on_disk_wiped(replica);
            group.durable_acks.on_disk_wiped(replica);
            group.monotonic_views.on_disk_wiped(replica, group.id);
        }
    }

    /// Records a violation found by an external checker, such as the auditor of client replies.
    pub(crate) fn report(&mut self, violation: Violation) {
        let executed = self.executed_max(violation.group);
        let no_owners = RequestOwners::default();
        let index = self.find_group(violation.group);
        let owners = index.map_or(&no_owners, |index| &self.owners[index]);
        let latest = self.audited_event.as_ref();
        let summary = explain::audit_findings::summarize(&violation, latest, executed, owners);
        self.report_with_summary(violation, &summary);
    }

    /// Records that the linearizability search found no order for a history.
    pub(crate) fn report_failed_search(&mut self, violation: Violation) {
        self.report_with_summary(violation, explain::audit_findings::NOT_LINEARIZABLE);
    }

    fn report_with_summary(&mut self, mut violation: Violation, summary: &str) {
        violation.text = self.causes.with_assumptions(violation.text);
        self.violation_log
            .report(violation, || summary.to_owned(), &|it| {
                self.causes.format_summary(it)
            });
    }

    /// Adds to an invariant's check count for an external checker, such as the reply auditor.
    pub(crate) fn count_checks(&mut self, invariant: Invariant, times: u64) {
        self.violation_log.count_checks(invariant, times);
    }

    /// Returns the first few violations of each invariant, in the order they were found.
    #[must_use]
    pub(crate) fn violations(&self) -> &[Violation] {
        self.violation_log.violations()
    }

    /// Whether a violation reported the loss of an op other than a session registration.
    pub(crate) fn has_lost_request(&self) -> bool {
        self.violation_log.has_lost_request
    }

    /// Returns the violations, and the check and violation counts of each invariant.
    #[must_use]
    #[cfg(test)]
    pub(crate) fn violation_log(&self) -> &ViolationLog {
        &self.violation_log
    }

    /// Returns the number of ops that at least two replicas executed with the same result.
    #[must_use]
    pub(crate) fn ops_compared(&self) -> u64 {
        let known = self
            .groups
            .iter()
            .map(|group| group.canonical_log.confirmed_count());
        self.past_ops_compared + known.sum::<u64>()
    }

    /// Like [`Self::ops_compared`], for one group.
    #[must_use]
    pub(crate) fn ops_compared_in(&self, group: GroupId) -> u64 {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(0, |known| known.canonical_log.confirmed_count())
    }

    /// Returns the ids of the tracked groups, in ascending order.
    pub(crate) fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.iter().map(|group| group.id)
    }

    /// Stops tracking a group that no replica has any more. Its violations and counts are kept.
    pub(crate) fn remove_group(&mut self, id: GroupId) {
        self.freed.forget(id);
        if let Ok(index) = self.find_group(id) {
            self.owners.remove(index);
            let gone = self.groups.remove(index);
            self.past_ops_compared += gone.canonical_log.confirmed_count();
            self.past_ops_repaired += gone.damaged_ops.repaired_count();
            let loss = gone.durability.loss();
            self.past_losses
                .extend((loss.count > 0).then_some((id, loss)));
        }
    }

    #[must_use]
    pub(crate) fn ops_repaired(&self) -> u64 {
        let known = self
            .groups
            .iter()
            .map(|group| group.damaged_ops.repaired_count());
        self.past_ops_repaired + known.sum::<u64>()
    }

    /// Whether ignored fsyncs have left a group's replicas with different histories.
    pub(crate) fn has_forked(&self, group: GroupId) -> bool {
        self.find_group(group)
            .is_ok_and(|index| self.groups[index].durability.has_forked)
    }

    /// Describes the longest wait that I16 would have had to judge, but could not.
    pub(crate) fn unjudged_wait(&self) -> Option<String> {
        let (ticks, client, reason) = self.violation_log.unjudged_wait?;
        let (waited, reason) = (format_seconds(ticks), reason.text());
        Some(format!(
            "C{client} waited at least {waited} for a reply, but availability (I16) was not judged: {reason}"
        ))
    }

    /// Describes the eviction livelock, if there was one.
    pub(crate) fn eviction_livelock(&self) -> Option<String> {
        let (evictions, client) = self.violation_log.eviction_livelock?;
        let sessions = self.config.bounds.sessions;
        Some(format!(
            "eviction livelock: with sessions={sessions}, C{client} lost {evictions} sessions in a row to evictions, \
             without a reply to a request"
        ))
    }

    /// Returns the highest op that any replica of the group has executed.
    #[must_use]
    pub(crate) fn executed_max(&self, group: GroupId) -> Op {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(Op(0), |known| known.canonical_log.range().1)
    }

    #[must_use]
    pub(crate) fn checks(&self) -> Vec<Check> {
        Invariant::CHECKED
            .into_iter()
            .map(|invariant| {
                let first = self
                    .violations()
                    .iter()
                    .find(|violation| violation.property == invariant);
                Check {
                    id: invariant.id(),
                    name: invariant.name(),
                    state: match first {
                        Some(_) => CheckState::Violated,
                        None => CheckState::Holds,
                    },
                    compared: self.violation_log.check_count(invariant),
                    found: self.violation_log.violation_count(invariant),
                    text: first.map_or_else(
                        || invariant.meaning().to_string(),
                        |violation| violation.text.clone(),
                    ),
                }
            })
            .collect()
    }

    /// The clients whose wait in a group has violated availability, and goes on.
    pub(crate) fn stalled_clients(&self, group: GroupId) -> Vec<ClientId> {
        self.find_group(group).map_or(Vec::new(), |it| {
            self.groups[it].availability.stalled_clients()
        })
    }

    /// Returns the timeout that is too short for any healthy quorum of a group, if there is one.
    pub(crate) fn short_timeout(&self, group: GroupId) -> Option<ShortTimeout> {
        self.groups[self.find_group(group).ok()?]
            .availability
            .short_timeout
    }

    /// Whether a liveness deadline could expire in a group, if the faults stayed as they are.
    pub(crate) fn is_timing(&self, group: GroupId) -> bool {
        self.find_group(group)
            .is_ok_and(|index| self.groups[index].is_timing())
    }

    /// Returns for how long, and why, each liveness check was suspended.
    pub(crate) fn suspensions(&self) -> Vec<Suspension> {
        self.violation_log.suspensions.list()
    }

    #[inline]
    fn find_group(&self, id: GroupId) -> Result<usize, usize> {
        // Most runs have two or three groups.
        match self.groups.iter().position(|group| group.id >= id) {
            Some(index) if self.groups[index].id == id => Ok(index),
            later => Err(later.unwrap_or(self.groups.len())),
        }
    }

    /// Returns the index of a group, adding the group on first use.
    #[inline]
    fn group_index(&mut self, id: GroupId) -> usize {
        self.find_group(id)
            .unwrap_or_else(|index| self.insert_group(index, id))
    }

    #[cold]
    fn insert_group(&mut self, index: usize, id: GroupId) -> usize {
        let group = Group::new(id, &self.config, self.sizes, self.configuration(id).view);
        self.groups.insert(index, group);
        self.owners.insert(index, RequestOwners::default());
        index
    }

    fn owners_of(&mut self, id: GroupId) -> &mut RequestOwners {
        let index = self.group_index(id);
        &mut self.owners[index]
    }

    /// Returns a group's checkers, and a `Report` that records their results at `tick`.
    fn group_and_report(&mut self, tick: Tick, id: GroupId) -> (&mut Group, Report<'_>) {
        let index = self.group_index(id);
        let report = Report {
            tick,
            group: id,
            violation_log: &mut self.violation_log,
            owners: &self.owners[index],
            causes: &self.causes,
        };
        (&mut self.groups[index], report)
    }
}

/// Whether the event also occurs in an idle cluster: network traffic and heartbeat timers.
fn is_idle_event(event: &EventKind) -> bool {
    match event {
        EventKind::Sent { .. } | EventKind::Ended { .. } => true,
        EventKind::Noted { note, .. } => {
            matches!(
                note,
                ProtocolEvent::TimerFired {
                    timer: Timer::Heartbeat,
                    ..
                }
            )
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
