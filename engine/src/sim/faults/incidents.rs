//! Records each fault as a whole, with the actions that injected it, so that it can be drawn and left out of a replay.

use super::spans::{Fault, Span, Target};
use crate::ids::Tick;
use crate::scenario::{Action, Effect, Verb};
use crate::sim::cluster::Cluster;
use crate::trace::Actor;
use crate::trace::activity::is_forgettable;

/// Old, brief incidents are forgotten at every multiple of this count.
const THINNING_INTERVAL: usize = 512;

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
}

impl Incident {
    pub(crate) fn by(&self) -> Option<Actor> {
        self.origins.first().map(|it| it.by)
    }

    pub(crate) fn spans(&self) -> Vec<Span> {
        let span = |&target| {
            Some(Span {
                fault: self.fault?,
                target,
                by: self.by(),
                from: self.from,
                until: self.until,
            })
        };
        self.targets.iter().filter_map(span).collect()
    }

    /// Whether it lasted at any tick of this range.
    pub(crate) fn overlaps(&self, from: Tick, until: Tick) -> bool {
        self.from <= until && self.until.is_none_or(|end| end >= from)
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
}

impl Incidents {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Incident> {
        self.ended.iter().chain(&self.open)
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
        let (first_id, by) = (self.count, origin.map(|it| it.by));
        for span in &active[active.len() - begun..] {
            // A partition or a two-way clog can take several actions.
            let known = self.open.iter().position(|it| {
                (it.from, it.fault, it.by()) == (now, Some(span.fault), by)
                    && (it.id >= first_id || span.fault.kind.is_on_link())
            });
            let index = known.unwrap_or_else(|| {
                let incident = self.begin(now, span.until, Some(span.fault));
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
        if let Some(origin) = origin.filter(|it| begun == 0 && can_harm(it.action.verb)) {
            let mut incident = self.begin(now, Some(now), None);
            incident.origins.push(origin);
            self.end(cluster, incident);
        }
    }

    fn begin(&mut self, from: Tick, until: Option<Tick>, fault: Option<Fault>) -> Incident {
        self.count += 1;
        Incident {
            id: self.count - 1,
            from,
            until,
            origins: Vec::new(),
            fault,
            targets: Vec::new(),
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
            }
            is_kept
        });
    }
}

fn can_harm(verb: Verb) -> bool {
    match verb.effect() {
        Effect::Opens(_) | Effect::Damages | Effect::Packet | Effect::Operates => true,
        Effect::Configures => !matches!(verb, Verb::Load(_)),
        Effect::Ends(_) | Effect::Request | Effect::Directs | Effect::Asserts => false,
    }
}
