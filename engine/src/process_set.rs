//! Sets of replicas and clients.

use std::fmt::{self, Write as _};

use vsr::collections::set_bit_indices;
use vsr::ids::{CLIENTS_MAX, Process, REPLICAS_MAX};

pub(crate) const PROCESSES_MAX: u8 = REPLICAS_MAX + CLIENTS_MAX;

/// A set of replicas and clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessSet(u32);

impl ProcessSet {
    #[must_use]
    pub(crate) fn contains(self, process: Process) -> bool {
        self.0 & (1 << process.index()) != 0
    }

    pub(crate) fn insert(&mut self, process: Process) {
        self.0 |= 1 << process.index();
    }

    #[must_use]
    pub(crate) fn is_empty(self) -> bool {
        self.0 == 0
    }

    #[must_use]
    pub(crate) fn len(self) -> u32 {
        self.0.count_ones()
    }

    #[must_use]
    pub(crate) fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Iterates over the members, replicas first.
    pub(crate) fn iter(self) -> impl Iterator<Item = Process> {
        set_bit_indices(self.0).filter_map(Process::from_index)
    }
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

/// Formats the set in script syntax, such as `01c0`.
impl fmt::Display for ProcessSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The run hash formats every random fault, and an id is a single digit.
        for process in self.iter() {
            let id = match process {
                Process::Replica(replica) => replica.0,
                Process::Client(client) => {
                    f.write_char('c')?;
                    client.0
                }
            };
            f.write_char(char::from(b'0' + id))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsr::ids::{ClientId, ReplicaId};

    #[test]
    fn process_set_displays_in_script_syntax() {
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
