//! Changing the members of a group (`docs/membership.md`; the paper's section 7).
//!
//! The old members commit a last op, the *handover*, and take a checkpoint there. The new members start from that
//! checkpoint with an ordinary view change. Every view names its configuration and members, so the rest of the protocol
//! only ever sees one fixed set of members.
//!
//! - `configuration`: the members and quorums of a view.
//! - `pings`, `survey`, `readiness`: the primary tests disks and links, and chooses a successor that can serve.
//! - `handover`: it prepares the handover.
//! - `step_down`: it makes way for a successor among the same members.
//! - `seal`: what keeps a committed handover final.
//! - `entering`: a replica leaves its configuration, and brings other machines and clients along.
//! - `replay`: it computes the handover's snapshot, if that is lost.
//! - `gate`: which messages count between configurations, and from or to a spare.
//! - `history`: the executed handovers, which are part of every snapshot.
//!
//! The safety argument is in `docs/membership.md`, under "Why it is safe".

mod configuration;
mod entering;
mod gate;
mod handover;
mod history;
mod pings;
mod readiness;
mod replay;
mod seal;
mod step_down;
mod survey;

pub(super) use entering::is_beyond;
pub use handover::Wish;
pub(super) use history::Handovers;
pub use readiness::Obstacle;
pub(super) use seal::may_drop_committed_handover;
pub use survey::{Health, Round};

use crate::ids::{REPLICAS_MAX, View};
use crate::protocol::phase::LastSeen;
use crate::protocol::replica_set::ReplicaSet;

/// A replica's part in changes of members. None of it is durable.
#[derive(Debug, Default)]
pub(super) struct Membership {
    wish: Wish,
    step_down: step_down::StepDown,
    survey: Option<Box<survey::Survey>>,
    replay: Option<Box<replay::Replay>>,
    respondent: survey::Respondent,
    /// When each machine last sent a Pong.
    responded: LastSeen,
    /// The highest view of a later configuration from which a message has come.
    later_view: View,
    /// The machines that have yet to report that they have entered our configuration.
    unconfirmed: ReplicaSet,
    /// The machines to offer our snapshot to, once it is durable.
    to_tell: ReplicaSet,
    /// When each machine in another configuration was last told of ours.
    told: LastSeen,
    /// The view in which each machine last offered a snapshot of a later configuration.
    offered_in: [View; REPLICAS_MAX as usize],
    /// Whether this replica has ended a view without a fault. An idle client may still take it for the primary.
    redirects: bool,
}

#[cfg(test)]
mod model;
#[cfg(test)]
mod tests;
