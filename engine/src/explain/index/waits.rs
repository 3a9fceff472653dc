//! Divides a wait among the spans that the timeline draws: timeouts, faults and the client's attempts.
//!
//! Spans overlap, so each kind takes only the time that the kinds before it have left. Time without a span stays untold.

use std::ops::Range;

use vsr::ReplicaSet;
use vsr::events::protocol::{ProtocolEvent, RequestDropped};
use vsr::ids::{ClientId, Op, Process, ReplicaId, Tick, View};
use vsr::quorum::Quorums;

use super::attempts::Step;
use super::hindrances::{Cause, Hindrance, without_moot};
use super::survey::Survey;
use super::timeouts::running_timeouts;
use super::views::{Turn, Turns};
use super::{Index, LONG_TICKS, MOMENT_TICKS};
use crate::run::Simulation;
use crate::scenario::fault::Impact;
use crate::trace::EventKind;
use crate::trace::outage::Wait;
use crate::trace::timeouts::{Timeout, TimeoutKind};

/// Replicas share a timeout if their timers differ by at most a fifth of its length.
const SHARED_DIVISOR: u64 = 5;

pub(crate) enum Reason {
    /// The quorum log has the group without a quorum.
    NoQuorum(Vec<Hindrance>),
    Timeout(Timed),
    Hindered(ClientId, Phase, Vec<Hindrance>),
    /// The client's next attempt was the first to reach this primary, which was already serving.
    Retry {
        primary: ReplicaId,
        timeout_ticks: u64,
        tried: Vec<ReplicaId>,
        /// Whether a packet between the two was lost.
        has_drops: bool,
    },
    NoRoom {
        primary: ReplicaId,
        reason: RequestDropped,
    },
    SessionLost {
        evictions: usize,
    },
    /// This replica had yet to serve as the primary of this view.
    ViewChange(ReplicaId, View),
    /// An observation: a primary had the request, and it was not committed.
    Uncommitted,
    /// An observation. `primary` was serving, and is not among those tried.
    Attempts {
        tried: Vec<ReplicaId>,
        primary: Option<ReplicaId>,
    },
}

/// What the group was doing while a client was hindered.
#[derive(Clone, Copy)]
pub(crate) enum Phase {
    /// A primary was serving, or the hindrances are on the client's links.
    Other,
    /// This primary could not serve, and no quorum had left its view. These running backups had yet to time out.
    Unreplaced(ReplicaId, ReplicaSet),
    /// This replica had yet to serve as the primary of this view.
    Changing(ReplicaId, View),
}

/// A timeout that one or more replicas waited for.
#[derive(Clone, Copy)]
pub(crate) struct Timed {
    pub(crate) kind: TimeoutKind,
    pub(crate) owners: ReplicaSet,
    pub(crate) length_ticks: u64,
    pub(crate) members: ReplicaSet,
    pub(crate) primary: ReplicaId,
    /// That primary's stop or recovery, if it lasted for all of the time.
    pub(crate) primary_absence: Option<Cause>,
    /// The first op that was resent after a backoff.
    pub(crate) resent: Option<Op>,
    pub(crate) is_view_started: bool,
}

pub(crate) struct Part {
    pub(crate) ticks: Range<Tick>,
    pub(crate) reason: Reason,
}

pub(crate) fn overlap(first: &Range<Tick>, second: &Range<Tick>) -> Range<Tick> {
    let start = first.start.max(second.start);
    start..first.end.min(second.end).max(start)
}

pub(crate) fn length(ticks: &Range<Tick>) -> u64 {
    ticks.end.0 - ticks.start.0
}

struct Cover {
    /// In order. None overlap.
    parts: Vec<Part>,
    /// No part reaches across either end of these ticks, so that its reason also holds within them alone.
    subject: Range<Tick>,
}

impl Cover {
    /// Gives each gap within `ticks` its reason, if it has one.
    fn fill(&mut self, ticks: Range<Tick>, reason: &dyn Fn(&Range<Tick>) -> Option<Reason>) {
        let mut from = ticks.start;
        while from < ticks.end {
            let index = self.parts.partition_point(|it| it.ticks.end <= from);
            let next = self
                .parts
                .get(index)
                .map_or(ticks.end..ticks.end, |it| it.ticks.clone());
            if next.start <= from {
                from = next.end;
                continue;
            }
            let edges = [self.subject.start, self.subject.end]
                .into_iter()
                .filter(|&it| it > from);
            let gap = from..edges.fold(next.start.min(ticks.end), Tick::min);
            from = gap.end;
            if let Some(reason) = reason(&gap) {
                self.parts.insert(index, Part { ticks: gap, reason });
            }
        }
    }

    /// Gives the gaps of each stretch to the hindrances that `select` finds in it.
    fn hinder(
        &mut self,
        client: ClientId,
        stretches: &[Stretch],
        select: &dyn Fn(&Stretch) -> Vec<Hindrance>,
    ) {
        for stretch in stretches {
            self.fill(stretch.ticks.clone(), &|_| {
                let found = Some(select(stretch)).filter(|it| !it.is_empty())?;
                Some(Reason::Hindered(client, stretch.phase(&found), found))
            });
        }
    }
}

/// A time in which none of these fields changed.
struct Stretch<'a> {
    ticks: Range<Tick>,
    turn: &'a Turn,
    primary: ReplicaId,
    /// Whether that primary had the client's request, uncommitted. The client's links cost it nothing then.
    is_held: bool,
    /// The running backups that had not voted to leave this view.
    unexpired: ReplicaSet,
    active: Vec<&'a Hindrance>,
}

impl Stretch<'_> {
    fn is_changing(&self) -> bool {
        self.turn.serves_from.is_none_or(|it| it > self.ticks.start)
    }

    fn phase(&self, hindrances: &[Hindrance]) -> Phase {
        if hindrances.iter().any(Hindrance::is_on_client_link) {
            Phase::Other
        } else if self.is_changing() {
            Phase::Changing(self.primary, self.turn.view)
        } else if hindrances.iter().any(|it| it.takes_out(self.primary)) {
            Phase::Unreplaced(self.primary, self.unexpired)
        } else {
            Phase::Other
        }
    }

    fn those(&self, is_wanted: impl Fn(&Hindrance) -> bool) -> Vec<Hindrance> {
        self.active
            .iter()
            .copied()
            .filter(|it| is_wanted(it))
            .cloned()
            .collect()
    }
}

/// The spans of an index within some ticks.
pub(crate) struct Spans<'a> {
    index: &'a Index,
    survey: &'a Survey,
    /// The replay that the index has observed.
    sim: &'a Simulation,
    ticks: Range<Tick>,
    pub(crate) turns: Turns,
    hindrances: Vec<Hindrance>,
    /// When a serving primary had stored the client's request, and it was not committed.
    held: Vec<Range<Tick>>,
}

impl<'a> Spans<'a> {
    pub(crate) fn new(
        index: &'a Index,
        sim: &'a Simulation,
        survey: &'a Survey,
        ticks: Range<Tick>,
    ) -> Self {
        let (turns, hindrances) = (index.turns(sim.run()), index.hindrances(survey, &ticks));
        let mut held = Vec::new();
        for ticks in index.uncommitted() {
            for it in index.exchanges_in(&ticks) {
                let (from, turn) = (it.event.tick, turns.at(it.event.tick));
                if it.what == Step::Prepared
                    && it.replica == turn.view.primary(sim.run().cluster.replicas)
                {
                    let until = turn.stopped_at.unwrap_or(turns.end_after(from));
                    held.push(overlap(&(from..until), &ticks));
                }
            }
        }
        Self {
            index,
            survey,
            sim,
            ticks,
            turns,
            hindrances,
            held,
        }
    }

    /// The parts of the client's wait, and at any time, the losses of the quorum and the timeouts that ended a view.
    /// Of an `other` client's wait, it adds what held up the whole group.
    pub(crate) fn parts(&self, subject: Range<Tick>, other: Option<Wait>) -> Vec<Part> {
        let (mut cover, wait) = (
            Cover {
                parts: Vec::new(),
                subject,
            },
            overlap(&self.index.wait, &self.ticks),
        );
        let own = self
            .index
            .client
            .map(|client| (client, self.stretches(&wait)));
        if let Some((client, stretches)) = &own {
            cover.hinder(*client, stretches, &|it| self.isolating_client(it));
        }
        for loss in
            self.survey
                .sim
                .quorum_log
                .during(self.index.group, self.ticks.start, self.ticks.end)
        {
            for it in self.stretches(&(loss.from..loss.until.unwrap_or(self.ticks.end))) {
                let states = self.without_quorum(&it);
                cover.fill(it.ticks.clone(), &|_| {
                    Some(Reason::NoQuorum(states.clone()))
                });
            }
        }
        for turn in &self.turns.0 {
            self.cover_end_of(&mut cover, turn);
        }
        if let Some((client, stretches)) = &own {
            self.cover_wait(&mut cover, *client, stretches, &wait);
        }
        if let Some(other) = other {
            let ticks = overlap(&(other.from..other.until()), &self.ticks);
            let stretches = self.stretches(&ticks);
            cover.hinder(other.client, &stretches, &|it| self.stopping(it));
            cover.hinder(other.client, &stretches, &|it| {
                it.those(|own| {
                    own.is_total() && own.peer_of(it.primary.into()) == Some(other.client.into())
                })
            });
            self.cover_resends(&mut cover, &ticks);
            cover.hinder(other.client, &stretches, &|it| {
                self.holding_up(it, |_| true)
            });
            cover.hinder(other.client, &stretches, &|it| {
                it.those(|own| own.is_total() && own.replica() == Some(it.primary))
            });
        }
        cover.parts
    }

    /// Whether no hindrance ever kept a primary from its quorum.
    pub(crate) fn is_unhindered(&self) -> bool {
        self.stretches(&self.ticks)
            .iter()
            .all(|it| self.holding_up(it, |_| true).is_empty())
    }

    fn cover_wait(
        &self,
        cover: &mut Cover,
        client: ClientId,
        stretches: &[Stretch],
        wait: &Range<Tick>,
    ) {
        let uncommitted = self.index.uncommitted();
        cover.hinder(client, stretches, &|it| self.stopping(it));
        cover.hinder(client, stretches, &|it| {
            self.on_client_link(it, Hindrance::is_total)
        });
        self.cover_retries(cover, &uncommitted);
        for ticks in &uncommitted {
            self.cover_resends(cover, ticks);
        }
        cover.hinder(client, stretches, &|it| self.holding_up(it, |_| true));
        cover.hinder(client, stretches, &|it| {
            it.those(|own| own.replica() == Some(it.primary))
        });
        self.cover_queueing(cover, wait);
        self.cover_lost_session(cover, wait);
        for it in stretches.iter().filter(|it| it.is_changing()) {
            cover.fill(it.ticks.clone(), &|_| {
                Some(Reason::ViewChange(it.primary, it.turn.view))
            });
        }
        for ticks in &self.held {
            cover.fill(overlap(ticks, wait), &|_| Some(Reason::Uncommitted));
        }
        cover.hinder(client, stretches, &|it| self.on_client_link(it, |_| true));
        cover.fill(wait.clone(), &|gap| self.attempts(gap));
    }

    fn primary(&self, turn: &Turn) -> ReplicaId {
        turn.view.primary(self.sim.run().cluster.replicas)
    }

    /// What hindered the members. If the faults of replicas alone leave too few to commit, the rest makes no difference.
    fn without_quorum(&self, stretch: &Stretch) -> Vec<Hindrance> {
        let members = self.members(stretch.turn);
        let mut all = without_moot(stretch.those(|it| it.is_among(members) && !it.is_slowdown()));
        let disabled = |it: &Hindrance| it.replica().filter(|_| it.is_total());
        let left = members.without(all.iter().filter_map(disabled).collect());
        if left.len() < self.quorums(stretch.turn).replication {
            all.retain(|it| disabled(it).is_some());
        }
        all
    }

    fn members(&self, turn: &Turn) -> ReplicaSet {
        turn.view.members(self.sim.run().cluster.replicas)
    }

    fn quorums(&self, turn: &Turn) -> Quorums {
        let run = self.sim.run();
        run.deployment.quorums_in(turn.view, run.cluster.replicas)
    }

    fn stretches(&self, ticks: &Range<Tick>) -> Vec<Stretch<'_>> {
        let ticks = overlap(ticks, &self.ticks);
        let near = Vec::from_iter(
            self.hindrances
                .iter()
                .filter(|it| !overlap(&it.ticks, &ticks).is_empty()),
        );
        let spans = near.iter().map(|it| &it.ticks).chain(&self.held);
        let changes = spans.flat_map(|it| [it.start, it.end]);
        let changes = changes
            .chain(
                self.turns
                    .0
                    .iter()
                    .flat_map(|it| [it.from, it.serves_from.unwrap_or(it.from)]),
            )
            .filter(|it| ticks.contains(it));
        let mut edges = Vec::from_iter(changes.chain([ticks.start, ticks.end]));
        edges.sort_unstable();
        edges.dedup();
        let stretch = |&[from, until]: &[Tick; 2]| {
            let (turn, mut active) = (self.turns.at(from), near.clone());
            active.retain(|it| it.ticks.contains(&from));
            let primary = self.primary(turn);
            let is_unexpired = |&id: &ReplicaId| {
                let has_left = turn.first_votes[usize::from(id.0)].is_some_and(|it| it < until);
                id != primary && !has_left && !active.iter().any(|it| it.takes_out(id))
            };
            Stretch {
                ticks: from..until,
                turn,
                primary,
                is_held: self.held.iter().any(|it| it.contains(&from)),
                unexpired: self.members(turn).iter().filter(is_unexpired).collect(),
                active,
            }
        };
        edges.array_windows().map(stretch).collect()
    }

    /// The hindrances that leave the primary less than a quorum, or that keep it from serving, with those that then leave
    /// too few to replace it. Empty otherwise.
    fn holding_up(&self, stretch: &Stretch, is_counted: fn(&Hindrance) -> bool) -> Vec<Hindrance> {
        let (primary, members, quorums) = (
            stretch.primary,
            self.members(stretch.turn),
            self.quorums(stretch.turn),
        );
        let victim = |it: &Hindrance| {
            it.replica()
                .or_else(|| it.peer_of(primary.into())?.replica())
        };
        let leave_too_few = |all: Vec<Hindrance>, need| {
            let is_short = members
                .without(all.iter().filter_map(victim).collect())
                .len()
                < need;
            is_short.then(|| without_moot(all))
        };
        let stopping = stretch.those(|it| is_counted(it) && it.takes_out(primary));
        if stopping.is_empty() {
            let counted =
                stretch.those(|it| is_counted(it) && it.is_among(members) && victim(it).is_some());
            return leave_too_few(counted, quorums.replication).unwrap_or_default();
        }
        let of_replicas = stretch.those(|it| {
            it.is_among(members)
                && it.replica().is_some()
                && (!it.is_slowdown() || stretch.is_changing())
        });
        leave_too_few(of_replicas, quorums.view_change).unwrap_or(stopping)
    }

    /// What holds the primary up entirely. A view change needs other messages than a request does, and a write on
    /// each disk, so every hindrance then counts.
    fn stopping(&self, stretch: &Stretch) -> Vec<Hindrance> {
        match self.holding_up(stretch, Hindrance::is_total) {
            total if total.is_empty() || !stretch.is_changing() => total,
            _ => self.holding_up(stretch, |_| true),
        }
    }

    fn on_client_link(
        &self,
        stretch: &Stretch,
        is_counted: fn(&Hindrance) -> bool,
    ) -> Vec<Hindrance> {
        let (primary, client) = (stretch.primary, self.index.client.map(Process::Client));
        stretch
            .those(|it| !stretch.is_held && is_counted(it) && it.peer_of(primary.into()) == client)
    }

    /// The faults of the client's links, if they block one with every member, or with the last primary of its wait.
    fn isolating_client(&self, stretch: &Stretch) -> Vec<Hindrance> {
        let peer = |it: &Hindrance| it.peer_of(self.index.client?.into())?.replica();
        let blocking = stretch.those(|it| !stretch.is_held && it.is_total() && peer(it).is_some());
        let reached = self
            .members(stretch.turn)
            .without(blocking.iter().filter_map(peer).collect());
        if reached.is_empty() {
            blocking
        } else if self.turns.end_after(stretch.ticks.start) >= self.index.wait.end {
            self.on_client_link(stretch, Hindrance::is_total)
        } else {
            Vec::new()
        }
    }

    /// The timeout behind the vote that ended a turn or is about to, and the one after which its primary abdicated.
    fn cover_end_of(&self, cover: &mut Cover, turn: &Turn) {
        let expired = &self.index.timeouts.expired;
        let of_vote = |event| {
            expired
                .get(
                    expired
                        .binary_search_by_key(&Some(event), |it| it.event)
                        .ok()?,
                )
                .copied()
        };
        let mut timers = Vec::from_iter(turn.votes.iter().filter_map(|it| of_vote(it.at.event)));
        let deciding = if turn.is_voted_out {
            turn.votes.last().and_then(|it| of_vote(it.at.event))
        } else if std::ptr::eq(turn, self.turns.at(self.sim.now())) {
            let is_silence = |it: &Timeout| {
                matches!(it.kind, TimeoutKind::Heartbeat(view) | TimeoutKind::ViewChange(view) if view == turn.view)
                    && turn.votes.iter().all(|vote| it.owner != vote.by.into())
            };
            let mut running = Vec::from_iter(
                running_timeouts(self.sim, self.index.group)
                    .into_iter()
                    .filter(is_silence),
            );
            vsr::collections::sort_by_key(&mut running, |it| it.due);
            timers.extend(&running);
            let missing =
                usize::from(self.quorums(turn).view_change).saturating_sub(turn.votes.len());
            missing
                .checked_sub(1)
                .and_then(|it| running.get(it))
                .copied()
        } else {
            return;
        };
        // An abdication mattered only if it stopped the heartbeats that the deciding vote missed.
        let is_abdication = |it: &&Timeout| {
            it.kind == TimeoutKind::Commit(turn.view) && it.owner == self.primary(turn).into()
        };
        let abdication = timers.iter().find(is_abdication).filter(|it| {
            deciding.is_some_and(|next| {
                next.event == it.event || next.from.0.abs_diff(it.due.0) <= self.heartbeat_slack()
            })
        });
        // A client that is not served waits for what keeps it from the primary.
        let deciding = deciding.filter(|it| !matches!(it.kind, TimeoutKind::Unserved(..)));
        for timeout in abdication.into_iter().chain(&deciding) {
            let Some(since) = self.counts_from(turn, timeout) else {
                continue;
            };
            // A timer that runs out during a pause fires at its end, so it is not known when it began.
            let stops = self
                .hindrances
                .iter()
                .filter(|it| it.stopped() == timeout.owner.replica());
            // Nor did a request wait for a timer that still runs after its execution.
            let executions = (self.index.exchanges())
                .filter(|it| it.what == Step::Executed && timeout.event.is_none());
            let from = stops
                .map(|it| it.ticks.end)
                .chain(executions.map(|it| it.event.tick))
                .filter(|&it| it <= timeout.due)
                .fold(since, Tick::max);
            for ticks in self.times_of(turn, timeout, overlap(&(from..timeout.due), &self.ticks)) {
                cover.fill(ticks, &|gap| Some(self.timed(turn, timeout, &timers, gap)));
            }
        }
    }

    /// The parts of these ticks that a timeout takes, in order of precedence.
    fn times_of(&self, turn: &Turn, timeout: &Timeout, ticks: Range<Tick>) -> Vec<Range<Tick>> {
        let primary = self.primary(turn);
        match timeout.kind {
            TimeoutKind::ViewChange(_) if !turn.is_started => {
                let absences = self.absences(primary).map(|it| overlap(&it.ticks, &ticks));
                absences.chain([ticks.clone()]).collect()
            }
            // An abdication stops the heartbeats, which changes nothing while a quorum of backups gets none.
            TimeoutKind::Commit(_) => {
                let is_heard = |stretch: &Stretch| {
                    let blocking = stretch.active.iter().filter(|it| {
                        it.target.0 == primary.into()
                            && it.replica().is_none()
                            && it
                                .fault()
                                .is_some_and(|it| it.fault.kind.impact() == Impact::Disconnects)
                    });
                    let deaf: ReplicaSet =
                        blocking.filter_map(|it| it.target.1.replica()).collect();
                    deaf.intersection(self.members(turn)).len() < self.quorums(turn).view_change
                };
                let mut heard = Vec::<Range<Tick>>::new();
                for it in self.stretches(&ticks).into_iter().filter(is_heard) {
                    match heard.last_mut().filter(|last| last.end == it.ticks.start) {
                        Some(last) => last.end = it.ticks.end,
                        None => heard.push(it.ticks),
                    }
                }
                heard
            }
            _ => vec![ticks],
        }
    }

    /// How long before a fault the last heartbeat may have arrived.
    fn heartbeat_slack(&self) -> u64 {
        u64::from(self.sim.current_settings().knobs.heartbeat_ticks) + MOMENT_TICKS
    }

    /// A heartbeat timer that still runs may never expire. If faults silenced the primary, it counts only from the start
    /// of those that still do.
    fn counts_from(&self, turn: &Turn, timeout: &Timeout) -> Option<Tick> {
        let (primary, ticks) = (self.primary(turn), timeout.from..self.sim.now());
        let silencing = Vec::from_iter(self.hindrances.iter().filter(|it| {
            (it.takes_out(primary) || it.target == (primary.into(), timeout.owner))
                && !overlap(&it.ticks, &ticks).is_empty()
        }));
        let is_running =
            timeout.event.is_none() && timeout.kind == TimeoutKind::Heartbeat(turn.view);
        if !is_running || silencing.is_empty() || turn.votes.iter().any(|it| it.by == primary) {
            return Some(timeout.from);
        }
        let lasting = silencing.iter().filter(|it| it.ticks.end >= ticks.end);
        let since = lasting.map(|it| it.ticks.start).min()?;
        Some(match since.0 > timeout.from.0 + self.heartbeat_slack() {
            true => since,
            false => timeout.from,
        })
    }

    fn timed(
        &self,
        turn: &Turn,
        timeout: &Timeout,
        peers: &[Timeout],
        ticks: &Range<Tick>,
    ) -> Reason {
        let (primary, length_ticks) = (self.primary(turn), length(&(timeout.from..timeout.due)));
        let is_shared = |it: &&Timeout| {
            let missed = length(ticks) - length(&overlap(ticks, &(it.from..it.due)));
            (it.kind, length(&(it.from..it.due))) == (timeout.kind, length_ticks)
                && SHARED_DIVISOR * missed <= length(ticks)
        };
        let stops = |id| {
            self.hindrances
                .iter()
                .filter(move |it| it.stopped() == Some(id))
        };
        let sharers = peers
            .iter()
            .filter(is_shared)
            .filter_map(|it| it.owner.replica());
        let running =
            sharers.filter(|&id| stops(id).all(|it| overlap(&it.ticks, ticks).is_empty()));
        Reason::Timeout(Timed {
            kind: timeout.kind,
            owners: running.chain(timeout.owner.replica()).collect(),
            length_ticks,
            members: self.members(turn),
            primary,
            primary_absence: self
                .absences(primary)
                .find(|it| overlap(&it.ticks, ticks) == *ticks)
                .map(|it| it.cause),
            resent: timeout
                .event
                .and_then(|it| self.index.resent.get(&it).copied()),
            is_view_started: turn.is_started,
        })
    }

    /// A replica's stops, and then its recoveries.
    fn absences(&self, id: ReplicaId) -> impl Iterator<Item = &Hindrance> {
        self.hindrances.iter().filter(move |it| {
            it.replica() == Some(id)
                && (it.stopped().is_some() || matches!(it.cause, Cause::Recovering))
        })
    }

    /// The replicas that the client tried in these ticks, each once.
    fn tried(&self, ticks: &Range<Tick>) -> Vec<ReplicaId> {
        let mut tried = Vec::new();
        for it in self
            .index
            .exchanges_in(ticks)
            .filter(|it| it.is_sent() && it.event.tick < ticks.end)
        {
            if !tried.contains(&it.replica) {
                tried.push(it.replica);
            }
        }
        tried
    }

    /// A retry was the reason only if the primary that took it up was serving, and went on to execute the request.
    fn cover_retries(&self, cover: &mut Cover, uncommitted: &[Range<Tick>]) {
        for delay in self.index.retry_delays() {
            let (turn, primary) = (self.turns.at(delay.ticks.end), delay.primary);
            let executed = uncommitted
                .iter()
                .find(|it| it.contains(&delay.taken_at))
                .map_or(delay.taken_at, |it| it.end);
            let is_prompt = 2 * (delay.taken_at.0 - delay.ticks.end.0) <= LONG_TICKS;
            let has_served = is_prompt
                && self.primary(turn) == primary
                && executed
                    < self
                        .turns
                        .end_after(delay.ticks.end)
                        .min(self.index.wait.end);
            let Some(serves_from) = turn.serving_at(delay.taken_at).filter(|_| has_served) else {
                continue;
            };
            cover.fill(
                overlap(&delay.ticks, &(serves_from..self.ticks.end)),
                &|gap| {
                    let mut exchanges = self
                        .index
                        .exchanges_in(gap)
                        .filter(|it| it.replica == primary && it.event.tick < gap.end);
                    let has_drops = exchanges
                        .any(|it| matches!(it.what, Step::RequestLost(_) | Step::ReplyLost(_)));
                    let tried = self
                        .tried(gap)
                        .into_iter()
                        .filter(|&it| it != primary)
                        .collect();
                    Some(Reason::Retry {
                        primary,
                        timeout_ticks: self.index.longest_retry_timeout(gap),
                        tried,
                        has_drops,
                    })
                },
            );
        }
    }

    /// The primary's backoffs that ended in these ticks, if a resend was needed.
    fn cover_resends(&self, cover: &mut Cover, ticks: &Range<Tick>) {
        let (expired, running) = (
            &self.index.timeouts.expired,
            running_timeouts(self.sim, self.index.group),
        );
        let later = expired[expired.partition_point(|it| it.due <= ticks.start)..].iter();
        for timeout in later.chain(&running).filter(|it| it.due <= ticks.end) {
            let turn = self.turns.at(timeout.due);
            if timeout.kind == TimeoutKind::Prepare
                && timeout.owner == self.primary(turn).into()
                && self.needed_resend(turn, timeout)
            {
                let backoff = overlap(&(timeout.from.max(ticks.start)..timeout.due), &self.ticks);
                cover.fill(backoff, &|gap| Some(self.timed(turn, timeout, &[], gap)));
            }
        }
    }

    /// Whether a Prepare or its ack failed during a backoff, at a backup that the quorum needed and the resend could reach.
    fn needed_resend(&self, turn: &Turn, timeout: &Timeout) -> bool {
        let failures = &self.index.failed_prepares;
        let during = failures[failures.partition_point(|it| it.tick < timeout.from)..]
            .iter()
            .take_while(|it| it.tick < timeout.due)
            .filter(|it| timeout.owner == it.primary.into());
        let blocking = self
            .hindrances
            .iter()
            .filter(|it| it.is_total() && it.ticks.contains(&timeout.due));
        let unreachable = blocking.filter_map(|it| {
            it.replica()
                .or_else(|| it.peer_of(timeout.owner)?.replica())
        });
        let reachable = self.members(turn).without(unreachable.collect());
        let served = reachable.without(during.map(|it| it.backup).collect());
        served != reachable && served.len() < self.quorums(turn).replication
    }

    fn cover_queueing(&self, cover: &mut Cover, wait: &Range<Tick>) {
        let mut queued = None;
        for it in self.index.exchanges() {
            match it.what {
                Step::Queued(
                    reason @ (RequestDropped::JournalFull { .. }
                    | RequestDropped::PipelineFull { .. }),
                ) => _ = queued.get_or_insert((it.event.tick, it.replica, reason)),
                Step::Prepared => {
                    if let Some((from, primary, reason)) =
                        queued.take().filter(|queued| queued.1 == it.replica)
                    {
                        cover.fill(
                            overlap(&(from..it.event.tick.min(self.turns.end_after(from))), wait),
                            &|_| Some(Reason::NoRoom { primary, reason }),
                        );
                    }
                }
                _ => {}
            }
        }
    }

    fn cover_lost_session(&self, cover: &mut Cover, wait: &Range<Tick>) {
        let events = self.index.between(wait);
        let mut losses = events
            .iter()
            .filter(|it| matches!(it.kind, EventKind::SessionLost { .. }));
        let Some(lost) = losses.next() else {
            return;
        };
        // Every replica evicts a session.
        let mut sessions = Vec::from_iter(events.iter().filter_map(|it| match *it.decision()?.1 {
            ProtocolEvent::SessionEvicted { session, .. } => Some(session),
            _ => None,
        }));
        sessions.sort_unstable();
        sessions.dedup();
        let evictions = sessions.len().min(1 + losses.count());
        cover.fill(lost.tick..wait.end, &|_| {
            Some(Reason::SessionLost { evictions })
        });
    }

    fn attempts(&self, gap: &Range<Tick>) -> Option<Reason> {
        // The attempt that is open as the gap begins counts too.
        let open = self
            .index
            .exchanges_in(&(self.index.wait.start..gap.start))
            .rfind(|it| it.is_sent())?;
        let (tried, turn) = (
            self.tried(&(open.event.tick..gap.end)),
            self.turns.at(gap.end),
        );
        let is_serving = turn.serving_at(gap.end).is_some_and(|it| it <= gap.start);
        let primary = Some(self.primary(turn)).filter(|it| is_serving && !tried.contains(it));
        let mut sends = self
            .index
            .exchanges_in(gap)
            .filter(|it| it.event.tick < gap.end);
        sends
            .any(|it| matches!(it.what, Step::Sent { earlier: 1.. }))
            .then_some(Reason::Attempts { tried, primary })
    }
}
