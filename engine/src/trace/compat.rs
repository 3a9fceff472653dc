//! Names of earlier releases.

#![expect(non_upper_case_globals, reason = "aliases of renamed variants")]

use crate::trace::{Event, EventKind};

use crate::ids::Tick;
use crate::trace::{Recorder, Recording, Row};

#[doc(hidden)]
impl Recording {
    #[deprecated = "use `NoPackets`"]
    pub const NotesOnly: Self = Self::NoPackets;
    #[deprecated = "use `ActionsOnly`"]
    pub const ActsOnly: Self = Self::ActionsOnly;
}

#[doc(hidden)]
impl Recorder {
    #[deprecated = "use `set_position`"]
    pub fn at(&mut self, tick: Tick, step: u32) {
        self.set_position(tick, step);
    }
    #[deprecated = "use `timeline_rows`"]
    pub fn marks(&self, from: u64, max: usize, replica_count: u8) -> Vec<Row> {
        self.timeline_rows(from, max, replica_count)
    }
}

#[doc(hidden)]
impl Recorder {
    #[deprecated = "use `number_event`"]
    pub fn stamp(&mut self, kind: EventKind) -> Event {
        self.number_event(kind)
    }
}
