//! Tests that run the whole simulator.

mod configuration;
mod repair;
mod targeted_faults;
mod wipe;
