//! What is said above the steps: the headline, the setup and the caption.

use std::collections::BTreeMap;

use std::ops::Range;

use crate::explain::index::LONG_TICKS;
use vsr::ReplicaSet;
use vsr::ids::{GROUP_METADATA, Tick};

use super::candidate::Findings;
use super::cells::{ReplicaHistory, ReplicaState};
use crate::explain::index::attempts::Step;
use crate::explain::index::entries::Did;
use crate::explain::index::harms::{Fate, Harm};
use crate::explain::index::requests::Request;
use crate::explain::index::waits::{Part, Reason, length, overlap};
use crate::oracle::Invariant;
use crate::scenario::duration::duration_text;
use crate::scenario::words::join_with_and;
use crate::scenario::{GroupName, Profile, fault_sources};
use crate::sim::roles::Role;
use crate::trace::labels::{capitalised, count};
use crate::trace::rule_summary;

/// The disabled rules that the setup spells out.
const RULES_MAX: usize = 3;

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
            .commits()
            .filter(|it| it.has_effect && !entries[it.entry].is_rival)
            .count();
        match (harm.invariant(), name) {
            (_, Some(name)) if harm.fate == Some(Fate::Lost) => {
                format!("{name} was acknowledged, and then lost")
            }
            (None, _) => "acknowledged data was lost".into(),
            (Some(Invariant::ExactlyOnce), Some(name)) if executions > 1 => {
                format!(
                    "{name} was executed {}",
                    if executions == 2 {
                        "twice"
                    } else {
                        "again and again"
                    }
                )
            }
            (Some(Invariant::ExactlyOnce), Some(name))
                if self.follow.index.exchanges().any(|it| {
                    matches!(it.what, Step::LookedUp(Err(_))) && it.event.tick == harm.tick
                }) =>
            {
                format!("{name} was wrongly rejected")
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
        let was_truncated = self.follow.entry_facts().iter().any(|it| {
            matches!(it.fact.did, Did::Truncated { .. })
                && !entries[it.entry].is_rival
                && it.at.tick <= ticks.end
        });
        let is_committed = self
            .follow
            .commits()
            .any(|it| it.has_effect && !entries[it.entry].is_rival);
        let is_retry = request.answer.is_some_and(|answer| {
            let first = entries.iter().find(|it| !it.is_rival);
            first.is_some_and(|it| it.entry.checksum != answer.checksum)
        });
        let during = match self.views().filter(|it| ticks.contains(&it.tick)).count() {
            0 => "",
            1 => ", across a view change",
            _ => ", across several view changes",
        };
        let mainly = self
            .main_wait()
            .filter(|_| length(&ticks) > LONG_TICKS)
            .unwrap_or(during);
        // An outage can outlast the request that began it.
        let is_named = self.follows_write() && request.ended().is_none_or(|it| it == ticks.end);
        match (is_named, is_answered) {
            (false, true) => format!("client C{client} waited {waited} for a reply{mainly}"),
            (false, false) => format!("client C{client} has had no reply for {waited}"),
            (true, false) if request.abandoned.is_some() && is_committed => {
                format!("{name} got no reply, but was committed")
            }
            (true, false) if request.abandoned.is_some() => {
                format!("{name} got no reply, and its outcome is unknown")
            }
            (true, false) => format!("{name} has had no reply for {waited}{mainly}"),
            (true, true) if self.survived_view().is_some() => {
                format!(
                    "{name} was acknowledged, and survived {}",
                    self.survived_fault(ticks.end)
                )
            }
            (true, true) if is_retry && was_truncated => {
                format!("{name} was truncated, but its retry was acknowledged")
            }
            (true, true) if is_retry => {
                format!("{name} was left out of a new view, but its retry was acknowledged")
            }
            (true, true) => match self.longest_other_outage().filter(|it| {
                it.ticks > 2 * (ticks.end.0 - ticks.start.0) && it.until() > ticks.start
            }) {
                Some(other) => format!(
                    "{name} was acknowledged after {waited}, but client C{} {} {} for another request",
                    other.client,
                    if other.is_answered {
                        "waited"
                    } else {
                        "has waited"
                    },
                    duration_text(other.ticks)
                ),
                None if mainly.is_empty() && length(&ticks) <= LONG_TICKS => format!(
                    "{name} was acknowledged after {waited}{}",
                    self.circumstance(&ticks)
                ),
                None => format!("{name} was acknowledged after {waited}{mainly}"),
            },
        }
    }

    /// The replicas that were out of action for the whole of a brief wait, as a clause. It claims no cause.
    fn circumstance(&self, ticks: &Range<Tick>) -> String {
        let those = |is_wanted: fn(ReplicaState) -> bool| -> ReplicaSet {
            self.histories()
                .filter(|it| is_wanted(it.1.at(ticks.start)) && is_wanted(it.1.at(ticks.end)))
                .map(|it| it.0)
                .collect()
        };
        let states = [
            (those(|it| it.role == Role::Down), "down"),
            (those(|it| it.is_paused), "paused"),
            (those(|it| it.is_cut_off), "cut off"),
        ];
        let clauses = Vec::from_iter(
            states
                .iter()
                .filter(|it| !it.0.is_empty())
                .map(|(replicas, state)| format!("{replicas} {state}")),
        );
        match clauses.is_empty() {
            true => String::new(),
            false => format!(", with {}", clauses.join(", and ")),
        }
    }

    /// What a write that was acknowledged at `since` has come through by the next view.
    fn survived_fault(&self, since: Tick) -> &'static str {
        let until = self.survived_view().unwrap_or(since);
        let was_down = |history: &ReplicaHistory| {
            history
                .between(since, until)
                .any(|it| it.role == Role::Down)
        };
        match self.histories().all(|it| was_down(it.1)) {
            true => "a restart of every replica",
            false if self.views().filter(|it| it.tick >= since).count() > 1 => {
                "several view changes"
            }
            false => "a view change",
        }
    }

    /// The first view after a followed write's reply, if it has the write. Unless the write is compared with another
    /// run's, a view during its wait is the greater news.
    pub(super) fn survived_view(&self) -> Option<Tick> {
        let request = self
            .subject
            .request(self.survey)
            .filter(|_| self.follows_write() && self.subject.harm.is_none())?;
        let since = match self.subject.is_compared {
            true => request.answer?.at.tick,
            false => request.began.tick,
        };
        let start = self.views().find(|it| it.tick >= since)?;
        (start.tick >= request.answer?.at.tick && self.keeps_subject(start)?).then_some(start.tick)
    }

    /// What over half of the subject's wait was spent on, unless that is the usual timeout of a view change.
    fn main_wait(&self) -> Option<&'static str> {
        let wait = self.wait();
        let clause = |part: &Part| match &part.reason {
            Reason::NoQuorum(_) => Some(", mostly without a quorum"),
            Reason::Retry { .. } => Some(", mostly between its own retries"),
            Reason::SessionLost { .. } => Some(", mostly after losing its session"),
            Reason::Hindered(.., all)
                if all.iter().all(|it| it.is_total() && it.is_on_client_link()) =>
            {
                Some(", mostly behind a blocked link of the client")
            }
            _ => None,
        };
        let mut shares = BTreeMap::<_, u64>::new();
        self.parts.iter().find_map(|part| {
            let clause = clause(part)?;
            let share = shares.entry(clause).or_default();
            *share += length(&overlap(&part.ticks, &wait));
            (2 * *share > length(&wait)).then_some(clause)
        })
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
            setup.push("The steps follow the consensus group of the metadata.".into());
        } else if let Some(GroupName::Partition(index)) = sim.simulator().group_name(group)
            && sim.groups().len() > 2
        {
            setup.push(format!("The steps follow topic partition {index}."));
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
                    true => format!("“{}” ({})", rule_summary(rule), rule.name()),
                    false => rule.name().to_owned(),
                }
            }));
        match rules.len() {
            0 => {}
            1 => setup.push(format!("The protocol’s rule {} is disabled.", rules[0])),
            _ => setup.push(format!(
                "The protocol’s rules {} are disabled.",
                join_with_and(&rules)
            )),
        }
        for rule in run.written.iter().map(|it| it.rule) {
            let text = run.written.text(rule).unwrap_or_default();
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
}
