//! Folds actions, executed ops and replies into the run hash. Any change needs a new engine epoch.

use std::fmt::Write as _;

use vsr::digest::checksum_bytes;
use vsr::events::protocol::ProtocolEvent;

use super::Record;
use crate::trace::{EventKind, SourcedAction};

/// Initial buffer size for an action's text. Random faults are frequent, so avoid reallocating.
const ACTION_TEXT_CAPACITY: usize = 64;

impl Record {
    #[must_use]
    pub(crate) fn hash(&self) -> u64 {
        self.hash.value()
    }

    /// Mixes a value into the run hash.
    pub(crate) fn fold(&mut self, word: u64) {
        self.hash.fold(word);
    }

    pub(super) fn fold_event(&mut self, kind: &EventKind) {
        match kind {
            EventKind::Acted(sourced) => self.fold_action(sourced),
            EventKind::Skipped(skipped) => self.fold_action(&skipped.act),
            EventKind::Replied { reply, .. } => self.fold(reply.checksum.0),
            EventKind::Noted {
                replica,
                note: ProtocolEvent::Executed { prepare, .. },
                ..
            } => self.fold(prepare.header.checksum.0 ^ u64::from(replica.0)),
            _ => {}
        }
    }

    /// Mixes an action into the run hash, in its URL encoding.
    fn fold_action(&mut self, sourced: &SourcedAction) {
        let mut text = String::with_capacity(ACTION_TEXT_CAPACITY);
        write!(text, "{}", sourced.action).expect("a string takes any text");
        self.hash.fold(checksum_bytes(text.as_bytes()).0);
    }
}
