//! Which schedule shows what each mutation breaks, and how a random run shows it: the proof that the
//! oracles see what they are for. Must never know who prints the table.

use crate::ids::Tick;
use crate::oracle::{Property, Violation};
use crate::run::{Session, Verdict, VerdictKind};
use crate::scenario::{Profile, Run, StoryScript};
use crate::trace::{Recorder, Recording};
use crate::vsr::mutation::{Mutation, Mutations};

/// Ticks that a schedule has to its end, and a mutated one to its violations.
const SCHEDULE_TICKS: u32 = 10_000;

/// Ticks of a random run's storm.
const STORM_TICKS: u32 = 10_000;

/// A row of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mutant {
    /// The mutation.
    pub mutation: Mutation,
    /// What has to be off as well: another rule alone would hide it.
    pub beside: &'static [Mutation],
    /// The built-in story that shows it.
    pub story: &'static str,
    /// The properties that must break there.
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

/// The table. Where a rule is off alone and another one makes up for it, that is off beside it:
///
/// - M44: a next primary that is behind fetches what it lacks before it begins, so that its turn costs time
///   alone.
/// - M48 and M53: a view's log comes to those whom its votes did not reach, and the other way round.
/// - M50: no entry has other parents, as long as nobody listens to a former primary.
/// - M52: acks out of order lose nothing as long as a replica that boots keeps, and speaks for, what stands
///   beyond a missing entry. Each committed op is then held by a replication quorum on its own, whatever
///   stands below it, and a merge asks op by op.
/// - M57: who does not ask for a newer view when it hears of one does so when its own falls silent.
/// - M68: what a primary takes a second time, since it has not executed the first, is judged again when it is
///   executed.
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

/// What came of a schedule without and with its mutation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The verdict of the protocol as it is.
    pub clean: Verdict,
    /// The first violation of each property that broke with the mutation.
    pub fired: Vec<Violation>,
    /// Decisions that were made otherwise for it.
    pub hits: u64,
    /// Whether the protocol as it is kept its promise, and the mutation broke what it must.
    pub passed: bool,
}

impl Mutant {
    /// The rules that are off.
    #[must_use]
    pub fn mutations(&self) -> Mutations {
        self.beside.iter().copied().chain([self.mutation]).collect()
    }

    /// The schedule with these rules off.
    ///
    /// # Panics
    /// If the table names no built-in story, which a test rules out.
    #[must_use]
    pub fn schedule(&self, mutations: Mutations) -> Run {
        let run = StoryScript::find(self.story).map(StoryScript::run);
        let mut run = run.expect("a story of the table is built in");
        run.mutations = mutations;
        run
    }

    /// Plays the schedule, off and on.
    #[must_use]
    pub fn try_schedule(&self) -> Trial {
        let clean = verdict_of(self.schedule(Mutations::NONE));
        let mut session = start(self.schedule(self.mutations()));
        let has_broken = |session: &Session, property: &Property| {
            let violations = session.violations();
            violations.iter().any(|found| found.property == *property)
        };
        let breaks_all = |session: &Session| {
            self.breaks
                .iter()
                .all(|property| has_broken(session, property))
        };
        while !breaks_all(&session) && session.cursor().tick < Tick(u64::from(SCHEDULE_TICKS)) {
            session.advance_ticks(1);
            if session.has_failed() {
                break;
            }
        }
        if !breaks_all(&session) {
            // Some rules are for what comes after all faults.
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

    /// What a random run of `swarm` breaks with the mutation and keeps without, where it does.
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
        let is_its_work = storm(run(Mutations::NONE)).is_none();
        is_its_work.then_some(found)
    }
}

fn start(run: Run) -> Session {
    let recorder = Recorder::new(Recording::Nothing, 0);
    Session::new(run, recorder).expect("a run of the table is valid")
}

/// Plays a schedule to its end and through the end phase.
fn verdict_of(run: Run) -> Verdict {
    let mut session = start(run);
    session.advance_ticks(SCHEDULE_TICKS);
    session.settle();
    session.verdict()
}

/// Excused: the schedule ends with an honest stall.
fn is_clean(verdict: &Verdict) -> bool {
    matches!(verdict.kind, VerdictKind::Converged | VerdictKind::Excused)
}

/// The first violation of each property, in the order they were found.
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

/// The first violation of a random run, in its storm or its end phase.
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
