//! Tests of the combined checkers: independent groups, status reports, compaction and convergence.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::Checksum;

use super::testing::{FakeCluster, GROUP, chain, fork};
use super::*;

#[test]
fn groups_are_checked_independently() {
    let mut world = FakeCluster::new(3);
    world.execute(0, &chain(1)[0], 1);
    let other = GroupId(GROUP.0 + 1);
    let mut header = chain(1)[0].clone();
    header.group = other;
    header.parent = vsr::message::Header::root(other).checksum;
    world.event(EventKind::Noted {
        replica: ReplicaId(1),
        group: other,
        note: ProtocolEvent::Executed {
            prepare: std::rc::Rc::new(vsr::message::Prepare {
                header: header.with_checksum().into(),
                body: std::rc::Rc::from([]),
            }),
            effect: true,
            digest: Checksum(9),
        },
    });
    world.tick();
    assert!(world.violations().is_empty(), "{:?}", world.violations());
    assert_eq!(world.oracles.executed_max(other), Op(1));
}

#[test]
fn checks_list_every_invariant_and_its_first_violation() {
    let mut world = FakeCluster::new(3);
    world.execute(0, &chain(1)[0], 1);
    world.execute(1, &fork(&chain(1)[0]), 1);
    let checks = world.oracles.checks();
    assert_eq!(checks.len(), Invariant::CHECKED.len());
    let broken: Vec<&str> = checks
        .iter()
        .filter(|check| check.state == CheckState::Violated)
        .map(|check| check.id)
        .collect();
    assert_eq!(broken, ["I1"]);
    assert!(checks[1].text.contains("executed"));
    assert_eq!(checks[0].text, Invariant::Assertions.meaning());
}

#[test]
fn ops_checkpointed_on_every_replica_are_compacted() {
    let mut world = FakeCluster::new(3);
    world.execute_everywhere(9);
    world.tick();
    for member in &mut world.members {
        member.checkpoint = Op(5);
    }
    world.tick();
    assert_eq!(
        world.oracles.groups[0].canonical_log.range(),
        (Op(5), Op(9))
    );
    world.restart(2);
    world.members[2].restored = Op(5);
    for header in &chain(9)[5..] {
        world.execute(2, header, header.op.0);
    }
    world.tick();
    assert!(world.violations().is_empty(), "{:?}", world.violations());
}

#[test]
fn failure_to_converge_is_reported_with_its_reason() {
    let mut world = FakeCluster::new(3);
    let reason = Unconverged {
        text: "1 is down".to_string(),
    };
    let core = [0, 1].map(ReplicaId).into_iter().collect();
    world.oracles.report_stuck(Tick(9), GROUP, core, &reason);
    assert_eq!(
        world.violations()[0].text,
        "the core (R0 and R1) did not converge: 1 is down"
    );
}
