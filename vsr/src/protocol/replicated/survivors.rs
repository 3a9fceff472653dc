//! Recovery from data loss in a `replicated` group (`docs/replicated.md`). With all logs present, the new
//! view keeps the longest surviving prefix of the canonical log.
//!
//! Any op that no running replica has executed may have lost its last copy, even if it is known to be
//! committed. So the rule ignores commit numbers, and a replica forgets its own when it installs a new log.

use std::rc::Rc;

use super::lineage::Lineage;
use crate::ids::Op;
use crate::protocol::events::reason::MergeOutcome;
use crate::protocol::message::DoViewChange;
use crate::protocol::view_change::dvc_merge::{Decision, Merge, highest_known_commit};

/// Starts at the newest state that any replica has, and follows the canonical log for as long as
/// some replica holds the next body. `senders` must be all replicas.
pub(in crate::protocol) fn longest_surviving_prefix(senders: &[&DoViewChange]) -> Merge {
    let states = senders.iter().filter_map(|dvc| match &dvc.inventory {
        Some(inventory) => inventory.header.as_ref(),
        None => dvc.entry(dvc.commit_max)?.header.as_ref(),
    });
    let mut tip = states.max_by_key(|header| header.op);
    let executed = tip.map_or(Op(0), |header| header.op);
    let mut suffix = Vec::from_iter(tip.filter(|_| executed.0 > 0).cloned());
    let mut decisions = Vec::new();
    let lineage = Lineage::canonical(senders);
    let (_, canonical_head) = senders
        .iter()
        .map(|dvc| (dvc.log_view, dvc.head))
        .max()
        .unwrap_or_default();
    for op in (executed.0 + 1..).map(Op) {
        let (mut copies, mut nacks, mut next) = (0, 0, None);
        for dvc in senders {
            let body = lineage.body(dvc, op);
            copies += u8::from(body.is_some());
            nacks += u8::from(body.is_none() && dvc.trusted);
            next = next.or(body);
        }
        tip = next.filter(|next| tip.is_none_or(|tip| tip.checksum == next.parent));
        let kept = tip.is_some();
        // A backup can write an entry before its `log_view` is durable, so copies may lie beyond the canonical head.
        if !kept && op > canonical_head {
            break;
        }
        decisions.push(Decision {
            op,
            kept,
            copies,
            nacks,
        });
        let Some(header) = tip else { break };
        suffix.push(Rc::clone(header));
    }
    let head = suffix.last().map_or(Op(0), |header| header.op);
    let commit_max = highest_known_commit(executed, &suffix);
    Merge {
        outcome: MergeOutcome::ChosenAtRisk { head, commit_max },
        decisions,
        suffix,
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
mod deep_model;

#[cfg(test)]
mod late_model;
#[cfg(test)]
mod model;
