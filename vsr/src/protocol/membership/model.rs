//! Exhaustive models of a change of members, with five real replicas of which R0 to R2 are the first members.
//!
//! - `race`: after each single message or disk write of a handover, a view change, a power cut and damage to a disk strike.
//! - `restore`: three view changes drop or restore one handover, and a new member is wiped before and after it commits.
//! - `rebuild`: a machine is wiped before and after the commit, which the old members forget.
//! - `retire`: once the new members have entered, each old one is restarted, wiped or corrupted, and they try to go on.
//!
//! Only one handover may ever be executed, no acknowledged write may be lost unless it was acked from memory, and the new
//! members must in the end serve by themselves.

mod rebuild;

use std::collections::BTreeMap;

use super::Wish;
use super::tests::{MACHINES, cluster_with, set, want};
use crate::protocol::events::protocol::ProtocolEvent;
use crate::protocol::io::Input;
use crate::protocol::kind::MessageKind;
use crate::protocol::message::Message;
use crate::protocol::mutation::{Mutation, Mutations};
use crate::protocol::status::Status;
use crate::protocol::superblock::Durability;
use crate::protocol::testing::Cluster;
use crate::protocol::testing::choices::{Choices, TICKS_MAX};

const OLD: [u8; 3] = [0, 1, 2];
const DURABILITIES: [Durability; 2] = [Durability::Persisted, Durability::Replicated];

/// What happens to a disk while its machine is off.
#[derive(Clone, Copy)]
enum Damage {
    Intact,
    Wipe,
    Slot(u64),
    Snapshot,
}
use Damage::{Intact, Slot, Snapshot, Wipe};

struct Scope {
    targets: &'static [&'static [u8]],
    crashed: &'static [&'static [u8]],
    damaged: &'static [Option<(u8, Damage)>],
    mutations: Mutations,
}

const SMALL: Scope = Scope {
    targets: &[&[2, 3, 4]],
    crashed: &[&[], &[0, 1, 2]],
    damaged: &[None, Some((2, Wipe)), Some((0, Snapshot))],
    mutations: Mutations::NONE,
};

const LARGE: Scope = Scope {
    targets: &[&[0, 1, 3], &[0, 3, 4], &[2, 3, 4], &[0, 1, 2, 3, 4]],
    crashed: &[&[], &[0], &[1], &[3], &[0, 1, 2], &[0, 1, 2, 3, 4]],
    damaged: &[
        None,
        Some((0, Wipe)),
        Some((2, Wipe)),
        Some((3, Wipe)),
        Some((0, Snapshot)),
        Some((1, Slot(3))),
    ],
    ..SMALL
};

/// Plays one history. Returns what went wrong.
type Model = fn(&Scope, &mut Choices) -> Result<(), String>;

fn reboot(cluster: &mut Cluster, r: u8, damage: Damage) {
    cluster.crash(r);
    match damage {
        Intact => {}
        Wipe => cluster.wipe(r),
        Slot(op) => cluster.corrupt_slot(r, op),
        Snapshot => cluster.lose_snapshots(r),
    }
    cluster.restart(r);
}

fn partition(cluster: &mut Cluster, side: &[u8]) {
    for other in (0..MACHINES).filter(|it| !side.contains(it)) {
        side.iter().for_each(|&one| cluster.cut(one, other));
    }
}

fn step_until(cluster: &mut Cluster, is_done: impl Fn(&Cluster) -> bool) {
    for turn in 0..10_000 {
        if is_done(cluster) {
            return;
        }
        if !cluster.step(7 * turn) {
            cluster.tick(1);
        }
    }
    panic!("the change does not get that far without faults");
}

#[derive(Clone, Copy)]
enum ViewChange {
    None,
    StepDown,
    /// A partition, with these machines on one side.
    Partition(&'static [u8]),
}

fn race(scope: &Scope, choices: &mut Choices) -> Result<(), String> {
    let durability = choices.pick(&DURABILITIES);
    let target = choices.pick(scope.targets);
    let mut cluster = cluster_with(durability, scope.mutations);
    want(&mut cluster, target);
    if choices.pick(&[false, true]) {
        cluster.write(0, 0);
    }
    step_until(&mut cluster, |it| it.replica(0).is_sealed());
    let mut turn = 0;
    while choices.pick(&[false, true]) && cluster.step(turn) {
        turn += 7;
    }
    use ViewChange::{Partition, StepDown};
    match choices.pick(&[
        ViewChange::None,
        StepDown,
        Partition(&[0]),
        Partition(&[0, 3, 4]),
    ]) {
        ViewChange::None => {}
        StepDown => (0..MACHINES).for_each(|r| cluster.input(r, Input::StepDown)),
        Partition(side) => partition(&mut cluster, side),
    }
    let (crashed, damaged) = (choices.pick(scope.crashed), choices.pick(scope.damaged));
    for r in 0..MACHINES {
        let damage = damaged.filter(|it| it.0 == r).map(|it| it.1);
        if let Some(damage) = damage.or(crashed.contains(&r).then_some(Intact)) {
            reboot(&mut cluster, r, damage);
        }
    }
    want(&mut cluster, target);
    write_everywhere(&mut cluster);
    cluster.run(45);
    write_everywhere(&mut cluster);
    cluster.run_until_idle();
    check_safety(&cluster, durability)?;
    cluster.heal();
    finish(&mut cluster, target, durability)
}

fn restore(scope: &Scope, choices: &mut Choices) -> Result<(), String> {
    use MessageKind::{Commit, DoViewChange, Prepare, PrepareOk, StartView};
    let target = choices.pick(&[&[3, 4][..], &[2, 3, 4]]);
    let mut cluster = cluster_with(Durability::Persisted, scope.mutations);
    let block = |cluster: &mut Cluster, kind| {
        for from in OLD {
            OLD.iter().for_each(|&to| cluster.block(from, to, kind));
        }
    };
    block(&mut cluster, choices.pick(&[Prepare, PrepareOk]));
    want(&mut cluster, target);
    step_until(&mut cluster, |it| it.replica(0).is_sealed());
    cluster.run_until_idle();
    let wish = Wish::default();
    (0..MACHINES).for_each(|r| cluster.input(r, Input::Wish { wish }));

    // Each view is started by its primary and one other member, which may not hear the result.
    let wiped_in = choices.pick(&[1, 2, 3]);
    for view in 1..=3 {
        cluster.heal();
        cluster.isolate((view + choices.pick(&[1, 2])) % 3);
        block(&mut cluster, PrepareOk);
        if choices.pick(&[false, true]) {
            block(&mut cluster, StartView);
            block(&mut cluster, Commit);
        }
        let number = cluster.replica(0).view().base().0 + u32::from(view);
        cluster.inject((view + 1) % 3, view % 3, number, Message::StartViewChange);
        cluster.run_until_idle();
        if view == wiped_in {
            reboot(&mut cluster, 3, Wipe);
        }
        cluster.run(6);
    }
    cluster.heal();
    // R3's own vote would tell the new primary of its incarnation.
    cluster.block(3, 4, DoViewChange);
    want(&mut cluster, target);
    settle(&mut cluster, target)?;
    let before = cluster.replica(3).incarnation();
    cluster.heal();
    // Two members cannot replace a wiped primary.
    if target.len() > 2 || !cluster.replica(3).is_primary() {
        reboot(&mut cluster, 3, Wipe);
        settle(&mut cluster, target)?;
        if cluster.replica(3).incarnation() <= before {
            return Err("a vote from before a wipe would count".into());
        }
    }
    finish(&mut cluster, target, Durability::Persisted)
}

fn retire(scope: &Scope, choices: &mut Choices) -> Result<(), String> {
    let (durability, target) = (choices.pick(&DURABILITIES), &[3, 4]);
    let mut cluster = cluster_with(durability, scope.mutations);
    if choices.pick(&[false, true]) {
        cluster.crash(2);
    }
    want(&mut cluster, target);
    step_until(&mut cluster, |it| it.replica(0).commit_min().0 == 3);
    for &unaware in choices.pick(&[&[2][..], &[1, 2]]) {
        cluster.crash(unaware);
    }
    settle(&mut cluster, target)?;
    partition(&mut cluster, &OLD);
    for (r, damages) in [
        (0, &[Wipe, Snapshot][..]),
        (1, &[Intact, Wipe, Slot(2), Slot(3)]),
        (2, &[Intact, Wipe, Slot(3)]),
    ] {
        reboot(&mut cluster, r, choices.pick(damages));
    }
    let is_revived = |cluster: &Cluster| {
        let mut old = OLD.iter().map(|&r| cluster.replica(r));
        old.any(|it| it.accepts_requests() && !it.is_sealed())
    };
    if cluster.run_until(250, is_revived) {
        return Err("the old members serve again".into());
    }
    cluster.heal();
    finish(&mut cluster, target, durability)
}

fn settle(cluster: &mut Cluster, target: &[u8]) -> Result<(), String> {
    let has_settled = |cluster: &Cluster| {
        let first = cluster.replica(target[0]);
        target.iter().map(|&r| cluster.replica(r)).all(|it| {
            (it.status(), it.members(), it.view().configuration())
                == (Status::Normal, set(target), 2)
                && (it.view(), it.commit_min()) == (first.view(), first.log().head())
        })
    };
    if !cluster.run_until(TICKS_MAX, has_settled) {
        return Err("the new members do not converge".into());
    }
    Ok(())
}

/// The new members must converge, and then serve without the other machines.
fn finish(cluster: &mut Cluster, target: &[u8], durability: Durability) -> Result<(), String> {
    settle(cluster, target)?;
    (0..MACHINES)
        .filter(|it| !target.contains(it))
        .for_each(|r| cluster.crash(r));
    let is_steady = |it: &Cluster| {
        it.primary()
            .is_some_and(|r| !it.replica(r).is_stepping_down())
    };
    cluster.run_until(TICKS_MAX, is_steady);
    let request = cluster.write(cluster.primary().ok_or("there is no primary")?, 0);
    if !cluster.run_until(TICKS_MAX, |it| it.reply_count(&request) > 0) {
        return Err("the new members do not serve".into());
    }
    check_safety(cluster, durability)
}

fn write_everywhere(cluster: &mut Cluster) {
    for r in 0..MACHINES {
        if cluster.replica(r).accepts_requests() {
            cluster.write(r, 0);
        }
    }
}

fn check_safety(cluster: &Cluster, durability: Durability) -> Result<(), String> {
    let (mut log, mut handover) = (BTreeMap::new(), None);
    for (_, event) in &cluster.events {
        let ProtocolEvent::Executed { prepare, .. } = event else {
            continue;
        };
        let header = &prepare.header;
        if header.hands_over_to().is_some() && *handover.get_or_insert(header) != header {
            return Err("two handovers were executed".into());
        }
        if handover.is_some_and(|it| (header.op > it.op) != (header.view.configuration() > 1)) {
            return Err(format!(
                "op {} is on the wrong side of the handover",
                header.op
            ));
        }
        // Until the handover, a power cut may take ops that were acked from memory.
        let may_be_lost = durability == Durability::Replicated && handover.is_none();
        if log
            .insert(header.op, header.checksum)
            .is_some_and(|it| it != header.checksum)
            && !may_be_lost
        {
            return Err(format!("two entries were executed at op {}", header.op));
        }
    }
    let mut replies = cluster.client_messages.iter();
    let is_lost = |it: &Message| matches!(it, Message::Reply(reply) if log.get(&reply.op) != Some(&reply.checksum));
    match durability == Durability::Persisted && replies.any(|it| is_lost(&it.2)) {
        true => Err("an acknowledged write is lost".into()),
        false => Ok(()),
    }
}

/// Returns the number of histories, or the first failure.
fn explore(play: Model, scope: &Scope) -> Result<usize, String> {
    let (mut choices, mut histories) = (Choices::default(), 0);
    loop {
        play(scope, &mut choices)
            .map_err(|it| format!("{it}, after the choices {:?}", choices.path))?;
        histories += 1;
        if !choices.advance() {
            return Ok(histories);
        }
    }
}

#[test]
fn ci_a_change_survives_every_race_with_a_view_change_a_power_cut_and_a_damaged_disk() {
    assert!(explore(race, &SMALL).unwrap() > 1_000);
}

#[test]
#[ignore = "soak"]
fn soak_every_change_survives_every_race() {
    assert!(explore(race, &LARGE).unwrap() > 40_000);
}

#[test]
fn a_handover_survives_three_view_changes_and_two_wipes() {
    assert_eq!(explore(restore, &SMALL), Ok(768));
}

#[test]
fn a_handover_is_final_whatever_happens_to_the_retired_machines() {
    assert_eq!(explore(retire, &SMALL), Ok(192));
}

#[test]
fn the_models_fail_for_the_right_reason_without_each_rule_that_they_cover() {
    use Mutation::*;
    let cases: [(Mutation, Model, &str); _] = [
        (PrepareAfterHandover, race, "wrong side of the handover"),
        (EnterBeforeCommit, race, "two handovers were executed"),
        (VoteWithoutSnapshot, race, "every op known to be committed"),
        (NoAnnouncement, race, "do not converge"),
        (HandoverWithoutIncarnations, restore, "before a wipe"),
        (RebuildWhileSealed, rebuild::two_members, "had ended"),
        (AckHandoverFromMemory, retire, "serve again"),
    ];
    let wrong = cases.into_iter().filter_map(|(mutation, model, reason)| {
        let mutations = Mutations::NONE.with(mutation, true);
        // A replica that notices the damage halts, which panics here with the rule that was broken.
        let explored = std::panic::catch_unwind(|| explore(model, &Scope { mutations, ..SMALL }));
        let found = explored.unwrap_or_else(|it| Err(*it.downcast().unwrap()));
        (!found.as_ref().is_err_and(|it| it.contains(reason))).then_some((mutation, found))
    });
    assert_eq!(Vec::from_iter(wrong), []);
}
