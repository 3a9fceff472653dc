//! The views that a history must show, whatever else it follows or leaves out.
//!
//! A violation often blames a view that the op's own steps do not mention: one that started before a deposed primary
//! prepared the op, or after the op seemed settled.

use vsr::ReplicaSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, ReplicaId, View};

use super::{HistoryLine, sentence};
use crate::run::Simulation;
use crate::trace::{Event, EventKind};

struct ViewStart {
    view: View,
    primary: ReplicaId,
    line: HistoryLine,
}

/// The view that each replica of a group started last.
#[derive(Default)]
pub(super) struct ViewStarts(Vec<ViewStart>);

impl ViewStarts {
    pub(super) fn observe(&mut self, sim: &Simulation, event: &Event, ours: GroupId) {
        if let EventKind::Noted {
            replica: primary,
            group,
            note: ProtocolEvent::ViewStarted { view, .. },
        } = event.kind
            && group == ours
        {
            self.0.retain(|it| it.primary != primary);
            let line = HistoryLine::new(event, sentence(sim, event));
            self.0.push(ViewStart {
                view,
                primary,
                line,
            });
        }
    }

    /// The highest view that has started, and its primary.
    pub(super) fn newest(&self, sim: &Simulation) -> (View, ReplicaId) {
        let first = sim.run().first_view();
        let started = self.0.iter().map(|it| (it.view, it.primary)).max();
        started.unwrap_or((first, first.primary(sim.run().cluster.replicas)))
    }

    /// The starts of the newest view, and of the last view that each of the `blamed` replicas started.
    pub(super) fn lines(&self, sim: &Simulation, blamed: ReplicaSet) -> Vec<HistoryLine> {
        let (newest, _) = self.newest(sim);
        let shown = self
            .0
            .iter()
            .filter(|it| it.view == newest || blamed.contains(it.primary));
        shown.map(|it| it.line.clone()).collect()
    }
}
