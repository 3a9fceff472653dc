//! The values that only `sim-wasm` and `story-wasm` return. They are defined here so that one test can generate the
//! TypeScript types of everything that reaches the page. This module is not part of the library API.

mod compact;
pub mod job;
pub mod lesson;
mod refusal;
pub mod rules;
pub mod story;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod typescript;

pub use compact::{CompactFrame, frame_tables};
pub use refusal::SettingRefusal;

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::events::protocol::ProtocolEvent;
use vsr::message::MessageKind;

use crate::explain::outage::{Outage, explain_outage};
use crate::fuzz::compare::{Histogram, Percentiles};
use crate::judge::{goal_text, goal_with_names};
use crate::run::Simulation;
use crate::scenario::challenge::{Budget, Challenge};
use crate::scenario::{Action, Effect, GroupName, TimedAction, Verb};
use crate::trace::outage::{Wait, threshold_ticks};
use crate::trace::{
    EventKind, MomentKind, Row, SecondStats, SlowReply, action_summary, is_routine,
};

const OUTAGES_EXPLAINED: usize = 3;

/// A row of the page's event log.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct LogRow {
    #[serde(flatten)]
    row: Row,
    /// Whether the log hides the row by default.
    routine: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    moment: Option<MomentKind>,
    /// Whether a replica entered a configuration. Such a row has a view and an op, like the start of a view.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_entry: bool,
    /// The message's name, if it shares its `kind` with another.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    message: Option<&'static str>,
}

/// Returns up to `max` rows, starting at event number `first`.
#[must_use]
pub fn log_rows(sim: &Simulation, first: u64, max: usize) -> Vec<LogRow> {
    typed_rows(sim, sim.event_log(first, max))
}

/// Like [`log_rows`], with only replies and major events.
#[must_use]
pub fn timeline_rows(sim: &Simulation, first: u64, max: usize) -> Vec<LogRow> {
    typed_rows(sim, sim.timeline(first, max))
}

fn typed_rows(sim: &Simulation, rows: Vec<Row>) -> Vec<LogRow> {
    let typed = rows.into_iter().filter_map(|row| {
        let event = sim.events_since(row.number).next()?.kind;
        let note = match &event {
            EventKind::Noted { note, .. } => Some(note),
            _ => None,
        };
        Some(LogRow {
            routine: is_routine(&event),
            moment: MomentKind::of(&event),
            is_entry: matches!(note, Some(ProtocolEvent::ConfigurationEntered { .. })),
            message: sim.message_name(&row),
            row,
        })
    });
    typed.collect()
}

/// Per-second statistics, their percentiles, the highest-latency replies, and outages.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Series {
    seconds: Vec<SecondStats>,
    slowest: Vec<SlowReply>,
    /// In ticks, over all replies.
    latency: Option<Percentiles>,
    outages: Vec<Wait>,
    /// The worst few, with those that continue first.
    worst_outages: Vec<Outage>,
    /// A longer wait for a reply is an outage.
    outage_threshold_ticks: u32,
    /// Deliveries per second, by message type.
    delivered: Vec<Option<Percentiles>>,
}

impl From<&Simulation> for Series {
    fn from(sim: &Simulation) -> Self {
        let seconds = sim.stats_per_second();
        let mut latencies = Histogram::default();
        for latency in sim.record().recorder().series().latencies() {
            latencies.add(latency, 1);
        }
        let delivered = (0..MessageKind::ALL.len()).map(|kind| {
            let mut counts = Histogram::default();
            for second in &seconds {
                counts.add(second.delivered[kind], 1);
            }
            counts.percentiles()
        });
        let mut worst = sim.outages();
        sort_by_key(&mut worst, |it| (it.is_answered, u64::MAX - it.ticks));
        worst.truncate(OUTAGES_EXPLAINED);
        Self {
            worst_outages: worst
                .into_iter()
                .map(|it| explain_outage(sim, it))
                .collect(),
            delivered: delivered.collect(),
            latency: latencies.percentiles(),
            outages: sim.outages(),
            outage_threshold_ticks: threshold_ticks(sim.run()),
            slowest: sim.slowest_replies(),
            seconds,
        }
    }
}

/// An action in URL syntax with its tick, such as `731.crash.2`, and a short description.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct AppliedAction {
    pub(crate) act: String,
    pub(crate) words: String,
}

impl From<TimedAction> for AppliedAction {
    fn from(act: TimedAction) -> Self {
        Self {
            act: act.to_string(),
            words: action_summary(act.action),
        }
    }
}

/// What the page needs to know about an action, so that it need not parse one.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ActionFacts {
    /// Such as `g0` or `meta`.
    group: String,
    /// The client that sends a request to that group.
    client: Option<vsr::ids::ClientId>,
    /// False for an action that only checks or ends the script.
    has_effect: bool,
}

impl From<Action> for ActionFacts {
    fn from(Action { verb, group }: Action) -> Self {
        let client = match verb {
            Verb::Write(client, _)
            | Verb::Enqueue(client)
            | Verb::Send(client, _)
            | Verb::Read(client, _)
            | Verb::ReadBack(client) => Some(client),
            _ => None,
        };
        Self {
            group: group.unwrap_or(GroupName::Partition(0)).to_string(),
            client,
            has_effect: verb.effect() != Effect::Asserts && verb != Verb::EndStory,
        }
    }
}

/// A description of each action in the story's script.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct StorySteps {
    pub steps: Vec<String>,
}

/// The run found in pasted text.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ParsedLink {
    pub link: String,
    pub passed_over: Option<String>,
    pub notes: Vec<String>,
    pub group: Option<&'static str>,
    pub tick: u64,
    pub step: u32,
    pub hash: Option<String>,
    pub epoch: u32,
    pub current_epoch: u32,
    pub seed: String,
    pub replicas: u8,
    pub clients: u8,
    pub partitions: u8,
    pub story: Option<&'static str>,
    pub acts: String,
    pub start: String,
    /// The run without any script. It spells out the settings that a story implies.
    pub settings: String,
}

/// The run found in pasted text, and how the text gave it.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct PastedLink {
    #[serde(flatten)]
    parsed: ParsedLink,
    /// False if `hash` was not in the text, but was computed by running its command.
    is_hash_given: bool,
    /// Whether the text is a command whose flags describe the run, as those of Apache Iggy's fuzzer do.
    is_from_flags: bool,
    /// The sender's note as it was written, whatever its length.
    note: Option<String>,
}

impl PastedLink {
    /// `parsed` is what was read from `text`.
    #[must_use]
    pub fn new(parsed: ParsedLink, text: &str) -> Self {
        let given = crate::scenario::find_link(text).ok();
        Self {
            note: crate::scenario::url_parameter(text, "note"),
            is_from_flags: given.is_none() && parsed.story.is_none(),
            is_hash_given: given.is_some_and(|it| it.run.expected_hash.is_some()),
            parsed,
        }
    }
}

/// What a challenge asks for and allows.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ChallengeRules {
    goal: String,
    /// The goal, with the name of each invariant beside its code.
    named_goal: String,
    hold_ticks: u32,
    tools: Vec<&'static str>,
    budget: Budget,
}

impl From<&Challenge> for ChallengeRules {
    fn from(challenge: &Challenge) -> Self {
        Self {
            goal: goal_text(challenge),
            named_goal: goal_with_names(challenge),
            hold_ticks: challenge.hold_ticks,
            tools: challenge.tools.names().to_vec(),
            budget: challenge.budget,
        }
    }
}

/// Describes an action as its event does, without saying who performed it.
#[must_use]
pub fn describe_action(action: Action) -> String {
    crate::trace::describe_action(action)
}
