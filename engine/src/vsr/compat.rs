//! Module paths of earlier releases.

pub use super::events::host_note;
pub use super::events::note;
pub use super::events::reason;
pub use super::events::state_note;
pub use super::sync::snapshot;
pub use super::view_change::dvc_merge;
