//! The search job: one worker's share of the attempts or, given the script of a hit, its shrinking.

use engine::bindings::job::Report;
use engine::fuzz::{Explorer, Hit, Search, SearchTerms};
use engine::scenario::decode;
use wasm_bindgen::JsError;

use super::heartbeat::MONITOR;
use super::protocol::{JobRequest, tick_number};
use super::{Job, now};

pub(super) struct SearchJob {
    search: Search,
    explorer: Explorer,
    script: Option<String>,
    deadline_ms: f64,
    has_begun: bool,
    /// The attempts and ticks since the last report.
    attempts: u32,
    ticks: u64,
}

impl SearchJob {
    pub(super) fn new(request: &JobRequest) -> Result<Self, JsError> {
        let (goal, tools) = (request.text("goal")?, request.text("tools")?);
        let budget = request.text("budget").ok();
        let mut terms = SearchTerms::new(&goal, Some(&tools), budget.as_deref());
        terms.monitor = MONITOR;
        Ok(Self {
            // The page has already played the run to its position, so this ends.
            search: Search::new(&decode(&request.text("run")?)?, &terms, &|| false)?,
            explorer: Explorer::new(0, request.integer("worker")?, request.integer("workers")?),
            script: request.text("script").ok(),
            deadline_ms: now() + request.number("seconds")? * 1000.0,
            has_begun: false,
            attempts: 0,
            ticks: 0,
        })
    }

    fn report(&mut self, hit: Option<Hit>) -> Report {
        Report::Searched {
            attempts: std::mem::take(&mut self.attempts),
            ticks: std::mem::take(&mut self.ticks),
            next: self.explorer.next_attempt(),
            hit,
        }
    }
}

impl Job for SearchJob {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let end = self.deadline_ms;
        let stop = || now() >= end;
        if let Some(script) = &self.script {
            let continuation = Box::new(self.search.shrink(script, &stop)?);
            emit(&Report::Continued { continuation });
            return Ok(true);
        }
        if !std::mem::replace(&mut self.has_begun, true) {
            emit(&Report::SearchBegun {
                goal: self.search.goal_text(),
                start: tick_number(self.search.start()),
                notes: self.search.notes().to_vec(),
            });
        }
        let Some(tried) = self.explorer.step(&self.search, &stop) else {
            return Ok(true);
        };
        self.attempts += 1;
        self.ticks += tried.ticks;
        if tried.hit.is_some() {
            emit(&self.report(tried.hit));
        }
        Ok(stop())
    }

    fn flush(&mut self, emit: &mut dyn FnMut(&Report)) {
        if self.attempts > 0 {
            emit(&self.report(None));
        }
    }
}
