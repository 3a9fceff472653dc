//! Paths of earlier releases.

use crate::scenario::{Baseline, Observed};

use crate::scenario::{BuiltIn, DiskFaults, Faults, ParsedStory, Profile, Story, StoryAction};

use super::rate::parse_probability_ppm;
use super::setting_value::{AsNumber, PLANES};
use super::{Condition, Plane, Predicate, ReplicaCondition};
use crate::error::InputError;
pub use crate::ids::TICK_MAX;
use crate::ids::{ClientId, Op, ReplicaId, RequestNumber, View};
use crate::process_set::ProcessSet;

/// Parses a probability into ppm. `what` names the input in errors.
///
/// # Errors
/// If the text is not a probability from 0 to 1 with at most six decimals.
pub fn millionths_from_text(what: &str, text: &str) -> Result<u32, InputError> {
    parse_probability_ppm(text).map_err(|problem| problem.at(what))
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
    pub const Primary: Self = holds(Predicate::Primary);
    pub const NoPrimary: Self = holds(Predicate::NoPrimary);
    pub const NewView: Self = holds(Predicate::NewView);
    pub const Reply: Self = holds(Predicate::Reply);
    pub const Commit: Self = holds(Predicate::Commit);

    pub fn View(view: View) -> Self {
        holds(Predicate::View(view))
    }

    pub fn Replies(count: u64) -> Self {
        holds(Predicate::Replies(count))
    }

    pub fn Replied(client: ClientId, request: RequestNumber) -> Self {
        holds(Predicate::Replied(client, request))
    }

    pub fn Executed(client: ClientId, request: RequestNumber) -> Self {
        holds(Predicate::Executed(client, request, ProcessSet::default()))
    }

    pub fn Acks(count: u8) -> Self {
        holds(Predicate::Acks(count))
    }

    pub fn CommitAt(op: Op) -> Self {
        holds(Predicate::CommitAt(op))
    }

    pub fn SameLog(replicas: ProcessSet) -> Self {
        holds(Predicate::SameLog(replicas))
    }

    pub fn Violation(invariant: Option<u8>) -> Self {
        holds(Predicate::Violation(invariant))
    }

    pub fn Replica(replica: ReplicaId, condition: ReplicaCondition) -> Self {
        holds(Predicate::Replica(replica, condition))
    }
}

const fn holds(claim: Predicate) -> Condition {
    Condition {
        claim,
        is_denied: false,
    }
}

#[doc(hidden)]
impl BuiltIn {
    #[deprecated = "use `parse`"]
    pub fn telling(&self) -> ParsedStory {
        self.parse()
    }
}

#[doc(hidden)]
impl Story {
    #[deprecated = "use `custom`"]
    pub fn own(actions: Vec<StoryAction>) -> Self {
        Self::custom(actions)
    }
}

#[doc(hidden)]
impl Profile {
    #[deprecated = "use `is_swarm`"]
    pub fn is_drawn(self) -> bool {
        self.is_swarm()
    }
}

#[doc(hidden)]
impl Faults {
    #[deprecated = "use `has_no_crashes_or_restarts`"]
    pub fn power_rests(&self) -> bool {
        self.has_no_crashes_or_restarts()
    }
    #[deprecated = "use `has_explicit_crashes`"]
    pub fn asks_for_crashes(&self) -> bool {
        self.has_explicit_crashes()
    }
    #[deprecated = "use `has_explicit_restarts`"]
    pub fn asks_for_restarts(&self) -> bool {
        self.has_explicit_restarts()
    }
}

#[doc(hidden)]
impl DiskFaults {
    #[deprecated = "use `is_disabled`"]
    pub fn are_none(&self) -> bool {
        self.is_disabled()
    }
}

#[doc(hidden)]
impl Baseline {
    #[deprecated = "use `capture`"]
    pub fn of(observed: &impl Observed) -> Self {
        Self::capture(observed)
    }
}
