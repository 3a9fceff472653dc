//! Maps a group's log entries to their clients and requests, for descriptions of violations.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::ids::{Checksum, Op};
use crate::machine::codec::{pinned_text, quoted};
use crate::machine::{self, Command};
use crate::vsr::message::{Operation, Prepare};

/// See the same bound on the canon: a wild op number reserves no memory.
const GAP_MAX: u64 = 1 << 17;
/// Entries remembered that stood where another one stands.
const RIVALS_KEPT: usize = 64;

/// What is remembered of one group.
#[derive(Debug)]
pub(in crate::oracle) struct People {
    base: Op,
    /// The first entry that was seen at each op.
    entries: VecDeque<Option<Rc<Prepare>>>,
    /// Other entries at the same ops, the oldest first.
    rivals: VecDeque<Rc<Prepare>>,
}

impl Default for People {
    fn default() -> Self {
        Self {
            base: Op(1),
            entries: VecDeque::new(),
            rivals: VecDeque::new(),
        }
    }
}

impl People {
    /// An entry was sent or executed.
    pub(in crate::oracle) fn saw(&mut self, prepare: &Rc<Prepare>) {
        let (op, checksum) = (prepare.header.op, prepare.header.checksum);
        let Some(place) = op.0.checked_sub(self.base.0) else {
            return;
        };
        if place > self.entries.len() as u64 + GAP_MAX {
            return;
        }
        let Ok(place) = usize::try_from(place) else {
            return;
        };
        if place >= self.entries.len() {
            self.entries.resize(place + 1, None);
        }
        match &mut self.entries[place] {
            Some(known) if known.header.checksum == checksum => {}
            Some(_) => self.saw_rival(prepare),
            empty => *empty = Some(Rc::clone(prepare)),
        }
    }

    fn saw_rival(&mut self, prepare: &Rc<Prepare>) {
        let checksum = prepare.header.checksum;
        let mut known = self.rivals.iter();
        if known.any(|known| known.header.checksum == checksum) {
            return;
        }
        if self.rivals.len() == RIVALS_KEPT {
            self.rivals.pop_front();
        }
        self.rivals.push_back(Rc::clone(prepare));
    }

    /// Forgets the entries below `op`, as the canon does.
    pub(in crate::oracle) fn fold_below(&mut self, op: Op) {
        while self.base < op && self.entries.pop_front().is_some() {
            self.base = self.base.next();
        }
    }

    fn find(&self, op: Op, checksum: Checksum) -> Option<&Prepare> {
        let place = usize::try_from(op.0.checked_sub(self.base.0)?).ok()?;
        let first = self.entries.get(place).and_then(Option::as_ref);
        let mut all = first.into_iter().chain(&self.rivals);
        all.find(|known| known.header.checksum == checksum)
            .map(Rc::as_ref)
    }

    /// The identity of the only entry that was ever seen at an op.
    pub(in crate::oracle) fn only_entry(&self, op: Op) -> Option<Checksum> {
        let place = usize::try_from(op.0.checked_sub(self.base.0)?).ok()?;
        let entry = self.entries.get(place)?.as_ref()?;
        let mut rivals = self.rivals.iter();
        let is_alone = !rivals.any(|rival| rival.header.op == op);
        is_alone.then_some(entry.header.checksum)
    }

    /// Names an entry by its op, as the log does: `op 3 (C0's write, request #2)`.
    pub(in crate::oracle) fn entry(&self, op: Op, checksum: Checksum) -> String {
        match self.find(op, checksum) {
            Some(prepare) => entry(prepare),
            None => format!("op {op}"),
        }
    }

    /// The same, where all that is known is its place.
    pub(in crate::oracle) fn entry_at(&self, op: Op) -> String {
        match self.only_entry(op) {
            Some(checksum) => self.entry(op, checksum),
            None => format!("op {op}"),
        }
    }

    /// A clause that says that a client has the reply for an entry.
    pub(in crate::oracle) fn promise(&self, op: Op, checksum: Checksum) -> String {
        format!("{} was acknowledged", self.entry(op, checksum))
    }

    /// The same, as a noun phrase.
    pub(in crate::oracle) fn promised(&self, op: Op, checksum: Checksum) -> String {
        format!("the acknowledged {}", self.entry(op, checksum))
    }
}

/// Names an entry by its op. The client and request number distinguish two entries at one op.
pub(in crate::oracle) fn entry(prepare: &Prepare) -> String {
    let header = &prepare.header;
    let (op, client, request) = (header.op, header.client, header.request);
    let what = match header.operation {
        Operation::Root => return "the root entry".to_string(),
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
