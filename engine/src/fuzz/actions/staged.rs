//! The strategies that aim at one class of bug. Each favours a few faults of the general generator, or plays a cycle of
//! fixed rounds. A cycle is kept only for a disabled rule that the general generator is much slower to find.

use vsr::io::Durability::Replicated;
use vsr::kind::MessageKind::{
    Commit, Prepare, PrepareOk, RequestStateTransfer, StartView, StateChunk,
};

use super::fault_mix::Fault::{self, *};
use super::fault_mix::Step::{self, *};
use super::fault_mix::{ENTRIES, FaultMix};
use super::general;
use super::sampler::Sampler;
use crate::scenario::Run;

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
    /// Misleads a lagging replica: it gets a stale entry, or the snapshot or the view changes during its transfer.
    CatchUp,
    /// Loses the ops that opened sessions, while their clients keep using them.
    LostSessions,
}

/// A round's faults with their chances, the steps that may end it, and its chance of writes.
type Round = (&'static [(Fault, u32)], &'static [Step], u32);

/// A vote outlives the disk of its sender, which is rebuilt and acks in the view that it voted to leave (M51).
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

/// The primary is gone, so a new view keeps the commit only if the target recovers it or abstains (M10, M18, M31).
const FAIL_WITNESS: [&[(Fault, u32)]; 4] = [
    &[(LosePrimary, 100), (DamageHead, 100)],
    &[(LosePrimary, 100), (DamageHead, 100)],
    &[(LosePrimary, 100), (DamageTarget, 100)],
    &[(LosePrimary, 100), (StopTarget, 80), (Kill, 30)],
];

const AWAIT_VIEW: Round = (&[(StopTarget, 10)], &[ViewStarted], 10);

const FALL_BEHIND: Round = (&[(Load, 100), (Starve, 80)], &[LongDelay], 0);

/// Every primary is deposed at once, until the first one leads again and gets its old acks (M05).
const ROTATE: Round = (&[(StaleAcks, 100)], &[ViewStarted], 0);

const HIDDEN: &[(Fault, u32)] = &[(Drop(&[StartView]), 100), (Uninformed, 100)];

/// Only the old primary knows of a commit. The target sees the next view's Prepares, but nobody gets
/// that view's log before its primary fails too (M21).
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
/// wiped while the others lose their memory, and the target still needs a snapshot in the view that follows (M77).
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
/// dropped, is then the last (M78).
const RESTORE_ENTRY: &[Round] = &[
    (&[(TargetLast, 100)], &[Reply], 100),
    (
        &[
            (WipeTarget, 100),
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
const WINDOWS: [&[Round]; 3] = [
    // A retransmission (M58).
    &[
        (
            &[(Drop(&[Prepare]), 60), (Drop(&[PrepareOk]), 40)],
            &[ShortDelay, LongDelay],
            100,
        ),
        FROZEN,
    ],
    // Repair from a backup whose disk has lost the entry (M55).
    &[
        (&[(TargetBackup, 100), (IsolateTarget, 100)], &[Reply], 100),
        (&[(IsolateTarget, 100)], &[LongDelay], 50),
        (
            &[(NoLoss, 100), (DamageSource, 100), (CutLink, 100)],
            &[Deadline],
            0,
        ),
    ],
    // The old primary's ack of an op that it alone knows to be committed, and has in a checkpoint (M54).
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

/// A view must start although its timeout is too short without the backoff (M35).
const BACK_OFF: &[Round] = &[(&[(NoLoss, 100), (LosePrimary, 100)], &[Deadline], 100)];

/// Checkpoints overtake the target's state transfer (M42).
const OUTRUN_TRANSFER: Round = (&[(FullLoad, 100)], &[LongDelay], 0);

const WRITE: Round = (&[], &[ShortDelay], 100);
const WAIT: Round = (&[], &[LongDelay], 10);

/// A deposed primary stays reachable, but does not learn of the next view. It alone answers a backup's requests for
/// an op, with an entry that this view has replaced.
const STALE_SOURCE: &[&[Round]] = &[
    &[
        (
            &[
                (TargetPrimary, 100),
                (CutPrimary, 100),
                (Prolong(15), 100),
                (Uninformed, 100),
            ],
            &[ViewStarted],
            100,
        ),
        (
            &[(Prolong(14), 100), (WithholdExceptFromTarget, 100)],
            &[ShortDelay],
            100,
        ),
    ],
    &[WRITE; 2],
    &[WAIT; 12],
];

const ISOLATE_UNDER_LOAD: Round = (
    &[
        (TargetBackup, 100),
        (FullLoad, 100),
        (Prolong(3), 100),
        (IsolateTarget, 100),
    ],
    &[LongDelay],
    0,
);

/// The target's chunks are held while checkpoints pass. Then their sources restart, and offer newer snapshots.
const REPLACE_SNAPSHOT: &[&[Round]] = &[
    &[ISOLATE_UNDER_LOAD],
    &[OUTRUN_TRANSFER; 3],
    &[(&[(Prolong(7), 100), (HoldChunks, 100)], &[LongDelay], 0)],
    &[OUTRUN_TRANSFER; 2],
    &[(&[(RebootSource, 100)], &[LongDelay], 0)],
    &[WAIT; 5],
];

/// The target has offers of a snapshot, but gets no chunk until views have changed. Each view is a new history. It
/// learns of the first from a StartView alone, and takes part in the change to the second.
const INTERRUPT_TRANSFER: &[&[Round]] = &[
    &[ISOLATE_UNDER_LOAD],
    &[OUTRUN_TRANSFER; 3],
    &[
        (&[(Prolong(8), 100), (HoldChunks, 100)], &[LongDelay], 0),
        WAIT,
    ],
    &[(&[(IsolateTarget, 100), (StepDown, 100)], &[ViewStarted], 0)],
    &[WAIT; 4],
    &[(&[(CutPrimary, 100)], &[ViewStarted], 0)],
    &[WAIT; 3],
];

const REGISTER: Round = (&[(RespawnClients, 100)], &[ShortDelay, LongDelay], 50);

/// Registrations commit in memory only, and are lost. Their ops are then used again, by clients that still have the
/// lost sessions and by new processes.
const LOSE_SESSIONS: &[&[Round]] = &[
    &[
        (&[(Prolong(1), 100), (HangDisks, 100)], &[ShortDelay], 50),
        (&[(RespawnClients, 100)], &[LongDelay], 30),
        (&[(Blackout, 100)], &[ViewStarted], 0),
    ],
    &[(&[(Load, 100)], &[Reply], 0)],
    &[REGISTER; 4],
];

impl Staged {
    /// Draws the rounds of a whole run.
    pub(super) fn draw_rounds(self, run: &Run, sampler: &mut Sampler) -> Vec<FaultMix> {
        let favoured: &[Fault] = match self {
            Self::Rebuild => &[WipeTarget, WipeTarget, Withhold, Depose, StopTarget],
            Self::Reboot => &[StopTarget, Kill, Blackout, DamageTarget, IsolatePrimary],
            Self::CompetingLogs => &[IsolatePrimary, CutPrimary, Starve, SlowDisks, Blackout],
            Self::Outage | Self::LateMessages | Self::CatchUp | Self::LostSessions => &[],
        };
        if !favoured.is_empty() && sampler.percent(50) {
            return general::draw_rounds(run, favoured, false, sampler);
        }
        let noise = general::draw_faults(sampler.one_of([0, 0, 2, 4]), sampler);
        let rounds = (0..sampler.one_of([1, 1, 2, 4])).flat_map(|_| self.draw_cycle(run, sampler));
        let mixes = rounds.map(|(faults, steps, write_percent)| {
            let mut faults = faults.to_vec();
            faults.extend(noise.iter().map(|&it| (it, 20)));
            FaultMix {
                faults,
                steps: steps.to_vec(),
                write_percent,
            }
        });
        mixes.collect()
    }

    fn draw_cycle(self, run: &Run, sampler: &mut Sampler) -> Vec<Round> {
        let can_restore = run.cluster.replicas > 4 && run.workload.durability == Replicated;
        match self {
            Self::Rebuild if can_restore && sampler.percent(80) => RESTORE_ENTRY.to_vec(),
            Self::Rebuild => FORGET_VOTE.to_vec(),
            Self::Reboot => {
                let failure: Round = (sampler.one_of(FAIL_WITNESS), &[LongDelay, Timeout], 0);
                let ending = [failure, AWAIT_VIEW, AWAIT_VIEW];
                [sampler.one_of(BEFORE_WITNESS), BARE_COMMIT, &ending].concat()
            }
            Self::CompetingLogs => sampler.one_of([&[ROTATE; 12], HIDE_VIEW]).to_vec(),
            Self::Outage if run.knobs.view_change_wait_ticks < run.knobs.heartbeat_ticks => {
                BACK_OFF.to_vec()
            }
            Self::Outage if run.knobs.state_chunk_bytes < 64 => {
                [&[FALL_BEHIND; 3][..], &[OUTRUN_TRANSFER; 10], &[FROZEN]].concat()
            }
            Self::Outage => sampler.one_of(WINDOWS).to_vec(),
            Self::LateMessages => LOSE_HISTORY.to_vec(),
            // The replicas of a `replicated` group exchange entries only within one view.
            Self::CatchUp if run.workload.durability != Replicated && sampler.percent(60) => {
                STALE_SOURCE.concat()
            }
            Self::CatchUp if run.workload.durability == Replicated && sampler.percent(60) => {
                INTERRUPT_TRANSFER.concat()
            }
            Self::CatchUp => REPLACE_SNAPSHOT.concat(),
            Self::LostSessions => LOSE_SESSIONS.concat().repeat(2),
        }
    }
}
