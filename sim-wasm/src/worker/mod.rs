//! Runs long jobs in time slices: in a web worker, or on the main thread where workers are blocked.
//! A job's wasm memory is never restored from a snapshot, so it may refer to JavaScript values.

mod check_rule;
mod compare;
mod crash_points;
mod estimate;
mod heartbeat;
mod protocol;
mod search;
mod shrink;
mod sweep;

use engine::bindings::job::Report;
use serde::Serialize;
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent, Performance, WorkerGlobalScope};

use protocol::JobRequest;

/// The interval between a worker's progress reports.
const SLICE_MS: f64 = 100.0;

trait Job {
    /// Does one unit of work, and returns whether the job is finished.
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError>;
    /// Reports batched results at the end of a slice.
    fn flush(&mut self, _emit: &mut dyn FnMut(&Report)) {}
}

#[wasm_bindgen(js_name = Errand)]
pub struct Runner {
    job: Box<dyn Job>,
}

#[wasm_bindgen(js_class = Errand)]
impl Runner {
    /// Starts a job.
    ///
    /// # Errors
    /// If the request or its run is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(order: JsValue) -> Result<Runner, JsError> {
        let order = JobRequest(order);
        let job: Box<dyn Job> = match order.text("kind")?.as_str() {
            "sweep" => Box::new(sweep::Sweep::new(&order)?),
            "shrink" => Box::new(shrink::Shrink::new(&order)?),
            "search" => Box::new(search::SearchJob::new(&order)?),
            "compare" => Box::new(compare::Compare::new(&order)?),
            "check-rule" => Box::new(check_rule::CheckRule::new(&order)?),
            "odds" => Box::new(estimate::Estimate::new(&order)?),
            "crash-points" => Box::new(crash_points::CrashPointsJob::new(&order)?),
            _ => {
                return Err(JsError::new(
                    "`kind` must be sweep, search, compare, shrink, check-rule, odds or crash-points",
                ));
            }
        };
        Ok(Self { job })
    }

    /// Runs one slice, passing each report to `listener`. Returns whether the job is finished.
    ///
    /// # Errors
    /// If the engine rejects the run.
    pub fn go_on(
        &mut self,
        milliseconds: f64,
        listener: &js_sys::Function,
    ) -> Result<bool, JsError> {
        let mut emit = |report: &Report| {
            if let Ok(report) = to_js(report) {
                let _ = listener.call1(&JsValue::NULL, &report);
            }
        };
        self.run_for(milliseconds, &mut emit)
    }
}

impl Runner {
    fn run_for(
        &mut self,
        milliseconds: f64,
        emit: &mut dyn FnMut(&Report),
    ) -> Result<bool, JsError> {
        let clock = clock();
        let now = || clock.as_ref().map_or(0.0, Performance::now);
        let end = now() + milliseconds;
        loop {
            let is_over = self.job.step(emit)?;
            if is_over || now() >= end {
                self.job.flush(emit);
                if is_over {
                    emit(&Report::Over);
                }
                return Ok(is_over);
            }
        }
    }
}

/// Runs each job that the page posts to this worker. The page cancels a job by terminating the
/// worker.
///
/// # Errors
/// If called outside a worker.
#[wasm_bindgen]
pub fn serve() -> Result<(), JsError> {
    console_error_panic_hook::set_once();
    let scope = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>();
    let scope = scope.map_err(|_| JsError::new("this function must be called in a worker"))?;
    let page = scope.clone();
    heartbeat::send_to(scope.clone());
    let listener = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let mut emit = |report: &Report| {
            if let Ok(report) = to_js(report) {
                let _ = page.post_message(&report);
            }
        };
        let done = Runner::new(event.data()).and_then(|mut runner| {
            while !runner.run_for(SLICE_MS, &mut emit)? {}
            Ok(())
        });
        if let Err(error) = done {
            let error: JsValue = error.into();
            let text = error.unchecked_ref::<js_sys::Error>().message().into();
            emit(&Report::Refused { text });
        }
    });
    scope.set_onmessage(Some(listener.as_ref().unchecked_ref()));
    listener.forget();
    Ok(())
}

/// Builds the report's JavaScript value directly, in the shape that its JSON would have.
fn to_js(report: &impl Serialize) -> Result<JsValue, serde_wasm_bindgen::Error> {
    report.serialize(&serde_wasm_bindgen::Serializer::json_compatible())
}

/// `performance.now()` of the worker or window.
fn now() -> f64 {
    clock().map_or(0.0, |clock| clock.now())
}

/// Slow outside a worker, where the test for one throws an exception.
fn clock() -> Option<Performance> {
    let global = js_sys::global();
    match global.dyn_ref::<WorkerGlobalScope>() {
        Some(scope) => scope.performance(),
        None => global
            .dyn_ref::<web_sys::Window>()
            .and_then(web_sys::Window::performance),
    }
}
