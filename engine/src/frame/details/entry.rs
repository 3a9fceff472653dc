//! A log entry's card: whether it is committed, what it holds, and where its copies are.

use std::rc::Rc;

use vsr::ReplicaSet;
use vsr::entry::Prepare;
use vsr::ids::{Op, ReplicaId};
use vsr::machine::codec::pinned_text;

use super::fields::Contents;
use super::{Details, latest_moments};
use crate::run::Simulation;
use crate::trace::moment::checksum_in;

/// Describes the holder's entry at `op`. Without one, it is the entry from the latest view.
pub(super) fn describe(sim: &Simulation, op: Op, holder: Option<ReplicaId>) -> Option<Details> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    let ids = ReplicaSet::first(sim.run().cluster.replicas);
    let held = Vec::from_iter(ids.iter().map(|id| entry_of(sim, id, op)));
    let own = holder.and_then(|id| held[usize::from(id.0)].as_ref());
    let entry = own.or_else(|| held.iter().flatten().max_by_key(|it| it.header.view));
    let is_decided = op <= sim.record().oracles.executed_max(group);
    if op == Op(0) {
        return None;
    }
    let has_rival = |id: ReplicaId| {
        held[usize::from(id.0)]
            .as_ref()
            .is_some_and(|it| Some(it) != entry)
    };
    let executors = sim
        .replicas()
        .filter(|it| it.commit_min >= op)
        .map(|it| it.id);
    let (rivals, executors): (Vec<_>, Vec<_>) = executors.partition(|&id| has_rival(id));
    let is_confirmed =
        entry.is_none() || executors.iter().any(|id| held[usize::from(id.0)].is_some());
    let [rivals, executors] = [rivals, executors].map(ReplicaSet::from_iter);
    let (headline, text) = match (rivals.is_empty(), executors.is_empty()) {
        (false, _) => (
            format!("Another op {op} is committed."),
            format!("{rivals} executed a different entry at this op."),
        ),
        (true, false) if is_confirmed => ("Committed.".into(), format!("{executors} executed it.")),
        _ if is_decided => (
            format!("An op {op} was committed."),
            "No running replica has executed it and still has the entry.".into(),
        ),
        _ if entry.is_none() => ("No replica has this entry.".into(), String::new()),
        _ => (
            "Not committed yet.".into(),
            entry
                .and_then(|it| ack_tally(sim, op, it.header.checksum))
                .unwrap_or_default(),
        ),
    };
    let mut contents = Contents::default();
    if let Some(entry) = entry {
        contents.add_entry(entry);
    }
    for (id, copies) in ids.iter().zip(simulator.copies(group, op)) {
        let text = if has_rival(id) {
            "has a different entry"
        } else {
            copies.text.trim_end_matches('.')
        };
        contents.main.add(&format!("R{id}"), &text);
    }
    let checksum = entry.map(|it| it.header.checksum);
    let moments = latest_moments(sim, &|event| {
        checksum.is_some() && checksum_in(event) == checksum
    });
    let view = entry
        .map(|it| format!(" of view {}", it.header.view))
        .unwrap_or_default();
    let place = holder.map(|id| format!(", at R{id}")).unwrap_or_default();
    Some(Details {
        title: entry
            .and_then(|it| pinned_text(&it.body))
            .map_or_else(|| format!("Op {op}"), |word| format!("“{word}”")),
        subtitle: format!("log entry{view}{place}"),
        headline,
        text,
        fields: contents.main,
        all_fields: contents.rest,
        event: moments.last().map(|it| it.number),
        moments,
        op: Some(op),
        ..Details::default()
    })
}

/// From a running replica's log, or else from its WAL.
fn entry_of(sim: &Simulation, id: ReplicaId, op: Op) -> Option<Rc<Prepare>> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    match simulator
        .group(id, group)
        .filter(|it| op > it.borrow().replica.log().floor())
    {
        Some(state) => state.borrow().replica.log().prepare(op).cloned(),
        None => simulator
            .wal_prepares(id, group)
            .into_iter()
            .find(|it| it.header.op == op),
    }
}

/// A sentence on the acks of an entry, if a primary is counting them.
pub(super) fn ack_tally(sim: &Simulation, op: Op, checksum: vsr::ids::Checksum) -> Option<String> {
    let (simulator, group) = (sim.simulator(), sim.selected_group());
    sim.replicas()
        .filter(|it| it.is_primary)
        .find_map(|primary| {
            let state = simulator.group(primary.id, group)?;
            let replica = &state.borrow().replica;
            let (_, acks) = replica
                .acks()
                .find(|it| it.0 == op && replica.log().identity(op) == Some(checksum))?;
            let need = crate::trace::labels::count(
                simulator.effective_quorums(group).replication.into(),
                "ack",
            );
            Some(format!(
                "R{} has {} of the {need} that op {op} needs. ",
                primary.id,
                acks.len()
            ))
        })
}
