//! Sets of replicas and clients.

use std::fmt;

use crate::ids::{CLIENTS_MAX, Process, REPLICAS_MAX};

/// Rows and columns of a table over all processes.
pub const PROCESSES_MAX: u8 = REPLICAS_MAX + CLIENTS_MAX;

/// A set of replicas and clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessSet(u32);

impl ProcessSet {
    /// Whether a process is in it.
    #[must_use]
    pub fn contains(self, process: Process) -> bool {
        self.0 & (1 << process.index()) != 0
    }

    /// Puts a process in.
    pub fn insert(&mut self, process: Process) {
        self.0 |= 1 << process.index();
    }

    /// Whether nothing is in it.
    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// How many are in it.
    #[must_use]
    pub fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// What is in both.
    #[must_use]
    pub fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Its members, replicas first.
    pub fn iter(self) -> impl Iterator<Item = Process> {
        members(self.0).filter_map(Process::from_index)
    }
}

/// The places of the ones in a word, ascending.
pub(crate) fn members(mut bits: u32) -> impl Iterator<Item = u8> {
    std::iter::from_fn(move || {
        let place = u8::try_from(bits.trailing_zeros()).ok()?;
        (bits != 0).then(|| {
            bits &= bits - 1;
            place
        })
    })
}

impl FromIterator<Process> for ProcessSet {
    fn from_iter<I: IntoIterator<Item = Process>>(processes: I) -> Self {
        let mut set = Self::default();
        for process in processes {
            set.insert(process);
        }
        set
    }
}

/// `01c0`, as scripts spell a side of a cut.
impl fmt::Display for ProcessSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.iter().try_for_each(|process| process.fmt(f))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{ClientId, ReplicaId};

    #[test]
    fn a_set_reads_as_scripts_spell_it() {
        let side: ProcessSet = [
            Process::Client(ClientId(0)),
            Process::Replica(ReplicaId(2)),
            Process::Replica(ReplicaId(0)),
        ]
        .into_iter()
        .collect();
        assert_eq!(side.to_string(), "02c0");
        assert_eq!(side.len(), 3);
    }
}
