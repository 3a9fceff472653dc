//! Finds the tick at which each card of a story appears. It only observes the run.

use vsr::ids::Tick;

use super::Simulation;
use crate::error::InputError;
use crate::scenario::{Baseline, Trigger};
use crate::trace::Recorder;

/// How far to search for an event that a card precedes. The search blocks its caller.
const SEARCH_TICKS: u64 = 20_000;

/// The progress of a run through a story's cards. See [`Simulation::cards_reached`].
pub struct CardStops {
    /// What all cards wait for, in order.
    steps: Vec<Step>,
    next: usize,
    /// The tick of each card whose wait has ended.
    ticks: Vec<u64>,
    /// When the previous step ended, and the counters at that moment.
    since: (Tick, Baseline),
}

#[derive(Clone, Copy)]
enum Step {
    Actions(usize),
    Wait(Trigger),
    Card { lead: u64 },
}

/// # Story cards
impl Simulation {
    /// Parses a story's [`stops`](crate::scenario::Staging::stops).
    ///
    /// # Errors
    /// If the text is malformed, or names a replica or client that the cluster does not have.
    pub fn card_stops(&self, stops: &str) -> Result<CardStops, InputError> {
        let mut steps = Vec::new();
        // The number of steps up to the last card that precedes its event.
        let mut early_steps = 0;
        for stop in stops.split_ascii_whitespace() {
            let mut parts = stop.split('_');
            let actions = parts.next().and_then(|count| count.parse().ok());
            let invalid = || InputError::new("card stop", stop, "a number of actions");
            steps.push(Step::Actions(actions.ok_or_else(invalid)?));
            let mut lead = 0;
            for part in parts {
                if let Some(ticks) = part.strip_prefix('b') {
                    lead = ticks.parse::<u32>().map_err(|_| invalid())?.into();
                    continue;
                }
                let trigger = Trigger::parse(part)
                    .and_then(|trigger| trigger.check(self.run.cluster).map(|()| trigger));
                steps.push(Step::Wait(trigger.map_err(|it| it.at("card stop"))?));
            }
            steps.push(Step::Card { lead });
            if lead > 0 {
                early_steps = steps.len();
            }
        }
        let mut stops = CardStops {
            steps,
            next: 0,
            ticks: Vec::new(),
            since: (self.now(), Baseline::capture(&self.simulator)),
        };
        if early_steps > 0 {
            let mut copy = Self::new(self.run.clone(), Recorder::default())?;
            for _ in 0..=SEARCH_TICKS {
                copy.cards_reached(&mut stops);
                if stops.next >= early_steps {
                    return Ok(stops);
                }
                copy.tick();
            }
            stops.steps.truncate(stops.next);
        }
        Ok(stops)
    }

    /// Returns how many cards have appeared so far. Call it at tick 0 and after every tick.
    pub fn cards_reached(&self, stops: &mut CardStops) -> usize {
        while let Some(&step) = stops.steps.get(stops.next) {
            let (since, baseline) = &stops.since;
            // A copy of the run may have taken the earlier steps.
            if self.now() < *since {
                break;
            }
            let is_done = match step {
                Step::Actions(count) => self.story_done() >= count,
                Step::Wait(Trigger::At(tick)) => self.now() >= tick,
                Step::Wait(Trigger::After(ticks)) => self.now().0 >= since.0 + u64::from(ticks),
                Step::Wait(Trigger::When(awaited)) => awaited.holds(&self.simulator, baseline),
                Step::Card { lead } => {
                    stops.ticks.push(self.now().0.saturating_sub(lead));
                    true
                }
            };
            if !is_done {
                break;
            }
            stops.next += 1;
            stops.since = (self.now(), Baseline::capture(&self.simulator));
        }
        let now = self.now().0;
        stops.ticks.iter().take_while(|&&tick| tick <= now).count()
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{hashes, simulate};

    const URL: &str = "v=1&load=0&do=10.crash.0_a900.restart.0";

    #[test]
    fn cards_stop_between_actions_in_order_and_change_no_hash() {
        let mut sim = simulate(URL, 0);
        let text = "0 1 1_a5 1_when-r1-primary 1_when-r1-primary_a2 1_800 1_20 2";
        let mut stops = sim.card_stops(text).expect("the stops are valid");
        let (mut ticks, mut elected) = (Vec::new(), None);
        for tick in 0..1000 {
            ticks.resize(sim.cards_reached(&mut stops), tick);
            if tick > 10 && sim.primary().is_some() {
                elected.get_or_insert(tick);
            }
            sim.tick();
        }
        let elected = elected.expect("R1 takes over");
        assert_eq!(ticks, [0, 10, 15, elected, elected + 2, 800, 800, 910]);
        assert_eq!(hashes(&sim), hashes(&simulate(URL, 1000)));
    }

    #[test]
    fn a_card_can_precede_its_event_but_not_the_card_before() {
        let mut sim = simulate(URL, 0);
        let text = "0 0_when-r0-down_b3 0 0_a2_b9 0_a5";
        let mut stops = sim.card_stops(text).expect("the stops are valid");
        let mut ticks = Vec::new();
        for tick in 0..20 {
            ticks.resize(sim.cards_reached(&mut stops), tick);
            sim.tick();
        }
        assert_eq!(ticks, [0, 7, 10, 10, 17]);
        assert_eq!(hashes(&sim), hashes(&simulate(URL, 20)));
    }

    #[test]
    fn bad_stops_are_errors() {
        for text in ["x", "1_soon", "1_when-r7-up"] {
            assert!(simulate(URL, 0).card_stops(text).is_err(), "{text}");
        }
    }
}
