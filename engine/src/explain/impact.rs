//! The clients' report: acknowledged and lost writes, recent latency, and a timeline of faults. Each entry says what followed
//! until the next one, which stays true however faults overlap.

use serde::Serialize;

use super::account::place;
use super::outage::shortened;
use crate::diagnosis::faults::{FaultKind, report};
use crate::ids::{ReplicaId, Tick, View};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::faults::spans::Span;
use crate::trace::Actor;
use crate::trace::describe_action;
use crate::trace::labels::count;
use crate::trace::outage::{DELAY_LABELS, FIRST_SAMPLE_TICKS, Wait};
use crate::trace::reactions::Reaction;

const ENTRIES_MAX: usize = 24;
const BARS: u64 = 60;
const BAR_TICKS: u64 = 50;

/// What the clients have seen so far. Unstable.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Impact {
    /// Such as `412 writes acknowledged`.
    acknowledged: String,
    /// Such as `0 lost`.
    lost: String,
    is_harmed: bool,
    writes: u64,
    /// Null after a violation, which reports its own loss.
    lost_ops: Option<u64>,
    /// The ticks that the latest reply took.
    latency: Option<u64>,
    /// For each of the last 60 half seconds, the ticks of its slowest reply or longest outage. Zero if it had neither.
    latencies: Vec<u64>,
    /// A longer wait is an outage.
    outage_ticks: u64,
    /// Conditions that cost time without having entries.
    notes: Vec<&'static str>,
    /// Newest first.
    entries: Vec<ImpactEntry>,
}

/// A tick in which faults began or ended, and what followed.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct ImpactEntry {
    tick: Tick,
    title: String,
    /// Whether a fault began.
    is_fault: bool,
    text: String,
}

/// Reports on all clients. Primaries and catching up are those of the selected group. Unstable.
#[must_use]
pub fn impact(sim: &Simulation) -> Impact {
    let (simulator, record, now) = (sim.simulator(), sim.record(), sim.now().0);
    let (outages, series) = (sim.outages(), record.recorder().series());
    let mut latencies = Vec::new();
    for bar in (now / BAR_TICKS).saturating_sub(BARS - 1)..=now / BAR_TICKS {
        let (from, until) = (bar * BAR_TICKS, (bar + 1) * BAR_TICKS);
        let waited = longest(&outages, from, until).map(|it| it.ticks.min(until - it.from.0));
        latencies.push(series.slowest_between(from, until).max(waited).unwrap_or(0));
    }
    let lost: u64 = simulator.losses().iter().map(|it| it.1.count).sum();
    let is_violated = !record.oracles.violations().is_empty();
    let settings = simulator.current_settings();
    let network = settings.faults.network;
    let mut notes = Vec::new();
    if network.loss_per_million > 0 {
        notes.push("Packets are lost at random.");
    }
    if network.clog_per_million > 0 {
        notes.push("Links clog briefly at random.");
    }
    if !network.ordered && settings.cluster.clients > 1 && record.totals().repairs > 0 {
        notes.push("These links reorder messages, so backups repair gaps even without a fault.");
    }
    Impact {
        acknowledged: count(record.recorder().reactions.writes, "write") + " acknowledged",
        lost: match lost {
            // A violation reports its own loss.
            0 if is_violated => "an invariant is violated".into(),
            0 => "0 lost".into(),
            _ => count(lost, "acknowledged op") + " lost",
        },
        is_harmed: is_violated || lost > 0,
        writes: record.recorder().reactions.writes,
        lost_ops: (!is_violated).then_some(lost),
        latency: series.latest(),
        latencies,
        outage_ticks: record
            .outages
            .as_ref()
            .map_or(0, |it| it.threshold_ticks.into()),
        notes,
        entries: entries(sim, &outages),
    }
}

/// The longest outage that overlaps these ticks.
fn longest(outages: &[Wait], from: u64, until: u64) -> Option<&Wait> {
    let overlapping = outages
        .iter()
        .filter(|it| it.from.0 < until && it.from.0 + it.ticks >= from);
    overlapping.max_by_key(|it| it.ticks)
}

fn entries(sim: &Simulation, outages: &[Wait]) -> Vec<ImpactEntry> {
    let (log, record) = (sim.simulator().fault_log(), sim.record());
    let mut spans = log.ended(Tick(0), sim.now());
    spans.extend(log.lasting(sim.now()));
    let mut ticks = vec![Tick(0)];
    for span in &spans {
        ticks.extend([span.from, span.until.unwrap_or(span.from)]);
    }
    for (tick, reaction) in &record.recorder().reactions.all {
        if let Reaction::Acted(_) = reaction {
            ticks.push(*tick);
        }
    }
    let (mut entries, mut until) = (Vec::new(), Tick(sim.now().0 + 1));
    while entries.len() < ENTRIES_MAX
        && let Some(&tick) = ticks.iter().filter(|&&it| it < until).max()
    {
        let (title, is_fault) = title(sim, &spans, tick);
        let text = reactions(sim, tick, until) + &waits(sim, outages, tick.0, until.0);
        entries.push(ImpactEntry {
            tick,
            title,
            is_fault,
            text: text.trim_end().into(),
        });
        until = tick;
    }
    entries
}

/// The newest view that had started before a tick, and its primary.
fn leader_before(sim: &Simulation, tick: Tick) -> (View, ReplicaId) {
    let first = sim.run().first_view();
    let mut leader = (first, first.primary(sim.run().cluster.replicas));
    for &(at, reaction) in &sim.record().recorder().reactions.all {
        if let Reaction::Started(group, replica, view) = reaction
            && at < tick
            && group == sim.selected_group()
        {
            leader = leader.max((view, replica));
        }
    }
    leader
}

/// Says what began and ended in a tick, and returns whether anything began.
fn title(sim: &Simulation, spans: &[Span], tick: Tick) -> (String, bool) {
    let (mut texts, mut is_by_user) = (Vec::new(), false);
    let (mut begun, mut ended) = (Vec::new(), Vec::new());
    for &span in spans {
        if span.from == tick {
            begun.push(span);
        } else if span.until == Some(tick) {
            ended.push(span);
        }
    }
    let mut faults = Vec::new();
    report(&begun, &mut faults);
    let primary = format!("R{}", leader_before(sim, tick).1);
    for fault in faults.drain(..) {
        is_by_user |= fault.by == Some(Actor::Person);
        texts.push(
            fault
                .label
                .replace(&primary, &format!("{primary} (primary)")),
        );
    }
    for &(at, reaction) in &sim.record().recorder().reactions.all {
        if let Reaction::Acted(it) = reaction
            && at == tick
        {
            is_by_user |= it.by == Actor::Person;
            texts.push(describe_action(it.action));
        }
    }
    let is_fault = !texts.is_empty();
    // A fault that another one replaces is not over.
    ended.retain(|old| {
        !begun.iter().any(|new| {
            new.target == old.target && new.fault.kind.impact() == old.fault.kind.impact()
        })
    });
    ended.retain(|it| {
        let was_down = matches!(
            it.fault.kind,
            FaultKind::Crashed | FaultKind::Killed | FaultKind::Exited
        );
        if was_down {
            texts.push(format!("R{} restarted", it.target.0));
        }
        !was_down
    });
    report(&ended, &mut faults);
    for fault in faults {
        texts.push(format!("end of “{}”", fault.label));
    }
    if tick == Tick(0) {
        texts.push("the cluster started".into());
    }
    let mut title = shortened(texts).join("; ") + if is_by_user { ", by you" } else { "" };
    if let Some(first) = title.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    (title, is_fault)
}

/// Says who took over and who caught up. Each sentence ends with a space.
fn reactions(sim: &Simulation, from: Tick, until: Tick) -> String {
    let ((before, old), (view, new)) = (leader_before(sim, from), leader_before(sim, until));
    let mut text = match view.configuration() {
        number if number > before.configuration() => {
            format!("Configuration {number} started, with R{new} as primary. ")
        }
        _ if new != old => format!("R{new} took over as primary. "),
        _ if view > before => format!("R{new} was elected again. "),
        _ => String::new(),
    };
    let mut caught_up = vec![0; sim.run().cluster.replicas.into()];
    for &(at, reaction) in &sim.record().recorder().reactions.all {
        if let Reaction::CaughtUp(group, replica, ops) = reaction
            && (from..until).contains(&at)
            && group == sim.selected_group()
        {
            caught_up[usize::from(replica.0)] += ops;
        }
    }
    for (id, ops) in caught_up.into_iter().enumerate().filter(|it| it.1 > 0) {
        text += &format!("R{id} caught up on {}. ", count(ops, "op"));
    }
    text
}

/// Says how long clients waited. A request that is in flight when a fault begins counts towards that fault.
fn waits(sim: &Simulation, outages: &[Wait], from: u64, until: u64) -> String {
    let (now, record) = (sim.now().0, sim.record());
    let last_start = if until > now {
        until
    } else {
        until.saturating_sub(FIRST_SAMPLE_TICKS)
    };
    let Some(wait) = longest(outages, from, last_start) else {
        let since = record.outages.as_ref().and_then(|it| it.waiting_since());
        return match record.recorder().series().slowest_between(from, until) {
            _ if until > now && since.is_some_and(|it| it.0 + FIRST_SAMPLE_TICKS <= now) => {
                "A request is waiting.".into()
            }
            Some(ticks) => format!("No outage: replies took at most {}.", duration_text(ticks)),
            None => String::new(),
        };
    };
    let (client, end) = (wait.client, wait.from.0 + wait.ticks);
    if wait.from.0 + FIRST_SAMPLE_TICKS < from {
        return match wait.is_answered && end < until {
            true => format!(
                "C{client} got its reply {} later.",
                duration_text(end - from)
            ),
            false => format!("C{client} kept waiting."),
        };
    }
    let verb = if wait.is_answered {
        "waited"
    } else {
        "has waited"
    };
    let (mut most, mut label) = (0, "");
    for (ticks, it) in wait.parts().into_iter().zip(DELAY_LABELS) {
        if u64::from(ticks) > most {
            (most, label) = (ticks.into(), *it);
        }
    }
    let time = duration_text(wait.ticks) + &place(sim, wait.group);
    let part = if most == wait.ticks {
        "all".into()
    } else {
        duration_text(most)
    };
    format!("Outage: C{client} {verb} {time}, {part} of it {label}.")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::simulate;

    fn assert_entries(actions: &str, expected: &[&[&str]]) {
        let sim = simulate(&format!("v=1&load=0.1&retry=50&{actions}"), 2_000);
        let entries = impact(&sim).entries;
        assert_eq!(entries.len(), expected.len() + 1, "{entries:#?}");
        for (entry, parts) in entries.iter().rev().skip(1).zip(expected) {
            let line = format!("{}. {}", entry.title, entry.text);
            assert!(parts.iter().all(|it| line.contains(it)), "{line}");
        }
    }

    #[test]
    fn a_failover_costs_an_outage_and_a_crashed_backup_does_not() {
        assert_entries(
            "act=200.crash.0_1200.restart.0_1600.crash.2",
            &[
                &[
                    "R0 (primary) crashed, by you. R1 took over",
                    "Outage: C0 waited 5",
                    "heartbeat",
                ],
                &["R0 restarted. R0 caught up on", "No outage"],
                &["R2 crashed, by you. No outage"],
            ],
        );
    }

    #[test]
    fn an_outage_is_told_once_under_the_fault_that_began_it() {
        assert_entries(
            "act=200.crash.1_400.cut.2-01_600.slow.1.2_800.heal",
            &[
                &["R1 crashed, by you. No outage"],
                &["R2 cut from R0 (primary), R1", "Outage", "without a quorum"],
                &["C0 kept waiting."],
                &["End of “R2 cut from R0, R1”", "C0 got its reply"],
            ],
        );
    }

    #[test]
    fn a_power_cut_after_a_kill_is_no_restart_and_a_handover_no_election() {
        assert_entries(
            "replicas=4&members=012&act=200.kill.2_300.crash.2_400.members.013",
            &[
                &["R2 killed, by you. "],
                &["R2 crashed, by you. "],
                &["Configuration 2 started, with R0 as primary."],
            ],
        );
    }

    #[test]
    fn reads_are_no_writes_and_no_loss_is_denied() {
        let headline = |url: &str| {
            let it = impact(&simulate(&format!("v=1&{url}"), 2_000));
            format!("{}, {}", it.acknowledged, it.lost)
        };
        let url = "load=0&act=20.send.c0.a_100.read.c0";
        assert_eq!(headline(url), "1 write acknowledged, 0 lost");
        let wiped =
            format!("{url}_200.crash.0_200.crash.1_200.crash.2_201.wipe.0_201.wipe.1_201.wipe.2");
        assert!(headline(&wiped).ends_with("acknowledged ops lost"));
        assert!(headline("story=a5&mutations=M03").ends_with("an invariant is violated"));
        assert!(!headline("plane=metadata").starts_with('0'));
    }

    #[test]
    fn latency_grows_while_a_client_waits() {
        let it = impact(&simulate("v=1&load=1&act=200.crash.0", 499));
        let (before, after) = it.latencies.split_at(4);
        assert!(
            before
                .iter()
                .all(|ticks| (1..it.outage_ticks).contains(ticks))
        );
        assert!(after.is_sorted() && after[5] >= 290, "{after:?}");
    }
}
