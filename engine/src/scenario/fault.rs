//! One row per lasting fault. Spans, Heal, the quiesce phase, the diagnosis, the fuzzers, Search, Compare and the page
//! all read it from here. The verb that opens a fault names it in `script/verb/table.rs`.

use serde::Serialize;
use vsr::ids::ReplicaId;
use vsr::kind::KindSet;

use super::script::skew::Skew;
use super::script::targets::Links;
use super::script::verb::Verb;

/// Something that a healthy replica can do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ability {
    /// Send, receive and act on timers.
    Run,
    /// Be heard by its peers as a member of their cluster.
    Join,
    Fsync,
    Read,
    /// Get space for a checkpoint.
    Allocate,
}

/// What a fault does to progress.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Impact {
    Harmless,
    /// Nothing yet: it strikes once, at the next crash, fsync or read.
    Armed,
    /// Nothing until a crash, which then loses acked writes.
    Undermines,
    Slows,
    /// Some messages do not pass the link, or none for a while.
    Interrupts,
    /// No message passes the link.
    Disconnects,
    /// The replica cannot do these.
    Prevents(&'static [Ability]),
}

/// Where a fault is, with the verb that undoes it there.
#[derive(Clone, Copy)]
pub(crate) enum Place {
    Process(fn(ReplicaId) -> Verb),
    Disk(fn(ReplicaId) -> Verb),
    Clock(fn(ReplicaId) -> Verb),
    Link(fn(Links) -> Verb),
}

pub(crate) struct Description {
    pub(crate) place: Place,
    pub(crate) impact: Impact,
    /// Follows the name of the replica or link: `R1 disk hung`.
    pub(crate) label: &'static str,
    /// Completes "R1 is", "R1's disk is" or "The link is".
    pub(crate) state: &'static str,
    /// The label of the button that undoes it.
    pub(crate) button: &'static str,
    /// The tool that an embed or a challenge must allow to get that button.
    pub(crate) tool: &'static str,
}

macro_rules! faults {
    ($($(#[$doc:meta])* $kind:ident: $place:expr, $impact:expr,
        $label:literal, $state:literal, $button:literal, $tool:literal;)+) => {
        /// A kind of fault that lasts until it is undone or expires.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub(crate) enum FaultKind {
            $($(#[$doc])* $kind,)+
        }

        impl FaultKind {
            pub(crate) const ALL: &[Self] = &[$(Self::$kind),+];

            pub(crate) const fn description(self) -> &'static Description {
                use Ability::*;
                use Impact::*;
                use Place::*;
                const ROWS: &[Description] = &[$(Description {
                    place: $place, impact: $impact, label: $label, state: $state, button: $button, tool: $tool,
                }),+];
                &ROWS[self as usize]
            }
        }
    };
}

faults! {
    Crashed: Process(Verb::Restart), Prevents(&[Run]),
        "crashed", "down", "Restart", "restart";
    Killed: Process(Verb::Restart), Prevents(&[Run]),
        "killed", "down", "Restart", "restart";
    /// The process ended by itself, after a disk error or a failed assertion.
    Exited: Process(Verb::Restart), Prevents(&[Run]),
        "exited", "down", "Restart", "restart";
    Paused: Process(Verb::Resume), Prevents(&[Run]),
        "paused", "paused", "Resume", "pause";
    WrongClusterSize: Process(Verb::Restart), Prevents(&[Join]),
        "wrong cluster size", "running with the wrong cluster size", "Restart", "boot";
    FullDisk: Disk(|at| Verb::Fill(at, false)), Prevents(&[Allocate]),
        "disk full", "full", "Free space", "fill";
    HungDisk: Disk(|at| Verb::Hang(at, false)), Prevents(&[Fsync, Read]),
        "disk hung", "hung", "Release disk", "hang";
    SlowDisk: Disk(|at| Verb::Slow(at, 1)), Slows,
        "slow disk", "slow", "Restore speed", "slow";
    IgnoredFsync: Disk(|at| Verb::Lie(at, false)), Undermines,
        "ignores fsync", "ignoring fsync", "Restore fsync", "lie";
    ClockSkew: Clock(|at| Verb::Skew(at, Skew::default())), Harmless,
        "clock skew", "skewed", "Reset clock", "skew";
    Cut: Link(Verb::Join), Disconnects,
        "cut", "cut", "Rejoin", "partition";
    Clog: Link(|links| Verb::Clog(links, 1)), Interrupts,
        "clogged", "clogged", "Unclog", "clog";
    Delay: Link(|links| Verb::Delay(links, 0)), Slows,
        "delayed", "delayed", "Remove", "delay";
    FixedDelay: Link(|links| Verb::Delay(links, 0)), Slows,
        "fixed latency", "delayed", "Remove", "delay";
    Filter: Link(|links| Verb::Filter(links, KindSet::default(), None)), Interrupts,
        "drops", "filtered", "Remove", "filter";
    Hold: Link(Verb::Release), Interrupts,
        "holds", "holding messages", "Release", "hold";
    RandomPartition: Link(|_| Verb::Heal), Disconnects,
        "cut at random", "cut", "Heal network", "heal";
    RandomClog: Link(|_| Verb::Heal), Slows,
        "Random clogs", "clogged", "Heal network", "heal";
    RandomHold: Link(|_| Verb::Heal), Slows,
        "Random holds", "holding messages", "Heal network", "heal";
    TornWrites: Disk(Verb::Disarm), Armed,
        "next crash tears writes", "set to tear writes", "Disarm", "tear";
    PartialWriteback: Disk(Verb::Disarm), Armed,
        "next crash keeps some writes", "set to keep some writes", "Disarm", "partial-writeback";
    FailingFsync: Disk(Verb::Disarm), Armed,
        "next fsync fails", "set to fail an fsync", "Disarm", "fail-sync";
    FailingRead: Disk(Verb::Disarm), Armed,
        "next read fails", "set to fail a read", "Disarm", "fail-read";
}

impl FaultKind {
    pub(crate) fn impact(self) -> Impact {
        self.description().impact
    }

    pub(crate) fn is_on_disk(self) -> bool {
        matches!(self.description().place, Place::Disk(_))
    }

    pub(crate) fn is_on_link(self) -> bool {
        matches!(self.description().place, Place::Link(_))
    }

    /// Whether a fault profile injects this fault so often that single ones are not worth showing.
    pub(crate) fn is_frequent(self) -> bool {
        matches!(self, Self::RandomClog | Self::RandomHold)
    }

    pub(crate) fn prevents(self, ability: Ability) -> bool {
        matches!(self.impact(), Impact::Prevents(lost) if lost.contains(&ability))
    }

    /// The verbs that undo the fault on these links, or on each replica in `at.from`.
    pub(crate) fn undo(self, at: Links) -> Vec<Verb> {
        let undo = match self.description().place {
            Place::Link(undo) => return vec![undo(at)],
            Place::Process(undo) | Place::Disk(undo) | Place::Clock(undo) => undo,
        };
        let mut verbs = Vec::new();
        for replica in at.from.iter().filter_map(vsr::ids::Process::replica) {
            // Only a new process reads its configuration.
            verbs.extend(self.prevents(Ability::Join).then_some(Verb::Crash(replica)));
            verbs.push(undo(replica));
        }
        verbs
    }
}

/// The faults of one replica or disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct FaultSet(u64);

impl FaultSet {
    /// The faults with which a replica does not count as healthy.
    const IMPAIRING: u64 = {
        let (mut bits, mut index) = (0, 0);
        while index < FaultKind::ALL.len() {
            let impact = FaultKind::ALL[index].description().impact;
            bits |= (!matches!(impact, Impact::Harmless | Impact::Armed) as u64) << index;
            index += 1;
        }
        bits
    };

    pub(crate) fn contains(self, kind: FaultKind) -> bool {
        self.0 & (1 << kind as u8) != 0
    }

    /// Adds or removes a fault. Returns whether it was in the set.
    pub(crate) fn set(&mut self, kind: FaultKind, is_active: bool) -> bool {
        let was_active = self.contains(kind);
        self.0 ^= u64::from(was_active != is_active) << kind as u8;
        was_active
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = FaultKind> {
        let mut bits = self.0;
        std::iter::from_fn(move || {
            let lowest = *FaultKind::ALL.get(bits.trailing_zeros() as usize)?;
            bits &= bits - 1;
            Some(lowest)
        })
    }

    pub(crate) fn impairs(self) -> bool {
        self.0 & Self::IMPAIRING != 0
    }

    pub(crate) fn allows(self, ability: Ability) -> bool {
        self.0 == 0 || !self.iter().any(|kind| kind.prevents(ability))
    }
}
