//! I16, availability: while a healthy core is at least a view-change quorum, view changes are few. If a
//! waiting client also reaches every running replica, some client gets a reply within a deadline
//! (TigerBeetle, *Simulation Testing For Liveness*). Active faults are sampled periodically.
//!
//! Core replicas are running and not paused, have healthy disks, can vote or soon will, and stay connected in
//! both directions. Other replicas may suffer any fault (stories a31 and a33 to a35). The deadline allows
//! twice the current view-change timeout, including backoff, for each replica, since any candidate primary
//! may be down.
//!
//! Exceptions:
//!
//! - Nothing is required when network delays approach the protocol's timeouts.
//! - With random packet loss or link overflow, the deadline is longer and views are not counted. Nor are they
//!   counted when repair and probe timeouts far exceed the view-change timeout.
//! - A wiped replica is outside the core until it is rebuilt.
//! - A core whose disks cannot decide on a log is expected to stall. I17's proof is tried during the wait,
//!   and the deadline runs from the end of the stall.
//! - No op can commit while a replication quorum waits for state transfer. The deadline and the view count
//!   restart whenever such a replica has more chunks than before, so a transfer that starts over gains no time.
//! - Replicas that lost ops acked from memory need to hear from all replicas, so they form no core alone.
//! - A short pipeline can starve one client, so a reply to any client counts.

use std::collections::VecDeque;

use super::active_faults::{LOOK_EVERY, Lookout, Pace, Sky, Weather};
use crate::ids::{CLIENTS_MAX, ClientId, Process, REPLICAS_MAX, ReplicaId, Tick, View};
use crate::oracle::property::Property;
use crate::oracle::view::{ClusterView, MemberView, Roster};
use crate::oracle::violation::{Replicas, Report, seconds};
use crate::vsr::io::Status;

/// Waits of a view change in which views are counted.
const VIEW_WINDOW: u64 = 10;

/// View-change timeouts between two tries of the costly proof of a stall. Shorter than any deadline.
const PROOF_INTERVAL: u64 = 4;

/// One client.
#[derive(Clone, Copy, Debug, Default)]
struct Waiting {
    /// Since when it waits for an answer.
    asked: Option<Tick>,
    /// Since when it reaches all that run.
    free: Option<Tick>,
}

/// Views that began close to each other.
#[derive(Clone, Copy, Debug)]
struct Crowd {
    views: usize,
    ticks: u64,
    newest: View,
}

/// One group.
#[derive(Debug)]
pub(in crate::oracle) struct Availability {
    replica_count: u8,
    view_change: u8,
    replication: u8,
    /// While commits depend on state transfer, the most chunks that each replica has had.
    chunks: Option<[u32; REPLICAS_MAX as usize]>,
    clients: [Waiting; CLIENTS_MAX as usize],
    last_reply: Tick,
    /// When the proof of a stall was last tried, and whether it held.
    last_proof: (Tick, bool),
    /// When the last expected stall was found to be over.
    stall_end: Tick,
    core: Replicas,
    core_since: Tick,
    pace: Option<Pace>,
    newest: View,
    /// When the newest views were entered first, the oldest in front.
    entered: VecDeque<Tick>,
    /// So many views in so short a time that it needs an excuse, which the next look asks for.
    crowd: Option<Crowd>,
    told_slow: bool,
    told_views: bool,
}

impl Availability {
    pub(in crate::oracle) fn new(roster: &Roster) -> Self {
        Self {
            replica_count: roster.replica_count,
            view_change: roster.quorums.view_change,
            replication: roster.quorums.replication,
            chunks: None,
            clients: [Waiting::default(); CLIENTS_MAX as usize],
            last_reply: Tick(0),
            last_proof: (Tick(0), false),
            stall_end: Tick(0),
            core: Replicas::NONE,
            core_since: Tick(0),
            pace: None,
            newest: View(0),
            entered: VecDeque::new(),
            crowd: None,
            told_slow: false,
            told_views: false,
        }
    }

    /// A client asks for something, perhaps again.
    pub(in crate::oracle) fn requested(&mut self, client: ClientId, tick: Tick) {
        if let Some(waiting) = self.clients.get_mut(usize::from(client.0)) {
            waiting.asked.get_or_insert(tick);
        }
    }

    /// A client has its answer.
    pub(in crate::oracle) fn replied(&mut self, client: ClientId, tick: Tick) {
        if let Some(waiting) = self.clients.get_mut(usize::from(client.0)) {
            waiting.asked = None;
        }
        self.last_reply = tick;
        self.told_slow = false;
    }

    /// A replica received a snapshot chunk, and now has `have` of them.
    pub(in crate::oracle) fn transferred(&mut self, replica: ReplicaId, have: u32, tick: Tick) {
        let Some(chunks) = self.chunks.as_mut().filter(|_| self.core.contains(replica)) else {
            return;
        };
        let most = &mut chunks[usize::from(replica.0)];
        if have > *most {
            *most = have;
            self.stall_end = tick;
            self.entered.clear();
        }
    }

    /// A replica entered a view.
    pub(in crate::oracle) fn entered(&mut self, view: View, tick: Tick) {
        if view <= self.newest {
            return;
        }
        self.newest = view;
        let views_max = usize::from(self.replica_count) + 3;
        self.entered.push_back(tick);
        if self.entered.len() <= views_max {
            return;
        }
        let Some(first) = self.entered.pop_front() else {
            return;
        };
        let counts = |pace: &Pace| !pace.lossy && pace.lets_views_start();
        let Some(pace) = self.pace.filter(counts) else {
            return;
        };
        let window = VIEW_WINDOW * u64::from(pace.view_change_wait_ticks);
        let is_calm = !self.core.is_empty() && self.core_since <= first;
        let ticks = tick.0 - first.0;
        if is_calm && ticks < window && !self.told_views {
            self.crowd = Some(Crowd {
                views: views_max + 1,
                ticks,
                newest: view,
            });
        }
    }

    /// Views follow each other with good reason where those that could work together cannot decide on a
    /// log.
    fn judge_crowd(&mut self, view: &ClusterView, report: &mut Report) {
        let Some(crowd) = self.crowd.take().filter(|_| !self.core.is_empty()) else {
            return;
        };
        if self.is_excused(view, report) {
            return;
        }
        self.told_views = true;
        let Crowd {
            views,
            ticks,
            newest,
        } = crowd;
        let text = format!(
            "{views} views started within {ticks} ticks, up to view {newest}, despite a healthy quorum ({})",
            self.core
        );
        let core = self.core;
        report.violated(Property::Availability, None, self.core, text, |_| {
            let time = seconds(ticks);
            format!(
                "the primary changed {views} times in {time}, despite a healthy quorum ({core})"
            )
        });
    }

    fn is_excused(&self, view: &ClusterView, report: &Report) -> bool {
        let core: Vec<ReplicaId> = self.core.iter().collect();
        view.weather.proven_stall(report.group, &core).is_some()
    }

    /// Whether a client waits, or many views are to be judged.
    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.crowd.is_some() || self.clients.iter().any(|client| client.asked.is_some())
    }

    /// Looks at the weather and at who waits, now and then.
    pub(in crate::oracle) fn look(
        &mut self,
        members: &[MemberView],
        (view, lookout): (&ClusterView, &Lookout),
        report: &mut Report,
    ) {
        if !view.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        let sky = lookout.sky();
        let pace = sky.pace;
        let same_pace = self.pace.replace(pace) == Some(pace);
        let core = if pace.is_prompt() {
            self.find_core(members, sky)
        } else {
            Replicas::NONE
        };
        if core != self.core || core.is_empty() || !same_pace {
            self.core = core;
            self.core_since = view.tick;
            self.told_views = false;
            self.crowd = None;
        }
        let can_ack = |member: &&MemberView| core.contains(member.replica) && !member.needs_state;
        let awaits_transfer = !core.is_empty()
            && members.iter().filter(can_ack).count() < usize::from(self.replication);
        self.chunks = awaits_transfer.then(|| self.chunks.unwrap_or_default());
        self.judge_crowd(view, report);
        let Some((client, since)) = self.longest_wait(members, view) else {
            return;
        };
        if self.core.is_empty() {
            return;
        }
        report.compared(Property::Availability);
        let since = since.max(self.core_since).max(self.last_reply);
        let allowed = patience(&pace, self.replica_count, self.core, members);
        let (tried, was_stalled) = self.last_proof;
        if view.tick.0 - since.max(tried).0
            > PROOF_INTERVAL * u64::from(pace.view_change_wait_ticks)
        {
            let is_stalled = self.is_excused(view, report);
            self.last_proof = (view.tick, is_stalled);
            if is_stalled || was_stalled && tried >= since {
                self.stall_end = view.tick;
            }
        }
        let since = since.max(self.stall_end);
        if view.tick.0 - since.0 > allowed && !self.told_slow {
            self.told_slow = true;
            self.verdict(client, since, view, report);
        }
    }

    fn verdict(&self, client: ClientId, since: Tick, view: &ClusterView, report: &mut Report) {
        if self.is_excused(view, report) {
            return;
        }
        report.violated(
            Property::Availability,
            None,
            self.core,
            format!(
                "C{client} is waiting and no client got a reply for {} ticks, despite a healthy quorum ({})",
                view.tick.0 - since.0,
                self.core
            ),
            |_| {
                let (waited, core) = (seconds(view.tick.0 - since.0), self.core);
                format!(
                    "C{client} is waiting and no client got a reply for {waited}, despite a healthy \
                     quorum ({core})"
                )
            },
        );
    }

    /// Of the clients that wait and reach all that run, the one that has done so for longest.
    fn longest_wait(
        &mut self,
        members: &[MemberView],
        view: &ClusterView,
    ) -> Option<(ClientId, Tick)> {
        let mut longest: Option<(ClientId, Tick)> = None;
        for (place, waiting) in (0_u8..).zip(&mut self.clients) {
            let client = ClientId(place);
            let Some(asked) = waiting.asked else {
                waiting.free = None;
                continue;
            };
            if !reaches_all(client, members, view.weather) {
                waiting.free = None;
                continue;
            }
            let free = *waiting.free.get_or_insert(view.tick);
            let since = asked.max(free);
            if longest.is_none_or(|(_, other)| since < other) {
                longest = Some((client, since));
            }
        }
        longest
    }

    /// The core of last time while it holds; else the largest there is, the lowest among equals.
    fn find_core(&self, members: &[MemberView], sky: &Sky) -> Replicas {
        let voters = members.iter().filter(|member| votes(member));
        let voters: Replicas = voters.map(|member| member.replica).collect();
        let fit = voters.within(sky.hale);
        if fit.count() < self.view_change {
            return Replicas::NONE;
        }
        let trusted = members.iter().filter(|member| member.trusted);
        let trusted: Replicas = trusted.map(|member| member.replica).collect();
        let can_choose = |core: Replicas| {
            let forgetful = core.without(trusted);
            forgetful.is_empty()
                || core.count() == self.replica_count
                || core.without(forgetful).count() >= self.view_change
        };
        let holds = |core: Replicas| {
            can_choose(core)
                && core.without(fit).is_empty()
                && core
                    .iter()
                    .all(|one| core.without(sky.met_by(one)).is_empty())
        };
        if !self.core.is_empty() && holds(self.core) {
            return self.core;
        }
        subsets(fit)
            .filter(|core| core.count() >= self.view_change && holds(*core))
            .fold(Replicas::NONE, |best, core| {
                if core.count() > best.count() {
                    core
                } else {
                    best
                }
            })
    }
}

fn reaches_all(client: ClientId, members: &[MemberView], weather: &dyn Weather) -> bool {
    let client = Process::Client(client);
    members.iter().filter(|member| member.up).all(|member| {
        let replica = Process::Replica(member.replica);
        weather.is_free(client, replica) && weather.is_free(replica, client)
    })
}

/// Whether a replica votes, or will once its probes went unanswered.
fn votes(member: &MemberView) -> bool {
    match member.status {
        Status::Normal | Status::ViewChange | Status::Recovering | Status::RecoveringHead => {
            member.up && !member.paused
        }
        Status::Rebuilding => false,
    }
}

/// All sets of some replicas; there are 512 at most.
fn subsets(all: Replicas) -> impl Iterator<Item = Replicas> {
    let members: Vec<ReplicaId> = all.iter().collect();
    (0..1_u32 << members.len()).map(move |chosen| {
        let places = members.iter().enumerate();
        places
            .filter(|(place, _)| chosen & 1 << place != 0)
            .map(|(_, &replica)| replica)
            .collect()
    })
}

/// How long it may take until somebody has a reply.
fn patience(pace: &Pace, replica_count: u8, core: Replicas, members: &[MemberView]) -> u64 {
    let waits = members
        .iter()
        .filter(|member| core.contains(member.replica));
    let wait = waits.map(|member| member.view_change_wait).max();
    let wait = u64::from(wait.unwrap_or(0).max(pace.view_change_wait_ticks));
    let turns = u64::from(replica_count) + 2;
    let probing = u64::from(pace.probe_ticks) * (u64::from(pace.probe_attempts_max) + 2);
    let allowed = 2 * wait * turns
        + 2 * u64::from(pace.heartbeat_wait_ticks)
        + u64::from(pace.abdicate_ticks)
        + probing
        + turns * u64::from(pace.client_retry_ticks);
    if pace.lossy { 4 * allowed } else { allowed }
}

#[cfg(test)]
mod tests;
