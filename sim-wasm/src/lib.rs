//! The facade between a page and the engine: one handle, few coarse calls, no logic. It only passes
//! on. Must never know the document, and holds no JavaScript value between calls. `worker` is for instances beside
//! it, which are never taken back in time.

mod compat;
mod judge;
mod worker;

#[doc(hidden)]
pub use compat::{built_in_stories, read_story};

use engine::command::{read_pasted, replay_command};
use engine::frame::{disk, frame, packets};
use engine::run::Session;
use engine::scenario::{Awaited, Run, decode, encode};
use engine::trace::{Recorder, Recording, SecondFrame, SlowReply, act_in_brief, story_step};
use serde::Serialize;
use wasm_bindgen::prelude::*;

/// Quiet ticks that one step by event passes over at most: ten seconds of virtual time.
const QUIET_TICKS_MAX: u32 = 1_000;

/// Events that a page can look back on without going back.
const EVENTS_KEPT: usize = 30_000;

/// What a run of ordinary size comes to need.
const RESERVE_BYTES: usize = 8 << 20;

/// Takes memory from the host and leaves it to the allocator. A page goes back in time by writing an
/// older image of the memory back; a run that had to grow would then grow anew each time, since the
/// allocator of that image knows nothing of what the host has given since.
fn reserve_memory() {
    let reserve: Vec<u8> = Vec::with_capacity(RESERVE_BYTES);
    std::hint::black_box(&reserve);
}

/// A run being played.
#[wasm_bindgen]
pub struct Playground {
    session: Session,
}

#[wasm_bindgen]
impl Playground {
    /// Starts the run of a link, with or without its `#`, at tick 0.
    ///
    /// # Errors
    /// The engine's sentence, where the link cannot be read.
    #[wasm_bindgen(constructor)]
    pub fn new(link: &str) -> Result<Playground, JsError> {
        console_error_panic_hook::set_once();
        let run = decode(link)?;
        // The table of JavaScript values gets its room now: an image of this memory that was taken
        // before would ask for room again, each time it is restored.
        drop(JsValue::from_str(""));
        reserve_memory();
        let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
        Ok(Self {
            session: Session::new(run, recorder)?,
        })
    }

    /// Goes on by whole ticks.
    pub fn advance_ticks(&mut self, ticks: u32) {
        self.session.advance_ticks(ticks);
    }

    /// Runs one tick and returns its schedule, poll by poll. Null if the engine has failed.
    ///
    /// # Errors
    /// Only if serialization fails.
    pub fn trace_tick(&mut self) -> Result<JsValue, JsError> {
        to_js(&self.session.trace_tick())
    }

    /// Goes on by one event; whether there was one within ten virtual seconds.
    pub fn advance_event(&mut self) -> bool {
        self.session.advance_event(QUIET_TICKS_MAX)
    }

    /// Goes on until a condition holds, for so many ticks at most; whether it came to hold.
    ///
    /// # Errors
    /// If the text is not a valid condition for this cluster.
    pub fn advance_until(&mut self, condition: &str, ticks_max: u32) -> Result<bool, JsError> {
        let awaited = Awaited::for_cluster(condition, self.session.run().cluster)?;
        Ok(self.session.advance_until(&awaited, ticks_max))
    }

    /// Goes on to the n-th event of a tick, or to its end where n is zero.
    pub fn advance_to(&mut self, tick: u32, step: u32) {
        self.session.advance_to(engine::scenario::Cursor {
            tick: engine::ids::Tick(u64::from(tick)),
            step,
        });
    }

    /// Does something in the next tick; answers it as the link carries it, and in a few words:
    /// `{act, words}`.
    ///
    /// # Errors
    /// If the text is no act, names what this cluster does not have, or cannot be done now: then the
    /// link carries nothing of it.
    pub fn act(&mut self, act: &str) -> Result<JsValue, JsError> {
        let act = self.session.press(act)?;
        to_js(&Acted {
            act: act.to_string(),
            words: act_in_brief(act.action),
        })
    }

    /// Replaces every act after the tick that is shown.
    ///
    /// # Errors
    /// If the text is no list of acts.
    pub fn plan(&mut self, acts: &str) -> Result<(), JsError> {
        Ok(self.session.plan(acts)?)
    }

    /// Shows another group from here on: `meta`, `g0`. That changes nothing in the run.
    ///
    /// # Errors
    /// If there is no such group now.
    pub fn select_group(&mut self, name: &str) -> Result<(), JsError> {
        Ok(self.session.select_group(name)?)
    }

    /// The picture now.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn frame(&self) -> Result<JsValue, JsError> {
        to_js(&frame(&self.session))
    }

    /// Rules, settings with their current values, and invariants, for grouped lists.
    ///
    /// # Errors
    /// Only if serialization fails.
    pub fn catalog(&self) -> Result<JsValue, JsError> {
        to_js(&engine::frame::catalog(self.session.current_settings()))
    }

    /// A replica's disk in full: rings and copies of the superblock. Null if there is no such replica.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn disk(&self, replica: u8) -> Result<JsValue, JsError> {
        if replica >= self.session.run().cluster.replicas {
            return Ok(JsValue::NULL);
        }
        let replica = engine::ids::ReplicaId(replica);
        to_js(&disk(&self.session, replica, self.session.shown_group()))
    }

    /// The packets on links, eleven numbers each.
    #[must_use]
    pub fn packets(&self) -> Vec<f64> {
        packets(&self.session)
    }

    /// Rows of the event log from a number on, at most so many.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn events(&self, from: f64, max: u32) -> Result<JsValue, JsError> {
        to_js(&self.session.event_log(number(from), max as usize))
    }

    /// Rows that a timeline paints, from a number on, at most so many.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn marks(&self, from: f64, max: u32) -> Result<JsValue, JsError> {
        to_js(&self.session.timeline(number(from), max as usize))
    }

    /// What the run did, second by second, and the answers that took longest: `{seconds, slowest}`.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn series(&self) -> Result<JsValue, JsError> {
        to_js(&Told {
            seconds: self.session.stats_per_second(),
            slowest: &self.session.slowest_replies(),
        })
    }

    /// The link that replays the run to where it stands.
    #[must_use]
    pub fn link(&self) -> String {
        self.session.link()
    }

    /// The run hash, 16 hex digits.
    #[must_use]
    pub fn hash(&self) -> String {
        format!("{:016x}", self.session.hash())
    }

    /// What came of it so far.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn verdict(&self) -> Result<JsValue, JsError> {
        to_js(&self.session.verdict())
    }

    /// The tick that is shown.
    #[must_use]
    #[expect(
        clippy::cast_precision_loss,
        reason = "a run ends long before 2^53 ticks"
    )]
    pub fn tick(&self) -> f64 {
        self.session.cursor().tick.0 as f64
    }

    /// The number of the event inside the tick that is shown; zero at its end.
    #[must_use]
    pub fn step(&self) -> u32 {
        self.session.cursor().step
    }

    /// The run's script in words: `{steps}`.
    ///
    /// # Errors
    /// None that a person can cause.
    pub fn story(&self) -> Result<JsValue, JsError> {
        let story = &self.session.run().story;
        to_js(&StoryTold {
            steps: story.actions().iter().map(story_step).collect(),
        })
    }

    /// How many actions of the story are done.
    #[must_use]
    pub fn story_done(&self) -> usize {
        self.session.story_done()
    }

    /// The acts of the run as text, every one so far and planned.
    #[must_use]
    pub fn acts(&self) -> String {
        engine::scenario::write_acts(&self.session.run().acts)
    }
}

/// Finds the run in pasted text: a share link or a `workload-fuzz` command. In the result, `link` is
/// the text for [`Playground`], `passed_over` names ignored URL keys or is null, `notes` lists warnings
/// about a command's flags, and `group` is the group to show first or null. The rest describes the run.
///
/// # Errors
/// The engine's sentence, where there is no link, a wrong one, or several.
#[wasm_bindgen]
pub fn read_link(text: &str) -> Result<JsValue, JsError> {
    let pasted = read_pasted(text)?;
    let group = pasted.group();
    let found = pasted.found;
    let run = found.run;
    to_js(&Asked {
        link: found.link,
        passed_over: found.passed_over,
        notes: pasted.notes,
        group,
        tick: run.at.map_or(0, |at| at.tick.0),
        step: run.at.map_or(0, |at| at.step),
        hash: run.expected_hash.map(|hash| format!("{hash:016x}")),
        epoch: run.epoch,
        current_epoch: engine::scenario::EPOCH,
        seed: run.seed.to_string(),
        replicas: run.cluster.replicas,
        clients: run.cluster.clients,
        partitions: run.cluster.partitions,
        story: run.story.name(),
        acts: engine::scenario::write_acts(&run.acts),
        start: encode(&Run {
            acts: Vec::new(),
            at: None,
            expected_hash: None,
            ..run
        }),
    })
}

#[derive(Serialize)]
struct Told<'a> {
    seconds: Vec<SecondFrame>,
    slowest: &'a [SlowReply],
}

#[derive(Serialize)]
struct Acted {
    act: String,
    words: String,
}

#[derive(Serialize)]
struct StoryTold {
    steps: Vec<String>,
}

#[derive(Serialize)]
struct Asked {
    link: String,
    passed_over: Option<String>,
    notes: Vec<String>,
    group: Option<&'static str>,
    tick: u64,
    step: u32,
    hash: Option<String>,
    epoch: u32,
    current_epoch: u32,
    seed: String,
    replicas: u8,
    clients: u8,
    partitions: u8,
    story: Option<&'static str>,
    acts: String,
    start: String,
}

/// The shell command that replays a share link.
///
/// # Errors
/// If the link is invalid.
#[wasm_bindgen]
pub fn command_line(link: &str) -> Result<String, JsError> {
    Ok(replay_command(&encode(&decode(link)?)))
}

/// The link of the default cluster.
#[wasm_bindgen]
#[must_use]
pub fn default_link() -> String {
    encode(&Run::default())
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "event numbers are whole, not negative and below 2^53"
)]
fn number(from: f64) -> u64 {
    from as u64
}

/// By way of JSON, so that nothing of the page's stays behind: references to its values are numbers
/// in this memory for places in a table outside it. A serialiser that keeps the names of fields as
/// such references fails once an older image of the memory is written back, which knows a shorter
/// table.
fn to_js(value: &impl Serialize) -> Result<JsValue, JsError> {
    let text = serde_json::to_string(value)?;
    js_sys::JSON::parse(&text)
        .map_err(|_| JsError::new("the browser could not parse the engine's JSON"))
}
