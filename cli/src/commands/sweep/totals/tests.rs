//! Counting failures by kind.

use super::*;

fn row(seed: u64, verdict: VerdictKind, explanation: &str, link: &str) -> Row {
    Row {
        seed,
        strategy: None,
        verdict,
        totals: Totals::default(),
        checks: Vec::new(),
        suspensions: BTreeMap::new(),
        coverage: Coverage::default(),
        decisions: Default::default(),
        loss_reason: None,
        explanation: explanation.to_owned(),
        link: link.to_owned(),
    }
}

#[test]
fn failures_are_grouped_by_kind_with_shortest_link() {
    use VerdictKind::{Converged, Stuck, Violation};
    let mut tally = Tally::default();
    let firsts = [
        tally.add_seed(&row(1, Converged, "10 ops committed", "v=1&seed=1")),
        tally.add_seed(&row(2, Violation, "I4: op 3 is gone", "v=1&seed=2&at=900")),
        tally.add_seed(&row(3, Violation, "I4: op 9 is gone", "v=1&seed=3&at=90")),
        tally.add_seed(&row(4, Violation, "I5: done twice", "v=1&seed=4")),
        tally.add_seed(&row(5, Violation, "I4: op 7 is gone", "v=1&seed=5&at=99")),
        tally.add_seed(&row(6, Stuck, "0 waits: for ever", "v=1&seed=6")),
        tally.add_seed(&row(7, Stuck, "1 waits: for ever", "v=1&seed=7")),
    ];
    assert_eq!(firsts, [false, true, false, true, false, true, false]);
    let found = tally.findings.iter().map(|(kind, finding)| {
        let name = kind_name(kind);
        (name, finding.seeds, finding.shortest.seed)
    });
    assert_eq!(
        found.collect::<Vec<_>>(),
        [
            ("violation of I4".to_owned(), 3, 3),
            ("violation of I5".to_owned(), 1, 4),
            ("stuck".to_owned(), 2, 6),
        ]
    );
    assert_eq!(tally.exit_code(End::Early), 101);
}

#[test]
fn sweep_stopped_before_any_result_is_vacuous() {
    let tally = Tally::default();
    assert_eq!(tally.exit_code(End::Early), 3);
    // A shard may have no seeds at all.
    assert_eq!(tally.exit_code(End::Complete), 0);
}
