//! The summary that the run strip draws, on the page and in the CLI: replies, outages, roles and faults on one time axis.

use std::ops::Range;

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::ids::{ReplicaId, Tick, View};
use vsr::machine::codec::pinned_text;

use super::footprint::{FaultIcon, Footprint, label, links_of};
use super::lanes::{LaneWait, timeouts, transfer_loops};
use super::outage::{shared_outages, tenths};
use crate::run::Simulation;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{TimedAction, Verb};
use crate::sim::faults::incidents::Incident;
use crate::sim::requests::RequestState;
pub use crate::sim::roles::Role;
use crate::sim::roles::RoleSpan;
use crate::trace::activity::sampling_step;
use crate::trace::labels::capitalised;
use crate::trace::labels::count;
use crate::trace::{Actor, action_summary};

/// Of more outages or faults than this, only the longest are listed.
const SPANS_MAX: usize = 300;
/// A random fault that covers fewer columns is only counted.
const FAULT_COLUMNS_MIN: u64 = 2;
/// A timeout that covers fewer columns is left out.
const TIMEOUT_COLUMNS_MIN: u64 = 6;
/// Up to this many ticks per column, even the briefest role is listed, so that every view change shows.
const EXACT_COLUMN_TICKS: u64 = 20;

/// What happened in a range of ticks. The roles are those of the selected group.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Strip {
    /// How far the run had come.
    pub now: Tick,
    pub replicas: u8,
    headline: Headline,
    /// For each column with a reply, a tick in it and its highest latency.
    pub replies: Vec<(Tick, u32)>,
    /// For each column with faults that are not listed, a tick in it and their number.
    pub brief_faults: Vec<(Tick, u32)>,
    /// A longer wait is an outage.
    outage_ticks: u32,
    /// Oldest first, like `faults`.
    pub outages: Vec<StripOutage>,
    /// By replica, and then by tick.
    pub(crate) roles: Vec<StripRole>,
    pub faults: Vec<StripFault>,
    /// Those that overlap an outage and are wide enough to be seen, and loops of state transfers.
    timeouts: Vec<LaneWait>,
    /// The user's typed writes, and those of their actions that were refused.
    actions: Vec<StripAction>,
    /// The tick of the run's first violation.
    violation: Option<Tick>,
}

/// An action of the user that is no fault of the strip.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct StripAction {
    tick: Tick,
    /// In script syntax, with its tick.
    act: String,
    /// Such as `C0 sends “hello”`.
    label: String,
    /// The text of a typed write.
    text: Option<String>,
    /// Why it had no effect.
    refusal: Option<String>,
    /// The lane on which it is drawn. Null for the clients'.
    replica: Option<ReplicaId>,
}

/// The totals of the whole run.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "StripHeadline"))]
pub(super) struct Headline {
    /// Such as `412 writes acknowledged`.
    acknowledged: String,
    /// Such as `0 lost`.
    lost: String,
    /// Such as `95 reads`, or empty.
    reads: String,
    /// The remaining replies, such as `1 registration, 2 expected errors`, or empty.
    others: String,
    /// The two parts of `others`. Each may be empty.
    registrations: String,
    refusals: String,
    is_harmed: bool,
}

/// The outage of one or more clients.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct StripOutage {
    pub(crate) from: Tick,
    /// Null while a client still waits.
    pub(crate) until: Option<Tick>,
    /// Such as `no reply for 5.6 s`.
    title: String,
    /// Such as `5.6 s`.
    length: String,
    /// The longest wait, which `length` rounds.
    ticks: u64,
    /// Such as `C1` or `3 clients`. Null if all clients waited.
    who: Option<String>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct StripRole {
    pub replica: ReplicaId,
    pub role: Role,
    /// Decides the colour.
    view: View,
    /// Such as `view 3`.
    name: String,
    pub(crate) from: Tick,
    /// Null if it lasts.
    pub(crate) until: Option<Tick>,
}

/// A fault, or another action that can cause an outage.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct StripFault {
    id: u32,
    pub from: Tick,
    /// Null if it lasts. It equals `from` if the fault blocks nothing by lasting.
    pub until: Option<Tick>,
    /// The lanes on which it is drawn. Empty for the clients' lane.
    pub replicas: ReplicaSet,
    /// Whether it affects links or a packet.
    is_network: bool,
    /// The sender's and the receiver's lane, for each directed link that it affects.
    links: Vec<(String, String)>,
    /// Null for an action that does not last.
    #[cfg_attr(test, ts(as = "Option<String>"))]
    kind: Option<FaultKind>,
    icon: FaultIcon,
    /// Such as `cut off`, or empty.
    word: &'static str,
    /// Such as `R2 cut from R0, R1`.
    label: String,
    /// Null if a replica stopped by itself.
    by: Option<Actor>,
    /// The verb that injected it, whose tool says what it does. Empty if a replica stopped by itself.
    verb: String,
    /// The user's action that began it, with its tick.
    act: Option<String>,
}

impl StripFault {
    /// Whether it keeps a replica down.
    #[must_use]
    pub fn is_down(&self) -> bool {
        self.icon == FaultIcon::Down
    }
}

/// What an embed's `status` message reports of the clients.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct ClientTotals {
    pub(super) writes: u64,
    /// Null after a violation, which reports its own loss.
    pub(super) lost_ops: Option<u64>,
    /// The ticks that the latest reply took.
    latency: Option<u64>,
}

#[must_use]
pub fn client_totals(sim: &Simulation) -> ClientTotals {
    let record = sim.record();
    ClientTotals {
        writes: record.activity.writes,
        lost_ops: record
            .oracles
            .violations()
            .is_empty()
            .then(|| lost_ops(sim)),
        latency: record.recorder().series().latest(),
    }
}

fn lost_ops(sim: &Simulation) -> u64 {
    sim.simulator().losses().iter().map(|it| it.1.count).sum()
}

/// The checkers count only the losses that the fault model permits. After a violation, the fate of
/// the writes from `send` is still known, but not that of generated ones.
fn violation_harm(sim: &Simulation) -> String {
    let record = sim.record();
    let requests = record.tracker.requests().iter();
    let lost = requests
        .filter(|it| pinned_text(&it.body).is_some())
        .filter(|it| sim.simulator().write_state(it) == RequestState::Lost)
        .count();
    match lost {
        0 => "an invariant is violated".into(),
        _ => format!("at least {lost} lost"),
    }
}

impl Headline {
    pub(super) fn of(sim: &Simulation) -> Self {
        let (record, lost) = (sim.record(), lost_ops(sim));
        let is_violated = !record.oracles.violations().is_empty();
        let activity = &record.activity;
        let refusals = activity.replies - activity.writes - activity.reads - activity.registrations;
        let [registrations, refusals] = [
            (activity.registrations, "registration"),
            // The workload sends some invalid requests on purpose.
            (refusals, "expected error"),
        ]
        .map(|(number, noun)| (number > 0).then(|| count(number, noun)));
        let others = [registrations.as_deref(), refusals.as_deref()];
        Self {
            others: Vec::from_iter(others.into_iter().flatten()).join(", "),
            registrations: registrations.unwrap_or_default(),
            refusals: refusals.unwrap_or_default(),
            acknowledged: count(record.activity.writes, "write") + " acknowledged",
            lost: match lost {
                0 if is_violated => violation_harm(sim),
                0 => "0 lost".into(),
                // Reads and registrations are ops too.
                _ if lost > activity.writes => count(lost, "op") + " lost (not only writes)",
                _ => count(lost, "op") + " lost",
            },
            reads: match record.activity.reads {
                0 => String::new(),
                reads => count(reads, "read"),
            },
            is_harmed: is_violated || lost > 0,
        }
    }
}

/// Summarises a range of ticks, for a drawing of this many columns. Its size does not depend on the run's length.
#[must_use]
pub fn strip(sim: &Simulation, ticks: Range<Tick>, columns: u32) -> Strip {
    let (record, now) = (sim.record(), sim.now());
    let (from, until) = (ticks.start, ticks.end);
    let length = until.0.saturating_sub(from.0);
    let width = length.div_ceil(columns.max(1).into()).max(1);
    let mut outages = shared_outages(sim);
    outages.retain(|it| it.from <= until && it.until >= from);
    keep_longest(&mut outages, |it| it.worst.ticks);
    sort_by_key(&mut outages, |it| it.from);
    let mut timeouts = timeouts(sim, &|start, end| {
        let is_visible =
            start <= until && end >= from && end.0 - start.0 >= TIMEOUT_COLUMNS_MIN * width;
        is_visible
            && outages
                .iter()
                .any(|outage| outage.from < end && outage.until > start)
    });
    timeouts.append(&mut transfer_loops(sim, &(from..=until)));
    let outages = outages.iter().map(|it| StripOutage {
        from: it.from,
        until: it.is_over.then_some(it.until),
        title: it.title(sim),
        length: tenths(it.worst.ticks),
        ticks: it.worst.ticks,
        who: it.who(sim),
    });

    let incidents = sim.simulator().fault_log().incidents.iter();
    let mut incidents = Vec::from_iter(incidents.filter(|it| it.overlaps(from, until)));
    let weight = |it: &&Incident| match (it.by(), drawn_until(it, now)) {
        (Some(Actor::Person | Actor::Story), _) | (_, None) => u64::MAX,
        (_, Some(end)) => end.0 - it.from.0,
    };
    let mut unlisted = keep_longest(&mut incidents, weight);
    unlisted.extend(incidents.extract_if(.., |it| weight(&&**it) < FAULT_COLUMNS_MIN * width));
    sort_by_key(&mut incidents, |it| it.id);
    let after = Tick(until.0 + 1);
    let mut brief_faults = record.activity.brief_faults.merged(from, after, width);
    brief_faults.extend(
        unlisted
            .iter()
            .filter(|it| it.from >= from)
            .map(|it| (it.from, 1)),
    );
    sort_by_key(&mut brief_faults, |it| it.0);
    brief_faults.dedup_by(|next, last| {
        let is_same = next.0.0 / width == last.0.0 / width;
        last.1 += if is_same { next.1 } else { 0 };
        is_same
    });

    let replicas = sim.run().cluster.replicas;
    Strip {
        now,
        replicas,
        headline: Headline::of(sim),
        replies: record.activity.latencies.merged(from, after, width),
        brief_faults,
        outage_ticks: record.outages.as_ref().map_or(0, |it| it.threshold_ticks),
        outages: outages.collect(),
        timeouts,
        roles: roles(sim, &ticks, width),
        faults: incidents
            .iter()
            .map(|it| fault(it, replicas, now))
            .collect(),
        actions: actions(sim, from, until.min(now)),
        violation: record.oracles.violations().first().map(|it| it.tick),
    }
}

fn actions(sim: &Simulation, from: Tick, until: Tick) -> Vec<StripAction> {
    let record = sim.record();
    let refused = record
        .refusals
        .iter()
        .filter(|it| it.1.act.by == Actor::Person);
    let refused = refused.map(|(tick, it)| (*tick, it.act.action, Some(it.because.to_string())));
    let refused = Vec::from_iter(refused);
    let is_refused = |act: &TimedAction| {
        refused
            .iter()
            .any(|it| (it.0, it.1) == (act.tick, act.action))
    };
    let writes = (sim.run().acts.iter())
        .filter(|it| matches!(it.action.verb, Verb::Send(..)) && !is_refused(it));
    let all = writes
        .map(|it| (it.tick, it.action, None))
        .chain(refused.clone());
    let shown = all.filter(|it| (from..=until).contains(&it.0));
    let actions = shown.map(|(tick, action, refusal)| StripAction {
        tick,
        act: TimedAction { tick, action }.to_string(),
        label: capitalised(action_summary(action)),
        text: match action.verb {
            Verb::Send(_, text) => Some(text.as_str().into()),
            _ => None,
        },
        refusal,
        replica: action.verb.victim(),
    });
    actions.take(SPANS_MAX).collect()
}

/// Returns the others.
fn keep_longest<T>(items: &mut Vec<T>, length: impl Fn(&T) -> u64) -> Vec<T> {
    if items.len() <= SPANS_MAX {
        return Vec::new();
    }
    sort_by_key(items, |it| u64::MAX - length(it));
    items.split_off(SPANS_MAX)
}

fn drawn_until(incident: &Incident, now: Tick) -> Option<Tick> {
    match incident.fault.map(|it| it.kind.impact()) {
        Some(Impact::Harmless | Impact::Armed | Impact::Undermines) => Some(incident.from),
        _ => incident.until.filter(|&it| it <= now),
    }
}

fn fault(incident: &Incident, replicas: u8, now: Tick) -> StripFault {
    let footprint = Footprint::of(incident, replicas);
    let action = incident
        .origins
        .first()
        .map(|it| it.action.to_string())
        .unwrap_or_default();
    let links = links_of(incident);
    StripFault {
        id: incident.id,
        from: incident.from,
        until: drawn_until(incident, now),
        replicas: footprint.replicas,
        is_network: !links.is_empty(),
        links: links
            .iter()
            .map(|(from, to)| (from.to_string(), to.to_string()))
            .collect(),
        kind: incident.fault.map(|it| it.kind),
        icon: footprint.icon,
        word: footprint.word,
        label: capitalised(label(incident)),
        by: incident.by(),
        verb: action.split('.').next().unwrap_or_default().into(),
        act: (incident.by() == Some(Actor::Person)).then(|| format!("{}.{action}", incident.from)),
    }
}

fn roles(sim: &Simulation, ticks: &Range<Tick>, width: u64) -> Vec<StripRole> {
    let step = if width > EXACT_COLUMN_TICKS {
        width.next_power_of_two()
    } else {
        1
    };
    let is_drawn =
        |span: &&RoleSpan| span.is_sampled(step) || span.until >= Some(Tick(span.from.0 + width));
    let mut roles = Vec::new();
    for replica in (0..sim.run().cluster.replicas).map(ReplicaId) {
        let lane = sim.simulator().roles.lane(sim.selected_group(), replica);
        let first = lane.partition_point(|it| it.until.is_some_and(|end| end <= ticks.start));
        let spans = lane[first..].iter().take_while(|it| it.from <= ticks.end);
        roles.extend(spans.filter(is_drawn).map(|span| StripRole {
            replica,
            role: span.role,
            view: span.view,
            name: format!("view {}", span.view),
            from: span.from,
            until: span.until,
        }));
    }
    roles
}

/// The roles of all replicas at one moment: at `tick` or, in a long run, at most a 500th of the run before it.
#[must_use]
pub fn roles_near(sim: &Simulation, tick: Tick) -> Vec<StripRole> {
    let sampled = Tick((tick.0 - tick.0 % sampling_step(sim.now())).max(1));
    roles(sim, &(sampled..sampled), 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{simulate, simulation_from_url};
    use vsr::io::Status;

    fn whole(url: &str, ticks: u32) -> Strip {
        let sim = simulate(&format!("v=1&{url}"), ticks);
        strip(&sim, Tick(0)..sim.now(), 600)
    }

    #[test]
    fn the_roles_are_those_of_the_replicas_in_every_tick() {
        for url in [
            "v=1&seed=20&faults=swarm-4&cluster-crash=0.01&cluster-restart=0.05",
            "v=1&replicas=4&members=012&load=1&act=100.cut.0-123_900.heal_1000.members.013_1500.fail-sync.1",
        ] {
            let mut sim = simulation_from_url(url);
            for _ in 0..2_000 {
                sim.tick();
                for it in strip(&sim, sim.now()..sim.now(), 1).roles {
                    let state = sim.replica(it.replica);
                    let status = state.map(|state| (state.status, state.view, state.is_primary));
                    let is_true = match it.role {
                        Role::Primary | Role::StalePrimary | Role::Abdicated => {
                            status == Some((Status::Normal, it.view, true))
                        }
                        Role::Backup => status == Some((Status::Normal, it.view, false)),
                        Role::ViewChange => status == Some((Status::ViewChange, it.view, false)),
                        Role::Recovering => {
                            sim.is_up(it.replica) && status.is_none_or(|it| it.0 != Status::Normal)
                        }
                        Role::Spare => sim.is_up(it.replica),
                        Role::Down => !sim.is_up(it.replica),
                    };
                    assert!(is_true, "{url} at {}: {it:?}, {state:?}", sim.now());
                }
            }
        }
    }

    #[test]
    fn a_cut_off_primary_becomes_stale_when_the_next_view_starts() {
        let roles = whole("load=1&act=100.cut.0-12", 900).roles;
        let from = |role, replica| {
            roles
                .iter()
                .find(|it| (it.role, it.replica.0) == (role, replica))
                .unwrap()
                .from
        };
        assert!(
            from(Role::Primary, 1)
                .0
                .abs_diff(from(Role::StalePrimary, 0).0)
                < 5
        );
    }

    #[test]
    fn each_fault_is_on_the_lanes_that_it_hits_hardest() {
        let url = "replicas=5&act=10.cut.01-234_20.heal_30.cut.3-4_40.mute.1234-0_50.heal_60.clog.0to1.20_60.clog.1to0.20\
            _90.cut.c0-01234_100.crash.2_101.wipe.2_110.skew.1.500_120.crash.2";
        let faults = whole(url, 200).faults;
        let text = |it: &StripFault| {
            format!(
                "{} {} {:?}",
                String::from_iter(it.replicas.iter().map(|id| id.to_string())),
                it.word,
                it.until.map(|it| it.0)
            )
        };
        let expected = [
            "01 cut off Some(20)",
            "34 link cut Some(50)",
            "0 one-way Some(50)",
            "01 clogged Some(80)",
            " link cut None",
            "2 crashed None",
            "2  Some(101)",
            "1 clock skew Some(110)",
        ];
        assert_eq!(Vec::from_iter(faults.iter().map(text)), expected);
    }

    #[test]
    fn clients_that_wait_together_have_one_outage() {
        let outages = whole(
            "clients=3&load=0.1&retry=50&act=100.crash.0_1000.cut.c1-012",
            1_500,
        )
        .outages;
        let titles = Vec::from_iter(outages.iter().map(|it| it.title.replace(&it.length, "T")));
        assert_eq!(titles, ["no reply for T", "no reply to C1 for T so far"]);
    }

    #[test]
    fn the_summary_of_a_long_run_is_bounded_and_counts_what_it_leaves_out() {
        let it = whole(
            "load=0.01&crash=0.02&restart=0.2&crash-stability=1&restart-stability=1",
            40_000,
        );
        assert!(
            it.faults.len() <= SPANS_MAX
                && it.roles.len() <= 3 * 601
                && it.brief_faults.len() <= 601
        );
        assert!(it.brief_faults.iter().map(|it| it.1).sum::<u32>() > 512);
        assert!(it.brief_faults[0].0 < Tick(1_000));
    }

    #[test]
    fn the_roles_of_a_long_run_stay_what_they_were() {
        let mut sim = simulation_from_url(
            "v=1&load=0&crash=0.05&restart=0.2&crash-stability=1&restart-stability=1",
        );
        let roles_at = |sim: &Simulation, tick| {
            Vec::from_iter(
                roles_near(sim, Tick(tick))
                    .iter()
                    .map(|it| (it.replica, it.role, it.from)),
            )
        };
        let mut seen = Vec::new();
        while sim.now().0 < 20_000 {
            sim.advance_ticks(64);
            seen.push((sim.now().0, roles_at(&sim, sim.now().0)));
        }
        let lane = sim
            .simulator()
            .roles
            .lane(sim.selected_group(), ReplicaId(1));
        assert!(
            lane.windows(2)
                .any(|pair| pair[0].until < Some(pair[1].from))
        );
        for (tick, roles) in seen {
            assert_eq!(roles_at(&sim, tick), roles, "tick {tick}");
        }
    }

    #[test]
    fn reads_are_no_writes_and_no_loss_is_denied() {
        let headline = |url: &str| {
            let it = whole(url, 2_000).headline;
            format!("{}; {}, {}", it.reads, it.acknowledged, it.lost)
        };
        let url = "load=0&act=20.send.c0.a_100.read.c0";
        assert_eq!(headline(url), "1 read; 1 write acknowledged, 0 lost");
        let wiped =
            format!("{url}_200.crash.0_200.crash.1_200.crash.2_201.wipe.0_201.wipe.1_201.wipe.2");
        assert!(headline(&wiped).ends_with("ops lost (not only writes)"));
        assert!(headline("story=a5&mutations=M03").ends_with("an invariant is violated"));
        assert!(headline("story=two-logs&act=1684.mutate.M06").ends_with("at least 1 lost"));
        assert!(!headline("plane=metadata").contains("; 0"));
    }
}
