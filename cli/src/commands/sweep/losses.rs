//! The acknowledged ops that the passing seeds of a sweep lost, by the reason that permits it.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::resume_file::Row;
use crate::output::summary::counted;

/// Stands in for the reason that an older resume file lacks.
const UNKNOWN_REASON: &str = "durability (I4) permits it";

struct Loss {
    seeds: u64,
    ops: u64,
    /// The seed with the shortest URL.
    shortest: Row,
}

#[derive(Default)]
pub(super) struct PermittedLosses(BTreeMap<String, Loss>);

impl PermittedLosses {
    pub(super) fn add(&mut self, row: &Row) {
        if row.totals.acked_ops_lost == 0 || row.verdict.is_failure() {
            return;
        }
        let reason = row.loss_reason.as_deref().unwrap_or(UNKNOWN_REASON);
        let loss = self.0.entry(reason.to_owned()).or_insert_with(|| Loss {
            seeds: 0,
            ops: 0,
            shortest: row.clone(),
        });
        loss.seeds += 1;
        loss.ops += row.totals.acked_ops_lost;
        loss.shortest.keep_shorter(row);
    }

    /// For each reason, a sentence and a URL.
    pub(super) fn lines(&self) -> impl Iterator<Item = (String, &str)> {
        self.0.iter().map(|(reason, loss)| {
            let ops = counted(loss.ops, "acknowledged op", "acknowledged ops");
            let seeds = counted(loss.seeds, "seed", "seeds");
            (
                format!("{ops} in {seeds}, which is not a bug: {reason}"),
                loss.shortest.link.as_str(),
            )
        })
    }

    pub(super) fn json(&self) -> Value {
        let all = self.0.iter().map(|(reason, loss)| {
            json!({
                "reason": reason,
                "seeds": loss.seeds,
                "ops": loss.ops,
                "seed": loss.shortest.seed.to_string(),
                "link": loss.shortest.link,
            })
        });
        all.collect()
    }
}
