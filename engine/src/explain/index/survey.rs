//! The first replay. It lists the run's requests, entries, views, faults and harms, from which a subject is chosen.

use std::rc::Rc;

use vsr::events::host::HostEvent;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{Checksum, GroupId, Op, ReplicaId, Tick, View};
use vsr::message::Header;

use super::faults::FaultHistory;
use super::harms::Harms;
use super::requests::Requests;
use crate::diagnosis::{has_settled, obstacle};
use crate::run::Simulation;
use crate::scenario::Run;
use crate::trace::{Actor, EventKind, Recorder, Recording};

/// A replay does not look ahead for actions that are later than this.
const AHEAD_TICKS_MAX: u64 = 100_000;

/// The longest that a replay looks beyond the last action for its outcome.
const OUTCOME_TICKS_MAX: u64 = 2_000;

/// This long after the last action, the lack of a quorum is its outcome.
const HOPELESS_TICKS: u64 = 500;

/// The last action has had its outcome once the cluster is settled at this many checks in a row.
const SETTLED_CHECKS: u64 = 3;
const CHECK_INTERVAL_TICKS: u64 = 10;

pub(crate) struct ViewStart {
    pub(crate) group: GroupId,
    pub(crate) view: View,
    pub(crate) primary: ReplicaId,
    pub(crate) tick: Tick,
    pub(crate) event: u64,
    head: Op,
    suffix: Rc<[Rc<Header>]>,
}

impl ViewStart {
    /// Whether the view's first log has an entry. `None` if the op is older than the headers that it lists.
    pub(crate) fn contains(&self, op: Op, checksum: Checksum) -> Option<bool> {
        if op > self.head {
            return Some(false);
        }
        let header = self.suffix.iter().find(|it| it.op == op)?;
        Some(header.checksum == checksum)
    }
}

pub(crate) struct Survey {
    pub(crate) sim: Simulation,
    pub(crate) requests: Requests,
    pub(crate) views: Vec<ViewStart>,
    pub(crate) faults: FaultHistory,
    pub(crate) harms: Harms,
    /// The groups at the last tick.
    groups: Vec<GroupId>,
    /// Each deleted group, and the last tick at whose end it existed.
    deleted: Vec<(GroupId, Tick)>,
    /// The tick of the last action of the user or the story.
    pub(crate) acted_at: Option<Tick>,
    /// The checks in a row, since that action, at which the cluster was settled.
    settled_checks: u64,
}

impl Survey {
    /// `run` must be valid.
    pub(crate) fn new(run: &Run) -> Self {
        let recorder = Recorder::new(Recording::ActionsOnly, 0).with_filter(is_surveyed);
        let mut sim = Simulation::new(run.clone(), recorder).expect("the run was validated");
        sim.quorum_log.poll();
        Self {
            groups: sim.groups().to_vec(),
            deleted: Vec::new(),
            sim,
            requests: Requests::default(),
            views: Vec::new(),
            faults: FaultHistory::default(),
            harms: Harms::default(),
            acted_at: None,
            settled_checks: 0,
        }
    }

    pub(crate) fn now(&self) -> Tick {
        self.sim.now()
    }

    /// Whether a fault that could be told was injected at random.
    pub(crate) fn has_random_faults(&self) -> bool {
        self.faults
            .incidents
            .iter()
            .any(|it| it.by() == Some(Actor::Nemesis))
    }

    pub(crate) fn tick(&mut self) {
        self.faults.name_packets(&self.sim);
        self.sim.tick();
        let events = Vec::from(self.sim.take_events());
        let views_before = self.views.len();
        for event in &events {
            self.requests.observe(&self.sim, event);
            match &event.kind {
                EventKind::Acted(act) if matches!(act.by, Actor::Person | Actor::Story) => {
                    (self.acted_at, self.settled_checks) = (Some(event.tick), 0);
                }
                EventKind::Noted {
                    replica,
                    group,
                    note:
                        ProtocolEvent::ViewStarted {
                            view, head, suffix, ..
                        },
                } => self.views.push(ViewStart {
                    group: *group,
                    view: *view,
                    primary: *replica,
                    tick: event.tick,
                    event: event.number,
                    head: *head,
                    suffix: Rc::clone(suffix),
                }),
                _ => {}
            }
        }
        self.note_deleted_groups();
        let have_faults_changed = self.faults.update(&self.sim, &events);
        let past = (&self.requests, &self.views[..]);
        self.harms.find_violations(&self.sim, past, &events);
        if have_faults_changed || self.views.len() > views_before {
            self.harms.find_losses(&self.sim, past);
        }
        self.check_settled();
    }

    fn note_deleted_groups(&mut self) {
        if self.groups == self.sim.groups() {
            return;
        }
        let (before, last) = (
            std::mem::replace(&mut self.groups, self.sim.groups().to_vec()),
            Tick(self.now().0 - 1),
        );
        for group in before.into_iter().filter(|it| !self.groups.contains(it)) {
            self.requests.end_group(group, last);
            self.deleted.push((group, last));
        }
    }

    /// The last tick at whose end a group existed.
    pub(crate) fn end_of(&self, group: GroupId) -> Tick {
        self.deleted
            .iter()
            .find(|it| it.0 == group)
            .map_or(self.now(), |it| it.1)
    }

    /// Makes the checks that end a run. They can find a violation that no tick showed.
    pub(crate) fn make_final_checks(&mut self) {
        self.sim.search_histories();
        let events = Vec::from(self.sim.take_events());
        let past = (&self.requests, &self.views[..]);
        self.harms.find_violations(&self.sim, past, &events);
    }

    fn check_settled(&mut self) {
        let is_due = self.now().0.is_multiple_of(CHECK_INTERVAL_TICKS);
        if is_due && self.acted_at.is_some() && self.settled_checks < SETTLED_CHECKS {
            let simulator = self.sim.simulator();
            let is_late = self
                .acted_at
                .is_some_and(|it| it.0 + HOPELESS_TICKS <= self.now().0);
            let is_settled = self.sim.groups().iter().all(|&group| {
                is_late && obstacle(simulator, group).is_some_and(|it| it.lacks_quorum())
                    || !self.requests.is_scripted_pending() && has_settled(simulator, group)
            });
            self.settled_checks = if is_settled {
                self.settled_checks + 1
            } else {
                0
            };
        }
    }

    /// Whether an action, or the outcome of the last one, is still to come for a run that is shared at `position`.
    pub(crate) fn awaits_outcome(&self, position: Tick) -> bool {
        let (now, simulator) = (self.now(), self.sim.simulator());
        if self
            .sim
            .run()
            .acts
            .iter()
            .any(|it| now < it.tick && it.tick.0 <= position.0 + AHEAD_TICKS_MAX)
        {
            return true;
        }
        let has_quiesced = simulator
            .quiesce_state()
            .is_some_and(|it| it.outcome.is_some());
        let is_open = simulator.has_story_actions_left()
            || self.acted_at.is_some() && self.settled_checks < SETTLED_CHECKS;
        let is_over = has_quiesced || !self.harms.violations.is_empty();
        is_open && !is_over && now.0 < self.acted_at.unwrap_or_default().0 + OUTCOME_TICKS_MAX
    }
}

fn is_surveyed(kind: &EventKind) -> bool {
    use ProtocolEvent::{
        HandoverPrepared, Hosting, Prepared, ReadLocally, RequestRejected, RuleBroken, ViewStarted,
    };
    match kind {
        EventKind::Sent { .. } | EventKind::Ended { .. } => false,
        EventKind::Noted { note, .. } => matches!(
            note,
            Prepared { .. }
                | HandoverPrepared { .. }
                | ViewStarted { .. }
                | ReadLocally { .. }
                | RequestRejected { .. }
                | RuleBroken { .. }
                | Hosting(HostEvent::SyncFailed)
        ),
        _ => true,
    }
}
