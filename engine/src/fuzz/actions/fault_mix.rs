//! Which faults the adversary combines in one run. Each mix aims at one class of consensus bug, because
//! all faults at once leave the cluster too broken to reach any.

use vsr::kind::MessageKind::{
    self, Commit, DoViewChange, Prepare, RepairPrepare, StartView, StartViewChange,
};

#[derive(Clone, Copy)]
pub(super) enum Fault {
    /// Partition a minority that includes the primary.
    IsolatePrimary,
    /// Partition the target for one round.
    IsolateTarget,
    /// Drop these message types on all links.
    Drop(&'static [MessageKind]),
    /// Drop Prepares sent to one backup, so that it falls behind.
    Lag,
    /// Deliver Prepares to the target replica, but drop its Commit and view change messages.
    Uninformed,
    CrashPrimary,
    /// Crash the primary or the target, and restart it at once.
    Reboot,
    /// Restart the replica in the highest view, or the target, on an empty disk.
    Wipe,
    /// Slow the target's disk for a moment, so that later writes overtake earlier ones.
    DiskSpike,
    /// Deliver the target replica's delayed view change votes.
    LateVotes,
    /// Partition the primary and the target from the rest.
    IsolateWithTarget,
    /// Partition the target for a few rounds.
    Outage,
    /// Keep every client busy for a round.
    Load,
    /// Slow the target's disk for a few rounds.
    SlowDisk,
    /// Drop the log repair messages sent to the target replica.
    NoRepair,
    /// Delay the target's messages in both directions, so that later ones overtake them.
    SlowLinks,
    /// Restart the target, and lose its first probes.
    SlowRejoin,
    /// Let the cluster settle, then cut the power of most replicas while they write an op. The round
    /// gets no further fault or write.
    PowerLoss,
    /// Kill the primary or the target. Then restart it, cut its power, or both, a few times in
    /// quick succession, so that faults hit a boot that reads unsynced writes.
    Kill,
    /// Make a random backup the target.
    TargetBackup,
    /// Make the primary the target.
    TargetPrimary,
    /// Make the primary of the next view the target.
    TargetSuccessor,
    /// Restart the target on an empty disk.
    WipeTarget,
    /// Kill the target or cut its power, and restart it.
    StopTarget,
    /// Restart the target with damage to its newest entries, its snapshot or its superblock.
    DamageTarget,
    /// Cut the power of every replica. Some may stay down for the round.
    Blackout,
    /// Deliver the primary's entries only to the target.
    Unreplicated,
    /// Drop one op on its way to the target for a few rounds, so that it cannot finish its repair.
    Withhold,
    /// Let one backup get the primary's next op only from the target, which may have another entry for it.
    WithholdExceptFromTarget,
    /// Hold the snapshot chunks that are sent to the target.
    HoldChunks,
    /// Restart another backup, or else the primary, which forgets the snapshot that it pinned for the target.
    RebootSource,
    /// Drop every entry on its way to the target for a few rounds.
    Starve,
    /// Force a view change that the target misses.
    Depose,
    /// Slow every disk but the target's for a few rounds.
    SlowDisks,
    /// Partition the primary from the target only.
    CutLink,
    /// Leave the primary only the backups that it needs to commit, among them the target.
    BareQuorum,
    /// Crash the primary, and keep it down for a few rounds.
    LosePrimary,
    /// Restart the target, and deliver the primary's StartView for that incarnation a few rounds late.
    StaleStartView,
    /// Make a backup the target, and let it alone enter the next view. [`Self::LateVotes`] delivers its votes.
    LoneVote,
    /// Depose the primary. If it is the target, it first gets acks, but too few to commit. Every other
    /// time, they are held until it leads again.
    StaleAcks,
    /// Restart the target with its newest entry unreadable, or in the wrong slot so that the replaced one is back.
    DamageHead,
    /// Make the remaining faults of this round last this many rounds longer.
    Prolong(u32),
    /// Make the target the replica whose turn as primary comes last.
    TargetLast,
    /// Partition the primary alone.
    CutPrimary,
    /// Ask the primary to step down. It then takes part in the view change, which can do without one backup of two.
    StepDown,
    /// Cut every client off from the primary, in one direction or both, and have one of them write.
    CutClients,
    /// Drop the StartViews to all but the target.
    HideLog,
    /// Hang the disks of the backups other than the target.
    HangBackups,
    /// Hang every disk, so that a `replicated` group commits ops which a power cut loses.
    HangDisks,
    /// Replace the processes of some clients, which then register again.
    RespawnClients,
    /// Restart every replica but the target, and the primary on an empty disk.
    WipePrimary,
    /// Restart every replica but the target, with the last op of the newest log corrupt where it was written.
    DestroyHead,
    /// Corrupt the first op that the target lacks on the disks of the other backups, which keep running.
    DamageSource,
    /// Like [`Self::Load`], always at the full rate.
    FullLoad,
    /// Write until the primary's log ends at the op of a checkpoint.
    WriteToCheckpoint,
    /// End random packet loss for this round.
    NoLoss,
    /// Make the remaining faults of this round last this many ticks.
    For(u32),
    /// Apply this row of the verb table to replicas that are chosen by their role.
    Verb(usize),
    /// Make any member the target, or a machine that is joining or leaving.
    TargetAny,
    /// Follow a random group from now on.
    SwitchGroup,
    SetLoad(u32),
    /// Ask for other members or for a step-down. After a delay of some ticks, a write then shows whether the group serves.
    Request(u32),
    /// Create or delete a topic partition.
    ChangePartitions,
    /// Disconnect, crash, corrupt and wipe machines that are declared safe to switch off.
    DestroyRetired,
}

/// The protocol step that ends a round of fault injection.
#[derive(Clone, Copy)]
pub(super) enum Step {
    ViewEntered,
    ViewStarted,
    Reply,
    ShortDelay,
    /// Enough ticks pass to fill a good part of a small WAL.
    LongDelay,
    /// The round lasts as long as a view change may.
    Timeout,
    /// The faults stay frozen until nothing waits, or for a few times the bound of the liveness invariants.
    Deadline,
    /// The target changes its status, its view, its superblock or the phase of its rebuild.
    Recovering,
    /// The target installs the log of another view.
    LogAdopted,
    /// The target takes a checkpoint, or installs one.
    Checkpoint,
    /// An entry reaches the target's disk.
    DiskWrite,
    /// The last entry of the primary's log reaches the target's disk.
    HeadOnDisk,
    /// The target has replaced an entry in its WAL, but not yet the redundant header.
    Overwrite,
    /// A handover is prepared, dropped or committed, or a machine becomes safe to switch off.
    Handover,
    /// Whichever comes first.
    FirstOf([&'static Step; 3]),
}

impl Step {
    /// Whether the round's own faults could cause the step, so that it counts only after them.
    pub(super) fn is_of_target(self) -> bool {
        matches!(
            self,
            Self::Recovering
                | Self::Checkpoint
                | Self::DiskWrite
                | Self::HeadOnDisk
                | Self::Overwrite
                | Self::FirstOf(_)
        )
    }
}

#[derive(Clone)]
pub(super) struct FaultMix {
    /// Each fault with its chance per round in percent.
    pub(super) faults: Vec<(Fault, u32)>,
    /// One of these is drawn to end each round.
    pub(super) steps: Vec<Step>,
    /// The chance of client writes in a round. The target replica always gets some as primary.
    pub(super) write_percent: u32,
}

pub(super) const ENTRIES: &[MessageKind] = &[Prepare, RepairPrepare];
pub(super) const COMMITS_AND_VIEWS: &[MessageKind] =
    &[Commit, StartViewChange, DoViewChange, StartView];
pub(super) const VOTES: &[MessageKind] = &[StartViewChange, DoViewChange];
