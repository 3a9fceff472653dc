//! Predicts a group's future by running a copy of the simulation ahead and recording what happens.

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::events::reason::MergeOutcome;
use vsr::ids::{ClientId, GroupId, Op, ReplicaId, Tick, View};

use super::outlook::{Outlook, Reach};
use crate::diagnosis::faults::FaultKind;
use crate::diagnosis::{Diagnosis, Members, STALL_TICKS, connections, diagnose, longest_wait};
use crate::error::InputError;
use crate::run::Simulation;
use crate::scenario::fault::Ability;
use crate::scenario::{Action, Verb};
use crate::sim::record::progress::Progress;
use crate::trace::outage::farthest_ticks;

/// How far the timeline of a group reaches if it keeps committing, and if it does not.
const TIMELINE_TICKS: (u64, u64) = (400, 2_000);
/// The longest wait for a commit.
const HORIZON_TICKS_MAX: u64 = 20_000;
/// About twice the messages and disk operations that follow one another in a failover.
const FAILOVER_STEPS: u64 = 24;
/// A lookahead gives up after this many events, so that a large, busy cluster stays responsive.
const EVENTS_MAX: u64 = 200_000;
/// A remedy that was given up early still counts as futile if it got this far.
const REMEDY_TICKS_MIN: u64 = 1_000;
/// The number of ticks between probes of an idle group.
const PROBE_TICKS: u64 = 50;

/// What to find out by running ahead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Question {
    /// What happens next in the run, with its scheduled actions and random faults.
    Timeline,
    /// Which replicas commit new writes if the active faults stay as they are.
    Sides,
    /// Whether undoing the faults that the diagnosis names ends a stall.
    Remedy,
}

/// What happened while running ahead.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Prediction {
    pub(crate) from: Tick,
    pub(crate) until: Tick,
    /// False if what did not happen may still happen: running ahead cost too much, failed or ended too early.
    pub(crate) is_complete: bool,
    /// The ticks with a commit. Only in a timeline, like the next four.
    pub(crate) commits: Vec<Tick>,
    pub(crate) abdications: Vec<Tick>,
    /// The replica of each abdication.
    pub(crate) abdicating: Vec<ReplicaId>,
    /// Each tick in which a replica begins a view change, with the view.
    pub(crate) view_changes: Vec<(Tick, View)>,
    /// The start and end of each wait of more than two seconds without a commit. One that a later action
    /// causes starts with that action.
    pub(crate) stalls: Vec<(Tick, Tick)>,
    /// The replicas that commit a new write under the current primary.
    pub(crate) committing: ReplicaSet,
    /// The replicas that commit one after a view change.
    pub(crate) electing: ReplicaSet,
    /// The replicas that end up with a primary and a quorum that no client reaches.
    pub(crate) unreached: ReplicaSet,
    /// Whether the remedy ended the stall.
    pub(crate) recovers: bool,
    /// Whether the remedy had enough time to end the stall, and did not.
    pub(crate) is_futile: bool,
    /// The op that a merge after the remedy could neither keep nor truncate, if no later merge has chosen a log.
    pub(crate) undecidable: Option<Op>,
    /// By replica. Only for the sides of a partition.
    pub(crate) outlooks: Vec<Outlook>,
}

/// A lookahead in progress. It changes the simulation, so give it a copy.
pub struct Lookahead {
    question: Question,
    group: GroupId,
    horizon: Tick,
    /// Whether what has not happened by the end will not happen.
    is_conclusive: bool,
    last_event: u64,
    progress: Progress,
    /// The newest view and op when the lookahead began.
    start: (View, Op),
    /// The start of the stall in progress.
    stall: Option<Tick>,
    /// The view of the last new commit, and its first such tick.
    committed: Option<(View, Tick)>,
    /// A primary had a quorum or could reach one, so a commit may have been a matter of timing.
    had_chance: bool,
    /// The diagnosis at the start, and whether actions then changed the faults.
    present: (Diagnosis, bool),
    /// Who reaches whom once those actions, and no others, have applied.
    reach: Option<Reach>,
    prediction: Prediction,
}

impl Lookahead {
    /// Starts a lookahead for the selected group. `actions` are applied first, such as a partition to preview.
    ///
    /// # Errors
    /// If an action is invalid.
    pub fn begin(
        sim: &mut Simulation,
        question: Question,
        actions: &[&str],
    ) -> Result<Self, InputError> {
        let (group, now) = (sim.selected_group(), sim.now());
        let diagnosis = diagnose(sim.simulator(), group);
        let ticks = match question {
            Question::Timeline => TIMELINE_TICKS.1,
            Question::Sides => timeout_ticks(sim, group) + FAILOVER_STEPS * message_latency(sim),
            Question::Remedy => timeout_ticks(sim, group),
        };
        // If quorums need not intersect, a side may have one that the probing clients never try.
        let mut is_conclusive = question != Question::Sides
            || ticks <= HORIZON_TICKS_MAX && do_quorums_intersect(sim, group);
        if question != Question::Timeline {
            sim.hold_faults();
        }
        for action in actions {
            sim.act(action)?;
        }
        if question == Question::Remedy {
            for &verb in &diagnosis.remedy {
                sim.schedule_action(Action::of(verb));
            }
        }
        let mut horizon = Tick(now.0 + ticks.clamp(TIMELINE_TICKS.1, HORIZON_TICKS_MAX));
        // The rest of this tick's actions cannot be cancelled, so the faults cannot be held.
        let mut reach = None;
        if question != Question::Timeline && sim.simulator().has_action_due() {
            (horizon, is_conclusive) = (now, false);
            reach = actions
                .is_empty()
                .then(|| Reach::new(sim.simulator(), group));
        }
        let heads = sim.replicas_in(group).map(|it| it.head);
        Ok(Self {
            question,
            group,
            horizon,
            is_conclusive,
            last_event: sim.event_count() + EVENTS_MAX,
            progress: sim.record().progress(group),
            start: (diagnosis.view, heads.max().unwrap_or_default()),
            stall: None,
            committed: None,
            had_chance: !diagnosis.quorum.is_empty(),
            present: (diagnosis, !actions.is_empty()),
            reach,
            prediction: Prediction {
                from: now,
                ..Prediction::default()
            },
        })
    }

    /// Runs ahead for about this many events. Returns the prediction once there is one.
    pub fn advance(&mut self, sim: &mut Simulation, events: u64) -> Option<&Prediction> {
        let pause = sim.event_count().saturating_add(events);
        while sim.event_count() < pause {
            sim.tick();
            let progress = sim.record().progress(self.group);
            let before = std::mem::replace(&mut self.progress, progress);
            let is_answered = match self.question {
                Question::Timeline => self.extend_timeline(sim, &before),
                Question::Sides => self.probe_sides(sim, &before),
                Question::Remedy => self.watch_remedy(sim, &before),
            };
            let is_complete = is_answered || sim.now() >= self.horizon;
            let is_lost = sim.has_failed() || sim.selected_group() != self.group;
            if is_complete || is_lost || sim.event_count() >= self.last_event {
                self.finish(sim, is_complete && !is_lost && self.is_conclusive);
                return Some(&self.prediction);
            }
        }
        None
    }

    /// Returns whether the timeline reaches far enough.
    fn extend_timeline(&mut self, sim: &Simulation, before: &Progress) -> bool {
        let (now, found) = (sim.now(), &mut self.prediction);
        if has_committed(before, &self.progress) {
            found.commits.push(now);
        }
        if self.progress.abdicated_at != before.abdicated_at {
            found.abdications.push(now);
            found.abdicating.push(self.progress.abdicated_by);
        }
        if self.progress.entered != before.entered {
            found.view_changes.push(self.progress.entered);
        }
        let since = longest_wait(sim.simulator(), self.group).map(|(_, since)| since);
        match since.filter(|since| now.0 - since.0 > STALL_TICKS) {
            Some(since) => {
                let scripted_at = sim.simulator().fault_log().scripted_at;
                self.stall.get_or_insert(since.max(scripted_at));
            }
            None => found
                .stalls
                .extend(self.stall.take().map(|from| (from, now))),
        }
        let ticks = now.0 - found.from.0;
        ticks > 0
            && ticks.is_multiple_of(TIMELINE_TICKS.0)
            && diagnose(sim.simulator(), self.group).cause.is_none()
    }

    /// Returns whether the stall has ended.
    fn watch_remedy(&mut self, sim: &Simulation, before: &Progress) -> bool {
        let (found, now) = (&mut self.prediction, &self.progress);
        match now.merge.filter(|_| now.merge != before.merge) {
            Some((_, MergeOutcome::Undecidable { op })) => found.undecidable = Some(op),
            Some((_, MergeOutcome::Chosen { .. } | MergeOutcome::ChosenAtRisk { .. })) => {
                found.undecidable = None;
            }
            _ => {}
        }
        let is_served = longest_wait(sim.simulator(), self.group).is_none();
        found.recovers = is_served || has_committed(before, now);
        found.recovers
    }

    /// Keeps a write in flight, and notes who commits it. Returns whether a primary has committed
    /// for so long that no timeout can still depose it.
    fn probe_sides(&mut self, sim: &mut Simulation, before: &Progress) -> bool {
        let (now, group) = (sim.now(), self.group);
        self.reach
            .get_or_insert_with(|| Reach::new(sim.simulator(), group));
        if let Some((primary, op)) = self.progress.committed
            && has_committed(before, &self.progress)
            && let Some(state) = sim.replica_in(self.group, primary)
            && (op > self.start.1 || state.view > self.start.0)
            && self.committed.is_none_or(|(view, _)| view < state.view)
        {
            self.committed = Some((state.view, now));
            let followers = followers_of(&diagnose(sim.simulator(), self.group), primary);
            self.add_to_side(state.view, followers);
        }
        self.had_chance |= has_committed(before, &self.progress);
        if let Some(view) = self.progress.started.map(|it| it.view)
            && before.started.is_none_or(|it| it.view != view)
        {
            let members = Members::new(sim.simulator(), group);
            self.had_chance |=
                members.ackers(members.primary_of(view)).len() >= members.quorums.replication;
        }
        let is_probe_due = (now.0 - self.prediction.from.0) % PROBE_TICKS == 1;
        let Some((view, since)) = self.committed.filter(|it| it.0 >= self.progress.entered.1)
        else {
            if is_probe_due {
                self.send_writes(sim);
            }
            return false;
        };
        let is_overdue =
            now.0 - since.0 > u64::from(sim.current_settings().knobs.heartbeat_wait_ticks);
        if !is_probe_due {
            return false;
        }
        let diagnosis = diagnose(sim.simulator(), self.group);
        if diagnosis.view != view {
            return false;
        }
        // Backups may have joined the view since its first commit.
        self.add_to_side(view, diagnosis.quorum);
        let is_answered = is_overdue && !diagnosis.quorum.is_empty();
        // A quorum that cannot checkpoint stops once its WAL fills, and another side may then take over.
        let is_blocked = |id| {
            let faults = sim.simulator().faults_of(id);
            !faults.allows(Ability::Allocate) || !faults.allows(Ability::Fsync)
        };
        if is_answered && diagnosis.quorum.iter().any(is_blocked) {
            self.is_conclusive = false;
        }
        is_answered
    }

    fn add_to_side(&mut self, view: View, replicas: ReplicaSet) {
        let side = if view > self.start.0 {
            &mut self.prediction.electing
        } else {
            &mut self.prediction.committing
        };
        *side = side.union(replicas);
    }

    /// Makes every client send a write, unless it is waiting already.
    fn send_writes(&self, sim: &mut Simulation) {
        let group = sim.simulator().group_name(self.group);
        for client in (0..sim.run().cluster.clients).map(ClientId) {
            let is_waiting = connections(sim.simulator(), self.group)
                .any(|it| it.client() == client && it.first_sent_at().is_some());
            if !is_waiting {
                let verb = Verb::Enqueue(client);
                sim.schedule_action(Action { verb, group });
            }
        }
    }

    fn finish(&mut self, sim: &Simulation, is_complete: bool) {
        let (now, found) = (sim.now(), &mut self.prediction);
        found.until = now;
        found.is_complete = is_complete;
        found.is_futile = self.question == Question::Remedy
            && !found.recovers
            && (is_complete || now.0 - found.from.0 >= REMEDY_TICKS_MIN);
        found
            .stalls
            .extend(self.stall.take().map(|from| (from, now)));
        if self.question == Question::Sides {
            let diagnosis = diagnose(sim.simulator(), self.group);
            if !diagnosis.is_reachable {
                found.unreached = diagnosis.quorum;
            }
            let is_served = self.committed.is_some() || !found.unreached.is_empty();
            found.is_complete &= is_served || !self.had_chance;
            let (present, is_preview) = &self.present;
            let before = (!is_preview).then_some(present);
            let reach = self.reach.as_ref();
            found.outlooks = reach.map_or(Vec::new(), |it| {
                it.outlooks(before, present.may_miscount, found)
            });
        }
    }
}

fn has_committed(before: &Progress, after: &Progress) -> bool {
    (before.committed_at, before.committed) != (after.committed_at, after.committed)
}

fn followers_of(diagnosis: &Diagnosis, primary: ReplicaId) -> ReplicaSet {
    let is_same = diagnosis.primary == primary;
    let followers = if is_same {
        diagnosis.quorum
    } else {
        ReplicaSet::NONE
    };
    followers.with(primary)
}

/// Long enough for an abdication, a view change that tries every replica, and a client that does too.
fn timeout_ticks(sim: &Simulation, group: GroupId) -> u64 {
    let run = sim.current_settings();
    let (knobs, count) = (&run.knobs, u64::from(run.cluster.replicas));
    let groups =
        (0..run.cluster.replicas).filter_map(|id| sim.simulator().group(ReplicaId(id), group));
    let timeouts = groups.map(|it| it.borrow().replica.view_change_timeout());
    let view_change = timeouts.fold(knobs.view_change_wait_ticks, u32::max);
    u64::from(knobs.abdicate_ticks)
        + u64::from(knobs.heartbeat_wait_ticks)
        + u64::from(knobs.probe_ticks) * u64::from(knobs.probe_attempts_max)
        + u64::from(view_change) * (count + 1)
        + u64::from(run.workload.retry_ticks) * 2 * count
}

/// The usual delay of a message, plus the most that a delayed link, a slow disk or the distance between regions adds.
fn message_latency(sim: &Simulation) -> u64 {
    let spans = sim.simulator().active_faults();
    let latencies = spans.iter().map(|it| match it.fault.kind {
        FaultKind::Delay | FaultKind::FixedDelay => it.fault.amount,
        // An fsync takes about half a tick.
        FaultKind::SlowDisk => it.fault.amount / 2,
        _ => 0,
    });

    let usual = sim.current_settings().faults.network.delay_mean_ticks;
    latencies.max().unwrap_or(0) + u64::from(usual) + u64::from(farthest_ticks(sim.run()))
}

fn do_quorums_intersect(sim: &Simulation, group: GroupId) -> bool {
    let quorums = sim.simulator().effective_quorums(group);
    quorums.intersect(sim.members_in(group).len())
}
