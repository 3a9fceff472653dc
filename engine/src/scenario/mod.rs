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
pub use link::{LINK_BYTES_MAX, decode, encode, seed_from_text};
pub(crate) use link::{decode_unchecked, keys as url_keys};
pub use mutations::{mutations_from_text, write_mutations};
pub use pasted::{FoundLink, TEXT_BYTES_MAX, find_link, text_from_bytes};
#[doc(hidden)]
pub use pasted::{has_different_runs, sender_note, url_parameter, url_with_note};
pub use plane::Plane;
pub(crate) use problem::excerpt_for_error;
pub use problem::whole_number;
pub use rate::{MILLION, millionths_to_text};
pub use run::{Cursor, Run, Story};
pub use script::condition::{
    ClientFacts, Condition, GroupBaseline, ObservedCluster, Predicate, ReplicaCondition,
    ReplicaFacts, ReplicaPredicate,
};
pub use script::group_condition::{Baseline, GroupCondition};
pub use script::group_name::GroupName;
pub use script::message_text::{MESSAGE_BYTES_MAX, MessageText};
pub(crate) use script::outcome_term::{OutcomeTerm, PLACEHOLDERS, WriteTerm};
pub use script::skew::{DRIFT_PPM_MAX, OFFSET_MS_MAX, Skew};
pub use script::targets::{Links, PacketName, WalPart};
pub use script::trigger::Trigger;
pub(crate) use script::verb::{ACTION_TICKS_MAX, ArgumentSource, Effect, Needs, Target, Tool};
pub use script::verb::{Action, Verb};
pub(crate) use script::words;
pub use script::{StoryAction, TimedAction, parse_acts, parse_story, write_acts, write_story};
#[doc(hidden)]
pub use seeds::seeds_from_text;
pub use setting::Setting;
#[doc(hidden)]
pub use setting::fault_sources;
pub(crate) use setting::{Syntax, Topic};
pub use stories::{BUILT_IN, BuiltIn};
pub use story::{
    ActionButton, Answer, CARD_WORDS_MAX, Card, Cue, Field, Formatted, ParsedStory,
    STORY_BYTES_MAX, STORY_FIELDS, Span, StoryProblem,
};
pub use story::{Alternative, BrokenRun, Outcome, PlaybackCue, PlaybackSetting, Question, Staging};
pub(crate) use story::{CARD_MARKS, LessonPlan, Marks, STORY_TERMS};
pub(crate) use story_scripts::StoryScript;
pub use values::{Cluster, Shards, Values, Workload};
