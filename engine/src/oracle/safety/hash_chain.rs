//! I2, hash chain: an executed entry's parent is the previously executed entry, its checksum
//! matches its header, and its timestamp exceeds its parent's despite clock skew (protocol sections
//! 1 and 3; TigerBeetle's state checker; story a44).
//!
//! Each op is checked at its first execution. There are no exceptions: an op skipped by state transfer is not
//! executed, so there is nothing to compare.

use vsr::ReplicaSet;
use vsr::ids::ReplicaId;
use vsr::message::Header;

use crate::oracle::canonical_log::CanonicalLog;
use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// Checks an entry's checksum, parent and timestamp when its op is first executed.
pub(in crate::oracle) fn check_first_execution(
    header: &Header,
    replica: ReplicaId,
    canonical: &CanonicalLog,
    report: &mut Report,
) {
    let op = header.op;
    if header.compute_checksum() != header.checksum {
        report.violated(
            Invariant::HashChain,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "R{replica} executed op {op} with checksum {}, but its header hashes to {}",
                header.checksum,
                header.compute_checksum()
            ),
            |owners| {
                let entry = owners.describe_entry(op, header.checksum);
                format!("R{replica} executed {entry} with an invalid checksum")
            },
        );
    }
    let Some(before) = canonical.checksum(op.previous()) else {
        return;
    };
    report.count_check(Invariant::HashChain);
    if header.parent != before {
        report.violated(
            Invariant::HashChain,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "R{replica} executed op {op} with parent {}, but op {} has checksum {before}",
                header.parent,
                op.previous()
            ),
            |owners| {
                let (entry, before) = (
                    owners.describe_entry(op, header.checksum),
                    owners.describe_entry(op.previous(), before),
                );
                format!(
                    "R{replica} executed {entry} after {before}, which is not its parent in the hash chain"
                )
            },
        );
    }
    let parent_timestamp = canonical
        .get(op.previous())
        .map(|record| record.timestamp_micros);
    if parent_timestamp.is_some_and(|parent_timestamp| header.timestamp_micros <= parent_timestamp)
    {
        report.violated(
            Invariant::HashChain,
            Some(op),
            ReplicaSet::one(replica),
            format!(
                "op {op} has timestamp {}, but op {} before it has {}",
                header.timestamp_micros,
                op.previous(),
                parent_timestamp.unwrap_or_default()
            ),
            |owners| {
                let (entry, before) = (
                    owners.describe_entry(op, header.checksum),
                    owners.describe_entry(op.previous(), before),
                );
                format!("{entry} follows {before} but does not have a later timestamp")
            },
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{FakeCluster, chain, fork};

    #[test]
    fn valid_hash_chain_passes() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(4);
        assert_eq!(world.violation_count(Invariant::HashChain), 0);
        assert_eq!(world.check_count(Invariant::HashChain), 4);
    }

    #[test]
    fn a_parent_that_was_not_executed_is_a_violation() {
        let mut world = FakeCluster::new(3);
        let headers = chain(2);
        world.execute(0, &fork(&headers[0]), 1);
        world.execute(0, &headers[1], 2);
        assert_eq!(world.violations()[0].property, Invariant::HashChain);
        assert!(world.violations()[0].text.contains("with parent"));
    }

    #[test]
    fn non_increasing_timestamp_is_a_violation() {
        let mut world = FakeCluster::new(3);
        let mut headers = chain(2);
        headers[1].timestamp_micros = headers[0].timestamp_micros;
        let second = headers[1].clone().with_checksum();
        world.execute(0, &headers[0], 1);
        world.execute(0, &second, 2);
        assert_eq!(world.violation_count(Invariant::HashChain), 1);
        assert!(
            world.violations()[0]
                .text
                .starts_with("op 2 has timestamp 1, ")
        );
    }

    #[test]
    fn wrong_header_checksum_is_a_violation() {
        let mut world = FakeCluster::new(3);
        let mut header = chain(1)[0].clone();
        header.timestamp_micros += 1;
        world.execute(0, &header, 1);
        assert!(world.violations()[0].text.contains("hashes to"));
    }
}
