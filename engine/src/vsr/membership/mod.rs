//! Changing the members of a group (`docs/membership.md`; the paper's section 7).
//!
//! The old members commit a last op, the *handover*, and take a checkpoint there. The new members start from that
//! checkpoint with an ordinary view change. Every view names its configuration and members, so the rest of the protocol
//! only ever sees one fixed set of members.
//!
//! - `configuration`: the members and quorums of a view.
//! - `readiness`: the primary pings the machines until they are ready.
//! - `handover`: it prepares the handover.
//! - `entering`: a replica leaves its configuration, and brings other machines and clients along.
//! - `gate`: which messages count between configurations, and from or to a spare.
//! - `history`: the executed handovers, which are part of every snapshot.
//!
//! # Why this is safe
//!
//! 1. Each configuration runs the protocol with fixed members, so a committed handover survives its view changes. It is
//!    acked from disk even in a `replicated` group.
//! 2. Every later primary of that configuration has the handover, and prepares nothing after it. So configurations form a
//!    chain.
//! 3. Every voter of the next configuration has a checkpoint at or after the handover. No earlier op is merged or nacked
//!    there, so the quorums of two configurations need not intersect.
//! 4. By entering, a replica claims to have promised nothing in that configuration. A wiped one knows that, because the
//!    primary that rebuilt it had no handover in its log, so none had committed before the wipe.
//! 5. The handover carries the primary's record of incarnations, so every later primary knows all of them.

mod configuration;
mod entering;
mod gate;
mod handover;
mod history;
mod readiness;

pub(super) use entering::is_beyond;
pub use handover::Wish;
pub(super) use history::Handovers;

use crate::ids::{REPLICAS_MAX, View};
use crate::vsr::phase::LastSeen;
use crate::vsr::replica_set::ReplicaSet;

/// A replica's part in changes of members. None of it is durable.
#[derive(Debug, Default)]
pub(super) struct Membership {
    wish: Wish,
    wish_changes: u64,
    /// When each machine last answered a Ping for the wish.
    ready: LastSeen,
    /// When another machine last reported such an answer.
    reported_ready: LastSeen,
    /// The members that have yet to report that they have entered our configuration.
    unconfirmed: ReplicaSet,
    /// The machines to offer our snapshot to, once it is durable.
    to_tell: ReplicaSet,
    /// When each machine in another configuration was last told of ours.
    told: LastSeen,
    /// The view in which each machine last offered a snapshot of a later configuration.
    offered_in: [View; REPLICAS_MAX as usize],
    /// When this replica last ended a view without a fault. For a while, clients may still take it for the primary.
    left_at: Option<u64>,
}

#[cfg(test)]
mod model;
#[cfg(test)]
mod tests;
