//! Reference models of the state machines. They share only wire formats and limits with `machine`.

pub(super) mod difference;
pub(super) mod metadata;
pub(super) mod partition;
pub(super) mod reference;
pub(super) mod sequential;
pub(super) mod sessions;
