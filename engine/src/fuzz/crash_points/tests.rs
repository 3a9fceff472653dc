//! Crashes six scenarios at every crash point, and checks that the cases are what they claim to be.
//!
//! One crash in these scenarios does not expose the following rules, which also need:
//!
//! - M09, M10, M31, M32, M55: damage to an acked entry. A crash tears only writes that were never acked.
//! - M16: conflicting logs, so that a stale `log_view` picks the wrong one.
//! - M18, M51: a message that stays in flight across a restart or a wipe.
//! - M52 with M56: appends that become durable out of order, and a view change without the other copies.
//! - M76: M38 disabled too.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use vsr::ids::{GROUP_PARTITION_0, ReplicaId};

use super::{CaseResult, CrashKind, CrashPoints, ListError, Scope};
use crate::Totals;
use crate::run::{Simulation, VerdictKind};
use crate::scenario::decode;
use crate::testing::{filter_map_events, simulate, simulation_from_url};
use crate::trace::EventKind;

/// Each scenario sets itself up before the first of these ticks, and is over by the last.
const TICKS: RangeInclusive<u32> = 200..=1_500;

const COMMIT: &str = "v=1&load=0&do=0.warm.1_200.write.c0";
const VIEW_CHANGE: &str = "v=1&load=0&do=0.warm.1_200.crash.0";
const CHECKPOINT: &str = "v=1&load=0&pipeline=4&slots=16&do=0.warm.6_200.write.c0";
const STATE_TRANSFER: &str =
    "v=1&load=0&pipeline=4&slots=16&delay-mean=1&do=0.warm.1_a0.crash.2_a0.warm.15_200.restart.2";
const REBUILD: &str = "v=1&load=0&do=0.warm.1_a0.crash.2_a0.wipe.2_200.restart.2";
const HANDOVER: &str = "v=1&load=0&replicas=4&members=012&do=0.warm.1_200.members.013";

fn list(url: &str, ticks: RangeInclusive<u32>, together: bool) -> CrashPoints {
    let scope = Scope {
        together,
        ..Scope::new(ticks)
    };
    CrashPoints::list(&decode(url).unwrap(), &scope).unwrap()
}

fn results(points: &CrashPoints) -> impl Iterator<Item = CaseResult> {
    (0..points.case_count()).map(|case| points.run_case(case).unwrap())
}

#[track_caller]
fn assert_converged(case: CaseResult) {
    let (what, why, url) = (case.description, case.explanation, case.link);
    assert_eq!(case.verdict, VerdictKind::Converged, "{what}: {why}\n{url}");
}

/// Asserts that `count` rises in the scenario's ticks, and that the cluster survives each crash point
/// with none or all of the unsynced writes written back. The soak has the other cases.
#[track_caller]
fn assert_survives(url: &str, count: fn(&Simulation) -> u64) {
    let [before, after] = [TICKS.start() - 1, *TICKS.end()].map(|it| simulate(url, it));
    assert!(count(&after) > count(&before), "it does not happen");
    assert_eq!(after.unfinished_script(), None);
    let points = list(url, TICKS, false);
    assert!(points.point_count() > 0);
    for (case, (_, way)) in (0..).zip(&points.cases) {
        if [0, way.unsynced].contains(&way.written_back) {
            assert_converged(points.run_case(case).unwrap());
        }
    }
}

#[test]
fn a_commit_survives_every_crash_point() {
    assert_survives(COMMIT, |sim| sim.totals().commits);
}

#[test]
fn a_view_change_survives_every_crash_point() {
    assert_survives(VIEW_CHANGE, |sim| sim.totals().view_changes);
}

#[test]
fn a_checkpoint_survives_every_crash_point() {
    assert_survives(CHECKPOINT, |sim| sim.totals().checkpoints);
}

#[test]
fn a_state_transfer_survives_every_crash_point() {
    assert_survives(STATE_TRANSFER, |sim| sim.totals().transfers);
}

#[test]
fn a_rebuild_survives_every_crash_point() {
    assert_survives(REBUILD, |sim| sim.totals().rebuilds);
}

#[test]
fn a_handover_survives_every_crash_point() {
    assert_survives(HANDOVER, |sim| {
        let entered = sim.simulator().entered(GROUP_PARTITION_0);
        entered.contains(ReplicaId(3)).into()
    });
}

#[test]
#[ignore = "soak"]
fn soak_every_scenario_survives_every_case() {
    for url in [
        COMMIT,
        VIEW_CHANGE,
        CHECKPOINT,
        STATE_TRANSFER,
        REBUILD,
        HANDOVER,
    ] {
        for together in [false, true] {
            results(&list(url, TICKS, together)).for_each(assert_converged);
        }
    }
}

/// The crash points of the recovery from a case's crash, on the replica that crashed.
fn list_recovery(first: &CaseResult) -> CrashPoints {
    let end = decode(&first.link).unwrap().at.unwrap().tick.0;
    let ticks = first.tick + 2..=u32::try_from(end).unwrap() + 1;
    let scope = Scope {
        replica: Some(first.replicas[0]),
        ..Scope::new(ticks)
    };
    CrashPoints::list(&decode(&first.link).unwrap(), &scope).unwrap()
}

#[test]
#[ignore = "soak"]
fn soak_recovery_from_a_crash_survives_every_crash_point() {
    for first in results(&list(COMMIT, TICKS, false)).skip(1) {
        let recovery = list_recovery(&first);
        assert!(recovery.point_count() > 0, "{}", first.link);
        results(&recovery).for_each(assert_converged);
    }
}

#[test]
fn a_commit_writes_and_fsyncs_a_prepare_and_a_header_on_every_replica() {
    let points = list(COMMIT, TICKS, false);
    let cases = Vec::from_iter(results(&points));
    for replica in (0..3).map(ReplicaId) {
        let own = points
            .operations()
            .iter()
            .filter(|it| it.replica == replica);
        let last_words = own.clone().map(|it| it.block.as_ref()?.rsplit(' ').next());
        let last_words = Vec::from_iter(last_words);
        assert_eq!(last_words, [Some("prepare"), None, Some("header"), None]);
        let ticks = cases.iter().filter(|it| it.replicas == [replica]);
        let expected = own.flat_map(|it| [it.before.unwrap(), it.after.unwrap()]);
        assert_eq!(
            BTreeSet::from_iter(ticks.map(|it| it.tick)),
            BTreeSet::from_iter(expected)
        );
    }
}

#[test]
fn an_operation_that_the_script_cancels_has_no_point_after_it() {
    let url = "v=1&load=0&do=0.warm.1_199.hang.1_a1.write.c0_250.crash.1_a0.restart.1";
    let points = list(url, 200..=300, false);
    let mut fsyncs = points.operations().iter();
    let hung = fsyncs.find(|it| it.replica == ReplicaId(1) && it.block.is_none());
    assert!(hung.is_some_and(|it| it.before.is_some() && it.after.is_none()));
}

/// The writes that the crashes of a case lost, and the blocks that they tore.
fn losses(sim: &Simulation, tick: u32) -> (u32, u32) {
    let each = filter_map_events(sim, |event| match event.kind {
        EventKind::Crashed {
            writes_lost,
            writes_torn,
            ..
        } if event.tick.0 == u64::from(tick) => Some((writes_lost, writes_torn)),
        _ => None,
    });
    each.iter().fold((0, 0), |a, b| (a.0 + b.0, a.1 + b.1))
}

#[test]
fn the_url_of_a_case_replays_the_crash_that_it_describes() {
    // The armed faults must not change the cases.
    let url = format!("{COMMIT}&act=100.tear.1_100.partial-writeback.2");
    for together in [false, true] {
        let mut kinds = BTreeSet::new();
        for case in results(&list(&url, TICKS, together)).skip(1) {
            let (run, url) = (decode(&case.link).unwrap(), &case.link);
            let mut sim = simulation_from_url(url);
            sim.advance_to(run.at.unwrap());
            assert_eq!(Some(sim.hash()), run.expected_hash, "{url}");
            assert_eq!(sim.verdict().kind, case.verdict, "{url}");
            let Totals {
                crashes, restarts, ..
            } = sim.totals();
            assert_eq!([crashes, restarts], [if together { 3 } else { 1 }; 2]);
            let (lost, torn) = losses(&sim, case.tick);
            if case.crash != CrashKind::Kill {
                assert_eq!(lost, case.unsynced - case.written_back, "{url}");
            }
            assert_eq!(torn > 0, case.crash == CrashKind::TornPowerCut, "{url}");
            kinds.insert((case.crash as u8, case.written_back > 0));
        }
        // Only several unsynced writes can be partly written back and partly torn.
        assert_eq!(kinds.len(), if together { 5 } else { 4 });
    }
}

#[test]
fn every_subset_of_a_few_unsynced_writes_is_written_back() {
    let points = list(VIEW_CHANGE, TICKS, false);
    let cuts = points.cases.iter();
    let cuts = Vec::from_iter(cuts.filter(|it| it.1.kind == CrashKind::PowerCut));
    assert!(cuts.iter().any(|it| it.1.unsynced > 1));
    for at_point in cuts.chunk_by(|one, other| one.0 == other.0) {
        assert_eq!(at_point.len(), 1 << at_point[0].1.unsynced.min(4));
    }
}

#[test]
fn adjacent_ranges_have_the_cases_of_the_whole() {
    let described = |ticks| {
        let points = list(COMMIT, ticks, false);
        let describe = |case| points.result_with(case, VerdictKind::Running, "".into(), "".into());
        Vec::from_iter((1..points.case_count()).map(|case| describe(case).description))
    };
    let whole = described(1..=300);
    for split in (1..6).chain(203..209) {
        let parts = [described(1..=split), described(split + 1..=300)];
        assert_eq!(parts.concat(), whole, "{split}");
    }
}

#[test]
fn a_refusal_names_the_ticks_that_fit() {
    let list = |last| {
        let scope = Scope {
            cases_max: 100,
            ..Scope::new(1..=last)
        };
        CrashPoints::list(&decode("v=1&load=1").unwrap(), &scope)
    };
    let Err(ListError::TooManyCases { tick, .. }) = list(1_000_000) else {
        panic!("it was not refused");
    };
    assert!(list(tick).is_err() && list(tick - 1).is_ok());
}

#[test]
fn a_crash_cancels_the_rest_of_the_script() {
    for script in ["do=0.warm.9", "do=0.warm.1_a0.expect-reply&act=9.crash.1"] {
        let points = list(&format!("v=1&load=0&{script}"), 1..=7, false);
        assert!(points.point_count() > 0);
        for case in results(&points).skip(1) {
            assert!(!case.link.contains("_9.crash.1"), "{}", case.link);
            assert_converged(case);
        }
    }
}

#[test]
fn a_crash_finds_these_disabled_rules() {
    let replicated = format!("{COMMIT}&durability=replicated");
    for (rule, url, together, crashes) in [
        ("M17", COMMIT, false, [CrashKind::Kill].as_slice()),
        ("M74", COMMIT, false, &[CrashKind::PowerCut]),
        ("M30", VIEW_CHANGE, false, &[CrashKind::TornPowerCut]),
        (
            "M61",
            &replicated,
            true,
            &[
                CrashKind::Kill,
                CrashKind::PowerCut,
                CrashKind::TornPowerCut,
            ],
        ),
    ] {
        let points = list(&format!("{url}&mutations={rule}"), TICKS, together);
        let first = results(&points).find(|it| it.verdict == VerdictKind::Violation);
        assert!(
            first.is_some_and(|it| crashes.contains(&it.crash)),
            "{rule}"
        );
    }
}

#[test]
fn a_power_cut_during_the_boot_after_a_kill_finds_a_missing_fsync() {
    let cases_of = |points: &CrashPoints, kind| {
        let cases = (0..).zip(&points.cases);
        let cases = cases.filter(|(_, (_, way))| way.kind == kind && way.written_back == 0);
        Vec::from_iter(cases.map(|(case, _)| case))
    };
    let points = list(&format!("{VIEW_CHANGE}&mutations=M75"), TICKS, false);
    let is_found = cases_of(&points, CrashKind::Kill).into_iter().any(|kill| {
        let recovery = list_recovery(&points.run_case(kill).unwrap());
        let mut cuts = cases_of(&recovery, CrashKind::TornPowerCut).into_iter();
        cuts.any(|cut| recovery.run_case(cut).unwrap().property.is_some())
    });
    assert!(is_found);
}
