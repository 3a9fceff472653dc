//! Checkers of safety invariants, one per file.

pub(super) mod agreement;
pub(super) mod assertions;
pub(super) mod bounded_queues;
pub(super) mod commit_monotonicity;
pub(super) mod durability;
pub(super) mod durable_acks;
pub(super) mod equal_state;
pub(super) mod exactly_once;
pub(super) mod handovers;
pub(super) mod hash_chain;
pub(super) mod linearizability;
pub(super) mod loaded_snapshots;
pub(super) mod no_gaps;
pub(super) mod one_log_per_view;
pub(super) mod retired_machines;
pub(super) mod storage_consistency;
pub(super) mod undecidable_ops;
pub(super) mod view_monotonicity;
