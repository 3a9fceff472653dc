//! Tests that illegal transitions and corrupted state are reported as failed assertions.

use std::rc::Rc;

use super::*;
use crate::ids::{Checksum, GROUP_METADATA, ReplicaId, View};
use crate::prng::{self, Rng};
use crate::protocol::config::ReplicaConfig;
use crate::protocol::entry::Prepare;
use crate::protocol::events::reason::EnterCause;
use crate::protocol::io::{Effect, Input, Malformed, StateMachine};
use crate::protocol::knobs::Knobs;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::replica_set::ReplicaSet;

struct EmptyMachine;

impl StateMachine for EmptyMachine {
    fn apply(&mut self, _: &Prepare) -> Rc<[u8]> {
        Rc::from([])
    }

    fn digest(&self) -> Checksum {
        Checksum(0)
    }

    fn snapshot(&self) -> Rc<[u8]> {
        Rc::from([])
    }

    fn restore(&mut self, _: &[u8]) -> Result<(), Malformed> {
        Ok(())
    }
}

type Step = fn(&mut Replica, &mut Context<'_>);

/// Runs `step` on the primary of a new cluster, and returns it with the assertions that failed.
fn run(step: impl FnOnce(&mut Replica, &mut Context<'_>)) -> (Replica, Vec<&'static str>) {
    let mut effects = Vec::new();
    let mut ctx = Context {
        now_ticks: 0,
        now_micros: 0,
        machine: &mut EmptyMachine,
        effects: &mut effects,
    };
    let config = ReplicaConfig {
        replica: ReplicaId(0),
        replica_count: 3,
        group: GROUP_METADATA,
    };
    let superblock = Replica::format(config);
    let jitter = Rng::keyed(7, prng::JITTER, [0, 0]);
    let mut replica = Replica::start(config, Knobs::DEFAULT, superblock, jitter, &mut ctx);
    step(&mut replica, &mut ctx);
    let failed = effects.iter().filter_map(|effect| match effect {
        Effect::Note(ProtocolEvent::RuleBroken { rule, .. }) => Some(*rule),
        _ => None,
    });
    (replica, failed.collect())
}

#[test]
fn illegal_transition_fails_an_assertion_and_keeps_the_status() {
    let transitions: [Step; 6] = [
        Replica::transition_to_normal_from_format,
        Replica::transition_to_normal_from_view_change,
        Replica::transition_to_normal_from_rebuilding,
        Replica::transition_to_recovering_head,
        Replica::transition_to_rebuilding,
        |replica, ctx| replica.transition_to_view_change(View(0), EnterCause::Forfeit, ctx),
    ];
    for (index, transition) in transitions.into_iter().enumerate() {
        let (replica, failed) = run(transition);
        assert_eq!(failed.len(), 1, "transition {index}");
        assert!(replica.is_halted());
        assert_eq!(replica.status(), Status::Normal);
    }
}

#[test]
fn rebuilding_replica_cannot_enter_a_view_change_or_join_a_view() {
    let transitions: [Step; 2] = [
        |replica, ctx| replica.transition_to_view_change(View(1), EnterCause::Forfeit, ctx),
        |replica, ctx| replica.transition_to_normal_from_start_view(View(1), ctx),
    ];
    for transition in transitions {
        let (replica, failed) = run(|replica, ctx| {
            replica.status = Status::Rebuilding;
            transition(replica, ctx);
        });
        assert_eq!(failed.len(), 1);
        assert_eq!(
            (replica.status(), replica.view()),
            (Status::Rebuilding, View(0))
        );
    }
}

#[test]
fn corrupted_state_fails_one_assertion_after_the_next_input() {
    let cases: [(Step, &str); 8] = [
        (|it, _| it.log_view = View(1), "log_view must not exceed"),
        (|it, _| it.view = View(3), "must have its view's log"),
        (
            |it, _| Rc::make_mut(&mut it.durable).view = View(1),
            "the durable view",
        ),
        (|it, _| it.superblock_dirty = true, "a write in flight"),
        (|it, _| it.commit_min = Op(1), "commit_min must not exceed"),
        (
            |it, _| it.phase.acks.push_back(ReplicaSet::default()),
            "the pipeline must span",
        ),
        (|it, _| it.log.set_proven_from(Op(5)), "proven_from"),
        (|it, _| it.timers.stop(Timer::Heartbeat), "heartbeats"),
    ];
    for (corrupt, expected) in cases {
        let (replica, failed) = run(|replica, ctx| {
            replica.handle(Input::Tick, ctx);
            assert!(!replica.is_halted());
            corrupt(replica, ctx);
            replica.handle(Input::Tick, ctx);
            replica.handle(Input::Tick, ctx);
        });
        assert!(
            matches!(failed[..], [rule] if rule.contains(expected)),
            "{expected}: {failed:?}"
        );
        assert!(replica.is_halted());
    }
}

#[test]
fn invariants_stay_unchecked_after_a_mutation_is_turned_off() {
    let (_, failed) = run(|replica, ctx| {
        replica.set_mutations(Mutations::NONE.with(Mutation::ExecutePastGaps, true));
        replica.commit_min = Op(1);
        replica.set_mutations(Mutations::NONE);
        replica.handle(Input::Tick, ctx);
    });
    assert!(failed.is_empty(), "{failed:?}");
}
