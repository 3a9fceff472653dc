//! Plays a story in both of its forms: as it is written, and without the rules that it is about. Must never
//! print anything, nor know how a story is read.

use engine::error::InputError;
use engine::ids::Tick;
use engine::oracle::Violation;
use engine::run::{Session, Verdict, VerdictKind};
use engine::scenario::Telling;
use engine::trace::Recorder;
use engine::vsr::mutation::Mutation;

/// A story is over by then.
const TICKS_MAX: u64 = 100_000;
/// Ticks that a run without a rule has to show what that costs.
const AFTERMATH_TICKS: u64 = 10_000;

/// Where a form of a story ended.
pub(crate) struct End {
    pub(crate) verdict: Verdict,
    pub(crate) tick: Tick,
    pub(crate) hash: u64,
    /// The link that plays it again to there.
    pub(crate) link: String,
}

/// A story as it is written.
pub(crate) struct AsWritten {
    pub(crate) end: End,
    /// The tick of each card that came, in their order.
    pub(crate) cards: Vec<Tick>,
}

/// A story without its rules.
pub(crate) struct WithoutRules {
    pub(crate) end: End,
    /// The first of the properties that they protect to break, where one did.
    pub(crate) broke: Option<Violation>,
}

impl AsWritten {
    /// Plays a story to its last card and through the end phase.
    pub(crate) fn play(story: &Telling) -> Result<Self, InputError> {
        let mut session = Session::new(story.run.clone(), Recorder::default())?;
        let mut cards = Vec::new();
        while cards.len() < story.cards.len() && session.cursor().tick < Tick(TICKS_MAX) {
            if session.story_stuck().is_some() || session.has_failed() {
                break;
            }
            let done = session.story_done();
            let left = story.cards[cards.len()..].iter();
            let come = left.take_while(|card| card.after_actions <= done).count();
            cards.extend(std::iter::repeat_n(session.cursor().tick, come));
            session.advance_ticks(1);
        }
        session.settle();
        let mut end = End::of(&session);
        if end.verdict.kind == VerdictKind::Excused && is_silent(&session) {
            end.verdict.kind = VerdictKind::Vacuous;
        }
        Ok(Self { end, cards })
    }

    /// Whether it went as written. A stall with proof is what some stories are about.
    pub(crate) fn is_good(&self) -> bool {
        matches!(
            self.end.verdict.kind,
            VerdictKind::Converged | VerdictKind::Excused
        )
    }
}

impl WithoutRules {
    /// Plays a story without its rules until one of the properties that they protect breaks; nothing where
    /// it names no rule.
    pub(crate) fn play(story: &Telling) -> Result<Option<Self>, InputError> {
        if story.rules.is_empty() {
            return Ok(None);
        }
        let mut run = story.run.clone();
        // Its settings may leave out some already.
        let out = run.mutations.iter().chain(story.rules.iter().copied());
        run.mutations = out.collect();
        let mut session = Session::new(run, Recorder::default())?;
        let is_protected = |found: &Violation| {
            let mut rules = story.rules.iter().copied().map(Mutation::oracles);
            rules.any(|oracles| oracles.contains(&found.property.id()))
        };
        let broken = |session: &Session| session.violations().into_iter().find(is_protected);
        let mut broke = None;
        while broke.is_none()
            && !session.has_failed()
            && session.cursor().tick < Tick(AFTERMATH_TICKS)
        {
            session.advance_ticks(1);
            broke = broken(&session);
        }
        if broke.is_none() {
            // Some rules are for what comes after all faults.
            session.settle();
            broke = broken(&session);
        }
        let end = End::of(&session);
        Ok(Some(Self { end, broke }))
    }
}

impl End {
    fn of(session: &Session) -> Self {
        Self {
            verdict: session.verdict(),
            tick: session.cursor().tick,
            hash: session.hash(),
            link: session.link(),
        }
    }
}

/// Whether nobody was answered, or no two replicas had an op in common: a stall excuses that much too easily.
fn is_silent(session: &Session) -> bool {
    let totals = session.totals();
    let compares = session.run().cluster.replicas > 1;
    totals.replies == 0 || (compares && totals.ops_compared == 0)
}
