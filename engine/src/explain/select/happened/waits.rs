//! Divides time into intervals with one obstacle each, by sampling the diagnosis, and names each by what ended it.

use std::ops::Range;

use vsr::events::protocol::{LeaveCause, ProtocolEvent};
use vsr::ids::{ClientId, GroupId, Process, Tick};
use vsr::io::Timer;

use super::types::{WaitPart, WaitPartKind};
use crate::diagnosis::{Kind, Obstacle};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::scenario::fault::{FaultKind, Impact};
use crate::trace::labels::process;
use crate::trace::{Actor, Event, EventKind, PacketOutcome};

/// A longer part of a wait gets a line, and needs more of an explanation than that work takes time.
pub(super) const LONG_TICKS: u64 = 100;

/// The diagnosis is also sampled at once after a fault, a vote or the start of a view.
const SAMPLE_INTERVAL_TICKS: u64 = 5;

/// A timeout has ended an interval if it expired at most this long before the end.
const EFFECT_TICKS: u64 = 50;

/// What is being waited for. An interval lasts while this and the view stay the same.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Quorum,
    Heartbeat,
    Votes,
    NewView,
    Recovery,
    Commit,
    ClientLink,
    Retry,
    Delivery,
}

impl Stage {
    fn of(obstacle: &Obstacle) -> Self {
        use Kind::*;
        match obstacle.blocker.kind {
            _ if obstacle.lacks_quorum() => Self::Quorum,
            Unopened | NoPrimary | OlderView | TooFewEntered => Self::Recovery,
            CutOff => Self::ClientLink,
            Retry | AtBackup | Dropped | Evicted => Self::Retry,
            RequestInFlight | ReplyInFlight => Self::Delivery,
            _ if !obstacle.has_view_started => Self::NewView,
            Heartbeat => Self::Heartbeat,
            Votes | Abdicated => Self::Votes,
            _ => Self::Commit,
        }
    }
}

pub(super) struct Interval {
    pub(super) ticks: Range<Tick>,
    stage: Stage,
    /// The subject's client, if it was waiting. Otherwise, the group had no primary that could commit.
    pub(super) client: Option<ClientId>,
    /// At the last sample.
    pub(super) obstacle: Obstacle,
    is_open: bool,
    /// The last timeout that expired.
    timeout: Option<(Tick, WaitPartKind)>,
    /// A fault that slowed a member's disk or link, at any sample after it had grown long.
    slowed: Option<(FaultKind, Process)>,
    has_lost_packets: bool,
    /// Whether a recovering replica gave up probing, and voted for a view change.
    has_probed_in_vain: bool,
    /// For how long a link between members was blocked.
    blocked_ticks: u64,
    /// The requests and replies of that client that a link dropped.
    pub(super) client_drops: u64,
    /// The settings of the heartbeat timeout and of the client's.
    timeouts: (u32, u32),
    retries_to_all: bool,
}

impl Interval {
    pub(super) fn length(&self) -> u64 {
        self.ticks.end.0 - self.ticks.start.0
    }

    pub(super) fn kind(&self) -> WaitPartKind {
        let is_long = self.length() > LONG_TICKS;
        let ending = self
            .timeout
            .filter(|it| !self.is_open && it.0.0 + EFFECT_TICKS >= self.ticks.end.0);
        match (self.stage, ending) {
            (Stage::Quorum, _) => WaitPartKind::NoQuorum,
            (Stage::Heartbeat, _) => WaitPartKind::HeartbeatTimeout,
            (Stage::ClientLink, _) => WaitPartKind::BlockedLink,
            (Stage::Retry, _) => WaitPartKind::RetryTimeout,
            (Stage::Delivery, _) => WaitPartKind::Work,
            (Stage::NewView | Stage::Commit, _) if !is_long => WaitPartKind::Work,
            _ if self.obstacle.blocker.kind == Kind::StartView => WaitPartKind::ViewChangeTimeout,
            // A Prepare that was not lost is resent too, while its acks are merely late.
            (_, Some((_, WaitPartKind::PrepareTimeout)))
                if self.slowed.is_some() && !self.has_lost_packets =>
            {
                WaitPartKind::Work
            }
            (_, Some((_, kind))) if kind != WaitPartKind::RecoveryTimeout => kind,
            _ if !is_long => WaitPartKind::Work,
            _ if self.slowed.is_some()
                && matches!(self.obstacle.blocker.kind, Kind::FullWal | Kind::Disks) =>
            {
                WaitPartKind::Work
            }
            (Stage::Recovery, Some((_, kind))) if !self.has_lost_packets => kind,
            _ if 2 * self.blocked_ticks > self.length() => WaitPartKind::BlockedLink,
            _ if self.slowed.is_some() => WaitPartKind::Work,
            (Stage::NewView, _) if self.is_open => WaitPartKind::ViewChangeTimeout,
            _ if self.is_open && self.obstacle.blocker.kind == Kind::Abdicated => {
                WaitPartKind::HeartbeatTimeout
            }
            _ if self.is_open && self.obstacle.blocker.kind == Kind::Acks => {
                WaitPartKind::PrepareTimeout
            }
            _ => match ending.or(self.timeout.filter(|_| self.is_open)) {
                Some((_, kind)) => kind,
                None if self.has_lost_packets => WaitPartKind::BlockedLink,
                None => WaitPartKind::Unknown,
            },
        }
    }

    /// The one process whose faults can bear on it, or `None` for any replica's.
    pub(super) fn waits_on(&self) -> Option<Process> {
        match (self.stage, self.obstacle.blocker.kind) {
            (Stage::Heartbeat, _) | (_, Kind::StartView) => {
                Some(Process::Replica(self.obstacle.primary))
            }
            (Stage::ClientLink | Stage::Retry | Stage::Delivery, _) => {
                self.client.map(Process::Client)
            }
            _ => None,
        }
    }

    /// Completes "For 2 s, ", where that time is `ticks`.
    pub(super) fn text(&self, ticks: u64) -> String {
        let Obstacle {
            primary,
            view,
            blocker,
            ..
        } = self.obstacle;
        let (client, seen) = (self.client.unwrap_or_default(), blocker.clause());
        let [heartbeat, retry] =
            [self.timeouts.0, self.timeouts.1].map(|it| duration_text(it.into()));
        match (self.kind(), self.stage) {
            // A backup that has just restarted begins its timeout late.
(WaitPartKind::HeartbeatTimeout, _) if ticks > u64::from(self.timeouts.0) + EFFECT_TICKS => {
format!("the backups waited for a heartbeat from R{primary} (each has its own timeout of {heartbeat})")
}
(WaitPartKind::HeartbeatTimeout, _) => {
                format!(
                    "the backups waited for a heartbeat from R{primary} (a timeout of {heartbeat} from the last one)"
                )
            }
            (WaitPartKind::ViewChangeTimeout, _) if self.obstacle.has_view_started => {
                format!(
                    "a replica that had missed the start of view {view} waited for its view change timeout"
                )
            }
            (WaitPartKind::ViewChangeTimeout, _)
                if blocker.kind == Kind::StartView || self.stage == Stage::Votes =>
            {
                format!(
                    "the replicas waited for R{primary} to start view {view}, until their view change timeout"
                )
            }
            (WaitPartKind::ViewChangeTimeout, _) => {
                format!(
                    "it was R{primary}’s turn to be primary, but view {view} did not start ({seen})"
                )
            }
            (WaitPartKind::AbdicationTimeout, _) => {
                format!("R{primary} committed nothing, and then abdicated by stopping its heartbeats")
            }
            (WaitPartKind::PrepareTimeout, _) => {
                format!(
                    "R{primary} lacked acks, and waited for its backoff timer to resend the Prepare"
                )
            }
            (WaitPartKind::RecoveryTimeout, _) if self.has_probed_in_vain => "a restarted replica asked its peers for the current view, and timed out without an answer".into(),
(WaitPartKind::RecoveryTimeout, _) => {
                format!(
                    "a restarted or lagging replica kept asking its peers for the view or the log ({seen})"
                )
            }
            (WaitPartKind::RetryTimeout, _) if blocker.kind == Kind::Evicted => seen,
            (WaitPartKind::RetryTimeout, _) => {
                let how = match self.retries_to_all {
                    true => format!("it retries every {retry}"),
                    false => {
                        format!("it tries one replica every {retry}, and only the primary answers")
                    }
                };
                format!("R{primary} was ready to serve, but C{client} was waiting to retry: {how}")
            }
            (WaitPartKind::NoQuorum, _) => format!("there was no quorum: {seen}"),
            (WaitPartKind::BlockedLink, Stage::ClientLink) => {
                format!("R{primary} was ready to serve, but its link with C{client} was blocked")
            }
            (WaitPartKind::BlockedLink, _) if blocker.kind == Kind::Acks => format!("R{primary} lacked acks, and messages between replicas were blocked or lost"),
(WaitPartKind::BlockedLink, Stage::NewView) => format!(
                "it was R{primary}’s turn to start view {view}, but messages were blocked or lost"
            ),
            (WaitPartKind::BlockedLink, _) => {
                format!("messages between replicas were blocked or lost ({seen})")
            }
            (WaitPartKind::Work, _) => match self.slowed {
                Some((kind, at)) if kind.is_on_disk() => format!(
                    "{}’s disk was {} ({seen})",
                    process(at),
                    kind.description().state
                ),
                Some(_) => format!("links were slow ({seen})"),
                None => "messages were in flight, or disks were busy".into(),
            },
            (WaitPartKind::Unknown, _) => format!("the wait is not explained ({seen})"),
        }
    }

    pub(super) fn part(&self) -> WaitPart {
        WaitPart {
            from: self.ticks.start,
            until: self.ticks.end,
            kind: self.kind(),
            text: self.text(self.length()),
        }
    }
}

#[derive(Default)]
pub(super) struct Waits {
    /// In order. There is none while a primary serves and the subject's client is not waiting.
    pub(super) intervals: Vec<Interval>,
    is_sample_due: bool,
}

impl Waits {
    fn open(&mut self) -> Option<&mut Interval> {
        self.intervals.last_mut().filter(|it| it.is_open)
    }

    pub(super) fn observe(&mut self, event: &Event) {
        use ProtocolEvent::{BecameNormal, Prepared, ViewEntered};
        let waiting = self.open().and_then(|it| it.client);
        self.is_sample_due |= match event.kind {
            EventKind::Crashed { .. } | EventKind::Stopped { .. } => true,
            EventKind::Acted(ref act) => act.by != Actor::Nemesis,
            EventKind::Noted {
                note: Prepared { client, .. },
                ..
            } => Some(client) == waiting,
            EventKind::Noted { ref note, .. } => {
                matches!(note, ViewEntered { .. } | BecameNormal { .. })
            }
            _ => false,
        };
        let Some(open) = self.open() else {
            return;
        };
        match event.kind {
            EventKind::Noted { ref note, .. } => {
                // Without a quorum that could ack it, a resent Prepare ends nothing.
                let timeout = timeout_in(note).filter(|&it| {
                    it != WaitPartKind::PrepareTimeout
                        || open.stage == Stage::Commit && open.obstacle.is_serving
                        || open.obstacle.blocker.kind == Kind::Abdicated
                            && !open.obstacle.is_link_blocked
                });
                open.has_probed_in_vain |= matches!(
                    note,
                    ProtocolEvent::LeaveVoted {
                        cause: LeaveCause::ProbesUnanswered { .. },
                        ..
                    }
                );
                open.timeout = timeout.map(|it| (event.tick, it)).or(open.timeout);
            }
            EventKind::Ended {
                fate: PacketOutcome::Delivered | PacketOutcome::TargetDown,
                ..
            } => {}
            EventKind::Ended { from, to, .. } => {
                open.has_lost_packets |= from.replica().and(to.replica()).is_some();
                let client = waiting.map(Process::Client);
                open.client_drops += u64::from(
                    open.stage != Stage::ClientLink && [Some(from), Some(to)].contains(&client),
                );
            }
            _ => {}
        }
    }

    /// Call it at the end of each tick. `client` is the subject's, while it waits.
    pub(super) fn sample(
        &mut self,
        sim: &Simulation,
        group: GroupId,
        client: Option<ClientId>,
        is_committed: bool,
    ) {
        let now = sim.now();
        let mut waiting = None;
        if let Some(open) = self.open() {
            (open.ticks.end, waiting) = (now, open.client);
            open.blocked_ticks += u64::from(open.obstacle.is_link_blocked);
        }
        let is_due =
            std::mem::take(&mut self.is_sample_due) || now.0.is_multiple_of(SAMPLE_INTERVAL_TICKS);
        if !is_due && waiting == client {
            return;
        }
        let obstacle = Obstacle::of_client(sim.simulator(), group, client, is_committed);
        if let Some(open) = self.open() {
            let key = |it: &Obstacle| (Stage::of(it), it.view, it.is_serving);
            let is_same = |it: &Obstacle| key(it) == key(&open.obstacle) && client == open.client;
            match obstacle.filter(is_same) {
                Some(obstacle) => {
                    open.obstacle = obstacle;
                    if open.slowed.is_none() && open.length() > LONG_TICKS / 2 {
                        open.slowed = slowed(sim, group);
                    }
                    return;
                }
                None => open.is_open = false,
            }
        }
        let settings = sim.current_settings();
        self.intervals.extend(obstacle.map(|obstacle| Interval {
            ticks: now..now,
            stage: Stage::of(&obstacle),
            client,
            obstacle,
            is_open: true,
            timeout: None,
            slowed: None,
            has_lost_packets: false,
            has_probed_in_vain: false,
            blocked_ticks: 0,
            client_drops: 0,
            timeouts: (
                settings.knobs.heartbeat_wait_ticks,
                settings.workload.retry_ticks,
            ),
            retries_to_all: settings.workload.retries_to_all,
        }));
    }
}

fn slowed(sim: &Simulation, group: GroupId) -> Option<(FaultKind, Process)> {
    let members = sim.members_in(group);
    let faults = sim
        .simulator()
        .active_faults()
        .into_iter()
        .map(|it| (it.fault.kind, it.target.0));
    let slowing = faults.filter(|(kind, at)| {
        matches!(kind.impact(), Impact::Slows | Impact::Prevents(_))
            && (kind.is_on_disk() || kind.is_on_link())
            && at.replica().is_none_or(|it| members.contains(it))
    });
    slowing.max_by_key(|it| it.0.is_on_disk())
}

/// The timeout whose expiry an event reports.
fn timeout_in(event: &ProtocolEvent) -> Option<WaitPartKind> {
    Some(match *event {
        ProtocolEvent::LeaveVoted { cause, .. } => match cause {
            LeaveCause::PrimarySilent { .. } => WaitPartKind::HeartbeatTimeout,
            LeaveCause::ViewChangeTooLong { .. } => WaitPartKind::ViewChangeTimeout,
            LeaveCause::NothingCommits { .. } => WaitPartKind::AbdicationTimeout,
            LeaveCause::ProbesUnanswered { .. } => WaitPartKind::RecoveryTimeout,
            _ => return None,
        },
        ProtocolEvent::PrimaryStalled { .. } => WaitPartKind::AbdicationTimeout,
        ProtocolEvent::TimerFired {
            timer: Timer::PrepareResend,
        } => WaitPartKind::PrepareTimeout,
        ProtocolEvent::TimerFired {
            timer: Timer::StateRetry,
        }
        | ProtocolEvent::Probed { attempts: 1.., .. }
        | ProtocolEvent::RepairRequested { .. } => WaitPartKind::RecoveryTimeout,
        _ => return None,
    })
}
