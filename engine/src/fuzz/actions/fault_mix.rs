//! Which faults the `view-change` strategy combines in one run. Each mix aims at one class of consensus bug, because
//! all faults at once leave the cluster too broken to reach any.

use super::sampler::Sampler;
use crate::vsr::kind::MessageKind::{
    self, Commit, DoViewChange, Prepare, PrepareOk, RepairPrepare, StartView, StartViewChange,
};

#[derive(Clone, Copy)]
pub(super) enum Fault {
    /// Partition a minority that includes the primary.
    IsolatePrimary,
    /// Partition a random minority.
    IsolateAny,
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
    /// Restart a replica with the wrong cluster size.
    Misconfigure,
    /// Deliver the acks to the target, which are otherwise held back.
    LateAcks,
    /// Deliver the target's votes, which are otherwise held back.
    LateVotes,
}

/// The protocol step that ends a round of fault injection.
#[derive(Clone, Copy)]
pub(super) enum Step {
    ViewEntered,
    ViewStarted,
    Reply,
    /// A few ticks pass.
    ShortDelay,
}

pub(super) struct FaultMix {
    /// Each fault with its chance per round in percent.
    pub(super) faults: Vec<(Fault, u32)>,
    pub(super) steps: &'static [Step],
    /// The chance of writes in a round. The target always gets some while it is the primary.
    pub(super) write_percent: u32,
}

pub(super) const ENTRIES: &[MessageKind] = &[Prepare, RepairPrepare];
pub(super) const COMMITS_AND_VIEWS: &[MessageKind] =
    &[Commit, StartViewChange, DoViewChange, StartView];
pub(super) const VOTES: &[MessageKind] = &[StartViewChange, DoViewChange];

impl FaultMix {
    pub(super) fn draw(sampler: &mut Sampler) -> Self {
        use Fault::{
            CrashPrimary, DiskSpike, Drop, IsolateAny, IsolatePrimary, Lag, LateAcks, LateVotes,
            Misconfigure, Reboot, Uninformed, Wipe,
        };
        use Step::{Reply, ShortDelay, ViewEntered, ViewStarted};
        let any = [
            IsolatePrimary,
            IsolateAny,
            Drop(&[StartView]),
            Drop(&[Commit]),
            Lag,
            Drop(&[PrepareOk]),
            Drop(VOTES),
            Uninformed,
            CrashPrimary,
            Reboot,
            Wipe,
            DiskSpike,
            Misconfigure,
            LateAcks,
            LateVotes,
        ];
        let any = sampler.subset(any.map(|fault| (fault, 40)), 30);
        let (faults, steps): (_, &[Step]) = sampler.one_of([
            (any, &[ViewEntered, ViewStarted, Reply, ShortDelay][..]),
            // Successive primaries prepare competing entries.
            (vec![(IsolatePrimary, 85), (Reboot, 10)], &[ViewStarted]),
            // Acks arrive several views late.
            (vec![(IsolatePrimary, 100), (LateAcks, 50)], &[ViewStarted]),
            // A vote outlives the disk of its sender.
            (
                vec![
                    (Drop(&[Commit]), 30),
                    (Lag, 50),
                    (Wipe, 30),
                    (LateVotes, 25),
                ],
                &[ViewEntered, Reply],
            ),
            // Only some replicas learn that a view has started.
            (
                vec![
                    (Drop(&[StartView]), 60),
                    (Uninformed, 55),
                    (CrashPrimary, 35),
                    (Reboot, 35),
                ],
                &[ViewStarted, ViewStarted, Reply],
            ),
            // A crash hits writes that completed out of order.
            (
                vec![(DiskSpike, 50), (Lag, 50), (CrashPrimary, 25), (Reboot, 35)],
                &[Reply],
            ),
        ]);
        let awaits_replies = steps.iter().any(|step| matches!(step, Reply));
        let write_percent = sampler.one_of(if awaits_replies { [50, 80] } else { [10, 60] });
        Self {
            faults,
            steps,
            write_percent,
        }
    }
}
