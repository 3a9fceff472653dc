//! The shrinking job: reduces a failing run to a minimal script within a time limit.

use engine::hunt::{
    EngineFails, Goal, Hunt, Limit, NotFound, Progress, Reaches, Shown, Shrunk, shrink, test_name,
    test_source,
};
use engine::ids::Tick;
use engine::oracle::Property;
use engine::scenario::{Run, decode, encode};
use wasm_bindgen::JsError;

use super::protocol::{Order, Report};
use super::{Job, now};

pub(super) struct Shrink {
    run: Run,
    end: f64,
}

impl Shrink {
    pub(super) fn new(request: &Order) -> Result<Self, JsError> {
        Ok(Self {
            run: decode(&request.text("run")?)?,
            end: now() + request.number("seconds")? * 1000.0,
        })
    }
}

impl Job for Shrink {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let limit = Limit::At(self.run.at.map_or(Tick(0), |at| at.tick));
        let property = match Shown::first_of(&self.run, limit)? {
            Shown::Broken(property) => Some(property),
            Shown::EngineFault | Shown::Nothing => None,
        };
        let goal: Box<dyn Goal> = match property {
            Some(property) => Box::new(Reaches::violation_of(property)),
            None => Box::new(EngineFails),
        };
        let end = self.end;
        let hunt = Hunt {
            run: &self.run,
            goal: &*goal,
            limit,
            is_over: &|| now() >= end,
        };
        let mut watch = |Progress {
                             stage, runs, left, ..
                         }| emit(&Report::Shrinking { stage, runs, left });
        match shrink(&hunt, &mut watch) {
            Ok(shrunk) => emit(&shrunk_report(&shrunk, property)),
            Err(NotFound::Refused(error)) => return Err(error.into()),
            Err(NotFound::Stopped) => {
                return Err(JsError::new(
                    "Time ran out before the run reached its failure.",
                ));
            }
            Err(NotFound::Never) => {
                return Err(JsError::new(
                    "This run has no invariant violation up to this tick.",
                ));
            }
            Err(NotFound::NotAsScript) => {
                return Err(JsError::new(
                    "This run's random faults cannot be combined with its manual actions into one script.",
                ));
            }
        }
        Ok(true)
    }
}

fn shrunk_report(shrunk: &Shrunk, property: Option<Property>) -> Report {
    let run = &shrunk.run;
    let ticks = run.at.map_or(0, |at| at.tick.0);
    Report::Shrunk {
        link: encode(run),
        acts: run.acts.iter().map(ToString::to_string).collect(),
        test: property.map(|property| test_source(run, property, &test_name(run, property), ticks)),
        is_minimal: shrunk.is_minimal,
    }
}
