//! Paths of earlier releases.

use super::as_number::{AsNumber, PLANES};
use super::rate::parse_millionths;
use super::{Claim, Condition, Plane, ReplicaCondition};
use crate::error::InputError;
pub use crate::ids::TICK_MAX;
use crate::ids::{ClientId, Op, ReplicaId, RequestNumber, View};
use crate::process_set::ProcessSet;

/// Parses a probability into ppm. `what` names the input in errors.
///
/// # Errors
/// If the text is not a probability from 0 to 1 with at most six decimals.
pub fn millionths_from_text(what: &str, text: &str) -> Result<u32, InputError> {
    parse_millionths(text).map_err(|problem| problem.at(what))
}

#[doc(hidden)]
impl Plane {
    pub fn name(self) -> &'static str {
        PLANES[self.to_number() as usize]
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|plane| plane.name() == name)
    }
}

#[doc(hidden)]
#[expect(
    non_snake_case,
    non_upper_case_globals,
    reason = "these were enum variants, which moved to Claim"
)]
impl Condition {
    pub const Primary: Self = holds(Claim::Primary);
    pub const NoPrimary: Self = holds(Claim::NoPrimary);
    pub const NewView: Self = holds(Claim::NewView);
    pub const Reply: Self = holds(Claim::Reply);
    pub const Commit: Self = holds(Claim::Commit);

    pub fn View(view: View) -> Self {
        holds(Claim::View(view))
    }

    pub fn Replies(count: u64) -> Self {
        holds(Claim::Replies(count))
    }

    pub fn Replied(client: ClientId, request: RequestNumber) -> Self {
        holds(Claim::Replied(client, request))
    }

    pub fn Executed(client: ClientId, request: RequestNumber) -> Self {
        holds(Claim::Executed(client, request, ProcessSet::default()))
    }

    pub fn Acks(count: u8) -> Self {
        holds(Claim::Acks(count))
    }

    pub fn CommitAt(op: Op) -> Self {
        holds(Claim::CommitAt(op))
    }

    pub fn SameLog(replicas: ProcessSet) -> Self {
        holds(Claim::SameLog(replicas))
    }

    pub fn Violation(invariant: Option<u8>) -> Self {
        holds(Claim::Violation(invariant))
    }

    pub fn Replica(replica: ReplicaId, condition: ReplicaCondition) -> Self {
        holds(Claim::Replica(replica, condition))
    }
}

const fn holds(claim: Claim) -> Condition {
    Condition {
        claim,
        is_denied: false,
    }
}
