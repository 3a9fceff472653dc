//! The crash point job: lists a run's crash points, and runs every `step`th case from case `first`.

use engine::bindings::job::Report;
use engine::fuzz::crash_points::{CaseResult, CrashPoints, Scope};
use engine::scenario::decode;
use wasm_bindgen::JsError;

use super::Job;
use super::heartbeat::MONITOR;
use super::protocol::JobRequest;

pub(super) struct CrashPointsJob {
    points: CrashPoints,
    has_reported_list: bool,
    next: u32,
    step: u32,
    results: Vec<CaseResult>,
}

impl CrashPointsJob {
    pub(super) fn new(order: &JobRequest) -> Result<Self, JsError> {
        let mut scope = Scope::new(order.integer("from")?..=order.integer("to")?);
        scope.together = order.flag("together")?;
        scope.monitor = MONITOR;
        Ok(Self {
            next: order.integer("first")?,
            step: order.integer("step")?.max(1),
            points: CrashPoints::list(&decode(&order.text("run")?)?, &scope)?,
            has_reported_list: false,
            results: Vec::new(),
        })
    }
}

impl Job for CrashPointsJob {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let cases = self.points.case_count();
        if !std::mem::replace(&mut self.has_reported_list, true) {
            let operations = self.points.operations().to_vec();
            emit(&Report::CrashPointsListed { operations, cases });
        } else if self.next < cases {
            self.results.push(self.points.run_case(self.next)?);
            self.next = self.next.saturating_add(self.step);
        }
        Ok(self.next >= cases)
    }

    fn flush(&mut self, emit: &mut dyn FnMut(&Report)) {
        if !self.results.is_empty() {
            let results = std::mem::take(&mut self.results);
            emit(&Report::CrashCasesFinished { results });
        }
    }
}
