//! Where a fault is drawn, and what it is called.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::ids::{Process, ReplicaId};

use crate::diagnosis::faults::report;
use crate::process_set::{PROCESSES_MAX, ProcessSet};
use crate::scenario::fault::{Ability, FaultKind, Impact};
use crate::scenario::{Effect, PacketName, Verb};
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::Span;
use crate::trace::labels::process;
use crate::trace::{action_summary, append_group};

/// The kinds of fault that look different on the run strip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FaultIcon {
    Down,
    Pause,
    Partition,
    OneWay,
    /// Packets are queued, delayed or reordered.
    Link,
    /// Some packets are dropped.
    Drop,
    Duplicate,
    Disk,
    Clock,
    /// A change of members, of the primary or of a setting.
    Change,
}

pub(crate) struct Footprint {
    /// The replicas that it hits hardest. Empty if it singles out none.
    pub(crate) replicas: ReplicaSet,
    pub(crate) icon: FaultIcon,
    pub(crate) word: &'static str,
    /// Whether those replicas can do nothing with the others.
    is_total: bool,
}

impl Footprint {
    /// `count` is the number of replicas.
    pub(crate) fn of(incident: &Incident, count: u8) -> Self {
        let Some(kind) = incident.fault.map(|it| it.kind) else {
            return Self::of_action(incident.origins.first().map(|it| it.action.verb));
        };
        if kind.is_on_link() {
            return Self::of_links(incident, kind, count);
        }
        let replicas = incident.targets.iter().filter_map(|it| it.0.replica());
        Self {
            replicas: replicas.collect(),
            icon: match kind {
                FaultKind::Paused => FaultIcon::Pause,
                FaultKind::ClockSkew => FaultIcon::Clock,
                _ if kind.is_on_disk() => FaultIcon::Disk,
                _ if kind.prevents(Ability::Run) => FaultIcon::Down,
                _ => FaultIcon::Change,
            },
            word: kind.description().label,
            is_total: is_blocking(kind),
        }
    }

    fn of_action(verb: Option<Verb>) -> Self {
        // A packet between replicas belongs to its receiver, and any other to the clients.
        let packet = verb.and_then(packet_of);
        let receiver = packet.and_then(|it| it.from.replica().and(it.to.replica()));
        Self {
            replicas: receiver
                .or(verb.and_then(Verb::victim))
                .into_iter()
                .collect(),
            icon: match verb.map(Verb::effect) {
                _ if matches!(verb, Some(Verb::Drop(_))) => FaultIcon::Drop,
                _ if matches!(verb, Some(Verb::Dup(_))) => FaultIcon::Duplicate,
                Some(Effect::Damages) => FaultIcon::Disk,
                Some(Effect::Opens(kind)) if kind.is_on_disk() => FaultIcon::Disk,
                Some(Effect::Opens(_) | Effect::Packet) => FaultIcon::Link,
                _ => FaultIcon::Change,
            },
            word: "",
            is_total: false,
        }
    }

    /// A fault of links belongs to the ends that have the most of them. A client's links count only if there are no others.
    fn of_links(incident: &Incident, kind: FaultKind, count: u8) -> Self {
        let links = incident.named_targets();
        let is_inner = |it: &(Process, Process)| it.0.replica().and(it.1.replica()).is_some();
        let has_inner = links.iter().any(is_inner);
        let mut peers = [ProcessSet::default(); PROCESSES_MAX as usize];
        for &(from, to) in links.iter().filter(|it| is_inner(it) || !has_inner) {
            peers[usize::from(from.index())].insert(to);
            peers[usize::from(to.index())].insert(from);
        }
        let most = peers.iter().map(|it| it.len()).fold(0, u32::max);
        let all = ReplicaSet::first(count).iter();
        let replicas: ReplicaSet = all
            .filter(|it| peers[usize::from(it.0)].len() == most)
            .collect();
        let others = ReplicaSet::first(count).without(replicas);
        let is_apart = |id: ReplicaId| {
            let peers = peers[usize::from(id.0)];
            others.iter().all(|it| peers.contains(Process::Replica(it)))
        };
        let is_all = has_inner && replicas.iter().all(is_apart);
        let is_two_way = links.iter().all(|it| links.contains(&(it.1, it.0)));
        let (icon, word) = match kind.impact() {
            Impact::Disconnects if !is_two_way => (FaultIcon::OneWay, "one-way"),
            Impact::Disconnects if is_all => (FaultIcon::Partition, "cut off"),
            Impact::Disconnects => (FaultIcon::Partition, "link cut"),
            _ if kind == FaultKind::Filter => (FaultIcon::Drop, kind.description().label),
            _ => (FaultIcon::Link, kind.description().label),
        };
        Self {
            replicas,
            icon,
            word,
            is_total: is_all && is_blocking(kind),
        }
    }

    pub(crate) fn takes_out(&self, replica: ReplicaId) -> bool {
        self.is_total && self.replicas.contains(replica)
    }
}

fn packet_of(verb: Verb) -> Option<PacketName> {
    match verb {
        Verb::Drop(name) | Verb::Dup(name) | Verb::Deliver(name) | Verb::DelayPacket(name, _) => {
            Some(name)
        }
        _ => None,
    }
}

/// The directed links of a fault, or the link of the packet that an action hit.
pub(crate) fn links_of(incident: &Incident) -> Vec<(Process, Process)> {
    if incident.fault.is_some_and(|it| it.kind.is_on_link()) {
        return incident.named_targets();
    }
    let packets = incident
        .origins
        .iter()
        .filter_map(|it| packet_of(it.action.verb));
    packets.map(|it| (it.from, it.to)).collect()
}

/// Whether a replica with this fault can persist nothing, or a link with it delivers nothing.
fn is_blocking(kind: FaultKind) -> bool {
    kind.prevents(Ability::Run)
        || kind.prevents(Ability::Fsync)
        || kind.impact() == Impact::Disconnects
        || kind == FaultKind::Clog
}

/// Such as `R1 crashed`, or for an action that does not last, `wipe R1's disk`.
pub(crate) fn label(incident: &Incident) -> String {
    match incident.origins.first() {
        Some(origin) if incident.fault.is_none() => action_summary(origin.action),
        _ => label_of(&incident.spans_on(&incident.named_targets())),
    }
}

pub(crate) fn label_of(spans: &[Span]) -> String {
    let mut reported = Vec::new();
    report(spans, &mut reported);
    Vec::from_iter(reported.into_iter().map(|it| it.label)).join("; ")
}

/// The packet that an action is about, and what it does to it.
pub(crate) fn packet_fate(verb: Verb) -> Option<(PacketName, &'static str)> {
    match verb {
        Verb::Drop(name) => Some((name, "dropped")),
        Verb::Dup(name) => Some((name, "duplicated")),
        Verb::Deliver(name) => Some((name, "delivered early")),
        Verb::DelayPacket(name, _) => Some((name, "delayed")),
        _ => None,
    }
}

/// Like [`label`], but an action is told as what happened: `R1's disk was wiped`.
pub(crate) fn past_label(incident: &Incident) -> String {
    let Some(origin) = incident
        .origins
        .first()
        .filter(|_| incident.fault.is_none())
    else {
        return label(incident);
    };
    if let Some((name, fate)) = packet_fate(origin.action.verb) {
        let [from, to] = [name.from, name.to].map(process);
        return format!("packet #{} from {from} to {to} was {fate}", name.number);
    }
    let text = match origin.action.verb {
        Verb::Corrupt(at, op, _) => format!("op {op} was corrupted on R{at}'s disk"),
        Verb::CorruptSnapshot(at) => format!("R{at}'s snapshot was corrupted"),
        Verb::CorruptSuperblock(at, copy) => {
            format!("copy {copy} of R{at}'s superblock was corrupted")
        }
        Verb::Punch(at, op) => format!("op {op} was erased from R{at}'s disk"),
        Verb::Misdirect(at, op, _) => format!("R{at}'s write of op {op} was misdirected"),
        Verb::Wipe(at) => format!("R{at}'s disk was wiped"),
        Verb::Set(setting, value) => {
            format!(
                "the setting {} changed to {}",
                setting.name(),
                setting.text_for_action(value)
            )
        }
        Verb::Profile(profile) => format!("the fault profile changed to {}", profile.name()),
        Verb::Mutate(rule, true) => format!("rule {} was disabled", rule.name()),
        Verb::Mutate(rule, false) => format!("rule {} was enabled", rule.name()),
        // A primary can refuse these two, or wait.
        Verb::Members(members) => format!("a change of the members to {members} was requested"),
        Verb::StepDown(at) => format!("R{at} was asked to step down"),
        _ => return format!("action: {}", label(incident)),
    };
    append_group(text, origin.action.group)
}
