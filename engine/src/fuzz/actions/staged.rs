//! The strategies that play a cycle of different rounds: set up a state, then hit each step that
//! follows from it. Faults drawn independently for every round would rarely come in that order.

use super::fault_mix::Fault::{self, *};
use super::fault_mix::Step::{self, *};
use super::fault_mix::{ENTRIES, FaultMix, VOTES};
use super::sampler::Sampler;
use crate::scenario::Run;
use crate::vsr::kind::MessageKind::{
    Commit, DoViewChange, Prepare, PrepareOk, RebuildAnswer, Reply as ClientReply, RequestRebuild,
    RequestStartView, RequestStateTransfer, StartView, StateChunk,
};

#[derive(Clone, Copy, Debug)]
pub(in crate::fuzz) enum Staged {
    /// Wipes a disk, holds up its rebuild, and changes views or cuts the power at the rebuild's steps.
    Rebuild,
    /// Stops replicas just after a promise or during a write, and again at each step of recovery.
    Reboot,
    /// Successive primaries prepare different entries for one op. Then the copies of the winner are lost.
    CompetingLogs,
    /// Bursts of faults, each followed by a window in which they are frozen and the liveness invariants are judged.
    Outage,
    /// Moves the cluster on by view changes, checkpoints, wipes and data loss, for the messages that are kept meanwhile.
    LateMessages,
}

/// A round's faults with their chances, the steps that may end it, and its chance of writes.
type Round = (&'static [(Fault, u32)], &'static [Step], u32);

/// Any step of the target's way back into the cluster.
const TARGET_STEPS: &[Step] = &[
    Recovering,
    Recovering,
    Recovering,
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
            (FullDisk, 15),
            (LateVotes, 10),
            (Late(&[RebuildAnswer]), 10),
            (Late(&[StartView]), 10),
        ],
        &[HeadOnDisk, HeadOnDisk, Recovering, LongDelay],
        90,
    ),
];

/// A StartView stays in flight while its receiver acks later ops, and arrives during the rebuild.
const OUTDATE_START_VIEW: &[Round] = &[
    (
        &[(TargetBackup, 100), (StaleStartView, 100)],
        &[LongDelay],
        0,
    ),
    (&[], &[Reply], 100),
];

/// The log that the target is fetching is replaced, and the target loses power while it follows.
const REPLACE_LOG: &[Round] = &[
    (&[(Depose, 100)], &[ViewStarted], 10),
    (&[(Withhold, 30)], &[Reply], 100),
    (&[(Withhold, 30)], &[Reply, Overwrite, Recovering], 70),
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
        (HungDisk, 20),
        (FullDisk, 10),
        (WipeTarget, 10),
    ],
    TARGET_STEPS,
    50,
);

/// A vote outlives the disk of its sender, which is rebuilt and acks in the view that it voted to leave.
const FORGET_VOTE: &[Round] = &[
    (&[(LoneVote, 100)], &[ViewEntered], 0),
    (&[], &[ShortDelay, LongDelay, LongDelay], 0),
    (&[(WipeTarget, 100)], &[LongDelay], 0),
    (&[(Wipe, 15)], &[LongDelay], 0),
    (&[(BareQuorum, 50), (Lag, 90)], &[Reply], 100),
    (&[(Lag, 70)], &[ShortDelay], 30),
    (&[(LateVotes, 100), (IsolatePrimary, 70)], &[ViewStarted], 0),
];

/// The rounds before the target becomes the only witness of a commit: none of note, one that leaves a
/// replaced entry in its WAL, or one that leaves a StartView or a slow disk write in flight.
const BEFORE_WITNESS: [&[Round]; 4] = [
    &[(&[(TargetBackup, 100), (Load, 20)], &[LongDelay], 50)],
    &[
        (
            &[(TargetPrimary, 100), (IsolatePrimary, 100)],
            &[ViewStarted],
            100,
        ),
        (&[], &[LongDelay], 0),
    ],
    &[(&[(TargetBackup, 100), (StaleStartView, 100)], &[Timeout], 0)],
    &[(&[(TargetBackup, 100), (DiskSpike, 100)], &[Reply], 100)],
];

const BARE_COMMIT: &[Round] = &[
    (&[(BareQuorum, 100), (DiskSpike, 15)], &[Reply], 100),
    (&[], &[Reply, ShortDelay], 40),
];

/// The primary is gone, so a new view keeps the commit only if the target recovers it or abstains.
const FAIL_WITNESS: [Round; 5] = [
    (
        &[(LosePrimary, 100), (MisdirectHead, 100)],
        &[LongDelay, Timeout],
        0,
    ),
    (
        &[(LosePrimary, 100), (DamageTarget, 100)],
        &[LongDelay, Timeout],
        0,
    ),
    (
        &[(LosePrimary, 100), (DamageTarget, 100)],
        &[Recovering, LongDelay],
        0,
    ),
    (
        &[(LosePrimary, 100), (StopTarget, 80), (Kill, 30)],
        TARGET_STEPS,
        0,
    ),
    (
        &[(LosePrimary, 100), (WipeTarget, 50), (Blackout, 50)],
        TARGET_STEPS,
        0,
    ),
];

const AWAIT_VIEW: Round = (&[(StopTarget, 10)], &[ViewStarted], 10);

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
            Recovering,
            ViewStarted,
        ],
        100,
    ),
];

/// The ways to stop after a promise. The primary often goes too, so that its copy masks nothing.
const STOPS: [Round; 4] = [
    (
        &[(Kill, 70), (KillMany, 40), (IsolatePrimary, 30)],
        TARGET_STEPS,
        70,
    ),
    (&[(StopTarget, 100), (IsolatePrimary, 50)], TARGET_STEPS, 20),
    (&[(Blackout, 100)], TARGET_STEPS, 20),
    (
        &[(DamageTarget, 100), (IsolatePrimary, 70)],
        &[ViewStarted, Recovering],
        20,
    ),
];

const INTERRUPT_RECOVERY: Round = (
    &[
        (StopTarget, 30),
        (Kill, 15),
        (Blackout, 10),
        (DamageTarget, 10),
        (IsolatePrimary, 20),
        (Late(&[StartView]), 15),
        (NoRepair, 15),
    ],
    TARGET_STEPS,
    50,
);

/// A deposed primary stops while it overwrites its entry with a committed one, and misses further commits.
const INTERRUPT_OVERWRITE: &[Round] = &[
    (
        &[(TargetPrimary, 100), (IsolatePrimary, 100)],
        &[ViewStarted],
        100,
    ),
    (&[(IsolateTarget, 100)], &[Reply], 100),
    (&[], &[Overwrite], 0),
    (&[(StopTarget, 100), (IsolateTarget, 80)], &[Reply], 100),
    (&[], &[LongDelay], 0),
];

/// The power fails before any disk has the newest ops.
const LOSE_UNWRITTEN: &[Round] = &[
    (
        &[(TargetPrimary, 100), (SlowPrimary, 100), (SlowDisks, 100)],
        &[LongDelay],
        70,
    ),
    (&[(Blackout, 100)], &[ViewStarted], 20),
    (&[], &[Reply], 100),
];

const FALL_BEHIND: Round = (
    &[(Load, 100), (Starve, 80), (Late(ENTRIES), 30)],
    &[LongDelay],
    0,
);

/// The log and the view move on while the target fetches or writes a snapshot.
const INTERRUPT_TRANSFER: Round = (
    &[
        (Load, 70),
        (Drop(&[StateChunk]), 40),
        (Late(&[StateChunk]), 15),
        (SlowDisk, 15),
        (DiskSpike, 20),
        (CrashPrimary, 30),
        (StopTarget, 10),
    ],
    &[LongDelay, LongDelay, Recovering, Checkpoint, ViewStarted],
    30,
);

const COMPETE: Round = (
    &[(TargetPrimary, 40), (IsolatePrimary, 95), (DiskSpike, 20)],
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
        &[ViewStarted, ViewStarted, Recovering, Overwrite, LongDelay],
        10,
    ),
    (
        &[(Blackout, 75), (DamageTarget, 15), (Wipe, 10)],
        &[ViewStarted],
        10,
    ),
];

/// Every primary is deposed at once, until the first one leads again and gets its old acks.
const ROTATE: Round = (&[(StaleAcks, 100)], &[ViewStarted], 0);

const HIDDEN: &[(Fault, u32)] = &[(Drop(&[StartView]), 100), (Uninformed, 100)];

/// Only the old primary knows of a commit. The target sees the next view's Prepares, but nobody gets
/// that view's log before its primary fails too.
const HIDE_VIEW: &[Round] = &[
    (
        &[(TargetBackup, 100), (Drop(&[Commit]), 100)],
        &[Reply],
        100,
    ),
    (
        &[
            (Drop(&[StartView]), 100),
            (Uninformed, 100),
            (CrashPrimary, 100),
        ],
        &[ViewStarted],
        0,
    ),
    (HIDDEN, &[ShortDelay, ShortDelay, ViewStarted], 100),
    (HIDDEN, &[ShortDelay], 100),
    (HIDDEN, &[ShortDelay], 50),
    (&[(LosePrimary, 100)], &[ViewStarted], 0),
];

/// Only the primary's disk gets the newest ops, and a checkpoint of them that it offers to the target. That disk is then
/// wiped while the others lose their memory, and the target still needs a snapshot in the view that follows.
const LOSE_HISTORY: &[Round] = &[
    (
        &[
            (TargetBackup, 100),
            (FullLoad, 100),
            (Prolong(2), 100),
            (IsolateTarget, 100),
        ],
        &[LongDelay],
        0,
    ),
    (&[(FullLoad, 100)], &[LongDelay], 0),
    (
        &[(FullLoad, 100), (Prolong(3), 100), (HangBackups, 100)],
        &[LongDelay],
        0,
    ),
    (&[(Drop(&[StateChunk]), 90)], &[LongDelay], 0),
    (&[(Drop(&[StateChunk]), 90)], &[LongDelay, ShortDelay], 0),
    (
        &[
            (WipePrimary, 100),
            (StopTarget, 20),
            (Drop(&[RequestStateTransfer]), 80),
        ],
        &[ViewStarted],
        0,
    ),
    AFTER_LOSS,
    AFTER_LOSS,
    AFTER_LOSS,
];

const AFTER_LOSS: Round = (
    &[
        (Drop(&[RequestStateTransfer]), 80),
        (Load, 15),
        (StopTarget, 10),
        (CrashPrimary, 10),
    ],
    &[LongDelay, LongDelay, Reply],
    70,
);

/// The target fetches an entry that the next view truncates and the one after restores. Its copy, which its log has
/// dropped, is then the last.
const RESTORE_ENTRY: &[Round] = &[
    (&[(TargetLast, 100)], &[Reply], 100),
    (
        &[
            (WipeTarget, 70),
            (Unreplicated, 100),
            (Prolong(3), 100),
            (Withhold, 100),
        ],
        &[HeadOnDisk],
        100,
    ),
    (&[(CutPrimary, 100), (HideLog, 100)], &[LogAdopted], 0),
    (
        &[(CutPrimary, 100), (Drop(ENTRIES), 80), (IsolateTarget, 50)],
        &[ViewStarted],
        20,
    ),
    (&[(DestroyHead, 100)], &[ViewStarted], 20),
    AWAIT_VIEW,
];

const FROZEN: Round = (&[(NoLoss, 100)], &[Deadline], 60);

/// Windows of frozen faults, each after what makes the cluster need one of its ways to make progress.
const WINDOWS: [&[Round]; 5] = [
    &[
        (&[(TargetBackup, 70), (Reboot, 20)], &[LongDelay], 50),
        FROZEN,
    ],
    // A retransmission.
    &[
        (
            &[(Drop(&[Prepare]), 60), (Drop(&[PrepareOk]), 40)],
            &[ShortDelay, LongDelay],
            100,
        ),
        FROZEN,
    ],
    // An abdication.
    &[(
        &[(TargetPrimary, 100), (NoLoss, 100), (Deafen, 100)],
        &[Deadline],
        100,
    )],
    // Repair from a backup whose disk has lost the entry.
    &[
        (&[(TargetBackup, 100), (IsolateTarget, 100)], &[Reply], 100),
        (&[(IsolateTarget, 100)], &[LongDelay], 50),
        (
            &[(NoLoss, 100), (DamageSource, 100), (CutLink, 100)],
            &[Deadline],
            0,
        ),
    ],
    // The old primary's ack of an op that it alone knows to be committed, and has in a checkpoint.
    &[
        (
            &[
                (TargetPrimary, 100),
                (WriteToCheckpoint, 100),
                (Drop(&[Commit]), 100),
            ],
            &[Checkpoint],
            0,
        ),
        (
            &[(Drop(&[PrepareOk, Commit]), 100), (CutPrimary, 100)],
            &[ViewStarted],
            0,
        ),
        (&[(NoLoss, 100), (BareQuorum, 100)], &[Deadline], 100),
    ],
];

/// A view must start although its timeout is too short without the backoff.
const BACK_OFF: &[Round] = &[(&[(NoLoss, 100), (LosePrimary, 100)], &[Deadline], 100)];

/// Checkpoints overtake the target's state transfer.
const OUTRUN_TRANSFER: Round = (&[(FullLoad, 100)], &[LongDelay], 0);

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
    pub(super) fn draw_rounds(self, run: &Run, sampler: &mut Sampler) -> Vec<FaultMix> {
        let share = sampler.one_of([0, 0, 5, 15]);
        let noise: Vec<_> = sampler.subset(NOISE.map(|fault| (fault, 20)), share);
        let mut mixes = Vec::new();
        for _ in 0..sampler.one_of([1, 1, 2, 4]) {
            for (faults, steps, write_percent) in self.draw_cycle(run, sampler) {
                let mut faults = [faults, &noise].concat();
                if matches!(steps, [Deadline]) {
                    let lasting =
                        (0..sampler.one_of([0, 0, 0, 1, 2])).map(|_| sampler.one_of(LASTING));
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

    fn draw_cycle(self, run: &Run, sampler: &mut Sampler) -> Vec<Round> {
        let repeats = sampler.uniform(2..=5) as usize;
        match self {
            Self::Rebuild => match sampler.uniform(0..=8) {
                0 => FORGET_VOTE.to_vec(),
                8 => RESTORE_ENTRY.to_vec(),
                7 => [
                    OUTDATE_START_VIEW,
                    &WIPE[1..],
                    &[INTERRUPT_REBUILD; 5][..repeats],
                ]
                .concat(),
                1..=3 => [WIPE, &[INTERRUPT_REBUILD; 5][..repeats]].concat(),
                _ => [WIPE, REPLACE_LOG].concat(),
            },
            Self::Reboot if sampler.percent(50) => {
                let ending = [sampler.one_of(FAIL_WITNESS), AWAIT_VIEW, AWAIT_VIEW];
                [sampler.one_of(BEFORE_WITNESS), BARE_COMMIT, &ending].concat()
            }
            Self::Reboot if sampler.percent(20) => {
                let aim: Round = (&[(TargetSuccessor, 70)], &[ShortDelay], 0);
                [
                    &[aim],
                    &[FALL_BEHIND; 5][..repeats],
                    &[INTERRUPT_TRANSFER; 8],
                ]
                .concat()
            }
            Self::Reboot => {
                let stop = [sampler.one_of(STOPS)];
                [PROMISE, &stop, &[INTERRUPT_RECOVERY; 5][2..repeats]].concat()
            }
            Self::CompetingLogs => match sampler.uniform(0..=8) {
                0 => vec![ROTATE; 16],
                1 => HIDE_VIEW.to_vec(),
                2 | 3 => [&[COMPETE; 5][..repeats], &REPLACE_LOG[1..]].concat(),
                4 => LOSE_UNWRITTEN.to_vec(),
                5 => INTERRUPT_OVERWRITE.to_vec(),
                _ => [&[COMPETE; 5][..repeats], LOSE_WINNER].concat(),
            },
            Self::Outage if run.knobs.view_change_wait_ticks < run.knobs.heartbeat_ticks => {
                BACK_OFF.to_vec()
            }
            Self::Outage if run.knobs.state_chunk_bytes < 64 => {
                [&[FALL_BEHIND; 3][..], &[OUTRUN_TRANSFER; 10], &[FROZEN]].concat()
            }
            Self::Outage if sampler.percent(80) => sampler.one_of(WINDOWS).to_vec(),
            Self::Outage => {
                let mut burst = Self::LateMessages.draw_cycle(run, sampler);
                burst.truncate(sampler.uniform(2..=8) as usize);
                [&burst[..], &[FROZEN]].concat()
            }
            Self::LateMessages => match sampler.uniform(0..=9) {
                0..=4 => LOSE_HISTORY.to_vec(),
                5 => RESTORE_ENTRY.to_vec(),
                _ => sampler
                    .one_of([Self::Rebuild, Self::Reboot, Self::CompetingLogs])
                    .draw_cycle(run, sampler),
            },
        }
    }
}
