//! The event stream that checkers, the page and exports all read.

pub(crate) mod activity;
mod class;
mod cluster_sizes;
pub(crate) mod course;
mod event;
mod export;
mod milestones;
pub(crate) mod moment;
pub(crate) mod outage;
mod recorder;
pub mod schedule;
mod series;
mod text;
pub(crate) mod timeouts;
pub(crate) mod votes;

pub(crate) use class::is_routine;
pub use class::{EventClass, class_of, is_major};
pub use event::{
    Actor, Event, EventKind, PacketOutcome, RejectedAction, SourcedAction, ViolationSummary,
};
pub use export::jsonl::Line;
pub use export::perfetto::{Perfetto, TraceEvent};
pub use export::shiviz::{HEADER as SHIVIZ_HEADER, ShiViz};
pub use milestones::{Milestone, MilestoneKind};
#[doc(hidden)]
pub use moment::{Moment, MomentKind};
#[doc(hidden)]
pub use outage::Wait;
pub use recorder::{EVENTS_KEPT_DEFAULT, Recorder, Recording};
pub use series::{SecondStats, SlowReply, TimeSeries};
#[cfg(feature = "encoding")]
pub(crate) use text::describe_with;
pub(crate) use text::labels;
pub(crate) use text::labels::group as group_label;
pub(crate) use text::reasons::{drop_reason, leave_cause, leave_cause_in};
pub use text::rules::rule_summary;
pub use text::script::{action_summary, describe_story_action as story_step};
pub(crate) use text::script::{
    append_group, describe_action, describe_awaited as condition_text, describe_packet_action,
};
pub use text::{Context, Row, describe};
pub(crate) use text::{loss_reason, loss_reason_in};
