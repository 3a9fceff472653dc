//! What replaces the world: time, tasks, network, disks and the dice that break them, and the
//! simulator that assembles them around the replicas. Must never reach into the protocol's rules.

mod acts;
#[cfg(test)]
mod aimed_dice_tests;
mod checkpoint_corruption;
pub mod client;
mod damage;
mod damage_atlas;
mod damage_dice;
mod deleted;
pub mod disk;
mod disk_discard;
mod disk_facts;
mod disk_failures;
pub mod disk_faults;
pub mod executor;
mod final_checks;
mod hands;
mod healing;
mod hold_dice;
pub mod lane;
pub mod link;
mod logins;
mod luck;
pub mod nemesis;
pub mod network;
pub mod network_verbs;
mod observe;
mod outbox;
pub mod packet;
pub mod partition;
mod power;
pub mod promise;
mod quiet;
pub mod record;
mod refusal;
#[cfg(test)]
mod repair_tests;
pub(crate) mod requests;
#[cfg(test)]
mod roster_tests;
pub mod round_trip;
mod schedule;
pub mod sets;
mod settle;
mod shelf;
mod shell;
pub mod simulator;
mod stall_cause;
mod stalls;
mod story;
mod timeouts;
pub mod timer;
mod traffic;
mod weather;
#[cfg(test)]
mod wipe_tests;
pub mod world;

pub use acts::Warming;
pub(crate) use observe::running_member;
pub use settle::{Outcome, Settle};
pub use simulator::{Place, Simulator, StopAt};
pub use stall_cause::{StallCause, StallCounts};
