//! The strategies that play a cycle of different rounds: set up a state, then hit each step that
//! follows from it. Faults drawn independently for every round would rarely come in that order.

use super::fault_mix::Fault::{
    self, Blackout, CrashPrimary, CutLink, Damage, DamageTarget, Deafen, Depose, Drop, FullDisk,
    Hole, HungDisk, IsolateAny, IsolatePrimary, Kill, Lag, Late, LateAcks, LateVotes, Load,
    Misconfigure, NoRepair, Outage, Reboot, SlowDisk, SlowDisks, SlowLinks, SlowPrimary, Starve,
    StopTarget, TargetBackup, TargetPrimary, Uninformed, Unreplicated, Wipe, WipeTarget, Withhold,
};
use super::fault_mix::Step::{
    self, Checkpoint, Deadline, DiskWrite, HeadOnDisk, LongDelay, Overwrite, RecoveryStep, Reply,
    ShortDelay, ViewEntered, ViewStarted,
};
use super::fault_mix::{ENTRIES, FaultMix, VOTES};
use super::sampler::Sampler;
use crate::vsr::kind::MessageKind::{
    Commit, DoViewChange, Prepare, PrepareOk, RebuildAnswer, Reply as ClientReply, RequestRebuild,
    RequestStartView, StartView, StateChunk,
};

#[derive(Clone, Copy, Debug)]
pub(in crate::fuzz) enum Staged {
    /// Wipes a disk, holds up its rebuild, and changes views or cuts the power at the rebuild's steps.
    Rebuild,
    /// Stops replicas just after a promise or during a write, and again at each step of recovery.
    Reboot,
    /// Successive primaries prepare different entries for one op. Then the copies of the winner are lost.
    CompetingLogs,
    /// Few faults, which outlast the deadlines of the liveness invariants.
    Outage,
}

/// A round's faults with their chances, the steps that may end it, and its chance of writes.
type Round = (&'static [(Fault, u32)], &'static [Step], u32);

/// Any step of the target's way back into the cluster.
const TARGET_STEPS: &[Step] = &[
    RecoveryStep,
    RecoveryStep,
    RecoveryStep,
    DiskWrite,
    Overwrite,
    HeadOnDisk,
    Checkpoint,
    ViewStarted,
];

const WIPE: &[Round] = &[
    (&[(TargetBackup, 80), (Load, 30)], &[Reply, LongDelay], 80),
    (
        &[
            (WipeTarget, 100),
            (Unreplicated, 60),
            (SlowPrimary, 25),
            (Withhold, 60),
            (LateVotes, 10),
            (Late(&[RebuildAnswer]), 10),
            (Late(&[StartView]), 10),
        ],
        &[HeadOnDisk, HeadOnDisk, RecoveryStep, LongDelay],
        90,
    ),
];

/// The log that the target is fetching is replaced, and the target loses power while it follows.
const REPLACE_LOG: &[Round] = &[
    (&[(Depose, 100)], &[ViewStarted], 10),
    (&[(Withhold, 30)], &[Reply], 100),
    (&[(Withhold, 30)], &[Reply, Overwrite, RecoveryStep], 70),
    (&[(StopTarget, 30)], &[Overwrite, Overwrite, DiskWrite], 20),
    (&[(StopTarget, 80)], TARGET_STEPS, 10),
];

const INTERRUPT_REBUILD: Round = (
    &[
        (StopTarget, 25),
        (Depose, 20),
        (CrashPrimary, 15),
        (Blackout, 7),
        (Wipe, 10),
        (Lag, 20),
        (Load, 15),
        (Late(&[RebuildAnswer, StartView]), 10),
    ],
    TARGET_STEPS,
    50,
);

/// A vote outlives the disk of its sender, which is rebuilt and acks in the view that it voted to leave.
const FORGET_VOTE: &[Round] = &[
    (&[(TargetBackup, 100)], &[Reply], 80),
    (
        &[(LateVotes, 50), (Drop(&[Commit]), 100)],
        &[ViewEntered],
        0,
    ),
    (&[(WipeTarget, 100), (Lag, 50)], &[LongDelay], 30),
    (&[(Lag, 80), (Wipe, 20)], &[Reply], 100),
    (
        &[(LateVotes, 100), (IsolatePrimary, 50)],
        &[ViewStarted],
        30,
    ),
];

const PROMISE: &[Round] = &[
    (
        &[(TargetBackup, 70), (Load, 40), (Outage, 15)],
        &[Reply, LongDelay],
        80,
    ),
    (
        &[(Lag, 50), (Load, 30), (SlowDisk, 15), (IsolatePrimary, 25)],
        &[
            Reply,
            Reply,
            Reply,
            Checkpoint,
            DiskWrite,
            RecoveryStep,
            ViewStarted,
        ],
        100,
    ),
];

/// The ways to stop after a promise. The primary often goes too, so that its copy masks nothing.
const STOPS: [Round; 3] = [
    (&[(StopTarget, 100), (IsolatePrimary, 50)], TARGET_STEPS, 20),
    (&[(Blackout, 100)], TARGET_STEPS, 20),
    (
        &[(DamageTarget, 100), (IsolatePrimary, 70)],
        &[ViewStarted, RecoveryStep],
        20,
    ),
];

const INTERRUPT_RECOVERY: Round = (
    &[
        (StopTarget, 35),
        (Blackout, 10),
        (DamageTarget, 10),
        (IsolatePrimary, 20),
        (Late(&[StartView]), 15),
        (NoRepair, 15),
    ],
    TARGET_STEPS,
    50,
);

const COMPETE: Round = (
    &[(TargetPrimary, 40), (IsolatePrimary, 95)],
    &[ViewStarted],
    85,
);

/// The target keeps its losing entry, while the others commit further ops that no disk has yet.
const LOSE_WINNER: &[Round] = &[
    (
        &[(Starve, 70), (Outage, 30)],
        &[Reply, ShortDelay, LongDelay],
        30,
    ),
    (&[(Starve, 70), (SlowDisks, 70)], &[Reply], 100),
    (&[(Starve, 70)], &[Reply, ShortDelay], 70),
    (
        &[(Starve, 50), (CrashPrimary, 30), (Uninformed, 10)],
        &[ViewStarted, ViewStarted, RecoveryStep, Overwrite, LongDelay],
        10,
    ),
    (
        &[(Blackout, 75), (DamageTarget, 15), (Wipe, 10)],
        &[ViewStarted],
        10,
    ),
];

const LASTING: [Fault; 14] = [
    IsolatePrimary,
    IsolateAny,
    Deafen,
    Deafen,
    CutLink,
    CrashPrimary,
    Blackout,
    HungDisk,
    FullDisk,
    Outage,
    WipeTarget,
    DamageTarget,
    Reboot,
    Load,
];

/// Faults of which some runs add a few to every round, to reach what no cycle was written for.
const NOISE: [Fault; 28] = [
    IsolateAny,
    Deafen,
    CutLink,
    Drop(&[Commit]),
    Drop(&[StartView]),
    Drop(&[PrepareOk]),
    Drop(&[ClientReply]),
    Drop(&[DoViewChange]),
    Drop(&[StateChunk]),
    Drop(&[RequestRebuild]),
    Late(ENTRIES),
    Late(VOTES),
    Late(&[Prepare, Commit]),
    Late(&[StartView]),
    Late(&[RequestStartView]),
    LateAcks,
    LateVotes,
    Uninformed,
    Hole,
    SlowLinks,
    Load,
    Reboot,
    Kill,
    Wipe,
    Damage,
    HungDisk,
    FullDisk,
    Misconfigure,
];

impl Staged {
    /// Draws the rounds of a whole run.
    pub(super) fn draw_rounds(self, sampler: &mut Sampler) -> Vec<FaultMix> {
        let share = sampler.one_of([0, 0, 5, 15]);
        let noise: Vec<_> = sampler.subset(NOISE.map(|fault| (fault, 20)), share);
        let mut mixes = Vec::new();
        for _ in 0..sampler.one_of([1, 1, 2, 4]) {
            for (faults, steps, write_percent) in self.draw_cycle(sampler) {
                let mut faults = [faults, &noise].concat();
                if matches!(steps, [Deadline]) {
                    let lasting = (0..sampler.uniform(0..=2)).map(|_| sampler.one_of(LASTING));
                    faults.extend(lasting.map(|fault| (fault, 100)));
                }
                mixes.push(FaultMix {
                    faults,
                    steps,
                    write_percent,
                });
            }
        }
        mixes
    }

    fn draw_cycle(self, sampler: &mut Sampler) -> Vec<Round> {
        let repeats = sampler.uniform(2..=5) as usize;
        match self {
            Self::Rebuild => match sampler.uniform(0..=5) {
                0 => FORGET_VOTE.to_vec(),
                1 | 2 => [WIPE, &[INTERRUPT_REBUILD; 5][..repeats]].concat(),
                _ => [WIPE, REPLACE_LOG].concat(),
            },
            Self::Reboot => {
                let stop = [sampler.one_of(STOPS)];
                [PROMISE, &stop, &[INTERRUPT_RECOVERY; 5][2..repeats]].concat()
            }
            Self::CompetingLogs => {
                let ending = sampler.one_of([LOSE_WINNER, LOSE_WINNER, &REPLACE_LOG[1..]]);
                [&[COMPETE; 5][..repeats], ending].concat()
            }
            Self::Outage => vec![
                (&[(TargetBackup, 70), (Reboot, 20)], &[LongDelay], 50),
                (&[], &[Deadline], 50),
            ],
        }
    }
}
