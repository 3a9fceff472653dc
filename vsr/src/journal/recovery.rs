//! WAL recovery at boot. Each slot's redundant header and prepare are classified into one of
//! sixteen cases, and each case has a decision (protocol section 6). This is TigerBeetle's recovery
//! table, adapted to a replica that acks an op only after both rings are fsynced.

use std::rc::Rc;

use crate::collections::{VecMap, sort_by, sort_by_key};
use crate::ids::Op;
use crate::journal::{Sector, slot};
use crate::protocol::DamagedSlot;
use crate::protocol::events::mark::{Mark, Marks};
use crate::protocol::message::{Header, Prepare};

/// The cases of the WAL recovery table. [`classify_slot`] defines each letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Case {
    A,
    B,
    C,
    D,
    E,
    F,
    G,
    H,
    I,
    J,
    K,
    L,
    M,
    N,
    O,
    P,
}

/// How recovery treats a WAL slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision {
    /// The header and the prepare are intact and agree.
    Keep,
    /// The prepare is intact, and its redundant header must be rewritten.
    RewriteHeader,
    /// Both are intact but belong to different entries, and either entry may have been acked. The
    /// replica keeps the prepare and abstains on the header's entry. Neither is overwritten until a
    /// view's log confirms one, because the next boot would find no trace of the other.
    KeepAndAbstain,
    /// The slot may have held an acked entry. The replica fetches it from a peer, and abstains on
    /// it until then.
    Fetch,
    /// The slot holds an append that was never acked, which is discarded.
    Truncate,
    /// The slot was never written.
    Empty,
}

/// The range of ops that the WAL can hold: the `slots` ops after the durable checkpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    pub checkpoint: Op,
    pub slots: u32,
}

impl Window {
    /// Returns the highest op that may be written to the WAL.
    #[must_use]
    pub(crate) fn limit(self) -> Op {
        Op(self.checkpoint.0 + u64::from(self.slots))
    }

    /// Returns the op in this range that maps to slot `index`.
    #[must_use]
    pub fn op_at(self, index: u32) -> Op {
        let first = self.checkpoint.0 + 1;
        let slots = u64::from(self.slots);
        let ahead = (u64::from(index) + slots - first % slots) % slots;
        Op(first + ahead)
    }
}

/// The state of a slot in one of the two rings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RingEntry {
    /// The block is corrupt, torn or misdirected.
    Invalid,
    Empty,
    Valid(Op),
}

/// Classifies a WAL slot. A block whose op maps to a different slot counts as corrupt. `op_max` is
/// the highest op with a valid prepare.
#[must_use]
pub(crate) fn classify_slot(
    header: &Sector<Rc<Header>>,
    prepare: &Sector<Rc<Prepare>>,
    index: u32,
    window: Window,
    op_max: Op,
) -> Case {
    let limit = window.limit();
    let header_state = classify_header(header, index, window.slots);
    let prepare_state = classify_prepare(prepare, index, window.slots);
    match (header_state, prepare_state) {
        // The op lies beyond the range that the WAL can hold at this checkpoint.
        (_, RingEntry::Valid(op)) if op > limit => Case::H,
        (RingEntry::Valid(op), RingEntry::Valid(_)) if op > limit => Case::I,
        (RingEntry::Valid(op), RingEntry::Empty) if op > limit => Case::J,
        // Neither ring is readable.
        (RingEntry::Invalid, RingEntry::Invalid) => Case::A,
        // An append was torn before the slot's first header was written.
        (RingEntry::Empty, RingEntry::Invalid) => Case::B,
        (RingEntry::Valid(_), RingEntry::Invalid) => Case::C,
        (RingEntry::Invalid, RingEntry::Empty) => Case::D,
        (RingEntry::Invalid, RingEntry::Valid(op)) if op < op_max => Case::E,
        (RingEntry::Invalid, RingEntry::Valid(_)) => Case::F,
        // The replica crashed between writing the prepare and its header.
        (RingEntry::Empty, RingEntry::Valid(_)) => Case::G,
        (RingEntry::Valid(_), RingEntry::Empty) => Case::K,
        (RingEntry::Empty, RingEntry::Empty) => Case::L,
        // A crash before the header write left the header of an older op in this slot.
        (RingEntry::Valid(old), RingEntry::Valid(new)) if old < new => Case::M,
        (RingEntry::Valid(new), RingEntry::Valid(old)) if old < new => Case::N,
        (RingEntry::Valid(_), RingEntry::Valid(_)) if checksums_differ(header, prepare) => Case::O,
        (RingEntry::Valid(_), RingEntry::Valid(_)) => Case::P,
    }
}

/// Returns the recovery decision for a case. `header_op` is the redundant header's op, if valid.
#[must_use]
pub(crate) fn recovery_decision(case: Case, header_op: Option<Op>, checkpoint: Op) -> Decision {
    match case {
        Case::A | Case::D | Case::K | Case::N => Decision::Fetch,
        // An op is acked only after both rings are fsynced. If the header is still that of a
        // checkpointed op, the torn prepare was never acked, wherever it is in the log.
        Case::C if header_op.is_some_and(|op| op <= checkpoint) => Decision::Truncate,
        Case::C => Decision::Fetch,
        Case::B | Case::H | Case::I | Case::J => Decision::Truncate,
        Case::E | Case::F | Case::G | Case::M => Decision::RewriteHeader,
        Case::O => Decision::KeepAndAbstain,
        Case::L => Decision::Empty,
        Case::P => Decision::Keep,
    }
}

fn classify_header(header: &Sector<Rc<Header>>, index: u32, slots: u32) -> RingEntry {
    match header {
        Sector::Empty => RingEntry::Empty,
        Sector::Damaged => RingEntry::Invalid,
        Sector::Block(header) => validate_header(header, index, slots),
    }
}

fn classify_prepare(prepare: &Sector<Rc<Prepare>>, index: u32, slots: u32) -> RingEntry {
    match prepare {
        Sector::Empty => RingEntry::Empty,
        Sector::Damaged => RingEntry::Invalid,
        Sector::Block(prepare) => validate_header(&prepare.header, index, slots),
    }
}

/// A header is valid if its checksum matches and its op maps to this slot.
fn validate_header(header: &Header, index: u32, slots: u32) -> RingEntry {
    let is_in_place = header.op > Op(0) && slot(header.op, slots) == index;
    if is_in_place && header.compute_checksum() == header.checksum {
        RingEntry::Valid(header.op)
    } else {
        RingEntry::Invalid
    }
}

fn checksums_differ(header: &Sector<Rc<Header>>, prepare: &Sector<Rc<Prepare>>) -> bool {
    match (header, prepare) {
        (Sector::Block(header), Sector::Block(prepare)) => {
            header.checksum != prepare.header.checksum
        }
        _ => false,
    }
}

/// The result of WAL recovery.
#[derive(Debug, Default)]
pub(crate) struct RecoveredWal {
    /// Every readable prepare, in op order.
    pub(crate) prepares: Vec<Rc<Prepare>>,
    /// The prepares whose redundant headers must be rewritten before they may be acked.
    pub(crate) to_heal: Vec<Rc<Prepare>>,
    /// The slots on which the replica must abstain in a view change, in op order.
    pub(crate) unreadable: Vec<DamagedSlot>,
    /// The number of unacked appends that were discarded.
    pub(crate) cut: u32,
}

/// The recovery table's decision on one slot.
pub(crate) struct ClassifiedSlot {
    pub(crate) index: u32,
    pub(crate) op: Op,
    /// The header of the slot's prepare, if that is readable.
    pub(crate) prepare: Option<Rc<Header>>,
    pub(crate) case: Case,
    pub(crate) decision: Decision,
}

/// Applies the recovery table to every slot of the two WAL rings. Marks the cases that it meets, and lists its
/// decisions in `classified`.
pub(crate) fn recover_wal(
    headers: &VecMap<u32, Sector<Rc<Header>>>,
    prepares: &VecMap<u32, Sector<Rc<Prepare>>>,
    window: Window,
    marks: &Marks,
    mut classified: Option<&mut Vec<ClassifiedSlot>>,
) -> RecoveredWal {
    let mut wal = RecoveredWal::default();
    let op_max = highest_valid_op(prepares, window);
    let mut indexes: Vec<u32> = headers.keys().chain(prepares.keys()).copied().collect();
    sort_by(&mut indexes, Ord::cmp);
    indexes.dedup();
    for index in indexes {
        let header = headers.get(&index).unwrap_or(&Sector::Empty);
        let prepare = prepares.get(&index).unwrap_or(&Sector::Empty);
        let case = classify_slot(header, prepare, index, window, op_max);
        mark_case(case, marks);
        let decision = wal.recover_slot(header, prepare, index, window, case);
        if let Some(slots) = &mut classified {
            let prepare = match classify_prepare(prepare, index, window.slots) {
                RingEntry::Valid(_) => prepare.clone().block().map(|it| Rc::clone(&it.header)),
                RingEntry::Invalid | RingEntry::Empty => None,
            };
            let op = match (
                decision,
                &prepare,
                classify_header(header, index, window.slots),
            ) {
                (Decision::Fetch, _, RingEntry::Valid(op)) => op,
                (Decision::Fetch, ..) | (_, None, _) => window.op_at(index),
                (_, Some(prepare), _) => prepare.op,
            };
            slots.push(ClassifiedSlot {
                index,
                op,
                prepare,
                case,
                decision,
            });
        }
    }
    sort_by_key(&mut wal.prepares, |prepare| prepare.header.op);
    sort_by_key(&mut wal.unreadable, |slot| slot.op);
    wal
}

fn mark_case(case: Case, marks: &Marks) {
    marks.hit(match case {
        Case::A | Case::D => Mark::SlotUnreadable,
        Case::B => Mark::TornAppend,
        Case::C => Mark::PrepareCorrupt,
        Case::E | Case::F => Mark::HeaderCorrupt,
        Case::G | Case::M => Mark::HeaderNotWritten,
        Case::H | Case::I | Case::J => Mark::SlotBeyondWal,
        Case::K | Case::N => Mark::PrepareMissing,
        Case::O => Mark::HeaderMismatch,
        Case::L | Case::P => return,
    });
}

fn highest_valid_op(prepares: &VecMap<u32, Sector<Rc<Prepare>>>, window: Window) -> Op {
    let ops = prepares.iter().filter_map(|(&index, prepare)| {
        match classify_prepare(prepare, index, window.slots) {
            RingEntry::Valid(op) => Some(op),
            RingEntry::Invalid | RingEntry::Empty => None,
        }
    });
    ops.max().unwrap_or_default()
}

impl RecoveredWal {
    fn recover_slot(
        &mut self,
        header: &Sector<Rc<Header>>,
        prepare: &Sector<Rc<Prepare>>,
        index: u32,
        window: Window,
        case: Case,
    ) -> Decision {
        let known = match classify_header(header, index, window.slots) {
            RingEntry::Valid(_) => header.clone().block(),
            RingEntry::Invalid | RingEntry::Empty => None,
        };
        let header_op = known.as_ref().map(|header| header.op);
        let readable = prepare.clone().block();
        let decision = recovery_decision(case, header_op, window.checkpoint);
        match (decision, readable) {
            (Decision::Keep, Some(prepare)) => self.prepares.push(prepare),
            (Decision::RewriteHeader, Some(prepare)) => {
                self.to_heal.push(Rc::clone(&prepare));
                self.prepares.push(prepare);
            }
            (Decision::KeepAndAbstain, Some(prepare)) => {
                self.prepares.push(prepare);
                self.mark_unreadable(known, index, window);
            }
            (Decision::Fetch, _) => self.mark_unreadable(known, index, window),
            (Decision::Truncate, _) => self.cut += 1,
            (Decision::Empty, _) | (_, None) => {}
        }
        decision
    }

    fn mark_unreadable(&mut self, header: Option<Rc<Header>>, index: u32, window: Window) {
        let op = header
            .as_ref()
            .map_or(window.op_at(index), |header| header.op);
        self.unreadable.push(DamagedSlot { op, header });
    }
}

#[cfg(test)]
mod tests;
