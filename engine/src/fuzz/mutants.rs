//! Mutation tests of the checkers: for each disabled protocol rule, a story that exposes it and the
//! invariants that it must violate. A mutation can also be tried on random runs.

use vsr::ids::Tick;
use vsr::mutation::{Mutation, Mutations};

use crate::oracle::{Invariant, Violation};
use crate::run::monitor::Monitor;
use crate::run::{Simulation, Verdict, VerdictKind};
use crate::scenario::{Profile, Run, StoryScript};
use crate::trace::{Recorder, Recording};

/// Ticks allowed for a story to finish or, with its mutation, to cause the expected violations.
const STORY_TICKS: u32 = 10_000;

const FAULT_PHASE_TICKS: u32 = 10_000;

/// A mutation test: a disabled rule, a story that exposes it, and the invariants it must violate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mutant {
    pub mutation: Mutation,
    /// Other rules that must be disabled too, because they would mask the mutation.
    pub(crate) beside: &'static [Mutation],
    /// The id of the built-in story that exposes the mutation.
    pub story: &'static str,
    /// The invariants that the story must violate.
    pub(crate) breaks: &'static [Invariant],
}

const fn mutant(mutation: Mutation, story: &'static str, breaks: &'static [Invariant]) -> Mutant {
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
///   again at execution. It runs once, but its client is wrongly evicted.
/// - M76: a replica that executes nothing at boot still fetches only the ops that it lacks.
pub const MUTANTS: &[Mutant] = &[
    mutant(
        Mutation::CommitWithoutQuorum,
        "m01",
        &[Invariant::Durability],
    ),
    mutant(Mutation::SmallViewQuorum, "a9", &[Invariant::Durability]),
    mutant(Mutation::TruncateOnOneNack, "m03", &[Invariant::Durability]),
    mutant(
        Mutation::CountDuplicateAcks,
        "a39",
        &[Invariant::Durability],
    ),
    mutant(Mutation::CountStaleAcks, "a38", &[Invariant::Durability]),
    mutant(
        Mutation::LongestLogWins,
        "a1",
        &[Invariant::Durability, Invariant::Agreement],
    ),
    mutant(Mutation::LastEntryWins, "m07", &[Invariant::Agreement]),
    mutant(Mutation::SkipLogMerge, "a3", &[Invariant::Durability]),
    mutant(Mutation::NackCorruptSlot, "a21", &[Invariant::Durability]),
    mutant(
        Mutation::NackAboveUncertainHead,
        "a24",
        &[Invariant::Durability],
    ),
    mutant(
        Mutation::TruncateUndecidedOp,
        "a21",
        &[Invariant::Durability, Invariant::SafeTruncation],
    ),
    mutant(
        Mutation::SkipRebuildAfterWipe,
        "m13",
        &[Invariant::MonotonicViews, Invariant::Durability],
    ),
    mutant(
        Mutation::AcceptOldViewPrepare,
        "m14",
        &[Invariant::Agreement],
    ),
    mutant(
        Mutation::SendDoViewChangeBeforeSync,
        "a10",
        &[Invariant::MonotonicViews, Invariant::Durability],
    ),
    mutant(
        Mutation::SkipLogViewPersist,
        "a20",
        &[Invariant::Durability, Invariant::Agreement],
    ),
    mutant(
        Mutation::AckBeforeSync,
        "a25",
        &[Invariant::Durability, Invariant::DurableAcks],
    ),
    mutant(
        Mutation::AcceptStaleStartView,
        "a19",
        &[Invariant::Durability],
    ),
    mutant(
        Mutation::AdoptOlderView,
        "a41",
        &[Invariant::MonotonicViews],
    ),
    mutant(
        Mutation::VotesNeverExpire,
        "m20",
        &[Invariant::StablePrimary],
    ),
    mutant(
        Mutation::TruncateOnNewerView,
        "m21",
        &[Invariant::Durability],
    ),
    mutant(Mutation::ExecuteUnproven, "a15", &[Invariant::Agreement]),
    mutant(
        Mutation::ExecuteDuplicates,
        "a45",
        &[Invariant::ExactlyOnce],
    ),
    mutant(
        Mutation::SnapshotWithoutSessions,
        "m24",
        &[Invariant::EqualState],
    ),
    mutant(Mutation::ReplyBeforeCommit, "m01", &[Invariant::Durability]),
    mutant(
        Mutation::ServeLocalReads,
        "a42",
        &[Invariant::Linearizability],
    ),
    mutant(Mutation::SkipRepairChecksum, "m27", &[Invariant::Agreement]),
    mutant(
        Mutation::ExecutePastGaps,
        "a4",
        &[Invariant::NoGaps, Invariant::EqualState],
    ),
    mutant(
        Mutation::ReuseSlotBeforeCheckpoint,
        "m29",
        &[Invariant::DurableAcks],
    ),
    mutant(
        Mutation::OverwriteAllSuperblockCopies,
        "a28",
        &[Invariant::Assertions],
    ),
    mutant(
        Mutation::IgnoreHeaderMismatch,
        "a27",
        &[Invariant::Durability],
    ),
    mutant(
        Mutation::TruncateUnreadableTail,
        "a24",
        &[Invariant::Durability],
    ),
    mutant(
        Mutation::NeverWithdrawVote,
        "m20",
        &[Invariant::StablePrimary],
    ),
    mutant(
        Mutation::NoViewChangeBackoff,
        "a37",
        &[Invariant::Convergence],
    ),
    mutant(
        Mutation::ViewChangeOnOneVote,
        "a31",
        &[Invariant::StablePrimary],
    ),
    mutant(Mutation::NeverAbdicates, "a32", &[Invariant::Availability]),
    mutant(
        Mutation::RepairFromExecuted,
        "a49",
        &[Invariant::RepairProgress],
    ),
    mutant(
        Mutation::DiscardEntriesBelowHead,
        "a49",
        &[Invariant::RepairProgress],
    ),
    mutant(Mutation::NewerViewIgnored, "m41", &[Invariant::Convergence]),
    mutant(
        Mutation::UnpinnedSnapshot,
        "a52",
        &[Invariant::RepairProgress],
    ),
    Mutant {
        beside: &[Mutation::SkipLogMerge],
        ..mutant(Mutation::NeverForfeitView, "a6", &[Invariant::Durability])
    },
    mutant(Mutation::NoInboxWakeup, "a54", &[Invariant::NoLostWakeup]),
    mutant(
        Mutation::UnboundedPipeline,
        "m46",
        &[Invariant::BoundedQueues],
    ),
    mutant(
        Mutation::NewGroupInheritsView,
        "a17",
        &[Invariant::Durability],
    ),
    Mutant {
        beside: &[Mutation::IgnoreNewerStartViewChange],
        ..mutant(
            Mutation::IgnoreNewerDoViewChange,
            "m53",
            &[Invariant::Availability],
        )
    },
    mutant(
        Mutation::SkipClusterSizeCheck,
        "a53",
        &[Invariant::Agreement, Invariant::OneLogPerView],
    ),
    Mutant {
        beside: &[Mutation::AcceptOldViewPrepare],
        ..mutant(Mutation::ParentUnchecked, "m50", &[Invariant::Agreement])
    },
    mutant(Mutation::CountPreWipeVotes, "m51", &[Invariant::Durability]),
    Mutant {
        beside: &[Mutation::TruncateAtGap],
        ..mutant(Mutation::AckOutOfOrder, "a56", &[Invariant::Durability])
    },
    Mutant {
        beside: &[Mutation::IgnoreNewerDoViewChange],
        ..mutant(
            Mutation::IgnoreNewerStartViewChange,
            "m53",
            &[Invariant::Availability],
        )
    },
    mutant(
        Mutation::CheckpointNotAcked,
        "m54",
        &[Invariant::StablePrimary],
    ),
    mutant(
        Mutation::NoCorruptSlotRewrite,
        "m55",
        &[Invariant::Convergence],
    ),
    Mutant {
        beside: &[Mutation::NewerViewIgnored],
        ..mutant(
            Mutation::NoProbeOnPrimaryTimeout,
            "m57",
            &[Invariant::Convergence],
        )
    },
    mutant(
        Mutation::NoPrepareRetransmit,
        "m58",
        &[Invariant::StablePrimary],
    ),
    mutant(
        Mutation::RecoveringNeverVotes,
        "a11",
        &[Invariant::Convergence],
    ),
    mutant(
        Mutation::NackAfterLosingMemory,
        "m61",
        &[Invariant::Durability],
    ),
    mutant(
        Mutation::SkipSessionRecheck,
        "m62",
        &[Invariant::ExactlyOnce],
    ),
    mutant(
        Mutation::NonMonotonicTimestamps,
        "a44",
        &[Invariant::HashChain],
    ),
    mutant(
        Mutation::ServeOnlyExecutedOps,
        "halves",
        &[Invariant::Availability],
    ),
    mutant(
        Mutation::IgnoreStartViewHeaders,
        "a16",
        &[Invariant::Agreement],
    ),
    mutant(
        Mutation::DropDelayedSelfAck,
        "late",
        &[Invariant::StablePrimary],
    ),
    mutant(
        Mutation::AbstainOnMissingBody,
        "a8",
        &[Invariant::Convergence],
    ),
    Mutant {
        beside: &[Mutation::SkipSessionRecheck],
        ..mutant(
            Mutation::AcceptRequestsEarly,
            "a48",
            &[Invariant::ExactlyOnce],
        )
    },
    mutant(
        Mutation::RejectRequestNumberGaps,
        "a47",
        &[Invariant::Availability],
    ),
    mutant(
        Mutation::NoHeartbeatForwarding,
        "untold",
        &[Invariant::Convergence],
    ),
    mutant(
        Mutation::ReportOnlyExecutedOps,
        "unheard",
        &[Invariant::Durability],
    ),
    mutant(Mutation::BusyWait, "spin", &[Invariant::Assertions]),
    mutant(
        Mutation::BorrowAcrossAwait,
        "borrow",
        &[Invariant::Assertions],
    ),
    mutant(
        Mutation::AckFromPageCache,
        "a25",
        &[Invariant::Durability, Invariant::DurableAcks],
    ),
    mutant(
        Mutation::TrustPageCacheAtBoot,
        "dirty-boot",
        &[Invariant::MonotonicViews],
    ),
    Mutant {
        beside: &[Mutation::RepairFromExecuted],
        ..mutant(
            Mutation::ExecuteNothingAtBoot,
            "wal-replay",
            &[Invariant::RepairProgress],
        )
    },
    mutant(
        Mutation::AcceptOtherHistory,
        "lost-history",
        &[Invariant::Durability, Invariant::Agreement],
    ),
    mutant(
        Mutation::WithholdReportedBody,
        "last-copy",
        &[Invariant::Convergence],
    ),
    mutant(
        Mutation::ReuseRequestNumbers,
        "same-id",
        &[Invariant::Linearizability],
    ),
    mutant(
        Mutation::PrepareAfterHandover,
        "m80",
        &[Invariant::MonotonicCommits, Invariant::Durability],
    ),
    mutant(
        Mutation::EnterBeforeCommit,
        "m81",
        &[
            Invariant::MonotonicCommits,
            Invariant::Agreement,
            Invariant::Durability,
        ],
    ),
    mutant(
        Mutation::VoteWithoutSnapshot,
        "m82",
        &[
            Invariant::DurableAcks,
            Invariant::MonotonicCommits,
            Invariant::Durability,
        ],
    ),
    mutant(
        Mutation::CountNonMembers,
        "m83",
        &[
            Invariant::OneLogPerView,
            Invariant::MonotonicCommits,
            Invariant::Durability,
        ],
    ),
    mutant(
        Mutation::KeepQuorumSizes,
        "m84",
        &[Invariant::MonotonicCommits, Invariant::Durability],
    ),
    mutant(
        Mutation::AckHandoverFromMemory,
        "m85",
        &[Invariant::DurableAcks, Invariant::MonotonicCommits],
    ),
    mutant(
        Mutation::RebuildWhileSealed,
        "m86",
        &[Invariant::MonotonicViews, Invariant::Durability],
    ),
    mutant(
        Mutation::HandoverWithoutIncarnations,
        "m87",
        &[Invariant::MonotonicViews, Invariant::Durability],
    ),
    mutant(Mutation::SkipReadiness, "m88", &[Invariant::Availability]),
    mutant(
        Mutation::NoAnnouncement,
        "replace",
        &[Invariant::Availability],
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
    pub(crate) fn story_run(&self, mutations: Mutations) -> Run {
        let run = StoryScript::find(self.story).map(StoryScript::run);
        let mut run = run.expect("a story of the table is built in");
        run.mutations = mutations;
        run
    }

    /// Runs the story with and without the mutation.
    #[must_use]
    pub fn try_story(&self, monitor: Monitor) -> Trial {
        let clean = run_to_verdict(self.story_run(Mutations::NONE), monitor);
        let mut sim = start_simulation(self.story_run(self.mutations()), monitor);
        let has_broken = |sim: &Simulation, invariant: &Invariant| {
            let violations = sim.violations();
            violations.iter().any(|found| found.property == *invariant)
        };
        let breaks_all = |sim: &Simulation| {
            self.breaks
                .iter()
                .all(|invariant| has_broken(sim, invariant))
        };
        while !breaks_all(&sim) && sim.cursor().tick < Tick(u64::from(STORY_TICKS)) {
            sim.advance_ticks(1);
            if sim.has_failed() {
                break;
            }
        }
        if !breaks_all(&sim) {
            // Some violations appear only in the quiesce phase.
            sim.quiesce();
        }
        let hits = sim.mutations()[self.mutation.index()].hits;
        Trial {
            passed: is_clean(&clean) && breaks_all(&sim) && hits > 0,
            clean,
            fired: first_per_invariant(sim.violations()),
            hits,
        }
    }

    /// Returns the first violation of a random run with the mutation, if it passes without it.
    #[must_use]
    pub fn try_seed(&self, seed: u64, monitor: Monitor) -> Option<Violation> {
        let run = |mutations| {
            let mut run = Run {
                seed,
                ..Run::default()
            };
            run.set_profile(Profile::Swarm);
            run.mutations = mutations;
            run
        };
        let found = first_violation(run(self.mutations()), monitor)?;
        let is_caused_by_mutation = first_violation(run(Mutations::NONE), monitor).is_none();
        is_caused_by_mutation.then_some(found)
    }
}

fn start_simulation(run: Run, monitor: Monitor) -> Simulation {
    let recorder = Recorder::new(Recording::Nothing, 0);
    Simulation::new(run, recorder)
        .expect("a run of the table is valid")
        .monitored(monitor)
}

/// Runs a story to its end, followed by the quiesce phase.
fn run_to_verdict(run: Run, monitor: Monitor) -> Verdict {
    let mut sim = start_simulation(run, monitor);
    sim.advance_ticks(STORY_TICKS);
    sim.quiesce();
    sim.verdict()
}

/// Whether the run passed: it converged, or ended in an expected stall.
fn is_clean(verdict: &Verdict) -> bool {
    matches!(verdict.kind, VerdictKind::Converged | VerdictKind::Excused)
}

/// Returns the first violation of each invariant, in the order they were found.
fn first_per_invariant(violations: Vec<Violation>) -> Vec<Violation> {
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
fn first_violation(run: Run, monitor: Monitor) -> Option<Violation> {
    let mut sim = start_simulation(run, monitor);
    for _ in 0..FAULT_PHASE_TICKS / 100 {
        sim.advance_ticks(100);
        if let Some(violation) = sim.violations().first() {
            return Some(violation.clone());
        }
    }
    sim.quiesce();
    sim.violations().first().cloned()
}

#[cfg(test)]
mod tests;
