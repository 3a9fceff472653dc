//! The simulator's PRNG streams: a child seed for each subsystem, and a purpose for each kind of draw.
//!
//! All streams derive from the run's seed, and an action or a disabled feature never shifts another
//! consumer's draws.

use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng};
use vsr::digest::mix;
pub use vsr::prng::Rng;
pub(crate) use vsr::prng::{Chance, Draw, TickTrials};

/// The child seeds, one per subsystem, derived from the run's seed in this order. Append only:
/// reordering them would change the run that every seed produces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Seeds {
    /// Delays, losses, duplicates, partitions and clogs.
    pub(crate) network: u64,
    /// The content and timing of client requests.
    pub(crate) workload: u64,
    /// Which ready task runs next.
    pub(crate) executor: u64,
    /// Which shard receives an incoming packet.
    pub(crate) entry_shard: u64,
    /// Crashes and restarts.
    pub(crate) faults: u64,
    /// The settings that a swarm profile picks.
    pub(crate) swarm: u64,
    /// Disk latencies and faults.
    pub(crate) disk: u64,
    /// Clock offsets and drift.
    pub(crate) clock: u64,
    /// The jitter in replicas' retry backoff.
    pub(crate) jitter: u64,
}

/// A child seed that can be replaced mid-run. The swarm seed cannot: it is used before tick 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    Network,
    Workload,
    Executor,
    EntryShard,
    Faults,
    Disk,
    Clock,
    Jitter,
}

impl Stream {
    /// All streams, in the order they are derived.
    pub(crate) const ALL: [Self; 8] = [
        Self::Network,
        Self::Workload,
        Self::Executor,
        Self::EntryShard,
        Self::Faults,
        Self::Disk,
        Self::Clock,
        Self::Jitter,
    ];

    /// Returns the stream's name in scripts.
    #[must_use]
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Network => "network",
            Self::Workload => "workload",
            Self::Executor => "executor",
            Self::EntryShard => "entry-shard",
            Self::Faults => "faults",
            Self::Disk => "disk",
            Self::Clock => "clock",
            Self::Jitter => "jitter",
        }
    }
}

impl Seeds {
    pub(crate) fn stream_mut(&mut self, stream: Stream) -> &mut u64 {
        match stream {
            Stream::Network => &mut self.network,
            Stream::Workload => &mut self.workload,
            Stream::Executor => &mut self.executor,
            Stream::EntryShard => &mut self.entry_shard,
            Stream::Faults => &mut self.faults,
            Stream::Disk => &mut self.disk,
            Stream::Clock => &mut self.clock,
            Stream::Jitter => &mut self.jitter,
        }
    }

    /// Derives the per-subsystem seeds from a run's seed.
    #[must_use]
    pub(crate) fn derive(seed: u64) -> Self {
        let mut parent = Xoshiro256PlusPlus::seed_from_u64(seed);
        Self {
            network: parent.next_u64(),
            workload: parent.next_u64(),
            executor: parent.next_u64(),
            entry_shard: parent.next_u64(),
            faults: parent.next_u64(),
            swarm: parent.next_u64(),
            disk: parent.next_u64(),
            clock: parent.next_u64(),
            jitter: parent.next_u64(),
        }
    }

    /// Mixes `salt` into every seed except the swarm seed, which determines the run's settings.
    #[must_use]
    pub(crate) fn reseeded(self, salt: u32) -> Self {
        let reseed = |child_seed| mix(child_seed, u64::from(salt));
        Self {
            network: reseed(self.network),
            workload: reseed(self.workload),
            executor: reseed(self.executor),
            entry_shard: reseed(self.entry_shard),
            faults: reseed(self.faults),
            swarm: self.swarm,
            disk: reseed(self.disk),
            clock: reseed(self.clock),
            jitter: reseed(self.jitter),
        }
    }
}

/// The purpose of a keyed PRNG stream. Append only, because the number is part of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    /// Delay of the n-th packet on a link.
    Delay = 1,
    /// Loss of the n-th packet on a link.
    Loss = 2,
    /// Duplication of the n-th packet on a link.
    Duplicate = 3,
    /// The shard that receives the n-th packet on a link.
    EntryShard = 4,
    /// Which queued packet a full link evicts to make room for its n-th packet.
    Evict = 5,
    /// Whether a network partition starts or heals in a tick.
    Partition = 6,
    /// Whether a link clogs in a tick, and for how long.
    Clog = 7,
    /// Whether a replica crashes or restarts in a tick.
    Crash = 8,
    /// The n-th operation on a replica's disk.
    Disk = 9,
    /// The executor's n-th scheduling choice in a tick.
    Schedule = 10,
    /// The n-th request of a client.
    Workload = 11,
    /// Retry backoff, keyed by replica, group and incarnation.
    Jitter = vsr::prng::JITTER,
    /// Clock offset and drift of a replica.
    Clock = 13,
    /// Which replica the nemesis or a client picks in a tick.
    Pick = 14,
    /// Whether a crash tears an unsynced write, keyed by replica, crash count and write number.
    Tear = 15,
    /// Whether a replica's n-th write is corrupted (bit rot).
    Rot = 16,
    /// Whether a replica's n-th write is misdirected, and to which slot.
    Misdirect = 17,
    /// Whether a replica's disk starts ignoring fsync in a tick, and for how long.
    IgnoreFsync = 18,
    /// Whether a replica's disk becomes slow in a tick, how slow, and for how long.
    Slow = 19,
    /// The n-th parameter of a swarm configuration.
    Swarm = 20,
    /// Whether a crashed replica's disk is wiped in a tick.
    Wipe = 21,
    /// The salt for hashing a password or token.
    Salt = vsr::prng::SALT,
    /// Whether a client logs in again in a tick, and as which user.
    Login = 23,
    /// Whether a disk's next fsync is set to fail in a tick.
    SyncFail = 24,
    /// Whether a disk's next read is set to fail in a tick.
    ReadFail = 25,
    /// Whether a replica's disk becomes full in a tick, and for how long.
    DiskFull = 26,
    /// Which link starts holding back which message type in a tick.
    Hold = 27,
    /// Whether a crashed replica's snapshot is corrupted in a tick, and in which group.
    SnapshotRot = 28,
    /// Whether a crashed replica's superblock is corrupted in a tick, and which copy of which group.
    SuperblockRot = 29,
    /// Whether an unsynced write survives a power cut, keyed like `Tear`.
    Writeback = 30,
    /// Whether a crash in a tick is only a kill, and whether a killed replica is stopped again.
    Kill = 31,
    /// Whether a region has a latency spike in a second, and its delay.
    Spike = 32,
    /// The fault that the `chaos` profile begins in a tick.
    Chaos = 33,
}

impl From<Purpose> for u64 {
    #[inline]
    fn from(purpose: Purpose) -> Self {
        purpose as Self
    }
}

const _: () = assert!(
    Purpose::Delay as u64 == 1 && Purpose::Schedule as u64 == 10 && Purpose::Wipe as u64 == 21,
    "append only: a stream that gets another number moves every seed"
);
