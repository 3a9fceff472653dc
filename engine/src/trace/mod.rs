//! The event stream that checkers, the page and exports all read. `event` defines the events, `recorder`
//! stores them, `class` categorises them, `text` describes them, and `export` writes JSON Lines, Perfetto and
//! ShiViz.

mod class;
mod event;
mod export;
mod recorder;
mod rosters;
pub mod schedule;
mod series;
mod text;

pub use class::{Class, class_of, is_big};
pub use event::{Act, Actor, Event, EventKind, Fate, Skipped, Violated};
pub use export::jsonl::Line;
pub use export::perfetto::{Perfetto, TraceEvent};
pub use export::shiviz::{HEADER as SHIVIZ_HEADER, ShiViz};
pub use recorder::{EVENTS_KEPT_DEFAULT, Recorder, Recording};
pub use series::{SecondFrame, Series, SlowReply};
pub(crate) use text::labels::group as group_label;
pub use text::rules::rule_in_brief;
pub(crate) use text::script::awaited as condition_text;
pub use text::script::{act_in_brief, step as story_step};
pub use text::{Context, Row, describe};
