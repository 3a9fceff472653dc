//! Proves the cause of an outage by replay. A fault is named only if, without it, at most half of the outage is left.
//!
//! The search keeps no state. It takes the results of the trials so far, and returns what they prove and the next trial to run. So
//! the page can run trials from its memory checkpoints, and the CLI from tick 0.

use std::ops::Range;

use serde::Serialize;

use super::footprint::label;
use super::outage::{
    Fact, SharedOutage, capitalised, facts, facts_text, shared_outages, shortened, tenths,
};
use crate::collections::sort_by_key;
use crate::ids::{CLIENTS_MAX, ClientId, Process, Tick};
use crate::run::Simulation;
use crate::scenario::fault::Impact;
use crate::scenario::{Action, Cursor, Run, Setting, TimedAction, Verb, encode, write_acts};
use crate::sim::faults::healing::undo_all;
use crate::sim::faults::incidents::Incident;
use crate::trace::{Actor, Recorder, Recording};

/// The random faults that are too brief to leave out one by one, with their rates.
const RATES: [(&str, &[Setting]); 2] = [
    ("random packet loss", &[Setting::Loss]),
    (
        "brief random clogs or holds",
        &[Setting::Clog, Setting::Hold, Setting::HoldAll],
    ),
];

/// How many faults of the outage's time are tried, and how many earlier ones.
const CURRENT_MAX: usize = 10;
const EARLIER_MAX: usize = 4;
const CAUSES_MAX: usize = 3;
/// The ticks that a trial simulates per call.
const STEP_TICKS: u64 = 20;
/// [`prove_worst`] starts no replay that would take it beyond this many events, which is about a second.
const EVENTS_MAX: u64 = 3_000_000;

/// An outage's facts, and the causes proved so far. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct OutageCard {
    /// Such as `No reply for 5.6 s`.
    pub title: String,
    pub from: Tick,
    /// When the longest wait began.
    since: Tick,
    /// Those of the client that waited longest.
    pub facts: Vec<Fact>,
    /// Each is proved by itself. The one that leaves least of the outage is first.
    pub causes: Vec<Cause>,
    /// The next replay, or null if the search is over.
    pub trial: Option<Trial>,
}

/// Faults without which an outage is gone, or much shorter. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "OutageCause"))]
#[non_exhaustive]
pub struct Cause {
    /// The replay that proves it.
    pub removal: Removal,
    /// What that replay showed, as a sentence.
    pub proof: String,
    /// The ticks of outage that it has left.
    left_ticks: u32,
}

/// A run without some of its faults. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Removal {
    /// Such as `R1 crashed`.
    pub label: String,
    /// The ids of those that the strip lists.
    faults: Vec<u32>,
    /// The first tick in which it differs from the run.
    start: Tick,
    /// All of its actions, in script syntax.
    acts: String,
    #[serde(skip)]
    actions: Vec<TimedAction>,
}

/// A replay to run, with the arguments of [`TrialRun::new`]. Unstable.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "OutageTrial"))]
#[non_exhaustive]
pub struct Trial {
    removal: Removal,
    from: Tick,
    until: Tick,
    ticks: u32,
    clients: Vec<u8>,
}

#[derive(Clone, Copy)]
enum Suspect<'a> {
    Incident(&'a Incident),
    /// An index into [`RATES`].
    Rate(usize),
}

impl Removal {
    /// Rates are set to zero at tick `before`.
    fn of(sim: &Simulation, suspects: &[Suspect], before: Tick) -> Self {
        let mut run = sim.run().clone();
        let (mut labels, mut faults, mut start) = (Vec::new(), Vec::new(), Tick(u64::MAX));
        for suspect in suspects {
            match *suspect {
                Suspect::Incident(it) => {
                    leave_out(&mut run, it);
                    labels.push(label(it));
                    faults.push(it.id);
                    start = start.min(it.from);
                }
                Suspect::Rate(index) => {
                    let (label, settings) = RATES[index];
                    add_acts(
                        &mut run,
                        before,
                        settings.iter().map(|&it| Verb::Set(it, 0)),
                    );
                    labels.push(label.to_owned());
                    start = start.min(before);
                }
            }
        }
        Self::new(shortened(labels).join("; "), faults, start, run)
    }

    fn new(label: String, faults: Vec<u32>, start: Tick, run: Run) -> Self {
        let (acts, actions) = (write_acts(&run.acts), run.acts);
        Self {
            label,
            faults,
            start,
            acts,
            actions,
        }
    }

    /// The fragment of its share URL, given the run that it comes from.
    #[must_use]
    pub fn link(&self, original: &Run) -> String {
        encode(&self.run(original))
    }

    fn run(&self, original: &Run) -> Run {
        Run {
            acts: self.actions.clone(),
            expected_hash: None,
            ..original.clone()
        }
    }
}

fn add_acts(run: &mut Run, tick: Tick, verbs: impl IntoIterator<Item = Verb>) {
    for action in verbs.into_iter().map(Action::of) {
        run.add_act(TimedAction { tick, action });
    }
}

/// Deletes the user's actions that began or undid a fault, and omits anybody else's.
fn leave_out(run: &mut Run, incident: &Incident) {
    for origin in &incident.origins {
        let undo = origin.action.verb.undo();
        run.acts.retain(|it| {
            let is_origin =
                (it.tick, it.action, Actor::Person) == (incident.from, origin.action, origin.by);
            let is_undo = Some(it.tick) == incident.until && undo.contains(&it.action.verb);
            !is_origin && !is_undo
        });
        let omit = (origin.by != Actor::Person).then_some(Verb::Omit(origin.number));
        add_acts(run, incident.from, omit);
    }
}

/// The run without one fault of the strip. `None` if no action began that fault. Unstable.
#[must_use]
pub fn without_fault(sim: &Simulation, id: u32) -> Option<Removal> {
    let mut incidents = sim.simulator().fault_log().incidents.iter();
    let found = incidents.find(|it| it.id == id && it.by().is_some())?;
    Some(Removal::of(sim, &[Suspect::Incident(found)], found.from))
}

/// The card of the outage that began at `from`, as of now. `results` are those of the trials that it has asked for so far. Unstable.
#[must_use]
pub fn outage_card(sim: &Simulation, from: Tick, results: &[u32]) -> Option<OutageCard> {
    let outage = shared_outages(sim)
        .into_iter()
        .rfind(|it| it.from == from)?;
    let threshold = sim.record().outages.as_ref()?.threshold_ticks.into();
    let mut search = Search {
        sim,
        outage,
        threshold,
        results: results.iter(),
        causes: Vec::new(),
    };
    let trial = search.run().err().map(|it| *it);
    let mut causes = search.causes;
    sort_by_key(&mut causes, |it| it.left_ticks);
    let proved = Vec::from_iter(
        causes
            .iter()
            .flat_map(|it| it.removal.faults.iter().copied()),
    );
    Some(OutageCard {
        title: capitalised(outage.title(sim)),
        from,
        since: outage.worst.from,
        facts: facts(sim, &outage.worst, &proved),
        causes,
        trial,
    })
}

impl OutageCard {
    /// The facts and then the causes, as sentences.
    #[must_use]
    pub fn text(&self) -> String {
        let cause = |it: &Cause| format!(" Cause: {}. {}", it.removal.label, it.proof);
        facts_text(&self.facts) + &String::from_iter(self.causes.iter().map(cause))
    }
}

/// The error is the trial whose result the search lacks.
type Tried<T> = Result<T, Box<Trial>>;

struct Search<'a> {
    sim: &'a Simulation,
    outage: SharedOutage,
    threshold: u64,
    results: std::slice::Iter<'a, u32>,
    causes: Vec<Cause>,
}

impl<'a> Search<'a> {
    /// Brief random faults come first. While they matter, leaving out any other fault can end an outage by chance. Earlier
    /// faults come last, because they also decide which replica a later fault finds as primary.
    fn run(&mut self) -> Tried<()> {
        let (rates, current, earlier) = self.suspects();
        self.try_together(rates.clone())?;
        if self.causes.iter().any(|it| it.left_ticks == 0) {
            return Ok(());
        }
        for &suspect in &current {
            if self.causes.len() < CAUSES_MAX && self.matters_now(suspect)? {
                self.try_together(vec![suspect])?;
            }
        }
        let mut all = [rates, current].concat();
        if self.causes.is_empty() {
            self.try_together(all.clone())?;
        }
        for &suspect in &earlier {
            if self.causes.is_empty() {
                self.try_together(vec![suspect])?;
            }
        }
        if self.causes.is_empty() && !earlier.is_empty() {
            all.extend(earlier);
            self.try_together(all)?;
        }
        Ok(())
    }

    /// Shortly before the outage.
    fn before(&self) -> Tick {
        Tick(self.outage.from.0.saturating_sub(self.threshold).max(1))
    }

    /// The rates, the faults of the outage's time and the earlier ones, each with the nearest to its start first.
    fn suspects(&self) -> (Vec<Suspect<'a>>, Vec<Suspect<'a>>, Vec<Suspect<'a>>) {
        let SharedOutage { from, until, .. } = self.outage;
        let record = self.sim.record();
        let is_noisy = !record
            .activity
            .brief_faults
            .between(self.before(), until)
            .is_empty();
        let rates = (0..RATES.len()).filter(|_| is_noisy).map(Suspect::Rate);
        let incidents = self.sim.simulator().fault_log().incidents.iter();
        let mut incidents = Vec::from_iter(incidents.filter(|it| {
            let is_harmless = it
                .fault
                .is_some_and(|it| it.kind.impact() == Impact::Harmless);
            it.from < until && it.by().is_some() && !is_harmless
        }));
        sort_by_key(&mut incidents, |it| it.from.0.abs_diff(from.0));
        let nearest = |is_current, count| {
            let chosen = incidents
                .iter()
                .filter(|it| it.overlaps(self.before(), until) == is_current);
            chosen.take(count).map(|it| Suspect::Incident(it)).collect()
        };
        (
            rates.collect(),
            nearest(true, CURRENT_MAX),
            nearest(false, EARLIER_MAX),
        )
    }

    /// Whether a fault is new, or undoing it just before the outage helps. An old one may only have decided who is primary.
    fn matters_now(&mut self, suspect: Suspect) -> Tried<bool> {
        let before = self.before();
        let Suspect::Incident(incident) = suspect else {
            return Ok(true);
        };
        if incident.from >= before {
            return Ok(true);
        }
        let mut run = self.sim.run().clone();
        add_acts(&mut run, before, undo_all(&incident.spans()));
        Ok(self
            .replay(&Removal::new(String::new(), Vec::new(), before, run))?
            .is_some())
    }

    /// If leaving out all the suspects helps, records a smallest set of them that helps as much.
    fn try_together(&mut self, mut suspects: Vec<Suspect>) -> Tried<()> {
        if suspects.is_empty() {
            return Ok(());
        }
        let mut removal = Removal::of(self.sim, &suspects, self.before());
        let Some(mut left) = self.replay(&removal)? else {
            return Ok(());
        };
        for index in (0..suspects.len()).rev() {
            let mut fewer = suspects.clone();
            fewer.remove(index);
            let smaller = Removal::of(self.sim, &fewer, self.before());
            if !fewer.is_empty()
                && let Some(ticks) = self.replay(&smaller)?.filter(|&it| it == 0 || left > 0)
            {
                (suspects, removal, left) = (fewer, smaller, ticks);
            }
        }
        let it = if suspects.len() == 1 {
            "it"
        } else {
            "all of these"
        };
        let result = match (left, self.outage.who(self.sim)) {
            (0, None) => "this run has no outage here".to_owned(),
            (0, Some(who)) => format!("there is no outage here for {who}"),
            _ => format!("the outage lasts only {}", tenths(left.into())),
        };
        self.causes.push(Cause {
            removal,
            proof: format!("Replayed without {it}, {result}."),
            left_ticks: left,
        });
        Ok(())
    }

    /// The ticks of outage that a replay has left, if it is much shorter.
    fn replay(&mut self, removal: &Removal) -> Tried<Option<u32>> {
        let SharedOutage {
            from,
            until,
            clients,
            worst,
            ..
        } = self.outage;
        let ticks = u32::try_from(worst.ticks).unwrap_or(u32::MAX);
        if let Some(&left) = self.results.next() {
            return Ok((left < ticks).then_some(left));
        }
        let ids = (0..CLIENTS_MAX).filter(|&it| clients.contains(Process::Client(ClientId(it))));
        let (removal, clients) = (removal.clone(), ids.collect());
        Err(Box::new(Trial {
            removal,
            from,
            until,
            ticks,
            clients,
        }))
    }
}

/// Measures what is left of an outage in a replay. It changes how the simulation counts outages, so give it a copy. Unstable.
#[derive(Debug)]
pub struct TrialRun {
    window: Range<Tick>,
    ticks: u32,
    clients: Vec<u8>,
    threshold: u64,
    /// The number of replies before the window.
    replies: u64,
}

impl TrialRun {
    /// In the original run, these `clients` had an outage in `window`, and the longest wait took `ticks`.
    #[must_use]
    pub fn new(sim: &Simulation, window: Range<Tick>, ticks: u32, clients: &[u8]) -> Self {
        let mut record = sim.simulator().world().record.borrow_mut();
        let mut threshold = 0;
        // A wait that is barely too short for an outage must not count as gone.
        if let Some(tracker) = &mut record.outages {
            threshold = tracker.threshold_ticks.into();
            tracker.threshold_ticks = tracker.threshold_ticks.min(ticks / 2);
        }
        let (clients, replies) = (clients.to_vec(), record.activity.replies);
        Self {
            window,
            ticks,
            clients,
            threshold,
            replies,
        }
    }

    /// Simulates a few ticks. The result is the most time that a client spends in outages within the window, or else all of
    /// `ticks` if that is not much less, or if nobody gets a reply.
    pub fn advance(&mut self, sim: &mut Simulation) -> Option<u32> {
        let Range { start, end } = self.window;
        let stop = if sim.now() < start { start } else { end };
        let tick = Tick(sim.now().0 + STEP_TICKS).min(stop);
        sim.advance_to(Cursor { tick, step: 0 });
        if sim.has_failed() {
            return Some(self.ticks);
        }
        let replies = sim.record().activity.replies;
        if sim.now() <= start {
            self.replies = replies;
            return None;
        }
        let (mut left, mut longest) = ([0; CLIENTS_MAX as usize], 0);
        for wait in sim
            .outages()
            .iter()
            .filter(|it| self.clients.contains(&it.client.0))
        {
            let ticks = wait.until().0.saturating_sub(wait.from.max(start).0);
            left[usize::from(wait.client.0)] += if wait.ticks > self.threshold {
                ticks
            } else {
                0
            };
            longest = longest.max(ticks);
        }
        let left = left.into_iter().fold(0, u64::max);
        if 2 * left.max(longest) > self.ticks.into() || sim.now() >= end && replies == self.replies
        {
            return Some(self.ticks);
        }
        (sim.now() >= end).then(|| u32::try_from(left).unwrap_or(self.ticks))
    }
}

/// The card of the run's longest outage, proved by replays from tick 0. It keeps its `trial` if they would take too long. Unstable.
#[must_use]
pub fn prove_worst(sim: &Simulation) -> Option<OutageCard> {
    let worst = shared_outages(sim)
        .into_iter()
        .max_by_key(|it| it.worst.ticks)?;
    let cost = sim.event_count() * worst.until.0 / sim.now().0.max(1);
    prove(sim, worst.from, EVENTS_MAX / cost.max(1))
}

pub(super) fn prove(sim: &Simulation, from: Tick, trials_max: u64) -> Option<OutageCard> {
    let mut results = Vec::new();
    loop {
        let card = outage_card(sim, from, &results)?;
        let Some(trial) = card
            .trial
            .as_ref()
            .filter(|_| (results.len() as u64) < trials_max)
        else {
            return Some(card);
        };
        let recorder = Recorder::new(Recording::ActionsOnly, 0);
        let mut replay = Simulation::new(trial.removal.run(sim.run()), recorder).ok()?;
        let mut trial_run = TrialRun::new(
            &replay,
            trial.from..trial.until,
            trial.ticks,
            &trial.clients,
        );
        results.extend(
            std::iter::repeat_with(|| trial_run.advance(&mut replay))
                .flatten()
                .next(),
        );
    }
}
