//! What is said of the run as a whole: the headline, the setup and the closing step.

use super::beat::{Findings, MOMENT_TICKS};
use super::harm::{Fate, Harm};
use super::requests::Request;
use super::text::seconds;
use crate::collections::sort_by_key;
use crate::diagnosis::membership::{group_name, inspect_running};
use crate::diagnosis::{Blocker, Obstacle};
use crate::ids::{GROUP_METADATA, Tick};
use crate::oracle::Invariant;
use crate::scenario::Profile;
use crate::scenario::duration::duration_text;
use crate::scenario::fault_sources;
use crate::scenario::words::join_with_and;
use crate::trace::labels::{capitalised, count};
use crate::trace::outage::Wait;
use crate::trace::rule_summary;
use crate::vsr::ReplicaSet;

/// The disabled rules that the setup spells out.
const RULES_MAX: usize = 3;

/// The lagging replicas whose waits the closing step quotes.
const BLOCKERS_MAX: usize = 2;

/// The other violations that the closing step names.
const HARMS_MAX: usize = 2;

impl Findings<'_> {
    pub(super) fn headline(&self) -> String {
        let request = self.subject.request(self.survey);
        capitalised(match (&self.subject.harm, request) {
            (Some(harm), _) => self.harm_headline(harm),
            (None, Some(request)) => self.request_headline(request),
            (None, None) => match self.survey.faults.incidents.len() {
                0 => "nothing has gone wrong".into(),
                _ if self.obstacle().is_some() => {
                    "no primary can commit, but no client has noticed yet".into()
                }
                1 => "no client noticed the fault".into(),
                _ => "no client noticed the faults".into(),
            },
        })
    }

    fn harm_headline(&self, harm: &Harm) -> String {
        let name = self.subject.name(self.survey);
        let entries = &self.follow.followed.entries;
        let executions = self
            .follow
            .commits
            .iter()
            .filter(|it| it.has_effect && !entries[it.entry].is_rival);
        match (harm.invariant(), name) {
            (_, Some(name)) if harm.fate == Some(Fate::Lost) => {
                format!("{name} was acknowledged, and then lost")
            }
            (None, _) => "acknowledged data was lost".into(),
            (Some(Invariant::ExactlyOnce), Some(name)) if executions.count() > 1 => {
                format!("{name} was executed twice")
            }
            (_, Some(name)) if matches!(harm.fate, Some(Fate::Missed(_))) => {
                format!("{name} was acknowledged, but a later read missed it")
            }
            (Some(invariant), _) => invariant.breach().into(),
        }
    }

    fn request_headline(&self, request: &Request) -> String {
        let (ticks, is_answered) = self.subject.wait(self.survey).unwrap_or_default();
        let (client, name, waited) = (
            request.client,
            request.name(),
            duration_text(ticks.end.0 - ticks.start.0),
        );
        let entries = &self.follow.followed.entries;
        let was_truncated = self
            .follow
            .truncations
            .iter()
            .any(|it| !entries[it.0].is_rival);
        let is_retry = request.answer.is_some_and(|answer| {
            let first = entries.iter().find(|it| !it.is_rival);
            first.is_some_and(|it| it.entry.checksum != answer.checksum)
        });
        let views = || {
            self.survey
                .views
                .iter()
                .filter(|it| it.group == request.group && it.tick <= self.horizon)
        };
        let during = match views().filter(|it| ticks.contains(&it.tick)).count() as u64 {
            0 => String::new(),
            1 => ", across a view change".into(),
            changes => format!(", across {}", count(changes, "view change")),
        };
        // An outage can outlast the request that began it.
        let text = request
            .text()
            .filter(|_| request.ended().is_none_or(|it| it == ticks.end));
        match (text, is_answered) {
            (None, true) => format!("client C{client} waited {waited} for a reply{during}"),
            (None, false) => format!("client C{client} has had no reply for {waited}"),
            (Some(_), false) if request.abandoned.is_some() => {
                format!("{name} got no reply, and its outcome is unknown")
            }
            (Some(_), false) => format!("{name} has had no reply for {waited}"),
            (Some(_), true) if is_retry && was_truncated => {
                format!("{name} was truncated, but its retry was acknowledged")
            }
            (Some(_), true) if is_retry => {
                format!("{name} was left out of a new view, but its retry was acknowledged")
            }
            (Some(_), true) if during.is_empty() && views().any(|it| it.tick >= ticks.end) => {
                format!("{name} was acknowledged after {waited}, and survived a view change")
            }
            (Some(_), true) => format!("{name} was acknowledged after {waited}{during}"),
        }
    }

    pub(super) fn setup(&self) -> Vec<String> {
        let (sim, group) = (&self.survey.sim, self.subject.group);
        let run = sim.run();
        let [replicas, clients] = [
            (run.cluster.replicas, "replica"),
            (run.cluster.clients, "client"),
        ]
        .map(|(number, noun)| count(number.into(), noun));
        let mut setup = vec![format!("{replicas} (R) and {clients} (C).")];
        if group == GROUP_METADATA {
            setup.push("This is the metadata group.".into());
        } else if sim.groups().len() > 2 && sim.groups().contains(&group) {
            setup.push(format!(
                "This is topic partition {}.",
                group_name(sim.simulator(), group)
            ));
        }
        let sources = Vec::from_iter(fault_sources(run).map(|it| it.label().to_ascii_lowercase()));
        match run.faults.profile {
            Profile::None if sources.is_empty() => {}
            Profile::None => setup.push(format!("Random faults: {}.", join_with_and(&sources))),
            profile => setup.push(format!(
                "Random faults of the profile “{}”.",
                profile.name()
            )),
        }
        let rules =
            Vec::from_iter(run.mutations.iter().enumerate().map(|(index, rule)| {
                match index < RULES_MAX {
                    true => format!("{} ({})", rule.name(), rule_summary(rule)),
                    false => rule.name().to_owned(),
                }
            }));
        match rules.len() {
            0 => {}
            1 => setup.push(format!("A protocol rule is disabled: {}.", rules[0])),
            _ => setup.push(format!(
                "Protocol rules are disabled: {}.",
                join_with_and(&rules)
            )),
        }
        for rule in run.mutations.written.iter().map(|it| it.rule) {
            let text = run.mutations.written.text(rule).unwrap_or_default();
            setup.push(format!("The {} rule is written as “{text}”.", rule.name()));
        }
        let members = run.first_view().members(run.cluster.replicas).len();
        setup.extend(
            run.quorums()
                .warning("Unsafe quorums", members)
                .map(|it| it + "."),
        );
        setup
    }

    pub(super) fn caption(&self) -> String {
        match self.subject.name(self.survey) {
            Some(name) => format!("Each replica’s role, and its copy of {name}"),
            None => "Each replica’s role".into(),
        }
    }

    /// The sentences of the closing step. There are none if the steps leave nothing out.
    pub(super) fn closing(&self) -> Vec<String> {
        let harm = self.subject.harm.as_ref();
        // The clients' waits say little beside a safety violation that ends the run.
        let is_safety = harm
            .and_then(Harm::invariant)
            .is_some_and(|it| !it.is_liveness());
        let is_cut_short = is_safety && self.survey.now().0 <= self.outcome_at().0 + MOMENT_TICKS;
        let waits = self.open_wait().into_iter().chain(self.other_outages());
        let mut sentences = Vec::from_iter(waits.filter(|_| !is_cut_short));
        let has_views = self
            .survey
            .views
            .iter()
            .any(|it| it.group == self.subject.group);
        let has_faults = !self.survey.faults.incidents.is_empty();
        if has_faults
            && !has_views
            && harm.is_none()
            && (self.subject.target.is_none() || !sentences.is_empty())
        {
            let has_begun = self
                .survey
                .sim
                .record()
                .progress(self.subject.group)
                .entered
                .0
                > Tick(0);
            sentences.push(
                if has_begun {
                    "No new view started."
                } else {
                    "There was no view change."
                }
                .into(),
            );
        }
        sentences.extend(self.other_harms());
        // With random faults, the end is any moment.
        let is_end_telling =
            harm.is_some() || self.open_wait().is_some() || !self.survey.has_random_faults();
        sentences.extend(self.final_state().filter(|_| is_end_telling && !is_safety));
        sentences
    }

    fn open_wait(&self) -> Option<String> {
        let (ticks, is_answered) = self.subject.wait(self.survey)?;
        let client = self.subject.request(self.survey)?.client;
        let waited = duration_text(ticks.end.0 - ticks.start.0);
        (!is_answered && ticks.end == self.survey.now())
            .then(|| format!("C{client} is still waiting, after {waited}."))
    }

    fn other_outages(&self) -> Option<String> {
        let mut outages = self.survey.sim.record().outages();
        let own = self
            .subject
            .wait(self.survey)
            .map(|it| it.0)
            .unwrap_or_default();
        // Clients that wait together have one outage.
        let is_told = |it: &Wait| {
            let slack = it.ticks / 2;
            own.start.0 <= it.from.0 + slack && it.until().0 <= own.end.0 + slack
        };
        if outages.iter().all(is_told) {
            return None;
        }
        let longest = *outages.iter().rev().max_by_key(|it| it.ticks)?;
        sort_by_key(&mut outages, |it| it.from);
        let (mut times, mut ticks, mut end) = (0, 0, Tick(0));
        for outage in &outages {
            times += u64::from(times == 0 || outage.from >= end);
            ticks += outage.until().0.saturating_sub(outage.from.max(end).0);
            end = end.max(outage.until());
        }
        let (client, waited) = (longest.client, duration_text(longest.ticks));
        let of_longest = match (longest.is_answered, times) {
            _ if is_told(&longest) => None,
            (true, 1) => Some(format!(
                "Also in this run, client C{client} waited {waited} for a reply."
            )),
            (true, _) => Some(format!("The longest wait was C{client}’s, of {waited}.")),
            (false, _) => Some(format!("Client C{client} has had no reply for {waited}.")),
        };
        let (ticks, run) = (duration_text(ticks), duration_text(self.survey.now().0));
        let total = (times > 1).then(|| {
            format!("The run had {times} outages, with {ticks} of {run} without service.")
        });
        total
            .into_iter()
            .chain(of_longest)
            .reduce(|total, longest| format!("{total} {longest}"))
    }

    fn other_harms(&self) -> Option<String> {
        let (harms, own) = (&self.survey.harms, self.subject.harm.as_ref());
        let others = harms
            .violations
            .iter()
            .chain(harms.loss.as_ref().filter(|_| harms.violations.is_empty()));
        let others = others.filter(|it| own.is_none_or(|own| own.invariant() != it.invariant()));
        let names = Vec::from_iter(others.map(|harm| {
            let name = harm
                .invariant()
                .map_or("a loss of acknowledged data".into(), |it| {
                    format!("a violation of {} ({})", it.name(), it.id())
                });
            let is_apart = own.is_none_or(|own| own.tick.0.abs_diff(harm.tick.0) > MOMENT_TICKS);
            if is_apart {
                format!("{name} at {}", seconds(harm.tick))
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

    fn obstacle(&self) -> Option<Obstacle> {
        Obstacle::of(self.survey.sim.simulator(), self.subject.group, None)
    }

    /// What blocks the group at the end, and what the replicas that are behind are waiting for.
    fn final_state(&self) -> Option<String> {
        let (sim, group) = (&self.survey.sim, self.subject.group);
        let blocker = self.obstacle().map(|it| it.blocker);
        let mut clauses = Vec::from_iter(blocker.map(|it| it.clause()));
        let (progress, mut behind, mut blockers) =
            (sim.record().progress(group), ReplicaSet::NONE, Vec::new());
        inspect_running(
            sim.simulator(),
            group,
            sim.members_in(group),
            &mut |id, replica| {
                if progress.lag(replica.complete_through(), sim.now()) > 0 {
                    behind.insert(id);
                    Blocker::of_replica(replica)
                        .into_iter()
                        .filter(|it| {
                            !it.is_routine() && blocker.is_none_or(|known| known.kind != it.kind)
                        })
                        .for_each(|it| it.add_to(&mut blockers));
                }
            },
        );
        if !behind.is_empty() {
            let are = if behind.len() == 1 { "is" } else { "are" };
            let awaited = Vec::from_iter(blockers.iter().take(BLOCKERS_MAX).map(Blocker::clause))
                .join(", and ");
            let colon = if awaited.is_empty() { "" } else { ": " };
            clauses.push(format!("{behind} {are} still behind{colon}{awaited}"));
        }
        (!clauses.is_empty()).then(|| format!("At the end, {}.", clauses.join("; ")))
    }
}
