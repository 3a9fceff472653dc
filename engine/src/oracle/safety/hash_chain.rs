//! I2, hash chain: an executed entry's parent is the previously executed entry, its identity is its header
//! checksum, and its timestamp exceeds its parent's despite clock skew (protocol sections 1 and 3;
//! TigerBeetle's state checker; story a44).
//!
//! Each op is checked at its first execution. There are no exceptions: an op skipped by state transfer is not
//! executed, so there is nothing to compare.

use crate::ids::ReplicaId;
use crate::oracle::canon::Canon;
use crate::oracle::property::Property;
use crate::oracle::violation::{Replicas, Report};
use crate::vsr::message::Header;

/// An op was executed for the first time.
pub(in crate::oracle) fn appended(
    header: &Header,
    replica: ReplicaId,
    canon: &Canon,
    report: &mut Report,
) {
    let op = header.op;
    if header.identity() != header.checksum {
        report.violated(
            Property::HashChain,
            Some(op),
            Replicas::one(replica),
            format!(
                "R{replica} executed op {op} with checksum {}, but its header hashes to {}",
                header.checksum,
                header.identity()
            ),
            |people| {
                let entry = people.entry(op, header.checksum);
                format!("R{replica} executed {entry} with an invalid checksum")
            },
        );
    }
    let Some(before) = canon.checksum(op.previous()) else {
        return;
    };
    report.compared(Property::HashChain);
    if header.parent != before {
        report.violated(
            Property::HashChain,
            Some(op),
            Replicas::one(replica),
            format!(
                "R{replica} executed op {op} with parent {}, but op {} has checksum {before}",
                header.parent,
                op.previous()
            ),
            |people| {
                let (entry, before) = (
                    people.entry(op, header.checksum),
                    people.entry(op.previous(), before),
                );
                format!(
                    "R{replica} executed {entry} after {before}, which is not its parent in the hash chain"
                )
            },
        );
    }
    let stamped = canon
        .get(op.previous())
        .map(|record| record.timestamp_micros);
    if stamped.is_some_and(|stamped| header.timestamp_micros <= stamped) {
        report.violated(
            Property::HashChain,
            Some(op),
            Replicas::one(replica),
            format!(
                "op {op} has timestamp {}, but op {} before it has {}",
                header.timestamp_micros,
                op.previous(),
                stamped.unwrap_or_default()
            ),
            |people| {
                let (entry, before) = (
                    people.entry(op, header.checksum),
                    people.entry(op.previous(), before),
                );
                format!("{entry} follows {before} but does not have a later timestamp")
            },
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::{World, chain, fork};

    #[test]
    fn a_linked_history_holds() {
        let mut world = World::new(3);
        world.execute_everywhere(4);
        assert_eq!(world.found(Property::HashChain), 0);
        assert_eq!(world.compared(Property::HashChain), 4);
    }

    #[test]
    fn a_parent_that_was_not_executed_is_a_violation() {
        let mut world = World::new(3);
        let headers = chain(2);
        world.execute(0, &fork(&headers[0]), 1);
        world.execute(0, &headers[1], 2);
        assert_eq!(world.kept()[0].property, Property::HashChain);
        assert!(world.kept()[0].text.contains("with parent"));
    }

    #[test]
    fn a_timestamp_that_does_not_rise_is_a_violation() {
        let mut world = World::new(3);
        let mut headers = chain(2);
        headers[1].timestamp_micros = headers[0].timestamp_micros;
        let second = headers[1].clone().sealed();
        world.execute(0, &headers[0], 1);
        world.execute(0, &second, 2);
        assert_eq!(world.found(Property::HashChain), 1);
        assert!(world.kept()[0].text.starts_with("op 2 has timestamp 1, "));
    }

    #[test]
    fn an_identity_that_is_not_the_headers_checksum_is_a_violation() {
        let mut world = World::new(3);
        let mut header = chain(1)[0].clone();
        header.timestamp_micros += 1;
        world.execute(0, &header, 1);
        assert!(world.kept()[0].text.contains("hashes to"));
    }
}
