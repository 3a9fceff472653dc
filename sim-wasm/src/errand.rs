//! Long errands beside a run that somebody watches: sweeping seeds, shrinking, asking for odds. A worker does them, or
//! the page itself in slices where it may have no worker; whoever does one decides by its own clock when a slice is
//! over. An instance that does errands is never taken back in time, so its values may hold on to JavaScript's. Must
//! never know who asked, nor how a run is played.

use engine::frame::{ViolationFrame, violations};
use engine::hunt::{
    EngineFails, Goal, Hunt, Inquiry, Limit, Moment, NotFound, Progress, Question, Reaches, Shown,
    Shrunk, Storm, Storming, future_of, jumps, shrink, test_name, test_source,
};
use engine::ids::Tick;
use engine::oracle::Property;
use engine::run::{Session, VerdictKind};
use engine::scenario::{Run, decode, encode};
use engine::trace::{Recorder, Recording};
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::*;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent, WorkerGlobalScope};

/// How long a worker is silent at most, where what it does can be parted.
const SLICE_MS: f64 = 100.0;

/// What somebody wants done.
#[derive(Clone, Debug, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Order {
    /// Plays seeds as a sweep does.
    #[serde(rename_all = "camelCase")]
    Sweep {
        /// The run without its seed.
        run: String,
        first: u32,
        last: u32,
        /// Every n-th alone: others play the rest.
        step: u32,
        /// How long faults last in each.
        ticks: u32,
        /// Whether each is told of as soon as it has ended, and not only with others.
        is_single: bool,
    },
    /// Makes a run that breaks a property small.
    #[serde(rename_all = "camelCase")]
    Shrink { run: String, seconds: f64 },
    /// Asks futures of moments.
    #[serde(rename_all = "camelCase")]
    Odds {
        run: String,
        of: String,
        /// The last moment.
        end: u32,
        futures: u32,
    },
}

/// What came of it, piece by piece.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Report {
    #[serde(rename_all = "camelCase")]
    Played {
        seeds: u32,
        found: Vec<Finding>,
        /// The next one.
        next: u32,
    },
    Shrinking {
        stage: &'static str,
        runs: u64,
        left: usize,
    },
    #[serde(rename_all = "camelCase")]
    Shrunk {
        link: String,
        acts: Vec<String>,
        test: Option<String>,
        is_minimal: bool,
    },
    Asked {
        moments: Vec<Share>,
    },
    Jumped {
        jumps: Vec<Turn>,
    },
    Refused {
        text: String,
    },
    Over,
}

/// A seed that failed.
#[derive(Debug, Serialize)]
struct Finding {
    seed: u32,
    verdict: VerdictKind,
    /// The property that broke first, by its code and its name; nothing where it was none.
    property: Option<[&'static str; 2]>,
    /// What happened, in words.
    words: String,
    /// Where it shows.
    tick: u32,
    /// The run up to there.
    link: String,
}

/// Of how many futures of a moment in one it comes.
#[derive(Debug, Serialize)]
struct Share {
    tick: u32,
    futures: u32,
    /// The lucks of those.
    came: Vec<u32>,
    /// Between which shares the true one lies, in 95 of 100 cases.
    interval: [f64; 2],
}

/// Where a share jumps.
#[derive(Debug, Serialize)]
struct Turn {
    before: u32,
    after: u32,
    events: Vec<Told>,
}

#[derive(Debug, Serialize)]
struct Told {
    tick: u32,
    step: u32,
    text: String,
}

/// Something that is done in slices.
trait Work {
    /// Does a little of it; whether that was the last.
    fn go_on(&mut self, tell: &mut dyn FnMut(&Report)) -> Result<bool, JsError>;
    /// A slice ends: tells what has gathered.
    fn pause(&mut self, _tell: &mut dyn FnMut(&Report)) {}
}

/// An errand under way.
#[wasm_bindgen]
pub struct Errand {
    work: Box<dyn Work>,
}

#[wasm_bindgen]
impl Errand {
    /// Takes an order.
    ///
    /// # Errors
    /// If it is none, or its run cannot be read.
    #[wasm_bindgen(constructor)]
    pub fn new(order: JsValue) -> Result<Errand, JsError> {
        let work: Box<dyn Work> = match serde_wasm_bindgen::from_value(order)? {
            Order::Sweep {
                run,
                first,
                last,
                step,
                ticks,
                is_single,
            } => Box::new(Sweep {
                run,
                next: first,
                last,
                step: step.max(1),
                storm: Storm {
                    ticks: ticks.max(1),
                    settle: true,
                    ..Storm::default()
                },
                is_single,
                under_way: None,
                seeds: 0,
                found: Vec::new(),
            }),
            Order::Shrink { run, seconds } => Box::new(Small {
                run: decode(&run)?,
                end: now() + seconds * 1000.0,
            }),
            Order::Odds {
                run,
                of,
                end,
                futures,
            } => {
                let run = decode(&run)?;
                Box::new(Odds {
                    question: Question::read(&of, &run, None)?,
                    run,
                    inquiry: Inquiry::up_to(Tick(u64::from(end))),
                    futures: futures.max(1),
                    asked: None,
                })
            }
        };
        Ok(Self { work })
    }

    /// Works for so many milliseconds, and hands each report over. Whether it is done.
    ///
    /// # Errors
    /// What the engine says of a run that it refuses.
    pub fn go_on(&mut self, milliseconds: f64, heard: &js_sys::Function) -> Result<bool, JsError> {
        let mut tell = |report: &Report| {
            if let Ok(report) = serde_wasm_bindgen::to_value(report) {
                let _ = heard.call1(&JsValue::NULL, &report);
            }
        };
        self.work_for(milliseconds, &mut tell)
    }
}

impl Errand {
    fn work_for(
        &mut self,
        milliseconds: f64,
        tell: &mut dyn FnMut(&Report),
    ) -> Result<bool, JsError> {
        let end = now() + milliseconds;
        loop {
            let is_over = self.work.go_on(tell)?;
            if is_over || now() >= end {
                self.work.pause(tell);
                if is_over {
                    tell(&Report::Over);
                }
                return Ok(is_over);
            }
        }
    }
}

/// Makes this worker do whatever errand a page sends it. Whoever has enough of one ends the worker, and its memory goes
/// with it.
///
/// # Errors
/// Where this is no worker.
#[wasm_bindgen]
pub fn serve() -> Result<(), JsError> {
    console_error_panic_hook::set_once();
    let scope = js_sys::global().dyn_into::<DedicatedWorkerGlobalScope>();
    let scope = scope.map_err(|_| JsError::new("this function must be called in a worker"))?;
    let answers = scope.clone();
    let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let mut tell = |report: &Report| {
            if let Ok(report) = serde_wasm_bindgen::to_value(report) {
                let _ = answers.post_message(&report);
            }
        };
        let done = Errand::new(event.data()).and_then(|mut errand| {
            while !errand.work_for(SLICE_MS, &mut tell)? {}
            Ok(())
        });
        if let Err(error) = done {
            let error: JsValue = error.into();
            let text = error.unchecked_ref::<js_sys::Error>().message().into();
            tell(&Report::Refused { text });
        }
    });
    scope.set_onmessage(Some(heard.as_ref().unchecked_ref()));
    heard.forget();
    Ok(())
}

/// The clock of whoever works here.
fn now() -> f64 {
    let global = js_sys::global();
    let clock = match global.dyn_ref::<WorkerGlobalScope>() {
        Some(scope) => scope.performance(),
        None => global
            .dyn_ref::<web_sys::Window>()
            .and_then(web_sys::Window::performance),
    };
    clock.map_or(0.0, |clock| clock.now())
}

// Seeds.

struct Sweep {
    run: String,
    next: u32,
    last: u32,
    step: u32,
    storm: Storm,
    is_single: bool,
    under_way: Option<Storming>,
    /// What has ended since it was last told.
    seeds: u32,
    found: Vec<Finding>,
}

impl Work for Sweep {
    fn go_on(&mut self, tell: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        if self.next > self.last {
            return Ok(true);
        }
        if self.under_way.is_none() {
            let run = decode(&format!("{}&seed={}", self.run, self.next))?;
            let recorder = Recorder::new(Recording::Nothing, 0);
            self.under_way = Some(Storming::begin(run, self.storm, recorder)?);
        }
        let Some(played) = self.under_way.take_if(|run| run.go_on()) else {
            return Ok(false);
        };
        self.found.extend(finding(self.next, played.session()));
        self.seeds += 1;
        let next = self.next.checked_add(self.step);
        self.next = next.unwrap_or(u32::MAX);
        if self.is_single || !self.found.is_empty() {
            self.pause(tell);
        }
        Ok(next.is_none_or(|next| next > self.last))
    }

    fn pause(&mut self, tell: &mut dyn FnMut(&Report)) {
        if self.seeds == 0 {
            return;
        }
        tell(&Report::Played {
            seeds: std::mem::take(&mut self.seeds),
            found: std::mem::take(&mut self.found),
            next: self.next,
        });
    }
}

fn finding(seed: u32, session: &Session) -> Option<Finding> {
    let verdict = session.verdict();
    if !verdict.kind.is_failure() {
        return None;
    }
    let broken = violations(session);
    // Of several that broke in the same tick, what a client would notice is told.
    let order = |found: &&ViolationFrame| (found.violation.tick, !found.felt);
    let first = broken.iter().min_by_key(order);
    let property = first.map(|found: &ViolationFrame| found.violation.property);
    let tick = first.map_or(session.cursor().tick, |found| found.violation.tick);
    let run = Run {
        at: Some(engine::scenario::Cursor { tick, step: 0 }),
        ..session.run().clone()
    };
    Some(Finding {
        seed,
        verdict: verdict.kind,
        property: property.map(|property| [property.id(), property.name()]),
        words: first.map_or(verdict.text, |found| found.words.clone()),
        tick: small(tick),
        link: encode(&run),
    })
}

// Shrinking.

struct Small {
    run: Run,
    end: f64,
}

impl Work for Small {
    fn go_on(&mut self, tell: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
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
                         }| tell(&Report::Shrinking { stage, runs, left });
        match shrink(&hunt, &mut watch) {
            Ok(shrunk) => tell(&shrunk_report(&shrunk, property)),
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

// Odds.

struct Odds {
    run: Run,
    question: Question,
    inquiry: Inquiry,
    futures: u32,
    /// The moment whose futures are being played, and the luck of the next one.
    asked: Option<(Moment, u32)>,
}

impl Work for Odds {
    fn go_on(&mut self, tell: &mut dyn FnMut(&Report)) -> Result<bool, JsError> {
        let (mut moment, luck) = match self.asked.take() {
            Some(asked) => asked,
            None => {
                let Some(tick) = self.inquiry.next_moment() else {
                    let jumps = jumps(&self.run, self.inquiry.known())?;
                    tell(&Report::Jumped {
                        jumps: jumps.iter().map(turn).collect(),
                    });
                    return Ok(true);
                };
                let futures = 0;
                (
                    Moment {
                        tick,
                        futures,
                        came: Vec::new(),
                    },
                    1,
                )
            }
        };
        let mut future = future_of(&self.run, moment.tick, luck)?;
        if self.question.is_met(&mut future) {
            moment.came.push(luck);
        }
        moment.futures += 1;
        if moment.futures < self.futures {
            self.asked = Some((moment, luck + 1));
            return Ok(false);
        }
        self.inquiry.learn(moment);
        tell(&Report::Asked {
            moments: self.inquiry.known().iter().map(share).collect(),
        });
        Ok(false)
    }
}

fn share(moment: &Moment) -> Share {
    Share {
        tick: small(moment.tick),
        futures: moment.futures,
        came: moment.came.clone(),
        interval: moment.interval(),
    }
}

fn turn(jump: &engine::hunt::Jump) -> Turn {
    let told = jump.events.iter().map(|row| Told {
        tick: small(row.tick),
        step: row.step,
        text: row.sentence(),
    });
    Turn {
        before: small(jump.before),
        after: small(jump.after),
        events: told.collect(),
    }
}

/// Ticks of runs that a page plays are few.
fn small(tick: Tick) -> u32 {
    u32::try_from(tick.0).unwrap_or(u32::MAX)
}
