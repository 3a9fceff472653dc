//! Keeps every fault of a run, with the events that began and ended it.

use std::borrow::Borrow;

use vsr::ReplicaSet;
use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ReplicaId, Tick};

use crate::explain::footprint::packet_fate;
use crate::explain::words::Words;
use crate::explain::words::faults::beginning_words;
use crate::run::Simulation;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Effect, PacketName, Verb};
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::{Fault, Target};
use crate::trace::{Actor, Event, EventKind, SourcedAction, labels};

/// How many faults before a crash are searched for a kill of the same replica.
const LOOK_BACK_MAX: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Action(SourcedAction),
    Stop(ReplicaId),
    Start(ReplicaId),
    FailedFsync(ReplicaId),
}

/// The simulator's own log forgets old, brief faults.
#[derive(Default)]
pub(crate) struct FaultHistory {
    /// By id.
    pub(crate) incidents: Vec<Incident>,
    /// The events of the ticks in which a fault began or ended, by tick and number.
    events: Vec<(Tick, u64, Change)>,
    changed_at: Tick,
    /// The messages of the packets that actions name.
    packets: Vec<(PacketName, String)>,
}

impl FaultHistory {
    /// Call it after each tick. Returns whether a fault began or ended.
    pub(crate) fn update(&mut self, sim: &Simulation, events: &[Event]) -> bool {
        let log = sim.simulator().fault_log();
        let known = self.incidents.len();
        if log.changed_at == self.changed_at && log.incidents.count() == known {
            return false;
        }
        self.changed_at = log.changed_at;
        let mut new = Vec::new();
        for incident in log.incidents.iter() {
            match self.incidents.get_mut(incident.id as usize) {
                Some(old) if progress(old) != progress(incident) => old.clone_from(incident),
                Some(_) => {}
                None => new.push(incident.clone()),
            }
        }
        vsr::collections::sort_by_key(&mut new, |it| it.id);
        self.incidents.extend(new);
        for event in events {
            let what = match event.kind {
                EventKind::Acted(ref act) => Change::Action(**act),
                EventKind::Crashed { replica, .. } | EventKind::Stopped { replica, .. } => {
                    Change::Stop(replica)
                }
                EventKind::Restarted { replica, .. } => Change::Start(replica),
                EventKind::Noted {
                    replica,
                    note: ProtocolEvent::Hosting(HostEvent::SyncFailed),
                    ..
                } => Change::FailedFsync(replica),
                _ => continue,
            };
            self.events.push((event.tick, event.number, what));
        }
        true
    }

    /// Call it before each tick, since a packet that is dropped in it is then gone.
    pub(crate) fn name_packets(&mut self, sim: &Simulation) {
        let acts = &sim.run().acts;
        let later = &acts[acts.partition_point(|it| it.tick <= sim.now())..];
        let due = later.iter().take_while(|it| it.tick.0 == sim.now().0 + 1);
        for (name, _) in due.filter_map(|it| packet_fate(it.action.verb)) {
            let mut packets = sim.simulator().network().packets();
            let found = packets
                .find(|it| (it.from, it.to, it.packet.number) == (name.from, name.to, name.number));
            self.packets
                .extend(found.map(|it| (name, labels::message(&it.packet.payload.frame))));
        }
    }

    /// Like [`beginning_words`], and names the message of a packet, and a crash of a process that was not running.
    pub(crate) fn words(&self, incident: &Incident, count: u8) -> Words {
        let of_packet = || {
            let (name, fate) = packet_fate(incident.origins.first()?.action.verb)?;
            let message = &self.packets.iter().find(|it| it.0 == name)?.1;
            let [from, to] = [name.from, name.to].map(labels::process);
            Some(Words::Plain(format!(
                "{from}’s message to {to} ({message}) was {fate}"
            )))
        };
        let was_down = |target: &Target| {
            let mut earlier = self.incidents[..incident.id as usize]
                .iter()
                .rev()
                .take(LOOK_BACK_MAX);
            earlier.any(|it| {
                it.fault
                    .is_some_and(|it| matches!(it.kind, FaultKind::Killed | FaultKind::Exited))
                    && it.end_on(*target) == Some(incident.from)
                    && it.targets.contains(target)
            })
        };
        let is_its_start = |change| matches!(change, Change::Start(id) if replicas(&incident.targets).contains(id));
        let is_restarted = !self.events_at(incident.from, &is_its_start).is_empty();
        if incident
            .fault
            .is_some_and(|it| it.kind == FaultKind::Crashed)
            && !is_restarted
            && incident.targets.iter().all(was_down)
        {
            return Words::about(
                replicas(&incident.targets),
                "{was} still down, and lost power",
            );
        }
        of_packet().unwrap_or_else(|| beginning_words(incident, count))
    }

    fn events_at(&self, tick: Tick, is_wanted: &dyn Fn(Change) -> bool) -> Vec<u64> {
        let first = self.events.partition_point(|it| it.0 < tick);
        let of_tick = self.events[first..].iter().take_while(|it| it.0 == tick);
        of_tick
            .filter(|it| is_wanted(it.2))
            .map(|it| it.1)
            .collect()
    }

    /// The numbers of the events that began a fault.
    pub(crate) fn beginning(&self, incident: &Incident) -> Vec<u64> {
        self.events_at(incident.from, &|change| match change {
            Change::Action(act) => incident.origins.iter().any(|it| it.action == act.action),
            Change::Stop(id) => {
                incident.origins.is_empty() && replicas(&incident.targets).contains(id)
            }
            Change::Start(_) | Change::FailedFsync(_) => false,
        })
    }

    /// Whether a replica stopped by itself in the tick in which its fsync failed.
    pub(crate) fn follows_failed_fsync(&self, incident: &Incident) -> bool {
        let is_its_own = |change| matches!(change, Change::FailedFsync(id) if replicas(&incident.targets).contains(id));
        incident.origins.is_empty() && !self.events_at(incident.from, &is_its_own).is_empty()
    }

    /// When a fault ended on some of its targets, up to `now`.
    pub(crate) fn endings(&self, incident: &Incident, now: Tick) -> Vec<Ending> {
        ends_of(incident, &self.incidents[incident.id as usize + 1..], now)
    }

    /// The numbers of the events that ended a fault.
    pub(crate) fn events_of(&self, incident: &Incident, ending: &Ending) -> Vec<u64> {
        let is_down = incident.fault.is_some_and(|it| is_down(it.kind));
        self.events_at(ending.tick, &|change| match change {
            Change::Action(act) => matches!(act.action.verb.effect(), Effect::Ends(_)),
            Change::Start(id) => is_down && replicas(&ending.targets).contains(id),
            Change::Stop(_) | Change::FailedFsync(_) => false,
        })
    }

    /// Whether an action healed the network in this tick, and left no link with a fault.
    pub(crate) fn is_network_healed(&self, tick: Tick) -> bool {
        self.has_action(tick, |it| it.action.verb == Verb::Heal) && !self.has_link_fault(tick)
    }

    /// Whether the quiesce phase acted in this tick.
    pub(crate) fn is_quiesced(&self, tick: Tick) -> bool {
        self.has_action(tick, |it| {
            it.by == Actor::Settle || it.action.verb == Verb::Settle
        })
    }

    fn has_action(&self, tick: Tick, is_wanted: fn(SourcedAction) -> bool) -> bool {
        !self
            .events_at(
                tick,
                &|it| matches!(it, Change::Action(act) if is_wanted(act)),
            )
            .is_empty()
    }

    /// Whether any link had a fault at the end of a tick, other than a frequent one.
    fn has_link_fault(&self, tick: Tick) -> bool {
        let mut begun = self.incidents.iter().take_while(|it| it.from <= tick);
        begun.any(|it| {
            it.fault.is_some_and(|it| it.kind.is_on_link()) && it.until.is_none_or(|end| end > tick)
        })
    }
}

fn progress(incident: &Incident) -> (Option<Tick>, usize, usize) {
    (
        incident.until,
        incident.targets.len(),
        incident.healed.len(),
    )
}

pub(crate) struct Ending {
    pub(crate) tick: Tick,
    pub(crate) targets: Vec<Target>,
}

/// When a fault ended on some of its targets, up to `now`. A crash that replaces a kill or a pause ends nothing.
/// `later` are the faults that began after it, in order.
pub(crate) fn ends_of(
    incident: &Incident,
    later: &[impl Borrow<Incident>],
    now: Tick,
) -> Vec<Ending> {
    let Some(fault) = incident
        .fault
        .filter(|it| it.kind.impact() != Impact::Armed)
    else {
        return Vec::new();
    };
    let is_alike = |new: Fault| match is_down(new.kind) {
        true => new != fault && (is_down(fault.kind) || fault.kind == FaultKind::Paused),
        false => new.kind == fault.kind && new != fault,
    };
    let mut endings: Vec<Ending> = Vec::new();
    for &target in &incident.targets {
        let Some(tick) = incident.end_on(target).filter(|&it| it <= now) else {
            continue;
        };
        let first = later.partition_point(|it| it.borrow().from < tick);
        let mut begun = later[first..]
            .iter()
            .map(Borrow::borrow)
            .take_while(|it| it.from == tick);
        if begun.any(|it| it.targets.contains(&target) && it.fault.is_some_and(is_alike)) {
            continue;
        }
        match endings.iter_mut().find(|it| it.tick == tick) {
            Some(ending) => ending.targets.push(target),
            None => endings.push(Ending {
                tick,
                targets: vec![target],
            }),
        }
    }
    endings
}

pub(crate) fn is_scripted(incident: &Incident) -> bool {
    matches!(incident.by(), Some(Actor::Person | Actor::Story))
}

pub(crate) fn is_down(kind: FaultKind) -> bool {
    matches!(
        kind,
        FaultKind::Crashed | FaultKind::Killed | FaultKind::Exited
    )
}

pub(crate) fn replicas(targets: &[Target]) -> ReplicaSet {
    targets.iter().filter_map(|it| it.0.replica()).collect()
}
