//! Reads a run's user actions as faults, each with the actions that begin and end it. It simulates nothing.

use vsr::ids::{Op, Process, Tick};

use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Action, Effect, GroupName, Run, Setting, TimedAction, Verb};

/// A directed link, or one replica twice, with the kind of fault that only one action can have on it at a time.
type Place = (FaultKind, Process, Process);

const ON_PACKET: &str = "It acts on one packet, which is not in flight at another time.";
const PARTLY_HEALED: &str = "It, or a fault that shares an action with it, was healed in parts.";
const OVERLAPS: &str =
    "It overlaps a fault of its kind in the same place, and one action would end both.";

/// A fault or another action of the user that can be moved.
#[derive(Clone)]
pub(super) struct ScriptedFault {
    /// Indices of the run's actions, like `ends`.
    pub(super) opens: Vec<usize>,
    /// They may also end other faults, or begin one that takes its place.
    pub(super) ends: Vec<usize>,
    /// The first of `opens`.
    opener: TimedAction,
    pub(super) from: Tick,
    /// `None` if it never ends, or has no length.
    pub(super) until: Option<Tick>,
    /// Empty if it has no length.
    pub(super) places: Vec<Place>,
    /// Why it cannot be edited.
    pub(super) lock: Option<&'static str>,
    /// The places on which it still lasts, while the script is read.
    active: Vec<Place>,
}

impl ScriptedFault {
    pub(super) fn new(run: &Run, opens: Vec<usize>, act: TimedAction) -> Self {
        let verb = act.action.verb;
        let places = match verb {
            Verb::Boot(..) => Vec::new(),
            _ => places(run, verb),
        };
        Self {
            opens,
            ends: Vec::new(),
            opener: act,
            from: act.tick,
            until: None,
            active: places.clone(),
            places,
            lock: (verb.effect() == Effect::Packet).then_some(ON_PACKET),
        }
    }

    pub(super) fn has_length(&self) -> bool {
        !self.places.is_empty()
    }

    pub(super) fn shares_place_with(&self, other: &Self) -> bool {
        self.places.iter().any(|it| other.places.contains(it))
    }

    /// Whether the action could end or replace this fault, or be refused because of it.
    pub(super) fn is_touched_by(&self, run: &Run, act: TimedAction) -> bool {
        let verb = act.action.verb;
        let is_there = self.places.iter().any(touches(run, verb));
        is_there && (verb.is_fault() || ends(act, self.opener))
            || self.has_length() && verb == Verb::Settle
    }

    /// Ends it on the places that `is_ended` selects, by an action or as a clog expires.
    fn end(&mut self, tick: Tick, act: Option<usize>, is_ended: impl Fn(&Place) -> bool) {
        if !self.active.iter().any(&is_ended) {
            return;
        }
        self.active.retain(|it| !is_ended(it));
        if self.until.is_some_and(|it| it != tick) {
            self.lock = Some(PARTLY_HEALED);
        }
        self.until = Some(tick);
        self.ends.extend(act);
    }
}

/// What a verb begins or ends a fault on. An armed disk fault ends when it strikes, so it has no place and no length.
pub(super) fn places(run: &Run, verb: Verb) -> Vec<Place> {
    use FaultKind::*;
    let kind = match verb.fault() {
        Some(Killed | Paused | WrongClusterSize) => Crashed,
        Some(FixedDelay) => Delay,
        Some(kind) if kind.impact() != Impact::Armed => kind,
        _ => return Vec::new(),
    };
    let on_replica = |id| (kind, Process::Replica(id), Process::Replica(id));
    match (verb, verb.target()) {
        (Verb::FailRegion(region, _), _) => {
            run.replicas_in(region).iter().map(on_replica).collect()
        }
        // `join` ends both directions, also of a one-way partition.
        (_, Some(links)) if kind == Cut => (links.iter())
            .flat_map(|(from, to)| [(kind, from, to), (kind, to, from)])
            .collect(),
        (_, Some(links)) if kind.is_on_link() => {
            links.iter().map(|(from, to)| (kind, from, to)).collect()
        }
        _ => verb.victim().into_iter().map(on_replica).collect(),
    }
}

fn touches(run: &Run, verb: Verb) -> impl Fn(&Place) -> bool {
    let named = places(run, verb);
    move |place| named.contains(place) || verb == Verb::Heal && place.0.is_on_link()
}

/// The group and the op to which a filter is limited.
fn scope(action: Action) -> (Option<GroupName>, Option<Op>) {
    match action.verb {
        Verb::Filter(_, _, op) => (action.group, op),
        _ => (None, None),
    }
}

/// Whether `later` ends the fault that `opener` began, where both act.
fn ends(later: TimedAction, opener: TimedAction) -> bool {
    let has_other_expiry = expiry(later) != expiry(opener);
    let (later, opener) = (later.action, opener.action);
    let was_paused = matches!(opener.verb, Verb::Pause(_));
    match later.verb {
        Verb::Resume(_) => was_paused,
        Verb::Restart(_) | Verb::Boot(..) | Verb::FailRegion(_, false) => !was_paused,
        Verb::Kill(_) => was_paused,
        Verb::Crash(_) | Verb::FailRegion(..) => was_paused || matches!(opener.verb, Verb::Kill(_)),
        Verb::Clog(_, ticks) => ticks == 1 || has_other_expiry,
        Verb::Filter(..) if ![(None, None), scope(opener)].contains(&scope(later)) => false,
        // These replace the earlier amount.
        Verb::Filter(..)
        | Verb::Delay(..)
        | Verb::DelayExactly(..)
        | Verb::Slow(..)
        | Verb::Skew(..) => later != opener,
        verb => matches!(verb.effect(), Effect::Ends(_)),
    }
}

/// The tick at which a clog ends by itself.
fn expiry(act: TimedAction) -> Option<Tick> {
    match act.action.verb {
        Verb::Clog(_, ticks @ 2..) => Some(Tick(act.tick.0 + u64::from(ticks))),
        _ => None,
    }
}

/// The faults in the order in which they begin.
pub(super) fn scripted_faults(run: &Run) -> Vec<ScriptedFault> {
    let mut faults: Vec<ScriptedFault> = Vec::new();
    let mut overlaps = Vec::new();
    let expire = |fault: &mut ScriptedFault, now: Tick| {
        if let Some(end) = expiry(fault.opener).filter(|&it| it <= now) {
            fault.end(end, None, |_| true);
        }
    };
    for (index, &act) in run.acts.iter().enumerate() {
        let (verb, mut has_ended_one) = (act.action.verb, false);
        let is_touched = touches(run, verb);
        for fault in faults.iter_mut().filter(|it| !it.active.is_empty()) {
            expire(fault, act.tick);
            if !fault.active.iter().any(&is_touched) {
                continue;
            }
            if ends(act, fault.opener) {
                fault.end(act.tick, Some(index), &is_touched);
                has_ended_one = true;
            } else if verb.is_fault() {
                overlaps.push([fault.opens[0], index]);
            }
        }
        let is_own = match verb.effect() {
            Effect::Ends(_) | Effect::Directs | Effect::Asserts => false,
            // Only a replica that is down can boot, so that is the end of its crash, and moves as such.
            _ => !(matches!(verb, Verb::Boot(..)) && has_ended_one),
        };
        if is_own {
            faults.push(ScriptedFault::new(run, vec![index], act));
        }
    }
    for fault in &mut faults {
        expire(fault, Tick(u64::MAX));
        if !fault.active.is_empty() && fault.until.take().is_some() {
            fault.lock = Some(PARTLY_HEALED);
        }
    }
    let mut faults = grouped(faults);
    let partly_healed = faults.iter().filter(|it| it.lock == Some(PARTLY_HEALED));
    let mut partial_ends = Vec::from_iter(partly_healed.flat_map(|it| it.ends.clone()));
    partial_ends.retain(|&it| run.acts[it].action.verb != Verb::Heal);
    for fault in &mut faults {
        let has = |index| fault.opens.contains(&index);
        if overlaps.iter().any(|&[a, b]| has(a) != has(b)) {
            fault.lock = Some(OVERLAPS);
        } else if (fault.opens.iter().chain(&fault.ends)).any(|it| partial_ends.contains(it)) {
            fault.lock = Some(PARTLY_HEALED);
        }
    }
    faults
}

/// Whether two link faults of one kind and span read as one: the cuts of one partition, the two directions of a link, or
/// links from one sender or to one receiver.
fn are_twins(a: &[Place], b: &[Place]) -> bool {
    let Some(&(kind, from, to)) = a.first().filter(|it| it.0.is_on_link()) else {
        return false;
    };
    let both = || a.iter().chain(b);
    kind == FaultKind::Cut && a.iter().any(|it| b.iter().any(|other| it.1 == other.1))
        || a.len() == b.len() && b.iter().all(|it| a.contains(&(kind, it.2, it.1)))
        || both().all(|it| it.1 == from)
        || both().all(|it| it.2 == to)
}

fn grouped(faults: Vec<ScriptedFault>) -> Vec<ScriptedFault> {
    let key = |it: &ScriptedFault| (it.opener.action.verb.fault(), it.until, it.lock);
    let mut groups: Vec<ScriptedFault> = Vec::new();
    for fault in faults {
        let mut together = (groups.iter_mut().rev()).take_while(|it| it.from == fault.from);
        let twin =
            together.find(|it| key(it) == key(&fault) && are_twins(&it.places, &fault.places));
        match twin {
            Some(twin) => {
                twin.opens.extend(fault.opens);
                twin.ends.extend(fault.ends);
                twin.places.extend(fault.places);
            }
            None => groups.push(fault),
        }
    }
    groups
}

/// Whether a `heal` at this tick may also end link faults that are not the user's: random ones, or a story's.
pub(super) fn heals_others(run: &Run, tick: Tick) -> bool {
    const RATES: [Setting; 4] = [
        Setting::Partition,
        Setting::Clog,
        Setting::Hold,
        Setting::HoldAll,
    ];
    let enables = |verb| match verb {
        Verb::Set(setting, rate) => rate > 0 && RATES.contains(&setting),
        _ => matches!(verb, Verb::Profile(_)),
    };
    let is_on_link = |verb: Verb| verb.is_fault() && verb.fault().is_some_and(|it| it.is_on_link());
    let mut story = run.story.actions().iter().map(|it| it.action.verb);
    RATES.iter().any(|it| it.read(run) > 0)
        || story.any(|verb| enables(verb) || is_on_link(verb))
        || (run.acts.iter()).any(|it| it.tick <= tick && enables(it.action.verb))
}
