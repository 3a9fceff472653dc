//! Tests that run the whole simulator.

mod chaos;
mod configuration;
mod deployment;
mod disk_errors;
mod fairness;
mod groups;
mod late_groups;
mod liveness;
mod logins;
mod lost_history;
mod membership;
mod membership_promises;
mod operator_requests;
mod page_cache;
mod planted_bugs;
mod protocol_scripts;
mod rare_schedules;
mod registration;
mod repair;
mod shards;
mod targeted_faults;
mod unserved;
mod wipe;
