//! The spans in which a replica or a link could not work at full speed: faults, recoveries and state transfers.

use std::ops::Range;

use vsr::ReplicaSet;
use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::ids::{Process, REPLICAS_MAX, ReplicaId, Tick};
use vsr::kind::MessageKind;

use super::Index;
use super::survey::Survey;
use crate::scenario::fault::{Ability, FaultKind, Impact};
use crate::sim::faults::spans::{Span, Target};
use crate::sim::roles::Role;
use crate::trace::EventKind;

const FOREVER: Tick = Tick(u64::MAX);

/// The messages that a request needs.
pub(super) const REQUEST_PATH: [MessageKind; 4] = [
    MessageKind::Request,
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Reply,
];

#[derive(Clone, Copy)]
pub(crate) enum Cause {
    Fault(Span),
    Recovering,
    FetchingSnapshot,
}

#[derive(Clone)]
pub(crate) struct Hindrance {
    pub(crate) cause: Cause,
    pub(crate) target: Target,
    pub(crate) ticks: Range<Tick>,
    /// Whether a filter dropped a message that a request needs on its link, while it lasted.
    has_filtered: bool,
}

impl Hindrance {
    fn of_replica(cause: Cause, id: ReplicaId, ticks: Range<Tick>) -> Self {
        Self {
            cause,
            target: (id.into(), id.into()),
            ticks,
            has_filtered: false,
        }
    }

    pub(crate) fn fault(&self) -> Option<&Span> {
        match &self.cause {
            Cause::Fault(span) => Some(span),
            Cause::Recovering | Cause::FetchingSnapshot => None,
        }
    }

    /// Whether no request can get through it. A full disk lets some work go on.
    pub(crate) fn is_total(&self) -> bool {
        self.fault()
            .is_some_and(|Span { fault, .. }| match fault.kind {
                FaultKind::Filter => self.has_filtered,
                FaultKind::Hold => REQUEST_PATH.iter().any(|&it| fault.messages.contains(it)),
                kind => kind != FaultKind::FullDisk && kind.impact() != Impact::Slows,
            })
    }

    pub(crate) fn is_on_client_link(&self) -> bool {
        !self.is_among(ReplicaSet::first(REPLICAS_MAX))
    }

    pub(crate) fn is_slowdown(&self) -> bool {
        self.fault()
            .is_some_and(|it| it.fault.kind.impact() == Impact::Slows)
    }

    /// The replica that it keeps from running.
    pub(crate) fn stopped(&self) -> Option<ReplicaId> {
        self.replica().filter(|_| {
            self.fault()
                .is_some_and(|it| it.fault.kind.prevents(Ability::Run))
        })
    }

    /// Whether it keeps a replica from serving: anything on it but a fault of its disk.
    pub(crate) fn takes_out(&self, id: ReplicaId) -> bool {
        self.replica() == Some(id) && self.fault().is_none_or(|it| !it.fault.kind.is_on_disk())
    }

    /// The replica that it is on, unless it is on a link.
    pub(crate) fn replica(&self) -> Option<ReplicaId> {
        self.target
            .0
            .replica()
            .filter(|_| self.target.0 == self.target.1)
    }

    /// The other end, if it is on a link of `end`.
    pub(crate) fn peer_of(&self, end: Process) -> Option<Process> {
        let (from, to) = self.target;
        [(from, to), (to, from)]
            .into_iter()
            .find(|it| it.0 == end && it.1 != end)
            .map(|it| it.1)
    }

    /// Whether it is on one of these replicas, or on a link between two.
    pub(crate) fn is_among(&self, replicas: ReplicaSet) -> bool {
        [self.target.0, self.target.1]
            .iter()
            .all(|it| it.replica().is_some_and(|it| replicas.contains(it)))
    }
}

/// Leaves out what else hinders a replica that is not running, or its links.
pub(super) fn without_moot(mut all: Vec<Hindrance>) -> Vec<Hindrance> {
    let stopped: ReplicaSet = all.iter().filter_map(Hindrance::stopped).collect();
    let running = ReplicaSet::first(REPLICAS_MAX).without(stopped);
    all.retain(|it| it.stopped().is_some() || it.is_among(running));
    all
}

impl Index {
    /// Those that overlap the ticks.
    pub(crate) fn hindrances(&self, survey: &Survey, ticks: &Range<Tick>) -> Vec<Hindrance> {
        let (sim, incidents, mut all) = (&survey.sim, &survey.faults.incidents, self.transfers());
        for incident in incidents
            .iter()
            .filter(|it| it.overlaps(ticks.start, ticks.end))
        {
            for span in incident.spans() {
                let is_harmless = matches!(
                    span.fault.kind.impact(),
                    Impact::Harmless | Impact::Armed | Impact::Undermines
                );
                if !is_harmless && span.fault.group.is_none_or(|it| it == self.group) {
                    let ticks = span.from..incident.end_on(span.target).unwrap_or(FOREVER);
                    let is_its = |it: &(Tick, Target)| it.1 == span.target && ticks.contains(&it.0);
                    all.push(Hindrance {
                        cause: Cause::Fault(span),
                        target: span.target,
                        has_filtered: span.fault.kind == FaultKind::Filter
                            && self.filtered.iter().any(is_its),
                        ticks,
                    });
                }
            }
        }
        for id in sim.replica_ids() {
            let lane = sim.simulator().roles.lane(self.group, id).iter();
            let recoveries = lane
                .filter(|it| it.role == Role::Recovering)
                .map(|it| it.from..it.until.unwrap_or(FOREVER));
            all.extend(recoveries.map(|it| Hindrance::of_replica(Cause::Recovering, id, it)));
        }
        all.retain(|it| it.ticks.start < ticks.end && ticks.start < it.ticks.end);
        all
    }

    fn transfers(&self) -> Vec<Hindrance> {
        use SnapshotEvent::{TransferAbandoned, TransferFinished, TransferStarted};
        let (mut all, mut open) = (Vec::<Hindrance>::new(), [None; REPLICAS_MAX as usize]);
        for event in &self.events {
            match event.kind {
                EventKind::Noted {
                    replica,
                    note: ProtocolEvent::State(TransferStarted { .. }),
                    ..
                } => {
                    open[usize::from(replica.0)].get_or_insert_with(|| {
                        all.push(Hindrance::of_replica(
                            Cause::FetchingSnapshot,
                            replica,
                            event.tick..FOREVER,
                        ));
                        all.len() - 1
                    });
                }
                EventKind::Noted {
                    replica,
                    note: ProtocolEvent::State(TransferFinished { .. } | TransferAbandoned { .. }),
                    ..
                }
                | EventKind::Crashed { replica, .. }
                | EventKind::Stopped { replica, .. } => {
                    if let Some(index) = open[usize::from(replica.0)].take() {
                        all[index].ticks.end = event.tick;
                    }
                }
                _ => {}
            }
        }
        all
    }
}
