//! The failure probability job: reseeds a run at many ticks and counts how often a condition is met.

use engine::bindings::job::{Jump, JumpEvent, Report, Sample};
use engine::fuzz::{JumpSearch, OutcomeQuery, TickSample, jumps};
use engine::ids::Tick;
use engine::scenario::{Run, decode};
use wasm_bindgen::JsError;

use super::Job;
use super::heartbeat::MONITOR;
use super::protocol::{JobRequest, tick_number};

pub(super) struct Estimate {
    run: Run,
    question: OutcomeQuery,
    inquiry: JumpSearch,
    futures: u32,
    /// The tick being sampled, and the next reseed number.
    pending: Option<(TickSample, u32)>,
}

impl Estimate {
    pub(super) fn new(order: &JobRequest) -> Result<Self, JsError> {
        let run = decode(&order.text("run")?)?;
        Ok(Self {
            question: OutcomeQuery::parse(&order.text("of")?, &run, None)?,
            run,
            inquiry: JumpSearch::up_to(Tick(order.integer("end")?.into())),
            futures: order.integer("futures")?.max(1),
            pending: None,
        })
    }
}

impl Job for Estimate {
    fn step(&mut self, emit: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let (mut moment, reseed) = match self.pending.take() {
            Some(pending) => pending,
            None => {
                let Some(tick) = self.inquiry.next_tick() else {
                    let jumps = jumps(&self.run, self.inquiry.samples(), MONITOR)?;
                    emit(&Report::Jumped {
                        jumps: jumps.iter().map(jump_report).collect(),
                    });
                    return Ok(true);
                };
                let futures = 0;
                (
                    TickSample {
                        tick,
                        futures,
                        came: Vec::new(),
                    },
                    1,
                )
            }
        };
        let is_met = self
            .question
            .sample(&self.run, moment.tick, reseed, &|| false, MONITOR)?;
        if is_met == Some(true) {
            moment.came.push(reseed);
        }
        moment.futures += 1;
        if moment.futures < self.futures {
            self.pending = Some((moment, reseed + 1));
            return Ok(false);
        }
        self.inquiry.record(moment);
        emit(&Report::Asked {
            moments: self.inquiry.samples().iter().map(sample).collect(),
        });
        Ok(false)
    }
}

fn sample(moment: &TickSample) -> Sample {
    Sample {
        tick: tick_number(moment.tick),
        futures: moment.futures,
        came: moment.came.clone(),
        interval: moment.interval(),
    }
}

fn jump_report(jump: &engine::fuzz::Jump) -> Jump {
    let events = jump.events.iter().map(|row| JumpEvent {
        tick: tick_number(row.tick),
        step: row.step,
        text: row.sentence(),
    });
    Jump {
        before: tick_number(jump.before),
        after: tick_number(jump.after),
        events: events.collect(),
    }
}
