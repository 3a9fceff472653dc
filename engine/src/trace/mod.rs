//! The event stream that checkers, the page and exports all read.

pub(crate) mod activity;
mod class;
mod cluster_sizes;
mod event;
mod export;
pub(crate) mod facts;
mod milestones;
pub(crate) mod moment;
pub(crate) mod outage;
mod recorder;
pub mod schedule;
mod series;
mod text;
pub(crate) mod timeouts;

pub use class::{EventClass, class_of};
pub(crate) use class::{is_major, is_routine};
pub use event::{
    Actor, Event, EventKind, PacketOutcome, RejectedAction, SourcedAction, ViolationSummary,
};
pub use export::jsonl::Line;
pub use export::perfetto::{Perfetto, TraceEvent};
pub use export::shiviz::{HEADER as SHIVIZ_HEADER, ShiViz};
pub use milestones::Milestone;
pub(crate) use milestones::MilestoneKind;
#[doc(hidden)]
pub use moment::Moment;
pub(crate) use moment::MomentKind;
#[doc(hidden)]
pub use outage::Wait;
pub(crate) use recorder::EVENTS_KEPT_DEFAULT;
pub use recorder::{Recorder, Recording};
pub(crate) use series::{SecondStats, SlowReply};
pub use text::Row;
#[cfg(feature = "encoding")]
pub(crate) use text::describe;
pub(crate) use text::labels::group as group_label;
pub(crate) use text::reasons::leave_cause_in;
pub use text::rules::rule_summary;
pub use text::script::describe_story_action as story_step;
pub(crate) use text::script::{
    action_summary, append_group, describe_action, describe_awaited as condition_text,
    describe_packet_action,
};
pub(crate) use text::{Context, labels, loss_reason, loss_reason_in};
