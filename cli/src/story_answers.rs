//! Plays and checks the answers of a story that have their own actions and cards.

use engine::error::InputError;
use engine::ids::Tick;
use engine::oracle::Violation;
use engine::run::Simulation;
use engine::scenario::{Alternative, ParsedStory, StoryProblem, decode, encode};
use engine::trace::Recorder;

use crate::story_runs::{CardSearch, End, TICKS_MAX};
use crate::watchdog::MONITOR;

/// The run of one answer, up to its last card.
pub(crate) struct Answered {
    pub(crate) text: String,
    /// The ticks of the cards that appeared.
    pub(crate) cards: Vec<Tick>,
    /// How long the run is: up to its last action or card, or to the limit if it never gets there.
    pub(crate) ticks: u64,
    pub(crate) end: End,
    pub(crate) violation: Option<Violation>,
    pub(crate) problem: Option<StoryProblem>,
}

impl Answered {
    pub(crate) fn run(
        story: &ParsedStory,
        alternative: &Alternative,
        asked_at: Tick,
    ) -> Result<Self, InputError> {
        let answer = &story.cards[alternative.card - 1].answers[alternative.answer];
        let mut sim = Simulation::new(story.run.clone(), Recorder::default())?.monitored(MONITOR);
        let acts = try_actions(&mut sim, alternative, asked_at);
        let last_delay = alternative.actions.last().map_or(0, |(delay, _)| *delay);
        let mut ticks = (asked_at.0 + u64::from(last_delay)).min(TICKS_MAX);
        let mut cards = Vec::new();
        if let Ok(acts) = &acts {
            let run = decode(&format!("{}&act={acts}", encode(&story.run)))?;
            let stops = format!("0_{} {}", asked_at.0, alternative.staging.stops);
            (cards, sim) = CardSearch::of_branch(&stops, alternative.cards.len() + 1).play(run)?;
            cards.drain(..cards.len().min(1));
            ticks = ticks.max(sim.now().0);
        }
        let violation = sim.violations().into_iter().next();
        let problem = match acts {
            Err(found) => Some((alternative.line, found, "an action that is possible then")),
            Ok(acts) => card_problem(alternative, &cards, asked_at).or_else(|| {
                let must_violate = !answer.is_right && acts.contains(".mutate.");
                let found = "this wrong answer has violated no invariant by its last card";
                let expected = "the decision before its rule applies, and a card after the harm";
                (must_violate && violation.is_none())
                    .then(|| (alternative.line, found.to_owned(), expected))
            }),
        };
        Ok(Self {
            text: answer.text.clone(),
            cards,
            ticks,
            end: End::capture(&sim),
            violation,
            problem: problem.map(|(line, found, expected)| StoryProblem {
                line,
                found,
                expected: expected.to_owned(),
            }),
        })
    }
}

/// Returns the actions as a URL's `act` value, or why one is rejected.
fn try_actions(
    sim: &mut Simulation,
    alternative: &Alternative,
    asked_at: Tick,
) -> Result<String, String> {
    let mut acts = Vec::new();
    for (delay, action) in &alternative.actions {
        let tick = asked_at.0 + u64::from(*delay);
        if tick > TICKS_MAX {
            return Err(format!("{action} comes after tick {TICKS_MAX}"));
        }
        advance_to(sim, tick - 1);
        sim.apply_text(action)
            .map_err(|error| error.to_string().trim_end_matches('.').to_owned())?;
        acts.push(format!("{tick}.{action}"));
    }
    Ok(acts.join("_"))
}

fn card_problem(
    alternative: &Alternative,
    ticks: &[Tick],
    asked_at: Tick,
) -> Option<(u32, String, &'static str)> {
    let (index, found) = match ticks.first() {
        Some(&tick) if tick == asked_at => (0, "this card appears before its answer has run"),
        _ => (ticks.len(), "this card is never reached"),
    };
    let expected = "a Wait: line for something that follows the answer";
    Some((
        alternative.cards.get(index)?.line,
        found.to_owned(),
        expected,
    ))
}

fn advance_to(sim: &mut Simulation, tick: u64) {
    while sim.now().0 < tick && !sim.has_failed() {
        sim.tick();
    }
}
