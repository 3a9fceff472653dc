//! Injected faults that break the protocol's assumptions. Later violations name them, so that their
//! consequences are not mistaken for a protocol bug. They never suppress a violation.

use std::fmt;

use vsr::ids::{ReplicaId, Tick};

use crate::scenario::{Action, Verb};

/// At most this many damaging actions are listed in a violation. The rest are only counted.
const NAMED_MAX: usize = 3;

/// A fault outside the fault atlas, that is, beyond what the protocol is designed to survive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BrokenAssumption {
    /// A crash lost writes that this replica's disk had reported as durable.
    IgnoredFsync(ReplicaId),
    /// An action destroyed more than the cluster can detect or repair.
    Damage(Action),
}

#[derive(Debug, Default)]
pub(in crate::oracle) struct BrokenAssumptions {
    /// Oldest first.
    pub(in crate::oracle) named: Vec<(Tick, BrokenAssumption)>,
    unnamed: u64,
}

impl BrokenAssumptions {
    /// Records a fault. Keeps all ignored fsyncs, but only the first and latest damaging actions.
    pub(in crate::oracle) fn record(&mut self, tick: Tick, fault: BrokenAssumption) {
        if self.named.iter().any(|&(_, known)| known == fault) {
            return;
        }
        self.named.push((tick, fault));
        let is_damage = |&index: &usize| matches!(self.named[index].1, BrokenAssumption::Damage(_));
        let damage: Vec<usize> = (0..self.named.len()).filter(is_damage).collect();
        if damage.len() > NAMED_MAX {
            self.named.remove(damage[1]);
            self.unnamed += 1;
        }
    }

    /// Lists the faults in a sentence without a full stop. Returns `None` if there are none.
    pub(in crate::oracle) fn describe(&self) -> Option<String> {
        let named = self.named.iter().map(|(tick, fault)| match fault {
            BrokenAssumption::Damage(it) => format!("{it} at tick {tick} {}", harm(it.verb)),
            BrokenAssumption::IgnoredFsync(_) => format!("{fault} at tick {tick}"),
        });
        let more = (self.unnamed > 0).then(|| format!("and {} more", self.unnamed));
        let faults: Vec<String> = named.chain(more).collect();
        (!faults.is_empty()).then(|| format!("Outside the fault model: {}", faults.join("; ")))
    }
}

/// Why the fault atlas forbade an action.
fn harm(verb: Verb) -> &'static str {
    match verb {
        Verb::Punch(..) => "erased an op, which its replica cannot detect",
        Verb::Boot(..) => "gave an empty disk the wrong cluster size",
        Verb::Wipe(_) => "wiped a disk that the others may be unable to rebuild",
        Verb::Corrupt(..) | Verb::Misdirect(..) => {
            "left too few intact copies of an op, or damage that cannot be detected"
        }
        Verb::CorruptSnapshot(_) => "left too few intact snapshots",
        Verb::CorruptSuperblock(..) => "left too few spare copies of the superblock",
        _ => "stopped a replica that a rebuild or a change of members depends on",
    }
}

impl fmt::Display for BrokenAssumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::IgnoredFsync(replica) => {
                write!(f, "R{replica}'s disk ignored fsync and lost writes")
            }
            Self::Damage(action) => action.fmt(f),
        }
    }
}
