//! The timeouts that have expired in a run. They are kept for longer than events, because they explain its outages.

use vsr::events::protocol::{LeaveCause, ProtocolEvent};
use vsr::ids::{ClientId, GroupId, Process, ReplicaId, Tick, View};

use super::activity::is_forgettable;
use super::event::{Event, EventKind};

/// Old, brief timeouts are forgotten at every multiple of this length.
const THINNING_INTERVAL: usize = 1_024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeoutKind {
    Heartbeat(View),
    ViewChange(View),
    /// For anything to commit.
    Commit(View),
    /// A backup saw this client retry.
    Unserved(View, ClientId),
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
    /// The vote or retry that it caused. `None` while it runs.
    pub(crate) event: Option<u64>,
}

#[derive(Debug, Default)]
pub(crate) struct Timeouts {
    /// Oldest first.
    pub(crate) expired: Vec<Timeout>,
    /// When each client last sent the request that it waits for, and where to.
    sends: Vec<((ClientId, GroupId), Tick, ReplicaId)>,
}

impl Timeouts {
    #[inline]
    pub(super) fn observe(&mut self, event: &Event) {
        match event.kind {
            EventKind::Noted {
                replica,
                group,
                note: ProtocolEvent::LeaveVoted { view, cause },
            } => {
                if let Some((kind, ticks)) = TimeoutKind::of_vote(view, cause) {
                    let from = Tick(event.tick.0.saturating_sub(ticks.into()));
                    self.add(event, (replica.into(), group), kind, from);
                }
            }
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
        if self.expired.len().is_multiple_of(THINNING_INTERVAL) {
            self.expired
                .retain(|timeout| !is_forgettable(timeout.from, timeout.due, event.tick));
        }
    }
}
