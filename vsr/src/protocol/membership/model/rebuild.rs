//! An exhaustive model of rebuilds around a handover. A machine may be wiped while the handover waits for its acks. After
//! each single message or disk write that follows, it is wiped again, and old members restart and so forget the commit.
//!
//! A machine that is wiped after the handover was executed may have acted in the next configuration, so it must not be
//! rebuilt in the old one. No view may start twice.

use super::*;
use crate::ids::View;
use crate::protocol::membership::tests::cluster_by_rules;

const NEW: &[u8] = &[2, 3, 4];

/// The old members, and their configured replication and view-change quorums.
const SHAPES: [(&[u8], u8, u8); 4] = [(&[0, 1], 0, 0), (&OLD, 0, 0), (&OLD, 2, 3), (&OLD, 3, 2)];

fn block_acks(cluster: &mut Cluster, old: &[u8]) {
    for &from in old {
        old.iter()
            .for_each(|&to| cluster.block(from, to, MessageKind::PrepareOk));
    }
}

fn is_handover_executed(cluster: &Cluster) -> bool {
    cluster.events.iter().any(|(_, event)| {
        matches!(event, ProtocolEvent::Executed { prepare, .. } if prepare.header.hands_over_to().is_some())
    })
}

fn play(
    scope: &Scope,
    choices: &mut Choices,
    shapes: &[(&[u8], u8, u8)],
    durability: Durability,
) -> Result<(), String> {
    let (old, replication, view_change) = choices.pick(shapes);
    let mut rules = crate::protocol::mutation::Rules {
        mutations: scope.mutations,
        ..Default::default()
    };
    rules.deployment.replication_quorum = replication;
    rules.deployment.view_change_quorum = view_change;
    let mut cluster = cluster_by_rules(old, durability, rules);
    let victim = choices.pick(&[3, 1]);
    block_acks(&mut cluster, old);
    want(&mut cluster, NEW);
    step_until(&mut cluster, |it| it.replica(0).is_sealed());
    cluster.run_until_idle();
    if choices.pick(&[false, true]) {
        reboot(&mut cluster, victim, Wipe);
    }
    cluster.heal();
    cluster.tick(20);
    let mut turn = 0;
    while choices.pick(&[false, true]) && cluster.step(turn) {
        turn += 7;
    }

    let (has_ended, wiped_at) = (is_handover_executed(&cluster), cluster.events.len());
    reboot(&mut cluster, victim, Wipe);
    for &r in choices.pick(&[&[][..], &[0], old]) {
        reboot(&mut cluster, r, Intact);
    }
    if choices.pick(&[false, true]) {
        block_acks(&mut cluster, old);
    }
    cluster.run(25);
    write_everywhere(&mut cluster);
    cluster.heal();
    want(&mut cluster, NEW);
    cluster.run(25);
    check_rebuilds(&cluster, has_ended.then_some((victim, wiped_at)))?;
    check_safety(&cluster, durability)?;
    // Other quorums promise no liveness after a wipe (`docs/membership.md`, "Stalls during a change").
    match (old, replication) == (&OLD, 0) {
        true => finish(&mut cluster, NEW, durability),
        false => Ok(()),
    }
}

/// `late_wipe` is a machine that was wiped after the handover was executed, and the number of events before that.
fn check_rebuilds(cluster: &Cluster, late_wipe: Option<(u8, usize)>) -> Result<(), String> {
    let mut started = Vec::<View>::new();
    for (index, (r, event)) in cluster.events.iter().enumerate() {
        let is_wiped_late = late_wipe.is_some_and(|it| it.0 == *r && index >= it.1);
        match *event {
            ProtocolEvent::RebuildAimed { view, .. }
                if is_wiped_late && view.configuration() == 1 =>
            {
                return Err(format!("R{r} is rebuilt in a configuration that had ended"));
            }
            ProtocolEvent::ViewStarted { view, .. } if started.contains(&view) => {
                return Err(format!("view {view} is started twice"));
            }
            ProtocolEvent::ViewStarted { view, .. } => started.push(view),
            _ => {}
        }
    }
    Ok(())
}

pub(super) fn two_members(scope: &Scope, choices: &mut Choices) -> Result<(), String> {
    play(scope, choices, &SHAPES[..1], Durability::Persisted)
}

fn any_members(scope: &Scope, choices: &mut Choices) -> Result<(), String> {
    let durability = choices.pick(&DURABILITIES);
    play(scope, choices, &SHAPES, durability)
}

#[test]
fn no_machine_is_rebuilt_by_two_members_that_have_handed_over() {
    assert!(explore(two_members, &SMALL).unwrap() > 1_000);
}

#[test]
#[ignore = "soak"]
fn soak_no_machine_is_rebuilt_in_a_configuration_that_has_ended() {
    assert!(explore(any_members, &SMALL).unwrap() > 10_000);
}
