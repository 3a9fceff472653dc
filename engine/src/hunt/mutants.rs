//! Mutation tests of the checkers: for each disabled protocol rule, a story that exposes it and the
//! invariants that it must violate. A mutation can also be tried on random runs.

use crate::ids::Tick;
use crate::oracle::{Property, Violation};
use crate::run::{Session, Verdict, VerdictKind};
use crate::scenario::{Profile, Run, StoryScript};
use crate::trace::{Recorder, Recording};
use crate::vsr::mutation::{Mutation, Mutations};

/// Ticks allowed for a story to finish or, with its mutation, to cause the expected violations.
const SCHEDULE_TICKS: u32 = 10_000;

/// The length of the fault phase of a random run.
const STORM_TICKS: u32 = 10_000;

/// A mutation test: a disabled rule, a story that exposes it, and the invariants it must violate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mutant {
    /// The rule to disable.
    pub mutation: Mutation,
    /// Other rules that must be disabled too, because they would mask the mutation.
    pub beside: &'static [Mutation],
    /// The id of the built-in story that exposes the mutation.
    pub story: &'static str,
    /// The invariants that the story must violate.
    pub breaks: &'static [Property],
}

const fn mutant(mutation: Mutation, story: &'static str, breaks: &'static [Property]) -> Mutant {
    Mutant {
        mutation,
        beside: &[],
        story,
        breaks,
    }
}

/// The mutation tests. Some rules are masked by a second rule, which is then disabled too:
///
/// - M44: a lagging candidate primary fetches its missing entries before it starts the view, so the
///   mutation alone only costs time.
/// - M48 and M53: a replica that missed a view's votes still learns of it from its log, and vice
///   versa.
/// - M50: no entry has a wrong parent as long as replicas ignore former primaries.
/// - M52: out-of-order acks lose nothing as long as a restarting replica keeps and reports the
///   entries beyond a hole. Each committed op then has its own replication quorum, regardless of
///   earlier ops, and the log merge decides op by op.
/// - M57: a replica that does not request a newer view on hearing of it still does so when its own
///   view times out.
/// - M68: a duplicate request that the primary accepts before executing the original is checked
///   again at execution.
pub const MUTANTS: &[Mutant] = &[
    mutant(Mutation::CommitAlone, "m01", &[Property::Durability]),
    mutant(Mutation::SmallViewQuorum, "a9", &[Property::Durability]),
    mutant(Mutation::NackByOne, "m03", &[Property::Durability]),
    mutant(Mutation::AcksAreCounted, "a39", &[Property::Durability]),
    mutant(Mutation::StaleAckCounts, "a38", &[Property::Durability]),
    mutant(
        Mutation::LongestLogWins,
        "a1",
        &[Property::Durability, Property::Agreement],
    ),
    mutant(Mutation::LastEntryWins, "m07", &[Property::Agreement]),
    mutant(Mutation::OwnLogAlone, "a3", &[Property::Durability]),
    mutant(Mutation::RotIsAbsence, "a21", &[Property::Durability]),
    mutant(Mutation::UncertainDenies, "a24", &[Property::Durability]),
    mutant(
        Mutation::UndecidedIsDropped,
        "a21",
        &[Property::Durability, Property::HonestStall],
    ),
    mutant(
        Mutation::WipedIsEmpty,
        "m13",
        &[Property::ViewsRise, Property::Durability],
    ),
    mutant(Mutation::OldPrimaryHeard, "m14", &[Property::Agreement]),
    mutant(
        Mutation::LogBeforeView,
        "a10",
        &[Property::ViewsRise, Property::Durability],
    ),
    mutant(
        Mutation::LogViewLate,
        "a20",
        &[Property::Durability, Property::Agreement],
    ),
    mutant(
        Mutation::AckBeforeSync,
        "a25",
        &[Property::Durability, Property::HonestAcks],
    ),
    mutant(Mutation::OldLetterCounts, "a19", &[Property::Durability]),
    mutant(Mutation::OlderViewInstalled, "a41", &[Property::ViewsRise]),
    mutant(Mutation::VotesStay, "m20", &[Property::NoNeedlessView]),
    mutant(Mutation::DropFirst, "m21", &[Property::Durability]),
    mutant(Mutation::ExecuteUnproven, "a15", &[Property::Agreement]),
    mutant(Mutation::ExecuteAgain, "a45", &[Property::ExactlyOnce]),
    mutant(
        Mutation::StateWithoutSessions,
        "m24",
        &[Property::EqualState],
    ),
    mutant(Mutation::ReplyAtPrepare, "m01", &[Property::Durability]),
    mutant(Mutation::ReadAlone, "a42", &[Property::Linearizability]),
    mutant(Mutation::AnyBodyFills, "m27", &[Property::Agreement]),
    mutant(
        Mutation::SkipHoles,
        "a4",
        &[Property::NoGaps, Property::EqualState],
    ),
    mutant(Mutation::SlotsFreeAtCommit, "m29", &[Property::HonestAcks]),
    mutant(Mutation::SuperblockAtOnce, "a28", &[Property::BrokenRule]),
    mutant(Mutation::OneRingIsEnough, "a27", &[Property::Durability]),
    mutant(Mutation::TornTailIsCut, "a24", &[Property::Durability]),
    mutant(Mutation::VoteStands, "m20", &[Property::NoNeedlessView]),
    mutant(Mutation::NoBackOff, "a37", &[Property::Convergence]),
    mutant(Mutation::OneVoteLeaves, "a31", &[Property::Availability]),
    mutant(Mutation::NeverAbdicates, "a32", &[Property::Availability]),
    mutant(
        Mutation::RepairFromExecuted,
        "a49",
        &[Property::RepairProgress],
    ),
    mutant(
        Mutation::OldNewsBelowHead,
        "a49",
        &[Property::RepairProgress],
    ),
    mutant(Mutation::NewerViewIgnored, "m41", &[Property::Convergence]),
    mutant(
        Mutation::FinishLineMoves,
        "a52",
        &[Property::RepairProgress],
    ),
    Mutant {
        beside: &[Mutation::OwnLogAlone],
        ..mutant(Mutation::TurnTakenBehind, "a6", &[Property::Durability])
    },
    mutant(Mutation::NoWake, "a54", &[Property::NoLostWakeup]),
    mutant(
        Mutation::UnboundedPipeline,
        "m46",
        &[Property::BoundedQueues],
    ),
    mutant(Mutation::FreshLogIsCurrent, "a17", &[Property::Durability]),
    Mutant {
        beside: &[Mutation::VoteDoesNotPull],
        ..mutant(Mutation::LogDoesNotPull, "m53", &[Property::Availability])
    },
    mutant(
        Mutation::AnyRoster,
        "a53",
        &[Property::Agreement, Property::OneLogPerView],
    ),
    Mutant {
        beside: &[Mutation::OldPrimaryHeard],
        ..mutant(Mutation::ParentUnchecked, "m50", &[Property::Agreement])
    },
    mutant(Mutation::FormerLifeVotes, "m51", &[Property::Durability]),
    Mutant {
        beside: &[Mutation::CutAtHole],
        ..mutant(Mutation::AckOutOfOrder, "a56", &[Property::Durability])
    },
    Mutant {
        beside: &[Mutation::LogDoesNotPull],
        ..mutant(Mutation::VoteDoesNotPull, "m53", &[Property::Availability])
    },
    mutant(
        Mutation::CheckpointNotAcked,
        "m54",
        &[Property::NoNeedlessView],
    ),
    mutant(Mutation::DamageStays, "m55", &[Property::Convergence]),
    Mutant {
        beside: &[Mutation::NewerViewIgnored],
        ..mutant(Mutation::SilenceIsBorne, "m57", &[Property::Convergence])
    },
    mutant(Mutation::SentOnce, "m58", &[Property::NoNeedlessView]),
    mutant(
        Mutation::RecoveringNeverVotes,
        "a11",
        &[Property::Convergence],
    ),
    mutant(Mutation::ForgottenAcksDeny, "m61", &[Property::Durability]),
    mutant(Mutation::SessionJudgedOnce, "m62", &[Property::ExactlyOnce]),
    mutant(Mutation::ClockAlone, "a44", &[Property::HashChain]),
    mutant(
        Mutation::ServesExecutedAlone,
        "halves",
        &[Property::Availability],
    ),
    mutant(Mutation::HeadAloneNamed, "a16", &[Property::Agreement]),
    mutant(
        Mutation::LateWriteForgotten,
        "late",
        &[Property::NoNeedlessView],
    ),
    mutant(Mutation::NameAloneAbstains, "a8", &[Property::Convergence]),
    Mutant {
        beside: &[Mutation::SessionJudgedOnce],
        ..mutant(Mutation::TakenEarly, "a48", &[Property::ExactlyOnce])
    },
    mutant(Mutation::GapsRefused, "a47", &[Property::Availability]),
    mutant(
        Mutation::HeartbeatNotPassedOn,
        "untold",
        &[Property::Convergence],
    ),
    mutant(
        Mutation::ExecutedAloneIsBrought,
        "unheard",
        &[Property::Durability],
    ),
    mutant(Mutation::BusyWait, "spin", &[Property::BrokenRule]),
    mutant(
        Mutation::BorrowAcrossAwait,
        "borrow",
        &[Property::BrokenRule],
    ),
];

/// The result of running a story with and without its mutation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The verdict without the mutation.
    pub clean: Verdict,
    /// The first violation of each invariant with the mutation.
    pub fired: Vec<Violation>,
    /// How many decisions the mutation changed.
    pub hits: u64,
    /// Whether the story passed without the mutation, and had every expected violation with it.
    pub passed: bool,
}

impl Mutant {
    /// Returns all the rules that this test disables.
    #[must_use]
    pub fn mutations(&self) -> Mutations {
        self.beside.iter().copied().chain([self.mutation]).collect()
    }

    /// Returns the story's run with `mutations` applied.
    ///
    /// # Panics
    /// If the story is not built in. A test checks that it is.
    #[must_use]
    pub fn schedule(&self, mutations: Mutations) -> Run {
        let run = StoryScript::find(self.story).map(StoryScript::run);
        let mut run = run.expect("a story of the table is built in");
        run.mutations = mutations;
        run
    }

    /// Runs the story with and without the mutation.
    #[must_use]
    pub fn try_schedule(&self) -> Trial {
        let clean = verdict_of(self.schedule(Mutations::NONE));
        let mut session = start(self.schedule(self.mutations()));
        let has_broken = |session: &Session, invariant: &Property| {
            let violations = session.violations();
            violations.iter().any(|found| found.property == *invariant)
        };
        let breaks_all = |session: &Session| {
            self.breaks
                .iter()
                .all(|invariant| has_broken(session, invariant))
        };
        while !breaks_all(&session) && session.cursor().tick < Tick(u64::from(SCHEDULE_TICKS)) {
            session.advance_ticks(1);
            if session.has_failed() {
                break;
            }
        }
        if !breaks_all(&session) {
            // Some violations appear only in the quiesce phase.
            session.settle();
        }
        let hits = session.mutations()[self.mutation.place()].hits;
        Trial {
            passed: is_clean(&clean) && breaks_all(&session) && hits > 0,
            clean,
            fired: firsts(session.violations()),
            hits,
        }
    }

    /// Returns the first violation of a swarm run with the mutation, if the seed passes without it.
    #[must_use]
    pub fn try_seed(&self, seed: u64) -> Option<Violation> {
        let run = |mutations| {
            let mut run = Run {
                seed,
                ..Run::default()
            };
            run.set_profile(Profile::Swarm);
            run.mutations = mutations;
            run
        };
        let found = storm(run(self.mutations()))?;
        let is_caused_by_mutation = storm(run(Mutations::NONE)).is_none();
        is_caused_by_mutation.then_some(found)
    }
}

fn start(run: Run) -> Session {
    let recorder = Recorder::new(Recording::Nothing, 0);
    Session::new(run, recorder).expect("a run of the table is valid")
}

/// Runs a story to its end, followed by the quiesce phase.
fn verdict_of(run: Run) -> Verdict {
    let mut session = start(run);
    session.advance_ticks(SCHEDULE_TICKS);
    session.settle();
    session.verdict()
}

/// Whether the run passed: it converged, or ended in an expected stall.
fn is_clean(verdict: &Verdict) -> bool {
    matches!(verdict.kind, VerdictKind::Converged | VerdictKind::Excused)
}

/// Returns the first violation of each invariant, in the order they were found.
fn firsts(violations: Vec<Violation>) -> Vec<Violation> {
    let mut firsts: Vec<Violation> = Vec::new();
    for violation in violations {
        if firsts
            .iter()
            .all(|first| first.property != violation.property)
        {
            firsts.push(violation);
        }
    }
    firsts
}

/// Simulates the fault and quiesce phases of a random run, and returns its first violation.
fn storm(run: Run) -> Option<Violation> {
    let mut session = start(run);
    for _ in 0..STORM_TICKS / 100 {
        session.advance_ticks(100);
        if let Some(violation) = session.violations().first() {
            return Some(violation.clone());
        }
    }
    session.settle();
    session.violations().first().cloned()
}

#[cfg(test)]
mod tests;
