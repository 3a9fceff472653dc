//! Runs one tick poll by poll and records its schedule. Tracing must not change the run.

#[cfg(test)]
mod tests;

use vsr::ids::Checksum;

use crate::prng::Stream;
use crate::sim::cluster::node::Node;
use crate::sim::cluster::tasks::task_key;
use crate::sim::runtime::executor::{Livelock, POLLS_PER_ROUND_MAX, PollOutcome};
use crate::sim::simulator::{Phase, Simulator};
use crate::trace::schedule::{ScheduleEntry, TaskPoll, TaskView, TickPhase, TickSchedule};

/// The most consecutive polls that are traced individually. The rest become one [`ScheduleEntry`],
/// because a spinning task is polled 100,000 times.
const ROUND_POLLS_TRACED_MAX: usize = 2_000;

struct Tracer<'a> {
    simulator: &'a mut Simulator,
    polls_before: u64,
    /// The tasks as of the last captured [`ScheduleEntry`].
    tasks: Vec<TaskView>,
    moments: Vec<ScheduleEntry>,
}

impl Simulator {
    /// Runs to the end of the tick, like [`Simulator::advance`], and returns what the executor did.
    pub(crate) fn trace_tick(&mut self) -> Result<TickSchedule, Livelock> {
        let polls_before = self.cluster.world.executor.polls();
        self.cluster.world.probe.is_on.set(true);
        let tracer = Tracer {
            simulator: self,
            polls_before,
            tasks: Vec::new(),
            moments: Vec::new(),
        };
        let moments = tracer.run();
        self.cluster.world.probe.is_on.set(false);
        let mut seeds = self.cluster.seeds;
        let swarm = ("swarm", Checksum(seeds.swarm));
        let streams =
            Stream::ALL.map(|stream| (stream.name(), Checksum(*seeds.stream_mut(stream))));
        Ok(TickSchedule {
            tick: self.cluster.tick,
            shards: self.cluster.run.shards.count,
            budget: POLLS_PER_ROUND_MAX,
            polls_before,
            polls: self.cluster.world.executor.polls() - polls_before,
            seeds: streams.into_iter().chain([swarm]).collect(),
            moments: moments?,
        })
    }
}

impl Tracer<'_> {
    fn run(mut self) -> Result<Vec<ScheduleEntry>, Livelock> {
        self.capture(TickPhase::Start, None, 0);
        self.finish_phase(Phase::BetweenTicks)?;
        self.finish_phase(Phase::InjectFaults)?;
        self.capture(TickPhase::Faults, None, 0);
        self.finish_phase(Phase::AdvanceTime)?;
        self.capture(TickPhase::Time, None, 0);
        self.trace_round(Phase::RunTasksAfterTime, TickPhase::FirstRound)?;
        self.finish_phase(Phase::DeliverPackets)?;
        self.capture(TickPhase::Deliver, None, 0);
        self.trace_round(Phase::RunTasksAfterDelivery, TickPhase::SecondRound)?;
        self.finish_phase(Phase::DrainOutboxes)?;
        self.capture(TickPhase::Drain, None, 0);
        Ok(self.moments)
    }

    fn finish_phase(&mut self, phase: Phase) -> Result<(), Livelock> {
        while self.simulator.phase == phase {
            self.simulator.run_phase(u64::MAX)?;
        }
        Ok(())
    }

    fn polls(&self) -> u64 {
        self.simulator.cluster.world.executor.polls() - self.polls_before
    }

    fn trace_round(&mut self, phase: Phase, shown_as: TickPhase) -> Result<(), Livelock> {
        if self.simulator.phase != phase {
            return Ok(());
        }
        for _ in 0..ROUND_POLLS_TRACED_MAX {
            let Some(poll) = self.poll() else { break };
            self.capture(shown_as, Some(poll), 0);
        }
        let traced = self.polls();
        self.finish_phase(phase)?;
        if self.polls() > traced {
            self.capture(shown_as, None, self.polls() - traced);
        }
        Ok(())
    }

    /// Polls one task. Returns `None` if no task is ready or the poll budget is spent, and leaves
    /// ending the round to the simulator.
    fn poll(&mut self) -> Option<TaskPoll> {
        let simulator = &mut *self.simulator;
        let ready = simulator.cluster.world.executor.ready_set();
        let drawn = simulator.cluster.scheduler.peek(&ready)?;
        let Ok(PollOutcome::Polled { task, .. }) = simulator.poll_task() else {
            return None;
        };
        let task = self.tasks.iter().find(|it| it.id == task_key(task))?;
        Some(TaskPoll {
            number: self.polls(),
            task: task.clone(),
            ready: ready.into_iter().map(task_key).collect(),
            drawn: task_key(drawn),
        })
    }

    fn capture(&mut self, phase: TickPhase, poll: Option<TaskPoll>, omitted_polls: u64) {
        let simulator = &*self.simulator;
        let world = &simulator.cluster.world;
        let before = std::mem::replace(&mut self.tasks, simulator.cluster.task_views());
        let changed = self.tasks.iter().filter(|task| !before.contains(task));
        let ids = before.iter().map(|task| task.id);
        let ended = ids.filter(|&id| self.tasks.iter().all(|task| task.id != id));
        let next_event = world.record.borrow().recorder().next_number();
        let last = self.moments.last();
        let first_event = last.map_or(next_event, |last| last.events.end);
        let entry = ScheduleEntry {
            phase,
            poll,
            omitted_polls,
            effects: world.probe.effects.take(),
            events: first_event..next_event,
            step: if phase == TickPhase::Start {
                0
            } else {
                simulator.step()
            },
            budget_used: match phase {
                TickPhase::Start | TickPhase::Faults => 0,
                _ => world.executor.polls_of_round(),
            },
            hash: Checksum(world.executor.schedule_hash()),
            changed: changed.cloned().collect(),
            ended: ended.collect(),
            inboxes: simulator.cluster.nodes.iter().map(inbox_depths).collect(),
        };
        self.moments.push(entry);
    }
}

fn inbox_depths(node: &Node) -> Vec<usize> {
    let mailboxes = node.mesh.shards().map(|shard| node.mesh.mailbox(shard));
    mailboxes
        .map(|it| it.inbox_len() + it.channel_len())
        .collect()
}
