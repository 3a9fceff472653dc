//! Collects a run's protocol coverage, which `fuzz::coverage` names and reports.

use vsr::events::mark::Marks;
use vsr::events::protocol::ProtocolEvent;

/// The marks and the classes of events that a run has reached.
#[derive(Default)]
pub(crate) struct Reached {
    pub(crate) marks: Marks,
    /// Maps an event to its index in `events`. Events are not classified without it.
    pub(crate) classify: Option<fn(&ProtocolEvent) -> Option<usize>>,
    pub(crate) events: Vec<bool>,
}

impl Reached {
    pub(super) fn observe(&mut self, event: &ProtocolEvent) {
        if let Some(index) = self.classify.and_then(|classify| classify(event)) {
            self.events[index] = true;
        }
    }
}
