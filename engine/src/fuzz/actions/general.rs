//! The general generator, which is aimed at no bug. As in swarm testing, each run enables a random subset of all faults and of the
//! protocol steps that time them. Each fault's victims and duration, and the load, are drawn independently.

use vsr::ReplicaSet;
use vsr::ids::{GroupId, Process, ReplicaId, View};
use vsr::kind::{KindSet, MessageKind};

use super::arguments::{Aim, draw_aimed_action};
use super::fault_mix::Fault::{self, *};
use super::fault_mix::Step::{self, *};
use super::fault_mix::{ENTRIES, FaultMix, VOTES};
use super::operator::{draw_among, in_transition, machines};
use super::sampler::Sampler;
use crate::process_set::ProcessSet;
use crate::scenario::fault::FaultKind;
use crate::scenario::{self, Action, Effect, GroupName, Links, MILLION, Run};
use crate::sim::Simulator;

/// The faults that take several actions. Every other comes from the verb table.
#[rustfmt::skip]
const COMPOUND: &[Fault] = &[
    IsolatePrimary, IsolatePrimary, IsolateTarget, CutPrimary, CutLink, Depose, BareQuorum,
    Lag, Starve, Withhold, Unreplicated, Uninformed, LateVotes, LoneVote, StaleAcks,
    CrashPrimary, LosePrimary, Reboot, StopTarget, StopTarget, Kill, Blackout, Blackout, Blackout, PowerLoss,
    Wipe, WipeTarget, WipeTarget, WipePrimary, DamageTarget, DamageTarget, DamageHead, DamageSource, DestroyHead,
    DiskSpike, SlowDisks, HangBackups, WriteToCheckpoint, ChangePartitions,
];

#[rustfmt::skip]
const RETARGETS: [Fault; 5] = [TargetBackup, TargetPrimary, TargetSuccessor, TargetAny, SwitchGroup];

#[rustfmt::skip]
static STEPS: [Step; 18] = [
    ViewEntered, ViewStarted, ViewStarted, ViewStarted, ViewStarted, Reply, Reply, ShortDelay, LongDelay, LongDelay,
    Recovering, Recovering, Recovering, LogAdopted, Checkpoint, DiskWrite, HeadOnDisk, Overwrite,
];

pub(in crate::fuzz) fn draw_load(sampler: &mut Sampler) -> u32 {
    sampler.one_of([0, 0, 0, 0, 10_000, 50_000, MILLION])
}

/// Draws among all faults. A verb with more kinds of argument has more cases to cover, and so more weight.
pub(super) fn draw_faults(count: u32, sampler: &mut Sampler) -> Vec<Fault> {
    let mut faults = COMPOUND.to_vec();
    for (row, name) in scenario::Verb::row_names().enumerate() {
        let weight = match name {
            "filter" => 10,
            "hold" | "cut" | "crash" => 6,
            "mute" | "hang" | "fill" | "slow" | "wipe" | "corrupt-snapshot" => 3,
            _ => usize::from(scenario::Verb::is_fault_row(row)),
        };
        faults.extend(std::iter::repeat_n(Verb(row), weight));
    }
    sampler.several(&faults, count).copied().collect()
}

/// Draws the rounds of a whole run.
pub(super) fn draw_rounds(
    run: &Run,
    favoured: &[Fault],
    has_operator: bool,
    sampler: &mut Sampler,
) -> Vec<FaultMix> {
    let mut enabled = draw_faults(sampler.one_of([2, 3, 5, 8, 20]), sampler);
    enabled.extend(favoured.repeat(enabled.len().div_ceil(2)));
    let count = sampler.one_of([1, 2, 4, 8]);
    let steps = Vec::from_iter(sampler.several(&STEPS, count));
    let mut background = RETARGETS
        .map(|it| (it, sampler.one_of([0, 0, 10, 30])))
        .to_vec();
    if has_operator {
        background.extend([
            (ChangePartitions, sampler.one_of([0, 15])),
            (DestroyRetired, sampler.one_of([0, 10, 40])),
            (Request(0), sampler.one_of([20, 35, 60])),
        ]);
    }
    let fault_percent = sampler.one_of([15, 30, 50]) + if has_operator { 0 } else { 25 };
    let write_percent = sampler.one_of([10, 50, 100]);
    let long_percent = sampler.one_of([10, 40, 80]);
    let frozen_percent = sampler.one_of([5, 5, 5, 25]);
    let load_percent = sampler.one_of([0, 20, 40]);
    // By then, no vote from before the faults froze is left.
    let calm_ticks = 2 * (run.knobs.heartbeat_wait_ticks + run.knobs.vote_expiry_ticks);
    let rounds = (0..sampler.one_of([8, 16, 16, 30])).map(|_| {
        let mut faults = vec![
            (SetLoad(draw_load(sampler)), load_percent),
            (draw_duration(long_percent, sampler), 100),
        ];
        faults.extend(&background);
        for _ in 0..2 {
            faults.push((draw_duration(long_percent, sampler), 100));
            faults.extend(sampler.pick(&enabled).map(|&it| (it, fault_percent)));
        }
        let mut awaited = [(); 3].map(|()| *sampler.pick(&steps).unwrap_or(&&Timeout));
        if has_operator {
            awaited[..sampler.one_of([0, 2, 2, 3])].fill(&Handover);
        }
        let mut steps = vec![FirstOf(awaited), FirstOf(awaited), *awaited[0]];
        if sampler.percent(frozen_percent) {
            steps = vec![Deadline];
            faults.retain(|it| !matches!(it.0, Request(_)));
            // Few other rounds last long enough for the clients' retries to depose a primary.
            faults.extend([(Prolong(0), 100), (NoLoss, 100), (CutClients, 20)]);
            faults.extend(has_operator.then_some((Request(calm_ticks), 100)));
        }
        FaultMix {
            faults,
            steps,
            write_percent,
        }
    });
    rounds.collect()
}

/// Until the next step, for many steps, or for 0.1 to 50 s.
fn draw_duration(long_percent: u32, sampler: &mut Sampler) -> Fault {
    let drawn = [
        Prolong(sampler.log_uniform(1..=16)),
        For(10 * sampler.log_uniform(1..=500)),
    ];
    match sampler.percent(long_percent) {
        true => sampler.one_of(drawn),
        false => Prolong(0),
    }
}

/// What the adversary is following, which gives each machine its role.
pub(super) struct Focus {
    pub(super) group: GroupId,
    pub(super) name: Option<GroupName>,
    pub(super) view: View,
    pub(super) target: ReplicaId,
}

impl Focus {
    /// Applies a row of the verb table to each machine of a random role, or to their links.
    pub(super) fn draw(
        &self,
        row: usize,
        simulator: &Simulator,
        sampler: &mut Sampler,
    ) -> Vec<Action> {
        let victims = self.draw_role(simulator, sampler);
        let rest = machines(simulator).without(victims);
        let some = self.draw_role(simulator, sampler).without(victims);
        let peers = if some.is_empty() || sampler.percent(60) {
            rest
        } else {
            some
        };
        let [from, to, all] = [victims, peers, machines(simulator)]
            .map(|it| it.iter().map(Process::Replica).collect());
        let to = draw_far_side(to, simulator, sampler);
        let (out, back) = (Links { from, to }, Links { from: to, to: from });
        let kinds = draw_kinds(sampler);
        let links = sampler.one_of([out, out, back, back, Links { from: all, to: all }]);
        let number = sampler.one_of([5, 30, 300]);
        let mut actions = Vec::new();
        for replica in victims.iter() {
            let aim = Aim {
                group: self.name,
                replica,
                links,
                kinds,
                number,
                text: None,
            };
            let drawn = [links, out, back].into_iter().find_map(|links| {
                draw_aimed_action(row, Aim { links, ..aim }, simulator, sampler)
                    .filter(|it| it.verb.is_fault())
            });
            let Some(action) = drawn else { continue };
            // These take effect at a boot.
            if let Effect::Damages | Effect::Opens(FaultKind::WrongClusterSize) =
                action.verb.effect()
            {
                actions.push(Action::of(scenario::Verb::Crash(replica)));
            }
            actions.push(action);
            if action.verb.victim().is_none() {
                break;
            }
        }
        actions
    }

    fn draw_role(&self, simulator: &Simulator, sampler: &mut Sampler) -> ReplicaSet {
        let (all, members) = (machines(simulator), simulator.voters(self.group).members);
        let [primary, successor] =
            [self.view, self.view.next()].map(|it| ReplicaSet::one(it.primary(all.len())));
        let target = ReplicaSet::one(self.target);
        let by_duty = [target, primary, successor, members.without(primary)];
        let by_membership = [all.without(members), in_transition(simulator)];
        let random = [
            draw_among(members, 1, sampler),
            sampler.subset(all.iter(), 50),
        ];
        let roles = [&by_duty[..2], &by_duty, &by_membership, &random].concat();
        let filled = roles.into_iter().filter(|it| !it.is_empty());
        sampler.pick(filled).unwrap_or(target)
    }
}

/// The other end of the victims' faulty links: their peers, some or all clients, or both.
fn draw_far_side(peers: ProcessSet, simulator: &Simulator, sampler: &mut Sampler) -> ProcessSet {
    let all = simulator
        .clients()
        .iter()
        .map(|it| Process::Client(it.id()));
    let share = sampler.one_of([50, 100, 100, 100]);
    let clients: ProcessSet = sampler.subset(all, share);
    let both = peers.iter().chain(clients.iter()).collect();
    sampler.one_of([peers, peers, peers, both, both, clients])
}

/// The messages of one part of the protocol, or any few.
fn draw_kinds(sampler: &mut Sampler) -> KindSet {
    use MessageKind::{Commit, PrepareOk, StartView, StateChunk, StateTransferTarget};
    let usual = [
        PrepareOk,
        Commit,
        StartView,
        StateChunk,
        StateTransferTarget,
    ];
    let count = sampler.one_of([1, 1, 2]);
    match sampler.uniform(0..=9) {
        0..=2 => sampler.subset(MessageKind::ALL, 20),
        3 | 4 => sampler.one_of([ENTRIES, VOTES]).iter().copied().collect(),
        _ => sampler.several(&usual, count).copied().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_runs_have_a_frozen_round_and_most_rounds_are_not_frozen() {
        let (run, mut runs, mut frozen, mut all) = (Run::default(), 0, 0, 0);
        for seed in 0..400 {
            let rounds = draw_rounds(&run, &[], false, &mut Sampler::for_plan(seed));
            let is_frozen = |round: &&FaultMix| matches!(round.steps[..], [Deadline]);
            let count = rounds.iter().filter(is_frozen).count();
            runs += usize::from(count > 0);
            (frozen, all) = (frozen + count, all + rounds.len());
        }
        assert!(runs > 200, "{runs}");
        assert!(5 * frozen < all, "{frozen} of {all}");
    }
}
