//! Records each fault as a whole, with the actions that injected it, so that it can be drawn and left out of a replay.

use vsr::ids::Tick;

use super::spans::{Fault, FaultKind, Partition, Span, Target};
use crate::scenario::{Action, Effect, Verb};
use crate::sim::cluster::Cluster;
use crate::trace::Actor;
use crate::trace::activity::{Service, is_forgettable};

/// Old, brief incidents are forgotten at every multiple of this count.
const THINNING_INTERVAL: usize = 512;
/// The time before a fault with which the service during it is compared.
const BEFORE_TICKS: u64 = 1_000;

/// An action that took effect.
#[derive(Clone, Copy)]
pub(crate) struct Origin {
    pub(crate) action: Action,
    pub(crate) by: Actor,
    /// Its number for `omit`, or zero for a user's action.
    pub(crate) number: u32,
}

/// A lasting fault on all of its links or replicas, or one action that damages or reconfigures the cluster.
#[derive(Clone)]
pub(crate) struct Incident {
    /// Counts the incidents of the run.
    pub(crate) id: u32,
    pub(crate) from: Tick,
    /// When it ended, or when a clog will.
    pub(crate) until: Option<Tick>,
    /// Empty if a replica stopped by itself.
    pub(crate) origins: Vec<Origin>,
    /// `None` for an action that does not last.
    pub(crate) fault: Option<Fault>,
    pub(crate) targets: Vec<Target>,
    /// The targets on which it ended while it lasted on others, and when.
    pub(crate) healed: Vec<(Target, Tick)>,
    pub(crate) before: Service,
}

impl PartialEq for Incident {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Incident {
    pub(crate) fn by(&self) -> Option<Actor> {
        self.origins.first().map(|it| it.by)
    }

    /// Its targets, and those of a network partition's links that were already cut.
    pub(crate) fn named_targets(&self) -> Vec<Target> {
        let is_cut = self.fault.is_some_and(|it| it.kind == FaultKind::Cut);
        let cuts = self.origins.iter().filter(|_| is_cut);
        let verbs = cuts.map(|it| it.action.verb);
        let mut targets = self.targets.clone();
        for link in verbs.filter_map(Partition::of).flat_map(Partition::links) {
            if !targets.contains(&link) {
                targets.push(link);
            }
        }
        targets
    }

    pub(crate) fn spans(&self) -> Vec<Span> {
        self.spans_on(&self.targets)
    }

    pub(crate) fn spans_on(&self, targets: &[Target]) -> Vec<Span> {
        let span = |&target| {
            Some(Span {
                fault: self.fault?,
                target,
                by: self.by(),
                from: self.from,
                until: self.until,
                incident: Some(self.id),
                partition: None,
            })
        };
        targets.iter().filter_map(span).collect()
    }

    /// Whether it lasted at any tick of this range.
    pub(crate) fn overlaps(&self, from: Tick, until: Tick) -> bool {
        self.from <= until && self.until.is_none_or(|end| end >= from)
    }

    /// When it ended on one of its targets, or when a clog will.
    pub(crate) fn end_on(&self, target: Target) -> Option<Tick> {
        self.healed
            .iter()
            .find(|it| it.0 == target)
            .map(|it| it.1)
            .or(self.until)
    }

    /// Whether it is on this target, at a tick at which it lasts.
    pub(crate) fn covers(&self, target: Target, tick: Tick) -> bool {
        self.targets.contains(&target)
            && !self.healed.iter().any(|it| it.0 == target && it.1 <= tick)
    }

    fn note_healed_targets(&mut self, active: &[Span], now: Tick) {
        for &target in &self.targets {
            let is_active = active
                .iter()
                .any(|span| span.target == target && self.has(span));
            if !is_active && self.covers(target, now) {
                self.healed.push((target, now));
            }
        }
    }

    /// Whether these spans are the reverse direction of its links.
    fn is_mirrored_by(&self, spans: &[Span]) -> bool {
        self.targets.len() == spans.len()
            && spans.iter().all(|span| {
                span.fault.kind.is_on_link()
                    && self.targets.contains(&(span.target.1, span.target.0))
            })
    }

    fn has(&self, span: &Span) -> bool {
        (Some(span.fault), span.from) == (self.fault, self.from)
            && self.targets.contains(&span.target)
    }
}

#[derive(Default)]
pub(crate) struct Incidents {
    open: Vec<Incident>,
    ended: Vec<Incident>,
    count: u32,
    /// The latest end of a forgotten incident.
    pub(crate) forgotten_until: Option<Tick>,
}

impl Incidents {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Incident> {
        self.ended.iter().chain(&self.open)
    }

    /// How many have begun, including those that are forgotten.
    pub(crate) fn count(&self) -> usize {
        self.count as usize
    }

    pub(super) fn id_of(&self, active: &Span) -> Option<u32> {
        self.open.iter().rfind(|it| it.has(active)).map(|it| it.id)
    }

    /// Follows the `active` spans, of which the last `begun` are new.
    pub(super) fn update(
        &mut self,
        cluster: &Cluster,
        (active, begun): (&[Span], usize),
        origin: Option<Origin>,
    ) {
        let now = cluster.tick;
        let is_over = |it: &Incident| !active.iter().any(|span| it.has(span));
        while let Some(index) = self.open.iter().position(is_over) {
            let mut ended = self.open.remove(index);
            ended.until = Some(ended.until.map_or(now, |end| end.min(now)));
            self.end(cluster, ended);
        }
        for incident in &mut self.open {
            incident.note_healed_targets(active, now);
        }
        let (first_id, by) = (self.count, origin.map(|it| it.by));
        let new = &active[active.len() - begun..];
        // A two-way clog or delay takes an action for each direction.
        let mirrored = self
            .open
            .iter()
            .rfind(|it| it.is_mirrored_by(new))
            .map(|it| it.id);
        for span in new {
            let known = self.open.iter().position(|it| {
                (it.from, it.fault, it.by()) == (now, Some(span.fault), by)
                    && (it.id >= first_id || Some(it.id) == mirrored)
            });
            let index = known.unwrap_or_else(|| {
                let incident = self.begin(cluster, span.until, Some(span.fault));
                self.open.push(incident);
                self.open.len() - 1
            });
            let incident = &mut self.open[index];
            incident.targets.push(span.target);
            let last = incident.origins.last().map(|it| it.action);
            incident
                .origins
                .extend(origin.filter(|it| Some(it.action) != last));
        }
        let is_fault = |it: &Origin| can_harm(it.action.verb) && !wipes_blank_disk(cluster, it);
        if let Some(origin) = origin.filter(|it| begun == 0 && is_fault(it)) {
            let mut incident = self.begin(cluster, Some(now), None);
            incident.origins.push(origin);
            self.end(cluster, incident);
        }
    }

    fn begin(&mut self, cluster: &Cluster, until: Option<Tick>, fault: Option<Fault>) -> Incident {
        let from = cluster.tick;
        let earlier = Tick(from.0.saturating_sub(BEFORE_TICKS));
        self.count += 1;
        Incident {
            id: self.count - 1,
            from,
            until,
            origins: Vec::new(),
            fault,
            targets: Vec::new(),
            healed: Vec::new(),
            before: cluster.record().activity.service(earlier, from),
        }
    }

    fn end(&mut self, cluster: &Cluster, incident: Incident) {
        self.ended.push(incident);
        if !self.ended.len().is_multiple_of(THINNING_INTERVAL) {
            return;
        }
        let (now, mut record) = (cluster.tick, cluster.record_mut());
        self.ended.retain(|it| {
            let is_kept = !is_forgettable(it.from, it.until.unwrap_or(now), now);
            if !is_kept {
                record.activity.brief_faults.add(it.from, 1);
                self.forgotten_until = self.forgotten_until.max(it.until);
            }
            is_kept
        });
    }
}

/// A high rate of random wipes hits one disk in every tick of its downtime.
fn wipes_blank_disk(cluster: &Cluster, origin: &Origin) -> bool {
    origin.by == Actor::Nemesis
        && matches!(origin.action.verb, Verb::Wipe(it) if cluster.node(it).wipes_since_start > 1)
}

fn can_harm(verb: Verb) -> bool {
    match verb.effect() {
        Effect::Opens(_) | Effect::Damages | Effect::Packet | Effect::Operates => true,
        Effect::Configures => !matches!(verb, Verb::Load(_)),
        Effect::Ends(_) | Effect::Request | Effect::Directs | Effect::Asserts => false,
    }
}
