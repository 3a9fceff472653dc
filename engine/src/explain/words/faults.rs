//! Words the beginning and the end of each kind of fault. A kind without words of its own uses those of its row.

use vsr::ReplicaSet;
use vsr::collections::sort_by_key;
use vsr::kind::MessageKind;

use super::Words;
use crate::diagnosis::faults::{Extent, link_extents, names};
use crate::explain::footprint::past_label;
use crate::explain::index::faults::{is_down, replicas};
use crate::scenario::Verb;
use crate::scenario::duration::duration_text;
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::words::join_with_and;
use crate::sim::faults::incidents::Incident;
use crate::sim::faults::spans::{Fault, Span, Target};
use crate::trace::group_label;

/// A longer list of message types, or of all other replicas, is not spelled out.
const NAMES_MAX: u32 = 3;

const DISK: (&str, &str) = ("disk", "disks");
const CLOCK: (&str, &str) = ("clock", "clocks");

/// `count` is the number of replicas.
pub(crate) fn beginning_words(incident: &Incident, count: u8) -> Words {
    let Some(fault) = incident.fault else {
        return Words::Plain(past_label(incident));
    };
    let (who, state) = (replicas(&incident.targets), fault.kind.description().state);
    match fault.kind {
        kind if kind.is_on_link() => {
            let extents = extents(incident, &incident.named_targets());
            let one = extents
                .first()
                .filter(|_| extents.len() == 1 && kind.impact() == Impact::Disconnects);
            let clog = || {
                clog_words(
                    incident,
                    fault,
                    *extents.first().filter(|_| extents.len() == 1)?,
                )
            };
            one.and_then(|&it| isolation(it, count))
                .or_else(clog)
                .unwrap_or_else(|| {
                    Words::Plain(
                        Vec::from_iter(extents.iter().map(|&it| link_fault(incident, fault, it)))
                            .join("; "),
                    )
                })
        }
        FaultKind::Crashed => match fault.region() {
            Some(region) => Words::Plain(format!("region {} failed, with {who}", region.name())),
            None if incident.by().is_none() => Words::about(who, "halted"),
            None => Words::about(who, "crashed"),
        },
        FaultKind::Killed => Words::about(who, "{was} killed"),
        FaultKind::Exited => Words::about(who, "exited"),
        FaultKind::WrongClusterSize => Words::about(who, "restarted with the wrong cluster size"),
        FaultKind::IgnoredFsync => Words::about_part(who, DISK, "began to ignore fsync"),
        FaultKind::SlowDisk => {
            Words::about_part(who, DISK, &format!("became {} times slower", fault.amount))
        }
        FaultKind::HungDisk => Words::about_part(who, DISK, "hung"),
        FaultKind::FullDisk => Words::about_part(who, DISK, "filled up"),
        FaultKind::ClockSkew => Words::about_part(
            who,
            CLOCK,
            &format!("{{was}} skewed{}", skew_amount(incident)),
        ),
        kind if kind.is_on_disk() => Words::about_part(who, DISK, &format!("{{was}} {state}")),
        _ => Words::about(who, &format!("{{was}} {state}")),
    }
}

/// For a fault that ended on these targets.
pub(crate) fn ending_words(incident: &Incident, targets: &[Target]) -> Words {
    let who = replicas(targets);
    let Some(kind) = incident.fault.map(|it| it.kind) else {
        return Words::Plain(String::new());
    };
    let state = kind.description().state;
    match kind {
        _ if kind.is_on_link() => {
            let healed = extents(incident, targets).into_iter().map(|extent| {
                let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
                match (kind.impact(), extent.is_two_way) {
                    (Impact::Disconnects, true) => format!("{from} could reach {to} again"),
                    (Impact::Disconnects, false) => {
                        format!("messages from {from} to {to} got through again")
                    }
                    _ => format!("{} no longer {state}", links_were(extent)),
                }
            });
            Words::Plain(Vec::from_iter(healed).join("; "))
        }
        _ if is_down(kind) => Words::about(who, "restarted"),
        FaultKind::Paused => Words::about(who, "resumed"),
        FaultKind::ClockSkew => Words::about_part(who, CLOCK, "{was} reset"),
        _ if kind.is_on_disk() => {
            Words::about_part(who, DISK, &format!("{{was}} no longer {state}"))
        }
        _ => Words::about(who, &format!("{{was}} no longer {state}")),
    }
}

/// The states that these faults keep up, as clauses.
pub(super) fn state_words(mut spans: Vec<Span>) -> Vec<Words> {
    let state = |span: &Span| {
        (
            span.fault.kind.is_on_link(),
            span.fault.kind.description().state,
        )
    };
    sort_by_key(&mut spans, state);
    let mut clauses = Vec::new();
    for alike in spans.chunk_by(|a, b| state(a) == state(b)) {
        let (kind, state) = (alike[0].fault.kind, state(&alike[0]).1);
        let who = alike
            .iter()
            .filter_map(|it| it.target.0.replica())
            .collect();
        let of_links = |extent: Extent| match kind.impact() {
            Impact::Disconnects => Words::Plain(separation(extent, "could not")),
            _ => Words::Plain(format!("{} {state}", links_were(extent))),
        };
        match kind {
            _ if kind.is_on_link() => {
                clauses.extend(link_extents(alike.to_vec()).into_iter().map(of_links))
            }
            _ if kind.is_on_disk() => {
                clauses.push(Words::about_part(who, DISK, &format!("{{was}} {state}")))
            }
            _ => clauses.push(Words::about(who, &format!("{{was}} {state}"))),
        }
    }
    clauses
}

fn separation(extent: Extent, could_not: &str) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let was = if extent.senders.len() == 1 {
        "was"
    } else {
        "were"
    };
    match extent.is_two_way {
        true => format!("{from} {was} cut off from {to}"),
        false => format!("{from} {could_not} send to {to}"),
    }
}

/// Such as ` to 8 h behind, drifting by 20 ppm`.
fn skew_amount(incident: &Incident) -> String {
    let Some(Verb::Skew(_, skew)) = incident.origins.first().map(|it| it.action.verb) else {
        return String::new();
    };
    let millis = skew.offset_ms.unsigned_abs();
    let units = [(3_600_000, "h"), (60_000, "min"), (1_000, "s")];
    let (size, unit) = units
        .into_iter()
        .find(|it| millis.is_multiple_of(it.0))
        .unwrap_or((1, "ms"));
    let side = if skew.offset_ms < 0 {
        "behind"
    } else {
        "ahead"
    };
    let offset = (millis > 0).then(|| format!(" to {} {unit} {side}", millis / size));
    let drift = (skew.drift_ppm != 0).then(|| format!(", with a drift of {} ppm", skew.drift_ppm));
    offset.into_iter().chain(drift).collect()
}

fn extents(incident: &Incident, targets: &[Target]) -> Vec<Extent> {
    link_extents(incident.spans_on(targets))
}

/// Such as `the link from R0 to R1 was`.
fn links_were(extent: Extent) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let is_one = extent.senders.len() + extent.receivers.len() == 2;
    match (is_one, extent.is_two_way) {
        (true, true) => format!("the link between {from} and {to} was"),
        (true, false) => format!("the link from {from} to {to} was"),
        (false, true) => format!("the links from {from} to {to}, and back, were"),
        (false, false) => format!("the links from {from} to {to} were"),
    }
}

/// A network partition in which one side is a single replica.
fn isolation(extent: Extent, count: u8) -> Option<Words> {
    let replica = extent
        .senders
        .iter()
        .next()?
        .replica()
        .filter(|_| extent.senders.len() == 1)?;
    let are_replicas = extent.receivers.iter().all(|it| it.replica().is_some());
    let others = match extent.receivers.len() {
        others if are_replicas && others > NAMES_MAX && others + 1 == u32::from(count) => {
            "all other replicas".into()
        }
        _ => names(extent.receivers, " and "),
    };
    let verb = match extent.is_two_way {
        true => format!("{{was}} cut off from {others}"),
        false => format!("could no longer send to {others}"),
    };
    Some(Words::about(ReplicaSet::one(replica), &verb))
}

/// A clog of the links from one replica to others, which can share a sentence with that replica's other clogs.
fn clog_words(incident: &Incident, fault: Fault, extent: Extent) -> Option<Words> {
    let sender = extent
        .senders
        .iter()
        .next()?
        .replica()
        .filter(|_| extent.senders.len() == 1)?;
    let receivers: ReplicaSet = extent
        .receivers
        .iter()
        .map(|it| it.replica())
        .collect::<Option<_>>()?;
    if fault.kind != FaultKind::Clog || fault.amount == u64::MAX {
        return None;
    }
    let both = if extent.is_two_way {
        " in both directions"
    } else {
        ""
    };
    let time = duration_text(clog_ticks(incident, fault));
    let forms = [("link", "was"), ("links", "were")].map(|(link, was)| {
        format!(
            "R{sender}’s {link} to {{}} {was} clogged{both} for {time}, so that any message had to queue"
        )
    });
    Some(Words::About(receivers, forms))
}

/// As long as it was set for, unless it was cleared earlier.
fn clog_ticks(incident: &Incident, fault: Fault) -> u64 {
    let end = incident
        .until
        .map_or(fault.amount, |it| it.0.min(fault.amount));
    end.saturating_sub(incident.from.0)
}

/// How long a fault lasted, as a clause that follows its beginning.
pub(crate) fn duration_clause(kind: FaultKind, ticks: u64) -> Option<String> {
    let time = duration_text(ticks);
    match kind {
        // A clog's own words have its length.
        FaultKind::Clog => None,
        _ if kind.impact() == Impact::Armed || ticks == 0 => None,
        _ if is_down(kind) => Some(format!(", and stayed down for {time}")),
        _ => Some(format!(", for {time}")),
    }
}

fn link_fault(incident: &Incident, fault: Fault, extent: Extent) -> String {
    let [from, to] = [extent.senders, extent.receivers].map(|it| names(it, " and "));
    let back = if extent.is_two_way { ", and back" } else { "" };
    let selected = |fate: &str| {
        let place = fault
            .group
            .map(|it| format!(" in {}", group_label(it)))
            .unwrap_or_default();
        // A span has the message types of all ops.
        let (kinds, op) = match incident.origins.first().map(|it| it.action.verb) {
            Some(Verb::Filter(_, kinds, Some(op)) | Verb::Hold(_, kinds, Some(op)))
                if !kinds.is_empty() =>
            {
                (kinds, format!(" for op {op}"))
            }
            _ => (fault.messages, String::new()),
        };
        let mut kinds = Vec::from_iter(kinds.iter());
        sort_by_key(&mut kinds, |it| {
            !matches!(it, MessageKind::Prepare | MessageKind::Commit)
        });
        let names = Vec::from_iter(kinds.iter().map(|&it| match it {
            MessageKind::Commit => "heartbeat".to_owned(),
            _ => it.name().to_owned(),
        }));
        let messages = match names.len() {
            count if count == MessageKind::ALL.len() => "all messages".into(),
            count if count > NAMES_MAX as usize => format!(
                "{}, {} and {} other types of message",
                names[0],
                names[1],
                count - 2
            ),
            _ => format!("{} messages", join_with_and(&names)),
        };
        format!("the network began to {fate} {messages}{op} from {from} to {to}{back}{place}")
    };
    let links = links_were(extent);
    match fault.kind {
        FaultKind::Filter => selected("drop"),
        FaultKind::Hold => selected("hold"),
        FaultKind::Delay => format!("{links} delayed by {}", duration_text(fault.amount)),
        FaultKind::FixedDelay => {
            format!("{links} given a latency of {}", duration_text(fault.amount))
        }
        FaultKind::Clog if fault.amount < u64::MAX => {
            let ticks = clog_ticks(incident, fault);
            format!(
                "{links} clogged for {}, so that any message had to queue",
                duration_text(ticks)
            )
        }
        kind if kind.impact() != Impact::Disconnects => {
            format!("{links} {}", kind.description().state)
        }
        _ => separation(extent, "could no longer"),
    }
}
