//! Counts acknowledged ops that were lost without a protocol bug, because faults destroyed them.

use std::fmt;

use vsr::ids::Op;

/// Acknowledged ops that no longer exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Loss {
    pub(crate) count: u64,
    /// The lowest and highest lost op.
    span: Option<(Op, Op)>,
}

impl Loss {
    pub(super) fn between(first: Op, last: Op, count: u64) -> Self {
        let span = (count > 0).then_some((first, last));
        Self { count, span }
    }

    pub(crate) fn first(self) -> Option<Op> {
        self.span.map(|(first, _)| first)
    }

    pub(super) fn add(&mut self, op: Op) {
        *self = self.merge(Self::between(op, op, 1));
    }

    pub(super) fn merge(self, other: Self) -> Self {
        let spans = self.span.into_iter().chain(other.span);
        Self {
            count: self.count + other.count,
            span: spans.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))),
        }
    }
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.count, self.span) {
            (_, None) => f.write_str("no ops"),
            (1, Some((op, _))) => write!(f, "op {op}"),
            (count, Some((first, last))) => write!(f, "{count} ops from op {first} to op {last}"),
        }
    }
}
