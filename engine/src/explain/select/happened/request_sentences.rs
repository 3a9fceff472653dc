//! What the clients sent and got back.

use vsr::message::Rejection;

use super::candidate::{Candidate, Findings, Rank};
use super::types::SentenceKind;
use crate::explain::index::MOMENT_TICKS;
use crate::explain::index::attempts::{Exchange, Step};
use crate::explain::index::harms::Fate;
use crate::explain::index::requests::{Purpose, Request, Stamp};
use crate::explain::words::Words;
use crate::explain::words::events;
use crate::scenario::Verb;
use crate::trace::{Event, EventKind};
use vsr::events::protocol::{ProtocolEvent, RequestDropped};
use vsr::ids::Tick;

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
            None => match request.operation {
                Some(it) => format!("a request ({})", events::metadata_request(it)),
                None => format!("a {}", request.purpose.noun()),
            },
        };
        let mut add = |rank, at, text| {
            candidates.push(Candidate::of_event(SentenceKind::Request, rank, at, text))
        };
        let was_queued = request
            .sent
            .is_none_or(|it| it.at.tick.0 > request.began.tick.0 + MOMENT_TICKS);
        if was_queued {
            let behind = self.subject.awaited_before(self.survey).map(|it| {
                let name = it
                    .text()
                    .map_or(format!("an earlier {}", it.purpose.noun()), |_| it.name());
                format!(": it was still waiting for the reply to {name}")
            });
            let text = format!(
                "Client C{client} queued {what}, and could not send it yet{}",
                behind.unwrap_or_default()
            );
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
            format!("{who}{}", events::sent(client, &what, sent.to)),
        );
        let later = self
            .follow
            .index
            .exchanges()
            .filter(|it| it.event.number > sent.at.event);
        let ended = request.ended().unwrap_or(self.horizon);
        let later =
            later.take_while(|it| it.event.tick <= ended && it.what != Step::Sent { earlier: 0 });
        let first = later.clone().find(|it| {
            it.replica == sent.to
                && !matches!(it.what, Step::Sent { .. } | Step::Arrived | Step::Executed)
        });
        let failure = first.filter(|it| {
            matches!(
                it.what,
                Step::RequestLost(_) | Step::Dropped(RequestDropped::NotPrimary { .. })
            )
        });
        let is_committed = |tick| self.follow.commits().any(|it| it.at.tick <= tick);
        let lost_reply = later
            .clone()
            .find(|it| matches!(it.what, Step::ReplyLost(_)) && is_committed(it.event.tick));
        let no_room = later.clone().find(|it| match it.what {
            Step::Dropped(reason) | Step::Queued(reason) => events::full_part(reason).is_some(),
            _ => false,
        });
        for (rank, exchange) in [
            (Rank::Useful, failure),
            (Rank::Useful, no_room),
            (Rank::Relevant, lost_reply),
        ] {
            if let Some(it) = exchange {
                add(
                    rank,
                    it.at(),
                    events::event(&self.follow.sim, it.event).text(None),
                );
            }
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
        let own = self.follow.index.exchanges().filter(|it| {
            it.request == Some(request.number())
                && request
                    .sent
                    .is_some_and(|sent| sent.at.event <= it.event.number)
        });
        let last_retry = |before: Stamp, to| {
            own.clone().rev().find_map(|it| match it.what {
                Step::Sent {
                    earlier: earlier @ 1..,
                } if it.replica == to && it.event.number < before.event => Some((it.at(), earlier)),
                _ => None,
            })
        };
        // The network can also duplicate a request, which is no retry.
        let is_of_retry = |it: &Exchange| {
            let stored = self
                .own_entries()
                .map(|it| it.entry.at.event)
                .filter(|&at| at < it.event.number)
                .max();
            last_retry(it.at(), it.replica).is_some_and(|retry| stored < Some(retry.0.event))
        };
        let lookup = own.clone().rfind(
            |it| matches!(it.what, Step::LookedUp(result) if result.is_err() || is_of_retry(it)),
        );
        let mut add = |rank, at, text| {
            candidates.push(Candidate::of_event(SentenceKind::Request, rank, at, text))
        };
        let entries = self.own_entries().map(|it| (it.entry.at, it.entry.primary));
        for (at, by) in entries
            .take(RETRIES_MAX)
            .chain(lookup.map(|it| (it.at(), it.replica)))
        {
            if let Some((sent, earlier)) =
                last_retry(at, by).filter(|it| it.0.tick.0 + MOMENT_TICKS >= at.tick.0)
            {
                add(
                    Rank::Useful,
                    sent,
                    events::retry(client, &name, by, earlier),
                );
            }
        }
        let Some(lookup @ Exchange { replica: by, .. }) = lookup else {
            return;
        };
        match lookup.what {
            // Just after the commit, the client may well take the first reply.
            Step::LookedUp(Ok(op))
                if self.follow.commits().all(|it| {
                    it.at.tick.0 + MOMENT_TICKS < lookup.event.tick.0
                        || it.at.event > lookup.event.number
                }) =>
            {
                let text = format!(
                    "R{by} answered the retry with its saved reply for op {op}, and executed nothing"
                );
                add(Rank::Relevant, lookup.at(), text);
            }
            Step::LookedUp(Err(Rejection::RequestTooOld)) => {
                let text = format!(
                    "R{by} took it, request #{}, for an old one, and rejected it",
                    request.number()
                );
                add(Rank::Decisive, lookup.at(), text);
            }
            _ => {}
        }
    }

    fn tell_ending(&self, request: &Request, candidates: &mut Vec<Candidate>) {
        let (client, name) = (request.client, request.name());
        if let Some((tick, event)) = request.abandoned {
            let earlier = self.follow.index.between(&(Tick(0)..tick));
            // A restart ends a session in the same tick, and has a sentence of its own.
            let is_restart = earlier.iter().rev().take_while(|it| it.tick == tick).any(|it| matches!(&it.kind, EventKind::Acted(act) if act.action.verb == Verb::Respawn(client)));
            let is_eviction = |it: &&Event| matches!(it.decision(), Some((_, &ProtocolEvent::SessionEvicted { session, .. })) if Some(session) == request.sent.map(|it| it.session));
            if let Some(eviction) = earlier.iter().find(is_eviction) {
                let text = events::event(&self.follow.sim, eviction).text(None);
                candidates.push(Candidate::of_event(
                    SentenceKind::Result,
                    Rank::Decisive,
                    Stamp::of(eviction),
                    text,
                ));
            }
            let lost = if event.is_some() && !is_restart {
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
            let waited = answer.at.tick.0 - self.subject.began_at(self.survey).0;
            let attempts = match request.attempts {
                0 | 1 => String::new(),
                attempts => format!(" and {attempts} attempts"),
            };
            let what = match request.purpose {
                Purpose::Write if request.text().is_some() => format!(": {name} was acknowledged"),
                Purpose::Write => ": the write was acknowledged".into(),
                _ => String::new(),
            };
            let text = format!("{}{attempts}{what}", events::reply(client, waited));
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
            let text = events::reply_in_new_session(client, ticks);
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
            let is_missed = |it: &&Request| {
                let answer = it
                    .answer
                    .filter(|_| (it.group, it.purpose) == (read.group, Purpose::Write));
                answer.is_some_and(|it| it.op > read.executed && it.at.event < read.at.event)
            };
            let missed = requests
                .all
                .iter()
                .filter(is_missed)
                .min_by_key(|it| it.text().is_none());
            let missed = missed
                .map(|it| format!(": a stale read, which missed {}", it.name()))
                .unwrap_or_default();
            add(
                read.at,
                format!(
                    "C{} read from R{} alone, and got {result}{missed}",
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
