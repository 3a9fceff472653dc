//! Coverage follows what a run did, and does not change the run.

use std::collections::BTreeSet;

use super::ProtocolCoverage;
use crate::testing::{hashes, simulate, simulation_from_url};

fn reached(link: &str, ticks: u32) -> BTreeSet<&'static str> {
    let mut simulation = simulation_from_url(link);
    ProtocolCoverage::track(&simulation);
    simulation.advance_ticks(ticks);
    assert_eq!(hashes(&simulation), hashes(&simulate(link, ticks)));
    let coverage = ProtocolCoverage::from_simulation(&simulation).unwrap();
    let decisions = ProtocolCoverage::decisions().zip(coverage.reached());
    decisions
        .filter_map(|(name, &is)| is.then_some(name))
        .collect()
}

#[test]
fn decision_names_are_unique() {
    let names: BTreeSet<_> = ProtocolCoverage::decisions().collect();
    assert_eq!(names.len(), ProtocolCoverage::decisions().count());
}

#[test]
fn faults_add_the_events_and_marks_that_they_cause() {
    let warm = "v=1&load=0&do=0.warm.3";
    let calm = reached(warm, 1_500);
    let faults = "a20.crash.0_a0.corrupt.0.op2.header_when-r1-primary.restart.0";
    let faulty = reached(&format!("{warm}_{faults}"), 1_500);
    assert!(calm.contains("commit.executed"));
    for name in ["vote.primary-silent", "merge.chosen", "boot.header-corrupt"] {
        assert!(faulty.contains(name) && !calm.contains(name), "{name}");
    }
    assert!(!faulty.contains("boot.prepare-corrupt"));
}
