//! Tests that run the whole simulator.

mod chaos;
mod configuration;
mod deployment;
mod fairness;
mod liveness;
mod lost_history;
mod membership;
mod membership_promises;
mod operator_requests;
mod page_cache;
mod planted_bugs;
mod rare_schedules;
mod registration;
mod repair;
mod targeted_faults;
mod unserved;
mod wipe;
