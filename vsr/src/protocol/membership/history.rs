//! The handovers that a replica has executed. A topic partition starts in the configuration that the metadata group had
//! when it was created, so all are kept. There are at most 30.

use crate::ids::{Op, View};
use crate::protocol::entry::Prepare;
use crate::protocol::io::Malformed;
use crate::protocol::wire::{Reader, Writer};

/// The encoding begins with this many unused words, which the disk format of `vsr-node` keeps.
const RESERVED_WORDS: usize = 9;

#[derive(Debug, Default)]
pub(in crate::protocol) struct Handovers {
    /// The op of each, and the first view that it names.
    all: Vec<(Op, View)>,
}

impl Handovers {
    pub(in crate::protocol) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// The op of the last handover, or op 0.
    pub(in crate::protocol) fn last_op(&self) -> Op {
        self.all.last().map_or(Op(0), |it| it.0)
    }

    /// The first view that the last handover up to `op` names.
    pub(super) fn view_at(&self, op: Op) -> Option<View> {
        self.all.iter().rfind(|it| it.0 <= op).map(|it| it.1)
    }

    /// Records an entry if it is a handover, and returns whether it is.
    pub(in crate::protocol) fn execute(&mut self, prepare: &Prepare) -> bool {
        let Some(first) = prepare.header.hands_over_to() else {
            return false;
        };
        self.all.push((prepare.header.op, first));
        true
    }

    pub(in crate::protocol) fn encode(&self, out: Writer) -> Writer {
        let out = (0..RESERVED_WORDS).fold(out, |out, _| out.u32(0));
        self.all
            .iter()
            .fold(out, |out, (op, view)| out.u64(op.0).u32(view.0))
    }

    /// Reads the rest of the input.
    pub(in crate::protocol) fn decode(input: &mut Reader<'_>) -> Result<Self, Malformed> {
        for _ in 0..RESERVED_WORDS {
            input.u32()?;
        }
        let mut all = Vec::new();
        while all.is_empty() || !input.is_empty() {
            all.push((Op(input.u64()?), View(input.u32()?)));
        }
        Ok(Self { all })
    }
}
