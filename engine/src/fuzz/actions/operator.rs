//! An operator who believes the product: they ask for changes without waiting for earlier ones, and destroy every machine
//! that is declared safe to switch off.

use vsr::ReplicaSet;
use vsr::ids::{GROUP_METADATA, Process, REPLICAS_MAX, ReplicaId};

use super::adversary::change_digest;
use super::sampler::Sampler;
use crate::scenario::{Action, Links, ObservedCluster, Run, Setting, Verb, WalPart};
use crate::sim::Simulator;

/// Turns a run's replicas into the first members, at random ids among up to three more machines.
pub(in crate::fuzz) fn add_spares(run: &mut Run, is_size_given: bool, sampler: &mut Sampler) {
    let size = run.cluster.replicas;
    let spares = sampler.one_of([0, 1, 1, 2, 3, 3]).max(u8::from(size == 1));
    let mut changed = run.clone();
    let members = match is_size_given {
        true => size.saturating_sub(spares).max(1),
        false => size,
    };
    if !is_size_given {
        changed.cluster.replicas = (size + spares).min(REPLICAS_MAX);
    }
    let machines = ReplicaSet::first(changed.cluster.replicas);
    let members = match sampler.percent(50) {
        true => ReplicaSet::first(members),
        false => draw_among(machines, members, sampler),
    };
    Setting::Members.write(members.bits().into(), &mut changed);
    if members != machines && changed.validate().is_ok() {
        *run = changed;
    }
}

pub(super) fn draw_among(pool: ReplicaSet, count: u8, sampler: &mut Sampler) -> ReplicaSet {
    (0..count).fold(ReplicaSet::NONE, |drawn, _| {
        sampler
            .pick(pool.without(drawn).iter())
            .map_or(drawn, |it| drawn.with(it))
    })
}

pub(super) fn machines(simulator: &Simulator) -> ReplicaSet {
    ReplicaSet::first(simulator.current_settings().cluster.replicas)
}

/// The machines that a change in progress adds or removes.
pub(super) fn in_transition(simulator: &Simulator) -> ReplicaSet {
    let members = simulator
        .group_ids()
        .iter()
        .map(|&it| simulator.entered(it));
    let wanted = simulator.wanted_members().unwrap_or_default();
    simulator
        .needed_machines()
        .without(members.fold(wanted, ReplicaSet::intersection))
}

/// A digest that changes at each step of a change of members.
pub(super) fn progress(simulator: &Simulator) -> u64 {
    let steps = simulator.group_ids().iter().map(|&group| {
        let is_sealed = machines(simulator)
            .iter()
            .any(|it| simulator.is_sealed(group, it));
        2 * u64::from(simulator.configuration(group).configuration()) + u64::from(is_sealed)
    });
    change_digest(steps.chain([simulator.needed_machines().bits().into()]))
}

pub(super) fn draw_request(
    primary: ReplicaId,
    simulator: &Simulator,
    sampler: &mut Sampler,
) -> Verb {
    match sampler.percent(20) {
        true => Verb::StepDown(primary),
        false => Verb::Members(draw_members(simulator, sampler)),
    }
}

pub(super) fn draw_partition_change(simulator: &Simulator, sampler: &mut Sampler) -> Verb {
    let client = sampler
        .pick(simulator.clients())
        .map(|it| it.id())
        .unwrap_or_default();
    match simulator.group_ids().len() > sampler.one_of([2, 3]) {
        true => Verb::Delete(client),
        false => Verb::Create(client),
    }
}

pub(super) fn destroy_retired(simulator: &Simulator, sampler: &mut Sampler) -> Vec<Action> {
    let needed = simulator.needed_machines();
    let retired = machines(simulator).without(needed);
    let [from, to] = [retired, needed].map(|it| it.iter().map(Process::Replica).collect());
    let mut actions = Vec::from_iter(
        sampler
            .percent(50)
            .then_some(Action::of(Verb::Cut(Links { from, to }))),
    );
    for machine in retired.iter() {
        let kind = sampler.uniform(0..=5);
        actions.extend((kind > 0).then_some(Action::of(Verb::Crash(machine))));
        actions.extend((kind > 3).then_some(Action::of(Verb::Wipe(machine))));
        for &group in simulator.group_ids() {
            let head = simulator
                .wal_prepares(machine, group)
                .iter()
                .map(|it| it.header.op)
                .max();
            let verb = match (kind, head) {
                (2, Some(op)) => Verb::Corrupt(machine, op, sampler.one_of(WalPart::ALL)),
                (3, _) => Verb::CorruptSnapshot(machine),
                _ => continue,
            };
            actions.push(Action {
                verb,
                group: simulator.group_name(group),
            });
        }
    }
    actions
}

/// Replaces, adds or removes some members, or all of them. Changing none withdraws a request.
fn draw_members(simulator: &Simulator, sampler: &mut Sampler) -> ReplicaSet {
    let count = simulator.current_settings().cluster.replicas;
    let members = simulator.configuration(GROUP_METADATA).members(count);
    let spares = ReplicaSet::first(count).without(members);
    let (removed, added) = sampler.one_of([
        (1, 1),
        (1, 1),
        (0, 1),
        (0, 2),
        (1, 0),
        (2, 0),
        (2, 2),
        (0, 0),
        (9, 9),
        (9, 9),
        (0, 9),
    ]);
    let kept = members.without(draw_among(members, removed, sampler));
    kept.union(draw_among(spares, added, sampler))
}
