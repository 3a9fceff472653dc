//! A simulation's input: settings, faults, scripted actions, URL encoding and built-in stories.

mod bounds;
pub mod challenge;
pub(crate) mod duration;
mod epoch;
pub(crate) mod fault;
mod faults;
mod golden;
mod link;
pub(crate) mod link_size;
mod mutations;
pub mod network;
mod pasted;
mod plane;
mod private;
mod problem;
mod rate;
mod regions;
mod run;
mod script;
pub(crate) mod seeds;
mod setting;
mod setting_value;
mod stories;
mod story;
mod story_scripts;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod strategies;
pub(crate) mod suggest;
mod swarm;
mod values;
pub(crate) mod written;

pub(crate) use bounds::Relation;
#[doc(hidden)]
pub use duration::ticks_from_text;
pub use epoch::{EPOCH, commit_of_epoch};
pub(crate) use faults::PageCacheFaults;
pub use faults::{ClockFaults, DiskFaults, Faults, Profile};
pub use golden::{GOLDEN, GoldenRun};
pub(crate) use link::{LINK_BYTES_MAX, decode_unchecked, keys as url_keys};
pub use link::{decode, encode, seed_from_text};
pub(crate) use mutations::mutations_from_text;
pub use mutations::write_mutations;
pub use pasted::{FoundLink, TEXT_BYTES_MAX, find_link, plain_text};
#[doc(hidden)]
pub use pasted::{has_different_runs, sender_note, url_parameter, url_with_note};
pub use plane::Plane;
pub use problem::whole_number;
pub(crate) use problem::{Problem, excerpt_for_error};
pub(crate) use rate::{MILLION, millionths_to_text};
pub(crate) use run::TICK_MAX;
pub use run::{Cursor, Run, Story};
pub(crate) use script::condition::{ClientFacts, ObservedCluster, ReplicaFacts};
pub use script::condition::{Condition, Predicate, ReplicaCondition, ReplicaPredicate};
pub(crate) use script::group_condition::Baseline;
pub use script::group_condition::GroupCondition;
pub use script::group_name::GroupName;
pub(crate) use script::message_text::MESSAGE_BYTES_MAX;
pub use script::message_text::MessageText;
pub(crate) use script::outcome_term::{OutcomeTerm, PLACEHOLDERS, WriteTerm};
#[cfg(test)]
pub(crate) use script::parse_story;
pub use script::skew::Skew;
pub(crate) use script::skew::{DRIFT_PPM_MAX, OFFSET_MS_MAX};
pub use script::targets::{Links, PacketName, WalPart};
pub use script::trigger::Trigger;
pub(crate) use script::verb::{ACTION_TICKS_MAX, ArgumentSource, Effect, Needs, Target, Tool};
pub use script::verb::{Action, Verb};
pub use script::{StoryAction, TimedAction, write_acts, write_story};
pub(crate) use script::{parse_acts, words};
#[doc(hidden)]
pub use seeds::seeds_from_text;
pub use setting::Setting;
#[doc(hidden)]
pub use setting::fault_sources;
pub(crate) use setting::{SettingRange, SliderUnit, Syntax, Topic, range_ends};
pub use stories::{BUILT_IN, BuiltIn};
pub use story::{
    ActionButton, Answer, Card, Field, Formatted, ParsedStory, STORY_BYTES_MAX, Span, StoryProblem,
};
pub use story::{Alternative, BrokenRun, Outcome, Question, Staging};
pub(crate) use story::{CARD_MARKS, LessonPlan, Marks, STORY_TERMS};
pub(crate) use story_scripts::StoryScript;
pub use values::{Cluster, Shards, Values, Workload};
