//! A snapshot that a replica loads takes the place of every op up to its last, so it must end with the entry that was
//! executed there (I1). The hash chain then vouches for the rest. A snapshot of a history that a permitted loss has
//! abandoned also removes the ops that were acknowledged since (I4).

use vsr::ReplicaSet;

use super::durability::Durability;
use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::invariant::Invariant;
use crate::oracle::view::{Logs, MemberView};
use crate::oracle::violation::Report;

/// Compares the snapshot that `member` has just loaded, as its disk has it, with the committed log.
pub(in crate::oracle) fn check(
    member: &MemberView,
    (canonical, durability): (&CanonicalLog, &Durability),
    logs: &dyn Logs,
    report: &mut Report,
) {
    let (replica, op) = (member.replica, member.restored);
    let disks = logs.synced_disks().filter(|_| !canonical.is_compacted(op));
    let Some(last) = disks.and_then(|it| it.snapshot_header(replica, member.group, op)) else {
        return;
    };
    report.count_check(Invariant::Agreement);
    if canonical.checksum(op) == Some(last.checksum) {
        return;
    }
    let one = ReplicaSet::one(replica);
    let snapshot = format!("a snapshot that ends with op {op} of view {}", last.view);
    if let Some((lost, checksum)) = durability.first_replaced_by(&last) {
        let text =
            format!("op {lost} was acknowledged, but R{replica} replaced it with {snapshot}");
        report.violated(Invariant::Durability, Some(lost), one, text, |owners| {
            let acknowledged = owners.acknowledged_clause(lost, checksum);
            format!("{acknowledged} and then lost: R{replica} replaced it with {snapshot}")
        });
    }
    let text = format!("R{replica} loaded {snapshot}, which is not in the committed log");
    report.violated(Invariant::Agreement, Some(op), one, text.clone(), |_| text);
}
