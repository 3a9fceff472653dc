//! The simulator's accessors and commands for the rest of the engine.

use vsr::ReplicaSet;
use vsr::ids::{Checksum, ClientId, GroupId, Op, ReplicaId, RequestNumber, Tick, View};
use vsr::io::Superblock;
use vsr::machine::Machine;
use vsr::message::Prepare;
use vsr::mutation::Mutation;
use vsr::quorum::Quorums;
use vsr::shard::Group;

use super::cluster::tasks::BlockName;
use std::cell::RefCell;
use std::rc::Rc;

use crate::oracle::{ActiveFaults, Configuration, Deadlines, MemberView};
use crate::scenario::{
    self, Action, ClientFacts, GroupName, ObservedCluster, ReplicaFacts, Run, Story, TimedAction,
    Verb,
};
use crate::sim::client::Client;
use crate::sim::cluster::WireFrame;
use crate::sim::cluster::members::Voters;
use crate::sim::cluster::node::Node;
use crate::sim::cluster::storage::Storage;
use crate::sim::faults::spans::{FaultLog, Span};
use crate::sim::faults::{atlas, healing};
use crate::sim::network::Network;
use crate::sim::observe::Observer;
use crate::sim::quiesce::{Quiesce, final_checks};
use crate::sim::script::refusal::{network_refusal, validate};
use crate::sim::simulator::{Phase, Simulator};
use crate::sim::world::World;

impl Simulator {
    /// The current tick, or the last one if the simulator is between ticks.
    #[must_use]
    pub(crate) fn tick(&self) -> Tick {
        self.cluster.tick
    }

    /// The number of steps completed in this tick.
    #[must_use]
    pub(crate) fn step(&self) -> u32 {
        self.cluster.record().step()
    }

    #[must_use]
    pub(crate) fn is_between_ticks(&self) -> bool {
        self.phase == Phase::BetweenTicks
    }

    /// The run, with the settings that are in effect now.
    #[must_use]
    pub(crate) fn current_settings(&self) -> &Run {
        &self.cluster.run
    }

    #[must_use]
    pub fn world(&self) -> &World {
        &self.cluster.world
    }

    #[must_use]
    pub(crate) fn network(&self) -> &Network<WireFrame> {
        &self.cluster.network
    }

    #[must_use]
    pub fn clients(&self) -> &[Client] {
        &self.clients.all
    }

    /// The nodes, indexed by replica.
    #[must_use]
    pub(crate) fn nodes(&self) -> &[Node] {
        &self.cluster.nodes
    }

    /// A replica's state in a group, or `None` if the replica is down or has not booted the group.
    #[must_use]
    pub fn group(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<RefCell<Group>>> {
        self.cluster.group(replica, group)
    }

    /// The existing groups in ascending order, so the metadata group is first.
    #[must_use]
    pub(crate) fn group_ids(&self) -> &[GroupId] {
        &self.cluster.groups
    }

    /// Resolves a group name from a script against the groups that exist now.
    #[must_use]
    pub(crate) fn group_by_name(&self, name: GroupName) -> Option<GroupId> {
        self.cluster.group_by_name(name)
    }

    /// The name that a script would use for a group now.
    #[must_use]
    pub(crate) fn group_name(&self, group: GroupId) -> Option<GroupName> {
        self.cluster.group_name(group)
    }

    /// The members and quorums of a group's current configuration.
    pub(crate) fn voters(&self, group: GroupId) -> Voters {
        self.cluster.voters(group)
    }

    /// The state of every machine in one of [the groups](Self::group_ids), at the end of the last tick.
    pub(crate) fn member_views(&self, group: GroupId) -> &[MemberView] {
        let mut groups = (self.cluster.members).chunks(self.cluster.nodes.len());
        groups.find(|it| it[0].group == group).unwrap_or_default()
    }

    /// The quorum sizes that a group's replicas use, which disabled rules can shrink.
    pub(crate) fn effective_quorums(&self, group: GroupId) -> Quorums {
        self.effective_quorums_of(self.voters(group))
    }

    pub(crate) fn effective_quorums_of(&self, voters: Voters) -> Quorums {
        let run = &self.cluster.run;
        match run.mutations.contains(Mutation::KeepQuorumSizes) {
            true => run.effective_quorums(),
            false => voters
                .quorums
                .effective(voters.members.len(), run.mutations, &run.written),
        }
    }

    /// The configurations that a group has had, oldest first.
    pub(crate) fn configurations(&self, group: GroupId) -> Vec<Configuration> {
        let record = self.cluster.record();
        let known = record.oracles.configurations(group);
        known.map_or(Vec::new(), |it| it.chain.clone())
    }

    /// The members that were asked for, until every group has them.
    pub(crate) fn wanted_members(&self) -> Option<ReplicaSet> {
        let wanted = self.cluster.wanted_members?;
        let mut groups = self.group_ids().iter();
        groups
            .any(|&it| self.voters(it).members != wanted)
            .then_some(wanted)
    }

    /// The members that have durably entered a group's current configuration.
    pub(crate) fn entered(&self, group: GroupId) -> ReplicaSet {
        self.cluster.entered(group, self.voters(group))
    }

    /// The machines that must not be switched off.
    pub(crate) fn needed_machines(&self) -> ReplicaSet {
        self.cluster.needed_machines()
    }

    /// A group's members, and the earlier ones from which they may still need a snapshot.
    pub(crate) fn needed_to_commit(&self, group: GroupId) -> ReplicaSet {
        let needed = self.cluster.committed_in(group).into_iter();
        needed.fold(ReplicaSet::NONE, |all, it| all.union(it.members))
    }

    /// The readable prepares in a replica's WAL that are in their own slots, in op order.
    #[must_use]
    pub fn wal_prepares(&self, replica: ReplicaId, group: GroupId) -> Vec<Rc<Prepare>> {
        self.cluster.storage(replica, group).at_boot().prepares()
    }

    pub(crate) fn storage(&self, replica: ReplicaId, group: GroupId) -> Storage<'_> {
        self.cluster.storage(replica, group)
    }

    /// A group's state machine before op 1.
    pub(crate) fn initial_machine(&self, group: GroupId) -> Machine {
        Machine::new(group, &self.cluster.genesis, self.cluster.run.retention())
    }

    pub(crate) fn has_entry(
        &self,
        replica: ReplicaId,
        group: GroupId,
        entry: (Op, Checksum),
    ) -> bool {
        self.cluster.storage(replica, group).has_entry(entry)
    }

    /// Like [`Self::has_entry`], but also true once a checkpoint has replaced the entry.
    pub(crate) fn has_write(
        &self,
        replica: ReplicaId,
        group: GroupId,
        entry: (Op, Checksum),
    ) -> bool {
        self.cluster.storage(replica, group).has_write(entry)
    }

    /// The longest time without progress that the liveness checkers allow, before any backoff.
    pub(crate) fn liveness_bound(&self) -> u64 {
        let timing = self.cluster.pace();
        let deadlines = Deadlines::new(timing).with_client(timing.delay_mean_ticks);
        deadlines.progress(self.cluster.run.cluster.replicas, 0)
    }

    /// Whether a liveness deadline could expire in a group, if the faults stayed as they are.
    pub(crate) fn is_timing(&self, group: GroupId) -> bool {
        self.cluster.record().oracles.is_timing(group)
    }

    /// Whether a replica's WAL has a readable prepare that its redundant header does not match.
    pub(crate) fn has_mismatched_slot(&self, replica: ReplicaId, group: GroupId) -> bool {
        let storage = self.cluster.storage(replica, group);
        let mut prepares = storage.prepares_by_slot();
        !prepares.all(|it| storage.is_slot_healthy(it.header.op))
    }

    /// The superblock that a replica would boot a group from.
    #[must_use]
    pub fn superblock_of(&self, replica: ReplicaId, group: GroupId) -> Option<Rc<Superblock>> {
        self.cluster.storage(replica, group).at_boot().superblock()
    }

    /// The state of the quiesce phase, if it has begun.
    #[must_use]
    pub(crate) fn quiesce_state(&self) -> Option<&Quiesce> {
        self.quiesce.as_ref()
    }

    /// Describes the story's first rejected action, timeout or violated `never` condition.
    #[must_use]
    pub(crate) fn story_failure(&self) -> Option<&str> {
        self.script.story.failure()
    }

    pub(crate) fn story_failed_action(&self) -> Option<usize> {
        self.script.story.failed_action()
    }

    /// The number of completed story actions. A warm-up in progress does not count.
    #[must_use]
    pub(crate) fn story_actions_done(&self) -> usize {
        let done = self.script.story.next;
        let last = done
            .checked_sub(1)
            .and_then(|last| self.cluster.run.story.actions().get(last));
        let is_warm_up = last.is_some_and(|last| matches!(last.action.verb, Verb::Warm(_)));
        done - usize::from(is_warm_up && self.clients.warm_up.is_some())
    }

    /// Whether `end-story` cancelled the script, so that unfinished actions are not a failure.
    #[must_use]
    pub fn is_story_cancelled(&self) -> bool {
        self.script.story.is_cancelled
    }

    /// Whether the story has actions left to run or forbidden conditions to check.
    pub(crate) fn is_story_active(&self) -> bool {
        self.script.story.is_active(&self.cluster.run)
    }

    /// Removes the story actions that have not started, and returns the shortened story.
    pub(crate) fn truncate_story(&mut self) -> &Story {
        let (begun, actions) = (self.script.story.next, self.cluster.run.story.actions());
        if begun < actions.len() {
            self.cluster.run.story = Story::custom(actions[..begun].to_vec());
        }
        &self.cluster.run.story
    }

    /// Schedules a user action for a future tick.
    pub(crate) fn add_action(&mut self, timed: TimedAction) {
        self.cluster.run.add_act(timed);
    }

    /// Replaces the user's actions. Those in past ticks must be unchanged.
    pub(crate) fn replace_actions(&mut self, actions: &[TimedAction]) {
        self.cluster.run.acts = actions.to_vec();
    }

    /// Restricts random fault injection to these faults.
    pub(crate) fn mask_faults(&mut self, kept: &[TimedAction]) {
        self.faults.restrict_to(kept);
    }

    /// Enables every rule at once, without the event and step that an action would add.
    pub(crate) fn enable_rules(&mut self, only: Option<Mutation>) {
        let disabled = self.cluster.run.mutations;
        let left = only.map_or_else(Default::default, |rule| disabled.with(rule, false));
        if left != disabled {
            self.cluster.run.mutations = left;
            super::settings::apply(&mut self.cluster, &mut self.clients);
        }
    }

    /// Explains why an action would be rejected if it ran next, without changing the run.
    pub(crate) fn refusal_reason(&mut self, action: Action) -> Option<String> {
        self.refusal_reason_at(action, Tick(self.cluster.tick.0 + 1))
    }

    /// Whether this tick's user actions have just run, and nothing has happened since.
    pub(crate) fn is_tick_open(&self) -> bool {
        let next = self.script.pending(&self.cluster.run).first();
        self.is_after_user_action && next.is_none_or(|it| it.tick > self.cluster.tick)
    }

    /// Like [`Self::refusal_reason`], for an action in the next tick or in this one if it is open.
    pub(crate) fn refusal_reason_at(&mut self, action: Action, tick: Tick) -> Option<String> {
        let is_mid_tick = !self.is_between_ticks() && tick > self.cluster.tick;
        let is_quiescing = self.quiesce.is_some();
        let pending = self.script.pending(&self.cluster.run).iter();
        let earlier = pending.filter(|timed| timed.tick == tick);
        let earlier: Vec<Verb> = earlier.map(|timed| timed.action.verb).collect();
        if matches!(action.verb, Verb::Restart(it) if earlier.contains(&Verb::Crash(it)) && !earlier.contains(&action.verb))
        {
            return None;
        }
        let (cluster, story) = (&mut self.cluster, &self.script.story);
        match validate(action, cluster, &self.clients, story, is_quiescing) {
            Ok(group) => network_refusal(action, group, cluster, &earlier, is_mid_tick),
            Err(reason) => Some(reason),
        }
    }

    pub(crate) fn is_within_atlas(&self, action: Action) -> bool {
        atlas::is_survivable(&self.cluster, action)
    }

    pub(crate) fn faults_of(&self, replica: ReplicaId) -> crate::scenario::fault::FaultSet {
        self.cluster.faults_of(replica)
    }

    pub(crate) fn writes_and_fsyncs(&self, replica: ReplicaId) -> Vec<(u64, Option<BlockName>)> {
        self.cluster.writes_and_fsyncs(replica)
    }

    pub(crate) fn healing_verbs(&self) -> Vec<Verb> {
        healing::healing_verbs(&self.cluster)
    }

    pub(crate) fn fault_log(&self) -> &FaultLog {
        &self.fault_log
    }

    pub(crate) fn had_random_faults(&self) -> bool {
        self.cluster.had_random_faults
    }

    pub(crate) fn active_faults(&self) -> Vec<Span> {
        self.fault_log.active(&self.cluster)
    }

    /// Keeps the lasting faults as they are: the story and the quiesce phase end, no random fault
    /// begins or ends, and long clogs never expire. Packet loss goes on.
    pub(crate) fn hold_faults(&mut self) {
        self.truncate_story();
        self.quiesce = None;
        self.faults.begin_tick();
        self.faults.restrict_to(&[]);
        self.cluster.network.hold_faults(self.cluster.tick.0);
    }

    pub(crate) fn reseed_timing(&mut self, salt: u32) {
        super::settings::reseed_timing(&mut self.cluster, &mut self.clients, salt);
    }

    /// The tick of each story action that has come due.
    pub(crate) fn story_ticks(&self) -> &[Tick] {
        &self.script.story.ticks
    }

    pub(crate) fn has_story_actions_left(&self) -> bool {
        let (story, run) = (&self.script.story, &self.cluster.run);
        story.is_active(run) && story.next < run.story.actions().len()
    }

    /// Whether the run stands in a tick that has user actions left.
    pub(crate) fn has_action_due(&self) -> bool {
        let next = self.script.pending(&self.cluster.run).first();
        next.is_some_and(|it| it.tick <= self.cluster.tick)
    }

    pub(crate) fn audit_durability(&self) {
        final_checks::audit_durability(&self.cluster);
    }

    pub(crate) fn record(&self) -> std::cell::Ref<'_, super::record::Record> {
        self.cluster.record()
    }

    #[cfg(test)]
    pub(crate) fn bus(&self, replica: ReplicaId) -> crate::sim::world::SimBus {
        self.cluster.bus(replica)
    }

    fn observer(&self) -> Observer<'_> {
        let (cluster, clients) = (&self.cluster, &self.clients);
        Observer { cluster, clients }
    }
}

impl ObservedCluster for Simulator {
    fn cluster(&self) -> scenario::Cluster {
        self.observer().cluster()
    }

    fn groups(&self) -> &[GroupId] {
        self.group_ids()
    }

    fn group(&self, name: GroupName) -> Option<GroupId> {
        self.observer().group(name)
    }

    fn replica(&self, group: GroupId, replica: ReplicaId) -> ReplicaFacts {
        self.observer().replica(group, replica)
    }

    fn has_abdicated(&self, group: GroupId, replica: ReplicaId) -> bool {
        self.observer().has_abdicated(group, replica)
    }

    fn client(&self, group: GroupId, client: ClientId) -> ClientFacts {
        self.observer().client(group, client)
    }

    fn executed(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> RequestNumber {
        self.observer().executed(group, replica, client)
    }

    fn configuration(&self, group: GroupId) -> View {
        self.observer().configuration(group)
    }

    fn is_sealed(&self, group: GroupId, replica: ReplicaId) -> bool {
        self.observer().is_sealed(group, replica)
    }

    fn is_reconfigured(&self) -> bool {
        self.observer().is_reconfigured()
    }

    fn remembers(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> bool {
        self.observer().remembers(group, replica, client)
    }

    fn is_on_disk(&self, group: GroupId, replica: ReplicaId, op: Op) -> bool {
        self.observer().is_on_disk(group, replica, op)
    }

    fn replies(&self, group: GroupId) -> u64 {
        self.observer().replies(group)
    }

    fn views_started(&self, group: GroupId) -> u64 {
        self.observer().views_started(group)
    }

    fn violated(&self, invariant: Option<u8>) -> bool {
        self.observer().violated(invariant)
    }
}
