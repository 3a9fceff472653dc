//! The protocol core: Viewstamped Replication Revisited with durable views, flexible quorums, nacks and a
//! hash-chained log.
//!
//! A [`Replica`] is a synchronous state machine that takes an [`Input`] and emits [`Effect`]s. It performs no
//! I/O, reads no clock and spawns no task.
//!
//! # Reading order
//!
//! First the paper's protocol, by its sections:
//!
//! | The paper | Start at |
//! |---|---|
//! | 4.1 Normal operation | `normal/`: `on_request`, `prepare`, `on_prepare`, `on_prepare_ok`, `advance_commit`, `execute` |
//! | 4.2 View changes | `view_change/`: `vote_to_leave`, `send_do_view_change`, `merge`, `announce_view`, `adopt_view` |
//! | 4.3 Recovery | `recovery/`: `boot`, `probe_all`, `on_request_start_view` |
//! | 4.5 Client recovery | `sessions/` |
//! | 5.1 Checkpoints | `sync/checkpoint.rs` |
//! | 5.2 State transfer | `sync/repair.rs` for entries, `sync/state_transfer.rs` for snapshots |
//!
//! Then the refinements. Each can be read by itself, and `docs/protocol.md` gives its reason:
//!
//! | For | Read |
//! |---|---|
//! | Late messages | `gate.rs` |
//! | Disks | `superblock.rs`, `normal/acks.rs` |
//! | Corruption | `view_change/dvc_merge/`, `recovery/earlier_acks.rs` |
//! | Overload | `normal/queue.rs` |
//! | One-way partitions | `normal/abdication.rs`, `normal/forwarding.rs`, relaying in `view_change/start_view.rs` |
//! | A primary that no client reaches | The vote in `normal/unserved.rs` |
//! | A next primary that lags | `view_change/forfeit.rs` |
//! | Wiped disks | `recovery/rebuilding/`, `normal/stable_commit.rs` |
//! | Acks from memory | `replicated/` |
//! | Changing the members (the paper's section 7) | `membership/` |

pub(crate) mod awaited;
mod config;
mod deployment;
pub mod entry;
pub mod events;
mod gate;
mod in_force;
pub mod io;
pub mod kind;
pub mod knobs;
pub mod log;
pub mod login;
mod membership;
pub mod message;
pub mod mutation;
mod normal;
pub(crate) mod observed;
mod phase;
pub mod planted;
pub mod quorum;
mod recovery;
mod replica;
mod replica_set;
mod replicated;
pub mod sessions;
mod status;
pub(crate) mod step;
pub mod superblock;
pub mod sync;
#[cfg(test)]
mod tests;
pub mod timeout;
pub mod view_change;
pub(crate) mod wire;
pub(crate) mod written;

#[cfg(test)]
mod testing;

pub use config::{ReplicaConfig, Rules};
pub use deployment::Deployment;
pub use io::{Effect, Input, StateMachine};
pub(crate) use membership::{Health, Obstacle, Wish};
pub use recovery::{DamagedSlot, Recovered};
pub use replica::{Context, Replica};
pub use replica_set::ReplicaSet;
