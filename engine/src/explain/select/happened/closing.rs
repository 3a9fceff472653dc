//! The closing sentences: what the clients saw in all, other harms, and the state at the end.

use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::ids::{Process, Tick};

use super::candidate::{Candidate, Findings, Rank};
use super::types::SentenceKind;
use crate::diagnosis::{Blocker, obstacle};
use crate::explain::index::LONG_TICKS;
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::harms::Harm;
use crate::explain::index::requests::Request;
use crate::explain::outage::shared_outages;
use crate::oracle::Invariant;
use crate::scenario::duration::duration_text;
use crate::scenario::duration::time_text;
use crate::scenario::fault_sources;
use crate::scenario::words::join_with_and;
use crate::trace::labels::process;
use crate::trace::outage::Wait;

/// The other violations that the closing step names.
const HARMS_MAX: usize = 2;

impl Findings<'_> {
    /// The sentences of the closing step. There are none if the steps leave nothing out.
    pub(super) fn closing(&self) -> Vec<String> {
        let (harm, end) = (
            self.subject.harm.as_ref(),
            self.survey.end_of(self.subject.group),
        );
        let is_safety = harm
            .and_then(Harm::invariant)
            .is_some_and(|it| !it.is_liveness());
        // Other waits say little beside a request's safety violation that ends the run.
        let is_cut_short = is_safety
            && self.subject.request(self.survey).is_some()
            && end.0 <= self.outcome_at().0 + MOMENT_TICKS;
        let mut sentences = Vec::new();
        if !is_cut_short {
            sentences.extend(self.open_wait());
            sentences.extend(self.other_outages());
            sentences.extend(self.undisturbed_clients());
        }
        if harm.is_none() && !sentences.is_empty() && self.obstacle().is_none() {
            sentences.extend(self.unchanged_view());
        }
        sentences.extend(self.other_harms());
        // With random faults, the end is any moment.
        let is_end_telling =
            harm.is_some() || self.open_wait().is_some() || !self.survey.has_random_faults();
        if end < self.survey.now() {
            let when = if harm.is_some_and(|it| it.tick > end) {
                "had been"
            } else {
                "was then"
            };
            sentences.push(format!("The topic partition {when} deleted."));
        } else if is_end_telling && !is_safety {
            sentences.extend(self.final_state());
        }
        if self.has_untold_actions {
            sentences.push("The run’s later actions are too far ahead to be told.".into());
        }
        sentences
    }

    /// What the clients saw of faults, or of a violation without a request, if they had no outage.
    fn undisturbed_clients(&self) -> Option<String> {
        let (survey, requests) = (self.survey, &self.survey.requests.all);
        let is_worth_saying = match self.subject.harm {
            Some(ref harm) => {
                self.subject.request(survey).is_none()
                    && harm.invariant().is_some_and(Invariant::is_liveness)
            }
            None => !survey.faults.incidents.is_empty() && self.open_wait().is_none(),
        };
        if !is_worth_saying || !survey.sim.record().outages().is_empty() {
            return None;
        }
        let waited = |it: &Request| it.ended().unwrap_or(survey.now()).0 - it.began.tick.0;
        let longest = requests.iter().max_by_key(|it| waited(it))?;
        let longest = match waited(longest) {
            ticks @ ..=LONG_TICKS => {
                format!("No client waited more than {}.", duration_text(ticks))
            }
            ticks => format!(
                "The longest wait was C{}’s, of {}.",
                longest.client,
                duration_text(ticks)
            ),
        };
        let idle = survey.faults.incidents.iter().find_map(|incident| {
            let mut senders = incident
                .targets
                .iter()
                .map(|it| it.0)
                .filter(|it| it.replica().is_none());
            let is_active =
                |it: &Request| incident.overlaps(it.began.tick, it.ended().unwrap_or(survey.now()));
            senders.find(|&sender| {
                !requests
                    .iter()
                    .any(|it| Process::Client(it.client) == sender && is_active(it))
            })
        });
        let idle =
            idle.map(|it| format!(" {} sent nothing while its links had a fault.", process(it)));
        Some(longest + &idle.unwrap_or_default())
    }

    fn unchanged_view(&self) -> Option<String> {
        let (survey, group) = (self.survey, self.subject.group);
        if survey.faults.incidents.is_empty() || survey.views.iter().any(|it| it.group == group) {
            return None;
        }
        let has_served = fault_sources(survey.sim.run()).next().is_none()
            && self.horizon == survey.now()
            && self.spans.is_unhindered();
        Some(match self.primary_before(self.horizon) {
            _ if survey.sim.record().progress(group).entered.0 > Tick(0) => {
                "No new view started.".into()
            }
            Some(primary) if has_served => {
                let voters = survey.sim.simulator().voters(group);
                let (need, members) = (voters.quorums.replication, voters.members.len());
                format!(
                    "R{primary} could always reach a quorum, any {need} of {members}. There was no view change."
                )
            }
            _ => "There was no view change.".into(),
        })
    }

    fn open_wait(&self) -> Option<String> {
        let (ticks, is_answered) = self.subject.wait(self.survey)?;
        let client = self.subject.request(self.survey)?.client;
        let waited = duration_text(ticks.end.0 - ticks.start.0);
        let is_given_up =
            self.subject.outage.is_none() && self.subject.request(self.survey)?.abandoned.is_some();
        (!is_answered && !is_given_up && ticks.end == self.survey.now())
            .then(|| format!("C{client} is still waiting, after {waited}."))
    }

    /// Whether an outage is, more or less, the subject's wait. Clients that wait together have one outage.
    fn is_subjects(&self, outage: &Wait) -> bool {
        let own = self.subject.wait(self.survey).unwrap_or_default().0;
        let slack = outage.ticks / 2;
        own.start.0 <= outage.from.0 + slack && outage.until().0 <= own.end.0 + slack
    }

    /// The longest outage, unless it is the subject's.
    pub(super) fn longest_other_outage(&self) -> Option<Wait> {
        let longest = self
            .survey
            .sim
            .record()
            .outages()
            .into_iter()
            .rev()
            .max_by_key(|it| it.ticks);
        longest.filter(|it| !self.is_subjects(it))
    }

    /// For a typed write, the run's longest wait, if that is for another request in the same group.
    pub(super) fn other_wait(&self) -> Option<Wait> {
        let own = self
            .subject
            .request(self.survey)
            .filter(|it| it.text().is_some() && self.subject.harm.is_none())?;
        self.longest_other_outage()
            .filter(|it| it.group == own.group)
    }

    /// The reply that ended that wait, if it was another client's.
    pub(super) fn other_reply(&self) -> Option<Candidate> {
        let wait = self.other_wait().filter(|it| {
            it.is_answered
                && it.until() <= self.horizon
                && Some(it.client) != self.follow.index.client
        })?;
        let mut own = self
            .survey
            .requests
            .all
            .iter()
            .filter(|it| (it.client, it.group) == (wait.client, wait.group));
        let answer = own.find_map(|it| it.answer.filter(|it| it.at.tick == wait.until()))?;
        let text = format!(
            "Another client, C{}, was served again after waiting {}",
            wait.client,
            duration_text(wait.ticks)
        );
        Some(Candidate::of_event(
            SentenceKind::OtherReply,
            Rank::Decisive,
            answer.at,
            text,
        ))
    }

    fn other_outages(&self) -> Option<String> {
        let mut outages = self.survey.sim.record().outages();
        if outages.iter().all(|it| self.is_subjects(it)) {
            return None;
        }
        sort_by_key(&mut outages, |it| it.from);
        let (times, mut ticks, mut end) = (shared_outages(&self.survey.sim).len(), 0, Tick(0));
        for outage in &outages {
            ticks += outage.until().0.saturating_sub(outage.from.max(end).0);
            end = end.max(outage.until());
        }
        let untold = self
            .longest_other_outage()
            .filter(|_| self.other_reply().is_none());
        let longest = untold.map(|wait| {
            let (client, waited, from) =
                (wait.client, duration_text(wait.ticks), time_text(wait.from));
            match (wait.is_answered, times) {
                (true, 1) => format!("Client C{client} waited {waited} for a reply, from {from}."),
                (true, _) => format!("The longest wait was C{client}’s, of {waited} from {from}."),
                (false, _) => format!("Client C{client} has had no reply for {waited}."),
            }
        });
        let (ticks, run) = (duration_text(ticks), duration_text(self.survey.now().0));
        let each = match outages.len() {
            waits if waits > times => format!(", in which clients had {waits} long waits"),
            _ => String::new(),
        };
        let total = (times > 1).then(|| {
            format!(
                "The run had {times} outages{each}: some client was without service for {ticks} of {run}."
            )
        });
        total
            .into_iter()
            .chain(longest)
            .reduce(|total, longest| format!("{total} {longest}"))
    }

    fn other_harms(&self) -> Option<String> {
        let (harms, own) = (&self.survey.harms, self.subject.harm.as_ref());
        let others = harms
            .violations
            .iter()
            .chain(harms.loss.as_ref().filter(|_| harms.violations.is_empty()));
        // Two invariants can report the loss of one op.
        let is_loss = |it: &Harm| it.invariant().is_some_and(Invariant::reports_lost_op);
        let is_same = |it: &Harm, own: &Harm| {
            it.invariant() == own.invariant() || is_loss(it) && is_loss(own) && it.tick == own.tick
        };
        let others = others.filter(|it| own.is_none_or(|own| !is_same(it, own)));
        let names = Vec::from_iter(others.map(|harm| {
            let name = harm
                .invariant()
                .map_or("a loss of acknowledged data".into(), |it| {
                    format!("a violation of {} ({})", it.name(), it.id())
                });
            let is_apart = own.is_none_or(|own| own.tick.0.abs_diff(harm.tick.0) > MOMENT_TICKS);
            if is_apart {
                format!("{name} at {}", time_text(harm.tick))
            } else {
                name
            }
        }));
        let also = if own.is_some() { " also" } else { "" };
        match names.len() {
            0 => None,
            1..=HARMS_MAX => Some(format!("There was{also} {}.", join_with_and(&names))),
            total => Some(format!(
                "There was{also} {}, and {} more.",
                names[0],
                total - 1
            )),
        }
    }

    pub(super) fn obstacle(&self) -> Option<Blocker> {
        obstacle(self.survey.sim.simulator(), self.subject.group)
    }

    /// What blocks the group at the end, and which replicas are behind.
    fn final_state(&self) -> Option<String> {
        let (sim, group) = (&self.survey.sim, self.subject.group);
        let blocker = self.obstacle();
        let mut clauses = Vec::from_iter(blocker.map(|it| it.clause()));
        let behind: ReplicaSet = sim
            .members_in(group)
            .iter()
            .filter(|&id| self.follow.followed.read(sim, id, None).is_behind)
            .collect();
        if !behind.is_empty() {
            let are = if behind.len() == 1 { "is" } else { "are" };
            clauses.push(format!("{behind} {are} still behind"));
        }
        (!clauses.is_empty()).then(|| format!("At the end, {}.", clauses.join("; ")))
    }
}
