//! Runs one tick poll by poll and records its schedule. Tracing must not change the run, and ticks that are not
//! traced pay only for [`Probe::record`]'s flag test.

mod tasks;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};

use crate::ids::Checksum;
use crate::prng::Stream;
use crate::sim::runtime::executor::{Livelock, POLLS_PER_ROUND_MAX, Turn};
use crate::sim::simulator::{Phase, Place, Simulator, StopAt};
use crate::trace::schedule::{Moment, ScheduleEffect, TaskPoll, TaskView, TickPhase, TickSchedule};
use tasks::key;
pub(super) use tasks::task_name;

/// A spinning task is polled 100,000 times. Beyond this many, the rest of a round becomes one moment.
const ROUND_POLLS_TRACED_MAX: usize = 2_000;

/// Collects effects while a tick is traced.
#[derive(Default)]
pub(super) struct Probe {
    is_on: Cell<bool>,
    effects: RefCell<Vec<ScheduleEffect>>,
}

impl Probe {
    #[inline]
    pub(super) fn record(&self, effect: impl FnOnce() -> ScheduleEffect) {
        if self.is_on.get() {
            self.push(effect());
        }
    }

    #[cold]
    fn push(&self, effect: ScheduleEffect) {
        self.effects.borrow_mut().push(effect);
    }
}

struct Tracer<'a> {
    simulator: &'a mut Simulator,
    polls_before: u64,
    /// The tasks as of the last moment.
    tasks: Vec<TaskView>,
    moments: Vec<Moment>,
}

impl Simulator {
    /// Runs to the end of the tick, like [`Simulator::advance`], and returns what the executor did.
    pub(crate) fn trace_tick(&mut self) -> Result<TickSchedule, Livelock> {
        let polls_before = self.world.executor.polls();
        self.world.probe.is_on.set(true);
        let tracer = Tracer {
            simulator: self,
            polls_before,
            tasks: Vec::new(),
            moments: Vec::new(),
        };
        let moments = tracer.run();
        self.world.probe.is_on.set(false);
        let mut seeds = self.seeds;
        let swarm = ("swarm", Checksum(seeds.swarm));
        let streams = Stream::ALL.map(|stream| (stream.name(), Checksum(*seeds.of_mut(stream))));
        Ok(TickSchedule {
            tick: self.tick,
            shards: self.run.shards.count,
            budget: POLLS_PER_ROUND_MAX,
            polls_before,
            polls: self.world.executor.polls() - polls_before,
            seeds: streams.into_iter().chain([swarm]).collect(),
            moments: moments?,
        })
    }
}

impl Tracer<'_> {
    fn run(mut self) -> Result<Vec<Moment>, Livelock> {
        self.capture(TickPhase::Start, None, 0);
        self.finish(Phase::Begin)?;
        self.finish(Phase::Act)?;
        self.capture(TickPhase::Faults, None, 0);
        self.finish(Phase::Time)?;
        self.capture(TickPhase::Time, None, 0);
        self.round(Phase::PumpAfterTime, TickPhase::FirstRound)?;
        self.finish(Phase::Deliver)?;
        self.capture(TickPhase::Deliver, None, 0);
        self.round(Phase::PumpAfterDelivery, TickPhase::SecondRound)?;
        self.finish(Phase::End)?;
        self.capture(TickPhase::Drain, None, 0);
        Ok(self.moments)
    }

    fn finish(&mut self, phase: Phase) -> Result<(), Livelock> {
        while self.simulator.phase == phase {
            self.simulator.run_phase(StopAt::Tick, 0)?;
        }
        Ok(())
    }

    fn polls(&self) -> u64 {
        self.simulator.world.executor.polls() - self.polls_before
    }

    fn round(&mut self, phase: Phase, shown_as: TickPhase) -> Result<(), Livelock> {
        if self.simulator.phase != phase {
            return Ok(());
        }
        for _ in 0..ROUND_POLLS_TRACED_MAX {
            let Some(poll) = self.poll() else { break };
            self.capture(shown_as, Some(poll), 0);
        }
        let traced = self.polls();
        self.finish(phase)?;
        if self.polls() > traced {
            self.capture(shown_as, None, self.polls() - traced);
        }
        Ok(())
    }

    /// Nothing if no task is ready or the budget is spent; the simulator's own loop then ends the round.
    fn poll(&mut self) -> Option<TaskPoll> {
        let simulator = &mut *self.simulator;
        let ready = simulator.world.executor.ready_set();
        let drawn = simulator.choices.peek(&ready)?;
        let Ok(Turn::Polled { task, .. }) =
            simulator.world.executor.poll_one(&mut simulator.choices)
        else {
            return None;
        };
        simulator.end_those_done_for();
        Some(TaskPoll {
            number: self.polls(),
            task: self.tasks.iter().find(|it| it.id == key(task))?.clone(),
            ready: ready.into_iter().map(key).collect(),
            drawn: key(drawn),
        })
    }

    fn capture(&mut self, phase: TickPhase, poll: Option<TaskPoll>, omitted_polls: u64) {
        let simulator = &*self.simulator;
        let world = &simulator.world;
        let before = std::mem::replace(&mut self.tasks, simulator.task_views());
        let changed = self.tasks.iter().filter(|task| !before.contains(task));
        let ended = before
            .iter()
            .map(|task| task.id)
            .filter(|&id| self.tasks.iter().all(|task| task.id != id));
        let next_event = world.record.borrow().recorder().next_number();
        let first_event = self
            .moments
            .last()
            .map_or(next_event, |last| last.events.end);
        self.moments.push(Moment {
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
            inboxes: simulator.places.iter().map(inbox_depths).collect(),
        });
    }
}

fn inbox_depths(place: &Place) -> Vec<usize> {
    let mailboxes = place.mesh.shards().map(|shard| place.mesh.mailbox(shard));
    mailboxes
        .map(|it| it.inbox_len() + it.channel_len())
        .collect()
}
