//! Tests of what `sweep --all` draws, and that its runs replay and find bugs.

use std::ops::RangeInclusive;

use vsr::events::protocol::{ProtocolEvent, SnapshotEvent};
use vsr::events::reason::Ignored;
use vsr::ids::{GroupId, Process, ReplicaId};
use vsr::kind::MessageKind;
use vsr::machine::metadata::Command;
use vsr::message::{Message, Operation, Rejection};

use super::*;
use crate::command::{Flag, RunFlags};
use crate::fuzz::FuzzRun;
use crate::scenario::{Plane, Setting, Verb, decode, encode};
use crate::testing::{PlantedBug, filter_map_events, simulation_from_url};
use crate::trace::{EventKind, Recorder, Recording};

fn flags(given: &[(Flag, &str)]) -> RunFlags {
    let mut flags = RunFlags::default();
    for &(flag, value) in given {
        flags.add(flag, value);
    }
    flags
}

fn fuzzed(flags: &RunFlags, strategy: &'static SweepStrategy, seed: u64) -> (Plan, FuzzRun) {
    let (plan, phases) = flags.to_plan(strategy, seed).unwrap();
    let recorder = Recorder::new(Recording::Nothing, 0);
    let mut run = FuzzRun::begin(plan.run.clone(), phases, recorder).unwrap();
    run.follow(&plan);
    while !run.advance() {}
    (plan, run)
}

#[test]
fn every_strategy_draws_every_configuration_with_safe_quorums() {
    for strategy in SweepStrategy::all() {
        let runs = Vec::from_iter((0..1_500).map(|seed| strategy.plan(seed, None).run));
        for run in &runs {
            assert_eq!(decode(&encode(run)).as_ref(), Ok(run));
            assert!(!run.has_unsafe_quorums(), "{}", encode(run));
        }
        for dimension in &DIMENSIONS {
            for (index, class) in dimension.classes.iter().enumerate() {
                let is_drawn = runs.iter().any(|run| dimension.class_of(run) == index);
                assert!(is_drawn, "{}: {}={class}", strategy.name, dimension.name);
            }
        }
    }
}

#[test]
fn runs_with_logins_often_have_the_metadata_workload() {
    let workloads = (0..3_000).map(|seed| GENERAL.plan(seed, None).run.workload);
    let with_logins = Vec::from_iter(workloads.filter(|it| it.shell));
    let changes_users = with_logins
        .iter()
        .filter(|it| it.plane == Plane::Metadata && it.load_per_million > 0);
    let (have, all) = (changes_users.count(), with_logins.len());
    assert!(all < 3 * have && have < all, "{have} of {all}");
}

#[test]
fn classes_are_named_like_the_values_of_their_setting() {
    for name in ["durability", "retry-to", "plane", "shell"] {
        let setting = Setting::from_name(name).unwrap();
        let values = Vec::from_iter(setting.range().map(|it| setting.text_for_link(it)));
        let dimension = DIMENSIONS.iter().find(|it| it.name == name).unwrap();
        assert_eq!(dimension.classes, values);
    }
}

#[test]
fn drawn_settings_give_way_to_flags() {
    for (flag, value, in_url) in [
        (Flag::Replicas, "2", "replicas=2"),
        (Flag::ReplicationQuorum, "4", "replication-quorum=4"),
        (Flag::Set, "view-change-quorum=1", "view-change-quorum=1"),
        (Flag::Set, "heartbeat=999", "heartbeat=999"),
        (Flag::Set, "pipeline=64", "pipeline=64"),
        (Flag::Set, "delay-min=20", "delay-min=20"),
    ] {
        for seed in 0..300 {
            let strategy = SweepStrategy::for_seed(seed);
            let (plan, _) = flags(&[(flag, value)]).to_plan(strategy, seed).unwrap();
            let url = encode(&plan.run);
            let (key, expected) = in_url.split_once('=').unwrap();
            let size = plan.run.cluster.replicas.into();
            let found = Setting::from_name(key).map_or(size, |it| it.read(&plan.run));
            assert_eq!(found.to_string(), expected, "{url}");
            assert!(!plan.run.has_unsafe_quorums(), "{url}");
        }
    }
}

#[test]
fn the_url_replays_without_the_fuzzer() {
    for strategy in SweepStrategy::all() {
        for seed in 1..=2 {
            let (_, run) = fuzzed(&RunFlags::default(), strategy, seed);
            let run = run.simulation();
            let mut replay = simulation_from_url(&run.link());
            replay.advance_to(run.cursor());
            assert_eq!(replay.hash(), run.hash(), "{}", run.link());
            assert_eq!(replay.violations(), run.violations());
        }
    }
}

#[test]
fn only_runs_that_do_not_end_idle_get_a_closing_write() {
    let mut endings = Vec::new();
    for seed in 1..=8 {
        let (plan, run) = fuzzed(&RunFlags::default(), &STRATEGIES[0], seed);
        let acts = &run.simulation().run().acts;
        let stops_load = acts.iter().any(|it| it.action.verb == Verb::Load(0));
        let writes = acts
            .iter()
            .any(|it| matches!(it.action.verb, Verb::Enqueue(_)));
        assert_eq!(stops_load, plan.pacing.ends_idle);
        assert!(writes || plan.pacing.ends_idle);
        endings.push(writes);
    }
    assert!(endings.contains(&true) && endings.contains(&false));
}

/// Asserts that a strategy fails with a rule disabled, on a seed that passes with it.
fn assert_finds(name: &str, mutation: &str, mut seeds: RangeInclusive<u64>) {
    let strategy = SweepStrategy::all().find(|it| it.name == name).unwrap();
    let verdict =
        |flags: &RunFlags, seed| fuzzed(flags, strategy, seed).1.simulation().verdict().kind;
    let mutated = flags(&[(Flag::Mutations, mutation)]);
    let is_found = |seed| {
        verdict(&mutated, seed).is_failure() && !verdict(&RunFlags::default(), seed).is_failure()
    };
    assert!(seeds.any(is_found), "{name} missed {mutation}");
}

#[test]
#[ignore = "soak"]
fn soak_late_messages_find_a_snapshot_of_lost_history() {
    assert_finds("late-messages", "M77", 1..=4_000);
}

#[test]
fn the_general_generator_finds_bugs_of_every_kind() {
    // Only about one seed in 250 finds M06, so its range starts near one.
    assert_finds("general", "M06", 550..=2_000);
    for mutation in ["M22", "M29", "M38", "M60"] {
        assert_finds("general", mutation, 1..=500);
    }
}

#[test]
fn the_general_generator_cuts_the_links_of_clients() {
    let cuts_a_client = |verb| match verb {
        Verb::Cut(links) => links.to.iter().any(|it| matches!(it, Process::Client(_))),
        _ => false,
    };
    assert!((1..=200).any(|seed| {
        let (_, run) = fuzzed(&RunFlags::default(), &GENERAL, seed);
        let acts = &run.simulation().run().acts;
        acts.iter().any(|it| cuts_a_client(it.action.verb))
    }));
}

#[test]
#[ignore = "soak"]
fn soak_a_sweep_finds_a_primary_that_serves_nobody_and_stays() {
    let fails = |seed, bug| {
        let mut plan = SweepStrategy::for_seed(seed).plan(seed, None);
        plan.run.planted.bug = bug;
        let recorder = Recorder::new(Recording::Nothing, 0);
        let mut run = FuzzRun::begin(plan.run.clone(), plan.phases(), recorder).unwrap();
        run.follow(&plan);
        while !run.advance() {}
        run.simulation().verdict().kind.is_failure()
    };
    for bug in [PlantedBug::IgnoresRetries, PlantedBug::RepeatsAreService] {
        let is_found = |seed| fails(seed, Some(bug)) && !fails(seed, None);
        assert!((1..=1_000).any(is_found), "{bug:?}");
    }
}

#[test]
fn the_general_generator_draws_an_own_client_with_and_without_spares() {
    for strategy in [&GENERAL, &MEMBERS] {
        let has_own = |seed| strategy.plan(seed, None).run.workload.has_own_client;
        assert!((1..=100).any(has_own), "{}", strategy.name);
    }
}

#[test]
fn the_operator_changes_members_and_partitions_and_wipes_retired_machines() {
    let wipes_a_removed_member = |seed| {
        let (plan, run) = fuzzed(&RunFlags::default(), &MEMBERS, seed);
        let (sim, count) = (run.simulation(), plan.run.cluster.replicas);
        assert!(!sim.verdict().kind.is_failure(), "{}", sim.link());
        let removed = plan
            .run
            .first_view()
            .members(count)
            .without(sim.simulator().needed_machines());
        let verbs = Vec::from_iter(sim.run().acts.iter().map(|it| it.action.verb));
        let mut last = verbs
            .iter()
            .rev()
            .take_while(|it| !matches!(it, Verb::Members(_)));
        last.any(|it| matches!(it, Verb::Wipe(machine) if removed.contains(*machine)))
            && verbs.iter().any(|it| matches!(it, Verb::Create(_)))
    };
    assert!((1..=1_000).any(wipes_a_removed_member));
}

#[test]
fn each_staged_strategy_finds_a_bug_of_its_kind() {
    // The range of a rare bug starts near the first seed that finds it.
    for (name, mutation, first_seed) in [
        ("rebuild", "M13", 1),
        ("reboot", "M74", 1),
        ("competing-logs", "M06", 65),
        ("outage", "M37", 115),
        ("late-messages", "M77", 1),
        ("late-messages", "M79", 1),
        ("competing-logs", "M05", 25),
        ("members", "M87", 1),
    ] {
        assert_finds(name, mutation, first_seed..=500);
    }
}

type Note = (ReplicaId, GroupId, ProtocolEvent);

/// A seed's run with all its events. It must pass.
fn recorded(strategy: &'static SweepStrategy, seed: u64) -> FuzzRun {
    let plan = strategy.plan(seed, Some(3));
    let recorder = Recorder::new(Recording::Everything, 1 << 20);
    let mut run = FuzzRun::begin(plan.run.clone(), plan.phases(), recorder).unwrap();
    run.follow(&plan);
    while !run.advance() {}
    let sim = run.simulation();
    assert_eq!(sim.violations(), [], "{}", sim.link());
    run
}

fn notes(strategy: &'static SweepStrategy, seed: u64) -> Vec<Note> {
    let run = recorded(strategy, seed);
    filter_map_events(run.simulation(), |event| match &event.kind {
        EventKind::Noted {
            replica,
            group,
            note,
        } => Some((*replica, *group, note.clone())),
        _ => None,
    })
}

/// Asserts that something happens in at least three of a strategy's first 30 seeds.
fn assert_is_common(strategy: &'static SweepStrategy, happens: fn(&[Note]) -> bool) {
    assert!(
        (1..=30)
            .filter(|&seed| happens(&notes(strategy, seed)))
            .nth(2)
            .is_some()
    );
}

#[test]
fn a_login_arrives_after_a_newer_one_as_another_user() {
    assert_is_common(&LOGINS, |notes| {
        let logins = Vec::from_iter(notes.iter().filter_map(|(replica, _, note)| match note {
            ProtocolEvent::LoginJudged(it) => {
                Some(((replica, it.login.client), it.login.number, it.answer.ok()?))
            }
            _ => None,
        }));
        let mut pairs = logins.windows(2);
        pairs.any(|it| it[0].0 == it[1].0 && it[0].1 > it[1].1 && it[0].2 != it[1].2)
    });
}

#[test]
fn a_user_is_deleted_while_a_client_is_logged_in_as_that_user() {
    assert_is_common(&LOGINS, |notes| {
        let (mut users, mut deleted) = (std::collections::BTreeMap::new(), Vec::new());
        notes.iter().any(|(replica, _, note)| {
            match note {
                ProtocolEvent::LoginJudged(it) => {
                    users.extend(it.answer.map(|user| ((replica, it.login.client), user)))
                }
                ProtocolEvent::Executed { prepare, .. } => {
                    if let Ok(Command::DeleteUser { user }) = Command::decode(&prepare.body) {
                        // Root cannot be deleted.
                        deleted.extend((user != vsr::machine::metadata::ROOT).then_some(user));
                    }
                }
                ProtocolEvent::RequestRejected {
                    client,
                    rejection: Rejection::NotLoggedIn,
                    ..
                } => {
                    return users
                        .get(&(replica, *client))
                        .is_some_and(|it| deleted.contains(it));
                }
                _ => {}
            }
            false
        })
    });
}

#[test]
fn a_deposed_primary_keeps_serving_a_stale_entry() {
    assert_is_common(&CATCH_UP, |notes| {
        let rejected = notes.iter().filter(|it| {
            matches!(
                it.2,
                ProtocolEvent::MessageIgnored {
                    kind: MessageKind::RepairPrepare,
                    reason: Ignored::OtherIdentity { .. },
                    ..
                }
            )
        });
        rejected.count() >= 5
    });
}

#[test]
fn a_source_loses_the_snapshot_that_is_being_fetched() {
    assert_is_common(&CATCH_UP, |notes| {
        let mut notes = notes.iter();
        notes.any(|it| {
            matches!(
                it.2,
                ProtocolEvent::MessageIgnored {
                    reason: Ignored::TargetGone,
                    ..
                }
            )
        })
    });
}

#[test]
fn a_registration_takes_an_op_that_a_lost_session_had() {
    assert_is_common(&LOST_SESSIONS, |notes| {
        // Only then does its header carry a session number.
        notes.iter().any(|it| match &it.2 {
            ProtocolEvent::Executed { prepare, .. } => {
                prepare.header.operation == Operation::Register && prepare.header.request.0 > 0
            }
            _ => false,
        })
    });
}

#[test]
fn a_request_for_an_unreplicated_offset_is_served_again_after_a_later_one() {
    let has_late_requests = |&seed: &u64| {
        let run = recorded(&OFFSETS, seed);
        let sim = run.simulation();
        let replies = filter_map_events(sim, |event| match &event.kind {
            EventKind::Sent {
                frame, copy: false, ..
            } => match &frame.message {
                Message::Reply(it) if it.op.0 == 0 && it.client.0 == 0 => Some(it.request),
                _ => None,
            },
            _ => None,
        });
        replies.windows(2).filter(|it| it[1] < it[0]).count() >= 3
    };
    assert!((1..=10).filter(has_late_requests).nth(2).is_some());
}

#[test]
fn a_replica_misses_a_view_change_during_its_state_transfer() {
    assert_is_common(&CATCH_UP, |notes| {
        let mut is_fetching = [false; 3];
        notes.iter().any(|(replica, _, note)| {
            let is_fetching = &mut is_fetching[usize::from(replica.0)];
            match note {
                ProtocolEvent::State(SnapshotEvent::TransferStarted { .. }) => *is_fetching = true,
                ProtocolEvent::State(SnapshotEvent::SnapshotWritten { .. }) => *is_fetching = false,
                ProtocolEvent::ViewEntered { .. } => *is_fetching = false,
                ProtocolEvent::LogAdopted { view, .. } => return *is_fetching && view.count() > 0,
                _ => {}
            }
            false
        })
    });
}
