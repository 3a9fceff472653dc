//! Each test forges a wrong step of a real replica, beside the right step that differs least from it.

mod leftovers;
mod operator;
mod responses;
mod timeouts;
mod votes;

use std::rc::Rc;

use vsr::ids::{Checksum, GROUP_PARTITION_0 as GROUP, Incarnation, Op, Process, Tick, View};
use vsr::io::{Effect, Status};
use vsr::message::{DoViewChange, Frame, Inventory, Prepare};
use vsr::mutation::{Mutation, Mutations};
use vsr::timeout::Timer;
use vsr::{Context, Input, Replica, ReplicaSet};

use super::*;
use crate::run::Simulation;
use crate::testing::{inspect_replica, simulate};

const WARM: &str = "v=1&load=0&do=0.warm.1";

fn first_violation(sim: &Simulation) -> String {
    let violations = sim.violations();
    violations
        .first()
        .map_or(String::new(), |it| it.text.clone())
}

/// A replica that is taken out of a run at tick 400. It gets inputs from the test, and its effects are not performed.
struct Subject {
    sim: Simulation,
    replica: ReplicaId,
    now: u64,
}

impl Subject {
    fn new(link: &str, replica: u8) -> Self {
        let sim = simulate(link, 400);
        assert_eq!(first_violation(&sim), "");
        Self {
            sim,
            replica: ReplicaId(replica),
            now: 400,
        }
    }

    fn frame(&self, from: u8, view: u32, message: Message) -> Frame {
        Frame {
            from: Process::Replica(ReplicaId(from)),
            to: Process::Replica(self.replica),
            group: GROUP,
            view: View(view),
            incarnation: Incarnation(1),
            replica_count: 3,
            message,
        }
    }

    /// Reports a step with the changes of `forge`, and its effects if it returns any. Returns the first violation.
    fn forge(
        &self,
        input: Input,
        forge: impl FnOnce(&mut ReplicaStep) -> Option<Vec<Effect>>,
    ) -> String {
        let shared = self.sim.simulator().group(self.replica, GROUP).unwrap();
        {
            let group = &mut *shared.borrow_mut();
            let ctx = &mut Context {
                now_ticks: self.now,
                now_micros: 0,
                machine: &mut group.machine,
                effects: &mut Vec::new(),
            };
            let mut step = ReplicaStep::take(&mut group.replica, input, ctx);
            let forged = forge(&mut step);
            let effects = forged.as_deref().unwrap_or(step.effects);
            let mut record = self.sim.simulator().world().record.borrow_mut();
            record.oracles.check_step(&ReplicaStep { effects, ..step });
            record.oracles.report_wrong_steps(Tick(400));
        }
        first_violation(&self.sim)
    }

    /// Reports a step with its true effects.
    fn alter(&self, input: Input, change: impl FnOnce(&mut ReplicaStep)) -> String {
        self.forge(input, |step| {
            change(step);
            None
        })
    }

    fn handle(&self, input: Input) -> String {
        self.alter(input, |_| {})
    }

    fn receive(&self, from: u8, view: u32, message: Message) -> String {
        self.handle(Input::Frame(self.frame(from, view, message)))
    }

    fn inspect<T>(&self, read: impl FnOnce(&Replica) -> T) -> T {
        inspect_replica(&self.sim, self.replica, GROUP, read)
    }

    /// The completion of the superblock write that is in flight.
    fn superblock_synced(&self) -> Input {
        let sequence = self.inspect(|it| it.durable().sequence + 1);
        Input::SuperblockSynced { sequence }
    }

    fn last_entry(&self) -> Rc<Prepare> {
        let wal = self.sim.simulator().wal_prepares(self.replica, GROUP);
        wal.into_iter().max_by_key(|it| it.header.op).unwrap()
    }
}

#[track_caller]
fn assert_says(violation: &str, words: &str) {
    assert!(
        violation.contains(words),
        "expected “{words}”, got “{violation}”"
    );
}

/// Reports an idle step of a replica at tick 400, with the changes and effects of `forge`. Returns the violation.
fn judge(link: &str, replica: u8, forge: impl FnOnce(&mut ReplicaStep) -> Vec<Effect>) -> String {
    Subject::new(link, replica).forge(Input::Tick, |step| Some(forge(step)))
}

#[test]
fn queued_requests_are_prepared_in_order_of_arrival() {
    let link = "v=1&clients=4&pipeline=1&load=1&act=100.hang.1_100.hang.2";
    let prepare = |place| {
        judge(link, 0, |step| {
            let (client, op, checksum) = (
                step.after.queue.remove(place).client,
                step.after.head,
                Checksum(0),
            );
            vec![Effect::Note(ProtocolEvent::Prepared {
                op,
                checksum,
                client,
            })]
        })
    };
    assert_eq!(prepare(0), "");
    assert!(prepare(2).contains("ahead of one that had arrived earlier"));
    let reversed = judge(link, 0, |step| {
        step.after.queue.reverse();
        Vec::new()
    });
    assert!(reversed.contains("out of its place"));
}

#[test]
fn a_rebuild_uses_only_a_log_that_was_sent_after_the_wipe() {
    let link = format!("{WARM}_a0.crash.2_a0.wipe.2_a0.filter.01to2.RepairPrepare.g0_a0.restart.2");
    let aim_at = |head| {
        let (view, head) = (View(0), Op(head));
        judge(&link, 2, |_| {
            vec![Effect::Note(ProtocolEvent::RebuildAimed { view, head })]
        })
    };
    assert_eq!(aim_at(2), "");
    assert!(aim_at(1).contains("no primary had offered since the wipe"));
}

#[test]
fn no_snapshot_is_taken_from_a_newer_view() {
    let fetch = |view| {
        judge(WARM, 1, |step| {
            step.after.pending_snapshot = Some((Op(16), View(view), Checksum(1)));
            Vec::new()
        })
    };
    assert_eq!(fetch(0), "");
    assert!(fetch(1).contains("a view above its own"));
}

#[test]
fn a_spare_executes_nothing_in_a_replicated_group() {
    let execute = |durability| {
        let link = format!("{WARM}&replicas=4&members=012&durability={durability}");
        let prepare = simulate(&link, 400)
            .simulator()
            .wal_prepares(ReplicaId(0), GROUP)
            .pop()
            .unwrap();
        let (effect, digest) = (true, Checksum(0));
        judge(&link, 3, |_| {
            vec![Effect::Note(ProtocolEvent::Executed {
                prepare,
                effect,
                digest,
            })]
        })
    };
    assert_eq!(execute("persisted"), "");
    assert!(execute("replicated").contains("as a spare"));
}

#[test]
fn an_inventory_covers_pending_snapshots() {
    let report = |executed| {
        judge(WARM, 2, |step| {
            for state in [&mut step.before, &mut step.after] {
                (state.view, state.status) = (View(1), Status::ViewChange);
                state.pending_snapshot = Some((Op(16), View(0), Checksum(1)));
            }
            let message = Message::DoViewChange(Rc::new(DoViewChange {
                log_view: View(0),
                commit_max: Op(2),
                head: Op(2),
                entries: Vec::new(),
                uncertain: false,
                trusted: true,
                rebuilding: false,
                checkpoint: Op(0),
                lives: Default::default(),
                inventory: Some(Inventory {
                    executed: Op(executed),
                    header: None,
                    bodies: Vec::new(),
                }),
            }));
            vec![Effect::SendReplica {
                to: ReplicaId(1),
                view: View(1),
                message,
            }]
        })
    };
    assert_eq!(report(16), "");
    assert!(report(2).contains("out of its inventory"));
}

/// The checkers are not told of the disabled rule, so to them it is a bug.
#[test]
fn acting_on_a_stale_message_is_reported_before_it_does_harm() {
    let script =
        "a0.hold.0to2.Prepare_a0.cut.0-1_a0.write.c0_a20.cut.c0-012_a0.crash.0_1500.release.0to2";
    let mut sim = simulate(&format!("{WARM}_{script}"), 1_400);
    let group = sim.simulator().group(ReplicaId(2), GROUP).unwrap();
    group
        .borrow_mut()
        .replica
        .set_mutations(Mutations::default().with(Mutation::AcceptOldViewPrepare, true));
    sim.advance_ticks(120);
    assert_eq!(
        first_violation(&sim),
        "R2 acted on a stale message (in view 1, on R0's Prepare of view 0)"
    );
}

#[test]
fn a_retired_machine_is_needed_again_only_after_a_request_for_it() {
    let after = |request| {
        let sim = simulate(
            &format!("{WARM}_a0.members.01_when-reconfigured.crash.2_a300.{request}"),
            1_000,
        );
        sim.simulator()
            .world()
            .record
            .borrow_mut()
            .oracles
            .declare_needed(Tick(1_000), ReplicaSet::first(3));
        first_violation(&sim)
    };
    assert_eq!(after("members.012"), "");
    assert!(after("heal").starts_with("R2 was declared safe to switch off"));
}

#[test]
fn a_request_that_stops_a_serving_group_is_a_violation_unless_a_fault_follows() {
    let link = "v=1&load=0.02&mutations=M88&act=100.hang.1_1500.members.01";
    assert!(
        first_violation(&simulate(link, 8_000)).contains("serving until the request members.01")
    );
    assert_eq!(
        first_violation(&simulate(&format!("{link}_1500.hang.2"), 8_000)),
        ""
    );
}
