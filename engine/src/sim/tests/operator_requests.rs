//! An operator's request never stops a serving cluster (`docs/membership.md`). The cases come from the table of faults.

use vsr::knobs::Knobs;

use crate::scenario::fault::{FaultKind, Impact};
use crate::testing::simulate;

/// By then a faulty primary has been replaced.
const REQUEST_TICK: u64 = 3_500;
const TIMEOUT_TICKS: u64 = Knobs::DEFAULT.view_change_wait_ticks as u64;

/// The actions that put a fault on two machines, which may be the same one, or between them.
fn injections(kind: FaultKind, a: u8, b: u8) -> Vec<String> {
    let tool = kind.description().tool;
    let on_both = |verb: &str, rest: &str| match a == b {
        true => format!("50.{verb}.{a}{rest}"),
        false => format!("50.{verb}.{a}{rest}_50.{verb}.{b}{rest}"),
    };
    match (kind, kind.impact()) {
        (FaultKind::Crashed, _) => vec![on_both("crash", "")],
        (FaultKind::Killed, _) => vec![on_both("kill", "")],
        (FaultKind::Exited, _) => vec![on_both("fail-sync", "")],
        (FaultKind::WrongClusterSize, _) => {
            vec![on_both("crash", "") + "_" + &on_both("boot", ".9")]
        }
        (_, Impact::Prevents(_)) => vec![on_both(tool, "")],
        (_, Impact::Slows) if kind.is_on_disk() => {
            vec![on_both(tool, ".20"), on_both(tool, ".100")]
        }
        (FaultKind::Cut, _) if a != b => vec![
            format!("50.cut.{a}-{b}"),
            format!("50.mute.{a}-{b}"),
            format!("50.mute.{b}-{a}"),
        ],
        // No probe can see the others, or they only draw cuts at random.
        _ => Vec::new(),
    }
}

fn ids(machines: impl IntoIterator<Item = u8>) -> String {
    machines.into_iter().map(|it| it.to_string()).collect()
}

/// Growing, shrinking, replacing and moving, with two spares, and stepping down.
fn requests(size: u8) -> Vec<String> {
    let targets = [
        ids(0..=size),
        ids(0..size - 1),
        ids(1..size),
        ids((0..size - 1).chain([size])),
        ids([0, size, size + 1]),
        ids([size, size + 1]),
    ];
    let changes = targets.map(|it| format!("{REQUEST_TICK}.members.{it}"));
    let step_down = Vec::from_iter((0..size).map(|it| format!("{REQUEST_TICK}.step-down.{it}")));
    changes.into_iter().chain([step_down.join("_")]).collect()
}

/// The longest wait of a client that ends after the request, or does not end.
fn longest_wait(url: &str) -> u64 {
    let sim = simulate(
        url,
        u32::try_from(REQUEST_TICK + 4 * TIMEOUT_TICKS).unwrap(),
    );
    assert_eq!(sim.violations(), [], "{url}");
    let waits = sim.outages().into_iter();
    let late = waits.filter(|it| it.from.0 + it.ticks >= REQUEST_TICK);
    late.map(|it| it.ticks).max().unwrap_or(0)
}

/// Tries every request under each fault that leaves the cluster serving, and returns the number of runs.
fn check(size: u8, durability: &str, pairs: &[(u8, u8)]) -> usize {
    let (machines, members) = (size + 2, ids(0..size));
    let (mut runs, mut failures) = (0, Vec::new());
    for &kind in FaultKind::ALL {
        for fault in pairs.iter().flat_map(|&(a, b)| injections(kind, a, b)) {
            let url = format!(
                "v=1&seed={runs}&replicas={machines}&members={members}&durability={durability}&load=0.05&act={fault}"
            );
            if longest_wait(&url) >= TIMEOUT_TICKS / 2 {
                continue;
            }
            for url in requests(size).iter().map(|it| format!("{url}_{it}")) {
                runs += 1;
                let ticks = longest_wait(&url);
                failures.extend((ticks >= TIMEOUT_TICKS).then(|| format!("{ticks} ticks: {url}")));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    runs
}

#[test]
fn ci_no_request_makes_a_client_wait_for_a_timeout() {
    assert!(check(3, "persisted", &[(1, 3)]) > 60);
}

/// The first view takes longer to start than the client's timeout.
#[test]
fn a_client_keeps_trying_a_new_primary_that_is_slow_to_start() {
    let url = "v=1&seed=1799&replicas=8&members=012345&durability=replicated&load=0.05\
        &act=50.slow.0.20_50.slow.2.20_3500.members.012346";
    assert!(longest_wait(url) < TIMEOUT_TICKS);
}

#[test]
#[ignore = "soak"]
fn soak_no_request_makes_a_client_wait_under_any_one_or_two_faults() {
    for size in 2..=6 {
        let pairs = Vec::from_iter((0..size + 2).flat_map(|b| (0..=b).map(move |a| (a, b))));
        for durability in ["persisted", "replicated"] {
            assert!(check(size, durability, &pairs) > 100);
        }
    }
}
