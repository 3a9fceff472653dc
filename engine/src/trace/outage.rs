//! Outages, measured from what each client sent and got back. Compare, the status line, Charts and the
//! CLI all use this definition.
//!
//! A client *waits* for a group from its first unanswered request until its next reply. Retries and
//! replaced sessions do not end a wait, unless the client then has nothing more to send. An *outage* is a wait that is longer than [`threshold_ticks`].

use serde::Serialize;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GroupId, Process, ReplicaId, Tick, View};

use super::event::{Event, EventKind};
use crate::scenario::Values;

const SECOND_TICKS: u32 = 100;

/// A request's four hops have exponential delays, whose sum exceeds this many means once in 10 million.
const MEANS_MAX: u32 = 24;

/// The hops of a request, its Prepare, the ack and the reply.
const HOPS: u32 = 4;

/// With a round trip to spare.
const HOPS_MAX: u32 = HOPS + 2;

/// The Prepares of concurrent requests can overtake each other, and must then be resent, with backoff.
const RESENDS_MAX: u32 = 4;

/// The time that a client spent waiting for a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "ClientWait"))]
#[non_exhaustive]
pub struct Wait {
    pub(crate) client: ClientId,
    pub(crate) group: GroupId,
    /// When the client first sent the request.
    pub from: Tick,
    /// The time until the reply, or so far.
    pub ticks: u64,
    pub(crate) is_answered: bool,
    #[serde(skip)]
    pub(crate) first_to: ReplicaId,
    /// Whether the client only asked for a session.
    #[serde(skip)]
    pub(crate) is_registration: bool,
    /// The last view that started meanwhile.
    #[serde(skip)]
    pub(crate) view: Option<View>,
    /// How many sessions the client lost, and when it was last evicted.
    #[serde(skip)]
    evictions: (u32, Option<Tick>),
}

impl Wait {
    /// The tick of the reply, or the present.
    pub(crate) fn until(&self) -> Tick {
        Tick(self.from.0 + self.ticks)
    }
}

/// The latency and jitter between the farthest regions in use.
pub(crate) fn farthest_ticks(values: &Values) -> u32 {
    let regions = values.regions;
    let clients = (0..values.cluster.clients).map(|it| Process::Client(ClientId(it)));
    let replicas = (0..values.cluster.replicas).map(|it| Process::Replica(ReplicaId(it)));
    let mut between_regions = 0;
    for from in clients.chain(replicas.clone()) {
        for to in replicas.clone() {
            if regions.region_of(from) != regions.region_of(to) {
                let ticks = regions.latency_ticks(from, to) + regions.delays.jitter_ticks;
                between_regions = between_regions.max(u32::from(ticks));
            }
        }
    }
    between_regions
}

/// The longest wait that is no outage: what a request can take without any fault, rounded up to whole
/// seconds. That is one second with the default settings.
pub(crate) fn threshold_ticks(values: &Values) -> u32 {
    let (regions, between_regions) = (values.regions, farthest_ticks(values));
    let mut slowest =
        MEANS_MAX * values.faults.network.delay_mean_ticks + HOPS_MAX * between_regions;
    let delays = regions.delays;
    if between_regions > 0 && delays.spike_per_million > 0 {
        slowest += HOPS * u32::from(delays.spike_ticks_max);
    }
    if values.cluster.clients > 1 {
        slowest += RESENDS_MAX * values.knobs.prepare_resend_ticks;
    }
    slowest.next_multiple_of(SECOND_TICKS)
}

/// Follows the clients' waits through a run's events.
#[derive(Debug)]
pub(crate) struct OutageTracker {
    pub(crate) threshold_ticks: u32,
    /// The waits that have not ended, oldest first. One that a new session has answered goes on if its client sends
    /// another request soon. The `ticks` of the others are not kept up to date.
    open: Vec<Wait>,
    /// The outages that have ended, in that order.
    ended: Vec<Wait>,
    /// The ticks of the longest wait that has ended, even if it was no outage.
    longest_ended: u64,
}

impl OutageTracker {
    pub(crate) fn new(values: &Values) -> Self {
        Self {
            threshold_ticks: threshold_ticks(values),
            open: Vec::new(),
            ended: Vec::new(),
            longest_ended: 0,
        }
    }

    pub(crate) fn is_outage(&self, wait: &Wait) -> bool {
        wait.ticks > self.threshold_ticks.into()
    }

    /// Returns the wait that the event ends, whether or not it was an outage.
    #[inline]
    pub(crate) fn observe(&mut self, event: &Event) -> Option<Wait> {
        let (client, group, request, to) = match &event.kind {
            &EventKind::Requested {
                client,
                group,
                request,
                to,
                ..
            } => (client, group, request, Some(to)),
            EventKind::Replied {
                client,
                group,
                reply,
                ..
            } => (*client, *group, reply.request, None),
            EventKind::SessionLost { .. }
            | EventKind::Noted {
                note: ProtocolEvent::SessionEvicted { .. } | ProtocolEvent::ViewStarted { .. },
                ..
            } => {
                self.note(event);
                return None;
            }
            _ => return None,
        };
        self.update((client, group), request.0 == 0, to, event.tick)
    }

    #[inline(never)]
    fn note(&mut self, event: &Event) {
        let group = event.kind.group();
        for wait in self.open.iter_mut().filter(|it| Some(it.group) == group) {
            match event.kind {
                EventKind::SessionLost { client, .. } => {
                    wait.evictions.0 += u32::from(client == wait.client)
                }
                EventKind::Noted { ref note, .. } => match *note {
                    ProtocolEvent::SessionEvicted { client, .. } if client == wait.client => {
                        wait.evictions.1 = Some(event.tick)
                    }
                    ProtocolEvent::ViewStarted { view, .. } => {
                        wait.view = wait.view.max(Some(view))
                    }
                    _ => {}
                },
                _ => {}
            }
        }
    }

    /// Whether a client has lost several sessions without a reply to a request, and was evicted just now.
    pub(crate) fn is_being_evicted(&self, client: ClientId, group: GroupId, now: Tick) -> bool {
        self.open.iter().any(|it| {
            let (lost, last) = it.evictions;
            let is_recent = last.is_some_and(|at| now.0 <= at.0 + u64::from(self.threshold_ticks));
            (it.client, it.group) == (client, group) && lost > 1 && is_recent
        })
    }

    /// Kept out of line, because most events are neither requests nor replies.
    #[inline(never)]
    fn update(
        &mut self,
        (client, group): (ClientId, GroupId),
        is_registration: bool,
        sent_to: Option<ReplicaId>,
        now: Tick,
    ) -> Option<Wait> {
        let is_reply = sent_to.is_none();
        let mut open = self.open.iter();
        let mut index = open.position(|it| (it.client, it.group) == (client, group));
        let was_idle = |it: &Wait| {
            it.is_answered && now.0 > it.from.0 + it.ticks + u64::from(self.threshold_ticks)
        };
        let mut ended = index
            .take_if(|at| was_idle(&self.open[*at]))
            .map(|at| self.open.remove(at));
        match index {
            None if is_reply => {}
            None => self.open.push(Wait {
                client,
                group,
                from: now,
                ticks: 0,
                is_answered: false,
                first_to: sent_to.unwrap_or_default(),
                is_registration,
                view: None,
                evictions: (0, None),
            }),
            Some(at) => {
                let wait = &mut self.open[at];
                (wait.ticks, wait.is_answered) = (now.0 - wait.from.0, is_reply);
                // A new session is no answer to the request that lost the old one.
                if is_reply && (wait.is_registration || !is_registration) {
                    ended = Some(self.open.remove(at));
                }
            }
        }
        self.longest_ended = self.longest_ended.max(ended.map_or(0, |it| it.ticks));
        let outage = ended.filter(|it| self.is_outage(it));
        self.ended.extend(outage);
        ended
    }

    /// The waits that have not ended, with their lengths at `now`.
    pub(crate) fn open_waits(&self, now: Tick) -> impl Iterator<Item = Wait> {
        self.open.iter().map(move |&wait| match wait.is_answered {
            true => wait,
            false => Wait {
                ticks: now.0 - wait.from.0,
                ..wait
            },
        })
    }

    /// The ticks of the longest wait up to `now`, and whether it goes on.
    pub(crate) fn longest_wait(&self, now: Tick) -> (u64, bool) {
        let open = self.open_waits(now).map(|it| (it.ticks, !it.is_answered));
        open.fold((self.longest_ended, false), Ord::max)
    }

    /// When the oldest unanswered wait began.
    pub(crate) fn waiting_since(&self) -> Option<Tick> {
        self.open
            .iter()
            .find(|it| !it.is_answered)
            .map(|it| it.from)
    }

    /// Forgets the waits for deleted groups, which clients give up.
    pub(crate) fn retain_groups(&mut self, groups: &[GroupId]) {
        self.open.retain(|it| groups.contains(&it.group));
    }

    pub(crate) fn outages_and_open_waits(&self, now: Tick) -> Vec<Wait> {
        // An open wait may go on after a new session has answered it.
        let open = self.open.iter().map(|&it| Wait {
            ticks: now.0 - it.from.0,
            ..it
        });
        self.ended.iter().copied().chain(open).collect()
    }

    pub(crate) fn ended_count(&self) -> usize {
        self.ended.len()
    }

    /// The outages that have ended, in that order, and then those that continue at `now`.
    pub(crate) fn outages(&self, now: Tick) -> Vec<Wait> {
        let mut outages = self.ended.clone();
        outages.extend(self.open_waits(now).filter(|it| self.is_outage(it)));
        outages
    }
}
