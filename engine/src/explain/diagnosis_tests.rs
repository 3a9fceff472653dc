//! Tests of the stall diagnosis, and of how the event log describes disabled rules.

use vsr::ReplicaSet;
use vsr::ids::ReplicaId;
use vsr::mutation::{Mutation, Mutations};

use crate::diagnosis::silence::{AckDelay, Withheld, withheld};
use crate::fuzz::MUTANTS;
use crate::run::Simulation;
use crate::scenario::decode;
use crate::testing::{inspect_replica, simulate, simulation_from_run, simulation_from_url};

use crate::diagnosis::membership::inspect_running;
use crate::diagnosis::{diagnose, replica_blocker};

fn stall_text(sim: &Simulation) -> Option<String> {
    let diagnosis = diagnose(sim.simulator(), sim.selected_group());
    (diagnosis.is_stalled && diagnosis.cause.is_some()).then(|| diagnosis.context + &diagnosis.text)
}

/// Advances by `ticks`, and returns the number of ticks in which a stall was reported.
fn count_stalled_ticks(sim: &mut Simulation, ticks: u32) -> u32 {
    let is_stalled = (0..ticks).map(|_| {
        sim.advance_ticks(1);
        u32::from(stall_text(sim).is_some())
    });
    is_stalled.sum()
}

#[test]
fn slow_network_is_not_a_stall() {
    for network in ["delay-mean=3", "delay-min=20&delay-mean=40&retry=400"] {
        let url = format!("v=1&seed=7&clients=4&load=0.2&{network}");
        let mut sim = simulation_from_url(&url);
        let stalled_ticks = count_stalled_ticks(&mut sim, 2_000);
        assert!(stalled_ticks <= 5, "{network}: {stalled_ticks}");
    }
}

#[test]
fn stall_reason_names_the_fault_and_the_phase() {
    let url = "v=1&seed=7&clients=4&load=0.2&act=300.cut.0-12";
    assert_eq!(
        stall_text(&simulate(url, 500)).unwrap(),
        "R0 is cut off from R1 and R2. Timeout: R1 and R2 are waiting for a heartbeat from R0."
    );
}

#[test]
fn unopened_topic_partition_names_the_op_that_it_waits_for() {
    let url = "v=1&plane=mixed&load=0&act=20.write.c0.meta_90.filter.012to012.Commit_95.create.c0";
    let sim = simulate(url, 200);
    let text = diagnose(sim.simulator(), sim.groups()[2]).text;
    assert!(text.starts_with("No replica has opened"), "{text}");
    assert!(text.contains("the commit of op 3,"), "{text}");
}

#[test]
fn heavy_faults_rarely_report_a_stall() {
    for seed in 7..12 {
        let url = format!("v=1&seed={seed}&clients=4&faults=heavy&load=0.2");
        let mut sim = simulation_from_url(&url);
        let mut stalls = 0;
        let mut was_stalled = false;
        for _ in 0..3_000 {
            sim.advance_ticks(1);
            let is_stalled = stall_text(&sim).is_some();
            stalls += u32::from(is_stalled && !was_stalled);
            was_stalled = is_stalled;
        }
        assert!(stalls <= 4, "seed {seed}: {stalls}");
    }
}

#[test]
fn one_slow_client_is_not_a_stall() {
    let mut sim = simulation_from_url("v=1&seed=7&clients=4&load=0.2&act=300.cut.c3-012");
    let stalled_ticks = count_stalled_ticks(&mut sim, 1_500);
    assert!(stalled_ticks <= 5, "{stalled_ticks}");
}

#[test]
fn stall_reason_uses_the_mutated_quorum_size() {
    let url = "v=1&seed=7&replicas=5&act=300.crash.0_300.crash.1_300.crash.2&at=700";
    let needs = |mutations| {
        let mut run = decode(url).unwrap();
        run.mutations = mutations;
        let mut sim = simulation_from_run(run);
        sim.advance_ticks(700);
        stall_text(&sim).unwrap()
    };
    let unmutated = needs(Mutations::NONE);
    assert!(
        unmutated.ends_with("a view change needs 3 of 5 replicas and can get only 2."),
        "{unmutated}"
    );
    let fewer = needs([Mutation::SmallViewQuorum].into_iter().collect());
    assert!(!fewer.contains("a view change needs"), "{fewer}");
}

#[test]
fn skipped_merge_is_not_reported_as_a_merge() {
    let url = "v=1&seed=41&load=0.000312&mutations=M08\
        &act=250.mute.1-02_1139.crash.1_1446.restart.1_2022.crash.0_2023.restart.0";
    let mut sim = simulation_from_url(url);
    sim.advance_ticks(2_545);
    let rows = sim.record().recorder().rows(0, usize::MAX, 3);
    let rows = rows
        .iter()
        .filter(|it| it.group == Some(sim.selected_group()));
    let merges = rows.filter(|it| it.text.contains("merge") || it.text.starts_with("kept op"));
    assert_eq!(
        Vec::from_iter(merges.map(|it| &it.text)),
        ["skipped the merge for view 1 and kept its own log: head op 1"]
    );
}

/// Each mutation with a phrase that appears in the event log only under that mutation.
const MUTATION_PHRASES: &[(Mutation, &str)] = &[
    (
        Mutation::SmallViewQuorum,
        "with the quorum lowered from 3 to 2",
    ),
    (
        Mutation::TruncateOnOneNack,
        "although it may have been committed",
    ),
    (Mutation::SkipLogViewPersist, "this view's log_view is not"),
    (
        Mutation::AckBeforeSync,
        "the write has started but is not durable yet",
    ),
    (Mutation::SkipClusterSizeCheck, "R0's turn of 3 replicas"),
    (
        Mutation::AckOutOfOrder,
        "it is durable, but an earlier op is not",
    ),
    (Mutation::CountDuplicateAcks, "counted a duplicate ack"),
    (Mutation::CountDuplicateAcks, "an ack that should not count"),
    (Mutation::CountStaleAcks, "stale ack for op"),
    (Mutation::DiscardEntriesBelowHead, "although its log lacks"),
    (
        Mutation::ServeOnlyExecutedOps,
        "executed the entries that it",
    ),
    (Mutation::TruncateOnNewerView, "without having seen its log"),
    (Mutation::TruncateOnNewerView, "without knowing whether"),
    (Mutation::IgnoreStartViewHeaders, "kept its own conflicting"),
    (
        Mutation::NewGroupInheritsView,
        "in the metadata group's view with",
    ),
    (Mutation::ViewChangeOnOneVote, ": 1 of 1"),
    (Mutation::AckFromPageCache, "without an fsync"),
    (Mutation::AckFromPageCache, "but was not fsynced"),
];

#[test]
fn event_text_reflects_disabled_rules() {
    for &(mutation, reason) in MUTATION_PHRASES {
        let mutant = MUTANTS.iter().find(|mutant| mutant.mutation == mutation);
        let mutant = mutant.expect("every mutation has a scenario");
        let count = |mutations| {
            let mut sim = simulation_from_run(mutant.story_run(mutations));
            sim.advance_ticks(2_700);
            let record = sim.record();
            let replicas = sim.run().cluster.replicas;
            let rows = record.recorder().rows(0, usize::MAX, replicas);
            rows.iter().filter(|row| row.text.contains(reason)).count()
        };
        assert!(count(mutant.mutations()) > 0, "{mutation:?}: {reason}");
        assert_eq!(count(Mutations::NONE), 0, "{mutation:?}: {reason}");
    }
}

#[test]
fn a_client_on_the_minority_side_stalls_only_itself() {
    let mut sim = simulate("v=1&clients=2&act=100.cut.0c0-12c1", 2_900);
    assert_eq!(count_stalled_ticks(&mut sim, 200), 0);
    let text = diagnose(sim.simulator(), sim.selected_group()).text;
    assert!(text.ends_with(". Only C0 is stalled."), "{text}");
    let faults = crate::diagnosis::faults::active_faults(sim.simulator());
    let undos = Vec::from_iter(faults.iter().map(|it| it.undo.join("_")));
    assert_eq!(undos, ["join.0c0-12c1"]);
}

#[test]
fn a_stranded_client_is_not_the_only_one_while_another_still_waits() {
    let url = "v=1&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=169.cut.0c0-12_200.send.c0.pear";
    let (mut sim, mut both, mut alone) = (simulate(url, 600), 0, 0);
    for _ in 0..300 {
        sim.tick();
        let text = diagnose(sim.simulator(), sim.selected_group()).text;
        let waiting = sim.outages().iter().filter(|it| !it.is_answered).count();
        if text.contains("C0 is stalled.") {
            let is_alone = text.ends_with(" Only C0 is stalled.");
            assert_eq!(is_alone, waiting == 1, "{text}");
            assert!(
                is_alone || text.ends_with(" C1 is still waiting for a reply."),
                "{text}"
            );
            (both, alone) = (both + waiting - 1, alone + usize::from(is_alone));
        }
    }
    assert!(both > 0 && alone > 0, "{both}, {alone}");
}

/// Only R0 knows that op 24 is committed, so a new primary commits it again although no disk has space.
#[test]
fn a_backup_that_missed_a_commit_can_still_get_a_quorum_for_it() {
    let url = "v=1&seed=5001614&replicas=3&clients=3&faults=heavy&load=0&retry-to=all\
        &act=163.load.500000_163.fill.0_163.fill.1_163.fill.2_656.load.500000_656.fill.1";
    let sim = simulate(url, 940);
    let text = diagnose(sim.simulator(), sim.selected_group()).text;
    assert!(!text.contains("No quorum"), "{text}");
}

#[test]
fn a_liveness_violation_says_once_what_is_awaited() {
    for (url, endings) in [
        (
            "story=a32&mutations=M37",
            &["”. R0 has 1 of the 2 acks that op 3 needs."; 2][..],
        ),
        ("story=m55&mutations=M55", &["from memory”."]),
        ("story=a52&mutations=M42", &["during state transfer”."]),
    ] {
        let mut sim = simulate(&format!("v=1&{url}"), 0);
        assert!(
            sim.run_until(40_000, |it| it.check_invariants().is_err()),
            "{url}"
        );
        for (index, ending) in endings.iter().enumerate() {
            if index > 0 {
                sim.quiesce();
            }
            let summary = sim
                .record()
                .oracles
                .violations()
                .last()
                .unwrap()
                .summary
                .clone();
            assert!(summary.ends_with(ending), "{summary}");
        }
    }
}

#[test]
fn destroyed_ops_add_to_those_that_a_view_has_dropped() {
    let url = "v=1&load=0&durability=replicated&do=0.warm.1_a20.slow.0.1000_a0.slow.1.1000_a0.slow.2.1000_a0.write.c0\
        _a30.crash.0_a0.crash.1_a0.crash.2_a0.slow.0.1_a0.slow.1.1_a0.slow.2.1_a1.restart.0_a0.restart.1_a0.restart.2\
        _a2000.write.c0_a1000.crash.0_a0.crash.1_a0.crash.2_a0.wipe.0_a0.wipe.1_a0.wipe.2";
    let lost =
        |sim: &Simulation| Vec::from_iter(sim.simulator().losses().iter().map(|it| it.1.count));
    assert_eq!(lost(&simulate(url, 3_000)), [1]);
    let mut sim = simulate(url, 4_000);
    assert_eq!(lost(&sim), [4]);
    sim.quiesce();
    assert_eq!(lost(&sim), [4]);
}

#[test]
fn a_stall_says_why_a_replica_is_silent() {
    for (script, expected) in [
        (
            "crash.2_a0.hang.1_a0.write.c0",
            "R1 is withholding the ack of op 3 until an fsync completes.",
        ),
        (
            "crash.2_a0.fill.1_a0.load.1000000",
            "R1 is withholding the ack of op 13 until the next checkpoint is durable.",
        ),
        (
            "crash.0_a0.hang.2_a0.write.c0",
            "R2 is withholding a DoViewChange until view 1 is durable.",
        ),
        (
            "crash.0_a0.hold.1to2.StartView_a0.write.c0_a600.hang.2_a0.release.1to2",
            "R2 is withholding acks until the log of view 1 is durable.",
        ),
    ] {
        let url = format!("v=1&load=0&slots=16&pipeline=4&do=0.warm.1_a20.{script}");
        let text = stall_text(&simulate(&url, 900)).unwrap();
        assert!(text.ends_with(expected), "{script}: {text}");
    }
}

#[test]
fn a_replicas_status_says_what_it_withholds_unless_that_is_routine() {
    let status = |script: &str| {
        let url = format!("v=1&load=0&slots=16&pipeline=4&do=0.warm.1_a20.{script}");
        let sim = simulate(&url, 900);
        inspect_replica(&sim, ReplicaId(2), sim.selected_group(), replica_blocker)
    };
    assert_eq!(
        status("crash.0_a0.hang.2").unwrap(),
        "R2 is withholding a DoViewChange until view 1 is durable."
    );
    assert_eq!(status("crash.1_a0.hang.2_a0.write.c0"), None);
}

#[test]
fn a_correct_replica_has_a_reason_for_each_withheld_ack() {
    let mut reasons = Vec::new();
    for settings in [
        "",
        "&durability=replicated",
        "&slots=16&pipeline=4&slow=0.01",
    ] {
        let url = format!(
            "v=1&seed=7&clients=4&faults=heavy&load=0.5&crash=0.003&restart=0.02{settings}"
        );
        let mut sim = simulation_from_url(&url);
        for _ in 0..3_000 {
            sim.advance_ticks(1);
            let (group, all) = (sim.selected_group(), ReplicaSet::first(3));
            inspect_running(sim.simulator(), group, all, &mut |_, replica| {
                if let Some(Withheld::Ack(_, reason)) = withheld(replica)
                    && !reasons.contains(&reason)
                {
                    reasons.push(reason);
                }
            });
        }
    }
    assert!(!reasons.contains(&AckDelay::Unknown), "{reasons:?}");
    assert!(reasons.contains(&AckDelay::Fsync), "{reasons:?}");
    assert!(reasons.contains(&AckDelay::Checkpoint), "{reasons:?}");
}

#[test]
fn clients_are_said_to_evict_each_other_only_after_evictions_in_the_trace() {
    use crate::diagnosis::Kind;
    use crate::trace::EventKind;
    use vsr::events::protocol::ProtocolEvent;

    let mut checked = 0;
    for seed in 1..=24 {
        let (clients, sessions) = (2 + seed % 7, 1 + seed % 5);
        let faults = ["none", "heavy", "chaos"][seed % 3];
        let url =
            format!("v=1&seed={seed}&faults={faults}&load=1&clients={clients}&sessions={sessions}");
        let mut sim = simulation_from_url(&url);
        for _ in 0..10 {
            sim.advance_ticks(60);
            let blocker = diagnose(sim.simulator(), sim.selected_group()).blocker;
            let Some(blocker) = blocker.filter(|it| it.kind == Kind::Evicted) else {
                continue;
            };
            let mut evicted = Vec::from_iter(sim.events().filter_map(|event| {
                match event.kind {
                    EventKind::Noted {
                        note: ProtocolEvent::SessionEvicted { client, session },
                        ..
                    } => blocker
                        .text()
                        .contains(&format!("C{client} "))
                        .then_some(session),
                    _ => None,
                }
            }));
            evicted.sort_unstable();
            evicted.dedup();
            assert!(evicted.len() > 1 && clients > sessions, "{}", sim.link());
            assert!(blocker.text().ends_with(&format!(
                "keeps losing its session, in a table of {sessions}."
            )));
            checked += 1;
        }
    }
    assert!(checked >= 10, "{checked}");
}
