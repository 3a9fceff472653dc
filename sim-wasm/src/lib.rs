//! The wasm-bindgen facade over the engine: one handle with a few coarse calls and no logic.
//!
//! The page rewinds a run by restoring a snapshot of wasm memory, so this module must not hold a
//! JavaScript value between calls. The jobs in `worker` run in separate instances, which are never
//! rewound.
//!
//! A call that documents no errors fails only if serialization does.

mod details;
mod edit;
mod experiment;
mod history;
mod judge;
mod rules;
mod worker;

use engine::bindings::{
    AppliedAction, ParsedLink, PastedLink, Series, SettingRefusal, StorySteps, log_rows,
};
use engine::command::{read_pasted, real, replay_command};
use engine::explain::lookahead::{Lookahead, Question};
use engine::explain::outage::fault_history;
use engine::explain::proof::trial::TrialRun;
use engine::frame::{frame, packets};
use engine::ids::Tick;
use engine::run::{CardStops, Simulation, Until};
use engine::scenario::{Run, decode, encode};
use engine::trace::{Recorder, Recording, story_step};
use serde::Serialize;
use wasm_bindgen::prelude::*;

/// Most idle ticks that `advance_event` skips: ten simulated seconds.
const QUIET_TICKS_MAX: u32 = 1_000;

/// Number of past events that the page can read without rewinding.
const EVENTS_KEPT: usize = 30_000;

/// The memory that a typical run needs.
const RESERVE_BYTES: usize = 8 << 20;

/// Grows wasm memory up front and leaves the space to the allocator. The page rewinds by restoring
/// a memory snapshot, whose allocator knows nothing of later growth. Without this reserve, memory
/// would grow again after every rewind.
fn reserve_memory(bytes: usize) {
    let reserve: Vec<u8> = Vec::with_capacity(bytes);
    std::hint::black_box(&reserve);
}

/// A running simulation, as seen from JavaScript.
#[wasm_bindgen]
pub struct Playground {
    sim: Simulation,
    until: Option<Until>,
    card_stops: Option<CardStops>,
    lookahead: Option<Lookahead>,
    trial_run: Option<TrialRun>,
}

impl Playground {
    fn start(
        link: &str,
        reserved_bytes: usize,
        simulate: impl FnOnce(Run) -> Result<Simulation, engine::InputError>,
    ) -> Result<Self, JsError> {
        console_error_panic_hook::set_once();
        let run = decode(link)?;
        // Allocate the table of JavaScript values now. A memory snapshot taken before that would
        // allocate it again on every restore.
        drop(JsValue::from_str(""));
        reserve_memory(reserved_bytes);
        Ok(Self {
            sim: simulate(run)?,
            until: None,
            card_stops: None,
            lookahead: None,
            trial_run: None,
        })
    }
}

#[wasm_bindgen]
impl Playground {
    /// Starts the run in a share link, with or without its `#`, at tick 0.
    ///
    /// # Errors
    /// If the link is invalid.
    #[wasm_bindgen(constructor)]
    pub fn new(link: &str) -> Result<Playground, JsError> {
        let recorder = Recorder::new(Recording::Everything, EVENTS_KEPT);
        Self::start(link, RESERVE_BYTES, |run| Simulation::new(run, recorder))
    }

    pub fn advance_ticks(&mut self, ticks: u32) {
        self.sim.advance_ticks(ticks);
    }

    pub fn set_memory_limit(&mut self, mebibytes: u32) {
        self.sim.set_memory_limit(mebibytes);
    }

    /// Says where the run stopped, if it has reached its memory limit.
    #[must_use]
    pub fn memory_stop(&self) -> Option<String> {
        self.sim.memory_stop()
    }

    /// Says why, if the run is too large to copy or replay.
    #[must_use]
    pub fn copy_refusal(&self) -> Option<String> {
        self.sim.copy_refusal()
    }

    /// Says why, if the run is too large or too long for What happened.
    #[must_use]
    pub fn what_happened_refusal(&self) -> Option<String> {
        self.sim.what_happened_refusal()
    }

    /// Runs one tick and returns its task schedule, or null if the simulation has failed.
    pub fn trace_tick(&mut self) -> Result<JsValue, JsError> {
        to_js(&self.sim.trace_tick())
    }

    /// Advances by one event. Returns false if there was none within ten simulated seconds.
    pub fn advance_event(&mut self) -> bool {
        self.sim.advance_event(QUIET_TICKS_MAX)
    }

    /// Sets the goal of `advance_towards`, counted from now.
    ///
    /// # Errors
    /// If the text is not a valid goal for this cluster.
    pub fn set_until(&mut self, goal: &str) -> Result<(), JsError> {
        self.until = Some(self.sim.until(goal)?);
        Ok(())
    }

    /// Advances up to `ticks_max` ticks. Returns `{row}` if the goal was reached, or else null.
    pub fn advance_towards(&mut self, ticks_max: u32) -> Result<JsValue, JsError> {
        let until = self.until.as_ref();
        to_js(&until.and_then(|until| self.sim.advance_towards(until, ticks_max)))
    }

    /// Advances to event number `step` of `tick`, or to the end of that tick if `step` is zero.
    pub fn advance_to(&mut self, tick: u32, step: u32) {
        self.sim.advance_to(engine::scenario::Cursor {
            tick: Tick(u64::from(tick)),
            step,
        });
    }

    /// Schedules an action for the next tick. Returns `{act, words}`: the action in URL syntax and
    /// a short description.
    ///
    /// # Errors
    /// If the action is invalid for this cluster or impossible now. The run is then unchanged.
    pub fn act(&mut self, act: &str) -> Result<JsValue, JsError> {
        to_js(&AppliedAction::from(self.sim.apply_text(act)?))
    }

    /// Runs actions joined by `_` at once, and leaves their tick open for more. Returns `{act, words}`
    /// for each.
    ///
    /// # Errors
    /// If one is invalid for this cluster or impossible now. The run is then unchanged.
    pub fn act_now(&mut self, acts: &str) -> Result<JsValue, JsError> {
        let applied = self.sim.apply_now(&Vec::from_iter(acts.split('_')))?;
        to_js(&Vec::from_iter(
            applied.into_iter().map(AppliedAction::from),
        ))
    }

    /// Whether `act_now` would add to the current tick.
    #[must_use]
    pub fn is_tick_open(&self) -> bool {
        self.sim.is_tick_open()
    }

    /// Replaces every action after the current tick.
    ///
    /// # Errors
    /// If the text is not a valid script.
    pub fn plan(&mut self, actions: &str) -> Result<(), JsError> {
        Ok(self.sim.plan(actions)?)
    }

    /// Selects the consensus group to display, such as `meta` or `g0`. The run is unaffected.
    ///
    /// # Errors
    /// If no such group exists now.
    pub fn select_group(&mut self, name: &str) -> Result<(), JsError> {
        Ok(self.sim.select_group(name)?)
    }

    /// Returns the current state for the page to render.
    pub fn frame(&self) -> Result<JsValue, JsError> {
        to_js(&frame(&self.sim))
    }

    /// Returns the faults that were active at or after tick `since`, as spans of time.
    pub fn fault_history(&self, since: u32) -> Result<JsValue, JsError> {
        to_js(&fault_history(&self.sim, Tick(since.into())))
    }

    /// Starts to run ahead, after applying `actions`, which are joined by `_`. `question` is `timeline`, `sides`
    /// or `remedy`. This changes the run, so call it on a copy of the instance's memory.
    ///
    /// # Errors
    /// If the question or an action is invalid.
    pub fn begin_lookahead(&mut self, question: &str, actions: &str) -> Result<(), JsError> {
        let question = match question {
            "timeline" => Question::Timeline,
            "sides" => Question::Sides,
            "remedy" => Question::Remedy,
            _ => return Err(JsError::new("expected timeline, sides or remedy")),
        };
        let actions: Vec<&str> = actions.split_terminator('_').collect();
        self.lookahead = Some(Lookahead::begin(&mut self.sim, question, &actions)?);
        Ok(())
    }

    /// Runs ahead for about this many events. Returns the prediction, or null if it needs more.
    pub fn advance_lookahead(&mut self, events: u32) -> Result<JsValue, JsError> {
        let lookahead = self.lookahead.as_mut();
        to_js(&lookahead.and_then(|it| it.advance(&mut self.sim, events.into())))
    }

    /// Returns the frame without the text of rules and invariants, which is half of it.
    pub fn compact_frame(&self) -> Result<JsValue, JsError> {
        to_js(&engine::bindings::CompactFrame::from(frame(&self.sim)))
    }

    /// Returns what compact frames omit. It is the same for every run.
    pub fn frame_tables(&self) -> Result<JsValue, JsError> {
        to_js(&engine::bindings::frame_tables())
    }

    /// Rules, settings with their current values, and invariants, for grouped lists.
    pub fn catalog(&self) -> Result<JsValue, JsError> {
        to_js(&engine::frame::catalog(self.sim.current_settings()))
    }

    /// Why the action `set.KEY.VALUE` has an invalid value now, or null if it has not.
    pub fn setting_refusal(&self, key: &str, value: &str) -> Result<JsValue, JsError> {
        let values = self.sim.current_settings();
        to_js(&SettingRefusal::of_change(values, key, value))
    }

    /// Returns the recent view changes, truncated entries and repair requests.
    pub fn recent_changes(&self) -> Result<JsValue, JsError> {
        to_js(&engine::frame::recent_changes(&self.sim))
    }

    /// Returns a replica's log entries at `ops`, or null if there is no such replica.
    pub fn log_entries(&self, replica: u8, ops: &[u32]) -> Result<JsValue, JsError> {
        if replica >= self.sim.run().cluster.replicas {
            return Ok(JsValue::NULL);
        }
        let replica = engine::ids::ReplicaId(replica);
        let ops: Vec<_> = ops.iter().map(|&op| engine::ids::Op(op.into())).collect();
        to_js(&engine::frame::log_entries(&self.sim, replica, &ops))
    }

    /// Returns the table of the view change to `view`, or null if none is remembered.
    pub fn view_change(&self, view: u32) -> Result<JsValue, JsError> {
        let view = engine::ids::View(view);
        to_js(&engine::frame::view_change_table(&self.sim, view))
    }

    /// Returns each replica's WAL, superblock, snapshots and last recovery.
    pub fn disks(&self) -> Result<JsValue, JsError> {
        let replicas = (0..self.sim.run().cluster.replicas).map(engine::ids::ReplicaId);
        let tables = replicas.map(|replica| engine::frame::disk_table(&self.sim, replica));
        to_js(&tables.collect::<Vec<_>>())
    }

    /// Returns the packets in flight as a flat array, with eleven numbers per packet.
    #[must_use]
    pub fn packets(&self) -> Vec<f64> {
        packets(&self.sim)
    }

    /// Returns up to `max` rows of the event log, starting at event number `from`.
    pub fn events(&self, from: f64, max: u32) -> Result<JsValue, JsError> {
        to_js(&log_rows(&self.sim, from as u64, max as usize))
    }

    /// Returns up to `max` timeline markers, starting at event number `from`.
    pub fn marks(&self, from: f64, max: u32) -> Result<JsValue, JsError> {
        to_js(&engine::bindings::timeline_rows(
            &self.sim,
            from as u64,
            max as usize,
        ))
    }

    /// Returns the events that playback slows down for, starting at event number `from`.
    pub fn milestones(&self, from: f64) -> Result<JsValue, JsError> {
        to_js(&self.sim.milestones(from as u64))
    }

    /// Returns per-second statistics, their percentiles, and the highest-latency replies.
    pub fn series(&self) -> Result<JsValue, JsError> {
        to_js(&Series::from(&self.sim))
    }

    /// The share link that replays the run to its current position.
    #[must_use]
    pub fn link(&self) -> String {
        self.sim.link()
    }

    /// The run hash, 16 hex digits.
    #[must_use]
    pub fn hash(&self) -> String {
        format!("{:016x}", self.sim.hash())
    }

    /// Returns the verdict so far.
    pub fn verdict(&self) -> Result<JsValue, JsError> {
        to_js(&self.sim.verdict())
    }

    #[must_use]
    // A run ends long before 2^53 ticks, so the cast is exact.
    pub fn tick(&self) -> f64 {
        self.sim.cursor().tick.0 as f64
    }

    /// The event number within the current tick, or zero at the end of the tick.
    #[must_use]
    pub fn step(&self) -> u32 {
        self.sim.cursor().step
    }

    /// Returns `{steps}`: a description of each action in the story's script.
    pub fn story(&self) -> Result<JsValue, JsError> {
        let story = &self.sim.run().story;
        to_js(&StorySteps {
            steps: story.actions().iter().map(story_step).collect(),
        })
    }

    /// The number of story actions that have completed.
    #[must_use]
    pub fn story_done(&self) -> usize {
        self.sim.story_done()
    }

    /// Sets the story cards that `cards_reached` counts.
    ///
    /// # Errors
    /// If the text is not a story's `stops`.
    pub fn set_card_stops(&mut self, stops: &str) -> Result<(), JsError> {
        self.card_stops = Some(self.sim.card_stops(stops)?);
        Ok(())
    }

    /// The number of story cards that have appeared. Call it at tick 0 and after every tick.
    pub fn cards_reached(&mut self) -> usize {
        let stops = self.card_stops.as_mut();
        stops.map_or(0, |stops| self.sim.cards_reached(stops))
    }

    /// Returns the outcome that answers a story's question now, or null. Its card appeared at `asked_at`.
    ///
    /// # Errors
    /// If the text is not a question's `conditions`.
    pub fn outcome(&self, conditions: &str, asked_at: u32) -> Result<JsValue, JsError> {
        let asked_at = Tick(asked_at.into());
        to_js(&engine::frame::choose_outcome(
            &self.sim, conditions, asked_at,
        )?)
    }

    /// The index of the story action that was rejected, timed out or set a violated `never`.
    #[must_use]
    pub fn story_failed_action(&self) -> Option<usize> {
        self.sim.story_failed_action()
    }

    /// Describes the action of an event row.
    ///
    /// # Errors
    /// If the text is not an action.
    pub fn describe_action(&self, action: &str) -> Result<String, JsError> {
        let action = engine::scenario::Action::from_text(action)?;
        Ok(engine::bindings::describe_action(action))
    }

    /// Returns the group, client and kind of an action.
    ///
    /// # Errors
    /// If the text is not an action.
    pub fn action_facts(&self, action: &str) -> Result<JsValue, JsError> {
        let action = engine::scenario::Action::from_text(action)?;
        to_js(&engine::bindings::ActionFacts::from(action))
    }

    /// What clients saw so far, what is wrong now, and which guarantees do not apply.
    pub fn account(&self) -> Result<JsValue, JsError> {
        to_js(&engine::explain::account::account(&self.sim))
    }

    /// Acknowledged and lost writes, and the latest latency.
    pub fn client_totals(&self) -> Result<JsValue, JsError> {
        to_js(&engine::explain::strip::client_totals(&self.sim))
    }

    /// What the run strip draws between two ticks, at a resolution of `columns`.
    pub fn strip(&self, from: u32, until: u32, columns: u32) -> Result<JsValue, JsError> {
        let ticks = Tick(from.into())..Tick(until.into());
        to_js(&engine::explain::strip::strip(&self.sim, ticks, columns))
    }

    /// The card of the outage that began at tick `from`, or null. `results` are those of the trials that it has asked for so far.
    pub fn outage_card(&self, from: u32, results: &[u32]) -> Result<JsValue, JsError> {
        to_js(&engine::explain::proof::cause::outage_card(
            &self.sim,
            Tick(from.into()),
            results,
        ))
    }

    /// The run without a fault of the strip, or null if it cannot be left out.
    pub fn without_fault(&self, id: u32) -> Result<JsValue, JsError> {
        to_js(&engine::explain::proof::removal::without_fault(
            &self.sim, id,
        ))
    }

    /// Throughput and latency before and during a fault of the strip, unless there is too little to compare.
    pub fn service_during(&self, id: u32) -> Option<String> {
        engine::explain::slowdown::service_during(&self.sim, id)
    }

    /// Starts to measure a trial whose actions are planned. This changes the run, so call it on a copy of the instance's memory.
    pub fn begin_trial(&mut self, from: u32, until: u32, ticks: u32, clients: &[u8]) {
        let window = Tick(from.into())..Tick(until.into());
        self.trial_run = Some(TrialRun::new(&self.sim, window, ticks, clients));
    }

    /// Gives the trial that has just begun its `group`, its removal's `start` and its `salt`.
    pub fn configure_trial(&mut self, group: Option<f64>, start: u32, salt: u32) {
        if let Some(trial_run) = &mut self.trial_run {
            let group = group.map(|id| engine::ids::GroupId(id as u64));
            trial_run.configure(group, Tick(start.into()), salt);
        }
    }

    /// Simulates a few ticks of the trial. Returns its result once there is one.
    pub fn advance_trial(&mut self) -> Option<u32> {
        self.trial_run.as_mut()?.advance(&mut self.sim)
    }

    /// By machine, where an op of the selected group is stored.
    pub fn copies(&self, op: u32) -> Result<JsValue, JsError> {
        to_js(&engine::frame::copies(
            &self.sim,
            engine::ids::Op(op.into()),
        ))
    }

    /// Splits the latency of the reply in event `number` into phases. Null if its events are no longer kept.
    pub fn latency_breakdown(&self, number: f64) -> Result<JsValue, JsError> {
        to_js(&engine::frame::latency_breakdown(&self.sim, number as u64))
    }
}

/// Finds the run in pasted text: a share link or a `workload-fuzz` command. In the result, `link` is
/// the text for [`Playground`], `passed_over` names ignored URL keys or is null, `notes` lists warnings
/// about a command's flags, and `group` is the group to show first or null. The rest describes the run.
///
/// # Errors
/// If the text has no run, an invalid one, or several different ones.
#[wasm_bindgen]
pub fn read_link(text: &str) -> Result<JsValue, JsError> {
    let pasted = read_pasted(text)?;
    let group = pasted.group();
    let found = pasted.found;
    let run = found.run;
    let parsed = ParsedLink {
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
        settings: encode(&Run {
            epoch: engine::scenario::EPOCH,
            story: engine::scenario::Story::default(),
            acts: Vec::new(),
            at: None,
            expected_hash: None,
            ..run.clone()
        }),
        start: encode(&Run {
            acts: Vec::new(),
            at: None,
            expected_hash: None,
            ..run
        }),
    };
    to_js(&PastedLink::new(parsed, text))
}

/// The shell command that replays a share link.
///
/// # Errors
/// If the link is invalid.
#[wasm_bindgen]
pub fn command_line(link: &str) -> Result<String, JsError> {
    Ok(replay_command(&encode(&decode(link)?)))
}

/// Why [`Playground`] refuses a share link, or null if it is valid.
#[wasm_bindgen]
pub fn link_refusal(link: &str) -> Result<JsValue, JsError> {
    to_js(&SettingRefusal::of_url(link))
}

/// Why `vsr-node cluster` refuses a share link, or an empty string if it plays it.
///
/// # Errors
/// If the link is invalid.
#[wasm_bindgen]
pub fn real_refusal(link: &str) -> Result<String, JsError> {
    Ok(real::fit(&mut decode(link)?).err().unwrap_or_default())
}

/// The share link of the default run.
#[wasm_bindgen]
#[must_use]
pub fn default_link() -> String {
    encode(&Run::default())
}

/// Converts a value to JavaScript through JSON, so that no JavaScript reference stays in wasm
/// memory. Such references are indexes into a table outside that memory. A serializer that caches
/// field names as references would break once an older memory snapshot is restored, since the
/// snapshot assumes a shorter table.
fn to_js(value: &impl Serialize) -> Result<JsValue, JsError> {
    let text = serde_json::to_string(value)?;
    js_sys::JSON::parse(&text)
        .map_err(|_| JsError::new("the browser could not parse the engine's JSON"))
}
