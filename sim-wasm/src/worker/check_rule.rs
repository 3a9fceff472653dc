//! The job that checks written rules.

use engine::bindings::job::Report;
use engine::fuzz::rule_check::RuleCheck;
use engine::scenario::{decode, find_link};
use wasm_bindgen::JsError;

use super::Job;
use super::heartbeat::MONITOR;
use super::protocol::JobRequest;

pub(super) struct CheckRule {
    check: RuleCheck,
    has_begun: bool,
    is_over: bool,
}

impl CheckRule {
    pub(super) fn new(request: &JobRequest) -> Result<Self, JsError> {
        let rules = decode(&request.text("rules")?)?;
        let attack = request
            .text("attack")
            .ok()
            .map(|it| find_link(&it).map(|found| found.run))
            .transpose()?;
        let seeds = request
            .number("seeds")
            .ok()
            .map(|_| request.integer("seeds"))
            .transpose()?;
        Ok(Self {
            check: RuleCheck::new(&rules, attack, seeds)?.monitored(MONITOR),
            has_begun: false,
            is_over: false,
        })
    }
}

impl Job for CheckRule {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        // Shrinking is one long step, so the page hears of it first.
        if !std::mem::replace(&mut self.has_begun, true) || self.check.progress().is_shrinking {
            self.flush(emit);
        }
        // A refusal comes after the last stage, which the page must show as passed.
        if let Some(outcome) = self.check.step().inspect_err(|_| self.flush(emit))? {
            let progress = self.check.progress().clone();
            emit(&Report::RuleChecked { progress, outcome });
            self.is_over = true;
        }
        Ok(self.is_over)
    }

    fn flush(&mut self, emit: &mut dyn FnMut(&Report)) {
        if !self.is_over {
            let progress = self.check.progress().clone();
            emit(&Report::RuleProgress { progress });
        }
    }
}
