//! Carries the actions of the original run over to other seeds and variants.
//!
//! An action names members by their place after the primary, so a crash of the primary hits whoever is
//! primary, and waits if there is none. An action that ends a fault follows the one that began it.
//! A fault whose start is varied never waits, because its tick is what the experiment measures.
//!
//! A story's actions wait for their triggers. In a run where the story would miss the primary or get stuck, they run
//! at their original ticks instead, and the results say how often that happened.

use vsr::ReplicaSet;
use vsr::ids::{Process, ReplicaId, Tick};

use super::duration_text;
use super::faults::Retimed;
use super::meter::{Meter, disrupts};
use super::stats::narrow;
use super::vary::Variant;
use crate::error::InputError;
use crate::process_set::ProcessSet;
use crate::run::Simulation;
use crate::run::monitor::Monitor;
use crate::scenario::fault::FaultKind;
use crate::scenario::{Action, Effect, Links, Run, Target, TimedAction, Verb};
use crate::trace::{Actor, Event, EventKind, describe_action};

/// How long the original run may take to finish its story.
const STORY_TICKS_MAX: u64 = 50_000;

/// An action of the original run.
#[derive(Clone, Copy)]
struct Step {
    tick: u64,
    action: Action,
    is_from_story: bool,
    /// It begins or ends a fault whose start is varied, so it runs at exactly its tick.
    is_pinned: bool,
    /// The original run's primary just before the action.
    primary: Option<ReplicaId>,
    members: ReplicaSet,
}

impl Step {
    fn timed(&self) -> TimedAction {
        TimedAction {
            tick: Tick(self.tick),
            action: self.action,
        }
    }

    fn names_primary(&self) -> bool {
        let named = replicas_in(self.action.verb);
        self.primary.is_some_and(|it| named.contains(it.into()))
    }

    fn is_primary_fault(&self) -> bool {
        self.primary.is_some_and(|primary| match self.action.verb {
            Verb::Crash(at) | Verb::Kill(at) => at == primary,
            verb => disrupts(verb, primary),
        })
    }
}

#[derive(Clone, Default)]
pub(super) struct Script {
    steps: Vec<Step>,
    replicas: u8,
    /// The tick of the last action or expectation.
    pub(super) end: u64,
    pub(super) has_primary_fault: bool,
    rejected: u32,
    /// A story action was removed, so the story cannot run as written.
    is_story_edited: bool,
}

impl Script {
    /// Plays the original run to its last action.
    pub(super) fn record(run: &Run, monitor: Monitor) -> Result<Self, InputError> {
        let mut script = Self {
            replicas: run.cluster.replicas,
            ..Self::default()
        };
        let last_action = run.acts.last().map_or(0, |timed| timed.tick.0);
        let mut meter = Meter::new(run, 0, Tick(0), 0);
        let mut sim = Simulation::new(run.clone(), Meter::recorder())?.monitored(monitor);
        while !sim.has_failed()
            && (sim.now().0 < last_action
                || is_story_running(&sim) && sim.now().0 < STORY_TICKS_MAX)
        {
            sim.advance_ticks(narrow(super::CHUNK_TICKS));
            for event in sim.take_events() {
                if let Some((action, is_from_story)) = scripted(&event) {
                    script.end = event.tick.0;
                    script.rejected += u32::from(matches!(event.kind, EventKind::Skipped(_)));
                    if !is_assertion(action.verb) {
                        script.steps.push(Step {
                            tick: event.tick.0,
                            action,
                            is_from_story,
                            is_pinned: false,
                            primary: meter.primary(),
                            members: meter.members(),
                        });
                    }
                }
                meter.observe(&event);
            }
        }
        sim.check_memory()?;
        script.has_primary_fault = meter.has_scripted_fault;
        Ok(script)
    }

    /// Plays it without one verb's actions, since the others may then hit another primary.
    pub(super) fn record_without(
        verb: &str,
        original: &Run,
        monitor: Monitor,
    ) -> Result<Self, InputError> {
        let mut run = original.clone();
        run.acts.retain(|it| !has_verb(it, verb));
        if run.acts.len() == original.acts.len() {
            return Err(InputError::new(
                "vary omit",
                verb,
                "none, or a verb of the actions in act",
            ));
        }
        Self::record(&run, monitor)
    }

    /// The script with a variant's faults in place of the original's.
    ///
    /// It is not recorded again. A longer fault can change the primary, and every action must keep the role that it had.
    pub(super) fn retimed(&self, retimed: &Retimed, variant: &Variant) -> Self {
        let omitted = variant.omitted();
        let starts = variant.faults.iter().filter(|it| !it.quantity.is_length);
        let mut pinned: Vec<&String> = Vec::new();
        for (old, new) in &retimed.faults {
            if starts.clone().any(|it| it.quantity.fault.acts == old.acts) {
                pinned.extend(new.acts.iter().chain(&new.ends));
            }
        }
        let (mut steps, own): (Vec<Step>, Vec<Step>) =
            self.steps.iter().partition(|it| it.is_from_story);
        for act in &retimed.run.acts {
            if is_assertion(act.action.verb) || omitted.is_some_and(|verb| has_verb(act, verb)) {
                continue;
            }
            let text = act.to_string();
            let moved = retimed
                .faults
                .iter()
                .find(|(_, new)| new.acts.contains(&text));
            let original = own.iter().find(|step| match moved {
                Some((old, _)) => step.timed().to_string() == old.acts[0],
                None => step.timed() == *act,
            });
            // Any other action ends a fault, and so follows the one that began it.
            let (primary, members) = original
                .map(|it| (it.primary, it.members))
                .unwrap_or_default();
            let step = Step {
                tick: act.tick.0,
                action: act.action,
                is_from_story: false,
                is_pinned: pinned.contains(&&text),
                primary,
                members,
            };
            steps.insert(steps.partition_point(|it| it.tick <= step.tick), step);
        }
        Self {
            steps,
            ..self.clone()
        }
    }

    /// Each action, and whether it is the story's.
    pub(super) fn acts(&self) -> impl Iterator<Item = (TimedAction, bool)> {
        self.steps.iter().map(|it| (it.timed(), it.is_from_story))
    }

    pub(super) fn first_tick(&self) -> u64 {
        self.steps.first().map_or(0, |step| step.tick)
    }

    pub(super) fn last_tick(&self) -> u64 {
        self.steps.last().map_or(0, |step| step.tick)
    }

    /// Removes the actions that would change a varied setting in mid-run.
    pub(super) fn remove_overrides(&mut self, variants: &[Variant], notes: &mut Vec<String>) {
        self.steps.retain(|step| {
            let overrides = |variant: &Variant| match step.action.verb {
                Verb::Set(setting, _) => variant.value_of(setting.name()).is_some(),
                Verb::Load(_) => variant.value_of("load").is_some(),
                Verb::Profile(_) => variant.value_of("faults").is_some(),
                Verb::Mutate(..) => variant.value_of("mutations").is_some(),
                _ => false,
            };
            let is_removed = variants.iter().any(overrides);
            if is_removed {
                self.is_story_edited |= step.is_from_story;
                let note = "Actions that change the varied setting are left out.";
                add_note(notes, note);
            }
            !is_removed
        });
    }

    /// Checks that a variant has the replicas, clients and regions that the actions name.
    pub(super) fn check(&self, run: &Run, notes: &mut Vec<String>) -> Result<(), InputError> {
        for (index, step) in self.steps.iter().enumerate() {
            // Every variant has a primary, whichever number it had in the original run.
            let primary = self.steps[self.cause_of(index).unwrap_or(index)].primary;
            let mut action = step.action;
            if let Some(primary) = primary.filter(|it| it.0 >= run.cluster.replicas) {
                action.verb.visit_targets(&mut |target| {
                    rename(target, &|it| if it == primary { ReplicaId(0) } else { it });
                });
            }
            let mut with_action = run.clone();
            let tick = Tick(step.tick);
            with_action.add_act(TimedAction { tick, action });
            with_action.validate().map_err(|error| {
                let what = format!("the run's action {}.{}", step.tick, step.action);
                InputError::new(what, format!("names {}", error.found), error.expected)
            })?;
            if self.needs_extension(step, run) {
                let note = "Added replicas join the larger side of each network fault.";
                add_note(notes, note);
            }
            if action.verb.effect() == Effect::Packet {
                let note =
                    "Actions on a single packet hit another packet, or none, under other seeds.";
                add_note(notes, note);
            }
        }
        Ok(())
    }

    /// Whether the run's story means the same in this variant, so that it can run on its own triggers.
    pub(super) fn can_use_triggers(&self, run: &Run) -> bool {
        let needs_change = |step: &Step| step.is_from_story && self.needs_extension(step, run);
        !self.is_story_edited && !self.steps.iter().any(needs_change) && run.validate().is_ok()
    }

    /// Whether a link fault covers the whole original cluster, but not the variant's.
    fn needs_extension(&self, step: &Step, run: &Run) -> bool {
        let mut has_links = false;
        let mut verb = step.action.verb;
        verb.visit_targets(&mut |target| has_links |= matches!(target, Target::Links(_)));
        has_links
            && replicas_in(verb).len() == u32::from(self.replicas)
            && run.cluster.replicas > self.replicas
    }

    /// The earlier step whose fault this one ends, or whose crashed replica it acts on.
    fn cause_of(&self, index: usize) -> Option<usize> {
        let verb = self.steps[index].action.verb;
        if self.steps[index].names_primary() && !ends_lasting_fault(verb) {
            return None;
        }
        let named = replicas_in(verb);
        let mut earlier = self.steps[..index].iter().enumerate().rev();
        let found = earlier.find_map(|(index, step)| {
            let other = step.action.verb;
            if named.is_empty() || replicas_in(other).intersection(named) != named {
                return None;
            }
            match (other, verb) {
                (Verb::Restart(_) | Verb::Boot(..), _) if !ends_lasting_fault(verb) => Some(None),
                (Verb::Crash(_) | Verb::Kill(_), _) if !ends_lasting_fault(verb) => {
                    Some(Some(index))
                }
                _ if ends_lasting_fault(verb) && verb.ends(other) && is_same_link(verb, other) => {
                    Some(Some(index))
                }
                _ => None,
            }
        });
        found.flatten()
    }

    /// Every action in words. One that is not the same in all `variants` says so.
    pub(super) fn describe(&self, variants: &[Self]) -> Vec<String> {
        let describe = |step: &Step| {
            let role = match step.primary.filter(|_| step.names_primary()) {
                Some(_) if replicas_in(step.action.verb).len() == 1 => " (the primary)".to_owned(),
                Some(primary) => format!(" (R{primary} is the primary)"),
                None => String::new(),
            };
            let has_step = |it: &Self| it.steps.iter().any(|it| it.timed() == step.timed());
            let mark = if variants.iter().all(has_step) {
                ""
            } else {
                " (varied)"
            };
            let (action, time) = (describe_action(step.action), duration_text(step.tick));
            format!("{action}{role} at {time}{mark}")
        };
        let steps = self.steps.iter();
        steps
            .filter(|it| it.action.verb != Verb::EndStory)
            .map(describe)
            .collect()
    }
}

/// Renames the members of the original run, so that its primary becomes another run's.
#[derive(Clone, Copy, Default)]
struct Rotation {
    /// The original run's primary and members.
    from: (ReplicaId, ReplicaSet),
    to: (ReplicaId, ReplicaSet),
}

impl Rotation {
    /// A spare keeps its id, in a cluster of `count` machines.
    fn rename(self, replica: ReplicaId, count: u8) -> ReplicaId {
        let in_turn = |(primary, members): (ReplicaId, ReplicaSet)| {
            let earlier = members.iter().filter(move |&it| it < primary);
            members
                .iter()
                .filter(move |&it| it >= primary)
                .chain(earlier)
        };
        let unmoved = ReplicaId(replica.0 % count);
        let Some(place) = in_turn(self.from).position(|it| it == replica) else {
            return unmoved;
        };
        let members = self.to.1;
        let moved = in_turn(self.to).nth(place);
        moved
            .filter(|_| self.from.0 != self.to.0)
            .or(members.contains(replica).then_some(replica))
            .or(members
                .iter()
                .nth(usize::from(replica.0 % members.len().max(1))))
            .unwrap_or(unmoved)
    }
}

/// Performs a script in one run.
pub(super) struct Player<'a> {
    script: &'a Script,
    replicas: u8,
    /// The simulator runs the story on its triggers, and the player only watches it.
    has_story: bool,
    /// The first step that is not done.
    next: usize,
    /// The rotation of each step that is done. A pinned step overtakes those that wait for a primary.
    rotations: Vec<Option<Rotation>>,
    rotation: Rotation,
    /// How long steps have waited for a primary. Later steps keep their distance.
    delay: u64,
    last_tick: u64,
    story_steps_seen: usize,
    rejected: u32,
    has_diverged: bool,
    has_violation: bool,
}

impl<'a> Player<'a> {
    pub(super) fn new(script: &'a Script, run: &Run) -> Self {
        Self {
            script,
            replicas: run.cluster.replicas,
            has_story: !run.story.actions().is_empty(),
            next: 0,
            rotations: vec![None; script.steps.len()],
            rotation: Rotation::default(),
            delay: 0,
            last_tick: 0,
            story_steps_seen: 0,
            rejected: 0,
            has_diverged: false,
            has_violation: false,
        }
    }

    /// Schedules the steps of the next tick. Returns the tick after which to call it again.
    pub(super) fn schedule(&mut self, sim: &mut Simulation, meter: &Meter) -> u64 {
        let wake = self.schedule_in_order(sim, meter);
        for (index, step) in self.script.steps.iter().enumerate().skip(self.next) {
            if step.tick > wake.saturating_add(1) {
                break;
            }
            if step.is_pinned && self.rotations[index].is_none() {
                if step.tick > sim.now().0 + 1 {
                    return step.tick - 1;
                }
                self.perform(index, sim, meter);
            }
        }
        wake
    }

    /// Stops at the first step that is not due, or that waits for a primary.
    fn schedule_in_order(&mut self, sim: &mut Simulation, meter: &Meter) -> u64 {
        let next_tick = sim.now().0 + 1;
        while let Some(step) = self.script.steps.get(self.next) {
            let belongs_to_story = step.is_from_story && self.has_story;
            if belongs_to_story || step.action.verb == Verb::EndStory && !self.has_story {
                self.rotations[self.next] = Some(Rotation::default());
            }
            if self.rotations[self.next].is_none() {
                let due = step.tick + if step.is_pinned { 0 } else { self.delay };
                if due > next_tick {
                    return due - 1;
                }
                let needs_primary = !step.is_pinned
                    && step.names_primary()
                    && self.script.cause_of(self.next).is_none();
                if needs_primary && meter.primary().is_none() {
                    self.delay += 1;
                    return next_tick;
                }
                self.perform(self.next, sim, meter);
            }
            self.next += 1;
        }
        u64::MAX
    }

    /// Without a primary, the last rotation still holds.
    fn perform(&mut self, index: usize, sim: &mut Simulation, meter: &Meter) {
        let (step, cause) = (self.script.steps[index], self.script.cause_of(index));
        if let (None, Some(from), Some(to)) = (cause, step.primary, meter.primary()) {
            let (from, to) = ((from, step.members), (to, meter.members()));
            self.rotation = Rotation { from, to };
        }
        let rotation = cause
            .and_then(|it| self.rotations[it])
            .unwrap_or(self.rotation);
        sim.schedule_action(self.adapt(&step, rotation, sim.run()));
        self.rotations[index] = Some(rotation);
        self.last_tick = sim.now().0 + 1;
    }

    fn adapt(&self, step: &Step, rotation: Rotation, run: &Run) -> Action {
        let rotate = |replica| rotation.rename(replica, self.replicas);
        let is_extended = self.script.needs_extension(step, run);
        let mut action = step.action;
        action.verb.visit_targets(&mut |target| match target {
            Target::Links(links) if is_extended => {
                rename(Target::Links(links), &rotate);
                extend(links, self.replicas, rotation.to.0);
            }
            target => rename(target, &rotate),
        });
        // Where the members are the same, a change that removes the primary still does.
        if let Verb::Members(wanted) = &mut action.verb
            && rotation.from.1 == rotation.to.1
        {
            *wanted = wanted.iter().map(rotate).collect();
        }
        action
    }

    /// `primary` is the run's primary just before the event.
    pub(super) fn observe(&mut self, event: &Event, primary: Option<ReplicaId>) {
        self.has_violation |= matches!(event.kind, EventKind::Violated(_));
        let Some((action, is_from_story)) = scripted(event) else {
            return;
        };
        self.rejected += u32::from(matches!(event.kind, EventKind::Skipped(_)));
        if is_from_story && !is_assertion(action.verb) {
            let step = self.story_steps().nth(self.story_steps_seen);
            let misses = step.is_some_and(|it| it.is_primary_fault() && it.primary != primary);
            self.has_diverged |= misses && !self.has_violation;
            self.story_steps_seen += 1;
            self.last_tick = event.tick.0;
        }
    }

    fn story_steps(&self) -> impl Iterator<Item = &'a Step> + use<'a> {
        self.script.steps.iter().filter(|step| step.is_from_story)
    }

    /// Whether the story aimed a fault at the primary, and hit another replica.
    pub(super) fn has_diverged(&self) -> bool {
        self.has_diverged
    }

    /// Whether the story stopped before its last action. After a violation, that is to be expected.
    pub(super) fn is_story_cut_short(&self) -> bool {
        self.has_story && !self.has_violation && self.story_steps_seen < self.story_steps().count()
    }

    pub(super) fn is_busy(&self, sim: &Simulation) -> bool {
        self.next < self.script.steps.len() || is_story_running(sim)
    }

    /// The tick of the latest action.
    pub(super) fn last_tick(&self) -> u64 {
        self.last_tick
    }

    /// The actions that were rejected or never had a primary to hit, beyond those of the original run.
    pub(super) fn actions_missed(&self) -> u32 {
        let left = self.rotations.iter().filter(|it| it.is_none()).count();
        self.rejected.saturating_sub(self.script.rejected) + narrow(left as u64)
    }
}

pub(super) fn has_verb(act: &TimedAction, verb: &str) -> bool {
    act.action.to_string().split('.').next() == Some(verb)
}

fn add_note(notes: &mut Vec<String>, note: &str) {
    if notes.iter().all(|other| other != note) {
        notes.push(note.to_owned());
    }
}

/// Returns the action of a user or a story, and whether it is the story's.
fn scripted(event: &Event) -> Option<(Action, bool)> {
    let sourced = match &event.kind {
        EventKind::Acted(sourced) => **sourced,
        EventKind::Skipped(rejected) => rejected.act,
        _ => return None,
    };
    let is_scripted = matches!(sourced.by, Actor::Person | Actor::Story);
    is_scripted.then_some((sourced.action, sourced.by == Actor::Story))
}

fn is_assertion(verb: Verb) -> bool {
    verb.effect() == Effect::Asserts
}

/// Whether the verb ends a fault other than a crash.
fn ends_lasting_fault(verb: Verb) -> bool {
    matches!(verb.effect(), Effect::Ends(kind) if kind != FaultKind::Crashed)
}

/// Whether two verbs that name the same replicas also have a link in common, if they act on links.
fn is_same_link(verb: Verb, other: Verb) -> bool {
    let (Some(ours), Some(theirs)) = (verb.target(), other.target()) else {
        return false;
    };
    let is_undirected = verb.victim().is_some() || matches!(verb, Verb::Join(_));
    is_undirected || ours.iter().any(|link| theirs.iter().any(|it| it == link))
}

fn is_story_running(sim: &Simulation) -> bool {
    sim.story_done() < sim.run().story.actions().len()
        && sim.story_stuck().is_none()
        && !sim.simulator().is_story_cancelled()
}

fn replicas_of(processes: ProcessSet) -> ProcessSet {
    let all = processes.iter();
    all.filter(|it| matches!(it, Process::Replica(_))).collect()
}

fn replicas_in(mut verb: Verb) -> ProcessSet {
    let mut named = ProcessSet::default();
    verb.visit_targets(&mut |target| match target {
        Target::Replica(replica) => named.insert((*replica).into()),
        Target::Links(links) => {
            for process in links.from.iter().chain(links.to.iter()) {
                named.insert(process);
            }
        }
    });
    replicas_of(named)
}

fn rename(target: Target<'_>, new_name: &dyn Fn(ReplicaId) -> ReplicaId) {
    match target {
        Target::Replica(replica) => *replica = new_name(*replica),
        Target::Links(links) => {
            // In a smaller cluster, two replicas may get one name. It must not end up on both sides.
            let was_disjoint = links.from.intersection(links.to).is_empty();
            let mut renamed = [ProcessSet::default(); 2];
            for (side, processes) in [links.from, links.to].into_iter().enumerate() {
                for mut process in processes.iter() {
                    if let Process::Replica(replica) = &mut process {
                        *replica = new_name(*replica);
                    }
                    if !(was_disjoint && renamed[0].contains(process)) {
                        renamed[side].insert(process);
                    }
                }
            }
            if !renamed[1].is_empty() {
                [links.from, links.to] = renamed;
            }
        }
    }
}

/// Adds the replicas that are on neither side to the larger one or, on a tie, the one without the primary.
fn extend(links: &mut Links, replicas: u8, primary: ReplicaId) {
    let rank = |side: ProcessSet| (replicas_of(side).len(), !side.contains(primary.into()));
    let Links { from, to } = *links;
    for added in (0..replicas).map(|it| Process::Replica(ReplicaId(it))) {
        if from.contains(added) || to.contains(added) {
            continue;
        }
        if rank(from) >= rank(to) {
            links.from.insert(added);
        }
        if rank(to) >= rank(from) {
            links.to.insert(added);
        }
    }
}
