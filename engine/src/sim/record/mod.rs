//! Numbers each event and passes it to the counters, the run hash, the checkers and the recorder.

mod audit;
pub(crate) mod commits;
mod coverage;
mod hash;
pub(crate) mod mechanisms;
pub(crate) mod packets;
pub(crate) mod progress;
#[cfg(test)]
mod tests;
mod totals;
pub(crate) mod transfers;
pub(crate) mod waits;

pub(crate) use totals::GroupCounters;
pub use totals::Totals;

use self::mechanisms::{GroupMechanisms, Mechanisms};
use vsr::collections::VecMap;
use vsr::ids::{GroupId, ReplicaId, Tick};
use vsr::message::{Frame, MessageKind};
use vsr::mutation::Mutation;
use vsr::shard::observed::Observed;

use super::requests::RequestTracker;
use crate::oracle::Oracles;
use crate::run_hash::RunHash;
use crate::trace::RejectedAction;
use crate::trace::activity::Activity;
use crate::trace::facts::FactLog;
use crate::trace::outage::{OutageTracker, Wait};
use crate::trace::{Event, EventKind, PacketOutcome, Recorder};
use crate::workload::{Auditors, Histories};

/// The sink for a run's events. It owns the counters, the run hash, the checkers and the event log.
pub struct Record {
    recorder: Recorder,
    /// The invariant checkers.
    pub(crate) oracles: Oracles,
    /// Checkers that compare each reply with a reference model.
    pub auditors: Auditors,
    group_counters: VecMap<GroupId, GroupCounters>,
    progress: VecMap<GroupId, progress::Progress>,
    transfers: transfers::Transfers,
    /// Client histories for the linearizability checker, if enabled.
    pub histories: Option<Histories>,
    /// All counters except those that the invariant checkers maintain.
    pub(super) counters: Totals,
    /// Messages delivered, by type.
    pub delivered: [u64; MessageKind::ALL.len()],
    /// Random crashes, excluding scripted ones.
    pub dice_crashes: u64,
    /// Random restarts.
    pub dice_restarts: u64,
    /// Completed transfers of a snapshot with at least one op: in the metadata group, and in the topic partitions.
    pub(crate) nonempty_transfers: [u64; 2],
    /// The last tick in which any replica entered or started a view, or adopted its log.
    pub view_moved: Option<Tick>,
    /// For each entry of [`Mutation::ALL`], the number of decisions that the mutation changed.
    pub(crate) hits: [u64; Mutation::ALL.len()],
    /// Replicas to halt, after a failed assertion or a boot with the wrong cluster configuration.
    halted: Vec<ReplicaId>,
    /// Replicas whose process must exit after a failed fsync.
    stopped: Vec<ReplicaId>,
    pub(crate) tracker: RequestTracker,
    pub(crate) coverage: coverage::Reached,
    mechanisms: Option<Mechanisms>,
    /// `None` in a run that records nothing, so that fuzzing does not pay for it.
    pub(crate) outages: Option<OutageTracker>,
    /// Empty without `outages`, like `activity`.
    pub(crate) facts: FactLog,
    pub(crate) activity: Activity,
    /// The first actions of the user or the script that were refused.
    pub(crate) refusals: Vec<(Tick, RejectedAction)>,
    hash: RunHash,
    /// The number of violations already recorded as events.
    violations_recorded: usize,
    last_event: u64,
    tick: Tick,
    step: u32,
}

impl Record {
    #[must_use]
    pub(crate) fn new(recorder: Recorder, oracles: Oracles, auditors: Auditors) -> Self {
        Self {
            mechanisms: recorder.keeps_everything().then(Mechanisms::default),
            outages: None,
            facts: FactLog::default(),
            activity: Activity::default(),
            refusals: Vec::new(),
            recorder,
            oracles,
            auditors,
            group_counters: VecMap::new(),
            progress: VecMap::new(),
            transfers: transfers::Transfers::default(),
            histories: None,
            counters: Totals::default(),
            delivered: [0; MessageKind::ALL.len()],
            dice_crashes: 0,
            dice_restarts: 0,
            nonempty_transfers: [0; 2],
            view_moved: None,
            hits: [0; Mutation::ALL.len()],
            halted: Vec::new(),
            stopped: Vec::new(),
            tracker: RequestTracker::default(),
            coverage: coverage::Reached::default(),
            hash: RunHash::default(),
            violations_recorded: 0,
            last_event: 0,
            tick: Tick(0),
            step: 0,
        }
    }

    pub(crate) fn counters(&self) -> &Totals {
        &self.counters
    }

    /// Starts a tick and resets the step counter.
    pub fn enter_tick(&mut self, tick: Tick) {
        self.tick = tick;
        self.step = 0;
        self.recorder.set_position(tick, 1);
    }

    /// Ends the current step of the tick and starts the next.
    pub fn next_step(&mut self) {
        self.step += 1;
        self.recorder.set_position(self.tick, self.step + 1);
    }

    pub fn end_steps(&mut self) {
        self.recorder.end_steps(self.tick, self.step);
    }

    /// Returns the number of steps completed in this tick.
    #[must_use]
    pub fn step(&self) -> u32 {
        self.step
    }

    /// Returns the number of the latest event other than a violation: the cause of the next send.
    #[must_use]
    pub fn last_number(&self) -> u64 {
        self.last_event
    }

    #[must_use]
    pub fn has_pending_stops(&self) -> bool {
        !self.halted.is_empty() || !self.stopped.is_empty()
    }

    /// Returns and clears the replicas that must be halted, and those whose process must exit.
    pub fn take_pending_stops(&mut self) -> (Vec<ReplicaId>, Vec<ReplicaId>) {
        let (halted, stopped) = (&mut self.halted, &mut self.stopped);
        (std::mem::take(halted), std::mem::take(stopped))
    }

    #[must_use]
    pub fn recorder(&self) -> &Recorder {
        &self.recorder
    }

    pub(crate) fn recorder_mut(&mut self) -> &mut Recorder {
        &mut self.recorder
    }

    /// The clients' outages so far, if the run tracks them.
    pub(crate) fn outages(&self) -> Vec<Wait> {
        let tracker = self.outages.as_ref();
        tracker.map_or_else(Vec::new, |it| it.outages(self.tick))
    }

    pub(crate) fn is_observing(&self) -> bool {
        self.mechanisms.is_some()
    }

    pub(crate) fn observe(&mut self, replica: ReplicaId, group: GroupId, observed: Observed) {
        if let Some(mechanisms) = &mut self.mechanisms {
            mechanisms.observe(
                replica,
                group,
                (self.tick, self.recorder.next_number()),
                observed,
            );
        }
    }

    /// The recent waits of all replicas for their disks and peers.
    pub(crate) fn waits(&self) -> impl Iterator<Item = &waits::WaitSpan> {
        self.mechanisms.iter().flat_map(|it| it.waits.iter())
    }

    /// The first tick whose events, handled messages and waits are all retained.
    pub(crate) fn complete_from(&self) -> Tick {
        let first = self
            .recorder
            .events_from(self.first_known_handling())
            .next();
        let events = first
            .filter(|event| event.number > 0)
            .map(|event| Tick(event.tick.0 + 1));
        let waits = self.mechanisms.as_ref().map(|it| it.waits.complete_from);
        events.max(waits).unwrap_or_default()
    }

    /// Returns a group's recent view changes, truncations, recoveries and repairs.
    pub(crate) fn mechanisms(&self, group: GroupId) -> Option<&GroupMechanisms> {
        self.mechanisms.as_ref()?.of(group)
    }

    /// Records an event and returns its number.
    pub fn push(&mut self, kind: EventKind) -> u64 {
        self.count(&kind);
        self.fold_event(&kind);
        self.tracker.observe(&kind);
        let event = self.recorder.number_event(kind);
        self.oracles.observe(&event);
        self.audit_event(&event.kind);
        if let Some(histories) = &mut self.histories {
            histories.observe(&event);
        }
        let number = event.number;
        self.last_event = number;
        if self.is_explained() {
            self.note_for_explanations(&event);
        }
        self.recorder.keep(event);
        self.record_violations();
        number
    }

    /// Whether nothing keeps the events of packets, as when fuzzing. They are most of all events, so those that no
    /// auditor reads are then not built.
    pub(super) fn skips_packet_events(&self) -> bool {
        !self.is_explained() && !self.recorder.may_keep_packets()
    }

    /// Does all that [`Self::push`] would for a message between replicas, without building its [`EventKind::Sent`].
    #[inline]
    pub(super) fn check_sent(&mut self, frame: &Frame, due: Tick, is_copy: bool) {
        self.last_event = self.recorder.skip_event();
        self.oracles.observe_sent(self.tick, frame, due, is_copy);
        self.record_violations();
    }

    /// Does all that [`Self::push`] would for an [`EventKind::Ended`], without building it.
    #[inline]
    pub(super) fn count_ended(&mut self, kind: MessageKind, fate: PacketOutcome) {
        self.count_packet(kind, fate);
        self.last_event = self.recorder.skip_event();
        self.record_violations();
    }

    fn is_explained(&self) -> bool {
        self.mechanisms.is_some() || self.outages.is_some()
    }

    #[inline(never)]
    fn note_for_explanations(&mut self, event: &Event) {
        if let Some(mechanisms) = &mut self.mechanisms {
            mechanisms.observe_event(event);
            self.tracker.follow(event);
        }
        if let Some(outages) = &mut self.outages {
            outages.observe(event);
            if self.facts.observe(event) {
                self.facts.thin(&outages.outages_and_open_waits(event.tick));
            }
            self.activity.observe(event);
        }
    }

    /// Records an event for each new violation, including those that no event triggered.
    #[inline]
    pub fn record_violations(&mut self) {
        if self.auditors.have_findings()
            || self.oracles.violations().len() > self.violations_recorded
        {
            self.record_new_violations();
        }
    }

    #[cold]
    fn record_new_violations(&mut self) {
        self.report_audit_findings();
        while let Some(violation) = self.oracles.violations().get(self.violations_recorded) {
            let event = self
                .recorder
                .number_event(EventKind::Violated(Box::new(violation.to_event())));
            self.violations_recorded += 1;
            self.recorder.keep(event);
        }
    }

    /// Iterates over the groups for which any state is retained, possibly with duplicates.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        let histories = self.histories.iter().flat_map(Histories::groups);
        let others = self.oracles.groups().chain(self.auditors.groups());
        let counted = self.group_counters.keys().copied();
        histories.chain(others).chain(counted)
    }

    /// Drops the state of a group that can produce no more events, after checking its history for
    /// linearizability. Totals and violations are kept.
    pub fn drop_group(&mut self, group: GroupId) {
        let history = self.histories.as_mut().map(|kept| kept.take(group));
        if let Some(history) = history {
            self.check_histories(history);
        }
        self.oracles.remove_group(group);
        self.auditors.stop_auditing(group);
        self.group_counters.remove(&group);
        if let Some(mechanisms) = &mut self.mechanisms {
            mechanisms.drop_group(group);
        }
        self.progress.remove(&group);
        self.transfers.forget_group(group);
    }
}
