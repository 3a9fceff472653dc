//! Chooses what a run is told as the life of.

use std::ops::Range;

use vsr::ids::{ClientId, GROUP_PARTITION_0, GroupId, Tick};
use vsr::machine::codec::escaped;

use crate::error::InputError;
use crate::explain::index::harms::{Harm, SubjectRef};
use crate::explain::index::requests::{Entry, Purpose, Request};
use crate::explain::index::survey::Survey;
use crate::oracle::Invariant;
use crate::scenario::duration::duration_text;
use crate::trace::outage::Wait;

/// With deduplication disabled, every retry is an entry. Later ones are not followed, except the one that is answered.
const ENTRIES_MAX: usize = 16;

const LEAD_UP_TICKS: u64 = 1_500;

/// What the reader asks about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Question {
    Run,
    Violation(Invariant),
    Loss,
    /// The id of a scripted request.
    Write(u32),
    /// The longest outage of a group that includes this tick.
    Outage(GroupId, Tick),
    /// The client's request of this kind that began nearest to the tick.
    Request(GroupId, ClientId, Purpose, Tick),
}

impl Question {
    pub(super) fn parse(text: &str, group: GroupId) -> Result<Self, InputError> {
        let question = match text.split_once('.') {
            None if text == "run" => Some(Self::Run),
            None if text == "loss" => Some(Self::Loss),
            None => {
                (Invariant::CHECKED.into_iter().find(|it| it.id() == text)).map(Self::Violation)
            }
            Some(("write", id)) => id.parse().ok().map(Self::Write),
            Some(("outage", tick)) => tick.parse().ok().map(|it| Self::Outage(group, Tick(it))),
            Some(("request", rest)) => Self::parse_request(rest),
            Some(_) => None,
        };
        question.ok_or_else(|| {
            InputError::new(
                "subject",
                text,
                "run, loss, an invariant such as I4, write.ID, outage.TICK or request.GROUP.CLIENT.KIND.TICK",
            )
        })
    }

    fn parse_request(text: &str) -> Option<Self> {
        let [group, client, purpose, tick] = Vec::from_iter(text.split('.'))[..] else {
            return None;
        };
        let purpose = Purpose::ALL.into_iter().find(|it| it.key() == purpose)?;
        Some(Self::Request(
            GroupId(group.parse().ok()?),
            ClientId(client.parse().ok()?),
            purpose,
            Tick(tick.parse().ok()?),
        ))
    }

    pub(super) fn about(request: &Request) -> Self {
        Self::Request(
            request.group,
            request.client,
            request.purpose,
            request.began.tick,
        )
    }

    pub(super) fn invariant(self) -> Option<Invariant> {
        match self {
            Self::Violation(invariant) => Some(invariant),
            _ => None,
        }
    }

    /// Only the checks at the end of a run find some violations of these two invariants.
    pub(super) fn needs_final_checks(self) -> bool {
        matches!(
            self,
            Self::Violation(Invariant::Durability | Invariant::Linearizability)
        )
    }

    pub(super) fn text(self) -> String {
        match self {
            Self::Run => "run".into(),
            Self::Violation(invariant) => invariant.id().into(),
            Self::Loss => "loss".into(),
            Self::Write(id) => format!("write.{id}"),
            Self::Outage(_, tick) => format!("outage.{tick}"),
            Self::Request(group, client, purpose, tick) => {
                format!("request.{}.{}.{}.{tick}", group.0, client.0, purpose.key())
            }
        }
    }
}

#[derive(Clone)]
pub(super) struct Subject {
    /// `Run` if the run has nothing to follow.
    pub(super) question: Question,
    pub(super) group: GroupId,
    pub(super) target: Option<SubjectRef>,
    pub(super) harm: Option<Harm>,
    /// The outage that was asked about. It outlasts its first request if the client lost its session.
    pub(super) outage: Option<Wait>,
    /// Whether the request was asked about as that of another run. What became of it after its reply is then told too.
    pub(super) is_compared: bool,
}

impl Subject {
    /// If the run has no such thing, the subject is the whole run.
    pub(super) fn answering(survey: &Survey, question: Question) -> Self {
        let harms = &survey.harms;
        let subject = match question {
            Question::Run => None,
            Question::Violation(invariant) => {
                let violation = harms
                    .violations
                    .iter()
                    .find(|it| it.invariant() == Some(invariant));
                let loss = harms
                    .main_loss()
                    .filter(|_| invariant == Invariant::Durability);
                violation.or(loss).map(Self::of_harm)
            }
            Question::Loss => harms.main_loss().map(Self::of_harm),
            Question::Write(id) => {
                let is_it = |it: &Request| it.scripted.as_ref().is_some_and(|it| it.id == id);
                let index = survey.requests.all.iter().position(is_it);
                index.map(|it| Self::of_request(survey, it))
            }
            Question::Request(group, client, purpose, tick) => {
                let all = survey.requests.all.iter().enumerate();
                all.filter(|(_, it)| (it.group, it.client, it.purpose) == (group, client, purpose))
                    .min_by_key(|(_, it)| it.began.tick.0.abs_diff(tick.0))
                    .map(|(index, _)| Self {
                        question,
                        is_compared: true,
                        ..Self::of_request(survey, index)
                    })
            }
            Question::Outage(group, tick) => Self::of_longest_outage(survey, &|it| {
                it.group == group && it.from <= tick && tick <= it.until()
            }),
        };
        subject.unwrap_or_else(|| Self::most_important(survey))
    }

    pub(super) fn most_important(survey: &Survey) -> Self {
        let (violations, requests) = (&survey.harms.violations, &survey.requests.all);
        let is_visible = |it: &&Harm| it.invariant().is_some_and(Invariant::is_client_visible);
        let harm = violations.iter().find(is_visible);
        let harm = harm.or(violations.first()).or(survey.harms.main_loss());
        let typed = || {
            let waited = |it: &Request| it.ended().unwrap_or(survey.now()).0 - it.began.tick.0;
            let typed = survey.requests.typed.iter().rev();
            typed
                // A write that was given up has an unknown outcome.
                .max_by_key(|&&it| (requests[it].abandoned.is_some(), waited(&requests[it])))
                .map(|&it| Self::of_request(survey, it))
        };
        (harm.map(Self::of_harm))
            .or_else(typed)
            .or_else(|| Self::of_longest_outage(survey, &|_| true))
            .unwrap_or_else(|| Self::of_nothing(survey))
    }

    fn of_nothing(survey: &Survey) -> Self {
        let groups = survey.sim.groups();
        let group = groups.iter().copied().find(|&it| it >= GROUP_PARTITION_0);
        Self {
            question: Question::Run,
            group: group
                .or(groups.first().copied())
                .unwrap_or(GROUP_PARTITION_0),
            target: None,
            harm: None,
            outage: None,
            is_compared: false,
        }
    }

    fn of_harm(harm: &Harm) -> Self {
        Self {
            question: harm.invariant().map_or(Question::Loss, Question::Violation),
            group: harm.group,
            target: harm.target,
            harm: Some(harm.clone()),
            outage: None,
            is_compared: false,
        }
    }

    fn of_request(survey: &Survey, index: usize) -> Self {
        let (request, target) = (
            &survey.requests.all[index],
            Some(SubjectRef::Request(index)),
        );
        let harms = survey
            .harms
            .violations
            .iter()
            .chain(&survey.harms.lost_writes);
        let harm = harms
            .filter(|it| it.target == target)
            .min_by_key(|it| it.fate.is_none());
        Self {
            question: request
                .scripted
                .as_ref()
                .map_or(Question::about(request), |it| Question::Write(it.id)),
            group: request.group,
            target,
            harm: harm.cloned(),
            outage: None,
            is_compared: false,
        }
    }

    fn of_longest_outage(survey: &Survey, is_candidate: &dyn Fn(&Wait) -> bool) -> Option<Self> {
        let outages = survey.sim.record().outages().into_iter();
        let wait = outages
            .filter(is_candidate)
            .rev()
            .max_by_key(|it| it.ticks)?;
        let index = survey.requests.all.iter().position(|it| {
            (it.client, it.group) == (wait.client, wait.group)
                && it.sent.is_some_and(|it| it.at.tick == wait.from)
        });
        Some(Self {
            question: Question::Outage(wait.group, wait.from),
            group: wait.group,
            target: index.map(SubjectRef::Request),
            harm: None,
            outage: Some(wait),
            is_compared: false,
        })
    }

    pub(super) fn request<'a>(&self, survey: &'a Survey) -> Option<&'a Request> {
        match self.target? {
            SubjectRef::Request(index) => Some(&survey.requests.all[index]),
            SubjectRef::Entry(_) => None,
        }
    }

    /// The request for which its client was still waiting when the subject's was submitted.
    pub(super) fn awaited_before<'a>(&self, survey: &'a Survey) -> Option<&'a Request> {
        let own = self.request(survey)?;
        let earlier = survey.requests.all.iter().rfind(|it| {
            (it.client, it.group) == (own.client, own.group)
                && it.sent.is_some_and(|it| it.at.event < own.began.event)
        });
        earlier.filter(|it| it.ended().is_none_or(|end| end > own.began.tick))
    }

    /// Such as `“milk”`, `C1’s write` or `op 7`.
    pub(super) fn name(&self, survey: &Survey) -> Option<String> {
        Some(match self.target? {
            SubjectRef::Request(index) => survey.requests.all[index].name(),
            SubjectRef::Entry(index) => format!("op {}", survey.requests.entries[index].op),
        })
    }

    /// From the request's beginning to its reply, or to the present, and whether the reply has come.
    pub(super) fn wait(&self, survey: &Survey) -> Option<(Range<Tick>, bool)> {
        if let Some(wait) = self.outage {
            return Some((wait.from..wait.until(), wait.is_answered));
        }
        let request = self.request(survey)?;
        let until = request.ended().unwrap_or(survey.now());
        Some((request.began.tick..until, request.answer.is_some()))
    }

    /// When its request or entry began. For a violation with neither, a fixed time before the violation.
    pub(super) fn began_at(&self, survey: &Survey) -> Tick {
        match (self.wait(survey), self.target, &self.harm) {
            (Some((ticks, _)), ..) => ticks.start,
            (_, Some(SubjectRef::Entry(index)), _) => survey.requests.entries[index].at.tick,
            (.., Some(harm)) => Tick(harm.tick.0.saturating_sub(LEAD_UP_TICKS)),
            _ => Tick(0),
        }
    }

    /// When the harm showed, or else when the wait ended.
    pub(super) fn outcome_at(&self, survey: &Survey) -> Tick {
        let of_wait = || Some(self.wait(survey)?.0.end);
        (self.harm.as_ref().map(|it| it.tick).or_else(of_wait)).unwrap_or(survey.now())
    }

    /// Its own entries and their rivals, in the order in which they were prepared.
    pub(super) fn entries(&self, survey: &Survey) -> Vec<FollowedEntry> {
        let requests = &survey.requests;
        let is_own = |index: usize, entry: &Entry| match self.target {
            Some(SubjectRef::Request(request)) => entry.request == Some(request),
            target => target == Some(SubjectRef::Entry(index)),
        };
        let all = || requests.entries.iter().enumerate();
        let answered = self
            .request(survey)
            .and_then(|it| it.answer)
            .map(|it| it.checksum);
        let own = all().filter(|it| is_own(it.0, it.1)).enumerate();
        let own = own.filter(|(count, it)| *count < ENTRIES_MAX || Some(it.1.checksum) == answered);
        let ops = Vec::from_iter(own.map(|it| it.1.1.op));
        let at_ops = all().filter(|it| it.1.group == self.group && ops.contains(&it.1.op));
        // Without harm, another client's op is no part of the story.
        let is_told = |entry: &Entry| match &self.harm {
            Some(harm) => entry.at.tick <= harm.tick,
            None => {
                self.is_compared
                    || entry
                        .request
                        .is_some_and(|it| requests.all[it].text().is_some())
            }
        };
        let told = Vec::from_iter(at_ops.filter(|it| is_own(it.0, it.1) || is_told(it.1)));
        let is_twin = |entry: &Entry| {
            told.iter()
                .filter(|it| (it.1.op, it.1.request) == (entry.op, entry.request))
                .count()
                > 1
        };
        let has_rival = told.iter().any(|it| !is_own(it.0, it.1));
        let followed = told.iter().map(|&(index, &entry)| {
            let (request, is_rival) = (
                entry.request.map(|it| &requests.all[it]),
                !is_own(index, &entry),
            );
            let (name, label) = match request.map(|it| (it, it.text())) {
                Some((request, Some(text))) => (request.name(), escaped(text)),
                // Rivals have the same op, and can have the same client.
                Some((request, None)) if has_rival => {
                    let number = request.number();
                    let is_alike = is_rival
                        && self
                            .request(survey)
                            .is_some_and(|it| it.name() == request.name());
                    let name = match is_alike {
                        true => format!("C{}’s other {}", request.client, request.purpose.noun()),
                        false => request.name(),
                    };
                    (name, format!("C{} #{number}", request.client))
                }
                _ => (
                    request.map_or("a handover".into(), Request::name),
                    format!("op {}", entry.op),
                ),
            };
            FollowedEntry {
                entry,
                is_rival,
                is_typed: request.is_some_and(|it| it.text().is_some()),
                name,
                label,
                has_twin: is_twin(&entry),
            }
        });
        followed.collect()
    }

    /// A few words that offer it to the reader.
    pub(super) fn label(&self, survey: &Survey) -> String {
        match (self.question, self.outage) {
            (Question::Violation(invariant), _) => format!("Violation: {}", invariant.name()),
            (Question::Loss, _) => "Acknowledged but lost".into(),
            (_, Some(wait)) => format!("C{}’s wait of {}", wait.client, duration_text(wait.ticks)),
            _ => self.name(survey).unwrap_or_default(),
        }
    }
}

/// An entry of the subject, or another at the same op.
#[derive(Clone)]
pub(super) struct FollowedEntry {
    pub(super) entry: Entry,
    pub(super) is_rival: bool,
    pub(super) is_typed: bool,
    /// Whether another has the same request and op, so that only their views tell them apart.
    pub(super) has_twin: bool,
    pub(super) name: String,
    /// For a cell.
    pub(super) label: String,
}

impl FollowedEntry {
    /// Such as `op 7`, or `op 7 of view 1`.
    pub(super) fn op_name(&self) -> String {
        match self.has_twin {
            true => format!("op {} of view {}", self.entry.op, self.entry.view),
            false => format!("op {}", self.entry.op),
        }
    }
}
