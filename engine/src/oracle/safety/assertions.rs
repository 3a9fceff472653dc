//! I0, assertions: no internal assertion fails in `vsr`, `journal`, `machine` or `shard`. A replica that
//! fails one halts as if crashed, and the run continues. There are no exceptions.

use vsr::ReplicaSet;
use vsr::ids::{Op, ReplicaId};

use crate::oracle::invariant::Invariant;
use crate::oracle::violation::Report;

/// Reports a failed assertion as a violation of I0. Passing ones emit no event and are not counted.
pub(in crate::oracle) fn report_failure(
    replica: ReplicaId,
    rule: &str,
    op: Op,
    report: &mut Report,
) {
    let op = (op != Op(0)).then_some(op);
    let location = op.map_or(String::new(), |op| format!(" at op {op}"));
    report.violated(
        Invariant::Assertions,
        op,
        ReplicaSet::one(replica),
        format!("assertion failed on R{replica}{location}: {rule}"),
        |owners| {
            let with = op.map_or(String::new(), |op| {
                format!(" at {}", owners.describe_op(op))
            });
            format!("R{replica} halted on a failed assertion{with}")
        },
    );
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::testing::FakeCluster;
    use vsr::events::protocol::ProtocolEvent;

    #[test]
    fn failed_assertion_is_reported_with_its_replica() {
        let mut world = FakeCluster::new(3);
        world.protocol_event(
            1,
            ProtocolEvent::RuleBroken {
                rule: "the pipeline ends at the head",
                op: Op(7),
            },
        );
        let found = &world.violations()[0];
        assert_eq!(found.property, Invariant::Assertions);
        assert_eq!(found.replicas, ReplicaSet::one(ReplicaId(1)));
        assert_eq!(
            found.text,
            "assertion failed on R1 at op 7: the pipeline ends at the head"
        );
    }

    #[test]
    fn run_without_failed_assertions_passes() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        assert_eq!(world.violation_count(Invariant::Assertions), 0);
    }
}
