//! Proves the cause of an outage by replay. A fault is named only if, without it, at most half of the outage is left.
//! Only the client that waited longest is measured, since the others may have waited for other reasons.
//! Any change moves a recurring outage, so that must also hold when the timing is reseeded, while the outage stays with the fault.
//!
//! The search keeps no state. It takes the results of the trials so far, and returns what they prove and the next trial to run. So
//! the page can run trials from its memory checkpoints, and the CLI from tick 0.
//!
//! Candidates are tried in this order: random packet loss, clogs and holds, by setting their rates to zero; each fault
//! of the outage's time; all of those together, shrunk to a minimal set; then earlier faults. A lasting fault may bring
//! an outage only now and then, so the last trials count every outage since the faults last changed. Reseeding changes packet
//! delays, disk latencies, task order and backoff, while the load and the random faults keep their draws.

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::events::protocol::{EnterCause, ProtocolEvent};
use vsr::ids::{GroupId, Tick};

use super::removal::{PACKET_LOSS, RATES, Removal, Suspect, joint_label, whole_script};
use super::trial::Trial;
use crate::explain::account::place;
use crate::explain::footprint::past_label;
use crate::explain::index::quorum::QuorumLosses;
use crate::explain::outage::{SharedOutage, shared_outages, tenths};
use crate::explain::select::outage::{Fact, facts, facts_text};
use crate::run::Simulation;
use crate::scenario::Verb;
use crate::scenario::duration::duration_text;
use crate::scenario::duration::time_text;
use crate::scenario::fault::Impact;
use crate::sim::faults::incidents::Incident;
use crate::trace::labels::capitalised;
use crate::trace::{EventKind, PacketOutcome};

/// How many faults of the outage's time are tried, and how many earlier ones.
const CURRENT_MAX: usize = 10;
const EARLIER_MAX: usize = 4;
const CAUSES_MAX: usize = 3;
/// A cause must hold in this many reseeded runs, and may fail in one more.
const CONFIRMATIONS: u32 = 3;

/// An outage's facts, and the causes proved so far.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct OutageCard {
    /// Such as `No reply for 5.6 s`.
    pub(crate) title: String,
    pub from: Tick,
    /// When the longest wait began.
    since: Tick,
    /// Those of the client that waited longest.
    pub facts: Vec<Fact>,
    /// Each is proved by itself. The one that leaves least of the outage is first.
    pub causes: Vec<Cause>,
    /// The next replay, or null if the search is over.
    pub trial: Option<Trial>,
    /// The group of the longest wait.
    group: GroupId,
    /// Whether the run has forgotten faults of that time, which no replay can then leave out.
    pub is_forgotten: bool,
}

/// Faults without which an outage is gone, or much shorter.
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

/// The card of the outage that began at `from`, as of now. `results` are those of the trials that it has asked for so far.
#[must_use]
pub fn outage_card(sim: &Simulation, from: Tick, results: &[u32]) -> Option<OutageCard> {
    let card = search(sim, sim.simulator().story_ticks(), from, results)?;
    if card.trial.is_some() || card.causes.is_empty() {
        return Some(card);
    }
    // Trials stop at the outage's end, but a visitor can watch the run without the cause for longer.
    search(sim, &whole_script(sim), from, results)
}

/// Like [`outage_card`], given the ticks of the story's actions.
pub(crate) fn search(
    sim: &Simulation,
    script: &[Tick],
    from: Tick,
    results: &[u32],
) -> Option<OutageCard> {
    let outage = shared_outages(sim)
        .into_iter()
        .rfind(|it| it.from == from)?;
    let threshold = sim.record().outages.as_ref()?.threshold_ticks.into();
    let mut search = Search {
        sim,
        outage,
        measured_from: from,
        threshold,
        script,
        results,
        asked: Vec::new(),
        causes: Vec::new(),
    };
    let trial = search.run().err().map(|it| *it);
    let incidents = &sim.simulator().fault_log().incidents;
    let is_forgotten = incidents.forgotten_until >= Some(search.before());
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
        facts: facts(sim, &outage.worst, outage.from..outage.until, &proved),
        causes,
        trial,
        group: outage.worst.group,
        is_forgotten,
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
    /// The tick from which trials count outages.
    measured_from: Tick,
    threshold: u64,
    script: &'a [Tick],
    results: &'a [u32],
    /// The arguments of the replays that `results` belong to.
    asked: Vec<(Vec<Suspect<'a>>, [Tick; 2], u32)>,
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
        let mut all = [rates, current.clone()].concat();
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
        match self.causes.is_empty() {
            true => self.try_lasting(current),
            false => Ok(()),
        }
    }

    /// Counts every outage since the faults last changed, and tries each fault whose end would then have avoided them.
    fn try_lasting(&mut self, suspects: Vec<Suspect<'a>>) -> Tried<()> {
        let settled = self.settled_at();
        if settled.0 + self.threshold >= self.before().0 {
            return Ok(());
        }
        self.measured_from = Tick(settled.0 + self.threshold);
        for suspect in suspects {
            let Suspect::Incident(incident) = suspect else {
                continue;
            };
            let ended = [Suspect::Remainder(incident, settled)];
            if self.causes.len() < CAUSES_MAX
                && incident.from < settled
                && self.replay(&ended, settled, 0)? == Some(0)
            {
                self.try_together(vec![suspect])?;
            }
        }
        Ok(())
    }

    /// Just after the last start or end of a fault before the outage, and after any other outage that came with it.
    fn settled_at(&self) -> Tick {
        let incidents = self.sim.simulator().fault_log().incidents.iter();
        let changes = incidents.flat_map(|it| [Some(it.from), it.until]).flatten();
        let changed = changes
            .filter(|&it| it < self.outage.from)
            .max()
            .unwrap_or_default();
        let outages = shared_outages(self.sim).into_iter();
        let ends = outages
            .filter(|it| it.from.0 <= changed.0 + self.threshold)
            .map(|it| it.until);
        Tick(ends.fold(changed, Tick::max).0 + 1)
    }

    /// Shortly before the outage.
    fn before(&self) -> Tick {
        Tick(self.outage.from.0.saturating_sub(self.threshold).max(1))
    }

    /// The rates, the faults of the outage's time and the earlier ones, each with the nearest to its start first.
    fn suspects(&self) -> (Vec<Suspect<'a>>, Vec<Suspect<'a>>, Vec<Suspect<'a>>) {
        let SharedOutage { from, until, .. } = self.outage;
        let record = self.sim.record();
        let is_noisy = record
            .activity
            .brief_faults
            .may_have_any(self.before(), until);
        let rates = (0..RATES.len()).filter(|_| is_noisy);
        let rates = rates.map(|index| Suspect::Rate(index, self.before()));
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

    /// Whether a fault is new, cost the quorum, or undoing it just before the outage helps. Another old one may only
    /// have decided who is primary.
    fn matters_now(&mut self, suspect: Suspect<'a>) -> Tried<bool> {
        let before = self.before();
        let Suspect::Incident(incident) = suspect else {
            return Ok(true);
        };
        if incident.from >= before
            || QuorumLosses::of(self.sim, &self.outage.worst).involve(incident)
        {
            return Ok(true);
        }
        Ok(self
            .replay(&[Suspect::Remainder(incident, before)], before, 0)?
            .is_some())
    }

    /// If leaving out all the suspects helps, records a smallest set of them that does, provided that reseeding confirms it.
    fn try_together(&mut self, mut suspects: Vec<Suspect<'a>>) -> Tried<()> {
        if suspects.is_empty() {
            return Ok(());
        }
        let Some(mut left) = self.replay(&suspects, start_of(&suspects), 0)? else {
            return Ok(());
        };
        while let Some(fewer) = self.drop_one(&suspects)? {
            (suspects, left) = fewer;
        }
        if !self.survives_reseeding(&suspects)? {
            return Ok(());
        }
        let worst = self.outage.worst;
        let (client, place) = (worst.client, place(self.sim, worst.group));
        let it = if suspects.len() == 1 {
            "it"
        } else {
            "all of these"
        };
        let result = match (left, self.outage.from.0 - self.measured_from.0) {
            (0, 0) => format!("C{client} has no outage here{place}"),
            (0, earlier) => format!(
                "C{client} has no outage here{place}, or in the {} before",
                duration_text(earlier)
            ),
            (_, 0) => format!(
                "C{client}’s outage here{place} lasts only {}",
                tenths(left.into())
            ),
            _ => return Ok(()),
        };
        let mut removal = Removal::of(self.sim, self.script, &suspects, start_of(&suspects));
        removal.label = joint_label(&suspects, &|it| self.name(it, &suspects));
        self.causes.push(Cause {
            removal,
            proof: format!("Replayed without {it}, {result}."),
            left_ticks: left,
        });
        Ok(())
    }

    /// The suspects but one, the last if possible, if leaving out those still helps, and the ticks of outage that are then left.
    fn drop_one(&mut self, suspects: &[Suspect<'a>]) -> Tried<Option<(Vec<Suspect<'a>>, u32)>> {
        for index in (0..suspects.len()).rev() {
            let fewer = all_but(suspects, index);
            if !fewer.is_empty()
                && let Some(left) = self.replay(&fewer, start_of(&fewer), 0)?
            {
                return Ok(Some((fewer, left)));
            }
        }
        Ok(None)
    }

    /// Names a fault of a cause, with its tick if the card has another by that name.
    fn name(&self, incident: &Incident, cause: &[Suspect]) -> String {
        let label = past_label(incident);
        let mut others = self.sim.simulator().fault_log().incidents.iter();
        let has_twin = others.any(|it| {
            let is_on_card = it.overlaps(self.outage.from, self.outage.until)
                || cause.contains(&Suspect::Incident(it));
            it != incident && is_on_card && past_label(it) == label
        });
        let record = self.sim.record();
        let stepped_down = record
            .facts
            .notable(&self.outage.worst)
            .into_iter()
            .find_map(|event| match event.decision()? {
                (
                    at,
                    ProtocolEvent::ViewEntered {
                        cause: EnterCause::StepDown,
                        ..
                    },
                ) if event.tick >= incident.from => {
                    let mut verbs = incident.origins.iter().map(|it| it.action.verb);
                    verbs
                        .any(|it| it == Verb::StepDown(at))
                        .then(|| format!("R{at} stepped down"))
                }
                _ => None,
            });
        let name = stepped_down.unwrap_or(label);
        match has_twin {
            true => format!("{name} at {}", time_text(incident.from)),
            false => name,
        }
    }

    fn survives_reseeding(&mut self, suspects: &[Suspect<'a>]) -> Tried<bool> {
        let (mut passed, mut failed) = (0, 0);
        while passed < CONFIRMATIONS && failed <= 1 {
            match self.holds_with_salt(suspects, passed + failed + 1)? {
                true => passed += 1,
                false => failed += 1,
            }
        }
        Ok(passed == CONFIRMATIONS)
    }

    /// Whether, with other timing, each suspect still brings an outage, and leaving them all out still halves it.
    fn holds_with_salt(&mut self, suspects: &[Suspect<'a>], salt: u32) -> Tried<bool> {
        let (start, mut shortest) = (start_of(suspects), self.outage.worst.ticks);
        for (index, suspect) in suspects.iter().enumerate() {
            // With other timing, random loss hits other packets. The client's lost packet is the evidence instead.
            let is_evident =
                matches!(suspect, Suspect::Rate(PACKET_LOSS, _)) && self.has_lost_client_packet();
            if !is_evident
                && let Some(ticks) = self.replay(&all_but(suspects, index), start, salt)?
            {
                shortest = shortest.min(ticks.into());
                if shortest <= self.threshold {
                    return Ok(false);
                }
            }
        }
        let left = self.replay(suspects, start, salt)?;
        Ok(left.is_some_and(|ticks| 2 * u64::from(ticks) <= shortest))
    }

    fn has_lost_client_packet(&self) -> bool {
        let record = self.sim.record();
        let mut facts = record.facts.notable(&self.outage.worst).into_iter();
        facts.any(|it| {
            matches!(
                it.kind,
                EventKind::Ended {
                    fate: PacketOutcome::Lost,
                    ..
                }
            )
        })
    }

    /// The ticks of outage that a replay has left, if it is much shorter. A positive `salt` reseeds it after tick `start`.
    fn replay(&mut self, without: &[Suspect<'a>], start: Tick, salt: u32) -> Tried<Option<u32>> {
        let (from, SharedOutage { until, worst, .. }) = (self.measured_from, self.outage);
        let ticks = u32::try_from(worst.ticks).unwrap_or(u32::MAX);
        let key = (without.to_vec(), [from, start], salt);
        let known = self.asked.iter().position(|it| *it == key);
        let index = known.unwrap_or_else(|| {
            self.asked.push(key);
            self.asked.len() - 1
        });
        if let Some(&left) = self.results.get(index) {
            return Ok((left < ticks).then_some(left));
        }
        Err(Box::new(Trial {
            removal: Removal::of(self.sim, self.script, without, start),
            from,
            until,
            ticks,
            clients: vec![worst.client.0],
            group: Some(worst.group),
            salt,
        }))
    }
}

fn start_of(suspects: &[Suspect]) -> Tick {
    suspects
        .iter()
        .map(|it| it.start())
        .min()
        .unwrap_or_default()
}

fn all_but<'a>(suspects: &[Suspect<'a>], index: usize) -> Vec<Suspect<'a>> {
    [&suspects[..index], &suspects[index + 1..]].concat()
}
