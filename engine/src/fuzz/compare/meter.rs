//! Measures one run from its events: failover, the clients' waits, view changes and lost ops.
//!
//! If the primary keeps serving after a fault, the failover is timed from the first request that it leaves unanswered.

use vsr::ReplicaSet;
use vsr::collections::VecSet;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{
    CLIENTS_MAX, Checksum, ClientId, GROUP_METADATA, GROUP_PARTITION_0, GroupId, Op, Process,
    ReplicaId, Tick, View,
};

use super::clients::{self, Demand};
use super::measurement::Measurement;
use super::stats::{NEVER, narrow};
use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::scenario::fault::Impact;
use crate::scenario::{Effect, Plane, Run, Verb};
use crate::trace::outage::{OutageTracker, Wait};
use crate::trace::{Actor, Event, EventKind, Recorder, SourcedAction};

/// One reply per tick, in thousandths of a reply per second.
const MILLI_PER_TICK: u64 = 100_000;

/// A fault on the primary, or a planned end of its view, that clients have not got over yet.
struct Fault {
    tick: Tick,
    is_crash: bool,
    /// The same view has served a request since. It may still stall, as with a hung disk.
    is_survived: bool,
    /// The highest started view of each group at that tick. Other groups were in view 0.
    views: Vec<(GroupId, View)>,
    /// When a replica of each group first entered a later view.
    entered: Vec<(GroupId, Tick)>,
}

impl Fault {
    fn is_later(&self, group: GroupId, view: View) -> bool {
        let known = self.views.iter().find(|(other, _)| *other == group);
        known.map_or(view.count() > 0, |&(_, started)| view > started)
    }
}

struct ViewStart {
    group: GroupId,
    view: View,
    tick: Tick,
    head: Op,
}

/// A log entry, with the view in which it was acknowledged or prepared.
struct Entry {
    group: GroupId,
    op: Op,
    view: View,
    checksum: Checksum,
}

pub(super) struct Meter {
    /// The group whose primary is "the primary": the one that gets the requests.
    group: GroupId,
    replicas: u8,
    /// The run length. Waits that begin later are not measured.
    length: u64,
    /// Random faults start a failover up to this tick. Scripted ones always do.
    random_until: Tick,
    view: View,
    primary: Option<ReplicaId>,
    /// Who injected the crash whose event comes next.
    actor: Actor,
    /// Who last asked for other members.
    operator: Actor,
    fault: Option<Fault>,
    pub(super) has_scripted_fault: bool,
    /// The ticks within the run length in which a fault hit the primary.
    fault_ticks: VecSet<Tick>,
    starts: Vec<ViewStart>,
    /// Its own threshold only tells an idle client from a waiting one. The experiment's decides what is an outage.
    tracker: OutageTracker,
    waits: Vec<Wait>,
    /// The view of each client's last reply.
    client_views: [View; CLIENTS_MAX as usize],
    /// For each client and group, when the last request that got a reply was sent.
    served: Vec<(ClientId, GroupId, Tick)>,
    acknowledged: Vec<Entry>,
    /// The executed entries that were prepared after view 0, sorted by group and op.
    executed: Vec<Entry>,
    /// Within the run length, apart from those to registrations.
    replies: u64,
    result: Measurement,
}

impl Meter {
    pub(super) fn new(
        run: &Run,
        length: u64,
        random_until: Tick,
        outage_threshold_ticks: u32,
    ) -> Self {
        Self {
            group: match run.workload.plane {
                Plane::Metadata => GROUP_METADATA,
                _ => GROUP_PARTITION_0,
            },
            replicas: run.cluster.replicas,
            length,
            random_until,
            view: run.first_view(),
            primary: Some(run.first_view().primary(run.cluster.replicas)),
            operator: Actor::Nemesis,
            actor: Actor::Nemesis,
            fault: None,
            has_scripted_fault: false,
            fault_ticks: VecSet::new(),
            starts: Vec::new(),
            waits: Vec::new(),
            client_views: [run.first_view(); _],
            served: Vec::new(),
            acknowledged: Vec::new(),
            executed: Vec::new(),
            replies: 0,
            result: Measurement {
                outage_threshold_ticks,
                ..Measurement::default()
            },
            tracker: OutageTracker::new(run),
        }
    }

    /// A recorder for just the events that a measurement needs.
    pub(super) fn recorder() -> Recorder {
        Recorder::filtered(|kind| match kind {
            EventKind::Sent { .. } | EventKind::Ended { .. } => false,
            EventKind::Noted { note, .. } => match note {
                ProtocolEvent::Executed { prepare, .. } => prepare.header.view.count() > 0,
                ProtocolEvent::ViewEntered { .. }
                | ProtocolEvent::HandoverPrepared { .. }
                | ProtocolEvent::ConfigurationEntered { .. }
                | ProtocolEvent::ViewStarted { .. }
                | ProtocolEvent::BecameNormal { .. } => true,
                _ => false,
            },
            _ => true,
        })
    }

    /// The primary of the highest started view, unless it has stopped or left that view.
    pub(super) fn primary(&self) -> Option<ReplicaId> {
        self.primary
    }

    /// The members in the highest started view.
    pub(super) fn members(&self) -> ReplicaSet {
        self.view.members(self.replicas)
    }

    /// Whether a client is waiting for the end of a failover.
    fn is_failing_over(&self) -> bool {
        self.fault.as_ref().is_some_and(|it| !it.is_survived)
            && self.tracker.waiting_since().is_some()
    }

    /// Whether the run must go on, to see how a failover or a measured wait ends.
    pub(super) fn is_waiting(&self) -> bool {
        let oldest = self.tracker.waiting_since();
        self.is_failing_over() || oldest.is_some_and(|it| it.0 <= self.length)
    }

    pub(super) fn observe(&mut self, event: &Event) {
        let now = event.tick;
        if let Some(wait) = self.tracker.observe(event)
            && wait.from.0 <= self.length
        {
            self.waits.push(wait);
            // A failover costs a client its wait, even if that is too short for an outage.
            if let EventKind::Replied { group, view, .. } = event.kind
                && group == self.group
                && std::mem::replace(&mut self.client_views[usize::from(wait.client.0)], view)
                    < view
                && wait.ticks <= self.result.outage_threshold_ticks.into()
            {
                self.result.short_failover_ticks += narrow(wait.ticks);
            }
        }
        match &event.kind {
            EventKind::Acted(sourced) => self.on_action(now, sourced),
            EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. }
                if self.primary == Some(*replica) =>
            {
                self.primary = None;
                self.on_fault(now, true);
            }
            EventKind::Noted {
                replica,
                group,
                note,
            } => {
                self.actor = Actor::Nemesis;
                self.on_note(now, *replica, *group, note);
            }
            &EventKind::Replied {
                client,
                group,
                ref reply,
                view,
                latency_ticks,
            } => {
                if reply.request.0 > 0 {
                    self.replies += u64::from(now.0 <= self.length);
                    self.served.retain(|it| (it.0, it.1) != (client, group));
                    self.served
                        .push((client, group, Tick(now.0 - latency_ticks)));
                }
                if reply.op > Op(0) {
                    let (op, checksum) = (reply.op, reply.checksum);
                    self.acknowledged.push(Entry {
                        group,
                        op,
                        view,
                        checksum,
                    });
                }
                self.on_reply(now, group, view, latency_ticks);
            }
            _ => {}
        }
    }

    pub(super) fn retain_groups(&mut self, groups: &[GroupId]) {
        self.tracker.retain_groups(groups);
    }

    fn on_action(&mut self, now: Tick, &SourcedAction { action, by }: &SourcedAction) {
        self.actor = by;
        if let Verb::Members(_) = action.verb {
            self.operator = by;
            self.has_scripted_fault |= matches!(by, Actor::Person | Actor::Story);
        }
        let Some(primary) = self.primary else { return };
        // Random clogs and holds are too frequent and too brief to be the cause of a failover.
        let is_partition = matches!(action.verb, Verb::Cut(_) | Verb::Mute(_));
        if disrupts(action.verb, primary) && (by != Actor::Nemesis || is_partition) {
            self.on_fault(now, false);
        }
    }

    fn on_fault(&mut self, tick: Tick, is_crash: bool) {
        let is_scripted = matches!(self.actor, Actor::Person | Actor::Story);
        self.has_scripted_fault |= is_scripted;
        if tick.0 <= self.length {
            self.fault_ticks.insert(tick);
        }
        // A link fault may be harmless, so a crash takes its place.
        let is_first = self
            .fault
            .as_ref()
            .is_none_or(|it| it.is_survived || is_crash && !it.is_crash);
        if !is_first || self.result.failover.is_some() || !is_scripted && tick > self.random_until {
            return;
        }
        let mut views: Vec<(GroupId, View)> = Vec::new();
        for start in &self.starts {
            match views.iter_mut().find(|(group, _)| *group == start.group) {
                Some((_, view)) => *view = start.view.max(*view),
                None => views.push((start.group, start.view)),
            }
        }
        self.fault = Some(Fault {
            tick,
            is_crash,
            is_survived: false,
            views,
            entered: Vec::new(),
        });
    }

    fn on_note(&mut self, tick: Tick, replica: ReplicaId, group: GroupId, note: &ProtocolEvent) {
        let is_measured = group == self.group;
        match *note {
            // Clients are served until the handover, so the pause of a change begins there.
            ProtocolEvent::HandoverPrepared { .. } if is_measured => {
                self.actor = self.operator;
                self.on_fault(tick, false);
                self.actor = Actor::Nemesis;
            }
            ProtocolEvent::ViewEntered { view, .. }
            | ProtocolEvent::ConfigurationEntered { view, .. } => {
                self.primary.take_if(|it| is_measured && *it == replica);
                if let Some(fault) = self.fault.as_mut().filter(|it| it.is_later(group, view))
                    && fault.entered.iter().all(|(other, _)| *other != group)
                {
                    fault.entered.push((group, tick));
                }
            }
            ProtocolEvent::ViewStarted { view, head, .. } => {
                self.starts.push(ViewStart {
                    group,
                    view,
                    tick,
                    head,
                });
                self.result.view_changes += u32::from(is_measured);
                if is_measured && view > self.view {
                    (self.view, self.primary) = (view, Some(replica));
                }
            }
            ProtocolEvent::BecameNormal { view, .. }
                if is_measured && view == self.view && view.primary(self.replicas) == replica =>
            {
                self.primary = Some(replica);
            }
            ProtocolEvent::Executed { ref prepare, .. } => {
                let header = &prepare.header;
                let entry = Entry {
                    group,
                    op: header.op,
                    view: header.view,
                    checksum: header.checksum,
                };
                match self.find_executed(&entry) {
                    Ok(index) if self.executed[index].view >= entry.view => {}
                    Ok(index) => self.executed[index] = entry,
                    Err(index) => self.executed.insert(index, entry),
                }
            }
            _ => {}
        }
    }

    fn find_executed(&self, entry: &Entry) -> Result<usize, usize> {
        let key = |it: &Entry| (it.group, it.op);
        self.executed.binary_search_by_key(&key(entry), key)
    }

    fn on_reply(&mut self, now: Tick, group: GroupId, view: View, latency_ticks: u64) {
        let sent = Tick(now.0 - latency_ticks);
        let Some(fault) = self.fault.take_if(|it| it.is_later(group, view)) else {
            if let Some(fault) = &mut self.fault {
                fault.is_survived |= group == self.group && sent >= fault.tick;
            }
            return;
        };
        let mut starts = self.starts.iter().rev();
        let started = starts.find(|start| start.group == group && start.view == view);
        let started = started.map_or(now, |start| start.tick).max(fault.tick);
        // A view that outlived the fault failed only when it left this request unanswered.
        let from = if fault.is_survived {
            sent.max(fault.tick)
        } else {
            fault.tick
        };
        if from > started {
            return;
        }
        let entered = fault.entered.iter().find(|(other, _)| *other == group);
        // Without an entry, the view change had begun before the fault.
        let entered = entered.map_or(from, |&(_, tick)| tick.clamp(from, started));
        let phases = [(from, entered), (entered, started), (started, now)];
        self.result.phases = phases.map(|(from, to)| narrow(to.0 - from.0));
        self.record_failover(&fault, group, from, narrow(now.0 - from.0));
    }

    fn record_failover(&mut self, fault: &Fault, group: GroupId, from: Tick, ticks: u32) {
        let mut starts = self.starts.iter();
        let first = starts
            .find(|it| it.group == group && it.tick >= from && fault.is_later(group, it.view));
        self.result.new_view_ticks = first.map_or(NEVER, |it| narrow(it.tick.0 - from.0));
        self.result.failover = Some(ticks);
        self.result.fault_tick = narrow(fault.tick.0);
    }

    /// Whether a later view started without the entry, or executed another in its place.
    fn is_lost(&self, entry: &Entry) -> bool {
        let is_dropped = |start: &ViewStart| {
            start.group == entry.group && start.view > entry.view && start.head < entry.op
        };
        let other = self.find_executed(entry).map(|index| &self.executed[index]);
        other.is_ok_and(|it| it.view > entry.view && it.checksum != entry.checksum)
            || self.starts.iter().any(is_dropped)
    }

    /// Whether another client was served long after this wait began, and has no outage at the end.
    fn are_others_served(&self, wait: &Wait, now: Tick) -> bool {
        self.served.iter().any(|&(client, group, sent)| {
            let mut own_waits = self
                .tracker
                .open_waits(now)
                .filter(|it| (it.client, it.group) == (client, group));
            group == wait.group
                && sent.0 > wait.from.0 + u64::from(self.tracker.threshold_ticks)
                && !own_waits.any(|it| self.tracker.is_outage(&it))
        })
    }

    pub(super) fn finish(mut self, sim: &Simulation) -> Measurement {
        let open = self.tracker.open_waits(sim.now());
        self.waits
            .extend(open.filter(|it| it.from.0 <= self.length));
        let mut unanswered = self.waits.iter().filter(|it| !it.is_answered);
        let is_serving = unanswered.clone().next().is_some()
            && unanswered.all(|it| self.are_others_served(it, sim.now()));
        let demand = Demand::of(sim, &self.waits);
        self.waits.retain(|it| demand.includes(it.client));
        let clients = clients::measure(&mut self.waits, demand, self.length, &mut self.result);
        self.result.has_stranded_client = is_serving && self.result.unanswered > 0;
        // A primary that serves the other clients has had no failover.
        if self.is_waiting()
            && !is_serving
            && let Some(fault) = self.fault.take()
        {
            self.record_failover(&fault, self.group, fault.tick, NEVER);
        }
        let lost = self.acknowledged.iter().filter(|entry| self.is_lost(entry));
        let lost_ops = narrow(lost.count() as u64);
        let mut violations = u32::from(sim.has_failed()) << Invariant::Assertions as u32;
        for violation in sim.violations() {
            violations |= 1 << violation.property as u32;
        }
        let faults = narrow(self.fault_ticks.len() as u64).max(1);
        Measurement {
            client_faults: faults * clients,
            throughput: narrow((self.replies * MILLI_PER_TICK + self.length / 2) / self.length),
            ticks: narrow(sim.now().0),
            lost_ops,
            violations,
            link: sim.link(),
            ..self.result
        }
    }
}

/// Whether the verb can stop a running replica from serving, without ending its process.
pub(super) fn disrupts(verb: Verb, replica: ReplicaId) -> bool {
    if verb == Verb::StepDown(replica) {
        return true;
    }
    let (Effect::Opens(kind), Some(links)) = (verb.effect(), verb.target()) else {
        return false;
    };
    match kind.impact() {
        Impact::Prevents(_) if matches!(verb, Verb::Crash(_) | Verb::Kill(_) | Verb::Boot(..)) => {
            return false;
        }
        Impact::Prevents(_) => return verb.victim() == Some(replica),
        Impact::Interrupts | Impact::Disconnects => {}
        Impact::Harmless | Impact::Armed | Impact::Undermines | Impact::Slows => return false,
    }
    links.iter().any(|link| {
        matches!(link, (Process::Replica(from), Process::Replica(to)) if from == replica || to == replica)
    })
}
