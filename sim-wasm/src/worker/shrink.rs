//! The shrinking job: reduces a failing run to a minimal script within a time limit.

use engine::bindings::job::Report;
use engine::fuzz::compare::duration_text;
use engine::fuzz::{
    EngineFails, FirstFailure, Goal, Limit, MonitoredGoal, Progress, Reaches, Reproduction, Scope,
    ShrinkError, ShrinkInput, Shrunk, shrink_within, test_name, test_source,
};
use engine::ids::Tick;
use engine::oracle::Invariant;
use engine::scenario::{Run, decode, encode};
use wasm_bindgen::JsError;

use super::heartbeat::MONITOR;
use super::protocol::JobRequest;
use super::{Job, now};

pub(super) struct Shrink {
    run: Run,
    /// The violated invariant to preserve. By default, the first one.
    invariant: Option<Invariant>,
    scope: Scope,
    deadline_ms: f64,
}

impl Shrink {
    pub(super) fn new(request: &JobRequest) -> Result<Self, JsError> {
        let id = request.text("invariant").unwrap_or_default();
        Ok(Self {
            invariant: Invariant::CHECKED.into_iter().find(|it| it.id() == id),
            run: decode(&request.text("run")?)?,
            scope: match request.flag("isFaultsOnly") {
                Ok(true) => Scope::Faults,
                _ => Scope::Everything,
            },
            deadline_ms: now() + request.number("seconds")? * 1000.0,
        })
    }
}

impl Job for Shrink {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let limit = Limit::At(self.run.at.map_or(Tick(0), |at| at.tick));
        if self.invariant.is_none()
            && let Some(FirstFailure::Broken(first)) =
                FirstFailure::find(&self.run, limit, &|| false, MONITOR)?
        {
            self.invariant = Some(first);
        }
        let invariant = self.invariant;
        let goal: Box<dyn Goal> = match invariant {
            Some(invariant) => Box::new(Reaches::violation_of(invariant)),
            None => Box::new(EngineFails),
        };
        let end = self.deadline_ms;
        let input = ShrinkInput {
            run: &self.run,
            goal: &MonitoredGoal(&*goal, MONITOR),
            limit,
            is_over: &|| now() >= end,
        };
        let mut watch = |progress: Progress, run: &Run| {
            let Progress {
                stage, runs, left, ..
            } = progress;
            emit(&match self.scope {
                Scope::Everything => Report::Shrinking { stage, runs, left },
                Scope::Faults => unfinished_report(run),
            });
        };
        match shrink_within(&input, self.scope, &mut watch) {
            Ok((shrunk, reproduction)) => emit(&shrunk_report(&shrunk, reproduction, invariant)),
            Err(ShrinkError::Refused(error)) => return Err(error.into()),
            Err(ShrinkError::Stopped) => {
                return Err(JsError::new(
                    "Time ran out before the run reached its failure.",
                ));
            }
            Err(ShrinkError::Never | ShrinkError::NotAsScript) => {
                return Err(JsError::new("This run has no invariant violation so far."));
            }
        }
        Ok(true)
    }
}

/// The smallest run so far, which the page draws while faults are being removed. It is not described.
fn unfinished_report(run: &Run) -> Report {
    Report::Shrunk {
        link: encode(run),
        acts: run.acts.iter().map(ToString::to_string).collect(),
        test: None,
        is_minimal: false,
        replicas: run.cluster.replicas.into(),
        clients: run.cluster.clients.into(),
        steps: Vec::new(),
        failure: None,
        notes: Vec::new(),
    }
}

fn shrunk_report(
    shrunk: &Shrunk,
    reproduction: Reproduction,
    invariant: Option<Invariant>,
) -> Report {
    let run = &shrunk.run;
    let ticks = run.at.map_or(0, |at| at.tick.0);
    Report::Shrunk {
        link: encode(run),
        acts: run.acts.iter().map(ToString::to_string).collect(),
        test: invariant
            .map(|invariant| test_source(run, invariant, &test_name(run, invariant), ticks)),
        is_minimal: shrunk.is_minimal,
        replicas: run.cluster.replicas.into(),
        clients: run.cluster.clients.into(),
        steps: reproduction.steps,
        failure: reproduction
            .failure
            .map(|it| format!("At {}: {}", duration_text(it.violation.tick.0), it.words)),
        notes: reproduction.notes,
    }
}
