//! The facts behind the pictures of logs and disks: view changes, truncated entries, repairs and disks. A
//! simulation has them only if it records every event.

mod counted;
mod disks;
#[cfg(test)]
mod tests;
mod view_change;

pub(super) use counted::{CountedQuorums, counted_quorums};
pub use disks::{DiskTable, disk_table};
pub use view_change::{ViewChangeTable, view_change_table};
pub(super) use view_change::{received_log, winning_log};

use serde::Serialize;
use vsr::ReplicaSet;
use vsr::digest::checksum_bytes;
use vsr::entry::Header;
use vsr::ids::{Checksum, ClientId, Op, ReplicaId, RequestNumber, Tick, View};
use vsr::io::Status;
use vsr::machine::codec::pinned_text;

use super::data::{next_members, request_of};
use crate::run::Simulation;
use crate::sim::record::Record;
use crate::sim::record::mechanisms::{Fetch, ViewChange};

/// How long a view change stays current after its StartView, unless a new op commits first.
const VIEW_CHANGE_TICKS: u64 = 100;
/// How long truncated entries and finished repairs stay visible.
const AFTERMATH_TICKS: u64 = 300;
/// More ops than the table has columns.
const TIMESTAMP_OPS: u64 = 32;

/// What the logs picture shows of the selected group besides its logs.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[non_exhaustive]
pub struct RecentChanges {
    /// The views whose view change can be recalled, in ascending order.
    views: Vec<View>,
    /// The view change that is in progress or has just ended.
    current: Option<View>,
    truncated: Vec<TruncatedEntry>,
    fetches: Vec<Fetch>,
    /// The newest ops of the most advanced log. Empty unless a clock is skewed.
    timestamps: Vec<TimestampStep>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct TimestampStep {
    op: Op,
    /// The op's timestamp minus that of the op before it.
    micros: i64,
}

#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct TruncatedEntry {
    replica: ReplicaId,
    entry: TableEntry,
}

/// A log entry, as far as its header tells.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct TableEntry {
    op: Op,
    view: View,
    checksum: Checksum,
    client: ClientId,
    /// Zero for a session registration.
    request: RequestNumber,
    /// The message, if a user wrote it.
    text: Option<String>,
    /// The next members, if the entry is a handover. It then has no client or request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    hands_over_to: Option<ReplicaSet>,
}

/// Returns the message in the entry with this header, if a user wrote it.
pub(crate) fn message_text(record: &Record, header: &Header) -> Option<String> {
    record.tracker.requests().iter().find_map(|request| {
        let text = pinned_text(&request.body)?;
        (checksum_bytes(&request.body) == header.body_checksum).then(|| text.to_owned())
    })
}

fn table_entry(record: &Record, header: &Header) -> TableEntry {
    TableEntry {
        op: header.op,
        view: header.view,
        checksum: header.checksum,
        client: header.client,
        request: request_of(header),
        hands_over_to: next_members(header),
        text: message_text(record, header),
    }
}

/// Lists the entries that the selected group's replicas truncated recently, and do not hold again.
pub(super) fn truncated_entries(sim: &Simulation) -> Vec<TruncatedEntry> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let record = simulator.world().record.borrow();
    let mut truncated = Vec::new();
    let Some(known) = record.mechanisms(group) else {
        return truncated;
    };
    for (replica, tick, header) in &known.dropped {
        let member = simulator.group(*replica, group);
        let held = member.and_then(|it| it.borrow().replica.log().identity(header.op));
        if is_recent(sim, *tick) && held != Some(header.checksum) {
            truncated.push(TruncatedEntry {
                replica: *replica,
                entry: table_entry(&record, header),
            });
        }
    }
    truncated
}

fn is_recent(sim: &Simulation, tick: Tick) -> bool {
    sim.simulator().tick().0 < tick.0 + AFTERMATH_TICKS
}

/// Lists the selected group's recent view changes, truncations and repairs.
#[must_use]
pub fn recent_changes(sim: &Simulation) -> RecentChanges {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let record = simulator.world().record.borrow();
    let mut changes = RecentChanges {
        truncated: truncated_entries(sim),
        timestamps: timestamp_steps(sim),
        ..RecentChanges::default()
    };
    let Some(known) = record.mechanisms(group) else {
        return changes;
    };
    for change in &known.view_changes {
        changes.views.push(change.view);
    }
    let latest = known.view_changes.last();
    changes.current = latest.filter(|it| is_current(sim, it)).map(|it| it.view);
    for fetch in &known.fetches {
        let Some(state) = simulator.group(fetch.replica, group) else {
            continue;
        };
        let replica = &state.borrow().replica;
        let is_pending = if fetch.is_snapshot {
            replica.needs_snapshot() || replica.transfer_progress().is_some()
        } else {
            replica.pending_repair().is_some()
        };
        if is_pending || is_recent(sim, fetch.tick) {
            let mut later =
                (replica.log().held_through().0 + 1..=replica.last_known_op().0).map(Op);
            let mut fetch = fetch.clone();
            fetch.limit = replica.knobs().repair_chunk_max;
            fetch.needed = later
                .rfind(|&op| replica.log().prepare(op).is_none())
                .unwrap_or_default();
            changes.fetches.push(fetch);
        }
    }
    changes
}

fn timestamp_steps(sim: &Simulation) -> Vec<TimestampStep> {
    let simulator = sim.simulator();
    let mut clocks = simulator.nodes().iter().map(|node| node.clock());
    if clocks.all(|it| it.offset_micros() == 0 && it.drift_ppm() == 0) {
        return Vec::new();
    }
    let ids = (0..simulator.current_settings().cluster.replicas).map(ReplicaId);
    let members = ids.filter_map(|id| simulator.group(id, sim.selected_group()));
    let Some(newest) = members.max_by_key(|it| {
        let replica = &it.borrow().replica;
        (replica.log_view(), replica.log().head())
    }) else {
        return Vec::new();
    };
    let member = newest.borrow();
    let log = member.replica.log();
    let timestamp = |op| Some(log.header(Op(op))?.timestamp_micros);
    let ops = log.head().0.saturating_sub(TIMESTAMP_OPS).max(2)..=log.head().0;
    ops.filter_map(|op| {
        let micros = timestamp(op)?.checked_signed_diff(timestamp(op - 1)?)?;
        Some(TimestampStep { op: Op(op), micros })
    })
    .collect()
}

fn is_current(sim: &Simulation, change: &ViewChange) -> bool {
    let simulator = sim.simulator();
    let (mut is_changing, mut has_new_commit) = (false, false);
    for id in (0..simulator.current_settings().cluster.replicas).map(ReplicaId) {
        if let Some(member) = simulator.group(id, sim.selected_group()) {
            let replica = &member.borrow().replica;
            let last_executed = replica.log().header(replica.commit_min());
            is_changing |= replica.view() == change.view && replica.status() == Status::ViewChange;
            has_new_commit |= last_executed.is_some_and(|header| header.view >= change.view);
        }
    }
    match change.started {
        Some(tick) => !has_new_commit && simulator.tick().0 < tick.0 + VIEW_CHANGE_TICKS,
        None => is_changing,
    }
}
