//! What the timeline draws on each process's lane besides its roles and faults: messages, waits and decisions.

mod arrows;
mod decisions;
#[cfg(test)]
mod tests;
mod timeouts;
mod waits;

use std::ops::RangeInclusive;

use serde::Serialize;
use vsr::collections::sort_by_key;
use vsr::ids::{ClientId, Tick};
use vsr::machine::codec::pinned_text;
use vsr::message::MessageKind;

use crate::run::Simulation;
use crate::sim::requests::TrackedRequest;
pub use decisions::{LaneDecision, main_decision};
pub(super) use timeouts::timeouts;
pub(super) use waits::{LaneWait, transfer_loops};

type Ticks = RangeInclusive<Tick>;

/// Everything in the selected group that overlaps a range of ticks, oldest first.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Sequence {
    /// How far the run had come.
    now: Tick,
    /// The first tick of which nothing has been forgotten.
    retained_from: Tick,
    replicas: u8,
    clients: u8,
    own_client: Option<ClientId>,
    arrows: Vec<arrows::Arrow>,
    waits: Vec<LaneWait>,
    decisions: Vec<LaneDecision>,
}

/// The part of the protocol that something belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(rename = "LaneTopic"))]
#[serde(rename_all = "kebab-case")]
enum Topic {
    ViewChange,
    Commit,
    /// Also state transfer, and rejoining after a restart.
    Repair,
    Heartbeat,
    Other,
}

impl Topic {
    fn of(kind: MessageKind) -> Self {
        use MessageKind::*;
        match kind {
            Request | Prepare | PrepareOk | Reply => Self::Commit,
            Commit => Self::Heartbeat,
            StartViewChange | DoViewChange | StartView => Self::ViewChange,
            Eviction | Login | LoginReply => Self::Other,
            RequestStartView | RequestPrepares | RepairPrepare | RepairDone
            | RequestStateTransfer | StateTransferTarget | RequestStateChunk | StateChunk
            | RequestRebuild | RebuildAnswer => Self::Repair,
        }
    }
}

/// Reads a range of ticks from the run's records, without a replay.
#[must_use]
pub fn sequence(sim: &Simulation, ticks: Ticks, has_heartbeats: bool) -> Sequence {
    let mut waits = waits::of_replicas(sim, &ticks);
    waits.append(&mut waits::of_clients(sim, &ticks));
    waits.append(&mut transfer_loops(sim, &ticks));
    waits.append(&mut timeouts(sim, &|from, until| {
        overlaps(&ticks, from, Some(until))
    }));
    sort_by_key(&mut waits, |wait| wait.from);
    Sequence {
        now: sim.now(),
        retained_from: sim.record().complete_from(),
        replicas: sim.run().cluster.replicas,
        clients: sim.run().cluster.clients,
        own_client: sim.run().workload.own_client(),
        arrows: arrows::within(sim, &ticks, has_heartbeats),
        waits,
        decisions: decisions::within(sim, &ticks),
    }
}

fn overlaps(ticks: &Ticks, from: Tick, until: Option<Tick>) -> bool {
    from <= *ticks.end() && until.is_none_or(|end| end >= *ticks.start())
}

/// The user's text in the scripted request that matches.
fn word_of(sim: &Simulation, matches: &dyn Fn(&TrackedRequest) -> bool) -> Option<String> {
    let record = sim.record();
    let request = record
        .tracker
        .requests()
        .iter()
        .rfind(|request| matches(request))?;
    pinned_text(&request.body).map(str::to_owned)
}
