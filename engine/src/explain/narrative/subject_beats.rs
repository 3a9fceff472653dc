//! The events in the life of the subject, and the changes of view around it.

use super::beat::{Beat, Findings, MOMENT_TICKS, Rank};
use super::faults::Words;
use super::harm::Harm;
use super::requests::{Purpose, Request, Stamp};
use super::subject::FollowedEntry;
use super::survey::ViewStart;
use super::types::SentenceKind;
use super::waits::LONG_TICKS;
use crate::collections::sort_by_key;
use crate::ids::{Process, Tick};
use crate::scenario::duration::duration_text;
use crate::scenario::words::join_with_and;
use crate::sim::roles::Role;
use crate::trace::labels::count;
use crate::trace::loss_reason;
use crate::vsr::ReplicaSet;
use crate::vsr::kind::MessageKind;

impl Findings<'_> {
    pub(super) fn subject_beats(&self) -> Vec<Beat> {
        let mut beats = Vec::new();
        if let Some(request) = self.subject.request(self.survey) {
            self.tell_sending(request, &mut beats);
            self.tell_ending(request, &mut beats);
        }
        self.tell_entries(&mut beats);
        self.tell_commits(&mut beats);
        self.tell_views(&mut beats);
        self.tell_reads(&mut beats);
        beats.extend(self.lost_copies());
        beats.extend(self.catch_ups());
        let harms = &self.survey.harms;
        for harm in harms.violations.iter().chain(&harms.loss) {
            beats.push(self.harm_beat(harm));
        }
        beats.retain(|it| it.last_tick <= self.horizon);
        beats
    }

    fn outcome_at(&self) -> Tick {
        self.subject.outcome_at(self.survey)
    }

    fn name(&self) -> String {
        self.subject.name(self.survey).unwrap_or_default()
    }

    fn own_entries(&self) -> impl Iterator<Item = &FollowedEntry> {
        self.follow
            .followed
            .entries
            .iter()
            .filter(|it| !it.is_rival)
    }

    /// The first rank if the subject was harmed.
    fn rank(&self, if_harmed: Rank, otherwise: Rank) -> Rank {
        if self.subject.harm.is_some() {
            if_harmed
        } else {
            otherwise
        }
    }

    fn tell_sending(&self, request: &Request, beats: &mut Vec<Beat>) {
        let client = request.client;
        let what = match request.text() {
            Some(_) => request.name(),
            None => format!("a {}", request.purpose.noun()),
        };
        let mut add =
            |rank, at, text| beats.push(Beat::of_event(SentenceKind::Request, rank, at, text));
        let was_queued = request
            .sent
            .is_none_or(|it| it.at.tick.0 > request.began.tick.0 + MOMENT_TICKS);
        if was_queued {
            let text = format!(
                "Client C{client} queued {what}, and waited for an earlier reply or a session"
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
            && let Some(reason) = loss_reason(Process::Replica(to), fate)
        {
            add(
                Rank::Useful,
                at,
                format!("The request did not arrive ({reason})"),
            );
        }
        let lost_reply = packets().find_map(|&(at, kind, from, fate)| {
            let is_ours = kind == MessageKind::Reply
                && self.follow.commits.iter().any(|it| it.at.tick <= at.tick);
            Some((
                at,
                from,
                loss_reason(Process::Client(client), fate).filter(|_| is_ours)?,
            ))
        });
        if let Some((at, from, reason)) = lost_reply {
            add(
                Rank::Relevant,
                at,
                format!("R{from}’s reply did not reach C{client} ({reason})"),
            );
        }
    }

    fn tell_ending(&self, request: &Request, beats: &mut Vec<Beat>) {
        let (client, name) = (request.client, request.name());
        if let Some(at) = request.abandoned {
            let text =
                format!("C{client} lost its session, and gave the request up without a reply");
            beats.push(Beat::of_event(
                SentenceKind::Request,
                Rank::Essential,
                at,
                text,
            ));
        }
        if let Some(answer) = request.answer {
            let waited = duration_text(answer.at.tick.0 - request.began.tick.0);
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
            beats.push(Beat::of_event(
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
            beats.push(Beat::of_event(
                SentenceKind::Reply,
                Rank::Essential,
                answer.at,
                text,
            ));
        }
    }

    fn tell_entries(&self, beats: &mut Vec<Beat>) {
        let mut is_first = true;
        for (index, followed) in self.follow.followed.entries.iter().enumerate() {
            let (entry, name) = (followed.entry, &followed.name);
            let (primary, op) = (entry.primary, entry.op);
            let sent = self.subject.request(self.survey).and_then(|it| it.sent);
            let is_prompt = sent.is_some_and(|it| entry.at.tick.0 <= it.at.tick.0 + MOMENT_TICKS);
            let (rank, what) = match followed.is_rival {
                true => (
                    self.rank(Rank::Relevant, Rank::Background),
                    format!("another entry, {name},"),
                ),
                false if sent.is_none() => (Rank::Background, name.clone()),
                false if !is_first => (Rank::Decisive, format!("a retry of {name}")),
                false if is_prompt => (self.rank(Rank::Decisive, Rank::Relevant), "it".into()),
                false => (self.rank(Rank::Decisive, Rank::Relevant), name.clone()),
            };
            is_first &= followed.is_rival;
            let next_view = self
                .views()
                .find(|it| it.tick > entry.at.tick && it.view > entry.view);
            let end = next_view
                .map_or(self.horizon, |it| it.tick)
                .min(self.horizon);
            let has_spread = self.lanes().any(|(id, lane)| {
                id != primary
                    && lane
                        .between(entry.at.tick, end)
                        .any(|it| it.held.is_some_and(|it| it.0 == index))
            });
            let is_alone =
                !has_spread && end.0 > entry.at.tick.0 + LONG_TICKS && self.follow.lanes.len() > 1;
            let alone = if is_alone {
                format!(", and no backup got it in view {}", entry.view)
            } else {
                String::new()
            };
            let text = format!("R{primary} stored {what} as op {op}{alone}");
            beats.push(Beat::of_event(SentenceKind::Prepare, rank, entry.at, text));
        }
    }

    fn tell_commits(&self, beats: &mut Vec<Beat>) {
        let answer = self.subject.request(self.survey).and_then(|it| it.answer);
        let mut executions = 0;
        for commit in &self.follow.commits {
            let FollowedEntry {
                entry,
                name,
                is_rival,
                ..
            } = &self.follow.followed.entries[commit.entry];
            executions += u32::from(!is_rival && commit.has_effect);
            let is_answered =
                answer.is_some_and(|it| it.at.tick.0 <= commit.at.tick.0 + LONG_TICKS);
            let (by, op) = (commit.by, entry.op);
            let acks = commit.acks.filter(|_| self.subject.harm.is_some());
            let acks = acks
                .map(|it| format!(", with {}", count(it.into(), "ack")))
                .unwrap_or_default();
            let (rank, text) = if *is_rival {
                (
                    self.rank(Rank::Relevant, Rank::Detail),
                    format!("R{by} committed {name} as op {op}{acks}"),
                )
            } else if executions > 1 && commit.has_effect {
                (
                    Rank::Essential,
                    format!("R{by} executed {name} a second time, as op {op}"),
                )
            } else if !commit.has_effect {
                (
                    Rank::Useful,
                    format!(
                        "R{by} committed op {op}, and skipped it as a duplicate or for its ended session"
                    ),
                )
            } else if by != entry.primary {
                let is_first = self
                    .own_entries()
                    .next()
                    .is_some_and(|it| it.entry.checksum == entry.checksum);
                let which = if is_first {
                    "the first attempt"
                } else {
                    "the retry"
                };
                (
                    Rank::Decisive,
                    format!(
                        "R{by} committed op {op}{acks}: {which} that R{} had stored",
                        entry.primary
                    ),
                )
            } else if is_answered && self.subject.harm.is_none() {
                continue;
            } else {
                let rank = if is_answered || answer.is_none() {
                    Rank::Useful
                } else {
                    Rank::Relevant
                };
                (rank, format!("R{by} committed op {op}{acks}"))
            };
            beats.push(Beat::of_event(SentenceKind::Commit, rank, commit.at, text));
        }
    }

    fn views(&self) -> impl DoubleEndedIterator<Item = &ViewStart> {
        self.survey
            .views
            .iter()
            .filter(|it| it.group == self.subject.group && it.tick <= self.horizon)
    }

    /// Whether a view starts with an entry of the subject. `None` if there is none yet, or that cannot be told.
    fn keeps_subject(&self, start: &ViewStart) -> Option<bool> {
        let entries = &self.follow.followed.entries;
        let held = self.follow.lanes[usize::from(start.primary.0)]
            .at(start.tick)
            .held;
        let earlier = self
            .own_entries()
            .filter(|it| it.entry.at.event < start.event);
        let verdicts = earlier.map(|it| start.contains(it.entry.op, it.entry.checksum));
        verdicts
            .filter_map(|it| it.or(held.map(|it| !entries[it.0].is_rival)))
            .max()
    }

    fn tell_views(&self, beats: &mut Vec<Beat>) {
        let outcome = self.outcome_at();
        let began = self
            .subject
            .wait(self.survey)
            .map_or(Tick(0), |it| it.0.start);
        let has_random_faults = self.survey.has_random_faults();
        let is_typed = self
            .subject
            .request(self.survey)
            .is_some_and(|it| it.text().is_some());
        let mut was_kept = None;
        for start in self.views() {
            let (is_kept, view) = (self.keeps_subject(start), start.view);
            let is_news = is_kept.is_some() && is_kept != was_kept;
            let is_during = began <= start.tick && start.tick <= outcome;
            let rank = match (is_during, is_news) {
                (true, true) => Rank::Decisive,
                (true, false) if self.subject.target.is_some() || self.subject.harm.is_some() => {
                    Rank::Relevant
                }
                (false, true) if is_typed => Rank::Relevant,
                _ if has_random_faults && self.subject.target.is_some() => continue,
                _ => Rank::Useful,
            };
            let is_dropped = was_kept != Some(false) && is_kept == Some(false);
            let was_acknowledged = self.follow.commits.iter().any(|it| it.at.tick < start.tick);
            was_kept = is_kept.or(was_kept);
            let log = match is_kept {
                Some(true) => format!(", with {} in its log", self.name()),
                Some(false) => format!(", without {}", self.name()),
                None => String::new(),
            };
            let members = view.members(self.survey.sim.run().cluster.replicas);
            let previous = self.views().rfind(|it| it.view < view);
            let previous = previous.map_or(self.survey.sim.run().first_view(), |it| it.view);
            let of_members = match view.configuration() > previous.configuration() {
                true => format!(" of the new members {members}"),
                false => String::new(),
            };
            let at = Stamp {
                tick: start.tick,
                event: start.event,
            };
            let choice = self.follow.log_choices.iter().find(|it| it.view == view);
            if let Some(choice) = choice.filter(|_| is_during && is_dropped && was_acknowledged) {
                let ranks = Vec::from_iter(
                    choice
                        .ranks
                        .iter()
                        .map(|(id, rank)| format!("{rank} for R{id}")),
                );
                let text = format!(
                    "The written rule chose R{}’s log: it gave {}",
                    choice.ranks[0].0,
                    join_with_and(&ranks)
                );
                beats.push(
                    Beat::of_event(SentenceKind::Decision, rank, at, text).weighing(start.tick.0),
                );
            }
            let text = format!(
                "R{} became primary in view {view}{of_members}{log}",
                start.primary
            );
            beats.push(
                Beat::of_event(SentenceKind::ViewStart, rank, at, text).weighing(start.tick.0),
            );

            let stale = self.lanes().filter(|it| {
                it.1.between(at.tick, Tick(at.tick.0 + MOMENT_TICKS))
                    .all(|it| it.role == Role::StalePrimary)
            });
            let stale: ReplicaSet = stale.map(|it| it.0).collect();
            if let Some(beat) = beats.last_mut().filter(|_| !stale.is_empty()) {
                beat.suffix = format!(". {stale} still acted as primary");
            }
        }
    }

    /// The reads that actions made.
    fn tell_reads(&self, beats: &mut Vec<Beat>) {
        let (requests, outcome) = (&self.survey.requests, self.outcome_at());
        let mut add = |at: Stamp, text| {
            let rank = if at.tick == outcome {
                Rank::Decisive
            } else {
                Rank::Useful
            };
            beats.push(Beat::of_event(SentenceKind::Reply, rank, at, text).weighing(at.tick.0));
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

    fn lost_copies(&self) -> Vec<Beat> {
        let (entries, outcome) = (&self.follow.followed.entries, self.outcome_at());
        let mut losses = Vec::new();
        for (id, lane) in self.lanes() {
            for (tick, before, after) in lane.changes() {
                let lost = before
                    .held
                    .map(|it| it.0)
                    .filter(|&it| !entries[it].is_rival);
                let Some(index) = lost.filter(|&it| after.held.is_none_or(|held| held.0 != it))
                else {
                    continue;
                };
                let truncation = self
                    .follow
                    .truncations
                    .iter()
                    .find(|it| (it.0, it.1, it.2.tick) == (index, id, tick));
                let verb = match (truncation, after.role) {
                    (Some(_), _) => "truncated {its copy}",
                    (None, _) if after.held.is_some_and(|it| !entries[it.0].is_rival) => continue,
                    (None, Role::Down) if before.role != Role::Down => {
                        "lost {its copy}, which {was} not on disk"
                    }
                    (None, _) => "no longer had {its copy}",
                };
                let rank = match tick <= outcome {
                    true => self.rank(Rank::Relevant, Rank::Scripted),
                    false => Rank::Useful,
                };
                let mut beat = Beat::new(
                    SentenceKind::CopyLost,
                    rank,
                    tick,
                    Words::about(ReplicaSet::one(id), verb),
                );
                beat.events.extend(truncation.map(|it| it.2.event));
                losses.push(beat.weighing(tick.0));
            }
        }
        merged(losses)
    }

    /// When a replica that was down, stale or behind for a while became a backup with the whole log.
    fn catch_ups(&self) -> Vec<Beat> {
        if self.subject.target.is_some() && self.survey.has_random_faults() {
            return Vec::new();
        }
        let mut beats = Vec::new();
        for (id, lane) in self.lanes() {
            let mut lagging_since = None;
            for (tick, _, state) in lane.changes() {
                if state.is_behind
                    || matches!(
                        state.role,
                        Role::Down | Role::Recovering | Role::StalePrimary
                    )
                {
                    lagging_since = lagging_since.or(Some(tick));
                } else if state.role != Role::ViewChange
                    && lagging_since
                        .take()
                        .is_some_and(|it| it.0 + LONG_TICKS < tick.0)
                    && state.role == Role::Backup
                    && (self.subject.target.is_none()
                        || tick.0 > self.outcome_at().0 + MOMENT_TICKS)
                {
                    let verb = format!("caught up with view {}", state.view);
                    beats.push(Beat::new(
                        SentenceKind::CatchUp,
                        Rank::Background,
                        tick,
                        Words::about(ReplicaSet::one(id), &verb),
                    ));
                }
            }
        }
        merged(beats)
    }

    fn harm_beat(&self, harm: &Harm) -> Beat {
        let is_subject = self
            .subject
            .harm
            .as_ref()
            .is_some_and(|it| it.invariant() == harm.invariant());
        let text = match harm.invariant() {
            Some(invariant) => format!(
                "{} ({}) was violated: {}",
                invariant.name(),
                invariant.id(),
                harm.clause
            ),
            None => {
                let name = self.subject.name(self.survey).filter(|_| is_subject);
                let what = name.map_or(
                    format!("acknowledged data was lost, {}", harm.clause),
                    |it| format!("{it} was lost"),
                );
                format!(
                    "{what}. Such faults are beyond what the protocol tolerates, so this is no violation"
                )
            }
        };
        let is_apart = harm.tick.0.abs_diff(self.outcome_at().0) > MOMENT_TICKS;
        let rank = match (is_subject, is_apart) {
            (true, _) => Rank::Essential,
            (false, true) => Rank::Background,
            (false, false) => Rank::Detail,
        };
        Beat {
            events: Vec::from_iter(harm.event),
            ..Beat::new(SentenceKind::Harm, rank, harm.tick, Words::Plain(text))
        }
    }
}

fn merged(mut beats: Vec<Beat>) -> Vec<Beat> {
    sort_by_key(&mut beats, |it| it.tick);
    let mut merged = Vec::new();
    for beat in beats {
        beat.merge_into(&mut merged);
    }
    merged
}
