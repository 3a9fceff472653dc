//! The few measures by which two versions of a run are compared.

use serde::Serialize;

use crate::error::InputError;
use crate::run::Simulation;
use crate::scenario::Run;
use crate::trace::{Recorder, Recording};

/// What a run has come to so far. The view changes are those of the selected group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "RunOutcome"))]
#[non_exhaustive]
pub struct Outcome {
    /// The longest that any client waited for a reply, in ticks.
    pub wait: u64,
    /// Whether that wait has not ended.
    pub is_waiting: bool,
    /// The acknowledged writes.
    pub writes: u64,
    /// The replies to clients, apart from session registrations.
    pub replies: u64,
    /// The length of the run so far.
    pub ticks: u64,
    /// The acknowledged ops that faults destroyed. Null after a violation, which reports its own loss.
    pub lost_ops: Option<u64>,
    pub view_changes: u64,
    /// The code of the first violated invariant.
    pub violation: Option<&'static str>,
}

/// A simulation that records only what Overview and [`Outcome`] need. It has the same hash as any other of this run.
///
/// # Errors
/// If the run is invalid.
pub fn preview(run: Run) -> Result<Simulation, InputError> {
    let mut sim = Simulation::new(run, Recorder::new(Recording::ActionsOnly, 0))?;
    sim.quorum_log.stop();
    Ok(sim)
}

#[must_use]
pub fn outcome(sim: &Simulation) -> Outcome {
    let totals = crate::explain::strip::client_totals(sim);
    let record = sim.record();
    let tracker = record.outages.as_ref();
    let (wait, is_waiting) = tracker.map_or((0, false), |it| it.longest_wait(sim.now()));
    Outcome {
        wait,
        is_waiting,
        writes: totals.writes,
        replies: record.activity.replies - record.activity.registrations,
        ticks: sim.now().0,
        lost_ops: totals.lost_ops,
        view_changes: record.group_counters(sim.selected_group()).views_started,
        violation: record
            .oracles
            .violations()
            .first()
            .map(|it| it.property.id()),
    }
}
