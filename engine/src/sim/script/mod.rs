//! Runs the actions of stories and users.

pub(super) mod actions;
pub(super) mod refusal;
pub(super) mod story;
