//! Records when each lasting fault begins and ends. It compares link, disk and process state before
//! and after an injection, so it need not know what any verb does.

use vsr::ids::{GroupId, Process, ReplicaId, Tick};
use vsr::kind::KindSet;

use super::incidents::{Incidents, Origin};
use crate::regions::Region;
pub(crate) use crate::scenario::fault::FaultKind;
use crate::scenario::fault::Impact;
use crate::scenario::{Action, Links, Verb};
use crate::sim::cluster::Cluster;
use crate::sim::network::{NetworkFault, link_index};
use crate::trace::Actor;

/// The number of ended faults that are kept, at least.
const ENDED_KEPT: usize = 2_048;

/// A fault, without the replica or link that it affects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fault {
    pub(crate) kind: FaultKind,
    /// The ticks of a delay, the factor of a slow disk, the tick at which a clog ends, or for a crash,
    /// 1 + the index of the region that failed.
    pub(crate) amount: u64,
    /// The message types of a filter or hold.
    pub(crate) messages: KindSet,
    /// The only group that a filter or hold applies to.
    pub(crate) group: Option<GroupId>,
}

impl Fault {
    /// The region whose failure this crash is part of.
    pub(crate) fn region(self) -> Option<Region> {
        let mut regions = Region::ALL.into_iter();
        regions.find(|&it| self.kind == FaultKind::Crashed && self.amount == it as u64 + 1)
    }
}

/// A directed link, or one replica twice.
pub(crate) type Target = (Process, Process);

/// A network partition as its action named it, including the links that were already cut.
#[derive(Clone, Copy)]
pub(crate) struct Partition {
    sides: Links,
    is_two_way: bool,
}

impl Partition {
    pub(crate) fn of(verb: Verb) -> Option<Self> {
        let (sides, is_two_way) = match verb {
            Verb::Cut(sides) => (sides, true),
            Verb::Mute(sides) => (sides, false),
            _ => return None,
        };
        Some(Self { sides, is_two_way })
    }

    pub(crate) fn contains(self, (from, to): Target) -> bool {
        let leads = |from, to| self.sides.from.contains(from) && self.sides.to.contains(to);
        leads(from, to) || self.is_two_way && leads(to, from)
    }

    pub(crate) fn links(self) -> impl Iterator<Item = Target> {
        let back = self.sides.iter().filter(move |_| self.is_two_way);
        self.sides.iter().chain(back.map(|(from, to)| (to, from)))
    }
}

/// One fault on one replica or directed link.
#[derive(Clone, Copy)]
pub(crate) struct Span {
    pub(crate) fault: Fault,
    pub(crate) target: Target,
    pub(crate) by: Option<Actor>,
    pub(crate) from: Tick,
    pub(crate) until: Option<Tick>,
    /// The id of its incident, while it is active.
    pub(crate) incident: Option<u32>,
    /// The network partition that cut this link.
    pub(crate) partition: Option<Partition>,
}

#[derive(Default)]
pub(crate) struct FaultLog {
    /// Fuzzing keeps no log, to save the comparisons.
    is_kept: bool,
    /// Without the frequent faults, which are read from the links when they are asked for.
    open: Vec<Span>,
    /// The tick of the first frequent fault, which stands for the beginning of all.
    pub(crate) frequent_since: Option<Tick>,
    /// In the order in which they were found to have ended.
    ended: Vec<Span>,
    /// The last tick in which a fault began or ended, other than a frequent one.
    pub(crate) changed_at: Tick,
    /// The last tick with an action of the user or the story.
    pub(crate) scripted_at: Tick,
    pub(crate) incidents: Incidents,
}

impl FaultLog {
    pub(crate) fn new(is_kept: bool) -> Self {
        Self {
            is_kept,
            ..Self::default()
        }
    }

    pub(crate) fn is_kept(&self) -> bool {
        self.is_kept
    }

    /// Records a random fault of the network, with its number for `omit`. Those of a single link are the frequent ones.
    pub(crate) fn on_network_fault(
        &mut self,
        cluster: &Cluster,
        fault: &NetworkFault,
        number: u32,
    ) {
        if !self.is_kept && self.frequent_since.is_some() {
            return;
        }
        let (by, verb) = (Actor::Nemesis, fault.verb());
        if fault.link().is_some() {
            self.frequent_since = self.frequent_since.or(Some(cluster.tick));
            if self.is_kept && verb.is_some_and(|it| it.is_fault()) {
                (cluster.record_mut().activity.brief_faults).add(cluster.tick, 1);
            }
        } else if let Some(action) = verb.map(Action::of) {
            self.on_action(cluster, Origin { action, by, number });
        }
    }

    /// Records the faults that an action has just begun or ended.
    pub(crate) fn on_action(&mut self, cluster: &Cluster, origin: Origin) {
        self.compare(cluster, Some(origin.by), Some(origin));
    }

    /// Records the faults that began or ended without an action.
    pub(crate) fn update(&mut self, cluster: &Cluster, by: Option<Actor>) {
        self.compare(cluster, by, None);
    }

    /// Opens and closes spans to match the cluster.
    fn compare(&mut self, cluster: &Cluster, by: Option<Actor>, origin: Option<Origin>) {
        if !self.is_kept {
            return;
        }
        let now = cluster.tick;
        if matches!(by, Some(Actor::Person | Actor::Story)) {
            self.scripted_at = now;
        }
        let mut found = Vec::new();
        all_faults(cluster, &mut found);
        found.retain(|(fault, _)| !fault.kind.is_frequent());
        self.open.retain(|span| {
            if let Some(index) = found.iter().position(|it| *it == (span.fault, span.target)) {
                found.remove(index);
                return true;
            }
            let until = clog_end(span.fault).map_or(now, |end| end.min(now));
            self.changed_at = self.changed_at.max(until);
            if until > span.from {
                let until = Some(until);
                self.ended.push(Span { until, ..*span });
            }
            false
        });
        let begun = found.len();
        let partition = origin.and_then(|it| Partition::of(it.action.verb));
        for (fault, target) in found {
            self.changed_at = now;
            let span = new_span(fault, target, by, now);
            self.open.push(Span { partition, ..span });
        }
        self.incidents.update(cluster, (&self.open, begun), origin);
        if self.ended.len() > 2 * ENDED_KEPT {
            self.ended.drain(..ENDED_KEPT);
        }
    }

    /// Whether a fault can end by itself, at any completion of a disk.
    pub(crate) fn has_armed_fault(&self) -> bool {
        let mut open = self.open.iter();
        open.any(|it| it.fault.kind.impact() == Impact::Armed)
    }

    /// The active faults, oldest first, and then the frequent ones. Without a log, they all appear to begin now.
    pub(crate) fn active(&self, cluster: &Cluster) -> Vec<Span> {
        let mut found = Vec::new();
        all_faults(cluster, &mut found);
        let mut active = Vec::new();
        for span in &self.open {
            if let Some(index) = found.iter().position(|it| *it == (span.fault, span.target)) {
                found.remove(index);
                let incident = self.incidents.id_of(span);
                active.push(Span { incident, ..*span });
            }
        }
        for (fault, target) in found {
            active.push(
                match self.frequent_since.filter(|_| fault.kind.is_frequent()) {
                    Some(since) => new_span(fault, target, Some(Actor::Nemesis), since),
                    None => new_span(fault, target, None, cluster.tick),
                },
            );
        }
        active
    }

    /// The faults that ended at or after `since`, other than the frequent ones.
    pub(crate) fn ended(&self, since: Tick, now: Tick) -> Vec<Span> {
        let is_expired =
            |it: &&Span| it.fault.kind == FaultKind::Clog && !is_clogged(it.fault.amount, now);
        let ended = self.ended.iter().chain(self.open.iter().filter(is_expired));
        ended
            .filter(|it| it.until >= Some(since))
            .copied()
            .collect()
    }
}

fn new_span(fault: Fault, target: Target, by: Option<Actor>, from: Tick) -> Span {
    Span {
        fault,
        target,
        by,
        from,
        until: clog_end(fault),
        incident: None,
        partition: None,
    }
}

fn clog_end(fault: Fault) -> Option<Tick> {
    let ends = fault.kind == FaultKind::Clog && fault.amount != u64::MAX;
    ends.then_some(Tick(fault.amount))
}

/// A clog that ends with this tick is over: `clog.LINK.1` is how a script removes one.
fn is_clogged(until: u64, now: Tick) -> bool {
    until > now.0 + 1
}

fn all_faults(cluster: &Cluster, found: &mut Vec<(Fault, Target)>) {
    for replica in cluster.replica_ids() {
        replica_faults(cluster, replica, found);
    }
    for link in cluster.network.link_ends() {
        link_faults(cluster, link, found);
    }
}

fn replica_faults(cluster: &Cluster, replica: ReplicaId, found: &mut Vec<(Fault, Target)>) {
    let at = Process::Replica(replica);
    for kind in cluster.faults_of(replica).iter() {
        let amount = match (kind, cluster.node(replica).failed_region) {
            (FaultKind::SlowDisk, _) => cluster.disk(replica).slow_factor().into(),
            (FaultKind::Crashed, Some(region)) => region as u64 + 1,
            _ => 0,
        };
        let messages = KindSet::default();
        found.push((
            Fault {
                kind,
                amount,
                messages,
                group: None,
            },
            (at, at),
        ));
    }
}

fn link_faults(cluster: &Cluster, target: Target, found: &mut Vec<(Fault, Target)>) {
    let link = &cluster.network.links[link_index(target.0, target.1)];
    let (manual, random, now) = (&link.manual, &link.random, cluster.tick);
    let mut add = |is_active: bool, kind, amount, (group, messages)| {
        if is_active {
            found.push((
                Fault {
                    kind,
                    amount,
                    messages,
                    group,
                },
                target,
            ));
        }
    };
    let none = (None, KindSet::default());
    let (until, extra, fixed) = (
        manual.clogged_until,
        manual.extra_delay_ticks,
        manual.exact_delay_ticks,
    );
    add(manual.cut, FaultKind::Cut, 0, none);
    add(is_clogged(until, now), FaultKind::Clog, until, none);
    add(extra > 0, FaultKind::Delay, extra.into(), none);
    add(
        fixed.is_some(),
        FaultKind::FixedDelay,
        fixed.unwrap_or(0).into(),
        none,
    );
    for (kind, types) in [
        (FaultKind::Filter, &link.types.filtered),
        (FaultKind::Hold, &link.types.held),
    ] {
        if !types.is_empty() {
            for scope in types.by_scope() {
                add(!scope.1.is_empty(), kind, 0, scope);
            }
        }
    }
    add(random.partitioned, FaultKind::RandomPartition, 0, none);
    add(
        is_clogged(random.clogged_until, now),
        FaultKind::RandomClog,
        0,
        none,
    );
    add(!random.held.is_empty(), FaultKind::RandomHold, 0, none);
}
