//! The timeouts that have expired in a run. They are kept for longer than events, because they explain its outages.

use vsr::collections::VecMap;
use vsr::events::protocol::{LeaveCause, ProtocolEvent};
use vsr::ids::{ClientId, GroupId, Process, ReplicaId, Tick, View};
use vsr::io::Timer;

use super::activity::is_forgettable;
use super::event::{Event, EventKind};

/// Old, brief timeouts are forgotten once there are this many more than the last thinning kept.
const THINNING_INTERVAL: usize = 1_024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeoutKind {
    Heartbeat(View),
    ViewChange(View),
    /// For anything to commit.
    Commit(View),
    /// A backup saw this client retry.
    Unserved(View, ClientId),
    /// A recovering replica's probes for the current view.
    Probes,
    /// The primary's backoff before it resends its Prepares.
    Prepare,
    /// For the next part of a snapshot.
    Snapshot,
    /// A client's, for the reply from this replica.
    Retry(ReplicaId),
}

impl TimeoutKind {
    /// The timeout that made a replica vote, with its length in ticks.
    fn of_vote(view: View, cause: LeaveCause) -> Option<(Self, u32)> {
        Some(match cause {
            LeaveCause::PrimarySilent { ticks } => (Self::Heartbeat(view), ticks),
            LeaveCause::ViewChangeTooLong { ticks } => (Self::ViewChange(view), ticks),
            LeaveCause::NothingCommits { ticks } => (Self::Commit(view), ticks),
            LeaveCause::ClientUnserved { client, ticks } => (Self::Unserved(view, client), ticks),
            _ => return None,
        })
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Timeout {
    pub(crate) owner: Process,
    pub(crate) group: GroupId,
    pub(crate) kind: TimeoutKind,
    pub(crate) from: Tick,
    /// When it expired, or will.
    pub(crate) due: Tick,
    /// The vote, resend or retry that it caused. `None` while it runs.
    pub(crate) event: Option<u64>,
}

#[derive(Debug, Default)]
pub(crate) struct Timeouts {
    /// Oldest first.
    pub(crate) expired: Vec<Timeout>,
    /// When each client last sent the request that it waits for, and where to.
    sends: Vec<((ClientId, GroupId), Tick, ReplicaId)>,
    /// When each replica sent the first of its latest probes.
    probes: VecMap<(ReplicaId, GroupId), Tick>,
    kept: usize,
}

impl Timeouts {
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) {
        match event.kind {
            EventKind::Noted {
                replica,
                group,
                note:
                    ref note @ (ProtocolEvent::LeaveVoted { .. }
                    | ProtocolEvent::TimerFired { .. }
                    | ProtocolEvent::Probed { .. }),
            } => self.on_decision(event, (replica, group), note),
            EventKind::Requested {
                client,
                group,
                to,
                attempts,
                ..
            } => {
                let last = self.take_send(client, group);
                self.sends.push(((client, group), event.tick, to));
                if let Some((sent, replica)) =
                    last.filter(|&(sent, _)| attempts > 0 && sent < event.tick)
                {
                    self.add(
                        event,
                        (client.into(), group),
                        TimeoutKind::Retry(replica),
                        sent,
                    );
                }
            }
            EventKind::Replied { client, group, .. } => _ = self.take_send(client, group),
            _ => {}
        }
    }

    fn on_decision(&mut self, event: &Event, owner: (ReplicaId, GroupId), note: &ProtocolEvent) {
        let since =
            |(kind, ticks): (_, u32)| (kind, Tick(event.tick.0.saturating_sub(ticks.into())));
        let expired = match *note {
            ProtocolEvent::LeaveVoted {
                cause: LeaveCause::ProbesUnanswered { attempts: 1.. },
                ..
            } => self
                .probes
                .remove(&owner)
                .map(|from| (TimeoutKind::Probes, from)),
            ProtocolEvent::LeaveVoted { view, cause } => {
                TimeoutKind::of_vote(view, cause).map(since)
            }
            ProtocolEvent::TimerFired {
                timer: Timer::PrepareResend,
                ticks,
            } => Some(since((TimeoutKind::Prepare, ticks))),
            ProtocolEvent::TimerFired {
                timer: Timer::StateRetry,
                ticks,
            } => Some(since((TimeoutKind::Snapshot, ticks))),
            ProtocolEvent::Probed { attempts: 0, .. } => {
                self.probes.insert(owner, event.tick);
                None
            }
            _ => None,
        };
        if let Some((kind, from)) = expired {
            self.add(event, (owner.0.into(), owner.1), kind, from);
        }
    }

    /// Forgets those that are too old and too brief to be drawn, unless that was done a short while ago.
    #[inline]
    pub(super) fn thin(&mut self, now: Tick) {
        if self.expired.len() >= self.kept + THINNING_INTERVAL {
            self.expired
                .retain(|it| !is_forgettable(it.from, it.due, now));
            self.kept = self.expired.len();
        }
    }

    fn take_send(&mut self, client: ClientId, group: GroupId) -> Option<(Tick, ReplicaId)> {
        let index = self
            .sends
            .iter()
            .position(|send| send.0 == (client, group))?;
        let (_, tick, to) = self.sends.swap_remove(index);
        Some((tick, to))
    }

    #[cold]
    fn add(
        &mut self,
        event: &Event,
        (owner, group): (Process, GroupId),
        kind: TimeoutKind,
        from: Tick,
    ) {
        self.expired.push(Timeout {
            owner,
            group,
            kind,
            from,
            due: event.tick,
            event: Some(event.number),
        });
    }
}
