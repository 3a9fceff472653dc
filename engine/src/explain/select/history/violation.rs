//! Explains a violation, an expected stall or a permitted loss in three stages: one replay finds it, a second collects
//! the history of its op, and further ones find the last chance to avoid it.

use vsr::ids::{Op, Tick};

use super::op::Selection;
use super::overview::Overview;
use super::{Departure, History, HistoryLine, Replay, stalled_request, stuck_op};
use crate::explain::index::Index;
use crate::explain::index::hits::{Hits, is_stall};
use crate::explain::proof::divergence::Divergence;
use crate::explain::proof::last_chance::LastChance;
use crate::explain::words::events;
use crate::oracle::{BrokenAssumption, Invariant, Violation};
use crate::run::monitor::Monitor;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::{Run, Verb};
use crate::trace::facts::started_view;
use crate::trace::{Event, EventClass, EventKind, Recording, class_of};

/// A stuck op's history leaves room for the faults around it.
const STUCK_OP_LINES_MAX: usize = 11;

/// An op younger than this is merely in flight, and does not explain a stall.
const STUCK_TICKS_MIN: u64 = 200;

pub(super) struct ViolationReplay {
    run: Run,
    invariant: Invariant,
    replay: Replay,
    found: Option<Explanation>,
    /// A permitted loss, which is explained if durability is never violated.
    loss: Option<Explanation>,
    is_collected: bool,
    pub(super) monitor: Monitor,
}

struct Explanation {
    violation: Violation,
    words: String,
    /// Whether this is an expected stall or a permitted loss, which stand in for a violation of convergence or durability.
    is_expected: bool,
    broken_assumptions: Vec<(Tick, BrokenAssumption)>,
    /// It watches the op to follow, if there is one. For a violation of availability, it has the client.
    index: Index,
    divergence: Option<Divergence>,
    hits: Hits,
    search: LastChance,
    /// The first fault outside the model, and whether it is about the op.
    fault: Option<(HistoryLine, bool)>,
    /// The latest event, if it is a decision or a reply in the violation's group.
    trigger: Option<Event>,
    /// The violation's own event.
    end: Option<Event>,
}

impl ViolationReplay {
    pub(super) fn new(run: Run, invariant: Invariant) -> Self {
        let mut replay = Replay::new(&run, Recording::Nothing);
        if invariant == Invariant::Linearizability {
            replay.sim.keep_histories();
        }
        Self {
            run,
            invariant,
            replay,
            found: None,
            loss: None,
            is_collected: false,
            monitor: Monitor::default(),
        }
    }

    pub(super) fn advance(&mut self, until: Tick) -> Option<History> {
        let Some(found) = &mut self.found else {
            return self.locate(until);
        };
        if !self.is_collected {
            self.is_collected = self.replay.advance(found.violation.tick);
            self.replay
                .read(&mut |sim, event| found.observe(sim, event));
            if self.is_collected && !is_stall(&found.violation) {
                found.search = LastChance::new(found.hits.take_candidates(&found.violation));
            }
            return None;
        }
        let is_done = found
            .search
            .advance(&self.run, &found.violation, self.monitor);
        is_done.then(|| found.history(&self.replay.sim))
    }

    /// Returns an empty history if the invariant holds up to `until`.
    fn locate(&mut self, until: Tick) -> Option<History> {
        let is_over = self.replay.advance(until);
        let sim = &mut self.replay.sim;
        self.found = Explanation::find(sim, self.invariant);
        if is_over && self.found.is_none() {
            sim.search_histories();
            self.found = Explanation::find(sim, self.invariant);
        }
        if self.found.is_none() && is_over && self.invariant == Invariant::Convergence {
            self.found = Explanation::of_expected_stall(sim);
        }
        if self.found.is_none() && self.invariant == Invariant::Durability {
            self.loss = Explanation::of_loss(sim, self.loss.take());
            self.found = self.loss.take_if(|_| is_over);
        }
        if self.found.is_none() {
            return is_over.then(History::default);
        }
        self.replay = Replay::new(&self.run, Recording::Everything);
        None
    }
}

impl Explanation {
    fn find(sim: &Simulation, invariant: Invariant) -> Option<Self> {
        let record = sim.record();
        let violations = record.oracles.violations();
        let found = violations.iter().find(|it| it.property == invariant)?;
        Some(Self::new(sim, found.clone(), found.summary.clone()))
    }

    fn of_expected_stall(sim: &Simulation) -> Option<Self> {
        let verdict = Some(sim.verdict()).filter(|it| it.kind == VerdictKind::Excused)?;
        let stall = Violation {
            replicas: sim
                .simulator()
                .quiesce_state()?
                .core
                .iter()
                .copied()
                .collect(),
            ..Violation::new(
                Invariant::Convergence,
                sim.now(),
                stuck_op::stalled_group(sim)?,
                String::new(),
            )
        };
        Some(Self {
            is_expected: true,
            ..Self::new(sim, stall, format!("Expected stall: {}.", verdict.text))
        })
    }

    /// Keeps `known` while the lowest lost op is the same, since later views reuse its number.
    fn of_loss(sim: &Simulation, known: Option<Self>) -> Option<Self> {
        let (group, loss) = sim.record().oracles.losses().next()?;
        let op = loss.first();
        let is_same = |it: &Self| (it.violation.group, it.violation.op) == (group, op);
        Some(known.filter(is_same).unwrap_or_else(|| {
            let stand_in = Violation {
                op,
                ..Violation::new(Invariant::Durability, sim.now(), group, String::new())
            };
            Self {
                is_expected: true,
                ..Self::new(sim, stand_in, format!("Acknowledged but lost: {loss}."))
            }
        }))
    }

    fn new(sim: &Simulation, violation: Violation, words: String) -> Self {
        let (invariant, group) = (violation.property, violation.group);
        // Clients are judged in order, so the first violation names the lowest.
        let client = sim.record().oracles.stalled_clients(group).first().copied();
        let mut index = Index::new(
            group,
            client.filter(|_| invariant == Invariant::Availability),
        );
        index.also_keeps = Overview::events_for(invariant);
        if let Some(op) = subject_op(sim, &violation) {
            index.watch(op);
        }
        Self {
            words,
            is_expected: false,
            broken_assumptions: sim.record().oracles.broken_assumptions().to_vec(),
            index,
            divergence: (invariant == Invariant::EqualState).then(|| Divergence::new(group)),
            hits: Hits::default(),
            search: LastChance::default(),
            fault: None,
            trigger: None,
            end: None,
            violation,
        }
    }

    fn observe(&mut self, sim: &Simulation, event: &Event) {
        // States are compared at the end of the tick.
        if let Some(divergence) = &mut self.divergence {
            divergence.observe(event);
        }
        if self.end.is_some() {
            return;
        }
        if let EventKind::Violated(violated) = &event.kind {
            if violated.property == self.violation.property.id() {
                self.end = Some(event.clone());
            }
            return;
        }
        let is_about_op = self.index.observe(sim, event);
        if !self.is_expected {
            self.hits
                .observe(event, is_about_op && !self.violation.property.is_liveness());
        }
        let is_ours = event.kind.group() == Some(self.violation.group);
        let class = class_of(&event.kind);
        let is_decision = !matches!(class, EventClass::Packet | EventClass::Timer);
        self.trigger = (is_ours && is_decision).then(|| event.clone());
        if class == EventClass::Fault && self.fault.as_ref().is_none_or(|it| !it.1 && is_about_op) {
            self.check_assumptions(sim, event, is_about_op);
        }
    }

    fn check_assumptions(&mut self, sim: &Simulation, event: &Event, is_about_op: bool) {
        let has_stuck_op = !self.index.ops.is_empty() && self.violation.property.is_liveness();
        let is_this_event = |fault: BrokenAssumption| match (fault, &event.kind) {
            (BrokenAssumption::Damage(action), EventKind::Acted(act)) => {
                // Damage to one op does not explain why another is stuck.
                let is_to_an_op = matches!(
                    action.verb,
                    Verb::Corrupt(..) | Verb::Punch(..) | Verb::Misdirect(..)
                );
                act.action == action && (is_about_op || !is_to_an_op || !has_stuck_op)
            }
            (BrokenAssumption::IgnoredFsync(at), EventKind::Crashed { replica, .. }) => {
                at == *replica
            }
            _ => false,
        };
        let mut faults = self.broken_assumptions.iter();
        if let Some((_, fault)) = faults.find(|it| it.0 == event.tick && is_this_event(it.1)) {
            let mut line = HistoryLine::of(sim, event);
            let text = match fault {
                BrokenAssumption::Damage(_) => {
                    "The cluster is not designed to survive this much damage.".to_owned()
                }
                other => format!("{other}."),
            };
            line.departure = Some(Departure {
                rule: None,
                text,
                evidence: None,
            });
            self.fault = Some((line, is_about_op));
        }
    }

    fn history(&self, sim: &Simulation) -> History {
        let violation = &self.violation;
        let is_replayed = !is_stall(violation);
        let mut added = match is_replayed {
            true => self.search.lines(sim, violation),
            false => self.hits.last_hits(sim, violation),
        };
        // A fault is left unmarked only if a replay avoided the violation in spite of it.
        if !is_replayed || added.is_empty() {
            added.extend(self.fault.iter().map(|(line, _)| line.clone()));
        }
        let is_liveness = violation.property.is_liveness();
        let departure = added.iter().flat_map(|line| &line.events).min().copied();
        let mut history = if is_liveness {
            self.stall_history(sim)
        } else {
            let of_op = self.index.ops.first().map(|op| {
                Selection {
                    has_late_crashes: true,
                    ..Selection::PLAIN
                }
                .of(sim, op)
            });
            of_op
                .filter(|history| !history.lines.is_empty())
                .unwrap_or_else(|| {
                    Overview::of(sim, &self.index, violation).summary(violation, departure)
                })
        };
        let difference = self
            .divergence
            .as_ref()
            .and_then(|it| it.find(sim, &self.index));
        added.extend(
            difference
                .iter()
                .filter_map(|it| Some(HistoryLine::of(sim, it.restore.as_ref()?))),
        );
        if !is_liveness {
            added.extend(
                self.view_starts()
                    .map(|it| HistoryLine::new(it, events::logged(sim, it))),
            );
        }
        let end = self.end.as_ref();
        let (tick, step) = (violation.tick, end.map_or(0, |end| end.step));
        let trigger = self.trigger.as_ref();
        if let Some(event) =
            trigger.filter(|it| end.is_some() && (it.tick, it.step) == (tick, step))
        {
            added.push(HistoryLine::of(sim, event));
        }
        for line in added {
            insert(&mut history.lines, line);
        }
        let last_line = |text| HistoryLine {
            tick,
            step,
            text,
            kind: None,
            events: Vec::new(),
            departure: None,
            is_violation: false,
        };
        let stuck = history.op.filter(|_| is_liveness);
        let copies = stuck.map(|op| stuck_op::describe_copies(sim, violation.group, op));
        let state = copies.or(difference.map(|it| it.text));
        history
            .lines
            .extend(self.stalled_request(sim).map(last_line));
        history.lines.extend(state.map(last_line));
        // A loss is noticed up to a few ticks after its last step.
        let last_step = history
            .lines
            .last()
            .map_or((tick, step), |it| (it.tick, it.step));
        history.lines.push(if self.is_expected && is_liveness {
            last_line("Expected stall".to_owned())
        } else if self.is_expected {
            HistoryLine {
                tick: last_step.0,
                step: last_step.1,
                ..last_line("Acknowledged but lost".to_owned())
            }
        } else {
            HistoryLine {
                events: end.iter().map(|end| end.number).collect(),
                is_violation: true,
                kind: Some(crate::trace::MomentKind::Violation),
                ..last_line(format!("Violation: {}", violation.property.name()))
            }
        });
        history.violation = Some(self.words.clone());
        history
    }

    /// What the primary did with the request of the client that the violation names.
    fn stalled_request(&self, sim: &Simulation) -> Option<String> {
        let view = self
            .index
            .events
            .iter()
            .filter_map(started_view)
            .max()
            .unwrap_or(sim.run().first_view());
        stalled_request::describe(
            sim,
            &self.index,
            view,
            view.primary(sim.run().cluster.replicas),
        )
    }

    /// The starts of the newest view, and of the last view that each blamed replica started. A violation often blames a
    /// view that the op's own steps do not mention, such as one that started before a deposed primary prepared the op.
    fn view_starts(&self) -> impl Iterator<Item = &Event> {
        let starts = || {
            self.index
                .events
                .iter()
                .filter(|it| started_view(it).is_some())
        };
        let blamed = self.violation.replicas.iter();
        let own = blamed
            .filter_map(move |id| starts().rfind(|it| it.decision().is_some_and(|it| it.0 == id)));
        own.chain(starts().max_by_key(|it| started_view(it)))
    }

    /// The history of the stuck op, if there is one, among the faults that began the stall.
    fn stall_history(&self, sim: &Simulation) -> History {
        let is_old = |line: &HistoryLine| line.tick.0 + STUCK_TICKS_MIN <= self.violation.tick.0;
        let overview = Overview::of(sim, &self.index, &self.violation);
        let of_op = self.index.ops.first().map(|it| {
            let lacking = stuck_op::replicas_lacking(sim, self.violation.group, it.op);
            Selection {
                lines_max: STUCK_OP_LINES_MAX,
                focus: lacking,
                has_late_crashes: true,
            }
            .of(sim, it)
        });
        let Some(mut history) = of_op.filter(|it| it.lines.first().is_some_and(is_old)) else {
            return overview.stall_summary(&self.violation, false);
        };
        for line in overview.stall_summary(&self.violation, true).lines {
            insert(&mut history.lines, line);
        }
        history
    }
}

/// The op to follow for a violation that has just been found.
pub(crate) fn subject_op(sim: &Simulation, violation: &Violation) -> Option<Op> {
    match violation.property {
        // A stale read names the last op that its replica had executed, which is not at fault.
        Invariant::Linearizability => None,
        Invariant::Durability if !violation.text.is_empty() => lowest_dropped(sim, violation),
        invariant if invariant.is_liveness() => stuck_op::find(sim, violation.group),
        _ => violation.op.filter(|&op| op > Op(0)),
    }
}

/// A `replicated` group may lose the ops after one that it lost, so the fault lies with the lowest op that the
/// latest view dropped, whether or not it was acknowledged.
fn lowest_dropped(sim: &Simulation, violation: &Violation) -> Option<Op> {
    let record = sim.record();
    let started = record.progress(violation.group).started;
    let is_replicated = record.auditors.is_replicated(violation.group);
    let started = started.filter(|it| is_replicated && it.tick == violation.tick);
    let op = violation.op.filter(|&op| op > Op(0))?;
    Some(started.map_or(op, |it| it.head.next().min(op)))
}

/// Adds a line of one event in order. A line that already covers the event only takes its mark.
fn insert(lines: &mut Vec<HistoryLine>, new: HistoryLine) {
    let number = new.events[0];
    if let Some(line) = lines.iter_mut().find(|line| line.events.contains(&number)) {
        line.departure = line.departure.take().or(new.departure);
    } else if !new.text.is_empty() {
        let place = lines.partition_point(|line| line.events[0] < number);
        lines.insert(place, new);
    }
}
