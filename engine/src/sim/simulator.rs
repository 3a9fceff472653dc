//! The tick loop. It runs the phases listed in docs/executor.md, and can stop after any event.

use vsr::ReplicaSet;
use vsr::ids::{ReplicaId, TICK_MICROS, Tick};

use crate::scenario::{Action, Run, Verb};
use crate::sim::client_pool::ClientPool;
use crate::sim::cluster::Cluster;
use crate::sim::faults::incidents::Origin;
use crate::sim::faults::injection::{FaultInjector, Injection, inject_network_fault};
use crate::sim::faults::spans::FaultLog;
use crate::sim::observe::Observer;
use crate::sim::quiesce::{Quiesce, timeouts};
use crate::sim::roles::RoleLog;
use crate::sim::runtime::executor::{Livelock, PollOutcome};
use crate::sim::script::ScriptRunner;
use crate::sim::wakeups::Wakeups;
use crate::sim::{deleted_groups, settings};
use crate::trace::schedule::ScheduleEffect;
use crate::trace::{Actor, Recorder, SourcedAction};

pub(crate) use crate::sim::cluster::node::Node;

/// How often expired pages are written back, and the state of deleted groups is freed.
pub(crate) const BACKGROUND_INTERVAL_TICKS: u64 = 64;

/// The phases of a tick, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    BetweenTicks,
    InjectFaults,
    AdvanceTime,
    RunTasksAfterTime,
    DeliverPackets,
    RunTasksAfterDelivery,
    DrainOutboxes,
}

/// Where [`Simulator::advance`] stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StopAt {
    /// The end of the tick.
    Tick,
    /// The next event, or the end of the tick.
    Event,
}

/// A deterministic simulation of a cluster, its clients and the faults that they suffer.
pub struct Simulator {
    pub(super) cluster: Cluster,
    pub(super) clients: ClientPool,
    pub(super) faults: FaultInjector,
    pub(super) fault_log: FaultLog,
    /// Empty unless the fault log is kept.
    pub(crate) roles: RoleLog,
    pub(super) script: ScriptRunner,
    pub(super) quiesce: Option<Quiesce>,
    wakeups: Wakeups,
    pub(super) phase: Phase,
    /// The last step was a user action, so another one can still follow it in this tick.
    pub(super) is_after_user_action: bool,
    livelock: Option<Livelock>,
}

impl Simulator {
    /// Formats and starts the cluster of a run, at tick 0.
    #[must_use]
    pub(crate) fn new(run: Run, recorder: Recorder) -> Self {
        let fault_log = FaultLog::new(recorder.is_recording());
        let mut cluster = Cluster::new(run, recorder);
        for replica in cluster.replica_ids() {
            cluster.format_and_start(replica);
        }
        settings::apply_disk_fault_rates(&cluster);
        cluster.refresh_members();
        Self {
            clients: ClientPool::new(&cluster.run, cluster.seeds.workload),
            faults: FaultInjector::new(&cluster.run),
            fault_log,
            roles: RoleLog::default(),
            script: ScriptRunner::default(),
            quiesce: None,
            wakeups: Wakeups::default(),
            phase: Phase::BetweenTicks,
            is_after_user_action: false,
            livelock: None,
            cluster,
        }
    }

    /// Runs to the next event or to the end of the tick, and returns whether the tick ended.
    /// Stopping early never changes the run.
    ///
    /// # Errors
    /// Fails if tasks wake each other forever, which is a bug in the engine.
    pub(crate) fn advance(&mut self, stop: StopAt) -> Result<bool, Livelock> {
        if let Some(livelock) = self.livelock {
            return Err(livelock);
        }
        let step_limit = match stop {
            StopAt::Tick => u64::MAX,
            StopAt::Event => self.cluster.world.steps() + 1,
        };
        loop {
            self.run_phase(step_limit)?;
            if self.phase == Phase::BetweenTicks {
                return Ok(true);
            }
            if self.cluster.world.steps() >= step_limit {
                return Ok(false);
            }
        }
    }

    /// Runs the current phase. It stays current if it returns early, after one injected fault or
    /// when the step counter reaches `step_limit`.
    #[inline(always)]
    pub(super) fn run_phase(&mut self, step_limit: u64) -> Result<(), Livelock> {
        self.phase = match self.phase {
            Phase::BetweenTicks => {
                self.begin_tick();
                if self.is_idle_tick() {
                    self.wakeups.skip_load(&mut self.clients.generator, 1);
                    Phase::AdvanceTime
                } else {
                    Phase::InjectFaults
                }
            }
            Phase::InjectFaults => {
                if self.inject_next() {
                    return Ok(());
                }
                self.clients.tick(&self.cluster, self.quiesce.is_some());
                self.wakeups =
                    Wakeups::plan(&self.cluster, &self.clients, &self.faults, &self.script);
                Phase::AdvanceTime
            }
            Phase::AdvanceTime => {
                self.advance_time();
                self.cluster.world.executor.begin_round();
                Phase::RunTasksAfterTime
            }
            Phase::RunTasksAfterTime => {
                if !self.run_tasks(step_limit)? {
                    return Ok(());
                }
                Phase::DeliverPackets
            }
            Phase::DeliverPackets => {
                if !self.deliver_packets(step_limit) {
                    return Ok(());
                }
                self.cluster.world.executor.begin_round();
                Phase::RunTasksAfterDelivery
            }
            Phase::RunTasksAfterDelivery => {
                if !self.run_tasks(step_limit)? {
                    return Ok(());
                }
                Phase::DrainOutboxes
            }
            Phase::DrainOutboxes => {
                self.drain_outboxes();
                self.check_end_of_tick();
                Phase::BetweenTicks
            }
        };
        Ok(())
    }

    #[inline]
    fn begin_tick(&mut self) {
        let (cluster, clients) = (&mut self.cluster, &self.clients);
        cluster.tick.0 += 1;
        cluster.dirty = ReplicaSet::NONE;
        cluster.scheduler.enter_tick(cluster.tick.0);
        cluster.record_mut().enter_tick(cluster.tick);
        self.faults.begin_tick();
        self.script.begin_tick(&Observer { cluster, clients });
    }

    /// Whether this tick has no action, random fault or client work. May generate the tick's
    /// faults.
    fn is_idle_tick(&mut self) -> bool {
        let now = self.cluster.tick;
        let user_action = self.script.pending(&self.cluster.run).first();
        now < self.wakeups.due
            && user_action.is_none_or(|it| it.tick > now)
            && !self.draw_faults()
            && !self.wakeups.has_load_at(&self.clients.generator, now)
    }

    /// Generates this tick's random faults if needed, and returns whether any is still pending.
    fn draw_faults(&mut self) -> bool {
        !self.wakeups.are_faults_idle && self.faults.draw(&mut self.cluster)
    }

    /// Applies the next due item, and returns whether there was one. In order: supervisor restarts,
    /// healing after a stall, story actions, user actions, random faults.
    fn inject_next(&mut self) -> bool {
        self.is_after_user_action = false;
        if self.cluster.restart_exited_replica() {
            self.fault_log.update(&self.cluster, None);
            return true;
        }
        if self.heal_after_stall() {
            self.fault_log.update(&self.cluster, Some(Actor::Settle));
            return true;
        }
        let (cluster, clients) = (&self.cluster, &self.clients);
        if let Some(action) = self.script.due_story_action(&Observer { cluster, clients }) {
            if !self.faults.is_next_omitted(cluster) {
                self.execute(action, Actor::Story);
            }
            let (cluster, clients) = (&self.cluster, &self.clients);
            self.script.story.advance(&Observer { cluster, clients });
        } else if let Some(action) = self.script.take_due_user_action(cluster) {
            self.execute(action, Actor::Person);
            self.is_after_user_action = true;
        } else {
            self.draw_faults();
            match self.faults.take_next(&self.cluster) {
                Some(Injection::Action(action)) => self.execute(action, Actor::Nemesis),
                Some(Injection::Network(fault)) => {
                    inject_network_fault(&mut self.cluster, &fault);
                    (self.fault_log).on_network_fault(&self.cluster, &fault, self.faults.number);
                }
                None => return false,
            }
        }
        true
    }

    /// Heals the whole cluster in the tick after an expected stall. Returns whether it did.
    fn heal_after_stall(&mut self) -> bool {
        let Some(stalled) = self.quiesce.take_if(|it| it.is_heal_due) else {
            return false;
        };
        timeouts::reset_if_unusable(&mut self.cluster, &mut self.clients);
        self.execute(Action::of(Verb::Heal), Actor::Settle);
        let (cluster, clients, faults) = (&mut self.cluster, &mut self.clients, &mut self.faults);
        self.quiesce = Some(Quiesce::begin(Some(stalled), cluster, clients, faults));
        true
    }

    pub(super) fn execute(&mut self, action: Action, by: Actor) {
        self.wakeups.reset();
        let (cluster, clients) = (&mut self.cluster, &mut self.clients);
        let (faults, quiesce) = (&mut self.faults, &mut self.quiesce);
        let act = SourcedAction { action, by };
        let number = if by == Actor::Person {
            0
        } else {
            faults.number
        };
        match self.script.execute(act, cluster, clients, faults, quiesce) {
            true => self
                .fault_log
                .on_action(cluster, Origin { action, by, number }),
            false => self.fault_log.update(cluster, Some(by)),
        }
        cluster.world.count_step();
    }

    /// Advances the clock by one tick, firing timers and completing disk operations.
    #[inline]
    fn advance_time(&mut self) {
        let world = &self.cluster.world;
        world.clock.advance(TICK_MICROS);
        while let Some(fired) = world.clock.fire_next() {
            world.executor.record_timer(fired.sequence);
            world.probe.record(|| ScheduleEffect::Timer {
                sequence: fired.sequence,
                disk: fired.alarm.map(|alarm| alarm.owner),
            });
            if let Some(alarm) = fired.alarm {
                let replica = ReplicaId(u8::try_from(alarm.owner).unwrap_or(u8::MAX));
                world.disk(replica).complete(alarm.number);
            }
        }
        if self.fault_log.has_armed_fault() {
            self.fault_log.update(&self.cluster, None);
        }
    }

    /// Polls tasks until none is ready. Returns false if it stopped early at `step_limit`.
    fn run_tasks(&mut self, step_limit: u64) -> Result<bool, Livelock> {
        loop {
            match self.poll_task() {
                Ok(PollOutcome::Idle) => return Ok(true),
                Ok(PollOutcome::Polled { .. }) => {}
                Err(_) if self.cluster.halt_spinning_replica() => {
                    self.fault_log.update(&self.cluster, None);
                }
                Err(livelock) => {
                    self.livelock = Some(livelock);
                    return Err(livelock);
                }
            }
            if self.cluster.world.steps() >= step_limit {
                return Ok(false);
            }
        }
    }

    #[inline(always)]
    pub(super) fn poll_task(&mut self) -> Result<PollOutcome, Livelock> {
        let cluster = &mut self.cluster;
        let outcome = cluster.world.executor.poll_one(&mut cluster.scheduler)?;
        if matches!(outcome, PollOutcome::Polled { .. }) && cluster.record().has_pending_stops() {
            if cluster.stop_failed_replicas() {
                self.wakeups.reset();
            }
            self.fault_log.update(cluster, None);
        }
        Ok(outcome)
    }

    /// Delivers the packets that are due. Returns false if it stopped early at `step_limit`.
    fn deliver_packets(&mut self, step_limit: u64) -> bool {
        let cluster = &mut self.cluster;
        while let Some(arrival) = cluster.network.next_due(cluster.tick.0) {
            if let Some((client, frame)) = cluster.deliver(arrival) {
                self.clients.receive(cluster, client, &frame);
                self.wakeups.reset();
                cluster.world.count_step();
            }
            if cluster.world.steps() >= step_limit {
                return false;
            }
        }
        true
    }

    #[inline]
    fn drain_outboxes(&mut self) {
        self.cluster.record_mut().end_steps();
        for replica in self.cluster.world.senders.get().iter() {
            self.cluster.drain_outbox(replica);
        }
        if self.clients.outbox.is_empty() {
            return;
        }
        for outgoing in self.clients.outbox.drain(..) {
            self.cluster.send(outgoing);
        }
    }

    /// Checks the invariants, and convergence during the quiesce phase.
    fn check_end_of_tick(&mut self) {
        if self.cluster.refresh() {
            for client in &mut self.clients.all {
                client.retain_groups(&self.cluster.groups);
            }
            if let Some(outages) = &mut self.cluster.record_mut().outages {
                outages.retain_groups(&self.cluster.groups);
            }
            self.roles.retain_groups(&self.cluster.groups);
            self.wakeups.reset();
        }
        if self
            .cluster
            .tick
            .0
            .is_multiple_of(BACKGROUND_INTERVAL_TICKS)
        {
            for replica in self.cluster.replica_ids() {
                self.cluster.disk(replica).write_back_expired();
            }
            deleted_groups::free_unused(&mut self.cluster);
        }
        self.cluster.check_invariants();
        if self.fault_log.is_kept() && !self.cluster.dirty.is_empty() {
            self.roles.update(&self.cluster);
        }
        if let Some(quiesce) = &mut self.quiesce {
            let has_load_stopped = quiesce.stop_load_if_due(&mut self.cluster, &mut self.clients);
            quiesce.check(&self.cluster, &self.clients);
            if quiesce.is_heal_due || has_load_stopped {
                self.wakeups.reset();
            }
        }
    }

    /// Skips the ticks before the next one in which anything is due, but not beyond `last`. The
    /// result is identical to running them one by one. Does nothing in the middle of a tick.
    pub(crate) fn skip_idle_ticks(&mut self, last: Tick) {
        let (now, next) = (self.cluster.tick, self.next_due());
        if next.0 <= now.0 + 1 || !self.can_skip_ticks() {
            return;
        }
        let (cluster, generator) = (&mut self.cluster, &mut self.clients.generator);
        let mut last = Tick(next.0 - 1).min(last);
        let mut ticks = (now.0 + 1..=last.0).map(Tick);
        if generator.has_load()
            && let Some(request) = ticks.find(|&tick| self.wakeups.has_load_at(generator, tick))
        {
            last = Tick(request.0 - 1);
        }
        if last <= now {
            return;
        }
        cluster.world.clock.advance((last.0 - now.0) * TICK_MICROS);
        self.wakeups.skip_load(generator, last.0 - now.0);
        cluster.tick = last;
        cluster.record_mut().enter_tick(last);
        cluster.record_mut().end_steps();
        cluster.mark_unchanged();
    }

    /// The next tick with a scheduled wake-up, action, timer, packet or periodic check.
    fn next_due(&self) -> Tick {
        let cluster = &self.cluster;
        let user_action = self.script.pending(&cluster.run).first();
        let timer = cluster.world.clock.next_deadline_micros();
        let due = [
            self.wakeups.due,
            user_action.map_or(Tick(u64::MAX), |it| it.tick),
            Tick(timer.map_or(u64::MAX, |micros| micros.div_ceil(TICK_MICROS))),
            Tick(cluster.network.next_ready),
            cluster.record().oracles.next_check_tick(cluster.tick),
            Tick((cluster.tick.0 + 1).next_multiple_of(BACKGROUND_INTERVAL_TICKS)),
        ];
        due.into_iter().min().unwrap_or(cluster.tick)
    }

    /// Whether nothing but background load can happen before [`Self::next_due`].
    fn can_skip_ticks(&self) -> bool {
        self.phase == Phase::BetweenTicks
            && self.livelock.is_none()
            && self.cluster.tick < self.wakeups.due
            && self.wakeups.are_faults_idle
            && self.quiesce.as_ref().is_none_or(|it| it.outcome.is_some())
            && !self.cluster.world.executor.has_ready()
            && !self.cluster.world.has_outgoing()
            && self.clients.outbox.is_empty()
    }
}

impl Drop for Simulator {
    /// Breaks the reference cycle between the world, its executor and the tasks.
    fn drop(&mut self) {
        self.cluster.world.executor.abort_all();
    }
}
