//! Runs a story in two ways: as written, and with the protocol rules that it demonstrates disabled.

use engine::error::InputError;
use engine::frame::choose_outcome;
use engine::ids::Tick;
use engine::oracle::Violation;
use engine::run::{Simulation, Verdict, VerdictKind};
use engine::scenario::{ActionButton, ParsedStory, Question, Run, Staging, StoryProblem, Trigger};
use engine::trace::{Recorder, Recording};
use engine::vsr::mutation::Mutation;

use crate::story_answers::Answered;
use crate::story_budget::{Budget, CHECK_TICKS_MAX};
use crate::watchdog::MONITOR;

/// Tick limit for an answer or a broken run, and for what a story waits for.
pub(crate) const TICKS_MAX: u64 = 100_000;
/// Tick limit for a violation to appear when the story's rules are disabled.
const MUTATED_TICKS_MAX: u64 = 10_000;
/// How long to follow a run after the reader presses a button. The page looks as far ahead.
pub(crate) const OUTCOME_TICKS: u32 = 2_000;
/// An outcome about a refusal reads the latest events.
const OUTCOME_EVENTS: usize = 10_000;

/// The final state of a story run.
pub(crate) struct End {
    pub(crate) verdict: Verdict,
    pub(crate) tick: Tick,
    pub(crate) hash: u64,
    /// The share link that replays the run to this point.
    pub(crate) link: String,
}

/// The result of running a story as written.
pub(crate) struct AsWritten {
    pub(crate) end: End,
    /// The tick at which each story card appeared, in order.
    pub(crate) cards: Vec<Tick>,
    /// The highest op in any log at any of those cards.
    pub(crate) highest_op: u64,
    /// The same for the cards that narrate the run with the story's rules disabled.
    pub(crate) broken_cards: Vec<Tick>,
    /// Whether every card of both runs appeared.
    pub(crate) has_all_cards: bool,
    /// What each choice leads to at the cards that wait for the reader.
    pub(crate) choices: Vec<Choice>,
    /// The run of each of the story's alternatives. Empty unless all of its own cards appeared.
    pub(crate) answers: Vec<Answered>,
    /// Where checking stopped, if the choices and answers take too long.
    pub(crate) overrun: Option<StoryProblem>,
    /// The story demonstrates a bug, and only the invariants that it waits for were violated.
    pub(crate) is_violation_expected: bool,
}

/// One thing that a reader can do at a card that waits, and the outcomes that follow.
pub(crate) struct Choice {
    /// The 1-based number of the card.
    pub(crate) card: usize,
    /// `None` if the reader does nothing.
    pub(crate) button: Option<ActionButton>,
    /// The tick, title and text of each outcome in turn, or why the button's action is rejected.
    pub(crate) outcomes: Result<Vec<(Tick, String, String)>, String>,
}

/// The result of running a story with its rules disabled.
pub(crate) struct WithoutRules {
    pub(crate) end: End,
    /// The first violation of an invariant that the disabled rules protect.
    pub(crate) violation: Option<Violation>,
}

impl AsWritten {
    /// Plays a story's cards, buttons and answers. Its verdict covers all that a reader sees who only watches.
    pub(crate) fn run(story: &ParsedStory, staging: &Staging) -> Result<Self, InputError> {
        let own = CardSearch {
            stops: &staging.stops,
            count: story.cards.len(),
            deadline: deadline(&story.run),
            needs_script: true,
        };
        let mut highest_op = 0;
        let (cards, _) = own.observe(story.run.clone(), |sim| {
            let replicas = sim
                .groups()
                .iter()
                .flat_map(|&group| sim.replicas_in(group));
            highest_op = replicas.map(|it| it.head.0).fold(highest_op, u64::max);
        })?;
        let has_own_cards = cards.len() == story.cards.len();
        let mut has_all_cards = has_own_cards;
        let mut broken_cards = Vec::new();
        if let Some(broken) = &staging.broken {
            let search = CardSearch::of_branch(&broken.staging.stops, broken.cards.len());
            (broken_cards, _) = search.play(without_rules(story))?;
            has_all_cards &= broken_cards.len() == broken.cards.len();
        }
        let mut budget = Budget::new(story, staging);
        let choices = follow_choices(story, staging, &cards, &mut budget);
        let mut answers = Vec::new();
        for alternative in &staging.alternatives {
            if !has_own_cards || budget.overrun.is_some() {
                break;
            }
            let answered = Answered::run(story, alternative, cards[alternative.card - 1])?;
            budget.spend(answered.ticks, alternative.line);
            budget.finish_run();
            answers.push(answered);
        }
        let unprompted = choices.iter().filter(|it| it.button.is_none());
        let outcomes =
            unprompted.flat_map(|it| it.outcomes.iter().flatten().map(|outcome| outcome.0));
        let last_shown = outcomes.chain(cards.last().copied()).max();
        let (end, is_violation_expected) = judge(story, last_shown.unwrap_or_default())?;
        Ok(Self {
            end,
            choices,
            answers,
            overrun: budget.overrun.take(),
            cards,
            highest_op,
            broken_cards,
            has_all_cards,
            is_violation_expected,
        })
    }

    /// Returns whether the story passed. Some stories demonstrate a stall or a violation.
    pub(crate) fn passed(&self) -> bool {
        self.is_violation_expected
            || matches!(
                self.end.verdict.kind,
                VerdictKind::Converged | VerdictKind::Excused
            )
    }
}

impl WithoutRules {
    /// Runs a story with its rules disabled until an invariant that they protect is violated.
    /// Returns `None` if the story lists no rules. The quiesce phase waits for the `cards` that narrate the run.
    pub(crate) fn run(story: &ParsedStory, cards: &[Tick]) -> Result<Option<Self>, InputError> {
        if story.rules.is_empty() {
            return Ok(None);
        }
        let mut sim =
            Simulation::new(without_rules(story), Recorder::default())?.monitored(MONITOR);
        let is_protected = |found: &Violation| {
            let mut rules = story
                .rules
                .iter()
                .copied()
                .map(Mutation::invariants_at_risk);
            rules.any(|oracles| oracles.contains(&found.property.id()))
        };
        let broken = |sim: &Simulation| sim.violations().into_iter().find(is_protected);
        let until = cards
            .iter()
            .copied()
            .fold(Tick(MUTATED_TICKS_MAX), Tick::max);
        let mut violation = None;
        while violation.is_none() && !sim.has_failed() && sim.now() < until {
            sim.advance_ticks(1);
            violation = broken(&sim);
        }
        if violation.is_none() {
            // Some rules matter only once the cluster is healed and must converge.
            sim.quiesce();
            violation = broken(&sim);
        }
        let end = End::capture(&sim);
        Ok(Some(Self { end, violation }))
    }
}

impl End {
    pub(crate) fn capture(sim: &Simulation) -> Self {
        Self {
            verdict: sim.verdict(),
            tick: sim.cursor().tick,
            hash: sim.hash(),
            link: sim.link(),
        }
    }
}

fn without_rules(story: &ParsedStory) -> Run {
    let mut run = story.run.clone();
    // The story's settings may already disable some rules.
    let disabled = run.mutations.iter().chain(story.rules.iter().copied());
    let disabled = disabled.collect();
    run.mutations = disabled;
    run
}

/// The tick at which to give up on a story's own run. Waiting for a fixed tick or delay does not count.
fn deadline(run: &Run) -> Tick {
    let triggers = run.story.actions().iter().map(|it| it.trigger);
    let fixed = triggers.fold(0_u64, |tick, trigger| match trigger {
        Trigger::At(at) => tick.max(at.0),
        Trigger::After(ticks) => tick.saturating_add(ticks.into()),
        Trigger::When(_) => tick,
    });
    Tick(fixed.saturating_add(TICKS_MAX).min(CHECK_TICKS_MAX))
}

/// Runs a story's whole script and on to `last_shown`, then heals the cluster and lets it converge. Also returns
/// whether the story demonstrates a violation, and had no other.
fn judge(story: &ParsedStory, last_shown: Tick) -> Result<(End, bool), InputError> {
    let mut sim = Simulation::new(story.run.clone(), Recorder::default())?.monitored(MONITOR);
    let deadline = deadline(&story.run);
    let mut is_done = story.cards.is_empty();
    while (!is_done && sim.now() < deadline) || sim.now() < last_shown {
        if sim.story_stuck().is_some() || sim.has_failed() {
            break;
        }
        is_done = sim.story_done() == story.run.story.actions().len();
        sim.tick();
    }
    let is_violation_expected = sim.has_only_expected_violations();
    sim.quiesce();
    let mut end = End::capture(&sim);
    if end.verdict.kind == VerdictKind::Excused && is_vacuous(&sim) {
        end.verdict.kind = VerdictKind::Vacuous;
    }
    Ok((end, is_violation_expected))
}

/// A search for the ticks at which cards appear.
pub(crate) struct CardSearch<'a> {
    stops: &'a str,
    count: usize,
    deadline: Tick,
    /// Whether a stuck script ends the search.
    needs_script: bool,
}

impl<'a> CardSearch<'a> {
    /// For an answer or a broken run, which goes on after its script is stuck.
    pub(crate) fn of_branch(stops: &'a str, count: usize) -> Self {
        Self {
            stops,
            count,
            deadline: Tick(TICKS_MAX),
            needs_script: false,
        }
    }

    /// Returns the ticks of the cards that appear, and the run at the last card or where the search gave up.
    pub(crate) fn play(&self, run: Run) -> Result<(Vec<Tick>, Simulation), InputError> {
        self.observe(run, |_| {})
    }

    fn observe(
        &self,
        run: Run,
        mut at_card: impl FnMut(&Simulation),
    ) -> Result<(Vec<Tick>, Simulation), InputError> {
        let mut sim = Simulation::new(run, Recorder::default())?.monitored(MONITOR);
        let mut ticks = Vec::new();
        // The parser has already reported stops that do not fit the cluster.
        let Ok(mut stops) = sim.card_stops(self.stops) else {
            return Ok((ticks, sim));
        };
        while !(sim.has_failed() || self.needs_script && sim.story_stuck().is_some()) {
            let reached = sim.cards_reached(&mut stops);
            if reached > ticks.len() {
                at_card(&sim);
            }
            ticks.resize(reached, sim.now());
            if ticks.len() >= self.count || sim.now() >= self.deadline {
                break;
            }
            sim.tick();
        }
        Ok((ticks, sim))
    }
}

/// Tries each button of the waiting `cards` that appeared, and also none.
fn follow_choices(
    story: &ParsedStory,
    staging: &Staging,
    cards: &[Tick],
    budget: &mut Budget,
) -> Vec<Choice> {
    let mut choices = Vec::new();
    for question in &staging.questions {
        let Some(&asked_at) = cards.get(question.card - 1) else {
            break;
        };
        if !budget.spend_on_question(story, question, asked_at) {
            break;
        }
        let buttons = story.cards[question.card - 1].invites.iter().cloned();
        for button in buttons.map(Some).chain([None]) {
            let until = cards.get(question.card).filter(|_| button.is_none());
            choices.push(Choice {
                card: question.card,
                outcomes: follow_choice(story, question, button.as_ref(), asked_at, until),
                button,
            });
            budget.finish_run();
        }
    }
    choices
}

/// Presses a button as the page does, and lists the outcomes up to `until`, the tick of the next card.
/// It goes on with the first button of each outcome that pauses.
fn follow_choice(
    story: &ParsedStory,
    question: &Question,
    button: Option<&ActionButton>,
    asked_at: Tick,
    until: Option<&Tick>,
) -> Result<Vec<(Tick, String, String)>, String> {
    // Only a run that records every event remembers its view changes.
    let recorder = Recorder::new(Recording::Everything, OUTCOME_EVENTS);
    let mut sim = Simulation::new(story.run.clone(), recorder)
        .map_err(|it| it.to_string())?
        .monitored(MONITOR);
    while sim.now() < asked_at && !sim.has_failed() {
        sim.tick();
    }
    if let Some(button) = button {
        if sim.story_done() < story.run.story.actions().len() {
            sim.apply_text("end-story").map_err(|it| it.to_string())?;
        }
        press(&mut sim, button)?;
    }
    let (mut outcomes, mut last) = (Vec::new(), None);
    let (mut pressed, mut pressed_at) = (Vec::new(), 0);
    for elapsed in 0.. {
        if elapsed >= pressed_at + OUTCOME_TICKS {
            break;
        }
        sim.tick();
        if until.is_some_and(|&tick| sim.now() >= tick) {
            break;
        }
        let chosen = choose_outcome(&sim, &question.conditions, asked_at);
        if let Some(chosen) = chosen.map_err(|it| it.to_string())?
            && last.replace(chosen.index) != Some(chosen.index)
        {
            let card = &question.outcomes[chosen.index].card;
            outcomes.push((sim.now(), chosen.fill(&card.title), chosen.fill(&card.text)));
            let asks = question.outcomes[chosen.index].pauses && !pressed.contains(&chosen.index);
            if let Some(next) = card.invites.first().filter(|_| asks && button.is_some()) {
                press(&mut sim, next)
                    .map_err(|reason| format!("then [{}]: {reason}", next.text))?;
                pressed.push(chosen.index);
                pressed_at = elapsed;
            }
        }
    }
    Ok(outcomes)
}

fn press(sim: &mut Simulation, button: &ActionButton) -> Result<(), String> {
    for action in button.act.split('_') {
        sim.apply_text(action).map_err(|it| it.to_string())?;
    }
    Ok(())
}

/// Whether the run checked nothing: no client got a reply, or no op was compared across replicas.
fn is_vacuous(sim: &Simulation) -> bool {
    let totals = sim.totals();
    let compares = sim.members().len() > 1;
    totals.replies == 0 || (compares && totals.ops_compared == 0)
}
