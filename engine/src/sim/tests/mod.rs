//! Tests that run the whole simulator.

mod configuration;
mod deployment;
mod liveness;
mod page_cache;
mod registration;
mod repair;
mod targeted_faults;
mod wipe;
