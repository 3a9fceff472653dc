//! Whole runs in which the liveness checks must scale with timeouts, latency and loss.

use std::collections::BTreeSet;
use std::mem::discriminant;

use vsr::events::host::HostEvent;
use vsr::events::protocol::{EnterCause, LeaveCause, ProtocolEvent};
use vsr::ids::GROUP_PARTITION_0;

use crate::diagnosis::diagnose;
use crate::oracle::Invariant;
use crate::run::{Simulation, VerdictKind};
use crate::testing::{
    assert_verdict, filter_map_events, recorded_protocol_events, simulate, simulate_and_quiesce,
    simulate_to_convergence,
};
use crate::trace::EventKind;

fn violated(url: &str, ticks: u32) -> Vec<Invariant> {
    let violations = simulate(url, ticks).violations();
    let mut invariants: Vec<_> = violations.iter().map(|it| it.property).collect();
    invariants.dedup();
    invariants
}

fn suspensions(sim: &Simulation, invariant: Invariant) -> Vec<&'static str> {
    let all = sim.suspensions().into_iter();
    all.filter(|it| it.invariant == invariant)
        .map(|it| it.reason)
        .collect()
}

#[test]
fn an_outage_is_found_despite_short_timeouts_and_latency() {
    for settings in [
        "heartbeat-wait=100&act=",
        "regions=3&region-latency=60&act=",
        "act=1.delay.1to2.80_",
    ] {
        let url = format!("v=1&{settings}200.mute.12-0");
        assert_eq!(violated(&url, 30_000), [], "{url}");
        let found = violated(&format!("{url}&mutations=M37"), 30_000);
        assert_eq!(found, [Invariant::Availability], "{url}");
    }
}

#[test]
fn an_outage_is_found_within_a_default_run_or_the_verdict_says_that_it_was_not_judged() {
    let url = "v=1&mutations=M37&act=200.mute.12-0_9999.heal";
    assert_eq!(violated(url, 4_000), [Invariant::Availability]);
    let verdict = simulate_and_quiesce(&format!("{url}&loss=0.05"), 10_000)
        .verdict()
        .text;
    let expected =
        "seconds for a reply, but availability (I16) was not judged: packets were being lost";
    assert!(
        verdict.contains("C0 waited at least ") && verdict.ends_with(expected),
        "{verdict}"
    );
}

#[test]
fn a_pause_does_not_revive_a_vote_that_had_expired() {
    let url = "v=1&mutations=M20&act=100.filter.0to1.Commit-Prepare_700.heal_3000.filter.0to2.Commit-Prepare";
    for pause in ["", "_3400.pause.2_3401.resume.2"] {
        assert_eq!(
            violated(&format!("{url}{pause}"), 4_500),
            [Invariant::StablePrimary],
            "{pause}"
        );
    }
}

#[test]
fn a_needless_view_change_is_found_despite_latency_and_loss() {
    for settings in [
        "loss=0.1",
        "regions=3&region-latency=60",
        "heartbeat-wait=100",
    ] {
        let url = format!("v=1&{settings}&act=500.mute.0-2");
        assert_eq!(violated(&url, 2_000), [], "{url}");
        let found = violated(&format!("{url}&mutations=M36"), 2_000);
        assert_eq!(found, [Invariant::StablePrimary], "{url}");
    }
}

#[test]
fn votes_buffered_until_a_group_is_created_may_depose_its_primary() {
    assert_eq!(violated("v=1&seed=20239&faults=swarm-4", 2_410), []);
}

#[test]
fn a_wipe_does_not_excuse_an_endless_state_transfer() {
    let url = "v=1&clients=8&delay-mean=2&load=0&retry=20&slots=24&state-chunk=16&retention=512\
        &do=0.warm.1_a0.crash.2_a0.load.1000000_when-commit-300.wipe.2_a0.restart.2";
    assert_eq!(violated(url, 4_000), []);
    let found = violated(&format!("{url}&mutations=M42"), 4_000);
    assert_eq!(found, [Invariant::RepairProgress]);
}

#[test]
fn delayed_heartbeats_of_a_crashed_primary_extend_the_reply_deadline() {
    let sim = simulate_to_convergence(
        "v=1&load=0&capacity=256&view-change-wait=60&abdicate=100&probe=10&retry=10&do=0.warm.1\
         _a0.delay.0to12.400_a100.delay.0to12.800_a100.delay.0to12.1200_a100.delay.0to12.1600\
         _a100.delay.0to12.2000_a2500.crash.0_a0.write.c0",
        6_000,
    );
    assert_eq!(sim.totals().replies, 2, "the write is answered");
}

#[test]
fn a_livelock_from_a_short_timeout_is_an_expected_stall_that_names_it() {
    let url = "v=1&regions=3&region-latency=100&view-change-wait=3&act=500.crash.0_600.restart.0";
    let reason =
        "view-change-wait=3 is below the checks' minimum of 79 for a round trip of 2.1 seconds";
    let sim = simulate(url, 3_000);
    let diagnosis = diagnose(sim.simulator(), GROUP_PARTITION_0);
    assert!(diagnosis.context.contains(reason), "{diagnosis:?}");
    assert_eq!(suspensions(&sim, Invariant::Availability), ["timeouts"]);
    assert_eq!(sim.suspensions()[0].text, reason);
    let sim = simulate_and_quiesce(url, 3_000);
    assert_verdict(&sim, VerdictKind::Excused);
    assert!(sim.verdict().text.contains(reason), "{:?}", sim.verdict());
}

#[test]
fn timeouts_are_not_blamed_for_a_distant_client_or_one_slow_link() {
    for settings in [
        "client-regions=b&region-latency=100&act=",
        "act=1.delay.0to1.900_",
    ] {
        let url = format!("v=1&heartbeat-wait=100&{settings}1000.crash.0");
        let sim = simulate(&url, 1_050);
        let diagnosis = diagnose(sim.simulator(), GROUP_PARTITION_0);
        assert!(!diagnosis.context.contains("minimum"), "{diagnosis:?}");
        let sim = simulate_to_convergence(&url, 1_050);
        assert_eq!(
            sim.simulator()
                .current_settings()
                .knobs
                .heartbeat_wait_ticks,
            100
        );
    }
}

#[test]
fn suspensions_are_reported_with_their_reason_and_length() {
    assert_eq!(simulate("v=1", 3_000).suspensions(), []);
    let sim = simulate("v=1&loss=0.05", 3_000);
    assert_eq!(suspensions(&sim, Invariant::Availability), ["packet-loss"]);
    let sim = simulate("v=1&load=1&act=100.crash.1_100.crash.2", 900);
    assert_eq!(suspensions(&sim, Invariant::Availability), ["no-quorum"]);
    assert!((784..=816).contains(&sim.suspensions()[0].ticks));
    let sim = simulate("v=1&load=1&act=100.cut.c0-1_100.cut.c0-0", 900);
    assert_eq!(
        suspensions(&sim, Invariant::Availability),
        ["client-cut-off"]
    );
    let sim = simulate("v=1&act=100.crash.0", 1_000);
    assert_eq!(
        suspensions(&sim, Invariant::StablePrimary),
        ["no-primary", "valid-votes"]
    );
}

#[test]
fn a_suspension_is_current_only_while_its_reason_applies() {
    let link = "v=1&load=1&act=100.crash.1_100.crash.2_900.restart.1_900.restart.2";
    for (ticks, is_current) in [(800, true), (2_000, false)] {
        let all = simulate(link, ticks).suspensions();
        let no_quorum = all.iter().find(|it| it.reason == "no-quorum").unwrap();
        assert_eq!(no_quorum.is_current, is_current, "at tick {ticks}");
    }
}

/// R1 creates a group late, and leaves view 0 in that tick because of the votes that it had buffered.
#[test]
fn votes_buffered_for_a_new_group_are_a_reason_to_leave_its_view() {
    let url = "v=1&seed=80011341&faults=swarm-4&plane=lifecycle&ack-quorum-ratio=1&durability=replicated\
        &replication-quorum=2&act=1095.write.c0.queued_1095.heal_1095.fill.1.off_1095.settle";
    let sim = simulate(url, 1_238);
    assert_eq!(sim.violations(), []);
    let mut created = BTreeSet::new();
    let left_at_once = sim.events().any(|event| {
        let EventKind::Noted {
            replica,
            group,
            note,
        } = event.kind
        else {
            return false;
        };
        let key = (event.tick, replica, group);
        if matches!(note, ProtocolEvent::Hosting(HostEvent::Created)) {
            created.insert(key);
        }
        matches!(
            note,
            ProtocolEvent::ViewEntered {
                cause: EnterCause::Votes { .. },
                ..
            }
        ) && created.contains(&key)
    });
    assert!(
        left_at_once,
        "no replica left a group's view in the tick that created it"
    );
}

/// Views 2 to 8 fail because only R1, which is down, has op 9 intact. The next two views succeed.
#[test]
fn views_that_an_expected_stall_caused_are_no_burst() {
    let url = "v=1&seed=90043580&replicas=4&clients=8&delay-mean=1&load=0&retry=15&heartbeat=100&heartbeat-wait=320\
        &view-change-wait=200&vote-resend=28&vote-expiry=504&prepare-resend=50&abdicate=500&probe=104&probe-attempts=4\
        &repair-retry=200&pipeline=4&tear=0.5&clock-offset-max=3600000&clock-drift-max=10000&ack-quorum-ratio=0&mesh=8\
        &retry-to=all&act=31.mute.0-123_31.write.c0.to0_352.join.0-123_364.cut.01-23_364.write.c3.to1_495.join.01-23\
        _495.crash.1_495.crash.0_497.misdirect.0.op10.op9_498.restart.0_2671.restart.1_2671.load.1000000\
        _2671.write.c0.to0_3131.load.0_3131.slow.1.4_3144.kill.1_3145.slow.1.1_3145.restart.1";
    let sim = simulate(url, 3_200);
    assert_eq!(sim.violations(), []);
    let started = filter_map_events(&sim, |event| match event.kind {
        EventKind::Noted {
            group: GROUP_PARTITION_0,
            note: ProtocolEvent::ViewStarted { view, .. },
            ..
        } => Some(view.0),
        _ => None,
    });
    assert_eq!(started, [1, 9, 10]);
}

#[test]
fn a_single_replica_keeps_its_view_however_long_its_disk_takes() {
    let timeouts = "heartbeat=7&heartbeat-wait=63&prepare-resend=4&probe=13&repair-retry=13";
    for case in [
        "abdicate=1",
        "abdicate=5",
        "abdicate=50&act=500.slow.0.50_1500.slow.0.1",
    ] {
        let url = format!("v=1&replicas=1&load=0.003&{timeouts}&{case}");
        let sim = crate::testing::simulate(&url, 3_000);
        assert_eq!(sim.violations(), [], "{case}");
        assert_eq!(sim.totals().view_changes, 0, "{case}");
    }
}

#[test]
fn a_vote_quotes_the_timeout_that_its_timer_was_started_with() {
    for (case, expected) in [
        (
            "heartbeat-wait=100&act=100.crash.0_130.set.heartbeat-wait.400",
            LeaveCause::PrimarySilent { ticks: 100 },
        ),
        (
            "heartbeat-wait=100&view-change-wait=80&act=100.crash.0_100.crash.1_230.set.view-change-wait.400",
            LeaveCause::ViewChangeTooLong { ticks: 80 },
        ),
    ] {
        let url = format!("v=1&seed=1&heartbeat=10&view-change-quorum=1&{case}");
        let events = recorded_protocol_events(&simulate(&url, 900));
        let first = events.iter().find_map(|it| match it.note {
            ProtocolEvent::LeaveVoted { cause, .. } => {
                (discriminant(&cause) == discriminant(&expected)).then_some(cause)
            }
            _ => None,
        });
        assert_eq!(first, Some(expected), "{case}");
    }
}

#[test]
fn a_rebuild_may_wait_for_a_slow_backup_whose_response_it_needs() {
    let url = "v=1&load=0.01&capacity=256&heartbeat=14&heartbeat-wait=63&view-change-wait=32&probe=26\
        &repair-retry=13&act=100.delay.2to1.1500_110.crash.1_120.wipe.1_130.restart.1";
    let sim = simulate(url, 2_500);
    assert_eq!(sim.violations(), []);
    assert_eq!(sim.totals().rebuilds, 2);
}

/// Asserts that the run has a view change after `tick`, which I19 accepts.
fn assert_primary_is_rightly_deposed(url: &str, tick: u32) {
    use vsr::message::Message;
    let sim = simulate(url, tick + 20);
    assert_eq!(sim.violations(), []);
    let logs_sent = filter_map_events(&sim, |event| match &event.kind {
        EventKind::Sent { frame, .. } if matches!(frame.message, Message::DoViewChange(_)) => {
            Some(event.tick.0)
        }
        _ => None,
    });
    assert!(logs_sent.last() >= Some(&u64::from(tick)), "{logs_sent:?}");
}

#[test]
fn copy_of_a_vote_counts_although_it_overtakes_the_original() {
    let url = "v=1&seed=16014404&clients=8&heartbeat=7&heartbeat-wait=20&prepare-resend=4&plane=consumer\
        &durability=replicated&act=22.delay.01to2.14_22.delay.2to01.14_43.delay.2to01.0_43.mute.0-1_51.dup.2to0.19";
    assert_primary_is_rightly_deposed(url, 58);
}

#[test]
fn an_abdication_names_what_the_primary_waited_for() {
    for (settings, script, expected) in [
        (
            "replicas=5",
            "mute.234-0_a0.write.c0",
            "op 3 to commit: it was acked by R0 and R1, and the quorum is 3",
        ),
        ("replicas=3", "fill.0_a0.load.1000000", "a checkpoint"),
        (
            "replicas=3",
            "hang.0_a0.crash.2_a0.wipe.2_a1.restart.2",
            "its disk: it cannot answer a wiped replica",
        ),
        (
            "replicas=4&members=012",
            "mute.12-0_a0.members.013",
            "change the members: it can count on R0, and the quorum is 2",
        ),
    ] {
        let url = format!("v=1&load=0&abdicate=120&probe=10&{settings}&do=0.warm.1_a20.{script}");
        let sim = simulate(&url, 1_000);
        let rows = sim.record().recorder().rows(0, usize::MAX, 3);
        let abdication = rows.iter().position(|it| it.text.starts_with("abdicated"));
        let cause = &rows[abdication.expect(&url) - 1].text;
        assert!(cause.contains(expected), "{url}: {cause}");
    }
}

#[test]
fn raising_the_abdication_timeout_applies_to_the_running_timer() {
    let abdication = |change: &str| {
        let url =
            format!("v=1&load=0&abdicate=200&do=0.warm.1_a20.mute.12-0_a0.write.c0_a150.{change}");
        let sim = simulate(&url, 1_200);
        assert_eq!(sim.violations(), []);
        let ticks = filter_map_events(&sim, |event| match &event.kind {
            EventKind::Noted {
                note: ProtocolEvent::Abdicated { .. },
                ..
            } => Some(event.tick.0),
            _ => None,
        });
        ticks[0]
    };
    assert_eq!(
        abdication("set.abdicate.600"),
        abdication("set.abdicate.200") + 600
    );
}

#[test]
fn raising_the_abdication_timeout_does_not_make_an_abdication_needless() {
    let url =
        "v=1&load=0&abdicate=200&do=0.warm.1_a20.mute.12-0_a0.write.c0_a300.set.abdicate.5000";
    assert_primary_is_rightly_deposed(url, 750);
}

#[test]
fn a_lowered_abdication_timeout_applies_to_a_primary_that_is_already_stalled() {
    let url = "v=1&clients=2&abdicate=90000&act=100.mute.12-0_500.set.abdicate.1000";
    assert_eq!(simulate(url, 5_000).violations(), []);
}

/// R0 adopts view 2 from a relay that knows more commits than the primary, R2, does.
#[test]
fn a_backup_acks_an_executed_op_below_the_log_that_it_adopted() {
    let url = "v=1&seed=21018829&replicas=5&clients=3&partitions=3&delay-mean=1&load=0.00125&heartbeat=15&heartbeat-wait=60\
        &vote-resend=7&prepare-resend=4&probe=13&repair-retry=13&pipeline=2&plane=lifecycle&offset-quorum=0.5\
        &act=61.load.1000000_341.load.0_341.filter.01234to01234.Commit_465.filter.01234to01234.PrepareOk-Commit\
        _465.cut.0-1234_523.filter.01234to01234.none_523.join.0-1234_523.cut.012-34";
    assert_eq!(simulate(url, 1_600).violations(), []);
}

/// R2 gets a copy of R6's old ClaimIncarnation between R6's StartView and its first heartbeat.
#[test]
fn a_late_rebuild_request_does_not_depose_the_rebuilt_primary() {
    let url = "v=1&seed=21056696&replicas=7&clients=8&delay-mean=1&load=0&heartbeat=14&heartbeat-wait=38&view-change-wait=13&\
        vote-resend=7&vote-expiry=63&prepare-resend=8&probe=13&pipeline=4&slots=16&shards=4&durability=replicated&\
        replication-quorum=6&act=21.delay-packet.0to3.11.2000000_21.delay-packet.0to4.11.2000000_\
        21.delay-packet.0to5.12.2000000_31.write.c1.to0_37.delay-packet.0to4.25.2000000_\
        38.delay-packet.0to3.21.2000000_49.crash.6_49.write.c0.to0_50.wipe.6_50.dup.c0to0.2_51.restart.6_\
        53.write.c1.to0_57.dup.6to2.1_57.delay-packet.6to2.1.2000000_95.cut.0-123456_\
        95.filter.0123456to012345.StartView_124.delay-packet.1to3.3.2000000_134.delay-packet.1to6.8.2000000_\
        135.delay-packet.1to0.24.2000000_148.delay-packet.2to6.18.2000000_155.join.0-123456_\
        155.filter.0123456to012345.none_158.crash.0_158.crash.1_158.crash.2_158.crash.3_158.crash.4_158.crash.5_\
        160.restart.0_160.restart.1_160.restart.2_160.restart.3_160.restart.4_160.restart.5_169.dup.1to0.24_\
        224.dup.6to2.1_256.mute.6-5";
    assert_eq!(simulate(url, 400).violations(), []);
}

#[test]
fn a_respawned_client_may_be_given_the_sessions_of_its_predecessors() {
    let url = "v=1&seed=5028&replicas=5&clients=8&delay-mean=1&load=0&retry=3&heartbeat=7&heartbeat-wait=20&prepare-resend=4\
        &probe=13&pipeline=4&slots=16&sessions=7&retry-to=all&act=9.dup.0toc0.1_9.delay-packet.0toc0.1.2000000_11.respawn.c0\
        _11.write.c0.queued_12.delay-packet.2to0.6.2000000_24.dup.0toc0.3_24.delay-packet.0toc0.3.2000000_36.respawn.c0\
        _57.delay-packet.0toc0.7.2000000_58.crash.3_61.dup.0toc0.1_73.load.1000000_99.respawn.c0_100.dup.0toc0.1\
        _101.dup.0toc0.3_104.dup.0toc0.7_107.respawn.c0_107.write.c0.queued_108.dup.0toc0.1_109.dup.0toc0.3_111.dup.0toc0.7";
    let sim = simulate(url, 200);
    let losses = filter_map_events(&sim, |event| match event.kind {
        EventKind::SessionLost { client, .. } => (client.0 == 0).then_some(()),
        _ => None,
    });
    assert!(losses.len() >= 4, "{losses:?}");
    assert_eq!(sim.violations(), []);
}
