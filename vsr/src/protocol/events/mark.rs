//! Coverage marks: rare branches that emit no event of their own. Sweeps report which marks they
//! reach, and a regression test asserts that its branch ran.
//!
//! A mark only sets a bit, so it changes no event number and no hash. The compiler reports one that
//! is no longer set anywhere as dead code.

use std::cell::Cell;

macro_rules! marks {
    ($($(#[$doc:meta])* $mark:ident $name:literal)+) => {
        /// A rare branch of the protocol or its storage.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Mark {
            $($(#[$doc])* $mark,)+
        }

        impl Mark {
            /// The names in a coverage report, in the order of the variants.
            pub const NAMES: &[&str] = &[$($name),+];
        }
    };
}

marks! {
    /// A newer WAL write replaced one that was queued behind a superblock write.
    WaitingWriteReplaced "wal.waiting-write-replaced"
    /// A WAL write was queued behind an in-flight write to the same slot.
    SlotBusy "wal.slot-busy"
    /// During a superblock write, a newer WAL write replaced one that was queued behind its slot.
    QueuedWriteOvertaken "wal.queued-write-overtaken"
    /// A WAL write completed after the log had dropped its entry.
    DroppedEntrySynced "wal.dropped-entry-synced"
    /// A replica cleared a corrupt slot on entering a configuration.
    SlotCleared "wal.corrupt-slot-cleared"

    /// A boot found unsynced writes that a killed process left in the page cache.
    DirtyPageCache "boot.dirty-page-cache"
    SlotUnreadable "boot.header-and-prepare-corrupt"
    TornAppend "boot.torn-append"
    PrepareCorrupt "boot.prepare-corrupt"
    HeaderCorrupt "boot.header-corrupt"
    HeaderNotWritten "boot.header-not-written"
    PrepareMissing "boot.prepare-missing"
    HeaderMismatch "boot.header-mismatch"
    SlotBeyondWal "boot.op-beyond-wal"
    /// An unreadable WAL slot counted as empty, because its header belongs to a truncated entry.
    TornOverwrite "boot.torn-overwrite-of-truncated-entry"
    UncertainHead "boot.uncertain-head"
    /// The superblock's suffix starts beyond the ops that the WAL can hold.
    SuffixBeyondWal "boot.suffix-beyond-wal"

    /// A probe was scheduled at the slower rate, because no peer has been heard for long.
    ProbeBackoff "probe.backoff"
    StartViewRelayed "start-view.relayed"
    OwnLogLonger "start-view.own-log-longer"
    /// A backup kept its own longer log, which has an older view's entry that it must not ack.
    LeftoverEntry "start-view.leftover-entry"

    /// A snapshot was taken or fetched while another was being written.
    SnapshotQueued "checkpoint.snapshot-queued"
    /// A queued snapshot was discarded, because a fetched checkpoint is newer.
    SnapshotOvertaken "checkpoint.snapshot-overtaken"
    /// The in-memory log skipped ahead to a view's log that starts beyond the WAL.
    LogSkipped "transfer.log-skipped"
    /// After repeated timeouts, a chunk arrived of a snapshot that another transfer must follow.
    OlderSnapshot "transfer.older-snapshot"
    /// Repair served an entry that the log had skipped over for a state transfer.
    SkippedEntryServed "repair.skipped-entry-served"
    /// Repair served an entry that the log had dropped, because a DoViewChange listed it.
    ReportedEntryServed "repair.reported-entry-served"
    /// An old member computed the snapshot of a handover, because the machine that had entered lost its own.
    HandoverSnapshotComputed "transfer.handover-snapshot-computed"
}

const _: () = assert!(Mark::NAMES.len() <= u64::BITS as usize);

/// A set of coverage marks. It uses a `Cell`, so that `&self` methods can set one.
#[derive(Clone, Debug, Default)]
pub struct Marks(Cell<u64>);

impl Marks {
    pub(crate) fn hit(&self, mark: Mark) {
        self.hit_if(true, mark);
    }

    pub(crate) fn hit_if(&self, condition: bool, mark: Mark) {
        self.0
            .update(|bits| bits | u64::from(condition) << mark as u32);
    }

    pub fn add(&self, other: &Self) {
        self.0.update(|bits| bits | other.bits());
    }

    /// One bit for each entry of [`Mark::NAMES`].
    pub fn bits(&self) -> u64 {
        self.0.get()
    }

    #[cfg(any(test, feature = "testing"))]
    #[track_caller]
    pub fn assert_hit(&self, mark: Mark) {
        assert!(
            self.bits() >> mark as u32 & 1 == 1,
            "{mark:?} was not reached"
        );
    }
}
