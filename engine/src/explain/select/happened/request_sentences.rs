//! What the clients sent and got back.

use vsr::ids::Process;
use vsr::kind::MessageKind;
use vsr::message::Rejection;

use super::candidate::{Candidate, Findings, MOMENT_TICKS, Rank};
use super::types::SentenceKind;
use crate::explain::index::harms::Fate;
use crate::explain::index::requests::{Purpose, Request, Stamp};
use crate::explain::words::Words;
use crate::scenario::duration::duration_text;
use crate::trace::{PacketOutcome, loss_reason_in};

/// With deduplication disabled, every retry becomes an entry.
const RETRIES_MAX: usize = 2;

impl Findings<'_> {
    pub(super) fn request_sentences(&self) -> Vec<Candidate> {
        let mut candidates = Vec::new();
        if let Some(request) = self.subject.request(self.survey) {
            self.tell_sending(request, &mut candidates);
            self.tell_retries(request, &mut candidates);
            self.tell_ending(request, &mut candidates);
        }
        self.tell_reads(&mut candidates);
        candidates.extend(self.other_reply());
        candidates
    }

    fn tell_sending(&self, request: &Request, candidates: &mut Vec<Candidate>) {
        let client = request.client;
        let what = match request.text() {
            Some(_) => request.name(),
            None => format!("a {}", request.purpose.noun()),
        };
        let mut add = |rank, at, text| {
            candidates.push(Candidate::of_event(SentenceKind::Request, rank, at, text))
        };
        let was_queued = request
            .sent
            .is_none_or(|it| it.at.tick.0 > request.began.tick.0 + MOMENT_TICKS);
        if was_queued {
            let text = format!("Client C{client} queued {what}, and could not send it yet");
            add(Rank::Essential, request.began, text);
        }
        let Some(sent) = request.sent else {
            return;
        };
        let rank = if was_queued {
            Rank::Relevant
        } else {
            Rank::Essential
        };
        let who = if was_queued { "" } else { "Client " };
        add(
            rank,
            sent.at,
            format!("{who}C{client} sent {what} to R{}", sent.to),
        );
        let packets = || {
            self.follow
                .packets
                .iter()
                .filter(|it| it.0.event > sent.at.event)
        };
        let first = packets().find(|it| (it.1, it.2) == (MessageKind::Request, sent.to));
        let was_stored = |tick| self.own_entries().any(|it| it.entry.at.tick <= tick);
        if let Some(&(at, _, to, fate)) = first.filter(|it| !was_stored(it.0.tick))
            && let Some(reason) = bracketed_reason(Process::Replica(to), fate)
        {
            add(
                Rank::Useful,
                at,
                format!("The request did not arrive{reason}"),
            );
        }
        let mut refusals = self.follow.refusals.iter();
        let refusal = refusals.find(|it| it.0.event > sent.at.event && it.2 == request.number());
        if let Some(&(at, ..)) = refusal.filter(|it| it.1 == sent.to && !was_stored(it.0.tick)) {
            add(
                Rank::Useful,
                at,
                format!("R{} was not serving as primary, and dropped it", sent.to),
            );
        }
        let lost_reply = packets().find_map(|&(at, kind, from, fate)| {
            let is_ours = kind == MessageKind::Reply
                && self.follow.commits.iter().any(|it| it.at.tick <= at.tick);
            Some((
                at,
                from,
                bracketed_reason(Process::Client(client), fate).filter(|_| is_ours)?,
            ))
        });
        if let Some((at, from, reason)) = lost_reply {
            add(
                Rank::Relevant,
                at,
                format!("R{from}’s reply did not reach C{client}{reason}"),
            );
        }
    }

    /// The retries that a primary took up at once, and what it answered from its sessions.
    fn tell_retries(&self, request: &Request, candidates: &mut Vec<Candidate>) {
        let client = request.client;
        let name = request
            .text()
            .map_or(format!("its {}", request.purpose.noun()), |_| {
                request.name()
            });
        let is_its =
            |at: Stamp, number| number == request.number() && request.began.event < at.event;
        // The network can also duplicate a request, which is no retry.
        let is_of_retry = |at: Stamp, by| {
            let stored = self
                .own_entries()
                .map(|it| it.entry.at.event)
                .filter(|&it| it < at.event)
                .max();
            let mut retries = self
                .follow
                .retries
                .iter()
                .filter(|it| it.1 == by && is_its(it.0, it.2));
            retries.any(|it| stored < Some(it.0.event) && it.0.event < at.event)
        };
        let mut lookups = self
            .follow
            .lookups
            .iter()
            .filter(|it| is_its(it.0, it.2) && it.0.tick <= self.outcome_at());
        let lookup = lookups.rfind(|it| it.3.is_err() || is_of_retry(it.0, it.1));
        let mut add = |rank, at, text| {
            candidates.push(Candidate::of_event(SentenceKind::Request, rank, at, text))
        };
        let entries = self.own_entries().map(|it| (it.entry.at, it.entry.primary));
        for (at, by) in entries
            .take(RETRIES_MAX)
            .chain(lookup.map(|it| (it.0, it.1)))
        {
            let retry = self
                .follow
                .retries
                .iter()
                .rfind(|it| it.1 == by && it.0.event < at.event && is_its(it.0, it.2));
            if let Some(retry) = retry.filter(|it| it.0.tick.0 + MOMENT_TICKS >= at.tick.0) {
                add(
                    Rank::Useful,
                    retry.0,
                    format!(
                        "C{client} sent {name} again, to R{by} (attempt {})",
                        retry.3
                    ),
                );
            }
        }
        match lookup {
            Some(&(at, by, _, Ok(op))) => add(
                Rank::Relevant,
                at,
                format!(
                    "R{by} answered the retry with its saved reply for op {op}, and executed nothing"
                ),
            ),
            Some(&(at, by, number, Err(Rejection::RequestTooOld))) => add(
                Rank::Decisive,
                at,
                format!("R{by} took it, request #{number}, for an old one, and rejected it"),
            ),
            _ => {}
        }
    }

    fn tell_ending(&self, request: &Request, candidates: &mut Vec<Candidate>) {
        let (client, name) = (request.client, request.name());
        if let Some((tick, event)) = request.abandoned {
            let lost = if event.is_some() {
                " lost its session, and"
            } else {
                ""
            };
            let words = Words::Plain(format!(
                "C{client}{lost} gave the request up without a reply"
            ));
            candidates.push(Candidate {
                events: Vec::from_iter(event),
                ..Candidate::new(SentenceKind::Request, Rank::Essential, tick, words)
            });
        }
        if let Some(answer) = request.answer {
            let waited = duration_text(answer.at.tick.0 - self.subject.began_at(self.survey).0);
            let attempts = match request.attempts {
                0 | 1 => String::new(),
                attempts => format!(" and {attempts} attempts"),
            };
            let what = match request.purpose {
                Purpose::Write if request.text().is_some() => format!(": {name} was acknowledged"),
                Purpose::Write => ": the write was acknowledged".into(),
                _ => String::new(),
            };
            let text = format!("C{client} got its reply after {waited}{attempts}{what}");
            candidates.push(Candidate::of_event(
                SentenceKind::Reply,
                Rank::Essential,
                answer.at,
                text,
            ));
        }
        let outage = self
            .subject
            .outage
            .filter(|it| it.is_answered && Some(it.until()) > request.ended());
        let later = outage.and_then(|wait| {
            let mut own = self
                .survey
                .requests
                .all
                .iter()
                .filter(|it| (it.client, it.group) == (client, wait.group));
            Some((
                own.find_map(|it| it.answer.filter(|it| it.at.tick == wait.until()))?,
                wait.ticks,
            ))
        });
        if let Some((answer, ticks)) = later {
            let text = format!(
                "C{client} got a reply in a new session, after {} in all",
                duration_text(ticks)
            );
            candidates.push(Candidate::of_event(
                SentenceKind::Reply,
                Rank::Essential,
                answer.at,
                text,
            ));
        }
    }

    /// The reads that actions made.
    fn tell_reads(&self, candidates: &mut Vec<Candidate>) {
        let (requests, outcome) = (&self.survey.requests, self.outcome_at());
        let mut add = |at: Stamp, text| {
            let rank = if at.tick == outcome {
                Rank::Decisive
            } else {
                Rank::Useful
            };
            candidates
                .push(Candidate::of_event(SentenceKind::Reply, rank, at, text).weighing(at.tick.0));
        };
        for read in requests
            .local_reads
            .iter()
            .filter(|it| it.group == self.subject.group)
        {
            let result = read.result.as_deref().unwrap_or("a reply");
            add(
                read.at,
                format!(
                    "C{} read from R{} alone, and got {result}",
                    read.client, read.replica
                ),
            );
        }
        let fate = self.subject.harm.as_ref().and_then(|it| it.fate);
        let stale = fate.and_then(|it| match it {
            Fate::Missed(read) => read,
            Fate::Lost => None,
        });
        let stale = stale
            .map(|it| &requests.all[it])
            .filter(|it| it.scripted.as_ref().is_none_or(|it| it.result.is_none()));
        if let Some((read, answer)) = stale.and_then(|it| Some((it, it.answer?))) {
            let by = answer.view.primary(self.replica_count());
            add(
                answer.at,
                format!(
                    "C{} read from R{by}, and got its state as of op {}",
                    read.client, answer.op
                ),
            );
        }
        let others = requests.all.iter().filter(|&it| {
            self.subject
                .request(self.survey)
                .is_none_or(|own| !std::ptr::eq(own, it))
        });
        for request in others.filter(|it| it.group == self.subject.group) {
            let result = request.scripted.as_ref().and_then(|it| it.result.as_ref());
            if let Some((answer, result)) = request.answer.zip(result) {
                add(
                    answer.at,
                    format!("C{} read the messages, and got {result}", request.client),
                );
            }
        }
    }
}

/// `None` if the packet arrived. An action that dropped it has a sentence of its own.
fn bracketed_reason(to: Process, fate: PacketOutcome) -> Option<String> {
    match fate {
        PacketOutcome::Dropped => Some(String::new()),
        _ => Some(format!(" ({})", loss_reason_in("was", to, fate)?)),
    }
}
