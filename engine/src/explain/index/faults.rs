//! Keeps every fault of a run, with the events that began and ended it.

use vsr::ReplicaSet;
use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Process, ReplicaId, Tick};

use crate::explain::footprint::packet_fate;
use crate::explain::words::Words;
use crate::explain::words::faults::beginning_words;
use crate::run::Simulation;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Action, Effect, PacketName};
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::{Fault, Target};
use crate::trace::{Actor, Event, EventKind, labels};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Action(Action),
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
                EventKind::Acted(ref act) => Change::Action(act.action),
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

    /// Like [`beginning_words`], and names the message of a packet.
    pub(crate) fn words(&self, incident: &Incident, count: u8) -> Words {
        let of_packet = || {
            let (name, fate) = packet_fate(incident.origins.first()?.action.verb)?;
            let message = &self.packets.iter().find(|it| it.0 == name)?.1;
            let [from, to] = [name.from, name.to].map(labels::process);
            Some(Words::Plain(format!(
                "{from}’s message to {to} ({message}) was {fate}"
            )))
        };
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
            Change::Action(action) => incident.origins.iter().any(|it| it.action == action),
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

    /// When a fault ended on some of its targets, up to `now`. A crash that replaces a kill or a pause ends nothing.
    pub(crate) fn endings(&self, incident: &Incident, now: Tick) -> Vec<Ending> {
        let Some(fault) = incident
            .fault
            .filter(|it| it.kind.impact() != Impact::Armed)
        else {
            return Vec::new();
        };
        let mut endings: Vec<Ending> = Vec::new();
        for &target in &incident.targets {
            let healed = incident
                .healed
                .iter()
                .find(|it| it.0 == target)
                .map(|it| it.1);
            let Some(tick) = healed.or(incident.until).filter(|&it| it <= now) else {
                continue;
            };
            let later = &self.incidents[incident.id as usize + 1..];
            let mut later = later[later.partition_point(|it| it.from < tick)..]
                .iter()
                .take_while(|it| it.from == tick);
            let replaces_it = |it: &Incident| {
                let is_alike = |new: Fault| match is_down(new.kind) {
                    true => {
                        new != fault && (is_down(fault.kind) || fault.kind == FaultKind::Paused)
                    }
                    false => new.kind == fault.kind && new != fault,
                };
                it.targets.contains(&target) && it.fault.is_some_and(is_alike)
            };
            if later.any(replaces_it) {
                continue;
            }
            match endings.iter_mut().find(|it| it.tick == tick) {
                Some(ending) => ending.targets.push(target),
                None => endings.push(Ending {
                    tick,
                    targets: vec![target],
                    events: self.events_at(tick, &|change| match change {
                        Change::Action(action) => matches!(action.verb.effect(), Effect::Ends(_)),
                        Change::Start(id) => {
                            is_down(fault.kind) && target.0 == Process::Replica(id)
                        }
                        Change::Stop(_) | Change::FailedFsync(_) => false,
                    }),
                }),
            }
        }
        endings
    }

    /// Whether any link had a fault at the end of a tick, other than a frequent one.
    pub(crate) fn has_link_fault(&self, tick: Tick) -> bool {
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
    pub(crate) events: Vec<u64>,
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
