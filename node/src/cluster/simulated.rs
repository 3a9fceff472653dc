//! Plays a plan in the simulator, through the same phases as on real processes.

use anyhow::Result;
use engine::command::real::TICKS_MAX;
use engine::explain::account::{AccountLine, account};
use engine::ids::{Checksum, RequestNumber, TICK_MICROS};
use engine::scenario::{EPOCH, GroupCondition, Trigger};
use engine::trace::{Actor, Recorder, Recording};
use engine::vsr::StateMachine;
use engine::vsr::message::{Message, Operation, Reply, Request};
use engine::{Action, ClientId, EventKind, GroupId, Op, ReplicaId, Simulation, Tick, Verb};

use super::history::Phase;
use super::measure::Measurements;
use super::plan::Plan;
use crate::members::Survey;
use crate::status::{GroupStatus, Statuses};

/// More than any single tick emits.
const EVENTS_KEPT: usize = 1 << 16;

/// An action of the URL, and when it came due in the simulator.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub action: Action,
    pub tick: Tick,
    /// For a story's action, the number of replies that clients had by then. Otherwise zero.
    pub replies: usize,
    /// The conditions that a story's action waited for: that of its trigger, and the one that it expects.
    pub conditions: [Option<GroupCondition>; 2],
}

#[derive(Default)]
pub(crate) struct Simulated {
    pub(super) measured: Measurements,
    /// In the order of their ticks.
    pub(super) steps: Vec<Step>,
    /// The last tick of the fault phase.
    pub(super) end: Tick,
    pub(super) has_violation: bool,
    pub(super) notes: Vec<String>,
    /// The simulator's account of the fault phase.
    pub(super) account: Vec<AccountLine>,
}

struct Player {
    sim: Simulation,
    result: Simulated,
}

pub(crate) fn simulate(plan: &Plan) -> Result<Simulated> {
    let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
    let mut player = Player {
        sim: Simulation::new(plan.run.clone(), recorder)?,
        result: Simulated::default(),
    };
    if plan.run.epoch != EPOCH {
        player.result.notes.push(format!(
            "The URL is from epoch {}, but both runs used epoch {EPOCH}.",
            plan.run.epoch
        ));
    }
    player.run_until(plan.end.0, |_| false);
    if plan.run.at.is_none() {
        player.run_until(TICKS_MAX, |Player { sim, .. }| {
            sim.story_done() == plan.run.story.actions().len()
                || sim.story_stuck().is_some()
                || sim.simulator().is_story_cancelled()
        });
    }
    player.result.account = account(&player.sim);
    player.end_fault_phase(plan);
    player.result.measured.has_converged = player.run_until(plan.timeout_ticks, |it| {
        let (run, statuses) = (&plan.run, &statuses(&it.sim));
        let clients = it.sim.simulator().clients();
        it.result
            .measured
            .is_converged(Survey { run, statuses }, clients)
    });
    player.result.measured.history.phase = Phase::FinalRead;
    plan.partitions().for_each(|group| player.read_back(group));
    let violation = player.sim.first_violation();
    player.result.has_violation = violation.is_some();
    let violation = violation.map(|it| format!("In the simulator: {it}"));
    player.result.notes.extend(violation);
    Ok(player.result)
}

fn statuses(sim: &Simulation) -> Statuses {
    let of_replica = |id| {
        let groups = sim.groups().iter();
        let groups = groups.filter_map(|&group| sim.simulator().group(ReplicaId(id), group));
        groups.map(|it| GroupStatus::of(&it.borrow())).collect()
    };
    (0..sim.run().cluster.replicas).map(of_replica).collect()
}

impl Simulated {
    /// Tells the user what is about to happen.
    pub(crate) fn forecast(&self, plan: &Plan) -> String {
        let (count, seconds) = (plan.run.cluster.replicas, self.measured.duration);
        let processes = if count == 1 { "process" } else { "processes" };
        let seconds = seconds.div_ceil(1_000_000);
        let caveat = match plan.run.story.actions().is_empty() {
            true => "",
            false => ", or longer if the story takes another course",
        };
        format!("Running {count} {processes} for about {seconds} s{caveat}.")
    }
}

impl Player {
    fn end_fault_phase(&mut self, plan: &Plan) {
        let Simulated {
            measured,
            steps,
            end,
            notes,
            ..
        } = &mut self.result;
        if !steps.is_empty() {
            let note = "The story's conditions were evaluated only in the simulator, except for those about members.";
            notes.push(note.to_owned());
        }
        let stuck = self.sim.story_stuck();
        notes.extend(stuck.map(|it| format!("The story did not finish in the simulator: {it}")));
        steps.extend(plan.run.acts.iter().map(|it| Step {
            action: it.action,
            tick: it.tick,
            replies: 0,
            conditions: [None; 2],
        }));
        steps.sort_by_key(|it| it.tick);
        *end = self.sim.now();
        measured.history.phase = Phase::Healing;
        for verb in plan.healing_verbs() {
            let _ = self.sim.apply(verb);
        }
        self.tick();
    }

    fn run_until(&mut self, ticks: u64, condition: impl Fn(&Self) -> bool) -> bool {
        for _ in 0..ticks {
            if condition(self) || self.sim.has_failed() {
                break;
            }
            self.tick();
        }
        condition(self)
    }

    fn tick(&mut self) {
        let (first, done) = (self.sim.event_count(), self.sim.story_done());
        self.sim.tick();
        let mut story = self.sim.run().story.actions().iter().skip(done);
        let (now, measured) = (self.sim.now(), &mut self.result.measured);
        let micros = now.0 * TICK_MICROS;
        for event in self.sim.events_since(first) {
            match event.kind {
                EventKind::Sent {
                    frame, copy: false, ..
                } => {
                    if let Message::Request(request) = &frame.message {
                        measured.history.on_request(micros, frame.group, request);
                    }
                }
                EventKind::Replied {
                    group, reply, view, ..
                } => {
                    measured.history.on_reply(micros, group, view, &reply);
                }
                EventKind::Acted(act) => {
                    measured.on_action(micros, act.action.verb);
                    if act.by == Actor::Story {
                        let (action, tick, replies) = (act.action, now, measured.history.replies);
                        let trigger = story.find(|it| it.action == action).map(|it| it.trigger);
                        let conditions = [
                            match trigger {
                                Some(Trigger::When(condition)) => Some(condition),
                                _ => None,
                            },
                            match action.verb {
                                Verb::Expect(condition, ..) => Some(GroupCondition {
                                    condition,
                                    group: action.group,
                                }),
                                _ => None,
                            },
                        ];
                        self.result.steps.push(Step {
                            action,
                            tick,
                            replies,
                            conditions,
                        });
                    }
                }
                _ => {}
            }
        }
        measured.on_tick(micros, &statuses(&self.sim));
    }

    /// No action sends an arbitrary poll, so this asks the primary's state machine for the reply that it would give.
    fn read_back(&mut self, group: GroupId) {
        let primaries = self.sim.replicas_in(group).filter(|it| it.is_primary);
        let primary = primaries.max_by_key(|it| it.view);
        let Some(primary) = primary.filter(|it| it.commit_min == it.head) else {
            return;
        };
        let Some(state) = self.sim.simulator().group(primary.id, group) else {
            return;
        };
        let Measurements {
            history, duration, ..
        } = &mut self.result.measured;
        // No real session has the number 0.
        let (client, session, request) = (ClientId(0), Op(0), RequestNumber(1));
        while let Some(body) = history.next_final_read(group)
            && let Some(result) = state.borrow().machine.read(&body)
        {
            let (operation, op, checksum) = (Operation::Machine, Op(0), Checksum(0));
            let poll = Request {
                client,
                session,
                request,
                operation,
                body_checksum: checksum,
                body,
            };
            history.on_request(*duration, group, &poll);
            let reply = Reply {
                client,
                session,
                request,
                op,
                checksum,
                result,
            };
            history.on_reply(*duration, group, primary.view, &reply);
        }
    }
}
