//! What a restarted replica knows about the ops that it acked before the restart. This decides which
//! of its nacks a view change may count (protocol section 6, and `docs/replicated.md`).

/// Whether the log still covers every op that an earlier incarnation of this replica acked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol) enum EarlierAcks {
    /// The replica has restarted, and has not yet seen a log that is sure to cover its acks.
    Unconfirmed {
        /// Ops were acked from memory, so any op missing from the disk may have been acked.
        lost_memory: bool,
        /// A corrupt slot above the head may have held an acked op.
        is_head_uncertain: bool,
    },
    /// The log covers the ops that were acked from memory, but their bodies may still be missing.
    Refetching,
    /// The replica never acked any op that it lacks, except in slots that it knows to be corrupt.
    Covered,
}

impl EarlierAcks {
    /// Records that the log now covers every op that an earlier incarnation acked.
    pub(in crate::protocol) fn confirm(&mut self) {
        if let Self::Unconfirmed { lost_memory, .. } = *self {
            *self = if lost_memory {
                Self::Refetching
            } else {
                Self::Covered
            };
        }
    }

    pub(in crate::protocol) fn is_unconfirmed(self) -> bool {
        matches!(self, Self::Unconfirmed { .. })
    }

    pub(in crate::protocol) fn is_head_uncertain(self) -> bool {
        matches!(self, Self::Unconfirmed { is_head_uncertain, .. } if is_head_uncertain)
    }

    /// Whether a view change may count this replica's nacks.
    pub(in crate::protocol) fn nacks_count(self) -> bool {
        match self {
            Self::Unconfirmed { lost_memory, .. } => !lost_memory,
            Self::Refetching => false,
            Self::Covered => true,
        }
    }
}
