//! A primary that serves nobody is replaced, and no other. Most runs are played on ten seeds.

use vsr::events::protocol::{LeaveCause, ProtocolEvent};
use vsr::ids::{GROUP_PARTITION_0, ReplicaId};

use crate::oracle::Invariant;
use crate::run::Simulation;
use crate::testing::{
    PlantedBug, act_and_run, assert_converges, filter_map_events, inspect_replica,
    recorded_protocol_events, simulate, simulate_with_bug,
};
use crate::trace::EventKind;

fn runs(settings: &str, ticks: u32) -> impl Iterator<Item = Simulation> {
    (1..=10).map(move |seed| simulate(&format!("v=1&seed={seed}&{settings}"), ticks))
}

fn view(sim: &Simulation) -> u32 {
    inspect_replica(sim, ReplicaId(1), GROUP_PARTITION_0, |it| it.view().count())
}

fn replies(sim: &Simulation) -> u64 {
    let client = &sim.simulator().clients()[0];
    client.connection(GROUP_PARTITION_0).unwrap().replies()
}

#[test]
fn a_primary_that_gets_no_request_is_replaced() {
    // It takes four rounds of the client's retries, of at least 500 ticks each.
    for (settings, ticks) in [
        ("act=200.mute.12c0-0", 2_400),
        ("act=200.cut.c0-0", 2_400),
        ("durability=replicated&act=200.mute.12c0-0", 2_400),
        ("offset-quorum=0&act=200.mute.12c0-0", 2_400),
        ("retry=20&act=200.cut.c0-0", 1_900),
        ("retry=1000&act=200.cut.c0-0", 11_200),
        ("replicas=5&act=200.mute.1234c0-0", 3_800),
        ("replicas=5&retry=100&act=200.cut.c0-0", 3_600),
        ("replicas=9&act=200.cut.c0-0", 7_000),
        ("replicas=9&retry-to=all&act=200.mute.12345678c0-0", 2_200),
        ("replicas=5&members=012&act=200.mute.1234c0-0", 3_800),
    ] {
        for mut sim in runs(&format!("load=0.2&{settings}"), 200 + ticks) {
            assert_eq!(view(&sim), 1, "{}", sim.link());
            let before = replies(&sim);
            assert!(
                sim.run_until(3_000, |sim| replies(sim) > before + 5) && view(&sim) == 1,
                "{}",
                sim.link()
            );
            assert_converges(&mut sim);
        }
    }
}

#[test]
fn a_client_does_not_depose_a_primary_that_serves_others_or_a_healthy_one() {
    for settings in [
        "clients=2&load=0.02&act=200.mute.c0-0",
        "clients=2&load=0.02&retry-to=all&retry=5&act=200.cut.c0-0",
        "load=0&act=200.mute.12c0-0",
        "load=0&do=0.warm.1_a20.write.c0.to1_a2000.write.c0.to1",
    ] {
        for sim in runs(settings, 6_000) {
            assert_eq!(
                (view(&sim), sim.violations()),
                (0, vec![]),
                "{}",
                sim.link()
            );
        }
    }
}

/// Each cluster's settings, and its replicas other than R0.
const CLUSTERS: [(&str, &str); 4] = [
    ("replicas=3", "12"),
    ("replicas=3&retry-to=all", "12"),
    ("replicas=5&retry=50", "1234"),
    ("replicas=9", "12345678"),
];

#[test]
fn a_client_that_heard_nobody_is_served_once_it_hears_a_quorum() {
    for (cluster, backups) in CLUSTERS {
        for mut sim in runs(
            &format!("{cluster}&load=0.2&act=200.mute.0{backups}-c0"),
            4_000,
        ) {
            // Whoever leads now stays unheard.
            let primary = sim.primary().unwrap_or(ReplicaId(0)).to_string();
            let others = format!("0{backups}").replace(&primary, "");
            let before = replies(&sim);
            act_and_run(&mut sim, &format!("join.{others}-c0"), 1);
            let is_served = sim.run_until(5_000, |sim| replies(sim) > before);
            assert!(is_served && sim.violations().is_empty(), "{}", sim.link());
        }
    }
}

#[test]
fn healing_or_two_lost_requests_depose_nobody() {
    for (cluster, backups) in CLUSTERS {
        let cut_off = |from, until| {
            format!(
                "load=0&do=0.warm.1_200.cut.c0-0_200.write.c0_{from}.cut.c0-{backups}_{until}.heal"
            )
        };
        let lost = "load=1&act=100.mute.c0-0_120.heal_690.mute.c0-0_720.heal_730.load.0";
        for (script, ticks) in [
            (cut_off(700, 6_300), 9_000),
            (cut_off(1_700, 3_300), 5_500),
            (lost.into(), 2_500),
        ] {
            for sim in runs(&format!("{cluster}&{script}"), ticks) {
                assert_eq!(
                    (view(&sim), sim.violations()),
                    (0, vec![]),
                    "{}",
                    sim.link()
                );
            }
        }
    }
}

#[test]
fn a_slow_client_is_served_despite_the_view_changes_that_it_causes() {
    for (settings, changes_views) in [
        ("act=200.delay.012toc0.1100", false),
        ("act=200.delay.012toc0.3000", true),
        ("replicas=5&retry-to=all&act=200.delay.01234toc0.5000", true),
        ("retry=20&act=200.delay.012toc0.19000", true),
    ] {
        for mut sim in runs(settings, 300) {
            let before = replies(&sim);
            sim.advance_ticks(21_000);
            assert_eq!(
                (view(&sim) > 0, replies(&sim) > before, sim.violations()),
                (changes_views, true, vec![]),
                "{}",
                sim.link()
            );
        }
    }
}

/// The settings of free play, in which only C1 sends load.
const FREE_PLAY: &str = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";

fn is_served_within(sim: &mut Simulation, ticks: u32) -> bool {
    let before = sim.totals().replies;
    sim.run_until(ticks, |sim| sim.totals().replies > before + 5)
}

fn violated(sim: &Simulation) -> Vec<Invariant> {
    sim.violations().iter().map(|it| it.property).collect()
}

/// Runs in which, by tick 300, the primary keeps committing a registration whose reply is lost.
fn repeated_registrations() -> [String; 7] {
    [
        "act=1.mute.0-c0".into(),
        format!("{FREE_PLAY}&act=200.mute.0-c1_300.respawn.c1"),
        "replicas=5&durability=replicated&act=1.mute.0-c0".into(),
        "clients=3&retry-to=all&act=1.mute.0-c0c1c2".into(),
        // The Prepares overtake each other, so the backups keep lagging.
        "clients=3&retry=5&retry-to=all&act=1.mute.0-c0c1c2".into(),
        // Each registration evicts another client's session, until a client hears of its own.
        "clients=2&sessions=1&load=0.01&act=1.mute.0-c0c1".into(),
        "retry=20&slots=16&pipeline=2&act=1.mute.0-c0".into(),
    ]
}

#[test]
fn a_repeated_registration_is_not_service() {
    for settings in repeated_registrations() {
        for mut sim in runs(&settings, 300) {
            assert!(is_served_within(&mut sim, 5_000), "{}", sim.link());
            assert_eq!(violated(&sim), [], "{}", sim.link());
            // A next primary that lags forfeits its turn.
            assert!((1..=2).contains(&view(&sim)), "{}", sim.link());
        }
    }
}

#[test]
fn a_client_that_hears_no_quorum_makes_only_an_idle_group_change_views() {
    for sim in runs("act=200.mute.012-c0", 30_000) {
        assert!(view(&sim) > 10, "{}", sim.link());
        assert_eq!(violated(&sim), [], "{}", sim.link());
    }
    for sim in runs("clients=2&load=0.02&act=200.mute.012-c0", 8_000) {
        assert_eq!((view(&sim), violated(&sim)), (0, vec![]), "{}", sim.link());
    }
}

#[test]
#[ignore = "soak"]
fn soak_a_client_that_hears_no_quorum_violates_nothing_in_any_cluster() {
    for (cluster, backups) in CLUSTERS {
        for tick in [1, 200] {
            for sim in runs(&format!("{cluster}&act={tick}.mute.0{backups}-c0"), 150_000) {
                assert_eq!(violated(&sim), [], "{}", sim.link());
            }
        }
    }
}

/// Two failovers for C1, and then its link to the new primary is clogged.
const RETURNING_LINK: &str = "200.cut.c1-0_2400.heal_2500.cut.c1-1_5900.heal_6000.clog.c1to2.4500";

#[test]
fn the_wait_for_a_vote_does_not_count_against_a_link_that_returns() {
    for settings in [
        format!("{FREE_PLAY}&act={RETURNING_LINK}"),
        // The clog ends after the usual bound, but before the backups vote.
        "load=0.1&retry=700&act=200.clog.c0to0.8600".into(),
    ] {
        for mut sim in runs(&settings, 11_000) {
            assert_eq!(violated(&sim), [], "{}", sim.link());
            assert!(is_served_within(&mut sim, 3_000), "{}", sim.link());
        }
    }
}

/// From a sweep: the client's link to the primary returns after the usual bound.
const RETURNING_LINK_AFTER_HANDOVER: &str = "v=1&seed=1410005365&replicas=7&clients=4&delay-mean=1&load=0&retry=328&heartbeat=14&heartbeat-wait=40\
    &view-change-wait=50&vote-resend=14&vote-expiry=60&prepare-resend=16&abdicate=500&probe=13&probe-attempts=1\
    &repair-retry=52&pipeline=5&tear=1&ack-quorum-ratio=0&state-chunk=4096&jitter=no&members=01234\
    &act=171.cut.c0c1c2c3-0_172.write.c0.queued_371.members.0123456_401.write.c0.queued_9461.join.c0c1c2c3-0\
    _9461.write.c0.to1_9601.write.c0.to1_9605.write.c1.to1_9741.write.c0.to1_9881.filter.c0c1c2c3to1.StartView\
    _9881.mute.1-c0c1c2c3_9881.write.c0.to1_9882.write.c0.queued_10111.write.c0.queued_20001.write.c0.queued\
    _20001.settle";

#[test]
fn a_link_that_returns_during_quiesce_is_no_violation() {
    let mut sim = simulate(RETURNING_LINK_AFTER_HANDOVER, 21_500);
    assert_eq!(violated(&sim), []);
    assert_converges(&mut sim);
}

/// Shrunk from a sweep. Redirects name R1, which the clients cannot hear, so it gets every retry while the four
/// machines take turns. Its vote alone is a view-change quorum.
const REDIRECT_TO_UNHEARD_REPLICA: &str = "replicas=4&clients=2&delay-mean=1&load=0&retry=150&heartbeat=7\
    &heartbeat-wait=20&prepare-resend=4&abdicate=125&repair-retry=13&replication-quorum=2\
    &act=1.members.13_6.mute.1-c0c1_10.write.c1.to1_33.members.01_56.write.c0.queued";

#[test]
fn a_backup_may_depose_a_primary_that_a_redirected_client_has_yet_to_try() {
    let mut sim = simulate(
        &format!("v=1&seed=1410200376&{REDIRECT_TO_UNHEARD_REPLICA}"),
        2_200,
    );
    assert_eq!(sim.primary(), Some(ReplicaId(0)));
    sim.advance_ticks(600);
    assert_eq!(
        (sim.primary(), violated(&sim)),
        (Some(ReplicaId(1)), vec![])
    );
    for sim in runs(REDIRECT_TO_UNHEARD_REPLICA, 8_000) {
        assert_eq!(violated(&sim), [], "{}", sim.link());
    }
}

/// One failover for C1 and three for isolated primaries, and then C1 is cut off from the primary of view 4.
const SECOND_FAILOVER: &str = "200.cut.c1-0_2200.heal_2300.cut.1-02_3100.heal_3300.cut.2-01_4100.heal\
    _4300.cut.0-12_5100.heal_5500.cut.c1-1";

#[test]
fn a_later_failover_takes_as_long_as_the_first() {
    for mut sim in runs(&format!("{FREE_PLAY}&act={SECOND_FAILOVER}"), 5_550) {
        assert_eq!(sim.primary(), Some(ReplicaId(1)), "{}", sim.link());
        assert!(is_served_within(&mut sim, 2_400), "{}", sim.link());
        assert_eq!(violated(&sim), [], "{}", sim.link());
    }
}

#[test]
fn retries_that_have_ended_excuse_no_vote() {
    for healed in [700, 1_900] {
        let settings = format!(
            "load=0&mutations=M34&do=0.warm.1_200.mute.0-c0_200.write.c0_{healed}.heal\
             _3000.cut.1-02_a700.heal_9000.mute.0-2_a700.heal"
        );
        for sim in runs(&settings, 11_000) {
            assert_eq!(violated(&sim), [Invariant::StablePrimary], "{}", sim.link());
        }
    }
}

#[test]
fn availability_is_violated_if_such_a_primary_stays() {
    let mut cases = repeated_registrations().to_vec();
    cases.push("load=0.2&act=200.mute.12c0-0".into());
    // R0 and R2 are a healthy quorum too, but not one that the client reaches.
    cases.push("load=0.2&act=200.cut.c0-0_200.cut.0-1".into());
    for settings in cases {
        for mut sim in runs(&format!("mutations=M37&{settings}"), 0) {
            let is_found = sim.run_until(12_000, |sim| !sim.violations().is_empty());
            assert!(is_found, "{}", sim.link());
            assert_eq!(
                violated(&sim).first(),
                Some(&Invariant::Availability),
                "{}",
                sim.link()
            );
        }
    }
}

#[test]
fn availability_is_violated_if_backups_take_a_repeated_registration_for_service() {
    for settings in repeated_registrations() {
        for seed in 1..=10 {
            let url = format!("v=1&seed={seed}&{settings}");
            let mut sim = simulate_with_bug(&url, PlantedBug::RepeatsAreService, 0);
            let is_found = sim.run_until(12_000, |sim| !sim.violations().is_empty());
            assert!(is_found, "{}", sim.link());
            assert!(violated(&sim).contains(&Invariant::Availability), "{url}");
        }
    }
}

#[test]
fn earlier_failovers_do_not_extend_the_bound() {
    let settings = format!("{FREE_PLAY}&act={SECOND_FAILOVER}_5500.mutate.M37");
    for sim in runs(&settings, 5_500 + 5_500) {
        assert_eq!(violated(&sim), [Invariant::Availability], "{}", sim.link());
    }
}

/// The tick of the first violation, if it is one of I16 within 20,000 ticks.
fn unavailable_at(settings: &str) -> Option<u64> {
    let mut sim = simulate(&format!("v=1&mutations=M37&{settings}"), 0);
    let _ = sim.run_until(20_000, |sim| !sim.violations().is_empty());
    let first = sim.violations().into_iter().next()?;
    (first.property == Invariant::Availability).then_some(first.tick.0)
}

#[test]
fn latency_that_a_failover_does_not_depend_on_does_not_extend_the_bound() {
    let mut late = Vec::new();
    for (outage, latency) in [
        ("act=200.cut.c0-0", "_200.delay.2toc0.500"),
        ("replicas=5&act=200.cut.c0-0", "_200.delay.1234toc0.3000"),
        ("clients=2&act=200.cut.c0c1-0", "_200.delay.c1to12.900"),
        ("act=200.mute.12-0", "_200.delay.c0to12.500"),
        ("clients=2&act=200.cut.c0c1-0", "_200.clog.c1to12.1500"),
        (
            "clients=2&act=200.cut.c0c1-0",
            "&client-regions=ab&region-latency=100",
        ),
        (
            "replicas=5&act=200.crash.4_200.cut.c0-0",
            "_200.delay.0to4.200",
        ),
    ] {
        let usual = unavailable_at(&format!("load=0.5&{outage}"));
        let delayed = unavailable_at(&format!("load=0.5&{outage}{latency}"));
        if delayed.is_none_or(|it| it > usual.unwrap() + 64) {
            late.push((outage, latency, usual, delayed));
        }
    }
    assert_eq!(late, []);
}

#[test]
fn a_failover_may_wait_for_the_slow_links_that_it_depends_on() {
    assert!(unavailable_at("act=200.cut.c0-0_200.delay.c0to2.500").is_some());
    for settings in [
        "retry=400&act=200.cut.c0-0_200.delay.c0to12.9000",
        "retry=400&act=200.cut.c0-0_200.delay.12toc0.9000",
        // The backups see no retry before the client has logged in there.
        "retry=400&shell=1&act=200.cut.c0-0_200.delay.12toc0.9000",
        "replicas=1&delay-mean=400&ordered=yes&retry=50&capacity=1024",
    ] {
        for sim in runs(settings, 25_000).take(3) {
            assert_eq!(violated(&sim), [], "{}", sim.link());
        }
    }
}

fn voters_for_an_unserved_client(sim: &Simulation) -> Vec<u8> {
    let events = recorded_protocol_events(sim).into_iter();
    let mut voters = Vec::from_iter(events.filter_map(|it| match it.note {
        ProtocolEvent::LeaveVoted {
            cause: LeaveCause::ClientUnserved { .. },
            ..
        } => Some(it.replica.0),
        _ => None,
    }));
    voters.sort_unstable();
    voters
}

/// A documented limit. At both backups, the Prepare of C1's registration arrives before that of "c".
#[test]
fn a_primary_that_serves_is_deposed_if_a_registration_overtakes_the_write() {
    let url = "v=1&seed=21&clients=2&own-client=yes&retry=50&retry-to=all\
        &act=1.mute.012-c1_100.send.c0.a_1100.send.c0.b_2100.send.c0.c";
    for (ordered, voters, final_view) in [("no", &[1, 2][..], 1), ("yes", &[], 0)] {
        let sim = simulate(&format!("{url}&ordered={ordered}"), 3_000);
        let replies = filter_map_events(&sim, |event| match &event.kind {
            EventKind::Replied { reply, view, .. } if reply.request.0 > 0 => Some(view.0),
            _ => None,
        });
        assert_eq!(replies, [0, 0, 0], "R0 acknowledged each write");
        assert_eq!(voters_for_an_unserved_client(&sim), voters);
        assert_eq!((view(&sim), violated(&sim)), (final_view, vec![]));
    }
}

/// A documented limit. The healthy half is a replication quorum, but no view-change quorum.
#[test]
fn backups_with_hung_disks_vote_for_a_view_that_cannot_start() {
    for (replicas, half) in [(4, 2), (6, 3)] {
        let script = |fault: &str| {
            let faults = (half..replicas).map(|replica| format!("200.{fault}.{replica}_"));
            let faults = String::from_iter(faults);
            format!("replicas={replicas}&load=0.2&act={faults}300.cut.c0-0_6000.heal")
        };
        for mut sim in runs(&script("hang"), 6_000).take(3) {
            assert!(voters_for_an_unserved_client(&sim).contains(&half));
            assert!(!is_served_within(&mut sim, 8_000), "{}", sim.link());
            act_and_run(&mut sim, &format!("hang.{half}.off"), 1);
            assert!(is_served_within(&mut sim, 30_000), "{}", sim.link());
            assert_eq!(violated(&sim), [], "{}", sim.link());
        }
        for mut sim in runs(&script("crash"), 6_000).take(3) {
            assert!(is_served_within(&mut sim, 2_000), "{}", sim.link());
            assert_eq!(view(&sim), 0, "crashed replicas do not vote");
        }
    }
}
