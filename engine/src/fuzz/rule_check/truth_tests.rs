//! Checks the decision and the harm of many failures against the trace and the disks of their own URLs.

use std::collections::BTreeMap;

use vsr::entry::{Header, Operation};
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GROUP_PARTITION_0, ReplicaId, Tick};
use vsr::written::{RuleName, WrittenRules};

use super::tests::{RIGHT, failure, table, try_check};
use super::{RuleDecision, RuleFailure, RuleHarm};
use crate::run::Simulation;
use crate::scenario::written::tests::Generator;
use crate::scenario::written::{read_rule, rule_named};
use crate::scenario::{Run, decode};
use crate::trace::{EventKind, Recorder, Recording};

type Noted = (Tick, ReplicaId, ProtocolEvent);

fn replay(run: &Run, until: Tick) -> Simulation {
    let recorder = Recorder::new(Recording::Everything, 1_000_000);
    let mut sim = Simulation::new(run.clone(), recorder).unwrap();
    sim.advance_ticks(until.0 as u32);
    sim
}

fn notes(sim: &Simulation) -> Vec<Noted> {
    let noted = sim.events().filter_map(|event| match event.kind {
        EventKind::Noted {
            replica,
            group: GROUP_PARTITION_0,
            note,
        } => Some((event.tick, replica, note)),
        _ => None,
    });
    noted.collect()
}

/// The clients' requests that took effect, once for each replica.
fn executed(notes: &[Noted]) -> Vec<&Header> {
    let headers = notes.iter().filter_map(|(.., note)| match note {
        ProtocolEvent::Executed {
            prepare,
            effect: true,
            ..
        } => Some::<&Header>(&prepare.header),
        _ => None,
    });
    headers.collect()
}

fn read(decision: &RuleDecision, row: usize, name: &str) -> u64 {
    let mut reads = decision.rows[row].reads.iter();
    reads.find(|it| it.name == name).unwrap().value
}

/// Whether the replica did at that tick what the decision says, and the protocol's own rule says otherwise.
fn is_in_trace(decision: &RuleDecision, notes: &[Noted]) -> bool {
    let is_then = |it: &&Noted| (it.0, it.1) == (decision.tick, decision.replica);
    let mut then = notes.iter().filter(is_then).map(|it| &it.2);
    let is_true = decision.rows[0].gives == "true";
    match decision.rule {
        RuleName::Commit => {
            let (acks, replicas) = (read(decision, 0, "acks"), read(decision, 0, "replicas"));
            let has_committed = then.any(|it| {
                matches!(it, ProtocolEvent::CommitAdvanced { commit_max } if *commit_max >= decision.ops[0])
            });
            let differs = match is_true {
                true => 2 * acks <= replicas,
                false => 2 * acks >= replicas || acks >= 3,
            };
            differs && has_committed == is_true
        }
        RuleName::NewRequest => {
            let number = read(decision, 0, "request");
            let has_acted = then.any(|it| match it {
                ProtocolEvent::RequestRejected { request, .. }
                | ProtocolEvent::ReplyRepeated { request, .. } => !is_true && request.0 == number,
                ProtocolEvent::Executed {
                    prepare, effect, ..
                } => *effect == is_true && prepare.header.request.0 == number,
                _ => false,
            });
            has_acted && is_true != (number > read(decision, 0, "last"))
        }
        RuleName::Log => {
            let rank = |row| {
                (
                    read(decision, row, "log.view"),
                    read(decision, row, "log.length"),
                )
            };
            let chosen = decision.rows.iter().position(|it| it.is_chosen).unwrap();
            let length = rank(chosen).1;
            let has_merged = then.any(|it| match it {
                ProtocolEvent::Merged { outcome, .. } => {
                    outcome.head().is_none_or(|it| it.0 <= length)
                }
                _ => false,
            });
            has_merged && (0..decision.rows.len()).any(|row| rank(row) > rank(chosen))
        }
    }
}

/// Whether the WAL that the new view starts from lacks an op that some replica has executed.
fn lacks_an_executed_op(run: &Run, found: &RuleFailure, decision: &RuleDecision) -> bool {
    let chosen = decision.rows.iter().find(|it| it.is_chosen);
    let sim = replay(run, chosen.map_or(found.tick, |_| decision.tick));
    let notes = notes(&sim);
    let mut merges = notes
        .iter()
        .filter(|it| matches!(it.2, ProtocolEvent::Merged { .. }));
    let keeper = chosen
        .map(|it| it.replica)
        .or(merges.next_back().map(|it| it.1));
    let wal = sim
        .simulator()
        .wal_prepares(keeper.unwrap(), GROUP_PARTITION_0);
    executed(&notes).iter().any(|header| {
        let is_replaced = |it: &Header| it.op == header.op && it.checksum != header.checksum;
        wal.iter().all(|it| it.header.op < header.op)
            || wal.iter().any(|it| is_replaced(&it.header))
    })
}

/// Returns the harm that it compared.
fn compare(found: &RuleFailure, wrong: RuleName) -> &'static str {
    let (run, decision) = (
        decode(&found.link).unwrap(),
        found.decision.as_ref().unwrap(),
    );
    assert_eq!(decision.rule, wrong, "{found:?}");
    let mut built_in = run.clone();
    built_in.written = WrittenRules::NONE;
    let healthy = replay(&built_in, found.tick);
    assert!(!healthy.verdict().kind.is_failure(), "{found:?}");

    let sim = replay(&run, found.tick);
    let notes = notes(&sim);
    assert!(
        found.harm == RuleHarm::Arithmetic || is_in_trace(decision, &notes),
        "{found:?}"
    );
    let ops_of_request = || {
        let is_it = |it: &&Header| {
            it.operation == Operation::Machine && it.request.0 == read(decision, 0, "request")
        };
        let mut ops = Vec::from_iter(executed(&notes).into_iter().filter(is_it).map(|it| it.op));
        ops.sort();
        ops.dedup();
        ops.len()
    };
    let is_seen = match (found.harm, wrong) {
        (RuleHarm::LostWrite, _) => lacks_an_executed_op(&run, found, decision),
        (RuleHarm::ExecutedTwice, _) => ops_of_request() >= 2,
        (RuleHarm::StopsServing, RuleName::NewRequest) => ops_of_request() == 0,
        (RuleHarm::StopsServing, _) => sim.totals().replies < healthy.totals().replies,
        (RuleHarm::Arithmetic, _) => sim
            .violations()
            .iter()
            .any(|it| it.text.contains("a written rule must not")),
        (RuleHarm::Unsafe, _) => sim.check_invariants().is_err(),
    };
    assert!(is_seen, "{found:?}");
    found.headline
}

fn compare_failures(random_rules: u64) {
    let listed = table()
        .into_iter()
        .filter(|it| ["case", "sized"].contains(&it[1]));
    let listed = listed.map(|it| read_rule(rule_named(it[0]).unwrap(), it[2]).unwrap());
    let random = (0..random_rules).map(|seed| Generator::new(seed).rule());
    let mut compared = BTreeMap::new();
    for rule in listed.chain(random) {
        // Two right rules run beside it, and must not be blamed.
        let mut run = decode(&format!("v=1&{RIGHT}")).unwrap();
        run.written.set(rule);
        if let Some(found) = try_check(&run, None, Some(0)).ok().and_then(failure) {
            *compared.entry(compare(&found, rule.rule)).or_insert(0) += 1;
        }
    }
    assert!(
        compared.len() >= 6 && compared.values().sum::<u64>() > random_rules * 9 / 10,
        "{compared:?}"
    );
}

#[test]
fn ci_a_failure_agrees_with_its_trace() {
    compare_failures(60);
}

#[test]
#[ignore = "soak"]
fn soak_many_failures_agree_with_their_traces() {
    compare_failures(2_000);
}
