//! Checkers of liveness invariants, and the active faults that they allow for.

pub(super) mod active_faults;
pub(super) mod availability;
pub(super) mod convergence;
pub(super) mod deadlines;
pub(super) mod excuses;
pub(super) mod freed_partitions;
pub(super) mod no_lost_wakeup;
pub(super) mod operator_requests;
pub(super) mod repair_progress;
pub(super) mod stable_primary;
pub(super) mod stable_sessions;
pub(super) mod stall;
pub(super) mod suspension;
pub(super) mod window;
