//! Checks client replies and final replica state against the reference models.

pub(super) mod accounts;
mod admissions;
pub(super) mod auditor;
pub(super) mod auditors;
pub(super) mod contents;
pub(super) mod history;
mod offsets;
