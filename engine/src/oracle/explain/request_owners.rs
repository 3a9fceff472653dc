//! Maps a group's log entries to their clients and requests, for descriptions of violations.

use std::collections::VecDeque;
use std::rc::Rc;

use vsr::ids::{Checksum, Op};
use vsr::machine::codec::{pinned_text, quoted};
use vsr::machine::{self, Command};
use vsr::message::{Operation, Prepare};

/// A bigger jump in op numbers comes from a faulty replica, so no memory is reserved for it.
const GAP_MAX: u64 = 1 << 17;
/// How many entries are kept that conflict with the first entry seen at their op.
const CONFLICTS_KEPT: usize = 64;

/// The log entries seen in one group, so that a violation can name an op's client and request.
#[derive(Debug)]
pub(in crate::oracle) struct RequestOwners {
    base: Op,
    /// The first entry that was seen at each op.
    entries: VecDeque<Option<Rc<Prepare>>>,
    /// Entries that conflict with the first one seen at their op, oldest first.
    conflicts: VecDeque<Rc<Prepare>>,
    /// The number of ops that have had an entry, and the total size of those bodies.
    seen: u64,
    seen_body_bytes: u64,
}

/// How many entries a group has had, and how many of them the checkers still keep.
pub(crate) struct EntryCounts {
    pub(crate) seen: u64,
    pub(crate) kept: u64,
    pub(crate) mean_body_bytes: u64,
}

impl Default for RequestOwners {
    fn default() -> Self {
        Self {
            base: Op(1),
            entries: VecDeque::new(),
            conflicts: VecDeque::new(),
            seen: 0,
            seen_body_bytes: 0,
        }
    }
}

impl RequestOwners {
    pub(in crate::oracle) fn record(&mut self, prepare: &Rc<Prepare>) {
        let (op, checksum) = (prepare.header.op, prepare.header.checksum);
        let Some(index) = op.0.checked_sub(self.base.0) else {
            return;
        };
        if index > self.entries.len() as u64 + GAP_MAX {
            return;
        }
        let Ok(index) = usize::try_from(index) else {
            return;
        };
        if index >= self.entries.len() {
            self.entries.resize(index + 1, None);
        }
        match &mut self.entries[index] {
            Some(known) if known.header.checksum == checksum => {}
            Some(_) => self.record_conflict(prepare),
            empty => {
                *empty = Some(Rc::clone(prepare));
                self.seen += 1;
                self.seen_body_bytes += prepare.body.len() as u64;
            }
        }
    }

    pub(in crate::oracle) fn counts(&self) -> EntryCounts {
        EntryCounts {
            seen: self.seen,
            kept: self.entries.len() as u64,
            mean_body_bytes: self.seen_body_bytes / self.seen.max(1),
        }
    }

    fn record_conflict(&mut self, prepare: &Rc<Prepare>) {
        let checksum = prepare.header.checksum;
        let mut known = self.conflicts.iter();
        if known.any(|known| known.header.checksum == checksum) {
            return;
        }
        if self.conflicts.len() == CONFLICTS_KEPT {
            self.conflicts.pop_front();
        }
        self.conflicts.push_back(Rc::clone(prepare));
    }

    /// Drops the entries below `op`, in step with the canonical log.
    pub(in crate::oracle) fn compact_below(&mut self, op: Op) {
        while self.base < op && self.entries.pop_front().is_some() {
            self.base = self.base.next();
        }
    }

    fn find(&self, op: Op, checksum: Checksum) -> Option<&Prepare> {
        let index = usize::try_from(op.0.checked_sub(self.base.0)?).ok()?;
        let first = self.entries.get(index).and_then(Option::as_ref);
        let mut all = first.into_iter().chain(&self.conflicts);
        all.find(|known| known.header.checksum == checksum)
            .map(Rc::as_ref)
    }

    /// Returns the checksum of the entry at `op`, if exactly one entry was ever seen there.
    pub(in crate::oracle) fn only_entry(&self, op: Op) -> Option<Checksum> {
        let index = usize::try_from(op.0.checked_sub(self.base.0)?).ok()?;
        let entry = self.entries.get(index)?.as_ref()?;
        let mut conflicts = self.conflicts.iter();
        let is_alone = !conflicts.any(|other| other.header.op == op);
        is_alone.then_some(entry.header.checksum)
    }

    /// Whether the first entry that was seen at `op` registers a session.
    pub(in crate::oracle) fn is_registration(&self, op: Op) -> bool {
        let index = op.0.checked_sub(self.base.0);
        let entry = index.and_then(|it| self.entries.get(usize::try_from(it).ok()?)?.as_ref());
        entry.is_some_and(|it| it.header.operation == Operation::Register)
    }

    /// Describes an entry like the event log does: `op 3 (C0's write, request #2)`.
    pub(in crate::oracle) fn describe_entry(&self, op: Op, checksum: Checksum) -> String {
        match self.find(op, checksum) {
            Some(prepare) => describe_prepare(prepare),
            None => format!("op {op}"),
        }
    }

    /// Describes the entry at `op` when its checksum is unknown.
    pub(in crate::oracle) fn describe_op(&self, op: Op) -> String {
        match self.only_entry(op) {
            Some(checksum) => self.describe_entry(op, checksum),
            None => format!("op {op}"),
        }
    }

    /// Returns the clause "op N (...) was acknowledged".
    pub(in crate::oracle) fn acknowledged_clause(&self, op: Op, checksum: Checksum) -> String {
        format!("{} was acknowledged", self.describe_entry(op, checksum))
    }

    /// Returns the phrase "the acknowledged op N (...)".
    pub(in crate::oracle) fn acknowledged_phrase(&self, op: Op, checksum: Checksum) -> String {
        format!("the acknowledged {}", self.describe_entry(op, checksum))
    }
}

/// Describes an entry by op, client and request number, to distinguish conflicting entries.
pub(in crate::oracle) fn describe_prepare(prepare: &Prepare) -> String {
    let header = &prepare.header;
    let (op, client, request) = (header.op, header.client, header.request);
    let what = match header.operation {
        Operation::Root => return "the root entry".to_string(),
        Operation::Reconfigure => {
            let members = header.view_after().members(vsr::ids::REPLICAS_MAX);
            return format!("op {op} (the handover to {members})");
        }
        Operation::Register => "session registration".to_string(),
        Operation::Machine => match Command::decode(&prepare.body) {
            Ok(Command::SendMessages { .. }) => match pinned_text(&prepare.body) {
                Some(text) => format!("write {}", quoted(text)),
                None => format!("write, request #{request}"),
            },
            Ok(
                Command::Poll { .. }
                | Command::PollPinned
                | Command::GetOffset { .. }
                | Command::GetNotedOffset { .. },
            ) => {
                format!("read, request #{request}")
            }
            _ => format!("request #{request}: {}", machine::describe(&prepare.body)),
        },
    };
    format!("op {op} (C{client}'s {what})")
}
