//! The content of the page's card. Each file describes one kind of thing, in the selected group: first why it is as it
//! is, and then what it holds.

mod client;
mod entry;
mod fields;
mod link;
mod message;
mod replica;
mod storage;
#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;
mod write;

use std::fmt::Display;

use serde::Serialize;
use vsr::ids::{ClientId, Op, Process, ReplicaId};

use crate::diagnosis::faults::{FaultSpan, report};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::sim::faults::spans::Span;
use crate::trace::{Event, Moment, MomentKind};
pub use message::arrival;

/// How many of its latest moments a card lists.
const MOMENTS_MAX: usize = 12;

/// What a card says about one thing.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Details {
    title: String,
    subtitle: String,
    headline: String,
    /// Sentences that support the headline. May be empty.
    text: String,
    timer: Option<Countdown>,
    /// The active faults on what it is waiting for. They need not be the cause.
    faults: Vec<FaultSpan>,
    fields: Fields,
    all_fields: Fields,
    /// A replica's memory, page cache and disk.
    layers: Vec<storage::StorageLayer>,
    sessions: Fields,
    /// The first packets on a link, by their names in scripts.
    packets: Fields,
    /// Oldest first. For a message, what its receiver did with it.
    moments: Vec<Moment>,
    /// The event whose rule and code explain it best.
    event: Option<u64>,
    op: Option<Op>,
    /// Whether a message is still on its link.
    is_in_flight: bool,
    /// Null unless it describes a message.
    message: Option<fields::MessageFacts>,
}

/// Names with their values.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Fields(Vec<(String, String)>);

impl Fields {
    fn add(&mut self, name: &str, value: &dyn Display) -> &mut Self {
        self.0.push((name.to_owned(), value.to_string()));
        self
    }

    /// Adds a number with its label, such as `op 3`.
    fn labelled(&mut self, name: &str, label: &str, value: &dyn Display) -> &mut Self {
        self.add(name, &format_args!("{label}{value}"))
    }

    fn flag(&mut self, name: &str, is_set: bool) -> &mut Self {
        self.add(name, &if is_set { "yes" } else { "no" })
    }
}

/// A timer, with `left` of `of` ticks remaining.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Countdown {
    /// Such as `gives up in 4.9 s`.
    label: String,
    left: u64,
    of: u64,
}

impl Countdown {
    fn new(verb: &str, left: u64, of: u64) -> Self {
        let tenths = left.div_ceil(10);
        Self {
            label: format!("{verb} in {}.{} s", tenths / 10, tenths % 10),
            left,
            of,
        }
    }
}

/// Describes a `replica` (`1`), `client` (`0`), `link` (`0-c1`), `message` (`0to1.57`), `entry` (`6`, or `6@1` in R1's log) or
/// `write` (its id). Returns `None` if there is no such thing.
#[must_use]
pub fn details(sim: &Simulation, kind: &str, name: &str) -> Option<Details> {
    let replica = |name| process(sim, name)?.replica();
    let mut details = match kind {
        "replica" => replica::describe(sim, replica(name)?),
        "client" => client::describe(
            sim,
            sim.simulator().clients().get(name.parse::<usize>().ok()?)?,
        ),
        "link" => link::describe(sim, ends(sim, name, "-")?)?,
        "message" => message::describe(sim, name)?,
        "entry" => match name.split_once('@') {
            Some((op, holder)) => {
                entry::describe(sim, Op(op.parse().ok()?), Some(replica(holder)?))?
            }
            None => entry::describe(sim, Op(name.parse().ok()?), None)?,
        },
        "write" => write::describe(sim, name.parse().ok()?)?,
        _ => return None,
    };
    details.text.truncate(details.text.trim_end().len());
    Some(details)
}

fn process(sim: &Simulation, name: &str) -> Option<Process> {
    let number = |text: &str, count| text.parse().ok().filter(|&it: &u8| it < count);
    Some(match name.strip_prefix('c') {
        Some(id) => ClientId(number(id, sim.run().cluster.clients)?).into(),
        None => ReplicaId(number(name, sim.run().cluster.replicas)?).into(),
    })
}

/// The ends of a link that exists.
fn ends(sim: &Simulation, name: &str, separator: &str) -> Option<(Process, Process)> {
    let (from, to) = name.split_once(separator)?;
    let ends = (process(sim, from)?, process(sim, to)?);
    sim.simulator().network().link_ends().find(|it| *it == ends)
}

fn reported(spans: &[Span]) -> Vec<FaultSpan> {
    let mut faults = Vec::new();
    report(spans, &mut faults);
    faults
}

/// The latest moments of the selected group among the chosen events, oldest first.
fn latest_moments(sim: &Simulation, is_chosen: &dyn Fn(&Event) -> bool) -> Vec<Moment> {
    let (record, group) = (sim.record(), sim.selected_group());
    let events = record.recorder().events().iter().rev();
    let chosen = events
        .filter(|it| it.concerns(group) && is_chosen(it) && MomentKind::of(&it.kind).is_some());
    let mut moments = Vec::from_iter(chosen.take(MOMENTS_MAX).map(|it| sim.moment(it)));
    moments.reverse();
    moments
}

/// Formats the time since a tick.
fn time_since(sim: &Simulation, tick: vsr::ids::Tick) -> String {
    duration_text(sim.now().0.saturating_sub(tick.0))
}
