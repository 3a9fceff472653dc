//! Keeps every fault of a run, and words the beginning and the end of each.

use crate::diagnosis::faults::{Extent, link_extents, message_names, names};
use crate::explain::footprint::past_label;
use crate::ids::{Process, ReplicaId, Tick};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Action, Effect};
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::{Fault, Target};
use crate::trace::labels::capitalised;
use crate::trace::{Actor, Event, EventKind, group_label};
use crate::vsr::ReplicaSet;

/// The simulator's own log forgets old, brief faults.
#[derive(Default)]
pub(super) struct FaultHistory {
    /// By id.
    pub(super) incidents: Vec<Incident>,
    /// The actions and restarts of the ticks in which a fault began or ended. A restart has its replica.
    events: Vec<(Tick, u64, Result<Action, ReplicaId>)>,
    changed_at: Tick,
}

impl FaultHistory {
    /// Call it after each tick. Returns whether a fault began or ended.
    pub(super) fn update(&mut self, sim: &Simulation, events: &[Event]) -> bool {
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
        crate::collections::sort_by_key(&mut new, |it| it.id);
        self.incidents.extend(new);
        for event in events {
            let what = match &event.kind {
                EventKind::Acted(act) => Ok(act.action),
                &EventKind::Restarted { replica, .. } | &EventKind::Stopped { replica, .. } => {
                    Err(replica)
                }
                _ => continue,
            };
            self.events.push((event.tick, event.number, what));
        }
        true
    }

    fn events_at(
        &self,
        tick: Tick,
        is_wanted: &dyn Fn(&Result<Action, ReplicaId>) -> bool,
    ) -> Vec<u64> {
        let first = self.events.partition_point(|it| it.0 < tick);
        let of_tick = self.events[first..].iter().take_while(|it| it.0 == tick);
        of_tick
            .filter(|it| is_wanted(&it.2))
            .map(|it| it.1)
            .collect()
    }

    /// The numbers of the events that began a fault.
    pub(super) fn beginning(&self, incident: &Incident) -> Vec<u64> {
        let mut numbers = Vec::new();
        for origin in &incident.origins {
            // A second clog of the other direction joins the incident in a later tick.
            numbers.extend(self.events_at(incident.from, &|it| *it == Ok(origin.action)));
        }
        if incident.origins.is_empty() {
            numbers = self.events_at(incident.from, &|it| {
                it.is_err_and(|id| replicas(&incident.targets).contains(id))
            });
        }
        numbers
    }

    /// When a fault ended on some of its targets, up to `now`. A crash that replaces a kill or a pause ends nothing.
    pub(super) fn endings(&self, incident: &Incident, now: Tick) -> Vec<Ending> {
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
            let mut later = self.incidents[incident.id as usize + 1..].iter();
            let replaces_it = |it: &Incident| {
                let is_alike = |new: Fault| match is_down(new.kind) {
                    true => {
                        new.kind != fault.kind
                            && (is_down(fault.kind) || fault.kind == FaultKind::Paused)
                    }
                    false => new.kind == fault.kind && new != fault,
                };
                it.from == tick && it.targets.contains(&target) && it.fault.is_some_and(is_alike)
            };
            if later.any(replaces_it) {
                continue;
            }
            match endings.iter_mut().find(|it| it.tick == tick) {
                Some(ending) => ending.targets.push(target),
                None => endings.push(Ending {
                    tick,
                    targets: vec![target],
                    events: self.events_at(tick, &|it| match *it {
                        Ok(action) => matches!(action.verb.effect(), Effect::Ends(_)),
                        Err(id) => target.0 == Process::Replica(id),
                    }),
                }),
            }
        }
        endings
    }

    /// Whether any link had a fault at the end of a tick, other than a frequent one.
    pub(super) fn has_link_fault(&self, tick: Tick) -> bool {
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

pub(super) struct Ending {
    pub(super) tick: Tick,
    pub(super) targets: Vec<Target>,
    pub(super) events: Vec<u64>,
}

pub(super) fn is_scripted(incident: &Incident) -> bool {
    matches!(incident.by(), Some(Actor::Person | Actor::Story))
}

fn is_down(kind: FaultKind) -> bool {
    matches!(
        kind,
        FaultKind::Crashed | FaultKind::Killed | FaultKind::Exited
    )
}

fn replicas(targets: &[Target]) -> ReplicaSet {
    targets.iter().filter_map(|it| it.0.replica()).collect()
}

/// A sentence without its full stop. Those that differ only in their replicas can be merged.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Words {
    Plain(String),
    /// `{}` stands for the replicas. The first form is for one of them.
    About(ReplicaSet, [String; 2]),
}

impl Words {
    /// `verb` follows the replicas' names. `{was}` and `{its copy}` agree with their number.
    pub(super) fn about(replicas: ReplicaSet, verb: &str) -> Self {
        let forms = [("was", "its copy"), ("were", "their copies")];
        Self::About(
            replicas,
            forms.map(|(was, copy)| {
                format!(
                    "{{}} {}",
                    verb.replace("{was}", was).replace("{its copy}", copy)
                )
            }),
        )
    }

    fn about_part(replicas: ReplicaSet, (one, many): (&str, &str), verb: &str) -> Self {
        let forms = [
            format!("{{}}’s {one} {}", verb.replace("{was}", "was")),
            format!("The {many} of {{}} {}", verb.replace("{was}", "were")),
        ];
        Self::About(replicas, forms)
    }

    /// Returns whether it took in the other's replicas.
    pub(super) fn merge(&mut self, other: &Self) -> bool {
        match (&mut *self, other) {
            (Self::About(ours, forms), Self::About(theirs, same)) if forms == same => {
                let is_new = ours.intersection(*theirs).is_empty();
                if is_new {
                    *ours = ours.union(*theirs);
                }
                is_new
            }
            _ => self == other,
        }
    }

    /// If the sentence is about `primary` alone, it says so.
    pub(super) fn text(&self, primary: Option<ReplicaId>) -> String {
        match self {
            Self::Plain(text) => capitalised(text.clone()),
            Self::About(replicas, forms) => {
                let form = &forms[usize::from(replicas.len() > 1)];
                let names = match primary.map(ReplicaSet::one) == Some(*replicas)
                    && form.starts_with("{} ")
                {
                    true => format!("{replicas}, the primary,"),
                    false => replicas.to_string(),
                };
                form.replacen("{}", &names, 1)
            }
        }
    }
}

const DISK: (&str, &str) = ("disk", "disks");
const CLOCK: (&str, &str) = ("clock", "clocks");

pub(super) fn beginning_words(incident: &Incident) -> Words {
    let Some(fault) = incident.fault else {
        return Words::Plain(past_label(incident));
    };
    let (who, state) = (replicas(&incident.targets), fault.kind.description().state);
    match fault.kind {
        kind if kind.is_on_link() => {
            let sentences = extents(incident, &incident.named_targets()).into_iter();
            Words::Plain(
                Vec::from_iter(sentences.map(|it| link_fault(incident, fault, it))).join("; "),
            )
        }
        FaultKind::Crashed => match fault.region() {
            Some(region) => Words::Plain(format!("region {} failed, with {who}", region.name())),
            None if incident.by().is_none() => Words::about(who, "halted"),
            None => Words::about(who, "crashed"),
        },
        FaultKind::Killed => Words::about(who, "{was} killed"),
        FaultKind::Exited => Words::about(who, "exited"),
        FaultKind::WrongClusterSize => Words::about(who, "restarted with the wrong cluster size"),
        FaultKind::IgnoredFsync => Words::about_part(who, DISK, "began to ignore fsync"),
        FaultKind::SlowDisk => {
            Words::about_part(who, DISK, &format!("became {} times slower", fault.amount))
        }
        FaultKind::HungDisk => Words::about_part(who, DISK, "hung"),
        FaultKind::FullDisk => Words::about_part(who, DISK, "filled up"),
        FaultKind::ClockSkew => Words::about_part(who, CLOCK, "{was} skewed"),
        kind if kind.is_on_disk() => Words::about_part(who, DISK, &format!("{{was}} {state}")),
        _ => Words::about(who, &format!("{{was}} {state}")),
    }
}

/// `is_network_whole` says that no link has a fault afterwards.
pub(super) fn ending_words(incident: &Incident, ending: &Ending, is_network_whole: bool) -> Words {
    let who = replicas(&ending.targets);
    let Some(kind) = incident.fault.map(|it| it.kind) else {
        return Words::Plain(String::new());
    };
    let state = kind.description().state;
    match kind {
        _ if kind.is_on_link() && is_network_whole => Words::Plain("the network healed".into()),
        _ if kind.is_on_link() => {
            let healed = extents(incident, &ending.targets)
                .into_iter()
                .map(|extent| {
                    let [from, to] =
                        [extent.senders, extent.receivers].map(|it| names(it, " and "));
                    match (kind.impact(), extent.is_two_way) {
                        (Impact::Disconnects, true) => format!("{from} could reach {to} again"),
                        (Impact::Disconnects, false) => {
                            format!("messages from {from} to {to} got through again")
                        }
                        _ => format!("{} no longer {state}", links_were(extent)),
                    }
                });
            Words::Plain(Vec::from_iter(healed).join("; "))
        }
        _ if is_down(kind) => Words::about(who, "restarted"),
        FaultKind::Paused => Words::about(who, "resumed"),
        FaultKind::ClockSkew => Words::about_part(who, CLOCK, "{was} reset"),
        _ if kind.is_on_disk() => {
            Words::about_part(who, DISK, &format!("{{was}} no longer {state}"))
        }
        _ => Words::about(who, &format!("{{was}} no longer {state}")),
    }
}

fn extents(incident: &Incident, targets: &[Target]) -> Vec<Extent> {
    link_extents(incident.spans_on(targets))
}

/// Such as `the link from R0 to R1 was`.
fn links_were(extent: Extent) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let is_one = extent.senders.len() + extent.receivers.len() == 2;
    match (is_one, extent.is_two_way) {
        (true, true) => format!("the link between {from} and {to} was"),
        (true, false) => format!("the link from {from} to {to} was"),
        (false, true) => format!("the links from {from} to {to}, and back, were"),
        (false, false) => format!("the links from {from} to {to} were"),
    }
}

fn link_fault(incident: &Incident, fault: Fault, extent: Extent) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let was = if extent.senders.len() == 1 {
        "was"
    } else {
        "were"
    };
    let back = if extent.is_two_way { ", and back," } else { "" };
    let selected = |fate: &str| {
        let place = fault
            .group
            .map(|it| format!(" in {}", group_label(it)))
            .unwrap_or_default();
        match fault.messages.iter().count() == crate::vsr::kind::MessageKind::ALL.len() {
            true => format!("all messages from {from} to {to}{back} were {fate}{place}"),
            false => format!(
                "{} messages from {from} to {to}{back} were {fate}{place}",
                message_names(fault.messages)
            ),
        }
    };
    let links = links_were(extent);
    match fault.kind {
        FaultKind::Filter => selected("dropped"),
        FaultKind::Hold => selected("held"),
        FaultKind::Delay => format!("{links} delayed by {}", duration_text(fault.amount)),
        FaultKind::FixedDelay => {
            format!("{links} given a latency of {}", duration_text(fault.amount))
        }
        FaultKind::Clog if fault.amount < u64::MAX => {
            // The action's own tick is the first of the clog.
            let ticks = (fault.amount + 1).saturating_sub(incident.from.0);
            format!("{links} clogged for {}", duration_text(ticks))
        }
        kind if kind.impact() != Impact::Disconnects => {
            format!("{links} {}", kind.description().state)
        }
        _ if extent.is_two_way => format!("{from} {was} cut off from {to}"),
        _ => format!("messages from {from} to {to} were blocked, one way"),
    }
}
